/// Replaces the template's tool.c, to try the rest of the SDK.
#include <ctype.h>
#include <stdio.h>
#include <string.h>

#include "apex_sdk.h"

static uint64_t waiting;
static char word[32];

static bool shout(const apex_call_t *call, apex_error_t *error) {
  apex_buffer_t buffer;
  apex_string_t text;
  if (!apex_body(call, &buffer, error) ||
      !apex_read(&buffer, (apex_span_t){0, buffer.length}, &text, error)) {
    return false;
  }
  for (size_t i = 0; i < text.len; i++) {
    text.ptr[i] = toupper(text.ptr[i]);
  }
  return apex_replace(&buffer, (apex_span_t){0, buffer.length}, (char *)text.ptr, error);
}

static bool later(const apex_call_t *call, apex_error_t *error) {
  waiting = call->call;
  snprintf(word, sizeof word, "%s", apex_arguments(call));
  apex_defer();
  return timers_set(1, 7, error);
}

static apex_call_t stale_call;
static apex_buffer_t stale_body;

/// Edits the body, and continues when that edit arrives.
static bool stale(const apex_call_t *call, apex_error_t *error) {
  stale_call = *call;
  apex_defer();
  return apex_body(call, &stale_body, error) &&
         apex_replace(&stale_body, (apex_span_t){0, 0}, "first ", error);
}

static void end_stale(void) {
  apex_buffer_t body;
  apex_string_t text;
  apex_error_t of_body = {0}, of_read = {0};
  apex_body(&stale_call, &body, &of_body);
  apex_read(&stale_body, (apex_span_t){0, 1}, &text, &of_read);
  printf("stale %u %u\n", of_body.code, of_read.code);
  apex_finish(stale_call.call, NULL);
  stale_call.call = 0;
}

static bool missing(const apex_call_t *call, apex_error_t *error) {
  (void)call;
  apex_buffer_t buffer;
  return session_buffer(999, &buffer, error) ||
         apex_fail(error, APEX_FAILED, apex_format("kind %u", error->code));
}

static bool churn(const apex_call_t *call, apex_error_t *error) {
  apex_buffer_t buffer;
  apex_string_t text = {0};
  bool is_ok = apex_body(call, &buffer, error);
  for (int i = 0; is_ok && i < 300; i++) {
    void *mark = apex_mark();
    is_ok = apex_read(&buffer, (apex_span_t){0, buffer.length}, &text, error);
    apex_release(mark);
  }
  return is_ok && editor_print(call->call, apex_string(apex_format("read %zu\n", text.len)), error);
}

static void fired(uint64_t tag) {
  printf("timer %d for %s\n", (int)tag, word);
  apex_finish(waiting, NULL);
}

static void entry(const types_entry_t *entry) {
  apex_buffer_t buffer;
  apex_error_t error;
  if (entry->event.tag == TYPES_EVENT_EDITED &&
      session_buffer(entry->event.val.edited.buffer, &buffer, &error)) {
    if (stale_call.call != 0) {
      end_stale();
    }
    apex_layer_t layer = {0};
    for (int i = 0; i < 5; i++) {
      apex_layer_add(&layer, APEX_KIND_STYLE, (apex_span_t){0, 1}, apex_format("s%d", i), "");
    }
    const char *text = apex_format("length %d", (int)buffer.length);
    apex_layer_add(&layer, APEX_KIND_END_OF_LINE, (apex_span_t){0}, "comment", text);
    apex_layer_show(&layer, &buffer, "length", &error);
  }
}

const apex_tool_t apex_tool = {
    .follow = (const char *const[]){"buffer:*.txt", NULL},
    .commands = (const apex_command_t[]){
        {"Shout", "", shout},
        {"Later", "", later},
        {"Stale", "", stale},
        {"Missing", "", missing},
        {"Churn", "", churn},
        {0},
    },
    .fired = fired,
    .entry = entry,
};
