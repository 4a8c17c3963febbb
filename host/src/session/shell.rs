//! Provides the environment of a session's programs, and handles `Local`.

use std::ffi::{OsStr, OsString};
use std::os::unix::ffi::OsStrExt as _;
use std::process::Stdio;
use std::time::Duration;

use apex_core::protocol::v2::extension::shell::ShellRequest;
use apex_core::protocol::v2::{Answer, ErrorCode, ErrorMessage, Run};
use apex_core::replica::authority::Asker;

use super::{Session, build};
use crate::environment::Environment;
use crate::locate;
use crate::process::{self, Group};
use crate::storage::files::path_of;

/// How long the assignments of `Local` may run, in seconds.
const EVALUATE_SECONDS: u64 = 30;
/// The longest value, in bytes. Linux starts no program that has a variable above 128 KiB.
const VALUE_LEN_MAX: usize = 100_000;

impl Session {
    /// Returns the environment of a command or terminal in a directory.
    pub(super) fn environment(&self, directory: &str) -> Environment {
        let mut environment = self.environments.lookup(&path_of(directory));
        environment.extend_path(&self.config.filters_dir);
        if let Ok(daemon) = std::env::current_exe()
            && let Some(programs) = daemon.parent()
        {
            environment.extend_path(programs);
        }
        environment.set("APEX_SESSION", &self.config.label);
        environment.set("APEX_RUNTIME_DIR", self.config.runtime_dir());
        environment.set("TERM_PROGRAM", "apex");
        environment
    }
}

pub(super) fn handle(session: &mut Session, asker: Asker, request: ShellRequest) {
    match request {
        ShellRequest::Build(_)
        | ShellRequest::SetVariables { .. }
        | ShellRequest::ResetVariables
            if session.authority.is_watcher(asker.attachment) =>
        {
            let message = "a watching UI cannot run commands; take over first";
            session.answer(asker, Err(ErrorMessage::new(ErrorCode::Denied, message)));
        }
        ShellRequest::Build(run) => build::start(session, asker, run),
        ShellRequest::SetVariables { run, names } => set_variables(session, asker, run, names),
        ShellRequest::ResetVariables => {
            session.environments.clear_overrides();
            session.answer(asker, Ok(Answer::Done));
        }
        request => session.background.run(
            move || locate::answer(&request),
            move |session, answer| session.answer(asker, answer),
        ),
    }
}

fn set_variables(session: &Session, asker: Asker, run: Run, names: Vec<String>) {
    let environment = session.environment(&run.directory);
    let runtime = tokio::runtime::Handle::current();
    session.background.run(
        move || {
            (
                runtime.block_on(evaluate(&environment, &run, &names)),
                names,
            )
        },
        move |session, (values, names)| {
            let answer = values.map(|values| {
                for (name, value) in names.into_iter().zip(values) {
                    session.environments.set_override(name, value);
                }
                Answer::Done
            });
            let failed = |cause| {
                ErrorMessage::new(ErrorCode::BadOp, format!("Local changed nothing: {cause}"))
            };
            session.answer(asker, answer.map_err(failed));
        },
    );
}

/// Runs assignments in a shell, and returns the resulting value of each name.
async fn evaluate(
    environment: &Environment,
    run: &Run,
    names: &[String],
) -> Result<Vec<Option<OsString>>, String> {
    // A variable that is set is printed after an equals sign.
    let fields: Vec<String> = names
        .iter()
        .map(|name| format!("\"${{{name}+=${name}}}\""))
        .collect();
    let script = format!(
        "set -e; {}\nprintf '%s\\0' {}",
        run.command,
        fields.join(" ")
    );
    let directory = process::check_directory(&run.directory).map_err(|error| error.to_string())?;
    let child = environment
        .shell(path_of(&script))
        .envs(
            run.environment
                .iter()
                .map(|(name, value)| (name, path_of(value))),
        )
        .current_dir(directory)
        .stdin(Stdio::null())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .process_group(0)
        .spawn()
        .map_err(|error| format!("cannot start sh in {}: {error}", run.directory))?;
    let (group, limit) = (Group::of(&child), Duration::from_secs(EVALUATE_SECONDS));
    let Ok(output) = tokio::time::timeout(limit, child.wait_with_output()).await else {
        group.into_iter().for_each(Group::kill);
        return Err(format!("it did not finish within {EVALUATE_SECONDS} s"));
    };
    let output = output.map_err(|error| error.to_string())?;
    if !output.status.success() {
        let errors = String::from_utf8_lossy(&output.stderr);
        return Err(format!(
            "{:.200}",
            errors.lines().last().unwrap_or("a command in it failed")
        ));
    }
    let value = |field: &[u8]| {
        if field.len() > VALUE_LEN_MAX {
            return Err(format!("a value is longer than {VALUE_LEN_MAX} bytes"));
        }
        Ok(field
            .strip_prefix(b"=")
            .map(|bytes| OsStr::from_bytes(bytes).to_owned()))
    };
    output.stdout.split(|byte| *byte == 0).map(value).collect()
}
