//! Records input and plays it again: the macro, and the last edit.
//!
//! What is recorded is the meaning of keys, so that playing does not depend on the mode, on timing
//! or on what a tool offers: a completion is its text, and the command line or the palette is the
//! command that was chosen. Playing is never recorded, only the steps that it plays, so a macro
//! cannot call itself. Vim keys record their own macros, and play them and much else here.

use apex_replica::ids::{GroupId, Millis, ViewId};

use super::queue::{Queue, Step};
use crate::app::failure::{Result, miss};
use crate::app::part::Part;
use crate::app::terminal::win;
use crate::app::workspace::Workspace;
use crate::app::workspace::kind::WindowKind;
use crate::input::Input;

pub(crate) const STEP_COUNT_MAX: usize = 10_000;
/// The work between two frames. A step costs one for each selection, and [`STEP_COST`].
const SLICE_COST_MIN: usize = 50_000;
const SLICE_COST_MAX: usize = 8 * SLICE_COST_MIN;
const STEP_COST: usize = 100;
/// Each slice ends with a frame, a write to the spool and a message, and a key can stop playing
/// only then. Slices therefore grow until they take about this long.
const SLICE_MS: u64 = 20;
/// Until then, Esc is taken for a key that was typed ahead, rather than a request to stop.
const PATIENCE_MS: u64 = 500;

#[derive(Clone, Debug, Default)]
struct Macro {
    steps: Vec<Step>,
    /// An Undo among the steps needs them to be the separate undo steps that they were.
    has_undo: bool,
}

#[derive(Debug)]
struct Playback {
    has_begun: bool,
    /// Whether it plays what the user has recorded.
    is_recorded: bool,
    /// The one undo step of all changes.
    group: Option<GroupId>,
    started: Millis,
    slice: Slice,
}

/// The steps between two frames.
#[derive(Debug)]
struct Slice {
    started: Millis,
    cost: usize,
    cost_max: usize,
}

impl Slice {
    const fn is_over(&self) -> bool {
        self.cost >= self.cost_max
    }

    fn next(&self, now: Millis) -> Self {
        let cost_max = if now < self.started.after(SLICE_MS / 2) {
            self.cost_max * 2
        } else if now > self.started.after(SLICE_MS * 2) {
            SLICE_COST_MIN
        } else {
            self.cost_max
        };
        Self {
            started: now,
            cost: 0,
            cost_max: cost_max.min(SLICE_COST_MAX),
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
        let is_in_text =
            |view| matches!(view, ViewId::Body(_)) && ws.kind(view) != WindowKind::Terminal;
        let is_edit = step.changes_text() && view.is_some_and(is_in_text);
        if is_edit {
            if !(self.is_typing && step.is_typing()) || self.last_edit.len() >= STEP_COUNT_MAX {
                self.last_edit.clear();
            }
            self.last_edit.push(step.clone());
        }
        self.is_typing = is_edit && step.is_typing();
        self.append(ws, step);
    }

    /// Adds a step to the recording, if there is one.
    pub(crate) fn append(&mut self, ws: &mut Workspace, step: Step) {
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

    /// Removes the last step from the recording.
    pub(crate) fn retract(&mut self) {
        if let Some(new) = &mut self.recording {
            new.steps.pop();
        }
    }

    /// Notes input that cannot be played again, such as a click. `what` names it.
    pub(crate) fn skip(&mut self, ws: &mut Workspace, what: Option<&str>) {
        self.is_typing = false;
        self.is_control = false;
        if let Some(what) = what.filter(|_| self.recording.is_some()) {
            ws.mention(format!("{what} is not recorded"));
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

    pub(crate) fn play(&mut self, ws: &mut Workspace, queue: &mut Queue) -> Result {
        let missing = "no macro has been recorded; choose Record macro first";
        self.start(ws, queue, self.recorded.clone(), missing)
    }

    pub(crate) fn repeat_edit(&mut self, ws: &mut Workspace, queue: &mut Queue) -> Result {
        let edit = Macro {
            steps: self.last_edit.clone(),
            has_undo: false,
        };
        self.start(ws, queue, edit, "there is no edit to repeat")
    }

    fn start(
        &mut self,
        ws: &mut Workspace,
        queue: &mut Queue,
        played: Macro,
        missing: &str,
    ) -> Result {
        self.is_typing = false;
        self.is_control = true;
        if played.steps.is_empty() {
            return miss(missing);
        }
        self.play_first(ws, queue, played.steps)?;
        if let Some(playback) = &mut self.playback {
            playback.is_recorded = true;
            if played.has_undo {
                playback.group = None;
            }
        }
        Ok(())
    }

    /// Plays steps before any that are being played, and in the same undo step.
    pub(crate) fn play_first(
        &mut self,
        ws: &mut Workspace,
        queue: &mut Queue,
        steps: Vec<Step>,
    ) -> Result {
        self.playback.get_or_insert_with(|| Playback {
            has_begun: false,
            is_recorded: false,
            group: Some(ws.node_mut().new_group()),
            started: ws.now,
            slice: Slice {
                started: ws.now,
                cost: 0,
                cost_max: SLICE_COST_MIN,
            },
        });
        queue.play(steps)
    }

    /// Returns whether a macro is being recorded or played.
    pub(crate) const fn is_active(&self) -> bool {
        self.recording.is_some() || self.is_playing()
    }

    pub(crate) const fn is_playing(&self) -> bool {
        self.playback.is_some()
    }

    pub(crate) fn is_recorded(&self) -> bool {
        self.playback
            .as_ref()
            .is_some_and(|playback| playback.is_recorded)
    }

    /// Returns whether playing has lasted long enough for the user to see it.
    pub(crate) fn is_slow(&self, now: Millis) -> bool {
        let playback = self.playback.as_ref();
        playback.is_some_and(|playback| playback.started.after(PATIENCE_MS) <= now)
    }

    /// Returns whether playing has paused to let a frame be painted.
    pub(crate) fn is_paused(&self) -> bool {
        let playback = self.playback.as_ref();
        playback.is_some_and(|playback| playback.slice.is_over())
    }

    pub(crate) fn resume(&mut self, now: Millis) {
        if let Some(playback) = &mut self.playback
            && playback.slice.is_over()
        {
            playback.slice = playback.slice.next(now);
        }
    }

    /// Call this before each step is played.
    pub(crate) fn begin_step(&mut self, ws: &mut Workspace) {
        if let Some(playback) = &mut self.playback {
            playback.has_begun = true;
            playback.slice.cost += STEP_COST + ws.selections(ws.command_view()).len();
            ws.node_mut().share_group(playback.group);
        }
    }

    /// Returns whether a step has been played. Whatever runs before that was typed.
    pub(crate) fn has_begun(&self) -> bool {
        self.playback.as_ref().is_some_and(|it| it.has_begun)
    }

    pub(crate) fn stop(&mut self, ws: &mut Workspace) {
        self.playback = None;
        self.is_typing = false;
        ws.node_mut().share_group(None);
    }
}

impl Part for Macros {
    fn deadline(&self, now: Millis) -> Option<Millis> {
        let slow = self.playback.as_ref()?.started.after(PATIENCE_MS);
        if self.is_paused() {
            return Some(now);
        }
        Some(slow).filter(|slow| now < *slow)
    }
}
