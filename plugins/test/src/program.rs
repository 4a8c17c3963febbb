//! Starts a runner, with the package's own interpreter and with a reporter if it needs one.

use apex_sdk::program::Program;
use apex_sdk::{Error, Result, programs};
use percent_encoding::{NON_ALPHANUMERIC, utf8_percent_encode};
use runners::{Package, disk};

/// Fails unless the runner is installed and its project is trusted.
pub fn check(package: &Package) -> Result {
    let words = command(package);
    if programs::is_installed(&words, &package.directory)? {
        return Ok(());
    }
    Err(Error::failed(match package.runner.install.as_str() {
        "" => format!("{} is not installed; add it to PATH", words[0]),
        install => format!("{} is not installed; run `{install}`", words[0]),
    }))
}

/// Returns the id of the process.
pub fn start(package: &Package, arguments: &[String]) -> Result<u64> {
    let runner = Program::new(&[], &package.directory).arguments(&command(package));
    Ok(runner.arguments(arguments).start_contained()?.release())
}

fn command(package: &Package) -> Vec<String> {
    let mut words = package.runner.command.clone();
    // The final "...".
    words.pop();
    words.extend(package.runner.options.iter().map(|it| with_reporter(it)));
    if words.starts_with(&["python3".into(), "-c".into()])
        && let Some(python) = runners::python(&package.directory)
    {
        // A manifest must name its programs, and env would take a path with `=` for a variable.
        let mut above = disk::ancestors(&package.directory).enumerate();
        let relative =
            above.find_map(|(count, it)| Some("../".repeat(count) + disk::inside(it, &python)?));
        words.splice(..1, ["env".into(), relative.unwrap_or(python)]);
    }
    words
}

/// The reporters travel in the command line, so that nothing is written to the project.
fn with_reporter(word: &str) -> String {
    let vitest = utf8_percent_encode(include_str!("reporters/for_vitest.js"), NON_ALPHANUMERIC);
    word.replace(
        "{vitest-reporter}",
        &format!("data:text/javascript,{vitest}"),
    )
    .replace("{pytest-reporter}", include_str!("reporters/for_pytest.py"))
}
