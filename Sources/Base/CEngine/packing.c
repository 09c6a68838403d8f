#include "bits.h"
#include "cengine.h"
#include "processor.h"

// Packing keeps the bits that can differ between states and drops the rest, such as padding and the upper bits of a
// small enum. This takes one PEXT instruction per word (Intel SDM vol. 2). AMD processors before Zen 3 run PEXT slowly
// in microcode, so they use the portable code.

// Packs several states at a time, so that each field is loaded only once. Packed words are assembled in registers.
#define PACK_GROUPS(EXTRACT, GROUP)                                                                            \
  for (; done + GROUP <= count; done += GROUP) {                                                               \
    const uint64_t *state[GROUP];                                                                              \
    uint64_t *target[GROUP], word[GROUP];                                                                      \
    for (int n = 0; n < GROUP; n++) {                                                                          \
      const size_t place = which == NULL ? done + n : which[done + n];                                         \
      state[n] = states + place * stride, target[n] = packed + place * width, word[n] = 0;                     \
    }                                                                                                          \
    size_t filled = 0;                                                                                         \
    for (size_t k = 0; k < stride; k++) {                                                                      \
      const ce_field field = fields[k];                                                                        \
      for (int n = 0; n < GROUP; n++) word[n] |= EXTRACT(state[n][k], field.mask) << field.shift;              \
      if (__builtin_expect(field.shift + field.bits < 64, true)) continue;                                     \
      for (int n = 0; n < GROUP; n++) {                                                                        \
        target[n][filled] = word[n];                                                                           \
        word[n] = EXTRACT(state[n][k], field.mask) >> 1 >> (63 - field.shift);                                 \
      }                                                                                                        \
      filled++;                                                                                                \
    }                                                                                                          \
    for (int n = 0; n < GROUP && filled < width; n++) target[n][filled] = word[n];                             \
  }

// Packing only moves bits, so pack(a ^ b) == pack(a) ^ pack(b), and only changed words need packing. The changed words
// are collected in a bit mask, 64 at a time, because a branch for each word would often be mispredicted.
#define PACK_SUCCESSORS_BODY(DIFFERENCES, EXTRACT)                                             \
  for (size_t n = 0; n < count; n++) {                                                         \
    if (omitted != NULL && omitted[n]) continue;                                               \
    const uint64_t *state = states + n * stride;                                               \
    uint64_t *target = packed + n * width;                                                     \
    for (size_t k = 0; k < width; k++) target[k] = packedSource[k];                            \
    for (size_t first = 0; first < stride; first += 64) {                                      \
      size_t rest = stride - first;                                                            \
      uint64_t different = DIFFERENCES(state + first, source + first, rest < 64 ? rest : 64);  \
      for (; different != 0; different &= different - 1) {                                     \
        const size_t word = first + (size_t)__builtin_ctzll(different);                        \
        const ce_field field = fields[word];                                                   \
        const uint64_t change = EXTRACT(state[word] ^ source[word], field.mask);               \
        target[field.target] ^= change << field.shift;                                         \
        if (field.shift + field.bits > 64) target[field.target + 1] ^= change >> (64 - field.shift); \
      }                                                                                        \
    }                                                                                          \
  }

#define UNPACK_BODY(DEPOSIT)                                                                                   \
  for (size_t n = 0; n < count; n++, packed += width, states += stride) {                                      \
    for (size_t k = 0; k < stride; k++) {                                                                      \
      const ce_field field = fields[k];                                                                        \
      uint64_t value = packed[field.target] >> field.shift;                                                    \
      if (field.shift + field.bits > 64) value |= packed[field.target + 1] << (64 - field.shift);              \
      states[k] = DEPOSIT(value, field.mask);                                                                  \
    }                                                                                                          \
  }

static void pack_portable(const ce_field *fields, const uint64_t *states, size_t stride, uint64_t *packed, size_t width,
                          size_t count, const uint32_t *which) {
  // The portable code packs several states at once in SIMD lanes, so that it splits each mask into runs of bits only
  // once.
  enum { LANES = 8 };
  typedef uint64_t lanes __attribute__((ext_vector_type(LANES)));
  size_t done = 0;
  for (; done + LANES / 2 <= count; done += LANES) {
    // Pad an incomplete last group by repeating its last state.
    size_t places[LANES];
    for (size_t n = 0; n < LANES; n++) {
      const size_t index = done + n < count ? done + n : count - 1;
      places[n] = which == NULL ? index : which[index];
    }

    lanes word = 0;
    size_t filled = 0;
    for (size_t k = 0; k < stride; k++) {
      const ce_field field = fields[k];
      lanes values, bits = 0;
      for (size_t n = 0; n < LANES; n++) values[n] = states[places[n] * stride + k];
      uint64_t mask = field.mask;
      for (unsigned gap = 0, end = 0; mask != 0;) {
        const uint64_t run = take_run(&mask, &gap, &end);
        bits |= (values & run) >> gap;
      }

      word |= bits << field.shift;
      if (field.shift + field.bits < 64) continue;
      for (size_t n = 0; n < LANES; n++) packed[places[n] * width + filled] = word[n];
      word = bits >> 1 >> (63 - field.shift);
      filled++;
    }
    for (size_t n = 0; n < LANES && filled < width; n++) packed[places[n] * width + filled] = word[n];
  }
  PACK_GROUPS(extract, 1)
}

static inline uint64_t differences(const uint64_t *one, const uint64_t *other, size_t count) {
  uint64_t result = 0;
  for (size_t k = 0; k < count; k++) result |= (uint64_t)(one[k] != other[k]) << k;
  return result;
}

static void pack_successors_portable(const ce_field *fields, const uint64_t *states, size_t stride, uint64_t *packed,
                                     size_t width, size_t count, const uint64_t *source,
                                     const uint64_t *packedSource, const bool *omitted) {
  PACK_SUCCESSORS_BODY(differences, extract)
}

static void unpack_portable(const ce_field *fields, const uint64_t *packed, size_t width, uint64_t *states, size_t stride,
                            size_t count) {
  UNPACK_BODY(deposit)
}

#if defined(__x86_64__)
#include <immintrin.h>

// The fast path for small states that pack into a single word. With a constant `stride`, the inner loop is unrolled.
__attribute__((target("bmi2"), always_inline)) static inline void pack_small(const ce_field *fields, const uint64_t *states,
                                                                             size_t stride, uint64_t *restrict packed,
                                                                             size_t count) {
  for (size_t n = 0; n < count; n++, states += stride) {
    uint64_t word = 0;
    for (size_t k = 0; k < stride; k++) word |= _pext_u64(states[k], fields[k].mask) << fields[k].shift;
    packed[n] = word;
  }
}

__attribute__((target("bmi2"))) static void pack_bmi2(const ce_field *fields, const uint64_t *states, size_t stride,
                                                      uint64_t *packed, size_t width, size_t count, const uint32_t *which) {
  if (width == 1 && which == NULL) {
    switch (stride) {
#define CASE(STRIDE) case STRIDE: return pack_small(fields, states, STRIDE, packed, count);
      CASE(1) CASE(2) CASE(3) CASE(4) CASE(5) CASE(6) CASE(7) CASE(8) CASE(9) CASE(10) CASE(11) CASE(12)
#undef CASE
    }
  }

  size_t done = 0;
  PACK_GROUPS(_pext_u64, 4)
  PACK_GROUPS(_pext_u64, 1)
}

__attribute__((target("avx2"))) static inline uint64_t differences_avx2(const uint64_t *one, const uint64_t *other,
                                                                        size_t count) {
  uint64_t result = 0;
  size_t k = 0;
  for (; k + 4 <= count; k += 4) {
    const __m256i a = _mm256_loadu_si256((const __m256i *)(one + k)), b = _mm256_loadu_si256((const __m256i *)(other + k));
    const int equal = _mm256_movemask_pd(_mm256_castsi256_pd(_mm256_cmpeq_epi64(a, b)));
    result |= (uint64_t)(equal ^ 15) << k;
  }
  return k < count ? result | differences(one + k, other + k, count - k) << k : result;
}

__attribute__((target("avx2,bmi2"))) static void pack_successors_avx2(const ce_field *fields, const uint64_t *states,
                                                                      size_t stride, uint64_t *packed, size_t width,
                                                                      size_t count, const uint64_t *source,
                                                                      const uint64_t *packedSource, const bool *omitted) {
  PACK_SUCCESSORS_BODY(differences_avx2, _pext_u64)
}

__attribute__((target("bmi2"))) static void unpack_bmi2(const ce_field *fields, const uint64_t *packed, size_t width,
                                                        uint64_t *states, size_t stride, size_t count) {
  UNPACK_BODY(_pdep_u64)
}
#endif

// Packs the states whose indices are in `which`, or consecutive states if `which` is NULL.
static void pack(const ce_field *fields, const uint64_t *states, size_t stride, uint64_t *packed, size_t width, size_t count,
                 const uint32_t *which) {
#if defined(__x86_64__)
  if (ce_has_fast_bmi2()) return pack_bmi2(fields, states, stride, packed, width, count, which);
#endif
  pack_portable(fields, states, stride, packed, width, count, which);
}

void ce_pack(const ce_field *fields, const uint64_t *states, size_t stride, uint64_t *packed, size_t width, size_t count,
             const bool *omitted) {
  if (omitted == NULL) return pack(fields, states, stride, packed, width, count, NULL);
  enum { LISTED = 128 };
  for (size_t n = 0; n < count;) {
    uint32_t which[LISTED];
    size_t listed = 0;
    for (; n < count && listed < LISTED; n++) {
      which[listed] = (uint32_t)n;
      listed += !omitted[n];
    }
    pack(fields, states, stride, packed, width, listed, which);
  }
}

bool ce_prefers_differences(size_t stride) { return stride >= (ce_has_fast_bmi2() ? 64 : 8); }

void ce_pack_successors(const ce_field *fields, const uint64_t *states, size_t stride, uint64_t *packed, size_t width,
                        size_t count, const uint64_t *source, const uint64_t *packedSource, const bool *omitted) {
#if defined(__x86_64__)
  if (ce_has_fast_bmi2() && ce_has_avx2()) {
    return pack_successors_avx2(fields, states, stride, packed, width, count, source, packedSource, omitted);
  }
#endif
  pack_successors_portable(fields, states, stride, packed, width, count, source, packedSource, omitted);
}

void ce_unpack(const ce_field *fields, const uint64_t *packed, size_t width, uint64_t *states, size_t stride, size_t count) {
#if defined(__x86_64__)
  if (ce_has_fast_bmi2()) return unpack_bmi2(fields, packed, width, states, stride, count);
#endif
  unpack_portable(fields, packed, width, states, stride, count);
}
