//! `apex tool new`: creates a tool's project from a template.
//!
//! `ui/templates` has a directory for each language. Names in double braces are filled in, both in
//! files and in their names. A final `.in` is dropped from a name; it hides a template from
//! `cargo install --git`.

use std::io::Write as _;
use std::path::{Path, PathBuf};
use std::{env, fs};

use super::wit;
use crate::error::CliError;
use crate::sources;
use apex_core::exec::is_reserved;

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

/// A file of a template: its path in the project, and its text.
type File = (&'static str, &'static str);

/// Embeds files of a folder, by their paths there.
macro_rules! files {
    ($folder:literal: $($path:literal)*) => {
        &[$(($path, include_str!(concat!("../../../", $folder, "/", $path)))),*]
    };
}

const RUST: &[File] = files!["templates/rust":
    ".gitignore"
    "Cargo.toml.in"
    "Makefile"
    "README.md"
    "src/lib.rs"
    "src/words.rs"
    "tests/{{name}}.test"
    "{{name}}.toml"
];

const C: &[File] = files!["templates/c":
    ".gitignore"
    "Makefile"
    "README.md"
    "sdk/apex_sdk.h"
    "sdk/exports.c"
    "sdk/helpers.c"
    "src/test.c"
    "src/tool.c"
    "src/words.c"
    "src/words.h"
    "tests/{{name}}.test"
    "{{name}}.toml"
];

const GO: &[File] = files!["templates/go":
    ".gitignore"
    "Makefile"
    "README.md"
    "go.mod"
    "go.sum"
    "main.go"
    "sdk/buffer.go"
    "sdk/component/go.mod"
    "sdk/component/wit/runtime/runtime.go"
    "sdk/component/wit/runtime/runtime.s"
    "sdk/component/wit/types/types.go"
    "sdk/errors.go"
    "sdk/events.go"
    "sdk/exports.go"
    "sdk/faults.go"
    "sdk/go.mod"
    "sdk/jobs.go"
    "sdk/layer.go"
    "sdk/tool.go"
    "tests/{{name}}.test"
    "words/words.go"
    "words/words_test.go"
    "{{name}}.toml"
];

const PYTHON: &[File] = files!["templates/python":
    ".gitignore"
    "Makefile"
    "README.md"
    "pyrightconfig.json"
    "requirements-dev.txt"
    "requirements.txt"
    "sdk/apex/__init__.py"
    "sdk/apex/_faults.py"
    "sdk/apex/_library.py"
    "sdk/apex/_values.py"
    "sdk/apex/buffer.py"
    "sdk/apex/errors.py"
    "sdk/apex/events.py"
    "sdk/apex/jobs.py"
    "sdk/apex/layer.py"
    "sdk/apex/tool.py"
    "sdk/apex_exports.py"
    "src/tool.py"
    "src/words.py"
    "tests/test_words.py"
    "tests/{{name}}.test"
    "{{name}}.toml"
];

const JS: &[File] = files!["templates/js":
    ".gitignore"
    "Makefile"
    "README.md"
    "package.json"
    "runtime/append-places.mjs"
    "runtime/main.js"
    "runtime/modules.d.ts"
    "runtime/places.js"
    "src/tool.ts"
    "src/words.test.ts"
    "src/words.ts"
    "tests/{{name}}.test"
    "tsconfig.json"
    "{{name}}.toml"
];

const SCRIPT: &[File] = files!["templates/script":
    "README.md"
    "tests/{{name}}.test"
    "{{name}}.js"
];

impl Language {
    const fn files(self) -> &'static [File] {
        match self {
            Self::Rust => RUST,
            Self::C => C,
            Self::Go => GO,
            Self::Python => PYTHON,
            Self::Js => JS,
            Self::Script => SCRIPT,
        }
    }

    /// Returns the files that a project gets from outside its template.
    fn shared_files(self) -> Vec<(String, String)> {
        let into = |directory: &'static str| {
            move |(path, text): (String, String)| (format!("{directory}/{path}"), text)
        };
        let wit = wit::files().map(into("wit"));
        match self {
            Self::Rust => sources::files_in("plugins/sdk").map(into("sdk")).collect(),
            Self::C | Self::Go | Self::Python => wit.collect(),
            Self::Js => {
                let sdk = sources::files_in("plugins/script/sdk");
                let sdk = sdk.filter(|(path, _)| path != "jsconfig.json" && path != "web.d.ts");
                sdk.map(into("sdk")).chain(wit).collect()
            }
            Self::Script => {
                let sdk = sources::files_in("plugins/script/sdk");
                let declarations = sdk.filter(|(path, _)| path.ends_with(".d.ts"));
                let package = sources::files_in("plugins/script");
                let options = package.filter(|(path, _)| path == "jsconfig.json");
                declarations.chain(options).collect()
            }
        }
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
    let own = language.files().iter();
    let own = own.map(|(path, text)| (fill(path.trim_end_matches(".in"), name), fill(text, name)));
    let makefile = local_makefile().filter(|_| language != Language::Script);
    for (path, text) in own.chain(language.shared_files()).chain(makefile) {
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
    fn every_file_of_a_template_is_in_the_program() {
        let root = Path::new(env!("CARGO_MANIFEST_DIR"));
        let listed = |files: &[File]| files.iter().map(|(path, _)| (*path).to_owned()).collect();
        for language in Language::value_variants() {
            let name = language.to_possible_value().unwrap();
            let folder = root.join("../templates").join(name.get_name());
            assert_eq!(files_in(&folder), listed(language.files()), "{language:?}");
        }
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
