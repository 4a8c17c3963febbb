//! The directory that this UI works in, and its project.
//!
//! Commands and tools read both from the session, which stores one of each. A UI therefore stores
//! its own again whenever it has the lead, and never paints with another's.

use std::rc::Rc;

use apex_replica::ids::ViewId;
use apex_replica::model::records::{USER_DIRECTORY, USER_PROJECT};

use crate::app::workspace::{Home, Workspace};

pub(crate) fn as_directory(path: &str) -> Rc<str> {
    format!("{}/", path.trim_end_matches('/')).into()
}

/// Returns the directory and the project of the UI that has led last.
pub(crate) fn stored(ws: &Workspace) -> Option<(String, String)> {
    let top = ws.buffer(ViewId::Top)?;
    Some((
        USER_DIRECTORY.get(top)?.into(),
        USER_PROJECT.get(top)?.into(),
    ))
}

/// Sets this UI's directory and project.
pub(crate) fn set(ws: &mut Workspace, directory: &str, root: &str) {
    ws.home = Some(Home {
        directory: as_directory(directory),
        project: Some(as_directory(root)).filter(|root| &**root != "/"),
    });
    store(ws);
}

/// Stores the directory and the project, if this UI leads the top row and they differ.
pub(crate) fn store(ws: &mut Workspace) {
    if let Some(home) = ws.home.clone().filter(|_| ws.leads_text(ViewId::Top)) {
        ws.store_in_top_row(&USER_DIRECTORY, Some(&home.directory));
        ws.store_in_top_row(&USER_PROJECT, home.project.as_deref());
    }
}
