//! Transfer errors, classified by what the user can do about them.

use std::io::{self, ErrorKind};

use reqwest::StatusCode;

/// Why a transfer failed. The text may quote the server, so escape it before printing.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// The address is malformed or not allowed.
    #[error("invalid address: {0}")]
    Address(String),
    /// Docker's configuration is unusable.
    #[error("cannot use Docker's credentials: {0}; run `docker login` or `oras login` again")]
    Credentials(String),
    /// The server wants a login, or another one.
    #[error("the login is missing or was refused; run `docker login` or `oras login` first")]
    Login,
    /// The server has nothing at the address.
    #[error("it was not found; check the name and tag")]
    NotFound,
    /// The content differs from its digest.
    #[error("wrong digest ({0}); the server's copy is damaged or was replaced")]
    Digest(String),
    /// The content exceeds this many bytes.
    #[error("the download is larger than the limit of {} MiB", .0 >> 20)]
    TooLarge(u64),
    /// The connection ended or stalled.
    #[error("the download was interrupted ({0}); try again")]
    Interrupted(String),
    /// The content is something else.
    #[error("it is not a WebAssembly artifact: {0}")]
    NotWasm(String),
    /// Any other failure of the network or the server.
    #[error("{0}; check the address and the connection")]
    Network(String),
    /// The runtime could not start.
    #[error(transparent)]
    System(#[from] io::Error),
    /// The server or its token service is down, overloaded or silent.
    #[error("the server is unavailable ({0}); try again later")]
    Unavailable(String),
}

impl Error {
    /// Returns the error for an HTTP status that has a remedy of its own.
    pub(crate) fn of_status(status: StatusCode) -> Option<Self> {
        match status.as_u16() {
            401 | 403 => Some(Self::Login),
            404 => Some(Self::NotFound),
            408 | 429 | 500.. => Some(Self::Unavailable(status.to_string())),
            _ => None,
        }
    }
}

impl From<reqwest::Error> for Error {
    fn from(error: reqwest::Error) -> Self {
        if let Some(known) = error.status().and_then(Self::of_status) {
            return known;
        }
        let cause = root_cause(&error);
        let is_down = match cause.downcast_ref().map(io::Error::kind) {
            Some(ErrorKind::ConnectionRefused | ErrorKind::HostUnreachable) => true,
            // A server that accepts a connection and then drops it is down too.
            _ => error.is_timeout() || (error.is_request() && !error.is_connect()),
        };
        match error.url().filter(|_| is_down) {
            Some(url) => Self::Unavailable(format!("{}: {cause}", url.authority())),
            None if is_down => Self::Unavailable(cause.to_string()),
            None => Self::Network(cause.to_string()),
        }
    }
}

pub(crate) fn root_cause<'a>(
    error: &'a (dyn std::error::Error + 'static),
) -> &'a (dyn std::error::Error + 'static) {
    let inner = error.downcast_ref().and_then(io::Error::get_ref);
    match inner {
        Some(inner) => root_cause(inner),
        None => error.source().map_or(error, root_cause),
    }
}
