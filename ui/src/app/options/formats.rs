//! The commands `Encoding` and `Eol`.

use apex_core::buffer::Buffer;
use apex_core::entry::BufferKind;
use apex_core::format::{self, Eol, EolCounts, Reformat};
use apex_core::ids::{BufferId, ViewId};
use apex_core::message::extension::Request;

use crate::app::App;
use crate::app::exec::Order;
use crate::app::files::Pending;

/// Shows or changes the encoding of a window's file.
pub(in crate::app) fn encoding(app: &mut App, order: &Order) {
    let Some((id, buffer)) = target(app, order, "Encoding") else {
        return;
    };
    let name = order.argument.as_str();
    if name.is_empty() {
        return app.say(format!("Encoding {}", format::charset_of(&buffer)));
    }
    let change = match Reformat::encoding(&buffer, name) {
        Ok(change) => change,
        Err(error) => return app.report(Some(order.view), &format!("Encoding: {error}")),
    };
    let message = if change.is_conversion() {
        format!("Put will convert the file to {name}")
    } else {
        format!("reading the file as {name}")
    };
    match app.node_mut().reformat(id, change) {
        Ok(()) => app.say(message),
        Err(error) => return app.complain(&error),
    }
    // A daemon too old to know encodings would write UTF-8. Its refusal tells the user to upgrade.
    let request = app.send_extension(Request::ResolvePaths(Vec::new()));
    let directory = app.directory(order.view);
    app.pending.insert(request, Pending::Run(directory));
}

/// Shows or converts the line endings of a window's file.
pub(in crate::app) fn eol(app: &mut App, order: &Order) {
    let Some((id, buffer)) = target(app, order, "Eol") else {
        return;
    };
    let eol = match order.argument.to_ascii_lowercase().as_str() {
        "" => return app.say(format!("line endings: {}", EolCounts::of(buffer.text()))),
        "lf" => Eol::Lf,
        "crlf" => Eol::Crlf,
        _ => return app.complain(&"unknown line ending; use `Eol lf` or `Eol crlf`"),
    };
    if let Err(error) = app
        .node_mut()
        .reformat(id, Reformat::eol(buffer.text(), eol))
    {
        app.complain(&error);
    }
}

/// Returns the file buffer that a command acts on, if the command can run now.
fn target(app: &mut App, order: &Order, command: &str) -> Option<(BufferId, Buffer)> {
    let body = app.window_for(order.view).map(ViewId::Body);
    let file = body.and_then(|body| app.text(body));
    let Some((id, buffer, _)) = file.filter(|(_, file, _)| file.kind() == BufferKind::File) else {
        app.complain(&format!(
            "{command} works on files; run it in a file's window"
        ));
        return None;
    };
    let buffer = buffer.clone();
    let line = format!("{command} {}", order.argument);
    (order.argument.is_empty() || app.may_command(body?, line)).then_some((id, buffer))
}
