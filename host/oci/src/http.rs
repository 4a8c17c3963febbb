//! Downloads with a size limit, timeouts and progress reports.

use std::time::Duration;

use futures_util::{Stream, StreamExt as _};
use reqwest::{ClientBuilder, RequestBuilder, Response, Url};

use crate::error::{Error, root_cause};

const CONNECT_TIMEOUT: Duration = Duration::from_secs(10);
pub(crate) const READ_TIMEOUT: Duration = Duration::from_secs(30);
const USER_AGENT: &str = concat!("apex/", env!("CARGO_PKG_VERSION"));

/// The limit and the observer of a download.
#[expect(missing_debug_implementations, reason = "it holds a closure")]
pub struct Transfer<'a> {
    /// The largest accepted size in bytes.
    pub len_max: u64,
    /// Receives the number of bytes so far, and the total if it is known.
    pub progress: &'a mut dyn FnMut(u64, Option<u64>),
}

impl Transfer<'_> {
    pub(crate) fn check(&self, len: u64) -> Result<(), Error> {
        if len > self.len_max {
            return Err(Error::TooLarge(self.len_max));
        }
        Ok(())
    }

    pub(crate) async fn collect<B: AsRef<[u8]>, E: std::error::Error + 'static>(
        self,
        total: Option<u64>,
        stream: impl Stream<Item = Result<B, E>>,
    ) -> Result<Vec<u8>, Error> {
        self.check(total.unwrap_or(0))?;
        let mut stream = std::pin::pin!(stream);
        let mut bytes = Vec::new();
        while let Some(chunk) = stream.next().await {
            let chunk =
                chunk.map_err(|error| Error::Interrupted(root_cause(&error).to_string()))?;
            bytes.extend_from_slice(chunk.as_ref());
            self.check(bytes.len() as u64)?;
            (self.progress)(bytes.len() as u64, total);
        }
        Ok(bytes)
    }

    pub(crate) async fn receive(self, response: Response) -> Result<Vec<u8>, Error> {
        self.collect(response.content_length(), response.bytes_stream())
            .await
    }
}

pub(crate) fn builder() -> ClientBuilder {
    ClientBuilder::new()
        .connect_timeout(CONNECT_TIMEOUT)
        .read_timeout(READ_TIMEOUT)
        .user_agent(USER_AGENT)
}

/// Starts a GET request that cannot be redirected from HTTPS to HTTP.
pub(crate) fn request(url: &str) -> Result<RequestBuilder, Error> {
    let builder = builder().https_only(url.starts_with("https:"));
    Ok(builder.build()?.get(url))
}

pub(crate) async fn get(url: &Url, transfer: Transfer<'_>) -> Result<Vec<u8>, Error> {
    let response = request(url.as_str())?.send().await?.error_for_status();
    let response = response.map_err(|error| match error.into() {
        Error::Login => Error::Network("access was denied, and only oci:// can log in".into()),
        error => error,
    })?;
    transfer.receive(response).await
}
