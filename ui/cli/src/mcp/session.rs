//! An agent's attachment. Every path and buffer that it uses has passed the daemon's checks.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use apex_replica::ids::{BufferId, Version, ViewId};
use apex_replica::model::buffer::Buffer;
use apex_replica::model::entry::{BufferKind, BufferOp, LayoutOp, Op};
use apex_replica::model::role::Role;
use apex_replica::protocol::Answer;
use apex_replica::protocol::agent::{AgentRequest, Content, File, Root};
use apex_replica::protocol::request::{FileRequest, Request};
use apex_replica::protocol::typed::{Opened, Payload, Typed};
use apex_replica::replica::windows;
use apex_replica::text::Text;
use tokio::time::Instant;

use super::calls::Failure;
use super::versions::{Snapshot, Versions};
use crate::ask::{Asker, Context, Missing};
use crate::error::CliError;
use crate::follow::Following;
use crate::join::hello;

const WHAT: &str = "the project request";
/// How long after an edit the user counts as typing.
const TYPING: Duration = Duration::from_secs(2);
/// How long to wait for released buffers to go. Another client may still need one.
const UNLOAD_WAIT: Duration = Duration::from_secs(1);

pub(super) struct Session {
    pub(super) following: Following,
    pub(super) root: String,
    pub(super) versions: Versions,
    /// The view of a file that had the focus last.
    pub(super) last_file: Option<ViewId>,
    /// The buffers of deleted files that the agent has created anew, each with the version of its
    /// last save before that.
    pub(super) recreated: BTreeMap<BufferId, Version>,
    /// The buffers that were loaded only for the current call.
    borrowed: BTreeSet<BufferId>,
    client: String,
    /// The last edit by a UI. At first it is the time of joining, since earlier ones are unknown.
    typed_at: Instant,
}

impl Session {
    pub(super) async fn join(
        context: &Context,
        root: Root,
        client: &str,
    ) -> Result<Self, CliError> {
        let mut hello = hello(context, "mcp", true);
        let client: String = client
            .chars()
            .filter(|c| !c.is_control())
            .take(40)
            .collect();
        hello.name = Role::Agent.attachment_name(&client);
        let asker = Asker::connect(context, Missing::Start).await?;
        let mut following = Following::join_as(asker, hello).await?;
        let request =
            AgentRequest::root().map(|request| Request::File(FileRequest::Agent(root, request)));
        let root = following.ask_typed(WHAT, request).await?;
        Ok(Self {
            last_file: following
                .node()
                .state()
                .layout()
                .and_then(|layout| layout.focus),
            client,
            following,
            root,
            versions: Versions::default(),
            recreated: BTreeMap::new(),
            borrowed: BTreeSet::new(),
            typed_at: Instant::now(),
        })
    }

    /// Attaches again if the client has another name, which `Changes` shows.
    pub(super) async fn rename(
        mut self,
        context: &Context,
        client: &str,
    ) -> Result<Self, CliError> {
        if self.client != client {
            let renamed = Self::join(context, Root::Exactly(self.root.clone()), client).await?;
            self.client = renamed.client;
            std::mem::replace(&mut self.following, renamed.following)
                .leave()
                .await?;
        }
        Ok(self)
    }

    /// Keeps the replica current until the connection is lost.
    pub(super) async fn follow(&mut self) {
        loop {
            self.note_activity();
            if self.following.step().await.is_err() {
                return;
            }
        }
    }

    fn note_activity(&mut self) {
        while let Some(record) = self.following.take_record() {
            match record.entry.op {
                Op::Buffer(BufferOp::Edit { dot: Some(_), .. }) => self.typed_at = Instant::now(),
                Op::Layout(LayoutOp::Focus(Some(view))) => {
                    let state = self.following.node().state();
                    let buffer = state.buffer_of(view).and_then(|id| state.buffer(id));
                    if buffer.map(Buffer::kind) == Some(BufferKind::File) {
                        self.last_file = Some(view);
                    }
                }
                _ => {}
            }
        }
    }

    /// Waits briefly for a pause in the user's typing. Returns whether there is one.
    pub(super) async fn await_pause(&mut self) -> bool {
        self.note_activity();
        let before = self.typed_at;
        let remaining = TYPING.saturating_sub(before.elapsed());
        let _elapsed = tokio::time::timeout(remaining, self.follow()).await;
        self.typed_at == before
    }

    pub(super) async fn ask<T: Payload>(
        &mut self,
        typed: Typed<AgentRequest, T>,
    ) -> Result<T, Failure> {
        let answer = self.request(typed.request).await?;
        Ok(typed.codec.decode(&answer)?)
    }

    pub(super) async fn request(&mut self, request: AgentRequest) -> Result<Answer, CliError> {
        let request = Request::File(FileRequest::Agent(
            Root::Exactly(self.root.clone()),
            request,
        ));
        let answer = self.following.ask(WHAT, request).await?;
        self.note_activity();
        Ok(answer)
    }

    /// Returns the accessible buffers with their paths.
    pub(super) async fn buffers(&mut self) -> Result<BTreeMap<BufferId, String>, Failure> {
        let files = self.ask(AgentRequest::buffers()).await?;
        let open = |file: File| match file.content {
            Content::Open(id) if self.buffer(id).is_ok() => Some((id, file.path)),
            _ => None,
        };
        Ok(files.into_iter().filter_map(open).collect())
    }

    pub(super) async fn file(&mut self, path: &str) -> Result<File, Failure> {
        self.ask(AgentRequest::file(path.into())).await
    }

    pub(super) fn buffer(&self, id: BufferId) -> Result<&Buffer, Failure> {
        let buffer = self.following.node().state().buffer(id);
        buffer.filter(|buffer| !buffer.is_private()).ok_or_else(|| {
            Failure::Denied("the file was closed or made private; `read` it again".into())
        })
    }

    /// Returns a file's buffer once it is completely loaded. No window is opened.
    pub(super) async fn open(&mut self, file: &File) -> Result<BufferId, Failure> {
        if let Content::Open(id) = file.content
            && self.buffer(id)?.saved().is_some()
            && windows::window_of_buffer(self.following.node(), id).is_some()
        {
            return Ok(id);
        }
        let name = format!("{}/{}", self.root, file.path);
        let id = if matches!(file.content, Content::Disk(_) | Content::Large) {
            self.load(name).await?
        } else {
            let opened = self.following.open(&name).await?;
            self.following.read_to_end(opened).await?;
            opened.buffer
        };
        self.confirm(file, id).await
    }

    /// Like [`Self::open`] for an existing file, until [`Self::release`].
    pub(super) async fn borrow(&mut self, file: &File) -> Result<BufferId, Failure> {
        if let Content::Open(id) = file.content
            && windows::window_of_buffer(self.following.node(), id).is_some()
        {
            return self.open(file).await;
        }
        let id = self.load(format!("{}/{}", self.root, file.path)).await?;
        self.borrowed.insert(id);
        self.confirm(file, id).await
    }

    /// Unloads the borrowed buffers that have no window, so that the next call does not find them.
    pub(super) async fn release(&mut self) {
        let borrowed = std::mem::take(&mut self.borrowed);
        for id in &borrowed {
            if self.request(AgentRequest::Unload(*id)).await.is_err() {
                return;
            }
        }
        let following = &mut self.following;
        let unloaded = async {
            for id in borrowed {
                while following.node().state().buffer(id).is_some()
                    && windows::window_of_buffer(following.node(), id).is_none()
                    && following.step().await.is_ok()
                {}
            }
        };
        let _elapsed = tokio::time::timeout(UNLOAD_WAIT, unloaded).await;
    }

    async fn load(&mut self, name: String) -> Result<BufferId, Failure> {
        let Typed { request, codec } = FileRequest::load(name);
        let answer = self.following.ask(WHAT, request).await?;
        match codec.decode(&answer) {
            Ok(Opened { buffer, .. }) => Ok(buffer),
            Err(_) => Err(CliError::Unexpected(WHAT).into()),
        }
    }

    /// Checks a path again, since a link may have been replaced while its file was loading.
    async fn confirm(&mut self, file: &File, id: BufferId) -> Result<BufferId, Failure> {
        if self.file(&file.path).await?.content != Content::Open(id) {
            return Err(Failure::conflict(&file.path));
        }
        Ok(id)
    }

    /// Returns a file's newest text.
    pub(super) async fn current(&mut self, file: &File) -> Result<Snapshot, Failure> {
        let text = match &file.content {
            Content::Disk(text) => Text::from(text.as_str()),
            Content::Missing => Text::new(),
            Content::Open(_) | Content::Large => {
                let id = self.open(file).await?;
                return self.snapshot(&file.path, id);
            }
        };
        Ok(Snapshot::new(file.path.clone(), text, None))
    }

    pub(super) fn snapshot(&self, path: &str, id: BufferId) -> Result<Snapshot, Failure> {
        let buffer = self.buffer(id)?;
        let base = Some((id, buffer.version()));
        Ok(Snapshot::new(path.into(), buffer.text().clone(), base))
    }
}
