//! A host and an archive in memory, which disturb one chosen call.

use std::cell::{Cell, RefCell, RefMut};
use std::collections::BTreeSet;
use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};

use apex_replica::ids::{AttachmentId, BufferId, Version};
use apex_replica::text::charset::Charset;
use apex_replica::text::edit;

use super::world::{Body, Versions, World};
use crate::apply::host::{BufferUpdate, Git, Host, NewFile, OpenBuffer, Survey};
use crate::error::{HistoryError, Result};
use crate::model::ids::VersionId;
use crate::model::paths::is_inside;
use crate::model::snapshot::Snapshot;
use crate::model::tree::Tree;
use crate::plan::archive::{Archive, Revision};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Fault {
    /// The call fails.
    Error,
    /// The call and all later ones fail, so nothing is cleaned up.
    Crash,
    /// Every file is saved with new contents just before the call, unless a lock is held.
    OutsideWrite,
}

#[derive(Default)]
pub(super) struct Memory {
    pub(super) world: RefCell<World>,
    pub(super) versions: Versions,
    /// The calls so far that could have failed.
    pub(super) calls: RefCell<Vec<&'static str>>,
    /// The contents of all files after an outside write.
    pub(super) written_outside: Cell<Option<BTreeSet<String>>>,
    /// With the index of its call.
    fault: Option<(usize, Fault)>,
    is_locked: Cell<bool>,
}

impl Memory {
    pub(super) fn new(world: World, fault: Option<(usize, Fault)>) -> Self {
        Self {
            world: world.into(),
            fault,
            ..Self::default()
        }
    }

    fn step(&self, call: &'static str) -> io::Result<RefMut<'_, World>> {
        let index = self.calls.borrow().len();
        self.calls.borrow_mut().push(call);

        let mut world = self.world.borrow_mut();
        match self.fault {
            Some((at, Fault::Error)) if index == at => return Err(ErrorKind::Other.into()),
            Some((at, Fault::Crash)) if index >= at => return Err(ErrorKind::Other.into()),
            Some((at, Fault::OutsideWrite)) if index == at && !self.is_locked.get() => {
                for name in Vec::from_iter(world.nodes.keys().cloned()) {
                    if let Ok(text) = world.read(&name) {
                        world.write(&name, text + "outside\n").unwrap();
                    }
                }
                self.written_outside.set(Some(world.files()));
            }
            _ => {}
        }
        Ok(world)
    }

    /// A real file system would follow a link, and every link here leads out of the project.
    fn change(&self, call: &'static str, path: &Path) -> io::Result<RefMut<'_, World>> {
        assert_eq!(self.canonical(path), path, "{call} follows a link");
        self.step(call)
    }
}

impl Host for Memory {
    fn root(&self) -> &Path {
        Path::new("/")
    }

    fn refresh(&self) -> Result<()> {
        Ok(self.step("refresh").map(drop)?)
    }

    fn buffer(&self, path: &Path) -> Result<Option<OpenBuffer>> {
        let world = self.step("buffer")?;
        Ok(world.buffers.get(name(path)).map(|buffer| OpenBuffer {
            id: buffer.id,
            name: name(path).into(),
            version: Version::default(),
            text: buffer.text.as_str().into(),
            charset: Charset::UTF_8,
            is_modified: buffer.text != buffer.base,
            saved_digest: Some(blake3::hash(buffer.base.as_bytes()).into()),
        }))
    }

    fn update_buffer(&self, open: &OpenBuffer, update: BufferUpdate) -> Result<()> {
        let mut text = open.text.clone();
        edit::apply(&mut text, &update.splices);

        let mut world = self.step("update_buffer")?;
        let buffer = world.buffers.get_mut(&open.name).unwrap();
        buffer.text = text.to_string();
        if let Some(base) = update.base {
            buffer.base = base.text.to_string();
        }
        Ok(())
    }

    fn reload_buffer(&self, id: BufferId) -> Result<()> {
        let World { buffers, nodes, .. } = &mut *self.step("reload_buffer")?;
        let (name, buffer) = buffers
            .iter_mut()
            .find(|(_, buffer)| buffer.id == id)
            .unwrap();
        if buffer.text == buffer.base
            && let Some(Body::File(text)) = nodes.get(name).map(|node| &node.body)
        {
            buffer.text.clone_from(text);
            buffer.base.clone_from(text);
        }
        Ok(())
    }

    fn open_files(&self) -> Result<BTreeSet<PathBuf>> {
        let world = self.step("open_files")?;
        Ok(world
            .buffers
            .keys()
            .map(|name| self.root().join(name))
            .collect())
    }

    fn note_changes(&self, _: Vec<PathBuf>) {}

    fn show_progress(&self, _: usize, _: usize) {}

    fn remove_leftovers(&self, _: &[PathBuf]) {}

    fn exists(&self, path: &Path) -> bool {
        self.world.borrow().body(name(path)).is_some()
    }

    fn is_directory(&self, path: &Path) -> bool {
        self.world.borrow().body(name(path)) == Some(&Body::Directory)
    }

    fn link_target(&self, path: &Path) -> Option<PathBuf> {
        match self.world.borrow().body(name(path))? {
            Body::Link(target) => Some(target.into()),
            Body::File(_) | Body::Directory => None,
        }
    }

    fn canonical(&self, path: &Path) -> PathBuf {
        let target = path.ancestors().find_map(|above| self.link_target(above));
        target.unwrap_or_else(|| path.into())
    }

    fn mode(&self, path: &Path) -> io::Result<u32> {
        Ok(self.step("mode")?.node(name(path))?.mode)
    }

    fn read(&self, path: &Path, _: u64) -> io::Result<Vec<u8>> {
        Ok(self.step("read")?.read(name(path))?.into())
    }

    fn with_lock(&self, _: &Path, work: &dyn Fn() -> Result<()>) -> Result<()> {
        self.step("with_lock")?;

        self.is_locked.set(true);
        let result = work();
        self.is_locked.set(false);
        result
    }

    fn write_all(
        &self,
        files: &[NewFile<'_>],
        check: &dyn Fn(usize) -> Result<()>,
    ) -> Vec<Result<()>> {
        let write = |index: usize, file: &NewFile<'_>| {
            check(index)?;

            let (name, text) = (
                name(file.path),
                String::from_utf8(file.bytes.into()).unwrap(),
            );
            if file.is_new {
                let mut world = self.change("write", parent(file.path))?;
                return Ok(world.create(name, Body::File(text), file.mode.unwrap_or(0o644))?);
            }
            let mut world = self.change("write", file.path)?;
            world.replace(name, text)?;
            let node = world.node(name)?;
            node.mode = file.mode.unwrap_or(node.mode);
            Ok(())
        };

        let files = files.iter().enumerate();
        let locked =
            |(index, file): (_, &NewFile<'_>)| self.with_lock(file.path, &|| write(index, file));
        files.map(locked).collect()
    }

    fn set_mode(&self, path: &Path, mode: u32) -> io::Result<()> {
        self.change("set_mode", path)?.node(name(path))?.mode = mode;
        Ok(())
    }

    fn remove_file(&self, path: &Path) -> io::Result<()> {
        assert!(!self.is_directory(path));
        self.change("remove_file", parent(path))?
            .nodes
            .remove(name(path))
            .unwrap();
        Ok(())
    }

    fn create_directories(&self, path: &Path) -> io::Result<()> {
        self.change("create_directories", path)?
            .create_directories(name(path))
    }

    fn remove_directory(&self, path: &Path) -> io::Result<()> {
        let mut world = self.change("remove_directory", parent(path))?;
        let has_entries = world.nodes.keys().any(|other| is_inside(other, name(path)));
        if has_entries || world.body(name(path)) != Some(&Body::Directory) {
            return Err(ErrorKind::DirectoryNotEmpty.into());
        }

        world.nodes.remove(name(path));
        Ok(())
    }

    fn create_link(&self, path: &Path, target: &Path) -> io::Result<()> {
        let link = Body::Link(target.to_str().unwrap().into());
        self.change("create_link", parent(path))?
            .create(name(path), link, 0o777)
    }

    fn check_rename(&self, _: &Path, _: &Path) -> Result<()> {
        Ok(())
    }

    fn rename(&self, from: &Path, to: &Path) -> Result<()> {
        assert_eq!(self.canonical(parent(from)), parent(from));
        let mut world = self.change("rename", parent(to))?;
        world
            .rename(name(from), name(to))
            .map_err(HistoryError::of_new_name)
    }

    fn is_attached(&self, _: AttachmentId) -> Result<bool> {
        unreachable!("only snapshots need it")
    }

    fn survey(&self, _: &Survey<'_>, _: &Tree) -> io::Result<Tree> {
        unreachable!("only snapshots need it")
    }

    fn staged_object(&self, _: &str) -> Option<&[u8]> {
        unreachable!("only snapshots need it")
    }

    fn read_objects(&self, objects: &[&[u8]]) -> Vec<io::Result<Vec<u8>>> {
        let read = |object: &&[u8]| self.step("git_object").map(|_| object.to_vec());
        objects.iter().map(read).collect()
    }

    fn has_switched(&self, _: &Path, _: [u64; 2]) -> bool {
        false
    }

    fn git(&self) -> Option<&dyn Git> {
        None
    }
}

impl Archive for Memory {
    fn versions(&self, ids: &[VersionId]) -> Vec<Result<Vec<u8>>> {
        let read = |id: &VersionId| {
            self.step("version")?;
            let (text, _) = self
                .versions
                .iter()
                .find(|(_, other)| *other == id)
                .unwrap();
            Ok(text.as_str().into())
        };
        ids.iter().map(read).collect()
    }

    fn git_objects(&self, objects: &[&[u8]]) -> Vec<Result<Vec<u8>>> {
        let all = self.read_objects(objects).into_iter();
        all.map(|bytes| Ok(bytes?)).collect()
    }

    fn revisions(&self, _: [&str; 2], _: [&Snapshot; 2]) -> Result<Vec<Revision>> {
        Ok(Vec::new())
    }

    fn present_name(&self, _: VersionId) -> Option<String> {
        None
    }
}

fn name(path: &Path) -> &str {
    path.to_str().unwrap().trim_start_matches('/')
}

fn parent(path: &Path) -> &Path {
    path.parent().unwrap()
}
