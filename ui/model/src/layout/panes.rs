//! The visible windows of `layout = "panes"`: a tree of panes, above a panel for output and
//! between the panels of tools.

use std::collections::BTreeSet;

use apex_replica::ids::WindowId;
use apex_replica::model::panel::Side;
use apex_replica::model::panes::PaneWord;

use super::docks::Docks;
use super::pair::Pair;
use super::tree::{PANE_COUNT_MAX, Tree};
use super::{Rect, shares};

/// The rows that the panel leaves to the panes, however it is resized.
const PANES_ROWS_MIN: u16 = 3;
/// The panel's tag and one line.
const PANEL_ROWS_MIN: u16 = 2;

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Arrangement {
    /// `None` if the session has only output windows.
    pub(crate) tree: Option<Tree>,
    /// Whether there is no pane, and the first screen takes that place.
    pub(crate) has_first_screen: bool,
    pub(crate) panel: Option<WindowId>,
    pub(crate) docks: Docks,
    /// The window that hides all others.
    pub(crate) zoomed: Option<WindowId>,
    /// The comparison that covers the tree.
    pub(crate) pair: Option<Pair>,
}

impl Arrangement {
    /// Reads a stored arrangement. Unknown words after the tree and the panel are ignored.
    pub(crate) fn from_words(words: &[PaneWord]) -> Option<Self> {
        // The limit also bounds the depth of the tree.
        let mut words = words.iter().copied().take(2 * PANE_COUNT_MAX + 1);
        let tree = Tree::from_words(&mut words)?;
        let panel = match words.next() {
            Some(PaneWord::Panel) => words.next().and_then(PaneWord::window),
            _ => None,
        };

        let windows = tree.windows();
        let is_distinct = windows.iter().collect::<BTreeSet<_>>().len() == windows.len();
        is_distinct.then(|| Self {
            tree: Some(tree),
            panel,
            ..Self::default()
        })
    }

    /// Returns the words to store, or `None` if the session's focus says it all.
    pub(crate) fn to_words(&self) -> Option<Vec<PaneWord>> {
        let tree = self.tree.as_ref()?;
        if matches!(tree, Tree::Pane(_)) && self.panel.is_none() {
            return None;
        }

        let mut words = tree.to_words();
        if let Some(panel) = self.panel {
            words.extend([PaneWord::Panel, PaneWord::Window(panel)]);
        }
        Some(words)
    }

    /// Returns the window in the panel, unless a zoomed pane hides it.
    pub(crate) fn visible_panel(&self) -> Option<WindowId> {
        self.panel
            .filter(|_| self.zoomed.is_none() || self.zoomed == self.panel)
    }

    pub(crate) fn in_pane(&self, window: WindowId) -> bool {
        self.tree.as_ref().is_some_and(|tree| tree.contains(window))
    }

    /// Returns the windows in the panes.
    pub(crate) fn panes(&self) -> Vec<WindowId> {
        self.tree.as_ref().map(Tree::windows).unwrap_or_default()
    }

    /// Divides an area as if nothing were zoomed. `needed` gives the height that shows all of a
    /// window at a width, and need not count beyond the limit that it is passed. The windows below
    /// the panes get at least `rows_min`, unless the user has resized them.
    pub(crate) fn areas(
        &self,
        area: Rect,
        rows_min: u16,
        needed: impl FnOnce(WindowId, u16, u16) -> u16,
    ) -> Vec<(WindowId, Rect)> {
        let (centre, strip) = (self.docks.centre(area), self.strip());
        let limit = area.height / 5 * 2 + 1;
        let above = match &self.tree {
            None if self.pair.is_none() && !self.has_first_screen => 0,
            _ if strip.is_empty() => area.height,
            _ => {
                let rows = self.docks.bottom_rows.unwrap_or_else(|| {
                    let width = centre.width / u16::try_from(strip.len()).unwrap_or(1);
                    let output = self.panel.map_or(0, |panel| needed(panel, width, limit));
                    output.max(self.docks.height()).max(rows_min).min(limit)
                });
                let room = area.height.saturating_sub(PANES_ROWS_MIN);
                area.height - rows.max(PANEL_ROWS_MIN).min(room)
            }
        };
        let mut areas = match (self.pair, &self.tree) {
            (Some(pair), _) => pair.areas(centre.first_rows(above)),
            (None, Some(tree)) => tree.areas(centre.first_rows(above)),
            (None, None) => Vec::new(),
        };
        let mut rest = centre.lowered(above);
        for (window, width) in strip.iter().zip(shares(rest.width, &vec![1; strip.len()])) {
            areas.push((*window, Rect { width, ..rest }));
            rest = rest.indented(width);
        }
        areas.extend(self.docks.side_areas(area));
        areas
    }

    /// Returns the windows below the panes, from the left: a group of tools' panels, or the output.
    pub(crate) fn strip(&self) -> Vec<WindowId> {
        let docked = self.docks.at(Side::Bottom).map(|it| it.window);
        docked.chain(self.panel).collect()
    }
}

#[cfg(test)]
mod tests {
    use apex_replica::model::records::Codec as _;
    use apex_replica::model::records::PaneWords;

    use super::*;

    fn decode(text: &str) -> Option<Arrangement> {
        Arrangement::from_words(&PaneWords::decode(text)?)
    }

    /// Sessions store this text, so it must keep its meaning.
    #[test]
    fn the_stored_form_is_read_and_written() {
        let stored = "right:400 7 down:500 8 9 panel 12";
        let arrangement = decode(stored).unwrap();
        let area = Rect {
            x: 0,
            y: 1,
            width: 100,
            height: 24,
        };
        let areas = arrangement.areas(area, 0, |_, _, _| 4).into_iter();
        let found: Vec<_> = areas
            .map(|(id, at)| (id.raw(), [at.x, at.y, at.width, at.height]))
            .collect();
        let expected = [
            (7, [0, 1, 40, 20]),
            (8, [40, 1, 60, 10]),
            (9, [40, 11, 60, 10]),
            (12, [0, 21, 100, 4]),
        ];
        assert_eq!(found, expected);
        assert_eq!(arrangement.to_words(), PaneWords::decode(stored));
    }

    #[test]
    fn a_repeated_window_or_an_endless_tree_is_rejected() {
        assert_eq!(decode("right:500 7 7"), None);
        assert_eq!(decode(&"right:500 ".repeat(100_000)), None);
    }
}
