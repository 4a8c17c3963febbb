//! Makes queries that were written for Neovim mean the same here.
//!
//! tree-sitter ignores a predicate that it does not know, so a pattern such as "an identifier in
//! capitals is a constant" would otherwise match every identifier.

use std::fmt::Write as _;

use tree_sitter::{Language, Query, QueryError, QueryMatch, QueryPredicate, QueryPredicateArg};

/// Other editors' captures, and the styles that themes have for them. One that starts with `_` is
/// not a style.
const CAPTURES: [(&str, &str); 20] = [
    ("spell", "_spell"),
    ("nospell", "_nospell"),
    ("conceal", "_conceal"),
    // Text is incomplete for as long as it is being typed.
    ("error", "_error"),
    ("char", "character"),
    ("conditional", "keyword.conditional"),
    ("define", "keyword.directive"),
    ("exception", "keyword.exception"),
    ("field", "property"),
    ("float", "number.float"),
    ("include", "keyword.import"),
    ("method", "function.method"),
    ("parameter", "variable.parameter"),
    ("preproc", "keyword.directive"),
    ("repeat", "keyword.repeat"),
    ("storage", "keyword.storage"),
    ("storageclass", "keyword.storage"),
    ("string.regex", "string.regexp"),
    ("symbol", "string.special.symbol"),
    ("variable.member", "property"),
];
const DEFAULT_PRIORITY: isize = 100;
/// Replaces a Lua pattern that no regular expression can express.
const NEVER: &str = "$.";

pub fn compile(grammar: &Language, source: &str) -> Result<Query, QueryError> {
    let source = translate(source);
    let mut query = Query::new(grammar, &source)?;
    // Scopes are not tracked, so a pattern that depends on nothing else would match every name.
    for index in 0..query.pattern_count() {
        let text = &source[query.start_byte_for_pattern(index)..query.end_byte_for_pattern(index)];
        let properties = query.property_predicates(index);
        let is_about_scope = properties.iter().any(|(it, _)| &*it.key == "local");
        if is_about_scope && text.matches("(#").count() == 1 {
            query.disable_pattern(index);
        }
    }
    Ok(query)
}

/// Returns whether a match passes the predicates that tree-sitter leaves to the editor.
pub fn accepts(query: &Query, found: &QueryMatch) -> bool {
    let mut predicates = query.general_predicates(found.pattern_index).iter();
    predicates.all(|predicate| holds(predicate, found))
}

/// Returns a pattern's priority. The highest wins among the captures of one node.
pub fn priority(query: &Query, pattern: usize) -> isize {
    let mut settings = query.property_settings(pattern).iter();
    let setting = settings.find(|setting| &*setting.key == "priority");
    let priority = setting.and_then(|setting| setting.value.as_ref()?.parse().ok());
    priority.unwrap_or(DEFAULT_PRIORITY)
}

fn holds(predicate: &QueryPredicate, found: &QueryMatch) -> bool {
    let Some(name) = predicate.operator.strip_suffix('?') else {
        return true;
    };
    let [QueryPredicateArg::Capture(index), kinds @ ..] = &*predicate.args else {
        return false;
    };
    let (name, wanted) = name
        .strip_prefix("not-")
        .map_or((name, true), |it| (it, false));
    let (nearest, count) = match name {
        "kind-eq" => (0, 1),
        "has-parent" => (1, 1),
        "has-ancestor" => (1, usize::MAX),
        _ => return false,
    };
    let is_listed = |kind: &str| {
        let mut kinds = kinds.iter();
        kinds.any(|it| matches!(it, QueryPredicateArg::String(it) if **it == *kind))
    };
    found.nodes_for_capture_index(*index).all(|node| {
        let lineage = std::iter::successors(Some(node), |node| node.parent());
        let mut candidates = lineage.skip(nearest).take(count);
        candidates.any(|node| is_listed(node.kind())) == wanted
    })
}

/// Renames captures, and turns other kinds of pattern into regular expressions. Lines keep their
/// numbers.
fn translate(mut source: &str) -> String {
    let mut result = String::new();
    let mut convert: Option<fn(&str) -> String> = None;
    while let Some(first) = source.chars().next() {
        let (token, rest) = source.split_at(token_len(source));
        source = rest;
        match first {
            '@' => result.push_str(&capture(&token[1..])),
            '#' => {
                convert = match token.rsplit_once("match?") {
                    Some((kind, _)) if kind.ends_with("lua-") => Some(from_lua),
                    Some(_) => Some(from_vim),
                    None => None,
                };
                result.push_str(&token.replace("lua-", "").replace("vim-", ""));
            }
            '"' => match convert.take().zip(token[1..].strip_suffix('"')) {
                Some((convert, pattern)) => result.extend(["\"", &convert(pattern), "\""]),
                None => result.push_str(token),
            },
            _ => result.push_str(token),
        }
    }
    result
}

/// Returns the length of the comment, string, capture, predicate name or character at the start.
fn token_len(source: &str) -> usize {
    let mut is_escaped = false;
    let mut is_closing = |c| {
        !std::mem::replace(&mut is_escaped, false) && {
            is_escaped = c == '\\';
            c == '"'
        }
    };
    let is_after_name = |c: char| !c.is_alphanumeric() && !"_-.?!".contains(c);
    let len = match source.chars().next() {
        Some(';') => source.find('\n'),
        Some('"') => source[1..].find(&mut is_closing).map(|at| at + 2),
        Some('@' | '#') => source[1..].find(is_after_name).map(|at| at + 1),
        other => other.map(char::len_utf8),
    };
    len.unwrap_or(source.len())
}

fn capture(name: &str) -> String {
    let renamed = CAPTURES.iter().find_map(|(old, new)| {
        let rest = name.strip_prefix(old)?;
        (rest.is_empty() || rest.starts_with('.')).then(|| format!("@{new}{rest}"))
    });
    renamed.unwrap_or_else(|| format!("@{name}"))
}

/// Converts Vim's flags. Neovim's patterns are "very magic", which is otherwise close enough.
fn from_vim(pattern: &str) -> String {
    let pattern = pattern.strip_prefix(r"\\v").unwrap_or(pattern);
    let rest = pattern.strip_prefix(r"\\c");
    rest.map_or_else(|| pattern.into(), |rest| format!("(?i){rest}"))
}

/// Both the pattern and the result have the escapes of a query's string.
fn from_lua(pattern: &str) -> String {
    let (mut regex, mut chars) = (String::from("(?s)"), pattern.chars().peekable());
    let (mut is_in_set, mut previous) = (false, None);
    while let Some(c) = chars.next() {
        let is_repeatable = !matches!(previous, None | Some('^' | '(' | '*' | '+' | '?' | '-'));
        let is_last = chars.peek().is_none_or(|next| is_in_set && *next == ']');
        match (c, is_in_set) {
            ('%', _) => match chars.next().map(|it| (it, class(it))) {
                Some((_, Some(class))) if is_in_set => regex.push_str(&class),
                Some((_, Some(class))) => regex.extend(["[", &class, "]"]),
                Some((it, None)) if !it.is_alphanumeric() => push_literal(&mut regex, it),
                _ => return NEVER.into(),
            },
            ('\\', _) => match chars.next() {
                Some(it @ ('n' | 'r' | 't')) => regex.extend(['\\', it]),
                other => push_literal(&mut regex, other.unwrap_or(c)),
            },
            ('[', false) | (']', true) => {
                is_in_set = !is_in_set;
                regex.push(c);
            }
            ('^', true) if previous == Some('[') => regex.push(c),
            ('-', true) if !is_last && !matches!(previous, Some('[' | '^')) => regex.push(c),
            ('^', false) if previous.is_none() => regex.push(c),
            ('$', false) if is_last => regex.push(c),
            ('-', false) if is_repeatable => regex.push_str("*?"),
            ('*' | '+' | '?', false) if is_repeatable => regex.push(c),
            ('.' | '(' | ')', false) => regex.push(c),
            _ => push_literal(&mut regex, c),
        }
        previous = Some(c);
    }
    regex
}

/// Converts the letter of a class such as `%d`. A capital means the complement.
fn class(letter: char) -> Option<String> {
    let name = match letter.to_ascii_lowercase() {
        'a' => "alpha",
        'c' => "cntrl",
        'd' => "digit",
        'g' => "graph",
        'l' => "lower",
        'p' => "punct",
        's' => "space",
        'u' => "upper",
        'w' => "alnum",
        'x' => "xdigit",
        _ => return None,
    };
    let not = if letter.is_uppercase() { "^" } else { "" };
    Some(format!("[:{not}{name}:]"))
}

fn push_literal(regex: &mut String, c: char) {
    if c.is_ascii_punctuation() {
        write!(regex, r"\\x{:02X}", u32::from(c)).ok();
    } else {
        regex.push(c);
    }
}
