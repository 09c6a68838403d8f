// A faster implementation of Swift's `Hasher`, which takes up to a quarter of a search over sets and dictionaries.
//
// The command links specifications with `--wrap` (see `WrappedFunctions`), so their calls arrive at the wrappers below.
// The standard library still calls its own functions directly, even on the same hasher. So the wrappers rely on
// computing exactly what it computes: SipHash-1-3 (Aumasson and Bernstein 2012), in the layout that Swift's ABI gives a
// `Hasher`. Every program compares the two when it starts, and uses the standard library's functions unless they agree.

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#if defined(__linux__) && defined(__clang__)

typedef struct {
  /// The top byte counts the input bytes. The others are the input that does not fill a word yet.
  uint64_t tail;
  uint64_t v[4];
  uint64_t reserved[4];
} hasher;

extern const uint64_t processSeeds[2] __asm__("_swift_stdlib_Hashing_parameters") __attribute__((weak));

#define SELF __attribute__((swift_context))
#define WRAPPED(symbol, result, name, ...)                                                            \
  extern __attribute__((swiftcall, weak)) result real_##name(__VA_ARGS__) __asm__("__real_" symbol); \
  __attribute__((swiftcall, noinline)) result wrapped_##name(__VA_ARGS__) __asm__("__wrap_" symbol)

WRAPPED("$ss6HasherV5_seedABSi_tcfC", hasher, begin, uint64_t seed);
WRAPPED("$ss6HasherV8_combineyySuF", void, combine_word, uint64_t word, hasher *SELF self);
WRAPPED("$ss6HasherV8_combineyys5UInt8VF", void, combine_byte, uint8_t byte, hasher *SELF self);
WRAPPED("$sSS4hash4intoys6HasherVz_tF", void, combine_string, hasher *target, uint64_t low, uint64_t high);
WRAPPED("$ss6HasherV9_finalizeSiyF", uint64_t, finalize, hasher *SELF self);

static bool isFaithful = false;

// MARK: SipHash

static inline void mix(uint64_t v[4]) {
  v[0] += v[1];
  v[1] = __builtin_rotateleft64(v[1], 13) ^ v[0];
  v[0] = __builtin_rotateleft64(v[0], 32);
  v[2] += v[3];
  v[3] = __builtin_rotateleft64(v[3], 16) ^ v[2];
  v[0] += v[3];
  v[3] = __builtin_rotateleft64(v[3], 21) ^ v[0];
  v[2] += v[1];
  v[1] = __builtin_rotateleft64(v[1], 17) ^ v[2];
  v[2] = __builtin_rotateleft64(v[2], 32);
}

static inline void compress(uint64_t v[4], uint64_t word) {
  v[3] ^= word;
  mix(v);
  v[0] ^= word;
}

/// Appends the lowest `count` bytes of a word, whose other bytes are zero.
static inline void append(hasher *self, uint64_t bytes, unsigned count) {
  uint64_t total = self->tail >> 56;
  unsigned used = total % 8;
  uint64_t word = (self->tail & UINT64_MAX >> 8) | bytes << 8 * used;
  if (used + count >= 8) {
    compress(self->v, word);
    word = bytes >> 8 >> (56 - 8 * used);
  }
  self->tail = (total + count) << 56 | word;
}

// MARK: The wrappers

__attribute__((swiftcall)) hasher wrapped_begin(uint64_t seed) {
  if (!isFaithful) return real_begin(seed);
  uint64_t first = processSeeds[0] ^ seed;
  uint64_t second = processSeeds[1];
  return (hasher){.v = {first ^ 0x736F6D6570736575, second ^ 0x646F72616E646F6D, first ^ 0x6C7967656E657261,
                        second ^ 0x7465646279746573}};
}

__attribute__((swiftcall)) void wrapped_combine_word(uint64_t word, hasher *SELF self) {
  if (isFaithful) {
    append(self, word, 8);
  } else {
    real_combine_word(word, self);
  }
}

__attribute__((swiftcall)) void wrapped_combine_byte(uint8_t byte, hasher *SELF self) {
  if (isFaithful) {
    append(self, byte, 1);
  } else {
    real_combine_byte(byte, self);
  }
}

// An ASCII string of up to 15 bytes is stored in its two words. The top byte is then this mark plus the length.
enum { SHORT_ASCII = 0xE0, END_OF_STRING = 0xFF };

__attribute__((swiftcall)) void wrapped_combine_string(hasher *target, uint64_t low, uint64_t high) {
  unsigned length = (unsigned)(high >> 56) - SHORT_ASCII;
  if (!isFaithful || length > 15) {
    real_combine_string(target, low, high);
  } else if (length < 8) {
    append(target, low | (uint64_t)END_OF_STRING << 8 * length, length + 1);
  } else {
    append(target, low, 8);
    append(target, (high & UINT64_MAX >> 8) | (uint64_t)END_OF_STRING << 8 * (length - 8), length - 7);
  }
}

__attribute__((swiftcall)) uint64_t wrapped_finalize(hasher *SELF self) {
  if (!isFaithful) return real_finalize(self);
  uint64_t v[4] = {self->v[0], self->v[1], self->v[2], self->v[3]};
  compress(v, self->tail);
  v[2] ^= 0xFF;
  mix(v);
  mix(v);
  mix(v);
  return v[0] ^ v[1] ^ v[2] ^ v[3];
}

// MARK: The comparison

/// Hashes some bytes, a string and a word in both ways. Returns whether the hashers are equal after each.
static bool agrees(unsigned offset, unsigned length) {
  hasher ours = wrapped_begin(17 * offset + length);
  hasher theirs = real_begin(17 * offset + length);
  for (unsigned byte = 0; byte < offset; byte++) {
    wrapped_combine_byte((uint8_t)(200 + byte), &ours);
    real_combine_byte((uint8_t)(200 + byte), &theirs);
  }
  bool areEqual = memcmp(&ours, &theirs, sizeof ours) == 0;

  uint64_t text[2] = {0, (uint64_t)(SHORT_ASCII + length) << 56};
  memcpy(text, "model checking!", length);
  wrapped_combine_string(&ours, text[0], text[1]);
  real_combine_string(&theirs, text[0], text[1]);
  areEqual = areEqual && memcmp(&ours, &theirs, sizeof ours) == 0;

  wrapped_combine_word(0xFEDCBA9876543210, &ours);
  real_combine_word(0xFEDCBA9876543210, &theirs);
  return areEqual && memcmp(&ours, &theirs, sizeof ours) == 0 && wrapped_finalize(&ours) == real_finalize(&theirs);
}

__attribute__((constructor)) static void compare_with_standard_library(void) {
  // A program that is linked without `--wrap` has no such functions, and never calls the wrappers.
  if (real_begin == NULL || (const void *)processSeeds == NULL) return;

  isFaithful = true;
  for (unsigned offset = 0; offset < 8; offset++) {
    for (unsigned length = 0; length < 16 && isFaithful; length++) isFaithful = agrees(offset, length);
  }
}

// For the tests, which could not otherwise tell that the wrappers are in use.
bool ce_has_own_hasher(void);
bool ce_has_own_hasher(void) { return isFaithful; }

#else
bool ce_has_own_hasher(void);
bool ce_has_own_hasher(void) { return false; }
#endif
