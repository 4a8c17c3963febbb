//! A list of keys under headings, in columns at the bottom of the screen: the menu, the keys that
//! can continue a sequence, and the keys of a panel.

use super::{GAP, cells, frame, inside, line, width_of, write};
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
    pub(crate) footer: &'static str,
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
            footer: "Esc closes",
            hints,
        }
    }

    pub(crate) fn paint(&self, grid: &mut Grid) {
        let (area, columns) = self.lay_out(grid.inner_size());
        let lines = columns.iter().flat_map(|(_, column)| &column.lines);
        let shown_count = lines.filter(|line| matches!(line, Line::Key(..))).count();
        let footer = match self.hints.len() - shown_count {
            0 => self.footer.into(),
            hidden => format!("{hidden} more in the palette  {}", self.footer),
        };
        grid.cursor.take_if(|(_, y)| *y >= area.y);
        frame(grid, area, &self.title, &footer);
        let plain = grid.looks.role("ui.popup");
        let [key, heading] =
            ["ui.popup.match", "ui.popup.dim"].map(|name| grid.looks.over(plain, name));
        for (area, column) in columns {
            for (y, content) in (0..).zip(column.lines) {
                let row = line(area, y);
                match content {
                    Line::Heading(text) => write(grid, row, text, heading, &[]),
                    Line::Key(name, label, _) => {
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

    /// Returns the lines of each heading, in the order of their first keys.
    fn groups(&self) -> Vec<Vec<Line<'_>>> {
        let mut groups: Vec<(&str, Vec<Line<'_>>)> = Vec::new();
        for (index, hint) in self.hints.iter().enumerate() {
            let line = Line::Key(&hint.name, &hint.label, index);
            match groups
                .iter_mut()
                .find(|(heading, _)| *heading == hint.heading)
            {
                Some((_, lines)) => lines.push(line),
                None => groups.push((&hint.heading, vec![line])),
            }
        }
        if groups.len() > 1 {
            for (heading, lines) in &mut groups {
                lines.insert(0, Line::Heading(heading));
            }
        }
        groups.into_iter().map(|(_, lines)| lines).collect()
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
