//! `cargo xtask dist`, `install` and `uninstall`.
//!
//! The distribution is one directory that runs wherever it is. `dist` archives it, and `install`
//! runs the `install.sh` in it, so a checkout and an archive install the same files.

use std::env;
use std::ffi::OsString;
use std::path::{Path, PathBuf};

use crate::ChoreError;
use crate::daily;
use crate::files;
use crate::guests;
use crate::notices;
use crate::parallel::both;
use crate::process::Step;
use crate::say::say;
use crate::toolchain;
use crate::web;

const NAME: &str = concat!("apex-", env!("CARGO_PKG_VERSION"));
const INSTALLER: &str = "xtask/dist/install.sh";
const PAGE_VARIABLE: &str = "APEX_WEB_ASSETS";
const NO_PAGE: &str = "the browser page is left out, because its set-up failed; it needs Node.js, \
    npm, the npm registry and Rust's wasm32-unknown-unknown target; with those, run this again";
/// Each shell, and the file name under which it looks for apex's completions.
const COMPLETIONS: [(&str, &str); 3] = [("bash", "apex"), ("fish", "apex.fish"), ("zsh", "_apex")];

/// Writes the distribution, its archive and the archive's checksum to `target/dist` or `--out`.
pub(crate) fn run(arguments: &[OsString]) -> Result<(), ChoreError> {
    let out = directory_option("dist", "--out", arguments)?;
    let out = out.unwrap_or_else(|| files::target().join("dist"));
    let tree = out.join(NAME);
    if tree.exists() && !tree.join("apexd").is_file() {
        return Err(ChoreError::InTheWay(tree));
    }
    toolchain::require("tar gzip sha256sum")?;
    assemble(&tree)?;
    let archive = format!("{NAME}-{}-{}.tar.gz", env::consts::ARCH, env::consts::OS);
    Step::new("tar")
        .words("--sort=name --owner=0 --group=0 --numeric-owner --mode=u=rwX,go=rX -czf")
        .arg(&archive)
        .arg(NAME)
        .folder(&out)
        .run()?;
    let checksum = Step::new("sha256sum").arg(&archive).folder(&out).output()? + "\n";
    files::write_if_changed(&out.join(format!("{archive}.sha256")), checksum.as_bytes())?;
    say(&format!("wrote {}", out.join(archive).display()));
    Ok(())
}

/// Builds apex and installs it under `~/.local` or `--prefix`.
pub(crate) fn install(arguments: &[OsString]) -> Result<(), ChoreError> {
    // Reject a mistyped option now, not after the build.
    directory_option("install", "--prefix", arguments)?;
    let tree = files::target().join(format!("install-{}", std::process::id()));
    let installed = assemble(&tree).and_then(|()| {
        let installer = Step::new("sh").arg(tree.join("install.sh"));
        Ok(arguments.iter().fold(installer, Step::arg).run()?)
    });
    files::remove_folder(&tree)?;
    installed
}

/// Removes the files that `install` put under `~/.local` or `--prefix`.
pub(crate) fn uninstall(arguments: &[OsString]) -> Result<(), ChoreError> {
    directory_option("uninstall", "--prefix", arguments)?;
    let installer = Step::new("sh").arg(files::root().join(INSTALLER));
    let installer = arguments.iter().fold(installer, Step::arg);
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
        .words("build --release --no-default-features")
        .words(programs)
        .folder(&files::root())
}

/// Returns the directory of the optimized programs.
pub(crate) fn directory() -> PathBuf {
    prebuilt("APEX_BIN").unwrap_or_else(|| files::target().join("release"))
}

fn prebuilt(variable: &str) -> Option<PathBuf> {
    env::var_os(variable)
        .filter(|it| !it.is_empty())
        .map(PathBuf::from)
}

/// Parses the arguments of a task whose only option is `FLAG DIR` or `FLAG=DIR`.
fn directory_option(
    task: &str,
    flag: &str,
    arguments: &[OsString],
) -> Result<Option<PathBuf>, ChoreError> {
    let directory = match arguments {
        [] => return Ok(None),
        [given, directory] if given == flag => Some(directory.clone()),
        [joined] => joined
            .to_str()
            .and_then(|joined| joined.strip_prefix(flag)?.strip_prefix('='))
            .map(OsString::from),
        _ => None,
    };
    match directory.filter(|directory| !directory.is_empty()) {
        Some(directory) => Ok(Some(directory.into())),
        None => Err(ChoreError::Words(format!(
            "`{task}` accepts only `{flag} DIR`"
        ))),
    }
}

/// Builds everything, and replaces `tree` with the distribution.
fn assemble(tree: &Path) -> Result<(), ChoreError> {
    let root = files::root();
    // Set-up may ask a question or fail, so it comes before the long build.
    toolchain::require("strip")?;
    guests::set_up()?;
    let has_page = prebuilt(PAGE_VARIABLE).is_some() || web::set_up().is_ok();
    if !has_page {
        // Now, so that the user can stop before the build, and again after the build's output.
        say(NO_PAGE);
    }
    let third_party = notices::for_distribution()?;
    let themes = notices::for_themes()?;
    // The tools and the page each use one core for most of their time.
    let (programs, (tools, page)) = both(
        || build_programs(daily::PROGRAMS),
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
        Step::new("strip").arg(tree.join(program)).run_quietly()?;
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
    files::copy(&root.join(INSTALLER), &tree.join("install.sh"))?;
    generate_help(tree)
}

/// Has the programs in `tree` write their manual pages and shell completions.
fn generate_help(tree: &Path) -> Result<(), ChoreError> {
    let apex = || Step::new(tree.join("apex"));
    for (shell, file) in COMPLETIONS {
        let script = apex().arg("completions").arg(shell).output()? + "\n";
        files::write_if_changed(&tree.join("completions").join(file), script.as_bytes())?;
    }
    let manuals = tree.join("man/man1");
    apex().arg("man").arg(&manuals).run_quietly()?;
    let help = Step::new(tree.join("apexd")).arg("--help").output()?;
    files::write_if_changed(&manuals.join("apexd.1"), daemon_manual(&help).as_bytes())?;
    Ok(())
}

/// Formats the output of `apexd --help` as a manual page.
fn daemon_manual(help: &str) -> String {
    let mut page = ".TH apexd 1\n.SH NAME\napexd \\- the apex daemon\n.SH DESCRIPTION\n".to_owned();
    for line in help.lines() {
        let text = line.trim_start();
        let indent = 7 + line.len() - text.len();
        let text = text.replace('\\', "\\e").replace('-', "\\-");
        page.push_str(&format!(".in {indent}n\n\\&{text}\n"));
    }
    page + ".SH SEE ALSO\napex(1)\n"
}
