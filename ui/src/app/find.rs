//! Searching while the user types: what stands behind `Look ` in the tag is shown in the body at
//! each key. And searching backwards.

use apex_core::buffer::View;
use apex_core::ids::ViewId;
use apex_core::node::tags::split_tag;
use apex_core::regexp::{self, Dialect, Regexp};
use apex_core::text::lines::{BOM, LineEnding};
use apex_core::text::{Span, Text};

use super::App;
use super::look::word_at;
use super::motion::Reveal;

/// What stands before a search in a tag.
const LOOK: &str = "Look ";

/// The longest needle, in bytes, whose line endings match both LF and CRLF. That takes a compiled
/// pattern, which is far larger than the needle.
const PATTERN_LEN_MAX: usize = 4096;

/// A search that is being typed.
#[derive(Clone, Copy, Debug)]
pub(super) struct Finding {
    /// The body that is searched.
    body: ViewId,
    /// What was selected there, and what was in sight.
    from: View,
    /// Whether it is what was typed that is selected there by now.
    is_found: bool,
}

impl App {
    /// Puts the keyboard behind `Look ` in the tag, where what is typed is searched for.
    pub(super) fn find(&mut self) {
        let Some(window) = self.focus.and_then(|view| self.window_for(view)) else {
            return self.say("no window has the focus; click in one or press Alt and an arrow key");
        };
        let (tag, body) = (ViewId::Tag(window), ViewId::Body(window));
        let (Some((_, buffer, _)), Some((_, _, from))) = (self.text(tag), self.text(body)) else {
            return;
        };
        let (text, len) = (buffer.text().to_string(), buffer.text().len());
        let user_part = split_tag(&text).map_or("", |(_, user)| user);
        let searched = user_part
            .rfind(LOOK)
            .map(|at| &user_part[at + LOOK.len()..]);
        let behind = searched.map(|searched| searched.chars().count() as u64);
        self.set_focus(tag);
        self.set_dot(tag, Span::new(len - behind.unwrap_or(0), len));
        self.finding = Some(Finding {
            body,
            from,
            is_found: false,
        });
        if searched.is_none() {
            format!(" {LOOK}").chars().for_each(|c| self.insert(c));
        }
    }

    /// Returns what is searched for in the tag that has the keyboard.
    fn searched(&self) -> String {
        let tag = self.focus.and_then(|view| self.text(view));
        let text = tag.map_or_else(String::new, |(_, buffer, _)| buffer.text().to_string());
        let searched = text.rsplit_once(LOOK).map(|(_, searched)| searched);
        searched.unwrap_or_default().to_owned()
    }

    /// Shows what has been typed so far, as the next from where the search began.
    pub(super) fn find_on(&mut self) {
        let Some(Finding { body, from, .. }) = self.finding else {
            return;
        };
        let searched = self.searched();
        let Some((_, buffer, _)) = self.text(body) else {
            return;
        };
        let found = find_next(buffer.text(), &searched, Span::at(from.dot.q0));
        self.set_dot(body, found.unwrap_or(from.dot));
        match found {
            Some(found) => self.reveal(body, found.q0, Reveal::Quarter),
            None => {
                self.set_origin(body, from.origin);
                if !searched.is_empty() {
                    self.say(format!("no match for {searched}"));
                }
            }
        }
        if let Some(finding) = &mut self.finding {
            finding.is_found = found.is_some();
        }
    }

    /// Ends a search at what it has found; one whose text was there before finds the next. Returns
    /// whether there was one.
    pub(super) fn finish_find(&mut self) -> bool {
        let Some(Finding { body, is_found, .. }) = self.finding.take() else {
            return false;
        };
        let searched = self.searched();
        self.set_focus(body);
        if is_found {
            self.selected = Some(body);
        } else {
            self.search(Some(body), &searched);
        }
        true
    }

    /// Goes back to where a search began. Returns whether there was one.
    pub(super) fn leave_find(&mut self) -> bool {
        let Some(Finding { body, from, .. }) = self.finding.take() else {
            return false;
        };
        self.set_focus(body);
        self.set_dot(body, from.dot);
        self.set_origin(body, from.origin);
        true
    }

    /// Looks for the selection, or the word at the cursor, before where it is.
    pub(super) fn look_back_at_focus(&mut self) {
        if let Some(view) = self.keyboard() {
            self.look_back(view, self.aligned_dot(view));
        }
    }

    /// Looks for a text, or with an empty span the word there, before where it is.
    pub(super) fn look_back(&mut self, view: ViewId, looked: Span) {
        let Some((_, buffer, _)) = self.text(view) else {
            return;
        };
        let at = if looked.is_empty() {
            word_at(buffer.text(), looked.q0)
        } else {
            looked
        };
        let needle = buffer.text().slice(at);
        let body = self.window_for(view).map(ViewId::Body);
        let Some((body, (_, text, shown))) = body.and_then(|body| Some((body, self.text(body)?)))
        else {
            return;
        };
        let from = if body == view { at } else { shown.dot };
        match find_previous(text.text(), &needle, from) {
            Some(found) => self.select_and_show(body, found),
            None => self.say(format!("no match for {needle}")),
        }
    }
}

/// Finds the next occurrence of `needle` after `dot`, wrapping around.
pub(super) fn find_next(text: &Text, needle: &str, dot: Span) -> Option<Span> {
    let needle = needle
        .strip_prefix(BOM)
        .filter(|rest| !rest.is_empty())
        .unwrap_or(needle);
    if !needle.contains('\n') {
        return text.find_wrapping(needle, dot);
    }
    if needle.len() > PATTERN_LEN_MAX {
        return text.find_wrapping(&text.adapt(dot.q0, needle, LineEnding::Lf), dot);
    }
    let mut regexp = literal(needle)?;
    let mut find_from = |q| regexp.find(text, Span::new(q, text.len()));
    find_from(dot.q1).or_else(|| find_from(0))
}

fn find_previous(text: &Text, needle: &str, dot: Span) -> Option<Span> {
    let mut regexp = literal(needle)?;
    regexp
        .find_back(text, dot.q0)
        .or_else(|| regexp.find_back(text, text.len()))
}

/// Returns a pattern that matches `needle` with either line ending; none if it is empty.
fn literal(needle: &str) -> Option<Regexp> {
    let lf = LineEnding::Lf.convert(needle);
    // A pattern that contains a CR matches line endings exactly.
    let source = if lf.contains('\r') { needle } else { &lf };
    Regexp::with_dialect(&regexp::escape(source), Dialect::Sam).ok()
}
