//! Changes the order of two consecutive edits.

use alloc::string::String;
use alloc::vec::Vec;

use super::{Joined, Splice};
use crate::text::{self, Span};

/// Two edits that make the same text as the original ones.
pub(crate) struct Swapped {
    /// The second edit, now applied first.
    pub(crate) second: Vec<Splice>,
    /// The first edit, now applied to the result of `second`.
    pub(crate) first: Vec<Splice>,
    /// The text that the first inserted and the second deleted. Neither has it any more.
    pub(crate) erased: String,
}

/// Swaps `first` with `second`, which applies to the result of `first`.
pub(crate) fn swap(first: &[Splice], second: &[Splice]) -> Swapped {
    let mut firsts = first.iter().peekable();
    let mut seconds = second.iter().peekable();
    let mut new_first = Joined::default();
    let mut new_second = Joined::default();
    let mut erased = String::new();
    // One place in three texts: without either edit, with only the first, and with only the second.
    let mut in_base = 0;
    let mut in_first = 0;
    let mut in_second = 0;
    // The rest of the first edit's current insertion, and of the second edit's current deletion.
    let mut inserted = "";
    let mut inserting = 0;
    let mut deleting = 0;
    loop {
        if let Some(splice) = seconds.next_if(|it| deleting == 0 && it.at.q0 == in_first) {
            new_second.push(Span::at(in_base), &splice.text);
            in_second += splice.count();
            deleting = splice.at.len();
            continue;
        }
        if let Some(splice) = firsts.next_if(|it| inserting == 0 && it.at.q0 == in_base) {
            new_first.push(Span::new(in_second, in_second + splice.at.len()), "");
            in_base += splice.at.len();
            in_second += splice.at.len();
            inserted = &splice.text;
            inserting = splice.count();
            continue;
        }
        let first_ahead = match inserting {
            0 => firsts.peek().map(|it| it.at.q0 - in_base),
            count => Some(count),
        };
        let second_ahead = match deleting {
            0 => seconds.peek().map(|it| it.at.q0 - in_first),
            count => Some(count),
        };
        let Some(count) = first_ahead.into_iter().chain(second_ahead).min() else {
            break;
        };
        if inserting > 0 {
            let (piece, rest) = text::split(inserted, count);
            match deleting {
                0 => new_first.push(Span::at(in_second), piece),
                _ => erased += piece,
            }
            inserted = rest;
            inserting -= count;
        } else {
            match deleting {
                0 => in_second += count,
                _ => new_second.push(Span::new(in_base, in_base + count), ""),
            }
            in_base += count;
        }
        in_first += count;
        deleting = deleting.saturating_sub(count);
    }
    Swapped {
        second: new_second.into_splices(),
        first: new_first.into_splices(),
        erased,
    }
}
