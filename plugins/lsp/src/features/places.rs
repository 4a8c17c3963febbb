//! Lists of locations, shown in a picker or printed as `path:line:column: text`.

use std::pin::pin;

use apex_sdk::overlays::{self, Item, Location, Picker};
use apex_sdk::proposals::Change;
use apex_sdk::{Call, Error, OverlayEvent, Result, ask, desk, files};
use futures::future::{Either, select};
use lsp_types::{Position, Range};
use ropey::Rope;

use super::context::report;
use crate::markup::one_line;
use crate::protocol::uri;
use crate::server::Server;
use crate::tasks;
use crate::{root, text};

pub const PLACE_COUNT_MAX: usize = 10_000;
/// How much is read from disk for one list. Later places keep the server's columns.
const READ_LEN_MAX: usize = 128 << 20;
/// Just below the host's limit for a command's output.
const LISTING_LEN_MAX: usize = 2_000_000;

#[derive(PartialEq, Eq, PartialOrd, Ord)]
pub struct Place {
    pub path: String,
    /// Counted from 1, like the column.
    pub line: u32,
    pub column: u32,
    pub text: String,
}

impl Place {
    pub async fn open(&self) -> Result {
        let address = format!("{}:{}:{}", self.path, self.line, self.column);
        tasks::propose(&[Change::Open(address)]).await.map(drop)
    }
}

/// Converts a server's positions, which needs the text of each file.
pub struct Locator<'a> {
    server: &'a Server,
    path: String,
    text: Option<Rope>,
    read_len: usize,
}

impl<'a> Locator<'a> {
    pub fn new(server: &'a Server) -> Self {
        Self {
            server,
            path: String::new(),
            text: None,
            read_len: 0,
        }
    }

    /// Returns the place of a symbol's name. Some servers give the range of its whole definition,
    /// at whose keyword commands such as `Callers` find nothing.
    pub fn place_of_name(&mut self, path: &str, range: Range, name: &str) -> Place {
        self.load(path);
        let encoding = self.server.encoding();
        let found = self.text.as_ref().and_then(|text| {
            let offset = text::find_name(text, encoding.span(text, range), name)?;
            Some(encoding.position(text, offset))
        });
        self.place(path, found.unwrap_or(range.start))
    }

    /// Returns a place with the text of its line.
    pub fn place(&mut self, path: &str, position: Position) -> Place {
        self.load(path);
        let document = self.server.document(path);
        let line = self
            .text
            .as_ref()
            .and_then(|text| text::line(text, position.line));
        let column = line.map_or(position.character, |line| {
            self.server.encoding().column(line, position.character) as u32
        });
        let start = line.iter().flat_map(|line| line.chars().take(200));
        Place {
            path: document.map_or_else(|| path.into(), |document| document.file.name.clone()),
            line: position.line.saturating_add(1),
            column: column.saturating_add(1),
            text: one_line(&String::from_iter(start)),
        }
    }

    fn load(&mut self, path: &str) {
        if self.path != path {
            self.path = path.into();
            let document = self.server.document(path);
            let open = document.map(|document| document.current().text().clone());
            self.text = open.or_else(|| self.read(path));
        }
    }

    fn read(&mut self, path: &str) -> Option<Rope> {
        let is_outside = uri::relative(path, &self.server.project).is_none();
        if is_outside || root::is_dependency(path) {
            self.server.libraries.borrow_mut().insert(path.into());
        }
        // Reading a library would ask the user to trust it as a project.
        if is_outside || self.read_len > READ_LEN_MAX {
            return None;
        }
        let text = files::read(path).ok()?;
        self.read_len += text.len();
        Some(text.into())
    }
}

pub struct Places {
    pub project: String,
    pub items: Vec<Place>,
    /// How many more the server reported.
    pub omitted: usize,
    /// Why there may be others, if that is so.
    pub gap: Option<String>,
    pub form: Form,
}

/// How a picker shows places.
pub enum Form {
    /// Each address with its text.
    Lines,
    /// The texts are names, which the query should match instead of the paths.
    Names,
    /// As the command has laid them out.
    Rows {
        /// The label and the detail of each place.
        rows: Vec<(String, String)>,
        status: Option<String>,
    },
}

/// Lets the user pick a place or keep the list in a window. Prints the list for a script,
/// and then fails if it is incomplete.
///
/// The picker opens before the list is ready, so that a query typed early stays out of the file.
pub async fn present(
    call: &Call,
    project: &str,
    places: impl Future<Output = Result<Places>>,
) -> Result {
    if !call.is_interactive() {
        let places = places.await?;
        let (listing, omitted) = places.listing(|path| path);
        call.print(&listing)?;
        return places
            .shortfall(omitted)
            .map_or(Ok(()), |why| Err(Error::failed(why)));
    }
    let options = Picker {
        alternate: "list".into(),
        ..picker(call, project)
    };
    let id = overlays::pick(call.call, &options)?;
    let (places, closed) = (pin!(places), pin!(ask::event(id)));
    let Either::Left((places, closed)) = select(places, closed).await else {
        return Ok(());
    };
    fill(id, 0, &places)?;
    if let OverlayEvent::Picked(choice) = closed.await
        && choice.alternate
    {
        places?.keep(call).await?;
    }
    Ok(())
}

/// Shows a list, or why there is none, in an open picker.
pub fn fill(picker: u64, generation: u64, places: &Result<Places>) -> Result {
    match places {
        Ok(places) => places.add_to(picker, generation)?,
        Err(error) => overlays::set_status(picker, &error.message)?,
    }
    overlays::add_items(picker, generation, &[], true)
}

impl Places {
    /// Shows the list in a window that is named after its command, and goes there.
    pub async fn keep(&self, call: &Call) -> Result {
        let (mut listing, omitted) = self.listing(|path| self.relative(path));
        listing.extend(self.shortfall(omitted).map(|why| why + "\n"));
        let name = format!("{}/+{}", self.project, call.name());
        let landed = tasks::decided(apex_sdk::show_output(&name, listing)?).await?;

        // Otherwise the keys that are meant for the list would edit the file.
        if desk::setting("preset").as_deref() != Some("acme") {
            tasks::propose(&[Change::Show((landed[0].buffer, "#0".into()))]).await?;
        }
        report(call, "the list is kept; `NextError` visits each place")
    }

    pub fn add_to(&self, picker: u64, generation: u64) -> Result {
        let mut rows = (0..self.items.len())
            .map(|index| self.row(index))
            .peekable();
        while rows.peek().is_some() {
            let batch = Vec::from_iter(rows.by_ref().take(500));
            overlays::add_items(picker, generation, &batch, false)?;
        }

        if let Some(why) = self.shortfall(self.omitted) {
            overlays::set_status(picker, &why)?;
        } else if let Form::Rows {
            status: Some(status),
            ..
        } = &self.form
        {
            overlays::set_status(picker, status)?;
        }
        Ok(())
    }

    fn row(&self, index: usize) -> Item {
        let place = &self.items[index];

        // The end of the path leaves room for the text. The preview's title has all of it.
        let path = self.relative(&place.path);
        let start = path
            .rmatch_indices('/')
            .nth(1)
            .map_or(0, |(slash, _)| slash + 1);
        let address = format!("{}:{}", &path[start..], place.line);
        let (label, detail) = match &self.form {
            Form::Lines => (format!("{address}: {}", place.text), String::new()),
            Form::Names => (place.text.clone(), address),
            Form::Rows { rows, .. } => rows[index].clone(),
        };
        let location = Location {
            path: place.path.clone(),
            line: place.line,
            column: place.column,
        };
        Item {
            label,
            detail,
            location: Some(location),
        }
    }

    fn relative<'a>(&self, path: &'a str) -> &'a str {
        uri::relative(path, &self.project).unwrap_or(path)
    }

    /// Says what is missing, if anything may be.
    fn shortfall(&self, omitted: usize) -> Option<String> {
        let cut = (omitted > 0).then(|| format!("{omitted} more are not shown"));
        let gap = self.gap.as_ref().map(|gap| format!("incomplete: {gap}"));
        cut.into_iter()
            .chain(gap)
            .reduce(|cut, gap| format!("{cut}; {gap}"))
    }

    /// Returns the lines, and the number of places that they leave out.
    fn listing(&self, name: impl Fn(&str) -> &str) -> (String, usize) {
        let (mut listing, mut omitted) = (String::new(), self.omitted);
        for Place {
            path,
            line,
            column,
            text,
        } in &self.items
        {
            if listing.len() < LISTING_LEN_MAX {
                let path = name(path).replace(char::is_control, "\u{fffd}");
                listing += &format!("{path}:{line}:{column}: {text}\n");
            } else {
                omitted += 1;
            }
        }
        (listing, omitted)
    }
}

/// Lets the user pick a row, and returns its index.
pub async fn choose(call: &Call, title: &str, labels: &[String]) -> Result<Option<usize>> {
    let items = Vec::from_iter(labels.iter().map(|label| ask::item(label, "")));
    ask::pick(call, title, &items).await
}

/// Returns the options of a plain picker that is named after its command.
pub fn picker(call: &Call, project: &str) -> Picker {
    let title = match call.name() {
        "AllSymbols" => "Project symbols",
        "Decl" => "Declarations",
        "Def" => "Definitions",
        "Diagnostics" => "Problems",
        "Impl" => "Implementations",
        "Refs" => "References",
        "Type" => "Type definitions",
        name => name,
    };
    Picker {
        title: title.into(),
        query: String::new(),
        directory: project.into(),
        live: false,
        alternate: String::new(),
    }
}
