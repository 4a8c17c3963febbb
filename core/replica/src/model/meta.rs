//! The metalog's part of the state: shards and their leases, parties, rules, settings, notices.

mod leases;

use alloc::collections::{BTreeMap, VecDeque};
use alloc::string::String;
use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

pub use self::leases::Lease;
use self::leases::Leases;
use crate::canary::{self, Canary};
use crate::ids::{
    AttachmentId, ExecId, NoticeId, ProcessId, RuleId, SERVER, SessionId, Shard, WindowId,
};
use crate::limits;
use crate::model::buffer::{OpError, set};
use crate::model::encoding::hash_of;
use crate::model::entry::{ApplyLimits, AttachmentKind, Exec, MetaOp};
use crate::model::records::{self, Store};

/// A party in the session.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Attachment {
    /// What it is.
    pub kind: AttachmentKind,
    /// Its name.
    pub name: String,
}

/// A plumb rule.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Rule {
    /// Whose.
    pub owner: AttachmentId,
    /// The window it is for, or all.
    pub window: Option<WindowId>,
    /// What it matches.
    pub pattern: String,
    /// The port that matches go to.
    pub port: String,
}

/// Something the user was told.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Notice {
    /// Whose.
    pub owner: AttachmentId,
    /// 0 debug, 1 information, 2 warning, 3 error.
    pub level: u8,
    /// What.
    pub text: String,
}

/// A process that the daemon runs.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Process {
    /// Who asked.
    pub owner: AttachmentId,
    /// Its command line.
    pub command: String,
}

/// What a tool asked for, and what the user said.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Grant {
    /// sha256 of the component.
    pub sha256: [u8; 32],
    /// What it asks for, one line each.
    pub wants: Vec<String>,
    /// What the user said, if anything yet.
    pub is_granted: Option<bool>,
}

/// The metalog's part of the state.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Meta {
    /// The session's identity; none before its second entry.
    pub session: Option<SessionId>,
    /// Format of the log.
    pub format: u32,
    /// What `apply` obeys.
    pub limits: ApplyLimits,
    /// The session's label.
    pub label: String,
    /// The parties.
    pub attachments: BTreeMap<AttachmentId, Attachment>,
    /// Plumb rules, in the order in which they were added.
    pub rules: BTreeMap<RuleId, Rule>,
    /// Settings.
    pub settings: BTreeMap<String, String>,
    /// Notices, oldest first, bounded.
    pub notices: BTreeMap<NoticeId, Notice>,
    /// Running processes.
    pub processes: BTreeMap<ProcessId, Process>,
    /// The newest executions, oldest first, bounded.
    pub execs: VecDeque<Exec>,
    /// Who claimed an execution, and for how many milliseconds.
    pub claims: BTreeMap<ExecId, (AttachmentId, u32)>,
    /// What tools asked for, by their names.
    pub grants: BTreeMap<String, Grant>,
    /// Highest attachment id ever issued.
    last_attachment: AttachmentId,
    leases: Leases,
}

impl Default for ApplyLimits {
    fn default() -> Self {
        Self {
            undo_len: limits::UNDO_LEN_DEFAULT,
            annotation_count: limits::ANNOTATION_COUNT_MAX as u64,
            scrollback_count: limits::SCROLLBACK_COUNT_DEFAULT,
        }
    }
}

impl Store for Meta {
    fn stored(&self) -> &BTreeMap<String, String> {
        &self.settings
    }
}

impl Meta {
    /// Returns the tool that offers a command. One that serves only some languages comes last.
    #[must_use]
    pub fn tool_of(&self, word: &str) -> Option<&str> {
        let general = records::COMMAND.at(word).get(self).map(|(tool, _)| tool);
        general.or_else(|| {
            let mut tools = records::LANGUAGE_COMMANDS.mentioning(word, self);
            let found = tools.find(|(tool, words)| words.contains(&word) && self.has_tool(tool));
            found.map(|(tool, _)| tool)
        })
    }

    /// Returns whether a tool offers a command, at least in some languages.
    #[must_use]
    pub fn offers(&self, tool: &str, word: &str) -> bool {
        let words = records::LANGUAGE_COMMANDS.at(tool).get(self);
        words.is_some_and(|words| words.contains(&word)) || self.tool_of(word) == Some(tool)
    }

    /// Returns whether a tool with this name is attached.
    #[must_use]
    pub fn has_tool(&self, name: &str) -> bool {
        let mut attachments = self.attachments.values();
        attachments.any(|it| it.kind == AttachmentKind::Tool && it.name == name)
    }

    /// Returns who leads a shard; none for a shard that the metalog does not know.
    #[must_use]
    pub fn lease(&self, shard: Shard) -> Option<Lease> {
        self.leases.get(shard).copied()
    }

    /// Returns the shards with their leases, in order; the metalog itself is not among them.
    pub fn leases(&self) -> impl Iterator<Item = (Shard, Lease)> + '_ {
        self.leases.iter()
    }

    /// Returns the hash of all of it. Costs the same whatever the number of shards.
    #[must_use]
    pub fn hash(&self) -> [u8; 32] {
        let Self {
            session,
            format,
            limits,
            label,
            attachments,
            rules,
            settings,
            notices,
            processes,
            execs,
            claims,
            grants,
            last_attachment,
            leases,
        } = self;
        let begin = (session, format, limits, label, last_attachment);
        let desk = (rules, settings, notices, processes, execs, claims, grants);
        hash_of(&(begin, attachments, desk, leases.digest()))
    }

    /// Returns how many things its hash reads.
    #[must_use]
    pub(crate) fn hashed_count(&self) -> usize {
        let desk = [self.rules.len(), self.settings.len(), self.notices.len()];
        let work = [self.processes.len(), self.execs.len(), self.claims.len()];
        let parties = [self.attachments.len(), self.grants.len()];
        desk.into_iter().chain(work).chain(parties).sum()
    }

    /// Returns a copy with only the attachments, the shards and some settings.
    pub(crate) fn for_viewers(&self, is_shown: impl Fn(&str) -> bool) -> Self {
        let mut copy = Self {
            session: self.session,
            format: self.format,
            limits: self.limits,
            label: self.label.clone(),
            attachments: self.attachments.clone(),
            settings: self.settings.clone(),
            last_attachment: self.last_attachment,
            ..Self::default()
        };
        copy.settings.retain(|key, _| is_shown(key));
        for (shard, _) in self.leases() {
            copy.leases.set(shard, Lease::default());
        }
        copy
    }

    /// Returns the id of the next attachment.
    #[must_use]
    pub const fn next_attachment(&self) -> AttachmentId {
        self.last_attachment.next()
    }

    /// Applies an operation. The state takes care of shards that begin and end.
    ///
    /// # Errors
    /// The operation does not fit; nothing was changed.
    pub fn apply(&mut self, op: &MetaOp) -> Result<(), OpError> {
        match op {
            MetaOp::Genesis { format, limits } => {
                if self.session.is_some() {
                    return Err(OpError::Create);
                }
                (self.format, self.limits) = (*format, *limits);
            }
            MetaOp::Identity(session) => match self.session {
                Some(_) => return Err(OpError::Exists("the identity")),
                None => self.session = Some(*session),
            },
            MetaOp::Label(label) => self.label.clone_from(label),
            MetaOp::ShardNew(shard) => self.add_shard(*shard)?,
            MetaOp::ShardDel(shard) => self.del_shard(*shard)?,
            MetaOp::Attach { id, kind, name } => self.attach(*id, *kind, name)?,
            MetaOp::Detach(id) => self.detach(*id)?,
            MetaOp::LeaseGrant { .. }
            | MetaOp::LeaseRequest { .. }
            | MetaOp::LeaseRelease { .. }
            | MetaOp::LeaseReclaim { .. }
            | MetaOp::LeaseRefuse { .. } => self.apply_lease(op)?,
            MetaOp::Claim { exec, by, ms } => {
                if !self.execs.iter().any(|known| known.id == *exec) {
                    return Err(OpError::Missing("the execution"));
                }
                self.claims.insert(*exec, (*by, *ms));
            }
            _ => self.apply_desk(op),
        }
        Ok(())
    }

    /// Rules, settings and notices: they always apply.
    fn apply_desk(&mut self, op: &MetaOp) {
        match op {
            MetaOp::RuleAdd {
                rule,
                owner,
                window,
                pattern,
                port,
            } => {
                let new = Rule {
                    owner: *owner,
                    window: *window,
                    pattern: pattern.clone(),
                    port: port.clone(),
                };
                self.rules.insert(*rule, new);
            }
            MetaOp::RuleDel(rule) => drop(self.rules.remove(rule)),
            MetaOp::Setting { key, value } => set(&mut self.settings, key, value.as_ref()),
            MetaOp::Notify {
                notice,
                owner,
                level,
                text,
            } => {
                let new = Notice {
                    owner: *owner,
                    level: *level,
                    text: text.clone(),
                };
                self.notices.insert(*notice, new);
                if self.notices.len() > limits::NOTICE_COUNT_MAX {
                    self.notices.pop_first();
                }
            }
            MetaOp::NotifyClear(notice) => drop(self.notices.remove(notice)),
            _ => self.apply_work(op),
        }
    }

    /// Processes, executions and grants: they always apply.
    fn apply_work(&mut self, op: &MetaOp) {
        match op {
            MetaOp::ProcStart {
                process,
                owner,
                command,
            } => {
                let new = Process {
                    owner: *owner,
                    command: command.clone(),
                };
                self.processes.insert(*process, new);
            }
            MetaOp::ProcExit { process, .. } => drop(self.processes.remove(process)),
            MetaOp::Exec(exec) | MetaOp::Offer(exec) => {
                self.execs.push_back(Exec::clone(exec));
                if self.execs.len() > limits::EXEC_COUNT_MAX
                    && let Some(oldest) = self.execs.pop_front()
                {
                    self.claims.remove(&oldest.id);
                }
            }
            MetaOp::GrantAsked {
                tool,
                sha256,
                wants,
            } => {
                let new = Grant {
                    sha256: *sha256,
                    wants: wants.clone(),
                    is_granted: None,
                };
                self.grants.insert(tool.clone(), new);
            }
            MetaOp::GrantDecided {
                tool,
                sha256,
                is_granted,
            } => {
                if let Some(grant) = self.grants.get_mut(tool)
                    && grant.sha256 == *sha256
                {
                    grant.is_granted = Some(*is_granted);
                }
            }
            _ => {}
        }
    }

    fn apply_lease(&mut self, op: &MetaOp) -> Result<(), OpError> {
        let (shard, by) = match op {
            MetaOp::LeaseGrant { shard, to, .. } => (*shard, Some(*to)),
            MetaOp::LeaseRequest { shard, by } | MetaOp::LeaseRefuse { shard, by } => {
                (*shard, Some(*by))
            }
            MetaOp::LeaseRelease { shard, .. } | MetaOp::LeaseReclaim { shard, .. } => {
                (*shard, None)
            }
            _ => return Ok(()),
        };
        if shard.is_pinned() {
            return Err(OpError::Limit("a pinned shard cannot be leased"));
        }
        if by.is_some_and(|by| by != SERVER && !self.attachments.contains_key(&by)) {
            return Err(OpError::Missing("the attachment"));
        }
        let lease = self.leases.get(shard);
        let mut lease = *lease.ok_or(OpError::Missing("the shard"))?;
        match op {
            MetaOp::LeaseGrant { epoch, .. } | MetaOp::LeaseReclaim { epoch, .. } => {
                if *epoch <= lease.epoch && !canary::is_on(Canary::EpochKept) {
                    return Err(OpError::Exists("the epoch"));
                }
                lease = Lease {
                    holder: by.unwrap_or(SERVER),
                    epoch: *epoch,
                    // A request outlasts a reclaim, but not a grant.
                    pending: lease.pending.filter(|_| by.is_none()),
                    released: None,
                };
            }
            MetaOp::LeaseRequest { by, .. } => lease.pending = Some(*by),
            MetaOp::LeaseRelease { seq, .. } => lease.released = Some(*seq),
            _ => lease.pending = None,
        }
        self.leases.set(shard, lease);
        Ok(())
    }

    fn add_shard(&mut self, shard: Shard) -> Result<(), OpError> {
        if shard == Shard::Meta || self.leases.get(shard).is_some() {
            return Err(OpError::Exists("the shard"));
        }
        self.leases.set(shard, Lease::default());
        Ok(())
    }

    fn del_shard(&mut self, shard: Shard) -> Result<(), OpError> {
        let known = self.leases.remove(shard).then_some(());
        known.ok_or(OpError::Missing("the shard"))
    }

    fn attach(
        &mut self,
        id: AttachmentId,
        kind: AttachmentKind,
        name: &str,
    ) -> Result<(), OpError> {
        if id <= self.last_attachment {
            return Err(OpError::Exists("the attachment"));
        }
        self.last_attachment = id;
        let name = name.into();
        self.attachments.insert(id, Attachment { kind, name });
        Ok(())
    }

    fn detach(&mut self, id: AttachmentId) -> Result<(), OpError> {
        self.attachments
            .remove(&id)
            .ok_or(OpError::Missing("the attachment"))?;
        self.rules.retain(|_, rule| rule.owner != id);
        self.notices.retain(|_, notice| notice.owner != id);
        self.claims.retain(|_, (by, _)| *by != id);
        Ok(())
    }
}
