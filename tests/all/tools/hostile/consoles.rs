//! The guards of consoles and questions, and what becomes of them when their tool fails.

use apex_tests::harness::home::text;
use apex_tests::harness::{Home, Peer, Pty};

const HEAD: &str = r#"// apex-tool
// summary = "A test."
// want = [{ cap = "shard.follow", scope = "buffer:+*" },
//   { cap = "shard.propose", scope = "buffer:+*" }, WANTS]
import apex from "apex";
import * as questions from "apex:tool/questions@1.3.0";
async function codes(...calls) {
  const found = [];
  for (const call of calls) {
    try { await call(); found.push(0); } catch (error) { found.push(error.payload?.code ?? error); }
  }
  return found.join(" ");
}
const chat = apex.console("+chat");
const windowOf = (name) => apex.windows().find((it) => {
  try { return it.buffer.name === name; } catch { return false; }
});
"#;
const OWNER: &str = r#"
apex.on("input", (_, text) => {
  if (text === "close") chat.close();
  chat.append(`<${text}>`);
});
apex.command("Chat", "", (call) => chat.show({ focus: call }));
apex.command("Ask", "", () => {
  apex.question("Run it?", ["Allow", "Reject"]).answer.then((it) => chat.append(`chose ${it};`));
});
apex.command("Limits", "", async (call) => call.print(await codes(
  () => apex.console("/elsewhere/+x").show(),
  () => apex.console("+Grants").show(),
  () => apex.console("+Errors").show(),
  () => apex.console("+a\tb").show(),
  () => apex.console("+chat.input").show(),
  () => apex.panel("+chat").show([]),
  () => chat.show({ focus: { id: call.id + 1n } }),
  () => apex.console("+none").append("x"),
  () => chat.append("x".repeat(5 << 20)),
  () => chat.append("\x1b[2J"),
  () => apex.question("", ["a"]),
  () => apex.question("a", []),
  () => apex.question("a", ["a"], { detail: "x".repeat(70000) }),
  () => { for (;;) apex.question("a", ["a"]); },
  () => { for (;;) chat.setStatus("x"); },
  () => { for (let n = 0; ; n++) apex.console(`+c${n}`).show(); },
  () => apex.propose({ tag: "close", val: windowOf("+chat.input").id }),
)));"#;
const OTHER: &str = r#"
apex.command("Meddle", "", async (call) => call.print(await codes(
  () => chat.show(),
  () => chat.append("x"),
  () => chat.clear(),
  () => chat.setStatus("x"),
  () => chat.close(),
  () => apex.output("+chat", "x"),
  () => apex.output("+chat.input", "x"),
  () => windowOf("+chat.input").execute("Undo"),
  () => apex.question("a", ["a"]),
  () => questions.withdraw(1n),
) + ` ${chat.exists}`));"#;

fn add(home: &Home, name: &str, source: &str, command: &str) {
    std::fs::write(home.plugins().join(format!("{name}.js")), source).unwrap();
    home.ok(&["tool", "grant", name]);
    Peer::follow(home).wait(|peer| peer.state().meta().tool_of(command).map(drop));
}

fn start() -> Home {
    let home = Home::new();
    home.precompile_script_engine();
    home.ok(&["new", "main"]);
    home.ok(&["open", text(&home.file("a.txt", b"file\n"))]);
    add(
        &home,
        "t",
        &(HEAD.replace("WANTS", "{ cap = 'notify' }") + OWNER),
        "Limits",
    );
    home
}

fn exec(home: &Home, command: &str) -> String {
    home.ok(&["window", "-w", &home.window_id("a.txt"), "exec", command])
}

#[test]
fn calls_are_checked_and_a_question_waits_for_one_answer_from_any_ui() {
    let home = start();
    add(
        &home,
        "other",
        &(HEAD.replace("WANTS", "") + OTHER),
        "Meddle",
    );
    exec(&home, "Chat");
    exec(&home, "Ask");
    assert_eq!(exec(&home, "Meddle"), "10 3 3 3 3 10 10 10 1 0 false\n");
    let [mut first, mut second] = [(); 2].map(|()| {
        let mut ui = Pty::apex(&home, &[]);
        ui.wait_for("t asks: Run it?");
        ui.keys("\x1b[122;4u");
        ui.wait_for("Reject");
        ui
    });
    first.choose(2);
    second.wait_for("Answered or withdrawn");
    second.keys("\x1b[B\r");
    second.wait_for("chose 1;");
    assert_eq!(
        exec(&home, "Limits"),
        "1 1 4 6 10 10 3 3 6 0 4 4 6 6 6 6 10\n"
    );
    Peer::follow(&home).wait_buffer("+chat".as_ref(), |it| {
        it.text().to_string() == "chose 1;␛[2J"
    });
}

#[test]
fn messages_wait_for_a_stopped_tool_and_a_restarted_daemon() {
    let home = start();
    let mut ui = Pty::apex(&home, &["a.txt"]);
    ui.wait_for("file");
    ui.keys("\x1bxChat\rclose\ro");
    ui.wait_for("<close>");
    home.ok(&["tool", "revoke", "t"]);
    ui.wait_for("t is not running");
    ui.keys("ne\rtwo\rth");
    ui.wait_for("two");
    home.ok(&["daemon", "restart"]);
    home.ok(&["tool", "grant", "t"]);
    ui.keys("ree\r");
    ui.wait_for("<close><one><two><three>");
    ui.wait_gone("⏎");
    assert_eq!(home.ok(&["cat", "a.txt"]), "file\n");
}
