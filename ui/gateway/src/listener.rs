//! The TCP port and its certificate.

use std::fmt::Display;
use std::io;
use std::net::{self, IpAddr, Ipv4Addr, SocketAddr};
use std::path::Path;
use std::sync::Arc;

use apex_gateway_control::{Config, Directory, Tls};
use apex_sys::private;
use tokio::net::TcpListener;
use tokio_rustls::TlsAcceptor;
use tokio_rustls::rustls::pki_types::pem::PemObject as _;
use tokio_rustls::rustls::pki_types::{CertificateDer, PrivateKeyDer};
use tokio_rustls::rustls::{ServerConfig, crypto};

use crate::error::GatewayError;
use crate::reservation::{Reservation, resume_listening};
use crate::site::Site;

const PEM_LEN_MAX: u64 = 1 << 20;

/// A bound port.
pub(crate) struct Listener {
    pub(crate) tcp: TcpListener,
    pub(crate) tls: Option<TlsAcceptor>,
    pub(crate) site: Site,
    /// Whether the port has been this user's ever since the previous gateway stopped.
    pub(crate) was_reserved: bool,
    /// Absent with a certificate, which tells the browser whose page it has.
    _reservation: Option<Reservation>,
}

impl Listener {
    /// Binds the configured port, or else the previous one. Browsers keep unconfirmed edits and
    /// installed apps by port.
    pub(crate) fn bind(config: &Config, warnings: &mut Vec<String>) -> Result<Self, GatewayError> {
        let (listen, file) = (&config.listen, config.directory.port());
        let address = listen.address.unwrap_or(IpAddr::V4(Ipv4Addr::LOCALHOST));
        if !address.is_loopback() && listen.tls.is_none() {
            return Err(GatewayError::NeedsTls(address));
        }
        let tls = listen.tls.as_ref().map(acceptor).transpose()?;
        // Reject a bad --url before anything listens.
        Site::new(listen, SocketAddr::new(address, 0))?;
        let port = listen
            .port
            .or(config.directory.previous_port())
            .unwrap_or(0);
        let reserved = reclaim(&config.directory, SocketAddr::new(address, port));
        let was_reserved = reserved.is_some();
        let bind = |port: u16| {
            let wanted = SocketAddr::new(address, port);
            bind_by_number(wanted).map_err(|error| GatewayError::Bind(wanted, error))
        };
        let tcp = match reserved.map_or_else(|| bind(port), Ok) {
            Err(_) if listen.port.is_none() && port != 0 => {
                warnings.push(format!(
                    "the previous port, {port}, is not available; pages at the old address, and \
                     their unconfirmed edits, need `apex web start --port {port}`"
                ));
                bind(0)?
            }
            result => result?,
        };
        let bound = tcp.local_addr().map_err(GatewayError::System)?;
        private::replace(&file, &[format!("{}\n", bound.port()).as_bytes()])
            .map_err(GatewayError::file("write", &file))?;
        let site = Site::new(listen, bound)?;

        let socket = config.directory.reservation(bound.port());
        let reservation = tls.is_none().then(|| Reservation::make(&tcp, &socket));
        let reservation = reservation.transpose();
        let tcp = tcp
            .set_nonblocking(true)
            .and_then(|()| TcpListener::from_std(tcp));
        Ok(Self {
            _reservation: reservation.map_err(GatewayError::file("create", &socket))?,
            tcp: tcp.map_err(GatewayError::System)?,
            tls,
            site,
            was_reserved,
        })
    }
}

/// Returns the listening socket of a stopped gateway, if it has this address. One with the same
/// port on another address is closed.
fn reclaim(directory: &Directory, address: SocketAddr) -> Option<net::TcpListener> {
    let socket = directory.reclaim(address.port())?;
    if socket.local_addr().ok()? != address {
        return None;
    }

    resume_listening(&socket).ok()?;
    Some(socket)
}

/// A socket that stops listening keeps its port only if it has asked for that very number.
fn bind_by_number(mut address: SocketAddr) -> io::Result<net::TcpListener> {
    if address.port() == 0 {
        address = net::TcpListener::bind(address)?.local_addr()?;
    }
    net::TcpListener::bind(address)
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
