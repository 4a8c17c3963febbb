//! A recipe: where a grammar comes from, its queries, licence and sample.
//! `docs/tools/reference/writing-packages.md` describes the format.

use std::path::{Path, PathBuf};

use apex_replica::settings::language::Languages;
use apex_sys::file::read_bounded;
use serde::Deserialize;
use toml::{Table, Value};

use super::sample::Sample;
use crate::sources;

/// The most bytes in a recipe, a query or a licence.
const FILE_LEN_MAX: u64 = 1 << 20;
const NAME_LEN_MAX: usize = 48;
/// The licences whose text apex has, for a crate that omits its own.
const STANDARD_LICENCES: [(&str, &str, &str); 2] = [
    ("MIT", "LICENSE-MIT", "Permission is hereby granted"),
    ("Apache-2.0", "LICENSE-APACHE", ""),
];

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields, rename_all = "kebab-case")]
pub(super) struct Recipe {
    pub(super) language: String,
    pub(super) grammar: Grammar,
    #[serde(alias = "license")]
    licence: Licence,
    #[serde(default)]
    first_pattern_wins: bool,
    #[serde(default)]
    highlights: Query,
    #[serde(default)]
    outline: Query,
    #[serde(default)]
    folds: Query,
    #[serde(default)]
    injections: Query,
    pub(super) sample: Sample,
}

#[derive(Debug, Deserialize)]
#[serde(try_from = "GrammarTable")]
pub(super) struct Grammar {
    pub(super) origin: Origin,
    /// The directory of `parser.c`, from the grammar's root.
    pub(super) directory: PathBuf,
}

#[derive(Debug)]
pub(super) enum Origin {
    Crate(Crate),
    Path(PathBuf),
}

#[derive(Debug)]
pub(super) struct Crate {
    pub(super) name: String,
    pub(super) version: String,
    pub(super) sha256: String,
}

/// A [`Grammar`] as it is written.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct GrammarTable {
    #[serde(rename = "crate")]
    name: Option<String>,
    version: Option<String>,
    sha256: Option<String>,
    path: Option<PathBuf>,
    directory: Option<PathBuf>,
}

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
struct Licence {
    /// An SPDX expression.
    name: String,
    file: Option<PathBuf>,
    copyright: Option<String>,
}

#[derive(Debug, Default, Deserialize)]
#[serde(deny_unknown_fields)]
struct Query {
    /// The default is the grammar's usual file, if it has that.
    files: Option<Vec<PathBuf>>,
    /// Follows the files.
    #[serde(default)]
    query: String,
}

impl Recipe {
    /// Returns the recipes that come with apex.
    pub(super) fn bundled() -> impl Iterator<Item = Self> {
        let files = sources::files_in("plugins/syntax/recipes");
        files.map(|(_, text)| Self::parse(&text).expect("a test reads every recipe"))
    }

    pub(super) fn read(path: &Path) -> Result<Self, String> {
        let recipe = Self::parse(&read_text(path)?);
        let mut recipe = recipe.map_err(|why| format!("{}: {why}", path.display()))?;
        if let Origin::Path(root) = &mut recipe.grammar.origin {
            *root = path.parent().unwrap_or(path).join(&root);
        }
        Ok(recipe)
    }

    fn parse(text: &str) -> Result<Self, String> {
        let recipe = toml::from_str::<Self>(text);
        let mut recipe = recipe.map_err(|error| error.to_string().trim_end().to_owned())?;
        recipe.language = canonical(&recipe.language);
        if recipe.language.len() > NAME_LEN_MAX || !consists_of(&recipe.language, "-") {
            return Err(format!(
                "`language` must be 1 to {NAME_LEN_MAX} letters, digits and `-`"
            ));
        }
        if !consists_of(&recipe.licence.name, " .+-()") {
            return Err("the licence's `name` must be an SPDX expression such as \"MIT\"".into());
        }
        if recipe.licence.file.is_none() && recipe.licence.standard_text().is_none() {
            let message =
                "the licence needs its `file`; for MIT and Apache-2.0, `copyright` will do";
            return Err(message.into());
        }
        recipe.sample.validate()?;
        Ok(recipe)
    }

    pub(super) fn summary(&self) -> String {
        let licence = &self.licence.name;
        match &self.grammar.origin {
            Origin::Crate(Crate { name, version, .. }) => format!("{name} {version} ({licence})"),
            Origin::Path(_) => format!("a grammar for {} ({licence})", self.language),
        }
    }

    /// Returns the usual file name and the text of each query. `root` has the grammar's files.
    pub(super) fn queries(&self, root: &Path) -> Result<[(&str, String); 4], String> {
        Ok([
            (
                "highlights.scm",
                self.highlights.text(root, Some("highlights.scm"))?,
            ),
            ("tags.scm", self.outline.text(root, Some("tags.scm"))?),
            ("folds.scm", self.folds.text(root, Some("folds.scm"))?),
            // A recipe must ask for these, so that one from before they existed means the same.
            ("injections.scm", self.injections.text(root, None)?),
        ])
    }

    /// Returns the package's manifest, which carries the grammar's licence as a comment.
    pub(super) fn manifest(&self, root: &Path) -> Result<String, String> {
        let (language, summary) = (&self.language, self.summary());
        let version = match &self.grammar.origin {
            Origin::Crate(origin) => &origin.version,
            Origin::Path(_) => "local",
        };
        let grammar =
            Table::from_iter([("first-pattern-wins".into(), self.first_pattern_wins.into())]);
        let mut manifest = manifest(language, version, &summary, grammar.into());
        manifest += "\n# The grammar's licence:\n";
        let licence = match &self.licence.file {
            Some(file) => read_text(&root.join(file))?,
            None => self.licence.standard_text().unwrap_or_default(),
        };
        for line in licence.lines() {
            manifest.extend(["# ", &line.replace(char::is_control, " "), "\n"]);
        }
        Ok(manifest)
    }
}

impl TryFrom<GrammarTable> for Grammar {
    type Error = &'static str;

    fn try_from(table: GrammarTable) -> Result<Self, Self::Error> {
        let origin = match (table.name, table.version, table.sha256, table.path) {
            (None, None, None, Some(path)) => Origin::Path(path),
            (Some(name), Some(version), Some(sha256), None) => {
                let is_exact = consists_of(&version, ".+-") && version.split('.').count() >= 3;
                if !consists_of(&name, "-_") || !is_exact {
                    return Err("give a crate's name and its exact version, such as \"1.2.3\"");
                }
                Origin::Crate(Crate {
                    name,
                    version,
                    sha256,
                })
            }
            _ => return Err("a grammar needs either `crate`, `version` and `sha256`, or `path`"),
        };
        let directory = table.directory.unwrap_or_else(|| "src".into());
        Ok(Self { origin, directory })
    }
}

impl Licence {
    fn standard_text(&self) -> Option<String> {
        let mut text = self.copyright.clone()?;
        for name in self.name.split(" AND ") {
            let (_, path, start) = STANDARD_LICENCES.iter().find(|it| it.0 == name)?;
            let file = sources::file(path)?;
            text.extend(["\n\n", &file[file.find(start)?..]]);
        }
        Some(text)
    }
}

impl Query {
    fn text(&self, root: &Path, usual: Option<&str>) -> Result<String, String> {
        let usual = usual.map(|name| Path::new("queries").join(name));
        let usual = Vec::from_iter(usual.filter(|file| root.join(file).exists()));
        let mut text = String::new();
        for file in self.files.as_ref().unwrap_or(&usual) {
            text.extend([&read_text(&root.join(file))?, "\n"]);
        }
        Ok(text + &self.query)
    }
}

/// Returns the name of the package that has only the grammar of a language.
pub(super) fn tool(language: &str) -> String {
    format!("syntax-{language}")
}

/// Returns the manifest of that package, given the grammar's table.
pub(super) fn manifest(language: &str, version: &str, summary: &str, grammar: Value) -> String {
    let fields = [
        ("id", Value::from(format!("org.apex.language.{language}"))),
        ("version", version.into()),
        ("summary", summary.into()),
        (
            "grammar",
            Table::from_iter([(language.into(), grammar)]).into(),
        ),
    ];
    Table::from_iter(fields.map(|(key, value)| (key.into(), value))).to_string()
}

/// Resolves another name of a language, such as `C#`.
pub(super) fn canonical(name: &str) -> String {
    let languages = Languages::default();
    languages.named(name).unwrap_or(name).to_lowercase()
}

fn consists_of(text: &str, marks: &str) -> bool {
    let is_allowed = |c: char| c.is_ascii_alphanumeric() || marks.contains(c);
    !text.is_empty() && text.chars().all(is_allowed)
}

fn read_text(path: &Path) -> Result<String, String> {
    let failed = |why: &dyn std::fmt::Display| format!("cannot read {}: {why}", path.display());
    let bytes = read_bounded(path, FILE_LEN_MAX).map_err(|why| failed(&why))?;
    let text = String::from_utf8(bytes)
        .ok()
        .filter(|it| !it.contains('\0'));
    let text = text.ok_or_else(|| failed(&"it is not UTF-8 text; save it as UTF-8"))?;
    let text = text.trim_start_matches('\u{feff}');
    Ok(text.replace("\r\n", "\n").replace('\r', "\n"))
}

#[cfg(test)]
mod tests {
    use apex_replica::settings::language;

    use super::*;

    const STORED: &str = include_str!("../../../../tests/data/language-recipe-1.toml");

    #[test]
    fn the_bundled_recipes_are_pinned_and_have_permissive_licences() {
        let mut names = Vec::new();
        for recipe in Recipe::bundled() {
            let name = &recipe.language;
            assert!(language::named(name).is_some(), "{name}");
            let is_pinned = |origin: &Crate| origin.sha256.len() == 64;
            assert!(matches!(&recipe.grammar.origin, Origin::Crate(it) if is_pinned(it)));
            let mut licences = recipe.licence.name.split(" AND ");
            assert!(
                licences.all(|it| ["MIT", "Apache-2.0"].contains(&it)),
                "{name}"
            );
            names.push(recipe.language);
        }
        assert!(names.len() >= 10);
    }

    #[test]
    fn a_stored_recipe_gives_a_manifest_with_its_licence() {
        let manifest = Recipe::parse(STORED).unwrap().manifest(Path::new("/"));
        let manifest = manifest.unwrap();
        assert!(manifest.contains("# Copyright (c) 2021 Munif Tanjim\n# \n# Permission is"));
        let table: Table = manifest.parse().unwrap();
        assert!(table["grammar"]["lua"].is_table());
        assert_eq!(table["version"].as_str(), Some("0.5.0"));
    }

    #[test]
    fn a_mistake_in_a_recipe_is_explained() {
        for [right, wrong, words] in [
            ["\"lua\"", "\"../lua\"", "letters, digits"],
            ["\"0.5.0\"", "\"0.5\"", "exact version"],
            ["sha256 =", "path =", "either `crate`"],
            ["\"MIT\"", "\"ISC\"", "needs its `file`"],
            ["[outline]", "[outlines]", "unknown field `outlines`"],
            ["note =", "absent =", "\"absent\" is not in the sample"],
        ] {
            let error = Recipe::parse(&STORED.replace(right, wrong)).unwrap_err();
            assert!(error.contains(words), "{error}");
        }
    }
}
