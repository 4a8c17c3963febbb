//! Random decorations and input, against a layout of the whole text that knows no shortcuts.

use super::*;
use crate::app::tests::random::{Dice, check_seeds};
use crate::layout::wrap::{Top, Wrap};
use crate::view::grid::Content;

/// A cell whose content the reference leaves open.
const ANY: char = '?';
const KEYS: &str = "Left Right Up Down Up Down Home End PageUp PageDown Ctrl-Right Ctrl-Left \
    Shift-Down Shift-Up Backspace Delete Enter Ctrl-Up Ctrl-Down Ctrl-X Ctrl-V Ctrl-Z Alt-Y";

/// A screen row of the reference.
#[derive(Clone, Debug, Default)]
struct Expected {
    top: Top,
    /// Each cell's character, and the position that a click on it selects.
    cells: Vec<(char, u64)>,
    /// The positions in the row, with the cells of their cursors.
    cursors: Vec<(u64, usize)>,
    is_header: bool,
}

/// Lays out a text, wrapping at characters in rows of `width` cells.
struct Reference<'a> {
    chars: Vec<char>,
    items: Vec<&'a Item>,
    hidden: &'a [Span],
    width: usize,
}

impl Reference<'_> {
    fn rows(&self) -> Vec<Expected> {
        let (mut rows, mut start) = (Vec::new(), 0);
        for line in self.chars.split(|c| *c == '\n') {
            let at = Span::new(start, start + line.len() as u64);
            start = at.q1 + 1;
            if self.hidden.iter().any(|it| it.q0 < at.q0 && at.q0 <= it.q1) {
                continue;
            }
            let mut own = self.wrap(line, at);
            let (first, last) = (own[0].top.start, own[own.len() - 1].top.start);
            own.last_mut().unwrap().is_header = self.hidden.iter().any(|it| it.q0 == at.q1);
            rows.extend(self.lines(Kind::LineAbove, at, first));
            rows.extend(own);
            rows.extend(self.lines(Kind::LineBelow, at, last));
        }
        for index in 1..rows.len() {
            if rows[index].top.start == rows[index - 1].top.start {
                rows[index].top.skip = rows[index - 1].top.skip + 1;
            }
        }
        rows
    }

    fn of_kind(&self, kind: Kind, at: Span) -> Vec<&Item> {
        let is_wanted = |it: &&Item| it.kind == kind && (at.q0..=at.q1).contains(&it.at.q0);
        self.items.iter().copied().filter(is_wanted).collect()
    }

    fn lines(&self, kind: Kind, at: Span, start: u64) -> Vec<Expected> {
        let row = |item: &Item| Expected {
            cells: item.text.chars().map(|c| (c, 0)).collect(),
            ..Expected::at(start)
        };
        self.of_kind(kind, at).into_iter().map(row).collect()
    }

    fn wrap(&self, line: &[char], at: Span) -> Vec<Expected> {
        let mut rows = vec![Expected::at(at.q0)];
        for (c, q) in line.iter().map(Some).chain([None]).zip(at.q0..) {
            let mut hints = self.of_kind(Kind::Inline, Span::at(q));
            hints.truncate(8);
            hints.sort_by_key(|hint| !hint.at.is_empty());
            let mut inline: Vec<char> = hints.iter().flat_map(|hint| hint.text.chars()).collect();
            let own = c.map_or(0, |c| if *c == '漢' { 2 } else { 1 });
            let used = rows[rows.len() - 1].cells.len();
            let is_last = q == self.chars.len() as u64;
            if c.is_some() && used > 0 && used + inline.len() + own > self.width
                || is_last && used == self.width
            {
                rows.push(Expected::at(q));
            }
            let row = rows.last_mut().unwrap();
            let (before, room) = (row.cells.len(), self.width - row.cells.len() - own);
            if inline.len() > room {
                inline.truncate(room.saturating_sub(1));
                inline.resize(room, ANY);
            }
            row.cells.extend(inline.iter().map(|c| (*c, q)));
            let trails = hints.first().is_some_and(|hint| hint.at.is_empty());
            row.cursors
                .push((q, if trails { before } else { row.cells.len() }));
            let tab = (4 - row.cells.len() % 4).min(self.width - row.cells.len());
            match c {
                Some('\t') => row.cells.extend(vec![(' ', q); tab]),
                Some('漢') => row.cells.extend([('漢', q), (ANY, q)]),
                _ => row.cells.extend(c.map(|c| (*c, q))),
            }
        }
        rows
    }
}

impl Expected {
    fn at(start: u64) -> Self {
        Self {
            top: Top { start, skip: 0 },
            ..Self::default()
        }
    }
}

impl Rig {
    fn scatter(&mut self, dice: &mut Dice) {
        let len = self.text().len();
        let mut items = Vec::new();
        for number in 0..dice.of(&[0, 8, 60]) {
            let q0 = dice.below(usize::try_from(len).unwrap() + 1) as u64;
            let (kind, count, length) = match dice.below(8) {
                0 => (Kind::LineAbove, dice.of(&[1, 2, 25]), 0),
                1 => (Kind::LineBelow, dice.of(&[1, 2, 25]), 0),
                2 | 3 => (Kind::Foldable, 1, dice.of(&[20, 70, 200])),
                _ => (Kind::Inline, 1, dice.of(&[0, 1])),
            };
            let is_long = kind == Kind::Inline && dice.below(6) == 0;
            items.extend((0..count).map(|row| Item {
                at: Span::new(q0, q0 + length).clamped(len),
                kind,
                style: 0,
                text: format!("<{number}.{row}>").repeat(if is_long { 5 } else { 1 }),
            }));
        }
        self.send(items);
    }

    /// Returns the reference's rows and the index of the view's first, unless words are wrapped.
    fn expected(&self) -> Option<(Vec<Expected>, usize)> {
        let ws = self.ws();
        let ((buffer, _, shown), (flow, _)) = ws.text(self.view).zip(ws.flow(self.view))?;
        let reference = Reference {
            chars: self.text().chars_from(0).collect(),
            items: ws
                .decorations
                .layers(buffer)
                .flat_map(Layer::items)
                .collect(),
            hidden: flow.decor.hidden,
            width: match flow.wrap {
                Wrap::Words => return None,
                Wrap::Characters => flow.shape.width.into(),
                Wrap::Off => usize::MAX / 2,
            },
        };
        let (rows, top) = (reference.rows(), flow.top(self.text(), shown.origin));
        let first = rows.iter().position(|row| row.top == top).unwrap();
        Some((rows, first))
    }

    /// Returns the first column in view, and the cells that cannot hold the mark of a cut.
    fn columns(&self) -> (usize, std::ops::Range<usize>) {
        let (flow, width) = (self.ws().flow(self.view).unwrap().0, self.area().width);
        let cells = match flow.wrap {
            Wrap::Off => 2 * usize::from(flow.left > 0)..usize::from(width - 2),
            _ => 0..width.into(),
        };
        (flow.left.try_into().unwrap(), cells)
    }

    fn check_screen(&self, case: &str) {
        let Some((rows, first)) = self.expected() else {
            return;
        };
        let (grid, area, (left, cells)) =
            (self.world.uis[0].app.grid(), self.area(), self.columns());
        let (dot, screen) = (self.ws().dot(self.view), grid.to_text());
        // A long message covers the last rows, with their scroll bar.
        let is_uncovered = |y: &u16| grid.content(grid.row(area.y + y)[0]) != Content::Char(' ');
        for (y, row) in (0..area.height)
            .take_while(is_uncovered)
            .zip(&rows[first..])
        {
            for x in cells.clone() {
                let blank = if row.is_header { ANY } else { ' ' };
                let wanted = row.cells.get(left + x).map_or(blank, |cell| cell.0);
                let found = grid.content(grid.row(area.y + y)[usize::from(area.x) + x]);
                let is_right = wanted == ANY || found == Content::Char(wanted);
                assert!(is_right, "{case}: {x},{y} is not {wanted:?}\n{screen}");
            }
            let cursor = row.cursors.iter().find(|(q, _)| Span::at(*q) == dot);
            let x = cursor.and_then(|(_, column)| column.checked_sub(left));
            if let Some(x) = x.filter(|x| cells.contains(x)) {
                let wanted = Some((x.try_into().unwrap(), y));
                assert_eq!(self.cursor(), wanted, "{case}\n{screen}");
            }
        }
    }

    fn check_wheel(&mut self, rows: i8, case: &str) {
        let before = self.expected();
        self.wheel(rows);
        if let Some(((all, old), (_, new))) = before.zip(self.expected()) {
            let wanted = old.saturating_add_signed(rows.into()).min(all.len() - 1);
            assert_eq!(new, wanted, "{case}\n{}", self.screen());
        }
    }

    fn check_click(&mut self, dice: &mut Dice, case: &str) {
        let ((left, cells), y) = (self.columns(), dice.below(self.area().height.into()));
        let x = cells.start + dice.below(cells.len());
        let wanted = self.expected().and_then(|(rows, first)| {
            let row = rows.get(first + y).filter(|row| !row.cursors.is_empty())?;
            Some(row.cells.get(left + x)?.1)
        });
        self.click(x.try_into().unwrap(), y.try_into().unwrap());
        if let Some(q) = wanted {
            let dot = self.ws().dot(self.view);
            assert_eq!(dot, Span::at(q), "{case}: {x},{y}\n{}", self.screen());
        }
    }

    /// Checks that text which is hidden after an action was hidden before it, and is unchanged.
    fn check_hidden(&mut self, case: &str, action: impl FnOnce(&mut Self)) {
        let before = self.hidden();
        action(self);
        for hidden in self.hidden() {
            let is_old = before.iter().any(|old| old.contains(&hidden));
            assert!(is_old, "{case}: {hidden:?} is not in {before:?}");
        }
    }

    fn check_key(&mut self, key: &str, case: &str) {
        let head = |rig: &Self| rig.ws().selections(rig.view).primary().head;
        let (before, old_head) = (self.shown(), head(self));
        self.check_hidden(case, |rig| rig.keys(key));
        // A page of only virtual lines ends the selection, and leaves the cursor behind.
        if key.starts_with("Page") && head(self) == old_head {
            return;
        }
        let has_moved = self.shown() != before && self.ws().dot(self.view).is_empty();
        assert!(
            !has_moved || self.cursor().is_some(),
            "{case}: {key}\n{}",
            self.screen()
        );
    }
}

#[test]
fn the_screen_the_cursor_and_the_mouse_agree_with_a_naive_layout() {
    let keys: Vec<_> = KEYS.split_whitespace().collect();
    check_seeds(12, |seed| {
        let mut dice = Dice(seed);
        let pieces = ["word ", "\t", "漢", "\n", "\n", "abcdefghijklm"];
        let piece = |number: u32| {
            let label = dice.of(&[String::new(), number.to_string()]);
            format!("{}{label}", dice.of(&pieces))
        };
        let mut rig = Rig::new(&(0..120).map(piece).collect::<String>());
        rig.world.set("wrap-indent", "off");
        rig.world.set("wrap", "characters");
        rig.scatter(&mut dice);
        for step in 0..200 {
            let case = format!("seed {seed}, step {step}");
            match dice.below(20) {
                0 => rig.scatter(&mut dice),
                1 => rig.world.set(
                    "wrap",
                    dice.of(&["characters", "characters", "off", "off", "words"]),
                ),
                2 => rig.resize(dice.of(&[20, 21, 43]), dice.of(&[3, 10])),
                3 => rig.keys(dice.of(&["Alt-H f a", "Alt-H f u", "Alt-H f Left"])),
                4 | 5 => rig.keys("Alt-Shift-H"),
                6..=8 => rig.check_wheel(dice.of(&[-30, -3, -1, 1, 3, 30]), &case),
                9 | 10 => rig.check_click(&mut dice, &case),
                11 => rig.check_key("x", &case),
                12 => {
                    let len = rig.text().len();
                    let q = dice.below(usize::try_from(len).unwrap() + 1) as u64;
                    let at = Span::new(q, q + dice.of(&[0, 1, 9])).clamped(len);
                    rig.check_hidden(&case, |rig| rig.propose(at, dice.of(&["Z", "Z\n"])));
                }
                _ => rig.check_key(dice.of(&keys), &case),
            }
            rig.world.check_frame(0);
            rig.check_screen(&case);
        }
    });
}
