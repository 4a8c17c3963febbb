//! Takes back an operation. The user first sees the plan, and can leave files out of it.

use alloc::format;
use alloc::string::String;
use alloc::vec;
use alloc::vec::Vec;
use core::fmt;

use apex_replica::ids::ViewId;
use apex_replica::model::panel::Check;
use apex_replica::model::table::TableRow;
use apex_replica::protocol::timeline::{
    Action, Approval, OnConflict, Operation, PlannedStep, Preview, Reversal, TakenBack,
    TimelineRequest,
};
use apex_replica::stored::history::{Period, Remark};
use apex_replica::text::name;

use super::panels::{SELECT, close_others};
use super::requests::{ask_timeline, counted};
use super::rows::{OPERATION, PLAN, TIMELINE};
use super::timeline::{self, Chosen};
use crate::exec::builtins::lists::{self, List, ShownRow};
use crate::exec::builtins::tools;
use crate::exec::context::Context;
use crate::exec::effect::Effect;
use crate::exec::error::{Error, Result};
use crate::exec::question::{Question, Step};

const APPROVE: &str = "History -approve";
const PLAN_KEYS: &[(&str, &str)] = &[("Space", SELECT), ("u", APPROVE)];
/// The most steps in the question, and in a message.
const ASKED_COUNT_MAX: usize = 200;
const TOLD_COUNT_MAX: usize = 20;
/// The row of git's state among an operation's files.
const REPOSITORY: &str = ".git";

/// The user's request. It is displayed as the arguments from which it is parsed.
#[derive(Clone)]
struct Order {
    /// `undo`, `undo!`, `back` or `finish`.
    verb: String,
    id: u64,
    /// That of the plan which the user has seen.
    digest: u64,
    directory: String,
    /// One file or directory, or else everything.
    path: Option<String>,
}

impl Order {
    fn parse(arguments: &str) -> Result<Self> {
        let mut words = name::split(arguments);
        let mut parse = || {
            Some(Self {
                verb: words.next()?,
                id: words.next()?.parse().ok()?,
                digest: words.next()?.parse().ok()?,
                directory: words.next()?,
                path: words.next(),
            })
        };
        parse().ok_or_else(|| Error::alert("there is no plan here; run `History undo` first"))
    }

    fn is_finish(&self) -> bool {
        self.verb == "finish"
    }

    /// Returns the request of someone who has not been asked.
    fn unasked(&self) -> Reversal {
        let mut reversal = Reversal::of(match self.verb.as_str() {
            "back" => Period::Since(self.id),
            "finish" => Period::Unfinished(self.id),
            _ => Period::Operations(vec![self.id]),
        });
        reversal.paths.extend(self.path.clone());
        if self.verb == "undo!" {
            reversal.on_conflict = OnConflict::Overwrite;
        }
        reversal
    }

    /// The plan shows what is in the way, so that stops nothing else.
    fn with(&self, approval: Approval) -> Reversal {
        let mut reversal = self.unasked();
        if reversal.on_conflict == OnConflict::Refuse {
            reversal.on_conflict = OnConflict::Skip;
        }
        Reversal {
            approval,
            ..reversal
        }
    }

    fn trial(&self) -> Reversal {
        Reversal {
            is_trial: true,
            ..self.with(Approval::Blanket)
        }
    }
}

impl fmt::Display for Order {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self {
            verb, id, digest, ..
        } = self;
        write!(
            f,
            "{verb} {id} {digest} {}",
            name::one_word(&self.directory)
        )?;
        let mut path = self.path.iter();
        path.try_for_each(|path| write!(f, " {}", name::one_word(path)))
    }
}

/// Runs `History undo`, `undo!`, `back` or `finish`, for an id or for the current row.
pub(super) fn begin(cx: &mut Context<'_>, view: ViewId, verb: &str, id: &str) -> Result {
    let (directory, id) = if id.is_empty() {
        timeline::chosen(cx, view).map(|row| (row.root, row.id))?
    } else {
        let invalid = |_| {
            Error::alert(format!(
                "History {verb} takes an id from `History timeline`"
            ))
        };
        (cx.task().directory.clone(), id.parse().map_err(invalid)?)
    };

    let order = Order {
        verb: verb.into(),
        id,
        digest: 0,
        directory,
        path: None,
    };
    let reversal = match can_ask(cx) {
        true => order.trial(),
        false => order.unasked(),
    };
    send(cx, view, order, reversal)
}

/// Takes back the current row of an operation's files. A file's row is its whole plan.
pub(super) fn begin_with_file(cx: &mut Context<'_>, view: ViewId) -> Result {
    let Chosen { root, id, path } = timeline::chosen(cx, view)?;
    let is_file = path != REPOSITORY && !path.ends_with('/');
    let order = Order {
        verb: "undo".into(),
        id,
        digest: 0,
        directory: root,
        path: Some(path),
    };

    let reversal = match can_ask(cx) && !is_file {
        true => order.trial(),
        false => order.unasked(),
    };
    send(cx, view, order, reversal)
}

pub(super) fn approve(cx: &mut Context<'_>, view: ViewId, order: &str) -> Result {
    let order = Order::parse(order)?;
    let reversal = order.with(Approval::Of(order.digest));
    send(cx, view, order, reversal)
}

/// Lists a plan with a check box for each file. A row's id is the order, a tab and the path.
pub(super) fn list_plan(cx: &mut Context<'_>, order: &str) -> Result {
    let mut order = Order::parse(order)?;
    let directory = order.directory.clone();
    let request = TimelineRequest::take_back(order.trial());

    ask_timeline(cx, &directory, request, move |cx, answer| {
        let TakenBack::Planned(plan) = answer else {
            return Err(Error::alert("the project has changed; take it back again"));
        };
        order.digest = plan.digest;

        let row = |step: PlannedStep| {
            let check = step.action.is_change().then_some(Check::On);
            let warning = if check.is_some() { "" } else { "[!] " };
            let cells = [
                [warning, &step.path].concat(),
                step.action.label().into(),
                step.detail,
            ];
            TableRow {
                check,
                ..TableRow::new(format!("{order}\t{}", step.path), cells)
            }
        };
        let rows = plan.steps.into_iter().map(row).collect();
        let name = format!("{}/{PLAN}", order.directory.trim_end_matches('/'));
        let list = List {
            activate: SELECT,
            follow: "",
            on_check: SELECT,
            keys: PLAN_KEYS,
            is_private: true,
            ..List::of_comparisons(name, rows)
        };
        timeline::open(cx, list, |cx, _| {
            cx.status("Space leaves a file out, and u takes back the checked ones");
            Ok(())
        })
    })
}

/// Carries out the checked rows of a plan.
pub(super) fn approve_checked(cx: &mut Context<'_>, view: ViewId) -> Result {
    let is_plan = lists::current(&cx.env, view).is_some_and(|(list, _)| list.ends_with(PLAN));
    let rows = lists::rows(&cx.env, view).filter(|_| is_plan);
    let rows = rows.unwrap_or_default();
    let first = rows.first().and_then(|row| row.id.split_once('\t'));
    let order = Order::parse(first.unwrap_or_default().0)?;
    if !rows.iter().any(ShownRow::is_checked) {
        return Err(Error::hint("every file is left out; Space checks one"));
    }

    let unchecked = rows.iter().filter(|row| row.check == Some(Check::Off));
    let spared = unchecked.filter_map(|row| Some(row.id.split_once('\t')?.1.into()));
    let reversal = Reversal {
        spared: spared.collect(),
        ..order.with(Approval::Of(order.digest))
    };
    send(cx, view, order, reversal)
}

fn can_ask(cx: &Context<'_>) -> bool {
    cx.env.has_ui() && !cx.is_script()
}

fn send(cx: &mut Context<'_>, view: ViewId, order: Order, reversal: Reversal) -> Result {
    let directory = order.directory.clone();
    let request = TimelineRequest::take_back(reversal);

    ask_timeline(cx, &directory, request, move |cx, answer| match answer {
        TakenBack::Done(done, plan) => {
            cx.join(move |cx| report(cx, &done, &plan));
            show_result(cx, view, &order)
        }
        TakenBack::Nothing => Err(nothing_left()),
        TakenBack::Planned(plan) | TakenBack::Unapproved(plan) if can_ask(cx) => {
            Err(ask(cx, view, order, &plan))
        }
        TakenBack::Planned(plan) | TakenBack::Unapproved(plan) => {
            capture(cx, &plan);
            Err(Error::alert(format!(
                "nothing was taken back, because {}, so the changes may be someone else's; use \
                 `apex history undo --yes`",
                plan.doubt.unwrap_or_default()
            )))
        }
        // The script would not learn of the result.
        TakenBack::Tool(tool, ..) if cx.is_script() => Err(Error::alert(format!(
            "{tool} takes this back; use `apex history undo` in a script"
        ))),
        TakenBack::Tool(tool, line, _) => {
            // The tool shows its result in its own windows.
            close_others(cx, "")?;
            tools::run_own(cx, &tool, ViewId::Top, None, line)
        }
    })
}

/// Shows a plan as a question. Returns the error with which the command ends meanwhile.
fn ask(cx: &mut Context<'_>, view: ViewId, mut order: Order, plan: &Preview) -> Error {
    if !plan.has_changes() {
        let obstacles = plan.steps.iter().filter(|step| step.action != Action::Keep);
        let lines = Vec::from_iter(obstacles.take(TOLD_COUNT_MAX).map(PlannedStep::line));
        return match lines.is_empty() {
            true => nothing_left(),
            false => Error::alert(format!("nothing can be taken back; {}", lines.join("; "))),
        };
    }

    let mut detail = plan.lines(ASKED_COUNT_MAX).join("\n");
    if let Some(doubt) = &plan.doubt {
        detail = format!("Some of this may be someone else's work, because {doubt}.\n\n{detail}");
    }
    let label = if order.is_finish() {
        "Finish"
    } else if plan.has(Action::Conflict) {
        "Take back the rest"
    } else {
        "Take back"
    };

    order.digest = plan.digest;
    cx.emit(Effect::Ask(Question {
        title: format!("{}?", plan.title),
        detail,
        is_literal: false,
        steps: vec![
            Step::built_in(label, view, format!("{APPROVE} {order}")),
            Step::built_in("Leave files out…", view, format!("History -plan {order}")),
        ],
    }));
    Error::hint("nothing has been changed")
}

fn nothing_left() -> Error {
    Error::hint("nothing is left to take back")
}

/// Shows the new row, if the user has come from a list.
fn show_result(cx: &mut Context<'_>, view: ViewId, order: &Order) -> Result {
    let Some((list, _)) = lists::current(&cx.env, view) else {
        return Ok(());
    };

    if order.path.is_some() && list.ends_with(OPERATION) {
        timeline::list_files(cx, view)
    } else if [TIMELINE, OPERATION, PLAN]
        .iter()
        .any(|end| list.ends_with(end))
    {
        timeline::list(cx)
    } else {
        Ok(())
    }
}

/// Gives a script the list that a user would have seen.
fn capture(cx: &mut Context<'_>, plan: &Preview) {
    plan.lines(usize::MAX)
        .iter()
        .for_each(|line| cx.capture(line));
}

fn report(cx: &mut Context<'_>, done: &Operation, plan: &Preview) -> Result {
    let count = usize::try_from(done.file_count).unwrap_or(usize::MAX);
    let mut parts = Remark::lines(&done.problems, "was not restored");
    parts.push(format!("{} ({})", done.summary, counted(count, "file")));
    parts.extend(Remark::lines(&done.kept, "was kept"));

    let message = parts.join("; ");
    if done.problems.is_empty() {
        cx.say(&message);
    }
    capture(cx, plan);
    match done.problems.is_empty() {
        true => Ok(()),
        false => Err(Error::alert(message)),
    }
}
