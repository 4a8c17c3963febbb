//! The first screen: the main keys, and the project's recent and changed files.
//!
//! It is painted beside the listing of a project that has no open file, so that scripts see the
//! same windows and the listing works as usual.

use std::rc::Rc;

use apex_commands::exec;
use apex_config::actions::Place;
use apex_replica::ids::{RequestId, ViewId, WindowId};
use apex_replica::model::entry::BufferKind;
use apex_replica::protocol::exec::{Mode, Packet, Submission};
use apex_replica::protocol::request::{CommandRequest, DaemonRequest, Request};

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
use crate::input::Input;
use crate::input::control::{Command, Control};
use crate::input::keymap::Keymap;
use crate::layout::Rect;
use crate::view::below_top_row;
use crate::view::floating::start::{Entry, Page, Section};
use crate::view::grid::Grid;

/// The actions and the commands of roles that lead to everything else.
const MAIN_ROWS: [&str; 7] = ["menu", "Files", "Grep", "Tree", "Status", "help", "quit"];
const FILE_COUNT_MAX: usize = 20;
/// The cells that are left to the listing.
const LISTING_WIDTH: u16 = 30;
const WIDTH_MIN: u16 = 34;

#[derive(Debug, Default)]
pub(crate) struct Start {
    /// The project that it is shown for, and whether that is with vim keys.
    shown: Option<(Rc<str>, bool)>,
    /// The tools of the rows that it was filled from.
    tools: Vec<String>,
    /// Its entries have the input that a click performs, or the path to open.
    page: Page<Target>,
    /// The lists that tools have yet to be asked for, each with its heading and its command.
    unasked: Vec<(String, String)>,
    /// The request that finds out whether tools may run programs here without asking the user.
    trust: Option<RequestId>,
    asked: Vec<(Asked<Packet>, String)>,
}

#[derive(Clone, Debug)]
enum Target {
    Input(Input),
    File(String),
}

impl Start {
    pub(crate) fn outdate(&mut self) {
        self.shown = None;
    }

    pub(crate) fn update(&mut self, ws: &mut Workspace, bindings: &Bindings) {
        let root = ws.own_project().filter(|_root| area(ws).is_some());
        let shown = root.map(|root| (root.clone(), ws.has_vim_keys()));
        let rows = shown.iter().flat_map(|_| {
            let table = bindings.table(ws);
            let main = MAIN_ROWS.into_iter().filter_map(|name| table.named(name));
            main.chain(table.listed_in(Place::StartFiles))
        });
        let tools = Vec::from_iter(rows.filter(|it| it.is_offered).map(|it| it.tool.clone()));
        if shown != self.shown || tools != self.tools {
            *self = Self {
                shown,
                tools,
                ..Self::default()
            };
            if let Some((root, _)) = self.shown.clone() {
                self.fill(ws, bindings, &root);
            }
        }
        if self.trust.is_none() && !self.unasked.is_empty() {
            self.ask_tools(ws);
        }
    }

    fn fill(&mut self, ws: &mut Workspace, bindings: &Bindings, root: &str) {
        let table = bindings.table(ws);
        let active = bindings.in_editor(ws);
        let key = |name| {
            let row = table.named(name).filter(|row| row.is_offered)?;
            Some(Entry {
                key: bindings.keys_of(ws, &active, row).into_iter().next()?,
                label: row.label().into(),
                target: Target::Input(row.input.clone()),
            })
        };
        self.page.sections.push(Section {
            heading: "New here? Run apex tutor".into(),
            entries: MAIN_ROWS.into_iter().filter_map(key).collect(),
        });
        let recent = recent_files::below(ws, root).into_iter();
        self.add_files(
            ws,
            "Recent files".into(),
            recent.map(|path| format!("{root}{path}")),
        );
        if ws.session.is_live() {
            let rows = table.listed_in(Place::StartFiles);
            self.unasked = rows
                .map(|row| (row.label().into(), row.name().into()))
                .collect();
            self.trust = Some(
                ws.session
                    .ask(Request::Daemon(DaemonRequest::RequireTrust(root.into()))),
            );
        }
    }

    /// Runs each command as a script would, once its tool has started.
    fn ask_tools(&mut self, ws: &mut Workspace) {
        let Some(window) = listing(ws) else { return };
        let is_offered = |(_, line): &mut (String, String)| exec::is_tool_command(ws.state(), line);
        let offered = Vec::from_iter(self.unasked.extract_if(.., is_offered));
        for (heading, text) in offered {
            let mode = Mode::Execute;
            let request = CommandRequest::run(Submission { window, text, mode });
            self.asked.push((ws.session.ask_typed(request), heading));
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
            self.add_files(ws, heading, paths.map(String::from));
        }
    }

    fn add_files(&mut self, ws: &Workspace, heading: String, paths: impl Iterator<Item = String>) {
        let entry = |path: String| Entry {
            key: String::new(),
            label: ws.relative(&path),
            target: Target::File(path),
        };
        let entries = Vec::from_iter(paths.take(FILE_COUNT_MAX).map(entry));
        if !entries.is_empty() {
            self.page.sections.push(Section { heading, entries });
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
        let button = |place, entry: &Entry<Target>| {
            let (control, icon) = match &entry.target {
                Target::Input(input) => (Control::run(Command::of(keymap, input)?), ""),
                Target::File(path) => (Control::File(path.clone()), "file"),
            };
            let button = Button::new(&entry.label, control).with_icon(icon);
            Some(Button {
                is_current: self.page.selected == Some(place),
                ..button.with_key(&entry.key)
            })
        };
        let groups = self
            .page
            .sections
            .iter()
            .enumerate()
            .map(|(number, section)| {
                let entries = section.entries.iter().enumerate();
                let buttons = entries.filter_map(|(index, entry)| button((number, index), entry));
                Group {
                    heading: section.heading.clone(),
                    buttons: buttons.collect(),
                }
            });
        let (area, groups) = (area.into(), groups.collect());
        sheet.add("start", Part::Start { area, groups });
    }

    fn area(&self, ws: &Workspace) -> Option<Rect> {
        self.shown.as_ref().and_then(|_| area(ws))
    }
}

impl Overlay for Start {
    fn presence(&self) -> Presence {
        Presence::Hidden
    }

    fn handle(&mut self, cx: &mut Context<'_>, raw: &Input, _bound: Option<&Input>) -> Response {
        let selected = self.page.selected.take();
        let Some(area) = self.area(cx.ws) else {
            return Response::Pass;
        };
        let has_keyboard = match cx.ws.focus {
            Some(view) => Some(view) == listing(cx.ws).map(ViewId::Body),
            None => true,
        };
        let chosen = match raw {
            Input::Mouse(mouse)
                if mouse.is_press() && mouse.is_in(area) && !cx.ws.geometry.is_browser =>
            {
                self.page.entry_at(area, mouse.y)
            }
            _ if !has_keyboard => return Response::Pass,
            _ if raw.is_key("Enter") && selected.is_some() => selected,
            _ => {
                let is_next = raw.is_key("Tab") || selected.is_some() && raw.is_key("Down");
                let is_back = raw.is_key("Shift-Tab") || selected.is_some() && raw.is_key("Up");
                if is_next || is_back {
                    self.page.selected = self.page.next_file(area, selected, is_next);
                }
                return match self.page.selected {
                    Some(_) => Response::Keep(None),
                    None => Response::Pass,
                };
            }
        };
        Response::Keep(chosen.map(|place| match self.page.target(place).clone() {
            Target::Input(input) => Intent::Input(input),
            Target::File(path) => Intent::open(path, String::new()),
        }))
    }

    fn paint(&self, _ws: &Workspace, _canvas: &mut Canvas<'_, '_>) {}
}

/// Returns the only document of this UI's project, if it lists a directory and is unedited.
fn listing(ws: &Workspace) -> Option<WindowId> {
    let documents = &ws.geometry.panes.catalog.documents;
    let window = *documents.first().filter(|_first| documents.len() == 1)?;
    let buffer = ws.buffer(ViewId::Body(window))?;
    (buffer.kind() == BufferKind::Directory && buffer.undo_group().is_none()).then_some(window)
}

/// Returns the place of the page, if there is no file to show and there is room.
fn area(ws: &Workspace) -> Option<Rect> {
    let geometry = &ws.geometry;
    if !geometry.options.has_status_row || ws.session.is_viewer() {
        return None;
    }
    let area = match listing(ws) {
        Some(window) => geometry
            .visible
            .window(window)?
            .2
            .body
            .indented(LISTING_WIDTH),
        None if geometry.visible.columns.is_empty() => below_top_row(geometry.inner_size()),
        None => return None,
    };
    (area.width >= WIDTH_MIN).then_some(area)
}
