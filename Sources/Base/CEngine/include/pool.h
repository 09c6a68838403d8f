// The pool that holds the contents of arrays, strings and other values that do not fit into a state.
// Documentation/Engine/ValuePool.md describes how it is used.
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/// How a pooled value is stored. This does not affect its number, and each value is stored in only one way.
enum {
  /// The bytes follow the header.
  CE_WHOLE,
  /// The places of the elements follow the header. Each element is an *entry*, which all values share.
  CE_LISTED,
  /// The bytes are in a tree of pieces, which the value shares with similar ones.
  CE_LONG,
};

/// No record is larger than this, apart from its header.
enum { CE_LONG_BYTES = 2048, CE_MOST_LISTED = 128 };

/// The header of one pooled value. A record never changes, and only `ce_sweep_pool` moves it.
typedef struct {
  uint64_t number;  // a hash of the tag and the bytes, so it is the same in every thread and process
  uint32_t size;
  uint16_t stride;  // the size of an entry, if the value is listed; also marks a branch of a long value
  uint8_t form;
  uint8_t shortTag;  // use ce_tag
} ce_content;

/// The position of a record in its pool, which is never 0. It depends on timing, so it must not affect any result.
typedef uint32_t ce_place;

typedef struct ce_pool ce_pool;

/// The pool of this process.
ce_pool *ce_shared_pool(void);

/// Creates a pool whose numbers have only the bits of `mask`, so that a test can provoke collisions.
ce_pool *ce_make_pool(uint64_t mask);

/// Finds a value in the pool, or adds it. The empty value with tag 0 has the number 0. Returns NULL if a different
/// value already has the same number (a hash collision), or if memory runs out.
const ce_content *ce_intern(ce_pool *pool, uint64_t tag, const void *bytes, ptrdiff_t size);

/// Returns the pooled value or the draft with this number, or NULL if there is none. It takes no lock.
const ce_content *ce_find_content(const ce_pool *pool, uint64_t number);

enum { CE_LONG_TAG = 255 };
uint64_t ce_long_tag(const ce_content *content);
static inline uint64_t ce_tag(const ce_content *content) {
  return content->shortTag == CE_LONG_TAG ? ce_long_tag(content) : content->shortTag;
}

/// Copies the bytes of a value of the shared pool.
void ce_copy_content(const ce_content *content, void *target);

/// The bytes of a value that is not stored whole. They last until values are released. Returns NULL if memory runs out.
const void *ce_lasting_bytes(const ce_content *content);

// MARK: Entries

/// Whether it saves memory to store a collection entry by entry.
static inline bool ce_is_worth_listing(ptrdiff_t count, ptrdiff_t stride) {
  return count >= 2 && count <= CE_MOST_LISTED && stride >= 16 && stride <= CE_LONG_BYTES && stride % 8 == 0;
}

/// Finds or adds an element of a listed value. Returns 0 in the cases in which `ce_intern` returns NULL.
ce_place ce_intern_entry(const void *bytes, ptrdiff_t size);

enum { CE_CHUNK_BITS = 18, CE_CHUNK_COUNT = 1 << (32 - CE_CHUNK_BITS) };
extern char *ce_shared_chunks[CE_CHUNK_COUNT];

static inline const void *ce_entry_bytes(ce_place place) {
  return ce_shared_chunks[place >> CE_CHUNK_BITS] + 8 * (place & ((1 << CE_CHUNK_BITS) - 1)) + sizeof(ce_content);
}

static inline const ce_place *ce_entries(const ce_content *listed) { return (const ce_place *)(listed + 1); }

/// Sorts entries into the order of `ce_sort_elements`. The first `sortedCount` must be in that order already.
void ce_sort_entries(ce_place *entries, ptrdiff_t sortedCount, ptrdiff_t count, ptrdiff_t stride);

/// Like `ce_intern` in the shared pool, for the bytes of these entries. `ce_is_worth_listing` must be true of them.
const ce_content *ce_intern_entries(const ce_place *entries, ptrdiff_t count, ptrdiff_t stride, bool mayBeDraft);

/// Like `ce_intern` in the shared pool, but lists the elements if that is worth it.
const ce_content *ce_intern_elements(const void *elements, ptrdiff_t count, ptrdiff_t stride, bool mayBeDraft);

// MARK: Drafts

/// Listed values that one thread has numbered, but not added to the pool. Many successors are never stored, because
/// they violate the state constraint or another member of their orbit is stored. Their values remain drafts.
typedef struct ce_drafts ce_drafts;

/// Returns NULL if memory runs out.
ce_drafts *ce_make_drafts(void);
void ce_free_drafts(ce_drafts *drafts);
void ce_discard_drafts(ce_drafts *drafts);

/// Makes the calling thread use these drafts, or none. Returns the ones that it has used so far.
ce_drafts *ce_use_drafts(ce_drafts *drafts);

/// Adds the value with this number to the pool, if it is a draft. Returns false where `ce_intern` returns NULL.
bool ce_keep_draft(ce_drafts *drafts, uint64_t number);

/// Finding a value takes two cache misses. These functions let those of many values overlap: the first fetches a value's
/// place, and the second its record. The third fetches the records that some drafts will be compared with.
void ce_prefetch_place(uint64_t number);
void ce_prefetch_content(uint64_t number);
void ce_prefetch_drafts(ce_drafts *drafts);

// MARK: Spilling

/// Keeps later records in a nameless file in this folder. If the disk fails, they stay in memory and are counted.
void ce_spill_pool(ce_pool *pool, const char *folder);

ptrdiff_t ce_spilled_pool_bytes(ce_pool *pool);

/// Gives back the memory of the spilled records. They keep their addresses, and are read again when they are needed.
void ce_evict_pool(ce_pool *pool);

// MARK: Listing and releasing

/// The state of a pool at one time.
typedef struct {
  uint64_t end;
} ce_pool_mark;

ce_pool_mark ce_mark_pool(ce_pool *pool);

/// Iterates over the values that were added before a mark. The cursor begins at 0. Returns NULL at the end.
const ce_content *ce_next_content(const ce_pool *pool, ce_pool_mark mark, uint64_t *cursor);

/// Frees the values that were added after a mark, except those whose numbers are among the roots or in a value that is
/// kept. The kept values move. No other thread may be using the pool. Returns false if memory runs out.
bool ce_sweep_pool(ce_pool *pool, ce_pool_mark mark, const uint64_t *roots, ptrdiff_t count);

/// How often values have been freed.
uint64_t ce_release_count(const ce_pool *pool);

/// The memory that the calling thread has added to any pool since it last asked, in bytes.
ptrdiff_t ce_take_added_bytes(void);

// MARK: Values

uint64_t ce_hash_bytes(uint64_t seed, const void *bytes, ptrdiff_t size);

/// Sorts elements as little-endian integers.
void ce_sort_elements(void *elements, ptrdiff_t count, ptrdiff_t stride);

extern _Thread_local void *ce_value_cache_of_thread;

/// The calling thread's cache of Swift values, or NULL if it has none yet.
static inline void *ce_value_cache(void) { return ce_value_cache_of_thread; }

/// Sets the calling thread's cache of Swift values. `destroy` is called when the thread ends, and must be the same
/// function for all threads.
void ce_set_value_cache(void *cache, void (*destroy)(void *));
