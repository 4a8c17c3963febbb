//! Follows the proposals that ask for the keyboard.

use alloc::string::String;
use alloc::vec::Vec;

use apex_replica::ids::{BufferId, ViewId};
use apex_replica::model::comparison::Comparing;
use apex_replica::model::proposal::Change;
use apex_replica::replica::windows;
use apex_replica::sam::regexp::Dialect;
use apex_replica::text::Span;

use super::look;
use super::open::{self, ROWS_MIN, Target};
use crate::exec::context::Context;
use crate::exec::effect::Effect;
use crate::exec::error::Result;
use crate::exec::keyboard::Right;

/// Goes where an accepted change leads, if the task may.
pub(crate) fn follow(cx: &mut Context<'_>, right: Right, change: Change) -> Result {
    cx.task().right = right;
    // The UI that has caused it gets the change too.
    if right == Right::Foreign {
        return cx.restore_focus();
    }
    if let Change::Select { view, at } = change {
        let len = cx.env.buffer(view)?.1.text().len();
        return open::reveal(cx, view, at.clamped(len));
    }
    if matches!(change, Change::OpenBeside { .. }) {
        cx.task().right = Right::Waived;
        if open::is_in_file(&cx.env) {
            return Ok(());
        }
    }
    cx.with_lead(Vec::new(), move |cx| match change {
        Change::Open { path, address } | Change::OpenBeside { path, address } => {
            let target = Target {
                dialect: Some(Dialect::Raw),
                ..Target::at(&address)
            };
            open::open(cx, "/", &path, target)
        }
        Change::Look { window, text } => look::look_for_tool(cx, ViewId::Body(window), &text),
        // Even the focused window waits, or an earlier change would take the focus from it later.
        Change::Show { buffer, address } => cx.ask_keyboard(move |cx, _| show(cx, buffer, address)),
        Change::Compare(_, comparing) => focus_comparison(cx, &comparing),
        _ => {
            let docking = change.docking();
            let panel = docking.and_then(|it| cx.env.state().buffer_named(it.name));
            panel.map_or(Ok(()), |buffer| show(cx, buffer, String::new()))
        }
    })
}

fn show(cx: &mut Context<'_>, buffer: BufferId, address: String) -> Result {
    let Some(window) = windows::own_window(cx.env.node(), buffer) else {
        return Ok(());
    };
    let view = ViewId::Body(window);
    cx.focus(view, ROWS_MIN)?;
    if !address.is_empty() {
        return cx.after_load(buffer, move |cx| {
            open::select_address(cx, view, address, Dialect::Raw)
        });
    }
    cx.ask_keyboard(move |cx, is_allowed| {
        if is_allowed {
            let at = Span::at(cx.env.dot(view).q0);
            cx.emit(Effect::Reveal { view, at });
        }
        Ok(())
    })
}

fn focus_comparison(cx: &mut Context<'_>, new: &Comparing) -> Result {
    let ui = cx.env.node().attachment();
    match cx
        .env
        .state()
        .replaced_comparison(&new.description, ui, new.mode)
    {
        Some(comparison) => cx.focus(ViewId::Body(comparison.windows[1]), ROWS_MIN),
        None => Ok(()),
    }
}
