//! Finds out whether a git command may run the user's hooks, which can take any time.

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

/// Returns whether the repository has a hook that a command may run.
pub async fn may_run(git: &Program) -> bool {
    let applies: fn(&str) -> bool = match program::essence(git)[..] {
        [_, "switch", ..] => |hook| hook == "post-checkout",
        [_, "commit", ..] => |hook| hook.contains("commit") || hook == "post-rewrite",
        [_, "merge" | "rebase" | "cherry-pick" | "revert" | "am", ..] => |_| true,
        _ => return false,
    };

    let hooks = installed(&git.directory).await;
    hooks.is_ok_and(|hooks| hooks.into_iter().any(applies))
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
