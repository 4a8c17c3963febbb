//! Keeps the editor's part of each tag up to date, and leaves the user's part alone.
//!
//! A window's tag is `NAME Del Snarf [Undo] [Redo] [Put|Get] [tools' segments] |`, followed by the
//! user's text (as in acme's `wind.c`). Editing the name renames the buffer.

use alloc::collections::BTreeSet;
use alloc::string::String;
use alloc::vec::Vec;

use crate::ids::{BufferId, Shard, ViewId, WindowId};
use crate::model::buffer::Buffer;
use crate::model::entry::{BufferKind, BufferOp};
use crate::model::records::{self, TAG_SEGMENT};
use crate::replica::node::{Node, NodeError};
use crate::replica::tag_text::{self, NAME_END};
use crate::text::edit::{self, Splice};
use crate::text::{Span, Text};

/// The text after the bar in a new window's tag.
const USER_PART: &str = " Look ";
/// The same for a terminal or a panel.
const PROGRAM_PART: &str = " Look Send ";
/// The most code points in all segments of one tag, including spaces.
const SEGMENTS_COUNT_MAX: usize = 80;
/// The tag of a new column.
pub(super) const COLUMN_TAG: &str = "New Cut Paste Snarf Sort Zerox Delcol ";
/// The tag of the top row.
pub(super) const TOP_TAG: &str = "Newcol Kill Putall Exit ";

/// Returns the editor's part of a tag, including the tools' `segments` and the bar.
fn left_part(name: &str, buffer: &Buffer, is_secret: bool, segments: &str) -> String {
    let mut left = String::from(name) + NAME_END;
    let words = [
        (buffer.undo_group().is_some(), " Undo"),
        (buffer.redo_group().is_some(), " Redo"),
        (
            buffer.kind() == BufferKind::File && !name.is_empty() && buffer.is_modified(),
            " Put",
        ),
        (buffer.kind() == BufferKind::Directory, " Get"),
    ];
    for (is_shown, word) in words {
        if is_shown {
            left.push_str(word);
        }
    }
    left + &properties(buffer, is_secret) + segments + " |"
}

/// Returns ` [CRLF]` and the like for a buffer that is private, secret or not UTF-8 with LF.
fn properties(buffer: &Buffer, is_secret: bool) -> String {
    let has_bom = buffer.kind() == BufferKind::File && buffer.text().char_at(0) == Some('\u{FEFF}');
    let shown = [
        buffer.is_private().then_some("private"),
        is_secret.then_some("secret"),
        records::ENCODING.get(buffer).or(has_bom.then_some("BOM")),
        records::EOL
            .get(buffer)
            .filter(|eol| *eol == "crlf")
            .map(|_| "CRLF"),
    ];
    let shown = shown
        .into_iter()
        .flatten()
        .filter(|word| !word.contains('|'));
    shown.flat_map(|word| [" [", word, "]"]).collect()
}

/// Returns whether a tag has more than the editor's part and the words that it had from the start.
#[must_use]
pub fn has_users_text(tag: &str) -> bool {
    let rest = tag_text::split_tag(tag).map_or(tag, |(_, rest)| rest);
    !["", USER_PART, PROGRAM_PART, COLUMN_TAG, TOP_TAG].contains(&rest)
}

/// Returns the text of a window's tag.
#[must_use]
pub fn text(node: &Node, window: WindowId) -> Option<String> {
    tag_text::of(node.state(), window)
}

/// Returns the attached tools' segments for a tag, with a space before each word. Bars and control
/// characters are removed.
fn segments(node: &Node, window: WindowId) -> String {
    let segments = node
        .state()
        .window(window)
        .into_iter()
        .flat_map(|window| TAG_SEGMENT.members(window));
    let said = segments.filter(|((author, _), _)| node.is_attached(*author));
    let words = said.flat_map(|(_, text)| text.split(['|', ' ', '\t', '\n', '\r']));
    let words = words.filter(|word| !word.is_empty());
    let all = words.flat_map(|word| core::iter::once(' ').chain(word.chars()));
    let shown = all.filter(|c| !c.is_control());
    shown.take(SEGMENTS_COUNT_MAX).collect()
}

/// Describes the exit status of a window's terminal, with a leading space.
fn end_of_program(node: &Node, window: WindowId) -> String {
    let shown = node.state().window(window).map(|window| window.body.text());
    let term = shown.and_then(|text| node.state().term(text.term()));
    match term.and_then(|term| term.exit) {
        None => String::new(),
        Some(0) => " ended".into(),
        Some(code @ 129..=192) => alloc::format!(" ended by signal {}", code - 128),
        Some(code) => alloc::format!(" ended with {code}"),
    }
}

/// Returns the window whose name the user is editing.
#[must_use]
pub const fn renaming(node: &Node) -> Option<WindowId> {
    node.trackers.renaming.window()
}

/// Gives a buffer the name that the user has typed in its tag. If the buffer has another leader,
/// the name is queued for the client to propose.
pub fn commit_rename(node: &mut Node) -> Result<(), NodeError> {
    let Some(window) = node.trackers.renaming.finish() else {
        return Ok(());
    };
    let Some(name) = tag_text::name_in_tag(node.state(), ViewId::Tag(window)) else {
        return Ok(());
    };
    let Some((id, buffer)) = tag_text::nameable(node.state(), window) else {
        return Ok(());
    };
    if buffer.name() == name || buffer.kind() == BufferKind::Tag {
        return Ok(());
    }
    if !node.leads(Shard::Buffer(id)) {
        // The lease is being transferred, or another attachment holds it.
        node.trackers.renaming.queue_name(id, name);
        return Ok(());
    }
    let group = Some(node.new_group());
    node.append_buffer(id, BufferOp::Name { name, group })?;
    Ok(())
}

/// Carries a rename over to the node of a snapshot. Returns the names that must be proposed.
pub(in crate::replica) fn resume_rename(node: &mut Node, old: &Node) -> Vec<(BufferId, String)> {
    let leads = |id| node.log.is_held_by(Shard::Buffer(id), node.attachment);
    let before = (&old.trackers.renaming, old.state());
    node.trackers.renaming.resume(&node.state, before, leads)
}

/// Rewrites the editor's part of the tags whose buffers have changed since the last call. Tags with
/// another leader are skipped.
///
/// # Errors
/// As [`Node::append`].
pub fn refresh(node: &mut Node) -> Result<(), NodeError> {
    let stale = node.trackers.stale_tags.take();
    if stale.is_empty() {
        return Ok(());
    }
    let windows = stale.iter().flat_map(|id| node.state().windows_with(*id));
    let windows: BTreeSet<WindowId> = windows.collect();
    for window in windows {
        refresh_tag(node, window)?;
    }
    // The edits above have marked the tags again.
    node.trackers.stale_tags.take();
    Ok(())
}

fn refresh_tag(node: &mut Node, window: WindowId) -> Result<(), NodeError> {
    let Some(tag) = node.state().window(window).map(|window| window.tag) else {
        return Ok(());
    };
    let (Some(text), Some((_, body))) = (
        text(node, window),
        tag_text::body_buffer(node.state(), window),
    ) else {
        return Ok(());
    };
    let is_renaming = node.trackers.renaming.window() == Some(window);
    let current = tag_text::written(body.name());
    let typed = tag_text::name_in(&text, &current);
    let name = if is_renaming { typed } else { &current };
    let said = end_of_program(node, window) + &segments(node, window);
    let is_secret = node.state().is_secret_name(body.name());
    let wanted = left_part(name, body, is_secret, &said);
    let splice = match tag_text::split_after(&text, typed) {
        Some((left, _)) => {
            let old = String::from(left) + "|";
            if old == wanted {
                return Ok(());
            }
            edit::difference(&Text::from(old.as_str()), &Text::from(wanted.as_str()))
        }
        None => {
            let len = text.chars().count() as u64;
            let is_program = tag_text::nameable(node.state(), window).is_none();
            let user = if is_program { PROGRAM_PART } else { USER_PART };
            Some(Splice::new(Span::new(0, len), wanted + user))
        }
    };
    if !node.leads(Shard::Buffer(tag)) {
        return Ok(());
    }
    if let Some(splice) = splice {
        node.append_edit(tag, splice, None)?;
    }
    Ok(())
}
