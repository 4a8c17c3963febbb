//! The table of what a user can do: actions, built-in commands and tools' commands.
//!
//! The menu, the palette, the help, the hints and the context menus are views of it, so that they
//! cannot disagree. A row's conditions decide only where it is shown. Its keys work regardless,
//! because keys that were typed ahead must not depend on how soon a tool reports its state.

mod built_in;
mod conditions;
mod of_tools;
mod row;

use apex_config::actions::Place;
use apex_core::model::state::State;

pub(crate) use self::conditions::section;
pub(crate) use self::row::{Row, capitalized};
use super::workspace::Workspace;
use crate::input::{Definition, Input};

/// The rows in the order in which they are listed.
#[derive(Debug, Default)]
pub(crate) struct Table {
    rows: Vec<Row>,
}

impl Table {
    pub(crate) fn new(state: &State, actions: &[Definition]) -> Self {
        let mut rows = of_tools::bundled(state);
        rows.extend(built_in::rows(state, actions));
        let mut table = Self { rows };
        for mut row in of_tools::others(state, &table.rows) {
            // Without this, a tool could take a key from apex or hide a part of the menu.
            row.listing.menu.retain(|path| table.is_free(path));
            if row.listing.menu.is_empty() {
                of_tools::place_in_menu(&mut row, |path| table.is_free(path));
            }
            table.rows.push(row);
        }
        table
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

    /// Returns the row for an input. Of several, one that is meant for this window comes first.
    pub(crate) fn row_for(&self, ws: &Workspace, input: &Input) -> Option<&Row> {
        // Frames ask this, and equivalence would look up the command of every row.
        let is_same = match input.as_clipboard_key() {
            Some(_) => Input::is_equivalent,
            None => Input::eq,
        };
        let mut rows = self.rows.iter().filter(|row| row.matches(input, is_same));
        let is_meant = |row: &&Row| !row.listing.when.0.is_empty() && row.applies(ws);
        rows.clone().find(is_meant).or_else(|| rows.next())
    }

    /// Returns the row that keys of the menu lead to.
    pub(crate) fn at(&self, path: &[char]) -> Option<&Row> {
        let mut rows = self.rows.iter();
        rows.find(|row| row.listing.menu.iter().any(|own| own == path))
    }

    /// Returns whether more keys follow these in the menu.
    pub(crate) fn is_submenu(&self, path: &[char]) -> bool {
        let is_own = |row: &Row| row.tool.is_empty() && built_in::is_submenu(row);
        self.below(path).next().is_some() || self.at(path).is_some_and(is_own)
    }

    /// Returns the rows that a part of the menu shows, given which of them apply.
    pub(crate) fn menu<'a>(
        &'a self,
        path: &'a [char],
        applies: &'a dyn Fn(&Row) -> bool,
    ) -> impl Iterator<Item = (char, &'a Row)> {
        self.rows.iter().filter_map(move |row| {
            let own = row.path()?;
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
        let rows = self.rows.iter().filter(|row| row.matches(input, Input::eq));
        rows.filter_map(Row::path)
            .find(|path| self.is_submenu(path))
    }

    fn below(&self, path: &[char]) -> impl Iterator<Item = &Row> {
        let continues = move |own: &Vec<char>| own.len() > path.len() && own.starts_with(path);
        let rows = self.rows.iter();
        rows.filter(move |row| row.listing.menu.iter().any(continues))
    }

    /// Returns whether keys lead nowhere yet, and pass only through a submenu.
    fn is_free(&self, path: &[char]) -> bool {
        let parent = &path[..path.len() - 1];
        let may_have_rows = |row: &Row| !row.tool.is_empty() && row.name().is_empty();
        let is_reachable = parent.is_empty()
            || self.is_submenu(parent)
            || self.at(parent).is_some_and(may_have_rows);
        is_reachable && self.at(path).is_none()
    }
}
