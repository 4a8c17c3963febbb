//! The `desk` interface, which has the host's services, and `proposals` and `timers`.

use std::time::Duration;

use apex_replica::ids::{RuleId, WindowId};
use apex_replica::limits::MESSAGE_LEN_MAX;
use apex_replica::model::buffer::Buffer;
use apex_replica::model::entry::MetaOp;
use apex_replica::model::records::{self, Setting};
use apex_replica::sam::regexp::Regexp;

use crate::limits;
use crate::log::visible;
use crate::packages::supplies::Supplies;
use crate::permissions::capability::Cap;
use crate::runtime::bindings::{Code, Result, missing, wit};
use crate::runtime::changes::{self, check_name};
use crate::runtime::effects::{CommandResult, Effect};
use crate::runtime::guest::Guest;

/// A year. Longer delays could overflow the clock.
const DELAY_MS_MAX: u64 = 365 * 24 * 3600 * 1000;

impl wit::desk::Host for Guest {
    fn log(&mut self, level: u32, text: String) {
        const WARNING: u32 = 3;
        self.identity.log.push_tool(level, &text);
        if level == WARNING {
            self.warning = Some(visible(&self.identity.log.mask(&text), MESSAGE_LEN_MAX / 2));
        }
    }

    fn notify(&mut self, level: u32, text: String) -> Result<u64> {
        self.require("desk.notify")?;
        self.check_request()?;
        let number = self.identity.counters.notices.next();
        // The model has one level for both trace and debug.
        let level = u8::try_from(level.saturating_sub(1).min(3)).unwrap_or(3);
        let text = visible(&self.identity.log.mask(&text), MESSAGE_LEN_MAX / 2);
        self.effects.push(Effect::Notify(number, level, text));
        Ok(number)
    }

    fn clear(&mut self, notice: u64) {
        self.queue_cancellation(Effect::ClearNotice(notice));
    }

    fn setting(&mut self, key: String) -> Option<String> {
        match Supplies::has_key(&key) {
            true => self.identity.supplies().setting(&key),
            false => self.state.meta().settings.get(&key).cloned(),
        }
    }

    fn set(&mut self, key: String, value: String) -> Result {
        let prefix = format!("tool.{}.", self.identity.tool);
        if !key.starts_with(&prefix) {
            let message = format!("a tool sets only its own settings, {prefix}…");
            return Err(Code::NotGranted.error(message));
        }
        check_name("a setting's key", &key)?;
        if value.len() > MESSAGE_LEN_MAX {
            return Err(Code::Limit.error("the value is too long"));
        }
        self.request(Effect::Set(Setting::new(key, Some(value))))
    }

    fn add_rule(&mut self, window: u64, pattern: String, port: String) -> Result<u64> {
        let id = (window != 0).then_some(WindowId::new(window));
        if id.is_some_and(|id| self.state.window(id).is_none()) {
            return Err(missing("window", window));
        }
        check_name("a rule's expression", &pattern)?;
        check_name("a port's name", &port)?;
        Regexp::new(&pattern).map_err(|why| Code::OutOfRange.error(format!("{pattern}: {why}")))?;
        let (owner, most) = (self.identity.me, limits::RULE_COUNT_MAX);
        let rules = self.state.meta().rules.values();
        let count = rules.filter(|rule| rule.owner == owner).count();
        if count + self.count_effects(|it| matches!(it, Effect::AddRule(..))) >= most {
            return Err(Code::Limit.error(format!("a tool may have at most {most} rules")));
        }
        self.check_request()?;
        let number = self.identity.counters.rules.next();
        let op = MetaOp::RuleAdd {
            rule: RuleId::default(),
            owner,
            window: id,
            pattern,
            port,
        };
        self.effects.push(Effect::AddRule(number, op));
        Ok(number)
    }

    fn remove_rule(&mut self, rule: u64) {
        self.queue_cancellation(Effect::RemoveRule(rule));
    }

    fn take_commands(&mut self, window: u64, port: String) -> Result {
        let (body, permissions) = (self.body_of(window)?, &self.identity.permissions);
        let name = self.state.buffer(body).map_or("", Buffer::name);
        permissions.check_buffer(Cap::Propose, body, name)?;
        if !port.is_empty() {
            check_name("a port's name", &port)?;
        }
        let owner = (!port.is_empty()).then_some((&*self.identity.tool, &*port));
        let claim = records::CLAIM.at(WindowId::new(window)).replace(owner);
        self.request(Effect::Set(claim))
    }

    fn done(&mut self, call: u64, outcome: Result) {
        let is_running = self.requests.output_lens.remove(&call).is_some();
        let result = CommandResult {
            warning: self.warning.take_if(|_| is_running),
            ..self.end_command(call, outcome.err())
        };
        self.queue_cancellation(Effect::Finish(call, result));
    }
}

impl wit::proposals::Host for Guest {
    fn propose(&mut self, changes: Vec<wit::proposals::Change>) -> Result<u64> {
        self.check_proposal()?;
        let changes = changes::convert(changes, &self.state, &self.identity.permissions)?;
        Ok(self.queue_proposal(changes).raw())
    }

    fn jump(&mut self, place: String, options: wit::proposals::JumpOptions) -> Result<u64> {
        self.check_proposal()?;
        let change = changes::jump(&place, options, &self.state, &self.identity.permissions)?;
        Ok(self.queue_proposal(vec![change]).raw())
    }

    fn react(&mut self, group: u64, reaction: wit::proposals::Edit) -> Result<u64> {
        self.check_proposal()?;
        let changes = changes::reaction(group, reaction, &self.state, &self.identity.permissions)?;
        Ok(self.queue_proposal(changes).raw())
    }
}

impl wit::timers::Host for Guest {
    fn set(&mut self, after_ms: u64, tag: u64) -> Result {
        self.check_not_answering()?;
        let most = limits::TIMER_COUNT_MAX;
        if !self.timers.contains_key(&tag) && self.timers.len() >= most {
            return Err(Code::Limit.error(format!("at most {most} timers at once")));
        }
        self.timers.insert(tag, None);
        let delay = Duration::from_millis(after_ms.min(DELAY_MS_MAX));
        self.effects.push(Effect::StartTimer(tag, delay));
        Ok(())
    }

    fn cancel(&mut self, tag: u64) {
        self.timers.remove(&tag);
    }
}
