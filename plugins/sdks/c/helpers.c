/// Shortcuts for strings, errors, buffers and decorations.
#include <ctype.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "apex_sdk.h"

/// The most code points that always fit in one read of 1 MiB.
enum { READ_COUNT = 1 << 18 };
static const char SPACES[] = " \t\r\n";

char *apex_format(const char *format, ...) {
  va_list arguments;
  va_start(arguments, format);
  size_t size = vsnprintf(NULL, 0, format, arguments) + 1;
  va_end(arguments);
  char *text = apex_alloc(size);
  va_start(arguments, format);
  vsnprintf(text, size, format, arguments);
  va_end(arguments);
  return text;
}

apex_string_t *apex_string(const char *text) {
  apex_string_t *string = apex_alloc(sizeof *string);
  apex_string_set(string, text);
  return string;
}

char *apex_c_string(apex_string_t text) {
  return memcpy(apex_alloc(text.len + 1), text.ptr, text.len);
}

bool apex_fail(apex_error_t *error, apex_error_kind_t kind, const char *message) {
  *error = (apex_error_t){.code = kind, .retry = kind == APEX_RETRY};
  apex_string_dup(&error->message, message);
  return false;
}

void apex_log(apex_level_t level, const char *text) {
  desk_log(level, apex_string(text));
}

static char *trim(char *text) {
  text += strspn(text, SPACES);
  for (char *end = strchr(text, 0); end > text && isspace((unsigned char)end[-1]);) {
    *--end = 0;
  }
  return text;
}

char *apex_arguments(const apex_call_t *call) {
  char *rest = strpbrk(trim(apex_c_string(call->text)), SPACES);
  return trim(rest != NULL ? rest : apex_c_string(call->argument));
}

bool apex_current_body(const apex_call_t *call, apex_buffer_t *buffer, apex_error_t *error) {
  session_list_window_info_t windows;
  session_windows(&windows);
  for (size_t i = 0; i < windows.len; i++) {
    if (windows.ptr[i].id == call->window && windows.ptr[i].body != 0) {
      return session_buffer(windows.ptr[i].body, buffer, error);
    }
  }
  return apex_fail(error, APEX_NOT_FOUND,
                   "there is no buffer here; run the command in a file's window");
}

bool apex_read(const apex_buffer_t *buffer, apex_span_t at, apex_string_t *text,
               apex_error_t *error) {
  apex_buffer_t now;
  if (!session_buffer(buffer->id, &now, error)) {
    return false;
  }
  if (now.version != buffer->version) {
    return apex_fail(error, APEX_STALE,
                     "the text has changed since the buffer was taken; read it before waiting");
  }
  if (at.q0 > at.q1 || at.q1 > buffer->length) {
    return apex_fail(error, APEX_OUT_OF_RANGE, "the span is not inside the buffer");
  }
  size_t count = (at.q1 - at.q0 + READ_COUNT - 1) / READ_COUNT, len = 0;
  apex_string_t *chunks = apex_alloc(count * sizeof *chunks);
  for (size_t i = 0; i < count; i++, at.q0 += READ_COUNT) {
    apex_span_t chunk = {at.q0, i + 1 < count ? at.q0 + READ_COUNT : at.q1};
    if (!session_read(buffer->id, &chunk, &chunks[i], error)) {
      return false;
    }
    len += chunks[i].len;
  }
  *text = (apex_string_t){.ptr = apex_alloc(len + 1)};
  for (size_t i = 0; i < count; i++) {
    memcpy(text->ptr + text->len, chunks[i].ptr, chunks[i].len);
    text->len += chunks[i].len;
  }
  return true;
}

static bool propose(proposals_change_t change, apex_error_t *error) {
  uint64_t id;
  return proposals_propose(&(proposals_list_change_t){&change, 1}, &id, error);
}

bool apex_replace(const apex_buffer_t *buffer, apex_span_t at, const char *text,
                  apex_error_t *error) {
  types_splice_t splice = {at, *apex_string(text)};
  proposals_edit_t edit = {buffer->id, buffer->version, {&splice, 1}};
  return propose((proposals_change_t){PROPOSALS_CHANGE_EDIT, {.edit = edit}}, error);
}

bool apex_show_output(const char *name, const char *text, apex_error_t *error) {
  proposals_board_t board = {.name = *apex_string(name), .text = *apex_string(text)};
  return propose((proposals_change_t){PROPOSALS_CHANGE_BOARD, {.board = board}}, error);
}

/// Returns an array with room for one more item. Its capacity is the next power of 2.
static void *reserve(void *items, size_t count, size_t size) {
  if (count == 0) {
    return apex_alloc(size);
  }
  bool is_full = (count & (count - 1)) == 0;
  return is_full ? memcpy(apex_alloc(2 * count * size), items, count * size) : items;
}

static uint32_t style_index(apex_list_string_t *styles, const char *style) {
  size_t len = strlen(style);
  for (size_t i = 0; i < styles->len; i++) {
    if (styles->ptr[i].len == len && memcmp(styles->ptr[i].ptr, style, len) == 0) {
      return i;
    }
  }
  styles->ptr = reserve(styles->ptr, styles->len, sizeof *styles->ptr);
  apex_string_dup(&styles->ptr[styles->len], style);
  return styles->len++;
}

void apex_layer_add(apex_layer_t *layer, apex_kind_t kind, apex_span_t at, const char *style,
                    const char *text) {
  decorations_decoration_t item = {at, kind, style_index(&layer->styles, style), {0}};
  apex_string_dup(&item.text, text);
  layer->items.ptr = reserve(layer->items.ptr, layer->items.len, sizeof item);
  layer->items.ptr[layer->items.len++] = item;
}

bool apex_layer_show(apex_layer_t *layer, const apex_buffer_t *buffer, const char *name,
                     apex_error_t *error) {
  return decorations_set(buffer->id, buffer->version, apex_string(name), NULL, &layer->styles,
                         &layer->items, error);
}
