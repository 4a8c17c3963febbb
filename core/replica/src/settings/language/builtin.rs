//! The built-in languages, which the build reads from `languages.toml`.

use super::property::Property;

pub(super) const LANGUAGES: &[Language] = include!(concat!(env!("OUT_DIR"), "/languages.rs"));

/// A built-in language, without the user's changes.
#[derive(Debug, PartialEq, Eq)]
pub struct Language {
    /// Its name, in lower case.
    pub name: &'static str,
    /// The token that starts a comment; empty if it has no comments.
    pub comment_start: &'static str,
    /// The token that ends a comment; empty if the end of the line does.
    pub comment_end: &'static str,
    extensions: &'static str,
    others: &'static [(Property, &'static str)],
}

impl Language {
    /// Returns one of its own properties. An empty value keeps it from inheriting one.
    pub(super) fn property(&self, property: Property) -> Option<&'static str> {
        match property {
            Property::Extensions => Some(self.extensions),
            Property::Comment => Some(self.comment_start),
            Property::CommentEnd => Some(self.comment_end),
            _ => {
                let found = self.others.iter().find(|(other, _)| *other == property);
                found.map(|(_, value)| *value)
            }
        }
    }
}
