//! The files in the plugin directories: their states, and which versions may run.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::sync::Arc;

use apex_daemon::channels::tool_host::ToolConfig;
use apex_replica::model::bundled_tools;

use super::accepted::{Accepted, Installer, Progress};
use super::compiler::{Compiled, Compiler, Job};
use super::runner::{Plan, Version, conclude_update};
use crate::log::ToolLog;
use crate::packages::diagnosis::NOT_WASM;
use crate::packages::filters::Scripts;
use crate::packages::install::previous::{self, Trial};
use crate::packages::owner::Owner;
use crate::packages::package::{Package, is_plain_filter};
use crate::packages::receipts::Stamp;
use crate::packages::script::is_script;
use crate::packages::supplies::Supplies;
use crate::packages::watch::{Contents, Found};
use crate::permissions::grants::{Applicant as _, GrantStatus, Grants};
use crate::permissions::live::Permissions;
use crate::runtime::actor::Tool;
use crate::runtime::code::{Code, Source};
use crate::runtime::starting::Starts;

/// One path in a plugin directory.
pub(super) struct Slot {
    pub(super) path: PathBuf,
    pub(super) name: Arc<str>,
    /// The index of its directory.
    pub(super) rank: usize,
    pub(super) seat: Seat,
    /// Whether a version of it was started, which keeps running while the file is not granted.
    has_run: bool,
    /// Shared by all versions.
    pub(super) log: Arc<ToolLog>,
    pub(super) file: FileState,
    /// The grant of the file, which can differ from the version that runs.
    pub(super) status: GrantStatus,
    /// Counts changes of the file, to recognize an outdated compilation.
    pub(super) generation: u64,
    /// The hash of the version that was restored after an update, and why the update failed.
    pub(super) restored: Option<(String, String)>,
    /// The version whose data is in use, which may be older than the file.
    pub(super) accepted: Option<Accepted>,
}

/// A file's place among the tools of its name, in the order in which they are listed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Seat {
    /// The user's tool, which replaces the bundled one once it is granted.
    Candidate,
    /// The one that runs, if any does.
    Active,
    /// It comes after another of its kind, and counts as invalid.
    Hidden,
    /// The bundled tool, which returns when the user's goes.
    Replaced,
}

pub(super) enum FileState {
    /// It cannot be loaded, or another tool of its name wins.
    Invalid {
        why: String,
        sha256: String,
    },
    /// It has nothing to run.
    Data(Arc<Package>),
    /// It is not compiled, because no session has shown one of its languages.
    Idle(Source),
    Compiling(Arc<Package>),
    Ready(Arc<Package>, Code),
    /// Two daemons in a row crashed while starting it.
    Held(Source),
    /// It failed so soon that the previous version runs again.
    RolledBack {
        package: Arc<Package>,
        code: Code,
        why: String,
    },
    /// Commands run it. It has a package only if it requests permissions.
    Filter {
        package: Option<Arc<Package>>,
        sha256: String,
    },
}

impl Slot {
    /// Returns the version that the user can grant.
    pub(super) const fn package(&self) -> Option<&Arc<Package>> {
        match &self.file {
            FileState::Invalid { .. } => None,
            FileState::Filter { package, .. } => package.as_ref(),
            FileState::Idle(source) | FileState::Held(source) => Some(&source.package),
            FileState::Data(package)
            | FileState::Compiling(package)
            | FileState::Ready(package, _)
            | FileState::RolledBack { package, .. } => Some(package),
        }
    }

    pub(super) fn progress(&self) -> Progress {
        self.accepted
            .as_ref()
            .map_or(Progress::Ready, Accepted::progress)
    }

    /// Returns whether its grammars cannot be compiled, because they have not been downloaded.
    pub(super) fn lacks_grammars(&self) -> bool {
        let is_idle = matches!(self.file, FileState::Idle(_));
        is_idle && self.accepted.as_ref().is_some_and(|it| !it.has_grammars())
    }

    /// Uses the file's data once that is granted. As with code, an earlier version's stays in use
    /// while the file is invalid or waits for an answer.
    fn accept(&mut self, installer: &Installer) {
        let is_undecided = self.status == GrantStatus::Changed || self.package().is_none();
        let has_data = |package: &Arc<Package>| !package.manifest.data.is_empty();
        let granted = self
            .package()
            .cloned()
            .filter(|it| self.status.is_granted() && has_data(it));
        let Some(package) = granted else {
            self.accepted.take_if(|_| !is_undecided);
            return;
        };
        if self
            .accepted
            .as_ref()
            .is_some_and(|it| it.package == package)
        {
            return;
        }

        match Accepted::new(&self.name, &self.path, Arc::clone(&package), installer) {
            Ok(accepted) => self.accepted = Some(accepted),
            Err(why) => self.reject(why, package.sha256.clone()),
        }
    }

    /// Among tools of one name the lowest wins: the earlier directory, and there the component.
    fn precedence(&self) -> (usize, bool) {
        (self.rank, is_script(&self.path))
    }

    fn read_status(&mut self, grants: Option<&Grants>) {
        self.status = match (grants, self.package()) {
            (Some(grants), Some(package)) => grants.status(&self.path, &**package),
            _ => GrantStatus::Unknown,
        };
    }

    /// Returns whether the user has chosen it over the bundled tool.
    fn replaces_bundled(&self) -> bool {
        match &self.file {
            FileState::Filter { package: None, .. } => {
                bundled_tools::named(&self.name).is_some_and(|it| it.has_common_name)
            }
            FileState::Invalid { .. } => self.has_run,
            _ => self.status.is_granted() || self.has_run && self.status == GrantStatus::Changed,
        }
    }

    fn hide_behind(&mut self, winner: &Path) {
        let why = format!(
            "another tool of this name comes first: {}",
            winner.display()
        );
        let sha256 = self
            .package()
            .map(|it| it.sha256.clone())
            .unwrap_or_default();
        self.replace(FileState::Invalid { why, sha256 });
    }

    fn replace(&mut self, file: FileState) {
        self.generation += 1;
        self.file = file;
    }

    fn reject(&mut self, why: String, sha256: String) {
        self.log.push_host(&format!("cannot load the file: {why}"));
        self.replace(FileState::Invalid { why, sha256 });
    }

    fn compile(&mut self, source: Source, compiler: &Compiler, starts: &Starts) {
        self.replace(FileState::Compiling(Arc::clone(&source.package)));
        let sha256 = source.package.sha256.clone();
        let job = Job {
            name: Arc::clone(&self.name),
            source,
            generation: self.generation,
            len: Stamp::of(&self.path).map_or(0, |it| it.len),
            start: starts.begin(&sha256),
        };
        if let Err(why) = compiler.submit(job) {
            self.reject(why, sha256);
        }
    }

    /// Returns the hash of the installed version to go back to if `package` fails.
    fn previous(&self, package: &Package) -> Option<String> {
        if self.status == GrantStatus::GrantedDev {
            return None;
        }
        previous::sha256_before(&self.path, &package.sha256)
    }

    /// Returns the file's version if it is compiled and granted.
    fn runnable(&self, data_dir: &Path, supplies: &Supplies, grants: &Grants) -> Option<Version> {
        let FileState::Ready(package, code) = &self.file else {
            return None;
        };
        let owner =
            || Owner::new(data_dir, &self.path, Arc::clone(package)).supplied_by(supplies.clone());
        self.status.is_granted().then(|| Version {
            path: self.path.clone(),
            package: Arc::clone(package),
            previous: self.previous(package),
            tool: Tool {
                name: Arc::clone(&self.name),
                code: code.clone(),
                permissions: Permissions::of(&package.wants(&self.path, grants), self.status)
                    .with_advice(is_script(&self.path)),
                log: Arc::clone(&self.log),
                owner: Some(owner().into()),
            },
        })
    }
}

pub(super) struct Catalog {
    slots: BTreeMap<PathBuf, Slot>,
    pub(super) supplies: Supplies,
    compiler: Compiler,
    installer: Installer,
    scripts: Scripts,
    starts: Arc<Starts>,
    grants_path: PathBuf,
    data_dir: PathBuf,
}

impl Catalog {
    pub(super) fn new(
        compiler: Compiler,
        installer: Installer,
        starts: Arc<Starts>,
        config: &ToolConfig,
    ) -> Self {
        Self {
            slots: BTreeMap::new(),
            supplies: Supplies::default(),
            compiler,
            installer,
            scripts: Scripts::new(&config.filters_dir),
            starts,
            grants_path: config.grants_path.clone(),
            data_dir: config.data_dir.clone(),
        }
    }

    pub(super) fn has_name(&self, name: &str) -> bool {
        self.slots.values().any(|slot| &*slot.name == name)
    }

    /// Returns the slots by name and seat, without the bundled tools that are replaced.
    pub(super) fn slots(&self) -> Vec<&Slot> {
        let listed = self.slots.values().filter(|it| it.seat != Seat::Replaced);
        let mut slots: Vec<&Slot> = listed.collect();
        slots.sort_by_key(|slot| (&slot.name, slot.seat, slot.precedence()));
        slots
    }

    pub(super) fn replaced(&self) -> impl Iterator<Item = &Slot> {
        self.slots
            .values()
            .filter(|slot| slot.seat == Seat::Replaced)
    }

    /// Returns the bundled tool of a name, if the user has one of that name too.
    pub(super) fn contested(&self, name: &str) -> Option<&Slot> {
        let find = |seat| {
            self.slots
                .values()
                .find(|it| &*it.name == name && it.seat == seat)
        };
        find(Seat::Replaced).or_else(|| find(Seat::Candidate).and(find(Seat::Active)))
    }

    /// Notes that no version of a file runs any more.
    pub(super) fn revoked(&mut self, path: &Path) {
        if let Some(slot) = self.slots.get_mut(path) {
            slot.has_run = false;
            slot.accepted = None;
        }
    }

    /// Handles a new or changed file. `running` is the version that runs from its path.
    pub(super) fn found(&mut self, found: Found, running: Option<&Version>) -> Plan {
        let Found {
            path,
            rank,
            contents,
        } = found;
        let name: Arc<str> = path
            .file_stem()
            .unwrap_or_default()
            .to_string_lossy()
            .into();
        let slot = self.slots.entry(path.clone()).or_insert_with(|| Slot {
            path: path.clone(),
            name: Arc::clone(&name),
            rank,
            seat: Seat::Active,
            has_run: false,
            log: Arc::new(ToolLog::new()),
            file: FileState::Invalid {
                why: String::new(),
                sha256: String::new(),
            },
            status: GrantStatus::Unknown,
            generation: 0,
            restored: None,
            accepted: None,
        });
        slot.rank = rank;
        // The new contents get another chance.
        if slot.seat == Seat::Hidden {
            slot.seat = Seat::Candidate;
        }
        match contents {
            Err(why) => slot.reject(why, String::new()),
            // A manifest would not help.
            Ok(contents)
                if contents.manifest.is_err()
                    && !is_script(&path)
                    && !contents.bytes.starts_with(b"\0asm") =>
            {
                slot.reject(NOT_WASM.into(), contents.sha256);
            }
            Ok(contents) if is_plain_filter(&contents) => {
                slot.replace(filter_state(&path, &contents));
                return self.resolve(&name).stopping(path);
            }
            Ok(contents) => match Package::of(&contents).map(Arc::new) {
                Err(why) => slot.reject(why, contents.sha256),
                Ok(package) if slot.package() == Some(&package) => return Plan::default(),
                Ok(package) if package.is_only_data(&contents.bytes) => {
                    slot.replace(FileState::Data(package));
                    return self.resolve(&name).stopping(path);
                }
                Ok(package) => {
                    for warning in &package.manifest.clamped {
                        slot.log.push_host(warning);
                    }
                    let source = Source {
                        script: is_script(&path).then_some(contents.bytes),
                        package: Arc::clone(&package),
                        path,
                        depot: self.installer.depot(&name),
                    };
                    // Grammars may have to be downloaded first, which needs the grant.
                    let can_wait = running.is_none() || package.manifest.has_grammars();
                    if let Some(running) = running.filter(|it| it.package == package) {
                        slot.replace(FileState::Ready(package, running.tool.code.clone()));
                    } else if self.starts.is_held(&package.sha256) {
                        let why = "apexd crashed twice while starting this tool; it is disabled";
                        slot.log.push_host(why);
                        slot.replace(FileState::Held(source));
                    } else if can_wait && !package.manifest.languages.is_empty() {
                        slot.replace(FileState::Idle(source));
                    } else if let Some(code) = self.compiler.deferred(&source) {
                        slot.replace(FileState::Ready(package, code));
                    } else {
                        slot.compile(source, &self.compiler, &self.starts);
                    }
                }
            },
        }
        self.resolve(&name)
    }

    /// Returns the names of the granted tools that cannot start until they are compiled.
    pub(super) fn compiling(&self) -> Vec<String> {
        let is_slow = |slot: &&Slot| match (&slot.file, &self.compiler.loader) {
            (FileState::Compiling(package), Ok(loader)) => {
                slot.status.is_granted() && !loader.is_compiled(&slot.path, package)
            }
            _ => false,
        };
        let slots = self.slots().into_iter().filter(is_slow);
        slots.map(|slot| slot.name.to_string()).collect()
    }

    /// Returns the languages in the manifests of granted tools.
    pub(super) fn languages(&self) -> BTreeSet<String> {
        let granted = self.slots.values().filter(|slot| slot.status.is_granted());
        let manifests = granted.filter_map(|slot| Some(&slot.package()?.manifest));
        manifests.flat_map(|it| it.languages.clone()).collect()
    }

    /// Compiles the idle tools that are granted and whose languages are needed.
    pub(super) fn wake(&mut self, is_needed: impl Fn(&[String]) -> bool) {
        for slot in self.slots.values_mut() {
            if let FileState::Idle(source) = &slot.file
                && slot.status.is_granted()
                && is_needed(&source.package.manifest.languages)
                && !slot.lacks_grammars()
            {
                let source = source.clone();
                slot.compile(source, &self.compiler, &self.starts);
            }
        }
    }

    pub(super) fn removed(&mut self, path: PathBuf) -> Plan {
        let Some(slot) = self.slots.remove(&path) else {
            return Plan::default();
        };
        self.resolve(&slot.name).stopping(path)
    }

    pub(super) fn compiled(&mut self, compiled: Compiled) -> Plan {
        let Some(slot) = self.slots.get_mut(&compiled.path) else {
            return Plan::default();
        };
        let package = match &slot.file {
            FileState::Compiling(it) if slot.generation == compiled.generation => Arc::clone(it),
            _ => return Plan::default(),
        };
        match compiled.result {
            Ok(code) => slot.file = FileState::Ready(package, code),
            Err(why) => {
                if let Some(sha256) = slot.previous(&package) {
                    slot.restored = Some((sha256, why.clone()));
                    let workers = &self.compiler.workers;
                    conclude_update(workers, &slot.path, &package, &slot.log, Trial::Failed);
                }
                slot.reject(why, package.sha256.clone());
            }
        }
        let name = Arc::clone(&slot.name);
        self.resolve(&name)
    }

    pub(super) fn rolled_back(&mut self, failed: Version, why: String) {
        if let Some(slot) = self.slots.get_mut(&failed.path) {
            slot.restored = failed.previous.map(|sha256| (sha256, why.clone()));
            slot.file = FileState::RolledBack {
                package: failed.package,
                code: failed.tool.code,
                why,
            };
        }
    }

    /// Gives a held or rolled back version another chance, and installs what a package lacks.
    pub(super) fn retry(&mut self, path: &Path) {
        let Some(slot) = self.slots.get_mut(path) else {
            return;
        };
        if let Some(accepted) = &mut slot.accepted {
            accepted.install(path, &self.installer);
        }
        match &slot.file {
            FileState::RolledBack { package, code, .. } => {
                slot.file = FileState::Ready(Arc::clone(package), code.clone());
            }
            FileState::Held(source) => {
                let source = source.clone();
                self.starts.release(&source.package.sha256);
                slot.compile(source, &self.compiler, &self.starts);
            }
            _ => {}
        }
    }

    /// Picks the winner among the tools of a name, and reads its grant again.
    pub(super) fn resolve(&mut self, name: &str) -> Plan {
        let mut plan = Plan::default();
        let slots = self.slots.values_mut().filter(|slot| &*slot.name == name);
        let mut slots: Vec<&mut Slot> = slots.collect();
        slots.sort_by_key(|slot| slot.precedence());
        let grants = Grants::read(&self.grants_path);
        for slot in &mut slots {
            slot.read_status(grants.as_ref().ok());
        }
        assign_seats(&mut slots);

        let Some(winner) = slots.extract_if(.., |it| it.seat == Seat::Active).next() else {
            self.scripts.remove(name);
            return plan;
        };
        for slot in slots {
            if slot.seat == Seat::Hidden {
                slot.hide_behind(&winner.path);
            }
            slot.has_run = false;
            slot.accepted = None;
            plan.stop.push(slot.path.clone());
        }

        if let Err(error) = &grants {
            winner.log.push_host(&error.to_string());
        }
        winner.accept(&self.installer);
        let is_program = winner
            .package()
            .is_some_and(|package| package.manifest.program.is_some());
        if !is_program && !matches!(winner.file, FileState::Filter { .. }) {
            self.scripts.remove(name);
        } else if let Err(error) = self.scripts.add(name, &winner.path) {
            let why = format!("cannot add the filter to PATH: {error}");
            winner.log.push_host(&why);
        }
        let version = grants
            .ok()
            .and_then(|it| winner.runnable(&self.data_dir, &self.supplies, &it));
        winner.has_run |= version.is_some();
        plan.run = version.map(|version| (version, winner.status));
        plan
    }
}

/// Seats the tools of one name, which are in order of precedence.
fn assign_seats(slots: &mut [&mut Slot]) {
    let first = |test: &dyn Fn(&Slot, &Package) -> bool| {
        slots
            .iter()
            .position(|slot| slot.package().is_some_and(|it| test(slot, it)))
    };
    // `--plugins` may name a directory with another build of the bundled tools.
    let bundled = first(&|slot, it| slots.len() > 1 && it.is_bundled(&slot.path))
        .or_else(|| first(&|slot, it| bundled_tools::is_id_of(&slot.name, &it.manifest.id)));
    // A copy with the same code, id and permissions would have the bundled tool's grant.
    let key = |slot: &Slot| slot.package().map(|it| it.key());
    let own = bundled.filter(|_| slots.len() > 1).and_then(|bundled| {
        let original = key(slots[bundled]);
        slots
            .iter()
            .position(|slot| slot.seat != Seat::Hidden && key(slot) != original)
    });

    let seats = match bundled.zip(own) {
        Some((bundled, own)) if slots[own].replaces_bundled() => {
            vec![(own, Seat::Active), (bundled, Seat::Replaced)]
        }
        Some((bundled, own)) => vec![(own, Seat::Candidate), (bundled, Seat::Active)],
        None => vec![(bundled.unwrap_or(0), Seat::Active)],
    };
    for (index, slot) in slots.iter_mut().enumerate() {
        let seat = seats.iter().find(|(seated, _)| *seated == index);
        slot.seat = seat.map_or(Seat::Hidden, |(_, seat)| *seat);
    }
}

fn filter_state(path: &Path, contents: &Contents) -> FileState {
    let sha256 = contents.sha256.clone();
    match Package::of_filter(path, contents) {
        Ok(package) => {
            let package = package
                .filter(|it| !it.manifest.wants.is_empty() || !it.manifest.data.is_empty())
                .map(Arc::new);
            FileState::Filter { package, sha256 }
        }
        Err(why) => FileState::Invalid { why, sha256 },
    }
}
