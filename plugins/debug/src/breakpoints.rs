//! The user's breakpoints. Those of each file are stored with its project, as JSON.

use std::collections::{BTreeMap, BTreeSet};
use std::mem::take;
use std::path::Path;

use apex_sdk::types::Edited;
use apex_sdk::{
    BufferId, BufferInfo, Event, Level, Mirror, Result, Rope, files, log, session, storage,
};
use serde::{Deserialize, Serialize};

use crate::lines::Anchor;
use crate::sources::is_loaded;

const KEY_PREFIX: &str = "breakpoints:";

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Breakpoint {
    #[serde(skip)]
    pub id: u64,
    pub at: Anchor,
    pub condition: String,
    /// Printed instead of stopping.
    pub message: String,
    /// By session.
    #[serde(skip)]
    pub verdicts: BTreeMap<u64, Verdict>,
}

/// How many lines an adapter has moved a breakpoint, or why it has rejected it.
pub type Verdict = Result<isize, String>;

impl Breakpoint {
    /// Returns the line at which it takes effect.
    pub fn line(&self) -> usize {
        let shift = self.verdicts.values().flatten().next();
        self.at.line.saturating_add_signed(*shift.unwrap_or(&0))
    }

    pub fn is_at(&self, line: usize) -> bool {
        self.at.line == line || self.line() == line
    }

    /// Returns a reason if every session has rejected it.
    pub fn rejection(&self) -> Option<&String> {
        self.verdicts.values().min()?.as_ref().err()
    }
}

#[derive(Default)]
pub struct File {
    pub points: Vec<Breakpoint>,
    pub buffer: Option<(BufferId, Mirror)>,
    pub needs_drawing: bool,
    needs_storing: bool,
    root: String,
}

#[derive(Default)]
pub struct Breakpoints {
    /// By path.
    pub files: BTreeMap<String, File>,
    /// The files whose breakpoints may differ from those that the adapter has.
    pub unsent: BTreeSet<String>,
    /// The projects and the single files whose stored breakpoints have been read.
    loaded: BTreeSet<String>,
    last_id: u64,
}

impl Breakpoints {
    /// Reads a project's stored breakpoints, once.
    pub fn load(&mut self, root: &str) -> Result {
        if self.loaded.insert(root.into()) {
            for key in storage::keys(Some(root), KEY_PREFIX)? {
                self.load_file(root, &key[KEY_PREFIX.len()..])?;
            }
        }
        Ok(())
    }

    /// Reads the stored breakpoints that come with a buffer, and returns the root of its project.
    ///
    /// A file from elsewhere brings only its own. The rest of that project's must neither be listed
    /// here, nor be removed by `Break clear`.
    fn load_with(&mut self, buffer: &BufferInfo) -> Result<String> {
        let mut settings = buffer.settings()?;
        let root = settings.remove("project.root");
        let root = root.unwrap_or_else(|| buffer.directory.clone());

        let folders = settings.remove("project.folders").unwrap_or_default();
        let is_root = |folder: &str| Path::new(folder) == Path::new(&root);
        if folders.is_empty() || folders.lines().any(is_root) {
            self.load(&root)?;
        }
        self.load_file(&root, &buffer.name)?;
        Ok(root)
    }

    fn load_file(&mut self, root: &str, path: &str) -> Result {
        if !self.loaded.insert(path.into()) {
            return Ok(());
        }
        let Some(bytes) = storage::load(Some(root), &format!("{KEY_PREFIX}{path}"))? else {
            return Ok(());
        };
        let Ok(mut points) = serde_json::from_slice::<Vec<Breakpoint>>(&bytes) else {
            let warning = format!("cannot read the breakpoints of {path}");
            log(Level::Warning, &warning);
            return Ok(());
        };

        for point in &mut points {
            self.last_id += 1;
            point.id = self.last_id;
        }
        self.file(root, path).points = points;
        self.unsent.insert(path.into());
        Ok(())
    }

    /// Starts to follow a buffer, if its file has breakpoints.
    pub fn open(&mut self, buffer: &BufferInfo) -> Result {
        if is_loaded(buffer) {
            self.load_with(buffer)?;
            if let Some(file) = self.files.get_mut(&buffer.name) {
                file.attach(buffer)?;
                self.unsent.insert(buffer.name.clone());
            }
        }
        Ok(())
    }

    /// Catches up with the changes of files that are not open.
    pub fn relocate_closed(&mut self) {
        for (path, file) in self.files.iter_mut().filter(|it| it.1.buffer.is_none()) {
            if let Ok(text) = files::read(path) {
                file.relocate(&text.into());
            }
        }
    }

    pub fn find(&self, path: &str, line: usize) -> Option<&Breakpoint> {
        self.files
            .get(path)?
            .points
            .iter()
            .find(|it| it.is_at(line))
    }

    /// Returns each with the path of its file.
    pub fn all(&self) -> impl Iterator<Item = (&String, &Breakpoint)> {
        let files = self.files.iter();
        files.flat_map(|(path, file)| file.points.iter().map(move |it| (path, it)))
    }

    /// Returns a line's breakpoint for changing it, after adding it if there is none.
    pub fn set(&mut self, buffer: &BufferInfo, line: usize) -> Result<&mut Breakpoint> {
        let root = self.load_with(buffer)?;
        self.unsent.insert(buffer.name.clone());
        self.last_id += 1;
        let id = self.last_id;
        let file = self.file(&root, &buffer.name);
        let at = Anchor::new(&file.attach(buffer)?, line);
        file.touch();
        let known = file.points.iter().position(|it| it.is_at(line));
        let index = known.unwrap_or_else(|| {
            let index = file.points.partition_point(|it| it.at.line < line);
            file.points.insert(
                index,
                Breakpoint {
                    id,
                    at,
                    ..Breakpoint::default()
                },
            );
            index
        });
        Ok(&mut file.points[index])
    }

    pub fn remove(&mut self, matches: impl Fn(&str, &Breakpoint) -> bool) {
        for (path, file) in &mut self.files {
            if file.points.extract_if(.., |it| matches(path, it)).count() > 0 {
                file.touch();
                self.unsent.insert(path.clone());
            }
        }
    }

    pub fn judge(&mut self, id: u64, session: u64, verdict: Verdict) {
        for file in self.files.values_mut() {
            if let Some(point) = file.points.iter_mut().find(|it| it.id == id) {
                point.verdicts.insert(session, verdict);
                file.needs_drawing = true;
                return;
            }
        }
    }

    pub fn forget_verdicts(&mut self, session: u64) {
        for file in self.files.values_mut() {
            for point in &mut file.points {
                file.needs_drawing |= point.verdicts.remove(&session).is_some();
            }
        }
    }

    pub fn follows(&self, buffer: apex_sdk::BufferId) -> bool {
        let mut buffers = self.files.values().filter_map(|file| file.buffer.as_ref());
        buffers.any(|it| it.0 == buffer)
    }

    pub fn handle(&mut self, event: &Event) -> Result {
        let id = match event {
            Event::Reset(id) | Event::Closed(id) => *id,
            Event::Edited(it) => it.buffer,
            Event::Named(it) => it.buffer,
            Event::Saved(it) => it.buffer,
            _ => return Ok(()),
        };
        let mut files = self.files.iter_mut();
        let file = files.find(|(_, file)| file.buffer.as_ref().is_some_and(|it| it.0 == id));
        match (event, file) {
            (Event::Edited(_), None) => return Ok(()),
            (Event::Edited(edit), Some((path, file))) => {
                if let Ok(may_differ) = file.follow(edit) {
                    self.unsent.extend(may_differ.then(|| path.clone()));
                    return Ok(());
                }
                file.buffer = None;
            }
            (Event::Saved(_), Some((_, file))) => file.touch(),
            (Event::Named(named), Some((path, old))) => {
                // A running program keeps the old name, for which an empty list would remove them.
                self.unsent.remove(path);
                let renamed = session::buffer(id)?;
                let moved = (take(&mut old.points), old.buffer.take());
                old.touch();
                let root = self.load_with(&renamed)?;
                let new = self.file(&root, &named.name);
                (new.points, new.buffer) = moved;
                new.touch();
            }
            (_, Some((_, file))) => file.buffer = None,
            (_, None) => {}
        }
        session::buffer(id).map_or(Ok(()), |it| self.open(&it))
    }

    /// Stores the changes, and forgets the files without breakpoints.
    pub fn store(&mut self) -> Result {
        for (path, file) in &mut self.files {
            if take(&mut file.needs_storing) {
                let bytes = serde_json::to_vec(&file.points).ok();
                let bytes = bytes.filter(|_| !file.points.is_empty());
                let key = format!("{KEY_PREFIX}{path}");
                storage::store(Some(&file.root), &key, bytes.as_deref())?;
            }
        }
        self.files
            .retain(|_, it| !it.points.is_empty() || it.needs_drawing);
        Ok(())
    }

    fn file(&mut self, root: &str, path: &str) -> &mut File {
        self.files.entry(path.into()).or_insert_with(|| File {
            root: root.into(),
            ..File::default()
        })
    }
}

impl File {
    fn touch(&mut self) {
        self.needs_drawing = true;
        self.needs_storing = true;
    }

    /// Follows a buffer unless it already does, and returns the text.
    fn attach(&mut self, buffer: &BufferInfo) -> Result<Rope> {
        if let Some((_, mirror)) = &self.buffer {
            return Ok(mirror.text().clone());
        }
        let mirror = Mirror::load(buffer)?;
        let text = mirror.text().clone();
        self.buffer = Some((buffer.id, mirror));
        self.relocate(&text);
        Ok(text)
    }

    fn relocate(&mut self, text: &Rope) {
        self.points.iter_mut().for_each(|it| it.at.relocate(text));
        self.needs_drawing = true;
    }

    /// Returns whether a breakpoint may now be on another statement.
    fn follow(&mut self, edit: &Edited) -> Result<bool> {
        let Some((_, mirror)) = self
            .buffer
            .as_mut()
            .filter(|it| it.1.version() < edit.after)
        else {
            return Ok(false);
        };
        let before = mirror.text().clone();
        mirror.apply(edit)?;
        // Typing within other lines costs neither a message nor a write.
        let has_break = edit.splices.iter().any(|it| it.text.contains('\n'));
        let mut may_differ = has_break || edit.undo || edit.by_proposal;
        for point in &mut self.points {
            let old = point.at.clone();
            point.at.follow(&before, &edit.splices, mirror.text());
            may_differ |= point.at != old;
            self.needs_storing |= point.at.line != old.line;
        }
        self.needs_drawing |= may_differ;
        Ok(may_differ)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_first_stored_format_is_read() {
        let stored = include_str!("../fixtures/breakpoints-1.json");
        let expected = Breakpoint {
            at: Anchor::new(&"\n  total += n\n".into(), 1),
            condition: "n == 2".into(),
            message: "n is {n}".into(),
            ..Breakpoint::default()
        };
        assert_eq!(serde_json::from_str(stored).ok(), Some([expected]));
    }

    #[test]
    fn one_session_that_accepts_a_breakpoint_is_enough() {
        let mut point = Breakpoint::default();
        point.verdicts.insert(1, Err("no code".into()));
        assert_eq!(point.rejection().unwrap(), "no code");
        point.verdicts.insert(2, Ok(3));
        assert_eq!((point.rejection(), point.line()), (None, 3));
    }
}
