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
/// The portable layer cannot adopt orphans. It finds only those with a known group or variable.
#[derive(Debug)]
pub struct Descendants {
    /// As `NAME=value`.
    variable: Option<Vec<u8>>,
    groups: Vec<i32>,
}

impl Descendants {
    /// The variable that [`Self::spawn`] sets. It must not reach unrelated processes.
    pub const MARK: &str = "APEX_REAPER";

    /// Makes this process the parent of orphans, so that none can escape by detaching.
    ///
    /// # Errors
    /// The system does not allow that.
    pub fn adopt() -> io::Result<Self> {
        layer::adopt_orphans()?;
        Ok(Self {
            variable: None,
            groups: Vec::new(),
        })
    }

    /// Starts the only child, in such a way that its orphans can be found.
    pub fn spawn(&mut self, command: &mut Command) -> io::Result<Pid> {
        if IS_PORTABLE {
            let value = uuid::Uuid::new_v4().to_string();
            self.recognize_by(Self::MARK, value.as_ref());
            command.env(Self::MARK, value);
        }
        let child = Pid::from_child(&command.spawn()?);
        self.groups = vec![child.as_raw_pid(), getpid().as_raw_pid()];
        Ok(child)
    }

    /// Names a variable that has this value in all descendants, and nowhere else.
    pub fn recognize_by(&mut self, variable: &str, value: &OsStr) {
        self.variable = Some([variable.as_bytes(), b"=", value.as_bytes()].concat());
    }

    /// Returns the marked processes, and everything below them or below this process.
    fn find(&self) -> Vec<Pid> {
        let others = processes().filter(|it| it.pid != getpid());
        let (mut found, mut rest): (Vec<_>, Vec<_>) = others.partition(|it| self.is_marked(it));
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

    fn is_marked(&self, process: &Status) -> bool {
        self.groups.contains(&process.group)
            || self.variable.as_ref().is_some_and(|mark| {
                let variables = entry(process.pid).environment().unwrap_or_default();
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
