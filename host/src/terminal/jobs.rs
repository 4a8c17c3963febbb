//! The processes in a terminal, which form a process session.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;
use std::{fs, io};

use rustix::process::{Pid, Signal, kill_process, kill_process_group};
use tokio::time::{Instant, sleep};

use crate::config::KILL_WAIT_MS;

/// How often a closed terminal is checked for remaining processes.
const POLL: Duration = Duration::from_millis(20);
/// How many times it is checked.
const POLL_COUNT_MAX: usize = 1000;
/// Programs that are idle unless they have a child.
const SHELLS: &str = "ash bash csh dash elvish es fish ksh mksh nu pwsh rc sh tcsh xonsh yash zsh";
/// Shells that have `disown`. Only they know which of their jobs should get SIGHUP.
const DISOWNING_SHELLS: &str = "bash fish ksh osh xonsh yash zsh";

/// A running process of a session.
struct Member {
    pid: Pid,
    /// The program's name.
    name: String,
    parent: Option<Pid>,
    group: Pid,
    ignores_hang_up: bool,
}

/// Returns whether a terminal's first process is anything but a shell without jobs. Those that were
/// started with `nohup` or `setsid` do not count.
pub(super) fn is_busy(session: Pid) -> bool {
    let pid = session.as_raw_nonzero();
    let children = fs::read_to_string(format!("/proc/{pid}/task/{pid}/children"));
    let children = children.unwrap_or_default();
    let mut jobs = children
        .split_whitespace()
        .filter_map(|child| Member::read(parse_pid(child)?, session));
    jobs.any(|job| !job.ignores_hang_up || job.uses_terminal())
        || Member::read(session, session)
            .is_some_and(|first| SHELLS.split(' ').all(|shell| shell != first.name))
}

/// Waits for the exit of a session's first process, which need not be a child.
pub(super) async fn wait(pid: Pid) {
    while Member::read(pid, pid).is_some() {
        sleep(POLL * 10).await;
    }
}

/// Sends SIGHUP to a session, kills what remains after a grace period, and waits for all of it.
pub(super) async fn terminate(session: Pid) {
    escalate(session, |signal| signal_groups(members(session), signal)).await;
}

/// Like [`terminate`], but spares detached jobs. The background jobs of a shell that has `disown`
/// are left to that shell, unless they ignore SIGHUP. Other processes are spared if they no longer
/// use the terminal.
pub(super) async fn hang_up(session: Pid, foreground: Option<Pid>) {
    let is_spared = |member: &Member| member.pid != session && !member.uses_terminal();
    let before: Vec<Member> = members(session).collect();
    // The shell's SIGHUP cannot end these, and `nohup` would have redirected their streams.
    let stubborn = before
        .iter()
        .filter(|member| member.ignores_hang_up && member.uses_terminal());
    let roots = stubborn.map(|member| member.group).chain([session]);
    let groups = attached_groups(&before, roots.chain(foreground));
    let spared = before.iter().filter(|member| is_spared(member));
    let mixed: BTreeSet<i32> = spared.map(|member| member.group.as_raw_pid()).collect();
    escalate(session, |signal| {
        let (mut singles, whole): (Vec<_>, Vec<_>) = members(session)
            .filter(|member| groups.contains(&member.group.as_raw_pid()))
            .partition(|member| mixed.contains(&member.group.as_raw_pid()));
        singles.retain(|member| !is_spared(member));
        for member in &singles {
            // It may have exited since.
            let _sent = kill_process(member.pid, signal);
        }
        singles.len() + signal_groups(whole, signal)
    })
    .await;
}

/// Returns the groups `roots` and their descendants, except the jobs of shells that have `disown`.
fn attached_groups(members: &[Member], roots: impl Iterator<Item = Pid>) -> BTreeSet<i32> {
    let by_pid: BTreeMap<i32, &Member> =
        members.iter().map(|it| (it.pid.as_raw_pid(), it)).collect();
    let mut groups: BTreeSet<i32> = roots.map(Pid::as_raw_pid).collect();
    while let Some(child) = members.iter().find(|child| {
        let parent = child.parent.and_then(|pid| by_pid.get(&pid.as_raw_pid()));
        !groups.contains(&child.group.as_raw_pid())
            && parent.is_some_and(|it| groups.contains(&it.group.as_raw_pid()) && !it.can_disown())
    }) {
        groups.insert(child.group.as_raw_pid());
    }
    groups
}

/// Sends SIGHUP, and SIGKILL after a grace period, until `send` finds nothing left to signal.
async fn escalate(session: Pid, send: impl Fn(Signal) -> usize) {
    let deadline = Instant::now() + Duration::from_millis(KILL_WAIT_MS);
    send(Signal::HUP);
    let mut signal = Signal::CONT;
    for _ in 0..POLL_COUNT_MAX {
        if send(signal) == 0 {
            return;
        }
        sleep(POLL).await;
        if Instant::now() >= deadline {
            signal = Signal::KILL;
        }
    }
    tracing::warn!("processes of a closed terminal are still running: {session:?}");
}

/// Signals whole process groups, so that forking is no escape. Returns their number.
fn signal_groups(members: impl IntoIterator<Item = Member>, signal: Signal) -> usize {
    let groups = members.into_iter().map(|member| member.group.as_raw_pid());
    let groups: BTreeSet<i32> = groups.collect();
    for group in groups.iter().copied().filter_map(Pid::from_raw) {
        // It may have exited since.
        let _sent = kill_process_group(group, signal);
    }
    groups.len()
}

fn members(session: Pid) -> impl Iterator<Item = Member> {
    let entries = fs::read_dir("/proc").into_iter().flatten().flatten();
    entries.filter_map(move |entry| Member::read(parse_pid(entry.file_name().to_str()?)?, session))
}

fn parse_pid(text: &str) -> Option<Pid> {
    Pid::from_raw(text.parse().ok().filter(|pid| *pid > 0)?)
}

impl Member {
    /// Returns a process if it is running and belongs to `session`. See `proc_pid_stat(5)`.
    fn read(pid: Pid, session: Pid) -> Option<Self> {
        let stat = fs::read(format!("/proc/{}/stat", pid.as_raw_pid())).ok()?;
        let stat = String::from_utf8_lossy(&stat);
        // The name, in parentheses, may contain anything.
        let (name, fields) = stat.split_once('(')?.1.rsplit_once(')')?;
        let fields: Vec<&str> = fields.split_whitespace().take(31).collect();
        let [state, parent, group, of, .., ignored_signals] = fields[..] else {
            return None;
        };
        if state == "Z" || parse_pid(of) != Some(session) {
            return None;
        }
        Some(Self {
            pid,
            name: name.into(),
            parent: parse_pid(parent),
            group: parse_pid(group)?,
            // SIGHUP is the lowest bit.
            ignores_hang_up: ignored_signals.parse::<u64>().ok()? & 1 != 0,
        })
    }

    /// Returns whether a standard stream is a terminal, or may be one. `nohup` redirects all three.
    fn uses_terminal(&self) -> bool {
        let target = |fd| fs::read_link(format!("/proc/{}/fd/{fd}", self.pid.as_raw_pid()));
        (0..3).map(target).any(|target| match target {
            Ok(path) => path.starts_with("/dev/pts") || path.as_os_str() == "/dev/tty",
            Err(error) => error.kind() == io::ErrorKind::PermissionDenied,
        })
    }

    fn can_disown(&self) -> bool {
        // `sh` may be a link to one of them, and a file name may end in a version.
        let program = fs::read_link(format!("/proc/{}/exe", self.pid.as_raw_pid()));
        let program = program.unwrap_or_default();
        let file = program.file_name().unwrap_or_default().to_string_lossy();
        let mut shells = DISOWNING_SHELLS.split(' ');
        shells.any(|shell| self.name == shell || file.starts_with(shell))
    }
}
