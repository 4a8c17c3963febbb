//! Carries out edits: plans them with `apex_editing`, and groups them into undo steps.
//!
//! Every change ends in [`Workspace::apply`], which drafts it if another attachment leads.

pub(super) mod clipboard;
pub(super) mod complete;
pub(super) mod find;
pub(super) mod folding;
mod history;
pub(super) mod jumps;
pub(super) mod motion;
pub(super) mod mouse;
mod paging;
pub(super) mod rewrites;
pub(super) mod splices;

use apex_editing::clip::{Clip, Shape};
use apex_editing::motion::to_matching_bracket;
use apex_editing::typing::{self, Extent};
use apex_editing::vi::operator::{self, Put, Side};
use apex_editing::{Context, PlanError, lines};
use apex_replica::ids::{GroupId, Version, ViewId};
use apex_replica::model::buffer::Buffer;
use apex_replica::plan::Plan;
use apex_replica::replica::anchor::{Anchor, Gravity};
use apex_replica::replica::undo;
use apex_replica::selection::Selections;
use apex_replica::text::{Span, Text};

use self::clipboard::Clipboard;
use self::history::{History, Step};
use super::failure::{Failure, Result, fail, miss};
use super::intent::Intent;
use super::terminal;
use super::windows::scroll::{Reveal, reveal};
use super::workspace::Workspace;
use super::workspace::kind::WindowKind;
use crate::input::{Edit, Erase, Motion};
use crate::layout::wrap::Wrap;

#[derive(Debug, Default)]
pub(super) struct Editor {
    history: History,
    /// The selections when the last command began, for an Undo that has none to restore.
    before_command: Option<(ViewId, Anchor<Selections>)>,
    /// The view and focus epoch for which the fields below are valid.
    scope: Option<(ViewId, u64)>,
    undo_step: Option<OpenStep>,
    /// The undo step that every edit joins, until it is released.
    held: Option<GroupId>,
    /// The start of the text typed since the last click or motion.
    typed_from: Option<u64>,
    /// Whether a macro will scroll to the cursor when it ends, so that its typing need not.
    pub(super) defers_scrolling: bool,
    /// Whether Up and Down ignore wrapping, so that a macro does the same in any window.
    pub(super) moves_by_lines: bool,
}

/// An undo step that the next edit joins, if it is of the same run and at the same position.
#[derive(Debug)]
struct OpenStep {
    group: GroupId,
    run: Run,
    /// Other UIs' edits and tools' reactions move it.
    cursor: Anchor<Span>,
}

/// A kind of edit that is undone together with its repetitions.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Run {
    Typing,
    Erasing,
}

impl Run {
    /// Returns `None` for an edit that is an undo step of its own.
    pub(super) const fn of(edit: &Edit) -> Option<Self> {
        match edit {
            Edit::Type(_) | Edit::Tab | Edit::Newline => Some(Self::Typing),
            Edit::Erase(Erase::Char | Erase::Next) => Some(Self::Erasing),
            _ => None,
        }
    }
}

impl Editor {
    pub(super) fn end_undo_step(&mut self) {
        self.undo_step = None;
    }

    pub(super) fn on_command(&mut self, ws: &Workspace) {
        self.end_undo_step();
        let body = ws.window_for(ws.command_view()).map(ViewId::Body);
        let anchor = body.and_then(|it| ws.anchor(it, ws.selections(it), Gravity::Left));
        self.before_command = body.zip(anchor);
    }

    /// Begins an undo step that lasts until it is released, whatever is edited meanwhile.
    pub(super) fn hold_undo_step(&mut self, ws: &mut Workspace) {
        self.reset();
        self.held = Some(ws.node_mut().new_group());
    }

    pub(super) const fn release_undo_step(&mut self) {
        self.held = None;
    }

    /// Forgets the current run of typing.
    pub(super) fn reset(&mut self) {
        self.undo_step = None;
        self.typed_from = None;
    }

    pub(super) fn apply(
        &mut self,
        ws: &mut Workspace,
        clipboard: &mut Clipboard,
        view: ViewId,
        edit: &Edit,
    ) -> Result<Option<Intent>> {
        let scope = (view, ws.focus_epoch);
        if self.scope.replace(scope) != Some(scope) {
            self.reset();
        }
        self.undo_step
            .take_if(|step| Run::of(edit) != Some(step.run));
        if *edit == Edit::Escape {
            return Ok(self.escape(ws, view));
        }
        // A queue or a macro runs several edits in one event. Only typing does not read the folds.
        if !matches!(edit, Edit::Type(_) | Edit::Newline | Edit::Erase(_)) {
            ws.follow_decorations();
        }
        if let Edit::Move(page @ (Motion::PageUp | Motion::PageDown))
        | Edit::Extend(page @ (Motion::PageUp | Motion::PageDown)) = edit
        {
            let is_down = *page == Motion::PageDown;
            let has_turned = paging::turn(ws, view, is_down, *edit == Edit::Extend(*page));
            if has_turned {
                self.typed_from = None;
                return Ok(None);
            }
        }
        let cx = ws.editing(view).ok_or(Failure::Evident)?;
        let copied = copy(&cx, edit);
        let before = cx.selections().clone();
        let planned = match edit {
            Edit::Move(to) | Edit::Extend(to)
                if self.moves_by_lines && ws.kind(view) != WindowKind::Terminal =>
            {
                let (mut flow, height) = ws.flow(view).ok_or(Failure::Evident)?;
                flow.wrap = Wrap::Off;
                let is_extending = matches!(edit, Edit::Extend(_));
                Some(Ok(motion::go(&cx, (flow, height), *to, is_extending).into()))
            }
            _ => plan(ws, view, &cx, edit, clipboard.clip()),
        };
        if let Some(clip) = copied {
            clipboard.copy(clip, &mut ws.effects);
            terminal::copy::conclude(ws, view, clipboard.text());
        }
        let Some(planned) = planned else {
            return Ok(None);
        };
        match planned {
            Ok(plan) if edit.changes_text() => self.change(ws, view, edit, before, plan)?,
            Ok(plan) => {
                self.typed_from = None;
                let head = plan.selections.primary().head;
                ws.set_selections(view, plan.selections);
                ws.selected = Some(view);
                if *edit != Edit::SelectAll {
                    reveal(ws, view, head, Reveal::Cursor);
                }
            }
            Err(error) if edit.changes_text() => return fail(error),
            Err(error) => return miss(error.to_string()),
        }
        Ok(None)
    }

    fn change(
        &mut self,
        ws: &mut Workspace,
        view: ViewId,
        edit: &Edit,
        before: Selections,
        plan: Plan,
    ) -> Result {
        let dot = before.primary().span();
        let start = plan.splices.first().map(|splice| splice.at.q0);
        let group = self.undo_group(ws, view, dot);
        if start.is_none() && plan.selections == before {
            return Ok(());
        }
        let step = self.apply_plan(ws, view, before, plan, group)?;
        self.typed_from = match edit {
            Edit::Change(_) => None,
            Edit::Cut | Edit::Paste { selects: true } => self.typed_from,
            _ => self
                .typed_from
                .filter(|_| dot.is_empty())
                .into_iter()
                .chain(start)
                .min(),
        };
        let primary = step.after.primary();
        self.undo_step = Run::of(edit)
            .filter(|_| *edit != Edit::Newline && primary.is_empty())
            .zip(ws.anchor(view, primary.span(), Gravity::Inward))
            .map(|(run, cursor)| OpenStep { group, run, cursor });
        // Undo and Redo would select the text that they bring back, for the next key to replace.
        // That is acme's way, but only for a plain edit at one selection.
        let is_plain = step.before.len() == 1 && !matches!(edit, Edit::Change(_));
        let is_restored = matches!(view, ViewId::Body(_)) && !(is_plain && ws.session.is_acme());
        if self.history.has(group) || is_restored && start.is_some() {
            self.history.record(step);
        }
        ws.selected = Some(view);
        // The text must not move under the pressed button of a chord.
        match edit {
            Edit::Paste { selects: true } => reveal(ws, view, primary.anchor, Reveal::Near),
            Edit::Cut => reveal(ws, view, primary.head, Reveal::Near),
            _ if self.defers_scrolling => {}
            _ => reveal(ws, view, primary.head, Reveal::Cursor),
        }
        Ok(())
    }

    /// Applies the plan of a completion as an undo step of its own, and returns that.
    pub(super) fn complete(
        &mut self,
        ws: &mut Workspace,
        view: ViewId,
        plan: Plan,
    ) -> Result<GroupId> {
        self.reset();
        let before = ws.selections(view);
        let head = plan.selections.primary().head;
        let group = self.commit(ws, view, before, plan)?;
        reveal(ws, view, head, Reveal::Cursor);
        Ok(group)
    }

    /// Applies a plan as a new undo step, or as part of the held one, and returns that step. Undo
    /// restores the selections `before`.
    pub(super) fn commit(
        &mut self,
        ws: &mut Workspace,
        view: ViewId,
        before: Selections,
        plan: Plan,
    ) -> Result<GroupId> {
        let is_change = !plan.splices.is_empty();
        let group = self
            .held_group(ws, view)
            .unwrap_or_else(|| ws.node_mut().new_group());
        let step = self.apply_plan(ws, view, before, plan, group)?;
        if is_change {
            self.history.record(step);
        }
        Ok(group)
    }

    /// Applies a plan, and returns its step for the history.
    fn apply_plan(
        &self,
        ws: &mut Workspace,
        view: ViewId,
        before: Selections,
        plan: Plan,
        group: GroupId,
    ) -> Result<Step> {
        let others = rewrites::watch_others(ws, view, &plan.splices);
        let twins = rewrites::twins(ws, view, &plan.splices);
        let after = plan.selections.clone();
        let old_text = shared_text(ws, view);
        folding::apply(ws, view, plan, group)?;
        for (twin, selections) in twins {
            ws.set_selections(twin, selections);
        }
        for other in others {
            other.finish(ws, &self.history);
        }
        Ok(Step {
            group,
            view,
            before,
            after,
            texts: old_text.and_then(|old| Some([old, shared_text(ws, view)?])),
        })
    }

    /// Returns the held undo step. Another takes its place once any of it has been undone.
    fn held_group(&mut self, ws: &mut Workspace, view: ViewId) -> Option<GroupId> {
        let can_redo = ws.buffer(view).and_then(Buffer::redo_group).is_some();
        if can_redo && self.history.has(self.held?) {
            self.held = Some(ws.node_mut().new_group());
        }
        self.held
    }

    /// Makes Undo return to `before` and Redo to the current selections, if `group` is the view's
    /// last undo step.
    pub(super) fn enclose(
        &mut self,
        ws: &Workspace,
        view: ViewId,
        group: GroupId,
        before: Selections,
    ) {
        if ws.buffer(view).and_then(Buffer::undo_group) == Some(group) {
            self.history.replace(Step {
                group,
                view,
                before,
                after: ws.selections(view),
                texts: None,
            });
        }
    }

    /// Notes what a message has done to the views that [`rewrites::watch`] returned.
    pub(super) fn after_message(&mut self, ws: &mut Workspace, watched: Vec<rewrites::Watched>) {
        for view in watched {
            if let Some(step) = view.finish(ws, &self.history) {
                if let Some(buffer) = ws.buffer(step.view) {
                    self.history.release_forgotten(step.view, buffer);
                }
                self.history.record(step);
            }
        }
    }

    /// Call this after a snapshot, or when a window has been closed.
    pub(super) fn release_texts(&mut self, ws: &Workspace, is_snapshot: bool) {
        self.history.release_texts(ws.state(), is_snapshot);
    }

    fn undo_group(&mut self, ws: &mut Workspace, view: ViewId, dot: Span) -> GroupId {
        if let Some(held) = self.held_group(ws, view) {
            return held;
        }
        let is_continued = |step: &&OpenStep| {
            let Some((id, buffer, _)) = ws.text(view) else {
                return false;
            };
            // A tool's edit ends the step, unless it has joined it. Tags have no undo history.
            let is_latest = buffer.undo_group().is_none_or(|id| id == step.group);
            // Another UI could not redo a group that it has undone after this one.
            buffer.redo_group().is_none()
                && step.cursor.get(ws.node()) == dot
                && (is_latest || undo::is_last_own_group(ws.node(), id, step.group))
        };
        let open = self.undo_step.as_ref().filter(is_continued);
        open.map_or_else(|| ws.node_mut().new_group(), |step| step.group)
    }

    /// Returns whether Esc goes from a tag back to the body. With the standard keys it first has to
    /// select the text that was just typed there, or to drop the selection.
    pub(super) fn escape_leaves_tag(&self, ws: &Workspace) -> bool {
        let Some(tag @ ViewId::Tag(_)) = ws.focus else {
            return false;
        };
        if ws.has_vim_keys() {
            return true;
        }

        let dot = ws.dot(tag);
        let has_typed = !ws.pending.is_empty() || self.typed_from.is_some_and(|from| from < dot.q0);
        !ws.session.is_acme() && dot.is_empty() && !has_typed
    }

    fn escape(&mut self, ws: &mut Workspace, view: ViewId) -> Option<Intent> {
        if ws.selections(view).len() > 1 {
            ws.set_dot(view, ws.dot(view));
            return None;
        }
        let dot = ws.aligned_dot(view);
        // Selecting the text just typed in a body would let the next key replace it.
        if !ws.session.is_acme() && (!dot.is_empty() || matches!(view, ViewId::Body(_))) {
            ws.set_dot(view, Span::at(dot.q1));
            self.reset();
            return None;
        }
        if !dot.is_empty() {
            return Some(Intent::Edit(view, Edit::Cut));
        }
        let from = self.typed_from.take().filter(|from| *from < dot.q0)?;
        ws.set_dot(view, Span::new(from, dot.q0));
        ws.selected = Some(view);
        None
    }

    /// Restores the selections of an undo step after Undo or Redo.
    pub(super) fn after_undo(
        &mut self,
        ws: &mut Workspace,
        view: ViewId,
        group: GroupId,
        is_undo: bool,
    ) {
        self.reset();
        let Some(buffer) = ws.buffer(view) else {
            return;
        };
        let step = rewrites::subject(buffer, group);
        // vim goes to the start of a change in both directions.
        let is_before = is_undo || ws.has_vim_keys() && !rewrites::is_rewrite(ws, step);
        let mut restored = self.history.restored(group, is_before);
        if let Some(selections) = self.history.carried(step, view, is_before, buffer.text()) {
            restored.insert(view, selections);
        } else if rewrites::is_rewrite(ws, step)
            && let Some((_, kept)) = self.before_command.as_ref().filter(|it| it.0 == view)
        {
            // This UI did not see the reload or the format.
            restored.entry(view).or_insert_with(|| kept.get(ws.node()));
        }
        for (view, selections) in restored {
            ws.set_selections(view, selections);
        }
        reveal(ws, view, ws.dot(view).q0, Reveal::Undone);
    }
}

fn shared_text(ws: &Workspace, view: ViewId) -> Option<Text> {
    ws.session
        .has_company()
        .then(|| Some(ws.buffer(view)?.text().clone()))?
}

/// Selects the spans that a command has found, if the buffer is still at `version`.
pub(super) fn select_each(
    ws: &mut Workspace,
    view: ViewId,
    version: Version,
    mut spans: Vec<Span>,
) {
    spans.sort_unstable();
    if ws.buffer(view).map(Buffer::version) == Some(version)
        && spans.len() > 1
        && let Some(selections) = Selections::new(spans.iter().map(|at| (*at).into()), spans.len())
    {
        ws.set_selections(view, selections);
    }
}

fn has_selection(cx: &Context<'_>) -> bool {
    cx.selections().spans().any(|span| !span.is_empty())
}

/// Returns what an edit puts on the clipboard.
pub(super) fn copy(cx: &Context<'_>, edit: &Edit) -> Option<Clip> {
    let has_text = || cx.text().len() > cx.text().content_start();
    match edit {
        Edit::Cut | Edit::Copy | Edit::CopyOrLine { .. } if has_selection(cx) => {
            Some(Clip::of_selections(cx))
        }
        Edit::CopyOrLine { .. } if has_text() => Some(Clip::of_lines(cx)),
        _ => None,
    }
}

/// Like [`Clip::paste`], but at a single cursor a block goes into the lines below.
fn paste(cx: &Context<'_>, view: ViewId, clip: &Clip) -> Result<Plan, PlanError> {
    let text = cx.text();
    let at = cx.selections().primary();
    let is_in_line =
        cx.selections().len() == 1 && at.is_empty() && text.line_content(at.head).q0 < text.len();
    if clip.shape() != Shape::Block || !is_in_line || !matches!(view, ViewId::Body(_)) {
        return clip.paste(cx, false);
    }
    let splices = operator::put(cx, clip, Put::new(Side::Before, 1, false))?.splices;
    let end = splices.last().map_or(at.head, |it| it.at.q1);
    Ok(Plan::following(splices, &Span::at(end).into()))
}

/// Returns `None` for an edit that affects neither the text nor the selections.
pub(super) fn plan(
    ws: &Workspace,
    view: ViewId,
    cx: &Context<'_>,
    edit: &Edit,
    clip: &Clip,
) -> Option<Result<Plan, PlanError>> {
    let text = cx.text();
    Some(match edit {
        Edit::Type(typed) => Ok(typing::type_text(cx, typed)),
        Edit::Newline if ws.has_vim_keys() => Ok(typing::continued_line(cx)),
        Edit::Newline => Ok(typing::newline(cx)),
        Edit::Tab => Ok(typing::tab(cx)),
        Edit::Erase(what) => Ok(typing::erase(cx, what.extent())),
        Edit::CopyOrLine { cuts: true } if !has_selection(cx) => Ok(lines::delete(cx)),
        Edit::Cut | Edit::CopyOrLine { cuts: true } => Ok(typing::erase(cx, Extent::Selection)),
        Edit::Paste { .. } if clip.text().is_empty() => return None,
        Edit::Paste { selects: true } => clip.paste(cx, true),
        Edit::Paste { selects: false } => paste(cx, view, clip),
        // The terminal's own paste key can bring back what was copied here, but only at the cursor.
        Edit::Insert(new)
            if new == clip.text()
                && (cx.selections().len() > 1 || clip.shape() != Shape::Lines) =>
        {
            paste(cx, view, clip)
        }
        Edit::Insert(new) => Clip::from(new.clone()).paste(cx, false),
        Edit::Change(function) => function.call(cx),
        Edit::Select(function) => function.call(cx).map(Plan::from),
        Edit::Move(to) => Ok(motion::go(cx, ws.flow(view)?, *to, false).into()),
        Edit::Extend(to) => Ok(motion::go(cx, ws.flow(view)?, *to, true).into()),
        Edit::SelectAll => Ok(Selections::from(Span::new(text.content_start(), text.len())).into()),
        Edit::MatchingBracket => to_matching_bracket(cx).map(Plan::from),
        Edit::Copy | Edit::CopyOrLine { cuts: false } | Edit::Escape => return None,
    })
}
