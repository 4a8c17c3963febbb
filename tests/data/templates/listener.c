/// Logs the events of events.wit, like tests/guests/listener.
#include <string.h>

#include "apex_sdk.h"

#pragma clang diagnostic ignored "-Wunused-parameter"
#define LOG(...) apex_log(APEX_INFO, apex_format(__VA_ARGS__))

static uint64_t unused_id;
static apex_error_t unused_error;

static bool start(apex_error_t *error) {
  viewports_visible(&(viewports_list_viewport_t){0});
  return diagnostics_watch(error) && overlays_provide_completions(error) &&
         hovers_provide(error) && services_provide(apex_string("later"), error);
}

static bool prepare(const apex_call_t *call, apex_error_t *error) {
  const char *action = apex_arguments(call);
  uint64_t id = call->call;
  apex_buffer_t body;
  if (!apex_body(call, &body, error)) {
    return false;
  }

  if (strcmp(action, "trust") == 0) {
    return project_require_trust(body.id, apex_string("git"), error);
  }
  if (strcmp(action, "watch") == 0) {
    return repository_watch(body.id, error);
  }
  if (strcmp(action, "grow") == 0) {
    return apex_alloc(40 << 20) != NULL;
  }
  if (strcmp(action, "key") == 0) {
    apex_defer();
    return input_read_key(id, apex_string("reading"), error);
  }
  if (strcmp(action, "mode") == 0) {
    keymaps_scope_t scope = {.tag = KEYMAPS_SCOPE_MODE, .val.mode = *apex_string("quiet")};
    keymaps_binding_t binding = {.keys = *apex_string("x"), .command = *apex_string("Do")};
    return keymaps_bind(&scope, &(keymaps_list_binding_t){&binding, 1}, error) &&
           keymaps_enter_mode(id, &scope.val.mode, error);
  }
  if (strcmp(action, "console") == 0) {
    return consoles_show(&(consoles_console_t){*apex_string("+chat"), 1, 0}, &id, error);
  }
  if (strcmp(action, "ask") == 0) {
    apex_string_t choices[] = {*apex_string("first"), *apex_string("second")};
    questions_question_t question = {.title = *apex_string("Which?"), .choices = {choices, 2}};
    return questions_ask(&question, &unused_id, error);
  }
  return files_read(apex_string(action), &(apex_string_t){0}, error);
}

static bool answer(const exports_service_provider_service_call_t *call, apex_string_t *text,
                   apex_error_t *error) {
  return services_defer(&unused_id, error);
}

static void attached(uint64_t client, apex_string_t name) {
  LOG("attached %llu %s", client, apex_c_string(name));
}

static void detached(uint64_t client) {
  LOG("detached %llu", client);
}

static void session_renamed(apex_string_t label) {
  LOG("session-renamed %s", apex_c_string(label));
}

static void setting_changed(uint64_t buffer, apex_string_t key) {
  LOG("setting-changed %llu", buffer);
}

static void entry(const types_entry_t *entry) {
  if (entry->event.tag == TYPES_EVENT_FILE) {
    LOG("file %llu", entry->event.val.file.buffer);
  }
}

static void file_restored(uint64_t buffer) {
  LOG("file-restored %llu", buffer);
}

static void repository_changed(uint64_t buffer) {
  LOG("repository-changed %llu", buffer);
}

static void viewports_changed(void) {
  LOG("viewports-changed");
}

static void diagnostics_changed(void) {
  diagnostics_read(NULL, &unused_id, &unused_error);
}

static void finished(uint64_t request, const exports_responses_result_response_error_t *outcome) {
  answers_list_diagnostic_t all;
  if (answers_diagnostics(request, &all, &unused_error) && all.len > 0) {
    LOG("diagnostics-changed %d %s", all.ptr->severity, apex_c_string(all.ptr->message));
  }
}

static void trust_decided(apex_string_t root, exports_trust_events_trust_scope_t scope, bool yes) {
  LOG("trust-decided %s %d %s", apex_c_string(root), scope, yes ? "true" : "false");
}

static void access_decided(exports_trust_events_access_kind_t kind, apex_string_t path, bool yes) {
  LOG("access-decided %d %s %s", kind, apex_c_string(path), yes ? "true" : "false");
}

static void key_read(uint64_t call, const apex_string_t *key) {
  apex_finish(call, NULL);
  LOG("key-read %s", key == NULL ? "none" : apex_c_string(*key));
}

static void mode_ended(apex_string_t mode, uint64_t ui) {
  LOG("mode-ended %s", apex_c_string(mode));
}

static void message_sent(apex_string_t name, apex_string_t text) {
  LOG("message-sent %s %s", apex_c_string(name), apex_c_string(text));
}

static void answered(uint64_t question, uint32_t choice) {
  LOG("answered %u", choice);
}

static void completion_requested(const exports_overlay_events_completion_request_t *request) {
  overlays_completion_t item = {.label = *apex_string("zebra"), .text = *apex_string("zebra")};
  overlays_complete(request->id, &(overlays_list_completion_t){&item, 1}, false, &unused_error);
}

static void completion_accepted(uint64_t request, uint32_t index) {
  LOG("completion-accepted %u", index);
}

static void deferred(uint64_t id) {
  services_result_string_error_t result = {.val.ok = *apex_string("7")};
  services_reply(id, &result, &unused_error);
  LOG("deferred");
}

static void hover_requested(uint64_t request, uint64_t buffer, uint64_t version, uint64_t at) {
  (void)buffer;
  (void)version;
  hovers_answer(request, &(hovers_span_t){0}, apex_string("pointed"),
                &(hovers_list_code_block_t){0}, &unused_error);
  LOG("hover-requested %llu", (unsigned long long)at);
}

static void memory_requested(void) {
  LOG("memory-requested");
}

const apex_tool_t apex_tool = {
    .follow = (const char *[]){"meta", "buffer:*", NULL},
    .commands = (const apex_command_t[]){{"Do", "prepares an event", prepare}, {0}},
    .start = start,
    .answer = answer,
    .attached = attached,
    .detached = detached,
    .session_renamed = session_renamed,
    .setting_changed = setting_changed,
    .entry = entry,
    .file_restored = file_restored,
    .repository_changed = repository_changed,
    .viewports_changed = viewports_changed,
    .diagnostics_changed = diagnostics_changed,
    .finished = finished,
    .trust_decided = trust_decided,
    .access_decided = access_decided,
    .key_read = key_read,
    .mode_ended = mode_ended,
    .message_sent = message_sent,
    .answered = answered,
    .completion_requested = completion_requested,
    .completion_accepted = completion_accepted,
    .deferred = deferred,
    .hover_requested = hover_requested,
    .memory_requested = memory_requested,
};
