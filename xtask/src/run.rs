//! `cargo xtask run`: builds and starts apex from this checkout, with its tools.

use std::ffi::OsString;

use crate::ChoreError;
use crate::dist;
use crate::files;
use crate::guests;
use crate::process::Step;
use crate::say::say;

/// The capability to run programs, as a manifest spells it.
const RUNS_PROGRAMS: &str = "\"process.run\"";

/// Builds apex, grants the bundled tools their permissions, and replaces this process with `apex`.
///
/// A tool that the user has denied stays denied, and only the user lets a tool run programs.
pub(crate) fn run(files: &[OsString]) -> Result<(), ChoreError> {
    // Set-up may ask a question or fail, so it comes before the long build.
    let tools = guests::build_bundled()?;
    let program = dist::programs()?.join("apex");
    let plugins = files::root().join("plugins");
    let apex = || Step::new(&program).env("APEX_PLUGINS", &plugins);
    let table = apex().arg("tools").output().unwrap_or_default();
    for tool in &tools {
        let manifest = files::read_or_empty(&plugins.join(format!("{tool}.toml")))?;
        match state_of(tool, &table) {
            None => say(&format!(
                "the running daemon does not have {tool}; run `apex daemon stop` and try again"
            )),
            Some("waiting") if manifest.contains(RUNS_PROGRAMS) => say(&format!(
                "{tool} runs other programs; allow that with `apex tool grant {tool}`"
            )),
            Some("waiting") => {
                if let Err(error) = apex().words("tool grant").arg(tool).run() {
                    say(&format!("{tool} will not run: {error}"));
                }
            }
            Some(_) => {}
        }
    }
    Err(files.iter().fold(apex(), Step::arg).replace_us().into())
}

/// Returns a tool's state from the output of `apex tools`.
fn state_of<'a>(tool: &str, table: &'a str) -> Option<&'a str> {
    table.lines().find_map(|row| {
        let mut cells = row.split_whitespace();
        (cells.next()? == tool).then(|| cells.next())?
    })
}
