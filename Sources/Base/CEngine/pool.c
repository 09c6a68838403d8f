// Interns runs of bytes. `lists.c` interns collections entry by entry, and `pieces.c` splits long values.
#include <stdlib.h>
#include <string.h>

#include "records.h"
#include "thread_memory.h"

// The tags that give pieces their numbers.
#define PIECE_TAG UINT64_MAX
#define BRANCH_TAG (UINT64_MAX - 1)

static const ce_content empty = {0};

uint64_t ce_hash_bytes(uint64_t seed, const void *bytes, ptrdiff_t size) {
  const uint8_t *next = bytes;
  uint64_t hash = ce_scramble(ce_scramble(seed) + (uint64_t)size);
  for (; size >= 8; size -= 8, next += 8) {
    uint64_t word;
    memcpy(&word, next, 8);
    hash = ce_scramble(hash + word);
  }

  uint64_t rest = 0;
  for (ptrdiff_t k = 0; k < size; k++) rest |= (uint64_t)next[k] << 8 * k;
  return ce_scramble(hash + rest);
}

const ce_content *ce_find_content(const ce_pool *pool, uint64_t number) {
  if (number == 0) return &empty;
  const ce_content *draft = ce_find_draft(number);
  if (draft != NULL) return draft;
  ce_place place = ce_find_record(pool, number);
  return place == 0 ? NULL : ce_record(pool, place);
}

static uint8_t short_tag(uint64_t tag) {
  return tag >= BRANCH_TAG ? CE_PIECE_TAG : tag < CE_PIECE_TAG ? (uint8_t)tag : CE_LONG_TAG;
}

// MARK: Values in any form

bool ce_has_bytes(const ce_pool *pool, const ce_content *content, const void *bytes, size_t size) {
  if (content->size != size) return false;
  if (content->form == CE_WHOLE) return size == 0 || memcmp(content + 1, bytes, size) == 0;
  if (content->form == CE_LONG) return ce_tree_equals(pool, ce_child(pool, content, 0), bytes) != NULL;

  for (size_t index = 0; index * content->stride < size; index++) {
    const uint8_t *element = (const uint8_t *)bytes + index * content->stride;
    if (memcmp(ce_child(pool, content, index) + 1, element, content->stride) != 0) return false;
  }
  return true;
}

void ce_copy_content(const ce_content *content, void *target) {
  if (content->form == CE_WHOLE) memcpy(target, content + 1, content->size);
  if (content->form == CE_LONG) ce_copy_tree(ce_child(&ce_pool_of_process, content, 0), target);
  for (size_t index = 0; content->form == CE_LISTED && index * content->stride < content->size; index++) {
    memcpy((uint8_t *)target + index * content->stride, ce_entry_bytes(ce_entries(content)[index]), content->stride);
  }
}

static ce_place intern(ce_pool *pool, uint64_t tag, const void *bytes, size_t size) {
  if (size > UINT32_MAX) return 0;
  ce_content header = {.number = ce_hash_bytes(tag, bytes, (ptrdiff_t)size) & pool->numberMask,
                       .size = (uint32_t)size,
                       .stride = tag == BRANCH_TAG ? sizeof(ce_place) : 0,
                       .form = size > CE_LONG_BYTES ? CE_LONG : CE_WHOLE,
                       .shortTag = short_tag(tag)};

  ce_place place = ce_find_record(pool, header.number);
  if (place == 0 && header.form == CE_LONG) {
    ce_place root = ce_intern_tree(pool, bytes, size);
    if (root != 0) place = ce_add_record(pool, header, tag, &root);
  } else if (place == 0) {
    place = ce_add_record(pool, header, tag, bytes);
  }
  if (place == 0) return 0;

  const ce_content *found = ce_record(pool, place);
  bool hasTag = found->shortTag == header.shortTag && (found->shortTag != CE_LONG_TAG || ce_long_tag(found) == tag);
  if (ce_is_branch(found) != ce_is_branch(&header)) return 0;
  return hasTag && ce_has_bytes(pool, found, bytes, size) ? place : 0;
}

// MARK: Recent values

// Neighbouring states have many values in common. So each thread remembers the contents that it has met recently in the
// shared pool, by a hash that is several times as fast as their numbers. The bytes of a candidate are always compared.
enum { RECENT_BITS = 13 };

typedef struct {
  uint64_t releaseCount;
  struct {
    uint32_t hash;
    ce_place place;
  } entries[1 << RECENT_BITS];
} recent_table;

static inline recent_table *recent_of_thread(void) {
  static _Thread_local void *memory;
  return ce_thread_memory(&memory, sizeof(recent_table));
}

// The multiplications do not wait for each other, as those of `ce_hash_bytes` do.
static inline uint64_t quick_hash(uint64_t tag, const uint8_t *bytes, size_t size) {
  uint64_t sum = tag + size;
  uint64_t factor = 0x9E3779B97F4A7C15;
  size_t offset = 0;
  for (; offset + 8 <= size; offset += 8) {
    uint64_t word;
    memcpy(&word, bytes + offset, 8);
    factor = (factor << 7 | factor >> 57) + 0xBF58476D1CE4E5B9;
    sum += word * (factor | 1);
  }
  for (; offset < size; offset++) sum = sum * 257 + bytes[offset];
  return ce_scramble(sum);
}

static inline ce_place intern_recent(uint64_t tag, const void *bytes, size_t size) {
  ce_pool *pool = &ce_pool_of_process;
  recent_table *recent = recent_of_thread();
  if (recent->releaseCount != pool->releaseCount) {
    memset(recent, 0, sizeof *recent);
    recent->releaseCount = pool->releaseCount;
  }

  uint64_t hash = quick_hash(tag, bytes, size);
  size_t index = hash >> (64 - RECENT_BITS);
  ce_place place = recent->entries[index].hash == (uint32_t)hash ? recent->entries[index].place : 0;
  if (place != 0 && ce_record(pool, place)->shortTag == short_tag(tag) &&
      ce_has_bytes(pool, ce_record(pool, place), bytes, size)) {
    return place;
  }

  recent->entries[index].hash = (uint32_t)hash;
  return recent->entries[index].place = intern(pool, tag, bytes, size);
}

const ce_content *ce_intern(ce_pool *pool, uint64_t tag, const void *bytes, ptrdiff_t size) {
  if (tag == 0 && size == 0) return &empty;
  bool mayBeRecent = pool == &ce_pool_of_process && size <= CE_LONG_BYTES && short_tag(tag) != CE_LONG_TAG;
  ce_place place = mayBeRecent ? intern_recent(tag, bytes, (size_t)size) : intern(pool, tag, bytes, (size_t)size);
  return place == 0 ? NULL : ce_record(pool, place);
}

ce_place ce_intern_entry(const void *bytes, ptrdiff_t size) { return intern_recent(PIECE_TAG, bytes, (size_t)size); }

ce_place ce_intern_leaf(ce_pool *pool, const void *bytes, size_t size) {
  return pool == &ce_pool_of_process ? intern_recent(PIECE_TAG, bytes, size) : intern(pool, PIECE_TAG, bytes, size);
}

ce_place ce_intern_branch(ce_pool *pool, const ce_place *children, size_t count) {
  return intern(pool, BRANCH_TAG, children, count * sizeof *children);
}

// MARK: Lasting copies

typedef struct copy {
  struct copy *next;
  uint64_t number;
  uint64_t bytes[];
} copy;

enum { COPY_LISTS = 1 << 14 };

const void *ce_lasting_bytes(const ce_content *content) {
  static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
  static copy *lists[COPY_LISTS];
  static uint64_t releaseCount;

  pthread_mutex_lock(&lock);
  for (size_t index = 0; releaseCount != ce_pool_of_process.releaseCount && index < COPY_LISTS; index++) {
    for (copy *released; (released = lists[index]) != NULL; free(released)) lists[index] = released->next;
  }
  releaseCount = ce_pool_of_process.releaseCount;

  copy **list = &lists[content->number % COPY_LISTS];
  copy *found = *list;
  while (found != NULL && found->number != content->number) found = found->next;
  if (found == NULL && (found = calloc(1, sizeof *found + content->size + 8)) != NULL) {
    ce_copy_content(content, found->bytes);
    found->number = content->number;
    found->next = *list;
    *list = found;
  }
  pthread_mutex_unlock(&lock);
  return found == NULL ? NULL : found->bytes;
}
