//! Holds input while its target is unknown, so that its effect does not depend on timing.
//!
//! Held input is uninterpreted, and is not spooled because it could be a password. It is replayed
//! when its target is ready. If the target does not appear, or the user stops waiting, it is
//! refused with a message. Only a hung tool ends a wait in another way.

use apex_core::exec::Kind;
use apex_core::ids::Millis;

use super::queue::Queue;
use crate::app::part::Part;
use crate::app::terminal::win;
use crate::app::workspace::Workspace;
use crate::input::key::Code;
use crate::input::keymap::Keymap;
use crate::input::{Action, Edit, Erase, Input, Mouse, MouseKind};

const INPUT_COUNT_MAX: usize = 1 << 16;
/// How long a wait goes unannounced. Until then, Esc is type-ahead like any other key.
const QUIET_MS: u64 = 1000;
/// The same for a long `Edit` that nothing was typed after. Its progress appears at this time.
const PROGRESS_MS: u64 = 200;
/// The pause in typing after which the user is assumed to have seen a failure.
const PAUSE_MS: u64 = 1000;

/// The reason why input is held.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Wait {
    /// The session, or the files on the command line, are not on the screen yet.
    Startup,
    /// The user's last command may yet move the focus.
    Command,
    /// An `Edit`, a pipe or a search is running.
    Edit,
    /// A tool has not finished a command.
    Tool,
    /// A dialog has not appeared, or lacks the items to choose from.
    Dialog,
    /// A paste needs the desktop clipboard, for which the user may be asked for permission.
    Clipboard,
    /// The last command opened no window, or another UI closed the focused one, and the user
    /// may not have noticed.
    Failure,
    /// Something that ends within seconds, and leaves the target as it is.
    Brief,
}

/// The gate's decision on an input.
#[derive(Debug)]
pub(crate) enum Verdict {
    Held,
    Pass(Input),
    /// Cancel whatever is awaited and call [`Gate::refuse`]. Then route the input, if there is one.
    Cancel(Wait, Option<Input>),
}

/// The kind of window that held input is meant for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Target {
    File {
        is_private: bool,
    },
    /// A terminal or a tool's prompt. The input could be a password, so it is not recovered.
    Program,
}

#[derive(Debug)]
struct Failed {
    target: Target,
    cause: String,
    until: Millis,
}

#[derive(Debug, Default)]
pub(crate) struct Gate {
    pub(crate) queue: Queue,
    failed: Option<Failed>,
    /// The start of the current wait, if the user can cancel it.
    since: Option<Millis>,
    quiet_ms: u64,
}

impl Gate {
    /// Returns the number of typed inputs that are held.
    pub(crate) fn len(&self) -> usize {
        self.queue.typed_count()
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// Returns whether input is refused because its window is missing.
    pub(crate) const fn has_failed(&self) -> bool {
        self.failed.is_some()
    }

    /// Returns whether an input is an Esc that belongs to the held keys. With vim keys, one ends
    /// every insertion, so only a second one asks to stop waiting.
    pub(crate) fn is_escape_ahead(&self, ws: &Workspace, input: &Input) -> bool {
        matches!(input, Input::Key(key) if key.code == Code::Esc)
            && ws.has_vim_keys()
            && self
                .queue
                .typed()
                .next_back()
                .is_some_and(|last| last != input)
    }

    /// Decides on a new input.
    pub(crate) fn admit(
        &mut self,
        ws: &mut Workspace,
        keymap: &Keymap,
        wait: Option<Wait>,
        input: Input,
    ) -> Verdict {
        let Some(wait) = wait.or((!self.is_empty()).then_some(Wait::Brief)) else {
            return Verdict::Pass(input);
        };
        let bound = keymap.resolve(input.clone());
        let is_exit = bound.as_ref().is_some_and(|it| it.kind() == Kind::Exit);
        let is_announced = self.is_announced(ws.now);
        // Exit waits behind other input, unless it is repeated.
        let is_last = self.queue.typed().next_back().map(|last| *last == input);
        match (wait, bound) {
            (Wait::Failure, bound) => {
                if let Some(Failed { target, cause, .. }) = self.failed.take() {
                    if bound.as_ref().is_some_and(is_deliberate) {
                        self.refuse(ws, keymap, target, &cause);
                        return Verdict::Pass(input);
                    }
                    ws.error(&refusal(target, &cause));
                    self.fail(ws.now, target, cause);
                }
            }
            _ if self.is_escape_ahead(ws, &input) => {}
            _ if is_exit && is_last.unwrap_or(is_announced || wait == Wait::Startup) => {
                return Verdict::Cancel(wait, Some(input));
            }
            (Wait::Dialog, Some(bound)) if is_cancel(&bound) || is_click(&bound) => {
                return Verdict::Pass(input);
            }
            (_, Some(bound)) if is_announced && is_cancel(&bound) => {
                return Verdict::Cancel(wait, None);
            }
            // A click leaves the command running in the background.
            (Wait::Edit | Wait::Tool, Some(bound))
                if is_announced && is_click(&bound) && self.is_empty() =>
            {
                return Verdict::Pass(input);
            }
            // By the time of the replay, something else would be under the pointer.
            (_, Some(Input::Mouse(_))) if is_announced || wait == Wait::Dialog => {
                return Verdict::Held;
            }
            _ => {}
        }
        self.hold(ws, input);
        Verdict::Held
    }

    pub(crate) fn hold(&mut self, ws: &mut Workspace, input: Input) {
        if self.len() < INPUT_COUNT_MAX {
            self.queue.push_typed(input);
        } else {
            ws.error(&"too many keys are waiting; press Esc to cancel them");
        }
    }

    /// Returns the next held input that can take effect.
    pub(crate) fn pop(
        &mut self,
        ws: &Workspace,
        keymap: &Keymap,
        wait: Option<Wait>,
    ) -> Option<Input> {
        let cancels = |it: &Input| keymap.resolve(it.clone()).is_some_and(|it| is_cancel(&it));
        let index = match wait {
            None => {
                // A series of short waits is not a long one, which Esc would cancel.
                self.since = None;
                0
            }
            // The user cancelled the dialog while its key was still held.
            Some(Wait::Dialog) if !ws.has_vim_keys() => self.queue.typed().position(cancels)?,
            Some(_) => return None,
        };
        std::iter::from_fn(|| self.queue.pop_typed()).nth(index)
    }

    /// Ends a failure once the user has paused.
    pub(crate) fn advance(&mut self, ws: &mut Workspace, keymap: &Keymap) {
        if let Some(failed) = self.failed.take_if(|it| it.until <= ws.now) {
            self.refuse(ws, keymap, failed.target, &failed.cause);
        }
    }

    /// Refuses input until the user pauses, because its window is missing.
    pub(crate) fn fail(&mut self, now: Millis, target: Target, cause: String) {
        let until = now.after(PAUSE_MS);
        self.failed.get_or_insert(Failed {
            target,
            cause,
            until,
        });
    }

    /// Refuses the held input, which was meant for `target`.
    pub(crate) fn refuse(
        &mut self,
        ws: &mut Workspace,
        keymap: &Keymap,
        target: Target,
        cause: &str,
    ) {
        let text = self.typed(keymap);
        match target {
            _ if self.is_empty() => {}
            Target::File { is_private } if !text.is_empty() && !ws.session.is_viewer() => {
                let meant = ("a place that was not reached", is_private);
                let view = ws.command_view();
                ws.pending.recover(&ws.session.client, view, meant, text);
                ws.error(&refusal(target, cause));
            }
            _ => ws.error(&refusal(Target::Program, cause)),
        }
        self.queue.drop_typed();
    }

    /// Returns the held text up to the first input that could have moved the focus, because later
    /// keys may be a secret.
    pub(crate) fn typed(&self, keymap: &Keymap) -> String {
        let mut text = String::new();
        for input in self.queue.typed() {
            match keymap.resolve(input.clone()) {
                Some(Input::Edit(Edit::Erase(Erase::Char))) => {
                    text.pop();
                }
                Some(Input::Edit(edit)) => text.extend(edit.text()),
                Some(input) if input.kind() == Kind::Save => {}
                _ => break,
            }
        }
        text
    }

    /// Notes the current wait, after each event.
    pub(crate) fn observe(&mut self, ws: &Workspace, wait: Option<Wait>) {
        let is_open_ended = !matches!(wait, None | Some(Wait::Failure | Wait::Brief));
        self.since =
            (is_open_ended && ws.session.is_attached()).then(|| self.since.unwrap_or(ws.now));
        // Once announced, a wait stays so.
        if self.since == Some(ws.now) || !self.is_announced(ws.now) {
            let is_watched = wait == Some(Wait::Edit) && self.is_empty();
            self.quiet_ms = if is_watched { PROGRESS_MS } else { QUIET_MS };
        }
    }

    /// Returns whether the wait has lasted long enough for the user to wonder about it.
    pub(crate) fn is_noticeable(&self, now: Millis) -> bool {
        self.since
            .is_some_and(|since| since.after(PROGRESS_MS) <= now)
    }

    /// Returns whether the wait has lasted long enough for the user to be told how to end it.
    pub(crate) fn is_announced(&self, now: Millis) -> bool {
        self.since
            .is_some_and(|since| since.after(self.quiet_ms) <= now)
    }
}

impl Part for Gate {
    fn deadline(&self, now: Millis) -> Option<Millis> {
        match &self.failed {
            Some(failed) => Some(failed.until),
            None if !self.is_noticeable(now) => Some(self.since?.after(PROGRESS_MS)),
            None => Some(self.since?.after(self.quiet_ms)).filter(|at| now < *at),
        }
    }
}

impl Target {
    /// Returns the kind of the focused window.
    pub(crate) fn at(ws: &Workspace) -> Self {
        let view = ws.command_view();
        if ws.terminal(view).is_some() || win::is_input_hidden(ws, view) {
            return Self::Program;
        }
        let is_private = ws.state().is_private_view(view);
        Self::File { is_private }
    }
}

fn refusal(target: Target, cause: &str) -> String {
    match target {
        Target::File { .. } => format!("typed text moved to +Recovered; {cause}"),
        Target::Program => format!("keys discarded; {cause}"),
    }
}

const fn is_cancel(input: &Input) -> bool {
    matches!(input, Input::Edit(Edit::Escape | Edit::Copy))
}

const fn is_click(input: &Input) -> bool {
    matches!(
        input,
        Input::Mouse(Mouse {
            kind: MouseKind::Down(_),
            ..
        })
    )
}

/// Returns whether an input cannot be a continuation of typing.
fn is_deliberate(input: &Input) -> bool {
    matches!(
        input.kind(),
        Kind::Exit | Kind::Palette | Kind::Windows | Kind::Sessions | Kind::Open
    ) || matches!(
        input,
        Input::Mouse(_) | Input::Edit(Edit::Escape) | Input::Action(Action::COMMAND_LINE)
    )
}
