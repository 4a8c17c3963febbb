//! The instance's script: loading it, and calling the exports that it or the SDK provides.

use std::cell::{OnceCell, RefCell};
use std::time::Duration;

use apex_sdk::{Error, ErrorKind, Level, log};
use rquickjs::function::{Rest, This};
use rquickjs::{Context, Ctx, Exception, Function, Module, Object, Persistent, Runtime, Value};

use crate::convert::Convert;
use crate::modules::{self, Modules};
use crate::watchdog;

/// The part of the stack in linear memory that JavaScript may use. It is small enough that deep
/// recursion throws a RangeError before wasmtime's own stack is exhausted, which would trap.
const STACK_LEN: usize = 256 << 10;
/// The memory that must be free after a call.
const SPARE_LEN: usize = 64 << 10;
/// Makes the SDK's exports and its error reporting reachable from Rust.
const PRELUDE: &str = "export * from './index.js'; export { report, toRecord } from './errors.js';
    import '../web/globals.js';";
const PENDING_MESSAGE: &str =
    "top-level await cannot wait for apex; move it into apex.on(\"start\", async () => { ... })";

type Saved = Persistent<Value<'static>>;

thread_local! {
    static SCRIPT: OnceCell<Script> = const { OnceCell::new() };
    /// The rejected promises that have no handler yet, with their reasons.
    static REJECTED: RefCell<Vec<(Saved, Saved)>> = const { RefCell::new(Vec::new()) };
}

struct Script {
    ctx: Ctx<'static>,
    sdk: Object<'static>,
    module: Module<'static>,
    /// The script's own exports, once its top level has run.
    exports: OnceCell<Object<'static>>,
}

/// Compiles a script without running it. An error names the file and, if known, the line.
pub fn load(path: &str, source: String, call_ms: u64) -> Result<(), String> {
    let broken = |error: rquickjs::Error| format!("the JavaScript engine cannot start: {error}");
    let ctx = context(Duration::from_millis(call_ms / 2)).map_err(broken)?;
    let sdk = modules::evaluate(&ctx, "apex:sdk/prelude.js", PRELUDE)
        .map_err(|error| format!("{}: {:?}", broken(error), ctx.catch()))?;
    let module = Module::declare(ctx.clone(), path, source).map_err(|error| {
        let message = to_record(&sdk, caught(&ctx, &error), false).message;
        if message.starts_with(path) {
            return message;
        }
        format!("{path}: {message}")
    })?;
    let script = Script {
        ctx,
        sdk,
        module,
        exports: OnceCell::new(),
    };
    let stored = SCRIPT.with(|cell| cell.set(script));
    stored.map_err(|_| "this instance already has a script".to_owned())
}

/// Calls an export that returns a result. An exception becomes its error.
pub fn call<T: Convert>(
    interface: &str,
    function: &str,
    arguments: &[&dyn Convert],
) -> Result<T, Error> {
    SCRIPT.with(|script| {
        let script = script.get().expect("the daemon calls `load` first");
        watchdog::begin_call();
        let returned = script.call(interface, function, arguments);
        let returned = returned.map_err(|error| caught(&script.ctx, &error));
        let returned = returned.map_err(|thrown| to_record(&script.sdk, thrown, true));
        script.run_jobs();
        script.require_memory();
        returned
    })
}

/// Calls an export that cannot report an error. The exception is in the tool's log.
pub fn call_or_default<T: Convert + Default>(
    interface: &str,
    function: &str,
    arguments: &[&dyn Convert],
) -> T {
    call(interface, function, arguments).unwrap_or_default()
}

impl Script {
    fn call<T: Convert>(
        &self,
        interface: &str,
        function: &str,
        arguments: &[&dyn Convert],
    ) -> rquickjs::Result<T> {
        let object = match self.exports()?.get::<_, Option<Object<'_>>>(interface)? {
            Some(own) => own,
            None => self.sdk.get(interface)?,
        };
        let Some(method) = object.get::<_, Value<'_>>(function)?.into_function() else {
            let message = format!("the exported {interface} needs a method {function}");
            return Err(Exception::throw_type(&self.ctx, &message));
        };
        let arguments = arguments.iter().map(|argument| argument.to_js(&self.ctx));
        let arguments = Rest(arguments.collect::<rquickjs::Result<Vec<_>>>()?);
        T::from_js(method.call((This(object), arguments))?).map_err(|fault| {
            let fault = fault.within(&format!("{interface}.{function}()"));
            fault.throw(&self.ctx)
        })
    }

    /// Runs the script's top level in the first call, `lifecycle.start`, so that it can use apex.
    fn exports(&self) -> rquickjs::Result<&Object<'static>> {
        if let Some(exports) = self.exports.get() {
            return Ok(exports);
        }
        let (module, evaluated) = self.module.clone().eval()?;
        if let Err(error) = evaluated.finish::<()>() {
            // The caller reports this rejection.
            REJECTED.take();
            return Err(match error {
                rquickjs::Error::WouldBlock => Exception::throw_message(&self.ctx, PENDING_MESSAGE),
                error => error,
            });
        }
        let exports = module.namespace()?;
        Ok(self.exports.get_or_init(|| exports))
    }

    /// Runs the continuations of settled promises, and reports the rejections that nothing handled.
    fn run_jobs(&self) {
        while let Err(failed) = self.ctx.drain_jobs() {
            self.report(failed.into_value(&self.ctx));
        }
        for (_, reason) in REJECTED.take() {
            self.report(reason.restore(&self.ctx));
        }
    }

    /// Traps if the script holds on to all memory, so that the daemon starts a new instance.
    /// QuickJS only throws, which would leave a tool that fails in every call.
    fn require_memory(&self) {
        let has_room = || {
            let mut probe = Vec::<u8>::new();
            let is_reserved = probe.try_reserve_exact(SPARE_LEN).is_ok();
            std::hint::black_box(probe);
            is_reserved
        };
        if !has_room() {
            self.ctx.run_gc();
            assert!(has_room(), "the script has used up its memory");
        }
    }

    fn report(&self, thrown: rquickjs::Result<Value<'static>>) {
        let report = self.sdk.get::<_, Function<'_>>("report");
        if let Err(error) = report.and_then(|report| report.call::<_, ()>((thrown?,))) {
            self.ctx.catch();
            log(Level::Error, &format!("cannot describe an error: {error}"));
        }
    }
}

/// Returns a context that lives as long as the instance.
fn context(patience: Duration) -> rquickjs::Result<Ctx<'static>> {
    let runtime = Runtime::new()?;
    runtime.set_max_stack_size(STACK_LEN);
    runtime.set_loader(Modules, Modules);
    runtime.set_host_promise_rejection_tracker(Some(Box::new(track_rejection)));
    let context = Box::leak(Box::new(Context::full(&runtime)?));
    // SAFETY: the instance has one thread and one runtime, which the leaked context keeps alive.
    let ctx = unsafe { Ctx::from_raw(context.as_raw()) };
    modules::install_engine(&ctx)?;
    watchdog::install(&runtime, ctx.clone(), patience);
    Ok(ctx)
}

fn track_rejection<'js>(ctx: Ctx<'js>, promise: Value<'js>, reason: Value<'js>, is_handled: bool) {
    let promise = Persistent::save(&ctx, promise);
    REJECTED.with_borrow_mut(|rejected| {
        if is_handled {
            rejected.retain(|(other, _)| *other != promise);
        } else {
            rejected.push((promise, Persistent::save(&ctx, reason)));
        }
    });
}

/// Takes the pending exception, or makes one for an error of rquickjs itself.
fn caught<'js>(ctx: &Ctx<'js>, error: &rquickjs::Error) -> Value<'js> {
    if !error.is_exception() {
        Exception::throw_message(ctx, &error.to_string());
    }
    ctx.catch()
}

/// Has the SDK describe an exception. That fails only if there is no memory left for it.
fn to_record<'js>(sdk: &Object<'js>, thrown: Value<'js>, is_logged: bool) -> Error {
    let describe = sdk.get::<_, Function<'_>>("toRecord");
    let record = describe.and_then(|describe| describe.call((thrown, is_logged)));
    let record = record.ok().and_then(|record| Error::from_js(record).ok());
    record.unwrap_or_else(|| {
        sdk.ctx().catch();
        Error::new(ErrorKind::Failed, "the script is out of memory")
    })
}
