//! Opening files and selecting addresses in them.

use alloc::borrow::ToOwned as _;
use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec;

use apex_replica::ids::{BufferId, Shard, ViewId, WindowId};
use apex_replica::limits::GRACE_UI_MS;
use apex_replica::model::buffer::Buffer;
use apex_replica::model::entry::BufferKind;
use apex_replica::model::place::Place;
use apex_replica::model::records::{INCLUDE_PATH, PROJECT_TERMINAL};
use apex_replica::protocol::Answer;
use apex_replica::protocol::request::{DaemonRequest, FileRequest};
use apex_replica::protocol::typed::{Lines, Opened, Typed};
use apex_replica::replica::anchor::{Anchor, Gravity};
use apex_replica::replica::private::is_private_name;
use apex_replica::replica::rewriting;
use apex_replica::replica::tag_text::split_tag;
use apex_replica::replica::windows::{self, Placement};
use apex_replica::sam::address::user as address;
use apex_replica::sam::regexp::Dialect;
use apex_replica::text::Span;
use apex_replica::text::name;

use super::settings;
use crate::exec::call::Call;
use crate::exec::context::{Context, Purpose, Reply, ThenWith};
use crate::exec::effect::Effect;
use crate::exec::env::Env;
use crate::exec::error::{Error, Result};
use crate::exec::keyboard::Right;
use crate::exec::obstacle;
use crate::exec::path::{expand_home, home, join};

/// The least number of rows for a file that is opened, if its column has room.
pub(super) const ROWS_MIN: u16 = 5;

/// How to show a file.
#[derive(Debug, Default)]
pub(crate) struct Target {
    pub(crate) address: String,
    /// The dialect of the address, if it is not the user's.
    pub(crate) dialect: Option<Dialect>,
    pub(crate) placement: Option<Placement>,
    /// Whether to create a window even if the file has one.
    pub(crate) is_clone: bool,
    pub(crate) is_private: bool,
    /// Whether to wait for the whole file even without an address.
    pub(crate) awaits_load: bool,
    /// The root of the project whose terminal it is.
    pub(crate) terminal_of: Option<String>,
}

impl Target {
    pub(crate) fn at(address: impl Into<String>) -> Self {
        Self {
            address: address.into(),
            ..Self::default()
        }
    }
}

/// Shows the scratch buffer with an absolute name, such as `+Stdin`, or else opens that file.
pub(crate) fn open_named(cx: &mut Context<'_>, name: &str, target: Target) -> Result {
    let state = cx.env.state();
    match state.buffer_named(name) {
        Some(id)
            if !target.is_private
                && state.buffer(id).map(Buffer::kind) == Some(BufferKind::Scratch) =>
        {
            show(cx, id, target)
        }
        _ => open(cx, "/", name, target),
    }
}

pub(crate) fn open(cx: &mut Context<'_>, directory: &str, path: &str, target: Target) -> Result {
    if target.is_private || is_private_name(cx.env.state(), &join(directory, path)) {
        cx.task().is_private = true;
    }

    if target.is_private {
        let Typed { request, codec } = FileRequest::open_private(join(directory, path));
        return cx.ask(Purpose::Open, request, move |cx, reply| {
            let Ok(file) = codec.decode(&reply.answer?) else {
                return Ok(());
            };
            show_on_arrival(cx, file, target)
        });
    }

    let message = FileRequest::Open {
        directory: directory.into(),
        path: path.into(),
    };
    cx.ask(Purpose::Open, message, |cx, reply| {
        opened(cx, reply, target)
    })
}

/// Runs `Settings`. The file is on the daemon's machine.
pub(crate) fn settings_file(cx: &mut Context<'_>, call: &Call) -> Result {
    if !call.argument.is_empty() {
        return Err(Error::alert(
            "Settings takes no arguments; the palette changes a single setting",
        ));
    }
    cx.env.require_lead()?;

    let Typed { request, codec } = DaemonRequest::settings_file();
    cx.ask(Purpose::Open, request, move |cx, reply| {
        let Ok(Lines(lines)) = codec.decode(&reply.answer?) else {
            return Ok(());
        };
        open(cx, "/", &lines.concat(), Target::default())
    })
}

/// Opens each `FILE[:ADDRESS]` of a list. An existing file whose name ends like an address takes
/// precedence.
pub(super) fn open_each(cx: &mut Context<'_>, names: &str, placement: Option<Placement>) -> Result {
    for place in name::split(names) {
        let place = expand_home(&place, home(cx.env.state()));
        let directory = cx.task().directory.clone();
        let target = Target {
            placement,
            ..Target::default()
        };
        let (file, address) = address::split(&place);
        if address.is_empty() {
            open(cx, &directory, file, target)?;
            continue;
        }
        let (path, address) = (join(&directory, file), address.to_owned());
        cx.task().moves_focus = true;
        cx.probe(
            vec![format!("{path}:{address}")],
            move |cx, found| match found.first() {
                Some(whole) => open(cx, &directory, whole, target),
                None => open(cx, &directory, &path, Target { address, ..target }),
            },
        )?;
    }
    Ok(())
}

/// Shows the buffer that the daemon has opened.
pub(super) fn opened(cx: &mut Context<'_>, reply: Reply, target: Target) -> Result {
    let Answer::Opened { buffer, is_new } = reply.answer? else {
        return Ok(());
    };
    show_on_arrival(cx, Opened { buffer, is_new }, target)
}

fn show_on_arrival(cx: &mut Context<'_>, file: Opened, target: Target) -> Result {
    let Opened { buffer, is_new } = file;
    if is_new {
        cx.status("a new file");
    }
    cx.task().moves_focus = true;
    // A client that has fallen behind receives the buffer later, in a snapshot.
    let deadline = cx.task().script.map(|_| cx.env.now.after(GRACE_UI_MS));
    cx.until(
        deadline,
        move |env| !env.has_ui() || env.state().buffer(buffer).is_some(),
        move |cx| show(cx, buffer, target),
    )
}

fn show(cx: &mut Context<'_>, buffer: BufferId, target: Target) -> Result {
    if !cx.env.is_leading() {
        return Err(Error::hint(
            "the file was opened, but another UI took over before it could be shown",
        ));
    }
    // The logged focus can still be another UI's.
    let shows_it = |it: &WindowId| cx.env.state().own_windows_of(buffer).any(|own| own == *it);
    let focused = cx.env.focus.and_then(ViewId::window).filter(shows_it);
    let window = match focused.or_else(|| windows::own_window(cx.env.node(), buffer)) {
        Some(window) if !target.is_clone => window,
        _ => {
            let inherited = settings::include_directories(&cx.env, ViewId::Top);
            let inherited = (!inherited.is_empty()).then(|| INCLUDE_PATH.set(inherited));
            let node = cx.env.node_mut();
            let window = windows::new_window(node, buffer, target.placement.unwrap_or_default())?;
            if let Some(setting) = inherited {
                node.append_window(window, setting.into())?;
            }
            if let Some(root) = &target.terminal_of {
                node.append_window(window, PROJECT_TERMINAL.set(root).into())?;
            }
            cx.task().created = Some(window);
            window
        }
    };
    let view = ViewId::Body(window);
    let is_reopened = cx.task().created == Some(window) && target.address.is_empty();
    if cx.task().right == Right::Waived {
        cx.restore_focus()?;
        if is_in_file(&cx.env) {
            return Ok(());
        }
        cx.emit(Effect::Uncover(view));
    } else {
        cx.focus(view, ROWS_MIN)?;
    }

    let name = cx.env.name(buffer).to_owned();
    after_acceptance(cx, window, move |cx, is_open| {
        if is_open
            && is_reopened
            && let Some(place) = last_place(cx, &name)
        {
            return_to(cx, view, place)
        } else if is_open {
            go_to_address(cx, view, target)
        } else if cx.env.state().buffer(buffer).is_some() {
            show(cx, buffer, target)
        } else {
            Err(Error::alert(format!(
                "{name} was closed in another UI; open it again"
            )))
        }
    })
}

/// Returns whether a file's window has the keyboard.
pub(super) fn is_in_file(env: &Env<'_>) -> bool {
    let body = env.focus.and_then(ViewId::window).map(ViewId::Body);
    body.is_some_and(|it| {
        env.buffer(it)
            .is_ok_and(|(_, it)| it.kind() == BufferKind::File)
    })
}

/// Continues when it is known whether a new window stays. The daemon rejects it if another UI has
/// taken the lead meanwhile, so keys must not go there yet.
pub(super) fn after_acceptance(
    cx: &mut Context<'_>,
    window: WindowId,
    then: impl ThenWith<bool>,
) -> Result {
    let is_decided = move |env: &Env<'_>| !env.may_be_overtaken(Shard::Window(window));
    cx.until(None, is_decided, move |cx| {
        let is_open = cx.env.buffer(ViewId::Body(window)).is_ok();
        then(cx, is_open)
    })
}

/// Returns where the user has left a file. Scripts and the acme preset start at its beginning.
fn last_place(cx: &mut Context<'_>, name: &str) -> Option<Place> {
    let is_wanted = obstacle::can_ask(cx) && cx.task().right != Right::Waived;
    cx.env.state().place_in(name).filter(|_| is_wanted)
}

/// Keys wait for this as they do for an address, so that they land in one place on any link.
fn return_to(cx: &mut Context<'_>, view: ViewId, place: Place) -> Result {
    let (buffer, _) = cx.env.buffer(view)?;
    cx.task().moves_focus = true;
    cx.after_load(buffer, move |cx| {
        cx.task().moves_focus = false;
        // A tool may have selected something meanwhile.
        match cx.env.buffer(view) {
            Ok((_, found)) if cx.env.dot(view) == Span::at(0) => {
                let at = Span::at(place.position_in(found.text()));
                reveal(cx, view, at)
            }
            _ => Ok(()),
        }
    })
}

fn go_to_address(cx: &mut Context<'_>, view: ViewId, target: Target) -> Result {
    let (buffer, _) = cx.env.buffer(view)?;
    cx.task().moves_focus = !target.address.is_empty() || target.awaits_load;
    if target.address.is_empty() && !target.awaits_load && cx.task().script.is_none() {
        return Ok(());
    }
    let select = move |cx: &mut Context<'_>| {
        cx.task().moves_focus = false;
        if target.address.is_empty() || cx.env.buffer(view).is_err() {
            return Ok(());
        }
        let dialect = target.dialect.unwrap_or_else(|| cx.env.dialect());
        select_address(cx, view, target.address, dialect)
    };
    cx.after_load(buffer, move |cx| {
        // The address is looked up in the log, which can lack what the user has typed.
        if cx.is_awaited() {
            cx.after_edits(buffer, select)
        } else {
            select(cx)
        }
    })
}

/// Selects and reveals an address, relative to the view's selection.
pub(super) fn select_address(
    cx: &mut Context<'_>,
    view: ViewId,
    address: String,
    dialect: Dialect,
) -> Result {
    if let Some(warning) = address::warning(&address, dialect) {
        cx.warn(Error::logged(warning.to_string()));
    }
    let (dot, is_search) = (cx.env.dot(view), address.contains(['/', '?']));
    let resolve = move |buffer: &Buffer| {
        address::resolve(buffer.text(), dot, &address, dialect)
            .map_err(|error| Error::alert(format!("{}:{address}: {error}", buffer.name())))
    };
    if is_search {
        return locate(cx, view, resolve, move |cx, at| reveal(cx, view, at));
    }
    let at = resolve(cx.env.buffer(view)?.1)?;
    reveal(cx, view, at)
}

/// Searches a view's buffer, and continues with the match adjusted for edits made meanwhile.
pub(super) fn locate(
    cx: &mut Context<'_>,
    view: ViewId,
    find: impl FnOnce(&Buffer) -> Result<Span> + Send + 'static,
    then: impl ThenWith<Span>,
) -> Result {
    let buffer = cx.env.buffer(view)?.0;
    let revision = cx.env.node().revision(buffer);
    // Keys for the searched buffer wait in its own queue, and Esc then cancels at once.
    if cx.env.focus == Some(view) && cx.task().buffer == Some(buffer) {
        cx.task().moves_focus = false;
    }
    if cx.task().title.is_empty() {
        cx.task().title = "Look".into();
    }
    cx.scan(view, find, move |cx, found| {
        let at = Anchor::new(revision, found?, Gravity::Left).get(cx.env.node());
        then(cx, at)
    })
}

/// Selects a span and scrolls to it, unless that would move the cursor of someone who is typing.
pub(super) fn reveal(cx: &mut Context<'_>, view: ViewId, at: Span) -> Result {
    let revision = cx.env.node().revision(cx.env.buffer(view)?.0);
    let anchor = Anchor::new(revision, at, Gravity::Left);
    cx.ask_keyboard(move |cx, is_allowed| {
        let at = anchor.get(cx.env.node());
        if !is_allowed && cx.env.focus == Some(view) {
            let text = cx.env.buffer(view)?.1.text();
            let line = text.line_of(at.q0.min(text.len())) + 1;
            cx.leave_in_background(view, Some(line));
            cx.fail_script("nothing was selected");
            return Ok(());
        }
        cx.select(view, at)?;
        let at = Span::at(at.q0);
        cx.emit(Effect::Reveal { view, at });
        Ok(())
    })
}

/// Replaces the part of a window's tag after the bar.
pub(super) fn set_tag(cx: &mut Context<'_>, window: WindowId, text: &str) -> Result {
    let (id, tag) = cx.env.buffer(ViewId::Tag(window))?;
    let old = tag.text().to_string();
    if let Some((fixed, _)) = split_tag(&old).filter(|_| !text.is_empty()) {
        let tag = format!("{fixed}|{text}");
        rewriting::set_scratch_text(cx.env.node_mut(), id, &tag)?;
    }
    Ok(())
}
