//! Finds enclosing nodes and definitions.

use std::ops::Range;

use apex_sdk::Rope;
use tree_sitter::{Node, QueryCapture};

use crate::definitions::{Definition, Kind, Listing, owners};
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

/// Returns the name of each definition as a range of code points, in order.
pub fn definitions(parsed: Parsed) -> Vec<Range<usize>> {
    let all = outline(parsed).definitions.into_iter();
    all.map(|definition| definition.name).collect()
}

/// Returns the definitions that are not local to a function.
pub fn outline(parsed: Parsed) -> Listing {
    let mut all = Vec::new();
    collect(parsed, &mut all);
    all.sort_by_key(|definition| definition.name.start);
    all.dedup_by_key(|definition| definition.name.clone());

    Listing {
        text: parsed.text.clone(),
        definitions: without_locals(all),
        stopped_after: None,
    }
}

fn collect(parsed: Parsed, all: &mut Vec<Definition>) {
    let query = parsed.language.tags();
    let name_of = |capture: &QueryCapture| query.capture_names()[capture.index as usize];
    parsed.matches(query, 0..parsed.text.len_bytes(), |found| {
        let captured = |prefix: &str| {
            let mut captures = found.captures().iter();
            captures.find(|capture| name_of(capture).starts_with(prefix))
        };
        if let Some((whole, name)) = captured("definition.").zip(captured("name"))
            && !is_variable_of_callback(whole.node)
            && !repeats_target(parsed, whole.node, name.node)
        {
            all.push(Definition {
                name: parsed.chars(name.node.byte_range()),
                whole: parsed.chars(with_body(whole.node).byte_range()),
                kind: kind_of(name_of(whole), whole.node.kind()),
            });
        }
    });
    Injection::visit_parts(parsed, 0..parsed.text.len_bytes(), |part| {
        collect(part, all);
    });
}

/// In C, a function's name is in a declarator that may be nested in others, beside the body.
fn with_body(node: Node) -> Node {
    if node.kind() != "function_declarator" {
        return node;
    }

    let mut ancestors = std::iter::successors(node.parent(), Node::parent);
    match ancestors.find(|outer| !outer.kind().ends_with("_declarator")) {
        Some(outer) if outer.kind() == "function_definition" => outer,
        _ => node,
    }
}

/// In `res.send = function send() {}`, the assignment is already the definition.
fn repeats_target(parsed: Parsed, function: Node, name: Node) -> bool {
    if function.kind() != "function_expression" {
        return false;
    }

    let target = function.prev_named_sibling();
    let target = target.map(|target| target.child_by_field_name("property").unwrap_or(target));
    let text_of = |node: Node| parsed.text.byte_slice(node.byte_range());
    let is_assigned = function.parent().is_some_and(|outer| {
        matches!(
            outer.kind(),
            "assignment_expression" | "variable_declarator" | "pair"
        )
    });
    is_assigned && target.is_some_and(|target| text_of(target) == text_of(name))
}

/// An anonymous function is no definition, so [`without_locals`] could not tell what it contains.
fn is_variable_of_callback(node: Node) -> bool {
    let is_callback =
        |outer: Node| matches!(outer.kind(), "arrow_function" | "function_expression");
    node.kind() == "variable_declarator"
        && std::iter::successors(node.parent(), Node::parent).any(is_callback)
}

fn kind_of(capture: &str, node: &str) -> Kind {
    // JavaScript's query calls a variable or a key a function if its value is one.
    if matches!(
        node,
        "variable_declarator" | "pair" | "assignment_expression"
    ) {
        return if matches!(capture, "definition.key" | "definition.object") {
            Kind::Container
        } else {
            Kind::Value
        };
    }
    match capture.trim_start_matches("definition.") {
        "function" | "method" => Kind::Function,
        "constant" | "field" | "property" | "variable" => Kind::Value,
        _ => Kind::Container,
    }
}

/// Drops the values in functions and in other values, with whatever they contain.
fn without_locals(all: Vec<Definition>) -> Vec<Definition> {
    let mut is_local: Vec<bool> = Vec::new();
    for (definition, owner) in all.iter().zip(owners(&all)) {
        is_local.push(owner.is_some_and(|owner| {
            let is_in_body = all[owner].kind != Kind::Container;
            is_local[owner] || is_in_body && definition.kind == Kind::Value
        }));
    }

    let marked = all.into_iter().zip(is_local);
    marked
        .filter_map(|(definition, is_local)| (!is_local).then_some(definition))
        .collect()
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
}
