//! Runs a filter. Each run is a separate process, `apexd filter FILE`, so it can be killed like any
//! other command.

use std::path::Path;

use apex_daemon::config::Paths;
use apex_wasi::program::{run_component, run_module};
use wasmtime::component::Component;
use wasmtime::{Module, StoreLimitsBuilder};
use wasmtime_wasi::{I32Exit, WasiCtxBuilder};

use super::engine;
use crate::limits;
use crate::packages::cache::Cache;
use crate::packages::filters::is_filter;
use crate::packages::package::Package;
use crate::packages::watch;
use crate::permissions::grants::Grants;
use crate::permissions::live::Permissions;
use crate::permissions::prompt;

/// Runs a filter in this process, on its standard input and output; returns its exit code.
///
/// # Errors
/// Why it cannot run, or how it ended, in words.
pub fn run(paths: &Paths, file: &Path, arguments: &[&str]) -> Result<i32, String> {
    let contents = watch::read(file)?;
    if !is_filter(&contents.bytes) {
        return Err("not a filter: it exports neither wasi:cli/run nor _start".into());
    }
    let package = Package::of_filter(file, &contents)?;
    let permissions = Permissions::none();
    let mut wasi = WasiCtxBuilder::new();
    let name = file.file_stem().unwrap_or_default().to_string_lossy();
    wasi.inherit_stdio().arg(&name).args(arguments);
    if let Some(package) = package.filter(|package| !package.manifest.wants.is_empty()) {
        let requested = &package.manifest.wants;
        let grants = Grants::read(&paths.grants()).map_err(|error| error.to_string())?;
        let status = grants.status(file, &package);
        if status.is_granted() {
            permissions.set(requested, status);
            permissions.admit(&mut wasi, true)?;
        } else if requested.iter().any(|it| !it.is_optional) {
            let list = prompt::list(
                format!("`apex tool grant {name}` lets it run; it asks for"),
                requested,
            );
            return Err(list.join("\n"));
        }
    }
    let limits = StoreLimitsBuilder::new()
        .memory_size(limits::FILTER_MEMORY_LEN_MAX)
        .build();
    let engine = engine::engine().map_err(|error| format!("{error:#}"))?;
    let cache = Cache::open(&paths.cache_dir);
    let is_component = contents.bytes.get(6) == Some(&1);
    let ended = if is_component {
        let component = cache.image::<Component>(&engine, &contents.bytes, &contents.sha256);
        let endpoints = permissions.live_endpoints();
        component
            .and_then(|component| run_component(&engine, &component, (wasi, endpoints, limits)))
    } else {
        let module = cache.image::<Module>(&engine, &contents.bytes, &contents.sha256);
        module.and_then(|module| run_module(&engine, &module, (wasi, limits)))
    };
    match ended {
        Ok(code) => Ok(code),
        Err(error) => match error.downcast_ref::<I32Exit>() {
            Some(exit) => Ok(exit.0),
            None => Err(format!("{error:#}")),
        },
    }
}
