//! The keymaps that tools publish for UIs to evaluate. They are stored as session records.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use crate::ids::WindowId;

/// Where a keymap applies.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Scope {
    /// The body of a window.
    Window(WindowId),
    /// The tool's output window with this name.
    Output(String),
    /// The tool's mode with this name.
    Mode(String),
    /// Every body.
    Everywhere,
    /// Every body, in a mode of vim keys.
    Vim(VimMode),
}

/// A mode of vim keys in which tools can bind keys.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum VimMode {
    Normal,
    Visual,
    Operator,
    Insert,
}

impl VimMode {
    const ALL: [Self; 4] = [Self::Normal, Self::Visual, Self::Operator, Self::Insert];

    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Normal => "normal",
            Self::Visual => "visual",
            Self::Operator => "operator",
            Self::Insert => "insert",
        }
    }
}

/// A sequence of keys and its effect. `wit/keymaps.wit` documents the fields.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Binding {
    pub keys: String,
    pub command: String,
    pub action: String,
    pub mode: Option<String>,
}

/// A tool's bindings for one scope. None of its strings contains a control character.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Keymap {
    /// Where it applies.
    pub scope: Scope,
    /// Patterns for the names of the buffers that the tool may read.
    pub readable: Vec<String>,
    /// Patterns for the names of the buffers in which the tool may bind keys.
    pub bindable: Vec<String>,
    /// The bindings. No keys are the start of other keys.
    pub bindings: Vec<Binding>,
}

impl Keymap {
    /// Returns a keymap that applies in no buffer and binds nothing.
    #[must_use]
    pub const fn new(scope: Scope) -> Self {
        Self {
            scope,
            readable: Vec::new(),
            bindable: Vec::new(),
            bindings: Vec::new(),
        }
    }

    /// Returns lines of fields that are separated by tabs. The first line is the scope.
    pub(super) fn to_setting(&self) -> String {
        let mut text = match &self.scope {
            Scope::Window(window) => format!("window\t{window}"),
            Scope::Output(name) => format!("output\t{name}"),
            Scope::Mode(name) => format!("mode\t{name}"),
            Scope::Everywhere => "everywhere\t".into(),
            Scope::Vim(mode) => format!("vim\t{}", mode.name()),
        };
        text.extend(self.readable.iter().map(|it| format!("\nread\t{it}")));
        text.extend(self.bindable.iter().map(|it| format!("\nbind\t{it}")));
        for it in &self.bindings {
            text += &format!("\nkey\t{}\t{}\t{}", it.keys, it.command, it.action);
            text.extend(it.mode.iter().map(|mode| format!("\t{mode}")));
        }
        text
    }

    /// Skips the lines that it does not know, so that later releases can add some.
    pub(super) fn from_setting(text: &str) -> Option<Self> {
        let mut lines = text.lines();
        let mut keymap = Self::new(match lines.next()?.split_once('\t')? {
            ("window", id) => Scope::Window(WindowId::new(id.parse().ok()?)),
            ("output", name) => Scope::Output(name.into()),
            ("mode", name) => Scope::Mode(name.into()),
            ("everywhere", "") => Scope::Everywhere,
            ("vim", name) => Scope::Vim(VimMode::ALL.into_iter().find(|it| it.name() == name)?),
            _ => return None,
        });
        for line in lines {
            match line.split('\t').collect::<Vec<_>>()[..] {
                ["read", pattern] => keymap.readable.push(pattern.into()),
                ["bind", pattern] => keymap.bindable.push(pattern.into()),
                ["key", keys, command, action, ref rest @ ..] => keymap.bindings.push(Binding {
                    keys: keys.into(),
                    command: command.into(),
                    action: action.into(),
                    mode: rest.first().map(|mode| (*mode).into()),
                }),
                _ => {}
            }
        }
        Some(keymap)
    }
}
