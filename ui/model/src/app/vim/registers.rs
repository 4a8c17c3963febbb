//! The registers. They belong to this UI, and end with it.

use std::collections::BTreeMap;
use std::rc::Rc;

use crate::app::failure::Result;
use apex_core::editing::clip::{Clip, Shape};

pub(super) const UNNAMED: char = '"';
const BLACK_HOLE: char = '_';

#[derive(Debug, Default)]
pub(super) struct Registers {
    clips: BTreeMap<char, Rc<Clip>>,
    /// Whether any has had text of a private buffer, which must not be printed to a journaled one.
    pub(super) has_private: bool,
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
        self.clips.get(&name.to_ascii_lowercase()).cloned()
    }

    pub(super) fn iter(&self) -> impl Iterator<Item = (char, &Clip)> {
        self.clips.iter().map(|(name, clip)| (*name, &**clip))
    }

    /// Sets one register. A capital letter appends to the small one. Returns its new contents.
    pub(super) fn set(&mut self, name: char, clip: Rc<Clip>) -> Rc<Clip> {
        let old = self.get(name).filter(|_| name.is_ascii_uppercase());
        let new = old.map(|old| joined(&old, &clip).into()).unwrap_or(clip);
        self.clips
            .insert(name.to_ascii_lowercase(), Rc::clone(&new));
        new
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
            let mut moved = Some(Rc::clone(clip));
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
        let new = self.set(name, Rc::clone(clip));
        self.clips.insert(UNNAMED, new);
        true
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
        _ => [old.text(), "", new.text(), ""],
    };
    Clip::new(parts.concat(), shape)
}
