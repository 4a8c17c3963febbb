//! The TCP port and its certificate.

use std::fmt::Display;
use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::path::Path;
use std::sync::Arc;

use apex_gateway_control::{Config, Tls};
use apex_sys::private;
use tokio::net::TcpListener;
use tokio_rustls::TlsAcceptor;
use tokio_rustls::rustls::pki_types::pem::PemObject as _;
use tokio_rustls::rustls::pki_types::{CertificateDer, PrivateKeyDer};
use tokio_rustls::rustls::{ServerConfig, crypto};

use crate::error::GatewayError;
use crate::site::Site;

const PEM_LEN_MAX: u64 = 1 << 20;

/// A bound port.
pub(crate) struct Listener {
    pub(crate) tcp: TcpListener,
    pub(crate) tls: Option<TlsAcceptor>,
    pub(crate) site: Site,
}

impl Listener {
    /// Binds the configured port, or else the previous one. Browsers keep unconfirmed edits and
    /// installed apps by port.
    pub(crate) async fn bind(
        config: &Config,
        warnings: &mut Vec<String>,
    ) -> Result<Self, GatewayError> {
        let (listen, file) = (&config.listen, config.directory.port());
        let address = listen.address.unwrap_or(IpAddr::V4(Ipv4Addr::LOCALHOST));
        if !address.is_loopback() && listen.tls.is_none() {
            return Err(GatewayError::NeedsTls(address));
        }
        let tls = listen.tls.as_ref().map(acceptor).transpose()?;
        // Reject a bad --url before anything listens.
        Site::new(listen, SocketAddr::new(address, 0))?;
        let previous = std::fs::read_to_string(&file).unwrap_or_default();
        let port = listen.port.or(previous.trim().parse().ok()).unwrap_or(0);
        let bind = async |port: u16| {
            let wanted = SocketAddr::new(address, port);
            TcpListener::bind(wanted)
                .await
                .map_err(|error| GatewayError::Bind(wanted, error))
        };
        let tcp = match bind(port).await {
            Err(_) if listen.port.is_none() && port != 0 => {
                warnings.push(format!(
                    "the previous port, {port}, is not available; pages at the old address, and \
                     their unconfirmed edits, need `apex web start --port {port}`"
                ));
                bind(0).await?
            }
            result => result?,
        };
        let bound = tcp.local_addr().map_err(GatewayError::System)?;
        private::replace(&file, &[format!("{}\n", bound.port()).as_bytes()])
            .map_err(GatewayError::file("write", &file))?;
        let site = Site::new(listen, bound)?;
        Ok(Self { tcp, tls, site })
    }
}

#[expect(
    deprecated,
    reason = "ring lacks post-quantum key exchange, but is already built"
)]
fn acceptor(Tls { cert, key }: &Tls) -> Result<TlsAcceptor, GatewayError> {
    let read = |path: &Path| {
        apex_sys::file::read_bounded(path, PEM_LEN_MAX).map_err(GatewayError::file("read", path))
    };
    let chain: Result<Vec<_>, _> = CertificateDer::pem_slice_iter(&read(cert)?).collect();
    let chain = chain.ok().filter(|chain| !chain.is_empty());
    let chain = chain.ok_or_else(|| unusable(cert, "it is not a certificate in PEM format"))?;
    let secret = PrivateKeyDer::from_pem_slice(&read(key)?)
        .map_err(|_| unusable(key, "it is not an unencrypted private key in PEM format"))?;
    let config = ServerConfig::builder_with_provider(Arc::new(crypto::ring::default_provider()))
        .with_safe_default_protocol_versions()
        .and_then(|config| config.with_no_client_auth().with_single_cert(chain, secret))
        .map_err(|error| unusable(cert, error))?;
    Ok(Arc::new(config).into())
}

fn unusable(path: &Path, reason: impl Display) -> GatewayError {
    GatewayError::Tls {
        path: path.into(),
        reason: reason.to_string(),
    }
}
