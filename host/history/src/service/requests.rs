//! Answers the requests of clients and tools.

use std::io::ErrorKind;
use std::path::{Path, PathBuf};

use apex_replica::ids::AttachmentId;
use apex_replica::protocol::Answer;
use apex_replica::protocol::versions::{
    self, Contents, FileVersion, LABEL_LEN_MAX, ProjectChanges, SnapshotSummary,
    TypedVersionRequest, VersionRequest,
};
use apex_sys::project;
use jiff::tz::TimeZone;

use super::keeper::Keeper;
use super::moment;
use crate::clock::{local_time, now_ms, timestamp};
use crate::error::{HistoryError, Result};
use crate::model::author::Author;
use crate::model::hash::hash;
use crate::model::ids::{FileId, VersionId};
use crate::model::tree::{SECRET, TOO_LARGE};
use crate::names::{self, name_of};
use crate::secrets;
use crate::store::changes::{self, Since};
use crate::store::database::FileRow;
use crate::store::error::StoreError;
use crate::store::marks::{self, Marked};
use crate::store::policy::PRIVATE;
use crate::store::version::{Kind, NewVersion, Source, Update};

/// The most versions in a list.
const LISTED_COUNT_MAX: u64 = 20_000;

/// Returns the files that must be compared with the disk before a request is served.
pub(super) fn files_to_scan(keeper: &mut Keeper, request: &VersionRequest) -> Result<Vec<FileRow>> {
    match request {
        VersionRequest::Changes { directory, .. } | VersionRequest::Mark { directory, .. } => {
            check_on(keeper)?;
            keeper.known_files(&[&root_of(directory)?])
        }
        _ => Ok(Vec::new()),
    }
}

pub(super) fn check_on(keeper: &Keeper) -> Result<()> {
    if keeper.store.policy.is_on() {
        return Ok(());
    }
    Err(HistoryError::SwitchedOff)
}

pub(super) fn serve(
    keeper: &mut Keeper,
    from: AttachmentId,
    request: VersionRequest,
) -> Result<Answer> {
    if !request.is_erasure() {
        check_on(keeper)?;
    }
    let author = keeper.recorder.author(from);
    let answer = match request.into_typed() {
        TypedVersionRequest::Forget(path, codec) => {
            codec.encode(&forget(keeper, &[resolve(&path)?])?)
        }
        TypedVersionRequest::ForgetSecrets(codec) => {
            keeper.store.commit().ok();
            let paths = keeper.stored_secrets(|_| true)?;
            codec.encode(&forget(keeper, &paths)?)
        }
        TypedVersionRequest::List(path, codec) => codec.encode(&list(keeper, &resolve(&path)?)?),
        TypedVersionRequest::Read(path, id, codec) => {
            let path = resolve(&path)?;
            let contents = read(keeper, &path, VersionId::new(id))?;
            if matches!(author, Author::Tool(_)) && keeper.has_secret(&path, &contents.bytes) {
                return refuse(&path, SECRET);
            }
            codec.encode(&contents)
        }
        TypedVersionRequest::Compare(..) => {
            let message = "only a session can show a comparison";
            return Err(HistoryError::Invalid(message.into()));
        }
        TypedVersionRequest::Changes(directory, since, codec) => {
            let changes = project_changes(keeper, &root_of(&directory)?, &since)?;
            codec.encode(&versions::Since::without_snapshot(changes))
        }
        TypedVersionRequest::Marks(directory, codec) => {
            let root = root_of(&directory)?;
            let marks = keeper.store.read(|db| marks::list(db, &root))?;
            codec.encode(&Vec::from_iter(marks.into_iter().map(|(mark, _)| mark)))
        }
        TypedVersionRequest::Mark(directory, name, codec) => {
            let root = root_of(&directory)?;
            check_label(&name)?;
            keeper
                .store
                .write(|db| marks::set(db, &root, &name, &author, Marked::Time))?;
            codec.encode(&SnapshotSummary::default())
        }
        TypedVersionRequest::Store(path, reason, codec) => {
            let versions = present_versions(keeper, &resolve(&path)?, &reason)?;
            codec.encode(&store(keeper, versions)?)
        }
        TypedVersionRequest::StoreContents(path, reason, contents, codec) => {
            let version = NewVersion {
                kind: Kind::Elsewhere,
                author,
                ..NewVersion::new(
                    &resolve(&path)?,
                    contents.to_vec(),
                    Source::Request,
                    &reason,
                )
            };
            codec.encode(&store(keeper, vec![version])?)
        }
    };
    Ok(answer?)
}

fn list(keeper: &mut Keeper, path: &Path) -> Result<Vec<FileVersion>> {
    keeper.catch_up(path, &Author::Disk)?;
    let Some(file) = find(keeper, path)? else {
        admit(keeper, path, len_on_disk(path))?;
        // The store's failure may be the reason why it has nothing.
        return keeper.store.commit().map(|()| Vec::new());
    };
    let rows = keeper
        .store
        .read(|db| db.recent_versions(file, LISTED_COUNT_MAX))?;
    if rows.is_empty() && keeper.is_secret(path) {
        return refuse(path, SECRET);
    }
    let open = keeper.recorder.follower_at(path);
    let current = open.map(|it| hash(&it.unsaved("").bytes));
    let zone = TimeZone::system();
    let versions = rows.into_iter().map(|row| FileVersion {
        id: row.id.raw(),
        time_ms: row.time_ms,
        time: local_time(row.time_ms, &zone),
        author: row.author.into(),
        reason: row.reason,
        added: row.added,
        removed: row.removed,
        bytes: row.len,
        hash: format!("{:032x}", u128::from_be_bytes(row.hash)),
        saved: row.kind == Kind::Saved,
        deleted: row.kind == Kind::Deleted,
        current: current == Some(row.hash),
    });
    Ok(versions.collect())
}

fn read(keeper: &mut Keeper, path: &Path, id: VersionId) -> Result<Contents> {
    let row = match find(keeper, path)? {
        Some(file) => keeper.store.read(|db| db.version_of(file, id))?,
        None => None,
    };
    let Some(row) = row else {
        let message = format!(
            "{} has no version {id}; list its versions again",
            path.display()
        );
        return Err(HistoryError::NotFound(message));
    };
    let bytes = keeper
        .store
        .read(|db| db.contents(&row)?.ok_or(StoreError::Version(id)))?;
    // The contents may be about to replace the present text. Storing that can remove this version.
    keeper.catch_up(path, &Author::Disk)?;
    Ok(Contents {
        bytes: bytes.into(),
        encoding: row.encoding,
    })
}

fn project_changes(keeper: &mut Keeper, root: &Path, since: &str) -> Result<ProjectChanges> {
    let now = timestamp(now_ms()).to_zoned_datetime(TimeZone::system());
    let marks = keeper.store.read(|db| marks::list(db, root))?;
    let (time_ms, since) = if let Some((mark, since)) = marks.iter().find(|it| it.0.name == since) {
        (mark.time_ms, *since)
    } else if let Some(time) = moment::parse(since, &now) {
        let time_ms = u64::try_from(time.as_millisecond()).unwrap_or_default();
        (time_ms, Since::Time(time_ms))
    } else {
        let message = format!("{since:?} is neither a mark nor a time; try 1h, 14:30 or a date");
        return Err(HistoryError::NotFound(message));
    };
    let mut files = Vec::new();
    for file in keeper.store.read(|db| db.changed_files_under(root))? {
        if !file.is_private && keeper.refusal(&file.path, 0).is_none() {
            files.extend(keeper.store.read(|db| changes::of_file(db, &file, since))?);
        }
    }
    Ok(ProjectChanges {
        root: name_of(root),
        since: local_time(time_ms, now.time_zone()),
        files,
    })
}

/// Returns the contents of a file and of its unsaved buffer.
fn present_versions(keeper: &mut Keeper, path: &Path, reason: &str) -> Result<Vec<NewVersion>> {
    admit(keeper, path, len_on_disk(path))?;
    let name = path.display();
    let mut versions = match keeper.read_disk(path, Source::Request, reason) {
        Ok(version) => vec![version],
        Err(error) if error.kind() == ErrorKind::NotFound => Vec::new(),
        Err(_) if path.exists() && !path.is_file() => {
            return refuse(path, "it is not a regular file");
        }
        Err(error) => return Err(HistoryError::Failed(format!("cannot read {name}: {error}"))),
    };
    match keeper.recorder.follower_at(path) {
        Some(open) if open.buffer.is_modified() => versions.push(open.unsaved(reason)),
        None if keeper.recorder.is_open(path) => return refuse(path, TOO_LARGE),
        _ => {}
    }
    if versions.is_empty() {
        return Err(HistoryError::NotFound(format!("no file {name}")));
    }
    Ok(versions)
}

fn store(keeper: &mut Keeper, versions: Vec<NewVersion>) -> Result<()> {
    for version in &versions {
        check_label(&version.reason)?;
        admit(keeper, &version.path, version.bytes.len() as u64)?;
        if keeper.has_secret(&version.path, &version.bytes) {
            return refuse(&version.path, SECRET);
        }
    }
    versions
        .into_iter()
        .for_each(|it| keeper.update(Update::Add(it)));
    keeper.store.commit()
}

fn forget(keeper: &mut Keeper, paths: &[PathBuf]) -> Result<u64> {
    keeper.store.commit().ok();

    let mut count = 0;
    for path in paths {
        count += keeper.store.read(|db| db.version_count_under(path))?;
        for open in keeper
            .recorder
            .followers()
            .filter(|it| it.path().starts_with(path))
        {
            open.mark_stored();
        }
        keeper.update(Update::Erase(path.clone()));
    }
    keeper.store.commit()?;
    if let Some(damaged) = keeper.store.damaged().first() {
        let message = format!(
            "versions may remain in {}; delete that file",
            damaged.display()
        );
        return Err(HistoryError::Failed(message));
    }
    Ok(count)
}

/// Checks that a file may get a version of this size.
fn admit(keeper: &mut Keeper, path: &Path, len: u64) -> Result<()> {
    let key = || {
        keeper
            .has_secret(path, &secrets::head(path))
            .then_some(SECRET)
    };
    match keeper.refusal(path, len).or_else(key) {
        Some(why) => refuse(path, why),
        None => find(keeper, path).map(drop),
    }
}

/// Checks that a file's versions may be read. Returns its id if the store knows it.
fn find(keeper: &mut Keeper, path: &Path) -> Result<Option<FileId>> {
    if let Some(why) = keeper.hiding(path, 0) {
        return refuse(path, why);
    }
    keeper.store.commit().ok();
    match keeper.store.read(|db| db.file(path))? {
        Some(file) if file.is_private => refuse(path, PRIVATE),
        file => Ok(file.map(|it| it.id)),
    }
}

fn len_on_disk(path: &Path) -> u64 {
    path.metadata().map_or(0, |it| it.len())
}

fn resolve(name: &str) -> Result<PathBuf> {
    match names::join("", name) {
        Ok(name) => Ok(names::canonical(&name)),
        Err(error) => Err(HistoryError::Invalid(error.to_string())),
    }
}

pub(crate) fn root_of(directory: &str) -> Result<PathBuf> {
    let directory = resolve(directory)?;
    Ok(project::root(&directory).unwrap_or(&directory).to_owned())
}

pub(crate) fn check_label(label: &str) -> Result<()> {
    if label.trim().is_empty() || label.len() > LABEL_LEN_MAX || label.contains(char::is_control) {
        let message = format!("invalid name or reason; use one line of 1 to {LABEL_LEN_MAX} bytes");
        return Err(HistoryError::Invalid(message));
    }
    Ok(())
}

fn refuse<T>(path: &Path, why: &str) -> Result<T> {
    let message = format!("{} has no history, because {why}", path.display());
    Err(HistoryError::Denied(message))
}
