//! The clipboard of the user's desktop, by the programs that Wayland, X11 and macOS have for it.
//!
//! Where there are none, over ssh for instance, the terminal is asked for the same. A program that
//! refuses, because the desktop it was meant for is gone, is not tried again.

use std::env;
use std::ffi::OsStr;
use std::io;
use std::path::Path;
use std::process::Stdio;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use apex_replica::timeouts::Deadline;
use tokio::io::AsyncWriteExt as _;
use tokio::process::Command;
use tokio::sync::mpsc::{UnboundedReceiver, UnboundedSender, unbounded_channel};
use tokio::task::JoinHandle;

/// How long such a program may take, in milliseconds.
const PROGRAM_MS: u64 = 2000;

/// What a desktop does with a text.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Place {
    /// What was copied: another program pastes it.
    Clipboard,
    /// What is selected: the middle button of other programs pastes it.
    Selection,
}

/// The programs of one desktop, as words.
#[derive(Debug)]
struct Programs {
    /// Is set where there is such a desktop; none where the system has no other.
    variable: Option<&'static str>,
    copy: &'static str,
    select: Option<&'static str>,
    paste: &'static str,
}

const PROGRAMS: [Programs; 4] = [
    Programs {
        variable: Some("WAYLAND_DISPLAY"),
        copy: "wl-copy --type text/plain;charset=utf-8",
        select: Some("wl-copy --primary --type text/plain;charset=utf-8"),
        paste: "wl-paste --no-newline --type text",
    },
    Programs {
        variable: Some("DISPLAY"),
        copy: "xclip -in -selection clipboard",
        select: Some("xclip -in -selection primary"),
        paste: "xclip -out -selection clipboard",
    },
    Programs {
        variable: Some("DISPLAY"),
        copy: "xsel --input --clipboard",
        select: Some("xsel --input --primary"),
        paste: "xsel --output --clipboard",
    },
    Programs {
        variable: None,
        copy: "pbcopy",
        select: None,
        paste: "pbpaste",
    },
];

/// What became of a wish.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Told {
    /// This is on the clipboard.
    Holds(String),
    /// This could not be put there.
    Refused(String),
}

/// The desktop, as far as it has a clipboard.
#[derive(Debug)]
pub struct Desktop {
    programs: Option<&'static Programs>,
    tell: UnboundedSender<Told>,
    told: UnboundedReceiver<Told>,
    /// The latest task. Each waits for the one before it, so that a paste sees the preceding copy.
    last_task: Mutex<Option<JoinHandle<()>>>,
    /// Counts copies and reads. A read reports its result only if it is still the latest.
    serial: Arc<AtomicU64>,
    /// Counts copies. Only the latest reports a refusal, which sends its text to the terminal.
    copy_serial: Arc<AtomicU64>,
}

impl Desktop {
    /// Finds the programs for the desktop that this process belongs to.
    #[must_use]
    pub fn find() -> Self {
        let (tell, told) = unbounded_channel();
        let path = env::var_os("PATH").unwrap_or_default();
        let has = |variable: &str| env::var_os(variable).is_some_and(|value| !value.is_empty());
        Self {
            programs: find(has, &path),
            tell,
            told,
            last_task: Mutex::default(),
            serial: Arc::default(),
            copy_serial: Arc::default(),
        }
    }

    /// Returns the name of the program that copies to the clipboard, if one was found.
    pub fn copy_program(&self) -> Option<&'static str> {
        self.programs?.copy.split(' ').next()
    }

    /// Lets the desktop have a text. Returns whether it has programs for that; one that refuses
    /// the clipboard is told of by [`Self::hear`].
    pub fn take(&self, place: Place, text: &str) -> bool {
        let Some(programs) = self.programs else {
            return false;
        };
        let words = match place {
            Place::Clipboard => Some(programs.copy),
            Place::Selection => programs.select,
        };
        let Some(words) = words else { return true };
        let (tell, text) = (self.tell.clone(), text.to_owned());
        if place == Place::Clipboard {
            self.serial.fetch_add(1, Ordering::Relaxed);
            self.copy_serial.fetch_add(1, Ordering::Relaxed);
        }
        let serial = Arc::clone(&self.copy_serial);
        let own = serial.load(Ordering::Relaxed);
        self.enqueue(async move {
            let is_taken = in_time(give(words, &text)).await.is_ok();
            if !is_taken && place == Place::Clipboard && serial.load(Ordering::Relaxed) == own {
                // Nobody listens any more once the screen ends.
                let _ended = tell.send(Told::Refused(text));
            }
        });
        true
    }

    /// Asks what is on the clipboard, which [`Self::hear`] tells. Returns whether the desktop has a
    /// program for that.
    pub fn ask(&self) -> bool {
        let Some(programs) = self.programs else {
            return false;
        };
        let tell = self.tell.clone();
        let serial = Arc::clone(&self.serial);
        let own = serial.fetch_add(1, Ordering::Relaxed) + 1;
        self.enqueue(async move {
            // An empty clipboard is an error to most of them.
            let text = in_time(output(programs.paste)).await.unwrap_or_default();
            if serial.load(Ordering::Relaxed) == own {
                let _ended = tell.send(Told::Holds(text));
            }
        });
        true
    }

    fn enqueue(&self, work: impl Future<Output = ()> + Send + 'static) {
        let mut last = self
            .last_task
            .lock()
            .unwrap_or_else(PoisonError::into_inner);
        let previous = last.take();
        *last = Some(tokio::spawn(async move {
            if let Some(previous) = previous {
                drop(previous.await);
            }
            work.await;
        }));
    }

    /// Waits for what became of a wish.
    pub async fn hear(&mut self) -> Told {
        let Some(told) = self.told.recv().await else {
            // The other end is ours, too.
            return std::future::pending().await;
        };
        if matches!(told, Told::Refused(_)) {
            self.programs = None;
        } else if self.programs.is_none() {
            // After a failed copy, the desktop has older text than the UI.
            return Told::Holds(String::new());
        }
        told
    }
}

/// Returns the first programs whose desktop is there, and which are.
fn find(has: impl Fn(&str) -> bool, path: &OsStr) -> Option<&'static Programs> {
    let is_there = |words: &str| {
        let name = words.split(' ').next().unwrap_or_default();
        env::split_paths(path).any(|folder: std::path::PathBuf| is_program(&folder.join(name)))
    };
    let mut usable = PROGRAMS
        .iter()
        .filter(|programs| programs.variable.is_none_or(&has) && is_there(programs.copy));
    if !cfg!(target_os = "macos") {
        usable.next()
    } else if has("SSH_CONNECTION") {
        // The user is not at this Mac.
        usable.find(|programs| programs.variable.is_some())
    } else {
        // XQuartz sets `DISPLAY` for every program.
        usable.min_by_key(|programs| programs.variable.is_some())
    }
}

fn is_program(path: &Path) -> bool {
    path.is_file()
}

async fn in_time<T>(work: impl Future<Output = io::Result<T>>) -> io::Result<T> {
    let limit = Duration::from_millis(Deadline::Answer.scale(PROGRAM_MS));
    tokio::time::timeout(limit, work).await?
}

fn command(words: &str) -> Command {
    let mut words = words.split(' ');
    let mut command = Command::new(words.next().unwrap_or_default());
    command.args(words).kill_on_drop(true);
    if cfg!(target_os = "macos") {
        // pbcopy and pbpaste take their encoding from the locale.
        command.env("LC_ALL", "en_US.UTF-8");
    }
    command.stdin(Stdio::null()).stderr(Stdio::null());
    command
}

/// Lets a program read a text. It may go on in the background, to hand it out.
async fn give(words: &str, text: &str) -> io::Result<()> {
    let mut command = command(words);
    let mut child = command
        .stdin(Stdio::piped())
        .stdout(Stdio::null())
        .spawn()?;
    if let Some(mut input) = child.stdin.take() {
        input.write_all(text.as_bytes()).await?;
    }
    let status = child.wait().await?;
    let refused = || io::Error::other(format!("{words}: {status}"));
    status.success().then_some(()).ok_or_else(refused)
}

/// Returns the text that a program prints.
async fn output(words: &str) -> io::Result<String> {
    let output = command(words).output().await?;
    if !output.status.success() {
        return Err(io::Error::other(format!("{words}: {}", output.status)));
    }
    String::from_utf8(output.stdout).map_err(io::Error::other)
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::*;
    use crate::link::scratch::Scratch;

    #[tokio::test]
    async fn a_refused_copy_is_dropped_if_there_is_a_newer_one() {
        let mut desktop = Desktop::find();
        desktop.programs = Some(&Programs {
            variable: None,
            copy: "false",
            select: None,
            paste: "false",
        });
        assert!(desktop.take(Place::Clipboard, "old"));
        assert!(desktop.take(Place::Clipboard, "new"));
        assert_eq!(desktop.hear().await, Told::Refused("new".into()));
    }

    #[test]
    fn the_programs_are_those_of_the_desktop_that_is_there() {
        let scratch = Scratch::new();
        let path = scratch.path().as_os_str();
        let found = |variables: &[&str]| {
            let programs = find(|name| variables.contains(&name), path);
            programs.map(|programs| programs.copy.split(' ').next().unwrap())
        };
        assert_eq!(found(&["DISPLAY", "WAYLAND_DISPLAY"]), None);
        for name in ["xsel", "wl-copy"] {
            fs::write(scratch.path().join(name), "").unwrap();
        }
        assert_eq!(found(&["DISPLAY", "WAYLAND_DISPLAY"]), Some("wl-copy"));
        assert_eq!(found(&["DISPLAY"]), Some("xsel"));
        assert_eq!(found(&[]), None, "no desktop, as over ssh");
    }
}
