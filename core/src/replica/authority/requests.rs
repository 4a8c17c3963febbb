//! What parties ask of the metalog: settings, notices, rules, executions.
//!
//! What a tool asked for goes when it leaves. Notices and rules name their owner in the log; a
//! setting does not, so the authority knows whose it is and takes it back itself.

use alloc::boxed::Box;
use alloc::collections::{BTreeMap, BTreeSet};
use alloc::string::String;

use super::{Authority, floor_boundary};
use crate::ids::{AttachmentId, ExecId, SERVER};
use crate::limits;
use crate::model::entry::{AttachmentKind, Exec, MetaOp};
use crate::model::plumb;
use crate::protocol::v2::{Answer, ErrorCode, ErrorMessage};

impl Authority {
    /// Carries out what a party asks of the metalog.
    pub(super) fn meta_request(
        &mut self,
        from: AttachmentId,
        op: MetaOp,
    ) -> Result<Answer, ErrorMessage> {
        let op = match op {
            MetaOp::Setting { .. } => op,
            MetaOp::Notify {
                level, mut text, ..
            } => {
                text.truncate(floor_boundary(&text, limits::MESSAGE_LEN_MAX));
                let notice = self.node.new_notice();
                // A command leaves at once; what it told the user stays.
                let from = if self.node.is_command(from) {
                    SERVER
                } else {
                    from
                };
                MetaOp::Notify {
                    notice,
                    owner: from,
                    level,
                    text,
                }
            }
            MetaOp::NotifyClear(_) => op,
            MetaOp::RuleAdd {
                window,
                pattern,
                port,
                ..
            } => MetaOp::RuleAdd {
                rule: self.node.new_rule(),
                owner: from,
                window,
                pattern,
                port,
            },
            MetaOp::RuleDel(_) => op,
            MetaOp::Exec(exec) => MetaOp::Exec(self.admit(from, exec)?),
            MetaOp::Offer(exec) => MetaOp::Offer(self.admit(from, exec)?),
            MetaOp::Claim { exec, ms, .. } => self.claim(from, exec, ms)?,
            _ => {
                let words = "only the daemon can write this entry to the metalog";
                return Err(ErrorMessage::new(ErrorCode::Denied, words));
            }
        };
        let setting = match &op {
            MetaOp::Setting { key, value } => Some((key.clone(), value.clone())),
            _ => None,
        };
        if let Err(error) = self.node.append_meta(op) {
            let words = alloc::format!("{error}");
            return Err(ErrorMessage::new(ErrorCode::BadOp, words));
        }
        if let Some((key, value)) = setting {
            self.own_setting(from, key, value);
        }
        Ok(Answer::Done)
    }

    /// Gives an execution its id and author, unless it may quote a private buffer.
    fn admit(
        &mut self,
        from: AttachmentId,
        mut exec: Box<Exec>,
    ) -> Result<Box<Exec>, ErrorMessage> {
        // A UI takes the command from the buffer; a script supplies its own.
        if self.node.state().is_private(exec.buffer) && !self.node.is_command(from) {
            let message = "tools cannot access a private buffer";
            return Err(ErrorMessage::new(ErrorCode::Denied, message));
        }
        exec.id = self.node.new_exec();
        exec.asked_by = from;
        Ok(exec)
    }

    /// A tool says whether it takes a look; the first one that does has it.
    fn claim(&self, from: AttachmentId, id: ExecId, ms: u32) -> Result<MetaOp, ErrorMessage> {
        let denied = |words| Err(ErrorMessage::new(ErrorCode::Denied, words));
        let meta = self.node.state().meta();
        let party = self.parties.get(&from);
        if party.is_none_or(|party| party.kind != AttachmentKind::Tool) {
            return denied("only a tool can claim an offered command");
        }
        let is_own = |exec: &Exec| {
            let mut takers = plumb::takers(meta, exec).into_iter();
            exec.is_look || takers.any(|(taker, _)| taker == from)
        };
        if !meta.execs.iter().any(|exec| exec.id == id && is_own(exec)) {
            return denied(
                "no command with this id was offered to the tool, or the offer has expired",
            );
        }
        let claimed = meta.claims.get(&id);
        if claimed.is_some_and(|(_, ms)| *ms != plumb::DECLINED_MS) {
            return denied("another tool has claimed the command");
        }
        let by = from;
        Ok(MetaOp::Claim { exec: id, by, ms })
    }

    /// Notes whose a setting is by now: the user's, of whichever screen or command, or a tool's.
    fn own_setting(&mut self, from: AttachmentId, key: String, value: Option<String>) {
        let party = self.parties.get(&from);
        let is_tool = party.is_some_and(|party| party.kind == AttachmentKind::Tool);
        let is_owned = is_tool && !self.node.is_command(from);
        let former = self.owned_settings.remove(&key).map(|(owner, _)| owner);
        let mut changed: BTreeSet<AttachmentId> = former.into_iter().collect();
        if let Some(value) = value.filter(|_| is_owned) {
            self.owned_settings.insert(key, (from, value));
            changed.insert(from);
        }
        changed.into_iter().for_each(|id| self.keep_party(id));
    }

    /// Returns the settings that go with a party, with their values.
    pub(super) fn settings_of(&self, id: AttachmentId) -> BTreeMap<String, String> {
        let owned = self.owned_settings.iter();
        let own = owned.filter(|(_, (owner, _))| *owner == id);
        own.map(|(key, (_, value))| (key.clone(), value.clone()))
            .collect()
    }

    /// Takes back what a party set that leaves. After a loss of power another value may stand
    /// there, which it did not set.
    pub(super) fn drop_settings(&mut self, id: AttachmentId) {
        for (key, value) in self.settings_of(id) {
            self.owned_settings.remove(&key);
            if self.node.state().meta().settings.get(&key) == Some(&value) {
                let dropped = self.node.append_meta(MetaOp::Setting { key, value: None });
                debug_assert!(dropped.is_ok(), "a setting always applies");
            }
        }
    }
}
