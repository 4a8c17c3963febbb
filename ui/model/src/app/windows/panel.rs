//! Decides when output opens the panel, and when it is only a message.
//!
//! The panel opens for a new output window, for one that the user's command wrote, and for new
//! errors or recovered text. A window that a tool updates by itself stays in the background. A
//! short error is a message. So is a command's short output, until the command has succeeded.
//! Output that another UI has caused is neither. While the user is at the bottom, only a window
//! that they have asked a tool for replaces the one that they are in.

use std::collections::{BTreeMap, BTreeSet};

use apex_commands::exec::causes::Writer;
use apex_replica::ids::{ProcessId, TermId, Version, ViewId, WindowId};
use apex_replica::model::buffer::{Buffer, is_errors_name};
use apex_replica::model::entry::MetaOp;
use apex_replica::model::panel::Side;
use apex_replica::protocol::shell::BUILD_WINDOW;
use apex_replica::protocol::wording::advice;
use apex_replica::replica::sharing;
use apex_replica::text::Span;
use unicode_width::UnicodeWidthStr as _;

use super::{panes, scroll};
use crate::app::failure::{Result, miss};
use crate::app::part::Part;
use crate::app::workspace::geometry::catalog::{is_output_terminal, last_component};
use crate::app::workspace::geometry::names;
use crate::app::workspace::kind::WindowKind;
use crate::app::workspace::{Topic, Workspace};
use crate::layout::wrap::spelled;
use crate::view::floating;

/// The most lines of output that are joined into a message.
const MESSAGE_LINE_COUNT_MAX: usize = 2;
/// Longer output is no message even after its paths are shortened, in code points.
const MESSAGE_COUNT_MAX: u64 = 1024;

#[derive(Debug, Default)]
pub(crate) struct Panel {
    /// `None` until the first update, which opens nothing.
    outputs: Option<BTreeMap<WindowId, Output>>,
    /// The versions of the tools' lists at the bottom, as of the last update.
    lists: BTreeMap<WindowId, Version>,
    /// The window in the panel and its height, at the last update.
    shown: Option<(WindowId, u16)>,
    /// The window that toggling the panel shows.
    latest: Option<WindowId>,
    command: Progress,
    /// Whether output has been announced, and the user has yet to move on.
    is_announcing: bool,
    /// The output that was short enough for a message, until the next input.
    message: Option<(WindowId, String)>,
    /// The running commands of other UIs.
    foreign: BTreeSet<ProcessId>,
}

/// The state of the latest command.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum Progress {
    Running,
    Failed,
    #[default]
    Succeeded,
}

/// The command whose output is announced.
#[derive(Clone, Copy, Debug, Default)]
struct Cause {
    has_failed: bool,
    /// A tool's answer is in apex's own words, even if it does not name its author.
    is_tool: bool,
    /// Whether the window's whole text answers the user's last input.
    is_answer: bool,
}

/// An output window at the last update.
#[derive(Clone, Copy, Debug, Default)]
struct Output {
    version: Version,
    len: u64,
    /// Where the text starts that the panel has not shown, from the latest command on.
    unseen: u64,
    /// Whether the user closed the panel on a command that is still running.
    is_dismissed: bool,
    /// Whether the unseen text is that of the user's command, and has only been a message so far.
    is_result: bool,
}

impl Panel {
    pub(crate) const fn on_command(&mut self) {
        self.command = Progress::Succeeded;
    }

    /// Reacts to new output. `printed` are the windows that the user's commands have written, and
    /// `awaits_tool` is whether the user's last input ran a tool's command.
    pub(crate) fn update(&mut self, ws: &mut Workspace, printed: &[WindowId], awaits_tool: bool) {
        let before = self.outputs.take();
        if !ws.has_panes() {
            return ws.causes.forget_written(ws.session.node());
        }
        self.raise_results(ws, awaits_tool);
        ws.arrange();
        let is_running = !running_commands(ws).is_empty();
        // Tools show their results in windows of their own, and print mostly errors.
        let is_error = awaits_tool || ws.unseen_error().is_some();
        let has_succeeded = self.command == Progress::Succeeded && !is_error;
        let is_default = ws.is_default_ui();
        let mut outputs = BTreeMap::new();
        let mut news = Vec::new();
        for &window in &ws.geometry.panes.catalog.outputs {
            let Some(buffer) = ws
                .buffer(ViewId::Body(window))
                .filter(|_| !is_terminal(ws, window) || is_output_terminal(ws.state(), window))
            else {
                continue;
            };
            let known = before.as_ref().map(|all| all.get(&window).copied());
            let writer = ws.causes.writer(buffer.name());
            let is_requested = printed.contains(&window)
                || writer == Some(Writer::Answer)
                || awaits_tool && writer == Some(Writer::Update);
            let mut output = match known {
                None if !is_requested => Output::seen(buffer),
                known => known.flatten().unwrap_or_default(),
            };
            let is_shown = ws.geometry.panes.shown.visible_panel() == Some(window);
            let was_shown = self.shown.is_some_and(|(id, _)| id == window);
            output.is_dismissed = is_running && (output.is_dismissed || was_shown && !is_shown);
            if !is_running && !output.is_result && !self.is_announcing {
                // The user has seen the message about the earlier text.
                output.unseen = output.len;
            }
            let is_new = matches!(known, Some(None));
            let has_news = output.advance(buffer, is_requested);
            let is_wanted = output.is_result && has_succeeded;
            let is_addressed =
                is_requested || writer.map_or(is_default, |it| it != Writer::Foreign);
            if is_wanted || is_addressed && (has_news || is_new && !is_errors_name(buffer.name())) {
                let is_answer = awaits_tool && writer == Some(Writer::Answer);
                news.push((window, (!is_wanted).then_some(output.unseen), is_answer));
            }
            output.is_result &= self.command == Progress::Running && !is_shown;
            if is_shown || was_shown {
                output.unseen = output.len;
            }
            outputs.insert(window, output);
        }
        self.outputs = Some(outputs);
        ws.causes.forget_written(ws.session.node());
        for (window, from, is_answer) in news {
            self.latest = Some(window);
            self.is_announcing = true;
            let output = ws.buffer(ViewId::Body(window)).zip(from);
            self.message =
                output.and_then(|(buffer, from)| Some((window, as_message(ws, buffer, from)?)));
            let cause = Cause {
                has_failed: self.command == Progress::Failed,
                is_tool: awaits_tool,
                is_answer,
            };
            announce(ws, window, from, cause);
        }
        self.uncover_explanation(ws);
        self.fit(ws);
    }

    /// Opens the panel if an error about a tool has taken the row from the tool's own message,
    /// which may say why it has crashed.
    fn uncover_explanation(&mut self, ws: &mut Workspace) {
        let subject = ws.unseen_error().map(|error| advice::subject(error));
        let is_covered = |(_, text): &mut (WindowId, String)| {
            subject.is_some_and(|tool| text.starts_with(&format!("{tool}: ")))
        };
        if let Some((window, _)) = self.message.take_if(is_covered) {
            announce(ws, window, None, Cause::default());
        }
    }

    /// Uncovers a list at the bottom that the user's last command has changed, as `Test` does.
    fn raise_results(&mut self, ws: &mut Workspace, awaits_tool: bool) {
        let node = ws.session.node();
        let (state, meta) = (node.state(), node.state().meta());
        let mut own = meta.execs.iter().rev().filter(|_exec| awaits_tool);
        let last = own.find(|exec| exec.asked_by == node.attachment());
        let tool = last.and_then(|exec| meta.tool_of(exec.text.split_whitespace().next()?));
        let before = std::mem::take(&mut self.lists);
        ws.geometry.panes.raise_at_bottom(|window| {
            let body = ViewId::Body(window);
            let buffer = state.buffer_of(body).and_then(|id| state.buffer(id));
            let Some((dock, buffer)) = state.dock_of(body).zip(buffer) else {
                return false;
            };
            self.lists.insert(window, buffer.version());
            tool == Some(dock.tool) && before.get(&window) != Some(&buffer.version())
        });
    }

    /// Says how to go on from a build's output, until the next command.
    pub(crate) fn hint(&self, ws: &Workspace) -> Option<&'static str> {
        if self.command != Progress::Failed || ws.session.is_acme() {
            return None;
        }
        let shown = ws.buffer(ViewId::Body(ws.geometry.panes.shown.visible_panel()?))?;
        let is_build = shown.name().ends_with(BUILD_WINDOW);
        is_build.then_some("the command has failed; `NextError` visits each error")
    }

    /// Opens and focuses the panel, or closes it.
    pub(crate) fn toggle(&self, ws: &mut Workspace) -> Result {
        let outputs = &ws.geometry.panes.catalog.outputs;
        let latest = self.latest.filter(|window| outputs.contains(window));
        match latest.or(outputs.last().copied()) {
            _ if !ws.has_panes() => return miss(panes::NO_PANES),
            _ if ws.geometry.panes.shown.visible_panel().is_some() => panes::close_panel(ws),
            Some(window) => ws.set_focus(ViewId::Body(window)),
            None => return miss("there is no output to show"),
        }
        Ok(())
    }

    /// Scrolls back when the panel opens or grows, so that its text fills it.
    fn fit(&mut self, ws: &mut Workspace) {
        let panel = ws.geometry.panes.shown.visible_panel();
        let shown = panel.and_then(|id| Some((id, ws.flow(ViewId::Body(id))?.1)));
        if std::mem::replace(&mut self.shown, shown) == shown {
            return;
        }
        let Some((window, _)) = shown.filter(|(id, _)| !is_terminal(ws, *id)) else {
            return;
        };
        self.latest = Some(window);
        scroll::fill_last_page(ws, ViewId::Body(window));
    }
}

impl Part for Panel {
    fn before_input(&mut self, ws: &Workspace) {
        self.is_announcing &= ws.unseen.is_some();
        self.message = None;
    }

    fn on_meta(&mut self, ws: &mut Workspace, op: &MetaOp) {
        let is_other_ui = |id| {
            ws.session.has_company()
                && id != ws.node().attachment()
                && sharing::shares(ws.state(), id)
        };
        self.command = match op {
            MetaOp::ProcStart { process, owner, .. } if is_other_ui(*owner) => {
                self.foreign.insert(*process);
                return;
            }
            MetaOp::ProcExit { process, .. } if self.foreign.contains(process) => {
                self.foreign.remove(process);
                return;
            }
            MetaOp::ProcStart { .. } => Progress::Running,
            MetaOp::ProcExit { code: 0, .. } => Progress::Succeeded,
            MetaOp::ProcExit { .. } => Progress::Failed,
            _ => return,
        };
    }
}

impl Output {
    fn seen(buffer: &Buffer) -> Self {
        let len = buffer.text().len();
        Self {
            version: buffer.version(),
            len,
            unseen: len,
            ..Self::default()
        }
    }

    /// Catches up with the buffer. Returns whether the user should hear of it.
    fn advance(&mut self, buffer: &Buffer, is_requested: bool) -> bool {
        let len = buffer.text().len();
        let has_grown = self.version != buffer.version() && len > self.len;
        if is_requested && has_grown {
            self.unseen = self.len;
        }
        self.is_dismissed &= !is_requested;
        self.is_result |= is_requested;
        self.version = buffer.version();
        self.len = len;
        self.unseen = self.unseen.min(len);
        let is_urgent = buffer.is_unsaved() || is_errors_name(buffer.name()) && !self.is_dismissed;
        is_requested || has_grown && is_urgent
    }
}

/// Closes the panel for Esc, or returns from the session's or a column's tag. Returns whether the
/// key is used up.
pub(crate) fn escape(ws: &mut Workspace) -> bool {
    match ws.focus {
        _ if !ws.has_panes() => false,
        Some(ViewId::Top | ViewId::Column(_)) if ws.geometry.panes.active().is_some() => {
            ws.focus_active_pane();
            true
        }
        Some(view) if ws.kind(view).is_docked() => false,
        Some(view @ ViewId::Body(_)) if ws.selections(view).len() == 1 => {
            // A terminal stays in view while the user edits.
            let panel = ws.geometry.panes.shown.panel;
            if panel != view.window() && panel.is_some_and(|id| is_terminal(ws, id)) {
                return false;
            }
            panes::close_panel(ws);
            ws.focus != Some(view)
        }
        None => {
            let panel = ws.geometry.panes.shown.panel;
            let closes = panel.is_some_and(|window| !is_terminal(ws, window));
            if closes {
                panes::close_panel(ws);
            }
            closes
        }
        _ => false,
    }
}

fn is_terminal(ws: &Workspace, window: WindowId) -> bool {
    ws.kind(ViewId::Body(window)) == WindowKind::Terminal
}

/// Returns whether a window is a tool's terminal, and the keyboard is in an earlier one that can
/// no longer use it. That is where a user repeats a program that reads input.
fn replaces_ended_program(ws: &Workspace, window: WindowId) -> bool {
    let is_ended_program = |focus: WindowId| {
        let terminal = ws.terminal(ViewId::Body(focus));
        is_output_terminal(ws.state(), focus)
            && terminal.is_some_and(|(_, term)| !term.is_running())
    };
    let earlier = ws.focused_window().filter(|focus| *focus < window);
    is_output_terminal(ws.state(), window) && earlier.is_some_and(is_ended_program)
}

/// Shows a window at the bottom, in place of the focused one.
fn replace_focused(ws: &mut Workspace, window: WindowId) {
    ws.geometry.panes.shown.panel = Some(window);
    ws.set_focus(ViewId::Body(window));
    ws.arrange();
}

/// Shows a window's output. The text after `from` may become a message.
fn announce(ws: &mut Workspace, window: WindowId, from: Option<u64>, cause: Cause) {
    if replaces_ended_program(ws, window) {
        return replace_focused(ws, window);
    }

    let panel = ws.geometry.panes.shown.visible_panel();
    let found = ws.text(ViewId::Body(window));
    let Some((_, buffer, _)) = found.filter(|_| panel != Some(window)) else {
        return;
    };
    let shown = &ws.geometry.panes.shown;
    let is_in_use = ws.focused_window().is_some_and(|focus| {
        panel == Some(focus) || shown.docks.side_of(focus) == Some(Side::Bottom)
    });
    let text = match from.and_then(|from| as_message(ws, buffer, from)) {
        Some(text) => text,
        None if is_in_use && cause.is_answer => return replace_focused(ws, window),
        None if is_in_use => {
            let title = names::title(ws.state(), window);
            let name = title.unwrap_or_else(|| last_component(buffer.name()).into());
            format!("there is new text in the tab {name}")
        }
        None => {
            let shown = &mut ws.geometry.panes.shown;
            shown.panel = Some(window);
            shown.zoomed = None;
            return ws.arrange();
        }
    };
    let author = text.split_once(": ").map(|(name, _)| name);
    let mut attached = ws.state().meta().attachments.values();
    let is_from_tool = cause.is_tool || attached.any(|tool| Some(tool.name.as_str()) == author);
    let is_from_program = ws.unseen_error().is_none() && !is_from_tool && !text.is_empty();

    match ws.unseen_error() {
        _ if text.is_empty() => {}
        // The output of a failed command starts with its error. Other output must not hide that.
        Some(error) if !text.starts_with(&ws.relative(error)) => {}
        None if !cause.has_failed => ws.info(text),
        _ => ws.error(&text),
    }
    if is_from_program {
        ws.topic = Some(Topic::Output);
    }
}

/// Returns the end of an error window's text as one line, if that fits in one row or is
/// already there.
fn as_message(ws: &Workspace, buffer: &Buffer, from: u64) -> Option<String> {
    let at = Span::new(from, buffer.text().len());
    if !is_errors_name(buffer.name()) || at.len() > MESSAGE_COUNT_MAX {
        return None;
    }
    let text = ws.relative(&buffer.text().slice(at));
    let lines: Vec<_> = text.lines().filter(|line| !line.is_empty()).collect();
    let message = spelled(&lines.join("; ").replace('\t', " "));
    let size = ws.geometry.size;
    let is_shown = ws
        .unseen_error()
        .is_some_and(|it| ws.relative(it) == message)
        && !ws.session.is_acme()
        && floating::message::fits(&message, size);
    let fits = is_shown || message.width() + 2 <= usize::from(size.width);
    (fits && lines.len() <= MESSAGE_LINE_COUNT_MAX).then_some(message)
}

/// Returns the names of the running commands, separated by spaces.
pub(crate) fn running_commands(ws: &Workspace) -> String {
    let state = ws.state();
    let running = state.meta().processes.iter();
    // Programs in terminals have windows that show them.
    let running = running.filter(|(id, _)| state.term(TermId::new(id.raw())).is_none());
    let names: Vec<&str> = running
        .map(|(_, process)| process)
        .filter_map(|p| p.command.split_whitespace().next())
        .collect();
    names.join(" ")
}
