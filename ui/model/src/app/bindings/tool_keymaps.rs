//! The keymaps and modes that tools have published, and where they apply.

use apex_replica::ids::{AttachmentId, ViewId};
use apex_replica::model::buffer::{Buffer, is_errors_name};
use apex_replica::model::console::FIELD_SUFFIX;
use apex_replica::model::entry::{AttachmentKind, BufferKind, MetaOp};
use apex_replica::model::keymap::{self, Scope, VimMode};
use apex_replica::model::preset;
use apex_replica::model::records::{TOOL_CARD, TOOL_KEYMAP, TOOL_TERMINALS};
use apex_replica::model::state::State;
use apex_replica::protocol::channel::ToTool;
use apex_replica::settings::roles;
use apex_replica::sort::Sort;
use apex_replica::text::wildcard;

use super::stranded::{Layers, StrandedKeys};
use crate::app::tools::{self, channel};
use crate::app::workspace::Workspace;
use crate::app::workspace::geometry::catalog::last_component;
use crate::app::workspace::geometry::names;
use crate::app::workspace::kind::WindowKind;
use crate::input::key::{Code, Key, Sequence};
use crate::input::keymap::{Binding, Keymap, Layer, Lookup, Switch, Target, ToolLayers};
use crate::input::vim::notation;
use crate::input::vim::table;
use crate::input::vim::word::Mode;
use crate::input::{Action, Input};

#[derive(Debug, Default)]
pub(crate) struct ToolKeymaps {
    all: Vec<ToolKeymap>,
    /// The tool and name of one of `all`.
    mode: Option<(AttachmentId, String)>,
    /// The tools whose keymaps for windows do not apply, because they have stopped answering.
    pub(crate) hung: Vec<AttachmentId>,
    /// The mode that its tool has been told of.
    pub(crate) reported: Option<(AttachmentId, String)>,
    /// The tool and the mode of a command that waits for any key.
    pub(crate) reading: Option<(AttachmentId, String)>,
    /// The tools to skip, while keys that were passed on are pressed again.
    pub(crate) declined: Option<Vec<AttachmentId>>,
    /// Whether the list of the window's keys is open. Beside a caret, those that type need it.
    pub(crate) are_listed: bool,
    /// A message for each vim key that hides another.
    clashes: Vec<String>,
    are_clashes_current: bool,
    pub(super) stranded: StrandedKeys,
}

/// Keys that a tool may decline.
#[derive(Debug)]
pub(crate) struct Offer {
    pub(crate) keys: Vec<Key>,
    /// The tools whose keymaps have had their turn.
    pub(crate) tools: Vec<AttachmentId>,
    /// Whether it is one key that would otherwise type or erase in the user's text.
    pub(crate) is_typing: bool,
}

#[derive(Debug)]
pub(crate) struct ToolKeymap {
    tool: AttachmentId,
    /// Without its bindings, of which `layer` has those that may take effect.
    published: keymap::Keymap,
    pub(crate) layer: Layer,
    /// The part of `layer` whose keys neither type nor erase.
    shortcuts: Layer,
    /// For a bundled tool's window, the part that leaves vim's motions alone in a list.
    beside_motions: Option<Layer>,
}

impl ToolKeymaps {
    /// Returns whether the keymaps must be loaded again after an operation.
    pub(crate) fn depend_on(op: &MetaOp) -> bool {
        match op {
            MetaOp::Setting { key, .. } => {
                key == preset::SETTING
                    || TOOL_KEYMAP.parameter(key).is_some()
                    || TOOL_CARD.parameter(key).is_some()
            }
            op => matches!(op, MetaOp::Detach { .. }),
        }
    }

    /// Reads the session's keymaps. A mode ends with its keymap.
    pub(super) fn load(&mut self, state: &State, keymap: &Keymap) {
        self.all.clear();
        self.are_clashes_current = false;
        let reserved = keymap.reserved();
        let mut everywhere = Layers::new();
        for ((tool, _), mut published) in TOOL_KEYMAP.members(state.meta()) {
            let Some(attached) = state.meta().attachments.get(&tool) else {
                continue;
            };
            let bindings = std::mem::take(&mut published.bindings);
            let scope = &published.scope;
            let layer: Layer = bindings
                .iter()
                .filter_map(|declared| convert((tool, &attached.name), declared, keymap))
                .flat_map(|binding| [with_leader(&binding, scope, keymap), Some(binding)])
                .flatten()
                .filter(|binding| is_permitted(binding, scope, keymap, &reserved))
                .collect();
            if *scope == Scope::Everywhere {
                everywhere.insert(attached.name.clone(), layer.iter().cloned().collect());
                if bindings.is_empty() {
                    continue;
                }
            }
            let shortcuts = layer
                .iter()
                .filter(|binding| !is_typing_key(binding.keys[0]));
            let yields = roles::is_standard(state.meta(), &attached.name)
                && matches!(scope, Scope::Output(_));
            self.all.push(ToolKeymap {
                beside_motions: yields.then(|| without_motions(&layer)),
                tool,
                published,
                shortcuts: shortcuts.cloned().collect(),
                layer,
            });
        }
        self.stranded.update(everywhere);
        // Of two tools, the same one comes first in every session.
        self.all
            .order_by_key(|map| (map.rank(), &state.meta().attachments[&map.tool].name));
        let mode = self.mode.take();
        self.set_mode(mode);
    }

    pub(crate) fn all(&self) -> &[ToolKeymap] {
        &self.all
    }

    /// Enters a mode if it exists, and otherwise leaves the current one.
    pub(crate) fn set_mode(&mut self, mode: Option<(AttachmentId, String)>) {
        self.mode = mode.filter(|mode| self.all.iter().any(|keymap| keymap.is_mode(mode)));
    }

    /// Like [`Self::set_mode`] for a tool, which cannot end another tool's mode.
    pub(crate) fn switch(&mut self, tool: AttachmentId, name: String) {
        let old = self.mode.take().filter(|(owner, _)| *owner != tool);
        self.set_mode(Some((tool, name)));
        self.mode = self.mode.take().or(old);
    }

    /// Tells a tool that its mode has begun or ended. The end waits while the UI `is_busy`, because
    /// the key that leaves a mode may also run a command that needs the mode's state.
    pub(crate) fn report_mode(&mut self, ws: &mut Workspace, is_busy: bool) {
        if self.reported == self.mode
            || is_busy && self.reported.is_some()
            || ws.session.is_offline()
        {
            return;
        }
        if let Some((tool, _)) = std::mem::replace(&mut self.reported, self.mode.clone()) {
            channel::send_ahead(ws, ToTool::Mode(tool, None));
        }
        if let Some((tool, name)) = self.mode.clone() {
            channel::send_ahead(ws, ToTool::Mode(tool, Some(name)));
        }
    }

    pub(crate) fn clashes(&self) -> &[String] {
        &self.clashes
    }

    /// Tells a user of vim keys about a tool's key that has come to hide another.
    pub(super) fn report_clashes(&mut self, ws: &mut Workspace, keymap: &Keymap) {
        if self.are_clashes_current || !ws.has_vim_keys() {
            return;
        }
        self.are_clashes_current = true;
        let all = self.all.iter().enumerate();
        let found: Vec<_> = all
            .flat_map(|(index, map)| map.clashes(ws, &self.all[index + 1..], keymap))
            .collect();
        if let Some(new) = found.iter().find(|clash| !self.clashes.contains(clash)) {
            ws.mention(new.clone());
        }
        self.clashes = found;
    }

    /// Returns the keymaps that apply in a view without vim keys, the highest first.
    pub(crate) fn at(&self, ws: &Workspace, view: ViewId) -> Vec<&ToolKeymap> {
        self.in_mode(ws, view, None)
    }

    fn in_mode(&self, ws: &Workspace, view: ViewId, vim: Option<Mode>) -> Vec<&ToolKeymap> {
        let Some((_, buffer, _)) = (!self.all.is_empty()).then(|| ws.text(view)).flatten() else {
            return Vec::new();
        };
        let is_panel = ws.kind(view).is_docked();
        let comparison = view
            .window()
            .and_then(|window| ws.state().comparison_of(window));
        let owner = comparison
            .as_ref()
            .map(|comparison| comparison.description.tool.as_str());
        let applies = |map: &&ToolKeymap| match &map.published.scope {
            Scope::Output(_) if owner.is_some_and(|owner| owner != tools::name(ws, map.tool)) => {
                false
            }
            Scope::Output(name) if ws.state().is_field(view) => {
                buffer.name().strip_suffix(FIELD_SUFFIX) == Some(name.as_str())
            }
            Scope::Output(name) if is_compared_file(ws, view) => {
                let description = comparison.as_ref().map(|own| &own.description);
                description.is_some_and(|own| own.name == *name)
            }
            Scope::Output(name) => {
                name == buffer.name() && (is_panel || is_output_of(ws, buffer, map.tool))
            }
            Scope::Window(_) if self.hung.contains(&map.tool) => false,
            Scope::Window(_) if tools::suggestions::is_dismissed(ws, map.tool) => false,
            Scope::Window(window) => view == ViewId::Body(*window) && map.covers(buffer),
            Scope::Everywhere => is_panel || map.covers(buffer),
            Scope::Vim(mode) => vim == Some(layer_of(*mode)) && map.covers(buffer),
            Scope::Mode(_) => {
                self.mode.as_ref().is_some_and(|mode| map.is_mode(mode)) && map.covers(buffer)
            }
        };
        let mut found: Vec<_> = self.all.iter().filter(applies).collect();
        found.retain(|map| tools::is_open_to(ws, view, map.tool));
        found
    }

    /// Returns the keymaps that apply to the next key, each with the part of it that does. Where
    /// typing keys are vim's commands, a tool has them only in its vim keymaps, modes and lists.
    fn active(
        &self,
        ws: &Workspace,
        vim: Option<Mode>,
        is_mapped: bool,
    ) -> Vec<(&ToolKeymap, &Layer)> {
        let mapped_mode = if is_mapped { vim } else { None };
        let found = ws.focus.map(|view| self.in_mode(ws, view, mapped_mode));
        let mut found = found.unwrap_or_default();
        found.retain(|map| !self.declined.iter().flatten().any(|tool| *tool == map.tool));
        let is_modal = found.iter().any(|map| map.mode().is_some());
        let has_commands = vim.is_some_and(|mode| mode != Mode::Insert);
        let view = ws.command_view();
        let is_list = ws.kind(view) == WindowKind::List;
        let is_read_only = || ws.require_writable(view).is_err();
        let parts = found.into_iter().filter_map(|map| {
            let is_hung = self.hung.contains(&map.tool);
            let has_all_keys = match map.published.scope {
                Scope::Vim(_) if is_modal => return None,
                Scope::Vim(_) => has_commands || !is_hung,
                _ if vim == Some(Mode::Operator) => return None,
                Scope::Output(_) if is_compared_file(ws, view) && !self.are_listed => return None,
                // Beside a caret, a key that types is a tool's only where it can edit with it.
                Scope::Output(_) => is_list || self.are_listed,
                Scope::Window(_) if !map.is_for_users_text(ws) || is_read_only() => {
                    is_list || self.are_listed
                }
                Scope::Everywhere => !(has_commands || is_hung || is_modal || is_list),
                _ => {
                    !(matches!(vim, Some(Mode::Normal | Mode::Visual)) && map.is_for_users_text(ws))
                }
            };
            let layer = if has_all_keys {
                map.keys_in(ws, view)
            } else {
                &map.shortcuts
            };
            Some((map, layer))
        });
        parts.collect()
    }

    pub(super) fn layers(
        &self,
        ws: &Workspace,
        vim: Option<Mode>,
        is_mapped: bool,
    ) -> ToolLayers<'_> {
        let active = self.active(ws, vim, is_mapped);
        ToolLayers {
            is_modal: active.iter().any(|(map, _)| map.mode().is_some()),
            layers: active.into_iter().map(|(_, layer)| layer).collect(),
        }
    }

    /// Describes the keys of a tool's binding, and says whether the tool gives them up when hung.
    pub(super) fn offer(
        &self,
        ws: &Workspace,
        vim: Option<Mode>,
        is_mapped: bool,
        typed: &[Key],
        key: Key,
    ) -> Option<(Offer, bool)> {
        let active = self.active(ws, vim, is_mapped);
        let (owner, _) = key.forms().find_map(|key| {
            let keys = [typed, &[key]].concat();
            active
                .iter()
                .find(|(_, layer)| layer.lookup(&keys).is_some())
        })?;
        let scope = &owner.published.scope;
        let is_typing = typed.is_empty()
            && is_typing_key(key)
            && vim.is_none_or(|mode| mode == Mode::Insert)
            && (matches!(scope, Scope::Everywhere | Scope::Vim(_)) || owner.is_for_users_text(ws));
        let offer = Offer {
            keys: [notation::as_typed(typed), vec![key]].concat(),
            tools: self
                .declined
                .iter()
                .flatten()
                .copied()
                .chain([owner.tool])
                .collect(),
            is_typing,
        };
        Some((
            offer,
            is_typing || typed.is_empty() && matches!(scope, Scope::Window(_)),
        ))
    }

    /// Returns whether keys start a sequence in tools' keymaps, and only in those for vim keys.
    pub(super) fn continues_in_vim(&self, ws: &Workspace, mode: Mode, keys: &[Key]) -> bool {
        let continues = |is_mapped| {
            let active = self.active(ws, Some(mode), is_mapped);
            active
                .iter()
                .any(|(_, layer)| layer.iter().any(|binding| binding.continues(keys)))
        };
        continues(true) && !continues(false)
    }

    /// Names the tool and its mode, if one applies in the focused view.
    pub(crate) fn mode_label(&self, ws: &Workspace) -> Option<String> {
        let (tool, mode) = self.reading.as_ref().or(self.mode.as_ref())?;
        let mode = mode.as_str();
        if self.reading.is_none() {
            self.at(ws, ws.focus?)
                .into_iter()
                .find_map(ToolKeymap::mode)?;
        }
        Some(match tools::name(ws, *tool) {
            name if name == mode => name.into(),
            name => format!("{name}: {mode}"),
        })
    }

    /// Returns the command for an F key of the tool that has opened the focused terminal.
    pub(super) fn in_own_terminal(&self, ws: &Workspace, key: Key) -> Option<Lookup> {
        // With Shift, these are a terminal's keys for help, commands, the clipboard and quoting.
        let is_kept = key.shift && matches!(key.code, Code::F(1 | 8 | 9 | 12));
        if is_kept || !matches!(key.code, Code::F(_)) {
            return None;
        }
        let (term, _) = ws.terminal(ws.focus?)?;
        let keymap = self.all.iter().find(|map| {
            let own = TOOL_TERMINALS.at(map.tool).get(ws.state().meta());
            map.published.scope == Scope::Everywhere
                && own.is_some_and(|own_terms| own_terms.contains(&term.text()))
        })?;
        let input = keymap.layer.lookup(&[key.canonical()])?.into_input()?;
        matches!(input, Input::Tool { .. }).then(|| Lookup::of(input))
    }

    /// Returns the input that a tool binds to the key for saving in a view.
    pub(crate) fn in_place_of_saving(&self, ws: &Workspace, view: ViewId) -> Option<Input> {
        let keys = [Key::parse("Ctrl-S").ok()?];
        let all = self.at(ws, view).into_iter();
        let mut found = all.filter(|map| map.published.scope != Scope::Everywhere);
        found.find_map(|map| map.layer.lookup(&keys))?.into_input()
    }
}

impl ToolKeymap {
    /// Says whose keys these are and where they apply, as in "git in +git".
    pub(crate) fn title(&self, ws: &Workspace) -> String {
        let title = |name| {
            let name = last_component(name);
            names::of_name(name).unwrap_or_else(|| name.into())
        };
        let place = match &self.published.scope {
            Scope::Output(name) => title(name),
            Scope::Window(window) => {
                let body = ws.text(ViewId::Body(*window));
                title(body.map_or("a closed window", |(_, buffer, _)| buffer.name()))
            }
            Scope::Everywhere => "every window".into(),
            Scope::Vim(mode) => format!("vim's {} mode", mode.name()),
            Scope::Mode(_) => format!("the mode {}", self.mode().unwrap_or_default()),
        };
        format!("{} in {place}", tools::name(ws, self.tool))
    }

    pub(crate) const fn scope(&self) -> &Scope {
        &self.published.scope
    }

    pub(crate) fn mode(&self) -> Option<&str> {
        match &self.published.scope {
            Scope::Mode(name) => Some(name),
            _ => None,
        }
    }

    /// The keymap with the narrower scope comes first.
    const fn rank(&self) -> u8 {
        match self.published.scope {
            Scope::Mode(_) => 0,
            Scope::Vim(_) => 2,
            Scope::Everywhere => 3,
            _ => 1,
        }
    }

    /// Describes each of its vim keys that hides a key of a `lower` keymap, or a built-in one.
    fn clashes(&self, ws: &Workspace, lower: &[Self], keymap: &Keymap) -> Vec<String> {
        let Scope::Vim(mode) = self.published.scope else {
            return Vec::new();
        };
        let rivals = lower
            .iter()
            .filter(|other| other.published.scope == self.published.scope);
        let others: Vec<_> = rivals
            .flat_map(|map| {
                map.layer
                    .iter()
                    .map(move |other| (tools::name(ws, map.tool), other))
            })
            .chain(keymap.built_in(layer_of(mode)).map(|other| ("apex", other)))
            .collect();
        let describe = |own: &Binding| {
            let (owner, other) = others
                .iter()
                .find(|(_, binding)| own.conflicts_with(&binding.keys))?;
            let [own, other] = [&own.keys, &other.keys].map(|keys| notation::label(keys));
            Some(format!(
                "{}: {own} clashes with {owner}'s {other}",
                self.title(ws)
            ))
        };
        self.layer.iter().filter_map(describe).collect()
    }

    fn is_mode(&self, (tool, name): &(AttachmentId, String)) -> bool {
        self.tool == *tool && self.mode() == Some(name)
    }

    /// Returns the bindings that this UI's keys leave to it in a view.
    pub(crate) fn keys_in(&self, ws: &Workspace, view: ViewId) -> &Layer {
        match &self.beside_motions {
            Some(part) if ws.has_vim_keys() && ws.kind(view) == WindowKind::List => part,
            _ => &self.layer,
        }
    }

    /// Returns whether this is the keymap of a window other than output that the tool has written.
    fn is_for_users_text(&self, ws: &Workspace) -> bool {
        let Scope::Window(window) = self.published.scope else {
            return false;
        };
        ws.buffer(ViewId::Body(window)).is_some_and(|buffer| {
            buffer.accepted(self.tool).is_none() || !is_output_of(ws, buffer, self.tool)
        })
    }

    fn covers(&self, buffer: &Buffer) -> bool {
        let covers = |patterns: &[String]| {
            let mut patterns = patterns.iter();
            patterns.any(|pattern| wildcard::matches(pattern, buffer.name()))
        };
        covers(&self.published.readable) && covers(&self.published.bindable)
    }
}

/// Returns whether a view is a side of a comparison that shows a file. The keys of the comparison's
/// owner apply there only while they are listed.
fn is_compared_file(ws: &Workspace, view: ViewId) -> bool {
    let is_file = |buffer: &Buffer| buffer.kind() == BufferKind::File;
    ws.comparisons.side_of(view).is_some() && ws.buffer(view).is_some_and(is_file)
}

/// Returns whether a buffer is a tool's own output. An empty one bears no sign of its author, so it
/// is enough that it is not apex's own or another tool's.
fn is_output_of(ws: &Workspace, buffer: &Buffer, tool: AttachmentId) -> bool {
    let attachments = ws.state().meta().attachments.iter();
    let mut tools = attachments.filter(|(_, attachment)| attachment.kind == AttachmentKind::Tool);
    let has_written = |id: AttachmentId| buffer.accepted(id).is_some();
    buffer.kind() == BufferKind::Scratch
        && !is_errors_name(buffer.name())
        && !buffer.is_unsaved()
        && (has_written(tool) || !tools.any(|(other, _)| has_written(*other)))
}

const fn layer_of(mode: VimMode) -> Mode {
    match mode {
        VimMode::Normal => Mode::Normal,
        VimMode::Visual => Mode::Visual,
        VimMode::Operator => Mode::Operator,
        VimMode::Insert => Mode::Insert,
    }
}

/// Returns whether a tool's binding leaves the reserved keys and the user's own alone.
fn is_permitted(binding: &Binding, scope: &Scope, keymap: &Keymap, reserved: &[&Binding]) -> bool {
    let is_users = match scope {
        Scope::Output(_) => false,
        Scope::Vim(mode) if keymap.is_mapped_by_user(layer_of(*mode), binding) => true,
        _ => keymap.is_bound_by_user(binding),
    };
    let is_lent = |held: &Binding| {
        *scope == Scope::Everywhere && held.target.inputs == [Input::Action(Action::ALLOW_COPY)]
    };
    !is_users
        && reserved
            .iter()
            .all(|held| !binding.takes_keys_of(held) || is_lent(held))
}

/// Returns a sequence of vim keys with the user's leader in place of the Space that starts it.
fn with_leader(binding: &Binding, scope: &Scope, keymap: &Keymap) -> Option<Binding> {
    let rest = binding.keys.strip_prefix(&[Key::new(Code::Char(' '))])?;
    let has_menu = matches!(scope, Scope::Vim(VimMode::Normal | VimMode::Visual));
    if !has_menu || rest.is_empty() {
        return None;
    }
    let leader = keymap.leader()?;
    Some(Binding {
        keys: [&[leader.canonical()][..], rest].concat().into(),
        ..binding.clone()
    })
}

fn without_motions(layer: &Layer) -> Layer {
    // A binding has a capital letter as the small one with Shift.
    let character = |key: &Key| {
        let text = key.text()?;
        Some(if key.shift {
            text.to_ascii_uppercase()
        } else {
            text
        })
    };
    let is_free = |binding: &&Binding| {
        let typed: Option<String> = binding.keys.iter().map(character).collect();
        typed.is_none_or(|keys| !table::hides_motion(&keys))
    };
    layer.iter().filter(is_free).cloned().collect()
}

pub(crate) const fn is_typing_key(key: Key) -> bool {
    let edits = matches!(
        key.code,
        Code::Char(_) | Code::Enter | Code::Tab | Code::BackTab | Code::Backspace | Code::Delete
    );
    edits && !key.ctrl && !key.alt
}

fn convert(
    (tool, name): (AttachmentId, &str),
    binding: &keymap::Binding,
    keymap: &Keymap,
) -> Option<Binding> {
    let (input, help) = match (&*binding.command, &*binding.action) {
        ("", "") => (None, None),
        ("", action) => {
            let action = keymap.action_for_tools(action)?;
            (Some(action.input.clone()), Some(action.help.into()))
        }
        (line, _) => {
            let input = Input::Tool {
                tool: name.into(),
                line: line.into(),
            };
            (Some(input), Some(line.into()))
        }
    };
    let change = binding.mode.as_deref().map(|mode| match mode {
        "" => "leave the mode".to_owned(),
        mode => format!("enter the mode {mode}"),
    });
    Some(Binding {
        keys: Sequence::parse(&binding.keys).ok()?,
        target: Target {
            inputs: Vec::from_iter(input),
            switch: binding.mode.clone().map(|mode| Switch::Tool(tool, mode)),
        },
        source: Vec::from_iter(help.into_iter().chain(change)).join("; "),
        is_vim: false,
    })
}
