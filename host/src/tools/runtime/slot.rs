//! One tool's place: the file as it lies there, the version that runs, and how both are told.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use apex_core::ids::SessionId;
use apex_core::model::meta::Grant;
use apex_core::protocol::v2::{ToolInfo, ToolLoad};
use tokio::sync::watch;
use tokio::task::JoinHandle;
use tokio::time::Instant;

use super::filter;
use super::loader::Loaded;
use super::replica::Backlog;
use super::status::{Doing, Status};
use crate::tools::log::ToolLog;
use crate::tools::packages::manifest::{Manifest, Want, digest};
use crate::tools::packages::watch::Contents;
use crate::tools::permissions::grants::{Extent, Rights, Standing};
use crate::tools::permissions::prompt;

/// A tool's place in a plugin directory.
pub(super) struct Slot {
    /// The component's path.
    pub(super) path: PathBuf,
    /// Its name: the file's, without the ending.
    pub(super) name: Arc<str>,
    /// Which directory it is in; the first one wins.
    pub(super) rank: usize,
    /// Its log, which goes on over all versions.
    pub(super) log: Arc<ToolLog>,
    /// What lies there now.
    pub(super) file: FileState,
    /// How many times the file changed; a compilation of an older state is of no use.
    pub(super) generation: u64,
    /// How what lies there stands with the user.
    pub(super) standing: Standing,
    /// What runs, which may be an older version.
    pub(super) running: Option<Running>,
}

/// What lies at a tool's path.
pub(super) enum FileState {
    /// It cannot be a tool, for this reason.
    Invalid {
        /// Why.
        why: String,
        /// Of the component if it could be read.
        sha256: String,
    },
    /// It is being compiled.
    Compiling(Offer),
    /// It can run.
    Ready(Offer, Arc<Loaded>),
    /// Two apexd in a row died while it was starting.
    Held(Offer, Arc<[u8]>),
    /// It ran, and ended so soon that the version before took its place again.
    Withdrawn {
        /// What it offers.
        offer: Offer,
        /// The component.
        loaded: Arc<Loaded>,
        /// How it ended.
        why: String,
    },
    /// It follows no session: commands run it.
    Filter {
        /// What it asks for, if it does.
        offer: Option<Offer>,
        /// Of the component, in hex.
        sha256: String,
    },
}

/// A component with a good manifest: what the user can grant.
#[derive(Clone)]
pub(super) struct Offer {
    /// Of the component, in hex.
    pub(super) sha256: String,
    /// The manifest's text, by which a change is told.
    pub(super) text: String,
    /// The manifest.
    pub(super) manifest: Manifest,
}

impl FileState {
    /// Returns a filter as it is listed; none for any other file.
    pub(super) fn of_filter(path: &Path, contents: &Result<Contents, String>) -> Option<Self> {
        let found = contents.as_ref().ok()?;
        if !filter::is_filter(&found.bytes) {
            return None;
        }
        let sha256 = found.sha256.clone();
        let offer = match Offer::of(contents) {
            Ok(offer) => Some(offer).filter(|offer| !offer.manifest.wants.is_empty()),
            // It needs none.
            Err(_) if !path.with_extension("toml").exists() => None,
            Err(why) => return Some(Self::Invalid { why, sha256 }),
        };
        Some(Self::Filter { offer, sha256 })
    }
}

impl Offer {
    /// Returns what a file offers.
    ///
    /// # Errors
    /// Why it is no tool.
    pub(super) fn of(contents: &Result<Contents, String>) -> Result<Self, String> {
        let contents = contents.as_ref().map_err(Clone::clone)?;
        let text = contents.manifest.clone()?;
        let manifest =
            Manifest::parse(&text).map_err(|error| format!("invalid manifest: {error}"))?;
        Ok(Self {
            sha256: contents.sha256.clone(),
            text,
            manifest,
        })
    }

    /// Returns whether it is the same version.
    pub(super) fn is_same(&self, other: &Self) -> bool {
        self.sha256 == other.sha256 && self.text == other.text
    }
}

/// A version that runs.
pub(super) struct Running {
    /// Which.
    pub(super) offer: Offer,
    /// The component.
    pub(super) loaded: Arc<Loaded>,
    /// What it may do.
    pub(super) rights: Rights,
    /// Its actors.
    pub(super) seats: BTreeMap<SessionId, Seat>,
    /// What it took the place of, and until when that comes back if this one ends.
    pub(super) before: Option<(Version, Instant)>,
}

/// What is needed to let a version run.
#[derive(Clone)]
pub(super) struct Version {
    /// Which.
    pub(super) offer: Offer,
    /// The component.
    pub(super) loaded: Arc<Loaded>,
    /// What it may do.
    pub(super) rights: Rights,
}

impl Running {
    /// Returns whether it was given up nowhere.
    pub(super) fn serves(&self) -> bool {
        let mut seats = self.seats.values();
        seats.all(|seat| seat.status.words().0 != Doing::Failed)
    }

    /// Returns what is needed to let it run again.
    pub(super) fn version(&self) -> Version {
        Version {
            offer: self.offer.clone(),
            loaded: Arc::clone(&self.loaded),
            rights: self.rights.clone(),
        }
    }
}

/// An actor's task. It ends with what the tool knew.
pub(super) type SeatTask = JoinHandle<Option<Vec<u8>>>;

/// One tool's seat in one session.
pub(super) struct Seat {
    /// What it has not been told.
    pub(super) backlog: Arc<Backlog>,
    /// How it does.
    pub(super) status: Arc<Status>,
    /// Tells it to leave.
    pub(super) leave: watch::Sender<bool>,
    /// Its task, which gives what the tool knew.
    pub(super) task: SeatTask,
}

impl Seat {
    /// Tells the actor to leave; returns its task.
    pub(super) fn dismiss(self) -> SeatTask {
        self.leave.send_replace(true);
        self.task
    }
}

impl Slot {
    /// Returns what could be granted.
    pub(super) const fn offer(&self) -> Option<&Offer> {
        match &self.file {
            FileState::Invalid { .. } => None,
            FileState::Filter { offer, .. } => offer.as_ref(),
            FileState::Compiling(offer)
            | FileState::Ready(offer, _)
            | FileState::Held(offer, _)
            | FileState::Withdrawn { offer, .. } => Some(offer),
        }
    }

    /// Takes the actors of the running version away; returns their tasks by session.
    pub(super) fn dismiss(&mut self) -> BTreeMap<SessionId, SeatTask> {
        let running = self.running.take();
        let seats = running.map(|running| running.seats).unwrap_or_default();
        seats
            .into_iter()
            .map(|(session, seat)| (session, seat.dismiss()))
            .collect()
    }

    /// Returns the tool as it is listed.
    pub(super) fn info(&self) -> ToolInfo {
        let running = self.running.as_ref();
        let offer = running
            .map(|running| &running.offer)
            .or_else(|| self.offer());
        let (state, note) = self.words();
        let seats = || running.into_iter().flat_map(|running| &running.seats);
        let sum = |of: fn(&Status) -> &AtomicU64| {
            seats()
                .map(|(_, seat)| of(&seat.status).load(Ordering::Relaxed))
                .sum()
        };
        let sha256 = match (&self.file, offer) {
            (_, Some(offer)) => &offer.sha256,
            (FileState::Invalid { sha256, .. } | FileState::Filter { sha256, .. }, None) => sha256,
            (_, None) => "",
        };
        ToolInfo {
            name: self.name.to_string(),
            id: offer
                .map(|offer| offer.manifest.id.clone())
                .unwrap_or_default(),
            path: self.path.display().to_string(),
            sha256: sha256.to_owned(),
            state: state.to_owned(),
            note,
            restarts: sum(|status| &status.restarts),
            calls: sum(|status| &status.calls),
            entries: sum(|status| &status.entries),
            memory_len: sum(|status| &*status.memory_len),
            attachments: seats()
                .filter_map(|(session, seat)| {
                    let cursor = seat.status.cursor.load(Ordering::Relaxed);
                    Some((*session, seat.status.attachment()?, cursor))
                })
                .collect(),
        }
    }

    /// Returns what the tool uses.
    pub(super) fn load(&self) -> ToolLoad {
        let info = self.info();
        let seats = || {
            self.running
                .iter()
                .flat_map(|running| running.seats.values())
        };
        let busy = seats().map(|seat| seat.status.busy_ns.load(Ordering::Relaxed));
        ToolLoad {
            name: info.name,
            state: info.state,
            busy_us: busy.sum::<u64>() / 1_000,
            memory_len: info.memory_len,
            queue_count: seats().map(|seat| seat.backlog.count() as u64).sum(),
            calls: info.calls,
            restarts: info.restarts,
        }
    }

    /// Returns what the tool asks for, and what the user said; none for what is no tool.
    pub(super) fn question(&self) -> Option<(String, Grant)> {
        let offer = self.offer()?;
        // It may turn out to be none.
        if matches!(self.file, FileState::Compiling(_)) && self.standing.is_open() {
            return None;
        }
        let wants = offer.manifest.wants.iter();
        let is_asked =
            |want: &&Want| want.is_optional || self.standing != Standing::Answered(Extent::Needed);
        let wants = wants.filter(is_asked).map(prompt::describe);
        let grant = Grant {
            sha256: digest(&offer.sha256),
            wants: wants.collect(),
            is_granted: (!self.standing.is_open()).then(|| self.standing.is_granted()),
        };
        Some((self.name.to_string(), grant))
    }

    /// Returns the state in one word, and what happened and comes next.
    fn words(&self) -> (&'static str, String) {
        match &self.running {
            Some(running) => {
                let seats = running.seats.values().map(|seat| seat.status.words());
                let worst = seats.max_by_key(|(doing, note)| (*doing, !note.is_empty()));
                let (doing, note) = worst.unwrap_or((Doing::Running, String::new()));
                let notes = [note, self.file_note(running)];
                let notes: Vec<String> =
                    notes.into_iter().filter(|note| !note.is_empty()).collect();
                (doing.word(), notes.join("; "))
            }
            None => match &self.file {
                FileState::Invalid { why, .. } => (
                    "invalid",
                    format!("{why}; it is checked again when the file changes"),
                ),
                FileState::Filter { offer, .. }
                    if offer.is_none() || self.standing.is_granted() =>
                {
                    ("filter", filter::usage(&self.name))
                }
                _ if self.standing == Standing::Answered(Extent::None) => {
                    let name = &self.name;
                    ("denied", format!("`apex tool grant {name}` lets it run"))
                }
                _ if !self.standing.is_granted() => ("waiting", self.ask()),
                FileState::Compiling(_) => ("compiling", "starts when it is compiled".to_owned()),
                FileState::Held(..) => {
                    let name = &self.name;
                    let note = format!(
                        "apexd crashed twice while starting this tool; `apex tool reload {name}` \
                         tries again"
                    );
                    ("held", note)
                }
                FileState::Ready(..) | FileState::Filter { .. } | FileState::Withdrawn { .. } => {
                    ("stopped", String::new())
                }
            },
        }
    }

    /// Returns what is to be said of the file beside the version that runs.
    fn file_note(&self, running: &Running) -> String {
        match &self.file {
            FileState::Invalid { why, .. } => {
                format!(
                    "its file has changed and cannot be loaded: {why}; the previous version \
                     keeps running"
                )
            }
            FileState::Compiling(offer) | FileState::Ready(offer, _)
                if !offer.is_same(&running.offer) && !self.standing.is_granted() =>
            {
                format!(
                    "its file has changed; the previous version keeps running; {}",
                    self.ask()
                )
            }
            FileState::Compiling(_) => "its file has changed and is being compiled".to_owned(),
            FileState::Withdrawn { why, .. } => format!(
                "the new version failed at startup ({why}), so the previous one keeps running; \
                 `apex tool reload {}` tries the new one again",
                self.name
            ),
            FileState::Ready(..) if self.standing == Standing::GrantedDev => {
                format!(
                    "granted for development: any component at {}",
                    self.path.display()
                )
            }
            FileState::Ready(..) | FileState::Held(..) | FileState::Filter { .. } => String::new(),
        }
    }

    /// Returns what the tool asks for and how to grant it.
    fn ask(&self) -> String {
        let why = match self.standing {
            Standing::Changed => "the tool or its permissions changed since the grant; ",
            Standing::Answered(_) | Standing::GrantedDev | Standing::Unknown => "",
        };
        let wants = self
            .offer()
            .map(|offer| offer.manifest.wants.as_slice())
            .unwrap_or_default();
        let mut caps: Vec<&str> = wants.iter().map(|want| want.cap.name()).collect();
        caps.dedup();
        let name = &self.name;
        let wants = if caps.is_empty() {
            "it requests no permissions".to_owned()
        } else {
            let caps = caps.join(", ");
            format!("it asks for {caps}, and `apex tool wants {name}` says why")
        };
        format!("{why}{wants}; `apex tool grant {name}` lets it run")
    }
}
