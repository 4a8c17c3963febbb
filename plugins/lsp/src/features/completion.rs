//! Answers the UI's completion requests, resolves the selected item, and runs its command.

mod extent;

mod offer;

mod items;

mod again;

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::rc::Rc;
use std::time::Duration;

use apex_sdk::proposals::{Change, Edit};
use apex_sdk::{
    CompletionRequest, Error, Level, Result, Span, Splice, WindowId, highlighting, overlays,
};
use futures::StreamExt as _;
use futures::stream::FuturesUnordered;
use lsp_types::request::{Completion, Request as _};
use lsp_types::{Command, CompletionTriggerKind};
use serde_json::json;

use self::items::{Candidates, Cursor};
use self::offer::{Import, Listing, Offer, Resolved};
use super::actions;
use super::context::{Context, Need, is_trigger, notice, position_params};
use super::several;
use super::signature::Signatures;
use crate::document::Document;
use crate::markup::{Prose, one_line};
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
    offers: Vec<Offer>,
    /// The command of each item that has been resolved.
    commands: RefCell<BTreeMap<u32, Option<Command>>>,
    resolved: Signal,
    /// The items that the user has inserted.
    accepted: RefCell<BTreeSet<u32>>,
    /// The items that were resolved before the user inserted them, without settling their import.
    unsettled: RefCell<BTreeSet<u32>>,
}

impl Completer {
    pub fn request(self: &Rc<Self>, request: CompletionRequest, served: Served) {
        let this = Rc::clone(self);
        self.request.start(async move {
            let (id, document) = (request.id, &served.document);
            let requested = document.at_version(request.version);
            let cursor =
                requested.and_then(|old| Cursor::new(&old, request.position, document.current()));
            let Some(mut cursor) = cursor else {
                return overlays::complete(id, &[], true);
            };
            cursor.is_requested = request.trigger.is_empty();
            let Candidates {
                items,
                offers,
                is_incomplete,
                ..
            } = gather(&served, &cursor, &request.trigger).await;
            if !items.is_empty() {
                let menu = Menu {
                    request: id,
                    document: served.document,
                    cursor,
                    window: request.window,
                    offers,
                    commands: RefCell::default(),
                    resolved: Signal::default(),
                    accepted: RefCell::default(),
                    unsettled: RefCell::default(),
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

    /// Adds any import that an inserted item still lacks, and runs its command.
    pub fn accepted(&self, request: u64, index: u32, signatures: &Rc<Signatures>) {
        if let Some(menu) = self.menu(request) {
            menu.accepted.borrow_mut().insert(index);
            let signatures = Rc::clone(signatures);
            tasks::spawn(async move {
                tasks::logged(menu.settle_import(index).await);
                menu.run_command(index, &signatures).await
            });
        }
    }

    fn menu(&self, request: u64) -> Option<Rc<Menu>> {
        let menus = self.menus.borrow();
        menus.iter().find(|menu| menu.request == request).cloned()
    }
}

impl Menu {
    async fn resolve(&self, index: u32) -> Result {
        let Some(offer) = self.offers.get(index as usize) else {
            return Ok(());
        };
        let item = offer.item()?;
        let detail = items::detail(&item);
        let server = &offer.listing.server;

        // A server that is down has no options, and asking it tells the user why.
        let options = server.options(Completion::METHOD, &self.document);
        if options.is_some_and(|options| options["resolveProvider"] != true) {
            let known = items::documentation(&item, &detail);
            self.commands.borrow_mut().insert(index, item.command);
            return self.send(index, &known, self.document.version(), &[]);
        }

        let resolved = offer.resolve(&self.document).await;
        let mut resolved = resolved.unwrap_or_else(|_| Resolved {
            item: item.clone(),
            import: Import::Unknown,
        });
        let has_edits = item.additional_text_edits.iter().flatten().next().is_some();
        let is_accepted = self.accepted.borrow().contains(&index);
        if !has_edits && matches!(resolved.import, Import::Unknown) {
            if is_accepted {
                resolved.import = self.ask_again(offer).await?;
            } else {
                self.unsettled.borrow_mut().insert(index);
            }
        }

        let documentation = items::documentation(&resolved.item, &detail);
        let command = resolved.item.command.or(item.command);
        self.commands.borrow_mut().insert(index, command);
        let Import::Found { base, splices } = resolved.import else {
            return self.send(index, &documentation, self.document.version(), &[]);
        };

        // apex forgets a request after a few more, which someone who types on soon makes.
        let sent = self.send(index, &documentation, base, &splices);
        if sent.as_ref().is_err_and(Error::is_outdated) && is_accepted && !has_edits {
            return self.add_import(offer, base, splices).await;
        }
        sent
    }

    /// The UI may have taken the item's earlier answer as final, so this edits the buffer itself.
    async fn settle_import(&self, index: u32) -> Result {
        if !self.unsettled.borrow_mut().remove(&index) {
            return Ok(());
        }

        let offer = &self.offers[index as usize];
        match self.ask_again(offer).await? {
            Import::Found { base, splices } => self.add_import(offer, base, splices).await,
            Import::Needless | Import::Unknown => Ok(()),
        }
    }

    async fn ask_again(&self, offer: &Offer) -> Result<Import> {
        match again::find_import(offer, &self.document, self.cursor.offset).await {
            Ok(import) => Ok(import),
            Err(error) => warn_of_loss(offer, &error).map(|()| Import::Unknown),
        }
    }

    async fn add_import(&self, offer: &Offer, base: u64, splices: Vec<Splice>) -> Result {
        let edit = Edit {
            buffer: self.document.buffer,
            base,
            splices,
        };
        match tasks::propose(&[Change::Edit(edit)]).await {
            Ok(_) => Ok(()),
            Err(error) => warn_of_loss(offer, &error),
        }
    }

    async fn run_command(&self, index: u32, signatures: &Rc<Signatures>) -> Result {
        let Some(offer) = self.offers.get(index as usize) else {
            return Ok(());
        };
        let server = &offer.listing.server;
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

fn warn_of_loss(offer: &Offer, cause: &Error) -> Result {
    let message = format!(
        "{} may lack its import, so check it or complete it again: {}",
        one_line(&offer.item()?.label),
        cause.message
    );
    notice(Level::Warning, &message)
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
            let listing = Listing::start(server, cursor.base.clone());
            let mut reply = server.request(Completion::METHOD, params.clone()).await;
            // A change elsewhere in the project makes some servers abandon a request.
            if reply.as_ref().is_err_and(|error| error.retry)
                && served.document.version() == cursor.base.version()
            {
                reply = server.request(Completion::METHOD, params).await;
            }
            (listing, reply)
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
        let Some((listing, reply)) = next else {
            candidates.is_incomplete |= !replies.is_empty();
            items::distinguish(&mut candidates.items);
            return candidates;
        };
        let server = &listing.server;
        candidates.is_incomplete |= server.progress.borrow().is_indexing();
        if let Err(error) = reply.and_then(|json| candidates.add(&listing, &json, cursor)) {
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
    for (server, reply) in [(server, reply)].into_iter().chain(others) {
        let listing = Listing::start(server, cursor.base.clone());
        candidates.add(&listing, &reply.json, &cursor)?;
    }
    let lines = candidates
        .items
        .iter()
        .map(|item| format!("{}\t{}\t{}\n", item.label, item.kind, item.detail));
    context.call.print(&String::from_iter(lines))
}
