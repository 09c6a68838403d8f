// Runtime support for the traced twins of a specification's functions.
//
// Each byte of a thread's stack has a taint of one byte, in memory of its own. The states of a trace lie on the stack, and the
// caller taints the bytes that it wants to hear of. A twin moves taints along with the bytes that it copies, and notes the
// first taint that it touches in any other way. Memory outside the stack has the taint 0.
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum {
  CE_TRACED_BYTES = 1 << 28,  // of the stack, up to the end of the two states
  CE_TRACED_MARGIN = 4096,    // taints behind these that stay 0
  CE_SCAN_ROUNDS = 1 << 22    // calls and rounds of loops after which a scan is taken to be endless
};

// A *split list* is a set or a bag of the state whose elements are variables of their own: behind the state there is a byte for
// each element that can occur, with a taint. The library's functions for single elements touch only that byte. The list itself
// has a taint that is never taken away, so every other use of it is noticed.

#define CE_LEAST_SPLIT_CAPACITY 9

typedef struct {
  size_t offset, size;  // in a state; its last two bytes are its length
  size_t capacity, elementSize, stride;
  const uint64_t *elements;  // all that can occur, in ascending order
  size_t elementCount;
  size_t counts;  // the offset of their bytes
  size_t firstAtom;
} ce_split;

/// The twins know the places of the first four members.
typedef struct {
  uint64_t touched;  // the taints of the first access that had any
  uintptr_t origin;  // the address whose taint is the first
  uint8_t *taints;
  bool hasWritten;    // whether a function has written to anything but its own variables
  bool isIncomplete;  // whether the trace was ended at code without a twin
  uintptr_t source;   // the successor follows it
  size_t size;
  const ce_split *splits;
  size_t splitCount, scanDepth, scanRounds;
  uint64_t askedAtoms[4];    // a bit for each element that was asked for, with or without a taint
  bool hasInserted;          // whether the running action has changed a split list
  const ce_split *unlisted;  // a list that has got an element which is not among its `elements`
  uint64_t unlistedElement;
} ce_trace;

/// Calls the body, under a `ce_guard`, with room for a source and a successor. The taints of these states are the last of `CE_TRACED_BYTES`.
/// `setting` has the taints, the size of a state and the split lists. Returns whether the body has come to its end.
bool ce_with_trace(const ce_trace *setting, void (*body)(void *context, ce_trace *trace), void *context);

/// Whether the last `ce_with_trace` of this thread was ended at code without a twin.
bool ce_trace_is_incomplete(void);

/// Whether that has happened in the scan of a split list.
bool ce_trace_is_in_scan(void);

/// The list and the element, if the last action of this thread has inserted an element that has no count; otherwise NULL.
const ce_split *ce_unlisted_element(uint64_t *element);

bool ce_has_twins(void);

/// The twin of a function; NULL if it has none. The first call must not overlap with another.
const void *ce_twin(const void *function);

/// Notes that something depends on these bytes.
void ce_touch(const void *bytes, size_t count);

/// Takes away the taints that earlier twins have left where these bytes lie now.
void ce_clear_taints(const void *bytes, size_t count);

// Only twins use the rest of this file.

void ce_trace_copy(const void *target, const void *source, size_t count);
void ce_trace_store(const void *target, const void *source, size_t count, uint64_t taints);
void ce_trace_stack_copy(const void *target, const void *source, size_t count);
const void *ce_enter_twin(const void *function);
_Noreturn void ce_end_trace(bool isFailure);

/// True in the twins alone.
extern const bool ce_is_traced;

/// The split list that some bytes are, or are a copy of; NULL if there is none.
const ce_split *ce_find_split(__attribute__((noescape)) const void *list, size_t size) __attribute__((pure));

/// How often the list has an element.
size_t ce_count_element(const ce_split *split, __attribute__((noescape)) const void *list, uint64_t element);

/// Returns false, and does nothing, unless the list is a split list of the successor and has room.
bool ce_add_element(__attribute__((noescape)) void *list, uint64_t element, bool isSet);

/// Between these calls, a predicate is applied to elements that the list need not have. If it fails, has an effect or does not
/// end, the trace is incomplete.
void ce_begin_scan(void);
void ce_end_scan(void);

/// A twin calls this at its beginning, and before each jump back.
void ce_count_round(void);
