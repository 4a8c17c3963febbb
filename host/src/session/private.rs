//! The daemon's decisions about private buffers; `apex_core::replica::private` has the model.

use apex_core::model::state::State;
use apex_core::protocol::v2::{ErrorCode, ErrorMessage};
use apex_core::replica::private::is_private_winid;

/// Returns the names of the private buffers whose changes would be lost if the daemon stopped.
pub(super) fn unsaved(state: &State) -> Vec<String> {
    let buffers = state.private_buffers().map(|(_, buffer)| buffer);
    let unsaved = buffers.filter(|buffer| buffer.is_unsaved());
    let names = unsaved.map(|buffer| match buffer.name() {
        "" => "an unnamed buffer",
        name => name,
    });
    names.map(str::to_owned).collect()
}

/// Logs the private changes that a stopping session drops.
pub(super) fn log_unsaved(state: &State) {
    let session = &state.meta().label;
    for name in unsaved(state) {
        tracing::warn!(
            session,
            "unsaved private text in {name} is lost unless a running UI restores it"
        );
    }
}

/// Returns whether a command was started from the window of a private buffer.
pub(super) fn is_from_private_window(state: &State, environment: &[(String, String)]) -> bool {
    let id = environment.iter().find(|(name, _)| name == "winid");
    id.is_some_and(|(_, id)| is_private_winid(state, id))
}

/// Returns the error for `--private` on a file that is open as an ordinary buffer.
pub(super) fn already_journaled(name: &str) -> ErrorMessage {
    let message = format!(
        "not private: {name} is already open, so its text is in the journal; run Private in its \
         window to protect further changes"
    );
    ErrorMessage::new(ErrorCode::Exists, message)
}
