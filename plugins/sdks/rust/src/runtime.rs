//! Implements the component's exports in terms of [`Tool`]. Only `export_tool!` uses this module.

mod events;

use std::marker::PhantomData;

use crate::bindings::exports::apex::tool::{
    alarms, children, commands, follower, highlighter, http_responses, lifecycle, outcomes,
    overlay_events, plumber, responses, save_hook, service_provider, transfer,
};
use crate::call::forget_start;
use crate::tasks::logged;
use crate::types::Entry;
use crate::{
    Call, ChildEvent, Choice, CompletionRequest, Event, ExitStatus, FileChange, HttpResponse,
    Landed, Level, LineMatch, OverlayEvent, Progress, RequestEvent, Response, Result, ServiceCall,
    Span, StyledSpan, Tool, event, log, session, tasks, thrift,
};

/// Makes a type that implements [`Tool`] the tool of this component.
#[macro_export]
macro_rules! export_tool {
    ($tool:ty) => {
        const _: () = {
            struct ToolInstance;

            impl $crate::runtime::Instance for ToolInstance {
                type Tool = $tool;

                fn with<R>(action: impl FnOnce(&mut $tool) -> R) -> R {
                    ::std::thread_local! {
                        static TOOL: ::std::cell::RefCell<$tool> = Default::default();
                    }
                    TOOL.with_borrow_mut(action)
                }
            }

            type ToolExports = $crate::runtime::Exports<ToolInstance>;
            #[cfg(target_family = "wasm")]
    $crate::bindings::export!(ToolExports with_types_in $crate::bindings);
            // Native linkers refuse the exports' names. This keeps the tool from being dead code.
            #[cfg(not(target_family = "wasm"))]
            const _: ::std::option::Option<ToolExports> = ::std::option::Option::None;
        };
    };
}

/// Owns the tool's state. A static cannot be generic, so the macro has to define it.
pub trait Instance {
    type Tool: Tool;

    fn with<R>(action: impl FnOnce(&mut Self::Tool) -> R) -> R;
}

pub struct Exports<I>(PhantomData<I>);

impl<I: Instance> Exports<I> {
    fn call<R>(action: impl FnOnce(&mut I::Tool) -> R) -> R {
        I::with(|tool| {
            let result = action(tool);
            logged(tool.flush());
            tasks::run();
            thrift::review(tool);
            result
        })
    }

    fn send(event: Event) {
        Self::call(|tool| deliver(tool, event));
    }

    /// Reads already see the end of the batch, so `flush` and the tasks wait for its last part.
    fn call_in_batch(action: impl FnOnce(&mut I::Tool)) {
        if session::batch_continues() {
            I::with(action);
        } else {
            Self::call(action);
        }
    }

    fn send_in_batch(event: Event) {
        Self::call_in_batch(|tool| deliver(tool, event));
    }
}

fn deliver(tool: &mut impl Tool, event: Event) {
    thrift::observe(tool, &event);
    tasks::deliver(&event);
    logged(tool.event(event));
}

impl<I: Instance> lifecycle::Guest for Exports<I> {
    fn start(_settings: Vec<(String, String)>) -> Result<lifecycle::Interest> {
        Self::call(Tool::start)?;
        let follow = I::Tool::FOLLOW.iter().map(|&shard| shard.into()).collect();
        Ok(lifecycle::Interest {
            follow,
            history: false,
        })
    }

    fn stop() {
        I::with(Tool::stop);
    }
}

impl<I: Instance> follower::Guest for Exports<I> {
    fn apply(batch: Vec<Entry>) -> Result {
        Self::call_in_batch(|tool| {
            for entry in batch {
                event::translate(entry, |event| deliver(tool, event));
            }
        });
        Ok(())
    }
}

impl<I: Instance> commands::Guest for Exports<I> {
    fn list_commands() -> Vec<commands::Command> {
        I::Tool::COMMANDS
            .iter()
            .map(|&(name, summary)| commands::Command {
                name: name.into(),
                summary: summary.into(),
            })
            .collect()
    }

    fn run(_name: String, call: Call) -> Result<bool> {
        let id = call.call;
        call.note_start();

        let progress = Self::call(|tool| tool.command(call));
        if progress != Ok(Progress::Pending) {
            forget_start(id);
        }
        Ok(progress? == Progress::Done)
    }
}

impl<I: Instance> plumber::Guest for Exports<I> {
    fn plumb(port: String, call: Call) -> Result<bool> {
        Self::call(|tool| tool.plumb(&port, call))
    }
}

impl<I: Instance> save_hook::Guest for Exports<I> {
    fn before_put(put: u64, buffer: u64) -> bool {
        let progress = Self::call(|tool| tool.before_put(put, buffer));
        let is_done = progress != Ok(Progress::Pending);
        logged(progress);
        is_done
    }
}

impl<I: Instance> transfer::Guest for Exports<I> {
    fn suspend() -> Vec<u8> {
        I::with(Tool::suspend)
    }

    fn resume(state: Vec<u8>) {
        Self::call(|tool| tool.resume(state));
    }
}

impl<I: Instance> outcomes::Guest for Exports<I> {
    fn decided(id: u64, outcome: Result<Vec<Landed>>) {
        if let Err(error) = &outcome {
            log(Level::Info, &format!("proposal {id}: {}", error.message));
        }
        Self::send(Event::Decided(id, outcome));
    }
}

impl<I: Instance> alarms::Guest for Exports<I> {
    fn fired(tag: u64) {
        Self::send(Event::Timer(tag));
    }
}

impl<I: Instance> children::Guest for Exports<I> {
    fn output(id: u64, channel: u32, bytes: Vec<u8>) {
        let event = match channel {
            1 => ChildEvent::Stdout(bytes),
            _ => ChildEvent::Stderr(bytes),
        };
        Self::send(Event::Child(id, event));
    }

    fn writable(id: u64) {
        Self::send(Event::Child(id, ChildEvent::Writable));
    }

    fn exited(id: u64, code: i32, signal: i32) {
        let status = match signal {
            0 => ExitStatus::Code(code),
            _ => ExitStatus::Signal(signal),
        };
        Self::send(Event::Child(id, ChildEvent::Exited(status)));
    }
}

impl<I: Instance> responses::Guest for Exports<I> {
    fn listed(id: u64, paths: Vec<String>) {
        Self::send(Event::Request(id, RequestEvent::Listed(paths)));
    }

    fn matched(id: u64, matches: Vec<LineMatch>) {
        Self::send(Event::Request(id, RequestEvent::Matched(matches)));
    }

    fn changed(id: u64, changes: Vec<FileChange>) {
        Self::send(Event::Request(id, RequestEvent::Changed(changes)));
    }

    fn finished(id: u64, outcome: Result<Response>) {
        Self::send(Event::Request(id, RequestEvent::Finished(outcome)));
    }

    fn lease_ended(buffer: u64) {
        Self::send(Event::LeaseEnded(buffer));
    }
}

impl<I: Instance> overlay_events::Guest for Exports<I> {
    fn query_changed(id: u64, generation: u64, query: String) {
        Self::send(Event::Overlay(
            id,
            OverlayEvent::QueryChanged { generation, query },
        ));
    }

    fn picked(id: u64, choice: Choice) {
        Self::send(Event::Overlay(id, OverlayEvent::Picked(choice)));
    }

    fn submitted(id: u64, text: String) {
        Self::send(Event::Overlay(id, OverlayEvent::Submitted(text)));
    }

    fn cancelled(id: u64) {
        Self::send(Event::Overlay(id, OverlayEvent::Cancelled));
    }

    fn completion_requested(request: CompletionRequest) {
        Self::send(Event::CompletionRequested(request));
    }

    fn completion_selected(request: u64, index: u32) {
        Self::send(Event::CompletionSelected { request, index });
    }
}

impl<I: Instance> http_responses::Guest for Exports<I> {
    fn received(id: u64, outcome: Result<HttpResponse>) {
        Self::send(Event::Http(id, outcome));
    }
}

impl<I: Instance> service_provider::Guest for Exports<I> {
    fn answer(call: ServiceCall) -> Result<String> {
        // `flush` would run with only the caller's permissions.
        I::with(|tool| tool.answer(call))
    }
}

impl<I: Instance> highlighter::Guest for Exports<I> {
    fn highlight(language: String, text: String, within: Span) -> Vec<StyledSpan> {
        I::with(|tool| tool.highlight(&language, &text, within))
    }
}
