//! Every bound of the tool host, with its unit in its name.
//!
//! What a manifest asks for is clamped to the ceilings here: a tool can only ask for less.

/// How often the epoch advances, in milliseconds: the longest slice of a busy guest.
pub const TICK_MS: u64 = 5;
/// Stack of a guest, in bytes. Python needs this much to reach its own limit of recursion.
pub(crate) const WASM_STACK_LEN: usize = 3 << 20;
/// Stack of a call, in bytes; what is above the guest's own part is for host functions.
pub(crate) const ASYNC_STACK_LEN: usize = 6 << 20;

/// Memory of a tool that does not ask, in MiB, over all its memories and its collected heap.
pub(crate) const MEMORY_MIB_DEFAULT: u64 = 64;
/// Most memory that a manifest may ask for, in MiB.
pub(crate) const MEMORY_MIB_MAX: u64 = 2048;
/// Most memory of a filter whose manifest asks for no more, in bytes.
pub(crate) const FILTER_MEMORY_LEN_MAX: usize = 1 << 30;
/// The scratch directory of a tool that does not ask, in MiB.
pub(crate) const SCRATCH_MIB_DEFAULT: u64 = 64;
/// The largest scratch directory that a manifest may ask for, in MiB.
pub(crate) const SCRATCH_MIB_MAX: u64 = 1024;
/// CPU time of one call of a tool that does not ask, in milliseconds.
pub(crate) const CALL_MS_DEFAULT: u64 = 2_000;
/// Most CPU time of one call that a manifest may ask for, in milliseconds.
pub(crate) const CALL_MS_MAX: u64 = 10_000;
/// Wall-clock time of one call, as a multiple of its CPU time: a busy machine is not the tool's
/// fault, and a wait in a host function uses no CPU.
pub(crate) const CALL_WALL_FACTOR: u64 = 3;
/// How long a call for a command runs before it is listed for `Kill`, in milliseconds.
pub(crate) const LONG_CALL_MS: u64 = 1_000;
/// Wall-clock time for `lifecycle.stop`, in milliseconds.
pub(crate) const STOP_MS: u64 = 100;

/// Bytes that a guest may hand over in one host call. More traps it, so this is far above the
/// limits of the imports, which return an error.
pub(crate) const HOSTCALL_LEN_MAX: usize = 64 << 20;
/// Resource handles of one instance.
pub(crate) const HANDLE_COUNT_MAX: usize = 4096;
/// Core instances of one store.
pub(crate) const INSTANCE_COUNT_MAX: usize = 1024;
/// Tables of one store.
pub(crate) const TABLE_COUNT_MAX: usize = 64;
/// Elements of all tables of one store.
pub(crate) const TABLE_LEN_MAX: usize = 6_400_000;
/// Memories of one store.
pub(crate) const MEMORY_COUNT_MAX: usize = 8;

/// Longest component, in bytes: compiling has no limit of its own.
pub(crate) const COMPONENT_LEN_MAX: u64 = 512 << 20;
/// Longest one-file tool, in bytes.
pub(crate) const SCRIPT_LEN_MAX: u64 = 4 << 20;
/// Longest manifest, in bytes.
pub const MANIFEST_LEN_MAX: u64 = 64 << 10;
/// Longest grammar of a package, or archive with one, in bytes.
pub(crate) const GRAMMAR_LEN_MAX: u64 = 64 << 20;
/// Longest query, theme or file of snippets in a package, in bytes.
pub(crate) const DATA_FILE_LEN_MAX: u64 = 1 << 20;
/// Most permissions that one manifest may ask for.
pub(crate) const WANT_COUNT_MAX: usize = 128;
/// Longest string in a manifest, in bytes.
pub(crate) const MANIFEST_STRING_LEN_MAX: usize = 1024;
/// Most compiled images kept on disk, in bytes.
pub const CACHE_LEN_MAX: u64 = 4 << 30;

/// Most entries in one batch.
pub const BATCH_COUNT_MAX: usize = 256;
/// Most text in one batch, in bytes; the first entry comes whatever its length.
pub(crate) const BATCH_LEN_MAX: usize = 2 << 20;
/// Most entries that wait for one tool before they are dropped for a `reset`.
pub(crate) const BACKLOG_COUNT_MAX: usize = 16_384;
/// Most text that waits for one tool before it is dropped for a `reset`, in bytes.
pub(crate) const BACKLOG_LEN_MAX: usize = 16 << 20;
/// Most outcomes and replies that an actor handles before it looks at other events.
pub(crate) const MAIL_COUNT_MAX: usize = 256;
/// How long the requests of consecutive calls are batched, in microseconds. Each send wakes the
/// session, so with 50 a tool that proposes nonstop was a tenth slower.
pub(crate) const SEND_US: u64 = 150;
/// Most matches of a regular expression that a tool may ask for at once.
pub(crate) const FIND_COUNT_MAX: usize = 1 << 16;
/// Most patterns that a tool may follow.
pub(crate) const PATTERN_COUNT_MAX: usize = 64;

/// Longest text that one read gives, in bytes of UTF-8 and in code points.
pub const READ_LEN_MAX: u64 = 1 << 20;
/// Most undecided proposals of one tool in one session.
pub(crate) const UNDECIDED_COUNT_MAX: usize = 256;
/// Most bytes of text in one proposal.
pub const PROPOSAL_LEN_MAX: usize = 4 << 20;
/// Most proposals in one call.
pub(crate) const PROPOSALS_PER_CALL_MAX: usize = 256;
/// A tool's sustained rate of proposals. Each costs the leading UI up to 40 µs.
pub(crate) const PROPOSALS_PER_SECOND: u64 = 1_000;
/// Proposals that a tool may make at once beyond that.
pub(crate) const PROPOSAL_BURST_COUNT: u32 = 4_096;
/// Most notices, settings and rules that one call may ask for.
pub(crate) const REQUESTS_PER_CALL_MAX: usize = 32;
/// Most commands, notices, rules and programs that one call may finish or cancel.
pub(crate) const ENDS_PER_CALL_MAX: usize = 2048;
/// Most programs that one instance runs at once.
pub(crate) const CHILD_COUNT_MAX: usize = 16;
/// Most bytes that wait for a program to read them.
pub(crate) const CHILD_INPUT_LEN_MAX: usize = 1 << 20;
/// Most bytes of a program's output in one event.
pub(crate) const CHILD_PIECE_LEN_MAX: usize = 64 << 10;
/// Pieces of output that wait for a tool; what more is printed waits in the pipes.
pub(crate) const CHILD_OUTPUT_COUNT_MAX: usize = 8;
/// Longest command line with its environment, in bytes.
pub(crate) const CHILD_WORDS_LEN_MAX: usize = 64 << 10;
/// Most timers of one instance.
pub(crate) const TIMER_COUNT_MAX: usize = 64;
/// The delay between the last event for a file and its check, in milliseconds.
pub(crate) const FILE_QUIET_MS: u64 = 100;
/// Most plumb rules of one tool.
pub const RULE_COUNT_MAX: usize = 64;

/// Lines kept of a tool's log.
pub(crate) const LOG_COUNT_MAX: usize = 1000;
/// Longest line of a tool's log, in bytes.
pub(crate) const LOG_LINE_LEN_MAX: usize = 2048;
/// Lines that one call may log; the rest are counted.
pub(crate) const LOG_PER_CALL_MAX: usize = 100;

/// Calls after which an instance whose memory is nearly full makes room for a new one. A start
/// costs some hundred calls.
pub(crate) const RENEWAL_CALL_COUNT_MIN: u64 = 1_000;

/// Restarts within [`RESTART_WINDOW_MS`] after which a tool is disabled.
pub(crate) const RESTART_COUNT_MAX: usize = 5;
/// The time in which restarts are counted, in milliseconds.
pub(crate) const RESTART_WINDOW_MS: u64 = 60_000;

/// How long a new version is on trial: when it ends in this time, the one before it takes its place
/// again, in milliseconds.
pub(crate) const TRIAL_MS: u64 = 10_000;
/// The longest state that an instance can pass to the next one, in bytes.
pub(crate) const KNOWN_LEN_MAX: usize = 1 << 20;

/// How long a plugin directory must be quiet before it is read, in milliseconds.
pub(crate) const DEBOUNCE_MS: u64 = 200;
/// The time between two scans that must agree, in milliseconds.
pub(crate) const STABLE_MS: u64 = 100;
/// The interval for polling a directory that cannot be watched, in milliseconds.
pub(crate) const POLL_MS: u64 = 2_000;
/// Most tools in all directories together.
pub(crate) const TOOL_COUNT_MAX: usize = 256;

const _: () = assert!(TICK_MS < CALL_MS_DEFAULT && CALL_MS_DEFAULT <= CALL_MS_MAX);
const _: () = assert!(MEMORY_MIB_DEFAULT <= MEMORY_MIB_MAX);
const _: () = assert!(WASM_STACK_LEN < ASYNC_STACK_LEN);
const _: () = assert!(BATCH_COUNT_MAX <= BACKLOG_COUNT_MAX && BATCH_LEN_MAX <= BACKLOG_LEN_MAX);
