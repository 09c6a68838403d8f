#include "matrices.h"

#include <stdbool.h>
#include <stdlib.h>
#include <string.h>

typedef double quad __attribute__((vector_size(32), aligned(8)));

// A tile of the result stays in registers, and a panel of the right factor in the L1 cache (Goto, van de Geijn 2008).
enum { WIDTH = CE_MATRIX_STEP, QUADS = WIDTH / 4, TILE_ROWS = 6, TILE_QUADS = 2, PANEL_ROWS = 256, BLOCK_ROWS = 72 };

#define INLINE static inline __attribute__((always_inline))
#define UNROLLED _Pragma("unroll")

// Defines a function twice, and picks the one that the processor can run.
#ifdef __x86_64__
#define VECTORISED(name, parameters, arguments)                                                     \
  __attribute__((target("avx2,fma"))) static void wide_##name parameters { name arguments; }        \
  void ce_matrix_##name parameters {                                                                \
    if (__builtin_cpu_supports("avx2") && __builtin_cpu_supports("fma")) wide_##name arguments;     \
    else name arguments;                                                                            \
  }
#else
#define VECTORISED(name, parameters, arguments) \
  void ce_matrix_##name parameters { name arguments; }
#endif

INLINE long least(long a, long b) { return a < b ? a : b; }

INLINE bool is_zero(const double *entries, long count) {
  for (long k = 0; k < count; k++)
    if (entries[k] != 0) return false;
  return true;
}

INLINE void add_tile(long size, long depth, const double *left, const quad *panel, double *sum) {
  quad tile[TILE_ROWS][TILE_QUADS] = {0};
  UNROLLED for (long row = 0; row < TILE_ROWS; row++) __builtin_prefetch(sum + row * size + 7);
  for (long k = 0; k < depth; k++) {
    UNROLLED for (long row = 0; row < TILE_ROWS; row++) {
      UNROLLED for (long q = 0; q < TILE_QUADS; q++) tile[row][q] += left[k * TILE_ROWS + row] * panel[k * TILE_QUADS + q];
    }
  }
  UNROLLED for (long row = 0; row < TILE_ROWS; row++) {
    UNROLLED for (long q = 0; q < TILE_QUADS; q++) ((quad *)(sum + row * size))[q] += tile[row][q];
  }
}

// Both factors are copied into the order in which a tile reads them.
INLINE void add_square(long size, const double *matrix, double *sum, long first, long end) {
  double *left = aligned_alloc(64, sizeof(double[PANEL_ROWS]) * (size_t)(BLOCK_ROWS + size));
  if (!left) abort();
  double *right = left + PANEL_ROWS * BLOCK_ROWS;
  for (long start = 0; start < size; start += PANEL_ROWS) {
    long depth = least(PANEL_ROWS, size - start), width = 4 * TILE_QUADS;
    for (long k = 0; k < depth; k++)
      for (long column = 0; column < size; column += width)
        memcpy(right + column * depth + k * width, matrix + (start + k) * size + column, sizeof(quad[TILE_QUADS]));
    for (long top = first; top < end; top += BLOCK_ROWS) {
      long rows = least(BLOCK_ROWS, end - top);
      for (long row = 0; row < rows; row++) {
        double *own = left + (row - row % TILE_ROWS) * depth + row % TILE_ROWS;
        for (long k = 0; k < depth; k++) own[k * TILE_ROWS] = matrix[(top + row) * size + start + k];
      }
      if (is_zero(left, rows * depth)) continue;
      for (long column = 0; column < size; column += width) {
        const double *panel = right + column * depth;
        if (is_zero(panel, width * depth)) continue;
        for (long row = 0; row < rows; row += TILE_ROWS)
          add_tile(size, depth, left + row * depth, (const quad *)panel, sum + (top + row) * size + column);
      }
    }
  }
  free(left);
}
VECTORISED(add_square, (long size, const double *matrix, double *sum, long first, long end), (size, matrix, sum, first, end))

INLINE void apply(long size, const double *matrix, const double *column, double *product) {
  for (long row = 0; row < size; row++) {
    const quad *left = (const quad *)(matrix + row * size), *right = (const quad *)column;
    quad sums[QUADS] = {0};
    for (long k = 0; k < size / 4; k += QUADS) {
      UNROLLED for (long q = 0; q < QUADS; q++) sums[q] += left[k + q] * right[k + q];
    }
    quad sum = {0};
    UNROLLED for (long q = 0; q < QUADS; q++) sum += sums[q];
    product[row] = sum[0] + sum[1] + sum[2] + sum[3];
  }
}
VECTORISED(apply, (long size, const double *matrix, const double *column, double *product), (size, matrix, column, product))

// Evaluates the truncated series of the matrix exponential with Horner's rule.
INLINE void apply_series(long size, const ce_matrix_entry *sparse, long count, double factor, long terms,
                         double *columns, long stride, double *scratch) {
  quad *last = (quad *)scratch, *next = last + size * QUADS;
  memset(last, 0, sizeof(double[WIDTH]) * (size_t)size);
  for (long term = terms; term > 0; term--) {
    double share = factor / (double)term;
    for (long row = 0, k = 0; row < size; row++) {
      quad sums[QUADS] = {0};
      for (; k < count && sparse[k].row == row; k++) {
        UNROLLED for (long q = 0; q < QUADS; q++) sums[q] += sparse[k].value * last[sparse[k].column * QUADS + q];
      }
      UNROLLED for (long q = 0; q < QUADS; q++) next[row * QUADS + q] = ((quad *)(columns + row * stride))[q] + share * sums[q];
    }
    quad *spare = last;
    last = next;
    next = spare;
  }
  for (long row = 0; row < size; row++) memcpy(columns + row * stride, last + row * QUADS, sizeof(double[WIDTH]));
}
VECTORISED(apply_series,
           (long size, const ce_matrix_entry *sparse, long count, double factor, long terms, double *columns, long stride,
            double *scratch),
           (size, sparse, count, factor, terms, columns, stride, scratch))

void ce_matrix_normalise(long size, double *matrix, long first, long end) {
  for (double *row = matrix + first * size; row < matrix + end * size; row += size) {
    double sum = 0;
    for (long k = 0; k < size; k++) sum += row[k];
    double share = 1 / sum, smallest = 0x1p-500 * sum;
    for (long k = 0; k < size; k++) row[k] = row[k] < smallest ? 0 : row[k] * share;
  }
}
