//! The directory that this UI was started in, and its project.
//!
//! Commands and tools read both from the session, which stores one of each. A UI therefore stores
//! its own again whenever it has the lead, and never paints with another's.

use std::rc::Rc;

use apex_core::ids::ViewId;
use apex_core::model::buffer::Buffer;
use apex_core::model::records::{USER_DIRECTORY, USER_PROJECT};

use crate::app::workspace::{Home, Workspace};

/// Notes the project that the daemon has found for the user's directory.
pub(crate) fn set(ws: &mut Workspace, directory: &str, root: &str) {
    let as_directory = |path: &str| Rc::from(format!("{}/", path.trim_end_matches('/')));
    ws.home = Some(Home {
        directory: as_directory(directory),
        project: Some(as_directory(root)).filter(|root| &**root != "/"),
        is_new: true,
    });
    store(ws);
}

/// Hides the panels that other UIs have opened for other projects, once the project is known. Call
/// it after start-up, which may begin with the focus in such a panel.
pub(crate) fn settle_in(ws: &mut Workspace) {
    let Some(home) = &mut ws.home else { return };
    let is_new = std::mem::take(&mut home.is_new);
    if is_new && ws.session.has_company() {
        hide_foreign_docks(ws);
    }
}

fn hide_foreign_docks(ws: &mut Workspace) {
    let root = ws.project().unwrap_or("/").to_owned();
    for window in ws.geometry.panes.catalog.docked.clone() {
        let name = ws.buffer(ViewId::Body(window)).map(Buffer::name);
        if name.is_some_and(|name| name.starts_with('/') && !name.starts_with(&root)) {
            ws.geometry.panes.hide_dock(window);
        }
    }
    ws.arrange();
}

/// Stores the directory and the project, if this UI leads the top row and they differ.
pub(crate) fn store(ws: &mut Workspace) {
    if let Some(home) = ws.home.clone().filter(|_| ws.leads_text(ViewId::Top)) {
        ws.store_in_top_row(&USER_DIRECTORY, Some(&home.directory));
        ws.store_in_top_row(&USER_PROJECT, home.project.as_deref());
    }
}
