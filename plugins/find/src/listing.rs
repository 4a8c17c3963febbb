//! The `Files` command.

use std::collections::BTreeMap;

use apex_sdk::files::Query;
use apex_sdk::overlays::{self, Item, Location, Picker};
use apex_sdk::{
    Call, Error, Event, LineMatch, Progress, RequestEvent, Response, Result, files, tasks,
};

use crate::filters::Filters;
use crate::folders::Folders;

enum Target {
    Picker(u64),
    Script(Call),
}

struct Listing {
    target: Target,
    folders: Folders,
    /// The folder that is being listed.
    index: usize,
    /// An error if something of an earlier folder was left out.
    completeness: Result,
}

/// The running listings, by request.
#[derive(Default)]
pub struct Listings(BTreeMap<u64, Listing>);

impl Listings {
    pub fn start(&mut self, folders: Folders, call: Call) -> Result<Progress> {
        let request = files::list_files(folders.first().root)?;
        let (target, progress) = if call.is_interactive() {
            let options = Picker {
                title: "Open file".into(),
                query: call.arguments().into(),
                directory: folders.directory(),
                live: false,
                alternate: String::new(),
            };
            let picker = overlays::pick(call.call, &options)?;
            (Target::Picker(picker), Progress::Done)
        } else {
            (Target::Script(call), Progress::Pending)
        };

        let listing = Listing {
            target,
            folders,
            index: 0,
            completeness: Ok(()),
        };
        self.0.insert(request, listing);
        Ok(progress)
    }

    pub fn owns(&self, request: u64) -> bool {
        self.0.contains_key(&request)
    }

    /// Stops the listing of a picker that has closed.
    pub fn close(&mut self, picker: u64) {
        let closed = self.0.extract_if(
            ..,
            |_, listing| matches!(listing.target, Target::Picker(id) if id == picker),
        );
        closed.for_each(|(request, _)| files::cancel(request));
    }

    pub fn receive(&mut self, request: u64, event: RequestEvent) -> Result {
        let result = match event {
            RequestEvent::Listed(paths) => match self.0[&request].add(paths) {
                Ok(()) => return Ok(()),
                Err(error) => Err(error),
            },
            RequestEvent::Finished(result) => result.and_then(|response| check_complete(&response)),
            _ => return Ok(()),
        };
        files::cancel(request);
        let Some(mut listing) = self.0.remove(&request) else {
            return Ok(());
        };

        listing.completeness = listing.completeness.and(result);
        listing.index += 1;
        let next = listing.folders.get(listing.index);
        let result = match next.map(|folder| files::list_files(folder.root)) {
            Some(Ok(request)) => {
                self.0.insert(request, listing);
                return Ok(());
            }
            Some(Err(error)) => Err(error),
            None => listing.completeness,
        };
        match listing.target {
            Target::Script(call) => call.finish(result),
            Target::Picker(id) => finish_picker(id, 0, result)?,
        }
        Ok(())
    }
}

impl Listing {
    fn add(&self, mut paths: Vec<String>) -> Result {
        if let Some(folder) = self.folders.get(self.index) {
            paths.iter_mut().for_each(|path| folder.qualify(path));
        }
        match &self.target {
            Target::Script(call) => {
                let part = call.arguments();
                let paths = paths.iter().filter(|path| path.contains(part));
                call.print(&paths.flat_map(|path| [path, "\n"]).collect::<String>())
            }
            Target::Picker(id) => {
                paths.sort_unstable();
                let item = |label| Item {
                    label,
                    detail: String::new(),
                    location: Some(Location {
                        path: String::new(),
                        line: 0,
                        column: 0,
                    }),
                };
                overlays::add_items(
                    *id,
                    0,
                    &paths.into_iter().map(item).collect::<Vec<_>>(),
                    false,
                )
            }
        }
    }
}

pub const TOO_MANY: &str = "too many results; some are left out";

/// Searches all folders. Returns the lines in order, and an error if any were left out.
pub async fn search_all(
    folders: &Folders,
    filters: &Filters,
    query: &Query,
) -> Result<(Vec<LineMatch>, Result)> {
    let mut all = Vec::new();
    let mut completeness = Ok(());
    for folder in folders.iter() {
        let (mut lines, response) = collect_matches(filters.search(folder, query)?).await?;
        lines
            .iter_mut()
            .for_each(|line| folder.qualify(&mut line.path));
        all.append(&mut lines);
        completeness = completeness.and(check_complete(&response));
    }

    // The lines of one file arrive in their order, but the files in any.
    all.sort_by(|a, b| a.path.cmp(&b.path));
    Ok((all, completeness))
}

/// Waits for all the lines of a search.
async fn collect_matches(request: u64) -> Result<(Vec<LineMatch>, Response)> {
    let mut lines = Vec::new();
    let result = tasks::until(|event| match event {
        Event::Request(id, RequestEvent::Matched(more)) if *id == request => {
            lines.extend_from_slice(more);
            None
        }
        Event::Request(id, RequestEvent::Finished(result)) if *id == request => {
            Some(result.clone())
        }
        _ => None,
    });
    let response = result.await?;
    Ok((lines, response))
}

/// Fails if a list or search has left anything out.
pub fn check_complete(response: &Response) -> Result {
    match response.output.as_str() {
        _ if response.truncated => Err(Error::failed(TOO_MANY)),
        "" => Ok(()),
        problem => Err(Error::failed(format!("skipped {problem}"))),
    }
}

pub fn finish_picker(id: u64, generation: u64, result: Result) -> Result {
    // An Enter that was typed ahead acts as soon as the list ends, so the reason comes first.
    result.or_else(|error| overlays::set_status(id, &error.message))?;
    overlays::add_items(id, generation, &[], true)
}
