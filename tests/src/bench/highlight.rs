//! The cost and latency of highlighting, beside Helix and beside apex without tools.
//!
//! Each editor opens a committed Rust file. Helix runs without language servers or automatic pairs.

use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use portable_pty::CommandBuilder;

use super::keys::{LETTERS, SILENCE, SOURCE, START, built, time_letter};
use super::stats::{Samples, now};
use super::table::{Table, figure, ratio};
use super::terminal::Terminal;
use super::{BenchError, helix};
use crate::harness::screen::Screen;
use crate::harness::{Home, Peer};

/// Deleting the `x` turns a name into a literal, which gets the colour of `false`.
const FIRST_LINE: &str = "fn probe() { (false, truex, name_); }\n";
const HELIX_CONFIG: &str =
    "[editor]\nauto-pairs = false\nauto-completion = false\nlsp.enable = false\n";
const TOOLS: [&str; 3] = ["syntax", "find", "git"];
const RIGHT: &[u8] = b"\x1b[C";
/// Longer than a frame of Helix, which would otherwise delay its next one.
const KEY_PAUSE: Duration = Duration::from_millis(40);

#[derive(Clone, Copy, PartialEq, Eq)]
enum Editor {
    WithTools,
    WithoutTools,
    Helix,
}

/// Times in microseconds.
#[derive(Default)]
struct Figures {
    open: Samples,
    open_next: Samples,
    paint: Samples,
    recolour: Samples,
    journal_bytes: Samples,
}

/// Measures files made of each number of copies of rope.rs.
///
/// # Errors
/// An editor does not show the keys or the colours.
pub fn run(copies: &[usize], rounds: usize, keys: usize) -> Result<Table, BenchError> {
    let columns = [
        "work",
        "apex",
        "no tools",
        "Helix",
        "apex/no tools",
        "apex/Helix",
    ];
    let mut table = Table::new("highlight: medians with syntax, find and git on", &columns);
    for &count in copies {
        let source = FIRST_LINE.to_owned() + &SOURCE.repeat(count);
        let mut all: [Figures; 3] = Default::default();
        for _ in 0..rounds {
            let editors = [Editor::WithTools, Editor::WithoutTools, Editor::Helix];
            for (editor, figures) in editors.into_iter().zip(&mut all) {
                if editor != Editor::Helix || helix::program().is_some() {
                    round(editor, &source, keys, figures)?;
                }
            }
        }
        let mut row = |work: &str, samples: fn(&Figures) -> &Samples| {
            let [own, plain, peer] = all.each_ref().map(|figures| samples(figures).median());
            let work = format!("{count} x rope.rs: {work}");
            let cells = [
                work,
                figure(own),
                figure(plain),
                figure(peer),
                ratio(own, plain),
                ratio(own, peer),
            ];
            table.row(cells.map(|cell| {
                if cell.starts_with("NaN") {
                    "-".into()
                } else {
                    cell
                }
            }));
        };
        row("key to paint, µs", |figures| &figures.paint);
        row("start to colours, µs", |figures| &figures.open);
        row("next file to colours, µs", |figures| &figures.open_next);
        row("key to new colours, µs", |figures| &figures.recolour);
        row("journal bytes from tools", |figures| &figures.journal_bytes);
    }
    table.remark("targets for key to paint: 1.25x of no tools, and 0.2x of Helix");
    table.remark("targets for colours: 0.2x of Helix at the start, and 1.5x after a key");
    table.remark("the start includes a new daemon, which finds the compiled tools in its cache");
    table.remark("the next file is opened by a new UI, while the daemon keeps running");
    if helix::program().is_none() {
        table.remark("Helix is not installed");
    }
    Ok(table)
}

fn prepare(editor: Editor, home: &Home, source: &str) -> PathBuf {
    let path = home.file("rope.rs", source.as_bytes());
    home.commit_files();
    if editor == Editor::WithTools {
        home.ok(&["trust"]);
        home.ok(&["new", "main"]);
        for tool in TOOLS {
            home.add_tool(tool);
            home.wait_tool(tool, |tool| tool["state"] == "running");
        }
        home.ok(&["daemon", "stop"]);
    }
    path
}

fn command(editor: Editor, home: &Home, path: &Path) -> Result<CommandBuilder, BenchError> {
    if editor == Editor::Helix {
        return helix::command(home, HELIX_CONFIG, path);
    }
    Ok(CommandBuilder::from_argv(vec![
        built("apex")?.into(),
        path.into(),
    ]))
}

fn round(
    editor: Editor,
    source: &str,
    keys: usize,
    figures: &mut Figures,
) -> Result<(), BenchError> {
    let home = Home::new();
    let command = command(editor, &home, &prepare(editor, &home, source))?;
    let has_colours = editor != Editor::WithoutTools;
    let start = now();
    let mut terminal = Terminal::spawn_for(&home, command)?;
    let shown = terminal.until(|screen| is_literal(screen) == Some(!has_colours))?;
    if has_colours {
        figures.open.push(microseconds(start, shown));
    }
    terminal.settle(START)?;
    if editor == Editor::Helix {
        terminal.press(b"i")?;
    }
    terminal.press(&RIGHT.repeat("fn probe() { (false, truex".len()))?;
    terminal.settle(SILENCE * 10)?;
    if has_colours {
        recolour(&mut terminal, keys, &mut figures.recolour)?;
    }
    if editor == Editor::WithTools {
        figures
            .journal_bytes
            .push(journal_bytes(&home, &mut terminal)?);
    }
    terminal.press(&RIGHT.repeat(", name_".len()))?;
    for &letter in LETTERS.iter().cycle().take(keys) {
        terminal.settle(KEY_PAUSE)?;
        time_letter(&mut terminal, (letter, letter), &mut figures.paint)?;
    }
    if has_colours {
        if editor == Editor::WithTools {
            // Put and Exit.
            terminal.press(b"\x13\x11")?;
            terminal.settle(START)?;
        }
        drop(terminal);
        figures.open_next.push(open_next(editor, &home, source)?);
    }
    Ok(())
}

fn open_next(editor: Editor, home: &Home, source: &str) -> Result<f64, BenchError> {
    let path = home.file("next.rs", source.replacen("probe", "another", 1).as_bytes());
    let command = command(editor, home, &path)?;
    let start = now();
    let shown = Terminal::spawn_for(home, command)?.until(|screen| {
        // The cursor is on the `f` of `fn`.
        screen.find("fn another").is_some()
            && screen.colour_of("n another") != screen.colour_of("another")
    })?;
    Ok(microseconds(start, shown))
}

fn is_literal(screen: &Screen) -> Option<bool> {
    Some(screen.colour_of("true")? == screen.colour_of("false")?)
}

/// Deletes and retypes the `x`.
fn recolour(terminal: &mut Terminal, keys: usize, samples: &mut Samples) -> Result<(), BenchError> {
    for key in b"\x7fx".repeat(keys / 2) {
        terminal.settle(KEY_PAUSE)?;
        let start = now();
        terminal.press(&[key])?;
        let end = terminal.until(|screen| is_literal(screen) == Some(key != b'x'))?;
        samples.push(microseconds(start, end));
    }
    Ok(())
}

/// Returns the size of the entries that the keys themselves did not make while colours changed.
fn journal_bytes(home: &Home, terminal: &mut Terminal) -> Result<f64, BenchError> {
    let mut peer = Peer::follow(home);
    let path = home.files().join("rope.rs");
    peer.wait_buffer(&path, |_| true);
    let (first, version) = (peer.records.len(), peer.version(&path).unwrap_or_default());
    recolour(terminal, 6, &mut Samples::default())?;
    peer.wait_buffer(&path, |buffer| buffer.version().raw() >= version.raw() + 6);
    let ui = peer.leader(apex_core::ids::Shard::Layout);
    let others = peer.records[first..]
        .iter()
        .filter(|record| record.entry.origin.is_some() || Some(record.entry.attachment) != ui);
    Ok(others.map(|record| record.bytes.len()).sum::<usize>() as f64)
}

fn microseconds(start: Instant, end: Instant) -> f64 {
    end.saturating_duration_since(start).as_secs_f64() * 1e6
}
