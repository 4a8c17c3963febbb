//! The released functions for languages and indentation, which know nothing of a session.

use crate::model::buffer::Buffer;
use crate::settings::BufferSettings;
use crate::settings::indent::{self, Indent};
use crate::settings::language::{self, Language, Languages};

/// Detects a file's language from its path, or else from its first line.
#[must_use]
pub fn detect(path: &str, first_line: &str) -> Option<&'static Language> {
    let name = language::detect_in(&Languages::default(), path, &first_line.into());
    language::named(name?)
}

/// Returns the name of a buffer's language. Its setting may name one that apex does not know.
#[must_use]
pub fn name_of(buffer: &Buffer) -> Option<&str> {
    let detect = || language::detect_in(&Languages::default(), buffer.name(), buffer.text());
    buffer.setting(language::SETTING).or_else(detect)
}

/// Returns the distance between a buffer's tab stops.
#[must_use]
pub fn tab_width(buffer: &Buffer) -> u16 {
    indent::tab_stop(&BufferSettings::without_session(buffer))
}

/// Returns a buffer's indentation style.
#[must_use]
pub fn of(buffer: &Buffer) -> Indent {
    indent::unit(&BufferSettings::without_session(buffer))
}
