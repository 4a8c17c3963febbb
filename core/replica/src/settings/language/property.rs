//! The properties that describe a language.

/// Declares the enum with each variant's key, and its doc comment as help.
macro_rules! properties {
    ($(#[doc = $help:literal] $name:ident = $key:literal,)*) => {
        /// A property of a language. A list is separated by spaces.
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        pub enum Property {
            $(#[doc = $help] $name,)*
        }

        impl Property {
            /// Every property, in the order of the manual.
            pub const ALL: &[Self] = &[$(Self::$name),*];

            /// Returns the end of its setting, `language.NAME.KEY`.
            #[must_use]
            pub const fn key(self) -> &'static str {
                match self {
                    $(Self::$name => $key,)*
                }
            }

            /// Returns its description, in Markdown.
            #[must_use]
            pub const fn help(self) -> &'static str {
                match self {
                    $(Self::$name => $help.trim_ascii(),)*
                }
            }
        }
    };
}

properties! {
    /// File extensions, without the dot.
    Extensions = "extensions",
    /// File names, with `*` and `?`. A pattern with a slash matches the whole path.
    Files = "files",
    /// Programs in a `#!` line, without a version.
    Interpreters = "interpreters",
    /// Other names, for modelines, fenced code and `Language`.
    Aliases = "aliases",
    /// Extensions of other languages that mean this one if the text has a marker.
    SharedExtensions = "shared-extensions",
    /// Words that start a line only in this language.
    Markers = "markers",
    /// The language that supplies the properties below, where this one has none.
    Like = "like",
    /// The mark that starts a comment.
    Comment = "comment",
    /// The mark that ends that comment, if the end of the line does not.
    CommentEnd = "comment-end",
    /// The two marks of a block comment, if there is one besides.
    BlockComment = "block-comment",
    /// The quotes of strings that can span lines. `"` and `'` end with their line otherwise.
    LongStrings = "long-strings",
    /// The opening and closing marks of each kind of string without escapes.
    RawStrings = "raw-strings",
    /// The letters that can precede a quote.
    StringPrefixes = "string-prefixes",
    /// `on` if `'` quotes only a single character, and has other uses.
    CharLiterals = "char-literals",
    /// `on` if regular expressions are written between slashes.
    RegexLiterals = "regex-literals",
    /// `on` if it has here-documents, as in `<<EOF`.
    Heredocs = "heredocs",
    /// The brackets and quotes that are closed automatically. The default is all.
    AutoClose = "auto-close",
    /// `braces` if statements are as in C, `offside` as in Python, or `entries` as in YAML.
    Statements = "statements",
    /// Words that start a block when they start a line.
    OpensWith = "opens-with",
    /// Words that start a block anywhere in a line, and marks that do at its end.
    OpensAfter = "opens-after",
    /// Words that end a block.
    ClosesWith = "closes-with",
    /// `on` if further arguments are aligned with the first.
    AlignsArguments = "aligns-arguments",
    /// The least indentation of a wrapped expression, in spaces.
    ContinuationWidth = "continuation-width",
    /// `on` if `case` is not indented within its `switch`.
    FlushCases = "flush-cases",
    /// `on` if a line that starts with `#` is a directive, without indentation.
    Directives = "directives",
    /// `on` if it has tags as in HTML, with scripts and styles.
    Tags = "tags",
    /// `on` if expressions can be JSX elements.
    Jsx = "jsx",
    /// `on` if it has fenced code as in Markdown.
    Fences = "fences",
    /// The indentation of a file that has none yet: `tabs`, or a number of spaces.
    IndentUnit = "indent.unit",
    /// `on` if only tabs are valid indentation.
    NeedsTabs = "needs-tabs",
    /// `on` if the text is mostly sentences, so that an apostrophe is not closed.
    Prose = "prose",
    /// Words that are coloured as keywords if it has no grammar.
    Keywords = "keywords",
    /// The width to which paragraphs are refilled.
    ReflowWidth = "reflow.width",
    /// The name of its formatter.
    Formatter = "formatter",
    /// `off` if the formatter runs only on request, even with `FormatOnSave`.
    FormatOnSave = "format-on-save",
    /// Its language servers. Of alternatives, the first that is installed is used.
    Servers = "servers",
}

impl Property {
    /// Returns the property with this key.
    #[must_use]
    pub fn parse(key: &str) -> Option<Self> {
        Self::ALL.iter().copied().find(|it| it.key() == key)
    }

    /// Returns whether it decides which files have the language. Settings add to such a property
    /// instead of replacing it, and it is never inherited.
    #[must_use]
    pub const fn identifies(self) -> bool {
        matches!(
            self,
            Self::Extensions
                | Self::Files
                | Self::Interpreters
                | Self::Aliases
                | Self::SharedExtensions
                | Self::Markers
        )
    }
}
