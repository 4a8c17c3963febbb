//! Logs the events of `events.wit`. `Do ACTION` prepares some of them.
//!
//! `tests/data/templates` has the same tool in the other languages.

#![cfg(target_family = "wasm")]

use apex_sdk::keymaps::{self, Binding, Scope};
use apex_sdk::{
    Call, Event, Level, Progress, RequestEvent, Result, ServiceCall, Tool, answers, consoles, desk,
    diagnostics, files, hovers, input, log, overlays, project, questions, repository, services,
    viewports,
};

#[derive(Default)]
struct Listener;

apex_sdk::export_tool!(Listener);

impl Tool for Listener {
    const FOLLOW: &[&str] = &["meta", "buffer:*"];
    const COMMANDS: &[(&str, &str)] = &[("Do", "prepares an event")];

    fn start(&mut self) -> Result {
        viewports::visible();
        diagnostics::watch()?;
        overlays::provide_completions()?;
        hovers::provide()?;
        services::provide("later")
    }

    fn command(&mut self, call: Call) -> Result<Progress> {
        match call.arguments() {
            "trust" => project::require_trust(call.body()?.id, "git")?,
            "watch" => repository::watch(call.body()?.id)?,
            "grow" => drop(std::hint::black_box(vec![1_u8; 40 << 20])),
            "key" => return input::read_key(call.call, "reading").map(|()| Progress::Pending),
            "mode" => {
                keymaps::bind(
                    &Scope::Mode("quiet".into()),
                    &[Binding::to_command("x", "Do")],
                )?;
                keymaps::enter_mode(call.call, "quiet")?;
            }
            "console" => {
                let console = consoles::Console {
                    name: "+chat".into(),
                    side: 1,
                    size: 0,
                };
                consoles::show(&console, Some(call.call))?;
            }
            "ask" => {
                questions::ask(&questions::Question {
                    title: "Which?".into(),
                    detail: String::new(),
                    choices: vec!["first".into(), "second".into()],
                })?;
            }
            path => drop(files::read(path)?),
        }
        Ok(Progress::Done)
    }

    fn answer(&mut self, _: ServiceCall) -> Result<String> {
        services::defer().map(|_| String::new())
    }

    fn event(&mut self, event: Event) -> Result {
        let line = match event {
            Event::Attached { client, name } => format!("attached {client} {name}"),
            Event::Detached(client) => format!("detached {client}"),
            Event::SessionRenamed(label) => format!("session-renamed {label}"),
            Event::BufferSetting(buffer) => format!("setting-changed {buffer}"),
            Event::FileChanged(file) => format!("file {}", file.buffer),
            Event::FileRestored(buffer) => format!("file-restored {buffer}"),
            Event::Repository(buffer) => format!("repository-changed {buffer}"),
            Event::Viewports => "viewports-changed".into(),
            Event::Diagnostics => return diagnostics::read(None).map(drop),
            Event::Request(request, RequestEvent::Finished(_)) => {
                let Some(found) = answers::diagnostics(request)?.pop() else {
                    return Ok(());
                };
                format!(
                    "diagnostics-changed {} {}",
                    found.severity as u8, found.message
                )
            }
            Event::TrustDecided {
                root,
                scope,
                is_trusted,
            } => format!("trust-decided {root} {} {is_trusted}", scope as u8),
            Event::AccessDecided {
                kind,
                target,
                is_allowed,
            } => format!("access-decided {} {target} {is_allowed}", kind as u8),
            Event::Key { call, key } => {
                desk::done(call, Ok(()));
                format!("key-read {}", key.as_deref().unwrap_or("none"))
            }
            Event::ModeEnded { mode, .. } => format!("mode-ended {mode}"),
            Event::ConsoleInput { name, text } => format!("message-sent {name} {text}"),
            Event::Answered { choice, .. } => format!("answered {choice}"),
            Event::CompletionRequested(request) => {
                return overlays::complete(request.id, &[completion()], false);
            }
            Event::CompletionAccepted { index, .. } => format!("completion-accepted {index}"),
            Event::HoverRequested(request) => {
                hovers::answer(request.id, (0..0).into(), "pointed", &[])?;
                format!("hover-requested {}", request.position)
            }
            Event::Deferred(id) => {
                services::reply(id, Ok("7"))?;
                "deferred".into()
            }
            Event::MemoryRequested => "memory-requested".into(),
            _ => return Ok(()),
        };
        log(Level::Info, &line);
        Ok(())
    }
}

fn completion() -> overlays::Completion {
    overlays::Completion {
        label: "zebra".into(),
        text: "zebra".into(),
        kind: String::new(),
        detail: String::new(),
        documentation: String::new(),
        filter: String::new(),
        replace: None,
        snippet: false,
        extra: Vec::new(),
    }
}
