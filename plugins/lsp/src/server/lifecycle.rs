//! Starts, initializes, restarts and stops a server's process.

use std::pin::pin;
use std::rc::Rc;
use std::time::{Duration, Instant};

use apex_sdk::frame::{Decoder, Frame, MESSAGE_LEN_MAX};
use apex_sdk::{Child, ChildEvent, Error, ExitStatus, Result, program};
use futures::future;
use lsp_types::notification::{DidChangeConfiguration, Exit, Initialized};
use lsp_types::request::{Initialize, Request as _, Shutdown};
use serde_json::{Value, json};

use super::{Server, Status, incoming, vue};
use crate::config::{JDTLS, RUST_ANALYZER, ServerConfig, merge};
use crate::markup::one_line;
use crate::protocol::message::Message;
use crate::protocol::{capabilities, uri};
use crate::tasks;
use crate::text::Encoding;

const RESTART_COUNT_MAX: u32 = 3;
/// A process that ran this long resets the count of restarts.
const STABLE: Duration = Duration::from_secs(180);
const SHUTDOWN_GRACE: Duration = Duration::from_secs(1);
const ROOM_WAIT: Duration = Duration::from_secs(10);
const ROOM_INTERVAL: Duration = Duration::from_millis(100);
const STOPPED: &str = "stopped; `Lsp restart` starts it again";

pub fn start(server: &Rc<Server>) {
    let supervised = Rc::clone(server);
    server.process.start(async move {
        let reason = supervise(&supervised).await;
        supervised.log.borrow_mut().clear_warnings();
        if supervised.config.tentative && supervised.has_failed_to_start.get() {
            supervised.log.borrow_mut().add(&reason);
        } else {
            supervised.warn("down", &reason);
        }
        disconnect(&supervised, &reason);
        announce_start(&supervised);
        Ok(())
    });
}

/// Asks the server to exit, and kills it if it does not. It is not used again.
pub fn stop(server: &Rc<Server>) {
    let was_running = server.status() == Status::Running;
    mark_down(server, STOPPED);
    announce_start(server);
    server.log.borrow_mut().clear_warnings();
    if !was_running {
        server.process.cancel();
        return server.connection.close();
    }
    let server = Rc::clone(server);
    tasks::spawn(async move {
        let shutdown = server.connection.request(Shutdown::METHOD, Value::Null);
        let is_responsive = tasks::timeout(SHUTDOWN_GRACE, shutdown).await.is_some();
        server.process.cancel();
        if is_responsive {
            server.connection.notify::<Exit>(Value::Null);
            tasks::sleep(SHUTDOWN_GRACE).await;
        }
        server.connection.close();
        Ok(())
    });
}

/// Runs the process again after each crash. Returns the reason for giving up.
async fn supervise(server: &Rc<Server>) -> String {
    let mut crash_count = 0;
    loop {
        let child = match spawn(server).await {
            Ok(child) => child,
            Err(error) if error.is_not_allowed() => {
                server.lacks_trust.set(true);
                return error.message;
            }
            Err(error) => return format!("{}; then run `Lsp restart`", error.message),
        };
        let started = Instant::now();
        let reason = run(server, child).await;
        match server.status() {
            Status::Starting => {
                server.has_failed_to_start.set(crash_count == 0);
                return start_failure(server, &reason);
            }
            // `stop` is about to cancel this task.
            Status::Down(_) => return future::pending().await,
            Status::Running => {}
        }
        crash_count = if started.elapsed() < STABLE {
            crash_count + 1
        } else {
            1
        };
        if crash_count > RESTART_COUNT_MAX {
            return format!("keeps failing ({reason}); see `Lsp log`, then run `Lsp restart`");
        }
        let reason = format!("{reason}; restarting it (see `Lsp log`)");
        server.warn("crash", &reason);
        disconnect(server, &reason);
        server.status.replace(Status::Starting);
        tasks::sleep(Duration::from_millis(200) * crash_count).await;
    }
}

/// Starts the process. At the host's limit, waits for a server that is shutting down.
async fn spawn(server: &Server) -> Result<Child> {
    let started = Instant::now();
    loop {
        match Child::spawn(&server.config.command, &server.root) {
            Err(error) if error.retry && started.elapsed() < ROOM_WAIT => {
                tasks::sleep(ROOM_INTERVAL).await;
            }
            result => return result,
        }
    }
}

/// Lets the workspace assign the buffers that wait for the outcome of a start.
fn announce_start(server: &Server) {
    server.is_start_unseen.set(true);
    tasks::call_after(Duration::ZERO);
}

fn start_failure(server: &Server, reason: &str) -> String {
    let details = one_line(&format!("{reason}. {}", server.log.borrow().first_errors));
    let remedy = server.config.remedy();
    format!("cannot start; see `Lsp log`, or {remedy} ({details})")
}

/// Serves one process, and returns why it ended.
async fn run(server: &Rc<Server>, child: Child) -> String {
    let process = child.id();
    server.connection.open(child);
    let initializing = async {
        match initialize(server).await {
            Ok(()) => future::pending().await,
            Err(error) => error.message,
        }
    };
    future::select(pin!(initializing), pin!(read(server, process)))
        .await
        .factor_first()
        .0
}

fn client_capabilities(config: &ServerConfig) -> Value {
    let mut client: Value =
        serde_json::from_str(capabilities::CLIENT).expect("a unit test parses it");
    if config.is("clangd") {
        // It then keeps its notes in the message, where scripts and agents get them too.
        client["textDocument"]["publishDiagnostics"]["relatedInformation"] = false.into();
    }
    if config.is(RUST_ANALYZER) {
        // Other servers, such as Dart's, expect another type under this name.
        let commands = json!({"commands": ["rust-analyzer.triggerParameterHints"]});
        client["experimental"]["commands"] = commands;
    }
    client
}

async fn initialization_options(server: &Server) -> Value {
    let config = &server.config;
    let mut options = config.initialization_options.clone();
    if config.is(JDTLS)
        && let Some(settings) = config.settings()
    {
        // It imports the project before it reads the settings that follow.
        let mut all = json!({"settings": settings});
        if !options.is_null() {
            merge(&mut all, options);
        }
        options = all;
    }
    vue::add_plugin(server, &mut options).await;
    options
}

async fn initialize(server: &Rc<Server>) -> Result {
    let config = &server.config;
    let mut params = json!({
        "processId": null,
        "clientInfo": {"name": "apex", "version": env!("CARGO_PKG_VERSION")},
        "rootPath": server.root,
        "rootUri": uri::from_path(&server.root),
        "workspaceFolders": server.folders.borrow().describe(),
        "capabilities": client_capabilities(config),
    });
    let options = initialization_options(server).await;
    if !options.is_null() {
        params["initializationOptions"] = options;
    }
    let reply = server
        .connection
        .request(Initialize::METHOD, params)
        .await?;
    let reply: Value = server.parse(&reply)?;
    let declared = &reply["capabilities"];
    let name = declared["positionEncoding"].as_str().unwrap_or("utf-16");
    let unknown = || Error::failed(format!("unknown position encoding {name:?}"));
    let mut documents = server.documents.borrow_mut();
    documents.encoding = Encoding::named(name).ok_or_else(unknown)?;
    server.capabilities.borrow_mut().declare(declared.clone());
    (server.capabilities.borrow_mut()).watch(&config.watch, &server.project);
    server.has_new_interests.set(true);
    documents.reset(Some(server.capabilities.borrow().sync_kind()));
    server.connection.notify::<Initialized>(json!({}));
    // To some servers, empty settings mean that every feature is off.
    if let Some(settings) = config.settings() {
        let params = json!({"settings": settings});
        server.connection.notify::<DidChangeConfiguration>(params);
    }
    documents.flush(&server.connection);
    server.status.replace(Status::Running);
    announce_start(server);
    server.changed.notify();
    server.schedule_pull(None);
    Ok(())
}

async fn read(server: &Rc<Server>, process: u64) -> String {
    let mut decoder = Decoder::default();
    loop {
        match program::event(process).await {
            ChildEvent::Stdout(bytes) => {
                let mut input = &bytes[..];
                while let Some(frame) = decoder.next(&mut input) {
                    let problem = match frame {
                        Frame::Message(body) => match Message::decode(body) {
                            Ok(message) => {
                                incoming::handle(server, message);
                                continue;
                            }
                            Err(error) => one_line(&format!("sent invalid JSON: {error}")),
                        },
                        Frame::TooLarge(len) => format!(
                            "sent a message of {} MiB; the limit is {} MiB",
                            len.div_ceil(1 << 20),
                            MESSAGE_LEN_MAX >> 20
                        ),
                        Frame::BadHeader(text) => {
                            return format!("sent an invalid header {text:?}");
                        }
                    };
                    // The lost message could be the answer to any request.
                    server.warn("protocol", &problem);
                    server.connection.fail_pending(&problem);
                }
            }
            ChildEvent::Stderr(bytes) => server.log.borrow_mut().add_stderr(&bytes),
            ChildEvent::Writable => {
                server.connection.flush();
                server.flush();
            }
            ChildEvent::Exited(ExitStatus::Code(code)) => {
                return format!("exited with code {code}");
            }
            ChildEvent::Exited(ExitStatus::Signal(signal)) => {
                return format!("was killed by signal {signal}");
            }
        }
        server.changed.notify();
    }
}

fn disconnect(server: &Server, reason: &str) {
    mark_down(server, reason);
    server.connection.close();
}

/// Discards everything that came from the process.
fn mark_down(server: &Server, reason: &str) {
    server.status.replace(Status::Down(reason.into()));
    server.connection.fail_pending(reason);
    server.pull.cancel();
    server.capabilities.take();
    server.progress.take();
    server.questions.take();
    server.documents.borrow_mut().reset(None);
    server.diagnostics.borrow_mut().clear();
    server.changed.notify();
}
