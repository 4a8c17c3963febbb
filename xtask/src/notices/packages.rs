//! The third-party packages that cargo reports.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use serde_json::Value;

use crate::ChoreError;
use crate::files;
use crate::process::Step;

/// Cargo's name for the target of this machine.
pub(super) const HOST: &str = "host-tuple";

/// A part of the distribution that cargo builds.
pub(super) struct Product {
    /// The workspace's directory in the checkout.
    pub(super) workspace: &'static str,
    /// The options that select its packages.
    pub(super) selection: &'static str,
    pub(super) target: &'static str,
}

#[derive(Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Package {
    pub(super) name: String,
    pub(super) version: String,
    /// An SPDX expression.
    pub(super) licence: Option<String>,
    pub(super) authors: Vec<String>,
    pub(super) repository: Option<String>,
    pub(super) directory: PathBuf,
}

/// Packages in the order of their names.
pub(super) struct Packages(pub(super) BTreeSet<Package>);

impl Product {
    /// Returns the [titles](Package::title) of the packages that it is built from.
    ///
    /// Macros and build dependencies count, because they can copy code and data into the product.
    pub(super) fn dependencies(&self) -> Result<BTreeSet<String>, ChoreError> {
        let tree = self
            .cargo("tree --edges normal,build --prefix none --color never")
            .words(self.selection)
            .arg("--target")
            .arg(self.target)
            .output()?;
        let title = |line: &str| {
            let (name, rest) = line.split_once(" v")?;
            Some(format!("{name} {}", rest.split(' ').next()?))
        };
        Ok(tree.lines().filter_map(title).collect())
    }

    fn cargo(&self, words: &str) -> Step {
        Step::new("cargo")
            .words(words)
            .arg("--locked")
            .folder(&files::root().join(self.workspace))
    }
}

impl Package {
    /// Returns the name and the version.
    pub(super) fn title(&self) -> String {
        format!("{} {}", self.name, self.version)
    }

    fn parse(json: &Value) -> Option<Self> {
        let string = |value: &Value| value.as_str().map(str::to_owned);
        let manifest = Path::new(json["manifest_path"].as_str()?);
        let authors = json["authors"].as_array().into_iter().flatten();
        Some(Self {
            name: string(&json["name"])?,
            version: string(&json["version"])?,
            licence: string(&json["license"]),
            authors: authors.filter_map(string).collect(),
            repository: string(&json["repository"]),
            directory: manifest.parent()?.to_owned(),
        })
    }
}

impl Packages {
    /// Lists all that the products' workspaces depend on, even only for tests, on the products'
    /// targets and on this machine. Cargo downloads the packages that it lacks.
    pub(super) fn load(products: &[Product]) -> Result<Self, ChoreError> {
        let mut packages = BTreeSet::new();
        for product in products {
            let metadata = product
                .cargo("metadata --format-version 1 --all-features")
                .arg(format!("--filter-platform={HOST}"))
                .arg(format!("--filter-platform={}", product.target))
                .output()?;
            packages.extend(parse_metadata(&metadata).ok_or_else(|| {
                let problem = "cannot parse the output of `cargo metadata`; \
                    adapt xtask/src/notices/packages.rs to this version of cargo";
                ChoreError::Licence(problem.into())
            })?);
        }
        Ok(Self(packages))
    }

    pub(super) fn iter(&self) -> impl Iterator<Item = &Package> {
        self.0.iter()
    }

    /// Returns any version of a package that supplies a licence text.
    pub(super) fn named(&self, name: &str) -> Result<&Package, ChoreError> {
        let found = self.iter().find(|package| package.name == name);
        found.ok_or_else(|| {
            ChoreError::Licence(format!(
                "cannot take a licence text from {name}, which is not a dependency; \
                 name another source in xtask/src/notices"
            ))
        })
    }
}

fn parse_metadata(metadata: &str) -> Option<Vec<Package>> {
    let metadata: Value = serde_json::from_str(metadata).ok()?;
    // The packages of this checkout have no source.
    let is_third_party = |package: &&Value| !package["source"].is_null();
    let packages = metadata["packages"].as_array()?.iter();
    packages
        .filter(is_third_party)
        .map(Package::parse)
        .collect()
}
