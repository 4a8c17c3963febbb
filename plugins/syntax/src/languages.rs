//! The table of bundled grammars and their queries.

use syntax_engine::Language;
use {
    tree_sitter_bash as bash, tree_sitter_c as c, tree_sitter_cpp as cpp, tree_sitter_css as css,
    tree_sitter_go as go, tree_sitter_html as html, tree_sitter_java as java,
    tree_sitter_javascript as js, tree_sitter_json as json, tree_sitter_md as md,
    tree_sitter_python as python, tree_sitter_rust as rust, tree_sitter_toml_ng as toml,
    tree_sitter_typescript as ts, tree_sitter_vue_next as vue, tree_sitter_yaml as yaml,
};

// These grammars have no tags query of their own.
const BASH_TAGS: &str = "(function_definition name: (word) @name) @definition.function";
const JSON_TAGS: &str = "(document (object (pair key: (string) @name) @definition.key))";
const TOML_TAGS: &str = "
    (table [(bare_key) (dotted_key) (quoted_key)] @name) @definition.table
    (table_array_element [(bare_key) (dotted_key) (quoted_key)] @name) @definition.table";
const YAML_TAGS: &str = "(block_mapping_pair key: (_) @name value: (block_node)) @definition.key";
const MARKDOWN_TAGS: &str = "
    (section . (atx_heading (inline) @name)) @definition.heading
    (setext_heading (paragraph) @name) @definition.heading";
const CSS_TAGS: &str = "
    (rule_set (selectors) @name) @definition.rule
    (keyframes_statement (keyframes_name) @name) @definition.keyframes";

// The tags queries of these lack private members, fields or some kinds of types.
const SCRIPT_TAGS: &str = r#"
    (class_body (method_definition name: (_) @name) @definition.method)
    (program
      (lexical_declaration
        (variable_declarator name: (identifier) @name value: (_) @value) @definition.object)
      (#not-kind-eq? @value "arrow_function" "function_expression")
      (#not-match? @value "^require[(]"))
    (export_statement
      (lexical_declaration
        (variable_declarator name: (identifier) @name value: (_) @value) @definition.object)
      (#not-kind-eq? @value "arrow_function" "function_expression"))"#;
const JAVASCRIPT_TAGS: &str = "(field_definition property: (_) @name) @definition.field";
const TYPESCRIPT_TAGS: &str = "
    (public_field_definition name: (_) @name) @definition.field
    (interface_body (property_signature name: (_) @name) @definition.field)
    (enum_declaration name: (_) @name) @definition.enum
    (type_alias_declaration name: (_) @name) @definition.type
    (internal_module name: (_) @name) @definition.module";
const JAVA_TAGS: &str = "
    (enum_declaration name: (_) @name) @definition.enum
    (record_declaration name: (_) @name) @definition.class
    (constructor_declaration name: (_) @name) @definition.method
    (field_declaration declarator: (variable_declarator name: (_) @name)) @definition.field";
const RUST_TAGS: &str = "
    (impl_item type: [(type_identifier) @name (generic_type type: (_) @name)]) @definition.impl
    (function_signature_item name: (_) @name) @definition.method
    (const_item name: (_) @name) @definition.constant
    (static_item name: (_) @name) @definition.constant
    (field_declaration name: (_) @name) @definition.field";
const GO_TAGS: &str = "
    (type_alias name: (_) @name) @definition.type
    (method_elem name: (_) @name) @definition.method
    (type_spec
      (struct_type (field_declaration_list (field_declaration name: (_) @name) @definition.field)))
    (source_file (const_declaration (const_spec name: (identifier) @name) @definition.constant))
    (source_file (var_declaration (var_spec name: (identifier) @name) @definition.variable))
    (source_file
      (var_declaration (var_spec_list (var_spec name: (identifier) @name) @definition.variable)))";

// The crates' queries for these take each use of an enum for its definition.
const C_TAGS: &str = include_str!("../queries/c/tags.scm");
const CPP_TAGS: &str = include_str!("../queries/cpp/tags.scm");

// The crates' queries for these lack scripts in other languages, or are written for Neovim.
const HTML_HIGHLIGHTS: &str = include_str!("../queries/html/highlights.scm");
const HTML_INJECTIONS: &str = include_str!("../queries/html/injections.scm");
const HTML_TAGS: &str = include_str!("../queries/html/tags.scm");
const VUE_HIGHLIGHTS: &str = include_str!("../queries/vue/highlights.scm");
const VUE_INJECTIONS: &str = include_str!("../queries/vue/injections.scm");

pub static LANGUAGES: [Language; 18] = [
    Language::new(
        "rust",
        || rust::LANGUAGE.into(),
        &[rust::HIGHLIGHTS_QUERY],
        &[rust::TAGS_QUERY, RUST_TAGS],
    ),
    Language::new("c", || c::LANGUAGE.into(), &[c::HIGHLIGHT_QUERY], &[C_TAGS]),
    Language::new(
        "cpp",
        || cpp::LANGUAGE.into(),
        &[c::HIGHLIGHT_QUERY, cpp::HIGHLIGHT_QUERY],
        &[C_TAGS, CPP_TAGS],
    ),
    Language::new(
        "go",
        || go::LANGUAGE.into(),
        &[go::HIGHLIGHTS_QUERY],
        &[go::TAGS_QUERY, GO_TAGS],
    )
    .with_first_pattern_winning(),
    Language::new(
        "python",
        || python::LANGUAGE.into(),
        &[python::HIGHLIGHTS_QUERY],
        &[python::TAGS_QUERY],
    ),
    Language::new(
        "javascript",
        || js::LANGUAGE.into(),
        &[js::HIGHLIGHT_QUERY, js::JSX_HIGHLIGHT_QUERY],
        &[js::TAGS_QUERY, SCRIPT_TAGS, JAVASCRIPT_TAGS],
    ),
    Language::new(
        "typescript",
        || ts::LANGUAGE_TYPESCRIPT.into(),
        &[js::HIGHLIGHT_QUERY, ts::HIGHLIGHTS_QUERY],
        &[js::TAGS_QUERY, ts::TAGS_QUERY, SCRIPT_TAGS, TYPESCRIPT_TAGS],
    ),
    Language::new(
        "tsx",
        || ts::LANGUAGE_TSX.into(),
        &[
            js::HIGHLIGHT_QUERY,
            js::JSX_HIGHLIGHT_QUERY,
            ts::HIGHLIGHTS_QUERY,
        ],
        &[js::TAGS_QUERY, ts::TAGS_QUERY, SCRIPT_TAGS, TYPESCRIPT_TAGS],
    ),
    Language::new(
        "java",
        || java::LANGUAGE.into(),
        &[java::HIGHLIGHTS_QUERY],
        &[java::TAGS_QUERY, JAVA_TAGS],
    ),
    Language::new(
        "bash",
        || bash::LANGUAGE.into(),
        &[bash::HIGHLIGHT_QUERY],
        &[BASH_TAGS],
    ),
    Language::new(
        "json",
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
        "yaml",
        || yaml::LANGUAGE.into(),
        &[yaml::HIGHLIGHTS_QUERY],
        &[YAML_TAGS],
    ),
    Language::new(
        "css",
        || css::LANGUAGE.into(),
        &[css::HIGHLIGHTS_QUERY],
        &[CSS_TAGS],
    ),
    Language::new(
        "html",
        || html::LANGUAGE.into(),
        &[html::HIGHLIGHTS_QUERY, HTML_HIGHLIGHTS],
        &[HTML_TAGS],
    )
    .with_parts(&[HTML_INJECTIONS]),
    Language::new(
        "vue",
        || vue::LANGUAGE.into(),
        &[html::HIGHLIGHTS_QUERY, HTML_HIGHLIGHTS, VUE_HIGHLIGHTS],
        &[HTML_TAGS],
    )
    .with_parts(&[HTML_INJECTIONS, VUE_INJECTIONS]),
    Language::new(
        "markdown",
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
