//! Rewords and squashes commits. The later ones are copied with their trees, so unlike a rebase
//! this touches no file, cannot conflict, keeps merges as they are, and takes effect all at once.

use std::collections::BTreeMap;

use super::context::{Context, Outcome, Stop, fail};
use super::range::Range;
use super::settings::Settings;
use super::{message, rewrite, work_tree};
use crate::output;
use crate::refs::Commit;
use crate::state::State;

/// The hashes of commits, and those of their copies.
type Copies = BTreeMap<String, String>;

pub async fn reword(ctx: Context<'_>, settings: &Settings, hash: &str, message: &str) -> Outcome {
    work_tree::check_no_operation(ctx.at).await?;
    let mut commit = Commit::find(&ctx.at.root, hash).await?;
    let commits = rewrite::since(ctx, &commit).await?;
    run_pre_rebase(ctx, &commit).await?;
    let message = run_commit_msg(ctx, message).await?;

    let strip = |git| ctx.at.git(git).input(message.as_bytes()).text();
    commit.message = match settings.cleanup() {
        Some("verbatim") => message.clone(),
        Some("strip") => strip("stripspace --strip-comments").await? + "\n",
        _ => strip("stripspace").await? + "\n",
    };
    if commit.message.trim().is_empty() {
        return fail("the message is empty");
    }

    let old = [commit.clone()];
    let reworded = replace(ctx, "rewording", &old, commit, &commits).await?;
    Ok(reworded.to_string())
}

/// Joins a commit with the one below it, or the commits of `A..B` with each other.
pub async fn squash(ctx: Context<'_>, argument: &str, keeps_messages: bool) -> Outcome {
    if argument.contains("..") {
        return squash_range(ctx, Range::parse(ctx, argument).await?, keeps_messages).await;
    }

    work_tree::check_no_operation(ctx.at).await?;
    let commit = rewrite::on_branch(ctx, argument, "Squash").await?;
    let parent = rewrite::parent(ctx, &commit).await?;
    squash_range(ctx, Range::new(vec![commit, parent])?, keeps_messages).await
}

/// The result has the author and the message of the oldest commit.
pub async fn squash_range(ctx: Context<'_>, range: Range, keeps_messages: bool) -> Outcome {
    let newest = range.newest();
    let count = range.commits().len();
    if count == 1 {
        return fail("the range has only one commit, because A..B leaves out A; start it earlier");
    }

    let commits = rewrite::since(ctx, range.oldest()).await?;
    for commit in &range.commits()[1..] {
        rewrite::child(&commits, commit)?;
    }
    if let Some(below) = range.oldest().parents.first()
        && Commit::find(&ctx.at.root, below).await?.tree == newest.tree
    {
        return fail("together these commits change nothing; drop them instead");
    }
    rewrite::warn_if_pushed(ctx, range.oldest()).await?;
    run_pre_rebase(ctx, range.oldest()).await?;

    let mut joined = range.oldest().clone();
    joined.hash.clone_from(&newest.hash);
    joined.tree.clone_from(&newest.tree);
    if keeps_messages {
        for commit in range.commits().iter().rev().skip(1) {
            joined.message = join_messages(&joined.message, &commit.message);
        }
    }

    let joined = replace(ctx, "squashing", range.commits(), joined, &commits).await?;
    Ok(match count {
        2 => format!("squashed {:.7} into {joined}", newest.hash),
        _ => format!("squashed {count} commits into {joined}"),
    })
}

/// Lets the hook refuse a rewrite that starts with a commit.
async fn run_pre_rebase(ctx: Context<'_>, first: &Commit) -> Outcome<()> {
    let base = first.parents.first().map_or("--root", String::as_str);
    ctx.run_hook("pre-rebase", &[base], "").await.map(drop)
}

/// Lets the hook refuse or change a message.
async fn run_commit_msg(ctx: Context<'_>, message: &str) -> Outcome {
    if ctx.skips_hooks {
        return Ok(message.into());
    }

    let checked = ctx
        .run_hook("commit-msg", &[], &message::terminated(message))
        .await;
    if checked.as_ref().is_err_and(Stop::is_refusal) {
        output::offer(&ctx.at.root, "Commit without hooks", "no-verify commit");
    }
    Ok(checked?.unwrap_or_else(|| message.into()))
}

/// As in git, a subject that only asks for the squash is dropped.
fn join_messages(first: &str, second: &str) -> String {
    let is_request = ["fixup! ", "squash! ", "amend! "]
        .iter()
        .any(|it| second.starts_with(it));
    let second = match second.split_once('\n') {
        Some((_, body)) if is_request => body,
        _ => second,
    };
    let joined = format!(
        "{}\n\n{}",
        first.trim_end(),
        second.trim_start_matches('\n')
    );
    format!("{}\n", joined.trim_end())
}

/// Puts `new`, which has the hash of the newest of `replaced`, in their place. Returns it with its
/// own hash. `commits` are the result of [`rewrite::since`].
async fn replace(
    ctx: Context<'_>,
    activity: &str,
    replaced: &[Commit],
    mut new: Commit,
    commits: &[Commit],
) -> Outcome<Commit> {
    let settings = Settings::read(ctx.at).await?;
    let mut copies = Copies::new();
    for old in commits.iter().rev() {
        let commit = if old.hash == new.hash { &new } else { old };
        if old.hash == new.hash || old.parents.iter().any(|it| copies.contains_key(it)) {
            let hash = copy(ctx, activity, &settings, commit, &copies).await?;
            copies.insert(old.hash.clone(), hash);
        }
    }

    let state = State::read(&ctx.at.root).await?;
    let Some(updates) = updates(&state, &commits[0].hash, &copies, &settings) else {
        return rewrite::not_on_branch(&new);
    };
    let git = ctx
        .at
        .git("update-ref -m")
        .arguments(&[activity, "--stdin"]);
    ctx.change(activity, git.input(updates.as_bytes())).await?;

    new.hash = copies[&new.hash].clone();
    copies.extend(
        replaced
            .iter()
            .map(|old| (old.hash.clone(), new.hash.clone())),
    );
    let pair = |old: &Commit| Some(format!("{} {}\n", old.hash, copies.get(&old.hash)?));
    let pairs = String::from_iter(commits.iter().rev().filter_map(pair));
    finish(ctx, activity, &settings, &pairs).await?;
    Ok(new)
}

/// Does the work that follows a rebase. Each line of `pairs` has an old hash and its new one.
async fn finish(ctx: Context<'_>, activity: &str, settings: &Settings, pairs: &str) -> Outcome<()> {
    if settings.value("notes.rewriteref").is_some() {
        let git = ctx.at.git("notes copy --for-rewrite=rebase");
        let copied = ctx.change(activity, git.input(pairs.as_bytes())).await;
        if copied.is_err() {
            ctx.remark("the notes were not copied")?;
        }
    }

    if ctx
        .run_hook("post-rewrite", &["rebase"], pairs)
        .await
        .is_err()
    {
        ctx.remark("the commits were rewritten, but the hook post-rewrite failed")?;
    }
    Ok(())
}

/// Returns the input for `git update-ref`, or none unless the last commit, `head`, has a copy.
fn updates(state: &State, head: &str, copies: &Copies, settings: &Settings) -> Option<String> {
    if state.commit.as_deref() != Some(head) {
        return None;
    }
    let mut updates = format!("update HEAD {} {head}\n", copies.get(head)?);
    for (name, tip) in &state.branches {
        if settings.is_on("rebase.updaterefs")
            && *name != state.head
            && !tip.is_elsewhere
            && let Some(copy) = copies.get(&tip.commit)
        {
            updates += &format!("update {name} {copy} {}\n", tip.commit);
        }
    }
    Some(updates)
}

/// Copies a commit onto the copies of its parents, and returns the new hash.
async fn copy(
    ctx: Context<'_>,
    activity: &str,
    settings: &Settings,
    commit: &Commit,
    copies: &Copies,
) -> Outcome {
    let git = ctx.at.hooked("-c i18n.commitEncoding=UTF-8 commit-tree");
    let mut git = git
        .arguments(&[&commit.tree])
        .variables(&commit.authorship())
        .input(commit.message.as_bytes());
    for parent in &commit.parents {
        git = git.arguments(&["-p", copies.get(parent).unwrap_or(parent)]);
    }
    if settings.is_on("commit.gpgsign") {
        let hash = ctx.change(activity, git.arguments(&["--gpg-sign"])).await?;
        return Ok(hash.trim().into());
    }
    Ok(git.text().await?)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::state::Tip;

    #[test]
    fn both_messages_stay_whatever_they_start_with() {
        for (second, expected) in [
            ("# two\n\n  why\n", "#1 one\n\n# two\n\n  why\n"),
            ("squash! #1 one\n\n  why\n", "#1 one\n\n  why\n"),
            ("fixup! #1 one\n", "#1 one\n"),
        ] {
            assert_eq!(join_messages("#1 one\n", second), expected);
        }
    }

    #[test]
    fn other_branches_follow_only_if_the_user_wants_that_and_no_work_tree_has_them() {
        let tip = |(name, commit): (&str, &str)| {
            let tip = Tip {
                commit: commit.into(),
                upstream: String::new(),
                is_elsewhere: name == "busy",
            };
            (name.into(), tip)
        };
        let tips = [("main", "b"), ("lower", "a"), ("busy", "a"), ("old", "z")];
        let state = State {
            head: "main".into(),
            commit: Some("b".into()),
            branches: tips.map(tip).into(),
            ..State::default()
        };
        let copies = Copies::from([("a".into(), "A".into()), ("b".into(), "B".into())]);
        let run = |head, settings| updates(&state, head, &copies, &Settings::parse(settings));
        assert_eq!(run("b", "").unwrap(), "update HEAD B b\n");
        assert_eq!(
            run("b", "rebase.updaterefs").unwrap(),
            "update HEAD B b\nupdate lower A a\n"
        );
        assert_eq!(run("a", ""), None);
    }
}
