//! The results of the checks. A problem cannot be reported without its fix.

use serde::Deserialize;

use crate::output::table;

/// The result of one check. `apexd doctor` prints these as JSON.
#[derive(Clone, Debug, Deserialize)]
pub(super) struct Finding {
    text: String,
    status: Status,
}

#[derive(Clone, Debug, Deserialize)]
enum Status {
    Ok,
    Note,
    Warning { fix: String },
    Error { fix: String },
}

impl Finding {
    pub(super) fn ok(text: impl Into<String>) -> Self {
        Self {
            text: text.into(),
            status: Status::Ok,
        }
    }

    /// Reports that an optional feature is unavailable.
    pub(super) fn warning(text: impl Into<String>, fix: impl Into<String>) -> Self {
        Self {
            text: text.into(),
            status: Status::Warning { fix: fix.into() },
        }
    }

    /// Reports that something is broken.
    pub(super) fn error(text: impl Into<String>, fix: impl Into<String>) -> Self {
        Self {
            text: text.into(),
            status: Status::Error { fix: fix.into() },
        }
    }
}

/// The findings so far, as rows of status, topic and text.
#[derive(Debug, Default)]
pub(super) struct Report {
    rows: Vec<[String; 3]>,
    error_count: usize,
}

impl Report {
    pub(super) fn add(&mut self, topic: &str, findings: impl IntoIterator<Item = Finding>) {
        for Finding { text, status } in findings {
            self.error_count += usize::from(matches!(status, Status::Error { .. }));
            let (label, fix) = match status {
                Status::Ok => ("ok", None),
                Status::Note => ("note", None),
                Status::Warning { fix } => ("warning", Some(fix)),
                Status::Error { fix } => ("error", Some(fix)),
            };
            let text = text.lines().map(str::trim).collect::<Vec<_>>().join(" ");
            self.rows.push([label.into(), topic.into(), text]);
            let fix = fix.map(|fix| [String::new(), String::new(), format!("fix: {fix}")]);
            self.rows.extend(fix);
        }
    }

    pub(super) const fn error_count(&self) -> usize {
        self.error_count
    }

    pub(super) fn text(&self) -> String {
        table(&self.rows)
    }
}
