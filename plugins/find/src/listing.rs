//! The `Files` command.

use std::collections::BTreeMap;

use apex_sdk::overlays::{self, Item, Location, Picker};
use apex_sdk::{
    Call, Error, Event, LineMatch, Progress, RequestEvent, Response, Result, files, tasks,
};

use crate::roots::Roots;

enum Target {
    Picker { id: u64, root: String },
    Script(Call),
}

/// The running listings, by request.
#[derive(Default)]
pub struct Listings(BTreeMap<u64, Target>);

impl Listings {
    pub fn start(&mut self, root: String, call: Call) -> Result<Progress> {
        let request = files::list_files(&root)?;
        if !call.is_interactive() {
            self.0.insert(request, Target::Script(call));
            return Ok(Progress::Pending);
        }
        let options = Picker {
            title: "Open file".into(),
            query: call.arguments().into(),
            directory: root.clone(),
            live: false,
            alternate: String::new(),
        };
        let id = overlays::pick(call.call, &options)?;
        self.0.insert(request, Target::Picker { id, root });
        Ok(Progress::Done)
    }

    pub fn owns(&self, request: u64) -> bool {
        self.0.contains_key(&request)
    }

    /// Stops the listing of a picker that has closed.
    pub fn close(&mut self, picker: u64) {
        let closed = self.0.extract_if(
            ..,
            |_, target| matches!(target, Target::Picker { id, .. } if *id == picker),
        );
        closed.for_each(|(request, _)| files::cancel(request));
    }

    pub fn receive(&mut self, request: u64, event: RequestEvent, roots: &mut Roots) -> Result {
        let result = match event {
            RequestEvent::Listed(paths) => match self.0[&request].add(paths, roots) {
                Ok(()) => return Ok(()),
                Err(error) => Err(error),
            },
            RequestEvent::Finished(result) => result.and_then(|response| check_complete(&response)),
            _ => return Ok(()),
        };
        files::cancel(request);
        match self.0.remove(&request) {
            Some(Target::Script(call)) => call.finish(result),
            Some(Target::Picker { id, .. }) => finish_picker(id, 0, result)?,
            None => {}
        }
        Ok(())
    }
}

impl Target {
    fn add(&self, mut paths: Vec<String>, roots: &mut Roots) -> Result {
        match self {
            Self::Script(call) => {
                let part = call.arguments();
                let paths = paths.iter().filter(|path| path.contains(part));
                call.print(&paths.flat_map(|path| [path, "\n"]).collect::<String>())
            }
            Self::Picker { id, root } => {
                paths.sort_unstable();
                roots.add_rows(*id, 0, root, paths.iter());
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

/// Waits for all the lines of a search, and sorts them.
pub async fn collect_matches(request: u64) -> Result<(Vec<LineMatch>, Response)> {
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

    // The lines of one file arrive in their order, but the files in any.
    lines.sort_by(|a, b| a.path.cmp(&b.path));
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
