//! Reads the files and directories of comparisons. Everything here blocks.

use std::collections::BTreeSet;
use std::fs::{self, File};
use std::io::{self, Read as _};
use std::path::{Path, PathBuf};

use apex_replica::model::comparison::TEXT_LEN_MAX;
use apex_replica::model::state::State;
use apex_replica::model::table::TableRow;
use apex_replica::protocol::comparison::{Content, NO_FILE, Pairing, Show};
use apex_replica::protocol::{ErrorCode, ErrorMessage};
use apex_replica::text::name::quote;

use crate::project::protection::Protections;
use crate::storage::disk::DiskError;
use crate::storage::files::decoding::TextFile;
use crate::storage::files::{self, Found, name_of, path_of};

const FILE_COUNT_MAX: usize = 500_000;
const ROW_COUNT_MAX: usize = 10_000;
const BLOCK_LEN: u64 = 1 << 16;

/// Replaces each `Disk` side with its text.
pub(super) fn read_sides(state: &State, show: &mut Show) -> Result<(), ErrorMessage> {
    for side in &mut show.sides {
        let Content::Disk(name) = side else { continue };
        if Protections::of(state).of_file(&path_of(name)).is_some() {
            show.is_private = true;
            show.description.path.clone_from(name);
        }
        *side = Content::Text(read(state, name)?);
    }
    Ok(())
}

/// Reads a file in the encoding of its buffer, if it has one.
fn read(state: &State, name: &str) -> Result<String, ErrorMessage> {
    if name == NO_FILE {
        return Ok(String::new());
    }
    let path = path_of(name);
    if path
        .metadata()
        .is_ok_and(|it| it.len() > TEXT_LEN_MAX as u64)
    {
        return Err(failure(&path, &"it is larger than 16 MiB; use diff"));
    }
    let system = |error: DiskError| ErrorMessage::new(ErrorCode::System, error.to_string());
    let reader = match files::find(&path).map_err(system)? {
        Found::New => return Ok(String::new()),
        Found::Directory(_) => return Err(failure(&path, &"it is a directory")),
        Found::File(reader) => reader,
    };
    let file = match state.buffer_named(name).and_then(|id| state.buffer(id)) {
        Some(buffer) => TextFile::reload(reader, buffer),
        None => TextFile::detect(reader, crate::project::charset(&path)),
    };
    let (text, _) = file.and_then(TextFile::read_all).map_err(system)?;
    Ok(text.to_string())
}

/// Finds what there is to compare. Beside a file, a directory stands for its file of that name.
pub(super) fn pair(names: &[String; 2]) -> Result<Pairing, ErrorMessage> {
    let [before, after] = names.each_ref().map(|name| path_of(name));
    if before.is_dir() && after.is_dir() {
        return differing(&before, &after).map(Pairing::Directories);
    }
    Ok(Pairing::Files([
        file(&before, &after)?,
        file(&after, &before)?,
    ]))
}

fn file(path: &Path, other: &Path) -> Result<String, ErrorMessage> {
    if path == Path::new(NO_FILE) {
        return Ok(NO_FILE.into());
    }
    let path = match other.file_name() {
        Some(name) if path.is_dir() && other.is_file() => path.join(name),
        _ => path.to_owned(),
    };
    if !path
        .metadata()
        .map_err(|error| failure(&path, &error))?
        .is_file()
    {
        other.metadata().map_err(|error| failure(other, &error))?;
        return Err(failure(
            &path,
            &"it is not a regular file; name two files or two directories",
        ));
    }
    File::open(&path).map_err(|error| failure(&path, &error))?;
    Ok(name_of(&path))
}

fn differing(before: &Path, after: &Path) -> Result<Vec<TableRow>, ErrorMessage> {
    let mut names = BTreeSet::new();
    add_files(before, &mut names)?;
    add_files(after, &mut names)?;
    let mut rows = Vec::new();
    for name in names {
        let sides = [before, after].map(|root| Some(root.join(&name)).filter(|it| it.is_file()));
        let status = match &sides {
            [Some(old), Some(new)] if is_equal(old, new).unwrap_or(false) => continue,
            [Some(_), Some(_)] => 'M',
            [None, _] => 'A',
            [_, None] => 'D',
        };
        let [old, new] = sides.map(|side| side.map_or_else(|| NO_FILE.into(), |it| target(&it)));
        let id = format!("{} {}", quote(&old), quote(&new));
        rows.push(TableRow::new(id, [format!("{status} {}", name_of(&name))]));
        if rows.len() > ROW_COUNT_MAX {
            return Err(failure(
                after,
                &"over 10,000 files differ; choose a subdirectory",
            ));
        }
    }
    Ok(rows)
}

/// Follows a link. `git difftool --dir-diff` links to the working tree, and later deletes them.
fn target(path: &Path) -> String {
    let target = path.canonicalize().ok().filter(|_| path.is_symlink());
    name_of(target.as_deref().unwrap_or(path))
}

/// Adds the relative paths of the files below a directory, without `.git` and linked directories.
fn add_files(root: &Path, names: &mut BTreeSet<PathBuf>) -> Result<(), ErrorMessage> {
    let mut directories = vec![PathBuf::new()];
    while let Some(directory) = directories.pop() {
        let path = root.join(&directory);
        let fail = |error: io::Error| failure(&path, &error);
        for entry in fs::read_dir(&path).map_err(fail)? {
            let entry = entry.map_err(fail)?;
            if entry.file_name() == ".git" {
                continue;
            }
            if entry.file_type().map_err(fail)?.is_dir() {
                directories.push(directory.join(entry.file_name()));
            } else if entry.path().is_file() {
                names.insert(directory.join(entry.file_name()));
            }
        }
        if names.len() > FILE_COUNT_MAX {
            return Err(failure(
                root,
                &"it has over 500,000 files; choose a subdirectory",
            ));
        }
    }
    Ok(())
}

fn is_equal(before: &Path, after: &Path) -> io::Result<bool> {
    if before.metadata()?.len() != after.metadata()?.len() {
        return Ok(false);
    }
    let files = [File::open(before)?, File::open(after)?];
    let mut blocks = [Vec::new(), Vec::new()];
    loop {
        for (file, block) in files.iter().zip(&mut blocks) {
            block.clear();
            file.take(BLOCK_LEN).read_to_end(block)?;
        }
        if blocks[0] != blocks[1] || blocks[0].is_empty() {
            return Ok(blocks[0] == blocks[1]);
        }
    }
}

fn failure(path: &Path, reason: &dyn std::fmt::Display) -> ErrorMessage {
    let code = if path.exists() {
        ErrorCode::System
    } else {
        ErrorCode::NotFound
    };
    ErrorMessage::new(code, format!("cannot compare {}: {reason}", name_of(path)))
}
