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

// `build.rs` defines APEX_LANGUAGE as the parser's own function.
const TSLanguage *apex_grammar(void) {
  static TSLanguage language;
  language = *APEX_LANGUAGE();
  language.lex_fn = apex_lex;
  if (language.keyword_lex_fn) language.keyword_lex_fn = apex_lex_keyword;
  return &language;
}
