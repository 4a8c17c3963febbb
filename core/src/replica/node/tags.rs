//! The text of tags: the editor's part on the left is rewritten, the user's part is left alone.
//!
//! A window's tag is `NAME Del Snarf [Undo] [Redo] [Put|Get] [what tools say] |` and what the user
//! wrote behind the bar (acme's `wind.c`). The name is what the user may edit on the left: it
//! renames the buffer.

mod syntax;

use alloc::collections::BTreeSet;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use self::syntax::NAME_END;
pub use self::syntax::{split_tag, tag_name};
use super::recent::ChangeOf;
use super::{Node, NodeError};
use crate::ids::{AttachmentId, BufferId, Shard, ViewId, WindowId};
use crate::model::buffer::Buffer;
use crate::model::entry::{BufferKind, BufferOp, WindowOp};
use crate::model::records::{self, TAG_SEGMENT};
use crate::replica::sharing;
use crate::text::edit::{self, Splice};
use crate::text::name;
use crate::text::{Span, Text};

/// What a new window's tag has behind the bar.
const USER_PART: &str = " Look ";
/// The same for a window on a program.
const PROGRAM_PART: &str = " Look Send ";
/// Most code points that tools say in one tag, blanks included.
const SEGMENTS_COUNT_MAX: usize = 80;
/// The tag of a new column.
pub(in crate::replica) const COLUMN_TAG: &str = "New Cut Paste Snarf Sort Zerox Delcol ";
/// The tag of the top row.
pub(in crate::replica) const TOP_TAG: &str = "Newcol Kill Putall Exit ";

/// Returns the editor's part of a tag, the bar included. `segments` is what tools say there.
fn left_part(name: &str, buffer: &Buffer, segments: &str) -> String {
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
    left + &properties(buffer) + segments + " |"
}

/// Returns ` [CRLF]` and the like for a buffer that is private or is not plain UTF-8 with LF.
fn properties(buffer: &Buffer) -> String {
    let has_bom = buffer.kind() == BufferKind::File && buffer.text().char_at(0) == Some('\u{FEFF}');
    let shown = [
        buffer.is_private().then_some("private"),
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

impl Node {
    /// Returns the text of a window's tag.
    #[must_use]
    pub fn tag_text(&self, window: WindowId) -> Option<String> {
        let tag = self.state.window(window)?.tag;
        self.state.buffer(tag).map(|tag| tag.text().to_string())
    }

    /// Returns the name that a tag's text holds, if the view is a tag of a window.
    pub(in crate::replica) fn name_in_tag(&self, view: ViewId) -> Option<String> {
        let ViewId::Tag(window) = view else {
            return None;
        };
        let tag = self.tag_text(window)?;
        let current = self.body_buffer(window).map_or("", |(_, body)| body.name());
        Some(name::unquote(syntax::name_in(&tag, &syntax::written(current))).into_owned())
    }

    /// Notes that the user is editing the name in a tag, so that it is not rewritten meanwhile;
    /// `before` is the name that was there. A tag that has an older name, because it was not
    /// rewritten yet, gives none.
    pub(in crate::replica) fn note_rename(&mut self, view: ViewId, before: Option<&str>) {
        let ViewId::Tag(window) = view else { return };
        let name = self.name_in_tag(view);
        let body = self.nameable(window).map(|(_, body)| body.name());
        if name.as_deref() != before && name.as_deref() != body && body.is_some() {
            self.renaming = Some(window);
        }
    }

    /// Returns what tools that are here say in a window's tag, a blank before each part. What
    /// would end the editor's part is left out.
    fn segments(&self, window: WindowId) -> String {
        let segments = self
            .state
            .window(window)
            .into_iter()
            .flat_map(|window| TAG_SEGMENT.members(window));
        let said = segments.filter(|((author, _), _)| self.is_attached(*author));
        let words = said.flat_map(|(_, text)| text.split(['|', ' ', '\t', '\n', '\r']));
        let words = words.filter(|word| !word.is_empty());
        let all = words.flat_map(|word| core::iter::once(' ').chain(word.chars()));
        let shown = all.filter(|c| !c.is_control());
        shown.take(SEGMENTS_COUNT_MAX).collect()
    }

    /// Returns how the program of a window's terminal has ended, a blank before it.
    fn end_of_program(&self, window: WindowId) -> String {
        let shown = self.state.window(window).map(|window| window.body.text());
        let term = shown.and_then(|text| self.state.term(text.term()));
        match term.and_then(|term| term.exit) {
            None => String::new(),
            Some(0) => " ended".into(),
            Some(code @ 129..=192) => alloc::format!(" ended by signal {}", code - 128),
            Some(code) => alloc::format!(" ended with {code}"),
        }
    }

    /// Takes back what an attachment said in the tags of the windows that this node leads.
    ///
    /// # Errors
    /// As [`Node::append`].
    pub(in crate::replica) fn forget_segments(
        &mut self,
        attachment: AttachmentId,
    ) -> Result<(), NodeError> {
        let windows = self.state.windows();
        let owned = windows.flat_map(|(id, window)| {
            let own = TAG_SEGMENT
                .members(window)
                .filter(|((author, _), _)| *author == attachment);
            own.map(move |(segment, _)| (id, TAG_SEGMENT.at(segment).clear().into()))
        });
        let owned: Vec<(WindowId, WindowOp)> = owned.collect();
        for (window, removal) in owned {
            if self.leads(Shard::Window(window)) {
                self.append_window(window, removal)?;
            }
        }
        Ok(())
    }

    /// Returns what a window shows.
    pub(in crate::replica) fn body_buffer(&self, window: WindowId) -> Option<(BufferId, &Buffer)> {
        let id = self.state.window(window)?.body.text();
        Some((id, self.state.buffer(id)?))
    }

    /// Returns what a window shows if the user may name it: a terminal or a panel names itself.
    fn nameable(&self, window: WindowId) -> Option<(BufferId, &Buffer)> {
        let body = self.body_buffer(window);
        body.filter(|(id, _)| {
            self.state.term(id.term()).is_none() && self.state.dock(*id).is_none()
        })
    }

    /// Returns the window whose name the user is editing.
    #[must_use]
    pub const fn renaming(&self) -> Option<WindowId> {
        self.renaming
    }

    /// Renames the buffer of the tag that the user was editing, as its name now reads; if another
    /// party leads the buffer, the client proposes it.
    ///
    /// # Errors
    /// As [`Node::append`].
    pub fn commit_rename(&mut self) -> Result<(), NodeError> {
        let Some(window) = self.renaming.take() else {
            return Ok(());
        };
        let Some(name) = self.name_in_tag(ViewId::Tag(window)) else {
            return Ok(());
        };
        let Some((id, buffer)) = self.nameable(window) else {
            return Ok(());
        };
        if buffer.name() == name || buffer.kind() == BufferKind::Tag {
            return Ok(());
        }
        if !self.leads(Shard::Buffer(id)) {
            // Given back, and nobody has it yet, or a tool's: it is proposed to who leads.
            self.overtaken_names.push((id, name));
            return Ok(());
        }
        let group = Some(self.new_group());
        self.append_buffer(id, BufferOp::Name { name, group })?;
        Ok(())
    }

    /// Returns where the bar stood before each of the last changes of a window's tag, which are in
    /// order. Empty for other texts, and for a tag without one.
    pub(in crate::replica) fn bars_before(
        &self,
        tag: BufferId,
        changes: &[ChangeOf<'_>],
    ) -> Vec<u64> {
        let mut windows = self.state.windows_with(tag);
        let is_tag = |id| {
            self.state
                .window(id)
                .is_some_and(|window| window.tag == tag)
        };
        let window = windows.find(|id| is_tag(*id));
        let text = window.and_then(|window| self.tag_text(window));
        let Some(bar) = text.and_then(|text| Some(split_tag(&text)?.0.chars().count())) else {
            return Vec::new();
        };
        let back = |bar: &mut u64, (_, splices): &ChangeOf<'_>| {
            *bar = edit::map_back(splices, *bar);
            Some(*bar)
        };
        let mut bars: Vec<u64> = changes.iter().rev().scan(bar as u64, back).collect();
        bars.reverse();
        bars
    }

    /// The lead of a shard went to another party, or to the daemon. If it has the tag in which the
    /// user is editing a name, or the text of that name, what he has typed is kept for who leads by
    /// now: that party rewrites the tag.
    pub(in crate::replica) fn leave_name(&mut self, shard: Shard) {
        let Some((window, body)) = self.renamed() else {
            return;
        };
        let tag = self.state.window(window).map(|window| window.tag);
        let is_it = |id: BufferId| shard == Shard::Buffer(id);
        // A sharing UI keeps the tag, and proposes the name once it is complete.
        let is_lost =
            tag.is_some_and(is_it) || is_it(body) && !sharing::shares(&self.state, self.attachment);
        if is_lost && !self.leads(shard) {
            let name = self.name_in_hand();
            self.overtaken_names.extend(name);
            self.renaming = None;
        }
    }

    /// Returns the window whose name the user is editing, and its text.
    fn renamed(&self) -> Option<(WindowId, BufferId)> {
        let window = self.renaming?;
        self.nameable(window).map(|(body, _)| (window, body))
    }

    /// Returns the text whose name the user is editing, and the name as it reads now.
    fn name_in_hand(&self) -> Option<(BufferId, String)> {
        let (window, body) = self.renamed()?;
        Some((body, self.name_in_tag(ViewId::Tag(window))?))
    }

    /// Returns whether names are to be proposed that were typed in tags of other parties.
    pub(in crate::replica) const fn has_overtaken_names(&self) -> bool {
        !self.overtaken_names.is_empty()
    }

    /// Takes the names that were typed in tags which another party leads by now.
    pub(in crate::replica) fn take_overtaken_names(&mut self) -> Vec<(BufferId, String)> {
        core::mem::take(&mut self.overtaken_names)
    }

    /// A fresh node goes on with the name that the user was editing at the old one, if it leads all
    /// that takes and the tag reads so. Returns the names that are to be proposed to who leads.
    pub(in crate::replica) fn take_renaming(&mut self, old: &Self) -> Vec<(BufferId, String)> {
        let mut names = old.overtaken_names.clone();
        let Some((window, body)) = old.renamed() else {
            return names;
        };
        let in_hand = old.name_in_hand();
        let tag = self.state.window(window).map(|window| window.tag);
        let is_led = |id| self.leads(Shard::Buffer(id));
        let reads = self.name_in_tag(ViewId::Tag(window));
        let is_there = reads.as_deref() == in_hand.as_ref().map(|(_, name)| &**name);
        if is_there && is_led(body) && tag.is_some_and(is_led) {
            self.renaming = Some(window);
        } else {
            names.extend(in_hand);
        }
        names
    }

    /// Rewrites the editor's part of the tags whose buffers changed since the last call. A tag
    /// that another party leads is left to that party.
    ///
    /// # Errors
    /// As [`Node::append`].
    pub fn refresh_tags(&mut self) -> Result<(), NodeError> {
        let touched = core::mem::take(&mut self.touched);
        if touched.is_empty() {
            return Ok(());
        }
        let windows = touched.iter().flat_map(|id| self.state.windows_with(*id));
        let windows: BTreeSet<WindowId> = windows.collect();
        for window in windows {
            self.refresh_tag(window)?;
        }
        self.touched.clear();
        Ok(())
    }

    fn refresh_tag(&mut self, window: WindowId) -> Result<(), NodeError> {
        let Some(tag) = self.state.window(window).map(|window| window.tag) else {
            return Ok(());
        };
        let (Some(text), Some((_, body))) = (self.tag_text(window), self.body_buffer(window))
        else {
            return Ok(());
        };
        let is_renaming = self.renaming == Some(window);
        let current = syntax::written(body.name());
        let typed = syntax::name_in(&text, &current);
        let name = if is_renaming { typed } else { &current };
        let said = self.end_of_program(window) + &self.segments(window);
        let wanted = left_part(name, body, &said);
        let splice = match syntax::split_after(&text, typed) {
            Some((left, _)) => {
                let old = String::from(left) + "|";
                if old == wanted {
                    return Ok(());
                }
                edit::difference(&Text::from(old.as_str()), &Text::from(wanted.as_str()))
            }
            None => {
                let len = text.chars().count() as u64;
                let is_program = self.nameable(window).is_none();
                let user = if is_program { PROGRAM_PART } else { USER_PART };
                Some(Splice::new(Span::new(0, len), wanted + user))
            }
        };
        if !self.leads(Shard::Buffer(tag)) {
            return Ok(());
        }
        if let Some(splice) = splice {
            self.append_edit(tag, splice, None)?;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::tag_name;

    #[test]
    fn a_tags_name_ends_where_acme_ends_it() {
        for (tag, name) in [
            ("/a/b Del Snarf | Look ", "/a/b"),
            ("/a b/c d Del Snarf Undo | Look ", "/a b/c d"),
            ("/a b | Del Snarf", "/a"),
            ("x", "x"),
            ("", ""),
            (" Del Snarf |", ""),
            ("a\tb", "a"),
        ] {
            assert_eq!(tag_name(tag), name, "{tag}");
        }
    }
}
