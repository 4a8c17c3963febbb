//! Keeps a permission for `/` or `/proc` from covering the memory of processes, which holds other
//! tools' secrets and private buffers.

use apex_sys::file::is_process_memory;
use wasmtime::StoreContextMut;
use wasmtime::component::{Linker, Resource};
use wasmtime_wasi::WasiView;
use wasmtime_wasi::filesystem::{Descriptor, WasiFilesystemView as _};
use wasmtime_wasi::p2::bindings::filesystem::types::{
    DescriptorFlags, ErrorCode, HostDescriptor as _, OpenFlags, PathFlags,
};

const INTERFACE: &str = "wasi:filesystem/types@0.2.12";
const OPEN_AT: &str = "[method]descriptor.open-at";

type Arguments = (
    Resource<Descriptor>,
    PathFlags,
    String,
    OpenFlags,
    DescriptorFlags,
);

/// Replaces `open-at` in a linker that has WASI.
pub(crate) fn add_to_linker<T: WasiView + 'static>(linker: &mut Linker<T>) -> wasmtime::Result<()> {
    let define = |linker: &mut Linker<T>| {
        let mut interface = linker.instance(INTERFACE)?;
        interface.func_wrap_async(OPEN_AT, |store, given: Arguments| {
            Box::new(open_at(store, given))
        })
    };
    // Otherwise a newer wasmtime-wasi would silently go without the check.
    assert!(define(linker).is_err(), "{INTERFACE} is outdated");
    define(linker.allow_shadowing(true))?;
    linker.allow_shadowing(false);
    Ok(())
}

async fn open_at<T: WasiView + 'static>(
    mut store: StoreContextMut<'_, T>,
    (directory, lookup, path, open, access): Arguments,
) -> wasmtime::Result<(Result<Resource<Descriptor>, ErrorCode>,)> {
    let mut view = store.data_mut().filesystem();
    let opened = match view.open_at(directory, lookup, path, open, access).await {
        Ok(opened) => opened,
        Err(error) => return Ok((Err(error.downcast()?),)),
    };
    if matches!(view.table.get(&opened)?, Descriptor::File(it) if is_process_memory(&it.file)) {
        view.table.delete(opened)?;
        return Ok((Err(ErrorCode::Access),));
    }
    Ok((Ok(opened),))
}
