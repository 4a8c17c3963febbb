//! Finds results in a file as it is now: tests by their names, and failures by comparing texts.

use std::rc::Rc;

use apex_sdk::{BufferInfo, session};
use runners::{Item, LineMap, Test, disk};

use crate::places::{FILE_LEN_MAX, Place, Tested};
use crate::results::{Outcome, Suite};

pub struct Document {
    path: String,
    pub text: String,
    pub items: Vec<Item>,
    /// The changes since the tested text that was last asked about.
    changes: Option<(Rc<Tested>, LineMap)>,
}

impl Document {
    pub fn new(suite: &Suite, path: &str, text: String) -> Self {
        let source = suite
            .package
            .source(path)
            .filter(|_| text.len() as u64 <= FILE_LEN_MAX);
        let items = source.map(|it| it.items(&text)).unwrap_or_default();
        Self {
            path: path.into(),
            text,
            items,
            changes: None,
        }
    }

    /// Returns the line inside a test at which it failed, or else the line of its name.
    pub fn line_in(&mut self, test: &Test, places: &[Place]) -> Option<usize> {
        let lines = Vec::from_iter(places.iter().filter_map(|it| self.line_of(it)));
        let around = self.items.iter().filter(|it| it.test.covers(test));
        let ranked = around.map(|item| {
            let failing = lines.iter().copied().find(|it| item.lines.contains(it));
            let names = &item.test.names;
            (
                (names.len(), failing.is_some(), *names == test.names),
                failing.unwrap_or(item.line),
            )
        });
        ranked.max().map(|it| it.1)
    }

    /// Returns where a tested line is now, if it is in this file.
    pub fn line_of(&mut self, Place { file, line }: &Place) -> Option<usize> {
        if file.path != self.path {
            return None;
        }
        self.changes.take_if(|it| !Rc::ptr_eq(&it.0, file));
        let compare = || (Rc::clone(file), LineMap::new(&file.text, &self.text));
        let (_, lines) = self.changes.get_or_insert_with(compare);
        Some(
            lines
                .map(*line)
                .unwrap_or_else(|next| next.saturating_sub(1)),
        )
    }
}

/// Returns the path of a buffer's file as runners report it, without symbolic links.
pub fn real_path(buffer: &BufferInfo) -> Option<String> {
    buffer
        .is_file()
        .then(|| buffer.settings().ok()?.remove("project.file"))?
}

/// Returns `FILE:LINE` for a test, a group or a failure.
pub fn address(suite: &Suite, test: &Test) -> Option<String> {
    let places = suite
        .outcomes
        .get(test)
        .map_or(&[][..], |it: &Outcome| &it.places);
    let buffers = Vec::from_iter(
        session::buffers()
            .into_iter()
            .filter_map(|it| Some((real_path(&it)?, it))),
    );
    let find = |path: &String, look: &dyn Fn(&mut Document) -> Option<usize>| {
        let (name, text) = match buffers.iter().find(|it| it.0 == *path) {
            Some((_, buffer)) => (&buffer.name, buffer.text().ok()?),
            None => (path, disk::read(path)?),
        };
        let line = look(&mut Document::new(suite, path, text))?;
        Some(format!("{name}:{}:1", line + 1))
    };
    let mut files = suite.package.files_of(test);
    files.sort_by_key(|path| places.iter().all(|it| it.file.path != *path));
    files
        .iter()
        .find_map(|path| find(path, &|it| it.line_in(test, places)))
        .or_else(|| find(&places.first()?.file.path, &|it| it.line_of(&places[0])))
        .or_else(|| files.first().cloned())
}
