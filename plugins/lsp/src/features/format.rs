//! `Format`, and formatting before Put.

use std::collections::BTreeSet;
use std::rc::Rc;
use std::time::Duration;

use apex_sdk::{BufferId, Error, ErrorKind, Level, Progress, Result, desk, editor, session};
use lsp_types::TextEdit;
use lsp_types::request::{Formatting, Request as _};
use serde_json::json;

use super::context::{Context, report};
use crate::document::Document;
use crate::edit::Transaction;
use crate::protocol::types::DocumentChange;
use crate::protocol::uri;
use crate::server::Server;
use crate::tasks;
use crate::workspace::{Served, Workspace};

const HOOK_ORDER: u32 = 200;
const HOOK_DEADLINE_MS: u32 = 2000;
/// Leaves most of a call's host requests for other work.
const UPDATE_COUNT_MAX: usize = 8;

pub async fn run(context: &Context) -> Result {
    let server = match put_formatter(&context.servers, &context.document) {
        Some(server) => server,
        None => context
            .server(Formatting::METHOD)
            .await
            .map_err(without_server)?,
    };
    let transaction = Transaction::new(server.snapshot());
    let changes = request(server, &context.document).await?;
    report(&context.call, &transaction.apply(changes).await?)
}

/// Marks the reason that no server formats a file, so that the UI tries `fmt` instead.
pub fn without_server(error: Error) -> Error {
    if error.is_not_allowed() {
        return error;
    }
    Error::new(ErrorKind::Unsupported, error.message)
}

async fn request(server: &Server, document: &Document) -> Result<Vec<DocumentChange>> {
    let settings = session::buffer(document.buffer)?.settings()?;
    let size = settings
        .get("indent.size")
        .and_then(|size| size.parse().ok())
        .unwrap_or(4_u32);
    let uses_spaces = settings
        .get("indent.style")
        .is_none_or(|style| style != "tab");
    let params = json!({
        "textDocument": document.identifier(),
        "options": {"tabSize": size, "insertSpaces": uses_spaces},
    });
    let reply = server.request(Formatting::METHOD, params).await?;
    let edits: Option<Vec<TextEdit>> = server.parse(&reply)?;
    Ok(vec![DocumentChange::edit(
        uri::from_path(&document.file.path),
        edits.unwrap_or_default(),
    )])
}

fn put_formatter<'a>(servers: &'a [Rc<Server>], document: &Document) -> Option<&'a Rc<Server>> {
    servers.iter().find(|server| {
        server.config.format_on_put
            && server.project == document.file.project
            && server.options(Formatting::METHOD, document).is_some()
    })
}

/// The buffers that this tool formats on Put. Each has a setting that makes `fmt` skip it.
#[derive(Default)]
pub struct FormatOnPut {
    claimed: BTreeSet<BufferId>,
    /// Until then, no Put waits for this tool.
    is_hooked: bool,
}

impl FormatOnPut {
    /// Takes over the claims of an instance that crashed.
    pub fn recover(&mut self) {
        let buffers = session::buffers().into_iter().map(|buffer| buffer.id);
        let is_claimed =
            |id: &BufferId| desk::setting(&key(*id)).is_some_and(|value| value == "on");
        self.claimed = buffers.filter(is_claimed).collect();
    }

    pub fn update(&mut self, workspace: &Workspace) -> Result {
        let wanted = workspace.served().iter().filter_map(|(buffer, served)| {
            put_formatter(&served.servers, &served.document).map(|_| *buffer)
        });
        let wanted = BTreeSet::from_iter(wanted);
        if !wanted.is_empty() && !self.is_hooked {
            editor::hook_put(HOOK_ORDER, HOOK_DEADLINE_MS)?;
            self.is_hooked = true;
        }
        for buffer in (&wanted ^ &self.claimed).into_iter().take(UPDATE_COUNT_MAX) {
            if wanted.contains(&buffer) {
                desk::set(&key(buffer), "on")?;
                self.claimed.insert(buffer);
            } else {
                desk::set(&key(buffer), "")?;
                self.claimed.remove(&buffer);
            }
            tasks::call_after(Duration::ZERO);
        }
        Ok(())
    }

    pub fn before_put(&self, put: u64, served: &Served) -> Progress {
        let document = Rc::clone(&served.document);
        let server = put_formatter(&served.servers, &document).cloned();
        let Some(server) = server.filter(|_| self.claimed.contains(&document.buffer)) else {
            return Progress::Done;
        };
        tasks::spawn(async move {
            let result = format_and_save(&server, &document).await;
            editor::continue_put(put);
            result.or_else(|error| {
                let message = format!("not formatted: {}", error.message);
                desk::notify(Level::Warning as u32, &message).map(drop)
            })
        });
        Progress::Pending
    }
}

async fn format_and_save(server: &Server, document: &Document) -> Result {
    let (version, mut transaction) = (document.version(), Transaction::new(server.snapshot()));
    transaction.saves = true;
    let changes = request(server, document).await?;
    if document.version() == version {
        transaction.apply(changes).await?;
    }
    Ok(())
}

fn key(buffer: BufferId) -> String {
    format!("tool.lsp.formats.{buffer}")
}
