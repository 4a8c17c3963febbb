//! Puts text in the history before git discards it.

use std::collections::BTreeMap;

use apex_sdk::{Error, ErrorKind, Event, RequestEvent, Result, history};

use crate::path::Path;
use crate::repository::Repository;
use crate::tasks;

/// The most files that are stored at once.
const BATCH_COUNT_MAX: usize = 16;

/// Stores those of the files that exist. If one fails, the others are still stored.
pub async fn files(at: &Repository, paths: &[&Path], reason: &str) -> Result {
    let mut result = Ok(());
    for batch in paths.chunks(BATCH_COUNT_MAX) {
        let mut requests = BTreeMap::new();
        for path in batch {
            match at.absolute(path).and_then(|it| history::store(&it, reason)) {
                Ok(request) => drop(requests.insert(request, path)),
                Err(error) => result = result.and(check(path, Err(error))),
            }
        }
        while !requests.is_empty() {
            let next = tasks::until(|event| match event {
                Event::Request(id, RequestEvent::Finished(outcome)) => {
                    Some(check(requests.remove(id)?, outcome.clone().map(drop)))
                }
                _ => None,
            });
            result = result.and(next.await);
        }
    }
    result
}

/// Stores contents of a file that are not on disk, such as its staged version.
pub async fn contents(at: &Repository, path: &Path, reason: &str, bytes: &[u8]) -> Result {
    let request = history::store_contents(&at.absolute(path)?, reason, bytes);
    let stored = async { tasks::finished(request?).await.map(drop) };
    stored.await.map_err(|error| not_stored(path, &error))
}

fn check(path: &Path, outcome: Result) -> Result {
    match outcome {
        Err(error) if error.kind() != ErrorKind::NotFound => Err(not_stored(path, &error)),
        _ => Ok(()),
    }
}

fn not_stored(path: &Path, Error { message, .. }: &Error) -> Error {
    Error::failed(format!("the history cannot keep {path} ({message})"))
}
