//! One instance of a tool: a store with its exports, called one at a time under all limits.
//!
//! Any failure but an error that the tool returns means that the instance is done for: there is no
//! way back into a component that trapped, or whose call was dropped.

use std::fmt;
use std::pin::pin;
use std::sync::Arc;
use std::sync::atomic::AtomicU64;

use apex_wasi::data::Data;
use wasmtime::component::{Instance as WasmInstance, TypedFunc};
use wasmtime::{Store, WasmBacktrace};

use super::bindings::Entry;
use super::bindings::exports;
use super::bindings::wit::types::{Error, Executed};
use super::call_timer::{Overrun, within};
use super::callbacks::{Callback, CallbackExports};
use super::children::ChildEvent;
use super::clock::{Clock, Running};
use super::engine::{Budget, limit_store};
use super::guest::{Effect, Guest};
use super::loader::Loaded;
use crate::tools::interface;
use crate::tools::limits;
use crate::tools::log::visible;

/// Calls one export under the limits of a call.
macro_rules! call {
    ($self:ident, $wall_ms:expr, $export:expr, $method:ident($($argument:expr),*)) => {{
        let wall_ms = $wall_ms;
        let call_ms = $self.call_ms;
        let _running = begin(&$self.clock, &mut $self.store);
        let done = {
            let call = pin!($export.$method(&mut $self.store, $($argument),*));
            within(call_ms, wall_ms, call, &$self.busy_ns).await
        };
        ended(done, wall_ms, call_ms, &$self.store)
    }};
}

/// `follower.apply`: it lowers entries from where all tools of a session share them.
type Apply = TypedFunc<(Vec<Arc<Entry>>,), (Result<(), Error>,)>;

/// A tool at work.
pub(super) struct Instance {
    store: Store<Data>,
    exports: InstanceExports,
    call_ms: u64,
    clock: Clock,
    /// How long calls ran, in nanoseconds, for those who list tools.
    busy_ns: Arc<AtomicU64>,
}

struct InstanceExports {
    lifecycle: exports::lifecycle::Guest,
    apply: Option<Apply>,
    outcomes: Option<exports::outcomes::Guest>,
    commands: Option<exports::commands::Guest>,
    plumber: Option<exports::plumber::Guest>,
    alarms: Option<exports::alarms::Guest>,
    children: Option<exports::children::Guest>,
    transfer: Option<exports::transfer::Guest>,
    callbacks: CallbackExports,
}

/// Why an instance is done for.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Stop {
    /// It used its CPU time in one call.
    CpuTime {
        /// How much it had, in milliseconds.
        ms: u64,
    },
    /// A call took too long by the clock.
    WallTime {
        /// How much it had, in milliseconds.
        ms: u64,
    },
    /// It trapped after memory was refused to it.
    Memory {
        /// Its cap in MiB.
        mib: u64,
    },
    /// It trapped.
    Trap(String),
}

impl fmt::Display for Stop {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::CpuTime { ms } => write!(
                f,
                "a call used all of its {ms} ms of CPU time (call-ms in the manifest's [limits])"
            ),
            Self::WallTime { ms } => write!(f, "a call had not returned after {ms} ms"),
            Self::Memory { mib } => write!(
                f,
                "it aborted at its limit of {mib} MiB of memory (memory-mib in the manifest's \
                 [limits])"
            ),
            Self::Trap(why) => write!(f, "it trapped: {why}"),
        }
    }
}

impl Instance {
    /// Returns a new instance of a tool. `busy_ns` counts how long calls run.
    pub(super) async fn new(
        loaded: &Loaded,
        data: Data,
        busy_ns: Arc<AtomicU64>,
    ) -> Result<Self, Stop> {
        let call_ms = loaded.manifest.call_ms;
        let mut store = Store::new(loaded.pre.engine(), data);
        store.data_mut().own_mut::<Guest>().interface = interface_version(loaded);
        limit_store(&mut store);
        let _running = begin(&loaded.clock, &mut store);
        let wall_ms = call_ms * limits::CALL_WALL_FACTOR;
        let made = {
            let call = pin!(loaded.pre.instantiate_async(&mut store));
            within(call_ms, wall_ms, call, &busy_ns).await
        };
        let made = ended(made, wall_ms, call_ms, &store)?;
        let exports = InstanceExports::load(loaded, &mut store, &made);
        let exports = exports.map_err(|error| Stop::Trap(format!("{error:#}")))?;
        Ok(Self {
            store,
            exports,
            call_ms,
            clock: loaded.clock.clone(),
            busy_ns,
        })
    }

    /// Returns what the call sees and asks for.
    pub(super) fn guest(&mut self) -> &mut Guest {
        self.store.data_mut().own_mut()
    }

    /// Takes what the tool asked for in the call that has returned.
    pub(super) fn take_effects(&mut self) -> impl Iterator<Item = Effect> {
        self.guest().effects.drain(..)
    }

    /// Returns whether it follows anything.
    pub(super) const fn is_follower(&self) -> bool {
        self.exports.apply.is_some()
    }

    /// Calls `lifecycle.start`.
    pub(super) async fn start(
        &mut self,
        settings: &[(String, String)],
    ) -> Result<Result<exports::lifecycle::Interest, Error>, Stop> {
        call!(
            self,
            self.wall_ms(),
            self.exports.lifecycle,
            call_start(settings)
        )
    }

    /// Calls `transfer.suspend`, with little time; none from a tool without it.
    pub(super) async fn suspend(&mut self) -> Result<Option<Vec<u8>>, Stop> {
        let Some(transfer) = &self.exports.transfer else {
            return Ok(None);
        };
        call!(self, limits::STOP_MS, transfer, call_suspend()).map(Some)
    }

    /// Calls `transfer.resume`.
    pub(super) async fn resume(&mut self, state: &[u8]) -> Result<(), Stop> {
        let Some(transfer) = &self.exports.transfer else {
            return Ok(());
        };
        call!(self, self.wall_ms(), transfer, call_resume(state))
    }

    /// Calls `lifecycle.stop`, with little time.
    pub(super) async fn stop(&mut self) -> Result<(), Stop> {
        call!(self, limits::STOP_MS, self.exports.lifecycle, call_stop())
    }

    /// Calls `follower.apply`.
    pub(super) async fn apply(
        &mut self,
        batch: Vec<Arc<Entry>>,
    ) -> Result<Result<(), Error>, Stop> {
        let Some(apply) = &self.exports.apply else {
            return Ok(Ok(()));
        };
        let answer = call!(self, self.wall_ms(), apply, call_async((batch,)));
        answer.map(|(answer,)| answer)
    }

    /// Calls `outcomes.decided`.
    pub(super) async fn decided(
        &mut self,
        id: u64,
        outcome: Result<&[exports::outcomes::Landed], &Error>,
    ) -> Result<(), Stop> {
        let Some(outcomes) = &self.exports.outcomes else {
            return Ok(());
        };
        call!(self, self.wall_ms(), outcomes, call_decided(id, outcome))
    }

    /// Calls `commands.list-commands`; a tool without commands has none.
    pub(super) async fn list_commands(&mut self) -> Result<Vec<exports::commands::Command>, Stop> {
        let Some(commands) = &self.exports.commands else {
            return Ok(Vec::new());
        };
        call!(self, self.wall_ms(), commands, call_list_commands())
    }

    /// Calls `commands.run`.
    pub(super) async fn run(
        &mut self,
        name: &str,
        executed: &Executed,
    ) -> Result<Result<bool, Error>, Stop> {
        let Some(commands) = &self.exports.commands else {
            return Ok(Ok(true));
        };
        call!(self, self.wall_ms(), commands, call_run(name, executed))
    }

    /// Calls `plumber.plumb`; a tool without it takes nothing.
    pub(super) async fn plumb(
        &mut self,
        port: &str,
        message: &Executed,
    ) -> Result<Result<bool, Error>, Stop> {
        let Some(plumber) = &self.exports.plumber else {
            return Ok(Ok(false));
        };
        call!(self, self.wall_ms(), plumber, call_plumb(port, message))
    }

    /// Calls `alarms.fired`.
    pub(super) async fn fired(&mut self, tag: u64) -> Result<(), Stop> {
        let Some(alarms) = &self.exports.alarms else {
            return Ok(());
        };
        call!(self, self.wall_ms(), alarms, call_fired(tag))
    }

    /// Tells what a program did, by a function of `children`.
    pub(super) async fn child(&mut self, id: u64, deed: &ChildEvent) -> Result<(), Stop> {
        let Some(children) = &self.exports.children else {
            return Ok(());
        };
        let wall_ms = self.wall_ms();
        match deed {
            ChildEvent::Output(channel, bytes) => {
                call!(self, wall_ms, children, call_output(id, *channel, bytes))
            }
            ChildEvent::Writable => call!(self, wall_ms, children, call_writable(id)),
            ChildEvent::Exited { code, signal } => {
                call!(self, wall_ms, children, call_exited(id, *code, *signal))
            }
        }
    }

    /// Calls an export of interface 1.1. Returns false if the tool will finish later.
    pub(super) async fn callback(&mut self, callback: &Callback) -> Result<bool, Stop> {
        call!(self, self.wall_ms(), self.exports.callbacks, call(callback))
    }

    const fn wall_ms(&self) -> u64 {
        self.call_ms * limits::CALL_WALL_FACTOR
    }
}

/// Returns the newest version of the interface that a component imports.
fn interface_version(loaded: &Loaded) -> interface::Version {
    let component = loaded.pre.component().component_type();
    let imports = component.imports(loaded.pre.engine());
    let versions = imports.filter_map(|(name, _)| interface::version_of(name));
    versions.max().unwrap_or(interface::FIRST)
}

/// Makes the guest yield at each tick while the result lives, so that [`within`] can stop it.
fn begin(clock: &Clock, store: &mut Store<Data>) -> Running {
    let guest = store.data_mut().own_mut::<Guest>();
    guest.begin_call(Budget::of_ms(u64::MAX));
    // Epochs may have gone on while it did not run.
    store.set_epoch_deadline(1);
    clock.run()
}

impl InstanceExports {
    fn load(
        loaded: &Loaded,
        store: &mut Store<Data>,
        made: &WasmInstance,
    ) -> wasmtime::Result<Self> {
        let exports = &loaded.exports;
        macro_rules! optional {
            ($name:ident) => {
                exports
                    .$name
                    .as_ref()
                    .map(|found| found.load(&mut *store, made))
                    .transpose()?
            };
        }
        Ok(Self {
            lifecycle: exports.lifecycle.load(&mut *store, made)?,
            apply: match &exports.apply {
                Some(index) => Some(made.get_typed_func(&mut *store, index)?),
                None => None,
            },
            outcomes: optional!(outcomes),
            commands: optional!(commands),
            plumber: optional!(plumber),
            alarms: optional!(alarms),
            children: optional!(children),
            transfer: optional!(transfer),
            callbacks: CallbackExports::load(&loaded.pre, store, made)?,
        })
    }
}

/// Returns what a call gave, or why the instance is done for.
fn ended<R>(
    done: Result<wasmtime::Result<R>, Overrun>,
    wall_ms: u64,
    call_ms: u64,
    store: &Store<Data>,
) -> Result<R, Stop> {
    let error = match done {
        Ok(Ok(result)) => return Ok(result),
        Ok(Err(error)) => error,
        Err(Overrun::Cpu) => return Err(Stop::CpuTime { ms: call_ms }),
        Err(Overrun::Wall) => return Err(Stop::WallTime { ms: wall_ms }),
    };
    let (refused, len_max) = store.data().own::<Guest>().memory();
    Err(if refused > 0 {
        Stop::Memory { mib: len_max >> 20 }
    } else {
        Stop::Trap(trap_words(&error))
    })
}

/// Returns the reason of a trap and the innermost functions, on one line.
fn trap_words(error: &wasmtime::Error) -> String {
    /// Frames of the panic machinery come first; what a person wants is in the first few.
    const FRAME_COUNT_MAX: usize = 8;
    let mut words = error.root_cause().to_string();
    if let Some(trace) = error.downcast_ref::<WasmBacktrace>() {
        let names = trace.frames().iter().filter_map(|frame| frame.func_name());
        let names: Vec<String> = names
            .map(without_hash)
            .filter(|name| !is_panic_machinery(name))
            .take(FRAME_COUNT_MAX)
            .collect();
        if !names.is_empty() {
            words = format!("{words} in {}", names.join(" < "));
        }
    }
    visible(&words, 500)
}

/// Returns the name without its hash.
fn without_hash(name: &str) -> String {
    name.split("::h").next().unwrap_or(name).to_owned()
}

fn is_panic_machinery(name: &str) -> bool {
    ["panic", "abort", "rust_", "__rust", "unreachable"]
        .iter()
        .any(|part| name.contains(part))
}
