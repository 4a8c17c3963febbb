//! The open files as the running program knows them. The user may edit or rename them meanwhile.

use std::collections::BTreeMap;

use apex_sdk::{BufferId, BufferInfo, Result, session};
use runners::LineMap;

/// The unit of columns in `positions`.
pub const CODE_POINTS: u32 = 0;
/// Larger files are taken to be data, and are not copied.
pub const FILE_COUNT_MAX: u64 = 16 << 20;
/// The most bytes in all copies.
const TOTAL_LEN_MAX: u64 = 32 << 20;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Place {
    pub path: String,
    pub line: usize,
}

impl Place {
    pub fn label(&self) -> String {
        let name = self.path.rsplit('/').next().unwrap_or_default();
        format!("{name}:{}", self.line + 1)
    }
}

#[derive(Default)]
pub struct Sources(BTreeMap<BufferId, Original>);

struct Original {
    path: String,
    /// With symbolic links resolved, as some adapters report it.
    real_path: Option<String>,
    text: String,
}

impl Sources {
    /// Copies a file, unless it is known.
    pub fn add(&mut self, buffer: &BufferInfo) -> Result {
        if self.0.contains_key(&buffer.id) || !is_loaded(buffer) {
            return Ok(());
        }
        let mut closed = self.0.extract_if(.., |_, it| it.path == buffer.name);
        if let Some((_, original)) = closed.next() {
            self.0.insert(buffer.id, original);
            return Ok(());
        }
        let used: usize = self.0.values().map(|it| it.text.len()).sum();
        if used as u64 + buffer.length <= TOTAL_LEN_MAX {
            let original = Original {
                path: buffer.name.clone(),
                real_path: buffer.settings()?.remove("project.file"),
                text: buffer.text()?,
            };
            self.0.insert(buffer.id, original);
        }
        Ok(())
    }

    /// Returns the program's name for a file, and the map from the buffer's lines to its lines.
    pub fn to_program(&self, path: &str) -> (String, LineMap) {
        let Some((buffer, original)) = self.open().find(|(it, _)| it.name == path) else {
            return (path.into(), LineMap::default());
        };
        let map = LineMap::new(&original.now(&buffer), &original.text);
        (original.path.clone(), map)
    }

    /// Returns where a place of the program is now.
    pub fn to_editor(&self, place: &Place) -> Place {
        let path = &place.path;
        let is_it = |it: &Original| it.path == *path || it.real_path.as_ref() == Some(path);
        let Some((buffer, original)) = self.open().find(|(_, it)| is_it(it)) else {
            return place.clone();
        };
        let map = LineMap::new(&original.text, &original.now(&buffer));
        Place {
            path: buffer.name,
            line: map.map(place.line).unwrap_or_else(|next| next),
        }
    }

    fn open(&self) -> impl Iterator<Item = (BufferInfo, &Original)> {
        let all = self.0.iter();
        all.filter_map(|(id, it)| Some((session::buffer(*id).ok()?, it)))
    }
}

impl Original {
    fn now(&self, buffer: &BufferInfo) -> String {
        buffer.text().unwrap_or_else(|_| self.text.clone())
    }
}

/// Returns whether a buffer has the whole text of a source file.
pub fn is_loaded(buffer: &BufferInfo) -> bool {
    let has_digest = || session::file_digest(buffer.id).is_ok_and(|it| !it.is_empty());
    buffer.is_file() && buffer.length <= FILE_COUNT_MAX && has_digest()
}
