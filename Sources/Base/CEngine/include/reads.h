// Records the places at which steps and properties read a clock or draw a random number.
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "cengine.h"

typedef enum {
  CE_READS_CLOCK,
  /// Swift's generator, which a model can fix.
  CE_READS_RANDOM_NUMBER,
  /// A generator of the C library.
  CE_READS_OTHER_RANDOM_NUMBER,
} ce_read_kind;

typedef struct {
  /// A hash of the callers, or 0 if the entry is free.
  uint64_t site;
  ce_read_kind kind;
  /// Has the stack trace of the first read.
  ce_fault place;
} ce_read;

enum { CE_MOST_READS = 64 };

/// The first read of each place in the code. Further places replace the last entry, and clear its stack trace.
typedef struct {
  ce_read entries[CE_MOST_READS];
} ce_reads;

/// The record of the calling thread, or NULL outside a search.
ce_reads *ce_current_reads(void);
void ce_set_current_reads(ce_reads *reads);

/// One of the current record's reads, or NULL if there are no more. No thread may be adding any.
const ce_read *ce_read_at(int index);

/// Does nothing unless the thread is evaluating a step or a property.
void ce_note_read(ce_read_kind kind);
