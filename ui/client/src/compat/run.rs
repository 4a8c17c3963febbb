//! The released entry point of the terminal UI.

use apex_replica::protocol::v2::Hello;

use super::app::Opening;
use super::line::Line;
use super::spool::{Orphan, Spool};
use crate::client::Start;
pub use crate::tui::UiError;

/// Shows a session until the user leaves it, and returns the final message. `left` holds the spools
/// of earlier UIs, which are removed once `opening` is shown.
///
/// # Errors
/// Why the UI ended otherwise.
pub async fn run_ui(
    line: Line,
    hello: Hello,
    opening: Opening,
    (spool, left): (Spool, Vec<Orphan>),
) -> Result<String, UiError> {
    let start = Start {
        connection: line.connection,
        hello,
        opening: opening.into_model(),
        spool: spool.file,
        orphans: left,
    };
    Ok(Box::pin(crate::tui::show(start)).await?.0)
}
