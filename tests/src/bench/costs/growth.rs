//! How the work of the daemon and a UI grows with the session. It is counted in instructions, by
//! valgrind, which needs no hardware counters.
//!
//! Valgrind presents another processor, so tools are compiled again under it. That is quick enough
//! only for a small one, so `tidy` stands for all.

use std::ffi::OsString;
use std::fs::{self, File};
use std::path::Path;
use std::time::Duration;

use portable_pty::CommandBuilder;

use crate::bench::BenchError;
use crate::bench::keys::{LETTERS, SIGN, built, is_installed, long_file};
use crate::bench::large::QUIET;
use crate::bench::processes::{run, wait_idle};
use crate::bench::terminal::Terminal;
use crate::harness::Home;
use crate::harness::home::Daemon;

/// The bytes of the edited file, and the number of other open files, at scale 1.
const FILE_LEN: usize = 100_000;
const FILE_COUNT: usize = 10;
/// Keys and opens are counted in rounds. The cheapest leaves out work that a timer starts.
const ROUND_COUNT: usize = 3;
/// How long both programs sleep between two inputs, so that they never handle two together.
const PAUSE: Duration = Duration::from_millis(30);
/// The library that lets the programs run under valgrind.
const PRELOAD: &str = "vdso.so";
const F8: &str = "\x1b[19~";

/// Each kind of work, with a figure for the daemon and one for the UI.
type Figures = [(&'static str, [f64; 2]); 3];

/// Returns the factors by which the instructions grow at ten times the size.
pub(super) fn measure() -> Result<Figures, BenchError> {
    let small = count_instructions(1)?;
    let mut growth = count_instructions(10)?;

    for ((_, [daemon, ui]), (_, [small_daemon, small_ui])) in growth.iter_mut().zip(small) {
        *daemon /= small_daemon;
        *ui /= small_ui;
    }
    Ok(growth)
}

fn count_instructions(scale: usize) -> Result<Figures, BenchError> {
    if !is_installed("valgrind") {
        let message = "valgrind is not installed; `cargo xtask costs` installs it";
        return Err(BenchError::Terminal(message.into()));
    }
    let home = Home::new();
    compile_library(&home)?;
    compile_tool(&home)?;
    let mut open = vec!["open".to_owned()];
    for number in 0..FILE_COUNT * scale {
        let path = home.file(&format!("{number}.txt"), b"text\n");
        open.push(path.display().to_string());
    }
    long_file(&home, "edited.txt", FILE_LEN * scale)?;
    let mut counted = Counted::start(&home, "edited.txt")?;
    let start = counted.take(QUIET)?;

    home.ok(&open);
    counted.press(&format!("{F8}New edited.txt\r"), SIGN)?;
    // The first key also changes the tag.
    let mut line = String::from("#");
    counted.press(&line, &format!("#{SIGN}"))?;
    let key = counted.cheapest(|counted, _| {
        LETTERS.into_iter().try_for_each(|letter| {
            line.push(letter);
            counted.press(&letter.to_string(), &line)
        })
    })?;
    let key = key.map(|round| round / LETTERS.len() as f64);

    let open = counted.cheapest(|counted, number| {
        let text = format!("opened as number {number}");
        home.file(&format!("new{number}.txt"), text.as_bytes());
        counted.press(&format!("{F8}New new{number}.txt\r"), &text)
    })?;
    Ok([("a start", start), ("a key", key), ("an open", open)])
}

/// Makes [`PRELOAD`].
fn compile_library(home: &Home) -> Result<(), BenchError> {
    let source = home.file("vdso.c", include_bytes!("vdso.c"));
    let mut compiler = home.program(Path::new("cc"), &["-shared", "-fPIC", "-o"]);
    run(compiler.arg(home.path().join(PRELOAD)).arg(source)).map(drop)
}

/// Grants the tool, and puts its code for valgrind's processor in the cache.
fn compile_tool(home: &Home) -> Result<(), BenchError> {
    home.add_tidy();
    home.ok(&["daemon", "stop"]);
    let mut check = home.program(Path::new("valgrind"), &["-q", "--tool=none"]);
    check.env("LD_PRELOAD", home.path().join(PRELOAD));
    check.arg(built("apexd")?).arg("check");
    run(check.arg(home.plugins().join("tidy.wasm"))).map(drop)
}

/// A daemon and a UI that run under valgrind.
struct Counted<'a> {
    home: &'a Home,
    ui: Terminal,
    daemon: Daemon,
    dump_count: usize,
}

impl<'a> Counted<'a> {
    fn start(home: &'a Home, file: &str) -> Result<Self, BenchError> {
        let directory = home.path().display();
        let options = [
            "--tool=callgrind".to_owned(),
            format!("--callgrind-out-file={directory}/counts.%p"),
            format!("--log-file={directory}/valgrind.%p"),
            format!("--vgdb-prefix={directory}/vgdb"),
        ]
        .map(OsString::from);
        let path = home.runtime().join("apexd.log");
        let log = File::create(&path).map_err(|error| BenchError::Read(path, error))?;
        let mut daemon = home.program(Path::new("valgrind"), &options);
        daemon.env("LD_PRELOAD", home.path().join(PRELOAD));
        daemon.arg(built("apexd")?).stderr(log);
        daemon.arg("--plugins").arg(home.plugins());
        let daemon = Home::start(daemon);
        let mut ui = CommandBuilder::new("valgrind");
        ui.env("LD_PRELOAD", home.path().join(PRELOAD));
        ui.args(&options);
        ui.arg(built("apex")?);
        ui.arg(file);
        let mut ui = Terminal::spawn_for(home, ui)?;
        ui.until(|screen| screen.find(SIGN).is_some())?;
        Ok(Self {
            home,
            ui,
            daemon,
            dump_count: 0,
        })
    }

    fn press(&mut self, keys: &str, shown: &str) -> Result<(), BenchError> {
        wait_idle(&[self.daemon.pid(), self.ui.pid()?], PAUSE)?;
        self.ui.settle(Duration::from_millis(1))?;
        self.ui.press(keys.as_bytes())?;
        self.ui.until(|screen| screen.find(shown).is_some())?;
        Ok(())
    }

    fn cheapest(
        &mut self,
        mut round: impl FnMut(&mut Self, usize) -> Result<(), BenchError>,
    ) -> Result<[f64; 2], BenchError> {
        let mut least = [f64::INFINITY; 2];
        for number in 0..ROUND_COUNT {
            // After a pause, the file history stores the text of the last round.
            self.take(QUIET)?;
            round(self, number)?;
            let [daemon, ui] = self.take(PAUSE)?;
            least = [least[0].min(daemon), least[1].min(ui)];
        }
        Ok(least)
    }

    /// Waits until the programs are idle, and returns their counts since the last call.
    fn take(&mut self, quiet: Duration) -> Result<[f64; 2], BenchError> {
        let pids = [self.daemon.pid(), self.ui.pid()?];
        wait_idle(&pids, quiet)?;
        self.dump_count += 1;
        Ok([self.dump(pids[0])?, self.dump(pids[1])?])
    }

    fn dump(&self, pid: u32) -> Result<f64, BenchError> {
        let directory = self.home.path();
        let prefix = format!("--vgdb-prefix={}/vgdb", directory.display());
        let arguments = [prefix, format!("--pid={pid}"), "dump".into()];
        run(&mut self.home.program(Path::new("vgdb"), &arguments))?;
        instruction_count(&directory.join(format!("counts.{pid}.{}", self.dump_count)))
    }
}

/// Returns the total in one of callgrind's files.
fn instruction_count(path: &Path) -> Result<f64, BenchError> {
    let text = fs::read_to_string(path).map_err(|error| BenchError::Read(path.into(), error))?;
    let total = text.lines().find_map(|line| line.strip_prefix("totals: "));
    let total = total.and_then(|total| total.trim().parse().ok());
    total.ok_or_else(|| BenchError::Wrong("valgrind has counted nothing".into()))
}
