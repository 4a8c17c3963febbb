//! The calls `definition`, `references` and `symbols`.
//!
//! A server reads files that an agent must not see. Each result is therefore checked like a path of
//! the agent's own, and its text comes from that file, not from the server.

use std::cell::OnceCell;
use std::collections::{BTreeMap, BTreeSet};
use std::num::{NonZeroU32, NonZeroUsize};

use apex_replica::protocol::agent::Content;
use apex_replica::text::{Span, Text};
use apex_replica::word::{is_word, word_at};
use serde_json::{Value, json};

use super::calls::{Failure, Locate, Symbols, warn};
use super::disk;
use super::lsp::{self, Answer, At, Place, Query, Symbol};
use super::page::{self, line_and_column};
use super::session::Session;

const LINE_LEN_MAX: usize = 200;
const QUERY_LEN_MAX: usize = 1000;

type Result<T = Value> = std::result::Result<T, Failure>;

/// An accessible file that a server has named.
struct Source {
    path: String,
    text: Text,
    words: OnceCell<BTreeSet<String>>,
}

/// The results that the agent may see.
struct Listing {
    items: Vec<Value>,
    is_truncated: bool,
    has_hidden: bool,
}

pub(super) async fn locate(
    session: &mut Session,
    call: &Locate,
    query: fn(At) -> Query<'static>,
) -> Result {
    let (file, _) = disk::existing_file(session, &call.path).await?;
    let differences = disk::refresh(session, "").await?;
    let id = session.borrow(&file).await?;
    let buffer = session.buffer(id)?;
    let span = symbol_at(
        buffer.text(),
        call.line,
        call.column,
        call.symbol.as_deref(),
    )?;
    let at = At {
        buffer: id,
        version: buffer.version(),
        offset: span.q0,
    };
    let answer = lsp::ask(session, &query(at)).await?;
    let listing = list(session, answer, call.limit).await?;
    let mut result = json!({ "locations": listing.items, "truncated": listing.is_truncated });
    if listing.has_hidden {
        let warning = "locations in files that are private or outside the project are left out";
        warn(&mut result, warning.into());
    }
    disk::warn_about_all(session, &mut result, differences).await?;
    Ok(result)
}

pub(super) async fn symbols(session: &mut Session, call: &Symbols) -> Result {
    if call.path.is_none() && call.query.is_empty() || call.query.len() > QUERY_LEN_MAX {
        return Err(Failure::Invalid(format!(
            "give a `path`, or a `query` of up to {QUERY_LEN_MAX} bytes"
        )));
    }
    let differences = disk::refresh(session, "").await?;
    let answer = if let Some(path) = &call.path {
        let (file, _) = disk::existing_file(session, path).await?;
        let id = session.borrow(&file).await?;
        let (mut answer, part) = (
            lsp::ask(session, &Query::Outline(id)).await?,
            call.query.to_lowercase(),
        );
        if let Answer::Places { places, .. } = &mut answer {
            let matches = |symbol: &Symbol| symbol.name.to_lowercase().contains(&part);
            places.retain(|place| place.symbol.as_ref().is_some_and(matches));
        }
        answer
    } else {
        let (root, name) = (&session.root.clone(), &call.query);
        lsp::ask(session, &Query::Symbols { root, name }).await?
    };
    // To report hidden symbols would let an agent guess the names in a private file.
    let listing = list(session, answer, call.limit).await?;
    let mut result = json!({ "symbols": listing.items, "truncated": listing.is_truncated });
    disk::warn_about_all(session, &mut result, differences).await?;
    Ok(result)
}

/// Returns the symbol that an agent means: the name's first occurrence from the column on, or the
/// word at that column.
pub(super) fn symbol_at(
    text: &Text,
    line: NonZeroU32,
    column: Option<NonZeroU32>,
    name: Option<&str>,
) -> Result<Span> {
    let start = page::position(text, Some(line), column)?;
    let Some(name) = name.filter(|name| !name.is_empty()) else {
        let missing = || Failure::Invalid("give `symbol` or `column` as well as `line`".into());
        return column.map(|_| word_at(text, start)).ok_or_else(missing);
    };
    let rest = text.slice(Span::new(start, text.line_content(start).q1));
    let is_whole = |(at, _): &(usize, &str)| {
        !rest[..*at].ends_with(is_word) && !rest[at + name.len()..].starts_with(is_word)
    };
    let (at, _) = rest.match_indices(name).find(is_whole).ok_or_else(|| {
        Failure::Invalid(format!(
            "line {line} has no {name:?}; `read` the file again"
        ))
    })?;
    let q0 = start + rest[..at].chars().count() as u64;
    Ok(Span::new(q0, q0 + name.chars().count() as u64))
}

async fn list(
    session: &mut Session,
    answer: Answer,
    limit: Option<NonZeroUsize>,
) -> Result<Listing> {
    let Answer::Places {
        places,
        is_truncated,
    } = answer
    else {
        return Err(answer.into_failure());
    };
    let (limit, mut sources) = (page::result_count(limit), BTreeMap::new());
    let (mut items, mut has_hidden) = (Vec::new(), false);
    for place in places {
        if !sources.contains_key(&place.path) {
            sources.insert(
                place.path.clone(),
                Source::read(session, &place.path).await?,
            );
        }
        match &sources[&place.path] {
            Some(source) => items.extend(source.describe(place).filter(|it| !items.contains(it))),
            None => has_hidden = true,
        }
        if items.len() > limit {
            break;
        }
    }
    let is_truncated = is_truncated || items.len() > limit;
    items.truncate(limit);
    Ok(Listing {
        items,
        is_truncated,
        has_hidden,
    })
}

impl Source {
    /// Returns `None` for an inaccessible file, because the error would name it.
    async fn read(session: &mut Session, path: &str) -> Result<Option<Self>> {
        let read = async {
            let file = session.file(path).await?;
            let text = match &file.content {
                Content::Missing => return Ok(None),
                Content::Disk(text) => Text::from(text.as_str()),
                Content::Open(_) | Content::Large => {
                    let id = session.borrow(&file).await?;
                    session.buffer(id)?.text().clone()
                }
            };
            let (path, words) = (file.path, OnceCell::new());
            Ok(Some(Self { path, text, words }))
        };
        match read.await {
            Err(failure @ Failure::Disconnected(_)) => Err(failure),
            result => Ok(result.unwrap_or_default()),
        }
    }

    fn describe(&self, place: Place) -> Option<Value> {
        let text = &self.text;
        let start = (place.line < text.line_count()).then(|| text.line_start(place.line))?;
        let content = text.line_content(start);
        let line = || {
            text.chunks_of(Span::new(start, content.q1))
                .flat_map(str::chars)
        };
        let mut units = 0;
        let before = line().take_while(|c| {
            units += match place.unit_bits {
                8 => c.len_utf8(),
                16 => c.len_utf16(),
                _ => 1,
            };
            units <= place.character
        });
        let mut item = line_and_column(text, start + before.count() as u64);
        item["path"] = self.path.as_str().into();
        let Some(symbol) = place.symbol else {
            let shown = line().skip_while(|c| c.is_whitespace() || *c == '\u{feff}');
            item["text"] = shown.take(LINE_LEN_MAX).collect::<String>().into();
            return Some(item);
        };
        // A macro, an import or a base class can take a name from another file.
        item["name"] = Some(symbol.name)
            .filter(|name| self.has_words(name))?
            .into();
        item["kind"] = symbol.kind.into();
        if let Some(container) = symbol.container.filter(|name| self.has_words(name)) {
            item["container"] = container.into();
        }
        Some(item)
    }

    fn has_words(&self, name: &str) -> bool {
        let all = || words(&self.text.to_string()).map(String::from).collect();
        words(name).all(|word| self.words.get_or_init(all).contains(word))
    }
}

fn words(text: &str) -> impl Iterator<Item = &str> {
    text.split(|c| !is_word(c)).filter(|word| !word.is_empty())
}
