/// The command `{{Word}}` lists the most frequent words in a buffer in the window `+{{name}}`.
///
/// This file talks with apex, as build/apex.h has it. What apex hands over is freed here, by the
/// functions whose names end in `_free`.
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "apex.h"
#include "words.h"

enum {
  /// As many code points as are never more than 1 MiB of UTF-8, the most that one read gives.
  PIECE = 1 << 18,
  /// A level of the log.
  WARNING = 3,
};

/// Returns a string for a call that only reads it.
static apex_string_t borrow(const char *text) {
  return (apex_string_t){.ptr = (uint8_t *)text, .len = strlen(text)};
}

/// Returns the text that a window shows; 0 when there is none.
static uint64_t body_of(uint64_t window) {
  session_list_window_info_t windows;
  session_windows(&windows);
  uint64_t body = 0;
  for (size_t i = 0; i < windows.len; i++) {
    if (windows.ptr[i].id == window) {
      body = windows.ptr[i].body;
    }
  }
  session_list_window_info_free(&windows);
  return body;
}

/// Finds what is selected in a window, or its whole text if nothing is.
static bool find_selected(uint64_t window, uint64_t body, types_span_t *at, types_error_t *error) {
  types_buffer_info_t info;
  types_selection_t selection;
  if (!session_buffer(body, &info, error)) {
    return false;
  }
  *at = (types_span_t){.q0 = 0, .q1 = info.length};
  types_buffer_info_free(&info);
  if (!session_selection_of(window, 0, &selection, error)) {
    return false;
  }
  if (selection.at.q0 < selection.at.q1) {
    *at = selection.at;
  }
  return true;
}

/// Writes a stretch of a text to a file.
static bool copy(uint64_t body, types_span_t at, FILE *to, types_error_t *error) {
  while (at.q0 < at.q1) {
    types_span_t piece = {.q0 = at.q0, .q1 = at.q1 - at.q0 < PIECE ? at.q1 : at.q0 + PIECE};
    apex_string_t text;
    if (!session_read(body, &piece, &text, error)) {
      return false;
    }
    fwrite(text.ptr, 1, text.len, to);
    apex_string_free(&text);
    at.q0 = piece.q1;
  }
  return true;
}

/// Shows a text in the tool's window.
static bool show(const char *text, types_error_t *error) {
  proposals_change_t change = {
      .tag = PROPOSALS_CHANGE_BOARD,
      .val.board = {.name = borrow("+{{name}}"), .text = borrow(text)},
  };
  proposals_list_change_t changes = {.ptr = &change, .len = 1};
  uint64_t id;
  return proposals_propose(&changes, &id, error);
}

/// Follows nothing: the command reads what it needs when it is executed.
bool exports_lifecycle_start(apex_list_tuple2_string_string_t *settings,
                             exports_lifecycle_interest_t *interest, types_error_t *error) {
  (void)error;
  apex_list_tuple2_string_string_free(settings);
  *interest = (exports_lifecycle_interest_t){0};
  return true;
}

void exports_lifecycle_stop(void) {}

void exports_commands_list_commands(exports_commands_list_command_t *commands) {
  commands->len = 1;
  commands->ptr = malloc(sizeof *commands->ptr);
  apex_string_dup(&commands->ptr->name, "{{Word}}");
  apex_string_dup(&commands->ptr->summary, "lists the most frequent words in a buffer");
}

bool exports_commands_run(apex_string_t *name, types_executed_t *call, bool *is_done,
                          types_error_t *error) {
  uint64_t window = call->window, body = body_of(window);
  apex_string_free(name);
  types_executed_free(call);
  char *text;
  size_t length;
  FILE *file = open_memstream(&text, &length);
  types_span_t at;
  *is_done = find_selected(window, body, &at, error) && copy(body, at, file, error);
  fclose(file);
  if (*is_done) {
    char *list = most_frequent_words(text, length);
    *is_done = show(list, error);
    free(list);
  }
  free(text);
  return *is_done;
}

/// Hears what became of a proposal.
void exports_outcomes_decided(uint64_t id, exports_outcomes_result_list_landed_error_t *outcome) {
  (void)id;
  if (outcome->is_err) {
    desk_log(WARNING, &outcome->val.err.message);
  }
  exports_outcomes_result_list_landed_error_free(outcome);
}
