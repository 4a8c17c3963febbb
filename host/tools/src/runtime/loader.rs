//! Checks, compiles and links a component or script, so that it can be instantiated.

use std::fmt;
use std::path::Path;
use std::sync::{Arc, Mutex};

use apex_daemon::lock::lock;
use apex_sys::file::read_bounded;
use apex_wasi::data::{self, Data};
use tokio::sync::Semaphore;
use wasmtime::Engine;
use wasmtime::component::{Component, HasSelf, InstancePre, Linker};

use super::bindings::{FullTool, exports};
use super::clock::Clock;
use super::engine::ToolEngine;
use super::exports::find;
use super::guest::Guest;
use super::script::Script;
use crate::packages::cache::Cache;
use crate::packages::manifest::Manifest;
use crate::packages::package::Package;
use crate::packages::{script, watch};
use crate::{hash, limits};

/// Compiles and links tools, on all cores but one.
pub struct Loader {
    engine: ToolEngine,
    linker: Linker<Data>,
    cache: Cache,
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
    #[error(
        "it is a core WebAssembly module, not a component; build it for wasm32-wasip2, or wrap it \
         with `wasm-tools component new`"
    )]
    CoreModule,
    /// It has no WebAssembly header.
    #[error("not a WebAssembly component")]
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
    #[error(
        "it does not export the required apex:tool/lifecycle@1.0.0; see \
         wit/lifecycle.wit"
    )]
    NoLifecycle,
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
        let pre = self.link(bytes, sha256)?;
        Ok(self.loaded(pre, sha256, manifest))
    }

    /// Loads the contents of a tool's file, which is a component or a script.
    pub(super) fn load_package(
        &self,
        file: &Path,
        bytes: &[u8],
        package: &Package,
    ) -> Result<Loaded, String> {
        let (sha256, manifest) = (&package.sha256, package.manifest.clone());
        if !script::is_script(file) {
            let loaded = self.load(bytes, sha256, manifest);
            return loaded.map_err(|error| error.to_string());
        }
        let engine = self.script_engine(script::find_engine().as_deref())?;
        let script = Script::new(file, bytes, &manifest);
        script.check(&engine, self.engine.clock(), manifest.memory_len)?;
        Ok(Loaded {
            script: Some(script),
            ..self.loaded(engine, sha256, manifest)
        })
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
        let bytes = read_bounded(file, limits::COMPONENT_LEN_MAX).map_err(|why| broken(&why))?;
        let sha256 = hash::sha256(&bytes);
        if let Some((_, engine)) = shared.as_ref().filter(|(known, _)| *known == sha256) {
            return Ok(engine.clone());
        }
        let engine = self.link(&bytes, &sha256).map_err(|why| broken(&why))?;
        *shared = Some((sha256, engine.clone()));
        Ok(engine)
    }

    fn link(&self, bytes: &[u8], sha256: &str) -> Result<InstancePre<Data>, LoadError> {
        check_kind(bytes)?;
        let component: wasmtime::Result<Component> = self.cache.image(self.engine(), bytes, sha256);
        let component = component.map_err(LoadError::Compile)?;
        let pre = self.linker.instantiate_pre(&component);
        let pre = pre.map_err(LoadError::Link)?;
        check_exports(&pre)?;
        Ok(pre)
    }

    fn loaded(&self, pre: InstancePre<Data>, sha256: &str, manifest: Manifest) -> Loaded {
        Loaded {
            manifest,
            sha256: sha256.to_owned(),
            pre,
            clock: self.engine.clock().clone(),
            script: None,
        }
    }

    /// Loads one tool outside the daemon. The loader must live for as long as the tool runs.
    pub(super) fn load_file(cache: &Path, file: &Path) -> Result<(Self, Loaded), String> {
        let load = || -> Result<_, Box<dyn std::error::Error>> {
            let contents = watch::read(file)?;
            let package = Package::of(&contents)?;
            let loader = Self::new(cache)?;
            let loaded = loader.load_package(file, &contents.bytes, &package)?;
            Ok((loader, loaded))
        };
        load().map_err(|error| about_file(file, &error.to_string()))
    }
}

/// Prefixes a message with its file, unless it starts with that already, as a script's errors do.
fn about_file(file: &Path, why: &str) -> String {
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
    Ok(linker)
}

/// Checks the types of the exports of interface 1.0, which needs no instance.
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
