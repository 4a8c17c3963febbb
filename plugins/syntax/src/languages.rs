//! The table of grammars and their queries.

use std::sync::OnceLock;

use tree_sitter::{Parser, Query};
use {
    tree_sitter_bash as bash, tree_sitter_c as c, tree_sitter_cpp as cpp, tree_sitter_go as go,
    tree_sitter_java as java, tree_sitter_javascript as js, tree_sitter_json as json,
    tree_sitter_md as md, tree_sitter_python as python, tree_sitter_rust as rust,
    tree_sitter_toml_ng as toml, tree_sitter_typescript as ts, tree_sitter_yaml as yaml,
};

// These grammars have no tags query of their own.
const BASH_TAGS: &str = "(function_definition name: (word) @name) @definition.function";
const JSON_TAGS: &str = "(document (object (pair key: (string) @name) @definition.key))";
const TOML_TAGS: &str = "
    (table [(bare_key) (dotted_key) (quoted_key)] @name) @definition.table
    (table_array_element [(bare_key) (dotted_key) (quoted_key)] @name) @definition.table";
const YAML_TAGS: &str = "(block_mapping_pair key: (_) @name value: (block_node)) @definition.key";
const MARKDOWN_TAGS: &str = "
    (atx_heading (inline) @name) @definition.heading
    (setext_heading (paragraph) @name) @definition.heading";

pub static LANGUAGES: [Language; 15] = [
    Language::new(
        "rust rs",
        || rust::LANGUAGE.into(),
        &[rust::HIGHLIGHTS_QUERY],
        &[rust::TAGS_QUERY],
    ),
    Language::new(
        "c h",
        || c::LANGUAGE.into(),
        &[c::HIGHLIGHT_QUERY],
        &[c::TAGS_QUERY],
    ),
    Language::new(
        "cpp c++ cc cxx hpp",
        || cpp::LANGUAGE.into(),
        &[c::HIGHLIGHT_QUERY, cpp::HIGHLIGHT_QUERY],
        &[cpp::TAGS_QUERY],
    ),
    Language::new(
        "go golang",
        || go::LANGUAGE.into(),
        &[go::HIGHLIGHTS_QUERY],
        &[go::TAGS_QUERY],
    )
    .with_first_pattern_winning(),
    Language::new(
        "python py python3",
        || python::LANGUAGE.into(),
        &[python::HIGHLIGHTS_QUERY],
        &[python::TAGS_QUERY],
    ),
    Language::new(
        "javascript js jsx mjs",
        || js::LANGUAGE.into(),
        &[js::HIGHLIGHT_QUERY, js::JSX_HIGHLIGHT_QUERY],
        &[js::TAGS_QUERY],
    ),
    Language::new(
        "typescript ts",
        || ts::LANGUAGE_TYPESCRIPT.into(),
        &[js::HIGHLIGHT_QUERY, ts::HIGHLIGHTS_QUERY],
        &[js::TAGS_QUERY, ts::TAGS_QUERY],
    ),
    Language::new(
        "tsx",
        || ts::LANGUAGE_TSX.into(),
        &[
            js::HIGHLIGHT_QUERY,
            js::JSX_HIGHLIGHT_QUERY,
            ts::HIGHLIGHTS_QUERY,
        ],
        &[js::TAGS_QUERY, ts::TAGS_QUERY],
    ),
    Language::new(
        "java",
        || java::LANGUAGE.into(),
        &[java::HIGHLIGHTS_QUERY],
        &[java::TAGS_QUERY],
    ),
    Language::new(
        "bash sh shell zsh",
        || bash::LANGUAGE.into(),
        &[bash::HIGHLIGHT_QUERY],
        &[BASH_TAGS],
    ),
    Language::new(
        "json jsonc jsonl",
        || json::LANGUAGE.into(),
        &[json::HIGHLIGHTS_QUERY],
        &[JSON_TAGS],
    )
    .with_first_pattern_winning(),
    Language::new(
        "toml",
        || toml::LANGUAGE.into(),
        &[toml::HIGHLIGHTS_QUERY],
        &[TOML_TAGS],
    ),
    Language::new(
        "yaml yml",
        || yaml::LANGUAGE.into(),
        &[yaml::HIGHLIGHTS_QUERY],
        &[YAML_TAGS],
    ),
    Language::new(
        "markdown md",
        || md::LANGUAGE.into(),
        &[md::HIGHLIGHT_QUERY_BLOCK],
        &[MARKDOWN_TAGS],
    )
    .with_injections(&[md::INJECTION_QUERY_BLOCK]),
    Language::new(
        "markdown_inline",
        || md::INLINE_LANGUAGE.into(),
        &[md::HIGHLIGHT_QUERY_INLINE],
        &[],
    ),
];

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
    const fn new(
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

    const fn with_first_pattern_winning(mut self) -> Self {
        self.first_pattern_wins = true;
        self
    }

    const fn with_injections(mut self, sources: Sources) -> Self {
        self.injections.sources = sources;
        self
    }

    pub fn named(name: &str) -> Option<&'static Self> {
        let is_name = |known: &str| known.eq_ignore_ascii_case(name);
        LANGUAGES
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
