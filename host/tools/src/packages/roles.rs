//! A manifest's `[roles]` table: the standard jobs that a tool does, and for which files.

use std::collections::BTreeMap;
use std::path::{Component, Path};

use apex_replica::model::tool::{Coverage, ToolRole};
use apex_sys::project::is_vcs_metadata;
use serde::Deserialize;

const ITEM_COUNT_MAX: usize = 64;
const ITEM_LEN_MAX: usize = 100;

pub(crate) type Roles = BTreeMap<ToolRole, Provision>;

/// One row of the table.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct Provision {
    files: Vec<String>,
    languages: Vec<String>,
    projects: Vec<String>,
    /// The paths for `repository.watch`, below the project's root.
    pub(crate) watch: Vec<String>,
}

/// Checks the table. A role applies at most to the `languages` for which the tool is started.
pub(super) fn check(
    table: BTreeMap<String, Provision>,
    languages: &[String],
) -> Result<Roles, String> {
    let mut roles = Roles::new();
    for (name, mut provision) in table {
        let Some(role) = ToolRole::named(&name) else {
            let names = ToolRole::ALL.map(ToolRole::name).join(", ");
            return Err(format!("[roles] unknown role {name:?}; use one of {names}"));
        };

        provision
            .check(languages)
            .map_err(|why| format!("[roles] {name}: {why}"))?;
        if provision.languages.is_empty() {
            provision.languages = languages.into();
        }
        roles.insert(role, provision);
    }
    Ok(roles)
}

impl Provision {
    pub(super) fn new(files: Vec<String>, languages: Vec<String>) -> Self {
        Self {
            files,
            languages,
            ..Self::default()
        }
    }

    pub(crate) fn coverage(&self) -> Coverage<'_> {
        let lists = [&self.files, &self.languages, &self.projects];
        let [files, languages, projects] = lists.map(|it| it.iter().map(String::as_str).collect());
        Coverage {
            files,
            languages,
            projects,
        }
    }

    /// Returns a phrase such as `format for *.ledger`.
    pub(crate) fn describe(&self, role: ToolRole) -> String {
        let lists = [
            ("for", &self.files),
            ("in", &self.languages),
            ("in projects with", &self.projects),
        ];
        let mut words = vec![role.name().to_owned()];
        for (preposition, list) in lists.into_iter().filter(|(_, list)| !list.is_empty()) {
            words.push(format!("{preposition} {}", list.join(" or ")));
        }
        words.join(" ")
    }

    pub(super) fn check(&self, served: &[String]) -> Result<(), String> {
        let lists = [&self.files, &self.languages, &self.projects, &self.watch];
        let mut items = lists.into_iter().flatten();
        if items.clone().count() > ITEM_COUNT_MAX {
            return Err(format!("use at most {ITEM_COUNT_MAX} items"));
        }

        let is_word = |item: &str| {
            (1..=ITEM_LEN_MAX).contains(&item.len())
                && item
                    .chars()
                    .all(|c| c.is_alphanumeric() || c.is_ascii_graphic() && c != ';')
        };
        if let Some(item) = items.find(|it| !is_word(it)) {
            return Err(format!(
                "{item:?} must be one short word; in a pattern, write ? for a space"
            ));
        }

        let is_served =
            |name: &str| served.is_empty() || served.iter().any(|it| it.eq_ignore_ascii_case(name));
        if let Some(name) = self.languages.iter().find(|it| !is_served(it)) {
            return Err(format!(
                "the tool does not start for {name}; add it to the tool's languages"
            ));
        }

        let is_name = |name: &str| is_below(name) && !name.contains(['/', '*', '?']);
        if let Some(name) = self.projects.iter().find(|it| !is_name(it)) {
            return Err(format!(
                "{name:?} must be the exact name of a file in a project's root"
            ));
        }

        let is_metadata = |path: &str| is_below(path) && is_vcs_metadata(Path::new(path));
        match self.watch.iter().find(|it| !is_metadata(it)) {
            Some(path) => Err(format!(
                "{path:?} must be a relative path in a repository's own files, such as .hg/dirstate"
            )),
            None => Ok(()),
        }
    }
}

fn is_below(path: &str) -> bool {
    let mut parts = Path::new(path).components();
    parts.all(|part| matches!(part, Component::Normal(_)))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::packages::manifest::{Manifest, ManifestError};

    fn parse(rows: &str) -> Result<Manifest, ManifestError> {
        Manifest::parse(&format!(
            "id = 'a.b'\nversion = '1'\nsummary = ''\nlanguages = ['lua']\n[roles]\n{rows}"
        ))
    }

    #[test]
    fn the_first_form_of_the_table_is_still_read() {
        let stored = include_str!("../../../../tests/data/roles-1.toml");
        let roles = Manifest::parse(stored).unwrap().roles;
        assert_eq!(roles.len(), 10);
        assert_eq!(roles[&ToolRole::VersionControl].watch, [".hg/dirstate"]);
    }

    #[test]
    fn a_role_covers_only_the_languages_of_its_tool() {
        let roles = parse("format = { files = ['a*', 'b*'] }").unwrap().roles;
        assert_eq!(
            roles[&ToolRole::Format].describe(ToolRole::Format),
            "format for a* or b* in lua"
        );
    }

    #[test]
    fn a_mistake_says_what_to_write() {
        for (rows, expected) in [
            ("formatter = {}", "use one of tree, files"),
            ("format.file = ['a']", "unknown field `file`"),
            ("format.files = ['a b']", "one short word"),
            ("format.files = ['']", "one short word"),
            ("format.languages = ['c']", "does not start for c"),
            ("tests.projects = ['..']", "exact name"),
            ("tests.projects = ['*.sln']", "exact name"),
            ("version-control.watch = ['.env']", "repository's own files"),
            ("version-control.watch = ['.hg/../..']", "relative path"),
            ("version-control.watch = ['/a/.hg']", "relative path"),
        ] {
            let error = parse(rows).unwrap_err().to_string();
            assert!(error.contains(expected), "{rows}: {error}");
        }
    }
}
