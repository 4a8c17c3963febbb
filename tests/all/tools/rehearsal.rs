//! Tools without a session: what is wrong with one, and what it asks for when it is told of one
//! that was recorded.

use apex_core::model::entry::SaveCause;
use apex_tests::harness::home::{program, text};
use apex_tests::harness::{Home, Peer};

use super::TIDY;
use super::workspace::Workspace;
use crate::e2e::{PUT, screen, wait_end, wait_saved};

#[test]
fn a_tool_is_told_of_a_recorded_session_and_what_it_asks_for_is_compared() {
    let home = Home::new();
    let path = home.file("a.txt", b"");
    let mut pty = screen(&home, &path);
    let mut peer = Peer::follow(&home);
    pty.keys("text  ");
    wait_end(&mut peer, &path, "text  ");
    pty.keys(PUT);
    wait_saved(&mut peer, &path, SaveCause::Put);
    home.ok(&["export", "main"]);
    home.install(TIDY);
    let component = home.plugins().join("tidy.wasm");
    let test = ["tool", "test", text(&component), "main.apex"];
    let said = home.ok(&test);
    let name = text(&path);
    assert!(said.contains(&format!("  edit {name} #4,#6 ")), "{said}");
    assert!(said.contains(&format!("  put {name}\n")), "{said}");
    assert_eq!(*peer.buffer(&path).unwrap().1.text(), "text  ".into());

    home.file("expected", said.as_bytes());
    let expect = [&test[..], &["--expect", "expected"]].concat();
    assert_eq!(home.ok(&expect), "as in expected\n");
    home.file("expected", said.replace("#4,#6", "#4,#5").as_bytes());
    let ended = home.run(&expect);
    assert_eq!(ended.code, Some(1));
    assert!(
        ended.stderr.contains("  expected   edit"),
        "{}",
        ended.stderr
    );
}

#[test]
fn a_manifest_that_does_not_fit_its_component_is_told_so() {
    let home = Home::new();
    home.install(TIDY);
    let component = home.plugins().join("tidy.wasm");
    let check = || home.ok(&["tool", "check", text(&component)]);
    let said = check();
    assert!(said.starts_with("org.apex.tidy "), "{said}");
    assert!(!said.contains("it imports"), "{said}");
    let manifest = "id = \"a.b\"\nversion = \"1\"\nsummary = \"s\"\n\
                    [[want]]\ncap = \"process.run\"\nscope = \"true\"\ndirectory = \"/\"\n";
    std::fs::write(component.with_extension("toml"), manifest).unwrap();
    let said = check();
    assert!(
        said.contains("it imports proposals.propose; a call needs"),
        "{said}"
    );
    assert!(said.contains("process.run but calls nothing"), "{said}");
}

#[test]
fn a_replay_shows_decorations_and_pickers_and_accepts_an_older_expectation() {
    let home = Home::new();
    let path = home.file("a.txt", b"one\ntwo\n");
    let mut pty = screen(&home, &path);
    home.add_tool("occur-c");
    Peer::follow(&home).wait(|peer| peer.state().meta().tool_of("Occur").map(drop));
    pty.catch_up(&home);
    pty.keys("\x1bxOccur two\r");
    pty.wait_for("via occur-c");
    home.ok(&["export", "main"]);
    let component = home.plugins().join("occur-c.wasm");
    let test = ["tool", "test", text(&component), "main.apex"];
    let said = home.ok(&test);
    for part in [
        "a.txt all\n",
        " sign \"keyword\" \"@\"\n",
        "  picker \"Occur\"",
        "  item \"two",
    ] {
        assert!(said.contains(part), "{said}");
    }

    let basic = ["rehearse", "--basic", text(&component), "main.apex"];
    let older = home.program(&program("apexd"), &basic).output().unwrap();
    assert!(older.status.success() && older.stdout != said.as_bytes());
    home.file("older", &older.stdout);
    let expect = [&test[..], &["--expect", "older"]].concat();
    assert_eq!(home.ok(&expect), "as in older\n");
}

#[test]
fn a_replay_takes_its_files_from_the_recording_and_changes_none() {
    let ws = Workspace::new("caller", false);
    for call in ["create,@/new,x", "read,@/a.txt", "list,@", "delete,@/a.txt"] {
        ws.call(call);
    }
    ws.home.ok(&["export", "main"]);
    ws.write("a.txt", "changed\n");
    let component = ws.home.plugins().join("caller.wasm");
    let said = ws.home.ok(&["tool", "test", text(&component), "main.apex"]);
    let said = said.replace(text(&ws.home.files()), "@");
    for line in ["create @/new \"x\"", "print \"one\\n\"", "delete @/a.txt"] {
        assert!(said.contains(&format!("  {line}\n")), "{said}");
    }
    assert!(!said.contains("error"), "{said}");
    assert!(ws.path("a.txt").exists() && !ws.path("new").exists());
}
