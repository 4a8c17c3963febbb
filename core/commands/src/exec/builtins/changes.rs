//! `Changes`, `Revert` and `Merge`.

use alloc::boxed::Box;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use apex_replica::ids::{BufferId, ViewId};
use apex_replica::model::buffer::Buffer;
use apex_replica::model::comparison::{Description, Mode};
use apex_replica::model::entry::BufferKind;
use apex_replica::protocol::comparison::ComparisonRequest;
use apex_replica::protocol::history::{ChangeId, HistoryRequest};
use apex_replica::protocol::request::{FileRequest, Request};
use apex_replica::replica::rewriting::{self, Rewrite};
use apex_replica::text::Span;
use apex_replica::text::name::unquote;

use super::files::disk;
use super::lists::{self, List};
use super::{comparisons, versions};
use crate::exec::call::Call;
use crate::exec::context::{Context, Purpose};
use crate::exec::env::Env;
use crate::exec::error::{Error, Result};
use crate::exec::obstacle;
use crate::exec::path::resolve;

pub(super) const LIST: &str = "+Changes";

pub(crate) fn list(cx: &mut Context<'_>, call: &Call) -> Result {
    cx.env.require_lead()?;
    let directory = cx.task().directory.clone();
    let path = resolve(cx.env.state(), &directory, &unquote(&call.argument));
    // A plain word is an author, whatever the files are called.
    if call.argument.contains(['.', '/']) && cx.env.state().buffer_named(&path).is_some() {
        return versions::changes_of(cx, path);
    }
    let author = call.argument.clone();
    if cx.task().script.is_none() {
        return open_list(cx, author);
    }
    let request = HistoryRequest::list(author.clone());
    cx.ask_typed(Purpose::Query, request, |cx, text| {
        cx.capture(&text);
        if comparisons::is_available(&cx.env) {
            open_list(cx, author)?;
        }
        Ok(())
    })
}

pub(super) fn open_list(cx: &mut Context<'_>, author: String) -> Result {
    let source = format!("Changes {author}");
    let request = ComparisonRequest::list_changes(author);
    cx.ask_typed(Purpose::Query, request, |cx, rows| {
        let list = List {
            keys: &[("r", "Revert")],
            source,
            ..List::of_comparisons(LIST.into(), rows)
        };
        lists::open(cx, list, |cx, view| {
            cx.focus(view, lists::ROWS_MAX)?;
            if cx.env.has_ui() {
                show_row(cx, view, Mode::Show)?;
            }
            Ok(())
        })
    })
}

pub(super) fn show_row(cx: &mut Context<'_>, view: ViewId, mode: Mode) -> Result {
    let name = format!("{LIST}+Diff");
    let Some((change, buffer)) = current_change(&cx.env, view) else {
        return comparisons::close(cx, &name);
    };
    let description = Box::new(Description {
        name,
        panel: LIST.into(),
        commands: Vec::from(["Revert".into()]),
        ..Description::default()
    });
    let request = ComparisonRequest::ShowChange(change, buffer, description, mode);
    comparisons::ask(cx, mode, Request::File(FileRequest::Comparison(request)))
}

pub(crate) fn revert(cx: &mut Context<'_>, call: &Call) -> Result {
    cx.env.require_lead()?;
    let id = match call.argument.as_str() {
        "" => current_change(&cx.env, call.view).map(|(id, _)| id),
        argument => ChangeId::parse(argument),
    };
    if id.is_none() && call.argument.is_empty() && obstacle::can_ask(cx) {
        return open_list(cx, String::new());
    }

    let id = id.ok_or_else(|| Error::alert("Revert needs the id of a change; see `Changes`"))?;
    let request = HistoryRequest::revert(id);
    cx.ask_typed(Purpose::Other, request, move |cx, reversals| {
        let mut parts = Vec::new();
        for reversal in reversals {
            let (buffer, base) = (reversal.buffer, reversal.base);
            // Rebasing could apply a repeated Revert twice.
            if cx.env.state().buffer(buffer).map(Buffer::version) != Some(base) {
                return Err(Error::alert("the text was edited meanwhile; try again"));
            }
            parts.push(Rewrite {
                buffer,
                base,
                splices: reversal.splices,
                dot: None,
            });
        }
        let node = cx.env.node_mut();
        let group = node.new_group();
        rewriting::rewrite(node, parts, group)
            .map_err(|refusal| Error::alert(format!("cannot revert {id}: {refusal}")))?;
        cx.say(&format!("reverted {id}"));
        Ok(())
    })
}

/// Returns the change and the buffer of the current row of `+Changes`.
fn current_change(env: &Env<'_>, view: ViewId) -> Option<(ChangeId, BufferId)> {
    let (_, id) = lists::current(env, view).filter(|(list, _)| list == LIST)?;
    let (change, buffer) = id.split_once(' ')?;
    Some((
        ChangeId::parse(change)?,
        BufferId::new(buffer.parse().ok()?),
    ))
}

pub(crate) fn merge(cx: &mut Context<'_>, call: &Call) -> Result {
    let body = disk::file_body(&cx.env, call.view)?;
    cx.with_lease(body, move |cx| {
        let (id, buffer) = cx.env.buffer(body)?;
        if buffer.kind() != BufferKind::File {
            return Err(Error::alert(
                "this is not a file; choose `Merge` in the file's window",
            ));
        }
        let request = HistoryRequest::merge(id);
        cx.ask_typed(Purpose::Get(id), request, move |cx, conflicts| {
            disk::close(cx, id)?;
            if conflicts == 0 {
                cx.say("merged without conflicts");
                return Ok(());
            }
            let own = cx.env.state().own_windows_of(id).next().map(ViewId::Body);
            let body = own.filter(|_| cx.env.buffer(body).is_err()).unwrap_or(body);
            if let Some(marker) = cx.env.buffer(body)?.1.text().find("<<<<<<< buffer", 0) {
                cx.select(body, Span::at(marker.q0))?;
            }
            let plural = if conflicts == 1 { "" } else { "s" };
            cx.say(&format!(
                "merged with {conflicts} conflict{plural}, marked <<<<<<<; edit, or Undo"
            ));
            Ok(())
        })
    })
}
