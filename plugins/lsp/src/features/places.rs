//! Lists of locations, shown in a picker or printed as `path:line:column: text`.

use apex_sdk::overlays::{self, Item, Location, Picker};
use apex_sdk::proposals::Change;
use apex_sdk::{Call, OverlayEvent, Result, files};
use lsp_types::Position;
use ropey::Rope;

use crate::markup::one_line;
use crate::protocol::uri;
use crate::server::Server;
use crate::tasks::{self, Events, Source};
use crate::text;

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
        tasks::propose(&[Change::Open(address)]).await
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

    /// Returns a place with the text of its line.
    pub fn place(&mut self, path: &str, position: Position) -> Place {
        let document = self.server.document(path);
        if self.path != path {
            self.path = path.into();
            let open = document
                .as_ref()
                .map(|document| document.current().text().clone());
            self.text = open.or_else(|| self.read(path));
        }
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

    fn read(&mut self, path: &str) -> Option<Rope> {
        // Reading a library would ask the user to trust it as a project.
        if uri::relative(path, &self.server.project).is_none() {
            self.server.libraries.borrow_mut().insert(path.into());
            return None;
        }
        if self.read_len > READ_LEN_MAX {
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
}

impl Places {
    /// Lets the user pick one or keep the list in a window. Prints the list for a script.
    pub async fn present(&self, call: &Call) -> Result {
        if !call.is_interactive() {
            return call.print(&self.listing(|path| path));
        }
        let options = Picker {
            alternate: "list".into(),
            ..picker(call, &self.project)
        };
        let id = overlays::pick(call.call, &options)?;
        self.fill(id, 0)?;
        if let OverlayEvent::Picked(choice) = Events::of(Source::Overlay(id)).next_overlay().await
            && choice.alternate
        {
            let name = format!("{}/+{}", self.project, call.name());
            apex_sdk::show_output(&name, self.listing(|path| self.relative(path)))?;
        }
        Ok(())
    }

    pub fn fill(&self, picker: u64, generation: u64) -> Result {
        for chunk in self.items.chunks(500) {
            let items = chunk.iter().map(
                |Place {
                     path,
                     line,
                     column,
                     text,
                 }| {
                    let address = format!("{}:{line}", self.relative(path));
                    let location = Some(Location {
                        path: path.clone(),
                        line: *line,
                        column: *column,
                    });
                    match text.as_str() {
                        "" => Item {
                            label: address,
                            detail: String::new(),
                            location,
                        },
                        _ => Item {
                            label: text.clone(),
                            detail: address,
                            location,
                        },
                    }
                },
            );
            overlays::add_items(picker, generation, &Vec::from_iter(items), false)?;
        }
        if self.omitted > 0 {
            overlays::set_status(picker, &format!("{} more are not shown", self.omitted))?;
        }
        overlays::add_items(picker, generation, &[], true)
    }

    fn relative<'a>(&self, path: &'a str) -> &'a str {
        uri::relative(path, &self.project).unwrap_or(path)
    }

    fn listing(&self, name: impl Fn(&str) -> &str) -> String {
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
        if omitted > 0 {
            listing += &format!("{omitted} more are not shown\n");
        }
        listing
    }
}

/// Returns the options of a plain picker that is named after its command.
pub fn picker(call: &Call, project: &str) -> Picker {
    Picker {
        title: call.name().into(),
        query: String::new(),
        directory: project.into(),
        live: false,
        alternate: String::new(),
    }
}
