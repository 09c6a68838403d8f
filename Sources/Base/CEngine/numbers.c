// Operations on the transition cache's encoded states: extracting parts, symmetry reduction, and renumbering counters.
#include "descent.h"

uint64_t ce_extract_number(ce_numbers numbers, ce_numbers bits) { return number_in(numbers, bits, ce_has_fast_bmi2()); }

INLINE ce_numbers deposited(uint64_t number, ce_numbers bits, bool isFast) {
  const uint64_t high = bits.high == 0 ? 0 : deposit_word(number >> __builtin_popcountll(bits.low), bits.high, isFast);
  return (ce_numbers){deposit_word(number, bits.low, isFast), high};
}

ce_numbers ce_deposit_number(uint64_t number, ce_numbers bits) { return deposited(number, bits, ce_has_fast_bmi2()); }

/// Extracts the bits under the mask `bits` from each state, and writes them to every second word of `halves`.
static void extract_half(const state_group *group, ce_numbers bits, uint64_t *halves) {
  if (__builtin_popcountll(bits.low) + __builtin_popcountll(bits.high) > 32) {
    for (size_t s = 0; s < group->count; s++) halves[2 * s] = number_in(group->states[s], bits, false);
    return;
  }

  uint32_t numbers[STATE_GROUP];
  numbers_in(group, bits, numbers);
  for (size_t s = 0; s < group->count; s++) halves[2 * s] = numbers[s];
}

void ce_extract_halves(const ce_numbers *states, size_t count, ce_numbers first, ce_numbers second, uint64_t *halves) {
  if (ce_has_fast_bmi2()) {
    for (size_t k = 0; k < count; k++) {
      halves[2 * k] = number_in(states[k], first, true);
      halves[2 * k + 1] = number_in(states[k], second, true);
    }
    return;
  }

  for (size_t done = 0; done < count; done += STATE_GROUP) {
    state_group group;
    begin_group(&group, states + done, count - done < STATE_GROUP ? count - done : STATE_GROUP);
    extract_half(&group, first, halves + 2 * done);
    extract_half(&group, second, halves + 2 * done + 1);
  }
}

// MARK: Symmetry

/// Replaces each state with its permutation of lowest rank, breaking ties by value. Ranks are cheap to compute and
/// seldom tie, so most permuted states never have to be built.
INLINE void least_images(const ce_tables *tables, ce_numbers *states, size_t count, size_t imageCount, bool isFast) {
  enum { GROUP = STATE_GROUP };
  const size_t partCount = tables->partCount;
  size_t firsts[CE_MOST_DIMENSIONS][GROUP];
  uint32_t choices[GROUP];
  for (size_t size = 0; count > 0; states += size, count -= size) {
    size = count < GROUP ? count : GROUP;
    state_group group;
    if (!isFast) begin_group(&group, states, size);
    for (size_t p = 0; p < partCount; p++) {
      const ce_numbers bits = tables->parts[p].bits;
      const uint64_t *ranks = tables->parts[p].ranks;
      const bool isRanked = p < tables->rankedPartCount;
      uint32_t extracted[GROUP];
      if (!isFast) numbers_in(&group, bits, extracted);
      for (size_t s = 0; s < size; s++) {
        firsts[p][s] = (isFast ? number_in(states[s], bits, true) : extracted[s]) * imageCount;
        if (isRanked) __builtin_prefetch(ranks + firsts[p][s]), __builtin_prefetch(ranks + firsts[p][s] + imageCount - 1);
      }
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
    // Skip the states for which the identity permutation wins, which is the usual case.
    uint8_t moved[GROUP];
    size_t movedCount = 0;
    for (size_t s = 0; s < size; s++) {
      moved[movedCount] = (uint8_t)s;
      movedCount += choices[s] != 1;
    }
    for (size_t p = 0; p < partCount; p++)
      for (size_t n = 0; n < movedCount; n++)
        __builtin_prefetch(tables->parts[p].images + firsts[p][moved[n]] + __builtin_ctz(choices[moved[n]]));
    for (size_t n = 0; n < movedCount; n++) {
      const size_t s = moved[n];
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

INLINE void any_least_images(const ce_tables *tables, ce_numbers *states, size_t count, bool isFast) {
  // Specialise for three interchangeable nodes (3! = 6 permutations), which is by far the most common case.
  if (tables->imageCount == 6) return least_images(tables, states, count, 6, isFast);
  least_images(tables, states, count, tables->imageCount, isFast);
}

FAST static void least_images_fast(const ce_tables *tables, ce_numbers *states, size_t count) {
  any_least_images(tables, states, count, true);
}

void ce_least_images(const ce_tables *tables, ce_numbers *states, size_t count) {
  if (tables->imageCount == 0) return;
  if (is_fast()) return least_images_fast(tables, states, count);
  any_least_images(tables, states, count, false);
}

// MARK: Counters

/// The cache key for renumbering one part. The result depends only on the part's value and on the set of all counter
/// values.
INLINE uint64_t renumbering(uint64_t part, uint64_t number, uint64_t counters) {
  return 63ull << CE_PREDICATE_SHIFT | part << 52 | number << CE_COUNTER_BITS | counters;
}

/// Renumbers the counters of one state, using cached results if possible and the `renumber` callback otherwise.
INLINE bool renumber(ce_descent *descent, ce_numbers *state, uint32_t all, bool isFast) {
  const ce_part *parts = descent->tables->parts;
  const ce_numbers before = *state;
  uint64_t rest = descent->tables->counterParts;
  for (; rest != 0; rest &= rest - 1) {
    const int p = __builtin_ctzll(rest);
    const ce_slot *slot = recall(&descent->memo, renumbering(p, number_in(before, parts[p].bits, isFast), all));
    if (slot->tag == 0) break;
    const ce_numbers change = deposited(slot->row, parts[p].bits, isFast);
    *state = (ce_numbers){state->low ^ change.low, state->high ^ change.high};
  }
  if (rest == 0) return true;
  *state = before;
  if (!descent->renumber(descent->context, state)) return false;
  for (; rest != 0; rest &= rest - 1) {
    const int p = __builtin_ctzll(rest);
    const uint64_t number = number_in(before, parts[p].bits, isFast);
    ce_remember(&descent->memo, renumbering(p, number, all))->row = number ^ number_in(*state, parts[p].bits, isFast);
  }
  return true;
}

INLINE bool renumber_all(ce_descent *descent, ce_numbers *states, size_t count, bool isFast) {
  enum { GROUP = 256 };
  const ce_tables *tables = descent->tables;
  for (size_t size = 0; count > 0; states += size, count -= size) {
    size = count < GROUP ? count : GROUP;
    uint32_t sets[GROUP];
    for (size_t s = 0; s < size; s++) sets[s] = 0;
    for (uint64_t rest = tables->counterParts; rest != 0; rest &= rest - 1) {
      const ce_part part = tables->parts[__builtin_ctzll(rest)];
      for (size_t s = 0; s < size; s++) sets[s] |= part.counters[number_in(states[s], part.bits, isFast)];
    }
    uint8_t gaps[GROUP];
    size_t gapCount = 0;
    for (size_t s = 0; s < size; s++) {
      gaps[gapCount] = (uint8_t)s;
      gapCount += (sets[s] & (tables->freshCounters | (sets[s] + tables->leastCounters))) != 0;
    }
    for (size_t n = 0; n < gapCount; n++)
      if (!renumber(descent, states + gaps[n], sets[gaps[n]], isFast)) return false;
  }
  return true;
}

FAST static bool renumber_fast(ce_descent *descent, ce_numbers *states, size_t count) { return renumber_all(descent, states, count, true); }

bool ce_renumber(ce_descent *descent, ce_numbers *states, size_t count) {
  return descent->tables->counterParts == 0 || (is_fast() ? renumber_fast(descent, states, count) : renumber_all(descent, states, count, false));
}
