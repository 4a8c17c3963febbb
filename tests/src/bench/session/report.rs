//! The table of one part of a session.

use crate::bench::table::{Table, figure, ratio};

/// The cost of one step, beside that of the same work done otherwise.
pub(super) struct Comparison<'a> {
    pub(super) step: &'a str,
    pub(super) apex: f64,
    pub(super) peer_name: &'a str,
    /// `None` if the peer is not installed.
    pub(super) peer: Option<f64>,
    /// The highest ratio that is wanted.
    pub(super) target: Option<f64>,
}

pub(super) struct Report(Table);

impl Report {
    pub(super) fn new(title: String) -> Self {
        let columns = ["step", "apex", "compared with", "", "ratio", "target"];
        Self(Table::new(title, &columns))
    }

    pub(super) fn add(&mut self, comparison: &Comparison<'_>) {
        let Comparison {
            step,
            apex,
            peer_name,
            peer,
            target,
        } = *comparison;

        let or_dash = |cell: Option<String>| cell.unwrap_or_else(|| "-".into());
        self.0.row([
            step.into(),
            figure(apex),
            peer_name.into(),
            or_dash(peer.map(figure)),
            or_dash(peer.map(|peer| ratio(apex, peer))),
            or_dash(target.map(|target| format!("{target}x"))),
        ]);

        if peer.is_none() {
            self.remark(format!("{step}: {peer_name} is not installed"));
        }
    }

    pub(super) fn remark(&mut self, words: String) {
        self.0.remark(words);
    }

    pub(super) fn into_table(self) -> Table {
        self.0
    }
}
