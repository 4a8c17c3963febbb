//! Boxes next to the cursor: popups, the completion menu and its documentation.

use apex_replica::protocol::highlight::StyledSpan;
use apex_replica::text::Span;
use unicode_segmentation::UnicodeSegmentation as _;

use super::rows::{column_widths, list};
use super::{Row, Styles, cells, frame, line, sign, width_of, write_styled};
use crate::layout::{Rect, Size};
use crate::view::grid::Grid;

const TEXT_WIDTH_MAX: u16 = 100;
const MENU_WIDTH_MAX: u16 = 48;
const MENU_ROW_COUNT_MAX: u16 = 8;
const DOCUMENTATION_WIDTH_MIN: u16 = 30;
const DOCUMENTATION_ROW_COUNT_MAX: u16 = 12;

/// The free space above and below the cursor's row. Each box takes rows from it, so that boxes
/// never cover each other, the cursor or the top row.
#[derive(Debug)]
pub(crate) struct Space {
    x: u16,
    above: Rect,
    below: Rect,
}

/// The text of a popup.
#[derive(Debug, Default)]
pub(crate) struct Note<'a> {
    pub(crate) origin: &'a str,
    pub(crate) text: &'a str,
    /// In code points.
    pub(crate) emphasis: Span,
    pub(crate) styles: &'a [StyledSpan],
    /// The page to show, or `None` if the text cannot be scrolled.
    pub(crate) page: Option<usize>,
    pub(crate) row_count_max: u16,
    pub(crate) prefers_above: bool,
}

impl Note<'_> {
    /// Returns the number of pages that it has where room does not limit its size.
    pub(crate) fn page_count(&self) -> usize {
        let line_count = wrap(self, TEXT_WIDTH_MAX).len();
        line_count.div_ceil(self.row_count_max.max(1).into())
    }
}

impl Space {
    pub(crate) const fn around(size: Size, x: u16, y: u16) -> Self {
        let above = size.rows(1, y.saturating_sub(1));
        let below = size.rows(y + 1, size.height.saturating_sub(y + 1));
        Self { x, above, below }
    }

    /// Takes room for a frame around `size` cells, or as much as there is.
    fn take(&mut self, size: Size, prefers_above: bool) -> Rect {
        let width = size.width.saturating_add(4).min(self.above.width);
        let x = self.x.saturating_sub(2).min(self.above.width - width);
        let [above, below] = [self.above, self.below].map(|side| side.height.min(size.height + 2));
        let height = above.max(below);
        let y = if above > below || above == below && prefers_above {
            self.above.height -= height;
            self.above.bottom()
        } else {
            self.below.height -= height;
            self.below.y += height;
            self.below.y - height
        };
        Rect {
            x,
            y,
            width,
            height: if height > 2 { height } else { 0 },
        }
    }

    pub(crate) fn menu_row_count(&self) -> usize {
        let height = self.above.height.max(self.below.height);
        height.saturating_sub(2).clamp(1, MENU_ROW_COUNT_MAX).into()
    }

    /// Paints the menu with its labels under the `typed` text. Returns its area.
    pub(crate) fn menu(
        &mut self,
        grid: &mut Grid,
        origin: &str,
        footer: &str,
        typed: &str,
        rows: &[Row<'_>],
    ) -> Rect {
        self.x = self.x.saturating_sub(width_of(typed));
        let (labels, details) = column_widths(rows);
        let width = labels.saturating_add(details);
        let width = (width.min(MENU_WIDTH_MAX) + 2)
            .max(width_of(footer))
            .max(width_of(origin) + 1);
        let area = self.take(
            Size {
                width,
                height: cells(rows.len()),
            },
            false,
        );
        let inner = frame(grid, area, "", footer);
        sign(grid, area, origin);
        list(grid, inner, rows);
        area
    }

    /// Paints documentation beside the menu, or else above or below it.
    pub(crate) fn documentation(
        &mut self,
        grid: &mut Grid,
        menu: Rect,
        origin: &str,
        text: &str,
        styles: &[StyledSpan],
    ) {
        let note = Note {
            origin,
            text,
            styles,
            row_count_max: DOCUMENTATION_ROW_COUNT_MAX,
            ..Note::default()
        };
        let beside = self.below.indented(menu.right());
        if beside.width < DOCUMENTATION_WIDTH_MIN + 4 {
            self.note(grid, &note);
            return;
        }
        let lines = wrap(&note, (beside.width - 4).min(TEXT_WIDTH_MAX));
        let size = measure(&note, &lines);
        let mut area = Rect {
            x: beside.x,
            width: (size.width + 4).min(beside.width),
            ..menu
        };
        area.height = (size.height + 2).min(menu.height);
        if menu.bottom() == self.below.y {
            area.height = (size.height + 2).min(menu.height + self.below.height);
        } else if menu.y == self.above.bottom() {
            area.height = (size.height + 2).min(menu.height + self.above.height);
            area.y = menu.bottom() - area.height;
        }
        paint_note(grid, area, &note, &lines);
    }

    /// Paints a popup, and returns its number of pages.
    pub(crate) fn note(&mut self, grid: &mut Grid, note: &Note<'_>) -> usize {
        let lines = wrap(note, self.above.width.saturating_sub(4).min(TEXT_WIDTH_MAX));
        let area = self.take(measure(note, &lines), note.prefers_above);
        paint_note(grid, area, note, &lines)
    }
}

#[derive(Debug, Default)]
struct Line {
    /// The position of its first character in the note.
    start: u64,
    text: String,
    width: u16,
    cluster_count: u32,
    emphasis: Vec<u32>,
}

/// Wraps a text without styles.
pub(super) fn wrap_plain(text: &str, width: u16) -> Vec<String> {
    let note = Note {
        text,
        ..Note::default()
    };
    wrap(&note, width).into_iter().map(|it| it.text).collect()
}

/// Wraps at spaces, and inside words that are longer than a line.
fn wrap(note: &Note<'_>, width: u16) -> Vec<Line> {
    let (mut lines, mut line, mut position) = (Vec::new(), Line::default(), 0);
    for word in note.text.trim_end().split_inclusive([' ', '\n']) {
        let needed = width_of(word.trim_end());
        if (1..=width).contains(&needed) && line.width + needed > width {
            lines.push(std::mem::take(&mut line));
        }
        for cluster in word.graphemes(true) {
            let start = position;
            let is_emphasized = (note.emphasis.q0..note.emphasis.q1).contains(&start);
            position += cluster.chars().count() as u64;
            let needed = width_of(cluster).min(width);
            let is_full = line.width + needed > width;
            if cluster.ends_with('\n') || is_full && cluster != " " {
                lines.push(std::mem::take(&mut line));
            }
            if cluster.ends_with('\n') || is_full && cluster == " " {
                continue;
            }
            if line.cluster_count == 0 {
                line.start = start;
            }
            line.emphasis
                .extend(is_emphasized.then_some(line.cluster_count));
            line.text.push_str(cluster);
            line.width += needed;
            line.cluster_count += 1;
        }
    }
    lines.push(line);
    lines
}

fn measure(note: &Note<'_>, lines: &[Line]) -> Size {
    let width = lines
        .iter()
        .map(|line| line.width)
        .fold(width_of(note.origin) + 1, u16::max);
    Size {
        width,
        height: cells(lines.len()).min(note.row_count_max),
    }
}

fn paint_note(grid: &mut Grid, area: Rect, note: &Note<'_>, lines: &[Line]) -> usize {
    let height = usize::from(area.height.saturating_sub(2).max(1));
    let count = lines.len().div_ceil(height);
    let emphasized = lines.iter().position(|line| !line.emphasis.is_empty());
    let page = note
        .page
        .unwrap_or(emphasized.unwrap_or(0) / height)
        .min(count - 1);
    let footer = match note.page {
        _ if count == 1 => String::new(),
        Some(_) => format!("{}/{count} PageDown", page + 1),
        None => "…".into(),
    };
    let inner = frame(grid, area, "", &footer);
    sign(grid, area, note.origin);
    let role = grid.looks.role("ui.popup");
    for (y, shown) in (0..inner.height).zip(&lines[page * height..]) {
        let (spans, position) = (note.styles, shown.start);
        let (area, styles) = (line(inner, y), Styles { spans, position });
        write_styled(grid, area, &shown.text, role, &shown.emphasis, styles);
    }
    count
}
