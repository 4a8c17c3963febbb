//! `Build`: runs a command at the project root, with its output in `+Build`.

use alloc::format;
use alloc::vec::Vec;

use apex_replica::model::buffer::Buffer;
use apex_replica::model::entry::BufferKind;
use apex_replica::model::records::OPENED_PATH;
use apex_replica::model::state::State;
use apex_replica::protocol::v2::Run;
use apex_replica::protocol::v2::extension::shell::{BUILD_WINDOW, ShellRequest};
use apex_replica::protocol::v2::extension::typed::{Lines, Typed};
use apex_replica::protocol::v2::extension::{Request, unsupported};
use apex_replica::text::name;

use super::shell;
use crate::exec::call::Call;
use crate::exec::context::{Context, Purpose};
use crate::exec::error::{Error, Result};
use crate::exec::path::join;

pub(crate) fn build(cx: &mut Context<'_>, call: &Call) -> Result {
    cx.env.require_lead()?;
    let is_private = cx.has_private_body();
    if is_private && !call.argument.is_empty() {
        return Err(Error::alert(
            "Build would journal this command; run it from a window that is not private",
        ));
    }
    let variables = (!is_private).then(|| shell::variables(&cx.env, call.view, false));
    let mut run = shell::describe(cx, &call.argument, variables.unwrap_or_default());
    let Typed { request, codec } = ShellRequest::project(run.directory.clone()).map(Request::Shell);
    cx.ask_extension(Purpose::Query, request, move |cx, reply| {
        let Ok(Lines(lines)) = codec.decode(&reply.answer?) else {
            return Err(unsupported().into());
        };
        run.directory = lines.into_iter().next().ok_or_else(unsupported)?;
        cx.after_saves(|cx| start(cx, run))
    })
}

fn start(cx: &mut Context<'_>, run: Run) -> Result {
    let root = run.directory.clone();
    cx.runtime.output.expect(&cx.env, join(&root, BUILD_WINDOW));
    let request = Request::Shell(ShellRequest::Build(run));
    cx.ask_extension(Purpose::Other, request, move |cx, reply| {
        reply.answer.map_err(|error| Error::alert(error.message))?;
        let names = unsaved_files(cx.env.state(), &root);
        if !names.is_empty() {
            let names = name::list(&names);
            cx.warn(Error::hint(format!(
                "building without the unsaved changes in {names}"
            )));
        }
        Ok(())
    })
}

/// Returns the modified files of a project, relative to its root, through whichever symbolic links
/// they were opened.
fn unsaved_files<'a>(state: &'a State, root: &str) -> Vec<&'a str> {
    let buffers = || state.buffers().map(|(_, buffer)| buffer);
    let real_root = buffers().find_map(|buffer| {
        let relative = buffer.name().strip_prefix(root)?;
        OPENED_PATH.get(buffer)?.strip_suffix(relative)
    });
    let relative = |buffer: &'a Buffer| {
        let real = OPENED_PATH.get(buffer).unwrap_or(buffer.name());
        let spelled = buffer.name().strip_prefix(root);
        spelled.or(real.strip_prefix(real_root.unwrap_or(root)))
    };
    buffers()
        .filter(|buffer| buffer.kind() == BufferKind::File && buffer.is_unsaved())
        .filter_map(relative)
        .collect()
}
