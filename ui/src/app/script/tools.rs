//! Commands of tools in scripts: `,|Word` lets the tool do what it does to the selection, behind
//! all that the script changes itself.

use apex_core::command::Source;

use super::Script;
use crate::app::App;

impl App {
    /// Takes the pipes to commands of tools out of what a script waits for.
    pub(super) fn leave_to_tools(&self, script: &mut Script) -> Result<(), String> {
        let Some(outcome) = &script.outcome else {
            return Ok(());
        };
        let meta = self.node().state().meta();
        let mut found = Vec::new();
        for source in &outcome.sources {
            if let Source::Shell {
                command,
                input: Some((file, at)),
            } = source
                && let Some(word) = command.split_whitespace().next()
                && meta.tool_of(word).is_some()
            {
                found.push((*file, *at, command.trim().to_owned()));
            }
        }
        let Some((_, _, command)) = found.first() else {
            return Ok(());
        };
        if found.len() < outcome.sources.len() || !script.commands.is_empty() {
            return Err(format!(
                "{command} is a tool command; it must come last, with no other pipes"
            ));
        }
        let mut files: Vec<usize> = found.iter().map(|(file, ..)| *file).collect();
        files.dedup();
        if files.len() < found.len() {
            return Err(format!(
                "{command} is a tool command; it accepts one range per buffer"
            ));
        }
        script.for_tools = found;
        script.outcome = None;
        Ok(())
    }

    /// Lets tools do what a script left to them.
    pub(super) fn run_tools(&mut self, script: &mut Script) {
        for (file, at, command) in std::mem::take(&mut script.for_tools) {
            let view = script.drafts[file].view;
            self.set_dot(view, at);
            self.run_by_tool(view, (at, &command), String::new());
        }
    }
}
