//! A Rust tool that uses `std::fs`, `walkdir` and the standard interfaces.

use std::fs;
use std::os::unix::fs::symlink;

use apex_tests::harness::Home;
use apex_tests::harness::home::{Patience, text};

use super::{add_changed, assert_has, exec};

const ABSENT: &str = "NotFound";
const REFUSED: &str = "PermissionDenied";

/// A session with a repository, which has links to a folder beside it.
struct Project {
    home: Home,
}

impl Project {
    fn new(scope: &str) -> Self {
        let home = Home::new();
        home.git(&["init", "-q"]);
        fs::create_dir(home.files().join("src")).unwrap();
        fs::create_dir(home.path().join("outside")).unwrap();
        home.file("a.txt", b"one");
        home.file("src/b.bin", &vec![0xff; 600_000]);
        home.file("../outside/c.txt", b"far");
        for (link, target) in [
            ("near", "a.txt"),
            ("far", "../outside/c.txt"),
            ("out", "../outside"),
            ("../beside", "outside"),
            ("head", ".git/HEAD"),
        ] {
            symlink(target, home.files().join(link)).unwrap();
        }

        home.ok(&["new", "main"]);
        home.ok(&["open", "a.txt"]);
        add_changed(&home, "ordinary", "open-project", scope);
        Self { home }
    }

    /// `@` stands for the project's root, also in the result.
    fn attempt(&self, action: &str) -> String {
        let root = self.home.files();
        let line = format!("Try {}", action.replace('@', text(&root)));
        exec(&self.home, "a.txt", &line).replace(text(&root), "@")
    }

    #[track_caller]
    fn check(&self, cases: &[(&str, &str)]) {
        for (action, expected) in cases {
            assert_eq!(self.attempt(action), *expected, "{action}");
        }
    }

    fn wait_log(&self, words: &str) {
        let patience = Patience::new();
        while !self.home.ok(&["tool", "log", "ordinary"]).contains(words) {
            patience.check(|| format!("the log lacks {words:?}"));
        }
    }
}

#[test]
fn it_reads_the_open_projects_and_nothing_else() {
    let project = Project::new("open-project");
    project.check(&[
        ("walk @", "a.txt:3 b.bin:600000"),
        ("read @/src/../near", "one"),
        ("resolve @/near", "@/a.txt"),
        ("read @/missing", ABSENT),
        ("read @/far", ABSENT),
        ("size @/far", ABSENT),
        ("target @/far", "InvalidInput"),
        ("is-link @/near", "true"),
        ("is-link @/../beside", ABSENT),
        ("target /tmp/no-such-name", "InvalidInput"),
        ("read @/out/c.txt", ABSENT),
        ("read @/../outside/c.txt", ABSENT),
        ("read @/.git/HEAD", ABSENT),
        ("read @/head", ABSENT),
        ("walk /", ABSENT),
        ("read @/out/../a.txt", ABSENT),
        ("walk @/..", ABSENT),
    ]);

    assert_ne!(project.attempt("size @/.."), ABSENT);

    // Unlike the first, this project is not under the path of the scratch directory.
    let manifest = concat!(env!("CARGO_MANIFEST_DIR"), "/Cargo.toml");
    let read = format!("read {manifest}");
    project.check(&[(&read, ABSENT)]);
    project.home.ok(&["open", manifest]);
    // It is open only in the session of its own project.
    project.check(&[(&read, ABSENT)]);
    exec(&project.home, "Cargo.toml", "Del");

    project.home.ok(&["--session", "main", "open", manifest]);
    assert_has(&project.attempt(&read), "[package]");
    exec(&project.home, "Cargo.toml", "Del");
    project.check(&[(&read, ABSENT)]);
}

#[test]
fn it_changes_nothing_in_a_project() {
    let project = Project::new("open-project");
    for action in ["write", "append", "remove", "mkdir", "take", "link"] {
        for name in ["a.txt", "new", "far"] {
            let result = project.attempt(&format!("{action} @/{name}"));
            assert!(
                [ABSENT, REFUSED].contains(&&*result),
                "{action} {name}: {result}"
            );
        }
    }

    project.check(&[("walk @", "a.txt:3 b.bin:600000"), ("walk /tmp", "")]);
    assert_eq!(fs::read(project.home.files().join("far")).unwrap(), b"far");
}

#[test]
fn a_secret_is_refused_also_in_a_directory_that_the_manifest_names() {
    let project = Project::new("open-project");
    let home = &project.home;
    let secret = home.file(".env", b"secret");
    project.check(&[("read @/.env", REFUSED)]);

    let wants = format!("dir.write\", scope = {:?}", home.files());
    add_changed(
        home,
        "ordinary",
        "dir.read\", scope = \"open-project\"",
        &wants,
    );
    let patience = Patience::new();
    while project.attempt("write @/new") != "ok" {
        patience.check(|| project.attempt("write @/new"));
    }

    for action in ["read", "write", "append", "remove", "take", "link"] {
        project.check(&[(&format!("{action} @/.env"), REFUSED)]);
    }
    project.check(&[("write /tmp/.env", "ok"), ("read /tmp/.env", "written")]);
    assert_eq!(fs::read(secret).unwrap(), b"secret");

    home.ok(&["trust", "--secret", "ordinary", ".env"]);
    project.check(&[("read @/.env", "secret")]);
}

#[test]
fn a_private_file_is_refused_even_if_it_was_open_before() {
    let project = Project::new("open-project");
    let home = &project.home;
    symlink(home.file("key.txt", b"secret"), home.files().join("alias")).unwrap();
    home.file("b.pem", b"secret");
    project.check(&[("hold @/key.txt", "ok"), ("next", "ok")]);

    home.ok(&["set", "private.patterns", "*.pem"]);
    home.ok(&["open", "key.txt"]);
    exec(home, "key.txt", "Private");
    project.check(&[
        ("read @/key.txt", REFUSED),
        ("read @/alias", REFUSED),
        ("read @/b.pem", REFUSED),
    ]);
    assert_ne!(project.attempt("next"), "ok");
}

#[test]
fn withdrawn_trust_and_a_revoked_grant_end_the_reading_of_open_files() {
    let project = Project::new("trusted-project");
    let home = &project.home;
    project.check(&[("read @/a.txt", REFUSED)]);
    home.ok(&["trust"]);
    project.check(&[("hold @/a.txt", "ok"), ("next", "ok")]);
    home.ok(&["trust", "--revoke"]);
    assert_ne!(project.attempt("next"), "ok");

    home.ok(&["trust"]);
    std::thread::scope(|scope| {
        scope.spawn(|| project.attempt("poll @/a.txt"));
        project.wait_log("polling");
        home.ok(&["tool", "revoke", "ordinary"]);
        project.wait_log("cut off");
    });
}

#[test]
fn a_folder_that_it_has_asked_for_is_readable_until_that_is_revoked() {
    let project = Project::new("ask");
    project.check(&[("read @/far", REFUSED)]);
    project.home.ok(&["trust", "--read", "ordinary", "out"]);
    project.check(&[("read @/far", "far"), ("read @/a.txt", REFUSED)]);
    project
        .home
        .ok(&["trust", "--revoke", "--read", "ordinary", "../outside/"]);
    project.check(&[("read @/far", REFUSED)]);
}

#[test]
fn its_scratch_directory_has_a_quota_and_ends_with_the_instance() {
    let project = Project::new("open-project");
    project.check(&[
        ("fill files", "9"),
        ("fill appending", "10"),
        ("fill sizes", "9"),
        ("fill deleted", "9"),
        ("fill descriptors", "125"),
    ]);
    for way in ["empty", "links", "folders"] {
        let count: u32 = project.attempt(&format!("fill {way}")).parse().unwrap();
        assert!((200..512).contains(&count), "{way}: {count}");
    }

    project.check(&[
        ("write /tmp/a", "ok"),
        ("append /tmp/a", "ok"),
        ("read /tmp/a", "written!"),
    ]);
    project.home.ok(&["tool", "reload", "ordinary"]);
    project.check(&[("read /tmp/a", ABSENT)]);
}

#[test]
fn it_has_its_log_settings_and_values_through_the_standard_interfaces() {
    let project = Project::new("open-project");
    project.home.ok(&["set", "tool.ordinary.depth", "3"]);
    project.check(&[
        ("log careful", "ok"),
        ("config depth", r#"Ok(Some("3")) Ok([("depth", "3")])"#),
        ("count default", "1 b count"),
        ("count cache", "1 b count"),
        ("count ../x", "Other"),
    ]);
    project.wait_log("warning: parser: careful");

    project.home.ok(&["tool", "reload", "ordinary"]);
    project.check(&[("count", "2 b count")]);
}

#[test]
fn a_panic_shows_its_message_and_line_even_after_memory_was_refused() {
    let project = Project::new("open-project");
    project.check(&[("reserve", "OutOfMemory")]);
    let error = project.attempt("juggle");
    assert_has(&error, "it trapped: ordinary/src/lib.rs:");
    assert_has(&error, ": no action juggle;");
}
