//! The wasmtime engine, and the limits on a store's memory.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use rustix::process::{Resource, getrlimit};
use wasmtime::{Config, Engine, ResourceLimiter, WasmBacktraceDetails};

use super::clock::Clock;
use crate::limits;
use crate::log::ToolLog;

/// The unmapped bytes on each side of a memory whose bounds are checked.
const SMALL_GUARD_LEN: u64 = 64 << 10;

/// The engine of all tools; the epochs stop when it is dropped.
#[derive(Debug)]
pub struct ToolEngine {
    engine: Engine,
    clock: Clock,
}

impl Drop for ToolEngine {
    fn drop(&mut self) {
        self.clock.end();
    }
}

impl ToolEngine {
    /// Returns an engine whose epochs advance while calls run.
    ///
    /// # Errors
    /// When this machine cannot run WebAssembly, or has no thread left.
    pub fn new() -> wasmtime::Result<Self> {
        let engine = engine()?;
        let clock = Clock::start(&engine)?;
        Ok(Self { engine, clock })
    }

    /// Returns the engine.
    #[must_use]
    pub const fn engine(&self) -> &Engine {
        &self.engine
    }

    /// Returns the clock that must run while a guest does.
    #[must_use]
    pub const fn clock(&self) -> &Clock {
        &self.clock
    }
}

/// Returns an engine with the settings for tools. The caller must advance its epoch.
///
/// It refuses the asynchronous components of WASI 0.3. Their tasks could outlive the call whose
/// time is limited, and keeping track of tasks would slow every call of every tool.
///
/// # Errors
/// When this machine cannot run WebAssembly.
pub fn engine() -> wasmtime::Result<Engine> {
    Engine::new(config().epoch_interruption(true).concurrency_support(false))
}

/// Returns an engine for filters. A signal stops them, so their code needs no checks of the epoch.
pub(super) fn filter_engine() -> wasmtime::Result<Engine> {
    Engine::new(&config())
}

/// Keeps wasmtime's default proposals.
fn config() -> Config {
    let mut config = Config::new();
    config
        .max_wasm_stack(limits::WASM_STACK_LEN)
        .async_stack_size(limits::ASYNC_STACK_LEN)
        .wasm_backtrace_details(WasmBacktraceDetails::Enable);
    // By default each memory reserves 4 GiB of addresses, which saves bounds checks. Under
    // `ulimit -v`, a few tools would use up the limit and leave nothing for the user's text.
    if getrlimit(Resource::As).current.is_some() {
        let len = limits::MEMORY_MIB_DEFAULT << 20;
        config
            .memory_reservation(len)
            .memory_reservation_for_growth(len)
            .memory_guard_size(SMALL_GUARD_LEN)
            .gc_heap_reservation(len)
            .gc_heap_reservation_for_growth(len)
            .gc_heap_guard_size(SMALL_GUARD_LEN);
    }
    config
}

/// Sums a store's linear memories and its collected heap. At the limit, growth fails.
#[derive(Debug)]
pub(crate) struct Meter {
    len: u64,
    len_max: u64,
    /// What the last accepted growth added, in case the operating system refuses it.
    last_growth: u64,
    refused: u64,
    table_len: usize,
    /// A copy of `len`, for `apex tools`.
    shown_len: Arc<AtomicU64>,
    log: Arc<ToolLog>,
}

impl Meter {
    /// Returns a meter with this cap in bytes, which shows its count in `shown_len`.
    #[must_use]
    pub(crate) const fn new(len_max: u64, shown_len: Arc<AtomicU64>, log: Arc<ToolLog>) -> Self {
        Self {
            len: 0,
            len_max,
            last_growth: 0,
            refused: 0,
            table_len: 0,
            shown_len,
            log,
        }
    }

    /// Returns how often memory was refused.
    #[must_use]
    pub(crate) const fn refused(&self) -> u64 {
        self.refused
    }

    /// Returns the cap in bytes.
    #[must_use]
    pub(crate) const fn len_max(&self) -> u64 {
        self.len_max
    }

    fn grow(&mut self, growth: u64) -> bool {
        let len = self.len.saturating_add(growth);
        if len > self.len_max {
            if self.refused == 0 {
                self.log.push_host(&format!(
                    "memory refused: adding {growth} bytes to {} would exceed the limit of {} \
                     MiB; raise `memory-mib` under [limits] in the manifest",
                    self.len,
                    self.len_max >> 20
                ));
            }
            self.refused += 1;
            return false;
        }
        self.last_growth = growth;
        self.len = len;
        self.shown_len.store(len, Ordering::Relaxed);
        true
    }
}

impl Drop for Meter {
    fn drop(&mut self) {
        self.shown_len.store(0, Ordering::Relaxed);
    }
}

impl ResourceLimiter for Meter {
    fn memory_growing(
        &mut self,
        current: usize,
        desired: usize,
        _maximum: Option<usize>,
    ) -> wasmtime::Result<bool> {
        Ok(self.grow(desired.saturating_sub(current) as u64))
    }

    fn memory_grow_failed(&mut self, _error: wasmtime::Error) -> wasmtime::Result<()> {
        self.len -= std::mem::take(&mut self.last_growth);
        self.shown_len.store(self.len, Ordering::Relaxed);
        Ok(())
    }

    fn table_growing(
        &mut self,
        current: usize,
        desired: usize,
        _maximum: Option<usize>,
    ) -> wasmtime::Result<bool> {
        let len = self
            .table_len
            .saturating_add(desired.saturating_sub(current));
        let is_allowed = len <= limits::TABLE_LEN_MAX;
        if is_allowed {
            self.table_len = len;
        }
        Ok(is_allowed)
    }

    fn instances(&self) -> usize {
        limits::INSTANCE_COUNT_MAX
    }

    fn tables(&self) -> usize {
        limits::TABLE_COUNT_MAX
    }

    fn memories(&self) -> usize {
        limits::MEMORY_COUNT_MAX
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn meter(len_max: u64) -> (Meter, Arc<AtomicU64>, Arc<ToolLog>) {
        let (shown, log) = (Arc::default(), Arc::default());
        let meter = Meter::new(len_max, Arc::clone(&shown), Arc::clone(&log));
        (meter, shown, log)
    }

    #[test]
    fn memory_is_counted_over_all_memories_and_refused_at_the_cap() {
        let (mut meter, shown, log) = meter(3 << 16);
        assert!(meter.memory_growing(0, 2 << 16, None).unwrap());
        assert!(meter.memory_growing(0, 1 << 16, None).unwrap());
        assert!(!meter.memory_growing(1 << 16, 2 << 16, None).unwrap());
        assert!(!meter.memory_growing(1 << 16, 2 << 16, None).unwrap());
        assert_eq!(meter.refused(), 2);
        assert_eq!(shown.load(Ordering::Relaxed), 3 << 16);
        assert_eq!(log.newest().len(), 1, "one line, however often it asks");
        drop(meter);
        assert_eq!(shown.load(Ordering::Relaxed), 0);
    }

    #[test]
    fn memory_that_the_system_refuses_is_not_counted() {
        let (mut meter, shown, _) = meter(4 << 16);
        assert!(meter.memory_growing(0, 3 << 16, None).unwrap());
        let error = wasmtime::Error::msg("no memory");
        meter.memory_grow_failed(error).unwrap();
        assert_eq!(shown.load(Ordering::Relaxed), 0);
        assert!(meter.memory_growing(0, 4 << 16, None).unwrap());
    }

    #[test]
    fn the_epoch_advances_while_a_call_runs() {
        let engine = ToolEngine::new().unwrap();
        let _running = engine.clock().run();
        // A module that loops for ever ends only if the epochs advance.
        let module = wasmtime::Module::new(engine.engine(), LOOP).unwrap();
        let mut store = wasmtime::Store::new(engine.engine(), ());
        store.set_epoch_deadline(1);
        let error = wasmtime::Instance::new(&mut store, &module, &[]).unwrap_err();
        assert_eq!(error.downcast_ref(), Some(&wasmtime::Trap::Interrupt));
    }

    #[test]
    fn collected_memory_counts_against_the_limit_and_a_deadline_interrupts_its_user() {
        let engine = ToolEngine::new().unwrap();
        let _running = engine.clock().run();
        let bytes = include_bytes!("../../../../tests/data/wasi-programs/collected.wasm");
        let module = wasmtime::Module::new(engine.engine(), bytes).unwrap();
        let run = |name: &str, tick_count: u64| {
            let mut store = wasmtime::Store::new(engine.engine(), meter(4 << 20).0);
            store.limiter(|meter| meter);
            store.set_epoch_deadline(u64::from(u32::MAX));
            let instance = wasmtime::Instance::new(&mut store, &module, &[]).unwrap();
            let function = instance.get_typed_func::<(), ()>(&mut store, name).unwrap();
            store.set_epoch_deadline(tick_count);
            (
                function.call(&mut store, ()).unwrap_err(),
                store.into_data(),
            )
        };

        let (_, meter) = run("hoard", u64::from(u32::MAX));
        assert!(meter.refused() > 0 && (2 << 20..=4 << 20).contains(&meter.len));
        let (error, _) = run("churn", 20);
        assert_eq!(error.downcast_ref(), Some(&wasmtime::Trap::Interrupt));
    }

    #[test]
    fn only_filters_can_be_asynchronous() {
        // `(component (type (stream u8)))`.
        let bytes = b"\0asm\x0d\0\x01\0\x07\x04\x01\x66\x01\x7d";
        let compiles = |engine: &Engine| wasmtime::component::Component::new(engine, bytes).is_ok();
        assert!(compiles(&filter_engine().unwrap()));

        let for_tools = engine().unwrap();
        assert!(!compiles(&for_tools) && !for_tools.get_concurrency_support());
    }

    /// `(module (func (loop (br 0))) (start 0))`.
    const LOOP: &[u8] = &[
        0x00, 0x61, 0x73, 0x6d, 0x01, 0x00, 0x00, 0x00, 0x01, 0x04, 0x01, 0x60, 0x00, 0x00, 0x03,
        0x02, 0x01, 0x00, 0x08, 0x01, 0x00, 0x0a, 0x09, 0x01, 0x07, 0x00, 0x03, 0x40, 0x0c, 0x00,
        0x0b, 0x0b,
    ];
}
