// The interface between `ce_guard` and the watchdog thread.
#pragma once

#include <stdbool.h>
#include <stdint.h>

/// A counter that is odd while this thread is inside a `ce_guard`.
extern _Thread_local volatile uint64_t ce_guards;

/// Whether a thread has been stuck inside a `ce_guard` for `patience` milliseconds. One thread must call this
/// periodically.
bool ce_is_unending(int64_t now, int64_t patience);
