#include <pthread.h>
#include <stdlib.h>
#include <string.h>

#include "pool.h"

// MARK: The order of elements

static inline int compare(const uint8_t *left, const uint8_t *right, ptrdiff_t size) {
  for (; size >= 8; size -= 8) {
    uint64_t first;
    uint64_t second;
    memcpy(&first, left + size - 8, 8);
    memcpy(&second, right + size - 8, 8);
    if (first != second) return first < second ? -1 : 1;
  }
  while (size-- > 0) {
    if (left[size] != right[size]) return left[size] < right[size] ? -1 : 1;
  }
  return 0;
}

// qsort passes no context, and qsort_r differs between systems.
static _Thread_local ptrdiff_t sortedStride;
static int compare_sorted(const void *left, const void *right) { return compare(left, right, sortedStride); }

enum { FEW_ELEMENTS = 40, FEW_BYTES = 4096, FEWEST_ELEMENTS = 12, FEWEST_WORDS = 6 };

// Finds the position of each element by comparing all pairs. That takes more comparisons than a sort, but no branch
// that the processor cannot predict.
static inline __attribute__((always_inline)) void place_by_rank(uint8_t *elements, ptrdiff_t count, ptrdiff_t width) {
  uint64_t words[FEWEST_ELEMENTS * FEWEST_WORDS];
  ptrdiff_t ranks[FEWEST_ELEMENTS];
  memcpy(words, elements, (size_t)(8 * count * width));
  for (ptrdiff_t later = 0; later < count; later++) {
    ptrdiff_t rank = later;
    for (ptrdiff_t earlier = 0; earlier < later; earlier++) {
      unsigned long long isLess = 0;
      for (ptrdiff_t k = 0; k < width; k++) {
        (void)__builtin_subcll(words[later * width + k], words[earlier * width + k], isLess, &isLess);
      }
      ranks[earlier] += (ptrdiff_t)isLess;
      rank -= (ptrdiff_t)isLess;
    }
    ranks[later] = rank;
  }
  for (ptrdiff_t k = 0; k < count; k++) memcpy(elements + 8 * ranks[k] * width, words + k * width, (size_t)(8 * width));
}

void ce_sort_elements(void *elements, ptrdiff_t count, ptrdiff_t stride) {
  if (count < 2) return;
  if (count <= FEWEST_ELEMENTS && stride % 8 == 0) {
    // A constant width lets the compiler unroll the comparison.
    switch (stride / 8) {
    case 1: place_by_rank(elements, count, 1); return;
    case 2: place_by_rank(elements, count, 2); return;
    case 3: place_by_rank(elements, count, 3); return;
    case 4: place_by_rank(elements, count, 4); return;
    case 5: place_by_rank(elements, count, 5); return;
    case FEWEST_WORDS: place_by_rank(elements, count, FEWEST_WORDS); return;
    }
  }
  if (count > FEW_ELEMENTS || count * stride > FEW_BYTES) {
    sortedStride = stride;
    qsort(elements, (size_t)count, (size_t)stride, compare_sorted);
    return;
  }

  // An insertion sort is faster for the few elements that most sets have. It sorts offsets, to move each element once.
  uint8_t copy[FEW_BYTES];
  uint16_t order[FEW_ELEMENTS];
  memcpy(copy, elements, (size_t)(count * stride));
  for (ptrdiff_t next = 0; next < count; next++) {
    ptrdiff_t position = next;
    for (; position > 0 && compare(copy + order[position - 1], copy + next * stride, stride) > 0; position--) {
      order[position] = order[position - 1];
    }
    order[position] = (uint16_t)(next * stride);
  }
  for (ptrdiff_t k = 0; k < count; k++) memcpy((uint8_t *)elements + k * stride, copy + order[k], (size_t)stride);
}

// MARK: The cache of each thread

_Thread_local void *ce_value_cache_of_thread;

void ce_set_value_cache(void *cache, void (*destroy)(void *)) {
  static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
  static pthread_key_t key;
  static bool hasKey;

  pthread_mutex_lock(&lock);
  if (!hasKey) hasKey = pthread_key_create(&key, destroy) == 0;
  if (hasKey) pthread_setspecific(key, cache);
  pthread_mutex_unlock(&lock);
  ce_value_cache_of_thread = cache;
}
