//! The `debug` tool, by keyboard against real adapters.

mod breakpoints;
mod launch;
mod node;
mod protocol;
mod python;
mod real;
mod scenario;
mod tests;

use apex_tests::harness::home::{Daemon, Patience};
use apex_tests::harness::processes::command_line;
use apex_tests::harness::{Editor, Peer, Proxy, Pty};

use super::runnable;

const DEBUG: &str = "\x1b[15;5~";
const DEBUG_TEST: &str = "\x1b[17;5~";
const CONTINUE: &str = "\x1b[15~";
const STOP: &str = "\x1b[15;2~";
const RESTART: &str = "\x1b[15;6~";
const PAUSE: &str = "\x1b[17~";
const PANEL: &str = "\x1b[18~";
const CONSOLE: &str = "\x1b[18;2~";
const BREAK: &str = "\x1b[20~";
const OVER: &str = "\x1b[21~";
const TO_CURSOR: &str = "\x1b[21;5~";
const INTO: &str = "\x1b[23~";
const OUT: &str = "\x1b[23;2~";
const ESCAPE: &str = "\x1b[27u";
const DOWN: &str = "\x1b[B";
const TOP: &str = "\x1b[1;5H";
const ZOOM: &str = "\x1bf";

/// A trusted project whose first file is open.
struct Project {
    editor: Editor,
    /// The name and the original text of that file.
    name: String,
    text: String,
    programs: Vec<&'static str>,
    _daemon: Daemon,
}

impl Project {
    fn new(programs: &[&'static str], files: &[(&str, &str)]) -> Self {
        let (editor, daemon) = runnable::open("debug", programs, files);
        editor.home.ok(&["trust"]);
        let (name, text) = files[0];
        Self {
            editor,
            name: name.into(),
            text: text.into(),
            programs: programs.into(),
            _daemon: daemon,
        }
    }

    /// Runs a command as a script, and returns all that it prints.
    fn run(&self, command: &str) -> String {
        let ended = self.editor.window(&["exec", "--wait", command]);
        ended.text() + &ended.stderr
    }

    fn python(text: &str) -> Self {
        Self::new(&["python"], &[("a.py", text)])
    }

    fn attach(&mut self, proxy: Option<&Proxy>) -> Pty {
        runnable::attach(&mut self.editor, &self.programs, proxy)
    }

    /// Returns the number of the first line that had these words.
    fn line(&self, words: &str) -> usize {
        self.text.lines().position(|it| it.contains(words)).unwrap() + 1
    }

    fn keys(&mut self, keys: &[&str]) {
        self.editor.ui.keys(&keys.concat());
    }

    fn keys_at(&mut self, line: usize, keys: &[&str]) {
        self.keys(&[TOP, &DOWN.repeat(line - 1), &keys.concat()]);
    }

    /// Gives the keyboard to the program's terminal.
    fn enter_terminal(&mut self) {
        self.keys(&[CONSOLE, "\x1b[1;3C"]);
    }

    #[track_caller]
    fn see(&self, text: &str) {
        self.editor.ui.wait_for(text);
    }

    /// Waits for a sign in the gutter of the line with these words.
    #[track_caller]
    fn see_sign(&self, sign: char, words: &str) {
        let has_both = |row: &str| {
            let text = row.rsplit('│').next().unwrap();
            text.contains(sign) && text.contains(words)
        };
        self.editor
            .ui
            .wait(&format!("{sign} at {words}"), |screen| {
                screen.text().lines().any(has_both).then_some(())
            });
    }

    #[track_caller]
    fn see_stop(&self, words: &str) {
        self.see_sign('▶', words);
    }

    /// Waits for words in a buffer, and returns its text.
    #[track_caller]
    fn read(&self, name: &str, words: &str) -> String {
        let path = self.editor.home.files().join(name);
        let patience = Patience::new();
        loop {
            let peer = Peer::follow(&self.editor.home);
            let text = peer.buffer(&path).map(|it| it.1.text().to_string());
            match text.unwrap_or_default() {
                text if text.contains(words) => return text,
                text => {
                    patience.check(|| format!("no {words:?} in {text}{}", self.editor.ui.text()));
                }
            }
        }
    }

    /// Returns the id and the command line of each process in the project, except apex's own.
    fn processes(&self) -> Vec<(i32, String)> {
        let found = apex_sys::process::Process::all().filter_map(|process| {
            let directory = process.working_directory();
            directory.filter(|it| it.starts_with(self.editor.home.files()))?;
            let is_apex = process
                .program()?
                .file_name()?
                .to_str()?
                .starts_with("apex");
            let pid = process.status()?.pid;
            (!is_apex).then(|| (pid.as_raw_pid(), command_line(pid)))
        });
        found.collect()
    }

    #[track_caller]
    fn wait_no_process(&self) {
        let patience = Patience::new();
        while !self.processes().is_empty() {
            patience.check(|| format!("still running: {:?}", self.processes()));
        }
    }
}
