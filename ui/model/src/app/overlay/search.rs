//! The search bar: incremental search, next and previous match, and replace with confirmation.

mod bar;
mod jump;
mod matcher;
mod motion;
mod offset;
mod pattern;
mod replace;
mod syntax;
pub(crate) mod vim;

use std::cmp::Ordering;
use std::rc::Rc;

use apex_core::editing::Selections;
use apex_core::exec::search::word_at;
use apex_core::ids::{Version, ViewId};
use apex_core::replica::anchor::{Anchor, Gravity};
use apex_core::sam::regexp::Dialect;
use apex_core::text::Span;

use self::offset::Offset;
pub(crate) use self::pattern::Pattern;
use self::pattern::{SCAN_COUNT_MAX, Syntax};
pub(crate) use self::replace::MATCH_COUNT_MAX;
use self::replace::{Replace, ReplaceError};
use crate::app::failure::{Failure, Result, miss};
use crate::app::intent::Intent;
use crate::app::overlay::canvas::Canvas;
use crate::app::overlay::prompt::{History, Prompt};
use crate::app::overlay::{Context, Overlay, Presence, Response, line};
use crate::app::windows::scroll::{Reveal, reveal, sideways};
use crate::app::workspace::kind::WindowKind;
use crate::app::workspace::{NO_FOCUS, Workspace};
use crate::input::vim::command::Way;
use crate::input::{Action, Edit, Input};

/// The longest selection, in characters, that is offered as a query.
const QUERY_COUNT_MAX: u64 = 1000;

#[derive(Debug, Default)]
pub(crate) struct Search {
    bar: Option<Bar>,
    pattern: Option<Rc<Pattern>>,
    is_regex: bool,
    /// Whether `n` searches backwards.
    is_backward: bool,
    pub(crate) offset: Offset,
    pub(crate) history: History,
    /// Matches are highlighted until Esc is pressed or the buffer changes.
    highlighted: Option<(ViewId, Version)>,
}

/// A search, kept in order to return to it.
#[derive(Clone, Debug)]
pub(crate) struct LastSearch {
    pattern: Option<Rc<Pattern>>,
    is_backward: bool,
    offset: Offset,
}

#[derive(Debug)]
struct Bar {
    view: ViewId,
    /// The selections and the origin that cancelling returns to.
    start: (Anchor<Selections>, Anchor<u64>),
    /// The first visible column that it returns to.
    left: u64,
    /// The selections that a replacement is limited to.
    scope: Option<Anchor<Vec<Span>>>,
    stage: Stage,
    line: Prompt,
    /// The query to use while the line is empty.
    suggestion: String,
    /// The match count, or what is wrong with the query.
    note: String,
    /// Names syntax in the query or the replacement that may not do what the user expects.
    warning: Option<String>,
    has_match: bool,
}

#[derive(Debug)]
enum Stage {
    Find,
    ReplaceWhat,
    ReplaceWith,
    Confirm(Box<Replace>),
    /// The pattern of `/` or `?`.
    Motion {
        way: Way,
        /// The cursor, if matches are shown while the pattern is typed.
        from: Option<u64>,
        /// The pattern that cancelling returns to.
        previous: Option<Rc<Pattern>>,
    },
}

/// What happens to the bar after an input.
enum Outcome {
    Keep,
    Close,
    /// It closes with a message.
    Ended(Result<String>),
    /// It closes, and the input goes to the window.
    Pass,
    /// It closes, and the pattern of a motion is accepted or not.
    Searched(bool),
}

impl Search {
    pub(crate) const fn is_open(&self) -> bool {
        self.bar.is_some()
    }

    pub(crate) const fn clear_highlights(&mut self) {
        self.highlighted = None;
    }

    pub(crate) fn open(&mut self, ws: &mut Workspace, is_replace: bool) -> Result {
        let view = focus_body(ws)?;
        ws.outlines.begin_search(view);
        let Some((id, buffer, start)) = ws.text(view) else {
            return Ok(());
        };
        let revision = ws.node().revision(id);
        let text = buffer.text();
        let dot = start.dot;
        let is_block = text.line_of(dot.q0) != text.line_of(dot.q1);
        let is_usable = !is_block && (1..=QUERY_COUNT_MAX).contains(&dot.len());
        let suggestion = match &self.pattern {
            Some(last) if !is_usable || last.find(text, dot) == Some(dot) => last.query.clone(),
            _ if !is_usable => String::new(),
            _ => self.syntax(ws).escape(&text.slice(dot)),
        };
        let selections = ws.selections(view);
        let selected: Vec<_> = selections.spans().filter(|at| !at.is_empty()).collect();
        // A single selection within a line is the query instead.
        let is_scope = is_block || selections.len() > 1 && !selected.is_empty();
        self.bar = Some(Bar {
            view,
            start: (
                Anchor::new(revision, selections, Gravity::Left),
                Anchor::new(revision, start.origin, Gravity::Left),
            ),
            left: ws.lefts.get(&view).copied().unwrap_or(0),
            scope: is_scope.then(|| Anchor::new(revision, selected, Gravity::Inward)),
            stage: if is_replace {
                Stage::ReplaceWhat
            } else {
                Stage::Find
            },
            line: Prompt::new(&self.history),
            suggestion,
            note: String::new(),
            warning: None,
            has_match: false,
        });
        Ok(())
    }

    fn syntax(&self, ws: &Workspace) -> Syntax {
        if !self.is_regex {
            return Syntax::Literal;
        }
        match Dialect::from_settings(&ws.state().meta().settings) {
            Dialect::Sam => Syntax::Sam,
            _ => Syntax::Grep,
        }
    }

    pub(crate) fn toggle_regex(&mut self, ws: &mut Workspace) {
        self.is_regex = !self.is_regex;
        ws.info(if self.is_regex {
            "searches use regular expressions"
        } else {
            "searches use literal text"
        });
    }

    /// Selects the next or previous match. Before any search, the query is the text at the cursor.
    /// Returns the position of the match, in words.
    pub(crate) fn step(&mut self, ws: &mut Workspace, is_forward: bool) -> Result<String> {
        let view = focus_body(ws)?;
        let (_, buffer, shown) = ws.text(view).ok_or(Failure::Evident)?;
        let text = buffer.text();
        let mut dot = shown.dot;
        if self.pattern.is_none() {
            dot = if dot.is_empty() {
                word_at(text, dot.q0)
            } else {
                dot
            };
            if (1..=QUERY_COUNT_MAX).contains(&dot.len()) {
                self.pattern = Pattern::new(&text.slice(dot), Syntax::Literal)
                    .ok()
                    .map(|it| it.reporting_to(&ws.session.progress));
            }
        }
        let Some(pattern) = &self.pattern else {
            return miss("nothing to search for; press Ctrl-F");
        };
        let Some(found) = pattern.beside(text, dot, is_forward)? else {
            return miss(format!("no match for {}", pattern.query));
        };
        let note = pattern.position(text, found) + wrap_note(found.cmp(&dot), is_forward);
        self.show(ws, view, found);
        Ok(note)
    }

    fn show(&mut self, ws: &mut Workspace, view: ViewId, found: Span) {
        self.highlighted = ws.buffer(view).map(|buffer| (view, buffer.version()));
        ws.set_dot(view, found);
        ws.selected = Some(view);
        reveal(ws, view, found.q0, Reveal::Quarter);
    }

    /// Closes the bar without a result.
    pub(crate) fn dismiss(&mut self, ws: &mut Workspace) {
        self.take_input(ws, &Input::Edit(Edit::Escape), "");
    }

    fn take_input(&mut self, ws: &mut Workspace, input: &Input, clipboard: &str) -> Response {
        let Some(mut bar) = self.bar.take() else {
            return Response::Dismiss;
        };
        let outcome = match (&mut bar.stage, input) {
            _ if ws.text(bar.view).is_none() => Ok(Outcome::Close),
            (Stage::Confirm(replace), _) => self.confirm(ws, bar.view, replace, input),
            (Stage::Motion { .. }, _) => Ok(self.edit_motion(ws, &mut bar, input, clipboard)),
            (_, Input::Edit(Edit::Escape)) => {
                self.restore(ws, &bar);
                Ok(Outcome::Close)
            }
            (Stage::ReplaceWith, Input::Edit(Edit::Newline)) => self.start_replacing(ws, &mut bar),
            (Stage::ReplaceWith, _) => {
                let outcome = bar.edit(input, clipboard);
                self.check_template(&mut bar);
                Ok(outcome)
            }
            _ => Ok(self.edit_query(ws, &mut bar, input, clipboard)),
        };
        match outcome {
            Ok(Outcome::Keep) => self.bar = Some(bar),
            Ok(Outcome::Close) => {}
            Ok(Outcome::Ended(result)) => {
                let warning = bar
                    .warning
                    .map(|warning| format!("; {warning}"))
                    .unwrap_or_default();
                match result {
                    Ok(note) => ws.info(note + warning.as_str()),
                    Err(why) => return Response::Fail(Failure::Miss(format!("{why}{warning}"))),
                }
            }
            Ok(Outcome::Pass) => return Response::Dismiss,
            Ok(Outcome::Searched(is_accepted)) => {
                return Response::Keep(Some(Intent::Searched(is_accepted)));
            }
            Err(error) => {
                self.deselect(ws, bar.view);
                return Response::Fail(error.to_string().into());
            }
        }
        Response::Keep(None)
    }

    fn edit_query(
        &mut self,
        ws: &mut Workspace,
        bar: &mut Bar,
        input: &Input,
        clipboard: &str,
    ) -> Outcome {
        match input {
            Input::Edit(Edit::Newline) => return self.accept(ws, bar),
            Input::Action(Action::REPLACE) => bar.stage = Stage::ReplaceWhat,
            Input::Edit(Edit::Tab) | Input::Action(Action::TOGGLE_REGEX) => {
                self.is_regex = !self.is_regex;
                self.preview(ws, bar);
            }
            Input::Action(Action::FIND)
            | Input::Action(Action::NEXT_MATCH | Action::PREVIOUS_MATCH) => {
                if self.compile(ws, bar) {
                    ws.set_focus(bar.view);
                    let note = self.step(ws, *input != Input::Action(Action::PREVIOUS_MATCH));
                    bar.note = note.unwrap_or_else(|why| why.to_string());
                    bar.has_match = true;
                }
            }
            _ => {
                let before = bar.line.entry().text.clone();
                let outcome = bar.edit(input, clipboard);
                if bar.line.entry().text != before {
                    self.preview(ws, bar);
                }
                return outcome;
            }
        }
        Outcome::Keep
    }

    /// Makes the bar's query the current pattern. Returns false if it is empty or invalid.
    fn compile(&mut self, ws: &Workspace, bar: &mut Bar) -> bool {
        if bar.query().is_empty() {
            return false;
        }
        match Pattern::new(bar.query(), self.syntax(ws)) {
            Ok(pattern) => {
                bar.warning = pattern.warning.map(String::from);
                self.pattern = Some(pattern.reporting_to(&ws.session.progress));
                self.is_backward = false;
                self.offset = Offset::None;
                true
            }
            Err(error) => {
                bar.note = error.to_string();
                false
            }
        }
    }

    /// Selects the first match of what has been typed so far.
    fn preview(&mut self, ws: &mut Workspace, bar: &mut Bar) {
        self.restore(ws, bar);
        bar.has_match = false;
        bar.note.clear();
        bar.warning = None;
        if bar.line.entry().text.is_empty() || !self.compile(ws, bar) {
            return;
        }
        let Some((pattern, buffer)) = self.pattern.as_ref().zip(ws.buffer(bar.view)) else {
            return;
        };
        let text = buffer.text();
        let is_large = text.len() > SCAN_COUNT_MAX;
        let find_from = |q: u64| pattern.find(text, Span::new(q, q + SCAN_COUNT_MAX));
        let dot = bar.start.0.get(ws.node()).primary().span();
        let is_replace = matches!(bar.stage, Stage::ReplaceWhat);
        let found = match (&bar.scope, ws.kind(bar.view)) {
            (Some(scope), _) if is_replace => pattern
                .all_in(text, &scope.get(ws.node()), 1)
                .map(|mut all| all.pop()),
            // In a terminal, the latest output is the most relevant.
            (_, WindowKind::Terminal) => pattern.beside(text, dot, false),
            _ if is_large => Ok(find_from(dot.q0)),
            _ => Ok(find_from(dot.q0).or_else(|| find_from(0))),
        };
        bar.note = match found {
            Ok(Some(found)) => pattern.position(text, found),
            Ok(None) if is_large => "no match nearby; Enter searches the rest".into(),
            Ok(None) => "no match".into(),
            Err(cancelled) => cancelled.into(),
        };
        if let Ok(Some(found)) = found {
            bar.has_match = true;
            self.show(ws, bar.view, found);
        }
    }

    fn restore(&mut self, ws: &mut Workspace, bar: &Bar) {
        self.clear_highlights();
        let (selections, origin) = &bar.start;
        ws.set_selections(bar.view, selections.get(ws.node()));
        ws.set_origin(bar.view, origin.get(ws.node()));
        ws.outlines.restore(ws.session.node(), bar.view);
        sideways::set(ws, bar.view, bar.left);
    }

    /// Leaves no match selected, so that one answer too many cannot overwrite it.
    fn deselect(&mut self, ws: &mut Workspace, view: ViewId) {
        self.clear_highlights();
        ws.set_dot(view, Span::at(ws.dot(view).q0));
    }

    fn accept(&mut self, ws: &mut Workspace, bar: &mut Bar) -> Outcome {
        if bar.query().is_empty() {
            return Outcome::Close;
        }
        if !self.compile(ws, bar) {
            return Outcome::Keep;
        }
        self.history.add(bar.query());
        ws.set_focus(bar.view);
        if matches!(bar.stage, Stage::ReplaceWhat) {
            bar.stage = Stage::ReplaceWith;
            bar.line = Prompt::new(&self.history);
            return Outcome::Keep;
        }
        if bar.has_match {
            return Outcome::Ended(Ok(bar.note.clone()));
        }
        Outcome::Ended(self.step(ws, true))
    }

    /// Updates the bar's warning for its replacement. Returns false if that is invalid.
    fn check_template(&self, bar: &mut Bar) -> bool {
        let Some(pattern) = &self.pattern else {
            return true;
        };
        let checked = pattern.check_template(&bar.line.entry().text);
        let is_valid = checked.is_ok();
        bar.warning = checked
            .unwrap_or_else(Some)
            .or(pattern.warning.map(String::from));
        is_valid
    }

    fn start_replacing(
        &mut self,
        ws: &mut Workspace,
        bar: &mut Bar,
    ) -> Result<Outcome, ReplaceError> {
        if !self.check_template(bar) {
            return Ok(Outcome::Keep);
        }
        let Some((pattern, buffer)) = self.pattern.as_ref().zip(ws.buffer(bar.view)) else {
            return Ok(Outcome::Close);
        };
        let ranges = match &bar.scope {
            Some(scope) => scope.exact(ws.node()).ok_or(ReplaceError::Changed)?,
            None => vec![Span::new(0, buffer.text().len())],
        };
        let template = bar.line.entry().text.clone();
        let mut matches = pattern.all_in(buffer.text(), &ranges, MATCH_COUNT_MAX + 1)?;
        pattern.spare_labels(buffer, &mut matches, &template);
        let replace = Replace::new(ws, bar.view, matches, template)?;
        let Some(first) = replace.current(ws) else {
            let result = miss(format!("no match for {}", pattern.query));
            self.deselect(ws, bar.view);
            return Ok(Outcome::Ended(result));
        };
        self.show(ws, bar.view, first);
        bar.stage = Stage::Confirm(Box::new(replace));
        Ok(Outcome::Keep)
    }

    /// Asks about each of these matches of the last pattern, from the first on.
    pub(crate) fn confirm_each(
        &mut self,
        ws: &mut Workspace,
        matches: Vec<Span>,
        template: String,
    ) -> Result {
        self.open(ws, false)?;
        if let Some((mut bar, first)) = self.bar.take().zip(matches.first()) {
            self.show(ws, bar.view, *first);
            let replace =
                Replace::new(ws, bar.view, matches, template).map_err(|error| error.to_string())?;
            bar.stage = Stage::Confirm(replace.into());
            self.bar = Some(bar);
        }
        Ok(())
    }

    fn confirm(
        &mut self,
        ws: &mut Workspace,
        view: ViewId,
        replace: &mut Replace,
        input: &Input,
    ) -> Result<Outcome, ReplaceError> {
        // How many matches to replace, and the outcome of an input that ends the questions.
        let (count, end) = match input {
            Input::Edit(Edit::Newline) => (Some(1), None),
            Input::Edit(Edit::Type(answer)) => match answer.to_ascii_lowercase().as_str() {
                "y" => (Some(1), None),
                "n" => (Some(0), None),
                "a" => (Some(usize::MAX), None),
                "l" => (Some(1), Some(Outcome::Close)),
                "q" => (None, Some(Outcome::Close)),
                _ => return Ok(Outcome::Keep),
            },
            Input::Edit(Edit::Tab | Edit::Erase(_) | Edit::Insert(_) | Edit::Paste { .. }) => {
                return Ok(Outcome::Keep);
            }
            Input::Edit(Edit::Escape) => (None, Some(Outcome::Close)),
            _ => (None, Some(Outcome::Pass)),
        };
        if let Some((count, pattern)) = count.zip(self.pattern.as_ref()) {
            replace.decide(ws, pattern, count)?;
            if end.is_none()
                && let Some(next) = replace.current(ws)
            {
                self.show(ws, view, next);
                return Ok(Outcome::Keep);
            }
        }
        self.deselect(ws, view);
        if matches!(end, Some(Outcome::Pass)) {
            ws.info(replace.summary());
            return Ok(Outcome::Pass);
        }
        Ok(Outcome::Ended(Ok(replace.summary())))
    }

    /// Returns the matches to highlight in the visible part of a view.
    pub(crate) fn matches(&self, ws: &Workspace) -> Option<(ViewId, Vec<Span>)> {
        let ((view, version), pattern) = self.highlighted.zip(self.pattern.as_ref())?;
        let (_, buffer, shown) = ws
            .text(view)
            .filter(|(_, buffer, _)| buffer.version() == version)?;
        let text = buffer.text();
        let area = ws.geometry.text_area(view)?;
        let has_gaps = sideways::is_possible(ws, view) || !ws.decor(view).hidden.is_empty();
        if has_gaps && let Some((flow, height)) = ws.flow(view) {
            let spans = flow.visible_spans(text, shown.origin, height.into());
            let all = |span| pattern.all(text, span, usize::MAX);
            return Some((view, spans.into_iter().flat_map(all).collect()));
        }
        let cells = usize::from(area.width) * usize::from(area.height);
        let below = text.line_start(text.line_of(shown.origin) + u64::from(area.height));
        // A cell can hold combining characters as well.
        let range = Span::new(shown.origin, below.min(shown.origin + 4 * cells as u64));
        Some((view, pattern.all(text, range, cells)))
    }
}

impl Overlay for Search {
    fn is_vim_line(&self) -> bool {
        self.bar
            .as_ref()
            .is_some_and(|bar| matches!(bar.stage, Stage::Motion { .. }))
    }

    fn presence(&self) -> Presence {
        Presence::Focused.when(self.is_open())
    }

    fn handle(&mut self, cx: &mut Context<'_>, _raw: &Input, bound: Option<&Input>) -> Response {
        match line::admit(cx.ws, bound) {
            _ if !self.is_open() => Response::Pass,
            Some(input) => self.take_input(cx.ws, input, cx.clipboard.text()),
            None => Response::Keep(None),
        }
    }

    fn paint(&self, _ws: &Workspace, canvas: &mut Canvas<'_, '_>) {
        if let Some(bar) = &self.bar {
            bar::paint(bar, self.is_regex, canvas);
        }
    }
}

impl Bar {
    fn query(&self) -> &str {
        let typed = &self.line.entry().text;
        if typed.is_empty() {
            &self.suggestion
        } else {
            typed
        }
    }

    fn edit(&mut self, input: &Input, clipboard: &str) -> Outcome {
        match self.line.edit(input, clipboard) {
            Response::Keep(_) => Outcome::Keep,
            _ => Outcome::Pass,
        }
    }
}

fn focus_body(ws: &mut Workspace) -> Result<ViewId> {
    let Some(window) = ws.window_for(ws.command_view()) else {
        return miss(NO_FOCUS);
    };
    ws.set_focus(ViewId::Body(window));
    Ok(ViewId::Body(window))
}

/// Returns the note for a match that a search has reached by passing an end of the text.
const fn wrap_note(from_start: Ordering, is_forward: bool) -> &'static str {
    match (from_start, is_forward) {
        (Ordering::Greater, true) | (Ordering::Less, false) => "",
        _ => ", wrapped",
    }
}
