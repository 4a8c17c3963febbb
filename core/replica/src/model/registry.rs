//! The registry: which sessions a daemon has, as a log of its own outside every session.
//!
//! 1. The daemon leads it; any connection may follow it without joining a session.
//! 2. Labels are kept in the sessions' own journals. Each run of the daemon begins the registry
//!    anew with what it finds there, so that the two cannot differ.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::string::String;

use serde::{Deserialize, Serialize};

use crate::ids::{Seq, SessionId};

/// What happens to the sessions of a daemon.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum RegistryOp {
    /// A session came to be, or came back.
    SessionNew {
        /// Which.
        session: SessionId,
        /// Its label; no other session has it.
        label: String,
    },
    /// A session has another label.
    SessionRename {
        /// Which.
        session: SessionId,
        /// Its new label; no other session has it.
        label: String,
    },
    /// A session ended.
    SessionDel(SessionId),
    /// A session has become that of a project. It may have existed for long.
    SessionAssigned(SessionId),
}

/// An entry of the registry's log.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RegistryEntry {
    /// Its place in the log; the first one has 1.
    pub seq: Seq,
    /// What happened.
    pub op: RegistryOp,
}

/// Why an entry does not apply.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum RegistryError {
    /// Entries before it are missing.
    #[error("updates to the session list were missed; request it again")]
    Gap,
    /// There is a session of this id or label.
    #[error("the session already exists")]
    Exists,
    /// There is no such session.
    #[error("there is no such session")]
    Missing,
}

/// The sessions, as of one entry.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Registry {
    /// The last entry that is in it.
    seq: Seq,
    sessions: BTreeMap<SessionId, String>,
    /// Those that have been given a project.
    assigned: BTreeSet<SessionId>,
}

impl Registry {
    /// Returns the sessions and their labels, in order of their ids.
    pub fn sessions(&self) -> impl Iterator<Item = (SessionId, &str)> {
        let sessions = self.sessions.iter();
        sessions.map(|(id, label)| (*id, label.as_str()))
    }

    /// Returns whether a session has been given a project.
    #[must_use]
    pub fn is_assigned(&self, session: SessionId) -> bool {
        self.assigned.contains(&session)
    }

    /// Returns the label of a session.
    #[must_use]
    pub fn label(&self, session: SessionId) -> Option<&str> {
        self.sessions.get(&session).map(String::as_str)
    }

    /// Returns the session that has a label.
    #[must_use]
    pub fn labelled(&self, label: &str) -> Option<SessionId> {
        let mut sessions = self.sessions();
        sessions.find(|(_, of)| *of == label).map(|(id, _)| id)
    }

    /// Appends what happened, as the leader does, and returns the entry for the followers.
    ///
    /// # Errors
    /// It cannot happen; nothing has changed then.
    pub fn append(&mut self, op: RegistryOp) -> Result<RegistryEntry, RegistryError> {
        let seq = self.seq.next();
        let entry = RegistryEntry { seq, op };
        self.apply(&entry)?;
        Ok(entry)
    }

    /// Applies the next entry.
    ///
    /// # Errors
    /// It is not the next one, or cannot happen; nothing has changed then.
    pub fn apply(&mut self, entry: &RegistryEntry) -> Result<(), RegistryError> {
        if entry.seq != self.seq.next() {
            return Err(RegistryError::Gap);
        }
        match &entry.op {
            RegistryOp::SessionNew { session, label } => {
                if self.sessions.contains_key(session) || self.labelled(label).is_some() {
                    return Err(RegistryError::Exists);
                }
                self.sessions.insert(*session, label.clone());
            }
            RegistryOp::SessionRename { session, label } => {
                if self.labelled(label).is_some_and(|other| other != *session) {
                    return Err(RegistryError::Exists);
                }
                let old = self.sessions.get_mut(session);
                old.ok_or(RegistryError::Missing)?.clone_from(label);
            }
            RegistryOp::SessionDel(session) => {
                let old = self.sessions.remove(session);
                old.ok_or(RegistryError::Missing)?;
                self.assigned.remove(session);
            }
            RegistryOp::SessionAssigned(session) => {
                self.label(*session).ok_or(RegistryError::Missing)?;
                self.assigned.insert(*session);
            }
        }
        self.seq = entry.seq;
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use alloc::vec::Vec;

    use super::*;

    fn session(number: u128) -> SessionId {
        SessionId(uuid::Uuid::from_u128(number))
    }

    fn new(number: u128, label: &str) -> RegistryOp {
        let (session, label) = (session(number), label.into());
        RegistryOp::SessionNew { session, label }
    }

    fn rename(number: u128, label: &str) -> RegistryOp {
        let (session, label) = (session(number), label.into());
        RegistryOp::SessionRename { session, label }
    }

    #[test]
    fn followers_have_what_the_leader_has_from_wherever_they_begin() {
        let ops = [
            new(1, "main"),
            new(2, "other"),
            rename(1, "first"),
            new(3, "main"),
            RegistryOp::SessionDel(session(2)),
            rename(3, "main"),
        ];
        let (mut leader, mut followers) = (Registry::default(), Vec::new());
        for op in ops {
            followers.push(leader.clone());
            let entry = leader.append(op).unwrap();
            for follower in &mut followers {
                follower.apply(&entry).unwrap();
                assert_eq!(*follower, leader);
                assert_eq!(follower.apply(&entry), Err(RegistryError::Gap));
            }
        }
        let sessions: Vec<_> = leader.sessions().collect();
        assert_eq!(sessions, [(session(1), "first"), (session(3), "main")]);
        assert_eq!(leader.labelled("main"), Some(session(3)));
        assert_eq!(leader.label(session(2)), None);
    }

    #[test]
    fn what_cannot_happen_changes_nothing() {
        let mut leader = Registry::default();
        leader.append(new(1, "main")).unwrap();
        leader.append(new(2, "other")).unwrap();
        let before = leader.clone();
        let (exists, missing) = (RegistryError::Exists, RegistryError::Missing);
        for (op, error) in [
            (new(1, "third"), exists),
            (new(3, "main"), exists),
            (rename(2, "main"), exists),
            (rename(3, "third"), missing),
            (RegistryOp::SessionDel(session(3)), missing),
        ] {
            assert_eq!(leader.append(op), Err(error));
            assert_eq!(leader, before);
        }
    }
}
