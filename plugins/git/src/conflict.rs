//! Finds and resolves the conflicts that a merge has marked in a text. This module does not call
//! apex.

use apex_sdk::{Span, Splice};

/// The shortest marker that is recognized. The attribute `conflict-marker-size` can lengthen it.
const MARKER_LEN_MIN: usize = 7;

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
    /// Whether another line looks like the separator, as the underline of a heading can.
    is_ambiguous: bool,
}

struct Marker {
    sign: char,
    len: usize,
    line: Span,
}

impl Conflict {
    pub fn ours(&self) -> Span {
        span(self.start.q1, self.base.unwrap_or(self.separator).q0)
    }

    pub fn theirs(&self) -> Span {
        span(self.separator.q1, self.end.q0)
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

    /// Parses the markers that follow an opening one. Those of another length belong to a side.
    fn parse(start: &Marker, rest: &[Marker]) -> Option<Self> {
        let (mut base, mut separators) = (None, Vec::new());
        for marker in rest.iter().filter(|marker| marker.len == start.len) {
            match marker.sign {
                '|' if base.is_none() => (base, separators) = (Some(marker.line), Vec::new()),
                '|' => {}
                '=' => separators.push(marker.line),
                '>' => {
                    return Some(Self {
                        start: start.line,
                        base,
                        separator: *separators.first()?,
                        end: marker.line,
                        is_ambiguous: separators.len() > 1,
                    });
                }
                _ => break,
            }
        }
        None
    }
}

/// Returns a text's conflicts in order.
pub fn find(text: &str) -> Vec<Conflict> {
    let mut conflicts: Vec<Conflict> = Vec::new();
    if !text.contains("<<<<<<<") {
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
        return Err("there is no conflict here; NextConflict goes to one");
    } else if touched.iter().any(|conflict| conflict.is_ambiguous) {
        return Err("several lines of this conflict look like its separator; edit it by hand");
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
        let sign = line.chars().next().filter(|sign| "<|=>".contains(*sign))?;
        let label = line.trim_start_matches(sign);
        let len = line.len() - label.len();
        let is_ended = label.trim().is_empty() || sign != '=' && label.starts_with(' ');
        let line = (start..end).into();
        (is_ended && len >= MARKER_LEN_MIN).then_some(Marker { sign, len, line })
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
        for text in ["a", "< o = t", "< o >", "< o == t >", "< heading = o = t >"] {
            assert!(check(text, Choice::Ours).is_err(), "{text}");
        }
        let text = "a\n<<<<<<< x\n=======\n>>>>>>> y\nb\n";
        let is_inside = |at: usize| resolve(text, (at..at).into(), Choice::Both).is_ok();
        assert_eq!([1, 2, 29, 30].map(is_inside), [false, true, true, false]);
    }
}
