//! Unix sockets: addresses and descriptor passing.

use std::ffi::OsStr;
use std::io::{self, IoSlice, IoSliceMut};
use std::mem::MaybeUninit;
use std::os::fd::{AsFd, BorrowedFd, OwnedFd};
#[cfg(target_os = "linux")]
use std::os::linux::net::SocketAddrExt as _;
use std::os::unix::ffi::OsStrExt as _;
use std::os::unix::net::SocketAddr;
use std::path::{Path, PathBuf};

use rustix::io::{FdFlags, fcntl_setfd};
use rustix::net::{
    RecvAncillaryBuffer, RecvAncillaryMessage, SendAncillaryBuffer, SendAncillaryMessage, recvmsg,
    sendmsg,
};

use crate::{kernel, layer};

/// The longest path in a socket address, in bytes, without the final zero.
pub const PATH_LEN_MAX: usize = layer::SOCKET_PATH_LEN_MAX;

/// Parses a path, or `@` and a name in Linux's abstract namespace.
///
/// # Errors
/// It does not fit a socket address.
pub fn address(text: &OsStr) -> io::Result<SocketAddr> {
    match text.as_bytes().strip_prefix(b"@") {
        #[cfg(target_os = "linux")]
        Some(name) => SocketAddr::from_abstract_name(name),
        #[cfg(not(target_os = "linux"))]
        Some(_) => Err(io::ErrorKind::Unsupported.into()),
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
    layer::with_short_path(directory, name, open)
}

/// Returns whether a socket accepts connections.
pub fn is_listening(socket: impl AsFd) -> bool {
    kernel::is_listening(socket.as_fd())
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
    sendmsg(socket, &data, &mut control, layer::SEND_FLAGS)?;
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
        recvmsg(&socket, data, &mut control, layer::RECEIVE_FLAGS)
    })?;
    let Some(RecvAncillaryMessage::ScmRights(fds)) = control.drain().next() else {
        return Err(io::ErrorKind::UnexpectedEof.into());
    };
    let fds: Vec<OwnedFd> = fds.take(N).collect();
    if layer::IS_PORTABLE {
        for fd in &fds {
            fcntl_setfd(fd, FdFlags::CLOEXEC)?;
        }
    }
    fds.try_into().or(Err(io::ErrorKind::InvalidData.into()))
}

#[cfg(test)]
mod tests {
    use std::fs::File;
    use std::os::unix::fs::FileExt as _;
    use std::os::unix::net::{UnixListener, UnixStream};

    use super::*;

    #[test]
    fn a_socket_works_at_a_path_that_fits_no_address() {
        let dir = crate::testing::TempDir::new();
        let socket = dir.join("d".repeat(PATH_LEN_MAX)).join("s");
        std::fs::create_dir(socket.parent().unwrap()).unwrap();
        let listener = with_short_path(&socket, UnixListener::bind).unwrap();
        let stream = with_short_path(&socket, UnixStream::connect).unwrap();
        assert!(socket.exists() && is_listening(listener) && !is_listening(stream));
    }

    #[test]
    fn a_descriptor_arrives_with_its_bytes() {
        let (sender, receiver) = UnixStream::pair().unwrap();
        let (file, mut bytes) = (crate::file::anonymous("test").unwrap(), [0; 2]);
        send_descriptors(sender, b"hi", &[file.as_fd()]).unwrap();
        let [received] = receive_descriptors(&receiver, &mut bytes).unwrap();
        assert_eq!(rustix::io::fcntl_getfd(&received), Ok(FdFlags::CLOEXEC));
        File::from(received).write_all_at(&bytes, 0).unwrap();
        assert_eq!(io::read_to_string(file).unwrap(), "hi");
        let error = receive_descriptors::<1>(&receiver, &mut bytes).unwrap_err();
        assert_eq!(error.kind(), io::ErrorKind::UnexpectedEof);
    }
}
