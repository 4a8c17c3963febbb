//! Recognizes the formatter that a project uses, from its configuration files.

mod evidence;

use std::path::Path;

use self::evidence::Evidence::{self, Enabled, Exists, Member, Words};

/// A sign that a project formats some languages with a program.
struct Sign {
    formatter: &'static str,
    languages: &'static str,
    /// The names of files, of which one must exist.
    files: &'static str,
    evidence: Evidence,
}

const fn sign(
    formatter: &'static str,
    languages: &'static str,
    files: &'static str,
    evidence: Evidence,
) -> Sign {
    Sign {
        formatter,
        languages,
        files,
        evidence,
    }
}

const SCRIPTS: &str = "javascript typescript tsx json";
const BIOME: &str = "javascript typescript tsx json css";
const PRETTIER: &str = "javascript typescript tsx json css scss html yaml markdown graphql";
const PRETTIER_FILES: &str = "\
    .prettierrc .prettierrc.json .prettierrc.json5 .prettierrc.yaml .prettierrc.yml \
    .prettierrc.toml .prettierrc.js .prettierrc.cjs .prettierrc.mjs .prettierrc.ts \
    prettier.config.js prettier.config.cjs prettier.config.mjs prettier.config.ts \
    .prettierrc.cts .prettierrc.mts prettier.config.cts prettier.config.mts";
const BIOME_FILES: &str = "biome.json biome.jsonc .biome.json .biome.jsonc";
const DPRINT_FILES: &str = "dprint.json dprint.jsonc .dprint.json .dprint.jsonc";
const HOOKS: &str = ".pre-commit-config.yaml";
const GRADLE: &str = "build.gradle build.gradle.kts";

/// In one directory, the first sign that holds decides. A formatter is absent if the servers for
/// its language run it themselves, as they do rustfmt and clang-format.
#[rustfmt::skip]
const SIGNS: &[Sign] = &[
    sign("prettier", "svelte", "package.json", Words("prettier-plugin-svelte")),
    sign("prettier", "astro", "package.json", Words("prettier-plugin-astro")),
    sign("prettier", "php", "package.json", Words("@prettier/plugin-php")),
    sign("prettier", "xml", "package.json", Words("@prettier/plugin-xml")),
    sign("prettier", PRETTIER, PRETTIER_FILES, Exists),
    sign("oxfmt", BIOME, ".oxfmtrc.json .oxfmtrc.jsonc", Exists),
    sign("dprint", SCRIPTS, DPRINT_FILES, Exists),
    sign("dprint", "markdown", DPRINT_FILES, Words("/markdown-")),
    sign("dprint", "toml", DPRINT_FILES, Words("/toml-")),
    sign("biome", "javascript typescript tsx", BIOME_FILES, Enabled("javascript")),
    sign("biome", "json", BIOME_FILES, Enabled("json")),
    sign("biome", "css", BIOME_FILES, Enabled("css")),
    sign("prettier", PRETTIER, "package.json", Member("/prettier")),
    sign("prettier", PRETTIER, HOOKS, Words("id: prettier")),
    sign("deno", SCRIPTS, "deno.json deno.jsonc", Words("fmt:")),
    sign("yamlfmt", "yaml", ".yamlfmt .yamlfmt.yaml .yamlfmt.yml", Exists),
    sign("ruff", "python", HOOKS, Words("id: ruff-format")),
    sign("black", "python", HOOKS, Words("id: black")),
    sign("black", "python", HOOKS, Words("id: black-jupyter")),
    sign("ruff", "python", "pyproject.toml", Words("[tool.ruff.format]")),
    sign("ruff", "python", "ruff.toml .ruff.toml", Words("[format]")),
    sign("black", "python", "pyproject.toml", Words("[tool.black]")),
    sign("yapf", "python", "pyproject.toml", Words("[tool.yapf]")),
    sign("yapf", "python", ".style.yapf", Exists),
    sign("yapf", "python", "setup.cfg", Words("[yapf]")),
    sign("taplo", "toml", "taplo.toml .taplo.toml", Exists),
    sign("tombi", "toml", "tombi.toml .tombi.toml", Exists),
    sign("stylua", "lua", "stylua.toml .stylua.toml", Exists),
    sign("google-java-format", "java", GRADLE, Words("googleJavaFormat")),
    sign("google-java-format", "java", "pom.xml", Words("googleJavaFormat")),
    sign("google-java-format", "java", "pom.xml", Words("fmt-maven-plugin")),
    sign("spotless", "java", "pom.xml", Words("spotless-maven-plugin")),
    sign("ktfmt", "kotlin", GRADLE, Words("ktfmt")),
    sign("ktlint", "kotlin", GRADLE, Words("ktlint")),
    sign("spotless", "java kotlin", GRADLE, Words("spotless")),
    sign("fourmolu", "haskell", "fourmolu.yaml", Exists),
    sign("swiftformat", "swift", ".swiftformat", Exists),
    sign("csharpier", "csharp", ".csharpierrc .csharpierrc.json .csharpierrc.yaml", Exists),
    sign("pint", "php", "pint.json", Exists),
    sign("php-cs-fixer", "php", ".php-cs-fixer.php .php-cs-fixer.dist.php", Exists),
    sign("alejandra", "nix", "flake.nix", Words("alejandra")),
    sign("gersemi", "cmake", ".gersemirc", Exists),
    sign("cmake-format", "cmake", ".cmake-format .cmake-format.py .cmake-format.yaml", Exists),
    sign("zprint", "clojure", ".zprint.edn .zprintrc", Exists),
];

/// These count only if no directory has one of the [`SIGNS`], because the program may be there as
/// a library or a linter.
#[rustfmt::skip]
const HINTS: &[Sign] = &[
    sign("prettier", PRETTIER, "package.json package.yaml", Words("prettier:")),
    sign("ruff", "python", "pyproject.toml", Words("[tool.ruff")),
    sign("ruff", "python", "ruff.toml .ruff.toml", Exists),
];

/// The languages that do not share the formatters of the language that they are like.
const APART: &[&str] = &["svelte", "astro", "scss"];

/// Returns the formatter of a file. The nearest directory up to `top` that has a sign decides.
/// `lineage` is the file's language and those that it is like.
pub(super) fn of_project(file: &Path, top: &Path, lineage: &[&str]) -> Option<&'static str> {
    let apart = lineage.iter().position(|it| APART.contains(it));
    let lineage = apart.map_or(lineage, |index| &lineage[..=index]);
    let applies = |sign: &&Sign| sign.languages.split(' ').any(|it| lineage.contains(&it));
    let nearest = |signs: &'static [Sign]| {
        let mut directories = file
            .ancestors()
            .skip(1)
            .take_while(|dir| dir.starts_with(top));
        directories.find_map(|dir| signs.iter().filter(applies).find(|sign| sign.holds(dir)))
    };
    Some(nearest(SIGNS).or_else(|| nearest(HINTS))?.formatter)
}

impl Sign {
    fn holds(&self, directory: &Path) -> bool {
        let mut names = self.files.split(' ');
        names.any(|name| self.evidence.is_in(&directory.join(name)))
    }
}

#[cfg(test)]
mod tests {
    use std::fs;

    use apex_replica::settings::language;

    use super::*;
    use crate::testing::TempDir;

    /// Returns the formatter of `project/src/file`, among files whose paths start above `project`.
    fn found(lineage: &str, files: &[(&str, &str)]) -> Option<&'static str> {
        let outer = TempDir::new();
        let top = outer.path().join("project");
        fs::create_dir_all(top.join("src")).unwrap();
        for (path, text) in files {
            fs::write(outer.path().join(path), text).unwrap();
        }
        let lineage: Vec<_> = lineage.split(' ').collect();
        of_project(&top.join("src/file"), &top, &lineage)
    }

    #[test]
    fn every_language_of_the_table_exists() {
        for name in SIGNS
            .iter()
            .chain(HINTS)
            .flat_map(|sign| sign.languages.split(' '))
        {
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
