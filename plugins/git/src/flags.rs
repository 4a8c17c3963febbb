//! The index flags `assume-unchanged` and `skip-worktree`, which git drops with a replaced entry.
//! Without them, the next `git commit -a` would take the changes that they were hiding.

use std::collections::BTreeMap;

use apex_sdk::Result;

use crate::program::{self, Program};
use crate::running;

/// The most paths in one command line.
const PATH_COUNT_MAX: usize = 100;
/// The command that sets each flag, and the tags of `git ls-files -v` for the files that have it.
const FLAGS: [(&str, [char; 2]); 2] = [
    ("update-index --assume-unchanged -z --stdin", ['h', 's']),
    ("update-index --skip-worktree -z --stdin", ['S', 's']),
];

/// Makes a change to the index of the work tree at `root`, and keeps the flags of some files.
pub async fn keep(root: &str, paths: &[&str], git: Program) -> Result {
    let before = tags(root, paths).await?;
    running::change(git).await?;
    for (command, flagged) in FLAGS {
        let files = before.iter().filter(|(_, tag)| flagged.contains(tag));
        let paths: Vec<_> = files.map(|(path, _)| path.as_str()).collect();
        // Unstaging removes a new file from the index.
        let remaining = tags(root, &paths).await?.into_keys();
        let input: String = remaining.map(|path| path + "\0").collect();
        if !input.is_empty() {
            let set = program::git(command, root).input(input.as_bytes());
            running::change(set).await?;
        }
    }
    Ok(())
}

async fn tags(root: &str, paths: &[&str]) -> Result<BTreeMap<String, char>> {
    let mut tags = BTreeMap::new();
    for paths in paths.chunks(PATH_COUNT_MAX) {
        let list = program::git("--literal-pathspecs ls-files -v -z --", root);
        let list = list.arguments(paths).text().await?;
        let parse = |entry: &str| Some((entry.get(2..)?.to_owned(), entry.chars().next()?));
        tags.extend(list.split('\0').filter_map(parse));
    }
    Ok(tags)
}
