//! What a process holds and does, as the system counts it.

use std::fs;
use std::path::PathBuf;

use super::BenchError;

/// What a process has done since it began.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Work {
    /// How often one of its threads went to sleep, and so was woken before.
    pub wake_count: u64,
    /// How long its threads ran, in nanoseconds.
    pub run_ns: u64,
}

impl Work {
    /// Returns what was done since an earlier time.
    #[must_use]
    pub const fn since(self, before: Self) -> Self {
        Self {
            wake_count: self.wake_count.saturating_sub(before.wake_count),
            run_ns: self.run_ns.saturating_sub(before.run_ns),
        }
    }
}

fn read(path: PathBuf) -> Result<String, BenchError> {
    fs::read_to_string(&path).map_err(|error| BenchError::Read(path, error))
}

/// Returns the number behind a name in a file of the system.
fn number(file: &str, name: &str) -> Option<u64> {
    let line = file.lines().find_map(|line| line.strip_prefix(name))?;
    line.split_whitespace().next()?.parse().ok()
}

/// Returns the memory of a process that is its own or shared with nobody else, in MiB.
///
/// # Errors
/// There is no such process.
pub fn memory(pid: u32) -> Result<f64, BenchError> {
    let status = read(format!("/proc/{pid}/status").into())?;
    let kib = number(&status, "VmRSS:").ok_or_else(|| unreadable(pid))?;
    Ok(kib as f64 / 1024.0)
}

/// Returns what a process has done so far.
///
/// # Errors
/// There is no such process.
pub fn work(pid: u32) -> Result<Work, BenchError> {
    let folder = PathBuf::from(format!("/proc/{pid}/task"));
    let wrong = |error| BenchError::Read(folder.clone(), error);
    let mut work = Work::default();
    for thread in fs::read_dir(&folder).map_err(wrong)? {
        let thread = thread.map_err(wrong)?.path();
        let status = read(thread.join("status"))?;
        let wakes = number(&status, "voluntary_ctxt_switches:");
        // Its first number is the time on a processor.
        let ran = number(&read(thread.join("schedstat"))?, "");
        work.wake_count += wakes.ok_or_else(|| unreadable(pid))?;
        work.run_ns += ran.ok_or_else(|| unreadable(pid))?;
    }
    Ok(work)
}

/// Returns the processes that a process's main thread has started.
///
/// # Errors
/// There is no such process.
pub fn children(pid: u32) -> Result<Vec<u32>, BenchError> {
    let list = read(format!("/proc/{pid}/task/{pid}/children").into())?;
    Ok(list.split_whitespace().flat_map(str::parse).collect())
}

fn unreadable(pid: u32) -> BenchError {
    BenchError::Wrong(format!("the system does not say what process {pid} does"))
}
