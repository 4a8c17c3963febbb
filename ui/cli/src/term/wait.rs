//! `apex term wait`.

use std::time::Duration;

use apex_replica::protocol::{ErrorCode, ErrorMessage};
use apex_replica::sam::regexp::{Dialect, Regexp};
use tokio::time::{sleep, timeout};

use super::{describe, find, join, range};
use crate::ask::{Context, Missing};
use crate::error::CliError;
use crate::follow::Following;
use crate::output::{Output, complain};

/// The exit code after a timeout, as in `timeout(1)`.
const TIMED_OUT: i32 = 124;
/// How long to wait for the next daemon, and how often to look for it.
const RECONNECT: Duration = Duration::from_secs(10);
const RECONNECT_POLL: Duration = Duration::from_millis(100);

/// Waits for a pattern in a terminal, or for its program to exit.
///
/// The exit code is 0 after a match, 124 after a timeout, and otherwise the program's. If the
/// program succeeds without printing the pattern, it is 1.
#[derive(Debug, clap::Args)]
pub(super) struct Arguments {
    /// The terminal's window number.
    pub(super) window: u64,
    /// A regular expression. It also matches earlier output and the echo of typed text.
    pattern: Option<String>,
    /// Ignores the scrollback.
    #[arg(long, requires = "pattern")]
    screen: bool,
    /// Gives up after this many seconds.
    #[arg(long, value_name = "SECONDS", value_parser = seconds)]
    timeout: Option<Duration>,
}

fn seconds(text: &str) -> Result<Duration, &'static str> {
    let duration = text
        .parse()
        .ok()
        .and_then(|number| Duration::try_from_secs_f64(number).ok());
    duration.ok_or("expected a number of seconds, such as 30 or 0.5")
}

pub(super) async fn run(
    context: &Context,
    following: &mut Following,
    arguments: &Arguments,
    is_json: bool,
    output: &mut Output,
) -> Result<(), CliError> {
    let limit = arguments.timeout.unwrap_or(Duration::MAX);
    let outcome = timeout(limit, watch(context, following, arguments))
        .await
        .ok()
        .transpose()?;
    let (_, term) = find(following, arguments.window)?;
    if is_json {
        let mut value = describe(arguments.window, term);
        value["timed_out"] = outcome.is_none().into();
        value["match"] = outcome.clone().flatten().into();
        output.json(&value)?;
    } else if let Some(Some(text)) = &outcome {
        output.line(text)?;
    }
    output.flush()?;
    let code = match (outcome, term.exit.unwrap_or(0)) {
        (Some(Some(_)), _) => 0,
        (Some(None), code) if arguments.pattern.is_none() => code,
        (Some(None), code) => {
            complain(&format!(
                "apex: the program exited with status {code} before a match\n"
            ));
            code.max(1)
        }
        (None, _) => {
            let advice = format!("see `apex term read {}`", arguments.window);
            complain(&format!(
                "apex: timed out; {}\n",
                context.route.advise(&advice)
            ));
            TIMED_OUT
        }
    };
    if code == 0 {
        Ok(())
    } else {
        Err(CliError::from_status(code))
    }
}

/// Returns the matching text, or `None` once the program has exited.
async fn watch(
    context: &Context,
    following: &mut Following,
    arguments: &Arguments,
) -> Result<Option<String>, CliError> {
    let pattern = arguments
        .pattern
        .as_ref()
        .map(|text| Regexp::with_dialect(text, Dialect::Extended));
    let invalid = |error| CliError::Usage(format!("invalid pattern: {error}"));
    let mut pattern = pattern.transpose().map_err(invalid)?;
    loop {
        let (_, term) = find(following, arguments.window)?;
        let (text, range) = (term.text().text(), range(term, arguments.screen));
        let found = pattern
            .as_mut()
            .and_then(|pattern| pattern.find(text, range));
        if found.is_some() || !term.is_running() {
            return Ok(found.map(|found| text.slice(found)));
        }
        while following.take_record().is_some() {}
        match following.step().await {
            Err(
                error @ (CliError::Link(_)
                | CliError::Answer(ErrorMessage {
                    code: ErrorCode::Retry,
                    ..
                })),
            ) => {
                *following = timeout(RECONNECT, Box::pin(rejoin(context)))
                    .await
                    .map_err(|_| error)?;
            }
            result => result?,
        }
    }
}

async fn rejoin(context: &Context) -> Following {
    loop {
        sleep(RECONNECT_POLL).await;
        if let Ok(following) = join(context, Missing::Fail).await {
            return following;
        }
    }
}
