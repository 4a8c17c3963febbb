//! The question whether a tool may run, and what its answers do.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use apex_replica::ids::ViewId;
use apex_replica::model::card::{GrantAnswer, PermissionRequest};
use apex_replica::protocol::catalogue::CatalogueRequest;
use apex_replica::protocol::request::DaemonRequest;
use apex_replica::protocol::{ErrorCode, ToolOrder};

use super::permissions;
use crate::exec::context::{Context, Purpose, Then};
use crate::exec::effect::Effect;
use crate::exec::error::Result;
use crate::exec::invocation::{Invocation, Permit};
use crate::exec::question::{Question, Step};

/// Returns the question about a tool's request.
#[must_use]
pub fn question_about(tool: &str, request: &PermissionRequest, view: ViewId) -> Question {
    let mut lines = request.details.clone();
    lines.push(String::new());
    if request.permissions.is_empty() {
        lines.push("It needs no permissions.".into());
    } else {
        lines.push("It wants to:".into());
        lines.extend(request.permissions.iter().map(|line| format!("- {line}")));
    }
    if request.is_older_running {
        lines.push("\nThe previous version runs until you answer.".into());
    }

    let answers = [
        ("Allow", GrantAnswer::All, true),
        (
            "Allow without the optional permissions",
            GrantAnswer::Required,
            request.is_divisible,
        ),
        (
            "Allow, and follow my edits: run each later version, whatever it wants",
            GrantAnswer::FollowEdits,
            request.is_being_edited,
        ),
        ("Deny", GrantAnswer::Deny, true),
    ];
    let step = |(label, answer, applies): (&str, GrantAnswer, bool)| {
        let permit = Permit {
            view,
            tool: tool.into(),
            terms: request.terms.clone(),
            answer,
            installs: false,
        };
        applies.then(|| Step::new(label, Invocation::Permit(permit)))
    };

    Question {
        title: match request.is_older_running {
            true => format!("Let the new version of {tool} run?"),
            false => format!("Let {tool} run?"),
        },
        detail: lines.join("\n"),
        is_literal: true,
        steps: Vec::from_iter(answers.into_iter().filter_map(step)),
    }
}

/// Asks about the installed file, whatever its catalogue has claimed.
pub(super) fn ask(cx: &mut Context<'_>, tool: String) -> Result {
    let request = DaemonRequest::describe_tool(tool.clone());
    cx.ask_typed(Purpose::Other, request, move |cx, request| {
        if cx.task().script.is_some() {
            cx.say(&format!("`apex tool grant {tool}` lets it run"));
            return Ok(());
        }

        let view = cx.env.focus.unwrap_or(ViewId::Top);
        cx.emit(Effect::Ask(question_about(&tool, &request, view)));
        Ok(())
    })
}

/// Gives the daemon an answer, and continues once the session knows of it.
pub(super) fn answer(cx: &mut Context<'_>, permit: Permit, then: impl Then) -> Result {
    if !permit.installs {
        return send(cx, permit, then);
    }

    let request = CatalogueRequest::install(permit.tool.clone());
    cx.ask_typed(Purpose::Query, request, |cx, ()| send(cx, permit, then))
}

fn send(cx: &mut Context<'_>, permit: Permit, then: impl Then) -> Result {
    let request = DaemonRequest::ManageTool(ToolOrder::Answer {
        tool: permit.tool.clone(),
        terms: permit.terms,
        answer: permit.answer,
    });

    // The next keys may run a command of the tool.
    cx.task().moves_focus = true;
    cx.ask(Purpose::Other, request, move |cx, reply| {
        match reply.answer {
            // A list can be outdated or lack roles, and a file can change while it is asked about.
            Err(error) if error.code == ErrorCode::ChangedOnDisk => ask(cx, permit.tool),
            Err(error) => Err(error.into()),
            Ok(_) if permit.answer == GrantAnswer::Deny => then(cx),
            Ok(_) => permissions::await_grant(cx, permit.tool, then),
        }
    })
}
