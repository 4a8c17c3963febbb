//! The `Grep`, `GrepEdit` and `GrepSymbols` commands.

use std::collections::BTreeMap;

use apex_sdk::files::{self, Query};
use apex_sdk::overlays::{self, Item, Location, Picker};
use apex_sdk::{
    Call, Error, ErrorKind, Level, LineMatch, OverlayEvent, Progress, RequestEvent, Result, log,
};

use crate::filters::{Filters, USAGE};
use crate::folders::{Folder, Folders};
use crate::listing::{check_complete, finish_picker};
use crate::pattern::{self, Pattern};
use crate::results::{Results, label};
use crate::symbols::{name_column, partial_definition, remoteness};
use crate::windows::Windows;

/// Each fits below a list of 80 columns.
const PANEL_HINT: &str = "filter with in:src not:*.md; Alt-? (question mark) keeps this in a panel";
const LAST_HINT: &str = "filter with in:src not:*.md; Alt-? (question mark) has the last search";
const SYMBOLS: &str = "GrepSymbols";
/// The most items that a picker takes at once.
const BATCH_COUNT_MAX: usize = 4096;

enum Target {
    Picker { id: u64, generation: u64 },
    Script(Call),
    Window(Call),
}

struct Search {
    folders: Folders,
    /// The folder that is being searched.
    index: usize,
    /// An error if something of an earlier folder was left out.
    completeness: Result,
    /// The pattern as it was typed, without its filters.
    text: String,
    /// The name that the user has typed, if the pattern is for a keyword and a name.
    symbol: Option<String>,
    filters: Filters,
    query: Query,
    target: Target,
    matches: Vec<LineMatch>,
    /// Whether anything has matched. A picker's matches are not kept.
    has_match: bool,
    /// Says why the pattern is not read as a regular expression.
    notice: Option<String>,
    /// The proposal that opens its window.
    opening: Option<u64>,
}

#[derive(Default)]
pub struct Searches {
    /// By request.
    running: BTreeMap<u64, Search>,
    /// The folders and the command of each open picker. The command stays unfinished, so that
    /// keys typed ahead wait for the window of results.
    pickers: BTreeMap<u64, (Folders, Call)>,
    /// The searches that end once their windows have the focus, by proposal.
    opening: BTreeMap<u64, (Search, Result)>,
    /// It lasts until a panel takes it over.
    latest: Option<Latest>,
}

/// The last query in a picker.
struct Latest {
    ui: u64,
    query: String,
}

impl Searches {
    pub fn start(&mut self, folders: Folders, call: Call) -> Result<Progress> {
        let (pattern, is_edit) = (call.arguments().to_owned(), call.name() == "GrepEdit");
        if call.is_interactive() && (!is_edit || pattern.is_empty()) {
            let title = match call.name() {
                SYMBOLS => "Definitions in the project, by keyword",
                _ => "Search project",
            };
            let options = Picker {
                title: title.into(),
                query: pattern.clone(),
                directory: folders.directory(),
                live: true,
                alternate: "edit results".into(),
            };
            let id = overlays::pick(call.call, &options)?;

            // A picker that has only been opened again must not forget the search before it.
            let has_last = self.latest.iter().any(|last| last.ui == call.asked_by);
            let keeps_last = has_last && pattern.is_empty();
            if !keeps_last {
                self.remember(&call, &pattern);
            }

            self.pickers.insert(id, (folders.clone(), call));
            self.search(folders, &pattern, Target::Picker { id, generation: 0 })?;
            if keeps_last {
                overlays::set_status(id, LAST_HINT)?;
            }
            return Ok(Progress::Pending);
        }
        let target = if is_edit {
            Target::Window(call)
        } else {
            Target::Script(call)
        };
        self.search(folders, &pattern, target)
            .map(|()| Progress::Pending)
    }

    fn remember(&mut self, call: &Call, query: &str) {
        if query.is_empty() {
            self.latest = None;
            return;
        }

        let mut query = query.to_owned();
        if call.name() == SYMBOLS {
            let name = Filters::split(&query).0;
            query = partial_definition(name) + &query[name.len()..];
        }
        self.latest = Some(Latest {
            ui: call.asked_by,
            query,
        });
    }

    /// Returns what the user has last searched for in a picker, once.
    pub fn take_query(&mut self, call: &Call) -> Option<String> {
        let latest = self.latest.take_if(|latest| latest.ui == call.asked_by)?;
        Some(latest.query)
    }

    pub fn picker_event(&mut self, picker: u64, event: OverlayEvent) -> Result {
        let Some((folders, call)) = self.pickers.remove(&picker) else {
            return Ok(());
        };
        let outdated = self.running.extract_if(
            ..,
            |_, search| matches!(search.target, Target::Picker { id, .. } if id == picker),
        );
        outdated.for_each(|(request, _)| files::cancel(request));
        match event {
            OverlayEvent::QueryChanged { generation, query } => {
                self.remember(&call, &query);
                self.pickers.insert(picker, (folders.clone(), call));
                self.search(
                    folders,
                    &query,
                    Target::Picker {
                        id: picker,
                        generation,
                    },
                )
            }
            OverlayEvent::Picked(choice) if choice.alternate => {
                self.search(folders, &choice.query, Target::Window(call))
            }
            _ => {
                call.finish(Ok(()));
                Ok(())
            }
        }
    }

    fn search(&mut self, folders: Folders, query: &str, target: Target) -> Result {
        // A script's pattern is all of its argument.
        let is_scripted = matches!(&target, Target::Script(call) | Target::Window(call)
            if !call.is_interactive());
        let (text, filters) = if is_scripted {
            (query, Filters::of_script())
        } else {
            Filters::split(query)
        };

        let call = match &target {
            Target::Picker { id, .. } => self.pickers.get(id).map(|(_, call)| call),
            Target::Script(call) | Target::Window(call) => Some(call),
        };
        let is_for_definitions = call.is_some_and(|call| call.name() == SYMBOLS);
        let symbol = is_for_definitions.then(|| text.to_owned());
        let text = if is_for_definitions && !text.is_empty() {
            partial_definition(text)
        } else {
            text.into()
        };

        let search = Search {
            folders,
            index: 0,
            completeness: Ok(()),
            query: pattern::query(&text, true, &filters),
            text,
            symbol,
            filters,
            target,
            matches: Vec::new(),
            has_match: false,
            notice: None,
            opening: None,
        };
        if !is_scripted && let Err(error) = pattern::check_anchors(&search.text) {
            return search.finish(Err(error));
        }
        self.run(search)
    }

    fn run(&mut self, search: Search) -> Result {
        if search.text.is_empty() {
            return match search.target {
                Target::Picker { id, .. } => {
                    search.finish(Ok(()))?;
                    overlays::set_status(id, USAGE)
                }
                _ => search.finish(Err(Error::failed("type a pattern to search for"))),
            };
        }
        if let Target::Picker { id, .. } = search.target {
            let parts = search.filters.describe().into_iter();
            let parts = Vec::from_iter(parts.chain(search.notice.clone()));
            if !parts.is_empty() {
                overlays::set_status(id, &parts.join("; "))?;
            }
        }
        self.request(search)
    }

    /// Searches the next folder.
    fn request(&mut self, search: Search) -> Result {
        let folder = search.folder();
        match search.filters.search(folder, &search.query) {
            Ok(request) => drop(self.running.insert(request, search)),
            Err(error) => search.finish(Err(error))?,
        }
        Ok(())
    }

    pub fn receive(&mut self, request: u64, event: RequestEvent, windows: &mut Windows) -> Result {
        if let RequestEvent::Matched(matches) = event {
            return self
                .running
                .get_mut(&request)
                .map_or(Ok(()), |search| search.add(matches));
        }
        let (RequestEvent::Finished(result), Some(mut search)) =
            (event, self.running.remove(&request))
        else {
            return Ok(());
        };
        match result {
            // Code such as `main(` is not a regular expression.
            Err(error) if error.kind() == ErrorKind::OutOfRange && search.notice.is_none() => {
                search.query = pattern::query(&search.text, false, &search.filters);
                let notice = format!("searched literally, as plain text ({})", error.message);
                search.notice = Some(notice);
                self.run(search)
            }
            Ok(response) if search.folders.get(search.index + 1).is_some() => {
                search.completeness = search.completeness.and(check_complete(&response));
                search.index += 1;
                self.request(search)
            }
            result => {
                let result = result.and_then(|response| {
                    let completeness = search.completeness.clone().and(check_complete(&response));
                    search.show(windows, completeness)
                });
                match search.opening {
                    Some(proposal) => drop(self.opening.insert(proposal, (search, result))),
                    None => search.finish(result)?,
                }
                Ok(())
            }
        }
    }

    /// Ends the search that has waited for a proposal. `shown` says whether its window is there.
    pub fn decided(&mut self, proposal: u64, shown: Result) -> Result {
        match self.opening.remove(&proposal) {
            Some((search, result)) => search.finish(shown.and(result)),
            None => shown,
        }
    }
}

impl Search {
    fn folder(&self) -> Folder<'_> {
        let folder = self.folders.get(self.index);
        folder.expect("a search ends with its last folder")
    }

    fn add(&mut self, mut matches: Vec<LineMatch>) -> Result {
        let folder = self.folder();
        matches
            .iter_mut()
            .for_each(|found| folder.qualify(&mut found.path));

        self.has_match |= !matches.is_empty();
        match self.target {
            // Definitions are listed at the end, because the best one may be found last.
            Target::Picker { id, generation } if self.symbol.is_none() => {
                self.list(id, generation, matches)
            }
            _ => {
                self.matches.extend(matches);
                Ok(())
            }
        }
    }

    fn list(&self, picker: u64, generation: u64, matches: Vec<LineMatch>) -> Result {
        let items = Vec::from_iter(matches.into_iter().map(|found| self.item(found)));
        items
            .chunks(BATCH_COUNT_MAX)
            .try_for_each(|batch| overlays::add_items(picker, generation, batch, false))
    }

    fn item(&self, found: LineMatch) -> Item {
        // Commands such as `Callers` need the cursor on the name.
        let column = if self.symbol.is_some() {
            name_column(&found.text, found.at.q0)
        } else {
            found.at.q0
        };

        Item {
            label: format!("{} {}", label(&found), found.text.trim()),
            detail: String::new(),
            location: Some(Location {
                path: found.path,
                line: found.line as u32 + 1,
                column: column as u32 + 1,
            }),
        }
    }

    /// Shows the matches. `completeness` is an error if the search left anything out.
    fn show(&mut self, windows: &mut Windows, completeness: Result) -> Result {
        let mut matches = std::mem::take(&mut self.matches);
        matches.sort_by(|a, b| a.path.cmp(&b.path));
        let omission = completeness.clone().err().map(|error| error.message);
        match &self.target {
            Target::Picker { id, generation } => {
                if let Some(typed) = &self.symbol {
                    matches.sort_by_cached_key(|found| remoteness(found, typed));
                    self.list(*id, *generation, matches)?;
                }

                // The user may have added a folder's name to the pattern.
                let has_status = self.notice.is_some() || self.filters.describe().is_some();
                if !has_status {
                    let no_match = format!("no match; {USAGE}");
                    overlays::set_status(
                        *id,
                        if self.has_match {
                            PANEL_HINT
                        } else {
                            &no_match
                        },
                    )?;
                }
            }
            _ if matches.is_empty() => {
                let parts = [format!("no match for {}", self.text)];
                let parts = parts.into_iter().chain(self.filters.describe());
                let parts = Vec::from_iter(parts.chain(omission));
                return Err(Error::failed(parts.join("; ")));
            }
            Target::Script(call) => matches
                .iter()
                .try_for_each(|found| call.print(&format!("{}{}\n", label(found), found.text)))?,
            Target::Window(_) => {
                let notice = self.notice.as_deref();
                let (results, text) = Results::new(&self.folders, matches, notice, omission);
                let pattern = Pattern::new(&self.text, self.filters.clone())?;
                let marks = results.marks(&text, &pattern);
                self.opening = Some(windows.open(results, text, marks)?);
            }
        }
        completeness
    }

    fn finish(self, mut result: Result) -> Result {
        match (&self.notice, &mut result, &self.target) {
            (Some(notice), Err(error), _) => error.message += &format!("; {notice}"),
            (Some(notice), _, Target::Script(_) | Target::Window(_)) => {
                log(Level::Warning, notice);
            }
            _ => {}
        }
        match (self.target, result) {
            (Target::Picker { id, generation }, result) => finish_picker(id, generation, result)?,
            (Target::Script(call) | Target::Window(call), result) => call.finish(result),
        }
        Ok(())
    }
}
