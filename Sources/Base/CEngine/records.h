// The records of a pool, and the hash table that finds them by their numbers.
#pragma once

#include <pthread.h>

#include "pool.h"

typedef struct table table;

struct ce_pool {
  table *table;
  char **chunks;
  uint64_t numberMask;
  // How often records have been released.
  uint64_t releaseCount;
  // Readers use only the fields above, so the others get their own cache line.
  char gap[64];
  pthread_mutex_t lock;
  // The place of the next record.
  uint64_t end;
  uint64_t count;
  // The descriptor of the file that holds the latest chunks, or 0.
  int file;
  // The chunks in that file.
  uint64_t firstSpilled, spilledCount;
};

extern ce_pool ce_pool_of_process;

// An entry, or a piece of a long value. No state refers to such a record.
enum { CE_PIECE_TAG = 254 };

static inline const ce_content *ce_record(const ce_pool *pool, ce_place place) {
  return (const void *)(pool->chunks[place >> CE_CHUNK_BITS] + 8 * (place & ((1 << CE_CHUNK_BITS) - 1)));
}

// The finaliser of SplitMix64. It is a bijection, so contents that differ in only one word never collide.
// Checkpoints and replay tokens depend on the numbers, so this function must not change.
static inline uint64_t ce_scramble(uint64_t word) {
  word += 0x9E3779B97F4A7C15;
  word = (word ^ word >> 30) * 0xBF58476D1CE4E5B9;
  word = (word ^ word >> 27) * 0x94D049BB133111EB;
  return word ^ word >> 31;
}

// Returns 0 if no record has this number. It takes no lock.
ce_place ce_find_record(const ce_pool *pool, uint64_t number);

// Adds a record, unless one with its number exists. Returns the place of either, or 0 if memory runs out.
ce_place ce_add_record(ce_pool *pool, ce_content header, uint64_t tag, const void *stored);

// Whether a record holds exactly these bytes.
bool ce_has_bytes(const ce_pool *pool, const ce_content *content, const void *bytes, size_t size);

// Frees all records that were added after a mark.
void ce_release_pool(ce_pool *pool, ce_pool_mark mark);

// The calling thread's draft with this number, or NULL.
const ce_content *ce_find_draft(uint64_t number);

// The number of bytes after a record's header.
size_t ce_stored_size(const ce_content *header);

// MARK: Long values

// A leaf holds bytes of a long value, and a branch holds the places of other pieces.
static inline bool ce_is_branch(const ce_content *record) {
  return record->shortTag == CE_PIECE_TAG && record->stride != 0;
}

static inline const ce_content *ce_child(const ce_pool *pool, const ce_content *record, size_t index) {
  return ce_record(pool, ce_entries(record)[index]);
}

// These three return 0 in the cases in which `ce_intern` returns NULL.
ce_place ce_intern_leaf(ce_pool *pool, const void *bytes, size_t size);
ce_place ce_intern_branch(ce_pool *pool, const ce_place *children, size_t count);
ce_place ce_intern_tree(ce_pool *pool, const uint8_t *bytes, size_t size);

// Returns the address after the tree's bytes, or NULL if they differ. There must be at least as many as the tree has.
const uint8_t *ce_tree_equals(const ce_pool *pool, const ce_content *piece, const uint8_t *bytes);

// Copies a tree of the shared pool, and returns the address after its bytes.
uint8_t *ce_copy_tree(const ce_content *piece, uint8_t *target);
