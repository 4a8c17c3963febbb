//! A rename in three steps: `lsp` prepares, the file moves, and `lsp` updates the imports.
//!
//! If `lsp` is slow to prepare or fails to, the file stays where it is, unless the user chooses to
//! do without the imports.

use std::collections::BTreeSet;
use std::future::poll_fn;
use std::pin::pin;
use std::task::Poll;
use std::time::Duration;

use apex_sdk::formats::quote;
use apex_sdk::{
    Call, Error, ErrorKind, Level, Response, Result, ask, files, log, permissions, services, tasks,
};

use crate::paths;

const BEFORE: &str = "lsp.will-rename";
const AFTER: &str = "lsp.did-rename";
/// Longer than `lsp` waits for its servers.
const DEADLINE_MS: u32 = 60_000;
/// The wait before the user is offered a way out. After 5 s, keys no longer wait for a command.
const PATIENCE: Duration = Duration::from_secs(4);
const RETRY_DELAY: Duration = Duration::from_millis(100);

#[derive(Clone, Copy, PartialEq, Eq)]
enum Imports {
    /// `lsp` has their edits, and waits to hear of the move.
    Prepared,
    Skipped,
}

/// `printed` has what the command has said about its other files, and need not repeat.
pub async fn rename(call: &Call, from: &str, to: &str, printed: &mut BTreeSet<String>) -> Result {
    let request = format!(r#"{{"from": {}, "to": {}}}"#, quote(from), quote(to));
    let name = paths::split(from).1;
    let unmoved = |error: Error| Error::failed(format!("{name} was not moved: {}", error.message));

    // A server can take long to prepare a move that would then be refused. On some file systems,
    // a name that differs only in case is the file's own.
    if paths::exists(to) && from.to_lowercase() != to.to_lowercase() {
        let problem = format!("{to} already exists; choose another name");
        return Err(Error::failed(problem));
    }

    let imports = match call.is_interactive() {
        true => prepare_with_user(call, name, &request).await,
        false => prepare(&request).await,
    };
    let imports = imports.map_err(unmoved)?;

    tasks::finished(files::rename(from, to)?).await?;
    if imports == Imports::Skipped {
        return Ok(());
    }

    let updated =
        async { tasks::finished(services::call(AFTER, None, &request, DEADLINE_MS)?).await };
    match updated.await {
        // The tree's hints hide the notice of `lsp`, so the command reports the edits.
        Ok(Response { output, .. }) => {
            if !output.is_empty() && printed.insert(output.clone()) {
                call.print(&format!("{output}\n"))?;
            }
        }
        // A warning from `lsp` is never hidden, and it says more.
        Err(_) if call.is_interactive() => {}
        Err(error) => log(Level::Warning, &error.message),
    }
    Ok(())
}

/// Waits for as long as the servers are at work, or until the user decides otherwise.
async fn prepare_with_user(call: &Call, name: &str, request: &str) -> Result<Imports> {
    let servers = async {
        loop {
            match prepare(request).await {
                Err(error) if error.retry => tasks::sleep(RETRY_DELAY).await,
                result => return result.map(Some),
            }
        }
    };
    let user = async {
        tasks::sleep(PATIENCE).await;
        let title = format!("Waiting for the language server to find the imports of {name}");
        let detail = "The file moves when it answers. Until then, cancelling changes nothing.";
        Ok(offer_to_skip(call, &title, detail).await)
    };

    let choice = match first(servers, user).await {
        Ok(choice) => choice,
        Err(error) => {
            let title = format!("The imports of {name} cannot be updated");
            offer_to_skip(call, &title, &error.message).await
        }
    };
    choice.ok_or_else(|| Error::failed("it was cancelled"))
}

async fn offer_to_skip(call: &Call, title: &str, detail: &str) -> Option<Imports> {
    let choice = ask::offer(call, title, detail, &["Move without updating imports"]).await;
    choice.ok()?.map(|_| Imports::Skipped)
}

async fn prepare(request: &str) -> Result<Imports> {
    if !permissions::is_granted("service.call", BEFORE) {
        return Ok(Imports::Skipped);
    }

    // Without `lsp`, no server is running.
    let Ok(asked) = services::call(BEFORE, None, request, DEADLINE_MS) else {
        return Ok(Imports::Skipped);
    };
    match tasks::finished(asked).await {
        Ok(_) => Ok(Imports::Prepared),
        Err(error) if error.kind() == ErrorKind::NotGranted => Ok(Imports::Skipped),
        Err(error) => Err(error),
    }
}

/// Returns the result of the task that ends first, and drops the other.
async fn first<T>(one: impl Future<Output = T>, other: impl Future<Output = T>) -> T {
    let mut one = pin!(one);
    let mut other = pin!(other);
    poll_fn(|context| match one.as_mut().poll(context) {
        Poll::Pending => other.as_mut().poll(context),
        ready @ Poll::Ready(_) => ready,
    })
    .await
}
