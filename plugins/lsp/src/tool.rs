//! Routes the host's events and commands.

use std::rc::Rc;

use apex_sdk::{
    BufferId, Call, Error, Event, Progress, Result, ServiceCall, Tool, hovers, overlays,
};
use lsp_types::request::{
    GotoDeclaration, GotoDefinition, GotoImplementation, GotoTypeDefinition, References,
    Request as _,
};

use crate::doctor;
use crate::features::calls::{self, Direction};
use crate::features::completion::{self, Completer};
use crate::features::format::{self, FormatOnPut};
use crate::features::highlights::Highlights;
use crate::features::hints::{self, Hints};
use crate::features::hover::{self, PointerHovers};
use crate::features::lenses::Lenses;
use crate::features::libraries::LibraryWarnings;
use crate::features::moves::Moves;
use crate::features::navigation::find;
use crate::features::signature::Signatures;
use crate::features::status::{self, Indicator};
use crate::features::switches::Switchboard;
use crate::features::{
    Context, actions, diagnostics, fallback, freshness, query, questions, rename, sources, symbols,
};
use crate::server::{Forwarded, Server, vue};
use crate::tasks::{self, logged};
use crate::workspace::{Served, Workspace};

#[derive(Default)]
pub struct Lsp {
    workspace: Workspace,
    completer: Rc<Completer>,
    signatures: Rc<Signatures>,
    format_on_put: FormatOnPut,
    indicator: Indicator,
    switches: Switchboard,
    hints: Hints,
    lenses: Lenses,
    highlights: Highlights,
    pointer_hovers: PointerHovers,
    moves: Moves,
    library_warnings: LibraryWarnings,
}

impl Tool for Lsp {
    const FOLLOW: &[&str] = &["buffer:*", "layout"];
    const COMMANDS: &[(&str, &str)] = &[
        ("Actions", "offers fixes and refactorings for the selection"),
        ("AllSymbols", "searches the project's symbols"),
        ("Answer", "answers a language server's question"),
        ("Callees", "lists the functions that a function calls"),
        ("Callers", "lists the calls of a function"),
        ("Completions", "prints the completions at the cursor"),
        ("Decl", "goes to the declaration"),
        ("Def", "goes to the definition"),
        ("Diagnostics", "lists the project's errors and warnings"),
        ("Format", "formats the selection or the file"),
        ("Hover", "shows the type and documentation at the cursor"),
        ("Impl", "goes to the implementations"),
        (
            "InlayHints",
            "shows or hides inferred types and parameter names",
        ),
        (
            "Lsp",
            "lists language servers; also Lsp log, restart and stop",
        ),
        ("Refs", "lists the references"),
        ("Rename", "renames a symbol throughout the project"),
        ("Signature", "shows the parameters of the current call"),
        (
            "Symbols",
            "lists the file's symbols, or searches the project's",
        ),
        ("Type", "goes to the definition of the type"),
    ];

    fn start(&mut self) -> Result {
        // Keys wait for these overlays, so a command that first asks a server must not be listed.
        overlays::declare_commands(
            &["Diagnostics", "Rename", "Symbols", "AllSymbols"].map(Into::into),
        )?;
        overlays::provide_completions()?;
        hovers::provide()?;
        Moves::provide()?;
        self.format_on_put.recover();
        logged(self.workspace.configure());
        Ok(())
    }

    fn command(&mut self, mut call: Call) -> Result<Progress> {
        if let ("Lsp", Some(json)) = (call.name(), call.arguments().strip_prefix("query ")) {
            return query::run(call.clone(), json, &self.workspace);
        }
        if let ("Lsp", Some(title)) = (call.name(), call.arguments().strip_prefix("lens ")) {
            return self.lenses.run(call.clone(), title, &mut self.workspace);
        }
        if call.name() == "Lsp" {
            return status::run(&call, &mut self.workspace).map(|()| Progress::Done);
        }
        if call.name() == "Answer" {
            return questions::run(call, self.workspace.servers());
        }
        if call.name() == "InlayHints" {
            return hints::switch(&call, &mut self.switches).map(|()| Progress::Done);
        }
        if let ("Diagnostics", Some(ids)) = (call.name(), call.arguments().strip_prefix("--wait")) {
            return freshness::run(call.clone(), ids, &mut self.workspace);
        }
        if call.name() == "Diagnostics" {
            return diagnostics::start(call, &mut self.workspace);
        }
        let served = self.served_for(&mut call);
        let served = fallback::servers_for(&call, served)?;
        let context = Rc::new(Context::new(call, served));
        let signatures = Rc::clone(&self.signatures);
        tasks::spawn(async move {
            let work = async {
                match context.call.name() {
                    "Actions" => actions::run(&context).await,
                    "Callees" => calls::run(&context, Direction::Outgoing).await,
                    "Callers" => calls::run(&context, Direction::Incoming).await,
                    "Completions" => completion::list(&context).await,
                    "Decl" => find(&context, GotoDeclaration::METHOD, "declaration").await,
                    "Def" => find(&context, GotoDefinition::METHOD, "definition").await,
                    "Format" => format::run(&context).await,
                    "Hover" => hover::run(&context).await,
                    "Impl" => find(&context, GotoImplementation::METHOD, "implementations").await,
                    "Refs" => find(&context, References::METHOD, "references").await,
                    "Rename" => rename::run(&context).await,
                    "Signature" => signatures.run(&context).await,
                    "Symbols" | "AllSymbols" => symbols::run(&context).await,
                    "Type" => find(&context, GotoTypeDefinition::METHOD, "type definition").await,
                    name => Err(Error::failed(format!("{name} cannot be used in a pipe"))),
                }
            };
            context.call.finish(context.serve(work).await);
            Ok(())
        });
        Ok(Progress::Pending)
    }

    fn wants_edits(&self, buffer: apex_sdk::BufferId) -> bool {
        self.workspace.served().contains_key(&buffer)
    }

    fn event(&mut self, event: Event) -> Result {
        self.switches.event(&event);
        self.highlights.event(&event);
        logged(self.library_warnings.event(&event, &self.workspace));
        let workspace = &mut self.workspace;
        match event {
            Event::Edited(edit) => workspace.edited(&edit),
            Event::Saved(saved) => workspace.saved(&saved),
            Event::Reset(buffer) => workspace.reload(buffer),
            Event::Closed(buffer) => workspace.close(buffer),
            Event::Named(named) => workspace.queue(named.buffer),
            Event::Window(window) => workspace.queue(window.buffer),
            Event::BufferSetting(buffer) => workspace.queue(buffer),
            Event::Trust => workspace.retry_untrusted(),
            Event::CompletionRequested(request) => {
                let Some(served) = workspace.served().get(&request.buffer) else {
                    return overlays::complete(request.id, &[], false);
                };
                self.signatures.typed(&request, served);
                self.completer.request(request, served.clone());
            }
            Event::CompletionSelected { request, index } => self.completer.resolve(request, index),
            Event::CompletionAccepted { request, index } => {
                self.completer.accepted(request, index, &self.signatures);
            }
            Event::HoverRequested(request) => {
                if let Some(served) = workspace.served().get(&request.buffer) {
                    self.pointer_hovers.request(request, served.clone());
                }
            }
            Event::Deferred(id) => self.moves.start(id, workspace),
            Event::Request(id, outcome) => workspace.watched(id, &outcome),
            _ => {}
        }
        Ok(())
    }

    fn flush(&mut self) -> Result {
        self.workspace.flush();
        tasks::run();
        // These depend on what the tasks did, and may start others.
        forward(self.workspace.servers());
        self.indicator.update(&self.workspace);
        logged(self.format_on_put.update(&self.workspace));
        self.hints.update(&self.workspace, &mut self.switches);
        self.lenses.update(&self.workspace, &mut self.switches);
        logged(self.highlights.update(&self.workspace, &mut self.switches));
        Ok(())
    }

    fn answer(&mut self, call: ServiceCall) -> Result<String> {
        match call.name.as_str() {
            doctor::SERVICE => doctor::checks(&call.request),
            doctor::READER => doctor::read(&call.request),
            _ => self.moves.defer(&call),
        }
    }

    fn before_put(&mut self, put: u64, buffer: BufferId) -> Result<Progress> {
        let served = self.workspace.served().get(&buffer);
        Ok(served.map_or(Progress::Done, |served| {
            self.format_on_put.before_put(put, served)
        }))
    }
}

impl Lsp {
    /// Returns the file and the servers for a command, or why there are none.
    fn served_for(&mut self, call: &mut Call) -> Result<Served> {
        // In a file without a server, a search of the text knows more than another language's.
        let is_in_file = call.body().is_ok_and(|body| body.is_file());
        if symbols::is_search(call)
            && !is_in_file
            && let Some(other) = self.workspace.any_served()
        {
            call.body_selection = (0..0).into();
            return Ok(other);
        }

        let body = call.body()?;
        let navigates = matches!(
            call.name(),
            "Decl" | "Def" | "Hover" | "Impl" | "Refs" | "Type"
        );
        if navigates && let Some(supplier) = self.workspace.supplier(&body) {
            return Ok(supplier);
        }
        self.workspace.require(body.id)
    }
}

/// Starts a task for each message that a server could not handle alone.
fn forward(servers: &[Rc<Server>]) {
    for server in servers {
        for message in server.forwarded.take() {
            let server = Rc::clone(server);
            match message {
                Forwarded::TypeScript(request) => {
                    let servers = servers.to_vec();
                    tasks::spawn(async move {
                        vue::relay(&server, &servers, &request).await;
                        Ok(())
                    });
                }
                Forwarded::ShowDocument { id, params } => tasks::spawn(async move {
                    let result = sources::show_document(&server, &params).await;
                    server.respond(&id, serde_json::json!({"success": result.is_ok()}));
                    result
                }),
            }
        }
    }
}
