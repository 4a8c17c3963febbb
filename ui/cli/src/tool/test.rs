//! `apex tool test`: runs scripts against a tool, or replays a recorded session to it.
//!
//! Each script runs in a second `apex` process, for two reasons:
//!
//! 1. The UI finds its files, clipboard and daemon through the environment, which only a new
//!    process can replace.
//! 2. That process stops when its standard input closes, so it cleans up if this one is killed.

mod check;
mod player;
mod sandbox;
mod script;
mod tools;

use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::process::Stdio;
use std::time::Duration;
use std::{env, io};

use apex_client::link::LinkError;
use apex_client::link::start::Launch;
use apex_sys::process::Descendants;
use apex_sys::xdg::{self, Base};
use tokio::process::Command;
use tokio::signal::unix::{Signal, SignalKind, signal};
use tokio::sync::oneshot;
use tokio::time::timeout;

use self::player::Player;
use self::sandbox::Sandbox;
use self::script::{Options, Script};
use super::{apexd, share};
use crate::ask::Context;
use crate::error::CliError;
use crate::output::Output;

/// The exit code of a shell's command after Ctrl-C.
const INTERRUPTED: i32 = 130;
/// How long an interrupted test may take to clean up.
const STOP_TIMEOUT: Duration = Duration::from_secs(10);

#[derive(Debug, clap::Args)]
pub(super) struct Arguments {
    /// The tool's component, or a one-file tool.
    file: PathBuf,
    /// Scripts, whose names end in `.test`, or one session file written by `apex export`.
    #[arg(required = true, value_name = "TEST")]
    tests: Vec<PathBuf>,
    /// Fails if the tool's requests in a replay differ from the contents of this file.
    #[arg(long, value_name = "FILE")]
    expect: Option<PathBuf>,
}

/// The arguments of the process that runs one script.
#[derive(Debug, clap::Args)]
pub(super) struct Run {
    script: PathBuf,
    /// Absolute paths.
    tools: Vec<PathBuf>,
}

pub(super) async fn run(
    context: &Context,
    arguments: &Arguments,
    output: &mut Output,
) -> Result<(), CliError> {
    let (file, tests, expect) = (&arguments.file, &arguments.tests, &arguments.expect);
    // The name only decides how to report a file that is neither.
    let is_script = |path: &PathBuf| {
        let has_name = path.extension().is_some_and(|end| end == "test");
        has_name && expect.is_none() || Script::read(path).is_ok()
    };
    if let [recording] = &tests[..]
        && !is_script(recording)
    {
        return apexd::replay((file, recording), expect.as_deref(), output).await;
    }
    if expect.is_some() || !tests.iter().all(is_script) {
        let message = "give either scripts, or one recorded session and optionally --expect";
        return Err(CliError::Usage(message.into()));
    }
    share::require_local(context)?;
    let scripts = tests.iter().map(|path| Script::read(path));
    let scripts = scripts.collect::<Result<Vec<_>, _>>()?;
    let mut signals = Signals::catch().map_err(CliError::System)?;
    let (mut printed, mut failure_count) = (String::new(), 0);
    for (path, Script { options, .. }) in tests.iter().zip(&scripts) {
        let tools = find_tools(file, path, options)?;
        let granted = permissions(&tools, path, options).await?;
        if granted != printed {
            output.text(&granted)?;
            printed = granted;
        }
        output.flush()?;
        let has_passed = spawn(path, &tools, options, &mut signals).await?;
        failure_count += usize::from(!has_passed);
        let result = if has_passed { "passed" } else { "FAILED" };
        output.line(format!("{result} {}", path.display()))?;
    }
    output.flush()?;
    match (failure_count, tests.len()) {
        (0, _) => Ok(()),
        (_, 1) => Err(CliError::from_status(1)),
        (count, all) => Err(CliError::Tool(format!("{count} of {all} tests failed"))),
    }
}

/// Returns the absolute paths of the tool under test and of those that the script uses.
fn find_tools(file: &Path, script: &Path, options: &Options) -> Result<Vec<PathBuf>, CliError> {
    if !file.is_file() {
        return Err(CliError::Tool(format!(
            "{} is not a file; build the tool, and name its file",
            file.display()
        )));
    }
    let launch = Launch::of_process().map_err(LinkError::from)?;
    let mut directories = launch.plugins;
    directories.push(launch.program.with_file_name("../lib/apex/plugins"));
    directories.push(launch.program.with_file_name("plugins"));
    directories.extend(
        Base::Data
            .apex(xdg::environment)
            .map(|it| it.join("plugins")),
    );
    let mut tools = vec![file.to_owned()];
    for tool in &options.tools {
        let files = |dir: &PathBuf| ["wasm", "js"].map(|end| dir.join(format!("{tool}.{end}")));
        let installed = directories.iter().flat_map(files);
        let mut candidates = [script.with_file_name(tool)].into_iter().chain(installed);
        tools.push(candidates.find(|path| path.is_file()).ok_or_else(|| {
            CliError::Tool(format!(
                "{}: cannot use {tool}, which is neither a file nor an installed tool",
                script.display()
            ))
        })?);
    }
    let absolute = tools.iter().map(std::path::absolute);
    absolute.collect::<Result<_, _>>().map_err(CliError::System)
}

/// Describes what the tools get. Fails if the script does not allow all of it.
async fn permissions(
    tools: &[PathBuf],
    script: &Path,
    options: &Options,
) -> Result<String, CliError> {
    let mut arguments = vec![OsString::from("test-permissions")];
    let allowed = options.allowed.iter();
    arguments.extend(allowed.map(|name| OsString::from(format!("--allow={name}"))));
    arguments.extend((!options.grants_optional).then(|| "--needed".into()));
    arguments.extend(tools.iter().map(OsString::from));
    let arguments: Vec<&Path> = arguments.iter().map(Path::new).collect();
    apexd::run(&arguments).await.map_err(|error| match error {
        CliError::Tool(why) => CliError::Tool(format!("{}: {why}", script.display())),
        error => error,
    })
}

/// Runs a script in its own process, which reports a failure. Returns whether it passed.
async fn spawn(
    script: &Path,
    tools: &[PathBuf],
    options: &Options,
    signals: &mut Signals,
) -> Result<bool, CliError> {
    let apexd = Launch::of_process().map_err(LinkError::from)?.program;
    let apex = apex_sys::program::path().map_err(CliError::System)?;
    let sandbox = Sandbox::create().map_err(|source| CliError::File {
        doing: "create a directory for the test in",
        path: env::temp_dir(),
        source: source.into(),
    })?;
    let mut command = Command::new(&apex);
    command.args(["tool", "run-test", "--"]).arg(script);
    // A signal that kills this process's whole group must not prevent the cleanup.
    command.args(tools).stdin(Stdio::piped()).process_group(0);
    command.env_clear().envs(sandbox.environment(&apex, &apexd));
    for (name, value) in &options.variables {
        let value = value.as_ref().map(OsString::from);
        command.envs(value.or_else(|| env::var_os(name)).map(|it| (name, it)));
    }
    let mut child = command.spawn().map_err(CliError::System)?;
    let input = child.stdin.take();
    tokio::select! {
        status = child.wait() => return Ok(status.map_err(CliError::System)?.success()),
        () = signals.next() => drop(input),
    }
    drop(timeout(STOP_TIMEOUT, child.wait()).await);
    Err(CliError::from_status(INTERRUPTED))
}

/// Runs a script in the sandbox that [`spawn`] has made for this process.
pub(super) async fn run_script(context: &Context, run: &Run) -> Result<(), CliError> {
    let mut signals = Signals::catch().map_err(CliError::System)?;
    let sandbox = Sandbox::of_process();
    let sandbox = sandbox.ok_or_else(|| CliError::Usage("use `apex tool test`".into()))?;
    let mut descendants = Descendants::adopt().map_err(CliError::System)?;
    let runtime = env::var_os("APEX_RUNTIME_DIR").unwrap_or_default();
    descendants.recognize_by("APEX_RUNTIME_DIR", &runtime);
    let (open, closed) = oneshot::channel::<()>();
    std::thread::spawn(move || {
        io::copy(&mut io::stdin(), &mut io::sink()).ok();
        drop(open);
    });
    let script = Script::read(&run.script)?;
    let context = Context::new(
        context.route.clone(),
        context.session.clone(),
        sandbox.project(),
    );
    let player = Player::new(&sandbox, &run.script);
    tokio::select! {
        played = Box::pin(player.play(&context, &script, &run.tools)) => played,
        _ = closed => Err(CliError::from_status(INTERRUPTED)),
        () = signals.next() => Err(CliError::from_status(INTERRUPTED)),
    }
}

/// The signals that ask a process to exit.
struct Signals([Signal; 3]);

impl Signals {
    fn catch() -> io::Result<Self> {
        Ok(Self([
            signal(SignalKind::interrupt())?,
            signal(SignalKind::terminate())?,
            signal(SignalKind::hangup())?,
        ]))
    }

    async fn next(&mut self) {
        let [interrupt, terminate, hangup] = &mut self.0;
        tokio::select! {
            _ = interrupt.recv() => {}
            _ = terminate.recv() => {}
            _ = hangup.recv() => {}
        }
    }
}
