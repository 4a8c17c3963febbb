//! The place of each row of a panel in its tree. Finding one row's would take a scan of the text.

use std::cell::RefCell;
use std::rc::Rc;

use apex_replica::model::panel::{self, Expander, INDENT_WIDTH};
use apex_replica::replica::anchor::Revision;
use apex_replica::text::Text;

/// The most panels whose hierarchies are kept.
const KEPT_COUNT_MAX: usize = 8;

#[derive(Debug, Default)]
pub(crate) struct Hierarchy {
    rows: Vec<Node>,
    /// The number of rows in each set of siblings.
    sizes: Vec<u32>,
    pub(crate) has_branches: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Node {
    /// Its depth, and its position among its siblings, both from 1.
    pub(crate) level: u32,
    pub(crate) position: u32,
    /// The outermost branch that contains it, or the row itself.
    pub(crate) root: u64,
    siblings: usize,
}

#[derive(Debug, Default)]
pub(super) struct Hierarchies(RefCell<Vec<(Revision, Rc<Hierarchy>)>>);

impl Hierarchies {
    pub(super) fn get(&self, revision: Revision, text: &Text) -> Rc<Hierarchy> {
        let mut kept = self.0.borrow_mut();
        if let Some((_, known)) = kept.iter().find(|(own, _)| *own == revision) {
            return known.clone();
        }
        kept.retain(|(own, _)| own.buffer() != revision.buffer());
        kept.truncate(KEPT_COUNT_MAX - 1);
        kept.insert(0, (revision, Rc::new(Hierarchy::new(text))));
        kept[0].1.clone()
    }
}

impl Hierarchy {
    fn new(text: &Text) -> Self {
        let mut new = Self {
            rows: Vec::new(),
            sizes: vec![0],
            has_branches: false,
        };
        // The rows around the next one: their depths, their sets of children, and their roots.
        let mut open: Vec<(u64, usize, Option<u64>)> = Vec::new();
        for (index, (depth, is_branch)) in (0..).zip(depths(text)) {
            open.truncate(open.partition_point(|(outer, ..)| *outer < depth));
            let (siblings, root) = open.last().map_or((0, None), |it| (it.1, it.2));
            let root = root.unwrap_or(index);
            new.sizes[siblings] += 1;
            new.rows.push(Node {
                level: u32::try_from(open.len() + 1).unwrap_or(u32::MAX),
                position: new.sizes[siblings],
                root,
                siblings,
            });
            open.push((depth, new.sizes.len(), is_branch.then_some(root)));
            new.sizes.push(0);
            new.has_branches |= is_branch || open.len() > 1;
        }
        new
    }

    pub(crate) fn row(&self, index: u64) -> Option<Node> {
        self.rows.get(usize::try_from(index).ok()?).copied()
    }

    /// Returns the number of a row's siblings, with the row itself.
    pub(crate) fn set_size(&self, row: Node) -> u32 {
        self.sizes[row.siblings]
    }
}

/// Returns each row's depth, as [`panel::is_deeper`] counts it, and whether it is a branch.
fn depths(text: &Text) -> Vec<(u64, bool)> {
    let expanders = [Expander::Collapsed, Expander::Expanded];
    let marks = expanders
        .map(|expander| panel::prefix(0, expander, true, None))
        .concat();
    let mut rows = Vec::new();
    let (mut spaces, mut first) = (0, None);
    for c in text.chunks().flat_map(str::chars) {
        if c == '\n' {
            let is_branch = first.take().is_some_and(|first| marks.contains(first));
            rows.push((spaces / INDENT_WIDTH + u64::from(is_branch), is_branch));
            spaces = 0;
        } else if first.is_none() && c == ' ' {
            spaces += 1;
        } else {
            first.get_or_insert(c);
        }
    }
    rows
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rows_know_their_levels_siblings_and_roots() {
        let text = " ▾ a\n   ▾ b\n       c\n     d\n       detail\n ▸ e\n   f\n";
        let text = Text::from(text);
        let tree = Hierarchy::new(&text);
        let rows = Vec::from_iter((0..).map_while(|index| tree.row(index)));
        let places = rows
            .iter()
            .map(|it| (it.level, it.position, tree.set_size(*it)));
        assert_eq!(
            Vec::from_iter(places),
            [
                (1, 1, 3),
                (2, 1, 2),
                (3, 1, 1),
                (2, 2, 2),
                (3, 1, 1),
                (1, 2, 3),
                (1, 3, 3)
            ]
        );
        for (index, row) in (0..).zip(rows) {
            let around = std::iter::successors(Some(index), |row| panel::parent(&text, *row));
            assert_eq!(Some(row.root), around.last(), "row {index}");
        }
    }
}
