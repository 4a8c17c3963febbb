//! Notices from tools and the daemon. The status shows the newest for a while, and `+Notices`
//! lists them all. Among several UIs, only the daemon's warnings are announced in each.
//! Notices are copied here because the session drops a notice when its sender detaches.

use apex_replica::ids::{AttachmentId, Millis, NoticeId, SERVER, ViewId};
use apex_replica::limits;
use apex_replica::model::decoration::Severity;
use apex_replica::model::entry::MetaOp;
use apex_replica::model::meta::Meta;
use apex_replica::model::records::TOOL_CARD;
use apex_replica::model::reserved::NOTICES_WINDOW;
use apex_replica::model::role::Role;
use apex_replica::replica::rewriting;
use apex_replica::replica::windows::{Placement, scratch_window, window_of_buffer};
use apex_replica::settings::roles;
use apex_replica::small_map::SmallMap;
use apex_replica::stored::warning::Warning;
use apex_replica::text::Span;

use super::advice::Advisor;
use crate::app::bindings::Bindings;
use crate::app::failure::Result;
use crate::app::part::Part;

use crate::app::windows;
use crate::app::windows::scroll::{Reveal, reveal};
use crate::app::workspace::Workspace;
use crate::input::Input;
use crate::view::{self, Status};

/// Notices from this level up come before other news. Those of level 0 are only listed.
pub(crate) const WARNING_LEVEL: u8 = 2;
/// Cells of the row reserved for its other parts and the hint.
const RESERVED_WIDTH: u16 = 44;
const INFORMATION_MS: u64 = 10_000;
const WARNING_MS: u64 = 30_000;

#[derive(Debug, Default)]
pub(crate) struct Notices {
    all: SmallMap<NoticeId, Notice>,
    last_read: Option<NoticeId>,
}

#[derive(Debug)]
struct Notice {
    level: u8,
    sender: String,
    is_from_tool: bool,
    text: String,
    stay: Stay,
}

/// How long the status shows an unread notice.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Stay {
    /// It has this many milliseconds left, which start once it can be seen.
    For(u64),
    Until(Millis),
    /// The daemon's warnings can be about lost text.
    UntilRead,
    Hidden,
}

impl Notices {
    /// Copies the notices of a snapshot.
    pub(crate) fn load(&mut self, meta: &Meta) {
        for (id, notice) in &meta.notices {
            self.add(*id, meta, notice.owner, notice.level, &notice.text);
        }
    }

    fn add(&mut self, id: NoticeId, meta: &Meta, owner: AttachmentId, level: u8, text: &str) {
        let sender = sender(meta, owner);
        // Some senders name themselves.
        let text = text.strip_prefix(&format!("{sender}: ")).unwrap_or(text);
        self.all.get_or_insert_with(id, || Notice {
            level,
            sender,
            is_from_tool: is_tool(meta, owner),
            text: text.into(),
            stay: match level {
                0 => Stay::Hidden,
                1 => Stay::For(INFORMATION_MS),
                _ if owner == SERVER => Stay::UntilRead,
                _ => Stay::For(WARNING_MS),
            },
        });
        if self.all.len() > limits::NOTICE_COUNT_MAX {
            self.all.pop_first();
        }
    }

    fn unread(&self) -> impl DoubleEndedIterator<Item = &Notice> {
        self.all
            .iter()
            .filter(|(id, notice)| notice.stay != Stay::Hidden && Some(**id) > self.last_read)
            .map(|(_, notice)| notice)
    }

    pub(crate) fn has_warning(&self) -> bool {
        self.unread().any(|notice| notice.level >= WARNING_LEVEL)
    }

    /// Summarizes the unread notices for the status.
    pub(crate) fn status(
        &self,
        ws: &Workspace,
        bindings: &Bindings,
        advisor: &mut Advisor<'_>,
    ) -> Option<Status> {
        let newest = self.unread().next_back()?;
        let width = ws.geometry.size.width;
        let has_warning = self.has_warning();
        let has_status_row = ws.geometry.options.has_status_row;
        let is_alarm = has_warning && (!has_status_row || self.unread().any(Notice::is_alarm));
        let reserved = match (has_warning, has_status_row) {
            (true, false) => RESERVED_WIDTH,
            (false, false) | (true, true) => RESERVED_WIDTH / 2,
            (false, true) => RESERVED_WIDTH / 4,
        };
        let line = newest.text.lines().next().unwrap_or_default();
        let mut text: String = line
            .chars()
            .take(width.saturating_sub(reserved).max(20).into())
            .collect();
        if text.len() < newest.text.trim_end().len() {
            text.push('…');
        }
        text = advisor.reword(&text);
        if newest.is_from_tool {
            text = format!("via {}: {text}", newest.sender);
        }
        if !has_warning {
            return Some(Status { text, is_alarm });
        }
        if !is_alarm {
            text = format!("{} {text}", view::sign(Severity::Warning));
        }
        let key = bindings.key_for(ws, &Input::command("Notices"));
        let key = key.map(|key| format!("{key}: ")).unwrap_or_default();
        let keys = match self.unread().count() {
            1 => format!(" ({key}Notices)"),
            count => format!(" ({key}{count} Notices)"),
        };
        let text = advisor.with_step(&text, &keys, "Notices");
        Some(Status { text, is_alarm })
    }

    /// Hides the notices whose time is over. Time does not count while something covers them.
    pub(crate) fn count_time(&mut self, now: Millis, are_covered: bool) {
        for notice in self.all.values_mut() {
            notice.stay = match notice.stay {
                Stay::Until(end) if end <= now => Stay::Hidden,
                Stay::Until(end) if are_covered => Stay::For(end.raw() - now.raw()),
                Stay::For(ms) if !are_covered => Stay::Until(now.after(ms)),
                other => other,
            };
        }
    }

    /// Runs `Notices`.
    pub(crate) fn show(&mut self, ws: &mut Workspace) -> Result {
        ws.require_lead()?;
        if self.all.is_empty() {
            ws.info("there are no notices");
            return Ok(());
        }
        let (_, window) = scratch_window(ws.node_mut(), NOTICES_WINDOW, Placement::LastColumn)?;
        self.update_window(ws);
        windows::uncover(ws, window);
        let view = ViewId::Body(window);
        let end = ws.end_of(view);
        ws.set_dot(view, Span::at(end));
        reveal(ws, view, end, Reveal::Near);
        self.last_read = self.all.keys().next_back().copied();
        Ok(())
    }

    fn update_window(&self, ws: &mut Workspace) {
        if let Some(buffer) = ws.state().buffer_named(NOTICES_WINDOW)
            && ws.session.is_leading()
            && window_of_buffer(ws.node(), buffer).is_some()
        {
            let text: String = self.all.values().map(Notice::line).collect();
            let result = rewriting::set_scratch_text(ws.node_mut(), buffer, &text);
            ws.check(result);
        }
    }
}

impl Part for Notices {
    fn deadline(&self, _now: Millis) -> Option<Millis> {
        let ends = self.unread().filter_map(|notice| match notice.stay {
            Stay::Until(end) => Some(end),
            _ => None,
        });
        ends.min()
    }

    fn on_meta(&mut self, ws: &mut Workspace, op: &MetaOp) {
        match op {
            MetaOp::Notify {
                notice,
                owner,
                level,
                text,
            } => {
                self.add(*notice, ws.state().meta(), *owner, *level, text);
                let is_alarm = *owner == SERVER && *level >= WARNING_LEVEL;
                let is_own = ws.causes.is_own_notice(*notice);
                let is_addressed = is_own.unwrap_or(is_alarm || ws.is_default_ui());
                if let Some(notice) = self.all.get_mut(notice).filter(|_| !is_addressed) {
                    notice.stay = Stay::Hidden;
                }

                // Until the next key, the answer to the user's yes would hide the installation.
                let is_progress = *owner == SERVER && Warning::Package.matches(text);
                if is_progress && is_addressed && !ws.message.is_alarm {
                    ws.clear_message();
                }
                self.update_window(ws);
            }
            MetaOp::NotifyClear(notice) => drop(self.all.remove(notice)),
            _ => {}
        }
    }
}

impl Notice {
    /// Returns whether it is an error, or a warning of the daemon. A tool's warning is a remark.
    fn is_alarm(&self) -> bool {
        self.level > WARNING_LEVEL || self.stay == Stay::UntilRead
    }

    fn line(&self) -> String {
        let level = match self.level {
            0 => "debug",
            1 => "information",
            2 => "warning",
            _ => "error",
        };
        format!("{}: {level}: {}\n", self.sender, self.text.trim_end())
    }
}

/// Returns whether a sender may be anyone but apex or the user's own command.
fn is_tool(meta: &Meta, id: AttachmentId) -> bool {
    let Some(client) = meta.attachments.get(&id) else {
        return id != SERVER;
    };
    match Role::of(client.kind, &client.name) {
        Role::Editor => false,
        // A tool's file can be named like a command.
        Role::Command => TOOL_CARD.at(&client.name).exists(meta),
        _ => !roles::is_bundled(meta, &client.name),
    }
}

fn sender(meta: &Meta, id: AttachmentId) -> String {
    if id == SERVER {
        return "apexd".into();
    }
    meta.attachments
        .get(&id)
        .map_or_else(|| format!("client {id}"), |client| client.name.clone())
}
