//! `wasi:filesystem` for projects and the scratch directory.
//!
//! A guest lists its directories once, but projects come and go. It therefore gets `/`, and each
//! path below that is checked when it is used. The functions here replace those of wasmtime that
//! read by path or can take space, and call them after the check. A project's descriptors are
//! read-only, so wasmtime itself refuses every change.

use std::fs::File;
use std::io;
use std::path::Path;
use std::sync::Arc;

use apex_daemon::project::is_vcs_metadata;
use apex_wasi::data::Data;
use apex_wasi::filesystem::{
    self, INTERFACE, LinkArguments, OpenArguments, RenameArguments, answer,
};
use apex_wasi::guard::IsProtected;
use wasmtime::component::{Linker, Resource};
use wasmtime_wasi::filesystem::{Descriptor, Dir, WasiFilesystemView as _};
use wasmtime_wasi::p2::bindings::filesystem::preopens;
use wasmtime_wasi::p2::bindings::filesystem::types::{
    DescriptorStat, DirectoryEntry, DirectoryEntryStream, ErrorCode, HostDescriptor as _,
    HostDirectoryEntryStream as _, MetadataHashValue, OpenFlags, PathFlags,
};
use wasmtime_wasi::p2::{DynInputStream, DynOutputStream, FsResult};
use wasmtime_wasi::{FsPerms, OpenMode};

use super::paths::{self, Place, Purpose, ROOT, TMP};
use super::streams::{ProjectReader, ScratchWriter};
use crate::runtime::descriptors::{Origin, Pass};
use crate::runtime::guest::Guest;
use crate::runtime::imports::files::access;
use crate::runtime::scratch::Scratch;

type Handle = Resource<Descriptor>;
/// A directory, whether to follow a link at the end, and a path from there.
type Lookup = (Handle, PathFlags, String);

pub(super) fn add_to_linker(linker: &mut Linker<Data>) -> wasmtime::Result<()> {
    let mut preopens = linker.instance(&INTERFACE.replace("/types@", "/preopens@"))?;
    preopens.func_wrap("get-directories", |mut store, (): ()| {
        Ok((get_directories(store.data_mut())?,))
    })?;

    let mut types = linker.instance(INTERFACE)?;
    macro_rules! replace {
        ($name:literal, $function:ident) => {
            types.func_wrap_async(concat!("[method]", $name), |mut store, arguments| {
                Box::new(async move { answer($function(store.data_mut(), arguments).await) })
            })
        };
    }
    replace!("descriptor.open-at", open_at)?;
    replace!("descriptor.stat-at", stat_at)?;
    replace!("descriptor.metadata-hash-at", metadata_hash_at)?;
    replace!("descriptor.readlink-at", readlink_at)?;
    replace!("descriptor.read", read)?;
    replace!("descriptor.read-directory", read_directory)?;
    replace!("directory-entry-stream.read-directory-entry", read_entry)?;
    replace!("descriptor.write", write)?;
    replace!("descriptor.set-size", set_size)?;
    replace!("descriptor.create-directory-at", create_directory_at)?;
    replace!("descriptor.symlink-at", symlink_at)?;
    replace!("descriptor.link-at", link_at)?;
    replace!("descriptor.rename-at", rename_at)?;
    replace!("descriptor.unlink-file-at", unlink_file_at)?;

    types.func_wrap(
        "[method]descriptor.read-via-stream",
        |mut store, (file, offset)| answer(reader(store.data_mut(), file, offset)),
    )?;
    types.func_wrap(
        "[method]descriptor.write-via-stream",
        |mut store, (file, offset)| answer(writer(store.data_mut(), file, Some(offset))),
    )?;
    types.func_wrap(
        "[method]descriptor.append-via-stream",
        |mut store, (file,)| answer(writer(store.data_mut(), file, None)),
    )
}

fn get_directories(data: &mut Data) -> wasmtime::Result<Vec<(Handle, String)>> {
    let mut all = preopens::Host::get_directories(&mut data.filesystem())?;
    for name in [ROOT, TMP] {
        let guest = data.own_mut::<Guest>();
        if paths::is_granted(guest, name) {
            continue;
        }
        match preopen(guest, name) {
            Ok(directory) => all.push((data.filesystem().table.push(directory)?, name.into())),
            Err(why) => guest
                .identity
                .log
                .push_host(&format!("cannot provide {name}: {why}")),
        }
    }
    Ok(all)
}

fn preopen(guest: &mut Guest, name: &str) -> io::Result<Descriptor> {
    guest.descriptors.check_room()?;
    let (directory, origin) = if name == TMP {
        let scratch = guest.descriptors.scratch()?;
        let file = File::open(scratch.path())?;
        (
            Dir::new(file, FsPerms::ReadWrite, OpenMode::all(), true),
            Origin::Tmp(scratch),
        )
    } else {
        // Any function that is not replaced fails on this.
        (read_only("/dev/null")?, Origin::Root)
    };
    guest.descriptors.add(&directory.dir, origin);
    Ok(Descriptor::Dir(directory))
}

fn read_only(path: &str) -> io::Result<Dir> {
    Ok(Dir::new(
        File::open(path)?,
        FsPerms::ReadOnly,
        OpenMode::READ,
        true,
    ))
}

fn file_of(data: &mut Data, handle: &Handle) -> FsResult<Arc<File>> {
    Ok(Arc::clone(match data.filesystem().table.get(handle)? {
        Descriptor::File(file) => &file.file,
        Descriptor::Dir(directory) => &directory.dir,
    }))
}

fn origin_of(data: &mut Data, handle: &Handle) -> FsResult<Option<Origin>> {
    let file = file_of(data, handle)?;
    Ok(data.own::<Guest>().descriptors.origin(&file))
}

/// Checks a path. Returns its place, and the lookup by which wasmtime finds it.
fn locate(
    data: &mut Data,
    (directory, flags, path): Lookup,
    purpose: Purpose,
) -> FsResult<(Place, Lookup)> {
    let origin = origin_of(data, &directory)?;
    let place = paths::locate(data.own_mut(), origin, &path, flags, purpose)?;
    let Place::Project(real) = &place else {
        return Ok((place, (directory, flags, path)));
    };

    let relative = format!(".{}", real.to_str().ok_or(ErrorCode::IllegalByteSequence)?);
    Ok((place, (host_root(data)?, PathFlags::empty(), relative)))
}

fn host_root(data: &mut Data) -> FsResult<Handle> {
    let id = match data.own::<Guest>().descriptors.host_root {
        Some(id) => id,
        None => data
            .filesystem()
            .table
            .push(Descriptor::Dir(read_only(ROOT)?))?
            .rep(),
    };
    data.own_mut::<Guest>().descriptors.host_root = Some(id);
    Ok(Resource::new_borrow(id))
}

async fn open_at(
    data: &mut Data,
    (directory, flags, path, open, mode): OpenArguments,
) -> FsResult<Handle> {
    let (place, (directory, flags, path)) =
        locate(data, (directory, flags, path), Purpose::Contents)?;
    let arguments = (directory, flags, path, open, mode);

    let guest = data.own_mut::<Guest>();
    let origin = match place {
        Place::Granted => {
            let guard = access::guard(&guest.identity);
            return filesystem::guarded_open_at(data, &guard, arguments).await;
        }
        Place::Project(real) => Origin::Project(Arc::new(Pass::new(
            real,
            guest.identity.permissions.clone(),
        ))),
        Place::Scratch(scratch) => {
            if open.contains(OpenFlags::CREATE) {
                scratch.charge_entry()?;
            }
            Origin::Scratch(scratch)
        }
    };
    // WASI has no code for this error.
    let room = guest.descriptors.check_room();
    room.inspect_err(|why| guest.identity.log.push_host(&why.to_string()))?;

    let opened = filesystem::open_at(data, arguments).await?;
    let file = file_of(data, &opened)?;
    data.own_mut::<Guest>().descriptors.add(&file, origin);
    Ok(opened)
}

async fn stat_at(data: &mut Data, lookup: Lookup) -> FsResult<DescriptorStat> {
    let (_, (directory, flags, path)) = locate(data, lookup, Purpose::Metadata)?;
    data.filesystem().stat_at(directory, flags, path).await
}

async fn metadata_hash_at(data: &mut Data, lookup: Lookup) -> FsResult<MetadataHashValue> {
    let (_, (directory, flags, path)) = locate(data, lookup, Purpose::Metadata)?;
    data.filesystem()
        .metadata_hash_at(directory, flags, path)
        .await
}

/// Whatever leads outside the projects counts as no link, because `realpath` asks about every
/// directory above them.
async fn readlink_at(data: &mut Data, (directory, path): (Handle, String)) -> FsResult<String> {
    let origin = origin_of(data, &directory)?;
    if paths::is_hidden(data.own_mut(), origin, &path) {
        return Err(ErrorCode::Invalid.into());
    }

    let (_, (directory, _, path)) = locate(
        data,
        (directory, PathFlags::empty(), path),
        Purpose::Metadata,
    )?;
    data.filesystem().readlink_at(directory, path).await
}

/// Returns the valid pass of a descriptor that is in a project.
fn pass_of(data: &mut Data, handle: &Handle) -> FsResult<Option<Arc<Pass>>> {
    let Some(Origin::Project(pass)) = origin_of(data, handle)? else {
        return Ok(None);
    };
    pass.check()?;
    Ok(Some(pass))
}

async fn read(
    data: &mut Data,
    (file, len, offset): (Handle, u64, u64),
) -> FsResult<(Vec<u8>, bool)> {
    pass_of(data, &file)?;
    data.filesystem().read(file, len, offset).await
}

fn reader(data: &mut Data, handle: Handle, offset: u64) -> FsResult<Resource<DynInputStream>> {
    let file = file_of(data, &handle)?;
    let pass = pass_of(data, &handle)?;

    let mut view = data.filesystem();
    let stream = view.read_via_stream(handle, offset)?;
    if let Some(pass) = pass {
        *view.table.get_mut(&stream)? = Box::new(ProjectReader { file, pass, offset });
    }
    Ok(stream)
}

async fn read_directory(
    data: &mut Data,
    (directory,): (Handle,),
) -> FsResult<Resource<DirectoryEntryStream>> {
    let is_in_project = pass_of(data, &directory)?.is_some();
    let stream = data.filesystem().read_directory(directory).await?;

    let listings = &mut data.own_mut::<Guest>().descriptors.project_listings;
    if is_in_project {
        listings.insert(stream.rep());
    } else {
        // The table reuses the ids of dropped streams.
        listings.remove(&stream.rep());
    }
    Ok(stream)
}

async fn read_entry(
    data: &mut Data,
    (stream,): (Resource<DirectoryEntryStream>,),
) -> FsResult<Option<DirectoryEntry>> {
    let id = stream.rep();
    let is_in_project = data
        .own::<Guest>()
        .descriptors
        .project_listings
        .contains(&id);
    loop {
        match data
            .filesystem()
            .read_directory_entry(Resource::new_borrow(id))
            .await?
        {
            Some(entry) if is_in_project && is_vcs_metadata(Path::new(&entry.name)) => {}
            entry => return Ok(entry),
        }
    }
}

fn writer(
    data: &mut Data,
    handle: Handle,
    offset: Option<u64>,
) -> FsResult<Resource<DynOutputStream>> {
    let file = file_of(data, &handle)?;
    let origin = origin_of(data, &handle)?;

    let mut view = data.filesystem();
    let stream = match offset {
        Some(offset) => view.write_via_stream(handle, offset)?,
        None => view.append_via_stream(handle)?,
    };
    if let Some(Origin::Scratch(scratch)) = origin {
        *view.table.get_mut(&stream)? = Box::new(ScratchWriter {
            file,
            scratch,
            offset,
        });
    }
    Ok(stream)
}

fn charge_growth(data: &mut Data, handle: &Handle, len: u64) -> FsResult<()> {
    if let Some(Origin::Scratch(scratch)) = origin_of(data, handle)? {
        scratch.charge_growth(&*file_of(data, handle)?, len)?;
    }
    Ok(())
}

async fn write(data: &mut Data, (file, bytes, offset): (Handle, Vec<u8>, u64)) -> FsResult<u64> {
    charge_growth(data, &file, offset.saturating_add(bytes.len() as u64))?;
    data.filesystem().write(file, bytes, offset).await
}

async fn set_size(data: &mut Data, (file, len): (Handle, u64)) -> FsResult<()> {
    charge_growth(data, &file, len)?;
    data.filesystem().set_size(file, len).await
}

/// Checks that a directory may get a new entry, and pays for one in the scratch directory.
fn admit_entry(
    data: &mut Data,
    directory: &Handle,
    path: &str,
    charge: fn(&Scratch) -> io::Result<()>,
) -> FsResult<()> {
    let origin = origin_of(data, directory)?;
    match paths::locate(
        data.own_mut(),
        origin,
        path,
        PathFlags::empty(),
        Purpose::Metadata,
    )? {
        Place::Granted => Ok(()),
        Place::Scratch(scratch) => Ok(charge(&scratch)?),
        Place::Project(_) => Err(ErrorCode::NotPermitted.into()),
    }
}

async fn create_directory_at(data: &mut Data, (directory, path): (Handle, String)) -> FsResult<()> {
    admit_entry(data, &directory, &path, Scratch::charge_directory)?;
    data.filesystem().create_directory_at(directory, path).await
}

async fn symlink_at(
    data: &mut Data,
    (directory, target, path): (Handle, String, String),
) -> FsResult<()> {
    admit_entry(data, &directory, &path, Scratch::charge_entry)?;
    data.filesystem().symlink_at(directory, target, path).await
}

async fn link_at(data: &mut Data, arguments: LinkArguments) -> FsResult<()> {
    let (from, _, _, to, new) = &arguments;
    admit_entry(data, to, new, Scratch::charge_entry)?;
    let guard = guard(data, &[from])?;
    filesystem::guarded_link_at(data, &guard, arguments).await
}

async fn rename_at(data: &mut Data, arguments: RenameArguments) -> FsResult<()> {
    let (from, _, to, _) = &arguments;
    let guard = guard(data, &[from, to])?;
    filesystem::guarded_rename_at(data, &guard, arguments).await
}

async fn unlink_file_at(data: &mut Data, arguments: (Handle, String)) -> FsResult<()> {
    let guard = guard(data, &[&arguments.0])?;
    filesystem::guarded_unlink_file_at(data, &guard, arguments).await
}

/// Only the directories of the manifest need one. A project cannot be changed, and the files in
/// the scratch directory are the tool's own.
fn guard(data: &mut Data, directories: &[&Handle]) -> FsResult<IsProtected> {
    for directory in directories {
        if origin_of(data, directory)?.is_none() {
            return Ok(access::guard(&data.own::<Guest>().identity));
        }
    }
    Ok(Arc::new(|_| false))
}
