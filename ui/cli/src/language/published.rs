//! The grammars of the built-in catalogue, each as a package without that language's programs.

use toml::{Table, Value};

use super::recipe;
use crate::sources;

pub(super) struct Published {
    pub(super) language: String,
    pub(super) summary: String,
    pub(super) manifest: String,
}

impl Published {
    pub(super) fn all() -> impl Iterator<Item = Self> {
        sources::files_in("plugins/catalogue").filter_map(|(_, text)| Self::of_package(&text))
    }

    fn of_package(text: &str) -> Option<Self> {
        let grammars = text.parse::<Table>().ok()?.remove("grammar")?;
        let (language, grammar) = grammars.as_table()?.iter().next()?;
        let (name, version) = grammar
            .get("npm")
            .and_then(Value::as_str)?
            .rsplit_once('@')?;

        let summary = format!("{name} {version}");
        Some(Self {
            manifest: recipe::manifest(language, version, &summary, grammar.clone()),
            language: language.clone(),
            summary,
        })
    }
}
