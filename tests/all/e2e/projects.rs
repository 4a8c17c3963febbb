//! Each project has its own session.

use std::fs;
use std::io::{BufRead as _, BufReader};
use std::path::PathBuf;
use std::process::Stdio;

use apex_tests::harness::home::{Patience, text};
use apex_tests::harness::{Ended, Home, Pty};
use serde_json::{Value, json};

use super::{EXIT, PUT, UNDO};

/// A user with the repositories `shop` and `blog`, each with the file `notes`.
struct User(Home);

impl User {
    fn new() -> Self {
        let user = Self(Home::new());
        for project in ["shop", "blog"] {
            fs::create_dir_all(user.path(project).join(".git")).unwrap();
            fs::write(user.path(project).join("notes"), format!("of {project}\n")).unwrap();
        }
        user
    }

    fn path(&self, name: &str) -> PathBuf {
        self.0.files().join(name)
    }

    fn configure(&self, settings: &str) {
        let directory = self.0.path().join("config/apex");
        fs::create_dir_all(&directory).unwrap();
        fs::write(directory.join("settings.toml"), settings).unwrap();
    }

    fn run_in(&self, directory: &str, arguments: &[&str]) -> Ended {
        let mut command = self.0.command(arguments);
        Ended::new(command.current_dir(self.path(directory)).output().unwrap())
    }

    #[track_caller]
    fn ok_in(&self, directory: &str, arguments: &[&str]) -> String {
        let ended = self.run_in(directory, arguments);
        assert_eq!(ended.code, Some(0), "{arguments:?}: {}", ended.stderr);
        ended.text()
    }

    fn open_both(&self) {
        self.ok_in("shop", &["open", "notes"]);
        self.ok_in("blog", &["open", "notes"]);
    }

    fn screen(&self, directory: &str, arguments: &[&str]) -> Pty {
        Pty::apex_of(&self.0, arguments, |command| {
            command.cwd(self.path(directory));
        })
    }

    /// Returns the rows of `apex ls`, which are in order of label.
    fn sessions(&self) -> Vec<Value> {
        self.0.json(&["ls", "--json"]).as_array().unwrap().clone()
    }

    fn session_of(&self, project: &str) -> Value {
        let root = format!("{}/", text(&self.path(project)));
        let mut sessions = self.sessions().into_iter();
        sessions.find(|session| session["project"] == root).unwrap()
    }

    fn edit(&self, name: &str, command: &str) {
        let window = self.0.window_id(name);
        self.0
            .ok(&["window", "-w", &window, "exec", "Edit", command]);
    }

    fn wait(what: &str, is_so: impl Fn() -> bool) {
        let patience = Patience::new();
        while !is_so() {
            patience.check(|| what.into());
        }
    }

    fn has_tools(&self, project: &str) -> bool {
        let session = self.session_of(project);
        let mut attachments = session["attachments"].as_array().unwrap().iter();
        attachments.any(|attachment| attachment["name"] == "tidy")
    }
}

#[test]
fn the_first_project_takes_main_and_the_next_gets_its_own_session() {
    let user = User::new();
    user.open_both();
    fs::create_dir(user.path("shop/src")).unwrap();
    user.ok_in("shop/src", &["open", "new"]);
    user.ok_in("shop", &["open", "../blog/other"]);
    user.ok_in("blog", &["open", "../loose"]);

    assert_eq!(user.sessions().len(), 2);
    assert_eq!(user.session_of("shop")["label"], "main");
    let blog = user.session_of("blog")["label"]
        .as_str()
        .unwrap()
        .to_owned();
    assert!(blog.starts_with("blog-"), "{blog}");
    let files = |session: &str| {
        let listed = user
            .0
            .json(&["--session", session, "ls", "--buffers", "--json"]);
        let names = listed
            .as_array()
            .unwrap()
            .iter()
            .map(|it| it["name"].as_str().unwrap());
        let mut names = Vec::from_iter(names.map(|name| name.replace(text(&user.0.files()), "")));
        names.sort();
        names.join(" ")
    };
    assert_eq!(files("main"), "/shop/ /shop/notes /shop/src/new");
    assert_eq!(files(&blog), "/blog/ /blog/notes /blog/other /loose");
}

#[test]
fn a_named_session_and_the_setting_keep_projects_together() {
    let user = User::new();
    for project in ["shop", "blog"] {
        user.ok_in(project, &["--session", "both", "open", "notes"]);
    }
    assert_eq!(user.sessions().len(), 1);

    user.configure("session.per-project = \"off\"");
    user.open_both();
    assert_eq!(user.sessions().len(), 2);
}

#[test]
fn numbers_and_names_mean_the_same_from_any_directory() {
    let user = User::new();
    let buffers = ["shop", "blog"].map(|project| user.ok_in(project, &["open", "notes"]));
    let terminal = user.ok_in("blog", &["term", "new", "echo started; cat"]);
    // The first file takes the second along.
    user.ok_in("blog", &["open", "notes", "../shop/guest"]);

    for directory in ["shop", "blog", ".", "/"] {
        for (project, buffer) in ["shop", "blog"].into_iter().zip(&buffers) {
            let expected = format!("of {project}\n");
            let window = user.0.window_id(&format!("{project}/notes"));
            assert_eq!(
                user.ok_in(directory, &["window", "-w", &window, "read"]),
                expected
            );
            assert_eq!(user.ok_in(directory, &["cat", buffer.trim()]), expected);
        }
        assert!(
            user.ok_in(directory, &["window", "ls"])
                .contains("shop/guest")
        );
        assert_eq!(
            user.ok_in(directory, &["cat", text(&user.path("shop/guest"))]),
            ""
        );
        assert!(
            user.ok_in(directory, &["term", "ls"])
                .starts_with(terminal.trim())
        );
        user.ok_in(directory, &["term", "wait", terminal.trim(), "started"]);
    }

    let window = user.0.window_id("blog/notes");
    let named = user.run_in(
        "blog",
        &["--session", "main", "window", "-w", &window, "read"],
    );
    assert_eq!(named.code, Some(2));
}

#[test]
fn a_number_that_two_sessions_have_is_refused() {
    let user = User::new();
    let first = user.ok_in("shop", &["--session", "main", "open", "notes"]);
    assert_eq!(user.ok_in("blog", &["--project", "open", "notes"]), first);

    let ended = user.run_in("blog", &["cat", first.trim()]);
    assert!(
        ended.stderr.contains("both have the number"),
        "{}",
        ended.stderr
    );
    assert_eq!(
        user.ok_in("blog", &["--project", "cat", first.trim()]),
        "of blog\n"
    );
}

#[test]
fn a_ui_switches_projects_without_losing_a_key_and_warns_of_all_unsaved_text() {
    let user = User::new();
    let mut screen = user.screen("shop", &["notes"]);
    screen.wait_for("of shop");
    screen.keys("unsaved ");
    screen.keys("\x0bPblog");
    screen.wait_for("open this folder as a project");
    screen.keys("\r");
    screen.wait_gone("open this folder as a project");
    screen.keys(EXIT);
    screen.wait_for("shop/notes");
    screen.wait_for("Go to shop");
    screen.wait_for(" blog ");
    assert!(!screen.text().contains("unsaved of shop"));
    assert_eq!(user.sessions().len(), 2);
    screen.keys("\x1b[27u");
    screen.wait_gone("Go to shop");

    screen.keys("\x0bP");
    screen.wait_for("1 unsaved");
    screen.keys("\rahead ");
    screen.wait_for("unsaved ahead of shop");
}

#[test]
fn keys_that_a_terminal_would_take_for_itself_survive_any_moment_of_a_switch() {
    const COUNT: usize = 20;
    let user = User::new();
    user.open_both();
    let blog = user.session_of("blog");
    let mut screen = user.screen("shop", &["notes"]);
    screen.wait_for("of shop");

    for _ in 0..COUNT {
        for label in [blog["label"].as_str().unwrap(), "main"] {
            screen.keys(&format!("\x1b[19~Sessions {label}\r"));
            // Outside raw mode, Ctrl-S stops the output.
            screen.keys("x");
            screen.keys(PUT);
        }
    }
    for project in ["shop", "blog"] {
        let expected = format!("{}of {project}\n", "x".repeat(COUNT));
        let saved = || fs::read_to_string(user.path(project).join("notes")).unwrap();
        User::wait("a key is missing", || saved() == expected);
    }
}

#[test]
fn window_events_cover_all_projects_and_do_not_keep_their_tools_running() {
    let user = User::new();
    user.configure("session.idle-seconds = 1");
    user.0.add_tidy();
    user.ok_in("shop", &["open", "notes"]);
    user.ok_in("shop", &["--session", "named", "open", "apart"]);
    let mut command = user.0.command(&["window", "events"]);
    command
        .current_dir(user.path("shop"))
        .stdout(Stdio::piped());
    let mut script = command.spawn().unwrap();
    let mut lines = BufReader::new(script.stdout.take().unwrap()).lines();
    let mut expect = |event: &str, name: &str| {
        let is_meant = |line: &String| line.starts_with(event) && line.ends_with(name);
        let mut all = lines.by_ref().map(Result::unwrap);
        let line = all.find(|line| is_meant(line) || line.contains("apart"));
        assert!(line.as_ref().is_some_and(is_meant), "{line:?}");
    };
    User::wait("the script has not joined", || {
        user.session_of("shop").to_string().contains("apex window")
    });

    user.ok_in("shop", &["--session", "named", "open", "apart-too"]);
    user.ok_in("blog", &["open", "notes"]);
    expect("new", "blog/notes");
    user.edit("blog/notes", "1 c/changed\\n/");
    user.0.ok(&["put", "blog/notes"]);
    expect("put", "blog/notes");
    user.ok_in("shop", &["open", "more"]);
    expect("new", "shop/more");

    // This session exists before it becomes that of its project.
    fs::create_dir_all(user.path("api/.git")).unwrap();
    user.ok_in("api", &["--project", "open", "first"]);
    user.ok_in("api", &["open", "second"]);
    expect("new", "api/second");

    User::wait("the tools of blog still run", || !user.has_tools("blog"));
    user.0.ok(&["daemon", "stop"]);
    assert!(!script.wait().unwrap().success());
}

#[test]
fn a_switch_that_fails_says_why_and_counts_the_keys_after_it() {
    let user = User::new();
    let mut screen = user.screen("shop", &["notes"]);
    screen.wait_for("of shop");

    screen.keys("unsaved \x0bP\x1b[200~a\tb\x1b[201~");
    screen.wait_for("create this session");
    screen.keys("\rkey");
    let (code, printed) = screen.end();
    assert_eq!(code, 1, "{printed}");
    assert!(printed.contains("invalid session label"), "{printed}");
    assert!(printed.contains("the last 3 keys"), "{printed}");
    assert_eq!(user.0.ok(&["cat", "shop/notes"]), "unsaved of shop\n");
}

#[test]
fn an_added_folder_leads_to_its_project_until_it_is_forgotten() {
    let user = User::new();
    fs::create_dir_all(user.path("api/.git")).unwrap();
    user.open_both();
    let blog = user.session_of("blog")["label"].clone();
    let window = user.0.window_id("blog/notes");
    let run = |command: &str| user.0.run(&["window", "-w", &window, "exec", command]);
    let session_with = |file: &str| {
        user.ok_in("api", &["open", file]);
        let windows = user.0.json(&["window", "ls", "--json"]);
        let mut windows = windows.as_array().unwrap().iter();
        let found = windows.find(|window| window["name"] == json!(user.path("api").join(file)));
        found.unwrap()["session"].clone()
    };

    assert!(
        run("AddFolder ../api")
            .text()
            .contains("api/ to the project")
    );
    for (command, refusal) in [
        ("AddFolder ../api/", "has it already"),
        ("AddFolder .", "has it already"),
        ("AddFolder ..", "open it as a project instead"),
        ("AddFolder ~", "the home directory is not a project"),
        ("AddFolder /", "the home directory is not a project"),
        ("AddFolder notes", "is not a folder"),
        ("AddFolder ../missing", "is not a folder"),
        ("AddFolder", "name a folder"),
        ("ForgetFolder ../shop", "is not an added folder"),
    ] {
        let ended = run(command);
        assert!(ended.stderr.contains(refusal), "{command}: {ended:?}");
    }
    assert_eq!(session_with("first"), blog);
    user.0.ok(&["daemon", "restart"]);
    assert_eq!(session_with("second"), blog);

    assert_eq!(run("ForgetFolder ../api").code, Some(0));
    assert_ne!(session_with("third"), blog);
}

#[test]
fn further_projects_on_the_command_line_become_folders_of_the_first() {
    let user = User::new();
    fs::create_dir_all(user.path("my api")).unwrap();
    // The second time, the project has them already.
    for _ in 0..2 {
        let mut screen = user.screen("", &["shop", "blog", "my api"]);
        screen.wait_for("includes blog/ and my api/; to undo that, use “Remove added folder”");
        screen.wait_for("New here?");
        screen.keys(EXIT);
        assert_eq!(screen.end().0, 0);
    }

    // The project of a subfolder would be more than the user has named.
    fs::create_dir_all(user.path("blog/docs")).unwrap();
    fs::write(user.path("blog/docs/manual"), "").unwrap();
    user.screen("", &["shop", "blog/docs"]).wait_for("manual");
}

#[test]
fn the_first_format_of_added_folders_still_opens() {
    let home = Home::new();
    let export = concat!(env!("CARGO_MANIFEST_DIR"), "/data/folders-1.apex");
    assert_eq!(home.ok(&["import", export]), "main\n");

    let window = home.window_id("shop/notes");
    let command = "ForgetFolder /tmp/apex-fixture/api";
    let report = home.ok(&["window", "-w", &window, "exec", command]);
    assert_eq!(report, "took /tmp/apex-fixture/api/ out of the project\n");
}

#[test]
fn a_ui_shows_the_project_of_its_file_and_leaves_the_other_ui_alone() {
    let user = User::new();
    let mut shop = user.screen("shop", &["notes"]);
    shop.wait_for("of shop");
    shop.keys("mine ");
    shop.wait_for("mine of shop");

    let mut blog = user.screen("shop", &["../blog/notes"]);
    blog.wait_for("of blog");
    blog.wait_for(" blog ");
    blog.keys("\x1b[19~New ../shop/notes\r");
    blog.wait_for("notes has unsaved changes in the session main");
    assert!(!shop.text().contains("blog"), "{}", shop.text());

    let ended = user.run_in("blog", &["open", "notes", "../shop/notes"]);
    assert!(
        ended.stderr.contains("unsaved changes in the session main"),
        "{}",
        ended.stderr
    );
}

#[test]
fn a_script_shows_a_file_in_the_running_ui_unless_it_works_in_that_files_project() {
    let user = User::new();
    let shop = user.screen("shop", &["notes"]);
    shop.wait_for("of shop");

    for (directory, file) in [("shop", "../blog/first"), (".", "blog/second")] {
        fs::write(user.path(directory).join(file), format!("in {file}")).unwrap();
        user.ok_in(directory, &["open", file]);
        shop.wait_for(&format!("in {file}"));
    }
    assert_eq!(user.sessions().len(), 1);

    user.ok_in("blog", &["open", "notes"]);
    assert_ne!(user.session_of("blog")["label"], "main");
}

#[test]
fn the_tools_of_an_unused_project_stop_and_return_and_its_shell_stays() {
    let user = User::new();
    user.configure("session.idle-seconds = 1");
    user.0.install("tidy");
    let shop = user.screen("shop", &["notes"]);
    shop.wait_for("of shop");
    user.0.ok(&["tool", "grant", "tidy"]);
    let terminal = user.ok_in("blog", &["term", "new", "cat"]);
    user.ok_in("blog", &["open", "notes"]);
    user.edit("blog/notes", "1 c/unsaved  \\n/");

    User::wait("the tools of shop have not started", || {
        user.has_tools("shop")
    });
    User::wait("the tools of blog still run", || !user.has_tools("blog"));
    assert!(user.has_tools("shop"));

    user.0.ok(&["put", "blog/notes"]);
    let is_tidied = || fs::read_to_string(user.path("blog/notes")).unwrap() == "unsaved\n";
    User::wait("the save has missed its tool", is_tidied);
    user.0.ok(&["term", "send", terminal.trim(), "alive"]);
    user.0.ok(&["term", "wait", terminal.trim(), "alive"]);
}

#[test]
fn a_project_is_listed_after_a_restart_and_restored_when_it_is_needed() {
    let user = User::new();
    user.open_both();
    user.edit("blog/notes", "1 c/unsaved\\n/");
    let (before, window) = (user.session_of("blog"), user.0.window_id("blog/notes"));
    let id = before["id"].as_str().unwrap();
    let summary = user
        .0
        .path()
        .join(format!("state/apex/sessions/{id}/summary.json"));

    user.0.ok(&["daemon", "restart"]);
    assert_eq!(user.session_of("blog"), before);
    assert_eq!(before["modified"], json!([user.path("blog/notes")]));
    assert!(summary.exists());
    assert_eq!(
        user.ok_in("shop", &["window", "-w", &window, "read"]),
        "unsaved\n"
    );
    assert!(!summary.exists());

    user.0.ok(&["daemon", "restart"]);
    user.0
        .ok(&["rename", before["label"].as_str().unwrap(), "posts"]);
    assert_eq!(user.session_of("blog")["label"], "posts");
    user.0.ok(&["daemon", "restart"]);
    user.0.ok(&["kill", "posts"]);
    assert_eq!(user.sessions().len(), 1);
    assert_eq!(user.ok_in("blog", &["open", "notes"]).lines().count(), 1);
    assert_eq!(user.0.ok(&["cat", "blog/notes"]), "of blog\n");
}

#[test]
fn projects_find_their_sessions_again_without_the_table() {
    let user = User::new();
    user.open_both();
    let before = user.sessions();
    user.0.ok(&["daemon", "stop"]);
    fs::write(user.0.path().join("state/apex/projects.json"), "{").unwrap();

    user.ok_in("blog", &["open", "notes"]);
    user.ok_in("shop", &["open", "notes"]);
    assert_eq!(user.sessions(), before);
}

#[test]
fn the_table_is_written_again_only_if_it_has_been_removed() {
    let user = User::new();
    user.open_both();
    let table = user.0.path().join("state/apex/projects.json");
    let lock = user.0.path().join("state/apex/sessions/lock");
    let written_at = || {
        // The daemon answers only after it has stored the table.
        user.sessions();
        table.metadata().unwrap().modified().unwrap()
    };

    let before = written_at();
    fs::remove_file(&lock).unwrap();
    User::wait("the removal was not noticed", || lock.exists());
    assert_eq!(written_at(), before);

    fs::remove_file(&table).unwrap();
    User::wait("the table is still missing", || table.exists());
}

#[test]
fn projects_that_share_main_stay_whole_until_they_are_separated() {
    let user = User::new();
    user.0
        .ok(&["--session", "main", "open", "shop/notes", "blog/notes"]);
    let terminal = user.ok_in("shop", &["--session", "main", "term", "new", "cat"]);
    user.edit("shop/notes", "1 i/unsaved /");
    user.0.ok(&["daemon", "restart"]);

    let mut screen = user.screen("blog", &["notes"]);
    screen.wait_for("several projects share this session");
    assert_eq!(user.sessions().len(), 1);
    let window = user.0.window_id("shop/notes");
    screen.keys("\x1b[19~Separate\r");
    screen.wait_for("made a session for");
    screen.wait_gone("several projects share");
    let main = || user.0.ok(&["--session", "main", "window", "ls"]);
    User::wait("main has not closed the window", || {
        !main().contains("shop/notes")
    });

    user.0.ok(&["daemon", "restart"]);
    assert_eq!(user.session_of("blog")["label"], "main");
    assert_eq!(
        user.0.ok(&["window", "-w", &window, "read"]),
        "unsaved of shop\n"
    );
    user.0.ok(&["term", "send", terminal.trim(), "alive"]);
    let mut shop = user.screen("shop", &["notes"]);
    shop.wait_for("unsaved of shop");
    assert!(!shop.text().contains("blog"), "{}", shop.text());
    shop.keys(UNDO);
    shop.wait_gone("unsaved of shop");

    let again = user.0.run(&["window", "-w", &window, "exec", "Separate"]);
    assert!(
        again.stderr.contains("nothing to separate"),
        "{}",
        again.stderr
    );
}
