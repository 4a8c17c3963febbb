//! The directory that this UI was started in, and its project.
//!
//! Commands and tools read both from the session, which stores one of each. A UI therefore stores
//! its own again whenever it has the lead, and never paints with another's.

use std::rc::Rc;

use apex_core::ids::ViewId;
use apex_core::model::records::{USER_DIRECTORY, USER_PROJECT};

use super::workspace::{Home, Workspace};

/// Notes the project that the daemon has found for the user's directory.
pub(super) fn set(ws: &mut Workspace, directory: &str, root: &str) {
    let as_directory = |path: &str| Rc::from(format!("{}/", path.trim_end_matches('/')));
    ws.home = Some(Home {
        directory: as_directory(directory),
        project: Some(as_directory(root)).filter(|root| &**root != "/"),
    });
    store(ws);
    if ws.session.has_company() {
        hide_foreign_docks(ws, root);
    }
}

/// Hides the panels of other projects, such as their file trees.
fn hide_foreign_docks(ws: &mut Workspace, root: &str) {
    let root = format!("{}/", root.trim_end_matches('/'));
    for window in ws.geometry.panes.catalog.docked.clone() {
        let name = ws.text(ViewId::Body(window)).map(|(_, it, _)| it.name());
        if name.is_some_and(|name| name.starts_with('/') && !name.starts_with(&root)) {
            ws.geometry.panes.hide_dock(window);
        }
    }
}

/// Stores the directory and the project, if this UI leads the top row and they differ.
pub(super) fn store(ws: &mut Workspace) {
    if let Some(home) = ws.home.clone().filter(|_| ws.leads_text(ViewId::Top)) {
        ws.store_in_top_row(&USER_DIRECTORY, Some(&home.directory));
        ws.store_in_top_row(&USER_PROJECT, home.project.as_deref());
    }
}
