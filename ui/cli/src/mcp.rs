//! `apex mcp`: a Model Context Protocol server on standard input and output.
//!
//! rmcp handles the protocol and queues tool calls. One loop runs them in order, and follows the
//! session in between.

mod calls;
mod diagnostics;
mod disk;
mod lsp;
mod navigation;
mod page;
mod rename;
mod replace;
mod session;
mod tools;
mod transport;
mod versions;

use apex_replica::protocol::agent::Root;
use rmcp::model::{
    CallToolRequestParams, CallToolResponse, CallToolResult, Implementation, ListToolsResult,
    PaginatedRequestParams, ServerCapabilities, ServerConfig, Tool,
};
use rmcp::service::RequestContext;
use rmcp::{ErrorData, RoleServer, ServerHandler, ServiceExt as _};
use serde_json::{Value, json};
use tokio::sync::{mpsc, oneshot};

use self::calls::{Call, Failure};
use self::session::Session;
use self::transport::Stdio;
use crate::ask::Context;
use crate::error::CliError;
use crate::project::Subject;

/// Lets a coding agent read and edit this project through the session (MCP on stdio).
#[derive(Debug, clap::Args)]
pub(super) struct Arguments {
    /// The directory that the agent may access (default: the working directory's project root).
    #[arg(long, value_name = "DIR")]
    root: Option<String>,
    /// Offers no call that changes a file or moves the cursor.
    #[arg(long)]
    read_only: bool,
}

impl Arguments {
    pub(super) fn subject(&self, context: &Context) -> Result<Subject, CliError> {
        Ok(match &self.root {
            Some(root) => Subject::Directory(context.absolute(root)?),
            None => Subject::Nothing,
        })
    }
}

struct Queued {
    call: Call,
    client: String,
    reply: oneshot::Sender<Result<Value, Failure>>,
}

struct Server {
    root: String,
    tools: Vec<Tool>,
    queue: mpsc::Sender<Queued>,
}

pub(super) async fn run(context: &Context, arguments: &Arguments) -> Result<(), CliError> {
    let root = match &arguments.root {
        Some(directory) => Root::Exactly(context.absolute(directory)?),
        None => Root::ProjectOf(context.absolute(".")?),
    };
    // The client's name is known only with its first call.
    let session = Session::join(context, root, "mcp").await?;
    let root = session.root.clone();
    let (queue, mut calls) = mpsc::channel(1);
    let server = Server {
        root: root.clone(),
        tools: calls::describe(arguments.read_only),
        queue,
    };
    let service = Box::pin(server.serve(Stdio::open())).await;
    let service = service.map_err(|error| {
        CliError::Tool(format!(
            "the MCP handshake failed: {error}; start this from an MCP client"
        ))
    })?;
    let mut closed = Box::pin(service.waiting());
    let mut session = Some(session);
    loop {
        tokio::select! {
            _ = &mut closed => break,
            Some(queued) = calls.recv() => {
                Box::pin(answer(context, &root, &mut session, queued)).await;
            }
            Some(()) = async { session.as_mut()?.follow().await; Some(()) } => session = None,
        }
    }
    match session {
        Some(session) => session.following.leave().await,
        None => Ok(()),
    }
}

/// Runs one call, after joining the session if there is no connection.
async fn answer(context: &Context, root: &str, slot: &mut Option<Session>, queued: Queued) {
    if queued.reply.is_closed() {
        return;
    }
    let joined = match slot.take() {
        Some(session) => Box::pin(session.rename(context, &queued.client)).await,
        None => Session::join(context, Root::Exactly(root.into()), &queued.client).await,
    };
    let result = match joined {
        Ok(session) => tools::run(slot.insert(session), queued.call).await,
        Err(error) => Err(error.into()),
    };
    if matches!(result, Err(Failure::Disconnected(_))) {
        *slot = None;
    }
    drop(queued.reply.send(result));
}

impl ServerHandler for Server {
    fn get_info(&self) -> ServerConfig {
        ServerConfig::new(ServerCapabilities::builder().enable_tools().build())
            .with_server_info(Implementation::new("apex", env!("CARGO_PKG_VERSION")))
            .with_instructions(format!(
                "The user is editing {} in apex. Use these tools instead of the file system: they \
                 see unsaved text and keep what the user types. Paths are relative to that \
                 directory. Lines and columns start at 1, and columns count code points. Heed \
                 a result's `warnings`.",
                self.root
            ))
    }

    async fn list_tools(
        &self,
        _: Option<PaginatedRequestParams>,
        _: RequestContext<RoleServer>,
    ) -> Result<ListToolsResult, ErrorData> {
        Ok(ListToolsResult::with_all_items(self.tools.clone()))
    }

    async fn call_tool(
        &self,
        request: CallToolRequestParams,
        context: RequestContext<RoleServer>,
    ) -> Result<CallToolResponse, ErrorData> {
        if self.tools.iter().all(|tool| tool.name != request.name) {
            let message = format!("there is no tool {:?}", request.name);
            return Err(ErrorData::invalid_params(message, None));
        }
        let client = context
            .client_info()
            .map_or_else(|| "mcp".into(), |it| it.name);
        let call = json!({ &*request.name: request.arguments.unwrap_or_default() });
        let result = match serde_json::from_value(call) {
            Ok(call) => {
                let (reply, result) = oneshot::channel();
                let queued = async {
                    self.queue
                        .send(Queued {
                            call,
                            client,
                            reply,
                        })
                        .await
                        .ok()?;
                    result.await.ok()
                };
                let result = context.ct.run_until_cancelled(queued).await.flatten();
                result.ok_or_else(|| ErrorData::internal_error("the call was cancelled", None))?
            }
            Err(error) => Err(Failure::Invalid(format!(
                "invalid arguments: {error}; follow the tool's input schema"
            ))),
        };
        Ok(match result {
            Ok(value) => CallToolResult::structured(value).into(),
            Err(failure) => CallToolResult::structured_error(json!(failure)).into(),
        })
    }
}
