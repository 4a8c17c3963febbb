//! The rows of the versions that a panel has left behind, for commands that are on their way.
//!
//! A command only asks which row was where. Texts and styles are several times as large, so they
//! are not kept.

use std::collections::VecDeque;

use apex_replica::ids::Version;

use super::rows::{PlacedRow, Rows};

/// The most bytes that are kept, except that the newest version stays however large it is.
pub(super) const PAST_LEN_MAX: usize = 4 << 20;
const PAST_COUNT_MAX: usize = 512;

/// The versions in ascending order.
#[derive(Debug, Default)]
pub(super) struct Past(VecDeque<(Version, PastRows)>);

impl Past {
    pub(super) fn push(&mut self, version: Version, rows: &Rows) {
        self.0.push_back((version, PastRows::of(rows)));

        let mut len = self.size();
        while self.0.len() > PAST_COUNT_MAX || len > PAST_LEN_MAX && self.0.len() > 1 {
            len -= self.0.pop_front().map_or(0, |(_, rows)| rows.size());
        }
    }

    pub(super) fn rows_at(&self, version: Version) -> Option<&PastRows> {
        let found = self.0.iter().find(|(kept, _)| *kept == version);
        found.map(|(_, rows)| rows)
    }

    /// Returns the bytes that the rows occupy.
    pub(super) fn size(&self) -> usize {
        self.0.iter().map(|(_, rows)| rows.size()).sum()
    }
}

/// The rows of one version. The ids are one string, because thousands of small allocations that
/// outlive their neighbours would keep the allocator from releasing those pages.
#[derive(Debug)]
pub(super) struct PastRows {
    ids: Box<str>,
    rows: Box<[PastRow]>,
}

#[derive(Clone, Copy, Debug)]
struct PastRow {
    /// Its start in code points.
    start: u64,
    /// Where its id ends in [`PastRows::ids`], and the next one starts.
    id_end: usize,
}

impl PastRows {
    fn of(shown: &Rows) -> Self {
        let mut ids = String::new();
        let mut rows = Vec::new();
        for PlacedRow { start, id } in shown.placed() {
            ids.push_str(id);
            let id_end = ids.len();
            rows.push(PastRow { start, id_end });
        }

        // Copied, because the allocator does not shrink an allocation by less than half.
        Self {
            ids: ids.as_str().into(),
            rows: rows.as_slice().into(),
        }
    }

    /// As [`Rows::row_at`].
    pub(super) fn row_at(&self, q: u64) -> Option<PlacedRow<'_>> {
        let started_count = self.rows.partition_point(|row| row.start <= q);
        let (row, earlier) = self.rows[..started_count].split_last()?;

        let id_start = earlier.last().map_or(0, |previous| previous.id_end);
        Some(PlacedRow {
            start: row.start,
            id: &self.ids[id_start..row.id_end],
        })
    }

    fn size(&self) -> usize {
        self.ids.len() + size_of_val(&*self.rows)
    }
}
