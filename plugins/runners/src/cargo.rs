//! The targets of a Rust package, and the module that a file is in one of them.

use toml::{Table, Value};

use crate::disk;

/// The kinds of target, with the directories in which cargo discovers them.
const KINDS: [(&str, &str, &str); 4] = [
    ("bin", "src/bin", "autobins"),
    ("test", "tests", "autotests"),
    ("example", "examples", "autoexamples"),
    ("bench", "benches", "autobenches"),
];

/// The unit of a library's documentation tests.
pub const DOCTESTS: &str = "doctests";

#[derive(Clone, Debug)]
pub struct Target {
    /// The package's directory.
    pub directory: String,
    /// `lib`, `doc`, `bin`, `test`, `example` or `bench`.
    pub kind: &'static str,
    pub name: String,
    /// Its first source file, relative to the directory, or [`DOCTESTS`].
    pub root: String,
    package: String,
    options: Table,
}

impl Target {
    /// Returns the options of cargo that select it.
    pub fn arguments(&self) -> Vec<String> {
        let mut words = vec![format!("--package={}", self.package)];
        words.push(match self.kind {
            "lib" | "doc" => format!("--{}", self.kind),
            kind => format!("--{kind}={}", self.name),
        });
        let features = items(&self.options, "required-features").filter_map(Value::as_str);
        words.extend(features.map(|it| format!("--features={it}")));
        words
    }

    /// Returns whether it understands the options of Rust's own test harness.
    pub(crate) fn has_harness(&self) -> bool {
        self.kind == "doc" || flag(&self.options, "harness") != Some(false)
    }

    /// Returns whether it is part of its package's tests.
    pub(crate) fn is_tested(&self) -> bool {
        if self.kind != "doc" {
            let default = matches!(self.kind, "lib" | "bin" | "test");
            return flag(&self.options, "test").unwrap_or(default);
        }
        let mut types = items(&self.options, "crate-type").filter_map(Value::as_str);
        let is_linkable = !self.options.contains_key("crate-type")
            || types.any(|it| matches!(it, "lib" | "rlib" | "proc-macro"));
        is_linkable && flag(&self.options, "doctest") != Some(false)
    }

    /// Returns the path of the module that a file would be in this target.
    pub(crate) fn module(&self, path: &str) -> Option<Vec<String>> {
        let root = disk::join(&self.directory, &self.root);
        if path == root {
            return Some(Vec::new());
        }
        let rest = disk::inside(disk::parent(&root), path)?.strip_suffix(".rs")?;
        let rest = rest.strip_suffix("/mod").unwrap_or(rest);
        Some(rest.split('/').map(Into::into).collect())
    }

    fn declares(&self, module: &str) -> bool {
        let text = disk::read(&disk::join(&self.directory, &self.root)).unwrap_or_default();
        [";", " {"]
            .iter()
            .any(|end| text.contains(&format!("mod {module}{end}")))
    }
}

/// Returns the target that a source file belongs to.
pub fn target_of(path: &str) -> Option<Target> {
    let mut above = disk::ancestors(disk::parent(path));
    let directory = above.find(|it| disk::is_file(&format!("{it}/Cargo.toml")))?;
    let sources = targets(directory).into_iter().filter(|it| it.kind != "doc");
    let ranked = sources.filter_map(|target| {
        let module = target.module(path)?;
        let is_declared = module.first().is_none_or(|it| target.declares(it));
        Some(((!is_declared, module.len()), target))
    });
    ranked.min_by_key(|it| it.0).map(|it| it.1)
}

/// Returns the targets of a package, in the order in which cargo tests them.
pub(crate) fn targets(directory: &str) -> Vec<Target> {
    let manifest = manifest(directory);
    let table = |key| {
        manifest
            .get(key)
            .and_then(Value::as_table)
            .cloned()
            .unwrap_or_default()
    };
    let section = table("package");
    let Some(package) = string(&section, "name") else {
        return Vec::new();
    };
    let target = |kind, name: &str, options: &Table, usual: &[String]| {
        let given = string(options, "path").map(|it| it.trim_start_matches("./"));
        let mut paths = given.into_iter().chain(usual.iter().map(String::as_str));
        Some(Target {
            directory: directory.into(),
            kind,
            name: name.into(),
            root: paths
                .find(|it| disk::is_file(&disk::join(directory, it)))?
                .into(),
            package: package.into(),
            options: options.clone(),
        })
    };
    let library = target("lib", package, &table("lib"), &["src/lib.rs".into()]);
    let mut all = Vec::from_iter(library.clone());
    let no_options = Table::new();
    for (kind, folder, switch) in KINDS {
        let mut files = Vec::new();
        if flag(&section, switch) != Some(false) {
            files = disk::list(&format!("{directory}/{folder}"));
            files.push(package.into());
        }
        let declared = items(&manifest, kind).filter_map(Value::as_table);
        let declared = declared.filter_map(|it| Some((string(it, "name")?, it)));
        let discovered = files
            .iter()
            .map(|it| (it.trim_end_matches(".rs"), &no_options));
        for (name, options) in declared.chain(discovered) {
            let mut usual = vec![
                format!("{folder}/{name}.rs"),
                format!("{folder}/{name}/main.rs"),
            ];
            if kind == "bin" && name == package {
                usual.push("src/main.rs".into());
            }
            if let Some(new) = target(kind, name, options, &usual)
                && !all
                    .iter()
                    .any(|it| it.root == new.root || it.kind == kind && it.name == name)
            {
                all.push(new);
            }
        }
    }
    all.extend(library.map(|it| Target {
        kind: "doc",
        root: DOCTESTS.into(),
        ..it
    }));
    all
}

/// Returns those of a workspace's features that a package has. `PACKAGE/NAME` is one package's.
pub(crate) fn own_features(directory: &str, wanted: &[String]) -> Vec<String> {
    let manifest = manifest(directory);
    let get = |section: &str, key: &str| manifest.get(section)?.get(key);
    let package = get("package", "name").and_then(Value::as_str);
    let names = wanted.iter().filter_map(|it| match it.split_once('/') {
        Some((owner, name)) => (Some(owner) == package).then_some(name),
        None => Some(it.as_str()),
    });
    let is_optional = |name: &str| get("dependencies", name)?.get("optional")?.as_bool();
    let own = names.filter(|it| get("features", it).is_some() || is_optional(it) == Some(true));
    own.map(Into::into).collect()
}

/// Returns whether a workspace above a package excludes it.
pub(crate) fn is_excluded(directory: &str) -> bool {
    disk::ancestors(disk::parent(directory)).any(|root| {
        let manifest = manifest(root);
        let workspace = manifest.get("workspace").and_then(Value::as_table);
        let excluded = workspace.into_iter().flat_map(|it| items(it, "exclude"));
        let mut paths = excluded.filter_map(|it| Some(disk::join(root, it.as_str()?)));
        paths.any(|path| disk::ancestors(directory).any(|it| it == path))
    })
}

fn manifest(directory: &str) -> Table {
    let text = disk::read(&format!("{directory}/Cargo.toml")).unwrap_or_default();
    text.parse().unwrap_or_default()
}

fn string<'a>(table: &'a Table, key: &str) -> Option<&'a str> {
    table.get(key)?.as_str()
}

fn flag(table: &Table, key: &str) -> Option<bool> {
    table.get(key)?.as_bool()
}

fn items<'a>(table: &'a Table, key: &str) -> impl Iterator<Item = &'a Value> {
    table
        .get(key)
        .and_then(Value::as_array)
        .into_iter()
        .flatten()
}
