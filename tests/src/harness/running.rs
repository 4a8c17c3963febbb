//! The test runners and debug adapters that `xtask/toolchains/running.sh` installs.

use std::env;
use std::ffi::OsString;
use std::path::PathBuf;

use super::home::toolchains;
use super::servers::rustup_home;

/// Returns where one of them is installed.
#[must_use]
pub fn directory(name: &str) -> PathBuf {
    let directory = toolchains().join("running").join(name);
    assert!(
        directory.is_dir(),
        "run `sh xtask/toolchains/running.sh $PWD/target/toolchains {name}`"
    );
    directory
}

/// Returns the variables with which a test's user finds these, and the compilers.
#[must_use]
pub fn environment(names: &[&str]) -> Vec<(&'static str, OsString)> {
    let mut path: Vec<_> = names.iter().map(|it| directory(it).join("bin")).collect();
    path.push(toolchains().join("bin"));
    path.extend(env::split_paths(&env::var_os("PATH").unwrap_or_default()));
    vec![
        ("PATH", env::join_paths(path).unwrap()),
        // As after a login. Without it, only a program in a terminal would get one.
        ("SHELL", "/bin/sh".into()),
        ("RUSTUP_HOME", rustup_home()),
        ("GOCACHE", toolchains().join("go-cache").into()),
    ]
}
