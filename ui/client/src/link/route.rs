//! The ways to a daemon: over the socket of this machine, or over ssh.

use apex_replica::protocol::ClientMessage;

use super::remote::Remote;
use super::runtime::RuntimeDir;
use super::start::{Launch, StartError, connect_or_start};
use super::{Link, LinkError, login};

/// A way to a daemon.
#[derive(Clone, Debug)]
pub enum Route {
    /// Over the socket in a runtime directory; says how a daemon is started there.
    Socket(RuntimeDir, fn() -> Result<Launch, StartError>),
    /// Over ssh.
    Ssh(Remote),
}

impl Route {
    /// Connects to the daemon, if one runs.
    ///
    /// # Errors
    /// [`LinkError`]: why there is no connection.
    pub async fn connect(&self) -> Result<Link, LinkError> {
        match self {
            Self::Socket(dir, _) => with_login(Link::connect(dir).await?),
            Self::Ssh(remote) => Ok(remote.connect(false).await?),
        }
    }

    /// Connects to the daemon, starting it if none runs.
    ///
    /// # Errors
    /// [`LinkError`]: why there is no connection; what the daemon said if it did not come up.
    pub async fn connect_or_start(&self) -> Result<Link, LinkError> {
        match self {
            Self::Socket(dir, launch) => with_login(connect_or_start(dir, *launch).await?),
            Self::Ssh(remote) => Ok(remote.connect(true).await?),
        }
    }

    /// Returns the same way for a program that has taken the terminal: nobody is asked anything
    /// there.
    #[must_use]
    pub fn behind_screen(self) -> Self {
        match self {
            Self::Ssh(remote) => Self::Ssh(remote.unattended()),
            route @ Self::Socket(..) => route,
        }
    }

    /// Makes the commands that a message suggests name the daemon's machine.
    #[must_use]
    pub fn advise(&self, message: &str) -> String {
        match self {
            Self::Ssh(remote) => remote.server().advise(message),
            Self::Socket(..) => message.into(),
        }
    }

    /// Returns whether the daemon, and its files with it, is on another machine.
    #[must_use]
    pub const fn is_remote(&self) -> bool {
        matches!(self, Self::Ssh(_))
    }
}

/// Sends this process's environment. Over ssh, `apex proxy` sends the remote one instead.
fn with_login(mut link: Link) -> Result<Link, LinkError> {
    link.send(&ClientMessage::tell(login::request()))?;
    Ok(link)
}
