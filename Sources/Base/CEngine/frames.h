// Captures stack traces.
#pragma once

#include "cengine.h"

/// Stores the current stack trace in `fault`. `at` is the faulting instruction, or 0 to begin with this function's
/// caller.
void ce_note_frames(ce_fault *fault, uintptr_t at);

/// Stores the return addresses of the innermost calls, and returns their number. It follows the frame pointers, which
/// is fast, and stops at the innermost ce_guard.
int ce_return_addresses(void **addresses, int capacity);
