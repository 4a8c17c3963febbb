//! An instance of a tool that answers the doctor's questions.
//!
//! Its session is empty, and the effects of its calls are dropped.

use std::sync::Arc;

use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::json;
use tokio::sync::Mutex;

use super::checks::{self, Advice, Reading, Request};
use crate::runtime::ask;
use crate::runtime::bindings::Code;
use crate::runtime::bindings::exports::service_provider::ServiceCall;
use crate::runtime::guest::Identity;
use crate::runtime::instance::Instance;
use crate::runtime::loader::Loaded;

pub(super) struct Adviser {
    pub(super) identity: Identity,
    /// After a crash, the instance cannot be entered again, and this has the cause.
    instance: Mutex<Result<Instance, String>>,
}

/// The reason why a tool has given no usable answer.
pub(super) enum Failure {
    NoChecks,
    /// The tool has returned an error, as the SDKs do for a service that it lacks.
    Refused(String),
    /// It has crashed, run out of time or given an invalid answer.
    Broken(String),
}

impl Adviser {
    /// A one-file tool has no services until it has started.
    pub(super) async fn start(identity: Identity, loaded: &Arc<Loaded>) -> Result<Self, Failure> {
        let instance = ask::instantiate_as(identity.clone(), loaded).await;
        let mut instance = instance.map_err(Failure::Broken)?;

        let started = instance.start(&[]).await;
        let started = started.map_err(|crash| Failure::Broken(crash.to_string()))?;
        started.map_err(|error| Failure::Broken(error.message))?;
        Ok(Self {
            identity,
            instance: Mutex::new(Ok(instance)),
        })
    }

    pub(super) async fn advice(&self, request: &Request) -> Result<Advice, Failure> {
        let advice: Advice = self.ask(checks::SERVICE, request).await?;
        if advice.checks.is_empty() && advice.mistake.is_none() {
            return Err(Failure::NoChecks);
        }
        Ok(advice)
    }

    /// Has a service judge all that a program has printed so far.
    pub(super) async fn read(&self, service: &str, output: &str) -> Result<Reading, String> {
        let reading = self.ask(service, &json!({"output": output})).await;
        reading.map_err(|failure| match failure {
            Failure::NoChecks => format!("it lacks the service {service}"),
            Failure::Refused(why) | Failure::Broken(why) => why,
        })
    }

    async fn ask<T: DeserializeOwned>(
        &self,
        service: &str,
        request: &impl Serialize,
    ) -> Result<T, Failure> {
        let call = ServiceCall {
            name: service.into(),
            caller: String::new(),
            buffer: None,
            request: json!(request).to_string(),
        };

        let mut slot = self.instance.lock().await;
        let instance = slot.as_mut().map_err(|why| Failure::Broken(why.clone()))?;
        let answer = match instance.answer(&call).await {
            Ok(Ok(answer)) => answer,
            Ok(Err(error)) if error.is(Code::Unsupported) => {
                return Err(Failure::NoChecks);
            }
            Ok(Err(error)) => return Err(Failure::Refused(error.message)),
            Err(crash) => {
                *slot = Err(crash.to_string());
                return Err(Failure::Broken(crash.to_string()));
            }
        };

        // A JavaScript tool answers null for a service that it lacks.
        let invalid = |error| Failure::Broken(format!("its answer is invalid: {error}"));
        let answer: Option<T> = serde_json::from_str(&answer).map_err(invalid)?;
        answer.ok_or(Failure::NoChecks)
    }
}
