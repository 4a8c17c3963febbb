// Compiles a generated parser so that its lexers return after each character.
//
// A generated lexer is one loop around thousands of branches, and clang's WebAssembly backend takes
// quadratic time in the size of a loop: minutes for Swift. Here the loop is in `apex_run`.

#include "tree_sitter/parser.h"

typedef bool (*ApexLexer)(TSLexer *, TSStateId);

// The state of the running lexer between two characters.
static struct {
  TSStateId state;
  bool has_token;
  bool has_advanced;
} apex_step;

// The other macros of a lexer use these variables and jump to `next_state`.
#undef START_LEXER
#define START_LEXER()                   \
  bool result = apex_step.has_token;    \
  bool skip = false;                    \
  bool eof = lexer->eof(lexer);         \
  int32_t lookahead = lexer->lookahead; \
  if (false) {                          \
  next_state:                           \
    lexer->advance(lexer, skip);        \
    apex_step.state = state;            \
    apex_step.has_token = result;       \
    apex_step.has_advanced = true;      \
    return false;                       \
  }

#include "parser.c"

static bool apex_run(ApexLexer step, TSLexer *lexer, TSStateId state) {
  apex_step.state = state;
  apex_step.has_token = false;
  for (;;) {
    apex_step.has_advanced = false;
    bool has_token = step(lexer, apex_step.state);
    if (!apex_step.has_advanced) return has_token;
  }
}

static bool apex_lex(TSLexer *lexer, TSStateId state) {
  return apex_run(APEX_LANGUAGE()->lex_fn, lexer, state);
}

static bool apex_lex_keyword(TSLexer *lexer, TSStateId state) {
  return apex_run(APEX_LANGUAGE()->keyword_lex_fn, lexer, state);
}

// The build defines APEX_LANGUAGE as the parser's own function, and exports only this one.
const TSLanguage *tree_sitter_stepwise(void) {
  static TSLanguage language;
  language = *APEX_LANGUAGE();
  language.lex_fn = apex_lex;
  if (language.keyword_lex_fn) language.keyword_lex_fn = apex_lex_keyword;
  return &language;
}

// Some scanners print a message before they give up. A grammar has no output, and cannot exit.
void *const stdout = NULL, *const stderr = NULL;
int printf(const char *format, ...) { return 0; }
int fprintf(void *file, const char *format, ...) { return 0; }
int puts(const char *text) { return 0; }
int fputs(const char *text, void *file) { return 0; }
int putchar(int character) { return 0; }
int fputc(int character, void *file) { return 0; }
size_t fwrite(const void *items, size_t size, size_t count, void *file) { return count; }
void exit(int status) { __builtin_trap(); }
