#include "tables.h"
#include "bits.h"
#include "cengine.h"
#include "processor.h"
#include <stdlib.h>
#include <string.h>

// Every loop goes through a flat list for the whole block. So its memory accesses overlap, and no branch depends on how many
// outcomes a row has. A function with the parameter `isFast` is compiled twice: for any processor, and for AVX2 and BMI2.

#define INLINE static inline __attribute__((always_inline))
#define SELDOM(condition) __builtin_expect(condition, false)
#if defined(__x86_64__)
#define FAST __attribute__((target("avx2,bmi,bmi2,popcnt")))
#else
#define FAST
#endif

typedef uint64_t two_words __attribute__((ext_vector_type(2), aligned(8), may_alias));
typedef uint64_t four_words __attribute__((ext_vector_type(4), aligned(8), may_alias));
typedef uint32_t four_slots __attribute__((ext_vector_type(4), may_alias));
typedef uint16_t action_counts __attribute__((ext_vector_type(16), aligned(2), may_alias));
typedef uint32_t action_sums __attribute__((ext_vector_type(16), aligned(4), may_alias));
typedef bool four_flags __attribute__((ext_vector_type(4)));

static bool is_fast(void) { return ce_has_avx2() && ce_has_fast_bmi2(); }

INLINE uint64_t hash(uint64_t word) { return (word ^ word >> 29) * 0x9E3779B97F4A7C15ull; }

/// The first slot of a hash's bucket of four.
INLINE size_t bucket(uint64_t hashed, size_t slots) { return (size_t)((hashed >> 32) * slots >> 32) & ~(size_t)3; }

INLINE size_t source_of(uint64_t item) { return item >> 56; }
INLINE size_t index_of(uint64_t item) { return (uint16_t)(item >> 32); }

// MARK: Numbers

/// A number has fewer than 64 bits.
INLINE uint64_t number_in(ce_numbers numbers, ce_numbers bits, bool isFast) {
  const uint64_t low = extract_word(numbers.low, bits.low, isFast);
  return bits.high == 0 ? low : low | extract_word(numbers.high, bits.high, isFast) << __builtin_popcountll(bits.low);
}

uint64_t ce_extract_number(ce_numbers numbers, ce_numbers bits) { return number_in(numbers, bits, ce_has_fast_bmi2()); }

ce_numbers ce_deposit_number(uint64_t number, ce_numbers bits) {
  const bool isFast = ce_has_fast_bmi2();
  const uint64_t high = bits.high == 0 ? 0 : deposit_word(number >> __builtin_popcountll(bits.low), bits.high, isFast);
  return (ce_numbers){deposit_word(number, bits.low, isFast), high};
}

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

void ce_least_image(const ce_tables *tables, ce_numbers *numbers) {
  least_images(tables, numbers, 1, tables->imageCount, ce_has_fast_bmi2());
}

// MARK: Rows

enum { SLOT_OFFSETS = (1 << (CE_ROW_OFFSET_BITS - 1)) - 1 };

INLINE const ce_row *row_at(const uint64_t *rows, uint64_t offset) { return (const ce_row *)(rows + offset); }
INLINE const ce_outcome *outcome_at(const uint64_t *rows, uint64_t item) { return (const ce_outcome *)(rows + (uint32_t)item); }
INLINE uint32_t offset_in(uint32_t slot) { return 2 * (slot & SLOT_OFFSETS); }
INLINE uint64_t row_hash(uint32_t edge, uint64_t key) { return key * 0x9E3779B97F4A7C15ull + edge * 0xD6E8FEB86659FD93ull; }

/// The row of an edge and a key; or else `fresh`, which is entered unless it is 0.
static uint32_t find_row(const ce_tables *tables, uint32_t edge, uint64_t key, uint32_t fresh) {
  const uint64_t hashed = row_hash(edge, key);
  const uint32_t tag = (uint32_t)hashed & ~(uint32_t)SLOT_OFFSETS;
  for (size_t k = bucket(hashed, tables->indexSlots);; k = (k + 1) & (tables->indexSlots - 1)) {
    uint32_t slot = ce_load32(tables->index + k);
    if (slot == 0 && fresh != 0) slot = ce_compare_exchange32(tables->index + k, 0, tag | fresh / 2);
    if (slot == 0) return fresh;
    const ce_row *row = row_at(tables->rows, offset_in(slot));
    if ((slot ^ tag) <= SLOT_OFFSETS && row->edge == edge && row->key == key) return offset_in(slot);
  }
}

uint32_t ce_publish_row(const ce_tables *tables, uint32_t row) {
  return find_row(tables, row_at(tables->rows, row)->edge, row_at(tables->rows, row)->key, row);
}

void ce_publish_rows(const ce_tables *tables, const uint32_t *index, size_t slots) {
  for (size_t k = 0; k < slots; k++) {
    if (k + 64 < slots) __builtin_prefetch(tables->rows + offset_in(index[k + 64]));
    if (index[k] != 0) ce_publish_row(tables, offset_in(index[k]));
  }
}

__attribute__((noinline)) static uint32_t find_or_fill(ce_walk *walk, uint64_t item, uint64_t key) {
  const uint32_t offset = find_row(walk->tables, (uint32_t)item, key, 0);
  return offset != 0 ? offset : walk->fill(walk->context, source_of(item), (uint32_t)item, key);
}

/// Appends items that lie `stride` words apart. It writes eight in any case, which spares most rows a loop.
INLINE uint64_t *append(uint64_t *end, uint64_t item, size_t count, uint64_t stride) {
  const four_words first = item + stride * (four_words){0, 1, 2, 3};
  ((four_words *)end)[0] = first;
  ((four_words *)end)[1] = first + 4 * stride;
  if (SELDOM(count > 8)) {
#pragma clang loop unroll(disable)
    for (size_t k = 8; k < count; k += 4) *(four_words *)(end + k) = first + k * stride;
  }
  return end + count;
}

/// Appends the edges and the outcomes of a row. `base` is an item with the source and its first dimension.
INLINE void visit(const uint64_t *rows, uint64_t offset, uint64_t base, uint64_t **edges, uint64_t **outcomes) {
  const size_t edgeCount = row_at(rows, offset)->edgeCount, outcomeCount = row_at(rows, offset)->outcomeCount;
  size_t k = 0;
#pragma clang loop unroll(disable)
  do *(four_words *)(*edges + k) = *(const four_words *)(rows + offset + 2 + k) + base;
  while (SELDOM((k += 4) < edgeCount));
  *edges += edgeCount;
  *outcomes = append(*outcomes, base + offset + 2 + edgeCount, outcomeCount, sizeof(ce_outcome) / 8);
}

INLINE void find_dimensions(ce_walk *walk, bool isFast) {
  const ce_tables tables = *walk->tables;
  const size_t stride = tables.viewCount + tables.partCount;
  const ce_numbers *end = walk->sources + walk->sourceCount;
  memset(walk->dimensions, 0, walk->sourceCount * stride * sizeof(uint64_t));
  for (size_t p = 0; p < tables.partCount; p++) {
    const ce_part part = tables.parts[p];
    // The first value of a part adds nothing to any key.
    if ((part.bits.low | part.bits.high) == 0) continue;
    uint64_t *dimensions = walk->dimensions;
    for (const ce_numbers *source = walk->sources; source < end; source++, dimensions += stride) {
      const uint64_t number = number_in(*source, part.bits, isFast);
      dimensions[tables.viewCount + p] = number;
#pragma clang loop unroll(disable)
      for (size_t view = 0; view < tables.usedViewCount; view += 4)
        *(four_words *)(dimensions + view) |= *(const four_words *)(part.views + number * tables.viewCount + view);
    }
  }
}

/// Follows the edges of all sources, depth by depth, and lists the outcomes of the rows on the way.
INLINE bool find_rows(ce_walk *walk) {
  const uint64_t *rows = walk->tables->rows, *dimensions = walk->dimensions;
  const uint32_t *index = walk->tables->index;
  const size_t slots = walk->tables->indexSlots;
  const uint64_t unit = 1ull << 56 | (uint64_t)(walk->tables->viewCount + walk->tables->partCount) << 32;
  uint64_t *begin = walk->edges, *edges = begin, *outcomes = walk->outcomes, *scratch = walk->scratch;
  const uint64_t *lastEdge = edges + CE_WALK_ITEMS, *lastOutcome = outcomes + CE_WALK_ITEMS;
  const uint32_t root = find_or_fill(walk, CE_FIRST_EDGE, 0);
  if (root == 0 || row_at(rows, root)->outcomeCount * walk->sourceCount > CE_WALK_ITEMS) return false;
  for (size_t source = 0, count = walk->sourceCount; source < count; source++) visit(rows, root, source * unit, &edges, &outcomes);
  while (begin < edges) {
    // So many that their rows stay in the processor's first cache.
    const size_t count = __builtin_elementwise_min((size_t)(edges - begin), (size_t)128);
#pragma clang loop vectorize(disable)
    for (size_t k = 0; k < count; k++) {
      const uint64_t hashed = row_hash((uint32_t)begin[k], dimensions[index_of(begin[k])]);
      scratch[k] = hashed;
      __builtin_prefetch(index + bucket(hashed, slots));
    }
    for (size_t k = 0; k < count; k++) {
      const uint32_t *candidates = index + bucket(scratch[k], slots);
      const four_slots differences = (*(const volatile four_slots *)candidates ^ (uint32_t)scratch[k]) & ~(uint32_t)SLOT_OFFSETS;
      const four_flags matches = __builtin_convertvector(differences == 0, four_flags);
      scratch[k] = offset_in(ce_load32(candidates + __builtin_ctz(__builtin_bit_cast(uint8_t, matches) | 8)));
      __builtin_prefetch(rows + scratch[k]);
      __builtin_prefetch(rows + scratch[k] + 7);
    }
    for (size_t k = 0; k < count; k++) {
      const uint64_t item = begin[k], key = dimensions[index_of(item)];
      uint64_t offset = scratch[k];
      if (SELDOM(row_at(rows, offset)->edge != (uint32_t)item || row_at(rows, offset)->key != key)) {
        offset = find_or_fill(walk, item, key);
        if (offset == 0) return false;
      }
      visit(rows, offset, source_of(item) * unit, &edges, &outcomes);
      if (SELDOM(edges > lastEdge || outcomes > lastOutcome)) return false;
    }
    begin += count;
  }
  walk->lookups += (uint64_t)(edges - walk->edges);
  walk->outcomeCount = (size_t)(outcomes - walk->outcomes);
  // The counts of a source have 16 bits.
  return walk->outcomeCount <= UINT16_MAX;
}

// MARK: Answers

static uint64_t *answer_slot(const ce_walk *walk, uint64_t question) {
  size_t k = bucket(hash(question), walk->answerSlots);
  while (walk->answers[k] != 0 && walk->answers[k] != question) k = (k + 1) & (walk->answerSlots - 1);
  return walk->answers + k;
}

/// When the table of answers gets full, it doubles, or is emptied where it may not grow.
static void remember(ce_walk *walk, uint64_t question) {
  *answer_slot(walk, question) = question;
  uint64_t *old = walk->answers;
  const size_t count = walk->answerSlots;
  if (3 * ++walk->answerCount < count) return;
  uint64_t *larger = 2 * count <= walk->mostAnswerSlots ? calloc(2 * count, sizeof *old) : NULL;
  if (larger == NULL) {
    memset(old, 0, count * sizeof *old);
    walk->answerCount = 0;
    return;
  }
  walk->answers = larger;
  walk->answerSlots = 2 * count;
  for (size_t k = 0; k < count; k++)
    if (old[k] != 0) *answer_slot(walk, old[k]) = old[k];
  free(old);
}

__attribute__((noinline)) static ce_answer ask_constraint(ce_walk *walk, uint64_t key, uint64_t item) {
  for (uint64_t answer = CE_YES; answer <= CE_NO && key >= CE_SHORT_CONSTRAINT_KEYS; answer++)
    if (*answer_slot(walk, answer << CE_CONSTRAINT_VIEW_BITS | key) != 0) return (ce_answer)answer;
  const ce_answer answer = walk->evaluate(walk->context, source_of(item), (uint32_t)item, 0);
  if (key < CE_SHORT_CONSTRAINT_KEYS) {
    walk->constraintAnswers[key] = (uint8_t)answer;
  } else if (answer != CE_NO_ANSWER) {
    remember(walk, (uint64_t)answer << CE_CONSTRAINT_VIEW_BITS | key);
  }
  return answer;
}

__attribute__((noinline)) static bool ask_property(ce_walk *walk, uint64_t question, uint64_t item) {
  if (*answer_slot(walk, question) != 0) return true;
  const uint64_t predicate = question >> CE_PREDICATE_SHIFT, *end = walk->tables->rows + (uint32_t)item;
  while (*end >> CE_PREDICATE_SHIFT != 0) end++;
  // Old rows still ask about a goal that has its witness by now.
  const bool isAsked = walk->tables->askedPredicates >> predicate & 1;
  const ce_answer answer = isAsked ? walk->evaluate(walk->context, source_of(item), (uint32_t)*end, predicate) : CE_YES;
  if (answer == CE_YES) remember(walk, question);
  return answer != CE_NO_ANSWER;
}

INLINE bool ask(ce_walk *walk, uint64_t question, uint64_t item) {
  const four_words known = *(const four_words *)(walk->answers + bucket(hash(question), walk->answerSlots));
  return !SELDOM(__builtin_reduce_or(known == question) == 0) || ask_property(walk, question, item);
}

/// A step that changes nothing of a view has no question about it. So the source itself is asked, which also shows that the
/// predicate reads nothing outside its view there.
INLINE bool ask_properties(ce_walk *walk) {
  const size_t stride = walk->tables->viewCount + walk->tables->partCount;
  const uint64_t *views = walk->dimensions, *rows = walk->tables->rows, *questions = walk->questions;
  for (uint64_t asked = walk->tables->askedPredicates; asked != 0; asked &= asked - 1) {
    const uint64_t predicate = (uint64_t)__builtin_ctzll(asked);
    for (uint64_t source = 0, count = walk->sourceCount; source < count; source++)
      if (!ask(walk, predicate << CE_PREDICATE_SHIFT | views[source * stride + predicate], source << 56)) return false;
  }
  for (size_t k = 0, count = walk->questionCount; k < count; k++) {
    const uint64_t item = questions[k], question = rows[(uint32_t)item];
    if (!ask(walk, question ^ views[index_of(item) + (question >> CE_PREDICATE_SHIFT)], item)) return false;
  }
  return true;
}

// MARK: Successors

/// Asks the constraint, counts the outcomes, and lists the steps. Within the constraint, only step properties are asked as yet.
INLINE bool find_steps(ce_walk *walk) {
  const size_t actionCount = walk->actionCount;
  const uint64_t *views = walk->dimensions, *rows = walk->tables->rows, *outcomes = walk->outcomes;
  const uint8_t *answers = walk->constraintAnswers;
  uint64_t *steps = walk->steps, *questions = walk->questions, *lastQuestion = questions + CE_WALK_ITEMS;
  uint16_t *counts = walk->counts;
  bool *isOutside = walk->isOutside;
  const size_t count = walk->outcomeCount;
  memset(counts, 0, walk->sourceCount * actionCount * sizeof *counts);
  for (size_t k = 0; k < count; k++) {
    const uint64_t item = outcomes[k], key = views[index_of(item)] ^ outcome_at(rows, item)->constraintChange;
    ce_answer answer = SELDOM(key >= CE_SHORT_CONSTRAINT_KEYS) ? CE_NO_ANSWER : answers[key];
    if (SELDOM(answer == CE_NO_ANSWER) && (answer = ask_constraint(walk, key, item)) == CE_NO_ANSWER) return false;
    counts[source_of(item) * actionCount + outcome_at(rows, item)->action]++;
    isOutside[k] = answer == CE_NO;
  }
  size_t outside = 0;
  for (size_t k = 0; k < count; k++) {
    const uint64_t item = outcomes[k];
    const ce_outcome *outcome = outcome_at(rows, item);
    const size_t leaves = isOutside[k];
    *steps = item;
    steps += outcome->kind & (leaves ^ 1);
    outside += leaves;
    questions = append(questions, item + outcome->questions, outcome->questionCounts[leaves], 1);
    if (SELDOM(questions > lastQuestion)) return false;
  }
  walk->stepCount = (size_t)(steps - walk->steps);
  walk->questionCount = (size_t)(questions - walk->questions);
  walk->outsideCount = outside;
  return true;
}

/// Many steps commute, so a block has most successors several times. `places` says where a successor may stand already.
INLINE bool take_steps(ce_walk *walk) {
  const uint64_t *rows = walk->tables->rows, *steps = walk->steps;
  const ce_numbers *sources = walk->sources;
  ce_numbers *successors = walk->successors;
  uint64_t *firstSteps = walk->firstSteps;
  uint32_t *targets = walk->targets;
  uint16_t *places = walk->places;
  size_t count = 0;
  for (size_t k = 0, end = walk->stepCount; k < end; k++) {
    const uint64_t item = steps[k];
    const ce_outcome *outcome = outcome_at(rows, item);
    if (SELDOM(__atomic_load_n(&outcome->kind, __ATOMIC_ACQUIRE) == CE_UNNUMBERED) &&
        !walk->number(walk->context, source_of(item), (uint32_t)item))
      return false;
    const ce_numbers state = {
      sources[source_of(item)].low ^ outcome->change.low, sources[source_of(item)].high ^ outcome->change.high};
    successors[k] = state;
    targets[k] = (uint32_t)(hash(state.low + (state.high << 20)) / (UINT64_MAX / CE_WALK_PLACES + 1));
  }
  for (size_t k = walk->stepCount; k-- > 0;) places[targets[k]] = (uint16_t)k;
  for (size_t k = 0, end = walk->stepCount; k < end; k++) {
    const size_t first = places[targets[k]];
    const bool isSame = ((successors[first].low ^ successors[k].low) | (successors[first].high ^ successors[k].high)) == 0;
    targets[k] = (uint32_t)ce_choose(isSame, first, k);
  }
  uint64_t *indices = walk->scratch;
  for (size_t k = 0, end = walk->stepCount; k < end; k++) {
    successors[count] = successors[k];
    firstSteps[count] = steps[k];
    indices[k] = count;
    count += targets[k] == k;
  }
  for (size_t k = 0, end = walk->stepCount; k < end; k++) targets[k] = (uint32_t)indices[targets[k]];
  walk->successorCount = count;
  return true;
}

INLINE bool find_successors(ce_walk *walk, bool isFast) {
  find_dimensions(walk, isFast);
  if (!find_rows(walk) || !find_steps(walk) || !take_steps(walk)) return false;
  const size_t count = walk->successorCount, imageCount = walk->tables->imageCount;
  ce_numbers *successors = walk->successors, all = {0, 0};
  // Three identities are by far the most frequent case.
  if (imageCount == 6) {
    least_images(walk->tables, successors, count, 6, isFast);
  } else if (imageCount > 0) {
    least_images(walk->tables, successors, count, imageCount, isFast);
  }
  uint64_t *keys = walk->keys;
  for (size_t k = 0; k < count; k++) {
    all = (ce_numbers){all.low | successors[k].low, all.high | successors[k].high};
    keys[k] = successors[k].low;
  }
  walk->hasLongSuccessor = ((all.low & ~walk->shortBits) | all.high) != 0;
  return true;
}

FAST static bool find_successors_fast(ce_walk *walk) { return find_successors(walk, true); }
bool ce_find_successors(ce_walk *walk) { return is_fast() ? find_successors_fast(walk) : find_successors(walk, false); }

/// Returns false for a deadlock.
INLINE bool count_by_action(ce_walk *walk, uint8_t nextLabel) {
  const size_t actionCount = walk->actionCount, sourceCount = walk->sourceCount;
  bool hasStep[CE_WALK_SOURCES] = {false};
  for (size_t first = 0; first < actionCount; first += 16) {
    const action_counts progress = *(const action_counts *)(walk->progress + first);
    action_counts enabled = 0, taken = 0;
    for (size_t source = 0; source < sourceCount; source++) {
      const action_counts counts = *(const action_counts *)(walk->counts + source * actionCount + first);
      taken += counts;
      enabled -= (action_counts)(counts != 0);
      hasStep[source] |= __builtin_reduce_or(counts & progress) != 0;
    }
    *(action_sums *)(walk->enabled + first) = __builtin_convertvector(enabled, action_sums);
    *(action_sums *)(walk->taken + first) = __builtin_convertvector(taken, action_sums);
    *(action_sums *)(walk->deeper + first) = 0;
  }
  for (size_t k = 0; k < walk->stepCount; k++) {
    const uint8_t label = walk->labels[walk->targets[k]];
    walk->deeper[outcome_at(walk->tables->rows, walk->steps[k])->action] += (label == 0) | (label == nextLabel);
  }
  for (size_t source = 0; source < sourceCount; source++)
    if (!hasStep[source] && !walk->mayStop(walk->context, source)) return false;
  return true;
}

INLINE bool check_successors(ce_walk *walk, uint8_t nextLabel) {
  const uint64_t *rows = walk->tables->rows, *firstSteps = walk->firstSteps, *lastQuestion = walk->questions + CE_WALK_ITEMS;
  uint64_t *questions = walk->questions + walk->questionCount, *keys = walk->keys;
  uint32_t *fresh = walk->fresh;
  size_t count = 0;
  for (size_t k = 0; k < walk->successorCount; k++) {
    fresh[count] = (uint32_t)k;
    count += walk->labels[k] == 0;
  }
  for (size_t k = 0; k < count; k++) {
    const uint64_t item = firstSteps[fresh[k]];
    const ce_outcome *outcome = outcome_at(rows, item);
    const size_t asked = outcome->questionCounts[0];
    keys[k] = keys[fresh[k]];
    questions = append(questions, item + outcome->questions + asked, outcome->questionCounts[1] - asked, 1);
    if (SELDOM(questions > lastQuestion)) return false;
  }
  walk->freshCount = count;
  walk->questionCount = (size_t)(questions - walk->questions);
  return ask_properties(walk) && count_by_action(walk, nextLabel);
}

FAST static bool check_successors_fast(ce_walk *walk, uint8_t nextLabel) { return check_successors(walk, nextLabel); }

bool ce_check_successors(ce_walk *walk, uint8_t nextLabel) {
  return is_fast() ? check_successors_fast(walk, nextLabel) : check_successors(walk, nextLabel);
}
