//! `apex tool top`: what the tools use, from second to second.

use std::io::IsTerminal as _;
use std::time::Duration;

use apex_replica::protocol::ToolLoad;
use apex_replica::protocol::request::DaemonRequest;
use serde::Serialize;

use crate::ask::{Asker, Context, Missing};
use crate::error::CliError;
use crate::output::{Output, table};

/// Between two looks.
const EVERY: Duration = Duration::from_secs(1);
/// Puts the cursor into the corner and clears what is below.
const CLEAR: &str = "\x1b[H\x1b[J";

#[derive(Serialize)]
struct LoadJson<'a> {
    name: &'a str,
    state: &'a str,
    busy_us: u64,
    memory_len: u64,
    queue_count: u64,
    calls: u64,
    restarts: u64,
}

/// Shows the tools that work hardest first, again and again on a terminal, else once.
///
/// # Errors
/// [`CliError`].
pub(super) async fn run(
    context: &Context,
    is_json: bool,
    output: &mut Output,
) -> Result<(), CliError> {
    let what = "the request for tool statistics";
    let mut asker = Asker::connect(context, Missing::Fail).await?;
    let mut before: Vec<ToolLoad> = Vec::new();
    loop {
        let loads = asker.ask_typed(what, DaemonRequest::tool_usage()).await?;
        if is_json {
            return output.json(&loads.iter().map(LoadJson::new).collect::<Vec<_>>());
        }
        let is_live = std::io::stdout().is_terminal();
        if is_live {
            output.bytes(CLEAR.as_bytes())?;
        }
        output.text(&text(&loads, &before))?;
        output.flush()?;
        if !is_live {
            return Ok(());
        }
        before = loads;
        tokio::time::sleep(EVERY).await;
    }
}

impl<'a> LoadJson<'a> {
    fn new(load: &'a ToolLoad) -> Self {
        Self {
            name: &load.name,
            state: load.state.name(),
            busy_us: load.busy_us,
            memory_len: load.memory_len,
            queue_count: load.queue_count,
            calls: load.calls,
            restarts: load.restarts,
        }
    }
}

/// Returns the loads as lines, with how much of a processor each took since `before`.
fn text(loads: &[ToolLoad], before: &[ToolLoad]) -> String {
    let fresh_us = |load: &ToolLoad| {
        let old = before.iter().find(|old| old.name == load.name)?;
        Some(load.busy_us.saturating_sub(old.busy_us))
    };
    let mut loads: Vec<&ToolLoad> = loads.iter().collect();
    loads.sort_by_key(|load| {
        let busy_us = fresh_us(load).unwrap_or(load.busy_us);
        std::cmp::Reverse((busy_us, load.memory_len))
    });
    let head = [
        "NAME", "STATE", "CPU%", "BUSY-MS", "KIB", "QUEUE", "CALLS", "RESTARTS",
    ];
    let mut rows = vec![head.map(String::from)];
    let every_us = u64::try_from(EVERY.as_micros()).unwrap_or(u64::MAX);
    rows.extend(loads.into_iter().map(|load| {
        let share = fresh_us(load).map(|us| (us * 100 / every_us).to_string());
        [
            load.name.clone(),
            load.state.name().into(),
            share.unwrap_or_else(|| "-".into()),
            (load.busy_us / 1_000).to_string(),
            load.memory_len.div_ceil(1024).to_string(),
            load.queue_count.to_string(),
            load.calls.to_string(),
            load.restarts.to_string(),
        ]
    }));
    table(&rows)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn load(name: &str, busy_us: u64) -> ToolLoad {
        ToolLoad {
            name: name.into(),
            state: apex_replica::protocol::RunState::Running,
            busy_us,
            memory_len: 2_048,
            queue_count: 3,
            calls: 4,
            restarts: 0,
        }
    }

    #[test]
    fn the_tool_that_works_hardest_now_comes_first() {
        let before = [load("idle", 9_000_000), load("busy", 0)];
        let now = [load("idle", 9_000_000), load("busy", 500_000)];
        assert_eq!(
            text(&now, &before),
            "NAME  STATE    CPU%  BUSY-MS  KIB  QUEUE  CALLS  RESTARTS\n\
             busy  running  50    500      2    3      4      0\n\
             idle  running  0     9000     2    3      4      0\n"
        );
        assert!(text(&now, &[]).contains("\nidle  running  -  "));
    }
}
