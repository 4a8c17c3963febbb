//! The repository that a session works in: apex's own sources, copied as often as its size needs.
//!
//! They are a real tree that every checkout has, so nothing is downloaded. They change from commit
//! to commit, but the peers always get the same files.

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
    pub(super) folder_count: usize,
}

impl Project {
    pub(super) fn create(file_count: usize, amount: Amount) -> Result<Self, BenchError> {
        let home = Home::new();
        let sources = read_sources(file_count)?;
        let marked_stride = (file_count / amount.replaced_count).max(1);

        let mut marked = Vec::new();
        let mut folders = BTreeSet::new();
        for (index, source) in sources.iter().cycle().take(file_count).enumerate() {
            let path = Path::new(&format!("copy{}", index / sources.len())).join(&source.path);
            folders.extend(path.ancestors().skip(1).map(Path::to_owned));

            let is_marked = index % marked_stride == 0 && marked.len() < amount.replaced_count;
            if is_marked {
                let text = format!("// {OLD_NAME}\n{}", source.text);
                write(&home.files().join(&path), &text)?;
                marked.push(path);
            } else {
                write(&home.files().join(&path), &source.text)?;
            }
        }
        for file in [TypedFile::USUAL, TypedFile::LONG] {
            home.file(file.name, file.text().as_bytes());
        }

        // git and the history read a file again and again if it was new when they last looked.
        #[expect(clippy::disallowed_methods, reason = "the files have to age")]
        std::thread::sleep(amount.quiet);
        commit_all(&home);

        let peers = home.path().join(PEERS);
        fs::create_dir(&peers).map_err(|error| BenchError::Read(peers, error))?;

        Ok(Self {
            home,
            marked,
            folder_count: folders.len(),
        })
    }

    /// Returns a path for a peer's own files, where apex does not see them change.
    pub(super) fn outside(&self, name: impl AsRef<Path>) -> PathBuf {
        self.home.path().join(PEERS).join(name)
    }
}

fn commit_all(home: &Home) {
    home.git(&["init"]);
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
