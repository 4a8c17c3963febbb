//! Finds and resolves the conflicts that a merge has marked in a text. This module does not call
//! apex.

use apex_sdk::{Span, Splice};

/// The shortest marker that is recognized. The attribute `conflict-marker-size` can lengthen it.
pub const MARKER_LEN_MIN: usize = 7;

#[derive(Clone, Copy)]
pub enum Choice {
    Ours,
    Theirs,
    Both,
}

/// The marker lines of one conflict, each with its line ending.
#[derive(Debug)]
pub struct Conflict {
    pub start: Span,
    /// The line before the common ancestor's text, in the styles diff3 and zdiff3.
    pub base: Option<Span>,
    pub separator: Span,
    pub end: Span,
    /// Whether another line looks like one of these, as the underline of a heading can.
    is_ambiguous: bool,
}

/// A line that has the form of a marker.
pub struct Marker {
    sign: char,
    pub len: usize,
    pub has_label: bool,
    line: Span,
}

impl Marker {
    /// Parses the line that starts at a position.
    pub fn parse(line: &str, start: usize) -> Option<Self> {
        let sign = line.chars().next().filter(|sign| "<|=>".contains(*sign))?;
        let label = line.trim_start_matches(sign);
        let has_label = !label.trim().is_empty();
        let is_table_row = sign == '|' && label.trim_end().ends_with('|');
        let is_marker = !has_label || sign != '=' && label.starts_with(' ') && !is_table_row;
        is_marker.then(|| Self {
            sign,
            len: line.len() - label.len(),
            has_label,
            line: (start..start + line.chars().count()).into(),
        })
    }

    /// Returns whether git can have written this together with an opening marker.
    fn belongs_to(&self, start: &Self) -> bool {
        self.len == start.len && (self.sign == '=' || self.has_label || !start.has_label)
    }
}

impl Conflict {
    pub fn ours(&self) -> Span {
        span(self.start.q1, self.base.unwrap_or(self.separator).q0)
    }

    pub fn theirs(&self) -> Span {
        span(self.separator.q1, self.end.q0)
    }

    pub fn whole(&self) -> Span {
        span(self.start.q0, self.end.q1)
    }

    /// Returns the spans that a choice deletes.
    fn discarded(&self, choice: Choice) -> Vec<Span> {
        let (ours, theirs) = (self.ours(), self.theirs());
        match choice {
            Choice::Ours => vec![self.start, span(ours.q1, self.end.q1)],
            Choice::Theirs => vec![span(self.start.q0, theirs.q0), self.end],
            Choice::Both => vec![self.start, span(ours.q1, theirs.q0), self.end],
        }
    }

    /// Parses the markers that follow an opening one.
    fn parse(start: &Marker, rest: &[Marker]) -> Option<Self> {
        let own = rest.iter().filter(|it| it.belongs_to(start));
        let own: Vec<_> = own.take_while(|it| it.sign != '<').collect();
        let end = own.iter().position(|it| it.sign == '>')?;
        let separator = own[..end].iter().rposition(|it| it.sign == '=')?;
        let base = own[..separator].iter().position(|it| it.sign == '|');
        let has_others_before = separator > base.map_or(0, |base| base + 1);
        let has_other_end = own[end + 1..].iter().any(|it| it.sign == '>');
        Some(Self {
            start: start.line,
            base: base.map(|base| own[base].line),
            separator: own[separator].line,
            end: own[end].line,
            is_ambiguous: has_others_before || has_other_end,
        })
    }
}

/// Returns whether a text has something like the marker that opens a conflict.
pub fn may_be_in(text: &str) -> bool {
    text.contains("<<<<<<<")
}

/// Returns whether a line is a marker that no ordinary text has, unlike a line of `=`.
pub fn is_labelled_marker(line: &str) -> bool {
    Marker::parse(line, 0).is_some_and(|marker| marker.has_label && marker.len >= MARKER_LEN_MIN)
}

/// Counts those lines, which a half-resolved conflict still has.
pub fn marker_count(bytes: &[u8]) -> usize {
    let text = String::from_utf8_lossy(bytes);
    text.lines().filter(|line| is_labelled_marker(line)).count()
}

/// Returns a text's conflicts in order.
pub fn find(text: &str) -> Vec<Conflict> {
    let mut conflicts: Vec<Conflict> = Vec::new();
    if !may_be_in(text) {
        return conflicts;
    }
    let markers = markers(text);
    for (index, marker) in markers.iter().enumerate() {
        let is_outside = conflicts
            .last()
            .is_none_or(|it| it.end.q1 <= marker.line.q0);
        if marker.sign == '<' && is_outside {
            conflicts.extend(Conflict::parse(marker, &markers[index + 1..]));
        }
    }
    conflicts
}

/// Returns the deletions that resolve the conflicts which a selection touches.
pub fn resolve(text: &str, selection: Span, choice: Choice) -> Result<Vec<Splice>, &'static str> {
    let last = selection.q1 - u64::from(!selection.is_empty());
    let mut touched = find(text);
    touched.retain(|it| it.start.q0 <= last && selection.q0 < it.end.q1);
    if touched.is_empty() {
        return Err("there is no conflict at the cursor; `NextConflict` goes to one");
    } else if touched.iter().any(|conflict| conflict.is_ambiguous) {
        return Err("several lines of this conflict look like the same marker; edit it by hand");
    }
    let mut splices: Vec<Splice> = Vec::new();
    for at in touched.iter().flat_map(|it| it.discarded(choice)) {
        match splices.last_mut() {
            Some(last) if last.at.q1 == at.q0 => last.at.q1 = at.q1,
            _ => splices.push(Splice {
                at,
                text: String::new(),
            }),
        }
    }
    Ok(splices)
}

fn markers(text: &str) -> Vec<Marker> {
    let mut end = 0;
    let marker = |line: &str| {
        let start = end;
        end += line.chars().count();
        Marker::parse(line, start).filter(|it| it.len >= MARKER_LEN_MIN)
    };
    text.split_inclusive('\n').filter_map(marker).collect()
}

fn span(q0: u64, q1: u64) -> Span {
    Span { q0, q1 }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Resolves every conflict of a text that has one line for each word, with short markers.
    fn check(words: &str, choice: Choice) -> Result<String, &'static str> {
        let line = |word: &str| match word.chars().next().unwrap() {
            sign @ ('<' | '|' | '>') => format!("{}{word} label\r\n", sign.to_string().repeat(6)),
            '=' => format!("======{word}\r\n"),
            _ => format!("{word}\r\n"),
        };
        let text: String = words.split(' ').map(line).collect();
        let mut chars: Vec<char> = text.chars().collect();
        for splice in resolve(&text, (0..chars.len()).into(), choice)?
            .iter()
            .rev()
        {
            chars.drain(splice.at.range());
        }
        let text = String::from_iter(chars);
        Ok(text.split_terminator("\r\n").collect::<Vec<_>>().join(" "))
    }

    #[test]
    fn each_choice_keeps_its_sides_and_never_the_base() {
        for (text, expected) in [
            ("é < o = t > z", ["é o z", "é t z", "é o t z"]),
            ("< o | b = t >", ["o", "t", "o t"]),
            ("< | b = t > < o = >", ["o", "t", "t o"]),
            ("<< o == t >>", ["o", "t", "o t"]),
            ("< o | <<< a === b >>> = t >", ["o", "t", "o t"]),
            ("< o = | b = t >", ["o =======", "t", "o ======= t"]),
        ] {
            let choices = [Choice::Ours, Choice::Theirs, Choice::Both];
            assert_eq!(choices.map(|it| check(text, it).unwrap()), expected);
        }
    }

    #[test]
    fn incomplete_and_ambiguous_conflicts_are_left_alone() {
        for text in [
            "a",
            "< o = t",
            "< o >",
            "< o == t >",
            "< heading = o = t >",
            "< o | o | b = t >",
            "< o = t > t >",
        ] {
            assert!(check(text, Choice::Ours).is_err(), "{text}");
        }
        let text = "a\n<<<<<<< x\n=======\n>>>>>>> y\nb\n";
        let is_inside = |at: usize| resolve(text, (at..at).into(), Choice::Both).is_ok();
        assert_eq!([1, 2, 29, 30].map(is_inside), [false, true, true, false]);
    }

    #[test]
    fn tables_and_quotations_belong_to_their_side() {
        for line in ["|||||||\n", "||||||| a |\n", ">>>>>>>\n"] {
            for base in ["", "||||||| base\nb\n"] {
                let found = find(&format!(
                    "<<<<<<< x\n{line}{base}=======\n{line}>>>>>>> y\n"
                ));
                let sides = [found[0].ours(), found[0].theirs()];
                assert_eq!(sides.map(|it| it.range().len()), [line.len(); 2]);
                assert!(!found[0].is_ambiguous);
            }
        }
    }
}
