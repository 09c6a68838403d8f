#include "reads.h"

#include "clocks.h"
#include "frames.h"

static _Thread_local ce_reads *ofThread;

ce_reads *ce_current_reads(void) { return ofThread; }

void ce_set_current_reads(ce_reads *reads) { ofThread = reads; }

const ce_read *ce_read_at(int index) {
  if (ofThread == NULL || index >= CE_MOST_READS) return NULL;
  return ofThread->entries[index].site != 0 ? &ofThread->entries[index] : NULL;
}

static uint64_t site_of_callers(ce_read_kind kind) {
  void *callers[10];
  uint64_t site = (uint64_t)kind;
  for (int k = ce_return_addresses(callers, 10); k > 0; k--) {
    site = (site ^ (uintptr_t)callers[k - 1]) * 0x9E3779B97F4A7C15;
  }
  return site | 1;
}

void ce_note_read(ce_read_kind kind) {
  // The initialiser of a global variable is no part of the step that happens to run it.
  if (ofThread == NULL || !ce_is_evaluating() || ce_current_clock()->setupDepth > 0) return;

  uint64_t site = site_of_callers(kind);
  ce_read *entries = ofThread->entries;
  for (int k = 0; k < CE_MOST_READS; k++) {
    uint64_t known = __atomic_load_n(&entries[k].site, __ATOMIC_RELAXED);
    if (known == 0 && __atomic_compare_exchange_n(&entries[k].site, &known, site, false, __ATOMIC_RELAXED, __ATOMIC_RELAXED)) {
      entries[k].kind = kind;
      ce_note_frames(&entries[k].place, 0);
      return;
    }
    if (known == site) return;
  }
  entries[CE_MOST_READS - 1].kind = kind;
  entries[CE_MOST_READS - 1].place.frameCount = 0;
}
