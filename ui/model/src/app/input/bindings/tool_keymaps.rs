//! The keymaps and modes that tools have published, and where they apply.

use apex_core::ids::{AttachmentId, ViewId};
use apex_core::model::buffer::{Buffer, is_errors_name};
use apex_core::model::entry::{AttachmentKind, BufferKind, MetaOp};
use apex_core::model::keymap::{self, Scope};
use apex_core::model::preset;
use apex_core::model::records::TOOL_KEYMAP;
use apex_core::model::state::State;
use apex_core::text::wildcard;

use crate::app::tools;
use crate::app::windows::geometry::catalog::last_component;
use crate::app::workspace::Workspace;
use crate::input::Input;
use crate::input::key::{Code, Key, Sequence};
use crate::input::keymap::{Binding, Keymap, Layer, Switch, Target, ToolLayers};

#[derive(Debug, Default)]
pub(crate) struct ToolKeymaps {
    all: Vec<ToolKeymap>,
    /// The tool and name of one of `all`.
    mode: Option<(AttachmentId, String)>,
    /// The tools whose keymaps for windows do not apply, because they have stopped answering.
    pub(crate) hung: Vec<AttachmentId>,
}

#[derive(Debug)]
pub(crate) struct ToolKeymap {
    tool: AttachmentId,
    /// Without its bindings, of which `layer` has those that may take effect.
    published: keymap::Keymap,
    pub(crate) layer: Layer,
    /// The part of `layer` whose keys neither type nor erase.
    shortcuts: Layer,
}

impl ToolKeymaps {
    /// Returns whether the keymaps must be loaded again after an operation.
    pub(crate) fn depend_on(op: &MetaOp) -> bool {
        match op {
            MetaOp::Setting { key, .. } => {
                key == preset::SETTING || TOOL_KEYMAP.parameter(key).is_some()
            }
            op => matches!(op, MetaOp::Detach { .. }),
        }
    }

    /// Reads the session's keymaps. A mode ends with its keymap.
    pub(super) fn load(&mut self, state: &State, keymap: &Keymap) {
        self.all.clear();
        let reserved = keymap.reserved();
        for ((tool, _), mut published) in TOOL_KEYMAP.members(state.meta()) {
            let Some(attached) = state.meta().attachments.get(&tool) else {
                continue;
            };
            let is_output = matches!(published.scope, Scope::Output(_));
            let mut layer = Layer::default();
            for it in std::mem::take(&mut published.bindings) {
                if let Some(binding) = convert((tool, &attached.name), &it, keymap)
                    && !reserved.iter().any(|other| binding.takes_keys_of(other))
                    && (is_output || !keymap.is_bound_by_user(&binding))
                {
                    layer.extend([binding]);
                }
            }
            let shortcuts = layer.iter().filter(|it| !is_typing_key(it.keys[0]));
            self.all.push(ToolKeymap {
                tool,
                published,
                shortcuts: shortcuts.cloned().collect(),
                layer,
            });
        }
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

    /// Returns the keymaps that apply in a view, the current mode's first.
    pub(crate) fn at(&self, ws: &Workspace, view: ViewId) -> Vec<&ToolKeymap> {
        let Some((_, buffer, _)) = (!self.all.is_empty()).then(|| ws.text(view)).flatten() else {
            return Vec::new();
        };
        let is_panel = ws.state().dock_of(view).is_some();
        let comparison = view.window().and_then(|it| ws.state().comparison_of(it));
        let owner = comparison.as_ref().map(|it| it.description.tool.as_str());
        let applies = |it: &&ToolKeymap| match &it.published.scope {
            Scope::Output(_) if owner.is_some_and(|owner| owner != tools::name(ws, it.tool)) => {
                false
            }
            Scope::Output(name) => {
                name == buffer.name() && (is_panel || is_output_of(ws, buffer, it.tool))
            }
            Scope::Window(_) if self.hung.contains(&it.tool) => false,
            Scope::Window(window) => view == ViewId::Body(*window) && it.covers(buffer),
            _ => self.mode.as_ref().is_some_and(|mode| it.is_mode(mode)) && it.covers(buffer),
        };
        let mut found: Vec<_> = self.all.iter().filter(applies).collect();
        found.retain(|it| tools::is_open_to(ws, view, it.tool));
        found.sort_by_key(|it| it.mode().is_none());
        found
    }

    fn at_focus(&self, ws: &Workspace) -> Vec<&ToolKeymap> {
        ws.focus.map(|view| self.at(ws, view)).unwrap_or_default()
    }

    /// Returns the layers that apply in the focused view. Where typing keys are vim's commands, a
    /// tool has them only in its own modes and windows.
    pub(super) fn layers(&self, ws: &Workspace, has_vim_commands: bool) -> ToolLayers<'_> {
        let found = self.at_focus(ws);
        let layers = found.iter().map(|it| {
            if has_vim_commands && it.is_for_users_text(ws) {
                &it.shortcuts
            } else {
                &it.layer
            }
        });
        ToolLayers {
            is_modal: found.iter().any(|it| it.mode().is_some()),
            layers: layers.collect(),
        }
    }

    /// Names the tool and its mode, if one applies in the focused view.
    pub(crate) fn mode_label(&self, ws: &Workspace) -> Option<String> {
        let (tool, _) = self.mode.as_ref()?;
        let mode = self.at_focus(ws).into_iter().find_map(ToolKeymap::mode)?;
        Some(match tools::name(ws, *tool) {
            name if name == mode => name.into(),
            name => format!("{name}: {mode}"),
        })
    }

    /// Returns the input that a tool binds to the key for saving in a view.
    pub(crate) fn in_place_of_saving(&self, ws: &Workspace, view: ViewId) -> Option<Input> {
        let keys = [Key::parse("Ctrl-S").ok()?];
        let mut found = self.at(ws, view).into_iter();
        found.find_map(|it| it.layer.lookup(&keys))?.into_input()
    }
}

impl ToolKeymap {
    /// Says whose keys these are and where they apply, as in "git in +git".
    pub(crate) fn title(&self, ws: &Workspace) -> String {
        let place = match &self.published.scope {
            Scope::Output(name) => last_component(name).into(),
            Scope::Window(window) => {
                let body = ws.text(ViewId::Body(*window));
                last_component(body.map_or("a closed window", |(_, buffer, _)| buffer.name()))
                    .into()
            }
            _ => format!("the mode {}", self.mode().unwrap_or_default()),
        };
        format!("{} in {place}", tools::name(ws, self.tool))
    }

    pub(crate) fn mode(&self) -> Option<&str> {
        match &self.published.scope {
            Scope::Mode(name) => Some(name),
            _ => None,
        }
    }

    fn is_mode(&self, (tool, name): &(AttachmentId, String)) -> bool {
        self.tool == *tool && self.mode() == Some(name)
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

/// Returns whether a buffer is a tool's own output. An empty one bears no sign of its author, so it
/// is enough that it is not apex's own or another tool's.
fn is_output_of(ws: &Workspace, buffer: &Buffer, tool: AttachmentId) -> bool {
    let attachments = ws.state().meta().attachments.iter();
    let mut tools = attachments.filter(|(_, it)| it.kind == AttachmentKind::Tool);
    let has_written = |id: AttachmentId| buffer.accepted(id).is_some();
    buffer.kind() == BufferKind::Scratch
        && !is_errors_name(buffer.name())
        && !buffer.is_unsaved()
        && (has_written(tool) || !tools.any(|(other, _)| has_written(*other)))
}

const fn is_typing_key(key: Key) -> bool {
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
