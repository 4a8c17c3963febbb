//! The rows that tools declare, and those made for commands without one.

use apex_config::actions::{self, Condition, Place, Row as Listing, When};
use apex_config::commands::{self, Declaration, LATECOMERS};
use apex_core::exec;
use apex_core::model::records::{BUNDLED_TOOL, COMMAND, TOOL_ACTIONS};
use apex_core::model::state::State;

use super::row::{Row, capitalized};
use crate::input::Input;

/// The key of the submenu for rows that have no place of their own.
const OTHER_TOOLS: char = 'X';

/// Returns the rows of the bundled tools, running or not. They apply to whichever tool offers their
/// command, unless that tool may have had the name first, or replaces the bundled one.
pub(super) fn bundled(state: &State) -> Vec<Row> {
    let is_namesake = |tool: &str, line: &str| {
        let owner = state.meta().tool_of(first_word(line));
        LATECOMERS.contains(&tool) && owner.is_some_and(|owner| owner != tool)
    };
    let meta = state.meta();
    let is_replaced = |tool: &str| {
        let is_users = meta.has_tool(tool) && BUNDLED_TOOL.at(tool).get(meta).is_none();
        is_users && LATECOMERS.contains(&tool) || TOOL_ACTIONS.at(tool).get(meta).is_some()
    };
    let rows = commands::bundled_rows()
        .filter(|(tool, row)| !is_replaced(tool) && !is_namesake(tool, &row.run));
    let row = |(tool, listing): (&str, &Listing)| {
        let input = Input::command(listing.run.clone());
        new_row(state, tool, listing.clone(), input)
    };
    rows.map(row).collect()
}

/// Returns the rows of other tools, then one for each command that is in none of these or `known`.
pub(super) fn others(state: &State, known: &[Row]) -> Vec<Row> {
    let meta = state.meta();
    let mut rows = Vec::new();
    for (tool, mut listing) in actions::published(meta) {
        // A tool must not make the UI run a built-in command or a program.
        let word = first_word(&listing.run);
        if word.is_empty() || meta.offers(tool, word) && !exec::is_reserved(word) {
            if listing.group.is_empty() {
                listing.group = tool.into();
            }
            let input = Input::Tool {
                tool: tool.into(),
                line: listing.run.clone(),
            };
            rows.push(new_row(state, tool, listing, input));
        }
    }
    let declared: Vec<_> = commands::offered(meta).collect();
    for (name, (tool, summary)) in COMMAND.members(meta) {
        let mut all = known.iter().chain(&rows);
        let has_row = all.any(|row| !row.tool.is_empty() && row.name() == name);
        let declaration = declared
            .iter()
            .find(|entry| entry.0 == tool && entry.1 == name);
        let declaration = declaration.map(|entry| entry.2.clone()).unwrap_or_default();
        if exec::is_tool_command(state, name) && !has_row && !declaration.is_hidden {
            let listing = implied(name, tool, summary, declaration);
            rows.push(new_row(
                state,
                tool,
                listing,
                Input::command(name.to_owned()),
            ));
        }
    }
    rows
}

/// Gives a row the first free letter of its name, in the submenu for other tools.
pub(super) fn place_in_menu(row: &mut Row, is_free: impl Fn(&[char]) -> bool) {
    let is_bundled = commands::bundled_rows().any(|(tool, _)| tool == row.tool);
    if is_bundled || !row.listing.places.contains(&Place::Palette) {
        return;
    }
    let name = row.name().to_ascii_lowercase();
    let letters = name.chars().filter(char::is_ascii_alphanumeric);
    let keys = letters.chain('a'..='z').chain('A'..='Z');
    let free = keys
        .map(|key| vec![OTHER_TOOLS, key])
        .find(|path| is_free(path));
    if !name.is_empty() {
        row.listing.menu.extend(free);
    }
}

fn new_row(state: &State, tool: &str, listing: Listing, input: Input) -> Row {
    let offer = COMMAND.at(&listing.run).get(state.meta());
    let summary = offer.map_or(&*listing.label, |(_, summary)| summary);
    Row {
        help: format!("{tool}: {summary}"),
        tool: tool.into(),
        ..Row::new(listing, input)
    }
}

/// Describes a command by its summary, or by its label in a context menu.
fn implied(name: &str, tool: &str, summary: &str, declaration: Declaration) -> Listing {
    let mut listing = Listing {
        run: name.into(),
        label: capitalized(if summary.is_empty() { name } else { summary }),
        group: tool.into(),
        places: vec![Place::Palette],
        ..Listing::default()
    };
    let labels = [
        declaration
            .panel_label
            .map(|label| (label, Condition::Panel)),
        declaration.file_label.map(|label| (label, Condition::File)),
    ];
    let (labels, any): (Vec<_>, Vec<_>) = labels.into_iter().flatten().unzip();
    if let Some(label) = labels.into_iter().next_back() {
        listing.label = label;
        listing.when = When(vec![any]);
        listing.places.push(Place::ContextMenu);
    }
    listing
}

fn first_word(line: &str) -> &str {
    line.split(' ').next().unwrap_or_default()
}
