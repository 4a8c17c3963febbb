//! Keeps the files that a program has made for one call out of the history. They are often
//! decrypted secrets.

use std::path::Path;

use apex_replica::model::records::{PathDigest, TEMPORARY_FILE};
use apex_sys::project;

use crate::ask::{Asker, Context, Missing};
use crate::error::CliError;
use crate::follow::Following;
use crate::place::Place;

/// Marks the temporary files among some that are about to be opened.
pub(super) async fn mark(context: &Context, places: &[Place]) -> Result<(), CliError> {
    let mut marks = Vec::new();
    for place in places {
        let real = project::resolve(Path::new(&place.path));
        if is_in_temporary_directory(&real) {
            let digest = PathDigest::of(&real.to_string_lossy());
            marks.push(TEMPORARY_FILE.at(digest).set(&place.path));
        }
    }
    if marks.is_empty() {
        return Ok(());
    }
    let asker = Asker::connect(context, Missing::Fail).await?;
    let mut following = Following::join(asker, context, "wait").await?;
    let state = following.node().state();
    let is_gone = |name: &str| state.buffer_named(name).is_none() && !Path::new(name).exists();
    let old = TEMPORARY_FILE.members(state.meta());
    let gone = old.filter(|(_, name)| is_gone(name));
    let removals = Vec::from_iter(gone.map(|(digest, _)| TEMPORARY_FILE.at(digest).clear()));
    for setting in removals.into_iter().chain(marks) {
        following.request("the setting", setting.into()).await?;
    }
    following.leave().await
}

/// A project in such a directory is not temporary. The history itself leaves out the files that
/// are directly in a shared one.
fn is_in_temporary_directory(file: &Path) -> bool {
    let own = ["TMPDIR", "XDG_RUNTIME_DIR"].map(std::env::var_os);
    let own = own
        .into_iter()
        .flatten()
        .map(|it| project::resolve(Path::new(&it)));
    let own = Vec::from_iter(own);
    let is_temporary = |dir: &Path| project::is_shared(dir) || own.iter().any(|it| it == dir);
    let mut directories = file.ancestors().skip(1);
    let nearest = directories.find(|dir| is_temporary(dir) || project::is_marked(dir));
    nearest.is_some_and(is_temporary) && !file.parent().is_some_and(project::is_shared)
}
