//! Finds enclosing nodes and definitions.

use std::ops::Range;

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

/// Returns the name of each definition as a range of code points, in order.
pub fn definitions(parsed: Parsed) -> Vec<Range<usize>> {
    let query = parsed.language.tags();
    let mut names = Vec::new();
    parsed.matches(query, 0..parsed.text.len_bytes(), |found| {
        let captured = |prefix: &str| {
            let mut captures = found.captures().iter();
            captures
                .find(|capture| query.capture_names()[capture.index as usize].starts_with(prefix))
        };
        if let Some(name) = captured("definition.").and(captured("name")) {
            names.push(parsed.chars(name.node.byte_range()));
        }
    });
    Injection::visit_parts(parsed, 0..parsed.text.len_bytes(), |part| {
        names.extend(definitions(part));
    });
    names.sort_by_key(|name| name.start);
    names.dedup();
    names
}
