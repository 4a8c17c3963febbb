//! The registry of the state that apex stores among the settings of sessions, buffers and windows.
//!
//! The entry format is frozen, and a setting is the only open-ended state that it offers. No other
//! module builds or parses these keys. Keys and values are journaled, so neither may change.

mod access;
mod codec;
#[doc(hidden)]
pub mod internal;
mod spec;
#[cfg(test)]
mod tests;

pub use self::access::{Family, Record, Setting, Store};
pub use self::codec::{
    Buffers, Codec, FilesQuestion, KeyBindings, Offer, PathDigest, Question, ScopedCommand,
    WinInput, Words,
};
use self::internal::{AppliedVersion, Colours, Lines, PaneWords, RowIds, Unwritable};
pub use self::spec::{Lifetime, Owner, Scope, Spec};
use crate::ids::{AttachmentId, BufferId, GroupId, Version, WindowId};
use crate::model::access::Access;
use crate::model::alerts::Alerts;
use crate::model::comparison::Comparison;
use crate::model::keymap::Keymap;
use crate::model::panel::Dock;
use crate::model::panes::{PanelSizes, ProjectPanes};
use crate::model::place::Place;
use crate::model::rule::Rule;
use crate::model::tool::{Coverage, Launch, Standing, ToolRole};

/// Declares a constant for each record, and lists them in [`ALL`].
macro_rules! registry {
    ($(
        $(#[$doc:meta])*
        $name:ident: $type:ty = $pattern:literal,
            $scope:ident, $owner:ident, $lifetime:ident $(, $flag:ident)*;
    )*) => {
        $($(#[$doc])* pub const $name: $type = <$type>::new($pattern);)*

        /// Every record and family of records.
        pub const ALL: &[Spec] = &[$(
            Spec::new($pattern, Scope::$scope, Owner::$owner, Lifetime::$lifetime)$(.$flag())*
        ),*];
    };
}

// Each row is `NAME: TYPE = KEY, SCOPE, OWNER, LIFETIME, FLAGS`. `*` is a family's parameter.
registry! {
    /// The buffers that an `apex --wait` waits for. Removing the record makes that command fail.
    AWAITED: Family<AttachmentId, Buffers> = "awaited.*", Session, Tool, Permanent;
    /// Internal: the version at which an `apex --wait` left a buffer unsaved.
    #[doc(hidden)]
    UNSAVED_AFTER_WAIT: Family<BufferId, Version> = "unsaved-after-wait.*",
        Session, Daemon, Permanent;
    /// Internal: the version at which an `apex --wait` found other unsaved edits in a buffer.
    #[doc(hidden)]
    UNSAVED_BEFORE_WAIT: Family<BufferId, Version> = "unsaved-before-wait.*",
        Session, Tool, Permanent;
    /// Internal: the name of a temporary file that `apex --wait` has opened, by its real path.
    #[doc(hidden)]
    TEMPORARY_FILE: Family<PathDigest, str> = "temporary-file.*", Session, Tool, Permanent;
    /// The last command that was given to `Build`, by project root.
    LAST_BUILD: Family<PathDigest, str> = "build.last.*", Session, Daemon, Permanent;
    /// The tool that takes a window's commands, and the port on which it receives them.
    CLAIM: Family<WindowId, Offer> = "claim.*", Session, Tool, Attachment;
    /// Internal: exists for each tool that takes or declines everything that it is offered.
    #[doc(hidden)]
    ANSWERS_OFFERS: Family<AttachmentId, str> = "answers-offers.*", Session, Tool, Attachment;
    /// The tool that offers a command, and its summary.
    COMMAND: Family<str, Offer> = "command.*", Session, Tool, Attachment;
    /// Internal: exists for the field of each console that its tool has closed.
    #[doc(hidden)]
    CONSOLE_CLOSED: Family<BufferId, str> = "console-closed.*", Session, Tool, Permanent;
    /// Internal: the ids of the last messages that a tool has received, by their field.
    #[doc(hidden)]
    CONSOLE_DELIVERED: Family<BufferId, Words> = "console-delivered.*", Session, Tool, Permanent;
    /// Internal: the directory that `~` stands for.
    #[doc(hidden)]
    HOME_DIRECTORY: Record<str> = "directory.home", Session, Daemon, Mirror;
    /// The value that a setting got from the user's `settings.toml`, until a client sets it.
    FROM_FILE: Family<str, str> = "from-file.*", Session, Daemon, Mirror;
    /// Internal: the command line that follows the current row, by tool and the name of its panel.
    #[doc(hidden)]
    FOLLOW_ROWS: Family<(AttachmentId, &'static str), str> = "follow-rows.*",
        Session, Tool, Attachment;
    /// The command that a click in the gutter runs, by tool.
    GUTTER_CLICK: Family<str, ScopedCommand> = "gutter-click.*", Session, Tool, Attachment;
    /// Lines that describe a tool which waits for a grant: its version, origin and summary.
    GRANT_DETAILS: Family<str, str> = "grant.details.*", Session, Daemon, Mirror;
    /// Changes each time the session is restored from a damaged journal, so that a running UI can
    /// supply what was lost.
    SALVAGE_ID: Record<str> = "journal.salvaged", Session, Daemon, Permanent;
    /// The default key bindings in a tool's manifest.
    TOOL_KEYS: Family<str, KeyBindings> = "keys.*", Session, Daemon, Mirror;
    /// Internal: the `[commands]` table in a tool's manifest.
    #[doc(hidden)]
    TOOL_COMMANDS: Family<str, str> = "tool-commands.*", Session, Daemon, Mirror;
    /// Internal: the `actions` in a tool's manifest.
    #[doc(hidden)]
    TOOL_ACTIONS: Family<str, str> = "tool-actions.*", Session, Daemon, Mirror;
    /// Internal: the `[titles]` in a tool's manifest, as pairs of a window's name and its title.
    #[doc(hidden)]
    TOOL_TITLES: Family<str, KeyBindings> = "tool-titles.*", Session, Daemon, Mirror;
    /// Internal: exists for each granted tool that ships with the daemon.
    #[doc(hidden)]
    BUNDLED_TOOL: Family<str, str> = "tool-bundled.*", Session, Daemon, Mirror;
    /// Internal: the `actions` of a tool whose rows a released UI has built in. Such a UI would
    /// misplace them if they were in [`TOOL_ACTIONS`].
    #[doc(hidden)]
    KNOWN_ACTIONS: Family<str, str> = "tool-rows.*", Session, Daemon, Mirror;
    /// Internal: exists until the daemon has read its plugin directories.
    #[doc(hidden)]
    TOOLS_UNLISTED: Record<str> = "tools.unlisted", Session, Daemon, Mirror;
    /// Internal: exists for each installed tool.
    #[doc(hidden)]
    TOOL_STANDING: Family<str, Standing> = "tool-standing.*", Session, Daemon, Mirror;
    /// Internal: the commands that an installed tool is known to have, running or not.
    #[doc(hidden)]
    TOOL_WORDS: Family<str, Words> = "tool-words.*", Session, Daemon, Mirror;
    /// Internal: the same for a tool that will replace the one of its name once it is granted.
    #[doc(hidden)]
    CANDIDATE_WORDS: Family<str, Words> = "tool-candidate.*", Session, Daemon, Mirror;
    /// Internal: the same for a bundled tool that the user's tool of its name has replaced.
    #[doc(hidden)]
    REPLACED_WORDS: Family<str, Words> = "tool-replaced.*", Session, Daemon, Mirror;
    /// Internal: the languages in an enabled tool's manifest, running or not.
    #[doc(hidden)]
    DECLARED_LANGUAGES: Family<str, Words> = "tool-languages.*", Session, Daemon, Mirror;
    /// Internal: where each enabled tool provides a role.
    #[doc(hidden)]
    TOOL_ROLE: Family<(ToolRole, &'static str), Coverage<'static>> = "tool-role.*",
        Session, Daemon, Mirror;
    /// Internal: exists for each tool that `FormatOnSave` may grant.
    #[doc(hidden)]
    FORMATS_ON_SAVE: Family<str, str> = "tool-on-save.*", Session, Daemon, Mirror;
    /// Internal: exists for each tool that has registered its commands.
    #[doc(hidden)]
    TOOL_STARTED: Family<str, Launch> = "tool-started.*", Session, Tool, Attachment;
    /// Internal: the names in a project's root that the coverage of some role asks for.
    #[doc(hidden)]
    PROJECT_MARKERS: Family<PathDigest, Words> = "project-markers.*", Session, Daemon, Mirror;
    /// The keymaps of running tools, by attachment and a name that the daemon chooses. One whose
    /// attachment has left is void.
    TOOL_KEYMAP: Family<(AttachmentId, &'static str), Keymap> = "tool-keymap.*",
        Session, Tool, Attachment;
    /// Internal: the texts of the terminals that a tool has opened, where its F keys apply.
    #[doc(hidden)]
    TOOL_TERMINALS: Family<AttachmentId, Buffers> = "tool-terminals.*", Session, Tool, Attachment;
    /// The rules in the user's `plumbing.toml`, by position.
    PLUMBING_RULE: Family<usize, Rule<'static>> = "plumbing.rule.*", Session, Daemon, Mirror;
    /// A value from a project's settings file, by the project's root and the key.
    PROJECT_SETTING: Family<(PathDigest, &'static str), str> = "project-setting.*",
        Session, Daemon, Mirror;
    /// Internal: the colours with which the daemon answers the queries of programs in terminals.
    /// The leading UI publishes them, and a script may in a session without one.
    #[doc(hidden)]
    TERMINAL_PALETTE: Record<Colours> = "theme.colours", Session, User, Permanent;
    /// The commands that a tool offers where it has a language or a role.
    LANGUAGE_COMMANDS: Family<str, Words> = "tool.*.language-commands", Session, Tool, Attachment;
    /// A tool's commands that open a prompt or picker.
    DIALOG_COMMANDS: Family<str, Words> = "tool.*.overlay-commands", Session, Tool, Attachment;
    /// Exists while a tool provides completions.
    COMPLETER: Family<str, str> = "tool.*.provides-completions", Session, Tool, Attachment;
    /// Exists while a tool describes the text under the pointer.
    HOVER_PROVIDER: Family<str, str> = "tool.*.provides-hovers", Session, Tool, Attachment;
    /// Exists while a tool colours previews and documentation.
    HIGHLIGHTER: Family<str, str> = "tool.*.provides-highlighting", Session, Tool, Attachment;
    /// The languages in a tool's manifest, while it runs.
    TOOL_LANGUAGES: Family<str, Words> = "tool.*.serves-languages", Session, Tool, Attachment;
    /// The buffers in which the bundled json tool has marked errors.
    JSON_MARKED: Record<Words> = "tool.json.marked", Session, Tool, Attachment;
    /// Tells the bundled fmt tool that a language server formats a buffer.
    LSP_FORMATS: Family<str, str> = "tool.lsp.formats.*", Session, Tool, Attachment;
    /// The UI that attached in place of a disconnected one, and can undo its edits.
    SUCCESSOR: Family<AttachmentId, AttachmentId> = "ui.successor.*", Session, Daemon, Attachment;
    /// Internal: the present attachment of a UI, by an earlier one of its or of its spool.
    #[doc(hidden)]
    RETURNED_AS: Family<AttachmentId, AttachmentId> = "ui.returned-as.*", Session, Tool, Attachment;
    /// An open question about one tool's access to a project's files, by the root and the tool.
    FILES_QUESTION: Family<(PathDigest, &'static str), FilesQuestion<'static>> = "trust.files.*",
        Session, Tool, Attachment;
    /// Internal: an open question about one more host or folder, by its digest and the tool.
    #[doc(hidden)]
    ACCESS_QUESTION: Family<(PathDigest, &'static str), Access> = "trust.access.*",
        Session, Tool, Attachment;
    /// An open question about trusting a project, by its root and the tool that asks.
    TRUST_QUESTION: Family<(PathDigest, &'static str), Question<'static>> = "trust.question.*",
        Session, Tool, Attachment;
    /// Exists for each UI that shares the session instead of taking it over.
    SHARING_UI: Family<AttachmentId, str> = "ui.shares.*", Session, Daemon, Attachment;
    /// Where typing goes in a window in which `apex win` runs. A killed one leaves this behind.
    WIN_INPUT: Family<WindowId, WinInput> = "win.*", Session, Tool, Permanent;

    /// The user's directory, ending in a slash. It is stored in the top row's buffer, because every
    /// tool can read the session's settings.
    USER_DIRECTORY: Record<str> = "directory", Buffer, Leader, Permanent;
    /// The root of the project that contains the user's directory, ending in a slash. It is stored
    /// in the top row's buffer.
    USER_PROJECT: Record<str> = "directory.project", Buffer, Leader, Permanent;
    /// Internal: makes a scratch buffer the field of a console.
    #[doc(hidden)]
    CONSOLE_FIELD: Record<Dock<'static>> = "console.field", Buffer, Leader, Permanent;
    /// Internal: makes a scratch buffer the transcript of a console.
    #[doc(hidden)]
    CONSOLE_TRANSCRIPT: Record<Dock<'static>> = "console.transcript", Buffer, Leader, Permanent;
    /// Makes a scratch buffer a tool's panel.
    DOCK: Record<Dock<'static>> = "dock", Buffer, Leader, Permanent;
    /// The file's EditorConfig properties.
    EDITORCONFIG: Family<str, str> = "editorconfig.*", Buffer, Daemon, Permanent;
    /// The name of the file's encoding. Absent for UTF-8.
    ENCODING: Record<str> = "encoding", Buffer, User, Permanent, undoable;
    /// `crlf` if most lines end that way. Absent for LF.
    EOL: Record<str> = "eol", Buffer, User, Permanent, undoable, optional;
    /// Internal: the cursor and the folds of a recent file, in format 1, by its path. They are
    /// stored in the top row's buffer.
    #[doc(hidden)]
    FILE_PLACE: Family<PathDigest, Place> = "file-place.1.*", Buffer, Leader, Permanent;
    /// Internal: exists if the buffer is read-only, and its later entries are not journaled.
    #[doc(hidden)]
    FIXED: Record<str> = "fixed", Buffer, Leader, Permanent;
    /// Internal: exists if a fixed text is private although its file is not.
    #[doc(hidden)]
    MAY_HIGHLIGHT: Record<str> = "fixed.highlight", Buffer, Leader, Memory;
    /// Internal: the command line that follows the current row of a built-in list.
    #[doc(hidden)]
    LIST_FOLLOW: Record<str> = "list.follow", Buffer, Leader, Memory;
    /// Internal: the keys of a built-in list.
    #[doc(hidden)]
    LIST_KEYS: Record<KeyBindings> = "list.keys", Buffer, Leader, Memory;
    /// Internal: the ids of a built-in list's rows.
    #[doc(hidden)]
    LIST_ROWS: Record<RowIds> = "list.rows", Buffer, Leader, Memory;
    /// The topic that the help window shows.
    HELP_TOPIC: Record<str> = "help.topic", Buffer, Leader, Permanent;
    /// The version that was restored from a damaged journal.
    SALVAGED_VERSION: Record<Version> = "journal.salvaged", Buffer, Daemon, Permanent;
    /// Internal: exists if a tool's output has lines that start with `FILE:LINE:`.
    #[doc(hidden)]
    LABELLED_LINES: Family<str, AppliedVersion> = "tool.*.labelled-lines", Buffer, Tool, Permanent;
    /// The base version of the last merge that the text contains.
    MERGE: Record<Version> = "merge", Buffer, Daemon, Permanent, undoable;
    /// The base version of the last merge since the file was saved or reloaded, even if undone.
    LATEST_MERGE: Record<Version> = "merge.latest", Buffer, Daemon, Permanent, optional;
    /// The canonical path at the time of opening, if the buffer's name differs from it.
    OPENED_PATH: Record<str> = "opened.path", Buffer, Daemon, Permanent;
    /// Exists if the buffer was loaded without a window, so that it is released after a crash.
    WINDOWLESS: Record<str> = "opened.windowless", Buffer, Daemon, Permanent;
    /// Internal: the leading UI's splits and panel. It is stored in the top row's buffer, and
    /// absent while only the focused window is visible.
    #[doc(hidden)]
    SHOWN_PANES: Record<PaneWords> = "panes", Buffer, Leader, Permanent;
    /// Internal: the sizes that the user has given the panels, in the top row's buffer.
    #[doc(hidden)]
    PANEL_SIZES: Record<PanelSizes> = "panes.widths", Buffer, Leader, Permanent;
    /// Exists if the contents must stay out of the state directory and away from tools.
    PRIVATE: Record<str> = "private", Buffer, Leader, Permanent;
    /// Makes a private buffer's chain hash unpredictable. Lease entries in the metalog carry that
    /// hash, against which a short secret could otherwise be guessed offline.
    PRIVATE_SALT: Record<str> = "private.salt", Buffer, Leader, Memory;
    /// Why the file's EditorConfig properties could not be read.
    PROJECT_ERROR: Record<str> = "project.error", Buffer, Daemon, Computed;
    /// The file's path with symbolic links resolved.
    PROJECT_FILE: Record<str> = "project.file", Buffer, Daemon, Computed;
    /// The root of the git work tree that contains the file.
    PROJECT_GIT: Record<str> = "project.git", Buffer, Daemon, Computed;
    /// Stands for the root of the file's project, as it was when the file was opened.
    PROJECT_ID: Record<PathDigest> = "project.id", Buffer, Daemon, Permanent;
    /// Internal: the panes of a project, and its windows from outside its root, by that root. It
    /// is stored in the top row's buffer.
    #[doc(hidden)]
    PROJECT_PANES: Family<PathDigest, ProjectPanes<'static>> = "project-panes.*",
        Buffer, Leader, Permanent;
    /// The root of the file's project.
    PROJECT_ROOT: Record<str> = "project.root", Buffer, Daemon, Computed;
    /// Internal: the paths of the files that were opened last, the latest first. They are stored
    /// in the top row's buffer.
    #[doc(hidden)]
    RECENT_PATHS: Record<Lines> = "recent", Buffer, Leader, Permanent;
    /// Internal: a register, a mark or a history of vim keys, in format 1. They are stored in the
    /// top row's buffer.
    #[doc(hidden)]
    VIM_MEMORY: Family<str, str> = "vim.1.*", Buffer, Leader, Permanent;
    /// The group that an inverse edit has redone, by the group of that edit.
    REDOES: Family<GroupId, GroupId> = "redoes.*", Buffer, Leader, Permanent;
    /// The group that an inverse edit has undone, by the group of that edit.
    UNDOES: Family<GroupId, GroupId> = "undoes.*", Buffer, Leader, Permanent;
    /// The value of an undoable record on the other side of an undo group, or empty for none.
    UNDO_VALUE: Family<(GroupId, &'static str), str> = "undo.*", Buffer, Leader, Permanent;
    /// Internal: the content of a file that was never saved, after all its text was discarded.
    #[doc(hidden)]
    BLANK_CONTENT: Record<Version> = "undo-blank", Buffer, Leader, Permanent;

    /// Internal: why the user could not write the file when it was last read or saved.
    #[doc(hidden)]
    UNWRITABLE: Record<Unwritable> = "unwritable", Buffer, Daemon, Permanent, optional;
    /// Internal: makes the window a side of a comparison.
    #[doc(hidden)]
    COMPARISON: Record<Comparison> = "comparison", Window, Leader, Permanent;
    /// Internal: the same if a side is private. Viewers do not get it.
    #[doc(hidden)]
    PRIVATE_COMPARISON: Record<Comparison> = "comparison.private", Window, Leader, Permanent;
    /// Internal: the directories in which Look finds `<name>`.
    #[doc(hidden)]
    INCLUDE_PATH: Record<Lines> = "incl", Window, User, Permanent;
    /// Text that an attachment shows in the window's tag, by author and name.
    TAG_SEGMENT: Family<(AttachmentId, &'static str), str> = "segment.*", Window, Tool, Attachment;
    /// Internal: the root of the project whose panel shows the window's terminal.
    #[doc(hidden)]
    PROJECT_TERMINAL: Record<str> = "terminal.project", Window, Leader, Permanent;
    /// Internal: the window is a tool's terminal that has not asked for the keyboard.
    #[doc(hidden)]
    OUTPUT_TERMINAL: Record<str> = "terminal.output", Window, Leader, Permanent;
    /// The alerts of the window's terminal when the user last looked at it.
    SEEN_ALERTS: Record<Alerts> = "terminal.seen", Window, Leader, Permanent;
}

/// Returns the description of the record with this key, or `None` for an ordinary setting.
#[must_use]
pub fn find(scope: Scope, key: &str) -> Option<&'static Spec> {
    ALL.iter()
        .find(|spec| spec.scope == scope && spec.matches(key))
}

/// Returns the keys of the buffer records that Undo and Redo restore together with the text.
pub(crate) fn undoable_keys() -> impl Iterator<Item = &'static str> {
    let undoable = ALL.iter().filter(|spec| spec.is_undoable);
    undoable.map(|spec| spec.pattern)
}

#[cfg(not(apex_without_compat))]
#[doc(hidden)]
pub use crate::compat::records::as_text::*;
