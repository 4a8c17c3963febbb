//! The operations that make a terminal show a frame.

use alloc::vec::Vec;

use triomphe::Arc;

use super::{Frame, Term};
use crate::limits;
use crate::model::entry::{TermLine, TermOp};

/// Bytes that a line or a run of it is taken for beside its text.
const PART_LEN: usize = 16;

impl Term {
    /// Returns the operations that make this terminal show a frame.
    #[must_use]
    pub fn changes(&self, frame: &Frame) -> Vec<TermOp> {
        let mut ops = Vec::new();
        if frame.recalled > 0 {
            ops.push(TermOp::Recalled(frame.recalled));
        }
        let mut rows: Vec<Arc<TermLine>> = self.rows.clone();
        let rolled = match frame.recalled {
            0 => self.rolled(&frame.scrolled),
            // They come anew.
            _ => 0,
        };
        if rolled > 0 {
            ops.push(TermOp::Rolled(u16::try_from(rolled).unwrap_or(u16::MAX)));
            rows.drain(..rolled);
            rows.resize(self.rows.len(), Arc::default());
        }
        scroll(&frame.scrolled[rolled..], &mut ops);
        let (columns, count) = (frame.columns, frame.rows.len());
        if (self.columns, self.rows.len()) != (columns, count) {
            let rows = u16::try_from(count).unwrap_or(u16::MAX);
            ops.push(TermOp::Resize { columns, rows });
        }
        rows.resize(count, Arc::default());
        show_rows(&rows, &frame.rows, &mut ops);
        let (row, column, is_visible) = frame.cursor;
        if self.cursor != frame.cursor {
            ops.push(TermOp::Cursor {
                row,
                column,
                is_visible,
            });
        }
        if self.modes != frame.modes {
            ops.push(TermOp::Modes(frame.modes));
        }
        let title = frame.title.iter().filter(|title| **title != self.title);
        ops.extend(title.cloned().map(TermOp::Title));
        let cwd = frame.cwd.iter().filter(|cwd| **cwd != self.cwd);
        ops.extend(cwd.cloned().map(TermOp::Cwd));
        ops.extend((0..frame.bells).map(|_| TermOp::Bell));
        let kept = (self.scrollback.len() as u64).saturating_sub(frame.recalled);
        let top = self.first_line + kept + frame.scrolled.len() as u64;
        let prompts = frame.prompts.iter();
        let prompts = prompts.filter_map(|line| top.checked_add_signed(*line));
        // A shell that draws its prompt anew has one still.
        let prompts = prompts.filter(|line| self.prompts.last() != Some(line));
        ops.extend(prompts.map(TermOp::Prompt));
        ops
    }

    /// Returns how many of the lines that scrolled off are rows of this screen, from its top on.
    fn rolled(&self, scrolled: &[TermLine]) -> usize {
        let both = self.rows.iter().zip(scrolled);
        both.take_while(|(row, line)| ***row == **line).count()
    }
}

/// Appends the operations that bring lines into the scrollback, none of them too long.
fn scroll(lines: &[TermLine], ops: &mut Vec<TermOp>) {
    let (mut piece, mut len) = (Vec::new(), 0);
    for line in lines {
        let runs = line.runs.iter().map(|run| run.text.len() + PART_LEN);
        len += runs.sum::<usize>() + PART_LEN;
        if len > limits::PIECE_LEN_MAX && !piece.is_empty() {
            ops.push(TermOp::Scrolled(core::mem::take(&mut piece)));
            len = 0;
        }
        piece.push(line.clone());
    }
    if !piece.is_empty() {
        ops.push(TermOp::Scrolled(piece));
    }
}

/// Appends an operation for each run of rows that differ.
fn show_rows(old: &[Arc<TermLine>], new: &[TermLine], ops: &mut Vec<TermOp>) {
    let mut changed: Option<(u16, Vec<TermLine>)> = None;
    for (index, (old, new)) in (0_u16..).zip(old.iter().zip(new)) {
        if **old == *new {
            ops.extend(changed.take().map(rows));
        } else {
            changed
                .get_or_insert((index, Vec::new()))
                .1
                .push(new.clone());
        }
    }
    ops.extend(changed.map(rows));
}

fn rows((first, lines): (u16, Vec<TermLine>)) -> TermOp {
    TermOp::Rows { first, lines }
}
