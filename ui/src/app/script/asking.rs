//! What a script needs of the daemon and of the editor: output of commands, files; windows that
//! are opened and closed, files that are written.

use apex_core::buffer::Buffer;
use apex_core::command::{Command, File, Request, Source};
use apex_core::entry::BufferOp;
use apex_core::ids::{RequestId, Shard, ViewId};
use apex_core::message::{Answer, ClientMessage, ErrorMessage, Pipe, PipeInput, PipeOutput};
use apex_core::node::windows::Placement;
use apex_core::private::is_private_name;
use apex_core::proposal::Change;
use apex_core::text::Span;

use super::Script;
use crate::app::App;
use crate::app::files::{Pending, join};
use crate::app::printing::Then;

/// Exit codes of `sh` for a command that is no program, or that it did not find.
const NOT_RUN: [i32; 2] = [126, 127];
/// From here on an exit code tells of a signal.
const SIGNALLED: i32 = 128;

impl App {
    /// Returns the variables that tell a command of the shell where it was executed, and where the
    /// text stands that a 2-1 chord passed to it. Their names are those of acme.
    pub(in crate::app) fn environment(
        &self,
        body: Option<ViewId>,
        passed: Option<String>,
    ) -> Vec<(String, String)> {
        let passed = passed.map(|address| ("acmeaddr".to_owned(), address));
        let Some(window) = body.and_then(ViewId::window) else {
            return passed.into_iter().collect();
        };
        let text = self.text(ViewId::Body(window));
        let name = text.map_or("", |(_, buffer, _)| buffer.name());
        let place = [
            ("winid".to_owned(), window.to_string()),
            ("samfile".to_owned(), name.to_owned()),
            ("%".to_owned(), name.to_owned()),
        ];
        place.into_iter().chain(passed).collect()
    }

    /// Refuses to read a private file into a buffer that is journaled.
    pub(super) fn check_private_source(&self, script: &Script) -> Result<(), String> {
        let outcome = script.outcome.as_ref();
        let source = outcome.and_then(|outcome| outcome.sources.get(script.yields.len()));
        if let Some(Source::File { name }) = source
            && is_private_name(self.node().state(), &join(&script.directory, name))
            && !script
                .current
                .is_some_and(|file| script.drafts[file].is_private)
        {
            return Err(format!(
                "{name} is private and this buffer is not; run Private here first"
            ));
        }
        Ok(())
    }

    /// Asks the daemon for the next of what a command needs.
    pub(super) fn ask_source(&mut self, script: &Script) {
        let outcome = script.outcome.as_ref();
        let source = outcome.and_then(|outcome| outcome.sources.get(script.yields.len()));
        let Some(source) = source else { return };
        let directory = script.directory.clone();
        let request = match source {
            Source::Shell { command, input } => {
                let input = input.map(|(file, at)| {
                    let draft = &script.drafts[file];
                    PipeInput {
                        buffer: draft.buffer,
                        version: draft.base,
                        at,
                    }
                });
                let pipe = Pipe {
                    directory,
                    command: command.trim().to_owned(),
                    environment: script.environment.clone(),
                    input,
                    output: PipeOutput::Answer,
                };
                self.send(|request| ClientMessage::Pipe { request, pipe })
            }
            Source::File { name } => {
                let path = name.clone();
                self.send(|request| ClientMessage::FileRead {
                    request,
                    directory,
                    path,
                })
            }
        };
        self.pending.insert(request, Pending::Script(script.number));
    }

    /// Takes an answer for a script.
    pub(in crate::app) fn script_replied(
        &mut self,
        request: RequestId,
        number: u64,
        answer: Result<Answer, ErrorMessage>,
    ) {
        let Some(mut script) = self.scripts.waiting.remove(&number) else {
            return;
        };
        match answer {
            Ok(Answer::Started(_)) => self.wait_on(request, script),
            Ok(Answer::Text(text)) => {
                script.arriving.push_str(&text);
                self.wait_on(request, script);
            }
            Ok(Answer::Exited(code)) if let Some(why) = why_nothing(code, &script.arriving) => {
                let words = format!("{why}; nothing was changed");
                self.fail_script(&script, &words);
            }
            Ok(_) => {
                let text = std::mem::take(&mut script.arriving);
                script.yields.push(text);
                self.go_on(script);
            }
            Err(error) => self.fail_script(&script, &error.message),
        }
    }

    /// Forgets a script whose answer will not come, and returns what its errors begin with, and its
    /// directory.
    pub(in crate::app) fn forget_script(&mut self, number: u64) -> Option<(String, String)> {
        let script = self.scripts.waiting.remove(&number)?;
        Some((script.title, script.directory))
    }

    fn wait_on(&mut self, request: RequestId, script: Script) {
        self.pending.insert(request, Pending::Script(script.number));
        self.scripts.waiting.insert(script.number, script);
    }

    /// Does what a command asks of the editor.
    pub(super) fn serve(&mut self, script: &mut Script, request: &Request) -> Result<(), String> {
        let view = |file: &usize| script.drafts[*file].view;
        match request {
            Request::Undo { file, count } => {
                let view = view(file);
                for _ in 0..count.unsigned_abs() {
                    if !self.undo(view, *count > 0) {
                        break;
                    }
                }
                script.group = None;
                Ok(())
            }
            Request::Open { names } => {
                self.open_names(script, names);
                Ok(())
            }
            Request::Switch { file } => {
                let view = view(file);
                self.set_focus(view);
                if let Some(window) = view.window() {
                    self.uncover(window);
                }
                Ok(())
            }
            Request::Close { file } => self.close(view(file)),
            Request::Reload { file, name } => self.reload(script, *file, name),
            Request::Write { file, at, name } => self.write(script, *file, *at, name),
            Request::Name { file, name } => self.rename(script, *file, name),
        }
    }

    fn open_names(&mut self, script: &Script, names: &str) {
        if !self.may_arrange() {
            return;
        }
        let current = script
            .current
            .and_then(|file| script.drafts[file].view.window());
        let placement = current.map(Placement::Below);
        let Some(command) = names.strip_prefix('<') else {
            return self.open_each(&script.directory, names, placement);
        };
        let command = command.trim();
        let title = format!("B <{command}");
        let place = (title.as_str(), script.directory.as_str());
        let (job, environment) = ((command.to_owned(), None), script.environment.clone());
        self.print_with(place, job, environment, Then::Open(placement));
    }

    /// Opens files by their names.
    pub(in crate::app) fn open_each(
        &mut self,
        directory: &str,
        names: &str,
        placement: Option<Placement>,
    ) {
        for name in apex_core::name::split(names) {
            self.open_place(directory, &name, placement);
        }
    }

    fn close(&mut self, view: ViewId) -> Result<(), String> {
        let window = view.window().ok_or("the buffer has no window")?;
        if !self.client.is_leading() {
            return Err("only the leading UI can close windows".into());
        }
        let closed = self.node_mut().close_window(window);
        closed.map_err(|error| error.to_string())?;
        self.focus = self.node().focus_view();
        self.selected = self.selected.filter(|view| view.window() != Some(window));
        Ok(())
    }

    /// Reads a file again; another one comes in place of its text.
    fn reload(&mut self, script: &mut Script, file: usize, name: &str) -> Result<(), String> {
        let own = &script.files[file].name;
        if !name.is_empty() && join(&script.directory, name) != *own {
            script.current = Some(file);
            script.commands.push_front(Command::read_file(name));
            return Ok(());
        }
        if own.is_empty() {
            return Err("the buffer has no file name; use e FILE".into());
        }
        let buffer = script.drafts[file].buffer;
        let request = self.send(|request| ClientMessage::FileGet { request, buffer });
        self.pending.insert(request, Pending::Get(buffer));
        Ok(())
    }

    fn write(&mut self, script: &Script, file: usize, at: Span, name: &str) -> Result<(), String> {
        let (
            File {
                name: own, text, ..
            },
            draft,
        ) = (&script.files[file], &script.drafts[file]);
        let path = join(&script.directory, name);
        let is_own = name.is_empty() || path == *own;
        if at.q0 <= text.content_start() && at.q1 == text.len() {
            let path = if is_own { "" } else { &path };
            self.put(draft.view, path, false);
            return Ok(());
        }
        if is_own {
            return Err(format!(
                "w would overwrite {own} with only part of the buffer; use w FILE instead"
            ));
        }
        if script.is_carried {
            return Err("the buffer changed while Edit ran; nothing was written".into());
        }
        let (buffer, version) = (draft.buffer, draft.base);
        let epoch = self.node().log().epoch(Shard::Buffer(buffer));
        let request = self.send(|request| ClientMessage::FileWrite {
            request,
            buffer,
            version,
            epoch,
            at,
            path,
        });
        let directory = script.directory.clone();
        self.pending.insert(request, Pending::Run(directory));
        Ok(())
    }

    fn rename(&mut self, script: &mut Script, file: usize, name: &str) -> Result<(), String> {
        let (id, name) = (script.drafts[file].buffer, join(&script.directory, name));
        if self.node().state().buffer(id).map(Buffer::name) == Some(&name) {
            return Ok(());
        }
        if !self.node().leads(Shard::Buffer(id)) {
            let change = Change::Name { buffer: id, name };
            if let Some((_, message)) = self.client.propose(vec![change]) {
                self.outbox.push(message);
            }
            return Ok(());
        }
        let group = Some(self.step_of(script));
        let op = BufferOp::Name { name, group };
        let renamed = self.node_mut().append_buffer(id, op);
        renamed.map_err(|error| error.to_string())?;
        script.changed.push(id);
        Ok(())
    }
}

/// Returns why the output of a command that ended like this stands for nothing.
fn why_nothing(code: i32, output: &str) -> Option<String> {
    if NOT_RUN.contains(&code) && output.is_empty() {
        return Some("the command could not be run".into());
    }
    (code > SIGNALLED).then(|| format!("the command was killed by signal {}", code - SIGNALLED))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn output_counts_unless_the_command_was_not_run_or_was_killed() {
        for (code, output, is_nothing) in [
            (0, "", false),
            (1, "", false),
            (127, "", true),
            (127, "half", false),
            (126, "", true),
            (128 + 15, "half", true),
        ] {
            assert_eq!(why_nothing(code, output).is_some(), is_nothing, "{code}");
        }
    }
}
