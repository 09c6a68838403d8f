// The inner loop of the transition cache, which looks up the successors of states. Documentation/Engine/Tables.md
// defines the terms.
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

// MARK: Numbers

/// A state encoded as one number for each of its parts. Each part has its own bits, which need not be adjacent.
typedef struct {
  uint64_t low, high;
} ce_numbers;

/// These two functions read and write the number that is stored under the mask `bits`, like PEXT and PDEP on 128 bits.
uint64_t ce_extract_number(ce_numbers numbers, ce_numbers bits);
ce_numbers ce_deposit_number(uint64_t number, ce_numbers bits);

/// Splits each state into two words of `halves`: its bits under the mask `first`, and its bits under `second`.
void ce_extract_halves(const ce_numbers *states, size_t count, ce_numbers first, ce_numbers second, uint64_t *halves);

enum { CE_MOST_DIMENSIONS = 64, CE_MOST_IMAGES = 24, CE_PROJECTION_GROUP = 12, CE_COUNTER_BITS = 28 };

/// The lookup tables for one part of the state, such as one node. The arrays are indexed by the number of the part's
/// value.
typedef struct {
  ce_numbers bits;     // the part's bits in an encoded state; one is added whenever its count of values doubles
  uint64_t *projections;     // the value's contribution to the key of each projection
  ce_numbers *images;  // the image of the value under each permutation
  uint64_t *ranks;     // the value's contribution to the sort key of each permuted state
  uint32_t *counters;  // the set of the counters in the value
} ce_part;

// MARK: Rows

// All rows are stored in one array of words, and are identified by their offsets. Many rows share a *pattern*, but each
// has its own *body*. An edge is identified by the offset of its word in a body; `CE_FIRST_EDGE` and `CE_DIRECT_EDGE`
// are reserved offsets. Below, `a | b` is one word with `a` in the high bits. RowLayout.swift has the accessors for
// Swift.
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

/// The edge for actions that bypass the cache. Its row is recomputed for each state, lasts for one batch, and is not
/// indexed.
enum { CE_DIRECT_EDGE = 0 };

typedef struct {
  uint64_t tag, row;
} ce_slot;

enum { CE_TALLIED_PREDICATES = 8, CE_TALLIED_ACTIONS = 16 };

/// A summary of the steps in a cache row or from a state: a count per action, and a bit set of changes per predicate.
///
/// Changes to the fields that a predicate reads are grouped into 63 *classes*. Given the current values of those
/// fields, a class identifies exactly one change. Bit 63 stands for all changes that have no class.
typedef struct {
  uint64_t classes[CE_TALLIED_PREDICATES];
  uint16_t counts[CE_TALLIED_ACTIONS];
} ce_tally;

typedef struct {
  uint32_t number;    // the edge's index in its row
  uint32_t position;  // the index, in a state's record, of the value that the edge branches on
} ce_edge;

typedef struct {
  uint32_t edgeCount, stepCount, outcomeCount, outsideCount;
} ce_pattern;

enum {
  CE_UNCHANGED,
  CE_STEP,
  CE_OUTSIDE  // the successor violates the state constraint, so it is not encoded
};

/// An enabled action instance, as a cache row stores it.
typedef struct {
  uint32_t ordinal;
  uint16_t action;
  uint8_t kind, questionCount;
} ce_outcome;

// A change is stored as the XOR of the old and the new value. For a step property, it is stored in the bits above the
// key.
enum { CE_PREDICATE_SHIFT = 58, CE_STEP_PROJECTION_BITS = 29, CE_CONSTRAINT_PROJECTION_BITS = 32 };

/// How a step changes the fields that one predicate reads. For the state constraint, this is stored only if the step
/// violates it.
typedef struct {
  uint64_t change;  // the number of the predicate (6 bits) | the change of the key (58)
  uint64_t owner;   // the first changed part (6 bits) | what that part adds to the key (58)
} ce_question;

typedef struct {
  ce_numbers change;
  uint32_t constraintChange;
  uint16_t action, reservoir;  // the reservoir is that of the instance in the search's `StepSample`
} ce_step;

enum { CE_SHARED_ANSWER_BITS = 17 };

/// The transition cache, which all workers share.
typedef struct {
  ce_part *parts;
  size_t partCount;
  // Rounded up to a multiple of CE_PROJECTION_GROUP; predicate k has projection k, and predicate 0 is the state
  // constraint.
  size_t projectionCount;
  size_t usedProjectionCount;
  size_t tallyCount;
  size_t imageCount;  // 0 without symmetry
  size_t rankedPartCount;
  uint64_t counterParts;                  // a bit for each part that can have counters
  // Masks for a bit set of counter values: rank 1 of each kind of counter, and the new values that have no rank yet.
  uint32_t leastCounters, freshCounters;
  uint64_t askedPredicates;               // a bit for each property that is checked through the cache
  uint64_t *rows;
  ce_slot *index;  // the hash table of rows; it uses linear probing, and is never full
  size_t indexBits;
  bool hasDirectActions;
  // A cache of the property checks that passed on any worker; NULL if there is only one worker.
  uint64_t *sharedAnswers;
} ce_tables;

/// Looks up the cache row for `tag`. Returns 0 if there is none.
uint64_t ce_find_row(const ce_tables *tables, uint64_t tag);

/// Adds a row to the shared index, so that other workers can find it.
void ce_publish_row(const ce_tables *tables, ce_slot slot);

/// Copies all entries of an old index into the current one.
void ce_publish_rows(const ce_tables *tables, const ce_slot *index, size_t slots);

/// Symmetry reduction: replaces each state with the representative of its orbit.
void ce_least_images(const ce_tables *tables, ce_numbers *states, size_t count);

// MARK: Lookups

typedef enum {
  CE_NO_ANSWER,
  CE_YES,
  CE_NO  // for a property, this means that a finding was recorded; the result is not cached
} ce_answer;

/// One worker's cache of predicate results. A key can be any 64-bit value except all ones.
typedef struct {
  ce_slot *slots;  // from calloc, and enlarged up to `maxSlots`
  size_t bits, count, maxSlots;
} ce_memo;

/// One enabled action instance of a source state. `kind` is CE_UNCHANGED, CE_STEP or CE_OUTSIDE.
typedef struct {
  ce_numbers successor;  // the next state, before symmetry reduction
  uint32_t outcome, kind;
} ce_listed;

enum { CE_DESCENT_SOURCES = 256, CE_DESCENT_BATCH = 64, CE_DESCENT_ITEMS = 1 << 16, CE_SHORT_CONSTRAINT_KEYS = 1 << 20 };

/// One worker's buffers for walking down the cache's decision tree. Each list has room for
/// `CE_DESCENT_ITEMS + 2 * CE_MOST_OUTCOMES` elements.
typedef struct {
  const ce_tables *tables;
  ce_numbers *sources;
  size_t sourceCount;
  // One record per state of a batch, plus a spare; each holds tallies, projection keys and part numbers.
  uint64_t *records;
  uint64_t *edges, *stepItems, *scratch;
  uint64_t lookups;  // the total number of row lookups so far
  uint64_t directRows[CE_DESCENT_BATCH];
  size_t directWords;  // the total size of `directRows`, in words

  ce_memo memo;                // cached results of predicates and of counter renumbering
  uint8_t *constraintAnswers;  // cached results of the state constraint, for keys below CE_SHORT_CONSTRAINT_KEYS
  bool isMisjudged;            // whether a step cached as CE_OUTSIDE turned out to satisfy the state constraint
  bool needsChange;            // whether the cache must be restructured, in which case the current results may be wrong

  size_t outcomeCount, outsideCount;
  bool leadsOutside[CE_DESCENT_SOURCES];
  // For each batch, a bit for each state whose enabled steps are all self-loops. Crashes do not count as steps.
  uint64_t unchanged[CE_DESCENT_SOURCES / CE_DESCENT_BATCH];
  ce_numbers *successors;  // the successors that satisfy the state constraint
  uint32_t *steps;         // for each successor: the source (16 bits) | the action (16)
  uint64_t *keys;          // the low word of each successor, which the store later converts to a key
  uint8_t *labels;         // the depth labels of the successors in the store; 0 for a new state
  size_t stepCount;
  bool hasLongSuccessor;  // whether a successor has a bit outside `shortBits`
  uint64_t shortBits;

  // These arrays belong to the `StepSample`, and have an entry for each reservoir.
  const uint64_t *thresholds;
  uint64_t *cacheHits;
  bool hasRareStep[CE_DESCENT_SOURCES];  // whether a source has a step whose reservoir is open

  ce_listed *listed;
  size_t listedCount;

  // These arrays have an entry for each action, rounded up to whole tallies.
  uint16_t *progress;  // all ones if a state that enables this action is not a deadlock
  uint32_t *enabled, *taken, *deeper;

  // Callbacks that run the specification's code. Each returns 0 to abort the lookup.
  void *context;
  uint64_t (*fill)(void *context, size_t source, uint64_t tag);
  // Evaluates a predicate after a step, or in the source state itself if `outcome` is 0.
  ce_answer (*evaluate)(void *context, size_t source, uint32_t outcome, size_t predicate);
  bool (*renumber)(void *context, ce_numbers *state);
  bool (*mayStop)(void *context, size_t source);
} ce_descent;

/// Finds the successors of all source states, and counts the steps of each action. If `checks` is true, it also checks
/// properties and looks for deadlocks. Returns false if it finds a deadlock, a callback fails or a buffer is full.
bool ce_find_successors(ce_descent *descent, bool checks);

/// Counts, for each action, the steps that lead to the next search level. Call this after `labels` has been filled in.
void ce_count_deeper_steps(ce_descent *descent, uint8_t nextLabel);

/// Lists the enabled action instances of one state, without overwriting the results of `ce_find_successors`. Returns
/// false if a callback fails or a buffer is full.
bool ce_list_outcomes(ce_descent *descent, size_t source);

/// Adds the tallies of all rows that apply to one state to `sums`, for a self-check. Returns false if a callback fails
/// or a buffer is full.
bool ce_sum_tallies(ce_descent *descent, size_t source, ce_tally *sums);
