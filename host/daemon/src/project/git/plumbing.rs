//! Runs git for the history, and reaches the files in git's own directory.

use std::collections::BTreeMap;
use std::fs;
use std::io::{self, Read, Write as _};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::sync::mpsc;
use std::thread;
use std::time::{Duration, UNIX_EPOCH};

use apex_history::apply::host::Git;
use apex_history::model::stamp::SETTLED_MS;
use apex_history::timeline::commands::CLOCK_TICK;
use rustix::fs::Access;

use super::{Config, PROGRAM, Repository, fingerprint};
use crate::storage::files::{name_of, path_of};

/// Git waits for ever if one of its files is a named pipe.
const WAIT_MAX: Duration = Duration::from_secs(120);
const OUTPUT_LEN_MAX: u64 = 256 << 20;
/// The limits on the files of a command that has stopped.
const FILE_LEN_MAX: u64 = 1 << 20;
const FILE_COUNT_MAX: usize = 10_000;
/// The variables through which git finds the user's own settings.
const KEPT_VARIABLES: [&str; 4] = [
    "HOME",
    "XDG_CONFIG_HOME",
    "GIT_CONFIG_GLOBAL",
    "GIT_CONFIG_SYSTEM",
];

#[derive(Debug)]
pub(crate) struct Plumbing {
    root: PathBuf,
    git_directory: PathBuf,
    pub(crate) is_trusted: bool,
    pub(crate) is_unchanged: bool,
}

impl Plumbing {
    /// Returns none unless a work tree starts at `root`.
    pub(crate) fn open(root: &Path) -> Option<Self> {
        let repository = Repository::open(root, &Config::of_user())?;
        Some(Self {
            root: root.into(),
            git_directory: repository.git_directory,
            is_trusted: false,
            is_unchanged: false,
        })
    }

    /// Returns whether git's log shows that HEAD has moved to another commit between two times.
    pub(crate) fn has_switched(&self, [start_ms, end_ms]: [u64; 2]) -> bool {
        // The log has only seconds, but its own time is exact.
        let path = self.git_directory.join("logs/HEAD");
        let start = UNIX_EPOCH + Duration::from_millis(start_ms) - CLOCK_TICK;
        let written = path.metadata().and_then(|log| log.modified());
        if !written.is_ok_and(|written| written >= start) {
            return false;
        }

        // A line is `OLD NEW NAME <ADDRESS> SECONDS ZONE`, a tab and a message.
        let is_switch = |line: &str| {
            let fields = Vec::from_iter(line.split('\t').next().unwrap_or_default().split(' '));
            let [old, new, .., seconds, _] = fields[..] else {
                return false;
            };
            let period = start_ms / 1000..=end_ms / 1000;
            old != new
                && seconds
                    .parse()
                    .is_ok_and(|seconds| period.contains(&seconds))
        };
        let log = apex_sys::file::read_bounded(&path, OUTPUT_LEN_MAX).unwrap_or_default();
        String::from_utf8_lossy(&log).lines().any(is_switch)
    }
}

impl Git for Plumbing {
    fn run(&self, arguments: &[&str], input: &[u8]) -> io::Result<Vec<u8>> {
        let mut command = command(&self.root);
        for name in KEPT_VARIABLES {
            command.envs(std::env::var_os(name).map(|value| (name, value)));
        }
        let mut git = command
            .env("GIT_WORK_TREE", &self.root)
            .args(arguments.iter().map(|argument| path_of(argument)))
            .current_dir(&self.root)
            .stderr(Stdio::piped())
            .spawn()?;

        let mut stdin = git.stdin.take().expect("it is piped");
        let stdout = git.stdout.take().expect("it is piped");
        let stderr = git.stderr.take().expect("it is piped");
        let input = input.to_vec();
        let (sender, outputs) = mpsc::channel();

        // These threads are not joined, because a filter may outlive git and keep a pipe open.
        let spawned = thread::Builder::new().spawn(move || {
            let result = thread::scope(|scope| {
                // Git need not read its input.
                thread::Builder::new().spawn_scoped(scope, move || stdin.write_all(&input).ok())?;
                let errors = thread::Builder::new().spawn_scoped(scope, || read_all(stderr))?;
                let output = read_all(stdout)?;
                io::Result::Ok((output, errors.join().expect("reading does not panic")?))
            });
            sender.send(result).ok();
        });

        let timed_out = |_| io::Error::other("git has not finished in two minutes");
        let result = spawned.and_then(|_| outputs.recv_timeout(WAIT_MAX).map_err(timed_out)?);
        if result.is_err() {
            git.kill().ok();
        }
        let status = git.wait()?;

        let (output, errors) = result?;
        if status.success() {
            return Ok(output);
        }
        let errors = String::from_utf8_lossy(&errors);
        let reason = errors.lines().next().unwrap_or("it gave no reason");
        Err(io::Error::other(format!("git failed: {reason}")))
    }

    fn is_trusted(&self) -> bool {
        self.is_trusted
    }

    fn is_unchanged(&self) -> bool {
        self.is_unchanged
    }

    fn fingerprint(&self, now_ms: u64) -> Option<[u8; 32]> {
        fingerprint::of(&self.root, now_ms.saturating_sub(SETTLED_MS))
    }

    fn read_files(&self, names: &[&str]) -> io::Result<BTreeMap<String, Option<Vec<u8>>>> {
        let mut files = BTreeMap::new();
        let mut rest = Vec::from_iter(names.iter().map(PathBuf::from));
        while let Some(name) = rest.pop() {
            // A link could lead to any of the user's files.
            let path = self.git_directory.join(&name);
            let Ok(metadata) = path.symlink_metadata() else {
                continue;
            };

            if metadata.is_dir() {
                for entry in fs::read_dir(path)?.take(FILE_COUNT_MAX) {
                    rest.push(name.join(entry?.file_name()));
                }
            } else if metadata.is_file() {
                let has_room = files.len() < FILE_COUNT_MAX;
                let bytes =
                    has_room.then(|| apex_sys::file::read_bounded(&path, FILE_LEN_MAX).ok());
                files.insert(name_of(&name), bytes.flatten());
            }
        }
        Ok(files)
    }

    fn replace_files(&self, names: &[&str], files: &BTreeMap<String, Vec<u8>>) -> io::Result<()> {
        for name in names {
            let path = self.git_directory.join(name);
            match path.symlink_metadata() {
                Ok(metadata) if metadata.is_dir() => fs::remove_dir_all(path)?,
                Ok(_) => fs::remove_file(path)?,
                Err(_) => {}
            }
        }

        for (name, bytes) in files {
            let path = self.git_directory.join(path_of(name));
            fs::create_dir_all(path.parent().unwrap_or(&self.git_directory))?;
            fs::write(path, bytes)?;
        }
        Ok(())
    }
}

/// Prepares git for the repository at a root, without the hooks, the file system monitor and the
/// remotes through which a project's configuration could make any command run a program.
pub(super) fn command(root: &Path) -> Command {
    let directories = std::env::var_os("PATH").unwrap_or_default();
    let absolute = std::env::split_paths(&directories).filter(|path| path.is_absolute());
    let absolute = Vec::from_iter(absolute);

    // To search a changed `PATH` itself, the standard library would fork the whole daemon.
    let is_program =
        |path: &PathBuf| path.is_file() && rustix::fs::access(path, Access::EXEC_OK).is_ok();
    let mut candidates = absolute.iter().map(|directory| directory.join(PROGRAM));
    let program = candidates.find(is_program);

    #[expect(
        clippy::disallowed_methods,
        reason = "it is part of the store, not a user's command"
    )]
    let mut command = Command::new(program.unwrap_or_else(|| PROGRAM.into()));
    command
        .env_clear()
        .env("PATH", std::env::join_paths(absolute).unwrap_or_default())
        .env("GIT_ALLOW_PROTOCOL", "none")
        .env("GIT_NO_LAZY_FETCH", "1")
        .env("GIT_OPTIONAL_LOCKS", "0")
        .env("GIT_DIR", root.join(".git"))
        .args(["--no-replace-objects", "--no-pager"])
        .args(["-c", "core.fsmonitor=", "-c", "core.hooksPath=/dev/null"])
        .stdin(Stdio::piped())
        .stdout(Stdio::piped());
    command
}

fn read_all(pipe: impl Read) -> io::Result<Vec<u8>> {
    let mut bytes = Vec::new();
    pipe.take(OUTPUT_LEN_MAX).read_to_end(&mut bytes)?;
    if bytes.len() as u64 == OUTPUT_LEN_MAX {
        return Err(io::Error::other("git has printed too much"));
    }
    Ok(bytes)
}
