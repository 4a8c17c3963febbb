//! What happens in a world: a list of decisions that its seed makes before the world begins, so
//! that one of them can be left out and the others stay as they are.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use crate::random::Random;

macro_rules! kinds {
    ($($(#[$doc:meta])* $name:ident $word:literal $weight:literal;)*) => {
        /// What can happen; each kind is on or off for a seed.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
        pub enum Kind {
            $($(#[$doc])* $name,)*
        }

        impl Kind {
            /// Every kind.
            pub const ALL: &[Self] = &[$(Self::$name),*];

            /// Returns its word, as the command line takes it.
            #[must_use]
            pub const fn word(self) -> &'static str {
                match self {
                    $(Self::$name => $word,)*
                }
            }

            /// How often it comes where it is on, beside the others.
            const fn weight(self) -> u64 {
                match self {
                    $(Self::$name => $weight,)*
                }
            }
        }
    };
}

kinds! {
    /// A user types some characters.
    Type "type" 20;
    /// A user erases characters before the cursor.
    Erase "erase" 8;
    /// A user cuts a span.
    Cut "cut" 5;
    /// A user pastes a text over the selection.
    Paste "paste" 4;
    /// A user selects.
    Select "select" 10;
    /// A user undoes.
    Undo "undo" 7;
    /// A user redoes.
    Redo "redo" 8;
    /// A user makes an empty window.
    New "new" 4;
    /// A user opens a file.
    Open "open" 4;
    /// A user puts a file.
    Put "put" 6;
    /// A user gets a file again.
    Get "get" 2;
    /// A user closes a window.
    Close "close" 2;
    /// A user shows a text twice.
    Zerox "zerox" 3;
    /// A user runs a command.
    Run "run" 2;
    /// A UI asks for the session.
    TakeOver "takeover" 4;
    /// A UI takes the session at once.
    Steal "steal" 2;
    /// A UI or a tool leaves.
    Leave "leave" 2;
    /// A UI or a tool joins, where none is.
    Join "join" 4;
    /// A UI joins to watch.
    Watch "watch" 1;
    /// A tool proposes an edit of what it sees.
    Propose "propose" 14;
    /// A tool proposes an edit of a version that it saw before.
    Stale "stale" 4;
    /// A tool annotates.
    Annotate "annotate" 4;
    /// A tool writes a board, or adds to a scratch text.
    Board "board" 2;
    /// A tool proposes edits of several texts, all or none.
    Both "both" 3;
    /// A tool proposes edits of several texts, each for itself.
    Each "each" 2;
    /// A tool says a proposal again that it has made before.
    Repeat "repeat" 3;
    /// A tool asks to lead a text, or types into the one that it leads.
    Lead "lead" 6;
    /// The host lets a tool lead texts, or not.
    Grant "grant" 2;
    /// Another program writes a file.
    Disk "disk" 1;
    /// A user makes a column.
    NewColumn "newcol" 3;
    /// A user closes a column with all its windows.
    DelColumn "delcol" 1;
    /// A user moves a window, to another column or in its own.
    Move "move" 4;
    /// A user moves a column.
    MoveColumn "move-column" 2;
    /// A user makes windows or columns larger and smaller.
    Resize "resize" 3;
    /// A user sorts the windows of a column.
    Sort "sort" 2;
    /// A user scrolls a text.
    Scroll "scroll" 4;
    /// A user gives another text the keyboard.
    Focus "focus" 3;
    /// A user types in a tag.
    TypeTag "type-tag" 6;
    /// A user types another name in a tag.
    NameTag "name-tag" 3;
    /// A user gives a text another name by a command.
    Name "name" 2;
    /// A party sets a setting of the session, or removes one.
    Setting "setting" 2;
    /// A party tells the user something, or takes that back.
    Notice "notice" 2;
    /// A party makes a plumb rule, or removes one.
    Rule "rule" 2;
    /// A party says that something was executed, or claims it.
    Execute "execute" 2;
    /// A user changes several texts by one command.
    Script "script" 3;
    /// A user sends a part of a text through a command of the shell.
    Pipe "pipe" 3;
    /// A user types one key of a long run, while others type in the same text.
    Key "key" 0;
    /// Messages take their time.
    Delay "fault-delay" 0;
    /// A stream stands still for a while.
    Stall "fault-stall" 5;
    /// A connection breaks, at any byte of what is under way.
    Break "fault-break" 2;
    /// A connection breaks, and one side does not hear of it for long.
    HalfOpen "fault-half-open" 1;
    /// Connections are refused for a while.
    Refuse "fault-refuse" 1;
    /// A reader is so slow that the daemon forgets what it has for him.
    Slow "fault-slow" 2;
    /// A party's process ends without a word.
    Crash "fault-crash" 2;
    /// A party stands still.
    Freeze "fault-freeze" 3;
    /// The daemon's clock jumps ahead.
    Jump "fault-jump" 1;
    /// The daemon's clock is slow or fast.
    Drift "fault-drift" 0;
    /// The file system takes its time.
    SlowDisk "fault-slow-disk" 0;
    /// Bytes arrive in other pieces than they were sent in.
    Split "fault-split" 0;
    /// A party whose connection ended comes back on another one, with what it had.
    Back "fault-back" 0;
    /// The disk with the journal writes and syncs late.
    LateDisk "fault-late-disk" 0;
    /// The disk with the journal stands still for a while.
    StallDisk "fault-stall-disk" 0;
    /// The daemon's process is killed, and another run of it goes on.
    KillDaemon "fault-kill-daemon" 0;
    /// The power fails: what was not synced may be lost, and parties on the same machine end.
    CutPower "fault-cut-power" 0;
    /// The disk with the journal is full for a while, or fails to sync.
    FailDisk "fault-fail-disk" 0;
    /// The clocks of screens and tools are slow or fast.
    PartyDrift "fault-party-drift" 0;
    /// The clock of a screen or a tool jumps ahead.
    PartyJump "fault-party-jump" 2;
    /// The clock of any party, the daemon's too, stands still for a while.
    StopClock "fault-stop-clock" 2;
}

/// The first seed whose world has up to four UIs, which type in one file at the same time.
pub const CROWDED_SEED: u64 = 1_000_000_000;
/// The first seed whose users only edit the sections of one file.
pub const MERGING_SEED: u64 = 2_000_000_000;

/// The index of the first key of a run, above all other decisions.
const KEY_INDEX: usize = 4000;
/// The index of the first decision of the further kinds, above the decisions about the disk.
const FURTHER_INDEX: usize = 2000;
/// The index of the first decision about scripts, above those of the further kinds.
const SCRIPTED_INDEX: usize = 3000;
/// How many a world has at most of the further kinds, and about scripts.
const FURTHER_COUNT_MAX: usize = 60;

/// Faults of the journal's disk that come at times of their own.
const DISK_STEPS: [Kind; 4] = [
    Kind::StallDisk,
    Kind::KillDaemon,
    Kind::CutPower,
    Kind::FailDisk,
];
/// The index of the first decision about the disk, above those of all others.
const DISK_INDEX: usize = 1000;
/// How often each fault of the disk comes at most.
const DISK_STEP_COUNT_MAX: usize = 3;

impl Kind {
    /// Returns whether it is a fault and no act.
    #[must_use]
    pub fn is_fault(self) -> bool {
        self >= Self::Delay
    }

    /// Returns whether a sharing UI does it only once it has the lead.
    pub(crate) fn is_command(self) -> bool {
        (Self::Undo..=Self::Run).contains(&self)
            || (Self::NewColumn..=Self::Sort).contains(&self)
            || (Self::NameTag..=Self::Name).contains(&self)
            || self.is_scripted()
    }

    fn is_about_merging(self) -> bool {
        self <= Self::Paste
            || (Self::TakeOver..=Self::Join).contains(&self)
            || self == Self::Disk
            || self.is_fault()
    }

    /// Returns whether it is one of the further kinds, which come at times of their own.
    fn is_further(self) -> bool {
        (self > Self::Disk && self < Self::Script) || self >= Self::PartyDrift
    }

    /// Returns whether it is about scripts, which come at times of their own too.
    const fn is_scripted(self) -> bool {
        matches!(self, Self::Script | Self::Pipe)
    }

    /// Returns which of the streams of a seed it is drawn from: a kind that came later has one of
    /// its own, so that the decisions of a seed are the same without it.
    fn stream(self) -> usize {
        match self {
            _ if self.is_scripted() => 3,
            _ if self.is_further() => 2,
            _ if self > Self::SlowDisk => 1,
            _ => 0,
        }
    }
}

impl fmt::Display for Kind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.word())
    }
}

impl std::str::FromStr for Kind {
    type Err = String;

    fn from_str(word: &str) -> Result<Self, String> {
        let found = Self::ALL.iter().find(|kind| kind.word() == word);
        found.copied().ok_or_else(|| {
            let words: Vec<&str> = Self::ALL.iter().map(|kind| kind.word()).collect();
            format!("no kind `{word}`; the kinds are {}", words.join(" "))
        })
    }
}

/// One decision.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Step {
    pub(crate) at_us: u64,
    pub(crate) kind: Kind,
    /// Which of the slots that it may be about.
    pub(crate) slot: u64,
    /// What it draws from: its own, so that leaving out another step changes nothing here.
    pub(crate) salt: u64,
}

/// Which part of a seed's decisions is carried out.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Choice {
    /// Kinds that are off.
    pub off: BTreeSet<Kind>,
    /// The indices of the decisions that are kept; all if none are named.
    pub kept: Option<BTreeSet<usize>>,
}

/// All that is decided before a world begins.
#[derive(Clone, Debug)]
pub(crate) struct Plan {
    pub(crate) seed: u64,
    pub(crate) ui_count: usize,
    pub(crate) tool_count: usize,
    pub(crate) kinds: BTreeSet<Kind>,
    pub(crate) steps: Vec<(usize, Step)>,
    /// When faults stop.
    pub(crate) end_us: u64,
}

impl Plan {
    pub(crate) fn new(seed: u64, choice: &Choice) -> Self {
        let mut streams = [1, 3, 7, 8].map(|part| Random::of(seed, part));
        let random = &mut streams[0];
        let is_calm = random.percent(10);
        let ui_count = 2 + random.index(if seed < CROWDED_SEED { 2 } else { 3 });
        let tool_count = if seed < MERGING_SEED {
            random.index(3)
        } else {
            0
        };
        let (mut kinds, mut further) = (BTreeMap::new(), BTreeMap::new());
        let mut scripted = BTreeMap::new();
        for kind in Kind::ALL.iter().filter(|kind| **kind != Kind::Key) {
            let random = &mut streams[kind.stream()];
            let (is_on, rate) = (random.percent(60), 1 + random.below(4));
            let is_needed = matches!(kind, Kind::Type | Kind::Join);
            let is_possible = seed < MERGING_SEED || kind.is_about_merging();
            if (is_on || is_needed) && is_possible && !(is_calm && kind.is_fault()) {
                let list = match kind.stream() {
                    3 => &mut scripted,
                    2 => &mut further,
                    _ => &mut kinds,
                };
                list.insert(*kind, kind.weight() * rate);
            }
        }
        let [mut random, _, mut random_of_further, mut random_of_scripts] = streams;
        let total: u64 = kinds.values().sum();
        let gaps: Vec<u64> = (0..4)
            .map(|i| random.below([40, 30, 10, 2][i]) + 1)
            .collect();
        // Each move of the lead makes many messages, and runs of keys are added.
        let count = 30 + random.index(if seed < CROWDED_SEED { 170 } else { 60 });
        let mut steps = Vec::with_capacity(count);
        let mut at_us = 100_000;
        for index in 0..count {
            at_us += gap(&mut random, &gaps);
            let drawn = kind_at(&kinds, random.below(total));
            let (slot, salt) = (random.next(), random.next());
            let Some(kind) = drawn else { continue };
            let step = Step {
                at_us,
                kind,
                slot,
                salt,
            };
            steps.push((index, step));
        }
        let further_steps = steps_beside(&mut random_of_further, &further, &steps, FURTHER_INDEX);
        let scripts = steps_beside(&mut random_of_scripts, &scripted, &steps, SCRIPTED_INDEX);
        let keys = key_steps(seed, &steps);
        steps.extend([further_steps, scripts, disk_steps(seed, at_us), keys].concat());
        let kinds: BTreeSet<Kind> = kinds
            .into_keys()
            .chain(further.into_keys())
            .chain(scripted.into_keys())
            .chain([Kind::Key])
            .filter(|kind| !choice.off.contains(kind))
            .collect();
        let is_kept = |index: &usize| choice.kept.as_ref().is_none_or(|kept| kept.contains(index));
        steps.retain(|(index, step)| is_kept(index) && kinds.contains(&step.kind));
        Self {
            seed,
            ui_count,
            tool_count,
            kinds,
            steps,
            end_us: at_us + 200_000,
        }
    }

    pub(crate) const fn is_merging(&self) -> bool {
        self.seed >= MERGING_SEED
    }

    pub(crate) fn is_on(&self, kind: Kind) -> bool {
        self.kinds.contains(&kind)
    }

    /// Returns whether the daemon has a journal: where something can happen to it.
    pub(crate) fn has_journal(&self) -> bool {
        self.is_on(Kind::LateDisk) || DISK_STEPS.iter().any(|kind| self.is_on(*kind))
    }
}

/// Returns decisions that come at times of their own, from an index on: mostly right behind others,
/// while something happens.
fn steps_beside(
    random: &mut Random,
    kinds: &BTreeMap<Kind, u64>,
    others: &[(usize, Step)],
    first_index: usize,
) -> Vec<(usize, Step)> {
    let (mut steps, total) = (Vec::new(), kinds.values().sum());
    let until_us = others.last().map_or(0, |(_, last)| last.at_us);
    if total == 0 || until_us == 0 {
        return steps;
    }
    for index in 0..random.index(FURTHER_COUNT_MAX) {
        let (_, other) = others[random.index(others.len())];
        let most_us = [300, 20_000, 2_000_000][random.index(3)];
        let Some(kind) = kind_at(kinds, random.below(total)) else {
            continue;
        };
        let step = Step {
            at_us: (other.at_us + random.below(most_us)).min(until_us),
            kind,
            slot: random.next(),
            salt: random.next(),
        };
        steps.push((first_index + index, step));
    }
    steps
}

/// Returns what happens to the disk until a time, in the order of the kinds. Each kind draws from
/// a stream of its own.
fn disk_steps(seed: u64, until_us: u64) -> Vec<(usize, Step)> {
    let mut steps = Vec::new();
    for (part, kind) in (10..).zip(DISK_STEPS) {
        let mut random = Random::of(seed, part);
        let count = 1 + random.index(DISK_STEP_COUNT_MAX);
        for _ in 0..count {
            let step = Step {
                at_us: random.below(until_us),
                kind,
                slot: random.next(),
                salt: random.next(),
            };
            steps.push((DISK_INDEX + steps.len(), step));
        }
    }
    steps
}

/// Returns runs of keys by two or three users at once, for up to three seconds, which start at
/// other decisions.
fn key_steps(seed: u64, others: &[(usize, Step)]) -> Vec<(usize, Step)> {
    let (mut random, mut steps) = (Random::of(seed, 21), Vec::new());
    let Some((_, last)) = others.last().filter(|_| seed >= CROWDED_SEED) else {
        return steps;
    };
    for _ in 0..random.range(1, 3) {
        let from_us = others[random.index(others.len())].1.at_us;
        let until_us = last.at_us.min(from_us + random.range(500_000, 3_000_000));
        let first = random.below(4);
        for slot in first..first + random.range(2, 4) {
            let mut at_us = from_us + random.below(300_000);
            while at_us < until_us {
                let (kind, salt) = (Kind::Key, random.next());
                let step = Step {
                    at_us,
                    kind,
                    slot,
                    salt,
                };
                steps.push((KEY_INDEX + steps.len(), step));
                at_us += random.range(20_000, 400_000);
            }
        }
    }
    steps
}

/// Returns the time to the next decision: a key, a thought, a pause or a break.
fn gap(random: &mut Random, weights: &[u64]) -> u64 {
    let mut at = random.below(weights.iter().sum());
    for (index, weight) in weights.iter().enumerate() {
        if at < *weight {
            let most = [1_000, 30_000, 700_000, 15_000_000][index.min(3)];
            return random.below(most);
        }
        at -= weight;
    }
    0
}

fn kind_at(kinds: &BTreeMap<Kind, u64>, mut at: u64) -> Option<Kind> {
    for (kind, weight) in kinds {
        if at < *weight {
            return Some(*kind);
        }
        at -= weight;
    }
    None
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn leaving_decisions_out_leaves_the_others_as_they_are() {
        let whole = Plan::new(3, &Choice::default());
        let kept = BTreeSet::from([2, 5]);
        let choice = Choice {
            kept: Some(kept.clone()),
            ..Choice::default()
        };
        let part = Plan::new(3, &choice);
        let told = |plan: &Plan| -> Vec<(usize, u64, Kind, u64)> {
            let steps = plan.steps.iter().filter(|(index, _)| kept.contains(index));
            steps
                .map(|(index, step)| (*index, step.at_us, step.kind, step.salt))
                .collect()
        };
        assert_eq!(told(&part), told(&whole));
        assert_eq!(part.steps.len(), told(&whole).len());
        assert_eq!(part.end_us, whole.end_us);
    }

    #[test]
    fn a_kind_is_found_by_its_word() {
        for kind in Kind::ALL {
            assert_eq!(kind.word().parse(), Ok(*kind));
        }
        assert!("nothing".parse::<Kind>().is_err());
    }
}
