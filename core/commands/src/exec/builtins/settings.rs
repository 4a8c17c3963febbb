//! Commands that show or change the properties of a buffer or window.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use apex_replica::ids::{BufferId, Version, ViewId};
use apex_replica::model::buffer::Buffer;
use apex_replica::model::entry::{BufferKind, MetaOp};
use apex_replica::model::format::{Eol, EolCounts, Reformat, charset_of};
use apex_replica::model::records::INCLUDE_PATH;
use apex_replica::model::state::State;
use apex_replica::replica::{buffers, undo};
use apex_replica::settings::BufferSettings;
use apex_replica::settings::indent::{self, Indent};
use apex_replica::settings::language;
use apex_replica::text::name;

use crate::exec::call::Call;
use crate::exec::context::Context;
use crate::exec::env::Env;
use crate::exec::error::{Error, Result};
use crate::exec::path::resolve;

const TAB: &str = "tab";
const LANGUAGE_LEN_MAX: usize = 64;

/// Prints a property after the name of its buffer.
fn print(cx: &mut Context<'_>, body: ViewId, text: &str) -> Result {
    let line = format!("{}: {text}", cx.env.buffer(body)?.1.name());
    cx.print(&line, false);
    Ok(())
}

fn set(cx: &mut Context<'_>, body: ViewId, key: &'static str, value: String) -> Result {
    let (id, _) = cx.env.buffer(body)?;
    cx.with_lease(body, move |cx| {
        Ok(buffers::set_buffer(
            cx.env.node_mut(),
            id,
            key,
            Some(&value),
        )?)
    })
}

pub(crate) fn id(cx: &mut Context<'_>, call: &Call) -> Result {
    let window = cx.env.window(call.view)?;
    let (buffer, _) = cx.env.buffer(ViewId::Body(window))?;
    let ids = format!("window {window}, buffer {buffer}");
    print(cx, ViewId::Body(window), &ids)
}

pub(crate) fn tab(cx: &mut Context<'_>, call: &Call) -> Result {
    let body = cx.env.body(call.view)?;
    if call.argument.is_empty() {
        let settings = BufferSettings::new(cx.env.state(), cx.env.buffer(body)?.1);
        let text = format!("Tab {}", indent::tab_stop(&settings));
        return print(cx, body, &text);
    }
    if !matches!(call.argument.parse::<u16>(), Ok(1..=64)) {
        return Err(Error::alert("Tab takes a width from 1 to 64"));
    }
    set(cx, body, TAB, call.argument.clone())
}

/// Returns whether auto-indent is on for a buffer.
#[must_use]
pub fn is_indented(state: &State, buffer: BufferId) -> bool {
    indent::is_automatic(state, state.buffer(buffer))
}

pub(crate) fn indent(cx: &mut Context<'_>, call: &Call) -> Result {
    let body = cx.env.body(call.view)?;
    match call.argument.as_str() {
        "" if is_indented(cx.env.state(), cx.env.buffer(body)?.0) => print(cx, body, "Indent on"),
        "" => print(cx, body, "Indent off"),
        "on" | "off" => set(cx, body, indent::AUTOMATIC, call.argument.clone()),
        "ON" | "OFF" => {
            let led = cx.env.state().buffers().filter(|(id, _)| cx.env.leads(*id));
            let overrides = led.filter(|(_, buffer)| buffer.setting(indent::AUTOMATIC).is_some());
            for id in overrides.map(|(id, _)| id).collect::<Vec<_>>() {
                buffers::set_buffer(cx.env.node_mut(), id, indent::AUTOMATIC, None)?;
            }
            let op = MetaOp::Setting {
                key: indent::AUTOMATIC.into(),
                value: Some(call.argument.to_lowercase()),
            };
            // The next key depends on it.
            cx.task().moves_focus = true;
            cx.request(op)
        }
        unit if Indent::parse(unit).is_some() => set(cx, body, indent::SETTING, unit.into()),
        _ => Err(Error::alert(
            "Indent takes on, off, ON or OFF, `tabs`, or from 1 to 64 spaces",
        )),
    }
}

pub(crate) fn language(cx: &mut Context<'_>, call: &Call) -> Result {
    let body = cx.env.body(call.view)?;
    if call.argument.is_empty() {
        let settings = BufferSettings::new(cx.env.state(), cx.env.buffer(body)?.1);
        let text = format!("Language {}", settings.language().unwrap_or("unknown"));
        cx.say(&text);
        return Ok(());
    }
    if call.argument.len() > LANGUAGE_LEN_MAX || call.argument.contains(char::is_whitespace) {
        return Err(Error::alert(
            "Language takes one name, such as rust or python",
        ));
    }
    set(cx, body, language::SETTING, call.argument.to_lowercase())
}

pub(super) fn include_directories<'a>(env: &'a Env<'_>, view: ViewId) -> Vec<&'a str> {
    let window = env.window(view).ok().and_then(|id| env.state().window(id));
    window
        .and_then(|window| INCLUDE_PATH.get(window))
        .unwrap_or_default()
}

pub(crate) fn include(cx: &mut Context<'_>, call: &Call) -> Result {
    let window = cx.env.window(call.view)?;
    let known = include_directories(&cx.env, call.view);
    if call.argument.is_empty() {
        let list = if known.is_empty() {
            "has no directories yet".into()
        } else {
            known.join(" ")
        };
        return print(cx, ViewId::Body(window), &format!("Incl {list}"));
    }
    cx.env.require_lead()?;
    let directory = cx.env.directory(call.view);
    let added = name::split(&call.argument)
        .map(|name| resolve(cx.env.state(), &directory, &format!("{name}/")));
    let added: Vec<String> = added.collect();

    let all: Vec<&str> = added.iter().map(String::as_str).chain(known).collect();
    if !all.is_empty() {
        let setting = INCLUDE_PATH.set(all);
        cx.env.node_mut().append_window(window, setting.into())?;
    }
    Ok(())
}

pub(crate) fn private(cx: &mut Context<'_>, call: &Call) -> Result {
    let body = cx.env.body(call.view).ok();
    let body = body
        .filter(|body| cx.env.terminal(*body).is_none())
        .ok_or_else(|| Error::alert("Private needs a text window; a terminal cannot be private"))?;
    let (id, buffer) = cx.env.buffer(body)?;
    if buffer.is_private() {
        cx.status("this buffer is already private");
        return Ok(());
    }
    cx.with_lease(body, move |cx| {
        cx.env.node_mut().make_private(id)?;
        cx.status("this buffer is now private, and its text is erased from the journal");
        Ok(())
    })
}

fn file_body(cx: &mut Context<'_>, call: &Call) -> Result<ViewId> {
    if let Ok(body) = cx.env.body(call.view)
        && let Ok((_, buffer)) = cx.env.buffer(body)
        && buffer.kind() == BufferKind::File
    {
        return Ok(body);
    }
    let message = format!(
        "{} works on files; run it in a file's window",
        cx.task().title
    );
    Err(Error::alert(message))
}

/// Applies a format change that was computed on version `base`.
fn reformat(cx: &mut Context<'_>, body: ViewId, base: Version, change: Reformat) -> Result {
    let (id, buffer) = cx.env.buffer(body)?;
    if buffer.version() != base {
        return Err(Error::alert(
            "the buffer changed during the conversion; try again",
        ));
    }
    Ok(undo::reformat(cx.env.node_mut(), id, change)?)
}

pub(crate) fn encoding(cx: &mut Context<'_>, call: &Call) -> Result {
    let (body, name) = (file_body(cx, call)?, call.argument.clone());
    if name.is_empty() {
        cx.say(&format!("Encoding {}", charset_of(cx.env.buffer(body)?.1)));
        return Ok(());
    }
    let plan = move |buffer: &Buffer| (buffer.version(), Reformat::encoding(buffer, &name), name);
    cx.with_lease(body, move |cx| {
        cx.scan(body, plan, move |cx, (base, change, name)| {
            let change = change.map_err(|error| Error::logged(format!("Encoding: {error}")))?;
            let action = if change.is_conversion() {
                "saving will convert the file to"
            } else {
                "reading the file as"
            };
            reformat(cx, body, base, change)?;
            cx.say(&format!("{action} {name}"));
            Ok(())
        })
    })
}

pub(crate) fn eol(cx: &mut Context<'_>, call: &Call) -> Result {
    let body = file_body(cx, call)?;
    let eol = match call.argument.to_ascii_lowercase().as_str() {
        "" => {
            let count = |buffer: &Buffer| EolCounts::of(buffer.text());
            return cx.scan(body, count, |cx, counts| {
                cx.say(&format!("line endings: {counts}"));
                Ok(())
            });
        }
        "lf" => Eol::Lf,
        "crlf" => Eol::Crlf,
        _ => {
            return Err(Error::alert(
                "unknown line ending; use `Eol lf` or `Eol crlf`",
            ));
        }
    };
    let plan = move |buffer: &Buffer| (buffer.version(), Reformat::eol(buffer.text(), eol));
    cx.with_lease(body, move |cx| {
        cx.scan(body, plan, move |cx, (base, change)| {
            reformat(cx, body, base, change)
        })
    })
}
