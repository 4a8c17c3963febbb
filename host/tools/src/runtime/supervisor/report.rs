//! Describes a tool to the user.

use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use apex_config::keys::KeyName;
use apex_replica::model::meta::Grant;
use apex_replica::model::records;
use apex_replica::model::tool::ToolRole;
use apex_replica::protocol::{RunState, ToolInfo, ToolLoad};
use apex_replica::settings::roles::KeyRank;

use super::catalog::{Catalog, FileState, Seat, Slot};
use super::runner::{Runner, Running};
use crate::hash::digest;
use crate::limits;
use crate::log::visible;
use crate::packages::filters;
use crate::packages::package::Package;
use crate::packages::request::Request;
use crate::packages::strays::Stray;
use crate::permissions::capability::Permission;
use crate::permissions::grants::{Extent, GrantStatus};
use crate::permissions::prompt;
use crate::runtime::status::{Phase, Status};

/// A tool's file, and the version that runs, which may be older.
pub(super) struct Report<'a> {
    pub(super) slot: &'a Slot,
    pub(super) running: Option<&'a Running>,
}

pub(super) struct Question {
    pub(super) tool: String,
    pub(super) grant: Grant,
    /// The setting that describes the tool while the question is open.
    pub(super) details: Option<(String, String)>,
}

impl<'a> Report<'a> {
    /// Returns all tools in the order of [`Catalog::slots`].
    pub(super) fn all(catalog: &'a Catalog, runner: &'a Runner) -> impl Iterator<Item = Self> {
        catalog.slots().into_iter().map(|slot| Self {
            slot,
            running: runner.get(&slot.path),
        })
    }

    /// Returns the running version, or else the file's.
    pub(super) fn current(&self) -> Option<&'a Arc<Package>> {
        let running = self.running.map(|running| &running.version.package);
        running.or_else(|| self.slot.package())
    }

    pub(super) fn is_enabled(&self) -> bool {
        self.running.is_some() || self.slot.status.is_granted()
    }

    /// Describes the name and each key that another tool also has.
    pub(super) fn clashes(&self, all: impl Iterator<Item = Self>) -> Vec<String> {
        let own = self
            .slot
            .package()
            .into_iter()
            .flat_map(|it| &it.manifest.keys);
        let mut lines = Vec::new();
        if self.slot.seat == Seat::Candidate {
            lines.push(format!(
                "it replaces the bundled {} while it is granted",
                self.slot.name
            ));
        }
        for other in all.filter(|it| it.is_enabled() && it.slot.name != self.slot.name) {
            for (key, _) in own.clone().filter(|(key, line)| other.contests(key, line)) {
                let (_, winner) = self.rank().min(other.rank());
                let name = &other.slot.name;
                lines.push(format!(
                    "{name} also has the key {key}, and {winner} gets it; use keys.toml"
                ));
            }
        }
        lines
    }

    /// Tools can share the key for a role's command, which goes to whichever has the role.
    fn contests(&self, key: &str, line: &str) -> bool {
        let mut keys = self.current().into_iter().flat_map(|it| &it.manifest.keys);
        let is_shared = |own: &str| own == line && ToolRole::of_command(line).is_some();
        keys.any(|(name, own)| KeyName::parse(name) == KeyName::parse(key) && !is_shared(own))
    }

    /// UIs give a key to the tool with the lowest rank.
    fn rank(&self) -> (KeyRank, &'a str) {
        let is_bundled = self
            .current()
            .is_some_and(|it| it.is_bundled(&self.slot.path));
        let has_roles = self
            .current()
            .is_some_and(|it| !it.manifest.roles.is_empty());
        (KeyRank::new(is_bundled, has_roles), &self.slot.name)
    }

    /// Returns the row of `apex tools`.
    pub(super) fn row(&self, all: impl Iterator<Item = Self>) -> ToolInfo {
        let info = self.info();
        let note = Some(info.note).filter(|it| !it.is_empty());
        let notes: Vec<_> = note.into_iter().chain(self.clashes(all)).collect();
        ToolInfo {
            note: notes.join("; "),
            ..info
        }
    }

    pub(super) fn info(&self) -> ToolInfo {
        let running = self.running;
        let package = self.current();
        let (state, note) = self.state();
        let actors = || running.into_iter().flat_map(|running| &running.actors);
        let sum = |of: fn(&Status) -> &AtomicU64| {
            actors()
                .map(|(_, actor)| of(&actor.status).load(Ordering::Relaxed))
                .sum()
        };
        let sha256 = match (&self.slot.file, package) {
            (_, Some(package)) => &package.sha256,
            (FileState::Invalid { sha256, .. } | FileState::Filter { sha256, .. }, None) => sha256,
            (_, None) => "",
        };
        ToolInfo {
            name: self.slot.name.to_string(),
            id: package
                .map(|package| package.manifest.id.clone())
                .unwrap_or_default(),
            path: self.slot.path.display().to_string(),
            sha256: sha256.to_owned(),
            state,
            roles: Vec::new(),
            note,
            restarts: sum(|status| &status.restarts),
            calls: sum(|status| &status.calls),
            entries: sum(|status| &status.entries),
            memory_len: sum(|status| &*status.memory_len),
            attachments: actors()
                .filter_map(|(session, actor)| {
                    let cursor = actor.status.cursor.load(Ordering::Relaxed);
                    Some((*session, *actor.status.attachment.get()?, cursor))
                })
                .collect(),
        }
    }

    /// Returns its resource usage.
    pub(super) fn load(&self) -> ToolLoad {
        let info = self.info();
        let actors = || {
            self.running
                .iter()
                .flat_map(|running| running.actors.values())
        };
        let busy = actors().map(|actor| actor.status.busy_ns.load(Ordering::Relaxed));
        ToolLoad {
            name: info.name,
            state: info.state,
            busy_us: busy.sum::<u64>() / 1_000,
            memory_len: info.memory_len,
            queue_count: actors().map(|actor| actor.backlog.count() as u64).sum(),
            calls: info.calls,
            restarts: info.restarts,
        }
    }

    /// Returns the request of the file's version.
    pub(super) fn request(&self, grants_path: &Path) -> Option<Request<'a>> {
        let running = self.running.map(|it| &it.version.package.manifest);
        let (package, path) = (self.slot.package()?, &self.slot.path);
        Some(Request::new(package, path, grants_path, running))
    }

    /// Returns the permission request that sessions show, or its answer.
    pub(super) fn question(
        &self,
        grants_path: &Path,
        all: impl Iterator<Item = Self>,
    ) -> Option<Question> {
        let (package, status) = (self.slot.package()?, self.slot.status);
        // The file may yet turn out to be invalid.
        if matches!(self.slot.file, FileState::Compiling(_)) && status.is_open() {
            return None;
        }
        let request = status
            .is_open()
            .then(|| self.request(grants_path))
            .flatten();
        let is_asked = |want: &&Permission| {
            want.is_optional || status != GrantStatus::Answered(Extent::Needed)
        };
        let mark = |want: &Permission| request.as_ref().map_or("", |it| it.mark(want));
        let wants = package.manifest.wants.iter().filter(is_asked);
        let grant = Grant {
            sha256: digest(&package.sha256),
            wants: prompt::describe_all(wants, mark),
            is_granted: (!status.is_open()).then(|| status.is_granted()),
        };
        let record = records::GRANT_DETAILS.at(&self.slot.name);
        Some(Question {
            tool: self.slot.name.to_string(),
            grant,
            details: request
                .map(|it| record.entry(&[it.details(), self.clashes(all)].concat().join("\n"))),
        })
    }

    /// Returns the state, and what happened and comes next.
    fn state(&self) -> (RunState, String) {
        match self.running {
            Some(Running {
                version, actors, ..
            }) if actors.is_empty() && !version.package.manifest.languages.is_empty() => {
                idle(&version.package)
            }
            Some(running) if running.is_suspended() => {
                (RunState::Asleep, "asleep until a project is used".into())
            }
            Some(running) => {
                let actors = running.actors.values().map(|actor| actor.status.phase());
                let worst = actors.max_by_key(|(phase, note)| (*phase, !note.is_empty()));
                let (phase, note) = worst.unwrap_or((Phase::Running, String::new()));
                let notes = [note, self.file_note(running)];
                let notes: Vec<String> =
                    notes.into_iter().filter(|note| !note.is_empty()).collect();
                (phase.state(), notes.join("; "))
            }
            None => match &self.slot.file {
                FileState::Invalid { why, .. } => (
                    RunState::Invalid,
                    format!("{why}; it is checked again when the file changes"),
                ),
                FileState::Filter { package, .. }
                    if package.is_none() || self.slot.status.is_granted() =>
                {
                    (RunState::Filter, filters::usage(&self.slot.name))
                }
                _ if self.slot.status == GrantStatus::Answered(Extent::None) => {
                    let name = &self.slot.name;
                    (
                        RunState::Denied,
                        format!("`apex tool grant {name}` lets it run"),
                    )
                }
                _ if !self.slot.status.is_granted() => (RunState::Waiting, self.advice()),
                FileState::Idle(source) => idle(&source.package),
                FileState::Compiling(_) => {
                    (RunState::Compiling, "starts when it is compiled".to_owned())
                }
                FileState::Held(..) => {
                    let name = &self.slot.name;
                    let note = format!(
                        "apexd crashed twice while starting this tool; `apex tool reload {name}` \
                         tries again"
                    );
                    (RunState::Held, note)
                }
                FileState::Ready(..) | FileState::Filter { .. } | FileState::RolledBack { .. } => {
                    (RunState::Stopped, String::new())
                }
            },
        }
    }

    /// Describes how the file differs from the running version.
    fn file_note(&self, running: &Running) -> String {
        match &self.slot.file {
            FileState::Invalid { why, .. } => {
                format!(
                    "its file has changed and cannot be loaded: {why}; the previous version \
                     keeps running"
                )
            }
            FileState::Compiling(package) | FileState::Ready(package, _)
                if *package != running.version.package && !self.slot.status.is_granted() =>
            {
                format!(
                    "its file has changed; the previous version keeps running; {}",
                    self.advice()
                )
            }
            FileState::Compiling(_) => "its file has changed and is being compiled".to_owned(),
            FileState::RolledBack { why, .. } => format!(
                "the new version failed at startup ({why}), so the previous one keeps running; \
                 `apex tool reload {}` tries the new one again",
                self.slot.name
            ),
            FileState::Ready(package, _)
                if let Some((sha256, why)) = &self.slot.restored
                    && *sha256 == package.sha256 =>
            {
                format!("an update failed at startup ({why}), so this version was restored")
            }
            FileState::Ready(..) if self.slot.status == GrantStatus::GrantedDev => {
                format!(
                    "granted for development: any component at {}",
                    self.slot.path.display()
                )
            }
            FileState::Idle(_)
            | FileState::Ready(..)
            | FileState::Held(..)
            | FileState::Filter { .. } => String::new(),
        }
    }

    /// Returns what the tool asks for and how to grant it.
    fn advice(&self) -> String {
        let why = match self.slot.status {
            GrantStatus::Changed => "the tool or its permissions changed since the grant; ",
            GrantStatus::Answered(_) | GrantStatus::GrantedDev | GrantStatus::Unknown => "",
        };
        let wants = self
            .slot
            .package()
            .map(|package| package.manifest.wants.as_slice())
            .unwrap_or_default();
        let mut caps: Vec<&str> = wants.iter().map(|want| want.cap.name()).collect();
        caps.dedup();
        let name = &self.slot.name;
        let wants = if caps.is_empty() {
            "it requests no permissions".to_owned()
        } else {
            let caps = caps.join(", ");
            format!("it asks for {caps}, and `apex tool wants {name}` says why")
        };
        format!("{why}{wants}; `apex tool grant {name}` lets it run")
    }
}

pub(super) fn stray_row(stray: &Stray) -> ToolInfo {
    let shown = |text: &str| visible(text, limits::LOG_LINE_LEN_MAX);
    let name = stray.path.file_name().unwrap_or_default().display();
    // Without the slash, a folder could be taken for the tool of its name.
    let slash = if stray.path.is_dir() { "/" } else { "" };
    ToolInfo {
        name: shown(&format!("{name}{slash}")),
        id: String::new(),
        path: shown(&stray.path.to_string_lossy()),
        sha256: String::new(),
        state: RunState::Ignored,
        note: shown(&stray.advice),
        roles: Vec::new(),
        restarts: 0,
        calls: 0,
        entries: 0,
        memory_len: 0,
        attachments: Vec::new(),
    }
}

fn idle(package: &Package) -> (RunState, String) {
    let languages = package.manifest.languages.join(" or ");
    (
        RunState::Idle,
        format!("starts when a file in {languages} is shown"),
    )
}
