//! Inline text, virtual lines, row styles and end-of-line text.

mod drawing;
mod folds;
mod frames;
mod random;

use apex_replica::model::decoration::{ButtonPlace, Item, Kind, Layer, LayerId, Severity};
use apex_replica::protocol::channel::ToUi;
use apex_replica::text::Text;

use super::*;
use crate::app::tools::channel::Received;
use crate::layout::Rect;

/// A session that shows one file in 20 columns and 10 rows, and a tool that decorates it.
struct Rig {
    world: World,
    view: ViewId,
}

impl Rig {
    fn new(source: &str) -> Self {
        let mut world = World::new(26, 12);
        let view = ViewId::Body(world.open("/t/f", source));
        let mut rig = Self { world, view };
        rig.resize(20, 10);
        rig
    }

    /// Resizes the screen until the text has this many cells, whatever its tag takes.
    fn resize(&mut self, width: u16, height: u16) {
        for _ in 0..2 {
            let height = self.area().y + height + 1;
            let width = width + self.area().x;
            self.world.event(0, Event::Resize(Size { width, height }));
        }
        assert_eq!((self.area().width, self.area().height), (width, height));
    }

    fn ws(&self) -> &Workspace {
        &self.world.uis[0].app.ws
    }

    fn text(&self) -> &Text {
        self.ws().text(self.view).unwrap().1.text()
    }

    fn area(&self) -> Rect {
        self.ws().geometry.text_area(self.view).unwrap()
    }

    /// Returns an item for the first occurrence of `at`. A `|` in it marks an empty span.
    fn item(&self, kind: Kind, at: &str, text: &str) -> Item {
        let (plain, cursor) = marked(at);
        let found = self.text().find(&plain, 0).unwrap();
        let at = match at.contains('|') {
            true => Span::at(found.q0 + cursor.q0),
            false => found,
        };
        let (style, text) = (0, text.into());
        Item {
            at,
            kind,
            style,
            text,
        }
    }

    fn decorate(&mut self, items: &[(Kind, &str, &str)]) {
        let items = items
            .iter()
            .map(|(kind, at, text)| self.item(*kind, at, text));
        self.send(items.collect());
    }

    /// Replaces the tool's layer. Its only style is `tool`.
    fn send(&mut self, items: Vec<Item>) {
        self.send_layer("main", "tool", items);
    }

    fn send_layer(&mut self, name: &str, style: &str, items: Vec<Item>) {
        let (buffer, target, _) = self.ws().text(self.view).unwrap();
        let layer = Layer::new(target.version(), vec![style.into()], items);
        let (tool, name) = (SERVER, name.into());
        let message = ToUi::Decorations(LayerId { buffer, tool, name }, Some(layer));
        let app = &mut self.world.uis[0].app;
        app.router
            .route_channel(&mut app.ws, Received::Message(message));
        self.world.event(0, Event::Due);
    }

    fn keys(&mut self, keys: &str) {
        self.world.keys(keys);
    }

    fn act(&mut self, script: &str) {
        self.world.act(0, script);
    }

    /// Clicks on a cell of the text, or of the gutter if `x` is negative.
    fn click(&mut self, x: i16, y: u16) {
        let (x, y) = (self.area().x.saturating_add_signed(x), self.area().y + y);
        self.act(&format!("wait 500\nb1 @{x},{y}"));
    }

    fn wheel(&mut self, rows: i8) {
        let Rect { x, y, .. } = self.area();
        self.act(&format!("wheel {rows} @{x},{y}"));
    }

    fn screen(&self) -> String {
        self.world.uis[0].app.grid().to_text()
    }

    /// Returns the view's rows with their gutter, without the blank ones at the end.
    fn rows(&self) -> Vec<String> {
        let screen = self.screen();
        let rows = screen.lines().skip(self.area().y.into());
        let rows = rows.take(self.area().height.into());
        let mut rows: Vec<String> = rows.map(|row| row.chars().skip(1).collect()).collect();
        while rows.pop_if(|row| row.is_empty()).is_some() {}
        rows
    }

    fn cursor(&self) -> Option<(u16, u16)> {
        let (x, y) = self.world.uis[0].app.grid().cursor?;
        Some((x - self.area().x, y - self.area().y))
    }

    fn shown(&self) -> String {
        self.world.shown(0, self.view)
    }

    fn styles(&self, x: u16, y: u16) -> String {
        let (grid, area) = (self.world.uis[0].app.grid(), self.area());
        let cell = grid.row(area.y + y)[usize::from(area.x + x)];
        grid.looks.names(cell.role.look).join(" ")
    }
}

#[test]
fn the_cursor_and_typing_stay_on_the_side_that_inline_text_asks_for() {
    let mut rig = Rig::new("x| = f(1)\nsecond line here");
    rig.decorate(&[(Kind::Inline, "x|", ": u8"), (Kind::Inline, "1", "n: ")]);
    assert_eq!(rig.cursor(), Some((1, 0)));
    rig.act("type y\nkey End\nkey Left\nkey Left\ntype 2");
    assert_eq!(rig.rows()[0], "   1 xy: u8 = f(n: 21)");
    assert_eq!(rig.cursor(), Some((15, 0)));
    assert_eq!(rig.styles(3, 0), "ui.virtual tool");
    rig.keys("Down");
    assert_eq!(rig.cursor(), Some((15, 1)));
    rig.click(4, 0);
    assert_eq!(rig.shown(), "xy| = f(21)\nsecond line here");
}

#[test]
fn inline_text_wraps_with_its_word_and_is_cut_if_no_row_can_hold_it() {
    let mut rig = Rig::new("|some words and x = 1\nend");
    let long = "0123456789".repeat(9);
    rig.decorate(&[
        (Kind::Inline, "x|", ": Vec<u8>"),
        (Kind::Inline, "end", &long),
    ]);
    let rows = [
        "   1 some words and",
        "   ↪ x: Vec<u8> = 1",
        "   2 012345678901234567…e",
        "   ↪ nd",
    ];
    assert_eq!(rig.rows(), rows);
}

#[test]
fn without_wrapping_the_view_follows_the_cursor_past_inline_text() {
    let mut rig = Rig::new("|ab = c");
    rig.world.set("wrap", "off");
    rig.decorate(&[(Kind::Inline, "ab|", ": SomethingRatherLong<u8>")]);
    assert_eq!(rig.rows(), ["   1 ab: SomethingRathe…›"]);
    rig.keys("End");
    assert_eq!(rig.rows(), ["   1 ‹rLong<u8> = c"]);
    assert_eq!(rig.cursor(), Some((14, 0)));
}

#[test]
fn virtual_text_cannot_reach_the_terminal_or_add_rows() {
    let mut rig = Rig::new("|a");
    let text = "\u{1b}[2J\te\u{301}\nmore";
    rig.decorate(&[(Kind::Inline, "a", text), (Kind::LineBelow, "|a", text)]);
    assert_eq!(
        rig.rows(),
        ["   1 ^[[2J e\u{301}a", "     ^[[2J   e\u{301}"]
    );
}

#[test]
fn virtual_lines_have_no_number_and_the_cursor_steps_over_them() {
    let mut rig = Rig::new("|one\ntwo");
    rig.decorate(&[
        (Kind::LineAbove, "|one", "first"),
        (Kind::LineAbove, "|two", "above"),
        (Kind::LineBelow, "|one", "below"),
    ]);
    let rows = [
        "     first",
        "   1 one",
        "     below",
        "     above",
        "   2 two",
    ];
    assert_eq!(rig.rows(), rows);
    rig.keys("Down");
    assert_eq!(rig.cursor(), Some((0, 4)));
    rig.click(1, 2);
    assert_eq!(rig.shown(), "o|ne\ntwo");
}

#[test]
fn paging_shows_every_row_of_more_virtual_lines_than_fit() {
    let mut rig = Rig::new("|one\ntwo\nthree");
    let names: Vec<_> = (0..45).map(|number| format!("old {number};")).collect();
    let lines = names.iter().map(|name| (Kind::LineAbove, "|two", &**name));
    rig.decorate(&lines.collect::<Vec<_>>());
    for key in ["PageDown", "PageUp"] {
        let mut seen = rig.screen();
        for _ in 0..5 {
            rig.keys(key);
            seen += &rig.screen();
        }
        assert!(names.iter().all(|name| seen.contains(name)), "{seen}");
        assert!(rig.cursor().is_some(), "{seen}");
    }
    rig.wheel(20);
    assert_eq!((rig.rows()[0].trim(), rig.cursor()), ("old 19;", None));
    rig.act("type !");
    assert!(rig.cursor().is_some());
}

#[test]
fn new_virtual_lines_do_not_push_the_cursor_out_of_view() {
    let mut rig = Rig::new("|one");
    rig.decorate(&[(Kind::LineAbove, "|one", "old"); 30]);
    assert!(rig.cursor().is_some(), "{}", rig.screen());
}

#[test]
fn a_row_style_covers_every_row_of_its_lines_below_other_styles() {
    let mut rig = Rig::new("|a line that is long enough to wrap\nnext");
    rig.decorate(&[(Kind::RowStyle, "wrap\n", ""), (Kind::Style, "line", "")]);
    assert_eq!(rig.styles(19, 0), "tool ui.row");
    assert_eq!(rig.styles(19, 1), "tool ui.row");
    assert_eq!(rig.styles(2, 0), "tool ui.row tool");
    assert_eq!(rig.styles(0, 2), "");
}

#[test]
fn a_line_shows_its_most_severe_diagnostic_and_then_all_other_notes() {
    let mut rig = Rig::new("|ab");
    rig.decorate(&[
        (Kind::LineEnd, "a", "one"),
        (Kind::LineEnd, "a", "second note"),
        (Kind::Diagnostic(Severity::Warning), "a", "odd"),
        (Kind::Diagnostic(Severity::Error), "b", "bad"),
    ]);
    let other = rig.item(Kind::Diagnostic(Severity::Error), "b", "worse");
    rig.send_layer("other", "tool", vec![other]);
    assert_eq!(rig.rows(), ["●  1 ab  bad  one  secon…"]);
}

#[test]
fn only_the_first_line_of_a_diagnostic_is_underlined() {
    let error = Kind::Diagnostic(Severity::Error);
    for (at, expected) in [("b\ncd\ne", [1]), ("\ncd\ne", [1]), ("d\n", [3])] {
        let mut rig = Rig::new("|ab\ncd\nef");
        rig.decorate(&[(error, at, "")]);
        let is_underlined = |cell: &u16| rig.styles(cell % 2, cell / 2) == "diagnostic.error";
        assert_eq!(Vec::from_iter((0..6).filter(is_underlined)), expected);
    }
}

#[test]
fn two_signs_do_not_touch_the_number_of_their_line() {
    for count in [9, 99, 999] {
        let mut rig = Rig::new(&format!("|{}last", "\n".repeat(count - 1)));
        let error = Kind::Diagnostic(Severity::Error);
        rig.decorate(&[(Kind::RankedSign(-10), "last", "~"), (error, "last", "")]);
        rig.keys("Ctrl-End");
        assert_eq!(rig.rows().pop(), Some(format!("~● {count} last")));
    }
}

#[test]
fn a_button_lacks_the_style_of_other_virtual_text() {
    let mut rig = Rig::new("|ab");
    rig.decorate(&[(Kind::Button(ButtonPlace::LineEnd), "ab", "Run\nTest")]);
    assert_eq!(rig.rows(), ["   1 ab  [Run]"]);
    assert_eq!(rig.styles(5, 0), "tool");
}

#[test]
fn a_file_shows_no_diagnostics_while_it_has_a_conflict() {
    let mut rig = Rig::new("|a\nb\n=======");
    let error = Kind::Diagnostic(Severity::Error);
    rig.decorate(&[(error, "a", "bad"), (error, "b", "bad")]);
    let before = rig.screen();
    assert_eq!(rig.styles(0, 1), "diagnostic.error");

    let marker = rig.item(Kind::Style, "=======", "");
    rig.send_layer("other", "diff.delta.conflict", vec![marker]);
    let screen = rig.screen();
    assert!(!screen.contains('●') && !screen.contains("bad"), "{screen}");
    assert_eq!(rig.styles(0, 1), "");

    rig.send_layer("other", "tool", Vec::new());
    assert_eq!(rig.screen(), before);
}
