// Captures stack traces.
#pragma once

#include "cengine.h"

/// Stores the current stack trace in `fault`. `at` is the faulting instruction, or 0 to begin with this function's
/// caller.
void ce_note_frames(ce_fault *fault, uintptr_t at);
