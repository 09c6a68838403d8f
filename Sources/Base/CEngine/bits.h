// Bit extraction and deposit (PEXT and PDEP), with fallbacks for processors that lack them or run them slowly.
#pragma once

#include <stdbool.h>
#include <stdint.h>

/// Removes the lowest run of adjacent set bits from a mask, and returns that run.
/// - Parameter gap: The number of clear mask bits below the previous run. It is updated for this run.
/// - Parameter end: The bit position just after the previous run. It is updated for this run.
static inline uint64_t take_run(uint64_t *mask, unsigned *gap, unsigned *end) {
  const uint64_t carried = *mask + (*mask & -*mask);
  const uint64_t run = *mask & ~carried;
  *gap += (unsigned)__builtin_ctzll(*mask) - *end;
  *end = (unsigned)__builtin_ctzll(carried | 1ull << 63);
  *mask &= carried;
  return run;
}

static inline uint64_t extract(uint64_t value, uint64_t mask) {
  uint64_t result = 0;
  for (unsigned gap = 0, end = 0; mask != 0;) {
    const uint64_t run = take_run(&mask, &gap, &end);
    result |= (value & run) >> gap;
  }
  return result;
}

static inline uint64_t deposit(uint64_t value, uint64_t mask) {
  uint64_t result = 0;
  for (unsigned gap = 0, end = 0; mask != 0;) {
    const uint64_t run = take_run(&mask, &gap, &end);
    result |= value << gap & run;
  }
  return result;
}

#if defined(__x86_64__)
#define RETURN_BY_BMI2(instruction)                                        \
  if (hasBMI2) {                                                           \
    __asm__ volatile(instruction " %1, %0, %0" : "+r"(value) : "r"(mask)); \
    return value;                                                          \
  }
#else
#define RETURN_BY_BMI2(instruction) (void)hasBMI2;
#endif

static inline uint64_t extract_word(uint64_t value, uint64_t mask, bool hasBMI2) {
  RETURN_BY_BMI2("pext")
  return extract(value, mask);
}

static inline uint64_t deposit_word(uint64_t value, uint64_t mask, bool hasBMI2) {
  RETURN_BY_BMI2("pdep")
  return deposit(value, mask);
}
