//! The commands of the bundled tools, so that the UI can explain one whose tool is not running.

use crate::input::key::Key;

/// Goes to the definition.
pub(crate) const DEFINITION: &str = "Def";
/// Formats with a language server.
pub(crate) const FORMAT: &str = "Format";
/// Formats with the language's own formatter.
pub(crate) const FMT: &str = "Fmt";

/// Opens a menu, which takes the next key.
pub(crate) const GIT: &str = "Git";

/// Shows the file tree, or closes it if it has the focus.
pub(crate) const TREE: &str = "Tree";

/// A tool, a command, and its default key if it has one.
const COMMANDS: &[(&str, &str, &str)] = &[
    ("find", "Files", "Ctrl-P"),
    ("find", "Grep", "Alt-/"),
    ("find", "GrepEdit", ""),
    ("fmt", FMT, ""),
    ("git", "Blame", ""),
    ("git", "BlameFile", ""),
    ("git", "Both", ""),
    ("git", "Commit", ""),
    ("git", "Diff", ""),
    ("git", GIT, "Alt-Shift-M"),
    ("git", "InlineDiff", ""),
    ("git", "Log", ""),
    ("git", "NextConflict", ""),
    ("git", "NextHunk", "Alt-J"),
    ("git", "Ours", ""),
    ("git", "PrevHunk", "Alt-Shift-J"),
    ("git", "RevertHunk", ""),
    ("git", "Stage", ""),
    ("git", "StageHunk", ""),
    ("git", "Status", "Ctrl-Shift-G"),
    ("git", "Theirs", ""),
    ("git", "Unstage", ""),
    ("git", "UnstageHunk", ""),
    ("lsp", "Actions", "Alt-Q"),
    ("lsp", "AllSymbols", "Alt-Shift-T"),
    ("lsp", "Callees", "Ctrl-Shift-F12"),
    ("lsp", "Callers", "Alt-Shift-F12"),
    ("lsp", "Completions", ""),
    ("lsp", "Decl", ""),
    ("lsp", DEFINITION, "F12"),
    ("lsp", "Diagnostics", "Alt-Shift-Q"),
    ("lsp", FORMAT, "Alt-="),
    ("lsp", "Hover", "Ctrl-K"),
    ("lsp", "Impl", "Ctrl-F12"),
    ("lsp", "InlayHints", ""),
    ("lsp", "Lsp", ""),
    ("lsp", "Refs", "Shift-F12"),
    ("lsp", "Rename", "Alt-R"),
    ("lsp", "Signature", "Alt-Shift-K"),
    ("lsp", "Symbols", "Ctrl-T"),
    ("lsp", "Type", "Alt-F12"),
    ("syntax", "Expand", "Alt-V"),
    ("syntax", "Shrink", "Alt-Shift-V"),
    ("syntax", "Structure", "Alt-U"),
    ("tree", "DeleteFile", ""),
    ("tree", "NewFile", ""),
    ("tree", "RenameFile", ""),
    ("tree", TREE, "Alt-Shift-B"),
    ("tree", TREE, "Ctrl-Shift-E"),
];

pub(crate) fn tool_of(name: &str) -> Option<&'static str> {
    let found = COMMANDS.iter().find(|(_, command, _)| *command == name);
    found.map(|(tool, ..)| *tool)
}

pub(crate) fn command_for(key: Key) -> Option<&'static str> {
    let mut rows = COMMANDS.iter();
    let found = rows.find(|(.., name)| Key::parse(name) == Ok(key.canonical()));
    found.map(|(_, command, _)| *command)
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use super::*;

    #[test]
    fn the_keys_are_those_of_the_manifests() {
        macro_rules! manifests {
            ($($tool:literal),*) => {[$((
                $tool,
                include_str!(concat!("../../../../../plugins/", $tool, "/", $tool, ".toml")),
            )),*]};
        }
        for (tool, manifest) in manifests!["find", "git", "lsp", "syntax", "tree"] {
            let manifest: toml::Table = manifest.parse().unwrap();
            let declared = manifest["keys"].as_table().unwrap().iter();
            let declared: BTreeMap<_, _> = declared
                .map(|(key, command)| (key.as_str(), command.as_str().unwrap()))
                .collect();
            let rows = COMMANDS.iter();
            let listed = rows.filter(|(owner, _, key)| *owner == tool && !key.is_empty());
            let listed = listed.map(|(_, command, key)| (*key, *command)).collect();
            assert_eq!(declared, listed, "{tool}");
        }
    }
}
