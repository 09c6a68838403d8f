#include "once.h"

#include <sched.h>
#include <stddef.h>
#include <stdint.h>

enum { NOT_BEGUN = 0, RUNNING = 0x52554E };

typedef struct initializer {
  intptr_t *token;
  struct initializer *outer;
} initializer;

static _Thread_local initializer *innermost;
static ce_once realOnce;
static intptr_t done;

static void do_nothing(void *context) { (void)context; }

void ce_prepare_once(ce_once real) {
  realOnce = real;
  real(&done, do_nothing, NULL);
}

void ce_run_once(void *token, void (*initialize)(void *), void *context) {
  initializer running = {token, innermost};
  for (;;) {
    intptr_t seen = __atomic_load_n(running.token, __ATOMIC_ACQUIRE);
    if (seen == done) return;
    if (seen != NOT_BEGUN && seen != RUNNING) {
      // Swift's own function has begun with this variable, before we took its place.
      realOnce(token, initialize, context);
      return;
    }
    if (seen == NOT_BEGUN && __sync_bool_compare_and_swap(running.token, NOT_BEGUN, RUNNING)) break;
    sched_yield();
  }

  innermost = &running;
  initialize(context);
  innermost = running.outer;
  __atomic_store_n(running.token, done, __ATOMIC_RELEASE);
}

void ce_abandon_initializers(const void *frame) {
  for (; innermost != NULL && (uintptr_t)innermost < (uintptr_t)frame; innermost = innermost->outer) {
    __atomic_store_n(innermost->token, NOT_BEGUN, __ATOMIC_RELEASE);
  }
}
