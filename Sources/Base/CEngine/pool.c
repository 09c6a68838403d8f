#include "pool.h"

#include <pthread.h>
#include <stdlib.h>
#include <string.h>

typedef struct record {
  const struct record *earlier;
  ce_content content;
} record;

// What follows the header of a long value.
typedef struct {
  const ce_content *root;
  void *lastingCopy;
} long_value;

// A hash table with linear probing. An outgrown table is kept, because other threads may still be reading it.
typedef struct table {
  struct table *outgrown;
  uint64_t mask;
  // The address of a record plus its `hint`, or NULL.
  const char *slots[];
} table;

// Records are aligned, so a slot has room for three bits of the number. They save most cache misses on other records.
static inline uintptr_t hint(uint64_t number) { return number >> 61; }

struct ce_pool {
  table *table;
  uint64_t numberMask;
  // How often records have been released.
  uint64_t releaseCount;
  // Readers use only the fields above, so the others get their own cache line.
  char gap[64];
  pthread_mutex_t lock;
  const record *newest;
  uint64_t count;
  // A chunk begins with the address of the previous one, and is filled from its end.
  char *chunk;
  size_t chunkRoom;
};

enum { CHUNK_BYTES = 1 << 16, FIRST_SLOTS = 4 };

// A piece is a pool entry with this tag. It has up to PIECE_BYTES bytes of a long value, or the addresses of other pieces.
#define PIECE_TAG UINT64_MAX
enum { PIECE_BYTES = 256, FANOUT = PIECE_BYTES / sizeof(void *) };

// The average hash table memory per record, including the old tables that are kept after growing.
enum { TABLE_BYTES_PER_RECORD = 36 };

static _Thread_local ptrdiff_t addedBytes;
static const ce_content empty = {0};
static ce_pool shared = {.numberMask = UINT64_MAX, .lock = PTHREAD_MUTEX_INITIALIZER};

ce_pool *ce_shared_pool(void) { return &shared; }

ce_pool *ce_make_pool(uint64_t mask) {
  ce_pool *pool = calloc(1, sizeof *pool);
  if (pool == NULL) return NULL;
  pool->numberMask = mask;
  pthread_mutex_init(&pool->lock, NULL);
  return pool;
}

// The finaliser of SplitMix64. It is a bijection, so contents that differ in only one word never collide.
// Checkpoints and replay tokens depend on the numbers, so this function must not change.
static inline uint64_t scramble(uint64_t word) {
  word += 0x9E3779B97F4A7C15;
  word = (word ^ word >> 30) * 0xBF58476D1CE4E5B9;
  word = (word ^ word >> 27) * 0x94D049BB133111EB;
  return word ^ word >> 31;
}

uint64_t ce_hash_bytes(uint64_t seed, const void *bytes, ptrdiff_t size) {
  const uint8_t *next = bytes;
  uint64_t hash = scramble(scramble(seed) + (uint64_t)size);
  for (; size >= 8; size -= 8, next += 8) {
    uint64_t word;
    memcpy(&word, next, 8);
    hash = scramble(hash + word);
  }

  uint64_t rest = 0;
  for (ptrdiff_t k = 0; k < size; k++) rest |= (uint64_t)next[k] << 8 * k;
  return scramble(hash + rest);
}

const ce_content *ce_find_content(const ce_pool *pool, uint64_t number) {
  if (number == 0) return &empty;
  const table *current = __atomic_load_n(&pool->table, __ATOMIC_ACQUIRE);
  if (current == NULL) return NULL;

  for (uint64_t slot = number;; slot++) {
    const char *marked = __atomic_load_n(&current->slots[slot & current->mask], __ATOMIC_ACQUIRE);
    if (marked == NULL) return NULL;
    if ((uintptr_t)marked % 8 != hint(number)) continue;

    const record *found = (const void *)(marked - hint(number));
    if (found->content.number == number) return &found->content;
  }
}

static void place(table *into, const record *added) {
  uint64_t slot = added->content.number;
  while (into->slots[slot & into->mask] != NULL) slot++;
  __atomic_store_n(&into->slots[slot & into->mask], (const char *)added + hint(added->content.number), __ATOMIC_RELEASE);
}

static bool grow(ce_pool *pool) {
  uint64_t slots = pool->table == NULL ? FIRST_SLOTS : 2 * (pool->table->mask + 1);
  table *larger = calloc(1, sizeof *larger + slots * sizeof *larger->slots);
  if (larger == NULL) return false;

  larger->outgrown = pool->table;
  larger->mask = slots - 1;
  for (const record *each = pool->newest; each != NULL; each = each->earlier) place(larger, each);
  __atomic_store_n(&pool->table, larger, __ATOMIC_RELEASE);
  return true;
}

static size_t in_whole_words(size_t size) { return (size + 7) / 8 * 8; }

static record *make_record(ce_pool *pool, size_t storedSize) {
  size_t size = sizeof(record) + in_whole_words(storedSize);
  if (size + sizeof pool->chunk > pool->chunkRoom) {
    char *chunk = calloc(1, CHUNK_BYTES);
    if (chunk == NULL) return NULL;
    memcpy(chunk, &pool->chunk, sizeof pool->chunk);
    pool->chunk = chunk;
    pool->chunkRoom = CHUNK_BYTES;
  }
  pool->chunkRoom -= size;
  return (record *)(void *)(pool->chunk + pool->chunkRoom);
}

// The caller holds the lock.
static const ce_content *add(ce_pool *pool, ce_content header, const void *stored, size_t storedSize) {
  bool isCrowded = pool->table == NULL || 3 * pool->count >= 2 * pool->table->mask;
  if (isCrowded && !grow(pool)) return NULL;
  record *added = make_record(pool, storedSize);
  if (added == NULL) return NULL;

  added->earlier = pool->newest;
  added->content = header;
  if (storedSize > 0) memcpy(added + 1, stored, storedSize);

  place(pool->table, added);
  pool->count++;
  addedBytes += (ptrdiff_t)(sizeof *added + storedSize) + TABLE_BYTES_PER_RECORD;
  __atomic_store_n(&pool->newest, added, __ATOMIC_RELEASE);
  return &added->content;
}

// MARK: Long values

static long_value *long_part(const ce_content *content) { return (long_value *)(uintptr_t)(content + 1); }

static const ce_content *child(const ce_content *piece, size_t index) {
  return ((const ce_content *const *)(const void *)(piece + 1))[index];
}

// The number of bytes below each child of the piece that stands for `size` bytes. The last child may have fewer.
static size_t span_of_children(size_t size) {
  size_t span = PIECE_BYTES;
  while (span * FANOUT < size) span *= FANOUT;
  return span;
}

static size_t smaller(size_t left, size_t right) { return left < right ? left : right; }

static const ce_content *intern_tree(ce_pool *pool, const uint8_t *bytes, size_t size) {
  if (size <= PIECE_BYTES) return ce_intern(pool, PIECE_TAG, bytes, (ptrdiff_t)size);

  const ce_content *children[FANOUT];
  size_t span = span_of_children(size);
  size_t count = 0;
  for (size_t start = 0; start < size; start += span) {
    children[count] = intern_tree(pool, bytes + start, smaller(span, size - start));
    if (children[count++] == NULL) return NULL;
  }
  return ce_intern(pool, PIECE_TAG, (const void *)children, (ptrdiff_t)(count * sizeof(void *)));
}

static bool tree_equals(const ce_content *piece, const uint8_t *bytes, size_t size) {
  if (size <= PIECE_BYTES) return memcmp(piece + 1, bytes, size) == 0;

  size_t span = span_of_children(size);
  for (size_t start = 0; start < size; start += span) {
    if (!tree_equals(child(piece, start / span), bytes + start, smaller(span, size - start))) return false;
  }
  return true;
}

static void copy_tree(const ce_content *piece, uint8_t *target, size_t size) {
  if (size <= PIECE_BYTES) {
    memcpy(target, piece + 1, size);
    return;
  }

  size_t span = span_of_children(size);
  for (size_t start = 0; start < size; start += span) {
    copy_tree(child(piece, start / span), target + start, smaller(span, size - start));
  }
}

void ce_copy_long_content(const ce_content *content, void *target) {
  copy_tree(long_part(content)->root, target, (size_t)content->size);
}

const void *ce_lasting_bytes(const ce_content *content) {
  void **kept = &long_part(content)->lastingCopy;
  void *earlier = __atomic_load_n(kept, __ATOMIC_ACQUIRE);
  if (earlier != NULL) return earlier;

  void *copy = calloc(1, in_whole_words((size_t)content->size));
  if (copy == NULL) return NULL;
  ce_copy_long_content(content, copy);
  if (__atomic_compare_exchange_n(kept, &earlier, copy, false, __ATOMIC_ACQ_REL, __ATOMIC_ACQUIRE)) return copy;
  free(copy);
  return earlier;
}

// MARK: All values

static const ce_content *find_or_add(ce_pool *pool, ce_content header, const void *stored, size_t storedSize) {
  pthread_mutex_lock(&pool->lock);
  const ce_content *found = ce_find_content(pool, header.number);
  if (found == NULL) found = add(pool, header, stored, storedSize);
  pthread_mutex_unlock(&pool->lock);
  return found;
}

static const ce_content *intern(ce_pool *pool, uint64_t tag, const void *bytes, ptrdiff_t size) {
  ce_content header = {.number = ce_hash_bytes(tag, bytes, size) & pool->numberMask, .tag = tag, .size = size};
  bool isLong = size > CE_LONG_BYTES;

  const ce_content *found = ce_find_content(pool, header.number);
  if (found == NULL && isLong) {
    long_value value = {.root = intern_tree(pool, bytes, (size_t)size)};
    if (value.root != NULL) found = find_or_add(pool, header, &value, sizeof value);
  } else if (found == NULL) {
    found = find_or_add(pool, header, bytes, (size_t)size);
  }

  if (found == NULL || found->tag != tag || found->size != size) return NULL;
  if (isLong) return tree_equals(long_part(found)->root, bytes, (size_t)size) ? found : NULL;
  return size == 0 || memcmp(found + 1, bytes, (size_t)size) == 0 ? found : NULL;
}

// MARK: Recent values

// Neighbouring states have many values in common. So each thread remembers the contents that it has met recently in the
// shared pool, by a hash that is several times as fast as their numbers. The bytes of a candidate are always compared.
enum { RECENT_BITS = 12 };

static _Thread_local struct {
  uint64_t releaseCount;
  struct {
    uint64_t hash;
    const ce_content *content;
  } entries[1 << RECENT_BITS];
} recent;

// The multiplications do not wait for each other, as those of `ce_hash_bytes` do.
static inline uint64_t quick_hash(uint64_t tag, const uint8_t *bytes, ptrdiff_t size) {
  uint64_t sum = tag + (uint64_t)size;
  uint64_t factor = 0x9E3779B97F4A7C15;
  for (ptrdiff_t offset = 0; offset < size; offset += 8) {
    uint64_t word;
    memcpy(&word, bytes + offset, 8);
    factor = (factor << 7 | factor >> 57) + 0xBF58476D1CE4E5B9;
    sum += word * (factor | 1);
  }
  return scramble(sum);
}

const ce_content *ce_intern(ce_pool *pool, uint64_t tag, const void *bytes, ptrdiff_t size) {
  if (tag == 0 && size == 0) return &empty;
  if (pool != &shared || size == 0 || size % 8 != 0 || size > CE_LONG_BYTES) return intern(pool, tag, bytes, size);
  if (recent.releaseCount != pool->releaseCount) {
    memset(&recent, 0, sizeof recent);
    recent.releaseCount = pool->releaseCount;
  }

  uint64_t hash = quick_hash(tag, bytes, size);
  size_t index = hash >> (64 - RECENT_BITS);
  const ce_content *known = recent.entries[index].hash == hash ? recent.entries[index].content : NULL;
  if (known != NULL && known->tag == tag && known->size == size && memcmp(known + 1, bytes, (size_t)size) == 0) {
    return known;
  }

  recent.entries[index].hash = hash;
  return recent.entries[index].content = intern(pool, tag, bytes, size);
}

// MARK: Listing and releasing

const ce_content *ce_earlier_content(const ce_pool *pool, const ce_content *content) {
  const record *earlier = __atomic_load_n(&pool->newest, __ATOMIC_ACQUIRE);
  if (content != NULL) {
    const void *start = (const char *)content - offsetof(record, content);
    earlier = ((const record *)start)->earlier;
  }
  while (earlier != NULL && earlier->content.tag == PIECE_TAG) earlier = earlier->earlier;
  return earlier == NULL ? NULL : &earlier->content;
}

ce_pool_mark ce_mark_pool(ce_pool *pool) {
  pthread_mutex_lock(&pool->lock);
  ce_pool_mark mark = {.newest = pool->newest, .chunk = pool->chunk, .chunkRoom = pool->chunkRoom, .count = pool->count};
  pthread_mutex_unlock(&pool->lock);
  return mark;
}

void ce_release_pool(ce_pool *pool, ce_pool_mark mark) {
  pool->releaseCount++;
  while (pool->newest != mark.newest) {
    const record *released = pool->newest;
    pool->newest = released->earlier;
    if (released->content.size > CE_LONG_BYTES) free(long_part(&released->content)->lastingCopy);
  }
  while (pool->chunk != mark.chunk) {
    char *released = pool->chunk;
    memcpy(&pool->chunk, released, sizeof pool->chunk);
    free(released);
  }
  // The padding of a record must be zero.
  if (pool->chunk != NULL) memset(pool->chunk + sizeof pool->chunk, 0, mark.chunkRoom - sizeof pool->chunk);
  pool->chunkRoom = mark.chunkRoom;
  pool->count = mark.count;

  table *current = pool->table;
  if (current == NULL) return;
  while (current->outgrown != NULL) {
    table *released = current->outgrown;
    current->outgrown = released->outgrown;
    free(released);
  }
  memset((void *)current->slots, 0, (current->mask + 1) * sizeof *current->slots);
  for (const record *each = pool->newest; each != NULL; each = each->earlier) place(current, each);
}

uint64_t ce_release_count(const ce_pool *pool) { return pool->releaseCount; }

ptrdiff_t ce_take_added_bytes(void) {
  ptrdiff_t bytes = addedBytes;
  addedBytes = 0;
  return bytes;
}
