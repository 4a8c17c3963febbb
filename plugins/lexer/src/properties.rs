//! The properties of a language that describe its strings and comments.

/// How a language writes strings and comments. A list is separated by spaces.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Properties<'a> {
    /// The mark that starts a comment.
    pub comment: &'a str,
    /// The mark that ends that comment, if the end of the line does not.
    pub comment_end: &'a str,
    /// The two marks of a block comment.
    pub block_comment: &'a str,
    /// The quotes of strings that can span lines.
    pub long_strings: &'a str,
    /// The opening and closing marks of each kind of string without escapes.
    pub raw_strings: &'a str,
    /// The letters that can precede a quote.
    pub string_prefixes: &'a str,
    /// Whether `'` quotes only a single character, and has other uses.
    pub has_char_literals: bool,
    /// Whether regular expressions are written between slashes.
    pub has_regex_literals: bool,
    /// Whether it has here-documents, as in `<<EOF`.
    pub has_heredocs: bool,
    /// Whether `\\` makes the rest of a line a string, as in Zig. This has no key.
    pub has_line_strings: bool,
    /// Whether it has tags as in HTML.
    pub has_tags: bool,
    /// Whether the text is mostly sentences, in which ordinary quotes start no string.
    pub is_prose: bool,
    /// The ordinary quotes that start a string even in prose. This has no key.
    pub prose_quotes: &'a str,
}

impl<'a> Properties<'a> {
    /// Reads them from the settings that a tool gets for a buffer, such as `language.comment`.
    pub fn from_settings(setting: impl Fn(&str) -> Option<&'a str>) -> Self {
        let text = |key| setting(key).unwrap_or_default().trim();
        let is_on = |key| matches!(text(key), "on" | "true" | "yes");

        Self {
            comment: text("language.comment"),
            comment_end: text("language.comment-end"),
            block_comment: text("language.block-comment"),
            long_strings: text("language.long-strings"),
            raw_strings: text("language.raw-strings"),
            string_prefixes: text("language.string-prefixes"),
            has_char_literals: is_on("language.char-literals"),
            has_regex_literals: is_on("language.regex-literals"),
            has_heredocs: is_on("language.heredocs"),
            has_line_strings: false,
            has_tags: is_on("language.tags"),
            is_prose: is_on("language.prose"),
            prose_quotes: "",
        }
    }

    /// Returns whether they say anything about the language's strings.
    pub(crate) const fn describe_strings(&self) -> bool {
        !self.long_strings.is_empty()
            || !self.raw_strings.is_empty()
            || !self.string_prefixes.is_empty()
    }
}
