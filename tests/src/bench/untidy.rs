//! The work for a key in a session like a user's: a repository, all tools, an unread warning, a
//! terminal and vim keys.

use std::fs;
use std::path::{Path, PathBuf};
use std::time::Duration;

use portable_pty::CommandBuilder;

use super::BenchError;
use super::keys::{LETTERS, SIGN, START, built, source_file, start_bundled_tools};
use super::processes::{run, wait_idle, wake_counts, written_len};
use super::stats::Samples;
use super::terminal::Terminal;
use crate::harness::Home;
use crate::harness::home::Daemon;

/// The columns and rows of a usual screen and of a large one.
pub(super) const SIZES: [(u16, u16); 2] = [(120, 40), (240, 70)];
/// The time between the keys of a fast typist.
const KEY_PAUSE: Duration = Duration::from_millis(100);
/// Longer than any timer that a key starts.
const REST: Duration = Duration::from_secs(5);
/// The function that writes a frame to the terminal.
const WRITE: &str = "apex_client::tui::terminal::Terminal::show";

/// The work of the daemon and of the UI for one key.
#[derive(Clone, Copy, Debug)]
pub(super) struct KeyWork {
    pub(super) wake_ups: [f64; 2],
    pub(super) bytes: [f64; 2],
    /// Those of the daemon.
    pub(super) syncs: f64,
}

/// Each measurement has its own, since a UI that was killed changes the work of the next.
pub(super) struct Session {
    // In this order: the daemon ends before its directories go.
    pub(super) daemon: Daemon,
    pub(super) home: Home,
}

impl Session {
    pub(super) fn start() -> Result<Self, BenchError> {
        let home = Home::new();
        let shim = library(&home, "syncs", include_bytes!("untidy/syncs.c"))?;
        valgrind_library(&home)?;
        home.file(
            "plain.txt",
            format!("{SIGN}\n{}", "some text\n".repeat(200)).as_bytes(),
        );
        source_file(&home);
        let counter = home.path().join("syncs");
        let daemon = home.daemon_of(|daemon| {
            daemon.env("LD_PRELOAD", shim).env("APEX_SYNCS", counter);
        });
        start_bundled_tools(&home);
        home.ok(&["term", "new", "sh"]);
        Ok(Self { daemon, home })
    }

    /// Opens a file in Insert mode, in a new line in the middle of the screen.
    pub(super) fn open(
        &self,
        wrapper: &[String],
        file: &str,
        size: (u16, u16),
    ) -> Result<Terminal, BenchError> {
        let apex = built("apex")?.display().to_string();
        let arguments = [&apex, "--keys", "vim", file];
        let words = wrapper.iter().map(String::as_str).chain(arguments);
        let command = CommandBuilder::from_argv(words.map(Into::into).collect());
        let mut ui = Terminal::spawn_sized(&self.home, None, command, size)?;
        ui.until(|screen| screen.find(SIGN).is_some())?;
        ui.press(b"gg9jo#")?;
        ui.until(|screen| screen.find(" #").is_some())?;
        self.home.ok(&["notify", "--level", "warning", "unread"]);
        ui.until(|screen| screen.find("unread").is_some())?;
        ui.settle(START)?;
        Ok(ui)
    }

    /// Types in plain text at ten keys a second. The work includes what follows the last key.
    pub(super) fn type_plain_text(self, count: usize) -> Result<KeyWork, BenchError> {
        let mut ui = self.open(&[], "plain.txt", SIZES[0])?;
        let pids = [self.daemon.pid(), ui.pid()?];
        let counter = self.home.path().join("syncs");
        let totals = || {
            wait_idle(&pids, REST)?;
            let syncs = fs::metadata(&counter).map_or(0, |it| it.len());
            let wakes = [wake_counts(pids[0])?, wake_counts(pids[1])?];
            Ok::<_, BenchError>((wakes, [written_len(pids[0])?, written_len(pids[1])?], syncs))
        };
        let ((old_wakes, old_lens, old_syncs), mut line) = (totals()?, String::from("#"));
        for letter in LETTERS.into_iter().cycle().take(count) {
            type_letter(&mut ui, &mut line, letter)?;
            ui.pause(KEY_PAUSE)?;
        }
        let (wakes, lens, syncs) = totals()?;
        let woken = |index: usize| {
            let added = |(thread, count)| count - old_wakes[index].get(thread).unwrap_or(&0);
            wakes[index].iter().map(added).sum()
        };
        let per_key = |total: u64| total as f64 / count as f64;
        Ok(KeyWork {
            wake_ups: [0, 1].map(woken).map(per_key),
            bytes: [0, 1].map(|index| per_key(lens[index] - old_lens[index])),
            syncs: per_key(syncs - old_syncs),
        })
    }

    /// Returns the UI's median instructions for a key in Rust, before its paint and in all.
    pub(super) fn instructions(self, size: (u16, u16)) -> Result<[f64; 2], BenchError> {
        let directory = self.home.path().display();
        let vgdb = format!("--vgdb-prefix={directory}/vgdb");
        let valgrind = [
            "env".to_owned(),
            format!("LD_PRELOAD={directory}/vdso.so"),
            "valgrind".into(),
            "--tool=callgrind".into(),
            format!("--dump-after={WRITE}"),
            format!("--callgrind-out-file={directory}/counts.%p"),
            format!("--log-file={directory}/valgrind.%p"),
            vgdb.clone(),
        ];
        let mut ui = self.open(&valgrind, "bench.rs", size)?;
        let pid = ui.pid()?;
        let path = |number| PathBuf::from(format!("{directory}/counts.{pid}.{number}"));
        let mut taken = 0;
        let mut take = || {
            // A frame that a timer causes must not be taken for the next key's.
            wait_idle(&[self.daemon.pid(), pid], START)?;
            let arguments = [vgdb.clone(), format!("--pid={pid}"), "dump".into()];
            run(&mut self.home.program(Path::new("vgdb"), &arguments))?;
            let paths = (taken + 1..).map(path).take_while(|path| path.exists());
            let counts: Result<Vec<_>, _> = paths.map(|path| instruction_count(&path)).collect();
            counts.inspect(|counts| taken += counts.len())
        };
        take()?;
        let (mut all, mut line) = (<[Samples; 2]>::default(), String::from("#"));
        for letter in LETTERS.repeat(2) {
            type_letter(&mut ui, &mut line, letter)?;
            let counts @ [first, _, ..] = &take()?[..] else {
                return Err(BenchError::Wrong(format!("valgrind has not seen {WRITE}")));
            };
            all[0].push(*first);
            all[1].push(counts.iter().sum());
        }
        ui.until(|screen| screen.find("unread").is_some())?;
        Ok(all.each_ref().map(Samples::median))
    }
}

/// Compiles `vdso.so`, the library that lets the programs run under valgrind.
pub(super) fn valgrind_library(home: &Home) -> Result<PathBuf, BenchError> {
    library(home, "vdso", include_bytes!("untidy/vdso.c"))
}

fn library(home: &Home, name: &str, source: &[u8]) -> Result<PathBuf, BenchError> {
    let path = home.path().join(format!("{name}.so"));
    let mut compiler = home.program(Path::new("cc"), &["-shared", "-fPIC", "-o"]);
    run(compiler
        .arg(&path)
        .arg(home.file(&format!("{name}.c"), source)))?;
    Ok(path)
}

fn type_letter(ui: &mut Terminal, line: &mut String, letter: char) -> Result<(), BenchError> {
    line.push(letter);
    ui.press(letter.to_string().as_bytes())?;
    ui.until(|screen| screen.find(line).is_some()).map(drop)
}

/// Returns the total in one of callgrind's files.
pub(super) fn instruction_count(path: &Path) -> Result<f64, BenchError> {
    let text = fs::read_to_string(path).map_err(|error| BenchError::Read(path.into(), error))?;
    let total = text.lines().find_map(|it| it.strip_prefix("totals: "));
    let total = total.and_then(|it| it.trim().parse().ok());
    total.ok_or_else(|| BenchError::Wrong("valgrind has counted nothing".into()))
}
