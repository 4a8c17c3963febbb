//! Follows keys that have not been interpreted through the menus, fields and vim modes that they
//! would open, to tell whether the keys after them may be a password, and what Esc would close.

use apex_commands::exec::Kind;

use super::secrets;
use crate::app::bindings::Bindings;
use crate::app::tools::{self, ToolCommand};
use crate::app::workspace::Workspace;
use crate::input::key::{Code, Key, Sequence};
use crate::input::keymap::{Lookup, Scope};
use crate::input::{Action, Edit, Erase, Input};

// The keys of vim's Normal mode.
const VIM_INSERTING: &str = "iaoIAOsSCRc";
const VIM_OPERATORS: &str = "dy<>=";
const VIM_ENDING_VISUAL: &str = "dy<>=xXDYJpPuUr~vV";
/// These take one more character.
const VIM_PREFIXES: &str = "fFtTrmqz\"gZ'`[]";
/// A macro, and the usual starts of mappings, can run anything.
const VIM_UNKNOWN: &str = "@,\\";
const CTRL_W: char = '\x17';

/// The meaning of printable keys: text or vim commands.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Letters {
    #[default]
    Text,
    VimText,
    /// Commands of vim keys, perhaps after the first key of one such as `dd`.
    VimCommands(Option<char>),
}

#[derive(Clone, Debug)]
pub(super) struct Course {
    letters: Letters,
    is_visual: bool,
    /// Whether the search bar was opened. Unlike a field, it stays after Enter.
    has_search_bar: bool,
    receiver: Receiver,
}

/// The receiver of the next key.
#[derive(Clone, Debug, Default)]
enum Receiver {
    #[default]
    Window,
    Sequence(Sequence),
    Menu(Vec<char>),
    Field(Purpose, String),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Purpose {
    Command,
    Ex,
    Search,
    Palette,
    Window,
    File,
}

impl Course {
    pub(super) const fn new(letters: Letters) -> Self {
        Self {
            letters,
            is_visual: false,
            has_search_bar: false,
            receiver: Receiver::Window,
        }
    }

    /// Returns whether the next key would begin a command of vim keys.
    pub(super) fn awaits_vim_command(&self) -> bool {
        self.letters == Letters::VimCommands(None) && matches!(self.receiver, Receiver::Window)
    }

    /// Returns whether the next key would be part of a shortcut, and so no text.
    pub(super) const fn is_in_shortcut(&self) -> bool {
        matches!(self.receiver, Receiver::Sequence(_) | Receiver::Menu(_))
    }

    /// Returns whether the keys have opened something that Esc would close.
    pub(super) const fn has_overlay(&self) -> bool {
        self.has_search_bar || !matches!(self.receiver, Receiver::Window)
    }

    /// Takes one input. Like the functions below, returns whether a password may follow it.
    pub(super) fn follow(&mut self, ws: &Workspace, bindings: &Bindings, input: &Input) -> bool {
        // A terminal sends Esc and a quick key after it as one Alt key.
        if let Input::Key(key) = input
            && key.may_follow_escape
            && self.letters == Letters::VimText
        {
            *self = Self::new(Letters::VimCommands(None));
            return self.follow(ws, bindings, &key.after_escape().into());
        }

        match (std::mem::take(&mut self.receiver), input) {
            (Receiver::Field(purpose, text), _) => {
                self.in_field(ws, bindings, purpose, text, input)
            }
            (Receiver::Window, Input::Key(key)) => self.look_up(ws, bindings, &[], *key),
            (Receiver::Sequence(typed), Input::Key(key)) => {
                self.look_up(ws, bindings, &typed, *key)
            }
            (Receiver::Menu(path), Input::Key(key)) => self.in_menu(ws, bindings, path, *key),
            (Receiver::Window, _) => self.perform(ws, bindings, input),
            // A click can choose any row.
            (Receiver::Sequence(_) | Receiver::Menu(_), _) => true,
        }
    }

    fn look_up(&mut self, ws: &Workspace, bindings: &Bindings, typed: &[Key], key: Key) -> bool {
        let of_tools = |keys: &[Key]| bindings.tool_defaults(ws).lookup(keys);
        match bindings
            .keymap
            .lookup(Scope::Editor(None), typed, key, of_tools)
        {
            Some(Lookup::Bound(target)) => {
                let mut inputs = target.inputs.iter();
                inputs.any(|input| self.perform(ws, bindings, input))
            }
            Some(Lookup::Prefix(keys)) => {
                self.receiver = Receiver::Sequence(keys);
                false
            }
            // The user's own sequences may start with the menu's key.
            None if !typed.is_empty() && bindings.keymap.opens_menu(typed) => {
                self.in_menu(ws, bindings, Vec::new(), key)
            }
            // The key that opens the question of a tool is in no keymap.
            None => key.alt,
        }
    }

    fn in_menu(
        &mut self,
        ws: &Workspace,
        bindings: &Bindings,
        mut path: Vec<char>,
        key: Key,
    ) -> bool {
        // The arrows can choose any row.
        let Some(letter) = key.text() else {
            return key.code != Code::Esc;
        };
        path.push(if key.shift {
            letter.to_ascii_uppercase()
        } else {
            letter
        });

        let table = bindings.table(ws);
        if table.is_submenu(&path) {
            self.receiver = Receiver::Menu(path);
            return false;
        }
        table
            .at(&path)
            .is_some_and(|row| self.perform(ws, bindings, &row.input))
    }

    fn perform(&mut self, ws: &Workspace, bindings: &Bindings, input: &Input) -> bool {
        if let Input::Edit(edit) = input {
            self.has_search_bar &= *edit != Edit::Escape;
            return self.edit(ws, edit);
        }

        self.has_search_bar |= matches!(input, Input::Action(Action::FIND | Action::REPLACE));
        if *input == Input::Action(Action::MENU) {
            self.receiver = Receiver::Menu(Vec::new());
        } else if let Some(path) = bindings.table(ws).submenu_for(input) {
            self.receiver = Receiver::Menu(path.into());
        } else if let Some(purpose) = Purpose::of(ws, input) {
            self.receiver = Receiver::Field(purpose, String::new());
        } else {
            return secrets::follows_input(ws, bindings, input);
        }
        false
    }

    fn in_field(
        &mut self,
        ws: &Workspace,
        bindings: &Bindings,
        purpose: Purpose,
        mut text: String,
        input: &Input,
    ) -> bool {
        let is_command = matches!(purpose, Purpose::Command | Purpose::Ex);
        let is_secret = match bindings.keymap.resolve(input.clone()) {
            Some(Input::Edit(Edit::Escape)) => return false,
            Some(Input::Edit(Edit::Newline)) => {
                return purpose.leads_to_secret(ws, bindings, &text);
            }
            Some(Input::Edit(Edit::Type(typed) | Edit::Insert(typed))) => {
                text.push_str(&typed);
                // The rest of the line can be the value of a variable.
                is_command && typed.contains(' ') && secrets::follows_command(ws, &text)
            }
            Some(Input::Edit(Edit::Erase(Erase::Char))) => {
                text.pop();
                false
            }
            Some(Input::Edit(Edit::Tab)) if text.contains(' ') => false,
            // The text or the chosen row is no longer known.
            Some(Input::Edit(_)) | None => match purpose {
                Purpose::Command | Purpose::Ex | Purpose::Palette => true,
                Purpose::Window => secrets::is_any_open(ws),
                Purpose::Search | Purpose::File => false,
            },
            Some(other) => return self.perform(ws, bindings, &other),
        };

        self.receiver = Receiver::Field(purpose, text);
        is_secret
    }

    fn edit(&mut self, ws: &Workspace, edit: &Edit) -> bool {
        match (self.letters, edit) {
            (Letters::VimText | Letters::VimCommands(_), Edit::Escape | Edit::Copy) => {
                *self = Self::new(Letters::VimCommands(None));
                false
            }
            (Letters::Text | Letters::VimText, _) => false,
            (Letters::VimCommands(Some(CTRL_W)), _) => {
                self.letters = Letters::VimCommands(None);
                secrets::is_any_open(ws)
            }
            (Letters::VimCommands(_), Edit::Erase(Erase::Word)) => {
                self.letters = Letters::VimCommands(Some(CTRL_W));
                false
            }
            (Letters::VimCommands(first), Edit::Type(text)) => match (first, text.parse()) {
                (None, Ok(key)) => self.begin_vim_command(key),
                (Some(first), Ok(key)) => self.continue_vim_command(ws, first, key),
                // Several characters at once can be a whole command line.
                (_, Err(_)) => true,
            },
            (Letters::VimCommands(_), _) => {
                self.letters = Letters::VimCommands(None);
                false
            }
        }
    }

    fn begin_vim_command(&mut self, key: char) -> bool {
        let awaiting = if self.is_visual { "ia" } else { VIM_OPERATORS };
        if VIM_PREFIXES.contains(key) || awaiting.contains(key) {
            self.letters = Letters::VimCommands(Some(key));
        } else if VIM_INSERTING.contains(key) {
            self.letters = Letters::VimText;
        }

        self.is_visual = if self.is_visual {
            !VIM_ENDING_VISUAL.contains(key) && key != ':'
        } else {
            matches!(key, 'v' | 'V')
        };
        self.receiver = match key {
            ' ' => Receiver::Menu(Vec::new()),
            ':' => Receiver::Field(Purpose::Ex, String::new()),
            '/' | '?' => Receiver::Field(Purpose::Search, String::new()),
            _ => Receiver::Window,
        };
        VIM_UNKNOWN.contains(key)
    }

    fn continue_vim_command(&mut self, ws: &Workspace, first: char, key: char) -> bool {
        let is_operator = VIM_OPERATORS.contains(first);
        let awaited = match key {
            '1'..='9' if is_operator => Some(first),
            'i' | 'a' | 'f' | 'F' | 't' | 'T' | 'g' if is_operator => Some(key),
            _ => None,
        };
        self.letters = Letters::VimCommands(awaited);

        let changes_window = matches!(
            (first, key),
            ('g', 't' | 'T') | ('Z', _) | ('\'' | '`', 'A'..='Z') | ('[' | ']', 'b')
        );
        changes_window && secrets::is_any_open(ws)
    }
}

impl Purpose {
    /// Returns that of the field which an input opens, unless it is a prompt for secrets.
    fn of(ws: &Workspace, input: &Input) -> Option<Self> {
        match (input, input.kind()) {
            (Input::Action(Action::COMMAND_LINE), _) => Some(Self::Command),
            (Input::Action(Action("recent-files")), _) => Some(Self::File),
            (_, Kind::Palette) => Some(Self::Palette),
            (_, Kind::Windows) => Some(Self::Window),
            (Input::Command(line), _) => {
                let has_dialog =
                    ToolCommand::of_line(ws, ws.command_view(), line)?.opens_dialog(ws);
                (has_dialog && !secrets::follows_command(ws, line)).then_some(Self::File)
            }
            _ => None,
        }
    }

    fn leads_to_secret(self, ws: &Workspace, bindings: &Bindings, text: &str) -> bool {
        match self {
            Self::Command => secrets::follows_command(ws, text),
            Self::Ex => secrets::follows_ex(ws, text),
            Self::Search => false,
            Self::Palette => secrets::follows_palette(ws, bindings, text),
            Self::Window => secrets::follows_window(ws, text),
            Self::File => tools::names_private_file(ws, text),
        }
    }
}
