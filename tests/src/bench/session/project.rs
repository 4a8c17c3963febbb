//! The repository that a session works in: apex's own sources, copied as often as its size needs.
//!
//! They are a real tree that every checkout has, so nothing is downloaded. They change from commit
//! to commit, but the peers always get the same files.
//!
//! Writing and deleting the larger tree take minutes, so it is kept from one run to the next. Each
//! run starts from its first commit, and apex has no state of an earlier run.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

use super::amount::Amount;
use crate::bench::BenchError;
use crate::bench::keys::SOURCE;
use crate::harness::Home;

/// The folders of the checkout that are copied. `tests` would bring this file's [`OLD_NAME`].
const FOLDERS: [&str; 5] = ["core", "docs", "host", "plugins", "ui"];
const EXTENSIONS: [&str; 3] = ["md", "rs", "toml"];
/// What builds leave among the sources.
const GENERATED: [&str; 3] = ["build", "node_modules", "target"];
/// The user's folder for the peers' files.
const PEERS: &str = "peers";
const BRANCH: &str = "main";
/// The tag of the first commit.
const START: &str = "start";

/// The name that is replaced. It is in the first line of each of [`Project::marked`].
pub(super) const OLD_NAME: &str = "name_before_the_bench";
/// The function that is typed in. Its second line is blank but for the indentation.
const PROBE: &str = "fn probe() {\n    \n    marker();\n}\n";
/// The call in that function, which is on the screen as long as the cursor is there.
pub(super) const MARKER: &str = "marker();";

/// A Rust file with a function to type in, in its middle.
#[derive(Clone, Copy, Debug)]
pub(super) struct TypedFile {
    pub(super) name: &'static str,
    /// How often it has the 3,500 lines of [`SOURCE`].
    copy_count: usize,
}

impl TypedFile {
    pub(super) const USUAL: Self = Self {
        name: "typed_here.rs",
        copy_count: 1,
    };
    pub(super) const LONG: Self = Self {
        name: "typed_at_length.rs",
        copy_count: 10,
    };

    pub(super) fn text(self) -> String {
        let source = SOURCE.repeat(self.copy_count);
        let (before, after) = source.split_at(self.probe_offset());
        [before, PROBE, after].concat()
    }

    /// Returns the number of the blank line, from 1.
    pub(super) fn line(self) -> usize {
        self.text()[..self.probe_offset()].lines().count() + 2
    }

    /// Returns the end of the blank line, as apex takes it.
    pub(super) fn place(self) -> String {
        format!("{}:{}:5", self.name, self.line())
    }

    /// Is the same place of the source in every file, so that only their lengths differ.
    fn probe_offset(self) -> usize {
        const METHOD_END: &str = "\n    }\n";

        let half = SOURCE.len() / 2;
        let to_method_end = SOURCE[half..].find(METHOD_END).unwrap_or(0) + METHOD_END.len();
        self.copy_count / 2 * SOURCE.len() + half + to_method_end
    }
}

/// A user whose files are one committed repository.
pub(super) struct Project {
    pub(super) home: Home,
    /// The files that have [`OLD_NAME`], from the root. They are spread over the whole tree.
    pub(super) marked: Vec<PathBuf>,
    file_count: usize,
    folder_count: usize,
    /// Where the files are between two runs.
    kept: PathBuf,
}

impl Project {
    /// Takes the tree of this size from `kept_trees`, or else writes one.
    pub(super) fn open(
        kept_trees: &Path,
        file_count: usize,
        amount: Amount,
    ) -> Result<Self, BenchError> {
        let home = Home::new();
        for folder in [kept_trees, &home.path().join(PEERS)] {
            fs::create_dir_all(folder).map_err(|error| BenchError::Read(folder.into(), error))?;
        }

        let kept = kept_trees.join(format!("{file_count}-{}", amount.replaced_count));
        if fs::rename(&kept, home.files()).is_ok() {
            return_to_start(&home);
        } else {
            write_files(&home, file_count, amount.replaced_count)?;
            commit_all(&home);
        }

        // git and the history read a file again and again if it was new when they last looked.
        #[expect(clippy::disallowed_methods, reason = "the files have to age")]
        std::thread::sleep(amount.quiet);
        home.git(&["status"]);

        let marked = home.git_output(&["grep", "--files-with-matches", OLD_NAME]);
        let folders = home.git_output(&["ls-tree", "-r", "-d", START]);
        Ok(Self {
            home,
            marked: marked.lines().map(PathBuf::from).collect(),
            file_count,
            folder_count: folders.lines().count(),
            kept,
        })
    }

    pub(super) fn size(&self) -> String {
        format!("{} files in {} folders", self.file_count, self.folder_count)
    }

    /// Returns a path for a peer's own files, where apex does not see them change.
    pub(super) fn outside(&self, name: impl AsRef<Path>) -> PathBuf {
        self.home.path().join(PEERS).join(name)
    }
}

impl Drop for Project {
    fn drop(&mut self) {
        // This fails across file systems. The tree is then deleted with the home.
        fs::rename(self.home.files(), &self.kept).ok();
    }
}

fn write_files(home: &Home, file_count: usize, marked_count: usize) -> Result<(), BenchError> {
    let sources = read_sources(file_count)?;
    let marked_stride = (file_count / marked_count).max(1);

    for (index, source) in sources.iter().cycle().take(file_count).enumerate() {
        let copy = home.files().join(format!("copy{}", index / sources.len()));
        let path = copy.join(&source.path);

        let is_marked = index % marked_stride == 0 && index / marked_stride < marked_count;
        if is_marked {
            write(&path, &format!("// {OLD_NAME}\n{}", source.text))?;
        } else {
            write(&path, &source.text)?;
        }
    }

    for file in [TypedFile::USUAL, TypedFile::LONG] {
        home.file(file.name, file.text().as_bytes());
    }
    Ok(())
}

fn commit_all(home: &Home) {
    home.git(&["init", "--initial-branch", BRANCH]);
    for (key, value) in [
        ("user.name", "Ada"),
        ("user.email", "ada@example.org"),
        // Maintenance would detach itself, and run during later steps.
        ("gc.auto", "0"),
        ("maintenance.auto", "false"),
    ] {
        home.git(&["config", key, value]);
    }

    home.git(&["add", "."]);
    home.git(&["commit", "--quiet", "-m", "Add the files"]);
    home.git(&["tag", START]);
}

/// Takes back what an earlier run has done, even one that failed halfway.
fn return_to_start(home: &Home) {
    fs::remove_file(home.files().join(".git/index.lock")).ok();
    home.git(&["checkout", "--force", "-B", BRANCH, START]);
    home.git(&["clean", "--force", "-d", "-x"]);

    let branches = home.git_output(&["branch", "--format=%(refname:short)"]);
    for branch in branches.lines().filter(|branch| *branch != BRANCH) {
        home.git(&["branch", "--delete", "--force", branch]);
    }
}

/// A file of the checkout.
struct SourceFile {
    /// From the checkout's root.
    path: PathBuf,
    text: String,
}

/// Returns at most `count_max` of the checkout's files, always in the same order.
fn read_sources(count_max: usize) -> Result<Vec<SourceFile>, BenchError> {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("..");
    let mut left = BTreeSet::from(FOLDERS.map(PathBuf::from));
    let mut sources = Vec::new();

    while sources.len() < count_max
        && let Some(path) = left.pop_first()
    {
        let whole_path = root.join(&path);
        let failed = |error| BenchError::Read(whole_path.clone(), error);
        let name = path.file_name().unwrap_or_default().to_string_lossy();
        let extension = path.extension().unwrap_or_default().to_string_lossy();

        let is_left_out = name.starts_with('.') || GENERATED.contains(&&*name);
        if is_left_out || whole_path.is_symlink() {
            continue;
        }

        if whole_path.is_dir() {
            for entry in fs::read_dir(&whole_path).map_err(failed)? {
                left.insert(path.join(entry.map_err(failed)?.file_name()));
            }
        } else if EXTENSIONS.contains(&&*extension) {
            let text = read(&whole_path)?;
            sources.push(SourceFile { path, text });
        }
    }
    Ok(sources)
}

pub(super) fn read(path: &Path) -> Result<String, BenchError> {
    fs::read_to_string(path).map_err(|error| BenchError::Read(path.into(), error))
}

/// Writes a file, and creates its folders.
pub(super) fn write(path: &Path, text: &str) -> Result<(), BenchError> {
    let failed = |error| BenchError::Read(path.into(), error);
    if let Some(folder) = path.parent() {
        fs::create_dir_all(folder).map_err(failed)?;
    }
    fs::write(path, text).map_err(failed)
}
