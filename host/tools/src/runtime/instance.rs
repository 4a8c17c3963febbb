//! One instance of a tool: a store and its exports, called one at a time within the limits.
//!
//! After a [`Crash`] the instance must be dropped, because wasmtime cannot enter a component that
//! trapped or whose call was abandoned.

use std::pin::pin;
use std::sync::Arc;
use std::sync::atomic::AtomicU64;

use apex_replica::model::access::{Access, AccessKind};
use apex_replica::timeouts::Deadline;
use apex_wasi::data::Data;
use wasmtime::{Store, UpdateDeadline};

use super::bindings::exports::commands::Command;
use super::bindings::exports::highlighter::StyledSpan;
use super::bindings::exports::lifecycle::Interest;
use super::bindings::exports::service_provider::ServiceCall;
use super::bindings::wit::types::Executed;
use super::bindings::{self, Code};
use super::call_timer::{Overrun, TimeLimits, within};
use super::delivery::Receivers;
use super::descriptors::Findings;
use super::exports::{Callback, Exports};
use super::guest::Guest;
use super::imports::{self, HighlightJob};
use super::loader::Loaded;
use super::postmortem;
use super::scratch::Allowance;
use super::side_event::BatchItem;
use crate::limits;
use crate::log::visible;

#[derive(Debug, thiserror::Error)]
pub(super) enum Crash {
    #[error(transparent)]
    Overrun(#[from] Overrun),
    /// A trap in a call that was refused memory.
    #[error("it aborted at its limit of {0} MiB of memory (memory-mib in the manifest's [limits])")]
    Memory(u64),
    #[error("it trapped: {0}")]
    Trap(String),
    /// A long call for the command with this name was abandoned. The tool is not at fault.
    #[error("{0} was cancelled")]
    Cancelled(String),
}

/// The time that a call may take.
#[derive(Clone, Copy, Debug)]
pub(super) enum Budget {
    /// The manifest's `call-ms`.
    Usual,
    /// The little time that a stopping tool gets.
    Brief,
    /// For the work on a command, which the user can cancel instead.
    Unlimited,
}

/// The result of a call in which the tool can return an error of its own.
type Answer<T> = Result<bindings::Result<T>, Crash>;

/// Calls a method on the sandbox's store, within the usual budget or the given one.
macro_rules! call {
    ($sandbox:expr, $export:expr, $method:ident($($argument:expr),*)) => {
        call!($sandbox, $export, $method($($argument),*), Budget::Usual)
    };
    ($sandbox:expr, $export:expr, $method:ident($($argument:expr),*), $budget:expr) => {{
        let limits = $sandbox.time_limits($budget);
        let _running = $sandbox.loaded.clock.run();
        $sandbox.begin_call();
        let result = {
            let call = pin!($export.$method(&mut $sandbox.store, $($argument),*));
            within(limits, call, &$sandbox.busy_ns).await
        };
        $sandbox.end_call();
        result.map_err(Crash::from).and_then(|it| it.map_err(|trap| $sandbox.explain(&trap)))
    }};
}

pub(super) struct Instance {
    sandbox: Sandbox,
    exports: Exports,
    receivers: Receivers,
}

impl Instance {
    /// Instantiates a component. The time that its calls run is added to `busy_ns`.
    pub(super) async fn new(
        loaded: &Arc<Loaded>,
        data: Data,
        busy_ns: Arc<AtomicU64>,
    ) -> Result<Self, Crash> {
        let mut sandbox = Sandbox::new(loaded, data, busy_ns);
        let instance = call!(sandbox, loaded.pre, instantiate_async())?;
        if let Some(script) = &loaded.script {
            call!(sandbox, script, load(&instance))?.map_err(Crash::Trap)?;
        }

        let mismatch = |error| Crash::Trap(format!("{error:#}"));
        let store = &mut sandbox.store;
        Ok(Self {
            exports: Exports::load(&loaded.pre, store, &instance).map_err(mismatch)?,
            receivers: Receivers::load(&loaded.pre, store, &instance).map_err(mismatch)?,
            sandbox,
        })
    }

    pub(super) fn guest(&mut self) -> &mut Guest {
        self.sandbox.store.data_mut().own_mut()
    }

    pub(super) const fn receivers(&self) -> &Receivers {
        &self.receivers
    }

    pub(super) async fn start(&mut self, settings: &[(String, String)]) -> Answer<Interest> {
        call!(self.sandbox, self.exports.lifecycle, call_start(settings))
    }

    pub(super) async fn resume(&mut self, state: &[u8]) -> Result<(), Crash> {
        match &self.exports.transfer {
            Some(transfer) => call!(self.sandbox, transfer, call_resume(state)),
            None => Ok(()),
        }
    }

    /// Returns the state that the tool saves, if any. Tools cannot rely on being suspended or
    /// stopped, so both calls get little time and their failures are ignored.
    pub(super) async fn stop(&mut self) -> Option<Vec<u8>> {
        let Self {
            sandbox, exports, ..
        } = self;
        let saved = match &exports.transfer {
            Some(transfer) => call!(sandbox, transfer, call_suspend(), Budget::Brief).ok(),
            None => None,
        };
        if call!(sandbox, exports.lifecycle, call_stop(), Budget::Brief).is_ok() {
            let guest = self.guest();
            for warning in guest.save_values().await {
                guest.identity.log.push_host(&warning);
            }
        }
        saved
    }

    pub(super) async fn apply(&mut self, batch: Vec<BatchItem>, budget: Budget) -> Answer<()> {
        call!(self.sandbox, self.receivers, deliver(batch), budget)
    }

    pub(super) async fn list_commands(&mut self) -> Result<Vec<Command>, Crash> {
        match &self.exports.commands {
            Some(commands) => call!(self.sandbox, commands, call_list_commands()),
            None => Ok(Vec::new()),
        }
    }

    /// Runs a command, and returns whether it has finished.
    pub(super) async fn run(
        &mut self,
        name: &str,
        executed: &Executed,
        budget: Budget,
    ) -> Answer<bool> {
        match &self.exports.commands {
            Some(commands) => call!(self.sandbox, commands, call_run(name, executed), budget),
            None => Ok(Ok(true)),
        }
    }

    /// Offers a lookup, and returns whether the tool handled it.
    pub(super) async fn plumb(&mut self, port: &str, message: &Executed) -> Answer<bool> {
        match &self.exports.plumber {
            Some(plumber) => call!(self.sandbox, plumber, call_plumb(port, message)),
            None => Ok(Ok(false)),
        }
    }

    pub(super) async fn answer(&mut self, call: &ServiceCall) -> Answer<String> {
        match &self.exports.service_provider {
            Some(provider) => call!(self.sandbox, provider, call_answer(call)),
            None => Ok(Err(
                Code::Unsupported.error("its tool does not export service-provider")
            )),
        }
    }

    pub(super) async fn highlight(&mut self, job: &HighlightJob) -> Result<Vec<StyledSpan>, Crash> {
        let (language, text, within) = (&job.language, &job.text, job.within().into());
        match &self.exports.highlighter {
            Some(export) => call!(self.sandbox, export, call_highlight(language, text, within)),
            None => Ok(Vec::new()),
        }
    }

    /// See [`Exports::call`].
    pub(super) async fn callback(
        &mut self,
        callback: &Callback,
        budget: Budget,
    ) -> Result<bool, Crash> {
        call!(self.sandbox, self.exports, call(callback), budget)
    }
}

/// A store with a tool's limits.
struct Sandbox {
    store: Store<Data>,
    loaded: Arc<Loaded>,
    busy_ns: Arc<AtomicU64>,
    /// How often memory had been refused when the call began.
    refused_before: u64,
}

impl Sandbox {
    fn new(loaded: &Arc<Loaded>, mut data: Data, busy_ns: Arc<AtomicU64>) -> Self {
        let guest = data.own_mut::<Guest>();
        guest.descriptors.allowance = Some(Allowance {
            root: loaded.scratch_root.clone(),
            quota_len: loaded.manifest.scratch_len,
        });

        let mut store = Store::new(loaded.pre.engine(), data);
        store.limiter(|data| &mut data.own_mut::<Guest>().meter);
        store.set_hostcall_fuel(limits::HOSTCALL_LEN_MAX);
        store.set_max_component_handles(limits::HANDLE_COUNT_MAX);
        // The guest yields at each tick, so that `within` can stop it. wasmtime's own yield would
        // wake the task into tokio's LIFO slot and starve other tasks (wasmtime issue 10667).
        store.epoch_deadline_callback(|_| {
            let pause = Box::pin(tokio::task::yield_now());
            Ok(UpdateDeadline::YieldCustom(1, pause))
        });
        Self {
            store,
            loaded: Arc::clone(loaded),
            busy_ns,
            refused_before: 0,
        }
    }

    fn time_limits(&self, budget: Budget) -> Option<TimeLimits> {
        let cpu_ms = self.loaded.manifest.call_ms;
        let wall_ms = match budget {
            Budget::Usual => cpu_ms * limits::CALL_WALL_FACTOR,
            Budget::Brief => limits::STOP_MS,
            Budget::Unlimited => return None,
        };
        Some(TimeLimits {
            cpu_ms: Deadline::ToolCall.scale(cpu_ms),
            wall_ms: Deadline::ToolCall.scale(wall_ms),
        })
    }

    fn begin_call(&mut self) {
        let guest = self.store.data_mut().own_mut::<Guest>();
        imports::review_open_files(guest);
        guest.begin_call();
        self.refused_before = guest.meter.refused();
        // The epoch may have advanced since the last call.
        self.store.set_epoch_deadline(1);
    }

    fn end_call(&mut self) {
        let data = self.store.data_mut();
        data.own_mut::<Guest>().descriptors.findings = Findings::default();
        data.own_mut::<Guest>().requests.answered = None;
        if let Some(target) = data.take_refused_host() {
            let kind = AccessKind::Connect;
            // The guest has had its error from `wasi:http`.
            drop(data.own_mut::<Guest>().ask_for(Access { kind, target }, ""));
        }
    }

    fn explain(&self, trap: &wasmtime::Error) -> Crash {
        let guest = self.store.data().own::<Guest>();
        let printed = guest.stderr.last_words();
        let message = postmortem::message(&printed);

        // A guest can survive a refusal, and then fail for another reason.
        let is_about_memory = |message: &String| {
            let message = message.to_lowercase();
            message.contains("memory") || message.contains("alloc")
        };
        if guest.meter.refused() > self.refused_before
            && message.as_ref().is_none_or(is_about_memory)
        {
            return Crash::Memory(guest.meter.len_max() >> 20);
        }

        let words = message.unwrap_or_else(|| postmortem::describe(trap, &printed));
        Crash::Trap(visible(&guest.identity.log.mask(&words), 500))
    }
}
