//! What a component reaches over the network: the hosts and ports that its rights name, by TCP.
//!
//! A name that leads to an address of this machine or of a private network is refused unless the
//! right gives that very address, or `localhost`: whoever answers for a name must not open what is
//! behind the user's own door. Only names of the rights are looked up, since a lookup tells, too.

use std::collections::VecDeque;
use std::net::{IpAddr, SocketAddr};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use wasmtime::component::{HasData, Linker, Resource};
use wasmtime_wasi::p2::DynPollable;
use wasmtime_wasi::p2::SocketError;
use wasmtime_wasi::p2::bindings::sockets::ip_name_lookup::{
    self, Host, HostResolveAddressStream, ResolveAddressStream,
};
use wasmtime_wasi::p2::bindings::sockets::network::{
    self, ErrorCode, HostNetwork, IpAddress, Network,
};
use wasmtime_wasi::sockets::{SocketAddrUse, WasiSocketsCtxView};
use wasmtime_wasi::{WasiCtxBuilder, WasiView};

/// What a scope must be.
pub const EXPECTED: &str = "a host and a port such as \"api.example.org:443\" or \"[::1]:80\", \
                            subdomains such as \"*.example.org:443\", or \"ask\"";

/// The name of this machine, which every system knows.
const LOCALHOST: &str = "localhost";

const DOMAIN_LEN_MAX: usize = 253;
const LOOKED_UP_COUNT_MAX: usize = 256;

/// A host, or all subdomains of a domain, and a port.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Endpoint {
    host: String,
    port: u16,
}

/// The endpoints that a component may reach, looked up anew for each connection.
pub type Endpoints = Arc<dyn Fn() -> Vec<Endpoint> + Send + Sync>;

impl Endpoint {
    /// Returns none for what names no host and port.
    #[must_use]
    pub fn parse(scope: &str) -> Option<Self> {
        let (host, port) = scope.rsplit_once(':')?;
        let port = port.parse().ok().filter(|port| *port != 0)?;
        let address = host
            .strip_prefix('[')
            .and_then(|host| host.strip_suffix(']'));
        let is_good = match (address, host.strip_prefix("*.")) {
            (Some(address), _) => address.parse::<std::net::Ipv6Addr>().is_ok(),
            (None, Some(domain)) => is_domain(domain),
            (None, None) => is_name(host),
        };
        is_good.then(|| Self {
            host: address.unwrap_or(host).to_lowercase(),
            port,
        })
    }

    /// Returns whether it covers this name, in whatever case.
    #[must_use]
    pub fn is(&self, host: &str, port: u16) -> bool {
        self.port == port && self.covers(host)
    }

    fn covers(&self, host: &str) -> bool {
        match self.host.strip_prefix('*') {
            Some(suffix) => is_domain(host) && host.to_ascii_lowercase().ends_with(suffix),
            None => self.host.eq_ignore_ascii_case(host),
        }
    }

    /// Returns whether it names this very address.
    pub(crate) fn is_address(&self, address: SocketAddr) -> bool {
        self.port == address.port() && self.host.parse() == Ok(address.ip())
    }

    /// Returns whether it leads to an address. Asks the system for that of a name.
    pub(crate) async fn leads_to(&self, address: SocketAddr) -> bool {
        let ip = address.ip().to_canonical();
        if self.port != address.port() {
            return false;
        }
        if let Ok(own) = self.host.parse::<IpAddr>() {
            return own == ip;
        }
        // What cannot be behind the name need not be asked for.
        if !self.may_be(ip) {
            return false;
        }

        for name in self.names() {
            if look_up(&name, self.port)
                .await
                .iter()
                .any(|found| found.ip() == ip)
            {
                return true;
            }
        }
        false
    }

    /// Returns its own name, or those of its subdomains that have been looked up.
    fn names(&self) -> Vec<String> {
        if !self.host.starts_with('*') {
            return vec![self.host.clone()];
        }
        looked_up()
            .iter()
            .filter(|name| self.covers(name))
            .cloned()
            .collect()
    }

    /// Returns the addresses that it leads to and that may be reached. Asks the system for those of
    /// a name.
    pub async fn addresses(&self) -> Vec<SocketAddr> {
        let found = look_up(&self.host, self.port).await.into_iter();
        found.filter(|found| self.may_be(found.ip())).collect()
    }

    /// Returns whether its name may stand for an address.
    pub(crate) fn may_be(&self, ip: IpAddr) -> bool {
        self.host.parse() == Ok(ip) || is_private(ip) == (self.host == LOCALHOST)
    }
}

fn is_name(host: &str) -> bool {
    !host.is_empty()
        && host
            .chars()
            .all(|c| c.is_alphanumeric() || ".-_".contains(c))
}

/// Returns whether a name is neither a top-level domain nor a part of an address.
pub(crate) fn is_domain(name: &str) -> bool {
    let (_, top) = name.rsplit_once('.').unwrap_or_default();
    name.len() <= DOMAIN_LEN_MAX
        && name.split('.').all(is_name)
        && top.starts_with(char::is_alphabetic)
}

/// Returns nothing for a name that cannot be resolved.
pub(crate) async fn look_up(host: &str, port: u16) -> Vec<SocketAddr> {
    let found = tokio::net::lookup_host((host, port)).await;
    let found = found.into_iter().flatten();
    found
        .map(|address| SocketAddr::new(address.ip().to_canonical(), port))
        .collect()
}

/// Returns the names that components have looked up, newest first. They permit nothing by
/// themselves, so all components can share them.
fn looked_up() -> MutexGuard<'static, VecDeque<String>> {
    static NAMES: Mutex<VecDeque<String>> = Mutex::new(VecDeque::new());
    NAMES.lock().unwrap_or_else(PoisonError::into_inner)
}

fn note_lookup(name: &str) {
    let mut names = looked_up();
    names.retain(|known| known != name);
    names.push_front(name.into());
    names.truncate(LOOKED_UP_COUNT_MAX);
}

/// Returns whether an address is of this machine, of a private network, or of no single host.
fn is_private(ip: IpAddr) -> bool {
    match ip.to_canonical() {
        IpAddr::V4(ip) => {
            let [a, b, ..] = ip.octets();
            // RFC 6598 gives 100.64.0.0/10 to networks behind a provider's own door.
            let is_shared = a == 100 && (64..128).contains(&b);
            ip.is_private()
                || ip.is_loopback()
                || ip.is_link_local()
                || ip.is_multicast()
                || ip.is_broadcast()
                || a == 0
                || is_shared
        }
        IpAddr::V6(ip) => {
            ip.is_loopback()
                || ip.is_unspecified()
                || ip.is_multicast()
                || ip.is_unique_local()
                || ip.is_unicast_link_local()
        }
    }
}

/// Lets a component connect to these endpoints and to nothing else. It serves nobody.
pub fn admit(wasi: &mut WasiCtxBuilder, endpoints: Endpoints) {
    wasi.allow_tcp(true).allow_ip_name_lookup(true);
    wasi.socket_addr_check(move |address, used| {
        let endpoints = endpoints();
        Box::pin(async move {
            match used {
                // Of itself, before it connects.
                SocketAddrUse::TcpBind => address.ip().is_unspecified() && address.port() == 0,
                SocketAddrUse::TcpConnect => {
                    for endpoint in endpoints {
                        if endpoint.leads_to(address).await {
                            return true;
                        }
                    }
                    false
                }
                _ => false,
            }
        })
    });
}

/// What has a component that may reach something.
pub trait Reaching: WasiView + 'static {
    /// Returns what it may reach now.
    fn endpoints(&self) -> Vec<Endpoint>;
}

/// Lets components look up the names of their endpoints, in place of any name.
///
/// # Errors
/// As the linker has them.
pub fn add_to_linker<T: Reaching>(linker: &mut Linker<T>) -> wasmtime::Result<()> {
    linker.allow_shadowing(true);
    ip_name_lookup::add_to_linker::<T, Names>(linker, |data| {
        let endpoints = data.endpoints();
        let view = data.ctx();
        let sockets = WasiSocketsCtxView {
            ctx: view.ctx.sockets(),
            table: view.table,
        };
        NamesView { sockets, endpoints }
    })?;
    linker.allow_shadowing(false);
    Ok(())
}

struct Names;

impl HasData for Names {
    type Data<'a> = NamesView<'a>;
}

struct NamesView<'a> {
    sockets: WasiSocketsCtxView<'a>,
    endpoints: Vec<Endpoint>,
}

impl network::Host for NamesView<'_> {
    fn convert_error_code(&mut self, error: SocketError) -> wasmtime::Result<ErrorCode> {
        self.sockets.convert_error_code(error)
    }

    fn network_error_code(
        &mut self,
        error: Resource<wasmtime::Error>,
    ) -> wasmtime::Result<Option<ErrorCode>> {
        self.sockets.network_error_code(error)
    }
}

impl HostNetwork for NamesView<'_> {
    fn drop(&mut self, network: Resource<Network>) -> wasmtime::Result<()> {
        HostNetwork::drop(&mut self.sockets, network)
    }
}

impl Host for NamesView<'_> {
    fn resolve_addresses(
        &mut self,
        network: Resource<Network>,
        name: String,
    ) -> Result<Resource<ResolveAddressStream>, SocketError> {
        let name = name.to_lowercase();
        if self.endpoints.iter().any(|endpoint| endpoint.covers(&name)) {
            note_lookup(&name);
            self.sockets.resolve_addresses(network, name)
        } else {
            Err(ErrorCode::AccessDenied.into())
        }
    }
}

impl HostResolveAddressStream for NamesView<'_> {
    fn resolve_next_address(
        &mut self,
        stream: Resource<ResolveAddressStream>,
    ) -> Result<Option<IpAddress>, SocketError> {
        self.sockets.resolve_next_address(stream)
    }

    fn subscribe(
        &mut self,
        stream: Resource<ResolveAddressStream>,
    ) -> wasmtime::Result<Resource<DynPollable>> {
        HostResolveAddressStream::subscribe(&mut self.sockets, stream)
    }

    async fn drop(&mut self, stream: Resource<ResolveAddressStream>) -> wasmtime::Result<()> {
        HostResolveAddressStream::drop(&mut self.sockets, stream).await
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_scope_is_a_host_and_a_port() {
        for good in [
            "api.example.org:443",
            "[::1]:80",
            "127.0.0.1:1",
            "Localhost:8080",
        ] {
            assert!(Endpoint::parse(good).is_some(), "{good}");
        }
        for bad in [
            "",
            "a",
            "a:",
            ":80",
            "*:80",
            "*.org:80",
            "*.org.:80",
            "*.0.0.1:80",
            "a.*.org:80",
            "*example.org:80",
            "a:0",
            "a:65536",
            "http://a:80",
            "::1:80",
        ] {
            assert_eq!(Endpoint::parse(bad), None, "{bad}");
        }
    }

    #[test]
    fn a_wildcard_covers_the_subdomains_and_nothing_that_resembles_them() {
        let endpoint = Endpoint::parse("*.Example.org:443").unwrap();
        for host in ["api.example.org", "A.B.EXAMPLE.ORG"] {
            assert!(endpoint.is(host, 443) && !endpoint.is(host, 80), "{host}");
        }
        for host in [
            "example.org",
            ".example.org",
            "myexample.org",
            "a.example.org.test",
            "a.test/.example.org",
        ] {
            assert!(!endpoint.is(host, 443), "{host}");
        }

        note_lookup("api.example.org");
        note_lookup("api.example.com");
        assert_eq!(endpoint.names(), ["api.example.org"]);
        assert!(!endpoint.may_be([10, 0, 0, 1].into()));
    }

    #[tokio::test]
    async fn private_addresses_are_reached_only_by_their_own_names() {
        let leads = async |scope: &str, address: &str| {
            let endpoint = Endpoint::parse(scope).unwrap();
            endpoint.leads_to(address.parse().unwrap()).await
        };
        assert!(leads("127.0.0.1:80", "127.0.0.1:80").await);
        assert!(leads("[::1]:80", "[::1]:80").await);
        assert!(leads("localhost:80", "127.0.0.1:80").await);
        assert!(!leads("127.0.0.1:80", "127.0.0.1:81").await);
        assert!(!leads("10.0.0.1:80", "10.0.0.2:80").await);
        // Its own name leads every machine to itself, and is not `localhost`.
        assert!(!leads("localhost.localdomain:80", "127.0.0.1:80").await);
    }

    #[test]
    fn what_is_behind_a_door_is_private() {
        for private in [
            "127.0.0.1",
            "10.1.2.3",
            "172.16.0.1",
            "192.168.1.1",
            "169.254.169.254",
            "100.64.0.1",
            "0.0.0.0",
            "224.0.0.1",
            "::1",
            "::",
            "fe80::1",
            "fd00::1",
            "::ffff:10.0.0.1",
        ] {
            assert!(is_private(private.parse().unwrap()), "{private}");
        }
        for public in ["93.184.216.34", "100.128.0.1", "172.32.0.1", "2606:2800::1"] {
            assert!(!is_private(public.parse().unwrap()), "{public}");
        }
    }
}
