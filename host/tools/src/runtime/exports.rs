//! The interfaces that a component exports, and the callbacks that the host makes through them.

use apex_replica::protocol::overlay::Event;
use apex_wasi::data::Data;
use wasmtime::Store;
use wasmtime::component::{ComponentExportIndex, Instance, InstancePre};

use super::bindings::Result;
use super::bindings::exports::http_responses::{self, HttpResponse};
use super::bindings::exports::overlay_events::{self, Choice, CompletionRequest};
use super::bindings::exports::responses::{self, FileChange, LineMatch, Response};
use super::bindings::exports::{
    alarms, children, commands, highlighter, lifecycle, outcomes, plumber, save_hook,
    service_provider, transfer,
};
use super::stream::ChildEvent;
use crate::interface;

/// A call that reports an event. It is skipped if the component lacks the export.
#[derive(Debug)]
pub(super) enum Callback {
    Decided(u64, Result<Vec<outcomes::Landed>>),
    Timer(u64),
    Child(u64, ChildEvent),
    Listed(u64, Vec<String>),
    Matched(u64, Vec<LineMatch>),
    Changed(u64, Vec<FileChange>),
    Finished(u64, Result<Response>),
    Received(u64, Result<HttpResponse>),
    LeaseEnded(u64),
    BeforePut(HeldPut),
    Overlay(Event),
}

/// A Put that waits for the tool's save hook.
#[derive(Clone, Copy, Debug)]
pub(super) struct HeldPut {
    pub(super) id: u64,
    pub(super) buffer: u64,
    pub(super) version: u64,
}

pub(super) struct Exports {
    pub(super) lifecycle: lifecycle::Guest,
    pub(super) commands: Option<commands::Guest>,
    pub(super) plumber: Option<plumber::Guest>,
    pub(super) transfer: Option<transfer::Guest>,
    pub(super) service_provider: Option<service_provider::Guest>,
    pub(super) highlighter: Option<highlighter::Guest>,
    http_responses: Option<http_responses::Guest>,
    outcomes: Option<outcomes::Guest>,
    alarms: Option<alarms::Guest>,
    children: Option<children::Guest>,
    responses: Option<responses::Guest>,
    save_hook: Option<save_hook::Guest>,
    overlay_events: Option<overlay_events::Guest>,
}

/// Looks up an exported interface by its name in `wit/`.
pub(super) fn find(pre: &InstancePre<Data>, name: &str) -> Option<ComponentExportIndex> {
    let name = interface::export_name(name);
    pre.component().get_export_index(None, name.as_str())
}

/// Loads the interface that has the name of a module of bindings, if the component exports it.
macro_rules! optional_export {
    ($module:ident, $pre:expr, $store:expr, $instance:expr) => {
        $crate::runtime::exports::find($pre, &stringify!($module).replace('_', "-"))
            .map(|_| $module::GuestIndices::new($pre)?.load(&mut *$store, $instance))
            .transpose()
    };
}
pub(super) use optional_export;

impl Exports {
    pub(super) fn load(
        pre: &InstancePre<Data>,
        store: &mut Store<Data>,
        instance: &Instance,
    ) -> wasmtime::Result<Self> {
        Ok(Self {
            lifecycle: lifecycle::GuestIndices::new(pre)?.load(&mut *store, instance)?,
            commands: optional_export!(commands, pre, store, instance)?,
            plumber: optional_export!(plumber, pre, store, instance)?,
            transfer: optional_export!(transfer, pre, store, instance)?,
            service_provider: optional_export!(service_provider, pre, store, instance)?,
            highlighter: optional_export!(highlighter, pre, store, instance)?,
            http_responses: optional_export!(http_responses, pre, store, instance)?,
            outcomes: optional_export!(outcomes, pre, store, instance)?,
            alarms: optional_export!(alarms, pre, store, instance)?,
            children: optional_export!(children, pre, store, instance)?,
            responses: optional_export!(responses, pre, store, instance)?,
            save_hook: optional_export!(save_hook, pre, store, instance)?,
            overlay_events: optional_export!(overlay_events, pre, store, instance)?,
        })
    }

    /// Makes a callback. Returns false if a save hook will continue its Put later.
    pub(super) async fn call(
        &self,
        store: &mut Store<Data>,
        callback: &Callback,
    ) -> wasmtime::Result<bool> {
        macro_rules! call {
            ($export:ident . $method:ident($($argument:expr),*)) => {
                match &self.$export {
                    Some(export) => export.$method(store, $($argument),*).await.map(|()| true),
                    None => Ok(true),
                }
            };
        }
        match callback {
            Callback::Decided(id, outcome) => call!(outcomes.call_decided(*id, outcome.as_deref())),
            Callback::Timer(tag) => call!(alarms.call_fired(*tag)),
            Callback::Child(id, event) => match event {
                ChildEvent::Output(fd, bytes) => call!(children.call_output(*id, *fd, bytes)),
                ChildEvent::Writable => call!(children.call_writable(*id)),
                &ChildEvent::Exited(code, signal) => call!(children.call_exited(*id, code, signal)),
            },
            Callback::Listed(id, paths) => call!(responses.call_listed(*id, paths)),
            Callback::Matched(id, lines) => call!(responses.call_matched(*id, lines)),
            Callback::Changed(id, changes) => call!(responses.call_changed(*id, changes)),
            Callback::Finished(id, result) => call!(responses.call_finished(*id, result.as_ref())),
            Callback::Received(id, it) => call!(http_responses.call_received(*id, it.as_ref())),
            Callback::LeaseEnded(buffer) => call!(responses.call_lease_ended(*buffer)),
            Callback::BeforePut(put) => match &self.save_hook {
                Some(hook) => hook.call_before_put(store, put.id, put.buffer).await,
                None => Ok(true),
            },
            Callback::Overlay(event) => match &self.overlay_events {
                Some(export) => overlay_event(export, store, event).await.map(|()| true),
                None => Ok(true),
            },
        }
    }
}

async fn overlay_event(
    export: &overlay_events::Guest,
    store: &mut Store<Data>,
    event: &Event,
) -> wasmtime::Result<()> {
    match event {
        Event::Query {
            id,
            generation,
            text,
        } => {
            export
                .call_query_changed(store, *id, *generation, text)
                .await
        }
        Event::Picked(id, choice) => {
            let choice = Choice {
                generation: choice.generation,
                index: choice.index,
                query: choice.query.clone(),
                alternate: choice.is_alternate,
            };
            export.call_picked(store, *id, &choice).await
        }
        Event::Submitted(id, text) => export.call_submitted(store, *id, text).await,
        Event::Cancelled(id) => export.call_cancelled(store, *id).await,
        Event::Complete(request) => {
            let request = CompletionRequest {
                id: request.id,
                window: request.window.raw(),
                buffer: request.buffer.raw(),
                version: request.version.raw(),
                position: request.position,
                trigger: request.trigger.into_iter().collect(),
            };
            export.call_completion_requested(store, &request).await
        }
        Event::Selected { request, index } => {
            export
                .call_completion_selected(store, *request, *index)
                .await
        }
        _ => Ok(()),
    }
}
