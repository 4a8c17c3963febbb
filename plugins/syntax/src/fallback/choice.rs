//! Chooses how a language is coloured.

use apex_sdk::{BufferId, BufferInfo};
use syntax_engine::Language;
use syntax_engine::buffers::{is_too_long, language_of};
#[cfg(not(test))]
use syntax_engine::languages::properties_of;

use super::basic::Scanner;
use super::lexer::{Lexer, Rules};
use super::sublime::Parser;
#[cfg(test)]
use crate::tests::properties_of;

/// The most steps from one language to those that it is like. This also ends a cycle.
const LIKE_COUNT_MAX: usize = 8;

pub enum Choice {
    Grammar(&'static Language),
    /// The state at the start of a text.
    Lexer(Lexer),
}

/// Returns the grammar or else the syntax of a language, or of the nearest that it is like.
/// Without either, its properties supply basic colours.
pub fn choose(name: &str, buffer: Option<BufferId>) -> Option<Choice> {
    let own = properties_of(name, buffer);
    let mut properties = own.clone();
    for _ in 0..LIKE_COUNT_MAX {
        let Some(name) = properties.get("language") else {
            break;
        };
        if let Some(grammar) = Language::named(name) {
            return Some(Choice::Grammar(grammar));
        }
        if let Some(parser) = Parser::new(name) {
            return Some(Choice::Lexer(Lexer::new(Rules::Sublime(parser))));
        }
        let Some(like) = properties.get("language.like") else {
            break;
        };
        properties = properties_of(like, buffer);
    }
    Some(Choice::Lexer(Lexer::new(Rules::Basic(Scanner::new(&own)?))))
}

/// Returns the lexer of a language that has no grammar.
pub fn lexer(name: &str, buffer: Option<BufferId>) -> Option<Lexer> {
    match choose(name, buffer)? {
        Choice::Grammar(_) => None,
        Choice::Lexer(lexer) => Some(lexer),
    }
}

/// Returns the lexer of a buffer that has no grammar, or is too long for it.
pub fn lexer_of(buffer: &BufferInfo) -> Option<Lexer> {
    let name = language_of(buffer).ok()?;
    let choice = match Language::named(&name) {
        Some(grammar) => Choice::Grammar(grammar),
        None => choose(&name, Some(buffer.id))?,
    };
    match choice {
        Choice::Lexer(lexer) => Some(lexer),
        Choice::Grammar(grammar) if is_too_long(buffer) => {
            Some(Lexer::new(Rules::Sublime(Parser::new(grammar.name())?)))
        }
        Choice::Grammar(_) => None,
    }
}

/// Returns the syntax that lists a buffer's definitions, unless its grammar has a query for that.
pub fn outliner_of(buffer: &BufferInfo) -> Option<Parser> {
    if let Some(lexer) = lexer_of(buffer) {
        return lexer.into_parser();
    }
    let grammar = Language::named(&language_of(buffer).ok()?)?;
    (!grammar.has_tags()).then(|| Parser::new(grammar.name()))?
}
