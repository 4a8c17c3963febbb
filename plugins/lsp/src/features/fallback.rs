//! Hands a command over to another tool where no language server takes it.

use apex_sdk::{Call, Error, ErrorKind, Level, Result};
use lsp_types::request::{GotoDefinition, References, Rename, Request as _};

use super::context::notice;
use crate::server::{Server, Status};
use crate::tasks::logged;
use crate::workspace::Served;

/// Returns a command's servers, or the error that makes the UI try another tool.
///
/// It waits for no server. By the time that one had failed to start, the cursor could be elsewhere.
pub fn servers_for(call: &Call, served: Result<Served>) -> Result<Served> {
    let lists_symbols = matches!(call.name(), "Symbols" | "AllSymbols");
    let opens_picker = lists_symbols && call.arguments().is_empty() && call.is_interactive();
    if opens_picker || call.name() == "Format" {
        return served.map_err(without_server);
    }

    // A search for the word at the cursor can stand in for these, but a script gets no guesses.
    let method = match call.name() {
        "Def" => GotoDefinition::METHOD,
        "Refs" => References::METHOD,
        "Rename" => Rename::METHOD,
        _ => return served,
    };
    if !call.is_interactive() {
        return served;
    }

    let served = served.map_err(after_notice)?;
    let lacks_method = |server: &Server| {
        matches!(server.status(), Status::Running)
            && server.options(method, &served.document).is_none()
    };
    if served.servers.iter().all(|server| lacks_method(server)) {
        let problem = format!("does not support {}", call.name());
        return Err(after_notice(served.servers[0].error(&problem)));
    }
    Ok(served)
}

/// Marks the reason that no server takes a command, so that the UI tries its fallback instead.
pub fn without_server(error: Error) -> Error {
    if error.is_not_allowed() {
        return error;
    }
    Error::new(ErrorKind::Unsupported, error.message)
}

/// The same where the fallback can only guess, so that the user learns how to get exact answers.
fn after_notice(error: Error) -> Error {
    if !error.is_not_allowed() {
        logged(notice(Level::Info, &error.message));
    }
    without_server(error)
}
