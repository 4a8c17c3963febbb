//! Reads from a shell command line where its programs run. Nothing in it is expanded.

use alloc::format;
use alloc::string::String;
use alloc::vec;
use alloc::vec::Vec;

use apex_replica::text::name::Word;

use crate::exec::error_formats::ErrorFormats;

/// The directory in which the command line starts.
pub(super) const HERE: &str = ".";
const OPERATORS: &str = ";&|()\n";
/// Programs that prepare a build and rarely print locations.
const QUIET: &[&str] = &[
    ".", "cp", "echo", "exit", "export", "ln", "mkdir", "mv", "rm", "set", "source", "touch",
    "true",
];

#[derive(Debug, Default)]
pub(super) struct CommandLine {
    /// The directories of its programs. Empty if one of them depends on an expansion.
    pub(super) directories: Vec<String>,
    /// The directories of cargo's `--manifest-path` options.
    pub(super) packages: Vec<String>,
    pub(super) is_parallel: bool,
    pub(super) has_several_programs: bool,
}

impl CommandLine {
    pub(super) fn parse(formats: &ErrorFormats, line: &str) -> Self {
        let mut parsed = Self::default();
        let mut current = String::from(HERE);
        let (mut saved, mut programs) = (Vec::new(), Vec::new());
        for (words, operator) in simple_commands(line) {
            let words: Vec<&str> = words.iter().map(String::as_str).collect();
            match words[..] {
                [] => {}
                ["cd", .., name] => current = resolve(&current, name),
                ["pushd", name, ..] => {
                    saved.push(current.clone());
                    current = resolve(&current, name);
                }
                ["popd", ..] => current = saved.pop().unwrap_or(current),
                [program, ..] => {
                    let directory = parsed.read(formats, &current, &words);
                    programs.push((QUIET.contains(&program), directory));
                }
            }
            match operator {
                '(' => saved.push(current.clone()),
                ')' => current = saved.pop().unwrap_or(current),
                _ => {}
            }
        }
        if programs.iter().any(|(is_quiet, _)| !is_quiet) {
            programs.retain(|(is_quiet, _)| !is_quiet);
        }
        parsed.has_several_programs = programs.len() > 1;
        parsed.directories = programs.into_iter().map(|(_, it)| it).collect();
        parsed.directories.dedup();
        if parsed.directories.is_empty() {
            parsed.directories.push(current);
        }
        let is_expanded = |it: &String| it.contains(['$', '`', '*', '?']) || it.ends_with("/-");
        if parsed.directories.iter().any(is_expanded) {
            parsed.directories.clear();
        }
        parsed
    }

    /// Notes the options of a program, and returns the directory in which it works.
    fn read(&mut self, formats: &ErrorFormats, current: &str, words: &[&str]) -> String {
        let value = |option: &str| {
            let index = words.iter().position(|word| word.starts_with(option))?;
            match words[index][option.len()..].trim_start_matches('=') {
                "" => words.get(index + 1).copied(),
                value => Some(value),
            }
        };
        self.is_parallel |= words
            .iter()
            .any(|word| word.starts_with("-j") || word.starts_with("--jobs"));
        let manifest = value("--manifest-path").and_then(|path| path.strip_suffix("Cargo.toml"));
        self.packages
            .extend(manifest.map(|name| resolve(current, name)));
        let takes_directory = |word: &&str| formats.takes_directory.iter().any(|name| name == word);
        let name = value("-C").or(value("--directory"));
        name.filter(|_| words.iter().any(takes_directory))
            .map_or(current.into(), |name| resolve(current, name))
    }
}

/// Returns a path as seen from where `directory` is relative to. The daemon expands `~/`.
pub(super) fn resolve(directory: &str, name: &str) -> String {
    if name.starts_with('/') || name.starts_with("~/") {
        name.into()
    } else if name == HERE {
        directory.into()
    } else {
        format!("{directory}/{}", name.trim_start_matches("./"))
    }
}

/// Returns the words of each simple command, without redirections, and the operator after it.
fn simple_commands(mut rest: &str) -> Vec<(Vec<String>, char)> {
    let (mut commands, mut words) = (Vec::new(), vec![]);
    loop {
        let word = Word::read(rest, |c| c == ' ' || c == '\t' || OPERATORS.contains(c));
        let mut after = word.rest.chars();
        let end = after.next();
        let is_redirection = word.value.contains('>');
        if is_redirection && end == Some('&') {
            after.next();
        }
        rest = after.as_str();
        if !is_redirection && !["", "{", "}", "+"].contains(&&*word.value) {
            words.push(word.value);
        }
        match end {
            Some(' ' | '\t') => {}
            Some('&') if is_redirection => {}
            Some(operator) => commands.push((core::mem::take(&mut words), operator)),
            None => {
                commands.push((words, ';'));
                return commands;
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn programs_run_where_cd_and_their_options_lead() {
        for (line, expected) in [
            ("make 2>&1 | tee log", "."),
            ("cd 'a b'&&make", "./a b"),
            ("mkdir -p b && cd b >/dev/null; cmake .. && make", "./b"),
            ("(cd a && make) && (cd /b; make) && make", "./a,/b,."),
            ("pushd a; make; popd; cd ~/b; cd c; make", "./a,~/b/c"),
            ("cd a && echo 'cd b; x'", "./a"),
            (
                "CC=cc make -s -C a && go -C b vet && grep -C 3 x",
                "./a,./b,.",
            ),
            ("cd \"$DIR\" && make", ""),
            ("cd $(dirname x) && make", ""),
        ] {
            let directories = CommandLine::parse(&ErrorFormats::built_in(), line).directories;
            assert_eq!(directories.join(","), expected, "{line}");
        }
    }
}
