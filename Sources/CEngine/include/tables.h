// The inner loop of a search by tables: from numbered states to their successors. TransitionTables.swift has the terms.
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/// A numbered state. The number of each part lies in bits of its own, which need not be adjacent.
typedef struct {
  uint64_t low, high;
} ce_numbers;

/// The number in some bits of a numbered state, and the reverse.
uint64_t ce_extract_number(ce_numbers numbers, ce_numbers bits);
ce_numbers ce_deposit_number(uint64_t number, ce_numbers bits);

typedef struct {
  ce_numbers bits;     // gains a bit whenever the number of its values has doubled
  uint64_t *views;     // for each value, what it adds to the key of each view
  ce_numbers *images;  // for each value, what each permutation but the identity makes of it
} ce_part;

// MARK: Rows

// Rows lie in one array of words, and are known by their offsets in it. A row is followed by its edges, its outcomes and its
// questions.

typedef struct {
  uint64_t key;     // the value of the edge's dimension
  uint32_t edge;    // that leads to it
  uint32_t counts;  // 6 bits for edges, 12 for outcomes and 14 for questions
} ce_row;

/// Some instances need another dimension of the state. A dimension is the number of a part, or the key of a view.
typedef struct {
  uint32_t dimension;
  uint32_t instances;  // the offset of their list
} ce_edge;

typedef enum {
  CE_UNNUMBERED,  // it has led out of the state constraint so far, so `change` is not known
  CE_NUMBERED,
  CE_UNCHANGED
} ce_outcome_kind;

/// An enabled instance. A change is the exclusive or of the values before and after it.
typedef struct {
  ce_numbers change;
  uint64_t constraintChange;
  uint32_t ordinal;
  uint16_t action;
  uint16_t kind;
} ce_outcome;

// A question is a word. From the top: the predicate, how many words before it an outcome lies, and that outcome's change to
// the predicate's view.
enum { CE_VIEW_BITS = 44, CE_PREDICATE_SHIFT = 58, CE_MOST_ROW_WORDS = 1 << 14 };

/// What all workers share.
typedef struct {
  ce_part *parts;
  size_t partCount;
  size_t viewCount;  // a multiple of 4; predicate k has view k, and predicate 0 is the state constraint
  size_t imageCount;
  size_t firstStepProperty;
  uint64_t openPredicates;  // a bit for each that is asked of sources
  uint64_t *rows;           // the first edge is at offset 1
  uint32_t *index;          // offsets of rows, with linear probing; never full
  size_t indexMask;
} ce_tables;

/// Lets other workers find a row. Returns its offset, or that of an equal row that was there before.
uint32_t ce_publish_row(const ce_tables *tables, uint32_t row);

/// Replaces a numbered state by the least of its images.
void ce_least_image(const ce_tables *tables, ce_numbers *numbers);

// MARK: Walks

typedef enum { CE_NO_ANSWER, CE_YES, CE_NO } ce_answer;

typedef struct {
  uint64_t key;     // with the predicate
  uint64_t change;  // of a step property; the answer is in the two highest bits
} ce_answer_slot;

enum { CE_WALK_SOURCES = 256, CE_WALK_ITEMS = 1 << 18 };

/// What belongs to one worker. An item is a word: a source above the offset of an edge, an outcome or a question. Each list has
/// room for `CE_WALK_ITEMS + CE_MOST_ROW_WORDS` of them.
typedef struct {
  const ce_tables *tables;
  ce_numbers *sources;
  uint64_t *dimensions;  // for each source, the numbers of its parts and the keys of its views
  uint64_t *edges, *outcomes, *questions;
  uint32_t *slots;
  size_t outcomeCount, questionCount;
  uint64_t lookups;  // of rows, in all walks

  ce_answer_slot *answers;  // from calloc; the walk enlarges it up to `mostAnswerSlots`
  size_t answerMask, answerCount, mostAnswerSlots;

  // The results: successors that are within the constraint and differ from their sources, with the items of their outcomes.
  ce_numbers *successors;
  uint64_t *steps;
  size_t successorCount, outsideCount;
  size_t actionWords;
  uint64_t *enabled;   // for each source, a bit for each action
  uint64_t *coverage;  // for each action, its sources above its outcomes, in 32 bits each

  // What runs the specification. Each returns 0 where the walk cannot go on.
  void *context;
  uint32_t (*fill)(void *context, size_t source, uint32_t edge);
  ce_answer (*evaluate)(void *context, size_t source, uint32_t outcome, size_t predicate);  // outcome 0 is the source itself
  bool (*number)(void *context, size_t source, uint32_t outcome);
} ce_walk;

/// Finds the successors of the first sources. Returns false if a function of the walk has failed, or if a list is full.
///
/// With `asksProperties` it also returns false unless every property has the answer `CE_YES` for every step.
bool ce_walk_tables(ce_walk *walk, size_t sourceCount, bool asksProperties);

/// Gives an outcome its change. Other workers may read the outcome meanwhile, or write the same.
static inline void ce_number_outcome(ce_outcome *outcome, ce_numbers change) {
  outcome->change = change;
  __atomic_store_n(&outcome->kind, CE_NUMBERED, __ATOMIC_RELEASE);
}
