//! Vim keys among apex's other parts: the screen, the mouse, tags, the help and other UIs.

use super::*;

fn numbered(count: usize) -> String {
    (1..=count)
        .map(|number| format!("line {number}\n"))
        .collect::<Vec<_>>()
        .concat()
}

impl World {
    fn screen_text(&self) -> String {
        self.uis[0].app.grid().to_text()
    }

    /// Sends a key as a terminal reports it right after Esc.
    fn press_after_escape(&mut self, c: char) {
        let mut key = notation::of_character(c);
        (key.alt, key.may_follow_escape) = (true, true);
        self.input(0, key.into());
    }
}

#[test]
fn the_status_row_and_the_cursor_show_the_mode() {
    let (mut world, _) = with_file("/t/f", "|one\ntwo\n");
    let (x, y) = world.find(0, "one");
    for (keys, mode, end, shape, cursor) in [
        ("", "NORMAL", "1:1", 2, (x, y)),
        ("2d", "NORMAL", "2d  Space menu  1:1", 4, (x, y)),
        ("<Esc>A", "INSERT", "1:4", 6, (x + 3, y)),
        ("<Esc>R", "REPLACE", "1:3", 4, (x + 2, y)),
        ("<Esc>vj", "VISUAL", "2:2", 2, (x + 1, y + 1)),
        ("Vo", "V-LINE", "1:2", 2, (x + 1, y)),
        ("<C-v>qa", "V-BLOCK", "1:2", 2, (x + 1, y)),
    ] {
        world.vim(0, keys);
        let grid = world.uis[0].app.grid();
        let text = grid.to_text();
        let row = text.lines().last().unwrap().trim();
        assert!(row.starts_with(mode) && row.ends_with(end), "{keys}: {row}");
        assert_eq!(
            (grid.cursor_shape, grid.cursor),
            (shape, Some(cursor)),
            "{keys}"
        );
    }
    assert!(world.status(0).contains("recording @a"));
}

#[test]
fn the_mouse_places_the_cursor_and_selects() {
    let (mut world, view) = with_file("/t/f", "|one two three\n");
    world.act(0, "b1 two .. hree");
    assert_eq!(world.mode(0), "VISUAL");
    world.vim(0, "lU");
    assert_eq!(world.shown(0, view), "one |TWO THree\n");
    world.vim(0, "v");
    world.act(0, "b1 ne T");
    world.vim(0, "xA");
    world.act(0, "b1 TWO");
    world.vim(0, "-<Esc>");
    assert_eq!(
        (world.mode(0), world.shown(0, view).as_str()),
        ("NORMAL", "oe |-TWO THree\n")
    );
}

#[test]
fn a_selection_that_a_jump_makes_is_only_a_cursor() {
    check(&[("|one two one three\n", "<F6>x", "one two |ne three\n")]);
}

#[test]
fn a_tag_takes_typing_and_esc_returns_to_the_text() {
    let (mut world, view) = with_file("/t/f", "|ab\n");
    world.vim(0, "x<F4><End> Put<C-k>x");
    assert_eq!(world.disk["/t/f"], "b\n");
    world.vim(0, "<F4><Esc>x");
    assert_eq!(world.text_in(view), "\n");
}

#[test]
fn esc_and_a_quick_key_are_two_keys() {
    let (mut world, view) = with_file("/t/f", "|a\nb\nc\n");
    world.vim(0, "ix");
    world.press_after_escape('j');
    world.press_after_escape('d');
    world.vim(0, "dv");
    world.press_after_escape('x');
    world.press_after_escape(':');
    world.vim(0, "1<CR>");
    assert_eq!(world.shown(0, view), "|xa\n\n");
}

#[test]
fn the_key_after_esc_counts_whatever_esc_has_ended() {
    for (before, key, rest, after) in [
        ("", 'x', "", "|b\nc\n"),
        ("yl", 'p', "", "a|ab\nc\n"),
        ("", '2', "x", "|\nc\n"),
        ("x", '.', "", "|\nc\n"),
        ("/c", 'x', "", "|b\nc\n"),
        (":2", 'x', "", "|b\nc\n"),
        ("d", 'x', "", "|b\nc\n"),
        ("f", 'x', "", "|b\nc\n"),
        ("3iz", 'x', "", "zz|ab\nc\n"),
        ("qaiz", 'j', "q@a", "zab\n|zc\n"),
    ] {
        let (mut world, view) = with_file("/t/f", "|ab\nc\n");
        world.vim(0, before);
        world.press_after_escape(key);
        world.vim(0, rest);
        assert_eq!(world.shown(0, view), after, "{before} {key}");
    }
}

#[test]
fn a_paste_replaces_the_selection_and_ends_visual_mode() {
    for (before, keys, pasted, after) in [
        ("|abc\nde\n", "vl", "X", "Xc\nde\n"),
        ("|abc\nde\n", "V", "X", "X\nde\n"),
        ("|abc\nde\n", "V", "X\nY\n", "X\nY\nde\n"),
        ("|abc\nde\n", "<C-v>j", "X", "Xbc\nXe\n"),
        ("|abc\r\nde\r\n", "V", "X", "X\r\nde\r\n"),
        ("|abc\nde", "jV", "X", "abc\nX"),
    ] {
        let (mut world, view) = with_file("/t/f", before);
        world.vim(0, keys);
        world.input(0, Input::Edit(Edit::Insert(pasted.into())));
        assert_eq!(
            (world.text_in(view).as_str(), world.mode(0)),
            (after, "NORMAL"),
            "{keys}"
        );
    }
}

#[test]
fn a_block_is_not_reported_as_several_selections() {
    let (mut world, _) = with_file("/t/f", "|abc\nde\n");
    world.vim(0, "<C-v>j");
    assert!(!world.status(0).contains("selections"));
    world.vim(0, "I");
    assert!(world.status(0).contains("2 selections"));
}

#[test]
fn a_macro_keeps_pasted_text() {
    let (mut world, view) = with_file("/t/f", "|a\nb\nc\n");
    world.vim(0, "qaA");
    world.input(0, Input::Edit(Edit::Insert("P".into())));
    world.vim(0, "<Esc>jq@a");
    assert_eq!(world.shown(0, view), "aP\nbP\n|c\n");
}

#[test]
fn scrolling_keeps_the_cursor_on_the_screen() {
    let (mut world, view) = with_file("/t/f", &numbered(200));
    let (width, height) = (80, 25);
    world.event(0, Event::Resize(Size { width, height }));
    let mut lines = |keys: &str| {
        world.vim(0, keys);
        assert!(world.uis[0].app.grid().cursor.is_some(), "{keys}");
        let (_, buffer, shown) = world.uis[0].app.ws.text(view).unwrap();
        [shown.origin, shown.dot.q0].map(|q| buffer.text().line_of(q) + 1)
    };
    assert_eq!(lines("L"), [1, 19]);
    assert_eq!(lines("<C-d>"), [12, 30]);
    assert_eq!(lines("H"), [12, 15]);
    assert_eq!(lines("2<C-e>"), [14, 17]);
    assert_eq!(lines("100Gzz"), [90, 100]);
    assert_eq!(lines("zt"), [97, 100]);
    assert_eq!(lines("qa30jq@a")[1], 160);
    assert_eq!(lines("<C-f><C-f><C-f>")[1], 200);
    assert_eq!(lines("20<C-b>"), [1, 1]);
}

#[test]
fn text_from_an_on_screen_keyboard_is_keys() {
    let (mut world, view) = with_file("/t/f", "|one two\n");
    world.input(0, Input::Edit(Edit::Type("dwi日本".into())));
    assert_eq!(world.shown(0, view), "日本|two\n");
}

#[test]
fn the_help_and_the_menu_show_vim_keys() {
    let (mut world, view) = with_file("/t/f", "|ab\n");
    world.vim(0, "<F1>");
    assert!(
        world.screen_text().contains("<C-w>v") && !world.screen_text().contains("Ctrl-F"),
        "{}",
        world.screen_text()
    );
    let help = world.uis[0].app.ws.focus.unwrap();
    let text = world.text_in(help);
    world.vim(0, "jddx:1d<CR>");
    assert_eq!(world.text_in(help), text);
    world.vim(0, "q<Space>");
    assert!(world.screen_text().contains("Switch file"));
    world.vim(0, "<Esc>g");
    assert!(!world.screen_text().contains("Go to definition"));
    world.pass(1000);
    assert!(world.screen_text().contains("Go to definition"));
    world.vim(0, "~~");
    assert_eq!(world.text_in(view), "AB\n");
}

#[test]
fn enter_opens_the_entry_of_a_listing() {
    let mut world = World::with_vim_keys(80, 24);
    world.disk.insert("/t/a.txt".into(), "text\n".into());
    world.disk.insert("/t/".into(), "a.txt\n".into());
    world.vim(0, ":e /t/<CR>gg<CR>");
    assert_eq!(world.focused_name(0), "/t/a.txt");
}

#[test]
fn one_undo_takes_back_a_command_that_was_typed_across_takeovers() {
    let (mut world, view) = with_file("/t/f", "|one two\n");
    world.vim(0, "xcwab");
    world.join(80, 24, Takeover::Transfer);
    world.pass(2000);
    world.vim(1, ":Tab<CR>");
    assert!(!world.uis[0].app.ws.leads_text(view));
    world.vim(0, "cd");
    world.pass(2000);
    world.vim(0, "ef<Esc>w.");
    assert_eq!(world.text_of("/t/f").unwrap(), "abcdef abcdef\n");
    world.vim(0, "u");
    assert_eq!(world.text_of("/t/f").unwrap(), "abcdef two\n");
    world.vim(0, "u");
    assert_eq!(world.text_of("/t/f").unwrap(), "ne two\n");
}

#[test]
fn keys_do_not_wait_for_the_daemon() {
    let (mut world, view) = with_file("/t/f", "|one two\nthree\n");
    world.join(80, 24, Takeover::Transfer);
    world.pass(2000);
    world.vim(1, ":Tab<CR>");
    world.uis[0].is_frozen = true;
    world.vim(0, "ddpcwx<Esc>:s/t/T/<CR>");
    assert_eq!(world.shown(0, view), "three\n|x Two\n");
}

#[test]
fn a_watcher_can_move_yank_and_quit_but_not_edit() {
    let (mut world, view) = with_file("/t/f", "|one\ntwo\n");
    world.join(80, 24, Takeover::Watch);
    world.vim(1, "jyyxp:d<CR>i");
    assert_eq!(
        (world.mode(1), world.shown(1, view).as_str()),
        ("NORMAL", "one\n|two\n")
    );
    world.vim(1, ":q<CR>");
    assert!(world.uis[1].left.is_some());
}
