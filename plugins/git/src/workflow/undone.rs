//! Keeps the message of an undone commit for the commit that takes its place.

use super::drafts;
use crate::refs::Commit;
use crate::repository::Repository;

/// Its value is a line with the hash of the commit's parent, if it has one, and then the message.
const KEY: &str = "undone";

/// The messages of commits that are undone in a row are joined, as their changes are.
pub fn store(at: &Repository, commit: &Commit) {
    let parent = commit.parents.first().map_or("", String::as_str);
    let mut record = format!("{parent}\n{}", commit.message.trim_end());

    if let Some((base, later)) = load(at)
        && base == commit.hash
    {
        record += &format!("\n\n{later}");
    }
    drafts::store(at, KEY, Some(&record));
}

/// Returns the message, unless the branch has moved since.
pub async fn message(at: &Repository) -> Option<String> {
    let (base, message) = load(at)?;
    let head = Commit::find(&at.root, "HEAD").await;
    (head.map(|head| head.hash).unwrap_or_default() == base).then_some(message)
}

fn load(at: &Repository) -> Option<(String, String)> {
    let record = drafts::load(at, KEY)?;
    let (base, message) = record.split_once('\n')?;
    Some((base.into(), message.into()))
}
