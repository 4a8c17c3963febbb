//! `Build`: saves the project and runs a command at its root, with the output in `+Build`.

use alloc::vec::Vec;

use apex_replica::ids::BufferId;
use apex_replica::model::buffer::Buffer;
use apex_replica::model::records::OPENED_PATH;
use apex_replica::protocol::Run;
use apex_replica::protocol::request::{DaemonRequest, ProcessRequest, Request};
use apex_replica::protocol::shell::BUILD_WINDOW;
use apex_replica::protocol::typed::Typed;
use apex_replica::replica::node::Node;

use super::{files, shell};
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
    let Typed { request, codec } = DaemonRequest::find_project(run.directory.clone());
    cx.ask(Purpose::Query, request, move |cx, reply| {
        let project = codec.decode(&reply.answer?)?;
        run.directory = project.root;

        cx.after_saves(move |cx| {
            let modified = modified_files(cx.env.node(), &run.directory, &project.real_root);
            files::save_buffers(cx, modified, |cx| start(cx, run))
        })
    })
}

fn start(cx: &mut Context<'_>, run: Run) -> Result {
    let window = join(&run.directory, BUILD_WINDOW);
    cx.runtime.output.expect(&cx.env, window);

    let request = Request::Process(ProcessRequest::Build(run));
    cx.ask(Purpose::Other, request, |_, reply| {
        reply.answer.map_err(|error| Error::alert(error.message))?;
        Ok(())
    })
}

/// Returns the modified files of a project, through whichever symbolic links they were opened.
/// The roots end in a slash.
fn modified_files(node: &Node, root: &str, real_root: &str) -> Vec<BufferId> {
    let is_inside = |buffer: &Buffer| {
        let real = OPENED_PATH.get(buffer).unwrap_or(buffer.name());
        buffer.name().starts_with(root) || real.starts_with(real_root)
    };
    let is_wanted = |buffer: &Buffer| buffer.is_modified() && is_inside(buffer);

    let all = node.state().buffers().map(|(id, _)| id);
    all.filter(|id| node.shown(*id).is_some_and(is_wanted))
        .collect()
}
