//! Bundled tools keep their grants and denials across upgrades, and other files do not.

use std::fs;
use std::path::PathBuf;

use apex_tests::harness::Home;
use apex_tests::harness::home::{Daemon, built, program, text};

/// Written by the first release: `fmt` is granted, `tidy` in part, and `watch` is denied.
const RELEASED_GRANTS: &str = include_str!("../../data/bundled-grants.toml");

/// Installs a daemon with some tools and starts it. Returns it with their directory.
fn install(home: &Home, tools: &[&str]) -> (Daemon, PathBuf) {
    let (bin, bundled) = (
        home.path().join("bin"),
        home.path().join("lib/apex/plugins"),
    );
    for directory in [&bin, &bundled, &home.path().join("config/apex")] {
        fs::create_dir_all(directory).unwrap();
    }
    fs::write(home.path().join("config/apex/grants.toml"), RELEASED_GRANTS).unwrap();
    // Writing it from this process could make it "busy" while another test forks.
    let mut copy = home.program("cp".as_ref(), &[&program("apexd"), &bin]);
    assert!(copy.status().unwrap().success());
    for tool in tools {
        for extension in ["toml", "wasm"] {
            fs::write(
                bundled.join(tool).with_extension(extension),
                built(tool, extension),
            )
            .unwrap();
        }
    }
    let other = home.plugins();
    let arguments = ["--plugins", text(&other), "--plugins", text(&bundled)];
    (
        Home::start(home.program(&bin.join("apexd"), &arguments)),
        bundled,
    )
}

#[test]
fn a_new_optional_permission_leaves_the_granted_ones_in_force() {
    let home = Home::new();
    let (_daemon, bundled) = install(&home, &["git"]);
    home.precompile(&built("git", "wasm"));
    let path = home.file("a.txt", b"");
    home.commit_files();
    home.file("untracked", b"");
    home.ok(&["new", "main"]);
    home.ok(&["open", text(&path)]);
    home.ok(&["trust", text(&home.files())]);
    home.ok(&["tool", "grant", "git"]);
    let more = b"[[want]]\ncap = 'env'\nscope = 'LANG'\noptional = true\n".to_vec();
    fs::write(
        bundled.join("git.toml"),
        [built("git", "toml"), more].concat(),
    )
    .unwrap();
    let is_new = || {
        home.ok(&["tool", "wants", "git"])
            .contains("NEW: Read the environment")
    };
    home.wait_tool("git", |_| is_new());
    home.ok(&["tool", "reload", "git"]);
    let window = home.window_id("a.txt");
    let status = || home.run(&["window", "-w", &window, "exec", "Status"]);
    home.wait_tool("git", |it| {
        super::note(it).is_empty() && status().text().contains("untracked")
    });
    home.ok(&["tool", "grant", "--needed", "git"]);
    assert!(!status().text().contains("untracked"));
}

#[test]
fn the_first_grant_that_let_git_commit_still_does_but_does_not_let_it_fetch() {
    let home = Home::new();
    let (_daemon, bundled) = install(&home, &["git"]);
    home.precompile(&built("git", "wasm"));
    let path = home.file("a.txt", b"");
    home.commit_files();
    home.file("b.txt", b"");
    home.git(&["add", "b.txt"]);
    home.git(&["config", "user.name", "Bea"]);
    home.git(&["config", "user.email", "bea@example.org"]);
    home.git(&["remote", "add", "origin", "."]);
    let history = include_str!("../../../host/tools/src/packages/bundled/permissions.txt");
    let old = history.split("\n\n").find(|it| it.contains("git commit "));
    let old = format!("version = '0.1.0'\nsummary = ''\n{}", old.unwrap());
    let wants = || home.ok(&["tool", "wants", "git"]);
    fs::write(bundled.join("git.toml"), old).unwrap();
    home.ok(&["new", "main"]);
    home.wait_tool("git", |_| !wants().contains("git fetch"));
    home.ok(&["tool", "grant", "git"]);
    fs::write(bundled.join("git.toml"), built("git", "toml")).unwrap();
    home.wait_tool("git", |_| wants().contains("git fetch"));
    home.ok(&["open", text(&path)]);
    home.ok(&["trust", text(&home.files())]);
    home.ok(&["tool", "reload", "git"]);
    let window = home.window_id("a.txt");
    let run = |command: &str| home.run(&["window", "-w", &window, "exec", command]);
    home.wait_tool("git", |_| run("Commit Add b").text().contains("] Add b"));
    assert_eq!(run("Git fetch").code, Some(1));
    assert_eq!(home.git_output(&["branch", "--remotes"]), "");
}

#[test]
fn answers_carry_over_only_to_the_installed_tools_and_only_if_they_ask_for_no_more() {
    let home = Home::new();
    let (_daemon, bundled) = install(&home, &["fmt", "tidy", "watch"]);
    let other = home.plugins();
    let wait_for =
        |line: &str| home.wait_tool("fmt", |_| home.ok(&["tool", "grants"]).contains(line));
    wait_for("fmt: granted\n");
    wait_for("tidy: granted what it needs, denied the rest\n");
    wait_for("watch: denied\n");

    // The same name, id and permissions, but not the installed component.
    fs::write(other.join("fmt.toml"), built("fmt", "toml")).unwrap();
    fs::write(other.join("fmt.wasm"), built("tidy", "wasm")).unwrap();
    wait_for("fmt: asks again");

    let more = b"[[want]]\ncap = 'env'\nscope = 'LANG'\n".to_vec();
    fs::write(
        bundled.join("tidy.toml"),
        [built("tidy", "toml"), more].concat(),
    )
    .unwrap();
    wait_for("tidy: asks again");
}
