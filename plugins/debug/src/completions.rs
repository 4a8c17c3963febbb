//! The adapter's completions for the console's field.

use apex_sdk::overlays::{self, Completion};
use apex_sdk::{CompletionRequest, Span, session};
use serde_json::{Value, json};

use crate::json::{items, text};

const ITEM_COUNT_MAX: usize = 4096;

/// A request from the UI that waits for the adapter.
#[derive(PartialEq, Eq)]
pub struct Asked {
    id: u64,
    /// The text before the cursor.
    before: String,
}

impl Asked {
    /// Returns none unless the request is about the console, and with it the adapter's arguments.
    pub fn new(request: &CompletionRequest, console: &str) -> Option<(Self, Value)> {
        let field = session::buffer(request.buffer).ok()?;
        let is_field = !field.is_file() && field.name == format!("{console}.input");
        let all = field.text().ok().filter(|_| is_field)?;
        let before = String::from_iter(all.chars().take(request.position as usize));
        let line = before.rsplit('\n').next().unwrap_or_default();
        let arguments = json!({"text": line, "column": line.encode_utf16().count() + 1});
        let id = request.id;
        Some((Self { id, before }, arguments))
    }

    pub fn answer(&self, body: &Value) {
        let targets = items(&body["targets"]).iter().take(ITEM_COUNT_MAX);
        let all = Vec::from_iter(targets.map(|it| self.item(it)));
        // The user may have typed on.
        overlays::complete(self.id, &all, false).ok();
    }

    fn item(&self, target: &Value) -> Completion {
        let label = text(&target["label"]);
        let inserted = target["text"].as_str().unwrap_or(label);
        // Adapters disagree about `start`, so the text's overlap with what was typed decides.
        let mut starts = self.before.char_indices().map(|it| &self.before[it.0..]);
        let is_word = |it: &str| it.chars().all(|it| it.is_alphanumeric() || it == '_');
        let overlap = starts.find(|it| inserted.starts_with(it));
        let end = self.before.chars().count();
        let replace = overlap.filter(|it| !is_word(it) && it.len() <= 256);
        Completion {
            label: label.into(),
            kind: text(&target["type"]).into(),
            detail: text(&target["detail"]).into(),
            documentation: String::new(),
            filter: inserted.into(),
            replace: replace.map(|it| Span::from(end - it.chars().count()..end)),
            text: inserted.into(),
            snippet: false,
            extra: Vec::new(),
        }
    }
}
