//! The description of a record, apart from its type.

/// Whose settings hold a record.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Scope {
    /// The metalog's, which every tool can read.
    Session,
    /// A buffer's.
    Buffer,
    /// A window's.
    Window,
}

/// Who writes a record.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Owner {
    /// The user, through a command. `apex set` may write it.
    User,
    /// The shard's leader.
    Leader,
    /// The daemon, which proposes the change if a UI leads the shard.
    Daemon,
    /// A tool, or a command that acts as one, such as `apex win`.
    Tool,
}

/// How long a record exists.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Lifetime {
    /// Until its owner removes it, or its session, buffer or window is deleted.
    Permanent,
    /// Until the attachment that wrote it leaves.
    Attachment,
    /// As long as the configuration file that it mirrors says so.
    Mirror,
    /// Until the daemon exits. It is never journaled.
    Memory,
    /// It is never stored, but added when a tool reads a buffer's settings.
    Computed,
}

/// One row of the registry.
#[derive(Clone, Copy, Debug)]
pub struct Spec {
    /// The key. In a family, `*` stands for the parameter.
    pub pattern: &'static str,
    /// Whose settings hold it.
    pub scope: Scope,
    /// Who writes it.
    pub owner: Owner,
    /// How long it exists.
    pub lifetime: Lifetime,
    /// Whether Undo and Redo restore it together with the text.
    pub is_undoable: bool,
}

impl Spec {
    pub(super) const fn new(
        pattern: &'static str,
        scope: Scope,
        owner: Owner,
        lifetime: Lifetime,
    ) -> Self {
        Self {
            pattern,
            scope,
            owner,
            lifetime,
            is_undoable: false,
        }
    }

    pub(super) const fn undoable(mut self) -> Self {
        self.is_undoable = true;
        self
    }

    pub(super) fn matches(&self, key: &str) -> bool {
        key == self.pattern || parameter(self.pattern, key).is_some()
    }
}

/// Returns the part of a key for which a pattern has `*`.
fn parameter<'a>(pattern: &str, key: &'a str) -> Option<&'a str> {
    let (prefix, suffix) = pattern.split_once('*')?;
    key.strip_prefix(prefix)?.strip_suffix(suffix)
}
