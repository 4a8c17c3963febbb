//! The table of what a user can do: actions, built-in commands and tools' commands.
//!
//! The menu, the palette, the help, the hints and the context menus are views of it, so that they
//! cannot disagree. A row's conditions decide only where it is shown. Its keys work regardless,
//! because keys that were typed ahead must not depend on how soon a tool reports its state.

mod arguments;
mod built_in;
mod conditions;
mod of_tools;
mod row;

use std::cell::OnceCell;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Bound;

use apex_config::actions::{self, Place};
use apex_replica::model::state::State;
use apex_replica::model::tool::ToolRole;
use apex_replica::settings::roles::{self, Site};

pub(crate) use self::arguments::{
    Answers, ArgumentPrompt, Purpose, format_on_save_state, setting_key,
};
pub(crate) use self::conditions::section;
use self::of_tools::Declared;
pub(crate) use self::row::{Row, capitalized};
use super::workspace::Workspace;
use crate::input::{Definition, Input};

/// The tables that have been needed so far: one for each assignment of tools to roles.
#[derive(Debug, Default)]
pub(crate) struct Tables {
    /// The roles whose tool depends on the window. Usually there are none.
    variable: OnceCell<Vec<ToolRole>>,
    first: OnceCell<Box<Variant>>,
}

/// A link of a list that can grow while its tables are borrowed.
#[derive(Debug)]
struct Variant {
    holders: Vec<Option<String>>,
    table: Table,
    next: OnceCell<Box<Self>>,
}

impl Tables {
    /// Returns the table for the focused window.
    pub(crate) fn get(&self, ws: &Workspace, actions: &[Definition]) -> &Table {
        let state = ws.state();
        let site = || Site::of_view(state, ws.command_view());
        let is_variable = |role: &ToolRole| {
            let mut providers = roles::providers(state.meta(), *role).enumerate();
            providers.any(|(index, (_, coverage))| index > 0 || !coverage.is_general())
        };
        let variable = self
            .variable
            .get_or_init(|| ToolRole::ALL.into_iter().filter(is_variable).collect());
        let holder = |role: &ToolRole| site().holder(*role).map(String::from);
        let holders = Vec::from_iter(variable.iter().map(holder));

        let mut link = &self.first;
        loop {
            let variant = link.get_or_init(|| {
                Box::new(Variant {
                    holders: holders.clone(),
                    table: Table::new(state, &site(), actions),
                    next: OnceCell::new(),
                })
            });
            if variant.holders == holders {
                return &variant.table;
            }
            link = &variant.next;
        }
    }
}

/// The rows in the order in which they are listed.
#[derive(Debug, Default)]
pub(crate) struct Table {
    rows: Vec<Row>,
    /// The submenus of tools that lack their role here. Their keys open the one in their place.
    replaced: Vec<Row>,
    /// The keys of all rows in the menu.
    paths: BTreeSet<Vec<char>>,
    /// The positions of the rows, by their names and by the command lines that they run. Frames and
    /// keys look rows up, and there are hundreds.
    positions: BTreeMap<String, Vec<usize>>,
}

impl Table {
    /// The menu's keys go to apex, then to the tools with roles, then to the others.
    pub(crate) fn new(state: &State, site: &Site<'_>, actions: &[Definition]) -> Self {
        let Declared {
            mut standard,
            excluded,
            others,
        } = Declared::read(state, site);
        let (offered, missing): (Vec<_>, Vec<_>) =
            of_tools::unprovided(state).partition(|rows| rows.iter().any(|row| row.is_offered));
        standard.extend(offered.concat());
        standard.extend(of_tools::usual(state, site, &standard));

        let mut table = Self {
            replaced: submenus(&excluded),
            ..Self::default()
        };
        for row in built_in::rows(state, actions) {
            table.push(row);
        }
        let built_in_count = table.rows.len();
        standard.into_iter().for_each(|row| table.add_standard(row));
        // The main jobs are listed first.
        table.rows.rotate_left(built_in_count);

        others.into_iter().for_each(|row| table.add_other(row));
        for row in of_tools::implied(state, site, &table.rows) {
            // Such a tool has arranged its part of the menu.
            let is_arranged = roles::is_standard(state.meta(), &row.tool)
                && actions::has_rows(state.meta(), &row.tool);
            match is_arranged {
                true => table.push(row),
                false => table.add_other(row),
            }
        }
        table.add_missing(missing.concat());
        table.note_positions();
        table
    }

    fn push(&mut self, row: Row) {
        self.paths.extend(row.listing.menu.iter().cloned());
        self.rows.push(row);
    }

    /// The rows must be in their final order.
    fn note_positions(&mut self) {
        for (position, row) in self.rows.iter().enumerate() {
            let other_line = match &row.input {
                Input::Command(line) if line != row.name() => Some(&**line),
                _ => None,
            };
            for line in std::iter::once(row.name()).chain(other_line) {
                let positions = self.positions.entry(line.into()).or_default();
                positions.push(position);
            }
        }
    }

    /// Adds the hidden rows of absent tools, with whatever keys are left.
    fn add_missing(&mut self, mut rows: Vec<Row>) {
        rows.retain(|row| row.name().is_empty() || self.named(row.name()).is_none());
        let count = rows.len();
        for mut row in rows {
            row.listing
                .menu
                .retain(|path| self.is_free_for(&row.tool, path));
            self.push(row);
        }
        self.rows.rotate_right(count);
    }

    /// Adds a row of a tool with a role, which is in the menu only if it asks for that.
    fn add_standard(&mut self, mut row: Row) {
        if let Some(&[parent, _]) = row.path()
            && self.at(&[parent]).is_none()
        {
            self.push(of_tools::submenu(&row.tool, parent));
        }

        let wants_keys = !row.listing.menu.is_empty();
        row.listing
            .menu
            .retain(|path| self.is_free_for(&row.tool, path));
        if wants_keys && row.listing.menu.is_empty() {
            of_tools::place_in_menu(&mut row, |path| self.is_free(path));
        }
        self.push(row);
    }

    fn add_other(&mut self, mut row: Row) {
        // Without this, a tool could take a key from apex or hide a part of the menu.
        row.listing.menu.retain(|path| self.is_free(path));
        if row.listing.menu.is_empty() {
            of_tools::place_in_menu(&mut row, |path| self.is_free(path));
        }
        self.push(row);
    }

    pub(crate) fn rows(&self) -> &[Row] {
        &self.rows
    }

    /// Returns the rows that a list shows.
    pub(crate) fn listed_in(&self, place: Place) -> impl Iterator<Item = &Row> {
        let rows = self.rows.iter();
        rows.filter(move |row| row.listing.places.contains(&place))
    }

    pub(crate) fn named(&self, name: &str) -> Option<&Row> {
        let mut rows = self.rows.iter();
        rows.find(|row| row.name() == name || row.action == name)
    }

    /// Returns the rows that have this name, or run this command line.
    pub(crate) fn with_line(&self, line: &str) -> impl Iterator<Item = &Row> + use<'_> {
        let positions = self.positions.get(line).into_iter().flatten();
        positions.map(|&position| &self.rows[position])
    }

    /// Returns the rows that stand for exactly this input.
    fn with_input(&self, input: &Input) -> Vec<&Row> {
        let matches = |row: &&Row| row.matches(input, Input::eq);
        match input {
            Input::Command(line) => self.with_line(line).filter(matches).collect(),
            Input::Tool { line, .. } => self.with_line(line).filter(matches).collect(),
            _ => self.rows.iter().filter(matches).collect(),
        }
    }

    /// Returns the row for an input. Of several, one that is meant for this window comes first.
    pub(crate) fn row_for(&self, ws: &Workspace, input: &Input) -> Option<&Row> {
        // Frames ask this, and equivalence would look up the command of every row.
        let rows = match input.as_clipboard_key() {
            Some(_) => self.rows.iter().filter(|row| row.is_for(input)).collect(),
            None => self.with_input(input),
        };
        let is_meant = |row: &&&Row| !row.listing.when.0.is_empty() && row.applies(ws);
        rows.iter().find(is_meant).or(rows.first()).copied()
    }

    /// Returns a tool's row for a command line, if that has to be completed with an argument.
    pub(crate) fn asking(&self, tool: &str, line: &str) -> Option<&Row> {
        let mut rows = self.with_line(line);
        rows.find(|row| row.listing.argument.is_some() && row.tool == tool && row.name() == line)
    }

    /// Returns the row of a built-in command, if the line lacks an argument that it requires.
    pub(crate) fn incomplete(&self, line: &str) -> Option<&Row> {
        let requires_argument = |row: &Row| row.arguments.starts_with(|first| first != '[');
        let mut rows = self.with_line(line);
        rows.find(|row| requires_argument(row) && row.tool.is_empty() && row.name() == line)
    }

    /// Returns the row that keys of the menu lead to.
    pub(crate) fn at(&self, path: &[char]) -> Option<&Row> {
        let mut rows = self.rows.iter();
        rows.find(|row| row.listing.menu.iter().any(|own| own == path))
    }

    /// Returns whether more keys follow these in the menu.
    pub(crate) fn is_submenu(&self, path: &[char]) -> bool {
        let is_own = |row: &Row| row.tool.is_empty() && built_in::is_submenu(row);
        self.has_rows_below(path) || self.at(path).is_some_and(is_own)
    }

    fn has_rows_below(&self, path: &[char]) -> bool {
        let after = (Bound::Excluded(path), Bound::Unbounded);
        let next = self.paths.range::<[char], _>(after).next();
        next.is_some_and(|next| next.starts_with(path))
    }

    /// Returns the rows that a part of the menu shows, given which of them apply. A row that has
    /// several keys there is returned for each.
    pub(crate) fn menu<'a>(
        &'a self,
        path: &'a [char],
        applies: &'a dyn Fn(&Row) -> bool,
    ) -> impl Iterator<Item = (char, &'a Row)> {
        let shown = self.rows.iter().filter(|row| row.path().is_some());
        let ways = shown.flat_map(|row| row.listing.menu.iter().map(move |own| (own, row)));
        ways.filter_map(move |(own, row)| {
            let &[key] = own.strip_prefix(path)? else {
                return None;
            };
            let is_leaf = |row: &Row| row.path().is_some_and(|path| !self.is_submenu(path));
            let has_use =
                !self.is_submenu(own) || self.below(own).any(|row| applies(row) && is_leaf(row));
            (applies(row) && has_use).then_some((key, row))
        })
    }

    /// Returns the part of the menu that opens in place of an input.
    pub(crate) fn submenu_for(&self, input: &Input) -> Option<&[char]> {
        let replaced = self.replaced.iter();
        let replaced = replaced.filter(|row| row.matches(input, Input::eq));
        let rows = self.with_input(input).into_iter().chain(replaced);
        rows.filter_map(Row::path)
            .find(|path| self.is_submenu(path))
    }

    fn below(&self, path: &[char]) -> impl Iterator<Item = &Row> {
        let continues = move |own: &Vec<char>| own.len() > path.len() && own.starts_with(path);
        let rows = self.rows.iter();
        rows.filter(move |row| row.listing.menu.iter().any(continues))
    }

    /// Like [`Self::is_free`], but the tool's own command may become the submenu.
    fn is_free_for(&self, tool: &str, path: &[char]) -> bool {
        let is_parent_own = || {
            let parent = self.at(&path[..path.len() - 1]);
            parent.is_some_and(|row| row.tool == tool)
        };
        self.is_free(path) || !self.paths.contains(path) && is_parent_own()
    }

    /// Returns whether keys lead nowhere yet, and pass only through a submenu.
    fn is_free(&self, path: &[char]) -> bool {
        if self.paths.contains(path) {
            return false;
        }

        let parent = &path[..path.len() - 1];
        let may_have_rows = |row: &Row| !row.tool.is_empty() && row.name().is_empty();
        parent.is_empty() || self.is_submenu(parent) || self.at(parent).is_some_and(may_have_rows)
    }
}

fn submenus(rows: &[Row]) -> Vec<Row> {
    let has_children = |path: &[char]| {
        let mut all = rows.iter().filter_map(Row::path);
        all.any(|other| other.len() > path.len() && other.starts_with(path))
    };
    let found = rows
        .iter()
        .filter(|row| row.path().is_some_and(has_children));
    found.cloned().collect()
}
