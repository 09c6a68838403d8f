// The interface between `ce_guard` and the filter that hides trap messages on standard error.
#pragma once

#include <stdbool.h>

/// Whether this thread is inside a `ce_guard`.
bool ce_is_guarded(void);

/// Whether this thread's innermost `ce_guard` only tests for failure, and so needs no stack trace or message.
bool ce_is_in_trial(void);
