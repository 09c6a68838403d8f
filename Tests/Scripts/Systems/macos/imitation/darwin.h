// Makes the engine's C files take their branches for Darwin. Linux's headers come first, because they need its macros.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <pthread.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>
#include <unwind.h>

#undef __linux__
#undef __GLIBC__
#define __APPLE__ 1

#define _file _fileno

typedef int darwin_writer(void *cookie, const char *bytes, int count);

__attribute__((unused)) static ssize_t call_writer(void *writer, const char *bytes, size_t count) {
  return ((darwin_writer *)writer)(NULL, bytes, (int)count);
}

/// Supports only a stream that is written to, and has no cookie.
__attribute__((unused)) static FILE *funopen(void *cookie, void *reader, darwin_writer *writer, void *seeker, void *closer) {
  if (cookie != NULL || reader != NULL || seeker != NULL || closer != NULL) abort();
  return fopencookie((void *)writer, "w", (cookie_io_functions_t){.write = call_writer});
}
