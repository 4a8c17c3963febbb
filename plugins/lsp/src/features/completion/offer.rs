//! Resolves an item, for its documentation and its import.
//!
//! A server can be relied on to resolve only an item of its latest list, in unchanged text. But
//! accepting an item changes the text, and typing on asks for another list. Then rust-analyzer
//! returns no import, and typescript-language-server may return that of another item.

use std::rc::Rc;

use apex_sdk::{Error, Mirror, Result, Splice};
use lsp_types::request::{Request as _, ResolveCompletionItem};
use lsp_types::{CompletionItem, CompletionItemKind, Range, TextEdit};
use ropey::Rope;
use serde_json::Value;

use crate::document::Document;
use crate::protocol::message::Json;
use crate::server::Server;
use crate::text;

/// Each key that the user types can make a server abandon a request.
pub const ATTEMPT_COUNT_MAX: usize = 20;

/// One request for a server's completions.
#[derive(Clone)]
pub struct Listing {
    pub server: Rc<Server>,
    /// The text that the server had.
    pub base: Mirror,
    number: u64,
}

impl Listing {
    /// Call it just before the request is sent.
    pub fn start(server: &Rc<Server>, base: Mirror) -> Self {
        server.listing_count.update(|count| count + 1);
        Self {
            server: Rc::clone(server),
            base,
            number: server.listing_count.get(),
        }
    }

    fn is_superseded(&self) -> bool {
        self.number != self.server.listing_count.get()
    }
}

/// An item as its server sent it.
pub struct Offer {
    pub listing: Listing,
    pub json: Json,
}

pub struct Resolved {
    pub item: CompletionItem,
    pub import: Import,
}

pub enum Import {
    Needless,
    /// Edits of the buffer's version `base`.
    Found {
        base: u64,
        splices: Vec<Splice>,
    },
    /// The answer proves nothing, as the text or the server's list had changed.
    Unknown,
}

impl Offer {
    pub fn item(&self) -> Result<CompletionItem> {
        self.listing.server.parse(&self.json)
    }

    pub async fn resolve(&self, document: &Document) -> Result<Resolved> {
        let mut attempt_count = 1;
        loop {
            match self.resolve_once(document).await {
                Err(error) if error.retry && attempt_count < ATTEMPT_COUNT_MAX => {}
                result => return result,
            }
            attempt_count += 1;
        }
    }

    async fn resolve_once(&self, document: &Document) -> Result<Resolved> {
        let server = &self.listing.server;
        let listed = &self.listing.base;
        let base = document.current();
        let is_superseded = self.listing.is_superseded();

        let params = server.parse(&self.json)?;
        let reply = server
            .request(ResolveCompletionItem::METHOD, params)
            .await?;

        // A server that has nothing to add may answer with null.
        let item = server.parse::<Option<CompletionItem>>(&reply)?;
        let item = item.map_or_else(|| self.item(), Ok)?;
        let edits = item.additional_text_edits.as_deref().unwrap_or_default();
        let suits = |edit| suits_both(edit, listed.text(), base.text());

        let import = if edits.is_empty() {
            let is_outdated = is_superseded || document.version() != listed.version();
            if is_outdated && may_import(&self.item()?) {
                Import::Unknown
            } else {
                Import::Needless
            }
        } else if is_superseded || !edits.iter().all(suits) {
            Import::Unknown
        } else {
            let splices = server.encoding().splices(base.text(), edits);
            Import::Found {
                base: base.version(),
                splices: splices.map_err(Error::failed)?,
            }
        };
        Ok(Resolved { item, import })
    }
}

/// Recognizes the marks that servers give to an item that needs an import. LSP has none.
pub fn promises_import(item: &CompletionItem) -> bool {
    let data = item.data.as_ref().unwrap_or(&Value::Null);
    let is_marked_in_rust = data["imports"].get(0).is_some();

    // typescript-language-server sorts such items last.
    let sort_text = item.sort_text.as_deref().unwrap_or_default();
    let is_marked_in_typescript =
        sort_text.starts_with('\u{ffff}') || data["autoImport"].is_object();
    is_marked_in_rust || is_marked_in_typescript
}

/// Leaves out locals, members and keywords, which are most of the items that a user accepts.
fn may_import(item: &CompletionItem) -> bool {
    let is_importable = |kind| {
        matches!(
            kind,
            CompletionItemKind::CLASS
                | CompletionItemKind::CONSTANT
                | CompletionItemKind::CONSTRUCTOR
                | CompletionItemKind::ENUM
                | CompletionItemKind::FUNCTION
                | CompletionItemKind::INTERFACE
                | CompletionItemKind::MODULE
                | CompletionItemKind::STRUCT
        )
    };
    promises_import(item) || item.kind.is_none_or(is_importable)
}

/// Returns whether an edit means the same in the text for which its item was listed and in the one
/// for which it was resolved. The server may have used either.
fn suits_both(edit: &TextEdit, listed: &Rope, resolved: &Rope) -> bool {
    if listed == resolved {
        return true;
    }

    let Range { start, end } = edit.range;
    let change = text::difference(listed, resolved).at;
    let changed_line = listed.char_to_line(change.q0 as usize);

    // No encoding has fewer units than code points, so this errs on the safe side.
    let changed_column = change.q0 as usize - listed.line_to_char(changed_line);
    let is_before = (end.line as usize, end.character as usize) <= (changed_line, changed_column);

    // A script's imports can be below the template in which the user types.
    let is_on_later_line = start.line as usize > listed.char_to_line(change.q1 as usize);
    is_before || is_on_later_line && listed.len_lines() == resolved.len_lines()
}

#[cfg(test)]
mod tests {
    use lsp_types::Position;

    use super::*;

    #[test]
    fn an_import_survives_typing_unless_its_place_is_ambiguous() {
        for (resolved, line, character, expected) in [
            ("a\nzi\nb\n", 2, 1, true),
            ("a\nzip(\nb\n", 0, 0, true),
            ("a\nzip(\nb\n", 1, 0, true),
            ("a\nzip(\nb\n", 2, 0, true),
            ("a\nzip(\n\nb\n", 2, 0, false),
            ("a\nunzi\nb\n", 1, 2, false),
        ] {
            let at = Position::new(line, character);
            let edit = TextEdit::new(Range::new(at, at), "import zip".into());
            let suits = suits_both(&edit, &"a\nzi\nb\n".into(), &resolved.into());
            assert_eq!(suits, expected, "{resolved:?} at {line}:{character}");
        }
    }
}
