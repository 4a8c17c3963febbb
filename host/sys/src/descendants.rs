//! Ends all processes that this one has started, including those that have detached.

use std::collections::BTreeSet;
use std::ffi::OsStr;
use std::io;
use std::os::unix::ffi::OsStrExt as _;
use std::process::Command;
use std::time::Duration;

use rustix::io::Errno;
use rustix::process::{Pid, Signal, WaitOptions, getpid, kill_process, wait};

use crate::kernel::Entry;
use crate::layer::{self, IS_PORTABLE};
use crate::status::Status;

/// How often killed processes that are not children are checked.
const EXIT_POLL: Duration = Duration::from_millis(5);

/// All processes that this one starts, and all that they start. Dropping this kills them.
///
/// The portable layer cannot adopt orphans. It finds only those that inherited a known variable.
#[derive(Debug)]
pub struct Descendants(Option<Vec<u8>>);

impl Descendants {
    /// Internal: the variable that [`Self::mark`] sets. It must not reach unrelated processes.
    #[doc(hidden)]
    pub const MARK: &str = "APEX_REAPER";

    /// Makes this process the parent of orphans, so that none can escape by detaching.
    ///
    /// # Errors
    /// The system does not allow that.
    pub fn adopt() -> io::Result<Self> {
        layer::adopt_orphans()?;
        Ok(Self(None))
    }

    /// Internal: gives the only child a variable by which its orphans can be found.
    #[doc(hidden)]
    pub fn mark(&mut self, child: &mut Command) {
        if IS_PORTABLE {
            let value = uuid::Uuid::new_v4().to_string();
            self.recognize_by(Self::MARK, value.as_ref());
            child.env(Self::MARK, value);
        }
    }

    /// Internal: names a variable that has this value in all descendants, and nowhere else.
    #[doc(hidden)]
    pub fn recognize_by(&mut self, variable: &str, value: &OsStr) {
        self.0 = Some([variable.as_bytes(), b"=", value.as_bytes()].concat());
    }

    /// Returns the marked processes, and everything below them or below this process.
    fn find(&self) -> Vec<Pid> {
        let others = processes().filter(|it| it.pid != getpid());
        let (mut found, mut rest): (Vec<_>, Vec<_>) = others.partition(|it| self.is_marked(it.pid));
        loop {
            let parents = found.iter().map(|it| it.pid).chain([getpid()]);
            let parents: BTreeSet<i32> = parents.map(Pid::as_raw_pid).collect();
            let count = found.len();
            found.extend(rest.extract_if(.., |it| parents.contains(&Pid::as_raw(it.parent))));
            if found.len() == count {
                return found.iter().map(|it| it.pid).collect();
            }
        }
    }

    fn is_marked(&self, pid: Pid) -> bool {
        self.0.as_ref().is_some_and(|mark| {
            let variables = entry(pid).environment().unwrap_or_default();
            variables.split(|byte| *byte == 0).any(|it| it == mark)
        })
    }

    #[expect(clippy::disallowed_methods, reason = "only a child's exit is an event")]
    fn kill_found(&self) {
        let kill = |pid: &Pid| kill_process(*pid, Signal::KILL).is_ok();
        // One search can miss a process that is just forking or starting a program.
        for _ in 0..2 {
            std::thread::sleep(EXIT_POLL);
            while self.find().into_iter().filter(kill).count() > 0 {
                std::thread::sleep(EXIT_POLL);
            }
        }
    }
}

impl Drop for Descendants {
    fn drop(&mut self) {
        if IS_PORTABLE {
            self.kill_found();
        }
        let me = Some(getpid());
        // Each child that dies leaves its own children to this process.
        loop {
            for child in processes().filter(|status| status.parent == me) {
                kill_process(child.pid, Signal::KILL).ok();
            }
            match wait(WaitOptions::empty()) {
                Ok(_) | Err(Errno::INTR) => {}
                Err(_) => return,
            }
        }
    }
}

fn processes() -> impl Iterator<Item = Status> {
    Entry::all()
        .into_iter()
        .filter_map(|pid| entry(pid).status())
}

fn entry(pid: Pid) -> Entry {
    Entry::new(pid.as_raw_pid().cast_unsigned())
}
