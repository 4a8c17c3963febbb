/// Implements the component's exports in terms of `apex_tool`, and owns the temporary memory.
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "apex_sdk.h"

typedef struct block {
  struct block *previous;
  max_align_t data[];
} block_t;

static block_t *newest;
/// Whether the blocks belong to a call that has returned. They are freed only when the next call
/// begins, because apex reads a call's results after it returns.
static bool is_stale;
static bool is_deferred;

static void begin(void) {
  if (is_stale) {
    is_stale = is_deferred = false;
    apex_release(NULL);
  }
}

void *apex_alloc(size_t size) {
  begin();
  block_t *block = size < SIZE_MAX / 2 ? calloc(1, sizeof *block + size) : NULL;
  if (block == NULL) {
    abort();
  }
  block->previous = newest;
  newest = block;
  return block->data;
}

void *apex_mark(void) {
  return newest;
}

void apex_release(void *mark) {
  while (newest != NULL && newest != mark) {
    block_t *block = newest;
    newest = block->previous;
    free(block);
  }
}

/// Allocates the arguments and results that apex passes to the tool.
__attribute__((export_name("cabi_realloc")))
void *cabi_realloc(void *old, size_t old_size, size_t align, size_t size) {
  (void)align;
  void *new = apex_alloc(size);
  return old_size == 0 ? new : memcpy(new, old, old_size < size ? old_size : size);
}

/// Replaces `free` in the generated bindings.
void apex_keep(void *memory) {
  (void)memory;
}

/// The WASI adapter gets its state from `cabi_realloc` at the first system call, and keeps it.
__attribute__((constructor)) static void keep_adapter_state(void) {
  isatty(STDERR_FILENO);
  newest = NULL;
}

/// The bindings refer to an object file with the world's types. The linker reads wit/ instead.
__attribute__((weak)) void __component_type_object_force_link_apex(void) {}

void apex_defer(void) {
  is_deferred = true;
}

/// The text to which the selection of an unfinished command refers.
typedef struct start {
  struct start *next;
  uint64_t call, buffer, version;
} start_t;

static start_t *starts;

/// Returns the link to a command's start, which is NULL if it has none.
static start_t **start_of(uint64_t call) {
  start_t **link = &starts;
  while (*link != NULL && (*link)->call != call) {
    link = &(*link)->next;
  }
  return link;
}

static void note_start(const apex_call_t *call) {
  apex_buffer_t body;
  apex_error_t error;
  if (!apex_current_body(call, &body, &error)) {
    return;
  }

  start_t *start = malloc(sizeof *start);
  if (start == NULL) {
    abort();
  }
  *start = (start_t){starts, call->call, body.id, body.version};
  starts = start;
}

static void forget_start(uint64_t call) {
  start_t **link = start_of(call), *start = *link;
  if (start != NULL) {
    *link = start->next;
    free(start);
  }
}

bool apex_body(const apex_call_t *call, apex_buffer_t *buffer, apex_error_t *error) {
  if (!apex_current_body(call, buffer, error)) {
    return false;
  }

  const start_t *start = *start_of(call->call);
  if (start != NULL && (start->buffer != buffer->id || start->version != buffer->version)) {
    return apex_fail(error, APEX_CONFLICT,
                     "the text has changed since the command started; run it again");
  }
  return true;
}

void apex_finish(uint64_t call, const apex_error_t *error) {
  desk_result_void_error_t outcome = {.is_err = error != NULL};
  if (error != NULL) {
    outcome.val.err = *error;
  }
  forget_start(call);
  desk_done(call, &outcome);
}

static void end(void) {
  is_stale = true;
}

static void flush_and_end(void) {
  apex_error_t error = {0};
  if (apex_tool.flush != NULL && !session_batch_continues() && !apex_tool.flush(&error)) {
    desk_log(APEX_WARNING, &error.message);
  }
  end();
}

/// Passes an event to its callback, if the tool has one.
#define SEND(callback, ...)            \
  do {                                 \
    begin();                           \
    if (apex_tool.callback != NULL) {  \
      apex_tool.callback(__VA_ARGS__); \
    }                                  \
    flush_and_end();                   \
  } while (0)

bool exports_lifecycle_start(apex_list_tuple2_string_string_t *settings,
                             exports_lifecycle_interest_t *interest, apex_error_t *error) {
  (void)settings;
  begin();
  size_t count = 0;
  while (apex_tool.follow != NULL && apex_tool.follow[count] != NULL) {
    count++;
  }
  apex_string_t *follow = apex_alloc(count * sizeof *follow);
  for (size_t i = 0; i < count; i++) {
    apex_string_set(&follow[i], apex_tool.follow[i]);
  }
  *interest = (exports_lifecycle_interest_t){.follow = {follow, count}};
  apex_fail(error, APEX_FAILED, "the tool cannot start");
  bool is_started = apex_tool.start == NULL || apex_tool.start(error);
  flush_and_end();
  return is_started;
}

void exports_lifecycle_stop(void) {
  begin();
  if (apex_tool.stop != NULL) {
    apex_tool.stop();
  }
  end();
}

bool exports_follower_apply(exports_follower_list_entry_t *batch, apex_error_t *error) {
  (void)error;
  begin();
  for (size_t i = 0; apex_tool.entry != NULL && i < batch->len; i++) {
    void *mark = apex_mark();
    apex_tool.entry(&batch->ptr[i]);
    apex_release(mark);
  }
  flush_and_end();
  return true;
}

static size_t command_count(void) {
  size_t count = 0;
  while (apex_tool.commands != NULL && apex_tool.commands[count].name != NULL) {
    count++;
  }
  return count;
}

void exports_commands_list_commands(exports_commands_list_command_t *list) {
  list->len = command_count();
  list->ptr = apex_alloc(list->len * sizeof *list->ptr);
  for (size_t i = 0; i < list->len; i++) {
    apex_string_set(&list->ptr[i].name, apex_tool.commands[i].name);
    apex_string_set(&list->ptr[i].summary, apex_tool.commands[i].summary);
  }
  end();
}

bool exports_commands_run(apex_string_t *name, apex_call_t *call, bool *is_done,
                          apex_error_t *error) {
  const char *word = apex_c_string(*name);
  bool is_ok = apex_fail(error, APEX_FAILED, "the command failed");
  for (size_t i = 0, count = command_count(); i < count; i++) {
    if (strcmp(apex_tool.commands[i].name, word) == 0) {
      is_ok = apex_tool.commands[i].run(call, error);
      break;
    }
  }
  if (is_ok && is_deferred) {
    note_start(call);
  }
  *is_done = !is_deferred;
  flush_and_end();
  return is_ok;
}

bool exports_plumber_plumb(apex_string_t *port, apex_call_t *call, bool *is_handled,
                           apex_error_t *error) {
  (void)error;
  begin();
  *is_handled = apex_tool.plumb != NULL && apex_tool.plumb(*port, call);
  flush_and_end();
  return true;
}

bool exports_save_hook_before_put(uint64_t put, uint64_t buffer) {
  begin();
  apex_error_t error = {0};
  bool is_ok = apex_tool.before_put == NULL || apex_tool.before_put(put, buffer, &error);
  if (!is_ok) {
    desk_log(APEX_WARNING, &error.message);
  }
  bool is_done = !is_ok || !is_deferred;
  flush_and_end();
  return is_done;
}

/// Does not flush, which would run with only the caller's permissions.
bool exports_service_provider_answer(exports_service_provider_service_call_t *call,
                                     apex_string_t *answer, apex_error_t *error) {
  apex_fail(error, APEX_FAILED, "the service has no answer");
  *answer = (apex_string_t){0};
  bool is_ok = apex_tool.answer != NULL && apex_tool.answer(call, answer, error);
  end();
  return is_ok;
}

void exports_highlighter_highlight(apex_string_t *language, apex_string_t *text,
                                   apex_span_t *within,
                                   exports_highlighter_list_styled_span_t *spans) {
  begin();
  *spans = apex_tool.highlight != NULL ? apex_tool.highlight(*language, *text, *within)
                                       : (exports_highlighter_list_styled_span_t){0};
  end();
}

void exports_transfer_suspend(apex_list_u8_t *state) {
  begin();
  *state = apex_tool.suspend != NULL ? apex_tool.suspend() : (apex_list_u8_t){0};
  end();
}

void exports_outcomes_decided(uint64_t id, exports_outcomes_result_list_landed_error_t *outcome) {
  if (outcome->is_err) {
    const char *message = apex_c_string(outcome->val.err.message);
    apex_log(APEX_INFO, apex_format("proposal %llu: %s", (unsigned long long)id, message));
  }
  SEND(decided, id, outcome);
}

void exports_transfer_resume(apex_list_u8_t *state) {
  SEND(resume, *state);
}

void exports_alarms_fired(uint64_t tag) {
  SEND(fired, tag);
}

void exports_children_output(uint64_t id, uint32_t channel, apex_list_u8_t *bytes) {
  SEND(output, id, channel, *bytes);
}

void exports_children_writable(uint64_t id) {
  SEND(writable, id);
}

void exports_children_exited(uint64_t id, int32_t code, int32_t signal) {
  SEND(exited, id, code, signal);
}

void exports_responses_listed(uint64_t id, apex_list_string_t *paths) {
  SEND(listed, id, *paths);
}

void exports_responses_matched(uint64_t id, exports_responses_list_line_match_t *matches) {
  SEND(matched, id, *matches);
}

void exports_responses_changed(uint64_t id, exports_responses_list_file_change_t *changes) {
  SEND(changed, id, *changes);
}

void exports_responses_finished(uint64_t id, exports_responses_result_response_error_t *outcome) {
  SEND(finished, id, outcome);
}

void exports_responses_lease_ended(uint64_t buffer) {
  SEND(lease_ended, buffer);
}

void exports_http_responses_received(
    uint64_t id, exports_http_responses_result_http_response_error_t *outcome) {
  SEND(received, id, outcome);
}

void exports_overlay_events_query_changed(uint64_t id, uint64_t generation, apex_string_t *query) {
  SEND(query_changed, id, generation, *query);
}

void exports_overlay_events_picked(uint64_t id, exports_overlay_events_choice_t *choice) {
  SEND(picked, id, choice);
}

void exports_overlay_events_submitted(uint64_t id, apex_string_t *text) {
  SEND(submitted, id, *text);
}

void exports_overlay_events_cancelled(uint64_t id) {
  SEND(cancelled, id);
}

void exports_overlay_events_completion_requested(
    exports_overlay_events_completion_request_t *request) {
  SEND(completion_requested, request);
}

void exports_overlay_events_completion_selected(uint64_t request, uint32_t index) {
  SEND(completion_selected, request, index);
}

void exports_session_events_attached(uint64_t client, apex_string_t *name) {
  SEND(attached, client, *name);
}

void exports_session_events_detached(uint64_t client) {
  SEND(detached, client);
}

void exports_session_events_session_renamed(apex_string_t *label) {
  SEND(session_renamed, *label);
}

void exports_buffer_events_setting_changed(uint64_t buffer, apex_string_t *key) {
  SEND(setting_changed, buffer, *key);
}

void exports_buffer_events_file_restored(uint64_t buffer) {
  SEND(file_restored, buffer);
}

void exports_repository_events_repository_changed(uint64_t buffer) {
  SEND(repository_changed, buffer);
}

void exports_viewport_events_viewports_changed(void) {
  SEND(viewports_changed);
}

void exports_diagnostic_events_diagnostics_changed(void) {
  SEND(diagnostics_changed);
}

void exports_trust_events_trust_decided(
    apex_string_t *root, exports_trust_events_trust_scope_t scope, bool trusted) {
  SEND(trust_decided, *root, scope, trusted);
}

void exports_trust_events_access_decided(
    exports_trust_events_access_kind_t kind, apex_string_t *target, bool allowed) {
  SEND(access_decided, kind, *target, allowed);
}

void exports_input_events_key_read(uint64_t call, apex_string_t *key) {
  SEND(key_read, call, key);
}

void exports_input_events_mode_ended(apex_string_t *mode, uint64_t ui) {
  SEND(mode_ended, *mode, ui);
}

void exports_console_events_message_sent(apex_string_t *name, apex_string_t *text) {
  SEND(message_sent, *name, *text);
}

void exports_question_events_answered(uint64_t question, uint32_t choice) {
  SEND(answered, question, choice);
}

void exports_completion_events_completion_accepted(uint64_t request, uint32_t index) {
  SEND(completion_accepted, request, index);
}

void exports_hover_events_hover_requested(
    uint64_t request, uint64_t buffer, uint64_t version, uint64_t position) {
  SEND(hover_requested, request, buffer, version, position);
}

void exports_service_events_deferred(uint64_t id) {
  SEND(deferred, id);
}

void exports_resource_events_memory_requested(void) {
  SEND(memory_requested);
}
