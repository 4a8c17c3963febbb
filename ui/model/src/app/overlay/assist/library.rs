//! The snippets of the user and of packages, from files in the format of VS Code.
//!
//! Such a file is JSON with comments and trailing commas. Each entry is parsed on its own, so that
//! a mistake costs only that entry.

use std::cmp::Reverse;
use std::rc::Rc;

use apex_replica::protocol::overlay::Completion;
use apex_replica::selection::Selections;
use apex_replica::settings::BufferSettings;
use apex_replica::settings::language::Languages;
use apex_replica::text::{Span, Text};
use apex_replica::word::is_word;
use serde::Deserialize;
use serde_json::Value;

use crate::app::input::choice::Insertion;

/// The language of a buffer that has none.
const PLAIN_TEXT: &str = "plaintext";

#[derive(Debug)]
pub(super) struct UserSnippet {
    /// Empty if it is for every language.
    languages: Vec<String>,
    /// Its label is the prefix that the user types.
    pub(super) item: Completion,
}

impl UserSnippet {
    /// Returns the length of the longest start of the prefix that has been typed before `q`.
    pub(super) fn typed_len(&self, text: &Text, q: u64) -> Option<u64> {
        let prefix = &self.item.label;
        let starts_word = prefix.starts_with(is_word);
        let ends = prefix.char_indices().map(|(at, c)| at + c.len_utf8());
        ends.rev().find_map(|end| {
            let mut before = text.chars_before(q);
            let mut typed = prefix[..end].chars().rev();
            let is_typed = typed.all(|c| before.next() == Some(c));
            (is_typed && !(starts_word && before.next().is_some_and(is_word)))
                .then(|| prefix[..end].chars().count() as u64)
        })
    }
}

#[derive(Debug, Default)]
pub(crate) struct Library {
    /// The names and contents of the user's files.
    own: Vec<(String, String)>,
    snippets: Vec<Rc<UserSnippet>>,
    /// The entries that were ignored, each with its file, line and cause.
    pub(crate) problems: Vec<String>,
}

impl Library {
    /// Reads files, given as names and contents. `LANGUAGE.json` is for one language, and the
    /// entries of `NAME.code-snippets` are for those in their `scope`.
    pub(crate) fn new(files: &[(String, String)]) -> Self {
        Self::with_packaged(files.to_vec(), &[])
    }

    /// Replaces the files from packages. Of two snippets with one prefix, Tab takes the user's.
    pub(crate) fn set_packaged(&mut self, files: &[(String, String)]) {
        *self = Self::with_packaged(std::mem::take(&mut self.own), files);
    }

    fn with_packaged(own: Vec<(String, String)>, packaged: &[(String, String)]) -> Self {
        let mut library = Self::default();
        for (file, text) in own.iter().chain(packaged) {
            let text = plain_json(text);
            let entries = entries(&text);
            if entries.is_empty() && !is_filler(&text) {
                let form = r#"{ "name": { "prefix": …, "body": … } }"#;
                let problem = format!("snippets/{file}: line 1: expected {form}");
                library.problems.push(problem);
            }
            for (offset, name, source) in entries {
                if let Err((lines_after, cause)) = library.add(file, name, source) {
                    let line = text[..offset].matches('\n').count() + 1 + lines_after;
                    let problem = format!("snippets/{file}: line {line}: {name}: {cause}");
                    library.problems.push(problem);
                }
            }
        }
        Self { own, ..library }
    }

    /// An error has its line, counted from the entry's first.
    fn add(&mut self, file: &str, name: &str, source: &str) -> Result<(), (usize, String)> {
        let mut json = serde_json::Deserializer::from_str(source).into_iter::<Entry>();
        let Some(entry) = json.next() else {
            return Ok(());
        };
        let entry = entry.map_err(|error| {
            let place = format!(" at line {} column {}", error.line(), error.column());
            let cause = error.to_string().replace(&place, "");
            // An error at a line break is reported in column 0 of the next line.
            let line = error.line() - usize::from(error.column() == 0 && error.line() > 0);
            (line.saturating_sub(1), cause)
        })?;
        let wrong = |field| (0, format!("{field} must be a string or a list of strings"));
        let prefixes = strings(&entry.prefix).ok_or_else(|| wrong("prefix"))?;
        let body = strings(&entry.body)
            .ok_or_else(|| wrong("body"))?
            .join("\n");
        let description = strings(&entry.description).map(|lines| lines.join(" "));
        let file = file.rsplit('/').next().unwrap_or(file);
        let scope = file.strip_suffix(".json").unwrap_or(&entry.scope);
        for prefix in prefixes
            .into_iter()
            .map(str::trim)
            .filter(|prefix| !prefix.is_empty())
        {
            self.snippets.push(Rc::new(UserSnippet {
                languages: scope.split(',').filter_map(language_name).collect(),
                item: Completion {
                    label: prefix.into(),
                    kind: "snippet".into(),
                    detail: description.clone().unwrap_or_else(|| name.into()),
                    documentation: body.clone(),
                    text: body.clone(),
                    is_snippet: true,
                    ..Completion::default()
                },
            }));
        }
        let (parsed, rest) = source.split_at(json.byte_offset());
        if is_filler(rest) {
            return Ok(());
        }
        let skipped = rest.chars().take_while(|c| is_filler(&c.to_string()));
        let line = parsed.chars().chain(skipped).filter(|c| *c == '\n').count();
        Err((line, "the text after this entry is not a snippet".into()))
    }

    pub(super) const fn is_empty(&self) -> bool {
        self.snippets.is_empty()
    }

    /// Returns the snippet with the longest prefix that is before every cursor.
    pub(super) fn expansion(
        &self,
        settings: &BufferSettings<'_>,
        selections: &Selections,
    ) -> Option<Insertion> {
        let buffer = settings.buffer();
        let snippets = self.for_buffer(settings);
        let typed = snippets.iter().filter(|snippet| {
            let len = Some(snippet.item.label.chars().count() as u64);
            let is_typed =
                |at: Span| at.is_empty() && snippet.typed_len(buffer.text(), at.q0) == len;
            selections.spans().all(is_typed)
        });
        let item = &typed
            .min_by_key(|snippet| Reverse(snippet.item.label.len()))?
            .item;
        Some(Insertion {
            typed: item.label.clone(),
            overhang: String::new(),
            text: item.text.clone(),
            is_snippet: true,
        })
    }

    /// Returns the snippets for a buffer's language, those that name it first.
    pub(super) fn for_buffer(&self, settings: &BufferSettings<'_>) -> Vec<Rc<UserSnippet>> {
        if self.snippets.is_empty() {
            return Vec::new();
        }
        let language = settings.language().unwrap_or(PLAIN_TEXT);
        let all = self.snippets.iter();
        let own = all
            .clone()
            .filter(|it| it.languages.iter().any(|name| name == language));
        own.chain(all.filter(|it| it.languages.is_empty()))
            .cloned()
            .collect()
    }
}

#[derive(Deserialize)]
struct Entry {
    prefix: Value,
    body: Value,
    #[serde(default)]
    description: Value,
    #[serde(default)]
    scope: String,
}

fn strings(value: &Value) -> Option<Vec<&str>> {
    let values = value
        .as_array()
        .map_or(std::slice::from_ref(value), Vec::as_slice);
    values.iter().map(Value::as_str).collect()
}

fn language_name(id: &str) -> Option<String> {
    let id = id.trim().to_lowercase();
    let renamed = Languages::default().named(&id);
    (!id.is_empty()).then(|| renamed.map_or(id, String::from))
}

/// Returns whether a text has only the punctuation that surrounds entries.
fn is_filler(text: &str) -> bool {
    text.chars().all(|c| c.is_whitespace() || "{},".contains(c))
}

/// Splits off a string, a comment or one character. A string ends with its line at the latest.
fn token(text: &str) -> Option<&str> {
    let len = if text.starts_with("//") {
        text.find('\n')
    } else if let Some(rest) = text.strip_prefix("/*") {
        rest.find("*/").map(|at| at + "/**/".len())
    } else if let Some(rest) = text.strip_prefix('"') {
        let mut is_escaped = false;
        let end = rest.find(|c| {
            let is_end = c == '\n' || c == '"' && !is_escaped;
            is_escaped = c == '\\' && !is_escaped;
            is_end
        });
        end.map(|at| at + 2)
    } else {
        Some(text.chars().next()?.len_utf8())
    };
    Some(&text[..len.unwrap_or(text.len())])
}

/// Returns the tokens with their offsets.
fn tokens(text: &str) -> impl Iterator<Item = (usize, &str)> {
    let first = token(text).map(|first| (0, first));
    std::iter::successors(first, move |(at, last)| {
        let at = at + last.len();
        Some((at, token(&text[at..])?))
    })
}

/// Removes comments and trailing commas, and escapes tabs. Every line keeps its number.
fn plain_json(text: &str) -> String {
    let mut json = String::new();
    for (_, token) in tokens(text.trim_start_matches('\u{feff}')) {
        if token.starts_with("//") || token.starts_with("/*") {
            json.extend(token.matches('\n'));
        } else if token.starts_with('"') {
            json += &token.replace('\t', "\\t");
        } else {
            if matches!(token, "}" | "]")
                && let Some(before) = json.trim_end().strip_suffix(',')
            {
                json.remove(before.len());
            }
            json += token;
        }
    }
    json
}

/// Returns the offset, name and text of each entry. An entry contains no objects, so it starts
/// wherever a name is followed by one, whatever is wrong before that.
fn entries(json: &str) -> Vec<(usize, &str, &str)> {
    let tokens: Vec<_> = tokens(json)
        .filter(|(_, token)| !token.trim().is_empty())
        .collect();
    let starts = tokens.windows(3).filter_map(|window| match *window {
        [(start, name), (_, ":"), (object, "{")] if name.starts_with('"') => {
            Some((start, name, object))
        }
        _ => None,
    });
    let starts: Vec<_> = starts.collect();
    let ends = starts.iter().skip(1).map(|(start, ..)| *start);
    let entries = starts.iter().zip(ends.chain([json.len()]));
    let entries =
        entries.map(|((_, name, at), end)| (*at, name.trim_matches('"'), &json[*at..end]));
    entries.collect()
}
