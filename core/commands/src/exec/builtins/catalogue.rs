//! `Tools`: lists the installed tools and those of the catalogues, and manages them.
//!
//! A row's id is its tool's name. Enter or a click on a row only offers choices.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use apex_replica::ids::ViewId;
use apex_replica::model::card::GrantAnswer;
use apex_replica::model::table::TableRow;
use apex_replica::protocol::ToolOrder;
use apex_replica::protocol::catalogue::{CatalogueRequest, ListedTool, Listing, ToolState};
use apex_replica::protocol::request::DaemonRequest;
use apex_replica::settings::BufferSettings;

use super::lists::{self, List};
use super::tool_requests;
use crate::exec::call::Call;
use crate::exec::context::{Context, Purpose, Then};
use crate::exec::effect::Effect;
use crate::exec::error::{Error, Result};
use crate::exec::invocation::{Invocation, Permit};
use crate::exec::question::{Question, Step};

pub(super) const LIST: &str = "+Tools";
const ROWS_MAX: u16 = 16;
/// Starts the id of a row that says why the list is incomplete. No file's name contains it.
const PROBLEM: char = '/';

pub(crate) fn tools(cx: &mut Context<'_>, call: &Call) -> Result {
    cx.env.require_lead()?;
    let (verb, name) = call
        .argument
        .split_once(' ')
        .unwrap_or((&call.argument, ""));
    let name = String::from(name.trim());

    if verb == "-row" {
        return offer_steps(cx, call.view);
    }
    if verb == "-offer" {
        return offer_for_language(cx, call.view);
    }
    if !verb.starts_with('-') {
        return list(cx, call.argument.clone(), None, |cx| {
            cx.status("Enter shows a tool's permissions, and installs or manages it");
            Ok(())
        });
    }
    if name.is_empty() {
        return Err(usage());
    }

    match verb {
        "-install" | "-update" => install(cx, name),
        "-enable" => tool_requests::ask(cx, name),
        // A denial alone would leave the required permissions of a partial grant.
        "-disable" => send(cx, ToolOrder::Revoke(name.clone()), |cx| {
            send(cx, ToolOrder::Deny(name.clone()), |cx| {
                show_result(cx, name, "disabled")
            })
        }),
        "-remove" => send(cx, ToolOrder::Remove(name.clone()), |cx| {
            show_result(cx, name, "removed")
        }),
        _ => Err(usage()),
    }
}

fn usage() -> Error {
    Error::alert(
        "usage: Tools [WORD...], Tools -offer, or \
         Tools -install|-update|-enable|-disable|-remove NAME",
    )
}

/// Fetches a tool, which does not run until its request is granted.
fn install(cx: &mut Context<'_>, name: String) -> Result {
    let request = CatalogueRequest::install(name.clone());
    cx.ask_typed(Purpose::Query, request, |cx, ()| {
        list(cx, String::new(), Some(name.clone()), |cx| {
            tool_requests::ask(cx, name)
        })
    })
}

/// Lists the tools with some words. `changed` is the tool that the user has just acted on.
pub(super) fn list(
    cx: &mut Context<'_>,
    words: String,
    changed: Option<String>,
    then: impl Then,
) -> Result {
    let source = format!("Tools {words}");
    cx.ask_typed(
        Purpose::Query,
        CatalogueRequest::search(words),
        move |cx, listing| {
            let rows = rows(&listing);
            if rows.is_empty() {
                return Err(Error::hint("no tool matches; `Tools` alone lists all"));
            }

            // After a change to one tool, a script has not asked for the list.
            let is_wanted = changed.is_none();
            if is_wanted {
                lists::capture(cx, &rows);
            }
            if cx.is_script() {
                if is_wanted && !listing.problems.is_empty() {
                    return Err(Error::alert(
                        "the list of tools is incomplete; its rows that start with ! say why",
                    ));
                }
                return then(cx);
            }

            let list = List {
                name: LIST.into(),
                size: u16::try_from(rows.len()).unwrap_or(ROWS_MAX).min(ROWS_MAX),
                current: changed,
                rows,
                activate: "Tools -row",
                source,
                // A catalogue's address is not for tools or viewers.
                is_private: true,
                ..List::default()
            };
            lists::open(cx, list, |cx, view| {
                cx.focus(view, lists::ROWS_MAX)?;
                then(cx)
            })
        },
    )
}

fn rows(listing: &Listing) -> Vec<TableRow> {
    let problems = listing.problems.iter().enumerate();
    let problems = problems
        .map(|(index, text)| TableRow::new(format!("{PROBLEM}{index}"), [format!("! {text}")]));

    let tools = listing.tools.iter().map(|tool| {
        let cells = [
            tool.name.clone(),
            format!("{:9}", tool.label()),
            tool.summary.clone(),
        ];
        TableRow::new(tool.name.clone(), cells)
    });
    problems.chain(tools).collect()
}

/// Shows the details of the current row's tool as they are now, with what can be done about it.
fn offer_steps(cx: &mut Context<'_>, view: ViewId) -> Result {
    let row = lists::current(&cx.env, view).filter(|(list, _)| list == LIST);
    let (_, id) = row.ok_or_else(usage)?;

    // The next keys are meant for the question.
    cx.task().moves_focus = true;
    cx.ask_typed(
        Purpose::Query,
        CatalogueRequest::search(String::new()),
        move |cx, listing| {
            let question = if id.starts_with(PROBLEM) {
                Question {
                    title: "The list of tools is incomplete".into(),
                    detail: listing.problems.join("\n\n"),
                    is_literal: true,
                    steps: Vec::new(),
                }
            } else {
                let tool = listing.tools.iter().find(|tool| tool.name == id);
                let tool =
                    tool.ok_or_else(|| Error::hint("that tool is gone; `Tools` lists the others"))?;
                question_about(tool, view)
            };
            cx.emit(Effect::Ask(question));
            Ok(())
        },
    )
}

/// Asks about the package for the language of a window, or of the nearest one that it is like.
fn offer_for_language(cx: &mut Context<'_>, view: ViewId) -> Result {
    let body = view.window().map_or(view, ViewId::Body);
    let settings = BufferSettings::new(cx.env.state(), cx.env.buffer(body)?.1);
    let language = settings.language();
    let language = language
        .ok_or_else(|| Error::hint("this window has no language; `Tools` lists all packages"))?;
    let lineage = Vec::from_iter(settings.languages().lineage(language).map(String::from));

    // The next keys are meant for the question.
    cx.task().moves_focus = true;
    cx.ask_typed(
        Purpose::Query,
        CatalogueRequest::search(String::new()),
        move |cx, listing| {
            // One that is not in use yet may have what the others lack, such as a server.
            let for_language = |name| {
                let all = listing
                    .tools
                    .iter()
                    .filter(|it| it.languages.contains(name));
                all.min_by_key(|it| it.state == ToolState::Enabled)
            };
            let Some(tool) = lineage.iter().find_map(for_language) else {
                let language = &lineage[0];
                return Err(Error::hint(format!(
                    "no catalogue has a package for {language}; see `Help packages`"
                )));
            };

            if cx.is_script() {
                cx.say(&format!(
                    "`apex tool install {}` installs the package",
                    tool.name
                ));
            } else {
                cx.emit(Effect::Ask(question_about(tool, view)));
            }
            Ok(())
        },
    )
}

fn question_about(tool: &ListedTool, view: ViewId) -> Question {
    Question {
        title: tool.name.clone(),
        detail: tool.details().join("\n"),
        is_literal: true,
        steps: steps(tool, view),
    }
}

fn steps(tool: &ListedTool, view: ViewId) -> Vec<Step> {
    let command = |label: &str| {
        let line = format!("Tools -{} {}", label.to_lowercase(), tool.name);
        Step::built_in(label, view, line)
    };

    let mut steps = Vec::new();
    if tool.state == ToolState::Available {
        steps.extend(granting_steps(tool, "Install", view));
    }
    if tool.update.is_some() {
        steps.push(command("Update"));
    }
    if matches!(tool.state, ToolState::Waiting | ToolState::Disabled) {
        steps.extend(granting_steps(tool, "Enable", view));
    }
    if matches!(tool.state, ToolState::Waiting | ToolState::Enabled) {
        steps.push(command("Disable"));
    }
    if tool.is_removable {
        steps.push(command("Remove"));
    }
    steps
}

/// Returns the steps that let a tool run with the permissions in its details.
fn granting_steps(tool: &ListedTool, verb: &str, view: ViewId) -> Vec<Step> {
    let step = |label: &str, answer| {
        let permit = Permit {
            view,
            tool: tool.name.clone(),
            terms: tool.terms.clone(),
            answer,
            installs: tool.state == ToolState::Available,
        };
        Step::new(&format!("{verb} {label}"), Invocation::Permit(permit))
    };

    let mut steps = Vec::from([step("and grant", GrantAnswer::All)]);
    if tool.has_optional {
        steps.push(step(
            "without the optional permissions",
            GrantAnswer::Required,
        ));
    }
    steps
}

/// Carries out the answer to a tool's request, and shows the result in the list if that is open.
pub(crate) fn permit(cx: &mut Context<'_>, permit: Permit) -> Result {
    let name = permit.tool.clone();
    let done = if permit.answer == GrantAnswer::Deny {
        "disabled"
    } else {
        "enabled"
    };

    tool_requests::answer(cx, permit, move |cx| {
        if cx.env.state().buffer_named(LIST).is_some() {
            return show_result(cx, name, done);
        }
        cx.say(&format!("{done} {name}"));
        Ok(())
    })
}

fn show_result(cx: &mut Context<'_>, name: String, done: &str) -> Result {
    let message = format!("{done} {name}");
    list(cx, String::new(), Some(name), move |cx| {
        cx.say(&message);
        Ok(())
    })
}

fn send(cx: &mut Context<'_>, order: ToolOrder, then: impl Then) -> Result {
    cx.ask(
        Purpose::Other,
        DaemonRequest::ManageTool(order),
        |cx, reply| {
            reply.answer?;
            then(cx)
        },
    )
}
