//! The diagnostics that a file's window and the status row show.
//!
//! A file with an unresolved conflict shows none. Its markers cause errors all over the file, and
//! those would bury the conflict. A tool says that there is one by using [`CONFLICT_STYLE`].

use apex_replica::ids::BufferId;
use apex_replica::model::decoration::{Kind, Layer, Severity};
use apex_replica::replica::node::decorations::Store;

const CONFLICT_STYLE: &str = "diff.delta.conflict";
const KINDS: &[Kind] = &[
    Kind::Diagnostic(Severity::Hint),
    Kind::Diagnostic(Severity::Information),
    Kind::Diagnostic(Severity::Warning),
    Kind::Diagnostic(Severity::Error),
];

/// Returns the layers whose diagnostics are shown.
pub(crate) fn layers(store: &Store, buffer: BufferId) -> impl Iterator<Item = &Layer> {
    let mut layers = store.layers_with(buffer, KINDS).peekable();
    let are_shown = layers.peek().is_some() && !has_conflict(store, buffer);
    are_shown.then_some(layers).into_iter().flatten()
}

/// Returns how many of them have a severity.
pub(crate) fn count(store: &Store, buffer: BufferId, severity: Severity) -> usize {
    match store.count(buffer, severity) {
        count if count > 0 && !has_conflict(store, buffer) => count,
        _ => 0,
    }
}

fn has_conflict(store: &Store, buffer: BufferId) -> bool {
    let mut styles = store.layers(buffer).flat_map(Layer::styles);
    styles.any(|style| style == CONFLICT_STYLE)
}
