//! Which programs a tool may run: command lines as the scope of the right `process.run`.

use std::ffi::OsStr;
use std::path::{Path, PathBuf};

use apex_daemon::storage::files::{name_of, path_of};
use apex_replica::text::wildcard;
use apex_sys::project;

/// What a scope must be.
pub const EXPECTED: &str = "a command line such as \"rustfmt --edition * ...\"; each word is a \
                            glob, `...` allows further arguments, and a leading NAME=GLOB allows \
                            an environment variable";

/// The scope that covers every command line, but only in a trusted project.
pub(crate) const ANY: &str = "@any";

/// The last word of a pattern that leaves all further words free.
const REST: &str = "...";

/// A command line as a manifest asks for it.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Pattern<'a> {
    environment: Vec<(&'a str, &'a str)>,
    words: Vec<&'a str>,
    is_open: bool,
}

/// A program that a tool wants to run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Program {
    /// Its name and its arguments, at least the name.
    pub words: Vec<String>,
    /// Where it runs: without links and without `..`.
    pub directory: PathBuf,
    /// What is set for it.
    pub environment: Vec<(String, String)>,
}

impl<'a> Pattern<'a> {
    /// Returns none for what names no program.
    fn parse(scope: &'a str) -> Option<Self> {
        let mut words = command_line(scope).split_whitespace().peekable();
        let mut environment = Vec::new();
        while let Some(set) = words.next_if(|word| word.contains('=')) {
            environment.push(set.split_once('=')?);
        }
        let mut words: Vec<&str> = words.collect();
        let is_open = words.pop_if(|word| *word == REST).is_some();
        // A program that is any program is no answer to what the tool will run.
        let program = words.first()?;
        let is_named = !program.contains('*') && !program.contains(REST);
        let pattern = Self {
            environment,
            words,
            is_open,
        };
        is_named.then_some(pattern)
    }

    fn covers(&self, program: &Program) -> bool {
        let (words, known) = (&program.words, &self.words);
        let is_long = words.len() == known.len() || (self.is_open && words.len() > known.len());
        let options_end = known.iter().position(|pattern| *pattern == "--");
        let matches = |index: usize| {
            let (pattern, word) = (known[index], &words[index]);
            // Otherwise a file named `--plugin=x.js` would pass where the user allowed a file name.
            let is_option =
                word.starts_with('-') && word != "-" && options_end.is_none_or(|end| index < end);
            wildcard::matches(pattern, word) && (!is_option || pattern.starts_with('-'))
        };
        let is_set = |(name, value): &(String, String)| {
            let mut known = self.environment.iter();
            known.any(|(of, pattern)| of == name && wildcard::matches(pattern, value))
        };
        is_long && (0..known.len()).all(matches) && program.environment.iter().all(is_set)
    }
}

/// Returns the globs of the variables that a scope lets its programs inherit: its leading `$GLOB`s.
pub(crate) fn inherited(scope: &str) -> impl Iterator<Item = &str> {
    scope.split(' ').map_while(|word| word.strip_prefix('$'))
}

/// Returns a scope without its inherited variables.
pub(crate) fn command_line(mut scope: &str) -> &str {
    while scope.starts_with('$') {
        scope = scope.split_once(' ').unwrap_or_default().1;
    }
    scope
}

/// Returns whether a scope names command lines.
#[must_use]
pub fn is_scope(scope: &str) -> bool {
    Pattern::parse(scope).is_some()
}

/// Returns whether a scope allows any command line of this program.
pub(crate) fn allows_program(scope: &str, name: &str) -> bool {
    Pattern::parse(scope).is_some_and(|pattern| pattern.words[0] == name)
}

/// Returns whether a glob of directories covers a canonical directory.
pub(crate) fn covers_directory(directories: &str, directory: &Path) -> bool {
    // A canonical path has no `.` and no extra slashes.
    let directories: PathBuf = Path::new(directories).components().collect();
    wildcard::matches(&name_of(&directories), &name_of(directory))
}

impl Program {
    /// Returns whether a right to these command lines in these directories, a glob, covers it.
    #[must_use]
    pub fn is_covered(&self, scope: &str, directories: &str) -> bool {
        self.resembles(scope)
            && covers_directory(directories, &self.directory)
            && Pattern::parse(scope).is_some_and(|pattern| pattern.covers(self))
    }

    /// Rules out most scopes at their second word. A tool can have a hundred, and each start of a
    /// program goes through them several times.
    fn resembles(&self, scope: &str) -> bool {
        let words = command_line(scope).split_whitespace();
        let patterns = words.skip_while(|word| word.contains('='));
        let mut pairs = patterns.zip(&self.words);
        pairs.all(|(pattern, word)| pattern == REST || wildcard::matches(pattern, word))
    }

    /// Returns the file that is run: the program itself when it names a path, else the first of
    /// that name in `path`, a list of directories as in `$PATH`.
    #[must_use]
    pub fn file(&self, path: &OsStr) -> Option<PathBuf> {
        let name = self.words.first()?;
        if name.contains('/') {
            let file = path_of(name);
            return is_program(&file).then_some(file);
        }
        find(name, path)
    }

    /// Substitutes the project's own copy of the program, if there is one between its directory and
    /// `root`. The result may only be started if the project is trusted.
    pub(crate) fn prefer_project_copy(&mut self, root: &Path) {
        let Some(name) = self.words.first_mut() else {
            return;
        };
        let copy = if name.contains('/') {
            Some(self.directory.join(path_of(name)))
        } else {
            self.directory
                .ancestors()
                .take_while(|directory| directory.starts_with(root))
                .flat_map(|directory| project::BINS.map(|bin| directory.join(bin).join(&*name)))
                .find(|file| is_program(file))
        };
        if let Some(copy) = copy {
            *name = name_of(&copy);
        }
    }
}

/// Returns the first program of a name in a list of directories as in `$PATH`.
#[must_use]
pub fn find(name: &str, path: &OsStr) -> Option<PathBuf> {
    let dirs = std::env::split_paths(path).filter(|dir| dir.is_absolute());
    dirs.map(|dir| dir.join(name)).find(|file| is_program(file))
}

pub(crate) fn is_program(path: &Path) -> bool {
    use std::os::unix::fs::PermissionsExt as _;
    let metadata = path.metadata();
    metadata.is_ok_and(|data| data.is_file() && data.permissions().mode() & 0o111 != 0)
}

/// The alternate form is for logs. It hides the values of variables, which can be secrets.
impl std::fmt::Display for Program {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        for (name, value) in &self.environment {
            let value = if f.alternate() { "…" } else { value };
            write!(f, "{name}={value} ")?;
        }
        let (line, directory) = (self.words.join(" "), self.directory.display());
        write!(f, "{line} in {directory}")
    }
}

/// Returns whether a variable of the project's environment is passed on to the programs of tools:
/// what programs need to find themselves, their files and their language, and no secrets.
#[must_use]
pub(crate) fn is_passed_on(name: &str) -> bool {
    const NAMES: [&str; 8] = [
        "PATH", "HOME", "USER", "LOGNAME", "SHELL", "LANG", "TMPDIR", "GOPATH",
    ];
    NAMES.contains(&name) || name.starts_with("LC_") || name.ends_with("_HOME")
}

/// Returns whether a variable is part of git's configuration. Those that choose a repository, such
/// as `GIT_DIR`, are not: the working directory does that, and trust applies to it.
pub(crate) fn configures_git(name: &str) -> bool {
    const GLOBS: &str = "EMAIL TZ GIT_ATTR_* GIT_AUTHOR_* GIT_COMMITTER_* GIT_CONFIG_* \
        GIT_EXEC_PATH GIT_INDEX_VERSION GIT_LFS_* GIT_NO_* GIT_SSH GIT_SSH_COMMAND GIT_SSL_CA*";
    GLOBS.split(' ').any(|glob| wildcard::matches(glob, name))
}

/// Returns whether a variable would lead git to another repository, or to the user's terminal.
pub(crate) fn misleads_git(name: &str) -> bool {
    const GLOBS: &str = "GIT_COMMON_DIR GIT_CONFIG GIT_DIR GIT_INDEX_FILE GIT_OBJECT_DIRECTORY \
        GIT_WORK_TREE GIT_*EDITOR GPG_TTY";
    GLOBS.split(' ').any(|glob| wildcard::matches(glob, name))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn program(line: &str) -> Program {
        let mut words: Vec<String> = line.split(' ').map(str::to_owned).collect();
        let environment = words
            .extract_if(.., |word| word.contains('='))
            .filter_map(|set| Some(set.split_once('=')?).map(|(a, b)| (a.into(), b.into())))
            .collect();
        Program {
            words,
            directory: "/src/a".into(),
            environment,
        }
    }

    #[test]
    fn a_command_line_is_covered_word_by_word() {
        for (scope, yes, no) in [
            ("rustfmt", "rustfmt", "rustfmt x"),
            ("rustfmt *", "rustfmt x", "rustfmt"),
            (
                "rustfmt --edition *",
                "rustfmt --edition 2024",
                "rustfmt --config 2024",
            ),
            ("git log ...", "git log --oneline -3", "git push"),
            ("git log ...", "git log", "git"),
            ("sort *", "sort ./-ox", "sort -ox"),
            ("sort *", "sort -", "sort --"),
            ("sort ?*.txt", "sort a.txt", "sort -oa.txt"),
            ("sort -k* *", "sort -k2 a", "sort -k2 --help"),
            ("sort * -- *", "sort a -- -b", "sort -a -- b"),
            ("A=b* sort", "A=bc sort", "A=c sort"),
            ("A=b* sort", "sort", "PATH=/x sort"),
        ] {
            assert!(program(yes).is_covered(scope, "/src/*"), "{scope}: {yes}");
            assert!(!program(no).is_covered(scope, "/src/*"), "{scope}: {no}");
            assert!(!program(yes).is_covered(scope, "/etc/*"), "{scope}");
        }
    }

    #[test]
    fn extra_slashes_in_a_granted_directory_mean_nothing() {
        for directory in ["/src/a/", "/src//a", "/src/./a/.", "/src/*/"] {
            assert!(program("make").is_covered("make", directory), "{directory}");
        }
        assert!(!program("make").is_covered("make", "/src/"));
    }

    #[test]
    fn a_scope_names_its_program() {
        for bad in ["", " ", "* -x", "...", "A=b", "b* x"] {
            assert!(!is_scope(bad), "{bad:?}");
        }
        assert!(is_scope("rustfmt") && is_scope("/usr/bin/sort ..."));
    }

    #[test]
    fn a_program_is_looked_for_where_the_user_has_programs() {
        let path = OsStr::new(":bin:/nowhere:/bin:/usr/bin");
        let file = program("sh -c x").file(path).unwrap();
        assert!(file.is_absolute() && file.ends_with("sh"));
        assert_eq!(program("nothing-of-this-name").file(path), None);
        assert_eq!(program("/bin/sh").file(path), Some("/bin/sh".into()));
        assert_eq!(program("/etc/passwd").file(path), None, "it is no program");
    }

    #[test]
    fn secrets_are_not_passed_on() {
        assert!(is_passed_on("PATH") && is_passed_on("CARGO_HOME") && is_passed_on("LC_ALL"));
        for name in [
            "AWS_SECRET_ACCESS_KEY",
            "GITHUB_TOKEN",
            "SSH_AUTH_SOCK",
            "LD_PRELOAD",
        ] {
            assert!(!is_passed_on(name), "{name}");
        }
    }

    #[test]
    fn git_gets_its_configuration_but_no_other_repository() {
        for name in ["GIT_CONFIG_GLOBAL", "GIT_CONFIG_KEY_0", "GIT_AUTHOR_DATE"] {
            assert!(configures_git(name), "{name}");
        }
        for name in ["GIT_DIR", "GIT_INDEX_FILE", "GIT_CONFIG", "GIT_TOKEN"] {
            assert!(!configures_git(name), "{name}");
        }
        for name in ["GIT_DIR", "GIT_EDITOR", "GIT_SEQUENCE_EDITOR", "GPG_TTY"] {
            assert!(misleads_git(name), "{name}");
        }
        assert!(!misleads_git("GIT_CONFIG_GLOBAL") && !misleads_git("GIT_TOKEN"));
    }
}
