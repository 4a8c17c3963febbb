//! Shows a project's files in a panel, and creates, moves, copies and deletes them.

mod batch;
mod operations;
mod outline;
mod paths;
mod renaming;
mod status;
mod view;

use apex_sdk::proposals::{self, Change};
use apex_sdk::{Call, Error, Event, Progress, Result, Tool, overlays, panels};

use crate::batch::{Step, Transfer};
use crate::operations::{Ended, Naming, Operations, Outcome};
use crate::view::{OTHER_FOLDER, View};

/// The most projects that keep their tree. A tool can have only a few panels.
const VIEW_COUNT_MAX: usize = 6;

#[derive(Default)]
struct Tree {
    /// One for each project that a UI has asked for, the latest last.
    views: Vec<View>,
    operations: Operations,
    /// The paths that the user has copied or cut.
    clipboard: Option<(Transfer, Vec<String>)>,
}

impl Tool for Tree {
    const FOLLOW: &[&str] = &["layout", "buffer:*/+tree"];
    const COMMANDS: &[(&str, &str)] = &[
        ("Tree", "show the file tree, or close it from inside"),
        ("TreeOpen", "open the current row of the file tree"),
        ("TreeDrop", "move or copy the rows that were dragged"),
        ("TreeCopy", "copy the selected files, to paste them"),
        ("TreeCut", "cut the selected files, to paste them"),
        ("TreePaste", "paste files into the current row's folder"),
        ("TreeDuplicate", "copy the selected files beside themselves"),
        ("NewFile", "create a file or directory"),
        ("NewFolder", "create a directory"),
        ("RenameFile", "rename or move a file or directory"),
        ("DeleteFile", "move a file or directory to the trash"),
    ];

    fn start(&mut self) -> Result {
        overlays::declare_commands(&["NewFile", "NewFolder", "RenameFile"].map(String::from))?;
        self.views = View::resume();
        Ok(())
    }

    fn command(&mut self, call: Call) -> Result<Progress> {
        match call.name() {
            // The first screen asks so, and also appears in the home directory.
            "Tree" if call.arguments() == "--if-project" && call.project().is_err() => {
                Ok(Progress::Done)
            }
            "Tree" => self.toggle(&call).map(|()| Progress::Done),
            "TreeOpen" => self.open(&call).map(|()| Progress::Done),
            "TreeCopy" => self.hold(&call, Transfer::Copy),
            "TreeCut" => self.hold(&call, Transfer::Move),
            "TreePaste" => self.paste(&call),
            "TreeDuplicate" => {
                let sources = self.targets(&call)?;
                self.operations.duplicate(&call, &sources)
            }
            "TreeDrop" => {
                let (sources, target) = (self.targets(&call)?, self.target(&call)?);
                self.operations.drop_on(call, &sources, &target)
            }
            "NewFile" => self.name(call, Naming::File),
            "NewFolder" => self.name(call, Naming::Folder),
            "RenameFile" if self.targets(&call)?.len() > 1 => Err(Error::failed(
                "several files cannot get one name; to move them, choose `TreeCut`",
            )),
            "RenameFile" => self.name(call, Naming::Rename),
            _ => {
                let targets = self.targets(&call)?;
                self.operations.delete(call, &targets)
            }
        }
    }

    fn event(&mut self, event: Event) -> Result {
        if let Some(Ended {
            call,
            outcome,
            result,
        }) = self.operations.handle(&event)
        {
            let shown = self.show(&outcome);
            call.finish(result.and(shown));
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
        if let Some(file) = &file {
            view.reveal(file);
            // After `apex src`, the user expects to see what that directory holds.
            view.try_expand(file);
        }
        self.present(call, view)
    }

    /// Shows the tree of another of the project's folders.
    fn switch(&mut self, call: &Call, root: &str) -> Result {
        let mut view = match self.views.iter().position(|view| view.root() == root) {
            Some(index) => self.views.remove(index),
            None => View::new(root.into())?,
        };
        view.reveal(root);
        self.present(call, view)
    }

    /// Shows a tree, and makes it the latest.
    fn present(&mut self, call: &Call, mut view: View) -> Result {
        if self.views.len() >= VIEW_COUNT_MAX {
            self.views.remove(0).close()?;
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
        if self.view_in(call).is_some()
            && let Some(id) = panels::row_of(call.call)
            && let Some(root) = id.strip_prefix(OTHER_FOLDER)
        {
            return self.switch(call, root);
        }

        let (Some(path), Some(index)) = (self.row(call)?, self.view_in(call)) else {
            return Err(Error::failed("this is not the file tree; run `Tree` first"));
        };
        if !self.views[index].toggle(&path)? {
            proposals::propose(&[Change::Open(path)])?;
        }
        Ok(())
    }

    fn name(&mut self, call: Call, naming: Naming) -> Result<Progress> {
        let target = self.target(&call)?;
        self.operations.name(call, naming, target)
    }

    fn hold(&mut self, call: &Call, how: Transfer) -> Result<Progress> {
        let paths = batch::outermost(&self.targets(call)?);
        let verb = match how {
            Transfer::Copy => "copy",
            Transfer::Move => "move",
        };
        let subject = operations::subject(&paths);
        call.print(&format!(
            "ready to {verb} {subject}; `TreePaste` in a folder\n"
        ))?;

        self.clipboard = Some((how, paths));
        Ok(Progress::Done)
    }

    fn paste(&mut self, call: &Call) -> Result<Progress> {
        let Some((how, sources)) = self.clipboard.clone() else {
            let message = "there are no files to paste; choose `TreeCopy` or `TreeCut` first";
            return Err(Error::failed(message));
        };

        let target = self.target(call)?;
        let progress = self.operations.transfer(call, &sources, &target, how)?;
        if how == Transfer::Move {
            self.clipboard = None;
        }
        Ok(progress)
    }

    /// Returns the path of the current row, or outside the tree that of the window.
    fn target(&self, call: &Call) -> Result<String> {
        match self.row(call)? {
            Some(row) => Ok(row),
            None => paths::of_window(call.window).map_or_else(|| call.project(), Ok),
        }
    }

    /// The same for all selected rows.
    fn targets(&self, call: &Call) -> Result<Vec<String>> {
        if self.view_in(call).is_none() {
            return Ok(vec![self.target(call)?]);
        }

        let mut paths = panels::selected_rows(call.call);
        paths.retain(|id| id.starts_with('/'));
        if paths.is_empty() {
            return Err(no_file());
        }
        Ok(paths)
    }

    /// Returns the path of the current row, if the command was run in the tree.
    fn row(&self, call: &Call) -> Result<Option<String>> {
        if self.view_in(call).is_none() {
            return Ok(None);
        }
        let path = panels::row_of(call.call).filter(|id| id.starts_with('/'));
        path.map(Some).ok_or_else(no_file)
    }

    fn show(&mut self, outcome: &Outcome) -> Result {
        for view in &mut self.views {
            match outcome {
                Outcome::Created { path, .. } => view.reveal(path),
                Outcome::Changed(steps) => steps.iter().for_each(|step| follow(view, step)),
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

fn follow(view: &mut View, step: &Step) {
    match step {
        Step::Move { from, to } => view.rename(from, to),
        Step::Copy { to, .. } => view.reveal(to),
        Step::Trash(_) => {}
    }
}

fn no_file() -> Error {
    Error::failed("there is no file in this row; choose another")
}

apex_sdk::export_tool!(Tree);
