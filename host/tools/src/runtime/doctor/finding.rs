//! The result of one check, in the form in which `apex doctor` reads it.

use serde::Serialize;

use crate::limits::LOG_LINE_LEN_MAX;
use crate::log::visible;

/// Its texts come from tools and programs, and so are made safe for a terminal.
#[derive(Serialize)]
pub(super) struct Finding {
    text: String,
    status: Status,
}

#[derive(Serialize)]
enum Status {
    Ok,
    Note,
    Warning { fix: String },
    Error { fix: String },
}

impl Finding {
    pub(super) fn ok(text: &str) -> Self {
        Self::new(text, Status::Ok)
    }

    pub(super) fn note(text: &str) -> Self {
        Self::new(text, Status::Note)
    }

    pub(super) fn warning(text: &str, fix: &str) -> Self {
        let fix = visible(fix, LOG_LINE_LEN_MAX);
        Self::new(text, Status::Warning { fix })
    }

    pub(super) fn error(text: &str, fix: &str) -> Self {
        let fix = visible(fix, LOG_LINE_LEN_MAX);
        Self::new(text, Status::Error { fix })
    }

    fn new(text: &str, status: Status) -> Self {
        let text = visible(text, LOG_LINE_LEN_MAX);
        Self { text, status }
    }
}
