//! The grammars of a package, which apex links into an instance before it starts.
//!
//! Such an instance serves only the package's languages. It keeps the bundled grammars for code
//! that is embedded in those.

use serde_json::Value;

use crate::languages::{Language, LinkedGrammar};

/// Adds a grammar, given the JSON in which apex describes it.
pub fn add(grammar: LinkedGrammar, description: &[u8]) {
    let description: Value = serde_json::from_slice(description).expect("apex writes valid JSON");
    let text = |key: &str| &*String::from(description[key].as_str().unwrap_or_default()).leak();
    let sources =
        |key: &str| &*Vec::from_iter(Some(text(key)).filter(|it| !it.trim().is_empty())).leak();

    let mut language = Language::of_package(
        text("name"),
        grammar,
        sources("highlights"),
        sources("outline"),
    )
    .with_folds(sources("folds"))
    .with_injections(sources("injections"));
    language.first_pattern_wins = description["first_pattern_wins"] == true;
    language.is_only_embedded = description["is_served"] != true;
    language.link();
}

/// Returns whether files in a language are this instance's job.
pub fn serves(name: &str) -> bool {
    let linked = Language::linked();
    let is_own = |it: &&Language| !it.is_only_embedded && it.name().eq_ignore_ascii_case(name);
    linked.is_empty() || linked.iter().any(is_own)
}
