//! Finds the user's hooks, which can take any time, and runs the one that prepares a message.

use apex_sdk::Result;

use crate::program::{self, Program};
use crate::tasks;

/// The manifest lists them in this order.
const NAMES: [&str; 11] = [
    "pre-commit",
    PREPARE,
    "commit-msg",
    "post-commit",
    "pre-merge-commit",
    "post-merge",
    "pre-rebase",
    "post-rewrite",
    "post-checkout",
    "pre-push",
    MOVES_REFS,
];
pub const PREPARE: &str = "prepare-commit-msg";
const MOVES_REFS: &str = "reference-transaction";
const LIST_CONFIGURED: &str = "config --get-regexp ^hook[.].+[.]event$";

/// The alias under which git runs a single hook.
const ALIAS: &str = "run-hook";

/// Returns the command that runs [`PREPARE`], if the repository has it. The command reads a message
/// from standard input, and prints the result.
pub async fn preparing(root: &str) -> Option<Program> {
    if !installed(root).await.ok()?.contains(&PREPARE) {
        return None;
    }

    let script = include_str!("run-hook.sh");
    let alias = format!("alias.{ALIAS}=!run() {{\n{script}}}; run");
    Some(program::with_editor(":", root).arguments(&["-c", &alias, ALIAS, PREPARE]))
}

/// Returns whether a command is a result of [`preparing`].
pub fn is_direct(git: &Program) -> bool {
    program::subcommand(git) == ALIAS
}

/// Returns whether the repository has a hook that a command may run.
pub async fn may_run(git: &Program) -> bool {
    let applies: fn(&str) -> bool = match program::subcommand(git) {
        "switch" => |hook| matches!(hook, "post-checkout" | MOVES_REFS),
        "commit" => |hook| hook.contains("commit") || matches!(hook, "post-rewrite" | MOVES_REFS),
        "merge" | "rebase" | "cherry-pick" | "revert" | "am" => |hook| hook != "pre-push",
        "push" => |hook| hook == "pre-push",
        ALIAS => return true,
        _ => return false,
    };

    let hooks = installed(&git.directory).await;
    hooks.is_ok_and(|hooks| hooks.into_iter().any(applies))
}

/// Lists the hooks that are files or in git's configuration. Their directory may be outside the
/// project, where the tool cannot read files itself.
async fn installed(root: &str) -> Result<Vec<&'static str>> {
    let directory = program::git("rev-parse --git-path hooks", root).text();
    // Git fails if there is no such setting.
    let settings = program::git(LIST_CONFIGURED, root).text();
    let (directory, settings) = tasks::join(directory, settings).await;
    let settings = settings.unwrap_or_default();

    let directory = directory?;
    let path = |name: &str| format!("{directory}/{name}");
    let grep = Program::new(&["grep", "-ls", "^", "--"], root).arguments(&NAMES.map(path));
    let files = grep.output().await?.stdout;
    let files = String::from_utf8_lossy(&files);

    let is_installed = |name: &&str| {
        let mut events = settings.lines().filter_map(|line| line.rsplit(' ').next());
        events.any(|event| event == *name) || files.lines().any(|line| line == path(name))
    };
    Ok(NAMES.into_iter().filter(is_installed).collect())
}
