//! Runs a filter. Each run is a separate process, `apexd filter FILE`, so it can be killed like any
//! other command.

use std::io::Write as _;
use std::path::Path;
use std::sync::Arc;

use apex_daemon::config::Paths;
use apex_daemon::project::protection::{Protection, Protections};
use apex_daemon::storage::files::{self, name_of};
use apex_daemon::trust::TrustStore;
use apex_wasi::guard::IsProtected;
use apex_wasi::p3::NoNetwork;
use apex_wasi::program::{self, run_component, run_module};
use wasmtime::component::{Component, ResourceTableError};
use wasmtime::{Engine, Module, StoreLimitsBuilder, ThrownException, Trap, WasmBacktrace};
use wasmtime_wasi::I32Exit;

use super::engine::filter_engine;
use super::postmortem;
use crate::limits;
use crate::packages::cache::{Cache, Image};
use crate::packages::diagnosis;
use crate::packages::filters::is_filter;
use crate::packages::package::Package;
use crate::packages::watch::{self, Contents};
use crate::permissions::grants::Grants;
use crate::permissions::live::Permissions;
use crate::permissions::{prompt, trust_gate};

/// The exit code after a trap, as in wasmtime: that of a native program which aborts.
const ABORTED: i32 = 134;
const FAILED: i32 = 1;
const TOO_MANY_HANDLES: &str =
    "it was stopped with too many streams, tasks or files open; it must close some first";

enum Compiled {
    Component(Component),
    Module(Module),
}

impl Compiled {
    fn of(cache: &Cache, file: &Path, outline: &Contents) -> Result<Self, String> {
        let engine = filter_engine().map_err(|error| format!("{error:#}"))?;
        let is_component = outline.bytes.get(6) == Some(&1);
        if is_component {
            image(cache, &engine, file, &outline.sha256).map(Self::Component)
        } else {
            image(cache, &engine, file, &outline.sha256).map(Self::Module)
        }
    }
}

/// Runs a filter in this process, on its standard input and output; returns its exit code.
///
/// # Errors
/// Why it cannot run, in words.
pub fn run(paths: &Paths, file: &Path, arguments: &[&str]) -> Result<i32, String> {
    let cache = Cache::open(&paths.cache_dir);
    let outline = watch::read_outline(&cache.receipts, file)?;
    if !is_filter(&outline.bytes) {
        diagnosis::check(&outline.bytes)?;
        return Err("not a filter: it exports neither wasi:cli/run nor _start".into());
    }

    let name = file.file_stem().unwrap_or_default().to_string_lossy();
    let package = Package::of_filter(file, &outline)?;
    let permissions = permissions(paths, file, package.as_ref())?;
    let mut wasi = program::context(&name, arguments);
    permissions.admit(&mut wasi, true)?;

    let asked_len = package.and_then(|package| package.manifest.memory_len.try_into().ok());
    let limits = StoreLimitsBuilder::new()
        .memory_size(limits::FILTER_MEMORY_LEN_MAX.max(asked_len.unwrap_or(0)))
        .build();
    let is_protected = guard(paths, name.to_string());
    let ended = match Compiled::of(&cache, file, &outline)? {
        Compiled::Component(component) => {
            let endpoints = permissions.live_endpoints();
            let context = (wasi, endpoints, limits);
            run_component(component.engine(), &component, &is_protected, context)
        }
        Compiled::Module(module) => {
            run_module(module.engine(), &module, is_protected, (wasi, limits))
        }
    };
    ended.or_else(|error| exit_code(&name, &error))
}

/// A program can only be told that it lacks access, so the reason goes to its standard error.
fn guard(paths: &Paths, name: String) -> IsProtected {
    let protections = Protections::of_environment();
    let trust = TrustStore::beside(&paths.grants(), tokio::sync::watch::Sender::new(()));

    Arc::new(move |path| {
        let target = files::paths::canonical(&name_of(path));
        let refusal = match protections.of_file(path) {
            None => return false,
            Some(Protection::Private) => format!("{} is private", target.display()),
            Some(Protection::Secret) => {
                match trust_gate::check_secret(Some(&trust), &name, &target, &target) {
                    Ok(()) => return false,
                    Err(refusal) => refusal,
                }
            }
        };
        drop(writeln!(std::io::stderr(), "{name}: {refusal}"));
        true
    })
}

/// Fills the cache, so that compiling does not count against the time for a run.
pub(super) fn precompile(cache: &Cache, file: &Path) -> Result<(), String> {
    let outline = watch::read_outline(&cache.receipts, file)?;
    Compiled::of(cache, file, &outline).map(drop)
}

fn image<T: Image>(cache: &Cache, engine: &Engine, file: &Path, sha256: &str) -> Result<T, String> {
    if let Some(compiled) = cache.load(engine, sha256) {
        return Ok(compiled);
    }
    let compiled = cache.image(engine, &watch::read_version(file, sha256)?, sha256);
    compiled.map_err(|error| format!("it does not compile: {error:#}"))
}

fn permissions(
    paths: &Paths,
    file: &Path,
    package: Option<&Package>,
) -> Result<Permissions, String> {
    let Some(package) = package.filter(|package| !package.manifest.wants.is_empty()) else {
        return Ok(Permissions::none());
    };

    let requested = &package.manifest.wants;
    let grants = Grants::read(&paths.grants()).map_err(|error| error.to_string())?;
    let status = grants.status(file, package);
    if !status.is_granted() && requested.iter().any(|want| !want.is_optional) {
        let name = file.file_stem().unwrap_or_default().display();
        let heading = format!("`apex tool grant {name}` lets it run; it asks for");
        return Err(prompt::list(heading, requested).join("\n"));
    }
    Ok(Permissions::of(requested, status))
}

/// Reports a crash. Fails if the program has not even started.
fn exit_code(name: &str, error: &wasmtime::Error) -> Result<i32, String> {
    if let Some(I32Exit(code)) = error.downcast_ref() {
        return Ok(*code);
    }

    let (code, description) = if let Some(refusal) = error.downcast_ref::<NoNetwork>() {
        (FAILED, refusal.to_string())
    } else if let Some(ResourceTableError::Full) = error.downcast_ref() {
        (FAILED, TOO_MANY_HANDLES.into())
    } else if error.is::<Trap>() {
        (ABORTED, postmortem::describe(error, &[]))
    } else if error.is::<WasmBacktrace>() || error.is::<ThrownException>() {
        (FAILED, postmortem::describe(error, &[]))
    } else {
        return Err(format!("{error:#}"));
    };
    // If nobody reads this, the exit code still tells.
    drop(writeln!(std::io::stderr(), "{name}: {description}"));
    Ok(code)
}
