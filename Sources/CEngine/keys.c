#include "keys.h"
#include "cengine.h"
#include "processor.h"

enum { LINE = 8, GROUP = 512 };
static const uint64_t KEY_MASK = (1ull << 56) - 1;

#define INLINE static inline __attribute__((always_inline))

/// As `Slots.home` has it.
INLINE size_t home(ce_key_table table, uint64_t key) {
  const uint64_t hash = ce_permute_key(key, (1ull << table.keyBits) - 1, (table.keyBits + 1) / 2) << (64 - table.keyBits);
  return (size_t)((__uint128_t)hash * table.count >> 64) & ~(size_t)(LINE - 1);
}

void ce_label_keys(ce_key_table table, const uint64_t *keys, size_t count, uint8_t *labels) {
  size_t which[GROUP], homes[GROUP];
  uint64_t entries[GROUP];
  for (size_t first = 0; first < count; first += GROUP) {
    const size_t size = count - first < GROUP ? count - first : GROUP;
    for (size_t k = 0; k < size; k++) {
      which[k] = first + k;
      homes[k] = home(table, keys[first + k]);
    }
    ce_find_entries(table.slots, table.count, KEY_MASK, keys, which, homes, size, entries);
    for (size_t k = 0; k < size; k++) labels[first + k] = (uint8_t)(entries[k] >> 56);
  }
}

/// The first slot of a line that is free or has a key; `LINE` if there is none. The memory of a table ends with a whole line.
INLINE size_t seek(const uint64_t *line, uint64_t key) {
  typedef uint64_t slots __attribute__((ext_vector_type(LINE)));
  typedef bool flags __attribute__((ext_vector_type(LINE)));
  // Other threads may write meanwhile. Each slot is read in one piece, and is written only while it is 0.
  const slots entries = *(const volatile slots *)line;
  const flags stops = __builtin_convertvector(((entries & KEY_MASK) == key) | (entries == 0), flags);
  return (size_t)__builtin_ctz(__builtin_bit_cast(uint8_t, stops) | 1u << LINE);
}

INLINE size_t insert_keys(ce_key_table table, const uint64_t *keys, size_t count, uint64_t label, uint64_t *inserted) {
  size_t insertedCount = 0;
  for (size_t k = 0; k < count; k++) {
    const uint64_t entry = keys[k] | label << 56, key = entry & KEY_MASK;
    for (size_t line = home(table, key);;) {
      const size_t offset = seek(table.slots + line, key);
      if (offset == LINE || line + offset >= table.count) {
        line = line + LINE < table.count ? line + LINE : 0;
        continue;
      }
      uint64_t found = ce_load(table.slots + line + offset);
      if (found == 0) found = ce_compare_exchange(table.slots + line + offset, 0, entry);
      if (found == 0) inserted[insertedCount++] = key;
      if (found == 0 || (found & KEY_MASK) == key) break;
    }
  }
  return insertedCount;
}

#if defined(__x86_64__)
__attribute__((target("avx2")))
#endif
static size_t insert_keys_fast(ce_key_table table, const uint64_t *keys, size_t count, uint64_t label, uint64_t *inserted) {
  return insert_keys(table, keys, count, label, inserted);
}

size_t ce_insert_keys(ce_key_table table, const uint64_t *keys, size_t count, uint64_t label, uint64_t *inserted) {
  return ce_has_avx2() ? insert_keys_fast(table, keys, count, label, inserted) : insert_keys(table, keys, count, label, inserted);
}

void ce_enter_slots(ce_key_table table, const uint64_t *slots, size_t count) {
  uint64_t entries[GROUP];
  for (size_t first = 0; first < count; first += GROUP) {
    const size_t end = count - first < GROUP ? count : first + GROUP;
    size_t size = 0;
    // First slots first. Neighbours would go to the same line, and wait for each other.
    for (size_t offset = 0; offset < LINE; offset++) {
      for (size_t slot = first + offset; slot < end; slot += LINE) {
        entries[size] = slots[slot];
        size += slots[slot] != 0;
      }
    }
    ce_insert_keys(table, entries, size, 0, entries);
  }
}

size_t ce_select_keys(const uint64_t *slots, size_t count, uint64_t label, uint64_t *keys) {
  size_t size = 0;
  for (size_t slot = 0; slot < count; slot++) {
    keys[size] = slots[slot] & KEY_MASK;
    size += slots[slot] >> 56 == label;
  }
  return size;
}
