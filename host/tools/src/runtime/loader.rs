//! Checks, compiles and links a component or script, so that it can be instantiated.

use std::fmt;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex};

use apex_daemon::lock::lock;
use apex_sys::allocator;
use apex_wasi::data::{self, Data};
use tokio::sync::Semaphore;
use wasmtime::component::{Component, HasSelf, InstancePre, Linker};
use wasmtime::{Engine, Module};

use super::bindings::{FullTool, exports};
use super::clock::Clock;
use super::engine::{ToolEngine, filter_engine};
use super::exports::find;
use super::guest::Guest;
use super::script::Script;
use super::{filter, grammars, imports};
use crate::packages::cache::Cache;
use crate::packages::depot::Depot;
use crate::packages::manifest::Manifest;
use crate::packages::package::Package;
use crate::packages::receipts::{Receipts, Stamp};
use crate::packages::{bundled, diagnosis, script, watch};
use crate::{hash, interface};

/// Compiles and links tools, on all cores but one.
pub struct Loader {
    engine: ToolEngine,
    linker: Linker<Data>,
    cache: Cache,
    scratch_root: PathBuf,
    /// Identifies this build of apexd. Another may lack a tool's imports.
    program: Option<Stamp>,
    permits: Arc<Semaphore>,
    /// The JavaScript engine and its hash, from the first script on. All scripts share its code.
    script_engine: Mutex<Option<(String, InstancePre<Data>)>>,
}

impl fmt::Debug for Loader {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Loader")
            .field("cache", &self.cache)
            .finish_non_exhaustive()
    }
}

/// A component with its manifest, ready to be instantiated any number of times.
pub struct Loaded {
    /// Its manifest.
    pub manifest: Manifest,
    /// The hash of the component, in hex.
    pub sha256: String,
    pub(super) pre: InstancePre<Data>,
    pub(super) clock: Clock,
    /// Where its instances get their scratch directories.
    pub(super) scratch_root: PathBuf,
    /// For a one-file tool, the source. The component is then the JavaScript engine.
    pub(super) script: Option<Script>,
}

impl Loaded {
    /// Returns whether it is a one-file tool, whose imports and exports say nothing about it.
    pub(super) const fn is_script(&self) -> bool {
        self.script.is_some()
    }
}

impl fmt::Debug for Loaded {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Loaded")
            .field("id", &self.manifest.id)
            .finish_non_exhaustive()
    }
}

/// Why a file cannot be loaded as a tool.
#[derive(Debug, thiserror::Error)]
pub enum LoadError {
    /// It is native code made by wasmtime.
    #[error(
        "it is native code precompiled by wasmtime, which apex never runs; give the WebAssembly \
         component itself"
    )]
    Precompiled,
    /// It is a core module.
    #[error("{}", diagnosis::CORE_MODULE)]
    CoreModule,
    /// It has no WebAssembly header.
    #[error("{}", diagnosis::NOT_WASM)]
    NotWasm,
    /// It is invalid WebAssembly.
    #[error("it does not compile: {0:#}")]
    Compile(wasmtime::Error),
    /// An import is unknown or has the wrong type.
    #[error(
        "it asks for an import that this apex does not have: {0:#}; build it against this apex's \
         wit/"
    )]
    Link(wasmtime::Error),
    /// It does not export `lifecycle`.
    #[error("it does not export the required apex:tool/lifecycle; see wit/lifecycle.wit")]
    NoLifecycle,
    /// It follows events, and lacks the exports through which some of them arrive.
    #[error(
        "it was built for interface {0}.{1}, and would miss events; install a newer version, or \
         run `apex tool sdk` in its source directory and build it again; its data is kept"
    )]
    MissesEvents(u32, u32),
    /// An export has the wrong type.
    #[error("its export apex:tool/{0} does not match wit/: {1:#}")]
    Export(&'static str, wasmtime::Error),
    /// The engine cannot start.
    #[error("this machine cannot run WebAssembly: {0}")]
    Engine(String),
}

impl Loader {
    /// Returns a loader with a cache in this directory.
    ///
    /// # Errors
    /// When this machine cannot run WebAssembly.
    pub fn new(cache_dir: &Path) -> Result<Self, LoadError> {
        let engine = |error: wasmtime::Error| LoadError::Engine(format!("{error:#}"));
        let tool_engine = ToolEngine::new().map_err(engine)?;
        let linker = linker(tool_engine.engine()).map_err(engine)?;
        let cores = std::thread::available_parallelism().map_or(1, std::num::NonZero::get);
        Ok(Self {
            engine: tool_engine,
            linker,
            cache: Cache::open(cache_dir),
            scratch_root: cache_dir.join("scratch"),
            program: apex_sys::program::path().ok().and_then(|it| Stamp::of(&it)),
            permits: Arc::new(Semaphore::new(cores.saturating_sub(1).max(1))),
            script_engine: Mutex::default(),
        })
    }

    /// Returns the engine.
    #[must_use]
    pub const fn engine(&self) -> &Engine {
        self.engine.engine()
    }

    /// Returns the semaphore that limits concurrent compilations.
    #[must_use]
    pub fn permits(&self) -> Arc<Semaphore> {
        Arc::clone(&self.permits)
    }

    /// Loads a component. This can block for seconds.
    ///
    /// # Errors
    /// The bytes are not a tool for this version of apex.
    pub fn load(
        &self,
        bytes: &[u8],
        sha256: &str,
        manifest: Manifest,
    ) -> Result<Loaded, LoadError> {
        let pre = self.link(&self.compile(bytes, sha256)?)?;
        Ok(self.loaded(pre, sha256, manifest))
    }

    pub(super) const fn receipts(&self) -> &Receipts {
        &self.cache.receipts
    }

    /// Returns whether a tool's code is in the cache.
    pub(super) fn is_compiled(&self, file: &Path, package: &Package) -> bool {
        self.cached_hash(file, package).is_some()
    }

    /// Returns whether it is also known to load, so that loading can wait until it is needed.
    pub(super) fn is_checked(&self, file: &Path, package: &Package) -> bool {
        let checked = self
            .program
            .and_then(|it| self.receipts().get(&package.sha256, it));
        checked.is_some() && checked == self.cached_hash(file, package).map(String::into_bytes)
    }

    /// Returns the hash of the component that runs a tool, if that is in the cache.
    fn cached_hash(&self, file: &Path, package: &Package) -> Option<String> {
        let is_program = package.manifest.program.is_some();
        if is_program && !self.cache.contains(&filter_engine().ok()?, &package.sha256) {
            return None;
        }

        let sha256 = if package.manifest.has_grammars() {
            let (engine, _) = self.receipts().outline(&bundled::highlighter()?).ok()?;
            hash_with_grammars(&engine, &package.manifest)
        } else if is_program || script::is_script(file) {
            self.receipts().outline(&script::find_engine()?).ok()?.0
        } else {
            package.sha256.clone()
        };
        self.cache
            .contains(self.engine(), &sha256)
            .then_some(sha256)
    }

    /// Loads a version of a tool: the script with this text, or else a component.
    pub(super) fn load_package(
        &self,
        file: &Path,
        text: Option<&[u8]>,
        package: &Package,
    ) -> Result<Loaded, String> {
        let manifest = &package.manifest;
        let script = text.map(|text| Script::new(file, text, manifest));
        let script = script.or_else(|| Script::driver(file, manifest));
        if manifest.program.is_some() {
            filter::precompile(&self.cache, file)?;
        }

        let pre = match script {
            Some(_) => self.script_engine(script::find_engine().as_deref())?,
            None => self.link_file(file, &package.sha256)?,
        };
        if !self.is_checked(file, package) {
            if let Some(script) = &script {
                script.check(&pre, self.engine.clock(), manifest.memory_len)?;
            }
            self.mark_checked(file, package);
        }
        Ok(Loaded {
            script,
            ..self.loaded(pre, &package.sha256, manifest.clone())
        })
    }

    /// Notes that a version is known to load.
    pub(super) fn mark_checked(&self, file: &Path, package: &Package) {
        if let Some((program, code)) = self.program.zip(self.cached_hash(file, package)) {
            self.receipts()
                .put(&package.sha256, program, code.as_bytes());
        }
        allocator::release_free_memory();
    }

    /// Loads a package with grammars: the bundled highlighter, with those linked into it.
    pub(super) fn load_grammars(
        &self,
        file: &Path,
        package: &Package,
        depot: &Depot,
    ) -> Result<Loaded, String> {
        let unusable = || "its grammars need the bundled tools; run `apex tool install --bundled`";
        let highlighter = bundled::highlighter().ok_or_else(unusable)?;
        let (sha256, _) = self
            .receipts()
            .outline(&highlighter)
            .map_err(|_| unusable())?;
        let bytes = watch::read_version(&highlighter, &sha256)?;
        let engine = grammars::Engine::read(&bytes).ok_or_else(unusable)?;

        let manifest = &package.manifest;
        let contents = watch::read_version(file, &package.sha256)?;
        let invalid = |error: wasmtime::Error| format!("its grammar is invalid: {error:#}");
        let mut linker = self.linker.clone();
        for import in grammars::imports(&engine, manifest, &contents, depot)? {
            let module = &import.module;
            let module: Module = self
                .cache
                .image(self.engine(), module, &hash::sha256(module))
                .map_err(invalid)?;
            linker
                .root()
                .module(&import.name, &module)
                .map_err(invalid)?;
        }

        let sha256 = hash_with_grammars(&sha256, manifest);
        let component = match self.cache.load::<Component>(self.engine(), &sha256) {
            Some(component) => component,
            None => {
                let extended = engine.extended(manifest.data.grammars.len());
                self.compile(&extended, &sha256)
                    .map_err(|error| error.to_string())?
            }
        };
        let pre = linker.instantiate_pre(&component).map_err(invalid)?;
        Ok(self.loaded(pre, &package.sha256, manifest.clone()))
    }

    fn script_engine(&self, file: Option<&Path>) -> Result<InstancePre<Data>, String> {
        let unusable = |why: &dyn fmt::Display| {
            format!("the JavaScript engine {why}; run `apex tool install --bundled`")
        };
        let file = file.ok_or_else(|| unusable(&"is not installed"))?;
        let broken = |why: &dyn fmt::Display| {
            unusable(&format_args!("{} cannot be loaded: {why}", file.display()))
        };
        // Held while compiling, so that other scripts wait for the result.
        let mut shared = lock(&self.script_engine);
        let (sha256, _) = self.receipts().outline(file).map_err(|why| broken(&why))?;
        if let Some((_, engine)) = shared.as_ref().filter(|(known, _)| *known == sha256) {
            return Ok(engine.clone());
        }
        let engine = self.link_file(file, &sha256).map_err(|why| broken(&why))?;
        *shared = Some((sha256, engine.clone()));
        Ok(engine)
    }

    /// Links the component with this hash. Its file is read only if it has to be compiled.
    fn link_file(&self, file: &Path, sha256: &str) -> Result<InstancePre<Data>, String> {
        let component = match self.cache.load::<Component>(self.engine(), sha256) {
            Some(component) => Ok(component),
            None => self.compile(&watch::read_version(file, sha256)?, sha256),
        };
        component
            .and_then(|component| self.link(&component))
            .or_else(|error| {
                // Otherwise a tool for a later release would be blamed for some type.
                diagnosis::check_interface(&watch::read_outline(self.receipts(), file)?.bytes)?;
                Err(error.to_string())
            })
    }

    fn compile(&self, bytes: &[u8], sha256: &str) -> Result<Component, LoadError> {
        check_kind(bytes)?;
        self.cache
            .image(self.engine(), bytes, sha256)
            .map_err(LoadError::Compile)
    }

    fn link(&self, component: &Component) -> Result<InstancePre<Data>, LoadError> {
        self.check_events(component)?;
        let pre = self.linker.instantiate_pre(component);
        let pre = pre.map_err(LoadError::Link)?;
        check_exports(&pre)?;
        Ok(pre)
    }

    /// Refuses a follower that expects the events of `events.wit` among its entries.
    fn check_events(&self, component: &Component) -> Result<(), LoadError> {
        let outline = component.component_type();
        let exports = outline.exports(self.engine());
        let follower = exports
            .filter_map(|(name, _)| interface::parse_name(name))
            .find(|(name, _)| *name == "follower");
        match follower {
            Some((_, (major, minor))) if (major, minor) < interface::TYPED_EVENTS => {
                Err(LoadError::MissesEvents(major, minor))
            }
            _ => Ok(()),
        }
    }

    fn loaded(&self, pre: InstancePre<Data>, sha256: &str, manifest: Manifest) -> Loaded {
        Loaded {
            manifest,
            sha256: sha256.to_owned(),
            pre,
            clock: self.engine.clock().clone(),
            scratch_root: self.scratch_root.clone(),
            script: None,
        }
    }

    /// Loads one tool outside the daemon. The loader must live for as long as the tool runs.
    pub(super) fn load_file(cache: &Path, file: &Path) -> Result<(Self, Loaded), String> {
        let load = || -> Result<_, Box<dyn std::error::Error>> {
            let contents = watch::read(file)?;
            let package = Package::of(&contents)?;
            let loader = Self::new(cache)?;
            let text = script::is_script(file).then_some(&*contents.bytes);
            let loaded = if package.manifest.has_grammars() {
                let depot = Depot::new(cache.join("grammars"));
                depot.fetch_grammars(&package.manifest.data, &|_| {})?;
                loader.load_grammars(file, &package, &depot)?
            } else {
                loader.load_package(file, text, &package)?
            };
            Ok((loader, loaded))
        };
        load().map_err(|error| about_file(file, &error.to_string()))
    }
}

/// Returns the name in the cache of the highlighter with this hash, once it is extended for the
/// grammars of a manifest.
fn hash_with_grammars(highlighter: &str, manifest: &Manifest) -> String {
    hash::sha256(format!(
        "{highlighter} with {} grammars",
        manifest.data.grammars.len()
    ))
}

/// Prefixes a message with its file, unless it starts with that already, as a script's errors do.
pub(super) fn about_file(file: &Path, why: &str) -> String {
    let real = file.canonicalize().unwrap_or_else(|_| file.to_owned());
    let starts_with = |path: &Path| why.starts_with(&format!("{}:", path.display()));
    if starts_with(file) || starts_with(&real) {
        return why.to_owned();
    }
    format!("{}: {why}", file.display())
}

/// Refuses other kinds of file before anything is compiled.
fn check_kind(bytes: &[u8]) -> Result<(), LoadError> {
    if Engine::detect_precompiled(bytes).is_some() {
        return Err(LoadError::Precompiled);
    }
    match bytes {
        [0, b'a', b's', b'm', _, _, 1, 0, ..] => Ok(()),
        [0, b'a', b's', b'm', 1, 0, 0, 0, ..] => Err(LoadError::CoreModule),
        _ => Err(LoadError::NotWasm),
    }
}

fn linker(engine: &Engine) -> wasmtime::Result<Linker<Data>> {
    let mut linker = data::linker(engine)?;
    FullTool::add_to_linker::<_, HasSelf<Guest>>(&mut linker, Data::own_mut)?;
    imports::add_wasi_to_linker(&mut linker)?;
    Ok(linker)
}

/// Checks the types of the basic exports, which needs no instance.
fn check_exports(pre: &InstancePre<Data>) -> Result<(), LoadError> {
    find(pre, "lifecycle").ok_or(LoadError::NoLifecycle)?;
    macro_rules! errors {
        ($($name:ident),*) => {
            [$((stringify!($name), exports::$name::GuestIndices::new(pre).err())),*]
        };
    }
    let errors = errors![
        lifecycle, follower, outcomes, commands, plumber, alarms, children, transfer
    ];
    for (name, error) in errors {
        if let Some(error) = error.filter(|_| find(pre, name).is_some()) {
            return Err(LoadError::Export(name, error));
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::permissions::testing::manifest;
    use crate::runtime::testing::UNKNOWN_IMPORT;

    fn loader() -> Loader {
        Loader::new(Path::new("/dev/null")).unwrap()
    }

    fn refusal(bytes: &[u8]) -> String {
        let error = loader().load(bytes, "00", manifest("")).unwrap_err();
        error.to_string()
    }

    #[test]
    fn what_is_no_component_is_refused_with_what_to_do() {
        assert!(refusal(b"").contains("not a WebAssembly component"));
        assert!(refusal(b"#!/bin/sh\n").contains("not a WebAssembly component"));
        assert!(refusal(b"\0asm\x01\0\0\0").contains("wasm32-wasip2"));
        assert!(refusal(b"\0asm\x0d\0\x01\0").contains("lifecycle"));
        assert!(refusal(b"\0asm\x0d\0\x01\0\x07\x90").contains("does not compile"));
    }

    #[test]
    fn a_missing_or_broken_javascript_engine_says_what_to_run() {
        for file in [None, Some(Path::new("/dev/null"))] {
            let why = loader().script_engine(file).err().unwrap();
            assert!(why.starts_with("the JavaScript engine "), "{why}");
            assert!(why.ends_with("run `apex tool install --bundled`"), "{why}");
        }
    }

    #[test]
    fn a_file_is_never_compiled_under_the_hash_of_another() {
        let dir = crate::testing::TempDir::new();
        let file = dir.path().join("t.wasm");
        std::fs::write(&file, UNKNOWN_IMPORT).unwrap();
        let why = loader().link_file(&file, "00").err().unwrap();
        assert_eq!(why, "its file changed before it was compiled");
    }

    #[test]
    fn precompiled_code_is_refused() {
        let loader = loader();
        let component = Component::new(loader.engine(), b"\0asm\x0d\0\x01\0").unwrap();
        assert!(refusal(&component.serialize().unwrap()).contains("native code"));
    }

    #[test]
    fn an_unknown_import_is_named() {
        let why = refusal(UNKNOWN_IMPORT);
        for words in ["an import that this apex does not have", "launch"] {
            assert!(why.contains(words), "{why}");
        }
    }
}
