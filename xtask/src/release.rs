//! `cargo xtask release`: writes everything that is published for a tag into one directory.

use std::ffi::OsString;
use std::path::{Path, PathBuf};

use crate::ChoreError;
use crate::cross::Architecture;
use crate::dist;
use crate::files;
use crate::process::Step;
use crate::say::say;
use crate::web;

const VERSION: &str = env!("CARGO_PKG_VERSION");
const INSTALLER: &str = "install-apex.sh";
/// The installer's line that gets the release's address.
const NO_SOURCE: &str = "\nsource=''\n";

/// Checks that a tag may be released, and returns its notes.
pub(crate) fn check(tag: &str) -> Result<String, ChoreError> {
    if tag != format!("v{VERSION}") {
        return Err(ChoreError::Release(format!(
            "cannot release `{tag}`, because the crates' version is {VERSION}; use the tag \
             v{VERSION}, or change the version in Cargo.toml"
        )));
    }
    let changelog = files::read_or_empty(&files::root().join("CHANGELOG.md"))?;
    let notes = section(&changelog, VERSION).ok_or_else(|| {
        ChoreError::Release(format!(
            "cannot release `{tag}`, because CHANGELOG.md has no notes for it; add them under the \
             heading `## {VERSION} (COMMIT)`"
        ))
    })?;
    if has_unreleased_changes(&changelog) {
        say("CHANGELOG.md lists changes above its first version; the notes leave them out");
    }
    Ok(format!("{notes}\n"))
}

/// Writes the static archives, the installer, their checksums and the notes.
pub(crate) fn run(tag: &str, arguments: &[OsString]) -> Result<(), ChoreError> {
    let [out, address] = dist::options("release TAG", ["--out DIR", "--address URL"], arguments)?;
    let out = out.map_or_else(|| files::target().join("dist").join(tag), PathBuf::from);
    let notes = check(tag)?;
    let installer = installer(&address.unwrap_or_default().to_string_lossy())?;
    if dist::prebuilt(dist::ARCHIVES_VARIABLE).is_none() {
        // Without this, `dist` would leave the page out.
        web::set_up()?;
    }
    dist::build_archives(&Architecture::ALL)?;
    let archives = Architecture::ALL.map(dist::static_archive);
    for archive in &archives {
        check_archive(&dist::archives(), archive)?;
    }
    for archive in &archives {
        files::install(&dist::archives().join(archive), &out.join(archive))?;
    }
    files::write_if_changed(&out.join(INSTALLER), installer.as_bytes())?;
    files::write_if_changed(&out.join("NOTES.md"), notes.as_bytes())?;
    let sha256sum = archives.iter().fold(Step::new("sha256sum"), Step::arg);
    let sums = sha256sum.arg(INSTALLER).folder(&out).output()? + "\n";
    files::write_if_changed(&out.join("SHA256SUMS"), sums.as_bytes())?;
    say(&format!("wrote {}", out.display()));
    Ok(())
}

/// Refuses an archive that has changed since it was packed, or that lacks the browser page.
fn check_archive(directory: &Path, name: &str) -> Result<(), ChoreError> {
    let sha256sum = Step::new("sha256sum").arg("-c");
    let sha256sum = sha256sum.arg(format!("{name}.sha256"));
    let tar = Step::new("tar").arg("-tzf").arg(name);
    let tar = tar.arg(format!("{}/web/apex.wasm", dist::NAME));
    let problem = if !sha256sum.folder(directory).succeeds() {
        "it is missing or does not match its .sha256 file"
    } else if !tar.folder(directory).succeeds() {
        "it lacks the browser page"
    } else {
        return Ok(());
    };
    Err(ChoreError::Release(format!(
        "cannot release {}, because {problem}; build it with `cargo xtask dist --target ARCH`",
        directory.join(name).display()
    )))
}

/// Returns the installer, which uses an address that is not empty when it is given no other.
fn installer(address: &str) -> Result<String, ChoreError> {
    let is_web = address.starts_with("https://") || address.starts_with("http://");
    let is_plain = address.bytes().all(|b| b.is_ascii_graphic() && b != b'\'');
    if !(address.is_empty() || is_web && is_plain) {
        return Err(ChoreError::Release(format!(
            "cannot use the address `{address}`; give an http(s) address without spaces or quotes"
        )));
    }
    let script = include_str!("../dist/get.sh");
    Ok(script.replacen(NO_SOURCE, &format!("\nsource='{address}'\n"), 1))
}

/// Returns the text under a version's heading, unless there is none.
fn section<'a>(changelog: &'a str, version: &str) -> Option<&'a str> {
    changelog.split("\n## ").skip(1).find_map(|section| {
        let (heading, text) = section.split_once('\n')?;
        let is_wanted = heading.split(' ').next() == Some(version);
        Some(text.trim()).filter(|text| is_wanted && !text.is_empty())
    })
}

fn has_unreleased_changes(changelog: &str) -> bool {
    let mut top = changelog.lines().take_while(|it| !it.starts_with("## "));
    top.any(|line| line.starts_with("- "))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_notes_are_the_section_of_exactly_that_version() {
        let released = "# Log\n\n## 1.2.10 (`c`)\n\n### Added\n\n- b\n\n## 1.2.2\n\n## 1.2.0\n- a";
        assert_eq!(section(released, "1.2.10"), Some("### Added\n\n- b"));
        assert_eq!(section(released, "1.2.0"), Some("- a"));
        for version in ["1.2.1", "1.2.2", "Added"] {
            assert_eq!(section(released, version), None, "{version}");
        }
        assert!(!has_unreleased_changes(released));
        assert!(has_unreleased_changes("# Log\n\n- c\n\n## 1.2.0\n- a"));
    }
}
