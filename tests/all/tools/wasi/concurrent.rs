//! A program for WASI 0.3 has the uses, the guards and the limits of any other.

use std::fs::{self, File};
use std::net::TcpListener;

use apex_tests::harness::home::{Patience, built, program, text};
use apex_tests::harness::{Ended, Home};

use super::{add_changed, assert_has, exec};
use crate::tools::hostile::probe::{Probe, session};

const NO_NETWORK: &str = "the network through WASI 0.3, which apex does not provide";

/// The test program as a filter, in a home of its own.
struct Filter(Home);

impl Filter {
    fn granted(wants: &str) -> Self {
        let home = Home::new();
        let manifest = format!("id = 'a.b'\nversion = '1'\nsummary = 'A test.'\nwant = [{wants}]");
        fs::write(home.plugins().join("new.toml"), manifest).unwrap();
        fs::write(home.plugins().join("new.wasm"), built("concurrent", "wasm")).unwrap();
        if !wants.is_empty() {
            home.ok(&["tool", "grant", "new"]);
        }
        home.file("input", b"one two");
        Self(home)
    }

    /// Returns the exit status, and what it has printed on both streams.
    fn run(&self, line: &str) -> (i32, String) {
        let Self(home) = self;
        let file = home.plugins().join("new.wasm");
        let mut command = home.program(&program("apexd"), &["filter", "--", text(&file)]);
        command.args(line.split(' '));
        command.stdin(File::open(home.files().join("input")).unwrap());

        let ended = Ended::new(command.output().unwrap());
        (ended.code.unwrap(), ended.text() + &ended.stderr)
    }

    #[track_caller]
    fn check(&self, cases: &[(&str, i32, &str)]) {
        for (line, status, words) in cases {
            let (code, printed) = self.run(line);
            assert_eq!(code, *status, "{line}: {printed}");
            assert!(printed.contains(words), "{line}: {printed}");
        }
    }
}

#[test]
fn it_is_a_command_a_formatter_and_a_checker_whose_time_is_limited() {
    let home = session();
    home.add_tool("concurrent");
    let wants = "{ cap = 'diagnostics.read', scope = 'buffer:*' }, \
                 { cap = 'shard.follow', scope = 'buffer:*' }";
    let probe = Probe::start(&home, "Probe", wants);

    exec(&home, "a.txt", "Concurrent upper");
    assert_eq!(home.ok(&["cat", "a.txt"]), "ONE\nTWO\n");

    exec(&home, "a.txt", "Edit ,c/teh/");
    let list = "return `${(await apex.diagnostics()).map((one) => one.message)}`";
    let patience = Patience::new();
    while !probe.eval(list).contains("a typo") {
        patience.check(|| probe.eval(list));
    }

    exec(&home, "a.txt", "Format");
    assert_eq!(home.ok(&["cat", "a.txt"]), "TEH");

    add_changed(&home, "concurrent", "seconds = 60", "seconds = 1");
    let printed = exec(&home, "a.txt", "Concurrent sleep 3600000");
    assert_has(&printed, "did not finish in 1 s");
}

#[test]
fn it_ends_as_other_filters_do_and_its_memory_is_limited() {
    Filter::granted("").check(&[
        ("upper", 0, "ONE TWO"),
        ("exit 7", 7, "leaving"),
        ("trap", 134, "unreachable"),
        ("allocate 1000", 0, "allocated: true"),
        ("allocate 1100", 0, "allocated: false"),
        ("streams 3000", 0, "3000 streams"),
        ("streams 4000", 1, "too many streams"),
    ]);
}

#[test]
fn without_permissions_it_has_neither_files_nor_the_network() {
    Filter::granted("").check(&[
        ("read input 0", 0, "no directories"),
        ("tcp", 0, "AccessDenied"),
        ("udp", 0, "AccessDenied"),
        ("look-up", 0, "AccessDenied"),
        ("http", 1, NO_NETWORK),
    ]);
}

#[test]
fn a_granted_host_is_reached_through_0_2_and_the_user_is_told_that_0_3_cannot() {
    let [given, other] = [(); 2].map(|()| TcpListener::bind("127.0.0.1:0").unwrap());
    let [to_given, to_other] = [&given, &other].map(|server| server.local_addr().unwrap());
    Filter::granted(&format!("{{ cap = 'net.connect', scope = '{to_given}' }}")).check(&[
        (&format!("old-connect {to_given}"), 0, "Ok"),
        (&format!("old-connect {to_other}"), 0, "PermissionDenied"),
        ("tcp", 1, NO_NETWORK),
        ("look-up", 1, NO_NETWORK),
        ("http", 1, NO_NETWORK),
    ]);
}

#[test]
fn it_changes_its_directory_except_for_secret_files() {
    let filter = Filter::granted("{ cap = 'dir.write', scope = '.' }");
    let secret = filter.0.file(".env", b"dummy");
    filter.check(&[
        ("mkdir d", 0, "done"),
        ("write d/a 0", 0, "done"),
        ("write d/a end", 0, "done"),
        ("rename d/a d/b", 0, "done"),
        ("read d/b 4", 0, "twoone two"),
        ("list d", 0, r#"[("b", DescriptorType::RegularFile)]"#),
        ("symlink .env alias", 0, "done"),
        ("read ../plugins/new.toml 0", 1, "NotPermitted"),
    ]);

    for line in [
        "read .env 0",
        "read alias 0",
        "old-read .env",
        "truncate .env 0",
        "link .env other",
        "rename .env other",
        "rename input .env",
        "remove .env",
    ] {
        filter.check(&[(line, 1, "secret file")]);
    }
    assert_eq!(fs::read(secret).unwrap(), b"dummy");
}

#[test]
fn with_permission_to_read_it_changes_nothing() {
    let filter = Filter::granted("{ cap = 'dir.read', scope = '.' }");
    for line in [
        "write input 0",
        "write-unopened input",
        "touch input 1",
        "mkdir d",
        "remove input",
    ] {
        filter.check(&[(line, 1, "NotPermitted")]);
    }
    filter.check(&[("read input 0", 0, "one two")]);
}
