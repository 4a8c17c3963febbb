//! Finds files and text in a project, and applies edits to the matching lines.

mod apply;
mod filters;
mod lines;
mod listing;
mod pattern;
mod replace;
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
    replacements: replace::Replacements,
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
        ("GrepReplace", "replace in the project"),
        ("LeaveOut", "leave a change out, or include it again"),
        (
            "Apply",
            "apply the edits in a +Grep or +Replace window to the files",
        ),
    ];

    fn start(&mut self) -> Result {
        overlays::declare_commands(&["Files", "Grep", "GrepReplace"].map(String::from))
    }

    fn command(&mut self, call: Call) -> Result<Progress> {
        match call.name() {
            "Files" => self.listings.start(self.roots.of(&call)?, call),
            "Apply" if self.apply.is_some() => Err(Error::failed("another Apply is still running")),
            "Apply" => {
                let request = self.replacements.request(&call);
                let request =
                    request.unwrap_or_else(|| apply::Request::of_window(&call, &mut self.windows));
                self.apply = Some(apply::Apply::new(call, request?)?);
                Ok(Progress::Pending)
            }
            "GrepReplace" | "LeaveOut" => self.replacements.command(call, &mut self.roots),
            _ => self.searches.start(self.roots.of(&call)?, call),
        }
    }

    fn event(&mut self, event: Event) -> Result {
        if let Some(apply) = &mut self.apply {
            apply.handle(&event);
        }
        self.replacements.handle(&event);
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
            Event::Decided(id, outcome) => {
                self.searches.decided(id, self.windows.decided(id, outcome))
            }
            _ => Ok(()),
        }
    }

    fn flush(&mut self) -> Result {
        let Some(mut result) = self.apply.as_mut().and_then(apply::Apply::advance) else {
            return Ok(());
        };
        if let Some(apply) = self.apply.take() {
            if let apply::Source::Review(name) = &apply.source {
                result = result.and_then(|()| self.replacements.close(name));
            }
            apply.finish(result, &mut self.windows);
        }
        Ok(())
    }
}

apex_sdk::export_tool!(Find);
