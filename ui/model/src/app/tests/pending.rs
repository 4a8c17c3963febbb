//! The order and placement of input through start-up, loading, jobs and takeovers.

use apex_replica::limits::{GRACE_UI_MS, TRANSFER_MS};
use apex_replica::replica::windows;

use super::random::{Dice, check_seeds};
use super::*;

impl World {
    /// Presses keys without delivering any messages. Words that do not name a key are typed.
    fn press(&mut self, ui: usize, keys: &str) {
        for word in keys.split(' ') {
            let actions = Key::parse(word).map_or_else(
                |_| word.chars().map(Input::typed).collect(),
                |key| vec![key.into()],
            );
            for action in actions {
                self.update(ui, Event::Input(action));
            }
        }
    }

    fn flush(&mut self, ui: usize) {
        for message in self.sent(ui) {
            self.tell_daemon(ui, message);
        }
    }

    fn finish_jobs(&mut self) {
        while let Some(job) = self.uis[0].jobs.pop() {
            self.update(0, Event::JobDone(job.run()));
        }
        self.run();
    }
}

fn starting_on(address: &str) -> World {
    let mut world = World::new(80, 40);
    world.disk.insert("/t/g".into(), "one\ntwo\n".into());
    world.is_slow = true;
    world.enter(80, 40, Takeover::Transfer);
    world.uis[1]
        .app
        .router
        .startup
        .opening
        .files
        .push(FileArgument {
            path: "/t/g".into(),
            address: address.into(),
        });
    world
}

#[test]
fn keys_typed_at_start_up_reach_the_file_and_its_address() {
    for (address, expected) in [("", "abcone\ntwo\n"), ("#6", "one\ntwabco\n")] {
        let mut world = starting_on(address);
        world.press(1, "ac Left b Ctrl-S");
        world.run();
        world.read_on();
        assert_eq!(world.disk["/t/g"], expected);
        world.check_hashes();
    }
}

#[test]
fn keys_for_a_file_that_does_not_open_are_recovered() {
    let mut world = starting_on("");
    world.uis[1].app.router.startup.opening.files[0].path = "/forbidden".into();
    world.press(1, "words Ctrl-S");
    world.run();
    assert_eq!(world.text_of("/t/").unwrap(), "a.txt\nsub/\n");
    assert!(world.text_of("/t/+Recovered").unwrap().contains("words"));
}

#[test]
fn typing_into_a_loading_file_does_not_wait_for_acknowledgements() {
    let mut world = starting_on("");
    world.run();
    for key in ["a", "b", "c"] {
        world.press(1, key);
        world.flush(1);
        world.uis[1]
            .from_daemon
            .retain(|message| !matches!(message, ServerMessage::ProposeResult { .. }));
        world.run();
    }
    assert_eq!(world.text_of("/t/g").unwrap(), "abcone\n");
    assert!(world.uis[1].app.owed().unwrap().ends_with("\nabc"));
}

/// While "ab" is on its way, selects "ne" after each number of messages, and then replaces it.
fn select_between_messages(start: impl Fn() -> World, ui: usize) {
    for count in 0..30 {
        let mut world = start();
        for _ in 0..count {
            world.flush(ui);
            if let Some(message) = world.uis[ui].from_daemon.pop_front() {
                world.update(ui, Event::Message(message));
            }
        }
        let ws = &mut world.uis[ui].app.ws;
        let view = ws.focus.unwrap();
        let text = ws.text(view).unwrap().1.text().to_string();
        let at = text.find("ne").unwrap() as u64;
        ws.set_dot(view, Span::new(at, at + 2));
        world.run();
        world.act(ui, "type X");
        assert_eq!(world.text_of("/t/g").unwrap(), "aboX\ntwo\n", "{count}");
    }
}

#[test]
fn a_selection_made_as_a_file_finishes_loading_stays_on_its_text() {
    let start = || {
        let mut world = starting_on("");
        world.run();
        world.press(1, "ab");
        let late = world.sent(1);
        world.read_on();
        for message in late {
            world.tell_daemon(1, message);
        }
        world
    };
    select_between_messages(start, 1);
}

#[test]
fn a_selection_made_during_a_reconnect_stays_on_its_text() {
    let start = || {
        let mut world = World::new(80, 24);
        world.open("/t/g", "|one\ntwo\n");
        world.cut(0);
        world.act(0, "type ab");
        world.pass(2 * GRACE_UI_MS);
        let hello = world.hello(0);
        world.tell_daemon(0, hello);
        world
    };
    select_between_messages(start, 0);
}

#[test]
fn a_selection_made_while_taking_the_lead_back_stays_on_its_text() {
    let start = || {
        let mut world = World::new(80, 24);
        world.open("/t/g", "|one\ntwo\n");
        world.join(80, 24, Takeover::Watch);
        world.press(0, "ab");
        world.tell_daemon(1, Client::take_over(true));
        // The other UI does not decide the overtaken edit, so it comes back to this one.
        while let Some(message) = world.uis[0].from_daemon.pop_front() {
            world.update(0, Event::Message(message));
            world.flush(0);
        }
        world.tell_daemon(0, Client::take_over(true));
        world
    };
    select_between_messages(start, 0);
}

#[test]
fn exit_waits_for_the_put_of_a_loading_file() {
    let mut world = starting_on("");
    world.press(1, "ab Ctrl-S Ctrl-Q");
    world.run();
    assert_eq!(world.uis[1].left, None);
    world.read_on();
    assert_eq!(world.disk["/t/g"], "abone\ntwo\n");
    assert!(world.uis[1].left.is_some());
}

fn running_edit() -> World {
    let mut world = World::new(80, 24);
    world.open("/t/f", "aaa|");
    world.uis[0].app.use_workers();
    world.edit(0, ",s/a/b/g");
    world
}

#[test]
fn type_ahead_follows_a_short_edit() {
    let mut world = running_edit();
    world.press(0, "Ctrl-End a Ctrl-S");
    world.finish_jobs();
    assert_eq!(world.disk["/t/f"], "bbba");
}

#[test]
fn put_waits_for_a_long_edit() {
    let mut world = running_edit();
    world.act(0, "wait 500\nkey Ctrl-S");
    world.finish_jobs();
    assert_eq!(world.disk["/t/f"], "bbb");
}

#[test]
fn a_front_end_without_threads_can_cancel_a_job_while_it_runs() {
    let midway: fn(u64) -> bool = |percent| percent > 0;
    for (poll, text) in [(midway, "aaa"), (|_| false, "bbb")] {
        let mut world = World::new(80, 24);
        world.open("/t/f", "aaa|");
        world.uis[0].app.use_workers();
        world.edit(0, ",x/a/c/b/");
        let job = world.uis[0].jobs.pop().unwrap();
        world.update(0, Event::JobDone(job.run_polling(poll)));
        world.finish_jobs();
        assert_eq!(world.text_of("/t/f").unwrap(), text);
        assert_eq!(world.status(0).contains("cancelled"), text == "aaa");
    }
}

#[test]
fn a_long_edit_shows_progress_and_can_be_cancelled() {
    for cancel in ["Esc", "Ctrl-C", "F8 Kill Enter"] {
        let mut world = running_edit();
        world.pass(199);
        assert_eq!(world.status(0), "");
        world.pass(1);
        assert!(world.status(0).contains("Esc cancels"));
        world.press(0, cancel);
        world.finish_jobs();
        assert_eq!(world.text_of("/t/f").unwrap(), "aaa", "{cancel}");
    }
}

#[test]
fn a_displaced_cursor_follows_the_leaders_undo() {
    let mut world = World::new(80, 24);
    let view = ViewId::Body(world.open("/t/f", "ab|cdef"));
    world.join(80, 24, Takeover::Transfer);
    world.act(1, "key Home\ntype 12\nkey Ctrl-Z");
    assert_eq!(world.shown(0, view), "ab|cdef");
}

/// One user edits a line while messages are delayed and the lead changes hands at random.
fn edit_across_takeovers(seed: u64, may_steal: bool) {
    let (mut dice, mut world) = (Dice(seed), World::new(200, 40));
    world.disk.insert("/t/g".into(), "\n1\n2\n3\n".into());
    world.is_slow = seed.is_multiple_of(2);
    world.uis[0].app.open("/t/", "g");
    world.run();
    world.join(200, 40, Takeover::Transfer);
    let (mut line, mut at) = (String::new(), 0);

    for letter in ('a'..='z').cycle().take(120) {
        let (ui, choice) = (dice.below(2), dice.below(20));

        match choice {
            0..4 => {
                world.press(0, &letter.to_string());
                line.insert(at, letter);
                at += 1;
            }
            4 if at > 0 => {
                world.press(0, "Backspace");
                at -= 1;
                line.remove(at);
            }
            5 if at > 0 && !may_steal => {
                world.press(0, "Left");
                at -= 1;
            }
            6 if may_steal => world.uis[ui]
                .app
                .ws
                .session
                .outbox
                .push(Client::take_over(true)),
            6 | 7 => world.update(ui, Event::Input(Input::action("take-over"))),
            8 if dice.below(4) == 0 => world.read_on(),
            9..14 => world.flush(ui),
            _ => {
                for _ in 0..=dice.below(4) {
                    if let Some(message) = world.uis[ui].from_daemon.pop_front() {
                        world.update(ui, Event::Message(message));
                    }
                }
            }
        }
    }
    world.press(0, "Ctrl-S");
    world.read_on();
    for _ in 0..4 {
        world.pass(TRANSFER_MS);
    }
    let expected = line + "\n1\n2\n3\n";
    assert_eq!(world.text_of("/t/+Recovered"), None, "seed {seed}");
    assert_eq!(world.text_of("/t/g").unwrap(), expected, "seed {seed}");
    // A displaced UI may be refused the Put, but it never saves only some of the keys.
    let saved = &world.disk["/t/g"];
    assert!(
        *saved == expected || saved == "\n1\n2\n3\n",
        "seed {seed}: saved {saved:?}"
    );
    assert!(!world.uis[0].app.is_owing(), "seed {seed}");
    world.check_hashes();
}

#[test]
fn keys_stay_in_order_across_random_transfers() {
    check_seeds(60, |seed| edit_across_takeovers(seed, false));
}

#[test]
fn keys_stay_in_order_across_random_steals() {
    check_seeds(60, |seed| edit_across_takeovers(seed, true));
}

/// Returns a world in which the user is in /t/f and has just run a command that nobody has heard.
fn after_unheard(command: &'static str) -> World {
    let mut world = World::new(120, 40);
    world.disk.insert("/t/g".into(), "one\ntwo\n".into());
    world.open("/t/f", "|old");
    world.update(0, Event::Input(Input::command(command)));
    world
}

impl World {
    /// Lets time pass for the first UI alone.
    fn stall(&mut self, ms: u64) {
        self.now = self.now.after(ms);
        self.update(0, Event::Due);
    }
}

#[test]
fn keys_wait_for_a_file_however_long_it_takes_to_open() {
    for (command, expected) in [("New g", "abone\ntwo\n"), ("New g:#4", "one\nabtwo\n")] {
        for delay in [0, 1500, 60_000] {
            let mut world = after_unheard(command);
            world.press(0, "a");
            world.stall(delay);
            assert_eq!(world.status(0).contains("Shift-F2 cancels"), delay > 0);
            world.press(0, "b");
            world.run();
            assert_eq!(world.text_of("/t/g").unwrap(), expected, "{delay}");
            assert_eq!(world.text_of("/t/f").unwrap(), "old");
        }
    }
}

#[test]
fn keys_wait_for_an_open_that_is_queued_behind_edits() {
    let mut world = starting_on("");
    world.disk.insert("/t/h".into(), String::new());
    world.run();
    world.press(1, "a");
    world.update(1, Event::Input(Input::command("New h")));
    world.press(1, "b");
    world.run();
    world.read_on();
    assert_eq!(world.text_of("/t/g").unwrap(), "aone\ntwo\n");
    assert_eq!(world.text_of("/t/h").unwrap(), "b");
}

/// Returns a world in which the user is in /t/f, and the file /t/g with an error is not open yet.
fn with_error(list: &str) -> World {
    let mut world = World::new(120, 40);
    world.disk.insert("/t/g".into(), "one\ntwo\n".into());
    world.open("/t/f", "|old");
    let (name, text) = ("/t/+Errors".into(), list.into());
    world.propose(vec![Change::Append { name, text }]);
    let state = world.uis[0].app.ws.state();
    let errors = state.buffer_named("/t/+Errors").unwrap();
    let window = state.windows_of(errors).next().unwrap();
    world.uis[0].app.ws.set_focus(ViewId::Body(window));
    world.act(0, "key Ctrl-Home");
    world
}

impl World {
    /// Reports inputs to the first UI as one batch, before it carries out any effect.
    fn burst(&mut self, first: Input, text: &str) {
        for input in [first].into_iter().chain(text.chars().map(Input::typed)) {
            self.uis[0].handle(self.now, Event::Input(input));
        }
        self.run();
    }
}

#[test]
fn keys_follow_a_jump_to_its_location() {
    for jump in ["Alt-.", "F6"] {
        for is_slow in [false, true] {
            let mut world = with_error("g:2:2: wrong\n");
            world.is_slow = is_slow;
            world.burst(key(jump), "ab");
            world.read_on();
            let text = world.text_of("/t/g").unwrap();
            assert_eq!(text, "one\ntabwo\n", "{jump}, slow: {is_slow}");
        }
    }
}

#[test]
fn keys_follow_a_jump_that_is_queued_behind_edits() {
    let mut world = with_error("g:1:1: first\nh:1:2: second\n");
    world.disk.insert("/t/h".into(), "12".into());
    world.is_slow = true;
    world.act(0, "key Alt-.");
    world.read_on();
    world.disk.insert("/t/slow".into(), "1234".into());
    world.act(0, "key Alt-X\ntype New slow\\n");
    world.press(0, "a Alt-. b");
    world.run();
    world.read_on();
    assert_eq!(world.text_of("/t/slow").unwrap(), "a1234");
    assert_eq!(world.text_of("/t/h").unwrap(), "1b2");
}

#[test]
fn text_for_a_location_that_does_not_exist_is_recovered() {
    let mut world = with_error("g:1:1: first\nmissing:1:1: second\n");
    world.act(0, "key Alt-.");
    world.burst(key("Alt-."), "words");
    assert_eq!(world.text_of("/t/g").unwrap(), "one\ntwo\n");
    assert!(world.text_of("/t/+Recovered").unwrap().contains("words"));
}

#[test]
fn text_for_a_missing_location_is_recovered_however_soon_the_jump_fails() {
    let mut world = with_error("g:1:1: first\nmissing:1:1: second\n");
    world.act(0, "key Alt-.\nkey Alt-.\ntype words\nwait 1000");
    assert_eq!(world.text_of("/t/g").unwrap(), "one\ntwo\n");
    assert!(world.text_of("/t/+Recovered").unwrap().contains("words"));
}

#[test]
fn keys_do_not_enter_a_window_that_is_saved_and_closed() {
    let mut world = World::new(80, 24);
    world.open("/t/f", "|");
    world.open("/t/g", "|");
    world.press(0, "a Ctrl-S Alt-D b");
    world.run();
    assert_eq!((&*world.disk["/t/g"], world.text_of("/t/g")), ("a", None));
    assert_eq!(world.text_of("/t/f").unwrap(), "b");
}

#[test]
fn every_command_that_moves_the_focus_declares_it() {
    for command in exec::commands() {
        let mut world = World::new(120, 40);
        let view = ViewId::Body(world.open("/t/f", "|"));
        world.update(0, Event::Input(Input::command(command.name)));
        world.run();
        let has_moved = world.uis[0].app.ws.focus != Some(view);
        let is_declared = exec::kind_of(command.name).moves_focus();
        assert!(
            is_declared || !has_moved,
            "{} needs Kind::Focus",
            command.name
        );
    }
}

#[test]
fn keys_for_an_open_that_fails_are_recovered_until_the_user_acknowledges() {
    let mut world = after_unheard("New /forbidden");
    world.press(0, "before");
    world.run();
    world.act(0, "wait 60000\nkey Esc\ntype after\nkey Shift-F2\ntype x");
    assert_eq!(world.text_of("/t/f").unwrap(), "xold");
    let recovered = world.text_of("/t/+Recovered").unwrap();
    assert!(recovered.contains("before") && recovered.contains("after"));
}

#[test]
fn only_a_click_on_the_message_cancels_a_wait() {
    for (row, is_cancelled) in [(0, false), (39, true)] {
        let mut world = after_unheard("New g");
        world.uis[0].is_frozen = true;
        world.press(0, "a");
        world.stall(1500);
        world.act(0, &format!("b1 @60,{row}"));
        let is_waiting = world.status(0).contains("Shift-F2 cancels");
        assert_eq!(is_waiting, !is_cancelled, "{}", world.status(0));
    }
}

#[test]
fn a_held_click_does_not_land_in_the_file_that_has_replaced_its_own() {
    for typed in ["", "word"] {
        let mut world = after_unheard("New g");
        world.check_frame(0);
        let (x, y) = world.find(0, "ld");
        for kind in [MouseKind::Down(Button::First), MouseKind::Up(Button::First)] {
            let mouse = Mouse {
                x,
                y,
                kind,
                is_marked: false,
                is_shifted: false,
            };
            world.update(0, Event::Input(Input::Mouse(mouse)));
        }
        if !typed.is_empty() {
            world.press(0, typed);
        }
        world.run();
        let view = world.uis[0].app.ws.command_view();
        assert_eq!(world.shown(0, view), "|one\ntwo\n");
        assert_eq!(world.text_of("/t/f").unwrap(), "old");
        let kept = world.text_of("/t/+Recovered").unwrap_or_default();
        assert_eq!(
            kept.contains("word"),
            !typed.is_empty(),
            "{}",
            world.status(0)
        );
    }
}

#[test]
fn cancelling_and_exit_end_a_wait_and_only_a_possible_password_is_dropped() {
    for (command, is_kept) in [("New g", true), ("New pass.1/key", false), ("Term", false)] {
        for (way_out, cause) in [
            ("Shift-F2", "cancelled"),
            ("Ctrl-Q Ctrl-Q Esc Shift-F2", "Quit again"),
        ] {
            let mut world = after_unheard(command);
            world.press(0, "words");
            world.stall(1000);
            world.press(0, way_out);
            assert!(world.uis[0].app.router.gate.is_empty());
            assert!(world.status(0).contains(cause), "{}", world.status(0));
            world.run();
            let recovered = world.text_of("/t/+Recovered").unwrap_or_default();
            assert_eq!(recovered.contains("words"), is_kept, "{command} {way_out}");
            // The window does not appear later and take the keys.
            world.press(0, "x");
            world.run();
            assert_eq!(world.text_of("/t/f").unwrap(), "xold");
        }
    }
}

#[test]
fn keys_typed_during_a_long_edit_follow_it() {
    let expected = |delay| {
        let mut world = running_edit();
        world.pass(delay);
        world.press(0, "Left x");
        world.finish_jobs();
        world.text_of("/t/f").unwrap()
    };
    assert_eq!(expected(5000), expected(0));
}

#[test]
fn a_proposed_word_is_one_undo_step() {
    let mut world = starting_on("");
    world.run();
    world.act(1, "type ab");
    world.read_on();
    world.act(1, "type cd\nkey Ctrl-Z");
    assert_eq!(world.text_of("/t/g").unwrap(), "one\ntwo\n");

    world.act(0, "key Alt-Right\nb1 two\ntype ab\nkey Home\ntype cd");
    world.act(0, "key Ctrl-Z");
    assert_eq!(world.text_of("/t/g").unwrap(), "one\nabtwo\n");
}

/// Ways in which the first UI's unsent edits reach the daemon late.
const DISRUPTIONS: [fn(&mut World); 4] = [
    |world| world.join(80, 24, Takeover::Steal),
    |world| {
        world.enter(80, 24, Takeover::Steal);
        while let Some(message) = world.uis[1].from_daemon.pop_front() {
            world.update(1, Event::Message(message));
        }
        world.press(1, "Ctrl-End !");
        world.flush(1);
        world.run();
        world.act(0, "key F2\nwait 5000");
    },
    |world| {
        world.cut(0);
        world.pass(2 * GRACE_UI_MS);
        world.connect(0);
    },
    |world| {
        world.cut(0);
        world.join(80, 24, Takeover::Steal);
        world.act(1, "key Ctrl-End\ntype !");
        world.connect(0);
    },
];

#[test]
fn selections_in_overtaken_text_stay_on_it() {
    for (keys, expected) in [
        (
            "onetwo3 Left Shift-Left Shift-Left Shift-Left",
            "one#3 a a end.",
        ),
        ("xyz Left", "xy#z a a end."),
        ("xyz Home", "#xyz a a end."),
        ("Right Right Ctrl-D Ctrl-D xy", " xy# xy# end."),
    ] {
        for (index, disrupt) in DISRUPTIONS.iter().enumerate() {
            let mut world = World::new(80, 24);
            world.open("/t/f", "| a a end.");
            world.press(0, keys);
            disrupt(&mut world);
            world.act(0, "type #");
            let text = world.text_of("/t/f").unwrap().replace('!', "");
            assert_eq!(text, expected, "{keys}, disruption {index}");
            assert_eq!(world.text_of("/t/+Recovered"), None);
        }
    }
}

#[test]
fn the_cursor_of_a_file_that_was_just_left_survives_a_takeover() {
    for (index, disrupt) in DISRUPTIONS.iter().enumerate() {
        let mut world = World::new(80, 24);
        let other = ViewId::Body(world.open("/t/g", "|"));
        let view = ViewId::Body(world.open("/t/f", "|ab end."));
        world.press(0, "Right xy Left");
        world.uis[0].app.ws.set_focus(other);
        disrupt(&mut world);
        world.uis[0].app.ws.set_focus(view);
        world.act(0, "type #");
        let text = world.text_of("/t/f").unwrap().replace('!', "");
        assert_eq!(text, "ax#yb end.", "disruption {index}");
    }
}

#[test]
fn a_list_of_selections_lasts_until_something_sets_the_dot() {
    let mut world = World::in_columns(80, 24);
    world.open("/t/g", "|elsewhere");
    let view = ViewId::Body(world.open("/t/f", "|a a"));
    world.act(0, "key Ctrl-D\nkey Ctrl-D\nb1 elsewhere");
    world.uis[0].app.ws.set_focus(view);
    world.act(0, "type x");
    assert_eq!(world.shown(0, view), "x x|");
    let at = Span::at(0);
    world.propose(vec![Change::Select { view, at }]);
    world.act(0, "wait 1000\ntype y");
    assert_eq!(world.shown(0, view), "y|x x");
}

#[test]
fn cursors_in_every_view_follow_a_tools_edit_and_its_undo() {
    let mut world = World::new(80, 40);
    let window = world.open("/t/f", "|a  a");
    let other = ViewId::Body(windows::zerox(world.uis[0].app.ws.node_mut(), window).unwrap());
    let ws = &mut world.uis[0].app.ws;
    let selections = ws.selections(other).with(Span::at(4).into());
    ws.set_selections(other, selections);
    let (buffer, base) = ws
        .text(other)
        .map(|(id, it, _)| (id, it.version()))
        .unwrap();
    let splices = vec![Splice::new(Span::new(1, 3), " + 1 + ")];
    world.propose(vec![Change::Edit {
        buffer,
        base,
        splices,
    }]);
    let heads = |world: &World| -> Vec<u64> {
        world.uis[0]
            .app
            .ws
            .selections(other)
            .iter()
            .map(|it| it.head)
            .collect()
    };
    assert_eq!(heads(&world), [0, 9]);
    world.act(0, "key Ctrl-S\nkey Ctrl-Z");
    assert_eq!(heads(&world), [0, 4]);
    world.act(0, "key Ctrl-Z");
    assert_eq!(heads(&world), [0]);
}

#[test]
fn a_queued_letter_replaces_the_selection_even_if_it_is_erased_again() {
    let mut world = World::new(80, 24);
    let view = ViewId::Body(world.open("/t/f", "a«b»c"));
    world.join(80, 24, Takeover::Transfer);
    for input in [
        Input::typed('x'),
        Input::typed('y'),
        key("Backspace"),
        key("Backspace"),
    ] {
        world.update(0, Event::Input(input));
    }
    world.run();
    assert_eq!(world.text_in(view), "ac");
}

#[test]
fn keys_follow_a_line_number_while_another_ui_leads() {
    let mut world = World::new(80, 24);
    world.open("/t/f", "|one\ntwo\nthree\n");
    world.join(80, 24, Takeover::Transfer);
    world.join(80, 24, Takeover::Transfer);
    world.act(2, "key Ctrl-End\ntype z");
    world.press(1, "Ctrl-G 2 Enter End x");
    world.run();
    world.pass(1000);
    assert_eq!(world.text_of("/t/f").unwrap(), "one\ntwox\nthree\nz");
}

#[test]
fn a_command_runs_after_a_loading_file_was_closed() {
    let mut world = starting_on("");
    world.run();
    world.press(1, "Alt-D Alt-N x");
    world.run();
    world.read_on();
    assert_eq!(world.text_of("/t/g"), None);
    assert_eq!(world.shown(1, world.uis[1].app.ws.command_view()), "x|");
}
