//! `apex` without a command: decides whether to start a UI or to use the running one.

mod stdin;

use std::env;
use std::ffi::{OsStr, OsString};
use std::io::{self, IsTerminal as _};

use apex_client::path::path_of;
use apex_client::tui::UiError;
use apex_replica::protocol::Takeover;
use apex_replica::sam::address::user::is_address;

use crate::ask::{Asker, Context, Missing};
use crate::error::CliError;
use crate::follow::Following;
use crate::output::Output;
use crate::place::Place;
use crate::project::{Need, Subject};
use crate::screen::FileOptions;
use crate::screen::{self, Request};
use crate::{open, wait};

/// Returns how a UI with these arguments uses its session.
pub(super) fn need(
    context: &Context,
    files: &[OsString],
    waits: bool,
    is_read_only: bool,
) -> Result<Need, CliError> {
    if is_read_only {
        return Ok(Subject::Nothing.existing(Missing::Untouched));
    }
    if waits {
        return Ok(wait::need());
    }

    let subject = match places(context, files)?.into_iter().next() {
        Some(Place { path, .. }) if !context.route.is_remote() && path_of(&path).is_dir() => {
            Subject::Directory(path)
        }
        Some(Place { path, .. }) => Subject::Path(path),
        None => Subject::Nothing,
    };
    // Without a terminal the UI is about to fail, and must leave nothing behind.
    Ok(match io::stdout().is_terminal() {
        true => subject.opening(),
        false => subject.existing(Missing::Untouched),
    })
}

pub(super) async fn run(
    context: &Context,
    request: Request,
    mut files: Vec<OsString>,
    output: &mut Output,
) -> Result<(), CliError> {
    if request.is_read_only {
        return Box::pin(screen::run(context, request, output)).await;
    }
    let (takeover, options) = (request.takeover, request.options);
    let has_input = !io::stdin().is_terminal() && files.iter().any(|file| file == "-");
    if has_input && (options.is_private || options.waits) {
        return Err(CliError::Usage(
            "--wait and --private cannot read standard input; name a file (./- for `-`)".into(),
        ));
    }
    files.retain(|file| !has_input || file != "-");
    let mut places = places(context, &files)?;
    let outer = enclosing_session().filter(|_| !context.route.is_remote());
    let is_inside = outer.as_ref() == Some(&context.session);
    if options.waits {
        let request = Request { places, ..request };
        return Box::pin(wait::run(context, request, is_inside, output)).await;
    }
    let is_nested = takeover == Takeover::Transfer && is_inside && request.handover.is_none();
    if has_input {
        if !is_nested && !io::stdout().is_terminal() {
            return Err(CliError::Screen(UiError::NotATerminal));
        }
        // A new UI goes there by itself, so that no other moves. A watcher can only follow one.
        let is_for_running_ui = is_nested || takeover == Takeover::Watch;
        let input = Box::pin(stdin::read(context, is_for_running_ui)).await?;
        if !is_for_running_ui {
            places.insert(0, input);
        }
    }
    if is_nested {
        let places = if places.is_empty() && !has_input {
            vec![context.place(OsStr::new("."))?]
        } else {
            places
        };
        return Box::pin(open_in_running_ui(context, &places, options)).await;
    }
    if has_input {
        stdin::reopen_terminal().map_err(|error| CliError::Screen(error.into()))?;
    }
    let request = Request {
        places,
        has_input,
        shares_environment: outer.is_none(),
        ..request
    };
    Box::pin(screen::run(context, request, output)).await
}

/// Returns the session whose terminal or command started this process.
pub(super) fn enclosing_session() -> Option<String> {
    // Users also export APEX_SESSION themselves, to choose a session.
    env::var("APEX_SESSION")
        .ok()
        .filter(|_| env::var_os("TERM_PROGRAM").is_some_and(|name| name == "apex"))
}

async fn open_in_running_ui(
    context: &Context,
    places: &[Place],
    options: FileOptions,
) -> Result<(), CliError> {
    let mut asker = Asker::connect(context, Missing::Start).await?;
    asker.check_session(context).await?;
    let mut following = Following::join(asker, context, "open").await?;
    open::open_all(&mut following, places, options.is_private, |_, _| Ok(())).await?;
    following.await_keyboard().await;
    following.leave().await
}

/// Reads the file arguments. `+ADDRESS` applies to the next file, or else to the last.
fn places(context: &Context, arguments: &[OsString]) -> Result<Vec<Place>, CliError> {
    let (mut places, mut pending): (Vec<Place>, _) = (Vec::new(), None);
    for argument in arguments {
        let mut place = context.place(argument)?;
        let exists = !context.route.is_remote() && path_of(&place.path).symlink_metadata().is_ok();
        if let Some(address) = plus_address(argument).filter(|_| !exists && arguments.len() > 1) {
            pending = Some(address);
            continue;
        }
        place.address = pending.take().unwrap_or(place.address);
        places.push(place);
    }
    if let Some((last, address)) = places.last_mut().zip(pending) {
        last.address = address;
    }
    Ok(places)
}

/// Reads `+`, `+LINE`, `+LINE:COLUMN` or `+/PATTERN`. A line is not selected, so that the first key
/// does not replace it.
fn plus_address(argument: &OsStr) -> Option<String> {
    let address = match argument.to_str()?.strip_prefix('+')? {
        "" => "$".into(),
        line if line.bytes().all(|byte| byte.is_ascii_digit()) => format!("{line}:1"),
        search if search.starts_with('/') => {
            format!("0/{}/-#0", search.trim_matches('/').replace('/', r"\/"))
        }
        position => position.into(),
    };
    is_address(&address).then_some(address)
}
