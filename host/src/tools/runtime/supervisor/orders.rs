//! What users order and ask of the tool host.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use apex_core::protocol::v2::{Answer, ErrorCode, ErrorMessage, ToolInfo, ToolOrder};

use super::{Supervisor, refusal};
use crate::seam::ToolHostMessage;
use crate::tools::packages::install::{InstallError, Installed};
use crate::tools::permissions::grants::{Extent, Grants, GrantsError, Standing, is_same};
use crate::tools::permissions::prompt;
use crate::tools::runtime::slot::{FileState, Offer, Slot};

type Ordered = Result<Answer, ErrorMessage>;

impl Supervisor {
    /// Answers a question or an order. Who asked may have stopped waiting.
    pub(super) fn answer(&mut self, message: ToolHostMessage) {
        match message {
            ToolHostMessage::Order { order, reply } => {
                let answer = self.order(order);
                self.tell_grants();
                drop(reply.send(answer));
            }
            ToolHostMessage::List { reply } => drop(reply.send(self.list())),
            ToolHostMessage::Log { tool, reply } => {
                let lines = self.named(&tool).map(|slot| slot.log.newest());
                drop(reply.send(lines));
            }
            _ => {}
        }
    }

    /// Returns all tools, by name, those that come first before those that they hide.
    fn list(&self) -> Vec<ToolInfo> {
        let mut slots: Vec<&Slot> = self.slots.values().collect();
        slots.sort_by(|a, b| (&a.name, a.rank, &a.path).cmp(&(&b.name, b.rank, &b.path)));
        slots.into_iter().map(Slot::info).collect()
    }

    fn order(&mut self, order: ToolOrder) -> Ordered {
        match order {
            ToolOrder::Grant(name) => self.grant(&name, Extent::All),
            ToolOrder::GrantNeeded(name) => self.grant(&name, Extent::Needed),
            ToolOrder::Deny(name) => self.deny(&name),
            ToolOrder::Grants => Ok(Answer::Lines(self.list_grants())),
            ToolOrder::GrantDev(path) => self.grant_dev(Path::new(&path)),
            ToolOrder::Revoke(name) => self.revoke(&name),
            ToolOrder::Reload(name) => self.reload(&name),
            ToolOrder::Install(path) => self.install(Path::new(&path)),
            ToolOrder::Remove(name) => self.remove(&name),
            ToolOrder::Wants(name) => self.wants(&name),
        }
    }

    /// Returns the tool of a name that comes first.
    fn named(&self, name: &str) -> Result<&Slot, ErrorMessage> {
        let slots = self.slots.values().filter(|slot| &*slot.name == name);
        slots
            .min_by_key(|slot| (slot.rank, &slot.path))
            .ok_or_else(|| {
                let mut names: Vec<&str> = self.slots.values().map(|slot| &*slot.name).collect();
                names.sort_unstable();
                names.dedup();
                let known = match names.as_slice() {
                    [] => "there are none".to_owned(),
                    names => format!("there are {}", names.join(", ")),
                };
                let message = format!("no tool {name}; {known} in {}", self.places());
                refusal(ErrorCode::NotFound, message)
            })
    }

    fn places(&self) -> String {
        let dirs = self
            .config
            .plugin_dirs
            .iter()
            .map(|dir| dir.display().to_string());
        dirs.collect::<Vec<_>>().join(" and ")
    }

    fn grants(&self) -> Result<Grants, ErrorMessage> {
        Grants::read(&self.config.grants_path).map_err(|error| not_written(&error))
    }

    fn grant(&mut self, name: &str, extent: Extent) -> Ordered {
        let slot = self.named(name)?;
        let Some(offer) = slot.offer().cloned() else {
            return Err(no_offer(slot));
        };
        let mut grants = self.grants()?;
        let granted = grants.answer((&offer.manifest, &offer.sha256), extent);
        granted.map_err(|error| not_written(&error))?;
        let path = slot.path.clone();
        let mut lines = vec![format!(
            "granted to {name}: {} {}, sha256 {}",
            offer.manifest.id, offer.manifest.version, offer.sha256
        )];
        let wants = offer.manifest.wants.iter();
        let granted = wants.filter(|want| extent == Extent::All || !want.is_optional);
        lines.extend(granted.map(prompt::item));
        let running = slot.running.as_ref();
        if running.is_some_and(|running| running.offer.is_same(&offer) && running.serves()) {
            // It gets its rights while it runs.
            self.consider_name(name);
        } else {
            self.start_anew(&path);
        }
        Ok(Answer::Lines(lines))
    }

    /// Denies a tool what it does not have: all of it, or what it works without.
    fn deny(&mut self, name: &str) -> Ordered {
        let slot = self.named(name)?;
        let Some(offer) = slot.offer().cloned() else {
            return Err(no_offer(slot));
        };
        let extent = match slot.standing {
            Standing::Answered(Extent::Needed | Extent::Least) => Extent::Least,
            _ => Extent::None,
        };
        let path = slot.path.clone();
        let mut grants = self.grants()?;
        let denied = match slot.standing {
            // Whatever lies there had a grant.
            Standing::GrantedDev => grants.revoke(&offer.manifest.id, &path),
            _ => Ok(()),
        };
        denied
            .and_then(|()| grants.answer((&offer.manifest, &offer.sha256), extent))
            .map_err(|error| not_written(&error))?;
        if extent == Extent::None {
            self.stop(&path, &offer);
        }
        self.consider_name(name);
        Ok(Answer::Done)
    }

    /// Stops a version if it is what runs.
    fn stop(&mut self, path: &PathBuf, offer: &Offer) {
        if let Some(slot) = self.slots.get_mut(path)
            && let Some(running) = &slot.running
            && running.offer.is_same(offer)
        {
            // The call that may be running is refused from its next import on.
            running.rights.revoke();
            slot.log.push_host("the user revoked the grant");
            drop(slot.dismiss());
        }
    }

    /// Lists what tools ask for, and what was said to it.
    fn list_grants(&self) -> Vec<String> {
        let mut slots: Vec<&Slot> = self.slots.values().collect();
        slots.sort_by(|a, b| a.name.cmp(&b.name));
        let mut lines = Vec::new();
        for slot in slots {
            let Some(offer) = slot.offer() else { continue };
            let said = match slot.standing {
                Standing::Answered(Extent::All) => "granted",
                Standing::Answered(Extent::Needed) => "granted what it needs, asks for the rest",
                Standing::Answered(Extent::Least) => "granted what it needs, denied the rest",
                Standing::Answered(Extent::None) => "denied",
                Standing::GrantedDev => "granted for development (any version)",
                Standing::Changed => "asks again: it changed since the grant",
                Standing::Unknown => "asks",
            };
            lines.push(format!("{}: {said}", slot.name));
            lines.extend(offer.manifest.wants.iter().map(prompt::item));
        }
        lines
    }

    fn wants(&self, name: &str) -> Ordered {
        let slot = self.named(name)?;
        let offer = slot.offer().ok_or_else(|| no_offer(slot))?;
        let manifest = &offer.manifest;
        let mut lines = vec![format!(
            "{} {}: {}",
            manifest.id, manifest.version, manifest.summary
        )];
        lines.extend(manifest.wants.iter().map(prompt::item));
        Ok(Answer::Lines(lines))
    }

    /// Where the user's own tools are: the last directory, behind those that come with apex.
    fn installed(&self) -> Result<Installed, ErrorMessage> {
        let dir = self
            .config
            .plugin_dirs
            .last()
            .ok_or_else(|| refusal(ErrorCode::Denied, "this apexd has no plugin directory"))?;
        Installed::read(dir).map_err(|error| not_installed(&error))
    }

    fn install(&mut self, from: &Path) -> Ordered {
        let (mut installed, mut grants) = (self.installed()?, self.grants()?);
        let before = installed.pins().to_vec();
        let (pin, manifest) = installed
            .install(from)
            .map_err(|error| not_installed(&error))?;
        let name = &pin.name;
        let path = installed.path_of(name);
        if !before
            .iter()
            .any(|old| old.name == pin.name && old.from == pin.from)
        {
            grants
                .revoke_dev(&path)
                .map_err(|error| not_written(&error))?;
        }
        let is_granted = manifest
            .as_ref()
            .is_some_and(|manifest| grants.standing(&path, manifest, &pin.sha256).is_granted());
        let version = pin.version.as_deref().unwrap_or("without a manifest");
        let mut lines = vec![format!("installed {name} {version}, sha256 {}", pin.sha256)];
        let wants = manifest.map_or_else(Vec::new, |manifest| manifest.wants);
        lines.extend(wants.iter().map(prompt::item));
        if is_granted {
            lines.push("granted before".into());
        } else if !wants.is_empty() {
            lines.push(format!("`apex tool grant {name}` lets it run"));
        }
        Ok(Answer::Lines(lines))
    }

    fn remove(&mut self, name: &str) -> Ordered {
        let removed = self.installed()?.remove(name);
        let (pin, path) = removed.map_err(|error| not_installed(&error))?;
        if let Some(id) = &pin.id {
            let revoked = self.grants()?.revoke(id, &path);
            revoked.map_err(|error| not_written(&error))?;
        }
        Ok(Answer::Lines(vec![format!(
            "removed {name} and its grants"
        )]))
    }

    fn grant_dev(&mut self, path: &Path) -> Ordered {
        let slot = self.slots.values().find(|slot| is_same(&slot.path, path));
        let place = match slot {
            Some(slot) => slot.path.clone(),
            None => {
                // It is seen in a moment, and granted by then.
                let linked = self.installed()?.link(path);
                linked.map_err(|error| not_installed(&error))?
            }
        };
        let line = format!(
            "granted for development: any component at {}, with any permissions",
            path.display()
        );
        self.grants()?
            .grant_dev(&place)
            .map_err(|error| not_written(&error))?;
        self.start_anew(&place);
        Ok(Answer::Lines(vec![line]))
    }

    fn revoke(&mut self, name: &str) -> Ordered {
        let slot = self.named(name)?;
        let running = slot.running.as_ref().map(|running| &running.offer);
        let offer = running.or_else(|| slot.offer());
        let Some(id) = offer.map(|offer| offer.manifest.id.clone()) else {
            return Err(no_offer(slot));
        };
        let offer = offer.cloned();
        let path = slot.path.clone();
        self.grants()?
            .revoke(&id, &path)
            .map_err(|error| not_written(&error))?;
        if let Some(offer) = offer {
            // Without any answer, the default would grant it again.
            if crate::tools::packages::bundled::is_granted_by_default(
                &offer.manifest,
                &offer.sha256,
            ) {
                self.grants()?
                    .answer((&offer.manifest, &offer.sha256), Extent::None)
                    .map_err(|error| not_written(&error))?;
            }
            self.stop(&path, &offer);
        }
        self.consider_name(name);
        Ok(Answer::Done)
    }

    fn reload(&mut self, name: &str) -> Ordered {
        let slot = self.named(name)?;
        if let FileState::Invalid { .. } = slot.file
            && slot.running.is_none()
        {
            return Err(no_offer(slot));
        }
        let path = slot.path.clone();
        self.take_back_in(&path);
        self.start_anew(&path);
        let slot = self.named(name)?;
        if slot.running.is_none() && !slot.standing.is_granted() {
            return Err(refusal(ErrorCode::Denied, slot.info().note));
        }
        Ok(Answer::Done)
    }

    /// Lets a version run that was held back or withdrawn.
    fn take_back_in(&mut self, path: &PathBuf) {
        let Some(slot) = self.slots.get_mut(path) else {
            return;
        };
        match &slot.file {
            FileState::Withdrawn { offer, loaded, .. } => {
                slot.file = FileState::Ready(offer.clone(), Arc::clone(loaded));
            }
            FileState::Held(offer, bytes) => {
                let (offer, bytes) = (offer.clone(), Arc::clone(bytes));
                self.starts.release(&offer.sha256);
                self.load(path, bytes, offer);
            }
            _ => {}
        }
    }

    /// Starts a tool again: the file's version if it may run, else the one that ran.
    fn start_anew(&mut self, path: &PathBuf) {
        let Some(slot) = self.slots.get_mut(path) else {
            return;
        };
        let name = Arc::clone(&slot.name);
        let before = slot.running.as_ref().map(|running| running.offer.clone());
        self.consider_name(&name);
        let Some(running) = self.slots.get(path).and_then(|slot| slot.running.as_ref()) else {
            return;
        };
        // If the version changed it has just been started.
        if before.is_some_and(|before| before.is_same(&running.offer)) {
            let version = running.version();
            self.activate(path, version, None);
        }
    }
}

fn no_offer(slot: &Slot) -> ErrorMessage {
    let info = slot.info();
    refusal(
        ErrorCode::Denied,
        format!("{} is {}: {}", info.name, info.state, info.note),
    )
}

fn not_installed(error: &InstallError) -> ErrorMessage {
    refusal(ErrorCode::Denied, error.to_string())
}

fn not_written(error: &GrantsError) -> ErrorMessage {
    refusal(ErrorCode::System, error.to_string())
}
