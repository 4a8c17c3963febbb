//! A tool's compiled code, which is loaded only when its first instance starts.

use std::path::PathBuf;
use std::sync::Arc;

use apex_daemon::tasks;
use tokio::sync::OnceCell;

use super::loader::{Loaded, Loader};
use super::{ask, grammars};
use crate::packages::depot::Depot;
use crate::packages::manifest::Manifest;
use crate::packages::package::Package;

/// The source from which one version of a tool is loaded.
#[derive(Clone)]
pub(crate) struct Source {
    pub(super) path: PathBuf,
    pub(super) package: Arc<Package>,
    /// The text of a one-file tool. A component comes from the cache, or else from its file.
    pub(super) script: Option<Arc<[u8]>>,
    pub(super) depot: Depot,
}

impl Source {
    /// Loads it on a thread that may block.
    pub(super) async fn load(self, loader: Arc<Loader>) -> Result<Arc<Loaded>, String> {
        let (path, package) = (self.path.clone(), Arc::clone(&self.package));
        let own = Arc::clone(&loader);
        let load = move || match self.package.manifest.has_grammars() {
            true => own.load_grammars(&self.path, &self.package, &self.depot),
            false => own.load_package(&self.path, self.script.as_deref(), &self.package),
        };
        let loaded = tasks::run_blocking(load).await;
        let loaded = Arc::new(loaded.map_err(|error| format!("compilation failed: {error}"))??);

        // Only the engine can tell whether queries suit their grammar.
        if package.manifest.has_grammars() && !loader.is_checked(&path, &package) {
            ask::answer(&loaded, grammars::SAMPLE_SERVICE, "").await?;
            loader.mark_checked(&path, &package);
        }
        Ok(loaded)
    }
}

/// Clones share the loaded code.
#[derive(Clone)]
pub(crate) enum Code {
    Loaded(Arc<Loaded>),
    /// It is in the cache, and this program has loaded it before.
    Deferred(Source, Arc<Loader>, Arc<OnceCell<Arc<Loaded>>>),
}

impl Code {
    pub(super) fn manifest(&self) -> &Manifest {
        match self {
            Self::Loaded(loaded) => &loaded.manifest,
            Self::Deferred(source, ..) => &source.package.manifest,
        }
    }

    pub(super) async fn load(&self) -> Result<&Arc<Loaded>, String> {
        match self {
            Self::Loaded(loaded) => Ok(loaded),
            Self::Deferred(source, loader, loaded) => {
                let load = || source.clone().load(Arc::clone(loader));
                loaded.get_or_try_init(load).await
            }
        }
    }
}
