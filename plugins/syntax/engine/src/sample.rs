//! Checks a package's grammars before apex runs it, and describes the sample of a recipe.
//! No other tool can call this service, because the tool does not provide it to them.

use apex_sdk::{Error, Mirror, Result};
use serde_json::json;
use tree_sitter::Node;

use crate::document::Document;
use crate::languages::Language;
use crate::{folds, highlight, structure};

pub const SERVICE: &str = "sample";

/// Checks every linked grammar, and describes a text with the first that the package serves.
pub fn describe_linked(text: &str) -> Result<String> {
    let linked = Language::linked();
    for language in &linked {
        let invalid = |why| Error::failed(format!("the grammar for {}: {why}", language.name()));
        language.check().map_err(invalid)?;
    }
    let served = linked.into_iter().find(|it| !it.is_only_embedded);
    describe(
        served.ok_or_else(|| Error::failed("there is no package's grammar"))?,
        text,
    )
}

/// Returns the styles, outline, folds and first syntax error of a text, as JSON.
pub fn describe(language: &'static Language, text: &str) -> Result<String> {
    language.check().map_err(Error::failed)?;
    let mut document = Document::new(language, Mirror::new(text, 0));
    while !document.step() {}
    let parsed = document.parsed().expect("the parse has finished");
    let line = |at: usize| parsed.text.char_to_line(at) + 1;
    let runs = highlight::runs(parsed, &(0..parsed.text.len_chars())).into_iter();
    let (names, folds) = (structure::definitions(parsed), folds::ranges(parsed));
    let root = Some(parsed.tree.root_node()).filter(Node::has_error);
    let errors = std::iter::successors(root, |node| {
        node.children(&mut node.walk()).find(Node::has_error)
    });
    let answer = json!({
        "styles": Vec::from_iter(runs.map(|run| (run.at.start, run.at.end, run.style))),
        "outline": Vec::from_iter(names.into_iter().map(|at| parsed.text.slice(at).to_string())),
        "folds": Vec::from_iter(folds.iter().map(|at| [line(at.start), line(at.end - 1)])),
        "error_line": errors.last().map(|node| node.start_position().row + 1),
    });
    Ok(answer.to_string())
}
