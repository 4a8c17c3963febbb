//! Lays out the rows of a table: each becomes a plain row with its box and its columns as text.

use apex_config::icons;
use apex_replica::model::panel::{self, COLUMN_SEPARATOR, Check, Expander, ICON_STYLE};

use crate::runtime::bindings::wit::panels::{CheckBox, Row, Segment, TableRow};
use crate::runtime::bindings::{Code, Result, check_limit};

const COLUMN_COUNT_MAX: usize = 16;
/// A longer cell pushes the rest of its own row aside, instead of widening its column.
const COLUMN_WIDTH_MAX: usize = 60;

/// A row whose text is final.
#[derive(Debug)]
pub(super) struct Laid {
    pub(super) id: String,
    /// The style that stands for its icon, or empty.
    pub(super) icon: String,
    /// The first starts with the row's indentation and its expander.
    pub(super) segments: Vec<Segment>,
}

/// The columns of a row.
type Cells = Vec<Vec<Segment>>;

/// Lays out rows that have no parts.
pub(super) fn plain_rows(rows: Vec<Row>) -> Result<Vec<Laid>> {
    let is_tree = rows.iter().any(|row| row.state != 0);
    rows.into_iter().map(|row| indent(row, is_tree)).collect()
}

pub(super) fn table_rows(rows: Vec<TableRow>) -> Result<Vec<Laid>> {
    let is_tree = rows.iter().any(|row| row.row.state != 0);

    let mut split = Vec::with_capacity(rows.len());
    for row in rows {
        split.push(into_cells(row, is_tree)?);
    }

    let widths = column_widths(&split);
    let join = |(mut laid, cells): (Laid, Cells)| {
        laid.segments = join_cells(cells, &widths);
        laid
    };
    Ok(split.into_iter().map(join).collect())
}

/// Returns a row without its text, and that text by columns.
fn into_cells(mut given: TableRow, is_tree: bool) -> Result<(Laid, Cells)> {
    check_limit(given.columns.len() + 1, COLUMN_COUNT_MAX, "columns")?;

    let check = match given.check {
        CheckBox::Absent => None,
        CheckBox::Unchecked => Some(Check::Off),
        CheckBox::Checked => Some(Check::On),
        CheckBox::Mixed => Some(Check::Mixed),
    };
    let start = match check {
        Some(check) => check.mark().into(),
        None => String::from_iter(Check::escape(&start_of(&given.row.segments))),
    };
    given.row.segments.insert(0, unstyled(start));

    let mut laid = indent(given.row, is_tree)?;
    laid.icon = icon_style(&given.icon)?;
    given.columns.iter_mut().flatten().for_each(make_plain);
    given.columns.insert(0, std::mem::take(&mut laid.segments));
    Ok((laid, given.columns))
}

/// Returns as much of a text as a check box would take.
fn start_of(segments: &[Segment]) -> String {
    let chars = segments.iter().flat_map(|segment| segment.text.chars());
    chars.zip(0..Check::WIDTH).map(|(c, _)| plain(c)).collect()
}

fn indent(mut row: Row, is_tree: bool) -> Result<Laid> {
    const DEPTH_MAX: usize = 256;

    let (depth, state) = (row.depth as usize, row.state);
    check_limit(depth, DEPTH_MAX, "levels in a tree")?;
    let unknown = || Code::Unsupported.error(format!("unknown state {state} of a row"));
    let expander = *Expander::ALL.get(state as usize).ok_or_else(unknown)?;

    row.segments.iter_mut().for_each(make_plain);
    let first = row.segments.iter().find_map(|it| it.text.chars().next());
    let prefix = panel::prefix(depth, expander, is_tree, first);
    row.segments.insert(0, unstyled(prefix));
    Ok(Laid {
        id: row.id,
        icon: String::new(),
        segments: row.segments,
    })
}

fn icon_style(icon: &str) -> Result<String> {
    let name = match icon.strip_prefix("file:") {
        Some(file) => icons::of_file(file),
        None => icon,
    };
    if !icons::is_name(name) {
        let message = r#"an icon must be the name of a codicon, such as "bug", or "file:NAME""#;
        return Err(Code::OutOfRange.error(message));
    }

    Ok(match name {
        "" => String::new(),
        name => format!("{ICON_STYLE}{name}"),
    })
}

/// A row's last cell does not count, so a heading can span the columns.
fn column_widths(rows: &[(Laid, Cells)]) -> [usize; COLUMN_COUNT_MAX] {
    let mut widths = [0; COLUMN_COUNT_MAX];
    for (_, cells) in rows {
        for (widest, cell) in widths.iter_mut().zip(&cells[..cells.len() - 1]) {
            *widest = width(cell).min(COLUMN_WIDTH_MAX).max(*widest);
        }
    }
    widths
}

/// Pads the cells, so that their tabs end at the same stops even in a UI that knows no columns.
fn join_cells(cells: Cells, widths: &[usize]) -> Vec<Segment> {
    let last = cells.len() - 1;
    let mut segments = Vec::new();
    for (index, cell) in cells.into_iter().enumerate() {
        let padding = widths[index].saturating_sub(width(&cell));
        segments.extend(cell);
        if index < last {
            segments.push(unstyled(format!("{:padding$}{COLUMN_SEPARATOR}", "")));
        }
    }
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
pub(in crate::runtime) fn plain(c: char) -> char {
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
    fn lines(rows: &[(CheckBox, &str)]) -> Vec<String> {
        let row = |&(check, text): &(CheckBox, &str)| {
            let mut cells = text.split('|').map(|cell| vec![unstyled(cell.into())]);
            TableRow {
                row: Row {
                    id: text.into(),
                    depth: 0,
                    state: 0,
                    segments: cells.next().unwrap(),
                },
                columns: cells.collect(),
                icon: String::new(),
                check,
            }
        };
        let laid = table_rows(rows.iter().map(row).collect()).unwrap();
        let text = |row: Laid| row.segments.into_iter().map(|it| it.text).collect();
        laid.into_iter().map(text).collect()
    }

    #[test]
    fn columns_line_up_by_cells_and_a_heading_spans_them() {
        let rows = [
            (CheckBox::Absent, "A heading that is long"),
            (CheckBox::Checked, "茶|1|green"),
            (CheckBox::Mixed, "milk|250|whole"),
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
        let rows = [(CheckBox::Absent, "[x]\tdone|a\tb\n")];
        assert_eq!(lines(&rows), [" \u{a0}[x] done\ta b␊"]);
    }

    #[test]
    fn an_icon_is_a_name_or_follows_from_a_file() {
        assert_eq!(icon_style("bug").unwrap(), "icon.bug");
        assert_eq!(icon_style("file:a b.md").unwrap(), "icon.markdown");
        assert!(icon_style("a\" onclick").is_err());
    }
}
