//! Putting, opening, looking up, renaming.

use apex_replica::limits::TRANSFER_MS;

use super::*;

#[test]
fn put_writes_the_file_and_cleans_the_window() {
    let mut world = World::new(80, 24);
    let window = world.open("/t/f", "|");
    world.act(0, "type hello\nkey Ctrl-S");
    assert_eq!(world.disk["/t/f"], "hello");
    assert!(!world.tag(window).contains("Put"), "{}", world.tag(window));
    assert!(world.uis[0].app.grid().to_text().contains('▎'));
    world.check_hashes();
}

#[test]
fn a_file_that_changed_on_disk_is_put_by_force_only() {
    let mut world = World::new(80, 24);
    world.open("/t/f", "|");
    world.disk.insert("/t/f".into(), "other".into());
    world.act(0, "type mine\nkey Ctrl-S");
    assert_eq!(world.disk["/t/f"], "other");
    let words = world.text_of("/t/+Errors").unwrap();
    assert!(
        words.contains("changed on disk") && words.contains("Put!"),
        "{words}"
    );
    world.act(0, "key F4\nkey End\ntype  Put!\nkey Alt-E");
    assert_eq!(world.disk["/t/f"], "mine");
}

#[test]
fn saving_names_an_unnamed_buffer_unless_it_fails() {
    for (keys, typing, save) in [
        ("standard", "type x", "key Ctrl-S\ntype "),
        ("vim", "type ix\nkey Esc", "type :w "),
    ] {
        let mut world = World::new(80, 24);
        world.set("keys", keys);
        world.disk.insert("/t/taken".into(), "other".into());
        let window = world.open("", "|\n");
        world.act(0, &format!("{typing}\n{save}/t/taken\\n"));
        assert_eq!(world.disk["/t/taken"], "other");
        assert_eq!(world.text_of("/t/taken"), None);
        world.act(0, &format!("key Esc\n{save}/t/new\\n"));
        assert_eq!(world.disk["/t/new"], "x\n");
        assert!(!world.tag(window).contains("Put"));
        world.act(0, "key F8\ntype Undo\\n\nkey Ctrl-S");
        assert_eq!(world.disk["/t/new"], "\n");
        world.check_hashes();
    }
}

#[test]
fn a_name_in_the_tag_needs_no_question() {
    let mut world = World::new(80, 24);
    world.use_acme_preset();
    world.act(0, "key Alt-N\ntype x\nkey Ctrl-S");
    assert!(world.screen_has("Save as"));
    world.act(0, "key Esc");
    world.act(0, "key F4\ntype /t/new\nkey Ctrl-S");
    assert_eq!(world.disk["/t/new"], "x");
    world.check_hashes();
}

#[test]
fn put_to_another_file_does_not_rename() {
    let mut world = World::new(80, 24);
    let window = world.open("/t/f", "Put g|");
    world.act(0, "b2 Put g .. @60,20");
    assert_eq!(world.disk["/t/g"], "Put g");
    assert!(world.tag(window).contains("/t/f Del Snarf Undo Put"));
}

#[test]
fn look_opens_files_with_addresses_and_finds_open_windows() {
    let mut world = World::new(80, 40);
    world
        .disk
        .insert("/t/src/m.rs".into(), "one\ntwo\nthree\n".into());
    // The position in a tag would also match ":1".
    world.use_acme_preset();
    let window = world.open("/t/f", "src/m.rs:2: wrong\nsrc/m.rs:#4\n:1\n|");
    world.act(0, "b3 src/m.rs:2");
    let view = world.uis[0].app.ws.focus.unwrap();
    assert_eq!(world.shown(0, view), "one\n«two\n»three\n");
    world.act(0, "b1 three\nb3 src/m.rs:#4");
    assert_eq!(world.uis[0].app.ws.focus, Some(view));
    assert_eq!(world.shown(0, view), "one\n|two\nthree\n");
    world.act(0, "b3 :1");
    assert_eq!(
        world.shown(0, ViewId::Body(window)).lines().next(),
        Some("«src/m.rs:2: wrong")
    );
    world.check_hashes();
}

#[test]
fn look_takes_names_with_blanks_when_they_are_swept() {
    let mut world = World::new(80, 24);
    world.disk.insert("/t/a b.txt".into(), "here\n".into());
    world.open("/t/f", "a b.txt end|");
    world.act(0, "b3 a b .. end");
    let view = world.uis[0].app.ws.focus.unwrap();
    // The sweep ends with a blank, which no file has: the text itself is found.
    assert_eq!(world.shown(0, view), "«a b.txt »end");
    world.act(0, "press3 a b.txt\ndrag @13,2\nrelease3 @13,2");
    let view = world.uis[0].app.ws.focus.unwrap();
    assert_eq!(world.shown(0, view), "|here\n");
}

#[test]
fn which_files_another_machine_has_its_daemon_says() {
    let mut world = World::new(80, 24);
    world.uis[0].app.router.commands.is_remote = true;
    world.disk.insert("/t/a.rs".into(), "here\n".into());
    let window = world.open("/t/f", "a.rs none x\nnone|");
    world.act(0, "b3 none x");
    let shown = world.shown(0, ViewId::Body(window));
    assert_eq!(shown, "a.rs none x\n«none»");
    world.act(0, "b3 a.rs");
    let view = world.uis[0].app.ws.focus.unwrap();
    assert_eq!(world.shown(0, view), "|here\n");
}

#[test]
fn an_address_out_of_range_is_told() {
    let mut world = World::new(80, 24);
    world.disk.insert("/t/m.rs".into(), "one\n".into());
    world.open("/t/f", "m.rs:99|");
    world.act(0, "b3 m.rs:99");
    assert_eq!(world.status(0), "/t/m.rs:99: address out of range");
}

#[test]
fn find_searches_from_the_tag_and_comes_back() {
    check(
        "one two one|",
        "key Ctrl-F\ntype one\nkey Esc",
        "«one» two one",
    );
    check(
        "one two one|",
        "key Ctrl-F\ntype one\nkey Esc\nkey F6",
        "one two «one»",
    );
    check("one two|", "key Ctrl-F\nkey Esc\ntype x", "one twox|");
}

#[test]
fn look_with_a_text_searches_for_it() {
    check("a\nLook b\nb|", "b2 Look b .. @20,3", "a\nLook «b»\nb");
}

#[test]
fn a_name_in_the_tag_renames_when_the_keyboard_leaves_it() {
    let mut world = World::new(80, 24);
    world.use_acme_preset();
    let window = world.open("/t/f", "x|");
    world.act(0, "key F4\nkey Ctrl-Home\nkey Right\ntype u\nkey F4");
    assert!(
        world.tag(window).starts_with("/ut/f Del Snarf Undo"),
        "{}",
        world.tag(window)
    );
    assert!(world.text_of("/ut/f").is_some());
    world.act(0, "key Ctrl-Z");
    assert!(
        world.tag(window).starts_with("/t/f Del"),
        "{}",
        world.tag(window)
    );
}

#[test]
fn unknown_words_run_outside() {
    let mut world = World::new(80, 24);
    world.open("/t/f", "make -k|");
    world.act(0, "key Alt-A\nkey Alt-E");
    world.agree();
    assert_eq!(world.ran, [("/t/".into(), "make -k".into())]);
    assert!(world.text_of("/t/+Errors").is_none());
}

#[test]
fn files_of_the_command_line_are_shown_at_their_address() {
    let mut world = World::new(80, 24);
    world.disk.insert("/t/m.rs".into(), "one\ntwo\n".into());
    let file = FileArgument {
        path: "/t/m.rs".into(),
        address: "2".into(),
    };
    world.uis[0].app.router.startup.opening.files.push(file);
    world.pass(1);
    world.act(0, "key Ctrl-L");
    let view = world.uis[0].app.ws.focus.unwrap();
    assert_eq!(world.shown(0, view), "one\n«two\n»");
}

/// A file of ten lines, of which the first five are there when it is opened.
fn half_read() -> (World, WindowId) {
    let mut world = World::in_columns(80, 40);
    let text: String = (0..10).map(|line| format!("line {line}\n")).collect();
    world.disk.insert("/t/big".into(), text);
    let window = world.open("/t/f", "big:8|");
    world.is_slow = true;
    world.act(0, "key F6");
    (world, window)
}

#[test]
fn a_file_is_shown_while_it_is_read_and_its_address_when_it_was() {
    let (mut world, _) = half_read();
    let view = world.uis[0].app.ws.focus.unwrap();
    assert!(world.shown(0, view).ends_with("line 4\n"), "the first half");
    assert!(world.shown(0, view).starts_with('|'));
    assert_eq!(world.status(0), "this file is being read");
    world.read_on();
    assert!(world.shown(0, view).contains("line 6\n«line 7\n»line 8"));
    assert_eq!(world.uis[0].app.ws.focus, Some(view));
    world.check_hashes();
}

#[test]
fn a_file_that_was_read_leaves_the_keyboard_where_the_user_went_meanwhile() {
    let (mut world, window) = half_read();
    let big = world.uis[0].app.ws.focus.unwrap();
    world.act(0, "b1 big:8");
    world.read_on();
    assert!(world.shown(0, big).contains("«line 7\n»"));
    assert_eq!(world.uis[0].app.ws.focus, Some(ViewId::Body(window)));
    world.act(0, "type x");
    assert_eq!(world.shown(0, ViewId::Body(window)), "x|big:8");
    world.check_hashes();
}

#[test]
fn where_the_user_looks_and_types_in_a_file_that_is_read_stays() {
    let mut world = World::new(80, 40);
    world
        .disk
        .insert("/t/big".into(), "one\ntwo\nthree\nfour\n".into());
    world.open("/t/f", "big|");
    world.is_slow = true;
    world.act(0, "key F6");
    let view = world.uis[0].app.ws.focus.unwrap();
    world.act(0, "key Down\ntype x");
    assert_eq!(world.shown(0, view), "one\nx|two\nt");
    world.read_on();
    assert_eq!(world.shown(0, view), "one\nx|two\nthree\nfour\n");
    world.check_hashes();
}

/// A file of which half is there, in a tall screen below the text `f big` that names it. Returns
/// the windows of both, its own first.
fn reading(text: &str) -> (World, [WindowId; 2]) {
    let mut world = World::in_columns(80, 60);
    world.disk.insert("/t/big".into(), text.into());
    let other = world.open("/t/f", "f big|");
    world.is_slow = true;
    world.act(0, "key F6");
    let window = world.uis[0].app.ws.focus.and_then(ViewId::window).unwrap();
    (world, [window, other])
}

/// A file of four lines, of which one and a half are there; then `script`, then the rest. Returns
/// what its window shows then, and the world.
fn done_while_read(script: &str) -> (World, String) {
    let (mut world, [window, _]) = reading("one\ntwo\nthree\nfour\n");
    let view = ViewId::Body(window);
    world.act(0, script);
    world.read_on();
    world.check_hashes();
    let shown = world.shown(0, view);
    (world, shown)
}

#[test]
fn what_is_done_to_a_file_that_is_read_is_done_where_the_user_was_then() {
    for (script, expect) in [
        // The keyboard goes on to another window.
        ("key Down\ntype x\nb1 f big", "one\nx|two\nthree\nfour\n"),
        ("paste pq\nkey Down", "pqone\ntw|o\nthree\nfour\n"),
        // The selection goes on in the same text.
        ("type ab\nkey Down", "abone\ntw|o\nthree\nfour\n"),
        (
            "key Down\ntype ab\nkey Up\ntype cd",
            "oncd|e\nabtwo\nthree\nfour\n",
        ),
        (
            "type ab\nkey Down\ntype cd\nkey Up\ntype ef",
            "abonef|e\ntwcdo\nthree\nfour\n",
        ),
        (
            "key Down\ntype abc\nkey Left\nkey Backspace\nkey Down",
            "one\nactwo\nt|hree\nfour\n",
        ),
        (
            "key Shift-Down\nkey Ctrl-X\nkey Down",
            "two\n|three\nfour\n",
        ),
        (
            "key Down\ntype a\nkey Ctrl-Z\ntype b",
            "one\nb|two\nthree\nfour\n",
        ),
    ] {
        let (_, shown) = done_while_read(script);
        assert_eq!(shown, expect, "{script}");
    }
}

#[test]
fn what_was_typed_into_a_file_that_is_read_goes_nowhere_else() {
    let (world, shown) = done_while_read("type xyz\nb1 f big\ntype !");
    assert_eq!(shown, "xyz|one\ntwo\nthree\nfour\n");
    let here = world.uis[0].app.ws.focus.unwrap();
    assert!(
        world.shown(0, here).contains("!|"),
        "{}",
        world.shown(0, here)
    );
    assert!(
        !world.shown(0, here).contains("xyz"),
        "{}",
        world.shown(0, here)
    );
}

#[test]
fn a_put_includes_the_keys_typed_just_before_loading_finished() {
    let (mut world, _) = reading("one\ntwo\n");
    let put = key("Ctrl-S");
    for action in [Input::typed('a'), Input::typed('b'), put] {
        world.update(0, Event::Input(action));
    }
    world.read_on();
    assert_eq!(world.disk["/t/big"], "abone\ntwo\n");
}

#[test]
fn a_command_about_a_file_that_is_read_is_about_no_other_when_it_was() {
    let (mut world, both) = reading("one\ntwo\n");
    world.act(0, "key Alt-O\nkey End\ntype Del\nkey Alt-E\nb1 f big");
    let windows = |world: &World| {
        let state = world.uis[0].app.ws.node().state();
        both.map(|window| state.window(window).is_some())
    };
    assert_eq!(windows(&world), [true, true]);
    world.read_on();
    assert_eq!(windows(&world), [false, true]);
    world.check_hashes();
}

/// Runs `Del` so that keys do not wait for it, as with a script's.
fn close_unawaited(world: &mut World) {
    world.act(0, "key Alt-D");
    world.uis[0].app.router.running.move_on(false);
}

#[test]
fn what_was_typed_into_a_window_that_closes_when_its_file_was_read_is_recovered() {
    let (mut world, [window, _]) = reading("one\ntwo\n");
    close_unawaited(&mut world);
    world.act(0, "type cd\npaste ef\nkey Backspace");
    world.read_on();
    world.act(0, "key Ctrl-L");
    assert!(world.uis[0].app.ws.node().state().window(window).is_none());
    let recovered = world.text_of("/t/+Recovered").unwrap();
    assert!(recovered.contains("cdef"), "{recovered}");
    assert!(!world.uis[0].app.is_owing());
    world.check_hashes();
}

#[test]
fn what_was_typed_into_a_window_that_closes_while_its_text_stays_is_recovered() {
    let (mut world, _) = reading("one\ntwo\n");
    let node = world.uis[0].app.ws.node_mut();
    let buffer = node.state().buffer_named("/t/big").unwrap();
    new_window(node, buffer, Placement::Active).unwrap();
    close_unawaited(&mut world);
    world.act(0, "type cd");
    world.act(0, "b1 f big\ntype x");
    let here = world.uis[0].app.ws.focus;
    world.read_on();
    world.act(0, "type y");
    assert_eq!(
        world.uis[0].app.ws.focus, here,
        "the keyboard stays where the user went"
    );
    assert!(world.shown(0, here.unwrap()).contains("xy|"));
    assert_eq!(world.text_of("/t/big").unwrap(), "one\ntwo\n");
    let recovered = world.text_of("/t/+Recovered").unwrap();
    assert!(recovered.contains("cd"), "{recovered}");
    world.check_hashes();
}

#[test]
fn what_was_typed_while_a_file_was_read_lands_when_another_ui_joins_meanwhile() {
    let (mut world, _) = half_read();
    let view = world.uis[0].app.ws.focus.unwrap();
    world.act(0, "type ab");
    world.enter(80, 24, Takeover::Transfer);
    world.act(0, "type cd");
    world.read_on();
    world.pass(1);
    assert!(
        world.shown(0, view).contains("line 6\nabcd|line 8"),
        "{}",
        world.shown(0, view)
    );
    world.check_hashes();
}

#[test]
fn what_a_command_shows_gets_the_keyboard_and_is_in_sight() {
    let mut world = World::new(80, 24);
    let text: String = (0..100).map(|line| format!("line {line}\n")).collect();
    let shown = world.open("/t/long", &text);
    world.open("/t/f", "here|");
    let view = ViewId::Body(shown);
    let (buffer, ..) = world.uis[0].app.ws.text(view).unwrap();
    let address = "51".into();
    world.propose(vec![Change::Show { buffer, address }]);
    assert_eq!(world.uis[0].app.ws.focus, Some(view));
    assert!(world.uis[0].app.grid().to_text().contains("line 50"));
    world.act(0, "type x");
    assert!(world.shown(0, view).contains("line 49\nx|line 51"));
    world.check_hashes();
}

/// A screen that is about to open what it was started with, which it does with the next key.
fn about_to_begin(directory: &str, files: &[&str]) -> World {
    let mut world = World::new(80, 24);
    world.disk.insert("/here/".into(), "mine\n".into());
    world.disk.insert("/here/mine".into(), "text\n".into());
    let file = |path: &&str| FileArgument {
        path: (*path).into(),
        address: String::new(),
    };
    world.uis[0].app.router.startup.opening = Opening {
        files: files.iter().map(file).collect(),
        directory: Some(directory.into()),
        ..Opening::default()
    };
    world
}

fn begin(directory: &str, files: &[&str]) -> World {
    let mut world = about_to_begin(directory, files);
    world.act(0, "key Ctrl-L");
    world
}

#[test]
fn the_first_screen_is_not_shown_while_a_file_of_the_command_line_opens() {
    let mut world = World::new(80, 24);
    world.disk.insert("/t/mine".into(), "text\n".into());
    let file = FileArgument {
        path: "/t/mine".into(),
        address: String::new(),
    };
    let opening = Opening {
        files: vec![file],
        ..Opening::default()
    };
    let size = world.uis[0].app.ws.geometry.size;
    world.add_ui_with(opening, size, Takeover::Transfer);
    assert_eq!(hold_back_opens(&mut world).len(), 1);
    home::set(&mut world.uis[1].app.ws, "/t", "/t");
    world.update(1, Event::Due);
    let screen = world.uis[1].app.grid().to_text();
    assert!(screen.contains("a.txt") && !screen.contains("New here"));
}

#[test]
fn the_listing_does_not_flash_up_before_the_first_screen() {
    let mut world = World::new(80, 24);
    let size = world.uis[0].app.ws.geometry.size;
    let opening = Opening {
        directory: Some("/u".into()),
        ..Opening::default()
    };
    world.add_ui_with(opening, size, Takeover::Transfer);
    hold_back_opens(&mut world);
    world.update(1, Event::Due);

    let screen = world.uis[1].app.grid().to_text();
    assert!(!world.uis[1].app.router.startup.is_finished());
    assert!(screen.contains("apex") && !screen.contains("a.txt"));
}

/// Delivers the messages of two UIs, except for their requests to open files, which it returns.
fn hold_back_opens(world: &mut World) -> Vec<ClientMessage> {
    let is_open = |message: &mut ClientMessage| {
        matches!(
            message,
            ClientMessage::Request(
                _,
                Request::File(FileRequest::Open {
                    directory: _,
                    path: _
                })
            )
        )
    };
    let mut held = Vec::new();
    for ui in [0, 1].repeat(20) {
        while let Some(message) = world.uis[ui].from_daemon.pop_front() {
            world.update(ui, Event::Message(message));
        }
        let mut sent = world.sent(ui);
        held.extend(sent.extract_if(.., is_open));
        for message in sent {
            world.tell_daemon(ui, message);
        }
        if let Some((place, _)) = world.authority.take_items().pop() {
            world.sync_journal_to(place);
        }
    }
    held
}

/// Starts a second UI on two files, which the daemon opens in the reverse order.
fn begin_in_reverse(waits: bool) -> World {
    let mut world = World::new(80, 24);
    world.disk.insert("/here/mine".into(), "text\n".into());
    world.enter(80, 24, Takeover::Transfer);
    let files = ["/here/new", "/here/mine"].map(|path| FileArgument {
        path: path.into(),
        address: String::new(),
    });
    world.uis[1].app.router.startup.opening.files = files.into();
    world.uis[1].app.router.startup.opening.waits = waits;
    world.uis[1].app.router.awaited = waits.then(Default::default);
    let opens = hold_back_opens(&mut world);
    assert_eq!(opens.len(), 2);
    for message in opens.into_iter().rev() {
        world.tell_daemon(1, message);
        world.run();
    }
    world
}

#[test]
fn the_last_file_on_the_command_line_is_shown_even_if_it_opens_first() {
    let mut world = begin_in_reverse(false);
    world.act(1, "type !");
    assert_eq!(world.text_of("/here/mine").unwrap(), "!text\n");
}

#[test]
fn wait_ends_with_the_last_window_in_whatever_order_the_files_opened() {
    let mut world = begin_in_reverse(true);
    world.act(1, "key Alt-D");
    assert_eq!(world.text_of("/here/mine"), None);
    assert!(world.uis[1].left.is_none());
    world.uis[1].app.open("/here/", "new");
    world.run();
    world.act(1, "key Alt-D");
    assert!(world.uis[1].left.is_some());
}

#[test]
fn wait_shows_its_next_file_and_fails_if_that_is_left_unsaved() {
    let mut world = begin_in_reverse(true);
    world.act(1, "key Alt-D");
    world.act(1, "type !");
    assert_eq!(world.text_of("/here/new").unwrap(), "!");
    assert!(world.status(1).contains("Ctrl-K F x aborts"));
    world.act(1, "key Ctrl-Q");
    assert!(world.status(1).contains("Quit again to abort"));
    world.act(1, "key Ctrl-Q");
    assert!(world.uis[1].left.is_some());
    assert!(world.uis[1].app.complaint().unwrap().contains("aborted"));
}

#[test]
fn who_went_elsewhere_before_the_first_directory_was_there_stays_there() {
    let mut world = about_to_begin("/here", &[]);
    world.act(0, "key Alt-O");
    assert!(world.text_of("/here/").is_some());
    assert_eq!(world.uis[0].app.ws.focus, Some(ViewId::Top));
}

#[test]
fn a_session_that_nobody_has_used_begins_in_the_directory_of_the_user() {
    let world = begin("/here", &[]);
    let state = world.authority.node().state();
    assert_eq!(state.windows().count(), 1);
    let view = world.uis[0].app.ws.focus.unwrap();
    assert_eq!(world.shown(0, view), "|mine\n");
    assert_eq!(world.uis[0].app.ws.directory(view), "/here/");
    assert!(world.text_of("/t/").is_none(), "it stands where that stood");
    world.check_hashes();
}

#[test]
fn files_of_the_command_line_replace_the_listing() {
    let world = begin("/here", &["/here/mine"]);
    let view = world.uis[0].app.ws.focus.unwrap();
    assert_eq!(world.shown(0, view), "|text\n");
    assert_eq!(world.authority.node().state().windows().count(), 1);
    assert!(world.text_of("/here/").is_none() && world.text_of("/t/").is_none());
    world.check_hashes();
}

#[test]
fn a_directory_that_the_daemon_does_not_have_changes_nothing() {
    for directory in ["/t", "/nowhere"] {
        let world = begin(directory, &[]);
        assert_eq!(world.text_of("/t/").as_deref(), Some("a.txt\nsub/\n"));
        let state = world.authority.node().state();
        assert_eq!(state.windows().count(), 1);
        assert!(state.buffer_named("/nowhere").is_none());
        world.check_hashes();
    }
}

#[test]
fn a_used_session_also_lists_the_working_directory() {
    let mut world = World::new(80, 24);
    world.disk.insert("/here/".into(), "mine\n".into());
    world.join(80, 24, Takeover::Transfer);
    world.uis[1].app.router.startup.opening.directory = Some("/here".into());
    world.pass(TRANSFER_MS);
    world.act(1, "key Ctrl-L");
    assert!(world.uis[1].app.client().is_leading());
    assert!(world.text_of("/here/").is_some() && world.text_of("/t/").is_some());
}

#[test]
fn f4_goes_where_commands_are_typed_and_f5_back() {
    let mut world = World::new(80, 24);
    let window = world.open("/t/f", "|");
    world.act(0, "key F4\ntype  Put g\nkey Esc\nkey Alt-E\ntype x");
    assert!(world.disk.contains_key("/t/g"));
    assert!(
        world.tag(window).ends_with("| Look  Put g"),
        "{}",
        world.tag(window)
    );
    assert_eq!(world.shown(0, ViewId::Body(window)), "x|");
}

#[test]
fn a_name_without_a_directory_is_where_the_session_began() {
    let mut world = World::new(80, 24);
    world.use_acme_preset();
    world.act(0, "key Alt-N\ntype x\nkey F4\ntype notes\nkey Ctrl-S");
    assert_eq!(world.disk["/t/notes"], "x");
    let window = world.uis[0].app.ws.focus.and_then(ViewId::window).unwrap();
    assert!(
        world.tag(window).starts_with("/t/notes Del"),
        "{}",
        world.tag(window)
    );
    assert!(!world.tag(window).contains("Put"));
    world.check_hashes();
}

#[test]
fn a_command_shows_a_file_while_it_is_read_and_then_where_it_was_asked_to() {
    let mut world = World::new(80, 40);
    let text: String = (0..10).map(|line| format!("line {line}\n")).collect();
    world.disk.insert("/t/big".into(), text);
    world.open("/t/f", "|");
    world.is_slow = true;
    let Answer::Opened { buffer, .. } = world.host_open("/t/big") else {
        panic!("it opens");
    };
    let show = |address: &str| {
        let address = address.into();
        vec![Change::Show { buffer, address }]
    };
    world.propose(show(""));
    let view = world.uis[0].app.ws.focus.unwrap();
    assert!(world.shown(0, view).starts_with("|line 0\n"));
    world.read_on();
    world.propose(show("8"));
    assert_eq!(world.uis[0].app.ws.focus, Some(view));
    assert!(world.shown(0, view).contains("line 6\n«line 7\n»line 8"));
    assert_eq!(world.authority.node().state().windows_of(buffer).count(), 1);
    world.check_hashes();
}

#[test]
fn a_word_that_a_tool_offers_is_run_by_the_tool_and_not_by_the_shell() {
    let mut world = World::in_columns(80, 24);
    world.open("/t/f", "Count this|\n");
    let offer = |world: &mut World, value: Option<&str>| {
        let (key, value) = ("command.Count".into(), value.map(str::to_owned));
        let node = world.authority.node_mut();
        node.append_meta(MetaOp::Setting { key, value }).unwrap();
        world.pass(1);
    };
    offer(&mut world, Some("words: counts"));
    world.act(0, "b2 Count");
    world.agree();
    let execs = &world.authority.node().state().meta().execs;
    let told: Vec<_> = execs.iter().map(|e| (e.text.as_str(), e.at)).collect();
    assert_eq!(told, [("Count", Span::new(0, 5))]);
    assert!(world.ran.is_empty());
    offer(&mut world, None);
    world.act(0, "b2 Count");
    world.agree();
    assert_eq!(world.ran, [("/t/".to_owned(), "Count".to_owned())]);
    // No tool takes the place of what apex has itself.
    let (key, value) = ("command.Newcol".into(), Some("bad: x".into()));
    let node = world.authority.node_mut();
    node.append_meta(MetaOp::Setting { key, value }).unwrap();
    world.pass(1);
    world.act(0, "b2 Newcol");
    assert_eq!(world.uis[0].app.ws.geometry.screen.columns.len(), 2);
    world.check_hashes();
}

#[test]
fn get_takes_another_file_in_place_of_the_text_and_keeps_the_name() {
    let mut world = World::new(80, 24);
    let window = world.open("/t/f", "old");
    world.disk.insert("/t/a b".into(), "new\n".into());
    world.act(0, "key F8\ntype Get a b\\n");
    assert_eq!(world.text_of("/t/f").as_deref(), Some("old"));
    assert!(world.screen_has("○ Discard and reload"));
    world.choose(1);
    assert_eq!(world.shown(0, ViewId::Body(window)), "«new\n»");
    let tag = world.tag(window);
    assert!(tag.starts_with("/t/f Del Snarf Undo Put "), "{tag}");
    world.act(0, "key Ctrl-Z");
    assert_eq!(world.text_of("/t/f").as_deref(), Some("old"));
}

#[test]
fn a_selected_name_of_a_file_is_passed_in_full() {
    const CHORD: &str = "press2 cat\npress1 cat\nrelease1 cat\nrelease2 cat";
    let mut world = World::new(80, 40);
    world.disk.insert("/t/d/a b".into(), "x\n".into());
    world.open("/t/d/f", "a b§|");
    world.act(0, "b1 a b§ .. §");
    world.open("/t/g", "cat|");
    for is_remote in [false, true] {
        world.uis[0].app.router.commands.is_remote = is_remote;
        world.act(0, CHORD);
        world.agree();
        let ran = world.ran.pop().unwrap();
        assert_eq!(ran, ("/t/".to_owned(), "cat '/t/d/a b'".to_owned()));
    }
    world.disk.clear();
    world.act(0, CHORD);
    world.agree();
    assert_eq!(world.ran.pop().unwrap().1, "cat 'a b'");
}

#[test]
fn a_name_that_is_typed_ahead_on_a_slow_link_stays_out_of_the_buffer() {
    for ui in [0, 1] {
        let mut world = World::new(80, 24);
        world.open("", "|\n");
        world.join(80, 24, Takeover::Transfer);
        world.act(1 - ui, "type x");
        world.uis[ui].is_frozen = true;
        world.act(
            ui,
            "type x\nkey F8\ntype Indent 2\\n\nkey Ctrl-S\ntype /t/my notes\\n",
        );
        world.uis[ui].is_frozen = false;
        world.run();
        world.act(ui, &"wait 1000\n".repeat(3));
        assert_eq!(world.disk["/t/my notes"], "xx\n");
    }
}

#[test]
fn no_edit_of_the_title_renames_the_file() {
    for (keys, edit) in [
        ("standard", "type hi"),
        ("standard", "paste hi"),
        ("standard", "key Backspace"),
        ("standard", "key Delete"),
        ("standard", "key Ctrl-W"),
        ("standard", "key Shift-End\nkey Ctrl-X"),
        ("standard", "key End\nkey Shift-Home\ntype hi"),
        ("vim", "type xihi"),
    ] {
        let mut world = World::new(100, 24);
        let window = world.open("/t/notes.txt", "text|");
        world.set("keys", keys);
        let ws = &mut world.uis[0].app.ws;
        ws.set_focus(ViewId::Tag(window));
        ws.set_dot(ViewId::Tag(window), Span::at(7));
        world.act(0, edit);
        assert!(world.status(0).contains("title is read-only"), "{edit}");

        world.input(0, Input::command("Put"));
        assert_eq!(
            Vec::from_iter(world.disk.keys()),
            ["/t/notes.txt"],
            "{edit}"
        );
    }
}
