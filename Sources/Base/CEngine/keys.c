#include "keys.h"
#include "descent.h"

enum { LINE = 8, GROUP = 512 };
static const uint64_t KEY_MASK = (1ull << 56) - 1;

/// The first slot of the cache line in which a lookup of `key` starts. This must match `Slots.home`.
INLINE size_t home_line(ce_key_table table, uint64_t key) {
  const uint64_t hash = ce_permute_key(key, (1ull << table.keyBits) - 1, (table.keyBits + 1) / 2) << (64 - table.keyBits);
  return (size_t)((__uint128_t)hash * table.count >> 64) & ~(size_t)(LINE - 1);
}

/// The first slot of a cache line that is free or holds `key`, or `LINE` if there is none. Tables are padded to whole
/// lines.
INLINE size_t seek(const uint64_t *line, uint64_t key) {
  typedef uint64_t slots __attribute__((ext_vector_type(LINE)));
  typedef bool flags __attribute__((ext_vector_type(LINE)));
  // Other threads may write concurrently. That is safe, because each slot is read atomically and is written only once.
  const slots entries = *(const volatile slots *)line;
  const flags stops = __builtin_convertvector(((entries & KEY_MASK) == key) | (entries == 0), flags);
  return (size_t)__builtin_ctz(__builtin_bit_cast(uint8_t, stops) | 1u << LINE);
}

INLINE size_t next_line(ce_key_table table, size_t slot) {
  const size_t line = (slot | (LINE - 1)) + 1;
  return line < table.count ? line : 0;
}

/// Inserts an entry, probing linearly from `slot`. Returns 0 on success, or the existing entry with the same key.
static uint64_t insert_from(ce_key_table table, size_t slot, uint64_t entry) {
  for (;; slot = slot + 1 < table.count ? slot + 1 : 0) {
    uint64_t found = ce_load(table.slots + slot);
    if (found == 0) found = ce_compare_exchange(table.slots + slot, 0, entry);
    if (found == 0 || ((found ^ entry) & KEY_MASK) == 0) return found;
  }
}

/// Looks up a batch of keys. Hits and misses are unpredictable, so the keys are divided into lists without branching.
/// - Parameter label: The label with which to insert missing keys, or 0 to insert nothing.
INLINE size_t look_up(ce_key_table table, const uint64_t *keys, size_t count, uint8_t *labels, uint64_t label, uint64_t *inserted) {
  enum { DISTANCE = 16 };
  size_t slots[GROUP + DISTANCE], insertedCount = 0;
  uint16_t missing[GROUP], open[GROUP];
  for (size_t size = 0; count > 0; keys += size, labels += size, count -= size) {
    size = count < GROUP ? count : GROUP;
    size_t missingCount = 0, openCount = 0;
#define LOOK(k)                                                                          \
  {                                                                                      \
    const size_t line = slots[k], offset = seek(table.slots + line, keys[k]);            \
    const bool isFull = (offset == LINE) | (line + offset >= table.count);               \
    const uint64_t found = ce_load(table.slots + line + offset % LINE);                  \
    const bool isThere = (found != 0) & ((found & KEY_MASK) == keys[k]);                 \
    labels[k] = (uint8_t)(found >> 56) & -isThere;                                       \
    slots[k] = ce_choose(isFull, next_line(table, line), line + offset);                 \
    missing[missingCount] = open[openCount] = (uint16_t)(k);                             \
    missingCount += !isFull & !isThere;                                                  \
    openCount += isFull;                                                                 \
  }
    for (size_t k = 0; k < size + DISTANCE; k++) {
      if (k < size) __builtin_prefetch(table.slots + (slots[k] = home_line(table, keys[k])));
      if (k >= DISTANCE) LOOK(k - DISTANCE)
    }
    while (openCount > 0) {
      const size_t end = openCount;
      for (size_t n = 0; n < end; n++) __builtin_prefetch(table.slots + slots[open[n]]);
      openCount = 0;
      for (size_t n = 0; n < end; n++) {
        const size_t k = open[n];
        LOOK(k)
      }
    }
#undef LOOK
    for (size_t n = 0; label != 0 && n < missingCount; n++) {
      const size_t k = missing[n];
      const uint64_t key = keys[k], entry = key | label << 56;
      uint64_t found = ce_compare_exchange(table.slots + slots[k], 0, entry);
      if (__builtin_expect(ce_choose(found == 0, key, found & KEY_MASK) != key, false)) found = insert_from(table, slots[k], entry);
      labels[k] = (uint8_t)(found >> 56);
      // This write needs no bounds check, because `inserted` has room for all keys.
      inserted[insertedCount] = key;
      insertedCount += found == 0;
    }
  }
  return insertedCount;
}

FAST static size_t look_up_fast(ce_key_table table, const uint64_t *keys, size_t count, uint8_t *labels, uint64_t label, uint64_t *inserted) {
  return look_up(table, keys, count, labels, label, inserted);
}

size_t ce_insert_keys(ce_key_table table, const uint64_t *keys, size_t count, uint8_t *labels, uint64_t label, uint64_t *inserted) {
  if (is_fast()) return look_up_fast(table, keys, count, labels, label, inserted);
  return look_up(table, keys, count, labels, label, inserted);
}

void ce_label_keys(ce_key_table table, const uint64_t *keys, size_t count, uint8_t *labels) {
  ce_insert_keys(table, keys, count, labels, 0, NULL);
}

void ce_enter_slots(ce_key_table table, const uint64_t *slots, size_t count) {
  // Entries arrive almost sorted by cache line. Remembering the next free slot of recent lines avoids scanning those
  // lines.
  enum { RECENT = 256 };
  size_t lines[RECENT] = {0}, nextSlots[RECENT] = {0};
  uint64_t entries[GROUP];
  for (size_t first = 0; first < count; first += GROUP) {
    size_t size = 0;
    for (size_t slot = first; slot < count && slot < first + GROUP; slot++) {
      entries[size] = slots[slot];
      size += slots[slot] != 0;
    }
    for (size_t k = 0; k < size; k++) {
      const size_t line = home_line(table, entries[k] & KEY_MASK), recent = line / LINE % RECENT;
      // Start probing here, because the earlier slots from `line` onwards are known to be occupied.
      const size_t slot = ce_choose(lines[recent] == line, nextSlots[recent], line);
      lines[recent] = line;
      nextSlots[recent] = slot + (slot + 1 < table.count);
      if (__builtin_expect(ce_compare_exchange(table.slots + slot, 0, entries[k]) != 0, false)) insert_from(table, slot, entries[k]);
    }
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
