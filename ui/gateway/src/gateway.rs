//! The state that all connections share.

use std::cell::RefCell;
use std::net::IpAddr;
use std::time::{SystemTime, UNIX_EPOCH};

use apex_gateway_control::{Access, Config, Link, LinkOptions, Logins, Status};
use tokio::sync::watch;

use crate::assets::Assets;
use crate::credentials::{Credentials, Grant, Refusal, Secrets};
use crate::error::GatewayError;
use crate::limits::SOCKET_COUNT_MAX;
use crate::site::Site;

/// One session's gateway.
pub(crate) struct Gateway {
    pub(crate) config: Config,
    pub(crate) site: Site,
    pub(crate) assets: Assets,
    credentials: RefCell<Credentials>,
    sockets: RefCell<Vec<Socket>>,
}

/// The reason why the gateway refuses or closes a WebSocket.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Close {
    /// The cookie or the key is missing, wrong, expired or revoked.
    Unauthorized,
    /// A viewer has asked for a transfer.
    ReadOnly,
    /// The browser has logged in again, and has a new key.
    Renewed,
    TooManySockets,
    TooLong,
    /// The page closed the socket, broke the protocol, or is unreachable.
    Gone,
    Stopped,
    /// The proxy exited, with this last message.
    Proxy(String),
}

/// An admitted WebSocket's place among the limited number. Dropping it frees the place.
pub(crate) struct Admission {
    pub(crate) grant: Grant,
    close: watch::Receiver<Option<Close>>,
}

struct Socket {
    grant: Grant,
    close: watch::Sender<Option<Close>>,
}

impl Gateway {
    pub(crate) fn new(
        config: Config,
        site: Site,
        assets: Assets,
        credentials: Credentials,
    ) -> Self {
        Self {
            config,
            site,
            assets,
            credentials: credentials.into(),
            sockets: RefCell::default(),
        }
    }

    pub(crate) fn add_link(
        &self,
        options: LinkOptions,
        sharer: Option<&Grant>,
    ) -> Result<Link, GatewayError> {
        self.credentials
            .borrow_mut()
            .add_link(options, sharer, &self.site.url(), now())
    }

    pub(crate) fn log_in(
        &self,
        token: &str,
        cookies: &[&str],
        peer: IpAddr,
    ) -> Result<Secrets, Refusal> {
        self.expire();
        let secrets = self
            .credentials
            .borrow_mut()
            .log_in(token, cookies, peer, now());
        self.close_sockets_without_login(&Close::Renewed);
        secrets
    }

    /// Returns the access of the login that has this key and one of these cookies.
    pub(crate) fn grant_of(&self, cookies: &[&str], key: &str) -> Option<Grant> {
        self.credentials
            .borrow()
            .check(cookies, key, now())
            .cloned()
    }

    /// Admits a WebSocket that has both secrets of a login.
    pub(crate) fn admit(&self, cookies: &[&str], key: &str) -> Result<Admission, Close> {
        let grant = self.grant_of(cookies, key).ok_or(Close::Unauthorized)?;
        if self.count_sockets(|it| it.read_only == grant.read_only) >= SOCKET_COUNT_MAX {
            return Err(Close::TooManySockets);
        }
        let (sender, close) = watch::channel(None);
        self.sockets.borrow_mut().push(Socket {
            grant: grant.clone(),
            close: sender,
        });
        Ok(Admission { grant, close })
    }

    pub(crate) fn revoke(&self, id: Option<&str>) -> Result<Vec<String>, GatewayError> {
        let ids = self.credentials.borrow_mut().revoke(id);
        self.close_sockets_without_login(&Close::Unauthorized);
        ids
    }

    /// Removes expired links and logins, and closes their sockets.
    pub(crate) fn expire(&self) {
        self.credentials.borrow_mut().expire(now());
        self.close_sockets_without_login(&Close::Unauthorized);
    }

    pub(crate) fn status(&self) -> Status {
        self.expire();
        let credentials = self.credentials.borrow();
        let describe = |grant: &Grant| Access {
            id: grant.id.clone(),
            name: grant.name.clone(),
            read_only: grant.read_only,
            expires_in: grant.expires.saturating_sub(now()),
            connections: self.count_sockets(|it| it.id == grant.id),
        };
        Status {
            target: self.config.target.clone(),
            url: self.site.url(),
            pid: std::process::id(),
            options: self.config.listen.clone(),
            links: credentials.links().map(describe).collect(),
            logins: credentials.logins().map(describe).collect(),
        }
    }

    /// Closes every socket, and gives up the links and logins without changing their file.
    pub(crate) fn stop(&self) -> Logins {
        let credentials = self.credentials.take();
        self.close_sockets_without_login(&Close::Stopped);
        credentials.export()
    }

    /// Waits until every admission has been dropped.
    pub(crate) async fn wait_for_relays(&self) {
        for socket in self.sockets.take() {
            socket.close.closed().await;
        }
    }

    fn count_sockets(&self, is_counted: impl Fn(&Grant) -> bool) -> usize {
        let mut sockets = self.sockets.borrow_mut();
        sockets.retain(|it| !it.close.is_closed());
        sockets.iter().filter(|it| is_counted(&it.grant)).count()
    }

    fn close_sockets_without_login(&self, reason: &Close) {
        let credentials = self.credentials.borrow();
        for socket in &*self.sockets.borrow() {
            let is_open = socket.close.borrow().is_none();
            if is_open && !credentials.logins().any(|it| it.id == socket.grant.id) {
                socket.close.send_replace(Some(reason.clone()));
            }
        }
    }
}

impl Admission {
    /// Waits until the gateway wants the socket closed.
    pub(crate) async fn withdrawn(&mut self) -> Close {
        let reason = self.close.wait_for(Option::is_some).await.ok();
        reason.and_then(|it| it.clone()).unwrap_or(Close::Stopped)
    }
}

/// Returns the seconds since 1970. Unlike the monotonic clock, they include time spent suspended.
#[expect(clippy::disallowed_methods, reason = "the gateway's only clock")]
fn now() -> u64 {
    let elapsed = SystemTime::now().duration_since(UNIX_EPOCH);
    elapsed.unwrap_or_default().as_secs()
}
