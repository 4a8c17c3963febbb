//! The table of built-in commands. Help, completion and the manual's table are derived from it.

use alloc::collections::BTreeSet;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::builtins::{
    build, changes, clipboard, dump, edit, files, history, local, look, next_error, permissions,
    settings, shell, windows,
};
use super::call::Call;
use super::context::Context;
use super::effect::UiCommand;
use super::error::Result;
use super::kind::{Kind, ToolAccess};
use crate::model::records;
use crate::model::state::State;
use crate::text::name::last_word;

/// How the arguments of a command are completed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Completion {
    /// They are not.
    None,
    /// As file names.
    Files,
    /// As directory names.
    Directories,
    /// From a fixed list.
    Words(&'static [&'static str]),
    /// As the names of tools that have requested permissions.
    Tools,
    /// As the names of running commands.
    Processes,
    /// As a command line, which may contain file names.
    Shell,
}

type Function = fn(&mut Context<'_>, &Call) -> Result;

/// A built-in command.
#[derive(Debug)]
pub struct Command {
    /// Its name.
    pub name: &'static str,
    /// Other names. A tool's command of the same name takes precedence.
    pub aliases: &'static [&'static str],
    /// Its arguments as the help shows them, with optional ones in brackets.
    pub arguments: &'static str,
    /// A one-line description.
    pub help: &'static str,
    /// How its arguments are completed.
    pub completion: Completion,
    /// The capability that a tool needs to execute it.
    pub tool_access: ToolAccess,
    kind: Kind,
    /// Whether it runs without waiting for a long command in the same buffer.
    pub(super) is_immediate: bool,
    pub(super) run: Function,
}

impl Command {
    const fn new(name: &'static str, help: &'static str, run: Function) -> Self {
        Self {
            name,
            aliases: &[],
            arguments: "",
            help,
            completion: Completion::None,
            tool_access: ToolAccess::Denied,
            kind: Kind::Other,
            is_immediate: false,
            run,
        }
    }

    const fn taking(self, arguments: &'static str, completion: Completion) -> Self {
        Self {
            arguments,
            completion,
            ..self
        }
    }

    const fn also(self, aliases: &'static [&'static str]) -> Self {
        Self { aliases, ..self }
    }

    const fn kind(self, kind: Kind) -> Self {
        Self { kind, ..self }
    }

    const fn for_tools(self, tool_access: ToolAccess) -> Self {
        Self {
            tool_access,
            ..self
        }
    }

    const fn immediate(self) -> Self {
        Self {
            is_immediate: true,
            ..self
        }
    }

    fn names(&self) -> impl Iterator<Item = &str> {
        self.aliases.iter().copied().chain([self.name])
    }
}

/// The commands that no tool can replace. Do not add to it: existing tools may use any other name.
const RESERVED: &str = "\
    Cut Del Delcol Delete Deny Distrust Dump Edit Exit Get Grant Grants ID Incl \
    Indent Keys Kill Load Local Look New Newcol Notices Paste Private Put Put! Putall Redo \
    Send Snarf Sort Tab Term Theme Trust Undo Zerox win";

const COMMANDS: &[Command] = &[
    Command::new(
        "Build",
        "run COMMAND, or the last one, at the project root",
        build::build,
    )
    .taking("[COMMAND]", Completion::Shell),
    Command::new(
        "Changes",
        "list recent edits as diffs, by author",
        changes::list,
    )
    .taking("[AUTHOR]", Completion::Words(&["agent", "tool", "user"])),
    Command::new(
        "Cut",
        "delete the selection and copy it to the clipboard",
        clipboard::cut,
    )
    .kind(Kind::Cut),
    Command::new(
        "Del",
        "close the window (warns once about unsaved changes)",
        windows::del,
    ),
    Command::new(
        "Delcol",
        "close the column (warns once about unsaved changes)",
        windows::delcol,
    ),
    Command::new(
        "Delete",
        "close the window and discard unsaved changes",
        windows::delete,
    ),
    Command::new(
        "Deny",
        "deny the permissions that a tool requests",
        permissions::deny,
    )
    .taking("TOOL", Completion::Tools),
    Command::new(
        "Distrust",
        "refuse to let tools run the project's code",
        permissions::distrust,
    )
    .taking("[DIR]", Completion::Directories),
    Command::new(
        "Dump",
        "save the layout in acme's format (default ~/acme.dump)",
        dump::dump,
    )
    .taking("[FILE]", Completion::Files),
    Command::new(
        "Edit",
        "run editing commands, such as ,s/old/new/g",
        edit::edit,
    )
    .taking("SCRIPT", Completion::Shell),
    Command::new(
        "Encoding",
        "show or set the file's encoding, such as latin1",
        settings::encoding,
    )
    .taking(
        "[NAME]",
        Completion::Words(&[
            "utf-8",
            "utf-8-bom",
            "utf-16le",
            "utf-16be",
            "latin1",
            "shift_jis",
            "gbk",
            "koi8-r",
        ]),
    )
    .for_tools(ToolAccess::Propose),
    Command::new(
        "Eol",
        "show or convert the file's line endings",
        settings::eol,
    )
    .taking("[lf|crlf]", Completion::Words(&["lf", "crlf"]))
    .for_tools(ToolAccess::Propose),
    Command::new(
        "Exit",
        "quit the UI and leave the session running",
        |cx, call| cx.in_ui(call.view, UiCommand::Exit),
    )
    .immediate()
    .kind(Kind::Exit),
    Command::new(
        "Get",
        "reload the file, or load FILE into this window",
        edit::get,
    )
    .taking("[FILE]", Completion::Files),
    Command::new(
        "Grant",
        "grant the permissions that a tool requests",
        permissions::grant,
    )
    .taking("TOOL", Completion::Tools),
    Command::new(
        "Grants",
        "show permission requests from tools",
        |cx, call| cx.in_ui(call.view, UiCommand::Grants),
    )
    .immediate(),
    Command::new(
        "ID",
        "print the window and buffer ids, for scripts",
        settings::id,
    )
    .for_tools(ToolAccess::Read),
    Command::new(
        "Incl",
        "add or list directories searched for include files",
        settings::include,
    )
    .taking("[DIR...]", Completion::Directories),
    Command::new(
        "Indent",
        "auto-indent on or off, or indent by tabs or N spaces",
        settings::indent,
    )
    .taking(
        "[HOW]",
        Completion::Words(&["on", "off", "ON", "OFF", "tabs"]),
    )
    .for_tools(ToolAccess::ProposeAll),
    Command::new(
        "Keys",
        "list keys and commands, or explain TOPIC",
        |cx, call| match call.argument.as_str() {
            "" => cx.in_ui(call.view, UiCommand::Keys),
            topic => cx.in_ui(call.view, UiCommand::Help(topic.into())),
        },
    )
    .taking("[TOPIC]", Completion::None)
    .also(&["Help"])
    .immediate(),
    Command::new(
        "Kill",
        "stop the named command (also Edit), or the latest one",
        shell::kill,
    )
    .taking("[NAME]", Completion::Processes)
    .immediate()
    .kind(Kind::Interrupt),
    Command::new(
        "Language",
        "show or set the language of the buffer",
        settings::language,
    )
    .taking("[NAME]", Completion::None),
    Command::new(
        "Load",
        "restore a layout saved by Dump or by acme",
        dump::load,
    )
    .taking("[FILE]", Completion::Files)
    .kind(Kind::Layout),
    Command::new(
        "Local",
        "set a variable for the session's new programs",
        local::local,
    )
    .taking("NAME=VALUE", Completion::Shell)
    .kind(Kind::Variables),
    Command::new(
        "Look",
        "find the next occurrence of TEXT or of the selection",
        look::look,
    )
    .taking("[TEXT]", Completion::None)
    .for_tools(ToolAccess::Propose),
    Command::new(
        "Merge",
        "combine unsaved edits with the changed file on disk",
        changes::merge,
    ),
    Command::new("New", "open files, or an empty window", windows::new)
        .taking("[FILE...]", Completion::Files),
    Command::new("Newcol", "add a column", windows::newcol).for_tools(ToolAccess::ProposeAll),
    Command::new(
        "NextError",
        "go to the next error, match or diagnostic",
        next_error::next,
    ),
    Command::new(
        "Notices",
        "list messages from tools and the daemon",
        |cx, call| cx.in_ui(call.view, UiCommand::Notices),
    )
    .immediate(),
    Command::new("Palette", "search all commands and actions", |cx, call| {
        cx.in_ui(call.view, UiCommand::Palette)
    })
    .immediate()
    .kind(Kind::Palette),
    Command::new(
        "Paste",
        "replace the selection with the clipboard",
        clipboard::paste,
    )
    .kind(Kind::Paste),
    Command::new(
        "PrevError",
        "go to the previous error, match or diagnostic",
        next_error::previous,
    ),
    Command::new(
        "Private",
        "keep the buffer out of the journal and away from tools",
        settings::private,
    ),
    Command::new("Put", "save the buffer, or write it to FILE", files::put)
        .taking("[FILE]", Completion::Files)
        .kind(Kind::Save)
        .for_tools(ToolAccess::Put),
    Command::new(
        "Put!",
        "save even if the file changed on disk",
        files::force_put,
    )
    .taking("[FILE]", Completion::Files)
    .kind(Kind::Overwrite),
    Command::new("Putall", "save all modified files", files::put_all)
        .kind(Kind::SaveAll)
        .for_tools(ToolAccess::PutAll),
    Command::new("Redo", "redo the last undone change", history::redo)
        .for_tools(ToolAccess::ProposeAll),
    Command::new(
        "Revert",
        "take back one edit from Changes, keeping later ones",
        changes::revert,
    )
    .taking("[ID]", Completion::None),
    Command::new(
        "Send",
        "send TEXT or the selection to the window's program",
        clipboard::send,
    )
    .taking("[TEXT]", Completion::Shell),
    Command::new("Sessions", "switch to another session", |cx, call| {
        cx.in_ui(call.view, UiCommand::Sessions(call.argument.clone()))
    })
    .taking("[NAME]", Completion::None)
    .immediate()
    .kind(Kind::Sessions),
    Command::new(
        "Snarf",
        "copy the selection to the clipboard",
        clipboard::snarf,
    )
    .kind(Kind::Copy),
    Command::new("Sort", "sort the column's windows by name", windows::sort)
        .for_tools(ToolAccess::ProposeAll),
    Command::new(
        "Tab",
        "set or print the buffer's tab width (1 to 64)",
        settings::tab,
    )
    .taking("[WIDTH]", Completion::None)
    .for_tools(ToolAccess::Propose),
    Command::new(
        "Term",
        "open a terminal that runs COMMAND or a shell",
        shell::term,
    )
    .taking("[COMMAND]", Completion::Shell)
    .kind(Kind::Terminal),
    Command::new(
        "Theme",
        "choose the colours: auto, light, dark, acme or your own",
        |cx, call| cx.in_ui(call.view, UiCommand::Theme(call.argument.clone())),
    )
    .taking(
        "NAME",
        Completion::Words(&["acme", "auto", "dark", "light", "terminal"]),
    )
    .immediate(),
    Command::new(
        "Trust",
        "let tools run the project's code (--list, --revoke)",
        permissions::trust,
    )
    .taking("[DIR]", Completion::Directories),
    Command::new("Undo", "undo the last change", history::undo).for_tools(ToolAccess::ProposeAll),
    Command::new("Windows", "pick an open window", |cx, call| {
        cx.in_ui(call.view, UiCommand::Windows)
    })
    .immediate()
    .kind(Kind::Windows),
    Command::new(
        "Zerox",
        "open a second window on the same buffer",
        windows::zerox,
    )
    .for_tools(ToolAccess::Propose),
    Command::new(
        "win",
        "run COMMAND or a shell in an editable window",
        shell::win,
    )
    .taking("[COMMAND]", Completion::Shell),
];

/// Returns the built-in commands, sorted by name.
#[must_use]
pub const fn commands() -> &'static [Command] {
    COMMANDS
}

/// Returns the built-in command with a name or alias.
#[must_use]
pub fn find(name: &str) -> Option<&'static Command> {
    COMMANDS
        .iter()
        .find(|command| command.names().any(|known| known == name))
}

/// Returns the kind of the command with a name.
#[must_use]
pub fn kind_of(name: &str) -> Kind {
    find(name).map_or(Kind::Other, |command| command.kind)
}

/// Returns whether a command line sets variables. Its text must then stay out of the journal.
#[must_use]
pub fn sets_variables(line: &str) -> bool {
    let words = line.trim().split_once(char::is_whitespace);
    words.is_some_and(|(name, rest)| {
        kind_of(name) == Kind::Variables && local::changed_names(rest).is_some()
    })
}

/// Returns whether a command line is for a tool.
#[must_use]
pub fn is_tool_command(state: &State, line: &str) -> bool {
    let word = line.split_whitespace().next().unwrap_or_default();
    RESERVED.split(' ').all(|name| name != word) && state.meta().tool_of(word).is_some()
}

/// Returns the section of the help that lists the commands.
#[must_use]
pub fn help() -> String {
    let mut text = String::from("\nBuilt-in commands:\n");
    for command in COMMANDS {
        let usage = format!("{} {}", command.name, command.arguments);
        text += &format!("{usage:20}  {}", command.help);
        if !command.aliases.is_empty() {
            text += &format!(" (also {})", command.aliases.join(", "));
        }
        text.push('\n');
    }
    text
}

/// Returns the candidates for the last word of a command line, or none if that word should be
/// completed as a file name.
#[must_use]
pub fn completions(state: &State, line: &str) -> Option<Vec<String>> {
    let (meta, (start, word)) = (state.meta(), last_word(line));
    let first = line[..start].split_whitespace().next();
    let names: BTreeSet<&str> = match first {
        None => {
            let offered = records::COMMAND.members(meta).map(|(name, _)| name);
            COMMANDS
                .iter()
                .flat_map(Command::names)
                .chain(offered)
                .collect()
        }
        Some(first) => match find(first)?.completion {
            Completion::Files | Completion::Directories | Completion::Shell => return None,
            Completion::None => BTreeSet::new(),
            Completion::Words(words) => words.iter().copied().collect(),
            Completion::Tools => meta.grants.keys().map(String::as_str).collect(),
            Completion::Processes => meta
                .processes
                .values()
                .map(|process| shell::program_name(&process.command))
                .collect(),
        },
    };
    let names: Vec<String> = names
        .into_iter()
        .filter(|name| name.starts_with(&word))
        .map(String::from)
        .collect();
    (first.is_some() || !names.is_empty()).then_some(names)
}
