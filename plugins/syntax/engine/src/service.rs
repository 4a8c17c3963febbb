//! The services `syntax.node` and `syntax.nodes`. See `docs/tools/reference/services.md`.

use std::ops::Range;

use apex_sdk::{Error, ErrorKind, Result};
use serde_json::{Value, json};
use tree_sitter::Node;

use crate::document::Parsed;
use crate::embedded::{self, Injection};

const PARENT_COUNT_MAX: usize = 64;
const NODE_COUNT_MAX: usize = 10_000;

fn invalid(message: &str) -> Error {
    Error::new(ErrorKind::OutOfRange, message)
}

/// Decodes a request about a version of a buffer.
fn decode(request: &str, version: u64) -> Result<Value> {
    let request: Value = serde_json::from_str(request).unwrap_or_default();
    if !request["version"].is_null() && request["version"] != version {
        let message = format!("the buffer is at version {version}");
        return Err(Error::new(ErrorKind::Stale, message));
    }
    Ok(request)
}

/// Answers with the nodes of some kinds that overlap a span, in the order of their starts.
pub fn nodes(parsed: Parsed, version: u64, request: &str) -> Result<String> {
    let request = decode(request, version)?;
    let words = request["kinds"].as_array();
    let words =
        words.ok_or_else(|| invalid(r#"the request must be like {"kinds": ["string"]}"#))?;
    let words: Vec<&str> = words.iter().filter_map(Value::as_str).collect();
    let len = parsed.text.len_chars();
    let byte = |key: &str, default: usize| {
        let position = request[key]
            .as_u64()
            .map_or(default, |it| it.min(len as u64) as usize);
        parsed.text.char_to_byte(position)
    };
    let (start, end) = (byte("start", 0), byte("end", len));
    let needs_lines = request["multiline"] == true;
    let is_wanted = |node: &Node| {
        let has_lines = node.start_position().row < node.end_position().row;
        node.start_byte() <= end && start < node.end_byte() && (has_lines || !needs_lines)
    };
    let root = parsed.tree.root_node();
    let (mut pending, mut cursor, mut found) = (vec![root], root.walk(), Vec::new());
    while let Some(node) = pending.pop() {
        if words.iter().any(|word| node.kind().contains(word)) {
            if found.len() == NODE_COUNT_MAX {
                let message = format!("more than {NODE_COUNT_MAX} nodes match; ask for less");
                return Err(Error::new(ErrorKind::Limit, message));
            }
            let at = parsed.chars(node.byte_range());
            found.push(json!({"kind": node.kind(), "start": at.start, "end": at.end}));
        }
        let first_child = pending.len();
        pending.extend(node.named_children(&mut cursor).filter(is_wanted));
        pending[first_child..].reverse();
    }
    Ok(json!({"version": version, "nodes": found}).to_string())
}

/// Answers with the node at a position, and its parents.
pub fn node(parsed: Parsed, version: u64, request: &str) -> Result<String> {
    let request = decode(request, version)?;
    let position = request["position"].as_u64();
    let position =
        position.ok_or_else(|| invalid(r#"the request must be like {"position": 7}"#))?;
    if position > parsed.text.len_chars() as u64 {
        return Err(invalid("the position is past the end of the text"));
    }
    let mut nodes = Vec::new();
    let byte = parsed.text.char_to_byte(position as usize);
    let language = descend(parsed, byte, 0, &mut nodes);
    let mut nodes = nodes.into_iter().rev().map(|(kind, bytes)| {
        let at = parsed.chars(bytes);
        json!({"kind": kind, "start": at.start, "end": at.end})
    });
    let mut answer = nodes.next().unwrap_or_default();
    answer["parents"] = nodes.take(PARENT_COUNT_MAX).collect();
    answer["language"] = language.into();
    answer["version"] = version.into();
    Ok(answer.to_string())
}

/// Adds the kind and the bytes of each named node around a byte, outermost first. Returns the
/// language of the innermost.
fn descend(
    parsed: Parsed,
    byte: usize,
    depth: usize,
    nodes: &mut Vec<(String, Range<usize>)>,
) -> String {
    let root = parsed.tree.root_node();
    let end = (byte + 1).min(parsed.text.len_bytes());
    let inner = root.named_descendant_for_byte_range(byte, end);
    let inner = inner.unwrap_or(root);
    let mut node = Some(root);
    while let Some(current) = node {
        if current.is_named() {
            nodes.push((current.kind().into(), current.byte_range()));
        }
        node = current
            .child_with_descendant(inner)
            .filter(|_| current != inner);
    }
    let own = parsed.language.name().to_owned();
    let mut injections = Injection::all(parsed, byte..end).into_iter();
    let found = injections
        .find(|it| depth < embedded::DEPTH_MAX && it.pieces().any(|at| at.contains(&byte)));
    let Some(injection) = found else {
        return own;
    };
    let language = injection.with_tree(parsed, |inner| descend(inner, byte, depth + 1, nodes));
    let language = language.unwrap_or_else(|| injection.language.to_lowercase());
    // A paragraph has a grammar of its own, but is still Markdown.
    if language == "markdown_inline" {
        own
    } else {
        language
    }
}
