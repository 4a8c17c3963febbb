//! A company's network: a proxy that alone knows the names, and its own certificates.

use std::io::{BufRead as _, BufReader, Read, Write};
use std::net::{SocketAddr, TcpListener, TcpStream};
use std::sync::Arc;

use apex_tests::harness::Home;
use tokio_rustls::rustls::crypto::ring;
use tokio_rustls::rustls::pki_types::pem::PemObject as _;
use tokio_rustls::rustls::pki_types::{CertificateDer, PrivateKeyDer};
use tokio_rustls::rustls::{ServerConfig, ServerConnection, StreamOwned};

use super::assert_has;
use crate::tools::hostile::probe::{Probe, open};

/// `me:pw` in Base64.
const LOGIN: &str = "proxy-authorization: Basic bWU6cHc=";

/// Starts a server that handles one connection after another.
pub(super) fn serve(handle: impl Fn(TcpStream) + Send + 'static) -> SocketAddr {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let address = listener.local_addr().unwrap();
    std::thread::spawn(move || listener.incoming().flatten().for_each(handle));
    address
}

fn read_head(stream: impl Read) -> Vec<String> {
    let lines = BufReader::new(stream).lines().map_while(Result::ok);
    lines.take_while(|line| !line.is_empty()).collect()
}

fn answer(mut stream: impl Write, head: &[String]) {
    let Some(first) = head.first() else { return };
    let login = if head.contains(&LOGIN.into()) {
        " with a login"
    } else {
        ""
    };
    let body = format!("{first}{login}");
    write!(
        stream,
        "HTTP/1.1 200 OK\r\nContent-Length: {}\r\n\r\n{body}",
        body.len()
    )
    .unwrap();
}

/// Answers a request with its first line.
pub(super) fn echo(mut stream: impl Read + Write) {
    let head = read_head(&mut stream);
    answer(stream, &head);
}

/// Starts a proxy that plays the servers behind it too. Their certificate is the file `cert`.
#[expect(deprecated, reason = "the daemon uses ring too")]
fn proxy(home: &Home) -> SocketAddr {
    let request = "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout key \
        -out cert -subj /CN=test -addext subjectAltName=DNS:api.corp.test \
        -addext basicConstraints=CA:FALSE";
    let mut openssl = home.program("openssl".as_ref(), &Vec::from_iter(request.split(' ')));
    assert!(openssl.output().unwrap().status.success());

    let certificate = CertificateDer::from_pem_file(home.files().join("cert")).unwrap();
    let key = PrivateKeyDer::from_pem_file(home.files().join("key")).unwrap();
    let config = ServerConfig::builder_with_provider(Arc::new(ring::default_provider()))
        .with_safe_default_protocol_versions()
        .unwrap()
        .with_no_client_auth()
        .with_single_cert(vec![certificate], key);
    let config = Arc::new(config.unwrap());

    serve(move |mut stream| {
        let head = read_head(&stream);
        if !head[0].starts_with("CONNECT") {
            answer(stream, &head);
        } else if head[0].contains("blocked") || !head.contains(&LOGIN.into()) {
            stream.write_all(b"HTTP/1.1 403 Forbidden\r\n\r\n").unwrap();
        } else {
            stream.write_all(b"HTTP/1.1 200 OK\r\n\r\n").unwrap();
            echo(StreamOwned::new(
                ServerConnection::new(Arc::clone(&config)).unwrap(),
                stream,
            ));
        }
    })
}

#[test]
fn requests_take_the_proxy_and_trust_the_certificates_of_the_system() {
    let home = Home::new();
    let url = format!("http://me:pw@{}", proxy(&home));
    let local = serve(echo);
    let _daemon = home.daemon_of(|daemon| {
        daemon
            .env("HTTP_PROXY", &url)
            .env("HTTPS_PROXY", &url)
            .env("NO_PROXY", "direct.corp.test");
        daemon.env("SSL_CERT_FILE", home.files().join("cert"));
    });
    open(&home);
    let scopes = ["*.corp.test:443", "*.corp.test:80", &local.to_string()];
    let wants = scopes.map(|scope| format!("{{ cap = 'net.connect', scope = '{scope}' }},"));
    let probe = Probe::start(&home, "Probe", &wants.concat());

    for (url, expected) in [
        ("https://api.corp.test/a?b", "[GET /a?b HTTP/1.1]"),
        (
            "http://api.corp.test?b",
            "[GET http://api.corp.test:80/?b HTTP/1.1 with a login]",
        ),
        (&format!("http://{local}/"), "[GET / HTTP/1.1]"),
        ("https://other.corp.test/", "not valid for name"),
        (
            "https://blocked.corp.test/",
            "the proxy 127.0.0.1 failed: it answered 403",
        ),
        ("https://direct.corp.test/", "cannot be resolved"),
        ("https://corp.test/", "lacks the permission"),
    ] {
        let body = format!(
            "try {{ return `[${{await (await fetch('{url}')).text()}}]`; }}
            catch (error) {{ return error.message; }}"
        );
        assert_has(&probe.eval(&body), expected);
    }
}

#[test]
fn requests_take_a_socks_proxy() {
    let proxy = serve(|mut stream| {
        let mut exchange = |expected: &[u8], reply: &[u8]| {
            let mut found = vec![0; expected.len()];
            stream.read_exact(&mut found).unwrap();
            assert_eq!(found, expected);
            stream.write_all(reply).unwrap();
        };
        exchange(b"\x05\x01\x02", b"\x05\x02");
        exchange(b"\x01\x02me\x02pw", b"\x01\0");
        exchange(
            b"\x05\x01\0\x03\x0dapi.corp.test\0\x50",
            b"\x05\0\0\x01\0\0\0\0\0\0",
        );
        echo(stream);
    });
    let home = Home::new();
    let _daemon = home.daemon_of(|daemon| {
        daemon.env("ALL_PROXY", format!("socks5h://me:pw@{proxy}"));
    });
    open(&home);

    let wants = "{ cap = 'net.connect', scope = 'api.corp.test:80' }";
    let probe = Probe::start(&home, "Probe", wants);
    let answer = probe.eval("return await (await fetch('http://api.corp.test/a')).text();");
    assert_eq!(answer.trim(), "GET /a HTTP/1.1");
}
