//! One thing that a user can do.

use apex_config::actions::Row as Listing;
use apex_replica::ids::ViewId;

use super::conditions;
use crate::app::workspace::Workspace;
use crate::input::Input;

#[derive(Clone, Debug)]
pub(crate) struct Row {
    /// `run` is its name: that of an action, or a command line.
    pub(crate) listing: Listing,
    /// The action that runs the same command, if `run` is a command's name.
    pub(crate) action: &'static str,
    pub(crate) input: Input,
    pub(crate) arguments: &'static str,
    pub(crate) help: String,
    /// The tool that has supplied it, or empty.
    pub(crate) tool: String,
    /// Whether something would run it. Otherwise no list shows it.
    pub(crate) is_offered: bool,
}

impl Row {
    pub(super) fn new(listing: Listing, input: Input) -> Self {
        Self {
            help: listing.label.clone(),
            listing,
            action: "",
            input,
            arguments: "",
            tool: String::new(),
            is_offered: true,
        }
    }

    pub(crate) fn name(&self) -> &str {
        &self.listing.run
    }

    pub(crate) fn label(&self) -> &str {
        &self.listing.label
    }

    /// Returns the label as it appears in a message.
    pub(crate) fn quoted_label(&self) -> String {
        format!("“{}”", self.label().trim_end_matches('…'))
    }

    /// Returns the keys under which the menu shows it. A row without a heading is not shown.
    pub(crate) fn path(&self) -> Option<&[char]> {
        let first = self.listing.menu.first()?;
        (!self.listing.group.is_empty()).then_some(first)
    }

    pub(crate) fn applies(&self, ws: &Workspace) -> bool {
        let view = ws.focused_body().unwrap_or_else(|| ws.command_view());
        self.applies_in(ws, view, None)
    }

    /// Returns whether it applies to a window, and to a row of its panel or else the current one.
    pub(crate) fn applies_in(&self, ws: &Workspace, view: ViewId, row: Option<u64>) -> bool {
        self.is_offered && conditions::hold(ws, (view, row), &self.listing.when, &self.tool)
    }

    /// Returns whether it stands for an input. A tool's command is the same wherever it is bound.
    pub(crate) fn is_for(&self, input: &Input) -> bool {
        self.matches(input, Input::is_equivalent)
    }

    pub(super) fn matches(&self, input: &Input, is_same: fn(&Input, &Input) -> bool) -> bool {
        match input {
            Input::Tool { tool, line } => *tool == self.tool && line == self.name(),
            Input::Command(line) if line == self.name() => !matches!(self.input, Input::Action(_)),
            _ => is_same(&self.input, input),
        }
    }
}

/// Turns a description into a label.
pub(crate) fn capitalized(text: &str) -> String {
    let mut chars = text.chars();
    let first = chars.next().into_iter().flat_map(char::to_uppercase);
    first.chain(chars).collect()
}
