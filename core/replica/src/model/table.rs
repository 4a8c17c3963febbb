//! The rows of a tool's panel or of a built-in list, and how they become the lines of a [`panel`].

use alloc::string::String;
use alloc::vec::Vec;
use alloc::{format, vec};

use serde::{Deserialize, Serialize};

use super::panel::{self, COLUMN_SEPARATOR, Check, Expander};

/// A longer cell pushes the rest of its own row aside, instead of widening its column.
const COLUMN_WIDTH_MAX: usize = 60;

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct TableRow {
    /// Tells the panel's commands what the row stands for. It is never shown.
    pub id: String,
    pub depth: usize,
    pub expander: Expander,
    pub check: Option<Check>,
    /// The style that stands for its icon, or empty.
    pub icon: String,
    pub cells: Vec<Cell>,
}

/// The text of one row in one column.
pub type Cell = Vec<Segment>;

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Segment {
    pub text: String,
    /// A name in the theme, or empty.
    pub style: String,
}

/// A row whose text is final.
#[derive(Debug)]
pub struct LaidRow {
    pub id: String,
    pub icon: String,
    /// The first is the row's indentation and its expander.
    pub segments: Vec<Segment>,
}

impl TableRow {
    /// Creates a row with only plain texts.
    pub fn new(id: String, cells: impl IntoIterator<Item = String>) -> Self {
        Self {
            id,
            cells: cells.into_iter().map(|text| vec![unstyled(text)]).collect(),
            ..Self::default()
        }
    }

    /// Starts the text with the check box, or keeps it from reading as one.
    fn write_check(&mut self) {
        if self.cells.is_empty() {
            self.cells.push(Cell::new());
        }

        let first = &mut self.cells[0];
        let mark = match self.check {
            Some(check) => check.mark().into(),
            None => {
                let chars = first.iter().flat_map(|segment| segment.text.chars());
                let start: String = chars.zip(0..Check::WIDTH).map(|(c, _)| plain(c)).collect();
                String::from_iter(Check::escape(&start))
            }
        };
        first.insert(0, unstyled(mark));
    }

    /// Makes the text safe to show, and starts it with the indentation and the expander.
    fn write_outline(&mut self, is_tree: bool) {
        self.cells.iter_mut().flatten().for_each(make_plain);
        if let Some(cell) = self.cells.first_mut() {
            let first = cell.iter().find_map(|segment| segment.text.chars().next());
            cell.insert(
                0,
                unstyled(panel::prefix(self.depth, self.expander, is_tree, first)),
            );
        }
    }
}

impl LaidRow {
    /// Returns its line, without the line break.
    #[must_use]
    pub fn text(&self) -> String {
        self.segments
            .iter()
            .map(|segment| segment.text.as_str())
            .collect()
    }
}

/// Lays out rows with check boxes and columns. `gap` is the fewest spaces before a column's tab.
#[must_use]
pub fn lay_out(mut rows: Vec<TableRow>, gap: usize) -> Vec<LaidRow> {
    rows.iter_mut().for_each(TableRow::write_check);
    lay_out_text(rows, gap)
}

/// Lays out the rows of a panel that has no check boxes, so that any text may start them.
#[must_use]
pub fn lay_out_text(mut rows: Vec<TableRow>, gap: usize) -> Vec<LaidRow> {
    let is_tree = rows.iter().any(|row| row.expander != Expander::Leaf);
    for row in &mut rows {
        row.write_outline(is_tree);
    }

    let widths = column_widths(&rows);
    let finish = |row: TableRow| LaidRow {
        id: row.id,
        icon: row.icon,
        segments: join_cells(row.cells, &widths, gap),
    };
    rows.into_iter().map(finish).collect()
}

/// A row's last cell does not count, so a heading can span the columns.
fn column_widths(rows: &[TableRow]) -> Vec<usize> {
    let mut widths = Vec::new();
    for (_, inner) in rows.iter().filter_map(|row| row.cells.split_last()) {
        widths.resize(widths.len().max(inner.len()), 0);
        for (widest, cell) in widths.iter_mut().zip(inner) {
            *widest = width(cell).min(COLUMN_WIDTH_MAX).max(*widest);
        }
    }
    widths
}

/// Pads the cells, so that their tabs end at the same stops even in a UI that knows no columns.
fn join_cells(mut cells: Vec<Cell>, widths: &[usize], gap: usize) -> Vec<Segment> {
    let last = cells.pop().unwrap_or_default();
    if cells.is_empty() {
        return last;
    }

    let mut segments = Vec::new();
    for (cell, column_width) in cells.into_iter().zip(widths) {
        let padding = column_width.saturating_sub(width(&cell)) + gap;
        segments.extend(cell);
        segments.push(unstyled(format!("{:padding$}{COLUMN_SEPARATOR}", "")));
    }
    segments.extend(last);
    segments
}

fn width(cell: &[Segment]) -> usize {
    cell.iter().map(|segment| panel::width(&segment.text)).sum()
}

const fn unstyled(text: String) -> Segment {
    Segment {
        text,
        style: String::new(),
    }
}

fn make_plain(segment: &mut Segment) {
    if segment.text.chars().any(|c| plain(c) != c) {
        segment.text = segment.text.chars().map(plain).collect();
    }
}

/// Replaces a character that would break the line or control a terminal.
#[must_use]
pub fn plain(c: char) -> char {
    const CONTROL_PICTURES: u32 = 0x2400;
    match c {
        '\t' => ' ',
        '\0'..' ' => char::from_u32(CONTROL_PICTURES + u32::from(c)).unwrap_or(' '),
        '\u{7f}'..='\u{9f}' | '\u{2028}' | '\u{2029}' => char::REPLACEMENT_CHARACTER,
        c => c,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Lays out rows whose columns are separated by `|`.
    fn lines(rows: &[(Option<Check>, &str)]) -> Vec<String> {
        let row = |&(check, text): &(Option<Check>, &str)| TableRow {
            check,
            ..TableRow::new(text.into(), text.split('|').map(String::from))
        };
        let laid = lay_out(rows.iter().map(row).collect(), 0);
        laid.iter().map(LaidRow::text).collect()
    }

    #[test]
    fn columns_line_up_by_cells_and_a_heading_spans_them() {
        let rows = [
            (None, "A heading that is long"),
            (Some(Check::On), "茶|1|green"),
            (Some(Check::Mixed), "milk|250|whole"),
        ];
        assert_eq!(
            lines(&rows),
            [
                " A heading that is long",
                " [x] 茶  \t1  \tgreen",
                " [-] milk\t250\twhole"
            ]
        );
    }

    #[test]
    fn text_cannot_pass_for_a_box_or_a_column() {
        let rows = [(None, "[x]\tdone|a\tb\n")];
        assert_eq!(lines(&rows), [" \u{a0}[x] done\ta b␊"]);
    }
}
