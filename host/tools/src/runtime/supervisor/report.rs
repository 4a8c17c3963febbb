//! Describes a tool to the user.

use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use apex_config::keys::KeyName;
use apex_replica::model::card::PermissionRequest;
use apex_replica::model::tool::ToolRole;
use apex_replica::protocol::{RunState, ToolInfo, ToolLoad};
use apex_replica::settings::roles::KeyRank;

use super::accepted::Progress;
use super::catalog::{Catalog, FileState, Seat, Slot};
use super::packages::with_remedy;
use super::runner::{Runner, Running};
use crate::limits;
use crate::log::visible;
use crate::packages::filters;
use crate::packages::package::Package;
use crate::packages::request::{self, Request};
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
                    let delivered = actor.status.cursor.load(Ordering::Relaxed);
                    let cursor = delivered + actor.backlog.ignored_count() as u64;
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

    /// Returns whether sessions should ask the user about it.
    pub(super) fn awaits_answer(&self) -> bool {
        // A file that is being compiled may yet turn out to be invalid.
        self.slot.status.is_open() && !matches!(self.slot.file, FileState::Compiling(_))
    }

    /// Returns what the user is shown before they answer.
    pub(super) fn permission_request(
        &self,
        grants_path: &Path,
        all: impl Iterator<Item = Self>,
    ) -> Option<PermissionRequest> {
        let package = self.slot.package()?;
        let request = self.request(grants_path)?;
        let clashes = self.clashes(all);

        let has_required = self.slot.status == GrantStatus::Answered(Extent::Needed);
        let is_lacking = |want: &&Permission| want.is_optional || !has_required;
        let wants = Vec::from_iter(package.manifest.wants.iter().filter(is_lacking));
        let optional_count = wants.iter().filter(|want| want.is_optional).count();

        let running = self.running.map(|it| &it.version.package);
        let in_use = running.or_else(|| Some(&self.slot.accepted.as_ref()?.package));
        let is_older_running = in_use.is_some_and(|it| it != package);
        let data = package.manifest.data.describe();
        let has_changed = is_older_running || self.slot.status == GrantStatus::Changed;
        Some(PermissionRequest {
            terms: request::terms(package, &[request.claims(), clashes.clone()].concat()),
            details: [request.details(), clashes].concat(),
            is_divisible: (1..wants.len()).contains(&optional_count),
            permissions: [data, prompt::describe_all(wants, |want| request.mark(want))].concat(),
            is_older_running,
            is_being_edited: has_changed && request::is_handmade(package, &self.slot.path),
        })
    }

    /// Says why its file cannot run, and whether an earlier version does.
    pub(super) fn fault(&self) -> Option<String> {
        let (FileState::Invalid { why, .. } | FileState::RolledBack { why, .. }) = &self.slot.file
        else {
            return None;
        };

        // The folder would push the line and the error off the screen.
        let path = &self.slot.path;
        let why = why.replace(
            &*path.to_string_lossy(),
            &path.file_name()?.to_string_lossy(),
        );
        let why = visible(&why, limits::LOG_LINE_LEN_MAX);
        Some(match self.running {
            Some(_) => format!("{why}; its previous version keeps running"),
            None => why,
        })
    }

    /// Returns the state, and what happened and comes next.
    fn state(&self) -> (RunState, String) {
        match self.slot.progress() {
            Progress::Installing(step) => return (RunState::Installing, step),
            Progress::Failed(why) => {
                return (RunState::Incomplete, with_remedy(&self.slot.name, &why));
            }
            Progress::Ready | Progress::Installed => {}
        }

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
                FileState::Data(_) => (RunState::Ready, "it has only data".into()),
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
            FileState::Idle(source)
                if !self.slot.status.is_granted() && source.package != running.version.package =>
            {
                format!(
                    "its file has changed; the previous version keeps running; {}",
                    self.advice()
                )
            }
            FileState::Data(_)
            | FileState::Idle(_)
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
        let has_data = self
            .slot
            .package()
            .is_some_and(|it| !it.manifest.data.is_empty());
        let wants = if has_data {
            format!("`apex tool wants {name}` says what it would do")
        } else if caps.is_empty() {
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
