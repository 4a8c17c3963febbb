//! Finds the user's hooks, which can take any time, and runs those that no git command runs.

use apex_sdk::Result;

use crate::program::{self, Program};

/// The manifest lists them in this order.
const NAMES: [&str; 9] = [
    "pre-commit",
    "prepare-commit-msg",
    "commit-msg",
    "post-commit",
    "pre-merge-commit",
    "post-merge",
    "pre-rebase",
    "post-rewrite",
    "post-checkout",
];

/// The alias under which git runs a single hook.
const ALIAS: &str = "run-hook";

/// Returns the command that runs one hook, if the repository has it. A hook for messages reads the
/// message from standard input, and the command prints the result.
pub async fn direct(root: &str, name: &str) -> Option<Program> {
    if !installed(root).await.ok()?.contains(&name) {
        return None;
    }

    let script = include_str!("run-hook.sh");
    let alias = format!("alias.{ALIAS}=!run() {{\n{script}}}; run");
    Some(program::with_editor(":", root).arguments(&["-c", &alias, ALIAS, name]))
}

/// Returns whether a command is a result of [`direct`].
pub fn is_direct(git: &Program) -> bool {
    program::essence(git).get(1) == Some(&ALIAS)
}

/// Returns whether the repository has a hook that a command may run.
pub async fn may_run(git: &Program) -> bool {
    let applies: fn(&str) -> bool = match program::essence(git)[..] {
        [_, "switch", ..] => |hook| hook == "post-checkout",
        [_, "commit", ..] => |hook| hook.contains("commit") || hook == "post-rewrite",
        [_, "merge" | "rebase" | "cherry-pick" | "revert" | "am", ..] => |_| true,
        [_, "push", ..] => return find_pre_push(&git.directory).await.is_ok(),
        [_, ALIAS, ..] => return true,
        _ => return false,
    };

    let hooks = installed(&git.directory).await;
    hooks.is_ok_and(|hooks| hooks.into_iter().any(applies))
}

/// Fails unless the hook `pre-push` exists, which is not among [`NAMES`].
async fn find_pre_push(root: &str) -> Result {
    let directory = program::git("rev-parse --git-path hooks", root);
    let path = format!("{}/pre-push", directory.text().await?);
    let hash = program::git("hash-object --", root).arguments(&[path]);
    hash.read().await.map(drop)
}

/// Lists a repository's hooks. Their directory may be outside the project, where the tool cannot
/// read files itself.
async fn installed(root: &str) -> Result<Vec<&'static str>> {
    let directory = program::git("rev-parse --git-path hooks", root);
    let directory = directory.text().await?;
    let path = |name: &str| format!("{directory}/{name}");

    let grep = Program::new(&["grep", "-ls", "^", "--"], root).arguments(&NAMES.map(path));
    let found = grep.output().await?.stdout;
    let found = String::from_utf8_lossy(&found);

    let is_installed = |name: &&str| found.lines().any(|line| line == path(name));
    Ok(NAMES.into_iter().filter(is_installed).collect())
}
