//! The file that says which session each project has.
//!
//! It is not part of a journal, so the daemon can read it without restoring any session, and an
//! export does not take its project along. If it is lost, a project finds its session again by the
//! label, or by the files that `main` has open.

use std::collections::BTreeMap;
use std::io;
use std::path::Path;

use apex_replica::ids::SessionId;
use apex_sys::private;
use serde::{Deserialize, Serialize};

const VERSION: u32 = 1;
const LEN_MAX: u64 = 8 << 20;

/// The roots of each session's projects, with links resolved and ending in a slash. Only a session
/// in which projects have met before they had their own has more than one.
pub(crate) type Roots = BTreeMap<SessionId, Vec<String>>;

#[derive(Serialize, Deserialize)]
struct File {
    version: u32,
    sessions: Roots,
}

/// Reads the table. A file that is missing or unusable counts as empty.
pub(crate) fn read(path: &Path) -> Roots {
    let roots = private::read(path, LEN_MAX).and_then(|bytes| parse(&bytes));
    roots.unwrap_or_else(|error| {
        if error.kind() != io::ErrorKind::NotFound {
            tracing::warn!("cannot read {}: {error}", path.display());
        }
        Roots::new()
    })
}

/// Replaces the table, and waits for the disk.
pub(crate) fn write(path: &Path, sessions: Roots) {
    let version = VERSION;
    let json = serde_json::to_vec_pretty(&File { version, sessions });
    let json = json.expect("ids and paths are valid JSON");
    if let Err(error) = private::replace(path, &[&json, b"\n"]) {
        tracing::warn!("cannot write {}: {error}", path.display());
    }
}

fn parse(bytes: &[u8]) -> io::Result<Roots> {
    let File { version, sessions } = serde_json::from_slice(bytes)?;
    if version != VERSION {
        return Err(io::Error::other(format!("unknown version {version}")));
    }
    Ok(sessions)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_first_version_of_the_file_still_opens() {
        let json = include_str!("../../../../tests/data/projects-1.json");
        let roots = parse(json.as_bytes()).unwrap();
        let session = "7c9e6679-7425-40de-944b-e07fc1f90ae7".parse().unwrap();
        assert_eq!(roots[&SessionId(session)], ["/src/shop/", "/src/café/"]);
        assert!(parse(json.replace("\"version\": 1", "\"version\": 2").as_bytes()).is_err());
    }
}
