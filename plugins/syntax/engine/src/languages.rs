//! A grammar with its queries, and the table of the running tool.

use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::{Mutex, OnceLock};

use apex_sdk::{BufferId, BufferInfo, Event, Result, Settings, highlighting};
use tree_sitter::{Parser, Query, QueryError};

use crate::definitions::Listing;
use crate::{dialect, draft};

/// The tool's table. Embedded code and previews look their grammar up here by name.
static REGISTERED: OnceLock<Registered> = OnceLock::new();

/// The grammars of the package that this instance runs, if any.
static LINKED: Mutex<Vec<&Language>> = Mutex::new(Vec::new());

struct Registered {
    all: &'static [Language],
    find: fn(&str, Option<BufferId>) -> Option<&'static Language>,
    colour: fn(&str, &str, &Range<usize>) -> Vec<Run>,
}

/// Code points with one style.
#[derive(Debug, PartialEq, Eq)]
pub struct Run {
    pub at: Range<usize>,
    pub style: &'static str,
}

/// The languages that the tool is built with, and how it colours those without a grammar.
pub trait Grammars: Default + 'static {
    fn all() -> &'static [Language];

    /// Returns the grammar for a name that none has itself, such as an alias.
    fn find(name: &str, buffer: Option<BufferId>) -> Option<&'static Language>;

    /// Colours a range of code points in a text that has no grammar.
    fn colour(language: &str, text: &str, chars: &Range<usize>) -> Vec<Run>;

    /// Returns the licences that `Syntax --licences` prints.
    fn notices() -> String;

    /// Colours a range of code points in a buffer, or returns `None` to leave it to a grammar.
    fn colour_buffer(&mut self, buffer: &BufferInfo, chars: &Range<usize>) -> Option<Vec<Run>>;

    /// Lists a buffer's definitions, or returns `None` to leave that to a grammar.
    fn outline_buffer(buffer: &BufferInfo) -> Result<Option<Listing>>;

    /// Returns whether [`Self::event`] needs the edits of a buffer without a grammar.
    fn wants_edits(&self, buffer: BufferId) -> bool;

    /// Receives every event of the tool.
    fn event(&mut self, event: &Event);

    /// Paints the viewports of the buffers that have no grammar.
    fn flush(&mut self, visible: &BTreeMap<BufferId, Vec<Range<usize>>>) -> Result;

    /// Makes these the languages that [`Language::named`] finds.
    fn register() {
        REGISTERED.get_or_init(|| Registered {
            all: Self::all(),
            find: Self::find,
            colour: Self::colour,
        });
    }
}

/// Looks a name or an alias up in apex's table. The result is empty for an unknown one.
pub fn properties_of(name: &str, buffer: Option<BufferId>) -> Settings {
    let found = highlighting::find_language(name, buffer);
    found.into_iter().flatten().collect()
}

pub(crate) fn colour_without_grammar(language: &str, text: &str, chars: &Range<usize>) -> Vec<Run> {
    let tool = REGISTERED.get();
    tool.map_or_else(Vec::new, |tool| (tool.colour)(language, text, chars))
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
        let compile = || self.compile(language);
        (self.compiled).get_or_init(|| compile().expect("a test or `check` compiles every query"))
    }

    fn compile(&self, language: &Language) -> std::result::Result<Query, QueryError> {
        dialect::compile(&language.grammar.get(), &self.sources.join("\n"))
    }
}

/// Returns the grammar of a package.
pub type LinkedGrammar = &'static (dyn Fn() -> tree_sitter::Language + Sync);

enum Grammar {
    Bundled(fn() -> tree_sitter::Language),
    Linked(LinkedGrammar),
}

impl Grammar {
    fn get(&self) -> tree_sitter::Language {
        match self {
            Self::Bundled(grammar) => grammar(),
            Self::Linked(grammar) => grammar(),
        }
    }
}

pub struct Language {
    /// The name in apex's table of languages.
    name: &'static str,
    grammar: Grammar,
    highlights: LazyQuery,
    draft: OnceLock<Option<Query>>,
    tags: LazyQuery,
    injections: LazyQuery,
    folds: LazyQuery,
    /// Whether the highlight query lists specific patterns before general ones, instead of after.
    pub first_pattern_wins: bool,
    /// Whether its embedded code has folds and symbols of its own, as scripts do in HTML.
    pub has_parts: bool,
    /// Whether its package has it only for code in the files of other languages.
    pub is_only_embedded: bool,
}

impl Language {
    pub const fn new(
        name: &'static str,
        grammar: fn() -> tree_sitter::Language,
        highlights: Sources,
        tags: Sources,
    ) -> Self {
        Self::with_grammar(name, Grammar::Bundled(grammar), highlights, tags)
    }

    pub const fn of_package(
        name: &'static str,
        grammar: LinkedGrammar,
        highlights: Sources,
        tags: Sources,
    ) -> Self {
        Self::with_grammar(name, Grammar::Linked(grammar), highlights, tags)
    }

    const fn with_grammar(
        name: &'static str,
        grammar: Grammar,
        highlights: Sources,
        tags: Sources,
    ) -> Self {
        Self {
            name,
            grammar,
            highlights: LazyQuery::new(highlights),
            draft: OnceLock::new(),
            tags: LazyQuery::new(tags),
            injections: LazyQuery::new(&[]),
            folds: LazyQuery::new(&[]),
            first_pattern_wins: false,
            has_parts: false,
            is_only_embedded: false,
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

    pub const fn with_parts(mut self, injections: Sources) -> Self {
        self.has_parts = true;
        self.with_injections(injections)
    }

    /// Adds a query whose `@fold` captures fold, besides brackets and comments.
    pub const fn with_folds(mut self, sources: Sources) -> Self {
        self.folds.sources = sources;
        self
    }

    /// Makes it one of [`Self::linked`], which come before the bundled grammars.
    pub fn link(self) {
        LINKED
            .lock()
            .expect("there is one thread")
            .push(Box::leak(Box::new(self)));
    }

    pub fn linked() -> Vec<&'static Self> {
        LINKED.lock().expect("there is one thread").clone()
    }

    pub fn named(name: &str) -> Option<&'static Self> {
        let bundled = REGISTERED.get().map_or(&[][..], |tool| tool.all);
        let mut all = Self::linked().into_iter().chain(bundled);
        all.find(|language| language.name.eq_ignore_ascii_case(name))
    }

    /// Returns the grammar for any name of a language, as the buffer's project defines it.
    pub fn find(name: &str, buffer: Option<BufferId>) -> Option<&'static Self> {
        Self::named(name).or_else(|| (REGISTERED.get()?.find)(name, buffer))
    }

    pub fn name(&self) -> &'static str {
        self.name
    }

    /// Returns whether text must pass [`crate::nesting::Nesting`] before it is parsed.
    pub fn limits_nesting(&self) -> bool {
        matches!(self.name(), "markdown" | "yaml")
    }

    pub fn parser(&self) -> Parser {
        let mut parser = Parser::new();
        parser
            .set_language(&self.grammar.get())
            .expect("a test or `check` loads every grammar");
        parser
    }

    /// Loads the grammar and compiles the queries, and explains the first failure.
    pub fn check(&self) -> std::result::Result<(), String> {
        let loaded = Parser::new().set_language(&self.grammar.get());
        loaded.map_err(|why| format!("{why}; generate the parser with another tree-sitter"))?;
        let queries = [
            ("highlights", &self.highlights),
            ("outline", &self.tags),
            ("folds", &self.folds),
            ("injections", &self.injections),
        ];
        if self.highlights.sources.is_empty() {
            return Err("it has no highlights query; name one in `highlights.files`".into());
        }
        for (name, query) in queries {
            if query.compiled.get().is_none() {
                let invalid = |why| format!("the {name} query does not suit the grammar: {why}");
                let compiled = query.compile(self).map_err(invalid)?;
                query.compiled.get_or_init(|| compiled);
            }
        }
        Ok(())
    }

    pub fn folds(&self) -> Option<&Query> {
        (!self.folds.sources.is_empty()).then(|| self.folds.get(self))
    }

    pub fn highlights(&self) -> &Query {
        self.highlights.get(self)
    }

    pub fn has_compiled_highlights(&self) -> bool {
        self.highlights.compiled.get().is_some()
    }

    /// Returns the part of the highlight query that compiles quickly.
    pub fn draft(&self) -> Option<&Query> {
        let compile = || {
            let source = draft::simple_patterns(&self.highlights.sources.join("\n"));
            dialect::compile(&self.grammar.get(), &source).ok()
        };
        self.draft.get_or_init(compile).as_ref()
    }

    pub fn has_tags(&self) -> bool {
        !self.tags.sources.is_empty()
    }

    pub fn tags(&self) -> &Query {
        self.tags.get(self)
    }

    pub fn injections(&self) -> Option<&Query> {
        (!self.injections.sources.is_empty()).then(|| self.injections.get(self))
    }
}
