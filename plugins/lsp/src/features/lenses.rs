//! The code lenses of visible files as buttons, and `Lsp lens`, which those run.
//!
//! Many lenses name a command of the server's extension for VS Code, which no other editor has.
//! Only those that apex can carry out get a button.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::rc::Rc;

use apex_sdk::decorations::{self, Button, ButtonPlace};
use apex_sdk::types::Version;
use apex_sdk::{BufferId, Call, Error, Progress, Result, Span, viewports};
use futures::future::join_all;
use lsp_types::Range;
use lsp_types::request::{CodeLensRequest, CodeLensResolve, ExecuteCommand, Request as _};
use serde_json::value::to_raw_value;
use serde_json::{Value, json};

use super::context::{Context, report};
use super::hints::{Stamp, TYPING_PAUSE};
use super::switches::Switchboard;
use super::{actions, navigation};
use crate::document::Document;
use crate::markup::{clip, one_line};
use crate::server::{Server, Status};
use crate::tasks::{self, Slot};
use crate::workspace::{Served, Workspace};

const METHOD: &str = CodeLensRequest::METHOD;
const LAYER: &str = "lenses";
/// Each may need a request of its own.
const LENS_COUNT_MAX: usize = 300;
const TITLE_LEN_MAX: usize = 120;
/// The commands whose third argument lists locations.
const SHOW_LOCATIONS: [&str; 3] = [
    "editor.action.showReferences",
    "java.show.implementations",
    "java.show.references",
];

#[derive(Default)]
pub struct Lenses {
    buffers: BTreeMap<BufferId, Followed>,
}

/// A buffer whose lenses are shown or on their way.
struct Followed {
    document: Rc<Document>,
    stamp: Stamp,
    shown: Rc<RefCell<Vec<Lens>>>,
    fetch: Slot,
}

#[derive(Clone)]
struct Lens {
    server: Rc<Server>,
    /// The version that `at` and the command's arguments refer to.
    version: Version,
    at: Span,
    title: String,
    command: Value,
}

impl Lenses {
    pub fn update(&mut self, workspace: &Workspace, switches: &mut Switchboard) {
        self.buffers.retain(|buffer, followed| {
            let served = workspace.served().get(buffer);
            let is_kept = served.is_some_and(|now| Rc::ptr_eq(&now.document, &followed.document))
                && switches.of(*buffer).has_lenses;
            if !is_kept {
                // This fails if the buffer was deleted, and its decorations with it.
                decorations::clear(*buffer, LAYER).ok();
            }
            is_kept
        });
        if workspace.served().is_empty() {
            return;
        }

        for viewport in viewports::visible() {
            if let Some(served) = workspace.served().get(&viewport.buffer)
                && switches.of(viewport.buffer).has_lenses
            {
                self.cover(served);
            }
        }
    }

    /// `Lsp lens TITLE`: runs the lens of the button that the user has pressed.
    pub fn run(&self, call: Call, title: &str, workspace: &mut Workspace) -> Result<Progress> {
        let at = call.button_span()?;
        let lens = self.buffers.get(&call.buffer).and_then(|followed| {
            let is_pressed = |lens: &&Lens| {
                (lens.version, lens.at.q0) == (call.version, at.q0) && lens.title == title
            };
            followed.shown.borrow().iter().find(is_pressed).cloned()
        });
        let lens = lens.ok_or_else(|| {
            Error::failed("the lens was not run: it is from before the last edit; press it again")
        })?;

        let served = workspace.require(call.buffer)?;
        let context = Context::new(call, served);
        tasks::spawn(async move {
            context.call.finish(context.serve(lens.run(&context)).await);
            Ok(())
        });
        Ok(Progress::Pending)
    }

    /// Schedules a request, unless the lenses are current. Rows that come and go would make the
    /// text jump, so it waits for a pause in typing.
    fn cover(&mut self, served: &Served) {
        let (buffer, stamp) = (served.document.buffer, Stamp::of(served));
        let known = self.buffers.get(&buffer);
        if known.is_some_and(|followed| followed.stamp == stamp) {
            return;
        }
        let has_lenses = |server: &Rc<Server>| offers_lenses(server, &served.document);
        if known.is_none() && !served.servers.iter().any(has_lenses) {
            return;
        }

        let followed = Followed {
            document: Rc::clone(&served.document),
            stamp,
            shown: known.map(|old| Rc::clone(&old.shown)).unwrap_or_default(),
            fetch: Slot::default(),
        };
        let (served, shown, is_first) =
            (served.clone(), Rc::clone(&followed.shown), known.is_none());
        followed.fetch.start(async move {
            if !is_first {
                tasks::sleep(TYPING_PAUSE).await;
            }
            show(&served, &shown).await
        });
        self.buffers.insert(buffer, followed);
    }
}

impl Lens {
    /// Returns `None` for a lens that is malformed, or whose command apex cannot carry out.
    fn parse(server: &Rc<Server>, document: &Document, body: &Value) -> Option<Self> {
        let command = &body["command"];
        let options = server.options(ExecuteCommand::METHOD, document);
        let known = options.as_ref().and_then(|all| all["commands"].as_array());
        let is_servers = known.is_some_and(|all| all.contains(&command["command"]));
        if !is_servers && !SHOW_LOCATIONS.contains(&command["command"].as_str()?) {
            return None;
        }

        let title = one_line(command["title"].as_str()?).replace(char::is_control, " ");
        let title = clip(&title, TITLE_LEN_MAX).trim().to_owned();
        let range: Range = serde_json::from_value(body["range"].clone()).ok()?;
        let base = document.current();
        let [start, end] =
            [range.start, range.end].map(|at| server.encoding().offset(base.text(), at));
        (!title.is_empty()).then(|| Self {
            server: Rc::clone(server),
            version: base.version(),
            at: (start..end.max(start)).into(),
            title,
            command: command.clone(),
        })
    }

    async fn run(&self, context: &Context) -> Result {
        let (server, name) = (&self.server, self.command["command"].as_str());
        if name.is_some_and(|name| SHOW_LOCATIONS.contains(&name)) {
            let locations = to_raw_value(&self.command["arguments"][2]);
            let locations = locations.map_err(|error| server.invalid(&error))?;
            return navigation::show(context, server, &locations, "locations", false).await;
        }

        // It may run a whole suite of tests.
        context.call.release_keys();
        let summary = actions::execute(server, &self.command, &self.title).await?;
        report(&context.call, &summary)
    }
}

fn offers_lenses(server: &Server, document: &Document) -> bool {
    server.status() == Status::Running && server.options(METHOD, document).is_some()
}

/// Replaces a document's lenses, unless it is edited meanwhile.
async fn show(Served { document, servers }: &Served, shown: &RefCell<Vec<Lens>>) -> Result {
    let (version, mut lenses) = (document.version(), Vec::new());
    for server in servers {
        match fetch(server, document).await {
            Ok(found) => lenses.extend(found),
            Err(error) => server.log.borrow_mut().add(&error.message),
        }
    }
    if document.version() != version {
        return Ok(());
    }

    let buttons = Vec::from_iter(lenses.iter().map(|lens| Button {
        at: lens.at,
        place: ButtonPlace::Above,
        label: lens.title.clone(),
        command: format!("Lsp lens {}", lens.title),
    }));
    shown.replace(lenses);
    match buttons.is_empty() {
        true => decorations::clear(document.buffer, LAYER),
        false => decorations::set_buttons(document.buffer, version, LAYER, &buttons),
    }
}

async fn fetch(server: &Rc<Server>, document: &Document) -> Result<Vec<Lens>> {
    if !offers_lenses(server, document) {
        return Ok(Vec::new());
    }
    let params = json!({"textDocument": document.identifier()});
    let bodies: Option<Vec<Value>> = server.parse(&server.request(METHOD, params).await?)?;

    let options = server.options(METHOD, document).unwrap_or_default();
    let can_resolve = options["resolveProvider"] == true;
    let resolve = |body: Value| async move {
        if !body["command"].is_null() || !can_resolve {
            return Some(body);
        }
        let reply = server.request(CodeLensResolve::METHOD, body).await.ok()?;
        server.parse::<Value>(&reply).ok()
    };
    let bodies = bodies.into_iter().flatten().take(LENS_COUNT_MAX);
    let resolved = join_all(bodies.map(resolve)).await;

    let lenses = resolved.iter().flatten();
    Ok(Vec::from_iter(
        lenses.filter_map(|body| Lens::parse(server, document, body)),
    ))
}
