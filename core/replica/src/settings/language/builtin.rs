//! A row of the built-in table.

use super::property::Property;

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
    pub(super) const fn new(
        name: &'static str,
        extensions: &'static str,
        comment_start: &'static str,
    ) -> Self {
        Self {
            name,
            comment_start,
            comment_end: "",
            extensions,
            others: &[],
        }
    }

    pub(super) const fn closed_by(self, comment_end: &'static str) -> Self {
        Self {
            comment_end,
            ..self
        }
    }

    pub(super) const fn with(self, others: &'static [(Property, &'static str)]) -> Self {
        Self { others, ..self }
    }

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
