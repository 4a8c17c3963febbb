//! Decides which windows of a column give up rows for one that needs them.

use apex_replica::sort::Sort;

/// The height, with its tag, below which a window is too small to work in.
pub(crate) const USABLE_ROWS: u16 = 6;
/// A long file asks for this height, or for two thirds of a tall column.
const FILE_ROWS: u16 = 20;

/// What a window shows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Content {
    File,
    Output,
    Terminal,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Pane {
    pub(crate) content: Content,
    /// Its height: 1 shows only the tag, and 0 hides it.
    pub(crate) rows: u16,
    /// The height that would show all of its text.
    pub(crate) needed: u16,
    /// Larger for windows that were used more recently.
    pub(crate) used: u64,
    /// Whether it must keep a usable height.
    pub(crate) is_protected: bool,
}

impl Pane {
    fn is_file(&self) -> bool {
        self.content == Content::File
    }

    /// Returns the height that it asks for in a column of `total` rows.
    pub(crate) fn wanted(&self, total: u16) -> u16 {
        let rows = match self.content {
            Content::File => self
                .needed
                .clamp(FILE_ROWS / 2, FILE_ROWS.max(total / 3 * 2)),
            Content::Output => total / 5 * 2 + 1,
            Content::Terminal => total / 2,
        };
        rows.max(USABLE_ROWS)
    }
}

/// Grows `target` to `wanted` rows if possible. Empty rows go first, then those of the least
/// recently used windows. Files replace files and output replaces output.
pub(crate) fn grow(panes: &mut [Pane], target: usize, wanted: u16) {
    let total: u16 = panes.iter().map(|pane| pane.rows).sum();
    let own = panes[target];
    let donors = by_age(panes, target);
    let open = donors
        .iter()
        .filter(|index| panes[**index].rows > 1)
        .count();
    let even = total / u16::try_from(open + 1).unwrap_or(u16::MAX);
    let latest_other = donors
        .iter()
        .map(|index| panes[*index])
        .filter(|pane| pane.rows > 1 && pane.is_file() != own.is_file())
        .map(|pane| pane.used)
        .max();
    let mut take = |goal: u16, floor: &dyn Fn(&Pane) -> u16| {
        for index in &donors {
            let spare = panes[*index].rows.saturating_sub(floor(&panes[*index]));
            let taken = spare.min(goal.saturating_sub(panes[target].rows));
            panes[*index].rows -= taken;
            panes[target].rows += taken;
        }
    };
    let ideal = if own.is_file() && own.rows <= USABLE_ROWS / 2 {
        own.needed.max(even)
    } else {
        0
    };
    take(wanted.max(ideal), &|pane| match pane.content {
        Content::File => pane.needed.max(USABLE_ROWS),
        Content::Output | Content::Terminal => pane.needed.max(pane.wanted(total)),
    });
    take(wanted.max(ideal).min(even), &|_| FILE_ROWS);
    take(wanted, &|pane| match pane.is_file() == own.is_file() {
        true if !pane.is_protected => 1,
        _ => u16::MAX,
    });
    // In a crowded column, only the latest window of the other kind stays open.
    take(wanted.min(total / 2), &|pane| {
        if !pane.is_protected && Some(pane.used) < latest_other {
            1
        } else {
            u16::MAX
        }
    });
    take(wanted, &|pane| match pane.is_file() {
        true if pane.is_protected => (total / 2).max(USABLE_ROWS),
        true if own.is_file() => 1,
        _ => (total / 3).max(USABLE_ROWS),
    });
    take(USABLE_ROWS, &|pane| {
        if pane.is_protected { USABLE_ROWS } else { 1 }
    });
    take(USABLE_ROWS, &|pane| {
        if pane.is_protected { USABLE_ROWS } else { 0 }
    });
    take(u16::MAX, &|pane| match pane.rows {
        ..USABLE_ROWS if !pane.is_protected => 1,
        rows => rows,
    });
    limit_tags(panes, target);
}

/// Hides all but the most recently used collapsed windows, and gives their rows to `heir`.
pub(crate) fn limit_tags(panes: &mut [Pane], heir: usize) {
    let total: u16 = panes.iter().map(|pane| pane.rows).sum();
    let mut tags = by_age(panes, heir);
    tags.retain(|index| panes[*index].rows == 1);
    for index in tags.into_iter().rev().skip((total / 10).clamp(2, 4).into()) {
        panes[index].rows = 0;
        panes[heir].rows += 1;
    }
}

/// Returns the visible panes other than `except`, least recently used first.
fn by_age(panes: &[Pane], except: usize) -> Vec<usize> {
    let mut indices: Vec<_> = (0..panes.len())
        .filter(|index| *index != except && panes[*index].rows > 0)
        .collect();
    indices.order_by_key(|index| (panes[*index].is_protected, panes[*index].used));
    indices
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn old_output_collapses_for_a_file() {
        let pane = |content, rows, used| Pane {
            content,
            rows,
            needed: 99,
            used,
            is_protected: content == Content::File,
        };
        let mut panes = [
            pane(Content::File, 1, 3),
            pane(Content::Output, 12, 1),
            pane(Content::Output, 9, 2),
        ];
        grow(&mut panes, 0, FILE_ROWS);
        assert_eq!(panes.map(|pane| pane.rows), [14, 1, 7]);
    }
}
