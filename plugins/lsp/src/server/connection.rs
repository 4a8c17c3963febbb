//! JSON-RPC over the standard input of one server process.

use std::cell::RefCell;

use apex_sdk::requests::Replies;
use apex_sdk::{Child, Error, ErrorKind, Result, frame};
use lsp_types::error_codes::{CONTENT_MODIFIED, SERVER_CANCELLED};
use lsp_types::notification::{Cancel, Notification};
use serde_json::{Value, json};

use crate::protocol::message::{Json, Message, ResponseError};

/// A server that leaves more input unread is killed.
const BACKLOG_LEN_MAX: usize = 32 << 20;

#[derive(Default)]
pub struct Connection {
    child: RefCell<Option<Child>>,
    replies: Replies<Json>,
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
        let send = |id: u64| {
            let mut message = call(method, params);
            message["id"] = id.into();
            self.send(message);
        };
        let cancel = |id| self.notify::<Cancel>(json!({"id": id}));
        self.replies.request(send, cancel).await
    }

    pub fn respond(&self, id: &Value, result: Result<Value, ResponseError>) {
        self.send(match result {
            Ok(result) => json!({"id": id, "result": result}),
            Err(error) => json!({"id": id, "error": error}),
        });
    }

    /// Completes the request that a response belongs to, unless it was cancelled.
    pub fn receive(&self, response: Message) {
        let Some(id) = response.id.as_ref().and_then(Value::as_u64) else {
            return;
        };
        let result = response.error.map_or(Ok(response.result), |error| {
            let kind = match error.code {
                CONTENT_MODIFIED | SERVER_CANCELLED => ErrorKind::Retry,
                _ => ErrorKind::Refused,
            };
            Err(Error::new(kind, crate::markup::one_line(&error.message)))
        });
        self.replies.answer(id, result);
    }

    pub fn fail_pending(&self, reason: &str) {
        self.replies.fail_all(reason);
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
