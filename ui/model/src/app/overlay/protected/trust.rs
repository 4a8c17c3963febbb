//! Asks for consent, such as to trust a project, to run text from a file or to save through `sudo`,
//! and then continues the command that needed it.
//!
//! A yes can let the project run code as the user, so it must not be given by accident:
//!
//! 1. A question that a tool raises never takes the keyboard: any other input closes it and has its
//!    usual effect. One about the user's own command ignores stray keys as a field does, because a
//!    `y` or an Enter would replace the selection.
//! 2. The answers are not keys that type, and count only after the question has been visible. As in
//!    any other question, Down and Enter say yes to one about the user's own command.
//! 3. They are read where input enters the UI, which held keys and macros do not pass again.

use std::collections::BTreeSet;

use apex_commands::exec::Invocation;
use apex_commands::exec::SudoSave;
use apex_replica::ids::{BufferId, Millis, RequestId};
use apex_replica::model::access::{Access, AccessKind};
use apex_replica::model::records::{ACCESS_QUESTION, FILES_QUESTION, TRUST_QUESTION};
use apex_replica::protocol::request::{DaemonRequest, Request};
use apex_replica::protocol::trust::Action;
use apex_replica::text::name::{one_line, quote};

use crate::app::failure::{Result, miss};
use crate::app::intent::Intent;
use crate::app::overlay::REACTION_MS;
use crate::app::overlay::canvas::Canvas;
use crate::app::part::Reply;
use crate::app::terminal;
use crate::app::tools::questions;
use crate::app::workspace::Workspace;
use crate::input::Input;
use crate::input::key::{Code, Key};
use crate::view::floating::question::{self, Contents};

const YES: &str = "Alt-Shift-Y";
const NO: &str = "Alt-Shift-N";
/// The menu's key. Its `Y` also says yes, for a terminal that does not send Alt.
const MENU: &str = "Ctrl-K";
const EITHER_YES: &str = "yes (or Ctrl-K Y)";
/// The pause in input after which a question appears that no command is waiting for. It is longer
/// than the delay before a key repeats.
const PAUSE_MS: u64 = 1000;
/// A narrower screen needs the room for the keys.
const TITLE_SCREEN_WIDTH_MIN: u16 = 72;
const MENU_SCREEN_WIDTH_MIN: u16 = 80;
/// The columns that a long subject leaves for the name of a tool, or for the danger.
const DETAIL_WIDTH: u16 = 30;

#[derive(Debug)]
pub(crate) struct Question {
    /// The root of the project, the host or folder, or the text to run.
    pub(crate) subject: String,
    pub(crate) need: Need,
    pub(crate) command: Option<Command>,
}

#[derive(Debug)]
pub(crate) enum Need {
    /// Trust in the project's code. The text names the tool and its program.
    Code(String),
    Files {
        tool: String,
        may_change: bool,
    },
    /// One more host or folder for a running tool.
    Access {
        tool: String,
        kind: AccessKind,
    },
    /// Consent to run text once, which is not stored. The text completes "it can".
    Consent(String),
    /// Consent to one save through `sudo`.
    Sudo,
    /// Consent to erase a path's history.
    Forget,
    /// Consent to edit a binary file.
    Binary(BufferId),
}

/// The subject of a stored answer.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Topic {
    Code { root: String },
    Files { tool: String, root: String },
    Access { tool: String, access: Access },
}

impl Topic {
    fn request(&self, action: Action) -> Request {
        match self {
            Self::Code { root } => DaemonRequest::set_trust(None, action, root.clone(), true)
                .request
                .into(),
            Self::Files { tool, root } => {
                DaemonRequest::set_trust(Some(tool.clone()), action, root.clone(), true)
                    .request
                    .into()
            }
            Self::Access { tool, access } => Request::Daemon(DaemonRequest::SetAccess(
                tool.clone(),
                access.clone(),
                action,
            )),
        }
    }

    fn confirmation(&self, is_yes: bool) -> String {
        let refusal = |arguments| format!("not allowed; run Trust {arguments} to change that");
        match self {
            Self::Code { root } if is_yes => format!("trusted {}", one_line(root)),
            Self::Code { .. } => "not trusted; `Trust` changes that".into(),
            Self::Files { tool, root } if is_yes => {
                format!("allowed {tool} to access the files in {}", one_line(root))
            }
            Self::Files { tool, .. } => refusal(format!("--files {}", quote(tool))),
            Self::Access { tool, access } if is_yes => {
                format!("allowed {tool} to {}", access.phrase())
            }
            Self::Access { tool, access } => refusal(access.arguments(tool)),
        }
    }
}

impl Question {
    pub(crate) fn before_running(line: String, danger: String, invocation: Invocation) -> Self {
        Self {
            subject: line.clone(),
            need: Need::Consent(danger),
            command: Some(Command {
                name: line,
                invocation,
            }),
        }
    }

    pub(crate) fn before_sudo(save: SudoSave) -> Self {
        Self {
            subject: one_line(&save.path).into(),
            need: Need::Sudo,
            command: Some(Command {
                name: "Put".into(),
                invocation: Invocation::SudoSave(save),
            }),
        }
    }

    pub(crate) fn before_forgetting(path: Option<String>) -> Self {
        Self {
            subject: one_line(path.as_deref().unwrap_or("Each secret file")).into(),
            need: Need::Forget,
            command: Some(Command {
                name: "History".into(),
                invocation: Invocation::Forget(path),
            }),
        }
    }

    pub(crate) fn before_editing(ws: &Workspace, id: BufferId) -> Self {
        Self {
            subject: ws.relative(ws.state().shown_name(id)),
            need: Need::Binary(id),
            command: None,
        }
    }

    /// Returns whether the user's own input has raised it.
    const fn is_expected(&self) -> bool {
        self.command.is_some() || matches!(self.need, Need::Binary(_))
    }

    /// Returns `None` if the answer is not stored.
    fn topic(&self) -> Option<Topic> {
        let subject = self.subject.clone();
        Some(match &self.need {
            Need::Code(_) => Topic::Code { root: subject },
            Need::Files { tool, .. } => Topic::Files {
                tool: tool.clone(),
                root: subject,
            },
            Need::Access { tool, kind } => Topic::Access {
                tool: tool.clone(),
                access: Access {
                    kind: *kind,
                    target: subject,
                },
            },
            Need::Consent(_) | Need::Sudo | Need::Forget | Need::Binary(_) => return None,
        })
    }

    /// Returns the title, its short form, and the line after the root.
    fn wording(&self) -> (&'static str, &'static str, String) {
        let waiting = self.command.as_ref().map(|command| &command.name);
        match &self.need {
            Need::Code(reason) => {
                let waiting = waiting.map(|name| format!("{name} is waiting: "));
                let waiting = waiting.unwrap_or_default();
                let detail = format!("{waiting}{reason}, which can run the project's code");
                ("Do you trust this project?", "Trust?", detail)
            }
            Need::Files { tool, may_change } => {
                let (title, verb) = match may_change {
                    true => ("Allow this tool to change files?", "change"),
                    false => ("Allow this tool to read files?", "read"),
                };
                let waiting = waiting.map(|name| format!("; {name} is waiting"));
                let waiting = waiting.unwrap_or_default();
                let detail = format!("{tool} wants to {verb} files in this project{waiting}");
                (title, "Allow?", detail)
            }
            Need::Access { tool, kind } => {
                let (title, action) = match kind {
                    AccessKind::Connect => ("Allow this tool to connect?", "connect to this host"),
                    AccessKind::Read => (
                        "Allow this tool to read files?",
                        "read everything in this folder",
                    ),
                    AccessKind::Change => (
                        "Allow this tool to change files?",
                        "change anything in this folder",
                    ),
                    AccessKind::Secret => ("Allow this tool to use a secret?", "use this file"),
                };
                (title, "Allow?", format!("{tool} wants to {action}"))
            }
            Need::Sudo => (
                "Save this file as root, with sudo?",
                "Use sudo?",
                "is read-only and was not saved".into(),
            ),
            Need::Forget => (
                "Erase this history for good?",
                "Forget?",
                "will lose all earlier versions".into(),
            ),
            Need::Binary(_) => (
                "Edit a binary file?",
                "Edit?",
                "is not text, and an edit can damage it".into(),
            ),
            Need::Consent(danger) => (
                "Run this text as a command?",
                "Run?",
                format!("can {danger}"),
            ),
        }
    }
}

/// Returns the questions that tools have published.
fn open_questions(ws: &Workspace) -> impl Iterator<Item = Question> {
    let meta = ws.state().meta();
    let code = TRUST_QUESTION.members(meta);
    let code = code.map(|(_, asked)| (asked.root.into(), Need::Code(asked.reason.into())));
    let files = FILES_QUESTION.members(meta).map(|((_, tool), asked)| {
        let tool = tool.into();
        let may_change = asked.may_change;
        (asked.root.into(), Need::Files { tool, may_change })
    });
    let access = ACCESS_QUESTION
        .members(meta)
        .map(|((_, tool), Access { kind, target })| {
            let tool = tool.into();
            (target, Need::Access { tool, kind })
        });
    code.chain(files)
        .chain(access)
        .map(|(subject, need)| Question {
            subject,
            need,
            command: None,
        })
}

/// A command to run again if the answer is yes.
#[derive(Debug)]
pub(crate) struct Command {
    pub(crate) name: String,
    pub(crate) invocation: Invocation,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum Stage {
    #[default]
    Hidden,
    /// It is visible, and can be answered from this time on.
    Appearing(Millis),
    Answerable,
    /// The user has pressed Down, so Enter says yes.
    Selected,
}

/// An answer that the daemon has yet to store.
#[derive(Debug)]
struct Sent {
    request: RequestId,
    action: Action,
    topic: Topic,
    command: Option<Command>,
}

#[derive(Debug, Default)]
pub(crate) struct TrustPrompt {
    question: Option<Question>,
    stage: Stage,
    sent: Option<Sent>,
    /// The question that the menu has replaced, and whether no other key has arrived since.
    behind_menu: Option<(Question, bool)>,
    /// Whether a key has done nothing since the question was asked.
    pub(super) has_ignored_key: bool,
    /// The text that the user has just agreed to run.
    approved: Option<Command>,
    /// The topics that the user has been asked about. Only a command asks again.
    asked: BTreeSet<Topic>,
    /// When the current pause in input is long enough.
    pause_end: Option<Millis>,
}

impl TrustPrompt {
    pub(crate) fn ask(&mut self, question: Question) {
        self.question = Some(question);
        self.has_ignored_key = false;
        self.stage = Stage::Hidden;
    }

    /// Shows a question again. This action has the keys of the answers, which would otherwise edit
    /// the file when they come too late.
    pub(crate) fn reopen(&mut self, ws: &mut Workspace) -> Result {
        self.asked.clear();
        self.pause_end = None;
        self.question = self.next_question(ws);
        match self.question {
            Some(_) => self.stage = Stage::Appearing(ws.now.after(PAUSE_MS)),
            None => return miss("no tool is asking for trust"),
        }
        Ok(())
    }

    fn next_question(&self, ws: &Workspace) -> Option<Question> {
        // Looking at a library is no reason to trust it. A command that needs that still asks.
        let is_relevant = |root: &str| !questions::is_library(ws, root);
        open_questions(ws).find(|question| {
            let is_new = question
                .topic()
                .is_some_and(|topic| !self.asked.contains(&topic));
            is_new
                && (matches!(question.need, Need::Access { .. }) || is_relevant(&question.subject))
        })
    }

    /// Picks up the tools' questions, and shows or hides the current one. With `is_busy`, an
    /// overlay has the keyboard or input is held.
    pub(crate) fn advance(&mut self, ws: &Workspace, is_busy: bool) {
        let is_obsolete = |question: &mut Question| {
            !question.is_expected()
                && open_questions(ws).all(|other| other.topic() != question.topic())
        };
        if self.question.take_if(is_obsolete).is_some() {
            self.stage = Stage::Hidden;
        }
        // The acme preset has a window for these.
        if self.question.is_none() && !ws.session.is_acme() {
            self.question = self.next_question(ws);
        }
        let Some(question) = &self.question else {
            return;
        };
        let has_appeared = self.stage != Stage::Hidden && ws.session.has_company();
        let is_welcome = question.is_expected()
            || self.pause_end.is_none_or(|end| end <= ws.now)
                && (ws.session.is_leading() || has_appeared)
                && ws.unseen_error().is_none()
                && !terminal::has_focus(ws);
        let can_be_answered =
            !ws.session.is_offline() || matches!(question.need, Need::Consent(_) | Need::Binary(_));
        self.stage = match self.stage {
            _ if is_busy || !is_welcome || !can_be_answered => Stage::Hidden,
            Stage::Hidden => Stage::Appearing(ws.now.after(REACTION_MS)),
            Stage::Appearing(until) if ws.now < until => self.stage,
            Stage::Selected => self.stage,
            Stage::Appearing(_) | Stage::Answerable => {
                self.asked.extend(question.topic());
                Stage::Answerable
            }
        };
    }

    /// Returns whether a command of the user's waits for the answer.
    pub(crate) fn has_command(&self) -> bool {
        self.question
            .as_ref()
            .is_some_and(|question| question.command.is_some())
    }

    /// Returns whether an input is a key that the question about the user's command has no use for.
    pub(super) fn is_stray(&self, input: &Input) -> bool {
        let is_own = match *input {
            Input::Key(key) => {
                let is_step = self.is_step_to_yes(input);
                is_step || key.code == Code::Esc || answer_of(key).is_some() || input.is_key(MENU)
            }
            _ => input.is_pointer(),
        };
        self.is_shown() && self.has_command() && !is_own
    }

    fn is_step_to_yes(&self, input: &Input) -> bool {
        match self.stage {
            Stage::Answerable => self.has_command() && input.is_key("Down"),
            Stage::Selected => input.is_key("Enter"),
            Stage::Hidden | Stage::Appearing(_) => false,
        }
    }

    /// Takes back a Down that Enter does not follow.
    pub(super) fn deselect_unless_enter(&mut self, input: &Input) {
        if self.stage == Stage::Selected && !input.is_key("Enter") {
            self.stage = Stage::Answerable;
        }
    }

    /// Sees each input as it arrives from the front end. Returns whether it is used up.
    pub(crate) fn on_arrival(&mut self, ws: &mut Workspace, input: &Input) -> bool {
        if self.is_step_to_yes(input) {
            if std::mem::replace(&mut self.stage, Stage::Selected) == Stage::Selected {
                self.stage = Stage::Answerable;
                self.answer(ws, Action::Trust);
            }
            return true;
        }

        let behind_menu = self.behind_menu.take().filter(|(_, is_new)| *is_new);
        self.behind_menu = behind_menu.map(|(question, _)| (question, false));
        if self.stage == Stage::Answerable && input.is_key(MENU) {
            self.behind_menu = self.question.take().map(|question| (question, true));
        }
        let is_visible = self.stage != Stage::Hidden;
        let is_used = match *input {
            Input::Key(key) if is_visible => {
                if let Some(action) = answer_of(key) {
                    self.answer(ws, action);
                    return true;
                }
                key.code == Code::Esc
            }
            Input::Mouse(mouse) => {
                let has_status_row = ws.geometry.options.has_status_row;
                is_visible
                    && !ws.geometry.is_browser
                    && mouse.is_press()
                    && question::covers(ws.geometry.size, has_status_row, mouse.y)
            }
            _ => false,
        };
        if is_used && let Some(question) = &self.question {
            self.asked.extend(question.topic());
        }
        self.dismiss(ws, input);
        is_used
    }

    /// Says yes to the question that the user has opened the menu on.
    pub(super) fn answer_from_menu(&mut self, ws: &mut Workspace) -> Result {
        let Some((question, _)) = self.behind_menu.take() else {
            return miss("there is no question to answer; you can still choose `Trust`");
        };
        self.question = Some(question);
        self.stage = Stage::Answerable;
        self.answer(ws, Action::Trust);
        Ok(())
    }

    fn answer(&mut self, ws: &mut Workspace, action: Action) {
        if self.stage != Stage::Answerable {
            // A key that is held down must not get through when it repeats.
            self.stage = Stage::Appearing(ws.now.after(PAUSE_MS));
            return;
        }
        self.stage = Stage::Hidden;
        let Some(question) = self.question.take() else {
            return;
        };
        let Some(topic) = question.topic() else {
            if action == Action::Trust {
                self.approved = question.command;
                if let Need::Binary(id) = question.need {
                    ws.binaries.allow(id);
                    ws.info("you can now edit this binary file");
                }
            }
            return;
        };
        self.sent = Some(Sent {
            request: ws.session.ask(topic.request(action)),
            action,
            topic,
            command: question.command,
        });
    }

    pub(crate) fn take_approved(&mut self) -> Option<Invocation> {
        self.approved.take().map(|command| command.invocation)
    }

    /// Closes the question, and drops the waiting command, because the user has moved on.
    pub(super) fn dismiss(&mut self, ws: &Workspace, input: &Input) {
        if input.is_pointer_motion() {
            return;
        }
        self.question = None;
        self.stage = Stage::Hidden;
        self.pause_end = Some(ws.now.after(PAUSE_MS));
        if let Some(sent) = &mut self.sent {
            sent.command = None;
        }
    }

    /// Returns the waiting command once the daemon has stored a yes.
    pub(crate) fn on_reply(
        &mut self,
        ws: &mut Workspace,
        request: RequestId,
        answer: &Reply,
    ) -> Option<Intent> {
        let sent = self.sent.take_if(|sent| sent.request == request)?;
        if let Err(error) = answer {
            ws.error(&error.message);
            return None;
        }
        let is_yes = sent.action == Action::Trust;
        ws.info(sent.topic.confirmation(is_yes));
        is_yes.then_some(Intent::Run(sent.command?.invocation))
    }

    pub(super) fn is_shown(&self) -> bool {
        self.stage != Stage::Hidden
    }

    pub(super) fn paint(&self, ws: &Workspace, canvas: &mut Canvas<'_, '_>) {
        let Some(asked) = &self.question else {
            return;
        };
        let (title, short_title, mut detail) = asked.wording();
        if self.has_ignored_key && asked.command.is_some() {
            detail = format!("(that key is not an answer) {detail}");
        }
        // A page wraps the words, and has buttons.
        let (is_page, width) = (ws.geometry.is_browser, ws.geometry.size.width);
        let has_menu = ws.geometry.options.has_status_row && width >= MENU_SCREEN_WIDTH_MIN;
        let yes = if has_menu && !is_page {
            EITHER_YES
        } else {
            "yes"
        };
        let answers: &[_] = match asked.need {
            Need::Consent(_) | Need::Sudo | Need::Forget | Need::Binary(_) => {
                &[(YES, yes), ("Esc", "no")]
            }
            Need::Code(_) | Need::Files { .. } | Need::Access { .. } => {
                &[(YES, yes), (NO, "no"), ("Esc", "later")]
            }
        };
        let contents = Contents {
            title: if is_page || width >= TITLE_SCREEN_WIDTH_MIN {
                title
            } else {
                short_title
            },
            answers: match self.stage {
                Stage::Answerable => answers,
                Stage::Selected => &[("Enter", "yes"), ("Esc", "cancel")],
                Stage::Hidden | Stage::Appearing(_) => &[],
            },
            subject: &asked.subject,
            detail: &detail,
            detail_width_min: match asked.need {
                Need::Code(_) => 0,
                Need::Files { .. }
                | Need::Access { .. }
                | Need::Consent(_)
                | Need::Sudo
                | Need::Forget
                | Need::Binary(_) => DETAIL_WIDTH.min(width / 2),
            },
        };
        canvas.question(&contents);
    }

    pub(super) fn deadline(&self, now: Millis) -> Option<Millis> {
        match self.stage {
            Stage::Hidden => self
                .pause_end
                .filter(|end| self.question.is_some() && now < *end),
            Stage::Appearing(until) => Some(until),
            Stage::Answerable | Stage::Selected => None,
        }
    }
}

fn answer_of(key: Key) -> Option<Action> {
    let mut answers = [(YES, Action::Trust), (NO, Action::Deny)].into_iter();
    let found = answers.find(|(name, _)| Key::parse(name) == Ok(key.canonical()));
    found.map(|(_, action)| action)
}
