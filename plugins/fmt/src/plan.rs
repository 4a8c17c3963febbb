//! Decides whether and how to format a file, according to its project.

use std::path::Path;

use crate::config::{Lookup, nearest};
use crate::formatters::{Formatter, Settings, command};
use crate::ignore::is_ignored;
use crate::{rust, taplo};

/// How to format a file.
#[derive(Debug, PartialEq, Eq)]
pub struct Plan {
    /// The command line.
    pub words: Vec<String>,
    /// Whether this project makes an otherwise harmless formatter run project code.
    pub needs_trust: bool,
    /// The working directory, unless it is the file's.
    pub directory: Option<String>,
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
    if words[0] == "zig" && path.ends_with(".zon") {
        words.push("--zon".into());
    }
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
        // Given one file, stylua overlooks the patterns for its directories.
        "stylua" => is_listed_in(".styluaignore")?,
        "taplo" => taplo::is_excluded(path, lookup)?,
        "black" | "ruff" => is_git_ignored()?,
        _ => false,
    };
    let directory = config_directory(&settings.formatter, root, lookup)?;
    Ok((!is_exempt).then_some(Plan {
        words,
        needs_trust,
        directory,
    }))
}

/// Returns the directory of the configuration, for a formatter that depends on where it runs.
fn config_directory(
    formatter: &Formatter,
    root: &str,
    lookup: Lookup<'_>,
) -> Result<Option<String>, String> {
    // A subdirectory's configuration imports from dependencies, which only its project knows.
    if formatter.command[0] == "mix" {
        let configs = lookup(".formatter.exs")?;
        let mut projects = lookup("mix.exs")?.into_iter().map(|file| file.directory);
        if let Some(project) = projects.find(|it| configs.iter().any(|file| file.directory == *it))
        {
            return Ok(Some(project));
        }
    }
    let names = Vec::from_iter(formatter.config.iter().map(String::as_str));
    let directory = nearest(lookup, &names)?.map(|file| file.directory);
    Ok(directory.filter(|it| Path::new(it).starts_with(root)))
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
            "x.lua" => "stylua",
            "x.py" => "black",
            "b/c/x.ex" => "mix",
            "b/c/x.toml" => "taplo",
            _ => "prettier",
        };
        let settings = Settings {
            formatter: crate::formatters::built_in(formatter),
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
            ("x.lua", &[("/p/.styluaignore", "a/")], false),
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

    #[test]
    fn a_formatter_runs_where_it_finds_its_configuration() {
        let nested = "/p/a/b/.formatter.exs /p/a/.formatter.exs /p/a/mix.exs";
        for (name, files, expected) in [
            ("b/c/x.ex", nested, Some("/p/a")),
            ("b/c/x.ex", "/p/a/b/.formatter.exs", Some("/p/a/b")),
            ("b/c/x.toml", "/p/a/b/taplo.toml", Some("/p/a/b")),
            ("b/c/x.toml", "/p/taplo.toml", None),
        ] {
            let files: Vec<_> = files.split(' ').map(|path| (path, "")).collect();
            let plan = plan_with(name, &files).unwrap().unwrap();
            assert_eq!(plan.directory.as_deref(), expected);
        }
    }
}
