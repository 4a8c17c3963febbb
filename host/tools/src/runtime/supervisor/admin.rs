//! Executes `apex tool` commands: the package manager changes the files, then tools start or stop.

use std::path::Path;
use std::sync::Arc;

use apex_daemon::channels::tool_host::ToolConfig;
use apex_replica::model::bundled_tools::TIDIER;
use apex_replica::model::card::{GrantAnswer, PermissionRequest, Terms};
use apex_replica::protocol::{Answer, ErrorCode, ErrorMessage, ToolInfo, ToolOrder};

use super::cards::is_for_saving;
use super::catalog::{Catalog, FileState, Seat};
use super::report::Report;
use super::runner::Runner;
use crate::packages::manager::PackageManager;
use crate::packages::package::Package;
use crate::permissions::grants::{Extent, GrantStatus, is_same};

type Result<T = Answer> = std::result::Result<T, ErrorMessage>;

pub(super) struct Admin<'a> {
    catalog: &'a mut Catalog,
    runner: &'a mut Runner,
    config: &'a ToolConfig,
    manager: PackageManager,
}

impl<'a> Admin<'a> {
    pub(super) fn new(
        catalog: &'a mut Catalog,
        runner: &'a mut Runner,
        config: &'a ToolConfig,
    ) -> Self {
        let manager = PackageManager {
            // The directories of the bundled tools come first.
            directory: config.plugin_dirs.last().cloned(),
            grants_path: config.grants_path.clone(),
        };
        Self {
            catalog,
            runner,
            config,
            manager,
        }
    }

    pub(super) fn execute(&mut self, command: ToolOrder) -> Result {
        match command {
            ToolOrder::Grant(name) => self.grant(&name, Extent::All),
            ToolOrder::GrantNeeded(name) => self.grant(&name, Extent::Needed),
            ToolOrder::Deny(name) => self.deny(&name),
            ToolOrder::Grants => Ok(Answer::Lines(self.list_grants())),
            ToolOrder::GrantDev(path) => self.grant_dev(Path::new(&path)),
            ToolOrder::Revoke(name) => self.revoke(&name),
            ToolOrder::Reload(name) => self.reload(&name),
            ToolOrder::Install(path) => self.manager.install(Path::new(&path)).map(Answer::Lines),
            ToolOrder::Remove(name) => self.remove(&name),
            ToolOrder::Answer {
                tool,
                terms,
                answer,
            } => self.answer(&tool, &terms, answer),
            ToolOrder::FormatOnSave(true) => self.start_formatting_on_save(),
            ToolOrder::FormatOnSave(false) => self.stop_formatting_on_save(),
            ToolOrder::Wants(name) => {
                let tool = self.find(&name)?;
                let request = tool.request(&self.config.grants_path);
                let request = request.ok_or_else(|| unavailable(&tool))?;
                let clashes = tool.clashes(Report::all(self.catalog, self.runner));
                Ok(Answer::Lines([request.lines(), clashes].concat()))
            }
        }
    }

    pub(super) fn describe(&self, name: &str) -> Result<PermissionRequest> {
        let tool = self.find(name)?;
        let all = Report::all(self.catalog, self.runner);
        let request = tool.permission_request(&self.config.grants_path, all);
        request.ok_or_else(|| unavailable(&tool))
    }

    fn answer(&mut self, name: &str, shown: &Terms, answer: GrantAnswer) -> Result {
        if self.describe(name)?.terms != *shown {
            let message =
                format!("{name} has changed since you were asked; answer its new request");
            return Err(ErrorMessage::new(ErrorCode::ChangedOnDisk, message));
        }

        match answer {
            GrantAnswer::All => self.grant(name, Extent::All),
            GrantAnswer::Required => self.grant(name, Extent::Least),
            GrantAnswer::FollowEdits => self.grant_dev(&self.find(name)?.slot.path.clone()),
            GrantAnswer::Deny => self.deny(name),
        }
    }

    /// Returns the tool of a name that runs, or would if it could.
    pub(super) fn find_active(&self, name: &str) -> Result<Report<'_>> {
        let mut tools = Report::all(self.catalog, self.runner);
        let active = tools.find(|it| &*it.slot.name == name && it.slot.seat == Seat::Active);
        active.map_or_else(|| self.find(name), Ok)
    }

    /// Call this after changing a tool's grant. Grants are kept by id, and a changed copy of a
    /// bundled tool may share that with the original, whose answer must stay as it was.
    fn keep_bundled_answer(&self, tool: &Report<'_>) -> Result<()> {
        if let Some(bundled) = self.catalog.contested(&tool.slot.name)
            && bundled.path != tool.slot.path
            && let Some((original, own)) = bundled.package().zip(tool.current())
            && original.manifest.id == own.manifest.id
            && let GrantStatus::Answered(answer) = bundled.status
        {
            self.manager.restore(original, answer)?;
        }
        Ok(())
    }

    /// Returns the tool of a name that a grant is for: the user's own before a bundled one. A path
    /// names either.
    fn find(&self, name: &str) -> Result<Report<'_>> {
        let mut tools = Report::all(self.catalog, self.runner);
        let is_named = |it: &Report<'_>| &*it.slot.name == name || it.slot.path == Path::new(name);
        tools.find(is_named).ok_or_else(|| {
            let mut names: Vec<&str> = self.catalog.slots().iter().map(|it| &*it.name).collect();
            names.dedup();
            let names = if names.is_empty() {
                "none".into()
            } else {
                names.join(", ")
            };
            let dirs = self.config.plugin_dirs.iter();
            let dirs: Vec<_> = dirs.map(|dir| dir.to_string_lossy()).collect();
            let message = format!(
                "no tool {name}; there are {names} in {}",
                dirs.join(" and ")
            );
            ErrorMessage::new(ErrorCode::NotFound, message)
        })
    }

    fn remove(&mut self, name: &str) -> Result {
        let mut lines = self.manager.remove(name)?;
        if let Ok(tool) = self.find(name) {
            self.keep_bundled_answer(&tool)?;
            // The next command must not reach it, and may come before the next scan.
            let path = tool.slot.path.clone();
            if !path.exists() {
                self.runner.apply(self.catalog.removed(path));
            }
        }

        let downloads = self.config.packages_dir.join(name);
        if let Err(error) = std::fs::remove_dir_all(&downloads)
            && downloads.exists()
        {
            lines.push(format!(
                "cannot delete its programs in {}: {error}",
                downloads.display()
            ));
        }
        Ok(Answer::Lines(lines))
    }

    fn grant(&mut self, name: &str, extent: Extent) -> Result {
        let tool = self.find(name)?;
        let name = &Arc::clone(&tool.slot.name);
        let package = grantable(&tool)?;
        if tool.slot.seat == Seat::Candidate {
            self.manager.forget_projects(&tool.slot.path)?;
        }
        let mut lines = self.manager.grant(&tool.slot.path, &package, extent)?;
        self.keep_bundled_answer(&tool)?;
        lines.extend(tool.clashes(Report::all(self.catalog, self.runner)));
        let running = tool.running.filter(|it| it.version.package == package);
        if running.is_some_and(|running| running.failure().is_none()) {
            // Its permissions change while it runs.
            self.runner.apply(self.catalog.resolve(name));
        } else {
            self.restart(&tool.slot.path.clone());
        }
        Ok(Answer::Lines(lines))
    }

    fn grant_dev(&mut self, component: &Path) -> Result {
        let slots = self.catalog.slots();
        let path = match slots.iter().find(|slot| is_same(&slot.path, component)) {
            Some(slot) => slot.path.clone(),
            // The grant is written before the catalog learns of the link.
            None => self.manager.link(component)?,
        };
        let is_replaced = |other: &Path| other != path && other.file_stem() == path.file_stem();
        if slots
            .iter()
            .any(|it| it.seat == Seat::Active && is_replaced(&it.path))
        {
            self.manager.forget_projects(&path)?;
        }
        self.manager.grant_dev(&path)?;
        self.restart(&path);
        Ok(Answer::Lines(vec![format!(
            "granted for development: any component at {}, with any permissions",
            component.display()
        )]))
    }

    fn deny(&mut self, name: &str) -> Result {
        let tool = self.find(name)?;
        let name = &Arc::clone(&tool.slot.name);
        let (path, package) = (tool.slot.path.clone(), grantable(&tool)?);
        let remaining = self.manager.deny(&path, &package, tool.slot.status)?;
        self.keep_bundled_answer(&tool)?;
        if remaining == Extent::None {
            self.runner.revoke(&path, &package);
        }
        self.runner.apply(self.catalog.resolve(name));
        Ok(Answer::Done)
    }

    fn revoke(&mut self, name: &str) -> Result {
        let tool = self.find(name)?;
        let name = &Arc::clone(&tool.slot.name);
        if let Some(bundled) = self.catalog.contested(name)
            && tool.slot.seat == Seat::Candidate
        {
            let path = bundled.path.display();
            let message = format!("your {name} has no grant; for the bundled one, name {path}");
            return Err(ErrorMessage::new(ErrorCode::Denied, message));
        }

        let package = Arc::clone(tool.current().ok_or_else(|| unavailable(&tool))?);
        let path = tool.slot.path.clone();
        self.manager.revoke(&path, &package)?;
        self.keep_bundled_answer(&tool)?;
        self.catalog.revoked(&path);
        self.runner.revoke(&path, &package);
        self.runner.apply(self.catalog.resolve(name));
        Ok(Answer::Done)
    }

    fn start_formatting_on_save(&mut self) -> Result {
        let tools = self.tools_for_saving();
        if tools.is_empty() {
            let message = "no tool can format on save; see `apex doctor`";
            return Err(ErrorMessage::new(ErrorCode::NotFound, message));
        }

        for tool in tools {
            self.grant(&tool.path, Extent::All)?;
        }
        Ok(Answer::Done)
    }

    /// A formatter still works on request afterwards.
    fn stop_formatting_on_save(&mut self) -> Result {
        let mut tools = self.tools_for_saving();
        tools.retain(|tool| !tool.state.is_disabled());
        for tool in tools {
            if tool.name == TIDIER {
                self.revoke(&tool.path)?;
            } else {
                self.grant(&tool.path, Extent::Needed)?;
            }
        }
        Ok(Answer::Done)
    }

    /// Returns the tools whose grants decide whether saving formats. Orders must name their paths,
    /// because a name would lead to a user's tool that waits to replace one of them.
    fn tools_for_saving(&self) -> Vec<ToolInfo> {
        Report::all(self.catalog, self.runner)
            .filter(|tool| tool.slot.seat == Seat::Active && is_for_saving(tool))
            .map(|tool| tool.info())
            .collect()
    }

    fn reload(&mut self, name: &str) -> Result {
        let tool = self.find_active(name)?;
        if matches!(tool.slot.file, FileState::Invalid { .. }) && tool.running.is_none() {
            return Err(unavailable(&tool));
        }
        let path = tool.slot.path.clone();
        self.catalog.retry(&path);
        self.restart(&path);
        let tool = self.find_active(name)?;
        if tool.running.is_none() && !tool.slot.status.is_granted() {
            return Err(ErrorMessage::new(ErrorCode::Denied, tool.info().note));
        }
        Ok(Answer::Done)
    }

    /// Starts the file's version if it may run, and otherwise restarts the running version.
    fn restart(&mut self, path: &Path) {
        let slots = self.catalog.slots();
        let Some(slot) = slots.iter().find(|slot| slot.path == path) else {
            return;
        };
        let is_compiling = matches!(slot.file, FileState::Compiling(_));
        let name = Arc::clone(&slot.name);
        let before = self.runner.get(path).map(|it| it.version.clone());
        self.runner.apply(self.catalog.resolve(&name));
        // The new version takes over once it is compiled, and inherits the running one's state.
        if is_compiling
            && self
                .find_active(&name)
                .is_ok_and(|it| it.slot.status.is_granted())
        {
            return;
        }
        // A different version has just been started.
        if let (Some(before), Some(now)) = (before, self.runner.get(path))
            && before.package == now.version.package
        {
            self.runner.start(before);
        }
    }

    fn list_grants(&self) -> Vec<String> {
        let mut lines = Vec::new();
        for slot in self.catalog.slots() {
            let Some(package) = slot.package() else {
                continue;
            };
            let status = match slot.status {
                GrantStatus::Answered(Extent::All) => "granted",
                GrantStatus::Answered(Extent::Needed) => "granted what it needs, asks for the rest",
                GrantStatus::Answered(Extent::Least) => "granted what it needs, denied the rest",
                GrantStatus::Answered(Extent::None) => "denied",
                GrantStatus::GrantedDev => "granted for development (any version)",
                GrantStatus::Changed => "asks again: it changed since the grant",
                GrantStatus::Unknown => "asks",
            };
            let heading = format!("{}: {status}", slot.name);
            lines.extend(package.manifest.list(heading, &package.manifest.wants));
        }
        lines
    }
}

fn grantable(tool: &Report<'_>) -> Result<Arc<Package>> {
    tool.slot
        .package()
        .cloned()
        .ok_or_else(|| unavailable(tool))
}

fn unavailable(tool: &Report<'_>) -> ErrorMessage {
    let info = tool.info();
    let message = format!("{} is {}: {}", info.name, info.state.name(), info.note);
    ErrorMessage::new(ErrorCode::Denied, message)
}
