//! A manifest's `[grammar.NAME]` tables: where a tree-sitter grammar and its queries are.

use std::path::{Component, Path};

use serde::Deserialize;

use super::installs::{Manager, Release};

/// A path that cannot leave the directory in which it starts.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(try_from = "String")]
pub(crate) struct InnerPath(pub(crate) String);

impl TryFrom<String> for InnerPath {
    type Error = String;

    fn try_from(text: String) -> Result<Self, String> {
        let text = text.trim_start_matches("./");
        let is_name = |part| matches!(part, Component::Normal(_));
        let stays_inside = Path::new(text).components().all(is_name);
        if text.is_empty() || text.contains(char::is_control) || !stays_inside {
            return Err(format!("{text:?} must be a relative path without `..`"));
        }
        Ok(Self(text.into()))
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(try_from = "GrammarTable")]
pub(crate) struct Grammar {
    /// The archive that has its files. Without one, the package carries them.
    pub(crate) archive: Option<Archive>,
    /// The directory of the other paths.
    path: Option<InnerPath>,
    file: Option<InnerPath>,
    queries: [Query; 4],
    pub(crate) first_pattern_wins: bool,
}

/// A package on npm.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Archive {
    pub(crate) release: Release,
    pub(crate) sha256: String,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(default, deny_unknown_fields)]
struct Query {
    /// The default is the usual file, if the grammar has that.
    files: Option<Vec<InnerPath>>,
    /// Follows the files.
    query: String,
}

#[derive(Default, Deserialize)]
#[serde(default, deny_unknown_fields, rename_all = "kebab-case")]
struct GrammarTable {
    npm: Option<String>,
    sha256: Option<String>,
    path: Option<InnerPath>,
    file: Option<InnerPath>,
    highlights: Query,
    outline: Query,
    folds: Query,
    injections: Query,
    first_pattern_wins: bool,
}

/// The name of each of a grammar's queries, and its usual file.
const QUERIES: [(&str, &str); 4] = [
    ("highlights", "queries/highlights.scm"),
    ("outline", "queries/tags.scm"),
    ("folds", "queries/folds.scm"),
    ("injections", "queries/injections.scm"),
];

/// A file that a package reads.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Needed {
    pub(crate) path: String,
    pub(crate) is_optional: bool,
}

/// The parts of one query, in order.
pub(crate) struct QuerySource<'a> {
    pub(crate) name: &'static str,
    pub(crate) files: Vec<Needed>,
    pub(crate) text: &'a str,
}

impl TryFrom<GrammarTable> for Grammar {
    type Error = String;

    fn try_from(table: GrammarTable) -> Result<Self, String> {
        let is_hash = |text: &str| text.len() == 64 && text.chars().all(|c| c.is_ascii_hexdigit());
        let archive = match (table.npm, table.sha256) {
            (None, None) => None,
            (Some(package), Some(sha256)) if is_hash(&sha256) => {
                let release = Release::parse(&package)?;
                release.check_for(Manager::Npm)?;
                let sha256 = sha256.to_lowercase();
                Some(Archive { release, sha256 })
            }
            _ => {
                let rule = "a grammar from `npm` needs the `sha256` of its archive";
                return Err(format!(
                    "{rule}; `sha256sum $(npm pack NAME@VERSION)` prints it"
                ));
            }
        };

        Ok(Self {
            archive,
            path: table.path,
            file: table.file,
            queries: [
                table.highlights,
                table.outline,
                table.folds,
                table.injections,
            ],
            first_pattern_wins: table.first_pattern_wins,
        })
    }
}

impl Grammar {
    /// Returns the `.wasm` file, given the name of the grammar's table.
    pub(crate) fn module(&self, language: &str) -> Needed {
        let usual = format!("tree-sitter-{language}.wasm");
        self.needed(self.file.as_ref().map_or(&usual, |file| &file.0), false)
    }

    pub(crate) fn queries(&self) -> impl Iterator<Item = QuerySource<'_>> {
        self.queries
            .iter()
            .zip(QUERIES)
            .map(|(query, (name, usual))| QuerySource {
                name,
                files: match &query.files {
                    Some(files) => {
                        Vec::from_iter(files.iter().map(|file| self.needed(&file.0, false)))
                    }
                    None => vec![self.needed(usual, true)],
                },
                text: &query.query,
            })
    }

    fn needed(&self, file: &str, is_optional: bool) -> Needed {
        let path = match &self.path {
            Some(InnerPath(directory)) => format!("{}/{file}", directory.trim_end_matches('/')),
            None => file.into(),
        };
        Needed { path, is_optional }
    }
}

impl Archive {
    /// Returns the name of the directory into which it is unpacked.
    pub(crate) fn directory_name(&self) -> String {
        format!("{DIRECTORY_PREFIX}{}", &self.sha256[..32])
    }

    pub(crate) fn title(&self) -> String {
        format!("{} {}", self.release.name, self.release.version)
    }
}

pub(crate) const DIRECTORY_PREFIX: &str = "grammar-";
