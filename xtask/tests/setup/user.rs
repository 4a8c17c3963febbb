//! A user of an installed apex, who is never root and has no settings that point at the checkout.

use std::fs::{self, DirBuilder};
use std::os::unix::fs::DirBuilderExt as _;
use std::path::{Path, PathBuf};

use apex_tests::harness::home::{Patience, text};
use apex_tests::harness::ordinary::{NOBODY, is_root};
use apex_tests::harness::{Home, Pty};

use crate::{TOOLS, root, succeed};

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
            copy_shared_cache(&home);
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

/// Replaces the link to the tests' cache, which only its owner can use, by a copy of the bundled
/// tools' images. Otherwise the user's daemon would compile them all during a timed wait.
fn copy_shared_cache(home: &Home) {
    let mut prefixes = vec!["key".to_owned()];
    for tool in TOOLS {
        let component = root().join(format!("plugins/{tool}.wasm"));
        home.ok(&["tool", "check", text(&component)]);
        let sum = succeed(&mut home.program(Path::new("sha256sum"), &[component]));
        prefixes.extend(sum.split(' ').next().map(String::from));
    }
    let own = home.path().join("cache/apex/components");
    let shared = fs::read_link(&own).unwrap();
    fs::remove_file(&own).unwrap();
    DirBuilder::new().mode(0o700).create(&own).unwrap();
    for entry in fs::read_dir(&shared).unwrap() {
        let name = entry.unwrap().file_name().into_string().unwrap();
        if prefixes.iter().any(|prefix| name.starts_with(prefix)) {
            fs::copy(shared.join(&name), own.join(name)).unwrap();
        }
    }
}
