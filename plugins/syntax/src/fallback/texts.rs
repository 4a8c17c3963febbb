//! Colours text that is not a whole buffer: embedded code, previews and popups.

use std::cell::RefCell;
use std::ops::Range;
use std::time::Duration;

use apex_sdk::Rope;
use syntax_engine::highlight::Run;

use super::choice;
use super::segments::{Segments, Text};

/// How long the text before the wanted range is parsed.
const WAIT: Duration = Duration::from_millis(50);
/// A shorter text is parsed again whenever it is painted.
const RETAINED_LEN_MIN: usize = 2048;

thread_local! {
    /// The last longer text. The next one is usually the same, or differs by one edit.
    static LAST: RefCell<Option<(String, Segments)>> = const { RefCell::new(None) };
}

/// Returns the styles of a range of code points.
pub fn runs(language: &str, text: &str, chars: &Range<usize>) -> Vec<Run> {
    let Some(lexer) = choice::lexer(language, None) else {
        return Vec::new();
    };
    if text.len() < RETAINED_LEN_MIN {
        return Segments::new(lexer).runs(&Rope::from(text), chars, WAIT);
    }
    let last = LAST.take().filter(|(_, old)| old.starts_with(&lexer));
    let (old, mut segments) = last.unwrap_or_else(|| (String::new(), Segments::new(lexer)));
    let (replaced, count) = difference(&old, text);
    segments.edit(replaced, count);
    let runs = segments.runs(&Rope::from(text), chars, WAIT);
    LAST.set(Some((text.into(), segments)));
    runs
}

/// Returns the range of `old` that was replaced, and the length of its replacement.
fn difference(old: &str, new: &str) -> (Range<usize>, usize) {
    let is_same = |(old, new): &(char, char)| old == new;
    let [old_count, new_count] = [old, new].map(|text| text.chars().count());
    let head = old.chars().zip(new.chars()).take_while(is_same).count();
    let ends = old.chars().rev().zip(new.chars().rev());
    let ends = ends.take(old_count.min(new_count) - head);
    let tail = ends.take_while(is_same).count();
    (head..old_count - tail, new_count - tail - head)
}

impl Text for Rope {
    fn count(&self) -> usize {
        self.len_chars()
    }

    fn part(&self, at: Range<usize>) -> String {
        self.slice(at).into()
    }
}
