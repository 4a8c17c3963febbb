//! The bundled tools under other names and ids, of which the programs can know nothing.

use std::fs;

use apex_core::model::bundled_tools::TOOLS;
use apex_tests::harness::agent::Agent;
use apex_tests::harness::home::built;
use apex_tests::harness::{Home, Pty};
use serde_json::json;

use crate::e2e::PUT;
use crate::tools::first_start::{install_server, program, start};
use crate::tools::{agent, runnable};

const RUNNER: &str = include_str!("../../../../plugins/test/fixtures/config-1.toml");
const ADAPTER: &str = include_str!("../../../../plugins/debug/fixtures/config-1.toml");
const ESCAPE: &str = "\x1b[27u";

/// The names also sort differently.
fn alias(tool: &str) -> String {
    tool.chars().rev().collect()
}

fn project() -> Home {
    let home = Home::new();
    for tool in TOOLS.map(|it| it.name) {
        let manifest = String::from_utf8(built(tool, "toml")).unwrap();
        let id = format!("org.example.{}", alias(tool));
        let manifest = manifest.replace(&format!("org.apex.{tool}"), &id);
        let component = built(tool, "wasm");
        home.precompile(&component);
        let path = home.plugins().join(alias(tool));
        fs::write(path.with_extension("toml"), manifest).unwrap();
        fs::write(path.with_extension("wasm"), component).unwrap();
    }

    install_server(&home);
    program(&home, "black", "tr -s ' '");
    runnable::configure(&home, &alias("test"), RUNNER);
    runnable::configure(&home, &alias("debug"), ADAPTER);
    agent::configure(&home, "");
    let config = |tool: &str| home.path().join(format!("config/apex/tools/{tool}.toml"));
    fs::rename(config("agent"), config(&alias("agent"))).unwrap();

    home.file("main.py", b"import shapes\n\n\nshapes.area(2)\n");
    home.file("shapes.py", b"def area(side):   pass\n");
    home.file("check.t", b"echo ok 1 sums\n");
    home.file("run.toy", b"a plaything\n");
    home.file("toy_adapter.py", include_bytes!("../debug/toy_adapter.py"));
    home.commit_files();
    home
}

#[track_caller]
fn press(ui: &mut Pty, keys: &str, shown: &str) {
    ui.keys(keys);
    ui.wait_for(shown);
}

#[test]
fn the_usual_keys_the_menu_vim_and_agents_reach_each_role() {
    let home = project();
    let mut ui = start(&home, "main.py:4:8");
    ui.wait_for("shapes.area(2)");
    home.ok(&["trust"]);
    let window = home.wait_window_id("main.py");
    let exec = |line: &str| home.ok(&["window", "-w", &window, "exec", line]);
    for tool in &TOOLS {
        let extent = if tool.name == "fmt" { "needed" } else { "" };
        exec(&format!("Grant {} {extent}", alias(tool.name)));
    }
    ui.catch_up(&home);

    ui.wait("colours", |screen| {
        (screen.colour_of("import")? != screen.colour_of("shapes.area")?).then_some(())
    });
    press(&mut ui, "\x1b[24~", "def area(side):   pass");
    press(&mut ui, "\x1b=", "def area(side): pass");
    home.ok(&["set", "language.python.format-on-save", "on"]);
    exec("FormatOnSave");
    press(&mut ui, &format!("\x1b[1;5Fx   =  1{PUT}"), "x = 1");

    let mut agent = Agent::start(&mut home.command(&["mcp"]));
    let at = json!({"path": "main.py", "line": 4, "symbol": "area"});
    assert_eq!(
        agent.call("definition", &at)["locations"][0]["path"],
        "shapes.py"
    );

    press(&mut ui, "\x10check\r", "echo ok 1 sums");
    press(&mut ui, "\x0bTf", "1 passed");
    press(&mut ui, "\x1b/playth\r", "a plaything");
    press(&mut ui, "\x0bud", "launch in files");
    press(&mut ui, "\x0buq\x0bgg", "Changed");
    press(&mut ui, "\x0bAsay hello\r", "<hello>");

    home.ok(&["set", "keys", "vim"]);
    ui.catch_up(&home);
    press(&mut ui, &format!("{ESCAPE}:e main.py\r"), "import shapes");
    press(&mut ui, "gd", "def area(side)");
    press(&mut ui, ":Explore\r", "toy_adapter");
}
