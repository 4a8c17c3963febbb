//! A question to the user, whoever asks it: what it says, and what each answer does.

use apex_commands::exec::{self, Invocation};
use apex_replica::ids::{AttachmentId, BufferId, ViewId};
use apex_replica::model::card::{PermissionRequest, Terms};
use apex_replica::protocol::channel::ToolQuestion;
use apex_replica::protocol::trust::Action;
use apex_replica::text::name::one_line;

use super::trust::{Need, TrustRequest};
use crate::app::tools;
use crate::app::workspace::Workspace;

#[derive(Debug)]
pub(crate) struct Question {
    /// The tool that has chosen the words, or `None` for apex.
    pub(super) asker: Option<String>,
    pub(super) title: String,
    pub(super) detail: String,
    /// The last one changes nothing, like Esc.
    pub(super) answers: Vec<Answer>,
    pub(super) source: Source,
}

#[derive(Debug)]
pub(super) struct Answer {
    pub(super) label: String,
    /// A tool's answers have none, because it could give them any meaning.
    pub(super) shortcut: Option<Shortcut>,
    pub(super) outcome: Outcome,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Shortcut {
    Yes,
    No,
}

#[derive(Debug)]
pub(super) enum Outcome {
    Run(Invocation),
    /// The tool that has asked gets the answer's index.
    TellTool,
    /// The daemon stores the answer to [`Source::Trust`].
    Store(Action),
    EditBinary(BufferId),
    Leave,
}

/// What has raised a question. It decides when the question ends by itself.
#[derive(Debug)]
pub(super) enum Source {
    /// Something that the user has done, which waits for nothing.
    User,
    /// A tool's command, which waits for the answer.
    Offer {
        tool: AttachmentId,
        id: u64,
        is_withdrawn: bool,
    },
    /// A tool's list of questions.
    Announced(AttachmentId, ToolQuestion),
    Trust(TrustRequest),
    /// A tool's request for permissions.
    Request {
        tool: String,
        terms: Terms,
    },
}

impl Source {
    /// Returns whether the question is gone once it is closed, instead of waiting for later.
    pub(super) const fn is_fleeting(&self) -> bool {
        match self {
            Self::User | Self::Offer { .. } => true,
            Self::Trust(request) => request.command.is_some(),
            Self::Announced(..) | Self::Request { .. } => false,
        }
    }
}

impl Answer {
    fn new(label: &str, outcome: Outcome) -> Self {
        Self {
            label: label.into(),
            shortcut: None,
            outcome,
        }
    }

    const fn on(mut self, shortcut: Shortcut) -> Self {
        self.shortcut = Some(shortcut);
        self
    }
}

impl Question {
    /// Creates a question of apex's own, and adds the way out to its answers.
    fn new(title: String, detail: String, mut answers: Vec<Answer>, source: Source) -> Self {
        let way_out = if source.is_fleeting() {
            "Cancel"
        } else {
            "Later"
        };
        answers.push(Answer::new(way_out, Outcome::Leave));
        Self {
            asker: None,
            title,
            detail,
            answers,
            source,
        }
    }

    pub(crate) fn of_command(ws: &Workspace, asked: exec::Question) -> Self {
        let mut answers = steps(asked.steps);
        if let [only] = &mut answers[..] {
            only.shortcut = Some(Shortcut::Yes);
        }

        let detail = if asked.is_literal {
            asked.detail
        } else {
            ws.relative(&asked.detail)
        };
        Self::new(ws.relative(&asked.title), detail, answers, Source::User)
    }

    /// Returns the next steps that a tool's command offers.
    pub(crate) fn of_offer(ws: &Workspace, tool: AttachmentId, asked: &ToolQuestion) -> Self {
        let source = Source::Offer {
            tool,
            id: asked.id,
            is_withdrawn: false,
        };
        Self::of_tool(ws, tool, asked, source)
    }

    pub(super) fn of_tool(
        ws: &Workspace,
        tool: AttachmentId,
        asked: &ToolQuestion,
        source: Source,
    ) -> Self {
        let answers = asked
            .choices
            .iter()
            .map(|label| Answer::new(label, Outcome::TellTool));
        Self {
            asker: Some(tools::name(ws, tool).into()),
            ..Self::new(
                asked.title.clone(),
                asked.detail.clone(),
                answers.collect(),
                source,
            )
        }
    }

    pub(super) fn of_request(ws: &Workspace, tool: &str, request: &PermissionRequest) -> Self {
        let asked = exec::question_about(tool, request, ws.command_view());
        let source = Source::Request {
            tool: tool.into(),
            terms: request.terms.clone(),
        };
        Self::new(asked.title, asked.detail, steps(asked.steps), source)
    }

    pub(crate) fn of_trust(request: TrustRequest) -> Self {
        let (title, reason) = request.wording();
        let mut detail = format!("{}\n\n{reason}.", one_line(&request.subject));
        if let Some(command) = &request.command {
            detail += &format!("\n{} is waiting.", command.name);
        }

        let [yes, no] = match request.need {
            Need::Code(_) => ["Trust", "Do not trust"],
            Need::Files { .. } | Need::Access { .. } => ["Allow", "Do not allow"],
        };
        let answers = vec![
            Answer::new(yes, Outcome::Store(Action::Trust)).on(Shortcut::Yes),
            Answer::new(no, Outcome::Store(Action::Deny)).on(Shortcut::No),
        ];
        Self::new(title.into(), detail, answers, Source::Trust(request))
    }

    pub(crate) fn before_editing(ws: &Workspace, binary: BufferId) -> Self {
        let name = ws.relative(ws.state().shown_name(binary));
        let edit = Answer::new("Edit it", Outcome::EditBinary(binary)).on(Shortcut::Yes);
        Self::new(
            "Edit a binary file?".into(),
            format!("{name} is not text, and an edit can damage it."),
            vec![edit],
            Source::User,
        )
    }

    pub(crate) fn about_earlier_edits(name: &str, view: ViewId) -> Self {
        Self {
            asker: None,
            title: "Keep the unsaved edits?".into(),
            detail: format!("{name} was edited before this program asked for it."),
            answers: vec![
                Answer::new(
                    "Reload from disk",
                    Outcome::Run(Invocation::Reload { view }),
                ),
                Answer::new("Keep them", Outcome::Leave).on(Shortcut::Yes),
            ],
            source: Source::User,
        }
    }

    /// Returns the index of the answer that has a shortcut.
    pub(super) fn answer_on(&self, shortcut: Shortcut) -> Option<usize> {
        self.answers
            .iter()
            .position(|answer| answer.shortcut == Some(shortcut))
    }
}

fn steps(steps: Vec<exec::Step>) -> Vec<Answer> {
    let answer = |step: exec::Step| Answer::new(&step.label, Outcome::Run(step.invocation));
    steps.into_iter().map(answer).collect()
}
