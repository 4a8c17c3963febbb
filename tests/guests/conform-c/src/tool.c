/// The tool of `tests/guests/conform` in C: it calls every function of the interface, and prints
/// what it gets and hears.
///
/// What apex gives is not freed: there is little of it, and the tool works once.
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "conform.h"
#include "show.h"

/// No id, and more than a double holds.
#define NOBODY UINT64_MAX
/// Most of the characters that go wrong.
#define WORD "größer 🦀"

/// A string for a call that only reads it.
#define TEXT(text) ((conform_string_t){(uint8_t *)(text), strlen(text)})
/// A list of such strings.
#define WORDS(...) words((const char *[]){__VA_ARGS__, NULL})
/// A change: its kind, the field for it, and what stands there.
#define CHANGE(kind, field, ...) \
  ((proposals_change_t){.tag = PROPOSALS_CHANGE_##kind, .val.field = __VA_ARGS__})

/// The types of the interface, as `show` takes them.
#define SPAN "(QQ)"
#define SELECTION "(wI" SPAN ")"
#define ERROR "(Isf)"
#define BUFFER_INFO "(bssQQQIQ)"
#define WINDOW_INFO "(wbbtQf)"
#define EXECUTED "(cawbQ" SPAN "s" SPAN "ssf)"

/// The names and types of events.
static const struct {
  const char *name, *type;
} EVENTS[] = {
    [TYPES_EVENT_RESET] = {"reset", "[h]"},
    [TYPES_EVENT_EDITED] = {"edited", "(bQQ[(" SPAN "s)]gff)"},
    [TYPES_EVENT_SELECTED] = {"selected", SELECTION},
    [TYPES_EVENT_FOCUSED] = {"focused", "w"},
    [TYPES_EVENT_NAMED] = {"named", "(bs)"},
    [TYPES_EVENT_SAVED] = {"saved", "(bQsI)"},
    [TYPES_EVENT_OPENED] = {"opened", "(bwf)"},
    [TYPES_EVENT_FILE] = {"file", "(bsf)"},
    [TYPES_EVENT_EXECUTED] = {"executed", EXECUTED},
    [TYPES_EVENT_TERM] = {"term", "(ts)"},
    [TYPES_EVENT_SETTING] = {"setting", "(ss)"},
    [TYPES_EVENT_OTHER] = {"other", "(sIs)"},
};

enum {
  /// More than is taken at once of what a program is to read, in bytes.
  INPUT_LEN = 1100000,
  /// How much is taken.
  TAKEN_LEN = 1 << 20,
  /// More than is heard in a test.
  HEARD_MAX = 1024,
};

/// What the last call gave.
static union {
  uint64_t number;
  conform_string_t string;
  conform_list_string_t strings;
  types_buffer_info_t buffer;
  types_selection_t selection;
  types_span_t span;
  session_list_span_t spans;
  positions_line_column_t place;
} ok;
/// Or why it gave nothing.
static types_error_t error;

/// The command that is at work: its call, its buffer, its window.
static uint64_t call, buffer, window;
/// The next proposal, by its place in `propose`.
static int step;
/// What must come before the next proposal: `decided`, or an event.
static const char *awaited[2];
/// What the program that runs has printed, by channel.
static conform_list_u8_t output[2];
/// What was called and answered.
static FILE *calls;
static char *calls_text;
static size_t calls_length;

/// What was heard, in the order of the shards, and in that of their entries.
static struct heard {
  char *shard;
  uint64_t place;
  char *line;
} heard[HEARD_MAX];
static size_t heard_count;

static conform_list_string_t words(const char *const *words) {
  conform_list_string_t list = {0};
  while (words[list.len] != NULL) {
    list.len++;
  }
  list.ptr = calloc(list.len + 1, sizeof *list.ptr);
  for (size_t i = 0; i < list.len; i++) {
    conform_string_dup(&list.ptr[i], words[i]);
  }
  return list;
}

static void print(const char *name, const char *type, const void *value) {
  fprintf(calls, "%s ", name);
  show(calls, type, value);
  fputc('\n', calls);
}

static void show_result(const char *type, bool is_ok, const void *value) {
  fputs(is_ok ? "ok(" : "error(", calls);
  show(calls, is_ok ? type : ERROR, value);
  fputc(')', calls);
}

/// Prints what the last call gave, as a value of this type or as an error.
static void print_result(const char *name, const char *type, bool is_ok) {
  fprintf(calls, "%s ", name);
  show_result(type, is_ok, is_ok ? (void *)&ok : (void *)&error);
  fputc('\n', calls);
}

static void use_session(uint64_t b, uint64_t w) {
  session_buffer(b, &ok.buffer, &error);
  types_span_t start = {0, 0}, all = {0, ok.buffer.length}, swapped = {2, 1};
  session_list_buffer_info_t buffers;
  session_list_window_info_t windows;
  print("session.me", "a", &(uint64_t){session_me()});
  session_label(&ok.string);
  print("session.label", "s", &ok);
  session_buffers(&buffers);
  print("session.buffers", "[" BUFFER_INFO "]", &buffers);
  session_windows(&windows);
  print("session.windows", "[" WINDOW_INFO "]", &windows);
  print("session.focus", "w", &(uint64_t){session_focus()});
  print_result("session.buffer", BUFFER_INFO, session_buffer(b, &ok.buffer, &error));
  print_result("session.buffer", BUFFER_INFO, session_buffer(NOBODY, &ok.buffer, &error));
  print_result("session.read", "s", session_read(b, &all, &ok.string, &error));
  print_result("session.read", "s", session_read(b, &swapped, &ok.string, &error));
  print_result("session.lines", "[s]", session_lines(b, 1, 2, &ok.strings, &error));
  print_result("session.lines", "[s]", session_lines(NOBODY, 1, 2, &ok.strings, &error));
  const char *regexps[] = {"[a-z]+", "("};
  for (int i = 0; i < 2; i++) {
    bool is_ok = session_find(b, &all, &TEXT(regexps[i]), 3, &ok.spans, &error);
    print_result("session.find", "[" SPAN "]", is_ok);
  }
  print_result("session.selection-of", SELECTION,
               session_selection_of(w, 0, &ok.selection, &error));
  print_result("session.selection-of", SELECTION,
               session_selection_of(w, 1, &ok.selection, &error));
  print_result("session.selection-of", SELECTION,
               session_selection_of(NOBODY, 0, &ok.selection, &error));
  const char *addresses[] = {"/two/", "/no/"};
  for (int i = 0; i < 2; i++) {
    bool is_ok = session_address(b, &start, &TEXT(addresses[i]), &ok.span, &error);
    print_result("session.address", SPAN, is_ok);
  }
  print_result("session.file-digest", "s", session_file_digest(b, &ok.string, &error));
  print_result("session.file-digest", "s", session_file_digest(NOBODY, &ok.string, &error));
  conform_list_string_t patterns = WORDS("buffer:/*", "meta", "layout");
  print_result("session.follow", "", session_follow(&patterns, &error));
  patterns = WORDS("window:*");
  print_result("session.follow", "", session_follow(&patterns, &error));
  session_features(&ok.strings);
  print("session.features", "[s]", &ok);
}

static void use_positions(uint64_t b) {
  // Before, in the middle of and behind what the units count differently.
  positions_line_column_t at = {.line = 1, .column = 5};
  for (uint32_t unit = 0; unit < 4; unit++) {
    print_result("positions.to-line-column", "(QQ)",
                 positions_to_line_column(b, 12, unit, &ok.place, &error));
    print_result("positions.from-line-column", "Q",
                 positions_from_line_column(b, &at, unit, &ok.number, &error));
  }
}

static void print_setting(const char *key) {
  bool is_set = desk_setting(&TEXT(key), &ok.string);
  fprintf(calls, "desk.setting %s", is_set ? "some(" : "none");
  show(calls, is_set ? "s" : "", &ok);
  fputs(is_set ? ")\n" : "\n", calls);
}

static void use_desk(void) {
  conform_string_t word = TEXT(WORD), port = TEXT("port");
  desk_log(2, &word);
  bool is_ok = desk_notify(2, &word, &ok.number, &error);
  desk_clear(ok.number);
  desk_clear(NOBODY);
  print_result("desk.notify", "Q", is_ok);
  print_setting("tool.conform.word");
  print_setting("tool.conform.none");
  print_result("desk.set", "", desk_set(&TEXT("tool.conform.own"), &word, &error));
  print_result("desk.set", "", desk_set(&TEXT("tool.other.own"), &word, &error));
  is_ok = desk_add_rule(0, &TEXT("[0-9]+"), &port, &ok.number, &error);
  desk_remove_rule(is_ok ? ok.number : NOBODY);
  desk_remove_rule(NOBODY);
  print_result("desk.add-rule", "Q", is_ok);
  print_result("desk.add-rule", "Q", desk_add_rule(0, &TEXT("("), &port, &ok.number, &error));
  print_result("desk.take-commands", "", desk_take_commands(NOBODY, &port, &error));
  desk_done(NOBODY, &(desk_result_void_error_t){.is_err = false});
}

/// Starts a program. Returns its id, or 0.
static uint64_t start(conform_list_string_t argv, const char *directory) {
  conform_tuple2_string_string_t word = {TEXT("WORD"), TEXT(WORD)};
  conform_list_tuple2_string_string_t environment = {&word, 1};
  bool is_ok = process_start(&argv, &TEXT(directory), &environment, &ok.number, &error);
  print_result("process.start", "p", is_ok);
  return is_ok ? ok.number : 0;
}

/// Offers a program this many bytes of input.
static void write_input(uint64_t process, size_t length) {
  conform_list_u8_t bytes = {malloc(length), length};
  memset(bytes.ptr, 'x', length);
  print_result("process.write", "Q", process_write(process, &bytes, &ok.number, &error));
  free(bytes.ptr);
}

static void use_others(void) {
  print_result("timers.set", "", timers_set(1, 1, &error));
  timers_cancel(1);
  timers_cancel(NOBODY);
  conform_list_u8_t line_feed = {(uint8_t *)"\n", 1};
  print_result("terminal.read", "s", terminal_read(NOBODY, 1, &ok.string, &error));
  print_result("terminal.send", "", terminal_send(NOBODY, &line_feed, &error));
  start(WORDS("true"), "/");
  start(WORDS("no-such-program"), "/");
  start(WORDS("cat"), "/no/such/directory");
  start(WORDS(NULL), "/");
  write_input(NOBODY, 1);
  process_close_stdin(NOBODY);
  process_kill(NOBODY);
}

static proposals_change_t edit(uint64_t base, uint64_t q0, uint64_t q1, const char *text) {
  types_splice_t *splice = malloc(sizeof *splice);
  *splice = (types_splice_t){.at = {q0, q1}, .text = TEXT(text)};
  return (proposals_change_t){
      .tag = PROPOSALS_CHANGE_EDIT,
      .val.edit = {.buffer = buffer, .base = base, .splices = {splice, 1}},
  };
}

/// Returns the text with 2 for two.
static conform_string_t replaced(uint64_t length) {
  conform_string_t text;
  session_read(buffer, &(types_span_t){0, length}, &text, &error);
  uint8_t *two = memmem(text.ptr, text.len, "two", 3);
  if (two != NULL) {
    *two = '2';
    text.len -= 2;
    memmove(two + 1, two + 3, text.len - (two + 1 - text.ptr));
  }
  return text;
}

/// Makes the next proposal, or goes on with a timer behind the last.
static void propose(void) {
  types_buffer_info_t info;
  session_buffer(buffer, &info, &error);
  uint64_t base = info.version;
  proposals_annotation_t annotation = {{0, 6}, TEXT("error"), 4, TEXT(WORD)};
  char place[4096];
  snprintf(place, sizeof place, "%.*s/b.txt:2", (int)info.directory.len, info.directory.ptr);
  const struct {
    proposals_change_t changes[2];
    size_t count;
    /// What comes besides the outcome and is to be awaited.
    const char *event;
  } steps[] = {
      {{edit(base, 0, 0, WORD "\n")}, 1, NULL},
      {{edit(base, NOBODY, NOBODY, "")}, 1, NULL},
      // The first is carried over the edit before; then somebody has changed that very text.
      {{edit(base - 1, 0, 1, "O")}, 1, NULL},
      {{edit(base - 1, 9, 10, "0")}, 1, NULL},
      {{CHANGE(REPLACE, replace, {buffer, base, replaced(info.length)})}, 1, NULL},
      {{CHANGE(ANNOTATE, annotate, {buffer, base, TEXT(WORD), {&annotation, 1}})}, 1, NULL},
      {{CHANGE(BOARD, board, {TEXT("+board"), TEXT(WORD), 1})}, 1, NULL},
      {{CHANGE(SELECT, select, {window, {1, 3}})}, 1, NULL},
      {{CHANGE(SHOW, show, {buffer, TEXT("2")})}, 1, NULL},
      {{CHANGE(TAG_SEGMENT, tag_segment, {window, TEXT(WORD), TEXT(WORD)})}, 1, NULL},
      {{CHANGE(ERRORS, errors, {info.directory, TEXT(WORD "\n")})}, 1, NULL},
      {{edit(base, 0, 1, "G"), CHANGE(PUT, put, {buffer, base})}, 2, "saved"},
      {{CHANGE(PUT, put, {buffer, base - 1})}, 1, NULL},
      {{CHANGE(GET_IF_CLEAN, get_if_clean, {buffer, base})}, 1, "saved"},
      {{CHANGE(LOOK, look, {window, TEXT("O")})}, 1, "selected"},
      {{CHANGE(OPEN, open, TEXT(place))}, 1, "selected"},
      {{CHANGE(CLOSE, close, session_focus())}, 1, NULL},
      {{edit(base, 0, 1, "g"), CHANGE(CLOSE, close, window)}, 2, NULL},
      {{CHANGE(OTHER, other, {TEXT(WORD), TEXT("{}")})}, 1, NULL},
  };
  if (step == sizeof steps / sizeof *steps) {
    print_result("timers.set", "", timers_set(1, NOBODY, &error));
    return;
  }
  proposals_list_change_t changes = {(proposals_change_t *)steps[step].changes, steps[step].count};
  const char *event = steps[step++].event;
  bool is_proposed = proposals_propose(&changes, &ok.number, &error);
  print_result("proposals.propose", "Q", is_proposed);
  if (is_proposed) {
    awaited[0] = "decided";
    awaited[1] = event;
  } else {
    propose();
  }
}

/// Takes note that something has come, and goes on if it was the last that was awaited.
static void come(const char *what) {
  bool is_awaited = false;
  for (int i = 0; i < 2; i++) {
    if (awaited[i] != NULL && strcmp(awaited[i], what) == 0) {
      awaited[i] = NULL;
      is_awaited = true;
    }
  }
  if (is_awaited && awaited[0] == NULL && awaited[1] == NULL) {
    propose();
  }
}

/// Puts what was heard where it belongs.
static void keep(struct heard new) {
  size_t at = heard_count++;
  if (at == HEARD_MAX) {
    abort();
  }
  for (; at > 0; at--) {
    const struct heard *before = &heard[at - 1];
    int order = strcmp(before->shard, new.shard);
    if (order < 0 || (order == 0 && before->place <= new.place)) {
      break;
    }
    heard[at] = *before;
  }
  heard[at] = new;
}

static void hear(const types_entry_t *entry) {
  const types_event_t *event = &entry->event;
  // The end of a buffer has the number 0, and comes last.
  struct heard new = {.place = entry->seq - 1};
  size_t length;
  FILE *out = open_memstream(&new.shard, &length);
  show_shard(out, &entry->shard);
  fclose(out);
  out = open_memstream(&new.line, &length);
  fprintf(out, "%s ", new.shard);
  show(out, "a", &entry->author);
  fprintf(out, " %s(", EVENTS[event->tag].name);
  show(out, EVENTS[event->tag].type, &event->val);
  fputs(")\n", out);
  fclose(out);
  keep(new);
  come(EVENTS[event->tag].name);
}

/// Shows all that was noted, and ends the command.
static void finish(void) {
  for (size_t i = 0; i < heard_count; i++) {
    fputs(heard[i].line, calls);
  }
  fflush(calls);
  conform_string_t text = {(uint8_t *)calls_text, calls_length};
  proposals_change_t change = CHANGE(BOARD, board, {TEXT("+conform"), text, 0});
  proposals_propose(&(proposals_list_change_t){&change, 1}, &ok.number, &error);
  types_error_t failed = {.code = 11, .message = TEXT(WORD)};
  desk_done(call, &(desk_result_void_error_t){.is_err = true, .val.err = failed});
}

bool exports_lifecycle_start(conform_list_tuple2_string_string_t *settings,
                             exports_lifecycle_interest_t *interest, types_error_t *error) {
  (void)error;
  calls = open_memstream(&calls_text, &calls_length);
  print("lifecycle.start", "[(ss)]", settings);
  *interest = (exports_lifecycle_interest_t){.follow = WORDS("buffer:/*", "meta")};
  return true;
}

void exports_lifecycle_stop(void) {}

bool exports_follower_apply(exports_follower_list_entry_t *batch, types_error_t *error) {
  (void)error;
  for (size_t i = 0; i < batch->len; i++) {
    hear(&batch->ptr[i]);
  }
  return true;
}

void exports_commands_list_commands(exports_commands_list_command_t *commands) {
  commands->len = 1;
  commands->ptr = malloc(sizeof *commands->ptr);
  conform_string_dup(&commands->ptr->name, "Conform");
  conform_string_dup(&commands->ptr->summary, "calls every function of the interface");
}

bool exports_commands_run(conform_string_t *name, types_executed_t *executed, bool *is_done,
                          types_error_t *error) {
  (void)error;
  struct {
    conform_string_t name;
    types_executed_t executed;
  } arguments = {*name, *executed};
  call = executed->call;
  buffer = executed->buffer;
  window = executed->window;
  print("commands.run", "(s" EXECUTED ")", &arguments);
  use_session(buffer, window);
  use_positions(buffer);
  use_desk();
  use_others();
  propose();
  *is_done = false;
  return true;
}

void exports_outcomes_decided(uint64_t id, exports_outcomes_result_list_landed_error_t *outcome) {
  fprintf(calls, "outcomes.decided (%" PRIu64 ", ", id);
  show_result("[(bQw)]", !outcome->is_err, &outcome->val);
  fputs(")\n", calls);
  come("decided");
}

void exports_alarms_fired(uint64_t tag) {
  print("alarms.fired", "Q", &tag);
  start(WORDS("sh", "-c", "printf \"\\000\\377$WORD\"; printf wrong >&2; exit 3"), "/");
}

void exports_children_output(uint64_t process, uint32_t channel, conform_list_u8_t *bytes) {
  (void)process;
  conform_list_u8_t *all = &output[channel - 1];
  all->ptr = realloc(all->ptr, all->len + bytes->len);
  memcpy(all->ptr + all->len, bytes->ptr, bytes->len);
  all->len += bytes->len;
  conform_list_u8_free(bytes);
}

void exports_children_writable(uint64_t process) {
  print("children.writable", "p", &process);
  write_input(process, INPUT_LEN - TAKEN_LEN);
  process_close_stdin(process);
}

void exports_children_exited(uint64_t process, int32_t code, int32_t signal) {
  struct {
    uint64_t process;
    int32_t code, signal;
  } end = {process, code, signal};
  print("children.output", "(yy)", output);
  print("children.exited", "(p(ii))", &end);
  memset(output, 0, sizeof output);
  switch (show_number('p', process)) {
  case 1:
    write_input(start(WORDS("cat"), "/"), INPUT_LEN);
    break;
  case 2:
    process_kill(start(WORDS("cat"), "/"));
    break;
  default:
    finish();
  }
}
