//! Writes a diagnostic dump when a leader's state differs from the daemon's.

use std::io;
use std::path::{Path, PathBuf};

use apex_replica::replica::node::marks::Divergence;

use crate::clock;
use crate::config::DIVERGED_FILE_COUNT_MAX;
use crate::tasks;

/// Writes the dump on another thread, and logs where it is.
pub(super) fn dump(dir: &Path, session: &str, divergence: Box<Divergence>) {
    let (dir, session) = (dir.to_owned(), session.to_owned());
    tasks::spawn_blocking(move || {
        let shard = divergence.ours.shard;
        let dump = match write(&dir, &divergence) {
            Ok(path) => format!("a diagnostic dump is in {}", path.display()),
            Err(error) => format!(
                "cannot write a diagnostic dump to {}: {error}",
                dir.display()
            ),
        };
        tracing::error!(
            session,
            "the state of {shard} differs between its leader and apexd; {dump}"
        );
    });
}

/// Writes a file that only the user can read, unless the directory has too many.
fn write(dir: &Path, divergence: &Divergence) -> io::Result<PathBuf> {
    let shard = divergence.ours.shard.to_string().replace('/', "-");
    let name = format!("{}-apexd-{shard}", clock::unix_seconds());
    apex_sys::private::write_dump(dir, &name, &divergence.to_file(), DIVERGED_FILE_COUNT_MAX)
}

#[cfg(test)]
mod tests {
    use std::os::unix::fs::PermissionsExt as _;

    use apex_replica::ids::{BufferId, SERVER, Seq, Shard};
    use apex_replica::model::entry::ChainHash;
    use apex_replica::protocol::ShardHash;

    use super::*;
    use crate::storage::disk::testing::TempDir;

    #[test]
    fn divergences_are_kept_for_the_user_alone_and_not_without_end() {
        let dir = TempDir::new();
        let dir = dir.path().join("state/diverged");
        for id in 0..=DIVERGED_FILE_COUNT_MAX as u64 {
            let ours = ShardHash {
                shard: Shard::Buffer(BufferId::new(id)),
                seq: Seq::new(3),
                chain: ChainHash::default(),
                state: [1; 32],
            };
            let divergence = Divergence {
                of: SERVER,
                theirs: ours.clone(),
                ours,
                snapshot: vec![7; 9],
                tail: Vec::new(),
            };
            let written = write(&dir, &divergence);
            if id == DIVERGED_FILE_COUNT_MAX as u64 {
                written.unwrap_err();
                continue;
            }
            let path = written.unwrap();
            let mode = |path: &Path| std::fs::metadata(path).unwrap().permissions().mode() & 0o777;
            assert_eq!((mode(&path), mode(&dir)), (0o600, 0o700));
            assert_eq!(std::fs::read(path).unwrap(), divergence.to_file());
        }
    }
}
