//! Logs where a slow call is, because the daemon stops an endless loop without knowing its line.

use std::cell::Cell;
use std::time::{Duration, Instant};

use apex_sdk::{Level, log};
use rquickjs::{Ctx, Exception, Runtime};

#[derive(Clone, Copy)]
enum State {
    /// Most calls end before QuickJS first polls, so they never read the clock.
    Untimed,
    Since(Instant),
    Logged,
}

thread_local! {
    static STATE: Cell<State> = const { Cell::new(State::Untimed) };
}

/// Has each call that takes longer than `patience` log its stack once.
pub fn install(runtime: &Runtime, ctx: Ctx<'static>, patience: Duration) {
    runtime.set_interrupt_handler(Some(Box::new(move || {
        match STATE.get() {
            State::Untimed => STATE.set(State::Since(Instant::now())),
            State::Since(start) if start.elapsed() > patience => {
                STATE.set(State::Logged);
                let exception = Exception::from_message(ctx.clone(), "");
                let stack = exception.ok().and_then(|exception| exception.stack());
                let (ms, stack) = (patience.as_millis(), stack.unwrap_or_default());
                let innermost = stack.lines().map(str::trim).take(4);
                let place = Vec::from_iter(innermost).join(", ");
                // A warning would reach the script that runs a command, which may rightly be slow.
                log(
                    Level::Info,
                    &format!("still running after {ms} ms, {place}"),
                );
            }
            State::Since(_) | State::Logged => {}
        }
        false
    })));
}

pub fn begin_call() {
    STATE.set(State::Untimed);
}
