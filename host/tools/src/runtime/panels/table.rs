//! Checks the rows that a tool has given, and converts them to the rows that apex lays out.

use apex_config::icons;
use apex_replica::model::panel::{Check, Expander, ICON_STYLE};
use apex_replica::model::table::{self, Cell, LaidRow, Segment, TableRow};

use crate::runtime::bindings::wit::panels as wit;
use crate::runtime::bindings::{Code, Result, check_limit};

const COLUMN_COUNT_MAX: usize = 16;
const DEPTH_MAX: usize = 256;

/// Lays out rows that have no parts.
pub(super) fn plain_rows(rows: Vec<wit::Row>) -> Result<Vec<LaidRow>> {
    let rows = rows.into_iter().map(plain_row).collect::<Result<_>>()?;
    Ok(table::lay_out_text(rows, 0))
}

pub(super) fn table_rows(rows: Vec<wit::TableRow>) -> Result<Vec<LaidRow>> {
    let rows = rows.into_iter().map(table_row).collect::<Result<_>>()?;
    Ok(table::lay_out(rows, 0))
}

fn plain_row(given: wit::Row) -> Result<TableRow> {
    let depth = given.depth as usize;
    check_limit(depth, DEPTH_MAX, "levels in a tree")?;

    let state = given.state;
    let unknown = || Code::Unsupported.error(format!("unknown state {state} of a row"));
    Ok(TableRow {
        id: given.id,
        depth,
        expander: *Expander::ALL.get(state as usize).ok_or_else(unknown)?,
        cells: vec![cell(given.segments)],
        ..TableRow::default()
    })
}

fn table_row(given: wit::TableRow) -> Result<TableRow> {
    check_limit(given.columns.len() + 1, COLUMN_COUNT_MAX, "columns")?;

    let mut row = plain_row(given.row)?;
    row.check = match given.check {
        wit::CheckBox::Absent => None,
        wit::CheckBox::Unchecked => Some(Check::Off),
        wit::CheckBox::Checked => Some(Check::On),
        wit::CheckBox::Mixed => Some(Check::Mixed),
    };
    row.icon = icon_style(&given.icon)?;
    row.cells.extend(given.columns.into_iter().map(cell));
    Ok(row)
}

fn cell(segments: Vec<wit::Segment>) -> Cell {
    let convert = |wit::Segment { text, style }| Segment { text, style };
    segments.into_iter().map(convert).collect()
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_icon_is_a_name_or_follows_from_a_file() {
        assert_eq!(icon_style("bug").unwrap(), "icon.bug");
        assert_eq!(icon_style("file:a b.md").unwrap(), "icon.markdown");
        assert!(icon_style("a\" onclick").is_err());
    }
}
