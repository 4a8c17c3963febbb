//! The bundled syntax tool: the engine in `engine/`, with the most used grammars, and a fallback
//! that colours and outlines the other languages.

mod languages;

mod fallback;

#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::ops::Range;

use apex_sdk::{BufferId, BufferInfo, Event, Result};
use syntax_engine::definitions::Listing;
use syntax_engine::highlight::Run;
use syntax_engine::tree_sitter::{self, ffi};
use syntax_engine::{Grammars, Language, Syntax, linked};

use crate::fallback::choice::{self, Choice};

#[derive(Default)]
struct Bundled {
    fallback: fallback::buffers::Buffers,
}

impl Grammars for Bundled {
    fn all() -> &'static [Language] {
        &languages::LANGUAGES
    }

    fn find(name: &str, buffer: Option<BufferId>) -> Option<&'static Language> {
        match choice::choose(name, buffer)? {
            Choice::Grammar(grammar) => Some(grammar),
            Choice::Lexer(_) => None,
        }
    }

    fn colour(language: &str, text: &str, chars: &Range<usize>) -> Vec<Run> {
        fallback::texts::runs(language, text, chars)
    }

    fn notices() -> String {
        fallback::sublime::notices()
    }

    fn colour_buffer(&mut self, buffer: &BufferInfo, chars: &Range<usize>) -> Option<Vec<Run>> {
        self.fallback.runs(buffer, chars)
    }

    fn outline_buffer(buffer: &BufferInfo) -> Result<Option<Listing>> {
        fallback::outline::of_buffer(buffer)
    }

    fn wants_edits(&self, buffer: BufferId) -> bool {
        self.fallback.colours(buffer)
    }

    fn event(&mut self, event: &Event) {
        self.fallback.event(event);
    }

    fn flush(&mut self, visible: &BTreeMap<BufferId, Vec<Range<usize>>>) -> Result {
        self.fallback.flush(visible)
    }
}

apex_sdk::export_tool!(Syntax<Bundled>);

/// apex calls this for each grammar of a package, while it instantiates the component.
///
/// # Safety
/// `grammar` is the result of a grammar's `tree_sitter_NAME`, and `description` has `len` bytes.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn apex_add_grammar(
    grammar: *const ffi::TSLanguage,
    description: *const u8,
    len: usize,
) {
    // tree-sitter's own type cannot be kept in a static.
    let address = grammar.expose_provenance();
    let grammar = move || {
        // SAFETY: the caller guarantees a grammar, which is a constant of its module.
        unsafe { tree_sitter::Language::from_raw(std::ptr::with_exposed_provenance(address)) }
    };

    // SAFETY: the caller guarantees the length.
    let description = unsafe { std::slice::from_raw_parts(description, len) };
    linked::add(Box::leak(Box::new(grammar)), description);
}
