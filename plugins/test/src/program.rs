//! Starts a runner with one of the command lines that the manifest allows.

use apex_sdk::program::Program;
use apex_sdk::{Error, Result, files, programs};
use runners::{Setup, disk};

const LAUNCHER: [&str; 3] = ["python3", "-c", include_str!("launcher.py")];

pub fn check_trust(setup: &Setup) -> Result {
    let words = direct(setup).unwrap_or_else(|| LAUNCHER.map(String::from).into());
    programs::is_installed(&words, &setup.directory).map(drop)
}

/// Fails unless the runner is installed.
pub fn check(setup: &Setup) -> Result {
    let is_installed = |words: &[String]| programs::is_installed(words, &setup.directory);
    let direct = direct(setup);
    if let Some(words) = &direct
        && !is_installed(words)?
    {
        return Err(Error::failed(match setup.package.runner.install.as_str() {
            "" => format!("{} is not installed; add it to PATH", words[0]),
            install => format!("{} is not installed; run `{install}`", words[0]),
        }));
    }
    if (direct.is_none() || !setup.environment.is_empty())
        && !is_installed(&LAUNCHER.map(String::from))?
    {
        let problem = "python3 is needed to apply .vscode/settings.json; install it";
        return Err(Error::failed(problem));
    }
    Ok(())
}

/// Returns the id of the process.
pub fn start(setup: &Setup, arguments: &[String]) -> Result<u64> {
    let runner = match direct(setup).filter(|_| setup.environment.is_empty()) {
        Some(words) => Program::new(&[], &setup.directory).arguments(&words),
        None => {
            let variables = setup.environment.iter();
            let input = String::from_iter(variables.map(|(name, it)| format!("{name}={it}\0")));
            let launcher = Program::new(&LAUNCHER, &setup.directory).input(input.as_bytes());
            let launcher = launcher.arguments(&[files::root(&setup.directory)?]);
            launcher.arguments(&setup.command).arguments(&setup.options)
        }
    };
    Ok(runner.arguments(arguments).start_contained()?.release())
}

/// Returns the command with its options, unless only the launcher can start its interpreter.
fn direct(setup: &Setup) -> Option<Vec<String>> {
    let mut words = [&setup.command[..], &setup.options].concat();
    if words[0] != setup.package.runner.command[0] {
        let python = words.first().filter(|it| it.ends_with("/bin/python"))?;
        // A manifest must name its programs, and env would take a path with `=` for a variable.
        let mut above = disk::ancestors(&setup.directory).enumerate();
        let relative =
            above.find_map(|(count, it)| Some("../".repeat(count) + disk::inside(it, python)?));
        let relative = relative.filter(|it| !it.contains('=') && it.ends_with("/bin/python"))?;
        words.splice(..1, ["env".into(), relative]);
    }
    Some(words)
}
