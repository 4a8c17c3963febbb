//! One user performs the actions of the table at several cursors in two files, among delayed
//! messages, takeovers, daemon crashes, slow opens and another author's edits. Text and selections
//! end up as the reference editor says, and undoing everything restores the files.

use std::collections::BTreeSet;

use apex_editing::clip::Clip;
use apex_replica::journal::Checkpoint;
use apex_replica::limits::TRANSFER_MS;
use apex_replica::replica::views::Views;

use super::reference::{FENCE, Reference, outline};
use super::*;
use crate::input::{Definition, Motion};

const STEP_COUNT: usize = 150;
/// Actions that change the text in ways that the reference editor does not know.
const UNPREDICTED: [&str; 5] = [
    "complete",
    "execute",
    "execute-with-argument",
    "play-macro",
    "repeat-edit",
];
/// Actions that bring back an earlier text.
const HISTORIC: [&str; 2] = ["undo", "redo"];

#[derive(Clone, Copy, Debug, PartialEq)]
enum Step {
    /// Types a letter that is new to the session.
    Letter,
    Type(char),
    Paste,
    /// Performs a row of the table. In [`STEPS`], an empty name stands for any edit.
    Edit(&'static str),
    /// The same for the other rows. The user then waits, presses Esc and goes back to the file.
    Other(&'static str),
    SwitchFile,
    TakeOver(usize),
    Steal(usize),
    ForeignEdit,
    FinishLoading,
    Crash,
    Sync,
    Send(usize),
    Receive(usize),
}

/// Each step with its relative frequency. The number in a step is a UI; the user is at the first.
const STEPS: [(Step, usize); 24] = [
    (Step::Letter, 12),
    (Step::Type('('), 1),
    (Step::Type(')'), 1),
    (Step::Type('"'), 1),
    (Step::Paste, 1),
    (Step::Edit("newline"), 1),
    (Step::Edit("delete-back"), 2),
    (Step::Edit("cursor-left"), 2),
    (Step::Edit(""), 30),
    (Step::Other("undo"), 1),
    (Step::Other(""), 4),
    (Step::SwitchFile, 3),
    (Step::TakeOver(0), 3),
    (Step::TakeOver(1), 2),
    (Step::Steal(0), 1),
    (Step::Steal(1), 1),
    (Step::ForeignEdit, 4),
    (Step::FinishLoading, 2),
    (Step::Crash, 1),
    (Step::Sync, 16),
    (Step::Send(0), 12),
    (Step::Send(1), 12),
    (Step::Receive(0), 16),
    (Step::Receive(1), 16),
];

/// How much of a file the reference editor knows.
#[derive(Clone, Copy, PartialEq)]
enum Known {
    Selections,
    Text,
    /// The text is one that the file has had.
    History,
    Nothing,
}

struct File {
    path: &'static str,
    view: ViewId,
    original: String,
    reference: Reference,
    /// Every text that the file has had, without fences, unless some are unknown.
    history: Option<BTreeSet<String>>,
    /// Since the last pause, either the fences or the text near them may change, but not both.
    is_contested: bool,
    is_edited_at_fence: bool,
}

impl File {
    /// Opens a file whose second half, which may load late, is one long fence.
    fn open(world: &mut World, path: &'static str, ending: &str) -> Self {
        let part = "fn one(a) {\n    two(\"b c\", [one]);\n    // Two one\n}\nend\n\n";
        let parts = [part; 3].join(&format!("{FENCE}\n\n"));
        let original = (parts + &format!("{}\n", FENCE.repeat(30)).repeat(7)).replace('\n', ending);
        world.disk.insert(path.into(), original.clone());
        world.uis[0].app.open("", path);
        world.run();
        Self {
            path,
            view: world.uis[0].app.ws.focus.unwrap(),
            original,
            reference: Reference::new(path),
            history: Some(BTreeSet::new()),
            is_contested: false,
            is_edited_at_fence: false,
        }
    }

    /// Gives both editors the same text and new cursors.
    fn reset(&mut self, world: &mut World, text: &str, dice: &mut Dice) {
        self.reference.reset(text, dice);
        self.remember();
        (self.is_contested, self.is_edited_at_fence) = (!world.reading.is_empty(), false);
        let selections = self.reference.selections();
        world.uis[0].app.ws.set_selections(self.view, selections);
    }

    fn remember(&mut self) {
        if let Some(history) = &mut self.history {
            history.insert(self.reference.text().replace(FENCE, ""));
        }
    }

    /// Returns the text in the session, or on the disk if the file has been closed.
    fn text(&self, world: &World) -> String {
        let text = world.text_of(self.path);
        text.unwrap_or_else(|| world.disk[self.path].clone())
    }

    fn check(&mut self, world: &World, known: Known) {
        let (text, expected) = (self.text(world), self.reference.text());
        let bare = text.replace(FENCE, "");
        match (known, &self.history) {
            (Known::Selections, _) => assert_eq!(
                outline(&text, &world.uis[0].app.ws.selections(self.view)),
                outline(&expected, &self.reference.selections())
            ),
            (Known::Text, _) => assert_eq!(bare, expected.replace(FENCE, "")),
            (Known::History, Some(history)) => assert!(history.contains(&bare), "{bare:?} is new"),
            (Known::History | Known::Nothing, _) => self.history = None,
        }
    }
}

struct Run {
    world: World,
    dice: Dice,
    actions: Vec<Definition>,
    /// What survives a crash.
    stored: Checkpoint,
    /// The first has the focus.
    files: [File; 2],
    clip: Clip,
    steps: Vec<Step>,
    /// The letters typed since the last pause.
    typed: Vec<char>,
    /// Whether the user was told of a conflict since the last pause.
    has_conflict: bool,
    conflict_count: usize,
    pause_count: usize,
}

impl Run {
    fn new(seed: u64) -> Self {
        let (mut world, mut dice) = (World::new(130, 14), Dice(seed));
        // Tab would accept from the menu, which appears only while the UI leads.
        let (key, value) = ("completion.auto".into(), Some("off".into()));
        let node = world.authority.node_mut();
        node.append_meta(MetaOp::Setting { key, value }).unwrap();
        world.pass(1);
        world.is_slow = seed.is_multiple_of(2);
        let behind = File::open(&mut world, "/t/unix.rs", "\n");
        let mut files = [File::open(&mut world, "/t/dos.md", "\r\n"), behind];
        world.is_slow = false;
        for file in &mut files {
            file.reset(&mut world, &file.original.clone(), &mut dice);
        }
        world.join(130, 14, Takeover::Transfer);
        world.uis[1].app.ws.set_focus(ViewId::Top);
        Self {
            stored: world.checkpoint(),
            world,
            dice,
            actions: default_keymap().actions().to_vec(),
            files,
            clip: Clip::default(),
            steps: Vec::new(),
            typed: Vec::new(),
            has_conflict: false,
            conflict_count: 0,
            pause_count: 0,
        }
    }

    fn sync(&mut self) {
        self.stored = self.world.authority.checkpoint();
        self.world.authority.take_items();
        self.world.sync_journal_to(self.stored.upto);
    }

    /// Restarts the daemon. Messages in transit and items that were not stored are lost.
    fn crash(&mut self) {
        let (world, uis) = (&mut self.world, [0, 1]);
        uis.into_iter().for_each(|ui| world.lose_connection(ui));
        self.stored = world.replace_daemon(self.stored.clone());
        for ui in uis {
            let hello = world.hello(ui);
            world.uis[ui].to_daemon.insert(0, hello);
        }
    }

    /// Lengthens a fence that has blank lines around it, if there is one.
    fn foreign_edit(&mut self) -> Option<()> {
        let file = Some(&mut self.files[self.dice.below(2)]).filter(|it| !it.is_edited_at_fence)?;
        let state = self.world.authority.node().state();
        let buffer = state.buffer_named(file.path)?;
        let target = state.buffer(buffer)?;
        let text = target.text();
        let line = |number| text.slice(text.line_content(text.line_start(number)));
        let is_fence = |n: &u64| {
            let around = [line(n - 1), line(*n).replace(FENCE, ""), line(n + 1)];
            !line(*n).is_empty() && around.concat().is_empty()
        };
        let fences: Vec<_> = (1..text.line_count()).filter(is_fence).collect();
        let q = text.line_start(*fences.get(self.dice.below(fences.len().max(1)))?);
        let changes = vec![Change::Edit {
            buffer,
            base: target.version(),
            splices: vec![Splice::new(Span::at(q), FENCE)],
        }];
        file.is_contested = true;
        let (world, mut out) = (&mut self.world, Vec::new());
        world
            .authority
            .propose_as_server(world.now, changes, &mut out);
        world.deliver(out);
        Some(())
    }

    fn input(&self, name: &str) -> Input {
        let action = self.actions.iter().find(|action| action.name == name);
        action.unwrap().input.clone()
    }

    /// Makes an edit in both editors, if its result does not depend on timing.
    fn edit(&mut self, name: &str, input: Input) -> bool {
        let (file, Input::Edit(edit)) = (&mut self.files[0], &input) else {
            return false;
        };
        let screen = (&self.world.uis[0].app.ws, file.view);
        let prediction = file.reference.predict(screen, (name, edit), &self.clip);
        let Some(prediction) = prediction.filter(|it| !(it.is_at_fence && file.is_contested))
        else {
            return false;
        };
        file.is_edited_at_fence |= prediction.is_at_fence;
        file.reference.commit(prediction, &mut self.clip);
        file.remember();
        self.world.update(0, Event::Input(input));
        true
    }

    fn perform(&mut self, name: &str) {
        let known = if UNPREDICTED.contains(&name) {
            self.pause(Known::Selections);
            Known::Nothing
        } else if HISTORIC.contains(&name) {
            Known::History
        } else {
            Known::Text
        };
        let input = self.input(name);
        self.world.update(0, Event::Input(input));
        // Vim keys have a test of their own.
        self.world.uis[0].app.ws.own_vim_keys = None;
        self.pause(known);
    }

    fn focus(&mut self) {
        self.world.uis[0].app.ws.set_focus(self.files[0].view);
        self.world.update(0, Event::Due);
    }

    /// Returns whether the step was possible.
    fn take(&mut self, step: Step) -> bool {
        let (world, letter) = (&mut self.world, ('一'..).nth(self.steps.len()).unwrap());
        if matches!(step, Step::TakeOver(1) | Step::Steal(1)) {
            // Any cursors of the other user's would become the session's.
            world.uis[1].app.ws.pending.views = Views::default();
        }
        match step {
            Step::Letter => {
                self.typed.push(letter);
                return self.edit("", Input::typed(letter));
            }
            Step::Paste => {
                self.typed.push(letter);
                return self.edit("", Input::Edit(Edit::Insert(format!("{letter}\u{301}"))));
            }
            Step::Type(c) => return self.edit("", Input::typed(c)),
            Step::Edit(name) => return self.edit(name, self.input(name)),
            // The session would remember it, and vim keys have a test of their own.
            Step::Other("toggle-vim-keys") => return false,
            Step::Other(name) => self.perform(name),
            Step::SwitchFile => {
                self.files.reverse();
                self.focus();
            }
            Step::TakeOver(ui) => world.update(ui, Event::Input(Input::action("take-over"))),
            Step::Steal(ui) if !world.uis[ui].app.ws.session.is_offline() => {
                let session = &mut world.uis[ui].app.ws.session;
                session.outbox.push(Client::take_over(true));
            }
            Step::ForeignEdit => return self.foreign_edit().is_some(),
            Step::FinishLoading if !world.reading.is_empty() => {
                world.read_on();
                self.sync();
            }
            // The tests' host cannot resume a load.
            Step::Crash if world.reading.is_empty() => self.crash(),
            Step::Sync => self.sync(),
            Step::Send(ui) => {
                for message in world.sent(ui) {
                    world.tell_daemon(ui, message);
                }
            }
            Step::Receive(ui) => {
                for _ in 0..=self.dice.below(6) {
                    if let Some(message) = world.uis[ui].from_daemon.pop_front() {
                        world.update(ui, Event::Message(message));
                        self.has_conflict |= shows_conflict(world);
                    }
                }
            }
            Step::Steal(_) | Step::FinishLoading | Step::Crash => return false,
        }
        true
    }

    /// Delivers all messages, and lets every timeout pass.
    fn settle(&mut self) {
        if self.take(Step::FinishLoading) {
            self.steps.push(Step::FinishLoading);
        }
        for ms in [0, TRANSFER_MS, TRANSFER_MS, TRANSFER_MS, TRANSFER_MS] {
            self.world.pass(ms);
            self.has_conflict |= shows_conflict(&self.world);
        }
        self.sync();
    }

    /// Waits, compares the editors, and lets both continue from the real text.
    fn pause(&mut self, mut known: Known) {
        self.settle();
        if known != Known::Selections {
            for name in ["Shift-F2", "Esc", "Esc"] {
                self.world.update(0, Event::Input(key(name)));
            }
            self.world.run();
        }
        assert!(!self.world.uis[0].app.is_owing(), "input is still pending");
        self.world.check_hashes();
        self.clip = self.world.uis[0].app.router.clipboard.clip().clone();
        if std::mem::take(&mut self.has_conflict) {
            if matches!(known, Known::Selections | Known::Text) {
                self.check_letters();
            }
            (known, self.conflict_count) = (Known::Nothing, self.conflict_count + 1);
        }
        for index in 0..self.files.len() {
            self.files[index].check(&self.world, known);
            self.reopen(index);
        }
        for file in &mut self.files {
            let text = file.text(&self.world);
            file.reset(&mut self.world, &text, &mut self.dice);
        }
        self.typed.clear();
        self.pause_count += 1;
        self.focus();
        self.world.run();
        self.sync();
    }

    /// After a conflict, each letter is in a file, in `+Recovered` or on the clipboard.
    fn check_letters(&self) {
        let mut kept = self.world.text_of("/t/+Recovered").unwrap_or_default() + self.clip.text();
        kept.extend(self.files.iter().map(|file| file.text(&self.world)));
        let expected: String = self.files.iter().map(|it| it.reference.text()).collect();
        for &letter in self.typed.iter().filter(|it| expected.contains(**it)) {
            assert!(kept.contains(letter), "{letter} is lost: {kept:?}");
        }
    }

    /// Gives a file a window again, if an action has closed it.
    fn reopen(&mut self, index: usize) {
        let File { path, view, .. } = self.files[index];
        if self.world.uis[0].app.ws.text(view).is_some() {
            return;
        }
        if self.world.text_of(path).is_none() {
            self.files[index].original = self.world.disk[path].clone();
        }
        self.take(Step::TakeOver(0));
        self.settle();
        self.world.uis[0].app.open("", path);
        self.world.run();
        self.files[index].view = self.world.uis[0].app.ws.focus.unwrap();
    }

    fn play(&mut self, steps: &[Step]) {
        for &step in steps {
            self.steps.push(step);
            if !self.take(step) {
                self.steps.pop();
            }
            self.has_conflict |= shows_conflict(&self.world);
            if self.has_conflict {
                self.pause(Known::Text);
            }
        }
        self.pause(Known::Selections);
    }

    fn check_undo(&mut self) {
        // If the other UI has restored a foreign edit that a crash lost, it owns that edit.
        if self.steps.contains(&Step::Crash) {
            self.world.tell_daemon(1, ClientMessage::Detach);
            self.world.uis.pop();
        }
        self.take(Step::TakeOver(0));
        self.settle();
        for file in &self.files {
            self.world.uis[0].app.ws.set_focus(file.view);
            for _ in 0..2 * STEP_COUNT {
                if self.world.can_undo(file.view) {
                    self.world.update(0, Event::Input(key("Ctrl-Z")));
                }
            }
            self.world.run();
            assert_eq!(self.world.text_in(file.view), file.original, "after Undo");
        }
        self.world.check_hashes();
    }
}

fn shows_conflict(world: &World) -> bool {
    let complaint = world.uis[0].app.complaint();
    complaint.is_some_and(|text| text.contains("conflicted"))
}

/// Returns the finished run, or the message of the check that failed.
fn attempt(seed: u64, steps: &[Step]) -> Result<Run, String> {
    let checked = catch_unwind(|| {
        let mut run = Run::new(seed);
        run.play(steps);
        run.check_undo();
        run
    });
    checked.map_err(|panic| match panic.downcast::<&str>() {
        Ok(message) => (*message).to_owned(),
        Err(panic) => *panic.downcast().unwrap_or_default(),
    })
}

/// Removes the steps that a failure does not need, and describes it.
fn shrink(seed: u64, mut steps: Vec<Step>) -> String {
    for len in [64, 16, 4, 1] {
        for start in (0..steps.len()).step_by(len).rev() {
            let mut fewer = steps.clone();
            fewer.drain(start..steps.len().min(start + len));
            if attempt(seed, &fewer).is_err() {
                steps = fewer;
            }
        }
    }
    let message = attempt(seed, &steps).err().unwrap_or_default();
    format!("seed {seed}: {steps:?}\n{message}")
}

/// Returns the steps of each session. The rows of the table take turns, so that all are used.
fn sessions(excluded: &[Step]) -> impl FnMut(u64) -> Vec<Step> + use<> {
    let allowed = STEPS.iter().filter(|(step, _)| !excluded.contains(step));
    let weighted: Vec<_> = allowed
        .flat_map(|&(step, weight)| vec![step; weight])
        .collect();
    let (mut edits, mut others) = (Vec::new(), Vec::new());
    for action in default_keymap().actions() {
        match &action.input {
            input if input.kind() == Kind::Exit => {}
            // A page depends on the layout.
            Input::Edit(Edit::Move(page) | Edit::Extend(page))
                if matches!(page, Motion::PageUp | Motion::PageDown) =>
            {
                others.push(action.name);
            }
            Input::Edit(_) => edits.push(action.name),
            _ => others.push(action.name),
        }
    }
    let mut others = others.into_iter().cycle();
    move |seed| {
        let mut dice = Dice(seed);
        let draw = |_| match dice.of(&weighted) {
            Step::Edit("") => Step::Edit(dice.of(&edits)),
            Step::Other("") => Step::Other(others.next().unwrap()),
            step => step,
        };
        (0..STEP_COUNT).map(draw).collect()
    }
}

fn check_sessions(seed_count: u64, excluded: &[Step]) {
    let (mut taken, mut conflict_count, mut pause_count) = (Vec::new(), 0, 0);
    let last = seeds(seed_count).into_iter().max().unwrap();
    let steps_of = Vec::from_iter((0..=last).map(sessions(excluded)));
    check_seeds(seed_count, |seed| {
        let steps = steps_of[usize::try_from(seed).unwrap()].clone();
        let run = attempt(seed, &steps).unwrap_or_else(|_| panic!("{}", shrink(seed, steps)));
        conflict_count += run.conflict_count;
        pause_count += run.pause_count;
        taken.extend(run.steps);
    });
    for (step, _) in STEPS {
        let is_exempt =
            excluded.contains(&step) || matches!(step, Step::Edit("") | Step::Other(""));
        assert!(
            is_exempt || taken.contains(&step),
            "{step:?} never happened"
        );
    }
    let is_rare = conflict_count < pause_count / 8;
    assert!(
        is_rare,
        "{conflict_count} of {pause_count} pauses were for a conflict"
    );
}

#[test]
fn actions_land_in_place_across_orderly_takeovers() {
    check_sessions(8, &[Step::Steal(0), Step::Steal(1), Step::Crash]);
}

#[test]
fn actions_land_in_place_across_steals_and_crashes() {
    check_sessions(20, &[]);
}

#[test]
fn a_file_that_passes_to_another_ui_is_not_taken_for_one_that_is_being_read() {
    let released = [Step::TakeOver(1), Step::Send(1), Step::Receive(0)];
    let acted = [Step::Edit("select-end"), Step::SwitchFile];
    Run::new(3).play(&[&[Step::Other("undo")], &released[..], &acted].concat());
}
