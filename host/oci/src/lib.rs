//! Publishes and downloads tools through OCI registries and HTTPS.
//!
//! The functions block, and run in a short-lived process, never in the serving daemon.

mod error;

mod source;

mod http;

mod credentials;

mod client;

mod registry;

pub use error::Error;
pub use http::Transfer;
pub use source::Source;

use source::Kind;

/// A downloaded component.
#[derive(Debug)]
pub struct Download {
    /// Its bytes.
    pub bytes: Vec<u8>,
    /// Where it came from, including the manifest digest for a registry.
    pub source: Source,
}

/// Downloads a component and verifies the digests that the source and the registry give.
///
/// # Errors
/// See [`Error`].
pub fn download(source: &Source, transfer: Transfer<'_>) -> Result<Download, Error> {
    let (bytes, source) = match &source.0 {
        Kind::Registry(reference) => block_on(registry::pull(reference, transfer))?,
        Kind::Url(url) => (block_on(http::get(url, transfer))?, source.clone()),
    };
    Ok(Download { bytes, source })
}

/// Uploads a component as a Wasm OCI artifact, or a script as an artifact of apex. Returns the
/// destination with its digest.
///
/// # Errors
/// See [`Error`].
pub fn publish(destination: &Source, bytes: Vec<u8>) -> Result<Source, Error> {
    match &destination.0 {
        Kind::Registry(reference) if reference.digest().is_none() => {
            block_on(registry::push(reference, destination.name(), bytes))
        }
        _ => Err(Error::Address(
            "publish to oci://REGISTRY/REPOSITORY:TAG, without a digest".into(),
        )),
    }
}

#[expect(
    deprecated,
    reason = "ring is already linked; the alternative is a second library"
)]
fn block_on<T>(work: impl Future<Output = Result<T, Error>>) -> Result<T, Error> {
    // This fails only if a provider is already installed.
    drop(tokio_rustls::rustls::crypto::ring::default_provider().install_default());
    let mut builder = tokio::runtime::Builder::new_current_thread();
    builder.enable_all().build()?.block_on(work)
}
