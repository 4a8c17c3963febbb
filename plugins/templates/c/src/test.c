/// Tests the code that does not use apex.
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "words.h"

static const struct {
  const char *name, *text, *list;
} CASES[] = {
    {
        "words are listed by their counts",
        "b_1 (a) größer, b_1;\r\n\tgrößer b_1",
        "      3 b_1\n      2 größer\n      1 a\n",
    },
    {
        "no more than ten are listed",
        "l k j i h g f e d c b a",
        "      1 a\n      1 b\n      1 c\n      1 d\n      1 e\n"
        "      1 f\n      1 g\n      1 h\n      1 i\n      1 j\n",
    },
    {"a dash is not a letter", "é—é", "      2 é\n"},
    {"an empty text has no words", "", ""},
    {"a text may have no words", " -\n", ""},
};

int main(void) {
  int passed = 0, failed = 0;
  for (size_t i = 0; i < sizeof CASES / sizeof *CASES; i++) {
    char *list = most_frequent_words(CASES[i].text, strlen(CASES[i].text));
    if (strcmp(list, CASES[i].list) == 0) {
      passed++;
    } else {
      failed++;
      fprintf(stderr, "failed: %s:\n%s", CASES[i].name, list);
    }
    free(list);
  }
  printf("%d passed, %d failed\n", passed, failed);
  return failed > 0;
}
