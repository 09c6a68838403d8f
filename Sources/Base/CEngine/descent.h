// Helpers that the C files of the tables and of the key table share.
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

/// A number has fewer than 64 bits.
INLINE uint64_t number_in(ce_numbers numbers, ce_numbers bits, bool isFast) {
  const uint64_t low = extract_word(numbers.low, bits.low, isFast);
  return bits.high == 0 ? low : low | extract_word(numbers.high, bits.high, isFast) << __builtin_popcountll(bits.low);
}

/// The first of the two slots where a search for a tag begins.
INLINE size_t home(uint64_t tag, size_t bits) { return tag * 0x9E3779B97F4A7C15ull >> (64 - bits) & ~(size_t)1; }

/// The slot of a memo that has a key, or the free one where it belongs. A tag is the complement of a key.
INLINE ce_slot *recall(const ce_memo *memo, uint64_t key) {
  size_t k = home(~key, memo->bits);
  while (memo->slots[k].tag != ~key && memo->slots[k].tag != 0) k = (k + 1) & (((size_t)1 << memo->bits) - 1);
  return memo->slots + k;
}

/// The slot of a key, which is entered with the value 0 if it is new. A new key can move or remove all other entries.
ce_slot *ce_remember(ce_memo *memo, uint64_t key);

/// Gives the counters of some successors their ranks.
bool ce_renumber(ce_descent *descent, ce_numbers *states, size_t count);

// MARK: Single sources

enum { TALLY_WORDS = sizeof(ce_tally) / 8, PATTERN_WORDS = sizeof(ce_pattern) / 8, STEP_WORDS = sizeof(ce_step) / 8 };

INLINE uint64_t tag_of(uint64_t edge, uint64_t value) { return edge << CE_KEY_BITS | value; }
INLINE uint64_t body_of(uint64_t row) { return row >> 32; }
INLINE const uint64_t *pattern_of(const uint64_t *rows, uint64_t row) { return rows + (uint32_t)row; }

INLINE size_t record_words(const ce_tables *tables) {
  return (TALLY_WORDS * tables->tallyCount + tables->projectionCount + tables->partCount + 3) & ~(size_t)3;
}

/// Writes the keys of the projections of some states into records, and behind them the numbers of their parts.
INLINE void find_dimensions(const ce_tables *tables, const ce_numbers *states, size_t count, uint64_t *records, bool isFast) {
  const size_t stride = record_words(tables), projectionCount = tables->projectionCount;
  uint64_t *first = records + TALLY_WORDS * tables->tallyCount;
  // The first value of a part adds nothing to any key, and its number stays 0 in the records. Parts gain bits at any time, but
  // these states have none of them.
  struct {
    ce_numbers bits;
    const uint64_t *projections;
    size_t place;
  } varied[CE_MOST_DIMENSIONS], *end = varied;
  for (size_t p = 0; p < tables->partCount; p++) {
    *end = (typeof(*end)){tables->parts[p].bits, tables->parts[p].projections, projectionCount + p};
    if ((end->bits.low | end->bits.high) != 0) end++;
  }
  // The keys of a part with thousands of values are seldom in the processor's cache.
  for (typeof(end) part = varied; part < end; part++)
    for (size_t s = 0; s < count && __builtin_popcountll(part->bits.low) + __builtin_popcountll(part->bits.high) > 9; s++) {
      const uint64_t *keys = part->projections + number_in(states[s], part->bits, isFast) * projectionCount;
      __builtin_prefetch(keys);
      __builtin_prefetch(keys + CE_PROJECTION_GROUP - 1);
    }
  for (size_t projection = 0; projection < tables->usedProjectionCount; projection += CE_PROJECTION_GROUP) {
    uint64_t *dimensions = first;
    for (const ce_numbers *state = states; state < states + count; state++, dimensions += stride) {
      four_words a = 0, b = 0, c = 0;
      const ce_numbers numbers = *state;
      for (typeof(end) part = varied; part < end; part++) {
        const uint64_t number = dimensions[part->place] = number_in(numbers, part->bits, isFast);
        const four_words *keys = (const four_words *)(part->projections + number * projectionCount + projection);
        a |= keys[0], b |= keys[1], c |= keys[2];
      }
      four_words *keys = (four_words *)(dimensions + projection);
      keys[0] = a, keys[1] = b, keys[2] = c;
    }
  }
}

/// The row with a tag, which is filled if need be; 0 where that fails.
uint64_t ce_find_or_fill(ce_descent *descent, size_t source, uint64_t tag);

INLINE uint64_t fill_direct_row(ce_descent *descent, size_t source) {
  return descent->directRows[source % CE_DESCENT_BATCH] = descent->fill(descent->context, source, tag_of(CE_DIRECT_EDGE, 0));
}

/// Asks all that the outcomes of a source have to ask of some predicates, and remembers the classes that need no more asking.
bool ce_ask_predicates(ce_descent *descent, size_t source, const uint64_t *record, uint64_t predicates);

/// Whether a step of a source stays within the constraint, if it makes this change to the constraint's projection.
ce_answer ce_ask_step(ce_descent *descent, size_t source, const uint64_t *record, uint32_t change);
