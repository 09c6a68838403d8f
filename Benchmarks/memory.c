// Measures the cost of a random memory access when many are in flight. This is a lower bound for a hash table lookup.
//
// Usage: gcc -O2 -o /tmp/memory Benchmarks/memory.c && /tmp/memory
#include <stdint.h>
#include <stdio.h>
#include <sys/mman.h>
#include <time.h>

enum { ACCESSES = 20000000, UNDER_WAY = 64 };

static double now(void) {
  struct timespec time;
  clock_gettime(CLOCK_MONOTONIC, &time);
  return (double)time.tv_sec + (double)time.tv_nsec * 1e-9;
}

static uint64_t next(uint64_t *random) {  // xorshift64, Marsaglia 2003
  *random ^= *random << 13;
  *random ^= *random >> 7;
  return *random ^= *random << 17;
}

int main(void) {
  for (size_t megabytes = 1; megabytes <= 512; megabytes *= 2) {
    const size_t bytes = megabytes << 20, words = bytes / 8;
    uint64_t *memory = mmap(NULL, bytes, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    if (memory == MAP_FAILED) return 1;
    madvise(memory, bytes, MADV_HUGEPAGE);
    for (size_t k = 0; k < words; k++) memory[k] = k;
    uint64_t random = 88172645463325252u, sum = 0;
    size_t places[UNDER_WAY] = {0};
    const double start = now();
    for (size_t k = 0; k < ACCESSES; k++) {
      size_t *place = &places[k % UNDER_WAY];
      sum += memory[*place];
      *place = (size_t)(((__uint128_t)next(&random) * words) >> 64);
      __builtin_prefetch(memory + *place);
    }
    printf("%4zu MB: %4.1f ns%s\n", megabytes, (now() - start) / ACCESSES * 1e9, sum == 1 ? " " : "");
    munmap(memory, bytes);
  }
}
