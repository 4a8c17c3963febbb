//! What tools ask the user for, as the metalog tells it to every screen.

use apex_core::model::entry::MetaOp;
use apex_core::model::records;

use super::Session;

impl Session {
    /// Tells what is asked and was not told, and what the user has said since.
    pub(super) fn tell_grants(&mut self) {
        let Some(grants) = self.feed.grants() else {
            return;
        };
        let told = &self.authority.node().state().meta().grants;
        let open = told.iter().filter(|(_, grant)| grant.is_granted.is_none());
        let decided = open.filter_map(|(tool, told)| {
            let now = grants.get(tool);
            let is_granted = match now {
                Some(now) if now.sha256 == told.sha256 => now.is_granted?,
                // It is gone, or another one asks.
                _ => false,
            };
            Some(MetaOp::GrantDecided {
                tool: tool.clone(),
                sha256: told.sha256,
                is_granted,
            })
        });
        let asked = grants.iter().filter_map(|(tool, grant)| {
            let is_news = grant.is_granted.is_none() && told.get(tool) != Some(grant);
            is_news.then(|| MetaOp::GrantAsked {
                tool: tool.clone(),
                sha256: grant.sha256,
                wants: grant.wants.clone(),
            })
        });
        let keys =
            records::TOOL_KEYS.mirror(self.authority.node().state().meta(), &self.feed.keys());
        let keys = keys.into_iter().map(MetaOp::from);
        let ops: Vec<MetaOp> = decided.chain(asked).chain(keys).collect();
        ops.into_iter().for_each(|op| self.append_meta(op));
        self.settle();
    }
}
