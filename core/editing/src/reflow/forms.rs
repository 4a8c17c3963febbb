//! Recognizes text that is not prose by its form, where Markdown has no rule for it.

/// The starts of tables, block comments, docstrings, alerts, directives and templates.
const MARKUP: [&str; 15] = [
    "|", "/*", "*/", "<!--", "-->", "\"\"\"", "'''", "[!", ":::", "!!!", "???", "{%", "{{<", "{{#",
    "{:",
];
/// The starts of comments that programs read.
const DIRECTIVES: [&str; 22] = [
    "#",
    "-*-",
    "+build",
    "@ts-",
    "NOLINT",
    "SPDX-",
    "biome-ignore",
    "clang-format ",
    "coding:",
    "eslint-",
    "fmt:",
    "frozen_string_literal:",
    "go:",
    "mypy:",
    "nolint",
    "noqa",
    "prettier-ignore",
    "pylint:",
    "ruff:",
    "shellcheck ",
    "type:",
    "vim:",
];
/// The marks around lines that keep their form. An empty one stands for a blank line.
const FENCES: [[&str; 2]; 10] = [
    ["```", "```"],
    ["~~~", "~~~"],
    ["$$", "$$"],
    ["<pre", "</pre>"],
    ["<code>", "</code>"],
    ["@code", "@endcode"],
    ["\\code", "\\endcode"],
    ["{% highlight", "{% endhighlight"],
    ["@example", ""],
    [">>> ", ""],
];
/// The elements that hold prose in Java's and C#'s doc comments.
const DOC_TAGS: [&str; 6] = ["p", "para", "param", "remarks", "returns", "summary"];

/// Returns whether a line's text is markup, a rule or blank.
pub(super) fn is_markup(text: &str) -> bool {
    let label = text.strip_prefix('[').and_then(|it| it.split_once(']'));
    let is_definition = label.is_some_and(|(_, rest)| rest.starts_with(':'));
    let is_import = text.starts_with("import ") && text.ends_with([';', '"', '\'']);
    MARKUP.iter().any(|start| text.starts_with(start))
        || text.chars().all(|c| " \t-=*_/~^+|:".contains(c))
        || is_tag(text) && text.ends_with('>') && text.matches('<').count() == 1
        || is_definition
        || is_import
}

/// Returns whether a line of a comment or commit message is code, a directive or part of a table.
pub(super) fn is_code(text: &str) -> bool {
    let (first, rest) = text.split_once(' ').unwrap_or((text, ""));
    let is_call = first.find('(').is_some_and(|at| at > 0) && !first.starts_with(['[', '`']);
    DIRECTIVES.iter().any(|start| text.starts_with(start))
        || text.ends_with('{')
        || text.starts_with('}')
        || text.ends_with(';') && (text.contains(['(', '=']) || !rest.contains(' '))
        || text.ends_with(')') && is_call
        || first == "$"
        || rest.starts_with("= ")
        || text.contains("    ")
        || text.contains(|c| matches!(c, '\t' | '─'..='╿'))
}

/// Returns the mark that ends the block that a line opens, if it opens one.
pub(super) fn fence_end(text: &str) -> Option<&'static str> {
    FENCES.into_iter().find_map(|[open, close]| {
        let rest = text.strip_prefix(open)?;
        (close.is_empty() || !rest.contains(close)).then_some(close)
    })
}

/// Returns whether a line starts an entry such as `@param`, `:return:` or `Note:`.
pub(super) fn is_field(text: &str) -> bool {
    let first = text.split(' ').next().unwrap_or(text);
    let is_label = first.starts_with(char::is_uppercase) && first.ends_with(':');
    text.starts_with(['@', ':', '\\'])
        || is_label
        || is_doc_tag(text)
        || matches!(first, "BREAKING" | "Copyright")
        || matches!(first.to_ascii_lowercase().as_str(), "fixme" | "todo")
}

pub(super) fn is_doc_tag(text: &str) -> bool {
    let tag = text
        .strip_prefix('<')
        .and_then(|it| it.split([' ', '>']).next());
    tag.is_some_and(|name| DOC_TAGS.contains(&name.trim_start_matches('/')))
}

/// Returns whether a line has the form of a commit's trailer, as in `Acked-by: A` or `Fixes #1`.
pub(super) fn is_trailer(text: &str) -> bool {
    let is_key = |c: char| c.is_ascii_alphanumeric() || c == '-';
    let rest = text.trim_start_matches(is_key);
    let key = &text[..text.len() - rest.len()];
    let has_key = key.starts_with(char::is_uppercase) || key.len() > 1 && key.contains('-');
    has_key && (rest.starts_with(": ") || rest.starts_with(" #"))
        || text.starts_with("(cherry picked ")
}

/// Returns whether a line ends with a forced line break.
pub(super) fn has_hard_break(line: &str) -> bool {
    let tag = line
        .trim_end()
        .strip_suffix('>')
        .and_then(|it| it.rsplit_once('<'));
    let name = tag.and_then(|(_, inside)| inside.split(|c: char| !c.is_alphabetic()).next());
    line.ends_with("  ")
        || line.ends_with('\\')
        || name.is_some_and(|it| it.eq_ignore_ascii_case("br"))
}

/// Returns whether a line break between two words would turn one of them into markup.
pub(super) fn is_glued(word: &str, next: &str) -> bool {
    word.ends_with('\\')
        || is_tag(word) && is_markup(word)
        || next.starts_with(['#', '>', '@', ':'])
        || is_tag(next)
        || is_bullet(next)
        || is_markup(next)
        || FENCES.iter().any(|[open, _]| next.starts_with(open))
}

/// Returns the length of the bullet that starts a line's text, with its padding, or else 0.
pub(super) fn bullet_len(text: &str) -> usize {
    let item = text.split_once(' ').filter(|(word, _)| is_bullet(word));
    item.map_or(0, |(_, rest)| {
        text.len() - rest.trim_start_matches(' ').len()
    })
}

fn is_bullet(word: &str) -> bool {
    let is_number = |digits: &str| digits.len() <= 3 && digits.parse::<u16>().is_ok();
    matches!(word, "-" | "*" | "+" | ":" | "•")
        || word.strip_suffix(['.', ')']).is_some_and(is_number)
}

fn is_tag(text: &str) -> bool {
    text.starts_with('<') && !text.starts_with("<http")
}
