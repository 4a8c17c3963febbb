//! Internal: the parts of the key presets that name commands of the bundled tools.
//!
//! Unlike the `[keys]` of a manifest, they apply to whichever tool offers the command.

/// The keys that only the standard preset has, mostly VS Code's, and their commands.
pub const STANDARD_KEYS: [(&str, &str); 9] = [
    ("F2", "Rename"),
    ("F9", "Break"),
    ("Ctrl-F5", "Debug"),
    ("Ctrl-F6", "DebugTest"),
    ("Alt-Shift-U", "Test"),
    ("Ctrl-Shift-E", "Tree"),
    ("Ctrl-Shift-F", "Grep"),
    ("Ctrl-Shift-H", "GrepReplace"),
    ("Ctrl-Shift-O", "Symbols"),
];

/// Where a vim key applies.
#[derive(Clone, Copy, Debug)]
pub enum Reach {
    /// In Normal mode.
    Normal,
    /// In Normal and Visual mode.
    Text,
    /// In those modes, and in panels.
    Everywhere,
}

/// Where it applies, its alternatives in vim's notation, its description and its command.
pub type VimKey = (Reach, &'static str, &'static str, &'static str);

/// The vim keys. Each group names the built-in keys that it precedes in menus and the help.
#[rustfmt::skip]
pub const VIM_KEYS: &[(&str, &[VimKey])] = &[
    ("<Space>b", &[
        (Reach::Everywhere, "<Space>f", "open a file of the project", "Files"),
    ]),
    ("<Space>m", &[
        (Reach::Everywhere, "<Space>/", "search the project", "Grep"),
        (Reach::Everywhere, "<Space>e", "show the file tree", "Tree"),
        (Reach::Text, "<Space>s", "list the file's symbols", "Symbols"),
        (Reach::Everywhere, "<Space>S", "list the project's symbols", "AllSymbols"),
        (Reach::Everywhere, "<Space>d", "list the diagnostics", "Diagnostics"),
        (Reach::Text, "<Space>a", "choose a fix or refactoring", "Actions"),
        (Reach::Text, "<Space>r", "rename the symbol", "Rename"),
        (Reach::Text, "<Space>=", "format the file", "Format"),
        (Reach::Everywhere, "<Space>g", "open the git menu", "Git"),
        (Reach::Everywhere, "<Space>A", "talk to a coding agent", "Agent"),
        (Reach::Everywhere, "<Space>T", "open the test menu", "Test"),
        (Reach::Normal, "<Space>B", "toggle a breakpoint", "Break"),
        (Reach::Normal, "<Space>D", "debug the program", "Debug"),
        (Reach::Normal, "<Space>U", "debug the test", "DebugTest"),
    ]),
    ("gf gx", &[
        (Reach::Normal, "gd <C-]>", "go to the definition", "Def"),
        (Reach::Normal, "gy", "go to the type", "Type"),
        (Reach::Normal, "gD", "go to the implementations", "Impl"),
        (Reach::Normal, "gr", "list the references", "Refs"),
        (Reach::Normal, "K", "show the documentation", "Hover"),
    ]),
    ("za", &[
        (Reach::Normal, "]c", "go to the next change in git", "NextHunk"),
        (Reach::Normal, "[c", "go to the previous change in git", "PrevHunk"),
    ]),
];

/// Names on vim's command line, each with a `[` after its shortest form, and their command.
pub const VIM_COMMANDS: &[(&str, &str)] = &[("Ex[plore] Lex[plore]", "Tree")];

/// What to use instead of `:g/pattern/p`.
pub const VIM_PRINT_ADVICE: &str = "Grep lists matches";

/// A title, and rows with the name of an action or of a tool's command and a short description.
pub type List = (&'static str, &'static [(&'static str, &'static str)]);

/// The main keys, which F1 shows.
pub const MAIN_KEYS: [List; 2] = [
    (
        "Files and windows",
        &[
            ("palette", "find any action or setting"),
            ("Files", "open a file by name"),
            ("Grep", "search all files"),
            ("windows", "switch to an open file"),
            ("previous-file", "go to the previous file"),
            ("save", "save"),
            ("close-window", "close the file"),
            ("split-right", "split the screen"),
            ("toggle-terminal", "show or hide a terminal"),
            ("quit", "quit; the session stays"),
        ],
    ),
    (
        "Editing and running",
        &[
            ("undo", "undo"),
            ("find", "find"),
            ("replace", "replace"),
            ("select-next", "select the next occurrence"),
            ("toggle-comment", "comment or uncomment"),
            ("Def", "go to the definition"),
            ("jump-back", "jump back"),
            ("build", "build the project"),
            ("command-line", "type a command"),
            ("execute", "run the word or selection"),
        ],
    ),
];

/// The main vim keys, for someone who knows vim's own.
pub const MAIN_VIM_KEYS: [List; 2] = [
    (
        "Vim keys: files",
        &[
            ("<Space>", "open the menu"),
            ("<Space><Space>", "find any action"),
            ("<Space>f", "open a file by name"),
            ("<Space>/", "search all files"),
            ("<Space>b", "switch to an open file"),
            ("<Space>e", "show the file tree"),
            ("<Space>t", "terminal; Alt-$ hides it"),
            ("<C-w>v", "split the screen"),
            (":w", "save"),
            (":q", "quit; the session stays"),
        ],
    ),
    (
        "Code",
        &[
            ("gd", "go to the definition"),
            ("gr", "list the references"),
            ("K", "show documentation"),
            ("<Space>r", "rename"),
            ("]d ]c", "next problem, change"),
            ("gcc", "comment the line"),
            ("<C-n>", "select the next use"),
            ("<C-o>", "jump back"),
            ("<Space>m", "build the project"),
            ("<Space>g", "open the git menu"),
        ],
    ),
];
