//! Records input and plays it again: the macro, and the last edit.
//!
//! What is recorded is the meaning of keys, so that playing does not depend on the mode, on timing
//! or on what a tool offers: a completion is its text, and the command line or the palette is the
//! command that was chosen. Playing is never recorded, only the steps that it plays, so a macro
//! cannot call itself. Vim keys record their own macros, and play them and much else here.

use std::rc::Rc;

use apex_core::exec::Invocation;
use apex_core::ids::{GroupId, Millis, ViewId};

use crate::app::overlay::assist::Choice;
use crate::app::terminal::win;
use crate::app::workspace::Workspace;
use crate::input::key::Key;
use crate::input::vim::command::Command;
use crate::input::vim::word::Token;
use crate::input::{Edit, Erase, Input};

pub(crate) const STEP_COUNT_MAX: usize = 10_000;
/// The most macros that can be playing inside one another.
const DEPTH_MAX: usize = 1000;
/// The work between two frames. A step costs one for each selection, and [`STEP_COST`].
const SLICE_COST: usize = 50_000;
const STEP_COST: usize = 100;
/// Until then, Esc is taken for a key that was typed ahead, rather than a request to stop.
const PATIENCE_MS: u64 = 500;

#[derive(Clone, Debug)]
pub(crate) enum Step {
    /// An input after the keymap.
    Input(Input),
    /// What a key did in the completion menu or a snippet.
    Assist(Choice),
    /// The action with this name, or else a command line that must not reach the shell.
    Named(String),
    Run(Invocation),
    /// A key of vim's `:normal`.
    NormalKey {
        key: Key,
        is_mapped: bool,
    },
    /// Some steps, a number of times.
    Repeat(Rc<[Self]>, u64),
    /// The point from which playing goes on after a failure.
    Barrier,
}

impl From<Command> for Step {
    fn from(command: Command) -> Self {
        Self::Input(Token::Command(command).into())
    }
}

impl Step {
    /// Returns the step that shows a file.
    pub(crate) const fn open(path: String, address: String) -> Self {
        Self::Run(Invocation::Open {
            path,
            address,
            placement: None,
            is_private: false,
        })
    }

    /// Returns whether the step belongs to one edit with others of its kind.
    const fn is_typing(&self) -> bool {
        match self {
            Self::Input(Input::Edit(Edit::Erase(Erase::Char))) | Self::Assist(_) => true,
            Self::Input(input) => input.is_typing(),
            _ => false,
        }
    }

    pub(crate) const fn changes_text(&self) -> bool {
        match self {
            Self::Input(Input::Edit(edit)) => edit.changes_text(),
            other => matches!(other, Self::Assist(_)),
        }
    }
}

#[derive(Clone, Debug, Default)]
struct Macro {
    steps: Vec<Step>,
    /// An Undo among the steps needs them to be the separate undo steps that they were.
    has_undo: bool,
}

#[derive(Debug)]
struct Playback {
    /// The innermost steps are last.
    frames: Vec<Frame>,
    has_failed: bool,
    /// The one undo step of all changes.
    group: Option<GroupId>,
    started: Millis,
    /// The work done since the last frame.
    cost: usize,
}

#[derive(Debug)]
struct Frame {
    steps: Rc<[Step]>,
    next: usize,
    /// The number of times that they are still to be played, including this one.
    count: u64,
}

impl Playback {
    fn push(&mut self, steps: Rc<[Step]>, count: u64) {
        if !steps.is_empty() && count > 0 {
            self.frames.push(Frame {
                steps,
                next: 0,
                count,
            });
        }
    }

    /// Takes the next step. A frame ends with its last step, so a macro that ends by playing itself
    /// does not get deeper.
    fn pop(&mut self) -> Option<Step> {
        let frame = self.frames.last_mut()?;
        let step = frame.steps[frame.next].clone();
        frame.next = (frame.next + 1) % frame.steps.len();
        frame.count -= u64::from(frame.next == 0);
        self.frames.pop_if(|frame| frame.count == 0);
        Some(step)
    }

    /// Drops the steps before the next barrier, or else all.
    fn unwind(&mut self) {
        while let Some(frame) = self.frames.last_mut() {
            let rest = &frame.steps[frame.next..];
            if let Some(offset) = rest.iter().position(|it| matches!(it, Step::Barrier)) {
                frame.next += offset;
                return;
            }
            self.frames.pop();
        }
    }
}

#[derive(Debug, Default)]
pub(crate) struct Macros {
    recording: Option<Macro>,
    recorded: Macro,
    last_edit: Vec<Step>,
    /// Whether more typing belongs to the last edit.
    is_typing: bool,
    playback: Option<Playback>,
    /// Whether the current input has started or ended a recording or playback.
    is_control: bool,
}

impl Macros {
    /// Returns what to show in the status.
    pub(crate) fn state(&self, now: Millis) -> Option<&'static str> {
        let recording = self.recording.as_ref().map(|_| "recording");
        self.is_slow(now)
            .then_some("playing; Esc stops")
            .or(recording)
    }

    pub(crate) fn toggle_recording(&mut self, ws: &mut Workspace) {
        self.is_control = true;
        match self.recording.take() {
            None => self.recording = Some(Macro::default()),
            Some(new) if new.steps.is_empty() => ws.info("nothing was recorded"),
            Some(new) => {
                ws.info("macro recorded");
                self.recorded = new;
            }
        }
    }

    /// Notes a step that has been carried out. `view` is where it could edit, unless a line of
    /// input had the keyboard.
    pub(crate) fn record(&mut self, ws: &mut Workspace, step: Step, view: Option<ViewId>) {
        if std::mem::take(&mut self.is_control) {
            return;
        }
        // Keys for a program may be a password.
        if matches!(step, Step::Input(Input::Key(_) | Input::Mouse(_)))
            || view.is_some_and(|view| win::is_input_hidden(ws, view))
        {
            self.is_typing = false;
            return;
        }
        let is_in_text = |view| matches!(view, ViewId::Body(_)) && ws.terminal(view).is_none();
        let is_edit = step.changes_text() && view.is_some_and(is_in_text);
        if is_edit {
            if !(self.is_typing && step.is_typing()) || self.last_edit.len() >= STEP_COUNT_MAX {
                self.last_edit.clear();
            }
            self.last_edit.push(step.clone());
        }
        self.is_typing = is_edit && step.is_typing();
        match &mut self.recording {
            Some(new) if new.steps.len() < STEP_COUNT_MAX => new.steps.push(step),
            Some(_) => {
                self.recording = None;
                ws.error(&format!(
                    "not recorded: a macro has at most {STEP_COUNT_MAX} steps"
                ));
            }
            None => {}
        }
    }

    /// Notes input that cannot be played again, such as a click. `what` names it.
    pub(crate) fn skip(&mut self, ws: &mut Workspace, what: Option<&str>) {
        (self.is_typing, self.is_control) = (false, false);
        if let Some(what) = what.filter(|_| self.recording.is_some() && ws.message.text.is_empty())
        {
            ws.info(format!("{what} is not recorded"));
        }
    }

    pub(crate) fn after_undo(&mut self, ws: &mut Workspace) {
        // Later edits cannot join a step that has been undone.
        if let Some(playback) = self.playback.as_mut().filter(|it| it.group.is_some()) {
            ws.node_mut().share_group(None);
            playback.group = Some(ws.node_mut().new_group());
        }
        if let Some(new) = &mut self.recording {
            new.has_undo = true;
        }
    }

    pub(crate) fn play(&mut self, ws: &mut Workspace) {
        let missing = "no macro has been recorded; use record-macro";
        self.start(ws, self.recorded.clone(), missing);
    }

    pub(crate) fn repeat_edit(&mut self, ws: &mut Workspace) {
        let edit = Macro {
            steps: self.last_edit.clone(),
            has_undo: false,
        };
        self.start(ws, edit, "there is no edit to repeat");
    }

    fn start(&mut self, ws: &mut Workspace, played: Macro, missing: &str) {
        (self.is_typing, self.is_control) = (false, true);
        if played.steps.is_empty() {
            return ws.info(missing);
        }
        self.play_first(ws, played.steps);
        if let Some(playback) = self.playback.as_mut().filter(|_| played.has_undo) {
            playback.group = None;
        }
    }

    /// Plays steps before any that are being played, and in the same undo step.
    pub(crate) fn play_first(&mut self, ws: &mut Workspace, steps: Vec<Step>) {
        let playback = self.playback.get_or_insert_with(|| Playback {
            frames: Vec::new(),
            has_failed: false,
            group: Some(ws.node_mut().new_group()),
            started: ws.now,
            cost: 0,
        });
        playback.push(steps.into(), 1);
        if playback.frames.len() > DEPTH_MAX {
            playback.frames.clear();
            ws.error(&format!(
                "stopped: macros can be nested at most {DEPTH_MAX} deep"
            ));
        }
    }

    /// Notes that the last step has failed, although no message says so.
    pub(crate) const fn fail(&mut self) {
        if let Some(playback) = &mut self.playback {
            playback.has_failed = true;
        }
    }

    /// Returns whether any step is left to play.
    pub(crate) fn has_steps(&self) -> bool {
        self.playback
            .as_ref()
            .is_some_and(|it| !it.frames.is_empty())
    }

    pub(crate) const fn is_playing(&self) -> bool {
        self.playback.is_some()
    }

    /// Returns whether playing has lasted long enough for the user to see it.
    pub(crate) fn is_slow(&self, now: Millis) -> bool {
        let playback = self.playback.as_ref();
        playback.is_some_and(|playback| playback.started.after(PATIENCE_MS) <= now)
    }

    /// Returns whether playing has paused to let a frame be painted.
    pub(crate) fn is_paused(&self) -> bool {
        let playback = self.playback.as_ref();
        playback.is_some_and(|playback| playback.cost >= SLICE_COST)
    }

    pub(crate) fn deadline(&self, now: Millis) -> Option<Millis> {
        let slow = self.playback.as_ref()?.started.after(PATIENCE_MS);
        if self.is_paused() {
            return Some(now);
        }
        Some(slow).filter(|slow| now < *slow)
    }

    pub(crate) const fn resume(&mut self) {
        if let Some(playback) = &mut self.playback {
            playback.cost = 0;
        }
    }

    /// Returns the step to play, unless the previous one was the last or has failed.
    pub(crate) fn next_step(&mut self, ws: &mut Workspace) -> Option<Step> {
        let playback = self.playback.as_mut()?;
        if std::mem::take(&mut playback.has_failed) || ws.has_failed() {
            playback.unwind();
        }
        let step = loop {
            match playback.pop()? {
                Step::Repeat(steps, count) => playback.push(steps, count),
                step => break step,
            }
        };
        playback.cost += STEP_COST + ws.selections(ws.command_view()).len();
        ws.node_mut().share_group(playback.group);
        Some(step)
    }

    pub(crate) fn stop(&mut self, ws: &mut Workspace) {
        (self.playback, self.is_typing) = (None, false);
        ws.node_mut().share_group(None);
    }
}
