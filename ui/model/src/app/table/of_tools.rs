//! The rows that tools declare, and those made for commands without one.

use std::collections::BTreeMap;

use apex_commands::exec;
use apex_commands::exec::readiness::{is_starting, will_offer};
use apex_commands::exec::route::{declared, is_capitalized};
use apex_config::actions::{self, Condition, Place, Row as Listing, When};
use apex_config::bundled;
use apex_replica::model::bundled_tools::{self, BundledTool};
use apex_replica::model::card::Declaration;
use apex_replica::model::records::{COMMAND, TOOL_CARD};
use apex_replica::model::state::State;
use apex_replica::model::tool::ToolRole;
use apex_replica::settings::roles::{self, Site};

use super::row::{Row, capitalized};
use crate::input::Input;

/// The key of the submenu for rows that have no place of their own.
const OTHER_TOOLS: char = 'X';

/// The rows in the manifests of the tools that run or are starting.
#[derive(Debug, Default)]
pub(super) struct Declared {
    /// Those of the tools that have a role at the site.
    pub(super) standard: Vec<Row>,
    /// Those of the tools whose roles are for other sites, or have gone to other tools.
    pub(super) excluded: Vec<Row>,
    pub(super) others: Vec<Row>,
}

impl Declared {
    pub(super) fn read(state: &State, site: &Site<'_>) -> Self {
        let meta = state.meta();
        let published = Vec::from_iter(actions::published(meta));
        let has_row =
            |tool: &str, line: &str| published.iter().any(|it| it.0 == tool && it.1.run == line);

        let mut all = Self::default();
        for rows in published.chunk_by(|a, b| a.0 == b.0) {
            let tool = rows[0].0;
            if !meta.has_tool(tool) && !is_starting(meta, tool) {
                continue;
            }

            let is_standard = roles::is_standard(meta, tool);
            let is_excluded = site.excludes(tool);
            for (_, listing) in rows.iter().filter(|(_, listing)| !listing.is_setting()) {
                let holder = ToolRole::of_command(&listing.run).and_then(|role| site.holder(role));
                let is_superseded =
                    holder.is_some_and(|it| it != tool && has_row(it, &listing.run));
                let list = if !is_standard {
                    &mut all.others
                } else if is_excluded || is_superseded {
                    &mut all.excluded
                } else {
                    &mut all.standard
                };
                list.extend(declared_row(state, tool, listing.clone(), is_standard));
            }
        }
        all
    }
}

fn declared_row(state: &State, tool: &str, mut listing: Listing, is_standard: bool) -> Option<Row> {
    // A tool must not make the UI run a built-in command, a program or another tool's command.
    let word = first_word(&listing.run);
    if !word.is_empty() && (exec::is_reserved(word) || !will_offer(state.meta(), tool, word)) {
        return None;
    }
    let follows_role = is_standard && ToolRole::of_command(&listing.run).is_some();
    // Only this kind of input is asked for its argument. A typed command line runs as it is.
    let asks = listing.argument.is_some();
    let input = if !asks && (follows_role || roles::is_bundled(state.meta(), tool)) {
        Input::command(listing.run.clone())
    } else {
        Input::Tool {
            tool: tool.into(),
            line: listing.run.clone(),
        }
    };

    let is_in_menu = !is_standard || !listing.menu.is_empty();
    if listing.group.is_empty() && is_in_menu {
        listing.group = tool.into();
    }
    Some(new_row(state, tool, listing, input))
}

/// Returns the usual rows for the commands of roles, as far as `known` lacks them.
pub(super) fn usual(state: &State, site: &Site<'_>, known: &[Row]) -> Vec<Row> {
    let mut rows = Vec::new();
    for role in ToolRole::ALL {
        let Some(tool) = site.holder(role) else {
            continue;
        };
        let can_run = |name: &str| {
            will_offer(state.meta(), tool, name)
                || declared::offered(state.meta()).any(|(owner, _, declared)| {
                    owner == tool && declared.fallback_for.as_deref() == Some(name)
                })
        };
        let is_missing = |name: &&str| known.iter().all(|row| row.name() != *name);
        for name in role.commands().iter().copied().filter(is_missing) {
            let mut all = bundled::rows();
            let found = all.find(|(_, it)| it.run == name && !it.places.is_empty());
            let Some((original, listing)) = found.filter(|_| can_run(name)) else {
                continue;
            };

            let mut listing = listing.clone();
            if role == ToolRole::VersionControl {
                listing.label =
                    capitalized(&listing.label.to_lowercase().replace(original.name, tool));
            }
            listing.places.push(Place::Palette);
            rows.push(new_row(state, tool, listing, Input::command(name)));
        }
    }
    rows
}

/// Returns the rows of each bundled tool whose roles nobody provides. They apply to whichever tool
/// offers their command, and otherwise let the familiar keys say what is missing.
pub(super) fn unprovided(state: &State) -> impl Iterator<Item = Vec<Row>> {
    let meta = state.meta();
    let is_needed = move |tool: &&BundledTool| {
        let is_provided = |role: &ToolRole| roles::providers(meta, *role).next().is_some();
        let is_namesake = tool.has_common_name && meta.has_tool(tool.name);
        let is_replaced = !roles::is_bundled(meta, tool.name)
            && (is_namesake || actions::has_rows(meta, tool.name));
        !is_replaced && !tool.roles.iter().any(is_provided)
    };

    bundled_tools::TOOLS
        .iter()
        .filter(is_needed)
        .map(move |tool| {
            let listings = bundled::rows().filter(|(own, _)| own.name == tool.name);
            let rows = listings.filter_map(|(_, listing)| {
                let owner = meta.tool_of(first_word(&listing.run));
                let is_namesake = tool.has_common_name && owner.is_some_and(|it| it != tool.name);
                let input = Input::command(listing.run.clone());
                (!is_namesake).then(|| Row {
                    is_offered: owner.is_some()
                        || listing.run.is_empty() && meta.has_tool(tool.name),
                    ..new_row(state, tool.name, listing.clone(), input)
                })
            });
            rows.collect()
        })
}

/// Returns a row for each command that `known` lacks.
pub(super) fn implied(state: &State, site: &Site<'_>, known: &[Row]) -> Vec<Row> {
    let meta = state.meta();
    let mut offers = BTreeMap::new();
    for (tool, card) in TOOL_CARD.members(meta) {
        if is_starting(meta, tool) && Site::anywhere(meta).starts(tool) {
            let free = card
                .words
                .into_iter()
                .filter(|it| is_capitalized(it) && exec::find(it).is_none());
            offers.extend(free.map(|name| (name, (tool, ""))));
        }
    }
    offers.extend(COMMAND.members(meta));

    let declared: Vec<_> = declared::offered(meta).collect();
    let mut rows = Vec::new();
    for (name, (tool, summary)) in offers {
        let has_row = known
            .iter()
            .any(|row| !row.tool.is_empty() && row.name() == name);
        let declaration = declared.iter().find(|it| it.0 == tool && it.1 == name);
        let declaration = declaration.map(|it| it.2.clone()).unwrap_or_default();
        if !has_row && !declaration.is_hidden && !exec::is_reserved(name) && !site.excludes(tool) {
            let listing = describe(name, tool, summary, declaration);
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

/// Returns a submenu for a tool's rows.
pub(super) fn submenu(tool: &str, key: char) -> Row {
    let listing = Listing {
        label: capitalized(tool),
        group: "More".into(),
        menu: vec![vec![key]],
        ..Listing::default()
    };
    Row {
        tool: tool.into(),
        ..Row::new(listing, Input::command(""))
    }
}

/// Gives a row the first free letter of its name, in the submenu for other tools.
pub(super) fn place_in_menu(row: &mut Row, is_free: impl Fn(&[char]) -> bool) {
    if !row.listing.places.contains(&Place::Palette) {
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
fn describe(name: &str, tool: &str, summary: &str, declaration: Declaration) -> Listing {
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
