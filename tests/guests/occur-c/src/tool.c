// `Occur TEXT` marks the lines that contain TEXT and lists them in a picker: decorations and
// overlays without the Rust SDK. It handles buffers of up to 1 MiB and the first 4,096 matches.

#include <stdlib.h>
#include <string.h>

#include "occur.h"

#define STRING(literal) ((occur_string_t){(uint8_t *)(literal), sizeof(literal) - 1})

enum { MATCH_COUNT_MAX = 4096, STYLE = 0, SIGN = 1 };

static overlays_item_t items[MATCH_COUNT_MAX];
static decorations_decoration_t marks[2 * MATCH_COUNT_MAX];

static uint32_t code_points(const uint8_t *from, const uint8_t *to) {
  uint32_t count = 0;
  for (; from < to; from++) count += (*from & 0xc0) != 0x80;
  return count;
}

// Fills `items` and `marks`, which borrow from `text` and `path`. Returns the number of items.
static size_t search(occur_string_t text, occur_string_t needle, occur_string_t path) {
  size_t count = 0;
  uint64_t position = 0;
  uint8_t *line = text.ptr, *end = text.ptr + text.len;
  for (uint32_t number = 1; line < end && count < MATCH_COUNT_MAX; number++) {
    uint8_t *newline = memchr(line, '\n', end - line);
    uint8_t *next = newline ? newline + 1 : end;
    size_t len = (newline ? newline : end) - line;
    if (len > 0 && line[len - 1] == '\r') len--;
    uint8_t *match = memmem(line, len, needle.ptr, needle.len);
    if (match) {
      uint32_t column = code_points(line, match);
      types_span_t at = {position + column, position + code_points(line, match + needle.len)};
      marks[2 * count] = (decorations_decoration_t){at, STYLE, 0, STRING("")};
      marks[2 * count + 1] = (decorations_decoration_t){at, SIGN, 0, STRING("@")};
      overlays_location_t location = {path, number, column + 1};
      items[count++] = (overlays_item_t){{line, len}, STRING(""), {true, location}};
    }
    position += code_points(line, next);
    line = next;
  }
  return count;
}

static bool show(uint64_t call, types_buffer_info_t *buffer, size_t count, types_error_t *err) {
  occur_list_string_t styles = {&STRING("keyword"), 1};
  decorations_list_decoration_t layer = {marks, 2 * count};
  overlays_picker_t options = {STRING("Occur"), STRING(""), buffer->directory, false, STRING("")};
  uint64_t picker;
  return decorations_set(buffer->id, buffer->version, &STRING("all"), NULL, &styles, &layer, err) &&
         overlays_pick(call, &options, &picker, err) &&
         overlays_add_items(picker, 0, &(overlays_list_item_t){items, count}, true, err);
}

static uint64_t body_of(uint64_t window) {
  session_list_window_info_t windows;
  session_windows(&windows);
  uint64_t body = 0;
  for (size_t i = 0; i < windows.len; i++) {
    if (windows.ptr[i].id == window) body = windows.ptr[i].body;
  }
  session_list_window_info_free(&windows);
  return body;
}

bool exports_commands_run(occur_string_t *name, types_executed_t *call, bool *is_finished,
                          types_error_t *err) {
  size_t skipped = name->len + (call->text.len > name->len);
  occur_string_t needle = {call->text.ptr + skipped, call->text.len - skipped}, text = {0};
  types_buffer_info_t buffer = {0};
  bool is_ok = session_buffer(body_of(call->window), &buffer, err) &&
               session_read(buffer.id, &(types_span_t){0, buffer.length}, &text, err) &&
               show(call->call, &buffer, search(text, needle, buffer.name), err);
  occur_string_free(&text);
  types_buffer_info_free(&buffer);
  types_executed_free(call);
  occur_string_free(name);
  *is_finished = true;
  return is_ok;
}

void exports_commands_list_commands(exports_commands_list_command_t *ret) {
  *ret = (exports_commands_list_command_t){malloc(sizeof *ret->ptr), 1};
  if (!ret->ptr) abort();
  occur_string_dup(&ret->ptr->name, "Occur");
  occur_string_dup(&ret->ptr->summary, "list the lines that contain a text");
}

bool exports_lifecycle_start(occur_list_tuple2_string_string_t *settings,
                             exports_lifecycle_interest_t *ret, types_error_t *err) {
  occur_list_tuple2_string_string_free(settings);
  *ret = (exports_lifecycle_interest_t){0};
  return overlays_declare_commands(&(occur_list_string_t){&STRING("Occur"), 1}, err);
}

void exports_lifecycle_stop(void) {}
