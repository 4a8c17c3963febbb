//! Searching a rope in blocks, all at once and one match at a time, against one plain search.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::*;
use crate::sam::regexp::{Dialect, Regexp};
use crate::text::{Span, Text};

#[test]
fn one_match_at_a_time_gives_the_matches_of_the_search_bar() {
    let line = |n: usize| {
        format!(
            "{}é{n} <b>x</b>{}\n",
            "\n".repeat(n % 2),
            " ".repeat(n % 90)
        )
    };
    let plain: String = (0..2300).map(line).chain(["end".into()]).collect();
    assert!(plain.len() as u64 > 2 * BLOCK_COUNT);
    let windows = format!("\u{FEFF}{}", plain.replace('\n', "\r\n"));
    let texts = [Text::from(plain.as_str()), Text::from(windows.as_str())];

    for pattern in [
        "^",
        "$",
        "^$",
        r"\A.|.\z",
        r"é\d{2}\b",
        r"\B\s+é1\b",
        r" \n+é",
        "<.*?>",
        r"\r?\n",
        "é7 |é2299",
    ] {
        // One compiled pattern serves several texts, as in the command `X`.
        let mut regexp = Regexp::with_dialect(pattern, Dialect::Standard).unwrap();
        let matcher = Matcher::new(&parse(pattern, Options::default()).unwrap()).unwrap();

        for text in &texts {
            let whole = Span::new(0, text.len());
            let expected: Result<Vec<Span>, ()> =
                matcher.find_all(text, whole, usize::MAX, &|_, _| Ok(()));
            let expected = expected.unwrap();
            assert_eq!(
                regexp.find_all(text, whole, usize::MAX),
                expected,
                "{pattern}"
            );

            for index in [expected.len() - 1, expected.len() / 2, 0] {
                let at = expected[index];
                assert_eq!(regexp.find_from(text, whole, at.q0), Some(at), "{pattern}");
                if !at.is_empty() {
                    assert_eq!(regexp.find_back(text, at.q1), Some(at), "{pattern}");
                }
            }
        }
    }
}
