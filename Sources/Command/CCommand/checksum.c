#include "ccommand.h"

#include <string.h>

static inline __attribute__((always_inline)) uint64_t mix(uint64_t a, uint64_t b) {
  __uint128_t product = (__uint128_t)a * b;
  return (uint64_t)(product >> 64) ^ (uint64_t)product;
}

uint64_t cc_checksum(const void *start, size_t count) {
  static const uint64_t keys[4] = {0x9E3779B97F4A7C15, 0xD6E8FEB86659FD93, 0xA0761D6478BD642F, 0xE7037ED1A0B428DB};
  const unsigned char *bytes = start;
  // Use four independent accumulators, so that the processor can overlap the multiplications.
  uint64_t a = keys[0], b = keys[1], c = keys[2], d = keys[3], words[4];
  size_t offset = 0;
  for (; count - offset >= sizeof words; offset += sizeof words) {
    memcpy(words, bytes + offset, sizeof words);
    a = mix(a ^ words[0], keys[1]);
    b = mix(b ^ words[1], keys[2]);
    c = mix(c ^ words[2], keys[3]);
    d = mix(d ^ words[3], keys[0]);
  }
  for (; offset < count; offset++) a = mix(a ^ bytes[offset], keys[3]);
  return mix(a ^ c, (b + d) ^ count);
}
