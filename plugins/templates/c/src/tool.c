/// The command `{{Word}}` lists the most frequent words in a buffer in the window `+{{name}}`.
#include <stdlib.h>

#include "apex_sdk.h"
#include "words.h"

static bool count(const apex_call_t *call, apex_error_t *error) {
  apex_buffer_t buffer;
  if (!apex_body(call, &buffer, error)) {
    return false;
  }
  apex_span_t at = call->body_selection;
  if (at.q0 == at.q1) {
    at = (apex_span_t){0, buffer.length};
  }
  apex_string_t text;
  if (!apex_read(&buffer, at, &text, error)) {
    return false;
  }
  char *list = most_frequent_words((char *)text.ptr, text.len);
  bool is_shown = apex_show_output("+{{name}}", list, error);
  free(list);
  return is_shown;
}

const apex_tool_t apex_tool = {
    .commands = (const apex_command_t[]){
        {"{{Word}}", "lists the most frequent words in a buffer", count},
        {},
    },
};
