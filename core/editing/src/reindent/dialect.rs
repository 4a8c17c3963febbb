//! The languages whose indentation takes more than lists of words, and how their lines are read.

use alloc::vec::Vec;

use apex_replica::settings::language::Property;
use memchr::memmem;

use crate::code::is_word_byte;
use crate::syntax::Syntax;

/// A built-in language with rules of its own, which also apply to the languages that are like it.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Dialect {
    Ruby,
    Elixir,
    Shell,
    CMake,
    Make,
    Nix,
    Haskell,
    Svelte,
    Handlebars,
}

/// A word of a statement, with the text around it.
pub(super) struct Word<'a> {
    pub(super) before: &'a [u8],
    pub(super) text: &'a [u8],
    pub(super) after: &'a [u8],
}

impl Dialect {
    pub(super) fn of(syntax: Syntax<'_>) -> Option<Self> {
        // Make, Nix and Haskell have no lists of words, unless settings replace their rules.
        let lists = [
            Property::OpensWith,
            Property::OpensAfter,
            Property::ClosesWith,
        ];
        let has_lists = || lists.iter().any(|list| !syntax.get(*list).is_empty());

        syntax.lineage().find_map(|name| match name {
            "make" | "nix" | "haskell" if has_lists() => None,
            "ruby" => Some(Self::Ruby),
            "elixir" => Some(Self::Elixir),
            "bash" => Some(Self::Shell),
            "cmake" => Some(Self::CMake),
            "make" => Some(Self::Make),
            "nix" => Some(Self::Nix),
            "haskell" => Some(Self::Haskell),
            "svelte" => Some(Self::Svelte),
            "handlebars" => Some(Self::Handlebars),
            _ => None,
        })
    }

    /// Returns the operators that continue a statement when they end a line.
    pub(super) const fn trailing_operators(self) -> &'static [&'static str] {
        match self {
            Self::Ruby => &[
                " =", "||=", "+=", "&&", " ||", " +", " -", " and", " or", "\\",
            ],
            Self::Elixir => &[
                " =", " <-", " ::", "&&", "||", " +", " -", "++", "<>", " and", " or",
            ],
            Self::Shell => &["&&", "|", "\\"],
            _ => &[],
        }
    }

    /// Rules out the other uses of a keyword, as in `a.class`, `:end`, `do:` and `echo done`.
    pub(super) fn can_be_keyword(self, word: &Word<'_>) -> bool {
        let before = word.before.trim_ascii_end();
        let is_in_name = matches!(word.before.last(), Some(b'.' | b':' | b'@' | b'$'))
            || matches!(word.after.first(), Some(b':' | b'?' | b'!' | b'=' | b'-'));
        let is_in_place = match self {
            Self::Shell => before.last().is_none_or(|last| b";&|)\n".contains(last)),
            Self::CMake => before.is_empty(),
            _ => last_token(before) != b"def",
        };
        is_in_place && !is_in_name
    }

    /// Returns whether a word that usually opens a block at the start of a line opens one here.
    pub(super) fn opens_at(self, word: &Word<'_>) -> bool {
        let previous = word.before.trim_ascii_end().last();
        match (self, word.text) {
            (Self::Ruby, b"def") => !is_endless(word.after),
            (Self::Ruby, b"class" | b"module" | b"begin" | b"case" | b"for") => true,
            // After an operand, these are modifiers.
            (Self::Ruby, b"if" | b"unless" | b"while" | b"until") => {
                previous.is_none_or(|last| b"=,;|&<+".contains(last))
            }
            _ => previous.is_none(),
        }
    }

    /// Returns whether a line of a template starts a block that it does not end.
    pub(super) fn opens_section(self, line: &[u8]) -> bool {
        let [open, middle, close] = match self {
            Self::Svelte => ["{#", "{:", "{/"],
            Self::Handlebars => ["{{#", "{{else", "{{/"],
            _ => return false,
        };
        let count = |mark: &str| memmem::find_iter(line, mark).count();
        count(open) + usize::from(line.starts_with(middle.as_bytes())) > count(close)
    }
}

/// Returns whether the text after Ruby's `def` is like `f(a) = 1`, which has no `end`.
fn is_endless(definition: &[u8]) -> bool {
    let definition = definition.trim_ascii_start();
    let name = definition.iter().take_while(|byte| !b" (".contains(byte));
    let rest = definition[name.count()..].trim_ascii_start();
    let body = rest.strip_prefix(b"()").unwrap_or(rest);
    body.trim_ascii_start().starts_with(b"=")
}

pub(super) fn words(text: &[u8]) -> impl Iterator<Item = Word<'_>> {
    let mut start = 0;
    text.split(|byte| !is_word_byte(*byte))
        .map(move |word| {
            let before = &text[..start];
            start += word.len() + 1;
            Word {
                before,
                text: word,
                after: &text[start - 1..],
            }
        })
        .filter(|word| !word.text.is_empty())
}

pub(super) fn has_word(text: &[u8], wanted: &str) -> bool {
    words(text).any(|word| word.text == wanted.as_bytes())
}

/// Returns the text after the last blank.
pub(super) fn last_token(text: &[u8]) -> &[u8] {
    text.rsplit(u8::is_ascii_whitespace).next().unwrap_or(text)
}

/// Returns the outline of masked code: the code without its margin and the contents of brackets.
pub(super) fn outline(masked: &[u8]) -> Vec<u8> {
    // A pattern of the shell ends with a parenthesis that closes nothing.
    let mut closers = Vec::new();
    let is_outside = |byte: &u8| {
        closers.pop_if(|closer| *closer == *byte);
        let is_outside = closers.is_empty();
        match byte {
            b'(' => closers.push(b')'),
            b'[' => closers.push(b']'),
            b'{' => closers.push(b'}'),
            _ => {}
        }
        is_outside
    };
    let bytes = masked.trim_ascii().iter().copied();
    bytes.filter(is_outside).collect()
}

/// Like [`outline`], for a line that is being typed and so is not masked yet.
pub(super) fn typed_outline(line: &[u8], comment: &str) -> Vec<u8> {
    let mut masked = Vec::new();
    let mut is_in_string = false;
    let mut is_escaped = false;
    for (at, &byte) in line.iter().enumerate() {
        if !is_in_string && line[at..].starts_with(comment.as_bytes()) {
            break;
        }
        is_in_string ^= byte == b'"' && !is_escaped;
        is_escaped = byte == b'\\' && !is_escaped;
        masked.push(if is_in_string { b'"' } else { byte });
    }
    outline(&masked)
}
