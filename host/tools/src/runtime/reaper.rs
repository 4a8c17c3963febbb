//! The parent of a contained program, which ends everything that the program started.
//!
//! Killing a process group misses the descendants that have left it, and nobody kills it when the
//! daemon is killed. So `apexd` runs once more, between the daemon and the program.

use std::env;
use std::io::{self, IsTerminal as _, Write as _};
use std::os::unix::process::CommandExt as _;
use std::path::Path;
use std::pin::pin;
use std::process::{Command, ExitCode};
use std::time::Duration;

use apex_daemon::environment::Environment;
use apex_daemon::storage::files::name_of;
use apex_sys::process::{Descendants, Process};
use rustix::process::{Pid, WaitOptions, getppid, wait};
use tokio::signal::unix::{Signal, SignalKind, signal};

const FLAG: &str = "--reap-for";
/// How often the reaper checks that the daemon is still running.
const CHECK: Duration = Duration::from_millis(500);
/// How long a program may take to notice the end of its input. A debugger that is killed instead
/// leaves its breakpoints in the process to which it was attached.
const GRACE: Duration = Duration::from_secs(2);
const START_POLL: Duration = Duration::from_millis(2);
/// A shell's exit code for a program that was killed.
const KILLED: u8 = 128 + 9;

/// Returns a command that runs a program under a reaper.
pub(super) fn command(environment: &Environment, file: &Path) -> tokio::process::Command {
    let daemon = std::process::id();
    let mut command = environment.program(&Process::from(daemon).executable());
    command.arg(FLAG).arg(daemon.to_string()).arg(file);
    command
}

/// Like [`command`], as the first words of a command line.
pub(super) fn words(file: &Path) -> Vec<String> {
    let daemon = std::process::id();
    let reaper = name_of(&Process::from(daemon).executable());
    vec![reaper, FLAG.into(), daemon.to_string(), name_of(file)]
}

/// Waits until a reaper has started its program. Returns `None` if that has exited already.
pub(super) async fn program_of(reaper: Pid) -> Option<Pid> {
    let reaper = Process::from(reaper);
    while reaper.status().is_some() {
        if let Some(program) = reaper.children().first() {
            return program.status().map(|it| it.pid);
        }
        tokio::time::sleep(START_POLL).await;
    }
    None
}

/// Runs this process as a reaper, if it was started as one. SIGTERM ends it at once. After SIGHUP
/// or the end of the daemon, a program on pipes first gets time to exit.
#[must_use]
pub fn run_if_invoked() -> Option<ExitCode> {
    let mut arguments = env::args_os().skip(1);
    arguments.next().filter(|it| it == FLAG)?;
    let daemon = Pid::from_raw(arguments.next()?.to_str()?.parse().ok()?)?;
    #[expect(clippy::disallowed_methods, reason = "this is a process of its own")]
    let mut program = Command::new(arguments.next()?);
    program.args(arguments);
    // In its own group, the program cannot take the reaper along with `kill -9 0`. In a terminal it
    // must stay in the foreground.
    let is_piped = !io::stdin().is_terminal();
    if is_piped {
        program.process_group(0);
    }
    let grace = if is_piped { GRACE } else { Duration::ZERO };
    apex_sys::process::set_name("apex-reaper");
    let mut runtime = tokio::runtime::Builder::new_current_thread();
    let runtime = runtime.enable_all().build();
    let code = runtime.and_then(|it| it.block_on(run(daemon, program, grace)));
    Some(ExitCode::from(code.unwrap_or_else(|error| {
        writeln!(io::stderr(), "cannot run the program: {error}").ok();
        127
    })))
}

async fn run(daemon: Pid, mut program: Command, grace: Duration) -> io::Result<u8> {
    let mut terminated = signal(SignalKind::terminate())?;
    let mut hung_up = signal(SignalKind::hangup())?;
    // These come from keys in a terminal, and are meant for the program.
    let _ignored = [
        signal(SignalKind::interrupt())?,
        signal(SignalKind::quit())?,
    ];
    let exited = signal(SignalKind::child())?;
    let mut descendants = Descendants::adopt()?;
    let child = descendants.spawn(&mut program)?;
    let mut exit = pin!(exit_of(child, exited));
    tokio::select! {
        code = &mut exit => return code,
        _ = terminated.recv() => return Ok(KILLED),
        _ = hung_up.recv() => {}
        () = orphaned(daemon) => {}
    }
    tokio::select! {
        code = exit => code,
        _ = terminated.recv() => Ok(KILLED),
        () = tokio::time::sleep(grace) => Ok(KILLED),
    }
}

/// Reaps all children until the program has exited, and returns its exit code.
async fn exit_of(program: Pid, mut exited: Signal) -> io::Result<u8> {
    loop {
        while let Some((pid, status)) = wait(WaitOptions::NOHANG)? {
            if pid == program {
                let signal = status.terminating_signal().map(|it| 128 + it);
                let code = status.exit_status().or(signal);
                return Ok(code.and_then(|it| u8::try_from(it).ok()).unwrap_or(KILLED));
            }
        }
        exited.recv().await;
    }
}

async fn orphaned(daemon: Pid) {
    while getppid() == Some(daemon) {
        tokio::time::sleep(CHECK).await;
    }
}
