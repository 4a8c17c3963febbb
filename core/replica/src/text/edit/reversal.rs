//! Takes edits out of a sequence and keeps the later ones.

use alloc::vec::Vec;
use core::mem;

use super::{Mapping, Splice, Tie, carry_with, compose};

/// An edit with its inverse, splice for splice.
#[derive(Clone, Debug, Default)]
pub(crate) struct Reversible {
    pub redo: Vec<Splice>,
    pub undo: Vec<Splice>,
}

/// A sequence of edits from which some were taken out.
#[derive(Debug)]
pub(crate) struct Reversed<Label> {
    /// Leads from the text after all edits to the text without the removed ones.
    pub inverse: Vec<Splice>,
    /// The other edits, as if the removed ones had never been made. An edit has lost its label and
    /// its inverse if it had to be merged with others.
    pub kept: Vec<(Option<Label>, Reversible)>,
}

/// Takes out the edits whose label satisfies `is_removed`. The edits are given oldest first.
///
/// # Errors
/// A kept edit overlaps a removed one. The error is its position in the final text.
pub(crate) fn reverse<Label: Copy>(
    edits: &[(Option<Label>, Reversible)],
    is_removed: impl Fn(Label) -> bool,
) -> Result<Reversed<Label>, u64> {
    let (mut inverse, mut kept) = (Vec::new(), Vec::new());
    // Edits that overlap, which a following one may still make up for.
    let mut held: Option<Vec<Splice>> = None;
    let mut position = 0;
    for (label, edit) in edits {
        if held.is_some() {
            position = super::map(&edit.redo, position, super::Bias::Left);
        }
        if label.is_some_and(&is_removed) {
            if held.is_some() {
                return Err(position);
            }
            inverse = compose(&edit.undo, &inverse);
            continue;
        }
        let earlier = held.take();
        let merged = earlier.as_ref().map(|held| compose(held, &edit.redo));
        let later = merged.as_ref().unwrap_or(&edit.redo);
        match transpose(&mut inverse, later) {
            Ok(redo) if merged.is_some() || redo.len() != edit.undo.len() => {
                let undo = Vec::new();
                kept.push((None, Reversible { redo, undo }));
            }
            Ok(redo) => kept.push((*label, edit.moved(redo))),
            Err(at) => (position, held) = (at, Some(later.clone())),
        }
    }
    match held {
        Some(_) => Err(position),
        None => Ok(Reversed { inverse, kept }),
    }
}

/// Rebases two edits of the same text over each other, and returns the second.
fn transpose(inverse: &mut Vec<Splice>, later: &[Splice]) -> Result<Vec<Splice>, u64> {
    // The later edit has already done it, and text that is restored must not appear twice.
    if inverse == later {
        inverse.clear();
        return Ok(Vec::new());
    }
    let position = |at: u64| super::map(later, at, super::Bias::Left);
    let rebased = carry_with(inverse.clone(), later, Tie::Stay).map_err(|it| position(it.at.q0))?;
    let before = mem::replace(inverse, rebased);
    carry_with(later.to_vec(), &before, Tie::Move).map_err(|it| {
        *inverse = before.clone();
        position(it.at.q0)
    })
}

impl Reversible {
    /// Returns this edit with its splices at other positions.
    fn moved(&self, redo: Vec<Splice>) -> Self {
        let mapping = Mapping::new(&redo);
        let undo = self.undo.iter().enumerate();
        let undo = undo.map(|(index, it)| Splice::new(mapping.inserted(index), it.text.clone()));
        let undo = undo.collect();
        Self { redo, undo }
    }
}
