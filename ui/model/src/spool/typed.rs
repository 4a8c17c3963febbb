//! Extracts the text that a user typed from the log entries in a spool.

use apex_replica::ids::GroupId;
use apex_replica::model::entry::{BufferOp, Op};
use apex_replica::text::edit::Composition;
use apex_replica::text::edit::apart::Apart;

/// A step of undo, and what it changed.
type Step = (GroupId, Composition);

/// The text that entries of a buffer put into it, as it is gathered.
#[derive(Debug, Default)]
pub(crate) struct Typed {
    steps: Vec<Step>,
    undone: Vec<Step>,
    pieces: Vec<String>,
    /// What is no step of undo: a tag, in which the editor writes too, and selects nothing.
    loose: Apart,
}

impl Typed {
    /// Takes the next entry.
    pub(crate) fn take(&mut self, op: &Op) {
        let Op::Buffer(op) = op else { return };
        match op {
            BufferOp::Edit {
                splices,
                group: Some(group),
                ..
            } => {
                self.undone.clear();
                if self.steps.last().is_none_or(|(last, _)| last != group) {
                    self.steps.push((*group, Composition::default()));
                }
                if let Some((_, step)) = self.steps.last_mut() {
                    step.push(splices.to_vec());
                }
            }
            BufferOp::Edit {
                splices,
                group: None,
                dot,
            } => match dot {
                Some(_) => self.loose.keep(splices),
                None => self.loose.leave(splices),
            },
            BufferOp::Undo { group, .. } => {
                let step = self.steps.pop_if(|(last, _)| last == group);
                self.step_back(step, |typed| &mut typed.undone);
            }
            BufferOp::Redo { group, .. } => {
                let step = self.undone.pop_if(|(last, _)| last == group);
                self.step_back(step, |typed| &mut typed.steps);
            }
            _ => {}
        }
    }

    /// Moves a step to where it belongs now. What an older one changes, nothing here says: what
    /// follows stands apart.
    fn step_back(&mut self, step: Option<Step>, to: impl Fn(&mut Self) -> &mut Vec<Step>) {
        match step {
            Some(step) => to(self).push(step),
            None => self.end(),
        }
    }

    /// Returns it as far as it was left there; pieces of different places in lines of their own.
    pub(crate) fn finish(mut self) -> String {
        self.end();
        let loose = self.loose.typed();
        self.pieces
            .extend(Some(loose).filter(|text| !text.is_empty()));
        self.pieces.join("\n")
    }

    fn end(&mut self) {
        let mut whole = Composition::default();
        let steps = self.steps.drain(..);
        steps.for_each(|(_, step)| whole.push(step.finish()));
        let texts = whole
            .finish()
            .into_iter()
            .map(|splice| splice.text.to_string());
        self.pieces.extend(texts.filter(|text| !text.is_empty()));
    }
}
