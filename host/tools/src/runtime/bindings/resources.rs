//! The `resources` interface, in the form that the generated bindings expect of an interface.

use rustix::mm::{Advice, madvise};
use wasmtime::StoreContextMut;
use wasmtime::component::{HasData, Linker, WasmList};

pub trait Host {
    fn skip_edits(&mut self, buffer: u64, is_skipped: bool);
}

impl<H: Host> Host for &mut H {
    fn skip_edits(&mut self, buffer: u64, is_skipped: bool) {
        H::skip_edits(self, buffer, is_skipped);
    }
}

pub trait HostWithStore<T>: HasData {}

impl<T, D: HasData> HostWithStore<T> for D {}

pub fn add_to_linker<T, D>(
    linker: &mut Linker<T>,
    host: fn(&mut T) -> D::Data<'_>,
) -> wasmtime::Result<()>
where
    D: HostWithStore<T>,
    for<'a> D::Data<'a>: Host,
{
    let mut interface = linker.instance("apex:tool/resources@1.6.0")?;
    let skip = move |mut store: StoreContextMut<'_, T>, (buffer, is_skipped)| {
        host(store.data_mut()).skip_edits(buffer, is_skipped);
        Ok(())
    };
    interface.func_wrap("skip-edits", skip)?;
    interface.func_wrap("release-memory", |store, (block,): (WasmList<u8>,)| {
        let block = block.as_le_slice(&store).as_ptr_range();
        let page_len = rustix::param::page_size();
        let start = block.start.map_addr(|at| at.next_multiple_of(page_len));
        let len = block.end.addr().saturating_sub(start.addr()) / page_len * page_len;
        #[expect(unsafe_code, reason = "wasmtime cannot release a part of a memory")]
        // SAFETY: wasmtime has checked that the pages lie in the guest's memory, which is private
        // and may hold any bytes. The guest is inside this call, and the host borrows none of it.
        // After a failure, the memory merely stays in use.
        let _ = unsafe { madvise(start.cast_mut().cast(), len, DISCARD) };
        Ok(())
    })
}

#[cfg(target_os = "linux")]
const DISCARD: Advice = Advice::LinuxDontNeed;
#[cfg(not(target_os = "linux"))]
const DISCARD: Advice = Advice::DontNeed;
