//! The contents that a repository can give back, so that a snapshot need not store them.

use std::io::{self, BufRead as _, BufReader, Read as _, Write as _};
use std::os::unix::ffi::OsStrExt as _;
use std::path::{Path, PathBuf};
use std::process::{Child, Stdio};

use apex_history::apply::host::OBJECT_LEN_MAX;

use super::{Config, INDEX_LEN_MAX, Index, Repository, plumbing};
use crate::storage::files::path_of;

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

    pub(crate) fn read(&mut self, object: &[u8]) -> io::Result<Vec<u8>> {
        let result = self.request(object);
        result.inspect_err(|_| self.stop())
    }

    fn request(&mut self, object: &[u8]) -> io::Result<Vec<u8>> {
        let git = match &mut self.git {
            Some(git) => git,
            none => none.insert(start(&self.root)?),
        };
        let pipes = git.stdin.as_mut().zip(git.stdout.as_mut());
        let (input, output) = pipes.expect("both are piped");
        let hex: String = object.iter().map(|byte| format!("{byte:02x}")).collect();
        input.write_all(format!("{hex}\n").as_bytes())?;
        // Git sends nothing beyond this answer, so the buffer ends up empty.
        let mut output = BufReader::new(output);
        let mut len = String::new();
        output.read_line(&mut len)?;
        let len = len
            .trim_end()
            .parse()
            .ok()
            .filter(|it| *it <= OBJECT_LEN_MAX);
        let len: u64 = len.ok_or_else(|| io::Error::other("the object is missing"))?;
        let mut bytes = Vec::new();
        output.take(len + 1).read_to_end(&mut bytes)?;
        bytes.pop();
        Ok(bytes)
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

fn start(root: &Path) -> io::Result<Child> {
    plumbing::command(root)
        .args(["cat-file", "--batch=%(objectsize)"])
        .current_dir("/")
        .stderr(Stdio::null())
        .spawn()
}
