//! What a component costs by itself: the tool `sink` in a bare store, without apex around it.
//!
//! The bindings are made from the same interface by the same generator, the engine is configured
//! as the tool host's. What `sink` imports is answered at once.

use std::fs;
use std::sync::Arc;

use apex_tool_host::runtime::engine::ToolEngine;
use apex_wasi::data::{self, Data};
use wasmtime::Store;
use wasmtime::component::types::ComponentItem;
use wasmtime::component::{Component, Linker};
use wasmtime_wasi::WasiCtx;

use self::generated::Lift;
use self::generated::apex::tool::types::{Edited, Entry, Error, Event, Span, Splice};
use super::BenchError;
use super::sink::built;

mod generated {
    wasmtime::component::bindgen!({
        path: "../wit",
        inline: "
            package apex:bench;
            world lift {
                import apex:tool/desk@1.6.0;
                export apex:tool/follower@1.6.0;
            }
        ",
        world: "apex:bench/lift",
        exports: { default: async },
    });
}

/// The buffer that the entries are about.
const BUFFER: u64 = 1 << 40;

/// What the component meets.
struct Around {
    /// The number of settings that it asked for.
    settings: u64,
}

/// The component in its store.
pub struct Bare {
    store: Store<Data>,
    lift: Lift,
    version: u64,
    // The epochs stop with it.
    _engine: ToolEngine,
}

impl std::fmt::Debug for Bare {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Bare")
            .field("version", &self.version)
            .finish_non_exhaustive()
    }
}

/// Has each call of apex that a component may make end it.
fn refuse(linker: &mut Linker<Data>, component: &Component) -> wasmtime::Result<()> {
    let engine = component.engine();
    for (name, import) in component.component_type().imports(engine) {
        let ComponentItem::ComponentInstance(interface) = import.ty else {
            continue;
        };
        if !name.starts_with("apex:") {
            continue;
        }
        let mut instance = linker.instance(name)?;
        for (function, export) in interface.exports(engine) {
            if matches!(export.ty, ComponentItem::ComponentFunc(_)) {
                let words = format!("the bench does not answer {function}");
                instance.func_new(function, move |_, _, _, _| {
                    Err(wasmtime::Error::msg(words.clone()))
                })?;
            }
        }
    }
    Ok(())
}

fn answers(component: &Component) -> wasmtime::Result<Linker<Data>> {
    let mut linker = data::linker(component.engine())?;
    linker.allow_shadowing(true);
    refuse(&mut linker, component)?;
    linker.instance("apex:tool/desk@1.6.0")?.func_wrap(
        "setting",
        |mut store: wasmtime::StoreContextMut<'_, Data>, _: (String,)| {
            store.data_mut().own_mut::<Around>().settings += 1;
            Ok((None::<String>,))
        },
    )?;
    Ok(linker)
}

impl Bare {
    /// Instantiates a built component.
    ///
    /// # Errors
    /// It is not built.
    pub async fn new(component: &str) -> Result<Self, BenchError> {
        let path = built(&format!("{component}.wasm"));
        let engine = ToolEngine::new()?;
        let bytes = fs::read(&path).map_err(|error| BenchError::Read(path, error))?;
        let component = Component::new(engine.engine(), bytes)?;
        let linker = answers(&component)?;
        let around = Around { settings: 0 };
        let mut store = Store::new(
            engine.engine(),
            Data::new(WasiCtx::builder().build(), Arc::new(Vec::new), around),
        );
        store.set_epoch_deadline(1 << 40);
        let lift = Lift::instantiate_async(&mut store, &component, &linker).await?;
        Ok(Self {
            store,
            lift,
            version: 0,
            _engine: engine,
        })
    }

    fn around(&self) -> &Around {
        self.store.data().own()
    }

    /// Returns the next edit, as the tool host tells it.
    fn edit(&mut self) -> Entry {
        let before = self.version;
        self.version += 1;
        let at = Span {
            q0: before,
            q1: before,
        };
        Entry {
            shard: format!("buffer/{BUFFER}"),
            seq: self.version,
            author: 1,
            event: Event::Edited(Edited {
                buffer: BUFFER,
                before,
                after: self.version,
                splices: vec![Splice {
                    at,
                    text: "x".to_owned(),
                }],
                group: BUFFER + 1,
                undo: false,
                by_proposal: false,
            }),
        }
    }

    /// Tells it of so many edits, so many in one call; returns nanoseconds per edit. The last call
    /// has as many as the others.
    ///
    /// # Errors
    /// It fails, or did not look at each edit.
    pub async fn entries(&mut self, count: u64, batch_count: u64) -> Result<f64, BenchError> {
        let batches = count.div_ceil(batch_count);
        let batch: Vec<Entry> = (0..batch_count).map(|_| self.edit()).collect();
        let before = self.around().settings;
        let start = super::stats::now();
        for _ in 0..batches {
            let follower = self.lift.apex_tool_follower();
            accepted(follower.call_apply(&mut self.store, &batch).await?)?;
        }
        let ns = start.elapsed().as_secs_f64() * 1e9;
        let count = batches * batch_count;
        let seen = self.around().settings - before;
        if seen < count {
            return Err(BenchError::Wrong(format!(
                "sink looked at {seen} of {count} edits"
            )));
        }
        Ok(ns / count as f64)
    }
}

fn accepted(answer: Result<(), Error>) -> Result<(), BenchError> {
    answer.map_err(|error| BenchError::Wrong(format!("sink failed: {}", error.message)))
}
