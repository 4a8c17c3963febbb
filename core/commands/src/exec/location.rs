//! Recognizes file locations and URLs in the output of programs.
//!
//! Output does not say where a file name starts, and names may contain spaces. The parser therefore
//! finds each line number and lists the names that could precede it. The file system decides.

pub(super) mod pasted;

use alloc::format;
use alloc::string::String;
use alloc::vec;
use alloc::vec::Vec;
use core::ops::Range;

use apex_replica::model::state::State;
use apex_replica::settings::conventions::PositionForm;
use apex_replica::text::{Decoder, Span, Text, encode};

use super::error_formats::ErrorFormats;
use super::escapes;
use super::search::is_word;

/// How far from a click a match may extend, in characters.
pub(super) const REACH_COUNT: u64 = 1024;
/// The most places within a line at which one name may start.
const START_COUNT_MAX: usize = 6;
/// The most locations that are read from one line.
const LOCATION_COUNT_MAX: usize = 8;
/// How many lines below its heading a numbered match may be.
const MATCH_DISTANCE_MAX: usize = 200;
/// How many lines below its file header a hunk may be.
const HUNK_DISTANCE_MAX: usize = 10_000;

/// The characters after which a file name may start.
const NAME_DELIMITERS: [char; 11] = [' ', '\t', '\r', '"', '\'', '`', '(', '[', '<', ':', '='];

/// A reference to a file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Location {
    /// The possible file names, the likeliest first.
    pub(super) names: Vec<String>,
    /// Usually `LINE` or `LINE:COLUMN`; may be empty.
    pub(super) address: String,
}

impl Location {
    /// Returns the shortest name if it looks like a file name, unlike `key:1` or `//host.org:80`.
    pub(super) fn file_name(&self) -> Option<&str> {
        let name = self.names.last()?;
        is_file_name(name).then_some(name)
    }
}

fn is_file_name(name: &str) -> bool {
    name.contains(['.', '/']) && !name.starts_with("//")
}

/// A position that follows a file name.
struct Suffix<'a> {
    address: String,
    rest: &'a str,
    /// Whether it marks a result, rather than context or a summary that repeats one.
    is_result: bool,
}

/// Returns the results that the line starting at `q` lists.
pub(super) fn listed(formats: &ErrorFormats, text: &Text, q: u64) -> Vec<Location> {
    let line = line_at(text, q);
    let results = suffixes(formats, &line).filter(|(_, suffix)| suffix.is_result);
    let inline = results.map(|(end, suffix)| Location {
        names: names_before(&line[..end], end),
        address: suffix.address,
    });
    let all = under_heading(text, q, &line).into_iter().chain(inline);
    all.filter(|location| !location.names.is_empty())
        .take(LOCATION_COUNT_MAX)
        .collect()
}

/// Returns the locations that a click may mean. Outside any word, it means the rest of the line.
pub(super) fn clicked(formats: &ErrorFormats, text: &Text, q: u64) -> Vec<Location> {
    let (line, click) = line_and_offset(text, q);
    let is_in_word = line[click..].starts_with(is_word);
    let mut found = Vec::new();
    if !line[..click].contains(char::is_alphabetic)
        && !line[click..].starts_with(char::is_alphabetic)
    {
        found.extend(under_heading(text, q, &line));
    }
    // In these lines of stack traces, the words before the name are part of the location.
    let is_frame = formats.frames.matches(&line);
    for (end, suffix) in suffixes(formats, &line) {
        let latest_start = if is_in_word && !is_frame { click } else { end };
        let names = names_before(&line[..end], latest_start);
        if click <= line.len() - suffix.rest.len() && !names.is_empty() {
            found.push(Location {
                names,
                address: suffix.address,
            });
        }
    }
    found.truncate(LOCATION_COUNT_MAX);
    found.extend(git_name(&line).map(|name| Location {
        names: spellings(name),
        address: String::new(),
    }));
    found
}

/// Returns the URL, or the file name with its position, that contains the character at `q`. Look
/// anywhere in it opens it, if the file exists.
#[must_use]
pub fn link_at(state: &State, text: &Text, q: u64) -> Option<Span> {
    link_span(&ErrorFormats::of(state), text, q)
}

fn link_span(formats: &ErrorFormats, text: &Text, q: u64) -> Option<Span> {
    let around = surroundings(text, q);
    let line = text.slice(around);
    let click = text.slice(around.clamped(q)).len();

    let mut locations = suffixes(formats, &line).filter_map(|(end, suffix)| {
        let start = line[..end].rfind(NAME_DELIMITERS).map_or(0, |at| at + 1);
        let name = &line[start..end];
        let is_link = is_file_name(name) && name.contains(char::is_alphabetic);
        is_link.then_some(start..line.len() - suffix.rest.len())
    });
    let has_click = |range: &Range<usize>| range.contains(&click);
    let link = (url_range(&line, click).filter(has_click)).or_else(|| locations.find(has_click))?;

    let position = |offset: usize| around.q0 + line[..offset].chars().count() as u64;
    Some(Span::new(position(link.start), position(link.end)))
}

/// Returns the web or file URL at a position.
pub(super) fn url_at(text: &Text, q: u64) -> Option<String> {
    let (line, click) = line_and_offset(text, q);
    url_range(&line, click).map(|range| line[range].into())
}

/// Returns the URL that contains an offset, or ends there.
fn url_range(line: &str, click: usize) -> Option<Range<usize>> {
    let starts = ["https://", "http://", "file://"]
        .into_iter()
        .flat_map(|scheme| line.match_indices(scheme));
    let ranges = starts.map(|(start, _)| start..=start + url_len(&line[start..]));
    let range = ranges
        .filter(|range| range.contains(&click))
        .min_by_key(|range| *range.start())?;
    let url = *range.start()..*range.end();
    (!line[url.clone()].ends_with("://")).then_some(url)
}

/// A URL ends before a closing bracket that it did not open, and before final punctuation.
fn url_len(text: &str) -> usize {
    let mut depth = 0;
    let end = text.find(|c: char| {
        depth += i32::from("([".contains(c)) - i32::from(")]".contains(c));
        depth < 0 || c.is_whitespace() || c.is_control() || "<>\"`".contains(c)
    });
    text[..end.unwrap_or(text.len())]
        .trim_end_matches(['.', ',', ';', ':', '!', '?', '\'', '*'])
        .len()
}

/// Returns the path of a `file:` URL.
pub(super) fn file_url_path(url: &str) -> Option<String> {
    let rest = url.strip_prefix("file://")?;
    Some(unescape(&rest[rest.find('/')?..], '%', 2, 16))
}

/// Returns the part of a line that Look examines around a position.
pub(super) fn surroundings(text: &Text, q: u64) -> Span {
    let line = text.line_content(q);
    Span::new(
        line.q0.max(q.saturating_sub(REACH_COUNT)),
        line.q1.min(q + REACH_COUNT),
    )
}

fn line_at(text: &Text, q: u64) -> String {
    escapes::strip(&text.slice(surroundings(text, q))).into()
}

fn line_and_offset(text: &Text, q: u64) -> (String, usize) {
    let before = text.slice(surroundings(text, q).clamped(q));
    (line_at(text, q), escapes::strip(&before).len())
}

/// Returns each position in a line, with the offset at which the file name before it ends.
fn suffixes<'a>(
    formats: &ErrorFormats,
    line: &'a str,
) -> impl Iterator<Item = (usize, Suffix<'a>)> {
    let mut consumed = 1;
    let may_start = move |c: char| matches!(c, ':' | '-') || formats.position_starts.contains(&c);
    line.match_indices(may_start).filter_map(move |(end, _)| {
        let suffix = suffix(formats, &line[..end], &line[end..]).filter(|_| end >= consumed)?;
        consumed = line.len() - suffix.rest.len();
        Some((end, suffix))
    })
}

fn suffix<'a>(formats: &ErrorFormats, before: &str, text: &'a str) -> Option<Suffix<'a>> {
    // pytest: `test_a.py::Class::test_b`.
    if let Some(id) = text.strip_prefix("::").filter(|_| before.ends_with(".py")) {
        let rest = id.trim_start_matches(|c| is_word(c) || c == ':');
        let searches: Vec<_> = id[..id.len() - rest.len()]
            .split("::")
            .map(|name| format!("/(def|class) {name}[(:]/"))
            .collect();
        return Some(Suffix {
            address: format!("0{}", searches.concat()),
            rest,
            is_result: false,
        });
    }

    let in_form = |form: &PositionForm| {
        let numbers = text.strip_prefix(form.before_line.as_str())?;
        let suffix = position(numbers, form.before_column.as_deref())?;
        let fits = suffix.rest.starts_with(&form.after) && before.contains(&form.before_file);
        fits.then_some(suffix)
    };
    (formats.positions.iter().find_map(in_form)).or_else(|| context_line(before, text))
}

/// Reads the `-12-` in a line of context from a search.
fn context_line<'a>(before: &str, text: &'a str) -> Option<Suffix<'a>> {
    let suffix = position(text.strip_prefix('-')?, Some(":"))?;
    (suffix.rest.starts_with('-') && before.contains('.')).then_some(Suffix {
        is_result: false,
        ..suffix
    })
}

/// Reads a line number, and a column if one follows the separator.
fn position<'a>(text: &'a str, separator: Option<&str>) -> Option<Suffix<'a>> {
    let (line, rest) = number(text)?;
    let column = separator.and_then(|separator| number(rest.strip_prefix(separator)?));
    let (address, rest) = match column.filter(|(_, rest)| !rest.starts_with(is_word)) {
        Some((column, rest)) => (format!("{line}:{column}"), rest),
        None => (format!("{line}"), rest),
    };
    (!rest.starts_with(is_word)).then_some(Suffix {
        address,
        rest,
        is_result: true,
    })
}

fn number(text: &str) -> Option<(u32, &str)> {
    let rest = text.trim_start_matches(|c: char| c.is_ascii_digit());
    Some((text[..text.len() - rest.len()].parse().ok()?, rest))
}

/// Returns the names that end where `before` does, longest first.
fn names_before(before: &str, latest_start: usize) -> Vec<String> {
    let delimiters = before.rmatch_indices(NAME_DELIMITERS);
    let mut starts: Vec<usize> = delimiters
        .map(|(at, _)| at + 1)
        .take(START_COUNT_MAX)
        .chain([0])
        .collect();
    starts.retain(|start| *start <= latest_start);
    let names = starts.into_iter().rev().map(|start| &before[start..]);
    names
        .filter(|name| name.trim() == *name && name.contains(char::is_alphabetic))
        .flat_map(|name| spellings(name).into_iter().take(1))
        .collect()
}

/// Returns what a name means as a URL or in git's quotes, and then without the prefix of a diff.
/// A name with a line number has no such prefix.
pub(super) fn spellings(name: &str) -> Vec<String> {
    let name = match name.strip_prefix('"').and_then(|it| it.strip_suffix('"')) {
        Some(quoted) => {
            let octal = quoted.replace(r"\\", r"\134").replace("\\\"", "\"");
            unescape(&octal.replace(r"\t", "\t"), '\\', 3, 8)
        }
        None => file_url_path(name).unwrap_or_else(|| name.into()),
    };
    match name.split_once('/') {
        Some(("a" | "b" | "c" | "i" | "w", rest)) if !rest.is_empty() => {
            vec![name.clone(), rest.into()]
        }
        _ => vec![name],
    }
}

/// Decodes bytes that are written as `marker` and a fixed number of digits.
fn unescape(text: &str, marker: char, digit_count: usize, radix: u32) -> String {
    let mut parts = text.split(marker);
    let mut bytes = encode(parts.next().unwrap_or_default());
    for part in parts {
        match part
            .get(..digit_count)
            .and_then(|digits| u8::from_str_radix(digits, radix).ok())
        {
            Some(byte) => bytes.extend([byte].into_iter().chain(encode(&part[digit_count..]))),
            None => bytes.extend(encode(&format!("{marker}{part}"))),
        }
    }
    let mut decoder = Decoder::default();
    decoder.decode(&bytes) + &decoder.finish()
}

/// Returns the file that a line of a diff header or of `git status` is about.
fn git_name(line: &str) -> Option<&str> {
    const LABELS: [&str; 10] = [
        "+++ ",
        "--- ",
        "modified: ",
        "both modified: ",
        "new file: ",
        "renamed: ",
        "?? ",
        "M ",
        "MM ",
        "A  ",
    ];
    let rest = LABELS
        .iter()
        .find_map(|label| line.trim_start().strip_prefix(label))?;
    let name = rest.rsplit(" -> ").next()?.split('\t').next()?.trim();
    (!name.is_empty() && name != "/dev/null").then_some(name)
}

/// Reads a position whose file is named on an earlier line: a diff hunk, or output of ripgrep and
/// ESLint.
fn under_heading(text: &Text, q: u64, line: &str) -> Option<Location> {
    let numbers = (0..text.line_of(q)).rev().take(HUNK_DISTANCE_MAX);
    let mut above = numbers.map(|number| line_at(text, text.line_start(number)));
    if line.starts_with("@@") {
        let (start, _) = number(line.split_once(" +")?.1)?;
        let header = above.find(|line| line.starts_with("+++ "))?;
        return Some(Location {
            names: spellings(git_name(&header)?),
            address: format!("{start}"),
        });
    }
    let is_numbered = |line: &str, separators: &[char]| {
        number(line.trim_start()).is_some_and(|(_, rest)| rest.starts_with(separators))
    };
    let address = position(line.trim_start(), Some(":"))
        .filter(|_| is_numbered(line, &[':']))?
        .address;
    let heading = above
        .take(MATCH_DISTANCE_MAX)
        .find(|line| line != "--" && !is_numbered(line, &[':', '-']))?;
    (!heading.is_empty()).then(|| Location {
        names: vec![heading],
        address,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_url_excludes_the_punctuation_around_it() {
        for (source, url) in [
            (
                "see https://a.invalid/p?x=1#y, then",
                "https://a.invalid/p?x=1#y",
            ),
            ("[é](http://a.invalid/A_(b)).", "http://a.invalid/A_(b)"),
            (
                "<https://a.invalid/?u=http://b>",
                "https://a.invalid/?u=http://b",
            ),
            ("'http://[::1]:80/'\r\n", "http://[::1]:80/"),
        ] {
            assert_eq!(url_at(&source.into(), 8).as_deref(), Some(url));
            assert_eq!(url_at(&source.into(), 0), None);
        }
    }

    #[test]
    fn a_link_is_a_url_or_a_location_that_every_click_in_it_means() {
        let formats = ErrorFormats::built_in();
        for (line, expected) in [
            ("é ./cmd/a.go:12:3: undefined: x", "./cmd/a.go:12:3"),
            ("  File \"/p/a.py\", line 7, in f", "/p/a.py\", line 7"),
            (
                "see https://a.invalid:80/b.c:1, then",
                "https://a.invalid:80/b.c:1",
            ),
            ("key:1 at 12:30:05 on 127.0.0.1:80", ""),
        ] {
            let text = Text::from(line);
            let mut linked = String::new();
            for q in 0..=text.len() {
                let Some(link) = link_span(&formats, &text, q) else {
                    continue;
                };
                assert_eq!(text.slice(link), expected);
                assert!(url_at(&text, q).is_some() || !clicked(&formats, &text, q).is_empty());
                linked.extend(text.char_at(q));
            }
            assert_eq!(linked, expected);
        }
    }

    #[test]
    fn colours_are_ignored_and_a_directory_is_not_the_prefix_of_a_diff() {
        let text = Text::from("\x1b[96ma/t.ts\x1b[0m:\x1b[93m3\x1b[0m:\x1b[93m7\x1b[0m - error");
        let expected = [Location {
            names: vec!["a/t.ts".into()],
            address: "3:7".into(),
        }];
        assert_eq!(listed(&ErrorFormats::built_in(), &text, 0), expected);
        assert_eq!(clicked(&ErrorFormats::built_in(), &text, 8), expected);
    }

    #[test]
    fn a_setting_adds_a_form_whose_texts_must_all_be_there() {
        let forms = "in {file}→{line}/{column}!\n{file} row {line}";
        let settings = [("errors.a.positions".into(), forms.into())].into();
        let formats = ErrorFormats::with_settings(&settings);
        for (line, expected) in [
            ("in a.x→3/4! wrong", Some("3:4")),
            ("in a.x→3! wrong", Some("3")),
            ("in a.x→3/4 wrong", None),
            ("at a.x→3/4! wrong", None),
            ("a.x row 3:4", Some("3")),
            ("a.x:5", Some("5")),
        ] {
            let found = listed(&formats, &line.into(), 0);
            assert_eq!(found.first().map(|it| &*it.address), expected, "{line}");
        }
    }

    #[test]
    fn code_and_times_are_not_results() {
        for line in [
            "self.get(1)",
            "12:30:05",
            "std::u8",
            "a.c-3-context",
            "x:99999999999999999999",
        ] {
            assert_eq!(
                listed(&ErrorFormats::built_in(), &line.into(), 0),
                [],
                "{line}"
            );
        }
    }

    #[test]
    fn only_clicks_up_to_the_end_of_a_location_mean_it() {
        let text = Text::from("\u{feff}é%é.c:7: über\r\n");
        for q in 0..=text.len() {
            assert_eq!(
                clicked(&ErrorFormats::built_in(), &text, q).len(),
                usize::from(q <= 8),
                "{q}"
            );
        }
    }
}
