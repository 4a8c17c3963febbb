//! Creates, renames and deletes files: first a question, then a request.

use std::collections::BTreeMap;

use apex_sdk::questions::{self, Question};
use apex_sdk::{
    Call, Error, Event, OverlayEvent, Progress, RequestEvent, Response, Result, desk, directories,
    files, overlays,
};

use crate::paths;
use crate::renaming::Renaming;

const DIRECTORY: u32 = 2;
const WAY_BACK: &str = "To get it back, choose History and then Timeline in the menu.";

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Kind {
    Create,
    Rename,
    Delete,
}

pub enum Outcome {
    Created { path: String, is_file: bool },
    Renamed { from: String, to: String },
    Deleted,
    Cancelled,
}

#[derive(Default)]
pub struct Operations {
    prompts: BTreeMap<u64, (Call, Kind, String)>,
    requests: BTreeMap<u64, (Call, Outcome)>,
    renamings: BTreeMap<u64, (Call, Renaming)>,
}

impl Operations {
    /// Starts an operation on a path. A new file goes into that directory, or beside that file.
    pub fn start(&mut self, kind: Kind, mut target: String, call: Call) -> Result<Progress> {
        let is_directory = files::kind(&target) == Ok(DIRECTORY);
        if kind != Kind::Create && call.project().is_ok_and(|root| root == target) {
            return Err(Error::failed(
                "this is the project's root; choose a file in it",
            ));
        }
        if kind == Kind::Create && !is_directory {
            target = paths::split(&target).0.into();
        }
        let (parent, name) = paths::split(&target);
        directories::check_writable(if kind == Kind::Create {
            &target
        } else {
            parent
        })?;
        let (title, text) = match kind {
            Kind::Delete if !call.arguments().is_empty() => {
                let message = "DeleteFile takes no name; run it in the file's window or row";
                return Err(Error::failed(message));
            }
            _ if !call.arguments().is_empty() => {
                return self.request(call.clone(), kind, &target, call.arguments());
            }
            Kind::Delete if !call.is_interactive() => {
                return Err(Error::failed(
                    "DeleteFile asks first, so it needs a UI; use rm",
                ));
            }
            _ if !call.is_interactive() => {
                let message = format!("the name is missing; use `{} NAME`", call.name());
                return Err(Error::failed(message));
            }
            Kind::Create => (format!("New file in {name}/ (or directory/)"), ""),
            Kind::Rename => (format!("Rename {name} to"), name),
            Kind::Delete if is_directory => {
                return self.ask_to_delete(call, &format!("all of {name}/"), &target);
            }
            Kind::Delete => return self.ask_to_delete(call, name, &target),
        };
        let prompt = overlays::prompt(call.call, &title, text)?;
        self.prompts.insert(prompt, (call, kind, target));
        Ok(Progress::Pending)
    }

    fn ask_to_delete(&mut self, call: Call, subject: &str, path: &str) -> Result<Progress> {
        let title = format!("Move {subject} to the trash?");
        let is_acme = desk::setting("preset").as_deref() == Some("acme");
        let prompt = if is_acme {
            overlays::prompt(call.call, &format!("{title} y/n"), "")?
        } else {
            let question = Question {
                title,
                detail: WAY_BACK.into(),
                choices: vec!["Move to the trash".into()],
            };
            questions::offer(call.call, &question)?
        };

        self.prompts
            .insert(prompt, (call, Kind::Delete, path.into()));
        Ok(Progress::Pending)
    }

    /// Takes any event, and returns the command that it ends, if any.
    pub fn handle(&mut self, event: &Event) -> Option<(Call, Result<Outcome>)> {
        match event {
            Event::Overlay(id, event) => {
                let (call, kind, target) = self.prompts.remove(id)?;
                let answer = match event {
                    OverlayEvent::Submitted(answer) => answer.trim(),
                    OverlayEvent::Picked(_) => "yes",
                    _ => return Some((call, Ok(Outcome::Cancelled))),
                };
                self.proceed(call, kind, &target, answer)
            }
            Event::Request(id, RequestEvent::Finished(result)) => {
                if let Some((call, renaming)) = self.renamings.remove(id) {
                    return self.advance(call, renaming, result.clone());
                }
                let (call, outcome) = self.requests.remove(id)?;
                Some((call, result.clone().map(|_| outcome)))
            }
            _ => None,
        }
    }

    /// Goes on after the user's answer. Returns the command if it has ended.
    fn proceed(
        &mut self,
        call: Call,
        kind: Kind,
        target: &str,
        answer: &str,
    ) -> Option<(Call, Result<Outcome>)> {
        match self.request(call.clone(), kind, target, answer) {
            Ok(Progress::Pending) => None,
            result => Some((call, result.map(|_| Outcome::Cancelled))),
        }
    }

    fn advance(
        &mut self,
        call: Call,
        mut renaming: Renaming,
        result: Result<Response>,
    ) -> Option<(Call, Result<Outcome>)> {
        match renaming.advance(&call, result) {
            Ok(Some(request)) => {
                self.renamings.insert(request, (call, renaming));
                None
            }
            ended => {
                let Renaming { from, to, .. } = renaming;
                Some((call, ended.map(|_| Outcome::Renamed { from, to })))
            }
        }
    }

    /// Makes the request that an answer calls for, if any.
    fn request(&mut self, call: Call, kind: Kind, target: &str, answer: &str) -> Result<Progress> {
        let (parent, name) = paths::split(target);
        let typed = paths::expand_home(answer);
        let (id, outcome) = match kind {
            Kind::Delete if !matches!(&*answer.to_lowercase(), "y" | "yes") => {
                return Ok(Progress::Done);
            }
            Kind::Delete => (directories::trash(target)?, Outcome::Deleted),
            _ if answer.is_empty() => return Ok(Progress::Done),
            Kind::Create => {
                let path = paths::resolve(target, &typed)?;
                let is_file = !typed.ends_with('/');
                let id = match is_file {
                    true => files::create(&path, "")?,
                    false => directories::create_directory(&path)?,
                };
                (id, Outcome::Created { path, is_file })
            }
            Kind::Rename if answer == name.trim() => return Ok(Progress::Done),
            Kind::Rename => {
                let (from, mut to) = (target.to_owned(), paths::resolve(parent, &typed)?);
                if typed.ends_with('/') {
                    to = format!("{to}/{name}");
                }
                let (renaming, id) = Renaming::start(from, to)?;
                self.renamings.insert(id, (call, renaming));
                return Ok(Progress::Pending);
            }
        };
        self.requests.insert(id, (call, outcome));
        Ok(Progress::Pending)
    }
}
