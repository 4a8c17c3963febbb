/// Write tools for the apex editor in C.
///
/// Define `apex_tool`. The generated file api/apex.h declares every function of the
/// interface: `session.read` is `session_read`. A function that can fail returns false and sets
/// its last argument.
///
/// Everything that apex or this SDK gives you is temporary. It is freed when your callback returns,
/// so never free it, and copy whatever you keep. apex never frees or keeps what you give it.
#ifndef APEX_SDK_H
#define APEX_SDK_H

#include "apex.h"

typedef types_buffer_info_t apex_buffer_t;
typedef types_error_t apex_error_t;
/// One invocation of a command.
typedef types_executed_t apex_call_t;
/// A range of text. Positions count code points, not bytes.
typedef types_span_t apex_span_t;

/// The values of `apex_error_t.code`, which wit/types.wit explains.
typedef enum {
  APEX_NOT_GRANTED = 1,
  APEX_PENDING_GRANT,
  APEX_NOT_FOUND,
  APEX_OUT_OF_RANGE,
  APEX_STALE,
  APEX_LIMIT,
  APEX_UNSUPPORTED,
  APEX_CONFLICT,
  APEX_SPLIT_LEADERSHIP,
  APEX_REFUSED,
  APEX_FAILED,
  APEX_RETRY,
} apex_error_kind_t;

/// The importance of a log line or notice.
typedef enum { APEX_TRACE, APEX_DEBUG, APEX_INFO, APEX_WARNING, APEX_ERROR } apex_level_t;

/// The kinds of decoration, which wit/decorations.wit explains.
typedef enum {
  APEX_KIND_STYLE,
  APEX_KIND_SIGN,
  APEX_KIND_END_OF_LINE,
  APEX_KIND_HINT,
  APEX_KIND_INFORMATION,
  APEX_KIND_WARNING,
  APEX_KIND_ERROR,
  APEX_KIND_INLINE,
  APEX_KIND_LINES_ABOVE,
  APEX_KIND_LINES_BELOW,
  APEX_KIND_FOLDABLE,
  APEX_KIND_FOLDED,
  APEX_KIND_ROWS,
} apex_kind_t;

/// A word that the user can execute. The user sees any error of `run`.
typedef struct {
  const char *name;
  const char *summary;
  bool (*run)(const apex_call_t *call, apex_error_t *error);
} apex_command_t;

/// The behaviour of a tool. Every field is optional, and apex calls one function at a time.
typedef struct {
  /// The shards whose events the tool receives, such as "buffer:*.c" or "layout". Ends with NULL.
  const char *const *follow;
  /// Ends with `{0}`.
  const apex_command_t *commands;

  /// Called first in every instance. An error stops the tool.
  bool (*start)(apex_error_t *error);
  /// Called after `start`, and after each command, single event or batch. Do expensive work here,
  /// so that a burst of edits causes it once. An error is logged.
  bool (*flush)(apex_error_t *error);
  /// Called before a save, if `editor_hook_put` asked for that. An error is logged.
  bool (*before_put)(uint64_t put, uint64_t buffer, apex_error_t *error);
  /// Handles text that matched a rule from `desk_add_rule`. False passes it on.
  bool (*plumb)(apex_string_t port, const apex_call_t *call);
  /// Answers another tool's call of a service from `services_provide`.
  bool (*answer)(const exports_service_provider_service_call_t *call, apex_string_t *answer,
                 apex_error_t *error);
  /// Colours a span of code, if `highlighting_provide_highlighting` offered that.
  exports_highlighter_list_styled_span_t (*highlight)(apex_string_t language, apex_string_t text,
                                                      apex_span_t within);
  /// Returns at most 1 MiB of state for the tool's next instance or version.
  apex_list_u8_t (*suspend)(void);
  /// Receives the result of `suspend`, after `start`.
  void (*resume)(apex_list_u8_t state);
  /// Called last, if time allows.
  void (*stop)(void);

  /// Handles an event of a followed shard. Reads already see the end of its batch.
  void (*entry)(const types_entry_t *entry);

  // The other events have the names and arguments of the exported functions in wit/.
  void (*decided)(uint64_t proposal, const exports_outcomes_result_list_landed_error_t *outcome);
  void (*fired)(uint64_t tag);
  void (*output)(uint64_t process, uint32_t channel, apex_list_u8_t bytes);
  void (*writable)(uint64_t process);
  void (*exited)(uint64_t process, int32_t code, int32_t signal);
  void (*listed)(uint64_t request, apex_list_string_t paths);
  void (*matched)(uint64_t request, exports_responses_list_line_match_t matches);
  void (*changed)(uint64_t request, exports_responses_list_file_change_t changes);
  void (*finished)(uint64_t request, const exports_responses_result_response_error_t *outcome);
  void (*received)(uint64_t request,
                   const exports_http_responses_result_http_response_error_t *outcome);
  void (*lease_ended)(uint64_t buffer);
  void (*query_changed)(uint64_t overlay, uint64_t generation, apex_string_t query);
  void (*picked)(uint64_t overlay, const exports_overlay_events_choice_t *choice);
  void (*submitted)(uint64_t overlay, apex_string_t text);
  void (*cancelled)(uint64_t overlay);
  void (*completion_requested)(const exports_overlay_events_completion_request_t *request);
  void (*completion_selected)(uint64_t request, uint32_t index);

  // The events of wit/events.wit. An option that is none is NULL.
  void (*attached)(uint64_t client, apex_string_t name);
  void (*detached)(uint64_t client);
  void (*session_renamed)(apex_string_t label);
  void (*setting_changed)(uint64_t buffer, apex_string_t key);
  void (*file_restored)(uint64_t buffer);
  void (*repository_changed)(uint64_t buffer);
  void (*viewports_changed)(void);
  void (*diagnostics_changed)(void);
  void (*trust_decided)(
      apex_string_t root, exports_trust_events_trust_scope_t scope, bool trusted);
  void (*access_decided)(
      exports_trust_events_access_kind_t kind, apex_string_t target, bool allowed);
  void (*key_read)(uint64_t call, const apex_string_t *key);
  void (*mode_ended)(apex_string_t mode, uint64_t ui);
  void (*message_sent)(apex_string_t name, apex_string_t text);
  void (*answered)(uint64_t question, uint32_t choice);
  void (*completion_accepted)(uint64_t request, uint32_t index);
  void (*hover_requested)(uint64_t request, uint64_t buffer, uint64_t version, uint64_t position);
  void (*deferred)(uint64_t id);
  void (*memory_requested)(void);
} apex_tool_t;

/// The tool of this component.
extern const apex_tool_t apex_tool;

/// Returns temporary memory, filled with zeros. The tool crashes if there is none left.
void *apex_alloc(size_t size);
/// Returns a mark for `apex_release`.
void *apex_mark(void);
/// Frees the temporary memory that was allocated after a mark, for example in a long loop.
void apex_release(void *mark);

/// Returns a temporary string, formatted as by `printf`.
char *apex_format(const char *format, ...) __attribute__((format(printf, 1, 2)));
/// Returns a C string as an argument for the interface, without copying its text. It must be UTF-8.
apex_string_t *apex_string(const char *text);
/// Returns a temporary copy that ends with a zero byte, which the interface's strings lack.
char *apex_c_string(apex_string_t text);

/// Sets an error and returns false.
bool apex_fail(apex_error_t *error, apex_error_kind_t kind, const char *message);
/// Writes a line to the log that `apex tool log NAME` prints.
void apex_log(apex_level_t level, const char *text);

/// Returns the text after the command's name, or else the argument of the mouse chord.
char *apex_arguments(const apex_call_t *call);
/// Finds the buffer in the body of the window where the command ran. While the command is
/// deferred, it fails once the text has changed, because `body_selection` would then be other text.
bool apex_body(const apex_call_t *call, apex_buffer_t *buffer, apex_error_t *error);
/// Like `apex_body`, even if the text has changed. Do not use it with `body_selection`.
bool apex_current_body(const apex_call_t *call, apex_buffer_t *buffer, apex_error_t *error);
/// Leaves the current command or save hook unfinished when it returns. Call `apex_finish` or
/// `editor_continue_put` later.
void apex_defer(void);
/// Ends a deferred command, given its `call` field. The error is NULL if it succeeded.
void apex_finish(uint64_t call, const apex_error_t *error);

/// Reads a span of any length. A zero byte follows the text. It fails once the buffer has a later
/// version, because offsets into that text would mean other text to `apex_replace`.
bool apex_read(const apex_buffer_t *buffer, apex_span_t at, apex_string_t *text,
               apex_error_t *error);
/// Proposes to replace a span of this version of a buffer.
bool apex_replace(const apex_buffer_t *buffer, apex_span_t at, const char *text,
                  apex_error_t *error);
/// Proposes to show text in the output window of this name.
bool apex_show_output(const char *name, const char *text, apex_error_t *error);

/// Decorations for one version of a buffer, in temporary memory. Start with `{0}`.
typedef struct {
  apex_list_string_t styles;
  decorations_list_decoration_t items;
} apex_layer_t;

/// Adds a decoration. A style is a theme name, such as "keyword", or a colour.
void apex_layer_add(apex_layer_t *layer, apex_kind_t kind, apex_span_t at, const char *style,
                    const char *text);
/// Replaces the tool's layer of this name in a buffer.
bool apex_layer_show(apex_layer_t *layer, const apex_buffer_t *buffer, const char *name,
                     apex_error_t *error);

#endif
