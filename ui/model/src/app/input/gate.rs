//! Holds input while its target is unknown, so that its effect does not depend on timing.
//!
//! Held input is replayed when its target is ready. If the target is not reached, that input and
//! all that follows is refused until the user acknowledges or chooses another place, and its text
//! is kept.

use apex_commands::exec::Kind;
use apex_replica::ids::{Millis, ViewId};
use apex_replica::protocol::wording;

use super::course::Course;
use super::queue::Queue;
use super::transcript::{Letters, Transcript};
use super::wait::Manner;
use crate::app::bindings::Bindings;
pub(crate) use crate::app::bindings::CANCEL_KEY;
use crate::app::failure::{Failure, Result};
use crate::app::part::Part;
use crate::app::target::Target;
use crate::app::workspace::Workspace;
use crate::app::workspace::kind::WindowKind;
use crate::input::key::Code;
use crate::input::keymap::Keymap;
use crate::input::{Edit, Input, Motion};

const INPUT_COUNT_MAX: usize = 1 << 16;
/// How long a wait goes unannounced.
const QUIET_MS: u64 = 1000;
/// The same for a long `Edit` that nothing was typed after. Its progress appears at this time.
const PROGRESS_MS: u64 = 200;
/// The pause in typing after which refused text is shown, as one entry.
const PAUSE_MS: u64 = 1000;

/// The gate's decision on an input.
#[derive(Debug)]
pub(crate) enum Verdict {
    Held,
    Pass(Input),
    /// The user gives up waiting, and knows where the next keys go.
    Cancel,
    /// Stop the work for a key that may have been typed ahead, like those after it.
    Stop,
    Exit,
}

#[derive(Debug)]
struct Refusal {
    cause: String,
    /// Says what has become of the keys so far.
    fate: String,
    transcript: Transcript,
    /// When the transcript's text is shown.
    due: Option<Millis>,
    /// Whether it is only a precaution while the UI is offline, and has taken no key so far.
    ends_online: bool,
}

/// A refusal that is set aside while the user chooses where to go.
#[derive(Debug)]
struct Suspension {
    refusal: Refusal,
    focus: Option<ViewId>,
}

#[derive(Debug, Default)]
pub(crate) struct Gate {
    pub(crate) queue: Queue,
    /// The meaning of the first held letter.
    pub(crate) letters: Letters,
    refusal: Option<Refusal>,
    suspension: Option<Suspension>,
    /// The target and the error of a jump that has failed, until the next key.
    missed_jump: Option<(Target, String)>,
    /// Whether the last input was a plain click. Its user is watching the screen.
    has_clicked: bool,
    /// The view that the held input is for, during a wait in place.
    aim: Option<(ViewId, Target)>,
    /// The start of the current wait.
    since: Option<Millis>,
    quiet_ms: u64,
}

/// Input during a wait.
impl Gate {
    /// Returns the number of typed inputs that are held.
    pub(crate) fn len(&self) -> usize {
        self.queue.typed_count()
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// Returns whether more is held than the end of a click.
    pub(crate) fn has_presses(&self) -> bool {
        self.queue.typed().any(|input| !input.is_pointer_motion())
    }

    /// Returns whether an input is an Esc that belongs to the held keys. One closes what they open,
    /// and with vim keys one ends every insertion, so only a second one asks to stop waiting.
    pub(crate) fn is_escape_ahead(
        &self,
        ws: &Workspace,
        bindings: &Bindings,
        input: &Input,
    ) -> bool {
        let is_escape = matches!(input, Input::Key(key) if key.code == Code::Esc);
        let last = self.queue.typed().next_back();
        if !is_escape || last.is_none_or(|last| last == input) {
            return false;
        }
        if ws.has_vim_keys() {
            return true;
        }

        let mut course = Course::new(Letters::Text);
        for held in self.queue.typed() {
            course.follow(ws, bindings, held);
        }
        course.has_overlay()
    }

    /// Decides on a new input, during a wait of some manner.
    pub(crate) fn admit(
        &mut self,
        ws: &mut Workspace,
        bindings: &Bindings,
        manner: Manner,
        input: Input,
    ) -> Verdict {
        let keymap = &bindings.keymap;
        let bound = keymap.resolve(input.clone());
        let is_announced = self.is_announced(ws.now);
        // Exit waits behind other input, unless it is repeated.
        let is_repeated = self.queue.typed().next_back().map(|last| *last == input);
        let has_nothing_to_warn_of = !ws.session.is_attached() && !ws.neighbours.are_expected;
        let is_urgent = is_repeated.unwrap_or(is_announced || has_nothing_to_warn_of);
        let is_stoppable = is_announced
            && manner == Manner::Computing
            && !self.is_escape_ahead(ws, bindings, &input);
        if is_cancel_key(keymap, &input) {
            return Verdict::Cancel;
        }

        let can_detach =
            matches!(manner, Manner::Detachable | Manner::Computing) && self.is_empty();
        let is_late_click = is_announced && input.is_click();
        // Holding a turn of the wheel would keep the next click from detaching the work.
        let is_stray_motion =
            is_announced && input.is_pointer_motion() && !self.queue.typed().any(Input::is_click);
        match bound {
            Some(bound) if bound.kind() == Kind::Exit && is_urgent => Verdict::Exit,
            Some(bound) if bound.is_cancel() && is_stoppable => Verdict::Stop,
            Some(_) if is_late_click && can_detach => Verdict::Pass(input),
            Some(bound) if is_late_click && is_on_message(ws, &bound) => Verdict::Cancel,
            Some(_) if is_stray_motion => Verdict::Held,
            _ => {
                self.hold(ws, input);
                Verdict::Held
            }
        }
    }

    pub(crate) fn hold(&mut self, ws: &mut Workspace, input: Input) {
        if self.len() < INPUT_COUNT_MAX {
            self.queue.push_typed(input);
        } else {
            ws.error(&format!(
                "too many keys are waiting; press {CANCEL_KEY} to cancel them"
            ));
        }
    }

    /// Returns the next held input, once nothing is awaited.
    pub(crate) fn pop(&mut self) -> Option<Input> {
        // A series of short waits is not a long one.
        self.since = None;
        self.queue.pop_typed()
    }

    /// Returns the text that is held for a target, or has been refused and not yet shown.
    pub(crate) fn transcript(
        &self,
        ws: &Workspace,
        bindings: &Bindings,
        target: Target,
    ) -> Transcript {
        let refused = self
            .refusal
            .as_ref()
            .map(|refusal| refusal.transcript.clone());
        let mut transcript = refused.unwrap_or_else(|| Transcript::new(target, self.letters));
        self.queue
            .typed()
            .for_each(|input| transcript.push(ws, bindings, input));
        transcript
    }

    /// Notes the current wait, after each event.
    pub(crate) fn observe(&mut self, ws: &Workspace, wait: Option<Manner>) {
        self.since =
            (wait.is_some() && ws.session.is_attached()).then(|| self.since.unwrap_or(ws.now));
        // Once announced, a wait stays so.
        if self.since == Some(ws.now) || !self.is_announced(ws.now) {
            let is_watched = wait == Some(Manner::Computing) && self.is_empty();
            self.quiet_ms = if is_watched { PROGRESS_MS } else { QUIET_MS };
        }
        self.aim = match (wait, ws.focus) {
            (Some(Manner::InPlace), Some(view)) => Some((view, ws.target())),
            _ => None,
        };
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

/// Input after a target was not reached.
impl Gate {
    /// Takes the result of some work. A failure is shown, and drops the steps that awaited it.
    pub(crate) fn conclude(&mut self, ws: &mut Workspace, result: Result, is_awaited: bool) {
        match result {
            Ok(()) => return,
            Err(Failure::Unreached(target, cause)) => self.refuse(ws, target, &cause),
            Err(Failure::Nowhere(cause)) => {
                self.note_missed_jump(ws, ws.target(), &cause);
                ws.report(Failure::Miss(cause));
            }
            Err(failure) => ws.report(failure),
        }
        if is_awaited {
            self.queue.unwind();
        }
    }

    /// Refuses input until the user acknowledges, because it is meant for `target`.
    pub(crate) fn refuse(&mut self, ws: &Workspace, target: Target, cause: &str) {
        self.queue.drop_steps();
        // A viewer's keys can change nothing.
        if ws.session.is_viewer() {
            return self.queue.drop_typed();
        }

        self.suspension = None;
        self.missed_jump = None;
        self.refusal.get_or_insert_with(|| Refusal {
            cause: wording::outlasting_outage(cause),
            fate: String::new(),
            transcript: Transcript::new(target, self.letters),
            due: Some(ws.now),
            ends_online: false,
        });
    }

    /// Like [`Self::refuse`] for a command that needs the lost connection. It may fail at once, so
    /// the keys that follow it need not have been held.
    pub(crate) fn refuse_while_offline(&mut self, ws: &Workspace, target: Target, cause: &str) {
        if self.is_refusing() || self.is_suspended() || self.has_presses() {
            return self.refuse(ws, target, cause);
        }
        if self.has_clicked {
            return;
        }

        self.refuse(ws, target, cause);
        if let Some(refusal) = &mut self.refusal {
            refusal.ends_online = true;
        }
    }

    pub(crate) fn on_reconnected(&mut self) {
        self.refusal.take_if(|refusal| refusal.ends_online);
    }

    /// Notes a jump that can fail before any key has been held. The next key shows whether the
    /// user has noticed.
    pub(crate) fn note_missed_jump(&mut self, ws: &Workspace, target: Target, cause: &str) {
        // In vim, a motion that meets the end of its list leaves the next command to run.
        if !ws.has_vim_keys() && !self.has_clicked {
            self.missed_jump = Some((target, cause.into()));
        }
    }

    /// Sees a typed input in its turn. Refuses it if it is an edit after a failed jump.
    pub(crate) fn screen(
        &mut self,
        ws: &Workspace,
        keymap: &Keymap,
        input: Input,
    ) -> Option<Input> {
        if input.is_pointer_motion() {
            return Some(input);
        }
        let is_ctrl_click = matches!(input, Input::Mouse(mouse) if mouse.is_marked);
        self.has_clicked = input.is_click() && !is_ctrl_click;

        let Some((target, cause)) = self.missed_jump.take() else {
            return Some(input);
        };
        match keymap.resolve(input.clone()) {
            Some(Input::Edit(edit))
                if edit.changes_text() && ws.kind(ws.command_view()) == WindowKind::File =>
            {
                self.queue.retype(vec![input]);
                self.refuse(ws, target, &cause);
                self.await_pause(ws.now);
                return None;
            }
            // People press these without looking.
            Some(Input::Edit(Edit::Move(Motion::LineStart | Motion::LineEnd))) => {
                self.missed_jump = Some((target, cause));
            }
            _ => {}
        }
        Some(input)
    }

    /// Like [`Self::refuse`] after a routine failure, which matters only if the user has typed on.
    pub(crate) fn refuse_if_typed_ahead(
        &mut self,
        ws: &Workspace,
        keymap: &Keymap,
        target: Target,
        cause: &str,
    ) {
        let is_harmless = |input: &Input| {
            keymap.resolve(input.clone()).is_some_and(|bound| {
                matches!(bound.kind(), Kind::Location | Kind::Save | Kind::Exit)
                    || bound.is_cancel()
                    || bound.mouse_kind().is_some()
            })
        };
        if !self.queue.typed().all(is_harmless) {
            self.refuse(ws, target, cause);
        }
    }

    pub(crate) const fn is_refusing(&self) -> bool {
        self.refusal.is_some()
    }

    /// Says why input is refused.
    pub(crate) fn refusal(&self) -> Option<String> {
        let Refusal { fate, cause, .. } = self.refusal.as_ref()?;
        Some(format!("{fate}{cause}"))
    }

    /// Shows a later error in place of the refusal's cause.
    pub(crate) fn explain(&mut self, error: Option<&String>) {
        if let Some((refusal, error)) = self.refusal.as_mut().zip(error) {
            refusal.cause.clone_from(error);
        }
    }

    /// Decides on a new input during a refusal. The mouse works, as it points at what is shown.
    pub(crate) fn admit_refused(
        &mut self,
        ws: &mut Workspace,
        bindings: &Bindings,
        input: Input,
    ) -> Verdict {
        let keymap = &bindings.keymap;
        match keymap.resolve(input.clone()) {
            _ if is_cancel_key(keymap, &input) => self.acknowledge(ws, bindings),
            Some(bound) if bound.is_pointer() => {
                if bound.is_click() {
                    self.acknowledge(ws, bindings);
                }
                if !is_on_message(ws, &bound) {
                    return Verdict::Pass(input);
                }
            }
            Some(bound) if bound.kind() == Kind::Exit => return Verdict::Exit,
            _ => {
                self.hold(ws, input);
                self.await_pause(ws.now);
            }
        }
        Verdict::Held
    }

    /// Keeps refused text in one entry for as long as the user goes on typing.
    fn await_pause(&mut self, now: Millis) {
        if let Some(refusal) = &mut self.refusal {
            refusal.due = Some(now.after(PAUSE_MS));
        }
    }

    /// Ends a refusal.
    pub(crate) fn acknowledge(&mut self, ws: &mut Workspace, bindings: &Bindings) {
        self.recover(ws, bindings);
        self.suspension = None;
        if let Some(refusal) = self.refusal.take() {
            ws.info(refusal.fate + &refusal.cause);
        }
    }

    /// Shows the refused text without waiting for a pause.
    pub(crate) fn recover(&mut self, ws: &mut Workspace, bindings: &Bindings) {
        self.collect(ws, bindings);
        if let Some(refusal) = &mut self.refusal {
            refusal.transcript.recover(ws);
        }
    }

    /// Takes refused input out of the queue, and shows its text when that is due.
    pub(crate) fn collect(&mut self, ws: &mut Workspace, bindings: &Bindings) {
        // The keys for a comparison are meant for the one that replaces it.
        if let Some((view, target)) = self.aim.take()
            && ws.focus != Some(view)
            && ws.comparisons.side_of(ws.command_view()).is_none()
        {
            self.refuse(
                ws,
                target,
                "the window lost the focus while keys waited for it",
            );
        }
        let Some(refusal) = &mut self.refusal else {
            return;
        };
        while let Some(input) = self.queue.pop_typed() {
            refusal.transcript.push(ws, bindings, &input);
            refusal.ends_online = false;
            match refusal.transcript.window() {
                Some(window) => refusal.fate = format!("typed text moved to {window}; "),
                None if refusal.fate.is_empty() => refusal.fate = "keys discarded; ".into(),
                None => {}
            }
        }
        if refusal
            .due
            .take_if(|due| *due <= ws.now || ws.exit.is_some())
            .is_some()
        {
            refusal.transcript.recover(ws);
        }
    }
}

/// Input while the user chooses another target.
impl Gate {
    pub(crate) fn suspend(&mut self, ws: &mut Workspace, bindings: &Bindings) {
        self.recover(ws, bindings);
        self.suspension = self.refusal.take().map(|refusal| Suspension {
            refusal,
            focus: ws.focus,
        });
    }

    pub(crate) const fn is_suspended(&self) -> bool {
        self.suspension.is_some()
    }

    /// Notes that the user has reached a window of their choice, which may be the same as before.
    pub(crate) fn on_arrived(&mut self) {
        self.suspension = None;
    }

    /// Goes on refusing, unless the focus has moved.
    pub(crate) fn end_suspension(&mut self, ws: &Workspace) {
        if let Some(Suspension { refusal, focus }) = self.suspension.take()
            && focus == ws.focus
        {
            self.refusal = Some(refusal);
            self.explain(ws.unseen_error());
        }
    }
}

impl Part for Gate {
    fn deadline(&self, now: Millis) -> Option<Millis> {
        match &self.refusal {
            Some(refusal) => refusal.due,
            None if !self.is_noticeable(now) => Some(self.since?.after(PROGRESS_MS)),
            None => Some(self.since?.after(self.quiet_ms)).filter(|at| now < *at),
        }
    }
}

/// Returns whether the mouse is in the row of messages, where it has hidden whatever else is there.
fn is_on_message(ws: &Workspace, input: &Input) -> bool {
    let geometry = &ws.geometry;
    let row = match geometry.options.has_status_row {
        true => geometry.size.height.saturating_sub(1),
        false => 0,
    };
    matches!(input, Input::Mouse(mouse) if mouse.y == row)
}

/// The default key always works, because the messages name it.
fn is_cancel_key(keymap: &Keymap, input: &Input) -> bool {
    input.is_key(CANCEL_KEY) || keymap.resolve(input.clone()) == Some(Input::action("cancel-wait"))
}
