// Batch operations on a `KeyTable` with 64-bit slots. They are written in C so that they are optimised even in debug
// builds.
#pragma once

#include <stddef.h>
#include <stdint.h>

/// The invertible hash function that `KeyPermutation` uses.
static inline uint64_t ce_permute_key(uint64_t key, uint64_t mask, uint64_t half) {
  key = (key ^ key >> half) * 0xFF51AFD7ED558CCDull & mask;
  return (key ^ key >> half) * 0xC4CEB9FE1A85EC53ull & mask;
}

typedef struct {
  uint64_t *slots;
  size_t count, keyBits;
} ce_key_table;

/// Looks up each key, and writes its label to `labels`, or 0 if the key is not in the table.
void ce_label_keys(ce_key_table table, const uint64_t *keys, size_t count, uint8_t *labels);

/// Like `ce_label_keys`, but also inserts missing keys with `label`. Copies the new keys to `inserted`, and returns
/// their count.
size_t ce_insert_keys(ce_key_table table, const uint64_t *keys, size_t count, uint8_t *labels, uint64_t label, uint64_t *inserted);

/// Inserts the entries from `count` slots of another table.
void ce_enter_slots(ce_key_table table, const uint64_t *slots, size_t count);

/// Copies the keys with the given label from `slots` to `keys`, and returns their count.
size_t ce_select_keys(const uint64_t *slots, size_t count, uint64_t label, uint64_t *keys);
