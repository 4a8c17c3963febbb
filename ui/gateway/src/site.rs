//! The addresses under which browsers may reach the gateway.
//!
//! Checking `Host` stops a foreign name that resolves to this machine (DNS rebinding). Checking
//! `Origin` stops other pages, including those on other ports of this machine.

use std::fmt;
use std::net::{IpAddr, SocketAddr};

use apex_gateway_control::Listen;

use crate::error::GatewayError;

/// The origin that links name, and the protocol that the gateway itself speaks.
#[derive(Clone, Debug)]
pub(crate) struct Site {
    public: Origin,
    /// Whether the user named the origin, which may then be that of a reverse proxy.
    is_named: bool,
    has_tls: bool,
}

/// A scheme, host and port, normalized as browsers do.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Origin {
    pub(crate) is_https: bool,
    /// Contains only letters, digits and `-._:[]`, so it is safe in headers and markup.
    name: String,
    port: Option<u16>,
}

impl Site {
    pub(crate) fn new(listen: &Listen, bound: SocketAddr) -> Result<Self, GatewayError> {
        let has_tls = listen.tls.is_some();
        let public = match &listen.url {
            Some(url) => Origin::parse(url.strip_suffix('/').unwrap_or(url))
                .filter(|origin| origin.is_https || origin.is_loopback() && !has_tls)
                .ok_or_else(|| GatewayError::Url(url.clone()))?,
            None => Origin::new(has_tls, &bound.to_string())
                .filter(|_| !bound.ip().is_unspecified())
                .ok_or(GatewayError::NeedsUrl(bound.ip()))?,
        };
        Ok(Self {
            public,
            is_named: listen.url.is_some(),
            has_tls,
        })
    }

    /// Returns the address of the page.
    pub(crate) fn url(&self) -> String {
        format!("{}/", self.public)
    }

    /// Returns the origin of a request with this `Host`, or `None` if it is foreign. A loopback
    /// name may have any port, because a tunnel changes it. A reverse proxy may drop the port.
    pub(crate) fn origin_of(&self, host: &str) -> Option<Origin> {
        let named = Origin::new(self.public.is_https, host)?;
        let is_public =
            named.name == self.public.name && [None, self.public.port].contains(&named.port);
        if is_public {
            return Some(self.public.clone());
        }
        Origin::new(self.has_tls, host).filter(Origin::is_loopback)
    }

    /// Returns whether a page of `origin` may use the gateway, in a request for `host`. A reverse
    /// proxy may have replaced the host by the gateway's own address.
    pub(crate) fn allows(&self, origin: &Origin, host: &Origin) -> bool {
        origin == host || self.is_named && *origin == self.public
    }
}

impl Origin {
    pub(crate) fn parse(text: &str) -> Option<Self> {
        match text.split_once("://")? {
            ("https", host) => Self::new(true, host),
            ("http", host) => Self::new(false, host),
            _ => None,
        }
    }

    fn new(is_https: bool, host: &str) -> Option<Self> {
        let (name, port) = match host.rsplit_once(':').filter(|_| !host.ends_with(']')) {
            Some((name, port)) => (name, Some(port.parse().ok()?)),
            None => (host, None),
        };
        let is_allowed = |c: char| c.is_ascii_alphanumeric() || "-._:[]".contains(c);
        (!name.is_empty() && name.chars().all(is_allowed)).then(|| Self {
            is_https,
            name: name.to_ascii_lowercase(),
            port: port.filter(|port| *port != if is_https { 443 } else { 80 }),
        })
    }

    fn is_loopback(&self) -> bool {
        let address = self.name.trim_matches(['[', ']']).parse::<IpAddr>();
        self.name == "localhost" || address.is_ok_and(|it| it.is_loopback())
    }
}

impl fmt::Display for Origin {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let scheme = if self.is_https { "https" } else { "http" };
        write!(f, "{scheme}://{}", self.name)?;
        self.port.map_or(Ok(()), |port| write!(f, ":{port}"))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn site(url: Option<&str>) -> Result<Site, GatewayError> {
        let listen = Listen {
            url: url.map(Into::into),
            ..Listen::default()
        };
        Site::new(&listen, ([127, 0, 0, 1], 7000).into())
    }

    #[test]
    fn only_loopback_names_and_the_public_one_are_accepted() {
        let site = site(Some("https://Box.example:443/")).unwrap();
        assert_eq!(site.url(), "https://box.example/");
        for (host, origin) in [
            ("box.example", Some("https://box.example")),
            ("BOX.example:443", Some("https://box.example")),
            ("localhost:8080", Some("http://localhost:8080")),
            ("[::1]:7000", Some("http://[::1]:7000")),
            ("[::1]", Some("http://[::1]")),
            ("box.example:444", None),
            ("localhost.evil.example", None),
            ("127.0.0.1.evil.example:7000", None),
            ("evil.example@localhost", None),
            ("0.0.0.0:7000", None),
            ("", None),
        ] {
            let found = site.origin_of(host).map(|it| it.to_string());
            assert_eq!(found.as_deref(), origin, "{host}");
        }
    }

    #[test]
    fn a_reverse_proxy_may_drop_the_port_or_replace_the_host() {
        let allows = |site: &Site, origin, host| {
            site.allows(
                &Origin::parse(origin).unwrap(),
                &site.origin_of(host).unwrap(),
            )
        };
        let proxied = site(Some("https://box.example:9091")).unwrap();
        for host in ["box.example", "box.example:9091", "127.0.0.1:7000"] {
            assert!(allows(&proxied, "https://box.example:9091", host), "{host}");
            assert!(!allows(&proxied, "https://box.example", host), "{host}");
        }
        // At the other end of a tunnel, this port belongs to some other server.
        assert!(!allows(
            &site(None).unwrap(),
            "http://127.0.0.1:7000",
            "127.0.0.1:8080"
        ));
    }

    #[test]
    fn a_url_needs_https_and_has_no_path() {
        assert_eq!(site(None).unwrap().url(), "http://127.0.0.1:7000/");
        assert!(site(Some("http://localhost:9")).is_ok());
        for url in [
            "http://box.example",
            "box.example",
            "https://a/b",
            "https://a\"b",
            "https://",
        ] {
            assert!(site(Some(url)).is_err(), "{url}");
        }
    }
}
