#include "queries.h"

#include "cengine.h"

// The raw value of `Signal.Kind.networkRead`.
enum { CE_NETWORK_READ = 0 };

static _Thread_local const void *currentContext;
static _Thread_local ce_network_answer currentAnswer;

void ce_answer_network_queries(const void *context, ce_network_answer answer) {
  currentContext = context;
  currentAnswer = answer;
}

ptrdiff_t ce_query_network(uint8_t transport, __attribute__((noescape)) const void *message, ptrdiff_t shown) {
  if (currentAnswer == NULL) ce_signal(CE_NETWORK_READ, 0, 0);
  return currentAnswer(currentContext, transport, message, shown);
}

static _Thread_local const void *filterContext;
static _Thread_local ce_filter_answer filterAnswer;
static _Thread_local bool hasFiltered;

void ce_answer_network_filters(const void *context, ce_filter_answer answer) {
  filterContext = context;
  filterAnswer = answer;
  hasFiltered = false;
}

ptrdiff_t ce_filter_network(ce_filter_call call, uint8_t transport, ptrdiff_t value) {
  if (filterAnswer == NULL) ce_signal(CE_NETWORK_READ, 0, 0);
  hasFiltered = true;
  if (call == CE_FILTER_BEGIN) value = (ptrdiff_t)__builtin_dwarf_cfa();
  return filterAnswer(filterContext, call, transport, value);
}

ptrdiff_t ce_stack_position(void) { return (ptrdiff_t)__builtin_dwarf_cfa(); }

bool ce_has_filtered_network(void) { return hasFiltered; }

static _Thread_local bool hasReflected;

void ce_note_network_reflection(void) { hasReflected = true; }

bool ce_take_network_reflection(void) {
  bool result = hasReflected;
  hasReflected = false;
  return result;
}
