//! The first screen: the main keys and the project's recent and changed files, beside its tree.
//!
//! It covers the listing of a project that has no open file. That window stays, so scripts have one
//! to run commands in and typed text has a place. The first edit uncovers it.

mod tree;

use std::rc::Rc;

use apex_commands::exec;
use apex_config::actions::Place;
use apex_replica::ids::{RequestId, ViewId, WindowId};
use apex_replica::model::records::TOOLS_UNLISTED;
use apex_replica::protocol::exec::{Mode, Packet, Submission};
use apex_replica::protocol::request::{CommandRequest, DaemonRequest, Request};
use apex_replica::sort::Sort as _;
use apex_replica::text::Span;

use self::tree::Tree;
use super::canvas::Canvas;
use super::{Context, Overlay, Presence, Response};
use crate::app::bindings::Bindings;
use crate::app::intent::Intent;
use crate::app::part::Reply;
use crate::app::screen::sheet::Sheet;
use crate::app::windows::recent_files;
use crate::app::workspace::Workspace;
use crate::app::workspace::session::Asked;
use crate::browser::parts::{Button, Group, Part};
use crate::input::control::{Command, Control};
use crate::input::keymap::Keymap;
use crate::input::{Direction, Input, Mouse};
use crate::layout::Rect;
use crate::view::below_top_row;
use crate::view::floating::start::{File, FilePlace, KeyRow, Line, Page, Section};
use crate::view::grid::Grid;

/// The actions and the commands of roles that lead to everything else. A low screen has the first.
const MAIN_ROWS: [&str; 7] = ["menu", "Files", "Grep", "Tree", "Status", "help", "quit"];
/// Their picker has the others.
const RECENT_COUNT_MAX: usize = 8;
const FILE_COUNT_MAX: usize = 200;
/// How much of a listing is read, in code points.
const LISTING_COUNT_MAX: u64 = 1 << 16;
/// In a script's command, this stands for the session's tag.
const NO_WINDOW: WindowId = WindowId::new(0);

#[derive(Debug, Default)]
pub(crate) struct Start {
    /// The listing to cover during start-up, so that it does not flash up.
    pub(crate) coming: Option<WindowId>,
    /// `None` while it is not shown.
    source: Option<Source>,
    page: Page<Input>,
    /// The lists that tools have yet to be asked for, each with its heading and its command.
    unasked: Vec<(String, String)>,
    /// The request that finds out whether tools may run programs here without asking the user.
    trust: Option<RequestId>,
    asked: Vec<(Asked<Packet>, String)>,
    tree: Tree,
}

/// The page is filled again when any of this changes.
#[derive(Debug, PartialEq, Eq)]
struct Source {
    root: Rc<str>,
    has_vim_keys: bool,
    /// The tools of its rows.
    tools: Vec<String>,
    /// The listing and its length, if its entries stand in for the tree.
    listing: Option<(WindowId, u64)>,
}

impl Start {
    pub(crate) fn outdate(&mut self) {
        self.source = None;
    }

    /// `awaits_tool` is whether keys wait for a tool's command, which may be the one for the tree.
    pub(crate) fn update(&mut self, ws: &mut Workspace, bindings: &Bindings, awaits_tool: bool) {
        self.coming = None;
        let source = Source::of(ws, bindings);
        if !awaits_tool && self.tree.update(ws, source.is_some()) {
            run(ws, format!("{} --if-project", tree::COMMAND));
        }

        if source != self.source {
            let selected = self.page.selected;
            let selected = selected.map(|place| (place, self.page.file(place).path.clone()));
            *self = Self {
                tree: std::mem::take(&mut self.tree),
                ..Self::default()
            };
            if let Some(source) = &source {
                self.fill(ws, bindings, source);
            }
            self.source = source;
            self.reselect(selected);
        }
        if self.trust.is_none() && !self.unasked.is_empty() {
            self.ask_tools(ws);
        }
    }

    fn fill(&mut self, ws: &mut Workspace, bindings: &Bindings, source: &Source) {
        let table = bindings.table(ws);
        let active = bindings.in_editor(ws);
        let key_row = |name| {
            let row = table.named(name).filter(|row| row.is_offered)?;
            Some(KeyRow {
                label: row.label().into(),
                key: bindings.keys_of(ws, &active, row).into_iter().next()?,
                action: row.input.clone(),
            })
        };
        self.page.remark = "New here? Run apex tutor";
        self.page.keys = MAIN_ROWS.into_iter().filter_map(key_row).collect();

        let root = &source.root;
        let recent = recent_files::below(ws, root).into_iter();
        let recent = recent.take(RECENT_COUNT_MAX);
        let recent = recent.map(|path| format!("{root}{path}"));
        self.add_files(ws, "Recent files".into(), recent.collect());
        if let Some((listing, _)) = source.listing {
            self.add_files(ws, "In this folder".into(), entries(ws, listing));
        }

        if ws.session.is_live() {
            let rows = table.listed_in(Place::StartFiles);
            self.unasked = rows
                .map(|row| (row.label().into(), row.name().into()))
                .collect();
            let request = DaemonRequest::RequireTrust(root.to_string());
            self.trust = Some(ws.session.ask(Request::Daemon(request)));
        }
    }

    /// Keeps the selection when a tool starts, unless another file has come to its place.
    fn reselect(&mut self, selected: Option<(FilePlace, String)>) {
        let Some(((section, index), path)) = selected else {
            return;
        };
        let section_now = self.page.sections.get(section);
        let file_now = section_now.and_then(|section| section.files.get(index));
        if file_now.is_some_and(|file| file.path == path) {
            self.page.selected = Some((section, index));
        }
    }

    /// Runs the command of each list, once its tool has started.
    fn ask_tools(&mut self, ws: &mut Workspace) {
        let is_offered = |(_, line): &mut (String, String)| exec::is_tool_command(ws.state(), line);
        let offered = Vec::from_iter(self.unasked.extract_if(.., is_offered));
        for (heading, line) in offered {
            self.asked.push((run(ws, line), heading));
        }
    }

    pub(super) fn on_reply(&mut self, ws: &Workspace, id: RequestId, reply: &Reply) {
        if self.trust.take_if(|trust| *trust == id).is_some() && reply.is_err() {
            self.unasked.clear();
        }
        let Some(index) = self.asked.iter().position(|(asked, _)| asked.id == id) else {
            return;
        };
        let (asked, _) = &self.asked[index];
        if let Ok(answer) = reply
            && let Ok(Packet::Finished(report)) = asked.codec.decode(answer)
        {
            let (_, heading) = self.asked.remove(index);
            let paths = report.output.lines().filter(|line| line.starts_with('/'));
            self.add_files(ws, heading, paths.map(String::from).collect());
        }
    }

    fn add_files(&mut self, ws: &Workspace, heading: String, paths: Vec<String>) {
        let file = |path: String| File {
            label: ws.relative(&path),
            path,
        };
        let files = Vec::from_iter(paths.into_iter().take(FILE_COUNT_MAX).map(file));
        if !files.is_empty() {
            self.page.sections.push(Section { heading, files });
        }
    }

    /// Paints it below the other overlays, which must not hide it as they would a passive one.
    pub(crate) fn paint_page(&self, ws: &Workspace, grid: &mut Rc<Grid>) {
        if let Some(area) = self.area(ws) {
            self.page.paint(Rc::make_mut(grid), area);
        }
    }

    pub(crate) fn describe(&self, ws: &Workspace, keymap: &Keymap, sheet: &mut Sheet<'_>) {
        let Some(area) = self.area(ws) else { return };
        let key_button = |row: &KeyRow<Input>| {
            let control = Control::run(Command::of(keymap, &row.action)?);
            Some(Button::new(&row.label, control).with_key(&row.key))
        };
        let mut groups = vec![Group {
            heading: self.page.remark.into(),
            buttons: self.page.keys.iter().filter_map(key_button).collect(),
        }];

        for (number, section) in self.page.sections.iter().enumerate() {
            let file_button = |(index, file): (usize, &File)| Button {
                is_current: self.page.selected == Some((number, index)),
                ..Button::new(&file.label, Control::File(file.path.clone())).with_icon("file")
            };
            groups.push(Group {
                heading: section.heading.clone(),
                buttons: section.files.iter().enumerate().map(file_button).collect(),
            });
        }
        let area = area.into();
        sheet.add("start", Part::Start { area, groups });
    }

    fn area(&self, ws: &Workspace) -> Option<Rect> {
        match self.source {
            Some(_) => area(ws, ws.geometry.panes.first_screen()),
            None => area(ws, Some(self.coming?)),
        }
    }

    fn click(&self, ws: &mut Workspace, area: Rect, mouse: Mouse) -> Option<Intent> {
        if let Some(listing) = ws.geometry.panes.first_screen() {
            ws.set_focus(ViewId::Body(listing));
        }
        match self.page.line_at(area, mouse.x, mouse.y)? {
            Line::Key(index) => Some(Intent::Input(self.page.keys[index].action.clone())),
            Line::File(place) => Some(open(self.page.file(place))),
            Line::Title | Line::Blank | Line::Heading { .. } | Line::Footer => None,
        }
    }

    /// Selects the next file, or the first after the last.
    fn step(&mut self, area: Rect, direction: Direction) {
        let mut places = self.page.places(area);
        if direction == Direction::Up {
            places.reverse();
        }
        let selected = self.page.selected;
        let current = places.iter().position(|place| Some(*place) == selected);
        let next = places.get(current.map_or(0, |index| index + 1));
        self.page.selected = next.or(places.first()).copied();
    }
}

impl Overlay for Start {
    fn presence(&self) -> Presence {
        Presence::Hidden
    }

    fn handle(&mut self, cx: &mut Context<'_>, raw: &Input, bound: Option<&Input>) -> Response {
        let Some(area) = self.area(cx.ws) else {
            return Response::Pass;
        };
        if let Input::Mouse(mouse) = *raw {
            // The edge of the panel beside it can be dragged.
            let is_on_page = mouse.is_in(area.indented(u16::from(area.x > 0)));
            if !mouse.is_press() || !is_on_page || cx.ws.geometry.is_browser {
                return Response::Pass;
            }
            return Response::Keep(self.click(cx.ws, area, mouse));
        }

        let listing = cx.ws.geometry.panes.first_screen();
        let has_keyboard = cx.ws.focus == listing.map(ViewId::Body);
        match (direction_of(raw, bound), self.page.selected) {
            (Some(_), Some(place)) if has_keyboard && raw.is_key("Enter") => {
                Response::Keep(Some(open(self.page.file(place))))
            }
            (Some(direction), _) if has_keyboard => {
                self.step(area, direction);
                Response::Keep(None)
            }
            _ => {
                self.page.selected = None;
                Response::Pass
            }
        }
    }

    fn paint(&self, _ws: &Workspace, _canvas: &mut Canvas<'_, '_>) {}
}

impl Source {
    fn of(ws: &Workspace, bindings: &Bindings) -> Option<Self> {
        let listing = ws.geometry.panes.first_screen();
        area(ws, listing)?;
        let root = ws.own_project()?.clone();

        let table = bindings.table(ws);
        let main = MAIN_ROWS.into_iter().filter_map(|name| table.named(name));
        let rows = main.chain(table.listed_in(Place::StartFiles));
        let offered = rows.filter(|row| row.is_offered);

        // The entries must not flash up while the tree's tool is being found or loaded.
        let has_tool = table.named(tree::COMMAND).is_some_and(|row| row.is_offered)
            || TOOLS_UNLISTED.get(ws.state().meta()).is_some();
        let expects_tree = has_tool && tree::has_room(ws);
        let listing = match listing {
            Some(window) if !expects_tree => Some((window, ws.end_of(ViewId::Body(window)))),
            _ => None,
        };
        Some(Self {
            root,
            has_vim_keys: ws.has_vim_keys(),
            tools: offered.map(|row| row.tool.clone()).collect(),
            listing,
        })
    }
}

/// Returns where a key moves the selection. Enter moves it too while nothing is selected, because
/// it must not open an entry of the covered listing.
fn direction_of(raw: &Input, bound: Option<&Input>) -> Option<Direction> {
    // Otherwise the key may end a sequence, such as vim's for another pane.
    let is_for_text = matches!(bound, Some(Input::Edit(_) | Input::Vim(_)));
    let is_vim_command = matches!(bound, Some(Input::Vim(_)));
    let is_key = |name| is_for_text && raw.is_key(name);
    let is_vim_key =
        |letter| is_vim_command && matches!(raw, Input::Key(key) if key.text() == Some(letter));

    if raw.is_key("Tab") || is_key("Down") || is_key("Enter") || is_vim_key('j') {
        Some(Direction::Down)
    } else if raw.is_key("Shift-Tab") || is_key("Up") || is_vim_key('k') {
        Some(Direction::Up)
    } else {
        None
    }
}

fn open(file: &File) -> Intent {
    Intent::open(file.path.clone(), String::new())
}

/// Runs a command as a script would, so that it asks nothing and prints nothing.
fn run(ws: &mut Workspace, text: String) -> Asked<Packet> {
    let submission = Submission {
        window: ws.geometry.panes.first_screen().unwrap_or(NO_WINDOW),
        text,
        mode: Mode::Execute,
    };
    ws.session.ask_typed(CommandRequest::run(submission))
}

/// Returns the paths of a listing's entries: folders first, and without those that start in a dot.
fn entries(ws: &Workspace, listing: WindowId) -> Vec<String> {
    let Some(buffer) = ws.buffer(ViewId::Body(listing)) else {
        return Vec::new();
    };
    let text = buffer.text();
    let start = text.slice(Span::new(0, text.len().min(LISTING_COUNT_MAX)));
    let whole_lines = start.rsplit_once('\n').map_or("", |(lines, _rest)| lines);

    let mut names = Vec::from_iter(whole_lines.lines().filter(|name| !name.starts_with('.')));
    names.order_by_key(|name| !name.ends_with('/'));
    let path = |name| format!("{}{name}", buffer.name());
    names.into_iter().map(path).collect()
}

/// Returns the place of the page: that of a listing, or else the space that no window takes.
fn area(ws: &Workspace, listing: Option<WindowId>) -> Option<Rect> {
    let geometry = &ws.geometry;
    if !geometry.options.has_status_row || ws.session.is_viewer() {
        return None;
    }

    if let Some(listing) = listing {
        let (.., window) = geometry.visible.window(listing)?;
        let has_tag = ws.focus == Some(ViewId::Tag(listing));
        let tag_rows = if has_tag { window.tag.height } else { 0 };
        return Some(window.area.lowered(tag_rows));
    }

    let shown = &geometry.panes.shown;
    if !shown.has_first_screen {
        return None;
    }

    let centre = shown.docks.centre(below_top_row(geometry.inner_size()));
    let areas = geometry.visible.windows().map(|window| window.area);
    let in_centre = areas.filter(|area| centre.x < area.right() && area.x < centre.right());
    let bottom = in_centre.map(|area| area.y).min();
    let height = bottom.map_or(centre.height, |bottom| bottom.saturating_sub(centre.y));
    (height > 0).then(|| centre.first_rows(height))
}
