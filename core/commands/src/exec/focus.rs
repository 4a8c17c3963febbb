//! How a running command moves the focus and the selection, if it may take the keyboard.

use alloc::format;

use apex_replica::ids::{Shard, ViewId};
use apex_replica::protocol::{ErrorCode, ErrorMessage};
use apex_replica::replica::{buffers, windows};
use apex_replica::text::Span;

use super::causes::Background;
use super::context::{Context, ThenWith};
use super::effect::Effect;
use super::env::Env;
use super::error::Result;
use super::keyboard::Right;

impl Context<'_> {
    /// Continues when it is known whether the task may take the keyboard.
    pub(crate) fn ask_keyboard(&mut self, then: impl ThenWith<bool>) -> Result {
        let right = self.task().right;
        let is_known = move |env: &Env<'_>| env.allows(right).is_ok();
        self.until(self.env.allows(right).err(), is_known, move |cx| {
            let is_allowed = cx.env.allows(right) == Ok(true);
            if is_allowed && let Right::InPause(input, _) = right {
                // Keys that wait for the file from now on are meant for its address.
                cx.task().right = Right::Asked(input);
            }
            then(cx, is_allowed)
        })
    }

    /// Tells a script, but not the user, that its command was denied the keyboard.
    pub(crate) fn fail_script(&mut self, result: &str) {
        if self.task().script.is_some() {
            let message = format!("{result}, because the user is typing; try again later");
            let error = ErrorMessage::new(ErrorCode::Retry, message);
            self.task().report.error.get_or_insert(error);
        }
    }

    /// Has the UI mention a window that was denied the keyboard.
    pub(crate) fn leave_in_background(&mut self, view: ViewId, line: Option<u64>) {
        if let Some((causes, window)) = self.env.causes.as_mut().zip(view.window()) {
            let since = self.env.now;
            causes.background = Some(Background {
                window,
                line,
                since,
            });
        }
    }

    /// Logs the user's focus again, after a proposal has moved the session's.
    pub(crate) fn restore_focus(&mut self) -> Result {
        let focus = self.env.focus.filter(|it| self.env.buffer(*it).is_ok());
        if focus.is_some() && self.env.is_leading() {
            windows::focus(self.env.node_mut(), focus)?;
        }
        Ok(())
    }

    /// Focuses a view and makes at least `rows` rows of it visible, if the task may.
    pub(crate) fn focus(&mut self, view: ViewId, rows: u16) -> Result {
        if self.env.focus == Some(view) {
            return self.move_focus(view, rows);
        }
        self.ask_keyboard(move |cx, is_allowed| {
            if is_allowed && cx.env.buffer(view).is_ok() {
                return cx.move_focus(view, rows);
            }
            cx.leave_in_background(view, None);
            cx.restore_focus()
        })
    }

    fn move_focus(&mut self, view: ViewId, rows: u16) -> Result {
        if self.env.is_leading() {
            windows::focus(self.env.node_mut(), Some(view))?;
        }
        self.task().focused = Some(view);
        self.env.focus = Some(view);
        self.env.last_window = view.window().or(self.env.last_window);
        self.emit(Effect::Focus { view, rows });
        Ok(())
    }

    pub(crate) fn select(&mut self, view: ViewId, at: Span) -> Result {
        let (buffer, _) = self.env.buffer(view)?;
        let is_led = self.env.node().leads(Shard::Buffer(buffer));
        if is_led {
            buffers::select(self.env.node_mut(), view, at)?;
        }
        if !is_led || self.env.local_view(view).is_some() {
            self.emit(Effect::Select { view, at });
        }
        Ok(())
    }
}
