// Helpers shared by the C code of the transition cache and of the key table.
#pragma once

#include "bits.h"
#include "cengine.h"
#include "processor.h"
#include "tables.h"

// A function with the parameter `isFast` is compiled twice: for any processor, and for AVX2 and BMI2.

#define INLINE static inline __attribute__((always_inline))
#define SELDOM(condition) __builtin_expect(condition, false)
#if defined(__x86_64__)
#define FAST __attribute__((target("avx2,bmi,bmi2,popcnt")))
#else
#define FAST
#endif

typedef uint64_t two_words __attribute__((ext_vector_type(2), aligned(8), may_alias));
typedef uint64_t four_words __attribute__((ext_vector_type(4), aligned(8), may_alias));

INLINE bool is_fast(void) { return ce_has_avx2() && ce_has_fast_bmi2(); }

/// Extracts the number stored under the mask `bits`, which must have fewer than 64 bits set.
INLINE uint64_t number_in(ce_numbers numbers, ce_numbers bits, bool isFast) {
  const uint64_t low = extract_word(numbers.low, bits.low, isFast);
  return bits.high == 0 ? low : low | extract_word(numbers.high, bits.high, isFast) << __builtin_popcountll(bits.low);
}

// MARK: The numbers of a part in many states

// Without PEXT, it takes a loop over the runs of adjacent bits to extract a number. So that loop runs once for a group of
// states, and the inner loop over the states is vectorised. The number of a part has at most 32 bits.

enum { STATE_GROUP = 64, LEAST_STATE_GROUP = 4 };

/// Up to `STATE_GROUP` numbered states, from which `numbers_in` extracts the numbers of parts.
typedef struct {
  const ce_numbers *states;
  size_t count;
  bool isTransposed;
  uint32_t quarters[4][STATE_GROUP];
} state_group;

INLINE void begin_group(state_group *group, const ce_numbers *states, size_t count) {
  group->states = states;
  group->count = count;
  group->isTransposed = count >= LEAST_STATE_GROUP;
  if (!group->isTransposed) return;

  if (count < STATE_GROUP) __builtin_memset(group->quarters, 0, sizeof group->quarters);
  for (size_t s = 0; s < count; s++) {
    group->quarters[0][s] = (uint32_t)states[s].low;
    group->quarters[1][s] = (uint32_t)(states[s].low >> 32);
    group->quarters[2][s] = (uint32_t)states[s].high;
    group->quarters[3][s] = (uint32_t)(states[s].high >> 32);
  }
}

/// Extracts the number under the mask `bits` from each state of a group. `numbers` needs room for `STATE_GROUP`
/// results.
INLINE void numbers_in(const state_group *group, ce_numbers bits, uint32_t *restrict numbers) {
  if (!group->isTransposed) {
    for (size_t s = 0; s < group->count; s++) numbers[s] = (uint32_t)number_in(group->states[s], bits, false);
    return;
  }

  for (size_t s = 0; s < STATE_GROUP; s++) numbers[s] = 0;
  unsigned position = 0;
  for (size_t quarter = 0; quarter < 4; quarter++) {
    uint64_t mask = (uint32_t)((quarter < 2 ? bits.low : bits.high) >> quarter % 2 * 32);
    unsigned gap = 0, end = 0;
    while (mask != 0) {
      const uint32_t run = (uint32_t)take_run(&mask, &gap, &end);
      for (size_t s = 0; s < STATE_GROUP; s++) numbers[s] |= (group->quarters[quarter][s] & run) >> gap << position;
    }
    position += end - gap;
  }
}

// MARK: Memos

/// The index of the first of the two adjacent hash table slots in which a lookup of `tag` starts.
INLINE size_t home(uint64_t tag, size_t bits) { return tag * 0x9E3779B97F4A7C15ull >> (64 - bits) & ~(size_t)1; }

/// Returns the slot that holds `key`, or the free slot where it would go. Slots store `~key`, so that 0 means free.
INLINE ce_slot *recall(const ce_memo *memo, uint64_t key) {
  size_t k = home(~key, memo->bits);
  while (memo->slots[k].tag != ~key && memo->slots[k].tag != 0) k = (k + 1) & (((size_t)1 << memo->bits) - 1);
  return memo->slots + k;
}

/// Returns the slot of `key`, inserting the key with the value 0 if it is new. This can move or evict all other
/// entries.
ce_slot *ce_remember(ce_memo *memo, uint64_t key);

/// Normalises the `Counter` values in each state, by replacing each value with its rank.
bool ce_renumber(ce_descent *descent, ce_numbers *states, size_t count);

// MARK: Single sources

enum { TALLY_WORDS = sizeof(ce_tally) / 8, PATTERN_WORDS = sizeof(ce_pattern) / 8, STEP_WORDS = sizeof(ce_step) / 8 };

INLINE uint64_t tag_of(uint64_t edge, uint64_t value) { return edge << CE_KEY_BITS | value; }
INLINE uint64_t body_of(uint64_t row) { return row >> 32; }
INLINE const uint64_t *pattern_of(const uint64_t *rows, uint64_t row) { return rows + (uint32_t)row; }

INLINE size_t record_words(const ce_tables *tables) {
  return (TALLY_WORDS * tables->tallyCount + tables->projectionCount + tables->partCount + 3) & ~(size_t)3;
}

_Static_assert((int)CE_DESCENT_BATCH <= (int)STATE_GROUP, "a batch of sources is one group");

/// Fills one record per state with the values that cache lookups branch on: the projection keys, then the part numbers.
INLINE void find_dimensions(const ce_tables *tables, const ce_numbers *states, size_t count, uint64_t *records, bool isFast) {
  const size_t stride = record_words(tables), projectionCount = tables->projectionCount;
  uint64_t *first = records + TALLY_WORDS * tables->tallyCount;
  // Skip parts that have had only one value so far: their number is 0, and they add nothing to any key. Another thread
  // may give a part more bits at any time, but those bits are 0 in these states.
  struct {
    ce_numbers bits;
    const uint64_t *projections;
    size_t place;
  } varied[CE_MOST_DIMENSIONS], *end = varied;
  for (size_t p = 0; p < tables->partCount; p++) {
    *end = (typeof(*end)){tables->parts[p].bits, tables->parts[p].projections, projectionCount + p};
    if ((end->bits.low | end->bits.high) != 0) end++;
  }
  // With PEXT, it is faster to extract a number again than to store it.
  uint32_t extracted[CE_MOST_DIMENSIONS][STATE_GROUP];
  if (!isFast) {
    state_group group;
    begin_group(&group, states, count);
    for (typeof(end) part = varied; part < end; part++) numbers_in(&group, part->bits, extracted[part - varied]);
  }
  // Prefetch the keys, because a part with thousands of values seldom has them in the CPU cache.
  for (typeof(end) part = varied; part < end; part++)
    for (size_t s = 0; s < count && __builtin_popcountll(part->bits.low) + __builtin_popcountll(part->bits.high) > 9; s++) {
      const uint64_t number = isFast ? number_in(states[s], part->bits, true) : extracted[part - varied][s];
      const uint64_t *keys = part->projections + number * projectionCount;
      __builtin_prefetch(keys);
      __builtin_prefetch(keys + CE_PROJECTION_GROUP - 1);
    }
  for (size_t projection = 0; projection < tables->usedProjectionCount; projection += CE_PROJECTION_GROUP) {
    uint64_t *dimensions = first;
    for (const ce_numbers *state = states; state < states + count; state++, dimensions += stride) {
      four_words a = 0, b = 0, c = 0;
      const ce_numbers numbers = *state;
      for (typeof(end) part = varied; part < end; part++) {
        const uint64_t number = isFast ? number_in(numbers, part->bits, true) : extracted[part - varied][state - states];
        dimensions[part->place] = number;
        const four_words *keys = (const four_words *)(part->projections + number * projectionCount + projection);
        a |= keys[0], b |= keys[1], c |= keys[2];
      }
      four_words *keys = (four_words *)(dimensions + projection);
      keys[0] = a, keys[1] = b, keys[2] = c;
    }
  }
}

/// Returns the cache row for `tag`, computing the row if it is missing. Returns 0 on failure.
uint64_t ce_find_or_fill(ce_descent *descent, size_t source, uint64_t tag);

INLINE uint64_t fill_direct_row(ce_descent *descent, size_t source) {
  return descent->directRows[source % CE_DESCENT_BATCH] = descent->fill(descent->context, source, tag_of(CE_DIRECT_EDGE, 0));
}

/// Checks the given predicates (a bit set) on every step from a source state, and caches the classes of changes that
/// passed.
bool ce_ask_predicates(ce_descent *descent, size_t source, const uint64_t *record, uint64_t predicates);

/// Whether a step from a source state stays within the state constraint. `change` is the step's effect on the fields
/// that the constraint reads.
ce_answer ce_ask_step(ce_descent *descent, size_t source, const uint64_t *record, uint32_t change);
