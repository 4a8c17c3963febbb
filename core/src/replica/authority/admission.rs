//! Decides which requests an attachment may make.

use super::Authority;
use crate::ids::AttachmentId;
use crate::protocol::request::{
    CommandRequest, FileRequest, ProcessRequest, Request, TerminalRequest,
};
use crate::protocol::v2::{ErrorCode, ErrorMessage};

impl Authority {
    /// Checks a request before the daemon serves it.
    ///
    /// # Errors
    /// It is a save under a lease that has ended, or it comes from a UI that only watches.
    pub fn check_request(&self, from: AttachmentId, request: &Request) -> Result<(), ErrorMessage> {
        let refusal = match request {
            Request::File(FileRequest::Save(save)) => {
                self.may_put(from, save.buffer, save.epoch)?;
                "make changes"
            }
            Request::Process(
                ProcessRequest::Build(_)
                | ProcessRequest::SetVariables(..)
                | ProcessRequest::ResetVariables,
            ) => "run commands",
            Request::File(
                FileRequest::Open { .. } | FileRequest::Read { .. } | FileRequest::Reload(_),
            )
            | Request::Process(_)
            | Request::Terminal(TerminalRequest::Open(..))
            | Request::Command(CommandRequest::Run(_)) => "make changes",
            _ => return Ok(()),
        };
        if !self.is_watcher(from) {
            return Ok(());
        }
        let message = alloc::format!("a watching UI cannot {refusal}; take over first");
        Err(ErrorMessage::new(ErrorCode::Denied, message))
    }
}
