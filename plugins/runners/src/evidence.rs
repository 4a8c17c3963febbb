//! Finds out how surely a project uses a runner for a file, and where that runner starts.

use crate::disk;
use crate::runner::{Pattern, Rank, Runner, is_named};
use crate::scripts::Scripts;
use crate::test_script::TestScript;

/// The test files that are read in each directory to see how a package writes its tests.
const SAMPLE_COUNT_MAX: usize = 3;
/// The bytes of each that are searched. Several runners search a file whenever it is saved.
const SAMPLE_LEN_MAX: usize = 32 << 10;

/// The runner with the greatest is used.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Evidence {
    /// The project has a command for its tests, about which apex knows nothing else.
    Command(Statement),
    /// It is the usual one for the language.
    Usual,
    /// The package's tests are written for it.
    Likely,
    Stated(Statement),
    /// The file imports it, or it is for all such files.
    Certain,
}

/// A file in which a project names a runner. A nearer one counts for more.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Statement {
    directory_len: usize,
    form: Form,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Form {
    Mention,
    Configuration,
    Script,
}

/// Returns none if the runner is not used for the file.
pub(crate) fn evidence(runner: &Runner, path: &str) -> Option<Evidence> {
    let needs_none =
        runner.mention.is_none() && runner.stated_in.is_empty() && !runner.is_whole_script();
    if needs_none || is_named_by(runner, path) {
        return Some(Evidence::Certain);
    }

    let statement = disk::ancestors(disk::parent(path)).find_map(|above| statement(runner, above));
    match (statement, runner.rank) {
        (statement, Rank::Last) => statement.map(Evidence::Command),
        (Some(statement), Rank::Ordinary | Rank::Usual) => Some(Evidence::Stated(statement)),
        (None, _) if is_likely(runner, path) => Some(Evidence::Likely),
        (None, Rank::Usual) => Some(Evidence::Usual),
        (None, Rank::Ordinary) => None,
    }
}

/// Returns the directory in which a runner starts for a file, if anything marks one.
pub(crate) fn root(runner: &Runner, path: &str) -> Option<String> {
    let mut above = disk::ancestors(disk::parent(path));
    if runner.rank == Rank::Last {
        return above
            .find(|directory| statement(runner, directory).is_some())
            .map(String::from);
    }

    // A package without a script of its own is tested by that of its workspace.
    if runner.follows_script()
        && let Some(scripted) = above.find(|directory| Scripts::of(directory).has_test())
        && TestScript::find(runner, scripted).is_some()
    {
        return Some(scripted.into());
    }

    let marker = shared_configuration(runner, path).or_else(|| roots(runner, path).next())?;
    Some(workspace(runner, disk::parent(&marker)).into())
}

/// Returns how the files of one directory name the runner, if they do.
fn statement(runner: &Runner, directory: &str) -> Option<Statement> {
    let files = Vec::from_iter(files_in(directory));
    let markers = || files.iter().filter(|file| is_marker(runner, file));
    let word = runner.mention.as_deref();

    let is_scripted = match runner.is_whole_script() {
        true => Scripts::of(directory).has_test(),
        false => TestScript::find(runner, directory).is_some(),
    };
    let is_configured = || {
        word.is_some_and(|word| markers().any(|file| is_configuration(file, word)))
            || is_stated_in(runner, directory, &files)
    };

    let form = if is_scripted {
        Form::Script
    } else if is_configured() {
        Form::Configuration
    } else if word.is_some_and(|word| markers().any(|file| mentions(file, word))) {
        Form::Mention
    } else {
        return None;
    };
    Some(Statement {
        directory_len: directory.len(),
        form,
    })
}

fn is_stated_in(runner: &Runner, directory: &str, files: &[String]) -> bool {
    runner
        .stated_in
        .iter()
        .any(|(glob, pattern)| match glob.contains('/') {
            true => has_match(&disk::join(directory, glob), pattern),
            false => (files.iter()).any(|file| is_named(file, glob) && has_match(file, pattern)),
        })
}

/// Looks at other tests of the package too, so that all of its files get the same runner.
fn is_likely(runner: &Runner, path: &str) -> bool {
    let Some(pattern) = &runner.likely else {
        return false;
    };
    let own = disk::parent(path);
    let root = root(runner, path).unwrap_or(own.into());
    let directories = [
        own.into(),
        format!("{root}/tests"),
        format!("{root}/test"),
        root,
    ];

    let others = directories.iter().flat_map(|directory| {
        let tests = files_in(directory).filter(|file| runner.suggests_tests(file));
        tests.take(SAMPLE_COUNT_MAX)
    });
    let mut files = [path.into()].into_iter().chain(others);
    files.any(|file| disk::read(&file).is_some_and(|text| pattern.0.is_match(sample(&text))))
}

/// Returns the start of a text. Half a line could match a pattern that the whole line does not.
fn sample(text: &str) -> &str {
    if text.len() <= SAMPLE_LEN_MAX {
        return text;
    }

    let start = &text[..text.floor_char_boundary(SAMPLE_LEN_MAX)];
    start.rsplit_once('\n').map_or("", |(lines, _)| lines)
}

/// Returns whether a source file itself names the runner.
fn is_named_by(runner: &Runner, path: &str) -> bool {
    let Some(word) = &runner.mention else {
        return false;
    };
    if !runner.follows_script() {
        return mentions(path, word);
    }

    // Any other string must not count for more than the package's script.
    let text = disk::read(path).unwrap_or_default().replace('"', "'");
    [format!("from '{word}'"), format!("require('{word}')")]
        .iter()
        .any(|import| text.contains(import))
}

/// Returns the configuration above a package that does not name the runner itself.
fn shared_configuration(runner: &Runner, path: &str) -> Option<String> {
    let word = runner.mention.as_ref()?;
    let owner =
        roots(runner, path).find(|file| is_configuration(file, word) || mentions(file, word))?;
    let mut beside =
        roots(runner, &owner).take_while(|file| disk::parent(file) == disk::parent(&owner));
    beside.find(|file| is_configuration(file, word))
}

/// Returns the outermost directory whose build includes a package, or else the package's own.
fn workspace<'a>(runner: &Runner, package: &'a str) -> &'a str {
    if runner.workspace.is_empty() {
        return package;
    }

    let is_workspace = |file: &String| runner.workspace.iter().any(|glob| is_named(file, glob));
    disk::ancestors(disk::parent(package)).fold(package, |member, above| {
        let mut texts = files_in(above)
            .filter(is_workspace)
            .filter_map(|it| disk::read(&it));
        match texts.any(|text| text.contains(disk::name(member))) {
            true => above,
            false => member,
        }
    })
}

/// Returns the files above a path that mark the root of a package, the nearest first.
fn roots(runner: &Runner, path: &str) -> impl Iterator<Item = String> {
    let files = disk::ancestors(disk::parent(path)).flat_map(files_in);
    files.filter(|file| is_marker(runner, file))
}

pub(crate) fn is_marker(runner: &Runner, file: &str) -> bool {
    runner.roots.iter().any(|glob| is_named(file, glob))
}

fn files_in(directory: &str) -> impl Iterator<Item = String> {
    let names = disk::list(directory).into_iter();
    names.map(move |name| disk::join(directory, &name))
}

fn has_match(file: &str, pattern: &Pattern) -> bool {
    disk::read(file).is_some_and(|text| pattern.0.is_match(&text))
}

fn is_configuration(file: &str, word: &str) -> bool {
    is_named(file, &format!("{word}.*"))
}

fn mentions(file: &str, word: &str) -> bool {
    // A quote tells a dependency, an import or a script from a name such as `jest-dom`.
    let forms = [
        format!("\"{word}\""),
        format!("'{word}'"),
        format!("\"{word} "),
    ];
    disk::read(file).is_some_and(|text| forms.iter().any(|form| text.contains(form)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_first_lines_of_a_long_file_are_searched() {
        let text = "é = 1\n".repeat(SAMPLE_LEN_MAX);
        assert!(sample(&text).len() <= SAMPLE_LEN_MAX);
        assert!(sample(&text).ends_with("\né = 1"));
        assert_eq!(sample("import pytest"), "import pytest");
    }
}
