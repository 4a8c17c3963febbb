//! A daemon on another machine, over `ssh DESTINATION apex proxy`.
//!
//! 1. ssh has one end of a pair of sockets as its input and output, so that a [`Link`] over it is
//!    one like any other. What shells print there first is noise before the magic.
//! 2. Before there is a screen, ssh may ask for a password: it does so on the terminal, and what it
//!    says beside is passed on. Behind a screen it asks only through [`Askpass`], when the user
//!    has started a login, and its last line is the reason of a failure.
//! 3. Nobody ends the ssh of a link that is dropped: it still carries what was written, and ends at
//!    the end of its input.
//! 4. `sh` finds the server's apex. A restricted login or a substitute for ssh may only be able to
//!    run the plain command `apex proxy`, so that is tried next.
//! 5. The ssh of a UI always has a master: the user's, or else a private one that is itself.

use std::env;
use std::ffi::OsString;
use std::path::PathBuf;
use std::process::{ExitStatus, Stdio};
use std::sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError};
use std::time::Duration;

use apex_replica::protocol::wire::WireError;
use apex_replica::protocol::wording::programs::failure_in;
use apex_replica::timeouts::Deadline;
use apex_sys::askpass::Askpass;
use apex_ui_model::remote::{PortPair, Server, is_denial};
use tokio::net::UnixStream;
use tokio::process::Command;
use tokio::sync::watch;
use tokio::time::timeout;

use super::control::{Control, Hold};
pub use super::destination::Destination;
use super::destination::shell_word;
pub use super::error::RemoteError;
use super::error::SSH_CONNECT_MS;
use super::forward::Forward;
use super::masters::Masters;
use super::noise::Noise;
use super::ssh::{Ssh, lines};
use super::{Link, LinkError};

/// Shell commands that set `apex_bin` to the server's apex, and report it. They pass
/// through any login shell in single quotes, because they have no newline, backslash or `!`.
pub const FIND_APEX: &str = concat!(
    // The first output shows that a master is alive, and ends the login scripts' last line.
    "echo .; export APEX_OVER_SSH=1; ",
    r#"apex_is() { apex_bin=$1; [ -f "$1" ] && [ -x "$1" ]; }; "#,
    r#"apex_is "$HOME/.apex-remote/current/apex" || "#,
    "{ apex_bin=apex; command -v apex >/dev/null; } || ",
    r#"apex_is "$HOME/.local/bin/apex" || apex_is "$HOME/.cargo/bin/apex" || "#,
    // Anywhere else, only the login shell knows it.
    r#"apex_is "$(exec 2>/dev/null; PATH=$(echo "echo; exec printenv PATH" | "#,
    r#"timeout -s KILL 10 "${SHELL:-sh}" -l | tail -n 1); command -v apex)" || apex_bin=apex; "#,
    r#"echo "apex-program: ${apex_bin#"$HOME"/}""#,
);

/// How long a command may be silent before its master is tested. The test may take twice that.
const MASTER_MS: u64 = 5_000;

/// The exit code of an apex that cannot reach its daemon.
const NO_DAEMON: i32 = 5;
/// The exit code of ssh for its own failures.
const SSH_FAILED: i32 = 255;
/// The exit code of shells that do not find a program.
const NOT_FOUND: i32 = 127;

/// What ssh is told where the user's configuration leaves it open: the option, its value there
/// then, and ours.
const DEFAULTS: [(&str, &str, &str); 2] = [
    // The third question without an answer ends a connection that went away without a word.
    ("ServerAliveInterval", "0", "5"),
    ("ConnectTimeout", "none", "15"),
];

/// Settings for interactive logins that would break the link: how a line of `ssh -G` starts, and
/// the option that overrides it. They are passed only if needed, because older ssh lacks some.
const OVERRIDES: [(&str, &str); 9] = [
    // A refused login must be told from a network that is down.
    ("loglevel QUIET", "-oLogLevel=ERROR"),
    ("loglevel SILENT", "-oLogLevel=ERROR"),
    ("remotecommand ", "-oRemoteCommand=none"),
    // A UI requests them once it is connected.
    ("localforward ", "-oClearAllForwardings=yes"),
    ("remoteforward ", "-oClearAllForwardings=yes"),
    ("dynamicforward ", "-oClearAllForwardings=yes"),
    ("sessiontype none", "-oSessionType=default"),
    ("stdinnull yes", "-oStdinNull=no"),
    (
        "forkafterauthentication yes",
        "-oForkAfterAuthentication=no",
    ),
];

/// The way to the daemon of another machine.
#[derive(Clone, Debug)]
pub struct Remote {
    program: OsString,
    destination: Destination,
    options: Vec<String>,
    asking: Asking,
    /// The program through which ssh and those of its jump hosts ask behind a screen.
    askpass: Option<PathBuf>,
    masters: Arc<Masters>,
    /// The server's apex, once a connection has found it.
    apex: Arc<OnceLock<String>>,
    /// Whether commands can go through `sh`, once a connection has shown that.
    has_shell: Arc<OnceLock<bool>>,
    is_for_ui: bool,
    configured_forwards: Vec<Forward>,
    /// The ports that the user has forwarded from the menu, in any session.
    added_ports: Arc<Mutex<Vec<PortPair>>>,
    /// The login of the session that the UI has just left.
    kept_login: Arc<Mutex<Option<Hold>>>,
}

/// Where ssh asks for a password.
#[derive(Clone, Debug)]
enum Asking {
    Terminal,
    /// The UI also shows what ssh prints.
    Ui(watch::Sender<String>),
    Nowhere,
}

/// An ssh that did not reach a daemon.
struct Failure {
    error: LinkError,
    status: Option<ExitStatus>,
    /// The end of its standard error, and whether the user has seen that.
    said: Vec<String>,
    is_shown: bool,
}

impl Remote {
    /// Returns the way to a destination, by the program that `$APEX_SSH` names, else by `ssh`.
    pub async fn find(destination: Destination) -> Self {
        let program = env::var_os("APEX_SSH").filter(|program| !program.is_empty());
        let program = program.unwrap_or_else(|| "ssh".into());
        let mut command = Command::new(&program);
        command.args(["-G", "--", &destination.0]);
        let answer = command.stdin(Stdio::null()).output().await;
        // A program that does not know the question is told all.
        let configured = answer.map(|answer| answer.stdout).unwrap_or_default();
        let configured = String::from_utf8_lossy(&configured);
        Self {
            program,
            options: open_options(&configured),
            destination,
            asking: Asking::Terminal,
            askpass: None,
            masters: Arc::new(Masters::new(&configured)),
            apex: Arc::default(),
            has_shell: Arc::default(),
            is_for_ui: false,
            configured_forwards: Forward::all_of(&configured),
            added_ports: Arc::default(),
            kept_login: Arc::default(),
        }
    }

    /// Returns the same way for a UI, whose connections can forward ports.
    #[must_use]
    pub fn for_ui(self) -> Self {
        Self {
            is_for_ui: true,
            ..self
        }
    }

    pub(super) fn configured_forwards(&self) -> &[Forward] {
        &self.configured_forwards
    }

    pub(super) fn added_ports(&self) -> MutexGuard<'_, Vec<PortPair>> {
        lock(&self.added_ports)
    }

    /// Lets the next connection use the login of one that is about to end.
    pub(super) fn keep_login(&self, link: &Link) {
        let private = link.control.as_ref().filter(|control| control.is_private);
        *lock(&self.kept_login) = private.and_then(Control::hold);
    }

    /// Returns the same way behind a screen: ssh does not ask the user anything.
    #[must_use]
    pub fn unattended(self) -> Self {
        Self {
            asking: Asking::Nowhere,
            ..self
        }
    }

    /// Returns the same way with questions sent to `askpass`. Unless a user watches the `output`,
    /// only a jump host asks, because `BatchMode` does not reach it.
    pub(super) fn through(&self, askpass: &Askpass, output: Option<watch::Sender<String>>) -> Self {
        Self {
            asking: output.map_or(Asking::Nowhere, Asking::Ui),
            askpass: Some(askpass.program()),
            ..self.clone()
        }
    }

    /// Connects to the daemon there; if none runs, it is started when `is_started`.
    ///
    /// # Errors
    /// [`RemoteError`].
    pub async fn connect(&self, is_started: bool) -> Result<Link, RemoteError> {
        self.connect_after("", is_started).await
    }

    /// Like [`Self::connect`], for a client that starts no program there and so need not
    /// run the login scripts.
    pub async fn connect_briefly(&self) -> Result<Link, RemoteError> {
        self.connect_after("APEX_OVER_SSH=brief; ", true).await
    }

    async fn connect_after(&self, first: &str, is_started: bool) -> Result<Link, RemoteError> {
        let command = self.locate(proxy_command(is_started), first);
        let ssh = self.start(&command).await?;
        Box::pin(self.connect_through(ssh, is_started)).await
    }

    /// Starts a command of the server's login shell, around a master that is dead.
    pub async fn start(&self, command: &str) -> Result<Ssh, RemoteError> {
        // A login follows an attempt that has tested the masters.
        if let Asking::Ui(output) = &self.asking {
            let mut ssh = self.spawn(command)?;
            ssh.process.watcher = Some(output.clone());
            return Ok(ssh);
        }

        let limit = Duration::from_millis(Deadline::Handshake.scale(MASTER_MS));
        let kept_login = lock(&self.kept_login).take();
        if let Some(hold) = kept_login {
            let mut ssh = self.spawn_through(command, Some(Arc::clone(&hold.control)))?;
            if ssh.responds_within(limit).await {
                return Ok(ssh);
            }
            ssh.kill().await;
        }

        self.masters.set_dead(false);
        // Behind a jump host's master, silence could be a question on the terminal.
        let counts_hops = matches!(self.asking, Asking::Nowhere);
        let exist = (self.masters).exist(&self.program, &self.destination, counts_hops);
        match timeout(limit, exist).await {
            Ok(false) => return self.spawn(command),
            Ok(true) => {
                let mut ssh = self.spawn(command)?;
                if ssh.responds_within(limit).await || self.is_reachable(2 * limit).await? {
                    return Ok(ssh);
                }
                ssh.kill().await;
            }
            Err(_) => {}
        }
        self.masters.set_dead(true);
        self.spawn(command)
    }

    /// Starts the server's apex with these arguments, for [`Ssh::relay`].
    pub async fn start_apex(&self, arguments: &[String]) -> Result<Ssh, RemoteError> {
        let words = Vec::from_iter(arguments.iter().map(|it| shell_word(it)));
        let command = format!("apex {}", words.join(" "));
        self.start(&self.locate(&command, "echo apex-reply:; "))
            .await
    }

    /// Asks for a subsystem that does not exist. The server refuses that without starting a shell,
    /// so slow login scripts are not taken for a dead master.
    async fn is_reachable(&self, limit: Duration) -> Result<bool, RemoteError> {
        let mut probing = self.clone().unattended();
        probing.options.push("-s".into());
        probing.is_for_ui = false;
        Ok(probing.spawn("apex-probe")?.responds_within(limit).await)
    }

    fn spawn(&self, command: &str) -> Result<Ssh, RemoteError> {
        self.spawn_through(command, self.control().map(Arc::new))
    }

    /// Chooses the master of the next ssh.
    fn control(&self) -> Option<Control> {
        if !self.is_for_ui || !self.masters.are_supported {
            return None;
        }
        match self.masters.shared_path() {
            Some(path) => Some(Control::shared(&self.program, &self.destination, path)),
            None => Control::private(&self.program, &self.destination),
        }
    }

    fn spawn_through(
        &self,
        command: &str,
        control: Option<Arc<Control>>,
    ) -> Result<Ssh, RemoteError> {
        let mut ssh = Command::new(&self.program);
        ssh.args(matches!(self.asking, Asking::Nowhere).then_some("-oBatchMode=yes"));
        ssh.arg("-T").args(&self.options);
        // The first value of an option counts, so these override those that bypass a dead master.
        ssh.args(control.iter().flat_map(|control| control.options()));
        ssh.args(self.masters.options(&self.program));
        ssh.args(["--", &self.destination.0, command]);
        if let Some(askpass) = &self.askpass {
            ssh.env("SSH_ASKPASS", askpass);
            ssh.env("SSH_ASKPASS_REQUIRE", "force");
        }

        let spawned = Ssh::spawn(ssh, matches!(self.asking, Asking::Terminal));
        let mut ssh = spawned.map_err(|source| RemoteError::Spawn {
            program: self.program.clone(),
            source,
        })?;
        ssh.control = control;
        Ok(ssh)
    }

    /// Returns whether the server runs `sh`, once a connection has shown that.
    pub fn has_shell(&self) -> Option<bool> {
        self.has_shell.get().copied()
    }

    /// Notes whether the server runs `sh`, so that only one command is ever tried.
    pub fn note_shell_access(&self, has_shell: bool) {
        self.has_shell.set(has_shell).ok();
    }

    /// Like [`Self::connect`], with an ssh whose command should become `apex proxy`.
    pub async fn connect_through(&self, ssh: Ssh, is_started: bool) -> Result<Link, RemoteError> {
        let first = match self.greet(ssh).await {
            Ok(link) => {
                self.note_shell_access(true);
                return Ok(link);
            }
            Err(failure) => failure,
        };
        let code = first.status.and_then(|status| status.code());
        if self.has_shell().is_some()
            || matches!(code, None | Some(SSH_FAILED | NO_DAEMON))
            || !matches!(first.error, LinkError::Wire(WireError::Magic(_)))
        {
            return Err(self.explain(*first));
        }
        let mut ssh = self.spawn(proxy_command(is_started))?;
        // The user has seen the banner and the login script's messages.
        ssh.process.is_shown = false;
        let link = self.greet(ssh).await.map_err(|mut failure| {
            failure.is_shown = first.is_shown && failure.said == first.said;
            self.explain(*failure)
        })?;
        self.note_shell_access(false);
        Ok(link)
    }

    async fn greet(&self, mut ssh: Ssh) -> Result<Link, Box<Failure>> {
        let opening = self.open(ssh.stream, &mut ssh.noise);
        let opened = ssh.process.during(opening).await;
        if let Some(apex) = ssh.noise.program {
            self.apex.set(apex).ok();
        }
        match opened {
            Ok(mut link) => {
                let warning = ssh.noise.warning.map(|it| lines(it.as_bytes()).concat());
                link.warning = warning.map(|it| format!("{}: {it}", self.destination));
                link.control.clone_from(&ssh.control);
                ssh.process.detach(ssh.control.as_ref());
                Ok(link)
            }
            Err(error) => {
                let is_shown = ssh.process.is_shown;
                let (status, said) = ssh.process.end().await;
                Err(Box::new(Failure {
                    error,
                    status,
                    said,
                    is_shown,
                }))
            }
        }
    }

    /// Returns the machine that this connects to.
    pub const fn destination(&self) -> &Destination {
        &self.destination
    }

    /// Returns the names for the commands that messages suggest.
    pub fn server(&self) -> Server {
        Server {
            name: shell_word(&self.destination.0),
            // The server's shell splits the words again, and its text is not trusted here.
            program: match self.apex.get() {
                Some(path) if shell_word(path) == *path => path.clone(),
                _ => "apex".into(),
            },
        }
    }

    /// Makes the command `apex ...` find the server's apex, and run it after the commands `first`.
    fn locate(&self, command: &str, first: &str) -> String {
        if self.has_shell() == Some(false) {
            return command.into();
        }
        format!(r#"sh -c '{FIND_APEX}; {first}shift; exec "$apex_bin" "$@"' sh {command}"#)
    }

    /// There is no deadline while the user can be asked for a password.
    async fn open(&self, mut stream: UnixStream, noise: &mut Noise) -> Result<Link, LinkError> {
        let opening = async {
            while noise.read_reply(&mut stream).await.is_some() {}
            if noise.is_endless() {
                return Err(WireError::Magic(noise.rest().into()).into());
            }
            Link::open(stream, noise.rest()).await
        };
        if !matches!(self.asking, Asking::Nowhere) {
            return opening.await;
        }
        let opened = timeout(Duration::from_millis(SSH_CONNECT_MS), opening).await;
        opened.unwrap_or_else(|_| {
            Err(LinkError::Remote(RemoteError::Silent {
                destination: self.destination.clone(),
            }))
        })
    }

    fn explain(&self, failure: Failure) -> RemoteError {
        let Failure {
            error,
            status,
            said,
            is_shown,
        } = failure;
        let destination = self.destination.clone();
        let printed = match error {
            LinkError::Remote(error) => return error,
            LinkError::Mismatch { ours, theirs } => {
                return RemoteError::Mismatch {
                    destination,
                    ours,
                    theirs,
                };
            }
            LinkError::Wire(WireError::Magic(noise)) => lines(&noise),
            _ => Vec::new(),
        };
        let code = status.and_then(|status| status.code());
        // Not every shell has an exit code of its own for that.
        let is_missing = |line: &String| line.to_lowercase().contains("command not found");
        if code == Some(NOT_FOUND) || code != Some(SSH_FAILED) && said.iter().any(is_missing) {
            return RemoteError::NoApex { destination };
        }
        // apex says first what is wrong, and then what to do; ssh ends with the reason, and names
        // the machine.
        let of_apex = said.iter().find_map(|line| failure_in(line));
        let of_apex = of_apex.map(|reason| format!("{destination}: {reason}"));
        let denial = said
            .iter()
            .rfind(|it| code == Some(SSH_FAILED) && is_denial(it));
        let reason = of_apex.or_else(|| denial.or(said.last()).cloned());
        RemoteError::Ended {
            destination,
            status,
            reason: reason.filter(|_| !is_shown),
            printed,
        }
    }
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

const fn proxy_command(is_started: bool) -> &'static str {
    if is_started {
        "apex proxy"
    } else {
        "apex proxy --no-start"
    }
}

/// Returns the options to add to a configuration, given as `ssh -G` prints it.
fn open_options(configured: &str) -> Vec<String> {
    let settings = || configured.lines().filter_map(|line| line.split_once(' '));
    let is_open = |(option, unset, _): &&(&str, &str, &str)| {
        let setting = settings().find(|(name, _)| name.eq_ignore_ascii_case(option));
        setting.is_none_or(|(_, value)| value == *unset)
    };
    let overrides = OVERRIDES
        .iter()
        .filter(|(start, _)| configured.lines().any(|line| line.starts_with(start)));
    let open = DEFAULTS.iter().filter(is_open);
    open.map(|(option, _, value)| format!("-o{option}={value}"))
        .chain(overrides.map(|(_, option)| (*option).to_owned()))
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_ssh_would_take_for_an_option_is_no_destination() {
        for text in ["", "-oProxyCommand=reboot", "--", "-"] {
            assert!(text.parse::<Destination>().is_err(), "{text:?}");
        }
        for text in ["host", "me@host", "ssh://me@host:2222"] {
            assert_eq!(text.parse::<Destination>().unwrap().to_string(), text);
        }
    }

    #[test]
    fn what_the_user_has_configured_is_left_alone() {
        let ours = ["-oServerAliveInterval=5", "-oConnectTimeout=15"];
        for (configured, options) in [
            ("", &ours[..]),
            (
                "user me\nserveraliveinterval 0\nconnecttimeout none\n",
                &ours,
            ),
            ("serveraliveinterval 60\nconnecttimeout none\n", &ours[1..]),
            ("connecttimeout 3\nserveraliveinterval 60\n", &[]),
        ] {
            assert_eq!(open_options(configured), options, "{configured:?}");
        }
    }
}
