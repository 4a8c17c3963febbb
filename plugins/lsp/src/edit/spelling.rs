//! Recognizes the spellings that one name has in different places.
//!
//! They may differ in case and punctuation, as a heading and its link do, or `myProp` and
//! `my-prop`.

use crate::text::is_word;

pub struct Name {
    pub text: String,
    parts: Vec<String>,
    letters: String,
}

impl Name {
    pub fn new(text: &str) -> Self {
        let parts = parts(text);
        Self {
            text: text.into(),
            letters: parts.concat(),
            parts,
        }
    }

    /// Returns whether a text has the whole name, even inside a longer one such as `getName`.
    pub fn is_in(&self, text: &str) -> bool {
        if self.letters.is_empty() {
            return !self.text.is_empty() && text.contains(&self.text);
        }
        has_run(&parts(text), &self.letters)
    }

    /// Returns whether a token is the name, or some of its parts or punctuation.
    pub fn includes(&self, token: &str) -> bool {
        match parts(token).concat().as_str() {
            "" => self.text.contains(token),
            letters => has_run(&self.parts, letters),
        }
    }
}

/// Returns the words of a text, and each other character that is not white space.
pub fn tokens(mut text: &str) -> impl Iterator<Item = &str> {
    std::iter::from_fn(move || {
        let rest = text.trim_start();
        let first = rest.chars().next()?;
        let word_len = rest.find(|c| !is_word(c)).unwrap_or(rest.len());
        let (token, after) = rest.split_at(word_len.max(first.len_utf8()));
        text = after;
        Some(token)
    })
}

/// Splits a text at punctuation and before capitals, and returns the pieces in lower case.
pub fn parts(text: &str) -> Vec<String> {
    let mut parts: Vec<String> = Vec::new();
    let mut previous = None::<char>;
    for c in text.chars() {
        if c == '_' || !is_word(c) {
            previous = None;
            continue;
        }

        let continues = previous.is_some_and(|last| last.is_uppercase() || !c.is_uppercase());
        match parts.last_mut() {
            Some(part) if continues => part.extend(c.to_lowercase()),
            _ => parts.push(c.to_lowercase().collect()),
        }
        previous = Some(c);
    }
    parts
}

/// Returns whether some consecutive parts spell exactly these letters.
fn has_run(parts: &[String], letters: &str) -> bool {
    (0..parts.len()).any(|start| {
        let mut rest = letters;
        for part in &parts[start..] {
            match rest.strip_prefix(part.as_str()) {
                Some("") => return true,
                Some(after) => rest = after,
                None => break,
            }
        }
        false
    })
}
