//! The extended syntax, CRLF and the BOM: examples, and random patterns against a naive matcher.

use alloc::collections::BTreeSet;
use alloc::format;

use super::class::{Class, Symbol};
use super::*;
use crate::dice::Dice;

fn matches(pattern: &str, dialect: Dialect, text: &str) -> String {
    let text = Text::from(text);
    let mut regexp = Regexp::with_dialect(pattern, dialect).unwrap();
    let found = regexp.find_all(&text, Span::new(0, text.len()), usize::MAX);
    found
        .iter()
        .flat_map(|at| ["<".into(), text.slice(*at), ">".into()])
        .collect()
}

#[test]
fn extended_patterns_match_what_programmers_expect() {
    for (pattern, text, expected) in [
        (r"\d+", "d 42 ٣", "<42>"),
        (r"\w+", "é_1 e\u{301}—漢", "<é_1><e\u{301}><漢>"),
        (r"[\w-]+", "a-b c", "<a-b><c>"),
        (r"[-+]\t", "-t+\t", "<+\t>"),
        (r"a\s+b", "a \r\n b", "<a \r\n b>"),
        (r"\s+$", "as \r\n\r\n\t\n", "< ><\t>"),
        (r"^a[\s\S]*b$", "a\n\nb\n", "<a\n\nb>"),
        (r"\r$", "a\rb\r\n", "<\r>"),
        (r"\r?\n", "a\r\nb\n", "<\r\n><\n>"),
        (r"[^\r\n]+$", "a\r\n", "<a>"),
        ("(?i)σk", "ΣK ς\u{212A}", "<ΣK><ς\u{212A}>"),
        ("((?i)a)b", "AB Ab", "<Ab>"),
        ("(?i)a(?-i)b|c", "AB Ab C", "<Ab>"),
        ("a{2}", "aa a{2}", "<a{2}>"),
        (r"\q[\b]", "qb", "<qb>"),
        (".", "\u{FEFF}a\u{FEFF}", "<a><\u{FEFF}>"),
    ] {
        assert_eq!(
            matches(pattern, Dialect::Extended, text),
            expected,
            "{pattern}"
        );
    }
    for pattern in ["(?i)", "(?i", "(?=a)", "(?i:)", r"[a-\d]", r"[\w", "[a-"] {
        assert!(
            Regexp::with_dialect(pattern, Dialect::Extended).is_err(),
            "{pattern}"
        );
    }
}

#[test]
fn sam_syntax_reads_escaped_letters_as_letters() {
    for dialect in [Dialect::Raw, Dialect::Sam] {
        assert_eq!(matches(r"\d\s[\w]\b\t\r", dialect, "dswbtr"), "<dswbtr>");
        assert!(Regexp::with_dialect("(?i)a", dialect).is_err());
    }
    assert_eq!(
        matches(".+", Dialect::Raw, "\u{FEFF}a\r\n"),
        "<\u{FEFF}a\r>"
    );
    assert_eq!(matches(".+", Dialect::Sam, "\u{FEFF}a\r\n"), "<a>");
}

#[test]
fn the_space_class_is_unicode_white_space() {
    let class = Class::shorthand('s');
    for c in '\0'..='\u{FFFF}' {
        assert_eq!(
            class.contains(Symbol { c, is_word: false }),
            c.is_whitespace()
        );
    }
}

#[test]
fn crlf_is_one_newline_throughout_a_long_text() {
    let text = "ab\r\n\r\né\r\n".repeat(3000);
    assert_eq!(
        matches(r"b\n\n\w\b", Dialect::Extended, &text),
        "<b\r\n\r\né>".repeat(3000)
    );
    // A backtracking matcher would never finish this.
    assert_eq!(matches(r"(?i)(\b\w*\s*)*!", Dialect::Extended, &text), "");
}

type Predicate = fn(char) -> bool;

fn is_word(c: char) -> bool {
    c == '_' || c.is_alphanumeric()
}

const SETS: [(&str, Predicate); 14] = [
    ("a", |c| c == 'a'),
    (".", |c| c != '\n'),
    (r"\n", |c| c == '\n'),
    (r"\t", |c| c == '\t'),
    (r"\d", |c| c.is_ascii_digit()),
    (r"\D", |c| !c.is_ascii_digit()),
    (r"\s", char::is_whitespace),
    (r"\S", |c| !c.is_whitespace()),
    (r"\w", is_word),
    (r"\W", |c| !is_word(c)),
    (r"[\d\s]", |c| c.is_ascii_digit() || c.is_whitespace()),
    (r"[^\W_]", char::is_alphanumeric),
    ("(?i:É)", |c| c == 'é'),
    ("(?i:[^a-c])", |c| !"aA\n".contains(c)),
];

/// A pattern that shares no code with the engine.
enum Tree {
    Set(&'static str, Predicate),
    Assertion(&'static str),
    Sequence(Box<[Self; 2]>),
    Either(Box<[Self; 2]>),
    Star(Box<Self>),
}

struct Subject {
    chars: Vec<char>,
    has_anchors: bool,
    is_backward: bool,
}

impl Tree {
    fn random(dice: &mut Dice, depth: u64) -> Self {
        let kind = dice.below(if depth == 0 { 3 } else { 9 });
        let mut child = || Self::random(dice, depth - 1);
        match kind {
            0 => Self::Assertion(dice.pick(&["(^)", "$", r"\b", r"\B"])),
            1 | 2 => {
                let (source, predicate) = dice.pick(&SETS);
                Self::Set(source, predicate)
            }
            3 => Self::Either(Box::new([child(), child()])),
            4 => Self::Star(Box::new(child())),
            _ => Self::Sequence(Box::new([child(), child()])),
        }
    }

    fn source(&self) -> String {
        match self {
            Self::Set(source, _) | Self::Assertion(source) => (*source).into(),
            Self::Sequence(pair) => pair[0].source() + &pair[1].source(),
            Self::Either(pair) => format!("({}|{})", pair[0].source(), pair[1].source()),
            Self::Star(body) => format!("(?:{})*", body.source()),
        }
    }

    /// Returns the end of every match that starts at `q`.
    fn ends(&self, subject: &Subject, q: usize) -> BTreeSet<usize> {
        let (before, after) = (
            subject.chars[..q].last().copied(),
            subject.chars.get(q).copied(),
        );
        let only = |holds: bool, end| holds.then_some(end).into_iter().collect();
        let is_boundary = before.is_some_and(is_word) != after.is_some_and(is_word);
        match self {
            Self::Set(r"\s" | r"\D" | r"\W", _) if subject.has_anchors && after == Some('\n') => {
                BTreeSet::new()
            }
            Self::Set(_, predicate) => only(after.is_some_and(predicate), q + 1),
            Self::Assertion("(^)") => only(before.is_none_or(|c| c == '\n'), q),
            Self::Assertion("$") => only(after.map_or(subject.is_backward, |c| c == '\n'), q),
            Self::Assertion(source) => only(is_boundary == (*source == r"\b"), q),
            Self::Sequence(pair) => pair[0]
                .ends(subject, q)
                .into_iter()
                .flat_map(|q| pair[1].ends(subject, q))
                .collect(),
            Self::Either(pair) => &pair[0].ends(subject, q) | &pair[1].ends(subject, q),
            Self::Star(body) => {
                let further = body.ends(subject, q).into_iter().filter(|end| *end > q);
                further
                    .flat_map(|end| self.ends(subject, end))
                    .chain([q])
                    .collect()
            }
        }
    }

    /// Returns the match that a search from `from` should find.
    fn find(&self, subject: &Subject, from: usize) -> Option<(usize, usize)> {
        let len = subject.chars.len();
        let all =
            (0..=len).flat_map(|q| self.ends(subject, q).into_iter().map(move |end| (q, end)));
        let has_boundary = self.source().to_lowercase().contains(r"\b");
        if subject.is_backward {
            all.filter(|&(_, end)| end <= from && (end > 0 || from == 0 || has_boundary))
                .max_by_key(|&(start, end)| (end, len - start))
        } else {
            all.filter(|&(start, _)| start >= from && (start < len || from == len || has_boundary))
                .max_by_key(|&(start, end)| (len - start, end))
        }
    }
}

#[test]
fn random_patterns_agree_with_a_naive_matcher() {
    let pieces = [
        "a", "a", "A", "é", "—", "_", "7", " ", "\t", "\n", "\r\n", "\r\n", "\ra",
    ];
    let mut match_count = 0;
    for seed in 0..3000 {
        let mut dice = Dice(seed);
        let tree = Tree::random(&mut dice, 3);
        let pattern = tree.source();
        let mut regexp = Regexp::with_dialect(&pattern, Dialect::Extended).unwrap();
        for is_backward in [false, true, false, true] {
            let body: String = (0..dice.below(8)).map(|_| dice.pick(&pieces)).collect();
            let text = Text::from(format!("{}{body}", dice.pick(&["", "\u{FEFF}"])).as_str());
            let positions: Vec<u64> = (0..=text.len()).filter(|q| text.align(*q) == *q).collect();
            let subject = Subject {
                chars: body.replace("\r\n", "\n").chars().collect(),
                has_anchors: pattern.contains("(^)") || pattern.contains('$'),
                is_backward,
            };
            let from = usize::try_from(dice.below(positions.len() as u64)).unwrap();
            let found = if is_backward {
                regexp.find_back(&text, positions[from])
            } else {
                regexp.find(&text, Span::new(positions[from], text.len()))
            };
            let expected = tree
                .find(&subject, from)
                .map(|(a, b)| Span::new(positions[a], positions[b]));
            assert_eq!(
                found, expected,
                "seed {seed}: {pattern} in {body:?} from {from}"
            );
            match_count += u32::from(found.is_some());
        }
    }
    assert!(match_count > 3000, "only {match_count} searches matched");
}
