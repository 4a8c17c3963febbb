//! The `panels` interface: what it does, and what it refuses a hostile tool.

use apex_tests::harness::pty::Button;
use apex_tests::harness::{Editor, Home, Peer};

use super::workspace::Workspace;

/// Waits until the tool has noted a command's row or span. The note ends with the tool.
#[track_caller]
fn wait_place(editor: &Editor, expected: Option<&str>) {
    Peer::follow(&editor.home).wait(|peer| {
        let noted = peer.state().meta().settings.get("tool.caller.place");
        (noted.map(String::as_str) == expected).then_some(())
    });
}

#[test]
fn a_panel_works_over_a_slow_link_and_outlives_its_tool_and_daemon() {
    let home = Home::new();
    let path = home.file("a.txt", b"one\ntwo\n");
    let mut editor = Editor::open(home, "caller", &path);
    editor.take_over_slowly();
    editor.command("Call panel,show,+list.txt,0,own,dir:0:1,file");
    editor.ui.wait_for("▸ dir");
    editor.ui.keys("\x1b[C");
    editor.ui.wait_for("child");
    editor.ui.keys("\x1b[B\r");
    wait_place(&editor, Some("child"));

    let disruptions = [Editor::restart_tool, Editor::kill_daemon];
    for (disrupt, new) in disruptions.into_iter().zip(["first", "second"]) {
        disrupt(&mut editor);
        wait_place(&editor, None);
        let update = format!("Call panel,update,+list.txt,{new},dir:0:2,child:1,file");
        assert_eq!(editor.window(&["exec", &update]).stderr, "");
        editor.ui.wait_for(new);
        // A click below the rows only moves the focus.
        editor.ui.click(Button::B1, (5, 8));
        editor.ui.keys("\r");
        wait_place(&editor, Some("child"));
    }

    editor.window(&["exec", "Call panel,gutter,Call panel;note"]);
    editor.sync();
    let (x, y) = editor.ui.wait_for("2 two");
    editor.ui.click(Button::B1, (x, y));
    wait_place(&editor, Some("4-7"));
}

#[test]
fn panels_stay_within_the_grant_and_the_limits() {
    let mut ws = Workspace::new("caller", false);
    ws.write("+file.txt", "mine\n");
    ws.open("+file.txt");
    let check = |calls: &[(&str, &str)]| {
        for (call, expected) in calls {
            assert_eq!(ws.call(&format!("panel,{call}")), *expected, "{call}");
        }
    };
    check(&[
        ("show,+other,0,own", "error 1"),
        ("update,+other", "error 1"),
        ("close,+other", "error 1"),
        ("show,@/a.txt,0,own", "error 4"),
        ("show,@/+file.txt,0,own", "error 10"),
        ("update,@/+file.txt,x", "error 3"),
        ("close,@/+file.txt", ""),
        ("open,@/+file.txt", "false"),
        ("show,*4097,0,own", "error 6"),
        ("show,+p.txt,3,own", "error 7"),
        ("show,+p.txt,0,7", "error 3"),
        ("show,+p.txt,0,own,a,a", "error 4"),
        ("show,+p.txt,0,own,a:257", "error 6"),
        ("show,+p.txt,0,own,a:0:3", "error 7"),
        ("show,+p.txt,0,own,a:0:0:*2097152", "error 6"),
        ("show,+p.txt,0,own,*4194305:0:0:x", "error 6"),
        ("show,+p.txt,0,own,a:0:0:x:*65", "error 6"),
        ("show,+p.txt,0,own,50001#", "error 6"),
        ("update,+p.txt,a", "error 3"),
        ("show,+p.txt,0,own,a", ""),
        ("reveal,+p.txt,r49999,50000#", ""),
        ("open,+p.txt", "true"),
        ("row,own", "row None"),
        ("row,7", "row None"),
        ("gutter,*4097", "error 6"),
    ]);
    let list = ws.peer().wait(|peer| {
        let state = peer.state();
        state.windows_of(state.buffer_named("+p.txt")?).next()
    });
    let row = [
        "window",
        "-w",
        &list.to_string(),
        "exec",
        "Call panel,row,own",
    ];
    assert_eq!(ws.home.ok(&row), "row Some(\"r49999\")");
    check(&[
        ("close,+p.txt", ""),
        ("update,+p.txt,a", "error 3"),
        ("many", "error 6"),
    ]);
    assert_eq!(ws.text("+file.txt"), "mine\n");
}
