#include "cengine.h"
#include "processor.h"

// A vector of CE_WIRE_WORDS words, with one bit per state.
typedef uint64_t wire __attribute__((vector_size(64), aligned(8)));

// Force inlining, so that each function is compiled once for every supported instruction set.
#define INLINE __attribute__((always_inline)) static inline

INLINE void run_gates(const ce_gate *gates, size_t count, wire *wires) {
  static const uint64_t flips[2] = {0, ~0ull};
  for (size_t k = 0; k < count; k++) {
    const ce_gate gate = gates[k];
    const wire test = wires[gate.test];
    const wire yes = wires[gate.yes >> 1] ^ flips[gate.yes & 1], no = wires[gate.no >> 1] ^ flips[gate.no & 1];
    wires[gate.target] = ((yes ^ no) & test) ^ no;
  }
}

// Transposes a bit matrix by swapping successively smaller blocks (Warren, "Hacker's Delight", 2002, section 7-3).
INLINE void transpose(wire *rows) {
  uint64_t mask = 0xFFFFFFFF;
  for (unsigned half = 32; half != 0; half >>= 1, mask ^= mask << half) {
    for (unsigned row = 0; row < 64; row = (row + half + 1) & ~half) {
      const wire change = ((rows[row] >> half) ^ rows[row + half]) & mask;
      rows[row] ^= change << half;
      rows[row + half] ^= change;
    }
  }
}

#if defined(__x86_64__)
__attribute__((target("avx2"))) static void run_gates_avx2(const ce_gate *gates, size_t count, wire *wires) {
  run_gates(gates, count, wires);
}

__attribute__((target("avx2"))) static void transpose_avx2(wire *rows) { transpose(rows); }
#endif

void ce_run_gates(const ce_gate *gates, size_t count, uint64_t *wires) {
#if defined(__x86_64__)
  if (ce_has_avx2()) return run_gates_avx2(gates, count, (wire *)wires);
#endif
  run_gates(gates, count, (wire *)wires);
}

void ce_transpose_wires(uint64_t *wires) {
#if defined(__x86_64__)
  if (ce_has_avx2()) return transpose_avx2((wire *)wires);
#endif
  transpose((wire *)wires);
}
