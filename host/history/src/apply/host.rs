//! The one trait through which the timeline reaches a project's buffers, files and repository.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::path::{Path, PathBuf};

use apex_replica::ids::{AttachmentId, BufferId, Version};
use apex_replica::text::Text;
use apex_replica::text::charset::Charset;
use apex_replica::text::edit::Splice;

use crate::error::Result;
use crate::model::paths::Paths;
use crate::model::tree::{Source, Tree};

/// The largest file or object of git that is relied on. It has to fit in memory.
pub const OBJECT_LEN_MAX: u64 = 128 << 20;

/// A session and one of its projects. Every method may block, and paths are absolute.
pub trait Host {
    /// Returns the project's directory, without symbolic links.
    fn root(&self) -> &Path;

    // The session.

    /// Passes the latest edits to the history, and takes the view of the session from which
    /// [`Self::is_attached`] and [`Self::buffer`] answer.
    fn refresh(&self) -> Result<()>;

    fn is_attached(&self, id: AttachmentId) -> Result<bool>;

    /// Returns the paths of all buffers, without symbolic links.
    fn open_files(&self) -> Result<BTreeSet<PathBuf>>;

    fn buffer(&self, path: &Path) -> Result<Option<OpenBuffer>>;

    /// Edits a buffer. Text that was typed since it was read stays.
    fn update_buffer(&self, buffer: &OpenBuffer, update: BufferUpdate) -> Result<()>;

    /// Makes a buffer read its file again. Fails if it is modified.
    fn reload_buffer(&self, id: BufferId) -> Result<()>;

    /// Lets the history record that the requester has deleted or rewritten some files.
    fn note_changes(&self, paths: Vec<PathBuf>);

    /// Tells the user how far a job on many files has come.
    fn show_progress(&self, done_count: usize, total_count: usize);

    // Reading files.

    /// Lists the project. The files that have to be read are `Gap::Pending`.
    fn survey(&self, survey: &Survey<'_>, previous: &Tree) -> io::Result<Tree>;

    /// A dangling link exists too.
    fn exists(&self, path: &Path) -> bool;

    /// Follows links.
    fn is_directory(&self, path: &Path) -> bool;

    /// Returns none unless the path is a symbolic link.
    fn link_target(&self, path: &Path) -> Option<PathBuf>;

    /// Returns the path without symbolic links, even if it does not exist.
    fn canonical(&self, path: &Path) -> PathBuf;

    fn mode(&self, path: &Path) -> io::Result<u32>;

    /// Fails unless the path is a regular file of at most this length.
    fn read(&self, path: &Path, len_max: u64) -> io::Result<Vec<u8>>;

    // Changing files.

    /// Runs `work` while no buffer is being saved to this file.
    fn with_lock(&self, path: &Path, work: &dyn Fn() -> Result<()>) -> Result<()>;

    /// Gives each file its contents in one durable step, and returns a result for each. Just before
    /// that step, `check` is called with the file's index, as the work of [`Self::with_lock`] is.
    /// After a failure, the file or a backup has the old contents.
    fn write_all(
        &self,
        files: &[NewFile<'_>],
        check: &dyn Fn(usize) -> Result<()>,
    ) -> Vec<Result<()>>;

    /// Removes what an interrupted [`Self::write_all`] has left beside some files.
    fn remove_leftovers(&self, paths: &[PathBuf]);

    fn set_mode(&self, path: &Path, mode: u32) -> io::Result<()>;

    /// Removes a file or a link.
    fn remove_file(&self, path: &Path) -> io::Result<()>;

    /// Creates a directory and its parents, as far as they are missing.
    fn create_directories(&self, path: &Path) -> io::Result<()>;

    /// Fails unless the directory is empty.
    fn remove_directory(&self, path: &Path) -> io::Result<()>;

    /// Fails if the name is taken.
    fn create_link(&self, path: &Path, target: &Path) -> io::Result<()>;

    /// Fails if unsaved text could not follow a move. Changes nothing.
    fn check_rename(&self, from: &Path, to: &Path) -> Result<()>;

    /// Moves a file or a directory with its buffers and versions. Fails if the name is taken.
    fn rename(&self, from: &Path, to: &Path) -> Result<()>;

    // Git.

    /// Returns the object that the index has for a relative name.
    fn staged_object(&self, name: &str) -> Option<&[u8]>;

    /// Returns a result for each object.
    fn read_objects(&self, objects: &[&[u8]]) -> Vec<io::Result<Vec<u8>>>;

    /// Returns whether a nested work tree has moved to another commit between two times.
    fn has_switched(&self, work_tree: &Path, times_ms: [u64; 2]) -> bool;

    /// Returns the repository whose work tree starts at the root, if there is one.
    fn git(&self) -> Option<&dyn Git>;
}

/// A project's repository. Names of files are relative to git's own directory.
pub trait Git {
    /// Runs git without hooks, and returns its output. The error has git's message.
    fn run(&self, arguments: &[&str], input: &[u8]) -> io::Result<Vec<u8>>;

    /// Returns whether the user allows the project's code to run.
    fn is_trusted(&self) -> bool;

    /// Returns true only if its state is known to be as in the project's newest snapshot.
    fn is_unchanged(&self) -> bool;

    /// Returns a value that differs after any change to its state, without running git. There is
    /// none shortly after a change.
    fn fingerprint(&self, now_ms: u64) -> Option<[u8; 32]>;

    /// Reads the regular files with these names, and those in the directories with these names.
    /// One that is too large has no contents.
    fn read_files(&self, names: &[&str]) -> io::Result<BTreeMap<String, Option<Vec<u8>>>>;

    /// Removes the files and directories with these names, and writes other files in their place.
    fn replace_files(&self, names: &[&str], files: &BTreeMap<String, Vec<u8>>) -> io::Result<()>;
}

#[derive(Debug)]
pub struct NewFile<'a> {
    /// Its directory exists.
    pub path: &'a Path,
    pub bytes: &'a [u8],
    /// Without one, a file keeps its permissions and must be writable, or gets the usual ones.
    pub mode: Option<u32>,
    /// Whether its name must be unused.
    pub is_new: bool,
}

/// A buffer at one of its versions.
#[derive(Clone, Debug)]
pub struct OpenBuffer {
    pub id: BufferId,
    pub name: String,
    pub version: Version,
    pub text: Text,
    pub charset: Charset,
    pub is_modified: bool,
    /// The BLAKE3 hash of the file as the buffer has last read or written it.
    pub saved_digest: Option<[u8; 32]>,
}

#[derive(Debug)]
pub struct BufferUpdate {
    pub splices: Vec<Splice>,
    pub base: Option<NewBase>,
}

/// The contents of a file, which its buffer is to regard as those that it has last read.
#[derive(Debug)]
pub struct NewBase {
    pub digest: [u8; 32],
    pub text: Text,
    /// Whether the updated buffer has the same text.
    pub is_clean: bool,
}

/// The part of a project to list for a snapshot.
#[expect(missing_debug_implementations, reason = "it holds a closure")]
pub struct Survey<'a> {
    pub started_ms: u64,
    pub paths: &'a Paths,
    /// Whether to read only the named paths, and copy the other entries from the previous tree.
    pub is_partial: bool,
    /// Whether the previous tree may stand in for a directory in which nothing has happened since.
    pub may_reuse: bool,
    /// Decides whether an unchanged file keeps its source. The flag says whether it is named.
    pub keeps: &'a (dyn Fn(&Source, bool) -> bool + Sync),
}
