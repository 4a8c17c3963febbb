//! Keeps terminals and their windows in step: scrolling, size, focus reports and the bell.

use apex_replica::ids::{TermId, ViewId};
use apex_replica::model::buffer::View;
use apex_replica::model::term::{Term, mode};
use apex_replica::protocol::ClientMessage;
use apex_replica::protocol::request::TerminalRequest;
use apex_replica::small_map::SmallMap;
use apex_replica::text::Span;

use super::attention;
use crate::app::events::Effect;
use crate::app::part::Part;
use crate::app::workspace::Workspace;
use crate::app::workspace::pan;

#[derive(Debug, Default)]
pub(crate) struct TerminalViews {
    known: SmallMap<TermId, Known>,
    /// The program that was last told that it has the focus.
    focused: Option<TermId>,
    /// Whether another desktop application has the focus.
    pub(crate) is_in_background: bool,
}

/// A terminal's state at the last update.
#[derive(Debug)]
struct Known {
    /// Characters dropped from the start of the scrollback.
    dropped: u64,
    len: u64,
    bells: u64,
    requested_size: Option<(u16, u16)>,
}

impl TerminalViews {
    /// Scrolls to new output, rings the bell if a program did, and clears the mark in view.
    pub(crate) fn follow_output(&mut self, ws: &mut Workspace) {
        let state = ws.session.node().state();
        self.known.retain(|id, _| state.term(*id).is_some());
        let mut has_rung = false;
        for (id, term) in state.terms() {
            let known = self.known.get_or_insert_with(id, || Known {
                dropped: term.gone(),
                len: 0,
                bells: term.bells,
                requested_size: None,
            });
            has_rung |= term.bells > known.bells && ws.activities.is_addressed(&ws.session, id);
            let dropped = term.gone().saturating_sub(known.dropped);
            known.dropped = term.gone();
            known.bells = term.bells;
            let len = term.text().text().len();
            let has_shrunk = len + dropped < known.len;
            known.len = len;

            let shift = |q: u64| q.saturating_sub(dropped);
            for view in state.windows_of(id.text()).map(ViewId::Body) {
                let local = ws.pending.views.local().get(&view);
                let old = local.copied().unwrap_or_default();
                let mut dot = Span::new(shift(old.dot.q0), shift(old.dot.q1));
                // The program has cleared the screen. Its next output must not appear selected.
                let is_cleared = has_shrunk && dot.q1 > term.start_of_row(term.cursor.0);
                if is_cleared && ws.copying != Some(view) {
                    dot = Span::at(dot.q0.min(len));
                }
                let origin = if ws.scrolled_back.contains(&view) || ws.copying == Some(view) {
                    shift(old.origin)
                } else {
                    ws.live_origin(view, term)
                };
                let node = ws.session.node();
                ws.pending.views.show(node, view, View { dot, origin });
                match first_column(ws, view, term) {
                    0 => ws.lefts.remove(&view),
                    left => ws.lefts.insert(view, left.into()),
                };
            }
        }
        if has_rung {
            ws.effects.push(Effect::Ring);
        }
        if !self.is_in_background {
            attention::look(ws);
        }
    }

    /// Tells programs about changes to their window size and focus.
    fn notify_programs(&mut self, ws: &mut Workspace) {
        if ws.session.is_live() {
            self.resize(ws);
            self.report_focus(ws);
        } else {
            // A request may have been lost, or overridden by another UI.
            self.known
                .values_mut()
                .for_each(|known| known.requested_size = None);
        }
        ws.session.deliver_input(ws.now);
        ws.activities.update(&mut ws.session);
    }

    /// Asks for the size of each terminal's smallest visible window. The daemon chooses among the
    /// sizes of several UIs, so it needs even one that the terminal has already.
    fn resize(&mut self, ws: &mut Workspace) {
        for (id, known) in self.known.iter_mut() {
            if !ws.state().term(*id).is_some_and(Term::is_running) {
                continue;
            }
            let wanted = ws
                .state()
                .windows_of(id.text())
                .filter_map(|window| ws.geometry.text_area(ViewId::Body(window)))
                .filter(|area| area.height > 0 && area.width > 1)
                .map(|area| (area.width, area.height))
                .reduce(|a, b| (a.0.min(b.0), a.1.min(b.1)));
            if let Some((columns, rows)) = wanted
                && wanted != known.requested_size
            {
                known.requested_size = wanted;
                ws.session
                    .outbox
                    .push(ClientMessage::tell(TerminalRequest::Resize(
                        *id,
                        (columns, rows),
                    )));
            }
        }
    }

    fn report_focus(&mut self, ws: &mut Workspace) {
        let wants_reports = |id: &TermId| {
            ws.state()
                .term(*id)
                .is_some_and(|term| term.is_running() && term.has(mode::FOCUS))
        };
        let focus = ws.focus.filter(|_| !self.is_in_background);
        let new = focus
            .and_then(|view| Some(ws.terminal(view)?.0))
            .filter(wants_reports);
        let old = std::mem::replace(&mut self.focused, new).filter(wants_reports);
        for (term, report) in [(old, b"\x1b[O"), (new, b"\x1b[I")] {
            if old != new
                && let Some(term) = term
            {
                ws.session.type_into(term, report, ws.now);
            }
        }
    }
}

impl Part for TerminalViews {
    fn settle(&mut self, ws: &mut Workspace) {
        self.follow_output(ws);
        self.notify_programs(ws);
    }
}

/// Returns the first column that a view must show to keep its cursor in view.
fn first_column(ws: &Workspace, view: ViewId, term: &Term) -> u16 {
    let area = ws.geometry.text_area(view);
    let Some(area) = area.filter(|area| area.height > 0 && area.width < term.columns) else {
        return 0;
    };
    let column = if ws.copying == Some(view) {
        let text = term.text().text();
        let head = ws.selections(view).primary().head;
        let flow = ws.flow(view).map(|(flow, _)| flow.scrolled_to(0));
        flow.map(|flow| flow.row_of(text, head).column_of(head))
    } else {
        pan::cursor(term).map(|(_, column)| column)
    };
    pan::left(term, column.unwrap_or(0), area.width)
}
