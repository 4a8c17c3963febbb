//! The terminals in which tools run programs.

use std::fs;

use apex_tests::harness::Home;
use apex_tests::harness::home::{Patience, text};
use apex_tests::harness::processes::is_running;
use rustix::process::{Pid, Signal, kill_process};

use super::probe::{Probe, RUN, open, session};
use crate::e2e::screen;

fn start<'a>(home: &'a Home, command: &'static str) -> Probe<'a> {
    let wants = "{ cap = 'terminal.open' }, { cap = 'shard.follow', scope = 'term:*' }";
    let probe = Probe::start(home, command, &format!("{RUN} {wants}"));
    probe.eval(&format!(
        "globalThis.sh = async (line, focus) => globalThis.last = await apex.terminal(
           ['sh', '-c', line, 'a $b; c'], {{ focus, directory: '{}' }})",
        text(&home.files())
    ));
    probe
}

#[test]
fn a_terminal_takes_the_keyboard_only_on_request() {
    let home = session();
    let probe = start(&home, "One");
    let mut ui = screen(&home, &home.files().join("a.txt"));
    ui.keys("\x1bxOne await sh('cat')\rhere ");
    ui.wait_for("here one");
    ui.keys("\x1bxOne await sh('read a; echo $a $$ $0; cat', call)\rahead\r");
    ui.wait_for(" a $b; c");
    probe.refuses(&[("last.close()", 10)]);
    ui.keys("\x03");
    probe.check(
        "return [(await last.exited).code, last.read().includes(`ahead ${last.pid} a`)]",
        "130,true",
    );
    probe.check(
        "return apex.windows().filter((it) => it.terminal && !it.body).length",
        "2",
    );
}

#[test]
fn any_program_runs_only_in_a_trusted_project() {
    let home = session();
    let want = "{ cap = 'process.run', scope = '@any', directory = 'trusted-project' }";
    let probe = Probe::start(&home, "One", want);
    let made = home.files().join("made");
    let run = format!(
        "apex.run(['touch', 'made'], {{ directory: '{}' }})",
        text(&home.files())
    );
    probe.refuses(&[(&run, 2)]);
    assert!(!made.exists());
    home.ok(&["trust"]);
    probe.eval(&format!("await {run}"));
    assert!(made.exists());
}

#[test]
fn terminals_are_checked_and_limited() {
    let home = session();
    let probe = start(&home, "One");
    probe.check(
        "await sh('echo hi; exit 3'); return [(await last.exited).code, last.read()]",
        "3,hi",
    );
    let id = probe.eval("return last.id");
    start(&home, "Two").refuses(&[(&format!("terminal.close({id}n)"), 3)]);
    Probe::start(&home, "Three", RUN).refuses(&[("apex.terminal(['sh', '-c', ':'])", 1)]);
    probe.eval("for (let n = 1; n < 16; n++) await (await sh(':')).exited");
    probe.refuses(&[("sh(':')", 6)]);
    probe.eval("await last.close()");
    probe.refuses(&[
        ("apex.terminal(['cat'])", 1),
        ("sh('\\0')", 4),
        ("sh(':', { id: 999n })", 3),
    ]);
}

#[test]
fn no_process_outlives_the_program_the_window_the_tool_or_the_daemon() {
    let home = Home::new();
    let daemon = home.daemon();
    open(&home);
    home.file(
        "job",
        b"trap '' HUP TERM; echo $$ >new; mv new pid; exec sleep 1000",
    );
    let check = |probe: &Probe<'_>, end: &dyn Fn()| {
        probe.eval("await sh('setsid sh job & cat')");
        let file = home.files().join("pid");
        let patience = Patience::new();
        while !file.exists() {
            patience.check(|| "the job has not started".into());
        }
        let job = fs::read_to_string(&file).unwrap();
        fs::remove_file(file).unwrap();
        assert!(is_running(&job));
        end();
        while is_running(&job) {
            patience.check(|| "the job is still running".into());
        }
    };
    let probe = start(&home, "One");
    for end in [
        "apex.run(['sh', '-c', `kill ${last.pid}`])",
        "last.kill()",
        "last.close()",
    ] {
        check(&probe, &|| {
            drop(probe.eval(&format!("await {end}; await last.exited")));
        });
    }
    check(&probe, &|| drop(home.ok(&["tool", "reload", "one"])));
    let pid = Pid::from_raw(daemon.pid().cast_signed()).unwrap();
    check(&start(&home, "Two"), &|| {
        kill_process(pid, Signal::KILL).unwrap();
    });
}

#[test]
fn a_place_is_shown_beside_a_terminal_but_never_over_the_focused_file() {
    let home = session();
    let _owner = start(&home, "One");
    let probe = Probe::start(&home, "Two", "{ cap = 'file.open', scope = '*.txt' }");
    home.file("b.txt", ("\n".repeat(200) + "target\n").as_bytes());
    let show = |name: &str| {
        let path = home.files().join(name);
        format!(
            "apex.open('{}:201', {{ focus: false, existing: true }})",
            text(&path)
        )
    };
    probe.refuses(&[(&show("c.txt"), 3), (&show("c.log"), 1)]);
    let mut ui = screen(&home, &home.files().join("a.txt"));
    ui.keys(&format!("\x1bxTwo await {}\rhere ", show("b.txt")));
    ui.wait_for("here one");
    ui.keys("\x1bxOne await sh('tr a-z A-Z', call)\rearly\r");
    ui.wait_for("EARLY");
    probe.eval(&format!("await {}", show("b.txt")));
    ui.wait_for("target");
    ui.keys("late\r");
    ui.wait_for("LATE");
}
