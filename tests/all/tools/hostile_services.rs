//! `storage`, `services`, `http` and `highlighting`: what they do, and what they refuse.

use std::fs;
use std::io::{BufRead as _, BufReader, Read as _, Write as _};
use std::net::{TcpListener, TcpStream};
use std::os::unix::fs::symlink;
use std::process::{Child, Stdio};

use apex_tests::harness::home::built;
use apex_tests::harness::{Editor, Home, Peer};

use super::workspace::Workspace;
use super::{note, state};

/// Installs the tool `caller` with other permissions.
fn grant(home: &Home, wants: &[(&str, &str)]) {
    let mut manifest = "id = 'org.apex.test.caller'\nversion = '2'\nsummary = ''\n".to_owned();
    for (cap, scope) in wants {
        manifest += &format!("[[want]]\ncap = '{cap}'\nscope = '{scope}'\n");
    }
    fs::create_dir_all(home.plugins()).unwrap();
    fs::write(home.plugins().join("caller.toml"), manifest).unwrap();
    let component = home.plugins().join("caller.wasm");
    if !component.exists() {
        fs::write(component, built("caller", "wasm")).unwrap();
    }
    home.ok(&["tool", "grant", "caller"]);
}

/// Returns a workspace whose tool `caller` has these permissions, and may read `*.txt`.
pub(super) fn workspace(wants: &[(&str, &str)]) -> Workspace {
    Workspace::with_tool(false, "Call", |home| {
        grant(home, &[&[("shard.follow", "buffer:*.txt")], wants].concat());
    })
}

fn add_provider(home: &Home) {
    home.add_tool("provider");
    home.wait_tool("provider", |tool| state(tool) == "running");
}

#[test]
fn values_outlast_the_daemon_and_belong_to_one_tool() {
    let w = workspace(&[]);
    w.check(&[
        ("services,store,-,word/é,1", "ok"),
        ("services,store,/a//b/,word/b,2", "ok"),
        ("services,load,/a/b,word/b", "2"),
        ("services,load,-,word/b", "none"),
        ("services,keys,-,word/", "word/é"),
        ("services,load,a,k", "error 4"),
        ("services,load,/a/../b,k", "error 4"),
        ("services,store,-,*1025,1", "error 6"),
        ("services,store,-,k,*1048577", "error 6"),
    ]);
    for key in 0..8 {
        let expected = if key < 7 { "ok" } else { "error 6" };
        assert_eq!(
            w.call(&format!("services,store,/{key},k,*1048576")),
            expected
        );
    }
    w.fails("Call services,store,-,word/é,trap");
    w.home.ok(&["daemon", "stop"]);
    w.home.ok(&["daemon", "start"]);
    let wait = |name: &str| {
        w.home.wait_tool(name, |tool| state(tool) == "running");
        w.peer()
            .wait(|peer| (peer.state().meta().tool_of("Call") == Some(name)).then_some(()));
    };
    wait("caller");
    assert_eq!(w.call("services,load,-,word/é"), "1");
    // The same component, id and grant in another file.
    for end in ["toml", "wasm"] {
        let path = |name: &str| w.home.plugins().join(format!("{name}.{end}"));
        fs::rename(path("caller"), path("other")).unwrap();
    }
    wait("other");
    assert_eq!(w.call("services,load,-,word/é"), "none");
}

#[test]
fn a_call_gives_no_access_that_the_caller_lacks() {
    let mut w = workspace(&[("service.call", "provider.*")]);
    w.write("secret.md", "secret\n");
    w.open("secret.md");
    w.switch("a.txt");
    let secret = w.peer().buffer(&w.path("secret.md")).unwrap().0.raw();
    assert_eq!(w.call("services,call,provider.do,-,who,9000"), "error 3");
    add_provider(&w.home);
    for (call, expected) in [
        ("provider.do,-,who,60000", "ok caller do"),
        ("provider.do,.,read,60000", "okone\n"),
        (&format!("provider.do,{secret},read,60000"), "error 1"),
        (&format!("provider.do,.,read {secret},60000"), "error 1"),
        ("provider.do,.,edit,60000", "error 1"),
        ("provider.do,.,file @/secret.md,60000", "error 1"),
        ("provider.do,.,list @,60000", "error 1"),
        ("provider.do,.,defer,60000", "ok later"),
        ("provider.do,.,defer fail,60000", "error 11"),
        ("provider.do,.,timer,60000", "error 1"),
        ("provider.do,.,write,60000", "error 1"),
        ("provider.do,.,nest provider.do,60000", "error 1"),
        ("provider.do,.,repeat 1048577,60000", "error 6"),
        ("provider.do,.,*1048577,60000", "error 6"),
        ("provider.do,.,who,0", "error 6"),
        ("provider.do,.,who,60001", "error 6"),
        ("provider.do,987654,who,60000", "error 3"),
        ("provider.other,.,who,60000", "error 3"),
        ("syntax.node,.,who,60000", "error 1"),
    ] {
        assert_eq!(w.call(&format!("services,call,{call}")), expected, "{call}");
    }
    let why = w.call(&format!(
        "why,services,call,provider.do,.,read {secret},60000"
    ));
    assert!(
        why.contains("calling tool") && !why.contains("secret"),
        "{why}"
    );
    assert_eq!(w.text("a.txt"), "one\n");
    w.check(&[
        ("services,provide,a.b", "error 4"),
        ("services,provide,*65", "error 6"),
        ("flood,services,call,provider.do,.,who,60000", "16"),
    ]);
}

#[test]
fn a_provider_that_is_slow_crashes_or_is_revoked_fails_the_call() {
    let w = workspace(&[
        ("service.call", "provider.do"),
        ("shard.propose", "buffer:*"),
    ]);
    add_provider(&w.home);
    let why = |request: &str| w.call(&format!("why,services,call,provider.do,.,{request}"));
    assert_eq!(why("edit,60000"), "ok");
    w.peer().wait_buffer(&w.path("a.txt"), |it| {
        it.text().to_string() == "edited one\n"
    });
    let stopped = "provider.do: its tool stopped before it answered";
    assert_eq!(why("trap,60000"), stopped);
    w.home.wait_tool("provider", |tool| {
        state(tool) == "running" && note(tool).contains("restarted")
    });
    assert_eq!(why("spin,20"), "provider.do: no answer within 20 ms");
    w.home.ok(&["tool", "revoke", "provider"]);
    w.peer().wait(|peer| {
        let mut attached = peer.state().meta().attachments.values();
        attached.all(|it| it.name != "provider").then_some(())
    });
    assert!(why("who,60000").starts_with("provider is not running"));
}

#[test]
fn another_tool_asks_syntax_for_a_node() {
    let mut w = workspace(&[
        ("service.call", "syntax.node"),
        ("shard.follow", "buffer:*.md"),
    ]);
    w.write("b.md", "```rs\nfn area() {}\n```\n");
    w.open("b.md");
    w.home.add_tool("syntax");
    w.home.wait_tool("syntax", |tool| state(tool) == "running");
    let answer = w.call(r#"services,call,syntax.node,.,{"position":10},60000"#);
    let node: serde_json::Value = serde_json::from_str(&answer["ok".len()..]).unwrap();
    assert_eq!([&node["language"], &node["kind"]], ["rust", "identifier"]);
    assert_eq!([&node["start"], &node["end"]], [9, 13]);
}

/// Accepts a request, and returns its head and the connection, on which its body follows.
fn accept(listener: &TcpListener) -> (String, BufReader<TcpStream>) {
    let (mut head, mut stream) = (String::new(), BufReader::new(listener.accept().unwrap().0));
    while !head.ends_with("\r\n\r\n") {
        assert_ne!(stream.read_line(&mut head).unwrap(), 0, "{head}");
    }
    (head, stream)
}

#[test]
fn a_request_reaches_only_a_granted_host_and_does_not_block_the_tool() {
    let listeners = [(), ()].map(|()| TcpListener::bind("127.0.0.1:0").unwrap());
    let [given, other] = listeners.each_ref().map(|it| it.local_addr().unwrap());
    let w = workspace(&[("net.connect", &given.to_string())]);
    let start = |call: &str| {
        let mut command = w.command(&format!("Call services,fetch,{call},60000"));
        command.stdout(Stdio::piped()).spawn().unwrap()
    };
    let output = |child: Child| String::from_utf8(child.wait_with_output().unwrap().stdout);
    let script = start(&format!("POST,http://{given}/a?b,hi"));
    let (head, mut stream) = accept(&listeners[0]);
    assert!(head.starts_with("POST /a?b HTTP/1.1\r\n"), "{head}");
    for line in [&*format!("host: {given}\r"), "x-test: yes\r", "length: 2\r"] {
        assert!(head.contains(line), "{head}");
    }
    stream.read_exact(&mut [0; 2]).unwrap();
    assert_eq!(w.call("services,load,-,k"), "none");
    let response = format!("HTTP/1.1 302 Found\r\nLocation: http://{other}\r\n\r\nmoved");
    stream.into_inner().write_all(response.as_bytes()).unwrap();
    let expected = format!("302 [(\"location\", \"http://{other}\")] moved");
    assert_eq!(output(script).unwrap(), expected);

    let endless = format!("\r\n{}", "x".repeat(9 << 20));
    for (rest, expected) in [
        ("Content-Length: 9\r\n\r\ncut", "error 11"),
        (&endless, "error 6"),
    ] {
        let script = start(&format!("GET,http://{given},"));
        let response = format!("HTTP/1.1 200 OK\r\n{rest}");
        // The daemon may close the connection before it has read everything.
        drop(
            accept(&listeners[0])
                .1
                .into_inner()
                .write_all(response.as_bytes()),
        );
        assert_eq!(output(script).unwrap(), expected);
    }

    let id = w.call(&format!("services,id,fetch,GET,http://{given},,60000"));
    let (_, mut stream) = accept(&listeners[0]);
    w.call(&format!("services,cancel,{id}"));
    assert_eq!(stream.read(&mut [0]).unwrap(), 0);
    assert!(!w.call("events").contains(&format!("received {id}\n")));
    w.check(&[
        (
            &format!("services,fetch,GET,http://{other},,60000"),
            "error 1",
        ),
        (&format!("services,fetch,GET,http://{given},,20"), "error 6"),
        (
            &format!("services,fetch,GET,http://{given},,600001"),
            "error 6",
        ),
        (
            &format!("services,fetch,PUT,http://{given},*8388609,60000"),
            "error 6",
        ),
        (&format!("services,fetch,GET,{given},,60000"), "error 4"),
        (
            &format!("flood,services,fetch,GET,http://{given},,60000"),
            "16",
        ),
    ]);
}

#[test]
fn a_highlighter_gets_only_what_it_may_read() {
    let home = Home::new();
    let path = home.file("a.txt", b"kept\n");
    let outside = home.file("outside.py", b"unreadable\n");
    symlink(outside, home.files().join("link.rs")).unwrap();
    home.file("hidden.rs", b"unreadable\n");
    home.file("last.rs", b"readable\n");
    let follow = ["buffer:*.txt", "buffer:*.rs"].map(|scope| ("shard.follow", scope));
    let mut editor = Editor::open(home, "caller", &path);
    editor.home.ok(&["set", "private.patterns", "hidden.*"]);
    let mut peer = Peer::follow(&editor.home);
    let next = peer.state().meta().next_attachment();
    grant(&editor.home, &[follow[0], follow[1], ("file.open", "*")]);
    peer.wait(|peer| {
        let mut attached = peer.state().meta().attachments.iter();
        attached
            .any(|(id, it)| *id >= next && it.name == "caller")
            .then_some(())
    });
    editor.sync();
    let call =
        |editor: &Editor, call: &str| editor.window(&["exec", &format!("Call {call}")]).text();
    for (arguments, expected) in [
        ("highlight", "ok"),
        ("popup,text,0,2", "error 4"),
        ("popup,text,4,33", "error 6"),
        ("document,7", "error 5"),
    ] {
        assert_eq!(call(&editor, &format!("services,{arguments}")), expected);
    }
    editor.sync();
    call(&editor, "services,popup,unreadable,0,1");
    editor.ui.wait_for("unreadable");
    editor.command("Call services,preview,outside.py,link.rs,hidden.rs,last.rs");
    for name in ["outside.py", "link.rs", "hidden.rs", "last.rs"] {
        editor.ui.wait_for(&format!("{name} ─"));
        editor.ui.keys(if name == "last.rs" { "" } else { "\x0e" });
    }
    editor.ui.wait("colours", |screen| {
        (screen.colour_of("readable")? != screen.colour_of("outside.py")?).then_some(())
    });
    let events = call(&editor, "events");
    assert_eq!(events.matches("highlight ").count(), 1, "{events}");
    assert!(events.contains("highlight readable"), "{events}");
}
