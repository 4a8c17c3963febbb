//! Finds the licence texts of a package.

use std::path::{Path, PathBuf};

use super::notice::{Notice, Text};
use super::packages::{Package, Packages};
use super::{policy, syntaxes};
use crate::ChoreError;
use crate::files;

/// How the names of licence files start, in lower case.
const LICENCE_NAMES: &[&str] = &["copying", "licence", "license", "unlicense"];
/// The same for files that must accompany a licence, but cannot replace it.
const NOTICE_NAMES: &[&str] = &["copyright", "notice"];
/// Directories of a package that no build of apex uses.
const UNUSED_DIRECTORIES: &[&str] = &[".github", "benches", "examples", "tests"];

/// Returns a package's notice, with the licences of the code and data that it vendors.
pub(super) fn notice_of(package: &Package, packages: &Packages) -> Result<Notice, ChoreError> {
    let mut facts = facts_of(package);
    let mut texts = shipped_in(package)?;
    // A file in a subdirectory covers only the code that is vendored there.
    let is_own = |text: &Text| !text.origin.contains('/') && is_named(&text.origin, LICENCE_NAMES);
    if !texts.iter().any(is_own) {
        facts.push("The crate has no licence file of its own.".into());
        texts.extend(substitutes(package, packages)?);
    }
    if package.name == syntaxes::PACKAGE {
        texts.extend(syntaxes::texts(&package.directory)?);
    }
    Ok(Notice {
        title: package.title(),
        facts,
        texts,
    })
}

/// Returns the texts of the package `name`, for use in another component's notice.
pub(super) fn borrowed(name: &str, packages: &Packages) -> Result<Vec<Text>, ChoreError> {
    let lender = packages.named(name)?;
    let mut texts = shipped_in(lender)?;
    if texts.is_empty() {
        return Err(no_licence_file(lender));
    }
    for text in &mut texts {
        text.origin += &format!(" of the crate {}", lender.title());
    }
    Ok(texts)
}

/// Returns the text in `xtask/licences/NAME.txt`.
pub(super) fn stored(name: &str, origin: &str) -> Result<Text, ChoreError> {
    Ok(Text {
        origin: origin.into(),
        body: read(&files::root().join(format!("xtask/licences/{name}.txt")))?,
    })
}

/// Reads a licence file, which must not be empty.
pub(super) fn read(path: &Path) -> Result<String, ChoreError> {
    let text = files::read_or_empty(path)?;
    if text.trim().is_empty() {
        return Err(ChoreError::Licence(format!(
            "the licence file {} is missing or empty; see docs/internals/licences.md",
            path.display()
        )));
    }
    Ok(text)
}

/// Returns the texts for a package that has no licence file.
fn substitutes(package: &Package, packages: &Packages) -> Result<Vec<Text>, ChoreError> {
    let name = package.name.as_str();
    let from_pypi = |release: &str| {
        let origin = format!("LICENSE of the Python package {release}");
        Ok(vec![stored(name, &origin)?])
    };
    let is_of_wasmtime = is_named(name, &["cranelift-", "pulley-", "wasmtime-"]);
    match (name, package.licence.as_deref().unwrap_or_default()) {
        (_, "Apache-2.0 WITH LLVM-exception") if is_of_wasmtime => borrowed("wasmtime", packages),
        ("ec4rs", licence @ "Apache-2.0") => Ok(vec![stored(licence, "The standard text")?]),
        // Both crates are part of the allocator's repository, whose licence comes with its source.
        ("libmimalloc-sys", "MIT") => Ok(Vec::new()),
        ("mimalloc", "MIT") => borrowed("libmimalloc-sys", packages),
        ("rquickjs-core" | "rquickjs-sys", "MIT") => borrowed("rquickjs", packages),
        ("tree-sitter-cpp", "MIT") => from_pypi("tree-sitter-cpp 0.23.4"),
        ("tree-sitter-html", "MIT") => from_pypi("tree-sitter-html 0.23.2"),
        ("tree-sitter-java", "MIT") => from_pypi("tree-sitter-java 0.23.5"),
        ("tree-sitter-json", "MIT") => from_pypi("tree-sitter-json 0.24.8"),
        ("tree-sitter-md", "MIT") => from_pypi("tree-sitter-markdown 0.5.4"),
        ("tree-sitter-toml-ng", "MIT") => from_pypi("tree-sitter-toml 0.7.0"),
        ("tree-sitter-typescript", "MIT") => from_pypi("tree-sitter-typescript 0.23.2"),
        ("wast", "Apache-2.0 WITH LLVM-exception") => borrowed("wasmparser", packages),
        _ => Err(no_licence_file(package)),
    }
}

fn no_licence_file(package: &Package) -> ChoreError {
    ChoreError::Licence(format!(
        "{} has no licence file; name a substitute in xtask/src/notices/texts.rs",
        package.title()
    ))
}

fn facts_of(package: &Package) -> Vec<String> {
    let mut facts = Vec::new();
    if let Some(licence) = &package.licence {
        facts.push(format!("Licence: {licence}"));
    }
    if !package.authors.is_empty() {
        facts.push(format!("Authors: {}", package.authors.join(", ")));
    }
    if let Some(repository) = &package.repository {
        facts.push(format!("Source: {repository}"));
    }
    if policy::is_under_mpl(package) {
        facts.push("It is used unmodified, and its source is available under MPL-2.0.".into());
        facts.push(format!(
            "`cargo info {}@{}` downloads this version to ~/.cargo/registry/src.",
            package.name, package.version
        ));
    }
    facts
}

fn shipped_in(package: &Package) -> Result<Vec<Text>, ChoreError> {
    let mut texts = Vec::new();
    for path in licence_files(&package.directory)? {
        let relative = path.strip_prefix(&package.directory).unwrap_or(&path);
        texts.push(Text {
            origin: relative.display().to_string(),
            body: read(&path)?,
        });
    }
    Ok(texts)
}

fn licence_files(directory: &Path) -> Result<Vec<PathBuf>, ChoreError> {
    let mut found = Vec::new();
    for path in files::list(directory)? {
        let name = path.file_name().unwrap_or_default().to_string_lossy();
        if name.ends_with(".rs") || UNUSED_DIRECTORIES.contains(&&*name) {
            continue;
        }
        if path.is_dir() {
            found.extend(licence_files(&path)?);
        } else if is_named(&name, LICENCE_NAMES) || is_named(&name, NOTICE_NAMES) {
            found.push(path);
        }
    }
    Ok(found)
}

fn is_named(name: &str, prefixes: &[&str]) -> bool {
    let name = name.to_ascii_lowercase();
    prefixes.iter().any(|prefix| name.starts_with(prefix))
}
