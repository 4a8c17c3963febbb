//! The panel of one project, kept in step with the disk and the focus.
//!
//! Each of the project's other folders is one collapsed row, which leads to that folder's panel.

use apex_sdk::directories::Listing;
use apex_sdk::keymaps::{self, Binding, Scope};
use apex_sdk::panels::{self, Panel, Row, Table, TableRow};
use apex_sdk::types::CallId;
use apex_sdk::{
    BufferId, ErrorKind, Event, RequestEvent, Result, Side, WindowId, directories, files, session,
    storage, viewports,
};

use crate::outline::Outline;
use crate::paths;
use crate::status::Status;

/// Follows the root in the panel's name.
const SUFFIX: &str = "/+tree";
/// The stored paths of the expanded directories, separated by NUL.
const EXPANDED: &str = "expanded";
/// Precedes another folder's path in the id of its row, so that no command takes it for a file.
pub const OTHER_FOLDER: &str = "folder ";
const KEYS: [(&str, &str); 13] = [
    ("Space", "TreeOpen"),
    ("a", "NewFile"),
    ("Shift-A", "NewFolder"),
    ("r", "RenameFile"),
    ("F2", "RenameFile"),
    ("d", "DeleteFile"),
    ("Delete", "DeleteFile"),
    ("c", "TreeCopy"),
    ("Ctrl-C", "TreeCopy"),
    ("x", "TreeCut"),
    ("Ctrl-X", "TreeCut"),
    ("p", "TreePaste"),
    ("Ctrl-V", "TreePaste"),
];

pub struct View {
    outline: Outline,
    status: Status,
    /// The roots of the session's project.
    folders: Vec<String>,
    /// The request that watches the expanded directories, and their paths.
    watch: Option<(u64, Vec<String>)>,
    /// The rows that the panel has.
    shown: Vec<TableRow>,
    /// The row to make current.
    current: Option<String>,
    /// Whether the rows may differ from those shown.
    is_changed: bool,
    /// Whether the panel's window has appeared.
    has_opened: bool,
}

impl View {
    /// Reads a project, with the directories that were last expanded in it.
    pub fn new(root: String) -> Result<Self> {
        let listing = directories::read_directory(&root)?;
        let stored = storage::load(Some(&root), EXPANDED).ok().flatten();
        let mut view = Self {
            outline: Outline::new(root, listing),
            status: Status::default(),
            folders: paths::project_folders(),
            watch: None,
            shown: Vec::new(),
            current: None,
            is_changed: true,
            has_opened: false,
        };
        for path in String::from_utf8_lossy(&stored.unwrap_or_default()).split('\0') {
            view.try_expand(path);
        }
        Ok(view)
    }

    /// Continues with the panels of an earlier instance that are still open.
    pub fn resume() -> Vec<Self> {
        let is_panel = |name: &String| name.ends_with(SUFFIX) && panels::window_of(name).is_some();
        let names = session::buffers().into_iter().map(|it| it.name);
        let views = names.filter(is_panel).filter_map(|name| {
            let mut view = Self::new(name.strip_suffix(SUFFIX)?.into()).ok()?;
            view.show(None).ok().map(|()| view)
        });
        views.collect()
    }

    pub fn root(&self) -> &str {
        self.outline.root()
    }

    /// Returns whether any UI shows it.
    pub fn is_visible(&self) -> bool {
        viewports::visible()
            .iter()
            .any(|it| self.is_window(it.window))
    }

    /// Opens the panel, which takes the keyboard if there is a command.
    pub fn show(&mut self, focus: Option<CallId>) -> Result {
        let keys = KEYS.map(|(keys, command)| Binding::to_command(keys, command));
        keymaps::bind(&Scope::Output(self.name()), &keys)?;

        let table = Table {
            panel: Panel {
                activate: "TreeOpen".into(),
                ..Panel::new(&self.name(), Side::Left)
            },
            on_check: String::new(),
            on_drop: "TreeDrop".into(),
            multiple: true,
        };
        self.shown = self.rows();
        panels::show_table(&table, &self.shown, self.current.take().as_deref(), focus)
    }

    pub fn close(self) -> Result {
        panels::close(&self.name())
    }

    /// Returns whether the user has closed the panel.
    pub fn is_closed(&mut self) -> bool {
        let is_open = panels::window_of(&self.name()).is_some();
        self.has_opened |= is_open;
        self.has_opened && !is_open
    }

    pub fn is_window(&self, window: WindowId) -> bool {
        panels::window_of(&self.name()) == Some(window)
    }

    pub fn contains(&self, path: &str) -> bool {
        paths::is_within(path, self.outline.root())
    }

    /// Expands or collapses a directory. Returns false if the path is not one.
    pub fn toggle(&mut self, path: &str) -> Result<bool> {
        if !self.outline.is_directory(path) {
            return Ok(false);
        }
        if self.outline.is_expanded(path) {
            self.outline.collapse(path);
        } else {
            self.expand(path, directories::read_directory(path)?)?;
        }
        self.is_changed = true;
        Ok(true)
    }

    /// Expands the directories above a path, and makes it the current row.
    pub fn reveal(&mut self, path: &str) {
        if !self.contains(path) {
            return;
        }
        let above = paths::ancestors(path).skip(1);
        let above: Vec<&str> = above.take_while(|it| self.contains(it)).collect();
        above.iter().rev().for_each(|it| self.try_expand(it));
        self.current = Some(path.into());
        self.is_changed = true;
    }

    /// Follows a rename. Directories that were expanded stay so.
    pub fn rename(&mut self, from: &str, to: &str) {
        let mut moved = self.outline.expanded();
        moved.retain(|path| paths::is_within(path, from));
        self.reveal(to);
        for path in moved {
            self.try_expand(&path.replacen(from, to, 1));
        }
    }

    /// Reads the expanded directories again, and git's status unless the service follows that.
    pub fn refresh(&mut self) {
        self.outline
            .expanded()
            .iter()
            .for_each(|it| self.reread(it));
        self.status.invalidate();
        self.folders = paths::project_folders();
        self.is_changed = true;
    }

    pub fn handle(&mut self, event: &Event) -> Result {
        self.is_changed |= self.status.handle(self.outline.root(), event)?;
        let watch = self.watch.as_ref().map(|(id, _)| id);
        match event {
            Event::Request(id, RequestEvent::Changed(changes)) if Some(id) == watch => {
                if changes.is_empty() {
                    self.refresh();
                } else {
                    changes.iter().for_each(|change| self.reread(&change.path));
                    self.status.note_write(self.outline.root());
                }
            }
            // The watch has failed. The tree is still read again whenever it takes the keyboard.
            Event::Request(id, RequestEvent::Finished(result)) if Some(id) == watch => {
                result.clone()?;
            }
            &Event::Focused(Some(window)) if self.is_window(window) => {
                self.refresh();
                // No watch sees every change, as in the directories that `.ignore` hides.
                self.status.note_appeared(vec![self.root().into()]);
            }
            &Event::Focused(Some(window)) => {
                if let Some(path) = paths::resolved(window) {
                    self.reveal(&path);
                }
            }
            _ => {}
        }
        Ok(())
    }

    /// Brings the panel, the watch and the stored state up to date.
    pub fn update(&mut self) -> Result {
        if self.has_opened
            && self.status.is_due()
            && let Some(panel) = self.buffer()
        {
            self.status.update(self.outline.root(), panel);
        }
        if !std::mem::take(&mut self.is_changed) {
            return Ok(());
        }
        let rows = self.rows();
        if rows != self.shown || self.current.is_some() {
            match panels::update_table(&self.name(), &rows, self.current.take().as_deref()) {
                Err(error) if error.kind() == ErrorKind::NotFound => self.is_changed = true,
                result => self.shown = result.map(|()| rows)?,
            }
        }
        let expanded = self.outline.expanded();
        if self.watch.as_ref().is_none_or(|(_, old)| *old != expanded) {
            let stored = expanded.join("\0");
            let new = (directories::watch_directories(&expanded)?, expanded);
            if let Some((old, _)) = self.watch.replace(new) {
                files::cancel(old);
            }
            storage::store(Some(self.outline.root()), EXPANDED, Some(stored.as_bytes()))?;
        }
        Ok(())
    }

    /// The other folders come first, because they would be out of sight below a long listing.
    fn rows(&self) -> Vec<TableRow> {
        let own = self.outline.rows(&self.status.marks);
        let is_library = self.folders.iter().all(|root| root != self.root());
        if is_library {
            return own;
        }

        let collapsed = |root: &String| {
            let row = Row::new(format!("{OTHER_FOLDER}{root}"), 0).branch(false);
            TableRow::from(row.text(paths::split(root).1, "markup.bold"))
        };
        let others = self.folders.iter().filter(|root| *root != self.root());
        others.map(collapsed).chain(own).collect()
    }

    fn name(&self) -> String {
        format!("{}{SUFFIX}", self.outline.root())
    }

    fn buffer(&self) -> Option<BufferId> {
        let window = panels::window_of(&self.name())?;
        Some(session::window(window)?.body)
    }

    fn reread(&mut self, path: &str) {
        if self.outline.is_expanded(path) {
            self.try_expand(path);
        }
    }

    /// A collapsed directory that cannot be read stays so. The user sees why when expanding it.
    pub fn try_expand(&mut self, path: &str) {
        if !self.outline.is_directory(path) {
            return;
        }

        match directories::read_directory(path) {
            Ok(listing) => self.is_changed |= self.expand(path, listing).is_ok(),
            // Its parent's next listing removes it.
            Err(error) if error.kind() == ErrorKind::NotFound && path != self.root() => {}
            Err(error) => {
                self.outline.fail(path, error.message);
                self.is_changed = true;
            }
        }
    }

    fn expand(&mut self, path: &str, listing: Listing) -> Result {
        self.status
            .note_appeared(self.outline.additions(path, &listing));
        self.outline.expand(path, listing)
    }
}

impl Drop for View {
    fn drop(&mut self) {
        if let Some((id, _)) = self.watch {
            files::cancel(id);
        }
        // A tool has only so many keymaps, and removing one that does not exist succeeds.
        drop(keymaps::bind(&Scope::Output(self.name()), &[]));
    }
}
