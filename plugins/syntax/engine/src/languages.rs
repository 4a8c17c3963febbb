//! A grammar with its queries, and the table of the running tool.

use std::sync::OnceLock;

use tree_sitter::{Parser, Query};

/// The tool's table. Embedded code and previews look their grammar up here by name.
static REGISTERED: OnceLock<&[Language]> = OnceLock::new();

/// The languages that one tool is built with.
pub trait Grammars: Default + 'static {
    fn all() -> &'static [Language];

    /// Makes these the languages that [`Language::named`] finds.
    fn register() {
        REGISTERED.get_or_init(Self::all);
    }
}

type Sources = &'static [&'static str];

/// A query that is compiled on first use, because that takes up to hundreds of milliseconds.
struct LazyQuery {
    sources: Sources,
    compiled: OnceLock<Query>,
}

impl LazyQuery {
    const fn new(sources: Sources) -> Self {
        Self {
            sources,
            compiled: OnceLock::new(),
        }
    }

    fn get(&self, language: &Language) -> &Query {
        self.compiled.get_or_init(|| {
            let query = Query::new(&(language.grammar)(), &self.sources.join("\n"));
            query.expect("a test compiles every query")
        })
    }
}

pub struct Language {
    /// apex's name for the language, then the other names that Markdown code fences use.
    names: &'static str,
    grammar: fn() -> tree_sitter::Language,
    highlights: LazyQuery,
    tags: LazyQuery,
    injections: LazyQuery,
    /// Whether the highlight query lists specific patterns before general ones, instead of after.
    pub first_pattern_wins: bool,
}

impl Language {
    pub const fn new(
        names: &'static str,
        grammar: fn() -> tree_sitter::Language,
        highlights: Sources,
        tags: Sources,
    ) -> Self {
        Self {
            names,
            grammar,
            highlights: LazyQuery::new(highlights),
            tags: LazyQuery::new(tags),
            injections: LazyQuery::new(&[]),
            first_pattern_wins: false,
        }
    }

    pub const fn with_first_pattern_winning(mut self) -> Self {
        self.first_pattern_wins = true;
        self
    }

    pub const fn with_injections(mut self, sources: Sources) -> Self {
        self.injections.sources = sources;
        self
    }

    pub fn all() -> &'static [Self] {
        REGISTERED.get().copied().unwrap_or_default()
    }

    pub fn named(name: &str) -> Option<&'static Self> {
        let is_name = |known: &str| known.eq_ignore_ascii_case(name);
        Self::all()
            .iter()
            .find(|language| language.names.split(' ').any(is_name))
    }

    pub fn name(&self) -> &'static str {
        self.names.split(' ').next().unwrap_or_default()
    }

    /// Returns whether text must pass [`crate::nesting::Nesting`] before it is parsed.
    pub fn limits_nesting(&self) -> bool {
        matches!(self.name(), "markdown" | "yaml")
    }

    pub fn parser(&self) -> Parser {
        let mut parser = Parser::new();
        parser
            .set_language(&(self.grammar)())
            .expect("a test loads every grammar");
        parser
    }

    pub fn highlights(&self) -> &Query {
        self.highlights.get(self)
    }

    pub fn tags(&self) -> &Query {
        self.tags.get(self)
    }

    pub fn injections(&self) -> Option<&Query> {
        (!self.injections.sources.is_empty()).then(|| self.injections.get(self))
    }
}
