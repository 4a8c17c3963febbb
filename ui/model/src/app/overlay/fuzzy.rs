//! Fuzzy matching for pickers and the completion menu.

use std::borrow::Cow;
use std::cell::RefCell;

use nucleo_matcher::pattern::{AtomKind, CaseMatching, Normalization, Pattern};
use nucleo_matcher::{Config, Matcher, Utf32Str};
use unicode_normalization::{UnicodeNormalization as _, is_nfc};

thread_local! {
    /// Scratch memory, which is too large to allocate for each key.
    static MATCHER: RefCell<Matcher> = RefCell::new(Matcher::new(Config::DEFAULT.match_paths()));
}

/// Returns a text in Unicode normal form C.
pub(crate) fn composed(text: &str) -> Cow<'_, str> {
    if text.is_ascii() || is_nfc(text) {
        text.into()
    } else {
        text.nfc().collect::<String>().into()
    }
}

/// Words that must all match, in any order. Case matters only in a word with a capital letter.
#[derive(Debug, Default)]
pub(crate) struct Query(Pattern);

impl Query {
    pub(crate) fn new(text: &str) -> Self {
        Self(Pattern::new(
            &composed(text),
            CaseMatching::Smart,
            Normalization::Smart,
            AtomKind::Fuzzy,
        ))
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.0.atoms.is_empty()
    }

    /// Returns how well a text matches, if it does. Higher is better.
    pub(crate) fn score(&self, text: &str) -> Option<u32> {
        let text = composed(text);
        let mut chars = Vec::new();
        MATCHER.with_borrow_mut(|matcher| self.0.score(Utf32Str::new(&text, &mut chars), matcher))
    }

    /// Returns the indices of the grapheme clusters that match.
    pub(crate) fn indices(&self, text: &str) -> Vec<u32> {
        let mut chars = Vec::new();
        let mut indices = Vec::new();
        let text = composed(text);
        let text = Utf32Str::new(&text, &mut chars);
        let score = MATCHER.with_borrow_mut(|matcher| self.0.indices(text, matcher, &mut indices));
        score.map_or_else(Vec::new, |_| indices)
    }
}
