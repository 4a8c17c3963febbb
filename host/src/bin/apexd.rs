//! apexd: keeps sessions, files, commands and tools, and serves them on a socket of its user.

use std::ffi::OsString;
use std::io::Write as _;
use std::os::unix::net::UnixListener;
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::time::Duration;

use apex_host::channels::tool_host::{RESTART_WAIT_MS, ToolConfig, ToolHandle};
use apex_host::config::{ConfigError, Paths};
use apex_host::logging::Diary;
use apex_host::server::daemon::{self, DaemonConfig};
use apex_host::server::socket::{LinkError, Listener};
use apex_host::storage::journal;
use apex_host::systemd;
use apex_host::terminal;
use apex_host::tools::ToolHost;
use apex_host::tools::packages::share;
use apex_host::tools::runtime::{check, dry_run, filter};
use clap::{Parser, Subcommand};
use mimalloc::MiMalloc;
use rustix::process::Signal;
use tokio::signal::unix::{SignalKind, signal};
use tracing::level_filters::LevelFilter;

#[global_allocator]
static ALLOCATOR: MiMalloc = MiMalloc;

/// The daemon that stores and serves apex sessions. `apex` starts it when needed.
///
/// It supports systemd's socket activation and readiness notification.
#[derive(Debug, Parser)]
// Without colour, clap also strips escape sequences from the arguments that it quotes.
#[command(name = "apexd", version, color = clap::ColorChoice::Never)]
struct Arguments {
    /// Load tools from DIR instead of the bundled ones. May be repeated; if two directories have
    /// the same tool, the earlier one wins.
    #[arg(long, value_name = "DIR")]
    plugins: Vec<PathBuf>,
    /// Stay in the foreground (apexd always does; `apex` puts it into the background).
    #[arg(long)]
    foreground: bool,
    /// Run no tools.
    #[arg(long)]
    no_tools: bool,
    /// Stop the running daemon and take over its sessions and terminals.
    #[arg(long)]
    replace: bool,
    /// Exit after this many seconds without a client, a running command or tool activity. Sessions
    /// are restored at the next start.
    #[arg(long, value_name = "SECONDS")]
    idle_exit: Option<u64>,
    /// The log level: error, warn, info, debug or trace. The log goes to standard error.
    #[arg(long, value_name = "LEVEL", env = "APEX_LOG", default_value = "info")]
    log: LevelFilter,
    #[command(subcommand)]
    order: Option<Order>,
}

#[derive(Debug, Subcommand)]
enum Order {
    /// Runs a WebAssembly filter; used by `|NAME` in apex.
    Filter {
        /// The component or module, with its manifest beside it if it needs permissions.
        file: PathBuf,
        /// The filter's arguments.
        #[arg(trailing_var_arg = true, allow_hyphen_values = true)]
        arguments: Vec<OsString>,
    },
    /// Checks a component against its manifest; used by `apex tool check`.
    Check {
        /// The component, with its manifest beside it.
        file: PathBuf,
    },
    /// Packs, publishes and downloads tools; used by `apex tool`.
    #[command(hide = true)]
    Share(share::Arguments),
    /// Replays a recorded session to a tool; used by `apex tool test`.
    Rehearse {
        /// The component, with its manifest beside it.
        file: PathBuf,
        /// A session file written by `apex export`.
        session: PathBuf,
    },
}

fn main() -> std::io::Result<ExitCode> {
    if std::env::args_os()
        .next()
        .is_some_and(|name| name == terminal::HOLDER_NAME)
    {
        match terminal::run_holder()? {}
    }
    // Before the first thread.
    let handed_over = systemd::handed_over();
    let arguments = Arguments::parse();
    let uid = rustix::process::geteuid().as_raw();
    let mut paths = Paths::new(|name| std::env::var_os(name), uid);
    let has_socket =
        matches!(handed_over, Ok(Some(_))) || std::env::var_os("APEX_RUNTIME_DIR").is_some();
    if arguments.replace && !has_socket {
        paths = paths.map(Paths::of_owner);
    }
    if let Some(order) = &arguments.order {
        return carry_out(paths, order);
    }
    let _diary = Diary::begin(arguments.log, paths.as_ref().ok().map(Paths::diary))?;
    let served = paths
        .map_err(ServeError::Config)
        .and_then(|paths| serve(&arguments, paths, handed_over));
    Ok(match served {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            tracing::error!("{error}");
            ExitCode::FAILURE
        }
    })
}

/// Does something else than to serve.
fn carry_out(paths: Result<Paths, ConfigError>, order: &Order) -> std::io::Result<ExitCode> {
    let cache_dir = |paths: Result<Paths, ConfigError>| {
        let paths = paths.map_err(|error| error.to_string())?;
        Ok::<PathBuf, String>(paths.cache_dir)
    };
    let done = match order {
        Order::Filter { file, arguments } => return run_filter(paths, file, arguments),
        Order::Check { file } => cache_dir(paths)
            .and_then(|cache| check::check(&cache, file))
            .map(|lines| lines.into_iter().map(|line| line + "\n").collect()),
        Order::Share(arguments) => paths
            .map_err(|error| error.to_string())
            .and_then(|paths| check::share(&paths, arguments))
            .map(|()| String::new()),
        Order::Rehearse { file, session } => {
            cache_dir(paths).and_then(|cache| dry_run::run(&cache, file, session))
        }
    };
    match done {
        Ok(text) => {
            std::io::stdout().write_all(text.as_bytes())?;
            Ok(ExitCode::SUCCESS)
        }
        Err(why) => {
            writeln!(std::io::stderr(), "{why}")?;
            Ok(ExitCode::FAILURE)
        }
    }
}

/// Runs a filter in this process. What goes wrong is said where commands say it.
fn run_filter(
    paths: Result<Paths, ConfigError>,
    file: &Path,
    arguments: &[OsString],
) -> std::io::Result<ExitCode> {
    /// What shells say of a program that is there and cannot run.
    const NOT_RUN: u8 = 126;
    let arguments = arguments.iter().map(|argument| argument.to_str());
    let arguments: Option<Vec<&str>> = arguments.collect();
    let arguments = arguments.ok_or("a filter's arguments must be valid UTF-8");
    let ended = paths.map_err(|error| error.to_string()).and_then(|paths| {
        let arguments = arguments.map_err(str::to_owned)?;
        filter::run(&paths, file, &arguments)
    });
    match ended {
        Ok(code) => Ok(u8::try_from(code).unwrap_or(u8::MAX).into()),
        Err(why) => {
            writeln!(std::io::stderr(), "{}: {why}", file.display())?;
            Ok(NOT_RUN.into())
        }
    }
}

/// Why apexd does not serve.
#[derive(Debug)]
enum ServeError {
    Config(ConfigError),
    Link(LinkError),
    System(std::io::Error),
}

impl std::fmt::Display for ServeError {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Self::Config(error) => error.fmt(f),
            Self::Link(error) => error.fmt(f),
            Self::System(error) => write!(f, "cannot start: {error}"),
        }
    }
}

impl From<LinkError> for ServeError {
    fn from(error: LinkError) -> Self {
        Self::Link(error)
    }
}

impl From<std::io::Error> for ServeError {
    fn from(error: std::io::Error) -> Self {
        Self::System(error)
    }
}

fn serve(
    arguments: &Arguments,
    paths: Paths,
    handed_over: std::io::Result<Option<UnixListener>>,
) -> Result<(), ServeError> {
    raise_file_limit();
    leave_terminal();
    let runtime = tokio::runtime::Builder::new_multi_thread()
        .worker_threads(2)
        .thread_name("apexd")
        // A session that loads a large file is always ready to run; the default (61 such steps
        // before the sockets are looked at again) would keep everybody else waiting.
        .event_interval(4)
        .enable_all()
        .build()?;
    runtime.block_on(async {
        // Before the socket, so that a signal is never met by the default action once it is there.
        let mut terminate = signal(SignalKind::terminate())?;
        let mut interrupt = signal(SignalKind::interrupt())?;
        let mut handover = signal(SignalKind::user_defined1())?;
        // A file that grows past the user's limit is an error where it is written, not the end of
        // everything: that is the default action.
        let _too_long = signal(SignalKind::from_raw(Signal::XFSZ.as_raw()))?;
        let listener = listen(&paths, handed_over, arguments.replace).await?;
        // Held until the end.
        let _journals = match journal::lock(&paths.sessions()).await {
            Ok(journals) => journals,
            Err(error) => {
                listener.close();
                return Err(error.into());
            }
        };
        // Who waits for it has something to do meanwhile.
        announce(&paths)?;
        let tools = start_tools(arguments, &paths);
        let shutdown = async {
            tokio::select! {
                _ = terminate.recv() => {}
                _ = interrupt.recv() => {}
            }
            tracing::info!("received a signal; shutting down");
        };
        let idle_exit = arguments.idle_exit.map(Duration::from_secs);
        daemon::run_with_holders(
            DaemonConfig {
                paths,
                tools,
                idle_exit,
            },
            listener,
            shutdown,
            handover.recv(),
        )
        .await;
        Ok(())
    })
}

async fn listen(
    paths: &Paths,
    handed_over: std::io::Result<Option<UnixListener>>,
    is_replacing: bool,
) -> Result<Listener, LinkError> {
    let handed_over =
        handed_over.map_err(|error| LinkError::HandedOver(paths.socket(), error.to_string()))?;
    match handed_over {
        handed_over if is_replacing => Listener::replace(paths, handed_over).await,
        Some(socket) => Listener::adopt(paths, socket),
        None => Listener::bind(paths),
    }
}

fn start_tools(arguments: &Arguments, paths: &Paths) -> ToolHandle {
    if arguments.no_tools {
        // Its receiver is gone: whoever asks hears at once that no tools run.
        return ToolHandle::new().0;
    }
    let mut plugin_dirs = arguments.plugins.clone();
    if plugin_dirs.is_empty()
        && let Ok(apexd) = std::env::current_exe()
    {
        plugin_dirs = bundled_directories(&apexd);
    }
    plugin_dirs.push(paths.plugins());
    ToolHost::start(ToolConfig {
        plugin_dirs,
        grants_path: paths.grants(),
        cache_dir: paths.cache_dir.clone(),
        filters_dir: paths.filters(),
        starts_dir: paths.starts(),
        data_dir: paths.data_dir.join("tool"),
        restart_wait_ms: RESTART_WAIT_MS,
    })
}

/// Returns where the bundled tools are: in `PREFIX/lib/apex/plugins` for `PREFIX/bin/apexd`, and
/// in `plugins` next to the program.
fn bundled_directories(apexd: &Path) -> Vec<PathBuf> {
    let bin = apexd
        .parent()
        .filter(|directory| directory.ends_with("bin"));
    let installed = bin.map(|bin| bin.with_file_name("lib").join("apex/plugins"));
    let beside = apexd.with_file_name("plugins");
    match installed {
        // A missing directory has to be polled, which would keep an idle daemon waking up.
        Some(installed) if installed.is_dir() && !beside.is_dir() => vec![installed],
        installed => installed.into_iter().chain([beside]).collect(),
    }
}

/// Tells whoever started the daemon that it serves.
fn announce(paths: &Paths) -> std::io::Result<()> {
    let mut stdout = std::io::stdout().lock();
    writeln!(stdout, "ready {}", paths.socket().display())?;
    stdout.flush()?;
    if let Some(manager) = std::env::var_os(systemd::NOTIFY_VARIABLE)
        && let Err(error) = systemd::tell_ready(&manager)
    {
        tracing::warn!("cannot notify the service manager: {error}");
    }
    tracing::info!("apexd serves clients on {}", paths.socket().display());
    Ok(())
}

/// Begins a process session of its own, so that the terminal in which `apex` started the daemon can
/// close. Only here can that be done by safe code. Who leads a process group cannot: a daemon that
/// a shell started by hand, which stays in the foreground.
fn leave_terminal() {
    if let Err(error) = rustix::process::setsid() {
        tracing::debug!("cannot detach from the terminal: {error}");
    }
}

/// Lets the daemon have as many files open as the system allows it.
fn raise_file_limit() {
    use rustix::process::{Resource, getrlimit, setrlimit};
    let mut limit = getrlimit(Resource::Nofile);
    limit.current = limit.maximum;
    if let Err(error) = setrlimit(Resource::Nofile, limit) {
        tracing::debug!("cannot raise the limit of open files: {error}");
    }
}
