//! The `timeline` interface.

use apex_replica::protocol::request::{FileRequest, Request};
use apex_replica::protocol::timeline::{OnConflict, Plan, Reversal, TimelineRequest};
use apex_replica::stored::history::Period;

use super::history::{ask_snapshots, check_buffers_under, resolve};
use crate::permissions::capability::Cap;
use crate::runtime::bindings::wit::timeline as wit;
use crate::runtime::bindings::{Code, Result, check_limit, missing};
use crate::runtime::guest::Guest;
use crate::runtime::requests::{HistoryAnswer, Pending};

/// The most bytes of all texts and paths in a request.
const TEXT_LEN_MAX: usize = 4 << 20;
const COMMAND_LEN_MAX: usize = 200;
const RUNNING_COUNT_MAX: usize = 16;
const PERIOD_COUNT_MAX: usize = 5000;

impl wit::Host for Guest {
    fn begin(&mut self, given: wit::Plan) -> Result<u64> {
        check_limit(
            self.requests.operations.len() + 1,
            RUNNING_COUNT_MAX,
            "running operations",
        )?;
        let (directory, plan) = plan(self, given)?;
        let begin = TimelineRequest::begin(plan);
        let pending = Pending::Snapshot(HistoryAnswer::Summary(begin.codec));
        let request = Request::File(FileRequest::Timeline(directory.clone(), begin.request));
        let id = self.ask(pending, request)?;
        self.requests.operations.insert(id, (directory, None));
        Ok(id)
    }

    fn end(&mut self, begun: u64, summary: String, note: String) -> Result<u64> {
        check_limit(summary.len() + note.len(), TEXT_LEN_MAX, "bytes in a note")?;
        conclude(self, begun, |id| TimelineRequest::End { id, summary, note })
    }

    fn cancel(&mut self, begun: u64) -> Result<u64> {
        conclude(self, begun, TimelineRequest::Cancel)
    }

    fn add(&mut self, given: wit::Plan) -> Result<u64> {
        let (directory, plan) = plan(self, given)?;
        let request = Request::File(FileRequest::Timeline(
            directory,
            TimelineRequest::Record(plan),
        ));
        self.ask(Pending::History(HistoryAnswer::Done), request)
    }

    fn operations(&mut self, directory: String) -> Result<u64> {
        let is_fresh = false;
        let request = TimelineRequest::list(is_fresh);
        ask_snapshots(self, &directory, HistoryAnswer::Operations, request)
    }

    fn note(&mut self, directory: String, id: u64) -> Result<u64> {
        ask_snapshots(
            self,
            &directory,
            HistoryAnswer::Note,
            TimelineRequest::note(id),
        )
    }

    fn take_back(&mut self, given: wit::Reversal) -> Result<u64> {
        let (directory, plan) = plan(self, given.plan)?;
        resolve(self, &directory, Cap::WriteDir)?;
        check_buffers_under(self, &directory)?;
        check_limit(
            given.paths.iter().map(String::len).sum(),
            TEXT_LEN_MAX,
            "bytes in paths",
        )?;
        let period = match given.period {
            wit::Period::Operations(ids) => {
                check_limit(ids.len(), PERIOD_COUNT_MAX, "operations")?;
                Period::Operations(ids)
            }
            wit::Period::Since(id) => Period::Since(id),
            wit::Period::Marks((first, last)) => Period::Marks(first, last),
        };
        let on_conflict = match given.on_conflict {
            0 => OnConflict::Refuse,
            1 => OnConflict::Skip,
            2 => OnConflict::Overwrite,
            other => return Err(Code::Unsupported.error(format!("unknown on-conflict {other}"))),
        };
        let request = TimelineRequest::take_back(Reversal {
            paths: given.paths,
            on_conflict,
            is_trial: given.trial,
            plan,
            ..Reversal::of(period)
        });
        ask_snapshots(self, &directory, HistoryAnswer::TakenBack, request)
    }
}

/// Returns the plan with its canonical directory.
fn plan(guest: &mut Guest, given: wit::Plan) -> Result<(String, Plan)> {
    let directory = resolve(guest, &given.directory, Cap::WriteHistory)?;
    if !given.mark.is_empty() {
        resolve(guest, &directory, Cap::ReadHistory)?;
    }
    let texts = given
        .paths
        .iter()
        .chain([&given.summary, &given.mark, &given.note]);
    check_limit(
        texts.map(String::len).sum(),
        TEXT_LEN_MAX,
        "bytes in a plan",
    )?;
    check_limit(given.command.len(), COMMAND_LEN_MAX, "bytes in a command")?;
    let plan = Plan {
        summary: given.summary,
        paths: given.paths,
        is_confined: given.confined,
        mark: given.mark,
        has_started: given.started,
        command: given.command,
        note: given.note,
    };
    Ok((directory, plan))
}

fn conclude(
    guest: &mut Guest,
    begun: u64,
    request: impl FnOnce(u64) -> TimelineRequest,
) -> Result<u64> {
    let Some((directory, Some(id))) = guest.requests.operations.get(&begun).cloned() else {
        return Err(missing("running operation", begun));
    };
    let request = Request::File(FileRequest::Timeline(directory, request(id)));
    let asked = guest.ask(Pending::History(HistoryAnswer::Done), request)?;
    guest.requests.operations.remove(&begun);
    Ok(asked)
}
