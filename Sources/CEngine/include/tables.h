// The inner loop of a search by tables: from numbered states to their successors. Documentation/Tables.md has the terms.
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

enum { CE_MOST_DIMENSIONS = 64, CE_MOST_IMAGES = 24 };

/// Each array has entries for each value of the part.
typedef struct {
  ce_numbers bits;     // gains a bit whenever the number of its values has doubled
  uint64_t *views;     // what the value adds to the key of each view
  ce_numbers *images;  // what each permutation makes of it
  uint64_t *ranks;     // what it adds to the rank of each image of a state
} ce_part;

// MARK: Rows

// Rows lie in one array of words, and are known by their offsets in it, which are even. A row is followed by its edges, its
// outcomes and their questions.

enum { CE_ROW_OFFSET_BITS = 27, CE_MOST_OUTCOMES = 4096, CE_FIRST_EDGE = 2 };

typedef struct {
  uint64_t key;   // the value of the edge's dimension
  uint32_t edge;  // that leads to it
  uint16_t edgeCount, outcomeCount;
} ce_row;

/// Some instances need another dimension of the state. An edge is known by the offset of their list.
typedef struct {
  uint32_t instances, dimension;
} ce_edge;

enum {
  CE_UNCHANGED,
  CE_NUMBERED,
  CE_UNNUMBERED = 3  // it has led out of the state constraint so far, so `change` is not known
};

/// An enabled instance. A change is the exclusive or of the values before and after it.
typedef struct {
  uint32_t constraintChange;
  uint16_t action;
  uint16_t questions;         // how many words behind the outcome they begin
  uint8_t questionCounts[2];  // those of the step properties, which come first; and all
  uint8_t kind;
  uint32_t ordinal;
  ce_numbers change;
} ce_outcome;

// A question is a word: a predicate above the change to its view. For a step property the change lies above the bits of the
// key. The offset of an outcome follows its questions.
enum { CE_PREDICATE_SHIFT = 58, CE_STEP_VIEW_BITS = 29, CE_CONSTRAINT_VIEW_BITS = 32 };

/// What all workers share.
typedef struct {
  ce_part *parts;
  size_t partCount;
  size_t viewCount;  // a multiple of 4; predicate k has view k, and predicate 0 is the state constraint
  size_t usedViewCount;
  size_t imageCount;  // 0 without symmetry
  size_t rankedPartCount;
  uint64_t askedPredicates;  // a bit for each property that has questions
  uint64_t *rows;
  uint32_t *index;  // offsets of rows and bits of their hashes, with linear probing; never full
  size_t indexSlots;
} ce_tables;

/// Lets other workers find a row. Returns its offset, or that of an equal row that was there before.
uint32_t ce_publish_row(const ce_tables *tables, uint32_t row);

/// Publishes the rows of an earlier index.
void ce_publish_rows(const ce_tables *tables, const uint32_t *index, size_t slots);

/// Replaces a numbered state by the image that stands for its orbit.
void ce_least_image(const ce_tables *tables, ce_numbers *numbers);

// MARK: Walks

typedef enum {
  CE_NO_ANSWER,
  CE_YES,
  CE_NO  // of a property: the finding was noted, and the question is to be asked each time
} ce_answer;

enum { CE_WALK_SOURCES = 256, CE_WALK_ITEMS = 1 << 17, CE_WALK_PLACES = 1 << 12, CE_SHORT_CONSTRAINT_KEYS = 1 << 20 };

/// What belongs to one worker.
///
/// An *item* is a word: 8 bits for a source, 24 for an index into `dimensions`, and 32 for an edge or for the offset of an outcome
/// or a question. Each list has room for `CE_WALK_ITEMS + 2 * CE_MOST_OUTCOMES` elements.
typedef struct {
  const ce_tables *tables;
  ce_numbers *sources;
  size_t sourceCount;
  uint64_t *dimensions;  // for each source, the keys of its views and the numbers of its parts
  uint64_t *edges, *questions, *scratch;
  size_t questionCount;
  uint16_t *places;
  uint64_t lookups;  // of rows, in all walks

  uint64_t *answers;  // the questions whose answer is known; from calloc, and enlarged up to `mostAnswerSlots`
  size_t answerSlots, answerCount, mostAnswerSlots;
  uint8_t *constraintAnswers;  // by key, where that is short

  uint64_t *outcomes;  // items
  bool *isOutside;
  size_t outcomeCount, outsideCount;
  uint64_t *steps;    // the outcomes that stay within the constraint and change something
  uint32_t *targets;  // by step, the index of its successor
  size_t stepCount;
  ce_numbers *successors;  // without most duplicates
  uint64_t *keys;          // their lower words, until the store makes its keys of them
  uint64_t *firstSteps;
  uint8_t *labels;  // what the store says of them; 0 for a new one
  size_t successorCount;
  bool hasLongSuccessor;  // whether one has a bit outside `shortBits`
  uint64_t shortBits;
  uint32_t *fresh;  // the indices of the new ones
  size_t freshCount;

  size_t actionCount;  // a multiple of 16
  uint16_t *counts;    // of outcomes, by source and action
  uint16_t *progress;  // by action: all ones if it keeps a state from being a deadlock
  uint32_t *enabled, *taken, *deeper;  // by action

  // What runs the specification. Each returns 0 where the walk cannot go on.
  void *context;
  uint32_t (*fill)(void *context, size_t source, uint32_t edge, uint64_t key);
  ce_answer (*evaluate)(void *context, size_t source, uint32_t outcome, size_t predicate);  // outcome 0 is the source itself
  bool (*number)(void *context, size_t source, uint32_t outcome);
  bool (*mayStop)(void *context, size_t source);
} ce_walk;

/// Finds the successors of the sources. Returns false if a function of the walk has failed, or if a list is full.
bool ce_find_successors(ce_walk *walk);

/// Once the successors have their labels: moves the new keys to the front, asks the properties, and counts by action. Returns
/// false in the same cases, and for a deadlock.
bool ce_check_successors(ce_walk *walk, uint8_t nextLabel);

/// Gives an outcome its change. Other workers may read the outcome meanwhile, or write the same.
static inline void ce_number_outcome(ce_outcome *outcome, ce_numbers change) {
  outcome->change = change;
  __atomic_store_n(&outcome->kind, CE_NUMBERED, __ATOMIC_RELEASE);
}
