//! Lists the long calls of tools as the session's processes, so that UIs show them like shell
//! commands, and `Kill` cancels them.

use apex_replica::ids::{AttachmentId, ConnectionId, ProcessId};
use apex_replica::model::entry::MetaOp;
use apex_replica::small_map::SmallMap;
use tokio::sync::oneshot;

use crate::channels::session::LongCall;
use crate::session::context::Context;

/// By the tool's connection, since a tool makes one call at a time.
#[derive(Debug, Default)]
pub(in crate::session) struct LongCalls(SmallMap<ConnectionId, Listed>);

#[derive(Debug)]
struct Listed {
    process: ProcessId,
    /// The script that waits for the command, if one ran it.
    script: Option<AttachmentId>,
    /// `None` once the call has been cancelled.
    cancel: Option<oneshot::Sender<()>>,
}

impl LongCalls {
    pub(in crate::session) fn begin(
        &mut self,
        ctx: &mut Context,
        tool: ConnectionId,
        call: LongCall,
    ) {
        let process = ctx.authority.node_mut().new_process();
        ctx.append_meta(MetaOp::ProcStart {
            process,
            owner: call.asked_by,
            command: call.name,
        });
        ctx.settle();

        let listed = Listed {
            process,
            script: call.is_for_script.then_some(call.asked_by),
            cancel: Some(call.cancel),
        };
        self.0.insert(tool, listed);
    }

    pub(in crate::session) fn end(&mut self, ctx: &mut Context, tool: ConnectionId, code: i32) {
        if let Some(Listed { process, .. }) = self.0.remove(&tool) {
            ctx.append_meta(MetaOp::ProcExit { process, code });
            ctx.settle();
        }
    }

    /// Cancels a call. Returns false if the process is not one.
    pub(in crate::session) fn kill(&mut self, process: ProcessId) -> bool {
        let listed = self.0.values_mut().find(|it| it.process == process);
        listed.map(Listed::cancel).is_some()
    }

    /// Cancels the calls whose scripts have exited.
    pub(super) fn advance(&mut self, ctx: &Context) {
        let has_exited = |script| ctx.authority.connection_of(script).is_none();
        for listed in self.0.values_mut() {
            if listed.script.is_some_and(has_exited) {
                listed.cancel();
            }
        }
    }
}

impl Listed {
    fn cancel(&mut self) {
        if let Some(cancel) = self.cancel.take() {
            // The call may have returned meanwhile.
            let _ = cancel.send(());
        }
    }
}
