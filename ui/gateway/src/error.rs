//! The reasons why a gateway cannot start or cannot carry out a request of `apex web`.

use std::io;
use std::net::{IpAddr, SocketAddr};
use std::path::{Path, PathBuf};

use crate::limits::CREDENTIAL_COUNT_MAX;

/// Each message is complete, because only its text reaches `apex web`.
#[derive(Debug, thiserror::Error)]
pub(crate) enum GatewayError {
    #[error("this session's gateway is already starting or running; try again")]
    Running,
    #[error(
        "cannot find the page's files; install apex again with Node.js and npm present, or in a \
         checkout use `cargo xtask run web start`"
    )]
    NoAssets,
    #[error("{0} is not a loopback address, so it requires TLS; add --cert FILE and --key FILE")]
    NeedsTls(IpAddr),
    #[error("browsers cannot open {0}; add --url https://NAME:PORT with this machine's name")]
    NeedsUrl(IpAddr),
    #[error(
        "invalid --url {0}: expected https://NAME[:PORT] without a path, or http:// for localhost"
    )]
    Url(String),
    #[error("cannot use {} for TLS: {reason}", path.display())]
    Tls { path: PathBuf, reason: String },
    #[error("cannot listen on {0}: {1}; choose another --address or --port")]
    Bind(SocketAddr, io::Error),
    #[error(
        "the limit of {CREDENTIAL_COUNT_MAX} links and logins is reached; remove some with \
         `apex web revoke`"
    )]
    TooManyCredentials,
    #[error("the running gateway is from another release; run `apex web stop` and start again")]
    UnknownRequest,
    #[error("cannot {doing} {}: {source}", path.display())]
    File {
        doing: &'static str,
        path: PathBuf,
        source: io::Error,
    },
    #[error("system error: {0}")]
    System(io::Error),
}

impl GatewayError {
    /// Returns a function that adds the failed operation and its file to an error.
    pub(crate) fn file(doing: &'static str, path: &Path) -> impl FnOnce(io::Error) -> Self {
        let path = path.to_owned();
        move |source| Self::File {
            doing,
            path,
            source,
        }
    }
}
