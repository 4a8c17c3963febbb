//! The answers of macOS, from `sysctl(3)`, libproc and `acl(3)`.
//!
//! The libc crate lacks some of the structures, so they are read as bytes. The sizes and offsets
//! come from `<sys/sysctl.h>` and `<sys/proc_info.h>`, and are the same on arm64 and x86_64.

#![expect(unsafe_code, reason = "rustix does not wrap these calls")]

use std::ffi::{CStr, OsStr, c_char, c_int, c_void};
use std::fs::File;
use std::io;
use std::mem::offset_of;
use std::os::fd::{AsRawFd as _, BorrowedFd};
use std::os::macos::fs::MetadataExt as _;
use std::os::unix::ffi::OsStrExt as _;
use std::path::{Path, PathBuf};
use std::ptr::null_mut;

use libc::{CTL_KERN, KERN_PROC};
use rustix::process::{Pid, Signal};

use crate::status::{Status, contains};

/// How the path of a pty starts.
pub(crate) const PTY_PREFIX: &str = "/dev/ttys";
/// Extended attributes that the kernel maintains.
pub(crate) const COMPUTED_ATTRIBUTES: [&[u8]; 1] = [b"com.apple.provenance"];

/// The size of `struct kinfo_proc`. The offsets of its fields follow.
const KINFO_LEN: usize = 648;
const P_STAT: usize = 36;
const P_PID: usize = 40;
const P_SIGIGNORE: usize = 232;
const P_SIGCATCH: usize = 236;
const P_COMM: usize = 243;
const E_PPID: usize = 560;
const E_PGID: usize = 564;
const E_TDEV: usize = 572;
/// The size of `struct proc_fileinfo`, which precedes the vnode in a descriptor's description.
const FILEINFO_LEN: usize = 24;
const VIP_PATH: usize = offset_of!(libc::vnode_info_path, vip_path);
const PROC_PIDFDVNODEPATHINFO: c_int = 2;
const ACL_TYPE_EXTENDED: c_int = 0x100;
/// The most descriptors of a process that are listed.
const FD_COUNT_MAX: usize = 1 << 14;

// SAFETY: these are the signatures in <sys/acl.h>.
unsafe extern "C" {
    safe fn acl_get_fd_np(fd: c_int, kind: c_int) -> *mut c_void;
    fn acl_to_text(acl: *mut c_void, len: *mut isize) -> *mut c_char;
    fn acl_free(object: *mut c_void) -> c_int;
}

/// A process in the kernel's table.
#[derive(Clone, Debug)]
pub(crate) struct Entry(c_int);

impl Entry {
    pub(crate) const fn new(pid: u32) -> Self {
        Self(pid.cast_signed())
    }

    pub(crate) fn current() -> Self {
        Self::new(std::process::id())
    }

    pub(crate) fn all() -> Vec<Pid> {
        select(|_| true)
    }

    pub(crate) fn children(&self) -> Vec<Pid> {
        select(|info| int(info, E_PPID) == self.0)
    }

    pub(crate) fn status(&self) -> Option<Status> {
        let info = self.info()?;
        let ignored = int(&info, P_SIGIGNORE).cast_unsigned();
        Some(Status {
            pid: pid(self.0)?,
            name: text(&info[P_COMM..]).to_string_lossy().into_owned(),
            parent: pid(int(&info, E_PPID)),
            group: int(&info, E_PGID),
            // SAFETY: it takes no pointer. rustix's wrapper assumes that the result is never 0.
            session: pid(unsafe { libc::getsid(self.0) }),
            ignores_hang_up: contains(ignored.into(), Signal::HUP),
        })
    }

    pub(crate) fn is_running(&self) -> bool {
        self.info().is_some()
    }

    /// This kernel calls a process running even while all of its threads sleep.
    #[expect(clippy::unused_self, reason = "Linux has an answer")]
    pub(crate) const fn is_working(&self) -> bool {
        false
    }

    pub(crate) fn caught_signals(&self) -> Option<u128> {
        Some(int(&self.info()?, P_SIGCATCH).cast_unsigned().into())
    }

    pub(crate) fn terminal_device(&self) -> Option<u64> {
        int(&self.info()?, E_TDEV).try_into().ok()
    }

    pub(crate) fn program(&self) -> Option<PathBuf> {
        let path = fill(libc::PROC_PIDPATHINFO_MAXSIZE as usize, |buffer, len| {
            // SAFETY: the buffer has room for `len` bytes.
            unsafe { libc::proc_pidpath(self.0, buffer, len.cast_unsigned()) }
        });
        Some(text(&path.ok()?).into())
    }

    pub(crate) fn working_directory(&self) -> Option<PathBuf> {
        let len = size_of::<libc::proc_vnodepathinfo>();
        let info = self.describe(libc::PROC_PIDVNODEPATHINFO, len).ok()?;
        let path = text(info.get(VIP_PATH..)?);
        (!path.is_empty()).then(|| path.into())
    }

    pub(crate) fn open_file(&self, fd: i32) -> io::Result<PathBuf> {
        let len = FILEINFO_LEN + size_of::<libc::vnode_info_path>();
        let info = fill(len, |buffer, len| {
            // SAFETY: the buffer has room for `len` bytes.
            unsafe { libc::proc_pidfdinfo(self.0, fd, PROC_PIDFDVNODEPATHINFO, buffer, len) }
        })?;
        Ok(text(info.get(FILEINFO_LEN + VIP_PATH..).unwrap_or_default()).into())
    }

    pub(crate) fn open_files(&self) -> Vec<PathBuf> {
        let len = size_of::<libc::proc_fdinfo>();
        let list = self.describe(libc::PROC_PIDLISTFDS, len * FD_COUNT_MAX);
        let list = list.unwrap_or_default();
        let fds = list.chunks_exact(len).map(|info| int(info, 0));
        fds.flat_map(|fd| self.open_file(fd)).collect()
    }

    /// Returns the variables that the process started with, separated by zeros.
    pub(crate) fn environment(&self) -> Option<Vec<u8>> {
        // They follow the number of arguments, the program's path, padding and the arguments.
        let bytes = sysctl(&mut [CTL_KERN, libc::KERN_PROCARGS2, self.0])?;
        let words = bytes.get(4..)?.split_inclusive(|byte| *byte == 0);
        let arguments = words.skip(1).skip_while(|word| *word == [0]);
        let variables = arguments.skip(int(&bytes, 0).try_into().ok()?);
        Some(variables.flatten().copied().collect())
    }

    /// Returns the `kinfo_proc`, unless the process has exited.
    fn info(&self) -> Option<Vec<u8>> {
        let info = sysctl(&mut [CTL_KERN, KERN_PROC, libc::KERN_PROC_PID, self.0])?;
        (info.len() == KINFO_LEN && u32::from(info[P_STAT]) != libc::SZOMB).then_some(info)
    }

    fn describe(&self, flavor: c_int, len: usize) -> io::Result<Vec<u8>> {
        // SAFETY: the buffer has room for `len` bytes.
        fill(len, |buffer, len| unsafe {
            libc::proc_pidinfo(self.0, flavor, 0, buffer, len)
        })
    }
}

/// The attributes of a file that apex compares but does not set: its flags and its ACL.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct Flags(u32, Vec<u8>);

impl Flags {
    pub(crate) fn of(file: &File) -> io::Result<Self> {
        let kept = !(libc::UF_COMPRESSED | libc::UF_TRACKED);
        Ok(Self(file.metadata()?.st_flags() & kept, acl(file)?))
    }
}

pub(crate) fn hostname() -> Vec<u8> {
    let name = sysctl(&mut [CTL_KERN, libc::KERN_HOSTNAME]).unwrap_or_default();
    text(&name).as_bytes().to_vec()
}

pub(crate) const fn can_sync_file_system(_: &Path) -> bool {
    false
}

pub(crate) fn sync_file_system(_: &File) -> io::Result<()> {
    Err(io::ErrorKind::Unsupported.into())
}

pub(crate) fn path_of_file(file: &File) -> io::Result<PathBuf> {
    let path = rustix::fs::getpath(file)?.into_bytes();
    Ok(<std::ffi::OsString as std::os::unix::ffi::OsStringExt>::from_vec(path).into())
}

/// macOS has no such files.
pub(crate) const fn is_process_memory(_: &File) -> bool {
    false
}

/// macOS does not answer `SO_ACCEPTCONN`, but only a socket without a peer can listen again.
pub(crate) fn is_listening(socket: BorrowedFd<'_>) -> bool {
    rustix::net::listen(socket, libc::SOMAXCONN).is_ok()
}

fn acl(file: &File) -> io::Result<Vec<u8>> {
    let acl = acl_get_fd_np(file.as_raw_fd(), ACL_TYPE_EXTENDED);
    if acl.is_null() {
        let error = io::Error::last_os_error();
        return match error.raw_os_error() {
            Some(libc::ENOENT | libc::ENOTSUP | libc::EOPNOTSUPP) => Ok(Vec::new()),
            _ => Err(error),
        };
    }
    // SAFETY: the length is optional, the text ends in a zero, and each object is freed once.
    unsafe {
        let text = acl_to_text(acl, null_mut());
        acl_free(acl);
        if text.is_null() {
            return Err(io::Error::other("the ACL cannot be read"));
        }
        let bytes = CStr::from_ptr(text).to_bytes().to_vec();
        acl_free(text.cast());
        Ok(bytes)
    }
}

/// Returns the processes whose `kinfo_proc` passes a test.
fn select(is_wanted: impl Fn(&[u8]) -> bool) -> Vec<Pid> {
    let table = sysctl(&mut [CTL_KERN, KERN_PROC, libc::KERN_PROC_ALL]).unwrap_or_default();
    let wanted = table.chunks_exact(KINFO_LEN).filter(|it| is_wanted(it));
    wanted.filter_map(|info| pid(int(info, P_PID))).collect()
}

fn sysctl(name: &mut [c_int]) -> Option<Vec<u8>> {
    let count = name.len().try_into().ok()?;
    let mut read = |buffer: *mut u8, mut len: usize| {
        let name = name.as_mut_ptr();
        // SAFETY: the buffer has room for `len` bytes, or is null, which asks for the length.
        let code = unsafe { libc::sysctl(name, count, buffer.cast(), &raw mut len, null_mut(), 0) };
        (code == 0).then_some(len)
    };
    // The value can grow between the two calls.
    let len = read(null_mut(), 0)?;
    let mut bytes = vec![0; len + len / 2 + 64];
    let len = read(bytes.as_mut_ptr(), bytes.len())?;
    bytes.truncate(len);
    Some(bytes)
}

/// Gives a buffer to a function of libproc, which returns the length that it wrote, or 0.
fn fill(len: usize, call: impl FnOnce(*mut c_void, c_int) -> c_int) -> io::Result<Vec<u8>> {
    let mut bytes = vec![0_u8; len];
    let len = len.try_into().map_err(io::Error::other)?;
    match usize::try_from(call(bytes.as_mut_ptr().cast(), len)) {
        Ok(0) | Err(_) => return Err(io::Error::last_os_error()),
        Ok(len) => bytes.truncate(len),
    }
    Ok(bytes)
}

fn int(bytes: &[u8], offset: usize) -> c_int {
    c_int::from_ne_bytes(std::array::from_fn(|index| bytes[offset + index]))
}

fn text(bytes: &[u8]) -> &OsStr {
    OsStr::from_bytes(bytes.split(|byte| *byte == 0).next().unwrap_or_default())
}

fn pid(raw: c_int) -> Option<Pid> {
    Pid::from_raw(raw.max(0))
}
