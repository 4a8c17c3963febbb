//! Makes each upload an operation in its project's timeline.

use std::path::Path;

use apex_client::path::name_of;
use apex_replica::protocol::Answer;
use apex_replica::protocol::request::{FileRequest, Request};
use apex_replica::protocol::timeline::{Plan, SnapshotSummary, TimelineRequest};
use apex_replica::protocol::typed::Typed;
use apex_sys::project;

use crate::ask::{Asker, Context, Missing};
use crate::error::CliError;
use crate::follow::Following;

pub(super) struct Recording<'a> {
    context: &'a Context,
    following: Option<Following>,
    /// The project and the id of the running operation.
    running: Option<(String, u64)>,
}

impl<'a> Recording<'a> {
    pub(super) const fn new(context: &'a Context) -> Self {
        Self {
            context,
            following: None,
            running: None,
        }
    }

    /// Returns why the file at a path could not be had back afterwards, if so.
    pub(super) async fn begin(&mut self, path: &Path) -> Option<String> {
        self.end().await;
        let path = project::resolve(path);
        let directory = path.parent().unwrap_or(&path);
        // The directories that the upload creates are part of it.
        let existing = directory
            .ancestors()
            .find(|it| it.is_dir())
            .unwrap_or(directory);
        let root = project::root(existing).unwrap_or(existing);
        let name = name_of(path.strip_prefix(root).unwrap_or(&path));
        let Typed { request, codec } = TimelineRequest::begin(Plan {
            summary: format!("upload {name}"),
            paths: vec![name],
            is_confined: true,
            ..Plan::default()
        });
        let answer = self.ask(name_of(root), request).await;
        match answer.and_then(|answer| codec.decode(&answer).map_err(CliError::Answer)) {
            Ok(SnapshotSummary {
                id, mut skipped, ..
            }) => {
                self.running = Some((name_of(root), id));
                skipped.pop().map(|(_, why)| why)
            }
            Err(error) => Some(error.to_string()),
        }
    }

    /// If this fails, the next snapshot ends the operation.
    pub(super) async fn end(&mut self) {
        if let Some((root, id)) = self.running.take() {
            let (summary, note) = Default::default();
            self.ask(root, TimelineRequest::End { id, summary, note })
                .await
                .ok();
        }
    }

    async fn ask(&mut self, root: String, request: TimelineRequest) -> Result<Answer, CliError> {
        let mut following = match self.following.take() {
            Some(following) => following,
            None => {
                let mut asker = Asker::connect(self.context, Missing::Fail).await?;
                asker.check_session(self.context).await?;
                Following::join(asker, self.context, "upload").await?
            }
        };
        let request = Request::File(FileRequest::Timeline(root, request));
        let answer = following.ask("the history request", request).await?;
        self.following = Some(following);
        Ok(answer)
    }
}
