//! Typing, erasing, cutting and pasting, and their steps of undo.

use apex_core::buffer::Buffer;
use apex_core::edit::Splice;
use apex_core::ids::{GroupId, ProposalId, ViewId};
use apex_core::node::undoing::Direction;
use apex_core::proposal::{Outcome, Refusal};
use apex_core::text::Span;
use apex_core::text::lines::LineEnding;

use super::held::Edit;
use super::motion::{self, Reveal};
use super::{App, Typing};
use crate::input::Erase;

impl App {
    /// Types a character into the text that has the keyboard.
    pub(super) fn insert(&mut self, c: char) {
        if c == '\n' && self.finish_find() {
            return;
        }
        let Some(view) = self.keyboard() else { return };
        match (c == '\n').then(|| self.indent_at(view)).flatten() {
            Some(blanks) if !blanks.is_empty() => {
                let text = format!("\n{blanks}");
                self.type_text(view, &text, || Edit::Insert(text.clone()));
            }
            _ => self.type_char(view, c),
        }
    }

    /// Types a character into a view.
    pub(super) fn type_char(&mut self, view: ViewId, c: char) {
        self.type_text(view, c.encode_utf8(&mut [0; 4]), || Edit::Type(c));
    }

    fn type_text(&mut self, view: ViewId, text: &str, edit: impl FnOnce() -> Edit) {
        if self.type_to_program(view, text) {
            return;
        }
        if self.is_displaced(view) {
            return self.type_afar(view, text);
        }
        if !self.may_edit(view, edit) || self.type_each(view, text, false) {
            return;
        }
        let splice = self.replacement(view, self.aligned_dot(view), text);
        let group = self.typing_group(view, splice.at);
        let at = splice.at.q0 + splice.count();
        if let Err(error) = self.node_mut().replace(view, splice, Span::at(at), group) {
            return self.complain(&error);
        }
        // A step of undo ends with the line.
        self.typing = (!text.contains('\n')).then_some(Typing { view, group, at });
        self.anchor = None;
        self.selected = Some(view);
        self.reveal(view, at, Reveal::Near);
        self.find_on();
    }

    /// Returns a view's selection as the user sees it. A script or a tool may have put an end of it
    /// before the BOM or inside a CRLF.
    pub(super) fn aligned_dot(&self, view: ViewId) -> Span {
        self.text(view)
            .map_or(Span::default(), |(_, buffer, shown)| {
                buffer.text().align_span(shown.dot)
            })
    }

    /// Returns the splice that replaces `at` with `text`, in the line endings used there.
    pub(super) fn replacement(&self, view: ViewId, at: Span, text: &str) -> Splice {
        match self.text(view) {
            Some((_, buffer, _)) => Splice::new(
                at,
                &*buffer.text().adapt(at.q0, text, fallback_ending(buffer)),
            ),
            None => Splice::new(at, text),
        }
    }

    /// Returns the group that typing at `dot` goes on with, or a fresh one.
    fn typing_group(&mut self, view: ViewId, dot: Span) -> GroupId {
        let is_here = self
            .typed_from
            .is_some_and(|(of, from)| of == view && from <= dot.q0);
        if !is_here || !dot.is_empty() {
            self.typed_from = Some((view, dot.q0));
        }
        let latest = self.text(view).map(|(_, buffer, _)| buffer.undo_group());
        match self.typing {
            // A step of somebody else in between ends the typing's; tags have no steps.
            Some(typing)
                if typing.view == view
                    && dot == Span::at(typing.at)
                    && (latest == Some(Some(typing.group)) || latest == Some(None)) =>
            {
                typing.group
            }
            _ => self.node_mut().new_group(),
        }
    }

    /// Takes what the terminal pastes.
    pub(super) fn paste_from_terminal(&mut self, text: &str) {
        if let Some(view) = self.keyboard() {
            self.insert_text(view, text);
        }
    }

    /// Types a text into a view: one step of undo of its own.
    pub(super) fn insert_text(&mut self, view: ViewId, text: &str) {
        self.typing = None;
        self.type_text(view, text, || Edit::Insert(text.into()));
        self.typing = None;
    }

    /// Erases in the text that has the keyboard.
    pub(super) fn erase(&mut self, what: Erase) {
        if let Some(view) = self.keyboard() {
            self.erase_in(view, what);
        }
    }

    /// Erases a view's selection, or what the key says.
    pub(super) fn erase_in(&mut self, view: ViewId, what: Erase) {
        if self.is_printed(view) {
            return;
        }
        if self.is_displaced(view) {
            return self.erase_afar(view, what);
        }
        if !self.may_edit(view, || Edit::Erase(what)) || self.erase_each(view, what) {
            return;
        }
        let dot = self.aligned_dot(view);
        let span = if dot.is_empty() {
            self.erased(view, dot.q0, what)
        } else {
            dot
        };
        if span.is_empty() {
            return;
        }
        let group = self.typing_group(view, dot);
        if let Err(error) = self.node_mut().delete(view, span, group) {
            return self.complain(&error);
        }
        self.set_dot(view, Span::at(span.q0));
        self.typing = Some(Typing {
            view,
            group,
            at: span.q0,
        });
        self.typed_from = self
            .typed_from
            .map(|(of, from)| (of, if of == view { from.min(span.q0) } else { from }));
        self.anchor = None;
        self.reveal(view, span.q0, Reveal::Near);
        self.find_on();
    }

    pub(super) fn erased(&self, view: ViewId, q: u64, what: Erase) -> Span {
        let (Some((_, buffer, _)), Some((shape, _))) = (self.text(view), self.shape(view)) else {
            return Span::at(q);
        };
        let text = buffer.text();
        match what {
            Erase::Char => Span::new(motion::previous(text, q, shape), q),
            Erase::Next => Span::new(q, motion::next(text, q, shape)),
            Erase::Word => Span::new(motion::word_left(text, q), q),
            Erase::Line => {
                let start = text.line_content(q).q0;
                // At the start of a line it joins the line to the one before, as acme does.
                Span::new(
                    if start == q {
                        text.align(q.saturating_sub(1))
                    } else {
                        start
                    },
                    q,
                )
            }
        }
    }

    /// Selects what was typed; with something selected, cuts it.
    pub(super) fn escape(&mut self) {
        if self.leave_find() || self.leave_each() {
            return;
        }
        let Some(view) = self.focus else { return };
        let dot = self.aligned_dot(view);
        if !dot.is_empty() {
            return self.cut(view, true);
        }
        if let Some((of, from)) = self.typed_from.take()
            && of == view
            && from < dot.q0
        {
            self.set_dot(view, Span::new(from, dot.q0));
            self.selected = Some(view);
        }
    }

    /// Selects the whole text that has the keyboard.
    pub(super) fn select_all(&mut self) {
        let Some(view) = self.focus else { return };
        let all = self
            .text(view)
            .map(|(_, buffer, _)| Span::new(buffer.text().content_start(), buffer.text().len()));
        self.set_dot(view, all.unwrap_or_default());
        self.selected = Some(view);
    }

    /// Takes the selection into the snarf buffer; with `is_cutting` out of the text too.
    pub(super) fn cut(&mut self, view: ViewId, is_cutting: bool) {
        let dot = self.aligned_dot(view);
        if dot.is_empty() {
            return;
        }
        // What a program printed stays.
        let is_cutting = is_cutting && self.terminal(view).is_none();
        let is_displaced = self.is_displaced(view);
        if is_cutting && !is_displaced && !self.may_edit(view, || Edit::Cut) {
            return;
        }
        let one = || {
            self.text(view)
                .map_or_else(String::new, |(_, b, _)| b.text().slice(dot))
        };
        let text = self.text_of_each(view).unwrap_or_else(one);
        self.snarf(text);
        if is_cutting && is_displaced {
            self.erase_afar(view, Erase::Char);
        } else if is_cutting && !self.type_each(view, "", false) {
            self.typing = None;
            let group = self.node_mut().new_group();
            self.replace(view, Splice::new(dot, ""), group);
        }
    }

    /// Replaces a view's selection by the snarf buffer, which stays selected.
    pub(super) fn paste(&mut self, view: ViewId) {
        if self.terminal(view).is_some() || self.is_input_hidden(view) {
            let snarf = self.clipboard.snarf.clone();
            self.type_to_program(view, &snarf);
            return;
        }
        if self.is_displaced(view) && !self.clipboard.snarf.is_empty() {
            let snarf = self.clipboard.snarf.clone();
            return self.type_afar(view, &snarf);
        }
        if self.clipboard.snarf.is_empty() || !self.may_edit(view, || Edit::Paste) {
            return;
        }
        let snarf = self.clipboard.snarf.clone();
        if self.type_each(view, &snarf, true) {
            return;
        }
        self.typing = None;
        let group = self.node_mut().new_group();
        let splice = self.replacement(view, self.aligned_dot(view), &snarf);
        self.replace(view, splice, group);
    }

    /// Replaces a span; the new text is selected and in sight.
    fn replace(&mut self, view: ViewId, splice: Splice, group: GroupId) {
        let dot = Span::new(splice.at.q0, splice.at.q0 + splice.count());
        if let Err(error) = self.node_mut().replace(view, splice, dot, group) {
            return self.complain(&error);
        }
        self.set_dot(view, dot);
        self.selected = Some(view);
        self.reveal(view, dot.q0, Reveal::Near);
    }

    /// Undoes or redoes the latest step of a view's text, and of the others it belongs to. Returns
    /// whether there was one.
    pub(super) fn undo(&mut self, view: ViewId, is_undo: bool) -> bool {
        if self.is_printed(view) || !self.may_edit(view, || Edit::Undo(is_undo)) {
            return false;
        }
        self.typing = None;
        self.typed_from = None;
        let direction = if is_undo {
            Direction::Back
        } else {
            Direction::Forth
        };
        let undone = match self.client.step(view, direction, &mut self.outbox) {
            Ok(undone) => undone,
            Err(error) => {
                self.complain(&error);
                return false;
            }
        };
        let Some(group) = undone.group else {
            self.say(if is_undo {
                "nothing to undo"
            } else {
                "nothing to redo"
            });
            return false;
        };
        self.select_step(group, is_undo);
        self.undoing.extend(undone.proposed);
        if !undone.diverged.is_empty() {
            let names: Vec<String> = undone.diverged.iter().map(ToString::to_string).collect();
            self.complain(&format!("skipped {}", names.join(", ")));
        }
        let dot = self.dot(view);
        self.reveal(view, dot.q0, Reveal::Quarter);
        true
    }

    /// Takes the decision on an Undo or Redo in a text that another party leads. Returns whether
    /// it was one.
    pub(super) fn undo_decided(&mut self, id: ProposalId, outcome: &Outcome) -> bool {
        let Some(buffer) = self.undoing.remove(&id) else {
            return false;
        };
        if let Err(refusal) = outcome {
            let name = self.node().state().buffer(buffer).map(Buffer::name);
            let why = match refusal {
                Refusal::Diverged { .. } => "changed since".into(),
                other => other.to_string(),
            };
            let words = format!("skipped {} ({why})", name.unwrap_or("a closed buffer"));
            self.complain(&words);
        }
        true
    }
}

/// Returns the line ending to insert while a buffer has no line to copy it from.
pub(super) fn fallback_ending(buffer: &Buffer) -> LineEnding {
    LineEnding::from_setting(buffer.setting("eol"))
}
