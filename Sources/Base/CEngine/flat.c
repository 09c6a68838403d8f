#include "flat.h"

#include <stdlib.h>

#include "cengine.h"

// Only the pages that a step reaches take memory.
enum { ARENA_BYTES = 32 << 20, BLOCK_BYTES = 64 << 10 };

const ce_flat ce_no_elements = {.elements = (void *)(uintptr_t)&ce_no_elements, .lifetime = CE_FOR_EVER};
_Thread_local ce_arena ce_arena_of_thread;
_Thread_local ce_order ce_order_of_thread;
bool ce_distrusts_closures;
static uint64_t scopeCount;

void *ce_reveal_elements(ce_flat *contents) {
  if (contents->flags & CE_HAS_NO_ORDER && !ce_order_of_thread.isQuiet) ce_order_of_thread.isSeen = true;
  return ce_stored_elements(contents);
}

static void *allocate_or_signal(size_t size) {
  void *memory = malloc(size);
  if (memory == NULL) ce_signal(CE_FULL_ARENA, 0, 0);
  return memory;
}

// MARK: The arena

void *ce_allocate_beyond_arena(ptrdiff_t size) {
  ce_arena *arena = &ce_arena_of_thread;
  if (size >= ARENA_BYTES || (arena->lifetime == CE_FOR_STEP && arena->start != NULL)) ce_signal(CE_FULL_ARENA, 0, 0);

  ptrdiff_t room = arena->lifetime == CE_FOR_STEP ? ARENA_BYTES : size + BLOCK_BYTES;
  arena->start = allocate_or_signal((size_t)room);
  arena->end = arena->start + room;
  arena->top = arena->start + size;
  return arena->start;
}

ce_arena ce_begin_constants(void) {
  ce_arena earlier = ce_arena_of_thread;
  ce_arena_of_thread = (ce_arena){.lifetime = CE_FOR_EVER, .scope = ce_add(&scopeCount, 1) + 1};
  return earlier;
}

void ce_end_constants(ce_arena earlier) { ce_arena_of_thread = earlier; }

// MARK: Elements with references

struct ce_owned {
  ce_owned *next;
  char *elements;
  ptrdiff_t count;
  const void *type;
};

// The start of a value witness table, which is part of Swift's stable ABI (docs/ABI/TypeMetadata.rst).
typedef struct {
  void *initializeBuffer;
  void (*destroy)(void *value, const void *type);
  void *others[6];
  size_t size;
  size_t stride;
} witnesses;

void ce_own_elements(void *elements, ptrdiff_t count, const void *type) {
  if (ce_makes_constants()) return;
  ce_owned *owned = ce_allocate(sizeof *owned);
  *owned = (ce_owned){ce_arena_of_thread.owned, elements, count, type};
  ce_arena_of_thread.owned = owned;
}

void ce_destroy_owned(void) {
  for (const ce_owned *owned; (owned = ce_arena_of_thread.owned) != NULL;) {
    ce_arena_of_thread.owned = owned->next;
    const witnesses *table = ((const witnesses *const *)owned->type)[-1];
    for (ptrdiff_t k = 0; k < owned->count; k++) table->destroy(owned->elements + k * table->stride, owned->type);
  }
}

// MARK: Decoded values

typedef struct block {
  struct block *earlier;
  ptrdiff_t room;
} block;

// A block is filled from its end.
static _Thread_local block *cached;

void *ce_allocate_cached(ptrdiff_t size) {
  if (ce_makes_constants()) return ce_allocate(size);
  if (cached == NULL || cached->room < size) {
    block *added = allocate_or_signal(sizeof *added + (size_t)size + BLOCK_BYTES);
    *added = (block){cached, size + BLOCK_BYTES};
    cached = added;
  }
  cached->room -= size;
  return (char *)(cached + 1) + cached->room;
}

void ce_free_cached(void) {
  if (ce_makes_constants()) return;
  for (block *released; (released = cached) != NULL; free(released)) cached = released->earlier;
}

void *ce_allocate_index(const ce_flat *contents, ptrdiff_t size) {
  if (contents->lifetime == CE_FOR_EVER || ce_makes_constants()) return calloc(1, (size_t)size);
  void *index = contents->lifetime == CE_FOR_STEP ? ce_allocate(size) : ce_allocate_cached(size);
  return __builtin_memset(index, 0, (size_t)size);
}

void ce_free_arena(void) {
  if (ce_makes_constants()) return;
  ce_destroy_owned();
  free(ce_arena_of_thread.start);
  ce_arena_of_thread = (ce_arena){0};
}
