// Dense stochastic matrices in row-major order. Their size is a multiple of CE_MATRIX_STEP.
#pragma once
#include <stdint.h>

#define CE_MATRIX_STEP 24

/// An entry of a sparse matrix.
typedef struct {
  int32_t row, column;
  double value;
} ce_matrix_entry;

/// Adds rows `first..<end` of the square of a matrix to `sum`. `first` and `end` are multiples of CE_MATRIX_STEP.
void ce_matrix_add_square(long size, const double *matrix, double *sum, long first, long end);

/// Multiplies a matrix by a column vector.
void ce_matrix_apply(long size, const double *matrix, const double *column, double *product);

/// Replaces CE_MATRIX_STEP columns, whose rows are `stride` apart, by their product with the first terms of the series of
/// exp(factor * sparse). The entries are sorted by row. `scratch` has room for twice as many columns.
void ce_matrix_apply_series(long size, const ce_matrix_entry *sparse, long count, double factor, long terms,
                            double *columns, long stride, double *scratch);

/// Divides rows `first..<end` by their sums, and drops entries below 2^-500, whose products would underflow.
void ce_matrix_normalise(long size, double *matrix, long first, long end);
