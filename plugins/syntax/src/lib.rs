//! The bundled syntax tool: the engine in `engine/`, with the most used grammars.

mod languages;

#[cfg(test)]
mod tests;

use syntax_engine::{Grammars, Language, Syntax};

#[derive(Default)]
struct Bundled;

impl Grammars for Bundled {
    fn all() -> &'static [Language] {
        &languages::LANGUAGES
    }
}

apex_sdk::export_tool!(Syntax<Bundled>);
