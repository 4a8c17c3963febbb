//! The commands that a tool offers, when somebody executes them.

use super::super::bindings::{code, error};
use super::super::events;
use super::{Actor, End, Life};

impl Actor {
    /// Runs the commands whose text has come as far as they name it.
    pub(super) async fn run_commands(&mut self, life: &mut Life) -> Result<(), End> {
        while let Some(exec) = life.execs.front() {
            let version = self
                .seen
                .buffer(exec.buffer)
                .map(apex_core::buffer::Buffer::version);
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
            if !is_own || !life.commands.contains(&word) {
                continue;
            }
            self.enter(life);
            let executed = events::executed(&exec, &self.seen);
            let answer = match life.instance.run(&word, &executed).await {
                Ok(answer) => answer,
                Err(stop) => {
                    // Whoever executed it waits for it.
                    let log = format!("see `apex tool log {}` for its output", self.part.name);
                    let why = error(code::FAILED, format!("{stop}; {log}"));
                    self.desk
                        .command_failed(&self.identity, &exec, &self.seen, &why);
                    return Err(stop.into());
                }
            };
            match answer {
                Ok(true) => {}
                Ok(false) => self.desk.leave_running(exec.id.raw(), &exec, &self.seen),
                Err(error) => self
                    .desk
                    .command_failed(&self.identity, &exec, &self.seen, &error),
            }
            self.carry_out(life).await?;
        }
        Ok(())
    }
}
