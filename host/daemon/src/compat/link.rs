//! The released `link` module.

pub use crate::server::gate;
pub use crate::server::socket::{Accepted, Listener, SocketError as LinkError};

impl Listener {
    #[doc(hidden)]
    #[must_use]
    pub fn is_awaited(&self) -> bool {
        self.has_backlog()
    }
}

/// One connection.
pub mod connection {
    use crate::compat::desk::Desk;
    pub use crate::server::connection::{BUILD, refuse};

    /// Serves a connection until it closes.
    pub async fn serve(stream: tokio::net::UnixStream, desk: Desk) {
        crate::server::connection::serve(stream, desk.handle()).await;
    }
}
