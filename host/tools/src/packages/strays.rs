//! Finds the files and folders in a plugin directory that were probably meant to be tools.

use std::fs;
use std::path::{Path, PathBuf};

use apex_replica::text::name::quote;

use super::packing;
use super::script::BUNDLER;
use super::watch::is_tool;
use crate::limits;
use crate::permissions::programs::is_program;

/// The folders that apex or the author of a script keeps there.
const OWN_FOLDERS: [&str; 3] = ["examples", "tests", "node_modules"];

pub(crate) struct Stray {
    pub(crate) path: PathBuf,
    /// Why it is not a tool, and what to do.
    pub(crate) advice: String,
}

pub(crate) fn find(directory: &Path) -> Vec<Stray> {
    // In a checkout, the sources of the tools lie beside them.
    if directory.join("Cargo.toml").exists() {
        return Vec::new();
    }

    let stray = |path: PathBuf| {
        Some(Stray {
            advice: advice(&path)?,
            path,
        })
    };
    let mut paths = entries(directory);
    let manifests = paths.iter().filter(|path| packing::is_manifest(path));
    let parts = Vec::from_iter(manifests.flat_map(|path| packing::files_of(path)));
    let has_part = |real: PathBuf| parts.iter().any(|part| part.starts_with(&real));
    paths.retain(|path| !path.canonicalize().is_ok_and(has_part));

    let strays = paths.into_iter().filter_map(stray);
    strays.take(limits::TOOL_COUNT_MAX).collect()
}

fn entries(directory: &Path) -> Vec<PathBuf> {
    let entries = fs::read_dir(directory).into_iter().flatten().flatten();
    let mut paths = Vec::from_iter(entries.map(|entry| entry.path()));
    paths.sort();
    paths
}

fn advice(path: &Path) -> Option<String> {
    let name = path.file_name()?.to_string_lossy();
    let namesakes = ["wasm", "js", "toml"].map(|extension| path.with_extension(extension));
    let has_tool = namesakes
        .iter()
        .any(|tool| is_tool(tool) && tool.symlink_metadata().is_ok());
    if has_tool || name.starts_with('.') || name.ends_with(".d.ts") || name == BUNDLER {
        return None;
    }
    if path.is_dir() {
        return (!OWN_FOLDERS.contains(&&*name)).then(|| for_folder(path));
    }

    let extension = path.extension().unwrap_or_default().to_ascii_lowercase();
    let advice = match extension.to_str()? {
        "wasm" | "js" | "mjs" | "cjs" => {
            "a tool needs a printable name that ends in .wasm or .js; rename it"
        }
        "toml" => "it is a manifest without a tool; put the .wasm file of its name beside it",
        "wat" => "it is WebAssembly text; convert it with `wasm-tools parse`",
        "cwasm" => "it is native code, which apex never runs; use the .wasm file",
        "zip" | "gz" | "tgz" | "tar" | "xz" | "whl" => "it is an archive; extract the .wasm file",
        "py" | "rs" | "go" | "c" | "ts" => {
            "only JavaScript runs from source; build it in a project from `apex tool new`"
        }
        "lua" | "vim" | "el" | "vsix" => "it is made for another editor; see `apex tool search`",
        "" | "sh" | "so" | "exe" if is_program(path) => {
            "it is not WebAssembly; move it to a directory in PATH to run it as a command"
        }
        _ => return None,
    };
    Some(advice.into())
}

fn for_folder(folder: &Path) -> String {
    let fix = match entries(folder).iter().find(|path| is_tool(path)) {
        Some(tool) => format!("run `apex tool install {}`", quote(&tool.to_string_lossy())),
        None => "build the tool, and install its .wasm file with `apex tool install`".into(),
    };
    format!("apex does not look for tools in folders; {fix}")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::TempDir;

    #[test]
    fn only_what_looks_like_an_attempt_at_a_tool_is_named() {
        let dir = TempDir::new();
        for folder in ["clone", "empty", "tests", ".git"] {
            fs::create_dir(dir.path().join(folder)).unwrap();
        }
        let usual = "a.wasm a.toml a.wat b.js b.test apex.d.ts bundle.mjs plugins.lock README.md \
            LICENSE";
        for name in usual
            .split(' ')
            .chain(["clone/c.js", "d.py", "e.mjs", "f.toml"])
        {
            dir.write(name, "");
        }

        let expected = [
            "clone/c.js`",
            "apex tool new",
            "rename it",
            "build the tool",
            "without a tool",
        ];
        let strays = find(dir.path());
        assert_eq!(strays.len(), expected.len());
        for (stray, words) in strays.iter().zip(expected) {
            assert!(stray.advice.contains(words), "{}", stray.advice);
        }
    }
}
