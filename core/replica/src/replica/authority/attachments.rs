//! The clients attached to a session, and their connections.
//!
//! An attachment outlives its connection by a grace period, in which its client can resume it by
//! presenting its secret.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::string::String;
use alloc::vec::Vec;

use crate::ids::{AttachmentId, ConnectionId, Millis, Place, Secret, SecretHash, Shard};
use crate::journal::KeptParty;
use crate::limits;
use crate::model::entry::AttachmentKind;
use crate::protocol::{Hello, Resume};
use crate::small_map::SmallMap;

/// Whether an attachment can be reached. It is detached, in either state, by removing it.
///
/// ```text
/// Connected ──disconnect──> InGrace ──deadline──> detached
///     ^────────connect────────┘
/// ```
#[derive(Clone, Copy, Debug)]
enum Presence {
    Connected(Connection),
    InGrace { until: Millis },
}

#[derive(Clone, Copy, Debug)]
pub(super) struct Connection {
    pub id: ConnectionId,
    /// Repeated in every `Welcome`. Only its hash outlives the connection.
    pub secret: Secret,
    /// Whether the client has a replica and receives entries.
    pub is_follower: bool,
}

/// What an attachment may lead.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Role {
    /// A UI that may lead the session.
    Ui,
    /// A read-only UI. It becomes a [`Role::Ui`] by requesting a lease.
    Watcher,
    /// A tool or a script. With permission, it may lead single buffers for this long at a time.
    Tool { lease_ms: Option<u64> },
}

#[derive(Debug)]
pub(super) struct Attachment {
    pub role: Role,
    presence: Presence,
    secret_hash: SecretHash,
    /// The first id counter that the client's current process may use.
    pub counter_floor: u64,
    /// The settings that are removed when it detaches, with the values that it gave them.
    pub settings: BTreeMap<String, String>,
    /// The journal item that last recorded it.
    pub journaled_at: Place,
    /// The buffers that a remote UI has yet to receive, and so cannot lead.
    pub deferred: BTreeSet<Shard>,
}

impl Attachment {
    pub(super) const fn kind(&self) -> AttachmentKind {
        match self.role {
            Role::Ui | Role::Watcher => AttachmentKind::Ui,
            Role::Tool { .. } => AttachmentKind::Tool,
        }
    }

    pub(super) const fn connection(&self) -> Option<Connection> {
        match self.presence {
            Presence::Connected(connection) => Some(connection),
            Presence::InGrace { .. } => None,
        }
    }

    const fn grace_deadline(&self) -> Option<Millis> {
        match self.presence {
            Presence::Connected(_) => None,
            Presence::InGrace { until } => Some(until),
        }
    }

    pub(super) fn to_journal(&self, id: AttachmentId) -> KeptParty {
        KeptParty {
            attachment: id,
            secret_hash: self.secret_hash,
            is_watcher: self.role == Role::Watcher,
            counter_floor: self.counter_floor,
            settings: self.settings.clone(),
        }
    }
}

#[derive(Debug, Default)]
pub(super) struct Attachments {
    all: SmallMap<AttachmentId, Attachment>,
    /// An index of the connected ones.
    by_connection: SmallMap<ConnectionId, AttachmentId>,
}

impl Attachments {
    /// Adds a new or recovered attachment, which is in grace until its client connects.
    pub(super) fn insert(&mut self, now: Millis, kind: AttachmentKind, record: KeptParty) {
        let role = match kind {
            AttachmentKind::Ui if record.is_watcher => Role::Watcher,
            AttachmentKind::Ui => Role::Ui,
            AttachmentKind::Tool => Role::Tool { lease_ms: None },
        };
        let attachment = Attachment {
            role,
            presence: grace(now, kind),
            secret_hash: record.secret_hash,
            counter_floor: record.counter_floor,
            settings: BTreeMap::new(),
            journaled_at: Place::default(),
            deferred: BTreeSet::new(),
        };
        self.all.insert(record.attachment, attachment);
        for (key, value) in record.settings {
            self.set_owner(key, Some((record.attachment, value)));
        }
    }

    pub(super) fn is_deferred(&self, id: AttachmentId, shard: Shard) -> bool {
        self.get(id).is_some_and(|it| it.deferred.contains(&shard))
    }

    /// Returns whether a client has proved that an attachment is its own, and can still use it.
    pub(super) fn can_resume(&self, hello: &Hello, resume: &Resume) -> bool {
        self.get(resume.attachment).is_some_and(|attachment| {
            let next_range_end = attachment.counter_floor + 2 * limits::COUNTER_STRIDE;
            attachment.secret_hash == resume.secret.hash()
                && attachment.kind() == hello.kind
                && (!is_new_process(hello) || next_range_end <= 1 << limits::COUNTER_BITS)
        })
    }

    /// Connects an attachment. Returns the connection that this replaces, if it had one.
    pub(super) fn connect(
        &mut self,
        id: AttachmentId,
        connection: Connection,
        is_new_process: bool,
    ) -> Option<ConnectionId> {
        let attachment = self.all.get_mut(&id)?;
        if is_new_process {
            attachment.counter_floor += limits::COUNTER_STRIDE;
        }
        let replaced = attachment.connection();
        attachment.presence = Presence::Connected(connection);
        self.by_connection.insert(connection.id, id);
        self.by_connection.remove(&replaced?.id);
        Some(replaced?.id)
    }

    /// Starts the grace period of a connection's attachment, and returns the attachment.
    pub(super) fn disconnect(&mut self, now: Millis, from: ConnectionId) -> Option<AttachmentId> {
        let id = self.by_connection.remove(&from)?;
        let attachment = self.all.get_mut(&id)?;
        attachment.presence = grace(now, attachment.kind());
        Some(id)
    }

    pub(super) fn remove(&mut self, id: AttachmentId) -> Option<Attachment> {
        let attachment = self.all.remove(&id)?;
        if let Some(connection) = attachment.connection() {
            self.by_connection.remove(&connection.id);
        }
        Some(attachment)
    }

    /// Returns the attachments whose grace period is over.
    pub(super) fn expired(&self, now: Millis) -> Vec<AttachmentId> {
        self.ids_where(|_, attachment| attachment.grace_deadline().is_some_and(|at| at <= now))
    }

    pub(super) fn next_deadline(&self) -> Option<Millis> {
        let all = self.all.values();
        all.filter_map(Attachment::grace_deadline).min()
    }

    /// Gives a setting a new owner and value, or none. Returns the attachments that changed.
    pub(super) fn set_owner(
        &mut self,
        key: String,
        owner: Option<(AttachmentId, String)>,
    ) -> BTreeSet<AttachmentId> {
        let mut changed = BTreeSet::new();
        for (id, attachment) in self.all.iter_mut() {
            changed.extend(attachment.settings.remove(&key).map(|_| *id));
        }
        if let Some((id, value)) = owner
            && let Some(attachment) = self.all.get_mut(&id)
        {
            attachment.settings.insert(key, value);
            changed.insert(id);
        }
        changed
    }

    pub(super) fn get(&self, id: AttachmentId) -> Option<&Attachment> {
        self.all.get(&id)
    }

    pub(super) fn get_mut(&mut self, id: AttachmentId) -> Option<&mut Attachment> {
        self.all.get_mut(&id)
    }

    pub(super) fn role(&self, id: AttachmentId) -> Option<Role> {
        Some(self.get(id)?.role)
    }

    pub(super) fn is_ui(&self, id: AttachmentId) -> bool {
        matches!(self.role(id), Some(Role::Ui | Role::Watcher))
    }

    pub(super) fn id_of(&self, connection: ConnectionId) -> Option<AttachmentId> {
        self.by_connection.get(&connection).copied()
    }

    pub(super) fn by_connection(
        &self,
        connection: ConnectionId,
    ) -> Option<(AttachmentId, &Attachment, Connection)> {
        let id = self.id_of(connection)?;
        let attachment = self.get(id)?;
        Some((id, attachment, attachment.connection()?))
    }

    pub(super) fn connection_of(&self, id: AttachmentId) -> Option<ConnectionId> {
        Some(self.get(id)?.connection()?.id)
    }

    pub(super) fn followers(&self) -> impl Iterator<Item = ConnectionId> {
        let connected = self.by_connection.values();
        let connections = connected.filter_map(|id| self.get(*id)?.connection());
        connections.filter_map(|connection| connection.is_follower.then_some(connection.id))
    }

    pub(super) fn ids_where(
        &self,
        condition: impl Fn(AttachmentId, &Attachment) -> bool,
    ) -> Vec<AttachmentId> {
        let ids = self.all.keys().copied();
        ids.filter(|id| condition(*id, &self.all[id])).collect()
    }

    pub(super) fn to_journal(&self) -> Vec<KeptParty> {
        let all = self.all.iter();
        all.map(|(id, one)| one.to_journal(*id)).collect()
    }
}

pub(super) const fn new_record(
    id: AttachmentId,
    secret: SecretHash,
    is_watcher: bool,
) -> KeptParty {
    KeptParty {
        attachment: id,
        secret_hash: secret,
        is_watcher,
        counter_floor: 1,
        settings: BTreeMap::new(),
    }
}

/// Returns whether a client resumes without a replica. It cannot know which ids it has used, so it
/// gets a fresh range.
pub(super) fn is_new_process(hello: &Hello) -> bool {
    let resume = hello.resume.as_ref();
    resume.is_some_and(|resume| resume.marks.is_empty())
}

fn grace(now: Millis, kind: AttachmentKind) -> Presence {
    let until = now.after(match kind {
        AttachmentKind::Ui => limits::GRACE_UI_MS,
        AttachmentKind::Tool => limits::GRACE_TOOL_MS,
    });
    Presence::InGrace { until }
}
