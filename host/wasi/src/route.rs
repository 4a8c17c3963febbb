//! Decides whether an HTTP request may leave, and whether through the system's proxy.

use std::net::{IpAddr, SocketAddr};
use std::sync::LazyLock;

use hyper::Uri;
use hyper::http::uri::Scheme;
use hyper_util::client::proxy::matcher::{Intercept, Matcher};
use wasmtime_wasi_http::Error;

use crate::network::{Endpoint, is_domain, look_up};

/// The domains that are reserved or commonly used for private networks.
const PRIVATE_DOMAINS: [&str; 6] = [
    ".localhost",
    ".localdomain",
    ".local",
    ".internal",
    ".lan",
    ".arpa",
];

const INVALID_PROXY: &str = "https_proxy, http_proxy or all_proxy is not the address of an HTTP, \
    HTTPS or SOCKS proxy; correct it, and restart the daemon";

/// The server in a URL.
pub(crate) struct Server {
    /// In lower case, and without the brackets of an IPv6 address.
    pub(crate) host: String,
    pub(crate) port: u16,
    pub(crate) is_tls: bool,
}

impl Server {
    pub(crate) fn of(uri: &Uri) -> Option<Self> {
        let is_tls = uri.scheme() == Some(&Scheme::HTTPS);
        Some(Self {
            host: uri.host()?.trim_matches(['[', ']']).to_ascii_lowercase(),
            port: uri.port_u16().unwrap_or(if is_tls { 443 } else { 80 }),
            is_tls,
        })
    }

    /// Returns `HOST:PORT`.
    pub(crate) fn authority(&self) -> String {
        match self.host.parse() {
            Ok(ip) => SocketAddr::new(ip, self.port).to_string(),
            Err(_) => format!("{}:{}", self.host, self.port),
        }
    }
}

pub(crate) enum Route {
    /// To the addresses that were checked.
    Direct(Vec<SocketAddr>),
    Proxy(Box<Intercept>),
    Socks(Box<Intercept>),
}

/// The addresses of a server whose name is permitted.
#[derive(Default)]
struct Addresses {
    permitted: Vec<SocketAddr>,
    refused: Vec<SocketAddr>,
}

impl Route {
    /// Fails if no endpoint leads to the server.
    pub(crate) async fn to(
        server: &Server,
        uri: &Uri,
        endpoints: &[Endpoint],
    ) -> Result<Self, Error> {
        static PROXIES: LazyLock<Option<Matcher>> =
            LazyLock::new(|| proxies(|name| std::env::var(name).ok()));

        let addresses = Addresses::of(server, endpoints).await;
        let addresses = addresses.ok_or(Error::HttpRequestDenied)?;
        let proxy = match &*PROXIES {
            Some(proxies) => proxies.intercept(uri),
            None if addresses.are_of_this_machine() => None,
            // The user may rely on the proxy to hide this machine, so nothing goes around it.
            None => return Err(Error::InternalError(Some(INVALID_PROXY.into()))),
        };
        Self::choose(&server.host, addresses, proxy).ok_or(Error::HttpRequestDenied)
    }

    fn choose(host: &str, addresses: Addresses, proxy: Option<Intercept>) -> Option<Self> {
        let is_this_machine = addresses.are_of_this_machine();
        let Addresses { permitted, refused } = addresses;
        match proxy {
            // The proxy resolves the name again, and in many networks only it can.
            Some(proxy) if !is_this_machine => {
                let is_safe = refused.is_empty() && (!permitted.is_empty() || looks_public(host));
                let is_socks = proxy
                    .uri()
                    .scheme_str()
                    .is_some_and(|it| it.starts_with("socks"));
                let route = if is_socks { Self::Socks } else { Self::Proxy };
                is_safe.then(|| route(Box::new(proxy)))
            }
            _ => (!permitted.is_empty()).then_some(Self::Direct(permitted)),
        }
    }
}

impl Addresses {
    fn are_of_this_machine(&self) -> bool {
        let mut permitted = self.permitted.iter();
        permitted.any(|address| address.ip().is_loopback())
    }

    async fn of(server: &Server, endpoints: &[Endpoint]) -> Option<Self> {
        if let Ok(ip) = server.host.parse::<IpAddr>() {
            let address = SocketAddr::new(ip, server.port);
            for endpoint in endpoints {
                if endpoint.leads_to(address).await {
                    return Some(Self {
                        permitted: vec![address],
                        ..Self::default()
                    });
                }
            }
            return None;
        }

        let named = endpoints
            .iter()
            .find(|endpoint| endpoint.is(&server.host, server.port))?;
        let is_permitted = |address: &SocketAddr| {
            named.may_be(address.ip())
                || endpoints
                    .iter()
                    .any(|endpoint| endpoint.is_address(*address))
        };
        let found = look_up(&server.host, server.port).await;
        let (permitted, refused) = found.into_iter().partition(is_permitted);
        Some(Self { permitted, refused })
    }
}

/// Reads the usual variables, in either case. Returns `None` if one of them is invalid.
fn proxies(variable: impl Fn(&str) -> Option<String>) -> Option<Matcher> {
    let read = |name: &str| {
        let values = [variable(name), variable(&name.to_uppercase())];
        let mut values = values.into_iter().flatten();
        values.find(|value| !value.is_empty()).unwrap_or_default()
    };
    // Desktops write the scheme without a version.
    let proxy = |name: &str| read(name).replacen("socks://", "socks5h://", 1);

    let exceptions = read("no_proxy");
    if exceptions.trim() == "*" {
        return Matcher::builder().build_strict().ok();
    }
    Matcher::builder()
        .all(proxy("all_proxy"))
        .http(proxy("http_proxy"))
        .https(proxy("https_proxy"))
        .no(exceptions.replace("*.", "."))
        .build_strict()
        .ok()
}

fn looks_public(name: &str) -> bool {
    is_domain(name) && !PRIVATE_DOMAINS.iter().any(|domain| name.ends_with(domain))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(variables: &str) -> Option<Matcher> {
        proxies(|name| {
            let mut pairs = variables.split(' ');
            pairs.find_map(|pair| Some(pair.strip_prefix(name)?.strip_prefix('=')?.into()))
        })
    }

    #[test]
    fn an_invalid_proxy_is_not_taken_for_none() {
        for variables in [
            "https_proxy=htp://p.test:1",
            "ALL_PROXY=\"p.test:1\"",
            "http_proxy=ftp://p.test all_proxy=p.test:1",
        ] {
            assert!(read(variables).is_none(), "{variables}");
        }
        assert!(read("https_proxy=htp://p.test:1 no_proxy=*").is_some());
    }

    #[test]
    fn the_variables_are_read_as_people_write_them() {
        for (variables, host, is_proxied) in [
            ("HTTPS_PROXY= https_proxy=p.test:1", "a.test", true),
            ("https_proxy= HTTPS_PROXY=http://p.test", "a.test", true),
            ("http_proxy=p.test:1", "a.test", false),
            ("all_proxy=socks5://p.test:1", "a.test", true),
            ("ALL_PROXY=socks://p.test:1/", "a.test", true),
            (
                "all_proxy=p.test:1 no_proxy=b.test,*.corp.test",
                "a.corp.test",
                false,
            ),
            ("all_proxy=p.test:1 no_proxy=*", "192.0.2.1", false),
        ] {
            let matcher = read(variables).unwrap();
            let uri = format!("https://{host}/").parse().unwrap();
            assert_eq!(matcher.intercept(&uri).is_some(), is_proxied, "{variables}");
        }
    }

    #[test]
    fn a_proxy_gets_only_what_could_leave_without_it_or_has_a_public_name() {
        let proxies = Matcher::builder()
            .all("http://proxy.test:3128")
            .build_lossy();
        for (host, permitted, refused, expected) in [
            ("a.example.org", "192.0.2.1:80", "", "proxy"),
            ("a.example.org", "", "", "proxy"),
            ("localhost", "127.0.0.1:80", "", "direct"),
            ("a.example.org", "", "10.0.0.1:80", "refused"),
            ("a.example.org", "192.0.2.1:80", "10.0.0.1:80", "refused"),
            ("intranet", "", "", "refused"),
            ("wiki.internal", "", "", "refused"),
            ("wiki.internal.", "", "", "refused"),
            ("10.1", "", "", "refused"),
        ] {
            let addresses = Addresses {
                permitted: Vec::from_iter(permitted.parse()),
                refused: Vec::from_iter(refused.parse()),
            };
            let proxy = proxies.intercept(&Uri::from_static("http://a.test"));
            let route = match Route::choose(host, addresses, proxy) {
                Some(Route::Proxy(_) | Route::Socks(_)) => "proxy",
                Some(Route::Direct(_)) => "direct",
                None => "refused",
            };
            assert_eq!(route, expected, "{host} {permitted} {refused}");
        }
    }
}
