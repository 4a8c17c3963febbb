//! Keeps the extension out of the selection when a tool asks for a file's new name.

use apex_replica::model::panel::{self, Expander};

use crate::app::overlay::field::Field;
use crate::app::tools::rows;
use crate::app::workspace::Workspace;
use crate::app::workspace::geometry::catalog::last_component;
use crate::app::workspace::kind::WindowKind;

/// Selects only the stem, if a prompt starts with the name of the file that the user is on.
pub(super) fn select(ws: &Workspace, field: &mut Field) {
    let Some((stem, extension)) = field.text().rsplit_once('.') else {
        return;
    };

    // Neither `.gitignore` nor `v1.2` has an extension.
    let has_extension = !stem.is_empty() && extension.starts_with(char::is_alphabetic);
    if has_extension && is_current_name(ws, field.text()) {
        field.select(0, stem.len());
    }
}

fn is_current_name(ws: &Workspace, name: &str) -> bool {
    let view = ws.command_view();
    let Some(buffer) = ws.buffer(view) else {
        return false;
    };
    if ws.kind(view) != WindowKind::List {
        return last_component(buffer.name()) == name;
    }

    // A row with an expander is a folder. Marks may follow a file's name.
    let text = buffer.text();
    panel::row_at(text, ws.dot(view).q0).is_some_and(|row| {
        panel::outline(text, row).0 == Expander::Leaf
            && text.slice(rows::own_text(text, row)).starts_with(name)
    })
}
