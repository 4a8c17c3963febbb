//! js-debug. No registry has it, so `APEX_JS_DEBUG` must name its `dapDebugServer.js`. The tests
//! of how apex connects to it use a mock.

use std::path::Path;

use apex_tests::harness::home::Patience;
use apex_tests::harness::{self, running};

use super::{BREAK, CONTINUE, DEBUG, DEBUG_TEST, Project, STOP, scenario, tests};
use crate::tools::runnable;

const PROGRAM: &str = "function twice(n) {
  return n * 2 // inside
}

function main() {
  const a = 20 // first
  const b = a + 1
  const c = twice(b) // call
  const d = input() // read
  console.log(c + d) // last
}

function input(line = Buffer.alloc(9)) {
  require('fs').readSync(0, line)
  return parseInt(line)
}
main()
";

const TESTS: &str = "it('a', () => {
  const all = Object.entries(process.env)
  const lines = all.map((it) => it.join('='))
  lines.push(process.cwd())
  fs.writeFileSync('seen', lines.join('\\n'))
})
it('b', () => {
  const n = 4 // first
  expect(n).toBe(5) // here
})
";

fn project(files: &[(&str, &str)]) -> Option<Project> {
    if harness::is_left_to_long("running") {
        return None;
    }
    let Ok(server) = std::env::var("APEX_JS_DEBUG") else {
        harness::skip("APEX_JS_DEBUG does not name js-debug's dapDebugServer.js");
        return None;
    };
    let project = Project::new(&["python"], files);
    let home = &project.editor.home;
    let config = format!("adapter.js-debug.command = [{server:?}, '{{socket}}']");
    runnable::configure(home, "debug", &config);
    let modules = running::directory("node").join("node_modules");
    std::os::unix::fs::symlink(modules, home.files().join("node_modules")).unwrap();
    Some(project)
}

/// Has a mock of js-debug, which gets the built-in arguments.
fn mocked_project() -> Project {
    let mock = ("mock.js", include_str!("socket_adapter.js"));
    let project = Project::new(&["python"], &[("a.js", "\n"), mock]);
    let config = "adapter.js-debug.programs = ['mock.js']";
    runnable::configure(&project.editor.home, "debug", config);
    project
}

#[test]
fn other_users_can_reach_neither_the_adapter_nor_the_inspector() {
    let mut project = mocked_project();
    project.keys(&[DEBUG]);
    let console = project.read("+Debug", "/socket in mode 700");
    project.see("listing: 404");

    let socket = console.split(' ').find(|word| word.ends_with("/socket"));
    let directory = Path::new(socket.unwrap()).parent().unwrap();
    assert!(directory.exists());
    project.keys(&[STOP]);
    project.wait_no_process();

    let patience = Patience::new();
    while directory.exists() {
        patience.check(|| format!("{} is left", directory.display()));
    }
}

#[test]
fn an_adapter_that_exits_before_it_listens_is_reported() {
    let mut project = mocked_project();
    project.editor.home.file("broken", b"");
    project.keys(&[DEBUG]);
    project.read("+Debug", "the adapter has exited with status 7");
    project.wait_no_process();
}

#[test]
fn node_passes_the_scenario() {
    if let Some(project) = project(&[("a.js", PROGRAM)]) {
        scenario::run(project);
    }
}

#[test]
fn node_gets_the_words_of_a_string_and_its_death_is_shown() {
    let program = "if (process.argv[3] === 'b c') process.kill(process.pid, 'SIGKILL')\n";
    let launch = r#"{"configurations": [{"name": "a", "type": "node", "request": "launch",
        "program": "a.js", "args": "a 'b c'"}]}"#;
    if let Some(mut project) = project(&[("a.js", program), (".vscode/launch.json", launch)]) {
        project.keys(&[DEBUG]);
        project.read("+Debug", "[exited with code 137]");
    }
}

#[test]
fn vitest_stops_in_typescript() {
    let imports = "import fs from 'fs'\nimport {it, expect} from 'vitest'\ntype A = 1\n\n";
    stop_in_test("vitest", "a.test.ts", imports, "run -t '^a$'");
}

#[test]
fn jest_stops_in_a_test() {
    let imports = "const fs = require('fs')\n";
    stop_in_test("jest", "a.test.js", imports, "-t '^a$'");
}

fn stop_in_test(runner: &str, file: &str, imports: &str, arguments: &str) {
    let text = format!("{imports}{TESTS}");
    let package = format!(r#"{{"devDependencies": {{"{runner}": "*"}}}}"#);
    let settings = format!(r#"{{"{runner}.nodeEnv": {{"SETTING": "1"}}}}"#);
    let files = [
        (file, text.as_str()),
        ("package.json", &package),
        (".vscode/settings.json", &settings),
    ];
    let Some(mut project) = project(&files) else {
        return;
    };
    let shell = format!("node_modules/.bin/{runner} {arguments}");
    tests::starts_alike(&project, project.line("it('a'"), &shell, &[]);
    project.keys_at(project.line(" first"), &[BREAK, DEBUG_TEST]);
    project.see_stop(" first");
    project.keys(&[CONTINUE]);
    project.see_sign('▷', " here");
    project.read("+Variables", "n = 4");
    project.keys(&[CONTINUE]);
    project.read("+Debug", "[exited with code 1]");
    project.wait_no_process();
}
