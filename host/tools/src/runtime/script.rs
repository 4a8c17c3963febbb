//! A one-file tool's source, and how an instance of the JavaScript engine receives it.
//!
//! The engine, `plugins/script`, is an ordinary tool component with one more export, `load`.

use std::path::Path;
use std::pin::pin;
use std::task::{Context, Poll, Waker};

use apex_replica::timeouts::Deadline;
use apex_wasi::data::Data;
use wasmtime::component::{Instance, InstancePre};
use wasmtime::{Store, StoreLimits, StoreLimitsBuilder};
use wasmtime_wasi::WasiCtxBuilder;

use super::clock::Clock;
use crate::limits;
use crate::log::visible;
use crate::packages::manifest::Manifest;
use crate::permissions::capability::{Cap, HERE, Permission};

const DRIVER: &str = include_str!("script/driver.js");
/// How long a program may format during a save, which waits 1.5 seconds for all tools.
const SAVE_MS: u64 = 1400;

/// The result of compiling a script. The error starts with its file, and its line if known.
pub(super) type Compiled = Result<(), String>;

#[derive(Debug)]
pub(super) struct Script {
    /// The file that error messages name. For a link it is the file that the author edits.
    path: String,
    source: String,
    call_ms: u64,
}

impl Script {
    pub(super) fn new(path: &Path, bytes: &[u8], manifest: &Manifest) -> Self {
        let path = path.canonicalize().unwrap_or_else(|_| path.to_owned());
        let source = String::from_utf8_lossy(bytes);
        Self {
            path: path.to_string_lossy().into_owned(),
            source: source.trim_start_matches('\u{feff}').to_owned(),
            call_ms: Deadline::ToolCall.scale(manifest.call_ms),
        }
    }

    /// Returns the script that runs a plain WASI program, if the manifest is for one.
    pub(super) fn driver(file: &Path, manifest: &Manifest) -> Option<Self> {
        let reads_files = |want: &Permission| want.scope == HERE;
        let followed = manifest.wants.iter().filter(|want| want.cap == Cap::Follow);
        let program = serde_json::json!({
            "uses": manifest.program.as_ref()?,
            "summaries": manifest.start.as_ref()?.commands,
            "sources": Vec::from_iter(followed.map(|want| &want.scope)),
            "saveMs": Deadline::SaveHook.scale(SAVE_MS),
            "readsFiles": manifest.wants.iter().any(reads_files),
        });
        let source = format!("{DRIVER}\nserve({program});");
        Some(Self::new(file, source.as_bytes(), manifest))
    }

    /// Compiles the script in a new instance of the engine. Its first call will run it.
    pub(super) async fn load(
        &self,
        store: &mut Store<Data>,
        engine: &Instance,
    ) -> wasmtime::Result<Compiled> {
        let load = engine.get_typed_func::<(&str, &str, u64), (Compiled,)>(&mut *store, "load")?;
        let arguments = (self.path.as_str(), self.source.as_str(), self.call_ms);
        let (compiled,) = load.call_async(store, arguments).await?;
        Ok(compiled.map_err(|why| visible(&why, limits::LOG_LINE_LEN_MAX)))
    }

    /// Finds syntax errors and unknown imports, so that a broken file never replaces a running
    /// version. It needs no grant: the instance has no permissions, and runs none of the script.
    pub(super) fn check(
        &self,
        engine: &InstancePre<Data>,
        clock: &Clock,
        memory_len: u64,
    ) -> Compiled {
        let memory = StoreLimitsBuilder::new().memory_size(memory_len.try_into().unwrap_or(0));
        let endpoints = std::sync::Arc::new(Vec::new);
        let data = Data::new(WasiCtxBuilder::new().build(), endpoints, memory.build());
        let mut store = Store::new(engine.engine(), data);
        store.limiter(|data| data.own_mut::<StoreLimits>());
        store.set_epoch_deadline(limits::CALL_MS_MAX * limits::CALL_WALL_FACTOR / limits::TICK_MS);
        let _running = clock.run();
        let load = pin!(async {
            let instance = engine.instantiate_async(&mut store).await?;
            self.load(&mut store, &instance).await
        });
        let why = match load.poll(&mut Context::from_waker(Waker::noop())) {
            Poll::Ready(Ok(compiled)) => return compiled,
            Poll::Ready(Err(trap)) => trap.root_cause().to_string(),
            Poll::Pending => "the engine waited for input".to_owned(),
        };
        let (path, mib) = (&self.path, memory_len >> 20);
        Err(format!(
            "{path}: the script cannot be compiled in {mib} MiB of memory: {why}"
        ))
    }
}
