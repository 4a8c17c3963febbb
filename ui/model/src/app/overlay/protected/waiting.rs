//! The questions that nobody is looking at: which of them comes next, and which have ended.

use std::collections::BTreeSet;

use apex_replica::ids::AttachmentId;
use apex_replica::model::panel::Side;
use apex_replica::model::records::TOOL_CARD;
use apex_replica::protocol::channel::ToolQuestion;

use super::question::{Question, Source};
use super::trust::{Need, Topic, TrustRequest};
use crate::app::tools::{self, questions};
use crate::app::workspace::Workspace;
use crate::view::file_row::shortened;

type Asked = (AttachmentId, ToolQuestion);

#[derive(Debug, Default)]
pub(crate) struct Waiting {
    /// The tools' own questions. The next one is first.
    announced: Vec<Asked>,
    /// Those that this UI has answered, while their tools may still list them.
    answered: Vec<Asked>,
    /// The topics that the user has been shown. Only a command or a key shows one again.
    shown_topics: BTreeSet<Topic>,
    /// The tools whose requests the user has opened, the latest last.
    shown_requests: Vec<String>,
}

impl Waiting {
    /// Replaces a tool's questions.
    pub(crate) fn set(&mut self, tool: AttachmentId, questions: Vec<ToolQuestion>) {
        let is_current = |asked: &Asked| asked.0 != tool || questions.contains(&asked.1);
        self.announced.retain(is_current);
        self.answered.retain(is_current);

        for asked in questions.into_iter().map(|question| (tool, question)) {
            if !self.announced.contains(&asked) && !self.answered.contains(&asked) {
                self.announced.push(asked);
            }
        }
    }

    pub(super) fn withdraw(&mut self, is_gone: impl Fn(AttachmentId) -> bool) {
        self.announced.retain(|(tool, _)| !is_gone(*tool));
        self.answered.retain(|(tool, _)| !is_gone(*tool));
    }

    pub(super) fn note_answered(&mut self, asked: Asked) {
        self.announced.retain(|other| *other != asked);
        self.answered.push(asked);
    }

    pub(super) fn note_shown(&mut self, source: &Source) {
        if let Source::Trust(request) = source {
            self.shown_topics.insert(request.topic());
        }
    }

    pub(super) fn announcement(&self, ws: &Workspace) -> Option<String> {
        let (tool, question) = self.announced.first()?;
        let room = usize::from(ws.geometry.size.width / 3).max(8);
        let title = shortened(&question.title, room);
        let more = match self.announced.len() - 1 {
            0 => String::new(),
            count => format!(" and {count} more"),
        };
        Some(format!("{} asks: {title}{more}", tools::name(ws, *tool)))
    }

    /// Returns the next of the tools' own questions. If the user leaves it, the others come first.
    pub(super) fn next_announced(&mut self, ws: &Workspace) -> Option<Question> {
        let (tool, asked) = self.announced.first()?;
        let question = Question::of_tool(ws, *tool, asked, Source::Announced(*tool, asked.clone()));
        self.announced.rotate_left(1);
        Some(question)
    }

    /// Returns the next request for permissions, likewise.
    pub(super) fn next_request(&mut self, ws: &Workspace) -> Option<Question> {
        let (tool, request) = questions::requests(ws).min_by_key(|(tool, _)| {
            let last_shown = self.shown_requests.iter().position(|shown| shown == tool);
            (questions::is_optional_tool(tool), last_shown)
        })?;

        self.shown_requests.retain(|shown| shown != tool);
        self.shown_requests.push(tool.into());
        Some(Question::of_request(ws, tool, &request))
    }

    /// Returns a request for trust to show unasked.
    ///
    /// That happens only once. On the first screen, the key that opens a file would dismiss the
    /// question just before the file needs it.
    pub(super) fn next_unseen(&self, ws: &Workspace) -> Option<TrustRequest> {
        TrustRequest::all(ws).find(|request| {
            let is_early = matches!(request.need, Need::Code(_)) && !has_begun_work(ws);
            !is_early && !self.shown_topics.contains(&request.topic()) && request.is_relevant(ws)
        })
    }

    /// Returns the first request for trust, and lets the others be shown again after it.
    pub(super) fn first_trust(&mut self, ws: &Workspace) -> Option<Question> {
        self.shown_topics.clear();
        let first = TrustRequest::all(ws).find(|request| request.is_relevant(ws));
        first.map(Question::of_trust)
    }

    /// Returns whether a question has been answered elsewhere, or withdrawn.
    pub(super) fn has_ended(&self, ws: &Workspace, source: &Source) -> bool {
        match source {
            Source::User => false,
            Source::Offer { is_withdrawn, .. } => *is_withdrawn,
            Source::Announced(tool, asked) => !self
                .announced
                .iter()
                .any(|other| (other.0, &other.1) == (*tool, asked)),
            Source::Trust(request) => {
                let topic = request.topic();
                request.command.is_none() && TrustRequest::all(ws).all(|open| open.topic() != topic)
            }
            Source::Request { tool, terms } => {
                let card = TOOL_CARD.at(tool).get(ws.state().meta());
                card.and_then(|card| card.request)
                    .is_none_or(|request| request.terms != *terms)
            }
        }
    }
}

/// Returns whether the user has opened a file, or has run a tool that reports at the bottom, as
/// tests do. This must not depend on the project being known, because a question can arrive sooner.
fn has_begun_work(ws: &Workspace) -> bool {
    let panes = &ws.geometry.panes;
    let has_no_file = panes.shown.has_first_screen || panes.only_listing(ws.state()).is_some();
    let has_results = panes.shown.docks.at(Side::Bottom).next().is_some();
    !ws.geometry.options.has_status_row || !has_no_file || has_results
}
