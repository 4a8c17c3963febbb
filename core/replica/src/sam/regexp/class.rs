//! Sets of code points: bracket expressions, `.`, and shorthands such as `\w`.

use alloc::vec::Vec;

use regex_syntax::hir::{ClassUnicode, ClassUnicodeRange};

/// The Unicode `White_Space` property.
const SPACES: [(char, char); 10] = [
    ('\t', '\r'),
    (' ', ' '),
    ('\u{85}', '\u{85}'),
    ('\u{A0}', '\u{A0}'),
    ('\u{1680}', '\u{1680}'),
    ('\u{2000}', '\u{200A}'),
    ('\u{2028}', '\u{2029}'),
    ('\u{202F}', '\u{202F}'),
    ('\u{205F}', '\u{205F}'),
    ('\u{3000}', '\u{3000}'),
];

/// A code point as a pattern sees it.
///
/// Word characters form about 800 ranges. A flag keeps them out of the automaton's alphabet.
#[derive(Clone, Copy, Debug)]
pub(super) struct Symbol {
    pub(super) c: char,
    pub(super) is_word: bool,
}

/// A set of code points. The default is the empty set.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Class {
    /// Inclusive ranges, in any order.
    pub(super) ranges: Vec<(char, char)>,
    has_word: bool,
    has_non_word: bool,
    is_negated: bool,
}

impl Class {
    /// Returns the class of `\d`, `\s`, `\w` or one of their capitals.
    pub(super) fn shorthand(letter: char) -> Self {
        let mut class = Self::default();
        class.add_shorthand(letter);
        class
    }

    /// Returns the class of all other code points, except the newline.
    pub(super) fn negated(self) -> Self {
        Self {
            is_negated: true,
            ..self
        }
    }

    pub(super) fn add_shorthand(&mut self, letter: char) {
        let mut set = match letter {
            'w' => return self.has_word = true,
            'W' => return self.has_non_word = true,
            'd' | 'D' => unicode_set(&[('0', '9')]),
            _ => unicode_set(&SPACES),
        };
        if letter.is_ascii_uppercase() {
            set.negate();
        }
        self.add_set(&set);
    }

    pub(super) fn add_range(&mut self, first: char, last: char, ignores_case: bool) {
        if !ignores_case || first > last {
            return self.ranges.push((first, last));
        }
        let mut set = unicode_set(&[(first, last)]);
        set.case_fold_simple();
        self.add_set(&set);
    }

    fn add_set(&mut self, set: &ClassUnicode) {
        self.ranges
            .extend(set.iter().map(|range| (range.start(), range.end())));
    }

    pub(super) fn contains(&self, Symbol { c, is_word }: Symbol) -> bool {
        let has_kind = if is_word {
            self.has_word
        } else {
            self.has_non_word
        };
        let is_in = has_kind || self.ranges.iter().any(|(a, b)| *a <= c && c <= *b);
        if self.is_negated {
            !is_in && c != '\n'
        } else {
            is_in
        }
    }

    /// Returns whether [`Self::contains`] depends on [`Symbol::is_word`].
    pub(super) const fn uses_words(&self) -> bool {
        self.has_word || self.has_non_word
    }

    /// Returns the only code point of the class, if it has exactly one.
    pub(super) fn single(&self) -> Option<char> {
        match self.ranges[..] {
            [(a, b)] if a == b && !self.is_negated && !self.uses_words() => Some(a),
            _ => None,
        }
    }
}

fn unicode_set(ranges: &[(char, char)]) -> ClassUnicode {
    ClassUnicode::new(ranges.iter().map(|(a, b)| ClassUnicodeRange::new(*a, *b)))
}
