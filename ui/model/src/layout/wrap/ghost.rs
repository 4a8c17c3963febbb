//! Ghost text that does not fit in its row.
//!
//! Rows are identified by positions, and ghost text has none of its own. So its row stays one row,
//! whose columns start again after the ghost text, and is divided only on the screen: into a head,
//! virtual lines, and a tail with the end of the ghost text and the clusters after it.

use super::decor::Virtual;

/// The further screen rows that ghost text adds to a row.
#[derive(Clone, Debug)]
pub(super) struct Spill<'a> {
    /// The position of the cluster after the ghost text. A cursor there is in the head.
    pub(super) q: u64,
    /// The column where the ghost text starts.
    pub(super) column: u16,
    pub(super) lines: Vec<Virtual<'a>>,
    /// The index of the tail's first inlay. At the end of a line there is no tail.
    pub(super) tail: Option<usize>,
}

impl Spill<'_> {
    pub(super) fn height(&self) -> usize {
        self.lines.len() + usize::from(self.tail.is_some())
    }
}

/// Breaks a text that starts at `column` into at least one row, after blanks where it can. Returns
/// each row's text and width. `clusters` gives the code points and cells of a line's clusters.
pub(super) fn wrap<'a, I: Iterator<Item = (u32, u16)>>(
    text: &'a str,
    mut column: u16,
    width: u16,
    clusters: impl Fn(&'a str) -> I,
) -> Vec<(&'a str, u16)> {
    let mut rows = Vec::new();
    for line in text.split('\n') {
        let mut rest = line.strip_suffix('\r').unwrap_or(line);
        loop {
            let (mut len, mut used) = (0, 0);
            let mut word = None;
            for (count, cells) in clusters(rest) {
                if cells > width - column - used && column + used > 0 {
                    (len, used) = word.unwrap_or((len, used));
                    break;
                }
                let chars = rest[len..].chars().take(count as usize);
                len += chars.map(char::len_utf8).sum::<usize>();
                used += cells.min(width);
                if rest[..len].ends_with(' ') {
                    word = Some((len, used));
                }
            }
            rows.push((&rest[..len], used));
            rest = &rest[len..];
            column = 0;
            if rest.is_empty() {
                break;
            }
        }
    }
    rows
}
