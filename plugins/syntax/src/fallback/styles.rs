//! Translates the scopes of Sublime Text's syntaxes into the theme's style names.

use std::sync::LazyLock;

use syntect::parsing::Scope;

/// Each style, and the prefixes of the scopes that have it. The longest prefix wins.
#[rustfmt::skip]
const STYLES: &[(&str, &str)] = &[
    (PLAIN, "source meta.embedded meta.interpolation meta.template.expression"),
    ("attribute", "entity.other.attribute-name variable.annotation storage.type.annotation"),
    ("comment", "comment"),
    ("constant", "constant support.constant entity.name.constant variable.other.constant"),
    ("constant.builtin", "constant.language"),
    ("diff.delta", "markup.changed meta.diff.range"),
    ("diff.minus", "markup.deleted"),
    ("diff.plus", "markup.inserted"),
    ("error", "markup.error"),
    ("escape", "constant.character.escape constant.other.placeholder"),
    ("function", "entity.name.function variable.function"),
    ("function.builtin", "support.function"),
    ("keyword", "keyword keyword.operator.word storage"),
    ("label", "entity.name.label"),
    ("markup.bold", "markup.bold"),
    ("markup.heading", "markup.heading entity.name.section meta.diff.header"),
    ("markup.italic", "markup.italic"),
    ("markup.link", "markup.underline.link"),
    ("markup.raw", "markup.raw"),
    ("namespace", "entity.name.namespace entity.name.module support.module"),
    ("number", "constant.numeric"),
    ("operator", "keyword.operator"),
    ("property", "support.type.property-name variable.other.member variable.other.property"),
    ("punctuation.special", "punctuation.section.embedded punctuation.section.interpolation"),
    ("string", "string constant.character"),
    ("string.special", "string.regexp constant.other.symbol"),
    ("tag", "entity.name.tag"),
    ("type", "entity support.class support.type storage.type.primitive storage.type.built-in"),
    ("variable", "variable"),
    ("variable.builtin", "variable.language"),
    ("variable.parameter", "variable.parameter"),
    ("warning", "markup.warning"),
];
/// Removes the style of the enclosing scope, as code inside a string does.
const PLAIN: &str = "plain";

static PREFIXES: LazyLock<Vec<(Scope, &str)>> = LazyLock::new(|| {
    let mut all = Vec::new();
    for (style, prefixes) in STYLES {
        let scopes = prefixes.split(' ').filter_map(|it| Scope::new(it).ok());
        all.extend(scopes.map(|scope| (scope, *style)));
    }
    all.sort_by_key(|(scope, _)| std::cmp::Reverse(scope.len()));
    all
});

/// Returns the style of text within these scopes, of which the last is the innermost.
pub fn of(scopes: &[Scope]) -> Option<&'static str> {
    let own = |scope: &Scope| PREFIXES.iter().find(|(it, _)| it.is_prefix_of(*scope));
    let (_, style) = scopes.iter().rev().find_map(own)?;
    Some(*style).filter(|style| *style != PLAIN)
}

/// Returns whether the innermost of these scopes is in a comment or a string.
pub fn is_comment_or_string(scopes: &[Scope]) -> bool {
    matches!(of(scopes), Some("comment" | "string"))
}
