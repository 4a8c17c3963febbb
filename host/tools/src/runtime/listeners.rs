//! The interfaces of `events.wit` that a component exports.

use apex_replica::model::access::AccessKind;
use apex_wasi::data::Data;
use wasmtime::Store;
use wasmtime::component::{Instance, InstancePre};

use super::bindings::exports::{
    buffer_events, completion_events, console_events, diagnostic_events, hover_events,
    input_events, question_events, repository_events, resource_events, service_events,
    session_events, trust_events, viewport_events,
};
use super::exports::optional_export;
use super::side_event::SideEvent;

pub(super) struct Listeners {
    session: Option<session_events::Guest>,
    buffer: Option<buffer_events::Guest>,
    repository: Option<repository_events::Guest>,
    viewport: Option<viewport_events::Guest>,
    diagnostic: Option<diagnostic_events::Guest>,
    trust: Option<trust_events::Guest>,
    input: Option<input_events::Guest>,
    console: Option<console_events::Guest>,
    question: Option<question_events::Guest>,
    completion: Option<completion_events::Guest>,
    hover: Option<hover_events::Guest>,
    service: Option<service_events::Guest>,
    resource: Option<resource_events::Guest>,
}

impl Listeners {
    pub(super) fn load(
        pre: &InstancePre<Data>,
        store: &mut Store<Data>,
        instance: &Instance,
    ) -> wasmtime::Result<Self> {
        Ok(Self {
            session: optional_export!(session_events, pre, store, instance)?,
            buffer: optional_export!(buffer_events, pre, store, instance)?,
            repository: optional_export!(repository_events, pre, store, instance)?,
            viewport: optional_export!(viewport_events, pre, store, instance)?,
            diagnostic: optional_export!(diagnostic_events, pre, store, instance)?,
            trust: optional_export!(trust_events, pre, store, instance)?,
            input: optional_export!(input_events, pre, store, instance)?,
            console: optional_export!(console_events, pre, store, instance)?,
            question: optional_export!(question_events, pre, store, instance)?,
            completion: optional_export!(completion_events, pre, store, instance)?,
            hover: optional_export!(hover_events, pre, store, instance)?,
            service: optional_export!(service_events, pre, store, instance)?,
            resource: optional_export!(resource_events, pre, store, instance)?,
        })
    }

    pub(super) const fn receives_messages(&self) -> bool {
        self.console.is_some()
    }

    pub(super) const fn receives(&self, event: &SideEvent) -> bool {
        match event {
            SideEvent::Attached { .. } | SideEvent::Detached(_) | SideEvent::SessionRenamed(_) => {
                self.session.is_some()
            }
            SideEvent::SettingChanged { .. } | SideEvent::FileRestored(_) => self.buffer.is_some(),
            SideEvent::RepositoryChanged(_) => self.repository.is_some(),
            SideEvent::ViewportsChanged => self.viewport.is_some(),
            SideEvent::DiagnosticsChanged => self.diagnostic.is_some(),
            SideEvent::TrustDecided { .. } | SideEvent::AccessDecided { .. } => {
                self.trust.is_some()
            }
            SideEvent::KeyRead { .. } | SideEvent::ModeEnded { .. } => self.input.is_some(),
            SideEvent::MessageSent { .. } => self.receives_messages(),
            SideEvent::Answered { .. } => self.question.is_some(),
            SideEvent::CompletionAccepted { .. } => self.completion.is_some(),
            SideEvent::HoverRequested(_) => self.hover.is_some(),
            SideEvent::Deferred(_) => self.service.is_some(),
            SideEvent::MemoryRequested => self.resource.is_some(),
        }
    }

    /// Calls the event's function, if the component has it.
    pub(super) async fn call(
        &self,
        store: &mut Store<Data>,
        event: &SideEvent,
    ) -> wasmtime::Result<()> {
        macro_rules! call {
            ($export:ident . $method:ident($($argument:expr),*)) => {
                match &self.$export {
                    Some(export) => export.$method(store, $($argument),*).await,
                    None => Ok(()),
                }
            };
        }

        match event {
            SideEvent::Attached { client, name } => {
                call!(session.call_attached(client.raw(), name))
            }
            SideEvent::Detached(client) => call!(session.call_detached(client.raw())),
            SideEvent::SessionRenamed(label) => call!(session.call_session_renamed(label)),
            SideEvent::SettingChanged { buffer, key } => {
                call!(buffer.call_setting_changed(buffer.raw(), key))
            }
            SideEvent::FileRestored(buffer) => call!(buffer.call_file_restored(buffer.raw())),
            SideEvent::RepositoryChanged(buffer) => {
                call!(repository.call_repository_changed(buffer.raw()))
            }
            SideEvent::ViewportsChanged => call!(viewport.call_viewports_changed()),
            SideEvent::DiagnosticsChanged => call!(diagnostic.call_diagnostics_changed()),
            SideEvent::TrustDecided {
                root,
                scope,
                is_trusted,
            } => call!(trust.call_trust_decided(root, *scope, *is_trusted)),
            SideEvent::AccessDecided { access, is_allowed } => {
                let kind = match access.kind {
                    AccessKind::Connect => trust_events::AccessKind::Connect,
                    AccessKind::Read | AccessKind::Secret => trust_events::AccessKind::Read,
                    AccessKind::Change => trust_events::AccessKind::Change,
                };
                call!(trust.call_access_decided(kind, &access.target, *is_allowed))
            }
            SideEvent::KeyRead { call, key } => call!(input.call_key_read(*call, key.as_deref())),
            SideEvent::ModeEnded { mode, ui } => call!(input.call_mode_ended(mode, ui.raw())),
            SideEvent::MessageSent { console, text } => {
                call!(console.call_message_sent(console, text))
            }
            SideEvent::Answered { question, choice } => {
                call!(question.call_answered(*question, *choice))
            }
            SideEvent::CompletionAccepted { request, index } => {
                call!(completion.call_completion_accepted(*request, *index))
            }
            SideEvent::HoverRequested(request) => {
                let buffer = request.buffer.raw();
                let version = request.version.raw();
                call!(hover.call_hover_requested(request.id, buffer, version, request.position))
            }
            SideEvent::Deferred(id) => call!(service.call_deferred(*id)),
            SideEvent::MemoryRequested => call!(resource.call_memory_requested()),
        }
    }
}
