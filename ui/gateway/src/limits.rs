//! The gateway's limits. `docs/browser.md` lists those that users can meet.

use std::time::Duration;

/// The longest WebSocket frame or message from a page, which splits longer writes.
pub(crate) const MESSAGE_LEN_MAX: usize = 1 << 20;
/// The longest request head. Browsers send the cookies of every other server on the same host.
pub(crate) const HEAD_LEN_MAX: usize = 128 << 10;
/// The longest body of a request.
pub(crate) const BODY_LEN_MAX: usize = 1 << 10;

/// The most connections that have not logged in. A further one closes the oldest, so that idle
/// connections cannot lock the user out.
pub(crate) const ANONYMOUS_COUNT_MAX: usize = 64;
/// The most WebSockets of editors, and of viewers. Viewers cannot use up the editors' share.
pub(crate) const SOCKET_COUNT_MAX: usize = 16;
/// The most unused links and logins together.
pub(crate) const CREDENTIAL_COUNT_MAX: usize = 64;

/// The most failed logins from one address within [`FAILURE_SECONDS`].
pub(crate) const FAILURE_COUNT_MAX: usize = 10;
pub(crate) const FAILURE_SECONDS: u64 = 60;
/// The most failed logins that are remembered, from all addresses.
pub(crate) const FAILURE_HISTORY_MAX: usize = 1024;

/// The lifetime of a login.
pub(crate) const LOGIN_SECONDS: u64 = 30 * 24 * 60 * 60;
/// The time within which a link that a page has made must be used.
pub(crate) const SHARED_LINK_SECONDS: u32 = 10 * 60;

/// The time for a TLS handshake, for a request's head or body, and for a WebSocket's key.
pub(crate) const REQUEST_TIME: Duration = Duration::from_secs(10);
/// The interval between pings. Reverse proxies commonly close a socket after 60 idle seconds.
pub(crate) const PING_INTERVAL: Duration = Duration::from_secs(20);
/// The time after which a page that does not even answer pings is disconnected.
pub(crate) const SILENCE_TIME: Duration = Duration::from_secs(90);
/// The time for a page to acknowledge a close, and for a proxy to exit.
pub(crate) const CLOSE_TIME: Duration = Duration::from_secs(5);
