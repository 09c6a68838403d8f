#include "matrices.h"

#include <stdbool.h>
#include <string.h>

typedef double quad __attribute__((vector_size(32), aligned(8)));

// A tile of the result stays in registers, and a panel of the right factor in the first cache (Goto, van de Geijn 2008).
enum { WIDTH = CE_MATRIX_STEP, QUADS = WIDTH / 4, TILE_ROWS = 4, PANEL_ROWS = 192, BLOCK_ROWS = 216 };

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

INLINE bool is_zero(const double *first, long rows, long columns, long stride) {
  for (long row = 0; row < rows; row++)
    for (long column = 0; column < columns; column++)
      if (first[row * stride + column] != 0) return false;
  return true;
}

INLINE void add_tile(long size, long depth, const double *left, const quad *panel, double *sum) {
  quad tile[TILE_ROWS][QUADS] = {0};
  for (long k = 0; k < depth; k++) {
    UNROLLED for (long row = 0; row < TILE_ROWS; row++) {
      UNROLLED for (long q = 0; q < QUADS; q++) tile[row][q] += left[row * size + k] * panel[k * QUADS + q];
    }
  }
  UNROLLED for (long row = 0; row < TILE_ROWS; row++) {
    UNROLLED for (long q = 0; q < QUADS; q++) ((quad *)(sum + row * size))[q] += tile[row][q];
  }
}

INLINE void add_square(long size, const double *matrix, double *sum) {
  _Alignas(64) quad panel[PANEL_ROWS * QUADS];
  for (long top = 0; top < size; top += BLOCK_ROWS) {
    for (long k = 0; k < size; k += PANEL_ROWS) {
      long depth = least(PANEL_ROWS, size - k), end = least(top + BLOCK_ROWS, size);
      if (is_zero(matrix + top * size + k, end - top, depth, size)) continue;
      for (long column = 0; column < size; column += WIDTH) {
        const double *right = matrix + k * size + column;
        if (is_zero(right, depth, WIDTH, size)) continue;
        for (long row = 0; row < depth; row++) memcpy(panel + row * QUADS, right + row * size, sizeof(double[WIDTH]));
        for (long row = top; row < end; row += TILE_ROWS)
          add_tile(size, depth, matrix + row * size + k, panel, sum + row * size + column);
      }
    }
  }
}
VECTORISED(add_square, (long size, const double *matrix, double *sum), (size, matrix, sum))

INLINE void apply(long size, const double *matrix, const double *column, double *product) {
  for (long row = 0; row < size; row++) {
    const quad *left = (const quad *)(matrix + row * size), *right = (const quad *)column;
    quad sums[QUADS] = {0};
    for (long k = 0; k < size / 4; k += QUADS) {
      UNROLLED for (long q = 0; q < QUADS; q++) sums[q] += left[k + q] * right[k + q];
    }
    quad sum = sums[0] + sums[1] + sums[2];
    product[row] = sum[0] + sum[1] + sum[2] + sum[3];
  }
}
VECTORISED(apply, (long size, const double *matrix, const double *column, double *product), (size, matrix, column, product))

// Horner's rule.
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

void ce_matrix_normalise(long size, double *matrix) {
  for (double *row = matrix; row < matrix + size * size; row += size) {
    double sum = 0;
    for (long k = 0; k < size; k++) sum += row[k];
    double share = 1 / sum, smallest = 0x1p-500 * sum;
    for (long k = 0; k < size; k++) row[k] = row[k] < smallest ? 0 : row[k] * share;
  }
}
