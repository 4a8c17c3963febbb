//! WASI 0.3, for programs.
//!
//! wasmtime makes no security releases for its implementation of 0.3. So only the parts that reach
//! neither files nor the network come from there: standard streams, clocks and random numbers.
//! Files are served by its implementation of 0.2, behind the same guard, and there is no network.

mod conversions;

mod streams;

mod files;

mod offline;

use wasmtime::component::{Component, Linker};
use wasmtime_wasi::p3::{cli, clocks, random};

use crate::data::Data;
use crate::guard::IsProtected;

pub use offline::NoNetwork;

/// Defines the interfaces of 0.3 for a program whose file operations may block its thread.
pub(crate) fn add_to_linker(
    linker: &mut Linker<Data>,
    component: &Component,
    is_protected: &IsProtected,
) -> wasmtime::Result<()> {
    cli::add_to_linker(linker)?;
    clocks::add_to_linker(linker)?;
    random::add_to_linker(linker)?;
    files::add_to_linker(linker, is_protected)?;
    offline::add_to_linker(linker, component)
}
