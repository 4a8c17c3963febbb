//! `+Diff`, the one comparison that each UI has for a repository. It keeps what it shows, so that a
//! command acts on exactly that.

use std::cell::{Cell, RefCell};
use std::rc::Rc;

use apex_sdk::comparisons::{self, Place};
use apex_sdk::{BufferId, Call, ErrorKind, Event, Result, editor, session};

use crate::diff::buttons::HunkButtons;
use crate::diff::sides::{self, Form};
use crate::diff::subject::{Shown, Subject};
use crate::keys;
use crate::repository::{Repository, file_changed};
use crate::tasks::Task;
use crate::windows::Kind;

/// Where the keyboard and the cursor go.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Focus {
    /// The keyboard stays where it is.
    Keep,
    /// The cursor goes to a line of the new side, counted from 1, or with 0 to the first change.
    Take(usize),
}

#[derive(Default)]
pub struct Diffs(RefCell<Vec<Rc<View>>>);

pub struct View {
    at: Repository,
    /// It ends with a number for each further UI.
    name: String,
    ui: Cell<u64>,
    shown: RefCell<Option<Rc<Shown>>>,
    /// Counts the user's requests, so that a slow preview does not replace a later one.
    turn: Cell<u64>,
    reloading: RefCell<Task<Shown>>,
    buttons: RefCell<HunkButtons>,
}

impl Diffs {
    /// Returns the comparison in which a command was run, or else that of its UI. A new UI takes
    /// over from one that has left.
    pub fn of(&self, call: &Call, at: &Repository) -> Rc<View> {
        let views = self.all(at);
        let place = comparisons::place_of(call.call);
        if let Some(view) = place.and_then(|place| views.iter().find(|it| it.name == place.name)) {
            return Rc::clone(view);
        }
        let own = views.iter().find(|it| it.ui.get() == call.asked_by);
        if let Some(view) = own.or_else(|| views.iter().find(|it| !editor::is_ui(it.ui.get()))) {
            view.ui.set(call.asked_by);
            return Rc::clone(view);
        }
        let mut name = Kind::Diff.name(&at.root);
        if !views.is_empty() {
            name += &(views.len() + 1).to_string();
        }
        let view = Rc::new(View {
            at: at.clone(),
            name,
            ui: Cell::new(call.asked_by),
            shown: RefCell::default(),
            turn: Cell::default(),
            reloading: RefCell::default(),
            buttons: RefCell::default(),
        });
        self.0.borrow_mut().push(Rc::clone(&view));
        view
    }

    /// Reads the open comparisons again for which `next` returns a subject.
    pub fn reload(&self, at: &Repository, next: impl Fn(&Subject) -> Option<Subject>) -> Result {
        for view in self.all(at) {
            let Some(shown) = view.shown() else { continue };
            let Some(subject) = next(&shown.subject) else {
                continue;
            };

            // A save can take a file off the list. The user's next keys must not go to another.
            let mut windows = session::windows().into_iter();
            let is_being_edited = windows
                .any(|window| window.focused && shown.sides.form == Form::Buffer(window.body));
            if !is_being_edited || subject.path() == shown.subject.path() {
                view.reload(subject)?;
            }
        }
        Ok(())
    }

    /// Returns whether a comparison has a buffer as its new side.
    pub fn has_buffer(&self, id: BufferId) -> bool {
        let views = self.0.borrow();
        let mut all = views.iter().filter_map(|view| view.shown());
        all.any(|shown| shown.sides.form == Form::Buffer(id))
    }

    /// Closes the comparisons that show a panel's rows.
    pub fn close_linked(&self, at: &Repository, panel: Kind) -> Result {
        for view in self.all(at) {
            if view
                .shown()
                .is_none_or(|it| it.subject.panel() == Some(panel))
            {
                view.close()?;
            }
        }
        Ok(())
    }

    pub fn handle(&self, event: &Rc<Event>) -> Result {
        self.0
            .borrow()
            .iter()
            .try_for_each(|view| view.handle(event))
    }

    fn all(&self, at: &Repository) -> Vec<Rc<View>> {
        self.0
            .borrow()
            .iter()
            .filter(|it| it.at == *at)
            .cloned()
            .collect()
    }
}

impl View {
    pub fn shown(&self) -> Option<Rc<Shown>> {
        self.shown.borrow().clone()
    }

    /// Returns what the user saw when running a command here, unless that has been replaced since.
    pub fn seen(&self, call: &Call) -> Result<(Rc<Shown>, Place)> {
        let seen = self.shown().zip(comparisons::place_of(call.call));
        seen.ok_or_else(file_changed)
    }

    pub fn next_turn(&self) -> u64 {
        self.turn.set(self.turn.get() + 1);
        self.turn.get()
    }

    pub fn is_turn(&self, turn: u64) -> bool {
        self.turn.get() == turn
    }

    pub async fn show(&self, call: &Call, subject: Subject, focus: Focus) -> Result {
        let turn = self.next_turn();
        let shown = Shown::load(self.at.clone(), subject).await;
        let mut line = match focus {
            Focus::Keep if !self.is_turn(turn) => return Ok(()),
            Focus::Keep => 0,
            Focus::Take(line) => line,
        };
        // The cursor would keep its line in other versions of the same file.
        if line == 0 && self.shown().is_some_and(|old| old.subject != shown.subject) {
            let hunks = sides::drawn(&shown.sides.before, &shown.sides.current_after()?)?.hunks;
            line = hunks.first().map_or(0, |it| it.new.start + 1);
        }
        keys::bind(&self.name, keys::DIFF);
        let options = shown.options(&self.at, &self.name, line);
        comparisons::show(call.call, &options, focus != Focus::Keep)?;
        self.set(shown);
        Ok(())
    }

    /// Replaces what it shows, if it is open. A `line` other than 0 moves the cursor.
    pub fn update(&self, shown: Shown, line: usize) -> Result {
        let is_same =
            |old: Rc<Shown>| line == 0 && old.subject == shown.subject && old.sides == shown.sides;
        if self.shown().is_none_or(is_same) {
            return Ok(());
        }
        match comparisons::update(&shown.options(&self.at, &self.name, line)) {
            Ok(()) => self.set(shown),
            Err(error) if error.kind() == ErrorKind::NotFound => *self.shown.borrow_mut() = None,
            Err(error) => return Err(error),
        }
        Ok(())
    }

    /// Like [`Self::update`], once the subject's texts have been read.
    pub fn reload(&self, subject: Subject) -> Result {
        let shown = self
            .reloading
            .borrow_mut()
            .start(Shown::load(self.at.clone(), subject));
        shown.map_or(Ok(()), |shown| self.update(shown, 0))
    }

    pub fn close(&self) -> Result {
        self.next_turn();
        self.shown.take();
        comparisons::close(&self.name)
    }

    fn handle(&self, event: &Rc<Event>) -> Result {
        if let Some(shown) = self.shown() {
            self.buttons.borrow_mut().handle(event, &self.name, &shown);
        }

        let reloaded = self.reloading.borrow_mut().handle(event);
        if let Some(shown) = reloaded {
            return self.update(shown, 0);
        }
        // The buffer's marks watch the repository.
        if let Some(shown) = self.shown()
            && let Subject::Buffer(id, _) = shown.subject
            && **event == Event::Repository(id)
        {
            return self.reload(shown.subject.clone());
        }
        Ok(())
    }

    fn set(&self, mut shown: Shown) {
        // The comparison holds the buffer from now on.
        shown.loaded = None;
        self.buttons.borrow_mut().renew(&self.name, &shown);
        self.shown.replace(Some(Rc::new(shown)));
        self.reloading.take();
    }
}
