//! A user of an installed apex, who is never root and has no settings that point at the checkout.

use std::fs::{self, DirBuilder};
use std::os::unix::fs::DirBuilderExt as _;
use std::path::{Path, PathBuf};

use apex_tests::harness::home::{Patience, tag_of, text};
use apex_tests::harness::ordinary::{NOBODY, is_root};
use apex_tests::harness::{Home, Pty};

use crate::{TOOLS, command, root, succeed};

pub(crate) struct User {
    pub(crate) home: Home,
    apex: PathBuf,
}

impl User {
    /// Returns a user of this program, for whom the bundled tools are already compiled.
    pub(crate) fn of(apex: &Path) -> Self {
        let home = Home::new();
        if is_root() {
            copy_shared_cache(&home);
        }
        let user = Self {
            home,
            apex: apex.into(),
        };
        user.own_files();
        user
    }

    /// Returns a user who has nothing yet, and will install apex at this path in their home.
    pub(crate) fn before_installing(apex: &str) -> Self {
        let home = Home::with_empty_cache();
        let apex = home.path().join(apex);
        Self { home, apex }
    }

    /// Gives the user the files that the test has put in their home.
    pub(crate) fn own_files(&self) {
        if is_root() {
            let owner = format!("{NOBODY}:{NOBODY}");
            succeed(command("chown").args(["-R", &owner]).arg(self.home.path()));
        }
    }

    #[track_caller]
    pub(crate) fn run(&self, arguments: &[&str]) -> String {
        let mut env = self.home.program(Path::new("env"), &as_user(&self.apex));
        succeed(env.args(arguments))
    }

    #[track_caller]
    pub(crate) fn shell(&self, script: &str) {
        self.own_files();
        let mut env = self
            .home
            .program(Path::new("env"), &as_user(Path::new("sh")));
        succeed(env.args(["-ec", script]));
    }

    pub(crate) fn open(&self, file: &Path) -> Pty {
        let words = as_user(&self.apex);
        let mut arguments: Vec<&str> = words.iter().map(String::as_str).collect();
        arguments.push(text(file));
        let ui = Pty::program(
            &self.home,
            (Path::new("env"), &arguments),
            (200, 60),
            |_| {},
        );
        ui.wait_for(&tag_of(file));
        ui
    }

    /// Waits until the tool with this file name runs in a session.
    pub(crate) fn wait_attached(&self, file: &str) {
        let patience = Patience::new();
        let is_attached = |tool: &str| tool.contains(file) && tool.contains("\"attachment\"");
        while !self
            .run(&["tools", "--json"])
            .split("\"name\"")
            .any(is_attached)
        {
            patience.check(|| self.run(&["tools"]));
        }
    }

    pub(crate) fn wait_saved(ui: &Pty, file: &Path, expected: &str) {
        let patience = Patience::new();
        while fs::read_to_string(file).unwrap() != expected {
            patience.check(|| ui.text());
        }
    }

    /// Opens a file, types and saves, and checks that `tidy` from `plugins` cleans the file up.
    pub(crate) fn edit_with_tidy(&self, plugins: &Path) {
        let file = self.home.file("a.txt", b"");
        self.own_files();
        let tools = self.run(&["tools", "--json"]);
        assert!(tools.contains(text(&plugins.join("tidy.wasm"))), "{tools}");
        self.run(&["tool", "grant", "tidy"]);
        let mut ui = self.open(&file);
        for tool in ["tidy.wasm", "syntax.wasm", "find.wasm"] {
            self.wait_attached(tool);
        }
        ui.keys("installed  \x13");
        Self::wait_saved(&ui, &file, "installed\n");
    }
}

/// Returns the arguments that make `env` run a program as the user.
fn as_user(program: &Path) -> Vec<String> {
    let mut words = "-u APEX_PLUGINS -u APEX_WEB_ASSETS -u TMUX".to_owned();
    if is_root() {
        words += &format!(" setpriv --reuid={NOBODY} --regid={NOBODY} --clear-groups");
    }
    words
        .split(' ')
        .chain([text(program)])
        .map(String::from)
        .collect()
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
