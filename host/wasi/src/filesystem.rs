//! Applies the [guard](crate::guard) to a component. It also keeps a permission for `/` or `/proc`
//! from covering the memory of processes, which holds other tools' secrets and private buffers.

use apex_sys::file::is_process_memory;
use wasmtime::component::{Linker, Resource};
use wasmtime_wasi::WasiView;
use wasmtime_wasi::filesystem::{Descriptor, WasiFilesystemView as _};
use wasmtime_wasi::p2::FsResult;
use wasmtime_wasi::p2::bindings::filesystem::types::{
    DescriptorFlags, ErrorCode, HostDescriptor as _, OpenFlags, PathFlags,
};

use crate::guard::{self, IsProtected, Use};

pub const INTERFACE: &str = "wasi:filesystem/types@0.2.12";
const OPEN_AT: &str = "[method]descriptor.open-at";

pub type OpenArguments = (
    Resource<Descriptor>,
    PathFlags,
    String,
    OpenFlags,
    DescriptorFlags,
);

type Handle = Resource<Descriptor>;
pub type LinkArguments = (Handle, PathFlags, String, Handle, String);
pub type RenameArguments = (Handle, String, Handle, String);

/// Fails if a linker lacks the interface that is replaced here and in the tool host. A newer
/// wasmtime-wasi would otherwise silently go without the checks.
pub(crate) fn check_version<T: 'static>(linker: &mut Linker<T>) -> wasmtime::Result<()> {
    let is_defined = linker
        .instance(INTERFACE)?
        .func_wrap(OPEN_AT, |_, (): ()| Ok(()))
        .is_err();
    wasmtime::ensure!(is_defined, "{INTERFACE} is outdated");
    Ok(())
}

/// Replaces the functions that reach a file by its path, in a linker that has WASI.
pub(crate) fn add_to_linker<T: WasiView + 'static>(
    linker: &mut Linker<T>,
    is_protected: &IsProtected,
) -> wasmtime::Result<()> {
    let mut types = linker.allow_shadowing(true).instance(INTERFACE)?;
    macro_rules! replace {
        ($name:literal, $function:ident) => {
            let is_protected = is_protected.clone();
            let name = concat!("[method]descriptor.", $name);
            types.func_wrap_async(name, move |mut store, arguments| {
                let is_protected = is_protected.clone();
                Box::new(async move {
                    answer($function(store.data_mut(), &is_protected, arguments).await)
                })
            })?;
        };
    }
    replace!("open-at", guarded_open_at);
    replace!("link-at", guarded_link_at);
    replace!("rename-at", guarded_rename_at);
    replace!("unlink-file-at", guarded_unlink_file_at);

    linker.allow_shadowing(false);
    Ok(())
}

fn check(
    data: &mut impl WasiView,
    is_protected: &IsProtected,
    (directory, path): (&Handle, &str),
    how: Use,
) -> FsResult<()> {
    match data.filesystem().table.get(directory)? {
        Descriptor::Dir(it) if !guard::allows(is_protected, &it.dir, path, how) => {
            Err(ErrorCode::Access.into())
        }
        _ => Ok(()),
    }
}

pub async fn guarded_open_at(
    data: &mut impl WasiView,
    is_protected: &IsProtected,
    arguments: OpenArguments,
) -> FsResult<Handle> {
    let (directory, _, path, ..) = &arguments;
    check(data, is_protected, (directory, path), Use::Entry)?;
    open_at(data, arguments).await
}

pub async fn guarded_link_at(
    data: &mut impl WasiView,
    is_protected: &IsProtected,
    (from, lookup, old, to, new): LinkArguments,
) -> FsResult<()> {
    check(data, is_protected, (&from, &old), Use::Entry)?;
    data.filesystem().link_at(from, lookup, old, to, new).await
}

pub async fn guarded_rename_at(
    data: &mut impl WasiView,
    is_protected: &IsProtected,
    (from, old, to, new): RenameArguments,
) -> FsResult<()> {
    check(data, is_protected, (&from, &old), Use::Tree)?;
    check(data, is_protected, (&to, &new), Use::Entry)?;
    data.filesystem().rename_at(from, old, to, new).await
}

pub async fn guarded_unlink_file_at(
    data: &mut impl WasiView,
    is_protected: &IsProtected,
    (directory, path): (Handle, String),
) -> FsResult<()> {
    check(data, is_protected, (&directory, &path), Use::Entry)?;
    data.filesystem().unlink_file_at(directory, path).await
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
