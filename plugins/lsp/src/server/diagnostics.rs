//! Stores one server's diagnostics and shows them as decorations.

use std::collections::BTreeMap;
use std::time::Instant;

use apex_sdk::{BufferId, Layer, Mirror, Result, Severity, decorations};
use lsp_types::{DiagnosticSeverity, Range};
use serde_json::value::RawValue;

use crate::document::Document;
use crate::markup::clip;
use crate::protocol::message::{Json, List, parse};
use crate::protocol::types::Diagnostic;
use crate::tasks::logged;
use crate::text::Encoding;

const FILE_COUNT_MAX: usize = 2000;
const FILE_LEN_MAX: usize = 2 << 20;
const TOTAL_LEN_MAX: usize = 16 << 20;
/// Keeps a full layer within the host's limit of 1 MiB.
const SHOWN_LEN_MAX: usize = 500;

/// A server may use both for one file, with different diagnostics.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Delivery {
    Push,
    Pull,
}

pub struct Item {
    pub range: Range,
    pub severity: Severity,
    pub message: String,
    /// Sent back unchanged when asking for fixes.
    pub original: Json,
}

/// The diagnostics of one file.
#[derive(Default)]
pub struct Report {
    pub items: Vec<Item>,
    /// How many the server sent.
    pub total: usize,
    /// The text that the ranges refer to, if the file is open.
    pub base: Option<(BufferId, Mirror)>,
    /// When it arrived, if that was for the open document rather than for the file on disk.
    confirmed_at: Option<Instant>,
    /// The same for the first report since the document was opened.
    first_confirmed_at: Option<Instant>,
    len: usize,
}

pub struct Diagnostics {
    server: String,
    reports: BTreeMap<(String, Delivery), Report>,
    len: usize,
}

impl Diagnostics {
    pub fn new(server: &str) -> Self {
        Self {
            server: clip(server, 50).into(),
            reports: BTreeMap::new(),
            len: 0,
        }
    }

    pub fn all(&self) -> impl Iterator<Item = (&str, &Report)> {
        self.reports
            .iter()
            .map(|((path, _), report)| (path.as_str(), report))
    }

    pub fn of(&self, path: &str) -> impl Iterator<Item = &Report> {
        let range = (path.to_owned(), Delivery::Push)..=(path.to_owned(), Delivery::Pull);
        self.reports.range(range).map(|(_, report)| report)
    }

    /// Returns the buffer version of a report that is shown.
    pub fn version(&self, path: &str, delivery: Delivery) -> Option<u64> {
        let (_, base) = self.reports.get(&(path.into(), delivery))?.base.as_ref()?;
        Some(base.version())
    }

    /// Returns whether the server has reported on a document's text, and nothing older is shown.
    pub fn is_current(&self, document: &Document) -> bool {
        let is_current = |report: &Report| {
            let version = report.base.as_ref().map(|(_, base)| base.version());
            report.confirmed_at.is_some() && version == Some(document.version())
        };
        let reports = || self.of(&document.file.path);
        reports().any(is_current) && reports().all(|it| is_current(it) || it.total == 0)
    }

    /// Returns whether the server has reported on a document since a time.
    pub fn is_newer(&self, document: &Document, since: Instant) -> bool {
        let mut reports = self.of(&document.file.path);
        reports.any(|report| report.confirmed_at >= Some(since))
    }

    pub fn first_report_at(&self, document: &Document) -> Option<Instant> {
        let reports = self.of(&document.file.path);
        reports.filter_map(|report| report.first_confirmed_at).min()
    }

    /// Records that a report has just arrived for an open document.
    pub fn confirm(&mut self, path: &str, delivery: Delivery) {
        let report = self.reports.entry((path.into(), delivery));
        report.and_modify(|report| {
            report.confirmed_at = Some(Instant::now());
            report.first_confirmed_at = report.first_confirmed_at.or(report.confirmed_at);
        });
    }

    /// Replaces a report with the most severe diagnostics that fit, and returns their number.
    pub fn set(&mut self, path: &str, delivery: Delivery, list: &List<&RawValue>) -> usize {
        let report = self.reports.entry((path.into(), delivery)).or_default();
        self.len -= std::mem::take(&mut report.len);
        let room = FILE_LEN_MAX.min(TOTAL_LEN_MAX - self.len);
        let parsed = list
            .items
            .iter()
            .filter_map(|json| Some((parse::<Diagnostic>(json).ok()?, *json)));
        let mut parsed = Vec::from_iter(parsed);
        parsed.sort_by_key(|(diagnostic, _)| diagnostic.severity);
        report.total = list.total;
        report.items = Vec::new();
        for (diagnostic, json) in parsed {
            if report.items.len() < FILE_COUNT_MAX && report.len + json.get().len() <= room {
                report.len += json.get().len();
                let severity = match diagnostic.severity {
                    Some(DiagnosticSeverity::WARNING) => Severity::Warning,
                    Some(DiagnosticSeverity::INFORMATION) => Severity::Information,
                    Some(DiagnosticSeverity::HINT) => Severity::Hint,
                    _ => Severity::Error,
                };
                report.items.push(Item {
                    range: diagnostic.range,
                    severity,
                    message: diagnostic.text(),
                    original: json.to_owned(),
                });
            }
        }
        self.len += report.len;
        report.items.len()
    }

    /// Shows a report in a buffer. The host moves it through the edits after `base`.
    pub fn show(
        &mut self,
        path: &str,
        delivery: Delivery,
        buffer: BufferId,
        base: Mirror,
        encoding: Encoding,
    ) -> Result {
        let Some(report) = self.reports.get_mut(&(path.into(), delivery)) else {
            return Ok(());
        };
        let mut layer = Layer::default();
        for item in &report.items {
            let message = clip(&item.message, SHOWN_LEN_MAX).into();
            layer.diagnostic(
                encoding.span(base.text(), item.range),
                item.severity,
                message,
            );
        }
        let version = base.version();
        report.base = Some((buffer, base));
        layer.show(buffer, version, &layer_name(&self.server, delivery))
    }

    /// Hides a closed file's reports. Pushed ones remain valid until the server replaces them.
    pub fn close(&mut self, path: &str) {
        for delivery in [Delivery::Push, Delivery::Pull] {
            let report = self.reports.get_mut(&(path.into(), delivery));
            let base = report.and_then(|report| {
                report.confirmed_at = None;
                report.first_confirmed_at = None;
                report.base.take()
            });
            if let Some((buffer, _)) = base {
                // This fails if the buffer was deleted, and its decorations with it.
                decorations::clear(buffer, &layer_name(&self.server, delivery)).ok();
            }
        }
        let pulled = self.reports.remove(&(path.into(), Delivery::Pull));
        self.len -= pulled.map_or(0, |report| report.len);
    }

    pub fn clear(&mut self) {
        self.len = 0;
        for ((_, delivery), report) in std::mem::take(&mut self.reports) {
            if let Some((buffer, _)) = report.base {
                logged(decorations::clear(
                    buffer,
                    &layer_name(&self.server, delivery),
                ));
            }
        }
    }
}

fn layer_name(server: &str, delivery: Delivery) -> String {
    format!("{server} {delivery:?}")
}
