//! Keeps a permission for `/` or `/proc` from covering the memory of processes, which
//! holds other tools' secrets and private buffers.

use apex_sys::file::is_process_memory;
use wasmtime::component::{Linker, Resource};
use wasmtime_wasi::WasiView;
use wasmtime_wasi::filesystem::{Descriptor, WasiFilesystemView as _};
use wasmtime_wasi::p2::FsResult;
use wasmtime_wasi::p2::bindings::filesystem::types::{
    DescriptorFlags, ErrorCode, HostDescriptor as _, OpenFlags, PathFlags,
};

pub const INTERFACE: &str = "wasi:filesystem/types@0.2.12";
const OPEN_AT: &str = "[method]descriptor.open-at";

pub type OpenArguments = (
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
        interface.func_wrap_async(OPEN_AT, |mut store, given: OpenArguments| {
            Box::new(async move { answer(open_at(store.data_mut(), given).await) })
        })
    };
    // Otherwise a newer wasmtime-wasi would silently go without the check.
    assert!(define(linker).is_err(), "{INTERFACE} is outdated");
    define(linker.allow_shadowing(true))?;
    linker.allow_shadowing(false);
    Ok(())
}

/// Separates the errors that the guest gets from those that trap it.
pub fn answer<T>(result: FsResult<T>) -> wasmtime::Result<(Result<T, ErrorCode>,)> {
    match result {
        Ok(value) => Ok((Ok(value),)),
        Err(error) => Ok((Err(error.downcast()?),)),
    }
}

pub async fn open_at(
    data: &mut impl WasiView,
    (directory, lookup, path, open, access): OpenArguments,
) -> FsResult<Resource<Descriptor>> {
    let mut view = data.filesystem();
    let opened = view.open_at(directory, lookup, path, open, access).await?;
    if matches!(view.table.get(&opened)?, Descriptor::File(it) if is_process_memory(&it.file)) {
        view.table.delete(opened)?;
        return Err(ErrorCode::Access.into());
    }
    Ok(opened)
}
