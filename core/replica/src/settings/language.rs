//! The table of languages, which the user's and the project's settings extend.
//!
//! A language is a name with [properties](Property). The setting `language.NAME.KEY` overrides one
//! of them, or defines a new language. Names ignore case.

mod property;

mod builtin;

mod index;

mod catalog;

mod detection;

#[cfg(test)]
mod tests;

pub use self::builtin::Language;
pub use self::catalog::{Languages, split_key};
pub use self::detection::detect_in;
pub use self::property::Property;

/// The buffer setting that overrides detection.
pub const SETTING: &str = "language";

/// Returns the built-in language with this name.
#[must_use]
pub fn named(name: &str) -> Option<&'static Language> {
    catalog::builtin(name)
}
