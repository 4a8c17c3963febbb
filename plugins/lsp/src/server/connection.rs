//! JSON-RPC over the standard input of one server process.

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;

use apex_sdk::{Child, Error, ErrorKind, Result, frame};
use futures::channel::oneshot;
use lsp_types::error_codes::{CONTENT_MODIFIED, SERVER_CANCELLED};
use lsp_types::notification::{Cancel, Notification};
use serde_json::{Value, json};

use crate::protocol::message::{Json, Message, ResponseError};

/// A server that leaves more input unread is killed.
const BACKLOG_LEN_MAX: usize = 32 << 20;

#[derive(Default)]
pub struct Connection {
    child: RefCell<Option<Child>>,
    last_id: Cell<u64>,
    pending: RefCell<BTreeMap<u64, oneshot::Sender<Result<Json>>>>,
}

impl Connection {
    pub fn open(&self, child: Child) {
        self.child.replace(Some(child));
    }

    /// Kills the process.
    pub fn close(&self) {
        if let Some(child) = self.child.take() {
            child.kill();
        }
    }

    pub fn flush(&self) {
        self.child.borrow_mut().iter_mut().for_each(Child::flush);
    }

    pub fn has_backlog(&self) -> bool {
        self.child
            .borrow()
            .as_ref()
            .is_some_and(|child| child.queued_len() > 0)
    }

    pub fn notify<N: Notification>(&self, params: Value) {
        self.send(call(N::METHOD, params));
    }

    /// Sends a request. Dropping the future cancels it.
    pub async fn request(&self, method: &str, params: Value) -> Result<Json> {
        self.last_id.update(|id| id + 1);
        let guard = CancelOnDrop {
            connection: self,
            id: self.last_id.get(),
        };
        let (sender, receiver) = oneshot::channel();
        self.pending.borrow_mut().insert(guard.id, sender);
        let mut message = call(method, params);
        message["id"] = guard.id.into();
        self.send(message);
        receiver
            .await
            .unwrap_or_else(|_| Err(Error::failed("the connection was closed")))
    }

    pub fn respond(&self, id: &Value, result: Result<Value, ResponseError>) {
        self.send(match result {
            Ok(result) => json!({"id": id, "result": result}),
            Err(error) => json!({"id": id, "error": error}),
        });
    }

    /// Completes the request that a response belongs to, unless it was cancelled.
    pub fn receive(&self, response: Message) {
        let id = response.id.as_ref().and_then(Value::as_u64);
        let Some(sender) = id.and_then(|id| self.pending.borrow_mut().remove(&id)) else {
            return;
        };
        let result = response.error.map_or(Ok(response.result), |error| {
            let kind = match error.code {
                CONTENT_MODIFIED | SERVER_CANCELLED => ErrorKind::Retry,
                _ => ErrorKind::Refused,
            };
            Err(Error::new(kind, crate::markup::one_line(&error.message)))
        });
        sender.send(result).ok();
    }

    pub fn fail_pending(&self, reason: &str) {
        for sender in self.pending.take().into_values() {
            sender.send(Err(Error::failed(reason))).ok();
        }
    }

    fn send(&self, mut message: Value) {
        message["jsonrpc"] = "2.0".into();
        match self.child.borrow_mut().as_mut() {
            Some(child) if child.queued_len() > BACKLOG_LEN_MAX => child.kill(),
            Some(child) => child.write(&frame::encode(&message.to_string())),
            None => {}
        }
    }
}

fn call(method: &str, params: Value) -> Value {
    let mut message = json!({"method": method});
    if !params.is_null() {
        message["params"] = params;
    }
    message
}

struct CancelOnDrop<'a> {
    connection: &'a Connection,
    id: u64,
}

impl Drop for CancelOnDrop<'_> {
    fn drop(&mut self) {
        if self
            .connection
            .pending
            .borrow_mut()
            .remove(&self.id)
            .is_some()
        {
            self.connection.notify::<Cancel>(json!({"id": self.id}));
        }
    }
}
