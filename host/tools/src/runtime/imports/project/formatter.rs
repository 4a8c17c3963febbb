//! Recognizes the formatter that a project uses, from its configuration files.

mod evidence;

use std::path::Path;

use apex_replica::settings::conventions::{ConventionTable, Field};

/// Returns the formatter of a file. The nearest directory up to `top` that has one of the `signs`
/// decides. `lineage` is the file's language and those that it is like.
pub(super) fn of_project<'a>(
    signs: &[ConventionTable<'a>],
    file: &Path,
    top: &Path,
    lineage: &[&str],
) -> Option<&'a str> {
    let (hints, certain): (Vec<_>, Vec<_>) = signs
        .iter()
        .filter(|sign| is_for(sign, lineage))
        .partition(|sign| sign.has(Field::LastResort));

    let nearest = |signs: &[&ConventionTable<'a>]| {
        let mut directories = file
            .ancestors()
            .skip(1)
            .take_while(|directory| directory.starts_with(top));
        directories.find_map(|directory| signs.iter().find_map(|sign| shown_by(sign, directory)))
    };
    nearest(&certain).or_else(|| nearest(&hints))
}

/// The nearest language that the sign mentions decides.
fn is_for(sign: &ConventionTable<'_>, lineage: &[&str]) -> bool {
    let lists = |field, language: &str| {
        let mut names = sign.list(field);
        names.any(|name| name.eq_ignore_ascii_case(language))
    };
    lineage
        .iter()
        .take_while(|language| !lists(Field::Except, language))
        .any(|language| lists(Field::Languages, language))
}

/// Returns a sign's formatter if a directory has that sign.
fn shown_by<'a>(sign: &ConventionTable<'a>, directory: &Path) -> Option<&'a str> {
    let formatter = sign.text(Field::Formatter)?;
    let mut names = sign.list(Field::Files);
    let is_there = names.any(|name| evidence::is_in(sign, &directory.join(name)));
    is_there.then_some(formatter)
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;
    use std::fs;

    use apex_replica::settings::conventions::{self, Topic};
    use apex_replica::settings::language;

    use super::*;
    use crate::testing::TempDir;

    const HOOKS: &str = ".pre-commit-config.yaml";

    fn signs() -> Vec<ConventionTable<'static>> {
        static NO_SETTINGS: BTreeMap<String, String> = BTreeMap::new();
        conventions::tables(&NO_SETTINGS, Topic::FormatterSign)
    }

    /// Returns the formatter of `project/src/file`, among files whose paths start above `project`.
    fn found(lineage: &str, files: &[(&str, &str)]) -> Option<&'static str> {
        let outer = TempDir::new();
        let top = outer.path().join("project");
        fs::create_dir_all(top.join("src")).unwrap();
        for (path, text) in files {
            fs::write(outer.path().join(path), text).unwrap();
        }
        let lineage: Vec<_> = lineage.split(' ').collect();
        of_project(&signs(), &top.join("src/file"), &top, &lineage)
    }

    #[test]
    fn every_language_of_the_table_exists() {
        let languages = |sign: &ConventionTable<'static>| {
            sign.list(Field::Languages).chain(sign.list(Field::Except))
        };
        for name in signs().iter().flat_map(languages) {
            assert_eq!(language::named(name).map(|it| it.name), Some(name));
        }
    }

    #[test]
    fn the_nearest_directory_in_the_project_decides() {
        let prettier = ("project/.prettierrc", "");
        assert_eq!(found("typescript", &[prettier]), Some("prettier"));
        let biome = ("project/src/biome.json", "{}");
        assert_eq!(found("typescript", &[prettier, biome]), Some("biome"));
        assert_eq!(found("yaml", &[prettier, biome]), Some("prettier"));
        assert_eq!(found("python", &[prettier]), None);
        assert_eq!(found("typescript", &[(".prettierrc", "")]), None);
    }

    #[test]
    fn a_formatter_is_told_from_a_linter_and_from_a_comment() {
        let pyproject = |text| [("project/pyproject.toml", text)];
        let both = pyproject("[tool.ruff]\n[tool.black]\n");
        assert_eq!(found("python", &both), Some("black"));
        let moved = pyproject("# [tool.black]\n[tool.ruff]\n");
        assert_eq!(found("python", &moved), Some("ruff"));
        let hooks = [("project/.pre-commit-config.yaml", "- id: blacken-docs\n")];
        assert_eq!(found("python", &hooks), None);
        let linter = (
            "project/biome.json",
            r#"{"formatter": { "enabled": false }}"#,
        );
        assert_eq!(found("typescript", &[linter]), None);
    }

    #[test]
    fn prettier_needs_its_plugin_for_svelte() {
        let package = |text| [("project/package.json", text)];
        let plain = package(r#"{"devDependencies": {"prettier": "3"}}"#);
        assert_eq!(found("vue html", &plain), Some("prettier"));
        assert_eq!(found("svelte html", &plain), None);
        let plugin = package(r#"{"devDependencies": {"prettier-plugin-svelte": "3"}}"#);
        assert_eq!(found("svelte html", &plugin), Some("prettier"));
    }

    #[test]
    fn a_dependency_or_a_linter_yields_to_a_formatter_that_is_configured_further_up() {
        let biome = ("project/biome.json", "{}");
        let package = |text| [biome, ("project/src/package.json", text)];
        let library = package(r#"{"dependencies": {"prettier": "3"}}"#);
        assert_eq!(found("typescript", &library), Some("biome"));
        let configured = package(r#"{"prettier": "@team/style"}"#);
        assert_eq!(found("typescript", &configured), Some("prettier"));
        let black = ("project/pyproject.toml", "[tool.black]");
        assert_eq!(
            found("python", &[black, ("project/src/ruff.toml", "")]),
            Some("black")
        );
    }

    #[test]
    fn a_configuration_means_the_same_however_it_is_written() {
        let no_css = r#"{"css": {"formatter": {"enabled": false}}}"#;
        let linter = "\u{feff}{\"$schema\": \"https://a/*\\\"\", /* b */ \"formatter\": {\r\n\
                      \"lineWidth\": 80, \"enabled\": false, // c\r\n},}";
        for (language, name, text, expected) in [
            ("typescript", "biome.json", no_css, Some("biome")),
            ("css", "biome.json", no_css, None),
            ("less scss css", "biome.json", "{}", None),
            ("less scss css", ".prettierrc", "", Some("prettier")),
            ("typescript", "biome.jsonc", linter, None),
            ("typescript", "biome.json", "{ /* unfinished", Some("biome")),
            ("typescript", "prettier.config.mts", "", Some("prettier")),
            ("css", "package.json", r#"{"keywords": ["prettier"]}"#, None),
            (
                "css",
                "package.json",
                r#"{"a": {"eslint-config-prettier": "9"}}"#,
                None,
            ),
            (
                "css",
                "package.json",
                r##"{"a": "b #1", "c": {"prettier" : "3"}}"##,
                Some("prettier"),
            ),
            (
                "markdown",
                "dprint.json",
                "[\"https://a/markdown-1.wasm\"]",
                Some("dprint"),
            ),
            ("python", HOOKS, "-   id:  'ruff-format'\r\n", Some("ruff")),
            ("python", HOOKS, "- id: black-jupyter", Some("black")),
            ("python", "pyproject.toml", "[ tool.black ]", Some("black")),
            ("python", "pyproject.toml", "[tool.ruff.lint]", Some("ruff")),
        ] {
            let files = [(&*format!("project/{name}"), text)];
            assert_eq!(found(language, &files), expected, "{name}: {text}");
        }
    }
}
