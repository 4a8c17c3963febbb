//! The daemon ends, by a kill or with the power, and another run of it goes on with what was kept.

use std::collections::BTreeSet;

use apex_core::ids::{ConnectionId, Incarnation, Place, Seq, Shard};
use apex_core::journal::Kept;
use apex_core::model::entry::{AttachmentKind, BufferOp, Op};
use apex_core::replica::authority::Authority;
use apex_core::replica::node::Node;
use apex_core::stored;

use super::{Event, World};
use crate::oracle::hold;
use crate::random::Random;

/// Parts of a seed that restarts draw from, one each.
const PART: u64 = 1 << 42;
/// The part of a seed that damage draws from, for each moment of its own.
const DAMAGE_PART: u64 = 1 << 43;
/// How often damage is tried where a daemon ended, in percent.
const DAMAGE_PERCENT: u64 = 25;

/// What comes back must be a session.
pub(super) const WHOLE: &str = "what is kept is a session";

impl World {
    /// The daemon ends. Returns whether there is anything to go on with.
    pub(super) fn end_daemon(&mut self, is_power: bool, random: &mut Random) -> bool {
        let is_down = self.storage.restart_us.is_some();
        if !self.storage.is_begun() || (is_down && !is_power) {
            return false;
        }
        let was_serving = self.storage.is_serving();
        self.storage.end(is_power, random);
        self.host.end();
        let pause_us = if random.percent(70) {
            random.range(1_000, 300_000)
        } else {
            random.range(300_000, 5_000_000)
        };
        let restart_us = self.now_us + pause_us;
        self.storage.restart_us = Some(restart_us);
        self.daemon_frozen_us = restart_us;
        self.push(restart_us, Event::Restart);
        // The run that comes finds the same again: this one makes no difference.
        self.recover(is_power, was_serving);
        self.forget_wish();
        self.leave_all(is_power, random);
        let living: BTreeSet<u64> = self.processes.keys().copied().collect();
        let texts = self.texts();
        self.oracles.typed.survive(&living, &texts);
        true
    }

    /// Who was the last to ask for the session has it still, unless that was lost with the daemon.
    fn forget_wish(&mut self) {
        let lease = self.oracles.logs.lease(Shard::Layout);
        let holder = lease.map(|(holder, _)| holder);
        self.last_wish = self.last_wish.filter(|id| {
            let process = self.processes.get(id);
            let node = process.and_then(|process| process.client.node());
            holder.is_some() && node.map(Node::attachment) == holder
        });
    }

    /// Every connection ends, and some parties with them: those on the machine that lost its power,
    /// and tools that are part of the daemon.
    fn leave_all(&mut self, is_power: bool, random: &mut Random) {
        let links: Vec<_> = self.links.keys().copied().collect();
        for id in links {
            let Some(link) = self.links.get_mut(&id).filter(|link| link.is_daemon_open) else {
                continue;
            };
            link.is_daemon_open = false;
            let (_, mut down_us) = link.cut(self.now_us, random);
            // Nobody tells a party on another machine that this one has no power.
            if is_power && random.percent(40) {
                down_us += random.range(100_000, 30_000_000);
            }
            let (kind, process) = (link.kind, link.process);
            let is_client_open = link.is_client_open;
            let is_ending = match (is_power, kind) {
                (true, _) => random.percent(30),
                (false, AttachmentKind::Tool) => random.percent(50),
                (false, AttachmentKind::Ui) => false,
            };
            if is_ending && self.processes.get(&process).is_some_and(|p| p.link == id) {
                link.is_client_open = false;
                self.end_process(process);
            } else if is_client_open {
                self.push(down_us, Event::DownEnd(id));
            }
        }
    }

    /// Another run of the daemon begins.
    pub(super) fn restart(&mut self) {
        if self.storage.restart_us != Some(self.now_us) {
            // The power failed once more meanwhile.
            return;
        }
        let before = self.authority.node().state().hash();
        self.recover(false, false);
        let after = self.authority.node().state().hash();
        self.oracles.take(hold(before == after, WHOLE, || {
            String::from("found twice, it differs")
        }));
        self.storage.restart_us = None;
        self.begin_journal();
        self.deliver(Vec::new());
        // Now and then it ends again before its first checkpoint is whole.
        let mut random = Random::of(self.plan.seed, PART + self.storage.next_run());
        if !self.is_calm && random.percent(25) {
            self.end_daemon(random.percent(50), &mut random);
        }
    }

    /// Looks now and then what would be found if the disk had changed a bit: the session as it was,
    /// without its last items at most, or words that say what is damaged.
    fn damage(&mut self, kept: &Kept, upto: Place) {
        let mut random = Random::of(self.plan.seed, DAMAGE_PART + self.now_us);
        if !random.percent(DAMAGE_PERCENT) {
            return;
        }
        let damaged = self.storage.kept_damaged(&mut random);
        let wrong = damaged.and_then(|(found, last)| self.other_than(kept, found, (last, upto)));
        let is_right = wrong.is_none();
        let found = hold(is_right, WHOLE, || wrong.unwrap_or_default());
        self.oracles.take(found);
    }

    /// Returns how a session that was found up to `last` differs from the one that was kept, up to
    /// there.
    fn other_than(&self, kept: &Kept, found: Kept, (last, upto): (Place, Place)) -> Option<String> {
        if last > upto || last < kept.checkpoint.upto {
            return Some(format!(
                "up to {last} is found, where up to {upto} was kept"
            ));
        }
        let mut whole = kept.clone();
        whole.items.retain(|(place, _)| *place <= last);
        let [found, whole] = [found, whole].map(|kept| {
            let run = Incarnation(uuid::Uuid::nil());
            let authority = Authority::recover(kept, run, self.clock.at(self.now_us));
            authority.map(|authority| authority.node().state().hash())
        });
        (found != whole).then(|| format!("{found:?} is found, where {whole:?} was kept"))
    }

    /// Takes up what was kept.
    fn recover(&mut self, is_power: bool, was_serving: bool) {
        let (kept, upto) = match self.storage.kept() {
            Ok(found) => found,
            Err(damage) => return self.oracles.take(hold(false, WHOLE, || damage)),
        };
        self.damage(&kept, upto);
        let found = self.oracles.kept.end(upto, is_power);
        self.oracles.take(found);
        let heads = self.oracles.kept.heads_at(upto);
        let lost = self
            .oracles
            .logs
            .end(&heads, was_serving, ConnectionId::new(self.last_link));
        let found = self.oracles.told.lose(&lost);
        self.oracles.take(found);
        let found = self.oracles.desk.lose(&lost);
        self.oracles.take(found);
        for (_, bytes) in &lost {
            if let Ok(Op::Buffer(BufferOp::Edit { splices, .. })) =
                stored::decode_entry(bytes).map(|entry| entry.op)
            {
                let texts = splices.iter().map(|splice| splice.text.as_str());
                self.oracles.typed.lose(&texts.collect::<String>());
            }
        }
        let run = u128::from(self.storage.next_run());
        let now = self.clock.at(self.now_us);
        match Authority::recover(kept, Incarnation(uuid::Uuid::from_u128(run)), now) {
            Ok(authority) => {
                self.authority = authority;
                self.authority.set_retention(self.kept_count, 1 << 20);
            }
            Err(error) => return self.oracles.take(hold(false, WHOLE, || error.to_string())),
        }
        let log = self.authority.node().log();
        let records: Vec<_> = log
            .shards()
            .flat_map(|shard| {
                let head = heads.get(&shard).copied().unwrap_or_default();
                log.after(shard, Seq::new(head))
            })
            .cloned()
            .collect();
        let found = self.oracles.logs.publish(None, &records);
        self.oracles.take(found);
        let logs = &self.oracles.logs;
        let holder = |shard| Some((shard, logs.lease(shard)?.0));
        self.oracles.turns.restart(logs.shards().filter_map(holder));
    }
}
