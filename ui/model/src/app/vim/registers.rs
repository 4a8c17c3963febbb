//! The registers. Each UI has its own.

use std::collections::BTreeSet;
use std::rc::Rc;

use crate::app::failure::Result;
use apex_editing::clip::{Clip, Shape};
use apex_replica::ids::BufferId;
use apex_replica::model::entry::BufferKind;
use apex_replica::model::state::State;
use apex_replica::small_map::SmallMap;

pub(super) const UNNAMED: char = '"';
const BLACK_HOLE: char = '_';
/// The register that holds the last command line.
pub(super) const LAST_LINE: char = ':';

#[derive(Debug, Default)]
pub(super) struct Registers {
    clips: SmallMap<char, Contents>,
    /// Whether text that is stored now must end with this UI.
    pub(super) is_transient: bool,
    /// The buffer that such text is from.
    pub(super) source: Option<BufferId>,
    /// Whether any has had text of a private buffer, which must not be printed to a journaled one.
    pub(super) has_private: bool,
}

#[derive(Clone, Debug)]
struct Contents {
    clip: Rc<Clip>,
    is_transient: bool,
    sources: BTreeSet<BufferId>,
    /// The names that those have had, by which they are found once they are opened again.
    files: BTreeSet<String>,
}

/// The command that fills a register.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Cause {
    Yank,
    Delete,
}

/// Returns whether a register is the system clipboard.
pub(super) const fn is_clipboard(name: char) -> bool {
    matches!(name, '+' | '*')
}

/// Fails unless text can be yanked or deleted into a register.
pub(super) fn check_writable(name: Option<char>) -> Result {
    match name {
        Some(name) if !name.is_ascii_alphanumeric() && !"\"-_+*".contains(name) => Err(format!(
            "cannot write to the register {name}; use a letter, a digit, + or _"
        )
        .into()),
        _ => Ok(()),
    }
}

impl Registers {
    pub(super) fn get(&self, name: char) -> Option<Rc<Clip>> {
        self.clips
            .get(&name.to_ascii_lowercase())
            .map(|it| Rc::clone(&it.clip))
    }

    pub(super) fn iter(&self) -> impl Iterator<Item = (char, &Clip)> {
        self.clips.iter().map(|(name, it)| (*name, &*it.clip))
    }

    /// Returns those that may outlive this UI, each with the files that its text is from.
    pub(super) fn lasting(&self) -> impl Iterator<Item = (char, &Clip, &BTreeSet<String>)> {
        self.clips
            .iter()
            .filter(|(name, contents)| {
                !contents.is_transient && check_writable(Some(**name)).is_ok()
            })
            .map(|(name, contents)| (*name, &*contents.clip, &contents.files))
    }

    /// Sets a register that an earlier UI has stored.
    pub(super) fn restore(&mut self, name: char, clip: Clip, files: BTreeSet<String>) {
        let contents = Contents {
            clip: clip.into(),
            is_transient: false,
            sources: BTreeSet::new(),
            files,
        };
        self.clips.insert(name, contents);
    }

    /// Notes the text of buffers that have become private since it was copied. Returns whether it
    /// has found any.
    pub(super) fn follow_privacy(&mut self, state: &State) -> bool {
        let mut has_found = false;
        for contents in self
            .clips
            .values_mut()
            .filter(|contents| !contents.is_transient)
        {
            contents.follow_sources(state);
            contents.is_transient = contents.sources.iter().any(|id| state.is_confidential(*id));
            has_found |= contents.is_transient;
        }
        has_found
    }

    /// Sets one register. A capital letter appends to the small one.
    pub(super) fn set(&mut self, name: char, clip: Rc<Clip>) {
        let key = name.to_ascii_lowercase();
        let old = self.clips.get(&key).filter(|_| key != name);
        let new = Contents {
            sources: old
                .iter()
                .flat_map(|it| &it.sources)
                .copied()
                .chain(self.source)
                .collect(),
            files: old.map(|old| old.files.clone()).unwrap_or_default(),
            is_transient: self.is_transient || old.is_some_and(|it| it.is_transient),
            clip: old
                .map(|old| joined(&old.clip, &clip).into())
                .unwrap_or(clip),
        };
        self.clips.insert(key, new);
    }

    /// Stores text in the named register, and in those that keep recent text. Returns false for
    /// the register that discards it.
    pub(super) fn store(&mut self, name: Option<char>, clip: &Rc<Clip>, cause: Cause) -> bool {
        let name = name.filter(|name| *name != UNNAMED);
        if name == Some(BLACK_HOLE) {
            return false;
        }
        let is_large = clip.shape() == Shape::Lines || clip.text().contains('\n');
        if cause == Cause::Delete && is_large {
            let mut moved = Some(Contents {
                clip: Rc::clone(clip),
                sources: BTreeSet::from_iter(self.source),
                files: BTreeSet::new(),
                is_transient: self.is_transient,
            });
            for number in '1'..='9' {
                moved = moved.and_then(|clip| self.clips.insert(number, clip));
            }
        }
        let name = match (name, cause) {
            (Some(name), _) if !is_clipboard(name) => name,
            (None, Cause::Yank) => '0',
            (None, Cause::Delete) if !is_large => '-',
            _ => UNNAMED,
        };
        self.set(name, Rc::clone(clip));
        let new = self.clips[&name.to_ascii_lowercase()].clone();
        self.clips.insert(UNNAMED, new);
        true
    }
}

impl Contents {
    fn follow_sources(&mut self, state: &State) {
        let open = self
            .files
            .iter()
            .filter_map(|name| state.buffer_named(name));
        self.sources.extend(open);

        for buffer in self.sources.iter().filter_map(|id| state.buffer(*id)) {
            if buffer.kind() == BufferKind::File && !self.files.contains(buffer.name()) {
                self.files.insert(buffer.name().into());
            }
        }
    }
}

fn joined(old: &Clip, new: &Clip) -> Clip {
    let is_lines = old.shape() == Shape::Lines || new.shape() == Shape::Lines;
    let shape = if is_lines { Shape::Lines } else { old.shape() };
    let ending = |clip: &Clip| match clip.shape() {
        Shape::Lines => "",
        _ => "\n",
    };
    let parts = match shape {
        Shape::Lines => [old.text(), ending(old), new.text(), ending(new)],
        Shape::Block => [old.text(), "\n", new.text(), ""],
        Shape::Characters => [old.text(), "", new.text(), ""],
    };
    Clip::new(parts.concat(), shape)
}
