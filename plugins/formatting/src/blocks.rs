//! Pairs the lines of a text with what a formatter has made of them.
//!
//! A comparison of lines would merge neighbouring changes. This one compares words and punctuation,
//! and cuts wherever both texts have a line break at the same token.

use std::ops::Range;

use gix_imara_diff::{Algorithm, Diff, InternedInput};

/// Some whole lines before and after formatting. Either text may be empty.
pub(crate) struct Block<'a> {
    /// The numbers of the old lines, from 0.
    pub lines: Range<usize>,
    pub old: &'a str,
    pub new: &'a str,
}

/// The start of a line, or the end of the text.
#[derive(Clone, Copy, Default)]
struct LineStart {
    offset: usize,
    /// The number of tokens before it.
    token_count: usize,
}

/// Divides both texts completely.
pub(crate) fn blocks<'a>(old: &'a str, new: &'a str) -> Vec<Block<'a>> {
    let old_starts = line_starts(old);
    let new_starts = line_starts(new);
    let mut blocks = Vec::new();
    let mut old_lines = 0..0;
    let mut new_lines = 0..0;
    for (old_token, new_token) in common_boundaries(old, new) {
        let Some(old_cuts) = cuts(&old_starts, old_token) else {
            continue;
        };
        let Some(new_cuts) = cuts(&new_starts, new_token) else {
            continue;
        };
        for (old_cut, new_cut) in old_cuts.into_iter().zip(new_cuts) {
            old_lines = old_lines.end..old_lines.end.max(old_cut);
            new_lines = new_lines.end..new_lines.end.max(new_cut);
            if !old_lines.is_empty() || !new_lines.is_empty() {
                blocks.push(Block {
                    lines: old_lines.clone(),
                    old: slice(old, &old_starts, &old_lines),
                    new: slice(new, &new_starts, &new_lines),
                });
            }
        }
    }
    blocks
}

/// Returns the words of a text, and each other character that is not white space.
pub(crate) fn tokens(mut text: &str) -> impl Iterator<Item = &str> {
    std::iter::from_fn(move || {
        let rest = text.trim_start();
        let first = rest.chars().next()?;
        let word_len = rest
            .find(|c: char| !c.is_alphanumeric())
            .unwrap_or(rest.len());
        let (token, after) = rest.split_at(word_len.max(first.len_utf8()));
        text = after;
        Some(token)
    })
}

/// Returns the token positions of both ends of the texts, and of each token that they share.
fn common_boundaries(old: &str, new: &str) -> impl Iterator<Item = (usize, usize)> {
    // Formatters change quotation marks and case.
    let normalize = |token: &str| {
        if token == "'" {
            "\"".into()
        } else {
            token.to_lowercase()
        }
    };
    let mut input = InternedInput::default();
    input.update_before(tokens(old).map(normalize));
    input.update_after(tokens(new).map(normalize));
    let diff = Diff::compute(Algorithm::Myers, &input);
    let end = (input.before.len(), input.after.len());
    let old_kept: Vec<_> = (0..end.0)
        .filter(|it| !diff.is_removed(*it as u32))
        .collect();
    let new_kept = (0..end.1).filter(move |it| !diff.is_added(*it as u32));
    let shared = old_kept.into_iter().zip(new_kept);
    let around = shared.flat_map(|(old, new)| [(old, new), (old + 1, new + 1)]);
    [(0, 0)].into_iter().chain(around).chain([end])
}

fn line_starts(text: &str) -> Vec<LineStart> {
    let mut next = LineStart::default();
    let mut starts = vec![next];
    for line in text.split_inclusive('\n') {
        next.offset += line.len();
        next.token_count += tokens(line).count();
        starts.push(next);
    }
    starts
}

/// Returns the first and the last line that start at a token position. Those between are blank.
fn cuts(starts: &[LineStart], token: usize) -> Option<[usize; 2]> {
    let first = starts.partition_point(|it| it.token_count < token);
    let count = starts[first..]
        .iter()
        .take_while(|it| it.token_count == token)
        .count();
    (count > 0).then(|| [first, first + count - 1])
}

fn slice<'a>(text: &'a str, starts: &[LineStart], lines: &Range<usize>) -> &'a str {
    &text[starts[lines.start].offset..starts[lines.end].offset]
}
