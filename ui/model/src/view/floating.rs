//! Framed boxes on top of the windows. Text is always clipped to its box and never interpreted.

pub(crate) mod banner;
pub(crate) mod cursor;
pub(crate) mod dialog;
pub(crate) mod field;
pub(crate) mod keys;
pub(crate) mod message;
pub(crate) mod question;
mod rows;
pub(crate) mod secret;
mod shortening;
pub(crate) mod start;

use apex_replica::protocol::highlight::StyledSpan;
use unicode_segmentation::UnicodeSegmentation as _;
use unicode_width::UnicodeWidthStr as _;

use super::grid::{Content, Grid, Looks};
use crate::layout::Rect;
use crate::layout::wrap::spelled;
use crate::theme::Role;

const TAB: &str = "    ";
/// The blank cells between columns.
const GAP: u16 = 2;

/// A row of a list.
#[derive(Debug)]
pub(crate) struct Row<'a> {
    pub(crate) label: &'a str,
    pub(crate) detail: &'a str,
    /// The grapheme clusters of the label to highlight.
    pub(crate) matches: Vec<u32>,
    pub(crate) is_selected: bool,
}

/// The styles of a text, from the position where a line of it starts.
#[derive(Clone, Copy, Debug, Default)]
struct Styles<'a> {
    /// Sorted, and without overlaps.
    spans: &'a [StyledSpan],
    position: u64,
}

impl<'a> Styles<'a> {
    /// Returns the style of the next grapheme cluster, and moves past it.
    fn take(&mut self, cluster: &str) -> Option<&'a str> {
        let (spans, q) = (self.spans, self.position);
        self.position += cluster.chars().count() as u64;
        let (at, style) = spans.get(spans.partition_point(|(at, _)| at.q1 <= q))?;
        (at.q0 <= q).then_some(style.as_str())
    }

    /// Returns the role of the next grapheme cluster, and moves past it.
    fn role(&mut self, looks: &Looks, cluster: &str, below: Role, is_match: bool) -> Role {
        let emphasis = is_match.then_some("ui.popup.match");
        let names = self.take(cluster).into_iter().chain(emphasis);
        names.fold(below, |below, name| looks.over(below, name))
    }
}

fn cells(count: usize) -> u16 {
    u16::try_from(count).unwrap_or(u16::MAX)
}

pub(super) fn width_of(text: &str) -> u16 {
    if text.bytes().all(|byte| matches!(byte, b' '..=b'~')) {
        return cells(text.len());
    }
    cells(spelled(&text.replace('\t', TAB)).width())
}

/// Returns one row of an area, which is empty if there is no such row.
fn line(area: Rect, row: u16) -> Rect {
    Rect {
        y: area.y.saturating_add(row),
        height: u16::from(row < area.height),
        ..area
    }
}

/// Returns the area inside a frame and its padding.
const fn inside(area: Rect) -> Rect {
    Rect {
        x: area.x + 2,
        y: area.y + 1,
        width: area.width.saturating_sub(4),
        height: area.height.saturating_sub(2),
    }
}

/// Writes one line, highlighting the given grapheme clusters. Returns the rest of the row.
pub(super) fn write(grid: &mut Grid, area: Rect, text: &str, role: Role, matches: &[u32]) -> Rect {
    write_styled(grid, area, text, role, matches, Styles::default())
}

fn write_styled(
    grid: &mut Grid,
    mut area: Rect,
    text: &str,
    role: Role,
    matches: &[u32],
    mut styles: Styles<'_>,
) -> Rect {
    if area.height == 0 {
        return area;
    }
    let mut last = None;
    for (index, cluster) in (0..).zip(text.graphemes(true)) {
        let role = styles.role(&grid.looks, cluster, role, matches.contains(&index));
        for shown in spelled(if cluster == "\t" { TAB } else { cluster }).graphemes(true) {
            let width = cells(shown.width().min(2));
            if width > area.width {
                if let Some(cell) = last {
                    grid.fill(cell, role);
                    grid.words(cell, "…", role);
                }
                return area.indented(width);
            }
            if width == 0 || shown.contains(char::is_control) {
                continue;
            }
            match shown.parse::<char>() {
                Ok(c) => grid.set(Rect { width, ..area }, c, role),
                Err(_) => grid.set_cluster(Rect { width, ..area }, shown.into(), role),
            }
            last = Some(Rect { width, ..area });
            area = area.indented(width);
        }
    }
    area
}

/// Divides a text into runs of one role, for a front end that lays it out by itself. Line breaks
/// stay, and other control characters are spelled out.
pub(crate) fn runs(
    looks: &Looks,
    text: &str,
    role: Role,
    matches: &[u32],
    spans: &[StyledSpan],
) -> Vec<(String, Role)> {
    let mut styles = Styles { spans, position: 0 };
    let mut runs: Vec<(String, Role)> = Vec::new();
    for (index, cluster) in (0..).zip(text.graphemes(true)) {
        let role = styles.role(looks, cluster, role, matches.contains(&index));
        let shown = match cluster {
            "\t" => TAB.into(),
            "\n" | "\r\n" => "\n".into(),
            _ => spelled(cluster),
        };
        match runs.last_mut() {
            Some((run, same)) if *same == role => run.push_str(&shown),
            _ => runs.push((shown, role)),
        }
    }
    runs
}

/// Names keys and their meanings, for the bottom edge of a frame.
pub(crate) fn key_footer(answers: &[(&str, &str)], separator: &str) -> String {
    let named = answers
        .iter()
        .map(|(key, meaning)| [*key, separator, meaning].concat());
    Vec::from_iter(named).join("  ")
}

/// Returns the longest end of a text that fits in a width.
fn tail(text: &str, width: u16) -> &str {
    let mut used = 0_u16;
    let fitting = text
        .grapheme_indices(true)
        .rev()
        .take_while(|(_, cluster)| {
            used = used.saturating_add(width_of(cluster));
            used <= width
        });
    fitting.last().map_or("", |(start, _)| &text[start..])
}

/// Clears an area and draws a frame in it. Returns the inside.
fn frame(grid: &mut Grid, area: Rect, title: &str, footer: &str) -> Rect {
    if area.width < 4 || area.height < 2 {
        return Rect::default();
    }
    erase_split_characters(grid, area);
    let plain = grid.looks.role("ui.popup");
    let [border, heading] =
        ["ui.popup.border", "ui.popup.title"].map(|name| grid.looks.over(plain, name));
    grid.fill(area, plain);
    let (rule, last) = ("─".repeat(usize::from(area.width - 2)), area.height - 1);
    grid.words(line(area, 0), &format!("┌{rule}┐"), border);
    grid.words(line(area, last), &format!("└{rule}┘"), border);
    for row in 1..last {
        grid.words(line(area, row), "│", border);
        grid.words(line(area, row).indented(area.width - 1), "│", border);
    }
    let dim = grid.looks.over(plain, "ui.popup.dim");
    for (row, text, role) in [(0, title, heading), (last, footer, dim)] {
        if !text.is_empty() {
            let between = Rect::row(area.x + 1, area.y + row, area.width - 2);
            write(grid, between, &format!(" {text} "), role, &[]);
        }
    }
    inside(area)
}

/// Writes where a box's contents come from at the right end of its top edge. It is painted over
/// the title, so a tool cannot push it out or put anything after it.
fn sign(grid: &mut Grid, area: Rect, origin: &str) {
    if origin.is_empty() || area.width < 4 || area.height < 2 {
        return;
    }
    let text = format!("─ {origin} ");
    let top = Rect::row(area.x + 1, area.y, area.width - 2);
    let at = top.indented(top.width.saturating_sub(width_of(&text)));
    erase_split_characters(grid, at);
    let plain = grid.looks.role("ui.popup");
    let border = grid.looks.over(plain, "ui.popup.border");
    write(grid, at, &text, border, &[]);
}

/// Blanks the wide characters that an area's edges would cut in half.
fn erase_split_characters(grid: &mut Grid, area: Rect) {
    for y in area.y..area.bottom() {
        for edge in [area.x, area.right()] {
            if let Some(&cell) = grid.row(y).get(usize::from(edge))
                && grid.content(cell) == Content::Half
            {
                grid.fill(Rect::row(edge.saturating_sub(1), y, 2), cell.role);
            }
        }
    }
}

fn row_role(grid: &Grid, is_selected: bool) -> Role {
    let plain = grid.looks.role("ui.popup");
    if is_selected {
        grid.looks.over(plain, "ui.popup.selected")
    } else {
        plain
    }
}
