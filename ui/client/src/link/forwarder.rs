//! Keeps a UI's ports forwarded, from one connection to the next.
//!
//! No ssh is started with forwards. Each is requested from the master once the UI is connected. So
//! short commands take no ports, a busy port cannot end the login, and it can be tried again: the
//! server holds the ports of a lost connection until it notices the loss.

use std::fmt;
use std::io::ErrorKind;
use std::sync::Arc;
use std::time::Duration;

use apex_replica::timeouts::Deadline;
use apex_ui_model::remote::PortPair;
use tokio::sync::mpsc::{self, UnboundedReceiver, UnboundedSender};
use tokio::task::JoinHandle;
use tokio::time::{sleep, timeout};

use super::Link;
use super::control::{Control, ControlError};
use super::forward::Forward;
use super::remote::Remote;

/// The first and the longest pause before busy ports are tried again.
const RETRY_MS_MIN: u64 = 500;
const RETRY_MS_MAX: u64 = 30_000;
/// How long an exiting UI waits for its ports to close.
const CLOSE_MS: u64 = 1_000;

/// A message for the user: a confirmation or a warning.
pub(crate) type Report = Result<String, String>;

/// The handle of the task that does the work.
pub(super) struct Forwarder {
    orders: UnboundedSender<Order>,
    reports: UnboundedReceiver<Report>,
    task: JoinHandle<()>,
}

enum Order {
    /// There is a new connection.
    Connect {
        control: Option<Arc<Control>>,
        login_warning: Option<String>,
    },
    Disconnect,
    Add(PortPair),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum State {
    Closed,
    /// It could not be opened, and the user has been told.
    Failed,
    Open,
}

struct Entry {
    forward: Forward,
    state: State,
    /// Whether it comes from the menu, and not from ssh's configuration.
    is_added: bool,
}

enum OpenError {
    InUse,
    /// Another forward of this UI has the port.
    Taken,
    Forbidden,
    /// ssh could not listen on the machine with this name.
    Refused(String),
    /// The server with this name has not made a socket, usually because an old one is in the way.
    SocketRefused(String),
    Unreachable,
    NoControl,
}

impl fmt::Display for OpenError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::InUse => f.write_str("it is in use on this machine"),
            Self::Taken => f.write_str("apex forwards it already"),
            Self::Forbidden => f.write_str("this machine does not let you listen on it"),
            Self::Refused(machine) => write!(f, "it is in use or not allowed on {machine}"),
            Self::SocketRefused(server) => write!(
                f,
                "{server} refuses; delete the old socket there, or see `Help remote`"
            ),
            Self::Unreachable => f.write_str("ssh does not answer"),
            Self::NoControl => f.write_str("ssh has no control socket; see `Help remote`"),
        }
    }
}

struct Ports {
    remote: Remote,
    entries: Vec<Entry>,
    /// The master of the latest connection, even if that has been lost.
    control: Option<Arc<Control>>,
    is_connected: bool,
    reports: UnboundedSender<Report>,
}

impl Forwarder {
    pub(super) fn start(remote: Remote) -> Self {
        let entry = |forward, is_added| Entry {
            forward,
            state: State::Closed,
            is_added,
        };
        let mut entries = Vec::new();
        for forward in remote.configured_forwards() {
            entries.push(entry(forward.clone(), false));
        }
        for ports in remote.added_ports().iter() {
            entries.push(entry(Forward::on_loopback(*ports), true));
        }

        let (orders, inbox) = mpsc::unbounded_channel();
        let (outbox, reports) = mpsc::unbounded_channel();
        let ports = Ports {
            remote,
            entries,
            control: None,
            is_connected: false,
            reports: outbox,
        };
        Self {
            orders,
            reports,
            task: tokio::spawn(ports.run(inbox)),
        }
    }

    pub(super) fn connect(&self, link: &Link) {
        let order = Order::Connect {
            control: link.control.clone(),
            login_warning: link.warning.clone(),
        };
        self.orders.send(order).ok();
    }

    pub(super) fn disconnect(&self) {
        self.orders.send(Order::Disconnect).ok();
    }

    pub(super) fn add(&self, ports: PortPair) {
        self.orders.send(Order::Add(ports)).ok();
    }

    /// Can be cancelled.
    pub(super) async fn report(&mut self) -> Option<Report> {
        self.reports.recv().await
    }

    /// Closes the ports. ssh would keep them for as long as any forwarded connection is open.
    pub(super) async fn close(self) {
        drop(self.orders);
        let limit = Duration::from_millis(Deadline::Exit.scale(CLOSE_MS));
        timeout(limit, self.task).await.ok();
    }
}

impl Ports {
    async fn run(mut self, mut orders: UnboundedReceiver<Order>) {
        let mut retry_ms = RETRY_MS_MIN;
        // A browser makes many connections, and one warning is enough.
        let mut has_told_prohibition = false;
        loop {
            let has_closed = self.entries.iter().any(|entry| entry.state != State::Open);
            let must_retry = has_closed && self.is_connected && self.control.is_some();
            let order = tokio::select! {
                biased;
                order = orders.recv() => order,
                () = prohibition(self.control.as_deref()), if !has_told_prohibition => {
                    has_told_prohibition = true;
                    let server = self.remote.destination();
                    let warning = format!(
                        "{server} has forbidden a forwarded connection; \
                        check AllowTcpForwarding and PermitOpen in its sshd_config"
                    );
                    self.reports.send(Err(warning)).ok();
                    continue;
                }
                () = sleep(Duration::from_millis(retry_ms)), if must_retry => {
                    retry_ms = RETRY_MS_MAX.min(2 * retry_ms);
                    self.open_all(None).await;
                    continue;
                }
            };

            match order {
                Some(Order::Connect {
                    control,
                    login_warning,
                }) => {
                    retry_ms = RETRY_MS_MIN;
                    self.connect(control).await;
                    self.open_all(login_warning).await;
                }
                Some(Order::Disconnect) => self.disconnect().await,
                Some(Order::Add(ports)) => {
                    has_told_prohibition = false;
                    let report = self.add(ports).await;
                    self.reports.send(report).ok();
                }
                None => return self.disconnect().await,
            }
        }
    }

    async fn connect(&mut self, control: Option<Arc<Control>>) {
        // If the user's master had to be bypassed, it is dead and still has the ports.
        let is_private = control.as_ref().is_some_and(|new| new.is_private);
        for entry in &mut self.entries {
            if entry.state != State::Open {
                continue;
            }
            if is_private && let Some(old) = &self.control {
                cancel(old, &entry.forward).await;
            }
            entry.state = State::Closed;
        }

        self.control = control;
        self.is_connected = true;
    }

    /// The ssh of a lost connection can run for minutes, so it has to give its ports up. The
    /// configured forwards of a shared master stay, because the user's other sessions rely on them.
    async fn disconnect(&mut self) {
        self.is_connected = false;
        let Some(control) = &self.control else {
            return;
        };

        for entry in &mut self.entries {
            if entry.state == State::Open && (control.is_private || entry.is_added) {
                cancel(control, &entry.forward).await;
                entry.state = State::Closed;
            }
        }
    }

    /// Opens what is not open, and reports the changes in one message. That takes the place of
    /// the `login_warning` on the screen, so it repeats it.
    async fn open_all(&mut self, login_warning: Option<String>) {
        let mut warnings = Vec::new();
        let mut recovered = Vec::new();
        for index in 0..self.entries.len() {
            let entry = &self.entries[index];
            if entry.state == State::Open {
                continue;
            }

            let result = self.open(entry).await;
            let entry = &mut self.entries[index];
            match (result, entry.state) {
                (Ok(()), State::Failed) => {
                    recovered.push(entry.forward.to_string());
                    entry.state = State::Open;
                }
                (Ok(()), _) => entry.state = State::Open,
                (Err(_), State::Failed) => {}
                (Err(error), _) => {
                    warnings.push(format!("cannot forward {}: {error}", entry.forward));
                    entry.state = State::Failed;
                }
            }
        }

        if !warnings.is_empty() {
            if self.control.is_some() {
                warnings.push("apex keeps trying".into());
            }
            warnings.extend(login_warning);
            self.reports.send(Err(warnings.join("; "))).ok();
        } else if !recovered.is_empty() && login_warning.is_none() {
            let message = format!("now forwarding {}", recovered.join(", "));
            self.reports.send(Ok(message)).ok();
        }
    }

    async fn open(&self, entry: &Entry) -> Result<(), OpenError> {
        let control = self.control.as_ref().ok_or(OpenError::NoControl)?;
        let forward = &entry.forward;

        // A UI that was killed has left its socket. Retries do not disturb that of a running one.
        if entry.state == State::Closed && control.is_private {
            forward.remove_closed_socket();
        }

        // A shared master may have opened a configured port itself.
        if control.is_private || entry.is_added {
            match forward.check_port().map_err(|error| error.kind()) {
                Err(ErrorKind::AddrInUse) => return Err(OpenError::InUse),
                Err(ErrorKind::PermissionDenied) => return Err(OpenError::Forbidden),
                _ => {}
            }
        }

        match control.request("forward", forward.arguments()).await {
            Ok(()) => Ok(()),
            Err(ControlError::Unreachable) => Err(OpenError::Unreachable),
            Err(ControlError::Refused) if forward.listens_on_server() => {
                let server = self.remote.destination().to_string();
                if forward.listens_on_socket() {
                    Err(OpenError::SocketRefused(server))
                } else {
                    Err(OpenError::Refused(server))
                }
            }
            Err(ControlError::Refused) => Err(OpenError::Refused("this machine".into())),
        }
    }

    /// A port that cannot be opened now is not remembered.
    async fn add(&mut self, ports: PortPair) -> Report {
        let PortPair { local, remote } = ports;
        if !self.is_connected {
            return Err(format!(
                "cannot forward port {local} while offline; try again after reconnecting"
            ));
        }

        let mut entry = Entry {
            forward: Forward::on_loopback(ports),
            state: State::Closed,
            is_added: true,
        };
        let is_same = |known: &Entry| known.forward == entry.forward;
        let known = self.entries.iter().position(is_same);
        let is_open = known.is_some_and(|index| self.entries[index].state == State::Open);
        let has_port =
            |other: &Entry| other.state == State::Open && other.forward.has_local_port(local);
        let opened = if is_open {
            Ok(())
        } else if self.entries.iter().any(has_port) {
            Err(OpenError::Taken)
        } else {
            self.open(&entry).await
        };
        if let Err(error) = opened {
            let advice = match error {
                OpenError::NoControl => String::new(),
                OpenError::Unreachable => "; try again".into(),
                _ => format!("; choose another local port, as in LOCAL:{remote}"),
            };
            return Err(format!("cannot forward port {local}: {error}{advice}"));
        }

        entry.state = State::Open;
        if let Some(index) = known {
            self.entries[index] = entry;
        } else {
            self.entries.push(entry);
            self.remote.added_ports().push(ports);
        }
        let server = self.remote.destination();
        Ok(format!(
            "forwarding localhost:{local} to port {remote} on {server}"
        ))
    }
}

/// Waits until the server forbids a connection through a forwarded port.
async fn prohibition(control: Option<&Control>) {
    match control {
        Some(control) => control.prohibition.notified().await,
        None => std::future::pending().await,
    }
}

async fn cancel(control: &Control, forward: &Forward) {
    // If it fails, the master has exited and its ports are closed anyway.
    control.request("cancel", forward.arguments()).await.ok();
    forward.remove_closed_socket();
}
