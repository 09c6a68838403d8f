#include "views.h"

#include "cengine.h"

// The raw value of `Signal.Kind.networkRead`.
enum { NETWORK_READ = 0 };

static _Thread_local const void *currentContext;
_Thread_local ce_view_answer ce_view_answer_of_thread;

void ce_answer_views(const void *context, ce_view_answer answer) {
  currentContext = context;
  ce_view_answer_of_thread = answer;
}

ptrdiff_t ce_call_view(ce_view_call call, ptrdiff_t view, ptrdiff_t value) {
  if (!ce_has_views()) ce_signal(NETWORK_READ, 0, 0);
  return ce_view_answer_of_thread(currentContext, call, view, value);
}

bool ce_view_contains(ptrdiff_t view, ptrdiff_t message) { return ce_call_view(CE_VIEW_CONTAINS, view, message) != 0; }
