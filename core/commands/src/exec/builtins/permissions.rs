//! Commands that answer the permission requests of tools and the trust questions of projects.

use alloc::borrow::ToOwned as _;
use alloc::format;
use alloc::string::String;

use apex_replica::ids::ViewId;
use apex_replica::model::access::{Access, AccessKind};
use apex_replica::model::bundled_tools::{FORMATTER, TIDIER};
use apex_replica::model::records::{ACCESS_QUESTION, FILES_QUESTION, TOOL_CARD, TRUST_QUESTION};
use apex_replica::model::reserved;
use apex_replica::model::tool::Standing;
use apex_replica::protocol::ToolOrder;
use apex_replica::protocol::request::DaemonRequest;
use apex_replica::protocol::trust::Action;
use apex_replica::protocol::typed::{Lines, Typed};
use apex_replica::settings::roles;
use apex_replica::text::Span;
use apex_replica::text::name::{one_line, quote, split_quoted, unquote};

use crate::exec::call::Call;
use crate::exec::context::{Context, Purpose, Then};
use crate::exec::env::Env;
use crate::exec::error::{Error, Result};
use crate::exec::path::{expand_home, home};

/// The name of the window in which a UI asks whether to trust a project.
pub const TRUST_WINDOW: &str = reserved::TRUST_WINDOW;
/// The word after a tool's name that grants only its required permissions.
const NEEDED: &str = "needed";
/// The bundled tools that change a file when it is saved, once the user grants all that they
/// request. That is an option, so apex does not remind the user of their requests.
pub const ON_SAVE_TOOLS: [&str; 2] = [FORMATTER, TIDIER];
/// The option that limits an answer to one tool's access to files.
const FILES: &str = "--files";
/// How long a grant may take to reach the session. It never does if another UI has denied the tool
/// again meanwhile.
const GRANT_WAIT_MS: u64 = 10_000;

pub(crate) fn grant(cx: &mut Context<'_>, call: &Call) -> Result {
    answer_tool(cx, call, true)
}

pub(crate) fn deny(cx: &mut Context<'_>, call: &Call) -> Result {
    answer_tool(cx, call, false)
}

fn answer_tool(cx: &mut Context<'_>, call: &Call, is_granted: bool) -> Result {
    let mut argument = call.argument.clone();
    // A click on the command takes the tool's name from the rest of the line.
    if argument.is_empty() && cx.task().script.is_none() {
        let text = cx.env.buffer(call.view)?.1.text();
        let start = call.at.q1.min(text.len());
        argument = text.slice(Span::new(start, text.line_end(start)));
    }
    let is_known = |name: &str| TOOL_CARD.at(name).exists(cx.env.state().meta());
    let order = order_of(argument.trim(), is_granted, is_known);
    let order = order
        .ok_or_else(|| Error::alert("Grant and Deny need a tool name, as in `Grant words`"))?;
    let (ToolOrder::Grant(tool) | ToolOrder::GrantNeeded(tool)) = order.clone() else {
        return cx.request(DaemonRequest::ManageTool(order));
    };

    // The next keys may run a command of the tool.
    cx.task().moves_focus = true;
    let message = DaemonRequest::ManageTool(order);
    cx.ask(Purpose::Other, message, |cx, reply| {
        reply.answer?;
        await_grant(cx, tool, |_| Ok(()))
    })
}

/// Waits until the session no longer refuses a tool's commands. The daemon answers a grant
/// without the session, which may hear of it later.
pub(super) fn await_grant(cx: &mut Context<'_>, tool: String, then: impl Then) -> Result {
    let failure = format!("{tool} has not started; see `apex tools`");
    let is_known = move |env: &Env<'_>| {
        let standing = roles::profile(env.state().meta(), &tool).standing;
        env.is_offline() || !matches!(standing, Some(Standing::NotGranted | Standing::Denied))
    };

    let deadline = cx.env.now.after(GRANT_WAIT_MS);
    cx.until(Some(deadline), is_known.clone(), move |cx| {
        if is_known(&cx.env) {
            then(cx)
        } else {
            Err(Error::alert(failure))
        }
    })
}

/// Parses the argument of Grant or Deny. The name of a known tool may contain spaces.
fn order_of(answer: &str, is_granted: bool, is_known: impl Fn(&str) -> bool) -> Option<ToolOrder> {
    let is_name = |name: &str| is_known(name) || !name.is_empty() && !name.contains(' ');
    let needed = answer.strip_suffix(NEEDED);
    let needed = needed.and_then(|name| name.strip_suffix(char::is_whitespace));
    match needed
        .map(str::trim_end)
        .filter(|name| is_granted && !is_known(answer) && is_name(name))
    {
        Some(name) => Some(ToolOrder::GrantNeeded(name.into())),
        None if !is_name(answer) => None,
        None if is_granted => Some(ToolOrder::Grant(answer.into())),
        None => Some(ToolOrder::Deny(answer.into())),
    }
}

pub(crate) fn format_on_save(cx: &mut Context<'_>, call: &Call) -> Result {
    let is_on = match call.argument.trim() {
        "" | "on" => true,
        "off" => false,
        _ => return Err(Error::alert("usage: FormatOnSave [on|off]")),
    };

    let request = DaemonRequest::ManageTool(ToolOrder::FormatOnSave(is_on));
    cx.ask(Purpose::Other, request, move |cx, reply| {
        reply.answer?;
        cx.say(if is_on {
            "saving now formats and tidies; `FormatOnSave off` undoes this"
        } else {
            "saving no longer formats or tidies"
        });
        Ok(())
    })
}

/// Returns the argument with which `Trust` and `Distrust` answer a tool's question about files.
#[must_use]
pub fn files_answer(tool: &str, root: &str) -> String {
    format!("{FILES} {} {}", quote(tool), one_line(root))
}

pub(crate) fn trust(cx: &mut Context<'_>, call: &Call) -> Result {
    let argument = call.argument.trim();
    match argument.split_once(' ').unwrap_or((argument, "")) {
        ("--list", "") => ask_trust(cx, Purpose::Query, DaemonRequest::list_trust()),
        ("--revoke", rest) => set_trust(cx, call, Action::Revoke, rest),
        _ => set_trust(cx, call, Action::Trust, argument),
    }
}

pub(crate) fn distrust(cx: &mut Context<'_>, call: &Call) -> Result {
    set_trust(cx, call, Action::Deny, &call.argument)
}

fn set_trust(cx: &mut Context<'_>, call: &Call, action: Action, argument: &str) -> Result {
    let argument = match argument.trim() {
        "" => answer_in_question(&cx.env, call)?,
        argument => argument.into(),
    };
    let (flag, rest) = argument.split_once(' ').unwrap_or_default();
    if let Some(kind) = flag.strip_prefix("--").and_then(AccessKind::named) {
        return set_access(cx, action, kind, rest);
    }

    let (tool, named) = if flag == FILES {
        let (tool, named) = split_tool(rest);
        (Some(tool), named)
    } else {
        (None, argument.as_str())
    };
    if named.starts_with('-') {
        return Err(Error::alert(
            "usage: Trust [--revoke] [--files TOOL] [DIR], or Trust --list",
        ));
    }

    let named = unquote(named);
    let request = DaemonRequest::set_trust(tool, action, absolute(cx, &named), !named.is_empty());
    ask_trust(cx, Purpose::Other, request)
}

fn set_access(cx: &mut Context<'_>, action: Action, kind: AccessKind, arguments: &str) -> Result {
    let (tool, named) = split_tool(arguments);
    let named = unquote(named);
    if named.is_empty() {
        return Err(Error::alert(
            "usage: Trust --connect TOOL HOST:PORT, Trust --read|--change TOOL DIR, or \
             Trust --secret TOOL FILE",
        ));
    }

    let target = match kind {
        AccessKind::Connect => named.into(),
        AccessKind::Read | AccessKind::Change | AccessKind::Secret => absolute(cx, &named),
    };
    let request = DaemonRequest::set_access(tool, Access { kind, target }, action);
    ask_trust(cx, Purpose::Other, request)
}

/// Returns a tool's name, which may be quoted, and the rest of the arguments.
fn split_tool(arguments: &str) -> (String, &str) {
    let arguments = arguments.trim_start();
    let (word, rest) = arguments.split_once(' ').unwrap_or((arguments, ""));
    let (tool, rest) = split_quoted(arguments).unwrap_or_else(|| (word.into(), rest));
    (tool, rest.trim_start())
}

fn absolute(cx: &mut Context<'_>, named: &str) -> String {
    let named = expand_home(named, home(cx.env.state()));
    if named.starts_with('/') {
        return named;
    }
    format!("{}/{named}", cx.task().directory)
}

/// In the question window, returns the argument on the command's line, or the only one shown.
/// Elsewhere the result is empty.
fn answer_in_question(env: &Env<'_>, call: &Call) -> Result<String> {
    let body = call.view.window().map_or(call.view, ViewId::Body);
    let (_, buffer) = env.buffer(body)?;
    if buffer.name() != TRUST_WINDOW {
        return Ok(String::new());
    }
    let text = buffer.text();
    let at = if call.view == body {
        call.at.q0.min(text.len())
    } else {
        0
    };
    // An answer is a command whose argument belongs to an open question.
    let is_asked = |argument: &&str| {
        let meta = env.state().meta();
        let (mut code, mut files) = (TRUST_QUESTION.members(meta), FILES_QUESTION.members(meta));
        code.any(|(_, question)| one_line(question.root) == *argument)
            || files.any(|((_, tool), question)| files_answer(tool, question.root) == *argument)
            || ACCESS_QUESTION
                .members(meta)
                .any(|((_, tool), access)| access.arguments(tool) == *argument)
    };
    let only_answer = |span| {
        let lines = text.slice(span);
        let commands = lines.lines().filter_map(|line| line.split_once(' '));
        let mut answers = commands.map(|(_, argument)| argument).filter(is_asked);
        let first = answers.next()?;
        answers.all(|it| it == first).then(|| first.to_owned())
    };
    only_answer(text.line_content(at))
        .or_else(|| only_answer(Span::new(0, text.len())))
        .ok_or_else(|| Error::alert("name the project, or middle-click one of the answers"))
}

fn ask_trust(cx: &mut Context<'_>, purpose: Purpose, typed: Typed<DaemonRequest, Lines>) -> Result {
    let Typed { request, codec } = typed;
    cx.ask(purpose, request, move |cx, reply| {
        let answer = reply.answer.map_err(|error| Error::alert(error.message))?;
        if let Ok(Lines(lines)) = codec.decode(&answer) {
            show_trust(cx, &lines);
        }
        Ok(())
    })
}

fn show_trust(cx: &mut Context<'_>, lines: &[String]) {
    match lines.len() {
        0 => cx.status("no project is trusted or denied"),
        2.. if cx.env.is_leading() => cx.print(&lines.join("\n"), false),
        _ => cx.say(&lines.join("; ")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_answer_names_a_tool_whose_name_may_have_blanks() {
        let order = |answer, is_granted| order_of(answer, is_granted, |name| name == "my tool");
        let grant = |name: &str| Some(ToolOrder::Grant(name.into()));
        assert_eq!(order("plumb", true), grant("plumb"));
        assert_eq!(order("my tool", true), grant("my tool"));
        assert_eq!(order("unneeded", true), grant("unneeded"));
        let needed = |name: &str| Some(ToolOrder::GrantNeeded(name.into()));
        assert_eq!(order("plumb needed", true), needed("plumb"));
        assert_eq!(order("my tool needed", true), needed("my tool"));
        assert_eq!(
            order("my tool", false),
            Some(ToolOrder::Deny("my tool".into()))
        );
        for bad in ["", "needed", "plumb needed"] {
            assert_eq!(order(bad, false).is_some(), bad == "needed", "{bad}");
        }
        assert_eq!(order("two words", true), None);
    }
}
