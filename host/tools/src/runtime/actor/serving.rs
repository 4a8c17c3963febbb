//! Decides which unfinished command a tool's callback serves.

use std::collections::{BTreeMap, BTreeSet};

use apex_replica::ids::AttachmentId;

use crate::runtime::effects::Effect;
use crate::runtime::exports::Callback;

/// Beyond this, the oldest command is forgotten.
const COMMAND_COUNT_MAX: usize = 64;
/// The most operations that are remembered for one command.
const WORK_COUNT_MAX: usize = 1024;

/// An operation that leads to callbacks.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Work {
    Proposal(u64),
    Request(u64),
    Timer(u64),
    Child(u64),
}

struct Command {
    asked_by: AttachmentId,
    work: BTreeSet<Work>,
}

#[derive(Default)]
pub(super) struct Serving(BTreeMap<u64, Command>);

impl Serving {
    pub(super) fn begin(&mut self, call: u64, asked_by: AttachmentId) {
        if self.0.len() >= COMMAND_COUNT_MAX {
            self.0.pop_first();
        }
        let work = BTreeSet::new();
        self.0.insert(call, Command { asked_by, work });
    }

    pub(super) fn end(&mut self, call: u64) {
        self.0.remove(&call);
    }

    /// Returns the command that a callback most likely serves.
    pub(super) fn of_callback(&self, callback: &Callback) -> Option<u64> {
        let is_from_program = matches!(callback, Callback::Child(..));
        let guess = || self.sole_asker().filter(|_| is_from_program);
        self.awaiter(callback).or_else(guess)
    }

    /// Returns the command that has started the operation on which a callback reports.
    pub(super) fn awaiter(&self, callback: &Callback) -> Option<u64> {
        match *callback {
            Callback::Decided(id, _) => self.starter(Work::Proposal(id)),
            Callback::Timer(tag) => self.starter(Work::Timer(tag)),
            Callback::Child(id, _) => self.starter(Work::Child(id)),
            Callback::Listed(id, _)
            | Callback::Matched(id, _)
            | Callback::Changed(id, _)
            | Callback::Finished(id, _)
            | Callback::Received(id, _) => self.starter(Work::Request(id)),
            Callback::LeaseEnded(_) | Callback::BeforePut(_) | Callback::Overlay(_) => None,
        }
    }

    /// Returns the command for each effect of a call that began by serving `current`. An effect
    /// belongs to the command that the tool has named last, or else to the one that it names next.
    pub(super) fn attribute(
        &mut self,
        mut current: Option<u64>,
        effects: &[Effect],
    ) -> Vec<Option<u64>> {
        let mut commands = Vec::with_capacity(effects.len());
        let mut names = effects.iter().filter_map(named).peekable();
        let mut is_finished = false;
        for effect in effects {
            if named(effect).is_some() {
                current = names.next();
                is_finished = matches!(effect, Effect::Finish(..));
            } else if current.is_none() || is_finished {
                current = names.peek().copied().or(current);
            }
            self.note(current, effect);
            commands.push(current);
        }
        commands
    }

    fn note(&mut self, call: Option<u64>, effect: &Effect) {
        let work = match *effect {
            Effect::Propose(id, _) => Work::Proposal(id.raw()),
            Effect::Await(id) => Work::Request(id),
            Effect::StartTimer(tag, _) => Work::Timer(tag),
            Effect::StartChild(id) | Effect::OpenStream(id) => Work::Child(id),
            Effect::Finish(call, _) => return self.end(call),
            _ => return,
        };
        for (id, command) in &mut self.0 {
            // The tag of a timer can be used again.
            command.work.remove(&work);
            if Some(*id) == call {
                command.work.insert(work);
            }
            if command.work.len() > WORK_COUNT_MAX {
                command.work.pop_first();
            }
        }
    }

    fn starter(&self, work: Work) -> Option<u64> {
        let (call, _) = self.0.iter().find(|(_, it)| it.work.contains(&work))?;
        Some(*call)
    }

    /// A server answers in any order, so its output has a cause only while one client is waiting.
    fn sole_asker(&self) -> Option<u64> {
        let (call, latest) = self.0.last_key_value()?;
        let is_alone = self.0.values().all(|it| it.asked_by == latest.asked_by);
        is_alone.then_some(*call)
    }
}

const fn named(effect: &Effect) -> Option<u64> {
    match *effect {
        Effect::Serve(call)
        | Effect::Step(call, _)
        | Effect::Print(call, _)
        | Effect::Finish(call, _) => Some(call),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;
    use crate::runtime::effects::CommandResult;

    fn two_commands() -> Serving {
        let mut serving = Serving::default();
        serving.begin(1, AttachmentId::new(10));
        serving.begin(2, AttachmentId::new(20));
        serving
    }

    fn timer(tag: u64) -> Effect {
        Effect::StartTimer(tag, Duration::ZERO)
    }

    fn done(call: u64) -> Effect {
        Effect::Finish(call, CommandResult::new(None))
    }

    #[test]
    fn a_callback_serves_the_command_that_started_it_until_that_is_done() {
        let mut serving = two_commands();
        serving.attribute(Some(1), &[timer(7), timer(8)]);
        serving.attribute(Some(2), &[timer(8)]);
        let served = |it: &Serving| [7, 8, 9].map(|tag| it.of_callback(&Callback::Timer(tag)));
        assert_eq!(served(&serving), [Some(1), Some(2), None]);
        assert_eq!(serving.sole_asker(), None);
        serving.attribute(None, &[done(1)]);
        assert_eq!(served(&serving), [None, Some(2), None]);
        assert_eq!(serving.sole_asker(), Some(2));
    }

    #[test]
    fn answers_out_of_order_reach_the_commands_that_they_name() {
        let finishing = [timer(7), done(2), timer(8), done(1)];
        let naming = [Effect::Serve(2), timer(7), Effect::Serve(1), timer(8)];
        for effects in [finishing, naming] {
            assert_eq!(
                two_commands().attribute(None, &effects),
                [2, 2, 1, 1].map(Some)
            );
        }
    }
}
