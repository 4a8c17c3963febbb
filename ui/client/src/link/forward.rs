//! One forwarded port or socket, as ssh's configuration and its command line spell it.

use std::fmt;
use std::fs;
use std::io::{self, ErrorKind};
use std::net::{Ipv4Addr, TcpListener};
use std::num::NonZeroU16;
use std::os::unix::fs::FileTypeExt as _;
use std::os::unix::net::UnixStream;

use apex_ui_model::remote::PortPair;

/// How `ssh -G` prints the target of a `RemoteForward` that has none.
const SOCKS_TARGET: &str = "[socks]:0";

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Kind {
    Local,
    Remote,
    Dynamic,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Forward {
    kind: Kind,
    /// `PORT`, `[ADDRESS]:PORT` or a path.
    listener: String,
    /// `[HOST]:PORT` or a path. A SOCKS proxy has none.
    target: Option<String>,
}

impl Forward {
    /// Returns the forwards of a configuration, given as `ssh -G` prints it.
    pub(super) fn all_of(configured: &str) -> Vec<Self> {
        let all = Vec::from_iter(configured.lines().filter_map(Self::parse));

        // ssh prints a local forward to a socket a second time, as a dynamic one.
        let is_repeated = |forward: &Self| {
            let is_original =
                |other: &Self| other.kind == Kind::Local && other.listener == forward.listener;
            forward.kind == Kind::Dynamic && all.iter().any(is_original)
        };
        let distinct = all.iter().filter(|forward| !is_repeated(forward));
        distinct.cloned().collect()
    }

    fn parse(line: &str) -> Option<Self> {
        let (keyword, value) = line.split_once(' ')?;
        let kind = match keyword {
            "localforward" => Kind::Local,
            "remoteforward" => Kind::Remote,
            "dynamicforward" => Kind::Dynamic,
            _ => return None,
        };

        // A path may have spaces.
        let (listener, target) = match value.rfind(" [").max(value.rfind(" /")) {
            Some(space) => (&value[..space], Some(&value[space + 1..])),
            None => (value, None),
        };
        let target = target.filter(|target| *target != SOCKS_TARGET);
        Some(Self {
            kind,
            listener: listener.into(),
            target: target.map(String::from),
        })
    }

    /// The explicit address keeps the port on loopback, whatever `GatewayPorts` says.
    pub(super) fn on_loopback(ports: PortPair) -> Self {
        Self {
            kind: Kind::Local,
            listener: format!("[{}]:{}", Ipv4Addr::LOCALHOST, ports.local),
            target: Some(format!("[localhost]:{}", ports.remote)),
        }
    }

    /// Returns the option of ssh that requests it, and its value.
    pub(super) fn arguments(&self) -> [String; 2] {
        let option = match self.kind {
            Kind::Local => "-L",
            Kind::Remote => "-R",
            Kind::Dynamic => "-D",
        };

        // Brackets protect the colons in a path.
        let field = |end: &String| {
            if end.starts_with('/') {
                format!("[{end}]")
            } else {
                end.clone()
            }
        };
        let ends = [&self.listener].into_iter().chain(&self.target);
        [option.into(), Vec::from_iter(ends.map(field)).join(":")]
    }

    pub(super) fn listens_on_server(&self) -> bool {
        self.kind == Kind::Remote
    }

    pub(super) fn listens_on_socket(&self) -> bool {
        self.listener.starts_with('/')
    }

    pub(super) fn has_local_port(&self, port: NonZeroU16) -> bool {
        !self.listens_on_server() && self.address_and_port().1.parse() == Ok(port)
    }

    /// Fails if this machine's loopback port cannot be had. ssh would be content with the IPv6 one,
    /// and the user would reach one program or the other by chance.
    pub(super) fn check_port(&self) -> io::Result<()> {
        if self.listens_on_server() {
            return Ok(());
        }

        let (address, port) = self.address_and_port();
        let is_loopback = matches!(address, None | Some("[localhost]" | "[127.0.0.1]"));
        match port.parse::<u16>() {
            Ok(port) if is_loopback => TcpListener::bind((Ipv4Addr::LOCALHOST, port)).map(drop),
            _ => Ok(()),
        }
    }

    /// ssh leaves the file of a local socket behind, and could not listen there again.
    pub(super) fn remove_closed_socket(&self) {
        if self.listens_on_server() || !self.listens_on_socket() {
            return;
        }

        let metadata = fs::symlink_metadata(&self.listener);
        let is_socket = metadata.is_ok_and(|metadata| metadata.file_type().is_socket());
        let connected = UnixStream::connect(&self.listener);
        if is_socket && connected.is_err_and(|error| error.kind() == ErrorKind::ConnectionRefused) {
            fs::remove_file(&self.listener).ok();
        }
    }

    fn address_and_port(&self) -> (Option<&str>, &str) {
        match self.listener.rsplit_once(':') {
            Some((address, port)) => (Some(address), port),
            None => (None, &self.listener),
        }
    }
}

impl fmt::Display for Forward {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.listens_on_socket() {
            f.write_str(&self.listener)
        } else {
            write!(f, "port {}", self.address_and_port().1)
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_configured_forward_becomes_one_option() {
        let configured = "forwardagent no\ndynamicforward [::1]:2\ndynamicforward 3\n\
            localforward 1 [localhost]:80\nlocalforward [::1]:2 /a/b\n\
            localforward /a b:c [host]:1\nremoteforward 4 [socks]:0\nremoteforward []:5 [::1]:6\n";
        let forwards = Forward::all_of(configured);
        let options = Vec::from_iter(forwards.iter().map(|forward| forward.arguments().join(" ")));
        let expected = [
            "-D 3",
            "-L 1:[localhost]:80",
            "-L [::1]:2:[/a/b]",
            "-L [/a b:c]:[host]:1",
            "-R 4",
            "-R []:5:[::1]:6",
        ];
        assert_eq!(options, expected);
    }
}
