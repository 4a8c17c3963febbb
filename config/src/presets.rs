//! The parts of the key presets that run the standard commands of roles.
//!
//! Unlike the `[keys]` of a manifest, they apply to whichever tool offers the command.

/// The keys that every preset has while some tool has their command.
pub const ROLE_KEYS: &[(&str, &str)] = &[
    ("Alt-Shift-A", "Agent"),
    ("Ctrl-P", "Files"),
    ("Alt-/", "Grep"),
    ("Ctrl-Shift-G", "Status"),
    ("Alt-J", "NextHunk"),
    ("Alt-Shift-J", "PrevHunk"),
    ("F12", "Def"),
    ("Alt-F12", "Type"),
    ("Ctrl-F12", "Impl"),
    ("Shift-F12", "Refs"),
    ("Alt-Shift-F12", "Callers"),
    ("Ctrl-Shift-F12", "Callees"),
    ("Ctrl-K", "Hover"),
    ("Alt-Shift-K", "Signature"),
    ("Alt-R", "Rename"),
    ("Alt-Q", "Actions"),
    ("Alt-=", "Format"),
    ("Ctrl-T", "Symbols"),
    ("Alt-Shift-T", "AllSymbols"),
    ("Alt-Shift-Q", "Diagnostics"),
    ("Alt-V", "Expand"),
    ("Alt-Shift-V", "Shrink"),
    ("Alt-U", "Structure"),
    ("Alt-Shift-B", "Tree"),
    ("Ctrl-Shift-E", "Tree"),
];

/// The keys that only the standard preset has, mostly VS Code's, and their commands.
pub const STANDARD_KEYS: [(&str, &str); 14] = [
    ("F2", "Rename"),
    ("F5", "Debug"),
    ("F9", "Break"),
    ("Ctrl-F5", "Debug"),
    ("Ctrl-F6", "DebugTest"),
    ("Alt-Shift-U", "Test"),
    ("Ctrl-Shift-E", "Tree"),
    ("Ctrl-Shift-F", "Grep"),
    ("Ctrl-Shift-H", "GrepReplace"),
    ("Ctrl-Shift-O", "Symbols"),
    ("Ctrl-.", "Actions"),
    ("Ctrl-Shift-I", "Format"),
    ("Ctrl-Shift-M", "Diagnostics"),
    ("Ctrl-Shift-Space", "Signature"),
];

/// A key of Normal mode: its alternatives in vim's notation, its description and its command.
pub type VimKey = (&'static str, &'static str, &'static str);

/// The vim keys. Each group names the built-in keys that it precedes in menus and the help.
#[rustfmt::skip]
pub const VIM_KEYS: &[(&str, &[VimKey])] = &[
    ("gf", &[
        ("gd <C-]>", "go to the definition", "Def"),
        ("gy", "go to the type", "Type"),
        ("gD", "go to the implementations", "Impl"),
        ("gr", "list the references", "Refs"),
        ("K", "show the documentation", "Hover"),
    ]),
    ("za", &[
        ("]c", "go to the next change in git", "NextHunk"),
        ("[c", "go to the previous change in git", "PrevHunk"),
    ]),
];

/// Names on vim's command line, each with a `[` after its shortest form, and their command.
pub const VIM_COMMANDS: &[(&str, &str)] = &[("Ex[plore] Lex[plore]", "Tree")];

/// What to use instead of `:g/pattern/p`.
pub const VIM_PRINT_ADVICE: &str = "Grep lists matches";
