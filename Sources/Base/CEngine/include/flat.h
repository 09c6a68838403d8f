// The memory of flat collections. Documentation/Engine/FlatCollections.md describes them.
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/// How long the contents of a flat collection stay valid.
enum {
  /// Until the thread begins its next evaluation.
  CE_FOR_STEP,
  /// Until the thread empties its cache of values.
  CE_WHILE_CACHED,
  /// Constants are never freed, and all threads share them.
  CE_FOR_EVER,
};

enum {
  /// The contents come from `ce_edit`, and share their memory with other versions.
  CE_IS_VERSION = 1,
  /// A later version has changed that memory.
  CE_IS_OUTDATED = 2,
  /// The elements of this array are in the order of a set or a dictionary.
  CE_HAS_NO_ORDER = 4,
};

/// The contents of a flat collection. They always stand for the same elements, which are read with `ce_stored_elements`.
typedef struct ce_flat {
  void *elements;
  ptrdiff_t count;
  /// If all keys of a dictionary are small, this has a bit for each, and the entries are in that order. Otherwise 0.
  uint64_t keys;
  /// The contents that were decoded from the pool, if these are derived from them. Decoded contents refer to themselves.
  const struct ce_flat *origin;
  /// A hash table of positions, for a large set or dictionary that is searched often.
  uint32_t *index;
  /// The number of elements that can be appended in place. The first to append takes them all.
  uint32_t spare;
  uint16_t searches;
  uint8_t lifetime;
  uint8_t flags;
} ce_flat;

/// A set of small elements has no contents. Its handle has `CE_MASK_FLAG`, and a bit for each element. All these bits
/// are valid in an address, so an enum does not use them for its case.
enum { CE_SMALL_LIMIT = 48, CE_MASK_SHIFT = 3, CE_MASK_FLAG = 55 };

extern const ce_flat ce_no_elements;
static inline const ce_flat *ce_empty_flat(void) { return &ce_no_elements; }

typedef struct ce_owned ce_owned;

/// The memory from which one thread allocates flat collections.
typedef struct {
  char *top;
  char *end;
  char *start;
  ce_owned *owned;
  /// Each initialiser of constants has its own number, and steps have 0.
  uint64_t scope;
  uint8_t lifetime;
} ce_arena;

extern _Thread_local ce_arena ce_arena_of_thread;

/// The kind of signal that ends an evaluation whose collections do not fit into the arena.
enum { CE_FULL_ARENA = 1 };

void *ce_allocate_beyond_arena(ptrdiff_t size);

/// The size must be a multiple of 16, and not 0.
static inline void *ce_allocate(ptrdiff_t size) {
  char *start = ce_arena_of_thread.top;
  if (__builtin_expect(ce_arena_of_thread.end - start < size, 0)) return ce_allocate_beyond_arena(size);
  ce_arena_of_thread.top = start + size;
  return start;
}

/// New contents with room for `size` bytes of elements, and none in use.
static inline ce_flat *ce_make_flat(ptrdiff_t size) {
  ce_flat *made = (ce_flat *)ce_allocate((ptrdiff_t)sizeof(ce_flat) + ((size + 15) & ~15));
  *made = (ce_flat){.elements = made + 1, .lifetime = ce_arena_of_thread.lifetime};
  return made;
}

/// Returns how many elements the caller may now write after those of `contents`.
static inline uint32_t ce_take_spare(ce_flat *contents) {
  if (contents->lifetime != ce_arena_of_thread.lifetime) return 0;
  uint32_t spare = contents->spare;
  if (contents->lifetime == CE_FOR_EVER) return spare == 0 ? 0 : __atomic_exchange_n(&contents->spare, 0, __ATOMIC_RELAXED);
  contents->spare = 0;
  return spare;
}

// MARK: Versions of large collections

/// Returns new contents with the same elements. The caller may write the element at `position`, unless that is -1, and may
/// then add it or leave out elements at either end. A sequence of edits takes constant time for each.
ce_flat *ce_edit(ce_flat *contents, ptrdiff_t stride, ptrdiff_t position);

void *ce_restore_version(ce_flat *contents);
void ce_pin_version(ce_flat *contents, const void *start, const void *end);

static inline void *ce_stored_elements(ce_flat *contents) {
  return __builtin_expect(contents->flags & CE_IS_OUTDATED, 0) ? ce_restore_version(contents) : contents->elements;
}

/// Keeps later edits away from some elements, to which an iterator points.
static inline void ce_pin(ce_flat *contents, const void *start, const void *end) {
  if (__builtin_expect(contents->flags & CE_IS_VERSION, 0)) ce_pin_version(contents, start, end);
}

// MARK: Iteration orders

/// What the current evaluation has seen of the orders of sets and dictionaries, and which order it gets.
typedef struct {
  /// 0 is the stored order, 2k a rotation by k, and 2k + 1 its mirror image. -1 mirrors every other walk.
  ptrdiff_t round;
  /// The number of walks, and the most elements in one of them.
  ptrdiff_t walks;
  ptrdiff_t largest;
  /// The dictionary of the latest walk. Its keys and its values have the same order.
  const void *dictionary;
  /// The number of removals from sets, each of which invalidates indices.
  ptrdiff_t removals;
  /// Whether the result can depend on the order of one of the walks.
  bool isSeen;
  /// Whether the library is listing a collection that it will sort.
  bool isQuiet;
} ce_order;

extern _Thread_local ce_order ce_order_of_thread;
static inline ce_order *ce_current_order(void) { return &ce_order_of_thread; }

/// Whether the operations that take a closure count as seeing the order, because the closure may change something.
extern bool ce_distrusts_closures;
static inline bool ce_trusts_closures(void) { return !ce_distrusts_closures; }
static inline void ce_distrust_closures(void) { ce_distrusts_closures = true; }

void *ce_reveal_elements(ce_flat *contents);

/// The elements, for code whose result can depend on their order.
static inline void *ce_visible_elements(ce_flat *contents) {
  bool isUnusual = contents->flags & (CE_IS_OUTDATED | CE_HAS_NO_ORDER);
  return __builtin_expect(isUnusual, 0) ? ce_reveal_elements(contents) : contents->elements;
}

// MARK: Memory

/// Zeroed memory that lasts at least as long as `contents`. Returns NULL if there is none.
void *ce_allocate_index(const ce_flat *contents, ptrdiff_t size);
static inline uint32_t *ce_index(const ce_flat *contents) { return __atomic_load_n(&contents->index, __ATOMIC_ACQUIRE); }
static inline void ce_set_index(ce_flat *contents, uint32_t *index) {
  __atomic_store_n(&contents->index, index, __ATOMIC_RELEASE);
}

/// Has some Swift values destroyed when the arena is next reset. `type` is their metadata.
void ce_own_elements(void *elements, ptrdiff_t count, const void *type);

void ce_destroy_owned(void);

/// Frees the collections of the thread's latest evaluation.
static inline void ce_reset_arena(void) {
  if (ce_arena_of_thread.lifetime != CE_FOR_STEP) return;
  if (ce_arena_of_thread.owned != NULL) ce_destroy_owned();
  ce_arena_of_thread.top = ce_arena_of_thread.start;
}

/// Until the result is passed to `ce_end_constants`, the thread's new collections are never freed.
ce_arena ce_begin_constants(void);
void ce_end_constants(ce_arena earlier);

/// Memory for decoded values, which `ce_free_cached` frees. The size must be a multiple of 16.
void *ce_allocate_cached(ptrdiff_t size);
void ce_free_cached(void);

/// Frees all memory of a thread that ends.
void ce_free_arena(void);

/// Whether the thread's new collections are constants.
static inline bool ce_makes_constants(void) { return ce_arena_of_thread.lifetime == CE_FOR_EVER; }
