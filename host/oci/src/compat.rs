//! Conversions from earlier releases. Nothing inside apex uses them.

use std::io;

use oci_client::errors::{DigestError, OciDistributionError};

use crate::Error;

impl From<OciDistributionError> for Error {
    fn from(error: OciDistributionError) -> Self {
        classify(&error)
    }
}

/// Classifies an error by its chain of causes.
fn classify(error: &(dyn std::error::Error + 'static)) -> Error {
    let error = match error.downcast_ref().and_then(io::Error::get_ref) {
        Some(inner) => inner,
        None => error,
    };
    if let Some(digest) = error.downcast_ref::<DigestError>() {
        return Error::Digest(digest.to_string());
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
        (Some(401 | 403), _) => Error::Login,
        (Some(404), _) => Error::NotFound,
        (_, Some(source)) => classify(source),
        (_, None) => Error::Network(error.to_string()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_registry_error_is_classified_by_its_status() {
        let of = |code| {
            Error::from(OciDistributionError::ServerError {
                code,
                url: String::new(),
                message: String::new(),
            })
        };
        assert!(matches!(of(403), Error::Login));
        assert!(matches!(of(404), Error::NotFound));
        assert!(matches!(of(500), Error::Network(_)));
    }
}
