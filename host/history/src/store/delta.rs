//! The stored form of contents: their difference from other contents, which may be empty.
//!
//! A delta is a postcard sequence of (start, end, replacement) in ascending order, deflated.

use std::ops::Range;

use apex_replica::stored::history::CONTENTS_LEN_MAX;
use apex_replica::text::diff;
use miniz_oxide::deflate::compress_to_vec;
use miniz_oxide::inflate::decompress_to_vec_with_limit;

const COMPRESSION_LEVEL: u8 = 3;
/// Compressing less would gain nothing.
const COMPRESSED_LEN_MIN: usize = 64;

type Replacement<'a> = (usize, usize, &'a [u8]);

#[derive(Debug, Default)]
pub(crate) struct Delta<'a> {
    replacements: Vec<Replacement<'a>>,
    /// The numbers of lines.
    pub(crate) added: u64,
    pub(crate) removed: u64,
}

impl<'a> Delta<'a> {
    /// Returns the delta from nothing.
    pub(crate) fn whole(new: &'a [u8]) -> Self {
        Self {
            replacements: vec![(0, 0, new)],
            added: line_count(new),
            removed: 0,
        }
    }

    pub(crate) fn between(old: &[u8], new: &'a [u8]) -> Self {
        let mut delta = Self::default();
        let mut old_text = Latin1::new(old);
        let mut new_text = Latin1::new(new);
        for change in diff::changed_lines(&old_text.text, &new_text.text) {
            let removed = old_text.next_range(change.old);
            let added = new_text.next_range(change.new);
            delta.replace(removed.start, &old[removed], &new[added]);
        }
        delta
    }

    fn replace(&mut self, start: usize, old: &[u8], new: &'a [u8]) {
        self.removed += line_count(old);
        self.added += line_count(new);
        // A minified file is one line.
        let prefix = old.iter().zip(new).take_while(|(a, b)| a == b).count();
        let ends = old[prefix..].iter().rev().zip(new[prefix..].iter().rev());
        let suffix = ends.take_while(|(a, b)| a == b).count();
        let end = start + old.len() - suffix;
        self.replacements
            .push((start + prefix, end, &new[prefix..new.len() - suffix]));
    }

    /// Returns the number of bytes that it does not share with the old contents.
    pub(crate) fn new_len(&self) -> usize {
        self.replacements.iter().map(|(.., new)| new.len()).sum()
    }

    pub(crate) fn encode(&self) -> Vec<u8> {
        let bytes = postcard::to_vec(&self.replacements).expect("a delta always encodes");
        let is_short = bytes.len() < COMPRESSED_LEN_MIN;
        compress_to_vec(&bytes, if is_short { 0 } else { COMPRESSION_LEVEL })
    }
}

/// Returns `None` if the delta is damaged.
pub(crate) fn apply(old: &[u8], encoded: &[u8]) -> Option<Vec<u8>> {
    // Positions can take more room than the lines that they replace.
    let len_max = usize::try_from(CONTENTS_LEN_MAX * 16).ok()?;
    let bytes = decompress_to_vec_with_limit(encoded, len_max).ok()?;
    let replacements: Vec<Replacement<'_>> = postcard::from_bytes(&bytes).ok()?;
    let mut new = Vec::with_capacity(old.len() + bytes.len());
    let mut offset = 0;
    for (start, end, replacement) in replacements {
        new.extend_from_slice(old.get(offset..start)?);
        new.extend_from_slice(replacement);
        offset = end.max(start);
    }
    new.extend_from_slice(old.get(offset..)?);
    Some(new)
}

/// Any bytes as a text that can be compared, with one character for each.
struct Latin1 {
    text: String,
    /// The end of the last range, in the text and in the bytes.
    position: (usize, usize),
}

impl Latin1 {
    fn new(bytes: &[u8]) -> Self {
        Self {
            text: encoding_rs::mem::decode_latin1(bytes).into_owned(),
            position: (0, 0),
        }
    }

    /// Converts a range of the text, which follows the previous one, to a range of the bytes.
    fn next_range(&mut self, range: Range<usize>) -> Range<usize> {
        let (in_text, in_bytes) = self.position;
        let start = in_bytes + self.text[in_text..range.start].chars().count();
        let end = start + self.text[range.clone()].chars().count();
        self.position = (range.end, end);
        start..end
    }
}

fn line_count(bytes: &[u8]) -> u64 {
    bytes.split_inclusive(|byte| *byte == b'\n').count() as u64
}
