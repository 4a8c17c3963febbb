//! The contents that a repository can give back, so that a snapshot need not store them.

use std::io::{self, BufRead, BufReader, Read as _, Write as _};
use std::os::unix::ffi::OsStrExt as _;
use std::path::{Path, PathBuf};
use std::process::{Child, Stdio};

use apex_history::apply::host::OBJECT_LEN_MAX;

use super::{Config, INDEX_LEN_MAX, Index, Repository, plumbing};
use crate::storage::files::path_of;

/// The names of so many objects fit in a pipe, so that sending them never waits for git.
const ASKED_COUNT_MAX: usize = 60;

/// The staged objects of the repository at a root. There are none if it has no readable index.
#[derive(Debug)]
pub(crate) struct Staged(Index);

impl Staged {
    pub(crate) fn read(root: &Path) -> Self {
        let repository = Repository::open(root, &Config::of_user());
        let index = repository.and_then(|it| it.read_index(&mut { INDEX_LEN_MAX }).ok());
        Self(index.unwrap_or_default())
    }

    pub(crate) fn object(&self, name: &str) -> Option<&[u8]> {
        self.0.object(path_of(name).as_os_str().as_bytes())
    }
}

/// Reads objects through `git cat-file`, which starts with the first one.
///
/// This is safe in a project that is not trusted: the command applies no filter, reads no index and
/// may not fetch, so it runs no program that the configuration names.
#[derive(Debug)]
pub(crate) struct Objects {
    root: PathBuf,
    git: Option<Child>,
}

impl Objects {
    pub(crate) const fn new(root: PathBuf) -> Self {
        Self { root, git: None }
    }

    /// Returns a result for each object.
    pub(crate) fn read(&mut self, objects: &[&[u8]]) -> Vec<io::Result<Vec<u8>>> {
        let mut results = Vec::new();
        for group in objects.chunks(ASKED_COUNT_MAX) {
            match self.request(group) {
                Ok(found) => results.extend(found),
                Err(error) => {
                    self.stop();
                    results.extend(
                        group
                            .iter()
                            .map(|_| Err(io::Error::other(error.to_string()))),
                    );
                }
            }
        }
        results
    }

    fn request(&mut self, objects: &[&[u8]]) -> io::Result<Vec<io::Result<Vec<u8>>>> {
        let git = match &mut self.git {
            Some(git) => git,
            none => none.insert(start(&self.root)?),
        };
        let pipes = git.stdin.as_mut().zip(git.stdout.as_mut());
        let (input, output) = pipes.expect("both are piped");

        let mut names = Vec::new();
        for object in objects {
            object
                .iter()
                .try_for_each(|byte| write!(names, "{byte:02x}"))?;
            names.push(b'\n');
        }
        input.write_all(&names)?;

        // Git sends nothing beyond these answers, so the buffer ends up empty.
        let mut output = BufReader::new(output);
        objects.iter().map(|_| read_answer(&mut output)).collect()
    }

    fn stop(&mut self) {
        if let Some(mut git) = self.git.take() {
            git.kill().and_then(|()| git.wait()).ok();
        }
    }
}

impl Drop for Objects {
    fn drop(&mut self) {
        self.stop();
    }
}

/// The inner error is that of one object, after which the next answer can be read.
fn read_answer(output: &mut impl BufRead) -> io::Result<io::Result<Vec<u8>>> {
    let mut header = String::new();
    output.read_line(&mut header)?;
    let Ok(len) = header.trim_end().parse::<u64>() else {
        return Ok(Err(io::Error::other("the object is missing")));
    };
    if len > OBJECT_LEN_MAX {
        return Err(io::Error::other("the object is too large"));
    }

    let mut bytes = Vec::new();
    output.take(len + 1).read_to_end(&mut bytes)?;
    bytes.pop();
    Ok(Ok(bytes))
}

fn start(root: &Path) -> io::Result<Child> {
    plumbing::command(root)
        .args(["cat-file", "--batch=%(objectsize)"])
        .current_dir("/")
        .stderr(Stdio::null())
        .spawn()
}
