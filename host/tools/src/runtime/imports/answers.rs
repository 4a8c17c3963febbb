//! The `answers` interface, which converts the session's replies to the types of the interface.

use apex_replica::ids::Version;
use apex_replica::model::decoration::{Diagnostic, Severity};
use apex_replica::protocol::v2::Answer;
use apex_replica::protocol::v2::extension::payload;
use apex_replica::protocol::v2::extension::timeline::{
    ChangedFile, ChangedTexts, Operation, OperationKind, Remark, SnapshotSummary, Timeline,
};
use apex_replica::protocol::v2::extension::versions::FileVersion;
use serde::de::DeserializeOwned;

use crate::runtime::bindings::wit::answers::{self as wit, Host};
use crate::runtime::bindings::{Code, Result};
use crate::runtime::guest::Guest;
use crate::runtime::requests::{self, AnswerKind, HistoryAnswer};

impl Host for Guest {
    fn diagnostics(&mut self, request: u64) -> Result<Vec<wit::Diagnostic>> {
        let found = requests::diagnostics(answer(self, request, AnswerKind::Diagnostics)?);
        Ok(found.into_iter().map(diagnostic).collect())
    }

    fn versions(&mut self, request: u64) -> Result<Vec<wit::FileVersion>> {
        let found: Vec<FileVersion> = decode(self, request, HistoryAnswer::List)?;
        Ok(found.into_iter().map(file_version).collect())
    }

    fn snapshot(&mut self, request: u64) -> Result<wit::SnapshotSummary> {
        let summary: SnapshotSummary = decode(self, request, HistoryAnswer::Summary)?;
        let skipped_file = |(path, reason)| wit::SkippedFile { path, reason };
        Ok(wit::SnapshotSummary {
            id: summary.id,
            stored_count: summary.stored_count,
            skipped_count: summary.skipped_count,
            skipped: summary.skipped.into_iter().map(skipped_file).collect(),
        })
    }

    fn snapshots(&mut self, request: u64) -> Result<Vec<String>> {
        decode(self, request, HistoryAnswer::Names)
    }

    fn changes(&mut self, request: u64) -> Result<Vec<wit::ChangedFile>> {
        let found: Vec<ChangedFile> = decode(self, request, HistoryAnswer::Changes)?;
        Ok(found.into_iter().map(changed_file).collect())
    }

    fn changed_texts(&mut self, request: u64) -> Result<wit::Texts> {
        let ChangedTexts { before, after } = decode(self, request, HistoryAnswer::Texts)?;
        Ok(wit::Texts { before, after })
    }

    fn operations(&mut self, request: u64) -> Result<Vec<wit::Operation>> {
        let timeline: Timeline = decode(self, request, HistoryAnswer::Operations)?;
        Ok(timeline.operations.into_iter().map(operation).collect())
    }

    fn taken_back(&mut self, request: u64) -> Result<Option<wit::Operation>> {
        let answer = answer(self, request, AnswerKind::History(HistoryAnswer::TakenBack))?;
        Ok(requests::taken_back(answer)?.map(operation))
    }
}

fn answer(guest: &Guest, request: u64, kind: AnswerKind) -> Result<&Answer> {
    let answered = guest.requests.answered.as_ref();
    let Some(answered) = answered.filter(|answered| answered.request == request) else {
        let advice = "read it while responses.finished reports its success";
        return Err(Code::NotFound.error(format!("request {request} has no answer now; {advice}")));
    };
    if answered.kind != kind {
        let advice = "see its function's documentation";
        return Err(Code::NotFound.error(format!(
            "request {request} has another kind of answer; {advice}"
        )));
    }
    Ok(&answered.answer)
}

fn decode<T: DeserializeOwned>(guest: &Guest, request: u64, kind: HistoryAnswer) -> Result<T> {
    let answer = answer(guest, request, AnswerKind::History(kind))?;
    payload::decode(answer).map_err(|error| Code::Failed.error(error.message))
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
