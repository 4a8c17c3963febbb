//! The table of built-in commands. Help, completion and the manual's table are derived from it.

use alloc::collections::BTreeSet;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use apex_replica::model::records;
use apex_replica::model::state::State;
use apex_replica::model::term::program_of;
use apex_replica::sort::Gather;
use apex_replica::text::name::last_word;

use super::builtins::{
    build, catalogue, changes, clipboard, compare, dump, edit, files, folders, history, local,
    look, next_error, open, permissions, reapply, separate, settings, shell, versions, windows,
};
use super::call::Call;
use super::context::Context;
use super::effect::UiCommand;
use super::error::Result;
use super::kind::{Kind, Risk, ToolAccess};

/// How the arguments of a command are completed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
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
    /// Its name on the screen. It is empty if an action stands for the command.
    pub label: &'static str,
    /// How its arguments are completed.
    pub completion: Completion,
    /// The capability that a tool needs to execute it.
    pub tool_access: ToolAccess,
    kind: Kind,
    /// Whether it sets the selection at which later keys act.
    moves_cursor: bool,
    pub(super) risks: &'static [Risk],
    /// Whether it runs without waiting for a long command in the same buffer.
    pub(super) is_immediate: bool,
    pub(super) run: Function,
}

impl Command {
    const fn new(name: &'static str, run: Function) -> Self {
        Self {
            name,
            aliases: &[],
            arguments: "",
            help: "",
            label: "",
            completion: Completion::None,
            tool_access: ToolAccess::Denied,
            kind: Kind::Other,
            moves_cursor: false,
            risks: &[],
            is_immediate: false,
            run,
        }
    }

    const fn help(self, help: &'static str) -> Self {
        Self { help, ..self }
    }

    const fn label(self, label: &'static str) -> Self {
        Self { label, ..self }
    }

    const fn taking(self, arguments: &'static str, completion: Completion) -> Self {
        Self {
            arguments,
            completion,
            ..self
        }
    }

    const fn kind(self, kind: Kind) -> Self {
        Self { kind, ..self }
    }

    const fn risks(self, risks: &'static [Risk]) -> Self {
        Self { risks, ..self }
    }

    const fn for_tools(self, tool_access: ToolAccess) -> Self {
        Self {
            tool_access,
            ..self
        }
    }

    const fn moving_cursor(self) -> Self {
        Self {
            moves_cursor: true,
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
    Command::new("AddFolder", folders::add)
        .help("make the project of DIR a part of this one")
        .risks(&[Risk::Permits])
        .taking("DIR", Completion::Directories),
    Command::new("Build", build::build)
        .help("save the project, and run COMMAND, or the last one, at its root")
        .risks(&[Risk::Program])
        .taking("[COMMAND]", Completion::Shell),
    Command::new("Changes", changes::list)
        .help("list recent edits by author, and compare each")
        .kind(Kind::Focus)
        .taking("[AUTHOR]", Completion::Words(&["agent", "tool", "user"])),
    Command::new("Compare", compare::compare)
        .help("show a diff with the file on disk, or of files or directories")
        .kind(Kind::Focus)
        .taking("[OLD [NEW]]", Completion::Files),
    Command::new("Cut", clipboard::cut)
        .help("delete the selection and copy it to the clipboard")
        .risks(&[Risk::AnyText, Risk::Acts])
        .kind(Kind::Cut),
    Command::new("Del", windows::del)
        .help("close the window, and ask about unsaved changes")
        .risks(&[Risk::OwnText])
        .kind(Kind::Focus),
    Command::new("Delcol", windows::delcol)
        .label("Close the column")
        .help("close the column, and ask about unsaved changes")
        .risks(&[Risk::AnyText])
        .kind(Kind::Focus),
    Command::new("Delete", windows::delete)
        .label("Discard changes and close")
        .help("close the window and discard unsaved changes")
        .risks(&[Risk::OwnText])
        .kind(Kind::Focus),
    Command::new("Delothers", windows::delothers)
        .help("close the other files that are saved")
        .kind(Kind::Focus),
    Command::new("Deny", permissions::deny)
        .label("Deny a tool's permissions")
        .help("deny the permissions that a tool requests")
        .risks(&[Risk::Permits])
        .taking("TOOL", Completion::Tools),
    Command::new("Distrust", permissions::distrust)
        .label("Stop trusting this project")
        .help("refuse to let tools run the project's code")
        .risks(&[Risk::Permits])
        .taking("[DIR]", Completion::Directories),
    Command::new("Dump", dump::dump)
        .label("Save the window layout")
        .help("save the layout in acme's format (default ~/acme.dump)")
        .risks(&[Risk::Overwrites])
        .taking("[FILE]", Completion::Files),
    Command::new("Edit", edit::edit)
        .label("Run an edit script, as in sed")
        .help("run editing commands, such as ,s/old/new/g")
        .moving_cursor()
        .risks(&[Risk::AnyText, Risk::Program])
        .taking("SCRIPT", Completion::Shell),
    Command::new("Encoding", settings::encoding)
        .label("Change the encoding")
        .help("show or set the file's encoding, such as latin1")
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
    Command::new("Eol", settings::eol)
        .label("Change line endings")
        .help("show or convert the file's line endings")
        .taking("[lf|crlf]", Completion::Words(&["lf", "crlf"]))
        .for_tools(ToolAccess::Propose),
    Command::new("Exit", files::exit)
        .help("quit the UI and leave the session running")
        .immediate()
        .kind(Kind::Exit),
    Command::new("Follow", |cx, call| {
        cx.in_ui(call.view, UiCommand::Follow(call.argument.clone()))
    })
    .label("Follow a collaborator")
    .help("go wherever another UI goes, until you move")
    .taking("[NAME]", Completion::None)
    .immediate()
    .kind(Kind::Follow),
    Command::new("ForgetFolder", folders::forget)
        .help("undo AddFolder; the files stay")
        .risks(&[Risk::Acts])
        .taking("DIR", Completion::Directories),
    Command::new("FormatOnSave", permissions::format_on_save)
        .label("Format on save")
        .help("format and tidy each file when you save it")
        .risks(&[Risk::Permits])
        .taking("[on|off]", Completion::Words(&["on", "off"])),
    Command::new("Get", edit::get)
        .help("reload the file, or load FILE into this window")
        .moving_cursor()
        .risks(&[Risk::OwnText])
        .taking("[FILE]", Completion::Files),
    Command::new("Grant", permissions::grant)
        .label("Grant a tool's permissions")
        .help("grant the permissions that a tool requests")
        .risks(&[Risk::Permits])
        .taking("TOOL", Completion::Tools),
    Command::new("Grants", |cx, call| cx.in_ui(call.view, UiCommand::Grants))
        .label("List all permission requests")
        .help("show permission requests from tools")
        .kind(Kind::Focus)
        .immediate(),
    Command::new("Help", |cx, call| {
        cx.in_ui(call.view, UiCommand::Help(call.argument.clone()))
    })
    .label("Help on a topic")
    .help("show the main keys, a page of the manual, or TOPIC")
    .kind(Kind::Focus)
    .taking("[TOPIC]", Completion::None)
    .immediate(),
    Command::new("History", versions::history)
        .label("Show another file's history")
        .help("restore earlier versions (also timeline, since WHEN, mark, forget)")
        .risks(&[Risk::AnyText])
        .kind(Kind::Focus)
        .taking("[FILE]", Completion::Files),
    Command::new("ID", settings::id)
        .label("Show window and buffer ids")
        .help("print the window and buffer ids, for scripts")
        .for_tools(ToolAccess::Read),
    Command::new("Incl", settings::include)
        .label("Add an include path")
        .help("add or list directories searched for include files")
        .taking("[DIR...]", Completion::Directories),
    Command::new("Indent", settings::indent)
        .label("Change indentation")
        .help("auto-indent on or off, or indent by tabs or N spaces")
        .taking(
            "[HOW]",
            Completion::Words(&["on", "off", "ON", "OFF", "tabs"]),
        )
        .for_tools(ToolAccess::ProposeAll),
    Command::new("Keys", |cx, call| match call.argument.as_str() {
        "" => cx.in_ui(call.view, UiCommand::Keys),
        topic => cx.in_ui(call.view, UiCommand::Help(topic.into())),
    })
    .label("List all keyboard shortcuts")
    .help("list all keys and commands, or explain TOPIC")
    .kind(Kind::Focus)
    .taking("[TOPIC]", Completion::None)
    .immediate(),
    Command::new("Kill", shell::kill)
        .label("Stop a running command")
        .help("stop the named command (also Edit), or the latest one")
        .risks(&[Risk::Acts])
        .taking("[NAME]", Completion::Processes)
        .immediate()
        .kind(Kind::Interrupt),
    Command::new("Language", settings::language)
        .label("Change the file's language")
        .help("show or set the language of the buffer")
        .taking("[NAME]", Completion::None),
    Command::new("Load", dump::load)
        .label("Load a window layout")
        .help("restore a layout saved by Dump or by acme")
        .risks(&[Risk::AnyText, Risk::Program])
        .taking("[FILE]", Completion::Files)
        .kind(Kind::Layout),
    Command::new("Local", local::local)
        .label("Set an environment variable")
        .help("set a variable for the session's new programs")
        .risks(&[Risk::Program])
        .taking("NAME=VALUE", Completion::Shell)
        .kind(Kind::Variables),
    Command::new("Look", look::look)
        .label("Find the selection")
        .help("find the next occurrence of TEXT or of the selection")
        .kind(Kind::Focus)
        .taking("[TEXT]", Completion::None)
        .for_tools(ToolAccess::Propose),
    Command::new("Merge", changes::merge)
        .label("Merge with the file on disk")
        .help("combine unsaved edits with the changed file on disk")
        .risks(&[Risk::Acts]),
    Command::new("New", windows::new)
        .help("open files, or an empty window")
        .taking("[FILE...]", Completion::Files)
        .kind(Kind::Open),
    Command::new("Newcol", windows::newcol)
        .help("add a column")
        .kind(Kind::Focus)
        .for_tools(ToolAccess::ProposeAll),
    Command::new("NextError", next_error::next)
        .help("go to the next error, match or diagnostic")
        .kind(Kind::Location),
    Command::new("Notices", |cx, call| {
        cx.in_ui(call.view, UiCommand::Notices)
    })
    .help("list messages from tools and the daemon")
    .kind(Kind::Focus)
    .immediate(),
    Command::new("Palette", |cx, call| {
        cx.in_ui(call.view, UiCommand::Palette)
    })
    .help("search all commands and actions")
    .immediate()
    .kind(Kind::Palette),
    Command::new("Paste", clipboard::paste)
        .help("replace the selection with the clipboard")
        .risks(&[Risk::OwnText, Risk::Acts])
        .kind(Kind::Paste),
    Command::new("PrevError", next_error::previous)
        .help("go to the previous error, match or diagnostic")
        .kind(Kind::Location),
    Command::new("Preview", |cx, call| {
        cx.in_ui(call.view, UiCommand::Preview)
    })
    .label("Preview Markdown")
    .help("show Markdown, or in a browser a picture, beside its source")
    .kind(Kind::Focus),
    Command::new("Private", settings::private)
        .label("Make the file private")
        .help("keep the buffer out of the journal and away from tools")
        .risks(&[Risk::Permits]),
    Command::new("Put", files::put)
        .help("save the buffer, or write it to FILE")
        .risks(&[Risk::Acts])
        .taking("[FILE]", Completion::Files)
        .kind(Kind::Save)
        .for_tools(ToolAccess::Put),
    Command::new("Put!", files::force_put)
        .label("Save and overwrite")
        .help("save even if the file changed on disk")
        .risks(&[Risk::Overwrites])
        .taking("[FILE]", Completion::Files)
        .kind(Kind::Overwrite),
    Command::new("Putall", files::put_all)
        .help("save all modified files")
        .risks(&[Risk::Acts])
        .kind(Kind::SaveAll)
        .for_tools(ToolAccess::PutAll),
    Command::new("Reapply", reapply::reapply)
        .label("Reapply recovered text")
        .help("put your side of a conflict in +Recovered into its file")
        .kind(Kind::Focus),
    Command::new("Redo", history::redo)
        .help("redo the last undone change")
        .risks(&[Risk::OwnText, Risk::Acts])
        .for_tools(ToolAccess::ProposeAll),
    Command::new("Revert", changes::revert)
        .label("Revert one earlier edit")
        .help("take back one edit from Changes, keeping later ones")
        .risks(&[Risk::AnyText])
        .taking("[ID]", Completion::None),
    Command::new("Send", clipboard::send)
        .label("Send to the program")
        .help("send TEXT or the selection to the window's program")
        .risks(&[Risk::Acts])
        .taking("[TEXT]", Completion::Shell),
    Command::new("Separate", separate::run)
        .label("Give each project its own session")
        .help("give each of the projects that share the session main its own")
        .risks(&[Risk::Acts]),
    Command::new("Sessions", |cx, call| {
        cx.in_ui(call.view, UiCommand::Sessions(call.argument.clone()))
    })
    .help("switch to another project or session")
    .taking("[NAME]", Completion::None)
    .immediate()
    .kind(Kind::Sessions),
    Command::new("Settings", open::settings_file)
        .help("open settings.toml")
        .kind(Kind::Open),
    Command::new("Snarf", clipboard::snarf)
        .help("copy the selection to the clipboard")
        .kind(Kind::Copy),
    Command::new("Sort", windows::sort)
        .label("Sort the windows by name")
        .help("sort the column's windows by name")
        .for_tools(ToolAccess::ProposeAll),
    Command::new("Tab", settings::tab)
        .label("Change the tab width")
        .help("set or print the buffer's tab width (1 to 64)")
        .taking("[WIDTH]", Completion::None)
        .for_tools(ToolAccess::Propose),
    Command::new("Term", shell::term)
        .label("New terminal in a tab")
        .help("open a terminal that runs COMMAND or a shell")
        .risks(&[Risk::Program])
        .taking("[COMMAND]", Completion::Shell)
        .kind(Kind::Terminal),
    Command::new("Theme", |cx, call| {
        cx.in_ui(call.view, UiCommand::Theme(call.argument.clone()))
    })
    .help("choose a colour theme, by name or from a list with a preview")
    .taking("[NAME]", Completion::None)
    .kind(Kind::Themes)
    .immediate(),
    Command::new("Tools", catalogue::tools)
        .help("find, install, update, disable and remove tools")
        .risks(&[Risk::Permits])
        .kind(Kind::Focus)
        .taking("[WORD...]", Completion::None),
    Command::new("Trust", permissions::trust)
        .label("Trust this project")
        .help("let tools run the project's code (--files, --list, --revoke)")
        .risks(&[Risk::Permits])
        .taking("[DIR]", Completion::Directories),
    Command::new("Undo", history::undo)
        .help("undo the last change")
        .risks(&[Risk::OwnText, Risk::Acts])
        .for_tools(ToolAccess::ProposeAll),
    Command::new("Windows", |cx, call| {
        cx.in_ui(call.view, UiCommand::Windows)
    })
    .help("pick an open window")
    .immediate()
    .kind(Kind::Windows),
    Command::new("Zerox", windows::zerox)
        .help("open a second window on the same buffer")
        .kind(Kind::Focus)
        .for_tools(ToolAccess::Propose),
    Command::new("win", shell::win)
        .label("Shell in an editable window")
        .help("run COMMAND or a shell in an editable window")
        .risks(&[Risk::Program])
        .kind(Kind::Terminal)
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
        .find(|command| command.name == name || command.aliases.contains(&name))
}

/// Returns the kind of the command with a name.
#[must_use]
pub fn kind_of(name: &str) -> Kind {
    find(name).map_or(Kind::Other, |command| command.kind)
}

/// Returns whether a built-in command, an address or a pipe may move the focus or the
/// cursor, so that later keys must wait for it.
#[must_use]
pub fn directs_keys(line: &str) -> bool {
    let command = line.split_whitespace().next().and_then(find);
    line.starts_with([':', '|', '<'])
        || command.is_some_and(|it| it.moves_cursor || it.kind.moves_focus())
}

/// Returns whether a command line sets variables. Its text must then stay out of the journal.
#[must_use]
pub fn sets_variables(line: &str) -> bool {
    let words = line.trim().split_once(char::is_whitespace);
    words.is_some_and(|(name, rest)| {
        kind_of(name) == Kind::Variables && local::changed_names(rest).is_some()
    })
}

/// Returns whether some running tool has the command of a line, for whichever files.
#[must_use]
pub fn is_tool_command(state: &State, line: &str) -> bool {
    let word = line.split_whitespace().next().unwrap_or_default();
    !is_reserved(word) && state.meta().tool_of(word).is_some()
}

/// Returns whether a name always means the built-in command.
#[must_use]
pub fn is_reserved(word: &str) -> bool {
    RESERVED.split(' ').any(|name| name == word)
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
            let built_in = COMMANDS.iter().flat_map(Command::names);
            built_in.chain(offered).gather()
        }
        Some(first) => match find(first)?.completion {
            Completion::Files | Completion::Directories | Completion::Shell => return None,
            Completion::None => BTreeSet::new(),
            Completion::Words(words) => words.iter().copied().gather(),
            Completion::Tools => records::TOOL_PROFILE
                .members(meta)
                .map(|(tool, _)| tool)
                .gather(),
            Completion::Processes => meta
                .processes
                .values()
                .map(|process| program_of(&process.command))
                .gather(),
        },
    };
    let names: Vec<String> = names
        .into_iter()
        .filter(|name| name.starts_with(&word))
        .map(String::from)
        .collect();
    (first.is_some() || !names.is_empty()).then_some(names)
}
