//! A world: the daemon, its parties and the streams between them, in virtual time.
//!
//! One thread, one heap of events ordered by time and number. The parties run the real nodes; all
//! that they say to each other goes through its bytes.

mod arranging;
mod asking;
mod clocks;
mod daemon;
mod disk;
mod events;
mod faults;
mod host;
mod jobs;
mod links;
mod merging;
mod restarting;
mod returning;
mod scripting;
mod sharing;
mod storage;
mod tagging;
mod tooling;
mod typing;
mod users;

use apex_core::replica::windows;
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet, BinaryHeap, VecDeque};

use apex_core::ids::{AttachmentId, BufferId, ConnectionId, Incarnation, SessionId};
use apex_core::model::buffer::Buffer;
use apex_core::model::entry::{ApplyLimits, AttachmentKind, BufferKind};
use apex_core::protocol::Takeover;
use apex_core::replica::authority::{Authority, Genesis, Output};
use apex_core::replica::client::hashes_of;
use apex_core::replica::draft::stored::Stored;

use self::jobs::Host;
use self::storage::Storage;
use crate::clock::Clock;
use crate::oracle::{Failure, Oracles, desk, ends, hold, placed};
use crate::plan::{Kind, Plan};
use crate::process::Process;
use crate::random::Random;
use crate::stream::Link;
use crate::trace::Trace;

/// How long a world may go on after faults have stopped, in microseconds: longer than any grace,
/// lease and deadline one after the other.
const QUIET_US_MAX: u64 = 600_000_000;
/// How long a party waits before it tries again to reach the daemon, in microseconds.
const RETRY_US: u64 = 20_000;
/// How many events a world may have: more is a loop.
const EVENT_COUNT_MAX: u64 = 500_000;

/// Something that happens at a time.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Event {
    /// A decision of the plan.
    Step(usize),
    /// Bytes arrive at the daemon.
    Up(ConnectionId),
    /// Bytes arrive at a party.
    Down(ConnectionId),
    /// The daemon hears that a connection ended.
    UpEnd(ConnectionId),
    /// A party hears that its connection ended.
    DownEnd(ConnectionId),
    /// A process ships what it has made.
    Flush(u64),
    /// A tool says again what was answered with `retry`.
    Again(u64),
    /// A process begins in a slot.
    Start(usize, bool),
    /// A deadline of the daemon.
    Tick,
    /// A process comes back on a new connection.
    Back(u64),
    /// A connection breaks.
    Cut(ConnectionId),
    /// The host has done something.
    Job(u64),
    /// The disk has written or synced something.
    Disk,
    /// Another run of the daemon begins.
    Restart,
    /// Faults stop.
    Calm,
}

/// The world of one seed.
#[derive(Debug)]
pub(crate) struct World {
    plan: Plan,
    now_us: u64,
    heap: BinaryHeap<Reverse<(u64, u64, Event)>>,
    last_event: u64,
    trace: Trace,
    oracles: Oracles,
    /// How often each kind came to pass.
    fired: BTreeMap<Kind, u64>,
    is_calm: bool,
    authority: Authority,
    /// How many entries of a shard it keeps in memory.
    kept_count: usize,
    outputs: VecDeque<Output>,
    is_delivering: bool,
    clock: Clock,
    tick_us: Option<u64>,
    daemon_frozen_us: u64,
    host: Host,
    storage: Storage,
    links: BTreeMap<ConnectionId, Link>,
    last_link: u64,
    /// Each is taken out for every event, and is too large to copy that often.
    processes: BTreeMap<u64, Box<Process>>,
    last_process: u64,
    /// Which process is in each slot: first the screens, then the tools.
    slots: Vec<Option<u64>>,
    /// The screen that was the last to ask for the session.
    last_wish: Option<u64>,
    /// The draft that the last UI in each slot has left.
    spools: BTreeMap<usize, Stored>,
    refused_us: u64,
    outlet_len_max: usize,
}

/// How a world ended.
#[derive(Debug)]
pub(crate) struct End {
    pub(crate) failure: Option<Failure>,
    pub(crate) fired: BTreeMap<Kind, u64>,
    pub(crate) trace: [u8; 32],
    pub(crate) words: Vec<String>,
    pub(crate) event_count: u64,
    pub(crate) simulated_us: u64,
    pub(crate) step_count: usize,
}

impl World {
    pub(crate) fn new(plan: Plan, is_telling: bool) -> Self {
        let mut random = Random::of(plan.seed, 2);
        let uuid = |random: &mut Random| {
            let bits = u128::from(random.next()) << 64 | u128::from(random.next());
            uuid::Uuid::from_u128(bits)
        };
        let genesis = Genesis {
            session: SessionId(uuid(&mut random)),
            incarnation: Incarnation(uuid(&mut random)),
            label: String::from("main"),
            limits: ApplyLimits::default(),
        };
        let rate = if plan.is_on(Kind::Drift) {
            random.range(700, 1400)
        } else {
            1000
        };
        let slots = vec![None; plan.ui_count + plan.tool_count];
        // Whoever was away lacks more than that in some worlds, and nothing in others.
        let kept_count = random.pick(&[1, 8, 64, 4096]).unwrap_or(1);
        let mut authority = Authority::new(genesis);
        authority.set_retention(kept_count, 1 << 20);
        Self {
            now_us: 0,
            heap: BinaryHeap::new(),
            last_event: 0,
            trace: Trace::new(is_telling),
            oracles: Oracles::default(),
            fired: BTreeMap::from([(Kind::Drift, u64::from(rate != 1000))]),
            is_calm: false,
            authority,
            kept_count,
            outputs: VecDeque::new(),
            is_delivering: false,
            clock: Clock::new(rate),
            tick_us: None,
            daemon_frozen_us: 0,
            host: Host::new(&mut random),
            storage: Storage::new(&plan),
            links: BTreeMap::new(),
            last_link: 0,
            processes: BTreeMap::new(),
            last_process: 0,
            slots,
            last_wish: None,
            spools: BTreeMap::new(),
            refused_us: 0,
            outlet_len_max: random.range(1_500, 6_000).try_into().unwrap_or(3_000),
            plan,
        }
    }

    /// Runs the world to its end.
    pub(crate) fn run(mut self) -> End {
        self.begin();
        let mut found = self.go_on(u64::MAX);
        if found.is_ok() && self.oracles.failure.is_none() {
            found = self.audience();
        }
        self.oracles.take(found);
        End {
            failure: self.oracles.failure.take(),
            fired: self.fired,
            trace: self.trace.hash(),
            event_count: self.trace.count(),
            words: self.trace.take_words(),
            simulated_us: self.now_us,
            step_count: self.plan.steps.len(),
        }
    }

    fn begin(&mut self) {
        // The first entries of an empty session apply.
        let laid_out = windows::init_session(self.authority.node_mut(), "/w/", "f0\nf1\n");
        let is_laid_out = laid_out.is_ok();
        self.oracles.take(hold(is_laid_out, "a session begins", || {
            format!("{laid_out:?}")
        }));
        if self.plan.is_merging() {
            self.open_sections();
        }
        self.settle();
        self.begin_journal();
        for slot in 0..self.slots.len() {
            self.push(slot as u64 * 700, Event::Start(slot, false));
        }
        for index in 0..self.plan.steps.len() {
            self.push(self.plan.steps[index].1.at_us, Event::Step(index));
        }
        self.push(self.plan.end_us, Event::Calm);
    }

    fn push(&mut self, at_us: u64, event: Event) {
        self.last_event += 1;
        self.heap.push(Reverse((at_us, self.last_event, event)));
    }

    fn fire(&mut self, kind: Kind) {
        *self.fired.entry(kind).or_default() += 1;
    }

    /// Lets things happen until nothing is under way.
    fn go_on(&mut self, until_us: u64) -> Result<(), Failure> {
        const QUIET: &str = "what was begun ends";
        while let Some(Reverse((at_us, _, event))) = self.heap.pop() {
            self.now_us = self.now_us.max(at_us);
            self.happen(event);
            if self.oracles.failure.is_some() {
                return Ok(());
            }
            let limit_us = self.plan.end_us + QUIET_US_MAX;
            hold(self.now_us < limit_us.min(until_us), QUIET, || {
                format!("{event:?} is still to come after all that time")
            })?;
            hold(self.trace.count() < EVENT_COUNT_MAX, QUIET, || {
                format!("{event:?}, and no end of events")
            })?;
        }
        Ok(())
    }

    /// Returns the daemon's texts, by name; of tags what users write, behind the bar.
    fn texts(&self) -> Vec<(String, String)> {
        let buffers = self.authority.node().state().buffers();
        let text_of = |(id, buffer): (BufferId, &Buffer)| {
            let mut text = buffer.text().to_string();
            if buffer.kind() == BufferKind::Tag {
                text = text.split_off(text.find('|').unwrap_or_default());
            }
            (format!("{id} {}", buffer.name()), text)
        };
        buffers.map(text_of).collect()
    }

    /// Nothing is under way: a last watcher joins, and all is looked at.
    fn audience(&mut self) -> Result<(), Failure> {
        if self.plan.is_merging() {
            self.check_sections()?;
        }
        let slot = self.slots.len();
        self.slots.push(None);
        self.start_as(slot, AttachmentKind::Ui, Takeover::Watch);
        self.plan.end_us = self.now_us;
        self.go_on(u64::MAX)?;
        if self.oracles.failure.is_some() {
            return Ok(());
        }
        self.oracles.told.end()?;
        self.check_parties()?;
        self.oracles.turns.end()?;
        let texts = self.texts();
        let state = self.authority.node().state();
        let is_there = |window| state.window(window).is_some();
        self.oracles.typed.keep_tags(is_there);
        self.oracles
            .typed
            .excuse_saved(&String::from_iter(self.host.chars()));
        self.oracles.typed.end(&texts)?;
        let replaced = placed::replacing_text(state, &self.oracles.logs);
        self.oracles.typed.check_places(&texts, &replaced)?;
        self.oracles.named.end(self.authority.node().state())?;
        ends::given(self.authority.node().state())?;
        ends::whole(self.authority.node().state())?;
        let books = (&self.oracles.logs, &self.oracles.typed);
        placed::end(self.authority.node().state(), books, &self.host.chars())?;
        desk::end(self.authority.node().state(), &self.oracles.logs)
    }

    fn check_parties(&self) -> Result<(), Failure> {
        const LEADS: &str = "who asks for the session gets it";
        const OWED: &str = "nobody waits for ever";
        let truth = hashes_of(self.authority.node());
        let mut present = BTreeSet::<AttachmentId>::new();
        for process in self.processes.values() {
            let Some(node) = process.client.node() else {
                hold(false, OWED, || {
                    format!("process {} has no session", process.id)
                })?;
                continue;
            };
            present.insert(node.attachment());
            ends::same(process.id, &hashes_of(node), &truth)?;
            hold(process.owes_nothing(), OWED, || {
                format!(
                    "process {}: {:?}, recovering: {}, {} unacknowledged, {} asked",
                    process.id,
                    process.pending,
                    process.client.is_recovering(),
                    process.client.unsynced_count(),
                    process.requests.len() + process.asked.len(),
                )
            })?;
        }
        let wish = self.last_wish.and_then(|id| self.processes.get(&id));
        hold(
            wish.is_none_or(|process| process.client.can_lead()),
            LEADS,
            || format!("process {:?} asked for the session last", self.last_wish),
        )?;
        for mark in &truth {
            let head = self.oracles.logs.head(mark.shard);
            hold(head == mark.seq.raw(), OWED, || {
                format!("{} {} is not published", mark.shard, mark.seq)
            })?;
        }
        ends::led(&self.oracles.logs, &present)
    }
}
