//! Changes many files, a slice at a time. Each is replaced in one step, and only if it is still as
//! it was found, so a job that is interrupted can be taken up again.

use std::collections::BTreeMap;
use std::path::Path;

use super::host::{Host, NewFile};
use super::target::{Rewrite, check_parents, create_parents, read_disk};
use crate::error::{HistoryError, Result};
use crate::model::hash::hash;

/// A slice ends at this many files, or bytes.
const SLICE_COUNT: usize = 1000;
const SLICE_LEN: u64 = 16 << 20;

impl Rewrite {
    fn new_file(&self) -> Option<NewFile<'_>> {
        let bytes = self.contents.as_deref()?;
        (self.found != Some(hash(bytes))).then_some(NewFile {
            path: &self.path,
            bytes,
            mode: self.mode,
            is_new: self.found.is_none(),
        })
    }

    fn check_unchanged(&self, host: &dyn Host) -> Result<()> {
        if read_disk(host, &self.path)?.as_deref().map(hash) != self.found {
            return Err(HistoryError::ChangedAgain);
        }
        Ok(())
    }

    /// Makes a change that writes no contents.
    fn apply_in_place(&self, host: &dyn Host) -> Result<()> {
        host.with_lock(&self.path, &|| {
            self.check_unchanged(host)?;

            match (&self.contents, self.mode) {
                (None, _) if self.found.is_some() => host.remove_file(&self.path)?,
                (Some(_), Some(mode)) if mode != host.mode(&self.path)? => {
                    host.set_mode(&self.path, mode)?;
                }
                _ => {}
            }
            Ok(())
        })
    }
}

/// Splits the files of a job into slices whose contents fit in memory.
pub(crate) fn slices<T>(files: &[T], len_of: impl Fn(&T) -> u64) -> impl Iterator<Item = &[T]> {
    let (mut count, mut len) = (0, 0);
    files.chunk_by(move |file, _| {
        count += 1;
        len += len_of(file);

        let is_full = count >= SLICE_COUNT || len >= SLICE_LEN;
        if is_full {
            (count, len) = (0, 0);
        }
        !is_full
    })
}

/// Makes the changes of one slice, and returns a result for each.
pub(crate) fn write(host: &dyn Host, rewrites: &[Rewrite]) -> Vec<Result<()>> {
    let mut directories = BTreeMap::<(Option<&Path>, bool), Result<()>>::new();
    let mut results = Vec::new();
    let (mut files, mut indexes) = (Vec::new(), Vec::new());

    for (index, rewrite) in rewrites.iter().enumerate() {
        let file = rewrite.new_file();
        let is_new = file.as_ref().is_some_and(|file| file.is_new);
        let directory = directories
            .entry((rewrite.path.parent(), is_new))
            .or_insert_with(|| prepare_directory(host, &rewrite.path, is_new));

        results.push(directory.clone().and_then(|()| {
            let Some(file) = file else {
                return rewrite.apply_in_place(host);
            };
            files.push(file);
            indexes.push(index);
            Ok(())
        }));
    }

    // The host itself refuses a new file whose name is taken.
    let check = |file: usize| match &rewrites[indexes[file]] {
        Rewrite { found: None, .. } => Ok(()),
        rewrite => rewrite.check_unchanged(host),
    };
    for (index, result) in indexes.iter().zip(host.write_all(&files, &check)) {
        results[*index] = result;
    }
    results
}

fn prepare_directory(host: &dyn Host, file: &Path, is_new: bool) -> Result<()> {
    check_parents(host, file)?;
    if is_new {
        create_parents(host, file)?;
    }
    Ok(())
}
