//! The `editor` interface: what it does, and what it refuses a hostile tool.

use std::{fs, thread};

use apex_core::model::entry::{BufferOp, Op};
use apex_core::model::proposal::Refusal;
use apex_core::text::Span;
use apex_tests::harness::deadlines::{Deadline, with_real};
use apex_tests::harness::{Peer, Pty};

use super::workspace::Workspace;

#[test]
fn built_in_commands_and_settings_stay_within_the_grant() {
    let mut ws = Workspace::new("caller", false);
    for command in [
        "Put",
        "Putall",
        "Undo",
        "Delete",
        "Get",
        "Trust",
        "Grant caller",
        "Edit 1d",
        "touch x",
        "ID\ntouch x",
    ] {
        ws.check(&[(&format!("execute,{command}"), "error 1")]);
    }
    ws.check(&[
        ("execute,Tab 7", "ok"),
        ("execute,Tab", "ok@/a.txt: Tab 7\n"),
        ("execute,Tab x", "error 11"),
        ("execute,*4097", "error 6"),
        ("set,encoding,latin1", "error 1"),
        ("set,tool.caller.a=b,c", "error 4"),
        ("set,language,*257", "error 6"),
        ("set,language,go", "ok"),
        ("get,language", "go"),
        ("print,*2097153", "error 6"),
        ("lease,60001", "error 6"),
        ("hook,edit,2001", "error 6"),
        ("flood,hook,edit,1", "1"),
        ("flood,execute,ID", "16"),
        ("forge", "error 3"),
    ]);
    ws.wait_event("setting\nfinished");
    assert!(ws.call("features").contains("editor files"));
    ws.open("b.rs");
    ws.check(&[
        ("get,language", "rust"),
        ("set,language,go", "error 1"),
        ("lease,1", "error 1"),
        ("execute,Zerox", "error 1"),
    ]);
}

#[test]
fn a_tool_reads_only_its_own_configuration_and_checks_only_the_programs_in_it() {
    let ws = Workspace::new("caller", false);
    let directory = ws.home.path().join("config/apex/tools");
    fs::create_dir_all(&directory).unwrap();
    let text = "command = ['touch', 'ran']";
    fs::write(directory.join("other.toml"), text).unwrap();
    ws.check(&[("config", ""), ("check,@,touch,ran", "error 1")]);

    let own = directory.join("caller.toml");
    fs::write(&own, text).unwrap();
    ws.check(&[
        ("config", text),
        ("check,@,touch,ran", "ok"),
        ("check,@,touch,other", "error 1"),
        ("check,@,no-such-program", "error 1"),
        ("check,@", "error 4"),
        ("check,@,touch,*1048577", "error 6"),
    ]);
    assert!(!ws.path("ran").exists());

    fs::write(
        &own,
        "a.command = ['true']\nb.command = ['no-such-program']",
    )
    .unwrap();
    ws.check(&[
        ("installed,@,true", "true"),
        ("installed,@,no-such-program", "false"),
        ("installed,@/missing,true", "error 3"),
        ("installed,@,touch", "error 1"),
        // None of its programs is git.
        ("repository", "error 1"),
    ]);

    fs::write(&own, text.to_owned() + &" ".repeat(1 << 20)).unwrap();
    ws.check(&[("config", "error 11"), ("check,@,touch,ran", "error 1")]);
}

#[test]
fn refusals_do_not_name_what_the_tool_may_not_read() {
    let ws = Workspace::new("caller", false);
    let manifest = "id = 'org.apex.test.caller'\nversion = '2'\nsummary = ''\nwant = [\
        { cap = 'shard.follow', scope = 'buffer:*.txt' }, { cap = 'file.put', scope = 'buffer:*' },\
        { cap = 'dir.read', scope = 'open-project' }]";
    ws.home.ok(&["tool", "revoke", "caller"]);
    let provider = |peer: &Peer| peer.state().meta().tool_of("Call").map(drop);
    ws.peer()
        .wait(|peer| provider(peer).is_none().then_some(()));
    fs::write(ws.home.plugins().join("caller.toml"), manifest).unwrap();
    ws.home.ok(&["tool", "grant", "caller"]);
    ws.peer().wait(provider);

    let payroll = ws.write("payroll", "x");
    ws.home.ok(&["open", "payroll"]);
    let mut peer = ws.peer();
    peer.wait_buffer(&payroll, |buffer| buffer.saved().is_some());
    peer.edit(&payroll, Span::at(0), "edited").unwrap();
    let (id, _) = peer.buffer(&payroll).unwrap();
    ws.write("payroll", "changed on disk");
    let outside = ws.home.path().join("payroll");
    fs::create_dir(&outside).unwrap();
    std::os::unix::fs::symlink(outside, ws.path("link")).unwrap();
    for (call, expected) in [
        (
            &*format!("buffer,{id}"),
            &*format!("shard.follow on buffer {id}"),
        ),
        (
            &*format!("decorate,buffer,{id}"),
            &*format!("shard.follow on buffer {id}"),
        ),
        ("execute,Putall", "a file that the tool cannot read"),
        ("kind,@/link", "@/link is outside"),
        ("check,@/link,true", "true in @/link"),
    ] {
        let refusal = ws.call(&format!("why,{call}"));
        assert!(
            refusal.contains(expected) && !refusal.contains("payroll"),
            "{refusal}"
        );
    }
}

#[test]
fn a_large_layer_is_accepted_or_refused_but_does_not_trap() {
    let ws = Workspace::new("caller", false);
    ws.check(&[
        ("annotate,50000,", "ok"),
        ("annotate,100001,", "error 6"),
        ("annotate,50000,*60", "error 6"),
    ]);
}

#[test]
fn a_reset_follows_skipped_entries() {
    let ws = Workspace::new("caller", false);
    ws.peer()
        .edit(&ws.path("a.txt"), Span::at(0), "poison")
        .unwrap();
    ws.home
        .wait_tool("caller", |tool| super::note(tool).contains("skipped"));
    ws.wait_event("reset poisonone");
}

#[test]
fn a_script_stops_waiting_when_the_tool_crashes_or_is_revoked() {
    let ws = Workspace::new("caller", false);
    for is_crash in [true, false] {
        let mut script = ws.command("Call hang");
        let script = thread::spawn(move || script.output().unwrap());
        ws.wait_event("hanging");
        if is_crash {
            assert!(ws.fails("Call trap").contains("trapped"));
        } else {
            ws.home.ok(&["tool", "revoke", "caller"]);
        }
        let output = script.join().unwrap();
        assert!(!output.status.success());
        assert!(String::from_utf8_lossy(&output.stderr).contains("interrupted"));
    }
}

#[test]
fn a_lease_excludes_other_proposals_until_it_is_released_or_expires() {
    let ws = with_real(Deadline::Leader, || Workspace::new("caller", false));
    let edit = || ws.peer().edit(&ws.path("a.txt"), Span::at(0), "other ");
    ws.check(&[
        ("lease,60000", "ok"),
        ("lease,1", "error 12"),
        ("insert,1", "ok"),
        ("insert,2", "ok"),
    ]);
    assert!(matches!(edit(), Err(Refusal::Retry(_))));
    ws.check(&[("release", "ok")]);
    ws.wait_event("lease ended");
    ws.ok("Undo");
    ws.check(&[("lease,1", "ok")]);
    ws.wait_event("lease ended\nfinished\nlease ended");
    edit().unwrap();
    assert_eq!(ws.text("a.txt"), "other 1one\n");
}

#[test]
fn the_user_keeps_or_takes_back_a_buffer_that_a_tool_wants() {
    let ws = with_real(Deadline::Leader, || Workspace::new("caller", false));
    ws.check(&[("lease,60000", "ok"), ("insert,tool", "ok")]);
    let mut ui = crate::e2e::screen(&ws.home, &ws.path("a.txt"));
    ui.keys("typed");
    ws.wait_event("lease ended");
    ws.peer().wait_buffer(&ws.path("a.txt"), |buffer| {
        buffer.text().to_string().contains("typed")
    });
    ws.check(&[("lease,1000", "error 10")]);
}

#[test]
fn hooks_run_in_order_and_cause_one_write() {
    for has_ui in [false, true] {
        let ws = Workspace::new("caller", has_ui);
        ws.home.add_tidy();
        ws.home.wait_tool("tidy", |tool| tool["state"] == "running");
        ws.check(&[("hook,edit,2000", "ok")]);
        let mut peer = ws.peer();
        ws.ok("Put");
        assert_eq!(ws.on_disk("a.txt"), "hook\none\n");
        ws.check(&[("insert,end", "ok")]);
        crate::e2e::wait_end(&mut peer, &ws.path("a.txt"), "endhook\none\n");
        let saves = peer
            .records
            .iter()
            .filter(|record| matches!(record.entry.op, Op::Buffer(BufferOp::Saved(_))));
        assert_eq!(saves.count(), 1);
    }
}

#[test]
fn a_hook_cannot_prevent_a_save_or_add_later_typing_to_it() {
    let ws = with_real(Deadline::SaveHook, || Workspace::new("caller", false));
    ws.check(&[("hook,stall,2000", "ok")]);
    for (round, command) in ["ID", "Edit 0a/later/", "Delete"].into_iter().enumerate() {
        ws.check(&[("insert,x", "ok")]);
        let (expected, mut put) = (ws.text("a.txt"), ws.command("Put").spawn().unwrap());
        ws.wait_event(&"before put\n".repeat(round + 1));
        ws.ok(command);
        assert!(put.wait().unwrap().success());
        assert_eq!(ws.on_disk("a.txt"), expected, "{command}");
    }
    let ws = Workspace::new("caller", false);
    ws.check(&[("hook,trap,2000", "ok"), ("insert,x", "ok")]);
    ws.ok("Put");
    assert_eq!(ws.on_disk("a.txt"), "xone\n");
}

#[test]
fn a_tools_output_is_escaped_only_for_a_terminal() {
    let ws = Workspace::new("caller", false);
    let command = format!("Call read,{}", ws.write("b", "a\x1b[2Jb").display());
    assert_eq!(ws.ok(&command), "a\x1b[2Jb");
    let script = Pty::apex(&ws.home, &["window", "-w", &ws.window, "exec", &command]);
    script.wait_for(r"a\x1b[2Jb");
}
