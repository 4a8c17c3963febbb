//! Recognizes the formatter that a project uses, from its configuration files.

use std::path::Path;

use apex_daemon::project::read_config;

/// A sign that a project formats some languages with a program.
struct Sign {
    formatter: &'static str,
    languages: &'static str,
    /// The names of files, of which one must exist.
    files: &'static str,
    /// Words that the file must have outside comments. Any file has the empty word. After a `!`
    /// comes text that it must lack, whatever the whitespace.
    words: &'static str,
}

const fn sign(
    formatter: &'static str,
    languages: &'static str,
    files: &'static str,
    words: &'static str,
) -> Sign {
    Sign {
        formatter,
        languages,
        files,
        words,
    }
}

const SCRIPTS: &str = "javascript typescript tsx json";
const BIOME: &str = "javascript typescript tsx json css";
const PRETTIER: &str = "javascript typescript tsx json css scss html yaml markdown";
const PRETTIER_FILES: &str = "\
    .prettierrc .prettierrc.json .prettierrc.json5 .prettierrc.yaml .prettierrc.yml \
    .prettierrc.toml .prettierrc.js .prettierrc.cjs .prettierrc.mjs .prettierrc.ts \
    prettier.config.js prettier.config.cjs prettier.config.mjs prettier.config.ts";
const HOOKS: &str = ".pre-commit-config.yaml";
const GRADLE: &str = "build.gradle build.gradle.kts";

/// In one directory, the first sign that holds decides. A formatter is absent if the servers for
/// its language run it themselves, as they do rustfmt and clang-format.
#[rustfmt::skip]
const SIGNS: &[Sign] = &[
    sign("prettier", "svelte", "package.json", "\"prettier-plugin-svelte\""),
    sign("prettier", "astro", "package.json", "\"prettier-plugin-astro\""),
    sign("prettier", "php", "package.json", "\"@prettier/plugin-php\""),
    sign("prettier", "xml", "package.json", "\"@prettier/plugin-xml\""),
    sign("prettier", PRETTIER, PRETTIER_FILES, ""),
    sign("oxfmt", BIOME, ".oxfmtrc.json .oxfmtrc.jsonc", ""),
    sign("dprint", SCRIPTS, "dprint.json dprint.jsonc .dprint.json .dprint.jsonc", ""),
    sign("biome", BIOME, "biome.json biome.jsonc", r#"!"formatter":{"enabled":false"#),
    sign("prettier", PRETTIER, "package.json", "\"prettier\""),
    sign("prettier", PRETTIER, HOOKS, "id: prettier"),
    sign("deno", SCRIPTS, "deno.json deno.jsonc", "\"fmt\""),
    sign("yamlfmt", "yaml", ".yamlfmt .yamlfmt.yaml .yamlfmt.yml", ""),
    sign("ruff", "python", HOOKS, "id: ruff-format"),
    sign("black", "python", HOOKS, "id: black"),
    sign("ruff", "python", "pyproject.toml", "[tool.ruff.format]"),
    sign("ruff", "python", "ruff.toml .ruff.toml", "[format]"),
    sign("black", "python", "pyproject.toml", "[tool.black]"),
    sign("yapf", "python", "pyproject.toml", "[tool.yapf]"),
    sign("yapf", "python", ".style.yapf", ""),
    sign("ruff", "python", "pyproject.toml", "[tool.ruff]"),
    sign("ruff", "python", "ruff.toml .ruff.toml", ""),
    sign("taplo", "toml", "taplo.toml .taplo.toml", ""),
    sign("tombi", "toml", "tombi.toml .tombi.toml", ""),
    sign("stylua", "lua", "stylua.toml .stylua.toml", ""),
    sign("google-java-format", "java", GRADLE, "googleJavaFormat"),
    sign("google-java-format", "java", "pom.xml", "googleJavaFormat"),
    sign("google-java-format", "java", "pom.xml", "fmt-maven-plugin"),
    sign("spotless", "java", "pom.xml", "spotless-maven-plugin"),
    sign("ktfmt", "kotlin", GRADLE, "ktfmt"),
    sign("ktlint", "kotlin", GRADLE, "ktlint"),
    sign("spotless", "java kotlin", GRADLE, "spotless"),
    sign("fourmolu", "haskell", "fourmolu.yaml", ""),
    sign("swiftformat", "swift", ".swiftformat", ""),
    sign("csharpier", "csharp", ".csharpierrc .csharpierrc.json .csharpierrc.yaml", ""),
    sign("pint", "php", "pint.json", ""),
    sign("php-cs-fixer", "php", ".php-cs-fixer.php .php-cs-fixer.dist.php", ""),
    sign("alejandra", "nix", "flake.nix", "alejandra"),
    sign("gersemi", "cmake", ".gersemirc", ""),
    sign("cmake-format", "cmake", ".cmake-format .cmake-format.py .cmake-format.yaml", ""),
    sign("zprint", "clojure", ".zprint.edn .zprintrc", ""),
];

/// The languages that do not share the formatters of the language that they are like.
const APART: &[&str] = &["svelte", "astro", "scss"];

/// Returns the formatter of a file. The nearest directory up to `top` that has a sign decides.
/// `lineage` is the file's language and those that it is like.
pub(super) fn of_project(file: &Path, top: &Path, lineage: &[&str]) -> Option<&'static str> {
    let apart = lineage.iter().position(|it| APART.contains(it));
    let lineage = apart.map_or(lineage, |index| &lineage[..=index]);
    let applies = |sign: &&Sign| sign.languages.split(' ').any(|it| lineage.contains(&it));
    let directories = file.ancestors().skip(1);
    let mut directories = directories.take_while(|it| it.starts_with(top));
    let found = directories.find_map(|it| SIGNS.iter().filter(applies).find(|sign| sign.holds(it)));
    found.map(|sign| sign.formatter)
}

impl Sign {
    fn holds(&self, directory: &Path) -> bool {
        let mut paths = self.files.split(' ').map(|name| directory.join(name));
        paths.any(|path| match self.words {
            "" => path.is_file(),
            words => read_config(&path).is_ok_and(|it| it.is_some_and(|it| mentions(&it, words))),
        })
    }
}

fn mentions(text: &str, words: &str) -> bool {
    if let Some(unwanted) = words.strip_prefix('!') {
        return !String::from_iter(text.split_whitespace()).contains(unwanted);
    }
    let continues = |c: char| c.is_alphanumeric() || c == '-';
    let is_code = |line: &&str| {
        !["#", "//"]
            .iter()
            .any(|it| line.trim_start().starts_with(it))
    };
    let mut ends = text
        .lines()
        .filter(is_code)
        .filter_map(|it| it.split_once(words));
    ends.any(|(_, rest)| !rest.starts_with(continues))
}

#[cfg(test)]
mod tests {
    use std::fs;

    use apex_core::editing::language;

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
        for name in SIGNS.iter().flat_map(|sign| sign.languages.split(' ')) {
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
}
