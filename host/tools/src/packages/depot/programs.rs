//! Runs a package manager, and links the programs that it has installed.

use std::ffi::OsString;
use std::fs::{self, File};
use std::os::unix::fs::{PermissionsExt as _, symlink};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::{env, io};

use apex_sys::project;

use crate::packages::filters::quoted;
use crate::packages::installs::{Install, Manager, Step};
use crate::permissions::programs::{find, is_program};

/// Returns whether the user lacks any of its programs.
pub(crate) fn is_lacking(install: &Install) -> bool {
    let path = search_path();
    let has = |name: &str| find(name, &path).is_some();

    // Those of rustup are always on `PATH`, even if they only say that they are not installed.
    if install.manager == Manager::Rustup && has(install.manager.program()) {
        let components = rust_components().unwrap_or_default();
        let is_added = |name| components.lines().any(|line| line.starts_with(name));
        return !install.package_names().all(is_added);
    }
    !install.programs.iter().all(|name| has(name))
}

/// Returns a line for each component of the default toolchain, which starts with its name.
fn rust_components() -> Option<String> {
    let usual = || Some(env::home_dir()?.join(".rustup"));
    let home = env::var_os("RUSTUP_HOME")
        .map(PathBuf::from)
        .or_else(usual)?;
    let settings: toml::Table = fs::read_to_string(home.join("settings.toml"))
        .ok()?
        .parse()
        .ok()?;
    let toolchain = home
        .join("toolchains")
        .join(settings.get("default_toolchain")?.as_str()?);
    fs::read_to_string(toolchain.join("lib/rustlib/components")).ok()
}

/// Installs into a directory that does not exist yet, and adds the manager's output to a log.
pub(super) fn install(install: &Install, directory: &Path, log: &Path) -> Result<(), String> {
    let (manager, path) = (install.manager, search_path());
    let program = manager.program();
    if find(program, &path).is_none() {
        return Err(format!(
            "{program} is not on PATH; install {}",
            manager.product()
        ));
    }

    for step in install.steps(directory) {
        let succeeded =
            run(step, &path, log).map_err(|why| format!("cannot run {program}: {why}"))?;
        if !succeeded {
            return Err(format!("{}; see {}", last_words(log), log.display()));
        }
    }

    let bin = directory.join(manager.bin());
    let is_missing = |name: &&String| manager != Manager::Rustup && !is_program(&bin.join(name));
    match install.programs.iter().find(is_missing) {
        Some(name) => Err(format!(
            "it has no program {name}; correct the package's `programs`"
        )),
        None => Ok(()),
    }
}

#[expect(
    clippy::disallowed_methods,
    reason = "this process exists to run these"
)]
fn run(step: Step, path: &OsString, log: &Path) -> io::Result<bool> {
    let output = File::options().append(true).open(log)?;
    let status = Command::new(&step.words[0])
        .args(&step.words[1..])
        .envs(step.variables)
        .env("PATH", path)
        // No project's configuration applies here.
        .current_dir(log.parent().unwrap_or(log))
        .stdin(Stdio::null())
        .stdout(output.try_clone()?)
        .stderr(output)
        .status()?;
    Ok(status.success())
}

/// Returns the line of a log that most likely says what has failed.
fn last_words(log: &Path) -> String {
    let bytes = fs::read(log).unwrap_or_default();
    let text = String::from_utf8_lossy(&bytes);
    let mut lines = text.lines().map(str::trim).filter(|line| !line.is_empty());

    // The name of a library can contain the word too.
    let is_error = |word: &str| word.trim_end_matches(':').eq_ignore_ascii_case("error");
    let error = lines.clone().find(|line| line.split(' ').any(is_error));
    error
        .or_else(|| lines.next_back())
        .unwrap_or("it failed without a message")
        .into()
}

/// Makes `bin` lead to the programs in a directory, each in one step.
pub(super) fn link(install: &Install, directory: &Path, bin: &Path) -> Result<(), String> {
    if install.manager == Manager::Rustup {
        return Ok(());
    }

    let link = |name: &String| {
        let program = directory.join(install.manager.bin()).join(name);
        let new = bin.join(format!(".{name}"));
        drop(fs::remove_file(&new));
        if let Some(activation) = install.activation() {
            let (home, program) = (quoted(directory), quoted(&program));
            fs::write(
                &new,
                format!("#!/bin/sh\nhome={home}\n{activation}\nexec {program} \"$@\"\n"),
            )?;
            fs::set_permissions(&new, fs::Permissions::from_mode(0o700))?;
        } else {
            symlink(program, &new)?;
        }
        fs::rename(new, bin.join(name))
    };
    install
        .programs
        .iter()
        .try_for_each(link)
        .map_err(|why: io::Error| why.to_string())
}

/// Returns `PATH` without the programs of projects. The daemon has the variables of the shell that
/// started it, in which a project's environment may have been active.
fn search_path() -> OsString {
    let is_of_project = |bin: &Path| {
        project::BINS.iter().any(|own| bin.ends_with(own))
            || bin.with_file_name("pyvenv.cfg").exists()
    };
    let all = env::var_os("PATH").unwrap_or_default();
    let kept = env::split_paths(&all).filter(|bin| bin.is_absolute() && !is_of_project(bin));
    env::join_paths(kept).unwrap_or_default()
}
