//! Reads conflicts back from `+Recovered`, and computes the edits that resolve one.

use alloc::format;
use alloc::string::ToString;
use alloc::vec::Vec;

use super::{Conflict, marker};
use crate::sort::Sort;
use crate::text::edit::Splice;
use crate::text::{Span, Text, count, diff, name};

/// A conflict and its place in `+Recovered`.
#[derive(Debug)]
pub struct Block {
    pub conflict: Conflict,
    /// Whether the user has deleted every line of `yours`, which differs from one empty line.
    is_deletion: bool,
    /// From the location to the line after the last marker.
    pub at: Span,
    /// The start of the heading directly above it, or else its own start.
    heading: u64,
    /// The line number in the location.
    number: Span,
}

/// Why a conflict has no place in its file.
#[derive(Debug)]
pub enum Mismatch {
    Changed,
    Ambiguous,
}

struct Marker {
    sign: char,
    len: usize,
    line: u64,
}

impl Marker {
    fn parse((text, line): (&str, u64)) -> Option<Self> {
        let (sign, len) = marker(text)?;
        let label = text[len..].split_whitespace().next();
        let is_labelled = matches!(
            (sign, label),
            ('<', Some("current")) | ('=', None) | ('>', Some("yours"))
        );
        is_labelled.then_some(Self { sign, len, line })
    }
}

impl Block {
    /// Returns the intact blocks of a text, in order.
    pub fn find_all(text: &Text) -> Vec<Self> {
        let whole = text.to_string();
        let markers: Vec<_> = whole.lines().zip(0..).filter_map(Marker::parse).collect();
        let mut blocks: Vec<Self> = Vec::new();
        for (index, marker) in markers.iter().enumerate() {
            let parsed_end = blocks.last().map_or(0, |block| block.at.q1);
            if marker.sign == '<' && text.line_start(marker.line) > parsed_end {
                blocks.extend(Self::parse(text, marker, &markers[index + 1..]));
            }
        }
        blocks
    }

    fn parse(text: &Text, start: &Marker, rest: &[Marker]) -> Option<Self> {
        let mut own = rest.iter().filter(|it| it.len == start.len);
        let middle = own.next().filter(|it| it.sign == '=')?;
        let end = own.find(|it| it.sign != '=').filter(|it| it.sign == '>')?;
        let between = |above: &Marker, below: &Marker| {
            let q0 = text.line_start(above.line + 1);
            let q1 = text.line_start(below.line) - 1;
            (q0 <= q1).then(|| text.slice(Span::new(q0, q1)))
        };
        let line_above = |q: u64| text.line_content(q.saturating_sub(1));
        let place = line_above(text.line_start(start.line));
        let location = text.slice(place);
        let (file, number) = location.rsplit_once(':')?;
        let above = line_above(place.q0);
        let has_heading = text.slice(above).starts_with("typed in ");
        let yours = between(middle, end);
        Some(Self {
            is_deletion: yours.is_none(),
            conflict: Conflict {
                name: name::unquote(file).into(),
                line: number.trim().parse().ok()?,
                current: between(start, middle)?,
                yours: yours.unwrap_or_default(),
            },
            at: Span::new(place.q0, text.line_start(end.line + 1)),
            heading: if has_heading { above.q0 } else { place.q0 },
            number: Span::new(place.q1 - count(number), place.q1),
        })
    }

    pub const fn contains(&self, q: u64) -> bool {
        self.heading <= q && q < self.at.q1
    }

    /// Finds `current` as whole lines of a file: at its line, or else in exactly one place.
    pub fn locate(&self, file: &Text) -> Result<Span, Mismatch> {
        let Conflict { line, current, .. } = &self.conflict;
        let span_from = |q0| Span::new(q0, q0 + count(current));
        let stated = span_from(file.line_start(line.saturating_sub(1)));
        if (1..=file.line_count()).contains(line)
            && file.line_end(stated.q1) == stated.q1
            && file.slice(stated) == *current
        {
            return Ok(stated);
        }
        // Blank lines identify no place.
        if current.trim().is_empty() {
            return Err(Mismatch::Ambiguous);
        }
        let mut padded = file.clone();
        padded.replace(Span::at(file.len()), "\n");
        padded.replace(Span::at(0), "\n");
        let needle = format!("\n{current}\n");
        let first = padded.find(&needle, 0).ok_or(Mismatch::Changed)?;
        match padded.find(&needle, first.q0 + 1) {
            Some(_) => Err(Mismatch::Ambiguous),
            None => Ok(span_from(first.q0)),
        }
    }

    /// Returns the edit that puts `yours` at the place from [`Self::locate`].
    pub fn replacement(&self, file: &Text, mut at: Span) -> Vec<Splice> {
        if self.is_deletion {
            at.q1 = file.len().min(at.q1 + 1);
        }
        let mut edited = file.clone();
        edited.replace(at, &self.conflict.yours);
        diff::splices(file, &edited)
    }

    /// Returns the edit that removes this block, and its heading unless another block shares that.
    /// It also corrects the line numbers that the replacement shifts.
    pub fn removal(&self, others: &[Self]) -> Vec<Splice> {
        let own = &self.conflict;
        let removed = own.current.split('\n').count() as u64;
        let added = own.yours.split('\n').count() as u64 - u64::from(self.is_deletion);
        let mut at = Span::new(self.heading, self.at.q1);
        let mut splices = Vec::new();
        for other in others {
            if other.at.q0 == self.at.q1 {
                at = self.at;
            }
            let Conflict { name, line, .. } = &other.conflict;
            if added != removed && *name == own.name && line.saturating_sub(own.line) >= removed {
                let shifted = (line - removed).saturating_add(added);
                splices.push(Splice::new(other.number, shifted.to_string()));
            }
        }
        splices.push(Splice::new(at, ""));
        splices.order_by_key(|splice| splice.at);
        splices
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn conflict(name: &str, current: &str, yours: &str) -> Conflict {
        Conflict {
            name: name.into(),
            line: 3,
            current: current.into(),
            yours: yours.into(),
        }
    }

    fn read(text: &str) -> Vec<Conflict> {
        let blocks = Block::find_all(&text.into());
        blocks.into_iter().map(|block| block.conflict).collect()
    }

    #[test]
    fn any_conflict_is_read_back() {
        let nested = conflict("/f", "a", "b").to_string();
        let texts = [
            "",
            "\n",
            "é\r\n漢\r",
            "=======\r\n========",
            "\u{feff}x",
            &nested,
        ];
        for name in ["", "/a b:1", "/a\n=======\n", "'a'"] {
            for current in texts {
                let all = texts.map(|yours| conflict(name, current, yours));
                assert_eq!(
                    read(&all.each_ref().map(ToString::to_string).join("\n")),
                    all
                );
            }
        }
    }

    #[test]
    fn a_damaged_block_does_not_extend_into_the_next() {
        let intact = [conflict("/f", "a", "b")];
        let text = intact[0].to_string();
        for part in [":3", "<", "a\n", "=", ">"] {
            assert_eq!(read(&format!("{}\n{text}", text.replace(part, ""))), intact);
        }
    }
}
