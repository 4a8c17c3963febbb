//! Finds the buffer that a command-line argument names, through any path to its file.

use apex_replica::protocol::BufferInfo;
use apex_replica::protocol::request::DaemonRequest;
use apex_replica::protocol::typed::Lines;

use crate::ask::{Asker, Context, find_buffer};
use crate::error::CliError;
use crate::project::Subject;

/// Returns what a buffer's id or name says about its session.
pub(super) fn subject(context: &Context, wanted: &str) -> Result<Subject, CliError> {
    Ok(match wanted.parse() {
        Ok(number) => Subject::Number(number),
        Err(_) if wanted.is_empty() => Subject::Nothing,
        Err(_) => Subject::Path(context.absolute(wanted)?),
    })
}

/// Returns a buffer and its session. A file that its own project has not opened may be open in one
/// other project.
pub(super) async fn buffer(
    asker: &mut Asker,
    context: &Context,
    wanted: &str,
) -> Result<(Context, BufferInfo), CliError> {
    let missing = match in_session(asker, context, wanted).await {
        Err(missing @ (CliError::NoBuffer(_) | CliError::NoSession { .. })) => missing,
        found => return found.map(|buffer| (context.clone(), buffer)),
    };

    let mut found = Vec::new();
    for other in context.other_sessions() {
        match in_session(asker, &other, wanted).await {
            Ok(buffer) => found.push((other, buffer)),
            Err(CliError::NoBuffer(_) | CliError::NoSession { .. }) => {}
            Err(error) => return Err(error),
        }
    }
    if found.len() > 1 {
        return Err(CliError::ManyBuffers {
            name: wanted.into(),
            ids: found.iter().map(|(_, it)| it.id.to_string()).collect(),
        });
    }
    found.pop().ok_or(missing)
}

/// Returns the buffer with this id or name, or else the one with the same canonical path.
pub(super) async fn in_session(
    asker: &mut Asker,
    context: &Context,
    wanted: &str,
) -> Result<BufferInfo, CliError> {
    let mut buffers = asker.buffers(context).await?;
    let missing = match find_buffer(&buffers, wanted, context) {
        Err(missing @ CliError::NoBuffer(_)) if !wanted.is_empty() => missing,
        found => return found.cloned(),
    };
    // The daemon resolves the paths, because it may be on another machine.
    buffers.retain(|buffer| buffer.name.starts_with('/'));
    let mut names: Vec<String> = buffers.iter().map(|buffer| buffer.name.clone()).collect();
    names.push(context.absolute(wanted)?);
    let answer = asker.ask_typed("the path lookup", DaemonRequest::resolve_paths(names));
    let Ok(Lines(mut paths)) = answer.await else {
        return Err(missing);
    };
    let path = paths.pop();
    let mut paths = paths.into_iter();
    buffers.retain(|_| paths.next() == path);
    if buffers.len() > 1 {
        return Err(CliError::ManyBuffers {
            name: wanted.into(),
            ids: buffers.iter().map(|buffer| buffer.id.to_string()).collect(),
        });
    }
    buffers.pop().ok_or(missing)
}
