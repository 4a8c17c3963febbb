//! `Lsp`, and the progress indicator in the tag.

use std::rc::Rc;
use std::time::{Duration, Instant};

use apex_sdk::proposals::{self, Change};
use apex_sdk::{BufferInfo, Call, Error, Result, WindowId, session};

use super::context::{NONE_RUNNING, report};
use crate::markup::clip;
use crate::server::{Server, Status, lifecycle};
use crate::tasks::{self, logged};
use crate::workspace::Workspace;

/// Tag changes are journaled, so they are limited to this rate. Shorter jobs are not shown.
const PROGRESS_INTERVAL: Duration = Duration::from_millis(700);

pub fn run(call: &Call, workspace: &mut Workspace) -> Result {
    let (verb, name) = call
        .arguments()
        .split_once(' ')
        .unwrap_or((call.arguments(), ""));
    let file = call.body().ok().filter(BufferInfo::is_file);
    let here = file.map(|file| workspace.require(file.id));
    let mut chosen = match &here {
        Some(Ok(served)) if name.is_empty() => served.servers.clone(),
        _ => workspace.servers().to_vec(),
    };
    chosen.retain(|server| name.is_empty() || server.config.name == name.trim());
    match verb {
        "" | "status" => {
            let mut lines =
                Vec::from_iter(workspace.servers().iter().map(|server| describe(server)));
            lines.extend(workspace.warnings().cloned());
            lines.extend(
                here.and_then(Result::err)
                    .map(|error| error.message)
                    .filter(|why| !lines.contains(why)),
            );
            if lines.is_empty() {
                return report(call, NONE_RUNNING);
            }
            show(call, &lines)
        }
        "restart" if name.is_empty() || !chosen.is_empty() => {
            workspace.configure()?;
            if !name.is_empty() || here.is_none_or(|served| served.is_ok()) {
                workspace.restart(|server| chosen.iter().any(|other| Rc::ptr_eq(server, other)));
            } else {
                // This file had no server. Start it, and leave those of other files alone.
                workspace.require(call.body()?.id)?;
            }
            report(call, "restarting the language servers")
        }
        "log" | "stop" | "restart" if chosen.is_empty() => Err(Error::failed(
            "no such server has been started; `Lsp` lists them",
        )),
        "log" => {
            let mut lines = Vec::new();
            for server in &chosen {
                lines.push(describe(server));
                lines.extend(server.log.borrow().lines().map(|line| format!("  {line}")));
            }
            show(call, &lines)
        }
        "stop" => {
            chosen.iter().for_each(lifecycle::stop);
            report(call, "stopped the language servers")
        }
        _ => Err(Error::failed("usage: Lsp [log|restart|stop [SERVER]]")),
    }
}

fn describe(server: &Server) -> String {
    let progress = server.progress.borrow();
    let state = match (server.status(), progress.summary()) {
        (Status::Starting, _) => "starting".into(),
        (Status::Running, Some(job)) => format!("busy: {job}"),
        (Status::Running, None) => "running".into(),
        (Status::Down(reason), _) => reason,
    };
    let failure = progress.failure().map(|text| format!("; {text}"));
    let (name, roots) = (&server.config.name, server.folders().join(" "));
    format!("{name}\t{roots}\t{state}{}", failure.unwrap_or_default())
}

fn show(call: &Call, lines: &[String]) -> Result {
    let text = format!("{}\n", clip(&lines.join("\n"), 1 << 20));
    if call.is_interactive() {
        return apex_sdk::show_output("+Lsp", text).map(drop);
    }
    call.print(&text)
}

/// Shows the progress of the focused window's servers in its tag.
#[derive(Default)]
pub struct Indicator {
    shown: Option<(WindowId, String)>,
    due: Option<Instant>,
}

impl Indicator {
    pub fn update(&mut self, workspace: &Workspace) {
        let summary = |server: &Rc<Server>| server.progress.borrow().summary();
        if self.due.take_if(|due| *due <= Instant::now()).is_some() {
            let focused = session::window(session::focus());
            self.show(focused.and_then(|window| {
                let servers = &workspace.served().get(&window.body)?.servers;
                Some((
                    window.id,
                    format!("[{}]", servers.iter().find_map(summary)?),
                ))
            }));
        }
        let is_busy = || workspace.servers().iter().find_map(summary).is_some();
        if self.due.is_none() && (self.shown.is_some() || is_busy()) {
            self.due = Some(Instant::now() + PROGRESS_INTERVAL);
            tasks::call_after(PROGRESS_INTERVAL);
        }
    }

    fn show(&mut self, wanted: Option<(WindowId, String)>) {
        if wanted == self.shown {
            return;
        }
        let set = |window, text: &str| {
            let segment = Change::TagSegment((window, "progress".into(), text.into()));
            logged(proposals::propose(&[segment]));
        };
        if let Some((old, _)) = self.shown
            && wanted.as_ref().is_none_or(|(new, _)| *new != old)
        {
            set(old, "");
        }
        if let Some((window, text)) = &wanted {
            set(*window, text);
        }
        self.shown = wanted;
    }
}
