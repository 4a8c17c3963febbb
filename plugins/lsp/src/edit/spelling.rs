//! Recognizes the spellings that one name has in different places.

use percent_encoding::percent_decode_str;

use crate::text::is_word;

/// Longer texts are only compared as a whole.
const WORD_COUNT_MAX: usize = 64;

/// Returns whether two texts can be the same name. They may differ in case and punctuation, as a
/// heading and its link do, and one may have further words, as `r#type` has.
pub fn is_same_name(a: &str, b: &str) -> bool {
    if a == b {
        return true;
    }
    let (a, b) = (words(a), words(b));
    has_run(&a, &b.concat()) || has_run(&b, &a.concat())
}

fn words(text: &str) -> Vec<String> {
    let text = percent_decode_str(text).decode_utf8_lossy().to_lowercase();
    let words = text.split(|c| !is_word(c)).map(|it| it.replace('_', ""));
    words.filter(|word| !word.is_empty()).collect()
}

fn has_run(words: &[String], letters: &str) -> bool {
    words.len() <= WORD_COUNT_MAX
        && (1..=words.len()).any(|count| words.windows(count).any(|run| run.concat() == letters))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn case_punctuation_and_affixes_do_not_make_another_name() {
        for (a, b) in [
            ("Usage", "usage-1"),
            ("Getting Started!", "getting-started"),
            ("Größe ändern", "gr%C3%B6%C3%9Fe%20%C3%A4ndern"),
            ("myProp", "my-prop"),
            ("user_id", "UserID"),
            ("type", "r#type"),
            ("name", "\"name\""),
            ("$count", "count"),
            ("+", "+"),
        ] {
            assert!(is_same_name(a, b) && is_same_name(b, a), "{a} {b}");
        }
        for (a, b) in [("one", "two"), ("id", "user_id"), ("a", "+"), ("+", "-")] {
            assert!(!is_same_name(a, b) && !is_same_name(b, a), "{a} {b}");
        }
    }
}
