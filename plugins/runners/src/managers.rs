//! The package managers of JavaScript and Python, through which a project's commands run.

use apex_sdk::{Error, Result, programs};
use serde_json::Value;

use crate::disk;

/// The lock files of Python's managers, which know where their environments are.
const PYTHON_MANAGERS: [(&str, &str); 4] = [
    ("uv.lock", "uv"),
    ("poetry.lock", "poetry"),
    ("pdm.lock", "pdm"),
    ("Pipfile", "pipenv"),
];

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Node {
    Npm,
    Pnpm,
    Yarn,
    Bun,
}

impl Node {
    const ALL: [Self; 4] = [Self::Npm, Self::Pnpm, Self::Yarn, Self::Bun];

    /// Returns the manager that a package or its workspace names. If that is not installed, npm
    /// can still run scripts with the packages that are there.
    pub fn of(directory: &str) -> Self {
        let named = disk::ancestors(directory).find_map(Self::named_in);
        named
            .filter(|manager| is_installed(manager.program(), directory))
            .unwrap_or(Self::Npm)
    }

    pub fn with_program(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|known| known.program() == name)
    }

    pub fn program(self) -> &'static str {
        match self {
            Self::Npm => "npm",
            Self::Pnpm => "pnpm",
            Self::Yarn => "yarn",
            Self::Bun => "bun",
        }
    }

    /// Returns the words that run a script of `package.json`.
    pub fn script_command(self, script: &str) -> Vec<String> {
        [self.program(), "run", script].map(String::from).into()
    }

    /// Returns the words that run a shell's line with the `PATH` and the variables of a script.
    pub(crate) fn line_command(self, line: String) -> Vec<String> {
        let words: &[&str] = match self {
            Self::Npm => &["npm", "exec", "--offline", "--call"],
            Self::Pnpm => &["pnpm", "exec", "sh", "-c"],
            Self::Yarn => &["yarn", "exec", "--", "sh", "-c"],
            Self::Bun => &["bun", "run", "--", "sh", "-c"],
        };
        let words = words.iter().copied().map(String::from);
        words.chain([line]).collect()
    }

    fn named_in(directory: &str) -> Option<Self> {
        let declared = || {
            let manifest = manifest(directory)?;
            let (name, _version) = manifest["packageManager"].as_str()?.split_once('@')?;
            Self::with_program(name)
        };
        let has = |name: &&str| disk::is_file(&disk::join(directory, name));
        let is_present = |manager: &Self| manager.own_files().iter().any(has);

        declared().or_else(|| Self::ALL.into_iter().find(is_present))
    }

    fn own_files(self) -> &'static [&'static str] {
        match self {
            Self::Npm => &["package-lock.json", "npm-shrinkwrap.json"],
            Self::Pnpm => &["pnpm-lock.yaml", "pnpm-workspace.yaml"],
            Self::Yarn => &["yarn.lock"],
            Self::Bun => &["bun.lock", "bun.lockb"],
        }
    }
}

/// Reads a directory's `package.json`, if it is valid.
pub(crate) fn manifest(directory: &str) -> Option<Value> {
    read_manifest(directory)?.ok()
}

/// Returns none if a directory has no `package.json`.
pub fn read_manifest(directory: &str) -> Option<Result<Value>> {
    let path = disk::join(directory, "package.json");
    let text = disk::read(&path)?;
    let parsed = serde_json::from_str(text.trim_start_matches('\u{feff}'));
    Some(parsed.map_err(|why| Error::failed(format!("{path}: {why}"))))
}

/// Returns whether a directory is the root of several JavaScript packages.
pub(crate) fn is_workspace(directory: &str) -> bool {
    let has = |name| disk::is_file(&disk::join(directory, name));
    has("pnpm-workspace.yaml")
        || has("lerna.json")
        || manifest(directory).is_some_and(|manifest| !manifest["workspaces"].is_null())
}

/// In unit tests, every program is.
pub fn is_installed(program: &str, directory: &str) -> bool {
    !disk::IS_TOOL || programs::is_installed(&[program.into()], directory) == Ok(true)
}

/// Returns the words that start a package's Python, if it has its own. An environment in the
/// project comes first, because a manager may install packages before it runs anything.
pub(crate) fn python_command(directory: &str) -> Option<Vec<String>> {
    if let Some(interpreter) = python(directory) {
        return Some(vec![interpreter]);
    }

    let (_, manager) = disk::ancestors(directory).find_map(|above| {
        let mut known = PYTHON_MANAGERS.into_iter();
        known.find(|(file, _)| disk::is_file(&disk::join(above, file)))
    })?;
    is_installed(manager, directory).then(|| [manager, "run", "python"].map(String::from).into())
}

/// Returns the interpreter of the nearest virtual environment in or above a directory.
pub fn python(directory: &str) -> Option<String> {
    let names = [".venv", "venv", ".env", "env"];
    let mut all = disk::ancestors(directory).flat_map(|it| names.map(|name| disk::join(it, name)));
    let environment = all.find(|it| {
        disk::is_file(&format!("{it}/pyvenv.cfg")) || it.ends_with("venv") && disk::is_link(it)
    })?;
    Some(format!("{environment}/bin/python"))
}
