//! Layout and painting of the first screen.

use super::{GAP, erase_split_characters, line, width_of, write};
use crate::layout::Rect;
use crate::theme::{Role, Surface};
use crate::view::grid::Grid;

const FOOTER: &str = "Tab selects a file, Enter opens it";

/// The index of a section, and of an entry in it.
pub(crate) type Place = (usize, usize);

/// Sections of keys or files. `T` is what choosing an entry does.
#[derive(Debug)]
pub(crate) struct Page<T> {
    pub(crate) sections: Vec<Section<T>>,
    pub(crate) selected: Option<Place>,
}

#[derive(Debug)]
pub(crate) struct Section<T> {
    pub(crate) heading: String,
    pub(crate) entries: Vec<Entry<T>>,
}

#[derive(Debug)]
pub(crate) struct Entry<T> {
    /// Empty for a file.
    pub(crate) key: String,
    pub(crate) label: String,
    pub(crate) target: T,
}

impl<T> Default for Page<T> {
    fn default() -> Self {
        Self {
            sections: Vec::new(),
            selected: None,
        }
    }
}

impl<T> Page<T> {
    pub(crate) fn paint(&self, grid: &mut Grid, area: Rect) {
        erase_split_characters(grid, area);
        grid.fill(area, Role::default());
        grid.cursor
            .take_if(|(x, y)| area.contains(*x, *y) || self.selected.is_some());
        for y in (area.y..area.bottom()).filter(|_y| area.x > 0) {
            grid.set(Rect::cell(area.x, y), '│', Role::plain(Surface::Track));
        }
        let area = area.indented(1 + GAP);
        let [heading, key, dim, selected] = [
            "markup.bold",
            "ui.popup.match",
            "ui.virtual",
            "ui.popup.selected",
        ]
        .map(|name| grid.looks.over(Role::default(), name));
        let entries = self.sections.iter().flat_map(|section| &section.entries);
        let key_width = entries.map(|entry| width_of(&entry.key)).max().unwrap_or(0);
        for (y, place @ (section, index)) in self.rows(area) {
            let section = &self.sections[section];
            if index == 0 {
                write(grid, line(area, y - 1), &section.heading, heading, &[]);
            }
            let entry = &section.entries[index];
            let mut row = line(area, y);
            if !entry.key.is_empty() {
                write(grid, row, &entry.key, key, &[]);
                row = row.indented(key_width + GAP);
            }
            let is_selected = self.selected == Some(place);
            let role = if is_selected {
                selected
            } else {
                Role::default()
            };
            write(grid, row, &entry.label, role, &[]);
        }
        if self.next_file(area, None, true).is_some() {
            write(grid, line(area, area.height - 1), FOOTER, dim, &[]);
        }
    }

    pub(crate) fn target(&self, (section, index): Place) -> &T {
        &self.sections[section].entries[index].target
    }

    pub(crate) fn entry_at(&self, area: Rect, y: u16) -> Option<Place> {
        let mut rows = self.rows(area).into_iter();
        rows.find_map(|(row, place)| (area.y + row == y).then_some(place))
    }

    /// Returns the visible file after or before one, or the first or last.
    pub(crate) fn next_file(
        &self,
        area: Rect,
        from: Option<Place>,
        is_forward: bool,
    ) -> Option<Place> {
        let places = self.rows(area).into_iter().map(|(_, place)| place);
        let is_file =
            |(section, index): &Place| self.sections[*section].entries[*index].key.is_empty();
        let mut files = Vec::from_iter(places.filter(is_file));
        if !is_forward {
            files.reverse();
        }
        let next = files.iter().position(|place| Some(*place) == from);
        let next = files.get(next.map_or(0, |index| index + 1));
        next.or(files.first()).copied()
    }

    /// Returns the row of each entry that fits. The sections of files share what the first leaves.
    fn rows(&self, area: Rect) -> Vec<(u16, Place)> {
        let end = area.height.saturating_sub(1);
        let mut rows = Vec::new();
        let mut y = 0;
        for (number, section) in self.sections.iter().enumerate() {
            let sharing = if number == 0 {
                1
            } else {
                self.sections.len() - number
            };
            // Each has a blank row and a heading above it.
            let room = (usize::from(end.saturating_sub(y)) / sharing).saturating_sub(2);
            y += 2;
            for index in 0..section.entries.len().min(room) {
                rows.push((y, (number, index)));
                y += 1;
            }
        }
        rows
    }
}
