// The API of apex for tools in JavaScript. one-file-tools.md in the manual is the introduction.
/// <reference path="wit.d.ts" />

declare module "apex" {
  const apex: Apex;
  export default apex;

  /**
   * A call that apex refuses throws an Error whose `payload` has a `code` and a `message`. The
   * codes are listed at `Error` in wit.d.ts.
   */
  export interface Apex {
    /**
     * Declares a command. Call it at the top level, with a name that starts with a capital letter.
     * If `run` returns a promise, the command lasts until that settles. Set `prompts` if it opens a
     * prompt or picker, so that keys typed ahead go there.
     */
    command(
      name: string,
      summary: string,
      run: (call: Call) => unknown,
      options?: { prompts?: boolean },
    ): void;
    /** Ends a command with a message for the user. Other exceptions also show a file and line. */
    fail(message: string): never;
    /** Like `fail`, for a file that the tool does not support. The next fallback runs instead. */
    decline(message: string): never;

    /** Adds a handler for an event. */
    on<Name extends keyof Events>(name: Name, handler: Events[Name]): void;
    /** Names the sources of events, such as "buffer:*.md", instead of all buffers. */
    follow(...patterns: string[]): void;
    /**
     * Lets `handler` edit a buffer before each save. Needs `shard.follow` and `shard.propose`.
     * Tools run in ascending `order` (150), and the save waits for at most `timeout` ms (1,000).
     */
    beforeSave(
      handler: (buffer: Buffer) => unknown,
      options?: { order?: number; timeout?: number },
    ): void;
    /**
     * Handles text that the user looks up, if it matches a regular expression in the editor's
     * syntax. Return false to pass it on. Needs `shard.follow`.
     */
    onLook(pattern: string, handler: (text: string, window: Window) => unknown): void;
    /** Supplies completions. Needs `shard.follow` and `shard.propose`. */
    onComplete(
      handler: (request: CompletionRequest) => Awaitable<Array<string | Completion> | undefined>,
    ): void;
    /** Describes the text on which the mouse pointer rests. Needs `shard.follow`. */
    onHover(
      handler: (buffer: Buffer, position: number) => Awaitable<string | Hover | undefined>,
    ): void;
    /** Colours code in previews and popups. Return nothing for a language that you do not know. */
    onHighlight(
      handler: (language: string, code: Snapshot) => Array<Range & { style: string }> | undefined,
    ): void;

    /** Returns the buffers that the tool may read. */
    buffers(): Buffer[];
    /**
     * Returns the parts of files that any UI shows, with up to `margin` characters on each side.
     * Each part begins at the start of a line, and may end inside one. They do not overlap.
     */
    visibleText(margin: number): Map<Buffer, Snapshot[]>;
    /** Returns the errors and warnings of one buffer, or of all. Needs `diagnostics.read`. */
    diagnostics(buffer?: Buffer): Promise<Diagnostic[]>;
    /** Returns all windows. */
    windows(): Window[];
    /** Returns the window with the keyboard. */
    focused(): Window | undefined;
    /** Opens a file, given as "/path" or "/path:line", and places the cursor. Needs `file.open`. */
    open(address: string, options?: { focus?: boolean; existing?: boolean }): Promise<void>;
    /** Shows text in an output window such as "+todo". Needs `shard.propose` for that name. */
    output(name: string, text: string, column?: number): Promise<Window>;
    /** Shows a notice, and returns a function that removes it. Needs `notify`. */
    notify(text: string, level?: "info" | "warning" | "error"): () => void;

    /** Describes a panel such as "+todo". Needs `shard.follow` and `shard.propose` for the name. */
    panel(name: string, options?: PanelOptions): Panel;
    /** Describes a transcript with an input field, such as "+chat". Needs what a panel needs. */
    console(name: string, options?: ConsoleOptions): ToolConsole;
    /** Asks the user to choose, at any time. Typing cannot answer. Needs `notify`. */
    question(title: string, choices: string[], options?: { detail?: string }): Question;
    /** Replaces the keymap of a scope. A string is one of the tool's commands. */
    bind(scope: Scope | Context, keymap: Record<string, string | Binding>): void;
    /** Has a click in the gutter run one of the tool's commands, with the line as `call.at`. */
    onGutterClick(command: string): void;

    /** Runs a program to its end, without a shell. Needs `process.run`. */
    run(argv: string[], options?: RunOptions): Promise<Exit & { stdout: string; stderr: string }>;
    /** Starts a program to exchange messages with. Needs `process.run`. */
    spawn(argv: string[], options?: SpawnOptions): Child;
    /** Runs a program in a new terminal window. Needs `terminal.open` and `process.run`. */
    terminal(argv: string[], options?: TerminalOptions): Promise<Terminal>;
    /** Returns whether `run` would find the program. Needs `process.run` for this command line. */
    isInstalled(argv: string[], directory?: string): boolean;
    /** Returns how another program runs `apex` for this session. Needs `process.run`. */
    client(): { program: string; env: Record<string, string> };
    /** Returns a whole HTTP response. Needs `net.connect`. The global `fetch` streams it. */
    fetch(url: string, options?: FetchOptions): Promise<Response>;
    /** The files of a project. Reading needs `dir.read`, and changing needs `dir.write`. */
    files: Files;
    /** The earlier versions of files. */
    history: History;
    /** Declares a comparison. Its name, such as "+Diff", needs `shard.follow` and `.propose`. */
    comparison(name: string, options?: ComparisonOptions): Comparison;
    /** Returns the lines in which two texts differ, in order, as a comparison shows them. */
    changedLines(before: string, after: string): Array<{ before: Lines; after: Lines }>;
    /** Shows a text in the status row for a directory, or removes it with "". Needs `notify`. */
    status(directory: string, text: string, command?: string): void;

    /**
     * Offers a service, which other tools call as "TOOL.NAME". Values travel as JSON. An async
     * handler has all of this tool's permissions, and any other only those that the caller has too.
     * In a compiled tool, an async handler needs the option.
     */
    provide(
      name: string,
      handler: (request: any, about: { caller: string; buffer?: Buffer }) => unknown,
      options?: { async?: boolean },
    ): void;
    /**
     * Calls another tool's service, again and again while that answers with error 12 (retry).
     * Needs `service.call`. The default timeout is 2,000 ms.
     */
    ask(
      service: string,
      request?: unknown,
      options?: { buffer?: Buffer; timeout?: number },
    ): Promise<any>;

    /** The values that the tool keeps across sessions and restarts. */
    storage: Storage;
    /** Values such as API keys, which are stored encrypted and masked in the log. */
    secrets: Secrets;
    /** Returns the values that the tool keeps for one project. `root` is a `Buffer.root`. */
    projectStorage(root: string): Storage;
    /** Returns a setting such as "tool.spell.language", which the user sets with `apex set`. */
    setting(key: string): string | undefined;
    /** Returns the text of the user's ~/.config/apex/tools/NAME.toml, or "" if there is none. */
    config(): string;
    /** Returns the values in that file. Fails if it is not valid TOML. */
    parsedConfig(): Record<string, any>;
    /** Returns one of the daemon's environment variables. Needs `env` for its name. */
    env(name: string): string | undefined;
    /** Returns whether an optional permission is granted, as in ("file.put", "buffer:/a.txt"). */
    isGranted(capability: string, subject?: string): boolean;

    /** Returns text as UTF-8. */
    encode(text: string): Uint8Array;
    /** Returns UTF-8 as text, with U+FFFD in place of invalid bytes. */
    decode(bytes: Uint8Array): string;
    /** Proposes changes in the form of wit.d.ts, as one Undo step. */
    propose(
      ...changes: Array<import("apex:tool/proposals@1.6.0").Change>
    ): Promise<Array<import("apex:tool/outcomes@1.6.0").Landed>>;
    /**
     * Waits for a request that a function in wit.d.ts has started. If the interface `answers` has
     * its result, read that before you await anything else.
     */
    finished(
      request: bigint,
      onItems?: (items: any[]) => unknown,
    ): Promise<import("apex:tool/responses@1.6.0").Response>;
  }

  /** The events of `apex.on`. Those about buffers need `shard.follow`. */
  export interface Events {
    /** The tool has started. */
    start(): unknown;
    /** The tool is stopping. Do not rely on it. */
    stop(): unknown;
    /** A buffer is new to the tool, or events were skipped. A long file is then loaded by edits. */
    open(buffer: Buffer): unknown;
    /**
     * A buffer's text has changed. Edits in quick succession cause one event. Each change refers to
     * the text that the one before it left. To follow a position, use `Buffer.track` instead.
     */
    edit(buffer: Buffer, changes: Change[]): unknown;
    /** The user saved a buffer. */
    save(buffer: Buffer): unknown;
    /** A buffer has a new name. */
    rename(buffer: Buffer): unknown;
    /** A buffer was deleted, and can no longer be read. */
    close(buffer: Buffer): unknown;
    /** A buffer's settings may have changed, such as its language or the tool that has a role. */
    settings(buffer: Buffer): unknown;
    /** The change that `Buffer.watchRepository` waited for may have happened. */
    repository(buffer: Buffer): unknown;
    /** A window's selection changed without an edit. */
    select(window: Window): unknown;
    /** A window received the keyboard. Needs `shard.follow` for "layout". */
    focus(window: Window): unknown;
    /** `Buffer.visible` has changed for some buffer. */
    scroll(): unknown;
    /** A tool has changed its diagnostics. Needs `diagnostics.read`. */
    diagnostics(): unknown;
    /** The user sent a message in one of the tool's consoles, even one from before a restart. */
    input(name: string, text: string): unknown;
    /** A UI has left a mode that `bind` defines, or has lost its connection in it. */
    leave(mode: string, ui: bigint): unknown;
    /** A file that another program had changed has its old contents again. Needs `file.get`. */
    restore(buffer: Buffer): unknown;
    /** The user inserted the completion with this index, from the request with this `id`. */
    accept(request: bigint, index: number): unknown;
    /** The user decided about a project for which a call had to ask. */
    trust(root: string, scope: "code" | "files", isTrusted: boolean): unknown;
    /** The user decided about a host or folder for which a call had to ask. */
    access(kind: "connect" | "read" | "change", target: string, isAllowed: boolean): unknown;
    /** A client attached to the session. This and the next two need `shard.follow` for "meta". */
    attach(client: bigint, name: string): unknown;
    /** A client left the session. */
    detach(client: bigint): unknown;
    /** The session has a new name. */
    label(label: string): unknown;
    /** The tool has grown much and is idle, so it should drop caches. */
    memory(): unknown;
    /**
     * Any event in the form of wit.d.ts, before the event above that it causes. This follows
     * nothing by itself, so name the sources with `apex.follow`.
     */
    entry(entry: import("apex:tool/types@1.6.0").Entry): unknown;
  }

  /** One run of a command. */
  export interface Call {
    readonly id: bigint;
    /** The UI or the shell script that ran it. */
    readonly ui: bigint;
    /** The text after the command's name. */
    readonly args: string;
    /** The window in which it was run. */
    readonly window: Window;
    /** That window's buffer. In a terminal, reading this ends the command with a message. */
    readonly buffer: Buffer;
    /** The primary selection when the command was run. */
    readonly selection: Range;
    /** The executed text, the range of a button, or the line of a gutter click. */
    readonly at: Range;
    /** The id of the current row, if the command was run in one of the tool's panels. */
    readonly row: string | undefined;
    /** The ids of the selected rows there. After a drop, these were dragged onto `row`. */
    readonly rows: string[];
    /** The selection, if the command was run in one of the tool's comparisons. */
    readonly place: Place | undefined;
    /** False if a shell script ran the command, which cannot answer a prompt or picker. */
    readonly isInteractive: boolean;

    /** Prints a line in +Errors, or to the shell script that ran the command. */
    print(text: string): void;
    /** Asks for a line of text. The result is undefined if the user cancels. */
    prompt(title: string, text?: string): Promise<string | undefined>;
    /** Like `prompt`, but the answer is neither displayed nor stored. */
    askSecret(title: string): Promise<string | undefined>;
    /**
     * Offers the command's next steps, as before a deletion. Keys that were typed ahead cannot
     * answer. The result is the chosen step, or undefined if the user cancels.
     */
    offer(
      title: string,
      steps: string[],
      options?: { detail?: string },
    ): Promise<string | undefined>;
    /** Lets the user choose an item. The result is undefined if the user cancels. */
    pick<T extends string | Item>(
      title: string,
      items: Items<T>,
      options?: PickOptions,
    ): Promise<T | undefined>;
    /** Returns all selections, in ascending order, as they were when the command was run. */
    selections(): Selection[];
    /** Replaces the selections. Needs `shard.propose`. */
    select(selections: Selection[]): void;
    /** Runs an editing action of keys.toml at every selection. Needs `shard.propose`. */
    action(name: string): void;
    /** Enters one of the tool's modes, or leaves it if the name is empty. */
    enterMode(mode: string): void;
    /**
     * Shows `[TOOL: mode]` and waits for a key. The result is its character, a name such as
     * "Ctrl-A", or undefined if the user has left the mode. Needs `keys.bind`.
     */
    readKey(mode: string): Promise<string | undefined>;
    /** Has the key that ran the command, or that it read last, act as usual once it finishes. */
    passKey(): void;
    /** Lets later keys go ahead while the command continues. */
    releaseKeys(): void;
    /**
     * Ends a command with `effect = "motion"` at the start of a range, unless that text has changed
     * since its version. `reach` says what a vim operator takes. Needs `keys.bind`.
     */
    moveTo(target: Range, reach?: "exclusive" | "inclusive" | "lines"): void;
    /** Returns the ranges that the command's UI shows in its window. */
    visible(): Range[];
  }

  /**
   * A part of a buffer. Positions count code points from 0, so they are not string indices: use a
   * `Snapshot` to convert. apex moves the range through the edits after its `version`. Without
   * one, that is the version that the handler has read; an edit fails if that is in doubt.
   */
  export interface Range {
    start: number;
    end: number;
    version?: number;
  }

  /** A range that apex keeps current. Text that is inserted at either end stays outside it. */
  export interface TrackedRange extends Range {
    readonly start: number;
    readonly end: number;
    readonly version: number;
    /** Stops updating it. Closing the buffer does so too. */
    release(): void;
  }

  /** A replacement that has been made. `text` has taken the place of `start` to `end`. */
  export interface Change {
    start: number;
    end: number;
    text: string;
    /** "typing" covers whatever a user changes by hand. The `edit` event always sets it. */
    cause?: "typing" | "undo" | "redo" | "tool" | "load";
  }

  export interface EditOptions {
    /**
     * A change from this buffer's `edit` event, whose Undo step the edit becomes a part of. The
     * edit fails if that step has been undone.
     */
    joins?: Change;
  }

  export interface Selection extends Range {
    /** Whether the cursor is at the start. */
    isBackward?: boolean;
    isPrimary?: boolean;
  }

  export interface Edit extends Range {
    /** The text that replaces the range. */
    text: string;
  }

  export interface Match extends Range {
    text: string;
    /** The text of each group in parentheses. */
    groups: string[];
  }

  /** A copy of a range's text, which converts between string indices and positions. */
  export interface Snapshot extends Range {
    readonly text: string;
    readonly version: number;
    /** Returns the position in the buffer of an index into `text`. */
    position(index: number): number;
    /** Returns the index into `text` of a position in the buffer. */
    index(position: number): number;
    /** Returns the range of `text.slice(from, to)`. */
    range(from: number, to: number): Range;
    /** Returns every match of a regular expression. */
    matches(pattern: RegExp): Match[];
  }

  /** A line without its line ending. Lines are numbered from 0. */
  export interface Line extends Snapshot {
    readonly number: number;
  }

  /**
   * A buffer. It is always the same object, so it can be the key of a Map. Reading it needs
   * `shard.follow`, and changing it needs `shard.propose`.
   */
  export interface Buffer {
    readonly id: bigint;
    /** The absolute path of its file, or a name such as "+Errors". */
    readonly name: string;
    readonly directory: string;
    /** The number of edits so far. */
    readonly version: number;
    /** The number of code points. */
    readonly length: number;
    readonly lineCount: number;
    readonly isModified: boolean;
    readonly isReadOnly: boolean;
    /** False for output windows, directory listings and unnamed buffers. */
    readonly isFile: boolean;
    /** A name such as "rust". This reads the disk, as do `root` and `settings`. */
    readonly language: string | undefined;
    /** The root of its project. */
    readonly root: string | undefined;
    /**
     * Returns settings such as "indent.size". If the tool declares a role, "tool" is its own name,
     * and "role.ROLE" is the name of the tool that has that role for this buffer.
     */
    settings(): Record<string, string | undefined>;
    /**
     * Requests one `repository` event, for the next change to the `watch` paths of the tool's role
     * or to the project's trust. Call it before each reading. Needs `process.run` in the project.
     */
    watchRepository(): void;

    /** Returns the text of a range, or all text. Fails if the range is from an older version. */
    read(range?: Range): string;
    /** Like `read`, for finding positions in the text. */
    snapshot(range?: Range): Snapshot;
    /** Returns every match of a regular expression in a range, or in all text. */
    matches(pattern: RegExp, range?: Range): Match[];
    line(number: number): Line;
    lineAt(position: number): Line;
    /**
     * Returns a range that follows its text through edits and reloads. It becomes empty if the text
     * is deleted, until Undo restores that. Fails if `range` is from an older version.
     */
    track(range: Range): TrackedRange;
    /** Returns the range that each window shows. */
    visible(): Range[];

    /** Replaces a range. Fails if the user has changed the same text since its version. */
    replace(range: Range, text: string): Promise<void>;
    /** Replaces ranges that do not overlap, as one Undo step. */
    edit(edits: Edit[], options?: EditOptions): Promise<void>;
    /**
     * Replaces all text, but keeps what was typed since the handler last read all of it, or else
     * fails. With a `version`, it fails if the buffer has changed since.
     */
    setText(text: string, version?: number): Promise<void>;
    /** Starts saving it. Needs `file.put`. */
    save(): Promise<void>;
    /** Selects and shows an address such as "12" or "#40,#45". */
    show(address: string): Promise<void>;
    /** Replaces the decorations of a layer, or only those that start in `within`. */
    decorate(layer: string, items: Decoration[], within?: Range): void;
    /** Like `decorate`, with more options. */
    draw(layer: string, items: Decoration[], options?: DrawOptions): void;
    /** Replaces a layer with buttons and quick fixes. */
    setButtons(layer: string, buttons: Button[]): void;
  }

  /** A label that the user can click, or choose from a list. It acts on its range. */
  export interface Button extends Range {
    label: string;
    /** One of the tool's commands, with any arguments. It finds the range in `call.at`. */
    command: string;
    /** The default is "above". A "quick-fix" appears only in the list of quick fixes. */
    place?: "above" | "line-end" | "quick-fix";
  }

  export interface DrawOptions {
    within?: Range;
    /** The only UI that shows the layer. Give each UI's layer a name of its own. */
    ui?: bigint;
    /** A line shows its sign of the highest priority. Git has -10, and diagnostics 10 to 40. */
    priority?: number;
  }

  export interface Decoration extends Range {
    /** The default is "style", which paints the range. "hint" to "error" are diagnostics. */
    kind?:
      | ("style" | "row" | "sign" | "inline" | "end-of-line" | "line-above" | "line-below")
      | ("cover" | "label" | "conceal" | "ghost" | "pinned")
      | ("hint" | "information" | "warning" | "error" | "foldable" | "folded");
    /** A theme name such as "keyword", or a colour such as "#000000 on #ff8800 bold". */
    style?: string;
    /** The text to show, or the message of a diagnostic. */
    text?: string;
  }

  export interface Window {
    readonly id: bigint;
    /** The buffer that it shows, or undefined in a terminal. */
    readonly body: Buffer | undefined;
    /** Like `body`, but in a terminal, reading this ends the command with a message. */
    readonly buffer: Buffer;
    /** The id of the terminal that it shows, if any. */
    readonly terminal: bigint | undefined;
    /** Sets a named text in its tag, or removes it with "". Needs `shard.propose`. */
    setTag(name: string, text: string): Promise<void>;
    /** The primary selection now. */
    readonly selection: Range;
    /** Selects a range of the current text. Needs `shard.propose`. */
    select(range: Range): Promise<void>;
    /** Shows text at the cursor until the next key. */
    popup(text: string): void;
    /** Runs a built-in command that `editor.execute` allows, and returns its output. */
    execute(command: string): Promise<string>;
    /** Closes it, unless unsaved text would be lost. */
    close(): Promise<void>;
  }

  /** The items of a picker, which the UI filters, or a function that finds those for a query. */
  export type Items<T> = Awaitable<T[]> | ((query: string) => Awaitable<T[]>);

  /** A row of a picker. `pick` returns the object itself, so it can have properties of your own. */
  export interface Item {
    label: string;
    detail?: string;
    /** A file to preview, and to open when picked. Needs `file.open`. */
    path?: string;
    /** Counted from 1, like `column`. */
    line?: number;
    column?: number;
  }

  export interface PickOptions {
    query?: string;
    /** The base of relative paths. */
    directory?: string;
  }

  export interface CompletionRequest {
    /** Identifies it in the `accept` event. */
    id?: bigint;
    window: Window;
    buffer: Buffer;
    position: number;
    /** The character just typed, or "" after the completion key. */
    trigger: string;
  }

  export interface Completion {
    label: string;
    /** The text to insert, if it is not the label. */
    text?: string;
    /** Whether the text has tab stops such as `$1`. */
    snippet?: boolean;
    /** The range to replace, if it is not the word before the cursor. */
    replace?: Range;
    kind?: string;
    detail?: string;
    documentation?: string;
  }

  export interface Hover {
    text: string;
    /** The text that it describes, if that is not the word under the pointer. */
    range?: Range;
  }

  export interface PanelOptions {
    side?: "left" | "right" | "bottom";
    /** The width at a side, or the height at the bottom. */
    size?: number;
    /** The command that Enter or a click on a row runs. It finds the row in `call.row`. */
    activate?: string;
    /** The command that expands or collapses a branch, if it is not `activate`. */
    toggle?: string;
    /** The command that runs when the user moves to another row. */
    follow?: string;
    /** The command that Space or a click on a check box runs, for the rows in `call.rows`. */
    check?: string;
    /** The command that runs when the rows in `call.rows` are dropped on `call.row`. */
    drop?: string;
    /** Whether the user can select several rows. Commands should then act on `call.rows`. */
    multiple?: boolean;
  }

  export interface Panel {
    readonly isOpen: boolean;
    /** Opens it with these rows. `current` is a row's id. With `focus` it takes the keyboard. */
    show(rows: Row[], options?: { current?: string; focus?: Call }): void;
    /** Replaces its rows if it is open. */
    update(rows: Row[], current?: string): void;
    close(): void;
  }

  export type TextPart = string | { text: string; style: string };

  export interface ConsoleOptions extends Pick<PanelOptions, "side" | "size"> {
    /** Receives each message once, in order. It is not copied to the transcript. */
    onInput?(text: string): unknown;
  }

  /** All methods but `show` throw unless it exists. */
  export interface ToolConsole {
    /** Whether it was shown, and the user has not deleted it. */
    readonly exists: boolean;
    /** Creates it, or shows it again. With `focus` its field takes the keyboard. */
    show(options?: { focus?: Call }): void;
    append(text: TextPart | TextPart[]): void;
    clear(): void;
    /** Sets the line above the field. */
    setStatus(text: string): void;
    /** Hides it, once its field is empty and the user has left it. */
    close(): void;
  }

  export interface Question {
    /** The index of the user's choice, or undefined after `withdraw`. */
    readonly answer: Promise<number | undefined>;
    withdraw(): void;
  }

  export interface Row {
    /** Unique in the panel. */
    id: string;
    text: string | TextPart[];
    /** The number of its ancestors in a tree. */
    depth?: number;
    /** Set only for a branch. */
    isExpanded?: boolean;
    /** Further columns after `text`, which apex aligns. */
    columns?: (string | TextPart[])[];
    /** In a browser, the name of a codicon, or "file:NAME" for the icon of that file's type. */
    icon?: string;
    /** Set only for a row with a check box. The panel needs a `check` command. */
    isChecked?: boolean | "mixed";
  }

  /** One of the tool's panels or output windows; or a window or a mode, which need `keys.bind`. */
  export type Scope = { output: string } | { window: Window } | { mode: string };

  /** All buffers that `keys.bind` covers, in a mode of vim keys or with any keys. */
  export type Context = { vim: "normal" | "visual" | "operator" | "insert" } | { everywhere: true };

  export interface Binding {
    /** One of the tool's commands, with any arguments. */
    command?: string;
    /** An editing action of keys.toml, instead of a command. */
    action?: string;
    /** The mode to enter afterwards, or "" to leave the current one. */
    mode?: string;
  }

  export interface ComparisonOptions {
    /** The name of the panel whose rows the user steps through from the comparison. */
    panel?: string;
    /** Up to 8 of the tool's commands, which are shown with their keys. */
    commands?: string[];
  }

  export interface Comparison {
    /** Opens it in the UI that ran a command. It takes the keyboard unless `focus` is false. */
    show(call: Call, texts: Texts, options?: { focus?: boolean }): void;
    /** Replaces its sides, if it is open. */
    update(texts: Texts): void;
    close(): void;
  }

  export interface Texts {
    before: Side;
    after: Side;
    /** The file that they belong to, which selects their language. */
    path?: string;
    /** The line of `after` for the cursor, counted from 1. */
    line?: number;
  }

  /** A read-only text, or a buffer that the user can edit. */
  export type Side = { label: string; text: string } | { label: string; buffer: Buffer };

  /** The lines from `start` to before `end`, counted from 0. */
  export interface Lines {
    start: number;
    end: number;
  }

  export interface Place {
    name: string;
    path: string;
    isBefore: boolean;
    /** Counted from 0. */
    firstLine: number;
    /** 0 if there is only a cursor. */
    lineCount: number;
  }

  export interface History {
    /** Stores a file and its unsaved buffer, or else `contents`. Needs `history.write`. */
    store(path: string, reason: string, contents?: string | Uint8Array): Promise<void>;
    /** Names the present moment in a directory's project. Needs `history.write`. */
    mark(directory: string, name: string): Promise<void>;
    /** Lists a file's versions, newest first. Needs `history.read`. */
    versions(path: string): Promise<FileVersion[]>;
    /** Returns the text of one of them. Needs `history.read`. */
    read(path: string, id: number): Promise<string>;
    /** Stores a directory's files that are not ignored, under a mark. Needs both permissions. */
    snapshot(
      directory: string,
      name: string,
    ): Promise<{ stored_count: number; skipped_count: number; skipped: [string, string][] }>;
    /** Lists the names of its snapshots, newest first. Needs `history.read`. */
    snapshots(directory: string): Promise<string[]>;
    /** Lists the files that agents or other programs changed. Needs `history.read`. */
    changes(during: Interval): Promise<ChangedFile[]>;
    /** Returns one of them without and with that change. Needs `history.read`. */
    changedTexts(during: Interval, path: string): Promise<{ before: string; after: string }>;
    /** Takes that change back. Also needs `dir.write` and `shard.propose`. */
    revert(during: Interval, path: string, options?: { force?: boolean }): Promise<void>;
  }

  /** The time between two snapshots of a directory. */
  export interface Interval {
    directory: string;
    first: string;
    last: string;
  }

  export interface ChangedFile {
    /** Relative to the directory. */
    path: string;
    status: "new" | "changed" | "deleted";
    reverted: boolean;
    /** Why it can be neither shown nor taken back. */
    problem: string | null;
  }

  /** An item of `apex history --json`. */
  export interface FileVersion {
    id: number;
    time_ms: number;
    author: string;
    reason: string;
    [field: string]: unknown;
  }

  export interface ProgramOptions {
    /** The working directory. The default is "/". */
    directory?: string;
    /** Environment variables, which the permission's scope must list. */
    env?: Record<string, string>;
    /**
     * Lets the program ask the user of this command for passwords. The command continues in the
     * background. Needs `process.authenticate`.
     */
    authenticate?: Call;
    /** Ends all its descendants with it, even detached ones. */
    contain?: boolean;
  }

  export interface RunOptions extends ProgramOptions {
    input?: string | Uint8Array;
  }

  export interface SpawnOptions extends ProgramOptions {
    /** Receives standard output without decoding. */
    onBytes?(bytes: Uint8Array): unknown;
    onStdout?(text: string): unknown;
    onStderr?(text: string): unknown;
  }

  export interface Stream {
    write(input: string | Uint8Array): void;
    /** Waits until apex has taken all that was written, or the other end is gone. */
    drained(): Promise<void>;
    /** Closes its input after everything is written. */
    end(): void;
    /** Makes the sender wait until `resume`. A few more pieces may arrive. */
    pause(): void;
    resume(): void;
    kill(): void;
  }

  export interface Child extends Stream {
    readonly exited: Promise<Exit>;
    /** Connects to a local port once the program listens on it. Needs `process.connect`. */
    connect(port: number, options?: ConnectOptions): Promise<Connection>;
  }

  export interface ConnectOptions {
    /** How long the program may take to listen, in milliseconds. The default is 10,000. */
    timeout?: number;
    onBytes?(bytes: Uint8Array): unknown;
    onText?(text: string): unknown;
  }

  export interface Connection extends Stream {
    /** Rejects if the connection breaks. */
    readonly closed: Promise<void>;
  }

  export interface TerminalOptions extends Pick<ProgramOptions, "directory" | "env"> {
    /** The command whose user gets the keyboard in it. Otherwise the focus stays. */
    focus?: Call;
  }

  /** After a signal, its exit code is 128 plus the signal. */
  export interface Terminal extends Pick<Child, "exited" | "kill" | "connect"> {
    readonly id: bigint;
    /** Undefined if the program has exited at once. */
    readonly pid: number | undefined;
    /** Returns its last lines (1,000). Needs `shard.follow` for "term:PROGRAM". */
    read(lines?: number): string;
    /** Closes its window, which otherwise stays after the exit. Fails while the user is in it. */
    close(): Promise<void>;
  }

  export interface Diagnostic extends Range {
    buffer: Buffer;
    /** The buffer's name. */
    name: string;
    /** Counted from 1, like `column`. */
    line: number;
    column: number;
    severity: "hint" | "information" | "warning" | "error";
    message: string;
    /** The tool that has reported it. */
    tool: string;
  }

  export interface Secrets {
    get(name: string): string | undefined;
    set(name: string, value: string): void;
    delete(name: string): void;
    names(): string[];
  }

  export interface Exit {
    /** The exit code, or -1 if a signal killed the program. */
    code: number;
    signal: number;
  }

  export interface FetchOptions {
    method?: string;
    headers?: Record<string, string>;
    body?: string | Uint8Array;
    /** In milliseconds. The default is 10,000. */
    timeout?: number;
  }

  /** A complete response. Redirects are not followed. */
  export interface Response {
    status: number;
    ok: boolean;
    /** With lower-case names. */
    headers: Record<string, string | undefined>;
    bytes: Uint8Array;
    text(): string;
    json(): any;
  }

  /** Paths are absolute, except in the results of `list` and `search`. */
  export interface Files {
    /** Returns the root of the project that contains a path. */
    root(path: string): string;
    kind(path: string): FileKind | undefined;
    /** Returns the text of a file on disk. */
    read(path: string): string;
    readDirectory(path: string): Array<{ name: string; kind?: FileKind; isLink: boolean }>;
    /** Returns the files under a directory, except those that git ignores. */
    list(directory: string): Promise<string[]>;
    /** Returns the matching lines of those files. Lines and columns count from 1. */
    search(
      directory: string,
      pattern: string,
      options?: { regex?: boolean; limit?: number },
    ): Promise<Array<{ path: string; line: number; column: number; text: string }>>;
    /** Reports changes under a directory, and returns a function that stops that. */
    watch(
      directory: string,
      handler: (changes: Array<{ path: string; change: FileChange }>) => unknown,
    ): () => void;
    /** Loads a file for as long as `action` runs. It gets a window only if it is edited. */
    withBuffer<T>(path: string, action: (buffer: Buffer) => Awaitable<T>): Promise<T>;
    /** Asks the user for access if necessary, and throws without it. Call it before a prompt. */
    checkWritable(directory: string): void;
    create(path: string, text?: string): Promise<void>;
    createDirectory(path: string): Promise<void>;
    rename(from: string, to: string): Promise<void>;
    trash(path: string): Promise<void>;
  }

  export type FileKind = "file" | "directory" | "other";
  export type FileChange = "created" | "changed" | "deleted";

  /** Values are stored as JSON. */
  export interface Storage {
    get(key: string): any;
    set(key: string, value: unknown): void;
    delete(key: string): void;
    keys(prefix?: string): string[];
  }

  export type Awaitable<T> = T | Promise<T>;

  // The exports of the component, which a compiled tool passes on with `export * from "apex"`.
  export const alarms: import("apex:tool/alarms@1.6.0").Exports;
  export const children: import("apex:tool/children@1.6.0").Exports;
  export const commands: import("apex:tool/commands@1.6.0").Exports;
  export const follower: import("apex:tool/follower@1.6.0").Exports;
  export const highlighter: import("apex:tool/highlighter@1.6.0").Exports;
  export const httpResponses: import("apex:tool/http-responses@1.6.0").Exports;
  export const lifecycle: import("apex:tool/lifecycle@1.6.0").Exports;
  export const outcomes: import("apex:tool/outcomes@1.6.0").Exports;
  export const overlayEvents: import("apex:tool/overlay-events@1.6.0").Exports;
  export const plumber: import("apex:tool/plumber@1.6.0").Exports;
  export const responses: import("apex:tool/responses@1.6.0").Exports;
  export const saveHook: import("apex:tool/save-hook@1.6.0").Exports;
  export const serviceProvider: import("apex:tool/service-provider@1.6.0").Exports;
  export const transfer: import("apex:tool/transfer@1.6.0").Exports;
}

/** Writes to the tool's log, which `apex tool log NAME` prints. */
declare const console: Record<
  "debug" | "log" | "info" | "warn" | "error",
  (...values: unknown[]) => void
>;
/** Calls a function once, after `ms` milliseconds. A tool can have 64 timers at a time. */
declare function setTimeout(
  handler: (...values: any[]) => unknown,
  ms?: number,
  ...values: unknown[]
): number;
/** Calls a function every `ms` milliseconds. */
declare const setInterval: typeof setTimeout;
declare function clearTimeout(timer?: number): void;
declare function clearInterval(timer?: number): void;
