//! Keeps leftover conflict markers out of the index.
//!
//! Only new lines count, because a file may have lines that look like markers. A line of `=` counts
//! only while git has the file as a conflict, because it also underlines headings.

use std::time::Duration;

use apex_sdk::{Error, ErrorKind, Result, files};

use crate::attributes::LIST_ATTRIBUTES;
use crate::conflict::{MARKER_LEN_MIN, Marker, is_labelled_marker, marker_count};
use crate::path::Path;
use crate::repository::{Direction, Repository};
use crate::status::{Item, Section};
use crate::tasks;
use crate::text::patch::{self, is_binary};

/// The most files that are read in one call of the tool, whose time is limited.
const FILE_COUNT_MAX: usize = 50;

/// Fails if a new staged version has more markers than the old one.
pub fn check_change(path: &Path, old: &[u8], new: &[u8]) -> Result {
    if marker_count(new) > marker_count(old) {
        return Err(unresolved(path));
    }
    Ok(())
}

/// Fails if staging these files as they are on disk would add a marker.
pub async fn check_files(at: &Repository, items: &[Item]) -> Result {
    for (item, count) in items.iter().zip(1..) {
        let has_marker = match item.section {
            Section::Conflicts => is_unresolved(at, &item.path).await,
            _ => adds_marker(at, item).await,
        };
        let unchecked = |Error { message, .. }| {
            let path = &item.path;
            Error::failed(format!(
                "cannot check {path} for conflict markers ({message}); use `git add`"
            ))
        };
        if has_marker.map_err(unchecked)? {
            return Err(unresolved(&item.path));
        }
        if count % FILE_COUNT_MAX == 0 {
            tasks::sleep(Duration::ZERO).await;
        }
    }
    Ok(())
}

async fn is_unresolved(at: &Repository, path: &Path) -> Result<bool> {
    let name = path
        .as_str()
        .ok_or_else(|| Error::failed("its name is not UTF-8"))?;
    let len = marker_len(at, name).await?;
    let is_marker = |line: &str| {
        is_labelled_marker(line) || Marker::parse(line, 0).is_some_and(|it| it.len == len)
    };
    let diff = at.diff(Direction::Stage, &[name]).await?;
    if is_binary(&diff) {
        return Ok(files::read(&at.absolute(path)?)?.lines().any(is_marker));
    }
    Ok(patch::added_lines(&diff).any(is_marker))
}

/// Checks a file that git does not have as a conflict, as after `git reset`.
async fn adds_marker(at: &Repository, item: &Item) -> Result<bool> {
    let Some(name) = item.path.as_str() else {
        return Ok(false);
    };
    let has_marker = match files::read(&at.absolute(&item.path)?) {
        Ok(text) if text.lines().any(is_labelled_marker) => true,
        // Only git can read a large or private file.
        Err(error) if matches!(error.kind(), ErrorKind::Limit | ErrorKind::Refused) => false,
        _ => return Ok(false),
    };
    Ok(match at.diff(Direction::Stage, &[name]).await {
        Ok(diff) if item.section == Section::Changed && !is_binary(&diff) => {
            patch::added_lines(&diff).any(is_labelled_marker)
        }
        _ => has_marker,
    })
}

async fn marker_len(at: &Repository, name: &str) -> Result<usize> {
    let attributes = at.git(LIST_ATTRIBUTES).arguments(&[name]).text().await?;
    let mut rest = attributes
        .split('\0')
        .skip_while(|it| *it != "conflict-marker-size");
    Ok(rest
        .nth(1)
        .and_then(|it| it.parse().ok())
        .unwrap_or(MARKER_LEN_MIN))
}

fn unresolved(path: &Path) -> Error {
    Error::failed(format!(
        "{path} still has conflict markers; resolve them, or use `git add`"
    ))
}
