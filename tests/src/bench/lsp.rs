//! Latency with rust-analyzer, beside Helix with the same server, settings and file.

use std::fs;
use std::time::{Duration, Instant};

use portable_pty::CommandBuilder;

use super::keys::built;
use super::stats::{Samples, now};
use super::table::{Table, figure, ratio};
use super::terminal::Terminal;
use super::{BenchError, helix};
use crate::harness::home::Patience;
use crate::harness::screen::Screen;
use crate::harness::{Home, servers};

const CALLER: &str = "fn main() {\nlet shape =\nbuild();\nshape\n;}\n";
const CALLEE: &str =
    "fn build() -> Shape { Shape { perimeter: 1 } }\nstruct Shape { perimeter: u8 }\n";
/// Typing it keeps the completion menu open.
const WORD: &str = "unreachabl";
/// By default Helix waits 250 ms before it asks for completions.
const HELIX_CONFIG: &str = "[editor]\nauto-pairs = false\ncompletion-timeout = 5\n";
/// Longer than a frame of Helix.
const PAUSE: Duration = Duration::from_millis(40);
const SHIFT_F2: &[u8] = b"\x1b[1;2Q";

#[derive(Clone, Copy, PartialEq, Eq)]
enum Editor {
    Apex,
    WithoutTools,
    Helix,
}

/// Times in microseconds.
#[derive(Default)]
struct Figures {
    start: Samples,
    definition: Samples,
    completion: Samples,
    typing: Samples,
}

/// Starts each editor `starts` times, makes `requests` of each kind, and types `keys` letters.
///
/// # Errors
/// An editor does not show the server's answer.
pub fn run(starts: usize, requests: usize, keys: usize) -> Result<Table, BenchError> {
    let apex = measure(Editor::Apex, starts, requests, keys)?;
    let plain = measure(Editor::WithoutTools, 1, 0, keys)?;
    let helix = helix::program().map(|_| measure(Editor::Helix, starts, requests, 0));
    let helix = helix.transpose()?.unwrap_or_default();
    let columns = ["work", "apex, µs", "peer, µs", "apex/peer", "target"];
    let mut table = Table::new("lsp: rust-analyzer on a small crate", &columns);
    let mut row = |work: &str, own: f64, peer: f64, target: &str| {
        table.row([
            work.into(),
            figure(own),
            figure(peer),
            ratio(own, peer),
            target.into(),
        ]);
    };
    row(
        "key to completion menu; Helix",
        apex.completion.median(),
        helix.completion.median(),
        "1.2x",
    );
    row(
        "key to definition; Helix",
        apex.definition.median(),
        helix.definition.median(),
        "1.2x",
    );
    row(
        "start to first definition; Helix",
        apex.start.median(),
        helix.start.median(),
        "0.1x",
    );
    let p99 = |figures: &Figures| figures.typing.percentile(99).unwrap_or(f64::NAN);
    row(
        "typing p99; apex without tools",
        p99(&apex),
        p99(&plain),
        "+1,000 µs",
    );
    table.remark("apex starts a UI in a running session; Helix has to start its server");
    table.remark("Helix's completion delay is lowered from 250 ms to 5 ms");
    if helix.start.count() == 0 {
        table.remark("Helix is not installed");
    }
    Ok(table)
}

/// Runs apex's part once, and returns the number of definitions, menus and letters that it timed.
///
/// # Errors
/// As [`run`].
pub fn run_once() -> Result<[usize; 3], BenchError> {
    let figures = measure(Editor::Apex, 1, 1, 1)?;
    Ok([figures.definition, figures.completion, figures.typing].map(|samples| samples.count()))
}

fn measure(
    editor: Editor,
    starts: usize,
    requests: usize,
    keys: usize,
) -> Result<Figures, BenchError> {
    let (home, mut figures) = (Home::new(), Figures::default());
    let command = prepare(editor, &home)?;
    let mut terminal = Terminal::spawn_for(&home, command.clone())?;
    terminal.until(shows("let shape"))?;
    if editor == Editor::Apex {
        first_definition(editor, &mut terminal)?;
    }
    for _ in (0..starts).filter(|_| editor != Editor::WithoutTools) {
        terminal.press(if editor == Editor::Helix {
            b":q!\r"
        } else {
            b"\x11"
        })?;
        terminal.until(|screen| !shows("let shape")(screen))?;
        terminal.settle(PAUSE * 4)?;
        let start = now();
        terminal = Terminal::spawn_for(&home, command.clone())?;
        terminal.until(shows("let shape"))?;
        figures.start.push(microseconds(
            start,
            first_definition(editor, &mut terminal)?,
        ));
    }
    for _ in 0..requests {
        figures
            .definition
            .push(time(&mut terminal, definition_key(editor), "fn build")?);
        jump_back(&mut terminal)?;
    }
    terminal.press(if editor == Editor::Helix {
        b"jA"
    } else {
        b"\x1b[B\x1b[F"
    })?;
    for _ in 0..requests {
        figures.completion.push(complete(&mut terminal)?);
    }
    terminal.press(b";")?;
    for len in (1..=WORD.len()).cycle().take(keys) {
        let (typed, letter) = (format!(";{}", &WORD[..len]), WORD.as_bytes()[len - 1]);
        figures.typing.push(time(&mut terminal, &[letter], &typed)?);
        if len == WORD.len() {
            terminal.press(&[0x7f; WORD.len()])?;
            terminal.until(|screen| !shows(&typed[..2])(screen))?;
        }
    }
    Ok(figures)
}

/// Writes the project, and returns a command that opens it at the call of `build`.
fn prepare(editor: Editor, home: &Home) -> Result<CommandBuilder, BenchError> {
    home.file("Cargo.toml", servers::CARGO_TOML.as_bytes());
    home.file(
        "main.rs",
        [CALLER, &"\n".repeat(80), CALLEE].concat().as_bytes(),
    );
    home.commit_files();
    let place = home.files().join("main.rs:3:2");
    let mut command = CommandBuilder::from_argv(vec![built("apex")?.into(), place.clone().into()]);
    match editor {
        Editor::Apex => {
            servers::configure(home, &servers::config());
            home.ok(&["trust"]);
            home.ok(&["new", "main"]);
            home.add_tool("lsp");
            home.wait_tool("lsp", |tool| tool["state"] == "running");
        }
        Editor::Helix => {
            command = helix::command(home, HELIX_CONFIG, &place)?;
            let path = home.path().join("config/helix/languages.toml");
            let table = "[language-server.rust-analyzer.config]\n";
            fs::write(&path, [table, servers::RUST_ANALYZER_SETTINGS].concat())
                .map_err(|error| BenchError::Read(path, error))?;
        }
        Editor::WithoutTools => {}
    }
    for (name, value) in servers::environment() {
        command.env(name, value);
    }
    Ok(command)
}

fn definition_key(editor: Editor) -> &'static [u8] {
    if editor == Editor::Helix {
        b"gd"
    } else {
        b"\x1b[24~"
    }
}

/// Returns when the definition appeared. Helix must be asked again until its server has loaded.
fn first_definition(editor: Editor, terminal: &mut Terminal) -> Result<Instant, BenchError> {
    let patience = Patience::new();
    terminal.press(definition_key(editor))?;
    while editor == Editor::Helix && !shows("fn build")(terminal.screen()) {
        patience.check_without_pause(|| format!("Helix finds no definition:\n{terminal:?}"));
        terminal.press(definition_key(editor))?;
        terminal.settle(PAUSE)?;
    }
    let shown = terminal.until(shows("fn build"))?;
    // Lets a new server finish its background work.
    terminal.settle(Duration::from_millis(1500))?;
    if editor == Editor::Helix {
        // Repeated answers have filled its jump list.
        terminal.press(b"3Gl")?;
        terminal.until(shows("let shape"))?;
    } else {
        // If the server took long to load, apex refuses keys until this one.
        terminal.press(SHIFT_F2)?;
        jump_back(terminal)?;
    }
    Ok(shown)
}

/// Times one menu. A request that the server drops while it reloads the project is repeated.
fn complete(terminal: &mut Terminal) -> Result<f64, BenchError> {
    let patience = Patience::new();
    loop {
        terminal.settle(PAUSE)?;
        let start = now();
        terminal.press(b".")?;
        let shown = terminal.until_within(Duration::from_secs(3), shows("perimeter"));
        // A space closes the menu in both editors.
        terminal.press(b"\x7f ")?;
        terminal.until(|screen| !shows("perimeter")(screen))?;
        match shown {
            Ok(end) => return Ok(microseconds(start, end)),
            Err(error) => patience.check_without_pause(|| error.to_string()),
        }
    }
}

fn jump_back(terminal: &mut Terminal) -> Result<(), BenchError> {
    terminal.settle(PAUSE)?;
    terminal.press(b"\x0f")?;
    terminal.until(shows("let shape")).map(drop)
}

fn time(terminal: &mut Terminal, keys: &[u8], expected: &str) -> Result<f64, BenchError> {
    terminal.settle(PAUSE)?;
    if shows(expected)(terminal.screen()) {
        return Err(BenchError::Wrong(format!(
            "{expected:?} is visible before the key"
        )));
    }
    let start = now();
    terminal.press(keys)?;
    Ok(microseconds(start, terminal.until(shows(expected))?))
}

fn shows(text: &str) -> impl Fn(&Screen) -> bool {
    move |screen| screen.find(text).is_some()
}

fn microseconds(start: Instant, end: Instant) -> f64 {
    end.saturating_duration_since(start).as_secs_f64() * 1e6
}
