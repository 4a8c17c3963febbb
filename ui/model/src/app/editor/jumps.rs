//! The jump history.
//!
//! Jumps are observed, not reported: any move to another line or window that was not made by typing
//! or ordinary cursor motion is one. That covers commands, pickers, tools and scripts alike.

use apex_commands::exec::Invocation;
use apex_replica::ids::{BufferId, ViewId, WindowId};
use apex_replica::model::entry::BufferKind;
use apex_replica::model::state::Bookmark;
use apex_replica::replica::anchor::{Anchor, Gravity};
use apex_replica::replica::windows;
use apex_replica::sam::address::user as address;
use apex_replica::sam::regexp::Dialect;
use apex_replica::text::Span;

use crate::app::failure::{Failure, Result};
use crate::app::intent::Intent;
use crate::app::windows::scroll::{Reveal, reveal};
use crate::app::windows::uncover_rows;
use crate::app::workspace::Workspace;

const MARK_COUNT_MAX: usize = 100;
const ROWS_MIN: u16 = 3;

#[derive(Debug, Default)]
pub(crate) struct Jumps {
    back: Vec<Mark>,
    forward: Vec<Mark>,
    here: Option<Mark>,
    bookmark: Bookmark,
    /// The closed file that is being opened to return to a mark.
    reopening: Option<String>,
}

#[derive(Debug)]
struct Mark {
    window: WindowId,
    at: Anchor<u64>,
    /// The file to open if the buffer has been closed.
    path: Option<String>,
    /// Whether it is in the listing behind the first screen, which the user has never seen.
    is_covered: bool,
}

impl Mark {
    /// Terminals have no marks, because their programs receive the jump keys.
    fn at_cursor(ws: &Workspace) -> Option<Self> {
        let window = ws.window_for(ws.focus?)?;
        let (id, buffer, view) = ws.text(ViewId::Body(window))?;
        let is_file = buffer.kind() == BufferKind::File && buffer.name().starts_with('/');
        ws.terminal(ViewId::Body(window)).is_none().then(|| Self {
            window,
            at: Anchor::new(ws.node().revision(id), view.dot.q0, Gravity::Left),
            path: (is_file && !buffer.is_private()).then(|| buffer.name().into()),
            is_covered: ws.geometry.panes.first_screen() == Some(window),
        })
    }

    const fn buffer(&self) -> BufferId {
        self.at.revision().buffer()
    }

    fn is_on_line_of(&self, ws: &Workspace, other: &Self) -> bool {
        self.window == other.window
            && ws.node().shown(self.buffer()).is_some_and(|buffer| {
                let line = |mark: &Self| buffer.text().line_of(mark.at.get(ws.node()));
                line(self) == line(other)
            })
    }
}

impl Jumps {
    /// Accepts a move within the current window without recording it.
    pub(crate) fn follow(&mut self, ws: &Workspace) {
        if let Some(here) = &mut self.here
            && let Some((id, _, view)) = ws.text(ViewId::Body(here.window))
        {
            here.at = Anchor::new(ws.node().revision(id), view.dot.q0, Gravity::Left);
        }
    }

    /// Records the previous position if the cursor has jumped.
    pub(crate) fn observe(&mut self, ws: &Workspace) {
        let changed = ws.node().changed_buffers(&mut self.bookmark, []);
        let marks = self.back.iter_mut().chain(&mut self.forward);
        for mark in marks.filter(|it| changed.contains(&it.buffer())) {
            mark.at.update(ws.node());
        }

        // A panel lists the places to go to, and is not one of them.
        let is_docked = ws.kind(ws.command_view()).is_docked();
        let bottom_panel = ws.geometry.panes.shown.panel;
        let is_place = |mark: &Mark| !is_docked && bottom_panel != Some(mark.window);
        let Some(now) = Mark::at_cursor(ws).filter(is_place) else {
            return;
        };
        let is_jump = match &self.here {
            Some(here) if here.window == now.window => {
                here.at.revision() == now.at.revision() && !here.is_on_line_of(ws, &now)
            }
            _ => self
                .reopening
                .take()
                .is_none_or(|path| now.path != Some(path)),
        };
        if let Some(mut from) = self.here.replace(now).filter(|_| is_jump) {
            from.at.update(ws.node());
            self.forward.clear();
            if self.back.len() >= MARK_COUNT_MAX {
                self.back.remove(0);
            }
            self.back.push(from);
        }
    }

    /// Goes back or forward. Returns the intent that opens the file, if it has been closed.
    pub(crate) fn go(&mut self, ws: &mut Workspace, is_back: bool) -> Result<Option<Intent>> {
        self.observe(ws);
        let (from, to) = if is_back {
            (&mut self.back, &mut self.forward)
        } else {
            (&mut self.forward, &mut self.back)
        };
        while let Some(mark) = from.pop() {
            let is_here = |here: &Mark| here.is_on_line_of(ws, &mark);
            if mark.is_covered || self.here.as_ref().is_some_and(is_here) {
                continue;
            }
            let own = ws.state().window(mark.window).map(|_| mark.window);
            if let Some(window) =
                own.or_else(|| windows::window_of_buffer(ws.node(), mark.buffer()))
            {
                let view = ViewId::Body(window);
                ws.set_focus(view);
                ws.set_dot(view, Span::at(mark.at.get(ws.node())));
                uncover_rows(ws, window, ROWS_MIN);
                ws.arrange();
                reveal(ws, view, ws.dot(view).q0, Reveal::Quarter);
                to.extend(std::mem::replace(&mut self.here, Mark::at_cursor(ws)));
                return Ok(None);
            }
            if let Some(path) = mark.path {
                to.extend(Mark::at_cursor(ws));
                self.reopening = Some(path.clone());
                let address = format!("#{}", mark.at.get(ws.node()));
                return Ok(Some(Intent::open(path, address)));
            }
        }
        let which = if is_back { "earlier" } else { "later" };
        Err(Failure::Nowhere(format!("no {which} position")))
    }
}

/// Carries out a command such as `:12` while the command engine cannot, because it would wait for
/// the daemon to deliver a draft or the lead. Returns `None` for any other command.
pub(crate) fn go_offline(ws: &mut Workspace, invocation: &Invocation) -> Option<()> {
    let Invocation::Command { view, text } = invocation else {
        return None;
    };
    let wanted = text.strip_prefix(':')?;
    let view = ViewId::Body(view.window()?);
    let (id, buffer, shown) = ws.text(view)?;
    if !ws.session.is_offline() || !ws.pending.is_shown() || ws.state().awaits_text(id) {
        return None;
    }
    let wanted = match wanted.parse::<u64>() {
        Ok(line @ 1..) if !wanted.starts_with('+') => {
            format!("{}:1", line.min(buffer.text().line_count()))
        }
        _ => wanted.into(),
    };
    // The meaning of a pattern depends on the engine's dialect.
    if wanted.contains(['/', '?']) {
        return None;
    }
    let at = address::resolve(buffer.text(), shown.dot, &wanted, Dialect::Extended).ok()?;
    ws.set_focus(view);
    ws.set_dot(view, at);
    reveal(ws, view, at.q0, Reveal::Quarter);
    Some(())
}
