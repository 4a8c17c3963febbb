//! Long lines, guides, and the context around the cursor.

use apex_replica::model::records::WINDOWLESS;
use apex_replica::replica::windows;

use super::random::Dice;
use super::*;
use crate::layout::Rect;
use crate::theme::Mark;

/// A session that shows one file.
struct Reader {
    world: World,
    view: ViewId,
}

impl Reader {
    /// Opens a text, with these settings, in a view of 20 columns.
    fn new(settings: &[(&str, &str)], source: &str) -> Self {
        // Each further digit of the line numbers needs one more cell.
        let further_digits = source.split('\n').count().ilog10();
        let mut world = World::new(26 + u16::try_from(further_digits).unwrap(), 30);
        let view = ViewId::Body(world.open("/t/f", source));
        let mut reader = Self { world, view };
        for (key, value) in settings {
            reader.set(key, value);
        }
        assert_eq!(reader.area().width, 20);
        reader
    }

    fn unwrapped(source: &str) -> Self {
        Self::new(&[("wrap", "off")], source)
    }

    /// Opens 200 numbered lines.
    fn long(settings: &[(&str, &str)]) -> Self {
        let lines: String = (1..=200).map(|n| format!("row {n}\n")).collect();
        Self::new(settings, &format!("|{lines}"))
    }

    fn set(&mut self, key: &str, value: &str) {
        let (key, value) = (key.into(), Some(value.into()));
        let node = self.world.authority.node_mut();
        node.append_meta(MetaOp::Setting { key, value }).unwrap();
        self.world.pass(1);
    }

    fn app(&self) -> &App {
        &self.world.uis[0].app
    }

    fn area(&self) -> Rect {
        self.app().ws.geometry.text_area(self.view).unwrap()
    }

    fn act(&mut self, script: &str) {
        self.world.act(0, script);
    }

    fn repeat(&mut self, count: u16, key: &str) {
        self.act(&format!("key {key}\n").repeat(count.into()));
    }

    fn go_to(&mut self, address: &str) {
        self.act(&format!("key Ctrl-G\ntype {address}\nkey Enter"));
    }

    /// Returns a cell of the view as a place for the mouse.
    fn at(&self, x: u16, y: u16) -> String {
        format!("@{},{}", self.area().x + x, self.area().y + y)
    }

    fn side_wheel(&mut self, columns: i8) {
        let Rect { x, y, .. } = self.area();
        self.world.event(0, Event::SideWheel { x, y, columns });
    }

    /// Returns the view's first rows from a screen column on.
    fn rows_from(&self, x: u16, count: usize) -> Vec<String> {
        let screen = self.app().grid().to_text();
        let rows = screen.lines().skip(self.area().y.into()).take(count);
        rows.map(|row| row.chars().skip(x.into()).collect())
            .collect()
    }

    fn rows(&self, count: usize) -> Vec<String> {
        self.rows_from(self.area().x, count)
    }

    /// Returns the cursor's cell in the view.
    fn cursor(&self) -> Option<(u16, u16)> {
        let (x, y) = self.app().grid().cursor?;
        Some((x - self.area().x, y - self.area().y))
    }

    fn dot(&self) -> Span {
        self.app().ws.dot(self.view)
    }

    /// Returns a row's cells, with `#` for those that have a theme style.
    fn styled(&self, y: u16, name: &str) -> String {
        let (grid, area) = (self.app().grid(), self.area());
        let cells = grid.row(area.y + y).iter().skip(area.x.into());
        let has = |cell: &view::grid::Cell| grid.looks.names(cell.role.look).contains(&name.into());
        let cells: String = cells.map(|it| if has(it) { '#' } else { ' ' }).collect();
        cells.trim_end().into()
    }
}

const ALPHABET: &str = "abcdefghijklmnopqrstuvwxyz0123456789";

#[test]
fn a_cut_line_is_marked_and_the_view_follows_the_cursor() {
    let mut reader = Reader::unwrapped(&format!("|{ALPHABET}\r\nshort\r\n\r\n{}", &ALPHABET[..20]));
    let start = ["abcdefghijklmnopqrs›", "short", "", &ALPHABET[..20]];
    assert_eq!(reader.rows(4), start);
    reader.repeat(15, "Right");
    assert_eq!(reader.rows(2), ["‹cdefghijklmnopqrst›", "‹ort"]);
    reader.act("key End\ntype !");
    assert_eq!(reader.rows(4), ["‹yz0123456789!", "‹", "", "‹"]);
    assert_eq!(reader.cursor(), Some((14, 0)));
    reader.act("key Down");
    assert_eq!(reader.rows(4), start);
    reader.act("key Up");
    assert_eq!(reader.dot(), Span::at(37));
    assert_eq!(reader.cursor(), Some((14, 0)));
}

#[test]
fn wide_characters_and_tabs_at_the_edges_keep_their_columns() {
    let text = format!("|{}\n\ta\tb\tc\td\te\tf\tg", "漢字".repeat(8));
    let mut reader = Reader::unwrapped(&text);
    assert_eq!(
        reader.rows(2),
        ["漢字漢字漢字漢字漢 ›", "    a   b   c   d  ›"]
    );
    reader.side_wheel(1);
    assert_eq!(
        reader.rows(2),
        ["‹字漢字漢字漢字漢字›", "‹  a   b   c   d   ›"]
    );
    reader.side_wheel(1);
    assert_eq!(
        reader.rows(2),
        ["‹ 漢字漢字漢字漢字 ›", "‹ a   b   c   d   e›"]
    );
}

#[test]
fn the_wheel_scrolls_sideways_only_as_far_as_there_is_text() {
    let mut reader = Reader::unwrapped(&format!("|{ALPHABET}\n"));
    let Rect { x, y, .. } = reader.area();
    let shifted = Mouse {
        x,
        y,
        kind: MouseKind::Wheel(3),
        is_marked: false,
        is_shifted: true,
    };
    for _ in 0..9 {
        reader.world.input(0, Input::Mouse(shifted));
    }
    assert_eq!(reader.rows(1), ["‹tuvwxyz0123456789"]);
    assert_eq!((reader.cursor(), reader.dot()), (None, Span::at(0)));
    reader.side_wheel(-100);
    assert_eq!(reader.cursor(), Some((0, 0)));
    reader.set("wrap", "words");
    reader.side_wheel(6);
    assert_eq!(reader.rows(2), [&ALPHABET[..20], &ALPHABET[20..]]);
}

#[test]
fn the_mouse_selects_in_a_scrolled_view_and_drags_it_along() {
    let mut reader = Reader::unwrapped(&format!("|{ALPHABET}\nshort\n{ALPHABET}"));
    reader.side_wheel(10);
    for (x, y, q) in [(0, 0, 10), (4, 0, 14), (19, 0, 29), (9, 1, 42), (19, 2, 72)] {
        reader.act(&format!("b1 {}", reader.at(x, y)));
        assert_eq!(reader.dot(), Span::at(q));
        assert_eq!(reader.rows(1), ["‹lmnopqrstuvwxyz012›"]);
    }
    let (from, edge) = (reader.at(2, 0), reader.at(19, 0));
    reader.act(&format!("press1 {from}\ndrag {edge}\nwait 80\nwait 80"));
    reader.act(&format!("release1 {edge}"));
    assert_eq!(reader.dot(), Span::new(12, 36));
}

#[test]
fn a_block_in_a_scrolled_view_keeps_its_columns_over_a_hidden_line() {
    let mut reader = Reader::unwrapped(&format!("|{ALPHABET}\nshort\n"));
    reader.side_wheel(10);
    let Rect { x, y, .. } = reader.area();
    for (kind, x, y) in [
        (MouseKind::Down(Button::First), x + 2, y),
        (MouseKind::Drag, x + 5, y + 1),
    ] {
        let mouse = Mouse {
            x,
            y,
            kind,
            is_marked: true,
            is_shifted: false,
        };
        reader.world.input(0, Input::Mouse(mouse));
    }
    let selections = reader.app().ws.selections(reader.view);
    assert_eq!(selections.spans().next(), Some(Span::new(12, 15)));
}

#[test]
fn a_match_far_to_the_right_is_shown_and_an_empty_query_returns() {
    let line = format!("{}needle{ALPHABET}\n", "-".repeat(3000));
    let mut reader = Reader::unwrapped(&format!("|{line}{line}"));
    reader.act("key Ctrl-F\ntype needle");
    assert!(reader.rows(1)[0].contains("-needlea"));
    let (x, y) = reader.world.find(0, "needlea");
    let below = reader.app().grid().row(y)[usize::from(x)];
    assert!(y == reader.area().y + 1 && matches!(below.role.mark, Mark::Noted(_)));
    reader.act("key Ctrl-U\nkey Esc");
    assert_eq!(reader.cursor(), Some((0, 0)));
}

#[test]
fn every_part_of_a_huge_line_can_be_reached_and_little_of_it_counts_as_visible() {
    for piece in ["ab\tc", "漢字", "e\u{301}👩‍👩‍👧"] {
        let line = piece.repeat((2 << 20) / piece.len());
        let count = line.chars().count() as u64;
        let mut reader = Reader::unwrapped(&format!("|{line}\n{line}"));
        reader.act("key End\ntype END");
        assert!(reader.rows(1)[0].ends_with("END"), "{:?}", reader.rows(1));
        reader.repeat(30, "Left");
        let (x, q) = (reader.cursor().unwrap().0, reader.dot().q0);
        reader.act("key Down");
        assert_eq!(reader.dot(), Span::at(q + count + 4));
        reader.act(&format!("b1 {}", reader.at(x, 0)));
        assert_eq!(reader.dot(), Span::at(q));
        let ws = &reader.app().ws;
        let text = ws.text(reader.view).unwrap().1.text();
        let spans = ws.flow(reader.view).unwrap().0.visible_spans(text, 0, 9);
        assert!(spans.len() == 2 && spans.iter().all(|span| span.len() < 1000));
    }
}

#[test]
fn toggling_wrap_keeps_the_cursor_in_view() {
    let mut reader = Reader::new(&[], &format!("|{}", ALPHABET.repeat(40)));
    reader.world.keys("End Alt-H z");
    assert_eq!(reader.app().ws.session.setting("wrap"), Some("off"));
    assert_eq!(reader.rows(2), ["‹56789", ""]);
    reader.world.keys("Alt-H z");
    assert_eq!(reader.app().ws.session.setting("wrap"), Some("prose"));
    assert_eq!(reader.cursor().map(|(x, _)| x), Some(0));
}

#[test]
fn prose_wraps_and_code_does_only_when_asked() {
    for (name, is_prose) in [
        ("a.md", true),
        ("a.txt", true),
        ("COMMIT_EDITMSG", true),
        ("a.go", false),
        ("a.html", false),
    ] {
        let mut world = World::new(60, 12);
        world.open(&format!("/t/{name}"), &format!("|{}", "word ".repeat(20)));
        for wraps in [is_prose, !is_prose, is_prose] {
            assert_eq!(world.screen_has("↪"), wraps, "{name}");
            world.keys("Alt-H z");
        }
        world.keys("Alt-H z");
        let setting = world.uis[0].app.ws.session.setting("wrap");
        assert_eq!(setting, Some("prose"), "{name}");
    }
}

#[test]
fn wrapping_follows_the_language_that_an_edit_gives_a_file() {
    let mut world = World::new(60, 12);
    world.open("/t/run", &format!("|!/bin/sh\n{}", "word ".repeat(20)));
    assert!(world.screen_has("↪"));

    world.keys("#");
    assert!(!world.screen_has("↪"));
    world.keys("Backspace");
    assert!(world.screen_has("↪"));
}

#[test]
fn wrapped_rows_keep_their_indentation_and_the_cursor_passes_through_them() {
    let mut reader = Reader::new(&[], "|\tone two three four five\nend");
    assert_eq!(
        reader.rows(3),
        ["    one two three", "    four five", "end"]
    );
    reader.act("key Down");
    assert_eq!(reader.cursor(), Some((4, 1)));
    reader.act("key Down");
    assert_eq!(reader.cursor(), Some((0, 2)));
    reader.act("b1 ive");
    assert_eq!(reader.dot(), Span::at(21));
    reader.set("wrap-indent", "off");
    assert_eq!(reader.rows(2)[1], "four five");
}

#[test]
fn whitespace_is_marked_everywhere_or_only_at_the_end_of_lines() {
    let text = "|\ta b\u{a0}c \t\r\n \nwrapped after blank and more";
    let mut reader = Reader::new(&[("whitespace", "on")], text);
    assert_eq!(reader.rows(3), ["→   a·b°c·→", "·", "wrapped·after·blank·"]);
    reader.set("whitespace", "trailing");
    assert_eq!(
        reader.rows(3),
        ["    a b\u{a0}c·→", "·", "wrapped after blank"]
    );
}

#[test]
fn rulers_cover_whole_characters_and_scroll_with_the_text() {
    let settings = [("rulers", "4, 9 x 22"), ("wrap", "off")];
    let mut reader = Reader::new(&settings, &format!("|{ALPHABET}\n漢字漢字漢字\n"));
    assert_eq!(reader.styled(0, "ui.virtual.ruler"), "    #    #");
    assert_eq!(reader.styled(1, "ui.virtual.ruler"), "    ##  ##");
    reader.side_wheel(6);
    assert_eq!(reader.styled(2, "ui.virtual.ruler"), "   #            #");
}

#[test]
fn relative_numbers_count_lines_from_the_cursor() {
    let text = format!("a\n{ALPHABET}\nc\n|d\ne");
    let reader = Reader::new(&[("line-numbers", "relative")], &text);
    let rows = reader.rows_from(1, 6);
    let numbers: Vec<_> = rows
        .iter()
        .flat_map(|it| it.trim().chars().next())
        .collect();
    assert_eq!(numbers, ['3', '2', '↪', '1', '4', '1']);
}

#[test]
fn keys_keep_a_margin_except_at_the_ends_and_clicks_do_not() {
    let mut reader = Reader::long(&[]);
    let last = reader.area().height - 1;
    reader.repeat(last + 9, "Down");
    assert_eq!(reader.cursor(), Some((0, last - 3)));
    reader.repeat(last, "Up");
    assert_eq!(reader.cursor(), Some((0, 3)));
    reader.repeat(9, "Up");
    assert_eq!(reader.cursor(), Some((0, 0)));
    let start = reader.at(0, last);
    reader.act(&format!("b1 {start}"));
    assert_eq!(reader.cursor(), Some((0, last)));
    reader.repeat(200, "Down");
    assert_eq!(reader.cursor(), Some((0, last)));
}

#[test]
fn a_large_margin_centres_the_cursor_and_none_lets_it_reach_the_edge() {
    let mut reader = Reader::long(&[("scroll-margin", "999")]);
    let last = reader.area().height - 1;
    reader.repeat(50, "Down");
    assert_eq!(reader.cursor(), Some((0, last - last / 2)));
    reader.set("scroll-margin", "0");
    reader.repeat(50, "Down");
    assert_eq!(reader.cursor(), Some((0, last)));
}

#[test]
fn a_jump_scrolls_only_if_its_target_lacks_context() {
    let mut reader = Reader::long(&[("scroll-margin", "0")]);
    let height = reader.area().height;
    reader.go_to(&(height - 3).to_string());
    assert_eq!(reader.rows(1), ["row 1"]);
    reader.go_to(&height.to_string());
    let top = height - (height / 4).max(3);
    assert_eq!(reader.rows(1), [format!("row {top}")]);
    reader.go_to(&top.to_string());
    assert_ne!(reader.rows(1), [format!("row {top}")]);
}

#[test]
fn a_jump_to_a_conflict_shows_all_of_it_or_else_its_start_at_the_top() {
    let height = Reader::long(&[]).area().height;
    let near_bottom = height - 4;
    for (line, side_rows, expected_row) in [
        (5, 3, 4),
        (near_bottom, 3, height - 3 - 9),
        (near_bottom, 40, 3),
    ] {
        let above = "same\n".repeat(usize::from(line) - 1);
        let side = "side\n".repeat(side_rows);
        let below = "same\n".repeat(99);
        let text = format!("|{above}<<<<<<< a\n{side}=======\n{side}>>>>>>> b\n{below}");
        let mut reader = Reader::new(&[], &text);

        reader.go_to(&format!("{line}:1"));
        assert_eq!(
            reader.cursor(),
            Some((0, expected_row)),
            "{line} {side_rows}"
        );
    }
}

#[test]
fn a_jump_to_the_end_leaves_only_the_margin_empty() {
    let mut reader = Reader::long(&[]);
    reader.act("key Ctrl-End");
    let cursor = reader.world.uis[0].app.grid().cursor.unwrap();
    assert_eq!(reader.area().bottom() - 1 - cursor.1, 3);
}

#[test]
fn the_acme_preset_has_no_margins_and_no_indentation() {
    let mut reader = Reader::long(&[]);
    reader.world.use_acme_preset();
    let Rect { width, height, .. } = reader.area();
    reader.repeat(height - 1, "Down");
    reader.go_to(&height.to_string());
    assert_eq!(reader.rows(1), ["row 1"]);
    reader.act(&format!(
        "key Ctrl-Home\ntype \\t{}",
        &ALPHABET[..width.into()]
    ));
    assert!(!reader.rows(2)[1].starts_with(' '));
}

#[test]
fn a_file_that_an_edit_opens_starts_at_the_change() {
    let mut world = World::new(80, 24);
    let node = world.authority.node_mut();
    let buffer = node.new_buffer(BufferKind::File, "/t/f").unwrap();
    let text = "old\n".repeat(200);
    node.append_buffer(buffer, BufferOp::Load { text }).unwrap();
    node.append_buffer(buffer, WINDOWLESS.set("1").into())
        .unwrap();
    let base = node.state().buffer(buffer).unwrap().version();
    world.authority.grant_to_leading_ui(Shard::Buffer(buffer));
    let splices = [400, 600].map(|q| Splice::new(Span::new(q, q + 3), "renamed"));
    world.propose(vec![Change::Edit {
        buffer,
        base,
        splices: splices.into(),
    }]);
    let window = windows::window_of_buffer(world.authority.node(), buffer).unwrap();
    let (_, _, shown) = world.uis[0].app.ws.text(ViewId::Body(window)).unwrap();
    assert_eq!((shown.dot, shown.origin), (Span::at(400), 388));
    world.check_hashes();
}

#[test]
fn enter_in_a_listing_opens_the_entry() {
    for keys in ["", "key End", "key Shift-Right"] {
        let mut world = World::new(80, 24);
        world.disk.insert("/t/sub/".into(), "my notes\n".into());
        world.disk.insert("/t/sub/my notes".into(), "found".into());
        world.act(0, "b1 a.txt\nkey Down\nkey Enter");
        world.act(0, &format!("{keys}\nkey Enter"));
        let view = world.uis[0].app.ws.focus.unwrap();
        assert_eq!(world.shown(0, view), "|found", "{keys}");
        assert_eq!(world.text_of("/t/").unwrap(), "a.txt\nsub/\n");
    }
    let mut world = World::new(80, 24);
    world.use_acme_preset();
    world.act(0, "b1 a.txt\nkey Enter");
    assert_eq!(world.text_of("/t/").unwrap(), "\na.txt\nsub/\n");
}

/// `World::event` compares each incremental frame with one that is painted from scratch.
#[test]
fn with_any_settings_frames_are_exact_and_a_click_on_the_cursor_does_not_move_it() {
    let settings: [(&str, &[&str]); 6] = [
        ("wrap", &["off", "off", "words", "characters"]),
        ("wrap-indent", &["on", "off"]),
        ("line-numbers", &["on", "off", "relative"]),
        ("whitespace", &["on", "off", "trailing"]),
        ("rulers", &["0 7", "19,20,21", ""]),
        ("scroll-margin", &["0", "3", "99"]),
    ];
    let pieces = ["word ", "\t", "  ", "漢字", "\u{1}", "\r\n", ALPHABET];
    let keys = "Left Right Up Down Home End PageUp PageDown Ctrl-Right Backspace Enter";
    let keys: Vec<_> = keys.split(' ').collect();
    for seed in random::seeds(8) {
        let mut dice = Dice(seed);
        let text: String = (0..300).map(|_| dice.of(&pieces)).collect();
        let mut reader = Reader::new(&[], &format!("\u{feff}|{text}"));
        for step in 0..250 {
            match dice.below(10) {
                0 | 1 => {
                    let (key, values) = dice.of(&settings);
                    reader.set(key, dice.of(values));
                }
                2 => reader.side_wheel(dice.of(&[-7, 1, 6])),
                3 => {
                    let (width, height) = (dice.of(&[5, 26, 27, 61]), dice.of(&[20, 31]));
                    reader.world.event(0, Event::Resize(Size { width, height }));
                }
                4 => reader.act(&format!("wheel 3 {}", reader.at(0, 0))),
                5 => reader.act(&format!("type {}", dice.of(&["x", "漢", "\\t"]))),
                _ => {
                    reader.act(&format!("key {}", dice.of(&keys)));
                    check_cursor(&mut reader, &format!("seed {seed}, step {step}"));
                }
            }
            reader.world.check_frame(0);
        }
    }
}

/// Checks that the cursor is visible after a key, and that its cell leads back to its position.
fn check_cursor(reader: &mut Reader, case: &str) {
    let (dot, screen) = (reader.dot(), reader.app().grid().to_text());
    let Some((x, y)) = reader.cursor() else {
        // Backspace does nothing at the start of the text.
        return assert_eq!(dot, Span::at(1), "{case}\n{screen}");
    };
    // The end of a full row shares the last cell with its character.
    if x + 1 < reader.area().width {
        reader.act(&format!("wait 500\nb1 {}", reader.at(x, y)));
        assert_eq!(reader.dot(), dot, "{case}\n{screen}");
        assert_eq!(reader.cursor(), Some((x, y)), "{case}\n{screen}");
    }
}
