//! Colours comments, strings, numbers and keywords from a language's properties alone.

use std::cmp::Reverse;
use std::rc::Rc;

use apex_lexer::{Class, Lexer, LineState, Properties, Reading};
use apex_sdk::Settings;

/// The scanner's state between two lines.
#[derive(Clone, PartialEq)]
pub struct Scanner {
    rules: Rc<Rules>,
    state: LineState,
}

#[derive(PartialEq, Eq)]
struct Rules {
    lexer: Lexer,
    /// The longest comes first.
    keywords: Vec<String>,
}

impl Scanner {
    /// Returns the state at the start of a text, if the language has comments or keywords.
    pub fn new(settings: &Settings) -> Option<Self> {
        let setting = |key: &str| settings.get(key).map(String::as_str);
        let properties = Properties {
            // Unlike an apostrophe, it has no other use in a sentence.
            prose_quotes: "\"",
            ..Properties::from_settings(setting)
        };

        let keywords = setting("language.keywords").unwrap_or_default();
        let mut keywords = Vec::from_iter(keywords.split_whitespace().map(String::from));
        keywords.sort_by_key(|keyword| Reverse(keyword.len()));

        if properties.comment.is_empty() && keywords.is_empty() {
            return None;
        }
        let lexer = Lexer::new(&properties, Reading::Local);
        Some(Self {
            rules: Rc::new(Rules { lexer, keywords }),
            state: LineState::default(),
        })
    }

    /// Calls `paint` with the end, in bytes, and the style of each part of a line.
    pub fn line(&mut self, line: &str, mut paint: impl FnMut(usize, Option<&'static str>)) {
        let mut at = 0;
        while at < line.len() {
            let region = self.state.region_at(&self.rules.lexer, line.as_bytes(), at);
            let (len, style) = match region {
                Some(region) => (region.end - at, Some(style_of(region.class))),
                None => self.rules.token(&line[at..]),
            };
            at += len;
            paint(at, style);
        }
    }

    /// Returns how deeply the position is nested, or `None` inside a comment or a string.
    pub fn depth(&self) -> Option<usize> {
        self.state.is_in_code().then_some(0)
    }
}

impl Rules {
    /// Returns the length and style of the token at the start of some code, which is not empty.
    fn token(&self, text: &str) -> (usize, Option<&'static str>) {
        if let Some(word) = self.keywords.iter().find(|it| starts_with_token(text, it)) {
            return (word.len(), Some("keyword"));
        }

        let len_while =
            |is_part: fn(char) -> bool| text.find(|c| !is_part(c)).unwrap_or(text.len());
        match text.chars().next().unwrap_or_default() {
            '0'..='9' => (len_while(|c| is_letter(c) || c == '.'), Some("number")),
            first if is_letter(first) => (len_while(continues_word), None),
            first => (first.len_utf8(), None),
        }
    }
}

const fn style_of(class: Class) -> &'static str {
    match class {
        Class::String => "string",
        Class::Comment => "comment",
    }
}

/// A token that ends with a letter does not match the start of a longer word.
fn starts_with_token(text: &str, token: &str) -> bool {
    let rest = text.strip_prefix(token);
    rest.is_some_and(|rest| !token.ends_with(is_letter) || !rest.starts_with(continues_word))
}

fn is_letter(character: char) -> bool {
    character.is_alphanumeric() || character == '_'
}

fn continues_word(character: char) -> bool {
    is_letter(character) || character == '-'
}

#[cfg(test)]
mod tests;
