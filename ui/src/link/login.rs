//! Describes this process's environment to a daemon on the same machine.

use apex_core::protocol::v2::extension::Request;
use apex_core::protocol::v2::extension::shell::{Login, ShellRequest};

use crate::path::name_of;

/// Returns the request that carries the variables and the umask.
pub(crate) fn request() -> Request {
    let variables = std::env::vars_os().map(|(name, value)| (name_of(name), name_of(value)));
    Request::Shell(ShellRequest::Login(Login {
        variables: variables.collect(),
        umask: umask(),
    }))
}

/// The system call cannot read the mask without changing it for all threads.
fn umask() -> Option<u32> {
    let status = std::fs::read_to_string("/proc/self/status").ok()?;
    let mask = status
        .lines()
        .find_map(|line| line.strip_prefix("Umask:"))?;
    u32::from_str_radix(mask.trim(), 8).ok()
}
