//! Help at the cursor while the user edits: completion, snippet tab stops and popups.
//!
//! Menus and popups appear at unpredictable times, so a key that edits or moves means the same with
//! and without them, until the user selects a row. The exception is Tab, which accepts the first.

mod insert;
pub(crate) mod library;
mod menu;
pub(crate) mod popup;
mod snippet;
mod stops;
mod transform;
mod words;

use apex_replica::ids::{AttachmentId, BufferId, GroupId, Millis, Version, ViewId};
use apex_replica::model::buffer::Buffer;
use apex_replica::model::entry::BufferKind;
use apex_replica::protocol::overlay::{Resolution, Update};
use apex_replica::settings::BufferSettings;
use apex_replica::text::edit::Splice;
use apex_replica::word::{is_name_symbol, is_word};

use self::library::Library;
use self::menu::{Candidate, Caret, Menu, Origin, shown};
use self::popup::{Popup, add_note};
use self::stops::Stops;
use super::answers::Answers;
use super::canvas::Canvas;
use super::{Context, Overlay, Presence, Response, list_motion};
use crate::app::editor::Editor;
use crate::app::failure::{Result, fail};
use crate::app::input::choice::{Choice, Insertion};
use crate::app::intent::Intent;
use crate::app::screen::sheet::Sheet;
use crate::app::tools;
use crate::app::tools::highlighting::TextColours;
use crate::app::workspace::Workspace;
use crate::app::workspace::kind::WindowKind;
use crate::input::control::Control;
use crate::input::key::{Code, Key};
use crate::input::{Action, Edit, Erase, Input, Motion, MouseKind};
use crate::theme::Mark;
use crate::view::floating::cursor::Space;
use crate::view::grid::Grid;

const AUTOMATIC_SETTING: &str = "completion.auto";
/// The standard command that describes the text at the cursor.
const HOVER_COMMAND: &str = "Hover";
const ACCEPTED_COUNT_MAX: usize = 16;

/// An inserted item whose extra edits may still arrive.
#[derive(Debug)]
struct Accepted {
    origin: Origin,
    view: ViewId,
    group: GroupId,
}

/// What became of the last input, if it was used here.
#[derive(Debug)]
pub(crate) enum Used {
    /// It changed only a menu or a popup.
    Browsed,
    Chose(Choice),
}

#[derive(Debug, Default)]
pub(crate) struct Assist {
    pub(crate) library: Library,
    /// Whether a macro is playing. It makes its recorded choices, so no menu opens.
    pub(crate) is_suspended: bool,
    pub(crate) used: Option<Used>,
    /// The command that tells a tool about Esc, until it is routed.
    pub(crate) dismissal: Option<Intent>,
    menu: Option<Menu>,
    popup: Option<Popup>,
    /// Other tools' answers for the popup of [`HOVER_COMMAND`], such as a debugger's value.
    answers: Option<Answers>,
    colours: TextColours,
    stops: Option<Stops>,
    accepted: Vec<Accepted>,
}

impl Assist {
    /// Returns whether an input was used up. `bound` is the input after the key bindings.
    fn take_input(&mut self, cx: &mut Context<'_>, input: &Input, bound: Option<&Input>) -> bool {
        if matches!(input.mouse_kind(), Some(MouseKind::Up(_))) {
            return false;
        }
        self.answers = None;
        self.follow(cx.ws);
        let is_escape = bound == Some(&Input::Edit(Edit::Escape));
        // With vim keys, Esc is not an edit.
        if is_escape || matches!(input, Input::Key(key) if key.canonical() == Key::new(Code::Esc)) {
            self.dismissal = tools::suggestions::dismiss(cx.ws);
        }
        if self.is_suspended || is_escape && self.is_escape_for_selections(cx.ws) {
            self.menu = None;
            self.popup = None;
        }
        let is_used = self.menu_key(cx, input, bound)
            || self.popup_key(bound)
            || self.stop_key(cx, input, bound);
        if is_used {
            self.used.get_or_insert(Used::Browsed);
        }
        let is_editing =
            |bound: &Input| bound.is_typing() || matches!(bound, Input::Edit(Edit::Erase(_)));
        if !is_used && !bound.is_some_and(is_editing) {
            self.menu = None;
        }
        is_used
    }

    /// Returns whether Esc drops selections. A menu or a popup that appears unasked must not
    /// prevent that, or the next key would replace them.
    fn is_escape_for_selections(&self, ws: &Workspace) -> bool {
        let is_requested =
            self.has_choice() || self.popup.as_ref().is_some_and(|it| it.is_requested);
        let selections = ws.selections(ws.command_view());
        let drops =
            selections.len() > 1 || !selections.primary().is_empty() && !ws.session.is_acme();
        drops && !is_requested && self.stops.is_none()
    }

    fn menu_key(&mut self, cx: &mut Context<'_>, input: &Input, bound: Option<&Input>) -> bool {
        let Context { ws, editor, .. } = cx;
        let is_tab_free = self.is_tab_free(ws);
        let Some(menu) = &mut self.menu else {
            return false;
        };
        if let Some((Control::Item(row, label), _)) = input.control() {
            let is_selected = menu.select(*row, label);
            if is_selected {
                self.accept_row(ws, editor);
            }
            return true;
        }
        match (list_motion(input), bound) {
            // Ctrl-N must not jump to a search match just because the rows are late.
            (Some(1), _) if !menu.is_visible() => return menu.activate(ws),
            _ if !menu.is_visible() => return false,
            (Some(1), _) | (_, Some(Input::Action(Action::COMPLETE))) => menu.move_by(ws, 1),
            (_, Some(Input::Edit(Edit::Escape))) => self.menu = None,
            (_, Some(Input::Edit(Edit::Tab))) if is_tab_free => {
                self.accept_row(ws, editor);
            }
            _ if !menu.is_active() => return false,
            (Some(_), _) | (_, Some(Input::Edit(Edit::Move(Motion::Up)))) => menu.move_by(ws, -1),
            (_, Some(Input::Edit(Edit::Move(Motion::Down)))) => menu.move_by(ws, 1),
            (_, Some(Input::Edit(Edit::Newline | Edit::Tab))) => self.accept_row(ws, editor),
            _ => return false,
        }
        true
    }

    /// Returns whether the menu or a snippet has a use for an input, which no tool may then take.
    pub(crate) fn claims(&self, ws: &Workspace, bound: &Input) -> bool {
        let menu = self.menu.as_ref().filter(|menu| menu.is_visible());
        let is_active = menu.is_some_and(Menu::is_active);
        match bound {
            Input::Edit(Edit::Tab) => {
                is_active || self.stops.is_some() || menu.is_some() && self.is_tab_free(ws)
            }
            Input::Edit(Edit::Newline | Edit::Move(Motion::Up | Motion::Down)) => is_active,
            _ => false,
        }
    }

    /// Returns whether an input is for the menu only if tools turn out to have rows for it.
    pub(crate) fn may_claim(&self, input: &Input) -> bool {
        list_motion(input) == Some(1) && self.menu.as_ref().is_some_and(Menu::is_undecided)
    }

    /// Returns whether the user has selected a row of the menu.
    pub(crate) fn has_choice(&self) -> bool {
        self.menu
            .as_ref()
            .is_some_and(|menu| menu.is_visible() && menu.is_active())
    }

    /// Returns whether Tab accepts a row that is not selected. In a snippet it means the next stop.
    fn is_tab_free(&self, ws: &Workspace) -> bool {
        !ws.session.is_acme() && self.stops.is_none()
    }

    /// Says which keys act on a menu without a selected row.
    fn menu_keys(&self, ws: &Workspace) -> &'static str {
        if self.is_tab_free(ws) {
            "Tab accepts, Ctrl-N selects"
        } else if ws.session.is_acme() {
            "Ctrl-N selects"
        } else {
            "Tab moves on, Ctrl-N selects"
        }
    }

    fn popup_key(&mut self, bound: Option<&Input>) -> bool {
        let Some(mut popup) = self.popup.take() else {
            return false;
        };
        let is_used = match bound {
            Some(Input::Edit(Edit::Escape)) => return true,
            Some(Input::Edit(Edit::Move(Motion::PageDown))) => popup.turn(1),
            Some(Input::Edit(Edit::Move(Motion::PageUp))) => popup.turn(-1),
            _ => false,
        };
        let is_editing = bound.is_some_and(|bound| {
            bound.is_typing()
                || matches!(
                    bound,
                    Input::Edit(Edit::Erase(_) | Edit::Move(_)) | Input::Action(Action::COMPLETE)
                )
        });
        self.popup = (is_used || is_editing && popup.is_sticky()).then_some(popup);
        is_used
    }

    fn stop_key(&mut self, cx: &mut Context<'_>, input: &Input, bound: Option<&Input>) -> bool {
        let step = match (input, bound) {
            (Input::Key(key), _) if key.is_back_tab() => -1,
            (_, Some(Input::Edit(Edit::Tab))) => 1,
            _ => return false,
        };
        let has_moved = cx.ws.pending.is_shown() && self.go_to_stop(cx.ws, cx.editor, step);
        self.used = has_moved.then_some(Used::Chose(Choice::Stop(step)));
        has_moved
    }

    fn accept_row(&mut self, ws: &mut Workspace, editor: &mut Editor) {
        let Some(menu) = self.menu.take() else { return };
        let caret = menu.caret;
        let chosen = menu.into_chosen(ws);
        if chosen
            .and_then(|chosen| self.accept(ws, editor, caret, &chosen))
            .is_none()
        {
            ws.error(&"completion not inserted: its edits overlap or are out of range");
        }
    }

    /// Gives Tab its meanings that depend on the text: the next tab stop, or else the user's
    /// snippet whose prefix is before every cursor. It is called at each edit's turn, so typing
    /// ahead into a file that is loading has the same result. Returns whether the edit was used.
    pub(crate) fn before_edit(
        &mut self,
        ws: &mut Workspace,
        editor: &mut Editor,
        view: ViewId,
        edit: &Edit,
    ) -> bool {
        self.menu.take_if(|menu| !menu.keep_up(ws));
        self.stops = self.stops.take().and_then(|stops| stops.follow(ws));
        if *edit != Edit::Tab {
            return false;
        }
        if self.go_to_stop(ws, editor, 1) {
            return true;
        }
        let buffer = file(ws, view);
        let found = buffer.and_then(|buffer| {
            self.library.expansion(
                &BufferSettings::new(ws.state(), buffer),
                &ws.selections(view),
            )
        });
        found.is_some_and(|found| self.insert(ws, editor, view, &found, Vec::new()).is_some())
    }

    /// Returns false if the cursor is not in a snippet.
    fn go_to_stop(&mut self, ws: &mut Workspace, editor: &mut Editor, step: isize) -> bool {
        let Some(stops) = self.stops.take() else {
            return false;
        };
        self.menu = None;
        self.stops = stops.go(ws, editor, step);
        true
    }

    fn accept(
        &mut self,
        ws: &mut Workspace,
        editor: &mut Editor,
        caret: Caret,
        chosen: &Candidate,
    ) -> Option<()> {
        let view = ViewId::Body(caret.window);
        let insertion = chosen.insertion(ws.buffer(view)?.text(), caret.position);
        let extra = insert::carry(ws, view, chosen.base, chosen.item.extra.clone())?;
        let group = self.insert(ws, editor, view, &insertion, extra)?;
        self.used = Some(Used::Chose(Choice::Insert(insertion)));
        chosen.announce_acceptance(ws, caret.buffer);
        if let Some(origin) = chosen.origin.filter(|_| chosen.item.extra.is_empty()) {
            let accepted = Accepted {
                origin,
                view,
                group,
            };
            self.accepted.insert(0, accepted);
            self.accepted.truncate(ACCEPTED_COUNT_MAX);
        }
        Some(())
    }

    /// Makes an insertion at every selection. Returns its undo group.
    fn insert(
        &mut self,
        ws: &mut Workspace,
        editor: &mut Editor,
        view: ViewId,
        insertion: &Insertion,
        extra: Vec<Splice>,
    ) -> Option<GroupId> {
        let settings = BufferSettings::new(ws.state(), ws.buffer(view)?);
        let (plan, stops) = insert::plan(ws, &settings, &ws.selections(view), insertion, extra)?;
        let group = editor.complete(ws, view, plan).ok()?;
        self.stops = self.stops.take().unwrap_or_default().enter(ws, view, stops);
        Some(group)
    }

    /// Makes a recorded choice again.
    pub(crate) fn replay(
        &mut self,
        ws: &mut Workspace,
        editor: &mut Editor,
        choice: Choice,
    ) -> Result {
        self.follow(ws);
        let is_done = match choice {
            Choice::Insert(insertion) => ws
                .focus
                .filter(|view| file(ws, *view).is_some())
                .and_then(|view| self.insert(ws, editor, view, &insertion, Vec::new()))
                .is_some(),
            Choice::Stop(step) => self.go_to_stop(ws, editor, step),
        };
        if !is_done {
            return fail("stopped: the recorded completion does not apply here");
        }
        Ok(())
    }

    fn open_menu(&self, ws: &mut Workspace, caret: Caret, trigger: Option<char>) -> Menu {
        // In a placeholder, Tab after a short name must not start another snippet.
        let is_wanted = caret.owner.is_none() && (trigger.is_none() || self.stops.is_none());
        let buffer = ws.node().shown(caret.buffer).filter(|_| is_wanted);
        let settings = buffer.map(|buffer| BufferSettings::new(ws.state(), buffer));
        let snippets = settings.map(|settings| self.library.for_buffer(&settings));
        Menu::new(ws, caret, trigger, snippets.unwrap_or_default())
    }

    /// Opens the menu on request. Returns false where file names are completed instead.
    pub(crate) fn complete(&mut self, ws: &mut Workspace) -> bool {
        let Some(caret) = Caret::of(ws) else {
            return false;
        };
        let is_path = ws.node().shown(caret.buffer).is_some_and(|buffer| {
            let mut before = buffer.text().chars_before(caret.position);
            before.find(|c| !is_word(*c) && !is_name_symbol(*c) && !".-+@".contains(*c))
                == Some('/')
        });
        let has_source = !self.library.is_empty() || !tools::completion_providers(ws).is_empty();
        if is_path || ws.session.is_acme() && !has_source {
            return false;
        }
        self.menu = Some(self.open_menu(ws, caret, None));
        self.used = Some(Used::Browsed);
        true
    }

    /// Opens, narrows or closes the menu after the user's edit.
    pub(crate) fn after_edit(&mut self, ws: &mut Workspace, edit: &Edit) {
        let previous = self.menu.take();
        self.stops
            .take_if(|_| matches!(edit, Edit::Escape | Edit::Newline));
        if matches!(edit, Edit::Type(_) | Edit::Erase(Erase::Char)) && !self.is_suspended {
            self.menu = self.menu_after(ws, previous, edit);
        }
    }

    fn menu_after(&self, ws: &mut Workspace, previous: Option<Menu>, edit: &Edit) -> Option<Menu> {
        let caret = Caret::of(ws)?;
        let last = ws
            .node()
            .shown(caret.buffer)?
            .text()
            .char_at(caret.position.checked_sub(1)?)?;

        let has_several = ws.selections(ViewId::Body(caret.window)).len() > 1;
        let is_continued = |menu: &Menu| {
            menu.caret.window == caret.window
                && (has_several || menu.caret.word_start == caret.word_start)
        };
        if let Some(mut menu) = previous.filter(|menu| is_word(last) && is_continued(menu)) {
            if menu.caret.word_start == caret.word_start {
                menu.follow(ws, caret, last);
            } else {
                // Typing at earlier cursors has moved the word, and with it the tools' positions.
                let trigger = (!menu.is_active()).then_some(last);
                menu = self.open_menu(ws, caret, trigger);
            }
            return Some(menu);
        }
        let is_automatic = (ws.node().shown(caret.buffer))
            .and_then(|buffer| BufferSettings::new(ws.state(), buffer).get(AUTOMATIC_SETTING))
            .map_or(!ws.session.is_acme(), tools::is_switched_on);
        (is_automatic && matches!(edit, Edit::Type(_)) && !last.is_whitespace())
            .then(|| self.open_menu(ws, caret, Some(last)))
    }

    pub(crate) fn after_undo(&mut self, group: GroupId) {
        self.stops = None;
        self.accepted.retain(|accepted| accepted.group != group);
    }

    /// Drops whatever no longer applies at the cursor.
    fn follow(&mut self, ws: &Workspace) {
        self.menu.take_if(|menu| !menu.keep_up(ws));
        self.popup = self.popup.take().and_then(|popup| popup.follow(ws));
        self.answers.take_if(|Answers { request, .. }| {
            described(ws) != Some(((request.buffer, request.version), request.position))
        });
        self.stops = self.stops.take().and_then(|stops| stops.follow(ws));
    }

    /// Catches up with the session and the clock. Returns true if a requested menu has turned out
    /// to be empty.
    pub(crate) fn advance(&mut self, ws: &mut Workspace) -> bool {
        self.follow(ws);
        if let Some(menu) = &mut self.menu {
            menu.advance(ws);
        }
        self.menu.take_if(|menu| menu.is_fruitless()).is_some()
    }

    /// Notes a command that is sent to a tool. For [`HOVER_COMMAND`], the other tools are asked
    /// too, as they are for the pointer.
    pub(crate) fn on_call(&mut self, ws: &mut Workspace, tool: AttachmentId, command: &str) {
        if command == HOVER_COMMAND
            && !ws.session.is_acme()
            && let Some((text, position)) = described(ws)
        {
            self.answers = Some(Answers::ask(ws, text, position, Some(tool)));
        }
    }

    /// Shows a popup. One that no command has caused goes to every UI, and may be for another.
    pub(crate) fn show(&mut self, ws: &Workspace, popup: Popup, has_command: bool) {
        let new = popup.follow(ws);
        if has_command || !ws.session.has_company() || new.as_ref().is_some_and(|it| it.is_own(ws))
        {
            self.popup = new;
        }
    }

    /// Applies a tool's update, or returns it if it is for a dialog.
    pub(crate) fn on_update(
        &mut self,
        ws: &mut Workspace,
        tool: AttachmentId,
        update: Update,
    ) -> Option<Update> {
        self.follow(ws);
        let shown = self.popup.as_ref().map(|it| (it.tool, it.id));
        match update {
            Update::Close(id) if shown == Some((tool, id)) => self.popup = None,
            Update::Completions {
                request,
                items,
                is_incomplete,
            } => self
                .menu
                .as_mut()?
                .answer(ws, tool, request, items, is_incomplete),
            Update::Hover(answer) => {
                let answers = self.answers.as_mut()?;
                answers.add(ws, tool, &answer, &mut self.colours);
            }
            Update::Resolved(resolution) => self.resolve(ws, tool, resolution),
            Update::PopupCode(id, code) => {
                let popup = self.popup.as_ref().filter(|_| shown == Some((tool, id)))?;
                self.colours.mark(ws, popup.text(), code);
            }
            Update::DocumentationCode {
                request,
                index,
                code,
            } => {
                let origin = Origin {
                    tool,
                    request,
                    index,
                };
                let text = self.menu.as_ref()?.documentation(origin)?;
                self.colours.mark(ws, text, code);
            }
            Update::Highlighted(request, ref blocks) => {
                self.colours.receive(request, blocks);
                return Some(update);
            }
            other => return Some(other),
        }
        None
    }

    fn resolve(&mut self, ws: &mut Workspace, tool: AttachmentId, resolution: Resolution) {
        let origin = Origin {
            tool,
            request: resolution.request,
            index: resolution.index,
        };
        if let Some(index) = self
            .accepted
            .iter()
            .position(|accepted| accepted.origin == origin)
        {
            let Accepted { view, group, .. } = self.accepted.remove(index);
            if !resolution.extra.is_empty()
                && insert::late(ws, view, resolution.base, resolution.extra, group).is_none()
            {
                ws.error(&"the completion's extra edits were not applied: the text has changed");
            }
        } else if let Some(menu) = &mut self.menu {
            menu.resolve(origin, resolution);
        }
    }

    /// Notes that one tool has stopped, or that the connection to all of them was lost.
    pub(crate) fn disconnect(&mut self, stopped: Option<AttachmentId>) {
        self.popup
            .take_if(|popup| stopped.is_none_or(|tool| tool == popup.tool));
        self.menu
            .take_if(|menu| stopped.is_none() || !menu.is_active());
        if stopped.is_none() {
            self.accepted.clear();
        }
    }

    fn is_visible(&self) -> bool {
        self.popup.is_some()
            || self.shown_answers().is_some()
            || self.menu.as_ref().is_some_and(Menu::is_visible)
    }

    fn shown_answers(&self) -> Option<&Answers> {
        self.answers.as_ref().filter(|answers| !answers.is_empty())
    }

    fn paint_cells(&self, ws: &Workspace, grid: &mut Grid) {
        let Some((x, y)) = anchor_cell(ws, grid) else {
            return;
        };
        let mut space = Space::around(grid.inner_size(), x, y);
        let menu = self.menu.as_ref().filter(|menu| menu.is_visible());
        let painted = menu.map(|menu| {
            (
                menu,
                shown::paint(menu, ws, grid, &mut space, self.menu_keys(ws)),
            )
        });
        if let Some(answers) = self.shown_answers() {
            space.note(grid, &answers.contents(ws, "", &self.colours).note());
        }
        if let Some(popup) = &self.popup {
            popup.paint(ws, grid, &mut space, self.colours.of(popup.text()));
        }
        if let Some((menu, area)) = painted {
            shown::paint_documentation(menu, ws, grid, &mut space, area, &self.colours);
        }
    }

    fn describe(&self, ws: &Workspace, sheet: &mut Sheet<'_>) {
        let Some(cell) = anchor_cell(ws, sheet.grid) else {
            return;
        };
        let menu = self.menu.as_ref().filter(|menu| menu.is_visible());
        if let Some(menu) = menu {
            shown::describe(menu, ws, sheet, cell, &self.colours, self.menu_keys(ws));
        }
        if let Some(answers) = self.shown_answers() {
            let contents = answers.contents(ws, "", &self.colours);
            add_note(sheet, "answers", &contents.note(), cell);
        }
        if let Some(popup) = &self.popup {
            let styles = self.colours.of(popup.text());
            popup.describe(ws, sheet, cell, styles, menu.is_some());
        }
    }
}

impl Overlay for Assist {
    fn presence(&self) -> Presence {
        Presence::Passive.when(self.is_visible())
    }

    fn handle(&mut self, cx: &mut Context<'_>, raw: &Input, bound: Option<&Input>) -> Response {
        if self.take_input(cx, raw, bound) {
            Response::Keep(None)
        } else {
            Response::Pass
        }
    }

    fn paint(&self, ws: &Workspace, canvas: &mut Canvas<'_, '_>) {
        match canvas {
            Canvas::Cells(grid) => self.paint_cells(ws, grid),
            Canvas::Page(sheet) => self.describe(ws, sheet),
        }
    }

    fn deadline(&self, _now: Millis) -> Option<Millis> {
        self.menu.as_ref()?.words_due
    }
}

/// Returns a view's buffer if it is a file.
fn file(ws: &Workspace, view: ViewId) -> Option<&Buffer> {
    let buffer = ws.buffer(view)?;
    (buffer.kind() == BufferKind::File).then_some(buffer)
}

/// Returns the focused file, and the character at its cursor or else the end of the word before it.
fn described(ws: &Workspace) -> Option<((BufferId, Version), u64)> {
    let (id, buffer, shown) = ws.text(ws.focus?)?;
    if buffer.kind() != BufferKind::File {
        return None;
    }

    let cursor = shown.dot.q0;
    let is_in_word = |q: &u64| buffer.text().char_at(*q).is_some_and(is_word);
    let position = [cursor, cursor.saturating_sub(1)]
        .into_iter()
        .find(is_in_word);
    Some(((id, buffer.version()), position.unwrap_or(cursor)))
}

/// Returns the cell that menus and popups are next to.
fn anchor_cell(ws: &Workspace, grid: &Grid) -> Option<(u16, u16)> {
    let cell = grid.cursor.or_else(|| selection_cell(ws, grid));
    cell.or_else(|| panel_corner(ws))
}

/// Returns the first visible cell of the selection, which is drawn in place of the cursor.
fn selection_cell(ws: &Workspace, grid: &Grid) -> Option<(u16, u16)> {
    let area = ws.geometry.text_area(ws.focus?)?;
    let mut cells =
        (area.y..area.bottom()).flat_map(|y| (area.x..area.right()).map(move |x| (x, y)));
    cells.find(|(x, y)| {
        grid.row(*y)
            .get(usize::from(*x))
            .is_some_and(|cell| cell.role.mark == Mark::Selected)
    })
}

/// Returns the top right corner of the focused panel, which shows no cursor.
fn panel_corner(ws: &Workspace) -> Option<(u16, u16)> {
    let view = ws.focus.filter(|it| ws.kind(*it) == WindowKind::List)?;
    let area = ws.geometry.text_area(view)?;
    Some((area.right(), area.y))
}
