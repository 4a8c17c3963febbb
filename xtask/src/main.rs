//! The project's own chores: building the tools, running apex from the checkout, testing,
//! measuring, packing.
//!
//! It depends on only a few small crates, so that it builds quickly. It installs what a chore
//! needs and says what it does; everything that it starts is shown before.

use std::ffi::OsString;
use std::fmt;
use std::path::PathBuf;
use std::process::ExitCode;

mod say;

mod stages;

mod process;

mod parallel;

mod files;

mod toolchain;

mod daily;

mod languages;

mod guests;

mod outside;

mod cache;

mod notices;

mod cross;

mod web;

mod browser;

mod lint;

mod dist;

mod release;

mod run;

mod bench;

mod quick;

mod simulate;

mod checks;

use files::FileError;
use guests::{GuestError, Profile};
use process::ProcessError;
use say::say;

/// The chores, as `help` shows them.
const CHORES: &str = "the tasks are
  run [FILE[:ADDR]...]   build apex and open the files, while the tools build in the background
  run --quick [FILE...]  the same, on an unoptimized build that compiles sooner and runs slower
  run web start          also build the gateway and the page, and serve the session to a browser
  test                   check the Rust code and the bundled tools, as far as they have changed
  test --all             check all of that, the browser, other languages and outside programs
  test --quick [FILTER]  only some tests; FILTER is a part of their names, after one optional
                         prefix: config: core: history: host: tools: model: ui: misc: all:
                         setup: web:
  test --long [PART...]  slow checks; the parts are docs, models, simulator-1, simulator-2,
                         simulator-3, simulator-4, editing, programs, pressure, browser, languages,
                         servers, running, agents, recipes, catalogue, wasmtime, install, static,
                         ssh, upgrade, portable, macos, costs
  vectors FILE.jsonl...  run cases of the Edit command language, and name those that fail
  sim [--seeds N] [--from S] [--seed S] [--tell] [--off KIND] [--only KIND] [--shrink] [--canaries]
                         run simulations, and show those that fail
  bench [NAME...]        run benchmarks
  costs [--record]       compare growth, memory and code size with the record, or write it
  plugins [NAME...]      build the named tools in plugins/, or all tools
  plugins --quick        build the tools in Rust, also those for tests, with little optimization
  web [--quick]          build the browser page in target/web; --quick does not optimize it
  lint                   run the linters and type checkers for tools, scripts, workflows and page
  notices                check the licences of dependencies, and write target/LICENSE-THIRD-PARTY
  install [--prefix DIR] build apex and install it (default: ~/.local)
  uninstall [--prefix DIR]
                         remove the installed files; sessions and settings are kept
  dist [--out DIR]       write a relocatable archive and its checksum (default: target/dist)
  dist --target ARCH     the same, linked statically for any Linux on x86_64 or aarch64
  release TAG --check    check that the tag is v and the version, and that the changelog has it
  release TAG [--out DIR] [--address URL]
                         check it, and write both static archives, checksums, notes and an
                         installer that downloads from URL (default DIR: target/dist/TAG)";

/// Why a chore was not done.
#[derive(Debug)]
enum ChoreError {
    /// There is no such chore, or it takes no such argument.
    Words(String),
    /// Another program failed.
    Process(ProcessError),
    /// A file could not be read or written.
    File(FileError),
    /// The tools were not built.
    Guest(GuestError),
    /// These checks failed.
    Failed(Vec<String>),
    /// No area has the tests of the program with this source file.
    NoArea(PathBuf),
    /// A table names tests that start so, and there are none.
    NoTest(&'static str),
    /// Something other than an earlier distribution is where the new one goes.
    InTheWay(PathBuf),
    /// A dependency has no accepted licence, or its notice cannot be generated.
    Licence(String),
    /// A tag, an address or an archive cannot be released.
    Release(String),
}

fn main() -> ExitCode {
    let args: Vec<OsString> = std::env::args_os().skip(1).collect();
    match chore(&args) {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            say(&error.to_string());
            ExitCode::FAILURE
        }
    }
}

fn chore(args: &[OsString]) -> Result<(), ChoreError> {
    let (name, rest) = match args {
        [] => ("help".into(), args),
        [name, rest @ ..] => (name.to_string_lossy(), rest),
    };
    match (&*name, rest) {
        ("run", files) => run::run(files),
        (run::BACKGROUND_TASK, [apex]) => run::provide_tools(apex.as_ref(), Profile::Optimized),
        (run::BACKGROUND_TASK, [apex, _quick]) => run::provide_tools(apex.as_ref(), Profile::Daily),
        ("test", []) => checks::run(false),
        ("test", [flag]) if flag == "--all" => checks::run(true),
        ("test", [flag, parts @ ..]) if flag == "--long" => checks::run_long(parts),
        ("test", [flag]) if flag == "--quick" => quick::run(""),
        ("test", [flag, filter]) if flag == "--quick" => quick::run(&filter.to_string_lossy()),
        ("vectors", files @ [_, ..]) => simulate::vectors(files),
        ("sim", words) => simulate::sim(words),
        ("bench", names) => bench::run(names),
        ("costs", []) => bench::costs(""),
        ("costs", [flag]) if flag == "--record" => bench::costs("--record"),
        ("plugins", []) => Ok(guests::build_all()?),
        ("plugins", [flag]) if flag == "--quick" => Ok(guests::build_in_rust()?),
        ("plugins", names) => Ok(guests::build_named(Profile::Optimized, names)?),
        ("web", []) => web::build().map(drop),
        ("web", [flag]) if flag == "--quick" => web::build_quick().map(drop),
        ("lint", []) => lint::run(),
        ("notices", []) => notices::run(),
        ("dist", options) => dist::run(options),
        ("release", []) => Err(ChoreError::Words("`release` needs a tag".into())),
        ("release", [tag, flag]) if flag == "--check" => {
            release::check(&tag.to_string_lossy()).map(drop)
        }
        ("release", [tag, options @ ..]) => release::run(&tag.to_string_lossy(), options),
        ("install", options) => dist::install(options),
        ("uninstall", options) => dist::uninstall(options),
        ("help" | "--help" | "-h", _) => {
            say(CHORES);
            Ok(())
        }
        ("test" | "web" | "lint" | "notices" | "costs", [extra, ..]) => Err(ChoreError::Words(
            format!("`{name}` does not accept `{}`", extra.display()),
        )),
        _ => Err(ChoreError::Words(format!("unknown task `{name}`"))),
    }
}

impl From<ProcessError> for ChoreError {
    fn from(error: ProcessError) -> Self {
        Self::Process(error)
    }
}

impl From<FileError> for ChoreError {
    fn from(error: FileError) -> Self {
        Self::File(error)
    }
}

impl From<GuestError> for ChoreError {
    fn from(error: GuestError) -> Self {
        Self::Guest(error)
    }
}

impl fmt::Display for ChoreError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Words(words) => write!(f, "{words}; {CHORES}"),
            Self::Process(error) => error.fmt(f),
            Self::File(error) => error.fmt(f),
            Self::Guest(error) => error.fmt(f),
            Self::Failed(jobs) => write!(f, "these checks failed: {}", jobs.join(", ")),
            Self::NoArea(source) => write!(
                f,
                "no area has the tests of {}; add them in xtask/src/checks/areas.rs",
                source.display()
            ),
            Self::NoTest(start) => write!(
                f,
                "no test's name starts with `{start}`; correct it in xtask/src/checks/areas.rs or \
                 xtask/src/outside.rs"
            ),
            Self::Licence(problem) | Self::Release(problem) => f.write_str(problem),
            Self::InTheWay(path) => {
                write!(
                    f,
                    "{} already exists; move it, or use --out",
                    path.display()
                )
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn words(line: &str) -> String {
        let args: Vec<OsString> = line.split_whitespace().map(OsString::from).collect();
        chore(&args).expect_err("these are no chores").to_string()
    }

    #[test]
    fn what_is_no_chore_is_told_with_those_that_are() {
        assert!(words("fly").starts_with("unknown task `fly`; the tasks are\n  run "));
        assert!(words("test --short").starts_with("`test` does not accept `--short`; "));
        assert!(words("dist tidy").starts_with("`dist` accepts only `--out DIR` and "));
        assert!(words("dist --out=a --target").starts_with("`dist` accepts only "));
        assert!(words("dist --out a --target=mips").contains("`mips`; use x86_64 or aarch64"));
        assert_eq!(words("plugins fly"), "there is no tool in plugins/fly");
    }
}
