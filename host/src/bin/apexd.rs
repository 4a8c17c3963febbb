//! The `apexd` program: serves sessions on a Unix socket, or runs one of its subcommands.

use std::ffi::OsString;
use std::io::{self, Write as _};
use std::os::unix::net::UnixListener;
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::time::Duration;

use apex_daemon::channels::tool_host::{RESTART_WAIT_MS, ToolConfig, ToolHandle};
use apex_daemon::config::{ConfigError, Paths};
use apex_daemon::logging::Logger;
use apex_daemon::server::daemon::{self, DaemonConfig};
use apex_daemon::server::socket::{Listener, SocketError};
use apex_daemon::storage::journal;
use apex_daemon::systemd;
use apex_daemon::terminal;
use apex_replica::timeouts::{self, Timeouts};
use apex_tool_host::ToolHost;
use apex_tool_host::packages::{share, test_grant};
use apex_tool_host::runtime::{ask, check, doctor, dry_run, filter, precompile, reaper};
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
#[expect(clippy::struct_excessive_bools, reason = "each is a flag")]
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
    /// With --replace, go ahead without asking, even if unsaved private text is lost.
    #[arg(long, requires = "replace")]
    force: bool,
    /// Exit after this many seconds without a client, a running command or tool activity. Sessions
    /// are restored at the next start.
    #[arg(long, value_name = "SECONDS")]
    idle_exit: Option<u64>,
    /// The log level: error, warn, info, debug or trace. The log goes to standard error.
    #[arg(long, value_name = "LEVEL", env = "APEX_LOG", default_value = "info")]
    log: LevelFilter,
    #[command(subcommand)]
    command: Option<Command>,
}

#[derive(Debug, Subcommand)]
enum Command {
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
    /// Compiles the installed tools now, instead of at the first start; used by the installers.
    Compile,
    /// Packs, publishes and downloads tools; used by `apex tool`.
    #[command(hide = true)]
    Share(share::Arguments),
    /// Downloads a package's grammars and installs its programs; used by the daemon.
    #[command(hide = true)]
    SetUp {
        file: PathBuf,
        sha256: String,
        directory: PathBuf,
    },
    /// Lists the permissions of tools in a test; used by `apex tool test`.
    #[command(hide = true)]
    TestPermissions(test_grant::Arguments),
    /// Calls a service of a tool that has no permissions; used by `apex language add`.
    #[command(hide = true)]
    Ask {
        file: PathBuf,
        service: String,
        request: String,
    },
    /// Carries out the checks of the tools that have some roles; used by `apex doctor`.
    #[command(hide = true)]
    Doctor(doctor::Arguments),
    /// Replays a recorded session to a tool; used by `apex tool test`.
    Rehearse {
        /// The component, with its manifest beside it.
        file: PathBuf,
        /// A session file written by `apex export`.
        session: PathBuf,
        /// Replays without UIs and files, for a stored `--expect` file that was recorded so.
        #[arg(long)]
        basic: bool,
    },
}

fn main() -> io::Result<ExitCode> {
    if std::env::args_os().next() == Some(terminal::HOLDER_NAME.into()) {
        match terminal::run_holder()? {}
    }
    if let Some(code) = apex_sys::askpass::run_if_invoked().or_else(reaper::run_if_invoked) {
        return Ok(code);
    }
    // Before the first thread.
    let inherited = systemd::handed_over();
    let arguments = Arguments::parse();
    let factors = std::env::var_os(timeouts::VARIABLE).unwrap_or_default();
    match factors.to_string_lossy().parse::<Timeouts>() {
        Ok(timeouts) => timeouts.install(),
        Err(error) => {
            writeln!(io::stderr(), "apexd: {error}")?;
            return Ok(ExitCode::from(2));
        }
    }
    let uid = rustix::process::geteuid().as_raw();
    let mut paths = Paths::new(|name| std::env::var_os(name), uid);
    let has_socket =
        matches!(inherited, Ok(Some(_))) || std::env::var_os("APEX_RUNTIME_DIR").is_some();
    if arguments.replace && !has_socket {
        paths = paths.map(Paths::of_owner);
    }
    if let Some(command) = &arguments.command {
        return run_command(paths, command, &arguments.plugins);
    }
    let _logger = Logger::begin(arguments.log, paths.as_ref().ok().map(Paths::log))?;
    let served = paths
        .map_err(ServeError::Config)
        .and_then(|paths| serve(&arguments, paths, inherited));
    Ok(match served {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            tracing::error!("{error}");
            ExitCode::FAILURE
        }
    })
}

fn run_command(
    paths: Result<Paths, ConfigError>,
    command: &Command,
    plugins: &[PathBuf],
) -> io::Result<ExitCode> {
    let paths = paths.map_err(|error| error.to_string());
    let join = |lines: Vec<String>| {
        lines
            .into_iter()
            .map(|line| line + "\n")
            .collect::<String>()
    };
    let output = match command {
        Command::Filter { file, arguments } => return run_filter(paths, file, arguments),
        Command::Check { file } => paths
            .and_then(|paths| check::check(&paths.cache_dir, file))
            .map(join),
        Command::Compile => paths.and_then(|paths| {
            let progress = |name: &str| drop(writeln!(io::stdout(), "Compiling {name}"));
            precompile::run(&paths.cache_dir, &plugin_dirs(plugins, &paths), progress)?;
            Ok(String::new())
        }),
        Command::SetUp {
            file,
            sha256,
            directory,
        } => paths
            .and_then(|paths| check::set_up(&paths.cache_dir, file, sha256, directory))
            .map(|()| String::new()),
        Command::TestPermissions(arguments) => test_grant::describe(arguments).map(join),
        Command::Share(arguments) => paths
            .and_then(|paths| check::share(&paths, arguments))
            .map(|()| String::new()),
        Command::Ask {
            file,
            service,
            request,
        } => paths.and_then(|paths| ask::ask(&paths.cache_dir, file, service, request)),
        Command::Doctor(arguments) => {
            paths.and_then(|paths| doctor::run(&paths, &values_dir(&paths), arguments))
        }
        Command::Rehearse {
            file,
            session,
            basic,
        } => {
            let run = if *basic {
                dry_run::run
            } else {
                dry_run::run_simulated
            };
            paths.and_then(|paths| run(&paths.cache_dir, file, session))
        }
    };
    match output {
        Ok(text) => io::stdout()
            .write_all(text.as_bytes())
            .map(|()| ExitCode::SUCCESS),
        Err(message) => writeln!(io::stderr(), "{message}").map(|()| ExitCode::FAILURE),
    }
}

/// Runs a filter in this process, and reports a failure as a shell would.
fn run_filter(
    paths: Result<Paths, String>,
    file: &Path,
    arguments: &[OsString],
) -> io::Result<ExitCode> {
    /// The shell's exit code for a program that exists but cannot run.
    const NOT_RUN: u8 = 126;
    let arguments: Option<Vec<&str>> = arguments.iter().map(|it| it.to_str()).collect();
    let result = paths.and_then(|paths| {
        let arguments = arguments.ok_or("a filter's arguments must be valid UTF-8")?;
        filter::run(&paths, file, &arguments)
    });
    match result {
        Ok(code) => Ok(u8::try_from(code).unwrap_or(u8::MAX).into()),
        Err(message) => {
            writeln!(io::stderr(), "{}: {message}", file.display())?;
            Ok(NOT_RUN.into())
        }
    }
}

#[derive(Debug, thiserror::Error)]
enum ServeError {
    #[error(transparent)]
    Config(ConfigError),
    #[error(transparent)]
    Socket(#[from] SocketError),
    #[error("cannot start: {0}")]
    System(#[from] io::Error),
}

fn serve(
    arguments: &Arguments,
    paths: Paths,
    inherited: io::Result<Option<UnixListener>>,
) -> Result<(), ServeError> {
    raise_file_limit();
    leave_terminal();
    let runtime = tokio::runtime::Builder::new_multi_thread()
        .worker_threads(2)
        .thread_name("apexd")
        .on_thread_park(apex_sys::allocator::free_empty_pages)
        .thread_keep_alive(apex_sys::allocator::IDLE_THREAD_WAIT)
        // A session that loads a large file is always ready to run. The default of 61 task polls
        // between two polls of the sockets would delay every other client.
        .event_interval(4)
        .enable_all()
        .build()?;
    runtime.block_on(async {
        // Install the handlers first: a signal may come as soon as the socket exists.
        let mut terminate = signal(SignalKind::terminate())?;
        let mut interrupt = signal(SignalKind::interrupt())?;
        let mut handover = signal(SignalKind::user_defined1())?;
        // Exceeding the file size limit must fail the write instead of killing the daemon.
        let _too_long = signal(SignalKind::from_raw(Signal::XFSZ.as_raw()))?;
        let listener = listen(&paths, inherited, arguments).await?;
        // Held until the end.
        let _journals = match journal::lock(&paths.sessions()).await {
            Ok(journals) => journals,
            Err(error) => {
                listener.close();
                return Err(error.into());
            }
        };
        // Announce first, so that the waiting client starts up while the tools do.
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
        let config = DaemonConfig {
            paths,
            tools,
            idle_exit,
        };
        daemon::run_with_holders(config, listener, shutdown, handover.recv()).await;
        Ok(())
    })
}

async fn listen(
    paths: &Paths,
    inherited: io::Result<Option<UnixListener>>,
    arguments: &Arguments,
) -> Result<Listener, SocketError> {
    let inherited =
        inherited.map_err(|error| SocketError::HandedOver(paths.socket(), error.to_string()))?;
    match inherited {
        inherited if arguments.replace => {
            Listener::replace(paths, inherited, arguments.force).await
        }
        Some(socket) => Listener::adopt(paths, socket),
        None => Listener::bind(paths),
    }
}

fn start_tools(arguments: &Arguments, paths: &Paths) -> ToolHandle {
    if arguments.no_tools {
        // The receiver is dropped, so every request fails at once.
        return ToolHandle::new().0;
    }
    ToolHost::start(ToolConfig {
        plugin_dirs: plugin_dirs(&arguments.plugins, paths),
        grants_path: paths.grants(),
        cache_dir: paths.cache_dir.clone(),
        filters_dir: paths.filters(),
        starts_dir: paths.starts(),
        data_dir: values_dir(paths),
        packages_dir: paths.packages(),
        restart_wait_ms: RESTART_WAIT_MS,
    })
}

/// Returns where tools store their values.
fn values_dir(paths: &Paths) -> PathBuf {
    paths.data_dir.join("tool")
}

fn plugin_dirs(given: &[PathBuf], paths: &Paths) -> Vec<PathBuf> {
    let mut dirs = given.to_vec();
    if dirs.is_empty()
        && let Ok(apexd) = apex_sys::program::path()
    {
        dirs = bundled_directories(&apexd);
    }
    dirs.push(paths.plugins());
    dirs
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

/// Tells the parent process and the service manager that the daemon is ready.
fn announce(paths: &Paths) -> io::Result<()> {
    let mut stdout = io::stdout().lock();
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

/// Starts a process session, so that the terminal in which `apex` started the daemon can close.
/// The parent could do this only with unsafe code. It fails for a process group leader, so a daemon
/// started from a shell stays in the foreground.
fn leave_terminal() {
    if let Err(error) = rustix::process::setsid() {
        tracing::debug!("cannot detach from the terminal: {error}");
    }
}

fn raise_file_limit() {
    use rustix::process::{Resource, getrlimit, setrlimit};
    let mut limit = getrlimit(Resource::Nofile);
    // macOS reports no maximum, but may refuse more than its `OPEN_MAX`.
    limit.current = limit.maximum.or(limit.current.map(|it| it.max(10_240)));
    if let Err(error) = setrlimit(Resource::Nofile, limit) {
        tracing::debug!("cannot raise the limit of open files: {error}");
    }
}
