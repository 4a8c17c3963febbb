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

/// The most projects that keep their tree. A tool can have only a few panels.
const VIEW_COUNT_MAX: usize = 6;

#[derive(Default)]
struct Tree {
    /// One for each project that a UI has asked for, the latest last.
    views: Vec<View>,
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
        overlays::declare_commands(&["NewFile", "RenameFile"].map(String::from))?;
        self.views = View::resume();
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
        self.views.iter_mut().try_for_each(|it| it.handle(&event))
    }

    fn flush(&mut self) -> Result {
        self.views.retain_mut(|view| !view.is_closed());
        self.views.iter_mut().try_for_each(View::update)
    }
}

impl Tree {
    fn toggle(&mut self, call: &Call) -> Result {
        if let Some(index) = self.view_in(call) {
            return self.views.remove(index).close();
        }
        let file = paths::resolved(call.window);
        let root = call.project();
        let is_own = |view: &View| root.as_ref().is_ok_and(|root| root == view.root());
        // A submodule's file is revealed in the enclosing tree, unless that is out of sight.
        let path = file.as_ref().or(root.as_ref().ok());
        let encloses = |view: &View| view.is_visible() && path.is_none_or(|it| view.contains(it));
        let own = self.views.iter().position(is_own);
        let mut view = match own.or_else(|| self.views.iter().position(encloses)) {
            Some(index) => self.views.remove(index),
            None => View::new(root?)?,
        };
        if self.views.len() >= VIEW_COUNT_MAX {
            self.views.remove(0).close()?;
        }
        if let Some(file) = &file {
            view.reveal(file);
        }
        let shown = view.show(call.is_interactive().then_some(call.call));
        self.views.push(view);
        shown
    }

    /// Returns the index of the tree that a command was run in.
    fn view_in(&self, call: &Call) -> Option<usize> {
        self.views.iter().position(|it| it.is_window(call.window))
    }

    fn open(&mut self, call: &Call) -> Result {
        let (Some(path), Some(index)) = (self.row(call)?, self.view_in(call)) else {
            return Err(Error::failed("this is not the file tree; run Tree first"));
        };
        if !self.views[index].toggle(&path)? {
            proposals::propose(&[Change::Open(path)])?;
        }
        Ok(())
    }

    /// Returns the path of the current row, if the command was run in the tree.
    fn row(&self, call: &Call) -> Result<Option<String>> {
        if self.view_in(call).is_none() {
            return Ok(None);
        }
        let path = panels::row_of(call.call).filter(|id| id.starts_with('/'));
        path.map(Some)
            .ok_or_else(|| Error::failed("there is no file in this row; choose another"))
    }

    fn show(&mut self, outcome: &Outcome) -> Result {
        for view in &mut self.views {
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
