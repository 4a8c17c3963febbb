//! The constructors of the rows in the table of actions.

use std::borrow::Cow;

use apex_config::actions::Place;
use apex_editing::{Context, PlanError};
use apex_replica::plan::Plan;
use apex_replica::selection::Selections;

use crate::app::failure::Result;
use crate::app::intent::Intent;
use crate::app::router::{Function, Work};
use crate::input::{Action, Definition, Edit, Input, Listing, Motion, TextFunction, ToolUse};

pub(super) struct Row {
    pub(super) definition: Definition,
    pub(super) function: Option<Function>,
}

type Str = &'static str;
type Pure<T> = fn(&Context<'_>) -> Result<T, PlanError>;

impl Row {
    const fn new(name: Str, keys: Str, help: Str, input: Input) -> Self {
        let definition = Definition {
            name,
            group: "",
            help,
            keys,
            spare_keys: "",
            acme_keys: keys,
            terminal_keys: "",
            input,
            tools: ToolUse::Denied,
            listing: Listing {
                label: "",
                words: "",
                menu: "",
                heading: "",
                when: "",
                hint: "",
                icon: "",
                places: &[Place::Palette],
                comparison_keys: None,
            },
        };
        Self {
            definition,
            function: None,
        }
    }

    /// Names the action on the screen, and gives the words of other editors for it.
    pub(super) const fn label(mut self, label: Str, words: Str) -> Self {
        self.definition.listing.label = label;
        self.definition.listing.words = words;
        self
    }

    /// Puts it in the menu, under a heading.
    pub(super) const fn menu(mut self, keys: Str, heading: Str) -> Self {
        self.definition.listing.menu = keys;
        self.definition.listing.heading = heading;
        self
    }

    pub(super) const fn when(mut self, conditions: Str) -> Self {
        self.definition.listing.when = conditions;
        self
    }

    pub(super) const fn hint(mut self, hint: Str) -> Self {
        self.definition.listing.hint = hint;
        self
    }

    pub(super) const fn icon(mut self, icon: Str) -> Self {
        self.definition.listing.icon = icon;
        self
    }

    /// Chooses the lists that show it, in place of only the palette.
    pub(super) const fn listed(mut self, places: &'static [Place]) -> Self {
        self.definition.listing.places = places;
        self
    }

    /// Adds keys that perform the action in a comparison and in its list.
    pub(super) const fn in_comparison(mut self, key: Str, vim_keys: Str) -> Self {
        self.definition.listing.comparison_keys = Some([key, vim_keys]);
        self
    }

    /// Adds keys that perform the action unless the preset or a tool has another use for them.
    pub(super) const fn spare(mut self, keys: Str) -> Self {
        self.definition.spare_keys = keys;
        self
    }

    /// Gives the action other keys with the acme preset.
    pub(super) const fn in_acme(mut self, keys: Str) -> Self {
        self.definition.acme_keys = keys;
        self
    }

    /// Adds keys that perform the action while a program in a terminal has the focus.
    pub(super) const fn in_terminal(mut self, keys: Str) -> Self {
        self.definition.terminal_keys = keys;
        self
    }

    /// Keeps tools from binding the action's keys, whichever the user has chosen.
    pub(super) const fn reserved(mut self) -> Self {
        self.definition.tools = ToolUse::Reserved;
        self
    }
}

pub(super) const fn edit(name: Str, keys: Str, help: Str, edit: Edit) -> Row {
    Row::new(name, keys, help, Input::Edit(edit))
}

/// An edit that only moves, selects or changes text.
pub(super) const fn text(name: Str, keys: Str, help: Str, edit: Edit) -> Row {
    let mut row = Row::new(name, keys, help, Input::Edit(edit)).when("text");
    row.definition.tools = ToolUse::Allowed;
    row
}

pub(super) const fn change(name: Str, keys: Str, help: Str, function: Pure<Plan>) -> Row {
    let function = TextFunction::new(name, function);
    text(name, keys, help, Edit::Change(function))
}

pub(super) const fn select(name: Str, keys: Str, help: Str, function: Pure<Selections>) -> Row {
    let function = TextFunction::new(name, function);
    text(name, keys, help, Edit::Select(function))
}

pub(super) const fn motion(name: Str, keys: Str, help: Str, motion: Motion) -> Row {
    text(name, keys, help, Edit::Move(motion))
}

pub(super) const fn extend(name: Str, keys: Str, help: Str, motion: Motion) -> Row {
    text(name, keys, help, Edit::Extend(motion))
}

pub(super) const fn command(name: Str, keys: Str, help: Str, line: Str) -> Row {
    Row::new(name, keys, help, Input::Command(Cow::Borrowed(line)))
}

pub(super) const fn call(name: Str, keys: Str, help: Str, function: Work<()>) -> Row {
    action(name, keys, help, Function::Call(function))
}

pub(super) const fn ask(name: Str, keys: Str, help: Str, function: Work<Option<Intent>>) -> Row {
    action(name, keys, help, Function::Ask(function))
}

const fn action(name: Str, keys: Str, help: Str, function: Function) -> Row {
    let mut row = Row::new(name, keys, help, Input::Action(Action(name)));
    row.function = Some(function);
    row
}

/// A row that opens a part of the menu. The router recognizes it by its keys there.
pub(super) const fn submenu(name: Str, help: Str, label: Str, keys: Str, heading: Str) -> Row {
    Row::new(name, "", help, Input::Action(Action(name)))
        .label(label, "")
        .menu(keys, heading)
        .listed(&[])
}
