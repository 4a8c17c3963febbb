//! `apex window exec` and `apex window look`.

use std::collections::BTreeMap;
use std::io::Write;

use apex_replica::ids::ProcessId;
use apex_replica::model::entry::{MetaOp, Op};
use apex_replica::protocol::exec::{Mode, Packet, Submission};
use apex_replica::protocol::request::CommandRequest;
use apex_replica::protocol::typed::Typed;
use apex_replica::protocol::{ErrorCode, ErrorMessage};

use crate::error::CliError;
use crate::follow::Following;
use crate::output::{Output, complain};

/// The exit codes of the processes that have ended since the command was sent.
#[derive(Default)]
struct Exits(BTreeMap<ProcessId, i32>);

impl Exits {
    /// Handles one message from the daemon.
    async fn step(&mut self, following: &mut Following) -> Result<(), CliError> {
        following.step().await.inspect_err(|_| {
            complain("apex: interrupted; check whether the command took effect\n");
        })?;
        while let Some(record) = following.take_record() {
            if let Op::Meta(MetaOp::ProcExit { process, code }) = record.entry.op {
                self.0.insert(process, code);
            }
        }
        Ok(())
    }

    async fn wait(
        &mut self,
        following: &mut Following,
        process: ProcessId,
    ) -> Result<i32, CliError> {
        while following
            .node()
            .state()
            .meta()
            .processes
            .contains_key(&process)
        {
            self.step(following).await?;
        }
        // A client that falls far behind receives a snapshot instead of the entries.
        self.0.get(&process).copied().ok_or_else(|| {
            failure(
                ErrorCode::System,
                "the command's exit status was lost; see +Errors",
            )
        })
    }
}

pub(crate) fn failure(code: ErrorCode, message: &str) -> CliError {
    CliError::Answer(ErrorMessage::new(code, message))
}

pub(crate) async fn run(
    following: &mut Following,
    submission: Submission,
    output: &mut Output<impl Write>,
) -> Result<(), CliError> {
    let mut exits = Exits::default();
    let Typed { request, codec } = CommandRequest::run(submission.clone());
    following.begin_request(request)?;
    let answer = loop {
        match following.take_reply() {
            None => exits.step(following).await?,
            Some(answer) => break answer.map_err(CliError::Answer)?,
        }
    };
    let Ok(Packet::Finished(report)) = codec.decode(&answer) else {
        return Err(CliError::Unexpected("the command"));
    };
    output.buffer_text(&report.output)?;
    output.flush()?;
    for warning in &report.warnings {
        complain(&format!("apex: {warning}\n"));
    }
    if let Some(error) = report.error {
        // A pipe fails if its program does, and `--wait` gives that program's status.
        if submission.mode == Mode::Wait
            && error.code == ErrorCode::System
            && let Some(&process) = report.processes.last()
            && let code @ 1.. = exits.wait(following, process).await?
        {
            complain(&format!("apex: {}\n", error.message));
            return Err(CliError::from_status(code));
        }
        return Err(CliError::Answer(error));
    }
    if let Some(process) = report.required
        && exits.wait(following, process).await? != 0
    {
        return Err(failure(
            ErrorCode::System,
            "the command failed; the reason is in +Errors",
        ));
    }
    if submission.mode == Mode::Wait {
        for process in report.processes {
            let code = exits.wait(following, process).await?;
            if code != 0 {
                return Err(CliError::from_status(code));
            }
        }
    }
    Ok(())
}
