//! Calls into the exports that interface 1.1 added. Any thread can queue one for an instance.

use apex_core::protocol::v2::extension::overlay::Event;
use apex_wasi::data::Data;
use wasmtime::Store;
use wasmtime::component::{Instance, InstancePre};

use super::bindings::exports::overlay_events::{self, Choice, CompletionRequest};
use super::bindings::exports::responses::{self, FileChange, LineMatch, Response};
use super::bindings::exports::save_hook;
use super::bindings::wit::types::Error;
use crate::tools::interface;

/// How many callbacks can wait for one instance before their senders have to wait.
pub(super) const QUEUE_COUNT_MAX: usize = 64;

/// A call to make.
#[derive(Debug)]
pub(super) enum Callback {
    Listed(u64, Vec<String>),
    Matched(u64, Vec<LineMatch>),
    Changed(u64, Vec<FileChange>),
    Finished(u64, Result<Response, Error>),
    LeaseEnded(u64),
    BeforePut { put: u64, buffer: u64, version: u64 },
    Overlay(Event),
}

/// The exports that a component has.
pub(super) struct CallbackExports {
    responses: Option<responses::Guest>,
    save_hook: Option<save_hook::Guest>,
    overlay_events: Option<overlay_events::Guest>,
}

impl CallbackExports {
    pub(super) fn load(
        pre: &InstancePre<Data>,
        store: &mut Store<Data>,
        instance: &Instance,
    ) -> wasmtime::Result<Self> {
        macro_rules! optional {
            ($module:ident) => {{
                let name = interface::export_name(&stringify!($module).replace('_', "-"));
                match pre.component().get_export_index(None, name.as_str()) {
                    Some(_) => Some($module::GuestIndices::new(pre)?.load(&mut *store, instance)?),
                    None => None,
                }
            }};
        }
        Ok(Self {
            responses: optional!(responses),
            save_hook: optional!(save_hook),
            overlay_events: optional!(overlay_events),
        })
    }

    /// Makes a call if the component has its export. Returns false if the tool will finish later.
    pub(super) async fn call(
        &self,
        store: &mut Store<Data>,
        callback: &Callback,
    ) -> wasmtime::Result<bool> {
        macro_rules! call {
            ($export:ident . $method:ident($($argument:expr),*)) => {
                match &self.$export {
                    Some(export) => export.$method(store, $($argument),*).await?,
                    None => return Ok(true),
                }
            };
        }
        match callback {
            Callback::Listed(id, paths) => call!(responses.call_listed(*id, paths)),
            Callback::Matched(id, lines) => call!(responses.call_matched(*id, lines)),
            Callback::Changed(id, changes) => call!(responses.call_changed(*id, changes)),
            Callback::Finished(id, result) => call!(responses.call_finished(*id, result.as_ref())),
            Callback::Overlay(event) => {
                if let Some(export) = &self.overlay_events {
                    overlay_event(export, store, event).await?;
                }
            }
            Callback::LeaseEnded(buffer) => call!(responses.call_lease_ended(*buffer)),
            Callback::BeforePut { put, buffer, .. } => {
                return Ok(call!(save_hook.call_before_put(*put, *buffer)));
            }
        }
        Ok(true)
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
