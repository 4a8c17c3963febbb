//! The scenario that must work with every adapter.

use std::time::Duration;

use apex_tests::harness::pty::Button;
use apex_tests::harness::{Peer, Proxy};

use super::{BREAK, CONSOLE, CONTINUE, DEBUG, ESCAPE, INTO, OUT, OVER, Project, STOP, TO_CURSOR};

const PYTHON: &str = "\
def twice(n):
    return n * 2  # inside


def main():
    a = 20  # first
    b = a + 1
    c = twice(b)  # call
    d = int(input())  # read
    print(c + d)  # last


main()
";

/// Debugs a translation of [`PYTHON`], with the same variables and comments.
pub(super) fn run(mut project: Project) {
    let proxy = Proxy::slow(&project.editor.home, Duration::from_millis(100));
    project.attach(Some(&proxy));
    project.keys_at(project.line(" first"), &[BREAK, DEBUG]);
    project.see_stop(" first");
    project.keys(&[OVER, OVER]);
    project.see_stop(" call");
    project.read("+Variables", "b = 21");

    proxy.cut();
    let mut first = project.attach(None);
    project.see_stop(" call");
    project.keys(&[CONSOLE, INTO, "n * 1000\r"]);
    project.read("+Stack", "twice");
    project.read("+Debug", "> n * 1000\n");
    first.click(Button::B1, first.wait_for("Debug console"));
    first.wait_for("> n * 1000");

    project.editor.ui = first;
    project.keys(&[OUT, CONSOLE, "b * 101\r", ESCAPE]);
    project.read("+Debug", "2121");
    project.keys_at(project.line(" last"), &[TO_CURSOR]);
    project.enter_terminal();
    project.keys(&["7000\r"]);
    project.read("+Variables", "d = 7000");
    project.keys(&[CONTINUE]);
    project.see("7042");
    project.wait_no_process();
    project.keys(&[STOP]);
    project.editor.ui.wait_gone("+Stack");
    assert_eq!(project.read(&project.name, ""), project.text);
    let peer = Peer::follow(&project.editor.home);
    let recovered = peer
        .state()
        .buffers()
        .find(|it| it.1.name().ends_with("+Recovered"));
    assert_eq!(recovered.map(|it| it.1.text().to_string()), None);
}

#[test]
fn debugpy_is_driven_across_a_dropped_connection_and_from_a_second_ui() {
    run(Project::python(PYTHON));
}
