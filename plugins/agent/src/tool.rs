//! The command, and the routing of events.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::rc::Rc;

use apex_sdk::tasks::Task;
use apex_sdk::{
    Call, CompletionRequest, Error, Event, Progress, Result, Span, Tool, comparisons, overlays,
    positions, proposals, session,
};

use crate::context::Attachment;
use crate::conversation::Conversation;
use crate::review::{self, DIFF_SUFFIX, LIST_SUFFIX, Reversal};
use crate::transcript::{SUFFIX, Voice};
use crate::turns::Turn;
use crate::{completions, permission};

const USAGE: &str = "use Agent alone, or with ask TEXT, add [FILE], drop, cancel, stop, hide, \
    new [NAME], choose, history, mode, model, options, output, login, review [TURN] \
    or revert [TURN] FILE|all";

#[derive(Default)]
pub struct Agent {
    /// By project root.
    conversations: BTreeMap<String, Conversation>,
    /// They run in order, so that the comparison ends up with the current row.
    views: VecDeque<(Call, View)>,
    viewing: Task<()>,
}

/// A command that changes only what a review shows.
enum View {
    List(String, Option<u64>),
    File {
        turn: Turn,
        path: String,
        takes_focus: bool,
    },
    Close(String),
}

impl Tool for Agent {
    const FOLLOW: &[&str] = &["buffer:*/+Agent"];
    const COMMANDS: &[(&str, &str)] = &[
        ("Agent", "talk to a coding agent, or review its changes"),
        ("AgentRequest", "compare the edit that an agent asks for"),
        ("AgentRow", "expand a tool call, or go to its file"),
    ];

    fn start(&mut self) -> Result {
        overlays::provide_completions()?;
        let buffers = session::buffers();
        let own = buffers.iter().filter(|it| !it.is_file());
        for root in BTreeSet::from_iter(own.filter_map(|it| root_of(&it.name))) {
            self.conversation(root).resume()?;
        }
        Ok(())
    }

    fn command(&mut self, call: Call) -> Result<Progress> {
        if call.name() == "AgentRequest" {
            return self.compare_request(&call).map(|()| Progress::Done);
        }
        let window = window_name(&call);
        let root = root_of(&window).map_or_else(|| call.project(), |it| Ok(it.into()))?;
        let (verb, rest) = first_word(call.arguments());
        let view = match (verb, rest) {
            _ if call.name() == "AgentRow" => {
                return self.activate(&root, &call).map(|()| Progress::Done);
            }
            ("mode" | "model" | "options" | "history", _) | ("choose", "") => {
                self.conversation(&root).choose(call.clone(), verb, rest);
                return Ok(Progress::Pending);
            }
            ("review", "") => View::List(root, None),
            ("review", _) => View::List(root, Some(rest.parse().or(Err(Error::failed(USAGE)))?)),
            ("done", "") => View::Close(root),
            ("row" | "diff", "") => match review::chosen_file(&root, &call) {
                Some((turn, path)) => View::File {
                    turn,
                    path,
                    takes_focus: verb == "diff",
                },
                None => return Ok(Progress::Done),
            },
            ("revert" | "revert!", _) => {
                let what = reversal(&root, &call)?;
                self.conversation(&root).revert(call, what)?;
                return Ok(Progress::Pending);
            }
            _ => return self.converse(&root, &call).map(|()| Progress::Done),
        };
        self.views.push_back((call, view));
        Ok(Progress::Pending)
    }

    fn event(&mut self, event: Event) -> Result {
        if let Event::ConsoleInput { name, text } = &event
            && let Some(root) = root_of(name)
            && !text.trim().is_empty()
        {
            self.conversation(root).send(text);
        }
        if let Event::CompletionRequested(request) = &event {
            let items = self.complete(request).unwrap_or_default();
            // The user may have typed on.
            overlays::complete(request.id, &items, false).ok();
        }
        let event = Rc::new(event);
        self.conversations
            .values_mut()
            .for_each(|it| it.handle(&event));
        self.viewing.handle(&event);
        Ok(())
    }

    fn flush(&mut self) -> Result {
        while !self.viewing.is_running()
            && let Some((call, view)) = self.views.pop_front()
        {
            self.viewing.start(show(call, view));
        }
        let results = Vec::from_iter(self.conversations.values_mut().map(Conversation::flush));
        results.into_iter().collect()
    }
}

impl Agent {
    fn conversation(&mut self, root: &str) -> &mut Conversation {
        let entry = self.conversations.entry(root.into());
        entry.or_insert_with(|| Conversation::new(root))
    }

    /// Takes the id of the question that the user has opened.
    fn compare_request(&self, call: &Call) -> Result {
        for (root, conversation) in &self.conversations {
            let Some(agent) = conversation.dialogue.agent() else {
                continue;
            };
            let all = &mut agent.borrow_mut().permissions;
            let id = call.arguments().parse();
            if let Some(asked) = all.iter_mut().find(|it| id == Ok(it.question.id())) {
                return asked.compare(root, call);
            }
        }
        Ok(())
    }

    fn activate(&mut self, root: &str, call: &Call) -> Result {
        let body = call.body()?;
        let at = call.body_selection.q0.min(body.length);
        let line = positions::to_line_column(body.id, at, 0)?.line as usize;
        match self.conversation(root).transcript().activate(line) {
            Some(location) => {
                let place = runners::disk::join(root, &location);
                proposals::jump(&place, proposals::JumpOptions::EXISTING).map(drop)
            }
            None => Ok(()),
        }
    }

    fn complete(&self, request: &CompletionRequest) -> Option<Vec<overlays::Completion>> {
        let field = session::buffer(request.buffer)
            .ok()
            .filter(|it| !it.is_file())?;
        let root = root_of(&field.name)?;
        let before = field.read(Span::from(0..request.position as usize)).ok()?;
        let agent = self.conversations.get(root)?.dialogue.agent();
        let commands = agent.map(|it| it.borrow().updates.commands.clone());
        Some(completions::offer(
            root,
            &before,
            &commands.unwrap_or_default(),
        ))
    }

    fn converse(&mut self, root: &str, call: &Call) -> Result {
        let conversation = self.conversation(root);
        let focus = Some(call).filter(|it| it.is_interactive());
        match first_word(call.arguments()) {
            ("", _) => {
                // The keys that follow are for the field, so it opens even if attaching fails.
                conversation.show(focus)?;
                if focus.is_some() {
                    conversation.connect();
                }
                if !call.body_selection.is_empty() && call.body().is_ok_and(|it| it.is_file()) {
                    let added = Attachment::of_window(call)
                        .and_then(|it| it.add_to(&mut conversation.attachments));
                    if let Err(error) = added {
                        conversation
                            .transcript()
                            .line(Voice::Problem, &error.message);
                    }
                }
            }
            ("add", path) => {
                let attachment = match path {
                    "" if root_of(&window_name(call)).is_some()
                        && call.body_selection.is_empty() =>
                    {
                        return Err(Error::failed("name a file, or run this in its window"));
                    }
                    "" => Attachment::of_window(call)?,
                    _ if path.starts_with('/') => Attachment::of_file(path.into())?,
                    _ => Attachment::of_file(format!("{root}/{}", relative(root, path)))?,
                };
                attachment.add_to(&mut conversation.attachments)?;
                conversation.show(None)?;
            }
            ("ask", message) if !message.is_empty() => {
                conversation.show(None)?;
                conversation.send(message);
            }
            ("new", name) => conversation.restart(Some(name).filter(|it| !it.is_empty()), focus)?,
            ("login", "") => {
                conversation.show(None)?;
                conversation.log_in();
            }
            ("output", "") => conversation.transcript().toggle_all(),
            ("drop", "") => conversation.attachments.clear(),
            ("cancel", "") => conversation.cancel(),
            ("stop", "") => conversation.stop(),
            ("hide", "") => conversation.transcript().hide()?,
            _ => return Err(Error::failed(USAGE)),
        }
        Ok(())
    }
}

async fn show(call: Call, view: View) {
    call.finish(match view {
        View::List(root, number) => review::open(&root, number, &call).await,
        View::File {
            turn,
            path,
            takes_focus,
        } => review::compare(&turn, &path, &call, takes_focus).await,
        View::Close(root) => review::close(&root),
    });
}

fn reversal(root: &str, call: &Call) -> Result<Reversal> {
    let (verb, mut file) = first_word(call.arguments());
    let window = window_name(call);
    let is_in_review = window.ends_with(LIST_SUFFIX) || window.ends_with(DIFF_SUFFIX);
    let mut number = None;
    if let (word, rest) = first_word(file)
        && let Ok(given) = word.parse()
        && !rest.is_empty()
    {
        number = Some(given);
        file = rest;
    } else if is_in_review {
        let closed = || Error::failed("the list of this turn is closed; run `Agent review` again");
        number = Some(review::shown_turn(root).ok_or_else(closed)?.number);
    }
    let path = match file {
        "all" => None,
        "" => {
            let missing = || {
                Error::failed(
                    "no file is chosen; choose one in `Agent review`, or add a name or `all`",
                )
            };
            let (turn, path) = review::chosen_file(root, call).ok_or_else(missing)?;
            number = Some(turn.number);
            Some(path)
        }
        _ => Some(relative(root, file).into()),
    };
    Ok(Reversal {
        number,
        path,
        is_forced: verb.ends_with('!'),
    })
}

/// Returns the name of the comparison or the buffer in which a command ran.
fn window_name(call: &Call) -> String {
    if let Some(place) = comparisons::place_of(call.call) {
        return place.name;
    }
    let name = call.body().map(|it| it.name).unwrap_or_default();
    // The read-only sides of a comparison are numbered.
    name.trim_end_matches(|it: char| it.is_ascii_digit()).into()
}

/// Returns the project of one of the tool's windows.
fn root_of(name: &str) -> Option<&str> {
    let name = name.trim_end_matches(".input");
    [SUFFIX, LIST_SUFFIX, DIFF_SUFFIX, permission::SUFFIX]
        .iter()
        .find_map(|it| name.strip_suffix(it))
}

fn relative<'a>(root: &str, path: &'a str) -> &'a str {
    let inside = path.strip_prefix(root).and_then(|it| it.strip_prefix('/'));
    inside.unwrap_or(path).trim_start_matches("./")
}

fn first_word(text: &str) -> (&str, &str) {
    let (word, rest) = text.split_once(char::is_whitespace).unwrap_or((text, ""));
    (word, rest.trim_start())
}
