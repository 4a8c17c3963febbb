//! `apex web start`: starts the session's gateway if necessary, and makes a link.

use std::ffi::OsString;
use std::net::IpAddr;
use std::os::unix::ffi::OsStrExt as _;
use std::path::{Path, PathBuf};
use std::time::Duration;

use apex_client::client::browser::Browser;
use apex_client::link::route::Route;
use apex_gateway_control::{
    Answer, Config, Directory, Link, LinkOptions, Listen, Proxies, Request, Tls,
};
use tokio::time::timeout;

use super::describe::duration;
use super::target;
use crate::ask::{Asker, Context, Missing};
use crate::error::CliError;
use crate::follow::Following;
use crate::gateways;
use crate::output::{Output, complain};
use crate::{discovery, place};

/// The time to wait for a browser's failure. A browser that starts may never exit.
const OPEN_TIME: Duration = Duration::from_secs(1);
const NAME_LEN_MAX: usize = 32;

/// Serves the session, and prints and opens a link that can be used once.
///
/// Run it again for each further browser. Anyone with the link can run commands as you, unless it
/// is read-only.
#[derive(Debug, clap::Args)]
pub(super) struct Arguments {
    /// Makes a link for a viewer, and does not open it.
    #[arg(long)]
    read_only: bool,
    /// The name that other UIs see (default: `browser`, or `viewer`).
    #[arg(long, value_parser = parse_name)]
    name: Option<String>,
    /// The time within which the link must be used, at most a day.
    #[arg(long, value_name = "SECONDS", default_value_t = 600)]
    #[arg(value_parser = clap::value_parser!(u32).range(1..=86_400))]
    expires: u32,
    /// Only prints the link.
    #[arg(long)]
    no_open: bool,
    /// The address to listen on (default: 127.0.0.1). Only loopback works without TLS.
    #[arg(long, value_name = "IP")]
    address: Option<IpAddr>,
    /// The port to listen on (default: the session's previous port, or a free one).
    #[arg(long)]
    port: Option<u16>,
    /// The TLS certificate chain, in PEM format.
    #[arg(long, value_name = "FILE", requires = "key")]
    cert: Option<PathBuf>,
    /// The certificate's private key, in PEM format.
    #[arg(long, value_name = "FILE", requires = "cert")]
    key: Option<PathBuf>,
    /// The address that browsers use, such as `https://name:8443`, if it is not IP and PORT.
    #[arg(long)]
    url: Option<String>,
    /// Prints JSON.
    #[arg(long)]
    json: bool,
}

pub(super) async fn run(
    context: &Context,
    arguments: &Arguments,
    output: &mut Output,
) -> Result<(), CliError> {
    let directory = target::directory(context)?;
    ensure_gateway(context, &directory, arguments.listen()?).await?;
    let Some(Answer::Link(Link { id, link, redirect })) =
        gateways::ask(&directory, &Request::Link(arguments.link_options()?)).await?
    else {
        return Err(gateways::unexpected());
    };
    if arguments.json {
        output.json(&serde_json::json!({
            "id": id,
            "link": link,
            "session": context.session,
            "read_only": arguments.read_only,
            "expires_in": arguments.expires,
        }))?;
    } else {
        let gives = if arguments.read_only {
            "shows the session"
        } else {
            "gives full access"
        };
        let time = duration(arguments.expires.into());
        output.line(&link)?;
        output.line(format_args!(
            "This link {gives}. It works once, within {time}."
        ))?;
    }
    output.flush()?;
    if let Some(page) = redirect {
        let mut browser = Browser::default();
        browser.open(file_url(&page));
        if let Ok(Some(_)) = timeout(OPEN_TIME, browser.failed()).await {
            complain("apex: cannot start a browser; open the link yourself, or set BROWSER\n");
        }
    }
    Ok(())
}

impl Arguments {
    fn listen(&self) -> Result<Listen, CliError> {
        let absolute = |path| std::path::absolute(path).map_err(CliError::System);
        let tls = match self.cert.as_ref().zip(self.key.as_ref()) {
            Some((cert, key)) => Some(Tls {
                cert: absolute(cert)?,
                key: absolute(key)?,
            }),
            None => None,
        };
        Ok(Listen {
            address: self.address,
            port: self.port,
            tls,
            url: self.url.clone(),
        })
    }

    fn link_options(&self) -> Result<LinkOptions, CliError> {
        // Without a desktop, xdg-open would give the link to a text browser.
        let is_set = |name| std::env::var_os(name).is_some_and(|value| !value.is_empty());
        let has_browser = ["BROWSER", "DISPLAY", "WAYLAND_DISPLAY"]
            .into_iter()
            .any(is_set)
            || (cfg!(target_os = "macos") && !is_set("SSH_CONNECTION"));
        let mut redirect_directory = None;
        if has_browser && !self.no_open && !self.read_only {
            let runtime = discovery::runtime_dir()?;
            runtime.make()?;
            redirect_directory = Some(runtime.path().to_owned());
        }
        let default_name = if self.read_only { "viewer" } else { "browser" };
        Ok(LinkOptions {
            read_only: self.read_only,
            name: self.name.as_deref().unwrap_or(default_name).into(),
            seconds: self.expires,
            redirect_directory,
        })
    }
}

/// Starts the gateway, unless that of this installation is running.
pub(super) async fn ensure_gateway(
    context: &Context,
    directory: &Directory,
    mut listen: Listen,
) -> Result<(), CliError> {
    // This may replace an older daemon, and its gateways with it, so it precedes the lock.
    gateways::program()?;
    ensure_session(context).await?;

    let _lock = gateways::lock_for_start(directory)?;
    let mut logins = None;
    if let Some(running) = gateways::status(directory).await? {
        if listen != Listen::default() && listen != running.options {
            return Err(CliError::Tool(format!(
                "the session is already served at {} with other options; run `apex web stop` first",
                running.url
            )));
        }
        if !gateways::is_outdated(&running)? {
            return Ok(());
        }
        logins = gateways::stop(directory).await?;
        listen = running.options;
    }
    if context.route.is_remote() {
        // The gateway has no terminal on which ssh could ask for a password.
        context
            .route
            .clone()
            .behind_screen()
            .connect()
            .await
            .inspect_err(|_| {
                complain("apex: the gateway needs ssh to log in without a prompt; use ssh-agent\n");
            })?;
    }
    let apex = apex_sys::program::path().map_err(CliError::System)?;
    let session = format!("--session={}", context.session);
    let transfer = beside_daemon(context, &apex, &[&session, gateways::COMMAND, "transfer"]);
    let config = Config {
        directory: directory.clone(),
        target: target::target(context),
        working_directory: place::absolute(".", &context.directory)?,
        listen,
        proxies: proxies(context, &apex),
        preferences: vec![apex.into(), gateways::COMMAND.into(), "preferences".into()],
        transfer,
        logins,
    };
    for warning in gateways::launch(&config).await? {
        complain(&format!("apex: {warning}\n"));
    }
    Ok(())
}

/// Starts the daemon and creates the session, which a viewer's page cannot do.
async fn ensure_session(context: &Context) -> Result<(), CliError> {
    let asker = Asker::connect(context, Missing::Start).await?;
    let mut following = Following::join(asker, context, "web").await?;
    following.begin_in(context).await?;
    following.leave().await
}

fn proxies(context: &Context, apex: &Path) -> Proxies {
    let proxy = |options: &[&str]| beside_daemon(context, apex, &[&["proxy"], options].concat());
    Proxies {
        starting: proxy(&[]),
        joining: proxy(&["--no-start"]),
        read_only: proxy(&["--read-only", &format!("--session={}", context.session)]),
    }
}

/// Returns the command that runs `apex` with these arguments on the daemon's machine.
fn beside_daemon(context: &Context, apex: &Path, words: &[&str]) -> Vec<OsString> {
    let mut command = vec![OsString::from(apex)];
    if let Route::Ssh(remote) = &context.route {
        command.push(format!("--ssh={}", remote.destination()).into());
        let plain = (remote.has_shell() == Some(false)).then_some("--plain");
        let relay = ["remote", "relay"].into_iter().chain(plain).chain(["--"]);
        command.extend(relay.map(Into::into));
    }
    command.extend(words.iter().map(Into::into));
    command
}

fn file_url(path: &Path) -> String {
    let escape = |&byte: &u8| match byte {
        b'/' | b'-' | b'.' | b'_' => char::from(byte).into(),
        _ if byte.is_ascii_alphanumeric() => char::from(byte).into(),
        _ => format!("%{byte:02X}"),
    };
    let path: String = path.as_os_str().as_bytes().iter().map(escape).collect();
    format!("file://{path}")
}

fn parse_name(name: &str) -> Result<String, String> {
    let is_valid = (1..=NAME_LEN_MAX).contains(&name.chars().count())
        && !name.contains(|c: char| c.is_control() || c == '@');
    let error = || format!("expected 1 to {NAME_LEN_MAX} printable characters other than @");
    is_valid.then(|| name.into()).ok_or_else(error)
}
