//! The `test` tool, with real runners.

mod declared;
mod real;
mod runs;

use std::fs;
use std::time::Duration;

use apex_tests::harness::home::Daemon;
use apex_tests::harness::{Editor, Peer, Proxy, Pty};

use super::runnable;

const MENU: &str = "\x1bU";
const TOP: &str = "\x1b[1;5H";
const DOWN: &str = "\x1b[B";

/// A repository whose first file is open.
struct Project {
    editor: Editor,
    name: &'static str,
    _daemon: Daemon,
}

impl Project {
    fn new(files: &[(&'static str, &str)]) -> Self {
        let project = Self::untrusted(files);
        project.editor.home.ok(&["trust"]);
        project
    }

    fn untrusted(files: &[(&'static str, &str)]) -> Self {
        let (editor, daemon) = runnable::open("test", &["python"], files);
        Self {
            editor,
            name: files[0].0,
            _daemon: daemon,
        }
    }

    fn attach(&mut self, proxy: Option<&Proxy>) -> Pty {
        runnable::attach(&mut self.editor, &["python"], proxy)
    }

    fn keys(&mut self, keys: &[&str]) {
        self.editor.ui.keys(&keys.concat());
    }

    /// Runs a command as a script, and returns its error.
    #[track_caller]
    fn fail(&self, command: &str) -> String {
        let ended = self.editor.window(&["exec", "--wait", command]);
        assert_ne!(ended.code, Some(0));
        ended.stderr
    }

    /// Runs a command as a script, and returns its summary.
    #[track_caller]
    fn pass(&self, command: &str) -> String {
        let ended = self.editor.window(&["exec", "--wait", command]);
        assert_eq!(ended.code, Some(0), "{}", ended.stderr);
        ended.text().trim_end().into()
    }

    /// Waits for a row of the screen that has all of these texts.
    #[track_caller]
    fn see(&self, texts: &[&str]) {
        let has_all = |row: &str| texts.iter().all(|it| row.contains(it));
        self.editor.ui.wait(&texts.join(" and "), |screen| {
            screen.text().lines().any(has_all).then_some(())
        });
    }

    #[track_caller]
    fn wait_text(&self, name: &str, is_so: impl Fn(&str) -> bool) {
        let path = self.editor.home.files().join(name);
        Peer::follow(&self.editor.home).wait_buffer(&path, |it| is_so(&it.text().to_string()));
    }

    #[track_caller]
    fn wait_summary(&self, expected: &str) {
        self.see(&[expected]);
        self.wait_text("+Tests", |it| {
            it.lines().next().map(str::trim) == Some(expected)
        });
    }

    /// Drives a file in which the test `good` passes and `good_not` fails with "wrong" at the line
    /// with `41`. A second file of the package has one more test.
    fn drive(mut self, comment: &str) {
        let text = fs::read_to_string(&self.editor.path).unwrap();
        let (number, good) = text
            .lines()
            .enumerate()
            .find(|it| it.1.contains("good"))
            .unwrap();
        let bad = text.lines().find(|it| it.contains("41")).unwrap();
        let proxy = Proxy::slow(&self.editor.home, Duration::from_millis(100));
        self.attach(Some(&proxy));
        self.keys(&[TOP, &DOWN.repeat(number), MENU, "t"]);
        self.wait_summary("1 passed");
        self.see(&["✓", good.trim()]);

        // The keys after the command stay in the file, and move the lines that are being tested.
        self.keys(&[MENU, "p", TOP, "\r\r"]);
        self.wait_text(self.name, |it| it == format!("\n\n{text}"));
        proxy.cut();
        let first = self.attach(None);
        self.wait_summary("1 failed, 2 passed");
        self.see(&[bad.trim(), "wrong"]);
        first.wait_for("1 failed, 2 passed");

        self.keys(&[MENU, "r\r", comment, MENU, "x"]);
        self.wait_summary("1 passed");
        let fixed = format!("\n\n{}", text.replace(bad, &format!("{comment}{bad}")));
        assert_eq!(fs::read_to_string(&self.editor.path).unwrap(), fixed);

        self.editor.ui = first;
        self.see(&["tests: 1 passed"]);
        self.keys(&[MENU, "f"]);
        self.wait_summary("2 passed");
        self.keys(&[TOP, DOWN, "?!", MENU, "a"]);
        self.wait_summary("1 failed");
        self.see(&["·", good.trim()]);
        self.keys(&[TOP, MENU, "n", comment, MENU, "a"]);
        self.wait_summary("2 passed");
    }
}

#[test]
fn pytest_is_driven_across_a_dropped_connection_and_from_a_second_ui() {
    let text = "import pytest
class TestA:
    def test_good(self): pass
    @pytest.mark.parametrize('x', ['$(a::b'])
    def test_good_not(self, x):
        why = 'wrong'
        assert not 41, why
";
    let files = [
        ("my api/t/test_a.py", text),
        ("my api/t/test_b.py", "def test_b(): pass"),
        ("my api/pyproject.toml", ""),
        ("test_outside.py", "def test_c(): assert 0"),
    ];
    Project::new(&files).drive("#");
}
