//! Packages of data, and the programs that apex installs for them. A script stands in for npm.

use std::fs;
use std::path::{Path, PathBuf};

use apex_tests::harness::home::{Patience, text};
use apex_tests::harness::{Editor, Home, Peer, Pty, processes};

use super::lsp::SERVER;
use super::{note, state};

/// Its formatter replaces `old` with the installed version. The files `fail` and `hang` steer it.
const NPM: &str = r#"#!/bin/sh
echo "$PWD $*" >>"$HOME/npm.log"
echo "fetching multierror"
[ ! -e "$HOME/fail" ] || { echo "npm error no such version" >&2; exit 1; }
[ ! -e "$HOME/hang" ] || { echo $$ >"$HOME/npm.pid"; exec sleep 600; }
for word; do
  [ "$previous" != --prefix ] || bin=$word/node_modules/.bin
  previous=$word
done
mkdir -p "$bin"
printf '#!/bin/sh\nexec sed s/old/%s/\n' "${word#*@}" >"$bin/toyfmt"
printf '#!/bin/sh\nexec "SERVER" utf-16\n' >"$bin/toy-ls"
chmod +x "$bin"/*
"#;

fn fixture() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("data/package-1/toy.toml")
}

/// Returns a user with npm, who has installed the package but not granted it.
pub(super) fn user() -> Home {
    let home = Home::new();
    home.add_program("npm", &NPM.replace("SERVER", SERVER));
    home.ok(&["tool", "install", text(&fixture())]);
    home
}

fn npm_calls(home: &Home) -> Vec<String> {
    let log = fs::read_to_string(home.path().join("npm.log")).unwrap_or_default();
    log.lines().map(String::from).collect()
}

pub(super) fn downloads(home: &Home) -> PathBuf {
    home.path().join("data/apex/packages/toy")
}

fn configure(home: &Home, name: &str, contents: &str) {
    let path = home.path().join("config/apex").join(name);
    fs::create_dir_all(path.parent().unwrap()).unwrap();
    fs::write(path, contents).unwrap();
}

/// Opens a trusted project's file, with the tool that formats.
fn open(home: Home, contents: &str) -> Editor {
    fs::create_dir_all(home.files().join(".jj")).unwrap();
    let path = home.file("a.toy", contents.as_bytes());
    home.ok(&["trust", text(&home.files())]);
    let mut editor = Editor::open(home, "fmt", &path);
    editor.sync();
    editor
}

#[track_caller]
fn wait_contents(editor: &Editor, expected: &str) {
    let patience = Patience::new();
    loop {
        let found = editor.home.ok(&["cat", text(&editor.path)]);
        if found == expected {
            return;
        }
        patience.check(|| format!("{found:?} is not {expected:?}"));
    }
}

/// Formats the text `old`, and expects this result.
#[track_caller]
fn check_format(editor: &mut Editor, expected: &str) {
    editor.command("Edit ,c/old/");
    wait_contents(editor, "old");
    editor.command("Format");
    wait_contents(editor, expected);
}

/// Installs the package with a text of its manifest replaced.
fn install_changed(home: &Home, old: &str, new: &str) {
    let manifest = fs::read_to_string(fixture()).unwrap();
    let is_about_files = |line: &&str| line.starts_with("snippets") || line.starts_with("themes");
    let lines = Vec::from_iter(manifest.lines().filter(|line| !is_about_files(line)));
    let manifest = lines.join("\n").replace(old, new);
    home.ok(&[
        "tool",
        "install",
        text(&home.file("toy.toml", manifest.as_bytes())),
    ]);
}

#[test]
fn nothing_is_installed_before_the_yes_and_nothing_stays_after_the_removal() {
    let home = user();
    assert_eq!(state(&home.tool("toy").unwrap()), "waiting");
    assert!(npm_calls(&home).is_empty() && !downloads(&home).exists());

    assert!(
        home.ok(&["tool", "grant", "toy"])
            .ends_with("toy is ready\n")
    );
    let [call] = &npm_calls(&home)[..] else {
        panic!("npm has not run once");
    };
    let is_outside_projects = call.starts_with(text(&downloads(&home)));
    assert!(
        is_outside_projects && call.ends_with(" toy-tools@1.2.3"),
        "{call}"
    );

    home.ok(&["daemon", "stop"]);
    let mut editor = open(home, "");
    check_format(&mut editor, "1.2.3");
    assert_eq!(npm_calls(&editor.home).len(), 1);

    editor.home.ok(&["tool", "remove", "toy"]);
    let patience = Patience::new();
    while downloads(&editor.home).exists() {
        patience.check(|| "the programs are still there".into());
    }
}

#[test]
fn an_open_file_gets_the_language_keys_snippets_and_theme() {
    let mut editor = open(user(), "word\n");
    editor.home.ok(&["tool", "grant", "toy"]);
    editor.sync();

    editor.ui.keys("\x1b8");
    wait_contents(&editor, "word\nword\n");
    editor.command("Edit ,c/b\\na\\n/");
    editor.ui.keys("\x1b9");
    wait_contents(&editor, "a\nb\n");

    editor.command("Edit ,d");
    wait_contents(&editor, "");
    editor.ui.keys("\thi\t");
    wait_contents(&editor, "   say hello");

    let before = editor.ui.wait("text", |screen| screen.background_of("say"));
    let chosen = editor.home.run(&["set", "theme", "toybox"]);
    assert_eq!((chosen.code, chosen.stderr.as_str()), (Some(0), ""));
    configure(&editor.home, "settings.toml", "theme = 'toybox'\n");
    assert_eq!(editor.home.run(&["settings"]).stderr, "");
    let has_changed = |now| (now != before).then_some(());
    editor.ui.wait("the theme", |screen| {
        has_changed(screen.background_of("say")?)
    });
}

#[test]
fn the_users_own_configuration_wins() {
    let home = user();
    configure(&home, "settings.toml", "[language.toy]\nindent.unit = 5\n");
    configure(&home, "keys.toml", "[actions]\n'Alt-8' = 'delete-line'\n");
    configure(
        &home,
        "tools/fmt.toml",
        "[formatter.toyfmt]\ncommand = ['sed', 's/old/mine/']\n",
    );
    home.ok(&["tool", "grant", "toy"]);

    let mut editor = open(home, "first\n");
    editor.ui.keys("\x1b8\tx");
    wait_contents(&editor, "     x");
    check_format(&mut editor, "mine");
}

#[test]
fn a_program_on_the_path_wins_and_is_installed_again_only_if_the_package_insists() {
    let home = Home::new();
    home.add_program("npm", NPM);
    home.add_program("toy-ls", "#!/bin/sh\n");
    home.add_program("toyfmt", "#!/bin/sh\nexec sed s/old/path/\n");
    home.ok(&["tool", "install", text(&fixture())]);
    home.ok(&["tool", "grant", "toy"]);

    assert!(npm_calls(&home).is_empty());

    install_changed(&home, "[[install]]", "[[install]]\nalways = true");
    home.ok(&["tool", "grant", "toy"]);
    assert_eq!(npm_calls(&home).len(), 1);
    check_format(&mut open(home, ""), "path");
}

#[test]
fn the_yes_trusts_no_project() {
    let home = user();
    home.ok(&["tool", "grant", "toy"]);
    let path = home.file("a.toy", b"old");
    let editor = Editor::open(home, "fmt", &path);

    let ended = editor.window(&["exec", "Format"]);
    assert!(
        ended.code != Some(0) && ended.stderr.contains("trust"),
        "{ended:?}"
    );
    wait_contents(&editor, "old");
}

#[test]
fn a_server_starts_for_a_file_that_was_open_before() {
    let editor = open(user(), "word\n");
    editor.home.add_tool("lsp");
    Peer::follow(&editor.home).wait(|peer| peer.state().meta().tool_of("Type").map(drop));
    editor.home.ok(&["tool", "grant", "toy"]);

    let patience = Patience::new();
    loop {
        let status = editor.window(&["exec", "Lsp"]).text();
        if status.contains("toy-ls") && status.contains("running") {
            break;
        }
        patience.check(|| status);
    }
}

#[test]
fn a_failed_update_leaves_the_old_programs_and_says_what_to_do() {
    let home = user();
    home.ok(&["tool", "grant", "toy"]);
    let mut editor = open(home, "");
    let (home, switch) = (&editor.home, editor.home.path().join("fail"));

    fs::write(&switch, "").unwrap();
    install_changed(home, "1.2.3", "2.0.0");
    assert_eq!(npm_calls(home).len(), 1, "a new version needs a new yes");
    let failed = home.run(&["tool", "grant", "toy"]);
    assert_eq!(failed.code, Some(1));
    for words in [
        "toy-tools 2.0.0",
        "no such version",
        "`apex tool reload toy`",
    ] {
        assert!(failed.stderr.contains(words), "{failed:?}");
    }
    check_format(&mut editor, "1.2.3");

    fs::remove_file(switch).unwrap();
    editor.home.ok(&["tool", "reload", "toy"]);
    check_format(&mut editor, "2.0.0");
}

#[test]
fn an_installation_shows_its_progress_and_can_be_cancelled() {
    let home = user();
    fs::write(home.path().join("hang"), "").unwrap();
    let mut editor = open(home, "");
    let grant = editor
        .home
        .command(&["tool", "grant", "toy"])
        .spawn()
        .unwrap();

    editor.ui.wait_for("installing toy-tools 1.2.3");
    let tool = editor.home.tool("toy").unwrap();
    assert!(
        state(&tool) == "installing" && note(&tool).contains("npm"),
        "{tool}"
    );
    let npm = wait_pid(&editor.home.path().join("npm.pid"));

    editor.command("Tools -disable toy");
    assert_eq!(grant.wait_with_output().unwrap().status.code(), Some(1));
    let patience = Patience::new();
    while processes::is_running(npm.trim()) {
        patience.check(|| "npm still runs".into());
    }
    assert!(!downloads(&editor.home).join("bin/toyfmt").exists());
}

#[test]
fn the_progress_follows_a_yes_without_another_key() {
    let home = user();
    fs::write(home.path().join("hang"), "").unwrap();
    let mut editor = open(home, "");
    editor.command("Tools -enable toy");
    editor.ui.wait_for("toy-tools 1.2.3");
    editor.ui.choose(1);
    editor.ui.wait_for("toy: installing toy-tools");
}

#[test]
fn a_command_that_is_typed_with_vim_keys_can_ask() {
    let home = Home::new();
    configure(&home, "settings.toml", "keys = 'vim'\n");
    home.file("a.rb", b":Tools -offer\nll\n");
    let mut ui = Pty::apex(&home, &["a.rb"]);
    ui.wait_for("NORMAL");

    // The rest of this macro would be typed into the question.
    ui.keys("\"qyj@q");
    ui.wait_for("cannot answer this");

    ui.keys(":Tools -offer\r");
    ui.wait_for("Install and grant");
}

#[test]
fn the_stored_downloads_need_no_installation_and_no_offer() {
    let home = Home::new();
    home.add_program("npm", NPM);
    let stored = Path::new(env!("CARGO_MANIFEST_DIR")).join("data/package-downloads-1/.");
    let packages = downloads(&home).with_file_name("");
    let mut copy = home.program(Path::new("cp"), &["-RP", text(&stored), text(&packages)]);
    assert!(copy.status().unwrap().success());

    home.ok(&["tool", "install", text(&fixture())]);
    home.ok(&["tool", "grant", "toy"]);
    let mut editor = open(home, "");
    check_format(&mut editor, "stored");
    assert!(npm_calls(&editor.home).is_empty());

    // The second offer shows that the first would have come by now.
    for name in ["a.php", "b.rb"] {
        editor.home.file(name, b"");
        editor.home.ok(&["open", name]);
    }
    let mut peer = Peer::follow(&editor.home);
    peer.wait(|peer| has_offer(peer, "ruby is available").then_some(()));
    assert!(!has_offer(&peer, "php is available"));
}

fn has_offer(peer: &Peer, text: &str) -> bool {
    let mut notices = peer.state().meta().notices.values();
    notices.any(|notice| notice.text.contains(text))
}

fn wait_pid(file: &Path) -> String {
    let patience = Patience::new();
    loop {
        match fs::read_to_string(file) {
            Ok(line) if line.ends_with('\n') => return line,
            _ => patience.check(|| "npm has not started".into()),
        }
    }
}

#[test]
fn a_file_offers_its_package_once_and_keeps_the_keys() {
    let home = Home::new();
    home.expect_offers();
    home.add_tool("syntax");
    let mut ui = Pty::apex(&home, &["a.php"]);
    ui.wait_tag("a.php");
    Peer::follow(&home).wait(|peer| has_offer(peer, "php is available").then_some(()));
    ui.keys("yes\r\x13\x11");
    assert_eq!(ui.end().0, 0);
    assert_eq!(fs::read(home.files().join("a.php")).unwrap(), b"yes\n");
    assert!(home.tool("php").is_none());

    // The second offer shows that the first would have come by now.
    home.ok(&["daemon", "stop"]);
    home.file("b.rb", b"");
    let mut ui = Pty::apex(&home, &["a.php"]);
    ui.wait_tag("a.php");
    home.ok(&["open", "b.rb"]);
    ui.wait_for("ruby is available");
    assert!(!Peer::follow(&home).wait(|peer| Some(has_offer(peer, "php is available"))));

    ui.keys("\x0b,L");
    for words in ["tree-sitter-ruby", "ruby-lsp", "Install and grant"] {
        ui.wait_for(words);
    }
    assert!(home.tool("ruby").is_none());
}
