//! A question above its choices. Nothing is cut off: a long one scrolls.

use super::cursor::wrap_plain;
use super::{cells, frame, inside, line, row_role, write};
use crate::layout::{Rect, Size};
use crate::view::grid::Grid;

const WIDTH_MAX: u16 = 100;
/// The columns of the frame, its padding and the bullets, which only choices can have.
const MARGIN_WIDTH: u16 = 6;

#[derive(Debug)]
pub(crate) struct Page {
    area: Rect,
    /// Each with the index of its choice.
    lines: Vec<(String, Option<usize>)>,
}

impl Page {
    pub(crate) fn new<'a>(text: &str, choices: impl Iterator<Item = &'a str>, size: Size) -> Self {
        let width = size.width.min(WIDTH_MAX);
        let wrap = |text: &str| wrap_plain(text, width.saturating_sub(MARGIN_WIDTH).max(1));
        let text = wrap(text);
        let mut lines: Vec<_> = text.iter().map(|it| (format!("  {it}"), None)).collect();
        lines.push((String::new(), None));
        for (index, choice) in choices.enumerate() {
            for (row, text) in wrap(choice).iter().enumerate() {
                let bullet = if row == 0 { '○' } else { ' ' };
                lines.push((format!("{bullet} {text}"), Some(index)));
            }
        }
        let area = Rect {
            x: (size.width - width) / 2,
            y: 1,
            width,
            height: cells(lines.len() + 2).min(size.height.saturating_sub(1)),
        };
        Self { area, lines }
    }

    pub(crate) fn height(&self) -> usize {
        inside(self.area).height.into()
    }

    pub(crate) fn last_top(&self) -> usize {
        self.lines.len().saturating_sub(self.height())
    }

    /// Returns whether the last line is visible if this is the first.
    pub(crate) fn shows_end(&self, top: usize) -> bool {
        top >= self.last_top()
    }

    /// Returns the first visible line while a choice is selected.
    pub(crate) fn top_for(&self, choice: usize) -> usize {
        let first = self.lines.iter().position(|it| it.1 == Some(choice));
        first.unwrap_or(0).min(self.last_top())
    }

    pub(crate) fn choice_at(&self, top: usize, x: u16, y: u16) -> Option<usize> {
        let area = inside(self.area);
        let row = y.checked_sub(area.y).filter(|row| *row < area.height)?;
        let (_, choice) = self
            .lines
            .get(top.min(self.last_top()) + usize::from(row))?;
        choice.filter(|_| (area.x..area.right()).contains(&x))
    }

    pub(crate) fn paint(
        &self,
        grid: &mut Grid,
        [title, keys]: [&str; 2],
        top: usize,
        selected: Option<usize>,
    ) {
        let area = frame(grid, self.area, title, keys);
        grid.cursor = None;
        for (y, (text, choice)) in (0..area.height).zip(&self.lines[top.min(self.last_top())..]) {
            let role = row_role(grid, selected.is_some() && *choice == selected);
            grid.fill(line(area, y), role);
            write(grid, line(area, y), text, role, &[]);
        }
    }
}
