//! `keymaps` and `selections`: the order of keys on a slow link, and a hostile tool's calls.

use apex_core::model::records::TOOL_KEYMAP;
use apex_tests::harness::home::text;
use apex_tests::harness::{Editor, Home, Peer, Pty};

use super::workspace::Workspace;

#[track_caller]
fn wait_keymaps(home: &Home, count: usize) {
    Peer::follow(home)
        .wait(|peer| (TOOL_KEYMAP.members(peer.state().meta()).count() == count).then_some(()));
}

#[test]
fn keys_stay_in_order_on_a_slow_link_and_keymaps_end_with_their_instance() {
    let home = Home::new();
    let path = home.file("a.txt", b"ab ab\n");
    let mut editor = Editor::open(home, "caller", &path);
    let bind = |editor: &Editor, keymap: &str| {
        let ended = editor.window(&["exec", &format!("Call keys,bind,{keymap}")]);
        assert_eq!(ended.text() + &ended.stderr, "");
    };
    let wait_text = |home: &Home, expected: &str| {
        Peer::follow(home).wait_buffer(&path, |buffer| buffer.text().to_string() == expected);
    };
    bind(&editor, "mode,m,w:Call keys;wrap:,i:::,k:Call poison:");
    bind(&editor, "window,own,Alt-J:Call keys;mode;own;m:");
    wait_keymaps(&editor.home, 2);

    editor.take_over_slowly();
    editor.ui.keys("\x04\x04\x1bjwix");
    wait_text(&editor.home, "[ABx] [ABx]\n");
    editor.ui.keys("\x1a\x1a");
    wait_text(&editor.home, "ab ab\n");

    editor.ui.keys("\x1b[1;5F\x1bj");
    editor.ui.wait_for("[caller: m]");
    editor.ui.keys("k");
    editor.ui.wait_for("it trapped");
    // End clears the message about the unanswered key, and would not leave the mode.
    editor.ui.keys("\x1b[F");
    wait_keymaps(&editor.home, 0);
    editor.sync();
    editor.ui.keys("w");
    wait_text(&editor.home, "ab ab\nw");

    bind(&editor, "window,own,w::newline");
    wait_keymaps(&editor.home, 1);
    editor.kill_daemon();
    wait_keymaps(&editor.home, 0);
}

#[test]
fn a_command_gets_the_cursor_of_the_ui_that_runs_it() {
    let home = Home::new();
    let path = home.file("a.txt", b"abc\n");
    let mut editor = Editor::open(home, "caller", &path);
    let mut other = Pty::apex(&editor.home, &[text(&path)]);
    other.wait_for("abc");
    other.keys("\x1b[F?");
    editor.ui.wait_for("abc?");
    editor.ui.keys("\x1b[C\x1b[C");
    editor.command("Call type,!");
    Peer::follow(&editor.home).wait_buffer(&path, |it| it.text().to_string() == "ab!c?\n");
}

#[test]
fn keymaps_and_selections_stay_within_the_grant_and_the_limits() {
    let mut ws = Workspace::new("caller", false);
    let check = |ws: &Workspace, calls: &[(&str, &str)]| {
        for (call, expected) in calls {
            ws.check(&[(&format!("keys,{call}"), expected)]);
        }
    };
    let (denied, missing, invalid, limit) = ("error 1", "error 3", "error 4", "error 6");
    #[rustfmt::skip]
    check(&ws, &[
        ("bind,output,+other,x::", denied), ("bind,output,@/a.txt,x::", denied),
        ("bind,output,+own.txt,x:Call:,g g::cursor-start", ""),
        ("current,own", "0-0"), ("current,99999", missing),
        ("select,own,0,1,1,0", missing), ("select,99999,0,1,1,0", missing),
        ("select,own,1,1,1,0", invalid), ("select,own,0,9,1,0", invalid),
        ("select,own,0,1,0,0", invalid), ("select,own,0,1,1,1", invalid),
        ("select,own,0,1,4097,0", limit),
        ("action,own,indent", missing), ("action,99999,indent", missing),
    ]);
    for action in "paste copy cut undo save execute look quit play-macro none".split(' ') {
        let (run, bind) = (
            format!("action,own,{action}"),
            format!("bind,output,+own.txt,x::{action}"),
        );
        check(&ws, &[(&run, denied), (&bind, denied)]);
    }
    check(&ws, &[("bind,output,+own.txt", "")]);
    #[rustfmt::skip]
    check(&ws, &[
        ("bind,window,99999,x::", missing), ("bind,window,own,j k::", invalid),
        ("bind,mode,m,ctrl+q::", denied), ("bind,mode,m,g Escape::", denied),
        ("bind,mode,m,Alt-Shift-Y::", denied), ("bind,mode,m,x:Put:", denied),
        ("bind,mode,m,x:Other:", denied), ("bind,mode,m,x:Call:indent", invalid),
        ("bind,mode,m,Hyper-X::", invalid), ("bind,mode,m,g::,G g::", invalid),
        ("bind,mode,m,x:Call\tx:", invalid), ("bind,mode,m,x:::a b", invalid),
        ("bind,mode,*33,x::", invalid), ("bind,mode,m,x:*201:", limit),
        ("bind,mode,m,a b c d e::", limit), ("bind,output,*4097,x::", limit),
        ("mode,own,m", missing), ("mode,99999,", missing),
        ("fill,a,1,257", limit), ("fill,a,16,256", ""), ("fill,b,1,1", limit),
        ("fill,a,128,1", ""), ("fill,b,1,1", limit), ("fill,a,128,0", ""),
        ("bind,window,own,x::", ""),
    ]);
    wait_keymaps(&ws.home, 1);
    ws.open("b.rs");
    #[rustfmt::skip]
    check(&ws, &[
        ("bind,window,own,x::", denied), ("select,own,0,0,1,0", denied),
        ("action,own,indent", denied),
    ]);

    ws.switch("a.txt");
    ws.home.ok(&["tool", "grant", "--needed", "caller"]);
    #[rustfmt::skip]
    check(&ws, &[
        ("bind,window,own,y::", "error 2"), ("bind,mode,m,y::", denied), ("mode,own,", denied),
    ]);
    ws.peer().wait(|peer| {
        let (_, keymap) = TOOL_KEYMAP.members(peer.state().meta()).next()?;
        keymap.bindable.is_empty().then_some(())
    });
}
