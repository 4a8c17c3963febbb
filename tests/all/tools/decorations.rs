//! Decorations and viewports, from a component to the terminal.

use apex_tests::harness::home::text;
use apex_tests::harness::{Home, Pty};

use super::workspace::Workspace;
use crate::e2e::{PUT, TO_END};

fn open(home: &Home, contents: &str) -> Pty {
    home.add_tool("decor");
    let ui = Pty::apex(home, &[text(&home.file("a.txt", contents.as_bytes()))]);
    ui.wait_for("top 0 of 1 views");
    ui
}

#[test]
fn decorations_follow_edits_reach_later_uis_and_end_with_the_tool() {
    let home = Home::new();
    let mut ui = open(&home, "ain\nkey\nodd\n");
    ui.keys(&format!("m{PUT}"));
    ui.wait_for("●  3 odd  bad^[[2J");
    let check = |ui: &Pty| {
        for expected in ["+  3 key", "●  4 odd  bad^[[2J", "●1 "] {
            ui.wait_for(expected);
        }
        ui.wait("a coloured keyword", |screen| {
            (screen.colour_of("key")? != screen.colour_of("ain")?).then_some(())
        });
        assert!(!ui.text().contains('▲'), "{ui:?}");
    };
    ui.keys("\x7ftrap\r");
    check(&ui);
    let watcher = Pty::apex(&home, &["--watch"]);
    check(&watcher);
    ui.wait_for("of 2 views");
    watcher.kill();
    ui.wait_for("of 1 views");
    ui.keys(PUT);
    ui.wait_gone("●");
}

#[test]
fn a_tool_sees_scrolling() {
    let home = Home::new();
    let mut ui = open(&home, &"line\n".repeat(500));
    ui.keys(TO_END);
    ui.wait_for("500 line");
    ui.wait("the position of the first visible line", |screen| {
        let row = screen.row(2);
        let line: u64 = row.split_whitespace().nth(1)?.parse().ok()?;
        row.contains(&format!("top {} of", (line - 1) * 5))
            .then_some(())
    });
}

#[test]
fn invalid_and_oversized_decorations_are_refused() {
    let home = Home::new();
    let mut ui = open(&home, "\n");
    ui.keys(&format!("evil{PUT}"));
    ui.wait_for("evil  1 1 3 4 4 5 7 6 6 6 6 6 6 6");
    ui.keys(" typing continues");
    ui.wait_for("evil typing continues");
}

#[test]
fn folds_and_hints_reach_the_screen_and_a_closed_fold_outlives_its_tool() {
    let mut workspace = Workspace::new("caller", true);
    workspace.ok("Edit 0a/a {\\nfirst\\n}\\nb {\\nsecond\\n}\\n/");
    workspace.ok("Edit 0");
    workspace.check(&[("decorate,blocks", "ok")]);
    let ui = workspace.ui.as_mut().unwrap();
    ui.wait_for("▸  4 b: hint {  … 2 lines");
    ui.keys("\x1bH");
    ui.wait_for("2 first");
    workspace.home.ok(&["tool", "revoke", "caller"]);
    ui.wait_for("▸  4 b {  … 2 lines");
    ui.keys("\x1bhfu");
    ui.wait_for("5 second");
}

#[test]
fn the_newer_kinds_and_literal_styles_are_checked() {
    let workspace = Workspace::new("caller", false);
    workspace.check(&[
        ("decorate,12,#000 on #ff8800 bold,x", "ok"),
        ("decorate,12,#ff88,x", "error 4"),
        ("decorate,18,keyword,x", "error 7"),
        ("decorate,7,keyword,*4097", "error 6"),
        ("decorate,rows,20", "ok"),
        ("decorate,rows,21", "error 6"),
        ("decorate,colours,0", "ok"),
        ("decorate,colours,256", "ok"),
        ("decorate,buffer,999999", "error 3"),
    ]);
}

#[test]
fn the_drawing_tools_of_the_catalogue_pass_their_tests() {
    let home = Home::new();
    for name in ["guides", "sticky", "rendered"] {
        let path = format!(
            "{}/../plugins/script/examples/{name}",
            env!("CARGO_MANIFEST_DIR")
        );
        home.ok(&[
            "tool",
            "test",
            &format!("{path}.js"),
            &format!("{path}.test"),
        ]);
    }
}

#[test]
fn the_drawing_tools_tell_code_from_text_by_the_syntax_tree() {
    let home = Home::new();
    for tool in ["syntax", "sticky", "rendered"] {
        home.add_tool(tool);
    }
    let body = "    work();\n".repeat(100);
    let script =
        format!("function outer() {{\n    const q = `\nSELECT\n`;\n{body}    last();\n}}\n");
    home.file("a.js", script.as_bytes());
    home.file(
        "b.md",
        b"top\n\n<pre>\n- html\n</pre>\n\n```\n- code\n```\n\n- item\n",
    );
    let mut ui = Pty::apex(&home, &[]);
    home.wait_tool("syntax", |tool| super::state(tool) == "running");
    ui.keys(&format!("\x1bxNew a.js\r{TO_END}"));
    ui.wait_for("last();");
    ui.wait_for("function outer");
    ui.keys("\x1bxNew b.md\r");
    ui.wait_for("• item");
    ui.wait_for("- html");
    ui.wait_for("- code");
    ui.wait_gone("```");
}

#[test]
fn the_drawing_tools_wait_for_a_syntax_tree_that_is_late() {
    let home = Home::new();
    let provider = "// apex-tool
// summary = ''
// want = [{ cap = 'shard.follow', scope = 'buffer:*' }]
import apex from 'apex';
let count = 0;
apex.provide('nodes', async () => {
  if (count++ < 20) throw { code: 12, retry: true, message: 'the file is still being parsed' };
  await new Promise((resolve) => setTimeout(resolve, 2500));
  return { nodes: [{ kind: 'string', start: 23, end: 33 }] };
});
";
    let path = home.file("syntax.js", provider.as_bytes());
    home.ok(&["tool", "install", text(&path)]);
    home.ok(&["tool", "grant", "syntax"]);
    home.add_tool("sticky");
    let body = "    work();\n".repeat(100);
    let script = format!("function outer() {{\n    `\nSELECT\n`\n{body}    last();\n}}\n");
    home.file("a.js", script.as_bytes());
    let mut ui = Pty::apex(&home, &[]);
    home.wait_tool("syntax", |tool| super::state(tool) == "running");
    ui.keys(&format!("\x1bxNew a.js\r{TO_END}"));
    ui.wait_for("last();");
    ui.wait_for("function outer");
}

#[test]
fn escape_dismisses_a_suggestion_and_its_key_with_either_keymap() {
    let tool = "// apex-tool
// summary = ''
// commands.Suggest = {}
// commands.Dismissed = { on = 'dismissal' }
// want = [
//   { cap = 'shard.follow', scope = 'buffer:*' },
//   { cap = 'shard.propose', scope = 'buffer:*' },
//   { cap = 'keys.bind', scope = 'buffer:*' },
// ]
import apex from 'apex';
let count = 0;
apex.command('Accept', '', () => apex.fail('accepted'));
apex.command('Dismissed', '', () => { count++; });
apex.command('Suggest', '', (call) => {
  const { start } = call.selection;
  call.buffer.decorate('next', [{ start, end: start, kind: 'ghost', text: `idea${count}` }]);
  apex.bind({ window: call.window }, { Tab: 'Accept' });
});
";
    let home = Home::new();
    let path = home.file("guess.js", tool.as_bytes());
    home.ok(&["tool", "install", text(&path)]);
    home.ok(&["tool", "grant", "guess"]);
    home.file("a.txt", b"text\n");
    let mut ui = Pty::apex(&home, &["a.txt"]);
    ui.wait_for("text");
    home.wait_tool("guess", |tool| super::state(tool) == "running");
    let window = home.wait_window_id("a.txt");
    home.ok(&["window", "-w", &window, "exec", "Suggest"]);
    ui.wait_for("idea0text");
    ui.keys("\x1b[27u\tx");
    ui.wait_for(" xtext");
    home.ok(&["set", "keys", "vim"]);
    ui.wait_for("NORMAL");
    ui.keys(":Suggest\ri");
    ui.wait_for("idea1");
    ui.keys("\x1b[27u");
    ui.wait_gone("idea1");
}
