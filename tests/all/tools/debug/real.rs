//! delve, lldb-dap and gdb, and attaching. They are part of `--long running`.

use std::io::{BufRead, BufReader, Write};
use std::process::{Command, Stdio};

use apex_tests::harness::home::Patience;
use apex_tests::harness::{self, running};

use super::{BREAK, DEBUG, DEBUG_TEST, DOWN, PANEL, Project, STOP, scenario, tests};

const GO: &str = r#"package main

import "fmt"

func twice(n int) int {
	return n * 2 // inside
}

func main() {
	a := 20 // first
	b, d := a+1, 0
	c := twice(b) // call
	fmt.Scan(&d) // read
	fmt.Println(c + d) // last
}
"#;

const C: &str = r#"#include <stdio.h>

int twice(int n) {
    return n * 2; // inside
}

int main(void) {
    int a = 20; // first
    int b = a + 1, d = 0;
    int c = twice(b); // call
    scanf("%d", &d); // read
    printf("%d\n", c + d); // last
}
"#;

const RUST_TESTS: &str = r#"#[test]
fn first() {
    let big = vec![7; COUNT];
    assert!(big.is_empty()); // here
}
#[test]
fn first_too() {
    std::process::abort();
}
"#;

// Each element of these is its index plus 5000.

const GO_ARRAY: &str = "package main
func main() {
	var big []int
	for len(big) < 80 { big = append(big, len(big)+5000) }
	println(len(big)) // here
}
";

const C_ARRAY: &str = "int main(void) {
    int big[1234];
    for (int i = 0; i < 1234; i++) big[i] = i + 5000;
    return *big; // here
}
";

const PYTHON_ARRAY: &str = "def main():
    big = list(range(5000, 6234))
    print(len(big))  # here
main()
";

macro_rules! long_tests {
    ($($name:ident: $body:expr;)*) => {$(
        #[test]
        fn $name() {
            if !harness::is_left_to_long("running") {
                $body;
            }
        }
    )*};
}

long_tests! {
    delve_passes_the_scenario: scenario::run(go_project("a.go", GO));
    lldb_passes_the_scenario: scenario::run(Project::new(&["lldb-dap"], &[("a.c", C)]));
    gdb_passes_the_scenario: scenario::run(c_with_gdb(C));
    delve_stops_in_a_test: go_test();
    delve_shows_the_end_of_a_slice: show_last(go_project("a.go", GO_ARRAY), 80);
    lldb_shows_the_end_of_an_array:
        show_last(Project::new(&["lldb-dap"], &[("a.c", C_ARRAY)]), 1234);
    gdb_shows_the_end_of_an_array: show_last(c_with_gdb(C_ARRAY), 1234);
    debugpy_shows_the_end_of_a_list: show_last(Project::python(PYTHON_ARRAY), 1234);
    lldb_stops_in_a_rust_test: rust_test("lldb-dap", DEBUG_TEST, 1_000_000);
    lldb_runs_only_the_tests_of_a_module: rust_module();
    // Rust's printer for gdb reads a whole vector to show any part of it.
    gdb_stops_in_a_rust_test: rust_test("gdb", DEBUG, 20_000);
    delve_starts_a_test_alike_and_stops_at_its_failure: go_failure();
    lldb_starts_a_test_alike_and_stops_at_its_failure: rust_failure("lldb-dap");
    gdb_starts_a_test_alike_and_stops_at_its_failure: rust_failure("gdb");
    gdb_names_a_signal_and_reports_the_exit_code: gdb_endings();
    lldb_stops_in_a_cmake_target: cmake_test();
    delve_attaches: attach_go();
    lldb_attaches: attach_c("lldb-dap", "Debug attach");
    gdb_attaches: attach_c("gdb", "Debug");
    debugpy_attaches: attach_python();
}

/// Returns a `launch.json` that prefers gdb.
fn cppdbg(keys: &str) -> String {
    format!(r#"{{"configurations": [{{"name": "a", "type": "cppdbg", {keys}}}]}}"#)
}

fn c_with_gdb(text: &str) -> Project {
    let launch = cppdbg(r#""request": "launch", "program": "a.out", "preLaunchTask": "cc""#);
    let tasks = r#"{"tasks": [{"label": "cc", "command": "cc", "args": ["-g", "${file}"]}]}"#;
    let files = [
        ("a.c", text),
        (".vscode/launch.json", &launch),
        (".vscode/tasks.json", tasks),
    ];
    Project::new(&["gdb"], &files)
}

fn go_project(name: &str, text: &str) -> Project {
    let project = Project::new(
        &["dlv", "python"],
        &[(name, text), ("go.mod", "module a\n\ngo 1.21\n")],
    );
    // The first unoptimized build of the standard library can outlast a test's patience.
    let built = shell(&project, "go build -gcflags='all=-N -l' testing/...").status();
    assert!(built.unwrap().success());
    project
}

fn shell(project: &Project, script: &str) -> Command {
    let mut command = project.editor.home.program("sh".as_ref(), &["-c", script]);
    command
        .envs(running::environment(&project.programs))
        .stderr(Stdio::inherit());
    command
}

fn go_test() {
    let text = r#"package b
import "testing"
func TestFirstToo(t *testing.T) { panic(0) }
func TestFirst(*testing.T) {
	big := append([]int{7}, make([]int, 999999)...)
	panic(len(big)) // here
}
"#;
    stop_in_test(go_project("b/b_test.go", text), DEBUG_TEST);
}

fn rust_test(adapter: &'static str, key: &str, count: usize) {
    let text = RUST_TESTS.replace("COUNT", &count.to_string());
    let manifest = "package.name = 'a'\nworkspace = {}\n";
    let launch = cppdbg(r#""request": "launch", "cargo": ["test", "--", "--exact", "first"]"#);
    let files = [
        ("src/lib.rs", text.as_str()),
        ("Cargo.toml", manifest),
        (".vscode/launch.json", &launch),
    ];
    stop_in_test(Project::new(&[adapter], &files), key);
}

fn rust_module() {
    let text = "mod a { // here
    #[test]
    fn own() {}
}
#[test]
fn a_neighbour() {
    std::process::abort();
}
";
    let manifest = "package.name = 'a'\nworkspace = {}\n";
    let files = [("src/lib.rs", text), ("Cargo.toml", manifest)];
    let mut project = Project::new(&["lldb-dap"], &files);

    project.keys_at(project.line(" here"), &[DEBUG_TEST]);
    project.read("+Debug", "[exited with code 0]");
}

fn go_failure() {
    let text = r#"package a
import ("fmt"; "os"; "strings"; "testing")
func TestA(*testing.T) {
	directory, _ := os.Getwd()
	lines := append(append(os.Environ(), directory), os.Args[1:]...)
	os.WriteFile("seen", []byte(strings.Join(lines, "\n")), 0666)
}
func TestB(t *testing.T) {
	for _, n := range []int{1, 2} {
		t.Run(fmt.Sprint(n), func(t *testing.T) {
			t.Error(n) // here
		})
	}
}
"#;
    let mut project = go_project("a_test.go", text);
    set(&project, r#"{"go.testEnvVars": {"SETTING": "1"}}"#);
    let added = ["-test.v=", "-test.timeout="];
    tests::starts_alike(&project, 3, "go test -run '^TestA$'", &added);
    tests::debug_failure(&mut project, 1);
    project.see_sign('▷', " here");
    project.read("+Variables", "n = 2");
}

fn rust_failure(adapter: &'static str) {
    let text = r#"#[test]
fn a() {
    let mut lines = vec![format!("{:?}", std::env::current_dir())];
    lines.extend(std::env::args().skip(1));
    lines.extend(std::env::vars().map(|(name, value)| format!("{name}={value}")));
    std::fs::write("seen", lines.join("\n")).unwrap();
}
#[test]
fn b() {
    assert_eq!(1, 2); // here
}
"#;
    let files = [
        ("src/lib.rs", text),
        ("Cargo.toml", "package.name = 'a'\nworkspace = {}\n"),
        (".cargo/config.toml", "env.OWN = '1'"),
    ];
    let mut project = Project::new(&[adapter, "python"], &files);
    if adapter == "gdb" {
        let without_lldb = "adapter.lldb-dap = {command = ['absent'], programs = []}";
        crate::tools::runnable::configure(&project.editor.home, "debug", without_lldb);
    }
    set(
        &project,
        r#"{"rust-analyzer.runnables.extraEnv": {"SETTING": "1"}}"#,
    );
    let shell = "cargo test --lib -- --show-output --exact --include-ignored a";
    tests::starts_alike(&project, 2, shell, &["--nocapture"]);
    tests::debug_failure(&mut project, 0);
    project.see_sign('▷', " here");
}

fn set(project: &Project, settings: &str) {
    let home = &project.editor.home;
    std::fs::create_dir(home.files().join(".vscode")).unwrap();
    home.file(".vscode/settings.json", settings.as_bytes());
}

fn gdb_endings() {
    let text = "#include <signal.h>\nint main(void) {
        signal(SIGUSR1, SIG_IGN); raise(SIGUSR1); return 3; }";
    let launch = cppdbg(r#""request": "launch", "program": "a.out""#);
    let files = [("a.c", text), (".vscode/launch.json", &launch)];
    let mut project = Project::new(&["gdb"], &files);
    assert!(shell(&project, "cc -g a.c").status().unwrap().success());
    project.keys(&[DEBUG]);
    project.read("+Debug", "SIGUSR1, User defined signal 1");
    project.keys(&[super::CONTINUE]);
    project.read("+Debug", "[exited with code 3]");
    project.see("ended with 3");
}

fn cmake_test() {
    let text = "int f();\nint main() {\n  int big[1000000] = {f()};\n  return *big; // here\n}\n";
    let build = "cmake_minimum_required(VERSION 3.14)
project(a CXX)
add_executable(a a.cc f.cc)
enable_testing()
add_test(NAME a COMMAND a)
";
    // It must run where CTest would run it, which is outside the project.
    let other = "#include <unistd.h>\nint f() { return 7 + access(\"CMakeCache.txt\", 0); }";
    let files = [("a.cc", text), ("f.cc", other), ("CMakeLists.txt", build)];
    stop_in_test(Project::new(&["lldb-dap"], &files), DEBUG_TEST);
}

/// Also opens the variable `big`, through two levels of ranges.
fn stop_in_test(mut project: Project, key: &str) {
    project.keys_at(project.line(" here"), &[BREAK, key]);
    project.see_stop(" here");
    let rows = project.read("+Variables", "big =");
    let row = rows.lines().position(|it| it.contains("big =")).unwrap();
    project.keys(&[PANEL]);
    project.keys_at(row + 1, &["\r", DOWN, "\r", DOWN, "\r"]);
    project.read("+Variables", " = 7\n");
    project.keys(&[STOP]);
    project.wait_no_process();
}

/// Opens `big`, and then its last range of elements until the last element appears.
fn show_last(mut project: Project, count: usize) {
    project.keys_at(project.line(" here"), &[BREAK, DEBUG]);
    project.see_stop(" here");
    let mut rows = project.read("+Variables", " big");
    let mut row = rows.lines().position(|it| it.contains(" big")).unwrap();
    project.keys(&[PANEL]);

    let last = format!(" = {}\n", count - 1 + 5000);
    while !rows.contains(&last) {
        project.keys_at(row + 1, &["\r"]);
        let (before, patience) = (rows.clone(), Patience::new());
        while rows == before || rows.contains("loading…") {
            patience.check(|| format!("row {row} does not open in {rows}"));
            rows = project.read("+Variables", " big");
        }

        // debugpy has ranges of its own, such as `[100:1100]` below `more`.
        let is_range = |line: &str| {
            let name = line.split(" = ").next().unwrap();
            name.ends_with("more") || name.contains('[') && name.contains(['.', ':'])
        };
        let ranges = rows.lines().enumerate().filter(|(_, line)| is_range(line));
        let next = ranges.last().map_or(row, |(index, _)| index);
        assert!(
            next > row || rows.contains(&last),
            "no further range in {rows}"
        );
        row = next;
    }
    project.keys(&[STOP]);
    project.wait_no_process();
}

// Each of these programs first allows any process to trace it, as Yama may require.

fn attach_go() {
    let text = r#"package main
import ("fmt"; "os"; "syscall"; "time")
func main() {
	syscall.RawSyscall(syscall.SYS_PRCTL, 0x59616d61, ^uintptr(0), 0)
	go func() { fmt.Println(); fmt.Scanln(); os.Exit(0) }()
	for {
		time.Sleep(1e7) // here
	}
}
"#;
    let project = go_project("a.go", text);
    attach(
        project,
        "go build -buildvcs=false && exec ./a",
        "Debug attach",
    );
}

fn attach_c(adapter: &'static str, command: &str) {
    let text = r#"#include <poll.h>
#include <sys/prctl.h>
#include <unistd.h>
int main(void) {
    prctl(PR_SET_PTRACER, PR_SET_PTRACER_ANY);
    write(1, "\n", 1);
    while (poll(&(struct pollfd){0, POLLIN}, 1, 0) < 1)
        usleep(10000); // here
}
"#;
    let launch = cppdbg(r#""request": "attach", "processId": "${command:pickProcess}""#);
    let project = Project::new(
        &[adapter],
        &[("a.c", text), (".vscode/launch.json", &launch)],
    );
    attach(project, "cc -g a.c && exec ./a.out", command);
}

fn attach_python() {
    let text = "\
import ctypes, select, time
ctypes.CDLL(None).prctl(0x59616d61, ctypes.c_long(-1))
print(flush=True)
while not select.select([0], [], [], 0)[0]:
    time.sleep(0.01)  # here
";
    attach(
        Project::new(&["python", "gdb"], &[("a.py", text)]),
        "exec python a.py",
        "Debug attach",
    );
}

/// The script's program prints a line, and exits at its first input, which it must live to read.
fn attach(mut project: Project, script: &str, command: &str) {
    // The picker must match no other process.
    let mark = "zq".repeat(8);
    project.keys_at(project.line(" here"), &[BREAK]);
    let endings: [fn(&mut Project); 3] = [
        |it| it.keys(&[STOP]),
        |it| it.editor.restart_tool(),
        |it| it.editor.kill_daemon(),
    ];
    for end in endings {
        let mut program = shell(&project, &format!("{script} {mark}$$"))
            .stdin(Stdio::piped())
            .spawn()
            .unwrap();
        let mut output = BufReader::new(program.stdout.take().unwrap());
        assert_eq!(output.read_line(&mut String::new()).unwrap(), 1);
        project.see_sign('◆', " here");
        project.editor.command(command);
        project.keys(&[&mark, &program.id().to_string(), "\r"]);
        project.see_stop(" here");
        end(&mut project);
        writeln!(program.stdin.take().unwrap()).unwrap();
        project.wait_no_process();
        assert!(program.wait().unwrap().success());
    }
}
