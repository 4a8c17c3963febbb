//! The adapter's completions for the console's field.

use apex_sdk::overlays::{self, Completion};
use apex_sdk::{CompletionRequest, Span, session};

use crate::protocol::requests::Request;
use crate::protocol::responses::{CompletionItem, Completions};

const ITEM_COUNT_MAX: usize = 4096;

/// A request from the UI that waits for the adapter.
#[derive(PartialEq, Eq)]
pub struct Asked {
    id: u64,
    /// The text before the cursor.
    before: String,
}

impl Asked {
    /// Returns none unless the request is about the console.
    pub fn new(request: &CompletionRequest, console: &str) -> Option<Self> {
        let field = session::buffer(request.buffer).ok()?;
        let is_field = !field.is_file() && field.name == format!("{console}.input");
        let all = field.text().ok().filter(|_| is_field)?;
        let before = String::from_iter(all.chars().take(request.position as usize));
        let id = request.id;
        Some(Self { id, before })
    }

    pub fn request(&self, frame_id: i64) -> Request {
        let line = self.before.rsplit('\n').next().unwrap_or_default();
        Request::Completions {
            text: line.into(),
            column: line.encode_utf16().count() + 1,
            frame_id,
        }
    }

    pub fn answer(&self, completions: &Completions) {
        let targets = completions.targets.iter().take(ITEM_COUNT_MAX);
        let all = Vec::from_iter(targets.map(|target| self.item(target)));

        // The user may have typed on.
        overlays::complete(self.id, &all, false).ok();
    }

    fn item(&self, target: &CompletionItem) -> Completion {
        let inserted = target.text.as_ref().unwrap_or(&target.label);

        // Adapters disagree about `start`, so the text's overlap with what was typed decides.
        let mut starts = self.before.char_indices().map(|it| &self.before[it.0..]);
        let is_word = |it: &str| it.chars().all(|it| it.is_alphanumeric() || it == '_');
        let overlap = starts.find(|it| inserted.starts_with(it));
        let end = self.before.chars().count();
        let replace = overlap.filter(|it| !is_word(it) && it.len() <= 256);
        Completion {
            label: target.label.clone(),
            kind: target.kind.clone(),
            detail: target.detail.clone(),
            documentation: String::new(),
            filter: inserted.into(),
            replace: replace.map(|it| Span::from(end - it.chars().count()..end)),
            text: inserted.into(),
            snippet: false,
            extra: Vec::new(),
        }
    }
}
