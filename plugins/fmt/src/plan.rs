//! Decides whether and how to format a file, according to its project.

use std::path::Path;

use crate::config::{Lookup, nearest};
use crate::formatters::{Settings, command};
use crate::ignore::is_ignored;
use crate::rust;

/// How to format a file.
#[derive(Debug, PartialEq, Eq)]
pub struct Plan {
    /// The command line.
    pub words: Vec<String>,
    /// Whether this project makes an otherwise harmless formatter run project code.
    pub needs_trust: bool,
}

/// Returns the plan for a file in the project at `root`, or `None` to leave the file alone.
///
/// # Errors
/// A configuration file is unreadable or invalid.
pub fn plan(
    path: &str,
    root: &str,
    settings: &Settings,
    lookup: Lookup<'_>,
) -> Result<Option<Plan>, String> {
    let Some(mut words) = command(path, settings) else {
        return Ok(None);
    };
    let is_listed_in = |name| lookup(name).map(|files| is_ignored(path, &files));
    let is_git_ignored = || {
        let mut files = lookup(".gitignore")?;
        files.retain(|file| Path::new(&file.directory).starts_with(root));
        Ok::<_, String>(is_ignored(path, &files))
    };
    let mut needs_trust = false;
    let is_exempt = match words[0].as_str() {
        "rustfmt" => {
            if settings.edition.is_empty()
                && let Some(edition) = rust::edition(lookup)?
            {
                words = command(
                    path,
                    &Settings {
                        edition,
                        ..settings.clone()
                    },
                )
                .unwrap_or(words);
            }
            needs_trust = rust::has_custom_toolchain(lookup)?;
            is_ignored(path, rust::ignore_file(lookup)?.as_slice())
        }
        // Without a configuration, clang-format would impose the LLVM style.
        "clang-format" => {
            nearest(lookup, &[".clang-format", "_clang-format"])?.is_none()
                || is_listed_in(".clang-format-ignore")?
        }
        "prettier" => {
            path.contains("/node_modules/") || is_listed_in(".prettierignore")? || is_git_ignored()?
        }
        "black" | "ruff" => is_git_ignored()?,
        _ => false,
    };
    Ok((!is_exempt).then_some(Plan { words, needs_trust }))
}

/// Restores a byte order mark and CRLF line endings that a formatter dropped.
#[must_use]
pub fn restore_conventions(original: &str, mut formatted: String) -> String {
    let crlf_count = original.matches("\r\n").count();
    if crlf_count > 0 && crlf_count == original.matches('\n').count() {
        formatted = formatted.replace("\r\n", "\n").replace('\n', "\r\n");
    }
    if original.starts_with('\u{feff}') && !formatted.starts_with('\u{feff}') {
        formatted.insert(0, '\u{feff}');
    }
    formatted
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::config::ConfigFile;

    /// Plans `/p/a/NAME` with these configuration files, nearest first.
    fn plan_with(name: &str, files: &[(&str, &str)]) -> Result<Option<Plan>, String> {
        let lookup = |wanted: &str| {
            let found = files.iter().filter_map(|(path, text)| {
                let (directory, name) = path.rsplit_once('/')?;
                (name == wanted).then(|| ConfigFile {
                    directory: directory.into(),
                    text: (*text).into(),
                })
            });
            Ok(found.collect())
        };
        let formatter = match name {
            "x.rs" => "rustfmt",
            "x.c" => "clang-format",
            "x.py" => "black",
            _ => "prettier",
        };
        let settings = Settings {
            formatter: formatter.into(),
            ..Settings::default()
        };
        plan(&format!("/p/a/{name}"), "/p/a", &settings, &lookup)
    }

    #[test]
    fn the_edition_comes_from_the_project() {
        let workspace = ("/p/Cargo.toml", "[workspace.package]\nedition = '2018'");
        let rustfmt = ("/p/.rustfmt.toml", "edition = '2021'");
        let package = |text| ("/p/a/Cargo.toml", text);
        for (files, expected) in [
            (
                &[package("[package]\nedition = '2021'"), workspace][..],
                "2021",
            ),
            (
                &[
                    package("package.edition.workspace = true"),
                    workspace,
                    rustfmt,
                ],
                "2018",
            ),
            (&[package("[package]"), workspace], "2015"),
            (&[rustfmt], "2021"),
            (&[], "2024"),
        ] {
            assert_eq!(
                plan_with("x.rs", files).unwrap().unwrap().words[2],
                expected
            );
        }
        let error = plan_with("x.rs", &[package("[package")]).unwrap_err();
        assert!(error.starts_with("invalid Cargo.toml in /p/a"), "{error}");
    }

    #[test]
    fn the_project_can_exempt_a_file() {
        let style = ("/p/_clang-format", "");
        for (name, files, is_formatted) in [
            ("x.c", &[][..], false),
            ("x.c", &[style], true),
            ("x.c", &[style, ("/p/.clang-format-ignore", "a/*")], false),
            ("x.rs", &[("/p/rustfmt.toml", "ignore = ['a']")], false),
            ("x.js", &[("/p/.prettierignore", "a/")], false),
            ("x.py", &[("/p/a/.gitignore", "x.*")], false),
            ("x.py", &[("/p/.gitignore", "*")], true),
        ] {
            assert_eq!(
                plan_with(name, files).unwrap().is_some(),
                is_formatted,
                "{files:?}"
            );
        }
    }

    #[test]
    fn a_toolchain_chosen_by_path_needs_trust() {
        for (text, expected) in [
            ("nightly-2025-01-01\n", false),
            ("[toolchain]\nchannel = '1.95'", false),
            ("[toolchain]\npath = '/p/own'", true),
            ("[toolchain]\nchannel = '/p/own'", true),
            ("/p/own\n", true),
        ] {
            let plan = plan_with("x.rs", &[("/p/rust-toolchain", text)]);
            assert_eq!(plan.unwrap().unwrap().needs_trust, expected, "{text}");
        }
    }

    #[test]
    fn crlf_and_a_byte_order_mark_survive() {
        assert_eq!(
            restore_conventions("\u{feff}a b\r\n", "a\nb\n".into()),
            "\u{feff}a\r\nb\r\n"
        );
        assert_eq!(restore_conventions("a b", "a\nb\n".into()), "a\nb\n");
    }
}
