//! Typing, erasing, moving, undoing.

use super::*;

#[test]
fn typing_replaces_the_selection_and_moves_the_cursor() {
    check("|", "type hello", "hello|");
    check("a«b»c", "type X\\nY", "aX\nY|c");
    check("|x", "key Tab", "\t|x");
    check("漢|字", "type é", "漢é|字");
}

#[test]
fn erasing_takes_characters_words_and_lines() {
    check("ab|c", "key Backspace", "a|c");
    check("ab|c", "key Delete", "ab|");
    check("a«bc»d", "key Backspace", "a|d");
    check("|a", "key Backspace", "|a");
    check("one two|", "key Ctrl-W", "one |");
    check("one two |x", "key Ctrl-W", "one |x");
    check("one\ntwo|", "key Ctrl-U", "one\n|");
    check("one\n|two", "key Ctrl-U", "one|two");
    check("ae\u{301}|b", "key Backspace", "ae|b");
    check("🇩🇪|", "key Backspace", "|");
}

#[test]
fn motions_go_by_clusters_words_and_visual_rows() {
    check("a|bc", "key Right", "ab|c");
    check("a«bc»d", "key Left", "a|bcd");
    check("a«bc»d", "key Right", "abc|d");
    check("|e\u{301}x", "key Right", "e\u{301}|x");
    check("one two|", "key Ctrl-Left", "one |two");
    check("|one two", "key Ctrl-Right", "one| two");
    check("one\ntw|o", "key Home", "one\n|two");
    check("one\nt|wo", "key End", "one\ntwo|");
    check("abc|\nx\nabcdef", "key Down\nkey Down", "abc\nx\nabc|def");
    check("ab\nc|d", "key Up\nkey Up", "|ab\ncd");
    check("ab\nc|d", "key Down", "ab\ncd|");
    check("a\nb|", "key Ctrl-Home", "|a\nb");
    check("|a\nb", "key Ctrl-End", "a\nb|");
    let row = "0123456789".repeat(16);
    let from = format!("01|{}", &row[2..]);
    let to = format!("{}|{}", &row[..76], &row[76..]);
    check(&from, "key Down", &to);
}

#[test]
fn shift_extends_the_selection_from_where_it_began() {
    check("a|bcd", "key Shift-Right\nkey Shift-Right", "a«bc»d");
    check(
        "a|bcd",
        "key Shift-Right\nkey Shift-Left\nkey Shift-Left",
        "«a»bcd",
    );
    check("one|\ntwo", "key Shift-Down", "one«\ntwo»");
    check("a|b c", "key Alt-A", "«ab c»");
}

#[test]
fn a_line_of_typing_is_one_step_of_undo() {
    check("|", "type hello\\nbye\nkey Ctrl-Z", "hello\n|");
    check("|", "type hello\\nbye\nkey Ctrl-Z\nkey Ctrl-Z", "|");
    check("|", "type ab\nkey Left\ntype c\nkey Ctrl-Z", "a|b");
    check(
        "|",
        "type abc\nkey Backspace\nkey Ctrl-Z\nkey Ctrl-Y",
        "ab|",
    );
}

#[test]
fn undo_steps_end_between_typing_erasing_pasting_and_moving() {
    for [keys, undone] in [
        ["type one two\nkey Ctrl-W", "x one two|"],
        ["type one two\nkey Ctrl-U", "x one two|"],
        ["type one two\nkey Ctrl-W\nkey Ctrl-W", "x one |"],
        ["type one\nkey Backspace\nkey Backspace", "x one|"],
        ["type one\nkey Home\nkey Delete\nkey Delete", "|x one"],
        ["type one\nkey Backspace\ntype ly", "x on|"],
        ["type one\nkey Backspace\nkey Enter", "x on|"],
        ["type a\nkey Ctrl-V", "x a|"],
        ["key Ctrl-V\ntype a", "x x|"],
        ["key Ctrl-V\nkey Ctrl-V", "x x|"],
        ["type a\npaste b\ntype c", "x ab|"],
        ["type a\nkey Left\nkey Right\ntype b", "x a|"],
        ["type a\nb1 x a\nkey End\ntype b", "x a|"],
        [
            "type a\nkey Ctrl-F\ntype x\nkey Backspace\nkey Esc\ntype b",
            "x a|",
        ],
    ] {
        let script = format!("key Ctrl-C\nkey End\n{keys}\nkey Ctrl-Z");
        check("«x» ", &script, undone);
    }
    check("|", "type ab\nkey Ctrl-Z\nkey Ctrl-Y\ntype c", "abc|");
    check(
        "«x»",
        "key Ctrl-X\nkey Ctrl-V\nkey Ctrl-Z\nkey Ctrl-Y",
        "x|",
    );
}

#[test]
fn words_end_at_unicode_punctuation() {
    check("yes—no|", "key Ctrl-W", "yes—|");
    check("句。第二句|", "key Ctrl-W", "句。|");
    check("a हिन्दी 👨\u{200d}👩|", "key Ctrl-W", "a |");
    check("|“cafe\u{301}”", "key Ctrl-Right", "“cafe\u{301}|”");
    check("s|um “sum”", "key Ctrl-D\nkey Ctrl-D\ntype N", "N “N|”");
    check(
        "|a—b c",
        "key Ctrl-F\ntype a—x\nkey Ctrl-W\ntype b\\n",
        "«a—b» c",
    );
    check(
        "❤\u{fe0f}cafe\u{301}s cafe\u{301}|",
        "key Ctrl-Space\nkey Tab",
        "❤\u{fe0f}cafe\u{301}s cafe\u{301}s|",
    );
}

#[test]
fn unicode_punctuation_may_be_in_a_file_name_or_around_it() {
    for (text, name) in [("see “qq.c”", "/t/qq.c"), ("see qq’s.c", "/t/qq’s.c")] {
        let mut world = World::new(80, 24);
        world.disk.insert(name.into(), "found".into());
        world.open("/t/f", text);
        world.act(0, "b3 qq");
        assert_eq!(world.text_of(name).unwrap(), "found");
    }
    for (before, after) in [("“d/q|", "“d/q’s.c|"), ("“d/q’|", "“d/q’s.c|")] {
        let mut world = World::new(80, 24);
        world.disk.insert("/t/d/".into(), "q’s.c\ns.h\n".into());
        let view = ViewId::Body(world.open("/t/f", before));
        world.act(0, "key Ctrl-Space");
        assert_eq!(world.shown(0, view), after);
    }
}

#[test]
fn clipboard_keys_act_only_where_the_keyboard_is() {
    for (is_acme, other_after) in [(false, "«a»b"), (true, "|b")] {
        let mut world = World::new(80, 24);
        if is_acme {
            world.use_acme_preset();
        }
        let other = ViewId::Body(world.open("/t/f", "|ab"));
        world.act(0, "key Shift-Right");
        let focused = ViewId::Body(world.open("/t/g", "c|"));
        world.uis[0].app.ws.selected = Some(other);
        world.act(0, "key Ctrl-C\nkey Ctrl-X\nkey Ctrl-V");
        assert_eq!(world.shown(0, other), other_after);
        assert_eq!(
            world.shown(0, focused),
            if is_acme { "c«a»" } else { "c\n|" }
        );
    }
    for key in ["F4", "F8", "Ctrl-F"] {
        check("«a»b", &format!("key {key}\nkey Ctrl-X"), "«a»b");
    }
    check("«a»", "key Ctrl-X\nkey F8\ntype Paste\\n", "a|");
}

#[test]
fn cut_snarf_and_paste_go_through_the_snarf_buffer() {
    check("a«bc»d", "key Ctrl-X\nkey End\nkey Ctrl-V", "adbc|");
    check("a«bc»d", "key Ctrl-C\nkey End\nkey Ctrl-V", "abcdbc|");
    let mut world = World::new(80, 24);
    world.open("/t/f", "a«b\nc»d");
    world.act(0, "key Ctrl-C");
    assert_eq!(world.uis[0].copied, "b\nc");
}

#[test]
fn what_other_programs_copy_is_pasted_and_what_is_swept_is_offered_to_them() {
    let mut world = World::new(80, 24);
    let window = world.open("/t/f", "one two|");
    let told = |world: &mut World, text: &str| {
        world.update(0, Event::Clipboard(text.into()));
    };
    assert_eq!(world.uis[0].asked_count, 1, "as it came");
    told(&mut world, "there");
    world.act(0, "leave\nreturn\nkey Ctrl-V");
    assert_eq!(world.uis[0].asked_count, 2);
    assert_eq!(world.shown(0, ViewId::Body(window)), "one twothere|");
    world.act(0, "b1 one .. \u{20}two");
    assert_eq!(world.uis[0].offered, "one");
    // What was copied here since is newer than what the clipboard had all the time.
    world.act(0, "key Ctrl-C");
    told(&mut world, "one");
    told(&mut world, "");
    world.act(0, "key End\nkey Ctrl-V");
    assert_eq!(world.shown(0, ViewId::Body(window)), "one twothereone|");
    // A text too long for the desktop stays, although the desktop has an older one.
    let long = "0123456789\n".repeat(20_000);
    let window = world.open("/t/long", &format!("«{long}»"));
    world.act(0, "key Ctrl-C");
    told(&mut world, "one");
    world.act(0, "key Ctrl-End\nkey Ctrl-V");
    let (_, buffer, _) = world.uis[0].app.ws.text(ViewId::Body(window)).unwrap();
    assert_eq!(buffer.text().len(), 2 * long.len() as u64);
}

#[test]
fn a_paste_of_the_terminal_is_one_step_and_keeps_everything() {
    check("a|b", "paste x\\ny\\tz", "ax\ny\tz|b");
    check("a|b", "paste x\\ny\nkey Ctrl-Z", "a|b");
    let mut world = World::new(80, 24);
    let window = world.open("/t/f", "");
    let long = "0123456789abcde\n".repeat(200_000);
    world.act(0, &format!("paste {}", long.replace('\n', "\\n")));
    let (_, buffer, _) = world.uis[0].app.ws.text(ViewId::Body(window)).unwrap();
    assert_eq!(buffer.text().to_string(), long);
    world.act(0, "key Ctrl-Z");
    assert_eq!(world.shown(0, ViewId::Body(window)), "|");
    world.check_hashes();
}

#[test]
fn a_modified_file_shows_put_and_undo_in_its_tag() {
    let mut world = World::new(80, 24);
    world.disk.insert("/t/a.txt".into(), "one\n".into());
    world.act(0, "b3 a.txt");
    let window = world.uis[0].app.ws.focus.and_then(ViewId::window).unwrap();
    assert_eq!(world.tag(window), "/t/a.txt Del Snarf | Look ");
    world.act(0, "type x");
    assert_eq!(world.tag(window), "/t/a.txt Del Snarf Undo Put | Look ");
    world.act(0, "key Ctrl-Z");
    assert_eq!(world.tag(window), "/t/a.txt Del Snarf Redo | Look ");
}
