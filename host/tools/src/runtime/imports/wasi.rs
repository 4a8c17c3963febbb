//! The standard interfaces that apex serves itself, so that ordinary libraries work.

mod config;
mod keyvalue;
mod logging;

mod paths;
mod streams;

mod filesystem;

use apex_wasi::data::Data;
use wasmtime::component::Linker;

pub(in crate::runtime) use self::paths::review_open_files;

/// The linker must already have the rest of WASI.
pub(in crate::runtime) fn add_to_linker(linker: &mut Linker<Data>) -> wasmtime::Result<()> {
    config::add_to_linker(linker)?;
    keyvalue::add_to_linker(linker)?;
    logging::add_to_linker(linker)?;
    filesystem::add_to_linker(linker.allow_shadowing(true))?;
    linker.allow_shadowing(false);
    Ok(())
}
