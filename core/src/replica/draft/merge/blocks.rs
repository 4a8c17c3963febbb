//! Applies the rule for indented blocks to a merge of whole lines.

use alloc::vec::Vec;
use core::ops::Range;

use super::clashes::indenting_change;
use super::side::Side;
use crate::sort::Sort;
use crate::text::diff::ChangedLines;
use crate::text::edit::Splice;
use crate::text::{self, Span, Text};

/// Internal: returns the byte ranges of `base` that reach from lines which one version has added
/// to the change in which the other has indented their block. They are sorted by their starts.
#[must_use]
pub fn clashing_blocks(base: &str, versions: [(&str, &[ChangedLines]); 2]) -> Vec<Range<usize>> {
    let old = Text::from(base);
    let edits = versions.map(|(text, lines)| (splices(base, text, lines), Text::from(text)));
    let sides = edits
        .each_ref()
        .map(|(splices, new)| Side::new(&old, splices, new));
    let range = |side: usize, index: usize| &versions[side].1[index].old;
    let mut blocks = Vec::new();
    for (adder, other) in [(0, 1), (1, 0)] {
        for change in &sides[adder].changes {
            if let Some(index) = indenting_change(&sides[adder], change, &sides[other]) {
                let added = range(adder, change.index);
                let indented = range(other, index);
                blocks.push(added.start.min(indented.start)..added.end.max(indented.end));
            }
        }
    }
    blocks.order_by_key(|block| block.start);
    blocks
}

fn splices(base: &str, version: &str, changes: &[ChangedLines]) -> Vec<Splice> {
    let mut offset = 0;
    let mut end = 0;
    let splice = |ChangedLines { old, new }: &ChangedLines| {
        let start = end + text::count(&base[offset..old.start]);
        end = start + text::count(&base[old.clone()]);
        offset = old.end;
        Splice::new(Span::new(start, end), &version[new.clone()])
    };
    changes.iter().map(splice).collect()
}
