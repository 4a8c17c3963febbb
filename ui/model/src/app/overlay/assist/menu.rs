//! The completions for one word: asking tools, ranking their answers, and the selection.
//!
//! A menu lasts while its word changes only by typing at the cursor. Positions in an answer are
//! therefore valid up to the requested position, and shifted by the typed text after it. If
//! someone else's edit moves the word, the menu moves with it.

pub(super) mod shown;

use std::cmp::Reverse;
use std::rc::Rc;

use apex_replica::ids::{AttachmentId, BufferId, Millis, Version, ViewId, WindowId};
use apex_replica::model::buffer::Buffer;
use apex_replica::model::entry::BufferKind;
use apex_replica::protocol::overlay::{Completion, CompletionRequest, Event, Resolution};
use apex_replica::replica::anchor::{Anchor, Gravity};
use apex_replica::small_map::SmallMap;
use apex_replica::text::{Span, Text};

use super::library::UserSnippet;
use super::words;
use crate::app::input::choice::Insertion;
use crate::app::overlay::fuzzy::Query;
use crate::app::tools;
use crate::app::workspace::Workspace;

/// Buffers are searched for words after this pause, unless a tool has offered something.
const WORDS_DELAY_MS: u64 = 250;
/// The shortest prefix for which words are offered without being asked for.
const WORDS_PREFIX_LEN_MIN: u64 = 3;
/// The most text that an item may replace, in code points.
const REPLACED_LEN_MAX: u64 = 256;

/// The primary cursor, in a file that this UI can edit.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Caret {
    pub(super) window: WindowId,
    pub(super) buffer: BufferId,
    pub(super) version: Version,
    pub(super) position: u64,
    pub(super) word_start: u64,
    /// In a console's field, the tool that alone offers completions.
    pub(super) owner: Option<AttachmentId>,
}

impl Caret {
    pub(super) fn of(ws: &Workspace) -> Option<Self> {
        let view @ ViewId::Body(window) = ws.focus? else {
            return None;
        };
        let (id, buffer, shown) = ws.text(view)?;
        let owner = tools::field_completer(ws, view);
        let is_completed = buffer.kind() == BufferKind::File || owner.is_some();
        if !is_completed || !shown.dot.is_empty() || ws.session.is_watcher {
            return None;
        }
        let word_start = words::start(buffer.text(), shown.dot.q0)?;
        Some(Self {
            window,
            buffer: id,
            version: buffer.version(),
            position: shown.dot.q0,
            word_start,
            owner,
        })
    }

    fn surroundings(self, ws: &Workspace) -> (String, Anchor<u64>) {
        let revision = ws.node().revision(self.buffer);
        let around = ws.node().shown(self.buffer).map(|buffer| {
            let text = buffer.text();
            let start = text.line_start(text.line_of(self.position));
            let start = start.max(self.position.saturating_sub(REPLACED_LEN_MAX));
            let end = text
                .line_end(self.position)
                .min(self.position + REPLACED_LEN_MAX);
            text.slice(Span::new(start, end))
        });
        (
            around.unwrap_or_default(),
            Anchor::new(revision, self.position, Gravity::Left),
        )
    }

    fn text_from(self, ws: &Workspace, start: u64) -> String {
        let text = ws.node().shown(self.buffer).map(Buffer::text);
        let span = Span::new(start, self.position);
        text.map_or_else(String::new, |it| it.slice(span.clamped(it.len())))
    }

    /// Returns the part of the word that has been typed.
    fn word(self, ws: &Workspace) -> String {
        self.text_from(ws, self.word_start)
    }
}

/// Identifies an item to the tool that offered it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Origin {
    pub(super) tool: AttachmentId,
    pub(super) request: u64,
    pub(super) index: u32,
}

#[derive(Debug)]
pub(super) struct Candidate {
    pub(super) item: Completion,
    /// `None` for a word from a buffer, and for one of the user's snippets.
    pub(super) origin: Option<Origin>,
    /// The start of the replaced text, and its length after the cursor.
    pub(super) start: u64,
    pub(super) overhang: u64,
    /// The version that the extra edits refer to.
    pub(super) base: Version,
    was_selected: bool,
}

impl Candidate {
    /// Returns a candidate that no tool has offered.
    const fn local(item: Completion, start: u64, base: Version) -> Self {
        Self {
            item,
            origin: None,
            start,
            overhang: 0,
            base,
            was_selected: false,
        }
    }

    const fn is_user_snippet(&self) -> bool {
        self.origin.is_none() && self.item.is_snippet
    }

    pub(super) fn insertion(&self, text: &Text, cursor: u64) -> Insertion {
        let slice = |q0, q1| text.slice(Span::new(q0, q1).clamped(text.len()));
        Insertion {
            typed: slice(self.start, cursor),
            overhang: slice(cursor, cursor + self.overhang),
            text: self.item.text.clone(),
            is_snippet: self.item.is_snippet,
        }
    }

    /// Tells the item's tool that it has just been inserted.
    pub(super) fn announce_acceptance(&self, ws: &mut Workspace, buffer: BufferId) {
        if let Some(origin) = self.origin
            && let Some(version) = ws.state().buffer(buffer).map(Buffer::version)
        {
            let accepted = Event::Accepted {
                request: origin.request,
                index: origin.index,
                buffer,
                version,
            };
            tools::send(ws, origin.tool, accepted);
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Focus {
    /// The user has not asked for the menu, so Tab is the only editing key that it takes.
    Passive,
    /// The best match is selected.
    Best,
    /// The user moved to this row. Late answers do not change the rows.
    Row(usize),
}

#[derive(Debug)]
pub(super) struct Menu {
    pub(super) caret: Caret,
    /// The part of the cursor's line that an item may replace, and the cursor.
    surroundings: (String, Anchor<u64>),
    /// How far the word has moved since the request.
    shift: i64,
    /// Whether the request waits until the tools can see the typed text.
    is_unsent: bool,
    request: Option<CompletionRequest>,
    unanswered: Vec<AttachmentId>,
    is_incomplete: bool,
    pub(super) words_due: Option<Millis>,
    words: words::Words,
    snippets: Vec<Rc<UserSnippet>>,
    candidates: Vec<Candidate>,
    /// Indices of the matching candidates, best first.
    rows: Vec<usize>,
    focus: Focus,
}

impl Menu {
    /// Starts completing after `trigger` was typed, or on request if there is none.
    pub(super) fn new(
        ws: &mut Workspace,
        caret: Caret,
        trigger: Option<char>,
        snippets: Vec<Rc<UserSnippet>>,
    ) -> Self {
        let mut menu = Self {
            caret,
            surroundings: caret.surroundings(ws),
            shift: 0,
            is_unsent: false,
            request: None,
            unanswered: Vec::new(),
            is_incomplete: false,
            words_due: None,
            words: words::Words::default(),
            snippets,
            candidates: Vec::new(),
            rows: Vec::new(),
            focus: if trigger.is_some() {
                Focus::Passive
            } else {
                Focus::Best
            },
        };
        menu.ask(ws, trigger);
        menu.rank(ws);
        menu
    }

    fn ask(&mut self, ws: &mut Workspace, trigger: Option<char>) {
        let id = ws.session.client.next_request().raw();
        let request = CompletionRequest {
            id,
            window: self.caret.window,
            buffer: self.caret.buffer,
            version: self.caret.version,
            position: self.caret.position,
            trigger,
        };
        self.request = Some(request);
        self.is_incomplete = false;
        self.unanswered.clear();
        self.shift = 0;
        self.is_unsent = ws.node().has_draft(request.buffer);
        if !self.is_unsent && !ws.state().is_private(request.buffer) && !ws.session.is_offline() {
            let owner = self.caret.owner.map(|it| vec![it]);
            self.unanswered = owner.unwrap_or_else(|| tools::completion_providers(ws));
        }
        for tool in &self.unanswered {
            tools::send(ws, *tool, Event::Complete(request));
        }
    }

    /// Follows changes that are not the user's. Returns whether the cursor is still in its place.
    pub(super) fn keep_up(&mut self, ws: &Workspace) -> bool {
        let Some(caret) = Caret::of(ws).filter(|caret| caret.window == self.caret.window) else {
            return false;
        };
        if caret == self.caret {
            return true;
        }
        let (line, end) = std::mem::replace(&mut self.surroundings, caret.surroundings(ws));
        let shift = caret.position.cast_signed() - self.caret.position.cast_signed();
        for candidate in &mut self.candidates {
            candidate.start = candidate.start.saturating_add_signed(shift);
        }
        self.shift += shift;
        self.caret = caret;
        line == self.surroundings.0 && end.exact(ws.node()) == Some(caret.position)
    }

    /// Follows the typing or erasing of one character of the word, whose last is now `last`.
    pub(super) fn follow(&mut self, ws: &mut Workspace, caret: Caret, last: char) {
        let before = std::mem::replace(&mut self.caret, caret);
        self.surroundings = caret.surroundings(ws);
        if self.is_active() {
            self.focus = Focus::Best;
        }
        let is_erased = self.request.is_some_and(|request| {
            caret.position < request.position.saturating_add_signed(self.shift)
        });
        if is_erased {
            self.candidates
                .retain(|candidate| candidate.start <= caret.position);
        }
        if is_erased || self.is_incomplete || before.position == before.word_start {
            self.ask(ws, Some(last));
        }
        self.rank(ws);
    }

    pub(super) fn answer(
        &mut self,
        ws: &mut Workspace,
        tool: AttachmentId,
        id: u64,
        items: Vec<Completion>,
        is_incomplete: bool,
    ) {
        let Some(request) = self.request.filter(|request| request.id == id) else {
            return;
        };
        self.unanswered.retain(|other| *other != tool);
        if matches!(self.focus, Focus::Row(_)) {
            self.is_incomplete = true;
            return;
        }
        self.is_incomplete |= is_incomplete;
        self.candidates.retain(|old| {
            old.origin
                .map_or(items.is_empty(), |origin| origin.tool != tool)
        });
        for (index, item) in (0..).zip(items) {
            let word_start = self.caret.word_start.saturating_add_signed(-self.shift);
            let at = item
                .replace
                .unwrap_or(Span::new(word_start, request.position));
            if (at.q0..=at.q1).contains(&request.position) && at.len() <= REPLACED_LEN_MAX {
                self.candidates.push(Candidate {
                    origin: Some(Origin {
                        tool,
                        request: id,
                        index,
                    }),
                    overhang: at.q1 - request.position,
                    ..Candidate::local(
                        item,
                        at.q0.saturating_add_signed(self.shift),
                        request.version,
                    )
                });
            }
        }
        if is_incomplete && request.version != self.caret.version {
            let last = self.caret.word(ws).pop();
            self.ask(ws, last);
        }
        self.rank(ws);
    }

    pub(super) fn resolve(&mut self, origin: Origin, resolution: Resolution) {
        if let Some(candidate) = self
            .candidates
            .iter_mut()
            .find(|candidate| candidate.origin == Some(origin))
        {
            if !resolution.documentation.is_empty() {
                candidate.item.documentation = resolution.documentation;
            }
            if !resolution.extra.is_empty() {
                candidate.base = resolution.base;
                candidate.item.extra = resolution.extra;
            }
        }
    }

    /// Returns the documentation of an item that the user has selected, now or before.
    pub(super) fn documentation(&self, origin: Origin) -> Option<&str> {
        let mut candidates = self.candidates.iter();
        let found = candidates.find(|it| it.origin == Some(origin) && it.was_selected)?;
        Some(&found.item.documentation)
    }

    /// Asks the tools, and adds words from the buffers, if that is due.
    pub(super) fn advance(&mut self, ws: &mut Workspace) {
        if self.is_unsent && !ws.node().has_draft(self.caret.buffer) {
            self.ask(ws, self.request.and_then(|request| request.trigger));
        }
        if self.words_due.is_none_or(|due| ws.now < due) {
            return;
        }
        let caret = self.caret;
        let found = self.words.continuing(
            &ws.node().shown_state(),
            caret.buffer,
            caret.word_start,
            &caret.word(ws),
        );
        self.candidates
            .retain(|candidate| candidate.origin.is_some());
        self.candidates.extend(found.into_iter().map(|text| {
            let item = Completion {
                label: text.clone(),
                text,
                ..Completion::default()
            };
            Candidate::local(item, caret.word_start, caret.version)
        }));
        self.rank(ws);
        self.words_due = None;
    }

    /// Replaces the user's snippets by those whose prefix is being typed.
    fn offer_snippets(&mut self, ws: &Workspace) {
        self.candidates.retain(|old| !old.is_user_snippet());
        let caret = self.caret;
        let is_active = self.is_active();
        let Some(buffer) = ws.node().shown(caret.buffer) else {
            return;
        };
        let lists_all = is_active && caret.word_start == caret.position;
        self.candidates
            .extend(self.snippets.iter().filter_map(|snippet| {
                let len = snippet.typed_len(buffer.text(), caret.position);
                let start = caret.position - len.or(lists_all.then_some(0))?;
                Some(Candidate::local(snippet.item.clone(), start, caret.version))
            }));
    }

    fn rank(&mut self, ws: &mut Workspace) {
        self.offer_snippets(ws);
        let mut queries = SmallMap::new();
        let mut ranks = Vec::new();
        for (index, candidate) in self.candidates.iter().enumerate() {
            let Candidate { item, start, .. } = candidate;
            let origin = candidate.origin;
            let (query, typed) = queries.get_or_insert_with(*start, || {
                let typed = self.caret.text_from(ws, *start);
                (Query::new(&typed), typed)
            });
            let text = if item.filter.is_empty() {
                &item.label
            } else {
                &item.filter
            };
            // Items that continue the typed text keep their tool's order. The user's snippet for
            // exactly this text is first, so that Tab does the same with and without the menu.
            let score = match text.strip_prefix(typed.as_str()) {
                Some("") if candidate.is_user_snippet() => Some(u32::MAX),
                Some("") => origin.map(|_| u32::MAX - 1),
                Some(_) if origin.is_some() || item.is_snippet => Some(u32::MAX - 2),
                Some(_) => Some(u32::MAX - 3),
                None => origin.and_then(|_| query.score(text)),
            };
            // Of the snippets that match, the one with the longest prefix is meant.
            let order = if score == Some(u32::MAX) { *start } else { 0 };
            ranks.extend(score.map(|score| (Reverse(score), order, index)));
        }
        ranks.sort_unstable();
        self.rows = ranks.into_iter().map(|(.., index)| index).collect();
        let least = if self.is_active() {
            1
        } else {
            WORDS_PREFIX_LEN_MIN
        };
        let wants_words = self.caret.owner.is_none()
            && self.caret.position - self.caret.word_start >= least
            && self
                .rows
                .iter()
                .all(|index| self.candidates[*index].origin.is_none());
        // The key after vim's Ctrl-N accepts a row, so there must be one before tools answer.
        let delay = if self.is_active() && (self.unanswered.is_empty() || ws.has_vim_keys()) {
            0
        } else {
            WORDS_DELAY_MS
        };
        self.words_due = wants_words.then_some(ws.now.after(delay));
        self.announce_selection(ws);
    }

    fn announce_selection(&mut self, ws: &mut Workspace) {
        if let Some(selected) = self.selected()
            && let Some(origin) = self.candidates[selected].origin
            && !self.candidates[selected].was_selected
        {
            self.candidates[selected].was_selected = true;
            let Origin { request, index, .. } = origin;
            tools::send(ws, origin.tool, Event::Selected { request, index });
        }
    }

    pub(super) const fn is_visible(&self) -> bool {
        !self.rows.is_empty()
    }

    pub(super) fn is_active(&self) -> bool {
        self.focus != Focus::Passive
    }

    /// Returns whether the user just asked for completions, and there turned out to be none.
    pub(super) fn is_fruitless(&self) -> bool {
        self.request.is_some_and(|request| {
            request.trigger.is_none() && request.version == self.caret.version
        }) && self.rows.is_empty()
            && self.unanswered.is_empty()
            && self.words_due.is_none()
    }

    const fn row(&self) -> Option<usize> {
        match self.focus {
            Focus::Passive => None,
            Focus::Best => Some(0),
            Focus::Row(row) => Some(row),
        }
    }

    fn selected(&self) -> Option<usize> {
        self.rows.get(self.row()?).copied()
    }

    /// Returns whether only the answers of tools can tell if it has any rows.
    pub(super) fn is_undecided(&self) -> bool {
        !self.is_active() && !self.is_visible() && !self.unanswered.is_empty()
    }

    /// Selects the best row, now or when there is one. Returns false if there will be none.
    pub(super) fn activate(&mut self, ws: &mut Workspace) -> bool {
        self.focus = Focus::Best;
        self.rank(ws);
        self.advance(ws);
        self.is_visible() || !self.unanswered.is_empty()
    }

    /// Moves the selection of a visible menu by one row, or starts at the first.
    pub(super) fn move_by(&mut self, ws: &mut Workspace, step: isize) {
        let count = self.rows.len();
        self.focus = Focus::Row(
            self.row()
                .map_or(0, |row| (row + count).saturating_add_signed(step) % count),
        );
        self.words_due = None;
        self.announce_selection(ws);
    }

    /// Selects a row if it still has a label, and returns whether it does.
    pub(super) fn select(&mut self, row: usize, label: &str) -> bool {
        let has_label = |index: &usize| self.candidates[*index].item.label == label;
        let is_there = self.rows.get(row).is_some_and(has_label);
        if is_there {
            self.focus = Focus::Row(row);
        }
        is_there
    }

    /// Returns the selected row, or else the first.
    pub(super) fn into_chosen(mut self, ws: &mut Workspace) -> Option<Candidate> {
        self.focus = Focus::Row(self.row().unwrap_or(0));
        // The tool computes the extra edits of an item when it hears of its selection.
        self.announce_selection(ws);
        self.selected()
            .map(|index| self.candidates.swap_remove(index))
    }
}
