//! Finds files and text in a project, and applies edits to the matching lines.

mod apply;
mod listing;
mod results;
mod roots;
mod search;
mod windows;

use apex_sdk::{Call, Error, Event, Progress, Result, Tool, overlays};

#[derive(Default)]
struct Find {
    roots: roots::Roots,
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
            "Files" => self.listings.start(self.roots.of(&call)?, call),
            "Apply" if self.apply.is_some() => Err(Error::failed("another Apply is still running")),
            "Apply" => {
                self.apply = Some(apply::Apply::new(call, &mut self.windows)?);
                Ok(Progress::Pending)
            }
            _ => self.searches.start(self.roots.of(&call)?, call),
        }
    }

    fn event(&mut self, event: Event) -> Result {
        if let Some(apply) = &mut self.apply {
            apply.handle(&event);
        }
        match event {
            Event::Request(id, event) if self.listings.owns(id) => {
                self.listings.receive(id, event, &mut self.roots)
            }
            Event::Request(id, event) => {
                self.searches
                    .receive(id, event, &mut self.windows, &mut self.roots)
            }
            Event::Overlay(id, event) => {
                self.roots.picker_event(id, &event);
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

apex_sdk::export_tool!(Find);
