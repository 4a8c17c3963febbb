//! The table of the ways in which a language writes strings and comments.

use alloc::vec::Vec;
use core::ops::Range;

use crate::properties::Properties;
use crate::reading::Reading;
use crate::region::Class;

/// In Zig, the rest of the line after this mark is a part of a string.
pub(crate) const LINE_STRING: &str = "\\\\";
/// The opening and closing marks of the text in a page that is shown as it is.
const PREFORMATTED: [[&str; 2]; 4] = [
    ["<pre>", "</pre"],
    ["<pre ", "</pre"],
    ["<textarea", "</textarea"],
    ["<![CDATA[", "]]>"],
];

/// One way to write a string or comment.
#[derive(Clone, Copy)]
pub(crate) struct Form<'a> {
    pub(crate) kind: Kind,
    /// Never empty.
    pub(crate) open: &'a [u8],
    /// Empty if the end of the line closes it.
    pub(crate) close: &'a [u8],
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Kind {
    Comment,
    /// A string that must end in its line.
    Short,
    Long,
    /// A string without escapes.
    Raw,
}

/// The forms of a language. Longer opening marks come first.
///
/// The marks share one allocation, because editing builds the table at each key.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Forms {
    marks: Vec<u8>,
    entries: Vec<Entry>,
}

/// A form whose marks are ranges of [`Forms::marks`].
#[derive(Clone, Debug, PartialEq, Eq)]
struct Entry {
    kind: Kind,
    open: Range<usize>,
    close: Range<usize>,
}

impl Form<'_> {
    pub(crate) const fn class(&self) -> Class {
        match self.kind {
            Kind::Comment => Class::Comment,
            Kind::Short | Kind::Long | Kind::Raw => Class::String,
        }
    }

    pub(crate) fn spans_lines(&self) -> bool {
        self.kind != Kind::Short && !self.close.is_empty()
    }

    pub(crate) const fn has_escapes(&self) -> bool {
        matches!(self.kind, Kind::Short | Kind::Long)
    }
}

impl Forms {
    pub(crate) fn new(properties: &Properties<'_>, reading: Reading) -> Self {
        // These suffice for every built-in language.
        let mut forms = Self {
            marks: Vec::with_capacity(64),
            entries: Vec::with_capacity(12),
        };

        let comment = properties.comment.trim();
        if !comment.is_empty() {
            forms.add(Kind::Comment, comment, properties.comment_end.trim());
        }
        forms.add_pairs(Kind::Comment, properties.block_comment);

        forms.add_pairs(Kind::Raw, properties.raw_strings);
        for quote in properties.long_strings.split_whitespace() {
            forms.add(Kind::Long, quote, quote);
        }
        if properties.has_line_strings {
            forms.add(Kind::Raw, LINE_STRING, "");
        }

        if properties.has_tags && reading == Reading::Cautious {
            // The scripts in a page have templates.
            forms.add(Kind::Long, "`", "`");
            for [open, close] in PREFORMATTED {
                forms.add(Kind::Raw, open, close);
            }
        }

        for quote in ["\"", "'"] {
            let is_punctuation = properties.is_prose && !properties.prose_quotes.contains(quote);
            let is_for_characters = quote == "'" && properties.has_char_literals;
            if is_punctuation || is_for_characters {
                continue;
            }

            let is_long = reading.is_long_quote(quote, properties);
            forms.add(if is_long { Kind::Long } else { Kind::Short }, quote, quote);
        }
        forms
    }

    pub(crate) fn iter(&self) -> impl Iterator<Item = Form<'_>> {
        self.entries.iter().map(|entry| Form {
            kind: entry.kind,
            open: &self.marks[entry.open.clone()],
            close: &self.marks[entry.close.clone()],
        })
    }

    fn add_pairs(&mut self, kind: Kind, list: &str) {
        let mut marks = list.split_whitespace();
        while let Some(open) = marks.next() {
            self.add(kind, open, marks.next().unwrap_or_default());
        }
    }

    /// Of two forms with the same opening mark, the one that was added first wins.
    fn add(&mut self, kind: Kind, open: &str, close: &str) {
        let [open, close] = [open, close].map(|mark| {
            let start = self.marks.len();
            self.marks.extend_from_slice(mark.as_bytes());
            start..self.marks.len()
        });

        let goes_first = |entry: &Entry| entry.open.len() >= open.len();
        let index = self.entries.partition_point(goes_first);
        self.entries.insert(index, Entry { kind, open, close });
    }
}
