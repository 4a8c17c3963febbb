//! The daemon's rules for moving the lead and one buffer between UIs.

use super::flaw::Flaw;

/// The index of a UI.
pub type Ui = u8;

/// Indexes into [`Session::leases`].
pub type Shards = &'static [usize];

/// All UIs.
pub const UIS: [Ui; 3] = [0, 1, 2];

/// The layout, with the window, tag and scratch shards.
pub const LEAD: usize = 0;

/// A file buffer.
pub const BUFFER: usize = 1;

/// All shards.
pub const SHARDS: Shards = &[LEAD, BUFFER];

/// The number of ticks after which a holder is idle.
const IDLE_TICKS: u8 = 2;

/// The state of a UI's connection. The daemon cannot tell `Frozen` from `Responsive`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Link {
    /// It answers before the next tick.
    Responsive,
    /// It is connected but silent.
    Frozen,
    /// It is in its grace period.
    Disconnected,
    /// It has no attachment.
    Detached,
}

/// One step.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Action {
    /// A sharing UI reports activity: always for the lead, and perhaps in the buffer.
    Act(Ui, Shards),
    /// A sharing UI asks urgently for the lead and the buffer.
    Command(Ui),
    /// A script, or a UI without the lease, makes an atomic proposal.
    Propose(Shards),
    /// A UI attaches.
    Attach(Ui),
    /// A displaced UI takes the session back.
    TakeOver(Ui),
    /// A UI freezes, disconnects or detaches.
    Fail(Ui, Link),
    /// A frozen or disconnected UI is heard from again.
    Wake(Ui),
    /// The holder of this shard releases it.
    Release(usize),
    /// The holder decides on the proposal.
    Decide,
    /// One deadline passes.
    Tick,
}

/// The lease of one shard.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Lease {
    /// The holder, or none for the daemon.
    pub holder: Option<Ui>,
    /// The UI that gets the lease when it is released, or at the next tick. A request cannot be
    /// unsent, so a cancelled transfer leads back to the holder.
    pub waiter: Option<Ui>,
    /// The UI that was active here last.
    pub typist: Option<Ui>,
    /// The ticks until each UI is idle here, as the daemon counts them.
    active: [u8; 3],
}

/// An urgent request. The daemon serves them one at a time.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Request {
    /// The UI that needs the shards.
    pub ui: Ui,
    /// The ticks that it has waited.
    pub waited: u8,
    shards: Shards,
}

/// An atomic proposal that has no outcome yet.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Proposal {
    /// The ticks that it has waited.
    pub waited: u8,
    /// How often its shards were gathered since anything but a release happened.
    pub gatherings: u8,
    shards: Shards,
}

/// Facts for the properties. The rules never read them.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Past {
    /// The number of inputs so far.
    pub inputs: u8,
    /// The number of faults so far.
    pub faults: u8,
    /// Whether a lease was politely taken from a UI that was using it.
    pub is_active_holder_asked: bool,
    /// Whether a request was forgotten although its UI could have led.
    pub is_command_dropped: bool,
    /// The ticks until each UI's user is really idle in each shard.
    active: [[u8; 3]; 2],
}

/// The daemon and its UIs.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Session {
    /// The leases of [`LEAD`] and [`BUFFER`].
    pub leases: [Lease; 2],
    /// The urgent requests, oldest first.
    pub requests: Vec<Request>,
    /// The proposal in flight.
    pub proposal: Option<Proposal>,
    /// Facts for the properties.
    pub past: Past,
    links: [Link; 3],
    suspended: [bool; 3],
    /// The UIs, most recently active first.
    recent: [Ui; 3],
    flaw: Option<Flaw>,
}

/// The reason for a transfer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Cause {
    /// Nobody needs the lease at once.
    Polite,
    Urgent,
    Takeover,
}

impl Lease {
    /// Returns who holds the lease once its transfer is complete.
    pub fn destination(self) -> Option<Ui> {
        self.waiter.or(self.holder)
    }
}

/// Queries.
impl Session {
    /// Returns a session in which UI 0 holds everything, UI 1 is attached and UI 2 is not.
    pub fn new(flaw: Option<Flaw>) -> Self {
        let lease = Lease {
            holder: Some(0),
            waiter: None,
            typist: None,
            active: [0; 3],
        };
        Self {
            leases: [lease; 2],
            requests: Vec::new(),
            proposal: None,
            past: Past::default(),
            links: [Link::Responsive, Link::Responsive, Link::Detached],
            suspended: [false; 3],
            recent: UIS,
            flaw,
        }
    }

    /// Returns the state of a UI's connection.
    pub fn link(&self, ui: Ui) -> Link {
        self.links[usize::from(ui)]
    }

    /// Returns the UI that has the lead or is about to get it.
    pub fn leader(&self) -> Option<Ui> {
        self.leases[LEAD].destination()
    }

    /// Returns whether a responsive holder has been asked for a shard.
    pub fn can_release(&self, shard: usize) -> bool {
        let Lease { holder, waiter, .. } = self.leases[shard];
        waiter.is_some() && holder.is_some_and(|ui| self.link(ui) == Link::Responsive)
    }

    /// Returns whether the daemon or one responsive UI holds all shards of the proposal.
    pub fn can_decide(&self) -> bool {
        let deciders = self.deciders();
        matches!(deciders[..], [one] if one.is_none_or(|ui| self.link(ui) == Link::Responsive))
    }

    /// Returns the holders of the proposal's shards. It is empty during a transfer of any of them.
    fn deciders(&self) -> Vec<Option<Ui>> {
        let shards = self.proposal.map_or(&[][..], |proposal| proposal.shards);
        let leases = shards.iter().map(|shard| self.leases[*shard]);
        if leases.clone().any(|lease| lease.waiter.is_some()) {
            return Vec::new();
        }
        let mut holders: Vec<_> = leases.map(|lease| lease.holder).collect();
        holders.dedup();
        holders
    }

    /// Returns whether a UI may be given a lease that it has not asked for.
    fn is_available(&self, ui: Ui, despite_suspension: Flaw) -> bool {
        matches!(self.link(ui), Link::Responsive | Link::Frozen)
            && (!self.suspended[usize::from(ui)] || self.has(despite_suspension))
    }

    fn has(&self, flaw: Flaw) -> bool {
        self.flaw == Some(flaw)
    }
}

/// Events.
impl Session {
    /// Carries out an action, and starts the transfers that are due after it.
    pub fn step(&mut self, action: Action) {
        match action {
            Action::Fail(..) => self.past.faults += 1,
            Action::Wake(_) | Action::Release(_) | Action::Decide | Action::Tick => {}
            _ => self.past.inputs += 1,
        }
        if let Some(proposal) = &mut self.proposal
            && !matches!(action, Action::Release(_))
        {
            proposal.gatherings = 0;
        }
        match action {
            Action::Act(ui, shards) => self.record_activity(ui, shards, true),
            Action::Command(ui) => self.request(ui, SHARDS),
            Action::Propose(shards) => {
                self.proposal = Some(Proposal {
                    waited: 0,
                    gatherings: 0,
                    shards,
                });
            }
            Action::Attach(ui) => self.attach(ui),
            Action::TakeOver(ui) => self.take_over(ui),
            Action::Fail(ui, link) => self.fail(ui, link),
            Action::Wake(ui) => self.wake(ui),
            Action::Release(shard) => self.complete_transfer(shard),
            Action::Decide => self.proposal = None,
            Action::Tick => self.tick(),
        }
        self.serve_requests();
        self.follow_typists();
        self.gather();
    }

    fn record_activity(&mut self, ui: Ui, shards: Shards, is_counted: bool) {
        self.recent.sort_by_key(|other| *other != ui);
        for &shard in shards {
            self.past.active[shard][usize::from(ui)] = IDLE_TICKS;
            if is_counted {
                self.leases[shard].typist = Some(ui);
                self.leases[shard].active[usize::from(ui)] = IDLE_TICKS;
            }
        }
    }

    fn request(&mut self, ui: Ui, shards: Shards) {
        if self.has(Flaw::CommandReplaced) {
            self.past.is_command_dropped |= self.requests.pop().is_some();
        }
        let waited = 0;
        self.requests.push(Request { ui, waited, shards });
    }

    fn attach(&mut self, ui: Ui) {
        self.links[usize::from(ui)] = Link::Responsive;
        self.request(ui, &[LEAD]);
        if self.leases[BUFFER].holder.is_none() || self.has(Flaw::AttachTakesAll) {
            self.transfer(BUFFER, ui, Cause::Polite);
        }
    }

    /// Moves everything to one UI. The other UIs ask again for what they need.
    fn take_over(&mut self, ui: Ui) {
        self.requests.clear();
        self.record_activity(ui, SHARDS, true);
        for &shard in SHARDS {
            self.transfer(shard, ui, Cause::Takeover);
        }
    }

    fn fail(&mut self, ui: Ui, link: Link) {
        self.links[usize::from(ui)] = link;
        if link == Link::Frozen {
            return;
        }
        for &shard in SHARDS {
            if self.leases[shard].holder == Some(ui) {
                self.complete_transfer(shard);
            }
        }
        if link == Link::Detached {
            self.pass_on(ui);
        }
    }

    fn wake(&mut self, ui: Ui) {
        self.links[usize::from(ui)] = Link::Responsive;
        let was_suspended = std::mem::take(&mut self.suspended[usize::from(ui)]);
        if self.has(Flaw::NotReturned) {
            return;
        }
        let takes_all = was_suspended && self.has(Flaw::ReturnedFromAnyone);
        for &shard in SHARDS {
            if self.leases[shard].holder.is_none() || takes_all {
                self.transfer(shard, ui, Cause::Polite);
            }
        }
    }

    /// Reclaims the leases that were not released, and suspends the UIs that kept anybody waiting.
    fn tick(&mut self) {
        let mut silent: Vec<Ui> = self.deciders().into_iter().flatten().collect();
        if let Some(proposal) = &mut self.proposal {
            proposal.waited += 1;
        }
        for request in &mut self.requests {
            request.waited += 1;
        }
        for &shard in SHARDS {
            let lease = &mut self.leases[shard];
            for ticks in lease.active.iter_mut().chain(&mut self.past.active[shard]) {
                *ticks = ticks.saturating_sub(1);
            }
            if lease.waiter.is_some() && !self.has(Flaw::MissedDeadlineForgiven) {
                silent.extend(self.leases[shard].holder);
            }
            self.complete_transfer(shard);
        }
        if self.has(Flaw::NeverSuspended) {
            silent.clear();
        }
        for &ui in &silent {
            self.suspended[usize::from(ui)] = true;
        }
        for ui in silent {
            self.pass_on(ui);
        }
    }
}

/// Transfers.
impl Session {
    /// Starts the transfers for the oldest request. A UI runs its command when the last grant
    /// arrives, before it reads the next request for a lease.
    fn serve_requests(&mut self) {
        while let Some(&Request { ui, shards, .. }) = self.requests.first() {
            self.record_activity(ui, shards, !self.has(Flaw::CommandNotActivity));
            for &shard in shards {
                self.transfer(shard, ui, Cause::Urgent);
            }
            if shards.iter().any(|s| self.leases[*s].waiter.is_some()) {
                return;
            }
            self.requests.remove(0);
        }
    }

    /// Moves the shards of a proposal to the leading UI, if they have several holders.
    fn gather(&mut self) {
        if self.deciders().len() < 2 || !self.requests.is_empty() {
            return;
        }
        let (Some(ui), Some(proposal)) = (self.leader(), &mut self.proposal) else {
            return;
        };
        proposal.gatherings += 1;
        if !self.has(Flaw::GatherNotActivity) {
            self.record_activity(ui, SHARDS, true);
        }
        self.transfer(BUFFER, ui, Cause::Urgent);
    }

    fn follow_typists(&mut self) {
        for &shard in SHARDS {
            let lease = self.leases[shard];
            let is_idle = lease
                .holder
                .is_none_or(|ui| lease.active[usize::from(ui)] == 0);
            if let Some(typist) = lease.typist
                && self.is_available(typist, Flaw::SuspendedTypist)
                && lease.waiter.is_none()
                && (is_idle || self.has(Flaw::IdleIgnored))
            {
                self.transfer(shard, typist, Cause::Polite);
            }
        }
    }

    /// Gives away the leases of a UI that has detached or is suspended, and cancels its requests.
    fn pass_on(&mut self, ui: Ui) {
        self.requests.retain(|request| request.ui != ui);
        let mut cancelled = Vec::new();
        for (shard, lease) in self.leases.iter_mut().enumerate() {
            if lease.holder == Some(ui) {
                lease.holder = lease.waiter.take().filter(|waiter| *waiter != ui);
            } else if lease.waiter == Some(ui) {
                lease.waiter = lease.holder;
                cancelled.push(shard);
            }
        }
        let can_inherit = |heir: &Ui| *heir != ui && self.is_available(*heir, Flaw::SuspendedHeir);
        let heir = self.recent.into_iter().find(can_inherit);
        let heir = heir.filter(|_| !self.has(Flaw::NoHeir));
        for &shard in SHARDS {
            let leader = self.leader();
            if self.leases[shard].holder.is_none() {
                let usable = |ui: &Ui| self.is_available(*ui, Flaw::SuspendedHeir);
                self.leases[shard].holder = leader.filter(usable).or(heir);
            } else if let Some(leader) = leader.filter(|_| cancelled.contains(&shard))
                && self.has(Flaw::ReleasedToLeader)
            {
                self.transfer(shard, leader, Cause::Polite);
            }
        }
    }

    /// Asks the holder for a shard, or takes it if there is nobody to ask.
    fn transfer(&mut self, shard: usize, to: Ui, cause: Cause) {
        let lease = self.leases[shard];
        if lease.destination() == Some(to) {
            return;
        }
        if let Some(from) = lease.destination() {
            let is_active = self.past.active[shard][usize::from(from)] > 0;
            self.past.is_active_holder_asked |= is_active && cause == Cause::Polite;
        }
        self.leases[shard].waiter = Some(to);
        if lease
            .holder
            .is_none_or(|ui| self.link(ui) == Link::Disconnected)
        {
            self.complete_transfer(shard);
        }
    }

    fn complete_transfer(&mut self, shard: usize) {
        let lease = &mut self.leases[shard];
        lease.holder = lease.waiter.take().or(lease.holder);
    }
}
