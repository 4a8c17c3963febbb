//! The registry of the state that apex stores among the settings of sessions, buffers and windows.
//!
//! The entry format is frozen, and a setting is the only open-ended state that it offers. No other
//! module builds or parses these keys. Keys and values are journaled, so neither may change.

mod access;
mod card;
mod codec;
mod spec;
#[cfg(test)]
mod tests;

pub use self::access::{Family, Record, Setting, Store};
pub use self::card::{CardKeys, CardTitles};
pub use self::codec::{
    AppliedVersion, Buffers, Codec, Colours, FilesQuestion, KeyBindings, Lines, Offer, PaneWords,
    PathDigest, Question, RowIds, ScopedCommand, Unwritable, WinInput, Windows, Words,
};
pub use self::spec::{Lifetime, Owner, Scope, Spec};
use crate::ids::{AttachmentId, BufferId, GroupId, Version, WindowId};
use crate::model::access::Access;
use crate::model::alerts::Alerts;
use crate::model::card::{Profile, ToolCard};
use crate::model::comparison::Comparison;
use crate::model::keymap::Keymap;
use crate::model::packaged::Packaged;
use crate::model::panel::Dock;
use crate::model::panes::{PanelSizes, ProjectPanes};
use crate::model::place::Place;
use crate::model::rule::Rule;
use crate::model::tool::Launch;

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
    /// The version at which an `apex --wait` left a buffer unsaved.
    UNSAVED_AFTER_WAIT: Family<BufferId, Version> = "unsaved-after-wait.*",
        Session, Daemon, Permanent;
    /// The version at which an `apex --wait` found other unsaved edits in a buffer.
    UNSAVED_BEFORE_WAIT: Family<BufferId, Version> = "unsaved-before-wait.*",
        Session, Tool, Permanent;
    /// The name of a temporary file that `apex --wait` has opened, by its real path.
    TEMPORARY_FILE: Family<PathDigest, str> = "temporary-file.*", Session, Tool, Permanent;
    /// Exists for each buffer with the text of a secret file, until it is closed.
    SECRET_BUFFER: Family<BufferId, str> = "secret-buffer.*", Session, Daemon, Permanent;
    /// The notice that has told the user of a secret file's stored versions, by the file's path.
    TOLD_SECRET: Family<PathDigest, str> = "history.told.*", Session, Daemon, Permanent;
    /// The last command that was given to `Build`, by project root.
    LAST_BUILD: Family<PathDigest, str> = "build.last.*", Session, Daemon, Permanent;
    /// The tool that takes a window's commands, and the port on which it receives them.
    CLAIM: Family<WindowId, Offer> = "claim.*", Session, Tool, Attachment;
    /// Exists for each tool that takes or declines everything that it is offered.
    ANSWERS_OFFERS: Family<AttachmentId, str> = "answers-offers.*", Session, Tool, Attachment;
    /// The tool that offers a command, and its summary.
    COMMAND: Family<str, Offer> = "command.*", Session, Tool, Attachment;
    /// Exists for the field of each console that its tool has closed.
    CONSOLE_CLOSED: Family<BufferId, str> = "console-closed.*", Session, Tool, Permanent;
    /// The ids of the last messages that a tool has received, by their field.
    CONSOLE_DELIVERED: Family<BufferId, Words> = "console-delivered.*", Session, Tool, Permanent;
    /// The directory that `~` stands for.
    HOME_DIRECTORY: Record<str> = "directory.home", Session, Daemon, Mirror;
    /// The value that a setting got from the user's `settings.toml`, until a client sets it.
    FROM_FILE: Family<str, str> = "from-file.*", Session, Daemon, Mirror;
    /// The command line that follows the current row, by tool and the name of its panel.
    FOLLOW_ROWS: Family<(AttachmentId, &'static str), str> = "follow-rows.*",
        Session, Tool, Attachment;
    /// The progress of a large change of files, such as "1000 of 4000 files".
    FILE_PROGRESS: Record<str> = "files.progress", Session, Daemon, Mirror;
    /// Changes whenever the file history has, while a built-in list is open.
    HISTORY_REVISION: Record<str> = "history.revision", Session, Daemon, Mirror;
    /// Why the commands of a terminal's shell do not reach the timeline, by the terminal's text.
    UNRECORDED: Family<BufferId, str> = "unrecorded.*", Session, Daemon, Mirror;
    /// The command that a click in the gutter runs, by tool.
    GUTTER_CLICK: Family<str, ScopedCommand> = "gutter-click.*", Session, Tool, Attachment;
    /// Changes each time the session is restored from a damaged journal, so that a running UI can
    /// supply what was lost.
    SALVAGE_ID: Record<str> = "journal.salvaged", Session, Daemon, Permanent;
    /// Exists until the daemon has read its plugin directories.
    TOOLS_UNLISTED: Record<str> = "tools.unlisted", Session, Daemon, Mirror;
    /// The description of each installed tool, by its name.
    TOOL_CARD: Family<str, ToolCard<'static>> = "tool-card.*", Session, Daemon, Mirror;
    /// The additions of granted packages.
    PACKAGED: Family<Packaged<'static>, str> = "packaged.*", Session, Daemon, Mirror;
    /// Exists for each tool that has registered its commands.
    TOOL_STARTED: Family<str, Launch> = "tool-started.*", Session, Tool, Attachment;
    /// The names in a project's root that the coverage of some role asks for.
    PROJECT_MARKERS: Family<PathDigest, Words> = "project-markers.*", Session, Daemon, Mirror;
    /// The keymaps of running tools, by attachment and a name that the daemon chooses. One whose
    /// attachment has left is void.
    TOOL_KEYMAP: Family<(AttachmentId, &'static str), Keymap> = "tool-keymap.*",
        Session, Tool, Attachment;
    /// The texts of the terminals that a tool has opened, where its F keys apply.
    TOOL_TERMINALS: Family<AttachmentId, Buffers> = "tool-terminals.*", Session, Tool, Attachment;
    /// The rules in the user's `plumbing.toml`, by position.
    PLUMBING_RULE: Family<usize, Rule<'static>> = "plumbing.rule.*", Session, Daemon, Mirror;
    /// A value from a project's settings file, by the project's root and the key.
    PROJECT_SETTING: Family<(PathDigest, &'static str), str> = "project-setting.*",
        Session, Daemon, Mirror;
    /// The colours with which the daemon answers the queries of programs in terminals.
    /// The leading UI publishes them, and a script may in a session without one.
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
    /// The present attachment of a UI, by an earlier one of its or of its spool.
    RETURNED_AS: Family<AttachmentId, AttachmentId> = "ui.returned-as.*", Session, Tool, Attachment;
    /// An open question about one tool's access to a project's files, by the root and the tool.
    FILES_QUESTION: Family<(PathDigest, &'static str), FilesQuestion<'static>> = "trust.files.*",
        Session, Tool, Attachment;
    /// An open question about one more host or folder, by its digest and the tool.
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
    /// The roots that the user has added to that project, with links resolved and ending in a
    /// slash. They are stored in the top row's buffer.
    ADDED_FOLDERS: Record<Lines> = "directory.folders", Buffer, Leader, Permanent;
    /// Makes a scratch buffer the field of a console.
    CONSOLE_FIELD: Record<Dock<'static>> = "console.field", Buffer, Leader, Permanent;
    /// Makes a scratch buffer the transcript of a console.
    CONSOLE_TRANSCRIPT: Record<Dock<'static>> = "console.transcript", Buffer, Leader, Permanent;
    /// Makes a scratch buffer a tool's panel.
    DOCK: Record<Dock<'static>> = "dock", Buffer, Leader, Permanent;
    /// The file's EditorConfig properties.
    EDITORCONFIG: Family<str, str> = "editorconfig.*", Buffer, Daemon, Permanent;
    /// The name of the file's encoding. Absent for UTF-8.
    ENCODING: Record<str> = "encoding", Buffer, User, Permanent, undoable;
    /// `crlf` if most lines end that way. Absent for LF.
    EOL: Record<str> = "eol", Buffer, User, Permanent, undoable;
    /// The cursor and the folds of a recent file, in format 1, by its path. They are
    /// stored in the top row's buffer.
    FILE_PLACE: Family<PathDigest, Place> = "file-place.1.*", Buffer, Leader, Permanent;
    /// Exists if the buffer is read-only, and its later entries are not journaled.
    FIXED: Record<str> = "fixed", Buffer, Leader, Permanent;
    /// Exists if a fixed text is private although its file is not.
    MAY_HIGHLIGHT: Record<str> = "fixed.highlight", Buffer, Leader, Memory;
    /// The command line that follows the current row of a built-in list.
    LIST_FOLLOW: Record<str> = "list.follow", Buffer, Leader, Memory;
    /// The command line of the button in each row of a built-in list.
    LIST_BUTTON: Record<str> = "list.button", Buffer, Leader, Memory;
    /// The command line that has made a built-in list, and that keeps it up to date.
    LIST_SOURCE: Record<str> = "list.source", Buffer, Leader, Memory;
    /// The keys of a built-in list.
    LIST_KEYS: Record<KeyBindings> = "list.keys", Buffer, Leader, Memory;
    /// The ids of a built-in list's rows.
    LIST_ROWS: Record<RowIds> = "list.rows", Buffer, Leader, Memory;
    /// The topic that the help window shows.
    HELP_TOPIC: Record<str> = "help.topic", Buffer, Leader, Permanent;
    /// The version that was restored from a damaged journal.
    SALVAGED_VERSION: Record<Version> = "journal.salvaged", Buffer, Daemon, Permanent;
    /// Exists if a tool's output has lines that start with `FILE:LINE:`.
    LABELLED_LINES: Family<str, AppliedVersion> = "tool.*.labelled-lines", Buffer, Tool, Permanent;
    /// The base version of the last merge that the text contains.
    MERGE: Record<Version> = "merge", Buffer, Daemon, Permanent, undoable;
    /// The base version of the last merge since the file was saved or reloaded, even if undone.
    LATEST_MERGE: Record<Version> = "merge.latest", Buffer, Daemon, Permanent;
    /// The canonical path at the time of opening, if the buffer's name differs from it.
    OPENED_PATH: Record<str> = "opened.path", Buffer, Daemon, Permanent;
    /// Exists if the buffer was loaded without a window, so that it is released after a crash.
    WINDOWLESS: Record<str> = "opened.windowless", Buffer, Daemon, Permanent;
    /// The leading UI's splits and panel. It is stored in the top row's buffer, and
    /// absent while only the focused window is visible.
    SHOWN_PANES: Record<PaneWords> = "panes", Buffer, Leader, Permanent;
    /// The sizes that the user has given the panels, in the top row's buffer.
    PANEL_SIZES: Record<PanelSizes> = "panes.widths", Buffer, Leader, Permanent;
    /// The windows of the leading UI's tabs from the left, in the top row's buffer.
    TAB_ORDER: Record<Windows> = "panes.tabs", Buffer, Leader, Permanent;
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
    /// The panes of a project, and its windows from outside its root, by that root. Only the top
    /// row of a session from 0.6.0 has these, which tell the daemon how to separate its projects.
    PROJECT_PANES: Family<PathDigest, ProjectPanes<'static>> = "project-panes.*",
        Buffer, Leader, Permanent;
    /// The root of the file's project.
    PROJECT_ROOT: Record<str> = "project.root", Buffer, Daemon, Computed;
    /// The paths of the files that were opened last, the latest first. They are stored
    /// in the top row's buffer.
    RECENT_PATHS: Record<Lines> = "recent", Buffer, Leader, Permanent;
    /// A register, a mark or a history of vim keys, in format 1. They are stored in the
    /// top row's buffer.
    VIM_MEMORY: Family<str, str> = "vim.1.*", Buffer, Leader, Permanent;
    /// The group that Undo and Redo take together with a later one, by that later one.
    CONTINUES: Family<GroupId, GroupId> = "continues.*", Buffer, Leader, Permanent;
    /// The group that an inverse edit has redone, by the group of that edit.
    REDOES: Family<GroupId, GroupId> = "redoes.*", Buffer, Leader, Permanent;
    /// The group that an inverse edit has undone, by the group of that edit.
    UNDOES: Family<GroupId, GroupId> = "undoes.*", Buffer, Leader, Permanent;
    /// The value of an undoable record on the other side of an undo group, or empty for none.
    UNDO_VALUE: Family<(GroupId, &'static str), str> = "undo.*", Buffer, Leader, Permanent;
    /// The content of a file that was never saved, after all its text was discarded.
    BLANK_CONTENT: Record<Version> = "undo-blank", Buffer, Leader, Permanent;

    /// Why the user could not write the file when it was last read or saved.
    UNWRITABLE: Record<Unwritable> = "unwritable", Buffer, Daemon, Permanent;
    /// Makes the window a side of a comparison.
    COMPARISON: Record<Comparison> = "comparison", Window, Leader, Permanent;
    /// The same if a side is private. Viewers do not get it.
    PRIVATE_COMPARISON: Record<Comparison> = "comparison.private", Window, Leader, Permanent;
    /// The directories in which Look finds `<name>`.
    INCLUDE_PATH: Record<Lines> = "incl", Window, User, Permanent;
    /// Text that an attachment shows in the window's tag, by author and name.
    TAG_SEGMENT: Family<(AttachmentId, &'static str), str> = "segment.*", Window, Tool, Attachment;
    /// The root of the project whose panel shows the window's terminal.
    PROJECT_TERMINAL: Record<str> = "terminal.project", Window, Leader, Permanent;
    /// The window is a tool's terminal that has not asked for the keyboard.
    OUTPUT_TERMINAL: Record<str> = "terminal.output", Window, Leader, Permanent;
    /// The alerts of the window's terminal when the user last looked at it.
    SEEN_ALERTS: Record<Alerts> = "terminal.seen", Window, Leader, Permanent;
}

// Parts of the cards, for code that runs for every key or frame. They are much quicker to read.
pub const TOOL_PROFILE: Family<str, Profile<'static>> = TOOL_CARD.read_as();
pub const TOOL_KEYS: Family<str, CardKeys> = TOOL_CARD.read_as();
pub const TOOL_TITLES: Family<str, CardTitles> = TOOL_CARD.read_as();

/// The keys with which stored sessions of 0.6.0 and earlier describe tools. The daemon removes them
/// when it restores one, and publishes cards from the installed tools.
pub const RETIRED: [Spec; 14] = [
    retired("grant.details.*"),
    retired("keys.*"),
    retired("tool-actions.*"),
    retired("tool-bundled.*"),
    retired("tool-candidate.*"),
    retired("tool-commands.*"),
    retired("tool-languages.*"),
    retired("tool-on-save.*"),
    retired("tool-replaced.*"),
    retired("tool-role.*"),
    retired("tool-rows.*"),
    retired("tool-standing.*"),
    retired("tool-titles.*"),
    retired("tool-words.*"),
];

const fn retired(pattern: &'static str) -> Spec {
    Spec::new(pattern, Scope::Session, Owner::Daemon, Lifetime::Mirror)
}

/// Returns whether a session's setting is one of [`RETIRED`].
#[must_use]
pub fn is_retired(key: &str) -> bool {
    RETIRED.iter().any(|spec| spec.matches(key))
}

/// Returns the description of the record with this key, or `None` for an ordinary setting.
#[must_use]
pub fn find(scope: Scope, key: &str) -> Option<&'static Spec> {
    ALL.iter()
        .chain(&RETIRED)
        .find(|spec| spec.scope == scope && spec.matches(key))
}

/// Returns the keys of the buffer records that Undo and Redo restore together with the text.
pub(crate) fn undoable_keys() -> impl Iterator<Item = &'static str> {
    let undoable = ALL.iter().filter(|spec| spec.is_undoable);
    undoable.map(|spec| spec.pattern)
}
