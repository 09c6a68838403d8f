// The inner loop of a search by tables: from numbered states to their successors. Documentation/Engine/Tables.md has the terms.
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

// MARK: Numbers

/// A numbered state. The number of each part lies in bits of its own, which need not be adjacent.
typedef struct {
  uint64_t low, high;
} ce_numbers;

/// The number in some bits of a numbered state, and the reverse.
uint64_t ce_extract_number(ce_numbers numbers, ce_numbers bits);
ce_numbers ce_deposit_number(uint64_t number, ce_numbers bits);

/// For each state, writes the numbers in the bits of two halves.
void ce_extract_halves(const ce_numbers *states, size_t count, ce_numbers first, ce_numbers second, uint64_t *halves);

enum { CE_MOST_DIMENSIONS = 64, CE_MOST_IMAGES = 24, CE_VIEW_GROUP = 12, CE_COUNTER_BITS = 28 };

/// Each array has entries for each value of the part.
typedef struct {
  ce_numbers bits;     // gains a bit whenever the number of its values has doubled
  uint64_t *views;     // what the value adds to the key of each view
  ce_numbers *images;  // what each permutation makes of it
  uint64_t *ranks;     // what it adds to the rank of each image of a state
  uint32_t *counters;  // the set of the counters in it
} ce_part;

// MARK: Rows

// Rows and shapes lie in one array of words, and are known by their offsets in it. A *shape* is what many rows have in common:
// its tallies, a `ce_shape`, its edges, its outcomes, and the instances of each edge. A *body* is what one row has of its own: a
// word for each edge, with the offset of that edge's instances, and then its steps. An edge is known by the offset of that word.

enum { CE_OFFSET_BITS = 27, CE_KEY_BITS = 64 - CE_OFFSET_BITS, CE_MOST_OUTCOMES = 4096, CE_FIRST_EDGE = 2 };

/// A row is the offset of its body above that of its shape. Its tag is its edge above the value of that edge's dimension.
typedef struct {
  uint64_t tag, row;
} ce_slot;

enum { CE_TALLIED_PREDICATES = 8, CE_TALLIED_ACTIONS = 16 };

/// The outcomes of a row or of a state, summed up for some predicates and actions.
///
/// The ways in which steps change a view fall into 63 *classes*. With the key of the view, a class stands for one change. Bit 63
/// stands for all changes that have got no class.
typedef struct {
  uint64_t classes[CE_TALLIED_PREDICATES];
  uint16_t counts[CE_TALLIED_ACTIONS];
} ce_tally;

/// Each of the edges that follow is the place of its dimension in a `ce_walk` record, above the number of the edge.
typedef struct {
  uint32_t edgeCount, stepCount, outcomeCount, outsideCount;
} ce_shape;

enum {
  CE_UNCHANGED,
  CE_STEP,
  CE_OUTSIDE  // it has led out of the state constraint, so its successor has no numbers
};

/// An enabled instance. Its questions follow it.
typedef struct {
  uint32_t ordinal;
  uint16_t action;
  uint8_t kind, questionCount;
} ce_outcome;

// A change is the exclusive or of the values before and after it. That of a step property lies above the bits of the key.
enum { CE_PREDICATE_SHIFT = 58, CE_STEP_VIEW_BITS = 29, CE_CONSTRAINT_VIEW_BITS = 32 };

/// Only outcomes that lead outside have a question for the state constraint.
typedef struct {
  uint64_t change;  // below the number of the predicate
  uint64_t owner;   // a part that it changes, above what that part adds to the key
} ce_question;

typedef struct {
  ce_numbers change;
  uint32_t constraintChange, action;
} ce_step;

/// The tables, which all workers share.
typedef struct {
  ce_part *parts;
  size_t partCount;
  size_t viewCount;  // whole groups; predicate k has view k, and predicate 0 is the state constraint
  size_t usedViewCount;
  size_t tallyCount;
  size_t imageCount;  // 0 without symmetry
  size_t rankedPartCount;
  uint64_t counterParts;                  // a bit for each part that can have counters
  uint32_t leastCounters, freshCounters;  // in a set of counters: for each kind the rank 1, and those that have no rank yet
  uint64_t askedPredicates;               // a bit for each property that has questions
  uint64_t *rows;
  ce_slot *index;  // with linear probing; never full
  size_t indexBits;
} ce_tables;

/// The row with a tag; 0 if there is none.
uint64_t ce_find_row(const ce_tables *tables, uint64_t tag);

/// Lets other workers find a row.
void ce_publish_row(const ce_tables *tables, ce_slot slot);

/// Publishes the rows of an earlier index.
void ce_publish_rows(const ce_tables *tables, const ce_slot *index, size_t slots);

/// Replaces numbered states by the images that stand for their orbits.
void ce_least_images(const ce_tables *tables, ce_numbers *states, size_t count);

// MARK: Walks

typedef enum {
  CE_NO_ANSWER,
  CE_YES,
  CE_NO  // of a property: the finding was noted, and the question is to be asked each time
} ce_answer;

/// One worker's cache of answers, by keys of 64 bits that are not all ones.
typedef struct {
  ce_slot *slots;  // from calloc, and enlarged up to `mostSlots`
  size_t bits, count, mostSlots;
} ce_memo;

/// An outcome of one source. Its kind says where it leads from there.
typedef struct {
  ce_numbers successor;  // of a step; not the image that stands for its orbit
  uint32_t outcome, kind;
} ce_listed;

enum { CE_WALK_SOURCES = 256, CE_WALK_BATCH = 64, CE_WALK_ITEMS = 1 << 16, CE_SHORT_CONSTRAINT_KEYS = 1 << 20 };

/// The state of one worker's walk. Each list has room for `CE_WALK_ITEMS + 2 * CE_MOST_OUTCOMES` elements.
typedef struct {
  const ce_tables *tables;
  ce_numbers *sources;
  size_t sourceCount;
  uint64_t *records;  // for each source of a batch and one more: its tallies, the keys of its views, the numbers of its parts
  uint64_t *edges, *stepItems, *scratch;
  uint64_t lookups;  // of rows, in all walks

  ce_memo memo;                // the answers that are known, and what renumbering makes of values
  uint8_t *constraintAnswers;  // by key, where that is short
  bool isMisjudged;            // whether an outcome that has led outside does not do so from some source

  size_t outcomeCount, outsideCount;
  bool leadsOutside[CE_WALK_SOURCES];
  ce_numbers *successors;  // of the steps that stay within the constraint
  uint32_t *steps;         // their sources, above 16 bits for their actions
  uint64_t *keys;          // their lower words, until the store makes its keys of them
  uint8_t *labels;         // what the store says of them; 0 for a new one
  size_t stepCount;
  bool hasLongSuccessor;  // whether one has a bit outside `shortBits`
  uint64_t shortBits;

  ce_listed *listed;
  size_t listedCount;

  // By action, for whole tallies.
  uint16_t *progress;  // all ones if it keeps a state from being a deadlock
  uint32_t *enabled, *taken, *deeper;

  // Callbacks that run the specification. Each returns 0 where the walk cannot go on.
  void *context;
  uint64_t (*fill)(void *context, size_t source, uint64_t tag);
  ce_answer (*evaluate)(void *context, size_t source, uint32_t outcome, size_t predicate);  // outcome 0 is the source itself
  bool (*renumber)(void *context, ce_numbers *state);
  bool (*mayStop)(void *context, size_t source);
} ce_walk;

/// Finds the successors of the sources, and counts by action. If it `checks`, it also asks the properties and looks for
/// deadlocks. Returns false for a deadlock, if a function of the walk has failed, or if a list is full.
bool ce_find_successors(ce_walk *walk, bool checks);

/// Once the successors have their labels: counts the steps that lead to the next level.
void ce_count_deeper_steps(ce_walk *walk, uint8_t nextLabel);

/// Lists the outcomes of one source, and leaves what `ce_find_successors` has found alone. Returns false where that would.
bool ce_list_outcomes(ce_walk *walk, size_t source);

/// Adds the tallies of the rows of one source to `sums`, for a comparison. Returns false where `ce_list_outcomes` would.
bool ce_sum_tallies(ce_walk *walk, size_t source, ce_tally *sums);
