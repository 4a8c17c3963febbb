//! A list of keys under headings, in columns at the bottom of the screen: the menu, the keys that
//! can continue a sequence, and the keys of a panel.

use super::{GAP, cells, frame, inside, line, row_role, width_of, write};
use crate::layout::{Rect, Size};
use crate::view::grid::Grid;

/// The widths to which columns are cut, in turn, until all keys fit.
const COLUMN_WIDTHS: [u16; 3] = [48, 36, 23];

/// A key and what it does.
#[derive(Debug)]
pub(crate) struct Hint<K> {
    pub(crate) name: String,
    pub(crate) label: String,
    pub(crate) heading: String,
    /// The key that a click presses.
    pub(crate) key: Option<K>,
}

#[derive(Debug)]
pub(crate) struct KeyHints<K> {
    pub(crate) title: String,
    /// Whether Backspace leads to the list before this one.
    pub(crate) has_parent: bool,
    /// The index of the hint that Up and Down have selected.
    pub(crate) selected: Option<usize>,
    pub(crate) hints: Vec<Hint<K>>,
}

#[derive(Clone, Copy, Debug)]
enum Line<'a> {
    Heading(&'a str),
    /// A key's name, its label and its index.
    Key(&'a str, &'a str, usize),
}

#[derive(Debug, Default)]
struct Column<'a> {
    lines: Vec<Line<'a>>,
    key_width: u16,
    width: u16,
}

impl<K> Hint<K> {
    pub(crate) const fn new(name: String, label: String, key: Option<K>) -> Self {
        Self {
            name,
            label,
            heading: String::new(),
            key,
        }
    }
}

impl<K: Copy> KeyHints<K> {
    pub(crate) const fn new(title: String, hints: Vec<Hint<K>>) -> Self {
        Self {
            title,
            has_parent: false,
            selected: None,
            hints,
        }
    }

    pub(crate) fn paint(&self, grid: &mut Grid) {
        let (area, columns) = self.lay_out(grid.inner_size());
        let lines = columns.iter().flat_map(|(_, column)| &column.lines);
        let shown_count = lines.filter(|line| matches!(line, Line::Key(..))).count();
        let keys = if self.has_parent {
            "Backspace goes back  Esc closes"
        } else {
            "Esc closes"
        };
        let footer = match self.hints.len() - shown_count {
            0 => keys.into(),
            hidden => format!("{hidden} more in the palette  {keys}"),
        };
        grid.cursor.take_if(|(_, y)| *y >= area.y);
        frame(grid, area, &self.title, &footer);
        let plain = grid.looks.role("ui.popup");
        let heading = grid.looks.over(plain, "ui.popup.dim");
        for (area, column) in columns {
            for (y, content) in (0..).zip(column.lines) {
                let row = line(area, y);
                match content {
                    Line::Heading(text) => write(grid, row, text, heading, &[]),
                    Line::Key(name, label, index) => {
                        let plain = row_role(grid, self.selected == Some(index));
                        let key = grid.looks.over(plain, "ui.popup.match");
                        grid.fill(row, plain);
                        let rest = write(grid, row, name, key, &[]);
                        let indent = column.key_width.max(rest.x - row.x) + 1;
                        write(grid, row.indented(indent), label, plain, &[])
                    }
                };
            }
        }
    }

    pub(crate) fn key_at(&self, size: Size, x: u16, y: u16) -> Option<K> {
        let mut columns = self.lay_out(size).1.into_iter();
        let (area, column) = columns.find(|(area, _)| area.contains(x, y))?;
        match column.lines.get(usize::from(y - area.y))? {
            Line::Key(.., index) => self.hints[*index].key,
            Line::Heading(_) => None,
        }
    }

    /// Returns the box, and the columns that fit in it. The top row stays visible.
    fn lay_out(&self, size: Size) -> (Rect, Vec<(Rect, Column<'_>)>) {
        let groups = self.groups();
        let room = size.width.saturating_sub(4) + GAP;
        let most = usize::from(size.height.saturating_sub(3).max(1));
        // A group stays whole if it can, and a list without headings is as low as it can be.
        let headed = groups
            .iter()
            .filter(|group| matches!(group[0], Line::Heading(_)));
        let least = headed.map(Vec::len).max().unwrap_or(1).min(most);
        let mut attempts = COLUMN_WIDTHS.into_iter().flat_map(|width| {
            let groups = &groups;
            (least..=most).map(move |height| pack(groups, height, width))
        });
        let fits = |columns: &Vec<Column<'_>>| {
            let widths = columns.iter().map(|column| usize::from(column.width + GAP));
            widths.sum::<usize>() <= usize::from(room)
        };
        let columns = attempts.find(fits);
        let columns = columns.unwrap_or_else(|| pack(&groups, most, COLUMN_WIDTHS[2]));
        let rows = columns.iter().map(|column| cells(column.lines.len())).max();
        let height = size.height.min(rows.unwrap_or(0) + 2);
        let area = size.rows(size.height - height, height);
        let mut rest = inside(area);
        let used: u16 = columns
            .iter()
            .map(|column| column.width)
            .fold(0, u16::saturating_add);
        let gap =
            (rest.width.saturating_sub(used) / cells(columns.len()).max(1)).clamp(GAP, 3 * GAP);
        let mut placed = Vec::new();
        for column in columns {
            let width = column.width.min(rest.width);
            if width < column.width && !placed.is_empty() {
                break;
            }
            placed.push((Rect { width, ..rest }, column));
            rest = rest.indented(width + gap);
        }
        (area, placed)
    }

    /// Returns each heading with the indices of its hints, in the order of their first keys.
    pub(crate) fn headings(&self) -> Vec<(&str, Vec<usize>)> {
        let mut groups: Vec<(&str, Vec<usize>)> = Vec::new();
        for (index, hint) in self.hints.iter().enumerate() {
            match groups
                .iter_mut()
                .find(|(heading, _)| *heading == hint.heading)
            {
                Some((_, indices)) => indices.push(index),
                None => groups.push((&hint.heading, vec![index])),
            }
        }
        groups
    }

    /// Returns the lines of each heading. A single heading is left out.
    fn groups(&self) -> Vec<Vec<Line<'_>>> {
        let groups = self.headings();
        let has_headings = groups.len() > 1;
        let key =
            |index: usize| Line::Key(&self.hints[index].name, &self.hints[index].label, index);
        let lines = groups.into_iter().map(|(heading, indices)| {
            let heading = has_headings.then_some(Line::Heading(heading));
            Vec::from_iter(heading.into_iter().chain(indices.into_iter().map(key)))
        });
        lines.collect()
    }
}

/// Fills columns of a height. A group starts a new column unless all of it fits in the last one.
fn pack<'a>(groups: &[Vec<Line<'a>>], height: usize, width_max: u16) -> Vec<Column<'a>> {
    let mut columns: Vec<Column<'a>> = Vec::new();
    for lines in groups.iter().flat_map(|group| group.chunks(height)) {
        match columns.last_mut() {
            Some(last) if last.lines.len() + 1 + lines.len() <= height => {
                last.lines.push(Line::Heading(""));
                last.lines.extend(lines);
            }
            _ => columns.push(Column {
                lines: lines.to_vec(),
                ..Column::default()
            }),
        }
    }
    for column in &mut columns {
        let widths = column.lines.iter().map(|line| match line {
            Line::Heading(text) => (0, width_of(text)),
            Line::Key(name, label, _) => (width_of(name), width_of(label)),
        });
        column.key_width = widths.clone().map(|(key, _)| key).max().unwrap_or(0);
        let labels = widths.map(|(_, label)| label).max().unwrap_or(0);
        column.width = (column.key_width + 1).saturating_add(labels).min(width_max);
    }
    columns
}
