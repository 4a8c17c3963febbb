//! Applies the [guard](crate::guard) to a module of WASI's first preview.
//!
//! wasmtime keeps a module's table of descriptors to itself, so the directories are noted here too.

use std::collections::BTreeMap;
use std::fs::File;
use std::path::PathBuf;
use std::sync::Arc;

use wasmtime::{AsContextMut as _, Caller, Extern, Linker, bail};
use wasmtime_wasi::filesystem::{Descriptor, WasiFilesystemView as _};
use wasmtime_wasi::p1::WasiP1Ctx;
use wasmtime_wasi::p1::types::Errno;
use wasmtime_wasi::p1::wasi_snapshot_preview1::{self as wasi, WasiSnapshotPreview1 as _};
use wasmtime_wasi::p2::bindings::filesystem::preopens::Host as _;
use wasmtime_wasi::runtime::in_tokio;
use wiggle::{GuestMemory, GuestPtr};

use crate::guard::{self, IsProtected, Use};

/// The functions that are replaced here are the same in both.
const MODULES: [&str; 2] = ["wasi_snapshot_preview1", "wasi_unstable"];
/// The descriptor of the first directory, after the standard streams.
const FIRST_DIRECTORY: i32 = 3;
const SUCCESS: i32 = Errno::Success as i32;
const DENIED: i32 = Errno::Acces as i32;

/// A directory's descriptor, and the address and length of a path in the guest's memory.
type GuestPath = [i32; 3];

pub(crate) struct ModuleFiles {
    pub(crate) wasi: WasiP1Ctx,
    is_protected: IsProtected,
    directories: BTreeMap<i32, Arc<File>>,
}

impl ModuleFiles {
    pub(crate) fn new(mut wasi: WasiP1Ctx, is_protected: IsProtected) -> wasmtime::Result<Self> {
        let mut directories = BTreeMap::new();
        let mut view = wasi.filesystem();
        for (fd, (handle, _)) in (FIRST_DIRECTORY..).zip(view.get_directories()?) {
            if let Descriptor::Dir(directory) = view.table.delete(handle)? {
                directories.insert(fd, directory.dir);
            }
        }

        Ok(Self {
            wasi,
            is_protected,
            directories,
        })
    }

    /// An invalid descriptor or path is left to wasmtime, which has the right error for it.
    fn allows(&self, memory: &GuestMemory<'_>, path: GuestPath, how: Use) -> bool {
        self.locate(memory, path).is_none_or(|(directory, path)| {
            guard::allows(&self.is_protected, directory, &path, how)
        })
    }

    fn locate(&self, memory: &GuestMemory<'_>, path: GuestPath) -> Option<(&File, String)> {
        let [directory, address, len] = path;
        let pointer = GuestPtr::new((address.cast_unsigned(), len.cast_unsigned()));
        let path = memory.as_cow_str(pointer).ok()?.into_owned();
        Some((self.directories.get(&directory)?, path))
    }

    fn host_path(&self, memory: &GuestMemory<'_>, path: GuestPath) -> Option<PathBuf> {
        let (directory, path) = self.locate(memory, path)?;
        Some(apex_sys::file::path(directory).ok()?.join(path))
    }

    fn note_opened(&mut self, fd: i32, path: Option<PathBuf>) -> wasmtime::Result<()> {
        let Some(path) = path else {
            bail!("a file was opened in an unknown directory");
        };

        self.directories.remove(&fd);
        if path.is_dir() {
            self.directories.insert(fd, Arc::new(File::open(path)?));
        }
        Ok(())
    }
}

/// Replaces the functions that reach a file by its path, in a linker that has WASI.
pub(crate) fn add_to_linker<T: Send + 'static>(
    linker: &mut Linker<(ModuleFiles, T)>,
) -> wasmtime::Result<()> {
    linker.allow_shadowing(true);
    for module in MODULES {
        linker.func_wrap(module, "path_open", path_open::<T>)?;
        linker.func_wrap(module, "path_link", path_link::<T>)?;
        linker.func_wrap(module, "path_rename", path_rename::<T>)?;
        linker.func_wrap(module, "path_unlink_file", path_unlink_file::<T>)?;
        linker.func_wrap(module, "fd_renumber", fd_renumber::<T>)?;
    }
    linker.allow_shadowing(false);
    Ok(())
}

/// Runs a function with what wasmtime's own would get.
fn enter<T: 'static>(
    mut caller: Caller<'_, (ModuleFiles, T)>,
    function: impl FnOnce(&mut ModuleFiles, &mut GuestMemory<'_>) -> wasmtime::Result<i32>,
) -> wasmtime::Result<i32> {
    let fuel = caller.as_context_mut().hostcall_fuel();
    caller.data_mut().0.wasi.set_hostcall_fuel(fuel);

    match caller.get_export("memory") {
        Some(Extern::Memory(memory)) => {
            let (bytes, (files, _)) = memory.data_and_store_mut(&mut caller);
            function(files, &mut GuestMemory::Unshared(bytes))
        }
        Some(Extern::SharedMemory(memory)) => function(
            &mut caller.data_mut().0,
            &mut GuestMemory::Shared(memory.data()),
        ),
        _ => bail!("missing required memory export"),
    }
}

#[expect(clippy::too_many_arguments, reason = "WASI defines them")]
fn path_open<T: 'static>(
    caller: Caller<'_, (ModuleFiles, T)>,
    fd: i32,
    lookup: i32,
    path: i32,
    len: i32,
    open: i32,
    rights: i64,
    inherited: i64,
    flags: i32,
    result: i32,
) -> wasmtime::Result<i32> {
    enter(caller, |files, memory| {
        if !files.allows(memory, [fd, path, len], Use::Entry) {
            return Ok(DENIED);
        }

        // The guest may have the result written over the path.
        let target = files.host_path(memory, [fd, path, len]);
        let code = in_tokio(wasi::path_open(
            &mut files.wasi,
            memory,
            fd,
            lookup,
            path,
            len,
            open,
            rights,
            inherited,
            flags,
            result,
        ))?;
        if code == SUCCESS {
            let opened: u32 = memory.read(GuestPtr::new(result.cast_unsigned()))?;
            files.note_opened(opened.cast_signed(), target)?;
        }
        Ok(code)
    })
}

#[expect(clippy::too_many_arguments, reason = "WASI defines them")]
fn path_link<T: 'static>(
    caller: Caller<'_, (ModuleFiles, T)>,
    fd: i32,
    lookup: i32,
    path: i32,
    len: i32,
    new_fd: i32,
    new_path: i32,
    new_len: i32,
) -> wasmtime::Result<i32> {
    enter(caller, |files, memory| {
        if !files.allows(memory, [fd, path, len], Use::Entry) {
            return Ok(DENIED);
        }
        in_tokio(wasi::path_link(
            &mut files.wasi,
            memory,
            fd,
            lookup,
            path,
            len,
            new_fd,
            new_path,
            new_len,
        ))
    })
}

fn path_rename<T: 'static>(
    caller: Caller<'_, (ModuleFiles, T)>,
    fd: i32,
    path: i32,
    len: i32,
    new_fd: i32,
    new_path: i32,
    new_len: i32,
) -> wasmtime::Result<i32> {
    enter(caller, |files, memory| {
        if !files.allows(memory, [fd, path, len], Use::Tree)
            || !files.allows(memory, [new_fd, new_path, new_len], Use::Entry)
        {
            return Ok(DENIED);
        }
        in_tokio(wasi::path_rename(
            &mut files.wasi,
            memory,
            fd,
            path,
            len,
            new_fd,
            new_path,
            new_len,
        ))
    })
}

fn path_unlink_file<T: 'static>(
    caller: Caller<'_, (ModuleFiles, T)>,
    fd: i32,
    path: i32,
    len: i32,
) -> wasmtime::Result<i32> {
    enter(caller, |files, memory| {
        if !files.allows(memory, [fd, path, len], Use::Entry) {
            return Ok(DENIED);
        }
        in_tokio(wasi::path_unlink_file(
            &mut files.wasi,
            memory,
            fd,
            path,
            len,
        ))
    })
}

fn fd_renumber<T: 'static>(
    caller: Caller<'_, (ModuleFiles, T)>,
    from: i32,
    to: i32,
) -> wasmtime::Result<i32> {
    enter(caller, |files, memory| {
        let code = in_tokio(wasi::fd_renumber(&mut files.wasi, memory, from, to))?;
        if code == SUCCESS {
            let directory = files.directories.remove(&from);
            files.directories.remove(&to);
            files.directories.extend(directory.map(|it| (to, it)));
        }
        Ok(code)
    })
}
