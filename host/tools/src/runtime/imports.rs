//! The functions that tools call, in a module for each interface of `wit/`.
//!
//! An import checks the tool's current permissions and limits, and then either answers from the
//! state that the call sees or queues an effect.

mod answers;
mod comparisons;
mod config;
mod consoles;
mod decorations;
mod desk;
mod diagnostics;
mod editor;
mod files;
mod highlighting;
mod history;
mod hovers;
mod http;
mod input;
mod keymaps;
mod machine;
mod overlays;
mod panels;
mod permissions;
mod process;
mod project;
mod prompts;
mod questions;
mod repository;
mod secrets;
mod selections;
mod services;
mod session;
mod status;
mod storage;
mod streams;
mod terminal;
mod timeline;
mod wasi;

pub(super) use self::config::configured_for_trial;
pub(super) use self::consoles::may_use as may_use_console;
pub(super) use self::highlighting::Job as HighlightJob;
pub(super) use self::input::events as input_events;
pub(super) use self::overlays::event as overlay_event;
pub(super) use self::panels::follow as follow_panels;
pub(super) use self::services::{answering_identity, check_call};
pub(super) use self::session::followable;
pub(super) use self::wasi::{add_to_linker as add_wasi_to_linker, review_open_files};
use super::bindings::wit;
use super::exports::Callback;
use super::guest::Guest;
use super::requests::Pending;

/// Removes from a callback what the tool may not see now.
pub(super) fn redact(guest: &mut Guest, mut callback: Callback) -> Callback {
    let (Callback::Changed(id, _) | Callback::Finished(id, _)) = callback else {
        return callback;
    };
    match (guest.requests.pending.get(&id), &mut callback) {
        (Some(Pending::Scan(scan)), Callback::Changed(_, changes)) => {
            let directories = match scan.directory.clone() {
                Some(root) => vec![root],
                None => changes.iter().map(|change| change.path.clone()).collect(),
            };
            let mut checks = directories.into_iter();
            if let Some(denial) = checks.find_map(|it| wit::files::Host::kind(guest, it).err()) {
                return Callback::Finished(id, Err(denial));
            }
        }
        (Some(&Pending::Command(access)), Callback::Finished(_, Err(error)))
            if editor::may_name_unreadable_file(guest, access) =>
        {
            error.message =
                "the command failed, perhaps for a file that the tool cannot read".into();
        }
        _ => {}
    }
    callback
}
