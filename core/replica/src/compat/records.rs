//! The released ways to build and parse the keys of records, by the module that had them.
#![expect(missing_docs, reason = "hidden")]

use alloc::string::String;

use crate::ids::{BufferId, Version};
use crate::model::proposal::Change;
use crate::model::records::{self, Codec, PathDigest, Question, Setting};

pub(crate) mod agent {
    pub const NAME_PREFIX: &str = crate::model::role::AGENT_PREFIX;
}

/// These records were released before they had codecs.
pub(crate) mod as_text {
    use crate::model::records::{self, Record};

    pub const INCLUDE_DIRECTORIES: Record<str> = records::INCLUDE_PATH.as_text();
    pub const PANEL_WIDTHS: Record<str> = records::PANEL_SIZES.as_text();
    pub const PANES: Record<str> = records::SHOWN_PANES.as_text();
    pub const RECENT_FILES: Record<str> = records::RECENT_PATHS.as_text();
    pub const TERMINAL_COLOURS: Record<str> = records::TERMINAL_PALETTE.as_text();
}

pub(crate) mod buffer {
    pub const OPENED_PATH: &str = super::records::OPENED_PATH.key();
}

pub(crate) mod decide {
    pub const COMMAND_PREFIX: &str = crate::model::role::COMMAND_PREFIX;
}

pub(crate) mod format {
    pub const MERGE: &str = super::records::MERGE.key();
}

pub(crate) mod journal {
    pub const SALVAGED_SETTING: &str = super::records::SALVAGE_ID.key();
}

pub(crate) mod meta {
    #[must_use]
    pub fn command_setting(word: &str) -> super::String {
        super::records::COMMAND.at(word).clear().key
    }

    #[must_use]
    pub fn claim_setting(window: crate::ids::WindowId) -> super::String {
        super::records::CLAIM.at(window).clear().key
    }
}

pub(crate) mod overlay {
    #[must_use]
    pub fn commands_setting(tool: &str) -> super::String {
        super::records::DIALOG_COMMANDS.at(tool).clear().key
    }

    #[must_use]
    pub fn completions_setting(tool: &str) -> super::String {
        super::records::COMPLETER.at(tool).clear().key
    }
}

pub(crate) mod trust {
    pub use crate::model::records::Question;

    pub const QUESTION_PREFIX: &str = "trust.question.";
}

#[doc(hidden)]
impl<'a> Question<'a> {
    #[must_use]
    pub fn from_setting(key: &str, value: &'a str) -> Option<Self> {
        key.strip_prefix(trust::QUESTION_PREFIX)?;
        Self::decode(value)
    }

    #[must_use]
    pub fn key(tool: &str, root: &str) -> String {
        records::TRUST_QUESTION
            .at((PathDigest::of(root), tool))
            .clear()
            .key
    }

    #[must_use]
    pub fn value(&self) -> String {
        Self::encode(*self)
    }
}

#[doc(hidden)]
impl Change {
    #[must_use]
    pub fn setting(buffer: BufferId, base: Version, key: &str, value: Option<&str>) -> Self {
        Self::set(buffer, base, Setting::new(key, value.map(String::from)))
    }
}
