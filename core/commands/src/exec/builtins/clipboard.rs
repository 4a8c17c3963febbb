//! Commands that use the clipboard. A UI runs them itself, because it has the desktop clipboard
//! and multiple selections. Without a UI they use a clipboard in the engine.

use alloc::string::String;

use apex_replica::ids::ViewId;
use apex_replica::model::{preset, records};
use apex_replica::replica::buffers;
use apex_replica::text::Span;
use apex_replica::text::edit::Splice;
use apex_replica::text::lines::LineEnding;

use super::shell;
use crate::exec::call::Call;
use crate::exec::context::{Context, terminated};
use crate::exec::effect::UiCommand;
use crate::exec::error::{Error, Result};

pub(crate) fn cut(cx: &mut Context<'_>, call: &Call) -> Result {
    copy(cx, call, UiCommand::Cut)
}

pub(crate) fn snarf(cx: &mut Context<'_>, call: &Call) -> Result {
    copy(cx, call, UiCommand::Snarf)
}

fn copy(cx: &mut Context<'_>, call: &Call, command: UiCommand) -> Result {
    // A script means its own window, not whatever the user selected last. And only acme's Cut
    // changes another window, which may not even be on the screen.
    let may_reach_others = command == UiCommand::Snarf || preset::is_acme(cx.env.state());
    let own = cx.env.window(call.view).ok();
    let is_meant = |view: &ViewId| !cx.is_script() && (may_reach_others || view.window() == own);
    let latest = cx.env.selected.filter(is_meant);
    let views = [cx.env.body(call.view).ok(), Some(call.view), latest];
    let view = views
        .into_iter()
        .flatten()
        .find(|view| !cx.env.dot(*view).is_empty());
    let view = view.ok_or_else(|| Error::hint("nothing is selected"))?;
    if cx.env.has_ui() {
        return cx.in_ui(view, command);
    }
    let text = cx.env.buffer(view)?.1.text();
    let dot = text.align_span(cx.env.dot(view));
    if let Some((_, term)) = cx.env.terminal(view) {
        cx.runtime.snarf = term.printed(dot);
        return Ok(());
    }

    cx.runtime.snarf = text.slice(dot);
    if command == UiCommand::Snarf {
        return Ok(());
    }
    replace(cx, view, String::new())
}

pub(crate) fn paste(cx: &mut Context<'_>, call: &Call) -> Result {
    let body = cx.env.body(call.view)?;
    if cx.env.has_ui() {
        return cx.in_ui(body, UiCommand::Paste);
    }
    if cx.runtime.snarf.is_empty() {
        return Ok(());
    }
    replace(cx, body, cx.runtime.snarf.clone())
}

pub(crate) fn send(cx: &mut Context<'_>, call: &Call) -> Result {
    if cx.env.has_ui() {
        return cx.in_ui(call.view, UiCommand::Send(call.argument.clone()));
    }
    let window = cx.env.window(call.view)?;
    let body = ViewId::Body(window);
    let texts = [
        call.argument.clone(),
        cx.env.selection(body)?,
        cx.runtime.snarf.clone(),
    ];
    let text = texts.into_iter().find(|text| !text.is_empty());
    let text =
        text.ok_or_else(|| Error::hint("nothing to send; select or copy some text first"))?;
    if shell::type_line(cx, body, &text) {
        return Ok(());
    }
    // Appending to the buffer would put a password into the journal.
    let input = records::WIN_INPUT.at(window).get(cx.env.state().meta());
    if input.is_some_and(|input| input.is_hidden) {
        return Err(Error::alert(
            "the program is reading hidden input; attach a UI to type it",
        ));
    }
    cx.select(body, Span::at(u64::MAX))?;
    replace(cx, body, terminated(&text))?;
    cx.select(body, Span::at(u64::MAX))
}

/// Replaces a view's selection, in the line endings used there, and selects the new text.
fn replace(cx: &mut Context<'_>, view: ViewId, text: String) -> Result {
    cx.with_lease(view, move |cx| {
        let (_, buffer) = cx.env.buffer(view)?;
        let at = buffer.text().align_span(cx.env.dot(view));
        let ending = LineEnding::from_setting(records::EOL.get(buffer));
        let splice = Splice::new(at, &*buffer.text().adapt(at.q0, &text, ending));
        let dot = Span::new(at.q0, at.q0 + splice.count());
        let group = cx.env.node_mut().new_group();
        Ok(buffers::replace(
            cx.env.node_mut(),
            view,
            splice,
            dot,
            group,
        )?)
    })
}
