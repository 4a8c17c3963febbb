//! The features that do not depend on the adapter, with debugpy.

use apex_tests::harness::home::text;
use apex_tests::harness::{Home, Pty, running};
use rustix::process::{Pid, Signal, kill_process};

use super::{
    BREAK, CONSOLE, CONTINUE, DEBUG, DOWN, ESCAPE, OVER, PANEL, PAUSE, Project, STOP, ZOOM,
};

const END: &str = "\x1b[F";
const LEFT: &str = "\x1b[D";
const UP: &str = "\x1b[A";

#[test]
fn conditions_messages_watches_and_exceptions_with_vim_keys() {
    let text = "for n in range(5):\n    a = n\n    b = n\n\ntry:\n    1 / 0\nexcept: pass\n";
    let mut project = Project::python(text);
    project.editor.home.ok(&["set", "keys", "vim"]);
    project.see("NORMAL");
    project.keys(&["j:BreakLog saw {n * 11}\rjj:BreakIf\rn == 3\r D"]);
    project.see_stop("b = n");
    project.read("+Debug", "saw 33\n");
    project.read("+Stack", "◈ a.py:3 if n == 3");
    project.keys(&[PANEL, "a[n + 100]\r"]);
    project.see("= [103]");
    project.keys(&["gg\r"]);
    project.read("+Variables", "0 = 103");
    project.keys(&[PANEL, END, UP, UP, "\r", CONTINUE]);
    project.see_stop("1 / 0");
    project.see("ZeroDivisionError: division by zero");
    project.keys(&[ESCAPE, CONTINUE]);
    project.read("+Debug", "[exited with code 0]");
    project.keys(&[OVER]);
    project.see("no program is running");
    project.keys(&[CONTINUE]);
    project.see_stop("b = n");
    assert_eq!(project.read("a.py", ""), text);
}

#[test]
fn a_value_is_shown_without_running_a_property_and_can_be_changed() {
    let text = "\
class Box:
    @property
    def loud(self): open('ran', 'w')
def main(box, count):
    box.size = 41
    count or box.loud  # stop
    print('got', count + box.size)
main(Box(), 1)
";
    let mut project = Project::python(text);
    project.keys_at(6, &[BREAK, DEBUG]);
    project.see_stop("# stop");

    // The panels open after the stop, and move the code away from under the pointer.
    project.see("▾ Locals");
    project.see("main a.py:6");
    for (words, expected) in [
        ("size =", "box.size = 41"),
        ("loud  #", "box.loud = <property"),
    ] {
        let (x, y) = project.editor.ui.wait_for(words);
        project.keys(&[&format!("\x1b[<35;{};{}M", x + 1, y + 1)]);
        project.see(&format!("│ {expected}"));
    }
    assert!(!project.editor.home.files().join("ran").exists());

    project.keys(&[PANEL, END, UP, "=500\r"]);
    project.read("+Variables", "count = 500");
    project.keys(&[ESCAPE]);
    project.keys_at(5, &[END, &LEFT.repeat(6), "\x0bu=7\r", CONTINUE]);
    project.see("got 507");
}

#[test]
fn a_stop_moves_the_cursor_only_if_no_key_has_followed_its_command() {
    let text = "import os, time\nwhile not os.path.exists('go'): time.sleep(0.01)\na = 1\nb = 2\n#";
    let mut project = Project::python(text);
    project.keys_at(3, &[BREAK, DEBUG]);
    project.keys_at(5, &[END, "before"]);
    project.see("#before");
    project.editor.home.file("go", b"");
    project.see_stop("a = 1");
    project.keys(&[" after", OVER]);
    project.see_stop("b = 2");
    let start = text.find("b = 2").unwrap() as u64;
    project
        .editor
        .wait_selection(apex_core::text::Span::at(start));
    assert_eq!(project.read("a.py", ""), format!("{text}before after"));
}

#[test]
fn threads_a_deep_stack_and_a_flood() {
    let text = "\
import threading
def down(n):
    if n: down(n - 1)
    return n
threading.Thread(target=down, args=[150], name='Diver').start()
spin = 0
while True:
    spin = 1
";
    let mut project = Project::python(text);
    project.keys_at(4, &[BREAK, DEBUG]);
    project.see_stop("return n");
    project.keys(&[
        BREAK,
        PANEL,
        PANEL,
        ZOOM,
        &DOWN.repeat(20),
        "\r",
        DOWN,
        "\r",
    ]);
    project.read("+Variables", "n = 21");
    project.keys(&[&DOWN.repeat(80), "\r", ZOOM]);
    project.read("+Stack", "<module>");
    project.keys(&[
        CONSOLE,
        "'x' * 9_000_000\r",
        "print('y\\n' * 200_000)\r6 * 7\r",
    ]);
    assert!(project.read("+Debug", "\n42\n").contains("lines skipped"));
    project.keys(&[CONTINUE]);
    project.read("+Stack", "running");
    project.keys(&[PAUSE]);
    project.read("+Stack", "MainThread");
    project.keys(&[STOP]);
    project.wait_no_process();
}

#[test]
fn a_subprocess_is_debugged_and_nothing_outlives_the_adapter_or_the_tool() {
    let text = "\
import subprocess, sys
if sys.argv[1:]:
    child = 1
else:
    subprocess.Popen(['sleep', '1000'], start_new_session=True)
    subprocess.run([sys.executable, __file__, 'child'])
";
    let mut project = Project::python(text);
    project.keys_at(3, &[BREAK, DEBUG]);
    project.see_stop("child = 1");
    let processes = project.processes();
    let adapter = processes.iter().find(|it| it.1.contains("debugpy/adapter"));
    kill_process(Pid::from_raw(adapter.unwrap().0).unwrap(), Signal::KILL).unwrap();
    project.read("+Debug", "the adapter has exited");
    project.wait_no_process();
    project.see_sign('◆', "child = 1");

    project.keys(&[DEBUG]);
    project.see_stop("child = 1");
    project.editor.restart_tool();
    project.wait_no_process();
    project.see_sign('◆', "child = 1");
}

#[test]
fn only_the_latest_start_waits_for_trust() {
    let mut project = Project::new(&["python"], &[("a.py", "a = 1\n"), ("b.py", "b = 2\n")]);
    project.editor.home.ok(&["trust", "--revoke"]);
    project.keys(&[DEBUG]);
    project.see("debug wants to run a debugger");
    project.editor.command("New b.py");
    project.keys(&[DEBUG, BREAK]);
    project.see_sign('◆', "b = 2");
    assert_eq!(project.processes(), []);
    project.editor.home.ok(&["trust"]);
    project.see_stop("b = 2");
    assert!(!project.read("+Debug", "b.py").contains("a.py"));
}

#[test]
fn a_row_expands_while_the_variables_are_being_read_again() {
    let mut project = Project::python("from time import sleep\nz = [77]\npass\n");
    project.keys_at(3, &[BREAK, DEBUG]);
    project.see("▸ z = [77]");
    project.keys(&[PANEL, END, UP, "asleep(1)\r", "\r"]);
    project.read("+Variables", "0 = 77");
}

#[test]
fn each_process_of_a_reloading_server_has_its_own_lines() {
    let text = "\
import os, subprocess, sys
if not sys.argv[1:]:
    for _ in 'ab': subprocess.run([sys.executable, __file__, 'worker'])
    sys.exit()
step = 1
step = 2
step = 3
";
    let mut project = Project::python(text);
    project.keys_at(6, &[BREAK, DEBUG]);
    project.see_stop("step = 2");
    project.keys_at(1, &["\r\r"]);
    project.editor.sync();
    assert!(project.run("Put").is_empty());
    assert!(project.run("Continue").ends_with("a.py:8\n"));
    project.read("+Stack", "<module> a.py:8");
    project.keys(&[CONSOLE, "step * 1001\r"]);
    project.read("+Debug", "\n1001\n");
}

#[test]
fn a_file_that_was_opened_through_a_link_has_breakpoints() {
    let mut project = Project::python("a = 1\nb = 2\n");
    let files = project.editor.home.files();
    std::os::unix::fs::symlink("a.py", files.join("link.py")).unwrap();
    project.editor.command("New link.py");
    project.keys_at(2, &[BREAK, DEBUG]);
    project.see_stop("b = 2");
}

#[test]
fn two_projects_are_debugged_at_once() {
    let mut first = Project::python("a = 1\nb = 2\nc = 3\n");
    let home = &first.editor.home;
    let root = home.path().join("second");
    std::fs::create_dir_all(root.join(".git")).unwrap();
    std::fs::write(root.join("far.py"), "x = 1\ny = 2\nz = 3\n").unwrap();
    home.ok(&["trust", text(&root)]);
    let mut second = Pty::apex_of(home, &["far.py"], |ui| {
        ui.cwd(&root);
        for (name, value) in running::environment(&first.programs) {
            ui.env(name, value);
        }
    });
    let see_stop = |ui: &Pty, words: &str| {
        ui.wait(words, |screen| {
            let is_stop = |row: &str| row.contains('▶') && row.contains(words);
            screen.text().lines().any(is_stop).then_some(())
        });
    };
    second.wait_for("x = 1");

    first.keys(&[BREAK, DEBUG]);
    first.see_stop("a = 1");
    second.keys(&[BREAK, DEBUG].concat());
    see_stop(&second, "x = 1");
    first.keys(&[OVER]);
    first.see_stop("b = 2");
    assert!(!first.read("+Stack", "◆").contains("far.py"));
    second.keys(OVER);
    see_stop(&second, "y = 2");
    second.keys(STOP);
    second.wait_gone("▶");
    first.keys(&[OVER]);
    first.see_stop("c = 3");
}

#[test]
fn clearing_breakpoints_spares_the_rest_of_a_visited_project() {
    let mut first = Project::python("a = 1\n");
    let root = first.editor.home.path().join("second");
    std::fs::create_dir_all(root.join(".git")).unwrap();
    std::fs::write(root.join("far.py"), "far = 1\n").unwrap();
    std::fs::write(root.join("near.py"), "near = 1\n").unwrap();
    let visit = |home: &Home| Pty::apex_of(home, &["far.py"], |ui| ui.cwd(&root));
    let mut second = visit(&first.editor.home);
    second.wait_for("far = 1");
    second.keys(BREAK);
    second.wait_for("◆");

    let near = root.join("near.py");
    first.editor.command(&format!("New {}", text(&near)));
    first.see("near = 1");
    first.keys(&[BREAK]);
    first.see_sign('◆', "near = 1");
    first.editor.command("Break clear");
    first.editor.ui.wait_gone("◆");

    second.kill();
    first.editor.home.ok(&["daemon", "restart"]);
    visit(&first.editor.home).wait_for("◆");
}
