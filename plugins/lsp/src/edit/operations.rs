//! The file operations of a workspace edit. They are simulated in order before any of them runs.

use apex_sdk::{Error, ErrorKind, Result, files, session};
use ropey::Rope;

use crate::protocol::types::{FileOperation, FileOptions};
use crate::protocol::uri;
use crate::tasks;

/// Results of [`files::kind`].
const MISSING: u32 = 0;
const REGULAR_FILE: u32 = 1;
const DIRECTORY: u32 = 2;

enum Operation {
    Create { path: String, text: Rope },
    Rename { from: String, to: String },
    Delete { path: String, original: String },
    // Files that the server does not know of keep the directory in place.
    DeleteIfEmpty { path: String },
}

/// Where the contents of a path come from, after the operations so far.
pub enum Origin<'a> {
    /// Whatever is at this path now.
    Disk(String),
    Created(&'a mut Rope),
    Removed,
}

pub struct Operations {
    project: String,
    planned: Vec<Operation>,
}

impl Operations {
    pub fn new(project: &str) -> Self {
        Self {
            project: project.into(),
            planned: Vec::new(),
        }
    }

    /// Returns the path of a URI, unless it or a symbolic link leads out of the project.
    pub fn project_path(&self, uri: &str) -> Result<String> {
        let outside = |name: &str| Error::failed(format!("outside the project: {name}"));
        let is_inside = |path: &str| uri::relative(path, &self.project).is_some();
        let path = uri::to_path(uri).ok_or_else(|| outside(uri))?;
        if is_inside(&path) && is_inside(&files::root(&path).map_err(|_| outside(&path))?) {
            return Ok(path);
        }
        Err(outside(&path))
    }

    /// Also refuses what the host would refuse later, such as version control metadata.
    fn changeable_path(&self, uri: &str) -> Result<String> {
        let path = self.project_path(uri)?;
        match files::read(&path) {
            Err(error) if matches!(error.kind(), ErrorKind::NotGranted | ErrorKind::Refused) => {
                Err(error)
            }
            _ => Ok(path),
        }
    }

    pub fn origin(&mut self, path: &str) -> Origin<'_> {
        let mut wanted = path.to_owned();
        for operation in self.planned.iter_mut().rev() {
            match operation {
                Operation::Create { path, text } if *path == wanted => {
                    return Origin::Created(text);
                }
                Operation::Delete { path, .. } if *path == wanted => return Origin::Removed,
                Operation::Rename { from, to } if uri::relative(&wanted, to).is_some() => {
                    wanted.replace_range(..to.len(), from);
                }
                Operation::Rename { from, .. } if uri::relative(&wanted, from).is_some() => {
                    return Origin::Removed;
                }
                _ => {}
            }
        }
        Origin::Disk(wanted)
    }

    fn exists(&mut self, path: &str) -> Result<bool> {
        Ok(match self.origin(path) {
            Origin::Disk(path) => files::kind(&path)? != MISSING,
            Origin::Created(_) => true,
            Origin::Removed => false,
        })
    }

    /// Returns whether to go ahead with an operation that creates `path`.
    fn is_free(&mut self, path: &str, options: &FileOptions) -> Result<bool> {
        let is_open = matches!(self.origin(path), Origin::Disk(_))
            && session::buffers().iter().any(|buffer| buffer.name == path);
        match is_open || self.exists(path)? {
            false => Ok(true),
            true if options.ignore_if_exists && !options.overwrite => Ok(false),
            true => Err(Error::failed(format!(
                "{path} already exists; close and remove it first"
            ))),
        }
    }

    pub fn add(&mut self, operation: &FileOperation, options: &FileOptions) -> Result {
        let planned = match operation {
            FileOperation::Create { uri } => {
                let path = self.changeable_path(uri)?;
                let is_empty =
                    self.planned.is_empty() && files::read(&path).is_ok_and(|it| it.is_empty());
                if is_empty && options.overwrite && !is_modified(&path) {
                    return Ok(());
                }
                self.is_free(&path, options)?.then(|| Operation::Create {
                    path,
                    text: Rope::new(),
                })
            }
            FileOperation::Rename { old_uri, new_uri } => {
                let (from, to) = (
                    self.changeable_path(old_uri)?,
                    self.changeable_path(new_uri)?,
                );
                if !self.exists(&from)? || uri::relative(&to, &from).is_some() {
                    return Err(Error::failed(format!("{from} cannot be moved to {to}")));
                }
                self.is_free(&to, options)?
                    .then_some(Operation::Rename { from, to })
            }
            FileOperation::Delete { uri } => {
                let path = self.changeable_path(uri)?;
                if options.ignore_if_not_exists && !self.exists(&path)? {
                    return Ok(());
                }
                let is_vacated = self.takes_from(&path);
                match self.origin(&path) {
                    Origin::Disk(original) if files::kind(&original)? == REGULAR_FILE => {
                        Some(Operation::Delete { path, original })
                    }
                    Origin::Disk(original)
                        if is_vacated && files::kind(&original)? == DIRECTORY =>
                    {
                        Some(Operation::DeleteIfEmpty { path })
                    }
                    _ => return Err(Error::failed(format!("cannot delete {path}: not a file"))),
                }
            }
        };
        self.planned.extend(planned);
        Ok(())
    }

    /// Returns whether an operation so far moves or deletes something in a directory.
    fn takes_from(&self, directory: &str) -> bool {
        self.planned.iter().any(|operation| match operation {
            Operation::Create { .. } => false,
            Operation::Rename { from: path, .. }
            | Operation::Delete { path, .. }
            | Operation::DeleteIfEmpty { path } => uri::relative(path, directory).is_some(),
        })
    }

    /// Returns every path that they involve.
    pub fn paths(&self) -> Vec<&str> {
        let paths = self.planned.iter().flat_map(|operation| match operation {
            Operation::Create { path, .. } | Operation::Delete { path, .. } => vec![path],
            Operation::Rename { from, to } => vec![from, to],
            Operation::DeleteIfEmpty { .. } => Vec::new(),
        });
        paths.map(String::as_str).collect()
    }

    /// Returns the current paths of the files that will be deleted.
    pub fn deleted_files(&self) -> Vec<String> {
        let deleted = self.planned.iter().filter_map(|operation| match operation {
            Operation::Delete { original, .. } => Some(original.clone()),
            _ => None,
        });
        deleted.collect()
    }

    /// Runs the operations up to the first failure, and describes each one.
    pub async fn run(&self) -> Result<Vec<String>> {
        let name = |path| uri::relative(path, &self.project).unwrap_or(path);
        let mut done = Vec::new();
        for operation in &self.planned {
            let (request, description) = match operation {
                Operation::Create { path, text } => (
                    files::create(path, &text.to_string()),
                    format!("created {}", name(path)),
                ),
                Operation::Rename { from, to } => (
                    files::rename(from, to),
                    format!("moved {} to {}", name(from), name(to)),
                ),
                Operation::Delete { path, .. } => {
                    (files::delete(path), format!("deleted {}", name(path)))
                }
                Operation::DeleteIfEmpty { path } => {
                    let deleted = async { tasks::finished(files::delete(path)?).await }.await;
                    done.push(match deleted {
                        Ok(_) => format!("deleted {}", name(path)),
                        Err(error) => format!("kept {} ({})", name(path), error.message),
                    });
                    continue;
                }
            };
            if let Err(error) = async { tasks::finished(request?).await }.await {
                done.push(error.message);
                return Err(Error::failed(format!(
                    "the edit is incomplete: {}; Undo reverts its text changes",
                    done.join(", ")
                )));
            }
            done.push(description);
        }
        Ok(done)
    }
}

fn is_modified(path: &str) -> bool {
    session::buffers()
        .iter()
        .any(|it| it.name == path && it.is_modified())
}
