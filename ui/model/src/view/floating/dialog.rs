//! Layout and painting of prompts and pickers.

use std::collections::BTreeMap;

use apex_replica::protocol::highlight::StyledSpan;
use apex_replica::protocol::overlay::Location;

use super::field::FieldView;
use super::rows::list;
use super::shortening::end_of_path;
use super::{
    Row, Styles, cells, frame, inside, line, row_role, sign, width_of, write, write_styled,
};
use crate::layout::{Rect, Size};
use crate::view::grid::Grid;

/// From this screen width on, the preview is beside the list instead of below it. The list then
/// still has room for a path and a line of code.
const SIDE_BY_SIDE_WIDTH: u16 = 160;
const PREVIEW_SCREEN_HEIGHT_MIN: u16 = 16;
/// The line of input and its frame.
const LINE_HEIGHT: u16 = 3;
const PLAIN_WIDTH_MAX: u16 = 110;
const PLAIN_HEIGHT_MAX: u16 = 23;
const CORNER_WIDTH_MAX: u16 = 53;
const CORNER_HEIGHT_MIN: u16 = 8;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Shape {
    Line,
    #[default]
    List,
    ListAndPreview,
    /// A small list that leaves most of the windows visible.
    Corner,
}

#[derive(Clone, Copy, Debug)]
pub(crate) struct Areas {
    pub(crate) main: Rect,
    pub(crate) rows: Rect,
    pub(crate) preview: Rect,
}

impl Areas {
    /// Lays a dialog out. It covers neither the files nor the row of apex's own questions.
    pub(crate) fn new(size: Size, shape: Shape, row_count: usize) -> Self {
        let mut main = size.rows(1, size.height.saturating_sub(1));
        let mut preview = Rect::default();
        if shape == Shape::Corner {
            main = main.indented(size.width.saturating_sub(CORNER_WIDTH_MAX));
            let height = (size.height / 2).clamp(CORNER_HEIGHT_MIN, PLAIN_HEIGHT_MAX);
            main.height = main.height.min(height);
            main.y = size.height - main.height;
        } else if shape != Shape::ListAndPreview {
            main.width = main.width.min(PLAIN_WIDTH_MAX);
            main.x = (size.width - main.width) / 2;
            let height = cells(row_count).saturating_add(LINE_HEIGHT);
            main.height = main.height.min(height).min(PLAIN_HEIGHT_MAX);
        } else if size.width >= SIDE_BY_SIDE_WIDTH {
            preview = main.indented(size.width / 5 * 3);
            main.width -= preview.width;
        } else if size.height >= PREVIEW_SCREEN_HEIGHT_MIN {
            let height = main.height / 2 - 1;
            main.height -= height;
            preview = size.rows(main.bottom(), height);
        }
        let rows = inside(main).lowered(1);
        Self {
            main,
            rows,
            preview,
        }
    }
}

#[derive(Debug)]
pub(crate) struct Contents<'a> {
    pub(crate) title: &'a str,
    pub(crate) origin: &'a str,
    pub(crate) footer: &'a str,
    pub(crate) field: FieldView<'a>,
    pub(crate) count: &'a str,
    pub(crate) rows: &'a [Row<'a>],
}

pub(crate) fn paint(grid: &mut Grid, areas: Areas, contents: &Contents<'_>) {
    let top = line(frame(grid, areas.main, contents.title, contents.footer), 0);
    sign(grid, areas.main, contents.origin);
    let role = grid.looks.role("ui.popup");
    let dim = grid.looks.over(role, "ui.popup.dim");
    let width = top.width.saturating_sub(width_of(contents.count));
    write(grid, top.indented(width), contents.count, dim, &[]);
    let field = write(grid, Rect { width, ..top }, "> ", dim, &[]);
    contents.field.paint(grid, field, role, true);
    list(grid, areas.rows, contents.rows);
}

/// Part of a file, or the reason that it cannot be shown.
#[derive(Debug)]
pub(crate) struct Excerpt {
    pub(crate) location: Location,
    /// The number of lines before the first one.
    pub(crate) skipped: u32,
    pub(crate) lines: Result<Vec<String>, String>,
}

/// Paints an excerpt with the styles of its lines, by their numbers.
pub(crate) fn preview(
    grid: &mut Grid,
    area: Rect,
    path: &str,
    excerpt: Option<&Excerpt>,
    styles: &BTreeMap<u64, Vec<StyledSpan>>,
) {
    let area = frame(grid, area, &end_of_path(path, inside(area).width), "");
    let Some(excerpt) = excerpt else { return };
    let [plain, selected] = [false, true].map(|is_selected| row_role(grid, is_selected));
    let lines = match &excerpt.lines {
        Ok(lines) => lines,
        Err(why) => {
            write(grid, line(area, 0), why, plain, &[]);
            return;
        }
    };
    let target = u64::from(excerpt.location.line);
    let first = target.saturating_sub(u64::from(area.height / 3));
    let digits = (first + u64::from(area.height)).to_string().len();
    let numbered = (u64::from(excerpt.skipped) + 1..)
        .zip(lines)
        .filter(|(number, _)| *number >= first);
    for (y, (number, text)) in (0..area.height).zip(numbered) {
        let role = if number == target { selected } else { plain };
        let dim = grid.looks.over(role, "ui.popup.dim");
        grid.fill(line(area, y), role);
        let rest = write(grid, line(area, y), &format!("{number:digits$} "), dim, &[]);
        let shown = text.trim_start_matches('\u{feff}');
        let styles = Styles {
            spans: styles.get(&number).map_or(&[], Vec::as_slice),
            position: 0,
        };
        write_styled(grid, rest, shown.trim_end_matches('\r'), role, &[], styles);
    }
}
