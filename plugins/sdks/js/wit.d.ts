// The interfaces of apex as JavaScript modules. Generated from the WIT files; do not edit.
// A function whose WIT result is an error throws an Error with that record as its `payload`.

/** Records and ids shared by the other interfaces. */
declare module "apex:tool/types@1.6.0" {
  /**
   * A client of a session: a UI, a command or a tool. Ids start at 1 and are never reused. 0 is
   * the daemon.
   */
  export type AttachmentId = bigint;
  /** A buffer, which may or may not be backed by a file. */
  export type BufferId = bigint;
  /** A window. It has a body and a tag, the editable line of commands above the body. */
  export type WindowId = bigint;
  /** A terminal that runs in a window. */
  export type TermId = bigint;
  /** A proposal made by this tool. Proposals are numbered in order, starting at 1. */
  export type ProposalId = bigint;
  /** One invocation of a command. It is completed by `commands.run`, or later by `desk.done`. */
  export type CallId = bigint;
  /**
   * The number of edits made to a buffer. It starts at 0 and increases by one with each edit,
   * including undo and redo. Renaming a buffer counts as an edit with no splices.
   */
  export type Version = bigint;
  /** A range of text, from `q0` up to but not including `q1`. */
  export interface Span {
    /** The position of the first code point in the span. */
    q0: bigint;
    /**
     * The position just after the span. It is never less than `q0`. If the two are equal, the span
     * is empty and marks a point between two code points.
     */
    q1: bigint;
  }
  /** A replacement of the span `at` with `text`. */
  export interface Splice {
    /** The range to remove. An empty span makes the splice an insertion. */
    at: Span;
    /** The text to insert. Empty text makes the splice a deletion. */
    text: string;
  }
  /** A window's selection (also called dot). */
  export interface Selection {
    /** The window. */
    window: WindowId;
    /** 0 for the body, 1 for the tag. */
    part: number;
    /** The selected span in that part's buffer. */
    at: Span;
  }
  /** The reason that a call failed. */
  export interface Error {
    /**
     * The kind of error. Treat an unknown code as 11.
     *
     * - 1 not granted: the manifest does not request the permission, or the user denied it.
     * - 2 pending grant: the manifest requests the permission, and the user has not answered yet.
     * - 3 not found: the buffer, window, terminal or other object does not exist, or no longer
     *   exists.
     * - 4 out of range: a position or line is past the end of the text, or a span ends before it
     *   starts.
     * - 5 stale: the version is older than the history that apex retains or, for `put` and
     *   `get-if-clean`, is not the latest.
     * - 6 limit: a size, length or rate limit was exceeded. The message states the limit.
     * - 7 unsupported: this version of apex does not recognize the request.
     * - 8 conflict: another client has changed the same text in the meantime.
     * - 9 split leadership: the proposal affects shards with different leaders, so it cannot be
     *   applied atomically.
     * - 10 refused: the leader rejected the request. The message says why.
     * - 11 failed: the operation was attempted and failed. The message says why.
     * - 12 retry: the leader is temporarily unavailable.
     */
    code: number;
    /** A human-readable message in English, without a final full stop. */
    message: string;
    /** Whether the same request might succeed if retried later. */
    retry: boolean;
  }
  /** A buffer's metadata. */
  export interface BufferInfo {
    /** The buffer. */
    id: BufferId;
    /** The name in its tag, usually the absolute path of its file. May be empty. */
    name: string;
    /** The directory in which its commands run and against which relative paths are resolved. */
    directory: string;
    /** The version that reads during this call see. */
    version: Version;
    /** The length of the text in code points. */
    length: bigint;
    /**
     * The number of lines: the number of line feeds, plus one if any text follows the last line
     * feed.
     */
    lines: bigint;
    /** The line endings: 0 LF, 1 CRLF, 2 mixed. Treat any other value as 2. */
    lineEnd: number;
    /**
     * A bit mask. Ignore unknown bits.
     *
     * - 1 modified since it was last saved.
     * - 2 scratch: apex never warns about its unsaved changes.
     * - 4 directory listing.
     * - 8 read-only.
     * - 16 lossy: the file is not valid UTF-8. Each invalid byte is represented by one private-use
     *   code point, which is converted back to that byte on save.
     */
    marks: bigint;
  }
  /** A window's metadata. */
  export interface WindowInfo {
    /** The window. */
    id: WindowId;
    /** The buffer of its tag. */
    tag: BufferId;
    /** The buffer of its body; 0 for a terminal. */
    body: BufferId;
    /** Its terminal, or 0 if it is not a terminal window. */
    term: TermId;
    /** Its column, counted from 1 at the left, or 0 if it is not in a column. */
    column: bigint;
    /** Whether this is the window in which the user last typed, clicked or executed a command. */
    focused: boolean;
  }
  /** A buffer's text has changed. */
  export interface Edited {
    /** The buffer. */
    buffer: BufferId;
    /** The version before the change. */
    before: Version;
    /** The version after it. */
    after: Version;
    /**
     * The splices, in ascending order, neither overlapping nor adjacent. Positions refer to the
     * text before the change.
     */
    splices: Array<Splice>;
    /** Edits with the same group form one Undo step. 0 if the edit is not part of a group. */
    group: bigint;
    /** Whether Undo or Redo made this edit. `session.cause-of` tells all causes apart. */
    undo: boolean;
    /** Whether the edit came from an accepted proposal, including one made by this tool. */
    byProposal: boolean;
  }
  /** A buffer was named or renamed. */
  export interface Named {
    /** The buffer. */
    buffer: BufferId;
    /** Its new name. */
    name: string;
  }
  /** A buffer was saved to or loaded from its file, so the two now match. */
  export interface Saved {
    /** The buffer. */
    buffer: BufferId;
    /** The version that the file now holds. */
    version: Version;
    /** The file. */
    path: string;
    /**
     * 0 saved by the user with Put, 1 saved by a tool, 2 saved by the user with Putall, 3 loaded
     * from the file. A tool that runs on save should act only on 0 and 2; otherwise its own saves
     * would trigger it in an endless loop.
     */
    cause: number;
  }
  /** A window on a buffer was opened or closed. */
  export interface Opened {
    /** The buffer. */
    buffer: BufferId;
    /**
     * The window. 0 when the buffer's last window was closed: the buffer is then deleted and has
     * no further events.
     */
    window: WindowId;
    /** True if the window was opened, false if it was closed. */
    isOpen: boolean;
  }
  /** A file that is open in the session was changed by another program. */
  export interface FileChanged {
    /** The buffer that was read from it. */
    buffer: BufferId;
    /** The file. */
    path: string;
    /** False if the file no longer exists. */
    exists: boolean;
  }
  /** The user executed (B2) or looked up (B3) some text. */
  export interface Executed {
    /** The id to pass to `desk.done` when the command finishes; see `commands.run`. */
    call: CallId;
    /** The client that executed it. */
    askedBy: AttachmentId;
    /** The window in which it was executed. */
    window: WindowId;
    /** The buffer that contains the text: the window's body or its tag. */
    buffer: BufferId;
    /** That buffer's version at the time. */
    version: Version;
    /** The span of the executed text in that buffer. */
    at: Span;
    /** The executed text, verbatim. */
    text: string;
    /** The selection of that window's body. */
    bodySelection: Span;
    /** The argument passed with the B2-B1 chord, or empty if there is none. */
    argument: string;
    /**
     * The argument's location as an address, such as `/src/main.c:#10,#20`, or empty if it is
     * unknown.
     */
    argumentAddress: string;
    /** True for a look (B3), false for an execution (B2). */
    look: boolean;
  }
  /** A terminal has printed lines. */
  export interface TermOutput {
    /** The terminal. */
    term: TermId;
    /** Complete lines, each ending with a line feed, with colours and cursor movements removed. */
    text: string;
  }
  /** Never sent. Events without a case in `event` have an interface in `events.wit`. */
  export interface Other {
    /** The name of the event kind. */
    kind: string;
    /** The schema version of `body`. */
    schema: number;
    /** A JSON object. */
    body: string;
  }
  /** The content of an entry. */
  export type Event =
    /**
     * Discard any cached state for these shards and read them again. This is the first event for a
     * shard when the tool starts following it. It is also sent in place of entries that apex no
     * longer retains.
     */
    | { tag: "reset"; val: Array<string> }
    /** The text of a buffer has changed. */
    | { tag: "edited"; val: Edited }
    /** A selection changed, other than as the result of an edit. */
    | { tag: "selected"; val: Selection }
    /**
     * This window received the focus. 0 means that no window has it, for example when a column's
     * tag is focused.
     */
    | { tag: "focused"; val: WindowId }
    /** A buffer has a new name. */
    | { tag: "named"; val: Named }
    /** A buffer was saved to or loaded from its file. */
    | { tag: "saved"; val: Saved }
    /** A window on a buffer was opened or closed. */
    | { tag: "opened"; val: Opened }
    /** A file was changed by another program. */
    | { tag: "file"; val: FileChanged }
    /** Text was executed or looked up. */
    | { tag: "executed"; val: Executed }
    /** A terminal printed output. */
    | { tag: "term"; val: TermOutput }
    /** A setting was added or changed: (key, value). The value is empty if the setting was removed. */
    | { tag: "setting"; val: [string, string] }
    /** Never sent. Without this case, built components would not link. */
    | { tag: "other"; val: Other };
  /** One entry in the session's log. */
  export interface Entry {
    /** The shard that it belongs to: "meta", "layout", "buffer/7", "window/3" or "term/1". */
    shard: string;
    /**
     * Its sequence number in that shard, increasing from 1. Entries that are irrelevant to tools
     * leave gaps. 0 for the entry that reports a buffer's deletion.
     */
    seq: bigint;
    /** The client that made the entry. */
    author: AttachmentId;
    /** The event. */
    event: Event;
  }
}

/**
 * Read-only access to the session.
 *
 * All reads during one call into the tool see the same state, so a buffer can safely be read in
 * several pieces. Reading a buffer requires the `shard.follow` permission with a scope that
 * matches its name, such as `buffer:*` or `buffer:*.rs`.
 */
declare module "apex:tool/session@1.6.0" {
  export type BufferId = import("apex:tool/types@1.6.0").BufferId;
  export type BufferInfo = import("apex:tool/types@1.6.0").BufferInfo;
  export type WindowId = import("apex:tool/types@1.6.0").WindowId;
  export type WindowInfo = import("apex:tool/types@1.6.0").WindowInfo;
  export type Span = import("apex:tool/types@1.6.0").Span;
  export type Selection = import("apex:tool/types@1.6.0").Selection;
  export type Error = import("apex:tool/types@1.6.0").Error;
  export type AttachmentId = import("apex:tool/types@1.6.0").AttachmentId;
  export type Version = import("apex:tool/types@1.6.0").Version;
  /** The reason why a buffer's text has changed. */
  export type EditCause =
    /** A user has typed, erased or pasted, or has run a built-in command in a UI. */
    | "typing"
    /** Undo has taken a step back. */
    | "undo"
    /** Redo has repeated one. */
    | "redo"
    /** A tool, an agent or a script has made the edit, or it is a program's output. */
    | "tool"
    /** The text comes from the file or its history, as in a reload. */
    | "load";
  /**
   * Returns this tool's id in the session. Edits made for its proposals have this id as their
   * author.
   */
  export function me(): AttachmentId;
  /** Returns the session's name. */
  export function label(): string;
  /** Returns all buffers that the tool has permission to read, sorted by id. Tags are not included. */
  export function buffers(): Array<BufferInfo>;
  /** Returns all windows, sorted by id. */
  export function windows(): Array<WindowInfo>;
  /** Returns one of `windows`, if it is open. */
  export function window(id: WindowId): WindowInfo | null;
  /** Returns the windows whose body is a buffer, sorted by id. */
  export function windowsOf(buffer: BufferId): Array<WindowId>;
  /** Returns the focused window, or 0 if there is none. */
  export function focus(): WindowId;
  /** Returns information about a buffer. Fails with not found (3) if it has been closed. */
  export function buffer(id: BufferId): BufferInfo;
  /**
   * Returns the text of a span. Fails with limit (6) if the span exceeds 1,048,576 code points or
   * 1 MiB of UTF-8. Read longer text in pieces.
   */
  export function read(id: BufferId, at: Span): string;
  /**
   * Returns `count` lines starting at the zero-based line `first`, each with its line ending.
   * Returns fewer if the buffer ends first. Fails with limit (6) if the lines total more than 1
   * MiB.
   */
  export function lines(id: BufferId, first: bigint, count: bigint): Array<string>;
  /**
   * Returns up to `most` non-overlapping matches of a regular expression, searching from the start
   * of a span. Expressions use the editor's syntax and its leftmost-longest matching.
   */
  export function find(id: BufferId, within: Span, regexp: string, most: number): Array<Span>;
  /** Returns the selection in a window's body (part 0) or tag (part 1). */
  export function selectionOf(window: WindowId, part: number): Selection;
  /**
   * Evaluates an address such as `12`, `#40`, `/word/` or `1,$`, starting from `dot`. The time
   * taken is proportional to the amount of text scanned.
   */
  export function address(id: BufferId, dot: Span, address: string): Span;
  /**
   * Returns the BLAKE3 digest, in hex, of the buffer's file when apex last read or wrote it.
   * Returns an empty string if the buffer has no file.
   */
  export function fileDigest(id: BufferId): string;
  /**
   * Replaces the follow patterns returned by `lifecycle.start`. Newly followed shards are
   * announced with a `reset` event.
   */
  export function follow(patterns: Array<string>): void;
  /**
   * Returns the names of the features that this apex supports beyond version 1.0.0 of the
   * interface. Check this list before using a later addition.
   */
  export function features(): Array<string>;
  /**
   * Returns whether this call delivers a part of a batch, and another part follows. Put off work
   * that needs all of a batch's events until this is false.
   */
  export function batchContinues(): boolean;
  /**
   * Returns the cause of an `edited` event, given its `buffer` and `after`. Call it while
   * `follower.apply` handles that event. For any other edit it fails with not found (3).
   */
  export function causeOf(buffer: BufferId, after: Version): EditCause;
}

/**
 * Converts between positions and line/column pairs, for working with programs that use lines and
 * columns.
 */
declare module "apex:tool/positions@1.6.0" {
  export type BufferId = import("apex:tool/types@1.6.0").BufferId;
  export type Error = import("apex:tool/types@1.6.0").Error;
  /** A line and column, both zero-based. */
  export interface LineColumn {
    /** The line. */
    line: bigint;
    /** The offset within the line, in the requested unit. */
    column: bigint;
  }
  /**
   * Returns the line and column of a position. `unit` is the unit of the column: 0 code points, 1
   * UTF-8 bytes, or 2 UTF-16 code units (as language servers use). Any other value fails with
   * unsupported (7).
   */
  export function toLineColumn(id: BufferId, q: bigint, unit: number): LineColumn;
  /**
   * Returns the position of a line and column. Fails with out of range (4) if the line or column
   * does not exist. A column inside a code point is rounded down to the start of that code point.
   */
  export function fromLineColumn(id: BufferId, at: LineColumn, unit: number): bigint;
}

/**
 * Requests changes. A tool submits a proposal, and the leader of the affected shards accepts or
 * refuses it.
 *
 * Editing, annotating, selecting in or showing a buffer requires the `shard.propose` permission
 * with a scope that matches the buffer's name. The same applies to boards, +Errors windows and
 * tags; a tag uses the name of its window's body. `put` requires `file.put`, `get-if-clean`
 * requires `file.get`, and `open` and `look` require `file.open`.
 */
declare module "apex:tool/proposals@1.6.0" {
  export type BufferId = import("apex:tool/types@1.6.0").BufferId;
  export type WindowId = import("apex:tool/types@1.6.0").WindowId;
  export type ProposalId = import("apex:tool/types@1.6.0").ProposalId;
  export type Version = import("apex:tool/types@1.6.0").Version;
  export type Splice = import("apex:tool/types@1.6.0").Splice;
  export type Span = import("apex:tool/types@1.6.0").Span;
  export type Error = import("apex:tool/types@1.6.0").Error;
  /** An edit to a buffer, given as splices. */
  export interface Edit {
    /** The buffer. */
    buffer: BufferId;
    /**
     * The version that the positions refer to. If the buffer has changed since, apex adjusts the
     * splices. The outcome is conflict (8) only if the text that a splice removes has itself been
     * changed.
     */
    base: Version;
    /** The splices, in ascending order and not overlapping. Positions refer to the text at `base`. */
    splices: Array<Splice>;
  }
  /**
   * An edit to a buffer, given as its new contents. apex computes and proposes only the
   * differences, which preserves selections, marks and the scroll position. If you know what
   * changed, `edit` is cheaper and more precise.
   */
  export interface Replacement {
    /** The buffer. */
    buffer: BufferId;
    /** The version that the new text is based on. */
    base: Version;
    /** The complete new contents. */
    text: string;
  }
  /** A range of text with a style and an optional message. */
  export interface Annotation {
    /** The annotated range. */
    at: Span;
    /**
     * A style name such as "comment", "error" or "match". If the UI has no colours for the style,
     * the text is shown unstyled.
     */
    style: string;
    /** 0 style only, 1 hint, 2 information, 3 warning, 4 error. Treat any other value as 0. */
    severity: number;
    /** A message for the user. May be empty. */
    message: string;
  }
  /**
   * A named set of annotations. A tool can have several layers. They are removed when the tool
   * detaches.
   */
  export interface Layer {
    /** The buffer. */
    buffer: BufferId;
    /** The version that the spans refer to. */
    base: Version;
    /**
     * The layer's name. If this tool already has a layer with this name, the whole layer is
     * replaced.
     */
    name: string;
    /** The annotations, sorted by start position. An empty list removes the layer. */
    annotations: Array<Annotation>;
  }
  /**
   * A tool output window. Proposing a board reopens the window if the user has closed it. To
   * update the window only while it is open, use `replacement`.
   */
  export interface Board {
    /**
     * The name in the window's tag. An existing window with this name is reused. Otherwise apex
     * creates one, which does not take the focus and closes without confirmation.
     */
    name: string;
    /** The window's contents. */
    text: string;
    /** The column for a new window, counted from 1 at the left. 0 lets apex choose. */
    column: bigint;
  }
  /** One change in a proposal. */
  export type Change =
    /** Applies splices to a buffer. */
    | { tag: "edit"; val: Edit }
    /** Replaces the contents of a buffer. */
    | { tag: "replace"; val: Replacement }
    /** Sets a layer of annotations. */
    | { tag: "annotate"; val: Layer }
    /** Sets the contents of a tool output window. */
    | { tag: "board"; val: Board }
    /** Selects a span in a window's body. */
    | { tag: "select"; val: [WindowId, Span] }
    /** Shows a buffer in a window, at an address. */
    | { tag: "show"; val: [BufferId, string] }
    /**
     * Sets a named segment of a window's tag: (window, segment name, text). Empty text removes the
     * segment. Segments appear before the `|`, after built-in commands such as Put, without any
     * `|` characters or line feeds. All tools share a limit of 80 characters per tag. A segment is
     * removed when the tool detaches. Text that the user typed in the tag is not changed.
     */
    | { tag: "tag-segment"; val: [WindowId, string, string] }
    /** Opens a file, given as `name` or `name:address`. */
    | { tag: "open"; val: string }
    /** Appends text to a directory's +Errors window: (directory, text). */
    | { tag: "errors"; val: [string, string] }
    /**
     * Saves a buffer to its file if the buffer is at this version. If the proposal also edits the
     * buffer, pass the base version of those edits; the edited text is saved.
     */
    | { tag: "put"; val: [BufferId, Version] }
    /** Reloads a buffer from its file if the buffer is unmodified and at this version. */
    | { tag: "get-if-clean"; val: [BufferId, Version] }
    /** Closes a window. Fails with refused (10) if unsaved text would be lost. */
    | { tag: "close"; val: WindowId }
    /** Looks up text as B3 would in this window, but ignores plumbing rules. */
    | { tag: "look"; val: [WindowId, string] }
    /**
     * A kind of change that has no case in this interface: (kind, JSON object). The only kind is
     * "jump", for which there is a function. Its fields are `place`, `existing` and `focus`.
     */
    | { tag: "other"; val: [string, string] };
  /** The options of `jump`. */
  export interface JumpOptions {
    /** Fail with not found (3) if there is no such file. */
    existing?: boolean;
    /** Leave the keyboard in a panel, console or terminal. While it is in a file, nothing happens. */
    keepFocus?: boolean;
  }
  /**
   * Submits a proposal and returns immediately. The result is passed to `outcomes.decided`. Edits
   * and layers are applied atomically, as one Undo step. `put`, `open` and the other actions start
   * after the edits have been applied; see `outcomes.decided`. If the current call into the tool
   * traps, nothing is proposed.
   *
   * Fails immediately with not granted (1), pending grant (2), not found (3), out of range (4),
   * stale (5), limit (6) or unsupported (7).
   */
  export function propose(changes: Array<Change>): ProposalId;
  /**
   * Proposes to open `/path` or `/path:address`, with the cursor at the start of the address. An
   * `open` change would select it. Requires `file.open`.
   */
  export function jump(place: string, options: JumpOptions): ProposalId;
  /**
   * Proposes an edit as a part of the Undo step of the edit that has prompted it. `group` is that
   * of the `edited` event, in the same buffer. Undo and Redo then step over both, and further
   * typing continues the step. If the user has begun another step meanwhile, the edit joins that.
   *
   * React to the cause `typing` of `session.cause-of`. The outcome is conflict (8) if the step has
   * been undone. Fails like `propose`, and with out of range (4) for group 0.
   */
  export function react(group: bigint, reaction: Edit): ProposalId;
}

/** Host services: logging, notices, settings and plumbing rules. */
declare module "apex:tool/desk@1.6.0" {
  export type Error = import("apex:tool/types@1.6.0").Error;
  export type CallId = import("apex:tool/types@1.6.0").CallId;
  export type WindowId = import("apex:tool/types@1.6.0").WindowId;
  /**
   * Writes a line to the tool's log, which `apex tool log NAME` prints. `level` is 0 trace, 1
   * debug, 2 info, 3 warning or 4 error. Long lines are truncated, and some lines are dropped if
   * the tool logs too fast.
   */
  export function log(level: number, text: string): void;
  /**
   * Shows a notice to the user and returns its id. The levels are those of `log`. Requires the
   * `notify` permission.
   */
  export function notify(level: number, text: string): bigint;
  /** Removes a notice. */
  export function clear(notice: bigint): void;
  /**
   * Returns the value of a setting, or none if it is not set. `key` is the full key, such as
   * `tool.tidy.off`.
   */
  export function setting(key: string): string | null;
  /**
   * Sets one of the tool's own settings, whose keys start with `tool.NAME.`. The setting is
   * removed when the tool detaches. Any other key fails with not granted (1).
   */
  export function set(key: string, value: string): void;
  /**
   * Adds a plumbing rule and returns its id. When the user looks up (B3) text that matches the
   * regular expression `pattern`, apex calls `plumber.plumb` with `port`. The rule applies only in
   * `window`, or everywhere if that is 0.
   */
  export function addRule(window: WindowId, pattern: string, port: string): bigint;
  /** Removes a plumbing rule. */
  export function removeRule(rule: bigint): void;
  /**
   * Intercepts the commands executed (B2) in a window and its tag: apex passes each one to
   * `plumber.plumb` with `port` first. If that returns false, the command runs as usual. If it
   * does not return, the command fails. If several tools intercept a window, the last one wins.
   * An empty `port` stops intercepting. Requires the `shard.propose` permission for the window's
   * buffer.
   */
  export function takeCommands(window: WindowId, port: string): void;
  /** Reports the result of a command for which `commands.run` returned false. */
  export function done(call: CallId, outcome: { tag: "ok" } | { tag: "err"; val: Error }): void;
}

/**
 * A buffer's settings and the project that its file belongs to.
 *
 * The project root is the nearest version control root, else the nearest directory with a build
 * manifest, else the file's directory. The home directory and `/` are not project roots.
 *
 * Every function requires `shard.follow` for the buffer. Results reflect the disk at the time of
 * the call, so call these functions when a file is opened or saved, not for every edit.
 */
declare module "apex:tool/project@1.6.0" {
  export type BufferId = import("apex:tool/types@1.6.0").BufferId;
  export type Error = import("apex:tool/types@1.6.0").Error;
  /** A configuration file of a project. */
  export interface ConfigFile {
    /** The absolute path of the directory that contains it. */
    directory: string;
    /** Its contents, without a byte order mark. */
    text: string;
  }
  /**
   * Returns a buffer's settings, sorted by key. Ignore unknown keys. Any of these may be absent:
   *
   * - `language`: a lower-case name such as "rust", from the file name, its `#!` line or a setting.
   * - `language.KEY`: a property of that language, such as `comment` or `formatter`.
   * - `indent.style` and `indent.size`: "tab" or "space", and the columns of one level.
   * - `inlay-hints`, `code-lenses` and `highlight-symbol`: "on" or "off".
   * - `eol`: "crlf" if new lines end in CRLF.
   * - `encoding`: the file's encoding if it is not UTF-8, such as "UTF-16LE".
   * - `project.root`: the project root.
   * - `project.current`: the root of the project in the UI's top row, which need not contain the
   *   file. A search that the user starts should cover this one. Requires `dir.read`. Since 1.5.
   * - `project.folders`: the root of the session's project and those that the user has added to it,
   *   one in each line. Requires `dir.read`.
   * - `project.file`: the file's absolute path with symbolic links resolved.
   * - `editorconfig.KEY`: an EditorConfig property. Keys and standard values are lower case.
   * - `project.error`: why `.editorconfig` could not be read. No properties are set then.
   */
  export function bufferSettings(buffer: BufferId): Array<[string, string]>;
  /**
   * Returns every file with this name in the directory of `project.file` and its ancestors,
   * nearest first. Also requires a `process.run` permission.
   *
   * `name` is one of Cargo.toml, rustfmt.toml, .rustfmt.toml, rust-toolchain, rust-toolchain.toml,
   * .clang-format, _clang-format, .clang-format-ignore, .prettierignore, .styluaignore, taplo.toml,
   * .taplo.toml and .gitignore. For .buildifier.json, .formatter.exs, mix.exs, stylua.toml,
   * .stylua.toml, biome.json and biome.jsonc, the files are only located, and their text is empty.
   * Other names fail with not granted (1). Fails with failed (11) if a file is unreadable or larger
   * than 1 MiB, and with limit (6) if the files together are larger than that.
   */
  export function configFiles(buffer: BufferId, name: string): Array<ConfigFile>;
  /**
   * Succeeds if the user trusts the buffer's project. Use it before starting a program that runs
   * project code only in some projects. Also requires a `process.run` permission. A program that
   * always may do so should have `directory = "trusted-project"` in the manifest instead, which
   * makes `process.start` perform this check.
   *
   * Fails with not granted (1) if the user refused. If the user has not decided, asks once, naming
   * `program`, and fails with pending grant (2). When the user answers, the tool receives
   * `trust-events.trust-decided`. A tool can have 16 open questions in a session; another one
   * replaces the oldest.
   */
  export function requireTrust(buffer: BufferId, program: string): void;
  /**
   * Checks a command line as `process.start` would, with the same limits and errors, but starts
   * nothing. It asks for trust only if the program is installed.
   */
  export function checkProgram(argv: Array<string>, directory: string): void;
}

/**
 * The tool's own configuration file, `tools/NAME.toml` in the user's configuration directory on
 * the daemon's machine. The tool defines its keys.
 *
 * A `process.run` permission with the scope "@configured" allows exactly the command lines that
 * this file lists as `command = ["program", "argument"]`, in any table. Users can thus choose a
 * tool's programs without changing its manifest. A last word "..." allows further arguments.
 */
declare module "apex:tool/config@1.6.0" {
  export type Error = import("apex:tool/types@1.6.0").Error;
  /** A configuration file. */
  export interface UserFile {
    /** Its absolute path. */
    path: string;
    /** Its contents without a byte order mark. Empty if it does not exist, and in a replay. */
    text: string;
  }
  /** A place in the result of `read-values`. It stands for a value, since types cannot be recursive. */
  export type ValueIndex = number;
  /** A key of a table. */
  export interface Member {
    /** The key, without those of the enclosing tables. */
    key: string;
    /** Its value. */
    value: ValueIndex;
  }
  /** A TOML value. */
  export type TomlValue =
    /** A string. */
    | { tag: "text"; val: string }
    /** A whole number. */
    | { tag: "integer"; val: bigint }
    /** Any other number. */
    | { tag: "real"; val: number }
    /** True or false. */
    | { tag: "boolean"; val: boolean }
    /** A date, a time or both, as in RFC 3339. */
    | { tag: "date-time"; val: string }
    /** An array. */
    | { tag: "array"; val: Array<ValueIndex> }
    /** A table. */
    | { tag: "table"; val: Array<Member> };
  /**
   * Reads the file. Needs no permission. Fails with failed (11) if the file is unreadable or
   * larger than 1 MiB.
   */
  export function read(): UserFile;
  /** Like `read-values`, but returns a JSON object, with dates as strings. */
  export function readJson(): string;
  /**
   * Returns all values in the file. The first is the table of the whole file. Fails with failed
   * (11), and names the line, if it is not valid TOML.
   */
  export function readValues(): Array<TomlValue>;
}

/**
 * Lists, searches, loads, changes and watches the files of a project.
 *
 * Reading requires a `dir.read` or `dir.write` permission, and changing requires `dir.write`. Its
 * scope selects the roots:
 *
 * - "open-project": the session's project with its added folders, and each project in which a file
 *   or directory has a window. Only for `dir.read`.
 * - "trusted-project": each project that the user trusts. Until the user decides, calls ask once
 *   and fail with pending grant (2), like `project.require-trust`.
 * - An absolute path: that directory.
 *
 * Paths are absolute, have at most 4,096 bytes and no `..`, and must be inside a root after
 * symbolic links are resolved. The contents of private files and of version control metadata are
 * not accessible. Neither are those of a secret file, such as `.env`, unless the user has allowed
 * it with `apex trust --secret`.
 *
 * A function that returns a `request-id` starts after the current call into the tool returns, and
 * reports to `responses`. A call can make 1,024 requests, and a tool can have that many unfinished.
 * At most 16 of those can be lists, searches or watches, and 64 can create, rename or delete.
 * More fail with limit (6).
 */
declare module "apex:tool/files@1.6.0" {
  export type BufferId = import("apex:tool/types@1.6.0").BufferId;
  export type Error = import("apex:tool/types@1.6.0").Error;
  /** Identifies a request in `responses`. `editor` uses the same sequence. */
  export type RequestId = bigint;
  /** A search for lines. */
  export interface Query {
    /** The text to find, at most 4,096 bytes. */
    pattern: string;
    /** Whether `pattern` is a regular expression in ripgrep's syntax. */
    regex: boolean;
    /** 0 ignores case unless the pattern has a capital letter, 1 matches case, 2 ignores case. */
    caseMode: number;
    /** The most lines to report, up to 100,000, or 200,000 in `search-in`. */
    limit: number;
  }
  /** New text for one line. Neither text has the line's ending. */
  export interface LineEdit {
    /** The line, counted from 0. */
    line: bigint;
    /** The text that it must have. */
    before: string;
    /** Its new text. A line feed in it becomes the file's line ending. */
    after: string;
  }
  /**
   * Returns the root of the project that contains a file or directory. Fails with not found (3)
   * for the home directory and its ancestors, which are not projects.
   */
  export function root(path: string): string;
  /** Returns what is at a path: 0 nothing, 1 a regular file, 2 a directory, 3 something else. */
  export function kind(path: string): number;
  /** Returns when a file was last modified, in milliseconds since the Unix epoch. */
  export function modified(path: string): bigint;
  /**
   * Returns the text of a file on disk, decoded as a buffer would be. Fails with limit (6) if the
   * file is larger than 8 MiB.
   */
  export function read(path: string): string;
  /**
   * Lists up to 1,000,000 files under a directory to `responses.listed`, in no particular order.
   * Honours `.gitignore` and `.ignore`, includes hidden files, and skips symbolic links.
   */
  export function listFiles(directory: string): RequestId;
  /**
   * Searches those files, except binary ones, and reports to `responses.matched`. A file with
   * unsaved changes is searched in its buffer if the tool may read that buffer. An invalid pattern
   * finishes with out of range (4).
   */
  export function search(directory: string, query: Query): RequestId;
  /**
   * Like `search`, in the files that match one of the globs `included`, if there are any, and none
   * of `excluded`. Only their lines count towards the limit. As in `.gitignore`, a glob without a
   * slash inside matches at any depth, and a directory stands for everything in it. The globs can
   * have 4,096 bytes together. An invalid one fails at once with out of range (4).
   */
  export function searchIn(directory: string, query: Query, included: Array<string>, excluded: Array<string>): RequestId;
  /**
   * Reports changes to those files to `responses.changed` until it is cancelled. The first batch is
   * empty and means that watching has begun. A later empty batch means that something else may have
   * changed, such as a link or an ignore rule, so read again whatever you depend on. A file that is
   * gone again at once may not be reported. Finishes with an error beyond 20,000 directories.
   */
  export function watch(directory: string): RequestId;
  /** Stops a list, search or watch. The tool receives nothing more for it. */
  export function cancel(request: RequestId): void;
  /**
   * Loads an existing file of up to 64 MiB without a window, or finds its buffer. Finishes when the
   * whole text can be read. The buffer gets a window when it is first edited, so that the user
   * sees every unsaved change. A tool can hold 4,096 loaded buffers.
   */
  export function load(path: string): RequestId;
  /**
   * Releases a loaded buffer once the tool's earlier proposals are decided. It is deleted unless it
   * has a window or another client holds it. Stopping the tool releases all of them.
   */
  export function unload(buffer: BufferId): void;
  /**
   * Creates a file of up to 4 MiB and its parent directories. Fails if the path exists.
   *
   * `create`, `rename` and `delete` run in order, after the tool's earlier proposals are decided.
   * Undo does not reverse them.
   */
  export function create(path: string, text: string): RequestId;
  /**
   * Moves a file or directory and creates missing parents. Open buffers take the new name and keep
   * their unsaved changes. Fails if `new-path` exists or is open.
   */
  export function rename(oldPath: string, newPath: string): RequestId;
  /**
   * Deletes a file or an empty directory. Fails if the file has unsaved changes. Its windows stay
   * open.
   */
  function delete_(path: string): RequestId;
  export { delete_ as delete };
  /**
   * Changes lines of a file on disk, for more files than a user can have open. The edits ascend by
   * line, and have up to 4 MiB. It runs in order with `create`, and the timeline can take it back.
   * It changes nothing and fails if a line has another text, or if the file is open, private, not
   * UTF-8 or larger than 64 MiB. Up to 20,000 calls in a row become one job, which is much faster
   * and which the user can finish after a crash.
   */
  export function editLines(path: string, edits: Array<LineEdit>): RequestId;
}

/**
 * Command output, built-in commands, buffer settings, leases and the save hook.
 *
 * Requests have the limits described in `files`, and start after the tool's earlier proposals are
 * decided. At most 16 built-in commands and 64 setting changes can be unfinished.
 */
declare module "apex:tool/editor@1.6.0" {
  export type AttachmentId = import("apex:tool/types@1.6.0").AttachmentId;
  export type BufferId = import("apex:tool/types@1.6.0").BufferId;
  export type CallId = import("apex:tool/types@1.6.0").CallId;
  export type Error = import("apex:tool/types@1.6.0").Error;
  export type WindowId = import("apex:tool/types@1.6.0").WindowId;
  export type RequestId = import("apex:tool/files@1.6.0").RequestId;
  /** Returns whether a client, such as `executed.asked-by`, is a UI rather than a script or a tool. */
  export function isUi(client: AttachmentId): boolean;
  /**
   * Adds to the output of an unfinished command, up to 2 MiB in total. A script receives the output
   * and the result once the command has finished and its proposals are decided. For a UI the
   * output goes to +Errors.
   */
  export function print(call: CallId, text: string): void;
  /**
   * Runs a built-in command line of up to 4,096 bytes in a window. It requires `shard.follow` for
   * the window's buffer, and:
   *
   * - `ID`: nothing else.
   * - `Look`, `Zerox`, `Tab`, `Eol`, `Encoding`: `shard.propose` for the buffer.
   * - `Undo`, `Redo`, `Indent`, `Sort`, `Newcol`: `shard.propose` for "buffer:*".
   * - `Put` without an argument: `file.put` for the buffer. `Putall`: `file.put` for "buffer:*".
   *
   * Other commands can discard text, run programs or change permissions, and fail with not granted
   * (1). `proposals` has safe forms of `Del`, `Get` and `New`.
   */
  export function execute(window: WindowId, command: string): RequestId;
  /**
   * Sets or removes the buffer setting `language` or one of up to 32 that start with `tool.NAME.`.
   * The key and the value have at most 256 bytes each. Requires `shard.propose`. When such a
   * setting or the indentation changes, followers of the buffer receive
   * `buffer-events.setting-changed`.
   */
  export function setBufferSetting(buffer: BufferId, key: string, value: string | null): void;
  /**
   * Requests a buffer's lease for 1 to 60,000 ms. Requires `shard.propose`. A tool can hold 16.
   *
   * While it holds the lease, its `edit`, `replace`, `annotate` and `select` changes are applied
   * without asking the UI, and other proposals for the buffer fail with retry (12). The request
   * finishes with refused (10) if the user is working in the buffer, and the lease ends early when
   * the user edits it.
   */
  export function acquireLease(buffer: BufferId, durationMs: number): RequestId;
  /** Gives a lease back. */
  export function releaseLease(buffer: BufferId): void;
  /**
   * Has `save-hook.before-put` called when the user saves a buffer that the tool may read and edit.
   * Hooks run one at a time, lowest `order` first: `tidy` uses 100 and formatters use 200. The Put
   * waits for this tool for `deadline-ms`, 1 to 2,000, but for all tools together for 1.5 seconds.
   * An instance can register once.
   */
  export function hookPut(order: number, deadlineMs: number): void;
  /** Lets a Put continue once the tool's earlier proposals are decided. */
  export function continuePut(put: bigint): void;
}

/**
 * Colours, gutter signs, virtual text, folds, diagnostics, buttons and quick fixes.
 *
 * Decorations are derived data: they are not journaled or hashed, and nothing waits for them. apex
 * moves them through later edits and shows them in every UI, including one that attaches later.
 * They are removed when their buffer is closed or the tool's instance ends.
 *
 * Every function requires `shard.follow` for the buffer. Exceeding a limit fails with limit (6)
 * and changes nothing:
 *
 * - One layer: 20,000 items and 2 MiB, counting 64 bytes per item or style plus its text.
 * - One tool: 8 layers per buffer, 16 MiB in all, and 256 different style names.
 * - Changes that the session has not taken yet: 32 MiB, counting 4 KiB extra for each. They are
 *   taken after the call into the tool returns.
 * - A layer or style name: 64 bytes. The text of one item: 4,096 bytes.
 */
declare module "apex:tool/decorations@1.6.0" {
  export type BufferId = import("apex:tool/types@1.6.0").BufferId;
  export type Version = import("apex:tool/types@1.6.0").Version;
  export type Span = import("apex:tool/types@1.6.0").Span;
  export type Error = import("apex:tool/types@1.6.0").Error;
  /** One decoration. */
  export interface Decoration {
    /**
     * The text that it belongs to. Where styles overlap, the span that starts later is on top,
     * then the shorter one, then the later one in the list.
     */
    at: Span;
    /**
     * - 0 style: paints the span in the style.
     * - 1 sign: shows the first character of `text`, which should be one cell wide, in the gutter
     *   of every line that the span touches.
     * - 2 end-of-line text: shows the first line of `text` after the line where the span starts.
     * - 3 hint, 4 information, 5 warning, 6 error: a diagnostic with the message `text`. It is
     *   underlined, has a sign and end-of-line text, and is visited by the next-error key.
     *   Warnings and errors are counted in the tag.
     * - 7 inline text: shows the first line of `text` inside the line, before the span. If the
     *   span is empty, the cursor and typed text come before it, as suits a type after a name.
     *   Otherwise they come after it, as suits a parameter's name before an argument.
     * - 8 lines above, 9 lines below: shows each line of `text` as a row above the line where the
     *   span starts, or below the line of its last character. Each row counts as an item. Rows are
     *   shaded like kind 12, unless their style is `ui.virtual`.
     * - 10 foldable range: the user can hide the lines after the span's first, up to that of its
     *   last character. That line stays visible if another range starts in it.
     * - 11 folded range: the same, but hidden when a window first has it, unless the cursor is in
     *   it. Setting it again does not hide it again.
     * - 12 row style: paints the whole width of every line that the span touches, below other
     *   styles. A style without a background gets a shade of its text colour.
     *
     * Any other value fails with unsupported (7).
     */
    kind: number;
    /** An index into `styles`. Ignored for diagnostics and folds. */
    style: number;
    /** See `kind`. Control characters are spelled out, never sent to the terminal. */
    text: string;
  }
  /** The place where a button is offered. */
  export type ButtonPlace =
    /** In a row above the line where its span starts, beside the line's other buttons. */
    | "above"
    /** After that line. */
    | "line-end"
    /** Not in the text, but in the list of quick fixes, while the cursor is in a line of its span. */
    | "quick-fix";
  /** A label that the user can click, or choose from a list. */
  export interface Button {
    /**
     * The text that it acts on. The button is removed when the first character of that is deleted
     * or replaced, and a quick fix when any of it changes.
     */
    at: Span;
    /** Its place. */
    place: ButtonPlace;
    /** One line of 1 to 256 bytes. */
    label: string;
    /**
     * A command line of up to 2,048 bytes. It runs only if its first word is one of this tool's
     * commands. The command's `at` is the button's, moved to the command's `version`, and the
     * selection does not move.
     */
    command: string;
  }
  /**
   * Replaces the items of one of this tool's layers that start in `within`, or the whole layer if
   * `within` is none. Styles that cross an end of `within` are cut there; other new items that
   * start outside it are ignored. Items need not be sorted.
   *
   * If ranges add up to more than the limits, the items outside the latest range are dropped.
   *
   * Positions refer to version `base`. Fails with stale (5) if that is in the future, or if the
   * number of items times the edits since exceeds 4,000,000. If apex no longer retains those
   * edits, it removes the layer. Fails with out of range (4) for a reversed span or an unknown
   * style index. Spans past the end of the text are shortened.
   *
   * `styles` holds theme names such as `keyword`, `function.method`, `diff.plus` or `ui.virtual`.
   * A name that the theme lacks falls back to the part before its last dot. A style can also be
   * literal, such as "#ff8800", "on #ff8800" or "#000000 on #ff8800 bold". The modifiers
   * are bold, dim, italic, underline, undercurl, reverse and strike. A malformed literal fails
   * with out of range (4). Literals count only towards the limit of 256 styles in one call.
   */
  export function set(buffer: BufferId, base: Version, layer: string, within: Span | null, styles: Array<string>, items: Array<Decoration>): void;
  /**
   * Replaces one of this tool's layers with buttons. `base` and the errors are those of `set`.
   * Buttons with the same span keep their order.
   */
  export function setButtons(buffer: BufferId, base: Version, layer: string, buttons: Array<Button>): void;
  /** Removes one of this tool's layers from a buffer, if it exists. */
  export function clear(buffer: BufferId, layer: string): void;
}

/**
 * Decorations that cover, conceal, wrap or stay at the top; priorities for signs; and layers for
 * one UI. The permission and the limits are those of `decorations`.
 *
 * Both `set` functions accept these further kinds. A line is active in a window while a cursor,
 * a selection or a mouse sweep touches it.
 *
 * - 13 cover: paints the first line of `text` over the cells from the span's start, also past the
 *   line's end. Its blanks are transparent. In an active line it covers only blank cells. One at
 *   the start of a wrapped line is repeated in the indentation of its further rows.
 * - 14 label: like a cover, but also over the text of active lines, and only while the UI is in a
 *   tool's mode, where keys do not type.
 * - 15 conceal: shows the first line of `text`, which may be empty, in place of the span, unless
 *   its line is active. It ends with that line at the latest.
 * - 16 ghost text: shows all of `text` at the span's start, after the cursor. It wraps, and the
 *   rest of the line follows it.
 * - 17 pinned row: while a window starts inside the span, shows the span's first line over its top
 *   row, or `text` if that is not empty. Nested spans stack, up to 5 rows and a quarter of the
 *   window. They never cover an active line.
 *
 * An edit inside the span of a cover, a label or concealed text removes that item.
 *
 * If several tools have called `panels.on-gutter-click`, the user chooses among their commands.
 */
declare module "apex:tool/drawing@1.6.0" {
  export type AttachmentId = import("apex:tool/types@1.6.0").AttachmentId;
  export type BufferId = import("apex:tool/types@1.6.0").BufferId;
  export type Version = import("apex:tool/types@1.6.0").Version;
  export type Span = import("apex:tool/types@1.6.0").Span;
  export type Error = import("apex:tool/types@1.6.0").Error;
  export type Decoration = import("apex:tool/decorations@1.6.0").Decoration;
  /** How a layer is set. */
  export interface Options {
    /** The range to replace, or none for the whole layer. */
    within: Span | null;
    /**
     * The only UI that shows the layer, such as `executed.asked-by`, or 0 for all. A layer that
     * was last set with another value is removed first, so use a name for each UI.
     */
    ui: AttachmentId;
    /**
     * The priority of these signs. If a line has no room for all, it shows the highest. Git's
     * marks have -10, those of `decorations.set` 0, and diagnostics 10 (hint) to 40 (error).
     */
    priority: number;
  }
  /** Like `decorations.set`, with options. `decorations.clear` removes the layer. */
  export function set(buffer: BufferId, base: Version, layer: string, options: Options, styles: Array<string>, items: Array<Decoration>): void;
}

/** The text that each attached UI shows. */
declare module "apex:tool/viewports@1.6.0" {
  export type AttachmentId = import("apex:tool/types@1.6.0").AttachmentId;
  export type BufferId = import("apex:tool/types@1.6.0").BufferId;
  export type WindowId = import("apex:tool/types@1.6.0").WindowId;
  export type Span = import("apex:tool/types@1.6.0").Span;
  /** The visible part of a window's body in one UI. */
  export interface Viewport {
    /** The UI. */
    ui: AttachmentId;
    /** The window. */
    window: WindowId;
    /** The buffer of its body. */
    buffer: BufferId;
    /**
     * The visible text. It may already reflect edits that the tool is about to receive, but always
     * lies within the text that this call sees.
     */
    at: Span;
  }
  /**
   * Returns the viewports on buffers that the tool may follow, at most 256 for each UI.
   *
   * The first call also subscribes the instance: from then on `viewport-events.viewports-changed`
   * is called when a UI scrolls, resizes, shows or hides a window, attaches or detaches. Events
   * are merged while the tool is busy. An edit that only moves the ends of a viewport along with
   * the text causes no event.
   */
  export function visible(): Array<Viewport>;
}

/**
 * Popups, prompts, pickers and completion menus. The tool supplies data; the UI filters and draws
 * it, in a frame that names the tool. Nothing here is journaled.
 *
 * Control characters are displayed, never interpreted. Titles, labels and details are truncated to
 * 1,024 bytes, and popup text and documentation to 16 KiB. One exported call may make 1,024 calls
 * to this interface and pass 24 MiB, at most 3 MiB at once; more fail with limit (6). A tool's
 * overlays end with its instance.
 */
declare module "apex:tool/overlays@1.6.0" {
  export type Error = import("apex:tool/types@1.6.0").Error;
  export type CallId = import("apex:tool/types@1.6.0").CallId;
  export type WindowId = import("apex:tool/types@1.6.0").WindowId;
  export type Version = import("apex:tool/types@1.6.0").Version;
  export type Span = import("apex:tool/types@1.6.0").Span;
  export type Splice = import("apex:tool/types@1.6.0").Splice;
  /** A prompt, picker or popup of this tool. */
  export type OverlayId = bigint;
  /** Text shown next to the cursor. */
  export interface Popup {
    /** The window whose body it describes. */
    window: WindowId;
    /** The version that `at` refers to. */
    version: Version;
    /** The text that it describes. The popup is dropped if the cursor has left this span. */
    at: Span;
    /** Plain text, which the UI wraps. */
    text: string;
    /** The code points of `text` to emphasize, such as the active parameter. May be empty. */
    emphasis: Span;
    /**
     * If true, the popup is above the cursor and stays open while the user types. Otherwise the
     * next key closes it.
     */
    sticky: boolean;
  }
  /** The options of a picker. */
  export interface Picker {
    /** Its title. */
    title: string;
    /** The initial query. */
    query: string;
    /** The absolute directory against which relative locations are resolved. */
    directory: string;
    /**
     * If true, the tool receives `query-changed` and supplies the matches. Otherwise the UI
     * filters the items by their labels.
     */
    live: boolean;
    /** A short name for a second action, which the user runs with Ctrl-E. Empty if there is none. */
    alternate: string;
  }
  /** A position in a file. */
  export interface Location {
    /** The file, without `..` components. If empty, the item's label is the path. */
    path: string;
    /** The line, counted from 1, or 0 for none. */
    line: number;
    /** The column in code points, counted from 1, or 0 for none. */
    column: number;
  }
  /** A row of a picker. */
  export interface Item {
    /** The text that is shown and matched. */
    label: string;
    /** Secondary text. */
    detail: string;
    /**
     * The UI previews this location, and opens it if the user picks the item. Requires the
     * `file.open` permission for the file.
     */
    location: Location | null;
  }
  /** A row of the completion menu. Positions refer to the version in the request. */
  export interface Completion {
    /** The text in the menu. */
    label: string;
    /** A short word such as "function". */
    kind: string;
    /** A type or signature. */
    detail: string;
    /** Shown beside the menu while the row is selected. */
    documentation: string;
    /** The text that typing is matched against. If empty, the label is used. */
    filter: string;
    /**
     * The span to replace, which must include the requested position. If none, the word before
     * that position. At most 256 code points. Text typed since the request is replaced too.
     */
    replace: Span | null;
    /** The text to insert. */
    text: string;
    /** Whether `text` is a TextMate snippet, with tab stops such as `$1`, `${2:name}` and `$0`. */
    snippet: boolean;
    /** Other changes to the same buffer, made in the same Undo step. At most 256. */
    extra: Array<Splice>;
  }
  /**
   * Names the commands that open a prompt or picker when run without arguments. Keys typed after
   * such a command go to its overlay, however long that takes to open, and are discarded if the
   * command finishes without one. Call it in `lifecycle.start`, with at most 64 names.
   */
  export function declareCommands(names: Array<string>): void;
  /** Shows a popup in place of the previous one. Requires `shard.follow` for the window's buffer. */
  export function showPopup(options: Popup): OverlayId;
  /**
   * Asks for one line of text in the UI that ran the command `call`, in place of the tool's
   * previous prompt or picker there. Fails with not found (3) if a script ran the command. If the
   * user has resumed editing meanwhile, the prompt is cancelled instead of taking the keyboard.
   */
  export function prompt(call: CallId, title: string, text: string): OverlayId;
  /** Opens an empty picker, under the same rules as `prompt`. */
  export function pick(call: CallId, options: Picker): OverlayId;
  /**
   * Appends at most 4,096 items to a picker. `generation` is 0 for the initial query, and otherwise
   * comes from `query-changed`; items for an older query are ignored. Set `done` in the last call
   * for a generation, even if there are no items. A generation holds 500,000 items or 24 MiB.
   * Fails with not found (3) once the picker has closed.
   */
  export function addItems(id: OverlayId, generation: bigint, items: Array<Item>, done: boolean): void;
  /** Shows a one-line message in a picker until its query changes. */
  export function setStatus(id: OverlayId, text: string): void;
  /** Closes an overlay. No event follows. */
  export function close(id: OverlayId): void;
  /** Subscribes to `completion-requested` for the buffers that the tool may follow and change. */
  export function provideCompletions(): void;
  /**
   * Answers a request, during its event or later, with at most 4,096 items, best first. Answer with
   * an empty list if there is nothing to offer. If `incomplete`, the UI asks again after the next
   * key. Only the last 16 requests can be answered; older ones fail with stale (5).
   */
  export function complete(request: bigint, items: Array<Completion>, incomplete: boolean): void;
  /**
   * Answers `completion-selected`. Each value that is not empty replaces the item's own. `extra`
   * refers to version `base`, and is applied even if the user has already accepted the item,
   * unless the item had extra changes of its own.
   */
  export function resolveCompletion(request: bigint, index: number, documentation: string, base: Version, extra: Array<Splice>): void;
}

/**
 * Binds keys in a window or a mode.
 *
 * The UI evaluates keymaps, so the tool sees only the commands that they run. Keys typed after
 * such a command wait until it has finished, for up to 5 s. A keymap never applies in tags,
 * prompts, terminals, hidden input, private buffers, or buffers that the tool may not read. A
 * tool's keymaps end with its instance.
 *
 * Esc, Ctrl-Q, F1, F8, F9, Alt-P, Alt-X, Alt-Shift-Y and Alt-Shift-N cannot be bound. A binding is
 * ignored if the user has given its keys one of their actions or, except in `output`, any other.
 */
declare module "apex:tool/keymaps@1.6.0" {
  export type CallId = import("apex:tool/types@1.6.0").CallId;
  export type Error = import("apex:tool/types@1.6.0").Error;
  export type WindowId = import("apex:tool/types@1.6.0").WindowId;
  /** Where a keymap applies. */
  export type Scope =
    /**
     * The body of a window. Requires `keys.bind` and `shard.follow` for its buffer. A sequence
     * cannot start with a key that types.
     */
    | { tag: "window"; val: WindowId }
    /**
     * One of this tool's panels or output windows, by name. It need not be open yet. Requires
     * `shard.propose` and `shard.follow` for the name.
     */
    | { tag: "output"; val: string }
    /**
     * A mode of this tool, in the buffers that its `keys.bind` permission covers. Its name has up
     * to 32 letters, digits or `-`. Characters that it does not bind do not type. Esc leaves it.
     */
    | { tag: "mode"; val: string };
  /** A key and its effect. */
  export interface Binding {
    /**
     * A key or a sequence of keys, written as in `keys.toml`: "Enter", "Ctrl-K d". Letter case
     * does not matter: a capital is "Shift-D". At most 4 keys.
     */
    keys: string;
    /** One of this tool's commands, with any arguments, in at most 200 bytes. May be empty. */
    command: string;
    /**
     * An action that `selections.run-action` allows, which runs without a round trip. May be
     * empty. A binding cannot have both a command and an action.
     */
    action: string;
    /** The mode to enter afterwards. An empty name leaves the current mode. */
    mode: string | null;
  }
  /**
   * Replaces the keymap of a scope. An empty list removes it. A tool can have 128 keymaps, with
   * 256 bindings each and 4096 in all.
   *
   * Fails with not granted (1) for a key, command or action that the tool may not bind, and with
   * out of range (4) for an unknown key, or keys that are the start of other keys in the list.
   */
  export function bind(scope: Scope, bindings: Array<Binding>): void;
  /**
   * Enters one of this tool's modes in the UI that ran the unfinished command `call`. An empty
   * name leaves the mode. Fails with not found (3) if the mode has no keymap, or no UI ran the
   * command.
   */
  export function enterMode(call: CallId, mode: string): void;
}

/**
 * Read-only lists and trees at a side or the bottom of the screen, and gutter clicks.
 *
 * A panel is an output window, so it requires `shard.propose` and `shard.follow` for its name. The
 * UI moves the current row, selects and filters rows, and closes the panel together with the
 * comparison that names it. Everything else that the user does runs one of the tool's commands,
 * which can then ask for the row. Bind further keys with `keymaps`.
 *
 * A panel stays open when its tool stops. A new instance should `update` each panel for which
 * `window-of` returns a window; until then, the rows have no styles and no ids.
 *
 * `show`, `update` and `close` count as proposals, but have no outcomes. Exceeding a limit fails
 * with limit (6) and changes nothing:
 *
 * - One tool: 8 panels.
 * - One panel: 50,000 rows, or 100,000 in a table, 256 levels, 2 MiB of text, 4 MiB of ids, and
 *   128 styles and icons. Only the first 20,000 icons and segments with a style are shown so.
 * - A name or a command line: one line of 4,096 bytes.
 */
declare module "apex:tool/panels@1.6.0" {
  export type CallId = import("apex:tool/types@1.6.0").CallId;
  export type Error = import("apex:tool/types@1.6.0").Error;
  export type WindowId = import("apex:tool/types@1.6.0").WindowId;
  /** The options of a panel. */
  export interface Panel {
    /**
     * The window's name, such as "+tree" or "/src/+tree". It identifies the panel. Its last part
     * must start with `+`.
     */
    name: string;
    /** 0 left, 1 right, 2 bottom. */
    side: number;
    /** The initial width in cells at a side, or height in rows at the bottom. 0 lets apex choose. */
    size: number;
    /**
     * The command line that Enter or a click on a row runs. May be empty. Like the other command
     * lines here, it runs only if its first word is one of this tool's commands.
     */
    activate: string;
    /**
     * The command line that expands or collapses a branch, which Right, Left, Space or a click on
     * its expander runs. If empty, `activate` is used.
     */
    toggle: string;
  }
  /** A part of a row's text. */
  export interface Segment {
    /** The text. Control characters are displayed, never interpreted. */
    text: string;
    /** A style as in `decorations`, or empty. */
    style: string;
  }
  /** One line of a panel. A tree lists its visible rows from top to bottom. */
  export interface Row {
    /**
     * The tool's name for the row, unique in the panel. The current row keeps its id when the rows
     * are replaced.
     */
    id: string;
    /** The number of its ancestors. */
    depth: number;
    /** 0 a leaf, 1 a collapsed branch, 2 an expanded branch. */
    state: number;
    /** Its text. */
    segments: Array<Segment>;
  }
  /** The options of a panel whose rows have parts. */
  export interface Table {
    /** The options that every panel has. */
    panel: Panel;
    /**
     * The command line that Space or a click on a check box runs. The tool then updates the rows.
     * Empty if no row has a box.
     */
    onCheck: string;
    /**
     * The command line that runs when the user drops rows on another: `selected-rows` returns
     * them, and `row-of` the target. If it is empty, rows cannot be dragged.
     */
    onDrop: string;
    /**
     * Whether the user can select several rows. The tool's commands should then use
     * `selected-rows`, or refuse.
     */
    multiple: boolean;
  }
  /** A row's check box. */
  export type CheckBox =
    /** The row has none. */
    | "absent"
    /** It is off. */
    | "unchecked"
    /** It is on. */
    | "checked"
    /** It stands for other rows, of which some are on. */
    | "mixed";
  /** One line of a table. As text, it has `[x]` for its box, and a tab before each further column. */
  export interface TableRow {
    /** Its id, its place in the tree and its first column. */
    row: Row;
    /** Its further columns, which apex aligns with those of the other rows. Up to 15. */
    columns: Array<Array<Segment>>;
    /**
     * Its icon in a browser: the name of a codicon, or "file:" and a file's name for the icon of
     * that type. May be empty.
     */
    icon: string;
    /** Its check box. */
    check: CheckBox;
  }
  /**
   * Opens a panel unless it is open, and replaces its rows. `current` makes the row with that id
   * the current one, if there is such a row. With `focus`, an unfinished command, the panel takes
   * the keyboard. Fails with out of range (4) if two rows have the same id, and with refused (10)
   * if a file or another tool's panel has the name.
   */
  export function show(options: Panel, rows: Array<Row>, current: string | null, focus: CallId | null): void;
  /** Replaces the rows of an open panel. Fails with not found (3) if the user has closed it. */
  export function update(name: string, rows: Array<Row>, current: string | null): void;
  /** Closes a panel, if it is open. */
  export function close(name: string): void;
  /** Returns a panel's window, if it is open. It can have been opened by an earlier instance. */
  export function windowOf(name: string): WindowId | null;
  /**
   * Returns the id of the row that was current when an unfinished command was run. Returns none if
   * the command was not run in one of this tool's panels, or if that row no longer exists.
   */
  export function rowOf(call: CallId): string | null;
  /** Like `show`, for rows with parts. */
  export function showTable(options: Table, rows: Array<TableRow>, current: string | null, focus: CallId | null): void;
  /** Like `update`, for rows with parts. */
  export function updateTable(name: string, rows: Array<TableRow>, current: string | null): void;
  /**
   * Returns the ids of the rows that were selected when an unfinished command was run, from top to
   * bottom and without those that no longer exist. Unless the user has selected several or dragged
   * any, that is the row of `row-of`.
   */
  export function selectedRows(call: CallId): Array<string>;
  /**
   * Has a click in the gutter run a command line, in every file that the tool may follow. The
   * command's `at` is the clicked line without its line break, at the command's `version`, and the
   * selection does not move. An empty command line stops that. If several tools want the clicks of
   * a file, the user chooses among their commands.
   */
  export function onGutterClick(command: string): void;
}

/**
 * Values that a tool keeps across sessions and restarts.
 *
 * No other tool can read them, so no permission is required. Each function takes the absolute path
 * of a project's root, or none for the values that the tool shares between all projects.
 *
 * A call's changes are written to the disk together when it returns, before its other effects, and
 * not at all if it traps. The tool's instances in all sessions share the values, and the last one
 * to change a key wins. In a replay they stay in memory.
 *
 * A key has up to 1 KiB and a value up to 1 MiB. The quota is 8 MiB for all projects together,
 * counting each value with its key, its project's path and 64 bytes.
 */
declare module "apex:tool/storage@1.6.0" {
  export type Error = import("apex:tool/types@1.6.0").Error;
  /** Returns a key's value, or none if it has none. */
  export function load(project: string | null, key: string): Uint8Array | null;
  /** Sets a key's value, or removes it. Fails with limit (6) beyond the tool's quota. */
  export function store(project: string | null, key: string, value: Uint8Array | null): void;
  /** Returns the keys that start with a prefix, in order. */
  export function keys(project: string | null, prefix: string): Array<string>;
}

/** Tells a tool that runs git when to run it again. */
declare module "apex:tool/repository@1.6.0" {
  export type BufferId = import("apex:tool/types@1.6.0").BufferId;
  export type Error = import("apex:tool/types@1.6.0").Error;
  /**
   * Requests one event for the next change to what git knows about a buffer's file: the index,
   * the current commit or branch, the attributes or the configuration, or which repository the file
   * is in. Linked work trees and submodules are covered. Changes to the file itself are not. A
   * panel or output window with a name such as "/src/app/+Status" counts as a file there.
   *
   * `repository-events.repository-changed` is then called, and the watch ends. Call `watch` before
   * each run of git, so that no change is missed. A second call replaces the first. An event can
   * arrive although nothing relevant has changed.
   *
   * Requires `shard.follow` for the buffer, and a `process.run` permission for `git` in the
   * file's directory. If that permission requires trust, a trust decision also causes the event,
   * and nothing else does while the project is not trusted. The user is not asked.
   *
   * Fails with not found (3) if the buffer is not a file, and with unsupported (7) in a replay.
   * Fails with limit (6) beyond 1,024 watches, or if the system cannot watch a file; poll then.
   */
  export function watch(buffer: BufferId): void;
  /** Ends a buffer's watch, if it has one. */
  export function unwatch(buffer: BufferId): void;
}

/** One-shot timers. They are cancelled when the tool restarts. */
declare module "apex:tool/timers@1.6.0" {
  export type Error = import("apex:tool/types@1.6.0").Error;
  /**
   * Calls `alarms.fired` with this tag once, after at least `after-ms` milliseconds. A pending
   * timer with the same tag is replaced.
   */
  export function set(afterMs: bigint, tag: bigint): void;
  /** Cancels a timer. Does nothing if no timer has this tag. */
  export function cancel(tag: bigint): void;
}

/**
 * Runs programs on the user's machine. Requires the `process.run` permission.
 *
 * The permission's scope is a command line in which each word is a glob, such as "rustfmt
 * --edition * ...". `...` allows any further arguments. Its `directory` is a glob of the absolute
 * paths in which the program may run. A word that starts with a wildcard does not match an option
 * (an argument that starts with `-`), except after a literal `--`.
 *
 * `directory = "trusted-project"` marks a program that runs project code. It starts only in a
 * project that the user trusts, and is killed if that trust is revoked. Until the user decides,
 * `start` fails with pending grant (2). A copy in the project's `node_modules/.bin` or `.venv/bin`
 * takes precedence over PATH.
 */
declare module "apex:tool/process@1.6.0" {
  export type Error = import("apex:tool/types@1.6.0").Error;
  /**
   * Starts a program without a shell, and returns the process id used by the other functions and
   * by `children`. The program starts after the current call into the tool returns, so a call that
   * traps starts nothing. The program and its children are killed when the tool stops.
   *
   * `argv` is the program's name or absolute path, followed by its arguments. `environment` adds
   * to the few variables that apex passes on (PATH, HOME, the locale). The scope must list these
   * additions before the command, as in "LANG=* sort".
   *
   * Fails with not granted (1), not found (3) if the program or directory does not exist, out of
   * range (4) or limit (6).
   */
  export function start(argv: Array<string>, directory: string, environment: Array<[string, string]>): bigint;
  /**
   * Writes to the process's standard input and returns the number of bytes accepted. Write the
   * rest after `children.writable`. Returns 0 once the process has stopped reading.
   */
  export function write(id: bigint, bytes: Uint8Array): bigint;
  /** Closes the process's standard input after all accepted bytes have been written. */
  export function closeStdin(id: bigint): void;
  /** Kills the process and its children. `children.exited` is called afterwards. */
  export function kill(id: bigint): void;
}

/** Looks for programs on the user's machine. */
declare module "apex:tool/programs@1.6.0" {
  export type Error = import("apex:tool/types@1.6.0").Error;
  /** How another program runs the `apex` command for this session. */
  export interface Client {
    /** Its absolute path, or "apex" if it is not installed beside the daemon. */
    program: string;
    /** The variables that select the daemon and the session. */
    environment: Array<[string, string]>;
  }
  /**
   * Like `project.check-program`, but returns false instead of an error if the program is not
   * installed. Not found (3) thus means that the directory does not exist.
   */
  export function isInstalled(argv: Array<string>, directory: string): boolean;
  /**
   * Makes a program's descendants end with it, even those that have detached themselves, and even
   * if the daemon is killed. A signal is then reported as the exit code 128 plus its number. Fails
   * with not found (3) unless `process.start` returned the id in this call.
   *
   * If the tool or the daemon stops, the program's input is closed and it has two seconds to exit.
   */
  export function contain(process: bigint): void;
  /**
   * Returns that, for example to offer `apex mcp` to an agent. Requires a `process.run`
   * permission, and does not itself allow running anything.
   */
  export function apexCommand(): Client;
}

/** Tells a tool which of its optional permissions the user has granted. */
declare module "apex:tool/permissions@1.6.0" {
  /**
   * Returns whether a capability, such as "file.put", is granted for a subject now. The subject is
   * matched against the scopes in the manifest: "buffer:NAME" for a buffer, a path for "file.open",
   * and empty for "notify". For "process.run", use `project.check-program` instead.
   *
   * The user can change the answer while the tool runs, and no event reports that.
   */
  export function isGranted(capability: string, subject: string): boolean;
}

/**
 * Access to the session's terminals. A terminal's name is the command that it runs, such as
 * "bash".
 */
declare module "apex:tool/terminal@1.6.0" {
  export type CallId = import("apex:tool/types@1.6.0").CallId;
  export type Error = import("apex:tool/types@1.6.0").Error;
  export type TermId = import("apex:tool/types@1.6.0").TermId;
  /** A terminal that the tool has opened. */
  export interface OpenedTerminal {
    /** The terminal. */
    term: TermId;
    /** The system's id of the program, or 0 if it has already exited. */
    pid: number;
  }
  /**
   * Returns at most the last `lines` lines of a terminal, including scrollback. Each ends with a
   * line feed. Requires the `shard.follow` permission with a scope that matches the terminal's
   * name, such as "term:*".
   */
  export function read(id: TermId, lines: number): string;
  /**
   * Sends input to a terminal after the current call into the tool returns. Requires the
   * `terminal.input` permission, with a scope as for `read`. Note that a tool that can type into a
   * shell can run any command.
   */
  export function send(id: TermId, bytes: Uint8Array): void;
  /**
   * Like `process.start`, but runs the program in a new terminal window. Requires `terminal.open`
   * besides `process.run`. With `focus`, an unfinished command, the window takes the keyboard. Keys
   * that were typed ahead reach it if the command lasts until it is open.
   *
   * `children.writable` reports that the window is open, and `output` on channel 2 why it cannot
   * be. `exited` has the exit code, or 128 plus the signal. The program and all its descendants are
   * killed when it exits, by `process.kill`, and when the window, the tool or the daemon is gone.
   *
   * The window stays after the exit. Fails with limit (6) if 16 of the instance's are left.
   */
  export function open(argv: Array<string>, directory: string, environment: Array<[string, string]>, focus: CallId | null): bigint;
  /** Describes a process from `open`, between `children.writable` and its exit. */
  export function started(process: bigint): OpenedTerminal | null;
  /**
   * Proposes to close the windows of a terminal that this instance has opened, and returns the id
   * for `outcomes.decided`. Fails with not found (3) for any other. The proposal is refused (10)
   * while the user is in the terminal.
   */
  export function close(id: TermId): bigint;
}

/**
 * Reads and sets all selections of a window, and runs editing actions.
 *
 * Only a UI knows the selections other than the primary one, so each function takes an unfinished
 * command of this tool, and applies to the body of the window where it was run. Changes take
 * effect in order, after the proposals made by the end of the current call into the tool, and
 * before the user's next key. They are dropped if that key no longer waits for the command. They
 * fail with not found (3) if no UI ran it.
 *
 * The limits are 4096 selections, and 1024 changes in one command.
 */
declare module "apex:tool/selections@1.6.0" {
  export type BufferId = import("apex:tool/types@1.6.0").BufferId;
  export type CallId = import("apex:tool/types@1.6.0").CallId;
  export type Error = import("apex:tool/types@1.6.0").Error;
  export type Version = import("apex:tool/types@1.6.0").Version;
  /** A selection with a direction. It is a cursor if both ends are equal. */
  export interface Range {
    /** The end that stays in place when the selection is extended. */
    anchor: bigint;
    /** The end with the cursor. */
    head: bigint;
  }
  /** The selections of a window. */
  export interface SelectionList {
    /** The buffer of the window's body. */
    buffer: BufferId;
    /** The version that the positions refer to. */
    version: Version;
    /** The selections in ascending order. There is at least one. */
    ranges: Array<Range>;
    /** The index of the primary selection. */
    primary: number;
  }
  /**
   * Returns the selections as they were when the command was run, or only the primary one if a
   * script ran it. Requires `shard.follow`.
   */
  export function current(call: CallId): SelectionList;
  /**
   * Replaces the selections. They are sorted, merged where they overlap, and moved through any
   * edits after `base`, which cannot be later than the version that the tool sees. Requires
   * `shard.propose`.
   */
  export function select(call: CallId, base: Version, ranges: Array<Range>, primary: number): void;
  /**
   * Runs an action at every selection, by its name in `keys.toml`. Requires `shard.propose`. Only
   * actions that move, select or edit text are allowed. Those that execute, open, save or use the
   * clipboard fail with not granted (1). A command's actions and the proposal before them are one
   * Undo step.
   */
  export function runAction(call: CallId, action: string): void;
}

/**
 * Calls between tools in a session.
 *
 * A service's full name is the providing tool's name, a dot and its own name, such as
 * "syntax.node". Requests and answers are text, by convention JSON.
 */
declare module "apex:tool/services@1.6.0" {
  export type BufferId = import("apex:tool/types@1.6.0").BufferId;
  export type Error = import("apex:tool/types@1.6.0").Error;
  export type RequestId = import("apex:tool/files@1.6.0").RequestId;
  /**
   * Offers a service until the instance ends. Calls arrive in `service-provider.answer`. A name has
   * up to 64 letters, digits, `-` and `_`, and a tool can have 64 services.
   */
  export function provide(name: string): void;
  /**
   * Calls a service by its full name. Requires `service.call` for that name, and `shard.follow` for
   * `buffer`. The answer is the `output` in `responses.finished`. `files.cancel` stops the call.
   *
   * The provider has seen at least the caller's version of the buffer. Besides the provider's own
   * errors, the call fails with:
   *
   * - not granted (1) if the provider may not read the buffer, or has a directory, variable or host
   *   through WASI that the caller lacks;
   * - not found (3) if the provider is not running or lacks the service;
   * - limit (6) after `deadline-ms` (1 to 60,000), beyond 16 unanswered calls, or beyond 1 MiB in a
   *   request or an answer;
   * - failed (11) if the provider stops or crashes before it answers.
   */
  export function call(service: string, buffer: BufferId | null, request: string, deadlineMs: number): RequestId;
  /**
   * Keeps open the call that `service-provider.answer` is handling, and returns an id for `reply`.
   * If `answer` succeeds, its text is ignored, and `service-events.deferred` is called. From then
   * on the tool has its own permissions, so it must itself refuse what the caller should not get.
   * Fails with not found (3) elsewhere.
   */
  export function defer(): bigint;
  /** Answers a deferred call. Fails with not found (3) if the caller no longer waits. */
  export function reply(id: bigint, answer: { tag: "ok"; val: string } | { tag: "err"; val: Error }): void;
}

/**
 * Reads, watches, creates and removes single directories.
 *
 * The permissions, paths and requests are those of `files`. No function here visits subdirectories
 * to read or watch, so its cost does not depend on the size of the project.
 */
declare module "apex:tool/directories@1.6.0" {
  export type Error = import("apex:tool/types@1.6.0").Error;
  export type RequestId = import("apex:tool/files@1.6.0").RequestId;
  /** A name in a directory. */
  export interface DirectoryEntry {
    /** The name, without the directory. */
    name: string;
    /**
     * 1 a regular file, 2 a directory, 3 something else. For a symbolic link it describes the
     * target, and is 0 if that is missing or outside the tool's roots.
     */
    kind: number;
    /** Whether it is a symbolic link. */
    isLink: boolean;
  }
  /** The contents of a directory. */
  export interface Listing {
    /** Up to 20,000 entries in no particular order, without version control metadata. */
    entries: Array<DirectoryEntry>;
    /** Whether the directory has more. */
    truncated: boolean;
  }
  /** Returns the entries of a directory. */
  export function readDirectory(path: string): Listing;
  /**
   * Watches a set of up to 1,024 directories until `files.cancel`. `responses.changed` receives
   * the path of each one in which an entry was created, changed, renamed or deleted. The first batch
   * is empty and means that watching has begun, so read the directories again then.
   */
  export function watchDirectories(paths: Array<string>): RequestId;
  /**
   * Succeeds if the tool may change the files in a directory. Like the functions that do, it asks the
   * user once and fails with pending grant (2) meanwhile. Call it before opening a prompt.
   */
  export function checkWritable(path: string): void;
  /** Creates a directory and its parents. Fails if the path exists. Runs in order with `files.create`. */
  export function createDirectory(path: string): RequestId;
  /**
   * Moves a file, or a directory with its contents, to the user's trash, from where a file manager
   * can restore it. Fails if one of the files has unsaved changes. Their windows stay open.
   */
  export function trash(path: string): RequestId;
  /**
   * Copies a file, or a directory with its contents, and creates missing parents. Modes are kept,
   * and symbolic links inside a directory stay links. Fails, and leaves no part of the copy, if
   * `new-path` exists, or if one of the files is private or has unsaved changes.
   */
  export function copy(path: string, newPath: string): RequestId;
}

/** HTTP requests that do not block the tool. */
declare module "apex:tool/http@1.6.0" {
  export type Error = import("apex:tool/types@1.6.0").Error;
  export type RequestId = import("apex:tool/files@1.6.0").RequestId;
  /** A request. */
  export interface HttpRequest {
    /** A method such as "GET". */
    method: string;
    /** An `http` or `https` URL. */
    url: string;
    /**
     * Up to 100 names and values, and 64 KiB with the URL. apex sets `host`, `content-length` and
     * the headers that control the connection.
     */
    headers: Array<[string, string]>;
    /** The body, of up to 8 MiB. May be empty. */
    body: Uint8Array;
    /** The time for the whole exchange, 1 to 600,000. */
    deadlineMs: number;
  }
  /**
   * Starts a request, whose result arrives in `http-responses.received`. Requires `net.connect` for
   * the URL's host and port. `files.cancel` stops it. A tool can have 16 at once.
   *
   * An invalid request fails with out of range (4), a missed deadline with limit (6), and a
   * connection that fails or breaks with failed (11). Any status code counts as success.
   */
  export function fetch(request: HttpRequest): RequestId;
}

/** Colours for code outside buffers: in a picker's preview and in documentation. */
declare module "apex:tool/highlighting@1.6.0" {
  export type BufferId = import("apex:tool/types@1.6.0").BufferId;
  export type Error = import("apex:tool/types@1.6.0").Error;
  export type Span = import("apex:tool/types@1.6.0").Span;
  /** Code in a popup or in documentation. */
  export interface CodeBlock {
    /** Its code points in the text. */
    at: Span;
    /** A name such as "rust", of up to 64 bytes. Empty for the language of the user's buffer. */
    language: string;
  }
  /**
   * Has the code in a popup coloured. Call it right after `overlays.show-popup`. There can be up
   * to 32 blocks, in order and without overlaps.
   */
  export function markPopup(popup: bigint, code: Array<CodeBlock>): void;
  /**
   * The same for the documentation of a completion that the user has selected. Call it after
   * `overlays.resolve-completion`, with the same request and index.
   */
  export function markDocumentation(request: bigint, index: number, code: Array<CodeBlock>): void;
  /**
   * Subscribes to `highlighter.highlight`. The tool receives the previewed files whose names its
   * `shard.follow` permission covers, but never private ones. Documentation can quote any file, so
   * it requires the scope `buffer:*`.
   */
  export function provideHighlighting(): void;
  /**
   * Looks a language up by its name, an alias or a file extension, in any case. Returns `language`
   * and `language.KEY` as in `project.buffer-settings`, or nothing if apex does not know it. With
   * a buffer, which requires `shard.follow`, the settings of that buffer's project count too.
   */
  export function findLanguage(name: string, buffer: BufferId | null): Array<[string, string]>;
}

/**
 * Shows two texts in the comparison view.
 *
 * To compare many files, list them in a panel, call `follow-rows`, and `show` each row's texts
 * under the same name.
 */
declare module "apex:tool/comparisons@1.6.0" {
  export type BufferId = import("apex:tool/types@1.6.0").BufferId;
  export type CallId = import("apex:tool/types@1.6.0").CallId;
  export type Error = import("apex:tool/types@1.6.0").Error;
  /** What a side shows. */
  export type Content =
    /**
     * A buffer, which the user can edit there. Requires `shard.follow` and `shard.propose`. It
     * needs no window, and the tool may `files.unload` it afterwards.
     */
    | { tag: "buffer"; val: BufferId }
    /** A read-only text of up to 16 MiB. */
    | { tag: "text"; val: string };
  /** One of the two texts. */
  export interface Side {
    /** A short title, such as "HEAD". */
    label: string;
    /** The text. */
    content: Content;
  }
  /** The options of a comparison. Each string has up to 4,096 bytes. */
  export interface Comparison {
    /**
     * Identifies it, as in "/src/+Diff". Its last part must start with `+`. Requires
     * `shard.propose` and `shard.follow` for the name. The `keymaps` scope `output` with this name
     * applies in the read-only sides.
     */
    name: string;
    /** The file that the texts belong to, which selects their language. May be empty. */
    path: string;
    /** The left side. */
    before: Side;
    /** The right side, which has the cursor at first. */
    after: Side;
    /**
     * The line of `after` for the cursor, counted from 1. With 0 the cursor goes to the first
     * change, or stays if the comparison already shows this path.
     */
    line: number;
    /** The name of the tool's panel whose rows the user steps through from here. May be empty. */
    panel: string;
    /** Up to 8 of the tool's commands, which are shown with their keys and can be clicked. */
    commands: Array<string>;
  }
  /** The selection in a comparison. */
  export interface Place {
    /** The comparison's `name`. */
    name: string;
    /** Its `path`. */
    path: string;
    /** Whether the selection is in the side `before`. */
    isBefore: boolean;
    /** The first line that it touches, counted from 0. */
    firstLine: bigint;
    /** The number of lines that it touches, or 0 if it is only a cursor. */
    lineCount: bigint;
  }
  /** A run of lines, counted from 0. */
  export interface Lines {
    /** The first line. */
    start: bigint;
    /** The line after the last. */
    end: bigint;
  }
  /** Lines that differ. */
  export interface Change {
    /** The lines that were removed. */
    before: Lines;
    /** The lines in their place. */
    after: Lines;
  }
  /** Returns the changes that the view shows for two texts of up to 16 MiB each, in order. */
  export function changes(before: string, after: string): Array<Change>;
  /**
   * Opens a comparison in the UI that ran the unfinished command `call`, in place of one with the
   * same name. With `focus` it takes the keyboard. Later keys wait for it. A tool can have 8, and
   * 16 calls of `show`, `update` and `close` that have yet to take effect.
   */
  export function show(call: CallId, options: Comparison, focus: boolean): void;
  /** Replaces the sides of an open comparison. Fails with not found (3) if it has been closed. */
  export function update(options: Comparison): void;
  /** Closes a comparison, if it is open. No buffer loses unsaved changes. */
  export function close(name: string): void;
  /**
   * Returns where an unfinished command was run, if that was in one of this tool's comparisons
   * and neither side has been given another text since.
   */
  export function placeOf(call: CallId): Place | null;
  /**
   * Has one of this tool's command lines run whenever the user moves to another row of its panel,
   * which need not be open yet. Rows that the user passes quickly can be skipped. An empty command
   * line stops that.
   */
  export function followRows(panel: string, command: string): void;
}

/**
 * The earlier versions of files that the daemon keeps.
 *
 * Paths and requests are as in `files`, but the permissions are `history.write` and
 * `history.read`, with the scopes of `dir.read`. A request finishes with unsupported (7) if history
 * is switched off, and with refused (10) for a file that gets no versions.
 */
declare module "apex:tool/history@1.6.0" {
  export type Error = import("apex:tool/types@1.6.0").Error;
  export type RequestId = import("apex:tool/files@1.6.0").RequestId;
  /** The time between two snapshots. */
  export interface Interval {
    /** The snapshots' directory. */
    directory: string;
    /** The name of the earlier one. */
    first: string;
    /** The name of the later one. */
    last: string;
  }
  /**
   * Stores the file as it is on disk, and its buffer if that has unsaved changes. Finishes once
   * they would survive a power loss, or with not found (3) if there is neither. `reason` has up to
   * 64 bytes, such as "before discard". Requires `history.write`.
   */
  export function store(path: string, reason: string): RequestId;
  /** The same for contents of the file that exist elsewhere, such as in git's index. */
  export function storeContents(path: string, reason: string, contents: Uint8Array): RequestId;
  /**
   * Names the present moment in the project that contains a directory, in up to 64 bytes.
   * Requires `history.write`.
   */
  export function mark(directory: string, name: string): RequestId;
  /** Lists a file's versions, for `answers.versions`. Requires `history.read`. */
  export function versions(path: string): RequestId;
  /** Reads one of them into the response's `output`. Requires `history.read`. */
  export function read(path: string, id: bigint): RequestId;
  /**
   * Stores a directory's files that are not ignored, with their permissions and unsaved buffers,
   * under a mark. Finishes once they would survive a power loss. `answers.snapshot` returns the
   * result. Requires `history.write` and `history.read`.
   *
   * A directory can have 200,000 entries. At most 8 requests of this and the following functions
   * can be unfinished, and they run in any order.
   */
  export function snapshot(directory: string, name: string): RequestId;
  /** Lists the names of a directory's snapshots for `answers.snapshots`. Requires `history.read`. */
  export function snapshots(directory: string): RequestId;
  /**
   * Lists the files that agents or other programs changed in an interval, for `answers.changes`.
   * Requires `history.read`.
   */
  export function changes(during: Interval): RequestId;
  /**
   * Reads one of those files without and with that change, for `answers.changed-texts`. The texts
   * can have 4 MiB together. Requires `history.read`.
   */
  export function changedTexts(during: Interval, path: string): RequestId;
  /**
   * Takes back that change, on disk or in a modified buffer, after storing both. The user's edits
   * and later changes stay. If they are in the way, it finishes with conflict (8) and changes
   * nothing, unless `force` is set. Requires `history.read`, `dir.write`, and `shard.propose` for
   * the file.
   */
  export function revert(during: Interval, path: string, force: boolean): RequestId;
}

/** Short texts in the status row. */
declare module "apex:tool/status@1.6.0" {
  export type Error = import("apex:tool/types@1.6.0").Error;
  /**
   * Shows a text while the user works in an absolute directory or below it. Of one tool's segments
   * only that with the nearest directory is shown, cut to 48 characters. A click runs `command`,
   * which is empty or one of the tool's command lines, and so does the list of buttons. Empty text
   * removes the segment, and so does the end of the instance. Requires `notify`. A tool can have 64.
   */
  export function setSegment(directory: string, text: string, command: string): void;
}

/** Asks for passwords. Neither questions nor answers are journaled or logged. */
declare module "apex:tool/prompts@1.6.0" {
  export type CallId = import("apex:tool/types@1.6.0").CallId;
  export type Error = import("apex:tool/types@1.6.0").Error;
  export type OverlayId = import("apex:tool/overlays@1.6.0").OverlayId;
  /**
   * Like `overlays.prompt`, but the answer is not displayed, and stays out of macros, registers
   * and the history of prompts.
   */
  export function askSecret(call: CallId, title: string): OverlayId;
  /**
   * Lets a program ask the user who ran the unfinished command `call`, through `GIT_ASKPASS` and
   * `SSH_ASKPASS`, and use that user's ssh agent. Call it right after `process.start`. The tool
   * sees neither questions nor answers. A question fails if the user cancels it, if a script ran
   * the command, or once the command has finished. Requires `process.authenticate`.
   *
   * The command continues in the background, so keys no longer wait for it. `process.kill` sends
   * the program SIGTERM first, and its descendants outlive an exit of its own.
   */
  export function authenticate(process: bigint, call: CallId): void;
}

/**
 * HTTP responses and connections whose bytes arrive piece by piece.
 *
 * A stream behaves like a program: `process.write`, `close-stdin` and `kill` take its id, and
 * `children` receives its events. The first `writable` means that it is open. Its bytes arrive on
 * channel 1. `exited` has code 0 at its end, and -1 after `kill`. After a failure it has the code
 * of the error, whose message has arrived on channel 2.
 *
 * A tool can have 32 streams and terminals at once.
 */
declare module "apex:tool/streams@1.6.0" {
  export type Error = import("apex:tool/types@1.6.0").Error;
  export type HttpRequest = import("apex:tool/http@1.6.0").HttpRequest;
  /** The start of a response. */
  export interface ResponseHead {
    /** The status code. Redirects are not followed. */
    status: number;
    /** Lower-case names, and values. */
    headers: Array<[string, string]>;
  }
  /**
   * Like `http.fetch`, for a body of any length. `deadline-ms` limits the wait for the head and
   * for each piece, including the time for which the stream is paused.
   */
  export function fetch(request: HttpRequest): bigint;
  /** Returns the head of a response whose stream is open. */
  export function head(id: bigint): ResponseHead | null;
  /**
   * Opens a TCP connection to a loopback port on which one of the tool's programs or terminals, or
   * a descendant, listens. Requires `process.connect`.
   *
   * The stream fails with not granted (1) if any other process listens there, with not found (3)
   * if the program exits first, and with limit (6) if nothing listens within `deadline-ms` (1 to
   * 60,000).
   */
  export function connect(process: bigint, port: number, deadlineMs: number): bigint;
  /**
   * Stops or resumes reading from a stream or a program, so that the sender has to wait. The
   * pieces that apex has already read still arrive, as does the last output before an exit.
   */
  export function pause(id: bigint, paused: boolean): void;
}

/**
 * Values such as API keys, which only this tool can read.
 *
 * They are saved like those of `storage`, but encrypted, so a permission for their directory does
 * not reveal them. apex masks them in the tool's log, notices and errors. No permission is
 * required, but every function fails with not granted (1) during `service-provider.answer`.
 *
 * A tool can have 64 secrets. A name has 1 to 256 bytes, and a value up to 16 KiB.
 */
declare module "apex:tool/secrets@1.6.0" {
  export type Error = import("apex:tool/types@1.6.0").Error;
  /** Returns a secret, or none if there is none of this name. */
  export function load(name: string): string | null;
  /** Sets a secret, or removes it. `prompts.ask-secret` gets one from the user. */
  export function store(name: string, value: string | null): void;
  /** Returns the names of the secrets, in order. */
  export function names(): Array<string>;
}

/** The errors and warnings that tools have reported. */
declare module "apex:tool/diagnostics@1.6.0" {
  export type BufferId = import("apex:tool/types@1.6.0").BufferId;
  export type Error = import("apex:tool/types@1.6.0").Error;
  export type RequestId = import("apex:tool/files@1.6.0").RequestId;
  /**
   * Requests the diagnostics of a buffer, or of all that the permission `diagnostics.read` covers.
   * A tool can have 16 such requests at once.
   *
   * `answers.diagnostics` returns them. Beyond 4 MiB the request fails with limit (6).
   */
  export function read(buffer: BufferId | null): RequestId;
  /**
   * From now on, `diagnostic-events.diagnostics-changed` is called after a tool has changed any.
   * Requires `diagnostics.read`.
   */
  export function watch(): void;
}

/** The environment and the time zone of the daemon. */
declare module "apex:tool/machine@1.6.0" {
  export type Error = import("apex:tool/types@1.6.0").Error;
  /** Returns an environment variable, or none if it is not set. Requires `env` for its name. */
  export function variable(name: string): string | null;
  /**
   * Returns how many seconds local time is ahead of UTC, at a number of minutes since 1970. In a
   * replay it is 0.
   */
  export function utcOffset(minutes: number): number;
}

/**
 * Side windows with a transcript that only the tool can change, above a field in which the user
 * writes messages.
 *
 * A console requires `shard.propose` and `shard.follow` for its name. It is the session's, so
 * it outlives the tool and the daemon, and a new instance can go on appending to it.
 *
 * Each message reaches `console-events.message-sent` once and in order. Messages wait in the field
 * while the tool is not running. apex does not copy them to the transcript. If the daemon is killed
 * before it has stored a delivery, that message arrives again.
 *
 * A tool can have 16 consoles. One exported call may make 4,096 calls to this interface and pass
 * 4 MiB; more fail with limit (6). All functions but `show` fail with not found (3) unless the
 * console exists.
 */
declare module "apex:tool/consoles@1.6.0" {
  export type CallId = import("apex:tool/types@1.6.0").CallId;
  export type Error = import("apex:tool/types@1.6.0").Error;
  export type Segment = import("apex:tool/panels@1.6.0").Segment;
  /** The options of a console. */
  export interface Console {
    /** The transcript's name, such as "/src/+chat". Its last part must start with `+`. */
    name: string;
    /** 0 left, 1 right, 2 bottom. */
    side: number;
    /** The initial width in cells at a side, or height in rows at the bottom. 0 lets apex choose. */
    size: number;
  }
  /**
   * Creates a console, or shows it again. With `focus`, an unfinished command, its field takes the
   * keyboard. Fails with refused (10) if any other window has the name.
   */
  export function show(options: Console, focus: CallId | null): void;
  /**
   * Adds text to the transcript. Line feeds and tabs keep their meaning, and other control
   * characters are displayed. Beyond 500,000 characters the oldest lines are dropped. The last
   * 1,024 segments that have a style are shown in it.
   */
  export function append(name: string, text: Array<Segment>): void;
  /** Empties the transcript. */
  export function clear(name: string): void;
  /** Sets the line between the transcript and the field, which is cut to 200 characters. */
  export function setStatus(name: string, text: string): void;
  /**
   * Hides a console until the next `show`. It stays visible while its field has text, and in a UI
   * that has the keyboard in it, so messages can still arrive.
   */
  export function close(name: string): void;
  /** Returns whether the tool has this console, even a hidden one. The user can delete it. */
  export function exists(name: string): boolean;
}

/**
 * Asks the user to choose, at any time.
 *
 * Every UI announces the question in its status row, including a UI that attaches later. It takes the
 * keyboard only when the user opens it, and no choice is selected then, so typing cannot answer.
 *
 * The first answer reaches `question-events.answered`. Questions end with the instance, and are
 * not journaled.
 */
declare module "apex:tool/questions@1.6.0" {
  export type CallId = import("apex:tool/types@1.6.0").CallId;
  export type Error = import("apex:tool/types@1.6.0").Error;
  export type OverlayId = import("apex:tool/overlays@1.6.0").OverlayId;
  /** A question. Its texts are shown whole. Control characters are displayed, never interpreted. */
  export interface Question {
    /** 1 to 1,024 bytes. */
    title: string;
    /** Any number of lines, in at most 64 KiB. */
    detail: string;
    /** 1 to 16 answers, each of 1 to 256 bytes. */
    choices: Array<string>;
  }
  /** Asks a question, and returns its id. Requires `notify`. A tool can have 16 open questions. */
  export function ask(question: Question): bigint;
  /** Withdraws one of this tool's questions, if it is open. No event follows. */
  export function withdraw(id: bigint): void;
  /**
   * Offers the next steps of a command, in the UI that ran it. Unlike `ask`, it opens at once,
   * needs no permission, and ends like a picker: with `overlay-events.picked` and the index of a
   * choice, or with `cancelled`. Keys that were typed ahead cannot answer. apex adds "Cancel".
   */
  export function offer(call: CallId, question: Question): OverlayId;
}

/**
 * Vim keys, keys for every window, reading any key, passing a key on, and motions.
 *
 * Like `keymaps`, none of this applies in tags, prompts, others' terminals, hidden input,
 * private buffers, or buffers that the tool may not read.
 *
 * The functions that take a command fail with not found (3)
 * if it has finished or no UI ran it, and with unsupported (7) if its UI is too old. They count
 * towards the 1024 changes that `selections` allows in one command.
 *
 * When a UI leaves a mode of `keymaps` or loses its connection, `input-events.mode-ended` is
 * called.
 */
declare module "apex:tool/input@1.6.0" {
  export type CallId = import("apex:tool/types@1.6.0").CallId;
  export type Error = import("apex:tool/types@1.6.0").Error;
  export type Span = import("apex:tool/types@1.6.0").Span;
  export type Version = import("apex:tool/types@1.6.0").Version;
  export type Binding = import("apex:tool/keymaps@1.6.0").Binding;
  /**
   * Replaces the keymap of a context. It applies in the buffers that `keys.bind` and
   * `shard.follow` cover. The rules, limits and errors are those of `keymaps.bind`.
   *
   * Context 0 is everywhere: with or without vim keys, and also in the tool's panels. It cannot
   * bind a character, and only it can bind F9. The others are vim's modes: 1 Normal, 2 Visual,
   * 3 after an operator, and 4 Insert. In 1 and 2, a sequence that starts with Space also starts
   * with the user's leader. In 4, a sequence cannot start with a character.
   */
  export function bind(context: number, bindings: Array<Binding>): void;
  /**
   * Waits for the next key in the UI that ran a command. The UI shows the tool's name and `mode`,
   * which has up to 32 letters, digits or `-`. Requires `keys.bind` and `shard.follow` for the
   * command's buffer. Fails with conflict (8) if the command already waits for a key.
   *
   * Unless the command finishes first, `input-events.key-read` is called once. Later keys wait
   * until the command reads again or finishes.
   */
  export function readKey(call: CallId, mode: string): void;
  /**
   * Declines the keys whose binding ran a command, or else the last key that it read. When the
   * command finishes, they get the meaning that they would have without this tool.
   */
  export function passKey(call: CallId): void;
  /**
   * Lets later keys go ahead of a command that may take long. It stays unfinished, so its jump
   * still counts as an answer, which the UI takes only if the user has not typed since.
   */
  export function releaseKeys(call: CallId): void;
  /**
   * Moves the cursor to the start of `target`, for a command whose manifest entry has
   * `effect = "motion"`. With vim keys, this extends a selection or completes an operator. The
   * target is moved through any edits after `base`, and the UI refuses it if they changed its
   * text. Requires `keys.bind` and `shard.follow` for the command's buffer.
   *
   * An operator takes the text between the cursor and the target. With `reach` 0, that excludes
   * the character at the later of the two. 1 includes it, and 2 takes the whole lines.
   */
  export function moveTo(call: CallId, base: Version, target: Span, reach: number): void;
}

/**
 * A project's operations, which the user can compare and take back.
 *
 * An operation is the time between two snapshots of a directory. Permissions, requests and errors
 * are as in `history`, and paths are relative to the directory. Requests run in order.
 */
declare module "apex:tool/timeline@1.6.0" {
  export type Error = import("apex:tool/types@1.6.0").Error;
  export type RequestId = import("apex:tool/files@1.6.0").RequestId;
  /** An operation that is about to start. */
  export interface Plan {
    /** The root of the project. */
    directory: string;
    /** A line for the user, such as "rename foo to bar". */
    summary: string;
    /** The files and directories that it may destroy. They are stored even if they are ignored. */
    paths: Array<string>;
    /** Whether it changes nothing but those. Then it does not wait long for a first snapshot. */
    confined: boolean;
    /**
     * A mark for the first snapshot, or "". With "-end", it also marks the second. Such snapshots
     * hold the files that git has too. Requires `history.read`.
     */
    mark: string;
    /** Whether it has been going on since the last snapshot, which then becomes its first. */
    started: boolean;
    /**
     * If it changes more than files, the tool's command line that takes it back, or else "". apex
     * runs that with the operation's id, a word and the directory. The word is "alone", "force"
     * to overwrite later changes, or "since" for all operations from that one on.
     */
    command: string;
    /** Up to 4 MiB that the command needs. */
    note: string;
  }
  /** The time in which changes were made. */
  export type Period =
    /** During these operations, as one. */
    | { tag: "operations"; val: Array<bigint> }
    /** From the start of an operation until now. */
    | { tag: "since"; val: bigint }
    /** Between two marks. */
    | { tag: "marks"; val: [string, string] };
  /** The changes to take back. */
  export interface Reversal {
    /** When they were made. */
    period: Period;
    /** Files and directories, or else everything. */
    paths: Array<string>;
    /**
     * If later changes are in the way, 0 finishes with conflict (8) and changes nothing, 1 skips
     * those files, and 2 overwrites them.
     */
    onConflict: number;
    /** Whether only to look for such conflicts. */
    trial: boolean;
    /** The directory, summary, mark, command and note of the operation that this becomes. */
    plan: Plan;
  }
  /**
   * Takes the first snapshot, and finishes once that would survive a power loss.
   * `answers.snapshot` returns the result. Its skipped files cannot be had back: some of the
   * plan's paths, or with a mark any files that are not ignored. The tool's `files` requests
   * become part of the operation. Requires `history.write`.
   *
   * A tool can have 16 running operations. If it stops, the next snapshot ends them.
   */
  export function begin(plan: Plan): RequestId;
  /**
   * Takes the second snapshot for a `begin` that has finished. The note replaces the plan's, and
   * so does a summary that is not empty. An operation without changes, note and mark is dropped.
   */
  export function end(begun: RequestId, summary: string, note: string): RequestId;
  /** Drops an operation that has changed nothing. */
  export function cancel(begun: RequestId): RequestId;
  /** Adds an operation that has changed no file, and so needs no snapshot. Requires `history.write`. */
  export function add(plan: Plan): RequestId;
  /** Lists the operations, for `answers.operations`. Requires `history.read`. */
  export function operations(directory: string): RequestId;
  /** Reads the note of one of the tool's own operations. Requires `history.read`. */
  export function note(directory: string, id: bigint): RequestId;
  /**
   * Takes back changes, as `history.revert` does for one file, and follows moves.
   * `answers.taken-back` returns the new operation. Another tool's operation that has a command is
   * refused (10), and changes that may be someone else's are a conflict (8) unless they are
   * overwritten. Requires `history.read`, `history.write`, `dir.write`, and `shard.propose` for
   * all the files.
   */
  export function takeBack(reversal: Reversal): RequestId;
}

/** Ways for a tool to cost less. They need no permission. */
declare module "apex:tool/resources@1.6.0" {
  export type BufferId = import("apex:tool/types@1.6.0").BufferId;
  /**
   * Stops or resumes the `edited` and `selected` events of a buffer, from the next call on.
   *
   * Skipped events are never delivered, so read the text again after resuming.
   */
  export function skipEdits(buffer: BufferId, isSkipped: boolean): void;
  /**
   * Returns the memory that holds `block` to the system. The block stays allocated, and its
   * contents become arbitrary.
   *
   * Linear memory never shrinks. A tool whose memory has grown much therefore gets
   * `resource-events.memory-requested` when it has been idle for a few seconds. It can then
   * allocate its free memory, pass that here and free it again, as the Rust SDK does.
   */
  export function releaseMemory(block: Uint8Array): void;
}

/**
 * The results of requests to `diagnostics`, `history` and `timeline`.
 *
 * Call the request's function here while `responses.finished` reports its success. At any
 * other time, or for a request of another kind, it fails with not found (3).
 */
declare module "apex:tool/answers@1.6.0" {
  export type BufferId = import("apex:tool/types@1.6.0").BufferId;
  export type Error = import("apex:tool/types@1.6.0").Error;
  export type Span = import("apex:tool/types@1.6.0").Span;
  export type Version = import("apex:tool/types@1.6.0").Version;
  export type RequestId = import("apex:tool/files@1.6.0").RequestId;
  /** The importance of a diagnostic. */
  export type Severity =
    /** A suggestion. */
    | "hint"
    /** A remark. */
    | "information"
    /** A probable mistake. */
    | "warning"
    /** A mistake. */
    | "error";
  /** An error or warning that a tool has reported. */
  export interface Diagnostic {
    /** The buffer. */
    buffer: BufferId;
    /** The buffer's name. */
    name: string;
    /** The version that the positions refer to. */
    version: Version;
    /** The text that it is about. */
    at: Span;
    /** The line of its start, counted from 1. */
    line: bigint;
    /** The column of its start, counted from 1. */
    column: bigint;
    /** Its importance. */
    severity: Severity;
    /** The message for the user. */
    message: string;
    /** The tool that has reported it. */
    tool: string;
  }
  /** The relation of a stored version to its file. */
  export interface VersionState {
    /** The file on disk had these contents. */
    saved?: boolean;
    /** The file was deleted at this point. The contents are the last that it had. */
    deleted?: boolean;
    /** The file's open buffer has these contents now. */
    current?: boolean;
  }
  /** A stored version of a file. */
  export interface FileVersion {
    /** The id for `history.read`. A later version has a higher one. */
    id: bigint;
    /** Its time, in milliseconds since 1970 in UTC. */
    timeMs: bigint;
    /** The same in the daemon's time zone, such as "2026-03-01 14:30:05". */
    time: string;
    /** The maker of the text, for display: "user", "agent NAME", "tool NAME" or "disk". */
    author: string;
    /** The reason for storing it, such as "saved". */
    reason: string;
    /** The lines added since the previous version. */
    added: bigint;
    /** The lines removed since then. */
    removed: bigint;
    /** The size of the contents. */
    bytes: bigint;
    /** The start of their BLAKE3 hash, in 32 hexadecimal digits. */
    hash: string;
    /** Its relation to the file. */
    state: VersionState;
  }
  /** A file that a snapshot lacks. */
  export interface SkippedFile {
    /** Its relative path. */
    path: string;
    /** The reason, for the user. */
    reason: string;
  }
  /** A snapshot that has been taken. */
  export interface SnapshotSummary {
    /** The id of its operation. */
    id: bigint;
    /** The number of files in it. */
    storedCount: bigint;
    /** The number of files that it lacks. */
    skippedCount: bigint;
    /** The first 1,000 of those. */
    skipped: Array<SkippedFile>;
  }
  /** The kind of a change to a file. */
  export type FileStatus =
    /** It did not exist before. */
    | "new"
    /** It exists before and after. */
    | "changed"
    /** It does not exist after. */
    | "deleted";
  /** A file that differs between two snapshots. */
  export interface ChangedFile {
    /** Its relative path. */
    path: string;
    /** The kind of change. */
    status: FileStatus;
    /** Whether the file no longer has the change. */
    reverted: boolean;
    /** The reason, if the change can be neither shown nor taken back. */
    problem: string | null;
  }
  /** The two texts of a changed file. */
  export interface Texts {
    /** Without the change. */
    before: string;
    /** With it. */
    after: string;
  }
  /** The kind of an operation. */
  export type OperationKind =
    /** A step that apex or a tool has recorded. */
    | "change"
    /** A named moment. */
    | "mark"
    /** The changes between two other operations. */
    | "other"
    /** The taking back of earlier changes. */
    | "undo";
  /** The present state of an operation. */
  export interface OperationState {
    /** It has not ended. */
    running?: boolean;
    /** A later operation has taken it back. */
    undone?: boolean;
  }
  /** A file that was not taken back. */
  export interface Remark {
    /** Its relative path. */
    path: string;
    /** The reason, for the user. */
    reason: string;
    /** Whether later changes are in the way. */
    conflict: boolean;
  }
  /** A row of the timeline. */
  export interface Operation {
    /** Its id. A later operation has a higher one. */
    id: bigint;
    /** Its time, in milliseconds since 1970 in UTC. */
    timeMs: bigint;
    /** The same in the daemon's time zone. */
    time: string;
    /** Its author, for display. */
    author: string;
    /** A line for the user. */
    summary: string;
    /** Its kind. */
    kind: OperationKind;
    /** Its present state. */
    state: OperationState;
    /** The number of files that it has changed, without ignored ones. */
    fileCount: bigint;
    /** The operations that it has taken back. */
    undoes: Array<bigint>;
    /** The tool's command that takes it back, if it has changed more than files. */
    command: string | null;
    /** The files that it could not bring back. */
    problems: Array<Remark>;
    /** The files that it has left in place on purpose. */
    kept: Array<Remark>;
  }
  /** The result of `diagnostics.read`, ordered by name and position. */
  export function diagnostics(request: RequestId): Array<Diagnostic>;
  /** The result of `history.versions`. */
  export function versions(request: RequestId): Array<FileVersion>;
  /** The result of `history.snapshot` or `timeline.begin`. */
  export function snapshot(request: RequestId): SnapshotSummary;
  /** The result of `history.snapshots`: their names, newest first. */
  export function snapshots(request: RequestId): Array<string>;
  /** The result of `history.changes`. */
  export function changes(request: RequestId): Array<ChangedFile>;
  /** The result of `history.changed-texts`. */
  export function changedTexts(request: RequestId): Texts;
  /** The result of `timeline.operations`, newest first. */
  export function operations(request: RequestId): Array<Operation>;
  /** The result of `timeline.take-back`. It is none after a trial, or if nothing was to be done. */
  export function takenBack(request: RequestId): Operation | null;
}

/**
 * Information about the text under the mouse pointer, such as its type.
 *
 * The UI shows the answers of all tools in one popup, below the diagnostics there. It needs no
 * request for those. No key waits for an answer, and any key closes the popup.
 */
declare module "apex:tool/hovers@1.6.0" {
  export type Error = import("apex:tool/types@1.6.0").Error;
  export type Span = import("apex:tool/types@1.6.0").Span;
  export type CodeBlock = import("apex:tool/highlighting@1.6.0").CodeBlock;
  /** Subscribes to `hover-events` for the files that the tool may follow. */
  export function provide(): void;
  /**
   * Answers a request, during its event or later. A tool with nothing to say does not answer.
   *
   * The popup stays while the pointer is in `at`, which refers to the request's version. If that
   * does not contain the requested position, the word there is used. `text` is plain text, which
   * is truncated to 16 KiB, and `code` is as in `highlighting.mark-popup`. Only the last request of
   * each UI can be answered; older ones fail with stale (5).
   */
  export function answer(request: bigint, at: Span, text: string, code: Array<CodeBlock>): void;
}

/** Startup and shutdown. Every tool must export this interface; all other exports are optional. */
declare module "apex:tool/lifecycle@1.6.0" {
  export type Error = import("apex:tool/types@1.6.0").Error;
  /** The events that a tool subscribes to. */
  export interface Interest {
    /**
     * The shards to follow: "meta", "layout", "buffer:GLOB" or "term:GLOB". A glob must match the
     * whole name. `*` matches any sequence of characters, including `/`, and `?` matches one
     * character.
     */
    follow: Array<string>;
    /**
     * If true, the tool also receives the entries from before it started, as far back as apex
     * retains them. If false, it receives a `reset` for each shard and then only new entries.
     */
    history: boolean;
  }
  export interface Exports {
    /**
     * Called first in every instance, including after each restart. `settings` holds the keys and
     * values of this tool's settings (`tool.NAME.…`). Returning an error detaches the tool until its
     * file or its grant changes.
     */
    start(settings: Array<[string, string]>): Interest;
    /** Called last, if time allows. Do not rely on it being called. */
    stop(): void;
  }
}

/** Receives the events of the shards that the tool follows. */
declare module "apex:tool/follower@1.6.0" {
  export type Entry = import("apex:tool/types@1.6.0").Entry;
  export type Error = import("apex:tool/types@1.6.0").Error;
  export interface Exports {
    /**
     * Handles a non-empty batch of entries, in session order. For a tool that exports an interface
     * of `events.wit`, it can be a part of a batch. Once the call returns, the entries count as
     * handled, whatever the result: an error is shown to the user and the batch is not retried. If
     * the call traps, the next instance receives the batch again.
     */
    apply(batch: Array<Entry>): void;
  }
}

/** Receives the results of proposals. Without this export, a tool does not learn of a refusal. */
declare module "apex:tool/outcomes@1.6.0" {
  export type ProposalId = import("apex:tool/types@1.6.0").ProposalId;
  export type Version = import("apex:tool/types@1.6.0").Version;
  export type BufferId = import("apex:tool/types@1.6.0").BufferId;
  export type WindowId = import("apex:tool/types@1.6.0").WindowId;
  export type Error = import("apex:tool/types@1.6.0").Error;
  /** The result of one applied change. */
  export interface Landed {
    /** The buffer that was changed, opened or saved, or 0 if there is none. */
    buffer: BufferId;
    /** The buffer's version after the change. */
    version: Version;
    /** The window that was created or used, or 0 if there is none. */
    window: WindowId;
  }
  export interface Exports {
    /**
     * Called when a proposal has been accepted or refused as a whole. An accepted proposal has one
     * item per change, in order. If the edits were applied but a later change failed, `outcome` is
     * an error whose message names that change, and the edits remain.
     *
     * `put`, `get-if-clean`, `open` and `look` only start at this point, so their items do not say
     * whether they succeeded. A successful write produces a `saved` event. Failures are shown to the
     * user in +Errors.
     */
    decided(id: ProposalId, outcome: { tag: "ok"; val: Array<Landed> } | { tag: "err"; val: Error }): void;
  }
}

/** Provides commands: words that the user executes with the middle mouse button (B2). */
declare module "apex:tool/commands@1.6.0" {
  export type Executed = import("apex:tool/types@1.6.0").Executed;
  export type Error = import("apex:tool/types@1.6.0").Error;
  /** A command that the tool provides. */
  export interface Command {
    /** The word to execute. Start it with a capital letter to distinguish it from program names. */
    name: string;
    /** A one-line description. */
    summary: string;
  }
  export interface Exports {
    /** Returns the tool's commands. Called once, after `lifecycle.start`. */
    listCommands(): Array<Command>;
    /**
     * Runs a command. Return true if it has finished, or false if it is still running and you will
     * call `desk.done` later. An error appears in the +Errors window for the place where the command
     * was executed.
     */
    run(name: string, call: Executed): boolean;
  }
}

/**
 * Receives text that the user looks up (B3) or executes (B2). Register for it with `desk.add-rule`
 * or `desk.take-commands`.
 */
declare module "apex:tool/plumber@1.6.0" {
  export type Executed = import("apex:tool/types@1.6.0").Executed;
  export type Error = import("apex:tool/types@1.6.0").Error;
  export interface Exports {
    /**
     * Handles text sent to `port`. Return true if the tool handled it, or false to pass it on to the
     * next rule or the default action.
     */
    plumb(port: string, message: Executed): boolean;
  }
}

/** Receives the timers set with `timers.set`. */
declare module "apex:tool/alarms@1.6.0" {
  export interface Exports {
    /** Called when the timer with this tag expires. */
    fired(tag: bigint): void;
  }
}

/** Receives events from the processes started with `process.start`. */
declare module "apex:tool/children@1.6.0" {
  export interface Exports {
    /**
     * Called when the process writes output. Channel 1 is standard output; channel 2 is standard
     * error.
     */
    output(process: bigint, channel: number, bytes: Uint8Array): void;
    /** Called when the process's standard input can accept more bytes. */
    writable(process: bigint): void;
    /**
     * Called when the process has exited and anything it left running has been killed. This is its
     * last event. `code` is the exit code, 127 if it could not be started, or -1 if a signal killed
     * it. `signal` is the number of that signal, or 0.
     */
    exited(process: bigint, code: number, signal: number): void;
  }
}

/**
 * Transfers a tool's state to a new instance when its file is replaced, its memory is nearly full
 * or it moves elsewhere. A tool that does not export this interface restarts without its state.
 */
declare module "apex:tool/transfer@1.6.0" {
  export interface Exports {
    /**
     * Returns the state to transfer, at most 1 MiB. Called just before `lifecycle.stop`, with the
     * same short time limit.
     */
    suspend(): Uint8Array;
    /**
     * Restores the state in the new instance, after `lifecycle.start`. The bytes may come from an
     * older build of the tool, so discard state that you cannot parse instead of trapping.
     */
    resume(state: Uint8Array): void;
  }
}

/** Receives the results of requests made through `files` and `editor`. */
declare module "apex:tool/responses@1.6.0" {
  export type BufferId = import("apex:tool/types@1.6.0").BufferId;
  export type Error = import("apex:tool/types@1.6.0").Error;
  export type Span = import("apex:tool/types@1.6.0").Span;
  /** A line that matches a search. */
  export interface LineMatch {
    /** The file, relative to the searched directory. */
    path: string;
    /** The zero-based line. */
    line: bigint;
    /** The first match, in code points from the start of the line. */
    at: Span;
    /** The line without its ending or a byte order mark. */
    text: string;
    /** Whether `text` differs from the line, which has more than 1,024 bytes or invalid UTF-8. */
    partial: boolean;
  }
  /** A change under a watched directory. */
  export interface FileChange {
    /** The absolute path of the file. */
    path: string;
    /** 1 created, 2 changed, 3 deleted. */
    kind: number;
  }
  /** The result of a successful request. */
  export interface Response {
    /** The buffer of `files.load`, otherwise 0. */
    buffer: BufferId;
    /**
     * The output of `editor.execute`. For a list or search, the first unreadable path and why. A
     * result that `answers` returns is also here as JSON, which the JavaScript SDK reads.
     */
    output: string;
    /** Whether a list or search stopped at its limit. */
    truncated: boolean;
  }
  export interface Exports {
    /** Receives some paths from `files.list-files`, relative to its directory. */
    listed(request: bigint, paths: Array<string>): void;
    /** Receives some lines from `files.search`. The lines of one file arrive in order. */
    matched(request: bigint, matches: Array<LineMatch>): void;
    /** Receives changes from `files.watch`. */
    changed(request: bigint, changes: Array<FileChange>): void;
    /** Called last for every request that was not cancelled. */
    finished(request: bigint, outcome: { tag: "ok"; val: Response } | { tag: "err"; val: Error }): void;
    /** Called when a lease has expired, was released or was taken by another client. */
    leaseEnded(buffer: BufferId): void;
  }
}

/** Edits a buffer before it is saved. Register with `editor.hook-put`. */
declare module "apex:tool/save-hook@1.6.0" {
  export type BufferId = import("apex:tool/types@1.6.0").BufferId;
  export interface Exports {
    /**
     * Called before the buffer's current version is written. Edits that the tool proposes become
     * part of the same write. Return true when done, or false and call `editor.continue-put` later.
     *
     * The Put stops waiting at the deadline, when another client edits or closes the buffer, when its
     * leader changes, and when the user runs a shell command. To have a late edit saved too, add
     * `put` to its proposal: that causes no second write while the Put is still waiting.
     */
    beforePut(put: bigint, buffer: BufferId): boolean;
  }
}

/** Receives the user's input to overlays. */
declare module "apex:tool/overlay-events@1.6.0" {
  export type WindowId = import("apex:tool/types@1.6.0").WindowId;
  export type BufferId = import("apex:tool/types@1.6.0").BufferId;
  export type Version = import("apex:tool/types@1.6.0").Version;
  /** The result of a picker. */
  export interface Choice {
    /** The generation of the items that the user saw. */
    generation: bigint;
    /** The selected item, counted from 0 within its generation. None only for the alternate action. */
    index: number | null;
    /** The query. */
    query: string;
    /** Whether the user ran the alternate action, which opens no location. */
    alternate: boolean;
  }
  /** A request for completions. It arrives after the edits up to `version`, and possibly later ones. */
  export interface CompletionRequest {
    /** The id for `overlays.complete`. */
    id: bigint;
    /** The window. */
    window: WindowId;
    /** The buffer of its body. */
    buffer: BufferId;
    /** The version that `position` refers to. */
    version: Version;
    /** The cursor. */
    position: bigint;
    /**
     * The character just typed: part of a word, or punctuation. Empty if the user pressed the
     * completion key.
     */
    trigger: string;
  }
  export interface Exports {
    /** The query of a live picker has changed. Its items start again from index 0. */
    queryChanged(id: bigint, generation: bigint, query: string): void;
    /** The user made a choice, and the picker has closed. */
    picked(id: bigint, chosen: Choice): void;
    /** The user answered a prompt, which has closed. */
    submitted(id: bigint, text: string): void;
    /** A prompt or picker closed without a result. */
    cancelled(id: bigint): void;
    /** The user typed or asked for completions. */
    completionRequested(request: CompletionRequest): void;
    /**
     * The user selected an item for the first time. This also precedes accepting it.
     *
     * `completion-events` reports that the user has accepted it.
     */
    completionSelected(request: bigint, index: number): void;
  }
}

/** Answers the calls of other tools. */
declare module "apex:tool/service-provider@1.6.0" {
  export type BufferId = import("apex:tool/types@1.6.0").BufferId;
  export type Error = import("apex:tool/types@1.6.0").Error;
  /** A call from another tool. */
  export interface ServiceCall {
    /** The name that was passed to `services.provide`. */
    name: string;
    /** The calling tool's name. */
    caller: string;
    /** The buffer that the call is about. Both tools may read it. */
    buffer: BufferId | null;
    /** The request. */
    request: string;
  }
  export interface Exports {
    /**
     * Returns the answer. Meanwhile the tool has only the permissions that the caller has too, and
     * cannot set timers, use programs or keymaps, or make calls that return a request id. apex cannot
     * check what the tool remembers, so do not answer with more than these permissions would allow.
     */
    answer(call: ServiceCall): string;
  }
}

/** Receives the results of `http.fetch`. */
declare module "apex:tool/http-responses@1.6.0" {
  export type Error = import("apex:tool/types@1.6.0").Error;
  /** A complete response. */
  export interface HttpResponse {
    /** The status code. Redirects are not followed. */
    status: number;
    /** Lower-case names, and values. */
    headers: Array<[string, string]>;
    /** The body, of up to 8 MiB. It is not decompressed. */
    body: Uint8Array;
  }
  export interface Exports {
    /** Called once for every request that was not cancelled. */
    received(request: bigint, outcome: { tag: "ok"; val: HttpResponse } | { tag: "err"; val: Error }): void;
  }
}

/** Colours a piece of code. */
declare module "apex:tool/highlighter@1.6.0" {
  export type Span = import("apex:tool/types@1.6.0").Span;
  /** A part of the text and its style. */
  export interface StyledSpan {
    /** The code points. */
    at: Span;
    /** A style as in `decorations`. */
    style: string;
  }
  export interface Exports {
    /**
     * Returns the styles of a text in a language such as "rust", or nothing if the tool does not know
     * the language. The text has up to 256 KiB, of which only `within` is shown. Spans must be in
     * order; where they overlap, the earlier one counts. apex uses the first 20,000.
     */
    highlight(language: string, text: string, within: Span): Array<StyledSpan>;
  }
}

/**
 * The events that have no case in `types.event`, which is frozen. A tool exports only the interfaces
 * that it wants. worlds.wit has the rules for their order.
 * Receives changes to the session and its clients. The tool must follow "meta".
 */
declare module "apex:tool/session-events@1.6.0" {
  export type AttachmentId = import("apex:tool/types@1.6.0").AttachmentId;
  export interface Exports {
    /** A UI, a script or a tool has attached. `name` is its own description, such as a tool's name. */
    attached(client: AttachmentId, name: string): void;
    /** A client has left the session. */
    detached(client: AttachmentId): void;
    /** The session has a new name, which `session.label` returns too. */
    sessionRenamed(label: string): void;
  }
}

/** Receives changes to the settings and files of the buffers that the tool follows. */
declare module "apex:tool/buffer-events@1.6.0" {
  export type BufferId = import("apex:tool/types@1.6.0").BufferId;
  export interface Exports {
    /**
     * The language, the indentation or a tool's setting may have changed. `project.buffer-settings`
     * has the values. The key "language" can stand for any setting that depends on the language.
     */
    settingChanged(buffer: BufferId, key: string): void;
    /**
     * A file that a `file` entry has reported has the contents from before that change again.
     * Requires `file.get`.
     */
    fileRestored(buffer: BufferId): void;
  }
}

/** Receives the changes that `repository.watch` has asked for. */
declare module "apex:tool/repository-events@1.6.0" {
  export type BufferId = import("apex:tool/types@1.6.0").BufferId;
  export interface Exports {
    /** The repository of a buffer's file may have changed. The watch has ended. */
    repositoryChanged(buffer: BufferId): void;
  }
}

/** Receives changes to the text that UIs show, after the first call of `viewports.visible`. */
declare module "apex:tool/viewport-events@1.6.0" {
  export interface Exports {
    /** `viewports.visible` may have another result. */
    viewportsChanged(): void;
  }
}

/** Receives changes to diagnostics, after `diagnostics.watch`. */
declare module "apex:tool/diagnostic-events@1.6.0" {
  export interface Exports {
    /** `diagnostics.read` may have another result. */
    diagnosticsChanged(): void;
  }
}

/**
 * Receives the user's decisions about the calls that have failed with pending grant (2). Taking
 * back a refusal counts as a yes.
 */
declare module "apex:tool/trust-events@1.6.0" {
  /** The subject of a question about a project. */
  export type TrustScope =
    /** Running the project's code. */
    | "code"
    /** This tool's use of the project's files. */
    | "files";
  /** The use of a host or folder that a tool has asked for. */
  export type AccessKind =
    /** Connecting to a host. */
    | "connect"
    /** Reading the files in a folder. */
    | "read"
    /** Changing them too. */
    | "change";
  export interface Exports {
    /** The user has decided about the project with this root. */
    trustDecided(root: string, scope: TrustScope, trusted: boolean): void;
    /**
     * The user has decided about `HOST:PORT` or an absolute path, under a permission with the scope
     * "ask".
     */
    accessDecided(kind: AccessKind, target: string, allowed: boolean): void;
  }
}

/** Receives the keys that `input.read-key` waits for, and the ends of modes. */
declare module "apex:tool/input-events@1.6.0" {
  export type AttachmentId = import("apex:tool/types@1.6.0").AttachmentId;
  export type CallId = import("apex:tool/types@1.6.0").CallId;
  export interface Exports {
    /**
     * The key is a character, or else a name as in `keys.toml`. It is none if the mode has ended,
     * and the command can then do no more in its UI.
     */
    keyRead(call: CallId, key: string | null): void;
    /** A UI has left a mode of `keymaps`, or has lost its connection in it. */
    modeEnded(mode: string, ui: AttachmentId): void;
  }
}

/** Receives the user's messages in the tool's `consoles`. */
declare module "apex:tool/console-events@1.6.0" {
  export interface Exports {
    /** The user has sent the text in the field of the console with this name. */
    messageSent(name: string, text: string): void;
  }
}

/** Receives the answers to `questions.ask`. */
declare module "apex:tool/question-events@1.6.0" {
  export interface Exports {
    /** The user has answered. `choice` is an index into the question's choices. */
    answered(question: bigint, choice: number): void;
  }
}

/** Receives the outcome of `overlays.complete`. */
declare module "apex:tool/completion-events@1.6.0" {
  export interface Exports {
    /** The user has inserted the item with this index. The entry of that edit has come first. */
    completionAccepted(request: bigint, index: number): void;
  }
}

/** Receives the places where the mouse pointer rests, after `hovers.provide`. */
declare module "apex:tool/hover-events@1.6.0" {
  export type BufferId = import("apex:tool/types@1.6.0").BufferId;
  export type Version = import("apex:tool/types@1.6.0").Version;
  export interface Exports {
    /**
     * The pointer rests on the code point at `position`. The edits up to `version` have come first.
     * `request` is the id for `hovers.answer`.
     */
    hoverRequested(request: bigint, buffer: BufferId, version: Version, position: bigint): void;
  }
}

/** Receives the calls that `services.defer` has kept open. */
declare module "apex:tool/service-events@1.6.0" {
  export interface Exports {
    /** The tool has its own permissions again, and can work on the call with this id. */
    deferred(id: bigint): void;
  }
}

/** Receives requests to use less of the machine. */
declare module "apex:tool/resource-events@1.6.0" {
  export interface Exports {
    /**
     * The tool has grown by 16 MiB since its start, and is idle. It can drop caches, and pass free
     * memory to `resources.release-memory`.
     */
    memoryRequested(): void;
  }
}
