//! A source file that is open in a window, with its recent versions.

use std::cell::{Cell, RefCell};
use std::collections::{BTreeMap, VecDeque};

use apex_sdk::types::{Edited, Version};
use apex_sdk::{BufferId, BufferInfo, Error, Mirror, Result, Splice};
use ropey::Rope;
use serde_json::{Value, json};

use crate::protocol::uri;
use crate::text;

const CHAR_COUNT_MAX: u64 = 4_000_000;
const HISTORY_COUNT_MAX: usize = 64;
/// The history is dropped after an edit of more characters, since its versions share little.
const LARGE_EDIT: usize = 100_000;

/// The properties of a buffer that decide which servers handle it.
#[derive(Default, PartialEq, Eq)]
pub struct SourceFile {
    /// The buffer's name.
    pub name: String,
    /// The same with symbolic links resolved. Servers see only this path. For a source that is
    /// not a file, it is the URI.
    pub path: String,
    pub project: String,
    pub language: String,
    /// The built-in language that it is like, if the settings define the language.
    pub base_language: String,
    /// The language's property `servers`.
    pub servers: String,
    pub formatter: String,
    /// Whether the user or the project has chosen the formatter.
    pub is_formatter_own: bool,
}

impl SourceFile {
    pub fn new(buffer: &BufferInfo, settings: &BTreeMap<String, String>) -> Result<Self> {
        let value = |key: &str| settings.get(key).cloned();
        let path = value("project.file").filter(|_| buffer.is_file());
        let path =
            path.ok_or_else(|| Error::failed("run this command in a source file's window"))?;
        Ok(Self {
            name: buffer.name.clone(),
            project: value("project.root").unwrap_or_else(|| parent(&path).into()),
            language: value("language").unwrap_or_default(),
            base_language: value("language.base").unwrap_or_default(),
            servers: value("language.servers").unwrap_or_default(),
            formatter: value("language.formatter").unwrap_or_default(),
            is_formatter_own: settings.contains_key("project.formatter"),
            path,
        })
    }

    /// Returns each list of alternatives that its language names.
    pub fn server_names(&self) -> impl Iterator<Item = impl Iterator<Item = &str>> {
        let lists = self.servers.split_whitespace();
        lists.map(|list| list.split('|').filter(|name| !name.is_empty()))
    }
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub struct Indentation {
    pub size: u32,
    pub uses_spaces: bool,
}

impl Indentation {
    pub fn new(settings: &BTreeMap<String, String>) -> Self {
        let size = settings
            .get("indent.size")
            .and_then(|size| size.parse().ok());
        Self {
            size: size.unwrap_or(4),
            uses_spaces: settings
                .get("indent.style")
                .is_none_or(|style| style != "tab"),
        }
    }
}

pub fn parent(path: &str) -> &str {
    &path[..path.rfind('/').map_or(0, |slash| slash.max(1))]
}

pub struct Document {
    pub buffer: BufferId,
    pub file: SourceFile,
    mirror: RefCell<Mirror>,
    history: RefCell<VecDeque<Mirror>>,
    has_lone_cr: Cell<bool>,
}

impl Document {
    pub fn load(buffer: &BufferInfo, file: SourceFile) -> Result<Self> {
        check_length(buffer.length)?;
        let mirror = Mirror::load(buffer)?;
        Ok(Self {
            buffer: buffer.id,
            file,
            has_lone_cr: has_lone_cr(mirror.text()).into(),
            mirror: mirror.into(),
            history: RefCell::default(),
        })
    }

    pub fn current(&self) -> Mirror {
        self.mirror.borrow().clone()
    }

    /// Returns the buffer's version, which is also the document's version in the protocol.
    pub fn version(&self) -> Version {
        self.mirror.borrow().version()
    }

    pub fn at_version(&self, version: Version) -> Option<Mirror> {
        let (current, history) = (self.mirror.borrow(), self.history.borrow());
        history
            .iter()
            .chain([&*current])
            .rfind(|old| old.version() == version)
            .cloned()
    }

    pub fn identifier(&self) -> Value {
        match &self.file.path {
            path if path.starts_with('/') => json!({"uri": uri::from_path(path)}),
            uri => json!({"uri": uri}),
        }
    }

    /// Applies an edit. Returns the previous text if lines and columns describe the edit
    /// unambiguously, which they do not around a carriage return that lacks its line feed.
    pub fn apply(&self, edit: &Edited) -> Result<Option<Rope>> {
        let before = self.current();
        if edit.after <= before.version() {
            return Ok(None);
        }
        let mut mirror = self.mirror.borrow_mut();
        mirror.apply(edit)?;
        check_length(mirror.text().len_chars() as u64)?;
        let old = before.text().clone();
        let mut history = self.history.borrow_mut();
        history.push_front(before);
        let size = edit
            .splices
            .iter()
            .map(|splice| splice.text.len() + splice.at.range().len());
        let is_large = size.sum::<usize>() > LARGE_EDIT || edit.splices.len() > 100;
        history.truncate(if is_large { 1 } else { HISTORY_COUNT_MAX });
        if self.has_lone_cr.get() || edit.splices.iter().any(|splice| splits_crlf(&old, splice)) {
            self.has_lone_cr.set(has_lone_cr(mirror.text()));
            return Ok(None);
        }
        Ok(Some(old))
    }
}

fn check_length(length: u64) -> Result {
    if length > CHAR_COUNT_MAX {
        return Err(Error::failed(
            "language servers are off in files over 4,000,000 characters",
        ));
    }
    Ok(())
}

fn has_lone_cr(text: &Rope) -> bool {
    text::find_lone_cr(text, 0..text.len_chars()).is_some()
}

fn splits_crlf(text: &Rope, splice: &Splice) -> bool {
    let follows_cr = |offset: u64| offset > 0 && text.char(offset as usize - 1) == '\r';
    follows_cr(splice.at.q0)
        || follows_cr(splice.at.q1)
        || splice
            .text
            .split('\r')
            .skip(1)
            .any(|rest| !rest.starts_with('\n'))
}
