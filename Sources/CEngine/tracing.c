#include "tracing.h"
#include "cengine.h"
#include <stdlib.h>
#include <string.h>

_Thread_local ce_trace ce_tracing;

// MARK: Twins

// The compiler of a specification replaces these. The list of twins ends with NULL.
__attribute__((weak)) const void *ce_plain_functions[1];
__attribute__((weak)) const void *ce_traced_functions[1];

typedef struct {
  const void *plain, *twin;
} pair;

static pair *pairs;
static size_t pairMask;

static pair *find(const void *function) {
  size_t slot = (size_t)((uintptr_t)function * 0x9E3779B97F4A7C15ull >> 32) & pairMask;
  while (pairs[slot].plain != NULL && pairs[slot].plain != function) slot = (slot + 1) & pairMask;
  return pairs + slot;
}

const void *ce_twin(const void *function) {
  // Through pointers that the optimiser cannot follow, since the lists are longer than they are declared here.
  const void **volatile plain = ce_plain_functions, **volatile twins = ce_traced_functions;
  if (twins[0] == NULL) return NULL;
  if (pairs == NULL) {
    size_t count = 0;
    while (twins[count] != NULL) count++;
    while (pairMask < 4 * count) pairMask = 2 * pairMask + 1;
    pairs = calloc(pairMask + 1, sizeof *pairs);
    if (pairs == NULL) return NULL;
    for (size_t k = 0; k < count; k++) *find(plain[k]) = (pair){plain[k], twins[k]};
  }
  return find(function)->twin;
}

const void *ce_enter_twin(const void *function) {
  const void *twin = find(function)->twin;
  if (twin == NULL) ce_end_trace(false);
  return twin;
}

// MARK: Traces

typedef struct {
  void (*body)(void *, uint64_t *);
  void *context;
} call;

static void call_body(void *given) {
  const call *it = given;
  it->body(it->context, (uint64_t *)ce_tracing.source);
}

bool ce_with_trace(uint8_t *labels, size_t size, void (*body)(void *, uint64_t *), void *context) {
  _Alignas(16) uint64_t states[size / 4];
  const uintptr_t source = (uintptr_t)states;
  ce_tracing = (ce_trace){0, source + 2 * size - CE_TRACED_BYTES, labels, source, size, false};
  ce_fault fault;
  return ce_guard(call_body, &(call){body, context}, &fault, false) == CE_OK;
}

uint8_t ce_take_touched_label(void) {
  const uint64_t labels = ce_tracing.touched;
  ce_tracing.touched = 0;
  return labels == 0 ? 0 : (uint8_t)(labels >> (__builtin_ctzll(labels) & 56));
}

bool ce_trace_is_incomplete(void) { return ce_tracing.isIncomplete; }

void ce_end_trace(bool isFailure) {
  ce_tracing.isIncomplete = !isFailure;
  ce_raise("the trace has ended", NULL, 0);
}

// MARK: Labels

/// The labels of some bytes; NULL outside the traced part of the stack.
static uint8_t *labels_of(const void *bytes, size_t count) {
  const uintptr_t offset = (uintptr_t)bytes - ce_tracing.origin;
  return offset < CE_TRACED_BYTES && count <= CE_TRACED_BYTES - offset ? ce_tracing.labels + offset : NULL;
}

void ce_touch(const void *bytes, size_t count) {
  const uint8_t *labels = labels_of(bytes, count);
  for (size_t k = 0; labels != NULL && k < count && ce_tracing.touched == 0; k++) ce_tracing.touched = labels[k];
}

/// Whether bytes of the source go to the same place in the successor. Every step begins with such a copy.
static bool changes_nothing(const void *target, const void *source) {
  return (uintptr_t)target - (uintptr_t)source == ce_tracing.size && (uintptr_t)source - ce_tracing.source < ce_tracing.size;
}

void ce_trace_copy(const void *target, const void *source, size_t count) {
  if (changes_nothing(target, source)) return;
  ce_touch(source, count);
  ce_touch(target, count);
}

void ce_trace_store(const void *target, const void *source, size_t count, uint64_t labels) {
  if (changes_nothing(target, source)) return;
  if (ce_tracing.touched == 0) ce_tracing.touched = labels;
  ce_touch(target, count);
}

void ce_trace_stack_copy(const void *target, const void *source, size_t count) {
  uint8_t *to = labels_of(target, count);
  const uint8_t *from = labels_of(source, count);
  if (to == NULL) ce_end_trace(false);
  if (from != NULL) memmove(to, from, count);
}
