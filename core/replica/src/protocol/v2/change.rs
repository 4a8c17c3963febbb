//! The changes that protocol 2 has no variant for.
//!
//! They travel as empty annotation layers with reserved names, which only this module knows. Only
//! the daemon may set, unload, compare and add terminals: from others those are ordinary layers.

use alloc::boxed::Box;
use alloc::format;
use alloc::string::{String, ToString as _};
use alloc::vec::Vec;

use crate::ids::{AttachmentId, BufferId, GroupId, SERVER, TermId, Version};
use crate::model::comparison::{Comparing, Mode};
use crate::model::panel::{Dock, Docking};
use crate::model::proposal::{Change, Proposal, Refusal};
use crate::model::records::{self, Codec as _, Scope, Setting};
use crate::protocol::features::{Feature, Features};

const SETTING_PREFIX: &str = "setting:";
const UNLOAD: &str = "unload:";
const GROUP_PREFIX: &str = "undo-group:";
const CONTINUED_PREFIX: &str = "continued-undo-group:";
const DOCK_PREFIX: &str = "dock:";
const CONSOLE_PREFIX: &str = "console:";
const COMPARE_PREFIX: &str = "compare:\t";
const TERMINAL_PREFIX: &str = "add-terminal:";
const END_PREFIX: &str = "end-comparison:";
const BESIDE_PREFIX: &str = "beside:";

/// A proposed change as the leader sees it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Operation<'a> {
    /// Made by [`Change::set`].
    Set(BufferId, Setting),
    /// Made by [`Change::unload`].
    Unload(BufferId),
    /// Follows an edit, and puts it into an undo group of its author. An older leader makes all
    /// the edits of a proposal one undo step.
    JoinGroup(BufferId, Joining),
    /// Made by [`Change::dock`]. An older leader ignores it, and shows ordinary output.
    Dock(Docking<'a>),
    /// Made by [`Change::open_console`].
    OpenConsole(Docking<'a>),
    /// Made by [`Change::compare`].
    Compare(Box<Comparing>),
    /// Made by [`Change::end_comparison`].
    EndComparison(AttachmentId, &'a str),
    /// Made by [`Change::add_terminal`].
    AddTerminal(TermId),
    /// A change that means what its variant says.
    Plain(&'a Change),
}

/// The place of a proposed edit among its author's earlier ones.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Joining {
    pub(crate) group: GroupId,
    /// Whether it continues its author's text, and so stays before other insertions there.
    pub(crate) is_continued: bool,
}

impl<'a> Operation<'a> {
    pub(crate) fn decode(author: AttachmentId, change: &'a Change) -> Self {
        if let Change::Annotate { buffer, layer, .. } = change
            && let continued = layer.strip_prefix(CONTINUED_PREFIX)
            && let Some(Ok(group)) = continued
                .or(layer.strip_prefix(GROUP_PREFIX))
                .map(str::parse)
            && AttachmentId::issuer_of(group) == author
        {
            let joining = Joining {
                group: GroupId::new(group),
                is_continued: continued.is_some(),
            };
            return Self::JoinGroup(*buffer, joining);
        }
        if let Some(docking) = change.docking() {
            return match change {
                Change::Annotate { layer, .. } if layer.starts_with(CONSOLE_PREFIX) => {
                    Self::OpenConsole(docking)
                }
                _ => Self::Dock(docking),
            };
        }
        let (SERVER, Change::Annotate { buffer, layer, .. }) = (author, change) else {
            return Self::Plain(change);
        };
        if let Some(comparing) = change.comparing() {
            return Self::Compare(Box::new(comparing));
        }
        if let Some((ui, name)) = layer
            .strip_prefix(END_PREFIX)
            .and_then(<(AttachmentId, &str)>::decode)
        {
            return Self::EndComparison(ui, name);
        }
        if let Some(Ok(term)) = layer.strip_prefix(TERMINAL_PREFIX).map(str::parse) {
            return Self::AddTerminal(TermId::new(term));
        }
        match layer.strip_prefix(SETTING_PREFIX) {
            Some(assignment) => {
                let setting = match assignment.split_once('=') {
                    Some((key, value)) => Setting::new(key, Some(value.into())),
                    None => Setting::new(assignment, None),
                };
                Self::Set(*buffer, setting)
            }
            None if layer == UNLOAD => Self::Unload(*buffer),
            None => Self::Plain(change),
        }
    }

    /// Returns the feature without which a leader would report success and do nothing.
    fn required_feature(&self) -> Option<Feature> {
        match self {
            Self::Set(_, setting) => {
                let record = records::find(Scope::Buffer, &setting.key);
                let is_optional = record.is_some_and(|record| record.is_optional);
                (!is_optional).then_some(Feature::BufferSettings)
            }
            Self::AddTerminal(_) => Some(Feature::ToolTerminals),
            Self::Plain(Change::Open { address, .. }) => {
                Change::address_beside(address).map(|_| Feature::ToolTerminals)
            }
            Self::Unload(_) => Some(Feature::Unload),
            Self::OpenConsole(_) => Some(Feature::Consoles),
            Self::Compare(_) | Self::EndComparison(..) => Some(Feature::Comparisons),
            Self::JoinGroup(..) | Self::Dock(_) | Self::Plain(_) => None,
        }
    }
}

/// Refuses a proposal that a leader with these features cannot carry out.
pub(crate) fn check_support(proposal: &Proposal, leader: Features) -> Result<(), Refusal> {
    let operations = proposal
        .changes
        .iter()
        .map(|change| Operation::decode(proposal.author, change));
    let mut required = operations.filter_map(|operation| operation.required_feature());
    if required.all(|feature| leader.has(feature)) {
        return Ok(());
    }
    let advice = "the UI that leads the session is too old for this; exit it and run `apex` again";
    Err(Refusal::Refused(advice.into()))
}

impl Change {
    /// Returns a change that sets or removes a buffer setting. The key must not contain `=`.
    #[must_use]
    pub fn set(buffer: BufferId, base: Version, Setting { key, value }: Setting) -> Self {
        let layer = match value {
            Some(value) => format!("{SETTING_PREFIX}{key}={value}"),
            None => format!("{SETTING_PREFIX}{key}"),
        };
        empty_layer(buffer, base, layer)
    }

    /// Returns a change that deletes a buffer unless it is shown or modified. Propose it alone.
    #[must_use]
    pub fn unload(buffer: BufferId, base: Version) -> Self {
        empty_layer(buffer, base, UNLOAD.into())
    }

    /// Returns a change that docks a scratch buffer, which an earlier change of the same proposal
    /// may create. It therefore travels as a layer of `top`, the top row's buffer. The name of a
    /// hosted tool's own layer cannot have its tabs.
    #[must_use]
    pub fn dock(top: BufferId, base: Version, docking: Docking<'_>) -> Self {
        empty_layer(top, base, encode_docking(DOCK_PREFIX, docking))
    }

    /// Returns a change that opens the console whose field a docking names.
    #[must_use]
    pub fn open_console(top: BufferId, docking: Docking<'_>) -> Self {
        empty_layer(
            top,
            Version::default(),
            encode_docking(CONSOLE_PREFIX, docking),
        )
    }

    /// Decodes a change that [`Self::dock`] has made, or one that opens a console.
    #[must_use]
    pub fn docking(&self) -> Option<Docking<'_>> {
        let Self::Annotate { layer, .. } = self else {
            return None;
        };
        let encoded = layer
            .strip_prefix(DOCK_PREFIX)
            .or(layer.strip_prefix(CONSOLE_PREFIX));
        let mut fields = encoded?.splitn(4, '\t');
        Some(Docking {
            name: fields.next()?,
            current: fields.next()?.parse().ok(),
            takes_focus: fields.next()?.parse().ok()?,
            dock: Dock::decode(fields.next()?)?,
        })
    }

    /// Returns a change that opens a comparison. Propose it alone.
    #[must_use]
    pub fn compare(top: BufferId, comparing: &Comparing) -> Self {
        empty_layer(
            top,
            Version::default(),
            format!("{COMPARE_PREFIX}{}", comparing.encode()),
        )
    }

    /// Returns the comparison that the change asks for, if it does.
    pub fn comparing(&self) -> Option<Comparing> {
        let Self::Annotate { layer, .. } = self else {
            return None;
        };
        Comparing::decode(layer.strip_prefix(COMPARE_PREFIX)?)
    }

    /// Returns a change that gives a terminal a window, without moving the focus.
    #[must_use]
    pub fn add_terminal(top: BufferId, term: TermId) -> Self {
        empty_layer(
            top,
            Version::default(),
            format!("{TERMINAL_PREFIX}{}", term.raw()),
        )
    }

    /// Returns a change that shows a place beside the panel, console or terminal that has
    /// the keyboard. It travels as an `Open` with a reserved address.
    #[must_use]
    pub fn open_beside(path: String, address: &str) -> Self {
        let address = format!("{BESIDE_PREFIX}{address}");
        Self::Open { path, address }
    }

    /// Decodes the address of such a change.
    #[must_use]
    pub fn address_beside(address: &str) -> Option<&str> {
        address.strip_prefix(BESIDE_PREFIX)
    }

    /// Returns a change that closes a UI's comparison, or for `SERVER` all of a name.
    #[must_use]
    pub fn end_comparison(top: BufferId, ui: AttachmentId, name: &str) -> Self {
        empty_layer(top, Version::default(), format!("{END_PREFIX}{ui}.{name}"))
    }

    /// Returns whether it opens a panel or a comparison that takes the keyboard.
    pub fn takes_focus(&self) -> bool {
        self.docking().is_some_and(|it| it.takes_focus)
            || self.comparing().is_some_and(|it| it.mode == Mode::Focus)
    }

    pub(crate) fn join_group(buffer: BufferId, base: Version, joining: Joining) -> Self {
        let prefix = match joining.is_continued {
            true => CONTINUED_PREFIX,
            false => GROUP_PREFIX,
        };
        empty_layer(buffer, base, format!("{prefix}{}", joining.group.raw()))
    }
}

fn encode_docking(prefix: &str, docking: Docking<'_>) -> String {
    let current = docking
        .current
        .map_or_else(String::new, |it| it.to_string());
    let dock = Dock::encode(docking.dock);
    format!(
        "{prefix}{}\t{current}\t{}\t{dock}",
        docking.name, docking.takes_focus
    )
}

const fn empty_layer(buffer: BufferId, base: Version, layer: String) -> Change {
    Change::Annotate {
        buffer,
        base,
        layer,
        spans: Vec::new(),
    }
}

#[cfg(test)]
mod tests {
    use alloc::vec;

    use super::*;
    use crate::ids::ProposalId;
    use crate::model::proposal::Atomicity;

    #[test]
    fn a_leader_needs_a_feature_for_all_but_optional_records() {
        let (buffer, base) = (BufferId::new(1), Version::default());
        for (change, is_required) in [
            (
                Change::set(buffer, base, records::ENCODING.set("latin1")),
                true,
            ),
            (Change::set(buffer, base, records::EOL.clear()), false),
            (Change::unload(buffer, base), true),
        ] {
            let proposal = Proposal {
                author: SERVER,
                id: ProposalId::new(1),
                atomicity: Atomicity::All,
                changes: vec![change],
            };
            assert_eq!(
                check_support(&proposal, Features::NONE).is_err(),
                is_required
            );
            assert_eq!(check_support(&proposal, Features::SECOND_RELEASE), Ok(()));
        }
    }
}
