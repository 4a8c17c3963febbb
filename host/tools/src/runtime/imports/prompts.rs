//! The `prompts` interface.

use std::ffi::OsStr;

use apex_replica::protocol::call::Step;
use apex_replica::protocol::overlay::{SecretQuestion, Update};

use super::overlays::line;
use crate::runtime::askpass::Asker;
use crate::runtime::bindings::{Code, Result, wit};
use crate::runtime::effects::Effect;
use crate::runtime::guest::Guest;

impl wit::prompts::Host for Guest {
    fn ask_secret(&mut self, call: u64, title: String) -> Result<u64> {
        let command = self.overlays.command(call)?.request;
        self.overlays.open(call, None, |id| {
            Update::Secret(SecretQuestion {
                id,
                command,
                program: None,
                text: line(title),
                is_echoed: false,
            })
        })
    }

    fn authenticate(&mut self, process: u64, call: u64) -> Result {
        self.require("prompts.authenticate")?;
        self.check_request()?;
        let has_origin = self.calls.get(call)?.has_origin;
        let is_new =
            self.count_effects(|it| matches!(it, Effect::StartChild(id) if *id == process)) > 0;
        let Some(launch) = self.children.launch_mut(process).filter(|_| is_new) else {
            let message = format!("program {process} was not started in this call");
            return Err(Code::NotFound.error(message));
        };
        if !self.identity.port.is_live() || self.askpass.serves(process) {
            return Ok(());
        }
        let link = &self.identity.link;
        let command = self.overlays.command(call).ok();
        let asker = Asker {
            channel: link.channel.clone(),
            tool: self.identity.me,
            ui: command.map(|it| it.ui),
            command: command.and_then(|it| it.request),
            program: line(launch.program.words[0].clone()),
        };
        let parent = link.environments.runtime_dir();
        let askpass = self
            .askpass
            .start(process, call, &parent, asker)
            .map_err(|why| {
                Code::Failed.error(format!("cannot create a socket for passwords: {why}"))
            })?;
        let mut login = link.environments.lookup(&launch.program.directory);
        let variables = &mut launch.environment.variables;
        variables.extend(login.variables.remove_entry(OsStr::new("SSH_AUTH_SOCK")));
        variables.insert("GIT_ASKPASS".into(), askpass.clone().into());
        variables.insert("GIT_TERMINAL_PROMPT".into(), "0".into());
        variables.insert("SSH_ASKPASS".into(), askpass.into());
        variables.insert("SSH_ASKPASS_REQUIRE".into(), "force".into());
        launch.is_authenticated = true;
        if has_origin {
            self.take_step(call, Step::Background)?;
        }
        Ok(())
    }
}
