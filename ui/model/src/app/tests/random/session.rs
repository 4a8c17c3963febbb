//! One user types at several cursors in two files, among delayed messages, takeovers, daemon
//! crashes, slow opens and another author's edits. The keys land where a plain line editor puts
//! them, and undoing everything restores the files.

use std::panic::catch_unwind;

use apex_core::journal::{Checkpoint, Kept};
use apex_core::limits::TRANSFER_MS;

use super::*;

const STEP_COUNT: usize = 150;
/// The user types between `>` and `<` on this many lines at once.
const CURSOR_COUNT: usize = 3;
/// What the other author inserts, always just before a `>`.
const FOREIGN: &str = "#";

#[derive(Clone, Copy, Debug, PartialEq)]
enum Step {
    Type,
    Paste,
    Key(&'static str),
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
const STEPS: [(Step, usize); 21] = [
    (Step::Type, 16),
    (Step::Paste, 2),
    (Step::Key("Enter"), 2),
    (Step::Key("Backspace"), 3),
    (Step::Key("Delete"), 2),
    (Step::Key("Left"), 4),
    (Step::Key("Right"), 2),
    (Step::Key("Shift-Left"), 2),
    (Step::SwitchFile, 3),
    (Step::TakeOver(0), 2),
    (Step::TakeOver(1), 2),
    (Step::Steal(0), 1),
    (Step::Steal(1), 1),
    (Step::ForeignEdit, 3),
    (Step::FinishLoading, 3),
    (Step::Crash, 1),
    (Step::Sync, 16),
    (Step::Send(0), 12),
    (Step::Send(1), 12),
    (Step::Receive(0), 16),
    (Step::Receive(1), 16),
];

/// The reference model: what is between each `>` and `<`.
#[derive(Default)]
struct Field {
    clusters: Vec<String>,
    head: usize,
    /// How many clusters after the head are selected.
    selected: usize,
}

impl Field {
    fn replace(&mut self, cluster: Option<&str>) {
        let at = self.head..self.head + self.selected;
        self.clusters.splice(at, cluster.map(str::to_owned));
        self.head += usize::from(cluster.is_some());
        self.selected = 0;
    }

    /// Returns false, and does nothing, if the key would leave the field.
    fn press(&mut self, key: &str, ending: &str) -> bool {
        let (has_left, has_right) = (self.head > 0, self.head < self.clusters.len());
        match (key, self.selected) {
            ("Enter", _) => self.replace(Some(ending)),
            ("Backspace" | "Delete", 1..) => self.replace(None),
            ("Left", 1..) => self.selected = 0,
            ("Right", 1..) => self.head += std::mem::take(&mut self.selected),
            ("Backspace", 0) if has_left => {
                self.head -= 1;
                self.clusters.remove(self.head);
            }
            ("Delete", 0) if has_right => drop(self.clusters.remove(self.head)),
            ("Left", 0) if has_left => self.head -= 1,
            ("Right", 0) if has_right => self.head += 1,
            ("Shift-Left", _) if has_left => {
                self.head -= 1;
                self.selected += 1;
            }
            _ => return false,
        }
        true
    }
}

struct File {
    path: &'static str,
    ending: &'static str,
    view: ViewId,
    field: Field,
    /// Every letter that was typed here. No letter is typed twice in a session.
    typed: Vec<char>,
}

/// Returns a file's text. Its second half, which loads late, has no fields.
fn contents(field: &str, ending: &str) -> String {
    format!(">{field}<{ending}").repeat(CURSOR_COUNT) + &format!("tail{ending}").repeat(6)
}

impl File {
    /// Opens the file and puts a cursor in each field.
    fn open(world: &mut World, path: &'static str, ending: &'static str) -> Self {
        world.disk.insert(path.into(), contents("", ending));
        world.uis[0].app.open("", path);
        world.run();
        world.act(0, "key Right");
        world.act(0, &"key Ctrl-Alt-Down\n".repeat(CURSOR_COUNT - 1));
        Self {
            path,
            ending,
            view: world.uis[0].app.ws.focus.unwrap(),
            field: Field::default(),
            typed: Vec::new(),
        }
    }
}

struct Run {
    world: World,
    dice: Dice,
    /// What survives a crash.
    stored: Checkpoint,
    /// The first has the focus.
    files: [File; 2],
    steps: Vec<Step>,
    /// Whether the user was told of a conflict, and so has stopped typing.
    has_conflict: bool,
    /// How many of the other author's edits were there to undo.
    foreign_count: usize,
}

impl Run {
    fn new(seed: u64) -> Self {
        let mut world = World::new(80, 40);
        world.is_slow = seed.is_multiple_of(2);
        let behind = File::open(&mut world, "/t/unix", "\n");
        let focused = File::open(&mut world, "/t/dos", "\r\n");
        world.join(80, 40, Takeover::Transfer);
        let stored = world.checkpoint();
        Self {
            world,
            dice: Dice(seed),
            stored,
            files: [focused, behind],
            steps: Vec::new(),
            has_conflict: false,
            foreign_count: 0,
        }
    }

    fn sync(&mut self) {
        self.stored = self.world.authority.checkpoint();
        self.world.authority.take_items();
        self.world.sync_journal_to(self.stored.upto);
    }

    /// Restarts the daemon. Messages in transit and items that were not stored are lost.
    fn crash(&mut self) {
        let world = &mut self.world;
        let incarnation = Incarnation(uuid::Uuid::from_u128(100 + self.steps.len() as u128));
        let (checkpoint, items) = (self.stored.clone(), Vec::new());
        let kept = Kept { checkpoint, items };
        world.authority = Authority::recover(kept, incarnation, world.now).unwrap();
        self.stored = world.authority.begin_journal();
        for ui in 0..world.uis.len() {
            world.lose_connection(ui);
            let hello = world.hello(ui);
            world.uis[ui].to_daemon.insert(0, hello);
        }
        // A session admits no client before its journal has started.
        world.sync_journal_to(self.stored.upto);
    }

    fn foreign_edit(&mut self) {
        let state = self.world.authority.node().state();
        let buffer = state
            .buffer_named(self.files[self.dice.below(2)].path)
            .unwrap();
        let target = state.buffer(buffer).unwrap();
        let text = target.text().to_string();
        let starts = (0..).zip(text.chars()).filter(|(_, c)| *c == '>');
        let (q, _) = self.dice.of(&starts.collect::<Vec<_>>());
        let changes = vec![Change::Edit {
            buffer,
            base: target.version(),
            splices: vec![Splice::new(Span::at(q), FOREIGN)],
        }];
        let (world, mut out) = (&mut self.world, Vec::new());
        world
            .authority
            .propose_as_server(world.now, changes, &mut out);
        world.deliver(out);
    }

    /// Returns whether the step was possible.
    fn take(&mut self, step: Step) -> bool {
        let (world, file) = (&mut self.world, &mut self.files[0]);
        let letter = ('一'..).nth(self.steps.len()).unwrap();
        match step {
            Step::Type => {
                file.typed.push(letter);
                file.field.replace(Some(&letter.to_string()));
                world.update(0, Event::Input(Input::typed(letter)));
            }
            Step::Paste => {
                let cluster = format!("{letter}\u{301}");
                file.typed.push(letter);
                file.field.replace(Some(&cluster));
                world.update(0, Event::Input(Input::Edit(Edit::Insert(cluster))));
            }
            Step::Key(name) if file.field.press(name, file.ending) => {
                world.update(0, Event::Input(key(name)));
            }
            Step::SwitchFile => {
                self.files.reverse();
                world.uis[0].app.ws.set_focus(self.files[0].view);
            }
            Step::TakeOver(ui) => world.update(ui, Event::Input(Input::action("take-over"))),
            Step::Steal(ui) if !world.uis[ui].app.ws.session.is_offline() => {
                let session = &mut world.uis[ui].app.ws.session;
                session.outbox.push(Client::take_over(true));
            }
            Step::ForeignEdit => self.foreign_edit(),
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
            Step::Key(_) | Step::Steal(_) | Step::FinishLoading | Step::Crash => return false,
        }
        true
    }

    fn deliver_all(&mut self) {
        for _ in 0..8 {
            self.sync();
            for step in [0, 1]
                .map(Step::Receive)
                .into_iter()
                .chain([0, 1].map(Step::Send))
            {
                self.take(step);
            }
        }
        self.world.run();
        self.has_conflict |= shows_conflict(&self.world);
    }

    fn play(&mut self, steps: &[Step]) {
        for &step in steps {
            self.steps.push(step);
            if !self.take(step) {
                self.steps.pop();
            }
            self.has_conflict |= shows_conflict(&self.world);
            if self.has_conflict {
                break;
            }
        }
        self.take(Step::FinishLoading);
        for _ in 0..4 {
            self.deliver_all();
            self.world.pass(TRANSFER_MS);
        }
        self.deliver_all();
        assert!(!self.world.uis[0].app.is_owing(), "input is still pending");
        self.world.check_hashes();
    }

    fn check_keys(&self) {
        let recovered = self.world.text_of("/t/+Recovered").unwrap_or_default();
        for (file, other) in self.files.iter().zip(self.files.iter().rev()) {
            let text = self.world.text_of(file.path).unwrap().replace(FOREIGN, "");
            let field = file.field.clusters.concat();
            if !self.has_conflict {
                assert_eq!(text, contents(&field, file.ending));
                // A crash can overtake the other author's edit too, which is then recovered.
                assert!(!recovered.contains(&file.typed[..]), "{recovered:?}");
            }
            assert!(!text.contains(&other.typed[..]), "wrong file: {text:?}");
            for &letter in &file.typed {
                let count = text.matches(letter).count();
                assert!(count <= CURSOR_COUNT, "{letter} is doubled: {text:?}");
                let is_kept = count == CURSOR_COUNT || recovered.contains(letter);
                let is_lost = field.contains(letter) && !is_kept;
                assert!(!is_lost, "{letter} is lost: {text:?}, {recovered:?}");
            }
        }
    }

    fn check_undo(&mut self) {
        self.take(Step::TakeOver(0));
        self.deliver_all();
        for index in 0..self.files.len() {
            let File { view, ending, .. } = self.files[index];
            self.foreign_count += self.world.text_in(view).matches(FOREIGN).count();
            self.world.uis[0].app.ws.set_focus(view);
            for _ in 0..STEP_COUNT {
                if self.world.can_undo(view) {
                    self.world.update(0, Event::Input(key("Ctrl-Z")));
                    self.world.run();
                }
            }
            assert_eq!(self.world.text_in(view), contents("", ending), "after Undo");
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
        run.check_keys();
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
    for len in [16, 4, 1, 1] {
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

fn check_sessions(seed_count: u64, excluded: &[Step]) {
    let allowed = STEPS.iter().filter(|(step, _)| !excluded.contains(step));
    let weighted: Vec<_> = allowed
        .flat_map(|&(step, weight)| vec![step; weight])
        .collect();
    let (mut taken, mut conflict_count, mut foreign_count) = (Vec::new(), 0, 0);
    for seed in seeds(seed_count) {
        let mut dice = Dice(seed);
        let steps: Vec<_> = (0..STEP_COUNT).map(|_| dice.of(&weighted)).collect();
        let run = attempt(seed, &steps).unwrap_or_else(|_| panic!("{}", shrink(seed, steps)));
        conflict_count += u64::from(run.has_conflict);
        foreign_count += run.foreign_count;
        taken.extend(run.steps);
    }
    for step in weighted {
        assert!(taken.contains(&step), "{step:?} never happened");
    }
    assert!(foreign_count > 0, "no foreign edit was applied");
    let is_rare = conflict_count < seeds(seed_count).end / 4;
    assert!(is_rare, "{conflict_count} sessions ended in a conflict");
}

#[test]
fn keys_land_in_place_across_orderly_takeovers() {
    check_sessions(20, &[Step::Steal(0), Step::Steal(1), Step::Crash]);
}

#[test]
fn typing_lands_in_place_across_steals_and_crashes() {
    // Without motions, there is never anything for Delete to erase.
    check_sessions(
        20,
        &["Left", "Right", "Shift-Left", "Delete"].map(Step::Key),
    );
}

#[test]
fn keys_land_in_place_across_steals_and_crashes() {
    check_sessions(30, &[]);
}
