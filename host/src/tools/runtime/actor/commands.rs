//! The commands that a tool offers, when somebody executes them.

use apex_core::model::entry::Exec;

use super::{Actor, End, Life, channel};
use crate::seam::tools::CommandEvent;
use crate::tools::runtime::bindings::{code, error};
use crate::tools::runtime::events;

impl Actor {
    /// Runs the commands whose text has come as far as they name it.
    pub(super) async fn run_commands(&mut self, life: &mut Life) -> Result<(), End> {
        while let Some(exec) = life.execs.front() {
            let version = self
                .seen
                .buffer(exec.buffer)
                .map(apex_core::model::buffer::Buffer::version);
            if version.is_some_and(|version| version < exec.version) {
                return Ok(());
            }
            let Some(exec) = life.execs.pop_front() else {
                return Ok(());
            };
            let word = exec
                .text
                .split_whitespace()
                .next()
                .unwrap_or_default()
                .to_owned();
            // Of two tools with one command, that of the last one counts.
            let tool = self.seen.meta().tool_of(&word);
            let is_own = tool.is_none_or(|tool| tool == &*self.part.name);
            if is_own && life.commands.contains(&word) {
                self.run_command(life, &word, &exec).await?;
            } else if is_own && tool.is_some() {
                self.desk
                    .notify_script(&self.identity, exec.id, CommandEvent::Interrupted);
            }
        }
        Ok(())
    }

    async fn run_command(&mut self, life: &mut Life, name: &str, exec: &Exec) -> Result<(), End> {
        let call = exec.id.raw();
        self.enter(life);
        self.desk.begin_command(call, exec, &self.seen);
        life.instance.guest().requests.begin_command(call);
        if self.part.link.channel.is_subscribed(exec.asked_by) {
            life.instance.guest().overlays.begin_command(name, exec);
        }
        let executed = events::executed(exec, &self.seen);
        let answer = match life.instance.run(name, &executed).await {
            Ok(answer) => answer,
            Err(stop) => {
                let log = format!("see `apex tool log {}` for its output", self.part.name);
                let why = error(code::FAILED, format!("{stop}; {log}"));
                self.desk.done(&self.identity, call, Err(why));
                return Err(stop.into());
            }
        };
        self.carry_out(life).await?;
        let guest = life.instance.guest();
        if !matches!(answer, Ok(false)) {
            guest.requests.output_lens.remove(&call);
            self.desk.done(&self.identity, call, answer.map(drop));
            guest.overlays.end_command(call);
            channel::flush(self, life);
        } else if guest.is_legacy {
            self.desk
                .notify_script(&self.identity, exec.id, CommandEvent::Detached);
        }
        Ok(())
    }
}
