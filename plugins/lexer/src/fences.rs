//! Finds the code in Markdown, whose blanks are data like those of a string.

use alloc::vec::Vec;
use core::ops::Range;

/// Returns the fenced code of Markdown, each from the line feed of its opening fence.
#[must_use]
pub fn fenced_code(text: &[u8]) -> Vec<Range<usize>> {
    let mut blocks = Vec::new();
    let mut open: Option<(&[u8], usize)> = None;
    let mut end = 0;
    for line in text.split_inclusive(|byte| *byte == b'\n') {
        let start = end;
        end += line.len();

        // A fence can be in a quotation or a list.
        let is_lead = |byte: &&u8| b" \t>-+*.)".contains(byte) || byte.is_ascii_digit();
        let (lead, rest) = line.split_at(line.iter().take_while(is_lead).count());
        let mark = rest.first().filter(|mark| b"`~".contains(mark));
        let (fence, info) =
            rest.split_at(rest.iter().take_while(|byte| Some(*byte) == mark).count());

        let is_bare =
            info.trim_ascii().is_empty() && lead.iter().all(|byte| b" \t>".contains(byte));
        match open {
            Some((opening, from)) if is_bare && fence.starts_with(opening) => {
                blocks.push(from..start);
                open = None;
            }
            None if fence.len() >= 3 && !info.contains(&b'`') => open = Some((fence, end - 1)),
            _ => {}
        }
    }
    blocks.extend(open.map(|(_, from)| from..text.len()));
    blocks
}
