//! `Format`, and the actions and formatting before Put.

use std::collections::BTreeSet;
use std::ops::Range;
use std::rc::Rc;
use std::time::Duration;

use apex_sdk::identity::own_key;
use apex_sdk::{BufferId, Error, Level, Progress, Result, Span, desk, editor, session};
use formatting::exempt;
use formatting::scope::{self, ALL_LINES, Scope};
use lsp_types::TextEdit;
use lsp_types::request::{Formatting, RangeFormatting, Request as _};
use ropey::Rope;
use serde_json::json;

use super::actions;
use super::context::{Context, report};
use super::fallback::without_server;
use crate::document::{Document, Indentation};
use crate::edit::Transaction;
use crate::protocol::types::DocumentChange;
use crate::protocol::uri;
use crate::server::Server;
use crate::workspace::{Served, Workspace};
use crate::{tasks, text};

const HOOK_ORDER: u32 = 200;
/// Actions come before `fmt`, which then formats what they have changed.
const ACTIONS_HOOK_ORDER: u32 = 190;
const HOOK_DEADLINE_MS: u32 = 2000;
/// Leaves most of a call's host requests for other work.
const UPDATE_COUNT_MAX: usize = 8;

pub async fn run(context: &Context) -> Result {
    let call = &context.call;
    if let Some(reason) = exemption(&context.document)? {
        return Err(Error::failed(reason));
    }
    let is_all_selected = call.body_selection.range() == (0..context.base.text().len_chars());
    let summary =
        if scope::means_selection(call) && (!is_all_selected || call.arguments() == "selection") {
            format!("selection {}", format_selection(context).await?)
        } else {
            format_file(context).await?
        };
    report(call, &summary)
}

async fn format_file(context: &Context) -> Result<String> {
    let server = file_formatter(context).await?;
    let transaction = begin(server, &context.document, ALL_LINES)?;
    let changes = request(server, &context.document, None).await?;
    apply(server, transaction, changes).await
}

async fn format_selection(context: &Context) -> Result<String> {
    let document = &context.document;
    let with_ranges = range_formatter(context).await.ok();
    let server = match with_ranges {
        Some(server) => server,
        None => file_formatter(context).await?,
    };
    let at = context.selection()?;
    let transaction = begin(server, document, scope::lines_at(document.buffer, at)?)?;
    let within = with_ranges.map(|_| lines_of(document.current().text(), at));
    let changes = request(server, document, within).await?;
    apply(server, transaction, changes).await
}

/// Returns a summary that names the server, since a project can have several formatters.
async fn apply(
    server: &Server,
    transaction: Transaction,
    changes: Vec<DocumentChange>,
) -> Result<String> {
    let summary = transaction.apply(changes).await?;
    Ok(format!("formatted with {}: {summary}", server.config.name))
}

/// Returns why a document must not be formatted, if that is so.
fn exemption(document: &Document) -> Result<Option<&'static str>> {
    let buffer = session::buffer(document.buffer)?;
    let text = document.current().text().to_string();
    Ok(exempt::reason(&buffer.name, &buffer.settings()?, &text))
}

/// Starts a transaction that changes only these lines, whatever the server answers.
fn begin(server: &Server, document: &Document, lines: Range<usize>) -> Result<Transaction> {
    let settings = session::buffer(document.buffer)?.settings()?;
    let mut transaction = Transaction::new(server.snapshot());
    transaction.scope = Some(Scope::new(&settings, lines));
    Ok(transaction)
}

async fn range_formatter(context: &Context) -> Result<&Rc<Server>> {
    let method = RangeFormatting::METHOD;
    let preferred = put_formatter(&context.servers, &context.document);
    match preferred.filter(|it| it.options(method, &context.document).is_some()) {
        Some(server) => Ok(server),
        None => context.server(method).await,
    }
}

/// Returns the whole lines that a span touches, without the last one's ending. Some servers would
/// otherwise format the next line too, or leave the first one's indentation.
fn lines_of(text: &Rope, at: Span) -> Span {
    let line = |offset: u64| text.char_to_line(text.len_chars().min(offset as usize));
    let (first, last) = (line(at.q0), line(at.q1.saturating_sub(1).max(at.q0)));
    let last_len = text::line(text, last as u32).map_or(0, |line| line.len_chars());
    (text.line_to_char(first)..text.line_to_char(last) + last_len).into()
}

async fn file_formatter(context: &Context) -> Result<&Rc<Server>> {
    match put_formatter(&context.servers, &context.document) {
        Some(server) => Ok(server),
        None => context
            .server(Formatting::METHOD)
            .await
            .map_err(without_server),
    }
}

async fn request(
    server: &Server,
    document: &Document,
    within: Option<Span>,
) -> Result<Vec<DocumentChange>> {
    let settings = session::buffer(document.buffer)?.settings()?;
    let Indentation { size, uses_spaces } = Indentation::new(&settings);
    // The servers for JSON, CSS and HTML remove the final newline unless they are asked for one.
    let text = document.current().text().clone();
    let has_newline = text.chars_at(text.len_chars()).prev() == Some('\n');
    let wants_newline = settings
        .get("editorconfig.insert_final_newline")
        .is_some_and(|value| value == "true");
    let mut params = json!({
        "textDocument": document.identifier(),
        "options": {
            "tabSize": size,
            "insertSpaces": uses_spaces,
            "insertFinalNewline": has_newline || wants_newline,
        },
    });
    let mut method = Formatting::METHOD;
    if let Some(at) = within {
        method = RangeFormatting::METHOD;
        params["range"] = json!(server.encoding().range(&text, at));
    }
    let reply = server.request(method, params).await?;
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
        let has_actions = workspace
            .servers()
            .iter()
            .any(|it| !it.config.actions_on_put.is_empty());
        if (has_actions || !wanted.is_empty()) && !self.is_hooked {
            let order = if has_actions {
                ACTIONS_HOOK_ORDER
            } else {
                HOOK_ORDER
            };
            editor::hook_put(order, HOOK_DEADLINE_MS)?;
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
        let formatter = server.filter(|_| self.claimed.contains(&document.buffer));
        let mut actors = served.servers.clone();
        actors.retain(|it| {
            !it.config.actions_on_put.is_empty() && it.project == document.file.project
        });
        if formatter.is_none() && actors.is_empty() {
            return Progress::Done;
        }
        tasks::spawn(async move {
            let result = prepare(&actors, formatter.as_deref(), &document).await;
            editor::continue_put(put);
            result.or_else(|error| {
                let message = format!("not formatted: {}", error.message);
                desk::notify(Level::Warning as u32, &message).map(drop)
            })
        });
        Progress::Pending
    }
}

/// Applies the actions of some servers, and then formats. Each step is saved.
async fn prepare(actors: &[Rc<Server>], formatter: Option<&Server>, document: &Document) -> Result {
    if exemption(document)?.is_some() {
        return Ok(());
    }
    // An action cannot spare the line in which someone else is typing.
    let is_shared = session::buffer(document.buffer)?
        .settings()?
        .contains_key("typing-lines");
    for server in actors.iter().filter(|_| !is_shared) {
        for kind in &server.config.actions_on_put {
            let is_undisturbed = actions::apply_on_put(server, document, kind).await?;
            if !is_undisturbed {
                return Ok(());
            }
        }
    }
    let Some(server) = formatter else {
        return Ok(());
    };
    let version = document.version();
    let mut transaction = begin(server, document, ALL_LINES)?;
    transaction.saves = true;
    let changes = request(server, document, None).await?;
    if document.version() == version {
        transaction.apply(changes).await?;
    }
    Ok(())
}

fn key(buffer: BufferId) -> String {
    own_key("lsp", &format!("formats.{buffer}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_selection_widens_to_its_lines_and_stops_before_the_next() {
        let text = Rope::from("ab\r\ncd\r\nef");
        for (selected, lines) in [(1..5, 0..6), (4..8, 4..6), (4..4, 4..6), (9..10, 8..10)] {
            assert_eq!(lines_of(&text, selected.into()).range(), lines);
        }
    }
}
