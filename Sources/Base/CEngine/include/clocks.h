// Watches and controls the clocks that a specification reads, such as `Date()` and `ContinuousClock.now`.
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "cengine.h"

typedef struct {
  // While this is above 0, a model is being set up or a global variable is being initialised. Such code sees the
  // *starting time*, which is the same whenever it runs. A trap restores the value at its ce_guard.
  int32_t setupDepth;

  // If this is not 0, steps and properties see the starting time, moved by so many nanoseconds.
  int64_t offset;
} ce_clock;

/// The settings of the calling thread.
ce_clock *ce_current_clock(void);

/// Makes the clocks obey those settings from now on. Returns false if that is not possible on this system.
bool ce_intercept_clocks(void);

/// Whether any thread has read the starting time.
bool ce_has_read_starting_time(void);

/// The monotonic clock in nanoseconds, for code of the engine that may run inside a specification.
int64_t ce_real_time(void);

/// Whether a specification has started a thread, which may use its global variables at any time.
bool ce_has_started_thread(void);
