// The pool that holds the contents of arrays, strings and other values that do not fit into a state.
// Documentation/Engine/ValuePool.md describes how it is used.
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/// A value of more than this many bytes is *long*. It is stored as a tree of pieces, which it shares with similar values.
enum { CE_LONG_BYTES = 2048 };

/// The header of one pooled value. Unless the value is long, its `size` bytes follow directly, and never move or change.
typedef struct {
  uint64_t number;  // a hash of the tag and the bytes, so it is the same in every thread and process
  uint64_t tag;
  ptrdiff_t size;
} ce_content;

typedef struct ce_pool ce_pool;

/// The pool of this process.
ce_pool *ce_shared_pool(void);

/// Creates a pool whose numbers have only the bits of `mask`, so that a test can provoke collisions.
ce_pool *ce_make_pool(uint64_t mask);

/// Finds a value in the pool, or adds it. The empty value with tag 0 has the number 0. Returns NULL if a different
/// value already has the same number (a hash collision), or if memory runs out.
const ce_content *ce_intern(ce_pool *pool, uint64_t tag, const void *bytes, ptrdiff_t size);

/// Returns the pooled value with this number, or NULL if there is none. It takes no lock.
const ce_content *ce_find_content(const ce_pool *pool, uint64_t number);

/// Copies the bytes of a long value.
void ce_copy_long_content(const ce_content *content, void *target);

/// A copy of the bytes of a long value that lasts as long as the value. Returns NULL if memory runs out.
const void *ce_lasting_bytes(const ce_content *content);

/// Iterates over the pool from newest to oldest. Pass NULL to get the newest value. Returns NULL at the end.
const ce_content *ce_earlier_content(const ce_pool *pool, const ce_content *content);

/// The state of a pool at one time.
typedef struct {
  const void *newest;
  void *chunk;
  size_t chunkRoom;
  uint64_t count;
} ce_pool_mark;

ce_pool_mark ce_mark_pool(ce_pool *pool);

/// Frees the values that were added after a mark. No other thread may be using the pool.
void ce_release_pool(ce_pool *pool, ce_pool_mark mark);

/// How often values have been freed.
uint64_t ce_release_count(const ce_pool *pool);

/// The memory that the calling thread has added to any pool since it last asked, in bytes.
ptrdiff_t ce_take_added_bytes(void);

uint64_t ce_hash_bytes(uint64_t seed, const void *bytes, ptrdiff_t size);

/// Sorts elements as little-endian integers.
void ce_sort_elements(void *elements, ptrdiff_t count, ptrdiff_t stride);

/// The calling thread's cache of Swift values, or NULL if it has none yet.
void *ce_value_cache(void);

/// Sets the calling thread's cache of Swift values. `destroy` is called when the thread ends, and must be the same
/// function for all threads.
void ce_set_value_cache(void *cache, void (*destroy)(void *));
