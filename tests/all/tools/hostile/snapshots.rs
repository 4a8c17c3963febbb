//! The guards of snapshots and of contained programs.

use apex_tests::harness::home::text;
use apex_tests::harness::{Home, Peer};

const SCRIPT: &str = r#"// apex-tool
// summary = "A test."
// want = [WANTS]
import apex from "apex";
import * as programs from "apex:tool/programs@1.3.0";
const { history } = apex;
const directory = "ROOT";
const during = { directory, first: "a", last: "a" };
const calls = {
  take: () => history.snapshot(directory, "a"),
  list: () => history.snapshots(directory),
  changes: () => history.changes(during),
  texts: () => history.changedTexts(during, "a.txt"),
  revert: () => history.revert(during, "a.txt", { force: true }),
  outside: () => history.snapshot("ROOT-other", "a"),
  parent: () => history.revert(during, "../a.txt"),
  long: () => history.snapshot(directory, "a".repeat(65)),
  control: () => history.snapshot(directory, "a\x1b"),
  unknown: () => history.changes({ ...during, last: "b" }),
  contain: () => programs.contain(1n),
  client: () => apex.client(),
  many: () => Promise.all(Array.from({ length: 9 }, () => history.snapshots(directory))),
};
apex.command("Try", "", async (call) => {
  const codes = [];
  for (const run of Object.values(calls)) {
    try { await run(); codes.push(0); } catch (error) { codes.push(error.payload.code); }
  }
  call.print(codes.join(" "));
});
"#;

#[test]
fn snapshots_need_their_permissions_and_valid_arguments() {
    for (caps, expected) in [
        ("history.write", "1 1 1 1 1 1 1 6 1 1 3 1 1"),
        ("history.read", "1 0 3 3 1 1 1 6 1 3 3 1 6"),
        (
            "history.read history.write dir.write",
            "0 0 0 3 1 1 4 6 6 3 3 1 6",
        ),
    ] {
        assert_eq!(codes_of(SCRIPT, caps), expected, "{caps}");
    }
}

const TIMELINE_SCRIPT: &str = r#"// apex-tool
// summary = "A test."
// want = [WANTS]
import apex from "apex";
import * as timeline from "apex:tool/timeline@1.4.0";
const directory = "ROOT";
const plan = { directory, summary: "s", paths: [], confined: true, mark: "", started: false,
  command: "", note: "" };
const reversal = { period: { tag: "since", val: 1n }, paths: [], onConflict: 0, trial: true, plan };
const calls = {
  begin: () => timeline.begin(plan),
  mark: () => timeline.begin({ ...plan, mark: "m" }),
  outside: () => timeline.add({ ...plan, directory: "ROOT-other" }),
  large: () => timeline.add({ ...plan, note: "n".repeat(5 << 20) }),
  unknown: () => timeline.end(999n, "", ""),
  list: () => timeline.operations(directory),
  takeBack: () => timeline.takeBack(reversal),
};
apex.command("Try", "", (call) => {
  const code = (run) => { try { run(); return 0; } catch (error) { return error.payload.code; } };
  call.print(Object.values(calls).map(code).join(" "));
});
"#;

#[test]
fn the_timeline_needs_its_permissions_and_valid_arguments() {
    for (caps, expected) in [
        ("history.write", "0 1 1 6 3 1 1"),
        ("history.read dir.write", "1 1 1 1 3 0 1"),
        ("history.read history.write dir.write", "0 0 1 6 3 0 1"),
    ] {
        assert_eq!(codes_of(TIMELINE_SCRIPT, caps), expected, "{caps}");
    }
}

/// Runs a script with some permissions for the user's files, and returns what it prints.
fn codes_of(script: &str, caps: &str) -> String {
    let home = Home::new();
    home.precompile_script_engine();
    home.ok(&["new", "main"]);
    home.ok(&["open", text(&home.file("a.txt", b"text\n"))]);
    let want = |cap| format!("{{ cap = '{cap}', scope = 'ROOT' }},");
    let script = script.replace("WANTS", &String::from_iter(caps.split(' ').map(want)));
    let script = script.replace("ROOT", text(&home.files()));
    std::fs::write(home.plugins().join("t.js"), script).unwrap();
    home.ok(&["tool", "grant", "t"]);
    Peer::follow(&home).wait(|peer| peer.state().meta().tool_of("Try").map(drop));
    let codes = home.ok(&["window", "-w", &home.window_id("a.txt"), "exec", "Try"]);
    codes.trim().into()
}
