//! What a component gets of the system that it runs on: by its rights, and nothing besides.

use std::path::Path;
use std::sync::Arc;

use apex_wasi::network::{self, Endpoint, Endpoints};
use wasmtime_wasi::{FsPerms, WasiCtxBuilder};

use crate::tools::packages::manifest::{Cap, HERE, OPEN_PROJECT, TRUSTED_PROJECT};
use crate::tools::permissions::grants::Rights;

impl Rights {
    /// Returns the hosts and ports that may be reached now.
    #[must_use]
    pub fn endpoints(&self) -> Vec<Endpoint> {
        let wants = self.granted(Cap::Connect);
        let scopes = wants.iter().map(|want| want.scope.as_str());
        scopes.filter_map(Endpoint::parse).collect()
    }

    /// Returns what asks for them anew each time.
    #[must_use]
    pub fn live_endpoints(&self) -> Endpoints {
        let rights = self.clone();
        Arc::new(move || rights.endpoints())
    }

    /// Gives a component its directories under their own names, its variables and its hosts. Only a
    /// filter has a directory in which it runs.
    ///
    /// # Errors
    /// The first directory that cannot be opened, in words; not one that it can do without.
    pub fn admit(&self, wasi: &mut WasiCtxBuilder, is_filter: bool) -> Result<(), String> {
        let writable = self.granted(Cap::WriteDir);
        for (cap, permissions) in [
            (Cap::ReadDir, FsPerms::ReadOnly),
            (Cap::WriteDir, FsPerms::ReadWrite),
        ] {
            for want in self.granted(cap) {
                if want.scope == HERE && !is_filter {
                    let cap = cap.name();
                    return Err(format!(
                        "{cap} needs an absolute path; only filters can use `.`"
                    ));
                }
                // A guest uses one directory per path, so a read-only one must not hide another.
                let is_redundant = cap == Cap::ReadDir
                    && writable
                        .iter()
                        .any(|other| Path::new(&want.scope).starts_with(&other.scope));
                if is_redundant || [OPEN_PROJECT, TRUSTED_PROJECT].contains(&want.scope.as_str()) {
                    continue;
                }
                if let Err(error) = wasi.preopened_dir(&want.scope, &want.scope, permissions)
                    && !want.is_optional
                {
                    return Err(format!("cannot open directory {}: {error:#}", want.scope));
                }
            }
        }
        for want in self.granted(Cap::Variable) {
            // One that is not set is not set there either.
            if let Ok(value) = std::env::var(&want.scope) {
                wasi.env(&want.scope, value);
            }
        }
        if !self.endpoints().is_empty() {
            network::admit(wasi, self.live_endpoints());
        }
        Ok(())
    }
}
