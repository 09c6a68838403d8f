// Finds the number of a Swift set without sorting its elements or visiting the pool.
//
// A search builds the same sets again and again, from a small supply of elements. So each element gets a bit, and a table
// maps the bits of a set to its number. This relies on one fact: the content of an element is determined by its bytes.
// `RepetitionTest` encodes a sample of the sets without the table.
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum { CE_SET_ELEMENT_BYTES = 64, CE_SET_ELEMENT_COUNT = 192 };

/// The table for one type of set. It belongs to one thread.
typedef struct ce_set_table ce_set_table;

/// Makes the bytes of an element canonical.
typedef void (*ce_element_cleaner)(const void *context, void *element);

/// Returns NULL unless an element has 1 to `CE_SET_ELEMENT_BYTES` bytes, or if memory runs out.
ce_set_table *ce_make_set_table(ptrdiff_t size, ptrdiff_t stride, ce_element_cleaner clean, const void *context);

void ce_free_set_table(ce_set_table *table);

/// A position in the bitmap of a Swift set or dictionary, which has a bit for each occupied bucket.
typedef struct {
  const uint64_t *nextWord;
  /// The bits of the current word that have not been visited, and the bucket of that word's lowest bit.
  uint64_t bits;
  ptrdiff_t base;
} ce_bucket_cursor;

static inline ce_bucket_cursor ce_first_bucket(const uint64_t *bitmap) { return (ce_bucket_cursor){bitmap, 0, -64}; }

/// Returns the next occupied bucket. The caller counts them, because the bits after the last bucket are set too.
static inline ptrdiff_t ce_next_bucket(ce_bucket_cursor *cursor) {
  for (; cursor->bits == 0; cursor->base += 64) cursor->bits = *cursor->nextWord++;
  ptrdiff_t bucket = cursor->base + __builtin_ctzll(cursor->bits);
  cursor->bits &= cursor->bits - 1;
  return bucket;
}

/// The place for the number of a set that is not empty. It holds 0 if the number is not known, and the caller should then
/// fill it in. Returns NULL if there is no table, or once it has met more than `CE_SET_ELEMENT_COUNT` different elements.
///
/// `bitmap` has a bit for each occupied slot of `elements`. Only its first `count` set bits are used.
uint64_t *ce_find_set(ce_set_table *table, const void *elements, const uint64_t *bitmap, ptrdiff_t count);
