//! Describes this process's environment to a daemon on the same machine.

use apex_replica::protocol::request::Request;
use apex_replica::protocol::shell::Login;
use apex_sys::process::{Descendants, Process};

use crate::path::name_of;

/// Returns the request that carries the variables and the umask.
pub fn request() -> Request {
    Request::Login(of_process())
}

/// Returns the variables and the umask.
pub fn of_process() -> Login {
    let variables = std::env::vars_os()
        .filter(|(name, _)| name != Descendants::MARK)
        .map(|(name, value)| (name_of(name), name_of(value)));
    Login {
        variables: variables.collect(),
        umask: Process::current().umask(),
    }
}
