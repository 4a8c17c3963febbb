//! Finds files and text in a project, and applies edits to the matching lines.

mod apply;
mod listing;
mod results;
mod search;
mod windows;

use apex_sdk::{Call, Error, Event, Progress, Result, Tool, files, overlays, session};

#[derive(Default)]
struct Find {
    listings: listing::Listings,
    searches: search::Searches,
    windows: windows::Windows,
    apply: Option<apply::Apply>,
}

impl Tool for Find {
    const COMMANDS: &[(&str, &str)] = &[
        ("Files", "open a file of the project"),
        ("Grep", "search the project"),
        (
            "GrepEdit",
            "open the lines that match a pattern for editing",
        ),
        ("Apply", "apply the edits in a +Grep window to the files"),
    ];

    fn start(&mut self) -> Result {
        overlays::declare_commands(&["Files".into(), "Grep".into()])
    }

    fn command(&mut self, call: Call) -> Result<Progress> {
        match call.name() {
            "Files" => self.listings.start(root(&call)?, call),
            "Apply" if self.apply.is_some() => Err(Error::failed("another Apply is still running")),
            "Apply" => {
                self.apply = Some(apply::Apply::new(call, &mut self.windows)?);
                Ok(Progress::Pending)
            }
            _ => self.searches.start(root(&call)?, call),
        }
    }

    fn event(&mut self, event: Event) -> Result {
        if let Some(apply) = &mut self.apply {
            apply.handle(&event);
        }
        match event {
            Event::Request(id, event) if self.listings.owns(id) => self.listings.receive(id, event),
            Event::Request(id, event) => self.searches.receive(id, event, &mut self.windows),
            Event::Overlay(id, event) => {
                self.listings.close(id);
                self.searches.picker_event(id, event)
            }
            Event::Decided(id, outcome) => self.windows.decided(id, outcome),
            _ => Ok(()),
        }
    }

    fn flush(&mut self) -> Result {
        self.apply
            .take_if(|apply| apply.advance(&mut self.windows) == Progress::Done);
        Ok(())
    }
}

/// Returns the project of the command's window, else of the focused window, else of the newest one.
fn root(call: &Call) -> Result<String> {
    let mut windows = session::windows();
    windows.sort_by_key(|window| (window.id == call.window, window.focused));
    let mut bodies = windows
        .iter()
        .rev()
        .filter_map(|window| session::buffer(window.body).ok());
    bodies
        .find_map(|body| files::root(&body.directory).ok())
        .ok_or_else(|| {
            Error::failed("open a file in a project first; the home directory is not a project")
        })
}

apex_sdk::export_tool!(Find);
