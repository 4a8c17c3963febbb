//! The `answers` interface, which converts the session's replies to the types of the interface.

use apex_replica::ids::Version;
use apex_replica::model::decoration::{Diagnostic, Severity};
use apex_replica::protocol::timeline::{ChangedFile, ChangedTexts, Operation};
use apex_replica::protocol::typed::{AnswerCodec, Payload};
use apex_replica::protocol::versions::FileVersion;
use apex_replica::stored::history::{OperationKind, Remark};

use crate::runtime::bindings::wit::answers::{self as wit, Host};
use crate::runtime::bindings::{Code, Error, Result};
use crate::runtime::guest::Guest;
use crate::runtime::requests::{self, AnswerKind, Answered, HistoryAnswer};

impl Host for Guest {
    fn diagnostics(&mut self, request: u64) -> Result<Vec<wit::Diagnostic>> {
        let answered = answered(self, request)?;
        let AnswerKind::Diagnostics = answered.kind else {
            return Err(other_kind(request));
        };

        let found = requests::diagnostics(&answered.answer);
        Ok(found.into_iter().map(diagnostic).collect())
    }

    fn versions(&mut self, request: u64) -> Result<Vec<wit::FileVersion>> {
        let answered = answered(self, request)?;
        let AnswerKind::History(HistoryAnswer::List(codec)) = answered.kind else {
            return Err(other_kind(request));
        };

        let found = decode(codec, answered)?;
        Ok(found.into_iter().map(file_version).collect())
    }

    fn snapshot(&mut self, request: u64) -> Result<wit::SnapshotSummary> {
        let answered = answered(self, request)?;
        let AnswerKind::History(HistoryAnswer::Summary(codec)) = answered.kind else {
            return Err(other_kind(request));
        };

        let summary = decode(codec, answered)?;
        let skipped_file = |(path, reason)| wit::SkippedFile { path, reason };
        Ok(wit::SnapshotSummary {
            id: summary.id,
            stored_count: summary.stored_count,
            skipped_count: summary.skipped_count,
            skipped: summary.skipped.into_iter().map(skipped_file).collect(),
        })
    }

    fn snapshots(&mut self, request: u64) -> Result<Vec<String>> {
        let answered = answered(self, request)?;
        let AnswerKind::History(HistoryAnswer::Names(codec)) = answered.kind else {
            return Err(other_kind(request));
        };

        decode(codec, answered)
    }

    fn changes(&mut self, request: u64) -> Result<Vec<wit::ChangedFile>> {
        let answered = answered(self, request)?;
        let AnswerKind::History(HistoryAnswer::Changes(codec)) = answered.kind else {
            return Err(other_kind(request));
        };

        let found = decode(codec, answered)?;
        Ok(found.into_iter().map(changed_file).collect())
    }

    fn changed_texts(&mut self, request: u64) -> Result<wit::Texts> {
        let answered = answered(self, request)?;
        let AnswerKind::History(HistoryAnswer::Texts(codec)) = answered.kind else {
            return Err(other_kind(request));
        };

        let ChangedTexts { before, after } = decode(codec, answered)?;
        Ok(wit::Texts { before, after })
    }

    fn operations(&mut self, request: u64) -> Result<Vec<wit::Operation>> {
        let answered = answered(self, request)?;
        let AnswerKind::History(HistoryAnswer::Operations(codec)) = answered.kind else {
            return Err(other_kind(request));
        };

        let timeline = decode(codec, answered)?;
        Ok(timeline.operations.into_iter().map(operation).collect())
    }

    fn taken_back(&mut self, request: u64) -> Result<Option<wit::Operation>> {
        let answered = answered(self, request)?;
        let AnswerKind::History(HistoryAnswer::TakenBack(codec)) = answered.kind else {
            return Err(other_kind(request));
        };

        Ok(requests::taken_back(codec, &answered.answer)?.map(operation))
    }
}

fn answered(guest: &Guest, request: u64) -> Result<&Answered> {
    let answered = guest.requests.answered.as_ref();
    let Some(answered) = answered.filter(|answered| answered.request == request) else {
        let advice = "read it while responses.finished reports its success";
        return Err(Code::NotFound.error(format!("request {request} has no answer now; {advice}")));
    };
    Ok(answered)
}

fn other_kind(request: u64) -> Error {
    let advice = "see its function's documentation";
    Code::NotFound.error(format!(
        "request {request} has another kind of answer; {advice}"
    ))
}

fn decode<T: Payload>(codec: AnswerCodec<T>, answered: &Answered) -> Result<T> {
    let value = codec.decode(&answered.answer);
    value.map_err(|error| Code::Failed.error(error.message))
}

fn diagnostic((found, version): (Diagnostic, Version)) -> wit::Diagnostic {
    wit::Diagnostic {
        buffer: found.buffer.raw(),
        name: found.name,
        version: version.raw(),
        at: found.at.into(),
        line: found.line,
        column: found.column,
        severity: match found.severity {
            Severity::Hint => wit::Severity::Hint,
            Severity::Information => wit::Severity::Information,
            Severity::Warning => wit::Severity::Warning,
            Severity::Error => wit::Severity::Error,
        },
        message: found.message,
        tool: found.tool,
    }
}

fn file_version(version: FileVersion) -> wit::FileVersion {
    let mut state = wit::VersionState::empty();
    if version.saved {
        state |= wit::VersionState::SAVED;
    }
    if version.deleted {
        state |= wit::VersionState::DELETED;
    }
    if version.current {
        state |= wit::VersionState::CURRENT;
    }

    wit::FileVersion {
        id: version.id,
        time_ms: version.time_ms,
        time: version.time,
        author: version.author,
        reason: version.reason,
        added: version.added,
        removed: version.removed,
        bytes: version.bytes,
        hash: version.hash,
        state,
    }
}

fn changed_file(file: ChangedFile) -> wit::ChangedFile {
    wit::ChangedFile {
        path: file.path,
        status: match file.status.as_str() {
            "new" => wit::FileStatus::New,
            "deleted" => wit::FileStatus::Deleted,
            _ => wit::FileStatus::Changed,
        },
        reverted: file.reverted,
        problem: file.problem,
    }
}

fn operation(row: Operation) -> wit::Operation {
    let mut state = wit::OperationState::empty();
    if row.running {
        state |= wit::OperationState::RUNNING;
    }
    if row.undone {
        state |= wit::OperationState::UNDONE;
    }

    wit::Operation {
        id: row.id,
        time_ms: row.time_ms,
        time: row.time,
        author: row.author,
        summary: row.summary,
        kind: match row.kind {
            OperationKind::Change => wit::OperationKind::Change,
            OperationKind::Mark => wit::OperationKind::Mark,
            OperationKind::Other => wit::OperationKind::Other,
            OperationKind::Undo => wit::OperationKind::Undo,
        },
        state,
        file_count: row.file_count,
        undoes: row.undoes,
        command: Some(row.command).filter(|command| !command.is_empty()),
        problems: row.problems.into_iter().map(remark).collect(),
        kept: row.kept.into_iter().map(remark).collect(),
    }
}

fn remark(remark: Remark) -> wit::Remark {
    wit::Remark {
        path: remark.path,
        reason: remark.reason,
        conflict: remark.conflict,
    }
}
