//! A grid of cells, without a terminal.
//!
//! A copy of a grid shares its rows until they are written, so copying and comparing cost only the
//! rows that change. Clusters of several code points, which are rare, stand beside the cells, and
//! so do the looks that programs ask for.

use std::rc::Rc;

use unicode_width::UnicodeWidthChar;

pub use super::looks::Looks;
use crate::layout::{Rect, Size};
use crate::theme::Role;

/// From here on a cell's number is the index of a cluster, not a character.
const CLUSTERS_FROM: u32 = 1 << 31;

/// One cell.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Cell {
    /// A character, NUL for the second half of a wide one, or a cluster.
    number: u32,
    /// Its role.
    pub role: Role,
    /// Whether the next cell is its second half.
    pub is_wide: bool,
}

/// What a cell shows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Content<'a> {
    /// A character.
    Char(char),
    /// Several code points that make one character.
    Cluster(&'a str),
    /// The second half of the cell before.
    Half,
}

impl Cell {
    const fn new(c: char, role: Role) -> Self {
        Self {
            number: c as u32,
            role,
            is_wide: false,
        }
    }

    const fn is_cluster(self) -> bool {
        self.number >= CLUSTERS_FROM
    }
}

/// The cells of a screen, and where the cursor is.
#[derive(Clone, Debug, Default)]
pub struct Grid {
    /// Its size.
    pub size: Size,
    rows: Vec<Rc<[Cell]>>,
    /// It only grows, so a shared row means the same in every copy.
    clusters: Vec<Rc<str>>,
    /// The cursor's cell; none hides it.
    pub cursor: Option<(u16, u16)>,
    /// Its shape, numbered as in DECSCUSR; 0 is a bar, as for a text.
    pub cursor_shape: u8,
    /// The looks of its cells.
    pub looks: Looks,
    /// Whether the last row is for apex's messages and questions, in place of the first.
    pub(crate) has_status_row: bool,
}

impl Grid {
    /// Returns a blank grid.
    #[must_use]
    pub fn new(size: Size) -> Self {
        let blank = vec![Cell::new(' ', Role::default()); size.width.into()];
        Self {
            size,
            rows: vec![blank.into(); size.height.into()],
            ..Self::default()
        }
    }

    /// Returns the size without the status row.
    pub(crate) fn inner_size(&self) -> Size {
        self.size.without_last_row(self.has_status_row)
    }

    /// Returns the row of messages, or the one at a distance from it towards the other edge.
    pub(crate) fn message_row(&self, distance: u16) -> Rect {
        let height = u16::from(distance < self.size.height);
        if self.has_status_row {
            let y = self.size.height.saturating_sub(distance.saturating_add(1));
            self.size.rows(y, height)
        } else {
            self.size.rows(distance, height)
        }
    }

    /// Returns the cells of a row; none when there is no such row.
    #[inline]
    #[must_use]
    pub fn row(&self, y: u16) -> &[Cell] {
        self.rows.get(usize::from(y)).map_or(&[], |row| row)
    }

    /// Returns what a cell of this grid shows.
    #[inline]
    #[must_use]
    pub fn content(&self, cell: Cell) -> Content<'_> {
        if cell.is_cluster() {
            let index = (cell.number - CLUSTERS_FROM) as usize;
            return Content::Cluster(self.clusters.get(index).map_or("", |cluster| cluster));
        }
        match char::from_u32(cell.number) {
            None | Some('\0') => Content::Half,
            Some(c) => Content::Char(c),
        }
    }

    /// Returns whether a cell of this grid looks like one of another grid.
    #[inline]
    #[must_use]
    pub fn looks_like(&self, cell: Cell, other: &Self, of_other: Cell) -> bool {
        if !cell.is_cluster() {
            return cell == of_other;
        }
        of_other.is_cluster()
            && cell.role == of_other.role
            && cell.is_wide == of_other.is_wide
            && self.content(cell) == other.content(of_other)
    }

    /// Returns the number of clusters that were ever written to it.
    pub(super) const fn cluster_count(&self) -> usize {
        self.clusters.len()
    }

    /// Returns whether a row is certain to look like that of another grid.
    #[must_use]
    pub fn has_same_row(&self, other: &Self, y: u16) -> bool {
        let (own, others) = (self.row(y), other.row(y));
        std::ptr::eq(own, others)
            || self.clusters.is_empty() && other.clusters.is_empty() && own == others
    }

    /// Returns the cells of a row within the columns of `area`, to write to.
    fn cells(&mut self, area: Rect, y: u16) -> &mut [Cell] {
        let columns = usize::from(area.x)..usize::from(area.right().min(self.size.width));
        match self.rows.get_mut(usize::from(y)) {
            Some(row) if !columns.is_empty() => &mut Rc::make_mut(row)[columns],
            _ => &mut [],
        }
    }

    /// Fills `area` with the cells from row `from` on of the grid that this one is a copy of.
    pub(super) fn copy(&mut self, area: Rect, original: &Self, from: u16) {
        for (y, from) in (area.y..area.bottom()).zip(from..) {
            let source = original.row(from).iter().skip(area.x.into());
            for (cell, source) in self.cells(area, y).iter_mut().zip(source) {
                *cell = *source;
            }
        }
    }

    /// Sets a narrow character, and keeps its row shared if it is already there.
    pub(super) fn ensure(&mut self, x: u16, y: u16, c: char, role: Role) {
        if self.row(y).get(usize::from(x)) != Some(&Cell::new(c, role)) {
            self.set(Rect::cell(x, y), c, role);
        }
    }

    fn cell(&mut self, x: u16, y: u16) -> Option<&mut Cell> {
        Rc::make_mut(self.rows.get_mut(usize::from(y))?).get_mut(usize::from(x))
    }

    /// Blanks a rectangle.
    pub fn fill(&mut self, area: Rect, role: Role) {
        for y in area.y..area.bottom().min(self.size.height) {
            self.cells(area, y).fill(Cell::new(' ', role));
        }
    }

    /// Sets a character of one or two cells.
    pub fn set(&mut self, at: Rect, c: char, role: Role) {
        self.set_number(at, c as u32, role);
    }

    /// Sets a cluster of one or two cells.
    pub fn set_cluster(&mut self, at: Rect, cluster: Rc<str>, role: Role) {
        let index = u32::try_from(self.clusters.len()).unwrap_or(0);
        self.clusters.push(cluster);
        self.set_number(at, CLUSTERS_FROM | index, role);
    }

    fn set_number(&mut self, at: Rect, number: u32, role: Role) {
        let is_wide = at.width > 1;
        if let Some(cell) = self.cell(at.x, at.y) {
            *cell = Cell {
                number,
                role,
                is_wide,
            };
        }
        for x in at.x + 1..at.right() {
            if let Some(cell) = self.cell(x, at.y) {
                *cell = Cell::new('\0', role);
            }
        }
    }

    /// Stacks a theme style on the character that covers a cell.
    pub(crate) fn add_style(&mut self, x: u16, y: u16, name: &str) {
        let Some(&cell) = self.row(y).get(usize::from(x)) else {
            return;
        };
        let is_half = self.content(cell) == Content::Half;
        let role = self.looks.over(cell.role, name);
        for x in x.saturating_sub(is_half.into())..=x + u16::from(cell.is_wide) {
            if let Some(cell) = self.cell(x, y) {
                cell.role = role;
            }
        }
    }

    /// Writes words into a rectangle of one row; what does not fit is left out.
    pub fn words(&mut self, at: Rect, words: &str, role: Role) {
        let mut x = at.x;
        for c in words.chars() {
            let width = c
                .width()
                .and_then(|width| u16::try_from(width).ok())
                .unwrap_or(0);
            if width == 0 || x + width > at.right() || at.height == 0 {
                continue;
            }
            let cell = Rect::row(x, at.y, width);
            self.set(cell, c, role);
            x += width;
        }
    }

    /// Returns the characters, a line per row, without trailing blanks.
    #[must_use]
    pub fn to_text(&self) -> String {
        let mut text = String::new();
        for y in 0..self.size.height {
            let mut line = String::new();
            for cell in self.row(y) {
                match self.content(*cell) {
                    Content::Cluster(cluster) => line.push_str(cluster),
                    Content::Char(c) => line.push(c),
                    Content::Half => {}
                }
            }
            text.push_str(line.trim_end());
            text.push('\n');
        }
        text
    }
}
