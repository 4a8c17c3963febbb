//! TCP connections through `wasi:sockets`.
//!
//! `std::net` does not link with Debian's toolchain, whose C library for WASI has no sockets.

use wasip2::sockets::instance_network::instance_network;
use wasip2::sockets::ip_name_lookup::resolve_addresses;
use wasip2::sockets::network::{
    ErrorCode, IpAddress, IpAddressFamily, IpSocketAddress, Ipv4Address, Ipv4SocketAddress,
};
use wasip2::sockets::tcp_create_socket::create_tcp_socket;

/// Connects to `HOST:PORT` over IPv4, and closes the connection.
pub(crate) fn connect(endpoint: &str) -> Result<(), ErrorCode> {
    let (host, port) = endpoint.split_once(':').expect("the test names a port");
    let remote = IpSocketAddress::Ipv4(Ipv4SocketAddress {
        port: port.parse().expect("the port is a number"),
        address: resolve(host)?,
    });
    let socket = create_tcp_socket(IpAddressFamily::Ipv4)?;
    socket.start_connect(&instance_network(), remote)?;
    socket.subscribe().block();
    socket.finish_connect().map(drop)
}

fn resolve(host: &str) -> Result<Ipv4Address, ErrorCode> {
    if let Ok(address) = host.parse::<std::net::Ipv4Addr>() {
        return Ok(address.octets().into());
    }
    let addresses = resolve_addresses(&instance_network(), host)?;
    addresses.subscribe().block();
    while let Some(address) = addresses.resolve_next_address()? {
        if let IpAddress::Ipv4(address) = address {
            return Ok(address);
        }
    }
    Err(ErrorCode::NameUnresolvable)
}
