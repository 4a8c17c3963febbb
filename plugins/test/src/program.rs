//! Starts a runner as a shell in one of apex's terminals would.

use apex_sdk::program::Program;
use apex_sdk::{Error, Result, programs};
use runners::{Extent, Setup};

/// A tool's programs get `dumb`, and tests of prompts and colours then take other paths.
const TERMINAL: &str = "xterm-256color";
const MOCHA_REPORTER: &str = "{mocha-reporter}";
/// Stores its input in the user's cache, and prints the path. Other runs may be reading the file.
const STORE_SCRIPT: &str = r#"folder=${XDG_CACHE_HOME:-$HOME/.cache}/apex/test
mkdir -p "$folder" && cat >"$folder/$$" && mv "$folder/$$" "$folder/$0" && echo "$folder/$0""#;

/// Fails unless the runner, or the package manager that starts it, is installed.
pub fn check(setup: &Setup) -> Result {
    let words = setup.words(&[], Extent::Runner);
    let program = &words[0];
    if programs::is_installed(&words[..1], &setup.directory)? {
        return Ok(());
    }

    let runner = &setup.package.runner;
    let advice = match runner.install.as_str() {
        install if !install.is_empty() && *program == runner.command[0] => {
            format!("run `{install}`")
        }
        _ => "add it to PATH".into(),
    };
    Err(Error::failed(format!(
        "{program} is not installed; {advice}"
    )))
}

/// Gives mocha its reporter, which it can only load from a file.
pub async fn store_reporter(setup: &mut Setup) -> Result {
    let mut options = setup.options.iter_mut();
    let Some(option) = options.find(|word| word.contains(MOCHA_REPORTER)) else {
        return Ok(());
    };

    let store = Program::new(&["sh", "-c", STORE_SCRIPT, "mocha.cjs"], &setup.directory);
    let path = store.input(include_bytes!("for_mocha.cjs")).text().await?;
    *option = option.replace(MOCHA_REPORTER, &path);
    Ok(())
}

/// Returns the id of the process.
pub fn start(setup: &Setup, words: &[String]) -> Result<u64> {
    let mut variables = setup.environment.clone();
    variables.entry("TERM".into()).or_insert(TERMINAL.into());
    variables.insert("PWD".into(), setup.directory.clone());

    let runner = Program::new(&[], &setup.directory).arguments(words);
    let runner = runner.variables(&Vec::from_iter(variables));
    Ok(runner.start_contained()?.release())
}
