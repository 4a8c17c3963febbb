//! The metadata that saving must not change: owner, mode, ACLs and extended attributes.

use std::collections::BTreeMap;
use std::fs::{File, Metadata};
use std::io;
use std::os::unix::fs::{MetadataExt as _, fchown};

use rustix::fs::{self, XattrFlags};
use rustix::io::Errno;

use crate::kernel::{COMPUTED_ATTRIBUTES, Flags};

/// Linux's limit for an attribute's value and for the list of names, in bytes.
const XATTR_LEN_MAX: usize = 64 << 10;

/// A file's metadata at one moment.
#[derive(Debug)]
pub struct Attributes {
    metadata: Metadata,
    /// On Linux, includes the ACL and the security label.
    extended: BTreeMap<Vec<u8>, Vec<u8>>,
    flags: Flags,
}

impl Attributes {
    /// Reads a file's attributes.
    ///
    /// # Errors
    /// An extended attribute cannot be read.
    pub fn of(file: &File) -> io::Result<Self> {
        Ok(Self {
            metadata: file.metadata()?,
            extended: extended(file)?,
            flags: Flags::of(file)?,
        })
    }

    /// Gives a file exactly these attributes.
    ///
    /// # Errors
    /// One of them cannot be set. Others may have been changed.
    pub fn apply(&self, file: &File) -> io::Result<()> {
        let current = Self::of(file)?;
        let (uid, gid) = (self.metadata.uid(), self.metadata.gid());
        if (current.metadata.uid(), current.metadata.gid()) != (uid, gid) {
            fchown(file, Some(uid), Some(gid))?;
        }
        // A new file inherits its directory's default ACL, which the original may not have.
        for name in current.extended.keys() {
            if !self.extended.contains_key(name) {
                fs::fremovexattr(file, name.as_slice())?;
            }
        }
        for (name, value) in &self.extended {
            if current.extended.get(name) != Some(value) {
                fs::fsetxattr(file, name.as_slice(), value, XattrFlags::empty())?;
            }
        }
        // The mode comes last: without the ACL, its group bits would grant the ACL's mask.
        if file.metadata()?.mode() != self.metadata.mode() {
            file.set_permissions(self.metadata.permissions())?;
        }
        if current.flags != self.flags {
            return Err(io::Error::other("the inode flags differ"));
        }
        Ok(())
    }
}

/// Returns one extended attribute, if the file has it.
pub fn read_extended(file: &File, name: &str) -> io::Result<Option<Vec<u8>>> {
    Ok(extended(file)?.remove(name.as_bytes()))
}

/// Sets one extended attribute.
pub fn write_extended(file: &File, name: &str, value: &[u8]) -> io::Result<()> {
    Ok(fs::fsetxattr(file, name, value, XattrFlags::empty())?)
}

fn extended(file: &File) -> io::Result<BTreeMap<Vec<u8>, Vec<u8>>> {
    let mut scratch = vec![0_u8; XATTR_LEN_MAX + 1];
    let names = match fs::flistxattr(file, scratch.as_mut_slice()) {
        Ok(len) => scratch[..len].to_vec(),
        Err(Errno::NOTSUP | Errno::NOSYS) => Vec::new(),
        Err(error) => return Err(error.into()),
    };
    let mut all = BTreeMap::new();
    for name in names.split(|byte| *byte == 0) {
        if !name.is_empty() && !COMPUTED_ATTRIBUTES.contains(&name) {
            let len = fs::fgetxattr(file, name, scratch.as_mut_slice())?;
            // macOS returns the start of a longer resource fork instead of an error.
            if len > XATTR_LEN_MAX {
                return Err(Errno::RANGE.into());
            }
            all.insert(name.to_vec(), scratch[..len].to_vec());
        }
    }
    Ok(all)
}
