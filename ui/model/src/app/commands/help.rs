//! The help window: F1 and `Help TOPIC`.
//!
//! It is an ordinary window, so its text can be searched, copied and run. The session holds the
//! text and the topic. Each UI derives the styles and links from the topic, and the leading one
//! lays the text out again when the window's width changes.

mod api;
mod keys;
mod manual;
mod topics;

use apex_replica::ids::{BufferId, SERVER, Version, ViewId, WindowId};
use apex_replica::model::decoration::LayerId;
use apex_replica::model::records::HELP_TOPIC;
use apex_replica::replica::node::NodeError;
use apex_replica::replica::windows::{Placement, close_window, scratch_window};
use apex_replica::replica::{buffers, rewriting};
use apex_replica::text::Span;

pub use self::keys::menu_of;
use self::topics::{Destination, OVERVIEW};
use super::key_help;
use crate::app::bindings::Bindings;
use crate::app::events::Effect;
use crate::app::failure::{Result, fail, miss};
use crate::app::windows;
use crate::app::windows::scroll::{Reveal, reveal};
use crate::app::workspace::Workspace;
use crate::app::workspace::double_clicks::Receiver;
use crate::app::workspace::geometry::catalog::{HELP_WINDOW, is_help};
use crate::input::keymap::Binding;
use crate::input::{Button, Edit, Erase, Input, Mouse, MouseKind};
use crate::layout::markdown::Document;

/// The height of the main keys.
const ROWS_MIN: u16 = 22;
const READ_ONLY: &str = "the help is read-only; Esc closes it";

#[derive(Debug, Default)]
pub(crate) struct Help {
    shown: Option<Shown>,
    /// The topics that Backspace returns to.
    history: Vec<(String, Place)>,
    /// The view that had the focus before the help.
    work: Option<ViewId>,
}

#[derive(Debug)]
struct Shown {
    inputs: Inputs,
    /// `None` if the window has other text, because of an edit or another UI's width.
    document: Option<Document>,
}

/// The values that the styles and links were derived from.
#[derive(Debug, PartialEq, Eq)]
struct Inputs {
    window: WindowId,
    buffer: BufferId,
    version: Version,
    topic: String,
    width: usize,
    is_led: bool,
    /// These change when `keys.toml` is saved or a tool starts.
    bindings: Vec<Binding>,
    /// These also change with the window that the user came from.
    local_keys: String,
}

/// A reading position that does not depend on the width.
#[derive(Clone, Copy, Debug, Default)]
struct Place {
    /// The index of the first visible block.
    block: usize,
    /// The index of the link under the cursor.
    link: Option<usize>,
}

impl Help {
    /// Runs `Help TOPIC`.
    pub(crate) fn show(&mut self, ws: &mut Workspace, bindings: &Bindings, topic: &str) -> Result {
        let (topic, section) = topics::split(if topic.is_empty() { OVERVIEW } else { topic });
        if let Err(nearest) = topics::source(ws, bindings, topic, 0) {
            return fail(format!(
                "no help for {topic}; try Help {nearest} or Help topics"
            ));
        }
        if focused_window(ws).is_none() {
            self.work = ws.focus;
            self.history = Vec::new();
        } else if let Some(shown) = &self.shown {
            self.history
                .push((shown.inputs.topic.clone(), shown.place(ws)));
        }
        self.open(ws, bindings, topic, |document, rows| {
            let mut headings = document.headings.iter();
            let heading = headings.find(|(_, name)| Some(name.as_str()) == section);
            // A cursor below the window would scroll the keys out of sight.
            let has_link = topic == OVERVIEW && document.text.lines().count() <= rows;
            Place {
                block: heading.map_or(0, |(start, _)| block_at(document, *start)),
                link: has_link.then_some(0),
            }
        })
    }

    /// Shows the main keys, or closes the help if it has the focus.
    pub(crate) fn toggle(&mut self, ws: &mut Workspace, bindings: &Bindings) -> Result {
        if ws.session.is_acme() {
            return key_help::show(ws, bindings);
        }
        match focused_window(ws) {
            Some(window) => self.close(ws, window),
            None => self.show(ws, bindings, OVERVIEW),
        }
    }

    /// Shows a topic at the place that `choose` finds, given the window's height.
    fn open(
        &mut self,
        ws: &mut Workspace,
        bindings: &Bindings,
        topic: &str,
        choose: impl FnOnce(&Document, usize) -> Place,
    ) -> Result {
        ws.require_lead()?;
        let window = create_window(ws, topic)?;
        ws.set_focus(ViewId::Body(window));
        windows::uncover_rows(ws, window, ROWS_MIN);
        ws.arrange();
        let area = ws.geometry.text_area(ViewId::Body(window));
        let rows = area.map_or(0, |area| area.height.into());
        self.shown = Shown::new(ws, bindings, window, true);
        if let Some(shown) = &self.shown
            && let Some(document) = &shown.document
        {
            shown.go_to(ws, choose(document, rows));
        }
        Ok(())
    }

    fn close(&mut self, ws: &mut Workspace, window: WindowId) -> Result {
        ws.require_lead()?;
        if let Some(view) = self.work.take().filter(|view| ws.text(*view).is_some()) {
            ws.set_focus(view);
        }
        if ws.is_shown_elsewhere(window) && ws.focused_window() != Some(window) {
            ws.arrange();
            return Ok(());
        }
        close_window(ws.node_mut(), window)?;
        self.shown = None;
        ws.refresh();
        Ok(())
    }

    /// Follows changes of a visible help window's width, topic and text, and of the bindings.
    pub(crate) fn update(&mut self, ws: &mut Workspace, bindings: &Bindings) {
        let Some(window) = ws
            .geometry
            .visible_windows()
            .find(|id| is_help(ws.state(), *id))
        else {
            return;
        };
        let inputs = Inputs::of(ws, bindings, window);
        if let Some(shown) = &self.shown
            && Some(&shown.inputs) == inputs.as_ref()
        {
            // A new connection clears all decorations.
            if ws.decorations.get(&shown.layer_id()).is_none() {
                shown.decorate(ws);
            }
            return;
        }
        let old = self.shown.take().filter(|old| old.inputs.window == window);
        let place = old.map(|old| old.place(ws)).unwrap_or_default();
        let body = ws.text(ViewId::Body(window));
        let is_edited = body.is_some_and(|(_, buffer, _)| buffer.undo_group().is_some());
        self.shown = Shown::new(ws, bindings, window, !is_edited);
        if let Some((shown, before)) = self.shown.as_ref().zip(inputs)
            && shown.inputs.version != before.version
        {
            shown.go_to(ws, place);
        }
    }

    /// Gives keys their meaning in the help. Returns whether the edit is used up.
    pub(crate) fn on_edit(
        &mut self,
        ws: &mut Workspace,
        bindings: &Bindings,
        edit: &Edit,
    ) -> Result<bool> {
        let view = ws.command_view();
        let window = focused_window(ws).filter(|window| view == ViewId::Body(*window));
        let Some(window) = window.filter(|_| !ws.session.is_acme()) else {
            return Ok(false);
        };
        let at = ws.dot(view).q0;
        let outdent = bindings.keymap.action("outdent").map(|it| &it.input);
        let is_back_tab = matches!(outdent, Some(Input::Edit(it)) if it == edit);
        match edit {
            Edit::Escape => self.close(ws, window)?,
            Edit::Newline if self.has_link(view, at) => self.follow(ws, bindings, view, at)?,
            Edit::Newline => self.select_link(ws, view, true),
            Edit::Erase(Erase::Char) => {
                ws.require_lead()?;
                let Some((topic, place)) = self.history.pop() else {
                    return miss("this is the first page; Esc closes the help");
                };
                self.open(ws, bindings, &topic, |_, _| place)?;
            }
            _ if is_back_tab || *edit == Edit::Tab => self.select_link(ws, view, !is_back_tab),
            _ if edit.changes_text() => ws.info(READ_ONLY),
            _ => return Ok(false),
        }
        Ok(true)
    }

    /// Follows a link after a plain click has put the cursor on it.
    pub(crate) fn on_mouse(
        &mut self,
        ws: &mut Workspace,
        bindings: &Bindings,
        mouse: Mouse,
    ) -> Result {
        let view = ws.command_view();
        let dot = ws.dot(view);
        let area = ws.geometry.text_area(view);
        if mouse.kind == MouseKind::Up(Button::First)
            && dot.is_empty()
            && area.is_some_and(|area| mouse.is_in(area))
            && !ws.session.is_acme()
            && self.has_link(view, dot.q0)
        {
            ws.double_clicks.claim(Receiver::Button);
            self.follow(ws, bindings, view, dot.q0)?;
        }
        Ok(())
    }

    pub(crate) fn has_link(&self, view: ViewId, at: u64) -> bool {
        self.document(view).and_then(|it| it.link_at(at)).is_some()
    }

    /// Follows the link at a position of a view, if there is one.
    pub(crate) fn follow(
        &mut self,
        ws: &mut Workspace,
        bindings: &Bindings,
        view: ViewId,
        at: u64,
    ) -> Result {
        let link = self.document(view).and_then(|document| {
            let link = document.link_at(at)?;
            Destination::parse(&document.links[link]).zip(document.span_of(link))
        });
        match link {
            Some((Destination::Topic(topic), span)) => {
                ws.set_focus(view);
                ws.set_dot(view, span);
                self.show(ws, bindings, &topic)?;
            }
            Some((Destination::Url(url), _)) => {
                ws.info(format!("opening {url}"));
                ws.effects.push(Effect::OpenUrl(url));
            }
            None => {}
        }
        Ok(())
    }

    fn select_link(&self, ws: &mut Workspace, view: ViewId, is_forward: bool) {
        let Some(document) = self.document(view) else {
            return;
        };
        let dot = ws.dot(view);
        let links = (0..document.links.len()).filter_map(|link| document.span_of(link));
        let mut spans: Vec<_> = links.collect();
        spans.sort_unstable();
        let next = if is_forward {
            let is_after = |span: &&Span| span.q0 >= dot.q1;
            spans.iter().find(is_after).or(spans.first())
        } else {
            spans.iter().rfind(|span| span.q0 < dot.q0).or(spans.last())
        };
        match next {
            Some(&span) => {
                ws.set_dot(view, span);
                reveal(ws, view, span.q0, Reveal::Near);
            }
            None => ws.info("this page has no links"),
        }
    }

    fn document(&self, view: ViewId) -> Option<&Document> {
        let shown = self.shown.as_ref()?;
        let is_shown = view == ViewId::Body(shown.inputs.window);
        shown.document.as_ref().filter(|_| is_shown)
    }
}

impl Inputs {
    fn of(ws: &Workspace, bindings: &Bindings, window: WindowId) -> Option<Self> {
        let view = ViewId::Body(window);
        let (id, buffer, _) = ws.text(view)?;
        let area = ws.geometry.text_area(view);
        let width = area.map_or(ws.geometry.size.width, |area| area.width);
        Some(Self {
            window,
            buffer: id,
            version: buffer.version(),
            topic: HELP_TOPIC.get(buffer)?.into(),
            // The cursor needs a cell after a full line.
            width: width.saturating_sub(1).into(),
            is_led: ws.leads_text(view),
            bindings: bindings.in_editor(ws),
            local_keys: keys::local_keys(ws, bindings),
        })
    }
}

impl Shown {
    /// Renders a window's topic. Replaces its text if `may_write` and this UI leads it.
    fn new(
        ws: &mut Workspace,
        bindings: &Bindings,
        window: WindowId,
        may_write: bool,
    ) -> Option<Self> {
        let mut inputs = Inputs::of(ws, bindings, window)?;
        let source = topics::source(ws, bindings, &inputs.topic, inputs.width).ok();
        let can_follow = |link: &str| Destination::parse(link).is_some();
        let document = source.map(|source| Document::render(&source, inputs.width, can_follow));
        if let Some(document) = document.as_ref().filter(|_| may_write && inputs.is_led)
            && let Err(error) =
                rewriting::set_scratch_text(ws.node_mut(), inputs.buffer, &document.text)
        {
            ws.error(&error);
        }
        let buffer = ws.state().buffer(inputs.buffer)?;
        inputs.version = buffer.version();
        let text = buffer.text().to_string();
        let document = document.filter(|document| document.text == text);
        let shown = Self { inputs, document };
        shown.decorate(ws);
        Some(shown)
    }

    fn layer_id(&self) -> LayerId {
        LayerId {
            buffer: self.inputs.buffer,
            tool: SERVER,
            name: HELP_WINDOW.into(),
        }
    }

    fn decorate(&self, ws: &mut Workspace) {
        let plain = Document::default();
        let layer = self
            .document
            .as_ref()
            .unwrap_or(&plain)
            .layer(self.inputs.version);
        ws.decorations.set(self.layer_id(), Some(layer));
    }

    fn place(&self, ws: &Workspace) -> Place {
        let view = ws.text(ViewId::Body(self.inputs.window));
        let found = self.document.as_ref().zip(view);
        found.map_or_else(Place::default, |(document, (.., view))| Place {
            block: block_at(document, view.origin),
            link: document.link_at(view.dot.q0),
        })
    }

    fn go_to(&self, ws: &mut Workspace, place: Place) {
        let Some(document) = &self.document else {
            return;
        };
        let view = ViewId::Body(self.inputs.window);
        let start = document.blocks.get(place.block).copied().unwrap_or(0);
        let link = place.link.and_then(|link| document.span_of(link));
        ws.set_dot(view, link.unwrap_or(Span::at(start)));
        ws.set_origin(view, start);
    }
}

fn block_at(document: &Document, q: u64) -> usize {
    let after = document.blocks.partition_point(|start| *start <= q);
    after.saturating_sub(1)
}

fn create_window(ws: &mut Workspace, topic: &str) -> Result<WindowId, NodeError> {
    let node = ws.node_mut();
    let (buffer, window) = scratch_window(node, HELP_WINDOW, Placement::LastColumn)?;
    buffers::set_buffer(node, buffer, HELP_TOPIC.key(), Some(topic))?;
    Ok(window)
}

/// Returns the help window if its body or tag has the focus.
fn focused_window(ws: &Workspace) -> Option<WindowId> {
    ws.focused_window()
        .filter(|window| is_help(ws.state(), *window))
}
