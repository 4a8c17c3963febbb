//! `apex tool new`: creates a tool's project from a template.
//!
//! `plugins/templates` has a directory for each language. Names in double braces are filled in, in
//! files and in their names. A final `.in` is dropped from a name; it hides a template from
//! `cargo install --git`.

use std::io::Write as _;
use std::path::{Path, PathBuf};
use std::{env, fs};

use super::checksums;
use super::wit;
use crate::error::CliError;
use crate::sources;
use apex_commands::exec::is_reserved;

/// Longest name of a tool, in bytes.
const NAME_LEN_MAX: usize = 64;

/// A language that has a tool template.
#[derive(Clone, Copy, Debug, PartialEq, Eq, clap::ValueEnum)]
pub(super) enum Language {
    Rust,
    C,
    Go,
    Python,
    Js,
    Script,
}

impl Language {
    /// Returns the name of its directory among the templates and the SDKs.
    const fn name(self) -> &'static str {
        match self {
            Self::Rust => "rust",
            Self::C => "c",
            Self::Go => "go",
            Self::Python => "python",
            Self::Js => "js",
            Self::Script => "script",
        }
    }

    /// Returns the path in a project and the text of each file of the SDK and the interface.
    pub(super) fn sdk_files(self) -> Vec<(String, String)> {
        if self == Self::Script {
            let sdk = sources::files_in("plugins/sdks/js");
            return sdk.filter(|(path, _)| path.ends_with(".d.ts")).collect();
        }

        let is_only_for_scripts = |path: &str| ["jsconfig.json", "web.d.ts"].contains(&path);
        let mut files: Vec<_> = sources::files_in(&format!("plugins/sdks/{}", self.name()))
            .filter(|(path, _)| !is_only_for_scripts(path))
            .map(|(path, text)| (format!("sdk/{path}"), text))
            .collect();
        if self == Self::Js {
            let runtime = sources::files_in("plugins/templates/js-runtime");
            files.extend(runtime.map(|(path, text)| (format!("runtime/{path}"), text)));
        }
        // The crate has the interface inside it.
        if self != Self::Rust {
            files.extend(wit::files().map(|(path, text)| (format!("wit/{path}"), text)));
        }
        files
    }

    /// Returns the files that belong to the author of a new tool.
    fn own_files(self, tool: &str) -> Vec<(String, String)> {
        let mut files: Vec<_> = sources::files_in(&format!("plugins/templates/{}", self.name()))
            .map(|(path, text)| (fill(path.trim_end_matches(".in"), tool), fill(&text, tool)))
            .collect();
        if self == Self::Script {
            files.extend(
                sources::files_in("plugins/script").filter(|(path, _)| path == "jsconfig.json"),
            );
        } else {
            files.extend(local_makefile());
        }
        files
    }
}

/// Makes the folder of a new tool in a directory, and returns it.
///
/// # Errors
/// The name is none for a tool, something of that name is there, or it cannot be written.
pub(super) fn make(directory: &Path, language: Language, name: &str) -> Result<PathBuf, CliError> {
    let is_name = name.starts_with(|c: char| c.is_ascii_lowercase())
        && name.len() <= NAME_LEN_MAX
        && !name.ends_with('-')
        && name
            .chars()
            .all(|c| c.is_ascii_lowercase() || c.is_ascii_digit() || c == '-');
    if !is_name {
        return Err(CliError::Usage(format!(
            "{name:?} is not a valid tool name; use up to {NAME_LEN_MAX} lower-case letters, \
             digits and hyphens, starting with a letter and not ending with a hyphen"
        )));
    }
    let command = word_of(name);
    if is_reserved(&command) {
        return Err(CliError::Usage(format!(
            "the tool's command {command} is already built into apex; choose another name"
        )));
    }
    let folder = directory.join(name);
    let failed = |path: &Path, source: std::io::Error| {
        CliError::Usage(format!("{}: {source}", path.display()))
    };
    fs::create_dir(&folder).map_err(|source| failed(&folder, source))?;

    let mut files = language.sdk_files();
    files.push((checksums::FILE.into(), checksums::text(&files)));
    files.extend(language.own_files(name));
    for (path, text) in files {
        let path = folder.join(path);
        let written = (|| {
            fs::create_dir_all(path.parent().unwrap_or(&folder))?;
            fs::File::create_new(&path)?.write_all(text.as_bytes())
        })();
        written.map_err(|source| failed(&path, source))?;
    }
    Ok(folder)
}

/// Returns a file that tells `make test` where this program is, unless it is the `apex` on `PATH`.
fn local_makefile() -> Option<(String, String)> {
    let program = apex_sys::program::path().ok()?.canonicalize().ok()?;
    let path = env::var_os("PATH").unwrap_or_default();
    let mut found = env::split_paths(&path).flat_map(|bin| bin.join("apex").canonicalize());
    if found.next().as_ref() == Some(&program) {
        return None;
    }
    let quoted = program.to_str()?.replace('\'', r"'\''");
    let escaped = quoted.replace('$', "$$").replace('#', r"\#");
    Some(("local.mk".into(), format!("APEX ?= '{escaped}'\n")))
}

/// Returns the command that a new tool offers.
fn word_of(name: &str) -> String {
    let (first, rest) = name.split_at(1);
    first.to_ascii_uppercase() + rest
}

/// Fills a tool's name into a text.
fn fill(text: &str, name: &str) -> String {
    text.replace("{{name}}", name)
        .replace("{{ident}}", &name.replace('-', "_"))
        .replace("{{Word}}", &word_of(name))
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use clap::ValueEnum as _;

    use super::*;

    /// The paths of all files below a folder.
    fn files_in(folder: &Path) -> BTreeSet<String> {
        let mut found = BTreeSet::new();
        let mut left = vec![folder.to_owned()];
        while let Some(path) = left.pop() {
            if path.is_dir() {
                left.extend(
                    fs::read_dir(path)
                        .unwrap()
                        .map(|entry| entry.unwrap().path()),
                );
            } else {
                let path = path.strip_prefix(folder).unwrap();
                found.insert(path.to_str().unwrap().to_owned());
            }
        }
        found
    }

    #[test]
    fn names_are_filled_in_and_bad_ones_refused() {
        let place = env::temp_dir().join(format!("apex-new-{}", std::process::id()));
        fs::create_dir(&place).unwrap();
        for language in Language::value_variants() {
            let name = format!("my-{}", language.to_possible_value().unwrap().get_name());
            let made = make(&place, *language, &name).unwrap();
            let paths = files_in(&made);
            let is_script = *language == Language::Script;
            assert_eq!(paths.contains(&format!("{name}.toml")), !is_script);
            assert_eq!(paths.contains(".gitignore"), !is_script);
            let interface = if is_script {
                "wit.d.ts"
            } else {
                "wit/panels.wit"
            };
            assert!(paths.iter().any(|path| path.ends_with(interface)));
            assert_eq!(paths.contains("Cargo.toml"), *language == Language::Rust);
            for path in paths {
                let text = fs::read_to_string(made.join(&path)).unwrap();
                let left = ["name", "ident", "Word"].map(|word| format!("{{{{{word}}}}}"));
                let is_left = left.iter().any(|left| text.contains(left));
                assert!(!is_left, "{path} has a name that was not filled in");
            }
            assert!(
                make(&place, *language, &name).is_err(),
                "it is there already"
            );
        }
        for name in ["", "My", "a_b", "1a", "a-", "../a", "ä", "sort"] {
            assert!(make(&place, Language::C, name).is_err(), "{name:?}");
        }
        fs::remove_dir_all(&place).unwrap();
    }
}
