//! The daemon's limits, directories and settings file.

mod discovery;

use std::ffi::OsString;
use std::path::PathBuf;

use apex_config::settings_file::{self};
use apex_replica::limits;
use apex_sys::xdg::{self, Base};

/// How long a new connection may take to introduce itself, in milliseconds.
pub(crate) const HANDSHAKE_TIMEOUT_MS: u64 = 5_000;
/// The most bytes queued for one connection. Past that, a snapshot replaces the queued entries.
pub(crate) const OUTLET_LEN_MAX: usize = 4 << 20;
/// Bytes that one read of a connection takes.
pub const READ_LEN: usize = 64 << 10;
/// How often the daemon checks that its socket exists, in case no watch reports a removal.
pub(crate) const SOCKET_CHECK_MS: u64 = 60_000;
/// The delay before another attempt to recreate the socket.
pub(crate) const SOCKET_RETRY_MS: u64 = 1_000;
/// How long a loading file waits for the slowest follower before its next piece, in milliseconds.
pub(crate) const LOAD_PACE_MS: u64 = 250;
/// Bytes that wait for a follower at most when the next piece of a file comes.
pub(crate) const LOAD_AHEAD_LEN: usize = 64 << 10;
/// How long an attachment may take to answer a hash query, in milliseconds.
pub(crate) const HASH_QUERY_MS: u64 = 5_000;
/// The most diagnostic dumps of diverged replicas.
pub(crate) const DIVERGED_FILE_COUNT_MAX: usize = 16;
/// How long a put waits for the version that it names, in milliseconds.
pub(crate) const PUT_WAIT_MS: u64 = 10_000;
/// Largest piece of a command's output that becomes one entry, in bytes.
pub(crate) const OUTPUT_PIECE_LEN_MAX: usize = 64 << 10;
/// Most bytes of one command's output that are kept.
pub const OUTPUT_LEN_MAX: usize = 16 << 20;
/// The time between SIGTERM and SIGKILL for a command, in milliseconds.
pub(crate) const KILL_WAIT_MS: u64 = 1_000;
/// How long a session may take to report its status, in milliseconds.
pub(crate) const INFO_WAIT_MS: u64 = 2_000;
/// How long sessions and tools may take to stop when the daemon exits, in milliseconds.
pub(crate) const END_WAIT_MS: u64 = 30_000;
/// Most commands of one session that run at once.
pub const PROCESS_COUNT_MAX: usize = 256;
/// Most connections at once.
pub(crate) const CONNECTION_COUNT_MAX: usize = 1024;
/// The most read-only connections, in all sessions together.
pub(crate) const VIEWER_COUNT_MAX: usize = 32;
/// Most sessions at once.
pub(crate) const SESSION_COUNT_MAX: usize = 1024;
/// Files up to this length are hashed before they are overwritten. Longer ones trust the stamp.
pub(crate) const HASH_ALWAYS_LEN_MAX: u64 = 16 << 20;
/// Longest socket path that Linux takes, in bytes, less the final zero.
pub const SOCKET_PATH_LEN_MAX: usize = apex_sys::socket::PATH_LEN_MAX;

const _: () = assert!(OUTPUT_PIECE_LEN_MAX * 3 <= limits::PIECE_LEN_MAX);
const _: () = assert!(OUTLET_LEN_MAX >= limits::APPEND_LEN_MAX);

/// The daemon's directories.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Paths {
    /// The socket, lock and log.
    pub runtime_dir: PathBuf,
    /// The user's settings and grants.
    pub config_dir: PathBuf,
    /// The user's tools.
    pub data_dir: PathBuf,
    /// Journals, rescued buffers and diagnostic dumps.
    pub state_dir: PathBuf,
    /// Compiled components.
    pub cache_dir: PathBuf,
    /// The user's home, where new sessions begin.
    pub home_dir: PathBuf,
}

/// Why the daemon's directories are unusable.
#[derive(Debug, thiserror::Error)]
pub enum ConfigError {
    /// `HOME` is unset or relative, and no other variable names the directory.
    #[error("HOME must be set to an absolute path")]
    NoHome,
    /// The socket's path is too long for the system.
    #[error(
        "the socket path {0} is longer than {SOCKET_PATH_LEN_MAX} bytes; set APEX_RUNTIME_DIR to a \
         shorter directory"
    )]
    SocketPathTooLong(PathBuf),
}

impl Paths {
    /// Returns the directories that the variables of `environment` name for user `uid`.
    ///
    /// # Errors
    /// When there is no home, or the socket's path would be too long.
    pub fn new(
        environment: impl Fn(&str) -> Option<OsString>,
        uid: u32,
    ) -> Result<Self, ConfigError> {
        let base = |base: Base| base.apex(&environment).ok_or(ConfigError::NoHome);
        let [apex, runtime] = ["APEX_RUNTIME_DIR", "XDG_RUNTIME_DIR"].map(&environment);
        let paths = Self {
            runtime_dir: xdg::runtime_dir(apex, runtime, uid),
            config_dir: base(Base::Config)?,
            data_dir: base(Base::Data)?,
            state_dir: base(Base::State)?,
            cache_dir: base(Base::Cache)?,
            home_dir: xdg::home(&environment).unwrap_or_else(|| PathBuf::from("/")),
        };
        if paths.socket().as_os_str().len() > SOCKET_PATH_LEN_MAX {
            return Err(ConfigError::SocketPathTooLong(paths.socket()));
        }
        Ok(paths)
    }

    /// Returns where the socket is.
    #[must_use]
    pub fn socket(&self) -> PathBuf {
        self.runtime_dir.join("apexd.sock")
    }

    /// Returns the file whose lock says that a daemon serves.
    #[must_use]
    pub fn lock(&self) -> PathBuf {
        self.runtime_dir.join("apexd.lock")
    }

    /// Returns the log of a daemon that was started in the background.
    #[must_use]
    pub fn log(&self) -> PathBuf {
        self.runtime_dir.join("apexd.log")
    }

    /// Returns the user's settings file.
    #[must_use]
    pub fn settings(&self) -> PathBuf {
        self.config_dir.join(settings_file::NAME)
    }

    /// Returns the user's plumbing rules.
    #[must_use]
    pub fn plumbing(&self) -> PathBuf {
        self.config_dir.join("plumbing.toml")
    }

    /// Returns the user's grants.
    #[must_use]
    pub fn grants(&self) -> PathBuf {
        self.config_dir.join("grants.toml")
    }

    /// Returns the user's directory of tools.
    #[must_use]
    pub fn plugins(&self) -> PathBuf {
        self.data_dir.join("plugins")
    }

    /// Returns the directory for diagnostic dumps of diverged replicas.
    #[must_use]
    pub fn diverged(&self) -> PathBuf {
        self.state_dir.join("diverged")
    }

    /// Returns where the journals of the sessions are, a directory each.
    #[must_use]
    pub fn sessions(&self) -> PathBuf {
        self.state_dir.join("sessions")
    }

    /// Returns the file that says which session each project has.
    pub(crate) fn projects(&self) -> PathBuf {
        self.state_dir.join("projects.json")
    }

    /// Returns where the grammars and programs of packages are installed.
    #[must_use]
    pub fn packages(&self) -> PathBuf {
        self.data_dir.join("packages")
    }

    /// Returns where commands find filters, after the user's `$PATH`.
    #[must_use]
    pub fn filters(&self) -> PathBuf {
        self.runtime_dir.join("filters")
    }

    /// Returns the directory that records which tools are starting.
    #[must_use]
    pub fn starts(&self) -> PathBuf {
        self.runtime_dir.join("starting")
    }

    /// Returns the directories for buffers that could not be journaled, in the order to try them.
    /// The second is usually in memory, and is deleted when the user logs out.
    #[must_use]
    pub fn rescued(&self) -> [PathBuf; 2] {
        [&self.state_dir, &self.runtime_dir].map(|dir| dir.join("rescued"))
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;
    use std::path::Path;

    use super::*;
    use crate::storage::disk::testing::assert_fails;

    fn paths(variables: &[(&str, &str)]) -> Result<Paths, ConfigError> {
        let variables = BTreeMap::from_iter(variables.iter().copied());
        Paths::new(|name| variables.get(name).map(OsString::from), 7)
    }

    #[test]
    fn variables_decide_all_paths() {
        let all = [
            ("HOME", "/h"),
            ("XDG_RUNTIME_DIR", "/r"),
            ("XDG_CONFIG_HOME", "/c"),
            ("XDG_DATA_HOME", "/d"),
            ("XDG_STATE_HOME", "/s"),
        ];
        let found = paths(&all).unwrap();
        assert_eq!(found.socket(), Path::new("/r/apex/apexd.sock"));
        assert_eq!(found.settings(), Path::new("/c/apex/settings.toml"));
        assert_eq!(found.plugins(), Path::new("/d/apex/plugins"));
        assert_eq!(found.rescued()[0], Path::new("/s/apex/rescued"));
        assert_eq!(found.cache_dir, Path::new("/h/.cache/apex"));
    }

    #[test]
    fn without_a_runtime_dir_the_uid_names_one() {
        let default = paths(&[("HOME", "/h")]).unwrap();
        assert_eq!(default.runtime_dir, Path::new("/tmp/apex-7"));
        let own = paths(&[("HOME", "/h"), ("APEX_RUNTIME_DIR", "/x")]).unwrap();
        assert_eq!(own.runtime_dir, Path::new("/x"));
    }

    #[test]
    fn a_missing_home_and_a_long_socket_path_are_errors() {
        for variables in [&[][..], &[("HOME", "relative")]] {
            assert!(matches!(paths(variables), Err(ConfigError::NoHome)));
        }
        let long = format!("/{}", "x".repeat(SOCKET_PATH_LEN_MAX));
        let result = paths(&[("HOME", "/h"), ("XDG_RUNTIME_DIR", &long)]);
        assert_fails(result, "APEX_RUNTIME_DIR");
    }
}
