//! `apex term`, without a UI.

use apex_tests::harness::Home;
use apex_tests::harness::home::Patience;

pub(super) struct Terminal<'a> {
    home: &'a Home,
    pub(super) window: String,
}

impl<'a> Terminal<'a> {
    pub(super) fn new(home: &'a Home, command: &str) -> Self {
        let window = home.ok(&["term", "new", command]).trim().into();
        Self::in_window(home, window)
    }

    pub(super) const fn in_window(home: &'a Home, window: String) -> Self {
        Self { home, window }
    }

    pub(super) fn send(&self, line: &str) {
        self.home.ok(&["term", "send", &self.window, line]);
    }

    pub(super) fn read(&self) -> String {
        self.home.ok(&["term", "read", &self.window])
    }

    #[track_caller]
    pub(super) fn wait(&self, pattern: &str) -> String {
        let ended = self
            .home
            .run(&["term", "wait", "--timeout=60", &self.window, pattern]);
        assert_eq!(ended.code, Some(0), "{}{}", ended.stderr, self.read());
        ended.text().trim().into()
    }

    pub(super) fn status(&self) -> i32 {
        self.home
            .run(&["term", "wait", "--timeout=60", &self.window])
            .code
            .unwrap()
    }

    fn wait_busy(&self, is_busy: bool) {
        let patience = Patience::new();
        while self.home.json(&["term", "read", "--json", &self.window])["busy"] != is_busy {
            patience.check(|| self.read());
        }
    }
}

#[test]
fn a_script_drives_a_program() {
    let home = Home::new();
    let terminal = Terminal::new(&home, "seq 100; tr a-z A-Z; exit 3");
    let window = terminal.window.as_str();
    terminal.wait("^100$");
    home.ok(&["term", "send", window, "--no-enter", "one", "$two"]);
    home.ok(&["window", "-w", window, "exec", "Send !"]);
    assert_eq!(terminal.wait("^ONE.*!"), "ONE $TWO!");
    assert_eq!(
        home.ok(&["term", "read", window, "--lines=2"]),
        "one $two!\nONE $TWO!\n"
    );
    assert!(terminal.read().starts_with("1\n2\n"));
    let code = |arguments: &[&str]| home.run(&[&["term"], arguments].concat()).code.unwrap();
    assert_eq!(
        code(&["wait", window, "--screen", "^1$", "--timeout=0"]),
        124
    );
    assert_eq!(code(&["wait", window, "("]), 2);
    assert_eq!(code(&["wait", window, "--timeout=nan"]), 2);
    assert_eq!(code(&["send", window, "--key=Ctrl-Nothing"]), 2);
    assert_eq!(code(&["read", "999"]), 3);
    home.ok(&["term", "send", window, "--key=Ctrl-D"]);
    assert_eq!(terminal.status(), 3);
    assert_eq!(home.json(&["term", "ls", "--json"])[0]["status"], 3);
    assert_eq!(code(&["send", window, "late"]), 3);
    let window =
        home.json(&["term", "new", "--json", "echo", "it's", "$HOME;"])["window"].to_string();
    assert_eq!(code(&["wait", &window, "never"]), 1);
    assert_eq!(home.ok(&["term", "read", &window]), "it's $HOME;\n");
}

#[test]
fn unread_input_survives_a_restart() {
    let home = Home::new();
    let script =
        "stty raw -echo; echo ready; until [ -e go ]; do sleep 0.02; done; head -c 500000 >got";
    let terminal = Terminal::new(&home, script);
    terminal.wait("ready");
    let bytes: Vec<u8> = (0..=250).cycle().take(500_000).collect();
    let input = std::fs::File::open(home.file("input", &bytes)).unwrap();
    let sent = home
        .command(&["term", "send", &terminal.window])
        .stdin(input)
        .status();
    assert!(sent.unwrap().success());
    home.ok(&["daemon", "restart"]);
    home.file("go", b"");
    assert_eq!(terminal.status(), 0);
    super::assert_bytes(&std::fs::read(home.files().join("got")).unwrap(), &bytes);
}

#[test]
fn del_asks_once_while_a_job_is_running() {
    let home = Home::new();
    for (line, is_busy) in [(":", false), ("sleep 1000", true), ("sleep 1000 &", true)] {
        let terminal = Terminal::new(&home, "exec sh");
        terminal.send(&format!("echo be''gun; {line}"));
        terminal.wait("begun");
        terminal.wait_busy(is_busy);
        let del = ["window", "-w", &terminal.window, "exec", "Del"];
        if is_busy {
            assert!(home.run(&del).stderr.contains("is running a job"));
        }
        home.ok(&del);
        assert_eq!(home.ok(&["term", "ls"]), "");
    }
}

#[test]
fn a_job_under_nohup_does_not_make_a_shell_busy() {
    let home = Home::new();
    let terminal = Terminal::new(&home, "exec sh");
    terminal.send("nohup sleep 60 & echo be''gun; head -n1");
    terminal.wait("begun");
    terminal.wait_busy(true);
    terminal.send("");
    terminal.wait_busy(false);
    terminal.send("kill $! && echo was ru''nning");
    terminal.wait("was running");
}

#[test]
fn a_recreated_directory_can_be_used() {
    let home = Home::new();
    let apex = apex_tests::harness::home::program("apex");
    for name in ["build", "real (deleted)"] {
        let script = format!(
            "mkdir '{name}'; cd '{name}'; rmdir \"$PWD\"; mkdir \"$PWD\"; \
             '{}' term new true; echo status $?; read x",
            apex.display()
        );
        let terminal = Terminal::new(&home, &script);
        terminal.wait("status 0");
        let directory = home.files().join(name);
        let patience = Patience::new();
        let read = || home.json(&["term", "read", "--json", &terminal.window]);
        while read()["directory"].as_str() != directory.to_str() {
            patience.check(|| read().to_string());
        }
        home.ok(&["window", "-w", &terminal.window, "exec", "Term true"]);
    }
}

#[test]
fn colour_queries_are_answered_from_the_theme() {
    let home = Home::new();
    let terminal = Terminal::new(
        &home,
        r"read x; printf '\033]10;?\a\033]11;?\a\033]4;1;?;67;?;255;?\a'; read x",
    );
    home.run(&["set", "theme.colours", "aabbcc 112233 000000 ee0102"]);
    terminal.send("");
    terminal.wait("10;rgb:aaaa/bbbb/cccc.*11;rgb:1111/2222/3333.*4;1;rgb:eeee/0101/0202");
    terminal.wait("4;67;rgb:5f5f/8787/afaf.*4;255;rgb:eeee/eeee/eeee");
}
