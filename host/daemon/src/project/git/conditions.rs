//! The conditions of `includeIf`, as described in `git-config(1)`.

use std::path::{Path, PathBuf};

use apex_sys::project::{home, resolve};
use globset::GlobBuilder;

/// The facts about a repository that conditions can test.
#[derive(Debug)]
pub(super) struct Facts {
    pub(super) git_directory: PathBuf,
    pub(super) branch: Option<String>,
    pub(super) remote_urls: Vec<String>,
}

impl Facts {
    /// Returns whether a condition in a configuration file holds. An unknown kind never does.
    pub(super) fn meet(&self, condition: &str, file: &Path) -> bool {
        let (kind, pattern) = condition.split_once(':').unwrap_or_default();
        match kind {
            "gitdir" | "gitdir/i" => {
                // The pattern may name either end of a link, and so may its start.
                let pattern = absolute(pattern, file);
                let start = &pattern[..pattern.find(['*', '?', '[']).unwrap_or(pattern.len())];
                let (start, _) = start.rsplit_once('/').unwrap_or_default();
                let resolved = format!(
                    "{}{}",
                    resolve(start.as_ref()).display(),
                    &pattern[start.len()..]
                );

                let directory = resolve(&self.git_directory);
                let is_match = |it| matches(it, &directory.to_string_lossy(), kind == "gitdir/i");
                is_match(&pattern) || is_match(&resolved)
            }
            "onbranch" => (self.branch.iter()).any(|branch| matches(pattern, branch, false)),
            "hasconfig" => pattern
                .strip_prefix("remote.*.url:")
                .is_some_and(|pattern| {
                    (self.remote_urls.iter()).any(|url| matches(pattern, url, false))
                }),
            _ => false,
        }
    }
}

fn absolute(pattern: &str, file: &Path) -> String {
    if let Some(rest) = pattern.strip_prefix("~/") {
        format!("{}/{rest}", home().display())
    } else if let Some(rest) = pattern.strip_prefix("./") {
        format!(
            "{}/{rest}",
            resolve(file).parent().unwrap_or(file).display()
        )
    } else if pattern.starts_with('/') {
        pattern.into()
    } else {
        format!("**/{pattern}")
    }
}

/// A pattern that ends in a slash matches everything below it.
fn matches(pattern: &str, text: &str, ignores_case: bool) -> bool {
    let below = if pattern.ends_with('/') { "**" } else { "" };
    let glob = GlobBuilder::new(&format!("{pattern}{below}"))
        .literal_separator(true)
        .case_insensitive(ignores_case)
        .build();
    glob.is_ok_and(|glob| glob.compile_matcher().is_match(text))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_kind_of_condition_is_read_as_git_reads_it() {
        let facts = Facts {
            git_directory: "/nowhere/Work/a/.git".into(),
            branch: Some("topic/x".into()),
            remote_urls: vec!["git@example.org:firm/a.git".into()],
        };
        for (condition, holds) in [
            ("gitdir:/nowhere/Work/", true),
            ("gitdir:/nowhere/work/", false),
            ("gitdir/i:/nowhere/work/", true),
            ("gitdir:/nowhere/Work", false),
            ("gitdir:/nowhere/*/.git", false),
            ("gitdir:Work/", true),
            ("gitdir:a/.git", true),
            ("gitdir:./Work/", true),
            ("gitdir:~/Work/", false),
            ("onbranch:topic/", true),
            ("onbranch:topic", false),
            ("hasconfig:remote.*.url:git@example.org:firm/**", true),
            ("hasconfig:remote.*.url:git@example.org:other/**", false),
            ("other:*", false),
        ] {
            let file = Path::new("/nowhere/gitconfig");
            assert_eq!(facts.meet(condition, file), holds, "{condition}");
        }
    }
}
