//! A user of an installed apex, who is never root and has no settings that point at the checkout.

use std::fs;
use std::path::{Path, PathBuf};

use apex_tests::harness::home::{Patience, text};
use apex_tests::harness::ordinary::{NOBODY, is_root};
use apex_tests::harness::{Home, Pty};

use crate::succeed;

pub(crate) struct User {
    home: Home,
    file: PathBuf,
    /// The arguments that make `env` run apex as this user.
    apex: Vec<String>,
}

impl User {
    pub(crate) fn of(apex: &Path) -> Self {
        let home = Home::new();
        let file = home.file("a.txt", b"");
        let mut prefix = "-u APEX_PLUGINS -u TMUX".to_owned();
        if is_root() {
            let owner = format!("{NOBODY}:{NOBODY}");
            succeed(&mut home.program(Path::new("chown"), &["-R", &owner, text(home.path())]));
            prefix += &format!(" setpriv --reuid={NOBODY} --regid={NOBODY} --clear-groups");
        }
        let apex = prefix
            .split(' ')
            .chain([text(apex)])
            .map(String::from)
            .collect();
        Self { home, file, apex }
    }

    #[track_caller]
    pub(crate) fn run(&self, arguments: &[&str]) -> String {
        succeed(
            self.home
                .program(Path::new("env"), &self.apex)
                .args(arguments),
        )
    }

    /// Opens a file, types and saves, and checks that `tidy` from `plugins` cleans the file up.
    pub(crate) fn edit_with_tidy(&self, plugins: &Path) {
        let tools = self.run(&["tools", "--json"]);
        assert!(tools.contains(text(&plugins.join("tidy.wasm"))), "{tools}");
        self.run(&["tool", "grant", "tidy"]);
        let mut arguments: Vec<&str> = self.apex.iter().map(String::as_str).collect();
        arguments.push(text(&self.file));
        let mut ui = Pty::program(
            &self.home,
            (Path::new("env"), &arguments),
            (200, 60),
            |_| {},
        );
        ui.wait_for("a.txt Del");
        let patience = Patience::new();
        let is_attached = |name: &str| {
            let tools = self.run(&["tools", "--json"]);
            let mut tools = tools.split("\"name\"");
            tools.any(|tool| tool.contains(name) && tool.contains("\"attachment\""))
        };
        while !["tidy.wasm", "syntax.wasm", "find.wasm"]
            .into_iter()
            .all(is_attached)
        {
            patience.check(|| self.run(&["tools"]));
        }
        ui.keys("installed  \x13");
        while fs::read(&self.file).unwrap() != b"installed\n" {
            patience.check(|| ui.text());
        }
    }
}
