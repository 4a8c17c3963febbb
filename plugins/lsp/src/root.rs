//! Finds the directory in which a server runs: the outermost workspace within the project.

use std::path::{Path, PathBuf};

use toml::{Table, Value};

/// Markers that exist only at the root of a workspace.
const WORKSPACE_MARKERS: [&str; 4] = ["go.work", "pnpm-workspace.yaml", "lerna.json", "rush.json"];
/// A package with one of these has its own dependencies or settings. It joins the directory above
/// only if that declares a workspace.
const STANDALONE_MARKERS: [&str; 9] = [
    "package-lock.json",
    "yarn.lock",
    "pnpm-lock.yaml",
    "bun.lock",
    "uv.lock",
    "poetry.lock",
    "pdm.lock",
    "pyrightconfig.json",
    ".venv",
];
const CARGO_MANIFEST: &str = "Cargo.toml";
/// The directories in which package managers keep other people's code.
const DEPENDENCY_DIRECTORIES: [&str; 2] = ["/node_modules/", "/site-packages/"];
const VIRTUAL_ENVIRONMENTS: [&str; 2] = [".venv", "venv"];
/// Where the host looks for a project's own copy of a program.
const PROJECT_BINS: [&str; 2] = ["node_modules/.bin", ".venv/bin"];

/// The files of a project.
pub trait Files {
    fn exists(&self, path: &Path) -> bool;
    /// Returns whether a path is a link out of the project, whose target cannot be examined.
    fn leads_outside(&self, path: &Path) -> bool;
    fn read(&self, path: &Path) -> Option<String>;
}

/// Returns the root for the files of a directory. `markers` are in order of preference.
pub fn find<'a>(
    files: &impl Files,
    markers: &[String],
    project: &'a str,
    directory: &'a str,
) -> &'a str {
    let directories = ancestors(project, directory);
    let has = |directory: &Path, marker: &str| files.exists(&directory.join(marker));
    let nearest = |marker: &String| directories.iter().position(|it| has(it, marker));
    let Some(start) = markers.iter().find_map(nearest) else {
        return project;
    };
    let mut root = directories[start];
    if markers.iter().any(|marker| marker == CARGO_MANIFEST) && has(root, CARGO_MANIFEST) {
        root = cargo_workspace(files, &directories).unwrap_or(root);
    } else {
        for outer in &directories[start + 1..] {
            let mut found = markers.iter().filter(|it| has(outer, it)).peekable();
            if found.peek().is_some()
                && (found.any(|marker| declares_workspace(files, outer, marker))
                    || !STANDALONE_MARKERS.iter().any(|marker| has(root, marker)))
            {
                root = outer;
            }
        }
    }
    root.to_str().unwrap_or(project)
}

/// Returns whether a directory, or one above it in the project, has one of some files.
pub fn has_any(files: &impl Files, names: &[String], project: &str, directory: &str) -> bool {
    let directories = ancestors(project, directory).into_iter();
    let mut all = directories.flat_map(|it| names.iter().map(move |name| it.join(name)));
    all.any(|path| files.exists(&path))
}

/// Returns whether a file belongs to an installed package.
pub fn is_dependency(path: &str) -> bool {
    DEPENDENCY_DIRECTORIES.iter().any(|it| path.contains(it))
}

/// Returns the Python of the virtual environment that is nearest to a directory.
pub fn interpreter(files: &impl Files, project: &str, directory: &str) -> Option<String> {
    let directories = ancestors(project, directory).into_iter();
    let mut all = directories.flat_map(|it| VIRTUAL_ENVIRONMENTS.map(|name| it.join(name)));
    let found = all.find(|it| files.exists(&it.join("pyvenv.cfg")) || files.leads_outside(it))?;
    Some(found.join("bin/python").to_str()?.into())
}

/// Returns the project's own copy of a program that would run in a root.
pub fn own_copy(files: &impl Files, program: &str, project: &str, root: &str) -> Option<PathBuf> {
    let directories = ancestors(project, root).into_iter();
    let mut all = directories.flat_map(|it| PROJECT_BINS.map(|bin| it.join(bin).join(program)));
    all.find(|path| files.exists(path) || files.leads_outside(path))
}

/// Returns a directory and those above it in the project, except for installed packages.
fn ancestors<'a>(project: &str, directory: &'a str) -> Vec<&'a Path> {
    (Path::new(directory).ancestors())
        .take_while(|directory| directory.starts_with(project))
        .filter(|directory| !is_dependency(&directory.to_string_lossy()))
        .collect()
}

fn declares_workspace(files: &impl Files, directory: &Path, marker: &str) -> bool {
    let read = || files.read(&directory.join(marker)).unwrap_or_default();
    match marker {
        "package.json" => serde_json::from_str::<serde_json::Value>(&read())
            .is_ok_and(|package| package.get("workspaces").is_some()),
        // uv, rye and others use `[tool.NAME.workspace]`.
        "pyproject.toml" => read().parse::<Table>().is_ok_and(|project| {
            let tools = project.get("tool").and_then(Value::as_table);
            tools.is_some_and(|tools| tools.values().any(|it| it.get("workspace").is_some()))
        }),
        _ => WORKSPACE_MARKERS.contains(&marker),
    }
}

/// Cargo's workspaces do not nest: a server in an outer one would not load an inner one, or a
/// package that it excludes.
fn cargo_workspace<'a>(files: &impl Files, directories: &[&'a Path]) -> Option<&'a Path> {
    let mut packages = directories.iter().copied();
    let package = packages.find(|it| files.exists(&it.join(CARGO_MANIFEST)))?;
    [package].into_iter().chain(packages).find(|directory| {
        let text = files.read(&directory.join(CARGO_MANIFEST));
        let manifest = text.and_then(|text| text.parse::<Table>().ok());
        let workspace = manifest.and_then(|mut manifest| manifest.remove("workspace"));
        workspace.is_some_and(|workspace| {
            let lists = |key| {
                let paths = workspace.get(key).and_then(Value::as_array);
                let mut paths = paths.into_iter().flatten().filter_map(Value::as_str);
                paths.any(|path| package.starts_with(directory.join(path)))
            };
            !lists("exclude") || lists("members")
        })
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::config;

    /// Lines of `PATH` or `PATH TEXT`, where `;` stands for a line break.
    impl Files for &[&str] {
        fn exists(&self, path: &Path) -> bool {
            self.read(path).is_some()
        }

        fn leads_outside(&self, path: &Path) -> bool {
            self.read(path).is_some_and(|text| text == "link")
        }

        fn read(&self, path: &Path) -> Option<String> {
            let mut files = self.iter().map(|it| it.split_once(' ').unwrap_or((it, "")));
            let (_, text) = files.find(|(name, _)| Path::new(name) == path)?;
            Some(text.replace(';', "\n"))
        }
    }

    /// Checks the root of a file in `/p/a/b/src`, in the project `/p`.
    #[track_caller]
    fn check(server: &str, files: &[&str], expected: &str) {
        let servers = config::parse(&[], "", "").unwrap();
        let server = servers.iter().find(|it| it.name.starts_with(server));
        let root = find(&files, &server.unwrap().roots, "/p", "/p/a/b/src");
        assert_eq!(root, expected);
    }

    #[test]
    fn packages_share_the_outermost_workspace_in_the_project() {
        let uv = "/p/pyproject.toml [tool.uv.workspace]";
        check("pyright", &[uv, "/p/a/b/pyproject.toml"], "/p");
        check("pyright", &[uv, "/p/a/b/pyrightconfig.json"], "/p");
        check(
            "pyright",
            &["/p/a/pyproject.toml", "/p/a/b/setup.py"],
            "/p/a",
        );
        check("pyright", &["/pyproject.toml", "/p/a/setup.py"], "/p/a");
        check(
            "gopls",
            &["/p/go.work", "/p/a/go.work", "/p/a/b/go.mod"],
            "/p",
        );
        let npm = r#"/p/package.json {"workspaces": ["a/*"]}"#;
        check("type", &[npm, "/p/a/b/package-lock.json"], "/p");
        check(
            "type",
            &["/p/pnpm-workspace.yaml", "/p/a/package.json"],
            "/p",
        );
        let cargo = "/p/Cargo.toml [workspace]";
        check("rust", &[cargo, "/p/a/Cargo.toml", "/p/a/Cargo.lock"], "/p");
        check("rust", &[], "/p");
    }

    #[test]
    fn the_nearest_virtual_environment_in_the_project_is_found() {
        for (files, expected) in [
            (
                &["/p/.venv/pyvenv.cfg", "/p/a/venv/pyvenv.cfg"][..],
                Some("/p/a/venv"),
            ),
            (&["/p/.venv link", "/p/a/venv/module.py"], Some("/p/.venv")),
            (&["/.venv/pyvenv.cfg"], None),
        ] {
            let expected = expected.map(|it| format!("{it}/bin/python"));
            assert_eq!(interpreter(&files, "/p", "/p/a/b"), expected);
        }
    }

    #[test]
    fn an_independent_package_keeps_its_root() {
        let files = ["/p/pyproject.toml [", "/p/a/pyproject.toml", "/p/a/uv.lock"];
        check("pyright", &files, "/p/a");
        check("type", &["/p/package.json {}", "/p/a/yarn.lock"], "/p/a");
        let outer = "/p/Cargo.toml [workspace];exclude = ['a/b']";
        check("rust", &[outer, "/p/a/Cargo.toml [workspace]"], "/p/a");
        check("rust", &[outer, "/p/a/b/Cargo.toml"], "/p/a/b");
        check("rust", &["/p/Cargo.toml", "/p/a/Cargo.toml"], "/p/a");
    }
}
