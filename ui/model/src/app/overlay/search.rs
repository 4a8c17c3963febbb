//! The search bar: incremental search, next and previous match, and replace with confirmation.

mod bar;
mod fields;
mod jump;
mod motion;
mod offset;
mod pattern;
mod position;
mod replace;
mod switches;
pub(crate) mod vim;

use std::cmp::Ordering;
use std::rc::Rc;

use apex_commands::exec::search::word_at;
use apex_replica::ids::{Version, ViewId};
use apex_replica::model::preset;
use apex_replica::replica::anchor::{Anchor, Gravity};
use apex_replica::sam::regexp::Dialect;
use apex_replica::text::Span;

use self::fields::{SearchField, SearchFields};
use self::offset::Offset;
pub(crate) use self::pattern::Pattern;
use self::pattern::{SCAN_COUNT_MAX, Syntax};
use self::position::Position;
pub(crate) use self::replace::MATCH_COUNT_MAX;
use self::replace::{Confirmation, Replace, ReplaceError};
pub(crate) use self::switches::Switch;
use self::switches::Switches;
use crate::app::failure::{Failure, Result, miss};
use crate::app::intent::Intent;
use crate::app::overlay::canvas::Canvas;
use crate::app::overlay::field::stray::{self, Stray};
use crate::app::overlay::prompt::History;
use crate::app::overlay::{Context, Overlay, Presence, Response};
use crate::app::windows::habits;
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
    switches: Switches,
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
    /// Where a new query is searched from, and where cancelling returns to.
    start: Position,
    /// The selections that a replacement is limited to.
    scope: Option<Anchor<Vec<Span>>>,
    stage: Stage,
    fields: SearchFields,
    /// Whether Enter steps through the matches, and Esc stays at one. With the acme preset and in
    /// copy mode, Enter accepts, Esc cancels, and Tab switches the syntax.
    is_stepping: bool,
    /// The match count, or what is wrong with the query.
    note: String,
    /// Names syntax in the query or the replacement that may not do what the user expects.
    warning: Option<String>,
    finding: Finding,
}

/// The result of the bar's query.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Finding {
    NotSearched,
    Match,
    NoMatch,
    /// The note says what is wrong with the regular expression.
    Invalid,
}

#[derive(Debug)]
enum Stage {
    Find,
    Replace,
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
    /// There was nothing to replace.
    Missed,
    /// It has no use for the input.
    Unused,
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
            start: Position::of(ws, view).ok_or(Failure::Evident)?,
            scope: is_scope.then(|| Anchor::new(revision, selected, Gravity::Inward)),
            stage: if is_replace {
                Stage::Replace
            } else {
                Stage::Find
            },
            fields: SearchFields::new(&suggestion, self.history.lines()),
            is_stepping: !ws.session.is_acme() && ws.copying != Some(view),
            note: String::new(),
            warning: None,
            finding: Finding::NotSearched,
        });
        Ok(())
    }

    fn syntax(&self, ws: &Workspace) -> Syntax {
        if !self.switches.has(Switch::Regex) {
            return Syntax::Literal;
        }
        match preset::dialect(ws.state()) {
            Dialect::Sam => Syntax::Sam,
            _ => Syntax::Grep,
        }
    }

    pub(crate) fn toggle(&mut self, ws: &mut Workspace, switch: Switch) {
        self.switches.toggle(switch);
        ws.info(switch.describe(self.switches.has(switch)));

        // The next match follows the switch. The query keeps the syntax that it was written in.
        if let Some(last) = &self.pattern
            && let Ok(pattern) = Pattern::new(&last.query, last.syntax, self.switches)
        {
            self.pattern = Some(pattern.reporting_to(&ws.session.progress));
        }
    }

    /// Selects the next or previous match. Before any search, the query is the text at the cursor.
    /// Returns the position of the match, in words.
    pub(crate) fn step(&mut self, ws: &mut Workspace, is_forward: bool) -> Result<String> {
        let view = focus_body(ws)?;
        let (_, buffer, shown) = ws.text(view).ok_or(Failure::Evident)?;
        let text = buffer.text();
        let mut dot = shown.dot;

        // In other editors, Ctrl-N opens a new file.
        let may_mean_new = self.pattern.is_none() && is_forward && habits::has_standard_keys(ws);
        let advice = if may_mean_new {
            "; for a new file, choose `New`"
        } else {
            ""
        };

        if self.pattern.is_none() {
            dot = if dot.is_empty() {
                word_at(text, dot.q0)
            } else {
                dot
            };
            if (1..=QUERY_COUNT_MAX).contains(&dot.len()) {
                self.pattern = Pattern::new(&text.slice(dot), Syntax::Literal, self.switches)
                    .ok()
                    .map(|it| it.reporting_to(&ws.session.progress));
            }
        }
        let Some(pattern) = &self.pattern else {
            return miss(format!(
                "nothing to search for yet; find some text first{advice}"
            ));
        };
        let Some(found) = pattern.beside(text, dot, is_forward)? else {
            return miss(format!("no match for {}", pattern.query));
        };
        let note = pattern.position(text, found) + wrap_note(found.cmp(&dot), is_forward);
        self.show(ws, view, found);
        Ok(note + advice)
    }

    fn show(&mut self, ws: &mut Workspace, view: ViewId, found: Span) {
        self.highlighted = ws.buffer(view).map(|buffer| (view, buffer.version()));
        ws.set_dot(view, found);
        ws.selected = Some(view);
        reveal(ws, view, found.q0, Reveal::Quarter);
    }

    /// Closes the bar without a result.
    pub(crate) fn dismiss(&mut self, ws: &mut Workspace) {
        if let Some(bar) = self.bar.take()
            && ws.text(bar.view).is_some()
        {
            let outcome = self.close(ws, &bar);
            self.conclude(ws, bar, Ok(outcome));
        }
    }

    pub(super) fn compose(&mut self, ws: &mut Workspace, text: &str) {
        let is_editing = |bar: &mut Bar| {
            matches!(bar.stage, Stage::Find | Stage::Replace) && ws.text(bar.view).is_some()
        };
        if let Some(mut bar) = self.bar.take_if(is_editing) {
            bar.fields.focused().compose(text);
            self.after_edit(ws, &mut bar);
            self.bar = Some(bar);
        }
    }

    fn take_input(
        &mut self,
        cx: &mut Context<'_>,
        bar: &mut Bar,
        input: &Input,
    ) -> Result<Outcome, ReplaceError> {
        if *input == Input::Edit(Edit::Escape) {
            return Ok(self.close(cx.ws, bar));
        }
        match bar.stage {
            Stage::Confirm(_) => return self.confirm(cx.ws, bar, input),
            Stage::Motion { .. } => return Ok(self.edit_motion(cx, bar, input)),
            Stage::Replace => bar.fields.follow_click(input),
            Stage::Find => {}
        }

        let before = bar.fields.focused().text().to_owned();
        if !bar.fields.handle(cx, input) {
            return self.operate(cx.ws, bar, input);
        }
        // A suggestion has not been searched for, and typing can replace it with the same text.
        let is_typed = matches!(input, Input::Edit(Edit::Type(_) | Edit::Insert(_)));
        let is_pasted = matches!(
            input.as_clipboard_key(),
            Some(Input::Edit(Edit::Paste { .. }))
        );
        if is_typed || is_pasted || bar.fields.focused().text() != before {
            self.after_edit(cx.ws, bar);
        }
        Ok(Outcome::Keep)
    }

    /// Does what Esc does.
    fn close(&mut self, ws: &mut Workspace, bar: &Bar) -> Outcome {
        match &bar.stage {
            Stage::Confirm(replace) => {
                self.deselect(ws, bar.view);
                Outcome::Ended(Ok(replace.summary()))
            }
            Stage::Motion { previous, .. } => {
                self.pattern.clone_from(previous);
                self.restore(ws, bar);
                Outcome::Searched(false)
            }
            Stage::Find | Stage::Replace if !bar.is_stepping => {
                self.restore(ws, bar);
                Outcome::Close
            }
            Stage::Find | Stage::Replace => {
                self.clear_highlights();
                match bar.finding {
                    Finding::NotSearched => Outcome::Close,
                    Finding::Match => {
                        self.history.add(bar.query());
                        Outcome::Ended(Ok(bar.note.clone()))
                    }
                    // A macro must not go on to edit where the search began.
                    Finding::NoMatch => {
                        Outcome::Ended(miss(format!("no match for {}", bar.query())))
                    }
                    Finding::Invalid => Outcome::Ended(miss(format!(
                        "not searched: {}; for plain text, choose `toggle-regex`",
                        bar.note
                    ))),
                }
            }
        }
    }

    /// Keeps the bar or drops it, and tells the user why it has closed.
    fn conclude(
        &mut self,
        ws: &mut Workspace,
        bar: Bar,
        outcome: Result<Outcome, ReplaceError>,
    ) -> Response {
        match outcome {
            Ok(Outcome::Keep | Outcome::Unused) => self.bar = Some(bar),
            Ok(Outcome::Close) => {}
            // The bar stays, because the answers that were typed ahead are not text for the file.
            Ok(Outcome::Missed) if bar.is_stepping => {
                self.bar = Some(bar);
                return Response::Fail(Failure::Evident);
            }
            Ok(Outcome::Missed) => return Response::Fail(Failure::Miss(bar.note)),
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

    /// Carries out a key that acts on the search, and not on the text of a field.
    fn operate(
        &mut self,
        ws: &mut Workspace,
        bar: &mut Bar,
        input: &Input,
    ) -> Result<Outcome, ReplaceError> {
        let is_replace = matches!(bar.stage, Stage::Replace);
        let is_in_replacement = bar.fields.focus == SearchField::Replacement;
        match input {
            Input::Edit(Edit::Newline) if is_in_replacement => {
                return self.start_replacing(ws, bar);
            }
            Input::Edit(Edit::Newline) if is_replace => {
                if self.compile(ws, bar) {
                    bar.fields.enter(SearchField::Replacement);
                }
            }
            Input::Edit(Edit::Newline) if bar.is_stepping => self.step_in_bar(ws, bar, true),
            Input::Edit(Edit::Newline) => return Ok(self.accept(ws, bar)),
            Input::Edit(Edit::Tab) if is_replace => bar.fields.enter_other(),
            Input::Action(Action::FIND) if bar.is_stepping => {
                bar.stage = Stage::Find;
                bar.fields.enter(SearchField::Query);
            }
            Input::Action(Action::FIND | Action::NEXT_MATCH) => self.step_in_bar(ws, bar, true),
            Input::Action(Action::PREVIOUS_MATCH) => self.step_in_bar(ws, bar, false),
            Input::Action(Action::REPLACE) => {
                bar.stage = Stage::Replace;
                bar.fields.enter(SearchField::Query);
            }
            Input::Action(Action::REPLACE_ALL) if is_replace => {
                let started = self.start_replacing(ws, bar);
                return match bar.stage {
                    Stage::Confirm(_) => self.confirm(ws, bar, input),
                    _ => started,
                };
            }
            Input::Action(action) if let Some(switch) = Switch::of(*action) => {
                self.switches.toggle(switch);
                self.preview(ws, bar);
            }
            _ => return Ok(Outcome::Unused),
        }
        Ok(Outcome::Keep)
    }

    fn after_edit(&mut self, ws: &mut Workspace, bar: &mut Bar) {
        match bar.fields.focus {
            SearchField::Query => self.preview(ws, bar),
            SearchField::Replacement => _ = self.check_template(bar),
        }
    }

    fn step_in_bar(&mut self, ws: &mut Workspace, bar: &mut Bar, is_forward: bool) {
        if !self.compile(ws, bar) {
            return;
        }
        self.history.add(bar.query());
        ws.set_focus(bar.view);

        let note = self.step(ws, is_forward);
        bar.finding = match note {
            Ok(_) => Finding::Match,
            Err(_) => Finding::NoMatch,
        };
        bar.note = note.unwrap_or_else(|why| why.to_string());

        // A longer query refines this match, and does not return to the first one.
        if bar.is_stepping
            && let Some(here) = Position::of(ws, bar.view)
        {
            bar.start = here;
        }
    }

    /// Makes the bar's query the current pattern. Returns false if it is empty or invalid.
    fn compile(&mut self, ws: &Workspace, bar: &mut Bar) -> bool {
        if bar.query().is_empty() {
            return false;
        }
        match Pattern::new(bar.query(), self.syntax(ws), self.switches) {
            Ok(pattern) => {
                bar.warning = pattern.warning.map(String::from);
                self.pattern = Some(pattern.reporting_to(&ws.session.progress));
                self.is_backward = false;
                self.offset = Offset::None;
                true
            }
            Err(error) => {
                bar.note = error.to_string();
                bar.finding = Finding::Invalid;
                false
            }
        }
    }

    /// Selects the first match of what has been typed so far.
    fn preview(&mut self, ws: &mut Workspace, bar: &mut Bar) {
        self.restore(ws, bar);
        bar.finding = match bar.query() {
            "" => Finding::NotSearched,
            _ => Finding::NoMatch,
        };
        bar.note.clear();
        bar.warning = None;
        if !self.compile(ws, bar) {
            return;
        }
        let Some((pattern, buffer)) = self.pattern.as_ref().zip(ws.buffer(bar.view)) else {
            return;
        };
        let text = buffer.text();
        let is_large = text.len() > SCAN_COUNT_MAX;
        let find_from = |q: u64| pattern.find(text, Span::new(q, q + SCAN_COUNT_MAX));
        let dot = bar.start.dot(ws);
        let is_replace = matches!(bar.stage, Stage::Replace);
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
            bar.finding = Finding::Match;
            self.show(ws, bar.view, found);
        }
    }

    fn restore(&mut self, ws: &mut Workspace, bar: &Bar) {
        self.clear_highlights();
        bar.start.restore(ws, bar.view);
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
        if bar.finding == Finding::Match {
            return Outcome::Ended(Ok(bar.note.clone()));
        }
        Outcome::Ended(self.step(ws, true))
    }

    /// Updates the bar's warning for its replacement. Returns false if that is invalid.
    fn check_template(&self, bar: &mut Bar) -> bool {
        let Some(pattern) = &self.pattern else {
            return true;
        };
        let checked = pattern.check_template(bar.fields.replacement.text());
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
        if !self.compile(ws, bar) || !self.check_template(bar) {
            return Ok(Outcome::Keep);
        }
        self.history.add(bar.query());
        ws.set_focus(bar.view);

        let Some((pattern, buffer)) = self.pattern.as_ref().zip(ws.buffer(bar.view)) else {
            return Ok(Outcome::Close);
        };
        let ranges = match &bar.scope {
            Some(scope) => scope.exact(ws.node()).ok_or(ReplaceError::Changed)?,
            None => vec![Span::new(0, buffer.text().len())],
        };
        let template = bar.fields.replacement.text().to_owned();
        let mut matches = pattern.all_in(buffer.text(), &ranges, MATCH_COUNT_MAX + 1)?;
        pattern.spare_labels(buffer, &mut matches, &template);
        let replace = Replace::new(ws, bar.view, matches, template)?;
        let Some(first) = replace.current(ws) else {
            bar.note = format!("no match for {}", pattern.query);
            bar.finding = Finding::NoMatch;
            self.deselect(ws, bar.view);
            return Ok(Outcome::Missed);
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
            bar.is_stepping = false;
            self.bar = Some(bar);
        }
        Ok(())
    }

    fn confirm(
        &mut self,
        ws: &mut Workspace,
        bar: &mut Bar,
        input: &Input,
    ) -> Result<Outcome, ReplaceError> {
        let (Stage::Confirm(replace), Some(pattern)) = (&mut bar.stage, &self.pattern) else {
            return Ok(Outcome::Unused);
        };
        let Some(answer) = Confirmation::of(ws, input) else {
            return Ok(Outcome::Unused);
        };

        // Someone who presses Enter to step through the matches arrives here without a replacement.
        let is_enter = bar.is_stepping && *input == Input::Edit(Edit::Newline);
        if is_enter && bar.fields.replacement.text().is_empty() {
            ws.info("the replacement is empty; y deletes");
            return Ok(Outcome::Keep);
        }

        if let Some(count) = answer.replaced_count() {
            replace.decide(ws, pattern, count)?;
        }
        let goes_on = matches!(answer, Confirmation::Yes | Confirmation::No);
        if goes_on && let Some(next) = replace.current(ws) {
            self.show(ws, bar.view, next);
            return Ok(Outcome::Keep);
        }
        if !is_enter {
            return Ok(self.close(ws, bar));
        }

        // The bar stays, so that one Enter too many does not break a line.
        bar.note = replace.summary();
        bar.stage = Stage::Find;
        bar.finding = Finding::NotSearched;
        bar.fields.enter(SearchField::Query);
        self.deselect(ws, bar.view);
        Ok(Outcome::Keep)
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

    fn translate(&self, ws: &Workspace, input: &Input) -> Option<Input> {
        bar::translate(ws, self.bar.as_ref()?, input)
    }

    fn handle(&mut self, cx: &mut Context<'_>, raw: &Input, bound: Option<&Input>) -> Response {
        let Some(mut bar) = self.bar.take() else {
            return Response::Pass;
        };
        if cx.ws.text(bar.view).is_none() {
            return Response::Close(None);
        }

        let outcome = match bound {
            Some(input) => self.take_input(cx, &mut bar, input),
            None => Ok(Outcome::Unused),
        };
        if !matches!(outcome, Ok(Outcome::Unused)) {
            return self.conclude(cx.ws, bar, outcome);
        }

        let stray = stray::judge(cx.ws, raw, bound);
        if stray == Stray::Leaves {
            // A command for which the user leaves a query acts on its match.
            if matches!(bar.stage, Stage::Confirm(_) | Stage::Motion { .. }) {
                self.bar = Some(bar);
                self.dismiss(cx.ws);
            }
            return Response::Dismiss;
        }
        self.bar = Some(bar);
        // Any input that reached vim keys would cancel the operator that waits for the pattern.
        if stray == Stray::Passes && !self.is_vim_line() {
            return Response::Pass;
        }
        Response::Keep(None)
    }

    fn paint(&self, ws: &Workspace, canvas: &mut Canvas<'_, '_>) {
        if let Some(bar) = &self.bar {
            bar::paint(ws, bar, self.switches, canvas);
        }
    }
}

impl Bar {
    fn query(&self) -> &str {
        self.fields.query.text()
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
