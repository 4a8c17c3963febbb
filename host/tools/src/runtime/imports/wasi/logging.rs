//! `wasi:logging`, over the tool's log.

use apex_wasi::data::Data;
use wasmtime::component::{ComponentType, Lift, Linker};

use crate::runtime::guest::Guest;

const INTERFACES: [&str; 2] = ["wasi:logging/logging@0.1.0-draft", "wasi:logging/logging"];

/// Numbered like the levels of the log.
#[derive(Clone, Copy, ComponentType, Lift)]
#[component(enum)]
#[repr(u8)]
#[expect(dead_code, reason = "only guests create them")]
enum Level {
    #[component(name = "trace")]
    Trace,
    #[component(name = "debug")]
    Debug,
    #[component(name = "info")]
    Info,
    #[component(name = "warn")]
    Warn,
    #[component(name = "error")]
    Error,
    #[component(name = "critical")]
    Critical,
}

pub(super) fn add_to_linker(linker: &mut Linker<Data>) -> wasmtime::Result<()> {
    for name in INTERFACES {
        let mut interface = linker.instance(name)?;
        interface.func_wrap(
            "log",
            |store, (level, context, message): (Level, String, String)| {
                let separator = if context.is_empty() { "" } else { ": " };
                let log = &store.data().own::<Guest>().identity.log;
                log.push_tool(level as u32, &format!("{context}{separator}{message}"));
                Ok(())
            },
        )?;
    }
    Ok(())
}
