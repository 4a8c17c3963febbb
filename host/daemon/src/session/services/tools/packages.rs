//! Shows the tool host's notices about packages: offers, and how installations are going.

use apex_replica::ids::{SERVER, SessionId};
use apex_replica::model::entry::MetaOp;
use apex_replica::stored::warning::Warning;

use crate::channels::tool_host::{Inventory, PackageNotice};
use crate::session::context::{Context, Level};

/// The texts that have been shown. One that the user has dismissed must not return.
#[derive(Debug, Default)]
pub(super) struct PackageNotices(Vec<String>);

impl PackageNotices {
    pub(super) fn update(&mut self, ctx: &mut Context, inventory: &Inventory, session: SessionId) {
        let is_own = |notice: &&PackageNotice| notice.session.is_none_or(|it| it == session);
        let notices = Vec::from_iter(inventory.notices.iter().filter(is_own));
        let texts = Vec::from_iter(notices.iter().map(|it| Warning::Package.text(&it.text)));

        let outdated = ctx.state().meta().notices.iter().filter(|(_, old)| {
            old.owner == SERVER && Warning::Package.matches(&old.text) && !texts.contains(&old.text)
        });
        for id in Vec::from_iter(outdated.map(|(id, _)| *id)) {
            ctx.append_meta(MetaOp::NotifyClear(id));
        }

        for (notice, text) in notices.iter().zip(&texts) {
            if !self.0.contains(text) {
                let level = if notice.is_warning {
                    Level::Warning
                } else {
                    Level::Info
                };
                ctx.notify(level, text.clone());
            }
        }
        self.0 = texts;
    }
}
