//! The service `syntax.node`, which `docs/syntax.md` describes.

use std::ops::Range;

use apex_sdk::{Error, ErrorKind, Result};
use serde_json::{Value, json};

use crate::document::Parsed;
use crate::embedded::{self, Injection};

const PARENT_COUNT_MAX: usize = 64;

/// Answers a request about a version of a buffer.
pub fn node(parsed: Parsed, version: u64, request: &str) -> Result<String> {
    let request: Value = serde_json::from_str(request).unwrap_or_default();
    let invalid = |message: &str| Error::new(ErrorKind::OutOfRange, message);
    let position = request["position"].as_u64();
    let position =
        position.ok_or_else(|| invalid(r#"the request must be like {"position": 7}"#))?;
    if !request["version"].is_null() && request["version"] != version {
        let message = format!("the buffer is at version {version}");
        return Err(Error::new(ErrorKind::Stale, message));
    }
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
