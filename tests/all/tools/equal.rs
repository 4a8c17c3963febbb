//! A user's tool gets what a bundled one does: safe commands, roles, and a bundled tool's name.

mod absent;
mod copies;
mod replacing;
mod roles;

use std::fs;
use std::path::PathBuf;

use apex_tests::harness::Home;

const FOLLOW: &str = r#"want = [{ cap = "shard.follow", scope = "buffer:*" }]"#;

/// A user with a session in which `a.txt` is open.
struct User {
    home: Home,
}

impl User {
    fn new() -> Self {
        let home = Home::new();
        home.precompile_script_engine();
        home.ok(&["new", "main"]);
        let user = Self { home };
        user.open("a.txt");
        user
    }

    fn open(&self, name: &str) {
        fs::create_dir_all(self.home.files().join(name).parent().unwrap()).unwrap();
        self.home.file(name, b"START\n");
        self.home.ok(&["open", name]);
    }

    /// Puts a script in the user's own plugin directory.
    fn write(&self, name: &str, header: &[&str], body: &str) -> PathBuf {
        let directory = self.home.path().join("data/apex/plugins");
        let path = directory.join(format!("{name}.js"));
        let header = [&["// apex-tool", "summary = 'A test.'"], header]
            .concat()
            .join("\n// ");
        fs::create_dir_all(directory).unwrap();
        fs::write(
            &path,
            format!("{header}\n\nimport apex from 'apex';\n{body}\n"),
        )
        .unwrap();
        path
    }

    /// Also grants it, but does not wait for it to start.
    fn add(&self, name: &str, header: &[&str], body: &str) -> PathBuf {
        let path = self.write(name, header, body);
        self.home.ok(&["tool", "grant", name]);
        path
    }

    /// Returns the output of a command in a file's window, followed by its error.
    fn exec(&self, file: &str, line: &str) -> String {
        let window = self.home.wait_window_id(file);
        let ended = self
            .home
            .run(&["window", "-w", &window, "exec", "--wait", line]);
        (ended.text() + &ended.stderr).trim().into()
    }

    #[track_caller]
    fn expect(&self, file: &str, line: &str, words: &str) {
        let said = self.exec(file, line);
        assert!(said.contains(words), "{line}: no {words:?} in {said:?}");
    }
}

/// Returns the source of a command that prints some words.
fn printer(command: &str, words: &str) -> String {
    format!("apex.command('{command}', '', (call) => call.print('{words}'));")
}
