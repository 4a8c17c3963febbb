//! Makes buttons from the table of what a user can do.

use apex_config::actions::Place;

use crate::app::bindings::Bindings;
use crate::app::screen::hints::Hints;
use crate::app::screen::hints::is_of_all_lists;
use crate::app::table::{Row, capitalized};
use crate::app::workspace::Workspace;
use crate::browser::parts::Button;
use crate::input::control::{self, Command, Control};
use crate::input::{Action, Input};

/// The sources of buttons.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Offers<'a> {
    pub(crate) ws: &'a Workspace,
    pub(crate) bindings: &'a Bindings,
    pub(crate) hints: &'a Hints,
    /// False for a viewer, and until the session has arrived.
    pub(crate) can_act: bool,
}

impl<'a> Offers<'a> {
    /// Returns the rows that a place shows where they apply.
    pub(super) fn listed_in(self, place: Place) -> impl Iterator<Item = &'a Row> {
        let table = self.can_act.then(|| self.bindings.table(self.ws));
        table.into_iter().flat_map(move |it| it.listed_in(place))
    }

    /// Returns a row's button, which acts at a place or else in the focused window.
    pub(super) fn button(self, row: &Row, place: Option<control::Place>) -> Option<Button> {
        let commands = match row.path() {
            // A submenu without a command is reached by its keys.
            Some(path) if row.name().is_empty() => {
                let keys = path.iter().copied().map(Command::Letter);
                [Command::action(Action::MENU.0)]
                    .into_iter()
                    .chain(keys)
                    .collect()
            }
            _ => vec![Command::of(&self.bindings.keymap, &row.input)?],
        };
        let button = Button::new(row.label(), Control::Run(place, commands));
        Some(
            match &*row.listing.hint {
                "" => button,
                hint => button.with_text(&capitalized(hint)),
            }
            .only_icon(&row.listing.icon),
        )
    }

    /// Like [`Self::button`] for the focused window, with the keys that do the same.
    pub(super) fn button_with_key(self, row: &Row) -> Option<Button> {
        let key = self.bindings.key_for(self.ws, &row.input);
        Some(
            self.button(row, None)?
                .with_key(key.filter(|_| !row.name().is_empty()).unwrap_or_default()),
        )
    }

    /// Returns the buttons for the steps that a message suggests. They show their whole labels.
    pub(crate) fn steps(self, rows: &[&Row]) -> Vec<Button> {
        if !self.can_act {
            return Vec::new();
        }
        let place = self.ws.focused_window().map(control::Place::Window);
        let button = |row: &&Row| {
            let command = Command::of(&self.bindings.keymap, &row.input)?;
            Some(Button::new(row.label(), Control::Run(place, vec![command])))
        };
        rows.iter().filter_map(button).collect()
    }

    /// Returns the hints of the focused list or comparison, then a button for all its commands.
    pub(super) fn hints(self, place: Option<control::Place>) -> Vec<Button> {
        let run = |command| Control::Run(place, vec![command]);
        let usable = self.hints.hinted().iter();
        let only_looks =
            |input: &Input| matches!(input, Input::Action(_)) && !is_of_all_lists(input);
        let usable = usable.filter(|it| self.can_act || only_looks(&it.input));
        let buttons = usable.filter_map(|offer| {
            let control = run(Command::of(&self.bindings.keymap, &offer.input)?);
            let button = Button::new(&offer.label, control).with_key(&offer.key);
            Some(button.with_text(&capitalized(&offer.hint)))
        });
        let more = Button::new("More commands", run(Command::action("context-menu")));
        let more = self.can_act.then(|| more.only_icon("ellipsis"));
        buttons.chain(more).collect()
    }
}
