//! The command line, and commands that set, tell and load.

use super::*;

/// Executes commands from the command line.
fn execute(world: &mut World, command: &str) {
    world.act(0, &format!("key F8\ntype {command}\\n"));
}

#[test]
fn the_command_line_executes_completes_and_remembers() {
    let mut world = World::new(80, 24);
    world
        .disk
        .insert("/t/".into(), "a.txt\nab.txt\nsub/\n".into());
    world.open("/t/f", "x|");
    let line = |world: &World| {
        world.uis[0]
            .app
            .grid()
            .to_text()
            .lines()
            .next_back()
            .unwrap()
            .to_owned()
    };
    world.act(0, "key F8\ntype make b\nkey Left\ntype a");
    assert_eq!(line(&world), " make ab");
    world.act(0, "type \\n");
    assert_eq!(world.ran, [("/t/".to_owned(), "make ab".to_owned())]);
    world.act(0, "key F8\nkey Up");
    assert_eq!(line(&world), " make ab");
    world.act(0, "key Ctrl-W\ntype a\\t");
    assert_eq!(line(&world), " make a   a.txt ab.txt");
    world.act(0, "type b\\t\ntype \\n");
    assert_eq!(world.ran[1].1, "make ab.txt");
    world.act(0, "key F8\ntype Zer\\t");
    assert_eq!(line(&world), " Zerox");
    world.act(0, "key Esc\ntype y");
    let window = world.uis[0].app.ws.focus.unwrap();
    assert_eq!(world.shown(0, window), "xy|");
    world.act(0, "key F8\nkey Up\nkey Up\nkey Down\nkey Down\ntype z");
    assert_eq!(line(&world), " z");
    world.check_hashes();
}

#[test]
fn a_search_shows_what_it_finds_while_it_is_typed() {
    let mut world = World::new(80, 24);
    world.use_acme_preset();
    let window = world.open("/t/f", "|one on two");
    let shown = |world: &World| world.shown(0, ViewId::Body(window));
    world.act(0, "key Ctrl-F\ntype on");
    assert_eq!(shown(&world), "«on»e on two");
    world.act(0, "type  ");
    assert_eq!(shown(&world), "one «on »two");
    world.act(0, "type x");
    assert_eq!(shown(&world), "|one on two");
    assert_eq!(world.status(0), "no match for on x");
    world.act(0, "key Backspace\ntype \\n\ntype X");
    assert_eq!(shown(&world), "one X|two");
    world.act(0, "key Ctrl-F\ntype o\nkey Esc\ntype Y");
    assert_eq!(shown(&world), "one XY|two");
}

#[test]
fn tab_indent_and_id_tell_what_is() {
    let mut world = World::new(80, 24);
    world.use_acme_preset();
    let window = world.open("/t/f", "x|");
    for command in ["Tab", "Tab 8", "Tab", "Indent", "Indent on", "Indent", "ID"] {
        execute(&mut world, command);
    }
    let text = world.text_of("/t/+Errors").unwrap();
    let buffer = world.uis[0].app.ws.text(ViewId::Body(window)).unwrap().0;
    let want = format!(
        "/t/f: Tab 4\n/t/f: Tab 8\n/t/f: Indent off\n/t/f: Indent on\n/t/f: window {window}, \
         buffer {buffer}\n"
    );
    assert_eq!(text, want);
    execute(&mut world, "Indent OFF");
    world.act(0, "type  \\n");
    assert_eq!(world.shown(0, ViewId::Body(window)), "x \n|");
    execute(&mut world, "Indent ON");
    world.act(0, "type \\ty\\n");
    assert_eq!(world.shown(0, ViewId::Body(window)), "x \n\ty\n\t|");
}

#[test]
fn local_runs_a_command() {
    let mut world = World::new(80, 24);
    world.open("/t/f", "x|");
    execute(&mut world, "Local date -u");
    assert_eq!(world.ran, [("/t/".to_owned(), "date -u".to_owned())]);
}

#[test]
fn an_included_name_is_looked_for_where_incl_says() {
    let mut world = World::new(80, 24);
    world
        .disk
        .insert("/t/inc/a.h".into(), "#include <b.h>\n".into());
    world.disk.insert("/t/inc/b.h".into(), "here\n".into());
    world.open("/t/f", "<a.h> a.h|");
    world.act(0, "b3 a.h>");
    assert_eq!(world.text_of("/t/inc/a.h"), None);
    execute(&mut world, "Incl inc");
    world.act(0, "b3 a.h>");
    let view = world.uis[0].app.ws.focus.unwrap();
    assert_eq!(world.shown(0, view), "|#include <b.h>\n");
    // The windows opened from one look where it does.
    world.act(0, "b3 b.h>");
    let view = world.uis[0].app.ws.focus.unwrap();
    assert_eq!(world.shown(0, view), "|here\n");
}

#[test]
fn a_theme_is_chosen_for_the_session() {
    let mut world = World::new(80, 24);
    execute(&mut world, "Theme dark");
    assert_eq!(world.uis[0].app.ws.session.setting("theme"), Some("dark"));
    execute(&mut world, "Theme pink");
    assert!(
        world.status(0).contains("Theme lists them"),
        "{}",
        world.status(0)
    );
}

#[test]
fn a_dump_is_written_and_loaded() {
    let mut world = World::in_columns(80, 40);
    world.disk.insert("/t/a.txt".into(), "one\ntwo\n".into());
    world.act(0, "b3 a.txt\nb2 Newcol\ntype new é");
    execute(&mut world, "Zerox");
    execute(&mut world, "Dump d");
    let (command, dump) = world.piped.last().unwrap().clone();
    assert!(command.contains("mv /t/d.new /t/d"), "{command}");
    let mut other = World::in_columns(80, 40);
    other.disk.insert("/t/a.txt".into(), "one\ntwo\n".into());
    other.disk.insert("/t/d".into(), dump);
    execute(&mut other, "Load d");
    let columns = |world: &World| {
        let columns = world.uis[0].app.ws.geometry.screen.columns.iter();
        let column = |column: &crate::layout::ColumnArea| {
            let texts = column.windows.iter().map(|window| {
                let text = world.uis[0].app.ws.text(ViewId::Body(window.id)).unwrap().1;
                (text.name().to_owned(), text.text().to_string())
            });
            (column.area.width, texts.collect::<Vec<_>>())
        };
        columns.map(column).collect::<Vec<_>>()
    };
    assert_eq!(columns(&other), columns(&world));
    other.check_hashes();
}

#[test]
fn a_button_that_stays_on_the_scroll_bar_scrolls_on() {
    let mut world = World::new(80, 24);
    let lines: String = (0..200).map(|n| format!("line {n}\n")).collect();
    let window = world.open("/t/f", &format!("|{lines}"));
    let area = world.uis[0]
        .app
        .ws
        .geometry
        .screen
        .window(window)
        .unwrap()
        .2
        .body;
    let origin = |world: &World| {
        world.uis[0]
            .app
            .ws
            .text(ViewId::Body(window))
            .unwrap()
            .2
            .origin
    };
    let bar = format!("@{},{}", area.x, area.y + 2);
    world.act(0, &format!("press3 {bar}"));
    let first = origin(&world);
    world.act(0, "wait 100");
    assert_eq!(origin(&world), first);
    world.act(0, "wait 100\nwait 80\nwait 80");
    assert_eq!(origin(&world), first * 4);
    world.act(0, &format!("release3 {bar}\nwait 900"));
    assert_eq!(origin(&world), first * 4);
}

#[test]
fn a_command_that_runs_is_killed_by_a_click_on_its_name() {
    let mut world = World::new(80, 24);
    world.open("/t/f", "x|");
    let process = world.authority.node_mut().new_process();
    let op = MetaOp::ProcStart {
        process,
        owner: SERVER,
        command: "/bin/make -k".into(),
    };
    world.authority.node_mut().append_meta(op).unwrap();
    world.pass(1);
    assert_eq!(world.status(0), "/bin/make");
    world.notify(1, "one");
    assert_eq!(world.status(0), "/bin/make | one");
    world.act(0, "press2 make");
    // The daemon of these tests kills nothing, and says so.
    let text = world.text_of("/t/+Errors").unwrap();
    assert!(text.contains("Kill"), "{text}");
}

#[test]
fn output_below_what_is_in_sight_is_marked_until_it_is_seen() {
    let mut world = World::new(80, 24);
    let lines: String = (0..60).map(|n| format!("line {n}\n")).collect();
    let append = |world: &mut World, text: &str| {
        let (name, text) = ("/t/+Errors".into(), text.into());
        world.propose(vec![Change::Append { name, text }]);
        world.check_frame(0);
    };
    let is_marked = |world: &World| world.uis[0].app.grid().to_text().contains('▼');
    append(&mut world, &lines);
    assert!(!is_marked(&world));
    world.act(0, "b1 line 58\nkey Ctrl-Home");
    assert!(!is_marked(&world), "nothing new is there");
    append(&mut world, "more\n");
    assert!(is_marked(&world));
    world.act(0, "key Ctrl-End");
    assert!(!is_marked(&world));
}

#[test]
fn the_key_after_an_edit_across_files_replaces_its_change_only_in_acme() {
    for (preset, expected) in [("standard", "newztext\n"), ("acme", "ztext\n")] {
        let mut world = World::new(80, 24);
        world.set("preset", preset);
        world.open("/t/a.txt", "|text\n");
        world.open("/t/b.txt", "|text\n");
        world.input(0, Input::command("Edit X/txt/ 0a/new/"));
        world.act(0, "type z");
        assert_eq!(world.text_of("/t/b.txt").unwrap(), expected);
    }
}
