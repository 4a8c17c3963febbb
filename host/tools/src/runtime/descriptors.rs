//! The files and directories that an instance has open through WASI, in projects and in its scratch
//! directory. Those under a path in its manifest are left to wasmtime.

use std::collections::BTreeSet;
use std::fs::File;
use std::io;
use std::path::PathBuf;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Weak};

use apex_daemon::project::protection::Protections;
use rustix::io::Errno;

use super::scratch::{Allowance, Scratch};
use crate::permissions::live::Permissions;

/// Open files count against the daemon's own limit.
const OPEN_COUNT_MAX: usize = 126;
/// `/` and `/tmp`, which are always open.
const PREOPEN_COUNT: usize = 2;

#[derive(Clone, Debug)]
pub(super) enum Origin {
    /// The guest's `/`.
    Root,
    /// The guest's `/tmp`.
    Tmp(Arc<Scratch>),
    Scratch(Arc<Scratch>),
    Project(Arc<Pass>),
}

/// The permission to keep reading an open file or directory.
#[derive(Debug)]
pub(super) struct Pass {
    /// The path with all links resolved.
    pub(super) path: PathBuf,
    permissions: Permissions,
    is_valid: AtomicBool,
}

impl Pass {
    pub(super) const fn new(path: PathBuf, permissions: Permissions) -> Self {
        Self {
            path,
            permissions,
            is_valid: AtomicBool::new(true),
        }
    }

    pub(super) fn set_valid(&self, is_valid: bool) {
        self.is_valid.store(is_valid, Ordering::Relaxed);
    }

    pub(super) fn check(&self) -> io::Result<()> {
        if !self.is_valid.load(Ordering::Relaxed) || self.permissions.is_revoked() {
            return Err(Errno::ACCESS.into());
        }
        Ok(())
    }
}

/// The results of one call's checks. Without them, a walk would read the trust file and ask the
/// session for each file.
#[derive(Debug, Default)]
pub(super) struct Findings {
    /// Canonical directories that the tool may read.
    pub(super) readable: BTreeSet<PathBuf>,
    /// Canonical directories in projects whose files the user has opened to the tool.
    pub(super) consented: BTreeSet<PathBuf>,
    /// The roots of some open projects.
    pub(super) open_roots: Vec<PathBuf>,
    pub(super) protections: Option<Protections>,
}

#[derive(Debug, Default)]
pub(super) struct Descriptors {
    pub(super) findings: Findings,
    pub(super) allowance: Option<Allowance>,
    scratch: Option<Arc<Scratch>>,
    /// A stream can outlive its descriptor, so these go by the file that both share.
    open: Vec<(Weak<File>, Origin)>,
    /// The host's `/` in the resource table. The guest never gets a handle to it.
    pub(super) host_root: Option<u32>,
    /// The streams of entries in the resource table that list a project's directory.
    pub(super) project_listings: BTreeSet<u32>,
}

impl Descriptors {
    /// Creates the scratch directory on first use.
    pub(super) fn scratch(&mut self) -> io::Result<Arc<Scratch>> {
        if let Some(allowance) = self.allowance.take() {
            self.scratch = Some(Arc::new(Scratch::create(&allowance)?));
        }
        Ok(self.scratch.clone().ok_or(Errno::NOENT)?)
    }

    pub(super) fn check_room(&mut self) -> io::Result<()> {
        self.open.retain(|(file, _)| file.strong_count() > 0);
        if self.open.len() >= OPEN_COUNT_MAX + PREOPEN_COUNT {
            return Err(io::Error::other(format!(
                "at most {OPEN_COUNT_MAX} files can be open; close some"
            )));
        }
        Ok(())
    }

    pub(super) fn add(&mut self, file: &Arc<File>, origin: Origin) {
        if let Origin::Scratch(scratch) = &origin {
            scratch.note_open(file);
        }
        self.open.push((Arc::downgrade(file), origin));
    }

    pub(super) fn origin(&self, file: &Arc<File>) -> Option<Origin> {
        let (_, origin) = self
            .open
            .iter()
            .find(|(open, _)| open.as_ptr() == Arc::as_ptr(file))?;
        Some(origin.clone())
    }

    pub(super) fn passes(&self) -> Vec<Arc<Pass>> {
        let passes = self.open.iter().filter_map(|(file, origin)| match origin {
            Origin::Project(pass) if file.strong_count() > 0 => Some(Arc::clone(pass)),
            _ => None,
        });
        passes.collect()
    }
}
