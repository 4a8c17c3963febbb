//! What a process holds and does, as the system counts it.

use std::fs;
use std::mem::MaybeUninit;
use std::path::PathBuf;
use std::time::Duration;

use super::BenchError;
use super::stats::now;

/// How long processes may stay busy, and how often they are looked at meanwhile.
const BUSY_MAX: Duration = Duration::from_secs(600);
const IDLE_POLL: Duration = Duration::from_millis(15);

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
    status_mib(pid, "VmRSS:")
}

/// Like [`memory`], without mapped files such as the program's code.
pub(super) fn anonymous_memory(pid: u32) -> Result<f64, BenchError> {
    status_mib(pid, "RssAnon:")
}

fn status_mib(pid: u32, name: &str) -> Result<f64, BenchError> {
    let status = read(format!("/proc/{pid}/status").into())?;
    let kib = number(&status, name).ok_or_else(|| unreadable(pid))?;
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

/// Returns a process's CPU time in steps of 10 ms. Unlike [`work`], it includes exited threads.
pub(super) fn cpu_ms(pid: u32) -> Result<f64, BenchError> {
    user_and_system_ms(pid, 11)
}

/// Like [`cpu_ms`], with the children that the process has waited for.
pub(super) fn family_cpu_ms(pid: u32) -> Result<f64, BenchError> {
    Ok(cpu_ms(pid)? + reaped_cpu_ms(pid)?)
}

/// Like [`cpu_ms`], for only those children.
pub(super) fn reaped_cpu_ms(pid: u32) -> Result<f64, BenchError> {
    user_and_system_ms(pid, 13)
}

/// Returns the exact CPU time of all the children that this process has waited for.
#[expect(unsafe_code, reason = "rustix has no getrusage")]
pub(super) fn children_cpu_ms() -> f64 {
    let mut usage = MaybeUninit::zeroed();
    // SAFETY: The pointer is valid for writing, and zeroes are a valid `rusage` too.
    let usage: libc::rusage = unsafe {
        libc::getrusage(libc::RUSAGE_CHILDREN, usage.as_mut_ptr());
        usage.assume_init()
    };

    #[cfg_attr(
        target_os = "macos",
        expect(clippy::cast_lossless, reason = "`tv_usec` has 64 bits on Linux")
    )]
    let in_ms = |time: libc::timeval| time.tv_sec as f64 * 1e3 + time.tv_usec as f64 / 1e3;
    in_ms(usage.ru_utime) + in_ms(usage.ru_stime)
}

/// Adds two neighbouring times in a process's `stat`. The index counts from after its name.
fn user_and_system_ms(pid: u32, field_index: usize) -> Result<f64, BenchError> {
    let stat = read(format!("/proc/{pid}/stat").into())?;
    let (_, fields) = stat.rsplit_once(')').ok_or_else(|| unreadable(pid))?;
    let ticks = fields.split_whitespace().skip(field_index).take(2);
    Ok(ticks.flat_map(str::parse::<f64>).sum::<f64>() * 10.0)
}

/// Waits until all threads of some processes have been found asleep for a time. A thread that waits
/// for a processor or a disk is not asleep, so a busy machine only makes this take longer.
#[expect(clippy::disallowed_methods, reason = "no event says that they sleep")]
pub(super) fn wait_idle(pids: &[u32], quiet: Duration) -> Result<(), BenchError> {
    let start = now();
    let mut busy_at = start;
    while busy_at.elapsed() < quiet {
        std::thread::sleep(IDLE_POLL.min(quiet / 10));
        for pid in pids {
            if is_busy(*pid)? {
                busy_at = now();
            }
        }
        if start.elapsed() > BUSY_MAX {
            return Err(BenchError::Wrong("the programs never become idle".into()));
        }
    }
    Ok(())
}

/// Returns whether a thread of a process runs, or waits for a processor or a disk.
pub(super) fn is_busy(pid: u32) -> Result<bool, BenchError> {
    let threads = fs::read_dir(format!("/proc/{pid}/task")).map_err(|_| unreadable(pid))?;
    // A thread may exit meanwhile.
    let mut states = threads.filter_map(|it| read(it.ok()?.path().join("stat")).ok());
    Ok(states.any(|it| it.contains(") R ") || it.contains(") D ")))
}

/// Returns the children of all of a process's threads, or none if it has exited meanwhile.
pub(super) fn children(pid: u32) -> Vec<u32> {
    let Ok(threads) = fs::read_dir(format!("/proc/{pid}/task")) else {
        return Vec::new();
    };

    let mut children = Vec::new();
    for thread in threads.flatten() {
        let list = fs::read_to_string(thread.path().join("children")).unwrap_or_default();
        children.extend(list.split_whitespace().flat_map(str::parse::<u32>));
    }
    children
}

fn unreadable(pid: u32) -> BenchError {
    BenchError::Wrong(format!("the system does not say what process {pid} does"))
}

/// Returns the output of a command that succeeds.
pub(super) fn run(command: &mut std::process::Command) -> Result<String, BenchError> {
    let why = match command.output() {
        Ok(output) if output.status.success() => {
            return Ok(String::from_utf8_lossy(&output.stdout).into_owned());
        }
        Ok(output) => String::from_utf8_lossy(&output.stderr).into_owned(),
        Err(error) => error.to_string(),
    };
    let program = command.get_program().display();
    Err(BenchError::Terminal(format!("{program} failed: {why}")))
}
