//! Answers requests about catalogues through `apexd share`, so the daemon itself downloads nothing.

use std::process::Stdio;

use apex_replica::protocol::catalogue::{CatalogueRequest, TypedCatalogueRequest};
use apex_replica::protocol::wording::programs::without_program;
use apex_replica::protocol::{Answer, ErrorCode, ErrorMessage};
use tokio::process::Command;

use crate::channels::tool_host::ToolHandle;

pub(super) async fn answer(
    request: CatalogueRequest,
    tools: ToolHandle,
) -> Result<Answer, ErrorMessage> {
    match request.into_typed() {
        TypedCatalogueRequest::Search(words, codec) => {
            let files = tools
                .list()
                .await
                .into_iter()
                .map(|it| format!("--file={}", it.path));
            let options = files.chain(["--json".into()]).collect();
            let listing = serde_json::from_slice(&share("search", options, words).await?);
            codec.encode(&listing.map_err(unusable)?)
        }
        TypedCatalogueRequest::Install(name, codec) => {
            share("get", Vec::new(), name).await?;
            codec.encode(&())
        }
    }
}

async fn share(verb: &str, options: Vec<String>, operand: String) -> Result<Vec<u8>, ErrorMessage> {
    let mut command = Command::new(apex_sys::program::path().map_err(unusable)?);
    command
        .args(["share", verb])
        .args(options)
        .args(["--", &operand]);
    let output = command
        .stdin(Stdio::null())
        .output()
        .await
        .map_err(unusable)?;
    if output.status.success() {
        return Ok(output.stdout);
    }
    let message = String::from_utf8_lossy(&output.stderr);
    Err(ErrorMessage::new(
        ErrorCode::Denied,
        without_program(message.trim()),
    ))
}

fn unusable(error: impl std::error::Error) -> ErrorMessage {
    let message = format!("cannot run apexd: {error}; after an upgrade, run `apex daemon restart`");
    ErrorMessage::new(ErrorCode::System, message)
}
