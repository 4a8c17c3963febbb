//! Decides which buffers have a syntax tree, within limits of size, time and memory.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use apex_sdk::types::Edited;
use apex_sdk::{BufferId, BufferInfo, Error, Level, Mirror, Result, log};

use crate::document::Document;
use crate::languages::Language;
use crate::linked;

const CHAR_COUNT_MAX: u64 = 2_000_000;
/// Trees of hidden buffers are kept up to these totals. A tree is about 40 times its text.
const HIDDEN_COUNT_MAX: usize = 16;
const HIDDEN_LEN_MAX: usize = 1 << 20;
const PARSE_TIME_MAX: Duration = Duration::from_secs(20);
/// tree-sitter aborts if an allocation fails, so parsing stops when less than this is free.
const RESERVE_MIB: usize = 24;

struct Entry {
    /// The document, or the reason why the buffer stays plain.
    document: Result<Document>,
    /// Time spent on the unfinished parse.
    spent: Duration,
    last_use: u64,
}

#[derive(Default)]
pub struct Buffers {
    entries: BTreeMap<BufferId, Entry>,
    use_count: u64,
}

impl Buffers {
    pub fn edit(&mut self, edit: &Edited) {
        let Some(entry) = self.entries.get_mut(&edit.buffer) else {
            return;
        };
        entry.spent = Duration::ZERO;
        if let Ok(document) = &mut entry.document
            && (document.edit(edit).is_err()
                || document.is_too_deep()
                || document.mirror().text().len_chars() as u64 > CHAR_COUNT_MAX)
        {
            self.remove(edit.buffer);
        }
    }

    pub fn remove(&mut self, buffer: BufferId) {
        self.entries.remove(&buffer);
    }

    pub fn is_loaded(&self, buffer: BufferId) -> bool {
        let entry = self.entries.get(&buffer);
        entry.is_some_and(|entry| entry.document.is_ok())
    }

    /// Returns a buffer's document if it is loaded.
    pub fn get(&mut self, buffer: BufferId) -> Option<&mut Document> {
        self.entries.get_mut(&buffer)?.document.as_mut().ok()
    }

    /// Loads a buffer if necessary, and parses until it is done or `budget` has passed. Also
    /// returns whether it is done.
    pub fn parse(&mut self, buffer: &BufferInfo, budget: Duration) -> Result<(&Document, bool)> {
        // This is not remembered, so a file that shrinks gets its tree at once.
        if is_too_long(buffer) {
            self.remove(buffer.id);
            return Err(Error::failed(format!(
                "files of more than {CHAR_COUNT_MAX} characters are not parsed"
            )));
        }
        if self
            .get(buffer.id)
            .is_some_and(|old| old.mirror().version() != buffer.version)
        {
            self.remove(buffer.id);
        }
        let entry = self.entries.entry(buffer.id).or_insert_with(|| Entry {
            document: load(buffer),
            spent: Duration::ZERO,
            last_use: 0,
        });
        self.use_count += 1;
        entry.last_use = self.use_count;
        let start = Instant::now();
        let mut is_done = false;
        while let Ok(document) = &mut entry.document {
            is_done = document.step();
            if !is_done && (entry.spent > PARSE_TIME_MAX || !has_free_memory()) {
                let message = format!("{} takes too much time or memory to parse", buffer.name);
                log(Level::Warning, &message);
                entry.document = Err(Error::failed(message));
            } else if is_done || start.elapsed() >= budget {
                break;
            }
        }
        entry.spent = if is_done {
            Duration::ZERO
        } else {
            entry.spent + start.elapsed()
        };
        Ok((entry.document.as_ref().map_err(Error::clone)?, is_done))
    }

    /// Returns the hidden buffers that exceed the limits, counting the most recently used first.
    pub fn surplus(&self, is_visible: impl Fn(&BufferId) -> bool) -> Vec<BufferId> {
        let mut hidden: Vec<_> = self
            .entries
            .iter()
            .filter(|(id, _)| !is_visible(id))
            .collect();
        hidden.sort_by_key(|(_, entry)| std::cmp::Reverse(entry.last_use));
        let mut total = 0;
        let kept = hidden
            .iter()
            .take(HIDDEN_COUNT_MAX)
            .take_while(|(_, entry)| {
                let document = entry.document.as_ref();
                total += document.map_or(0, |document| document.mirror().text().len_bytes());
                total <= HIDDEN_LEN_MAX
            });
        hidden[kept.count()..].iter().map(|(id, _)| **id).collect()
    }
}

/// Returns the name of a buffer's language, which is empty if it has none. Fails if the buffer is
/// another tool's job, or has made an earlier instance crash.
pub fn language_of(buffer: &BufferInfo) -> Result<String> {
    let mut settings = buffer.settings()?;
    if let Some(tool) = settings.get("coloured-by") {
        return Err(Error::failed(format!("the tool {tool} handles this file")));
    }
    if settings.contains_key("grammar.failed") {
        return Err(Error::failed(
            "the grammar has failed on this file; see `Notices`",
        ));
    }

    let language = settings.remove("language").unwrap_or_default();
    if !linked::serves(&language) {
        return Err(Error::failed(
            "this package does not serve the file's language",
        ));
    }
    Ok(language)
}

/// Returns whether a buffer is too long for any grammar.
pub const fn is_too_long(buffer: &BufferInfo) -> bool {
    buffer.length > CHAR_COUNT_MAX
}

pub fn grammar_of(buffer: &BufferInfo) -> Result<&'static Language> {
    let name = language_of(buffer)?;
    Language::find(&name, Some(buffer.id)).ok_or_else(|| {
        Error::failed(match name.as_str() {
            "" | "text" => "this file has no language; choose one with `Syntax LANGUAGE`".into(),
            _ => format!("there is no grammar for {name}; see `apex language ls`"),
        })
    })
}

fn load(buffer: &BufferInfo) -> Result<Document> {
    let document = Document::new(grammar_of(buffer)?, Mirror::load(buffer)?);
    if document.is_too_deep() {
        return Err(Error::failed("the file is nested too deeply to parse"));
    }
    Ok(document)
}

fn has_free_memory() -> bool {
    let mut blocks = [const { Vec::<u8>::new() }; RESERVE_MIB];
    blocks.iter_mut().all(|block| {
        std::hint::black_box(block)
            .try_reserve_exact(1 << 20)
            .is_ok()
    })
}
