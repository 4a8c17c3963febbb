//! Building the tools of this checkout: the bundled ones in `plugins/`, and those that tests use.
//!
//! A bundled tool is a folder `plugins/NAME` with a `Cargo.toml` and a manifest `NAME.toml`; its
//! component and manifest land beside that folder. The test tools have their own workspace, and
//! land in `target/guests`. The builds of a profile share one target folder, so that what they have
//! in common is built once. A folder with a `Makefile` in place of the `Cargo.toml` holds a tool in
//! another language.

use std::ffi::OsString;

use crate::files;
use crate::parallel::both;
use crate::process::ProcessError;
use crate::toolchain;

mod component;
mod foreign;
mod rust;

pub(crate) use component::{ENGINE, GuestError, files_of};
use foreign::{Foreign, in_c, make_foreign, makefiles};
pub(crate) use rust::{LIBRARIES, Profile};
use rust::{bundled, for_tests};

/// Installs the compilers for the bundled tools, of which syntax needs the most. It may ask a
/// question, so it belongs before any long build.
pub(crate) fn set_up() -> Result<(), ProcessError> {
    let syntax = files::root().join("plugins/syntax");
    toolchain::of("rust")
        .arg("setup")
        .folder(&syntax)
        .run_quietly()
}

/// Builds the tools in Rust, as `test` needs them.
pub(crate) fn build_in_rust() -> Result<(), GuestError> {
    build_with(Profile::Daily, &[])
}

/// Builds them optimized, and also the tools in C, as `test --all` needs them.
pub(crate) fn build() -> Result<(), GuestError> {
    build_with(Profile::Optimized, &in_c()?)
}

/// Also builds the tools in Go, JavaScript and Python.
pub(crate) fn build_all() -> Result<(), GuestError> {
    build_with(Profile::Optimized, &makefiles()?)
}

fn build_with(profile: Profile, foreign: &[Foreign]) -> Result<(), GuestError> {
    // Before the threads start, because a package manager cannot run twice at once.
    for tool in foreign {
        if tool.changes()?.is_some() {
            tool.makefile.set_up()?;
        }
    }
    let mut in_rust = bundled()?.into_iter().chain([for_tests()?]);
    // The other languages' builds mostly use one core or wait for downloads.
    both(
        || in_rust.try_for_each(|build| build.make(profile)),
        || foreign.iter().try_for_each(make_foreign),
    )?;
    Ok(())
}

/// Builds the tools in `plugins/` that have these names.
pub(crate) fn build_named(profile: Profile, names: &[OsString]) -> Result<(), GuestError> {
    let (in_rust, foreign) = (bundled()?, makefiles()?);
    for name in names.iter().map(|name| name.to_string_lossy()) {
        if let Some(build) = in_rust.iter().find(|tool| tool.name == name) {
            build.make(profile)?;
        } else if let Some(tool) = foreign.iter().find(|tool| tool.name == name) {
            tool.makefile.set_up()?;
            make_foreign(tool)?;
        } else {
            return Err(GuestError::NoTool(name.into_owned()));
        }
    }
    Ok(())
}

/// Runs the unit tests of the tools in C.
pub(crate) fn test_c() -> Result<(), GuestError> {
    test(&in_c()?)
}

/// Runs the unit tests of all tools that are not in Rust.
pub(crate) fn test_foreign() -> Result<(), GuestError> {
    test(&makefiles()?)
}

fn test(tools: &[Foreign]) -> Result<(), GuestError> {
    for tool in tools {
        tool.makefile.set_up()?;
        tool.makefile.make("test")?;
    }
    Ok(())
}

/// Builds the bundled tools in Rust only, and gives their names. Other languages need toolchains
/// of their own, which nobody wants to wait for who tries apex.
pub(crate) fn build_bundled() -> Result<Vec<String>, GuestError> {
    let bundled = bundled()?;
    for build in &bundled {
        build.make(Profile::Optimized)?;
    }
    Ok(bundled.into_iter().map(|build| build.name).collect())
}

/// Returns the names of the bundled Rust tools.
pub(crate) fn bundled_names() -> Result<Vec<String>, GuestError> {
    Ok(bundled()?.into_iter().map(|tool| tool.name).collect())
}
