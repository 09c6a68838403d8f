// Changes a large flat collection in place, although nothing counts the handles that refer to it. Each version remembers
// what it has overwritten, so the rare read of an outdated version can restore that version (Baker 1991).
#include <stdlib.h>
#include <string.h>

#include "cengine.h"
#include "flat.h"

typedef struct version version;

/// The memory that some versions share.
typedef struct {
  version *latest;
  const char *end;
  /// The elements to which an iterator may point.
  const char *pinnedStart;
  const char *pinnedEnd;
  ptrdiff_t stride;
  ptrdiff_t edits;
  uint64_t scope;
} buffer;

struct version {
  ce_flat contents;
  buffer *shared;
  version *earlier;
  /// The element that this version has written, or NULL. Its earlier bytes follow this struct.
  char *written;
  /// The elements of an outdated constant, once a thread has restored them.
  void *restored;
};

static void *allocate(ptrdiff_t size) { return ce_allocate((size + 16) & ~15); }

static bool can_edit_in_place(const ce_flat *contents, ptrdiff_t position) {
  if ((contents->flags & (CE_IS_VERSION | CE_IS_OUTDATED)) != CE_IS_VERSION) return false;
  const buffer *shared = ((const version *)contents)->shared;
  // A finished constant belongs to all threads. And a copy now and then keeps the way back to any version short.
  if (shared->scope != ce_arena_of_thread.scope || shared->edits > 2 * contents->count + 64) return false;
  if (position < 0) return true;

  const char *element = (const char *)contents->elements + position * shared->stride;
  return element + shared->stride <= shared->end && (element < shared->pinnedStart || element >= shared->pinnedEnd);
}

ce_flat *ce_edit(ce_flat *contents, ptrdiff_t stride, ptrdiff_t position) {
  version *made = allocate((ptrdiff_t)sizeof *made + stride);
  if (can_edit_in_place(contents, position)) {
    *made = (version){.contents = *contents, .shared = ((version *)contents)->shared, .earlier = (version *)contents};
    contents->flags |= CE_IS_OUTDATED;
  } else {
    // The references in the copied elements stay alive with the originals.
    ptrdiff_t room = (contents->count + contents->count / 2 + 2) * stride;
    char *elements = memcpy(allocate(room), ce_stored_elements(contents), (size_t)(contents->count * stride));
    buffer *shared = allocate(sizeof *shared);
    *shared = (buffer){.end = elements + room, .stride = stride, .scope = ce_arena_of_thread.scope};
    *made = (version){.shared = shared};
    made->contents.elements = elements;
    made->contents.count = contents->count;
    made->contents.origin = contents->origin;
    made->contents.lifetime = ce_arena_of_thread.lifetime;
  }

  made->contents.flags = CE_IS_VERSION;
  made->contents.keys = 0;
  made->shared->latest = made;
  made->shared->edits += 1;
  if (position >= 0) {
    made->written = (char *)made->contents.elements + position * stride;
    memcpy(made + 1, made->written, (size_t)stride);
  }
  return &made->contents;
}

void ce_pin_version(ce_flat *contents, const void *start, const void *end) {
  buffer *shared = ((version *)contents)->shared;
  if (contents->flags & CE_IS_OUTDATED || shared->scope != ce_arena_of_thread.scope) return;
  if (shared->pinnedStart == NULL || (const char *)start < shared->pinnedStart) shared->pinnedStart = start;
  if (shared->pinnedEnd == NULL || (const char *)end > shared->pinnedEnd) shared->pinnedEnd = end;
}

static void *copy_of_version(const version *wanted, char *copy, ptrdiff_t size) {
  const char *start = wanted->contents.elements;
  memcpy(copy, start, (size_t)size);
  for (const version *later = wanted->shared->latest; later != wanted; later = later->earlier) {
    if (later->written == NULL || later->written < start || later->written >= start + size) continue;
    memcpy(copy + (later->written - start), later + 1, (size_t)wanted->shared->stride);
  }
  return copy;
}

void *ce_restore_version(ce_flat *contents) {
  version *wanted = (version *)contents;
  ptrdiff_t size = contents->count * wanted->shared->stride;
  if (contents->lifetime != CE_FOR_EVER) {
    contents->elements = copy_of_version(wanted, allocate(size), size);
    contents->flags &= (uint8_t)~(CE_IS_VERSION | CE_IS_OUTDATED);
    return contents->elements;
  }

  // Threads share a constant, so its contents stay as they are.
  void *known = __atomic_load_n(&wanted->restored, __ATOMIC_ACQUIRE);
  if (known != NULL) return known;
  char *copy = malloc((size_t)size + 1);
  if (copy == NULL) ce_signal(CE_FULL_ARENA, 0, 0);
  copy_of_version(wanted, copy, size);
  if (__atomic_compare_exchange_n(&wanted->restored, &known, copy, false, __ATOMIC_RELEASE, __ATOMIC_ACQUIRE)) return copy;
  free(copy);
  return known;
}
