//! The splits that divide the screen into panes, each of which shows one window.

use apex_replica::ids::WindowId;
use apex_replica::model::panes::PaneWord;

use super::Rect;

/// The most panes on a screen.
pub(crate) const PANE_COUNT_MAX: usize = 16;
/// The share of a half that takes all of its split.
const WHOLE: u16 = 1000;

/// Where the second half of a split is, seen from the first.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Axis {
    Right,
    Down,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Tree {
    Pane(WindowId),
    Split(Box<Split>),
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Split {
    axis: Axis,
    /// The size of the first half, out of [`WHOLE`].
    share: u16,
    halves: [Tree; 2],
}

/// The line between the halves of a split, as one of its panes sees it.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Border {
    /// The first column or row of the second half.
    pub(crate) at: u16,
    /// Whether the pane is in the first half.
    pub(crate) follows_pane: bool,
}

impl Axis {
    /// Returns the fewest columns or rows that splitting and resizing leave to a pane.
    pub(crate) const fn len_min(self) -> u16 {
        match self {
            Self::Right => 16,
            Self::Down => 3,
        }
    }

    /// Returns the start and length of a rectangle along the axis.
    pub(crate) const fn extent(self, area: Rect) -> (u16, u16) {
        match self {
            Self::Right => (area.x, area.width),
            Self::Down => (area.y, area.height),
        }
    }

    pub(crate) const fn other(self) -> Self {
        match self {
            Self::Right => Self::Down,
            Self::Down => Self::Right,
        }
    }
}

impl Tree {
    /// Reads the words of [`Self::to_words`], and leaves those after them.
    pub(crate) fn from_words(words: &mut dyn Iterator<Item = PaneWord>) -> Option<Self> {
        let (axis, share) = match words.next()? {
            PaneWord::Window(window) => return Some(Self::Pane(window)),
            PaneWord::Right(share) => (Axis::Right, share),
            PaneWord::Down(share) => (Axis::Down, share),
            PaneWord::Panel | PaneWord::Unknown => return None,
        };
        if share > WHOLE {
            return None;
        }

        let halves = [Self::from_words(words)?, Self::from_words(words)?];
        Some(Self::Split(Box::new(Split {
            axis,
            share,
            halves,
        })))
    }

    /// Returns each split before its two halves.
    pub(crate) fn to_words(&self) -> Vec<PaneWord> {
        let split = match self {
            Self::Pane(window) => return vec![PaneWord::Window(*window)],
            Self::Split(split) => split,
        };

        let mut words = vec![match split.axis {
            Axis::Right => PaneWord::Right(split.share),
            Axis::Down => PaneWord::Down(split.share),
        }];
        for half in &split.halves {
            words.extend(half.to_words());
        }
        words
    }

    /// Returns the windows, from the top left to the bottom right.
    pub(crate) fn windows(&self) -> Vec<WindowId> {
        let areas = self.areas(Rect::default()).into_iter();
        areas.map(|(window, _)| window).collect()
    }

    pub(crate) fn contains(&self, window: WindowId) -> bool {
        match self {
            Self::Pane(own) => *own == window,
            Self::Split(split) => split.halves.iter().any(|half| half.contains(window)),
        }
    }

    /// Divides an area among the panes.
    pub(crate) fn areas(&self, area: Rect) -> Vec<(WindowId, Rect)> {
        match self {
            Self::Pane(window) => vec![(*window, area)],
            Self::Split(split) => {
                let halves = split.halves.iter().zip(split.divide(area));
                halves.flat_map(|(half, area)| half.areas(area)).collect()
            }
        }
    }

    /// Puts each of two windows where the other is. One that is in no pane replaces the other.
    pub(crate) fn swap(&mut self, a: WindowId, b: WindowId) {
        match self {
            Self::Pane(window) if *window == a => *window = b,
            Self::Pane(window) if *window == b => *window = a,
            Self::Pane(_) => {}
            Self::Split(split) => split.halves.iter_mut().for_each(|half| half.swap(a, b)),
        }
    }

    /// Adds a pane for `new` after that of `window`.
    pub(crate) fn split(&mut self, window: WindowId, axis: Axis, new: WindowId) {
        match self {
            Self::Pane(own) if *own == window => {
                *self = Self::Split(Box::new(Split {
                    axis,
                    share: WHOLE / 2,
                    halves: [window, new].map(Self::Pane),
                }));
            }
            Self::Pane(_) => {}
            Self::Split(split) => split.change(|half| half.split(window, axis, new)),
        }
    }

    /// Removes a window's pane, unless it is the only one.
    pub(crate) fn remove(&mut self, window: WindowId) {
        let Self::Split(split) = self else { return };
        let mut halves = split.halves.iter();
        match halves.position(|half| *half == Self::Pane(window)) {
            Some(index) => *self = split.halves[1 - index].clone(),
            None => split.change(|half| half.remove(window)),
        }
    }

    /// Moves the nearest border of a pane for which `to` returns a place. Returns whether there
    /// was one.
    pub(crate) fn move_border(
        &mut self,
        area: Rect,
        window: WindowId,
        axis: Axis,
        to: &dyn Fn(Border) -> Option<u16>,
    ) -> bool {
        let Self::Split(split) = self else {
            return false;
        };
        let Some(index) = split.halves.iter().position(|half| half.contains(window)) else {
            return false;
        };
        let areas = split.divide(area);
        if split.halves[index].move_border(areas[index], window, axis, to) {
            return true;
        }
        let border = Border {
            at: axis.extent(areas[1]).0,
            follows_pane: index == 0,
        };
        let Some(at) = to(border).filter(|_| split.axis == axis) else {
            return false;
        };
        let (start, len) = axis.extent(area);
        let [first, second] = split.counts().map(|count| count * axis.len_min());
        if first + second <= len {
            let first = at.saturating_sub(start).clamp(first, len - second);
            split.share = scale(first, WHOLE, len);
        }
        true
    }

    /// Returns the most panes that follow each other along an axis.
    fn count(&self, axis: Axis) -> u16 {
        let Self::Split(split) = self else { return 1 };
        let [first, second] = split.halves.each_ref().map(|half| half.count(axis));
        if split.axis == axis {
            first + second
        } else {
            first.max(second)
        }
    }
}

impl Split {
    fn divide(&self, area: Rect) -> [Rect; 2] {
        let len = scale(self.axis.extent(area).1, self.share, WHOLE);
        match self.axis {
            Axis::Right => [Rect { width: len, ..area }, area.indented(len)],
            Axis::Down => [area.first_rows(len), area.lowered(len)],
        }
    }

    fn counts(&self) -> [u16; 2] {
        self.halves.each_ref().map(|half| half.count(self.axis))
    }

    /// Changes both halves. If that adds or removes a pane along the axis, evens out the sizes.
    fn change(&mut self, change: impl FnMut(&mut Tree)) {
        let before = self.counts();
        self.halves.iter_mut().for_each(change);
        let [first, second] = self.counts();
        if [first, second] != before {
            self.share = scale(first, WHOLE, first + second);
        }
    }
}

/// Returns `value * numerator / denominator`, rounded.
fn scale(value: u16, numerator: u16, denominator: u16) -> u16 {
    let denominator = u32::from(denominator.max(1));
    let scaled = (u32::from(value) * u32::from(numerator) + denominator / 2) / denominator;
    u16::try_from(scaled).unwrap_or(u16::MAX)
}

#[cfg(test)]
mod tests {
    use apex_replica::model::records::Codec as _;
    use apex_replica::model::records::PaneWords;

    use super::*;

    const AREA: Rect = Rect {
        x: 0,
        y: 1,
        width: 90,
        height: 30,
    };

    fn parse(text: &str) -> Option<Tree> {
        Tree::from_words(&mut PaneWords::decode(text)?.into_iter())
    }

    fn sizes(tree: &Tree) -> Vec<(u16, u16)> {
        let areas = tree.areas(AREA).into_iter();
        areas.map(|(_, area)| (area.width, area.height)).collect()
    }

    #[test]
    fn adding_or_removing_a_pane_evens_out_its_axis_only() {
        let [one, two, three, four] = [1, 2, 3, 4].map(WindowId::new);
        let mut tree = parse("right:200 1 2").unwrap();
        tree.split(two, Axis::Down, three);
        assert_eq!(sizes(&tree), [(18, 30), (72, 15), (72, 15)]);
        tree.split(one, Axis::Right, four);
        assert_eq!(sizes(&tree), [(30, 30), (30, 30), (30, 15), (30, 15)]);
        tree.remove(one);
        tree.remove(two);
        assert_eq!(PaneWords::encode(tree.to_words()), "right:500 4 3");
    }

    #[test]
    fn a_border_moves_to_the_cell_and_leaves_room_for_every_pane() {
        for (at, expected) in [(17, 17), (0, 16), (41, 41), (89, 58)] {
            let mut tree = parse("right:333 1 right:500 2 3").unwrap();
            assert!(tree.move_border(AREA, WindowId::new(1), Axis::Right, &|_| Some(at)));
            assert_eq!(sizes(&tree)[0].0, expected);
            assert!(!tree.move_border(AREA, WindowId::new(1), Axis::Down, &|_| Some(at)));
        }
    }

    #[test]
    fn malformed_words_are_rejected() {
        for text in ["", "x", "right:500 1", "left:500 1 2", "down:1001 1 2"] {
            assert_eq!(parse(text), None, "{text}");
        }
    }
}
