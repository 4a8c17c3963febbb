//! Incremental search for the text typed after `Look ` in a tag.

use apex_commands::exec::Invocation;
use apex_commands::exec::search::find_next;
use apex_replica::ids::ViewId;
use apex_replica::model::buffer::View;
use apex_replica::replica::tag_text::split_tag;
use apex_replica::replica::windows::tags;
use apex_replica::text::Span;

use crate::app::intent::Intent;
use crate::app::windows::scroll::{Reveal, reveal, sideways};
use crate::app::workspace::{NO_FOCUS, Workspace};
use crate::input::Edit;

const PREFIX: &str = "Look ";

#[derive(Debug, Default)]
pub(crate) struct Find {
    search: Option<Search>,
}

#[derive(Debug)]
struct Search {
    body: ViewId,
    /// The selection and scroll position to return to.
    start: View,
    /// The search ends when the focus moves.
    focus_epoch: u64,
    has_match: bool,
}

impl Find {
    pub(crate) fn is_active(&self, ws: &Workspace) -> bool {
        self.search
            .as_ref()
            .is_some_and(|search| search.focus_epoch == ws.focus_epoch)
    }

    /// Focuses the tag and selects the previous query.
    pub(crate) fn start(&mut self, ws: &mut Workspace) -> Option<Intent> {
        let Some(window) = ws.focus.and_then(|view| ws.window_for(view)) else {
            ws.info(NO_FOCUS);
            return None;
        };
        let tag = ViewId::Tag(window);
        let body = ViewId::Body(window);
        let text = tags::text(ws.node(), window)?;
        let start = ws.text(body)?.2;
        let previous = split_tag(&text).and_then(|(_, user)| user.rsplit_once(PREFIX));
        let count = previous.map_or(0, |(_, query)| query.chars().count() as u64);
        let end = ws.end_of(tag);
        ws.outlines.begin_search(body);
        ws.set_focus(tag);
        ws.set_dot(tag, Span::new(end - count, end));
        self.search = Some(Search {
            body,
            start,
            focus_epoch: ws.focus_epoch,
            has_match: false,
        });
        previous
            .is_none()
            .then(|| Intent::Edit(tag, Edit::Type(format!(" {PREFIX}"))))
    }

    /// Shows the first match of the current query.
    pub(crate) fn update(&mut self, ws: &mut Workspace) {
        let is_active = self.is_active(ws);
        let Some(search) = self.search.as_mut().filter(|_| is_active) else {
            return;
        };
        let Some(buffer) = ws.buffer(search.body) else {
            return;
        };
        let query = query(ws);
        let found = find_next(buffer.text(), &query, Span::at(search.start.dot.q0));
        search.has_match = found.is_some();
        ws.set_dot(search.body, found.unwrap_or(search.start.dot));
        ws.outlines.restore(ws.session.node(), search.body);
        if let Some(found) = found {
            return reveal(ws, search.body, found.q0, Reveal::Quarter);
        }
        ws.set_origin(search.body, search.start.origin);
        sideways::follow(ws, search.body, search.start.dot.q0);
        if !query.is_empty() {
            ws.info(format!("no match for {query}"));
        }
    }

    /// Ends the search at its match. An unchanged query finds the next match.
    pub(crate) fn accept(&mut self, ws: &mut Workspace) -> Option<Intent> {
        let search = self.search.take()?;
        let view = search.body;
        let text = query(ws);
        ws.set_focus(view);
        if search.has_match {
            ws.selected = Some(view);
            return None;
        }
        Some(Intent::Run(Invocation::Search { view, text }))
    }

    pub(crate) fn cancel(&mut self, ws: &mut Workspace) {
        if let Some(Search { body, start, .. }) = self.search.take() {
            ws.set_focus(body);
            ws.set_dot(body, start.dot);
            ws.outlines.restore(ws.session.node(), body);
            ws.set_origin(body, start.origin);
            sideways::follow(ws, body, start.dot.q0);
        }
    }
}

fn query(ws: &Workspace) -> String {
    let tag = ws
        .focus
        .and_then(|view| tags::text(ws.node(), view.window()?))
        .unwrap_or_default();
    tag.rsplit_once(PREFIX)
        .map_or("", |(_, query)| query)
        .to_owned()
}
