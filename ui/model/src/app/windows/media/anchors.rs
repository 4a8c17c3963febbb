//! Goes to the heading or the line that a link names after its `#`, once its file is open.

use std::collections::BTreeMap;

use apex_replica::ids::ViewId;
use apex_replica::text::Span;
use pulldown_cmark::{Event, Parser, Tag, TagEnd};

use super::formats::{MARKDOWN_LEN_MAX, is_markdown};
use super::linked::percent_decoded;
use crate::app::windows::placeholders;
use crate::app::windows::scroll::{Reveal, reveal};
use crate::app::workspace::Workspace;

#[derive(Debug)]
pub(super) struct Anchor {
    path: String,
    name: String,
}

impl Anchor {
    /// Returns the anchor of a link that leads to `path`, if it has one.
    pub(super) fn of(path: &str, url: &str) -> Option<Self> {
        let name = percent_decoded(url.split_once('#')?.1)?;
        let path = path.into();
        Some(Self { path, name })
    }

    /// Returns whether the file has the focus, and all of its text.
    pub(super) fn is_reachable(&self, ws: &Workspace) -> bool {
        let view = ws.command_view();
        ws.buffer(view).is_some_and(|file| file.name() == self.path)
            && placeholders::awaited_in(ws, view).is_none()
            && !placeholders::is_reading(ws)
    }

    /// As on a forge, an anchor that the file does not have is ignored.
    pub(super) fn go_there(&self, ws: &mut Workspace) {
        let view = ws.command_view();
        if let Some(q) = self.position(ws, view) {
            ws.set_dot(view, Span::at(q));
            reveal(ws, view, q, Reveal::Quarter);
        }
    }

    fn position(&self, ws: &Workspace, view: ViewId) -> Option<u64> {
        let text = ws.buffer(view)?.text();
        if let Some(number) = line_number(&self.name) {
            let last = text.line_of(text.len());
            return Some(text.line_start(number.saturating_sub(1).min(last)));
        }

        if !is_markdown(&self.path) || text.len_bytes() > MARKDOWN_LEN_MAX {
            return None;
        }
        let source = text.to_string();
        let offset = heading_offset(&source, &self.name)?;
        Some(source[..offset].chars().count() as u64)
    }
}

/// Reads `L12`, or the start of `L12-L20`.
fn line_number(anchor: &str) -> Option<u64> {
    anchor.strip_prefix('L')?.split('-').next()?.parse().ok()
}

/// Returns the start of the heading that an anchor names. The second `Usage` is `usage-1`.
fn heading_offset(source: &str, anchor: &str) -> Option<usize> {
    let wanted = slug(anchor);
    let mut counts = BTreeMap::<String, usize>::new();
    let mut words = String::new();

    for (event, range) in Parser::new(source).into_offset_iter() {
        match event {
            Event::Start(Tag::Heading { .. }) => words.clear(),
            Event::Text(piece) | Event::Code(piece) => words += &piece,
            Event::End(TagEnd::Heading(_)) => {
                let mut name = slug(&words);
                let count = counts.entry(name.clone()).or_default();
                if *count > 0 {
                    name += &count.to_string();
                }
                if name == wanted {
                    return Some(range.start);
                }
                *count += 1;
            }
            _ => {}
        }
    }
    None
}

/// Forges disagree about punctuation, so only letters and digits count, as in `preview.ts`.
fn slug(text: &str) -> String {
    text.to_lowercase()
        .replace(|c: char| !c.is_alphanumeric(), "")
}
