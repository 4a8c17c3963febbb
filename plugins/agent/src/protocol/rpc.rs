//! The envelopes of JSON-RPC.

use runners::lenient::{Lenient, Preserved};
use runners::lenient_types;
use serde::Serialize;
use serde_json::{Value, json};

/// The parameters of a request.
pub trait Request: Serialize {
    type Response: Lenient;

    fn method(&self) -> &'static str;
}

lenient_types! {
    /// A request, a notification or a response.
    pub struct Incoming {
        /// A response repeats it as it is. It is null in a notification.
        pub id: Value,
        pub method: Option<String>,
        pub params: Value,
        pub result: Value,
        /// Any value but null is a failure, even if it is not an object.
        pub error: Option<Preserved<RpcError>>,
    }

    #[derive(Serialize)]
    pub struct RpcError {
        pub code: i64,
        pub message: String,
        #[serde(skip_serializing_if = "Option::is_none")]
        pub data: Option<Value>,
    }
}

#[derive(Serialize)]
pub struct Outgoing {
    jsonrpc: &'static str,
    #[serde(flatten)]
    body: Body,
}

#[derive(Serialize)]
#[serde(untagged)]
enum Body {
    Request {
        id: u64,
        method: &'static str,
        params: Value,
    },
    Notification {
        method: &'static str,
        #[serde(skip_serializing_if = "Option::is_none")]
        params: Option<Value>,
    },
    Success {
        id: Value,
        result: Value,
    },
    Failure {
        id: Value,
        error: RpcError,
    },
}

impl Outgoing {
    pub fn request(id: u64, request: &impl Request) -> Self {
        Self::new(Body::Request {
            id,
            method: request.method(),
            params: json!(request),
        })
    }

    pub(super) fn notification(method: &'static str, params: Option<Value>) -> Self {
        Self::new(Body::Notification { method, params })
    }

    pub fn success(id: &Value, result: impl Serialize) -> Self {
        Self::new(Body::Success {
            id: id.clone(),
            result: json!(result),
        })
    }

    pub fn failure(id: &Value, code: i64, message: &str) -> Self {
        let id = id.clone();
        let error = RpcError {
            code,
            message: message.into(),
            data: None,
        };
        Self::new(Body::Failure { id, error })
    }

    fn new(body: Body) -> Self {
        Self {
            jsonrpc: "2.0",
            body,
        }
    }
}
