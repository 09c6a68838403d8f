// Controls the numbers of Swift's `SystemRandomNumberGenerator`, which `random(in:)`, `shuffled()` and `UUID()` use.
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "cengine.h"

typedef struct {
  bool isFixed;       // whether the numbers come from the sequence below; a trap restores the value at its ce_guard
  uint64_t position;  // the count of the numbers that have been taken from the sequence
} ce_randomness;

/// The settings of the calling thread.
ce_randomness *ce_current_randomness(void);

/// Makes the generator obey those settings from now on. Returns false if that is not possible on this system.
bool ce_intercept_randomness(void);

/// The number of UUIDs that the steps and properties of all threads have taken from a fixed sequence.
uint64_t ce_count_fixed_uuids(void);
