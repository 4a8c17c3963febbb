//! Gives the themes, snippets and keymaps of the session's packages to the parts that use them.

use apex_replica::model::entry::MetaOp;
use apex_replica::model::packaged::Packaged;
use apex_replica::model::records::PACKAGED;

use super::Router;
use crate::app::workspace::Workspace;

/// Returns whether a change to the session calls for [`Router::load_packages`].
pub(super) fn are_changed_by(op: &MetaOp) -> bool {
    let MetaOp::Setting { key, .. } = op else {
        return false;
    };
    let what = PACKAGED.parameter(key);
    matches!(
        what,
        Some(Packaged::Theme(_) | Packaged::Snippets(_) | Packaged::Keymap(_))
    )
}

impl Router {
    pub(super) fn load_packages(&mut self, ws: &Workspace) {
        let (mut themes, mut snippets, mut keymaps) = (Vec::new(), Vec::new(), Vec::new());
        for (what, text) in PACKAGED.members(ws.state().meta()) {
            let (list, name) = match what {
                Packaged::Theme(name) => (&mut themes, name),
                Packaged::Snippets(file) => (&mut snippets, file),
                Packaged::Keymap(package) => (&mut keymaps, package),
                Packaged::Property { .. } | Packaged::Convention(_) | Packaged::Programs => {
                    continue;
                }
            };
            list.push((name.to_owned(), text.to_owned()));
        }

        self.themes.set_packaged(themes);
        let library = &mut self.overlays.assist.library;
        library.set_packaged(&snippets);
        self.bindings.snippet_problems.clone_from(&library.problems);

        let was_in_sequence = self.bindings.is_in_sequence();
        if self.bindings.set_packaged(keymaps) {
            self.follow_new_keys(ws, was_in_sequence);
        }
    }
}
