//! Answers the UI's completion requests, resolves the selected item, and runs its command.

mod extent;

mod items;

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
use lsp_types::request::{Completion, Request as _, ResolveCompletionItem};
use lsp_types::{Command, CompletionItem, CompletionTriggerKind, Range, TextEdit};
use ropey::Rope;
use serde_json::json;

use self::items::{Candidates, Cursor};
use super::actions;
use super::context::{Context, Need, is_trigger, notice, position_params};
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
/// Each key that the user types can make a server abandon a request.
const RESOLVE_ATTEMPT_COUNT_MAX: usize = 20;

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
    /// The items that the user has inserted.
    accepted: RefCell<BTreeSet<u32>>,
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
                    accepted: RefCell::default(),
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
            menu.accepted.borrow_mut().insert(index);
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
        let item: CompletionItem = server.parse(original)?;
        let detail = items::detail(&item);
        let options = server
            .options(Completion::METHOD, &self.document)
            .unwrap_or_default();
        if options["resolveProvider"] != true {
            let known = items::documentation(&item, &detail);
            self.commands.borrow_mut().insert(index, item.command);
            return self.send(index, &known, self.document.version(), &[]);
        }

        let has_edits = item.additional_text_edits.iter().flatten().next().is_some();
        let lacks_edits = || !has_edits && self.accepted.borrow().contains(&index);
        let (resolved, base, extra) = match self.fetch(server, original).await {
            Ok(answer) => answer,
            Err(error) => {
                if lacks_edits() {
                    let message = format!(
                        "{} may lack its import: {}; check it, or complete it again",
                        item.label, error.message
                    );
                    notice(Level::Warning, &message)?;
                }
                (item.clone(), self.document.version(), Vec::new())
            }
        };
        let documentation = items::documentation(&resolved, &detail);
        let command = resolved.command.or(item.command);
        self.commands.borrow_mut().insert(index, command);

        // apex forgets a request after a few more, which someone who types on soon makes.
        let sent = self.send(index, &documentation, base, &extra);
        if sent.as_ref().is_err_and(Error::is_outdated) && lacks_edits() && !extra.is_empty() {
            let edit = Edit {
                buffer: self.document.buffer,
                base,
                splices: extra,
            };
            return tasks::propose(&[Change::Edit(edit)]).await.map(drop);
        }
        sent
    }

    /// Returns a resolved item, and its extra edits with the version that they refer to.
    async fn fetch(
        &self,
        server: &Server,
        original: &Json,
    ) -> Result<(CompletionItem, u64, Vec<Splice>)> {
        let mut attempt_count = 0;
        let (base, reply) = loop {
            attempt_count += 1;
            let base = self.document.current();
            let params = server.parse(original)?;
            match server.request(ResolveCompletionItem::METHOD, params).await {
                Err(error) if error.retry && attempt_count < RESOLVE_ATTEMPT_COUNT_MAX => {}
                reply => break (base, reply?),
            }
        };

        // A server that has nothing to add may answer with null.
        let resolved = server.parse::<Option<CompletionItem>>(&reply)?;
        let resolved = resolved.map_or_else(|| server.parse(original), Ok)?;
        let edits = resolved
            .additional_text_edits
            .as_deref()
            .unwrap_or_default();
        let listed = self.cursor.base.text();
        if !edits
            .iter()
            .all(|edit| suits_both(edit, listed, base.text()))
        {
            return Err(server.error("the text changed before it answered"));
        }

        let extra = server.encoding().splices(base.text(), edits);
        Ok((resolved, base.version(), extra.map_err(Error::failed)?))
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

/// Returns whether an edit means the same in the text for which its item was listed and in the one
/// for which it was resolved. The server may have used either.
fn suits_both(edit: &TextEdit, listed: &Rope, resolved: &Rope) -> bool {
    if listed == resolved {
        return true;
    }

    let Range { start, end } = edit.range;
    let change = text::difference(listed, resolved).at;
    let changed_line = listed.char_to_line(change.q0 as usize);

    // No encoding has fewer units than code points, so this errs on the safe side.
    let changed_column = change.q0 as usize - listed.line_to_char(changed_line);
    let is_before = (end.line as usize, end.character as usize) <= (changed_line, changed_column);

    // A script's imports can be below the template in which the user types.
    let is_on_later_line = start.line as usize > listed.char_to_line(change.q1 as usize);
    is_before || is_on_later_line && listed.len_lines() == resolved.len_lines()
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

#[cfg(test)]
mod tests {
    use lsp_types::Position;

    use super::*;

    #[test]
    fn an_import_survives_typing_unless_its_place_is_ambiguous() {
        for (resolved, line, character, expected) in [
            ("a\nzi\nb\n", 2, 1, true),
            ("a\nzip(\nb\n", 0, 0, true),
            ("a\nzip(\nb\n", 1, 0, true),
            ("a\nzip(\nb\n", 2, 0, true),
            ("a\nzip(\n\nb\n", 2, 0, false),
            ("a\nunzi\nb\n", 1, 2, false),
        ] {
            let at = Position::new(line, character);
            let edit = TextEdit::new(Range::new(at, at), "import zip".into());
            let suits = suits_both(&edit, &"a\nzi\nb\n".into(), &resolved.into());
            assert_eq!(suits, expected, "{resolved:?} at {line}:{character}");
        }
    }
}
