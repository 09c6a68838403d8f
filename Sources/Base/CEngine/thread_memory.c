#include "thread_memory.h"

#include <pthread.h>
#include <stdlib.h>

typedef struct block {
  struct block *earlier;
  void **slot;
} block;

static pthread_key_t key;

static void free_blocks(void *latest) {
  for (block *next = latest; next != NULL;) {
    block *freed = next;
    next = freed->earlier;
#if !defined(__APPLE__)
    // Another destructor may still intern a value. On macOS, the thread-local variables may be gone already.
    *freed->slot = NULL;
#endif
    free(freed);
  }
}

static void make_key(void) { pthread_key_create(&key, free_blocks); }

void *ce_make_thread_memory(void **slot, size_t size) {
  static pthread_once_t once = PTHREAD_ONCE_INIT;
  pthread_once(&once, make_key);

  block *made = calloc(1, sizeof *made + size);
  if (made == NULL) abort();
  *made = (block){pthread_getspecific(key), slot};
  pthread_setspecific(key, made);
  return *slot = made + 1;
}
