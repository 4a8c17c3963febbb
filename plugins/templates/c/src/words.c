#include "words.h"

#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <utf8proc.h>

enum { LISTED = 10 };

/// A word, and its count, which is 0 in a free slot.
struct word {
  const char *text;
  size_t length;
  size_t count;
};

/// A hash table. Its size is a power of 2, and half of it is always free.
struct table {
  struct word *words;
  size_t room;
  size_t used;
};

/// Returns the length of the letters, digits and underscores at the start of a text.
static size_t word_length(const char *text, size_t length) {
  size_t end = 0;
  while (end < length) {
    utf8proc_int32_t c;
    utf8proc_ssize_t size = utf8proc_iterate((const uint8_t *)&text[end], length - end, &c);
    if (size < 0 || (c != '_' && strchr("LMN", utf8proc_category_string(c)[0]) == nullptr)) {
      break;
    }
    end += size;
  }
  return end;
}

/// Returns the slot of a word, or a free one.
static struct word *find(const struct table *table, const char *text, size_t length) {
  uint32_t hash = 2166136261; // FNV-1a
  for (size_t i = 0; i < length; i++) {
    hash = (hash ^ (unsigned char)text[i]) * 16777619;
  }
  for (size_t at = hash;; at++) {
    struct word *word = &table->words[at & (table->room - 1)];
    if (word->count == 0 ||
        (word->length == length && memcmp(word->text, text, length) == 0)) {
      return word;
    }
  }
}

static void grow(struct table *table) {
  struct table old = *table;
  table->room = old.room == 0 ? 256 : 2 * old.room;
  table->words = calloc(table->room, sizeof *table->words);
  if (table->words == nullptr) {
    abort();
  }
  for (size_t i = 0; i < old.room; i++) {
    if (old.words[i].count > 0) {
      *find(table, old.words[i].text, old.words[i].length) = old.words[i];
    }
  }
  free(old.words);
}

static void count(struct table *table, const char *text, size_t length) {
  if (2 * table->used >= table->room) {
    grow(table);
  }
  struct word *word = find(table, text, length);
  table->used += word->count == 0;
  *word = (struct word){.text = text, .length = length, .count = word->count + 1};
}

/// Whether a word is listed before another one.
static bool is_before(const struct word *word, const struct word *other) {
  if (word->count != other->count || word->count == 0) {
    return word->count > other->count;
  }
  size_t shorter = word->length < other->length ? word->length : other->length;
  int order = memcmp(word->text, other->text, shorter);
  return order < 0 || (order == 0 && word->length < other->length);
}

char *most_frequent_words(const char *text, size_t length) {
  struct table table = {};
  for (size_t start = 0, end; start < length; start = end + 1) {
    end = start + word_length(&text[start], length - start);
    if (end > start) {
      count(&table, &text[start], end - start);
    }
  }
  char *list;
  size_t size;
  FILE *out = open_memstream(&list, &size);
  for (int i = 0; i < LISTED && table.used > 0; i++, table.used--) {
    struct word *first = table.words;
    for (size_t at = 1; at < table.room; at++) {
      first = is_before(&table.words[at], first) ? &table.words[at] : first;
    }
    fprintf(out, "%7zu %.*s\n", first->count, (int)first->length, first->text);
    first->count = 0;
  }
  fclose(out);
  free(table.words);
  return list;
}
