//! Follows a line back through the commits that changed it.

use apex_sdk::comparisons::Place;
use apex_sdk::{Error, Result};

use crate::blame::{self, Origin};
use crate::diff::subject::{Shown, Subject};
use crate::path::Path;
use crate::repository::{self, Repository};
use crate::review::source::{Source, Target};
use crate::text::lines::Lines;

/// Finds the commit of the cursor's line in a side of a review that is not a buffer.
pub async fn of_place(
    at: &Repository,
    source: &Source,
    shown: &Shown,
    place: &Place,
) -> Result<Origin> {
    let Subject::Reviewed { change, .. } = &shown.subject else {
        return Err(Error::failed("this is not a file; choose one in the panel"));
    };
    let sides = &shown.sides;
    let text = if place.is_before {
        &sides.before
    } else {
        &sides.after
    };
    let last = text.lines().count().checked_sub(1);
    let last = last.ok_or_else(|| Error::failed("this side is empty; go to the other one"))?;
    let line = last.min(place.first_line as usize);
    let base = source.base.as_deref().unwrap_or("HEAD");
    match &source.target {
        _ if place.is_before => find(at, base, change.old_path(), line).await,
        Target::Tip(hash) | Target::Commit { hash, .. } => find(at, hash, &change.path, line).await,
        Target::WorkTree | Target::Index => Err(Error::failed(
            "this side is not a commit; go to the other one",
        )),
    }
}

/// Finds the commit of the line that a commit replaced.
pub async fn before(at: &Repository, origin: &Origin) -> Result<Origin> {
    let added = || {
        let commit = &origin.commit;
        Error::failed(format!(
            "{commit:.7} added this line, so it has no earlier version"
        ))
    };
    let (parent, path) = origin.previous.as_ref().ok_or_else(added)?;
    let old = text(at, parent, path).await?;
    let new = text(at, &origin.commit, &origin.path).await?;
    let line = Lines::new(&old, &new).old_line(origin.line);
    find(at, parent, path, line.ok_or_else(added)?).await
}

async fn find(at: &Repository, commit: &str, path: &Path, line: usize) -> Result<Origin> {
    let options = format!(
        "blame --porcelain --no-textconv -L {0},{0} {commit} --",
        line + 1
    );
    let git = at.git(&options).arguments(&[repository::argument(path)?]);
    Origin::parse(&git.text().await?).ok_or_else(blame::uncommitted)
}

async fn text(at: &Repository, commit: &str, path: &Path) -> Result<String> {
    let name = format!("{commit}:{}", repository::argument(path)?);
    Ok(String::from_utf8_lossy(&at.blob(&name).await?).into())
}
