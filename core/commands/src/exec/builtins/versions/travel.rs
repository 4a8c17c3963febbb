//! `History earlier` and `History later`, which vim's `g-`, `g+`, `:earlier` and `:later` run.

use alloc::vec::Vec;
use alloc::{format, vec};

use apex_replica::ids::ViewId;
use apex_replica::protocol::versions::{FileVersion, VersionRequest};
use apex_replica::replica::undo::Direction;

use super::requests::{ask, path_of};
use super::restore::{self, Target};
use crate::exec::context::Context;
use crate::exec::error::{Error, Result};
use crate::exec::restoration::Restoration;
use crate::exec::walk::Distance;

pub(super) fn go(
    cx: &mut Context<'_>,
    view: ViewId,
    direction: Direction,
    distance: &str,
) -> Result {
    let invalid = || Error::alert("invalid distance; use a count, alone or before s, m, h, d or f");
    let distance = Distance::parse(distance).ok_or_else(invalid)?;
    let body = cx.env.body(view)?;
    let path = path_of(&cx.env, body)?;
    cx.runtime
        .walks
        .retain(|id, _| cx.env.state().buffer(*id).is_some());
    cx.after_load(cx.env.buffer(body)?.0, move |cx| {
        let start = Restoration::new(&cx.env, body)?;
        ask(cx, VersionRequest::list(path), move |cx, versions| {
            step(cx, start, versions, direction, distance)
        })
    })
}

fn step(
    cx: &mut Context<'_>,
    start: Restoration,
    versions: Vec<FileVersion>,
    direction: Direction,
    distance: Distance,
) -> Result {
    let buffer = start.buffer;
    let newest = versions.first().map_or(0, |it| it.id);
    let stops = cx.runtime.walks.get_or_default(buffer).stops(versions);
    let index = stops.destination(direction, distance);
    if index == stops.position {
        cx.say(match direction {
            Direction::Back => "already at the oldest version",
            Direction::Forth => "already at the newest version",
        });
        return Ok(());
    }
    let FileVersion {
        id,
        ref time,
        ref author,
        ..
    } = stops.versions[index];
    let message = format!(
        "version {} of {}: {time}, {author}",
        index + 1,
        stops.versions.len()
    );
    let path = path_of(&cx.env, start.view)?;
    restore::read(cx, Target { id, path }, start, move |cx, edit| {
        restore::apply(cx, vec![edit], move |cx, done| {
            cx.runtime.walks.get_or_default(buffer).record(newest, id);
            cx.say(&message);
            restore::show(cx, &done[0])
        })
    })
}
