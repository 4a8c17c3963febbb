//! Turns the calls of the interfaces in `events.wit` into events.

use super::{Exports, Instance, deliver};
use crate::bindings::exports::apex::tool::{
    buffer_events, completion_events, console_events, diagnostic_events, hover_events,
    input_events, question_events, repository_events, resource_events, service_events,
    session_events, trust_events, viewport_events,
};
use crate::{AccessKind, Event, HoverRequest, TrustScope, thrift};

impl<I: Instance> session_events::Guest for Exports<I> {
    fn attached(client: u64, name: String) {
        Self::send_in_batch(Event::Attached { client, name });
    }

    fn detached(client: u64) {
        Self::send_in_batch(Event::Detached(client));
    }

    fn session_renamed(label: String) {
        Self::send_in_batch(Event::SessionRenamed(label));
    }
}

impl<I: Instance> buffer_events::Guest for Exports<I> {
    fn setting_changed(buffer: u64, _key: String) {
        Self::send_in_batch(Event::BufferSetting(buffer));
    }

    fn file_restored(buffer: u64) {
        Self::send_in_batch(Event::FileRestored(buffer));
    }
}

impl<I: Instance> repository_events::Guest for Exports<I> {
    fn repository_changed(buffer: u64) {
        Self::send_in_batch(Event::Repository(buffer));
    }
}

impl<I: Instance> viewport_events::Guest for Exports<I> {
    fn viewports_changed() {
        Self::send_in_batch(Event::Viewports);
    }
}

impl<I: Instance> diagnostic_events::Guest for Exports<I> {
    fn diagnostics_changed() {
        Self::send_in_batch(Event::Diagnostics);
    }
}

impl<I: Instance> trust_events::Guest for Exports<I> {
    fn trust_decided(root: String, scope: TrustScope, is_trusted: bool) {
        I::with(|tool| deliver(tool, Event::Trust));
        Self::send_in_batch(Event::TrustDecided {
            root,
            scope,
            is_trusted,
        });
    }

    fn access_decided(kind: AccessKind, target: String, is_allowed: bool) {
        Self::send_in_batch(Event::AccessDecided {
            kind,
            target,
            is_allowed,
        });
    }
}

impl<I: Instance> input_events::Guest for Exports<I> {
    fn key_read(call: u64, key: Option<String>) {
        Self::send_in_batch(Event::Key { call, key });
    }

    fn mode_ended(mode: String, ui: u64) {
        Self::send_in_batch(Event::ModeEnded { mode, ui });
    }
}

impl<I: Instance> console_events::Guest for Exports<I> {
    fn message_sent(name: String, text: String) {
        Self::send_in_batch(Event::ConsoleInput { name, text });
    }
}

impl<I: Instance> question_events::Guest for Exports<I> {
    fn answered(question: u64, choice: u32) {
        Self::send_in_batch(Event::Answered {
            question,
            choice: choice as usize,
        });
    }
}

impl<I: Instance> completion_events::Guest for Exports<I> {
    fn completion_accepted(request: u64, index: u32) {
        Self::send_in_batch(Event::CompletionAccepted { request, index });
    }
}

impl<I: Instance> hover_events::Guest for Exports<I> {
    fn hover_requested(id: u64, buffer: u64, version: u64, position: u64) {
        Self::send_in_batch(Event::HoverRequested(HoverRequest {
            id,
            buffer,
            version,
            position,
        }));
    }
}

impl<I: Instance> service_events::Guest for Exports<I> {
    fn deferred(id: u64) {
        Self::send_in_batch(Event::Deferred(id));
    }
}

impl<I: Instance> resource_events::Guest for Exports<I> {
    fn memory_requested() {
        Self::send_in_batch(Event::MemoryRequested);
        thrift::release_free_memory();
    }
}
