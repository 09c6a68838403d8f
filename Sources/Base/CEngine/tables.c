// Looks up the successors of a batch of states in the transition cache.
//
// Each loop runs over one flat list for the whole batch, so memory accesses overlap and branches do not depend on the
// size of a row. Steps that produce no successor are never visited, because each row's tally already summarises them.
#include "descent.h"
#include <string.h>

typedef uint16_t action_counts __attribute__((ext_vector_type(CE_TALLIED_ACTIONS), aligned(2), may_alias));
typedef uint32_t action_sums __attribute__((ext_vector_type(CE_TALLIED_ACTIONS), aligned(4), may_alias));

// A work item is one word: 8 bits for the state's index in the batch, 24 for an index into the records, and 32 for the
// offset of an edge or a step. With this layout, a single addition turns a `ce_edge` into an item.

INLINE size_t source_of(uint64_t item) { return item >> 56; }
INLINE size_t index_of(uint64_t item) { return item << 8 >> 40; }

typedef struct {
  uint64_t *edges, *steps;
  uint64_t totals;  // the sums of `outcomeCount` (low half) and `outsideCount` (high half)
} lists;

/// Adds a row's tallies to a state's record, and appends the row's edges and steps to the work lists. It always writes
/// four of each, so that most rows need no loop.
INLINE void visit(const uint64_t *rows, uint64_t row, uint64_t *record, uint64_t base, size_t tallyCount, bool isFirst, lists *ends) {
  const uint64_t *words = pattern_of(rows, row);
  const ce_pattern pattern = *(const ce_pattern *)words;
#pragma clang loop unroll(disable)
  for (size_t t = 0; t < tallyCount; t++) {
    const four_words *tally = (const four_words *)(words - TALLY_WORDS * (t + 1));
    four_words *sum = (four_words *)(record + TALLY_WORDS * t);
    sum[0] = isFirst ? tally[0] : sum[0] | tally[0];
    sum[1] = isFirst ? tally[1] : sum[1] | tally[1];
    sum[2] = isFirst ? tally[2] : (four_words)((action_counts)sum[2] + (action_counts)tally[2]);
  }
  ends->totals += words[1];
  const uint64_t body = base + body_of(row);
  const four_words steps = body + pattern.edgeCount + STEP_WORDS * (four_words){0, 1, 2, 3};
  *(four_words *)ends->edges = *(const four_words *)(words + PATTERN_WORDS) + body;
  *(four_words *)ends->steps = steps;
  if (SELDOM(pattern.edgeCount > 4 || pattern.stepCount > 4)) {
#pragma clang loop unroll(disable)
    for (size_t k = 4; k < pattern.edgeCount; k += 4) *(four_words *)(ends->edges + k) = *(const four_words *)(words + PATTERN_WORDS + k) + body;
#pragma clang loop unroll(disable)
    for (size_t k = 4; k < pattern.stepCount; k += 4) *(four_words *)(ends->steps + k) = steps + STEP_WORDS * k;
  }
  ends->edges += pattern.edgeCount;
  ends->steps += pattern.stepCount;
}

/// Walks the decision tree breadth-first for a batch of states. Returns the number of steps found, or -1 on failure.
INLINE ptrdiff_t find_rows(ce_descent *descent, size_t first, size_t sourceCount, size_t tallyCount) {
  // Process edges in groups that are small enough for their slots to stay in the L1 cache.
  enum { GROUP = 128 };
  const uint64_t *rows = descent->tables->rows;
  const ce_slot *index = descent->tables->index;
  const size_t bits = descent->tables->indexBits, stride = record_words(descent->tables);
  const uint64_t unit = 1ull << 56 | (uint64_t)stride << 32;
  uint64_t *begin = descent->edges, *records = descent->records;
  const uint64_t *lastEdge = begin + CE_DESCENT_ITEMS - GROUP * CE_MOST_DIMENSIONS, *lastStep = descent->stepItems + CE_DESCENT_ITEMS;
  lists ends = {begin, descent->stepItems, 0};
  const uint64_t root = ce_find_or_fill(descent, first, tag_of(CE_FIRST_EDGE, 0));
  if (root == 0 || ((const ce_pattern *)pattern_of(rows, root))->stepCount * sourceCount > CE_DESCENT_ITEMS) return -1;
  for (size_t s = 0; s < sourceCount; s++) visit(rows, root, records + s * stride, s * unit, tallyCount, true, &ends);
  descent->directWords = 0;
  for (size_t s = 0; SELDOM(descent->tables->hasDirectActions) && s < sourceCount; s++) {
    const uint64_t row = fill_direct_row(descent, first + s);
    if (row == 0) return -1;
    visit(rows, row, records + s * stride, s * unit, tallyCount, false, &ends);
    if (ends.steps > lastStep) return -1;
  }
  while (begin < ends.edges) {
    if (ends.edges > lastEdge) return -1;
    const size_t count = __builtin_elementwise_min((size_t)(ends.edges - begin), (size_t)GROUP);
    uint64_t tags[GROUP];
    const ce_slot *slots[GROUP];
#pragma clang loop vectorize(disable)
    for (size_t k = 0; k < count; k++) {
      tags[k] = tag_of(begin[k], records[index_of(begin[k])]);
      slots[k] = index + home(tags[k], bits);
      __builtin_prefetch(slots[k]);
    }
    uint64_t found[GROUP];
    for (size_t k = 0; k < count; k++) {
      const ce_slot *slot = slots[k] + (ce_load(&slots[k]->tag) != tags[k]);
      const bool isThere = ce_load(&slot->tag) == tags[k];
      found[k] = ce_load(&slot->row);
      if (SELDOM(!isThere) && (found[k] = ce_find_or_fill(descent, first + source_of(begin[k]), tags[k])) == 0) return -1;
      __builtin_prefetch(pattern_of(rows, found[k]));
      __builtin_prefetch(pattern_of(rows, found[k]) - TALLY_WORDS);
    }
    for (size_t k = 0; k < count; k++) {
      const size_t source = source_of(begin[k]);
      visit(rows, found[k], records + source * stride, source * unit, tallyCount, false, &ends);
      if (SELDOM(ends.steps > lastStep)) return -1;
    }
    begin += count;
  }
  descent->lookups += (uint64_t)(ends.edges - descent->edges);
  descent->outcomeCount += (uint32_t)ends.totals;
  descent->outsideCount += ends.totals >> 32;
  // Fail if the batch has so many steps that its 16-bit counters could overflow.
  return (uint32_t)ends.totals <= UINT16_MAX ? ends.steps - descent->stepItems : -1;
}

/// Computes and prefetches the first memo slot to probe, for each predicate and each state.
INLINE void find_homes(const ce_descent *descent, size_t sourceCount, uint64_t predicates, const ce_slot **homes) {
  const size_t stride = record_words(descent->tables), bits = descent->memo.bits;
  const ce_slot *slots = descent->memo.slots;
  for (; predicates != 0; predicates &= predicates - 1) {
    const uint64_t predicate = (uint64_t)__builtin_ctzll(predicates);
    const uint64_t *keys = descent->records + TALLY_WORDS * descent->tables->tallyCount + predicate;
#pragma clang loop vectorize(disable)
    for (size_t s = 0; s < sourceCount; s++, homes++) {
      *homes = slots + home(~(predicate << CE_PREDICATE_SHIFT) ^ keys[s * stride], bits);
      __builtin_prefetch(*homes);
    }
  }
}

/// Checks the predicates on all steps of a batch. Cached results cover most states, and only the rest take the slow
/// path.
INLINE bool ask_predicates(ce_descent *descent, size_t first, size_t sourceCount, uint64_t predicates, const ce_slot **homes) {
  const size_t stride = record_words(descent->tables), projections = TALLY_WORDS * descent->tables->tallyCount;
  uint16_t doubts[CE_DESCENT_BATCH * CE_MOST_DIMENSIONS];
  size_t doubtCount = 0;
  for (; predicates != 0; predicates &= predicates - 1) {
    const uint64_t predicate = (uint64_t)__builtin_ctzll(predicates), *keys = descent->records + projections + predicate;
    const uint64_t *classes = descent->records + predicate / CE_TALLIED_PREDICATES * TALLY_WORDS + predicate % CE_TALLIED_PREDICATES;
#pragma clang loop vectorize(disable)
    for (size_t s = 0; s < sourceCount; s++, homes++) {
      const uint64_t tag = ~(predicate << CE_PREDICATE_SHIFT) ^ keys[s * stride];
      const ce_slot *slot = *homes + ((*homes)->tag != tag);
      doubts[doubtCount] = (uint16_t)(predicate << 8 | s);
      doubtCount += ((slot->tag ^ tag) | (classes[s * stride] & ~slot->row)) != 0;
    }
  }
  uint64_t open[CE_DESCENT_BATCH] = {0}, sources = 0;
  for (size_t k = 0; k < doubtCount; k++) {
    const uint64_t predicate = doubts[k] >> 8, s = doubts[k] & 255, *record = descent->records + s * stride;
    const ce_slot *slot = recall(&descent->memo, predicate << CE_PREDICATE_SHIFT | record[projections + predicate]);
    const uint64_t classes = ((const ce_tally *)record)[predicate / CE_TALLIED_PREDICATES].classes[predicate % CE_TALLIED_PREDICATES];
    const uint64_t isOpen = (slot->tag == 0) | ((classes & ~slot->row) != 0);
    open[s] |= isOpen << predicate;
    sources |= isOpen << s;
  }
  for (; sources != 0; sources &= sources - 1) {
    const size_t s = (size_t)__builtin_ctzll(sources);
    if (!ce_ask_predicates(descent, first + s, descent->records + s * stride, open[s])) return false;
  }
  return true;
}

/// Appends the successors that satisfy the state constraint.
INLINE bool take_steps(ce_descent *descent, size_t first, size_t itemCount) {
  const uint64_t *rows = descent->tables->rows, *items = descent->stepItems;
  const uint64_t *keys = descent->records + TALLY_WORDS * descent->tables->tallyCount;
  const uint8_t *answers = descent->constraintAnswers;
  const two_words *sources = (const two_words *)(descent->sources + first);
  two_words *successors = (two_words *)descent->successors;
  const uint16_t *progress = descent->progress;
  const uint64_t *thresholds = descent->thresholds;
  uint32_t *steps = descent->steps;
  size_t count = descent->stepCount;
  uint64_t changed = 0;
  if (count + itemCount > CE_DESCENT_ITEMS) return false;
  for (size_t k = 0; k < itemCount; k++) {
    const ce_step *step = (const ce_step *)(rows + (uint32_t)items[k]);
    const uint64_t source = source_of(items[k]), key = keys[index_of(items[k])] ^ step->constraintChange;
    changed |= (uint64_t)(progress[step->action] & 1) << source;
    if (SELDOM(__atomic_load_n(thresholds + step->reservoir, __ATOMIC_RELAXED) != 0)) {
      descent->hasRareStep[first + source] = true;
      ce_add(descent->cacheHits + step->reservoir, 1);
    }
    ce_answer answer = SELDOM(key >= CE_SHORT_CONSTRAINT_KEYS) ? CE_NO_ANSWER : answers[key];
    if (SELDOM(answer != CE_YES)) {
      if (answer == CE_NO_ANSWER) answer = ce_ask_step(descent, first + source, descent->records + index_of(items[k]), step->constraintChange);
      if (answer == CE_NO_ANSWER) return false;
      if (answer == CE_NO) {
        descent->leadsOutside[first + source] = true;
        descent->outsideCount++;
        continue;
      }
    }
    successors[count] = sources[source] ^ *(const two_words *)&step->change;
    steps[count++] = (uint32_t)(first + source) << 16 | step->action;
  }
  descent->stepCount = count;
  descent->unchanged[first / CE_DESCENT_BATCH] &= ~changed;
  return true;
}

/// Counts how often each action is enabled and taken, and returns false if a state is deadlocked. It also initialises
/// the batch's `unchanged` bits, which `take_steps` clears for states that have a real successor.
INLINE bool count_by_action(ce_descent *descent, size_t first, size_t sourceCount, bool checks) {
  const size_t stride = record_words(descent->tables);
  uint64_t moving = 0;
  for (size_t t = 0; t < descent->tables->tallyCount; t++) {
    const action_counts progress = ((const action_counts *)descent->progress)[t];
    action_counts enabled = 0, taken = 0;
    for (size_t s = 0; s < sourceCount; s++) {
      const action_counts counts = *(const action_counts *)((const ce_tally *)(descent->records + s * stride))[t].counts;
      taken += counts;
      enabled -= (action_counts)(counts != 0);
      moving |= (uint64_t)(__builtin_reduce_or((four_words)(counts & progress)) != 0) << s;
    }
    ((action_sums *)descent->enabled)[t] += __builtin_convertvector(enabled, action_sums);
    ((action_sums *)descent->taken)[t] += __builtin_convertvector(taken, action_sums);
  }
  // The first word of a state's record is non-zero if one of its steps leaves the state constraint.
  uint64_t leaving = 0;
  for (size_t s = 0; s < sourceCount; s++) leaving |= (uint64_t)(descent->records[s * stride] != 0) << s;
  descent->unchanged[first / CE_DESCENT_BATCH] = moving & ~leaving;
  for (size_t s = 0; !checks && s < sourceCount; s++) descent->leadsOutside[first + s] |= descent->records[s * stride] != 0;
  for (uint64_t rest = checks ? ~moving & UINT64_MAX >> (64 - sourceCount) : 0; rest != 0; rest &= rest - 1)
    if (!descent->mayStop(descent->context, first + (size_t)__builtin_ctzll(rest))) return false;
  return true;
}

/// Renumbers the counters of all successors, and drops any successor that then equals its source state.
static bool renumber_successors(ce_descent *descent) {
  if (!ce_renumber(descent, descent->successors, descent->stepCount)) return false;
  size_t count = 0;
  for (size_t k = 0; k < descent->stepCount; k++) {
    const ce_numbers state = descent->successors[k];
    const ce_numbers source = descent->sources[descent->steps[k] >> 16];
    descent->successors[count] = state;
    descent->steps[count] = descent->steps[k];
    count += ((state.low ^ source.low) | (state.high ^ source.high)) != 0;
  }
  descent->stepCount = count;
  return true;
}

INLINE bool find_successors(ce_descent *descent, bool checks, bool isFast) {
  const ce_tables *tables = descent->tables;
  descent->outcomeCount = descent->outsideCount = descent->stepCount = 0;
  descent->isMisjudged = false;
  memset(descent->leadsOutside, 0, descent->sourceCount);
  memset(descent->hasRareStep, 0, descent->sourceCount);
  memset(descent->enabled, 0, tables->tallyCount * sizeof(action_sums));
  memset(descent->taken, 0, tables->tallyCount * sizeof(action_sums));
  for (size_t first = 0; first < descent->sourceCount; first += CE_DESCENT_BATCH) {
    const size_t count = __builtin_elementwise_min(descent->sourceCount - first, (size_t)CE_DESCENT_BATCH);
    find_dimensions(tables, descent->sources + first, count, descent->records, isFast);
    const uint64_t predicates = checks ? tables->askedPredicates | 1 : 1;
    const ce_slot *homes[CE_DESCENT_BATCH * CE_MOST_DIMENSIONS];
    find_homes(descent, count, predicates, homes);
    const ptrdiff_t items = tables->tallyCount == 1 ? find_rows(descent, first, count, 1) : find_rows(descent, first, count, tables->tallyCount);
    for (ptrdiff_t k = 0; k < items; k++) __builtin_prefetch(tables->rows + (uint32_t)descent->stepItems[k] + 1);
    if (items < 0 || !ask_predicates(descent, first, count, predicates, homes) || !count_by_action(descent, first, count, checks) ||
        !take_steps(descent, first, (size_t)items))
      return false;
  }
  if (descent->isMisjudged || (tables->counterParts != 0 && !renumber_successors(descent))) return false;
  ce_least_images(tables, descent->successors, descent->stepCount);
  const ce_numbers *successors = descent->successors;
  ce_numbers all = {0, 0};
  uint64_t *keys = descent->keys;
  for (size_t k = 0, count = descent->stepCount; k < count; k++) {
    all = (ce_numbers){all.low | successors[k].low, all.high | successors[k].high};
    keys[k] = successors[k].low;
  }
  descent->hasLongSuccessor = ((all.low & ~descent->shortBits) | all.high) != 0;
  return true;
}

FAST static bool find_successors_fast(ce_descent *descent, bool checks) { return find_successors(descent, checks, true); }

bool ce_find_successors(ce_descent *descent, bool checks) {
  return is_fast() ? find_successors_fast(descent, checks) : find_successors(descent, checks, false);
}

void ce_count_deeper_steps(ce_descent *descent, uint8_t nextLabel) {
  const uint8_t *labels = descent->labels;
  const uint32_t *steps = descent->steps;
  uint32_t *deeper = descent->deeper;
  memset(deeper, 0, descent->tables->tallyCount * sizeof(action_sums));
  for (size_t k = 0, end = descent->stepCount; k < end; k++) deeper[(uint16_t)steps[k]] += (labels[k] == 0) | (labels[k] == nextLabel);
}
