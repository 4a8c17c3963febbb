//! Evaluates the shell assignments of `Local`.

use std::ffi::{OsStr, OsString};
use std::os::unix::ffi::OsStrExt as _;
use std::process::Stdio;
use std::time::Duration;

use apex_replica::protocol::request::TypedProcessRequest;
use apex_replica::protocol::{ErrorCode, ErrorMessage, Run};

use crate::channels::reply::Response;
use crate::environment::{Environment, Environments};
use crate::process::{self, Group};
use crate::storage::files::path_of;

/// How long the assignments of `Local` may run, in seconds.
const EVALUATE_SECONDS: u64 = 30;
/// The longest value, in bytes. Linux starts no program that has a variable above 128 KiB.
const VALUE_LEN_MAX: usize = 100_000;

/// Sets the named variables for the session's later programs, or changes nothing.
pub(super) async fn assign(
    session: &Environments,
    environment: &Environment,
    run: &Run,
    names: Vec<String>,
) -> Response {
    let values = evaluate(environment, run, &names).await.map_err(|cause| {
        ErrorMessage::new(ErrorCode::BadOp, format!("Local changed nothing: {cause}"))
    })?;
    for (name, value) in names.into_iter().zip(values) {
        session.set_override(name, value);
    }
    TypedProcessRequest::set_variables().encode(&())
}

/// Runs assignments in a shell, and returns the resulting value of each name.
async fn evaluate(
    environment: &Environment,
    run: &Run,
    names: &[String],
) -> Result<Vec<Option<OsString>>, String> {
    // A variable that is set is printed after an equals sign.
    let field = |name| format!("\"${{{name}+=${name}}}\"");
    let fields = Vec::from_iter(names.iter().map(field)).join(" ");
    let script = format!("set -e; {}\nprintf '%s\\0' {fields}", run.command);
    let variables = run.environment.iter();
    let directory = process::check_directory(&run.directory).map_err(|error| error.to_string())?;
    let child = environment
        .shell(path_of(&script))
        .envs(variables.map(|(name, value)| (name, path_of(value))))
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
        let cause = errors.lines().last().unwrap_or("a command in it failed");
        return Err(format!("{cause:.200}"));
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
