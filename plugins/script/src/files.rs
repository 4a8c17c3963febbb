//! The functions behind `node:fs`. They use WASI, so the daemon checks them as for a compiled tool.

use std::fs::{self, FileType, Metadata};
use std::io::{self, ErrorKind};
use std::time::UNIX_EPOCH;

use rquickjs::{Exception, Value};

use crate::convert::{Convert, Converted};
use crate::imports::{Call, Import};

pub const FUNCTIONS: &[(&str, Import)] = &[
    ("readFile", |call| on_path(call, |path| fs::read(path))),
    ("readDirectory", |call| on_path(call, read_directory)),
    ("readLink", |call| {
        on_path(call, |path| Ok(fs::read_link(path)?.display().to_string()))
    }),
    ("stat", |call| {
        on_path(call, |path| Ok(describe(&fs::metadata(path)?)))
    }),
    ("lstat", |call| {
        on_path(call, |path| Ok(describe(&fs::symlink_metadata(path)?)))
    }),
];

/// Throws an error whose message is the code that Node.js has for it.
fn on_path<'js, T: Convert>(
    call: &Call<'js>,
    read: fn(&str) -> io::Result<T>,
) -> Converted<Value<'js>> {
    let code = match read(&call.argument::<String>(0, "path")?) {
        Ok(value) => return call.return_value(value),
        Err(error) => match error.kind() {
            ErrorKind::NotFound => "ENOENT",
            ErrorKind::PermissionDenied => "EACCES",
            ErrorKind::IsADirectory => "EISDIR",
            ErrorKind::NotADirectory => "ENOTDIR",
            ErrorKind::InvalidInput => "EINVAL",
            ErrorKind::OutOfMemory => "ENOMEM",
            _ => "EIO",
        },
    };
    Err(Exception::throw_message(&call.ctx, code).into())
}

/// Returns the name and the kind of each entry.
fn read_directory(path: &str) -> io::Result<Vec<(String, String)>> {
    let mut entries = Vec::new();
    for entry in fs::read_dir(path)? {
        let entry = entry?;
        let name = entry.file_name().display().to_string();
        entries.push((name, kind_of(entry.file_type()?)));
    }
    Ok(entries)
}

/// Returns the kind, the length, and the time of the last change in milliseconds.
fn describe(metadata: &Metadata) -> (String, f64, f64) {
    let modified = metadata.modified().unwrap_or(UNIX_EPOCH);
    let since_epoch = modified.duration_since(UNIX_EPOCH).unwrap_or_default();
    let kind = kind_of(metadata.file_type());
    (kind, metadata.len() as f64, since_epoch.as_secs_f64() * 1e3)
}

fn kind_of(file_type: FileType) -> String {
    String::from(match file_type {
        it if it.is_file() => "file",
        it if it.is_dir() => "directory",
        it if it.is_symlink() => "link",
        _ => "other",
    })
}
