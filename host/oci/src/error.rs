//! Transfer errors, classified by what the user can do about them.

use oci_client::errors::{DigestError, OciDistributionError};

/// Why a transfer failed. The text may quote the server, so escape it before printing.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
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
    System(#[from] std::io::Error),
}

impl Error {
    /// Classifies an error by its chain of causes, using `other` if none is recognized.
    pub(crate) fn classify(
        mut error: &(dyn std::error::Error + 'static),
        other: fn(String) -> Self,
    ) -> Self {
        loop {
            let io = error.downcast_ref::<std::io::Error>();
            if let Some(inner) = io.and_then(std::io::Error::get_ref) {
                error = inner;
            }
            if let Some(digest) = error.downcast_ref::<DigestError>() {
                return Self::Digest(digest.to_string());
            }
            let status = |error: &reqwest::Error| error.status().map(|status| status.as_u16());
            let status = match error.downcast_ref() {
                Some(
                    OciDistributionError::AuthenticationFailure(_)
                    | OciDistributionError::UnauthorizedError { .. },
                ) => Some(401),
                Some(OciDistributionError::ServerError { code, .. }) => Some(*code),
                Some(OciDistributionError::RequestError(error)) => status(error),
                _ => error.downcast_ref().and_then(status),
            };
            match (status, error.source()) {
                (Some(401 | 403), _) => return Self::Login,
                (Some(404), _) => return Self::NotFound,
                (_, Some(source)) => error = source,
                (_, None) => return other(error.to_string()),
            }
        }
    }
}

impl From<reqwest::Error> for Error {
    fn from(error: reqwest::Error) -> Self {
        Self::classify(&error, Self::Network)
    }
}

impl From<OciDistributionError> for Error {
    fn from(error: OciDistributionError) -> Self {
        Self::classify(&error, Self::Network)
    }
}
