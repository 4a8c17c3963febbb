//! Two UIs and a tool, whose messages take random times but keep their order.

use std::collections::BTreeSet;
use std::mem::take;

use apex_replica::protocol::event::Topic;
use apex_replica::protocol::payload;
use apex_replica::protocol::request::ToolRequest;

use super::tool::{Job, Tool};
use super::*;

const TICK_MS: u64 = 50;
/// Longer than any deadline of a command.
const QUIET_MS: u64 = 12_000;
const OTHERS_COUNT_MAX: usize = 60;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Delays {
    None,
    UpTo(usize),
    /// Most messages are quick, and some take up to 20 seconds.
    Stalls,
}

impl Delays {
    fn pick(self, dice: &mut Dice, stall_odds: usize) -> u64 {
        let most = match self {
            Self::None => 0,
            Self::UpTo(most) => most,
            Self::Stalls => [20_000, 100][dice.below(stall_odds).min(1)],
        };
        dice.below(most + 1) as u64
    }
}

enum Upward {
    Request(RequestId, Request),
    Message(ClientMessage),
    Activity(Option<BufferId>),
}

/// Messages with their times of arrival.
type Wire<T> = VecDeque<(Millis, T)>;

fn arrived<T>(wire: &mut Wire<T>, now: Millis) -> Option<T> {
    wire.front().filter(|(due, _)| *due <= now)?;
    wire.pop_front().map(|(_, message)| message)
}

#[derive(Default)]
struct Link {
    up: Wire<Upward>,
    down: Wire<ServerMessage>,
    channel: RequestId,
}

pub(super) struct Network {
    pub(super) world: World,
    pub(super) tool: Tool,
    /// The errors that the first user has been shown.
    pub(super) errors: BTreeSet<String>,
    /// How many keys the second user has typed.
    pub(super) others_count: usize,
    /// How many more messages the first user's link carries before it stalls.
    pub(super) allowance: usize,
    has_typist: bool,
    links: [Link; 2],
    jobs: Wire<Job>,
    delays: Delays,
    dice: Dice,
    last_arrival: Millis,
}

impl Network {
    pub(super) fn new(mut world: World) -> Self {
        let mut network = Self {
            tool: Tool::attach(&mut world),
            errors: BTreeSet::new(),
            others_count: 0,
            allowance: usize::MAX,
            has_typist: false,
            links: Default::default(),
            jobs: Wire::new(),
            delays: Delays::None,
            dice: Dice(0),
            last_arrival: world.now,
            world,
        };
        network.wait(2000);
        network
    }

    /// Starts the delays, has the daemon measure the links, and starts the second user's typing.
    pub(super) fn disturb(&mut self, delays: Delays, dice: Dice) {
        self.delays = delays;
        self.dice = dice;
        self.world.authority.measure_round_trips();
        for ui in &mut self.world.uis {
            ui.to_daemon.push(ClientMessage::Ping(0));
        }
        self.tick();
        self.finish();
        self.has_typist = true;
    }

    pub(super) fn press(&mut self, ui: usize, input: Input) {
        self.update(ui, Event::Input(input));
        while self.deliver() {}
    }

    /// Drops the first user's link, with the messages that are on it.
    pub(super) fn cut(&mut self) {
        self.links[0] = Link::default();
        self.world.cut(0);
    }

    pub(super) fn wait(&mut self, ms: u64) {
        for _ in 0..ms / TICK_MS {
            self.tick();
        }
    }

    /// Waits until nothing more happens.
    pub(super) fn finish(&mut self) {
        let end = self.world.now.after(1_800_000);
        while self.is_busy() || self.world.now < self.last_arrival.after(QUIET_MS) {
            assert!(self.world.now < end, "no end: {}", self.world.status(0));
            self.tick();
        }
        let status = self.world.status(0);
        assert!(
            !status.contains("Esc") && !status.contains("cancels"),
            "keys are still waiting: {status}"
        );
    }

    fn is_busy(&self) -> bool {
        let has_messages = |it: &Link| !it.up.is_empty() || !it.down.is_empty();
        !self.jobs.is_empty() || self.links.iter().any(has_messages)
    }

    fn tick(&mut self) {
        let now = self.world.now.after(TICK_MS);
        self.world.now = now;
        for ui in 0..2 {
            if self.world.uis[ui]
                .app
                .deadline()
                .is_some_and(|it| it <= now)
            {
                self.update(ui, Event::Due);
            }
        }
        let mut out = Vec::new();
        self.world.authority.tick(now, &mut out);
        self.world.deliver(out);
        let is_due = self.dice.below(24) == 0;
        if is_due && self.has_typist && self.others_count < OTHERS_COUNT_MAX {
            self.others_count += 1;
            self.update(1, Event::Input(Input::typed(OTHERS_KEY)));
        }
        while self.deliver() {}
    }

    fn update(&mut self, ui: usize, event: Event) {
        self.world.update(ui, event);
        while self.world.uis[ui].app.can_rest() {
            self.world.update(ui, Event::Rest);
        }
        let status = self.world.uis[ui].app.status();

        if ui == 0 && status.is_alarm && !status.text.contains("waiting") {
            self.errors.insert(status.text);
        }
    }

    /// Puts everything that was sent on its wire.
    fn collect(&mut self) {
        let now = self.world.now;
        let mut due = |odds| now.after(self.delays.pick(&mut self.dice, odds));
        for job in self.tool.take_jobs(&mut self.world) {
            self.jobs.push_back((due(3), job));
        }
        for message in take(&mut self.tool.to_ui) {
            self.world.uis[0]
                .from_daemon
                .push_back(ServerMessage::Reply {
                    request: self.links[0].channel,
                    answer: payload::encode(&message),
                });
        }
        for (ui, link) in self.world.uis.iter_mut().zip(&mut self.links) {
            let requests = ui
                .requests
                .drain(..)
                .map(|(id, it)| Upward::Request(id, it));
            let messages = ui.to_daemon.drain(..).map(Upward::Message);
            let activities = ui.activities.drain(..).map(Upward::Activity);
            link.up.extend(
                requests
                    .chain(messages)
                    .chain(activities)
                    .map(|it| (due(60), it)),
            );
            link.down
                .extend(ui.from_daemon.drain(..).map(|it| (due(60), it)));
        }
    }

    /// Delivers the messages that are due. Returns whether there were any.
    fn deliver(&mut self) -> bool {
        self.collect();
        let now = self.world.now;
        let mut count = 0;
        for ui in 0..2 {
            if let Some(message) = self.carry(ui, |link| arrived(&mut link.up, now)) {
                self.receive(ui, message);
                count += 1;
            }
            if let Some(message) = self.carry(ui, |link| arrived(&mut link.down, now)) {
                self.update(ui, Event::Message(message));
                count += 1;
            }
        }
        if let Some(job) = arrived(&mut self.jobs, now) {
            self.tool.work(&mut self.world, job);
            count += 1;
        }
        if let Some((place, _)) = self.world.authority.take_items().pop() {
            self.world.sync_journal_to(place);
            self.last_arrival = now;
            count += 1;
        }
        count > 0
    }

    fn carry<T>(&mut self, ui: usize, next: impl FnOnce(&mut Link) -> Option<T>) -> Option<T> {
        let rest = self.allowance.checked_sub(usize::from(ui == 0))?;
        let message = next(&mut self.links[ui])?;
        self.allowance = rest;
        Some(message)
    }

    fn receive(&mut self, ui: usize, message: Upward) {
        match message {
            Upward::Request(id, Request::Subscribe(Topic::ToolChannel)) => {
                self.links[ui].channel = id;
            }
            Upward::Request(_, Request::Tool(ToolRequest::Message(message))) => {
                self.tool.hear(message);
            }
            Upward::Request(..) => {}
            Upward::Message(message) => self.world.tell_daemon(ui, message),
            Upward::Activity(buffer) => {
                self.world.uis[ui].activities.push(buffer);
                self.world.report_activities(ui);
            }
        }
    }
}
