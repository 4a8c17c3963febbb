//! The one way into the UI and the one way out. It decides the order of painting, spooling and
//! sending, when to reconnect, and when it is safe to exit.

use std::collections::VecDeque;

use apex_replica::ids::Millis;
use apex_replica::model::state::State;
use apex_replica::protocol::{ClientMessage, Hello};
use apex_replica::timeouts::Deadline;

use crate::app::{App, Effect, Embed, Event, Exit, Impact, Opening, Region};
use crate::backoff::Backoff;
use crate::browser::parts::Controls;
use crate::layout::Size;
use crate::progress::Progress;
use crate::shutdown::{Sequel, Shutdown};
use crate::spool::Recorder;
use crate::theme::Role;
use crate::view::Status;
use crate::view::grid::Grid;

/// How long leaving waits for the daemon to confirm the user's work.
const LEAVE_MS: u64 = 2000;
/// The last words of a UI whose front end finds no newer release to continue in.
const SUPERSEDED: &str = "apex was upgraded; run `apex web start` to serve the new version";

/// The step that produces the next effects. Each leads on to an earlier variant.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Step {
    Wait,
    /// Shut down, if the UI is ending and nothing holds it back.
    Exit,
    /// Do the work that was deferred past the frame, then spool and send.
    Send,
    /// Send keys to a terminal's program. Its echo will cause the next frame.
    Keys,
    Paint,
    /// Send a command to its tool, which then works while the frame is built.
    Command,
}

#[derive(Debug)]
enum Phase {
    Running,
    /// The screen is frozen and input is ignored. Only leaving waits, until the deadline.
    Ending {
        exit: Exit,
        deadline: Millis,
    },
    Done,
}

/// A user interface to one session.
///
/// A front end reports [`Event::Connected`] and whatever happens later to [`Self::handle`]. After
/// one event or a batch of them, it carries out each [`Self::next_effect`] up to [`Effect::Wait`].
#[derive(Debug)]
pub struct Model {
    pub(crate) app: App,
    backoff: Backoff,
    recorder: Recorder,
    effects: VecDeque<Effect>,
    step: Step,
    phase: Phase,
    now: Millis,
}

impl Model {
    /// Creates a UI that attaches with `hello`. `seed` must be random: it keeps this UI's input to
    /// terminals apart from that of others.
    #[must_use]
    pub fn new(hello: Hello, opening: Opening, size: Size, seed: u64) -> Self {
        let mut app = App::new(hello, opening, size, seed);
        app.use_workers();
        Self {
            app,
            backoff: Backoff::default(),
            recorder: Recorder::new(),
            effects: VecDeque::new(),
            step: Step::Paint,
            phase: Phase::Running,
            now: Millis::new(0),
        }
    }

    /// Has long work inside [`Self::handle`] report to the front end.
    pub fn report_to(&mut self, progress: Progress) {
        self.app.report_to(progress);
    }

    /// Handles an event, which may also come between two effects. `now` is monotonic. Returns
    /// whether more messages may be handled before the effects are taken.
    pub fn handle(&mut self, now: Millis, event: Event) -> bool {
        self.now = now;
        let event = match event {
            Event::Superseded => match self.app.obstacle_to_restart(self.recorder.is_suspended()) {
                Some(why) => Event::Lost(format!("apex was upgraded; {why}")),
                None => Event::Superseded,
            },
            event => event,
        };

        let mut retry = None;
        match (&event, &mut self.phase) {
            // They are kept for the next session.
            (Event::Input(_), Phase::Ending { .. }) if self.app.switch().is_some() => {}
            (_, Phase::Done)
            | (Event::Input(_) | Event::Mouse(..) | Event::Browser(_), Phase::Ending { .. }) => {
                return false;
            }
            (Event::Connected, _) => self.backoff.on_connected(now),
            (Event::Message(message), _) => self.backoff.on_message(message),
            (Event::Lost(_), Phase::Ending { .. }) if !self.app.must_ask_before_leaving() => {}
            (Event::Lost(_), _) => retry = Some(self.backoff.on_lost(now)),
            (Event::SpoolFailed(_), _) => self.recorder.suspend(),
            _ => {}
        }

        let is_for_program =
            matches!(self.step, Step::Wait | Step::Keys) && self.app.is_for_program(&event);
        let had_excerpt = self.app.has_excerpt();
        let step = match self.app.update(now, event) {
            Impact::None => Step::Send,
            Impact::Repaint if is_for_program => Step::Keys,
            Impact::Repaint if self.app.has_unsent_command() => Step::Command,
            Impact::Repaint => Step::Paint,
        };
        self.step = self.step.max(step);

        self.collect();
        self.effects.extend(retry.map(Effect::Reconnect));
        // An excerpt is painted before the snapshot behind it is read.
        (had_excerpt || !self.app.has_excerpt())
            && matches!(self.phase, Phase::Running)
            && !matches!(self.effects.back(), Some(Effect::HangUp(_)))
    }

    /// Returns what the front end must do next. Work is done only when its effects are asked for,
    /// so the user sees a key before the UI updates tags, spools or sends anything.
    pub fn next_effect(&mut self) -> Effect {
        loop {
            if let Some(effect) = self.effects.pop_front() {
                return effect;
            }
            self.step = match self.step {
                Step::Command => self.send().max(Step::Paint),
                Step::Paint | Step::Keys => self.paint(),
                Step::Send => self.send(),
                Step::Exit => self.exit(),
                Step::Wait => return self.wait(),
            };
        }
    }

    /// Returns the session as this UI has it, once it has attached.
    #[must_use]
    pub fn state(&self) -> Option<&State> {
        Some(self.app.client().node()?.state())
    }

    /// Returns the visible bodies.
    #[must_use]
    pub fn regions(&self) -> Vec<Region> {
        self.app.regions()
    }

    /// Describes the elements of a page, for the frame that has just been painted.
    /// `number` names the style of a role.
    #[must_use]
    pub fn controls(&self, grid: &Grid, number: &mut dyn FnMut(Role) -> usize) -> Controls {
        self.app.controls(grid, number)
    }

    /// Returns the message in the top row.
    #[must_use]
    pub fn status(&self) -> Status {
        self.app.status()
    }

    /// Returns whether a paste waits for [`Event::Clipboard`]. Otherwise a front end may ignore
    /// [`Effect::AskClipboard`].
    #[must_use]
    pub const fn awaits_clipboard(&self) -> bool {
        self.app.awaits_clipboard()
    }

    /// Returns whether any input still waits to be interpreted.
    #[must_use]
    pub fn holds_input(&self) -> bool {
        self.app.holds_input()
    }

    /// Returns whether the UI is connected, and the daemon has confirmed all of the user's work.
    #[must_use]
    pub fn is_settled(&self) -> bool {
        self.app.is_settled()
    }

    /// Returns whether closing the front end now could lose edits or a save.
    #[must_use]
    pub fn is_at_risk(&self) -> bool {
        self.app.is_at_risk()
    }

    /// Returns the places of the windows' media in the frame that has just been painted.
    #[must_use]
    pub fn embeds(&self, grid: &Grid) -> Vec<Embed> {
        self.app.embeds(grid)
    }

    /// Takes over what the app has produced.
    fn collect(&mut self) {
        self.effects.extend(self.app.take_effects());
        match (self.app.take_exit(), &mut self.phase) {
            (Some(exit), Phase::Running) => {
                self.app.hush();
                let deadline = self.now.after(Deadline::Exit.scale(LEAVE_MS));
                self.phase = Phase::Ending { exit, deadline };
            }
            (Some(Exit::Fail(_) | Exit::Restart), Phase::Ending { deadline, .. }) => {
                *deadline = self.now;
            }
            _ => {}
        }
    }

    fn paint(&mut self) -> Step {
        if !matches!(self.phase, Phase::Running) {
            return Step::Send;
        }
        // Keys for a program go first, unless their echo is predicted.
        let is_predicted = self.app.take_expected();
        if !is_predicted && self.send_keys() {
            return if self.step == Step::Keys {
                Step::Wait
            } else {
                Step::Paint
            };
        }
        if is_predicted || self.step == Step::Paint {
            let paint = Effect::Paint(self.app.frame(), self.app.scheme().cloned());
            self.effects.push_back(paint);
            self.effects.extend(self.app.take_outer());
            self.send_keys();
            self.effects.push_back(Effect::Pause);
        }
        Step::Send
    }

    /// Returns whether there were keys that nothing else has to precede.
    fn send_keys(&mut self) -> bool {
        let count = self.effects.len();
        let keys = self.app.take_keys().into_iter();
        self.effects
            .extend(keys.map(|(id, request)| Effect::Send(ClientMessage::Request(id, request))));
        self.effects.len() > count
    }

    fn send(&mut self) -> Step {
        if let Phase::Ending {
            exit: Exit::Fail(_) | Exit::Restart,
            ..
        } = self.phase
        {
            return Step::Exit;
        }
        let messages = self.app.flush();
        self.spool();
        if messages.contains(&ClientMessage::Resync) {
            self.effects.extend(self.app.inventory());
        }
        self.effects.extend(messages.into_iter().map(Effect::Send));
        let requests = self.app.take_requests().into_iter();
        self.effects.extend(
            requests.map(|(id, request)| Effect::Send(ClientMessage::Request(id, request))),
        );
        self.collect();
        if self.app.take_stale() {
            Step::Paint
        } else {
            Step::Exit
        }
    }

    fn spool(&mut self) {
        let held = self.app.held_texts();
        let saves = self.app.waiting_saves();
        let change =
            self.recorder
                .follow_all(self.app.client(), held, self.app.stranded_text(), &saves);
        self.effects.extend(change.map(Effect::Spool));
    }

    fn exit(&mut self) -> Step {
        // By now the front end has carried out the last change to the spool, or reported a failure.
        if matches!(self.phase, Phase::Running) && !self.recorder.is_suspended() {
            self.app.on_spooled();
            self.collect();
        }
        let Phase::Ending { exit, deadline } = &self.phase else {
            return Step::Wait;
        };
        let (problem, farewell, flush_until) = match exit {
            Exit::Leave(_) if self.app.is_owing() && self.now < *deadline => return Step::Wait,
            Exit::Leave(_) if self.app.must_ask_before_leaving() => {
                self.app.ask_before_leaving();
                self.phase = Phase::Running;
                return Step::Paint;
            }
            Exit::Leave(farewell) => {
                let problem = self.app.exit_problem();
                self.effects
                    .extend(self.app.leave().into_iter().map(Effect::Send));
                (problem, farewell.clone(), Some(*deadline))
            }
            Exit::Restart => (None, SUPERSEDED.into(), None),
            Exit::Fail(why) => (Some(why.clone()), String::new(), None),
        };
        let sequel = match exit {
            Exit::Restart => Some(Sequel::Restart(self.app.unsent_keys())),
            Exit::Leave(_) | Exit::Fail(_) => self.app.switch().cloned().map(Sequel::Session),
        };
        let mut sole_copies = self.app.sole_copies();
        if self.recorder.is_suspended() {
            sole_copies.extend(self.app.unstored_copies());
        }
        // An earlier failure has been reported, and there may be room by now.
        self.recorder.resume();
        self.spool();
        self.effects.push_back(Effect::Shutdown(Shutdown {
            flush_until,
            sole_copies,
            sequel,
            problem,
            farewell,
        }));
        self.phase = Phase::Done;
        Step::Wait
    }

    fn wait(&self) -> Effect {
        let (deadline, has_idle_work) = match self.phase {
            Phase::Running => (self.app.deadline(), self.app.can_rest()),
            Phase::Ending { deadline, .. } => (Some(deadline), false),
            Phase::Done => (None, false),
        };
        Effect::Wait {
            deadline,
            has_idle_work,
        }
    }

    /// Sends what a test has changed in the app directly.
    #[cfg(test)]
    pub(crate) fn touch(&mut self) {
        self.step = self.step.max(Step::Send);
    }
}
