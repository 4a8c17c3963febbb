//! Settles what the properties of a language leave open.

use crate::properties::Properties;

/// How much of a text is read, and what is assumed where the properties leave a doubt.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Reading {
    /// A part of a text that may be unfinished. The lexer looks only a bounded distance ahead.
    Local,
    /// A whole text.
    Whole,
    /// A whole text whose ordinary quotes can span lines too, unless the properties rule that out.
    /// A string without an end shows that this guess was wrong.
    WholeWithLongQuotes,
    /// A whole text in which no string that spans lines may be missed.
    ///
    /// A mark counts even after a word, as in `cut -d' '` and `u8R"(`. A quote that should be
    /// closed in its line and is not has another use. The preformatted text of a page is a string.
    Cautious,
}

impl Reading {
    /// Returns whether an ordinary quote's strings can span lines although the properties do not
    /// say so. They do in Ruby and Perl, in a raw string with its own delimiter, as in C++, and in
    /// many undescribed languages, such as R.
    pub(crate) fn is_long_quote(self, quote: &str, properties: &Properties<'_>) -> bool {
        let is_double = quote == "\"";
        let may_be_raw = is_double && !properties.raw_strings.is_empty();
        let is_likely = properties.has_heredocs || may_be_raw;
        let is_undescribed = !properties.describe_strings();

        match self {
            Self::Local | Self::Whole => false,
            Self::WholeWithLongQuotes => is_likely || is_undescribed,
            // This guess is never taken back, and many such languages have other uses for `'`.
            Self::Cautious => {
                let is_code = !properties.comment.is_empty() && !properties.is_prose;
                is_likely || is_undescribed && is_code && is_double
            }
        }
    }
}
