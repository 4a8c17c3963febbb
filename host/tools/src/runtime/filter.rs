//! Runs a filter. Each run is a separate process, `apexd filter FILE`, so it can be killed like any
//! other command.

use std::io::Write as _;
use std::path::Path;

use apex_daemon::config::Paths;
use apex_wasi::program::{run_component, run_module};
use wasmtime::component::Component;
use wasmtime::{Engine, Module, StoreLimitsBuilder, ThrownException, Trap, WasmBacktrace};
use wasmtime_wasi::{I32Exit, WasiCtxBuilder};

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
use crate::permissions::prompt;

/// The exit code after a trap, as in wasmtime: that of a native program which aborts.
const ABORTED: i32 = 134;
const FAILED: i32 = 1;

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
    let mut wasi = WasiCtxBuilder::new();
    wasi.allow_blocking_current_thread(true)
        .inherit_stdio()
        .arg(&name)
        .args(arguments);
    permissions.admit(&mut wasi, true)?;

    let asked_len = package.and_then(|package| package.manifest.memory_len.try_into().ok());
    let limits = StoreLimitsBuilder::new()
        .memory_size(limits::FILTER_MEMORY_LEN_MAX.max(asked_len.unwrap_or(0)))
        .build();
    let ended = match Compiled::of(&cache, file, &outline)? {
        Compiled::Component(component) => {
            let endpoints = permissions.live_endpoints();
            run_component(component.engine(), &component, (wasi, endpoints, limits))
        }
        Compiled::Module(module) => run_module(module.engine(), &module, (wasi, limits)),
    };
    ended.or_else(|error| exit_code(&name, &error))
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

    let code = if error.is::<Trap>() {
        ABORTED
    } else if error.is::<WasmBacktrace>() || error.is::<ThrownException>() {
        FAILED
    } else {
        return Err(format!("{error:#}"));
    };
    let description = postmortem::describe(error, &[]);
    // If nobody reads this, the exit code still tells.
    drop(writeln!(std::io::stderr(), "{name}: {description}"));
    Ok(code)
}
