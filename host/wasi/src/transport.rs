//! Opens the connection for an HTTP request: TCP, a proxy's tunnel, and TLS.

use std::io;
use std::sync::{Arc, LazyLock};

use hyper::header::{HOST, PROXY_AUTHORIZATION};
use hyper::{HeaderMap, Request, Uri};
use hyper_util::client::legacy::connect::HttpConnector;
use hyper_util::client::legacy::connect::proxy::{SocksV4, SocksV5};
use hyper_util::client::proxy::matcher::Intercept;
use hyper_util::rt::TokioIo;
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::TcpStream;
use tokio_rustls::TlsConnector;
use tokio_rustls::rustls::crypto::ring;
use tokio_rustls::rustls::pki_types::ServerName;
use tokio_rustls::rustls::{ClientConfig, RootCertStore};
use tower_service::Service as _;
use wasmtime_wasi::runtime::spawn;
use wasmtime_wasi_http::Error;

use crate::route::{Route, Server};

const SOCKS_PORT: u16 = 1080;

pub(crate) trait Duplex: AsyncRead + AsyncWrite + Send + Unpin {}

impl<T: AsyncRead + AsyncWrite + Send + Unpin> Duplex for T {}

pub(crate) type Connection = Box<dyn Duplex>;

/// Connects to a server. Without TLS, an HTTP proxy answers in its place.
pub(crate) async fn connect(server: &Server, route: &Route) -> Result<Connection, Error> {
    let connection = match route {
        Route::Direct(addresses) => {
            let stream = TcpStream::connect(&addresses[..]).await;
            Box::new(stream.map_err(Error::Connect)?)
        }
        Route::Proxy(proxy) => through(proxy, server).await.map_err(blame(proxy))?,
        Route::Socks(proxy) => through_socks(proxy, server).await.map_err(blame(proxy))?,
    };
    secure(server, connection).await.map_err(Error::Tls)
}

fn blame(proxy: &Intercept) -> impl Fn(io::Error) -> Error {
    let name = proxy.uri().host().unwrap_or_default();
    move |why| {
        Error::InternalError(Some(format!(
            "the proxy {name} failed: {why}; check the daemon's *_proxy variables"
        )))
    }
}

pub(crate) fn authorize(headers: &mut HeaderMap, proxy: &Intercept) {
    if let Some(login) = proxy.basic_auth() {
        headers.insert(PROXY_AUTHORIZATION, login.clone());
    }
}

async fn through(proxy: &Intercept, server: &Server) -> io::Result<Connection> {
    let relay = Server::of(proxy.uri()).ok_or(io::ErrorKind::InvalidInput)?;
    let stream = TcpStream::connect((relay.host.as_str(), relay.port)).await?;
    let connection = secure(&relay, Box::new(stream)).await?;
    if !server.is_tls {
        return Ok(connection);
    }

    let head = Request::connect(server.authority()).header(HOST, server.authority());
    let mut request = head.body(String::new()).map_err(io::Error::other)?;
    authorize(request.headers_mut(), proxy);
    tunnel(connection, request).await
}

/// The proxy resolves the server's name, except in version 4 of the protocol, which cannot.
async fn through_socks(proxy: &Intercept, server: &Server) -> io::Result<Connection> {
    let uri = |authority: String| Uri::try_from(format!("http://{authority}"));
    let (host, port) = (proxy.uri().host(), proxy.uri().port_u16());
    let relay = format!(
        "{}:{}",
        host.unwrap_or_default(),
        port.unwrap_or(SOCKS_PORT)
    );
    let relay = uri(relay).map_err(io::Error::other)?;
    let target = uri(server.authority()).map_err(io::Error::other)?;

    let stream = if let Some(scheme @ ("socks4" | "socks4a")) = proxy.uri().scheme_str() {
        let mut socks = SocksV4::new(relay, HttpConnector::new()).local_dns(scheme == "socks4");
        socks.call(target).await.map_err(io::Error::other)?
    } else {
        let mut socks = SocksV5::new(relay, HttpConnector::new());
        if let Some((user, password)) = proxy.raw_auth() {
            socks = socks.with_auth(user.into(), password.into());
        }
        socks.call(target).await.map_err(io::Error::other)?
    };
    Ok(Box::new(stream.into_inner()))
}

async fn tunnel(connection: Connection, request: Request<String>) -> io::Result<Connection> {
    let handshake = hyper::client::conn::http1::handshake(TokioIo::new(connection));
    let (mut sender, driver) = handshake.await.map_err(io::Error::other)?;
    let _driver = spawn(driver.with_upgrades());

    let response = sender
        .send_request(request)
        .await
        .map_err(io::Error::other)?;
    if !response.status().is_success() {
        return Err(io::Error::other(format!(
            "it answered {}",
            response.status()
        )));
    }
    let tunnel = hyper::upgrade::on(response)
        .await
        .map_err(io::Error::other)?;
    Ok(Box::new(TokioIo::new(tunnel)))
}

/// Adds TLS if the server has it.
async fn secure(server: &Server, connection: Connection) -> io::Result<Connection> {
    static CONFIG: LazyLock<Arc<ClientConfig>> = LazyLock::new(|| Arc::new(tls_config()));

    if !server.is_tls {
        return Ok(connection);
    }
    let name = ServerName::try_from(server.host.clone()).map_err(io::Error::other)?;
    let connector = TlsConnector::from(Arc::clone(&CONFIG));
    Ok(Box::new(connector.connect(name, connection).await?))
}

/// Trusts the system's certificates, and those of browsers, because a container may have none.
#[expect(
    deprecated,
    reason = "ring lacks key exchanges that no server demands; the other library builds for minutes"
)]
fn tls_config() -> ClientConfig {
    let mut roots = RootCertStore::from_iter(webpki_roots::TLS_SERVER_ROOTS.iter().cloned());
    roots.add_parsable_certificates(rustls_native_certs::load_native_certs().certs);

    ClientConfig::builder_with_provider(Arc::new(ring::default_provider()))
        .with_safe_default_protocol_versions()
        .expect("ring has what both versions of TLS need")
        .with_root_certificates(roots)
        .with_no_client_auth()
}
