//! Finds a file's language from a modeline, its name, its `#!` line or a diff's header.

use alloc::string::String;

use super::catalog::Languages;
use super::index;
use super::property::Property;
use crate::text::{Span, Text, wildcard};

/// The characters at each end of a text in which a `#!` line or a modeline is looked for.
const EDGE_COUNT: u64 = 512;
/// The lines at each end that can hold a modeline.
const MODELINE_COUNT: usize = 5;
/// The characters at the start of a text in which markers are looked for.
const SAMPLE_COUNT: u64 = 16_384;
/// Endings that do not change a file's language.
const SUFFIXES: &[&str] = &[
    "~",
    ".bak",
    ".dist",
    ".example",
    ".in",
    ".old",
    ".orig",
    ".sample",
    ".template",
];

/// A language's name and one of its lists.
type Row<'a> = (&'a str, &'a str);

/// Returns the name of a file's language.
#[must_use]
pub fn detect_in<'a>(languages: &Languages<'a>, path: &str, text: &Text) -> Option<&'a str> {
    let head = text.slice(Span::new(text.content_start(), EDGE_COUNT));
    let tail = text.slice(Span::new(text.len().saturating_sub(EDGE_COUNT), text.len()));
    let last_lines = tail.lines().rev().take(MODELINE_COUNT);
    let mut lines = head.lines().take(MODELINE_COUNT).chain(last_lines);
    let stem = || SUFFIXES.iter().find_map(|suffix| path.strip_suffix(suffix));
    lines
        .find_map(|line| languages.named(modeline(line)?))
        .or_else(|| by_name(languages, path, text))
        .or_else(|| by_name(languages, stem()?, text))
        .or_else(|| {
            let program = interpreter(head.lines().next()?)?;
            languages.find(Property::Interpreters, |known| known == program)
        })
        .or_else(|| is_diff(path, &head).then_some("diff"))
}

/// Returns whether a text starts like the output of `diff -u`, `git diff` or `git show`. Output
/// windows do not count, because their tools colour them.
fn is_diff(path: &str, head: &str) -> bool {
    let name = path.rsplit('/').next().unwrap_or_default();
    let (first, rest) = head.split_once('\n').unwrap_or_default();
    let headers = [
        ("diff --git ", ""),
        ("diff --cc ", ""),
        ("diff -", "--- "),
        ("--- ", "+++ "),
        ("commit ", "Author:"),
        ("commit ", "Merge:"),
    ];
    let is_output = name.starts_with('+') && !name.starts_with("+Stdin");
    !is_output
        && headers
            .iter()
            .any(|it| first.starts_with(it.0) && rest.starts_with(it.1))
}

fn by_name<'a>(languages: &Languages<'a>, path: &str, text: &Text) -> Option<&'a str> {
    let file = path.rsplit('/').next()?;
    let extension = file.rsplit_once('.').map_or("", |(_, extension)| extension);
    let is_extension = |known: &str| {
        known
            .trim_start_matches('.')
            .eq_ignore_ascii_case(extension)
    };
    let is_file = |pattern: &str| wildcard::matches_file(pattern, path);
    let candidates = index::candidates(path);
    let rows = |list| {
        let built_in = candidates
            .iter()
            .filter_map(move |it| -> Option<Row<'a>> { Some((it.name, it.property(list)?)) });
        languages.configured(list).chain(built_in)
    };
    // A pattern such as `Dockerfile.*` yields to a known extension, as in `Dockerfile.md`.
    let is_exact = |pattern: &str| !pattern.ends_with('*') && is_file(pattern);
    let sharing = matching(rows(Property::SharedExtensions), is_extension);
    matching(languages.configured(Property::Files), is_file)
        .chain(matching(
            languages.configured(Property::Extensions),
            is_extension,
        ))
        .chain(matching(rows(Property::Files), is_exact))
        .next()
        .or_else(|| by_markers(languages, sharing, text))
        .or_else(|| matching(rows(Property::Extensions), is_extension).next())
        .or_else(|| matching(rows(Property::Files), is_file).next())
}

/// Returns the languages with a matching item in their list.
fn matching<'a>(
    rows: impl Iterator<Item = Row<'a>>,
    matches: impl Fn(&str) -> bool,
) -> impl Iterator<Item = &'a str> {
    rows.filter(move |(_, items)| items.split_whitespace().any(&matches))
        .map(|(name, _)| name)
}

/// Returns the first of the languages that share an extension whose marker starts a line.
fn by_markers<'a>(
    languages: &Languages<'a>,
    mut sharing: impl Iterator<Item = &'a str>,
    text: &Text,
) -> Option<&'a str> {
    let mut sample: Option<String> = None;
    sharing.find(|name| {
        let markers = languages.property(name, Property::Markers).unwrap_or("");
        let sample = sample.get_or_insert_with(|| text.slice(Span::new(0, SAMPLE_COUNT)));
        let mut words = code_lines(sample).filter_map(|line| line.split([' ', '\t', '<']).next());
        words.any(|word| markers.split_whitespace().any(|marker| marker == word))
    })
}

/// Returns the trimmed lines that do not start inside a `/* */` comment.
fn code_lines(text: &str) -> impl Iterator<Item = &str> {
    let mut is_in_comment = false;
    text.lines().map(str::trim).filter(move |line| {
        let was_in_comment = is_in_comment;
        let (start, end) = (line.rfind("/*"), line.rfind("*/"));
        is_in_comment = start > end || was_in_comment && end.is_none();
        !was_in_comment
    })
}

/// Returns the language that a line names in the way of Emacs or Vim.
fn modeline(line: &str) -> Option<&str> {
    memchr::memchr2(b'*', b'=', line.as_bytes())?;
    if let Some((_, rest)) = line.split_once("-*-") {
        let (variables, _) = rest.split_once("-*-")?;
        let mut pairs = variables
            .split(';')
            .map(|it| it.split_once(':').unwrap_or(("mode", it)));
        let (_, mode) = pairs.find(|(key, _)| key.trim().eq_ignore_ascii_case("mode"))?;
        return Some(mode.trim());
    }
    let mut words = line.contains('=').then(|| line.split_whitespace())?;
    let is_start = |word: &&str| ["vim:", "vi:", "ex:"].iter().any(|it| word.starts_with(it));
    let first = words.find(is_start)?;
    let options = core::iter::once(first).chain(words);
    let mut pairs = options
        .flat_map(|it| it.split(':'))
        .filter_map(|it| it.split_once('='));
    let (_, value) = pairs.find(|(key, _)| ["ft", "filetype", "syntax"].contains(key))?;
    value.split('.').next()
}

/// Returns the program of a `#!` line, without its directory and version.
fn interpreter(line: &str) -> Option<&str> {
    let words = line.strip_prefix("#!")?.split_whitespace();
    let program = words
        .filter(|word| !word.starts_with('-') && !word.contains('='))
        .filter_map(|word| word.rsplit('/').next())
        .find(|word| *word != "env")?;
    Some(program.trim_end_matches(|c: char| c.is_ascii_digit() || c == '.'))
}
