//! The metadata that saving must not change: owner, mode, ACLs and extended attributes.

use std::collections::BTreeMap;
use std::fs::{File, Metadata};
use std::io;
use std::os::unix::fs::{MetadataExt as _, fchown};

use rustix::fs::{self, IFlags, XattrFlags};
use rustix::io::Errno;

/// Linux's limit for an attribute's value and for the list of names, in bytes.
const XATTR_LEN_MAX: usize = 64 << 10;
/// Checksums that the kernel maintains. A copy would be wrong for the new contents.
const COMPUTED: [&[u8]; 2] = [b"security.ima", b"security.evm"];

/// A file's metadata at one moment.
#[derive(Debug)]
pub struct Attributes {
    metadata: Metadata,
    /// Includes the ACL and the security label.
    extended: BTreeMap<Vec<u8>, Vec<u8>>,
    flags: IFlags,
}

impl Attributes {
    /// Reads a file's attributes.
    ///
    /// # Errors
    /// An extended attribute cannot be read.
    pub fn of(file: &File) -> io::Result<Self> {
        let settable =
            IFlags::NODUMP | IFlags::NOATIME | IFlags::SYNC | IFlags::NOCOW | IFlags::COMPRESSED;
        Ok(Self {
            metadata: file.metadata()?,
            extended: extended(file)?,
            flags: fs::ioctl_getflags(file).map_or(IFlags::empty(), |flags| flags & settable),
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

/// Internal: returns one extended attribute, if the file has it.
#[doc(hidden)]
pub fn read_extended(file: &File, name: &str) -> io::Result<Option<Vec<u8>>> {
    Ok(extended(file)?.remove(name.as_bytes()))
}

/// Internal: sets one extended attribute.
#[doc(hidden)]
pub fn write_extended(file: &File, name: &str, value: &[u8]) -> io::Result<()> {
    Ok(fs::fsetxattr(file, name, value, XattrFlags::empty())?)
}

fn extended(file: &File) -> io::Result<BTreeMap<Vec<u8>, Vec<u8>>> {
    let mut scratch = vec![0_u8; XATTR_LEN_MAX];
    let names = match fs::flistxattr(file, scratch.as_mut_slice()) {
        Ok(len) => scratch[..len].to_vec(),
        Err(Errno::NOTSUP | Errno::NOSYS) => Vec::new(),
        Err(error) => return Err(error.into()),
    };
    let mut all = BTreeMap::new();
    for name in names.split(|byte| *byte == 0) {
        if !name.is_empty() && !COMPUTED.contains(&name) {
            let len = fs::fgetxattr(file, name, scratch.as_mut_slice())?;
            all.insert(name.to_vec(), scratch[..len].to_vec());
        }
    }
    Ok(all)
}
