//! The open files as a process knows them. The user may edit or rename them meanwhile, and a server
//! may start another process that reads them again.

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use apex_sdk::{BufferId, BufferInfo, Result, session};
use runners::{LineMap, disk};

/// The unit of columns in `positions`.
pub const CODE_POINTS: u32 = 0;
/// Larger files are taken to be data, and are not copied.
pub const FILE_COUNT_MAX: u64 = 16 << 20;
/// The most bytes in all copies.
const TOTAL_LEN_MAX: usize = 32 << 20;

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

/// The copies of files, which the processes of a run share.
#[derive(Default)]
pub struct Texts(BTreeSet<Rc<str>>);

impl Texts {
    fn share(&mut self, text: String) -> Option<Rc<str>> {
        if let Some(known) = self.0.get(text.as_str()) {
            return Some(Rc::clone(known));
        }
        self.0.retain(|it| Rc::strong_count(it) > 1);
        let used: usize = self.0.iter().map(|it| it.len()).sum();
        let text = Some(Rc::from(text)).filter(|it: &Rc<str>| used + it.len() <= TOTAL_LEN_MAX)?;
        self.0.insert(Rc::clone(&text));
        Some(text)
    }
}

#[derive(Default)]
pub struct Sources(BTreeMap<BufferId, Original>);

struct Original {
    path: String,
    /// With symbolic links resolved, as compilers and most adapters know it.
    real_path: String,
    text: Rc<str>,
}

impl Sources {
    /// Copies the open files for a process that starts now.
    pub fn new(texts: &mut Texts) -> Result<Self> {
        let mut sources = Self::default();
        for buffer in session::buffers() {
            sources.add(&buffer, texts)?;
        }
        Ok(sources)
    }

    /// Copies a file, unless it is known.
    pub fn add(&mut self, buffer: &BufferInfo, texts: &mut Texts) -> Result {
        if self.0.contains_key(&buffer.id) || !is_loaded(buffer) {
            return Ok(());
        }
        let mut closed = self.0.extract_if(.., |_, it| it.path == buffer.name);
        if let Some((_, original)) = closed.next() {
            self.0.insert(buffer.id, original);
            return Ok(());
        }
        let real_path = buffer.settings()?.remove("project.file");
        let real_path = real_path.unwrap_or(buffer.name.clone());
        // The process has not seen unsaved changes.
        let text = disk::read(&real_path).map_or_else(|| buffer.text(), Ok)?;
        if let Some(text) = texts.share(text) {
            let original = Original {
                path: buffer.name.clone(),
                real_path,
                text,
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
        (original.real_path.clone(), map)
    }

    /// Returns a function that tells where a place of the program is now.
    pub fn to_editor(&self) -> impl FnMut(&Place) -> Place {
        let mut maps = BTreeMap::new();
        move |place| {
            let path = &place.path;
            let found = maps.entry(path.clone()).or_insert_with(|| {
                let is_it = |it: &Original| it.path == *path || it.real_path == *path;
                let (buffer, original) = self.open().find(|(_, it)| is_it(it))?;
                let map = LineMap::new(&original.text, &original.now(&buffer));
                Some((buffer.name, map))
            });
            match found {
                Some((name, map)) => Place {
                    path: name.clone(),
                    line: map.map(place.line).unwrap_or_else(|next| next),
                },
                None => place.clone(),
            }
        }
    }

    fn open(&self) -> impl Iterator<Item = (BufferInfo, &Original)> {
        let all = self.0.iter();
        all.filter_map(|(id, it)| Some((session::buffer(*id).ok()?, it)))
    }
}

impl Original {
    fn now(&self, buffer: &BufferInfo) -> String {
        buffer.text().unwrap_or_else(|_| self.text.to_string())
    }
}

/// Returns whether a buffer has the whole text of a source file.
pub fn is_loaded(buffer: &BufferInfo) -> bool {
    let has_digest = || session::file_digest(buffer.id).is_ok_and(|it| !it.is_empty());
    buffer.is_file() && buffer.length <= FILE_COUNT_MAX && has_digest()
}
