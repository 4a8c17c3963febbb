//! Pictures and Markdown previews, which a browser shows in place of a window's text.
//!
//! 1. A picture is an ordinary buffer, whose text holds the file's bytes. It therefore reaches the
//!    page like any other buffer, and a viewer gets it only if it is not private.
//! 2. A preview is a scratch window named after its source, so it is moved, closed and restored
//!    like any other. A terminal shows its text, into which it renders the Markdown.

mod anchors;
mod formats;
mod linked;
mod rendered;

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use apex_commands::exec::Invocation;
use apex_commands::exec::path::directory_of;
use apex_replica::ids::{BufferId, RequestId, Shard, Version, ViewId, WindowId};
use apex_replica::model::buffer::Buffer;
use apex_replica::model::entry::{BufferKind, BufferOp};
use apex_replica::replica::node::NodeError;
use apex_replica::replica::rewriting;
use apex_replica::replica::windows::{self, Placement};
use apex_replica::text::name::one_line;

use self::anchors::Anchor;
use self::formats::{MARKDOWN_LEN_MAX, PICTURE_LEN_MAX, is_markdown, is_previewable, picture_type};
use self::linked::{LinkedPictures, linked_file};
use self::rendered::RenderedPreviews;
use crate::app::events::{Effect, Media, Picture};
use crate::app::failure::{Result, fail};
use crate::app::intent::Intent;
use crate::app::part::{Part, Reply};
use crate::app::workspace::Workspace;
use crate::app::workspace::binary::is_binary;
use crate::app::workspace::geometry::catalog::PREVIEW_SUFFIX;
use crate::layout::Rect;
use crate::layout::tree::{Axis, PANE_COUNT_MAX};
use crate::theme::Role;
use crate::view::grid::{Content, Grid};

const NEEDS_BROWSER: &str = "a picture needs a browser; run `apex web start` to open one";
const PLACEHOLDER: &str = "The preview appears here while the file is open.\n";

/// The place on the screen where a front end shows a window's [`Media`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Embed {
    /// The window.
    pub window: WindowId,
    /// Its cells, which the frame leaves blank.
    pub area: Rect,
    /// The parts of `area` that dialogs and menus cover. They do not overlap.
    pub covered: Vec<Rect>,
    /// The first visible line of a preview's source, counted from 0, if the source is visible.
    pub source_line: Option<u64>,
}

/// Decides which windows show media, and sends their contents to the front end.
#[derive(Debug, Default)]
pub(crate) struct MediaWindows {
    pub(crate) is_supported: bool,
    /// The pictures that the user edits as text.
    as_text: BTreeSet<BufferId>,
    /// The source of each visible window's media, as last sent.
    sent: BTreeMap<WindowId, Revision>,
    /// The source of each preview that has been visible, by the preview's own buffer.
    sources: BTreeMap<BufferId, BufferId>,
    /// The place to go to in the file that a link is opening.
    anchor: Option<Anchor>,
    linked: LinkedPictures,
    rendered: RenderedPreviews,
}

#[derive(Debug, PartialEq, Eq)]
struct Revision {
    buffer: BufferId,
    name: String,
    /// `None` while a picture is loading.
    version: Option<Version>,
}

impl MediaWindows {
    /// Runs `Preview`, which opens a file's preview beside it, or closes the visible one.
    pub(crate) fn toggle_preview(&mut self, ws: &mut Workspace, view: ViewId) -> Result {
        let shown = ws
            .window_for(view)
            .and_then(|it| Some((it, ws.text(ViewId::Body(it))?)));
        let Some((window, (id, buffer, _))) = shown.filter(|(_, (_, buffer, _))| {
            is_previewable(buffer.name().trim_end_matches(PREVIEW_SUFFIX))
        }) else {
            return fail("Preview works only in Markdown files and pictures");
        };
        let name = buffer.name().trim_end_matches(PREVIEW_SUFFIX).to_owned() + PREVIEW_SUFFIX;
        if !self.is_supported && !is_markdown_preview(&name) {
            return fail(NEEDS_BROWSER);
        }
        ws.require_lead()?;
        self.as_text.insert(id);
        let is_preview = |it: &WindowId| {
            ws.buffer(ViewId::Body(*it))
                .is_some_and(|buffer| buffer.name() == name)
        };
        let visible = ws.geometry.visible_windows().find(is_preview);
        match visible {
            Some(preview) => windows::close_window(ws.node_mut(), preview),
            None => open_preview(ws, window, &name),
        }?;
        ws.refresh();
        Ok(())
    }

    /// Opens the file of a link that the user has clicked in a window's preview.
    pub(crate) fn follow_link(
        &mut self,
        ws: &Workspace,
        window: WindowId,
        url: &str,
    ) -> Result<Intent> {
        let source = self.source(ws, window).map(|(_, buffer)| buffer.name());
        let Some(path) = source.and_then(|source| linked_file(root_of(ws, source), source, url))
        else {
            return fail(format!(
                "a preview opens only the project's files and http, https and mailto links, not {}",
                one_line(url)
            ));
        };

        self.anchor = Anchor::of(&path, url);
        Ok(Intent::open(path, String::new()))
    }

    /// Says how to see the focused file, if it is a picture of which only the bytes are shown.
    pub(crate) fn hint(&self, ws: &Workspace) -> Option<String> {
        if self.is_supported || ws.session.is_acme() {
            return None;
        }
        let file = ws.buffer(ws.focused_body()?)?;
        let is_picture = picture_type(file.name()).is_some() && is_binary(file);
        is_picture.then(|| NEEDS_BROWSER.into())
    }

    /// Returns whether an intent may proceed. Text that media hide is neither edited nor executed.
    pub(crate) fn admit(&mut self, ws: &mut Workspace, intent: &Intent) -> bool {
        let (Intent::Edit(view, _)
        | Intent::Run(Invocation::Execute { view, .. } | Invocation::Look { view, .. })) = intent
        else {
            return true;
        };
        let ViewId::Body(window) = *view else {
            return true;
        };
        // A rendered preview can be selected and copied.
        let is_reading = !matches!(intent, Intent::Edit(_, edit) if edit.changes_text());
        if !self.is_supported && (is_reading || self.markdown_source(ws, window).is_none()) {
            return true;
        }

        let own = ws.state().buffer_of(*view);
        match self.source(ws, window).map(|(id, _)| id) {
            None => {
                // A new SVG file must not turn into a picture while it is being written.
                let media_type = ws.buffer(*view).and_then(|it| picture_type(it.name()));
                self.as_text.extend(own.filter(|_| media_type.is_some()));
                return true;
            }
            source if source == own => ws.info("this is a picture; Preview shows its source"),
            Some(_) => ws.info("this is a preview; edit its source instead"),
        }
        false
    }

    /// Blanks the bodies that show media. Overlays are painted after this.
    pub(crate) fn paint(&self, ws: &Workspace, grid: &mut Rc<Grid>) {
        for (_, area) in self.areas(ws) {
            let grid = Rc::make_mut(grid);
            grid.fill(area, Role::default());
            grid.cursor = grid.cursor.filter(|(x, y)| !area.contains(*x, *y));
        }
    }

    /// Returns the places of the media in a finished frame.
    pub(crate) fn embeds(&self, ws: &Workspace, grid: &Grid) -> Vec<Embed> {
        let top_line = |source: BufferId| {
            let views = ws.geometry.visible_bodies();
            let (_, buffer, view) = views
                .filter_map(|it| ws.text(it))
                .find(|it| it.0 == source)?;
            Some(buffer.text().line_of(view.origin))
        };
        let embed = |(window, area)| Embed {
            window,
            area,
            covered: covered(grid, area),
            source_line: self.source(ws, window).and_then(|(id, _)| top_line(id)),
        };
        self.areas(ws).into_iter().map(embed).collect()
    }

    fn areas(&self, ws: &Workspace) -> Vec<(WindowId, Rect)> {
        if !self.is_supported || !ws.session.is_attached() {
            return Vec::new();
        }
        let windows = ws.geometry.visible.windows();
        windows
            .filter(|it| it.body.height > 0 && self.source(ws, it.id).is_some())
            .map(|it| (it.id, it.body.after_first_column()))
            .collect()
    }

    /// Renames the previews whose files have been renamed, because the name is their only link.
    fn follow_renames(&mut self, ws: &mut Workspace) {
        for window in ws.geometry.visible_windows() {
            let own = ws.state().buffer_of(ViewId::Body(window));
            if let Some((preview, (source, _))) = own.zip(self.source(ws, window))
                && preview != source
            {
                self.sources.insert(preview, source);
            }
        }

        self.sources.retain(|&preview, &mut source| {
            let state = ws.state();
            let Some((own, file)) = state.buffer(preview).zip(state.buffer(source)) else {
                return false;
            };

            let name = format!("{}{PREVIEW_SUFFIX}", file.name());
            let is_outdated = state.buffer_named(&name).is_none() && is_previewable(file.name());
            let would_leak_name = file.is_private() && !own.is_private();
            if is_outdated && !would_leak_name && ws.node().leads(Shard::Buffer(preview)) {
                let rename = BufferOp::Name { name, group: None };
                if let Err(error) = ws.node_mut().append_buffer(preview, rename) {
                    ws.error(&error);
                }
                ws.refresh();
            }
            true
        });
    }

    /// Returns the Markdown file that a window is the preview of.
    fn markdown_source(&self, ws: &Workspace, window: WindowId) -> Option<BufferId> {
        let name = ws.buffer(ViewId::Body(window))?.name();
        is_markdown_preview(name).then(|| Some(self.source(ws, window)?.0))?
    }

    /// Returns the buffer that a window shows as media, if it does.
    fn source<'a>(&self, ws: &'a Workspace, window: WindowId) -> Option<(BufferId, &'a Buffer)> {
        let state = ws.state();
        let (id, buffer, _) = ws.text(ViewId::Body(window))?;
        if buffer.kind() == BufferKind::Scratch {
            let name = buffer.name().strip_suffix(PREVIEW_SUFFIX);
            let id = state.buffer_named(name.filter(|name| is_previewable(name))?)?;
            return Some((id, state.buffer(id)?));
        }
        let is_picture = buffer.kind() == BufferKind::File
            && picture_type(buffer.name()).is_some()
            && !buffer.text().is_empty()
            // A command or a tool has changed it, and the user must be able to see how.
            && !buffer.is_modified()
            && !self.as_text.contains(&id)
            && state.buffer_named(&format!("{}{PREVIEW_SUFFIX}", buffer.name())).is_none();
        is_picture.then_some((id, buffer))
    }
}

impl Part for MediaWindows {
    fn before_input(&mut self, _ws: &Workspace) {
        self.anchor = None;
    }

    /// Sends the media that have appeared, changed or disappeared.
    fn settle(&mut self, ws: &mut Workspace) {
        if !ws.session.is_attached() {
            return;
        }
        self.follow_renames(ws);
        if let Some(anchor) = self.anchor.take_if(|anchor| anchor.is_reachable(ws)) {
            anchor.go_there(ws);
        }

        if !self.is_supported {
            let windows = ws.geometry.visible_windows();
            let previews = windows.filter_map(|it| Some((it, self.markdown_source(ws, it)?)));
            let previews = previews.collect();
            return self.rendered.update(ws, previews);
        }

        let mut old = std::mem::take(&mut self.sent);
        let mut changes = Vec::new();
        for window in ws.geometry.visible_windows() {
            let Some((id, buffer)) = self.source(ws, window) else {
                continue;
            };
            let revision = Revision::new(id, buffer);
            if old.remove(&window).as_ref() != Some(&revision) {
                let media = if ws.state().awaits_text(id) {
                    Media::Message("Loading…".into())
                } else {
                    media_of(buffer)
                };
                let root = root_of(ws, buffer.name());
                self.linked.follow(window, root, buffer.name(), &media);
                changes.push(Effect::Media(window, media));
            }
            self.sent.insert(window, revision);
        }
        for window in old.into_keys() {
            self.linked.forget(window);
            changes.push(Effect::Media(window, Media::Gone));
        }
        ws.effects.extend(changes);
        self.linked.request_next(ws);
    }

    fn on_reply(&mut self, ws: &mut Workspace, id: RequestId, answer: &Reply) -> Option<Intent> {
        self.linked.on_reply(ws, id, answer);
        None
    }
}

impl Revision {
    fn new(id: BufferId, buffer: &Buffer) -> Self {
        Self {
            buffer: id,
            name: buffer.name().into(),
            version: (!is_loading_picture(buffer)).then(|| buffer.version()),
        }
    }
}

/// Returns whether the focused window is a Markdown file.
pub(crate) fn has_markdown(ws: &Workspace) -> bool {
    let file = ws.focused_body().and_then(|view| ws.buffer(view));
    file.is_some_and(|file| is_markdown(file.name()))
}

/// Returns the directory at which the links in a file start if they start with a slash.
fn root_of<'a>(ws: &'a Workspace, source: &'a str) -> &'a str {
    let has_source = |root: &&str| {
        let rest = source.strip_prefix(root.trim_end_matches('/'));
        rest.is_some_and(|rest| rest.starts_with('/'))
    };
    let project = ws.project().filter(has_source);
    project.unwrap_or(directory_of(source))
}

fn is_markdown_preview(name: &str) -> bool {
    name.strip_suffix(PREVIEW_SUFFIX).is_some_and(is_markdown)
}

fn open_preview(ws: &mut Workspace, source: WindowId, name: &str) -> Result<(), NodeError> {
    let node = ws.node_mut();
    let (buffer, preview) = windows::scratch_window(node, name, Placement::LastColumn)?;
    rewriting::set_scratch_text(node, buffer, PLACEHOLDER)?;
    if ws.geometry.is_phone() {
        // It shows only the focused window.
        ws.set_focus(ViewId::Body(preview));
        return Ok(());
    }

    ws.set_focus(ViewId::Body(source));
    ws.arrange();
    let shown = &mut ws.geometry.panes.shown;
    shown.zoomed = None;
    let has_room = !shown.in_pane(preview) && shown.panes().len() < PANE_COUNT_MAX;
    if ws.has_panes() && has_room {
        ws.geometry.panes.split(Axis::Right, preview);
    }
    Ok(())
}

fn media_of(buffer: &Buffer) -> Media {
    let text = buffer.text();
    let Some(media_type) = picture_type(buffer.name()) else {
        if text.len_bytes() > MARKDOWN_LEN_MAX {
            return too_long("a preview", MARKDOWN_LEN_MAX >> 20);
        }
        return Media::Markdown(text.to_string());
    };
    if is_loading_picture(buffer) {
        return Media::Message("Loading…".into());
    }
    let mut bytes = Vec::new();
    for piece in text.byte_pieces() {
        bytes.extend(piece);
        if bytes.len() > PICTURE_LEN_MAX {
            return too_long("a picture", PICTURE_LEN_MAX as u64 >> 20);
        }
    }
    Media::Picture(Picture { media_type, bytes })
}

fn too_long(what: &str, mebibytes: u64) -> Media {
    Media::Message(format!(
        "This file is too large: {what} is limited to {mebibytes} MiB."
    ))
}

fn is_loading_picture(buffer: &Buffer) -> bool {
    let is_partial = buffer.saved().is_none() && !buffer.is_modified() && !buffer.text().is_empty();
    is_partial && picture_type(buffer.name()).is_some()
}

/// Returns, for each row, the cells from the first to the last that are no longer blank.
fn covered(grid: &Grid, area: Rect) -> Vec<Rect> {
    let row = |y| {
        let is_painted = |x: &u16| {
            let cell = grid.row(y).get(usize::from(*x));
            cell.is_some_and(|it| {
                it.role != Role::default() || grid.content(*it) != Content::Char(' ')
            })
        };
        let x = (area.x..area.right()).find(is_painted)?;
        let width = (x..area.right()).rfind(is_painted)? + 1 - x;
        Some(Rect::row(x, y, width))
    };
    (area.y..area.bottom().min(grid.size.height))
        .filter_map(row)
        .collect()
}
