//! Steps by words. A word is a run of characters of one class, and an empty line counts as one.
//!
//! Each step returns `None` if the text ends first, and leaves the walk where it got to.

use apex_replica::word::is_word;

use super::walk::Walk;

/// The characters that make up a word.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Size {
    /// Letters, digits and underscores, or else other characters that are not blank.
    Small,
    /// Any characters that are not blank.
    Big,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Class {
    Blank,
    Punctuation,
    Letter,
    Emoji,
    // These scripts do not put spaces between words, so a change of script ends one.
    Hiragana,
    Katakana,
    Han,
    Hangul,
}

pub(super) struct Words<'a> {
    pub(super) walk: Walk<'a>,
    size: Size,
}

impl<'a> Words<'a> {
    pub(super) const fn new(walk: Walk<'a>, size: Size) -> Self {
        Self { walk, size }
    }

    fn class(&self) -> Class {
        match self.walk.character() {
            None => Class::Blank,
            Some(c) if c.is_whitespace() && (c == '\t' || !c.is_control()) => Class::Blank,
            Some(_) if self.size == Size::Big => Class::Letter,
            Some('\u{3041}'..='\u{309f}') => Class::Hiragana,
            Some('\u{30a0}'..='\u{30ff}') => Class::Katakana,
            Some('\u{3300}'..='\u{9fff}' | '\u{f900}'..='\u{faff}' | '\u{20000}'..='\u{2fa1f}') => {
                Class::Han
            }
            Some('\u{ac00}'..='\u{d7a3}') => Class::Hangul,
            Some('\u{2600}'..='\u{27bf}' | '\u{1f1e6}'..='\u{1faff}') => Class::Emoji,
            Some(c) if is_word(c) => Class::Letter,
            Some(_) => Class::Punctuation,
        }
    }

    pub(super) fn is_blank(&self) -> bool {
        self.class() == Class::Blank
    }

    fn is_gap(&self) -> bool {
        self.is_blank() && !self.walk.is_empty_line()
    }

    /// Goes to the start of the next word, or to the end of the line if that comes first and
    /// `stays_in_line`.
    pub(super) fn next_start(&mut self, stays_in_line: bool) -> Option<()> {
        let mut class = self.class();
        let was_at_end = self.walk.is_line_end();
        self.walk.forward()?;
        if self.walk.is_text_end() && !was_at_end {
            return None;
        }
        while !(stays_in_line && (was_at_end || self.walk.is_line_end())) {
            if self.class() != class {
                class = Class::Blank;
            }
            if class == Class::Blank && !self.is_gap() || self.walk.forward().is_none() {
                break;
            }
        }
        Some(())
    }

    /// Goes to the next character that ends a word.
    pub(super) fn next_end(&mut self) -> Option<()> {
        self.walk.forward()?;
        while self.is_blank() {
            self.walk.forward()?;
        }
        self.own_end()
    }

    /// Goes to the end of the word here, or after blanks to that of the next word or empty line.
    pub(super) fn own_end(&mut self) -> Option<()> {
        if self.is_blank() {
            self.walk.forward()?;
            while self.is_gap() {
                self.walk.forward()?;
            }
        }
        let class = self.class();
        if class != Class::Blank {
            while self.class() == class {
                self.walk.forward()?;
            }
            self.walk.back();
        }
        Some(())
    }

    /// Goes to the previous character that starts a word.
    pub(super) fn previous_start(&mut self) -> Option<()> {
        self.walk.back()?;
        while self.is_gap() && self.walk.back().is_some() {}
        self.run_start();
        Some(())
    }

    /// Goes to the end of the previous word, or of the previous line if `stays_near`.
    pub(super) fn previous_end(&mut self, stays_near: bool) -> Option<()> {
        if !self.is_blank() {
            let from = self.walk.q;
            self.run_start();
            if self.walk.back().is_none() {
                return (self.walk.q != from).then_some(());
            }
        } else {
            self.walk.back()?;
        }
        while self.is_gap()
            && !(stays_near && self.walk.is_line_end())
            && self.walk.back().is_some()
        {}
        Some(())
    }

    /// Goes to the start of the word or the blanks here, within the line.
    pub(super) fn run_start(&mut self) {
        let class = self.class();
        while self.walk.left().is_some() {
            if self.class() != class {
                self.walk.forward();
                break;
            }
        }
    }
}
