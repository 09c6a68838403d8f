// Frees the records that no live state refers to.
//
// The collector is conservative: any aligned word that equals a record's number keeps the record. So it needs no types.
#include <stdlib.h>
#include <string.h>

#include "records.h"

typedef struct {
  ce_pool *pool;
  uint64_t start;
  // A bit for each place from `start` on.
  uint8_t *isLive;
  ce_place *live;
  size_t count;
  size_t bytes;
} survivors;

static bool holds_places(const ce_content *record) { return record->form != CE_WHOLE || ce_is_branch(record); }

static size_t length_of(const ce_content *record) {
  return sizeof *record + (ce_stored_size(record) + 7) / 8 * 8 + (record->shortTag == CE_LONG_TAG ? 8 : 0);
}

static void keep(survivors *found, ce_place place) {
  if (place < found->start) return;
  uint64_t bit = place - found->start;
  if (found->isLive[bit / 8] >> bit % 8 & 1) return;
  found->isLive[bit / 8] |= (uint8_t)(1 << bit % 8);
  found->live[found->count++] = place;
  found->bytes += length_of(ce_record(found->pool, place));
}

static void keep_numbers(survivors *found, const uint64_t *words, size_t count) {
  for (size_t index = 0; index < count; index++) {
    if (words[index] != 0) keep(found, ce_find_record(found->pool, words[index]));
  }
}

static void keep_descendants(survivors *found) {
  for (size_t next = 0; next < found->count; next++) {
    const ce_content *record = ce_record(found->pool, found->live[next]);
    size_t size = ce_stored_size(record);
    if (holds_places(record)) {
      for (size_t index = 0; index < size / sizeof(ce_place); index++) keep(found, ce_entries(record)[index]);
    } else {
      keep_numbers(found, (const uint64_t *)(record + 1), size / 8);
    }
  }
}

static int compare_places(const void *left, const void *right) {
  ce_place first = *(const ce_place *)left;
  ce_place second = *(const ce_place *)right;
  return (first > second) - (first < second);
}

// Adds the copies in their earlier order, in which a record comes after those whose places it holds.
static bool add_again(const survivors *found, char *copies, ce_place *moved) {
  for (size_t index = 0; index < found->count; index++) {
    ce_content *record = (ce_content *)copies;
    ce_place *places = (ce_place *)(record + 1);
    size_t count = holds_places(record) ? ce_stored_size(record) / sizeof *places : 0;
    for (size_t child = 0; child < count; child++) {
      const ce_place *old = bsearch(&places[child], found->live, index, sizeof *places, compare_places);
      if (old != NULL) places[child] = moved[old - found->live];
    }

    // The number of a branch depends on the places of its children.
    moved[index] = ce_is_branch(record) ? ce_intern_branch(found->pool, places, count)
                                        : ce_add_record(found->pool, *record, ce_tag(record), record + 1);
    if (moved[index] == 0) return false;
    copies += length_of(record);
  }
  return true;
}

static bool compact(survivors *found, ce_pool_mark mark) {
  qsort(found->live, found->count, sizeof *found->live, compare_places);
  char *copies = malloc(found->bytes + 1);
  ce_place *moved = malloc((found->count + 1) * sizeof *moved);
  bool isDone = copies != NULL && moved != NULL;
  if (isDone) {
    char *next = copies;
    for (size_t index = 0; index < found->count; index++) {
      const ce_content *record = ce_record(found->pool, found->live[index]);
      next = (char *)memcpy(next, record, length_of(record)) + length_of(record);
    }
    ce_release_pool(found->pool, mark);
    isDone = add_again(found, copies, moved);
  }
  free(copies);
  free(moved);
  return isDone;
}

bool ce_sweep_pool(ce_pool *pool, ce_pool_mark mark, const uint64_t *roots, ptrdiff_t count) {
  survivors found = {.pool = pool,
                     .start = mark.end,
                     .isLive = calloc((pool->end - mark.end) / 8 + 1, 1),
                     .live = malloc((pool->count + 1) * sizeof(ce_place))};
  bool isDone = found.isLive != NULL && found.live != NULL;
  if (isDone) {
    keep_numbers(&found, roots, (size_t)count);
    keep_descendants(&found);
    isDone = compact(&found, mark);
  }
  free(found.isLive);
  free(found.live);
  return isDone;
}
