#include "sets.h"

#include <stdlib.h>
#include <string.h>

#include "cengine.h"
#include "pool.h"

enum { MAX_WIDTH = CE_SET_ELEMENT_BYTES / 8, MASK_WIDTH = CE_SET_ELEMENT_COUNT / 64, SLOT_BITS = 11 };
enum { FIRST_ENTRY_BITS = 6, LAST_ENTRY_BITS = 20, UNKNOWN = -1 };

typedef struct {
  uint64_t mask[MASK_WIDTH];
  uint64_t number;
} entry;

struct ce_set_table {
  ptrdiff_t size;
  ptrdiff_t stride;
  ce_element_cleaner clean;
  const void *context;

  // A set replaces whichever set had its entry. This is NULL once the table has given up.
  entry *entries;
  int entryBits;
  // The number of sets that were not found since the entries were allocated.
  size_t misses;
  // A number is useless once the pool has released its content.
  uint64_t releaseCount;

  int elementCount;
  // A hash table with linear probing. A slot holds the bit of an element plus 1, or 0.
  uint8_t slots[1 << SLOT_BITS];
  uint64_t keys[CE_SET_ELEMENT_COUNT][MAX_WIDTH];
};

static const uint64_t factor = 0x9E3779B97F4A7C15;

static entry *make_entries(size_t size) {
  entry *entries = aligned_alloc(size < CE_LARGE_PAGE ? sizeof(entry) : CE_LARGE_PAGE, size);
  if (entries == NULL) return NULL;
  ce_prefer_large_pages(entries, size);
  return memset(entries, 0, size);
}

static void replace_entries(ce_set_table *table, int bits) {
  free(table->entries);
  table->entries = make_entries(sizeof(entry) << bits);
  table->entryBits = bits;
  table->misses = 0;
  table->releaseCount = ce_release_count(ce_shared_pool());
}

ce_set_table *ce_make_set_table(ptrdiff_t size, ptrdiff_t stride, ce_element_cleaner clean, const void *context) {
  ce_set_table *table = size > 0 && size <= CE_SET_ELEMENT_BYTES ? calloc(1, sizeof *table) : NULL;
  if (table == NULL) return NULL;
  table->size = size;
  table->stride = stride;
  table->clean = clean;
  table->context = context;
  replace_entries(table, FIRST_ENTRY_BITS);
  return table;
}

void ce_free_set_table(ce_set_table *table) {
  if (table != NULL) free(table->entries);
  free(table);
}

// MARK: Elements

// Writes the key of an element, and returns its first slot. The last word of the key may overlap the one before it.
static inline __attribute__((always_inline)) size_t read_key(const uint8_t *element, ptrdiff_t size, ptrdiff_t width,
                                                             uint64_t *key) {
  uint64_t hash = 0;
  for (ptrdiff_t word = 0; word < width; word++) {
    if (size >= 8) {
      memcpy(&key[word], element + (word == width - 1 ? size - 8 : 8 * word), 8);
    } else {
      key[word] = 0;
      for (ptrdiff_t byte = 0; byte < size; byte++) key[word] |= (uint64_t)element[byte] << 8 * byte;
    }
    hash = ((hash >> 32 | hash << 32) + key[word]) * factor;
  }
  return hash >> (64 - SLOT_BITS);
}

// Returns the bit for a key. If there is none, `slot` ends at a free slot.
static inline __attribute__((always_inline)) int find_bit(const ce_set_table *table, const uint64_t *key,
                                                          ptrdiff_t width, size_t *slot) {
  for (; table->slots[*slot] != 0; *slot = (*slot + 1) % (1 << SLOT_BITS)) {
    int bit = table->slots[*slot] - 1;
    uint64_t difference = 0;
    for (ptrdiff_t word = 0; word < width; word++) difference |= table->keys[bit][word] ^ key[word];
    if (difference == 0) return bit;
  }
  return UNKNOWN;
}

// The bit for an element that is new, or that has garbage in its padding.
static __attribute__((noinline)) int bit_of_cleaned(ce_set_table *table, const uint8_t *element, ptrdiff_t width) {
  _Alignas(16) uint8_t copy[CE_SET_ELEMENT_BYTES] = {0};
  memcpy(copy, element, (size_t)table->size);
  table->clean(table->context, copy);

  uint64_t key[MAX_WIDTH] = {0};
  size_t slot = read_key(copy, table->size, width, key);
  int bit = find_bit(table, key, width, &slot);
  if (bit != UNKNOWN || table->elementCount == CE_SET_ELEMENT_COUNT) return bit;

  bit = table->elementCount++;
  memcpy(table->keys[bit], key, sizeof key);
  table->slots[slot] = (uint8_t)(bit + 1);
  return bit;
}

// MARK: Sets

static inline __attribute__((always_inline)) bool find_mask(ce_set_table *table, const uint8_t *elements,
                                                            const uint64_t *bitmap, ptrdiff_t count, ptrdiff_t width,
                                                            uint64_t *mask) {
  for (ce_bucket_cursor cursor = ce_first_bucket(bitmap); count > 0; count--) {
    const uint8_t *element = elements + ce_next_bucket(&cursor) * table->stride;
    uint64_t key[MAX_WIDTH];
    size_t slot = read_key(element, table->size, width, key);
    int bit = find_bit(table, key, width, &slot);
    if (bit == UNKNOWN) bit = bit_of_cleaned(table, element, width);
    if (bit == UNKNOWN) return false;

    // A set can hold the same content twice, for example a NaN. Its bits would not show that.
    uint64_t word = (uint64_t)1 << bit % 64;
    if (mask[bit / 64] & word) return false;
    mask[bit / 64] |= word;
  }
  return true;
}

static bool has_mask(ce_set_table *table, const uint8_t *elements, const uint64_t *bitmap, ptrdiff_t count,
                     uint64_t *mask) {
  // A constant width lets the compiler unroll the loops over a key.
  ptrdiff_t width = (table->size + 7) / 8;
  switch (width) {
  case 1: return find_mask(table, elements, bitmap, count, 1, mask);
  case 2: return find_mask(table, elements, bitmap, count, 2, mask);
  case 3: return find_mask(table, elements, bitmap, count, 3, mask);
  case 4: return find_mask(table, elements, bitmap, count, 4, mask);
  default: return find_mask(table, elements, bitmap, count, width, mask);
  }
}

uint64_t *ce_find_set(ce_set_table *table, const void *elements, const uint64_t *bitmap, ptrdiff_t count) {
  if (table == NULL || table->entries == NULL) return NULL;
  uint64_t mask[MASK_WIDTH] = {0};
  if (!has_mask(table, elements, bitmap, count, mask)) {
    free(table->entries);
    table->entries = NULL;
    return NULL;
  }

  if (table->releaseCount != ce_release_count(ce_shared_pool())) {
    replace_entries(table, FIRST_ENTRY_BITS);
  } else if (table->entryBits < LAST_ENTRY_BITS && table->misses >> table->entryBits != 0) {
    replace_entries(table, table->entryBits + 2);
  }
  if (table->entries == NULL) return NULL;

  uint64_t hash = 0;
  for (int word = 0; word < MASK_WIDTH; word++) hash = ((hash ^ hash >> 32) + mask[word]) * factor;
  entry *place = &table->entries[hash >> (64 - table->entryBits)];
  if (memcmp(place->mask, mask, sizeof mask) != 0) {
    memcpy(place->mask, mask, sizeof mask);
    place->number = 0;
    table->misses++;
  }
  return &place->number;
}
