//! Sharing the session and logging out. The page asks the user, and the gateway decides.

use crate::app::events::Effect;
use crate::app::failure::{Result, fail};
use crate::app::workspace::Workspace;
use crate::browser::BrowserEffect;

pub(crate) fn share(ws: &mut Workspace) -> Result {
    ws.require_browser()?;
    if ws.session.is_viewer() {
        return fail("a viewer cannot share the session");
    }
    ws.require_connection()?;
    ws.effects.push(Effect::Browser(BrowserEffect::Share));
    Ok(())
}

pub(crate) fn log_out(ws: &mut Workspace) -> Result {
    ws.require_browser()?;
    ws.require_connection()?;
    ws.effects.push(Effect::Browser(BrowserEffect::LogOut));
    Ok(())
}
