//! The files of tools: what lies there is compiled, and runs when the user has granted it.

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use apex_core::ids::SessionId;
use apex_core::model::meta::Grant;
use tokio::time::{Instant, sleep_until};

use super::compile_queue::Job;
use super::{LoadEnd, Supervisor};
use crate::tools::limits;
use crate::tools::log::ToolLog;
use crate::tools::packages::watch::{Found, Sighting};
use crate::tools::permissions::grants::{Grants, Rights, Standing};
use crate::tools::runtime::loader::LoadError;
use crate::tools::runtime::slot::{FileState, Offer, Running, Slot, Version};
use crate::tools::runtime::status::Doing;

impl Supervisor {
    pub(super) fn see(&mut self, sighting: Sighting) {
        match sighting {
            Sighting::Found(found) => self.found(found),
            Sighting::Gone(path) => {
                if let Some(mut slot) = self.slots.remove(&path) {
                    drop(slot.dismiss());
                    self.consider_name(&slot.name);
                }
            }
            Sighting::Settled(asked) => {
                self.tell_grants();
                self.answer_waiting(asked);
            }
        }
    }

    /// A tool's file is new or has changed.
    pub(super) fn found(&mut self, found: Found) {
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
            log: Arc::new(ToolLog::new()),
            file: FileState::Invalid {
                why: String::new(),
                sha256: String::new(),
            },
            generation: 0,
            standing: Standing::Unknown,
            running: None,
        });
        slot.rank = rank;
        if let Some(state) = FileState::of_filter(&path, &contents) {
            slot.generation += 1;
            slot.file = state;
            drop(slot.dismiss());
            return self.consider_name(&name);
        }
        let offer = match Offer::of(&contents) {
            Ok(offer) => offer,
            Err(why) => {
                let sha256 = contents.map(|contents| contents.sha256).unwrap_or_default();
                return self.refuse(&path, why, sha256);
            }
        };
        if slot.offer().is_some_and(|known| known.is_same(&offer)) {
            return;
        }
        slot.generation += 1;
        for clamp in &offer.manifest.clamped {
            slot.log.push_host(clamp);
        }
        if let Some(running) = &slot.running
            && running.offer.is_same(&offer)
        {
            // The file is again what runs.
            slot.file = FileState::Ready(offer, Arc::clone(&running.loaded));
            return self.consider_name(&name);
        }
        let bytes = contents.map(|contents| contents.bytes).unwrap_or_default();
        if self.starts.is_held(&offer.sha256) {
            slot.log
                .push_host("apexd crashed twice while starting this tool; it is disabled");
            slot.file = FileState::Held(offer, bytes);
            return self.consider_name(&name);
        }
        self.load(&path, bytes, offer);
        self.consider_name(&name);
    }

    /// A tool's file cannot be taken.
    fn refuse(&mut self, path: &PathBuf, why: String, sha256: String) {
        let Some(slot) = self.slots.get_mut(path) else {
            return;
        };
        slot.generation += 1;
        slot.log.push_host(&format!("cannot load the file: {why}"));
        slot.file = FileState::Invalid { why, sha256 };
        let name = Arc::clone(&slot.name);
        self.consider_name(&name);
    }

    /// Compiles a tool on a thread where that may take its time.
    pub(super) fn load(&mut self, path: &PathBuf, bytes: Arc<[u8]>, offer: Offer) {
        let loader = match &self.loader {
            Ok(loader) => Arc::clone(loader),
            Err(why) => {
                let why = why.clone();
                return self.refuse(path, why, offer.sha256);
            }
        };
        let Some(slot) = self.slots.get_mut(path) else {
            return;
        };
        slot.file = FileState::Compiling(offer.clone());
        let start = self.starts.begin(&offer.sha256);
        self.compiles.push(Job {
            path: path.clone(),
            generation: slot.generation,
            bytes,
            offer,
            start,
        });
        let (queue, loads) = (self.compiles.clone(), self.loads.clone());
        let grants_path = self.config.grants_path.clone();
        self.workers.handle.spawn(async move {
            // The semaphore is never closed; were it, compiling at once would still be right.
            let permit = loader.permits().acquire_owned().await;
            let Job {
                path,
                generation,
                bytes,
                offer,
                start,
            } = queue.pop(&grants_path).expect("each task has queued a job");
            let load = tokio::task::spawn_blocking(move || {
                loader
                    .load(&bytes, &offer.sha256, offer.manifest)
                    .map(Arc::new)
            });
            let result = match load.await {
                Ok(result) => result,
                Err(error) => Err(LoadError::Engine(format!("compilation failed: {error}"))),
            };
            drop((permit, start));
            // Nobody waits for it once the tool host ends.
            drop(loads.send(LoadEnd {
                path,
                generation,
                result,
            }));
        });
    }

    pub(super) fn loaded(&mut self, end: LoadEnd) {
        let Some(slot) = self.slots.get_mut(&end.path) else {
            return;
        };
        if slot.generation != end.generation {
            return;
        }
        let FileState::Compiling(offer) = &slot.file else {
            return;
        };
        match end.result {
            Ok(loaded) => {
                slot.file = FileState::Ready(offer.clone(), loaded);
                let name = Arc::clone(&slot.name);
                self.consider_name(&name);
            }
            Err(error) => {
                let sha256 = offer.sha256.clone();
                self.refuse(&end.path, error.to_string(), sha256);
            }
        }
        // Only now it is known that there is something to ask for.
        self.tell_grants();
    }

    /// Looks at all tools of a name: which may run, and whether it does.
    pub(super) fn consider_name(&mut self, name: &str) {
        let of_name = self.slots.values().filter(|slot| &*slot.name == name);
        let mut paths: Vec<(usize, PathBuf)> =
            of_name.map(|slot| (slot.rank, slot.path.clone())).collect();
        paths.sort();
        let grants = Grants::read(&self.config.grants_path);
        let mut paths = paths.into_iter().map(|(_, path)| path);
        let Some(first) = paths.next() else {
            return self.scripts.remove(name);
        };
        for path in paths {
            let why = format!("another tool of this name comes first: {}", first.display());
            if let Some(slot) = self.slots.get_mut(&path) {
                drop(slot.dismiss());
                let sha256 = slot
                    .offer()
                    .map(|offer| offer.sha256.clone())
                    .unwrap_or_default();
                slot.file = FileState::Invalid { why, sha256 };
                slot.generation += 1;
            }
        }
        let Some(slot) = self.slots.get_mut(&first) else {
            return;
        };
        let standing = match (&grants, slot.offer()) {
            (Ok(grants), Some(offer)) => grants.standing(&first, &offer.manifest, &offer.sha256),
            (Err(error), _) => {
                slot.log.push_host(&error.to_string());
                Standing::Unknown
            }
            (Ok(_), None) => Standing::Unknown,
        };
        slot.standing = standing;
        if !matches!(slot.file, FileState::Filter { .. }) {
            self.scripts.remove(name);
        } else if let Err(error) = self.scripts.add(name, &first) {
            let why = format!("cannot add the filter to PATH: {error}");
            slot.log.push_host(&why);
        }
        if let FileState::Ready(offer, loaded) = &slot.file
            && standing.is_granted()
        {
            let running = slot.running.as_ref();
            if let Some(running) = running.filter(|running| running.offer.is_same(offer)) {
                return running.rights.change(&offer.manifest, standing);
            }
            let version = Version {
                offer: offer.clone(),
                loaded: Arc::clone(loaded),
                rights: Rights::new(&offer.manifest, standing),
            };
            let before = running.map(Running::version);
            self.activate(&first, version, before);
        }
    }

    /// Lets a version run in all sessions, in place of the one there, which is `before` if it comes
    /// back when this one ends at once.
    pub(super) fn activate(&mut self, path: &PathBuf, version: Version, before: Option<Version>) {
        let Some(slot) = self.slots.get_mut(path) else {
            return;
        };
        let mut tasks = slot.dismiss();
        let Version {
            offer,
            loaded,
            rights,
        } = version;
        slot.log.push_host(&format!(
            "starts {} {} (sha256 {})",
            offer.manifest.id, offer.manifest.version, offer.sha256
        ));
        let trial_end = Instant::now() + Duration::from_millis(limits::TRIAL_MS);
        if before.is_some() {
            let ends = self.ends.clone();
            self.workers.handle.spawn(async move {
                // An end just before it has been told by then.
                sleep_until(trial_end + Duration::from_secs(1)).await;
                // The tool host may have ended.
                let _ = ends.send(None);
            });
        }
        slot.running = Some(Running {
            offer,
            loaded,
            rights,
            seats: BTreeMap::new(),
            before: before.map(|before| (before, trial_end)),
        });
        let sessions: Vec<SessionId> = self.sessions.keys().copied().collect();
        for session in sessions {
            self.seat(path, session, tasks.remove(&session));
        }
    }

    /// Lets the version before go on where a new one ended at once.
    pub(super) fn roll_back(&mut self) {
        let mut back = Vec::new();
        for (path, slot) in &mut self.slots {
            let Some(running) = &mut slot.running else {
                continue;
            };
            let failed = running.seats.values().map(|seat| seat.status.words());
            let mut failed = failed.filter(|(doing, _)| *doing == Doing::Failed);
            let Some((_, why)) = failed.next_back() else {
                continue;
            };
            let Some((before, _)) = running.before.take() else {
                continue;
            };
            slot.log.push_host("rolled back to the previous version");
            slot.file = FileState::Withdrawn {
                offer: running.offer.clone(),
                loaded: Arc::clone(&running.loaded),
                why,
            };
            back.push((path.clone(), before));
        }
        for (path, before) in back {
            self.activate(&path, before, None);
        }
    }

    /// Forgets versions that do not come back any more.
    pub(super) fn end_trials(&mut self) {
        let now = Instant::now();
        let running = self
            .slots
            .values_mut()
            .filter_map(|slot| slot.running.as_mut());
        for running in running {
            running.before.take_if(|(_, trial_end)| *trial_end <= now);
        }
    }

    /// Tells the sessions what tools ask for, and what was said to it.
    pub(super) fn tell_grants(&self) {
        let grants: BTreeMap<String, Grant> =
            self.slots.values().filter_map(Slot::question).collect();
        let bindings = self.slots.values().filter_map(|slot| {
            let offer = match &slot.running {
                Some(running) => &running.offer,
                None => slot.offer().filter(|_| slot.standing.is_granted())?,
            };
            crate::tools::packages::keys::setting(&slot.name, &offer.text)
        });
        let keys: BTreeMap<_, _> = bindings.collect();
        let has_new_keys = self.keys.send_replace(keys.clone()) != keys;
        self.grants.send_if_modified(|told| {
            let is_news = has_new_keys || told.as_deref() != Some(&grants);
            if is_news {
                *told = Some(Arc::new(grants));
            }
            is_news
        });
    }
}
