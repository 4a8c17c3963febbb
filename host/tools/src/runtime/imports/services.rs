//! The `services` interface, and the checks around a provider's answer.

use std::sync::{Arc, Weak};
use std::time::Duration;

use apex_commands::exec::readiness::is_starting;
use apex_replica::limits::{MESSAGE_LEN_MAX, NAME_LEN_MAX};
use apex_replica::model::bundled_tools;
use apex_replica::model::records;
use apex_replica::model::tool::ToolRole;
use apex_replica::settings::claims;
use apex_replica::settings::roles::{self, Site};
use tokio::sync::oneshot;

use crate::log::visible;
use crate::permissions::capability::Cap;
use crate::runtime::bindings::exports::responses::Response;
use crate::runtime::bindings::exports::service_provider::ServiceCall;
use crate::runtime::bindings::wit::services::Host;
use crate::runtime::bindings::{Code, Result, check_limit, duration};
use crate::runtime::effects::{Action, Effect};
use crate::runtime::exports::Callback;
use crate::runtime::guest::{Guest, Identity};
use crate::runtime::requests::Pending;
use crate::runtime::services::{Call, Provider};

const SERVICE_LEN_MAX: usize = 64;
/// The most bytes in a request, and in an answer.
const TEXT_LEN_MAX: usize = 1 << 20;
const DEADLINE_MS_MAX: u32 = 60_000;

impl Host for Guest {
    fn provide(&mut self, name: String) -> Result {
        check_limit(name.len(), SERVICE_LEN_MAX, "bytes in a service's name")?;
        let is_allowed = |c: char| c.is_ascii_alphanumeric() || "-_".contains(c);
        if name.is_empty() || !name.chars().all(is_allowed) {
            let message = "a service's name consists of letters, digits, `-` and `_`";
            return Err(Code::OutOfRange.error(message));
        }
        let Identity { tool, services, .. } = &*self.identity;
        services.add(tool, &self.provider, name)
    }

    fn call(
        &mut self,
        service: String,
        buffer: Option<u64>,
        request: String,
        deadline_ms: u32,
    ) -> Result<u64> {
        self.check_not_answering()?;
        check_limit(service.len(), NAME_LEN_MAX, "bytes in a service's name")?;
        self.check(Cap::Call, &service)?;
        buffer.map(|id| self.readable(id)).transpose()?;
        check_limit(request.len(), TEXT_LEN_MAX, "bytes in a request")?;
        let deadline_ms = duration(deadline_ms, DEADLINE_MS_MAX)?;
        let invalid = || Code::OutOfRange.error("name the service as TOOL.SERVICE");
        let (tool, name) = service.rsplit_once('.').ok_or_else(invalid)?;
        let find = |tool| self.identity.services.find(tool, name);
        let substitute = substitute(self, tool, buffer);
        let provider = substitute.and_then(|it| find(it).ok());
        let provider = provider.map_or_else(|| find(tool), Ok);
        let provider = provider.map_err(|error| {
            // Otherwise the answer would depend on which of the two tools had started first.
            let awaited = substitute.unwrap_or(tool);
            if roles::has_roles(self.state.meta(), awaited)
                && is_starting(self.state.meta(), awaited)
            {
                return Code::Retry
                    .error(format!("{awaited} is starting; try again"))
                    .retryable();
            }
            error
        })?;
        let (reply, answer) = oneshot::channel();
        let call = Call {
            message: ServiceCall {
                name: name.into(),
                caller: self.identity.tool.to_string(),
                buffer,
                request,
            },
            permissions: self.identity.permissions.clone(),
            seen: Arc::clone(&self.state),
            reply,
        };
        let work = async move {
            send(&provider, call);
            receive(&service, answer, deadline_ms).await
        };
        self.spawn(Pending::Call, work, Callback::Finished)
    }

    fn defer(&mut self) -> Result<u64> {
        if !self.identity.permissions.has_caller() {
            return Err(Code::NotFound.error("there is no call to defer; use this in `answer`"));
        }
        Ok(self.deferred.request())
    }

    fn reply(&mut self, id: u64, answer: Result<String>) -> Result {
        self.check_not_answering()?;
        let ended = || Code::NotFound.error(format!("call {id} is not waiting for an answer"));
        let call = self.deferred.remove(id).ok_or_else(ended)?;
        let allowed = answering_identity(self, &call).and_then(|limited| {
            let own = std::mem::replace(&mut self.identity, limited);
            let allowed = check_call(self, &call);
            self.identity = own;
            allowed
        });
        let send = move || drop(call.reply.send(allowed.and(answer)));
        self.effects.push(Effect::Run(Action::new(send)));
        Ok(())
    }
}

/// Returns the identity under which a tool answers a call.
pub(crate) fn answering_identity(guest: &Guest, call: &Call) -> Result<Arc<Identity>> {
    let permissions = guest.identity.permissions.on_behalf_of(&call.permissions)?;
    Ok(Arc::new(Identity {
        permissions,
        ..Identity::clone(&guest.identity)
    }))
}

/// Checks that both tools may still read the call's buffer, and that neither was revoked.
pub(crate) fn check_call(guest: &Guest, call: &Call) -> Result {
    if guest.identity.permissions.is_revoked() {
        return Err(Code::NotGranted.error("the user revoked the grant"));
    }
    let buffer = call.message.buffer;
    buffer.map_or(Ok(()), |id| guest.readable(id).map(drop))
}

/// Returns the tool that has the role for which a name stands: a role's own, or a bundled tool's.
fn substitute<'a>(guest: &'a Guest, name: &str, buffer: Option<u64>) -> Option<&'a str> {
    let meta = guest.state.meta();
    let site = match buffer {
        Some(id) => Site::of_buffer(&guest.state, guest.readable(id).ok()?),
        None => Site::anywhere(meta),
    };

    // A user's tool may have had the name first.
    let is_namesake = meta.has_tool(name) && !roles::is_standard(meta, name);
    let of_bundled = || Some(bundled_tools::named(name)?.roles[0]);
    let role = ToolRole::named(name)
        .or_else(of_bundled)
        .filter(|_| !is_namesake);
    let highlights =
        role == Some(ToolRole::Highlight) || records::HIGHLIGHTER.at(name).get(meta).is_some();
    claims::highlighter_at(meta, &site)
        .filter(|_| highlights)
        .or_else(|| site.holder(role?))
}

fn send(provider: &Weak<Provider>, call: Call) {
    if let Some(provider) = provider.upgrade() {
        provider.push(call);
    }
}

async fn receive(
    service: &str,
    answer: oneshot::Receiver<Result<String>>,
    deadline_ms: u64,
) -> Result<Response> {
    let answer = match tokio::time::timeout(Duration::from_millis(deadline_ms), answer).await {
        Ok(Ok(answer)) => answer,
        Ok(Err(_)) => Err(Code::Failed.error("its tool stopped before it answered")),
        Err(_) => Err(Code::Limit
            .error(format!("no answer within {deadline_ms} ms"))
            .retryable()),
    };
    let response = answer.and_then(|output| {
        check_limit(output.len(), TEXT_LEN_MAX, "bytes in an answer")?;
        Ok(Response {
            buffer: 0,
            output,
            truncated: false,
        })
    });
    response.map_err(|mut error| {
        error.message = visible(&format!("{service}: {}", error.message), MESSAGE_LEN_MAX);
        error
    })
}
