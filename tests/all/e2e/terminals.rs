//! Programs in windows: driven by keys, seen on the screen, alive while nobody looks.

use apex_core::protocol::request::TerminalRequest;
use apex_core::replica::windows;
use std::fs;

use apex_core::ids::{SERVER, Shard, TermId, ViewId};
use apex_core::model::entry::AttachmentKind;
use apex_core::model::term::{Term, mode};
use apex_core::protocol::{Answer, ClientMessage, Run, Takeover};
use apex_core::replica::windows::Placement;
use apex_tests::harness::home::Patience;
use apex_tests::harness::signals;
use apex_tests::harness::{Home, Peer, Pty};
use rustix::process::{Pid, Signal, test_kill_process};

use super::{TO_END, text};

/// Alt-O, Alt-E, Alt-D, Shift-F4 as a terminal sends them.
const TO_TOP: &str = "\x1bo";
const EXECUTE: &str = "\x1be";
const DEL: &str = "\x1bd";
const TO_TAG: &str = "\x1b[1;2S";

/// Opens a shell in a window of a screen, which has the keyboard then.
pub(crate) fn open_shell(pty: &mut Pty) {
    pty.wait_for_window();
    pty.keys(TO_TOP);
    pty.keys(TO_END);
    pty.keys(" Term");
    pty.keys(EXECUTE);
    pty.wait_for_terminal();
    // Its echo would look like the answer.
    pty.keys("stty -echo; PS1=; echo the shell is r'eady'\r");
    pty.wait_for("the shell is ready");
}

/// Types a command into the tag of the program that has the keyboard, and executes it.
pub(crate) fn execute_in_tag(pty: &mut Pty, command: &str) {
    pty.keys(TO_TAG);
    pty.keys(TO_END);
    pty.keys(&format!(" {command}"));
    pty.keys(EXECUTE);
}

fn is_alive(pid: &str) -> bool {
    let pid = Pid::from_raw(pid.trim().parse().unwrap()).unwrap();
    test_kill_process(pid).is_ok()
}

#[test]
fn a_shell_outlives_its_screen_and_ends_with_its_window() {
    let home = Home::new();
    let _daemon = home.daemon();
    let pid = home.files().join("pid");
    let mut pty = Pty::apex(&home, &[]);
    open_shell(&mut pty);
    let files = home.files();
    let to = text(&files);
    pty.keys(&format!("to={to}; x=kept; cd /\r"));
    pty.keys("sleep 1000 & echo $! >$to/pid; echo $x.1\r");
    pty.wait_for("kept.1");
    // The window stands where its shell is.
    pty.wait_for("▎ /-");
    pty.kill();
    let sleeper = fs::read_to_string(&pid).unwrap();
    assert!(is_alive(&sleeper));
    let mut pty = Pty::apex(&home, &[]);
    pty.wait_for("kept.1");
    pty.keys("echo $x.2\r");
    pty.wait_for("kept.2");
    pty.keys("exit 3\r");
    pty.wait_for("the program has exited with status 3");
    // Its window is closed from its tag, as any other.
    pty.keys(DEL);
    pty.wait_gone("kept.2");
    assert!(
        is_alive(&sleeper),
        "a job that its shell left behind goes on"
    );
    open_shell(&mut pty);
    pty.keys(&format!("to={to}\r"));
    pty.keys("(trap '' HUP; sleep 1000 & echo $! >$to/pid2; wait) & sleep 1000\r");
    let patience = Patience::new();
    let other = home.files().join("pid2");
    while fs::read_to_string(&other).is_err() || fs::read(&other).unwrap().is_empty() {
        patience.check(|| pty.text());
    }
    let other = fs::read_to_string(&other).unwrap();
    // All other keys are the program's.
    execute_in_tag(&mut pty, "Delete");
    while is_alive(&other) {
        patience.check(|| format!("{other} is alive\n{}", pty.text()));
    }
    signals::send(sleeper.trim().parse().unwrap(), Signal::KILL);
}

#[test]
fn kill_in_its_tag_ends_what_hangs_and_not_the_shell() {
    let home = Home::new();
    let _daemon = home.daemon();
    let mut pty = Pty::apex(&home, &[]);
    open_shell(&mut pty);
    pty.keys("echo begun; sleep 1000; echo it is over\r");
    pty.wait_for("begun");
    execute_in_tag(&mut pty, "Kill");
    pty.wait_for("it is over");
    pty.keys("exit 4\r");
    pty.wait_for("ended with 4");
}

#[test]
fn what_fills_its_window_is_ended_by_a_second_del() {
    let home = Home::new();
    let _daemon = home.daemon();
    let mut pty = Pty::apex(&home, &[]);
    open_shell(&mut pty);
    // As editors begin.
    pty.keys("printf '\\033[?1049h'; echo in full\r");
    pty.wait_for("in full");
    pty.keys(TO_TAG);
    pty.keys(DEL);
    pty.wait_for("Stop it and close");
    pty.choose(1);
    pty.wait_gone("in full");
}

#[test]
fn with_the_setting_keys_are_predicted_after_a_slow_echo() {
    let home = Home::new();
    let _daemon = home.daemon();
    let mut pty = Pty::apex(&home, &[]);
    open_shell(&mut pty);
    let path = home.files().join("pid");
    let to = text(&path);
    home.ok(&["set", "terminal.predict", "slow-links"]);
    let slow_echo = "c=$(head -c1); sleep 0.05; printf $c";
    pty.keys(&format!(
        "stty raw; echo $$ >{to}; printf 'g%s: ' o; {slow_echo}; exec cat\r"
    ));
    pty.wait_for("go: ");
    pty.keys("a");
    pty.wait_for("go: a");
    let cat = fs::read_to_string(path).unwrap().trim().parse().unwrap();
    signals::send(cat, Signal::STOP);
    pty.keys("bc");
    pty.wait_for("go: abc");
    // Backspace. This program makes nothing of it.
    pty.keys("\x7f");
    pty.wait_gone("go: abc");
    signals::send(cat, Signal::CONT);
    pty.wait_for("go: abc");
    pty.keys("d");
    pty.wait_for("go: abcd");
}

#[test]
fn a_terminal_reports_echo_turned_off_after_the_prompt() {
    let home = Home::new();
    let _daemon = home.daemon();
    let (mut peer, id) = program(&home, "printf Key; sleep 0.1; stty -echo; read key");
    peer.wait(|peer| peer.state().term(id)?.has(mode::HIDDEN_INPUT).then_some(()));
}

/// A peer that leads, and a program in a terminal with a window.
fn program(home: &Home, command: &str) -> (Peer, TermId) {
    let mut peer = Peer::join(home, AttachmentKind::Ui, Takeover::Steal);
    let run = Run {
        directory: text(&home.files()).into(),
        command: command.into(),
        input: String::new(),
        environment: Vec::new(),
    };
    let opened = peer.ask(TerminalRequest::Open(run, (40, 10)));
    let Ok(Answer::Opened { buffer, .. }) = opened else {
        panic!("{opened:?}");
    };
    peer.wait(|peer| peer.state().term(buffer.term()).map(|_| ()));
    let node = peer.client().node_mut().unwrap();
    let window = windows::new_window(node, buffer, Placement::Active).unwrap();
    assert_eq!(peer.state().buffer_of(ViewId::Body(window)), Some(buffer));
    peer.flush();
    (peer, buffer.term())
}

fn wait_term(peer: &mut Peer, id: TermId, is_so: impl Fn(&Term) -> bool) {
    peer.wait_far(|peer| peer.state().term(id).filter(|term| is_so(term)).map(|_| ()));
}

fn shows(term: &Term, text: &str) -> bool {
    term.text().text().to_string().contains(text)
}

fn count_on_screen(term: &Term) -> u64 {
    let runs = term.rows.iter().flat_map(|row| &row.runs);
    let numbers = runs.filter_map(|run| run.text.parse().ok());
    numbers.max().unwrap_or_default()
}

/// Whether the last numbers up to 3,000,000 are there, each on its line.
fn has_whole_count(term: &Term) -> bool {
    let text = term.text().text().to_string();
    let numbers: Vec<u64> = text.lines().filter_map(|line| line.parse().ok()).collect();
    let first = numbers.first().copied().unwrap_or_default();
    numbers.len() > 9_000 && numbers.into_iter().eq(first..=3_000_000)
}

#[test]
fn a_flood_of_output_ends_whole_and_others_type_on() {
    let home = Home::new();
    let _daemon = home.daemon();
    let (mut peer, term) = program(&home, "seq 1 3000000; read x; echo got $x");
    // One wait for all of it would time the machine, and reading the scrollback slows the peer.
    for milestone in (250_000..=3_000_000).step_by(250_000) {
        wait_term(&mut peer, term, |term| count_on_screen(term) >= milestone);
    }
    // While it prints on and on, the screen is told before what scrolled off.
    wait_term(&mut peer, term, has_whole_count);
    peer.raw().say(&ClientMessage::tell(TerminalRequest::Type(
        term,
        b"typed\r".to_vec().into(),
    )));
    wait_term(&mut peer, term, |term| {
        shows(term, "got typed") && !term.is_running()
    });
}

#[test]
fn what_a_terminal_showed_comes_back_with_the_next_daemon() {
    let home = Home::new();
    let daemon = home.daemon();
    let (mut peer, term) = program(&home, "printf '\\033[31mred\\n'; exec sleep 1000");
    wait_term(&mut peer, term, |term| shows(term, "red"));
    home.wait_kept();
    drop(daemon);
    let _daemon = home.daemon();
    let mut peer = Peer::follow(&home);
    wait_term(&mut peer, term, |term| {
        shows(term, "red") && term.is_running()
    });
    let leader = peer.leader(Shard::Term(term));
    assert_eq!(leader, Some(SERVER));
    assert!(
        home.ok(&["cat", &format!("{}/-printf", text(&home.files()))])
            .contains("red")
    );
}

#[test]
fn a_watcher_does_not_type() {
    let home = Home::new();
    let _daemon = home.daemon();
    let (mut ui, term) = program(&home, "read x; echo got $x");
    let mut watcher = Peer::join(&home, AttachmentKind::Ui, Takeover::Watch);
    wait_term(&mut watcher, term, Term::is_running);
    let type_in = |bytes: &[u8]| TerminalRequest::Type(term, bytes.to_vec().into());
    let error = watcher.ask(type_in(b"wrong\r")).unwrap_err();
    assert!(error.message.contains("watch"), "{error}");
    ui.raw().say(&ClientMessage::tell(type_in(b"right\r")));
    wait_term(&mut ui, term, |term| shows(term, "got right"));
}

#[test]
fn enter_restarts_a_dead_shell_in_its_directory_below_its_old_text() {
    let home = Home::new();
    let _daemon = home.daemon();
    fs::create_dir(home.files().join("sub")).unwrap();
    let mut pty = Pty::apex_of(&home, &[], |command| command.env("SHELL", "/bin/sh"));
    pty.keys("\x1b[19~Term\rcd sub; echo old-$((6*7))\r");
    pty.wait_for("old-42");
    pty.wait_for("sub/-sh");
    pty.keys("kill -9 $$\r");
    pty.wait_for("Enter starts a new shell");
    pty.keys("\recho in-${PWD##*/}\r");
    pty.wait_for("in-sub");
    pty.wait_for("old-42");
    assert_eq!(home.ok(&["term", "ls"]).lines().count(), 1);
}

#[test]
fn keys_arrive_when_the_input_is_dev_tty() {
    let home = Home::new();
    let path = home.file("a.txt", b"one");
    let apex = home.command(&["version"]);
    let apex = apex.get_program().to_str().unwrap();
    let arguments = [
        "-c",
        r#"exec "$0" "$1" </dev/tty"#,
        apex,
        path.to_str().unwrap(),
    ];
    let mut pty = Pty::program(&home, ("/bin/sh".as_ref(), &arguments), (80, 24), |_| {});
    pty.wait_for("one");
    pty.keys("typed ");
    pty.wait_for("typed one");
}
