//! The catalogue's languages, installed from the real registries as a new user would.

use std::collections::BTreeMap;
use std::{env, fs};

use apex_tests::harness::home::text;
use apex_tests::harness::servers::{OFFLINE, OFFLINE_VARIABLES, configure, rustup_home};
use apex_tests::harness::{Home, Peer, Pty, is_left_to_long};
use serde::Deserialize;

use super::{Window, assert_contains, path, wait_text, write};

const PROJECTS: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/data/catalogue-projects.toml");
/// Chooses some of the projects, by names that spaces separate.
const CHOICE: &str = "APEX_LANGUAGES";
/// The variables that would keep the installation itself offline.
const OF_PACKAGE_MANAGERS: [&str; 2] = ["GOPROXY", "npm_config_offline"];

/// A project, and what its package must make of one file. An absent key is an absent feature.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Project {
    package: String,
    /// A package manager that this project's features do not need, so that it may be missing.
    lacks: Option<String>,
    file: String,
    /// The text of the file.
    text: String,
    #[serde(default)]
    others: BTreeMap<String, String>,
    /// Two words of different colours.
    colours: [String; 2],
    outline: Option<String>,
    /// The text before the cursor, and a part of what `Def` prints.
    definition: Option<[String; 2]>,
    /// A part of the text after `Format`.
    formatted: Option<String>,
    /// A text to append, and a part of the message about it.
    diagnostic: Option<[String; 2]>,
}

impl Project {
    const fn has_every_feature(&self) -> bool {
        self.outline.is_some()
            && self.definition.is_some()
            && self.formatted.is_some()
            && self.diagnostic.is_some()
    }

    /// Returns a user who has said yes to the package, and trusts the project.
    fn install(&self) -> Home {
        let home = Home::new();
        fs::create_dir_all(path(&home, ".jj")).unwrap();
        write(&home, &self.file, &self.text);
        for (name, contents) in &self.others {
            write(&home, name, contents);
        }

        configure(&home, &format!("[server]\n{OFFLINE}"));
        let mut create = home.command(&["new", "main"]);
        let offline = OFFLINE_VARIABLES.into_iter();
        create.envs(offline.filter(|(name, _)| !OF_PACKAGE_MANAGERS.contains(name)));
        create.env("RUSTUP_HOME", rustup_home());
        assert!(create.output().unwrap().status.success());
        for tool in ["syntax", "lsp", "fmt"] {
            home.add_tool(tool);
        }

        home.ok(&["tool", "install", &self.package]);
        let granted = home.run(&["tool", "grant", &self.package]);
        let is_missing = |manager| {
            granted
                .stderr
                .contains(&format!("{manager} is not on PATH"))
        };
        assert!(
            granted.code == Some(0) || self.lacks.as_ref().is_some_and(is_missing),
            "{granted:?}"
        );
        home.ok(&["trust", text(&path(&home, ""))]);
        home
    }

    fn check(&self) {
        let home = self.install();
        let window = Window::open(&home, &self.file);
        let ui = Pty::apex(&home, &["--session", "main", text(&window.path)]);
        ui.wait("colours", |screen| {
            let [first, second] = self.colours.each_ref().map(|word| screen.colour_of(word));
            (first? != second?).then_some(())
        });
        // A grammar that fails would leave the colours to the bundled tool.
        home.wait_tool(&self.package, |tool| {
            ["ready", "running", "incomplete"].contains(&super::super::state(tool))
        });
        Peer::follow(&home).wait(|peer| peer.state().meta().tool_of("Type").map(drop));
        let printed = |command| {
            let ended = window.run(command);
            ended.text() + &ended.stderr
        };

        if let Some(name) = &self.outline {
            wait_text(name, || window.run("Structure").text());
        }
        if let Some([before, place]) = &self.definition {
            wait_text(place, || {
                window.move_after(before);
                printed("Def")
            });
        }
        if let Some(part) = &self.formatted {
            assert!(!self.text.contains(part));
            window.exec("Format");
            assert_contains(&window.text(), part);
        }
        if let Some([mistake, message]) = &self.diagnostic {
            let end = window.text().chars().count() as u64;
            window.replace(end..end, mistake);
            window.exec("Put");
            wait_text(message, || printed("Diagnostics"));
        }
    }
}

#[test]
fn a_long_run_gets_twenty_languages_after_one_yes_each() {
    let projects = fs::read_to_string(PROJECTS).unwrap();
    let projects: BTreeMap<String, Project> = toml::from_str(&projects).unwrap();
    let choice = env::var(CHOICE).ok();
    let complete = projects.values().filter(|it| it.has_every_feature());
    assert!(choice.is_some() || complete.count() >= 20);
    if is_left_to_long("catalogue") {
        return;
    }

    let is_chosen = |name: &str| {
        choice
            .as_ref()
            .is_none_or(|all| all.split(' ').any(|it| it == name))
    };
    for (name, project) in projects.iter().filter(|(name, _)| is_chosen(name)) {
        eprintln!("trying {name}");
        project.check();
    }
}
