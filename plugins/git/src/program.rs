//! Prepares git's command lines. The manifest must allow each of them.

pub use apex_sdk::program::Program;

/// Prepares git with space-separated options.
pub fn git(options: &str, directory: &str) -> Program {
    let options = Vec::from_iter(options.split_whitespace());
    Program::new(&["git"], directory).arguments(&options)
}

/// Prepares a command that runs hooks, without its options. Only such commands get the user's whole
/// environment. They have no terminal, so the editor must be a shell command that needs none.
pub fn with_editor(editor: &str, directory: &str) -> Program {
    git("-c", directory).arguments(&[format!("core.editor={editor}")])
}

/// Returns the words of a command, without the settings that this tool gives git.
pub fn essence(program: &Program) -> Vec<&str> {
    let mut words = Vec::from_iter(program.words.iter().map(String::as_str));
    while words.len() > 2 && words[1] == "-c" {
        words.drain(1..3);
    }
    words
}

/// Returns a word such as `commit`.
pub fn subcommand(program: &Program) -> &str {
    essence(program).get(1).copied().unwrap_or_default()
}

/// Returns whether a command can create commits, which git may sign. A pull knows that itself.
pub fn can_commit(program: &Program) -> bool {
    match essence(program)[..] {
        [_, _, "--abort" | "--quit" | "--ff-only", ..] => false,
        [_, "commit" | "merge" | "rebase", ..] => true,
        [_, "cherry-pick" | "revert" | "am", ..] => true,
        _ => false,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_command_that_can_commit_needs_the_signing_key() {
        for (options, expected) in [
            ("-c a=b commit --file=-", true),
            ("rebase --continue", true),
            ("rebase --abort", false),
            ("merge --ff-only -- topic", false),
            ("switch -- commit", false),
        ] {
            let program = with_editor(":", "/").arguments(&Vec::from_iter(options.split(' ')));
            assert_eq!(can_commit(&program), expected, "{options}");
        }
    }
}
