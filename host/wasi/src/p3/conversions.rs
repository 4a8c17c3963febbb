//! Converts the types of `wasi:filesystem` that differ between 0.2 and 0.3.
//!
//! Flags, advice and hashes have the same shape in both, so those of 0.2 serve as they are.

use wasmtime_wasi::p2::FsResult;
use wasmtime_wasi::p2::bindings::clocks::wall_clock::Datetime;
use wasmtime_wasi::p2::bindings::filesystem::types as old;
use wasmtime_wasi::p3::bindings::clocks::system_clock::Instant;
use wasmtime_wasi::p3::bindings::filesystem::types as new;

/// A result as the guest gets it.
pub(super) type Answer<T> = Result<T, new::ErrorCode>;

/// Separates the errors that the guest gets from those that trap it.
pub(super) fn answer<T>(result: FsResult<T>) -> wasmtime::Result<Answer<T>> {
    match result {
        Ok(value) => Ok(Ok(value)),
        Err(error) => Ok(Err(error_code(error.downcast()?))),
    }
}

pub(super) fn error_code(code: old::ErrorCode) -> new::ErrorCode {
    macro_rules! convert {
        ($($name:ident)*) => {
            match code {
                $(old::ErrorCode::$name => new::ErrorCode::$name,)*
                old::ErrorCode::WouldBlock => new::ErrorCode::Other(None),
            }
        };
    }
    convert! {
        Access Already BadDescriptor Busy Deadlock Quota Exist FileTooLarge IllegalByteSequence
        InProgress Interrupted Invalid Io IsDirectory Loop TooManyLinks MessageSize NameTooLong
        NoDevice NoEntry NoLock InsufficientMemory InsufficientSpace NotDirectory NotEmpty
        NotRecoverable Unsupported NoTty NoSuchDevice Overflow NotPermitted Pipe ReadOnly
        InvalidSeek TextFileBusy CrossDevice
    }
}

pub(super) const fn kind(kind: old::DescriptorType) -> new::DescriptorType {
    match kind {
        old::DescriptorType::Unknown => new::DescriptorType::Other(None),
        old::DescriptorType::BlockDevice => new::DescriptorType::BlockDevice,
        old::DescriptorType::CharacterDevice => new::DescriptorType::CharacterDevice,
        old::DescriptorType::Directory => new::DescriptorType::Directory,
        old::DescriptorType::Fifo => new::DescriptorType::Fifo,
        old::DescriptorType::SymbolicLink => new::DescriptorType::SymbolicLink,
        old::DescriptorType::RegularFile => new::DescriptorType::RegularFile,
        old::DescriptorType::Socket => new::DescriptorType::Socket,
    }
}

pub(super) fn entry(entry: old::DirectoryEntry) -> new::DirectoryEntry {
    new::DirectoryEntry {
        type_: kind(entry.type_),
        name: entry.name,
    }
}

pub(super) fn stat(stat: old::DescriptorStat) -> new::DescriptorStat {
    new::DescriptorStat {
        type_: kind(stat.type_),
        link_count: stat.link_count,
        size: stat.size,
        data_access_timestamp: stat.data_access_timestamp.and_then(instant),
        data_modification_timestamp: stat.data_modification_timestamp.and_then(instant),
        status_change_timestamp: stat.status_change_timestamp.and_then(instant),
    }
}

fn instant(time: Datetime) -> Option<Instant> {
    Some(Instant {
        seconds: time.seconds.try_into().ok()?,
        nanoseconds: time.nanoseconds,
    })
}

/// Fails for a time before 1970, which 0.2 cannot express.
pub(super) fn timestamp(time: new::NewTimestamp) -> FsResult<old::NewTimestamp> {
    Ok(match time {
        new::NewTimestamp::NoChange => old::NewTimestamp::NoChange,
        new::NewTimestamp::Now => old::NewTimestamp::Now,
        new::NewTimestamp::Timestamp(time) => old::NewTimestamp::Timestamp(Datetime {
            seconds: u64::try_from(time.seconds).map_err(|_| old::ErrorCode::Overflow)?,
            nanoseconds: time.nanoseconds,
        }),
    })
}
