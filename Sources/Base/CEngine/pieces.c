// Stores a long value as a tree of pieces, which similar values share.
//
// The bytes themselves decide where a piece ends (content-defined chunking; Muthitacharoen et al. 2001). Inserting an
// element into the middle of a value therefore changes only the pieces around it.
#include <stdlib.h>
#include <string.h>

#include "records.h"

enum { LEAST_BYTES = 64, MOST_BYTES = 1024, LEAST_CHILDREN = 4, MOST_CHILDREN = 128 };

// One hash in 32 ends a piece.
static bool is_boundary(uint64_t hash) { return hash >> 59 == 0; }

// A leaf ends between two words, so it never splits the number of another value.
static size_t size_of_leaf(const uint8_t *bytes, size_t rest) {
  size_t limit = rest < MOST_BYTES ? rest : MOST_BYTES;
  uint64_t hash = 0;
  for (size_t end = 8; end < limit; end += 8) {
    uint64_t word;
    memcpy(&word, bytes + end - 8, 8);
    // The shift forgets all but the last four words.
    hash = (hash << 16) + (word + 1) * 0x9E3779B97F4A7C15;
    if (end >= LEAST_BYTES && is_boundary(hash)) return end;
  }
  return limit;
}

static size_t count_of_children(const ce_pool *pool, const ce_place *pieces, size_t rest) {
  size_t limit = rest < MOST_CHILDREN ? rest : MOST_CHILDREN;
  for (size_t count = LEAST_CHILDREN; count < limit; count++) {
    if (is_boundary(ce_record(pool, pieces[count - 1])->number)) return count;
  }
  return limit;
}

// Replaces the pieces of one level with their branches. Returns the number of those, or 0 if one cannot be interned.
static size_t join(ce_pool *pool, ce_place *pieces, size_t count) {
  size_t joined = 0;
  for (size_t start = 0, children; start < count; start += children) {
    children = count_of_children(pool, pieces + start, count - start);
    ce_place branch = ce_intern_branch(pool, pieces + start, children);
    if (branch == 0) return 0;
    pieces[joined++] = branch;
  }
  return joined;
}

// Returns the number of leaves, or 0 if one cannot be interned.
static size_t split(ce_pool *pool, const uint8_t *bytes, size_t size, ce_place *leaves) {
  size_t count = 0;
  for (size_t start = 0, length; start < size; start += length) {
    length = size_of_leaf(bytes + start, size - start);
    leaves[count] = ce_intern_leaf(pool, bytes + start, length);
    if (leaves[count++] == 0) return 0;
  }
  return count;
}

ce_place ce_intern_tree(ce_pool *pool, const uint8_t *bytes, size_t size) {
  ce_place *pieces = malloc((size / LEAST_BYTES + 1) * sizeof *pieces);
  if (pieces == NULL) return 0;
  size_t count = split(pool, bytes, size, pieces);
  while (count > 1) count = join(pool, pieces, count);

  ce_place root = count == 1 ? pieces[0] : 0;
  free(pieces);
  return root;
}

const uint8_t *ce_tree_equals(const ce_pool *pool, const ce_content *piece, const uint8_t *bytes) {
  if (!ce_is_branch(piece)) return memcmp(piece + 1, bytes, piece->size) == 0 ? bytes + piece->size : NULL;
  for (size_t index = 0; bytes != NULL && index < piece->size / sizeof(ce_place); index++) {
    bytes = ce_tree_equals(pool, ce_child(pool, piece, index), bytes);
  }
  return bytes;
}

uint8_t *ce_copy_tree(const ce_content *piece, uint8_t *target) {
  if (!ce_is_branch(piece)) return (uint8_t *)memcpy(target, piece + 1, piece->size) + piece->size;
  for (size_t index = 0; index < piece->size / sizeof(ce_place); index++) {
    target = ce_copy_tree(ce_child(&ce_pool_of_process, piece, index), target);
  }
  return target;
}
