//! The table of a session's steps.

use crate::bench::table::{Table, figure, ratio};

/// The cost of one step, beside that of the same work done otherwise.
pub(super) struct Comparison<'a> {
    pub(super) step: &'a str,
    pub(super) apex_ms: f64,
    pub(super) peer: &'a str,
    /// `None` if the peer is not installed.
    pub(super) peer_ms: Option<f64>,
    /// The highest ratio that is wanted.
    pub(super) target: Option<f64>,
}

pub(super) struct Report(Table);

impl Report {
    pub(super) fn new(file_count: usize, folder_count: usize) -> Self {
        let title = format!(
            "session: CPU milliseconds until idle, with {file_count} files in {folder_count} \
             folders"
        );
        let columns = ["step", "apex", "compared with", "ms", "ratio", "target"];
        Self(Table::new(title, &columns))
    }

    pub(super) fn add(&mut self, comparison: &Comparison<'_>) {
        let or_dash = |cell: Option<String>| cell.unwrap_or_else(|| "-".into());
        let apex_ms = comparison.apex_ms;
        self.0.row([
            comparison.step.into(),
            figure(apex_ms),
            comparison.peer.into(),
            or_dash(comparison.peer_ms.map(figure)),
            or_dash(comparison.peer_ms.map(|peer_ms| ratio(apex_ms, peer_ms))),
            or_dash(comparison.target.map(|target| format!("{target}x"))),
        ]);

        if comparison.peer_ms.is_none() {
            let remark = format!("{}: {} is not installed", comparison.step, comparison.peer);
            self.0.remark(remark);
        }
    }

    pub(super) fn into_table(self) -> Table {
        self.0
    }
}
