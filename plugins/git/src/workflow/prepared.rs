//! Remembers the drafts that the hook `prepare-commit-msg` has seen.
//!
//! As in git, the hook runs before the user writes the message. Git cannot be kept from running it
//! again for the commit, so for such a draft that second result is discarded.

use serde::{Deserialize, Serialize};

use super::drafts::{self, MessageWindow};

#[derive(Serialize, Deserialize)]
pub struct Prepared {
    /// The text with which the draft started.
    pub text: String,
    /// The lines of that text that the hook has added as comments.
    pub comments: Vec<String>,
}

impl Prepared {
    pub fn load(window: &MessageWindow) -> Option<Self> {
        serde_json::from_str(&drafts::load(&window.at, &key(window))?).ok()
    }

    pub fn store(&self, window: &MessageWindow) {
        let record = serde_json::to_string(self).expect("strings always encode");
        drafts::store(&window.at, &key(window), Some(&record));
    }

    pub fn forget(window: &MessageWindow) {
        drafts::store(&window.at, &key(window), None);
    }
}

fn key(window: &MessageWindow) -> String {
    format!("hooked {}", window.storage_key())
}
