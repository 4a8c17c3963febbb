/// Counts words. This code does not use apex, so src/test.c can test it natively.
#ifndef WORDS_H
#define WORDS_H

#include <stddef.h>

/// Returns a line for each of the most frequent words in `length` bytes of text. Ties are in
/// alphabetical order. The caller frees the result.
char *most_frequent_words(const char *text, size_t length);

#endif
