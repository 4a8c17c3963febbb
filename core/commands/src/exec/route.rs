//! Decides where a command goes, from the tools' cards and the commands that they have registered.
//!
//! The UIs, the daemon and the tool host all ask [`resolve`], so they agree without asking one
//! another. The first rule that applies wins:
//!
//! 1. A reserved name is always the built-in command.
//! 2. A command waits for a starting tool that will win it.
//! 3. A running tool gets it. Among several, `claims` chooses.
//! 4. A built-in command runs. A tool that does not run cannot disable one.
//! 5. The command of a tool that cannot take it is refused. The shell would read its arguments as
//!    code, in which `Note x -> plan.txt` empties a file.
//! 6. Anything else is for the shell.
//!
//! `route/table.txt` has the outcome for each state of the tools.

pub mod declared;
pub mod fallbacks;
#[cfg(test)]
mod tests;

use apex_replica::ids::ViewId;
use apex_replica::model::state::State;

pub use super::lookup::{Route, is_capitalized};
use super::{lookup, table};

/// Returns where a command line goes from a view.
#[must_use]
pub fn resolve<'a>(state: &'a State, line: &str, view: ViewId) -> Route<'a> {
    let word = line.split_whitespace().next().unwrap_or_default();
    if table::is_reserved(word) {
        return Route::BuiltIn;
    }

    match table::find(word) {
        Some(_) => lookup::replacement(state, word, view).unwrap_or(Route::BuiltIn),
        None => lookup::resolve_external(state, word, view),
    }
}
