//! Updates a directory's buffer: names come and go as they do on disk, and typed lines stay.

use std::collections::BTreeSet;
use std::iter;

use apex_replica::text::edit::Splice;
use apex_replica::text::{Span, Text};

/// Returns the changes that bring `new`, the names of a directory, into its text. Names of `old`
/// that are gone leave it. Both have a name a line, in order.
pub(super) fn changes(text: &Text, old: &str, new: &str) -> Vec<Splice> {
    let whole = text.to_string();
    if whole == old {
        return replace_lines(old, new);
    }
    let (old, new): (BTreeSet<&str>, BTreeSet<&str>) = (
        old.split_terminator('\n').collect(),
        new.split_terminator('\n').collect(),
    );
    let there: BTreeSet<&str> = whole.split('\n').collect();
    let mut missing: BTreeSet<&str> = new.difference(&there).copied().collect();
    let mut splices = Vec::new();
    // Where the last name ends.
    let (mut q, mut end) = (0, 0);
    for line in whole.split_inclusive('\n') {
        let (from, name) = (q, line.trim_end_matches('\n'));
        q += line.chars().count() as u64;
        if new.contains(name) {
            let later = missing.split_off(name);
            let earlier = std::mem::replace(&mut missing, later);
            if !earlier.is_empty() {
                splices.push(Splice::new(Span::at(from), lines(earlier)));
            }
            end = q;
        } else if old.contains(name) {
            splices.push(Splice::new(Span::new(from, q), ""));
        }
    }
    if !missing.is_empty() {
        let is_open = end > 0 && text.chars_before(end).next() != Some('\n');
        let last = if is_open {
            format!("\n{}", lines(missing).trim_end_matches('\n'))
        } else {
            lines(missing)
        };
        let index = splices.partition_point(|splice| splice.at.q0 < end);
        splices.insert(index, Splice::new(Span::at(end), last));
    }
    splices
}

/// Returns the changes between two listings, in one pass.
fn replace_lines(old: &str, new: &str) -> Vec<Splice> {
    let (mut new, mut q) = (new.split_inclusive('\n').peekable(), 0);
    let mut splices = Vec::new();
    for line in old.split_inclusive('\n') {
        let added = String::from_iter(iter::from_fn(|| new.next_if(|name| *name < line)));
        let end = q + line.chars().count() as u64;
        let at = Span::new(q, new.next_if_eq(&line).map_or(end, |_| q));
        if !at.is_empty() || !added.is_empty() {
            splices.push(Splice::new(at, added));
        }
        q = end;
    }
    splices.extend(
        new.peek()
            .is_some()
            .then(|| Splice::new(Span::at(q), String::from_iter(new))),
    );
    splices
}

fn lines(names: BTreeSet<&str>) -> String {
    names.into_iter().flat_map(|name| [name, "\n"]).collect()
}

#[cfg(test)]
mod tests {
    use apex_replica::text::edit;

    use super::*;

    #[test]
    fn names_come_and_go_and_what_was_typed_stays() {
        for (old, new, before, after) in [
            ("a\nc\n", "a\nb\nc\nd/\n", "a\nc\n", "a\nb\nc\nd/\n"),
            ("a\nb\nc\n", "b\n", "a\nb\nc\n", "b\n"),
            ("a\nb\n", "c\nd\n", "a\nb\n", "c\nd\n"),
            ("a\r\n", "a\r\n", "a\r\n", "a\r\n"),
            ("", "a\nb\n", "", "a\nb\n"),
            ("a\nb\n", "", "a\nb\n", ""),
            ("a\nc\n", "b\nc\n", "a\nmine\nc\nmore", "mine\nb\nc\nmore"),
            ("a\n", "a\nb\n", "a", "a\nb"),
            ("a\n", "b\n", "a\nmine", "b\nmine"),
            // It is not known who wrote a: it stays.
            ("", "b\n", "a\n", "b\na\n"),
            // Whoever deletes a name deletes no file.
            ("a\nb\n", "a\nb\n", "b\n", "a\nb\n"),
        ] {
            let mut text = Text::from(before);
            let splices = changes(&text, old, new);
            edit::check(&splices, text.len()).unwrap();
            edit::apply(&mut text, &splices);
            assert_eq!(text.to_string(), after, "{old:?} {new:?} {before:?}");
        }
    }
}
