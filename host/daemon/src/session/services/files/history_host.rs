//! Gives the timeline a session's buffers, and a project's files and repository. It all blocks.

use std::cell::{OnceCell, RefCell};
use std::collections::BTreeSet;
use std::fs::{self, Permissions};
use std::io;
use std::os::unix::fs::{MetadataExt as _, PermissionsExt as _, symlink};
use std::path::{Path, PathBuf};

use apex_history::apply::host::{BufferUpdate, Git, Host, NewFile, OpenBuffer, Survey};
use apex_history::error::{HistoryError, Result};
use apex_history::model::stamp::MODE_MASK;
use apex_history::model::tree::Tree;
use apex_history::service::Timeline;
use apex_history::timeline::{Project, Scope};
use apex_replica::ids::{AttachmentId, BufferId};
use apex_replica::model::format::charset_of;
use apex_replica::model::proposal::Change;
use apex_replica::model::state::State;
use apex_replica::protocol::ErrorMessage;

use super::saving::job::wait_for_turn;
use super::worker::Session;
use super::{lookup, rebasing};
use crate::channels::session::Move;
use crate::project::changes::{ChangeWatch, Pass};
use crate::project::git::objects::{Objects, Staged};
use crate::project::git::plumbing::Plumbing;
use crate::project::survey;
use crate::session::services::history_errors::to_wire;
use crate::storage::disk::batch::Batch;
use crate::storage::disk::{DiskError, sync_dir, temporary};
use crate::storage::files::{name_of, paths};
use crate::trust::TrustStatus;

/// A job on fewer files ends before anyone could read its progress.
const PROGRESS_COUNT_MIN: usize = 100;

/// It lasts for one job of the worker.
struct SessionHost<'a> {
    session: &'a Session,
    root: PathBuf,
    /// The session at the last refresh.
    state: RefCell<Option<State>>,
    staged: OnceCell<Staged>,
    objects: RefCell<Objects>,
    git: OnceCell<Option<Plumbing>>,
    changes: KnownChanges<'a>,
}

/// What is known of the changes to a project since its newest snapshot.
#[derive(Clone, Copy)]
pub(super) enum KnownChanges<'a> {
    None,
    /// The job must take exactly one snapshot.
    Pass(&'a Pass<'a>),
    /// The project is watched for the commands of shells.
    Watch(&'a ChangeWatch),
}

/// Runs a job on the timeline of a project.
pub(super) fn with_project<T>(
    session: &Session,
    scope: &Scope,
    job: impl FnOnce(Project<'_>) -> Result<T>,
) -> std::result::Result<T, ErrorMessage> {
    let root = scope.root().map_err(to_wire)?;
    with_root(session, root, KnownChanges::None, job).map_err(to_wire)
}

/// The same for a known root.
pub(super) fn with_root<T>(
    session: &Session,
    root: PathBuf,
    changes: KnownChanges<'_>,
    job: impl FnOnce(Project<'_>) -> Result<T>,
) -> Result<T> {
    let timeline = &Timeline::open(&session.history, root.clone(), session.requester);
    let host = &SessionHost {
        session,
        state: RefCell::default(),
        staged: OnceCell::new(),
        objects: RefCell::new(Objects::new(root.clone())),
        git: OnceCell::new(),
        changes,
        root,
    };

    job(Project { timeline, host })
}

impl SessionHost<'_> {
    fn state(&self) -> Result<State> {
        match &*self.state.borrow() {
            Some(state) => Ok(state.clone()),
            None => Ok(self.session.state()?),
        }
    }
}

impl Host for SessionHost<'_> {
    fn root(&self) -> &Path {
        &self.root
    }

    fn refresh(&self) -> Result<()> {
        self.state.replace(Some(self.session.state()?));
        Ok(())
    }

    fn is_attached(&self, id: AttachmentId) -> Result<bool> {
        Ok(self.state()?.meta().attachments.contains_key(&id))
    }

    fn open_files(&self) -> Result<BTreeSet<PathBuf>> {
        let state = self.state()?;
        let names = lookup::on_disk(&state).map(|(_, buffer)| buffer.name());
        Ok(names.map(paths::canonical).collect())
    }

    fn buffer(&self, path: &Path) -> Result<Option<OpenBuffer>> {
        let state = self.state()?;
        let found = lookup::buffers_at(&state, path).find_map(|id| Some((id, state.buffer(id)?)));

        Ok(found.map(|(id, buffer)| OpenBuffer {
            id,
            name: buffer.name().into(),
            version: buffer.version(),
            text: buffer.text().clone(),
            charset: charset_of(buffer),
            is_modified: buffer.is_modified(),
            saved_digest: buffer.saved().map(|saved| saved.digest),
        }))
    }

    fn update_buffer(&self, buffer: &OpenBuffer, update: BufferUpdate) -> Result<()> {
        let mut changes = Vec::new();
        let mut version = buffer.version;
        if !update.splices.is_empty() {
            changes.push(Change::Edit {
                buffer: buffer.id,
                base: version,
                splices: update.splices,
            });
            version = version.next();
        }
        if let Some(base) = &update.base {
            let file = (buffer.name.clone(), base.digest);
            changes.push(rebasing::onto(buffer.id, version, base.is_clean, file));
        }

        rebasing::propose(self.session, changes)?;
        if let Some(base) = update.base {
            self.session.rebased(buffer.id, base.digest, base.text);
        }
        Ok(())
    }

    fn reload_buffer(&self, id: BufferId) -> Result<()> {
        self.session.propose(vec![Change::GetIfClean(id)])?;
        Ok(())
    }

    fn note_changes(&self, paths: Vec<PathBuf>) {
        self.session.history.changed(paths, self.session.requester);
    }

    fn show_progress(&self, done_count: usize, total_count: usize) {
        if total_count >= PROGRESS_COUNT_MIN {
            let text = format!("changing files: {done_count} of {total_count}");
            self.session.show_progress(text);
        }
    }

    fn survey(&self, survey: &Survey<'_>, previous: &Tree) -> io::Result<Tree> {
        let run = |pass: Option<&Pass<'_>>| survey::run(&self.root, survey, previous, pass);
        match self.changes {
            KnownChanges::Pass(pass) => run(Some(pass)),
            // A commit or a switch that puts no file at risk is recorded as in a shell.
            // Other operations do not rely on events, which some ways of writing do not cause.
            KnownChanges::Watch(watch) if survey.paths.names_only_repository() => {
                run(Some(&watch.peek()))
            }
            KnownChanges::Watch(_) | KnownChanges::None => run(None),
        }
    }

    fn exists(&self, path: &Path) -> bool {
        path.symlink_metadata().is_ok()
    }

    fn is_directory(&self, path: &Path) -> bool {
        path.is_dir()
    }

    fn link_target(&self, path: &Path) -> Option<PathBuf> {
        path.read_link().ok()
    }

    fn canonical(&self, path: &Path) -> PathBuf {
        paths::canonical(&name_of(path))
    }

    fn mode(&self, path: &Path) -> io::Result<u32> {
        Ok(path.metadata()?.mode() & MODE_MASK)
    }

    fn read(&self, path: &Path, len_max: u64) -> io::Result<Vec<u8>> {
        apex_sys::file::read_bounded(path, len_max)
    }

    fn with_lock(&self, path: &Path, work: &dyn Fn() -> Result<()>) -> Result<()> {
        let _turn = wait_for_turn(path);
        work()
    }

    fn write_all(
        &self,
        files: &[NewFile<'_>],
        check: &dyn Fn(usize) -> Result<()>,
    ) -> Vec<Result<()>> {
        let failed = |error: DiskError| HistoryError::Failed(error.to_string());
        let batch = Batch::new(files, &self.session.backups);
        let staged = match batch.stage(|path| self.session.umasks.for_entry(path)) {
            Ok(staged) => staged,
            Err(error) => return vec![Err(error.into()); files.len()],
        };

        let mut results = Vec::new();
        for (index, staged) in staged.into_iter().enumerate() {
            let _turn = wait_for_turn(files[index].path);
            let staged = check(index).and(staged.map_err(failed));
            results.push(staged.and_then(|staged| batch.commit(index, staged).map_err(failed)));
        }
        batch.finish();
        results
    }

    fn remove_leftovers(&self, paths: &[PathBuf]) {
        temporary::remove_abandoned(paths);
    }

    fn set_mode(&self, path: &Path, mode: u32) -> io::Result<()> {
        fs::set_permissions(path, Permissions::from_mode(mode))
    }

    fn remove_file(&self, path: &Path) -> io::Result<()> {
        fs::remove_file(path)
    }

    fn create_directories(&self, path: &Path) -> io::Result<()> {
        self.session.umasks.for_entry(path).create_directories(path)
    }

    fn remove_directory(&self, path: &Path) -> io::Result<()> {
        fs::remove_dir(path)
    }

    fn create_link(&self, path: &Path, target: &Path) -> io::Result<()> {
        symlink(target, path)
    }

    fn check_rename(&self, from: &Path, to: &Path) -> Result<()> {
        let moved = Move {
            from: from.into(),
            to: to.into(),
        };
        Ok(rebasing::check_names(&self.state()?, &moved)?)
    }

    fn rename(&self, from: &Path, to: &Path) -> Result<()> {
        let moved = Move {
            from: from.into(),
            to: to.into(),
        };
        // An earlier move may have renamed buffers since the last refresh.
        let state = self.session.state()?;
        let names = rebasing::claim_names(self.session, &state, &moved)?;

        apex_sys::file::rename_new(from, to).map_err(HistoryError::of_new_name)?;
        sync_dir(to);

        self.session.history.moved(from, to);
        self.session.announce(moved.clone());
        Ok(rebasing::follow(self.session, &moved, names)?)
    }

    fn staged_object(&self, name: &str) -> Option<&[u8]> {
        let staged = self.staged.get_or_init(|| Staged::read(&self.root));
        staged.object(name)
    }

    fn read_objects(&self, objects: &[&[u8]]) -> Vec<io::Result<Vec<u8>>> {
        self.objects.borrow_mut().read(objects)
    }

    fn has_switched(&self, work_tree: &Path, times_ms: [u64; 2]) -> bool {
        Plumbing::open(work_tree).is_some_and(|git| git.has_switched(times_ms))
    }

    fn git(&self) -> Option<&dyn Git> {
        let open = || {
            let mut git = Plumbing::open(&self.root)?;
            let status = self
                .session
                .trust
                .as_ref()
                .map(|trust| trust.status(&self.root));
            git.is_trusted = matches!(status, Some(Ok(TrustStatus::Trusted)));
            git.is_unchanged =
                matches!(self.changes, KnownChanges::Pass(pass) if pass.is_repository_unchanged());
            Some(git)
        };
        Some(self.git.get_or_init(open).as_ref()?)
    }
}
