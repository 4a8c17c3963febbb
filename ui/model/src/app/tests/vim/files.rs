//! Going to other files, and failing to.

use super::*;

const OTHER: &str = "1\n2\n3\n";

fn with_other(source: &str) -> World {
    let (mut world, _) = with_file("/t/f", source);
    world.disk.insert("/t/g.c".into(), OTHER.into());
    world
}

/// Presses all keys before the daemon answers the first.
fn type_ahead(world: &mut World, keys: &str) {
    for key in notation::parse(keys) {
        world.update(0, Event::Input(key.into()));
    }
    world.run();
}

#[test]
fn the_keys_after_a_jump_act_in_the_named_file() {
    for (source, keys, after, pane_count) in [
        ("|g.c\n", "gf", "2\n3\n", 1),
        ("|  \"g.c\"\n", "gf", "2\n3\n", 1),
        ("|g.c 2\n", "gf", "2\n3\n", 1),
        ("x|g.cx\n", "vllgf", "2\n3\n", 1),
        ("g.|c:2: bad\n", "gF", "1\n3\n", 1),
        ("|g.c:2:1\n", "gF", "1\n3\n", 1),
        ("|g.c (3)\n", "gF", "1\n2\n", 1),
        ("|g.c line 2\n", "gF", "1\n3\n", 1),
        ("|g.c:99\n", "gF", "1\n2\n", 1),
        ("|g.c\n", "<C-w>f", "2\n3\n", 2),
        ("|g.c @ 2\n", "<C-w>F", "1\n3\n", 2),
        ("|a\n", ":view +2 g.c<CR>", "1\n3\n", 1),
        ("|a\n", ":e g.c<CR>:e h<CR>:e <C-r>#<CR>", "2\n3\n", 1),
        ("|a\n", ":e g.c<CR>:e h<CR>:e f<CR>2<C-^>", "2\n3\n", 1),
    ] {
        for has_company in [false, true] {
            let mut world = with_other(source);
            if has_company {
                world.join(80, 24, Takeover::Transfer);
                world.vim(1, ":e elsewhere<CR>");
            }
            type_ahead(&mut world, &format!("{keys}dd"));
            world.pass(2000);

            let case = format!("{keys} in {source:?}, {has_company}: {}", world.status(0));
            let panes = world.uis[0].app.ws.geometry.panes.shown.panes();
            assert_eq!(world.text_of("/t/g.c").as_deref(), Some(after), "{case}");
            assert_eq!(world.text_of("/t/f").unwrap(), marked(source).0, "{case}");
            assert_eq!(panes.len(), pane_count, "{case}");
        }
    }
}

#[test]
fn no_change_reaches_the_file_that_a_jump_has_failed_to_leave() {
    let keys = "gf gF <C-w>f <C-w>gf <C-w>2gF <C-w>] <C-w><C-]> <C-w>n <C-w>b g] [f ]l 'A \
        7<C-^> 7gt q:";
    let lines = "tag x;sfind x;b x;n;cc;lne;e #;e ++enc=x g;find x;bo sp g;tab e g;wincmd w;\
        nope|e g;s/z/y/|e g;silent! n;lvimgrep /z/ g;normal gf;exe 'e g';drop g";
    let lines = lines.split(';').map(|line| format!(":{line}<CR>"));

    let mut unrefused = Vec::new();
    for jump in keys.split(' ').map(String::from).chain(lines) {
        for change in ["dd", "<Esc>jihi<Esc>", ":%d<CR>", "u", "."] {
            let mut world = with_other("|xab\nab\n");
            world.vim(0, &format!("x{jump}{change}"));

            let status = world.status(0);
            if world.text_of("/t/f").unwrap() != "ab\nab\n" || !status.contains("Shift-F2") {
                unrefused.push(format!("{jump}{change}: {status}"));
            }
        }
    }
    assert!(unrefused.is_empty(), "{unrefused:#?}");
}

#[test]
fn text_that_is_typed_after_a_failed_jump_is_kept() {
    for keys in [
        "gFihello",
        "i<C-o>gFhello",
        "i<C-o>:b x<CR>hello",
        ":tag x<CR>ihello",
    ] {
        let mut world = with_other("|ab\n");
        type_ahead(&mut world, keys);
        world.vim(0, "<S-F2>");

        assert_eq!(world.text_of("/t/f").unwrap(), "ab\n", "{keys}");
        let recovered = world.text_of("/t/+Recovered").unwrap();
        let is_heading = |line: &str| line.contains("the target of");
        let text: String = recovered.lines().filter(|line| !is_heading(line)).collect();
        assert!(text.contains("hello"), "{keys}: {recovered}");
    }
}

#[test]
fn editing_goes_on_after_an_acknowledgement_another_jump_or_a_plain_mistake() {
    for keys in [
        "gf<Esc><Esc>",
        "gf<S-F2>",
        "gfdd<S-F2>",
        ":b x<CR>:w<CR>:b f<CR>",
        ":nope<CR>",
        "ra:e f<CR>",
        ":b #<CR>",
        ":b f<CR>fz",
        "<C-w>=",
    ] {
        check(&[("|ab\n", &format!("{keys}x"), "|b\n")]);
    }
}

#[test]
fn keys_that_are_no_command_say_so() {
    for keys in ["\\", "gX", "dx", "ciX", "<C-w>a", "ZX"] {
        let mut world = with_other("|ab\n");
        world.vim(0, keys);
        assert_eq!(world.status(0), format!("{keys} is not bound"));
        assert_eq!(world.text_of("/t/f").unwrap(), "ab\n");
    }
}

#[test]
fn a_renamed_file_is_never_saved_under_its_old_name() {
    for (keys, new) in [
        ("x:f new<CR>:w<CR>", Some("bc\n")),
        ("xx:file new<CR>u:w<CR>", Some("bc\n")),
        (":e g.c<CR>:b f<CR>x:f g.c<CR>:w<CR>", None),
    ] {
        let mut world = with_other("|abc\n");
        type_ahead(&mut world, keys);
        assert_eq!(world.disk["/t/f"], "abc\n", "{keys}");
        assert_eq!(world.disk.get("/t/new").map(String::as_str), new, "{keys}");
    }
}

#[test]
fn a_viewed_file_is_saved_only_by_force() {
    let mut world = with_other("|a\n");
    world.vim(0, ":view g.c<CR>dd:w<CR>:wa<CR>ZZ:wqa<CR>");
    assert_eq!(world.disk["/t/g.c"], OTHER);
    assert!(world.status(0).contains("read-only"));

    world.vim(0, ":w!<CR>");
    assert_eq!(world.disk["/t/g.c"], "2\n3\n");
}

#[test]
fn tabs_keep_their_order_and_numbers() {
    let mut world = with_other("|a\n");
    world.vim(0, ":tabe g<CR>:tabe h<CR>");
    for (keys, name) in [
        ("1gt", "f"),
        (":tabn<CR>", "g"),
        ("3gt", "h"),
        ("gt", "f"),
        ("2gT", "g"),
        (":tabe i<CR>gt", "h"),
        (":tabn 3<CR>", "i"),
        (":q<CR>", "h"),
    ] {
        world.vim(0, keys);
        assert_eq!(world.focused_name(0), format!("/t/{name}"), "{keys}");
    }
}

#[test]
fn the_location_list_and_the_quickfix_list_keep_their_own_places() {
    let both = ":grep a f g<CR>:cn<CR>:lgrep a f g<CR>";
    for (keys, after) in [
        (":lne<CR>", "a\n|a\nb\na\n"),
        (":cn<CR>", "a\na\nb\n|a\n"),
        (":cn<CR>:ll<CR>", "|a\na\nb\na\n"),
    ] {
        check(&[("|a\na\nb\na\n", &format!("{both}{keys}"), after)]);
    }
}

#[test]
fn the_option_paste_inserts_text_as_it_is_typed() {
    check_in(
        "/t/f.c",
        &[
            (
                "  |// a\n",
                ":set paste tw=3<CR>o  f(b {<CR><Tab>c<CR>}",
                "  // a\n  f(b {\n\tc\n}|\n",
            ),
            ("  |a\n", ":set paste<CR>Ob<CR>c<Esc>u", "  |a\n"),
            (
                "  |a;\n",
                ":set paste<CR>:set nopaste<CR>ob",
                "  a;\n  b|\n",
            ),
        ],
    );
}
