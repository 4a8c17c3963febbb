//! Detects a buffer's programming language from its file name or shebang line.

use alloc::string::String;

use crate::model::buffer::Buffer;

/// The buffer setting that overrides detection.
pub const SETTING: &str = "language";
const SHEBANG_COUNT_MAX: usize = 256;

/// A programming language.
#[derive(Debug, PartialEq, Eq)]
pub struct Language {
    /// Its name, in lower case.
    pub name: &'static str,
    /// The token that starts a comment.
    pub comment_start: &'static str,
    /// The token that ends a comment; empty if the end of the line does.
    pub comment_end: &'static str,
    // These lists are separated by spaces.
    extensions: &'static str,
    files: &'static str,
    interpreters: &'static str,
}

impl Language {
    const fn new(name: &'static str, extensions: &'static str, comment: &'static str) -> Self {
        Self {
            name,
            comment_start: comment,
            comment_end: "",
            extensions,
            files: "",
            interpreters: "",
        }
    }

    const fn closed_by(self, comment_end: &'static str) -> Self {
        Self {
            comment_end,
            ..self
        }
    }

    const fn files(self, files: &'static str) -> Self {
        Self { files, ..self }
    }

    const fn run_by(self, interpreters: &'static str) -> Self {
        Self {
            interpreters,
            ..self
        }
    }
}

const LANGUAGES: &[Language] = &[
    Language::new("rust", "rs", "//"),
    Language::new("c", "c h", "//"),
    Language::new("cpp", "cc cpp cxx c++ hh hpp hxx h++ ipp cu ino", "//"),
    Language::new("go", "go", "//"),
    Language::new("gomod", "", "//").files("go.mod go.work"),
    Language::new("python", "py pyi pyw", "#")
        .files("SConstruct SConscript")
        .run_by("python pypy uv"),
    Language::new("javascript", "js mjs cjs jsx", "//").run_by("node nodejs bun"),
    Language::new("typescript", "ts mts cts", "//").run_by("deno ts-node tsx"),
    Language::new("tsx", "tsx", "//"),
    Language::new("java", "java", "//"),
    Language::new("bash", "sh bash zsh ksh", "#")
        .files(".bashrc .bash_profile .bash_aliases .profile .zshrc .envrc PKGBUILD")
        .run_by("sh bash dash ash ksh zsh"),
    Language::new("json", "json jsonc jsonl", "//").files("flake.lock"),
    Language::new("toml", "toml", "#").files("Cargo.lock Pipfile poetry.lock uv.lock"),
    Language::new("yaml", "yaml yml", "#").files(".clang-format .clang-tidy"),
    Language::new("markdown", "md markdown", "<!--").closed_by("-->"),
    Language::new("html", "html htm vue svelte", "<!--").closed_by("-->"),
    Language::new("xml", "xml svg xsl", "<!--").closed_by("-->"),
    Language::new("css", "css", "/*").closed_by("*/"),
    Language::new("scss", "scss less", "//"),
    Language::new("make", "mk mak", "#")
        .files("Makefile makefile GNUmakefile Makefile.am Makefile.in")
        .run_by("make"),
    Language::new("cmake", "cmake", "#").files("CMakeLists.txt"),
    Language::new("dockerfile", "dockerfile", "#").files("Dockerfile Containerfile"),
    Language::new("ini", "ini cfg conf service", "#")
        .files(".editorconfig .gitconfig .gitignore .env"),
    Language::new("git-commit", "", "#")
        .files("COMMIT_EDITMSG MERGE_MSG TAG_EDITMSG git-rebase-todo"),
    Language::new("ruby", "rb", "#")
        .files("Gemfile Rakefile")
        .run_by("ruby"),
    Language::new("perl", "pl pm", "#").run_by("perl"),
    Language::new("php", "php", "//").run_by("php"),
    Language::new("lua", "lua", "--").run_by("lua luajit"),
    Language::new("fish", "fish", "#").run_by("fish"),
    Language::new("sql", "sql", "--"),
    Language::new("haskell", "hs", "--"),
    Language::new("ocaml", "ml mli", "(*").closed_by("*)"),
    Language::new("elixir", "ex exs", "#").run_by("elixir"),
    Language::new("erlang", "erl hrl", "%"),
    Language::new("lisp", "lisp el scm clj", ";;"),
    Language::new("latex", "tex sty", "%"),
    Language::new("nix", "nix", "#"),
    Language::new("hcl", "tf hcl", "#"),
    Language::new("r", "r", "#").run_by("Rscript"),
    Language::new("julia", "jl", "#").run_by("julia"),
    Language::new("csharp", "cs", "//"),
    Language::new("kotlin", "kt kts", "//"),
    Language::new("scala", "scala", "//"),
    Language::new("swift", "swift", "//"),
    Language::new("dart", "dart", "//"),
    Language::new("zig", "zig", "//"),
    Language::new("protobuf", "proto", "//"),
    Language::new("wit", "wit", "//"),
];

fn find(word: &str, list: fn(&Language) -> &str) -> Option<&'static Language> {
    LANGUAGES
        .iter()
        .find(|language| list(language).split_whitespace().any(|item| item == word))
}

/// Returns the language with this name.
#[must_use]
pub fn named(name: &str) -> Option<&'static Language> {
    find(name, |language| language.name)
}

/// Detects a file's language from its path, or else from its first line.
#[must_use]
pub fn detect(path: &str, first_line: &str) -> Option<&'static Language> {
    let file = path.rsplit('/').next()?;
    let extension = file.rsplit_once('.').map_or("", |(_, extension)| extension);
    find(file, |language| language.files)
        .or_else(|| {
            find(&extension.to_ascii_lowercase(), |language| {
                language.extensions
            })
        })
        .or_else(|| find(interpreter(first_line)?, |language| language.interpreters))
}

/// Returns the program of a shebang line, without its directory and version.
fn interpreter(line: &str) -> Option<&str> {
    let words = line
        .trim_start_matches('\u{feff}')
        .strip_prefix("#!")?
        .split_whitespace();
    let program = words
        .filter(|word| !word.starts_with('-') && !word.contains('='))
        .filter_map(|word| word.rsplit('/').next())
        .find(|word| *word != "env")?;
    Some(program.trim_end_matches(|c: char| c.is_ascii_digit() || c == '.'))
}

/// Returns the name of a buffer's language. Its setting may name one that apex does not know.
#[must_use]
pub fn name_of(buffer: &Buffer) -> Option<&str> {
    buffer.setting(SETTING).or_else(|| {
        let start = buffer.text().chars_from(0).take(SHEBANG_COUNT_MAX);
        let first_line: String = start.take_while(|c| *c != '\n').collect();
        Some(detect(buffer.name(), &first_line)?.name)
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn file_names_take_precedence_over_shebangs() {
        for (path, line, expected) in [
            ("/a/main.rs", "#!/bin/sh", Some("rust")),
            ("/a/CMakeLists.txt", "", Some("cmake")),
            ("/a/README.MD", "", Some("markdown")),
            (
                "/a/run",
                "#!/usr/bin/env -S A=/b python3.12 -u\r",
                Some("python"),
            ),
            ("/a/run", "\u{feff}#! /bin/sh", Some("bash")),
            ("/a.rs/", "", None),
            ("/a/go", "#!", None),
        ] {
            assert_eq!(
                detect(path, line).map(|found| found.name),
                expected,
                "{path} {line}"
            );
        }
    }
}
