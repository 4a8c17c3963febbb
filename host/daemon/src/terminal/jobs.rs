//! The processes in a terminal, which form a process session.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use apex_replica::model::term::is_shell;
use apex_replica::sort::Gather;
use apex_sys::process::{Process, Status};
use rustix::process::{Pid, Signal, kill_process, kill_process_group};
use tokio::time::{Instant, sleep};

use crate::config::KILL_WAIT_MS;

/// How often a closed terminal is checked for remaining processes.
const POLL: Duration = Duration::from_millis(20);
/// How many times it is checked.
const POLL_COUNT_MAX: usize = 1000;
/// Shells that have `disown`. Only they know which of their jobs should get SIGHUP.
const DISOWNING_SHELLS: &str = "bash fish ksh osh xonsh yash zsh";

/// Returns whether a terminal's first process is anything but a shell without jobs. Those that were
/// started with `nohup` or `setsid` do not count.
pub(super) fn is_busy(session: Pid) -> bool {
    let children = Process::from(session).children();
    let mut jobs = children.iter().filter_map(|child| member(child, session));
    jobs.any(|job| !job.ignores_hang_up || uses_terminal(&job))
        || member(&session.into(), session).is_some_and(|first| !is_shell(&first.name))
}

/// Returns whether a terminal's command only starts a shell, as an empty one does.
pub(crate) fn is_interactive_shell(command: &str) -> bool {
    let mut words = command.split_whitespace();
    let Some(program) = words.next() else {
        return true;
    };
    is_shell(program.rsplit('/').next().unwrap_or(program))
        && words.all(|word| word.starts_with('-'))
}

/// Returns the name of a job's first program that is still running.
pub(super) fn name(session: Pid, job: Pid) -> Option<String> {
    let first = member(&job.into(), session).or_else(|| {
        let children = Process::from(session).children();
        let mut members = children.iter().filter_map(|child| member(child, session));
        members.find(|member| member.group == job.as_raw_pid())
    });
    Some(first?.name.replace(char::is_control, ""))
}

/// Returns whether a job's first process is a shell that sleeps, but not for a child in that job.
pub(super) fn is_waiting_shell(session: Pid, job: Pid) -> bool {
    let shell = Process::from(job);
    let is_a_shell = member(&shell, session).is_some_and(|status| is_shell(&status.name));
    if !is_a_shell || shell.is_working() {
        return false;
    }

    // A helper of the prompt, or a program that a start-up file has put in the background, can be
    // in the shell's own job too. But it does not get the terminal as its input.
    let children = shell.children();
    let mut children = children.iter().filter_map(|child| member(child, session));
    let reads_terminal = |child: &Status| Process::from(child.pid).reads_terminal();
    !children.any(|child| child.group == job.as_raw_pid() && reads_terminal(&child))
}

/// Waits for the exit of a session's first process, which need not be a child.
pub(super) async fn wait(pid: Pid) {
    while member(&pid.into(), pid).is_some() {
        sleep(POLL * 10).await;
    }
}

/// Sends SIGHUP to a session, kills what remains after a grace period, and waits for all of it.
pub(crate) async fn terminate(session: Pid) {
    escalate(session, |signal| signal_groups(members(session), signal)).await;
}

/// Like [`terminate`], but spares detached jobs. The background jobs of a shell that has `disown`
/// are left to that shell, unless they ignore SIGHUP. Other processes are spared if they no longer
/// use the terminal.
pub(super) async fn hang_up(session: Pid, foreground: Option<Pid>) {
    let is_spared = |member: &Status| member.pid != session && !uses_terminal(member);
    let before: Vec<Status> = members(session).collect();
    // The shell's SIGHUP cannot end these, and `nohup` would have redirected their streams.
    let stubborn = before
        .iter()
        .filter(|member| member.ignores_hang_up && uses_terminal(member));
    let leaders = foreground.into_iter().chain([session]).map(Pid::as_raw_pid);
    let groups = attached_groups(
        &before,
        stubborn.map(|it| it.group).chain(leaders).collect(),
    );
    let spared = before.iter().filter(|member| is_spared(member));
    let mixed: BTreeSet<i32> = spared.map(|member| member.group).gather();
    escalate(session, |signal| {
        let (mut singles, whole): (Vec<_>, Vec<_>) = members(session)
            .filter(|member| groups.contains(&member.group))
            .partition(|member| mixed.contains(&member.group));
        singles.retain(|member| !is_spared(member));
        for member in &singles {
            // It may have exited since.
            let _sent = kill_process(member.pid, signal);
        }
        singles.len() + signal_groups(whole, signal)
    })
    .await;
}

/// Returns `groups` with their descendants, except the jobs of shells that have `disown`.
fn attached_groups(members: &[Status], mut groups: BTreeSet<i32>) -> BTreeSet<i32> {
    let by_pid: BTreeMap<i32, &Status> =
        members.iter().map(|it| (it.pid.as_raw_pid(), it)).gather();
    while let Some(child) = members.iter().find(|child| {
        let parent = child.parent.and_then(|pid| by_pid.get(&pid.as_raw_pid()));
        !groups.contains(&child.group)
            && parent.is_some_and(|it| groups.contains(&it.group) && !can_disown(it))
    }) {
        groups.insert(child.group);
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
fn signal_groups(members: impl IntoIterator<Item = Status>, signal: Signal) -> usize {
    let groups = members.into_iter().map(|member| member.group);
    let groups: BTreeSet<i32> = groups.gather();
    for group in groups.iter().copied().filter_map(Pid::from_raw) {
        // It may have exited since.
        let _sent = kill_process_group(group, signal);
    }
    groups.len()
}

fn members(session: Pid) -> impl Iterator<Item = Status> {
    Process::all().filter_map(move |process| member(&process, session))
}

fn member(process: &Process, session: Pid) -> Option<Status> {
    process
        .status()
        .filter(|status| status.session == Some(session))
}

/// `nohup` redirects all three standard streams.
fn uses_terminal(member: &Status) -> bool {
    Process::from(member.pid).uses_terminal()
}

fn can_disown(member: &Status) -> bool {
    // `sh` may be a link to one of them, and a file name may end in a version.
    let program = Process::from(member.pid).program().unwrap_or_default();
    let file = program.file_name().unwrap_or_default().to_string_lossy();
    let mut shells = DISOWNING_SHELLS.split(' ');
    shells.any(|shell| member.name == shell || file.starts_with(shell))
}
