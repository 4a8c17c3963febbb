//! `apex tool dev`: rebuilds a tool when its sources change, and follows its log.
//!
//! Every template builds with `make`. The daemon swaps in each build, because the plugin directory
//! holds a link to the component. A one-file tool needs no build.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::process::Stdio;
use std::time::{Duration, SystemTime};

use apex_replica::protocol::request::DaemonRequest;
use apex_replica::protocol::{Answer, ErrorCode, ToolOrder};
use tokio::process::Command;

use crate::ask::{Asker, Context, Missing};
use crate::error::CliError;
use crate::output::Output;

const POLL_INTERVAL: Duration = Duration::from_millis(250);
const SOURCE_COUNT_MAX: usize = 20_000;
const BUILD_DIRECTORIES: [&str; 4] = ["target", "build", "node_modules", "__pycache__"];

pub(super) async fn run(
    context: &Context,
    directory: &Path,
    output: &mut Output,
) -> Result<(), CliError> {
    if let Some(script) = script_at(directory) {
        let mut log = link(context, &script, output).await?;
        loop {
            log.print_new(output).await?;
            output.flush()?;
            tokio::time::sleep(POLL_INTERVAL).await;
        }
    }
    if !directory.join("Makefile").is_file() {
        return Err(CliError::Usage(format!(
            "{} has no Makefile; name a script, or a directory created by `apex tool new`",
            directory.display()
        )));
    }
    let mut built = BTreeMap::new();
    let mut log: Option<Log> = None;
    loop {
        // Taken before the build, so that a file saved during it causes another one.
        let now = sources(directory)?;
        if now != built {
            built = now;
            if build(directory, output).await? && log.is_none() {
                log = Some(link(context, &component_in(directory)?, output).await?);
            }
        }
        if let Some(log) = &mut log {
            log.print_new(output).await?;
        }
        output.flush()?;
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}

/// Returns a path if it is a script, or else `NAME.js` in a directory `NAME` without a Makefile.
fn script_at(place: &Path) -> Option<PathBuf> {
    if place.extension().is_some_and(|extension| extension == "js") && !place.is_dir() {
        return Some(place.to_owned());
    }
    let script = place.join(place.file_name()?).with_added_extension("js");
    (script.is_file() && !place.join("Makefile").exists()).then_some(script)
}

/// Returns the modification time of each source file.
fn sources(root: &Path) -> Result<BTreeMap<PathBuf, Option<SystemTime>>, CliError> {
    let mut files = BTreeMap::new();
    let mut directories = vec![root.to_owned()];
    while let Some(directory) = directories.pop() {
        for entry in directory.read_dir().into_iter().flatten().flatten() {
            let (name, path) = (entry.file_name(), entry.path());
            let name = name.to_string_lossy();
            if name.starts_with('.') || is_wasm(&path) || BUILD_DIRECTORIES.contains(&&*name) {
                continue;
            }
            if entry.file_type().is_ok_and(|kind| kind.is_dir()) {
                directories.push(path);
            } else {
                let modified = path.metadata().and_then(|file| file.modified());
                files.insert(path, modified.ok());
            }
        }
        if files.len() > SOURCE_COUNT_MAX {
            return Err(CliError::Tool(format!(
                "{} has over {SOURCE_COUNT_MAX} files; name the tool's own directory",
                root.display()
            )));
        }
    }
    Ok(files)
}

fn is_wasm(path: &Path) -> bool {
    path.extension()
        .is_some_and(|extension| extension == "wasm")
}

async fn build(directory: &Path, output: &mut Output) -> Result<bool, CliError> {
    let mut make = Command::new("make");
    let status = make
        .current_dir(directory)
        .stdin(Stdio::null())
        .status()
        .await;
    let status = status.map_err(|error| CliError::Tool(format!("cannot run make: {error}")))?;
    let result = if status.success() {
        "built"
    } else {
        "the build failed"
    };
    output.line(format!(
        "apex: {result}; waiting for changes (Ctrl-C stops)"
    ))?;
    Ok(status.success())
}

fn component_in(directory: &Path) -> Result<PathBuf, CliError> {
    let entries = directory.read_dir().map_err(|source| CliError::File {
        doing: "read",
        path: directory.to_owned(),
        source: source.into(),
    });
    let entries = entries?.flatten();
    let mut components = entries
        .map(|entry| entry.path())
        .filter(|path| is_wasm(path) && path.with_extension("toml").is_file());
    match (components.next(), components.next()) {
        (Some(component), None) => Ok(component),
        _ => Err(CliError::Tool(format!(
            "make must leave exactly one NAME.wasm beside its NAME.toml in {}",
            directory.display()
        ))),
    }
}

async fn link(context: &Context, component: &Path, output: &mut Output) -> Result<Log, CliError> {
    let mut asker = Asker::connect(context, Missing::Start).await?;
    let order = ToolOrder::GrantDev(component.to_string_lossy().into_owned());
    let message = DaemonRequest::ManageTool(order);
    for line in asker.order("the tool command", message).await? {
        output.line(line)?;
    }
    let name = component.file_stem().unwrap_or_default().to_string_lossy();
    Ok(Log {
        asker,
        name: name.into_owned(),
        printed: Vec::new(),
    })
}

/// Follows a tool's log, of which the daemon keeps only the newest lines.
struct Log {
    asker: Asker,
    name: String,
    printed: Vec<String>,
}

impl Log {
    async fn print_new(&mut self, output: &mut Output) -> Result<(), CliError> {
        let (what, query) = ("the log request", DaemonRequest::ToolLog(self.name.clone()));
        let lines = match self.asker.ask(what, query).await {
            Ok(Answer::Lines(lines)) => lines,
            Ok(_) => return Err(CliError::Unexpected(what)),
            // The component is missing during some builds.
            Err(CliError::Answer(error)) if error.code == ErrorCode::NotFound => Vec::new(),
            Err(error) => return Err(error),
        };
        let mut tails = (0..self.printed.len()).map(|start| &self.printed[start..]);
        let new = tails.find_map(|tail| lines.strip_prefix(tail));
        for line in new.unwrap_or(&lines) {
            output.line(line)?;
        }
        self.printed = lines;
        Ok(())
    }
}
