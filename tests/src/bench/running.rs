//! Key latency in a Python file while it is tested or debugged, relative to the same UI when idle.

use std::thread;
use std::time::Duration;

use portable_pty::CommandBuilder;

use super::BenchError;
use super::keys::{START, built, time_letter};
use super::stats::Samples;
use super::table::{Table, figure, ratio};
use super::terminal::Terminal;
use crate::harness::home::Patience;
use crate::harness::{Home, running};

const FILE: &str = "test_load.py";
/// Nothing else on the screen has it.
const LETTER: char = '§';
/// That of a held key.
const KEY_INTERVAL: Duration = Duration::from_millis(30);
const RATIO_MAX: f64 = 1.25;

struct Load {
    what: &'static str,
    count: usize,
    tool: &'static str,
    /// Python, in which `N` is the count.
    source: &'static str,
    /// Makes the tool show that many things, and checks that it has.
    work: fn(&Home, usize),
}

const LOADS: [Load; 4] = [
    Load {
        what: "tests",
        count: 10_000,
        tool: "test",
        source: "import pytest\n@pytest.mark.parametrize('n', range(N))\n\
                 def test_one(n):\n    assert n % 100\n",
        work: run_suite,
    },
    Load {
        what: "array elements",
        count: 1_000_000,
        tool: "debug",
        source: "def main():\n    big = list(range(N))\n    while True:\n        \
                 breakpoint()\n        big[0] -= 1\nmain()\n",
        work: watch_array,
    },
    Load {
        what: "stack frames",
        count: 10_000,
        tool: "debug",
        source: "import sys\nsys.setrecursionlimit(N + 1000)\ndef down(n):\n    \
                 down(n - 1) if n else breakpoint()\n    return\ndown(N)\n",
        work: list_stack,
    },
    Load {
        what: "lines of output",
        count: 1_000_000,
        tool: "debug",
        source: "breakpoint()\nfor n in range(N + 1): print(n, 'x' * 60)\nbreakpoint()\npass\n",
        work: flood,
    },
];

/// Types during each load, whose size is divided by `divisor`, and `idle_count` keys before and
/// after it.
///
/// # Errors
/// The UI does not show a key.
pub fn run(divisor: usize, idle_count: usize) -> Result<Table, BenchError> {
    let columns = [
        "during", "keys", "idle p50", "p50", "ratio", "idle p99", "p99",
    ];
    let mut table = Table::new(
        "running: µs from key to paint, with pytest and debugpy",
        &columns,
    );
    let mut worst = 0.0_f64;
    for load in &LOADS {
        let count = load.count / divisor;
        let [idle, busy] = measure(load, count, idle_count)?;
        let tail = |it: &Samples| figure(it.percentile(99).unwrap_or(f64::NAN));
        table.row([
            format!("{count} {}", load.what),
            busy.count().to_string(),
            figure(idle.median()),
            figure(busy.median()),
            ratio(busy.median(), idle.median()),
            tail(&idle),
            tail(&busy),
        ]);
        worst = worst.max(busy.median() / idle.median());
    }
    let verdict = if worst <= RATIO_MAX { "met" } else { "MISSED" };
    table.remark(format!(
        "goal: p50 relative to idle at most {RATIO_MAX}: {worst:.2}, {verdict}"
    ));
    Ok(table)
}

fn measure(load: &Load, count: usize, idle_count: usize) -> Result<[Samples; 2], BenchError> {
    let home = Home::new();
    let mut terminal = open(&home, load, count)?;
    let [mut idle, mut busy] = [Samples::default(), Samples::default()];
    (0..idle_count).try_for_each(|_| type_letter(&mut terminal, &mut idle))?;
    thread::scope(|scope| {
        let worker = scope.spawn(|| (load.work)(&home, count));
        while busy.count() == 0 || !worker.is_finished() {
            type_letter(&mut terminal, &mut busy)?;
        }
        Ok::<_, BenchError>(())
    })?;
    terminal.pause(START)?;
    (0..idle_count).try_for_each(|_| type_letter(&mut terminal, &mut idle))?;
    Ok([idle, busy])
}

/// Starts a UI whose cursor is in a comment. A debugged program is at its first stop, so that its
/// start does not dilute the samples.
fn open(home: &Home, load: &Load, count: usize) -> Result<Terminal, BenchError> {
    home.file(
        FILE,
        format!("# here \nN = {count}\n{}", load.source).as_bytes(),
    );
    home.commit_files();
    home.ok(&["trust"]);
    home.ok(&["new", "main"]);
    home.add_tool(load.tool);
    home.wait_tool(load.tool, |tool| tool["state"] == "running");
    let mut command = CommandBuilder::from_argv(vec![built("apex")?.into(), FILE.into()]);
    for (name, value) in running::environment(&["python"]) {
        command.env(name, value);
    }
    let mut terminal = Terminal::spawn_for(home, command)?;
    terminal.until(|screen| screen.find("# here").is_some())?;
    terminal.press(b"\x1b[F")?;
    if load.tool == "debug" {
        in_window(home, FILE, &["exec", "--wait", "Debug"]);
    }
    terminal.pause(START)?;
    Ok(terminal)
}

fn type_letter(terminal: &mut Terminal, samples: &mut Samples) -> Result<(), BenchError> {
    terminal.pause(KEY_INTERVAL)?;
    time_letter(terminal, (LETTER, LETTER), samples)?;
    terminal.pause(KEY_INTERVAL)?;
    terminal.press(b"\x7f")?;
    terminal
        .until(|screen| !screen.text().contains(LETTER))
        .map(drop)
}

fn run_suite(home: &Home, count: usize) {
    let window = home.window_id(FILE);
    let ended = home.run(&["window", "-w", &window, "exec", "--wait", "Test file"]);
    let passed = format!("{} passed", count - count.div_ceil(100));
    assert!(
        (ended.text() + &ended.stderr).contains(&passed),
        "{ended:?}"
    );
}

fn watch_array(home: &Home, count: usize) {
    choose_row(home, "+Variables", "big = ");
    for step in 1..=count.div_ceil(50_000) {
        in_window(home, FILE, &["exec", "--wait", "Continue"]);
        read(home, "+Variables", |it| {
            it.contains(&format!("0 = -{step}"))
        });
    }
}

fn list_stack(home: &Home, count: usize) {
    let frame_count = |text: &str| text.matches("down").count();
    let mut shown = 0;
    loop {
        shown = frame_count(&read(home, "+Stack", |it| frame_count(it) > shown));
        if shown > count {
            return;
        }
        choose_row(home, "+Stack", "more frames");
    }
}

fn flood(home: &Home, count: usize) {
    in_window(home, FILE, &["exec", "--wait", "Continue"]);
    read(home, "+Variables", |it| {
        it.contains(&format!("n = {count}"))
    });
}

fn choose_row(home: &Home, panel: &str, words: &str) {
    read(home, panel, |it| it.contains(words));
    in_window(home, panel, &["select", &format!("0/{words}/")]);
    in_window(home, panel, &["exec", "--wait", "DebugRow"]);
}

fn read(home: &Home, name: &str, is_ready: impl Fn(&str) -> bool) -> String {
    let patience = Patience::new();
    loop {
        let text = in_window(home, name, &["read"]);
        if is_ready(&text) {
            return text;
        }
        patience.check(|| format!("{name} still has:\n{text}"));
    }
}

fn in_window(home: &Home, name: &str, arguments: &[&str]) -> String {
    let ended = home.run(&[&["window", "-w", &home.wait_window_id(name)], arguments].concat());
    assert_eq!(
        ended.code,
        Some(0),
        "{arguments:?} in {name}: {}",
        ended.stderr
    );
    ended.text()
}
