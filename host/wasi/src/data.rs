//! What the store of a component holds: what WASI works with, and what its owner keeps there.

use std::any::Any;
use std::fmt;
use std::sync::Arc;

use wasmtime::Engine;
use wasmtime::component::{Linker, ResourceTable};
use wasmtime_wasi::{WasiCtx, WasiCtxView, WasiView};
use wasmtime_wasi_http::{WasiHttpCtxView, WasiHttpView};

use crate::filesystem;
use crate::http::Gate;
use crate::network::{self, Endpoint, Endpoints, Reaching};

/// The data of a store.
pub struct Data {
    wasi: WasiCtx,
    http: Gate,
    table: ResourceTable,
    endpoints: Endpoints,
    own: Box<dyn Any + Send>,
}

impl fmt::Debug for Data {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Data").finish_non_exhaustive()
    }
}

impl Data {
    /// Returns the data of a component that may reach these endpoints. Its owner finds `own` again
    /// by its type.
    #[must_use]
    pub fn new<T: Send + 'static>(wasi: WasiCtx, endpoints: Endpoints, own: T) -> Self {
        Self {
            wasi,
            http: Gate::new(Arc::clone(&endpoints)),
            table: ResourceTable::new(),
            endpoints,
            own: Box::new(own),
        }
    }

    /// Returns the last `HOST:PORT` for which `wasi:http` had no permission.
    pub const fn take_refused_host(&mut self) -> Option<String> {
        self.http.take_refused()
    }

    /// Returns what its owner keeps in it.
    ///
    /// # Panics
    /// When that is of another type.
    #[must_use]
    pub fn own<T: 'static>(&self) -> &T {
        self.own.downcast_ref().expect(OF_TYPE)
    }

    /// Returns what its owner keeps in it, to change it.
    ///
    /// # Panics
    /// When that is of another type.
    pub fn own_mut<T: 'static>(&mut self) -> &mut T {
        self.own.downcast_mut().expect(OF_TYPE)
    }
}

/// Why there is what is asked for.
const OF_TYPE: &str = "who made the store asks for what it put there";

impl Reaching for Data {
    fn endpoints(&self) -> Vec<Endpoint> {
        (self.endpoints)()
    }
}

impl WasiView for Data {
    fn ctx(&mut self) -> WasiCtxView<'_> {
        WasiCtxView {
            ctx: &mut self.wasi,
            table: &mut self.table,
        }
    }
}

impl WasiHttpView for Data {
    fn http(&mut self) -> WasiHttpCtxView<'_> {
        self.http.view(&mut self.table)
    }
}

/// Returns a linker with all of WASI for components whose calls may wait.
///
/// # Errors
/// As the engine has them.
pub fn linker(engine: &Engine) -> wasmtime::Result<Linker<Data>> {
    let mut linker = Linker::new(engine);
    wasmtime_wasi::p2::add_to_linker_async(&mut linker)?;
    filesystem::check_version(&mut linker)?;
    network::add_to_linker(&mut linker)?;
    wasmtime_wasi_http::p2::add_only_http_to_linker_async(&mut linker)?;
    Ok(linker)
}
