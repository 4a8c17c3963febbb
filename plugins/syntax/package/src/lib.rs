//! A language package: the syntax engine with the grammar and the queries of one recipe.

use syntax_engine::{Grammars, Language, Syntax};
use tree_sitter_language::LanguageFn;

/// Returns a file that `build.rs` has copied.
macro_rules! input {
    ($name:literal) => {
        include_str!(concat!(env!("OUT_DIR"), "/", $name))
    };
}

unsafe extern "C" {
    fn apex_grammar() -> *const ();
}

// SAFETY: `grammar.c` returns a copy of the language that tree-sitter generated.
const GRAMMAR: LanguageFn = unsafe { LanguageFn::from_raw(apex_grammar) };

static LANGUAGES: [Language; 1] = {
    let (highlights, outline) = (&[input!("highlights")], &[input!("outline")]);
    let mut language = Language::new(input!("name"), || GRAMMAR.into(), highlights, outline)
        .with_folds(&[input!("folds")]);
    language.first_pattern_wins = matches!(input!("first-pattern-wins").as_bytes(), b"true");
    [language]
};

#[derive(Default)]
struct Packaged;

impl Grammars for Packaged {
    fn all() -> &'static [Language] {
        &LANGUAGES
    }
}

apex_sdk::export_tool!(Syntax<Packaged>);
