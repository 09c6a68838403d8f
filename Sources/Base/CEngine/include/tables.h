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

enum { CE_MOST_DIMENSIONS = 64, CE_MOST_IMAGES = 24, CE_PROJECTION_GROUP = 12, CE_COUNTER_BITS = 28 };

/// Each array has entries for each value of the part.
typedef struct {
  ce_numbers bits;     // gains a bit whenever the number of its values has doubled
  uint64_t *projections;     // what the value adds to the key of each projection
  ce_numbers *images;  // the image of the value under each permutation
  uint64_t *ranks;     // what the value adds to the rank of each image of a state
  uint32_t *counters;  // the set of the counters in the value
} ce_part;

// MARK: Rows

// Rows lie in one array of words, and are known by offsets in that array. Many rows share a *pattern*; each has its own *body*.
// An edge is known by the offset of its word in a body. The words of `CE_FIRST_EDGE` and `CE_DIRECT_EDGE` lie in no body.
// Below, `a | b` is one word with `a` in the high bits. RowLayout.swift has the accessors for Swift.
//
//   index    ce_slot { tag: edge (27 bits) | value of its dimension (37)     row: body (32) | pattern (32) }
//                                                                                  |           |
//   body     [ word of edge 0 ][ word of edge 1 ]...[ ce_step ][ ce_step ]...  <---+           |
//                   |                                                                          |
//                   +--------------------------------------------------------+                 |
//                                                                            v                 |
//   pattern  ...[ ce_tally 0 ][ ce_pattern ][ ce_edge ]...[ outcome ]...[ instances ]...       |
//                               ^--------------------------------------------------------------+
//
//   outcome    [ ce_outcome ][ ce_question ]...        The n-th outcome of the kind CE_STEP has the body's n-th step.
//   record     [ ce_tally ]...[ key of a projection ]...[ number of a part ]...      One for each source; not in this array.
//   instances  [ a bit for each known dimension ][ count ][ is open (16) | action (16) | ordinal (32) ]...

enum { CE_OFFSET_BITS = 27, CE_KEY_BITS = 64 - CE_OFFSET_BITS, CE_MOST_OUTCOMES = 4096, CE_FIRST_EDGE = 2 };

/// The edge of the *direct* actions. Its row is filled anew for each source, lasts for one batch, and is not in the index.
enum { CE_DIRECT_EDGE = 0 };

typedef struct {
  uint64_t tag, row;
} ce_slot;

enum { CE_TALLIED_PREDICATES = 8, CE_TALLIED_ACTIONS = 16 };

/// The outcomes of a row or of a state, summed up for some predicates and actions.
///
/// The ways in which steps change a projection fall into 63 *classes*. With the key of the projection, a class stands for one change. Bit 63
/// stands for all changes that have got no class.
typedef struct {
  uint64_t classes[CE_TALLIED_PREDICATES];
  uint16_t counts[CE_TALLIED_ACTIONS];
} ce_tally;

typedef struct {
  uint32_t number;    // among the edges of the row
  uint32_t position;  // of the edge's dimension in the record of a source
} ce_edge;

typedef struct {
  uint32_t edgeCount, stepCount, outcomeCount, outsideCount;
} ce_pattern;

enum {
  CE_UNCHANGED,
  CE_STEP,
  CE_OUTSIDE  // the instance has left the state constraint, so its successor has no numbers
};

/// An enabled instance.
typedef struct {
  uint32_t ordinal;
  uint16_t action;
  uint8_t kind, questionCount;
} ce_outcome;

// A change is the exclusive or of the values before and after it. The change for a step property lies above the bits of the key.
enum { CE_PREDICATE_SHIFT = 58, CE_STEP_PROJECTION_BITS = 29, CE_CONSTRAINT_PROJECTION_BITS = 32 };

/// How an outcome changes the key of a predicate. Only outcomes that lead outside have a question for the state constraint.
typedef struct {
  uint64_t change;  // the number of the predicate (6 bits) | the change of the key (58)
  uint64_t owner;   // the first changed part (6 bits) | what that part adds to the key (58)
} ce_question;

typedef struct {
  ce_numbers change;
  uint32_t constraintChange, action;
} ce_step;

enum { CE_SHARED_ANSWER_BITS = 17 };

/// The tables, which all workers share.
typedef struct {
  ce_part *parts;
  size_t partCount;
  size_t projectionCount;  // whole groups; predicate k has projection k, and predicate 0 is the state constraint
  size_t usedProjectionCount;
  size_t tallyCount;
  size_t imageCount;  // 0 without symmetry
  size_t rankedPartCount;
  uint64_t counterParts;                  // a bit for each part that can have counters
  uint32_t leastCounters, freshCounters;  // in a set of counters: for each kind the rank 1, and those that have no rank yet
  uint64_t askedPredicates;               // a bit for each property that has questions
  uint64_t *rows;
  ce_slot *index;  // with linear probing; never full
  size_t indexBits;
  bool hasDirectActions;
  uint64_t *sharedAnswers;  // a cache of the questions that some worker has answered with CE_YES; NULL with one worker
} ce_tables;

/// The row with a tag; 0 if there is none.
uint64_t ce_find_row(const ce_tables *tables, uint64_t tag);

/// Lets other workers find a row.
void ce_publish_row(const ce_tables *tables, ce_slot slot);

/// Publishes the rows of an earlier index.
void ce_publish_rows(const ce_tables *tables, const ce_slot *index, size_t slots);

/// Replaces numbered states by the images that stand for their orbits.
void ce_least_images(const ce_tables *tables, ce_numbers *states, size_t count);

// MARK: Descents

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

/// An outcome of one source. The kind says where the outcome leads from that source.
typedef struct {
  ce_numbers successor;  // of a step; not the image that stands for its orbit
  uint32_t outcome, kind;
} ce_listed;

enum { CE_DESCENT_SOURCES = 256, CE_DESCENT_BATCH = 64, CE_DESCENT_ITEMS = 1 << 16, CE_SHORT_CONSTRAINT_KEYS = 1 << 20 };

/// The state of one worker's descent. Each list has room for `CE_DESCENT_ITEMS + 2 * CE_MOST_OUTCOMES` elements.
typedef struct {
  const ce_tables *tables;
  ce_numbers *sources;
  size_t sourceCount;
  uint64_t *records;  // for each source of a batch and one more: its tallies, the keys of its projections, the numbers of its parts
  uint64_t *edges, *stepItems, *scratch;
  uint64_t lookups;  // of rows, in all descents
  uint64_t directRows[CE_DESCENT_BATCH];
  size_t directWords;  // the size of these rows

  ce_memo memo;                // the answers that are known, and what renumbering makes of values
  uint8_t *constraintAnswers;  // by key, where that is short
  bool isMisjudged;            // whether an outcome that has led outside does not do so from some source
  bool needsChange;            // whether the tables have to change, so that the answers of this descent may be wrong

  size_t outcomeCount, outsideCount;
  bool leadsOutside[CE_DESCENT_SOURCES];
  // For each batch, a bit for each source that has enabled steps, none of which changes it. Crashes do not count.
  uint64_t unchanged[CE_DESCENT_SOURCES / CE_DESCENT_BATCH];
  ce_numbers *successors;  // of the steps that stay within the constraint
  uint32_t *steps;         // for each successor: the source (16 bits) | the action (16)
  uint64_t *keys;          // the lower words of the successors, until the store makes keys of them
  uint8_t *labels;         // the depth labels of the successors in the store; 0 for a new state
  size_t stepCount;
  bool hasLongSuccessor;  // whether a successor has a bit outside `shortBits`
  uint64_t shortBits;

  ce_listed *listed;
  size_t listedCount;

  // These arrays have an entry for each action, rounded up to whole tallies.
  uint16_t *progress;  // all ones if the action keeps a state from being a deadlock
  uint32_t *enabled, *taken, *deeper;

  // Callbacks that run the specification. Each returns 0 where the descent cannot go on.
  void *context;
  uint64_t (*fill)(void *context, size_t source, uint64_t tag);
  ce_answer (*evaluate)(void *context, size_t source, uint32_t outcome, size_t predicate);  // outcome 0 is the source itself
  bool (*renumber)(void *context, ce_numbers *state);
  bool (*mayStop)(void *context, size_t source);
} ce_descent;

/// Finds the successors of the sources, and counts by action. If it `checks`, it also asks the properties and looks for
/// deadlocks. Returns false for a deadlock, if a function of the descent has failed, or if a list is full.
bool ce_find_successors(ce_descent *descent, bool checks);

/// Once the successors have their labels: counts the steps that lead to the next level.
void ce_count_deeper_steps(ce_descent *descent, uint8_t nextLabel);

/// Lists the outcomes of one source, and leaves what `ce_find_successors` has found alone. Returns false if a callback fails or a list is full.
bool ce_list_outcomes(ce_descent *descent, size_t source);

/// Adds the tallies of the rows of one source to `sums`, for a comparison. Returns false where `ce_list_outcomes` would.
bool ce_sum_tallies(ce_descent *descent, size_t source, ce_tally *sums);
