//! Tells which open lists are out of date: after a change to the history or to the tools, and when
//! a list gets the focus.

use alloc::collections::BTreeSet;
use alloc::string::String;
use alloc::vec::Vec;

use apex_replica::ids::{BufferId, ViewId};
use apex_replica::model::records::{HISTORY_REVISION, LIST_SOURCE, TOOL_PROFILE};
use apex_replica::model::state::State;
use apex_replica::model::tool::Standing;

/// The session as it was when the lists were last checked.
#[derive(Default)]
pub(crate) struct Freshness {
    revision: String,
    standings: Vec<(String, Standing)>,
    focus: Option<ViewId>,
    pub(crate) outdated: BTreeSet<BufferId>,
}

impl Freshness {
    /// `tools` is the list of tools, if that is open.
    pub(crate) fn note_changes(
        &mut self,
        state: &State,
        focus: Option<ViewId>,
        tools: Option<BufferId>,
    ) {
        let revision = HISTORY_REVISION.get(state.meta()).unwrap_or_default();
        if self.revision != revision {
            self.revision = revision.into();
            let lists = state.buffers().filter(|(_, it)| LIST_SOURCE.exists(*it));
            let lists = lists.map(|(id, _)| id).filter(|id| Some(*id) != tools);
            self.outdated.extend(lists);
        }

        // Making this one may ask a catalogue on the network.
        if let Some(tools) = tools {
            let profiles = TOOL_PROFILE.members(state.meta());
            let standings =
                profiles.filter_map(|(tool, profile)| Some((tool.into(), profile.standing?)));
            let standings = Vec::from_iter(standings);
            if self.standings != standings && !self.standings.is_empty() {
                self.outdated.insert(tools);
            }
            self.standings = standings;
        }

        if self.focus != focus {
            self.focus = focus;
            let focused = focus.and_then(|view| state.buffer_of(view));
            self.outdated
                .extend(focused.filter(|id| Some(*id) != tools));
        }
    }
}
