//! The palette, as a view of the table, with the settings and the catalogue's tools after it.

use apex_config::actions::Place;
use apex_replica::ids::RequestId;
use apex_replica::protocol::catalogue::{CatalogueRequest, ListedTool, Listing, ToolState};
use apex_replica::protocol::overlay::Item;

use super::list::{List, item};
use super::setting_list::{self, Listed};
use super::sources::Target;
use super::terms::{Standing, Terms};
use crate::app::bindings::Bindings;
use crate::app::part::Reply;
use crate::app::table::{ArgumentPrompt, Row};
use crate::app::workspace::Workspace;
use crate::app::workspace::session::Asked;
use crate::input::keymap::Binding;

const RECENT_COUNT_MAX: usize = 10;
/// The cells for a row's keys, before its name.
const KEYS_WIDTH: usize = 22;
/// A shorter query is not worth searching the catalogues for, which starts a program.
const CATALOGUE_QUERY_LEN_MIN: usize = 4;

pub(super) type Entry = (Item, Terms, Target);

#[derive(Debug, Default)]
pub(super) struct Palette {
    /// The labels of the rows that were chosen, the latest first.
    recent: Vec<String>,
    /// The request for the catalogue's tools. An open palette makes at most one.
    request: Option<Asked<Listing>>,
}

impl Palette {
    pub(super) fn open(&mut self, ws: &Workspace, bindings: &Bindings) -> Vec<Entry> {
        self.request = None;
        let active = bindings.in_editor(ws);
        let rows = bindings.table(ws).listed_in(Place::Palette);
        let rows = rows.filter(|row| row.is_offered && !row.name().is_empty());
        let rows = rows.map(|row| self.entry(ws, bindings, &active, row));
        let settings = setting_list::of_user(ws).into_iter().map(setting_entry);
        rows.chain(settings).collect()
    }

    pub(super) fn remember(&mut self, label: &str) {
        self.recent.retain(|known| known != label);
        self.recent.insert(0, label.into());
        self.recent.truncate(RECENT_COUNT_MAX);
    }

    /// Asks for the catalogue's tools once a query is not the name of anything here.
    pub(super) fn search_catalogue(&mut self, ws: &mut Workspace, query: &str, list: &List) {
        let is_wanted = query.len() >= CATALOGUE_QUERY_LEN_MIN && !list.has_exact_match();
        if self.request.is_none() && ws.session.is_live() && is_wanted {
            let search = CatalogueRequest::search(String::new());
            self.request = Some(ws.session.ask_typed(search));
        }
    }

    /// Returns the rows for the tools that the user does not have. A failure only leaves them out.
    pub(super) fn on_reply(&self, request: RequestId, reply: &Reply) -> Vec<Entry> {
        let listing = match (&self.request, reply) {
            (Some(asked), Ok(answer)) => asked.decode(request, answer),
            _ => None,
        };
        let tools = listing.into_iter().flat_map(|listing| listing.tools);
        tools.filter_map(tool_entry).collect()
    }

    fn entry(&self, ws: &Workspace, bindings: &Bindings, active: &[Binding], row: &Row) -> Entry {
        let keys = bindings.keys_of(ws, active, row);
        let mut shown = keys.first().cloned().unwrap_or_default();
        let mut others = keys.iter().skip(1);
        if let Some(second) = others.find(|second| shown.len() + second.len() + 2 <= KEYS_WIDTH) {
            shown = format!("{shown}, {second}");
        }
        let age = self.recent.iter().position(|label| label == row.label());
        let terms = Terms {
            names: [row.name(), row.action].map(String::from).into(),
            keys,
            label: row.label().into(),
            phrases: format!("{}, {} {}", row.listing.words, row.tool, row.label()),
            help: row.help.clone(),
            standing: match age {
                _ if !row.applies(ws) => Standing::Elsewhere,
                Some(age) => Standing::Recent(age),
                None if row.listing.places.contains(&Place::Help) => Standing::Main,
                None if row.path().is_some() => Standing::Common,
                None => Standing::Applicable,
            },
        };
        let detail = format!("{shown:KEYS_WIDTH$} {}", row.name());
        let target = match ArgumentPrompt::of(ws, row) {
            Some(prompt) => Target::Ask(Box::new(prompt)),
            None => Target::Input {
                input: row.input.clone(),
                arguments: row.arguments,
            },
        };
        (item(row.label().into(), detail), terms, target)
    }
}

fn setting_entry((listed, target): (Listed, Target)) -> Entry {
    let label = format!("Settings: {}", listed.label);
    let terms = Terms {
        names: Vec::new(),
        keys: Vec::new(),
        label: label.clone(),
        phrases: format!("{0}, settings {0}", listed.key),
        help: listed.help.clone(),
        standing: Standing::Setting,
    };
    (item(label, listed.detail()), terms, target)
}

/// Choosing it shows the tool in the list of tools, which asks before anything is installed.
fn tool_entry(tool: ListedTool) -> Option<Entry> {
    let verb = match tool.state {
        ToolState::Available => "Install",
        ToolState::Waiting | ToolState::Disabled => "Enable",
        ToolState::Enabled => return None,
    };
    let label = format!("{verb} the tool {}", tool.name);
    let target = Target::command(format!("Tools {}", tool.name));
    let terms = Terms {
        names: Vec::new(),
        keys: Vec::new(),
        label: label.clone(),
        phrases: String::new(),
        help: tool.summary.clone(),
        standing: Standing::Catalogue,
    };
    Some((item(label, tool.summary), terms, target))
}
