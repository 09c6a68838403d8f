// Per-thread state for the random draws in an action's effect. See Sources/Engine/Kernel/Chance/Draws.swift.
#pragma once

#include <stdbool.h>
#include <stdint.h>

/// A successor's probability or rate, and the instance of the action that it belongs to.
typedef struct {
  int64_t numerator;
  int64_t denominator;  // 0 if the product of the probabilities needs more than 63 bits
  int64_t instance;
} ce_weight;

typedef struct {
  bool isOpen;       // whether an effect is being evaluated
  int64_t wanted;    // the encoded combination of draw results that this evaluation should produce
  int64_t taken;     // the bits of `wanted` that the draws so far have used
  int64_t next;      // the next combination to evaluate, or 0 if this is the last
  int64_t bitsLeft;
  ce_weight weight;
  ce_weight *weights;  // if not NULL, gets the weight of each successor
  uint64_t random;     // if not 0, draws are sampled at random, and this is the generator's state
  void *record;        // if not NULL, each draw is recorded here
} ce_draws;

extern _Thread_local ce_draws ce_draws_of_thread;

static inline ce_draws *ce_current_draws(void) { return &ce_draws_of_thread; }
