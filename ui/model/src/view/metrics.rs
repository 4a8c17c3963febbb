//! Where each view's text starts and how it wraps. Painting and the mouse share these rules.

use std::rc::Rc;

use apex_replica::ids::{BufferId, ViewId, WindowId};
use apex_replica::model::buffer::Buffer;
use apex_replica::model::entry::BufferKind;
use apex_replica::model::preset;
use apex_replica::model::state::State;
use apex_replica::replica::tag_text::tag_name;
use apex_replica::text::Span;
use unicode_width::{UnicodeWidthChar as _, UnicodeWidthStr as _};

use super::buffer_looks::{BufferLook, BufferLooks};
use super::file_row::Segment;
use super::preferences::{Numbers, Preferences};
use super::project::project;
use super::tags;
use crate::layout::wrap::{Decor, Flow, Shape, Wrap};
use crate::layout::{Rect, Size};

/// Cells between tab stops where no setting says otherwise; acme's.
pub(crate) const TAB_DEFAULT: u16 = 4;
/// The most rows that a tag may take.
const TAG_ROWS_MAX: u16 = 5;
/// How much of a tag is searched for the name, in code points.
const TAG_COUNT_MAX: u64 = 8192;
/// The cells kept for a file's commands, so that they stay in place when `Undo Redo Put` appears.
const COMMANDS_WIDTH: usize = " Del Snarf Undo Redo Put | Look ".len();
/// The cells of the button with which a page closes a pane.
pub(crate) const CLOSE_WIDTH: u16 = 3;
/// The cells that the position needs. With fewer, the tag gets another row.
const POSITION_WIDTH: u16 = 7;
const NAME_WIDTH_MIN: usize = 16;
/// Narrower bodies have no line numbers.
const NUMBERED_WIDTH_MIN: u16 = 24;
/// The least width of a gutter with signs, line numbers and a gap.
const NUMBERED_GUTTER_MIN: u16 = 5;
/// Two signs, such as those of a change and an error, and a gap before the line's number.
const SIGNS_WIDTH: u16 = 3;

/// The value of the setting `layout`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Layout {
    /// Every window has its place in the session's columns.
    #[default]
    Columns,
    /// Each UI shows a few windows, and the others wait in the background.
    Panes,
}

impl Layout {
    pub(crate) fn of(state: &State) -> Self {
        match state.meta().settings.get("layout").map(String::as_str) {
            Some("panes") => Self::Panes,
            Some("columns") => Self::Columns,
            _ if preset::is_acme(state) => Self::Columns,
            _ => Self::Panes,
        }
    }
}

/// The settings that affect the layout.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Options {
    /// Gaps, shortened paths and indicators: everything that `preset = "acme"` leaves out.
    pub(crate) has_trim: bool,
    /// Whether a page draws the titles, hints and scroll bars, which need more room than cells do.
    pub(crate) has_controls: bool,
    pub(crate) layout: Layout,
    pub(crate) preferences: Preferences,
    /// The tag that shows its whole path, because the cursor is in it.
    pub(crate) expanded: Option<ViewId>,
    /// The tag that shows all its commands, because the cursor is at one that is left out.
    pub(crate) unabridged: Option<ViewId>,
    /// The tag with the cursor, and the tag or the body whose gutter is under the pointer. Other
    /// tags show no commands, and other gutters do not mark every fold.
    pub(crate) attended: [Option<ViewId>; 2],
    /// The root that paths are relative to, in place of the session's.
    pub(crate) project: Option<Rc<str>>,
    pub(crate) compared: Option<ComparedViews>,
    /// Whether the last row has the status. Otherwise that shares the top row.
    pub(crate) has_status_row: bool,
    /// The windows whose last row has hints.
    pub(crate) hinted: Vec<WindowId>,
    pub(crate) titles: Vec<Title>,
    pub(crate) looks: BufferLooks,
}

/// The words that take the place of the name in a window's tag.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Title {
    pub(crate) window: WindowId,
    /// Its own name, among those of the panels that share its side.
    pub(crate) tabs: Vec<Segment>,
    /// Whether the rest of the tag has nothing to offer.
    pub(crate) covers_tag: bool,
}

/// The sides of the shown comparison, which are laid out alike.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct ComparedViews {
    pub(crate) views: [ViewId; 2],
    /// Whether long lines are cut, whatever the settings say.
    pub(crate) is_cut: bool,
}

impl Options {
    pub(crate) fn of(state: &State) -> Self {
        let has_trim = !preset::is_acme(state);
        Self {
            has_trim,
            layout: Layout::of(state),
            preferences: Preferences::of(state, None),
            has_controls: false,
            expanded: None,
            unabridged: None,
            attended: [None; 2],
            project: None,
            compared: None,
            has_status_row: has_trim && Layout::of(state) == Layout::Panes,
            hinted: Vec::new(),
            titles: Vec::new(),
            looks: BufferLooks::default(),
        }
    }

    /// Returns the size of a screen without its status row.
    pub(crate) fn inner_size(&self, size: Size) -> Size {
        size.without_last_row(self.has_status_row)
    }

    /// Returns the height of a title, or of a row of hints.
    pub(crate) const fn bar_rows(&self) -> u16 {
        if self.has_controls { 2 } else { 1 }
    }

    pub(crate) fn title(&self, view: ViewId) -> Option<&Title> {
        let mut titles = self.titles.iter();
        titles.find(|title| ViewId::Tag(title.window) == view)
    }

    /// Returns the cells of a title. It covers the commands of a tag that would not fit beside it.
    fn title_width(&self, state: &State, title: &Title, width: u16) -> u16 {
        let own: usize = title.tabs.iter().map(|tab| tab.text.width()).sum();
        let tag = text_of(state, ViewId::Tag(title.window)).map(|(_, tag)| tag_text(tag));
        let tag = tag.unwrap_or_default();
        let omitted = self.omitted(state, title.window, &tag).map(Span::len);
        let omitted = usize::try_from(omitted.iter().sum::<u64>()).unwrap_or(0);
        let commands = tag[tag_name(&tag).len()..].width().saturating_sub(omitted);
        if title.covers_tag || own + commands >= width.into() {
            width
        } else {
            u16::try_from(own).unwrap_or(width)
        }
    }

    /// Returns the parts of a window's tag that are not painted.
    fn omitted(&self, state: &State, window: WindowId, tag: &str) -> [Span; 2] {
        let view = Some(ViewId::Tag(window));
        if self.unabridged == view {
            Default::default()
        } else if self.attended.contains(&view) {
            tags::omitted(state, window, tag)
        } else {
            tags::all_commands(tag)
        }
    }

    /// Returns the cells of a window's tag that its name must leave free.
    fn width_after_name(&self, state: &State, window: WindowId, tag: &str) -> usize {
        let is_file = file(state, ViewId::Body(window)).is_some();
        let is_attended = self.attended.contains(&Some(ViewId::Tag(window)));
        let words = tag[tag_name(tag).len()..].width();
        // Without a status row, the height of a tag moves windows, and must not follow the pointer.
        let words = if self.has_status_row && !is_attended {
            let hidden: u64 = tags::all_commands(tag).into_iter().map(Span::len).sum();
            words.saturating_sub(usize::try_from(hidden).unwrap_or(0))
        } else if is_file {
            words.max(COMMANDS_WIDTH)
        } else {
            words
        };

        let at_right = if is_file && !self.has_status_row {
            POSITION_WIDTH
        } else if self.has_controls {
            CLOSE_WIDTH
        } else {
            0
        };
        words + 1 + usize::from(at_right)
    }

    fn comparison_of(&self, view: ViewId) -> Option<ComparedViews> {
        self.compared.filter(|it| it.views.contains(&view))
    }

    /// Returns the view whose settings apply to a view. Both sides of a comparison use its file's.
    fn settings_view(&self, state: &State, view: ViewId) -> ViewId {
        let Some(ComparedViews {
            views: [before, after],
            ..
        }) = self.comparison_of(view)
        else {
            return view;
        };
        if file(state, after).is_some() {
            after
        } else {
            before
        }
    }

    /// Returns the look of a view's file, or of the text in a comparison that has no file.
    fn look_of(&self, state: &State, view: ViewId) -> Option<BufferLook> {
        let (id, buffer) = text_of(state, self.settings_view(state, view))?;
        let has_settings = buffer.kind() == BufferKind::File || self.comparison_of(view).is_some();
        has_settings.then(|| self.looks.get(state, id, buffer))
    }

    /// Returns the preferences of a view, with the wrapping that its text gets.
    pub(crate) fn preferences_in(&self, state: &State, view: ViewId) -> Preferences {
        let look = self.look_of(state, view);
        let own = look.and_then(|look| look.preferences);
        let mut found = own.unwrap_or(self.preferences);

        let is_cut_code = found.cuts_code && look.is_some_and(|look| look.is_code);
        if is_cut_code || self.comparison_of(view).is_some_and(|sides| sides.is_cut) {
            found.wrap = Wrap::Off;
        }
        found
    }

    /// Returns how a text is laid out. A terminal's has the width that its program knows, whatever
    /// room there is.
    pub(super) fn shape(&self, state: &State, id: BufferId, buffer: &Buffer, area: Rect) -> Shape {
        if let Some(term) = state.term(id.term()) {
            return Shape {
                width: term.columns,
                tab: TAB_DEFAULT,
                is_of_cells: true,
            };
        }
        Shape {
            width: area.width.max(1),
            tab: self.looks.get(state, id, buffer).tab,
            is_of_cells: false,
        }
    }

    /// Returns the cells between a view's box or scroll bar and its text, out of `width`.
    pub(crate) fn gutter(&self, state: &State, view: ViewId, width: u16) -> u16 {
        if let Some(title) = self.title(view) {
            return self.title_width(state, title, width);
        }
        let numbered = |buffer: &Buffer| {
            let digits = u16::try_from(buffer.text().line_count().ilog10() + 1).unwrap_or(0);
            let signs_width = if self.has_trim { SIGNS_WIDTH } else { 1 };
            (signs_width + digits + 1).max(NUMBERED_GUTTER_MIN)
        };
        if let Some(compared) = self
            .comparison_of(view)
            .filter(|_| width >= NUMBERED_WIDTH_MIN)
        {
            let sides = compared
                .views
                .into_iter()
                .filter_map(|it| text_of(state, it));
            return sides.map(|(_, it)| numbered(it)).max().unwrap_or(0);
        }
        let has_numbers = self.preferences_in(state, view).numbers != Numbers::Off;
        match file(state, view) {
            Some(file) if has_numbers && width >= NUMBERED_WIDTH_MIN => numbered(file),
            // Each row of a panel starts with a space.
            None if state.dock_of(view).is_some() => 0,
            _ => self.gap(width),
        }
    }

    /// Returns the gutter width of a view without line numbers.
    pub(crate) fn gap(&self, width: u16) -> u16 {
        u16::from(self.has_trim && width > 2)
    }

    /// Returns how a view's text is laid out in `area`, which excludes the gutter.
    pub(crate) fn flow<'a>(&self, state: &'a State, view: ViewId, area: Rect) -> Option<Flow<'a>> {
        let (id, buffer) = text_of(state, self.settings_view(state, view))?;
        let shape = self.shape(state, id, buffer, area);
        let mut omitted = [Span::default(); 2];
        let (elided, has_ellipsis) = match view {
            ViewId::Tag(window) if self.has_trim && self.expanded != Some(view) => {
                let root = self.project.as_deref().or_else(|| project(state));
                let tag = tag_text(buffer);
                omitted = self.omitted(state, window, &tag);
                match self.title(view) {
                    Some(_) => (
                        u16::try_from(tag_name(&tag).chars().count()).unwrap_or(0),
                        false,
                    ),
                    None => {
                        let reserved = self.width_after_name(state, window, &tag);
                        elided(&tag, root, usize::from(area.width).saturating_sub(reserved))
                    }
                }
            }
            _ => (0, false),
        };
        let is_body = matches!(view, ViewId::Body(_)) && !shape.is_of_cells;
        let preferences = self.preferences_in(state, view);
        let wrap = match preferences.wrap {
            _ if shape.is_of_cells => Wrap::Characters,
            _ if state.dock(id).is_some() => Wrap::Off,
            wrap if self.comparison_of(view).is_some() => wrap,
            // Commands, messages and questions must be readable without scrolling.
            Wrap::Off if buffer.kind() != BufferKind::File && self.has_trim => Wrap::Words,
            Wrap::Off if buffer.kind() != BufferKind::File => Wrap::Characters,
            wrap => wrap,
        };
        Some(Flow {
            shape,
            wrap,
            keeps_indent: preferences.keeps_indent && is_body,
            left: 0,
            elided,
            has_ellipsis,
            omitted,
            term: state.term(id.term()),
            decor: Decor::default(),
        })
    }

    /// Returns the height of a window's tag, given the cells beside its box.
    pub(super) fn tag_rows(&self, state: &State, view: ViewId, width: u16) -> Option<u16> {
        if self.title(view).is_some() {
            return Some(self.bar_rows());
        }
        let width = width - self.gutter(state, view, width);
        let flow = self.flow(state, view, Rect::row(0, 0, width))?;
        let tag = state.buffer(state.buffer_of(view)?)?;
        let mut rows = flow.rows(tag.text(), 0, TAG_ROWS_MAX.into());
        rows.retain(|row| !row.glyphs.is_empty());
        let is_crowded = width.saturating_sub(rows.last()?.column_of(u64::MAX)) < POSITION_WIDTH;
        let has_position = self.has_trim
            && !self.has_status_row
            && file(state, ViewId::Body(view.window()?)).is_some();
        let count = u16::try_from(rows.len()).ok()? + u16::from(has_position && is_crowded);
        Some(count.min(TAG_ROWS_MAX))
    }
}

/// Returns the buffer that a view shows.
pub(crate) fn text_of(state: &State, view: ViewId) -> Option<(BufferId, &Buffer)> {
    let id = state.buffer_of(view)?;
    Some((id, state.buffer(id)?))
}

/// Returns a view's buffer if it is a file.
pub(super) fn file(state: &State, view: ViewId) -> Option<&Buffer> {
    let (_, buffer) = text_of(state, view)?;
    (buffer.kind() == BufferKind::File).then_some(buffer)
}

/// Returns the last component of the path in a tag. Its directory precedes it.
pub(super) fn file_name(tag: &Buffer) -> Span {
    let text = tag_text(tag);
    let name = tag_name(&text);
    let start = name
        .trim_end_matches('/')
        .rfind('/')
        .map_or(0, |slash| slash + 1);
    Span::new(
        name[..start].chars().count() as u64,
        name.chars().count() as u64,
    )
}

fn tag_text(tag: &Buffer) -> String {
    tag.text()
        .slice(Span::new(0, tag.text().line_end(0).min(TAG_COUNT_MAX)))
}

/// Returns how many code points to hide at the start of a tag: the project's root, and whatever
/// else makes the name wider than `room`. The second result is whether there is more.
fn elided(tag: &str, root: Option<&str>, room: usize) -> (u16, bool) {
    let name = tag_name(tag);
    let count = |len: usize| u16::try_from(name[..len].chars().count()).unwrap_or(0);
    let below_root = root.and_then(|root| name.strip_prefix(root));
    let short = below_root.filter(|rest| !rest.is_empty()).unwrap_or(name);
    let room = room.max(NAME_WIDTH_MIN);
    if short.width() <= room {
        return (count(name.len() - short.len()), false);
    }
    let mut used = 1;
    let cut = name.trim_end_matches(|c: char| {
        used += c.width().unwrap_or(2);
        used <= room
    });
    let slash = name[cut.len()..].trim_end_matches('/').find('/');
    (count(cut.len() + slash.unwrap_or(0)), true)
}
