//! Editing one line of input.

use apex_core::editing::word;
use apex_core::exec::Kind;
use apex_core::text::{Span, Text, cluster};
use unicode_segmentation::UnicodeSegmentation as _;

use crate::app::workspace::Workspace;
use crate::input::control::{Control, Gesture};
use crate::input::{Edit, Erase, Input, Motion};
use crate::layout::wrap::spelled;
use crate::view::Entry;

/// The longest line, in bytes.
const LINE_LEN_MAX: usize = 4096;

/// How much of a line is selected.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Selected {
    #[default]
    Nothing,
    All,
}

impl Selected {
    pub(crate) fn of(self, entry: &Entry) -> &str {
        match self {
            Self::Nothing => "",
            Self::All => &entry.text,
        }
    }
}

/// Filters out the inputs that neither edit a line nor close it: unbound keys, and Cut, because the
/// window's selection must stay while a line has the keyboard.
pub(crate) fn admit<'a>(ws: &Workspace, bound: Option<&'a Input>) -> Option<&'a Input> {
    bound.filter(|input| input.kind() != Kind::Cut || ws.session.is_acme())
}

/// Applies an input, and returns whether it is one that edits a line or moves within it.
pub(crate) fn edit(
    entry: &mut Entry,
    selected: &mut Selected,
    input: &Input,
    clipboard: &str,
) -> bool {
    if let Some((Control::Field, Gesture::To(count))) = input.control() {
        *selected = Selected::Nothing;
        entry.at = offset_after(&entry.text, count.into());
        return true;
    }
    let edit = match input {
        Input::Edit(edit) => edit,
        _ if matches!(input.control(), Some((Control::Field, _))) => &Edit::SelectAll,
        _ => return false,
    };
    if std::mem::take(selected) == Selected::All {
        match edit {
            Edit::Type(_) | Edit::Insert(_) | Edit::Paste { .. } | Edit::Erase(_) => {
                erase(entry, Erase::Line);
            }
            Edit::Move(Motion::Left) => entry.at = 0,
            _ => {}
        }
    }
    match edit {
        Edit::SelectAll => {
            *selected = Selected::All;
            entry.at = entry.text.len();
        }
        Edit::Type(text) => insert(entry, text),
        Edit::Insert(text) => insert(entry, text.lines().next().unwrap_or_default()),
        Edit::Paste { .. } => insert(entry, clipboard.lines().next().unwrap_or_default()),
        Edit::Erase(what) => erase(entry, *what),
        Edit::Move(Motion::Up | Motion::Down) => return false,
        Edit::Move(motion) => entry.at = target(entry, *motion),
        _ => return false,
    }
    true
}

/// Returns the offset of the grapheme cluster that is shown after a number of code points.
fn offset_after(text: &str, count: usize) -> usize {
    let mut shown = 0;
    let next = text.grapheme_indices(true).find(|(_, cluster)| {
        shown += spelled(cluster).chars().count();
        shown > count
    });
    next.map_or(text.len(), |(offset, _)| offset)
}

fn insert(entry: &mut Entry, text: &str) {
    if entry.text.len() + text.len() <= LINE_LEN_MAX {
        entry.text.insert_str(entry.at, text);
        entry.at += text.len();
    }
}

fn target(entry: &Entry, motion: Motion) -> usize {
    let (before, after) = entry.text.split_at(entry.at);
    let at = entry.at;
    let by_word = |step: fn(&Text, u64) -> u64| {
        let text = Text::from(entry.text.as_str());
        let q = step(&text, before.chars().count() as u64);
        text.slice(Span::new(0, q)).len()
    };
    match motion {
        Motion::Left => at - before.graphemes(true).next_back().map_or(0, str::len),
        Motion::WordLeft => by_word(word::previous_start),
        Motion::Right => at + after.graphemes(true).next().map_or(0, str::len),
        Motion::WordRight => by_word(word::next_end),
        Motion::LineStart | Motion::Start => 0,
        Motion::LineEnd | Motion::End => entry.text.len(),
        Motion::Up | Motion::Down | Motion::PageUp | Motion::PageDown => at,
    }
}

fn erase(entry: &mut Entry, what: Erase) {
    let at = entry.at;
    let to = match what {
        Erase::Char => match entry.text[..at].char_indices().next_back() {
            Some((start, last)) if cluster::is_erased_alone(last) => start,
            _ => target(entry, Motion::Left),
        },
        Erase::Next => target(entry, Motion::Right),
        Erase::Word => target(entry, Motion::WordLeft),
        Erase::Line => 0,
    };
    let from = at.min(to);
    let to = at.max(to);
    entry.text.replace_range(from..to, "");
    entry.at = from;
}
