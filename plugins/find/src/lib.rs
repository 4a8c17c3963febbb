//! Finds files and text in a project, and applies edits to the matching lines.

mod apply;
mod filters;
mod folders;
mod lines;
mod listing;
mod outline;
mod pattern;
mod results;
mod review;
mod search;
mod symbols;
mod windows;

use std::rc::Rc;

use apex_sdk::{Call, Error, Event, Progress, Result, Tool, overlays};

use crate::folders::Folders;

#[derive(Default)]
struct Find {
    listings: listing::Listings,
    searches: search::Searches,
    windows: windows::Windows,
    reviews: Rc<review::Reviews>,
    apply: Option<apply::Apply>,
}

impl Tool for Find {
    const COMMANDS: &[(&str, &str)] = &[
        ("Files", "open a file of the project"),
        ("Grep", "search the project"),
        (
            "GrepDefinition",
            "find the definition of the word at the cursor",
        ),
        (
            "GrepEdit",
            "open the lines that match a pattern for editing",
        ),
        ("GrepList", "search the project in a panel"),
        (
            "GrepRename",
            "replace the word at the cursor in the project",
        ),
        ("GrepReplace", "replace in the project"),
        ("GrepRow", "act on the current row of a search's panel"),
        ("GrepSymbols", "search the project for a name's definition"),
        ("GrepUses", "list the lines with the word at the cursor"),
        ("LeaveOut", "leave a change out, or include it again"),
        (
            "Apply",
            "apply the edits in a +Grep or +Replace window to the files",
        ),
    ];

    fn start(&mut self) -> Result {
        let prompts = [
            "Files",
            "Grep",
            "GrepList",
            "GrepRename",
            "GrepReplace",
            "GrepSymbols",
        ];
        overlays::declare_commands(&prompts.map(String::from))
    }

    fn command(&mut self, call: Call) -> Result<Progress> {
        if let Some(last) = self.apply.as_mut().filter(|_| call.name() == "Apply") {
            last.yield_to(&call);
            self.flush()?;
        }

        let reviews = Rc::clone(&self.reviews);
        match call.name() {
            "Files" => self.listings.start(Folders::of(&call)?, call),
            "Apply" if self.apply.is_some() => Err(Error::failed("another Apply is still running")),
            "Apply" => {
                let request = reviews.request(&call);
                let request =
                    request.unwrap_or_else(|| apply::Request::of_window(&call, &mut self.windows));
                self.apply = Some(apply::Apply::new(call, request?)?);
                Ok(Progress::Pending)
            }
            "GrepDefinition" => {
                let folders = Folders::of(&call)?;
                Ok(symbols::go_to_definition(call, folders))
            }
            "GrepUses" => {
                let folders = Folders::of(&call)?;
                Ok(symbols::list_uses(call, folders))
            }
            "GrepRename" => {
                let folders = Folders::of(&call)?;
                Ok(reviews.rename(call, folders))
            }
            "GrepList" => {
                let folders = Folders::of(&call)?;
                let picked = self.searches.take_query(&call);
                Ok(reviews.list(call, folders, picked))
            }
            "GrepReplace" if !matches!(call.arguments(), "--show" | "--cancel") => {
                let folders = Folders::of(&call)?;
                Ok(reviews.replace(call, folders))
            }
            "GrepReplace" | "GrepRow" | "LeaveOut" => Ok(reviews.command(call)),
            _ => self.searches.start(Folders::of(&call)?, call),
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
            Event::Decided(id, outcome) => {
                self.searches.decided(id, self.windows.decided(id, outcome))
            }
            _ => Ok(()),
        }
    }

    fn flush(&mut self) -> Result {
        self.reviews.forget_closed()?;

        let Some(mut result) = self.apply.as_mut().and_then(apply::Apply::advance) else {
            return Ok(());
        };
        if let Some(apply) = self.apply.take() {
            if let apply::Source::Review(name) = &apply.source
                && !apply.is_cancelled()
            {
                result = result.and_then(|()| self.reviews.close(name, apply.has_skipped()));
            }
            apply.finish(result, &mut self.windows);
        }
        Ok(())
    }
}

apex_sdk::export_tool!(Find);
