//! Finds the import of an inserted item by completing its name once more, in the current text.

use std::time::Duration;

use apex_sdk::Result;
use lsp_types::request::{Completion, Request as _};
use lsp_types::{CompletionItem, CompletionTextEdit, CompletionTriggerKind, InsertTextFormat};
use ropey::Rope;
use serde_json::json;

use super::extent;
use super::items::CompletionList;
use super::offer::{ATTEMPT_COUNT_MAX, Import, Listing, Offer, promises_import};
use crate::document::Document;
use crate::features::context::position_params;
use crate::tasks;
use crate::text::{self, is_word};

/// Grows with each attempt, so that the attempts outlast a burst of typing.
const RETRY_DELAY: Duration = Duration::from_millis(50);

/// `cursor` is the position at which the item was listed. Fails if the import may be lost.
pub async fn find_import(offer: &Offer, document: &Document, cursor: u64) -> Result<Import> {
    let server = &offer.listing.server;
    for attempt in 1..=ATTEMPT_COUNT_MAX as u32 {
        server.ready().await?;
        match ask(offer, document, cursor).await {
            Ok(Import::Unknown) => {}
            Err(error) if error.retry => {}
            result => return result,
        }
        tasks::sleep(RETRY_DELAY * attempt).await;
    }
    Err(server.error("the text kept changing before it answered"))
}

async fn ask(offer: &Offer, document: &Document, cursor: u64) -> Result<Import> {
    let server = &offer.listing.server;
    let wanted = offer.item()?;
    let base = document.current();
    let listed = offer.listing.base.text();

    // The user may have undone the completion.
    let Some(end) = end_of_name(&inserted_name(&wanted), listed, cursor, base.text()) else {
        return Ok(Import::Needless);
    };

    let mut params = position_params(server, document, end);
    params["context"] = json!({"triggerKind": CompletionTriggerKind::INVOKED});
    let listing = Listing::start(server, base.clone());
    let reply = server.request(Completion::METHOD, params).await?;

    let all = CompletionList::parse(server, &reply)?.into_items();
    let found = all.into_iter().find_map(|json| {
        let item = server.parse(json).ok()?;
        is_same(&item, &wanted).then(|| Offer {
            listing: listing.clone(),
            json: json.to_owned(),
        })
    });
    let import = match found {
        Some(found) => found.resolve(document).await?.import,
        None if document.version() != base.version() => Import::Unknown,
        None => Import::Needless,
    };

    if matches!(import, Import::Needless) && promises_import(&wanted) {
        return Err(server.error("no longer offers the import"));
    }
    Ok(import)
}

/// Items of one name from different modules differ in these fields.
fn is_same(item: &CompletionItem, other: &CompletionItem) -> bool {
    let suffix = |item: &CompletionItem| item.label_details.clone()?.detail;
    let description = |item: &CompletionItem| item.label_details.clone()?.description;
    if item.label != other.label || item.kind != other.kind || suffix(item) != suffix(other) {
        return false;
    }

    // rust-analyzer's suffix names the module. Its description is a type, which may change.
    let is_told_by_suffix = suffix(item).is_some_and(|suffix| suffix.contains("(use "));
    is_told_by_suffix || description(item) == description(other) && item.detail == other.detail
}

/// Returns the first word that an item inserts.
fn inserted_name(item: &CompletionItem) -> String {
    let text = match &item.text_edit {
        Some(CompletionTextEdit::Edit(edit)) => &edit.new_text,
        Some(CompletionTextEdit::InsertAndReplace(edit)) => &edit.new_text,
        None => item.insert_text.as_ref().unwrap_or(&item.label),
    };
    let is_snippet = item.insert_text_format == Some(InsertTextFormat::SNIPPET);
    let name = extent::name_in(text, is_snippet);
    let word = name.chars().skip_while(|c| !is_word(*c));
    word.take_while(|c| is_word(*c)).collect()
}

/// Finds the name that was inserted at `cursor` in `listed`, wherever other edits have moved it.
fn end_of_name(name: &str, listed: &Rope, cursor: u64, current: &Rope) -> Option<u64> {
    let change = text::difference(listed, current);
    let change_end = change.at.q0 + change.text.chars().count() as u64;
    let last = change_end.max(cursor).min(current.len_chars() as u64);

    let mut ends = Vec::new();
    let mut position = change.at.q0.min(cursor);
    while position <= last {
        let word = text::word_at(current, position);
        if !name.is_empty() && current.slice(word.range()) == name {
            ends.push(word.q1);
        }
        position = word.q1.max(position) + 1;
    }
    ends.into_iter().min_by_key(|end| end.abs_diff(cursor))
}

#[cfg(test)]
mod tests {
    use serde_json::from_value;

    use super::*;

    #[test]
    fn the_name_is_found_after_other_edits_unless_it_is_gone() {
        for (current, expected) in [
            ("zip\né zip\n", Some(9)),
            ("zip\né zip(a, zip)\n", Some(9)),
            ("zip\nuse a;\né zip\n", Some(16)),
            ("zip\nzip", Some(7)),
            ("zip\né zi\n", None),
            ("zip\né zipped\n", None),
            ("", None),
        ] {
            let end = end_of_name("zip", &"zip\né zi\n".into(), 8, &current.into());
            assert_eq!(end, expected, "{current:?}");
        }
    }

    #[test]
    fn items_of_one_name_are_told_apart_by_their_modules() {
        let item =
            |details| from_value(json!({"label": "Error", "labelDetails": details})).unwrap();
        let in_rust = |module: &str, description: &str| {
            item(json!({"detail": format!("(use {module})"), "description": description}))
        };
        assert!(is_same(&in_rust("io", "A"), &in_rust("io", "B")));
        assert!(!is_same(&in_rust("io", "A"), &in_rust("fmt", "A")));

        let in_typescript = |module: &str| item(json!({"description": module}));
        assert!(is_same(&in_typescript("./a"), &in_typescript("./a")));
        assert!(!is_same(&in_typescript("./a"), &in_typescript("./b")));
    }
}
