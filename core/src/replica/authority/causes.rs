//! The commands that clients act for. `attribution` fills these tables and acts on them.

use alloc::collections::BTreeMap;

use crate::ids::{AttachmentId, ExecId};
use crate::model::entry::Origin;
use crate::protocol::v2::extension::cause::Cause;

#[derive(Debug, Default)]
pub(super) struct Causes {
    /// The recent commands for tools.
    pub commands: BTreeMap<ExecId, Cause>,
    /// The command for which each tool or script is acting now.
    pub clients: BTreeMap<AttachmentId, Cause>,
    /// The proposals that have no outcome yet.
    pub proposals: BTreeMap<Origin, Cause>,
}
