//! The guards of the `input` interface, its events, and the examples that use it.

use apex_tests::harness::home::text;
use apex_tests::harness::{Home, Peer, Pty};

const SCRIPT: &str = r#"// apex-tool
// summary = "A test."
// commands = { Try = { effect = "motion" } }
// want = [{ cap = "shard.follow", scope = "buffer:*" },
//   { cap = "keys.bind", scope = "buffer:*.txt" }]
import apex from "apex";
import * as input from "apex:tool/input@1.3.0";
const codes = (...calls) => calls.map((call) => {
  try { call(); return 0; } catch (error) { return error.payload.code; }
}).join("");
const key = (keys, command = "Try") => ({ keys, command, action: "" });
const at = { q0: 0n, q1: 1n };
let show;
const fold = (buffer) => buffer.length && buffer.decorate("folds", [
  { start: 0, end: 10, kind: "folded" },
  { start: 11, end: 12, kind: "end-of-line", text: "ready" },
]);
for (const event of ["open", "edit"]) apex.on(event, fold);
apex.bind({ mode: "m" }, { x: "Try" });
apex.on("leave", (mode) => show(`left ${mode}`));
apex.command("Enter", "", (call) => call.enterMode("m"));
apex.command("Denied", "", (call) => {
  call.print("denied " + codes(() => call.readKey("m"), () => call.moveTo(call.selection)));
});
apex.command("Try", "", async (call) => {
  const { id, buffer } = call;
  show = (text) => buffer.decorate("a", [{ start: 11, end: 12, kind: "end-of-line", text }]);
  const next = call.readKey("any");
  const bound = codes(
    () => input.bind(0, [key("F9")]),
    () => input.bind(1, [key("F9")]),
    () => input.bind(0, [key("Esc")]),
    () => input.bind(1, [key("x", "Put")]),
    () => input.bind(0, [key("a")]),
    () => input.bind(4, [key("j k")]),
    () => input.bind(5, []),
    () => input.bind(1, Array(257).fill(key("x"))),
  );
  const used = codes(
    () => input.readKey(id + 1n, "m"),
    () => input.passKey(id + 1n),
    () => input.releaseKeys(id + 1n),
    () => input.moveTo(id + 1n, 0n, at, 0),
    () => input.readKey(id, "\x1b[2J"),
    () => input.moveTo(id, 999n, at, 0),
    () => input.moveTo(id, 0n, { q0: 1n, q1: 0n }, 0),
    () => input.moveTo(id, BigInt(buffer.version), at, 3),
    () => input.readKey(id, "again"),
  );
  const shown = () => call.visible().flatMap((it) => buffer.read(it).match(/\w+/g) ?? []);
  const keys = `${await next} ${shown()} ${await call.readKey("any")}`;
  show(`${bound} ${used} ${keys} ${codes(() => { for (;;) call.passKey(); })}`);
});
"#;

#[test]
fn input_is_checked_and_the_end_of_a_mode_is_reported() {
    let home = Home::new();
    home.precompile_script_engine();
    home.ok(&["new", "main"]);
    std::fs::write(home.plugins().join("t.js"), SCRIPT).unwrap();
    home.ok(&["tool", "grant", "t"]);
    Peer::follow(&home).wait(|peer| peer.state().meta().tool_of("Try").map(drop));
    let mut ui = Pty::apex(&home, &[text(&home.file("a.txt", b"one\nhidden\nend\n"))]);
    ui.wait_for("ready");
    ui.keys("\x1bxTry\r\"");
    ui.wait_for("[t: any]");
    ui.keys("\x1b[27u");
    ui.wait_for("01114446 333344448 \" one,end undefined 6");
    ui.keys("\x1bxEnter\r");
    ui.wait_for("[t: m]");
    ui.keys("\x1b[27u");
    ui.wait_for("left m");
    ui.keys("\x1bxNew b.log\r\x1bxDenied\r");
    ui.wait_for("denied 11");
}

#[test]
fn the_jump_example_passes_its_test() {
    let home = Home::new();
    home.file(
        "jump.js",
        include_bytes!("../../../../plugins/script/examples/jump.js"),
    );
    home.file(
        "jump.test",
        include_bytes!("../../../../plugins/script/examples/jump.test"),
    );
    home.ok(&["tool", "test", "jump.js", "jump.test"]);
}
