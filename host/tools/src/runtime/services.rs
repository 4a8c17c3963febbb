//! Carries calls between the tools of a session.
//!
//! Neither a caller nor a provider blocks, and every call has a deadline, so tools cannot deadlock.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::{Arc, Mutex, Weak};

use apex_daemon::lock::lock;
use apex_replica::ids::{BufferId, Shard};
use apex_replica::model::state::State;
use tokio::sync::{Notify, oneshot};

use super::bindings::exports::service_provider::ServiceCall;
use super::bindings::{Code, Result, check_limit};
use crate::permissions::live::Permissions;

const SERVICE_COUNT_MAX: usize = 64;

/// The providers in one session, by tool. Cheap to clone.
#[derive(Clone, Debug, Default)]
pub(super) struct Directory(Arc<Mutex<BTreeMap<Arc<str>, Weak<Provider>>>>);

/// One instance's services. The calls that wait for it fail when it is dropped.
#[derive(Debug, Default)]
pub(super) struct Provider {
    names: Mutex<BTreeSet<String>>,
    /// Each caller limits its own calls, which bounds the length.
    calls: Mutex<VecDeque<Call>>,
    changed: Notify,
}

#[derive(Debug)]
pub(super) struct Call {
    pub(super) message: ServiceCall,
    /// The caller's permissions.
    pub(super) permissions: Permissions,
    /// The caller's state. The provider must have caught up with it.
    pub(super) seen: Arc<State>,
    pub(super) reply: oneshot::Sender<Result<String>>,
}

/// The calls that an instance will answer later. They fail when it is dropped.
#[derive(Debug, Default)]
pub(super) struct Deferred {
    last_id: u64,
    /// The id that the answer in progress has asked for.
    requested: Option<u64>,
    calls: BTreeMap<u64, Call>,
}

impl Directory {
    pub(super) fn add(&self, tool: &Arc<str>, provider: &Arc<Provider>, name: String) -> Result {
        let mut names = lock(&provider.names);
        let count = names.len() + usize::from(!names.contains(&name));
        check_limit(count, SERVICE_COUNT_MAX, "services")?;
        names.insert(name);
        lock(&self.0).insert(Arc::clone(tool), Arc::downgrade(provider));
        Ok(())
    }

    pub(super) fn find(&self, tool: &str, name: &str) -> Result<Weak<Provider>> {
        let provider = lock(&self.0).get(tool).and_then(Weak::upgrade);
        let Some(provider) = provider else {
            let why = format!("{tool} is not running or provides no services; see `apex tools`");
            return Err(Code::NotFound.error(why).retryable());
        };
        if !lock(&provider.names).contains(name) {
            return Err(Code::NotFound.error(format!("{tool} has no service {name}")));
        }
        Ok(Arc::downgrade(&provider))
    }
}

impl Provider {
    pub(super) fn push(&self, call: Call) {
        let mut calls = lock(&self.calls);
        calls.retain(Call::is_awaited);
        calls.push_back(call);
        self.changed.notify_one();
    }

    /// Waits for a call that a tool which has seen `state` can answer. Cancel safe.
    pub(super) async fn next(&self, state: &State) -> Call {
        loop {
            if let Some(call) = self.take(state) {
                return call;
            }
            self.changed.notified().await;
        }
    }

    fn take(&self, state: &State) -> Option<Call> {
        let mut calls = lock(&self.calls);
        calls.retain(Call::is_awaited);
        let ready = calls.iter().position(|call| call.is_ready(state))?;
        calls.remove(ready)
    }

    pub(super) fn is_empty(&self) -> bool {
        lock(&self.names).is_empty()
    }
}

impl Deferred {
    /// Returns the id under which the call that is being answered will be kept.
    pub(super) fn request(&mut self) -> u64 {
        self.last_id += u64::from(self.requested.is_none());
        *self.requested.insert(self.last_id)
    }

    pub(super) const fn take_requested(&mut self) -> Option<u64> {
        self.requested.take()
    }

    pub(super) fn insert(&mut self, id: u64, call: Call) {
        self.calls.retain(|_, call| call.is_awaited());
        self.calls.insert(id, call);
    }

    /// Takes a call, unless its caller has stopped waiting.
    pub(super) fn remove(&mut self, id: u64) -> Option<Call> {
        self.calls.remove(&id).filter(Call::is_awaited)
    }

    pub(super) fn is_empty(&self) -> bool {
        !self.calls.values().any(Call::is_awaited)
    }
}

impl Call {
    fn is_awaited(&self) -> bool {
        !self.reply.is_closed()
    }

    /// The metalog tells a buffer that was closed from one that has not arrived yet.
    fn is_ready(&self, state: &State) -> bool {
        let Some(buffer) = self.message.buffer.map(BufferId::new) else {
            return true;
        };
        let has_reached = |shard| state.applied(shard) >= self.seen.applied(shard);
        let has_buffer = state.buffer(buffer).is_some();
        has_reached(Shard::Meta) && (!has_buffer || has_reached(Shard::Buffer(buffer)))
    }
}

#[cfg(test)]
mod tests {
    use apex_replica::text::Span;

    use super::*;
    use crate::runtime::testing::Script;

    fn send(provider: &Provider, seen: &State) -> oneshot::Receiver<Result<String>> {
        let (reply, answer) = oneshot::channel();
        provider.push(Call {
            message: ServiceCall {
                name: "s".into(),
                caller: "c".into(),
                buffer: Some(5),
                request: String::new(),
            },
            permissions: Permissions::none(),
            seen: Arc::new(seen.clone()),
            reply,
        });
        answer
    }

    #[test]
    fn a_call_waits_until_the_provider_has_the_callers_text() {
        let (mut script, provider) = (Script::new(), Provider::default());
        let without_buffer = script.state.clone();
        script.buffer(5, "/a", "old");
        let before_edit = script.state.clone();
        script.edit(5, Span::at(0), "new");
        let _answer = send(&provider, &script.state);
        assert!(provider.take(&without_buffer).is_none());
        assert!(provider.take(&before_edit).is_none());
        assert!(provider.take(&script.state).is_some());
    }

    #[test]
    fn an_abandoned_call_is_skipped_and_a_stopped_provider_fails_the_rest() {
        let (state, provider) = (State::new(), Provider::default());
        drop(send(&provider, &state));
        assert!(provider.take(&state).is_none());
        let mut answer = send(&provider, &state);
        drop(provider);
        let error = answer.try_recv().unwrap_err();
        assert_eq!(error, oneshot::error::TryRecvError::Closed);
    }
}
