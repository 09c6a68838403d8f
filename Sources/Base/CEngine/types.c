#include "cengine.h"

ce_type_entry ce_types[CE_TYPES];
uint32_t ce_type_flags;

const ce_type_entry *ce_find_displaced_type(const void *type) {
  for (int k = 0; k < CE_TYPES; k++) {
    const ce_type_entry *entry = &ce_types[(ce_type_place(type) + k) & (CE_TYPES - 1)];
    const void *found = __atomic_load_n(&entry->type, __ATOMIC_ACQUIRE);
    if (found == type) return entry;
    if (found == NULL) return NULL;
  }
  return NULL;
}

void ce_add_type(const void *type, const void *blanks, uint32_t flags) {
  static int lock;
  while (__atomic_exchange_n(&lock, 1, __ATOMIC_ACQUIRE)) {
  }
  __atomic_fetch_or(&ce_type_flags, flags, __ATOMIC_RELEASE);
  // Always leave one slot free, so that every lookup terminates.
  for (int k = 0; k < CE_TYPES - 1; k++) {
    ce_type_entry *entry = &ce_types[(ce_type_place(type) + k) & (CE_TYPES - 1)];
    if (entry->type == type) break;
    if (entry->type == NULL) {
      entry->blanks = blanks;
      __atomic_store_n(&entry->type, type, __ATOMIC_RELEASE);
      break;
    }
  }
  __atomic_store_n(&lock, 0, __ATOMIC_RELEASE);
}

static _Thread_local int linkOverride = CE_NO_LINK_OVERRIDE;

int ce_link_override(void) { return linkOverride; }

void ce_set_link_override(int comparison) {
  if (linkOverride != CE_NO_LINK_OVERRIDE) __atomic_fetch_sub(&ce_type_flags, 256, __ATOMIC_RELAXED);
  linkOverride = comparison;
  if (linkOverride != CE_NO_LINK_OVERRIDE) __atomic_fetch_add(&ce_type_flags, 256, __ATOMIC_RELAXED);
}
