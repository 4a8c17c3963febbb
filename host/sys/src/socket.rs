//! Unix sockets: addresses and descriptor passing.

use std::ffi::OsStr;
use std::fs::File;
use std::io::{self, IoSlice, IoSliceMut};
use std::mem::MaybeUninit;
use std::os::fd::{AsFd, AsRawFd as _, BorrowedFd, OwnedFd};
use std::os::linux::net::SocketAddrExt as _;
use std::os::unix::ffi::OsStrExt as _;
use std::os::unix::net::SocketAddr;
use std::path::{Path, PathBuf};

use rustix::net::{
    RecvAncillaryBuffer, RecvAncillaryMessage, RecvFlags, SendAncillaryBuffer,
    SendAncillaryMessage, SendFlags, recvmsg, sendmsg,
};

use crate::process::Process;

/// The longest path in a socket address, in bytes, without the final zero.
pub const PATH_LEN_MAX: usize = 107;

/// Parses a path, or `@` and a name in the abstract namespace.
///
/// # Errors
/// It does not fit a socket address.
pub fn address(text: &OsStr) -> io::Result<SocketAddr> {
    match text.as_bytes().strip_prefix(b"@") {
        Some(name) => SocketAddr::from_abstract_name(name),
        None => SocketAddr::from_pathname(text),
    }
}

/// Calls `open` with an alias of `socket` that fits a socket address, however long the path is.
///
/// # Errors
/// The socket's directory cannot be opened, or `open` fails.
pub fn with_short_path<T>(
    socket: &Path,
    open: impl FnOnce(PathBuf) -> io::Result<T>,
) -> io::Result<T> {
    let parts = socket.parent().zip(socket.file_name());
    let (directory, name) = parts.ok_or(io::ErrorKind::InvalidInput)?;
    let directory = File::open(directory)?;
    let alias = Process::current().descriptor(directory.as_raw_fd());
    open(alias.join(name))
}

/// Sends a few bytes together with open descriptors.
///
/// # Errors
/// The peer has closed the socket, or the socket would block.
pub fn send_descriptors(socket: impl AsFd, bytes: &[u8], fds: &[BorrowedFd<'_>]) -> io::Result<()> {
    let mut space = vec![MaybeUninit::uninit(); rustix::cmsg_space!(ScmRights(fds.len()))];
    let mut control = SendAncillaryBuffer::new(&mut space);
    control.push(SendAncillaryMessage::ScmRights(fds));
    let data = [IoSlice::new(bytes)];
    sendmsg(socket, &data, &mut control, SendFlags::NOSIGNAL)?;
    Ok(())
}

/// Receives a message from [`send_descriptors`]. Child processes do not inherit the descriptors.
///
/// # Errors
/// Reading fails, or the message has fewer than `N` descriptors.
pub fn receive_descriptors<const N: usize>(
    socket: impl AsFd,
    bytes: &mut [u8],
) -> io::Result<[OwnedFd; N]> {
    let mut space = vec![MaybeUninit::uninit(); rustix::cmsg_space!(ScmRights(N))];
    let mut control = RecvAncillaryBuffer::new(&mut space);
    rustix::io::retry_on_intr(|| {
        let data = &mut [IoSliceMut::new(bytes)];
        recvmsg(&socket, data, &mut control, RecvFlags::CMSG_CLOEXEC)
    })?;
    let Some(RecvAncillaryMessage::ScmRights(fds)) = control.drain().next() else {
        return Err(io::ErrorKind::UnexpectedEof.into());
    };
    let fds: Vec<OwnedFd> = fds.take(N).collect();
    fds.try_into().or(Err(io::ErrorKind::InvalidData.into()))
}

#[cfg(test)]
mod tests {
    use std::os::unix::fs::FileExt as _;
    use std::os::unix::net::UnixStream;

    use super::*;

    #[test]
    fn a_descriptor_arrives_with_its_bytes() {
        let (sender, receiver) = UnixStream::pair().unwrap();
        let (file, mut bytes) = (crate::file::anonymous("test").unwrap(), [0; 2]);
        send_descriptors(sender, b"hi", &[file.as_fd()]).unwrap();
        let [received] = receive_descriptors(&receiver, &mut bytes).unwrap();
        File::from(received).write_all_at(&bytes, 0).unwrap();
        assert_eq!(io::read_to_string(file).unwrap(), "hi");
        let error = receive_descriptors::<1>(&receiver, &mut bytes).unwrap_err();
        assert_eq!(error.kind(), io::ErrorKind::UnexpectedEof);
    }
}
