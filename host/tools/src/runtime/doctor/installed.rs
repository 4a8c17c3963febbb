//! The granted tools and packages in the daemon's list.
//!
//! The list says which files count, and which roles they have. Grants are read again, because a
//! file may have changed since.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use apex_daemon::config::Paths;
use apex_daemon::trust::TrustStore;
use apex_replica::model::tool::ToolRole;
use apex_replica::protocol::{RunState, ToolInfo};

use crate::packages::depot::Depot;
use crate::packages::owner::Owner;
use crate::packages::package::Package;
use crate::packages::script::is_script;
use crate::packages::supplies::{Supplied, Supplies};
use crate::packages::watch;
use crate::permissions::grants::Grants;
use crate::permissions::live::Permissions;
use crate::runtime::ask;
use crate::runtime::guest::Identity;

pub(super) struct Installed {
    /// In the order of their names.
    tools: Vec<Tool>,
    pub(super) supplies: Supplies,
    pub(super) trust: TrustStore,
    values_dir: PathBuf,
}

pub(super) struct Tool {
    pub(super) row: ToolInfo,
    pub(super) package: Arc<Package>,
    /// The text of a one-file tool.
    pub(super) script: Option<Arc<[u8]>>,
    permissions: Permissions,
}

impl Installed {
    pub(super) fn read(
        paths: &Paths,
        values_dir: &Path,
        rows: &[ToolInfo],
    ) -> Result<Self, String> {
        let grants = Grants::read(&paths.grants()).map_err(|error| error.to_string())?;
        let tools = Vec::from_iter(rows.iter().filter_map(|row| Tool::granted(row, &grants)));

        let mut supplied = Supplied::default();
        for tool in tools.iter().rev() {
            let depot = Depot::new(paths.packages().join(&tool.row.name));
            supplied.add(&tool.package.manifest.data, &depot);
        }
        let supplies = Supplies::default();
        supplies.set(supplied);

        Ok(Self {
            tools,
            supplies,
            trust: TrustStore::beside(&paths.grants(), tokio::sync::watch::Sender::new(())),
            values_dir: values_dir.into(),
        })
    }

    /// Returns the tools that have a role, even if only for some files or projects.
    pub(super) fn holders(&self, role: ToolRole) -> impl Iterator<Item = &Tool> {
        self.tools.iter().filter(move |tool| tool.holds(role))
    }

    /// Returns an identity with which a tool reads the same configuration as in a session.
    pub(super) fn identity(&self, tool: &Tool) -> Identity {
        let (file, package) = (Path::new(&tool.row.path), Arc::clone(&tool.package));
        let owner = Owner::new(&self.values_dir, file, package).supplied_by(self.supplies.clone());
        Identity {
            trust: Some(self.trust.clone()),
            owner: Some(Arc::new(owner)),
            ..ask::detached(&tool.row.name, tool.permissions.clone())
        }
    }
}

impl Tool {
    fn granted(row: &ToolInfo, grants: &Grants) -> Option<Self> {
        // A file that is hidden behind another of its name may still have a grant.
        if matches!(row.state, RunState::Invalid | RunState::Ignored) {
            return None;
        }

        let file = Path::new(&row.path);
        let contents = watch::read(file).ok()?;
        let package = Package::of(&contents).ok()?;
        let status = grants.status(file, &package);
        status.is_granted().then(|| Self {
            row: row.clone(),
            permissions: Permissions::of(&package.wants(file, grants), status),
            package: Arc::new(package),
            script: is_script(file).then_some(contents.bytes),
        })
    }

    fn holds(&self, role: ToolRole) -> bool {
        // The file may have changed since the daemon listed it.
        self.package.manifest.roles.contains_key(&role)
            && self.row.roles.iter().any(|held| held.name == role.name())
    }
}
