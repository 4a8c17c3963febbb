//! The permissions that each function of the tool interface needs.
//!
//! A function that has no subject, such as `desk.notify`, is guarded by its row alone, through
//! `Guest::require`. Any other checks the same capabilities against the buffer, the path or the
//! program that it is given, because a permission's scope may not cover that.

use super::capability::Cap::{
    self, Authenticate, Bind, Call, Connect, ConnectProgram, Diagnostics, Follow, Get, Notify,
    Open, OpenTerminal, Propose, Put, ReadDir, ReadHistory, Run, Type, Variable, WriteDir,
    WriteHistory,
};

/// A call fails unless the tool has one capability from each list. Some arguments need more.
pub(crate) type Needs = &'static [&'static [Cap]];

/// The function acts on what the tool has made itself, or leaves out what the tool may not see.
const NOTHING: Needs = &[];
const READ: Needs = &[&[Follow]];
const EDIT: Needs = &[&[Follow], &[Propose]];
/// A panel, a console or a comparison is a buffer, so its name must be in these scopes.
const OWN_WINDOW: Needs = EDIT;
const READ_FILES: Needs = &[&[ReadDir, WriteDir]];
const WRITE_FILES: Needs = &[&[WriteDir]];
const RUN: Needs = &[&[Run]];

/// Every function that a tool can import.
pub(crate) const CALLS: &[(&str, Needs)] = &[
    ("answers.diagnostics", NOTHING),
    ("answers.versions", NOTHING),
    ("answers.snapshot", NOTHING),
    ("answers.snapshots", NOTHING),
    ("answers.changes", NOTHING),
    ("answers.changed-texts", NOTHING),
    ("answers.operations", NOTHING),
    ("answers.taken-back", NOTHING),
    ("comparisons.changes", NOTHING),
    ("comparisons.show", OWN_WINDOW),
    ("comparisons.update", OWN_WINDOW),
    ("comparisons.close", OWN_WINDOW),
    ("comparisons.place-of", OWN_WINDOW),
    ("comparisons.follow-rows", OWN_WINDOW),
    ("config.read", NOTHING),
    ("config.read-json", NOTHING),
    ("config.read-values", NOTHING),
    ("consoles.show", OWN_WINDOW),
    ("consoles.append", OWN_WINDOW),
    ("consoles.clear", OWN_WINDOW),
    ("consoles.set-status", OWN_WINDOW),
    ("consoles.close", OWN_WINDOW),
    ("consoles.exists", NOTHING),
    ("decorations.set", READ),
    ("decorations.set-buttons", READ),
    ("decorations.clear", READ),
    ("desk.log", NOTHING),
    ("desk.clear", NOTHING),
    ("desk.setting", NOTHING),
    ("desk.set", NOTHING),
    ("desk.add-rule", NOTHING),
    ("desk.remove-rule", NOTHING),
    ("desk.done", NOTHING),
    ("desk.notify", &[&[Notify]]),
    ("desk.take-commands", &[&[Propose]]),
    ("diagnostics.read", &[&[Diagnostics]]),
    ("diagnostics.watch", &[&[Diagnostics]]),
    ("directories.read-directory", READ_FILES),
    ("directories.watch-directories", READ_FILES),
    ("directories.check-writable", WRITE_FILES),
    ("directories.create-directory", WRITE_FILES),
    ("directories.trash", WRITE_FILES),
    ("directories.copy", WRITE_FILES),
    ("drawing.set", READ),
    ("editor.is-ui", NOTHING),
    ("editor.print", NOTHING),
    ("editor.release-lease", NOTHING),
    ("editor.continue-put", NOTHING),
    ("editor.execute", READ),
    ("editor.set-buffer-setting", EDIT),
    ("editor.acquire-lease", EDIT),
    ("editor.hook-put", &[&[Propose]]),
    ("files.root", READ_FILES),
    ("files.kind", READ_FILES),
    ("files.modified", READ_FILES),
    ("files.read", READ_FILES),
    ("files.list-files", READ_FILES),
    ("files.search", READ_FILES),
    ("files.search-in", READ_FILES),
    ("files.watch", READ_FILES),
    ("files.cancel", NOTHING),
    ("files.unload", NOTHING),
    ("files.load", &[&[ReadDir, WriteDir], &[Follow]]),
    ("files.create", WRITE_FILES),
    ("files.rename", WRITE_FILES),
    ("files.delete", WRITE_FILES),
    ("files.edit-lines", WRITE_FILES),
    ("highlighting.mark-popup", NOTHING),
    ("highlighting.mark-documentation", NOTHING),
    ("highlighting.provide-highlighting", READ),
    ("highlighting.find-language", NOTHING),
    ("history.store", &[&[WriteHistory]]),
    ("history.store-contents", &[&[WriteHistory]]),
    ("history.mark", &[&[WriteHistory]]),
    ("history.snapshot", &[&[WriteHistory]]),
    ("history.versions", &[&[ReadHistory]]),
    ("history.read", &[&[ReadHistory]]),
    ("history.snapshots", &[&[ReadHistory]]),
    ("history.changes", &[&[ReadHistory]]),
    ("history.changed-texts", &[&[ReadHistory]]),
    ("history.revert", &[&[ReadHistory], &[WriteDir], &[Propose]]),
    ("hovers.provide", READ),
    ("hovers.answer", NOTHING),
    ("http.fetch", &[&[Connect]]),
    ("input.bind", &[&[Bind]]),
    ("input.read-key", &[&[Follow], &[Bind]]),
    ("input.move-to", &[&[Follow], &[Bind]]),
    ("input.pass-key", NOTHING),
    ("input.release-keys", NOTHING),
    ("keymaps.bind", &[&[Bind, Propose]]),
    ("keymaps.enter-mode", &[&[Bind]]),
    ("machine.variable", &[&[Variable]]),
    ("machine.utc-offset", NOTHING),
    ("overlays.declare-commands", NOTHING),
    ("overlays.prompt", NOTHING),
    ("overlays.pick", NOTHING),
    ("overlays.add-items", NOTHING),
    ("overlays.set-status", NOTHING),
    ("overlays.close", NOTHING),
    ("overlays.provide-completions", NOTHING),
    ("overlays.show-popup", READ),
    ("overlays.complete", EDIT),
    ("overlays.resolve-completion", EDIT),
    ("panels.show", OWN_WINDOW),
    ("panels.update", OWN_WINDOW),
    ("panels.close", OWN_WINDOW),
    ("panels.window-of", OWN_WINDOW),
    ("panels.show-table", OWN_WINDOW),
    ("panels.update-table", OWN_WINDOW),
    ("panels.row-of", NOTHING),
    ("panels.selected-rows", NOTHING),
    ("panels.on-gutter-click", READ),
    ("permissions.is-granted", NOTHING),
    ("positions.to-line-column", READ),
    ("positions.from-line-column", READ),
    ("process.start", RUN),
    ("process.write", NOTHING),
    ("process.close-stdin", NOTHING),
    ("process.kill", NOTHING),
    ("programs.is-installed", RUN),
    ("programs.apex-command", RUN),
    ("programs.contain", NOTHING),
    ("project.buffer-settings", READ),
    ("project.config-files", RUN),
    ("project.require-trust", RUN),
    ("project.check-program", RUN),
    ("prompts.ask-secret", NOTHING),
    ("prompts.authenticate", &[&[Authenticate]]),
    ("proposals.propose", &[&[Propose, Put, Get, Open]]),
    ("proposals.jump", &[&[Open]]),
    ("proposals.react", &[&[Propose]]),
    ("questions.ask", &[&[Notify]]),
    ("questions.withdraw", NOTHING),
    ("questions.offer", NOTHING),
    ("repository.watch", RUN),
    ("repository.unwatch", NOTHING),
    ("resources.skip-edits", NOTHING),
    ("resources.release-memory", NOTHING),
    ("secrets.load", NOTHING),
    ("secrets.store", NOTHING),
    ("secrets.names", NOTHING),
    ("selections.current", READ),
    ("selections.select", EDIT),
    ("selections.run-action", EDIT),
    ("services.provide", NOTHING),
    ("services.defer", NOTHING),
    ("services.reply", NOTHING),
    ("services.call", &[&[Call]]),
    ("session.me", NOTHING),
    ("session.label", NOTHING),
    ("session.buffers", NOTHING),
    ("session.windows", NOTHING),
    ("session.window", NOTHING),
    ("session.windows-of", NOTHING),
    ("session.focus", NOTHING),
    ("session.features", NOTHING),
    ("session.batch-continues", NOTHING),
    ("session.cause-of", NOTHING),
    ("session.buffer", READ),
    ("session.read", READ),
    ("session.lines", READ),
    ("session.find", READ),
    ("session.selection-of", READ),
    ("session.address", READ),
    ("session.file-digest", READ),
    ("session.follow", READ),
    ("status.set-segment", &[&[Notify]]),
    ("storage.load", NOTHING),
    ("storage.store", NOTHING),
    ("storage.keys", NOTHING),
    ("streams.fetch", &[&[Connect]]),
    ("streams.head", NOTHING),
    ("streams.pause", NOTHING),
    ("streams.connect", &[&[ConnectProgram]]),
    ("terminal.read", READ),
    ("terminal.send", &[&[Type]]),
    ("terminal.open", &[&[OpenTerminal], &[Run]]),
    ("terminal.started", NOTHING),
    ("terminal.close", &[&[OpenTerminal]]),
    ("timeline.begin", &[&[WriteHistory]]),
    ("timeline.add", &[&[WriteHistory]]),
    ("timeline.end", NOTHING),
    ("timeline.cancel", NOTHING),
    ("timeline.operations", &[&[ReadHistory]]),
    ("timeline.note", &[&[ReadHistory]]),
    (
        "timeline.take-back",
        &[&[ReadHistory], &[WriteHistory], &[WriteDir], &[Propose]],
    ),
    ("timers.set", NOTHING),
    ("timers.cancel", NOTHING),
    ("viewports.visible", NOTHING),
];

/// Returns what a function such as `desk.notify` needs.
pub(crate) fn needs_of(function: &str) -> Option<Needs> {
    let (_, needs) = CALLS.iter().find(|(name, _)| *name == function)?;
    Some(needs)
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;
    use std::fs;

    use super::*;

    /// Returns the functions of each interface that no world exports.
    fn imported_functions() -> BTreeSet<String> {
        let files = fs::read_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/../../wit")).unwrap();
        let paths = files.map(|file| file.unwrap().path());
        let paths = paths.filter(|path| path.extension().is_some_and(|end| end == "wit"));
        let wit = String::from_iter(paths.map(|path| fs::read_to_string(path).unwrap()));

        let mut interface = "";
        let mut functions = BTreeSet::new();
        for line in wit
            .lines()
            .map(str::trim)
            .filter(|line| !line.starts_with("//"))
        {
            if let Some(rest) = line.strip_prefix("interface ") {
                interface = rest.trim_end_matches([' ', '{']);
            }
            if let Some((name, _)) = line
                .split_once(": func(")
                .or(line.split_once(": async func("))
                && !wit.contains(&format!("export {interface};"))
            {
                functions.insert(format!("{interface}.{}", name.trim_start_matches('%')));
            }
        }
        functions
    }

    #[test]
    fn every_function_of_the_interface_has_one_row() {
        let mut listed = Vec::from_iter(CALLS.iter().map(|(name, _)| *name));
        listed.sort_unstable();
        assert_eq!(listed, Vec::from_iter(imported_functions()));
    }
}
