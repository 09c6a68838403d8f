// Numbered states: their parts, their images under symmetry, and the ranks of their counters.
#include "walk.h"

uint64_t ce_extract_number(ce_numbers numbers, ce_numbers bits) { return number_in(numbers, bits, ce_has_fast_bmi2()); }

ce_numbers ce_deposit_number(uint64_t number, ce_numbers bits) {
  const bool isFast = ce_has_fast_bmi2();
  const uint64_t high = bits.high == 0 ? 0 : deposit_word(number >> __builtin_popcountll(bits.low), bits.high, isFast);
  return (ce_numbers){deposit_word(number, bits.low, isFast), high};
}

// MARK: Symmetry

/// Of the images with the least rank it takes the least. Mostly there is one, and the others are never put together.
INLINE void least_images(const ce_tables *tables, ce_numbers *states, size_t count, size_t imageCount, bool isFast) {
  enum { GROUP = 32 };
  const size_t partCount = tables->partCount;
  size_t firsts[CE_MOST_DIMENSIONS][GROUP];
  uint32_t choices[GROUP];
  for (size_t size = 0; count > 0; states += size, count -= size) {
    size = count < GROUP ? count : GROUP;
    for (size_t p = 0; p < partCount; p++) {
      const ce_numbers bits = tables->parts[p].bits;
      for (size_t s = 0; s < size; s++) firsts[p][s] = number_in(states[s], bits, isFast) * imageCount;
    }
    for (size_t s = 0; s < size; s++) {
      uint64_t ranks[CE_MOST_IMAGES], least = UINT64_MAX;
      for (size_t k = 0; k < imageCount; k++) ranks[k] = 0;
      for (size_t p = 0; p < tables->rankedPartCount; p++)
        for (size_t k = 0; k < imageCount; k++) ranks[k] += tables->parts[p].ranks[firsts[p][s] + k];
      for (size_t k = 0; k < imageCount; k++) least = __builtin_elementwise_min(least, ranks[k]);
      choices[s] = 0;
      for (size_t k = 0; k < imageCount; k++) choices[s] |= (uint32_t)(ranks[k] == least) << k;
    }
    for (size_t s = 0; s < size; s++) {
      // Most steps leave the order as it is.
      if (choices[s] == 1) continue;
      ce_numbers least = {UINT64_MAX, UINT64_MAX};
      for (uint32_t rest = choices[s]; rest != 0; rest &= rest - 1) {
        two_words image = 0;
        for (size_t p = 0; p < partCount; p++)
          image |= *(const two_words *)(tables->parts[p].images + firsts[p][s] + __builtin_ctz(rest));
        const bool isLess = (image[1] < least.high) | ((image[1] == least.high) & (image[0] < least.low));
        least = (ce_numbers){ce_choose(isLess, image[0], least.low), ce_choose(isLess, image[1], least.high)};
      }
      states[s] = least;
    }
  }
}

FAST static void least_images_fast(const ce_tables *tables, ce_numbers *states, size_t count) {
  // Three identities are by far the most frequent case.
  if (tables->imageCount == 6) return least_images(tables, states, count, 6, true);
  least_images(tables, states, count, tables->imageCount, true);
}

void ce_least_images(const ce_tables *tables, ce_numbers *states, size_t count) {
  if (tables->imageCount == 0) return;
  if (is_fast()) return least_images_fast(tables, states, count);
  least_images(tables, states, count, tables->imageCount, false);
}

// MARK: Counters

/// A rank depends only on the set of all counters. So that set and the value of a part say what becomes of the value.
INLINE uint64_t renumbering(uint64_t part, uint64_t number, uint64_t counters) {
  return 63ull << CE_PREDICATE_SHIFT | part << 52 | number << CE_COUNTER_BITS | counters;
}

bool ce_renumber(ce_walk *walk, ce_numbers *state) {
  const ce_tables *tables = walk->tables;
  const bool isFast = ce_has_fast_bmi2();
  uint64_t numbers[CE_MOST_DIMENSIONS], parts = 0;
  uint32_t all = 0;
  for (uint64_t rest = tables->counterParts; rest != 0; rest &= rest - 1) {
    const int p = __builtin_ctzll(rest);
    numbers[p] = number_in(*state, tables->parts[p].bits, isFast);
    const uint32_t counters = tables->parts[p].counters[numbers[p]];
    all |= counters;
    parts |= (uint64_t)(counters != 0) << p;
  }
  // Ranks have no gaps.
  if ((all & (tables->freshCounters | (all + tables->leastCounters))) == 0) return true;
  ce_numbers result = *state;
  uint64_t rest = parts;
  for (; rest != 0; rest &= rest - 1) {
    const int p = __builtin_ctzll(rest);
    const ce_slot *slot = recall(&walk->memo, renumbering(p, numbers[p], all));
    if (slot->tag == 0) break;
    const ce_numbers change = ce_deposit_number(slot->row ^ numbers[p], tables->parts[p].bits);
    result = (ce_numbers){result.low ^ change.low, result.high ^ change.high};
  }
  if (rest == 0) return *state = result, true;
  if (!walk->renumber(walk->context, state)) return false;
  for (; rest != 0; rest &= rest - 1) {
    const int p = __builtin_ctzll(rest);
    ce_remember(&walk->memo, renumbering(p, numbers[p], all))->row = number_in(*state, tables->parts[p].bits, isFast);
  }
  return true;
}
