//! Converts a server's completion items into rows of the menu.

use std::collections::BTreeMap;

use apex_sdk::overlays::Completion;
use apex_sdk::{Mirror, Result, Span};
use lsp_types::{CompletionItem, CompletionTextEdit, InsertTextFormat};
use serde::Deserialize;
use serde_json::value::RawValue;

use super::extent::{self, Surroundings};
use super::offer::{Listing, Offer};
use crate::markup::{self, Prose, one_line};
use crate::protocol::message::List;
use crate::server::Server;
use crate::text::{self, Encoding};

const ITEM_COUNT_MAX: usize = 1000;
const TOTAL_LEN_MAX: usize = 2 << 20;

/// The cursor in the text that servers have, which may be a few keys ahead of the UI's request.
pub struct Cursor {
    pub base: Mirror,
    pub offset: u64,
    /// The number of characters typed since the request.
    pub typed_count: u64,
    /// Whether the user asked for the menu, as opposed to typing.
    pub is_requested: bool,
}

impl Cursor {
    /// Returns `None` if anything but typing at `position` happened since `requested`.
    pub fn new(requested: &Mirror, position: u64, base: Mirror) -> Option<Self> {
        let (old, new, at) = (requested.text(), base.text(), position as usize);
        let typed = new.len_chars().checked_sub(old.len_chars())?;
        let is_typing = at <= old.len_chars()
            && (requested.version() == base.version()
                || (old.slice(..at) == new.slice(..at)
                    && old.slice(at..) == new.slice(at + typed..)));
        is_typing.then_some(Self {
            base,
            offset: position + typed as u64,
            typed_count: typed as u64,
            is_requested: false,
        })
    }

    /// Converts a span to the version of the UI's request.
    fn rewind(&self, span: Span) -> Span {
        let position = self.offset - self.typed_count;
        let rewind = |q: u64| {
            if q >= self.offset {
                q - self.typed_count
            } else {
                q.min(position)
            }
        };
        Span {
            q0: rewind(span.q0),
            q1: rewind(span.q1),
        }
    }

    fn prefix(&self) -> String {
        let text = self.base.text();
        text.slice(text::word_at(text, self.offset).q0 as usize..self.offset as usize)
            .to_string()
    }
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct CompletionList<'a> {
    #[serde(default)]
    is_incomplete: bool,
    #[serde(borrow)]
    items: Option<List<&'a RawValue>>,
}

impl<'a> CompletionList<'a> {
    pub fn parse(server: &Server, reply: &'a RawValue) -> Result<Self> {
        let list = if reply.get().starts_with('{') {
            serde_json::from_str(reply.get())
        } else {
            List::split(reply).map(|items| Self {
                is_incomplete: false,
                items: Some(items),
            })
        };
        list.map_err(|error| server.invalid(&error))
    }

    pub fn into_items(self) -> Vec<&'a RawValue> {
        self.items.map(|list| list.items).unwrap_or_default()
    }
}

/// The fields that decide whether an item is worth converting.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Rank {
    label: String,
    sort_text: Option<String>,
    filter_text: Option<String>,
    preselect: Option<bool>,
}

#[derive(Default)]
pub struct Candidates {
    pub items: Vec<Completion>,
    /// The source of each item, for resolving it.
    pub offers: Vec<Offer>,
    pub is_incomplete: bool,
    len: usize,
}

impl Candidates {
    /// Adds the best items of a reply.
    pub fn add(&mut self, listing: &Listing, reply: &RawValue, cursor: &Cursor) -> Result {
        let server = &listing.server;
        let list = CompletionList::parse(server, reply)?;
        self.is_incomplete |= list.is_incomplete;
        let all = list.into_items();
        // The UI filters too. Doing it here keeps the limit from cutting off the matches.
        let is_long = all.len() > ITEM_COUNT_MAX || reply.get().len() > TOTAL_LEN_MAX;
        let prefix = if is_long {
            cursor.prefix()
        } else {
            String::new()
        };
        self.is_incomplete |= is_long;
        let ranked = all.into_iter().filter_map(|json| {
            let rank: Rank = serde_json::from_str(json.get()).ok()?;
            let mut letters = rank.filter_text.as_ref().unwrap_or(&rank.label).chars();
            let is_match = prefix
                .chars()
                .all(|c| letters.any(|l| l.eq_ignore_ascii_case(&c)));
            let key = (
                rank.preselect != Some(true),
                rank.sort_text.unwrap_or(rank.label),
            );
            is_match.then_some((key, json))
        });
        let mut ranked = Vec::from_iter(ranked);
        ranked.sort_by(|a, b| a.0.cmp(&b.0));
        let is_requested = cursor.is_requested && cursor.typed_count == 0;
        let around = Surroundings::new(cursor.base.text(), cursor.offset as usize, is_requested);
        for (_, json) in ranked {
            self.len += json.get().len();
            if self.items.len() == ITEM_COUNT_MAX || self.len > TOTAL_LEN_MAX {
                self.is_incomplete = true;
                break;
            }
            let item = server.parse(json).ok();
            let row = item.and_then(|item| convert(item, cursor, &around, server.encoding()));
            if let Some(item) = row {
                self.items.push(item);
                self.offers.push(Offer {
                    listing: listing.clone(),
                    json: json.to_owned(),
                });
            }
        }
        Ok(())
    }
}

/// Adds the detail to labels that repeat. For an import, that is its module.
pub fn distinguish(items: &mut [Completion]) {
    let mut counts = BTreeMap::<String, usize>::new();
    for item in &*items {
        *counts.entry(item.label.clone()).or_default() += 1;
    }
    for item in items {
        if counts[&item.label] > 1 && !item.detail.is_empty() {
            // gopls puts the module after the type, where the menu would cut it off.
            let start = item.detail.rfind("(from ").unwrap_or(0);
            item.label = format!("{}  {}", item.label, &item.detail[start..]);
        }
    }
}

/// Returns `None` for an item with invalid edits. Documentation follows when an item is selected.
fn convert(
    item: CompletionItem,
    cursor: &Cursor,
    around: &Surroundings,
    encoding: Encoding,
) -> Option<Completion> {
    let (base, detail) = (cursor.base.text(), detail(&item));
    let (range, text) = match item.text_edit {
        Some(CompletionTextEdit::Edit(edit)) => (Some(edit.range), edit.new_text),
        Some(CompletionTextEdit::InsertAndReplace(edit)) => (Some(edit.insert), edit.new_text),
        None => (None, item.insert_text.unwrap_or_else(|| item.label.clone())),
    };
    let is_snippet = item.insert_text_format == Some(InsertTextFormat::SNIPPET);
    let name = extent::name_in(&text, is_snippet);
    let lead = around.lead(&name);

    let count = |text: &str| text.chars().count() as u64;
    let name_start = cursor.offset - count(around.word()) - count(lead);
    let mut at = match range {
        Some(range) => encoding.span(base, range),
        None => Span {
            q0: name_start,
            q1: cursor.offset,
        },
    };
    // A server that has looked beyond the cursor knows better.
    if at.q1 == cursor.offset {
        at.q1 += count(around.trail(&name));
    }

    // The menu matches all of the replaced text, but TypeScript's filter for `#a` is `a`.
    let mut filter = item.filter_text.unwrap_or_else(|| item.label.clone());
    if at.q0 == name_start && !filter.starts_with(lead) {
        filter.insert_str(0, lead);
    }

    let mut extra = encoding
        .splices(base, &item.additional_text_edits.unwrap_or_default())
        .ok()?;
    if range.is_some_and(|range| range.start.line != range.end.line)
        || !(at.q0..=at.q1).contains(&cursor.offset)
        || extra.len() > 256
        || extra
            .iter()
            .any(|splice| splice.at.q0 < at.q1 && at.q0 < splice.at.q1)
    {
        return None;
    }
    extra
        .iter_mut()
        .for_each(|splice| splice.at = cursor.rewind(splice.at));
    // The suffix tells apart items of one name, such as overloads or imports.
    let suffix = item.label_details.and_then(|details| details.detail);
    Some(Completion {
        label: one_line(&format!("{}{}", item.label, suffix.unwrap_or_default())),
        kind: item
            .kind
            .map(|kind| format!("{kind:?}").to_lowercase())
            .unwrap_or_default(),
        detail,
        documentation: String::new(),
        filter,
        replace: Some(cursor.rewind(at)),
        text,
        snippet: is_snippet,
        extra,
    })
}

/// Returns the line that the UI shows above an item's documentation.
pub fn detail(item: &CompletionItem) -> String {
    let description = item
        .label_details
        .as_ref()
        .and_then(|details| details.description.as_ref());
    one_line(
        description
            .or(item.detail.as_ref())
            .map_or("", String::as_str),
    )
}

pub fn documentation(item: &CompletionItem, shown_detail: &str) -> Prose {
    let detail = item
        .detail
        .clone()
        .filter(|detail| one_line(detail) != shown_detail);
    let documentation = markup::documentation(item.documentation.clone());
    markup::paragraphs(detail.map(Prose::from).into_iter().chain([documentation]))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn spans_are_rewound_over_keys_typed_since_the_request() {
        let requested = Mirror::new("x.l;y", 1);
        let cursor = Cursor::new(&requested, 3, Mirror::new("x.len;y", 3)).unwrap();
        assert_eq!(cursor.prefix(), "len");
        assert_eq!(cursor.rewind((2..5).into()).range(), 2..3);
        assert_eq!(cursor.rewind((6..7).into()).range(), 4..5);
        for other in ["x.;y", "zx.l;y"] {
            assert!(Cursor::new(&requested, 3, Mirror::new(other, 2)).is_none());
        }
    }
}
