//! Answers the UI's completion requests, resolves the selected item, and runs its command.

mod items;

use std::cell::RefCell;
use std::collections::{BTreeMap, VecDeque};
use std::rc::Rc;
use std::time::Duration;

use apex_sdk::{CompletionRequest, Error, Result, Span, Splice, WindowId, highlighting, overlays};
use futures::StreamExt as _;
use futures::stream::FuturesUnordered;
use lsp_types::request::{Completion, Request as _, ResolveCompletionItem};
use lsp_types::{Command, CompletionItem, CompletionTriggerKind};
use serde_json::json;

use self::items::{Candidates, Cursor};
use super::actions;
use super::context::{Context, Need, is_trigger, position_params};
use super::several;
use super::signature::Signatures;
use crate::document::Document;
use crate::markup::Prose;
use crate::protocol::message::Json;
use crate::server::Server;
use crate::tasks::{self, Signal, Slot};
use crate::text;
use crate::workspace::Served;

/// How long one server's items wait for the other servers.
const STRAGGLER_WAIT: Duration = Duration::from_millis(100);
/// The user may still be looking at the menu before the latest.
const MENU_COUNT_MAX: usize = 3;

#[derive(Default)]
pub struct Completer {
    request: Slot,
    menus: RefCell<VecDeque<Rc<Menu>>>,
}

struct Menu {
    request: u64,
    document: Rc<Document>,
    cursor: Cursor,
    window: WindowId,
    originals: Vec<(Rc<Server>, Json)>,
    /// The command of each item that has been resolved.
    commands: RefCell<BTreeMap<u32, Option<Command>>>,
    resolved: Signal,
}

impl Completer {
    pub fn request(self: &Rc<Self>, request: CompletionRequest, served: Served) {
        let this = Rc::clone(self);
        self.request.start(async move {
            let (id, document) = (request.id, &served.document);
            let requested = document.at_version(request.version);
            let cursor =
                requested.and_then(|old| Cursor::new(&old, request.position, document.current()));
            let Some(cursor) = cursor else {
                return overlays::complete(id, &[], true);
            };
            let Candidates {
                items,
                originals,
                is_incomplete,
                ..
            } = gather(&served, &cursor, &request.trigger).await;
            if !items.is_empty() {
                let menu = Menu {
                    request: id,
                    document: served.document,
                    cursor,
                    window: request.window,
                    originals,
                    commands: RefCell::default(),
                    resolved: Signal::default(),
                };
                let mut menus = this.menus.borrow_mut();
                menus.push_front(Rc::new(menu));
                menus.truncate(MENU_COUNT_MAX);
            }
            overlays::complete(id, &items, is_incomplete)
        });
    }

    /// Fetches an item's documentation and imports. The user may already have accepted it, so later
    /// typing does not cancel this.
    pub fn resolve(&self, request: u64, index: u32) {
        if let Some(menu) = self.menu(request) {
            tasks::spawn(async move {
                let result = menu.resolve(index).await;
                menu.commands.borrow_mut().entry(index).or_default();
                menu.resolved.notify();
                result
            });
        }
    }

    /// Runs the command of an item that the user has inserted.
    pub fn accepted(&self, request: u64, index: u32, signatures: &Rc<Signatures>) {
        if let Some(menu) = self.menu(request) {
            let signatures = Rc::clone(signatures);
            tasks::spawn(async move { menu.run_command(index, &signatures).await });
        }
    }

    fn menu(&self, request: u64) -> Option<Rc<Menu>> {
        let menus = self.menus.borrow();
        menus.iter().find(|menu| menu.request == request).cloned()
    }
}

impl Menu {
    async fn resolve(&self, index: u32) -> Result {
        let Some((server, original)) = self.originals.get(index as usize) else {
            return Ok(());
        };
        let base = self.document.current();
        let item: CompletionItem = server.parse(original)?;
        let (detail, listed_command) = (items::detail(&item), item.command.clone());
        let options = server
            .options(Completion::METHOD, &self.document)
            .unwrap_or_default();
        if options["resolveProvider"] != true {
            self.commands.borrow_mut().insert(index, listed_command);
            let known = items::documentation(&item, &detail);
            return self.send(index, &known, base.version(), &[]);
        }
        let reply = server
            .request(ResolveCompletionItem::METHOD, server.parse(original)?)
            .await;
        let resolved = reply.and_then(|json| server.parse(&json)).unwrap_or(item);
        let command = resolved.command.clone().or(listed_command);
        self.commands.borrow_mut().insert(index, command);
        let edits = resolved
            .additional_text_edits
            .as_deref()
            .unwrap_or_default();
        let extra = server
            .encoding()
            .splices(base.text(), edits)
            .map_err(Error::failed)?;
        // The server may have used the text of either request, so the edits must suit both.
        let listed = &self.cursor.base;
        if let Some(last) = extra.last()
            && listed.version() != base.version()
            && last.at.q1 > text::difference(listed.text(), base.text()).at.q0
        {
            return Err(server.error("dropped a completion's extra edits, as the text changed"));
        }
        let documentation = items::documentation(&resolved, &detail);
        self.send(index, &documentation, base.version(), &extra)
    }

    async fn run_command(&self, index: u32, signatures: &Rc<Signatures>) -> Result {
        let Some((server, _)) = self.originals.get(index as usize) else {
            return Ok(());
        };
        let is_resolved = || self.commands.borrow().contains_key(&index);
        tasks::timeout(server.timeout(), self.resolved.wait_until(is_resolved)).await;
        let Some(command) = self.commands.borrow_mut().remove(&index).flatten() else {
            return Ok(());
        };
        // Servers also name commands of VS Code, which they do not run themselves.
        if command.command.ends_with(".triggerParameterHints") {
            signatures.update(server, &self.document, self.window);
        } else if !command.command.starts_with("editor.action.")
            && let Err(error) = actions::execute(server, &json!(command), "").await
        {
            server.log.borrow_mut().add(&error.message);
        }
        Ok(())
    }

    fn send(&self, index: u32, documentation: &Prose, base: u64, extra: &[Splice]) -> Result {
        overlays::resolve_completion(self.request, index, &documentation.text, base, extra)?;
        highlighting::mark_documentation(self.request, index, &documentation.blocks())
    }
}

async fn gather(served: &Served, cursor: &Cursor, typed: &str) -> Candidates {
    let requests = served.servers.iter().filter_map(|server| {
        let options = server.options(Completion::METHOD, &served.document)?;
        let mut params = position_params(server, &served.document, cursor.offset);
        let is_trigger = is_trigger(&options["triggerCharacters"], typed);
        params["context"] = if is_trigger && cursor.typed_count == 0 {
            let kind = CompletionTriggerKind::TRIGGER_CHARACTER;
            json!({"triggerKind": kind, "triggerCharacter": typed})
        } else if is_trigger || typed.chars().all(text::is_word) {
            json!({"triggerKind": CompletionTriggerKind::INVOKED})
        } else {
            return None;
        };
        Some(async move {
            let mut reply = server.request(Completion::METHOD, params.clone()).await;
            // A change elsewhere in the project makes some servers abandon a request.
            if reply.as_ref().is_err_and(|error| error.retry)
                && served.document.version() == cursor.base.version()
            {
                reply = server.request(Completion::METHOD, params).await;
            }
            (server, reply)
        })
    });
    let mut replies = FuturesUnordered::from_iter(requests);
    let mut candidates = Candidates::default();
    loop {
        let next = if candidates.items.is_empty() {
            replies.next().await
        } else {
            tasks::timeout(STRAGGLER_WAIT, replies.next())
                .await
                .flatten()
        };
        let Some((server, reply)) = next else {
            candidates.is_incomplete |= !replies.is_empty();
            items::distinguish(&mut candidates.items);
            return candidates;
        };
        candidates.is_incomplete |= server.progress.borrow().is_indexing();
        if let Err(error) = reply.and_then(|json| candidates.add(server, &json, cursor)) {
            candidates.is_incomplete = true;
            server.log.borrow_mut().add(&error.message);
        }
    }
}

/// `Completions`: prints the label, kind and detail of each item.
pub async fn list(context: &Context) -> Result {
    let server = context.server(Completion::METHOD).await?;
    let reply = context.ask(server, Completion::METHOD, Need::AllResults, |at| {
        position_params(server, &context.document, at.q1)
    });
    let reply = reply.await?;
    let params = |server: &Server, at: Span| position_params(server, &context.document, at.q1);
    let others = several::ask_rest(context, server, Completion::METHOD, &params).await;
    let cursor = Cursor::new(
        &context.base,
        context.call.body_selection.q1,
        context.document.current(),
    );
    let cursor = cursor.ok_or_else(|| Error::failed("the text changed meanwhile; try again"))?;
    let mut candidates = Candidates::default();
    candidates.add(server, &reply.json, &cursor)?;
    for (server, reply) in others {
        candidates.add(server, &reply.json, &cursor)?;
    }
    let lines = candidates
        .items
        .iter()
        .map(|item| format!("{}\t{}\t{}\n", item.label, item.kind, item.detail));
    context.call.print(&String::from_iter(lines))
}
