//! One invocation of a command in a source file.

use std::future::poll_fn;
use std::pin::pin;
use std::rc::Rc;
use std::time::{Duration, Instant};

use apex_sdk::overlays::{self, Popup};
use apex_sdk::{Call, Error, ErrorKind, Level, Mirror, Result, Span, desk, highlighting};
use serde_json::{Value, json};

use crate::document::Document;
use crate::edit::Snapshot;
use crate::markup::{Prose, clip, one_line};
use crate::protocol::message::Json;
use crate::server::{Server, Status};
use crate::workspace::Served;
use crate::{tasks, text};

pub const NONE_RUNNING: &str = "no language server is running; open a source file to start one";

const RETRY_DELAY: Duration = Duration::from_millis(100);
const NOTICE_TIME: Duration = Duration::from_secs(5);
const WARNING_TIME: Duration = Duration::from_secs(30);

pub struct Context {
    pub call: Call,
    pub document: Rc<Document>,
    pub servers: Vec<Rc<Server>>,
    /// The text when the command ran.
    pub base: Mirror,
}

pub struct Reply {
    pub json: Json,
    pub snapshot: Snapshot,
}

/// Whether an answer from a server that is still indexing will do.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Need {
    AnyResult,
    AllResults,
}

/// Says that a server is starting. It also ends if the command stops waiting.
struct StartNotice(Option<u64>);

impl StartNotice {
    fn new(server: &Server) -> Self {
        let text = format!("{} is starting", server.config.name);
        Self(desk::notify(Level::Info as u32, &text).ok())
    }
}

impl Drop for StartNotice {
    fn drop(&mut self) {
        self.0.into_iter().for_each(desk::clear);
    }
}

impl Context {
    pub fn new(call: Call, Served { document, servers }: Served) -> Self {
        Self {
            call,
            base: document.current(),
            document,
            servers,
        }
    }

    pub fn project(&self) -> &str {
        &self.servers[0].project
    }

    /// Returns the first server that supports a method, once it has started.
    pub async fn server(&self, method: &str) -> Result<&Rc<Server>> {
        let mut failure = None;
        for server in &self.servers {
            match self.wait_for(server).await {
                Ok(()) if server.options(method, &self.document).is_some() => return Ok(server),
                Ok(()) => {}
                Err(error) => failure = failure.or(Some(error)),
            }
        }
        let unsupported = format!("does not support {}", self.call.name());
        Err(failure.unwrap_or_else(|| self.servers[0].error(&unsupported)))
    }

    /// Waits until a server is ready, and meanwhile tells the user if it is starting.
    async fn wait_for(&self, server: &Server) -> Result {
        let is_starting = matches!(server.status(), Status::Starting);
        let _notice = (is_starting && self.call.is_interactive()).then(|| StartNotice::new(server));
        server.ready().await
    }

    /// Like [`ask`]. `params` receives the command's selection in the current text.
    pub async fn ask(
        &self,
        server: &Server,
        method: &str,
        need: Need,
        params: impl Fn(Span) -> Value,
    ) -> Result<Reply> {
        ask(server, method, need, || self.selection().map(&params)).await
    }

    /// Moves the command's selection past what was typed since, unless that touched its word.
    pub fn selection(&self) -> Result<Span> {
        let (at, current) = (self.call.body_selection, self.document.current());
        if current.version() == self.base.version() {
            return Ok(at);
        }
        let change = text::difference(self.base.text(), current.text());
        let word = text::word_at(self.base.text(), at.q0);
        if change.at.q0 > at.q1.max(word.q1) {
            return Ok(at);
        }
        if change.at.q1 >= word.q0 {
            return Err(Error::new(
                ErrorKind::Conflict,
                "the text changed meanwhile; try again",
            ));
        }
        let moved = |q| q - change.at.q1 + change.at.q0 + change.text.chars().count() as u64;
        Ok(Span {
            q0: moved(at.q0),
            q1: moved(at.q1),
        })
    }

    /// Runs `work` on behalf of the command. The host cannot tell which command a server answers.
    pub async fn serve<T>(&self, work: impl Future<Output = T>) -> T {
        let mut work = pin!(work);
        poll_fn(|task| {
            // This fails only after the command has finished.
            self.call.print("").ok();
            work.as_mut().poll(task)
        })
        .await
    }

    /// Shows text beside the cursor, or prints it for a script.
    pub fn show(&self, text: &str) -> Result {
        self.show_prose(&text.to_owned().into())
    }

    pub fn show_prose(&self, prose: &Prose) -> Result {
        let text = &prose.text;
        if !self.call.is_interactive() {
            let is_escape = |c: char| c.is_control() && !matches!(c, '\n' | '\t');
            return self
                .call
                .print(&(clip(text, 1 << 20).replace(is_escape, "") + "\n"));
        }
        let popup = Popup {
            window: self.call.window,
            version: self.base.version(),
            at: self.call.body_selection,
            text: clip(text, 16 << 10).into(),
            emphasis: (0..0).into(),
            sticky: false,
        };
        highlighting::mark_popup(overlays::show_popup(&popup)?, &prose.blocks())
    }

    pub fn nothing(&self, message: &str) -> Result {
        nothing(&self.call, message)
    }
}

/// Sends a request, and repeats it if the server was not ready.
pub async fn ask(
    server: &Server,
    method: &str,
    need: Need,
    params: impl Fn() -> Result<Value>,
) -> Result<Reply> {
    let started = Instant::now();
    let is_indexing = || server.progress.borrow().is_indexing();
    loop {
        let (snapshot, was_indexing) = (server.snapshot(), is_indexing());
        let reply = server.request(method, params()?).await;
        let is_early = was_indexing || is_indexing();
        let should_retry = match &reply {
            Ok(json) => is_early && (need == Need::AllResults || is_empty(json)),
            Err(error) => error.retry || (is_early && error.kind() == ErrorKind::Refused),
        };
        if !should_retry {
            return reply.map(|json| Reply { json, snapshot });
        }
        tasks::sleep(RETRY_DELAY).await;
        let remaining = server.timeout().saturating_sub(started.elapsed());
        let indexed = server.changed.wait_until(|| !is_indexing());
        if remaining.is_zero() || tasks::timeout(remaining, indexed).await.is_none() {
            return Err(server.error("still indexing; try again when it has finished"));
        }
    }
}

/// Reports an empty result. A script gets an error; the user is spared the `+Errors` window.
pub fn nothing(call: &Call, message: &str) -> Result {
    if call.is_interactive() {
        return report(call, message);
    }
    Err(Error::failed(message))
}

/// Shows a brief notice, or prints a line for a script.
pub fn report(call: &Call, message: &str) -> Result {
    if !call.is_interactive() {
        return call.print(&format!("{message}\n"));
    }
    notice(Level::Info, message)
}

/// Shows a notice for a while.
pub fn notice(level: Level, message: &str) -> Result {
    let time = match level {
        Level::Info => NOTICE_TIME,
        _ => WARNING_TIME,
    };
    let notice = desk::notify(level as u32, &one_line(message))?;
    tasks::spawn(async move {
        tasks::sleep(time).await;
        desk::clear(notice);
        Ok(())
    });
    Ok(())
}

/// Returns `TextDocumentPositionParams` for an offset in the current text.
pub fn position_params(server: &Server, document: &Document, offset: u64) -> Value {
    let position = server
        .encoding()
        .position(document.current().text(), offset);
    json!({"textDocument": document.identifier(), "position": position})
}

/// Returns whether a list of characters in a server's options contains `typed`.
pub fn is_trigger(characters: &Value, typed: &str) -> bool {
    characters
        .as_array()
        .is_some_and(|list| list.iter().any(|character| character == typed))
}

pub fn is_empty(json: &Json) -> bool {
    matches!(json.get(), "null" | "[]")
}
