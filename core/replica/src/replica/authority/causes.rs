//! The commands that clients act for. `attribution` fills these tables and acts on them.

use crate::ids::{AttachmentId, ExecId};
use crate::model::entry::Origin;
use crate::protocol::cause::Cause;
use crate::small_map::SmallMap;

#[derive(Debug, Default)]
pub(super) struct Causes {
    /// The recent commands for tools.
    pub commands: SmallMap<ExecId, Cause>,
    /// The command for which each tool or script is acting now.
    pub clients: SmallMap<AttachmentId, Cause>,
    /// The proposals that have no outcome yet.
    pub proposals: SmallMap<Origin, Cause>,
}
