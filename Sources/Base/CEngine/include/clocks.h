// Watches and controls the clocks that a specification reads, such as `Date()` and `ContinuousClock.now`.
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "cengine.h"

typedef struct {
  // While this is above 0, a model is being set up or a global variable is being initialised. Such code sees the
  // *starting time*, which is the same whenever it runs. A trap restores the value at its ce_guard.
  int32_t setupDepth;

  // The following settings apply to the evaluations of steps and properties.
  bool isFixed;        // whether they see the starting time, moved by the next two values
  int64_t offset;      // in nanoseconds
  int64_t tick;        // in nanoseconds; it is added for each earlier read
  int64_t movedRead;   // the position of the only read that is moved, or -1 for all
  int64_t position;    // the number of reads so far
  int64_t watchedRead; // the position of the read that stores its stack trace in `read`, counted from 1
  ce_fault read;
} ce_clock;

/// The settings of the calling thread.
ce_clock *ce_current_clock(void);

/// Makes the clocks obey those settings from now on. Returns false if that is not possible on this system.
bool ce_intercept_clocks(void);

/// Whether any thread has read a clock in a step or a property, and whether one has read the starting time.
bool ce_has_read_clock(void);
bool ce_has_read_starting_time(void);

/// The starting time of the wall clock, in nanoseconds since 1970.
int64_t ce_starting_date(void);

/// The monotonic clock in nanoseconds, for code of the engine that may run inside a specification.
int64_t ce_real_time(void);

/// Whether this thread has read a clock or drawn a random number in an evaluation since the last call.
bool ce_take_ambient_read(void);

/// The same, but only for the first, second, fourth, eighth read and so on of each place in the code.
bool ce_take_notable_read(void);

/// Whether a specification has started a thread, which may use its global variables at any time.
bool ce_has_started_thread(void);
