//! vim's `:!`: a program that keys wait for, so that they act on the files as it has left them.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use apex_replica::ids::{BufferId, ViewId};
use apex_replica::model::buffer::Buffer;
use apex_replica::protocol::agent::{AgentRequest, Root};
use apex_replica::protocol::request::{FileRequest, Request};

use super::edit;
use crate::exec::context::{Context, Purpose};
use crate::exec::env::Env;
use crate::exec::error::{Error, Result};

/// Runs a command in the user's shell, and ends when it has exited.
pub(crate) fn run(cx: &mut Context<'_>, view: ViewId, directory: String, text: String) -> Result {
    cx.task().title = ":!".into();
    cx.task().has_user_shell = true;
    cx.join(await_exit);
    edit::shell_in(cx, view, directory, text)
}

fn await_exit(cx: &mut Context<'_>) -> Result {
    let Some(&process) = cx.task().report.processes.first() else {
        return require_connection(cx);
    };
    cx.task().foreground = Some(process);

    let focus = cx.env.focus;
    let is_over = move |env: &Env<'_>| {
        let has_exited = !env.state().meta().processes.contains_key(&process);
        // A program such as `git commit` shows a file, and then waits for the user.
        has_exited || env.focus != focus || env.is_offline()
    };
    cx.until(None, is_over, move |cx| {
        if focus.is_some_and(|view| cx.env.buffer(view).is_err()) {
            return Err(interrupted("the window was closed"));
        }
        require_connection(cx)
    })
}

/// Reloads the files that have changed on disk, except those with unsaved changes.
pub(crate) fn reload_changed(cx: &mut Context<'_>) -> Result {
    cx.task().title = "reloading".into();
    cx.task().moves_focus = true;
    cx.join(require_connection);

    let is_saved = |buffer: &Buffer| buffer.saved().is_some() && !buffer.is_modified();
    let all = cx.env.state().buffers().map(|(id, _)| id);
    let files: Vec<BufferId> = all
        .filter(|id| cx.env.node().shown(*id).is_some_and(is_saved))
        .collect();
    for file in files {
        // Unlike `Get`, this request spares what another UI types meanwhile.
        let root = Root::ProjectOf(cx.task().directory.clone());
        let request = Request::File(FileRequest::Agent(root, AgentRequest::Reload(file)));
        // The buffer of a file that was removed stays as it is, which is no failure.
        cx.ask(Purpose::Query, request, |_, _| Ok(()))?;
    }
    Ok(())
}

fn require_connection(cx: &mut Context<'_>) -> Result {
    if cx.env.is_offline() {
        return Err(interrupted("apexd was disconnected"));
    }
    Ok(())
}

/// Returns an error that refuses the waiting keys, whose text may be another by now.
fn interrupted(cause: &str) -> Error {
    Error {
        is_conflict: true,
        ..Error::alert(format!("{cause}; check whether the command has finished"))
    }
}
