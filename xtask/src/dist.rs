//! `cargo xtask dist`, `install` and `uninstall`.
//!
//! The distribution is one directory that runs wherever it is. `dist` archives it, and `install`
//! runs the `install.sh` in it, so a checkout and an archive install the same files.

use std::env;
use std::ffi::OsString;
use std::path::{Path, PathBuf};

use crate::ChoreError;
use crate::cross::{self, Architecture};
use crate::daily;
use crate::files;
use crate::guests;
use crate::notices;
use crate::parallel::both;
use crate::process::Step;
use crate::say::say;
use crate::toolchain;
use crate::web;

/// The top directory of an archive.
pub(crate) const NAME: &str = concat!("apex-", env!("CARGO_PKG_VERSION"));
const PAGE_VARIABLE: &str = "APEX_WEB_ASSETS";
const NO_PAGE: &str = "the browser page is left out, because its set-up failed; it needs Node.js, \
    npm, the npm registry and Rust's wasm32-unknown-unknown target; with those, run this again";
/// Names a directory of static archives, for apex and for its tests.
pub(crate) const ARCHIVES_VARIABLE: &str = "APEX_ARCHIVES";
const PREFIX: [&str; 1] = ["--prefix DIR"];

/// Writes an archive and its checksum to `target/dist` or `--out`.
pub(crate) fn run(arguments: &[OsString]) -> Result<(), ChoreError> {
    let [out, target] = options("dist", ["--out DIR", "--target ARCH"], arguments)?;
    let out = out.map_or_else(|| files::target().join("dist"), PathBuf::from);
    if let Some(target) = target {
        return write_static(Architecture::parse(&target)?, &out);
    }
    let tree = out.join(NAME);
    if tree.exists() && !tree.join("apexd").is_file() {
        return Err(ChoreError::InTheWay(tree));
    }
    toolchain::require("tar gzip sha256sum")?;
    assemble(&tree, None)?;
    let system = format!("{}-{}", env::consts::ARCH, env::consts::OS);
    pack(&tree, &out.join(format!("{NAME}-{system}.tar.gz")))
}

/// Builds the static archives in [`archives`], unless `APEX_ARCHIVES` supplies them.
pub(crate) fn build_archives(architectures: &[Architecture]) -> Result<(), ChoreError> {
    if prebuilt(ARCHIVES_VARIABLE).is_none() {
        for &architecture in architectures {
            write_static(architecture, &archives())?;
        }
    }
    Ok(())
}

/// Returns the directory of the static archives that tests and benchmarks use.
pub(crate) fn archives() -> PathBuf {
    let given = prebuilt(ARCHIVES_VARIABLE).and_then(|it| std::path::absolute(it).ok());
    given.unwrap_or_else(|| files::target().join("dist"))
}

/// Returns the file name of a static archive.
pub(crate) fn static_archive(architecture: Architecture) -> String {
    format!("{NAME}-{}-linux-static.tar.gz", architecture.name())
}

fn write_static(architecture: Architecture, out: &Path) -> Result<(), ChoreError> {
    toolchain::require("tar gzip sha256sum tic")?;
    cross::set_up()?;
    let system = format!("{}-linux-static", architecture.name());
    let tree = files::target().join("cross").join(&system).join(NAME);
    assemble(&tree, Some(architecture))?;
    script("terminfo")
        .arg(tree.join("terminfo"))
        .run_quietly()?;
    pack(&tree, &out.join(static_archive(architecture)))
}

fn pack(tree: &Path, archive: &Path) -> Result<(), ChoreError> {
    script("pack").arg(tree).arg(archive).run()?;
    say(&format!("wrote {}", archive.display()));
    Ok(())
}

fn script(name: &str) -> Step {
    Step::new("sh").arg(files::root().join(format!("xtask/dist/{name}.sh")))
}

/// Builds apex and installs it under `~/.local` or `--prefix`.
pub(crate) fn install(arguments: &[OsString]) -> Result<(), ChoreError> {
    // Reject a mistyped option now, not after the build.
    options("install", PREFIX, arguments)?;
    let tree = files::target().join(format!("install-{}", std::process::id()));
    let installed = assemble(&tree, None).and_then(|()| {
        let installer = Step::new("sh").arg(tree.join("install.sh"));
        Ok(arguments.iter().fold(installer, Step::arg).run()?)
    });
    files::remove_folder(&tree)?;
    installed
}

/// Removes the files that `install` put under `~/.local` or `--prefix`.
pub(crate) fn uninstall(arguments: &[OsString]) -> Result<(), ChoreError> {
    options("uninstall", PREFIX, arguments)?;
    let installer = arguments.iter().fold(script("install"), Step::arg);
    Ok(installer.arg("--uninstall").run()?)
}

/// Returns the directory of `apex` and `apexd`: `APEX_BIN` if it is set, or else a fresh build.
pub(crate) fn programs() -> Result<PathBuf, ChoreError> {
    build_programs(daily::EDITOR)
}

/// Like [`programs`], with the gateway. Also returns the directory of the page, which
/// `APEX_WEB_ASSETS` can supply.
pub(crate) fn programs_and_page() -> Result<(PathBuf, PathBuf), ChoreError> {
    // The page's set-up may ask a question or fail, so it comes before the longer build.
    let page = page()?;
    Ok((build_programs(daily::PROGRAMS)?, page))
}

fn page() -> Result<PathBuf, ChoreError> {
    prebuilt(PAGE_VARIABLE).map_or_else(web::build, Ok)
}

/// Builds the programs that these cargo arguments select, unless `APEX_BIN` supplies them.
pub(crate) fn build_programs(programs: &str) -> Result<PathBuf, ChoreError> {
    if prebuilt("APEX_BIN").is_none() {
        cargo_build(programs).run()?;
    }
    Ok(directory())
}

/// Returns the command for an optimized build of the programs that these cargo arguments select.
pub(crate) fn cargo_build(programs: &str) -> Step {
    Step::new("cargo")
        .words("build --release")
        .words(programs)
        .folder(&files::root())
}

/// Returns the directory of the optimized programs.
pub(crate) fn directory() -> PathBuf {
    prebuilt("APEX_BIN").unwrap_or_else(|| files::target().join("release"))
}

/// Returns the directory that a variable names, in place of a build.
pub(crate) fn prebuilt(variable: &str) -> Option<PathBuf> {
    env::var_os(variable)
        .filter(|it| !it.is_empty())
        .map(PathBuf::from)
}

/// Returns the value of each option, which is described as `FLAG VALUE`. `FLAG=VALUE` works too.
pub(crate) fn options<const N: usize>(
    task: &str,
    accepted: [&str; N],
    arguments: &[OsString],
) -> Result<[Option<OsString>; N], ChoreError> {
    let list = accepted.join("` and `");
    let usage = || ChoreError::Words(format!("`{task}` accepts only `{list}`"));
    let mut values = [const { None }; N];
    let mut arguments = arguments.iter();
    while let Some(argument) = arguments.next() {
        let argument = argument.to_str().ok_or_else(usage)?;
        let (flag, value) = match argument.split_once('=') {
            Some((flag, value)) => (flag, OsString::from(value)),
            None => (argument, arguments.next().cloned().unwrap_or_default()),
        };
        let has_flag = |option: &&str| option.split(' ').next() == Some(flag);
        let index = accepted.iter().position(has_flag).ok_or_else(usage)?;
        if value.is_empty() || values[index].replace(value).is_some() {
            return Err(usage());
        }
    }
    Ok(values)
}

/// Builds everything, and replaces `tree` with the distribution. It is static if it has a target.
fn assemble(tree: &Path, target: Option<Architecture>) -> Result<(), ChoreError> {
    let root = files::root();
    // Set-up may ask a question or fail, so it comes before the long build.
    toolchain::require("strip")?;
    guests::set_up()?;
    let has_page = prebuilt(PAGE_VARIABLE).is_some() || web::set_up().is_ok();
    if !has_page {
        // Now, so that the user can stop before the build, and again after the build's output.
        say(NO_PAGE);
    }
    let third_party = notices::for_distribution(target.map(Architecture::target))?;
    let themes = notices::for_themes()?;
    // The tools and the page each use one core for most of their time.
    let (programs, (tools, page)) = both(
        || target.map_or_else(|| build_programs(daily::PROGRAMS), Architecture::build),
        || {
            both(
                || Ok(guests::build_bundled()?),
                || has_page.then(page).transpose(),
            )
        },
    )?;
    files::remove_folder(tree)?;
    for program in ["apexd", "apex", "apex-gateway"] {
        files::copy(&programs.join(program), &tree.join(program))?;
        if target.is_none() {
            Step::new("strip").arg(tree.join(program)).run_quietly()?;
        }
    }
    match page {
        Some(page) => files::copy_all(&page, &tree.join("web"))?,
        None => say(NO_PAGE),
    }
    for name in tools.iter().flat_map(|tool| guests::files_of(tool)) {
        let file = Path::new("plugins").join(name);
        files::copy(&root.join(&file), &tree.join(&file))?;
    }
    for path in files::list(&root)? {
        let name = path.file_name().unwrap_or_default().to_string_lossy();
        if name == "docs" || name.ends_with(".md") || name.starts_with("LICENSE-") {
            files::copy_all(&path, &tree.join(&*name))?;
        }
    }
    files::write_if_changed(&tree.join("LICENSE-THEMES"), themes.as_bytes())?;
    files::write_if_changed(
        &tree.join(notices::DISTRIBUTION_FILE),
        third_party.as_bytes(),
    )?;
    files::copy_all(&root.join("host/systemd"), &tree.join("systemd"))?;
    for name in ["install.sh", "manuals.sh"] {
        files::copy(&root.join("xtask/dist").join(name), &tree.join(name))?;
    }
    if target.is_none_or(Architecture::runs_here) {
        let manuals = Step::new("sh").arg(tree.join("manuals.sh"));
        manuals.arg(tree).run_quietly()?;
    }
    Ok(())
}
