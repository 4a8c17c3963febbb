//! Serves `wasi:filesystem` 0.3 by calling the functions of 0.2, with their guard.

use wasmtime::component::{
    ComponentNamedList, Lift, Linker, LinkerInstance, Lower, Resource, ResourceType,
};
use wasmtime_wasi::filesystem::{Descriptor, WasiFilesystemView as _};
use wasmtime_wasi::p2::FsResult;
use wasmtime_wasi::p2::bindings::filesystem::preopens;
use wasmtime_wasi::p2::bindings::filesystem::types::{
    HostDescriptor as _, HostDirectoryEntryStream as _,
};
use wasmtime_wasi::p3::bindings::filesystem::types::DirectoryEntry;

use super::conversions::{self, answer, timestamp};
use super::streams::{self, finish};
use crate::data::Data;
use crate::filesystem::{
    guarded_link_at, guarded_open_at, guarded_rename_at, guarded_unlink_file_at,
};
use crate::guard::IsProtected;

type Handle = Resource<Descriptor>;
type Interface<'a> = LinkerInstance<'a, Data>;

pub(super) fn add_to_linker(
    linker: &mut Linker<Data>,
    is_protected: &IsProtected,
) -> wasmtime::Result<()> {
    let mut directories = linker.instance("wasi:filesystem/preopens@0.3.0")?;
    directories.func_wrap("get-directories", |mut store, (): ()| {
        let mut files = store.data_mut().filesystem();
        Ok((preopens::Host::get_directories(&mut files)?,))
    })?;

    let types = &mut linker.instance("wasi:filesystem/types@0.3.0")?;
    let descriptor = ResourceType::host::<Descriptor>();
    types.resource("descriptor", descriptor, |mut store, id| {
        let table = store.data_mut().filesystem().table;
        table.delete(Handle::new_own(id))?;
        Ok(())
    })?;

    add_guarded(types, is_protected)?;
    add_unchanged(types)?;
    add_converted(types)?;
    add_streams(types)
}

fn add_guarded(types: &mut Interface<'_>, is_protected: &IsProtected) -> wasmtime::Result<()> {
    macro_rules! guard {
        ($name:literal, $function:ident) => {{
            let is_protected = is_protected.clone();
            define(types, $name, move |data, arguments| {
                finish($function(data, &is_protected, arguments))
            })
        }};
    }
    guard!("open-at", guarded_open_at)?;
    guard!("link-at", guarded_link_at)?;
    guard!("rename-at", guarded_rename_at)?;
    guard!("unlink-file-at", guarded_unlink_file_at)
}

/// Defines the methods whose arguments and values are the same in both versions.
fn add_unchanged(types: &mut Interface<'_>) -> wasmtime::Result<()> {
    macro_rules! forward {
        ($name:literal, $method:ident($($argument:ident),*)) => {
            define(types, $name, |data, ($($argument,)*)| {
                finish(data.filesystem().$method($($argument),*))
            })
        };
    }
    forward!("advise", advise(file, offset, len, advice))?;
    forward!("sync", sync(file))?;
    forward!("sync-data", sync_data(file))?;
    forward!("get-flags", get_flags(file))?;
    forward!("set-size", set_size(file, len))?;
    forward!("metadata-hash", metadata_hash(file))?;
    forward!("metadata-hash-at", metadata_hash_at(parent, lookup, path))?;
    forward!("create-directory-at", create_directory_at(parent, path))?;
    forward!("remove-directory-at", remove_directory_at(parent, path))?;
    forward!("readlink-at", readlink_at(parent, path))?;
    forward!("symlink-at", symlink_at(parent, target, path))?;

    // This one alone has no error code.
    let name = "[method]descriptor.is-same-object";
    types.func_wrap_concurrent(name, |accessor, (one, other)| {
        Box::pin(async move {
            accessor.with(|mut store| {
                let mut files = store.data_mut().filesystem();
                Ok((finish(files.is_same_object(one, other))??,))
            })
        })
    })
}

fn add_converted(types: &mut Interface<'_>) -> wasmtime::Result<()> {
    define(types, "get-type", |data, (file,)| {
        let kind = finish(data.filesystem().get_type(file))?;
        Ok(kind.map(conversions::kind))
    })?;
    define(types, "stat", |data, (file,)| {
        let stat = finish(data.filesystem().stat(file))?;
        Ok(stat.map(conversions::stat))
    })?;
    define(types, "stat-at", |data, (parent, lookup, path)| {
        let stat = finish(data.filesystem().stat_at(parent, lookup, path))?;
        Ok(stat.map(conversions::stat))
    })?;

    define(types, "set-times", |data, (file, read, written)| {
        finish(async {
            let (read, written) = (timestamp(read)?, timestamp(written)?);
            data.filesystem().set_times(file, read, written).await
        })
    })?;
    define(types, "set-times-at", |data, arguments| {
        let (parent, lookup, path, read, written) = arguments;
        finish(async {
            let (read, written) = (timestamp(read)?, timestamp(written)?);
            let mut files = data.filesystem();
            let change = files.set_times_at(parent, lookup, path, read, written);
            change.await
        })
    })
}

/// A stream is taken out of the table, because the guest never gets a handle of 0.2 for it.
fn add_streams(types: &mut Interface<'_>) -> wasmtime::Result<()> {
    let name = "[method]descriptor.read-via-stream";
    types.func_wrap(name, |mut store, (file, offset)| {
        let mut files = store.data_mut().filesystem();
        let opened = files.read_via_stream(file, offset);
        let input = opened.and_then(|stream| Ok(files.table.delete(stream)?));
        Ok((streams::read(store, input)?,))
    })?;

    let name = "[method]descriptor.write-via-stream";
    types.func_wrap(name, |mut store, (file, bytes, offset)| {
        let mut files = store.data_mut().filesystem();
        let opened = files.write_via_stream(file, offset);
        let output = opened.and_then(|stream| Ok(files.table.delete(stream)?));
        Ok((streams::write(store, bytes, output)?,))
    })?;

    let name = "[method]descriptor.append-via-stream";
    types.func_wrap(name, |mut store, (file, bytes)| {
        let mut files = store.data_mut().filesystem();
        let opened = files.append_via_stream(file);
        let output = opened.and_then(|stream| Ok(files.table.delete(stream)?));
        Ok((streams::write(store, bytes, output)?,))
    })?;

    let name = "[method]descriptor.read-directory";
    types.func_wrap(name, |mut store, (directory,)| {
        let mut entries = Vec::new();
        let result = finish(read_entries(store.data_mut(), directory, &mut entries))?;
        Ok((streams::list(store, entries, result)?,))
    })
}

/// Adds a directory's entries to a list, up to the first error.
async fn read_entries(
    data: &mut Data,
    directory: Handle,
    entries: &mut Vec<DirectoryEntry>,
) -> FsResult<()> {
    let mut files = data.filesystem();
    let listing = files.read_directory(directory).await?;
    let result = loop {
        let borrowed = Resource::new_borrow(listing.rep());
        match files.read_directory_entry(borrowed).await {
            Ok(Some(entry)) => entries.push(conversions::entry(entry)),
            ended => break ended.map(drop),
        }
    };

    files.table.delete(listing)?;
    result
}

/// Defines an asynchronous method of a descriptor that returns a value or an error code.
fn define<Arguments, Value>(
    types: &mut Interface<'_>,
    name: &str,
    method: impl Fn(&mut Data, Arguments) -> wasmtime::Result<FsResult<Value>>
    + Clone
    + Send
    + Sync
    + 'static,
) -> wasmtime::Result<()>
where
    Arguments: ComponentNamedList + Lift + 'static,
    Value: Lower + 'static,
{
    let name = format!("[method]descriptor.{name}");
    types.func_wrap_concurrent(&name, move |accessor, arguments| {
        let method = method.clone();
        Box::pin(async move {
            let result = accessor.with(|mut store| method(store.data_mut(), arguments))?;
            Ok((answer(result)?,))
        })
    })
}
