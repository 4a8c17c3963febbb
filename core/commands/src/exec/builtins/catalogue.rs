//! `Tools`: lists the installed tools and those of the catalogues, and manages them.
//!
//! Enter or a click on a row only offers choices. The row's id has the lines for that: the tool's
//! name, the verbs that apply, and its details.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use apex_replica::ids::ViewId;
use apex_replica::model::comparison::Row;
use apex_replica::protocol::catalogue::{CatalogueRequest, ListedTool, Listing, ToolState};
use apex_replica::protocol::request::DaemonRequest;
use apex_replica::protocol::typed::{Payload, Typed};
use apex_replica::protocol::wording::is_optional_permission;
use apex_replica::protocol::{Answer, ToolOrder};

use super::lists::{self, COLUMN_GAP, List};
use crate::exec::call::Call;
use crate::exec::context::{Context, Purpose, Then, ThenWith};
use crate::exec::effect::{Effect, Step};
use crate::exec::error::{Error, Result};

pub(super) const LIST: &str = "+Tools";
const ROWS_MAX: u16 = 16;

pub(crate) fn tools(cx: &mut Context<'_>, call: &Call) -> Result {
    cx.env.require_lead()?;
    let (verb, name) = call
        .argument
        .split_once(' ')
        .unwrap_or((&call.argument, ""));
    let name = String::from(name.trim());
    match verb {
        "-row" => offer_verbs(cx, call.view),
        _ if !verb.starts_with('-') => list(cx, call.argument.clone(), String::new(), |cx| {
            cx.status("Enter shows a tool's permissions, and installs or manages it");
            Ok(())
        }),
        _ if name.is_empty() => Err(usage()),
        "-install" | "-update" => install(cx, name.clone(), |cx| offer_grant(cx, name)),
        "-add" | "-add-needed" | "-accept" | "-accept-needed" => accept(cx, verb, &name),
        "-enable" => offer_grant(cx, name),
        "-grant" => change(cx, ToolOrder::Grant, name, "enabled"),
        "-grant-needed" => change(cx, ToolOrder::GrantNeeded, name, "enabled"),
        // A denial alone would leave the required permissions of a partial grant.
        "-disable" => order(cx, ToolOrder::Revoke(name.clone()), |cx, _| {
            change(cx, ToolOrder::Deny, name, "disabled")
        }),
        "-remove" => change(cx, ToolOrder::Remove, name, "removed"),
        _ => Err(usage()),
    }
}

/// Fetches a tool, which does not run until its request is granted.
fn install(cx: &mut Context<'_>, name: String, then: impl Then) -> Result {
    ask(cx, CatalogueRequest::install(name.clone()), |cx, ()| {
        list(cx, String::new(), name, then)
    })
}

/// Returns the steps that install or enable a tool, and grant the permissions in its details.
fn accepting_steps(view: ViewId, verb: &str, name: &str, detail: &str) -> Vec<Step> {
    let permissions = Vec::from_iter(detail.lines().filter(|line| line.starts_with("  ")));
    let shown = digest_of(&permissions);
    let option = if verb == "Install" { "add" } else { "accept" };
    let step = |label: String, extent| {
        Step::built_in(
            &label,
            view,
            format!("Tools -{option}{extent} {name} {shown}"),
        )
    };

    let mut steps = Vec::from([step(format!("{verb} and grant"), "")]);
    if permissions.iter().any(|it| is_optional_permission(it)) {
        steps.push(step(
            format!("{verb} without the optional permissions"),
            "-needed",
        ));
    }
    steps
}

/// Runs one of those steps, whose arguments are `NAME DIGEST`. Asks again unless the tool's file
/// requests exactly the permissions with that digest: a list can be outdated, and it lacks roles.
fn accept(cx: &mut Context<'_>, option: &str, arguments: &str) -> Result {
    let (name, shown) = arguments.rsplit_once(' ').ok_or_else(usage)?;
    let (name, shown) = (String::from(name), String::from(shown));
    let grant = match option.ends_with("-needed") {
        true => ToolOrder::GrantNeeded,
        false => ToolOrder::Grant,
    };

    let tool = name.clone();
    let grant_if_shown = move |cx: &mut Context<'_>| {
        order(cx, ToolOrder::Wants(name.clone()), move |cx, answer| {
            let Answer::Lines(lines) = answer else {
                return Ok(());
            };
            let terms = lines
                .iter()
                .skip_while(|it| !it.starts_with("Summary:"))
                .skip(1);
            if digest_of(&Vec::from_iter(terms.map(String::as_str))) == shown {
                return change(cx, grant, name, "enabled");
            }
            offer_grant(cx, name)
        })
    };
    match option.starts_with("-add") {
        true => install(cx, tool, grant_if_shown),
        false => grant_if_shown(cx),
    }
}

fn digest_of(lines: &[&str]) -> String {
    blake3::hash(lines.join("\n").as_bytes())
        .to_hex()
        .as_str()
        .into()
}

fn usage() -> Error {
    Error::alert("usage: Tools [WORD...], or Tools -install|-update|-enable|-disable|-remove NAME")
}

pub(super) fn list(
    cx: &mut Context<'_>,
    words: String,
    current: String,
    then: impl Then,
) -> Result {
    let source = format!("Tools {words}");
    ask(cx, CatalogueRequest::search(words), move |cx, listing| {
        let rows = rows(&listing);
        if rows.is_empty() {
            return Err(Error::hint("no tool matches; `Tools` alone lists all"));
        }
        if current.is_empty() {
            lists::capture(cx, &rows);
        }
        if cx.is_script() {
            // After a change to one tool, the script has not asked for the list.
            if current.is_empty() && !listing.problems.is_empty() {
                return Err(Error::alert(
                    "the list of tools is incomplete; its rows that start with ! say why",
                ));
            }
            return then(cx);
        }
        let current = rows
            .iter()
            .find(|it| it.id.lines().next() == Some(&current));
        let list = List {
            name: LIST.into(),
            size: u16::try_from(rows.len()).unwrap_or(ROWS_MAX).min(ROWS_MAX),
            current: current.map(|it| it.id.clone()),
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
    })
}

fn rows(listing: &Listing) -> Vec<Row> {
    let width = listing
        .tools
        .iter()
        .map(|it| it.name.len())
        .max()
        .unwrap_or(0);
    let problems = listing.problems.iter().map(|text| Row {
        id: format!("A problem\n\n{text}"),
        text: format!("! {text}"),
    });
    let tools = listing.tools.iter().map(|tool| Row {
        id: [
            tool.name.clone(),
            verbs(tool).join(" "),
            tool.details().join("\n"),
        ]
        .join("\n"),
        text: format!(
            "{:width$}{COLUMN_GAP}{:9}{COLUMN_GAP}{}",
            tool.name,
            tool.label(),
            tool.summary
        ),
    });
    problems.chain(tools).collect()
}

fn verbs(tool: &ListedTool) -> Vec<&'static str> {
    let all = [
        ("Install", tool.state == ToolState::Available),
        ("Update", tool.update.is_some()),
        (
            "Enable",
            matches!(tool.state, ToolState::Waiting | ToolState::Disabled),
        ),
        (
            "Disable",
            matches!(tool.state, ToolState::Waiting | ToolState::Enabled),
        ),
        ("Remove", tool.is_removable),
    ];
    all.into_iter()
        .filter_map(|(verb, applies)| applies.then_some(verb))
        .collect()
}

fn offer_verbs(cx: &mut Context<'_>, view: ViewId) -> Result {
    let row = lists::current(&cx.env, view).filter(|(list, _)| list == LIST);
    let (_, id) = row.ok_or_else(usage)?;
    let mut parts = id.splitn(3, '\n');
    let [name, verbs, detail] = core::array::from_fn(|_| parts.next().unwrap_or_default());
    let steps = |verb: &str| match verb {
        "Install" | "Enable" => accepting_steps(view, verb, name, detail),
        _ => {
            let line = format!("Tools -{} {name}", verb.to_lowercase());
            Vec::from([Step::built_in(verb, view, line)])
        }
    };
    cx.emit(Effect::Choose {
        title: name.into(),
        detail: detail.into(),
        steps: verbs.split_whitespace().flat_map(steps).collect(),
    });
    Ok(())
}

/// Shows the request of the installed file, whatever its catalogue has claimed.
fn offer_grant(cx: &mut Context<'_>, name: String) -> Result {
    order(cx, ToolOrder::Wants(name.clone()), move |cx, answer| {
        let Answer::Lines(lines) = answer else {
            return Ok(());
        };
        if cx.task().script.is_some() {
            cx.say(&format!("`apex tool grant {name}` lets it run"));
            return Ok(());
        }
        let view = cx.env.focus.unwrap_or(ViewId::Top);
        let step = |label, verb| Step::built_in(label, view, format!("Tools -{verb} {name}"));
        let mut steps = Vec::from([step("Grant", "grant")]);
        if lines.iter().any(|it| is_optional_permission(it)) {
            steps.push(step(
                "Grant without the optional permissions",
                "grant-needed",
            ));
        }
        cx.emit(Effect::Choose {
            title: format!("Let {name} run?"),
            detail: lines.join("\n"),
            steps,
        });
        Ok(())
    })
}

fn change(cx: &mut Context<'_>, kind: fn(String) -> ToolOrder, name: String, done: &str) -> Result {
    let message = format!("{done} {name}");
    order(cx, kind(name.clone()), |cx, _| {
        list(cx, String::new(), name, move |cx| {
            cx.say(&message);
            Ok(())
        })
    })
}

fn order(cx: &mut Context<'_>, order: ToolOrder, then: impl ThenWith<Answer>) -> Result {
    let message = DaemonRequest::ManageTool(order);
    cx.ask(Purpose::Other, message, |cx, reply| then(cx, reply.answer?))
}

fn ask<T: Payload>(
    cx: &mut Context<'_>,
    request: Typed<CatalogueRequest, T>,
    then: impl ThenWith<T>,
) -> Result {
    cx.ask_typed(Purpose::Query, request, then)
}
