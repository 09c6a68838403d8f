#include "tables.h"
#include "bits.h"
#include "cengine.h"
#include "processor.h"
#include <stdlib.h>
#include <string.h>

// Every loop goes through a flat list for the whole block. So its memory accesses overlap, and no branch depends on how many
// outcomes a row has.

typedef uint64_t two_words __attribute__((vector_size(16), aligned(8), may_alias));

// MARK: Numbers

static inline uint64_t extract_word(uint64_t value, uint64_t mask, bool hasBMI2) {
#if defined(__x86_64__)
  if (__builtin_expect(hasBMI2, true)) {
    __asm__ volatile("pext %1, %0, %0" : "+r"(value) : "r"(mask));
    return value;
  }
#endif
  return extract(value, mask);
}

static inline uint64_t deposit_word(uint64_t value, uint64_t mask, bool hasBMI2) {
#if defined(__x86_64__)
  if (__builtin_expect(hasBMI2, true)) {
    __asm__ volatile("pdep %1, %0, %0" : "+r"(value) : "r"(mask));
    return value;
  }
#endif
  return deposit(value, mask);
}

static inline unsigned low_bit_count(ce_numbers bits, bool hasBMI2) {
  return (unsigned)__builtin_ctzll(~extract_word(bits.low, bits.low, hasBMI2) | 1ull << 63);
}

/// A number has fewer than 64 bits.
static inline uint64_t number_in(ce_numbers numbers, ce_numbers bits, bool hasBMI2) {
  const uint64_t low = extract_word(numbers.low, bits.low, hasBMI2);
  return bits.high == 0 ? low : low | extract_word(numbers.high, bits.high, hasBMI2) << low_bit_count(bits, hasBMI2);
}

uint64_t ce_extract_number(ce_numbers numbers, ce_numbers bits) { return number_in(numbers, bits, ce_has_fast_bmi2()); }

ce_numbers ce_deposit_number(uint64_t number, ce_numbers bits) {
  const bool hasBMI2 = ce_has_fast_bmi2();
  return (ce_numbers){
    deposit_word(number, bits.low, hasBMI2), deposit_word(number >> low_bit_count(bits, hasBMI2), bits.high, hasBMI2)};
}

static inline void least_image(const ce_tables *tables, ce_numbers *numbers, bool hasBMI2) {
  const size_t partCount = tables->partCount, imageCount = tables->imageCount;
  const two_words *images[64];
  for (size_t p = 0; p < partCount; p++) {
    const ce_part *part = tables->parts + p;
    images[p] = (const two_words *)part->images + number_in(*numbers, part->bits, hasBMI2) * imageCount;
  }
  ce_numbers least = *numbers;
  for (size_t k = 0; k < imageCount; k++) {
    two_words image = {0, 0};
    for (size_t p = 0; p < partCount; p++) image |= images[p][k];
    const bool isLess = (image[1] < least.high) | ((image[1] == least.high) & (image[0] < least.low));
    least = (ce_numbers){ce_choose(isLess, image[0], least.low), ce_choose(isLess, image[1], least.high)};
  }
  *numbers = least;
}

void ce_least_image(const ce_tables *tables, ce_numbers *numbers) { least_image(tables, numbers, ce_has_fast_bmi2()); }

static inline size_t hash(uint64_t first, uint64_t second) {
  return (size_t)((first + second * 0xD6E8FEB86659FD93ull) * 0x9E3779B97F4A7C15ull >> 32);
}

// MARK: Rows

static inline const ce_row *row_at(const ce_tables *tables, uint32_t offset) {
  return (const ce_row *)(tables->rows + offset);
}

/// The row of an edge and a key; or else `fresh`, which is entered unless it is 0.
static uint32_t find_row(const ce_tables *tables, uint32_t edge, uint64_t key, uint32_t fresh) {
  for (size_t slot = hash(key, edge) & tables->indexMask;; slot = (slot + 1) & tables->indexMask) {
    uint32_t offset = ce_load32(tables->index + slot);
    if (offset == 0 && fresh != 0) offset = ce_compare_exchange32(tables->index + slot, 0, fresh);
    if (offset == 0) return fresh;
    if (row_at(tables, offset)->edge == edge && row_at(tables, offset)->key == key) return offset;
  }
}

uint32_t ce_publish_row(const ce_tables *tables, uint32_t row) {
  return find_row(tables, row_at(tables, row)->edge, row_at(tables, row)->key, row);
}

/// Appends items that lie `stride` words apart. It writes four in any case, which spares most rows a loop.
static inline uint64_t *append(uint64_t *end, uint64_t item, size_t count, uint64_t stride) {
  const two_words first = {item, item + stride};
  ((two_words *)end)[0] = first;
  ((two_words *)end)[1] = first + 2 * stride;
  if (__builtin_expect(count > 4, false)) {
#pragma clang loop vectorize(disable) unroll(disable)
    for (size_t k = 4; k < count; k++) end[k] = item + k * stride;
  }
  return end + count;
}

static void find_dimensions(ce_walk *walk, size_t sourceCount, bool hasBMI2) {
  const size_t partCount = walk->tables->partCount, viewCount = walk->tables->viewCount, stride = partCount + viewCount;
  for (size_t p = 0; p < partCount; p++) {
    const ce_part part = walk->tables->parts[p];
    for (size_t source = 0; source < sourceCount; source++) {
      const uint64_t number = number_in(walk->sources[source], part.bits, hasBMI2);
      walk->dimensions[source * stride + p] = number;
      __builtin_prefetch(part.views + number * viewCount);
    }
  }
  for (size_t source = 0; source < sourceCount; source++) {
    uint64_t *dimensions = walk->dimensions + source * stride;
    for (size_t view = 0; view < viewCount; view += 4) {
      two_words first = {0, 0}, second = {0, 0};
      for (size_t p = 0; p < partCount; p++) {
        const two_words *keys = (const two_words *)(walk->tables->parts[p].views + dimensions[p] * viewCount + view);
        first |= keys[0];
        second |= keys[1];
      }
      ((two_words *)(dimensions + partCount + view))[0] = first;
      ((two_words *)(dimensions + partCount + view))[1] = second;
    }
  }
}

/// Follows the edges of all sources, depth by depth, and lists the outcomes and the questions of the rows on the way.
static bool find_rows(ce_walk *walk, size_t sourceCount) {
  const ce_tables *tables = walk->tables;
  const uint64_t *rows = tables->rows, *dimensions = walk->dimensions;
  const uint32_t *index = tables->index;
  const size_t stride = tables->partCount + tables->viewCount, indexMask = tables->indexMask;
  uint64_t *begin = walk->edges, *edges = begin, *outcomes = walk->outcomes, *questions = walk->questions;
  const uint64_t *lastEdge = edges + CE_WALK_ITEMS, *lastOutcome = outcomes + CE_WALK_ITEMS;
  const uint64_t *lastQuestion = questions + CE_WALK_ITEMS;
  uint32_t *slots = walk->slots;
#define KEY(item) dimensions[((item) >> 32) * stride + ((const ce_edge *)(rows + (uint32_t)(item)))->dimension]
  for (uint64_t source = 0; source < sourceCount; source++) *edges++ = source << 32 | 1;
  while (begin < edges) {
    const size_t count = (size_t)(edges - begin);
    for (size_t k = 0; k < count; k++) {
      slots[k] = (uint32_t)(hash(KEY(begin[k]), (uint32_t)begin[k]) & indexMask);
      __builtin_prefetch(index + slots[k]);
    }
    for (size_t k = 0; k < count; k++) {
      slots[k] = ce_load32(index + slots[k]);
      __builtin_prefetch(rows + slots[k]);
      __builtin_prefetch(rows + slots[k] + 8);
    }
    for (size_t k = 0; k < count; k++) {
      const uint64_t item = begin[k], key = KEY(item);
      const uint32_t edge = (uint32_t)item;
      uint32_t offset = slots[k];
      const ce_row *row = (const ce_row *)(rows + offset);
      if (__builtin_expect((offset == 0) | (row->edge != edge) | (row->key != key), false)) {
        offset = find_row(tables, edge, key, 0);
        if (offset == 0) offset = walk->fill(walk->context, item >> 32, edge);
        if (offset == 0) return false;
        row = (const ce_row *)(rows + offset);
      }
      const size_t edgeCount = row->counts & 63, outcomeCount = row->counts >> 6 & 4095, questionCount = row->counts >> 18;
      const uint64_t first = item - edge + offset + 2;
      edges = append(edges, first, edgeCount, 1);
      outcomes = append(outcomes, first + edgeCount, outcomeCount, 4);
      questions = append(questions, first + edgeCount + 4 * outcomeCount, questionCount, 1);
      if (edges > lastEdge || outcomes > lastOutcome || questions > lastQuestion) return false;
    }
    begin += count;
  }
#undef KEY
  walk->lookups += (uint64_t)(edges - walk->edges);
  walk->outcomeCount = (size_t)(outcomes - walk->outcomes);
  walk->questionCount = (size_t)(questions - walk->questions);
  return true;
}

// MARK: Answers

static inline ce_answer_slot *answer_slot(const ce_walk *walk, uint64_t key, uint64_t change) {
  for (size_t slot = hash(key ^ key >> 32, change) & walk->answerMask;; slot = (slot + 1) & walk->answerMask) {
    ce_answer_slot *found = walk->answers + slot;
    if (found->change == 0 || (found->key == key && found->change << 2 == change << 2)) return found;
  }
}

/// Doubles the table of answers, or empties it where it may not grow.
static void make_room_for_answers(ce_walk *walk) {
  ce_answer_slot *old = walk->answers;
  const size_t count = walk->answerMask + 1;
  ce_answer_slot *larger = 2 * count <= walk->mostAnswerSlots ? calloc(2 * count, sizeof *old) : NULL;
  if (larger == NULL) {
    memset(old, 0, count * sizeof *old);
    walk->answerCount = 0;
    return;
  }
  walk->answers = larger;
  walk->answerMask = 2 * count - 1;
  for (size_t k = 0; k < count; k++)
    if (old[k].change != 0) *answer_slot(walk, old[k].key, old[k].change << 2 >> 2) = old[k];
  free(old);
}

__attribute__((noinline)) static ce_answer find_answer(
  ce_walk *walk, uint64_t key, uint64_t change, size_t source, uint32_t outcome) {
  ce_answer_slot *slot = answer_slot(walk, key, change);
  if (slot->change != 0) return (ce_answer)(slot->change >> 62);
  const ce_answer answer = walk->evaluate(walk->context, source, outcome, key >> CE_PREDICATE_SHIFT);
  if (answer == CE_NO_ANSWER) return answer;
  *slot = (ce_answer_slot){key, change | (uint64_t)answer << 62};
  if (4 * ++walk->answerCount > walk->answerMask) make_room_for_answers(walk);
  return answer;
}

static inline ce_answer ask(ce_walk *walk, uint64_t key, uint64_t change, size_t source, uint32_t outcome) {
  const ce_answer_slot slot = walk->answers[hash(key ^ key >> 32, change) & walk->answerMask];
  const bool isThere = (slot.key == key) & (slot.change << 2 == change << 2) & (slot.change != 0);
  return __builtin_expect(isThere, true) ? (ce_answer)(slot.change >> 62) : find_answer(walk, key, change, source, outcome);
}

/// A step that changes nothing of a view has no question about it. So the source itself is asked, which also shows that the
/// predicate reads nothing outside its view there.
static bool ask_properties(ce_walk *walk, size_t sourceCount) {
  const ce_tables *tables = walk->tables;
  const size_t stride = tables->partCount + tables->viewCount, firstStepProperty = tables->firstStepProperty;
  const uint64_t *views = walk->dimensions + tables->partCount, *rows = tables->rows, *questions = walk->questions;
  for (uint64_t open = tables->openPredicates; open != 0; open &= open - 1) {
    const uint64_t predicate = (uint64_t)__builtin_ctzll(open);
    for (size_t source = 0; source < sourceCount; source++)
      if (ask(walk, predicate << CE_PREDICATE_SHIFT | views[source * stride + predicate], 0, source, 0) != CE_YES) return false;
  }
  for (size_t k = 0, count = walk->questionCount; k < count; k++) {
    const size_t source = questions[k] >> 32;
    const uint32_t offset = (uint32_t)questions[k];
    const uint64_t question = rows[offset], predicate = question >> CE_PREDICATE_SHIFT;
    const uint64_t change = question & ((1ull << CE_VIEW_BITS) - 1);
    const uint64_t stepChange = ce_choose(predicate >= firstStepProperty, change, 0);
    const uint64_t key = predicate << CE_PREDICATE_SHIFT | (views[source * stride + predicate] ^ change ^ stepChange);
    const uint32_t outcome = offset - (uint32_t)(question >> CE_VIEW_BITS & (CE_MOST_ROW_WORDS - 1));
    if (ask(walk, key, stepChange, source, outcome) != CE_YES) return false;
  }
  return true;
}

// MARK: Successors

static bool find_successors(ce_walk *walk, size_t sourceCount, bool hasBMI2) {
  const ce_tables *tables = walk->tables;
  const size_t stride = tables->partCount + tables->viewCount, actionWords = walk->actionWords;
  const uint64_t *constraintViews = walk->dimensions + tables->partCount, *rows = tables->rows, *outcomes = walk->outcomes;
  uint64_t *enabled = walk->enabled, *coverage = walk->coverage, *steps = walk->steps;
  memset(enabled, 0, sourceCount * actionWords * sizeof *enabled);
  memset(coverage, 0, 64 * actionWords * sizeof *coverage);
  size_t count = 0, outside = 0;
  for (size_t k = 0, end = walk->outcomeCount; k < end; k++) {
    const size_t source = outcomes[k] >> 32;
    const ce_outcome *outcome = (const ce_outcome *)(rows + (uint32_t)outcomes[k]);
    const ce_answer isWithin =
      ask(walk, constraintViews[source * stride] ^ outcome->constraintChange, 0, source, (uint32_t)outcomes[k]);
    if (isWithin == CE_NO_ANSWER) return false;
    const size_t action = outcome->action;
    uint64_t *actions = enabled + source * actionWords + action / 64;
    coverage[action] += (~*actions >> action % 64 & 1) << 32 | 1;
    *actions |= 1ull << action % 64;
    steps[count] = outcomes[k];
    count += (size_t)ce_one_if((isWithin == CE_YES) & (outcome->kind != CE_UNCHANGED));
    outside += isWithin == CE_NO;
  }
  for (size_t k = 0; k < count; k++) {
    const size_t source = steps[k] >> 32;
    const ce_outcome *outcome = (const ce_outcome *)(rows + (uint32_t)steps[k]);
    if (__atomic_load_n(&outcome->kind, __ATOMIC_ACQUIRE) == CE_UNNUMBERED &&
        !walk->number(walk->context, source, (uint32_t)steps[k]))
      return false;
    ((two_words *)walk->successors)[k] = ((const two_words *)walk->sources)[source] ^ *(const two_words *)&outcome->change;
  }
  if (tables->imageCount > 0) {
    for (size_t k = 0; k < count; k++) least_image(tables, walk->successors + k, hasBMI2);
  }
  walk->successorCount = count;
  walk->outsideCount = outside;
  return true;
}

bool ce_walk_tables(ce_walk *walk, size_t sourceCount, bool asksProperties) {
  const bool hasBMI2 = ce_has_fast_bmi2();
  find_dimensions(walk, sourceCount, hasBMI2);
  return find_rows(walk, sourceCount) && (!asksProperties || ask_properties(walk, sourceCount)) &&
         find_successors(walk, sourceCount, hasBMI2);
}
