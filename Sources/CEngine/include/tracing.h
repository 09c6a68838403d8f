// What the traced twins of a specification's functions need while they run.
//
// Each byte of a thread's stack has a label of one byte, in memory of its own. The states of a trace lie on the stack, and the
// caller labels the bytes that it wants to hear of. A twin moves labels along with the bytes that it copies, and notes the
// first label that it touches in any other way. Memory outside the stack has the label 0.
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum {
  CE_TRACED_BYTES = 1 << 28,  // of the stack, up to the end of the two states
  CE_TRACED_MARGIN = 4096     // labels behind these that stay 0
};

/// The twins know the places of the first three members.
typedef struct {
  uint64_t touched;  // the labels of the first access that had any
  uintptr_t origin;  // the address whose label is the first
  uint8_t *labels;
  uintptr_t source;  // the successor follows it
  size_t size;
  bool isIncomplete;  // whether the trace was ended at code without a twin
} ce_trace;

/// Calls the body, under a `ce_guard`, with room for a source and a successor of `size` bytes each. Their labels are the last
/// of `CE_TRACED_BYTES`. Returns whether the body has come to its end.
bool ce_with_trace(uint8_t *labels, size_t size, void (*body)(void *context, uint64_t *states), void *context);

/// The first label that was touched since the last call; 0 for none.
uint8_t ce_take_touched_label(void);

/// Whether the last `ce_with_trace` of this thread was ended at code without a twin.
bool ce_trace_is_incomplete(void);

/// The twin of a function; NULL if it has none. The first call must not overlap with another.
const void *ce_twin(const void *function);

/// Notes that something depends on these bytes.
void ce_touch(const void *bytes, size_t count);

// For the twins alone.

void ce_trace_copy(const void *target, const void *source, size_t count);
void ce_trace_store(const void *target, const void *source, size_t count, uint64_t labels);
void ce_trace_stack_copy(const void *target, const void *source, size_t count);
const void *ce_enter_twin(const void *function);
_Noreturn void ce_end_trace(bool isFailure);
