//! A line of input with an optional list and preview. It does not know where its items come from.

use apex_replica::ids::{Millis, RequestId};
use apex_replica::limits::NAME_LEN_MAX;
use apex_replica::protocol::overlay::{self, Choice, Item, Location};
use apex_replica::protocol::{Answer, ErrorMessage};

use super::list::List;
use super::page;
use super::preview::Preview;
use super::unlisted::{self, Lookup};
use crate::app::input::gate::CANCEL_KEY;
use crate::app::overlay::Context;
use crate::app::overlay::REACTION_MS;
use crate::app::overlay::field::Field;
use crate::app::screen::sheet::Sheet;
use crate::app::windows::recent_files;
use crate::app::workspace::Workspace;
use crate::input::control::Control;
use crate::input::{Button, Edit, Input, Motion, MouseKind};
use crate::view::floating::dialog::{self, Areas, Contents, Shape};
use crate::view::floating::key_footer;
use crate::view::grid::Grid;

/// A key whose result depends on the items, and which therefore waits for them.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Step {
    Accept,
    Alternate,
    Move(isize),
}

/// The row that is added for a query that no item spells out.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum Unlisted {
    /// The file that it names, if the items are paths.
    #[default]
    File,
    /// The folder that it names, and an offer to create a session of that name.
    Project,
    /// An offer to create what it names, with this detail.
    New(&'static str),
}

/// When Tab completes a path, instead of moving down.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum Completion {
    #[default]
    Never,
    Always,
    /// While the query is a path that leads out of the picker's directory.
    Outside,
}

#[derive(Debug, Default)]
pub(super) struct Picker {
    /// Whether a tool has asked for text, rather than for a choice.
    pub(super) is_prompt: bool,
    pub(super) completion: Completion,
    /// The names among which the last Tab could not choose.
    pub(super) candidates: String,
    /// The hint that is shown if nothing matches, or empty.
    pub(super) advice: String,
    pub(super) options: overlay::Picker,
    pub(super) list: List,
    pub(super) preview: Preview,
    lookup: Lookup,
    status: Status,
    /// The key that ends the wait that the status describes.
    pub(super) cancel_key: Option<&'static str>,
    /// The mark of the tool that owns it, or empty.
    pub(super) origin: String,
    pub(super) unlisted: Unlisted,
    /// Counts the queries of a live picker.
    pub(super) generation: u64,
    /// The generation of the list, which stays on the screen until the next one starts to arrive.
    listed_generation: u64,
    is_complete: bool,
    shape: Shape,
    pub(super) field: Field,
    typed_at: Millis,
    step: Option<Step>,
    /// Whether the step was taken on a list that the user had time to see.
    is_deliberate: bool,
}

/// What a picker says below its items.
#[derive(Debug, Default)]
enum Status {
    #[default]
    Empty,
    Text(String),
    /// No more items will arrive, for this reason.
    Abandoned(String),
}

impl Picker {
    pub(super) fn new(options: overlay::Picker, shape: Shape, now: Millis) -> Self {
        let mut list = List::default();
        if !options.is_live {
            list.filter(&options.query, &options.directory);
        }
        let mut field = Field::new(&options.query);
        // A directory is the start of an answer, not a suggestion.
        if shape == Shape::Line && !options.query.ends_with('/') {
            field.select_all();
        }
        Self {
            field,
            options,
            list,
            is_complete: shape == Shape::Line,
            shape,
            typed_at: now,
            ..Self::default()
        }
    }

    pub(super) fn add(&mut self, generation: u64, items: Vec<Item>, is_done: bool) {
        if generation != self.generation {
            return;
        }
        if !items.is_empty() {
            self.list.remove_unlisted();
            self.lookup = Lookup::Unsent;
        }
        if std::mem::replace(&mut self.listed_generation, generation) != generation {
            self.list = List::default();
        }
        if self.options.is_live && !items.is_empty() {
            self.list.highlight(&self.options.query);
        }
        if items.iter().any(|item| item.location.is_some()) {
            self.shape = Shape::ListAndPreview;
        }
        self.list.has_own_order |= self.options.is_live || !items.is_sorted_by_key(|it| &it.label);
        self.list.items.extend(items);
        self.is_complete = is_done;
    }

    /// Stops expecting items. The picker stays open, so that keys meant for it edit no file.
    pub(super) fn abandon(&mut self, why: &str) {
        self.add(self.generation, Vec::new(), true);
        self.options.is_live = false;
        self.options.alternate.clear();
        self.cancel_key = None;
        self.status = Status::Abandoned(why.into());
    }

    pub(super) fn set_status(&mut self, text: String) {
        self.status = Status::Text(text);
    }

    pub(super) fn take_step(&mut self, step: Step, now: Millis) {
        self.step = Some(step);
        self.is_deliberate = self.list.has_moved()
            || self.list.selected().is_some() && now >= self.typed_at.after(REACTION_MS);
    }

    /// Returns whether the user has made a choice, which waits for the items.
    pub(super) const fn is_accepted(&self) -> bool {
        matches!(self.step, Some(Step::Accept | Step::Alternate))
    }

    /// Says why there was nothing to choose.
    pub(super) fn failure(&self) -> String {
        let title = &self.options.title;
        match &self.status {
            Status::Abandoned(why) => format!("{title}: {why}"),
            // A tool says here whether it has failed, or has left out what might have matched.
            Status::Text(why) if !why.is_empty() => match self.list.items.is_empty() {
                true => format!("{title}: {why}"),
                false => format!("{title}: nothing matches ({why})"),
            },
            Status::Empty | Status::Text(_) => format!("{title}: nothing matches"),
        }
    }

    pub(super) fn completes(&self) -> bool {
        let typed = self.field.before_cursor();
        match self.completion {
            Completion::Never => false,
            Completion::Always => true,
            Completion::Outside => ["../", "~/", "/"]
                .into_iter()
                .any(|start| typed.starts_with(start)),
        }
    }

    pub(super) const fn is_waiting(&self) -> bool {
        self.step.is_some()
    }

    /// Returns whether the picker has a use for an input.
    pub(super) fn handle(&mut self, cx: &mut Context<'_>, input: &Input) -> bool {
        if self.field.handle(cx, input) {
            return true;
        }

        let ws = &*cx.ws;
        let rows = self.areas(ws).rows;
        let page = ws
            .geometry
            .shown_row_count(page::LIST)
            .unwrap_or(rows.height);
        let page = isize::try_from(page).unwrap_or(1);
        let step = match input {
            Input::Edit(Edit::Newline) => Step::Accept,
            Input::Edit(Edit::Move(Motion::Down) | Edit::Tab) => Step::Move(1),
            Input::Edit(Edit::Move(Motion::Up)) => Step::Move(-1),
            Input::Edit(Edit::Move(Motion::PageDown)) => Step::Move(page),
            Input::Edit(Edit::Move(Motion::PageUp)) => Step::Move(-page),
            Input::Mouse(mouse) if let MouseKind::Wheel(rows) = mouse.kind => {
                self.list.move_by(rows.signum().into());
                return true;
            }
            Input::Mouse(mouse)
                if mouse.kind == MouseKind::Down(Button::First) && mouse.is_in(rows) =>
            {
                let is_current = self.listed_generation == self.generation;
                let is_selected = is_current && self.list.select_row(mouse.y - rows.y, rows.height);
                if !is_selected {
                    return true;
                }
                Step::Accept
            }
            _ if let Some((Control::Item(index, label), _)) = input.control() => {
                let is_current = self.listed_generation == self.generation;
                let is_selected = is_current && self.list.select_item(*index, label);
                if !is_selected {
                    return true;
                }
                Step::Accept
            }
            _ => return input.is_pointer(),
        };
        self.take_step(step, ws.now);
        true
    }

    /// Makes the field's text the query, if it has changed.
    pub(super) fn follow_field(&mut self, now: Millis) {
        if self.field.text() == self.options.query {
            return;
        }
        self.options.query = self.field.text().into();
        self.typed_at = now;
        if self.options.is_live {
            self.generation += 1;
            self.is_complete = false;
            self.status = Status::Empty;
        } else {
            self.list.filter(self.field.text(), &self.options.directory);
            self.lookup = Lookup::Unsent;
        }
    }

    pub(super) fn on_reply(&mut self, request: RequestId, answer: &Result<Answer, ErrorMessage>) {
        self.preview.on_reply(request, answer);
        match self.lookup.on_reply(request, answer) {
            Some(path) if self.unlisted == Unlisted::Project => self.list.add_folder(&path),
            Some(path) => self.list.add_unlisted(&path),
            None => {}
        }
    }

    /// Returns whether the list has all its rows, in their final order.
    fn settle(&mut self, ws: &mut Workspace) -> bool {
        if !self.is_complete || !self.list.is_ranked() {
            return false;
        }
        if ws.session.is_offline() {
            self.lookup = Lookup::Done;
        } else if matches!(self.lookup, Lookup::Unsent) {
            let name = self.options.query.trim();
            let paths = match self.unlisted {
                Unlisted::File => self.list.missing_paths(),
                Unlisted::Project if self.list.lacks(name) => {
                    let is_path = name.starts_with(['/', '~', '.']);
                    if !is_path && name.len() <= NAME_LEN_MAX {
                        self.list.add_new(name, "create this session");
                    }
                    unlisted::folders(&self.options.directory, name)
                }
                Unlisted::Project => Vec::new(),
                Unlisted::New(detail) => {
                    if name.len() <= NAME_LEN_MAX {
                        self.list.add_new(name, detail);
                    }
                    Vec::new()
                }
            };
            let is_folder = self.unlisted == Unlisted::Project;
            self.lookup = Lookup::start(ws, &self.options.directory, &paths, is_folder);
        }
        matches!(self.lookup, Lookup::Done)
    }

    /// Does a slice of work. Returns the user's choice once it is known.
    pub(super) fn advance(&mut self, ws: &mut Workspace) -> Option<Choice> {
        let recent = || recent_files::below(ws, &self.options.directory);
        self.list.recent.get_or_insert_with(recent);
        self.list.step();
        let is_final = self.settle(ws);
        let has_row = self.listed_generation == self.generation && self.list.selected().is_some();
        let step = self.step.take_if(|step| match step {
            // A live list only grows at its end.
            Step::Accept | Step::Move(_) => {
                is_final || has_row && (self.is_deliberate || self.options.is_live)
            }
            Step::Alternate => is_final,
        });
        match step {
            Some(Step::Move(rows)) => self.list.move_by(rows),
            Some(step) if has_row || step == Step::Alternate || self.shape == Shape::Line => {
                return Some(Choice {
                    generation: self.generation,
                    index: self
                        .list
                        .selected()
                        .filter(|index| !self.list.is_unlisted(*index))
                        .and_then(|index| u32::try_from(index).ok()),
                    query: self.field.text().into(),
                    is_alternate: step == Step::Alternate,
                });
            }
            _ => {}
        }
        self.preview.show(ws, self.location());
        None
    }

    pub(super) fn location(&self) -> Option<Location> {
        self.list.selected_location(&self.options.directory)
    }

    pub(super) fn areas(&self, ws: &Workspace) -> Areas {
        Areas::new(
            ws.geometry.inner_size(),
            self.shape,
            self.list.match_count(),
        )
    }

    /// Counts the matches and the items. A prompt has none.
    fn count(&self) -> String {
        let (matches, items) = (self.list.match_count(), self.list.items.len());
        match self.shape {
            Shape::Line => String::new(),
            _ if self.is_complete && self.list.is_ranked() => format!("{matches}/{items}"),
            _ => format!("{matches}/{items}…"),
        }
    }

    /// Says what it waits for, or why it has no items.
    fn note(&self) -> Option<String> {
        let is_fruitless = matches!(self.lookup, Lookup::Done) && self.list.match_count() == 0;
        let status = match &self.status {
            Status::Abandoned(why) => format!("{why}; Esc closes"),
            _ if self.completes() => self.candidates.clone(),
            Status::Text(text) => text.clone(),
            Status::Empty if is_fruitless => self.advice.clone(),
            Status::Empty => String::new(),
        };
        match self.cancel_key {
            Some(key) => Some(format!("{status}; {key} cancels")),
            None if !status.is_empty() => Some(status),
            None => {
                (self.is_waiting()).then(|| format!("waiting for the list; {CANCEL_KEY} cancels"))
            }
        }
    }

    fn answers(&self) -> Vec<(&str, &str)> {
        let mut answers = vec![
            ("Enter", "accept"),
            ("Tab", if self.completes() { "complete" } else { "" }),
            ("Ctrl-E", &self.options.alternate),
            ("Esc", "cancel"),
        ];
        answers.retain(|(_, meaning)| !meaning.is_empty());
        answers
    }

    pub(super) fn describe(&self, ws: &Workspace, sheet: &mut Sheet<'_>) {
        let waiting = self.cancel_key.or(self.is_waiting().then_some(CANCEL_KEY));
        let contents = page::Contents {
            title: &self.options.title,
            origin: &self.origin,
            shape: self.shape,
            field: self.field.view(),
            count: self.count(),
            note: self.note().unwrap_or_default(),
            answers: waiting.map_or_else(|| self.answers(), |key| vec![(key, "cancel")]),
        };
        page::describe(ws, sheet, &contents, &self.list, &self.preview);
    }

    pub(super) fn paint(&self, ws: &Workspace, grid: &mut Grid) {
        let areas = Areas::new(grid.inner_size(), self.shape, self.list.match_count());
        let footer = self
            .note()
            .unwrap_or_else(|| key_footer(&self.answers(), " "));
        let contents = Contents {
            title: &self.options.title,
            origin: &self.origin,
            footer: &footer,
            field: self.field.view(),
            count: &self.count(),
            rows: &self.list.rows(areas.rows.height),
        };
        dialog::paint(grid, areas, &contents);
        let excerpt = self.preview.excerpt.as_ref();
        let path = ws.relative(excerpt.map_or("", |excerpt| &excerpt.location.path));
        let styles = &self.preview.colours.lines;
        dialog::preview(grid, areas.preview, &path, excerpt, styles);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_list_that_has_failed_is_not_said_to_have_no_match() {
        let options = overlay::Picker {
            title: "Symbols".into(),
            ..overlay::Picker::default()
        };
        let mut picker = Picker::new(options, Shape::List, Millis::default());
        picker.set_status("the server is overloaded".into());
        picker.add(0, Vec::new(), true);
        assert_eq!(picker.failure(), "Symbols: the server is overloaded");

        picker.add(0, vec![Item::default()], true);
        picker.set_status("some are left out".into());
        let expected = "Symbols: nothing matches (some are left out)";
        assert_eq!(picker.failure(), expected);

        picker.set_status(String::new());
        assert_eq!(picker.failure(), "Symbols: nothing matches");
    }
}
