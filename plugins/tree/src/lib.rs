//! Shows a project's files in a panel, and creates, renames and deletes them.

mod operations;
mod outline;
mod paths;
mod renaming;
mod status;
mod view;

use apex_sdk::proposals::{self, Change};
use apex_sdk::{Call, Error, Event, Progress, Result, Tool, overlays, panels};

use crate::operations::{Kind, Operations, Outcome};
use crate::view::View;

#[derive(Default)]
struct Tree {
    view: Option<View>,
    operations: Operations,
}

impl Tool for Tree {
    const FOLLOW: &[&str] = &["layout", "buffer:*/+tree"];
    const COMMANDS: &[(&str, &str)] = &[
        ("Tree", "show the file tree, or close it from inside"),
        ("TreeOpen", "open the current row of the file tree"),
        ("NewFile", "create a file or directory"),
        ("RenameFile", "rename or move a file or directory"),
        ("DeleteFile", "move a file or directory to the trash"),
    ];

    fn start(&mut self) -> Result {
        overlays::declare_commands(&["NewFile", "RenameFile", "DeleteFile"].map(String::from))?;
        self.view = View::resume();
        Ok(())
    }

    fn command(&mut self, call: Call) -> Result<Progress> {
        let kind = match call.name() {
            "Tree" => return self.toggle(&call).map(|()| Progress::Done),
            "TreeOpen" => return self.open(&call).map(|()| Progress::Done),
            "NewFile" => Kind::Create,
            "RenameFile" => Kind::Rename,
            _ => Kind::Delete,
        };
        let target = match self.row(&call)? {
            Some(row) => row,
            None => paths::of_window(call.window).map_or_else(|| call.project(), Ok)?,
        };
        self.operations.start(kind, target, call)
    }

    fn event(&mut self, event: Event) -> Result {
        if let Some((call, outcome)) = self.operations.handle(&event) {
            call.finish(outcome.and_then(|outcome| self.show(&outcome)));
        }
        self.view.as_mut().map_or(Ok(()), |it| it.handle(&event))
    }

    fn flush(&mut self) -> Result {
        self.view.take_if(|view| view.is_closed());
        self.view.as_mut().map_or(Ok(()), View::update)
    }
}

impl Tree {
    fn toggle(&mut self, call: &Call) -> Result {
        if let Some(view) = self.view.take_if(|view| view.is_window(call.window)) {
            return view.close();
        }
        let file = paths::resolved(call.window);
        // A submodule's file is revealed in the enclosing tree.
        let suits = |view: &View| file.as_ref().is_none_or(|file| view.contains(file));
        let view = match &mut self.view {
            Some(view) if suits(view) => view,
            other => {
                let new = View::new(call.project()?)?;
                other.take().map_or(Ok(()), View::close)?;
                other.insert(new)
            }
        };
        if let Some(file) = &file {
            view.reveal(file);
        }
        view.show(call.is_interactive().then_some(call.call))
    }

    fn open(&mut self, call: &Call) -> Result {
        let (Some(path), Some(view)) = (self.row(call)?, &mut self.view) else {
            return Err(Error::failed("this is not the file tree; run Tree first"));
        };
        if !view.toggle(&path)? {
            proposals::propose(&[Change::Open(path)])?;
        }
        Ok(())
    }

    /// Returns the path of the current row, if the command was run in the tree.
    fn row(&self, call: &Call) -> Result<Option<String>> {
        if !self
            .view
            .as_ref()
            .is_some_and(|it| it.is_window(call.window))
        {
            return Ok(None);
        }
        let path = panels::row_of(call.call).filter(|id| id.starts_with('/'));
        path.map(Some)
            .ok_or_else(|| Error::failed("there is no file in this row; choose another"))
    }

    fn show(&mut self, outcome: &Outcome) -> Result {
        if let Some(view) = &mut self.view {
            match outcome {
                Outcome::Created { path, .. } => view.reveal(path),
                Outcome::Renamed { from, to } => view.rename(from, to),
                Outcome::Deleted | Outcome::Cancelled => {}
            }
            // The user's next key must find the new rows.
            view.refresh();
            view.update()?;
        }
        if let Outcome::Created {
            path,
            is_file: true,
        } = outcome
        {
            proposals::propose(&[Change::Open(path.clone())])?;
        }
        Ok(())
    }
}

apex_sdk::export_tool!(Tree);
