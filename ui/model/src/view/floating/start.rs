//! Layout and painting of the first screen: one column, in the middle of its area.

use super::{GAP, cells, erase_split_characters, line, width_of, write};
use crate::layout::Rect;
use crate::theme::{Role, Surface};
use crate::view::grid::Grid;

const TITLE: &str = "apex";
const FOOTER: &str = "Down selects a file, Enter opens it";
const COLUMN_WIDTH: u16 = 40;
/// The rows of a well-filled page. Its own rows would not do for centring it, because they would
/// move under the pointer whenever a tool adds some.
const USUAL_HEIGHT: u16 = 22;
/// A lower area has no blank rows around the title, and no footer.
const SPACIOUS_HEIGHT_MIN: u16 = 16;
/// The blank row and the heading above a section's files.
const HEADING_ROWS: u16 = 2;
/// A section of files gets these rows before a later one gets any.
const SECTION_ROWS_MIN: u16 = HEADING_ROWS + 3;

/// The index of a section, and of a file in it.
pub(crate) type FilePlace = (usize, usize);

/// `T` is what a key's row does when it is clicked.
#[derive(Debug)]
pub(crate) struct Page<T> {
    /// A remark beside the title.
    pub(crate) remark: &'static str,
    pub(crate) keys: Vec<KeyRow<T>>,
    /// None is empty.
    pub(crate) sections: Vec<Section>,
    pub(crate) selected: Option<FilePlace>,
}

#[derive(Debug)]
pub(crate) struct KeyRow<T> {
    pub(crate) label: String,
    pub(crate) key: String,
    pub(crate) action: T,
}

#[derive(Debug)]
pub(crate) struct Section {
    pub(crate) heading: String,
    pub(crate) files: Vec<File>,
}

#[derive(Debug)]
pub(crate) struct File {
    /// The path as the user reads it.
    pub(crate) label: String,
    pub(crate) path: String,
}

#[derive(Clone, Copy, Debug)]
pub(crate) enum Line {
    Title,
    Blank,
    Key(usize),
    Heading { section: usize, hidden_count: usize },
    File(FilePlace),
    Footer,
}

impl<T> Default for Page<T> {
    fn default() -> Self {
        Self {
            remark: "",
            keys: Vec::new(),
            sections: Vec::new(),
            selected: None,
        }
    }
}

impl<T> Page<T> {
    pub(crate) fn paint(&self, grid: &mut Grid, area: Rect) {
        let plain = Role::default();
        erase_split_characters(grid, area);
        grid.fill(area, plain);
        grid.cursor.take_if(|(x, y)| area.contains(*x, *y));
        if area.x > 0 {
            for y in area.y..area.bottom() {
                grid.set(Rect::cell(area.x, y), '│', Role::plain(Surface::Track));
            }
        }

        let [bold, accent, dim] = ["markup.bold", "ui.popup.match", "ui.virtual"]
            .map(|name| grid.looks.over(plain, name));
        let column = column(area);
        for (y, content) in (0..).zip(self.lines(column.height)) {
            let row = line(column, y);
            match content {
                Line::Title => write_ends(grid, row, (TITLE, bold), (self.remark, dim)),
                Line::Blank => {}
                Line::Key(index) => {
                    let KeyRow { label, key, .. } = &self.keys[index];
                    write_ends(grid, row, (label, plain), (key, accent));
                }
                Line::Heading {
                    section,
                    hidden_count,
                } => {
                    let more = match hidden_count {
                        0 => String::new(),
                        count => format!("{count} more"),
                    };
                    let heading = &self.sections[section].heading;
                    write_ends(grid, row, (heading, bold), (&more, dim));
                }
                Line::File(place) => self.paint_file(grid, row, place),
                Line::Footer => write_ends(grid, row, (FOOTER, dim), ("", dim)),
            }
        }
    }

    /// The name precedes its directory, so that a long path cannot push it out of sight.
    fn paint_file(&self, grid: &mut Grid, row: Rect, place: FilePlace) {
        let mut role = Role::default();
        if self.selected == Some(place) {
            role = grid.looks.over(role, "ui.popup.selected");
            grid.fill(row, role);
        }

        let label = &self.file(place).label;
        let slash = label.trim_end_matches('/').rfind('/');
        let (directory, name) = label.split_at(slash.map_or(0, |slash| slash + 1));
        let rest = write(grid, row, name, role, &[]).indented(GAP);
        let dim = grid.looks.over(role, "ui.virtual");
        write(grid, rest, directory, dim, &[]);
    }

    pub(crate) fn file(&self, (section, index): FilePlace) -> &File {
        &self.sections[section].files[index]
    }

    pub(crate) fn line_at(&self, area: Rect, x: u16, y: u16) -> Option<Line> {
        let column = column(area);
        if !column.contains(x, y) {
            return None;
        }
        let lines = self.lines(column.height);
        lines.get(usize::from(y - column.y)).copied()
    }

    /// Returns the places of the files in the sections that have room, from the top.
    pub(crate) fn places(&self, area: Rect) -> Vec<FilePlace> {
        let mut places = Vec::new();
        for content in self.lines(column(area).height) {
            if let Line::Heading { section, .. } = content {
                let indices = 0..self.sections[section].files.len();
                places.extend(indices.map(|index| (section, index)));
            }
        }
        places
    }

    /// Returns what fits in some rows. The keys get up to half, and the sections share the rest.
    fn lines(&self, height: u16) -> Vec<Line> {
        let is_spacious = height >= SPACIOUS_HEIGHT_MIN;
        let has_files = !self.sections.is_empty();
        let footer: &[Line] = if is_spacious && has_files {
            &[Line::Blank, Line::Footer]
        } else {
            &[]
        };

        let mut lines = vec![Line::Title];
        lines.extend(is_spacious.then_some(Line::Blank));
        let end = height - cells(footer.len());
        let free = |lines: &[Line]| end.saturating_sub(cells(lines.len()));
        let key_rows = free(&lines) / if has_files { 2 } else { 1 };
        lines.extend((0..self.keys.len().min(key_rows.into())).map(Line::Key));

        for (section, Section { files, .. }) in self.sections.iter().enumerate() {
            let share = free(&lines) / cells(self.sections.len() - section);
            let rows = share.max(SECTION_ROWS_MIN).min(free(&lines));
            let count = files.len().min(rows.saturating_sub(HEADING_ROWS).into());
            if count == 0 {
                break;
            }

            // A section scrolls with its selected file.
            let first = match self.selected {
                Some((own, index)) if own == section => (index + 1).saturating_sub(count),
                _ => 0,
            };
            let heading = Line::Heading {
                section,
                hidden_count: files.len() - count,
            };
            lines.extend([Line::Blank, heading]);
            lines.extend((first..first + count).map(|index| Line::File((section, index))));
        }
        lines.extend(footer);
        lines
    }
}

fn column(area: Rect) -> Rect {
    let width = COLUMN_WIDTH.min(area.width.saturating_sub(2 * GAP));
    let margin = u16::from(area.height > SPACIOUS_HEIGHT_MIN);
    let top = (area.height.saturating_sub(USUAL_HEIGHT) / 3).max(margin);
    Rect {
        x: area.x + (area.width - width) / 2,
        width,
        ..area.first_rows(area.height - margin).lowered(top)
    }
}

/// Writes a text at each end of a row. The second is left out if it would touch the first.
fn write_ends(grid: &mut Grid, row: Rect, left: (&str, Role), (text, role): (&str, Role)) {
    let rest = write(grid, row, left.0, left.1, &[]).indented(1);
    if let Some(gap) = rest.width.checked_sub(width_of(text)) {
        write(grid, rest.indented(gap), text, role, &[]);
    }
}
