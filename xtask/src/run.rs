//! `cargo xtask run`: builds and starts apex from this checkout, with its tools.

use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::time::Duration;

use crate::ChoreError;
use crate::daily;
use crate::dist;
use crate::files;
use crate::guests::{self, Profile};
use crate::process::Step;
use crate::say::say;
use crate::web;

/// The internal task that runs [`provide_tools`].
pub(crate) const BACKGROUND_TASK: &str = "provide-tools";
/// The tools that are built first, because the user misses them soonest.
const FIRST: [&str; 2] = ["find", "syntax"];
const SLOW: &str = "this is the slow build; `cargo xtask run daemon restart` optimizes it";

/// Builds apex and replaces this process with it. The tools are built in the background.
pub(crate) fn run(arguments: &[OsString]) -> Result<(), ChoreError> {
    let (is_quick, files) = match arguments {
        [flag, files @ ..] if flag == "--quick" => (true, files),
        files => (false, files),
    };
    if let Err(error) = guests::set_up() {
        say(&format!("{error}; some tools will be missing"));
    }
    // Only the browser needs the gateway and the page, which take minutes to build.
    let has_page = files.windows(2).any(|words| words == ["web", "start"]);
    let programs = match (is_quick, has_page) {
        (true, _) => build_quick(has_page)?,
        (false, true) => dist::programs_and_page()?.0,
        (false, false) => dist::programs()?,
    };
    let program = programs.join("apex");
    // Started from the background task, the daemon would inherit its low priority.
    apex(&program).words("daemon start").output()?;
    let xtask = std::env::args_os().next().unwrap_or_default();
    Step::new("nice")
        .arg(xtask)
        .arg(BACKGROUND_TASK)
        .arg(&program)
        .words(if is_quick { "--quick" } else { "" })
        .start_in_background(&log())?;
    Err(files
        .iter()
        .fold(apex(&program), Step::arg)
        .replace_us()
        .into())
}

fn build_quick(has_page: bool) -> Result<PathBuf, ChoreError> {
    say(SLOW);
    if has_page {
        web::build_quick()?;
    }
    let programs = if has_page {
        daily::PROGRAMS
    } else {
        daily::EDITOR
    };
    daily::build_slow(programs)
}

/// Builds the bundled tools. The daemon loads each as soon as it is built.
pub(crate) fn provide_tools(program: &Path, profile: Profile) -> Result<(), ChoreError> {
    let notify = |text: &str| {
        say(text);
        apex(program).arg("notify").arg(text).succeeds()
    };
    if profile == Profile::Daily && await_session(program) {
        notify(SLOW);
    }
    let mut tools = guests::bundled_names()?;
    tools.sort_by_key(|tool| !FIRST.contains(&tool.as_str()));
    for tool in tools {
        if let Err(error) = guests::build_named(profile, &[tool.clone().into()]) {
            say(&error.to_string());
            notify(&format!("cannot build {tool}; see {}", log().display()));
        } else if tool != guests::ENGINE && apex(program).arg("status").succeeds() {
            // Unlike `status`, `tools` would start a daemon that the user has stopped.
            let table = apex(program).arg("tools").output()?;
            let mut names = table
                .lines()
                .filter_map(|row| row.split_whitespace().next());
            if !names.any(|name| name == tool) {
                notify("this daemon uses other tools; run `cargo xtask run daemon restart`");
            }
        }
    }
    Ok(())
}

/// Returns whether the UI has opened its session within a few seconds. A command such as
/// `run --quick ls` opens none.
#[expect(clippy::disallowed_methods, reason = "nothing signals a new session")]
fn await_session(program: &Path) -> bool {
    (0..25).any(|_| {
        std::thread::sleep(Duration::from_millis(200));
        apex(program).arg("status").succeeds()
    })
}

fn apex(program: &Path) -> Step {
    Step::new(program).env("APEX_PLUGINS", files::root().join("plugins"))
}

fn log() -> PathBuf {
    files::target().join("tools.log")
}
