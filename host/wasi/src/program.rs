//! Programs: what runs once, from its start to its end, and may be killed at any moment.

use wasmtime::component::{Component, Linker};
use wasmtime::{Engine, Module, ResourceLimiter, Store, StoreLimits};
use wasmtime_wasi::p2::bindings::sync::Command;
use wasmtime_wasi::{WasiCtxBuilder, p0, p1};

use crate::data::Data;
use crate::filesystem;
use crate::guard::IsProtected;
use crate::module_files::{self, ModuleFiles};
use crate::network::{self, Endpoints};

/// Epochs stand still here: a program takes the time that it takes.
const NO_DEADLINE: u64 = u64::MAX / 2;

/// Runs a component that exports `wasi:cli/run`; returns its exit code.
///
/// # Errors
/// It cannot be linked, or traps; or it ends itself, by `wasmtime_wasi::I32Exit`.
pub fn run_component(
    engine: &Engine,
    component: &Component,
    is_protected: &IsProtected,
    (mut wasi, endpoints, limits): (WasiCtxBuilder, Endpoints, StoreLimits),
) -> wasmtime::Result<i32> {
    let mut linker = Linker::new(engine);
    wasmtime_wasi::p2::add_to_linker_sync(&mut linker)?;
    filesystem::add_to_blocking_linker(&mut linker, is_protected)?;
    network::add_to_linker(&mut linker)?;
    wasmtime_wasi_http::p2::add_only_http_to_linker_sync(&mut linker)?;
    let mut store = Store::new(
        engine,
        Data::new(wasi.build(), endpoints, TotalLimits::new(limits)),
    );
    store.limiter(|data| data.own_mut::<TotalLimits>());
    store.set_epoch_deadline(NO_DEADLINE);
    let command = Command::instantiate(&mut store, component, &linker)?;
    let ended = command.wasi_cli_run().call_run(&mut store)?;
    Ok(i32::from(ended.is_err()))
}

/// Runs a module of WASI's first preview, which has no network; returns its exit code.
///
/// # Errors
/// As [`run_component`].
pub fn run_module(
    engine: &Engine,
    module: &Module,
    is_protected: IsProtected,
    (mut wasi, limits): (WasiCtxBuilder, StoreLimits),
) -> wasmtime::Result<i32> {
    let mut linker = wasmtime::Linker::<(ModuleFiles, TotalLimits)>::new(engine);
    p0::add_to_linker_sync(&mut linker, |(files, _)| &mut files.wasi)?;
    p1::add_to_linker_sync(&mut linker, |(files, _)| &mut files.wasi)?;
    module_files::add_to_linker(&mut linker)?;

    let files = ModuleFiles::new(wasi.build_p1(), is_protected)?;
    let mut store = Store::new(engine, (files, TotalLimits::new(limits)));
    store.limiter(|data| &mut data.1);
    store.set_epoch_deadline(NO_DEADLINE);
    let instance = linker.instantiate(&mut store, module)?;
    if let Ok(initialize) = instance.get_typed_func::<(), ()>(&mut store, "_initialize") {
        initialize.call(&mut store, ())?;
    }
    let start = instance.get_typed_func::<(), ()>(&mut store, "_start")?;
    start.call(&mut store, ())?;
    Ok(0)
}

/// Applies the memory limit to the sum of a store's memories instead of to each.
struct TotalLimits {
    limits: StoreLimits,
    memory_len: usize,
}

impl TotalLimits {
    const fn new(limits: StoreLimits) -> Self {
        Self {
            limits,
            memory_len: 0,
        }
    }
}

impl ResourceLimiter for TotalLimits {
    fn memory_growing(
        &mut self,
        current: usize,
        desired: usize,
        maximum: Option<usize>,
    ) -> wasmtime::Result<bool> {
        let total = self
            .memory_len
            .saturating_add(desired.saturating_sub(current));
        let is_allowed = maximum.is_none_or(|maximum| desired <= maximum)
            && self.limits.memory_growing(self.memory_len, total, None)?;
        if is_allowed {
            self.memory_len = total;
        }
        Ok(is_allowed)
    }

    fn table_growing(
        &mut self,
        current: usize,
        desired: usize,
        maximum: Option<usize>,
    ) -> wasmtime::Result<bool> {
        self.limits.table_growing(current, desired, maximum)
    }

    fn instances(&self) -> usize {
        self.limits.instances()
    }

    fn tables(&self) -> usize {
        self.limits.tables()
    }

    fn memories(&self) -> usize {
        self.limits.memories()
    }
}
