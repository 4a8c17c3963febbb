//! Finds enclosing nodes and definitions.

use std::ops::Range;

use apex_sdk::Rope;

use crate::document::Parsed;
use crate::embedded::Injection;

/// Returns the smallest named node that contains a range of code points and is larger than it.
pub fn enclosing(parsed: Parsed, chars: &Range<usize>) -> Option<Range<usize>> {
    let bytes = parsed.bytes(chars);
    let mut in_part = None;
    Injection::visit_parts(parsed, bytes.start..bytes.end + 1, |part| {
        in_part = in_part.take().or_else(|| enclosing(part, chars));
    });
    if in_part.is_some() {
        return in_part;
    }
    let innermost = parsed
        .tree
        .root_node()
        .named_descendant_for_byte_range(bytes.start, bytes.end);
    std::iter::successors(innermost, |node| node.parent())
        .map(|node| node.byte_range())
        .find(|node| node.start <= bytes.start && bytes.end <= node.end && *node != bytes)
        .map(|node| parsed.chars(node))
}

/// Returns what is between the brackets of a range, without the blanks next to them.
pub(crate) fn inside_brackets(text: &Rope, outer: &Range<usize>) -> Option<Range<usize>> {
    let last = outer
        .end
        .checked_sub(1)
        .filter(|last| outer.start < *last)?;
    let ends = (text.char(outer.start), text.char(last));
    if !matches!(ends, ('(', ')') | ('[', ']') | ('{', '}')) {
        return None;
    }

    // `(a) + (b)` also begins and ends with a bracket.
    let mut depth = 0_usize;
    for c in text.slice(outer.start + 1..last).chars() {
        depth = (depth + usize::from(c == ends.0)).checked_sub(usize::from(c == ends.1))?;
    }

    let is_filled = |q: &usize| !text.char(*q).is_whitespace();
    let mut filled = (outer.start + 1..last).filter(is_filled);
    let first = filled.next()?;
    Some(first..filled.next_back().unwrap_or(first) + 1)
}

/// Ranges of code points.
pub(crate) struct Definition {
    pub name: Range<usize>,
    pub whole: Range<usize>,
}

/// Returns the name of each definition as a range of code points, in order.
pub fn definitions(parsed: Parsed) -> Vec<Range<usize>> {
    outline(parsed).into_iter().map(|it| it.name).collect()
}

/// Returns the definitions in the order of their names.
pub(crate) fn outline(parsed: Parsed) -> Vec<Definition> {
    let query = parsed.language.tags();
    let mut all = Vec::new();
    parsed.matches(query, 0..parsed.text.len_bytes(), |found| {
        let captured = |prefix: &str| {
            let mut captures = found.captures().iter();
            captures
                .find(|capture| query.capture_names()[capture.index as usize].starts_with(prefix))
        };
        if let Some((whole, name)) = captured("definition.").zip(captured("name")) {
            all.push(Definition {
                name: parsed.chars(name.node.byte_range()),
                whole: parsed.chars(whole.node.byte_range()),
            });
        }
    });
    Injection::visit_parts(parsed, 0..parsed.text.len_bytes(), |part| {
        all.extend(outline(part));
    });
    all.sort_by_key(|it| it.name.start);
    all.dedup_by_key(|it| it.name.clone());
    all
}

/// Returns for each definition the innermost earlier one that contains it.
pub(crate) fn owners(all: &[Definition]) -> Vec<Option<&Definition>> {
    let mut open: Vec<&Definition> = Vec::new();
    let mut owners = Vec::new();

    for definition in all {
        // Several names can share one declaration.
        let is_owner = |outer: &&Definition| {
            outer.whole.start < definition.whole.start && definition.whole.end <= outer.whole.end
        };
        open.truncate(open.iter().rposition(is_owner).map_or(0, |at| at + 1));
        owners.push(open.last().copied());
        open.push(definition);
    }
    owners
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_pair_of_brackets_has_an_inside() {
        for (text, inside) in [
            ("(a, (b))", Some("a, (b)")),
            ("{\n é\n}", Some("é")),
            ("(a) + (b)", None),
            ("( )", None),
            ("f(a)", None),
            ("", None),
        ] {
            let text = Rope::from(text);
            let found = inside_brackets(&text, &(0..text.len_chars()));
            assert_eq!(
                found.map(|at| text.slice(at).to_string()).as_deref(),
                inside
            );
        }
    }

    #[test]
    fn a_definition_belongs_to_the_innermost_one_around_it() {
        let all = [0..50, 5..30, 10..20, 35..50, 60..70, 60..70].map(|whole| Definition {
            name: whole.clone(),
            whole,
        });
        let starts = owners(&all).into_iter().map(|it| Some(it?.whole.start));
        assert!(starts.eq([None, Some(0), Some(5), Some(0), None, None]));
    }
}
