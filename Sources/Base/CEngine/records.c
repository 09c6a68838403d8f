#include "records.h"

#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "cengine.h"

// A hash table with linear probing. A slot has the lower half of a record's number, and then its place.
struct table {
  uint64_t mask;
  uint64_t *slots;
};

enum { CHUNK_WORDS = 1 << CE_CHUNK_BITS, FIRST_SLOTS = 512, HEADER_WORDS = 2 };

char *ce_shared_chunks[CE_CHUNK_COUNT];
ce_pool ce_pool_of_process = {
    .chunks = ce_shared_chunks, .numberMask = UINT64_MAX, .lock = PTHREAD_MUTEX_INITIALIZER, .end = 1};
static _Thread_local ptrdiff_t addedBytes;

ce_pool *ce_shared_pool(void) { return &ce_pool_of_process; }

ce_pool *ce_make_pool(uint64_t mask) {
  ce_pool *pool = calloc(1, sizeof *pool + sizeof ce_shared_chunks);
  if (pool == NULL) return NULL;
  *pool = (ce_pool){.chunks = (char **)(pool + 1), .numberMask = mask, .end = 1};
  pthread_mutex_init(&pool->lock, NULL);
  return pool;
}

// Zeroed memory. Records are read in random order, so large pages save many misses in the TLB.
static void *map_pages(size_t size, bool isLarge) {
  size_t slack = isLarge ? CE_LARGE_PAGE : 0;
  char *start = mmap(NULL, size + slack, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANON, -1, 0);
  if (start == MAP_FAILED) return NULL;
  if (!isLarge) return start;

  size_t before = -(uintptr_t)start % CE_LARGE_PAGE;
  if (before > 0) munmap(start, before);
  munmap(start + before + size, slack - before);
  ce_prefer_large_pages(start + before, size);
  return start + before;
}

// MARK: The table

ce_place ce_find_record(const ce_pool *pool, uint64_t number) {
  const table *current = __atomic_load_n(&pool->table, __ATOMIC_ACQUIRE);
  while (current != NULL) {
    for (uint64_t index = (uint32_t)number;; index++) {
      uint64_t slot = __atomic_load_n(&current->slots[index & current->mask], __ATOMIC_ACQUIRE);
      if (slot == 0) break;
      if (slot >> 32 == (uint32_t)number && ce_record(pool, (ce_place)slot)->number == number) return (ce_place)slot;
    }

    // An outgrown table reads as empty.
    const table *latest = __atomic_load_n(&pool->table, __ATOMIC_ACQUIRE);
    current = latest == current ? NULL : latest;
  }
  return 0;
}

void ce_prefetch_place(uint64_t number) {
  const table *current = __atomic_load_n(&ce_pool_of_process.table, __ATOMIC_ACQUIRE);
  if (current != NULL) __builtin_prefetch(&current->slots[(uint32_t)number & current->mask]);
}

void ce_prefetch_content(uint64_t number) {
  const table *current = __atomic_load_n(&ce_pool_of_process.table, __ATOMIC_ACQUIRE);
  for (uint64_t index = (uint32_t)number; current != NULL; index++) {
    uint64_t slot = __atomic_load_n(&current->slots[index & current->mask], __ATOMIC_ACQUIRE);
    if (slot == 0) return;
    if (slot >> 32 != (uint32_t)number) continue;
    const char *record = (const char *)ce_record(&ce_pool_of_process, (ce_place)slot);
    __builtin_prefetch(record);
    __builtin_prefetch(record + 40);
    return;
  }
}

static void put(table *into, uint64_t slot) {
  uint64_t index = slot >> 32;
  while (into->slots[index & into->mask] != 0) index++;
  __atomic_store_n(&into->slots[index & into->mask], slot, __ATOMIC_RELEASE);
}

static size_t bytes_of(const table *slots) { return slots == NULL ? 0 : 8 * (slots->mask + 1); }

static bool grow(ce_pool *pool) {
  table *old = pool->table;
  table *larger = malloc(sizeof *larger);
  if (larger == NULL) return false;
  larger->mask = old == NULL ? FIRST_SLOTS - 1 : 2 * old->mask + 1;
  larger->slots = map_pages(bytes_of(larger), bytes_of(larger) >= CE_LARGE_PAGE);
  if (larger->slots == NULL) {
    free(larger);
    return false;
  }

  for (uint64_t index = 0; old != NULL && index <= old->mask; index++) {
    if (old->slots[index] != 0) put(larger, old->slots[index]);
  }
  __atomic_store_n(&pool->table, larger, __ATOMIC_SEQ_CST);
  addedBytes += (ptrdiff_t)(bytes_of(larger) - bytes_of(old));

  // Other threads may still be reading the old table, so its addresses stay valid, and only its memory is returned.
  if (old != NULL) mmap(old->slots, bytes_of(old), PROT_READ, MAP_PRIVATE | MAP_ANON | MAP_FIXED, -1, 0);
  return true;
}

// MARK: Records

size_t ce_stored_size(const ce_content *header) {
  switch (header->form) {
  case CE_LISTED: return header->size / header->stride * sizeof(ce_place);
  case CE_LONG: return sizeof(ce_place);
  default: return header->size;
  }
}

// The words before a long tag, which comes last.
static uint64_t untagged_words(const ce_content *header) { return HEADER_WORDS + (ce_stored_size(header) + 7) / 8; }

static uint64_t words(const ce_content *header) { return untagged_words(header) + (header->shortTag == CE_LONG_TAG); }

uint64_t ce_long_tag(const ce_content *content) { return ((const uint64_t *)content)[untagged_words(content)]; }

static uint64_t room_in_chunk(uint64_t place) { return CHUNK_WORDS - place % CHUNK_WORDS; }

static bool is_spilled(const ce_pool *pool, uint64_t chunk) { return chunk - pool->firstSpilled < pool->spilledCount; }

// The zeros are written first, because a full disk would otherwise crash the program at some later write.
static void *map_from_file(ce_pool *pool, uint64_t chunk) {
  static char zeros[1 << 16];
  if (pool->spilledCount == 0) pool->firstSpilled = chunk;
  if (chunk != pool->firstSpilled + pool->spilledCount) return NULL;

  off_t start = (off_t)pool->spilledCount * 8 * CHUNK_WORDS;
  for (off_t done = 0; done < 8 * CHUNK_WORDS; done += (off_t)sizeof zeros) {
    if (pwrite(pool->file, zeros, sizeof zeros, start + done) != sizeof zeros) return NULL;
  }
  void *pages = mmap(NULL, 8 * CHUNK_WORDS, PROT_READ | PROT_WRITE, MAP_SHARED, pool->file, start);
  if (pages == MAP_FAILED) return NULL;
  pool->spilledCount++;
  return pages;
}

// The caller holds the lock.
static ce_place add(ce_pool *pool, ce_content header, uint64_t tag, const void *stored) {
  bool isCrowded = pool->table == NULL || 5 * pool->count >= 4 * pool->table->mask;
  if (isCrowded && !grow(pool)) return 0;

  // A chunk ends with an empty header, at which `next_record` goes on to the next chunk.
  uint64_t length = words(&header);
  uint64_t place = pool->end + (length + HEADER_WORDS > room_in_chunk(pool->end) ? room_in_chunk(pool->end) : 0);
  uint64_t chunk = place / CHUNK_WORDS;
  if (chunk >= CE_CHUNK_COUNT) return 0;
  if (pool->chunks[chunk] == NULL && pool->file > 0) pool->chunks[chunk] = map_from_file(pool, chunk);
  if (pool->chunks[chunk] == NULL) pool->chunks[chunk] = map_pages(8 * CHUNK_WORDS, chunk > 0);
  if (pool->chunks[chunk] == NULL) return 0;

  ce_content *added = (ce_content *)(uintptr_t)ce_record(pool, (ce_place)place);
  *added = header;
  if (header.size > 0) memcpy(added + 1, stored, ce_stored_size(&header));
  if (header.shortTag == CE_LONG_TAG) ((uint64_t *)added)[length - 1] = tag;

  put(pool->table, header.number << 32 | place);
  pool->end = place + length;
  pool->count++;
  if (!is_spilled(pool, chunk)) addedBytes += (ptrdiff_t)(8 * length);
  return (ce_place)place;
}

// The lock is held too briefly for sleeping to pay.
static void lock(ce_pool *pool) {
  for (int attempt = 0; attempt < 200; attempt++) {
    if (pthread_mutex_trylock(&pool->lock) == 0) return;
  }
  pthread_mutex_lock(&pool->lock);
}

ce_place ce_add_record(ce_pool *pool, ce_content header, uint64_t tag, const void *stored) {
  lock(pool);
  ce_place place = ce_find_record(pool, header.number);
  if (place == 0) place = add(pool, header, tag, stored);
  pthread_mutex_unlock(&pool->lock);
  return place;
}

// MARK: Spilling

void ce_spill_pool(ce_pool *pool, const char *folder) {
  char *path = malloc(strlen(folder) + sizeof "/values-XXXXXX");
  if (path == NULL) return;
  strcat(strcpy(path, folder), "/values-XXXXXX");

  lock(pool);
  if (pool->file <= 0 && (pool->file = mkstemp(path)) > 0) {
    unlink(path);
    fcntl(pool->file, F_SETFD, FD_CLOEXEC);
  }
  pthread_mutex_unlock(&pool->lock);
  free(path);
}

ptrdiff_t ce_spilled_pool_bytes(ce_pool *pool) {
  lock(pool);
  uint64_t count = pool->spilledCount;
  pthread_mutex_unlock(&pool->lock);
  return (ptrdiff_t)(8 * CHUNK_WORDS * count);
}

void ce_evict_pool(ce_pool *pool) {
  uint64_t count = (uint64_t)ce_spilled_pool_bytes(pool) / (8 * CHUNK_WORDS);
  for (uint64_t index = 0; index < count; index++) {
    madvise(pool->chunks[pool->firstSpilled + index], 8 * CHUNK_WORDS, MADV_DONTNEED);
  }
}

// MARK: Listing and releasing

ce_pool_mark ce_mark_pool(ce_pool *pool) {
  lock(pool);
  ce_pool_mark mark = {pool->end};
  pthread_mutex_unlock(&pool->lock);
  return mark;
}

// Returns 0 at the end.
static ce_place next_record(const ce_pool *pool, ce_pool_mark mark, uint64_t *cursor) {
  uint64_t place = *cursor == 0 ? 1 : *cursor;
  if (place >= mark.end) return 0;
  const ce_content *header = ce_record(pool, (ce_place)place);
  if (header->size == 0 && header->shortTag == 0) place += room_in_chunk(place);

  *cursor = place + words(ce_record(pool, (ce_place)place));
  return (ce_place)place;
}

const ce_content *ce_next_content(const ce_pool *pool, ce_pool_mark mark, uint64_t *cursor) {
  for (ce_place place; (place = next_record(pool, mark, cursor)) != 0;) {
    if (ce_record(pool, place)->shortTag != CE_PIECE_TAG) return ce_record(pool, place);
  }
  return NULL;
}

void ce_release_pool(ce_pool *pool, ce_pool_mark mark) {
  pool->releaseCount++;
  // The padding of a record must be zero. The chunks are kept, because new records will soon need them.
  for (uint64_t place = mark.end; place < pool->end; place += room_in_chunk(place)) {
    uint64_t length = pool->end - place < room_in_chunk(place) ? pool->end - place : room_in_chunk(place);
    memset((void *)(uintptr_t)ce_record(pool, (ce_place)place), 0, 8 * length);
  }
  pool->end = mark.end;
  pool->count = 0;
  if (pool->table == NULL) return;

  memset(pool->table->slots, 0, bytes_of(pool->table));
  uint64_t cursor = 0;
  for (ce_place place; (place = next_record(pool, mark, &cursor)) != 0; pool->count++) {
    put(pool->table, ce_record(pool, place)->number << 32 | place);
  }
}

uint64_t ce_release_count(const ce_pool *pool) { return pool->releaseCount; }

ptrdiff_t ce_take_added_bytes(void) {
  ptrdiff_t bytes = addedBytes;
  addedBytes = 0;
  return bytes;
}
