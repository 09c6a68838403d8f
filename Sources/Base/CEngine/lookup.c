#include "cengine.h"

// Hits in `recent` are unpredictable. So the results for 64 keys are first collected in bit masks, which keeps branches
// and store addresses from depending on them.
void ce_sort_keys(const uint64_t *keys, size_t count, const uint64_t *recent, uint16_t *places, uint8_t *labels,
                  size_t *unknown, size_t *unknownCount, ce_repeat *repeats, size_t *repeatCount) {
  const uint64_t mask = (1ull << 56) - 1;
  // Iterate backwards, so that each slot ends up with the index of the first key that hashes to it.
  for (size_t k = count; k-- > 0;) places[ce_recent_slot(keys[k])] = (uint16_t)k;
  size_t unknowns = 0, repeated = 0;
  for (size_t begin = 0; begin < count; begin += 64) {
    uint64_t open = 0, twice = 0;
    for (size_t k = begin + 64 < count ? begin + 64 : count; k-- > begin;) {
      const uint64_t key = keys[k];
      const size_t slot = ce_recent_slot(key), first = places[slot];
      const uint64_t label = ce_choose((recent[slot] & mask) == key, recent[slot] >> 56, 0);
      labels[k] = (uint8_t)label;
      open = 2 * open + (label == 0);
      twice = 2 * twice + ((first < k) & (keys[first] == key) & (key <= mask));
    }
    for (uint64_t bits = open & ~twice; bits != 0; bits &= bits - 1) unknown[unknowns++] = begin + __builtin_ctzll(bits);
    for (uint64_t bits = open & twice; bits != 0; bits &= bits - 1) {
      const size_t k = begin + __builtin_ctzll(bits);
      repeats[repeated++] = (ce_repeat){(uint32_t)k, places[ce_recent_slot(keys[k])]};
    }
  }
  *unknownCount = unknowns;
  *repeatCount = repeated;
}
