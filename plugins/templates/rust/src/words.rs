//! Counts words. This module does not use apex, so ordinary unit tests can call it.

use std::cmp::Reverse;

use itertools::Itertools as _;

const LISTED: usize = 10;

/// Returns a line for each of the most frequent words. Ties are in alphabetical order.
pub fn most_frequent(text: &str) -> String {
    text.split(|c: char| !c.is_alphanumeric() && c != '_')
        .filter(|word| !word.is_empty())
        .counts()
        .into_iter()
        .k_smallest_by_key(LISTED, |&(word, count)| (Reverse(count), word))
        .map(|(word, count)| format!("{count:7} {word}\n"))
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn words_are_listed_by_their_counts() {
        let text = "b_1 (a) größer, b_1;\r\n\tgrößer b_1";
        assert_eq!(
            most_frequent(text),
            "      3 b_1\n      2 größer\n      1 a\n"
        );
    }

    #[test]
    fn no_more_than_ten_are_listed() {
        let list = most_frequent("l k j i h g f e d c b a");
        assert_eq!(list.lines().count(), 10);
        assert!(list.ends_with(" j\n"));
    }

    #[test]
    fn a_text_without_words_has_none() {
        assert_eq!(most_frequent(""), "");
        assert_eq!(most_frequent(" -\n"), "");
    }
}
