//! Sessions of another machine: `apex --ssh` over a stand-in for ssh, which prints what shells
//! print and then runs the command as another user of this machine.

use std::fs;
use std::io::{Read, Write};
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use std::process::Stdio;

use apex_core::ids::RequestId;
use apex_core::protocol::request::DaemonRequest;
use apex_core::protocol::wire::{self, Frames, Preamble, PreambleReader};
use apex_core::protocol::{ClientMessage, ServerMessage};
use apex_tests::harness::agent::Agent;
use apex_tests::harness::home::{Patience, program, text};
use apex_tests::harness::{Ended, Home, Peer, Pty};
use rustix::process::{Pid, Signal, kill_process};

use super::{EXIT, TO_END, wait_end, wait_window};

/// F6, which looks the word at the cursor up.
const LOOK: &str = "\x1b[17~";

/// Two users: one at the screen, and one on the machine `there`.
struct Machines {
    here: Home,
    there: Home,
    ssh: PathBuf,
}

impl Machines {
    fn new() -> Self {
        let programs = program("apex");
        Self::with("exec sh -c \"exec $command\"", programs.parent().unwrap())
    }

    /// Machines whose ssh does what `last` says, with programs of that directory and the system's.
    fn with(last: &str, programs: &Path) -> Self {
        let (here, there) = (Home::new(), Home::new());
        let ssh = here.path().join("ssh");
        let machine = Self { here, there, ssh };
        let variables = machine.there.environment();
        let variables = variables.iter().map(|(name, value)| {
            let value = value.display();
            format!("export {name}='{value}'\n")
        });
        // The question what is configured is for ssh itself. What it prints ends with half a magic.
        let script = format!(
            "#!/bin/sh\n\
             [ \"$1\" = -G ] && exit\n\
             echo \"$*\" >> '{log}'\n\
             for command; do :; done\n\
             if [ -e '{gate}' ]; then\n\
                 echo 'the network is down' >&2; exit 255\n\
             fi\n\
             echo $$ > '{pid}'\n\
             {}\
             unset APEX_SSH\n\
             PATH='{programs}':/usr/bin:/bin\n\
             cd \"$HOME\"\n\
             echo Welcome to there\n\
             printf '\\000apex\\016\\r'\n\
             {last}\n",
            variables.collect::<String>(),
            log = machine.path("log"),
            gate = machine.path("gate"),
            pid = machine.path("pid"),
            programs = programs.display(),
        );
        fs::write(&machine.ssh, script).unwrap();
        fs::set_permissions(&machine.ssh, PermissionsExt::from_mode(0o700)).unwrap();
        machine
    }

    fn path(&self, name: &str) -> String {
        let path = self.here.path().join(format!("ssh.{name}"));
        text(&path).to_owned()
    }

    /// Writes a file at home there.
    fn file(&self, name: &str, text: &str) -> PathBuf {
        let path = self.there.path().join(name);
        fs::write(&path, text).unwrap();
        path
    }

    /// Runs a command of `apex` here.
    fn run(&self, arguments: &[&str]) -> Ended {
        let mut command = self.here.command(arguments);
        Ended::new(command.env("APEX_SSH", &self.ssh).output().unwrap())
    }

    fn screen(&self, arguments: &[&str]) -> Pty {
        Pty::apex_of(&self.here, arguments, |command| {
            command.env("APEX_SSH", &self.ssh);
        })
    }

    /// Takes the network away, and the connection with it.
    fn cut(&self) {
        fs::write(self.path("gate"), "").unwrap();
        let pid = fs::read_to_string(self.path("pid")).unwrap();
        let pid = pid.trim().parse().ok().and_then(Pid::from_raw);
        kill_process(pid.unwrap(), Signal::KILL).unwrap();
    }

    fn mend(&self) {
        fs::remove_file(self.path("gate")).unwrap();
    }
}

#[test]
fn a_screen_over_ssh_loses_its_connection_under_typing_and_nothing_else() {
    let machines = Machines::new();
    let path = machines.file("a.txt", "");
    // What is here under the same name is not meant.
    machines.here.file("a.txt", b"here");
    let mut pty = machines.screen(&["--ssh", "there", "a.txt"]);
    wait_window(&pty, &path);
    let mut peer = Peer::follow(&machines.there);
    pty.keys(TO_END);
    pty.keys("one ");
    wait_end(&mut peer, &path, "one ");
    let mut typed = "one ".to_owned();
    for round in 0..3 {
        let (before, away) = (format!("a{round} "), format!("b{round} "));
        pty.keys(&before);
        machines.cut();
        pty.wait_for("offline, trying again: the network is down");
        pty.keys(&away);
        typed = typed + &before + &away;
        pty.wait_for(typed.trim_end());
        machines.mend();
        pty.wait_gone("offline");
        wait_end(&mut peer, &path, &away);
    }
    let buffer = peer.buffer(&path).unwrap().1.text().to_string();
    assert_eq!(buffer, typed);
    assert!(!machines.here.socket().exists(), "no daemon runs here");
    let log = fs::read_to_string(machines.path("log")).unwrap();
    let first = "-T -oServerAliveInterval=5 -oConnectTimeout=15 -- there ";
    let behind_screen = format!("-oBatchMode=yes {first}");
    for (number, arguments) in log.lines().enumerate() {
        let expect = if number == 0 { first } else { &behind_screen };
        assert!(
            arguments.starts_with(expect),
            "only the first may ask for a password: {log}"
        );
        assert!(arguments.ends_with(" apex proxy"), "{log}");
    }
}

#[test]
fn a_screen_over_ssh_looks_files_of_there_up_and_starts_no_daemon_that_was_told_to_end() {
    let machines = Machines::new();
    let path = machines.file("a.txt", "b.txt");
    let other = machines.file("b.txt", "the other one\n");
    let mut pty = machines.screen(&["--ssh", "there", "a.txt"]);
    wait_window(&pty, &path);
    pty.keys(LOOK);
    wait_window(&pty, &other);
    pty.wait_for("the other one");
    machines.there.ok(&["daemon", "stop"]);
    pty.wait_for("there: no daemon is running");
    machines.there.ok(&["daemon", "start"]);
    pty.wait_gone("offline");
}

#[test]
fn a_forced_read_only_proxy_shows_a_session_and_allows_nothing_else() {
    let forced = "exec apex proxy --read-only --session main";
    let machines = Machines::with(forced, program("apex").parent().unwrap());
    let there = &machines.there;
    assert_eq!(there.run(&["proxy", "--read-only"]).code, Some(2));
    assert_eq!(machines.run(&["--ssh", "there", "ls"]).code, Some(5));
    assert!(!there.socket().exists(), "a viewer starts no daemon");

    there.add_tool("syntax");
    let path = machines.file("a.rs", "fn plain() {}\n// remark\n");
    let mut owner = Pty::apex(there, &["--name", "ann", text(&path)]);
    owner.wait_for("remark");
    let mut viewer = machines.screen(&["--ssh", "there", "--name", "eve"]);
    viewer.wait_for("[also here: ann in a.rs] [read-only]");
    viewer.wait("colours", |screen| {
        (screen.colour_of("remark")? != screen.colour_of("{}")?).then_some(())
    });
    owner.wait_for("eve viewing");
    viewer.keys("x");
    viewer.wait_for("this connection is read-only");
    for command in [&["ls"][..], &["cat", text(&path)], &["kill", "main"]] {
        let ended = machines.run(&[&["--ssh", "there"], command].concat());
        assert_eq!((ended.code, ended.text().as_str()), (Some(4), ""));
    }

    there.ok(&["daemon", "restart"]);
    owner.keys("typed ");
    viewer.wait_for("typed fn plain");
    viewer.keys(EXIT);
    assert_eq!(viewer.end().0, 0);
    owner.wait_gone("eve");
}

#[test]
fn a_proxy_passes_each_byte_on_at_once_and_ends_with_its_input() {
    let home = Home::new();
    let mut command = home.command(&["proxy"]);
    let mut child = command.stdin(Stdio::piped()).spawn().unwrap();
    let mut input = child.stdin.take().unwrap();
    let mut output = child.stdout.take().unwrap();
    let (mut bytes, mut frames) = ([0; 1 << 10], None);
    input.write_all(&Preamble::new("a test").encode()).unwrap();
    for number in 0..3 {
        let ping = wire::encode_client(&ClientMessage::Ping(number));
        let (first, rest) = ping.split_at(3);
        input.write_all(first).unwrap();
        input.write_all(rest).unwrap();
        let mut reader = PreambleReader::default();
        let answer = loop {
            let len = output.read(&mut bytes).unwrap();
            assert_ne!(len, 0, "it ended");
            match &mut frames {
                None => {
                    let found = reader.push(&bytes[..len]).unwrap();
                    frames = found.map(|(_, _, behind)| Frames::new(behind));
                }
                Some(frames) => frames.push(&bytes[..len]),
            }
            if let Some(answer) = frames.as_mut().and_then(|f| f.next_server().unwrap()) {
                break answer;
            }
        };
        assert_eq!(answer, ServerMessage::Pong(number));
    }
    drop(input);
    assert_eq!(output.read(&mut bytes).unwrap(), 0);
    assert!(child.wait().unwrap().success());
    let idle = home.run(&["proxy", "--no-start"]);
    assert_eq!(
        idle.code,
        Some(0),
        "an input that has ended: {}",
        idle.stderr
    );
    home.ok(&["daemon", "stop"]);
    let none = home.run(&["proxy", "--no-start"]);
    assert_eq!(none.code, Some(5));
    assert!(
        none.stderr.contains("no daemon is running"),
        "{}",
        none.stderr
    );
}

#[test]
fn a_proxy_passes_last_words_on_whose_answer_nobody_hears() {
    let home = Home::new();
    let mut child = home.command(&["proxy"]);
    let mut child = child.stdin(Stdio::piped()).spawn().unwrap();
    let mut input = child.stdin.take().unwrap();
    drop(child.stdout.take());
    input.write_all(&Preamble::new("a test").encode()).unwrap();
    for number in 0..20 {
        let request = RequestId::new(number);
        let label = format!("of {number}");
        let message = ClientMessage::request(request, DaemonRequest::CreateSession(label));
        input.write_all(&wire::encode_client(&message)).unwrap();
    }
    drop(input);
    child.wait().unwrap();
    let patience = Patience::new();
    while !home.ok(&["ls"]).contains("of 19 ") {
        patience.check(|| "the last word did not arrive".to_owned());
    }
}

#[test]
fn commands_take_sessions_and_names_of_there() {
    let machines = Machines::new();
    let path = machines.file("a.txt", "one\ntwo\n");
    let run = |arguments: &[&str]| {
        let ended = machines.run(&[&["--ssh", "me@there"], arguments].concat());
        assert_eq!((ended.code, ended.stderr.as_str()), (Some(0), ""));
        ended.text()
    };
    run(&["open", "a.txt:2"]);
    assert_eq!(run(&["cat", "a.txt"]), "one\ntwo\n");
    assert!(run(&["ls", "--buffers"]).contains(text(&path)));
    assert!(run(&["ls"]).starts_with("main  "));
    assert!(!machines.here.socket().exists(), "no daemon runs here");
    let ended = machines.run(&["--ssh", "there", "daemon", "stop"]);
    assert_eq!(ended.code, Some(2));
    assert!(ended.stderr.contains("`ssh there apex"), "{}", ended.stderr);
}

#[test]
fn what_was_typed_and_did_not_arrive_is_shown_on_its_own_machine_only() {
    let machines = Machines::new();
    let path = machines.file("a.txt", "");
    let mut pty = machines.screen(&["--ssh", "there", "a.txt"]);
    wait_window(&pty, &path);
    let mut peer = Peer::follow(&machines.there);
    pty.keys(TO_END);
    pty.keys("kept ");
    wait_end(&mut peer, &path, "kept ");
    machines.cut();
    pty.wait_for("offline, trying again");
    pty.keys("lost");
    pty.keys(EXIT);
    pty.wait_for("offline with unsaved changes");
    pty.keys(EXIT);
    let (code, last) = pty.end();
    assert_eq!(code, 1, "{last}");
    machines.mend();
    let spool = machines.here.path().join("state/apex/spool-afar");
    let left = || fs::read_dir(&spool).unwrap().count();
    assert_eq!(left(), 1);
    let mut pty = machines.screen(&[]);
    pty.wait_for("New here?");
    pty.keys(EXIT);
    assert_eq!(pty.end().0, 0);
    assert_eq!(left(), 1, "the daemon here has no such session");
    assert!(!machines.here.ok(&["ls", "--buffers"]).contains("Recovered"));
    let _pty = machines.screen(&["--ssh", "there"]);
    wait_end(&mut peer, &path, "kept lost");
}

/// Runs `apex --ssh there ls` and returns what it says against that.
#[track_caller]
fn refused(machines: &Machines) -> String {
    let ended = machines.run(&["--ssh", "there", "ls"]);
    assert_eq!(ended.code, Some(5), "{}", ended.stderr);
    ended.stderr
}

#[test]
fn a_machine_without_apex_is_told_with_what_to_do() {
    let nothing = Home::new();
    let machines = Machines::with("exec sh -c \"exec $command\"", nothing.path());
    let words = refused(&machines);
    assert!(
        words.contains("apex: apex was not found on there"),
        "{words}"
    );
    assert!(words.contains("`ssh there apex --version`"), "{words}");
}

#[test]
fn a_login_that_can_only_run_the_plain_command_connects_and_reconnects() {
    for last in [
        "exec $command",
        "case $command in 'apex proxy'*) exec $command; esac; exit 1",
    ] {
        let machines = Machines::with(last, program("apex").parent().unwrap());
        let path = machines.file("a.txt", "");
        let opened = machines.run(&["--ssh", "there", "open", "a.txt"]);
        assert_eq!(opened.code, Some(0), "{}", opened.stderr);
        let pty = machines.screen(&["--ssh", "there"]);
        wait_window(&pty, &path);
        machines.cut();
        pty.wait_for("offline");
        machines.mend();
        pty.wait_gone("offline");
    }
}

#[test]
fn a_daemon_of_another_version_is_refused_naming_both() {
    let nothing = Home::new();
    let theirs = Preamble {
        protocol: 9,
        ..Preamble::new("apexd of tomorrow")
    };
    let bytes = nothing.file("bytes", &theirs.encode());
    let last = format!("cat '{}'; cat > /dev/null", text(&bytes));
    let words = refused(&Machines::with(&last, nothing.path()));
    for version in [&theirs, &Preamble::new("apex")] {
        let version = version.to_string();
        let numbers = version.split_once('(').unwrap().1;
        assert!(words.contains(numbers), "{words}");
    }
    assert!(words.contains("upgrade apex on this machine"), "{words}");
}

#[test]
fn what_ssh_and_shells_say_is_told_when_there_is_no_connection() {
    let nothing = Home::new();
    let machines = Machines::with("echo bad luck >&2; exit 3", nothing.path());
    let words = refused(&machines);
    assert_eq!(words.matches("bad luck").count(), 1, "{words}");
    assert!(words.contains("exit status: 3"), "{words}");
    assert!(words.contains("\n    Welcome to there\n"), "{words}");
    fs::write(machines.path("gate"), "").unwrap();
    let words = refused(&machines);
    assert!(words.starts_with("the network is down\napex: "), "{words}");
    let endless = Machines::with("exec yes", nothing.path());
    assert!(refused(&endless).contains("\n    y\n    y\n"));
}

#[test]
fn a_destination_that_ssh_would_take_for_an_option_never_gets_there() {
    let machines = Machines::new();
    for arguments in [
        &["--ssh", "-oProxyCommand=touch x", "ls"][..],
        &["--ssh=-oProxyCommand=touch x", "ls"],
        &["--ssh", "", "ls"],
    ] {
        let ended = machines.run(arguments);
        assert_eq!(ended.code, Some(2), "{}", ended.stderr);
        assert!(ended.stderr.contains("[USER@]HOST"), "{}", ended.stderr);
    }
    assert!(!fs::exists(machines.path("log")).unwrap());
}

#[test]
fn an_agent_edits_over_ssh_and_reconnects() {
    let machines = Machines::new();
    machines.there.file("a", b"there");
    let mut command = machines
        .here
        .command(&["--ssh", "there", "mcp", "--root", "files"]);
    let mut agent = Agent::start(command.env("APEX_SSH", &machines.ssh));
    let edit = agent.prepare("a", "there", "edited");
    machines.cut();
    assert_eq!(agent.read("a")["error"], "disconnected");
    machines.mend();
    agent.edit(&[edit]);
    assert_eq!(machines.there.ok(&["cat", "a"]), "edited");
    assert_eq!(agent.read("../a")["error"], "denied");
}
