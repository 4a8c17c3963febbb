//! The text and styles of a panel's rows, and the edit from one list of rows to the next.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use apex_daemon::channels::decorations::ITEM_COUNT_MAX;
use apex_replica::ids::Version;
use apex_replica::model::decoration::{Item, Kind, Layer};
use apex_replica::model::table::{LaidRow, Segment};
use apex_replica::text::edit::{self, Splice};
use apex_replica::text::{Span, Text};

use super::table;
use crate::runtime::bindings::wit::panels::{Row, TableRow};
use crate::runtime::bindings::{Code, Result, check_limit};

const ROW_COUNT_MAX: usize = 50_000;
const TABLE_ROW_COUNT_MAX: usize = 100_000;
/// With a splice for each of [`ROW_COUNT_MAX`] rows, this still fits into one proposal.
const TEXT_LEN_MAX: usize = 2 << 20;
const IDS_LEN_MAX: usize = 4 << 20;
const STYLE_COUNT_MAX: usize = 128;
pub(in crate::runtime) const STYLE_LEN_MAX: usize = 64;

#[derive(Debug, Default)]
pub(in crate::runtime) struct Rows {
    text: String,
    /// The length of the text in code points.
    count: u64,
    lines: Vec<Line>,
    ids_len: usize,
    styles: Vec<String>,
    items: Vec<Item>,
}

#[derive(Debug)]
struct Line {
    /// `None` if an earlier instance wrote the line.
    id: Option<String>,
    /// Its start in bytes.
    offset: usize,
    /// Its start in code points.
    start: u64,
}

/// A row's id, and its start in code points.
#[derive(Clone, Copy, Debug)]
pub(super) struct PlacedRow<'a> {
    pub(super) start: u64,
    pub(super) id: &'a str,
}

impl Line {
    fn placed(&self) -> Option<PlacedRow<'_>> {
        Some(PlacedRow {
            start: self.start,
            id: self.id.as_deref()?,
        })
    }
}

impl Rows {
    /// Checks and renders a tool's rows.
    pub(in crate::runtime) fn new(rows: Vec<Row>) -> Result<Self> {
        check_limit(rows.len(), ROW_COUNT_MAX, "rows in a panel")?;
        Self::render(table::plain_rows(rows)?)
    }

    /// The same for rows with parts.
    pub(in crate::runtime) fn of_table(rows: Vec<TableRow>) -> Result<Self> {
        check_limit(rows.len(), TABLE_ROW_COUNT_MAX, "rows in a table")?;
        Self::render(table::table_rows(rows)?)
    }

    fn render(rows: Vec<LaidRow>) -> Result<Self> {
        let ids_len = rows.iter().map(|row| row.id.len()).sum();
        check_limit(ids_len, IDS_LEN_MAX, "bytes of ids in a panel")?;
        let mut ids = BTreeSet::new();
        if let Some(index) = rows.iter().position(|row| !ids.insert(&row.id)) {
            let message = format!("row {index} has the id of an earlier row; ids must be unique");
            return Err(Code::OutOfRange.error(message));
        }

        let mut this = Self {
            ids_len,
            ..Self::default()
        };
        for row in rows {
            this.push(row)?;
        }
        Ok(this)
    }

    /// Describes a text whose rows are unknown.
    pub(super) fn without_ids(text: &Text) -> Self {
        let mut this = Self::default();
        for line in text.to_string().split_inclusive('\n') {
            let (id, offset, start) = (None, this.text.len(), this.count);
            this.write(line.chars());
            this.lines.push(Line { id, offset, start });
        }
        this
    }

    fn push(&mut self, row: LaidRow) -> Result {
        let (id, offset, start) = (Some(row.id), self.text.len(), self.count);
        self.add_style(Span::new(start, start + 1), row.icon)?;

        for Segment { text, style } in row.segments {
            check_text(self.text.len() + text.len())?;
            let start = self.count;
            self.write(text.chars());
            self.add_style(Span::new(start, self.count), style)?;
        }

        self.write("\n".chars());
        self.lines.push(Line { id, offset, start });
        check_text(self.text.len())
    }

    fn add_style(&mut self, at: Span, style: String) -> Result {
        check_limit(style.len(), STYLE_LEN_MAX, "bytes in a style's name")?;
        if style.is_empty() || at.is_empty() || self.items.len() == ITEM_COUNT_MAX {
            return Ok(());
        }

        let known = self.styles.iter().position(|other| *other == style);
        self.items.push(Item {
            at,
            kind: Kind::Style,
            style: known.unwrap_or(self.styles.len()),
            text: String::new(),
        });
        self.styles.extend(known.is_none().then_some(style));
        check_limit(self.styles.len(), STYLE_COUNT_MAX, "styles in a panel")
    }

    fn write(&mut self, chars: impl Iterator<Item = char>) {
        for c in chars {
            self.text.push(c);
            self.count += 1;
        }
    }

    pub(super) fn text(&self) -> &str {
        &self.text
    }

    pub(super) fn has_text(&self, text: &Text) -> bool {
        let mut chunks = text.chunks();
        chunks.try_fold(self.text.as_str(), |rest, chunk| rest.strip_prefix(chunk)) == Some("")
    }

    /// Returns roughly the bytes that it occupies.
    pub(super) const fn size(&self) -> usize {
        let lists = self.lines.len() * size_of::<Line>() + self.items.len() * size_of::<Item>();
        self.text.len() + self.ids_len + lists
    }

    pub(super) fn layer(&self, version: Version) -> Layer {
        Layer::new(version, self.styles.clone(), self.items.clone())
    }

    /// Returns the index of the row at a position, as [`apex_replica::model::panel::row_at`] does.
    pub(super) fn index_at(&self, q: u64) -> Option<usize> {
        let after = self.lines.partition_point(|line| line.start <= q);
        after.checked_sub(1)
    }

    /// Returns the row at a position.
    pub(super) fn row_at(&self, q: u64) -> Option<PlacedRow<'_>> {
        self.lines[self.index_at(q)?].placed()
    }

    pub(super) fn placed(&self) -> impl Iterator<Item = PlacedRow<'_>> {
        self.lines.iter().filter_map(Line::placed)
    }

    pub(super) fn ids(&self) -> impl Iterator<Item = &str> {
        self.lines.iter().filter_map(|line| line.id.as_deref())
    }

    pub(super) fn index_of(&self, id: &str) -> Option<usize> {
        self.lines
            .iter()
            .position(|it| it.id.as_deref() == Some(id))
    }

    /// Returns the edit that turns these rows into `new`. It edits a row in place if its id stays,
    /// so that cursors stay in it. Rows that change their order are deleted and inserted, except
    /// for the one at the index `current`.
    pub(super) fn splices_to(&self, new: &Self, current: Option<usize>) -> Vec<Splice> {
        let mut pairs = self.pairs_with(new);
        if let Some(&(old, new)) = pairs.iter().find(|(old, _)| Some(*old) == current) {
            pairs.retain(|pair| pair.0.cmp(&old) == pair.1.cmp(&new));
        }
        let ends = (self.lines.len(), new.lines.len());
        let (mut splices, mut next) = (Vec::new(), (0, 0));
        for pair in longest_ascending(&pairs).into_iter().chain([ends]) {
            let (from, to) = (self.start(next.0), self.start(pair.0));
            if next != pair {
                splices.push(Splice::new(Span::new(from, to), new.lines(next.1..pair.1)));
            }
            next = (pair.0 + 1, pair.1 + 1);
            let (before, after) = (self.lines(pair.0..next.0), new.lines(pair.1..next.1));
            if before != after
                && let Some(mut splice) = edit::difference(&before.into(), &after.into())
            {
                splice.at = Span::new(to + splice.at.q0, to + splice.at.q1);
                splices.push(splice);
            }
        }

        if splices.len() > ROW_COUNT_MAX {
            return vec![Splice::new(Span::new(0, self.count), new.text())];
        }
        splices
    }

    /// Returns the old and the new index of each row that stays, in the new order. Rows without an
    /// id are recognized by their text.
    fn pairs_with(&self, new: &Self) -> Vec<(usize, usize)> {
        let (mut by_id, mut by_text) = (BTreeMap::new(), BTreeMap::<_, Vec<_>>::new());
        for (index, line) in self.lines.iter().enumerate().rev() {
            if let Some(id) = &line.id {
                by_id.insert(id, index);
            } else {
                let text = self.lines(index..index + 1);
                by_text.entry(text).or_default().push(index);
            }
        }
        let pairs = new.lines.iter().enumerate().filter_map(|(index, line)| {
            let same_id = line.id.as_ref().and_then(|id| by_id.get(id).copied());
            let same_text = || by_text.get_mut(new.lines(index..index + 1))?.pop();
            Some((same_id.or_else(same_text)?, index))
        });
        pairs.collect()
    }

    fn start(&self, index: usize) -> u64 {
        self.lines.get(index).map_or(self.count, |line| line.start)
    }

    /// Returns the text of some rows. Those beyond the last one are empty.
    fn lines(&self, rows: Range<usize>) -> &str {
        let offset = |index: usize| {
            let line = self.lines.get(index);
            line.map_or(self.text.len(), |line| line.offset)
        };
        &self.text[offset(rows.start)..offset(rows.end)]
    }
}

fn check_text(len: usize) -> Result {
    check_limit(len, TEXT_LEN_MAX, "bytes of text in a panel")
}

/// Returns a longest subsequence in which the first numbers ascend, in O(N log N).
fn longest_ascending(pairs: &[(usize, usize)]) -> Vec<(usize, usize)> {
    // The last pair of the best subsequence of each length, and each pair's predecessor.
    let (mut ends, mut previous) = (Vec::<usize>::new(), Vec::with_capacity(pairs.len()));
    for (index, pair) in pairs.iter().enumerate() {
        let len = ends.partition_point(|end| pairs[*end].0 < pair.0);
        previous.push(len.checked_sub(1).map(|last| ends[last]));
        match ends.get_mut(len) {
            Some(end) => *end = index,
            None => ends.push(index),
        }
    }
    let chain = std::iter::successors(ends.last().copied(), |index| previous[*index]);
    let mut longest: Vec<_> = chain.map(|index| pairs[index]).collect();
    longest.reverse();
    longest
}
