//! Programs: what runs once, from its start to its end, and may be killed at any moment.

use wasmtime::component::{Component, Linker};
use wasmtime::{Engine, Module, ResourceLimiter, Store, StoreLimits};
use wasmtime_wasi::p2::bindings::Command as BlockingCommand;
use wasmtime_wasi::p3::bindings::Command as ConcurrentCommand;
use wasmtime_wasi::runtime::in_tokio;
use wasmtime_wasi::{WasiCtxBuilder, p0, p1};

use crate::data::{self, Data};
use crate::guard::IsProtected;
use crate::module_files::{self, ModuleFiles};
use crate::network::Endpoints;
use crate::{filesystem, p3};

/// Epochs stand still here: a program takes the time that it takes.
const NO_DEADLINE: u64 = u64::MAX / 2;

/// Bounds the tasks, streams and futures of WASI 0.3, whose memory is the host's and so does not
/// count against the program's limit. A task has one entry or more, and a stream or future three.
const CONCURRENT_ENTRY_COUNT_MAX: usize = 10_000;

/// Returns the start of a program's context, with the standard streams of this process.
#[must_use]
pub fn context(name: &str, arguments: &[&str]) -> WasiCtxBuilder {
    let mut wasi = WasiCtxBuilder::new();
    // The files of 0.3 rely on this. A directory copies it when it is added, so it comes first.
    wasi.allow_blocking_current_thread(true);
    wasi.inherit_stdio().arg(name).args(arguments);
    wasi
}

/// Runs a component that exports `wasi:cli/run` of WASI 0.2 or 0.3; returns its exit code. It may
/// import from both versions. The engine must support concurrency, and `wasi` must come from
/// [`context`].
///
/// # Errors
/// It cannot be linked, or traps; or it ends itself, by `wasmtime_wasi::I32Exit`.
pub fn run_component(
    engine: &Engine,
    component: &Component,
    is_protected: &IsProtected,
    (mut wasi, endpoints, limits): (WasiCtxBuilder, Endpoints, StoreLimits),
) -> wasmtime::Result<i32> {
    let mut linker = data::linker(engine)?;
    filesystem::add_to_linker(&mut linker, is_protected)?;
    p3::add_to_linker(&mut linker, component, is_protected)?;

    let mut store = Store::new(
        engine,
        Data::new(wasi.build(), endpoints, TotalLimits::new(limits)),
    );
    store.limiter(|data| data.own_mut::<TotalLimits>());
    store.set_epoch_deadline(NO_DEADLINE);
    if let Some(table) = store.concurrent_resource_table() {
        table.set_max_capacity(CONCURRENT_ENTRY_COUNT_MAX);
    }

    let ended = in_tokio(call_run(&mut store, component, &linker))?;
    Ok(i32::from(ended.is_err()))
}

/// Calls the newest version of `run` that a component exports, as `wasmtime run` does.
async fn call_run(
    store: &mut Store<Data>,
    component: &Component,
    linker: &Linker<Data>,
) -> wasmtime::Result<Result<(), ()>> {
    let instance = linker.instantiate_async(&mut *store, component).await?;
    if let Ok(command) = ConcurrentCommand::new(&mut *store, &instance) {
        let run = command.wasi_cli_run();
        return store
            .run_concurrent(async |accessor| run.call_run(accessor).await)
            .await?;
    }

    let command = BlockingCommand::new(&mut *store, &instance)?;
    command.wasi_cli_run().call_run(store).await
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
