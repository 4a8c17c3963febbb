//! Finds here-documents, which start after the line that announces them with `<<WORD`.

use alloc::collections::BTreeSet;
use alloc::vec::Vec;

use crate::lexer::HEREDOC_LEN_MAX;
use crate::reading::Reading;
use crate::region::{Class, Region};
use crate::words::split_word;

/// The characters between `<<` and the word, as in `<<-'EOF'` and PHP's `<<<EOT`.
const MODIFIERS: &[u8] = b"<-~ '\"\\";
/// Keeps the time linear in a line that has nothing but `<< << <<`.
const MODIFIER_COUNT_MAX: usize = 256;

/// The here-documents of one text.
#[derive(Debug)]
pub(crate) struct Heredocs<'a> {
    text: &'a [u8],
    reading: Reading,
    /// The words of those that start after the current line.
    announced: Vec<&'a [u8]>,
    /// The word of each line that could end one, and the offset after it. A whole reading lists
    /// them on first use, as each `<<` that is an operator would cost a search to the text's end.
    terminators: Option<BTreeSet<(&'a [u8], usize)>>,
}

impl<'a> Heredocs<'a> {
    pub(crate) const fn new(text: &'a [u8], reading: Reading) -> Self {
        Self {
            text,
            reading,
            announced: Vec::new(),
            terminators: None,
        }
    }

    /// Notes the here-document that is announced at an offset in code, if one is.
    pub(crate) fn announce(&mut self, at: usize) {
        let (before, rest) = self.text.split_at(at);
        if !rest.starts_with(b"<<") || before.ends_with(b"<") {
            return;
        }

        let near = rest.iter().take(MODIFIER_COUNT_MAX);
        let mark_len = near.take_while(|byte| MODIFIERS.contains(byte)).count();
        let (word, _) = split_word(&rest[mark_len..]);
        if !word.is_empty() {
            self.announced.push(word);
        }
    }

    /// Returns all that the line before a line feed has announced, as one region.
    pub(crate) fn after_line(&mut self, feed: usize) -> Option<Region> {
        let mut region = Region {
            class: Class::String,
            start: feed,
            end: feed,
            mark_lens: [0, 0],
            spans_lines: true,
        };

        for index in 0..self.announced.len() {
            // Without a line that has only the word, `<<` was an operator.
            let word = self.announced[index];
            if let Some(end) = self.end_of(word, feed, region.end) {
                region.end = end;
                region.mark_lens[1] = word.len();
            }
        }
        self.announced.clear();

        region.is_closed().then_some(region)
    }

    /// Returns the offset after the first line with a word that ends after the offset `after`.
    fn end_of(&mut self, word: &'a [u8], feed: usize, after: usize) -> Option<usize> {
        let text = self.text;
        if self.reading == Reading::Local {
            let near = &text[..text.len().min(feed + HEREDOC_LEN_MAX)];
            let mut later = terminators(near, after);
            return later.find(|(own, _)| *own == word).map(|(_, end)| end);
        }

        let all = self.terminators.get_or_insert_with(|| {
            // Collecting would sort, which adds much code to the browser's module.
            let mut all = BTreeSet::new();
            all.extend(terminators(text, feed));
            all
        });
        let mut later = all.range((word, after + 1)..=(word, usize::MAX));
        later.next().map(|(_, end)| *end)
    }
}

/// Returns the lines from an offset that could end a here-document: the word of each, and the
/// offset after that word.
fn terminators(text: &[u8], start: usize) -> impl Iterator<Item = (&[u8], usize)> {
    let mut end = start;
    let lines = text[start..].split_inclusive(|byte| *byte == b'\n');
    lines.filter_map(move |line| {
        end += line.len();
        let (word, rest) = split_word(line.trim_ascii_start());

        // In PHP, the statement can end on the same line.
        let is_alone = rest.trim_ascii().iter().all(|byte| b";,)".contains(byte));
        (is_alone && !word.is_empty()).then_some((word, end - rest.len()))
    })
}
