//! Passes the questions of a tool's program to the user, and the answers back.
//!
//! A command may connect twice, as a pull does after it has looked at what it would get. So when it
//! starts a program again, that gets each earlier answer once without asking.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex};
use std::{fmt, io};

use apex_daemon::channels::tool_channel::Channel;
use apex_daemon::lock::lock;
use apex_replica::bytes::Bytes;
use apex_replica::ids::{AttachmentId, RequestId};
use apex_replica::protocol::channel::{ToTool, ToUi};
use apex_replica::protocol::overlay::{Event, SecretQuestion, Update};
use apex_sys::askpass::{self, QUESTION_LEN_MAX, is_echoed};
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::UnixListener;
use tokio::sync::mpsc;
use tokio::task::JoinHandle;

use super::overlays::next_id;

#[derive(Debug, Default)]
pub(super) struct Askpass {
    /// An instance's programs that may ask, by their ids.
    handles: BTreeMap<u64, Handle>,
    /// The answers for each running command and the name of its program.
    given: BTreeMap<(u64, String), Arc<Mutex<Answers>>>,
}

/// The latest answer to each question.
#[derive(Clone, Default)]
struct Answers(BTreeMap<String, Bytes>);

impl fmt::Debug for Answers {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Answers").finish_non_exhaustive()
    }
}

/// A program, and the way to the user who ran its command.
pub(super) struct Asker {
    pub(super) channel: Channel,
    pub(super) tool: AttachmentId,
    /// `None` if a script ran the command.
    pub(super) ui: Option<AttachmentId>,
    pub(super) command: Option<RequestId>,
    pub(super) program: String,
}

/// Dropping it stops its [`Server`].
#[derive(Debug)]
struct Handle {
    call: u64,
    overlay: u64,
    ui: Option<AttachmentId>,
    answers: mpsc::Sender<Option<Bytes>>,
    task: JoinHandle<io::Result<()>>,
}

struct Server {
    asker: Asker,
    overlay: u64,
    _askpass: askpass::Askpass,
    answers: mpsc::Receiver<Option<Bytes>>,
    /// Those for earlier runs of the program that this one has yet to get.
    unused: Answers,
    given: Arc<Mutex<Answers>>,
}

impl Askpass {
    /// Starts to serve a program, and returns the path of its askpass program below `parent`.
    pub(super) fn start(
        &mut self,
        process: u64,
        call: u64,
        parent: &Path,
        asker: Asker,
    ) -> io::Result<PathBuf> {
        let (sender, answers) = mpsc::channel(1);
        let (askpass, listener) = askpass::Askpass::create(parent)?;
        let (link, listener) = (askpass.program(), UnixListener::from_std(listener)?);
        let given = self.given.entry((call, asker.program.clone())).or_default();
        let server = Server {
            asker,
            overlay: next_id(),
            _askpass: askpass,
            answers,
            unused: lock(given).clone(),
            given: Arc::clone(given),
        };
        let handle = Handle {
            call,
            overlay: server.overlay,
            ui: server.asker.ui,
            answers: sender,
            task: tokio::spawn(server.run(listener)),
        };
        self.handles.insert(process, handle);
        Ok(link)
    }

    pub(super) fn serves(&self, process: u64) -> bool {
        self.handles.contains_key(&process)
    }

    pub(super) fn end_program(&mut self, process: u64) {
        self.handles.remove(&process);
    }

    pub(super) fn end_command(&mut self, call: u64) {
        self.handles.retain(|_, handle| handle.call != call);
        self.given.retain(|(other, _), _| *other != call);
    }

    /// Passes a UI's message on if it answers or cancels a question.
    pub(super) fn receive(&self, ui: AttachmentId, message: &ToTool) {
        for handle in self.handles.values().filter(|it| it.ui == Some(ui)) {
            let answer = match message {
                ToTool::Secret(_, id, answer) if *id == handle.overlay => Some(answer.clone()),
                ToTool::Overlay(_, Event::Cancelled(id)) if *id == handle.overlay => None,
                ToTool::Disconnected => None,
                _ => continue,
            };
            // Only the first answer counts.
            drop(handle.answers.try_send(answer));
        }
    }
}

impl Drop for Handle {
    fn drop(&mut self) {
        self.task.abort();
    }
}

impl Server {
    async fn run(mut self, listener: UnixListener) -> io::Result<()> {
        loop {
            let (mut stream, _) = listener.accept().await?;
            let mut question = Vec::new();
            (&mut stream)
                .take(QUESTION_LEN_MAX)
                .read_to_end(&mut question)
                .await?;
            match self.ask(String::from_utf8_lossy(&question).trim()).await {
                Some(answer) => stream.write_all(&[&answer[..], b"\n"].concat()).await?,
                // ssh would ask again for each of its keys and attempts.
                None => self.asker.ui = None,
            }
        }
    }

    async fn ask(&mut self, text: &str) -> Option<Bytes> {
        if let Some(answer) = self.unused.0.remove(text) {
            return Some(answer);
        }

        // The UI may have reconnected since the last question.
        drop(self.answers.try_recv());
        if !self.asker.channel.is_subscribed(self.asker.ui?) {
            return None;
        }
        self.send(Update::Secret(SecretQuestion {
            id: self.overlay,
            command: self.asker.command,
            program: Some(self.asker.program.clone()),
            text: text.into(),
            is_echoed: is_echoed(text),
        }));
        let answer = self.answers.recv().await??;
        lock(&self.given).0.insert(text.into(), answer.clone());
        Some(answer)
    }

    fn send(&self, update: Update) {
        let Asker {
            channel, tool, ui, ..
        } = &self.asker;
        if ui.is_some() {
            channel.send_to_ui(*ui, &ToUi::Overlay(*tool, update));
        }
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        self.send(Update::Close(self.overlay));
    }
}
