// Large tables of which each thread has its own. They are not thread-local variables, because glibc takes those from the
// stack of every thread of the program, even if that thread never runs a search.
#pragma once

#include <stddef.h>

/// Zeroed memory that is freed when the calling thread ends. `slot` is a thread-local variable, which is then cleared.
void *ce_make_thread_memory(void **slot, size_t size);

static inline void *ce_thread_memory(void **slot, size_t size) {
  return __builtin_expect(*slot != NULL, 1) ? *slot : ce_make_thread_memory(slot, size);
}
