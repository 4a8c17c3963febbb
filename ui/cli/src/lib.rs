//! The command line of `apex`: what it takes, and which file does it.

use std::ffi::OsString;
use std::io::{self, IsTerminal as _};
use std::path::PathBuf;
use std::process::ExitCode;

use apex_client::link::remote::{Destination, Remote};
use apex_client::link::route::Route;
use apex_client::link::start::Launch;
use apex_client::link::{Link, LinkError};
use apex_config::settings;
use apex_replica::protocol::Takeover;
use apex_replica::protocol::projects::MAIN_SESSION;
use apex_replica::timeouts::{self, Timeouts};
use clap::{CommandFactory as _, FromArgMatches as _, Parser};

use crate::screen::FileOptions;
use ask::{Context, Missing};
use error::{CliError, EXIT_CODES};
use output::{Output, complain, printable};
use project::{Need, Subject};
use screen::Handover;

#[cfg(test)]
#[path = "../../client/src/link/scratch.rs"]
mod scratch;

pub mod sources;

pub mod error;

pub mod output;

pub mod place;

mod incumbent;

mod gateways;

mod upgrade;

pub mod ask;

pub mod join;

pub mod follow;

mod discovery;

mod project;

mod lookup;
mod ls;

mod new;

mod cat;

mod open;

mod put;

mod notify;

mod set;

mod kill;

mod rename;

mod tools;

mod trust;

mod tool;

mod language;

mod hash;

mod status;

mod daemon;

mod login_shell;

mod proxy;

mod remote;

mod log;

mod export;

mod import;

mod replay;

mod screen;

mod wait;

mod launch;

mod window;

mod compare;

mod history;

mod win;

mod term;

mod mcp;

mod web;

mod generate;

mod tutor;

mod doctor;

/// A text editor with persistent sessions, modelled on acme.
///
/// Without a command, apex starts its daemon if needed, joins the session beside any other UI,
/// and opens each FILE. ADDR is a line (`12`), a line and column (`3:5`) or a character offset
/// (`#34`). To open a file that has the name of a command, use `apex ./ls` or `apex -- ls`.
/// `+LINE FILE` also goes to a line, and `-` reads standard input.
///
/// The daemon is $APEXD, or the `apexd` in the same directory as apex. $APEX_PLUGINS is a
/// colon-separated list of tool directories that replace those of the bundled tools. The daemon's
/// socket is in $APEX_RUNTIME_DIR, or else in $XDG_RUNTIME_DIR/apex, or else in /tmp/apex-UID.
///
/// With --ssh, the daemon, files and commands are on another machine, where apex offers to install
/// itself. Set $APEX_SSH to connect with a program other than `ssh`.
#[derive(Debug, Parser)]
#[command(name = "apex", version, after_help = EXIT_CODES)]
#[expect(clippy::struct_excessive_bools, reason = "each is a flag")]
struct Arguments {
    /// The session to use (default: $APEX_SESSION, or that of the project).
    #[arg(long, global = true, value_name = "NAME")]
    session: Option<String>,
    /// Uses the session that is named after the project of the first FILE or the working directory,
    /// even if that project has taken `main`.
    #[arg(long, global = true, conflicts_with = "session")]
    project: bool,
    /// Uses the sessions and files of another machine; relative paths start at its home directory.
    #[arg(
        long,
        global = true,
        value_name = "[USER@]HOST",
        allow_hyphen_values = true
    )]
    ssh: Option<Destination>,
    /// With --ssh, installs apex on that machine without asking, if it is missing or older.
    #[arg(long, global = true)]
    install: bool,
    /// Opens the session only to look at it, until you press F2.
    #[arg(long, conflicts_with = "steal")]
    watch: bool,
    /// Takes over at once, without waiting for the other UIs' remaining edits.
    #[arg(long)]
    steal: bool,
    /// Views an existing session, without the right to change or run anything.
    #[arg(long, conflicts_with_all = ["watch", "steal", "wait", "files", "install"])]
    read_only: bool,
    /// The name that the session's other UIs see (default: $APEX_NAME, or your user name).
    #[arg(long, value_name = "NAME")]
    name: Option<String>,
    /// The keys of this UI, in the place of the setting `keys`.
    #[arg(long, value_name = "KEYS", value_parser = settings::KEYMAPS)]
    keys: Option<String>,
    /// Opens the files and waits until their windows are closed (for $EDITOR).
    #[arg(long, conflicts_with_all = ["watch", "steal"])]
    wait: bool,
    /// Keeps the files out of the journal, exports and tools.
    #[arg(long, requires = "files", conflicts_with = "watch")]
    private: bool,
    /// Continues the UI of an earlier release, which has written this file.
    #[arg(long = "continue", value_name = "FILE", hide = true)]
    handover: Option<PathBuf>,
    /// Files and directories to open. Further projects become folders of the first.
    #[arg(value_name = "FILE[:ADDR]")]
    files: Vec<OsString>,
    #[command(subcommand)]
    command: Option<Command>,
}

#[derive(Debug, clap::Subcommand)]
enum Command {
    Ls(ls::Arguments),
    New(new::Arguments),
    Cat(cat::Arguments),
    Open(open::Arguments),
    Put(put::Arguments),
    Compare(compare::Arguments),
    History(history::Arguments),
    Notify(notify::Arguments),
    Set(set::Arguments),
    Settings(set::list::Arguments),
    Kill(kill::Arguments),
    Rename(rename::Arguments),
    Trust(trust::Arguments),
    Tools(tools::Arguments),
    Tool(tool::Arguments),
    Language(language::Arguments),
    Hash(hash::Arguments),
    Log(log::Arguments),
    Export(export::Arguments),
    Import(import::Arguments),
    Replay(replay::Arguments),
    Status(status::Arguments),
    Window(window::Arguments),
    Win(win::Arguments),
    Term(term::Arguments),
    Mcp(mcp::Arguments),
    Web(web::Arguments),
    Tutor(tutor::Arguments),
    Doctor(doctor::Arguments),
    Daemon(daemon::Arguments),
    Remote(remote::Arguments),
    Proxy(proxy::Arguments),
    Completions(generate::Completions),
    Man(generate::Manual),
}

/// Runs the program and returns its exit code.
pub fn main() -> ExitCode {
    if let Some(code) = apex_sys::askpass::run_if_invoked().or_else(login_shell::run_if_invoked) {
        return code;
    }
    let arguments = match parse(&Vec::from_iter(std::env::args_os())) {
        Ok(arguments) => arguments,
        // clap quotes arguments as they are.
        Err(error) if error.use_stderr() && has_unprintable_argument() => {
            complain(&error.to_string());
            return ExitCode::from(2);
        }
        Err(error) => error.exit(),
    };
    let handover = arguments
        .handover
        .as_deref()
        .map(Handover::take)
        .transpose();
    let mut remote = None;
    let running = async {
        if let Some(destination) = arguments.ssh.clone() {
            let found = Remote::find(destination).await;
            let starts_ui = matches!(arguments.command, None | Some(Command::Compare(_)));
            remote = Some(if starts_ui { found.for_ui() } else { found });
        }
        let handover = handover?;
        let result = run(arguments, remote.as_ref(), handover.clone()).await;
        // The terminal is still raw if the UI has failed to start.
        if let Some(handover) = handover {
            handover.restore_terminal();
        }
        result
    };
    let result = tokio::runtime::Builder::new_current_thread()
        .enable_all()
        .build()
        .map_err(CliError::System)
        .and_then(|runtime| runtime.block_on(running));
    let Err(error) = result else {
        return ExitCode::SUCCESS;
    };
    if !error.is_quiet() {
        complain(&match remote {
            Some(remote) => remote.server().advise(&error.words()),
            None => error.words(),
        });
    }
    ExitCode::from(error.exit_code())
}

/// Parses a command line. Without one of their own commands, `language`, `remote` and `web` are the
/// names of files, as in earlier releases. So is `compare` unless two paths follow, and `history`
/// alone.
fn parse(words: &[OsString]) -> Result<Arguments, clap::Error> {
    let parsed = Arguments::try_parse_from(words);
    if let Ok(arguments) = &parsed
        && let Some(Command::History(history)) = &arguments.command
        && history.names_a_file()
        && let Some(files) = parse_as_files(words, history::NAME)
    {
        return Ok(files);
    }
    parsed.or_else(|error| {
        let mut names = [
            compare::NAME,
            history::NAME,
            language::NAME,
            remote::NAME,
            gateways::COMMAND,
        ]
        .into_iter();
        names
            .find_map(|name| parse_as_files(words, name))
            .ok_or(error)
    })
}

/// Parses a command line whose first file has the name of a command, unless one of that command's
/// subcommands follows.
fn parse_as_files(words: &[OsString], name: &str) -> Option<Arguments> {
    let mut command = Arguments::command().find_subcommand(name)?.clone();
    command.build();
    let without = Arguments::command().mut_subcommand(name, |it| it.name("\0"));
    let arguments = Arguments::from_arg_matches(&without.try_get_matches_from(words).ok()?).ok()?;
    let has_subcommand =
        (arguments.files.get(1)).is_some_and(|it| command.find_subcommand(it).is_some());
    (arguments.files.first()? == name && !has_subcommand).then_some(arguments)
}

fn has_unprintable_argument() -> bool {
    std::env::args_os().any(|argument| argument.to_str().is_none_or(|text| printable(text) != text))
}

fn install_timeouts() -> Result<(), String> {
    let factors = std::env::var_os(timeouts::VARIABLE).unwrap_or_default();
    factors.to_string_lossy().parse().map(Timeouts::install)
}

async fn run(
    arguments: Arguments,
    remote: Option<&Remote>,
    handover: Option<Handover>,
) -> Result<(), CliError> {
    install_timeouts().map_err(CliError::Usage)?;
    if arguments.command.is_some() && (arguments.watch || arguments.steal || arguments.wait) {
        return Err(CliError::Usage(
            "--watch, --steal and --wait cannot be used with a command".into(),
        ));
    }
    let is_for_ui = arguments.read_only || arguments.name.is_some() || arguments.keys.is_some();
    if arguments.command.is_some() && is_for_ui {
        return Err(CliError::Usage(
            "--read-only, --name and --keys cannot be used before a command".into(),
        ));
    }
    if arguments.install && arguments.ssh.is_none() {
        return Err(CliError::Usage("--install needs --ssh HOST".into()));
    }
    let is_local = matches!(
        arguments.command,
        Some(Command::Daemon(_) | Command::Doctor(_) | Command::Proxy(_) | Command::Tutor(_))
    );
    if is_local && let Some(destination) = &arguments.ssh {
        return Err(CliError::Usage(format!(
            "this command does not support --ssh; run `ssh {destination} apex ...` instead, or \
             `ssh {destination} .apex-remote/current/apex ...` if --ssh has installed apex there"
        )));
    }
    let context = Box::pin(context(&arguments, remote)).await?;
    let mut output = Output::stdout();
    if let Some(Command::Proxy(proxy)) = &arguments.command {
        proxy.check_session(arguments.session.as_deref())?;
    }
    let Some(command) = arguments.command else {
        let takeover = match (arguments.watch, arguments.steal) {
            (true, _) => Takeover::Watch,
            (false, true) => Takeover::Steal,
            (false, false) => Takeover::Transfer,
        };
        let options = FileOptions {
            is_private: arguments.private,
            waits: arguments.wait,
        };
        let request = screen::Request {
            takeover,
            options,
            is_read_only: arguments.read_only,
            name: arguments.name,
            vim_keys: arguments.keys.map(|keys| keys == settings::VIM_KEYS),
            handover,
            ..screen::Request::new(Vec::new())
        };
        Box::pin(launch::run(&context, request, arguments.files, &mut output)).await?;
        return output.flush();
    };
    Box::pin(run_command(command, &context, &mut output)).await?;
    output.flush()
}

/// Chooses the daemon and the session.
async fn context(arguments: &Arguments, remote: Option<&Remote>) -> Result<Context, CliError> {
    let inherited = std::env::var_os("APEX_SESSION").filter(|label| !label.is_empty());
    let mut is_automatic =
        arguments.session.is_none() && inherited.is_none() && project::is_automatic();
    let session = session_label(arguments.session.clone(), inherited)?;
    let mut context = match remote {
        // A viewer neither starts a daemon nor may ask it anything.
        Some(remote) if arguments.read_only => {
            is_automatic = false;
            Context::new(Route::Ssh(remote.clone()), session, "/".into())
        }
        Some(remote) => {
            let route = Route::Ssh(remote.clone());
            match &arguments.command {
                // A gateway can be stopped while its session's machine is unreachable.
                Some(Command::Web(web)) if !web.is_start() && !arguments.project => {
                    is_automatic = false;
                    Context::new(route, session, "/".into())
                }
                Some(Command::Remote(_)) => Context::new(route, session, "/".into()),
                _ => Context::connected(route, session, connect(remote, arguments).await?).await?,
            }
        }
        None => {
            let route = Route::Socket(discovery::runtime_dir()?, Launch::of_process);
            Context::new(route, session, working_directory()?)
        }
    };
    match need(arguments, &context)? {
        Some(need) if arguments.project => project::select_by_label(&mut context, need).await?,
        Some(need) if is_automatic => project::select(&mut context, need).await?,
        _ => {}
    }
    Ok(context)
}

/// Returns how a command line uses its session, unless it has none or names it itself.
fn need(arguments: &Arguments, context: &Context) -> Result<Option<Need>, CliError> {
    let Some(command) = &arguments.command else {
        let files = &arguments.files;
        return launch::need(context, files, arguments.wait, arguments.read_only).map(Some);
    };
    let of_directory = || Subject::Nothing.existing(Missing::Fail);
    Ok(Some(match command {
        Command::Open(open) => open.subject(context)?.showing(),
        Command::Mcp(mcp) => mcp.subject(context)?.opening(),
        Command::Win(_) => Subject::Nothing.opening(),
        Command::Compare(_) => wait::need(),
        Command::Term(term) => term.need(context),
        Command::Web(web) if web.is_sessionless() => return Ok(None),
        Command::Web(web) if web.is_start() => Subject::Nothing.opening(),
        Command::Web(_) => Subject::Nothing.existing(Missing::Untouched),
        Command::Cat(cat) => lookup::subject(context, &cat.buffer)?.existing(Missing::Fail),
        Command::Put(put) => lookup::subject(context, &put.buffer)?.existing(Missing::Fail),
        Command::History(history) => history.subject(context)?.existing(Missing::Start),
        Command::Window(window) => window.subject().existing(Missing::Fail),
        Command::Log(log) => Subject::of_shard(log.shard).existing(Missing::Fail),
        Command::Ls(ls) if ls.buffers => of_directory(),
        Command::Hash(_) | Command::Notify(_) | Command::Set(_) | Command::Settings(_) => {
            of_directory()
        }
        Command::Completions(_)
        | Command::Daemon(_)
        | Command::Doctor(_)
        | Command::Export(_)
        | Command::Import(_)
        | Command::Kill(_)
        | Command::Language(_)
        | Command::Ls(_)
        | Command::Man(_)
        | Command::New(_)
        | Command::Proxy(_)
        | Command::Remote(_)
        | Command::Rename(_)
        | Command::Replay(_)
        | Command::Status(_)
        | Command::Tool(_)
        | Command::Tools(_)
        | Command::Trust(_)
        | Command::Tutor(_) => return Ok(None),
    }))
}

/// Makes the first connection to another machine. Only a UI asks whether to install apex there.
async fn connect(remote: &Remote, arguments: &Arguments) -> Result<Link, CliError> {
    let is_ui = arguments.command.is_none()
        && io::stdin().is_terminal()
        && io::stdout().is_terminal()
        && io::stderr().is_terminal();
    let only_reads = matches!(
        arguments.command,
        Some(
            Command::Cat(_)
                | Command::Hash(_)
                | Command::Log(_)
                | Command::Ls(_)
                | Command::Status(_)
        )
    );
    let mut link = match (arguments.install, is_ui) {
        (true, _) => Box::pin(remote::connect(remote, remote::Permission::Given, is_ui)).await?,
        (false, true) => Box::pin(remote::connect(remote, remote::Permission::Ask, is_ui)).await?,
        (false, false) if only_reads => {
            remote.connect_briefly().await.map_err(LinkError::Remote)?
        }
        (false, false) => remote.connect(true).await.map_err(LinkError::Remote)?,
    };
    // A UI shows it in its status row.
    if !is_ui && let Some(warning) = link.take_warning() {
        complain(&format!("apex: {warning}\n"));
    }
    Ok(link)
}

async fn run_command(
    command: Command,
    context: &Context,
    output: &mut Output,
) -> Result<(), CliError> {
    match command {
        Command::Ls(arguments) => ls::run(context, &arguments, output).await,
        Command::New(arguments) => new::run(context, &arguments).await,
        Command::Cat(arguments) => cat::run(context, &arguments, output).await,
        Command::Open(arguments) => open::run(context, &arguments, output).await,
        Command::Put(arguments) => put::run(context, &arguments).await,
        Command::Compare(arguments) => Box::pin(compare::run(context, &arguments, output)).await,
        Command::History(arguments) => Box::pin(history::run(context, arguments, output)).await,
        Command::Notify(arguments) => notify::run(context, &arguments).await,
        Command::Settings(arguments) => Box::pin(set::list::run(context, &arguments, output)).await,
        Command::Set(arguments) => set::run(context, &arguments).await,
        Command::Kill(arguments) => kill::run(context, &arguments).await,
        Command::Rename(arguments) => rename::run(context, &arguments).await,
        Command::Trust(arguments) => trust::run(context, &arguments, output).await,
        Command::Tools(arguments) => tools::run(context, &arguments, output).await,
        Command::Tool(arguments) => tool::run(context, arguments, output).await,
        Command::Language(arguments) => Box::pin(language::run(context, arguments, output)).await,
        Command::Hash(arguments) => hash::run(context, &arguments, output).await,
        Command::Log(arguments) => log::run(context, &arguments, output).await,
        Command::Export(arguments) => export::run(context, &arguments, output).await,
        Command::Import(arguments) => import::run(context, &arguments, output).await,
        Command::Replay(arguments) => replay::run(&arguments, output),
        Command::Status(arguments) => status::run(context, &arguments, output).await,
        Command::Daemon(arguments) => daemon::run(context, &arguments, output).await,
        Command::Remote(arguments) => Box::pin(remote::run(context, &arguments, output)).await,
        Command::Proxy(arguments) => proxy::run(context, &arguments).await,
        Command::Window(arguments) => window::run(context, &arguments, output).await,
        Command::Term(arguments) => Box::pin(term::run(context, &arguments, output)).await,
        Command::Win(arguments) => Box::pin(win::run(context, &arguments, output)).await,
        Command::Mcp(arguments) => Box::pin(mcp::run(context, &arguments)).await,
        Command::Web(arguments) => Box::pin(web::run(context, arguments, output)).await,
        Command::Tutor(_) => tutor::run(context, output).await,
        Command::Doctor(_) => doctor::run(context, output).await,
        Command::Completions(arguments) => generate::completions(&arguments, output),
        Command::Man(arguments) => generate::manual(&arguments),
    }
}

fn session_label(given: Option<String>, inherited: Option<OsString>) -> Result<String, CliError> {
    let inherited = || {
        let label = inherited.filter(|label| !label.is_empty())?;
        Some(label.into_string().map_err(|label| {
            CliError::Usage(format!(
                "APEX_SESSION is not valid UTF-8: {}",
                label.display()
            ))
        }))
    };
    let label = match given {
        Some(label) => label,
        None => inherited()
            .transpose()?
            .unwrap_or_else(|| MAIN_SESSION.into()),
    };
    if label.is_empty() {
        return Err(CliError::Usage("the session name is empty".into()));
    }
    Ok(label)
}

fn working_directory() -> Result<PathBuf, CliError> {
    std::env::current_dir().or_else(|error| {
        // Only the shell remembers a removed directory's name. It may have been created again.
        let named = PathBuf::from(std::env::var_os("PWD").unwrap_or_default());
        let recreated = Some(&named).filter(|path| path.is_absolute() && path.is_dir());
        recreated
            .and_then(|path| path.canonicalize().ok())
            .ok_or_else(|| {
                let name = named.display();
                CliError::Usage(format!(
                    "cannot use the working directory {name}: {error}; change to another one"
                ))
            })
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse(words: &[&str]) -> Result<Arguments, clap::Error> {
        super::parse(&Vec::from_iter(
            ["apex"].iter().chain(words).map(OsString::from),
        ))
    }

    #[test]
    fn the_command_line_is_sound() {
        Arguments::command().debug_assert();
    }

    #[test]
    fn a_file_named_like_a_command_opens_behind_two_dashes_or_with_its_directory() {
        for (words, files) in [
            (&["--", "ls"][..], &["ls"][..]),
            (&["./ls"], &["./ls"]),
            (&["a b", "ls"], &["a b", "ls"]),
            (&["--session", "x", "a:12"], &["a:12"]),
            (&["language"], &["language"]),
            (&["web"], &["web"]),
            (&["remote", "a"], &["remote", "a"]),
            (&["compare"], &["compare"]),
            (&["compare", "a"], &["compare", "a"]),
            (&["history"], &["history"]),
            (&["history", "a", "b"], &["history", "a", "b"]),
            (&["web", "a"], &["web", "a"]),
            (&["--private", "language", "a"], &["language", "a"]),
            (&[], &[]),
        ] {
            let arguments = parse(words).unwrap();
            assert!(arguments.command.is_none(), "{words:?}");
            assert_eq!(arguments.files, files, "{words:?}");
        }
    }

    #[test]
    fn a_command_takes_the_session_before_and_behind_its_name() {
        for words in [["--session", "x", "ls"], ["ls", "--session", "x"]] {
            let arguments = parse(&words).unwrap();
            assert!(
                matches!(arguments.command, Some(Command::Ls(_))),
                "{words:?}"
            );
            assert_eq!(arguments.session.as_deref(), Some("x"), "{words:?}");
        }
    }

    #[test]
    fn what_makes_no_sense_is_refused() {
        for words in [
            &["--watch", "--steal"][..],
            &["--read-only", "file"],
            &["--read-only", "--steal"],
            &["kill"],
            &["log", "bufer/1"],
            &["export"],
            &["replay", "x", "--until", "buffer/1"],
            &["replay", "x", "--until", "bufer/1:2"],
            &["replay", "x", "--text"],
            &["tool", "grant"],
            &["tool", "grant", "tidy", "--dev", "/x"],
            &["open"],
            &["web", "start", "a"],
            &["web", "start", "--cert", "a"],
            &["language", "add"],
            &["language", "ls", "a"],
            &["--private"],
            &["--private", "open", "x"],
            &["window", "exec"],
            &["--wait", "--watch", "x"],
            &["--no-such-flag"],
            &["--ssh", "-oProxyCommand=reboot"],
            &["--ssh=-oProxyCommand=reboot", "ls"],
        ] {
            assert!(parse(words).is_err(), "{words:?}");
        }
    }

    #[test]
    fn the_session_is_the_one_given_else_inherited_else_main() {
        let label = |given: Option<&str>, inherited: Option<&str>| {
            session_label(given.map(Into::into), inherited.map(Into::into))
        };
        assert_eq!(label(Some("a"), Some("b")).unwrap(), "a");
        assert_eq!(label(None, Some("b")).unwrap(), "b");
        assert_eq!(label(None, Some("")).unwrap(), "main");
        assert_eq!(label(None, None).unwrap(), "main");
        assert!(matches!(
            label(Some(""), Some("b")),
            Err(CliError::Usage(_))
        ));
    }
}
